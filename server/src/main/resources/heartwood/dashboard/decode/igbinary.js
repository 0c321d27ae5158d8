// Reads what PHP's igbinary_serialize() writes. The codes have the names of igbinary_type in its source.

import { keyedAsInPhp } from './php.js';
import { Cursor, ITEM_COST, container, expect, float, literal, requireDepth } from './values.js';

/** @typedef {import('./values.js').Value} Value */

export const IGBINARY_MAGIC = '\0\0\0\x02';

/** The first of three codes, whose number has 1, 2 and 4 bytes. */
const [REF, STRING_ID, STRING, ARRAY, OBJECT, OBJECT_ID, OBJECT_SER, OBJREF] = [0x01, 0x0e, 0x11, 0x14, 0x17, 0x1a, 0x1d, 0x22];
const [NULL, FALSE, TRUE, LONG8P, LONG32N, DOUBLE, STRING_EMPTY, LONG64P, LONG64N, SIMPLE_REF, ENUM_CASE] = [0, 4, 5, 6, 0x0b, 0x0c, 0x0d, 0x20, 0x21, 0x25, 0x27];

/**
 * @param {string} bytes
 * @param {import('./values.js').Budget} budget
 */
export function readIgbinary(bytes, budget) {
  const cursor = new Cursor(bytes);
  /** @type {string[]} */
  const strings = [];
  /** @type {Value[]} what references point to */
  const slots = [];

  /** @type {(code: number, first: number) => boolean} */
  const isOf = (code, first) => code >= first && code < first + 3;

  /** @type {(code: number, first: number) => number} */
  function numberOf(code, first) {
    expect(isOf(code, first));
    return cursor.unsigned(2 ** (code - first));
  }

  /** @type {(code: number, firstNew: number, firstKnown: number) => string} */
  function stringOf(code, firstNew, firstKnown) {
    const string = strings[isOf(code, firstNew) ? strings.push(cursor.take(numberOf(code, firstNew))) - 1 : numberOf(code, firstKnown)];
    expect(string !== undefined);
    return string;
  }

  /** @type {(code: number) => Value} */
  function readScalar(code) {
    budget.spend(ITEM_COST);
    if ((code >= LONG8P && code <= LONG32N) || code === LONG64P || code === LONG64N) {
      return literal((code % 2 ? '-' : '') + cursor.integer(code >= LONG64P ? 8 : 2 ** ((code - LONG8P) >> 1), false));
    }
    switch (code) {
      case NULL: return literal(null);
      case FALSE: case TRUE: return literal(code === TRUE);
      case DOUBLE: return float(cursor.float(8));
      case STRING_EMPTY: return { bytes: '' };
      default: return { bytes: stringOf(code, STRING, STRING_ID) };
    }
  }

  /** @type {(depth: number) => Value} */
  function read(depth) {
    requireDepth(depth);
    const first = cursor.unsigned(1);
    const code = first === SIMPLE_REF ? cursor.unsigned(1) : first;
    if (isOf(code, REF) || isOf(code, OBJREF)) {
      const value = slots[numberOf(code, code < OBJREF ? REF : OBJREF)];
      expect(value);
      return value;
    }
    const isObject = isOf(code, OBJECT) || isOf(code, OBJECT_ID);
    const value = isObject ? container('{}', [], stringOf(code, OBJECT, OBJECT_ID)) : isOf(code, ARRAY) ? container('{}') : readScalar(code);
    if (value.entries || first === SIMPLE_REF) {
      slots.push(value);
    }
    return value.entries ? Object.assign(value, readContent(value.name, isObject ? cursor.unsigned(1) : code, depth)) : value;
  }

  /** @type {(className: string, code: number, depth: number) => Value} */
  function readContent(className, code, depth) {
    budget.spend(ITEM_COST);
    if (code === ENUM_CASE) {
      return literal(`${className}::${stringOf(cursor.unsigned(1), STRING, STRING_ID)}`);
    }
    if (isOf(code, OBJECT_SER)) {
      return container('()', [{ bytes: cursor.take(numberOf(code, OBJECT_SER)) }], className);
    }
    /** @type {import('./values.js').Entry[]} */
    const entries = [];
    for (let left = numberOf(code, ARRAY); left > 0; left--) {
      const keyCode = cursor.unsigned(1);
      if (keyCode !== NULL) { // That key has no value: __sleep has named a missing property.
        entries.push([readScalar(keyCode), read(depth + 1)]);
      }
    }
    return keyedAsInPhp(entries, className, budget);
  }

  cursor.skip(IGBINARY_MAGIC);
  const value = read(0);
  expect(cursor.isAtEnd);
  return value;
}
