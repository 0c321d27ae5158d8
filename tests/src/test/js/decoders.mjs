// Checks the dashboard's decoders against the real encoders: Python, PHP, msgpackr and zlib.
//
//   node decoders.mjs [SEED [COUNT]]

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { test } from 'node:test';
import { constants, deflateRawSync, deflateSync, gzipSync } from 'node:zlib';
import { Packr, pack } from 'msgpackr';
import { Decoder } from '../../../../server/src/main/resources/heartwood/dashboard/decode/decoder.js';

const [SEED = 1, COUNT = 40] = process.argv.slice(2).map(Number);
const PROTOCOLS = [2, 3, 4, 5];

/** CPU time, because CI machines are shared. */
const QUICK_MILLIS = 5000;

let state = SEED;
const below = bound => Math.floor((state = (Math.imul(state, 1664525) + 1013904223) >>> 0) / 2 ** 32 * bound);
const oneOf = choices => choices[below(choices.length)];
const times = (count, make) => Array.from({ length: count }, (_, i) => make(i));
const latin1 = text => Buffer.from(text, 'latin1');
const decode = buffer => new Decoder().decode(buffer.toString('latin1'));
const inOneLine = async buffer => (await decode(buffer)).text?.replace(/\n */g, ' ');

/** Runs a program that prints values as lines of hexadecimal digits. */
const run = (command, input) => execFileSync(command, { input, encoding: 'utf8', maxBuffer: 2 ** 30 }).trim().split('\n').map(line => Buffer.from(line, 'hex'));

/** The pickles of each expression, in each protocol. */
const pickles = (expressions, setup = '') => run('/usr/bin/python3', `import pickle\n${setup}
assert pickle.HIGHEST_PROTOCOL == ${PROTOCOLS.at(-1)}
for value in [${expressions}]:
  for protocol in [${PROTOCOLS}]: print(pickle.dumps(value, protocol).hex())`);

const php = (expressions, setup = '') => run('php', `<?php ${setup}
session_start(['save_path' => sys_get_temp_dir()]);
function session($value) { $_SESSION = $value; return session_encode(); }
foreach ([${expressions}] as $bytes) echo bin2hex($bytes), "\\n";
session_destroy();`);

/** Integers are bigints, binary strings are buffers, and maps are objects. */
function randomValue(maxBits, depth = 0) {
  const length = () => (below(200) ? oneOf([0, 1, 5, 31, 32, 255, 256]) : 66_000);
  const children = () => times(oneOf(depth ? [0, 1, 2, 3] : [0, 3, 15, 16, 40]), () => randomValue(maxBits, depth + 1));
  const kinds = [
    () => Object.fromEntries([['id', 1n], ...children().map((child, i) => [`k${i}`, child])]),
    () => children(),
    () => oneOf([null, true, false]),
    () => BigInt.asIntN(oneOf([6, 8, 9, 16, 17, 32, 33, 54, 64, maxBits]), BigInt(`0x${times(600, () => below(16).toString(16)).join('')}`)),
    () => (below(2 ** 30) - 2 ** 29 + 0.5) / 3 ** below(90),
    () => times(length(), () => oneOf([...'ab 7";:|{}\\\nöЖ€😀'])).join(''),
    () => Buffer.from([0xff, ...times(length(), () => below(256))])
  ];
  return (depth === 0 ? kinds[0] : oneOf(kinds.slice(depth > 4 ? 2 : 0)))();
}

/** Writes a value in a language, or as the text that is expected of the decoder. */
function written(value, syntax) {
  const all = items => items.map(item => written(item, syntax));
  if (typeof value === 'string' || Buffer.isBuffer(value)) {
    return typeof value === 'string' ? syntax.text(value) : syntax.binary(value);
  }
  return Array.isArray(value) ? syntax.list(all(value))
    : value instanceof Object ? syntax.map(Object.entries(value).map(all)) : syntax.words?.[value] ?? String(value);
}

const block = (open, lines, close) => (lines.length ? `${[open, ...lines].join('\n').replaceAll('\n', '\n  ')}\n${close}` : open + close);
const SHOWN = {
  text: JSON.stringify,
  binary: bytes => `b"${[...bytes].map(byte => (byte < 32 || byte > 126 || byte === 34 || byte === 92 ? `\\x${Buffer.of(byte).toString('hex')}` : Buffer.of(byte))).join('')}"`,
  list: items => block('[', items, ']'),
  map: pairs => block('{', pairs.map(pair => pair.join(': ')), '}')
};
const PYTHON = {
  words: { null: 'None', true: 'True', false: 'False' }, text: JSON.stringify, binary: bytes => `bytes.fromhex('${bytes.toString('hex')}')`,
  list: items => `[${items}]`, map: pairs => `{${pairs.map(pair => pair.join(':'))}}`
};
const phpString = string => `hex2bin('${Buffer.from(string).toString('hex')}')`;
const PHP = { text: phpString, binary: phpString, list: PYTHON.list, map: pairs => `[${pairs.map(pair => pair.join('=>'))}]` };

/** Also compresses the bytes, truncates them, and damages them. */
async function requireDecoded(bytes, format, text) {
  assert.deepEqual(await decode(bytes), { text, note: `Decoded as ${format}` });
  const [name, compressed] = below(2) ? ['gzip', gzipSync(bytes)] : ['zlib', deflateSync(bytes, { level: below(10), windowBits: 9 + below(7) })];
  assert.deepEqual(await decode(compressed), { text, note: `Decoded as ${name} → ${format}` });
  // The first variables of a session are a session too.
  for (const whole of format === 'PHP session' ? [compressed] : [compressed, bytes]) {
    assert.equal((await decode(whole.subarray(0, below(whole.length))))?.text, undefined);
  }
  bytes[below(Math.min(bytes.length, 200))] = below(256);
  await assert.doesNotReject(decode(bytes));
}

test('random pickles of every protocol', async () => {
  const values = times(COUNT, () => randomValue(2200));
  const encoded = pickles(values.map(value => written(value, PYTHON)));
  for (const text of values.map(value => written(value, { ...SHOWN, words: PYTHON.words }))) {
    for (const protocol of PROTOCOLS) {
      assert.equal(encoded[0][1], protocol);
      await requireDecoded(encoded.shift(), 'pickle', text);
    }
  }
});

test('random PHP values and sessions', async () => {
  for (const [encoder, format] of [['serialize', 'PHP'], ['session', 'PHP session']]) {
    const values = times(COUNT, () => randomValue(64));
    const encoded = php(values.map(value => `${encoder}(${written(value, PHP)})`));
    for (const value of values) {
      await requireDecoded(encoded.shift(), format, written(value, SHOWN));
    }
  }
});

test('random MessagePack, with maps and with records', async () => {
  // msgpackr gives every bigint 64 bits or more.
  const narrowed = value => (typeof value === 'bigint' && value === BigInt.asIntN(32, value) ? Number(value) : Array.isArray(value) ? value.map(narrowed)
    : value?.constructor === Object ? Object.fromEntries(Object.entries(value).map(([key, item]) => [key, narrowed(item)])) : value);
  for (const value of times(COUNT, () => randomValue(300))) {
    for (const options of [{ useRecords: true }, { useRecords: false }, { useRecords: false, variableMapSize: true }]) {
      await requireDecoded(new Packr({ ...options, useBigIntExtension: true }).pack(narrowed(value)), 'MessagePack', written(value, SHOWN));
    }
  }
});

test('objects, dates and cycles of Python look the same in every protocol', async () => {
  const cases = {
    'User()': '__main__.User( "name": "Ada" "me": (cycle, 1 up) )',
    'Call()': 'print("only shown")',
    'cycle': '( [ (cycle, 2 up) ] )',
    '[cycle, cycle[0]]': '[ ( [ (cycle, 2 up) ] ) (same as $.0.0) ]',
    '{(c,) for c in "dbeac"}': 'set { ( "a" ) ( "b" ) ( "c" ) ( "d" ) ( "e" ) }',
    '"[1,2]"': '[ 1, 2 ]',
    '[shared, shared]': '[ [ 1 ] [ 1 ] ]',
    '({"b", "c", "a"}, frozenset([1]), b"", bytearray(b"x"), 1.0, -0.0)': '( set { "a" "b" "c" } frozenset { 1 } b"" b"x" 1.0 -0.0 )',
    '(date(2026, 1, 31), time(9, 5), datetime(2026, 1, 31, 23, 5, 7, 80))':
      '( datetime.date(2026-01-31) datetime.time(09:05:00) datetime.datetime(2026-01-31 23:05:07.000080) )',
    'collections.OrderedDict(a=decimal.Decimal("9.90"))': 'collections.OrderedDict( "a": decimal.Decimal("9.90") )',
    '[zlib.compress(pickle.dumps({1: "\\u202e"}))]': '[ zlib → pickle → { 1: "\\u{202e}" } ]'
  };
  const encoded = pickles(Object.keys(cases), `import collections, decimal, zlib
from datetime import *
class User:
  def __init__(self): self.name, self.me = "Ada", self
class Call:
  def __reduce__(self): return print, ("only shown",)
shared, cycle = [1], ([],)
cycle[0].append(cycle)`);
  assert.deepEqual(await Promise.all(encoded.map(inOneLine)), Object.values(cases).flatMap(text => PROTOCOLS.map(() => text)));
});

test('objects, references and cycles of PHP', async () => {
  const user = 'User { "me": (cycle, 1 up) protected plan: Plan::Gold private id: 7 }';
  const cases = {
    'serialize([&$n, &$n, $user, $user])': `[ 5 5 ${user} (same as $.2) ]`,
    'session(["a z" => 1.0, "b" => $user, "c" => $user])': `{ "a z": 1.0 "b": ${user} "c": (same as $.b) }`,
    'serialize(serialize([3 => -INF]))': '{ 3: -Infinity }',
    'serialize([new Old, $empty, 1, 2, $empty])': '[ Old(PHP → [ 1 ]) stdClass {} 1 2 (reference 5) ]'
  };
  const encoded = php(Object.keys(cases), `error_reporting(E_ERROR); enum Plan { case Gold; }
class User { public $me; protected $plan = Plan::Gold; private $id = 7; }
class Old implements Serializable { function serialize() { return serialize([1]); } function unserialize($data) {} }
$user = new User; $user->me = $user; $n = 5; $empty = new stdClass;`);
  assert.deepEqual(await Promise.all(encoded.map(inOneLine)), Object.values(cases));
});

test('extensions of MessagePack, and compressed text', async () => {
  const dates = ['2026-01-31T10:00:00.000Z', '2026-01-31T10:00:00.123Z', '1901-01-31T10:00:00.500Z'];
  assert.equal(await inOneLine(new Packr({ moreTypes: true }).pack([...dates.map(date => new Date(date)), undefined, new Set([1]), 2n ** 64n - 1n])),
    `[ ${dates.join(' ')} undefined set { 1 } 18446744073709551615 ]`);
  assert.equal((await decode(gzipSync('{"id":9007199254740993}'))).text, '{\n  "id": 9007199254740993\n}');
  assert.equal((await decode(deflateSync('Köln\nZürich'))).text, 'Köln\nZürich');
});

test('plain text and numbers are no format', async () => {
  const texts = ['', 'x^2', 'HK', 'N;', 'i:5;', 'a:1:b', 'a|b', 'a|i:x;', '{"a":1}', '-1.5e9', ...times(20_000, String), ...times(0x2000, i => `${String.fromCodePoint(0xa0 + i)}abc`),
    ...times(100 * COUNT, () => times(below(12), () => String.fromCharCode(32 + below(95))).join(''))];
  for (const text of texts) {
    assert.equal(await decode(Buffer.from(text)), null, text);
  }
  for (const bytes of ['£100', 'Über', '\x93abc', ...[1, 2, 4, 8].flatMap(width => times(width > 1 ? 2 ** 13 : 256, i => (width > 1 ? String.fromCharCode(0x80 + i % 32, i >> 5) : String.fromCharCode(i)).padEnd(width, '\0')))]) {
    assert.equal((await decode(latin1(bytes)))?.text, undefined, bytes);
  }
});

test('values beyond the limits end quickly, and say why', async context => {
  const megabyte = deflateRawSync(Buffer.alloc(2 ** 20), { finishFlush: constants.Z_FULL_FLUSH });
  // The Adler-32 sum of zeros is their count modulo 65521, followed by 1.
  const gigabyte = Buffer.concat([latin1('\x78\x9c'), ...times(1024, () => megabyte), Buffer.from(`0300${(2 ** 30 % 65521).toString(16)}0001`, 'hex')]);
  const [doubled] = pickles(['value'], 'value = []\nfor _ in range(60): value = [value, value]');
  /** @type {[string, Buffer, RegExp][]} */
  const cases = [
    ['a gigabyte', gigabyte, /more than 4 MB/],
    ['a gigabyte inside other formats', gzipSync(pack([gigabyte])), /more than 4 MB/],
    ['many megabytes', pack(new Array(500).fill(gzipSync(Buffer.alloc(2e6)))), /too large/],
    ['2^60 shared lists', doubled, /too large/],
    ['millions of items', pack(new Array(3_900_000).fill(0)), /too large/],
    ['a huge integer', pickles(['1 << 8_000_000'])[0], /integer is too large/],
    ['deep MessagePack', latin1(`${'\x91'.repeat(1e6)}\xc0`), /100 levels/],
    ['deep pickle', latin1(`\x80\x02N${'\x85'.repeat(2e5)}.`), /100 levels/],
    ['deep PHP', latin1(`${'a:1:{i:0;'.repeat(2e5)}N;${'}'.repeat(2e5)}`), /100 levels/],
    ['deep JSON', gzipSync('['.repeat(1e6) + ']'.repeat(1e6)), /100 levels/],
    ['many binary strings', pack(new Array(4e5).fill(Buffer.of(255))), /too large/],
    ['deep gzip', times(300, String).reduce(bytes => gzipSync(bytes), latin1('x')), /100 levels/],
    ['a false length', latin1('\xdd\xff\xff\xff\xff\x01'), /damaged/],
    ['a truncated pickle', doubled.subarray(0, 50), /pickle, but is truncated/]
  ];
  for (const [name, bytes, reason] of cases) {
    const before = process.cpuUsage();
    assert.match((await decode(bytes)).note, reason, name);
    const millis = Math.round(process.cpuUsage(before).user / 1000);
    context.diagnostic(`${name}: ${millis} ms`);
    assert.ok(millis < QUICK_MILLIS, name);
  }
  const page = new Decoder();
  for (let i = 0; i < 20; i++) {
    await page.decode(gigabyte.toString('latin1'));
  }
  assert.match((await page.decode(gigabyte.toString('latin1'))).note, /values before it/);
});
