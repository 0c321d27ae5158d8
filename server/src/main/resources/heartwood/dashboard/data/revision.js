// What a revision changed, as a diff: the replies of TIMELINE SHOW, and the dialog that pages through them.

import { quoted, readable } from '../bytes.js';
import { call } from '../commands.js';
import { html, say } from '../svg.js';
import { clock } from '../words.js';
import { clipped } from './cells.js';
import { differingRanges } from './diff.js';
import { byId, dateOf, pagedList, timeOf } from './elements.js';
import { authorText } from './writers.js';

/** The differing words are marked only in texts of up to this length. */
const MAX_MARKED_LETTERS = 2000;

/** A version names so many of its fields or paths. */
const NAMED = 3;

/** @returns {any} an object for the names and values of a reply */
const fieldsOf = flat => Object.fromEntries(flat.flatMap((name, i) => (i % 2 ? [] : [[name, flat[i + 1]]])));

/** Opens the dialog with all keys of a revision. */
export function showRevision(revision) {
  const author = html('p', { class: 'note' });
  say(byId('revision-title'), `What @${revision} changed`);
  byId('revision-body').replaceChildren(author, pagedList(async cursor => {
    const page = fieldsOf(await call(['TIMELINE', 'SHOW', `@${revision}`, 'CURSOR', cursor]));
    say(author, [timeOf(page.time), authorText(page.user, page.client)].filter(Boolean).join(' · '));
    return [page.cursor, page.keys.map(key => makeKey(fieldsOf(key)))];
  }));
  byId('revision').showModal();
}

const makeKey = ({ db, key, type, command, unknown, changes }) => html('section', {},
  html('h3', {}, key === null ? 'The whole database' : html('code', {}, quoted(key)),
    html('span', { class: 'quiet' }, [`db ${db}`, type, commandText(command)].filter(Boolean).join(' · '))),
  unknown === null ? makeDiff(changes) : html('p', { class: 'note alarm' }, `The changes are unknown: history ${unknown}.`));

export const commandText = command => command.toUpperCase().replace('|', ' ');

/** The first fields or paths that a revision changed in a key. Empty if it created the key, or changed none. */
export async function changedNames(revision, database, key) {
  const { keys, cursor } = fieldsOf(await call(['TIMELINE', 'SHOW', `@${revision}`, 'KEY', key], { database }));
  const changes = keys.flatMap(each => fieldsOf(each).changes).map(fieldsOf);
  const names = [...new Set(changes.flatMap(({ name }) => name ?? []))];
  return names.length === 0 || changes.some(({ kind }) => kind === 'type') ? ''
    : names.slice(0, NAMED).map(name => shown(name.slice(0, MAX_MARKED_LETTERS))).join(', ') + (names.length > NAMED || cursor !== '0' ? ', …' : '');
}

/** @param {string[][]} changes as the server replies with them */
export const makeDiff = changes => html('div', {}, ...changes.map(fieldsOf).map(change => {
  const { kind, name, part, cut } = change;
  const label = [kind, ...[name, part].filter(each => each !== undefined).map(shown), ...(cut ? ['(only the beginning)'] : [])];
  return makeChange(label.join(' '), valueText(kind, change.old), valueText(kind, change.new));
}));

/**
 * @param {string} label
 * @param {string | null} before null if it was added
 * @param {string | null} after null if it was removed
 */
export function makeChange(label, before, after) {
  const texts = [before, after];
  const marks = texts.every(text => text && text.length <= MAX_MARKED_LETTERS) ? differingRanges(before, after) : [[], []];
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
