// Measures what one node is busy with. It reads the node's counters twice, with the user's own
// rights. A part that the user may not read, or that is too large, has a reason instead of rows.

import { replyOf, send } from '../commands.js';
import { TooLarge } from '../nodes.js';
import { count } from '../words.js';

export const WINDOW_SECONDS = 2;

/** CLIENT LIST takes about 400 bytes for each client, so longer lists are read only on request. */
const FEW_CLIENTS = 1000;
const SLOW_ENTRIES = 128;

/** So many keys from the top of each list of HOTKEYS get a row. The rest of the lists only completes their figures. */
const HOT_KEYS = 10;

/** The page's own connections have this name. */
const OWN_NAME = 'heartwood-browser';

/** The last commands of a connection that has done no work yet. The page's own have no name until then. */
const LOGGING_IN = ['NULL', 'auth', 'hello'];

/** The page logs in and measures with these commands. */
const OWN_COMMANDS = /^(auth|hello|info|acl\|check|client\|list|slowlog\|get|hotkeys\|.*)$/;

const INFO = ['INFO', 'server', 'commandstats', 'history', 'errorsources'];
const CLIENTS = ['CLIENT', 'LIST'];
const SLOWLOG = ['SLOWLOG', 'GET', SLOW_ENTRIES];
const START_HOTKEYS = ['HOTKEYS', 'START', 'METRICS', 2, 'CPU', 'CALLS', 'COUNT', 64, 'DURATION', WINDOW_SECONDS];
const HOTKEYS = ['HOTKEYS', 'GET'];

/** @typedef {{rows: any[], gap?: string}} Part */

/**
 * @param {{name: string, address: string, clientCount: number, isLeader: boolean}} node
 * @param {boolean} isDeep whether to read any number of clients, and to run HOTKEYS
 * @returns {Promise<Record<string, Part>>}
 */
export async function measure({ name, address, clientCount, isLeader }, isDeep) {
  const all = async commands => (await send(commands, { address })).map(replyOf);
  const rightsTo = commands => all(commands.map(words => ['ACL', 'CHECK', ...words]));

  // Asking first keeps refusals out of ACL LOG.
  const needed = [INFO, CLIENTS, SLOWLOG, START_HOTKEYS, HOTKEYS];
  const rights = await rightsTo(needed);
  const rightTo = words => rights[needed.indexOf(words)];
  const processes = new Set();
  async function ask(words, ...options) {
    const right = rightTo(words);
    if (right !== 'OK') {
      throw new Error(`Your user needs the right +${right[1]}.`);
    }
    const replies = await all(rightTo(INFO) === 'OK' ? [['INFO', 'server'], [...words, ...options]] : [[...words, ...options]]);
    processes.add(replies.length > 1 ? /^run_id:(\w+)/m.exec(replies[0])[1] : '');
    return replies.at(-1);
  }

  // HOTKEYS names keys whatever the user's key patterns are.
  async function onlyReadable(rows) {
    const answers = await Promise.all(rows.map(({ key }) => rightsTo([['GET', key]])));
    return rows.filter((_, i) => answers[i][0] === 'OK');
  }

  const info = twice(() => ask(INFO));
  const parts = await Promise.all(Object.entries({
    errors: info.then(({ after }) => errorsOf(after)),
    slow: ask(SLOWLOG).then(slowCommandsOf),
    commands: info.then(commandsOf),
    times: twice(() => ask(CLIENTS, 'TIMES')).then(timesOf),
    clients: isDeep || clientCount <= FEW_CLIENTS || rightTo(CLIENTS) !== 'OK' ? twice(() => ask(CLIENTS)).then(clientsOf)
      : Promise.reject(new Error(`More than ${count(FEW_CLIENTS)} clients are connected: for their calls and traffic, choose Measure in depth.`)),
    written: info.then(({ after }) => writtenKeysOf(after)),
    hot: isDeep || rightTo(START_HOTKEYS) !== 'OK'
      ? ask(START_HOTKEYS).then(awaitWindow).then(() => ask(HOTKEYS)).then(hotKeysOf).then(onlyReadable)
      : Promise.reject(new Error('Choose Measure in depth. It replaces the last result of HOTKEYS.'))
  }).map(async ([part, reading]) => [part, await reading.then(rows => ({ rows: rows.map(row => ({ ...row, node: name, isLeader })) }), gapOf)]));
  if (processes.size > 1) {
    throw new Error('It has restarted, or several nodes answer at this address.');
  }
  return Object.fromEntries(parts);
}

const gapOf = error => ({ rows: [], gap: error instanceof TooLarge ? 'The reply has more than 4 MB.' : error.message });

const awaitWindow = () => new Promise(resolve => setTimeout(resolve, WINDOW_SECONDS * 1000));

async function twice(read) {
  const before = await read();
  const start = performance.now();
  await awaitWindow();
  const after = await read();
  return { before, after, seconds: (performance.now() - start) / 1000 };
}

/** The pairs of a text such as "id=7 name=a=b". */
const fieldsOf = (text, separator) => Object.fromEntries(text.split(separator).map(pair => pair.split(/=(.*)/s, 2)));

/** The lines of INFO with a prefix, by the rest of their names. */
const linesOf = (info, prefix) =>
  new Map([...info.matchAll(new RegExp(`^${prefix}(.*?):(.*)`, 'gm'))].map(([, name, text]) => [name, fieldsOf(text, ',')]));

const growth = (before, after, field) => Math.max(0, after[field] - (before?.[field] ?? 0));

function slowCommandsOf(entries) {
  return entries.map(([, seconds, micros, words, address, who]) => {
    const [, name, user = 'default'] = /^(.*?)(?:(?:^| )user=(\S*))?$/.exec(who);
    return { atMillis: seconds * 1000, micros, words, address, name, user };
  }).filter(({ name, words }) => name !== OWN_NAME && (name || !LOGGING_IN.includes(words[0].toLowerCase())));
}

function commandsOf({ before, after, seconds }) {
  const earlier = linesOf(before, 'cmdstat_');
  return [...linesOf(after, 'cmdstat_')].map(([name, now]) => ({
    name, calls: growth(earlier.get(name), now, 'calls') / seconds, micros: growth(earlier.get(name), now, 'usec') / seconds,
    failures: (growth(earlier.get(name), now, 'failed_calls') + growth(earlier.get(name), now, 'rejected_calls')) / seconds
  })).filter(({ name, calls }) => calls > 0 && !OWN_COMMANDS.test(name));
}

const unescaped = text => text.replace(/\\x(..)/g, (_, hex) => String.fromCharCode(parseInt(hex, 16)));

/** A line has no host, name and user if the user may not list clients. */
function errorsOf(info) {
  return [...linesOf(info, 'error_source').values()].map(line => ({
    error: unescaped(line.error), command: line.command, isForwarded: line.forwarded === '1',
    client: line.host === undefined ? null : { host: unescaped(line.host), name: unescaped(line.name), user: unescaped(line.user) },
    total: Number(line.count), lastMinute: Number(line.last_minute), lastMillis: Number(line.last_time_ms)
  })).filter(({ client }) => client?.name !== OWN_NAME);
}

const parse = list => list.split('\n').filter(Boolean).map(line => fieldsOf(line, ' '));

function timesOf({ before, after, seconds }) {
  const idOf = ({ host, name, user }) => `${host} ${name} ${user}`;
  const earlier = new Map(parse(before).map(client => [idOf(client), client]));
  return parse(after).filter(({ name }) => name !== OWN_NAME)
    .map(now => ({ ...now, micros: growth(earlier.get(idOf(now)), now, 'usec') / seconds })).filter(({ micros }) => micros > 0);
}

function clientsOf({ before, after, seconds }) {
  const earlier = new Map(parse(before).map(client => [client.id, client]));
  return parse(after).filter(({ name, cmd }) => name !== OWN_NAME && !LOGGING_IN.includes(cmd)).map(now => {
    const rate = field => growth(earlier.get(now.id), now, field) / seconds;
    return { name: now.name, host: now.addr.replace(/:\d+$/, ''), user: now.user, clientCount: 1, calls: rate('tot-cmds'), bytes: rate('tot-net-in') + rate('tot-net-out') };
  });
}

function writtenKeysOf(info) {
  return [...linesOf(info, 'history_top_key').values()].map(line => ({
    key: unescaped(line.key), database: line.db, bytes: Number(line.written_bytes)
  }));
}

function hotKeysOf([fields]) {
  const mapOf = pairs => new Map(pairs.flatMap((name, i) => (i % 2 === 0 ? [[name, pairs[i + 1]]] : [])));
  const lists = ['by-cpu-time-us', 'by-calls', 'by-forwarded-calls'].map(name => mapOf(mapOf(fields).get(name)));
  return [...new Set(lists.flatMap(keys => [...keys.keys()].slice(0, HOT_KEYS)))].map(key => {
    const [micros, calls, forwardedCalls] = lists.map(keys => (keys.get(key) ?? 0) / WINDOW_SECONDS);
    return { key, micros, calls, forwardedCalls };
  });
}
