// The commands that editor.js writes with, and which of them the user may run.

import { callAll } from '../commands.js';
import { UNREAD } from './saving.js';
import { DOCUMENT } from './types.js';

const seenOf = cell => (cell.isTooLarge ? UNREAD : cell.value);

/**
 * For each type, the commands that set, remove and add an element, and the subject (saving.js) of an element's edit.
 * An addition replies with nil or 0 if it exists.
 */
export const ELEMENTS = {
  string: { add: (key, _, value) => [['SET', key, value, 'NX']], fields: [null, 'Value'] },
  hash: {
    subject: (key, cell) => ({ words: ['HGET', key, cell.name], seen: seenOf(cell) }),
    set: (key, { name }, value) => [['HSETEX', key, 'KEEPTTL', 'FIELDS', 1, name, value]],
    remove: (key, { name }) => [['HDEL', key, name]],
    add: (key, name, value) => [['HSETNX', key, name, value]], fields: ['Field', 'Value']
  },
  set: {
    subject: (key, { name }) => ({ words: ['SISMEMBER', key, name], seen: name, contentOf: isMember => (isMember ? name : null) }),
    // The new member comes first, because an empty set loses its TTL.
    set: (key, { name }, member) => [['SADD', key, member], ...(member === name ? [] : [['SREM', key, name]])],
    remove: (key, { name }) => [['SREM', key, name]],
    add: (key, _, member) => [['SADD', key, member]], fields: [null, 'Member']
  },
  zset: {
    subject: (key, { name, value }) => ({ words: ['ZSCORE', key, name], seen: value }),
    set: (key, { name }, score) => [['ZADD', key, score, name]],
    remove: (key, { name }) => [['ZREM', key, name]],
    add: (key, name, score) => [['ZADD', key, 'NX', score, name]], fields: ['Member', 'Score']
  },
  list: {
    subject: (key, cell) => ({ words: ['LINDEX', key, cell.name], seen: seenOf(cell), isByIndex: true }),
    set: (key, { name }, value) => [['LSET', key, name, value]],
    // No command removes an element by its index.
    remove: (key, { name }, mark = crypto.getRandomValues(new Uint32Array(4)).join()) => [['LSET', key, name, mark], ['LREM', key, 1, mark]],
    add: (key, _, value) => [['RPUSH', key, value]], fields: [null, 'Last element']
  },
  stream: {
    subject: (key, { name }) => ({ words: ['XRANGE', key, name, name], seen: name, contentOf: entries => entries[0]?.[0] ?? null }),
    remove: (key, { name }) => [['XDEL', key, name]],
    add: (key, name, value) => [['XADD', key, '*', name, value]], fields: ['Field', 'Value']
  },
  [DOCUMENT]: {
    // Only the whole element of an array shows that it has not moved.
    subject(key, { part }) {
      const { path, text } = part.element ?? part;
      return { words: ['JSON.GET', key, path], seen: text ?? UNREAD, contentOf: matches => matches?.slice(1, -1) || null, isByIndex: part.element !== undefined };
    },
    set: (key, { part }, json) => [['JSON.SET', key, part.path, requireJson(json)]],
    remove: (key, { part }) => [['JSON.DEL', key, part.path]],
    add: (key, path, json) => [['JSON.SET', key, path || '$', requireJson(json), 'NX']], fields: ['Path, such as $.name', 'JSON']
  }
};

/** A bare word is not quoted for the user, because it may be a mistyped true or null. The node explains other mistakes. */
function requireJson(text) {
  if (!/^\s*($|[[{"]|(true|false|null|-?\d[\d.]*([eE][+-]?\d+)?)\s*$)/.test(text)) {
    throw new Error('Not written: this is not JSON. Put a string in double quotes, as in "paid".');
  }
  return text;
}

/** @typedef {{database: number, key: string, revision: number, rights: Set<string>, noUndo: string}} Target */

const needed = key => [['TIMELINE', 'WATCH', 'now', key], ['TIMELINE', 'REVISION', key], ['MULTI'], ['EXEC']];

/** For each command, `OK` or the right that the user lacks. */
export const check = async (commands, database) => (await callAll(commands.map(words => ['ACL', 'CHECK', ...words]), { database })).map(({ reply }) => reply);

/**
 * The revision of a key, which is 0 if it is absent, and the user's rights on it. Read this before the value, so that it
 * is never the newer one. `noUndo` says why a write cannot be undone, and is empty if it can.
 *
 * @returns {Promise<Target | null>} null if the user may not write conditionally
 */
export async function targetOf(database, key) {
  const cell = { name: '0', part: { path: '$' } };
  const writes = [['DEL', key], ['EXPIRE', key, 1], ['PERSIST', key], ['REWIND', key, 'TO', 'now'], ['HISTORY', key], ['ONCE', '0-0', 'EXEC'], ['TIME'],
    ...Object.values(ELEMENTS).flatMap(({ set, remove, add }) => [set?.(key, cell, '1'), remove?.(key, cell), add(key, '0', '0')].flatMap(all => all ?? []))];
  const commands = [...needed(key), ...writes];
  const [[revisions, info], checks] = await Promise.all([callAll([['TIMELINE', 'REVISION', key], ['TIMELINE', 'INFO']], { database }), check(commands, database)]);
  if (!revisions.reply || checks.slice(0, needed(key).length).some(reply => reply !== 'OK')) {
    return null;
  }
  const rights = new Set(commands.filter((_, i) => checks[i] === 'OK').map(([name]) => name));
  const noUndo = rights.has('REWIND') && rights.has('HISTORY') ? await missingHistory(database, key, info.reply) : 'You lack the right to undo this.';
  return { database, key, revision: revisions.reply[0], rights, noUndo };
}

const fieldOf = (info, name) => info[info.indexOf(name) + 1];

/** Takes the reply to TIMELINE INFO. Empty if history is on. */
export const retentionWarning = info => (fieldOf(info, 'history-retention-ms') === 0 ? 'This cannot be undone: history is turned off.' : '');

async function missingHistory(database, key, info = []) {
  if (retentionWarning(info)) {
    return retentionWarning(info);
  }
  const [{ error }] = await callAll([['AT', `@${fieldOf(info, 'last-revision') - 1}`, 'TYPE', key]], { database });
  return error?.includes('history-exclude-pattern') ? 'This cannot be undone: history-exclude-pattern keeps no history of this key.'
    : error?.includes('cache-keys') ? 'This cannot be undone: a cache key has no history.' : '';
}

/** The types of which the user may create some key. */
export async function creatableTypes(database) {
  const types = Object.keys(ELEMENTS);
  const checks = await check([...types.map(type => ELEMENTS[type].add('key', '0', '0')[0]), ...needed('key')], database);
  const mayRun = reply => reply === 'OK' || reply?.[0] === 'key';
  return checks.slice(types.length).every(mayRun) ? types.filter((_, i) => mayRun(checks[i])) : [];
}
