// Who wrote how many keys in an interval, so that the user can undo one of them.

import { quoted, readable } from '../bytes.js';
import { call } from '../commands.js';
import { html, say } from '../svg.js';
import { count } from '../words.js';
import { button, byId, counted } from './elements.js';
import { databasesOf, isEmpty } from './rewind.js';
import { literal } from './globs.js';

const SHOWN = 100;
const PAGE_KEYS = 1000;

/** A list that the user has not asked for reads so many pages of each database. */
const FIRST_PAGES = 20;

/** @typedef {{user: string | null, client: string | null, keyCount: number}} Writer */

/** A user and the name of its connection, as the server replies with them; empty if there is no author. */
export const authorText = (user, client) =>
  (user === null ? '' : readable(user) + (client === '' ? '' : ` (${client === null ? 'name unknown' : readable(client)})`));

/**
 * The writers in a plan's interval and keys, whichever of them it undoes. The busiest come first.
 *
 * @param {import('./rewind.js').Plan} plan
 * @param {() => boolean} isWanted ends the search, without a result, when it is false
 * @returns {Promise<Writer[]>}
 */
export const findWriters = async (plan, isWanted) => (await countWriters(plan, isWanted, Infinity)).writers;

async function countWriters(plan, isWanted, maxPages) {
  const writers = new Map();
  const databases = new Set();
  let isPartial = false;
  for (const database of databasesOf(plan)) {
    if (await isEmpty(database, plan.to) && await isEmpty(database, plan.until)) {
      continue; // Its pages would read the changes of all other databases.
    }
    let cursor = '0';
    let pageCount = 0;
    do {
      const [next, page] = await call(['TIMELINE', 'AUTHORS', `@${plan.to}`, `@${plan.until}`, 'MATCH', plan.pattern, 'CURSOR', cursor, 'COUNT', PAGE_KEYS], { database });
      for (const [user, client, keyCount] of page) {
        databases.add(database);
        const id = JSON.stringify([user, client]);
        writers.set(id, { user, client, keyCount: keyCount + (writers.get(id)?.keyCount ?? 0) });
      }
      if (!isWanted()) {
        return { writers: [], databases, isPartial };
      }
      cursor = next;
    } while (cursor !== '0' && ++pageCount < maxPages);
    isPartial ||= cursor !== '0';
  }
  return { writers: [...writers.values()].sort((one, other) => other.keyCount - one.keyCount), databases, isPartial };
}

/**
 * An element that lists the writers of a plan, with links to their undo. It stops reading when it leaves the page.
 *
 * @param {import('./rewind.js').Plan} plan
 * @param {string} dataPage the address of the data browser; empty on that page
 */
export function writerList(plan, dataPage, maxPages = FIRST_PAGES) {
  const { to, until, database, pattern } = plan;
  const note = html('p', { class: 'note', role: 'status' }, 'Reading…');
  const list = html('div', { class: 'writers' }, note);
  const link = (text, fields) => html('a', { href: `${dataPage}#${new URLSearchParams({ at: `@${to}`, compare: `@${until}`, list: 'changes', ...fields })}` }, text);
  const undo = ({ user, client }) => (user === null || client === null ? ''
    : link('Undo…', { to, until, in: database ?? 'all', match: quoted(pattern), by: quoted(user), client: quoted(literal(client)) }));
  countWriters(plan, () => list.isConnected, maxPages).then(({ writers, databases, isPartial }) => {
    list.prepend(html('ul', {}, ...writers.slice(0, SHOWN).map(writer => html('li', {},
      html('span', {}, authorText(writer.user, writer.client) || 'no author'), ` ${isPartial ? '≥ ' : ''}${counted(writer.keyCount, 'key')} `, undo(writer)))));
    note.replaceChildren(writers.length > SHOWN ? `And ${counted(writers.length - SHOWN, 'more writer')}. ` : '',
      isPartial ? button({ class: 'link' }, () => list.replaceWith(writerList(plan, dataPage, Infinity)), 'Some keys were not read: count all')
        : writers.length === 0 ? 'No writer was found.' : '',
      ...(dataPage ? [...databases] : []).map(db => link(`What changed in database ${db}`, { db })));
  }, error => say(note, `The writers are unknown. ${error.message}`));
  return list;
}

/**
 * @param {Writer[]} writers
 * @param {import('./rewind.js').Plan} plan
 * @param {(choice: {by?: string, client?: string}) => void} onChoice
 */
export function drawWriters(writers, plan, onChoice) {
  const choiceOf = ({ user, client }) => {
    if (user === null || client === null) {
      return '';
    }
    const isChosen = plan.by === user && plan.client === literal(client);
    const choice = isChosen ? { by: undefined, client: undefined } : { by: user, client: literal(client) };
    const box = html('input', { type: 'checkbox', checked: isChosen ? '' : null });
    box.addEventListener('change', event => {
      event.stopPropagation(); // The form would begin a second preview.
      onChoice(choice);
    });
    return html('label', {}, box, ' Only this writer');
  };
  byId('writers').hidden = writers.length === 0;
  byId('writer-rows').replaceChildren(...writers.slice(0, SHOWN).map(writer => html('tr', {},
    html('td', {}, authorText(writer.user, writer.client) || 'no author (before cluster version 4)'),
    html('td', {}, count(writer.keyCount)), html('td', {}, choiceOf(writer)))));
  if (writers.length > SHOWN) {
    byId('writer-rows').append(html('tr', {}, html('td', { colspan: 3 }, `and ${counted(writers.length - SHOWN, 'more writer')}`)));
  }
}

/**
 * The lines about writes that a plan leaves out, although they may be its writer's.
 *
 * @param {Writer[]} writers
 * @param {import('./rewind.js').Plan} plan
 */
export const unattributedOf = (writers, { by, client: pattern }) => writers
  .filter(({ user, client }) => (user === null ? by !== undefined || pattern !== undefined
    : client === null && pattern !== undefined && (by ?? user) === user))
  .map(({ user, client, keyCount }) =>
    `Writes to ${counted(keyCount, 'key')} are not undone, because ${user === null ? 'they have no author' : `they are by ${authorText(user, client)}`}.`);
