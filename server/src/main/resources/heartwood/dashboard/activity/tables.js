// The tables of the Activity screen: which part of a measurement each shows, and in which order.

import { quoted } from '../bytes.js';
import { timeOf } from '../data/elements.js';
import { bytes, count, tenths } from '../words.js';

const millis = micros => `${micros < 1000 ? (micros / 1000).toFixed(2) : tenths(micros / 1000)} ms`;
const rate = calls => (calls > 0 && calls < 10 ? tenths(calls) : count(calls));
const timedOn = ({ node, isLeader }) => `on ${node}, ${isLeader ? 'the leader' : 'including waits for the leader'}`;
const clientOf = ({ name, address }) => name || address;

/**
 * part: see measure.js. merge: combines the rows of all nodes. weight: the field that ranks the rows.
 * subject: a row's name and a note below it. columns: its figures; the last one shows the weight.
 */
export const TABLES = [
  {
    id: 'commands', title: 'Commands', note: 'by total time, the leader first', part: 'commands', weight: 'micros', empty: 'No command ran.',
    subject: row => [row.name.toUpperCase().replace('|', ' '), timedOn(row)],
    columns: { 'Calls/s': row => rate(row.calls), Mean: row => millis(row.micros / row.calls), 'Time/s': row => millis(row.micros) }
  },
  {
    id: 'slow', title: 'Slow commands', note: 'the longest, the leader first', part: 'slow', weight: 'micros', empty: 'The slow log has none.',
    subject: row => [row.words.map(quoted).join(' '), `${clientOf(row)}, user ${quoted(row.user)}, on ${row.node}`],
    columns: { When: row => timeOf(row.atMillis), Took: row => millis(row.micros) }
  },
  {
    id: 'clients', title: 'Busiest clients', note: 'open connections', part: 'clients', weight: 'calls', empty: 'No client sent a command.',
    subject: row => [clientOf(row), `${row.name ? `${row.address}, ` : ''}user ${quoted(row.user)}, on ${row.node}`],
    columns: { 'Traffic/s': row => bytes(row.bytes), 'Calls/s': row => rate(row.calls) }
  },
  {
    id: 'users', title: 'Busiest users', note: 'the sum of their clients', part: 'clients', weight: 'calls', empty: 'No user sent a command.',
    merge: sumByUser,
    subject: row => [quoted(row.user), ''],
    columns: { Clients: row => count(row.clientCount), 'Traffic/s': row => bytes(row.bytes), 'Calls/s': row => rate(row.calls) }
  },
  {
    id: 'written', title: 'Most written keys', note: 'estimated, since the nodes started', part: 'written', weight: 'bytes',
    empty: 'No key that you may read stands out.',
    // Every node applies every write, so the largest estimate counts, and not the sum.
    merge: rows => [...new Map(rows.toSorted((a, b) => a.bytes - b.bytes).map(row => [`${row.database} ${row.key}`, row])).values()],
    subject: row => [quoted(row.key), `db ${row.database}`],
    columns: { Written: row => bytes(row.bytes) }
  },
  {
    id: 'hot', title: 'Hot keys', note: 'by total time, the leader first', part: 'hot', weight: 'micros', empty: 'No key that you may read stands out.',
    subject: row => [quoted(row.key), timedOn(row)],
    columns: { 'Time/s': row => millis(row.micros) }
  }
];

function sumByUser(clients) {
  const users = new Map();
  for (const client of clients) {
    const sum = users.get(client.user) ?? { user: client.user, clientCount: 0, calls: 0, bytes: 0 };
    sum.clientCount++;
    sum.calls += client.calls;
    sum.bytes += client.bytes;
    users.set(client.user, sum);
  }
  return [...users.values()];
}
