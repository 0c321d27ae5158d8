// Names the author of a write, and counts whose writes an undo takes and leaves.

import { readable } from '../bytes.js';
import { call } from '../commands.js';
import { isDenied } from '../rights.js';
import { count } from '../words.js';
import { counted } from './elements.js';
import { hasChanges, hasParts, hasSelector, optionWords, patternWords } from './plan.js';
import { databasesOf, isEmpty } from './rewind.js';

const PAGE_KEYS = 1000;
const PAGE_CHANGES = 10_000;

/** An application may open a connection for each request. No more are told apart. */
const COUNTED_WRITERS = 10_000;

/**
 * @typedef {import('./plan.js').Plan} Plan
 * @typedef {{user: string | null, client: string | null, database: number, keyCount: number}} Author
 */

/** A user and the name of its connection, as the server replies with them; empty if there is no author. */
export const authorText = (user, client) =>
  (user === null ? '' : readable(user) + (client === '' ? '' : ` (${client === null ? 'name unknown' : readable(client)})`));

/** The address and the connection of a write. Either is null if it is unknown, or hidden from this user. */
export const senderText = (address, connection) => [address, connection && `connection ${connection}`].filter(Boolean).join(' · ');

/**
 * The users and client names that wrote in a plan's interval and keys, whichever of them it undoes. The busiest come first.
 *
 * @param {Plan} plan
 * @param {() => boolean} isWanted ends the search early when it is false
 * @param {number} maxPages of each database
 * @returns {Promise<{authors: Author[], isPartial: boolean}>}
 */
export async function countAuthors(plan, isWanted, maxPages) {
  const authors = new Map();
  let isPartial = false;
  for (const database of databasesOf(plan)) {
    if (!isWanted() || (await isEmpty(database, plan.to) && await isEmpty(database, plan.until))) {
      continue; // Its pages would read the changes of all other databases.
    }
    let cursor = '0';
    let pageCount = 0;
    do {
      const [next, page] = await call(['TIMELINE', 'AUTHORS', `@${plan.to}`, `@${plan.until}`, 'MATCH', plan.pattern, 'CURSOR', cursor, 'COUNT', PAGE_KEYS], { database });
      for (const [user, client, keyCount] of page) {
        const id = JSON.stringify([user, client, database]);
        authors.set(id, { user, client, database, keyCount: keyCount + (authors.get(id)?.keyCount ?? 0) });
      }
      cursor = next;
    } while (cursor !== '0' && ++pageCount < maxPages && isWanted());
    isPartial ||= cursor !== '0';
  }
  return { authors: [...authors.values()].sort((one, other) => other.keyCount - one.keyCount), isPartial };
}

/**
 * @typedef {object} Reach
 * @property {string} others says that a plan without a selector undoes several writers; otherwise empty
 * @property {boolean} [isEmpty] whether the chosen writer has no write in the interval
 * @property {string[]} leftOut the lines about writes that stay, although they may be the chosen writer's
 */

/**
 * @param {Plan} plan
 * @param {() => boolean} isWanted ends the search early when it is false
 * @returns {Promise<Reach>}
 */
export async function findReach(plan, isWanted) {
  if ((hasParts(plan) || hasChanges(plan)) && !hasSelector(plan)) {
    return { others: '', leftOut: [] }; // The counts would include the writers of all other parts and changes.
  }
  const writes = await countWrites(plan, isWanted).catch(error => (isDenied(error) ? null : Promise.reject(error)));
  const hasName = plan.by !== undefined || plan.client !== undefined;
  const { authors } = hasName || !writes ? await countAuthors(plan, isWanted, Infinity) : { authors: [] };
  if (!hasSelector(plan)) {
    // Without the right to count writes, only their users and client names tell the writers apart.
    const writerCount = (writes?.writers ?? new Set(authors.map(({ user, client }) => JSON.stringify([user, client])))).size;
    return { others: othersText(writerCount), leftOut: [] };
  }
  return {
    others: '',
    isEmpty: writes?.selectedCount === 0,
    leftOut: [
      writes?.selectedCount === 0 && 'No write in the interval matches the chosen writer.',
      writes?.unknownCount > 0 && `History lacks the address or connection of ${counted(writes.unknownCount, 'write')}. Such writes are not undone.`,
      writes?.splitCount > 0 && plan.commands?.length > 0
        && `${counted(writes.splitCount, 'transaction or script is', 'transactions or scripts are')} undone only in part.`,
      ...unattributedOf(authors, plan)
    ].filter(Boolean)
  };
}

/**
 * Counts the writes that a plan undoes, those that it leaves for lack of an address or connection, and the revisions that it splits.
 *
 * @param {Plan} plan
 */
async function countWrites(plan, isWanted) {
  const words = ['TIMELINE', 'AUTHORS', `@${plan.to}`, `@${plan.until}`, 'SUMMARY', ...(plan.database === null ? ['ALLDBS'] : []),
    ...patternWords(plan), ...optionWords({ ...plan, changes: [], scale: undefined }), 'COUNT', PAGE_CHANGES];
  const counts = { writers: new Set(), selectedCount: 0, unknownCount: 0, splitCount: 0 };
  let cursor = '0';
  do {
    const [next, selected, unknown, split, rows] = await call([...words, 'CURSOR', cursor], { database: plan.database ?? 0, mayBeLarge: true });
    counts.selectedCount += selected;
    counts.unknownCount += unknown;
    counts.splitCount += split;
    for (const [user, client, connection] of counts.writers.size > COUNTED_WRITERS ? [] : rows) {
      counts.writers.add(connection ?? JSON.stringify([user, client])); // A connection stays one writer if it changes its name.
    }
    cursor = next;
  } while (cursor !== '0' && isWanted());
  return counts;
}

/**
 * @param {Author[]} authors
 * @param {Plan} plan
 */
const unattributedOf = (authors, { by, client: pattern }) => authors
  .filter(({ user, client }) => user === null || (client === null && pattern !== undefined && (by ?? user) === user))
  .map(({ user, client, keyCount }) =>
    `Writes to ${counted(keyCount, 'key')} are not undone, because ${user === null ? 'they have no author' : `they are by ${authorText(user, client)}`}.`);

const othersText = writerCount => (writerCount < 2 ? '' : `This undoes every writer in the interval: the busiest, and ${
  writerCount > COUNTED_WRITERS ? `at least ${count(COUNTED_WRITERS)} other writers` : counted(writerCount - 1, 'other writer')}. Good writes are lost too.`);
