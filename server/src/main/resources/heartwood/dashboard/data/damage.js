// Reads and draws what TIMELINE CONFLICTS says about one key: its parts, the writes to undo, and the result of a merge.

import { quoted } from '../bytes.js';
import { PageSize, call } from '../commands.js';
import { Decoder } from '../decode/decoder.js';
import { html } from '../svg.js';
import { clock } from '../words.js';
import { clipped as expandable } from './cells.js';
import { decodeRest, drawDecoded, mapInTurn } from './decoded.js';
import { button, counted, dateOf, pagedList } from './elements.js';
import { optionWords, patternWords } from './plan.js';
import { commandText, decodeName, makeChange, makeDiff, showRevision, shown } from './revision.js';
import { DOCUMENT, TYPES, sizeText } from './types.js';

const PAGE = 20;

/** A cell shows the start of a longer value. The key's own view has all of it. */
const MAX_LETTERS = 300;

/** The server cuts the content of a value at this size. */
const CONTENT_BYTES = 4096;

/** A write names so many of its other keys. */
const NAMED = 5;

/** The labels of the kinds whose values are those of the whole key. */
const WHOLE = { key: 'whole key', move: 'whole key', doubt: 'uncertain' };

/**
 * @typedef {[type: string, size: number, expiry: number, revision: number, content: string[]] | null} Value
 * @typedef {[kind: string, name: string | null, before: Value, after: Value, now: Value, sum?: string | null]} Unit
 */

/**
 * A function that reads the page at a cursor.
 *
 * @param {import('./plan.js').Plan} plan
 * @param {{database: number, key: string}} target
 */
export function conflictPages(plan, { database, key }, mode, ...options) {
  const words = [...conflictWords(plan, key, mode), ...options];
  const pageSize = new PageSize(PAGE);
  return cursor => pageSize.read(count => call([...words, 'CURSOR', cursor, 'COUNT', count], { database, mayBeLarge: true }));
}

/** @param {import('./plan.js').Plan} plan */
export const conflictWords = (plan, key, onConflict) =>
  ['TIMELINE', 'CONFLICTS', key, `@${plan.to}`, `@${plan.until}`, ...(plan.key === undefined ? patternWords(plan) : []), ...optionWords({ ...plan, onConflict })];

/**
 * @param {Unit[]} units
 * @param {{database: number, key: string}} target
 */
export function makeRows(units, target) {
  const decoder = new Decoder();
  return mapInTurn(units, async ([kind, name, before, after, now, sum]) => {
    const values = [before, after, now];
    const label = html('span', {});
    const cells = values.map(value => html('td', value ? {} : { class: 'quiet' }));
    const decoded = await mapInTurn(values, value => decodeValue(decoder, target, kind, name, value));
    const note = drawDecoded(values.map(value => value && textOf(kind, value, clipped)), decoded, (texts, _, nameText) => {
      label.replaceChildren(clipped(labelOf(kind, nameText)));
      texts.forEach((text, i) => cells[i].replaceChildren(...expandable(text ?? (kind === 'expiry' ? 'none' : 'absent'), [], 'mark')));
    }, await decodeName(decoder, name));
    return html('tr', {}, html('th', { scope: 'row' }, label,
      sum ? html('em', {}, sum.startsWith('-') ? ` the bad writes took ${sum.slice(1)}` : ` the bad writes added ${sum}`) : '', note), ...cells);
  });
}

/**
 * @param {Value} value
 * @returns {Promise<import('./decoded.js').Decoded | null>}
 */
async function decodeValue(decoder, { database, key }, kind, name, value) {
  if (!value || kind === 'expiry') {
    return null;
  }
  const [type, , , revision, content] = value;
  const isCut = content.join('').length >= CONTENT_BYTES;
  const place = type === 'string' || type === 'hash' ? { database, key, revision, field: name ?? undefined } : null;
  const parts = await mapInTurn(content.map(String), (part, i) => (isCut && i === content.length - 1 ? decodeRest(decoder, part, place) : decoder.decode(part)));
  const note = [...new Set(parts.flatMap(part => part?.note ?? []))].join(' · ');
  return { note, text: parts.some(part => part?.text) ? textOf(kind, value, undefined, parts) : undefined };
}

export const makeWrites = (plan, target) =>
  makeSection('writes', 'What the bad writes did, newest first', conflictPages(plan, target, 'MERGE', 'WRITES'), (write, decoder) => makeWrite(write, target, decoder));

export const mergeOf = plan => (plan.onConflict === 'subtract' ? 'SUBTRACT' : 'MERGE');

export const makeMerged = (plan, target, isRestored = false) =>
  makeChanges(isRestored ? 'The undo changes this' : 'A merge changes this, and keeps the rest', plan, target, mergeOf(plan));

export const makeRestored = (plan, target) => makeChanges(clipped(quoted(target.key)), plan, target, 'RESTORE');

const makeChanges = (title, plan, target, mode) => makeSection('merged', title, conflictPages(plan, target, mode, 'PREVIEW'),
  async ([kind, name, merged, , now], decoder) => makeChange(nameText => labelOf(kind, nameText), name, [now, merged].map(value => value && textOf(kind, value)),
    await mapInTurn([now, merged], value => decodeValue(decoder, target, kind, name, value)), decoder));

const makeSection = (name, title, readPage, makeItem) => html('section', { class: name }, html('h4', {}, title), pagedList(async cursor => {
  const [next, items] = await readPage(cursor);
  const decoder = new Decoder();
  return [next, await mapInTurn(items, item => makeItem(item, decoder))];
}));

async function makeWrite([revision, command, changes, cut, otherCount, others], target, decoder) {
  const names = others.slice(0, NAMED).map(([database, key]) => clipped(quoted(key)) + (database === target.database ? '' : ` (db ${database})`));
  return html('div', {},
    html('p', {}, button({ class: 'link' }, () => showRevision(revision), `@${revision}`), ` ${commandText(command)}`, cut ? ' (not all changes are shown)' : ''),
    await makeDiff(changes, { database: target.database, key: target.key, revision }, decoder),
    otherCount > 0 ? html('p', { class: 'note alarm' },
      `This conflict splits the write. It also changed ${counted(otherCount, 'other key')}: ${names.join(' ')}${otherCount > names.length ? ' …' : ''}`) : '');
}

const labelOf = (kind, nameText) => WHOLE[kind] ?? (nameText === null ? kind : `${kind} ${nameText}`);

/** A value of a unit that is not absent. */
function textOf(kind, [type, size, expiry, , content], clip = text => text, decoded = []) {
  const expires = expiry < 0 ? '' : `expires ${dateOf(expiry)} ${clock(expiry)}`;
  const parts = content.map((part, i) => decoded[i]?.text ?? shown(String(part)));
  if (kind === 'expiry') {
    return expires || 'none';
  }
  const isAllText = type === 'string' || (type === DOCUMENT && content[0]?.length === size);
  const text = kind === 'group' ? `${parts[1]} pending, read up to ${parts[0]}`
    : WHOLE[kind] && !isAllText ? [TYPES[type] ? sizeText(type, size) : type, parts.join(' ')].filter(Boolean).join(': ')
      : parts.length ? parts.join(' ') : 'present';
  return [clip(text), expires].filter(Boolean).join('\n');
}

const clipped = text => (text.length > MAX_LETTERS ? `${text.slice(0, MAX_LETTERS)}…` : text);
