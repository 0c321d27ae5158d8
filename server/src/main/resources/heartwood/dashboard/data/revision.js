// What a revision changed, as a diff: the replies of TIMELINE SHOW, and the dialog that pages through them.

import { quoted, readable } from '../bytes.js';
import { call } from '../commands.js';
import { Decoder, notDecoded } from '../decode/decoder.js';
import { html, say } from '../svg.js';
import { clock } from '../words.js';
import { authorText, senderText } from './authors.js';
import { clipped } from './cells.js';
import { decodeRest, decodeString, drawDecoded, mapInTurn } from './decoded.js';
import { differingRanges } from './diff.js';
import { byId, dateOf, fieldsOf, pagedList, timeOf } from './elements.js';

/** The differing words are marked only in texts of up to this length. */
const MAX_MARKED_LETTERS = 2000;

/** A version names so many of its fields or paths. */
const NAMED = 3;

/** The kinds of changes whose values an application has chosen. */
const STORED = ['value', 'field', 'element', 'entry'];

/**
 * A page of TIMELINE SHOW, with the address and the connection.
 *
 * @param {string[]} options
 */
export async function readRevision(revision, ...options) {
  return fieldsOf(await call(['TIMELINE', 'SHOW', `@${revision}`, ...options, 'WITHCONNECTION']));
}

/** Opens the dialog with all keys of a revision. */
export function showRevision(revision) {
  const author = html('p', { class: 'note' });
  say(byId('revision-title'), `What @${revision} changed`);
  byId('revision-body').replaceChildren(author, pagedList(async cursor => {
    const page = await readRevision(revision, 'CURSOR', cursor);
    say(author, [timeOf(page.time), authorText(page.user, page.client), senderText(page.address, page.connection)].filter(Boolean).join(' · '));
    const decoder = new Decoder();
    return [page.cursor, await mapInTurn(page.keys, key => makeKey(fieldsOf(key), revision, decoder))];
  }));
  byId('revision').showModal();
}

const makeKey = async ({ db, key, type, command, unknown, changes }, revision, decoder) => html('section', {},
  html('h3', {}, key === null ? 'The whole database' : html('code', {}, quoted(key)),
    html('span', { class: 'quiet' }, [`db ${db}`, type, commandText(command)].filter(Boolean).join(' · '))),
  unknown === null ? await makeDiff(changes, { database: db, key, revision }, decoder) : html('p', { class: 'note alarm' }, `The changes are unknown: history ${unknown}.`));

export const commandText = command => command.toUpperCase().replace('|', ' ');

/** The first fields or paths that a revision changed in a key. Empty if it created the key, or changed none. */
export async function changedNames(revision, database, key) {
  const { keys, cursor } = fieldsOf(await call(['TIMELINE', 'SHOW', `@${revision}`, 'KEY', key], { database }));
  const changes = keys.flatMap(each => fieldsOf(each).changes).map(fieldsOf);
  const names = [...new Set(changes.flatMap(({ name }) => name ?? []))];
  return names.length === 0 || changes.some(({ kind }) => kind === 'type') ? ''
    : names.slice(0, NAMED).map(name => shown(name.slice(0, MAX_MARKED_LETTERS))).join(', ') + (names.length > NAMED || cursor !== '0' ? ', …' : '');
}

/**
 * @param {string[][]} replied the changes of a key, as the server replies with them
 * @param {import('./decoded.js').Place} place the key, and the revision that changed it
 * @param {Decoder} decoder
 */
export async function makeDiff(replied, place, decoder) {
  const places = [{ ...place, revision: place.revision - 1 }, place];
  const changes = replied.map(fieldsOf);
  const elements = await mapInTurn(changes, change => makeRepliedChange(change, places, decoder));
  const body = html('div', {}, ...elements);
  // A large string changes in parts, but can be decoded only as a whole.
  const whole = changes.some(({ kind }) => kind === 'bytes') ? await mapInTurn(places, each => decodeString(decoder, each)) : [];
  const decoded = whole.every(each => each?.text !== undefined) ? whole : whole.map(each => (each?.text ? notDecoded('the other version has no decoded text. Open the key to compare them') : each));
  const others = elements.filter((_, i) => !['bytes', 'length'].includes(changes[i].kind));
  return html('div', {}, body, drawDecoded([null, null], decoded, (texts, isDecoded) =>
    body.replaceChildren(...(isDecoded ? [makeLines('value', texts), ...others] : elements))));
}

async function makeRepliedChange(change, places, decoder) {
  const { kind, name, part, cut } = change;
  const values = [change.old, change.new];
  const decoded = await mapInTurn(values, (bytes, side) => (bytes === undefined || !STORED.includes(kind) ? null
    : cut ? decodeRest(decoder, bytes, ['value', 'field'].includes(kind) ? { ...places[side], field: name } : null) : decoder.decode(bytes)));
  const labelOf = (nameText, isWhole) => [kind, nameText, part !== undefined && shown(part), cut && !isWhole && '(only the beginning)'].filter(Boolean).join(' ');
  return makeChange(labelOf, name ?? null, values.map(bytes => valueText(kind, bytes)), decoded, decoder);
}

/**
 * @param {(name: string | null, isWhole: boolean) => string} labelOf also learns whether both values are shown decoded
 * @param {string | null} name of the field or member, as bytes
 * @param {(string | null)[]} raw the text before and after; null if it was added or removed
 * @param {(import('./decoded.js').Decoded | null)[]} decoded
 * @param {Decoder} decoder
 */
export async function makeChange(labelOf, name, raw, decoded, decoder) {
  const body = html('div', {});
  const isWhole = raw.every((text, side) => text === null || decoded[side]?.text);
  return html('div', {}, body, drawDecoded(raw, decoded, (texts, isDecoded, nameText) =>
    body.replaceChildren(makeLines(labelOf(nameText, isDecoded && isWhole), texts)), await decodeName(decoder, name)));
}

/** @returns {Promise<import('./decoded.js').Name | null>} */
export const decodeName = async (decoder, name) => (name === null ? null : { raw: shown(name), ...await decoder.decode(name) });

function makeLines(label, texts) {
  const marks = texts.every(text => text && text.length <= MAX_MARKED_LETTERS) ? differingRanges(texts[0], texts[1]) : [[], []];
  return html('div', { class: 'diff' }, ...texts.map((text, side) => (text === null ? '' : html('div', { class: ['old', 'new'][side] },
    html('b', {}, ['−', '+'][side]), html('span', {}, ...clipped(label, [], 'mark')), html('span', {}, ...clipped(text, marks[side], ['del', 'ins'][side]))))));
}

function valueText(kind, bytes) {
  if (bytes === undefined) {
    return null;
  }
  if (kind.endsWith('expiry')) {
    return `${dateOf(Number(bytes))} ${clock(Number(bytes))}`;
  }
  return bytes === '' && ['member', 'consumer'].includes(kind) ? '' : shown(bytes);
}

/** Also escapes the characters that would reorder the text around them. */
export const shown = bytes => (/^$|\p{Bidi_Control}/u.test(readable(bytes)) ? quoted(bytes) : readable(bytes));
