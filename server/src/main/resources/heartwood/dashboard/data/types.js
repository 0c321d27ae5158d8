// What the page knows about each data type: its words, and how to read its elements in pages.

import { readable } from '../bytes.js';
import { PageSize, divideWords, replyOf } from '../commands.js';
import { TooLarge } from '../nodes.js';
import { clock, duration, ttlText } from '../words.js';
import { partsOf } from './documents.js';
import { byName, counted, dateOf } from './elements.js';
import { containing } from './globs.js';
import { linesOf } from './strings.js';

const PAGE_ELEMENTS = 1000;

/** The type of JSON documents. */
export const DOCUMENT = 'ReJSON-RL';

/** Fewer bytes of values are read together, because a reply has at most 4 MB. */
const BATCH_BYTES = 1024 * 1024;

/**
 * @typedef {import('./rows.js').Source} Source
 * @typedef {import('./rows.js').Cell} Cell
 */

/** @returns {Cell} */
const largeCell = name => ({ name, value: '', isTooLarge: true, text: 'More than 4 MB, which is neither shown nor compared.' });

/** Whether PageSize has found that a single element is too large. */
const isOneTooLarge = error => error.cause instanceof TooLarge;

const pairsOf = flat => flat.flatMap((name, i) => (i % 2 ? [] : [{ name: String(name), value: String(flat[i + 1]) }]));

const byCellName = (one, other) => byName(one.name, other.name);
const scoreOf = cell => Number(cell.value.replace('inf', 'Infinity'));
const byScore = (one, other) => scoreOf(one) - scoreOf(other) || byCellName(one, other);

/**
 * For each type: its name, what its elements are called, the command that counts them, and their
 * source. Types with an order are compared by the names of their elements, the others as sequences.
 * A source gets the value (value.js) and the view's format, isComparing and match, which is a text for the node to search.
 * `annotate` adds notes to the cells that are shown.
 */
export const TYPES = {
  string: { name: 'String', units: ['byte'], rowUnits: ['line'], size: 'STRLEN', source: (value, { format }) => linesOf(value, format) },
  list: {
    name: 'List', units: ['element'], size: 'LLEN',
    source: value => ranged(async (first, last) =>
      (await value.call('LRANGE', first, last)).map((element, i) => ({ name: String(first + i), value: element })))
  },
  hash: {
    name: 'Hash', units: ['field'], size: 'HLEN', order: byCellName, hasNames: true,
    source: value => scanned(value, 'HSCAN', '', flat => pairsOf(flat).sort(byCellName), fieldsAround), annotate: addFieldTtls
  },
  set: {
    name: 'Set', units: ['member'], size: 'SCARD', order: byCellName, hidesNames: true,
    source: (value, { match }) => scanned(value, 'SSCAN', match, members => members.sort(byName).map(name => ({ name, value: name })))
  },
  zset: {
    name: 'Sorted set', units: ['member'], size: 'ZCARD', order: byScore, hasNames: true, hasPlainValues: true,
    source: (value, { match, isComparing }) => (match || isComparing
      ? scanned(value, 'ZSCAN', match, flat => pairsOf(flat).sort(byScore))
      : ranged(async (first, last) => pairsOf(await value.call('ZRANGE', first, last, 'WITHSCORES'))))
  },
  stream: {
    name: 'Stream', units: ['entry', 'entries'], size: 'XLEN', hasNames: true,
    order: (one, other) => Number(one.position - other.position), source: entriesOf
  },
  [DOCUMENT]: { name: 'JSON', units: ['byte'], rowUnits: ['row'], size: 'JSON.DEBUG MEMORY', hasNames: true, source: partsOf }
};

/** The command that counts the elements of a key. */
export const sizeCommand = (type, key) => [...TYPES[type].size.split(' '), key];

/** Such as "3 entries". */
export const sizeText = (type, size) => counted(size, TYPES[type].units[0], TYPES[type].units[1]);

/** @returns {Source} */
function ranged(readRange) {
  const pageSize = new PageSize(PAGE_ELEMENTS);
  let next = 0;
  return {
    isDone: false,
    async read() {
      const cells = await pageSize.read(count => readRange(next, next + count - 1))
        .catch(error => (isOneTooLarge(error) ? [largeCell(String(next))] : Promise.reject(error)));
      next += cells.length;
      this.isDone = cells.length < pageSize.count;
      pageSize.count = Math.min(PAGE_ELEMENTS, 2 * pageSize.count); // One large element must not slow down the rest.
      return cells;
    }
  };
}

/**
 * A cursor is a position in the order of the elements' hashes, which is the same at every moment.
 *
 * @param {(value: any, cursor: number | bigint) => Promise<[string, Cell[]]>} [readAround] reads a page that has an element which is too large
 * @returns {Source}
 */
function scanned(value, command, search, cellsOf, readAround) {
  const pageSize = new PageSize(search ? 10 * PAGE_ELEMENTS : PAGE_ELEMENTS);
  const match = search ? ['MATCH', containing(search)] : [];
  return {
    isDone: false,
    position: 0,
    async read() {
      const [cursor, cells] = await pageSize.read(count => value.call(command, this.position, 'COUNT', count, ...match))
        .then(([next, found]) => [next, cellsOf(found)], error => (readAround && isOneTooLarge(error) ? readAround(value, this.position) : Promise.reject(error)));
      pageSize.count = Math.max(pageSize.count, Math.min(PAGE_ELEMENTS, 2 * pageSize.count));
      this.isDone = cursor === '0';
      this.position = this.isDone ? Infinity : Number(cursor);
      return cells;
    }
  };
}

/**
 * Reads a page of a hash by its names, so that a large value hides no other.
 *
 * @returns {Promise<[string, Cell[]]>}
 */
async function fieldsAround(hash, cursor) {
  const [next, names] = await new PageSize(PAGE_ELEMENTS).read(count => hash.call('HSCAN', cursor, 'COUNT', count, 'NOVALUES'));
  const sizes = (await hash.callAll(names.map(name => ['HSTRLEN', name]))).map(replyOf);
  const cells = [];
  for (let first = 0, end = 1; first < names.length; first = end++) {
    for (let bytes = sizes[first]; end < names.length && bytes + sizes[end] <= BATCH_BYTES; end++) {
      bytes += sizes[end];
    }
    const batch = names.slice(first, end);
    cells.push(...await hash.callAll(batch.map(name => ['HGET', name])).then(
      results => results.map(replyOf).flatMap((value, i) => (value === null ? [] : [{ name: batch[i], value }])),
      error => (error instanceof TooLarge && batch.length === 1 ? [largeCell(batch[0])] : Promise.reject(error))));
  }
  return [next, cells.sort(byCellName)];
}

/**
 * Without the right for HPTTL, the fields get no notes.
 *
 * @param {Cell[]} cells
 */
async function addFieldTtls(hash, cells) {
  const batches = divideWords(cells.map(({ name }) => name));
  const results = await hash.callAll(batches.map(names => ['HPTTL', 'FIELDS', names.length, ...names])).catch(() => []);
  results.flatMap(({ reply }, i) => reply ?? batches[i].map(() => -1)).forEach((millis, i) => {
    cells[i].note = millis >= 0 ? ttlText(millis) : undefined;
  });
}

/** An id outside the years 2000 to 2099 is probably a counter, and gets no date. */
const DATED_MILLIS = [Date.UTC(2000), Date.UTC(2100)];

/** A position before that of every stream id. */
const GROUPS_POSITION = -(1n << 128n);

/**
 * The consumer groups of a stream, then its entries from the newest on.
 *
 * @returns {Source}
 */
function entriesOf(value, { isComparing }) {
  const pageSize = new PageSize(PAGE_ELEMENTS);
  let end = '+';
  return {
    isDone: false,
    position: GROUPS_POSITION,
    async read() {
      const groups = end === '+' ? await groupCells(value, isComparing) : [];
      const entries = (await pageSize.read(count => value.call('XREVRANGE', end, '-', 'COUNT', count))).map(entryCell);
      this.isDone = entries.length < pageSize.count;
      this.position = this.isDone ? Infinity : entries.at(-1).position;
      end = `(${entries.at(-1)?.name}`;
      return [...groups, ...entries];
    }
  };
}

function entryCell([id, flat]) {
  const [millis, sequence] = id.split('-').map(BigInt);
  // The value is for comparing and searching. Its lengths keep different entries apart.
  const value = flat.map(part => `${part}\0${part.length}\0`).join('');
  const date = millis >= DATED_MILLIS[0] && millis < DATED_MILLIS[1] ? `${dateOf(Number(millis))} ${clock(Number(millis))}` : undefined;
  return { name: id, note: date, value, fields: pairsOf(flat), position: -((millis << 64n) + sequence) };
}

const objectOf = flat => Object.fromEntries(pairsOf(flat).map(({ name, value }) => [name, value]));

/** Each group has a line for each consumer. A comparison omits idle times, because they always differ. */
async function groupCells(stream, isComparing) {
  const groups = (await stream.groups()).map(objectOf);
  const consumers = await stream.consumers(groups.map(({ name }) => name)).catch(({ message }) => groups.map(() => ({ error: message })));
  return groups.map((group, i) => {
    const lines = [`${group.pending} pending, read up to ${group['last-delivered-id']}`,
      ...consumers[i].reply?.map(objectOf).map(({ name, pending, idle }) =>
        `consumer ${name}: ${pending} pending${isComparing ? '' : `, idle ${duration(Number(idle))}`}`) ?? [`The consumers are unknown. ${consumers[i].error}`]];
    return { name: `group ${group.name}`, value: lines.join('\n'), text: lines.map(readable).join('\n'), position: GROUPS_POSITION };
  });
}
