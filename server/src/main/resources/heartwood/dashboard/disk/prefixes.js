// Adds up a database's pages of TIMELINE USAGE, and chooses the prefixes to show, by the rules of PrefixTotals.java.

import { hexOf, textOf } from '../bytes.js';

const MANY_PREFIXES = 50_000;
const MANY_LINES = 30;
const MAX_CHILDREN = 8;
const PARTS = 100;
const KEY_END = '\u0100';
export const UUIDS = '\u0101';
const ANY_UUID = '00000000-0000-0000-0000-000000000000';

/** The kinds of groups other than prefixes. */
const KEY = 1;
const SMALL_UUIDS = 2;

/** The bytes of one character in UTF-8, or else one byte that is invisible or means something to a pattern or a shell. */
const NOT_PLAIN = /[\xc2-\xdf][\x80-\xbf]|[\xe0-\xef][\x80-\xbf]{2}|[\xf0-\xf4][\x80-\xbf]{3}|[^!-~]|[*?[\]\\']/g;

const FIELDS = ['keyCount', 'bytes', 'deletedCount', 'historyBytes', 'total'];

/** @returns {any} */
const empty = prefix => ({ prefix, children: [], ...Object.fromEntries(FIELDS.map(field => [field, 0])) });
const add = (sum, more) => FIELDS.forEach(field => { sum[field] += more[field]; });

/** The values of a name's prefixes, the longest first. */
const along = (name, byPrefix) => Array.from({ length: name.length + 1 }, (_, cut) => byPrefix.get(name.slice(0, name.length - cut))).filter(Boolean);

const isUuid = name => /^[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}$/i.test(name);

/** What is in none of a line's children. */
export function restOf(line) {
  const rest = empty('');
  FIELDS.forEach(field => { rest[field] = line.children.reduce((left, child) => left - child[field], line[field]); });
  return rest;
}

/** A line's keys, as heartwood erase takes them with --escaped. */
export function patternOf({ prefix }) {
  if (prefix === UUIDS) {
    return ANY_UUID.replaceAll('0', '?');
  }
  const literal = prefix.replace(UUIDS, '').replace(KEY_END, '').replace(NOT_PLAIN, bytes =>
    (bytes.length > 1 && /^[^\p{C}\p{Z}\ufffd]$/u.test(textOf(bytes) ?? '') ? textOf(bytes) : Array.from(bytes, byte => `\\x${hexOf(byte)}`).join('')));
  return prefix.endsWith(KEY_END) ? literal : `${literal}*`;
}

export class PrefixTotals {
  #groups = new Map([['', empty('')]]);
  totalBytes = 0;

  add([name, keyCount, bytes, deletedCount, historyBytes, kind]) {
    const prefix = kind === SMALL_UUIDS ? UUIDS : kind === KEY ? (isUuid(name) ? UUIDS : '') + name + KEY_END : name;
    if (prefix.startsWith(UUIDS) && !this.#groups.has(UUIDS)) {
      this.#groups.set(UUIDS, empty(UUIDS));
    }
    const total = bytes + historyBytes;
    this.totalBytes += total;
    if (!this.#groups.has(prefix) && (this.#groups.size < MANY_PREFIXES || total > this.totalBytes / MANY_PREFIXES)) {
      this.#groups.set(prefix, empty(prefix));
    }
    add(along(prefix, this.#groups)[0], { keyCount, bytes, deletedCount, historyBytes, total });
  }

  /** The line of the whole database. Its children are part of it, and the largest comes first. */
  tree() {
    const sums = new Map([...this.#groups.keys()].map(prefix => [prefix, empty(prefix)]));
    this.#groups.forEach(group => along(group.prefix, sums).forEach(sum => add(sum, group)));
    const shown = new Map([['', sums.get('')]]);
    for (const sum of [...sums.values()].sort((a, b) => b.total - a.total || b.prefix.length - a.prefix.length)) {
      if (sums.has(UUIDS) && isUuid(sum.prefix + ANY_UUID.slice(sum.prefix.length))) {
        continue; // Its pattern would also match UUIDs, which it does not count.
      }
      const [parent, ...higher] = along(sum.prefix, shown);
      if ((shown.size < MANY_LINES || higher.length < 2) && parent.children.length < MAX_CHILDREN && sum.total * PARTS > restOf(parent).total
          && ![...shown.keys()].some(other => other.startsWith(sum.prefix))) {
        parent.children.push(sum);
        shown.set(sum.prefix, sum);
      }
    }
    return shown.get('');
  }
}
