// Decoded values in the dialogs, whose replies may have only a part of a value, and which have little space.

import { call } from '../commands.js';
import { notDecoded } from '../decode/decoder.js';
import { HEAD_BYTES, formatOf } from '../decode/formats.js';
import { html, say } from '../svg.js';
import { unmatched } from './diff.js';
import { button } from './elements.js';

/**
 * @typedef {import('../decode/decoder.js').Decoded} Decoded
 * @typedef {import('../decode/decoder.js').Decoder} Decoder
 * @typedef {{raw: string} & Partial<Decoded>} Name of a field or member
 * @typedef {{database: number, key: string, revision: number, field?: string}} Place of a string, or of a hash's field
 */

/**
 * Decodes a value of which a reply has only the beginning.
 *
 * @param {Decoder} decoder
 * @param {string} head
 * @param {Place | null} place where all of it can be read
 */
export async function decodeRest(decoder, head, place) {
  if (!formatOf(head)) {
    return null;
  }
  const words = place?.field === undefined ? ['GET', place?.key] : ['HGET', place.key, place.field];
  const whole = place && await callAt(place, words).catch(() => null);
  return whole?.startsWith(head) ? decoder.decode(whole) : notDecoded('only its beginning could be read here');
}

/**
 * Decodes a string of which a reply has only the changed parts.
 *
 * @param {Decoder} decoder
 * @param {Place} place
 * @returns {Promise<Decoded | null>} its text is null if the key did not exist
 */
export async function decodeString(decoder, place) {
  const head = await callAt(place, ['GETRANGE', place.key, 0, HEAD_BYTES - 1]).catch(() => null);
  return head === '' ? { text: null, note: '' } : head && decodeRest(decoder, head, place);
}

/** @type {(place: Place, words: import('../commands.js').Words) => Promise<string | null>} */
const callAt = ({ database, revision }, words) => call(['AT', `@${revision}`, ...words], { database });

/**
 * Draws versions of a value, decoded where possible, and returns a note with the formats and a switch to the bytes.
 *
 * @param {(string | null)[]} raw the text of each version's bytes; null where it is absent
 * @param {(Decoded | null)[]} decoded
 * @param {(texts: (string | null)[], isDecoded: boolean, name: string | null) => void} draw
 * @param {Name | null} name
 */
export function drawDecoded(raw, decoded, draw, name = null) {
  const notes = [...new Set([name, ...decoded].map(each => each?.note).filter(Boolean))];
  const canDecode = [name, ...decoded].some(each => each?.text);
  const whole = raw.map((text, i) => decoded[i]?.text ?? text);
  const texts = canDecode ? differingLines(whole) : raw;
  if (decoded.some(each => each?.text) && new Set(whole).size === 1) {
    notes.push('The decoded texts are the same.');
  }
  let isDecoded = canDecode;
  const redraw = () => draw(isDecoded ? texts : raw, isDecoded, name && ((isDecoded && name.text) || name.raw));
  const toggle = button({ class: 'link' }, () => {
    isDecoded = !isDecoded;
    say(toggle, isDecoded ? 'Show bytes' : 'Show decoded');
    redraw();
  }, 'Show bytes');
  redraw();
  return notes.length === 0 ? '' : html('span', { class: 'format' }, notes.join(' · '), ...(canDecode ? [' ', toggle] : []));
}

/**
 * Keeps the lines that another text lacks, and the lines that open the containers around them.
 *
 * @param {(string | null)[]} texts
 */
function differingLines(texts) {
  if (new Set(texts.filter(text => text !== null)).size < 2) {
    return texts;
  }
  const all = texts.map(text => text?.split('\n'));
  const keeps = all.map(lines => lines?.map(() => false));
  all.forEach((lines, side) => all.slice(0, side).forEach((others, other) => lines && others && unmatched(others, lines)
    .forEach((differs, i) => differs.forEach((isMissing, line) => { keeps[[other, side][i]][line] ||= isMissing; }))));
  return all.map((lines, side) => (lines ? excerpt(lines, keeps[side]) : null));
}

/** @type {(lines: string[], differs: boolean[]) => string} */
function excerpt(lines, differs) {
  const kept = [];
  let keptIndent = 0;
  for (let i = lines.length - 1; i >= 0; i--) {
    const indent = lines[i].search(/[^ ]|$/);
    if (differs[i] || indent < keptIndent) {
      kept.push(lines[i]);
      keptIndent = indent;
    } else if (kept.at(-1)?.trim() !== '…') {
      kept.push(`${' '.repeat(keptIndent)}…`);
    }
  }
  return kept.reverse().join('\n');
}

/**
 * Like map, but waits for each result before it begins the next.
 *
 * @template T, R
 * @param {T[]} items
 * @param {(item: T, position: number) => R | Promise<R>} resultOf
 */
export async function mapInTurn(items, resultOf) {
  const results = [];
  for (const item of items) {
    results.push(await resultOf(item, results.length));
  }
  return results;
}
