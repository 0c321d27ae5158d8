// The search API of node-redis, in RESP2 and RESP3. The other programs use its version 4.
import { deepEqual, equal } from 'node:assert/strict';
import { createClient } from 'redis-6';
import { url } from './common.js';

const plain = reply => JSON.parse(JSON.stringify(reply));

for (const RESP of /** @type {const} */ ([2, 3])) {
  /** @type {any} */
  const client = await createClient({ url, RESP }).connect();
  const { ft, json } = client;
  const oak = { name: 'Running oak', kinds: ['leaf', 'old'], height: 30, shape: [1, 0] };
  await json.set('node:oak', '$', oak);
  await ft.create('node', {
    '$.name': { type: 'TEXT', AS: 'name' },
    '$.kinds[*]': { type: 'TAG', AS: 'kind' },
    '$.shape': { type: 'VECTOR', AS: 'shape', ALGORITHM: 'HNSW', TYPE: 'FLOAT32', DIM: 2, DISTANCE_METRIC: 'L2' }
  }, { ON: 'JSON', PREFIX: 'node:' });
  await ft.alter('node', { '$.height': { type: 'NUMERIC', AS: 'height', SORTABLE: true } });
  await ft.aliasAdd('trees', 'node');
  await json.set('node:ash', '$', { name: 'Ash', kinds: ['leaf'], height: 15, shape: [0, 2] });

  deepEqual(plain(await ft.search('trees', 'runs @height:[$least +inf]', { PARAMS: { least: 20 } })).documents, [{ id: 'node:oak', value: oak }]);
  deepEqual((await ft.searchNoContent('node', '@kind:{leaf}', { SORTBY: 'height' })).documents, ['node:ash', 'node:oak']);
  const nearest = await ft.search('node', '*=>[KNN 1 @shape $v AS d]', { PARAMS: { v: Buffer.from(Float32Array.of(0, 4).buffer) }, RETURN: ['d', 'name'] });
  deepEqual(plain(nearest.documents), [{ id: 'node:ash', value: { d: '4', name: 'Ash' } }]);
  const groups = await ft.aggregate('node', '*', { STEPS: [
    { type: 'GROUPBY', properties: '@kind', REDUCE: [{ type: 'AVG', property: '@height', AS: 'mean' }, { type: 'COUNT', AS: 'count' }] },
    { type: 'APPLY', expression: '@mean * @count', AS: 'sum' }
  ] });
  deepEqual([groups.total, plain(groups.results)], [1, [{ kind: 'leaf', mean: '22.5', count: '2', sum: '45' }]]);
  deepEqual([...await ft.tagVals('node', 'kind')].sort(), ['leaf', 'old']);
  const info = await ft.info('node');
  deepEqual([Number(info.num_docs), info.attributes.map(each => each.attribute)], [2, ['name', 'kind', 'shape', 'height']]);
  equal([...await ft._list()].includes('node'), true);

  await ft.dropIndex('node', { DD: true });
  equal(await client.exists(['node:oak', 'node:ash']), 0);
  await client.close();
}
