// Who wrote what in an interval: the rows of `heartwood writers`, each with a link to its undo.

import { readable } from '../bytes.js';
import { call } from '../commands.js';
import { isDenied } from '../rights.js';
import { html, say } from '../svg.js';
import { clock } from '../words.js';
import { authorText, countAuthors } from './authors.js';
import { button, counted, dateOf, fieldsOf, some, timeOf } from './elements.js';
import { literal } from './globs.js';
import { linkOf, linkOfRange } from './links.js';
import { planOfRow } from './plan.js';
import { commandText } from './revision.js';

/** Without a chosen interval, the pages show the writers of this time, as `heartwood writers` does. */
export const RECENT_MILLIS = 3_600_000;

/** The most rows with an undo that a node returns. */
const MAX_ROWS = 32;
const MAX_AUTHORS = 100;

/** A list of authors that the user has not asked for reads so many pages of each database. */
const FIRST_PAGES = 20;

/** What sets a row apart. A row describes writes, and never calls them bad. */
const KINDS = {
  client: 'new name',
  addresses: 'new address',
  group: 'new change',
  connection: 'extra writes',
  deletion: 'mass deletion',
  flush: 'flush',
  undone: 'undone',
  rewind: 'rewind',
  steady: 'steady'
};

/**
 * @typedef {import('./plan.js').Plan} Plan
 *
 * @typedef {object} Range
 * @property {number} to the revision before the first write
 * @property {number} until
 * @property {string[]} moments the same two as the user has chosen them. Their times decide the baseline
 * @property {number | null} database null for all
 * @property {string} pattern
 *
 * @typedef {object} Row
 * @property {string} kind a key of KINDS; empty for a row that has only an author
 * @property {number} database
 * @property {{first: number, last: number} | null} millis of the first and the last write
 * @property {string} keys how many, as text
 * @property {string} what the commands and patterns
 * @property {string} who
 * @property {string[]} commands
 * @property {Plan | null} undo
 * @property {{revision: number, isComplete: boolean}} [undone] if that undo has run, and was not taken back
 *
 * @typedef {{rows: Row[], notes: string[], isPartial?: boolean}} Writers
 */

/**
 * @param {Range} range
 * @param {boolean} takesAuthors whether to list users and client names if the user lacks the right for the rows
 * @returns {Promise<Writers>}
 */
export async function readWriters(range, takesAuthors = true, isWanted = () => true, maxPages = FIRST_PAGES) {
  let reply;
  try {
    reply = fieldsOf(await call(['TIMELINE', 'WRITERS', ...range.moments, 'MATCH', range.pattern, 'COUNT', MAX_ROWS, 'WITHOPTIONS']));
  } catch (error) {
    if (!takesAuthors || !isDenied(error)) {
      throw error;
    }
    return readAuthors(range, isWanted, maxPages);
  }
  const rows = reply.rows.map(fieldsOf).map(rowOf);
  const shown = rows.filter(({ database }) => (range.database ?? database) === database);
  const others = [...new Set(rows.filter(row => row.undo && !shown.includes(row)).map(({ database }) => database))];
  return {
    rows: shown,
    notes: [
      reply.cut === 'horizon' && `History begins at ${timeOf(reply['from-ms'])}.`,
      reply.cut === 'limit' && `There are too many changes to read them all. These rows begin at ${timeOf(reply['from-ms'])}.`,
      reply['baseline-changes'] === 0 && shown.length > 0 && 'There are no writes just before this interval to compare with.',
      reply.more > 0 && `${counted(reply.more, 'smaller row is', 'smaller rows are')} not shown. Choose a shorter interval.`,
      others.length > 0 && `More rows are in database ${others.join(', ')}.`
    ].filter(Boolean)
  };
}

/**
 * The rows of the flushes and mass deletions in a plan's interval.
 *
 * @param {Plan} plan
 * @returns {Promise<Row[]>}
 */
export const readDeletions = async ({ to, until }) =>
  fieldsOf(await call(['TIMELINE', 'WRITERS', `@${to}`, `@${until}`, 'COUNT', MAX_ROWS, 'DELETIONS'])).rows.map(fieldsOf).map(rowOf);

/** @returns {Row} */
function rowOf(row) {
  const undo = row.undo && fieldsOf(row.undo);
  const connectionCount = row['connection-count'];
  return {
    kind: row.kind,
    database: row.db,
    millis: { first: row['first-ms'], last: row['last-ms'] },
    keys: (row.estimated ? 'about ' : '') + counted(row.keys, 'key'),
    what: `${some(row.commands.map(commandText), ', ')} ${some(row.patterns.map(readable), ' ')}`,
    who: [
      some(row.users.map(readable), ', ') + (row.clients.length > 0 ? ` (${some(row.clients.map(readable), ', ')})` : ''),
      some(row.addresses, ', '),
      connectionCount === 1 ? `connection ${row.connections[0]}` : connectionCount > 1 && counted(connectionCount, 'connection')
    ].filter(Boolean).join(' · '),
    commands: row.commands,
    undone: undo?.undone > 0 ? { revision: undo.undone, isComplete: undo.complete === 1 } : undefined,
    undo: undo && { ...planOfRow(undo, row.db), onConflict: undo.subtract === 1 ? 'subtract' : 'merge', warnings: warningsOf(row, undo) }
  };
}

const warningsOf = (row, { others, lookalikes }) => [
  row.earlier === 1 && 'These writes may have begun earlier than the search looked.',
  others > 0 ? `The undo also takes back ${counted(others, 'write')} of the usual traffic, because no option tells them apart.`
    : lookalikes === 1 && 'Other connections of this address make the same writes. The undo also takes back those in its time.'
].filter(Boolean);

/**
 * @param {Range} range
 * @returns {Promise<Writers>}
 */
async function readAuthors(range, isWanted, maxPages) {
  const { to, until, pattern } = range;
  const { authors, isPartial } = await countAuthors(range, isWanted, maxPages);
  return {
    rows: authors.slice(0, MAX_AUTHORS).map(({ user, client, database, keyCount }) => ({
      kind: '', database, millis: null, keys: (isPartial ? '≥ ' : '') + counted(keyCount, 'key'), what: '', who: authorText(user, client) || 'no author', commands: [],
      undo: user === null || client === null ? null : { to, until, database, pattern, by: user, client: literal(client), onConflict: 'merge' }
    })),
    notes: authors.length > MAX_AUTHORS ? [`And ${counted(authors.length - MAX_AUTHORS, 'more writer')}.`] : [],
    isPartial
  };
}

/** @param {Row} row */
export function timesText({ millis: { first, last } }) {
  const end = dateOf(first) === dateOf(last) ? clock(last) : timeOf(last);
  return clock(first) === end ? timeOf(first) : `${timeOf(first)} to ${end}`;
}

/**
 * An element that lists the writers of a range. It stops reading when it leaves the page.
 *
 * @param {Range} range
 * @param {object} [options]
 * @param {string} [options.dataPage] the address of the data browser; empty on that page
 * @param {(rows: Row[]) => void} [options.onRows]
 */
export function writerList(range, options = {}, maxPages = FIRST_PAGES) {
  const { dataPage = '', onRows = () => {} } = options;
  const note = html('p', { class: 'note', role: 'status' }, 'Reading…');
  const list = html('div', { class: 'writers' }, note);
  readWriters(range, true, () => list.isConnected, maxPages).then(({ rows, notes, isPartial }) => {
    list.prepend(html('ul', {}, ...rows.map(row => makeRow(row, dataPage))));
    const hasNoUndo = !isPartial && !rows.some(({ undo }) => undo);
    const databases = new Set(dataPage || hasNoUndo ? rows.map(({ database }) => database) : []);
    if (hasNoUndo && databases.size === 0) {
      databases.add(range.database ?? 0);
    }
    const lead = rows.length === 0 ? 'No writer was found.' : 'No writer stands out. If the application itself wrote wrong values, look at what changed.';
    note.replaceChildren([...(hasNoUndo ? [lead] : []), ...notes].join(' '),
      isPartial ? button({ class: 'link' }, () => list.replaceWith(writerList(range, options, Infinity)), 'Some keys were not read: count all') : '',
      ...[...databases].map(database => html('a', { href: dataPage + linkOfRange(range, database) }, `What changed in database ${database}`)));
    if (list.isConnected) {
      onRows(rows);
    }
  }, error => say(note, `The writers are unknown. ${error.message}`));
  return list;
}

/** @param {Row} row */
function makeRow(row, dataPage) {
  const { kind, database, millis, keys, what, who, undone } = row;
  const undo = undone?.isComplete ? null : row.undo;
  return html('li', { 'data-kind': kind, class: undo ? null : 'quiet' },
    html('span', {}, millis ? html('time', {}, timesText(row)) : '', ' ', html('b', {}, keys), database === 0 ? '' : ` in db ${database}`),
    undo ? html('a', { class: 'needs-undo', href: dataPage + linkOf(undo, true) }, undone ? 'Undo the rest…' : 'Undo…') : '',
    what ? html('code', {}, what) : '',
    html('small', {}, undone ? html('b', {}, `Undone ${undone.isComplete ? '' : 'in part '}at @${undone.revision}. `) : '',
      KINDS[kind] ? `${KINDS[kind]}: ` : '', who, undo?.warnings?.length > 0 ? `. ${undo.warnings.join(' ')}` : ''));
}
