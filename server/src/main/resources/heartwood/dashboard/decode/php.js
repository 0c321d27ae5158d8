// Reads what PHP's serialize() and session_encode() write.

import { Cursor, ITEM_COST, Malformed, container, expect, float, literal, requireDepth } from './values.js';

/** @typedef {import('./values.js').Value} Value */
/** @typedef {import('./values.js').Budget} Budget */

/** @type {(bytes: string, budget: Budget) => Value} */
export function readPhp(bytes, budget) {
  const cursor = new Cursor(bytes);
  const value = new Reader(cursor, budget).read(0);
  expect(cursor.isAtEnd);
  return value;
}

/** @type {(bytes: string, budget: Budget) => Value} */
export function readPhpSession(bytes, budget) {
  const cursor = new Cursor(bytes);
  const reader = new Reader(cursor, budget);
  const session = container('{}');
  while (!cursor.isAtEnd) {
    session.entries.push([{ bytes: cursor.until('|') }, reader.read(1)]);
  }
  return session;
}

class Reader {
  #cursor;
  #budget;
  /** @type {Value[]} what references point to, counted from 1 */
  #slots = [];
  /** A class that serializes itself takes an unknown number of slots, so the later ones are not counted. */
  #countsSlots = true;

  /**
   * @param {Cursor} cursor
   * @param {Budget} budget
   */
  constructor(cursor, budget) {
    this.#cursor = cursor;
    this.#budget = budget;
  }

  /**
   * @param {number} depth
   * @returns {Value}
   */
  read(depth) {
    requireDepth(depth);
    this.#budget.spend(ITEM_COST);
    const code = this.#cursor.take(2);
    const value = this.#begin(code);
    if (code !== 'R:' && this.#countsSlots) {
      this.#slots.push(value);
    }
    if (code === 'a:' || code === 'O:') {
      this.#readEntries(value, depth);
    } else if (code === 'C:') {
      const bytes = this.#string('{', '}');
      value.entries.push([null, { bytes, isOpaque: /[rR]:\d+;/.test(bytes) }]);
      this.#countsSlots = false;
    }
    return value;
  }

  /**
   * @param {string} code
   * @returns {Value} without the entries of an array or object
   */
  #begin(code) {
    switch (code) {
      case 'N;': return literal(null);
      case 'b:': return literal(this.#word(/^[01]$/, ';') === '1');
      case 'i:': return literal(this.#word(/^-?\d+$/, ';'));
      case 'd:': return float(Number(this.#word(/^(NAN|-?(INF|\d+(\.\d+)?(E[+-]?\d+)?))$/, ';').replace('INF', 'Infinity')));
      case 's:': return { bytes: this.#string('"', '";') };
      case 'E:': return literal(this.#string('"', '";').replace(':', '::'));
      case 'a:': return container('{}');
      case 'O:': return container('{}', [], this.#string('"', '":'));
      case 'C:': return container('()', [], this.#string('"', '":'));
      case 'r:': case 'R:': {
        const slot = this.#count(';');
        return this.#slots[slot - 1] ?? literal(`(reference ${slot})`);
      }
      default: throw new Malformed();
    }
  }

  /**
   * @param {Value} value
   * @param {number} depth
   */
  #readEntries(value, depth) {
    for (let left = this.#count(':{'); left > 0; left--) {
      const code = this.#cursor.take(2);
      expect(code === 'i:' || code === 's:');
      value.entries.push([this.#begin(code), this.read(depth + 1)]);
    }
    this.#cursor.skip('}');
    Object.assign(value, keyedAsInPhp(value.entries, value.name, this.#budget));
  }

  #word(/** @type {RegExp} */ pattern, /** @type {string} */ end) {
    const word = this.#cursor.until(end);
    expect(pattern.test(word));
    return word;
  }

  #count(/** @type {string} */ end) {
    return Number(this.#word(/^\d+$/, end));
  }

  #string(/** @type {string} */ open, /** @type {string} */ close) {
    const bytes = this.#cursor.take(this.#count(`:${open}`));
    this.#cursor.skip(close);
    return bytes;
  }
}

/**
 * An object, or an array if there is no class.
 *
 * @type {(entries: import('./values.js').Entry[], className: string, budget: Budget) => Value}
 */
export function keyedAsInPhp(entries, className, budget) {
  if (className) {
    entries.forEach(([key]) => budget.spend(key.bytes?.length ?? 0)); // igbinary can repeat a long name in two bytes.
    return container('{}', [], className, entries.map(([key, item]) => [propertyOf(key, className), item]));
  }
  // With its indexes, an insertion into a list would change all later lines.
  return entries.every(([key], i) => key.literal === String(i)) ? container('[]', entries.map(([, item]) => item)) : container('{}', [], '', entries);
}

/** @type {(key: Value, className: string) => Value} */
function propertyOf(key, className) {
  const [, owner, name] = /^\0([^\0]+)\0(.+)$/s.exec(key.bytes ?? '') ?? [];
  return name ? literal(owner === '*' ? `protected ${name}` : `private ${owner === className ? '' : `${owner}::`}${name}`) : key;
}
