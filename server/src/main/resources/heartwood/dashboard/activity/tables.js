// The tables of the Activity screen: which part of a measurement each shows, and in which order.

import { quoted } from '../bytes.js';
import { counted, timeOf } from '../data/elements.js';
import { bytes, count, list, tenths } from '../words.js';

const millis = micros => `${micros < 1000 ? (micros / 1000).toFixed(2) : tenths(micros / 1000)} ms`;
const rate = calls => (calls > 0 && calls < 10 ? tenths(calls) : count(calls));
const timedOn = ({ node, isLeader }) => `on ${node}, ${isLeader ? 'the leader' : 'without the time of forwarded commands'}`;
const time = row => (row.micros ? millis(row.micros) : '–');
const commandOf = name => name.toUpperCase().replace('|', ' ');
const clientOf = ({ name, address }) => name || address;
const connectionsOf = ({ clientCount, nodes }) => (clientCount ? `, ${counted(clientCount, 'connection')} to ${list([...nodes])}` : '');

/** Only open connections have traffic and calls. */
const CLIENT_COLUMNS = {
  'Traffic/s': row => (row.clientCount ? bytes(row.bytes) : '–'),
  'Calls/s': row => (row.clientCount ? rate(row.calls) : '–'),
  'Time/s': time
};

/** Calls come first, because one pause of a node can outweigh the time of thousands of them. */
const BY_LOAD = { calls: 'Calls/s', micros: 'Time/s' };

/**
 * parts: see measure.js.
 * merge: combines the rows of all nodes. what: the head of the first column.
 * weights: the fields that rank the rows, with the columns that show them. The first field gives the order.
 * isAlarm: whether a row needs attention. subject: a row's name and a note below it. columns: its figures.
 */
export const TABLES = [
  {
    id: 'errors', title: 'Failing clients', note: 'the most frequent errors, the recent ones first', what: 'Error and command', parts: ['errors'], weights: { lastMinute: 'Last minute' },
    empty: 'No client got an error.', merge: sumErrors, isAlarm: row => row.lastMinute > 0,
    subject: ({ error, command, client }) => [
      `${error} from ${commandOf(command) || 'an unknown command'}`,
      client ? `${client.name ? `${client.name}, ` : ''}${client.host}, user ${quoted(client.user)}` : 'To see the client, your user needs the right +client|list.'
    ],
    columns: { Latest: row => timeOf(row.lastMillis), Total: row => count(row.total), 'Last minute': row => count(row.lastMinute) }
  },
  {
    id: 'commands', title: 'Commands', note: 'the most calls, and the most time', what: 'Command', parts: ['commands'], weights: BY_LOAD, empty: 'No command ran.',
    // A follower counts no time for a command that it forwards, and the leader counts that command too.
    merge: (rows, hasLeader) => rows.filter(row => row.isLeader || row.micros > 0 || !hasLeader),
    subject: row => [commandOf(row.name), timedOn(row) + (row.failures > 0 ? `; ${rate(row.failures)} fail each second` : '')],
    columns: { 'Calls/s': row => rate(row.calls), Mean: row => millis(row.micros / row.calls), 'Time/s': row => millis(row.micros) }
  },
  {
    id: 'slow', title: 'Slow commands', note: 'the longest', what: 'Command', parts: ['slow'], weights: { micros: 'Took' }, empty: 'The slow log has none.',
    subject: row => [row.words.map(quoted).join(' '), `${clientOf(row)}, user ${quoted(row.user)}, on ${row.node}`],
    columns: { When: row => timeOf(row.atMillis), Took: row => millis(row.micros) }
  },
  {
    id: 'clients', title: 'Busiest clients', note: 'calls and traffic are those of open connections', what: 'Client', parts: ['times', 'clients'], weights: BY_LOAD, empty: 'No client sent a command.',
    merge: rows => sumBy(rows, row => `${row.host} ${row.name.slice(0, 128)} ${row.user}`),
    subject: row => [row.name || row.host, `${row.name ? `${row.host}, ` : ''}user ${quoted(row.user)}${connectionsOf(row)}`],
    columns: CLIENT_COLUMNS
  },
  {
    id: 'users', title: 'Busiest users', note: 'the sum of their clients', what: 'User', parts: ['times', 'clients'], weights: BY_LOAD, empty: 'No user sent a command.',
    merge: rows => sumBy(rows, row => row.user),
    subject: row => [quoted(row.user), connectionsOf(row).slice(2)],
    columns: CLIENT_COLUMNS
  },
  {
    id: 'written', title: 'Most written keys', note: 'estimated, since the nodes started', what: 'Key', parts: ['written'], weights: { bytes: 'Written' },
    empty: 'No key that you may read stands out.',
    // Every node applies every write, so the largest estimate counts, and not the sum.
    merge: rows => [...new Map(rows.toSorted((a, b) => a.bytes - b.bytes).map(row => [`${row.database} ${row.key}`, row])).values()],
    subject: row => [quoted(row.key), `db ${row.database}`],
    columns: { Written: row => bytes(row.bytes) }
  },
  {
    id: 'hot', title: 'Hot keys', note: 'the most calls, and the most time', what: 'Key', parts: ['hot'], weights: BY_LOAD, empty: 'No key that you may read stands out.',
    merge: sumHotKeys,
    subject: row => [quoted(row.key), `on ${list([...row.nodes])}`],
    columns: { 'Calls/s': row => (row.calls ? rate(row.calls) : '–'), 'Time/s': time }
  }
];

/** A follower also counts the errors that it has passed on from the leader. They count here only if the leader was not measured. */
function sumErrors(rows, hasLeader) {
  const sums = new Map();
  for (const row of rows.filter(({ isForwarded }) => !(isForwarded && hasLeader))) {
    const id = JSON.stringify([row.error, row.command, row.client]);
    const { total = 0, lastMinute = 0, lastMillis = 0 } = sums.get(id) ?? {};
    sums.set(id, { ...row, total: total + row.total, lastMinute: lastMinute + row.lastMinute, lastMillis: Math.max(lastMillis, row.lastMillis) });
  }
  return [...sums.values()].sort((one, other) => other.total - one.total); // This order stays among equal weights.
}

/** As with errors, forwarded calls count only if the leader was not measured. */
function sumHotKeys(rows, hasLeader) {
  const counting = rows.map(row => ({ ...row, calls: row.calls + (hasLeader ? 0 : row.forwardedCalls) }));
  return sumBy(counting.filter(row => row.calls > 0 || row.micros > 0), row => row.key);
}

function sumBy(rows, idOf) {
  const sums = new Map();
  for (const row of rows) {
    const sum = sums.get(idOf(row)) ?? { ...row, nodes: new Set(), clientCount: 0, calls: 0, bytes: 0, micros: 0 };
    ['clientCount', 'calls', 'bytes', 'micros'].forEach(field => { sum[field] += row[field] ?? 0; });
    if (row.clientCount || 'key' in row) {
      sum.nodes.add(row.node);
    }
    sums.set(idOf(row), sum);
  }
  return [...sums.values()];
}
