// Uses the JSON API of node-redis at 127.0.0.1, in RESP2 and RESP3.
//
//   node json.js PORT
'use strict';
const { deepEqual: same } = require('node:assert/strict');
const { createClient } = require('redis');

const DOCUMENT = { name: 'Åse', age: 41, on: true, tags: ['a'], address: { zip: '0150' } };

/** @param {2 | 3} RESP */
async function use(RESP) {
  const client = createClient({ RESP, socket: { host: '127.0.0.1', port: Number(process.argv[2]), reconnectStrategy: false } });
  await client.connect();
  const { json } = client;
  const [key, other] = [`js${RESP}`, `js${RESP}:other`];
  same((await client.moduleList()).map(module => module.name), ['ReJSON', 'search']);

  same(await json.set(key, '$', DOCUMENT), 'OK');
  same(await json.set(key, '$', 1, { condition: 'NX' }), null);
  same(await json.get(key), DOCUMENT);
  same(await json.get(key, { path: ['$.name', '$.on'] }), { '$.name': ['Åse'], '$.on': [true] });
  same(await json.type(key, { path: '$.age' }), ['integer']);
  same(await json.numIncrBy(key, '$.age', 1), [42]);
  same(await json.numMultBy(key, '$.age', 0.25), [10.5]);
  same(await json.toggle(key, '$.on'), [0]);
  same(await json.strAppend(key, '!', { path: '$.address.zip' }), [5]);
  same(await json.strLen(key, { path: '$.address.zip' }), [5]);
  same(await json.arrAppend(key, '$.tags', 'c', { d: 1 }), [3]);
  same(await json.arrInsert(key, '$.tags', 1, 'b'), [4]);
  same(await json.arrIndex(key, '$.tags', 'c'), [2]);
  same(await json.arrPop(key, { path: '$.tags' }), [{ d: 1 }]);
  same(await json.arrTrim(key, '$.tags', 0, 1), [2]);
  same(await json.arrLen(key, { path: '$.*' }), [null, null, null, 2, null]);
  same(await json.merge(key, '$.address', { zip: null, city: 'Oslo' }), 'OK');
  same(await json.objKeys(key, { path: '$.address' }), [['city']]);
  same(await json.objLen(key), 5);
  same(await json.mSet([{ key, path: '$.on', value: null }, { key: other, path: '$', value: { on: 1 } }]), 'OK');
  same(await json.mGet([key, other, 'absent'], '$.on'), [[null], [1], null]);
  same(Number(await json.debugMemory(key)) > 0, true);
  same(await client.multi().json.clear(key, { path: '$.tags' }).json.del(key, { path: '$.age' }).exec(), [1, 1]);
  same(await json.forget(key), 1);
  same(await json.get(key), null);
  await client.close();
  console.log(`RESP${RESP} ok`);
}

use(2).then(() => use(3)).catch(error => {
  console.error(error);
  process.exit(1);
});
