// Who wrote what in an interval: the rows of `heartwood writers`, each with a link to its undo.

import { readable } from '../bytes.js';
import { call } from '../commands.js';
import { html, say } from '../svg.js';
import { clock, count } from '../words.js';
import { authorText, countAuthors, isDenied } from './authors.js';
import { button, counted, dateOf, fieldsOf, timeOf } from './elements.js';
import { literal } from './globs.js';
import { linkOf } from './links.js';
import { commandText } from './revision.js';

/** Without a chosen interval, the pages show the writers of this time, as `heartwood writers` does. */
export const RECENT_MILLIS = 3_600_000;

/** The most rows with an undo that a node returns. */
const MAX_ROWS = 32;
const MAX_AUTHORS = 100;

/** A list of authors that the user has not asked for reads so many pages of each database. */
const FIRST_PAGES = 20;

/** A row names so many of its commands, patterns, addresses and names. */
const NAMED = 3;

/** What sets a row apart. A row describes writes, and never calls them bad. */
const KINDS = {
  client: 'new name',
  addresses: 'new address',
  group: 'new change',
  connection: 'extra writes',
  flush: 'flush',
  rewind: 'rewind',
  steady: 'steady'
};

/**
 * @typedef {import('./rewind.js').Plan} Plan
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
 * @property {boolean} mayBeEarlier whether these writes may have begun before the interval
 * @property {Plan | null} undo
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
    reply = fieldsOf(await call(['TIMELINE', 'WRITERS', ...range.moments, 'MATCH', range.pattern, 'COUNT', MAX_ROWS]));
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

const some = (texts, separator) => texts.slice(0, NAMED).join(separator) + (texts.length > NAMED ? ` and ${count(texts.length - NAMED)} more` : '');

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
    mayBeEarlier: row.earlier === 1,
    undo: undo && {
      to: undo.to, until: undo.until, database: row.db, pattern: undo.match, excluded: undo.exclude, by: undo.by ?? undefined, client: undo.client ?? undefined,
      addresses: undo.addresses, connections: undo.connections, commands: undo.commands, onConflict: 'merge'
    }
  };
}

/**
 * @param {Range} range
 * @returns {Promise<Writers>}
 */
async function readAuthors(range, isWanted, maxPages) {
  const { to, until, pattern } = range;
  const { authors, isPartial } = await countAuthors(range, isWanted, maxPages);
  return {
    rows: authors.slice(0, MAX_AUTHORS).map(({ user, client, database, keyCount }) => ({
      kind: '', database, millis: null, keys: (isPartial ? '≥ ' : '') + counted(keyCount, 'key'), what: '', who: authorText(user, client) || 'no author', mayBeEarlier: false,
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
    const databases = dataPage ? [...new Set(rows.map(({ database }) => database))] : [];
    note.replaceChildren([...(rows.length === 0 && !isPartial ? ['No writer was found.'] : []), ...notes].join(' '),
      isPartial ? button({ class: 'link' }, () => list.replaceWith(writerList(range, options, Infinity)), 'Some keys were not read: count all') : '',
      ...databases.map(database => html('a', { href: dataPage + linkOf({ ...range, database }, false) }, `What changed in database ${database}`)));
    if (list.isConnected) {
      onRows(rows);
    }
  }, error => say(note, `The writers are unknown. ${error.message}`));
  return list;
}

/** @param {Row} row */
function makeRow(row, dataPage) {
  const { kind, database, millis, keys, what, who, mayBeEarlier, undo } = row;
  return html('li', { 'data-kind': kind, class: undo ? null : 'quiet' },
    html('span', {}, millis ? html('time', {}, timesText(row)) : '', ' ', html('b', {}, keys), database === 0 ? '' : ` in db ${database}`),
    undo ? html('a', { href: dataPage + linkOf(undo, true) }, 'Undo…') : '',
    what ? html('code', {}, what) : '',
    html('small', {}, KINDS[kind] ? `${KINDS[kind]}: ` : '', who, undo && mayBeEarlier ? '. These writes may have begun earlier than the search looked.' : ''));
}
