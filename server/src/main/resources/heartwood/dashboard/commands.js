// Commands to the node that sent the page. Each runs on a connection of its own, so the page keeps
// the database and the login, and refuses commands that need any other state of a connection.

import { hexOf, readable } from './bytes.js';

const USER = 'heartwood-user';
const PASSWORD = 'heartwood-password';
const DATABASE = 'heartwood-database';

/** Commands that set or use a connection's state. */
const NEED_CONNECTION = new Set([
  'MULTI', 'EXEC', 'DISCARD', 'WATCH', 'UNWATCH', 'WAIT', 'WAITAOF', 'HELLO', 'READONLY', 'READWRITE', 'ASKING', 'QUIT',
  'SUBSCRIBE', 'PSUBSCRIBE', 'SSUBSCRIBE', 'UNSUBSCRIBE', 'PUNSUBSCRIBE', 'SUNSUBSCRIBE', 'MONITOR'
]);

/** The subcommands of CLIENT that do not. */
const STATELESS_CLIENT = new Set(['HELP', 'ID', 'INFO', 'KILL', 'LIST', 'PAUSE', 'UNBLOCK', 'UNPAUSE']);

/**
 * Settles when the last SELECT, AUTH or RESET has been answered.
 *
 * @type {Promise<unknown>}
 */
let stateChange = Promise.resolve();

/** The number of the database in which commands run. */
export const database = () => sessionStorage.getItem(DATABASE) ?? '0';

/**
 * Runs a command and returns its reply, whose strings are bytes; an error reply is thrown.
 *
 * @param {string[]} words the command's name and its arguments, as bytes
 * @param {string | null} at a moment, for a historical read; null: the current data
 */
export async function run(words, at = null) {
  const name = words[0].toUpperCase();
  if (needsConnection(name, words)) {
    throw new Error('Not sent: this command needs a lasting connection, but each command here runs at once and alone. Use heartwood cli.');
  }
  if (['SELECT', 'AUTH', 'RESET'].includes(name)) {
    const reply = stateChange.then(() => changeState(name, words));
    stateChange = Promise.allSettled([reply]);
    return reply;
  }
  await stateChange;
  return send(words, { at, database: database(), ...login() });
}

const login = () => ({ user: sessionStorage.getItem(USER), password: sessionStorage.getItem(PASSWORD) });

/**
 * @param {string} name
 * @param {string[]} words
 */
function needsConnection(name, words) {
  if (name === 'CLIENT') {
    return words.length > 1 && !STATELESS_CLIENT.has(words[1].toUpperCase());
  }
  // A moment after the user's name would freeze the connection.
  return NEED_CONNECTION.has(name) || (name === 'AUTH' && words.length > 2 && words[1].includes('~'));
}

/**
 * Lets the node check the command, and keeps its effect only if the node accepts it.
 *
 * @param {string} name
 * @param {string[]} words
 */
async function changeState(name, words) {
  const reply = await send(words, name === 'SELECT' ? login() : {});
  if (name !== 'SELECT') {
    sessionStorage.setItem(USER, words.length > 2 ? words[1] : '');
  }
  if (name === 'RESET') {
    sessionStorage.removeItem(DATABASE);
    sessionStorage.removeItem(PASSWORD);
  } else {
    sessionStorage.setItem(name === 'SELECT' ? DATABASE : PASSWORD, words[words.length - 1]);
  }
  return reply;
}

/**
 * @param {string[]} words
 * @param {Record<string, string | null>} fields the form's other fields; null leaves one out
 */
async function send(words, fields) {
  const form = [
    ...words.map(word => `word=${encoded(word)}`),
    ...Object.entries(fields).flatMap(([name, value]) => (value ? [`${name}=${encoded(value)}`] : [])),
    'reply=exact'
  ];
  const headers = new Headers({ 'Content-Type': 'application/x-www-form-urlencoded' });
  const token = sessionStorage.getItem('heartwood-admin-token');
  if (token) {
    headers.set('Authorization', `Bearer ${token}`);
  }
  const response = await fetch('v1/command', { method: 'POST', body: form.join('&'), headers });
  if (!response.ok) {
    throw new Error(await response.text() || `The node answered ${response.status} ${response.statusText}.`);
  }
  const { reply, error } = await response.json();
  if (error?.startsWith('NOAUTH')) {
    throw new Error('The data has a password: type AUTH and the password, or a user and its password, into the line at the foot of the page.');
  }
  if (fields.password && error?.startsWith('ERR AUTH <password> called without')) {
    sessionStorage.removeItem(PASSWORD);
    throw new Error('Not run: the data no longer has a password. Try again.');
  }
  if (error !== undefined) {
    throw new Error(error);
  }
  return reply;
}

/** @param {string} bytes */
const encoded = bytes => bytes.replace(/[^\w:.*-]/g, byte => `%${hexOf(byte)}`);

/**
 * A reply as one line of text.
 *
 * @param {unknown} reply
 * @returns {string}
 */
export const lineOf = reply => (reply === null ? 'nil'
  : Array.isArray(reply) ? `[${reply.map(lineOf).join(', ')}]` : readable(String(reply)));
