// Turns serialized and compressed values into text, for display only. It never runs anything that a value names.
//
// The text has one field or element in each line, and no commas, so that a change of one field changes one line.

import { hexOf, isText, textOf } from '../bytes.js';
import { formatOf } from './formats.js';
import { indented } from './json.js';
import { Budget, ITEM_COST, Malformed, OverLimit, requireDepth } from './values.js';

/**
 * @typedef {import('./values.js').Value} Value
 * @typedef {{text?: string, note: string}} Decoded the note names the formats, or says why there is no text
 */

/** In bytes read, expanded and printed. Small values can expand greatly, so all values of a page have a limit too. */
const VALUE_BUDGET = 24_000_000;
const PAGE_BUDGET = 3 * VALUE_BUDGET;

/** The fixed cost of trying a format on a string inside a value. */
const GUESS_COST = 2000;

/** Finding that a string is not UTF-8 takes an exception. */
const BINARY_COST = 400;

/** After so long, the browser gets to handle clicks. */
const BUSY_MILLIS = 100;
let pausedAt = 0;

export const UNKNOWN = 'the format is unknown';

/** @type {(reason: string) => Decoded} */
export const notDecoded = reason => ({ note: `Not decoded: ${reason}.` });

/** Decodes the values of one page, one at a time. */
export class Decoder {
  #left = PAGE_BUDGET;
  /** The values that it has left alone, because they or the page were beyond a limit. */
  skippedCount = 0;

  /**
   * @param {string} bytes
   * @returns {Promise<Decoded | null>} null for plain text
   */
  async decode(bytes) {
    const format = formatOf(bytes);
    const unknown = () => (isText(bytes) ? null : notDecoded(UNKNOWN));
    if (!format) {
      return unknown();
    }
    if (this.#left <= 0) {
      this.skippedCount++;
      return notDecoded('the values before it are too large');
    }
    if (performance.now() - pausedAt > BUSY_MILLIS) {
      await new Promise(resolve => setTimeout(resolve));
      pausedAt = performance.now();
    }
    const budget = new Budget(VALUE_BUDGET);
    try {
      const printer = new Printer(budget);
      const { names, content } = await unwrap(bytes, budget);
      if (names.length === 0) {
        return format.isVague ? unknown() : notDecoded(`it begins like ${format.name}, but is truncated or does not follow that format`);
      }
      await printer.printContent(content, '', 0);
      return { text: printer.text, note: `Decoded as ${names.join(' → ')}` };
    } catch (error) {
      if (error instanceof OverLimit) {
        this.skippedCount++;
        return notDecoded(`it begins like ${format.name}, but ${error.message}`);
      }
      throw error;
    } finally {
      this.#left -= VALUE_BUDGET - budget.left;
    }
  }
}

/**
 * Takes off one format after another, until a container or plain bytes remain.
 *
 * @param {string} bytes
 * @param {Budget} budget
 * @returns {Promise<{names: string[], content: Value | string}>} the content is a string after a compression
 */
async function unwrap(bytes, budget) {
  const names = [];
  /** @type {Value | string} */
  let content = bytes;
  for (let inner = bytes, format = formatOf(inner); format; format = formatOf(inner)) {
    requireDepth(names.length);
    budget.spend(GUESS_COST + inner.length);
    try {
      content = await format.read(inner, budget);
    } catch (error) {
      if (error instanceof Malformed) {
        break;
      }
      throw error;
    }
    names.push(format.name);
    inner = typeof content === 'string' ? content : content.bytes ?? '';
  }
  return { names, content };
}

class Printer {
  text = '';
  #budget;
  /** @type {Map<Value, number>} the level of each container around the current value */
  #open = new Map();
  /** @type {Map<Value, string>} the path of each printed container that leads to a cycle. Printing those again would multiply the text */
  #cyclic = new Map();
  #referenceCount = 0;
  #path = '$';

  /** @param {Budget} budget */
  constructor(budget) {
    this.#budget = budget;
  }

  /**
   * Prints what unwrap has left. JSON is formatted, and a text keeps its lines.
   *
   * @param {Value | string} content
   * @param {string} indent
   * @param {number} depth
   */
  async printContent(content, indent, depth) {
    const isBare = typeof content === 'string';
    const value = isBare ? { bytes: content } : content;
    const lines = value.bytes === undefined || !isText(value.bytes) ? null : indented(value.bytes, level => {
      requireDepth(depth + level);
      this.#budget.spend(ITEM_COST + level);
    }) ?? (depth === 0 && (isBare || value.bytes.includes('\n')) ? value.bytes : null);
    if (lines === null) {
      return this.#print(value, indent, depth);
    }
    textOf(lines).replace(/\p{Bidi_Control}/gu, escapedLetter).split('\n').forEach((line, i) => this.#write(i ? `\n${indent}${line}` : line));
  }

  /**
   * @param {Value} value
   * @param {string} indent
   * @param {number} depth
   */
  async #print(value, indent, depth) {
    requireDepth(depth);
    if (value.literal !== undefined) {
      return this.#write(nameText(value.literal));
    }
    if (this.#open.has(value) || this.#cyclic.has(value)) {
      this.#referenceCount++;
      return this.#write(this.#open.has(value) ? `(cycle, ${this.#open.size - this.#open.get(value)} up)` : `(same as ${nameText(this.#cyclic.get(value))})`);
    }
    if (value.bytes !== undefined) {
      const { names, content } = await unwrap(value.isOpaque ? '' : value.bytes, this.#budget);
      const text = names.length ? `${names.join(' → ')} → ` : stringText(value);
      this.#budget.spend(text.startsWith('b"') ? BINARY_COST : 0);
      this.#write(text);
      return names.length ? this.printContent(content, indent, depth + 1) : undefined;
    }
    const { name, brackets, entries } = value;
    const isOneLine = entries.length === 0 || (name && brackets === '()' && entries.length === 1 && !entries[0][0]);
    const inner = isOneLine ? indent : `${indent}  `;
    const [path, referenceCount] = [this.#path, this.#referenceCount];
    this.#open.set(value, this.#open.size);
    this.#write(nameText(name) + (name && brackets === '{}' ? ' ' : '') + brackets[0]);
    for (const [position, [key, item]] of entries.entries()) {
      this.#path = `${path}.${key?.bytes ?? key?.literal ?? position}`;
      this.#write(isOneLine ? '' : `\n${inner}`);
      if (key) {
        await this.#print(key, inner, depth + 1);
        this.#write(': ');
      }
      await this.#print(item, inner, depth + 1);
    }
    this.#write((isOneLine ? '' : `\n${indent}`) + brackets[1]);
    this.#open.delete(value);
    if (this.#referenceCount > referenceCount) {
      this.#cyclic.set(value, path);
    }
  }

  /** @param {string} part */
  #write(part) {
    this.#budget.spend(ITEM_COST + part.length);
    this.text += part;
  }
}

/** @param {string} letter */
const escapedLetter = letter => `\\u{${letter.codePointAt(0).toString(16)}}`;

/** @param {string} text */
const visible = text => text.replace(/[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]/gu, escapedLetter);

/** @param {string} bytes */
const nameText = bytes => visible(textOf(bytes) ?? bytes);

/** @param {Value} string */
function stringText({ bytes, isBinary }) {
  const text = isBinary && !isText(bytes) ? null : textOf(bytes);
  return text === null ? `b"${bytes.replace(/[^ -~]|["\\]/g, byte => `\\x${hexOf(byte)}`)}"` : (isBinary ? 'b' : '') + visible(JSON.stringify(text));
}
