// Draws a row of the value's table (rows.js), with its differences marked.

import { readable } from '../bytes.js';
import { indented } from '../decode/json.js';
import { html } from '../svg.js';
import { differingRanges } from './diff.js';
import { button, counted } from './elements.js';
import { hexText } from './strings.js';

/** A longer text is cut around its first mark, until the user asks for all of it. */
const MAX_LETTERS = 2000;
const LETTERS_BEFORE_MARK = 200;

/** @typedef {Map<string, import('../decode/decoder.js').Decoded | null>} Decodings by their bytes */

/**
 * Decodes the names and values of a row. The cells stay as they are, because the editor writes their bytes.
 *
 * @param {import('./rows.js').Row} row
 * @param {any[]} types
 * @param {import('../decode/decoder.js').Decoder} decoder
 * @returns {Promise<Decodings>}
 */
export async function decodeRow({ left, right }, types, decoder) {
  const decodings = new Map();
  for (const bytes of new Set([left, right].flatMap((cell, side) => (isElement(cell, types[side]) ? [cell.name, ...valuesOf(cell)] : [])))) {
    decodings.set(bytes, await decoder.decode(bytes));
  }
  return decodings;
}

const isElement = (cell, type) => cell && !type.rowUnits && cell.text === undefined;

const valuesOf = cell => cell.fields?.map(({ value }) => value) ?? [cell.value];

/** A small line below a name or value. */
export const makeNote = text => (text ? html('small', { class: 'format' }, text) : '');

/**
 * @param {import('./rows.js').Row} row
 * @param {any[]} types the entry of TYPES for each side that is shown; undefined for a missing key
 * @param {{format: string, search: string}} view
 * @param {Decodings} decodings
 */
export function makeRow({ left, right, differs }, types, { format, search }, decodings) {
  const cells = [left, right].slice(0, types.length);
  const texts = cells.map((cell, side) => (cell ? textOf(cell, types[side], format, decodings) : ''));
  const isPair = differs && left && right;
  const marks = left?.marks || right?.marks ? cells.map(cell => cell?.marks ?? [])
    : isPair ? differingRanges(texts[0], texts[1]) : [[], []];
  return html('tr', { class: differs ? 'differs' : '' }, ...cells.flatMap((cell, side) => {
    const isMarked = differs && cell && cell.marks?.length !== 0;
    const kind = `${side === 0 ? 'old' : 'new'} ${!cell ? 'absent' : isMarked ? 'marked' : ''}`;
    const nameBytes = !cell || types[side].hidesNames ? '' : cell.name;
    const name = decodings.get(nameBytes)?.text ?? readable((format === 'json' && types[side]?.hasPlainValues && indented(nameBytes)) || nameBytes);
    const notes = new Set(cell ? valuesOf(cell).flatMap(bytes => decodings.get(bytes)?.note ?? []) : []);
    if (notes.size > 0 && isPair && texts[0] === texts[1]) {
      notes.add('Only the encoding differs.');
    }
    const found = search && marks[side].length === 0 ? rangesOf(readable(search), texts[side]) : [];
    return [
      html('th', { ...(name === '' ? { role: 'cell' } : { scope: 'row' }), class: kind }, ...inTree(cell, clipped(name, [], 'mark')), makeNote([cell?.note, decodings.get(nameBytes)?.note].filter(Boolean).join(' · '))),
      html('td', { class: cell?.isContainer || cell?.isTooLarge ? `${kind} quiet` : kind }, ...(found.length ? clipped(texts[side], found, 'mark') : clipped(texts[side], marks[side], side === 0 ? 'del' : 'ins')),
        makeNote([...notes].join(' · ')))
    ];
  }));
}

/** Indents the name of a part of a document. One that has children is a button that folds them. */
function inTree(cell, name) {
  if (cell?.depth === undefined) {
    return name;
  }
  const { fold, depth } = cell;
  const element = fold ? html('button', { type: 'button', 'data-fold': fold.id, 'aria-expanded': String(!fold.isFolded) }, ...name)
    : html('span', {}, ...name);
  element.style.setProperty('--depth', String(depth));
  return [element];
}

function textOf(cell, type, format, decodings) {
  if (cell.fields) {
    return cell.fields.map(({ name, value }) => `${readable(name)}: ${decodings.get(value)?.text ?? formatted(value, format)}`).join('\n');
  }
  // The lines of a string are formatted already.
  return cell.text ?? decodings.get(cell.value)?.text ?? formatted(cell.value, type.hasPlainValues || type.rowUnits ? 'text' : format);
}

function formatted(bytes, format) {
  return format === 'hex' ? hexText(bytes) : readable((format === 'json' && indented(bytes)) || bytes).replaceAll('\r', '␍');
}

function rangesOf(part, text) {
  const ranges = [];
  for (let start = text.indexOf(part); start >= 0; start = text.indexOf(part, start + part.length)) {
    ranges.push([start, start + part.length]);
  }
  return ranges;
}

/** The nodes of a text, with its ranges in a tag. */
export function clipped(text, ranges, tag) {
  if (text.length <= MAX_LETTERS) {
    return withMarks(text, ranges, tag, 0, text.length);
  }
  const start = Math.max(0, (ranges[0]?.[0] ?? 0) - LETTERS_BEFORE_MARK);
  const all = button({ class: 'link' }, () => all.parentElement.replaceChildren(...withMarks(text, ranges, tag, 0, text.length)),
    `Show all ${counted(text.length, 'character')}`);
  const end = Math.min(text.length, start + MAX_LETTERS);
  return [html('span', {}, start > 0 ? '…' : '', ...withMarks(text, ranges, tag, start, end), end < text.length ? '… ' : ' ', all)];
}

function withMarks(text, ranges, tag, start, end) {
  const parts = document.createDocumentFragment();
  let position = start;
  for (const [from, to] of ranges.filter(([first]) => first < end)) {
    parts.append(text.slice(position, from), html(tag, {}, text.slice(from, Math.min(to, end))));
    position = Math.min(to, end);
  }
  parts.append(text.slice(position, end));
  return [parts];
}
