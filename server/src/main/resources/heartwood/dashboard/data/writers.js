// Who wrote how many keys in an interval, so that the user can undo one of them.

import { readable } from '../bytes.js';
import { call } from '../commands.js';
import { html } from '../svg.js';
import { count } from '../words.js';
import { byId, counted } from './elements.js';
import { databasesOf, isEmpty } from './rewind.js';
import { literal } from './scan.js';

const SHOWN = 100;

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
export async function findWriters(plan, isWanted) {
  const writers = new Map();
  for (const database of databasesOf(plan)) {
    if (await isEmpty(database, plan.to) && await isEmpty(database, plan.until)) {
      continue; // Its pages would read the changes of all other databases.
    }
    let cursor = '0';
    do {
      const [next, page] = await call(['TIMELINE', 'AUTHORS', `@${plan.to}`, `@${plan.until}`, 'MATCH', plan.pattern, 'CURSOR', cursor], { database });
      for (const [user, client, keyCount] of page) {
        const id = JSON.stringify([user, client]);
        writers.set(id, { user, client, keyCount: keyCount + (writers.get(id)?.keyCount ?? 0) });
      }
      if (!isWanted()) {
        return [];
      }
      cursor = next;
    } while (cursor !== '0');
  }
  return [...writers.values()].sort((one, other) => other.keyCount - one.keyCount);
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
