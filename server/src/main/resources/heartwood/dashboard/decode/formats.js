// Guesses the format of a value from its first bytes. A guess holds only if the reader then accepts all of them.

import { textOf } from '../bytes.js';
import { IGBINARY_MAGIC, readIgbinary } from './igbinary.js';
import { inflate } from './inflate.js';
import { JAVA_MAGIC, readJava } from './java.js';
import { MARSHAL_MAGIC, readMarshal } from './marshal.js';
import { readMessagePack } from './msgpack.js';
import { readPhp, readPhpSession } from './php.js';
import { readPickle } from './pickle.js';
import { beginsAsRailsEntry, readRailsEntry } from './rails.js';

/**
 * @typedef {import('./values.js').Value} Value
 *
 * @typedef {object} Format
 * @property {string} name
 * @property {(head: string) => boolean} begins
 * @property {(bytes: string, budget: import('./values.js').Budget) => Value | Promise<Value | string>} read
 * @property {boolean} [mayBeText] otherwise, valid UTF-8 is never read as this format
 * @property {boolean} [isVague] whether other values often begin so too
 */

/** A guess needs so many bytes. */
export const HEAD_BYTES = 256;

/** @type {Format[]} */
const FORMATS = [
  { name: 'gzip', begins: head => head.startsWith('\x1f\x8b\x08'), read: (bytes, budget) => inflate('gzip', bytes, budget) },
  { name: 'zlib', begins: beginsAsZlib, read: (bytes, budget) => inflate('deflate', bytes, budget), isVague: true },
  { name: 'pickle', begins: beginsAsPickle, read: readPickle },
  { name: 'pickle', begins: head => head[0] === '!' && beginsAsPickle(head.slice(1)), read: (bytes, budget) => readPickle(bytes.slice(1), budget) }, // Flask-Caching
  { name: 'Java', begins: head => head.startsWith(JAVA_MAGIC), read: readJava },
  { name: 'Marshal', begins: head => head.startsWith(MARSHAL_MAGIC), read: readMarshal, mayBeText: true, isVague: true },
  { name: 'Rails cache', begins: beginsAsRailsEntry, read: readRailsEntry, mayBeText: true, isVague: true },
  { name: 'igbinary', begins: head => head.startsWith(IGBINARY_MAGIC), read: readIgbinary, mayBeText: true, isVague: true },
  { name: 'MessagePack', begins: beginsAsMessagePack, read: readMessagePack, isVague: true },
  { name: 'PHP', begins: head => /^(a:\d+:\{([is]:\d|i:-|\})|[sOCE]:\d+:")/.test(head), read: readPhp, mayBeText: true },
  { name: 'PHP session', begins: head => /^[^|"\n]+\|(N;|[bid]:[-+.\dEINFA]+;|[asOCE]:\d+:[{"])/.test(head), read: readPhpSession, mayBeText: true }
];

/** @param {string} head */
function beginsAsPickle(head) {
  return head[0] === '\x80' && head[1] >= '\x02' && head[1] <= '\x05';
}

/**
 * RFC 1950 §2.2: deflate, a window of up to 32 KB, and a checksum.
 *
 * @param {string} head
 */
function beginsAsZlib(head) {
  return (head.charCodeAt(0) & 0x8f) === 8 && (head.charCodeAt(0) * 256 + head.charCodeAt(1)) % 31 === 0;
}

/**
 * Only maps, arrays and records count: "7" is also a valid integer, and "£100" in Latin-1 a valid string.
 * A short one must hold more than small integers, which may be letters. One with the width of a binary number must hold a word.
 *
 * @param {string} head
 */
function beginsAsMessagePack(head) {
  return /^([\x81-\x9f].*[\x80-\xff]|[\xdc-\xdf]|\xd4[rs])/s.test(head) && (![2, 4, 8].includes(head.length) || /[\xa1-\xa6][A-Za-z]/.test(head));
}

/** @param {string} bytes a value, or at least its first HEAD_BYTES */
export const formatOf = bytes => FORMATS.find(({ begins, mayBeText }) => begins(bytes.slice(0, HEAD_BYTES)) && (mayBeText || textOf(bytes) === null));
