// The value of a key as the rows of a table, for each type.

import { run } from './commands.js';
import { count } from './words.js';

const MAX_ROWS = 100;

const pairsOf = flat => flat.flatMap((part, i) => (i % 2 ? [] : [[String(part), String(flat[i + 1])]]));

/**
 * For each type: its name, the heading of the first column, what its parts are called, the command
 * that counts them, which parts of a large value are shown, and how to read those as [name, bytes].
 */
const TYPES = {
  string: {
    name: 'String', heading: '',
    rows: async ask => [['value', await ask('GET') ?? 'nil']]
  },
  hash: {
    name: 'Hash', heading: 'Field', parts: ['field', 'fields'], size: 'HLEN', shown: 'only',
    rows: async ask => pairsOf((await ask('HSCAN', 0, 'COUNT', MAX_ROWS))[1])
  },
  list: {
    name: 'List', heading: 'Index', parts: ['element', 'elements'], size: 'LLEN', shown: 'the first',
    rows: async ask => (await ask('LRANGE', 0, MAX_ROWS - 1)).map((element, i) => [String(i), element])
  },
  set: {
    name: 'Set', heading: 'Member', parts: ['member', 'members'], size: 'SCARD', shown: 'only',
    rows: async ask => (await ask('SSCAN', 0, 'COUNT', MAX_ROWS))[1].sort().map(member => [member, 'in the set'])
  },
  zset: {
    name: 'Sorted set', heading: 'Member', parts: ['member', 'members'], size: 'ZCARD', shown: 'the lowest',
    rows: async ask => pairsOf(await ask('ZRANGE', 0, MAX_ROWS - 1, 'WITHSCORES'))
  },
  stream: {
    name: 'Stream', heading: 'Id', parts: ['entry', 'entries'], size: 'XLEN', shown: 'the newest',
    rows: async ask => (await ask('XREVRANGE', '+', '-', 'COUNT', MAX_ROWS)).reverse()
      .map(([id, fields]) => [id, pairsOf(fields).map(pair => pair.join(': ')).join(', ')])
  }
};

/** Such as "3 entries". */
export const partsOf = (type, size) => `${count(size)} ${TYPES[type].parts[size === 1 ? 0 : 1]}`;

/** What a key held at a moment. Its rows map names to contents, both as bytes; a large value has only some. */
export async function valueOf(key, at) {
  const ask = (command, ...words) => run([command, key, ...words.map(String)], at);
  const type = await ask('TYPE');
  const kind = TYPES[type];
  if (!kind) {
    return { exists: false, type, rows: new Map(), isWhole: true, heading: '', summary: '' };
  }
  const rows = await kind.rows(ask);
  const size = kind.size ? Number(await ask(kind.size)) : 1;
  const isWhole = rows.length >= size;
  const summary = kind.name + (kind.size ? `, ${partsOf(type, size)}` : '')
    + (isWhole ? '' : `; ${kind.shown} ${rows.length} are shown`);
  const groups = type === 'stream' ? (await run(['XINFO', 'GROUPS', key], at)).map(groupRow) : [];
  return { exists: true, type, rows: new Map([...groups, ...rows]), isWhole, heading: kind.heading, summary };
}

function groupRow(reply) {
  const group = Object.fromEntries(pairsOf(reply));
  return [`group ${group.name}`, `${group.pending} pending, read up to ${group['last-delivered-id']}`];
}
