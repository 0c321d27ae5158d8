// What the readers of all formats produce, and the cursor and limits with which they read.

import { arrayOf, hexOf } from '../bytes.js';

/**
 * @typedef {object} Value a literal, a string or a container. Containers may be shared, and may form cycles
 * @property {string} [literal] a number or a name, as bytes
 * @property {string} [bytes] the content of a string
 * @property {boolean} [isBinary] whether the format says that the string is no text
 * @property {boolean} [isOpaque] whether the string must not be decoded by itself
 * @property {Entry[]} [entries] the content of a container
 * @property {string} [brackets] its opening and closing sign
 * @property {string} [name] its class, as bytes
 *
 * @typedef {[key: Value | null, value: Value]} Entry
 */

const MAX_DEPTH = 100;

/** The cost of reading or printing one item. A byte costs 1. */
export const ITEM_COST = 12;

/** Printing an integer takes more than linear time. */
const MAX_INTEGER_BYTES = 4096;

/** The bytes do not follow the format. */
export class Malformed extends Error {}

/** Decoding stopped at a limit. The message is for the user. */
export class OverLimit extends Error {}

export const TOO_LARGE = 'it is too large';

/** @param {unknown} condition */
export function expect(condition) {
  if (!condition) {
    throw new Malformed();
  }
}

/** @param {number} depth */
export function requireDepth(depth) {
  if (depth > MAX_DEPTH) {
    throw new OverLimit(`it is nested more than ${MAX_DEPTH} levels deep`);
  }
}

/** @type {(word: unknown) => Value} */
export const literal = word => ({ literal: String(word) });

/** @type {(number: number) => Value} */
export const float = number => literal((Object.is(number, -0) ? '-0' : String(number)).replace(/^-?\d+$/, '$&.0'));

/** @type {(brackets: string, items?: Value[], name?: string, entries?: Entry[]) => Value} the entries follow the items */
export const container = (brackets, items = [], name = '', entries = []) =>
  ({ brackets, name, entries: items.map(item => /** @type {Entry} */ ([null, item])).concat(entries) });

/** @type {(items: Value[]) => Entry[]} */
export function pairsOf(items) {
  expect(items.length % 2 === 0);
  return Array.from({ length: items.length / 2 }, (_, i) => [items[2 * i], items[2 * i + 1]]);
}

/**
 * A time in UTC, as in 2026-01-31T10:00:00.000Z. Outside the range of dates, it is the number of milliseconds.
 *
 * @param {number} millis since 1970
 * @param {number} nanos the fraction of the second, if `millis` has none
 */
export function instant(millis, nanos = 0) {
  const time = new Date(millis).toJSON() ?? `${millis} ms`;
  return time.replace('.000', `.${String(nanos).padStart(9, '0').replace(/(000){1,2}$/, '')}`);
}

/** Bounds the time and memory for one value, with all values inside it. */
export class Budget {
  /** @param {number} left */
  constructor(left) {
    this.left = left;
  }

  /** @param {number} cost */
  spend(cost) {
    this.left -= cost;
    if (this.left < 0) {
      throw new OverLimit(TOO_LARGE);
    }
  }
}

/** Reads bytes in order, and never past their end. */
export class Cursor {
  #bytes;
  #offset = 0;
  #isLittleEndian;

  /** @param {string} bytes */
  constructor(bytes, isLittleEndian = false) {
    this.#bytes = bytes;
    this.#isLittleEndian = isLittleEndian;
  }

  get isAtEnd() {
    return this.#offset === this.#bytes.length;
  }

  /** The byte that would be read next; empty at the end. */
  get next() {
    return this.#bytes.charAt(this.#offset);
  }

  rest() {
    return this.take(this.#bytes.length - this.#offset);
  }

  /** @param {number} length */
  take(length) {
    expect(length >= 0 && length <= this.#bytes.length - this.#offset);
    return this.#bytes.slice(this.#offset, this.#offset += length);
  }

  /** @param {string} expected */
  skip(expected) {
    expect(this.take(expected.length) === expected);
  }

  /** @param {string} delimiter is skipped, and not returned */
  until(delimiter) {
    const part = this.take(this.#bytes.indexOf(delimiter, this.#offset) - this.#offset);
    this.skip(delimiter);
    return part;
  }

  /** @param {number} width bytes. The result is exact up to 2^53 */
  unsigned(width) {
    return this.#digits(width).reduce((sum, byte) => sum * 256 + byte.charCodeAt(0), 0);
  }

  /** @param {number} width bytes */
  integer(width, isSigned = true) {
    if (width > MAX_INTEGER_BYTES) {
      throw new OverLimit('an integer is too large');
    }
    const number = BigInt(`0x0${this.#digits(width).map(hexOf).join('')}`);
    return isSigned ? BigInt.asIntN(8 * width, number) : number;
  }

  /** @param {number} width 4 or 8 bytes. Floats are big-endian even in a pickle */
  float(width) {
    const view = new DataView(arrayOf(this.take(width)).buffer);
    return width === 4 ? view.getFloat32(0) : view.getFloat64(0);
  }

  /** @param {number} width */
  #digits(width) {
    const digits = this.take(width).split('');
    return this.#isLittleEndian ? digits.reverse() : digits;
  }
}
