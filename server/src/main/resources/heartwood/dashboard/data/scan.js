// Finds the keys for the tree: those at a moment, or those that changed between two moments.

import { bytesOf, isText, textOf, wordsOf } from '../bytes.js';
import { PageSize, call, callAll } from '../commands.js';
import { count } from '../words.js';
import { bytesText, counted } from './elements.js';
import { containing, literal } from './globs.js';
import { at } from './moments.js';
import { TYPES, sizeCommand, sizeText } from './types.js';

/** Rows that one request reads. */
const PAGE_ROWS = 10_000;

/** Rows that a search reads before the user asks for more. */
const SEARCH_ROWS = 250_000;

/** The names stay in the browser's memory. */
const MAX_NAMES = 2_000_000;

/** Fewer sampled keys than this give no useful estimate. */
const MIN_SAMPLED = 30;

/** The bytes of a search text. In double quotes it may have escapes. */
export function searchedBytes(text) {
  const words = text.startsWith('"') ? wordsOf(text) : null;
  return words?.length === 1 ? words[0] : bytesOf(text);
}

/**
 * What the search field asks for. Any text may be the exact name of a key. With a wildcard it is a
 * pattern too, unless it is in quotes; other text is a part of a name.
 *
 * @param {string} typed
 */
export function searchOf(typed) {
  const text = typed.trim();
  if (text === '') {
    return { name: null, pattern: '*', isPattern: true };
  }
  const name = searchedBytes(text);
  const isPattern = name === bytesOf(text) && /[*?[]/.test(text);
  return { name, pattern: isPattern ? name : containing(name), isPattern };
}

/**
 * The search for the names that begin with these bytes. A byte that the field cannot hold becomes a wildcard.
 *
 * @param {string} bytes
 */
export function searchForPrefix(bytes) {
  const text = isText(bytes) ? textOf(literal(bytes)) : literal(bytes).replace(/[^ -~]/g, '?');
  return `${text.replace(/^[ "']|[\t\r\n]/g, '?')}*`;
}

const callAllAt = (database, moment, commands) => callAll(commands.map(words => at(moment, words)), { database });

/** For each key, its type, its size as text, and the milliseconds that it has left, or -1. */
export async function describeKeys(database, moment, names) {
  const results = await callAllAt(database, moment, names.flatMap(name => [['TYPE', name], ['PTTL', name]]));
  const keys = names.map((name, i) => ({ name, type: results[2 * i].reply ?? '', ttlMillis: results[2 * i + 1].reply ?? -1, size: '' }));
  const existing = keys.filter(({ type }) => TYPES[type]);
  const sizes = await callAllAt(database, moment, existing.map(({ type, name }) => sizeCommand(type, name)));
  existing.forEach((key, i) => {
    const size = sizes[i].reply ?? null;
    key.size = size === null ? '' : TYPES[key.type].units[0] === 'byte' && size >= 1024 ? bytesText(size) : sizeText(key.type, size);
  });
  return keys.map(({ type, ttlMillis, size }) => ({ label: type.replace('ReJSON-RL', 'json'), ttlMillis, size }));
}

/** The names that pages of a cursor have brought so far. */
export class Scan {
  /** @type {string[]} */
  names = [];
  isDone = false;
  /** The searched name, if that key exists. */
  exactName = null;
  rowsRead = 0;
  /** How many rows to read before the user asks for more. */
  firstRows = SEARCH_ROWS;
  #cursor = '0';
  #pageSize = new PageSize(PAGE_ROWS);

  /** @param {(cursor: string, count: number) => Promise<[string, string[]]>} readPage */
  constructor(readPage) {
    this.readPage = readPage;
  }

  get canGoOn() {
    return !this.isDone && this.names.length < MAX_NAMES;
  }

  get hasFirstPart() {
    return this.rowsRead >= this.firstRows || this.names.length >= PAGE_ROWS / 2;
  }

  /** The number of keys with a prefix, given how many of them were found. */
  countText(found) {
    return `${this.isDone ? '' : '≥ '}${count(found)}`;
  }

  async step() {
    const [cursor, names] = await this.#pageSize.read(rows => this.readPage(this.#cursor, rows));
    names.forEach(name => this.names.push(name));
    this.rowsRead += this.#pageSize.count;
    this.#cursor = cursor;
    this.isDone = cursor === '0';
  }
}

/** SCAN goes in the order of a hash, so its first pages are a sample of the whole database. */
export class KeyScan extends Scan {
  #database;
  #moment;
  #search;
  #total = null;

  constructor(database, moment, search) {
    super((cursor, rows) => call(at(moment, ['SCAN', cursor, 'MATCH', search.pattern, 'COUNT', rows, ...(search.type ? ['TYPE', search.type] : [])]), { database }));
    this.#database = database;
    this.#moment = moment;
    this.#search = search;
  }

  /** Looks for the exact name, which needs no scan. */
  async begin() {
    const { name } = this.#search;
    const commands = name === null ? [['DBSIZE']] : [['DBSIZE'], ['EXISTS', name]];
    const [size, exists] = await callAllAt(this.#database, this.#moment, commands);
    this.#total = size.reply ?? null;
    if (exists?.reply === 1) {
      this.exactName = name;
      this.firstRows = PAGE_ROWS;
    }
  }

  describe(names) {
    return describeKeys(this.#database, this.#moment, names);
  }

  countText(found) {
    if (this.isDone) {
      return count(found);
    }
    const canEstimate = found >= MIN_SAMPLED && this.#total > this.rowsRead;
    return canEstimate ? `≈ ${count(Number((found * this.#total / this.rowsRead).toPrecision(2)))}` : `≥ ${count(found)}`;
  }

  get summary() {
    const isAll = this.#search.name === null && !this.#search.type;
    if (this.isDone) {
      const found = this.names.length + (this.exactName === null || this.names.includes(this.exactName) ? 0 : 1);
      return isAll ? counted(found, 'key') : found === 0 ? 'No key matches.' : counted(found, 'matching key');
    }
    const part = this.#total > this.rowsRead ? `${count(this.rowsRead)} of ${count(this.#total)}` : count(this.rowsRead);
    return isAll ? `Sample: ${part} keys. Counts are estimates, and rare prefixes may be missing.`
      : `${counted(this.names.length, 'match', 'matches')} in a sample of ${part} keys.`;
  }
}

export class ChangeScan extends Scan {
  /** @type {Map<string, string>} */
  #changes = new Map();
  #totals = { created: 0, changed: 0, deleted: 0 };

  constructor(database, first, second, search) {
    super(async (cursor, rows) => {
      const [next, keys] = await call(['TIMELINE', 'DIFF', `@${first.revision}`, `@${second.revision}`,
        'MATCH', search.pattern, 'CURSOR', cursor, 'COUNT', rows], { database });
      for (const [name, change] of keys) {
        this.#changes.set(name, change);
        this.#totals[change]++;
      }
      return [next, keys.map(([name]) => name)];
    });
  }

  async describe(names) {
    return names.map(name => ({ label: this.#changes.get(name), ttlMillis: -1 }));
  }

  get summary() {
    const parts = Object.entries(this.#totals).filter(([, keys]) => keys > 0).map(([change, keys]) => `${count(keys)} ${change}`);
    return this.isDone ? parts.join(', ') || 'No key changed between these moments.'
      : `So far: ${parts.join(', ') || 'no change'}. There may be more.`;
  }
}
