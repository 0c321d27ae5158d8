// The pane with the value of a key, at one moment or at two side by side.

import { quoted, readable } from '../bytes.js';
import { call, callAll, replyOf } from '../commands.js';
import { Decoder } from '../decode/decoder.js';
import { html, say, set } from '../svg.js';
import { readView } from '../view.js';
import { count, ttlText } from '../words.js';
import { decodeRow, makeNote, makeRow } from './cells.js';
import { mapInTurn } from './decoded.js';
import { documentRows, readPart } from './documents.js';
import { Editor } from './editor.js';
import { targetOf } from './edits.js';
import { byId, bytesText, counted, timeOf } from './elements.js';
import { at, nameOf } from './moments.js';
import { NOTHING, aligned, joinedByName, unrelated } from './rows.js';
import { searchedBytes } from './scan.js';
import { hexRows, inspect } from './strings.js';
import { DOCUMENT, TYPES, sizeCommand, sizeText } from './types.js';

/** Rows that are shown at a time. */
const PAGE_ROWS = 200;

/** A hex dump has 16 bytes in a row if each side has this width, otherwise 8. */
const WIDE_PIXELS = 600;

export class ValuePane {
  /** The key's values at the moments; empty while they are read. */
  #values = [];
  #key = null;
  /** Whether a part of this key was decoded. The format 'json' then also decodes, and is named so. */
  #isEncoded = false;
  /** For each part of a document that the user has folded or opened, whether it is folded. */
  #folds = new Map();
  /** The table that is being filled. Replies for any other are dropped. */
  #table = null;

  #editor;

  constructor(onWritten) {
    this.#editor = new Editor(onWritten);
    byId('more-rows').addEventListener('click', () => this.#fill(this.#table));
    byId('rows').addEventListener('click', ({ target }) => target.dataset.fold && this.#fold(target));
  }

  /** @param {import('./moments.js').Moment[]} moments one or two */
  async show(database, key, moments) {
    const loading = this.#table = {};
    this.#values = [];
    this.#editor.offer(null);
    set(byId('value'), { 'aria-busy': true });
    byId('more-rows').hidden = true;
    if (this.#key !== `${database} ${key}`) {
      this.#key = `${database} ${key}`;
      this.#setEncoded(false);
      this.#folds.clear();
      this.#clear('');
    }
    say(byId('key-name'), quoted(key));
    try {
      const target = moments[0].word === null ? await targetOf(database, key) : null;
      const values = await Promise.all(moments.map(moment => valueAt(database, key, moment)));
      if (loading === this.#table) {
        this.#values = values;
        this.#editor.offer(target, values[0]);
        this.#startTable();
      }
    } catch (error) {
      if (loading === this.#table) {
        this.#clear(error.message);
        set(byId('value'), { 'aria-busy': false });
      }
    }
  }

  /** Draws the same values in the format and with the filters that the view has now. */
  redraw() {
    this.#startTable();
  }

  offerNewKey(database, isNow) {
    this.#editor.offerNewKey(database, isNow);
  }

  #setEncoded(isEncoded) {
    this.#isEncoded = isEncoded;
    say(byId('formats').firstElementChild, isEncoded ? 'Decoded' : 'JSON');
  }

  #clear(text) {
    byId('sides').replaceChildren();
    byId('rows').replaceChildren();
    say(byId('value-summary'), text);
  }

  /** Draws the table again, and leaves the button in its place. */
  async #fold(button) {
    const { rowIndex } = button.closest('tr');
    const { cellIndex } = button.closest('th');
    const pane = byId('value-table').parentElement;
    const { scrollTop } = pane;
    this.#folds.set(button.dataset.fold, button.getAttribute('aria-expanded') === 'true');
    await this.#startTable(rowIndex + PAGE_ROWS);
    pane.scrollTop = scrollTop;
    byId('value-table').rows[rowIndex]?.cells[cellIndex].querySelector('button')?.focus({ preventScroll: true });
  }

  async #startTable(rowCount = PAGE_ROWS) {
    const values = this.#values;
    if (values.length === 0) {
      return;
    }
    const chosen = readView();
    const types = values.map(value => TYPES[value.type]);
    const isComparing = values.length === 2 && values[0].type === values[1].type && types[0] !== undefined;
    const formats = values.map(value => value.format);
    const canBeJson = formats.includes('json') || values.some(value => TYPES[value.type] && value.type !== 'string');
    const hasDecoded = values.some(({ decoded }) => decoded?.text !== undefined);
    this.#setEncoded(this.#isEncoded || hasDecoded);
    const format = chosen.format ?? (formats.includes('hex') && !hasDecoded ? 'hex' : canBeJson ? 'json' : 'text');
    const search = searchedBytes(chosen.search);
    const showsAll = !isComparing || !chosen.hasOnlyDifferences;
    const match = this.#isEncoded && format === 'json' ? '' : search; // The node cannot search decoded text.
    const view = { format, isComparing, search, match, isFiltered: search !== '' || !showsAll, folds: this.#folds };
    const isDump = format === 'hex' && values.every(value => value.type === 'string' || value.type === 'none');
    for (const each of byId('formats').children) {
      set(each, { 'aria-pressed': each.value === format });
      each.disabled = each.value === 'json' && !canBeJson;
    }
    const hasDocument = values.some(value => value.type === DOCUMENT);
    byId('formats').hidden = hasDocument && values.every(value => value.type === DOCUMENT || value.type === 'none');
    byId('only-differences').parentElement.hidden = !isComparing;
    const names = types.some(type => type?.hasNames) ? 'named' : types.some(type => type && !type.hidesNames) ? 'numbered' : 'unnamed';
    const layout = hasDocument ? ' document' : types.every(type => !type || type.hasPlainValues) && names === 'named' ? ' scored' : '';
    set(byId('value-table'), { class: `${names} ${values.length === 2 ? 'two' : 'one'}${layout}` });
    byId('columns').replaceChildren(...values.flatMap(() => [html('col', { class: 'name' }), html('col')]));
    this.#clear('');
    byId('sides').append(...values.map(value => makeHead(value, values, format)));
    this.#table = {
      view, types, isDump, rows: isDump ? dumpOf(values, view) : rowsOf(values, view),
      showsAll, waiting: [], readCount: 0, differingCount: 0, foundCount: 0, skippedCount: 0
    };
    await this.#fill(this.#table, rowCount);
  }

  #makeRow(row, { types, view }, decodings) {
    this.#setEncoded(this.#isEncoded || [...decodings.values()].some(each => each?.text !== undefined));
    const element = makeRow(row, types, view, decodings);
    element.lastChild.prepend(this.#editor.buttonOf(row.left));
    return element;
  }

  /** Does no work for a table that is no longer shown. */
  async #decode(row, table, decoder) {
    return table === this.#table && table.view.format === 'json' ? decodeRow(row, table.types, decoder) : new Map();
  }

  /** For each row, whether its decoded text has the searched text. */
  async #findDecoded(rows, table) {
    const decoder = new Decoder();
    const isFound = await mapInTurn(rows, async row =>
      [...(await this.#decode(row, table, decoder)).values()].some(each => each?.text?.includes(readable(table.view.search))));
    table.skippedCount += decoder.skippedCount;
    return isFound;
  }

  /** Adds a page of rows. A search or a filter may have to read much of the value for that. */
  async #fill(table, rowCount = PAGE_ROWS) {
    set(byId('value'), { 'aria-busy': true });
    byId('more-rows').hidden = true;
    const decoder = new Decoder();
    let space = rowCount;
    try {
      for (;;) {
        const shown = table.waiting.splice(0, space);
        space -= shown.length;
        await Promise.all(this.#values.map((value, side) => table.types[side]?.annotate?.(value, shown.flatMap(row => (side === 0 ? row.left : row.right) ?? []))));
        const decodings = await mapInTurn(shown, row => this.#decode(row, table, decoder));
        if (table !== this.#table) {
          return;
        }
        byId('rows').append(...shown.map((row, i) => this.#makeRow(row, table, decodings[i])));
        say(byId('value-summary'), summaryOf(table, this.#values));
        if (space === 0 || table.rows.isDone) {
          break;
        }
        const rows = await table.rows.read();
        take(table, rows, table.view.search ? await this.#findDecoded(rows, table) : []);
      }
      byId('more-rows').hidden = table.rows.isDone && table.waiting.length === 0;
    } catch (error) {
      if (table !== this.#table) {
        return;
      }
      say(byId('value-summary'), error.message);
    }
    set(byId('value'), { 'aria-busy': false });
  }
}

/** A key at a moment: its type, size and expiry, and a way to run commands on it. */
async function valueAt(database, key, moment) {
  const value = {
    moment, type: 'none', size: 0, expiry: -1, ttlMillis: -1, memoryBytes: null, format: null,
    call: (command, ...words) => call(at(moment, [command, key, ...words]), { database }),
    callAll: commands => callAll(commands.map(([command, ...words]) => at(moment, [command, key, ...words])), { database, mayBeLarge: true }),
    groups: () => call(at(moment, ['XINFO', 'GROUPS', key]), { database }),
    consumers: groups => callAll(groups.map(group => at(moment, ['XINFO', 'CONSUMERS', key, group])), { database })
  };
  value.type = await value.call('TYPE');
  if (TYPES[value.type]) {
    const commands = [sizeCommand(value.type, key), ['PEXPIRETIME', key], ['PTTL', key], ['MEMORY', 'USAGE', key]];
    const [size, expiry, ttl, memory] = await callAll(commands.map(words => at(moment, words)), { database });
    Object.assign(value, { size: replyOf(size), expiry: replyOf(expiry), ttlMillis: replyOf(ttl), memoryBytes: memory.reply ?? null });
  }
  if (value.type === DOCUMENT) {
    value.root = await readPart(value);
  }
  return value.type === 'string' ? Object.assign(value, await inspect(value)) : value;
}

function rowsOf(values, view) {
  if (view.isComparing && values[0].type === DOCUMENT) {
    return documentRows(values, view);
  }
  const [left, right = NOTHING] = values.map(value => TYPES[value.type]?.source(value, view) ?? NOTHING);
  const order = TYPES[values[0].type]?.order;
  return !view.isComparing ? unrelated(left, right) : order ? joinedByName(left, right, order) : aligned(left, right);
}

function dumpOf(values, { search }) {
  const [left, right = null] = values.map(value => (value.type === 'string' ? value : null));
  return hexRows([left, right], search, byId('value').clientWidth / values.length >= WIDE_PIXELS ? 16 : 8);
}

/** Counts the rows that were read, and keeps those that pass the search and the filter. */
function take(table, rows, isFoundDecoded) {
  const { search } = table.view;
  const has = (cell, type) => cell !== undefined && ((type.hasNames && cell.name.includes(search))
    || !cell.isContainer && (cell.fields?.flatMap(({ name, value }) => [name, value]) ?? [cell.value]).some(bytes => bytes.includes(search)));
  for (const [i, row] of rows.entries()) {
    table.readCount++;
    table.differingCount += Number(row.differs);
    const isFound = search === '' || isFoundDecoded[i] || (row.isFound ?? (has(row.left, table.types[0]) || has(row.right, table.types[1])));
    if (isFound && (table.showsAll || row.differs)) {
      table.foundCount++;
      table.waiting.push(row);
    }
  }
}

function summaryOf({ view, types, rows, isDump, readCount, differingCount, foundCount, skippedCount }, values) {
  if (!types.some(Boolean)) {
    return '';
  }
  if (view.search) {
    return `${counted(foundCount, 'match', 'matches')}${rows.isDone ? '.' : ' so far.'}`
      + (skippedCount ? ` Too much to decode: ${counted(skippedCount, 'value was', 'values were')} searched only as bytes.` : '');
  }
  if (!view.isComparing) {
    return types.length === 2 && types.every(Boolean) ? 'The type has changed.' : '';
  }
  const [one, many] = isDump ? ['row'] : types[0].rowUnits ?? types[0].units;
  if (!rows.isDone) {
    return `${counted(differingCount, 'difference')} in the first ${counted(readCount, one, many)}.`;
  }
  if (differingCount > 0) {
    return `${count(differingCount)} of ${counted(readCount, one, many)} ${differingCount === 1 ? 'differs' : 'differ'}.`;
  }
  const [left, right] = values;
  if (view.format === 'json' && left.type === 'string' && (left.size !== right.size || left.whole !== right.whole)) {
    return left.decoded || right.decoded ? 'Only the encoding differs.' : 'Only white space differs.';
  }
  return left.expiry === right.expiry ? 'The contents are the same.' : 'The contents are the same, but the expiry differs.';
}

function makeHead({ moment, type, size, expiry, ttlMillis, memoryBytes, decoded }, values, format) {
  const title = html('b', {}, moment.word === null ? 'Now' : nameOf(moment));
  if (!TYPES[type]) {
    return html('th', { colspan: 2, scope: 'colgroup' }, title, html('span', {}, 'The key does not exist.'));
  }
  const ttl = expiry < 0 ? 'no TTL' : ttlText(Math.max(0, ttlMillis));
  const isChanged = values.some(other => TYPES[other.type] && other.expiry !== expiry);
  const stored = memoryBytes === null || TYPES[type].units[0] === 'byte' ? '' : `about ${bytesText(memoryBytes)} · `;
  return html('th', { colspan: 2, scope: 'colgroup' }, title,
    html('span', {}, `${TYPES[type].name} · ${sizeText(type, size)} · ${stored}`,
      html(!isChanged ? 'span' : moment === values[0].moment ? 'del' : 'ins', { title: expiry < 0 ? null : `Expires at ${timeOf(expiry)}` }, ttl)),
    makeNote((format === 'json' || decoded?.text === undefined) && decoded?.note));
}
