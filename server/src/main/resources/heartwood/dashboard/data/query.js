// Finds keys by their content: a query on a search index.

import { bytesOf, quoted } from '../bytes.js';
import { call, callAll, replyOf } from '../commands.js';
import { html, say } from '../svg.js';
import { count } from '../words.js';
import { byId, byName, counted } from './elements.js';
import { at } from './moments.js';
import { ResultTable, valueOf } from './results.js';
import { Scan, describeKeys, searchedBytes } from './scan.js';

/** A query may end with its order, as in FT.SEARCH. */
const ORDER = /(?:^|\s+)SORTBY\s+@?("(?:[^"\\]|\\.)*"|[^\s"]+)(?:\s+(ASC|DESC))?\s*$/i;

/** @typedef {import('../view.js').View} View */

export class QueryForm {
  #load = 0;
  #results;
  /** The query of the table, without its order. */
  #unordered = '*';

  /**
   * @param {(changes: Partial<View>) => void} onEnter
   * @param {(key: string) => void} onKey
   */
  constructor(onEnter, onKey) {
    const onSort = (field, isDescending) => onEnter({ query: `${this.#unordered} SORTBY ${quoted(field)}${isDescending ? ' DESC' : ''}` });
    this.#results = new ResultTable({ onKey, onSort });
    const enter = event => {
      event.preventDefault();
      onEnter({ index: byId('query-index').value || null, query: byId('query').value });
    };
    byId('query-form').addEventListener('submit', enter);
    byId('query-index').addEventListener('change', enter);
  }

  /**
   * Draws the table of the matches at a moment, and returns them for the tree.
   *
   * @param {View} view
   */
  scan({ database, index: chosen, query: text }, moment) {
    const [, typedField, direction = 'ASC'] = ORDER.exec(text) ?? [];
    const field = typedField && searchedBytes(typedField);
    this.#unordered = text.replace(ORDER, '').trim() || '*';
    const query = bytesOf(this.#unordered);
    const drawTable = (index, fields) => this.#results.show(fields, { field, isDescending: /desc/i.test(direction) }, (...options) =>
      call(at(moment, ['FT.SEARCH', index, query, ...(field ? ['SORTBY', field, direction] : []), ...options, 'DIALECT', 2]), { database }));
    return new QueryScan(database, moment, this.#drawIndexes(database, chosen, moment, drawTable), query);
  }

  /** Also drops the replies that are in flight. */
  clear() {
    this.#load++;
    this.#results.clear();
    byId('query-index').replaceChildren();
    say(byId('query-fields'), '');
  }

  /** Returns the index to search. Those of today can search the past too. */
  async #drawIndexes(database, chosen, moment, drawTable) {
    const load = ++this.#load;
    const [now, then] = await callAll([['FT._LIST'], at(moment, ['FT._LIST'])], { database });
    const names = [...new Set([...replyOf(now), ...then.reply ?? [], ...chosen === null ? [] : [chosen]])].sort(byName);
    const index = chosen ?? names[0];
    if (load === this.#load) {
      byId('query-index').replaceChildren(...names.map(name => html('option', { value: name }, quoted(name))));
      byId('query-index').value = index;
    }
    const fields = index === undefined ? [] : await fieldsOf(database, index);
    if (load === this.#load) {
      byId('query-index').hidden = index === undefined;
      say(byId('query-fields'), fields.map(({ name, type }) => `@${quoted(name)}\u00a0${type}`).join(', '));
      if (index !== undefined) {
        drawTable(index, fields);
      }
    }
    if (index === undefined) {
      throw new Error('This database has no search index. Create one with FT.CREATE: it can search the past too.');
    }
    return index;
  }
}

/** The names and types of its fields. The search reports an index that cannot be read. */
async function fieldsOf(database, index) {
  const [{ reply = [] }] = await callAll([['FT.INFO', index]], { database });
  return (valueOf(reply, 'attributes') ?? []).map(field => ({ name: valueOf(field, 'attribute'), type: valueOf(field, 'type').toLowerCase() }));
}

class QueryScan extends Scan {
  #total = 0;

  /** @param {Promise<string>} index */
  constructor(database, moment, index, query) {
    super(async (offset, rows) => {
      const [total, ...names] = await call(at(moment, ['FT.SEARCH', await index, query, 'NOCONTENT', 'LIMIT', offset, rows, 'DIALECT', 2]), { database });
      const next = Number(offset) + rows;
      this.#total = total;
      return [next < total ? String(next) : '0', names];
    });
    this.begin = () => index;
    this.describe = names => describeKeys(database, moment, names);
  }

  get summary() {
    const matches = counted(this.#total, 'matching key');
    return this.#total === 0 ? 'No key matches.' : this.isDone ? matches : `The first ${count(this.names.length)} of ${matches}.`;
  }
}
