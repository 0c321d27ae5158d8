// A string value as decoded text, as formatted JSON, as lines of text, or as a hex dump.

import { bytesOf, hexOf, isText } from '../bytes.js';
import { Decoder, UNKNOWN, notDecoded } from '../decode/decoder.js';
import { formatOf } from '../decode/formats.js';
import { JSON_START, indented } from '../decode/json.js';
import { unmatched } from './diff.js';

/** What one request reads of a string. */
export const CHUNK_BYTES = 64 * 1024;

/** A value is decoded or formatted only as a whole, and a reply has at most 4 MB. */
const MAX_WHOLE_BYTES = 4_000_000;

/** A longer line is divided. */
const MAX_LINE_BYTES = 1024 * 1024;

/** Reads the beginning of a string, and finds the format that suits it. */
export async function inspect(value) {
  const head = await value.call('GETRANGE', 0, CHUNK_BYTES - 1);
  const isWhole = head.length < CHUNK_BYTES;
  const wholeLetters = isWhole ? head : head.replace(/[\xc0-\xff][\x80-\xbf]{0,3}$/, '');
  const rawFormat = isText(wholeLetters) ? 'text' : 'hex';
  const isEncoded = formatOf(wholeLetters) !== undefined;
  const readsAll = (isEncoded || JSON_START.test(head)) && value.size <= MAX_WHOLE_BYTES;
  const whole = isWhole ? head : readsAll ? await value.call('GET') ?? '' : null;
  const decoded = whole !== null ? await new Decoder().decode(whole)
    : isEncoded ? notDecoded('it has more than 4 MB') : rawFormat === 'hex' ? notDecoded(UNKNOWN) : null;
  const formatted = decoded?.text === undefined ? indented(whole ?? '') : bytesOf(decoded.text);
  return { head, whole, decoded, formatted, format: formatted === null ? rawFormat : 'json' };
}

/** @returns {import('./rows.js').Source} */
export function linesOf(value, format) {
  const formatted = format === 'json' ? value.formatted : null;
  let offset = 0;
  let lineCount = 0;
  let unfinished = '';
  return {
    isDone: false,
    async read() {
      const chunk = formatted ?? (offset === 0 ? value.head : await value.call('GETRANGE', offset, offset + CHUNK_BYTES - 1));
      offset += chunk.length;
      this.isDone = formatted !== null || chunk.length < CHUNK_BYTES;
      const lines = (unfinished + chunk).split('\n');
      unfinished = this.isDone || lines.at(-1).length >= MAX_LINE_BYTES ? '' : lines.pop();
      return lines.map(line => ({ name: String(++lineCount), value: line }));
    }
  };
}

/**
 * The hex dump of one string, or of two side by side. Two strings are compared offset by offset,
 * unless they are short and of different lengths: then inserted bytes do not make the rest differ.
 *
 * @param {any[]} values the left and the right value; null where there is none
 * @param {string} search bytes; a row is found if they begin in it
 * @param {number} width bytes in a row
 * @returns {import('./rows.js').Rows}
 */
export function hexRows(values, search, width) {
  const isComparing = values.every(Boolean);
  const size = Math.max(...values.map(value => value?.size ?? 0));
  let offset = 0;
  return {
    isDone: false,
    async read() {
      const start = offset;
      const withOverlap = await Promise.all(values.map(value => value?.call('GETRANGE', start, start + CHUNK_BYTES + search.length) ?? ''));
      const chunks = withOverlap.map(bytes => bytes.slice(0, CHUNK_BYTES));
      const marked = !isComparing ? [[], []]
        : size <= CHUNK_BYTES && chunks[0].length !== chunks[1].length ? unmatched(chunks[0], chunks[1])
          : chunks.map((bytes, side) => Array.from(bytes, (byte, i) => byte !== chunks[1 - side][i]));
      offset += CHUNK_BYTES;
      this.isDone = offset >= size;
      return Array.from({ length: Math.ceil(Math.max(chunks[0].length, chunks[1].length) / width) }, (_, row) => {
        const [from, to] = [row * width, (row + 1) * width];
        const [left, right] = chunks.map((bytes, side) =>
          (from < bytes.length ? hexCell(start + from, bytes.slice(from, to), marked[side].slice(from, to), width) : undefined));
        const isFound = withOverlap.some(bytes => bytes.slice(from, to + search.length - 1).includes(search));
        return { left, right, isFound, differs: [left, right].some(cell => cell?.marks.length > 0) };
      });
    }
  };
}

/** Bytes as pairs of hexadecimal digits. */
export const hexText = bytes => Array.from(bytes, hexOf).join(' ');

function hexCell(offset, bytes, marked, width) {
  const lettersStart = 3 * width + 1;
  const positions = marked.flatMap((isMarked, i) => (isMarked ? [i] : []));
  return {
    name: offset.toString(16).padStart(4, '0'),
    value: bytes,
    get text() {
      return hexText(bytes).padEnd(lettersStart) + bytes.replace(/[^ -~]/g, '·');
    },
    marks: [...positions.map(i => [3 * i, 3 * i + 2]), ...positions.map(i => [lettersStart + i, lettersStart + i + 1])]
  };
}
