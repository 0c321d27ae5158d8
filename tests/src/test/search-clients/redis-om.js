// Redis OM, with every type of field, on hashes and on JSON.
import { deepEqual, equal } from 'node:assert/strict';
import { createClient } from 'redis';
import { Repository, Schema } from 'redis-om';
import { url } from './common.js';

const TREES = {
  oak: { name: 'Old Oak, no. 1', height: 30.5, isProtected: true, uses: ['timber', 'shade'], rings: [3, 400],
    planted: new Date('1620-05-01'), place: { longitude: 10.75, latitude: 59.91 }, story: 'It grows beside the running river' },
  pine: { name: 'pine@example.com', height: 18, isProtected: false, uses: ['timber'], rings: [20],
    planted: new Date('2001-05-01'), place: { longitude: 5.32, latitude: 60.39 }, story: 'A river runs below it' },
  yew: { name: 'Yew', height: 9, isProtected: true, uses: ['hedge'], rings: [7], planted: new Date('2019-05-01'), story: 'Growing slowly' }
};

const client = createClient({ url });
await client.connect();

for (const dataStructure of /** @type {const} */ (['HASH', 'JSON'])) {
  const isJson = dataStructure === 'JSON';
  const trees = new Repository(new Schema(`tree${dataStructure}`, {
    name: { type: 'string' }, height: { type: 'number', sortable: true }, isProtected: { type: 'boolean' }, uses: { type: 'string[]' },
    planted: { type: 'date', sortable: true }, place: { type: 'point' }, story: { type: 'text', sortable: true, weight: 2 },
    ...(isJson && { rings: { type: 'number[]' } })
  }, { dataStructure }), client);
  const where = field => trees.search().where(field);
  const finds = async (search, ...ids) => deepEqual((await search.return.allIds({ pageSize: 2 })).sort(), ids, search.query);

  for (const [id, { rings, ...tree }] of Object.entries(TREES)) {
    await trees.save(id, isJson ? { ...tree, rings } : tree);
    await trees.createIndex(); // The first tree is older than the index.
  }

  await finds(trees.search(), 'oak', 'pine', 'yew');
  await finds(where('name').equals('Old Oak, no. 1').or('name').equals('pine@example.com'), 'oak', 'pine');
  await finds(where('name').does.not.equal('yew').and('isProtected').is.true(), 'oak');
  await finds(where('isProtected').is.false(), 'pine');
  await finds(where('height').is.greaterThan(18), 'oak');
  await finds(where('height').is.not.between(10, 20), 'oak', 'yew');
  await finds(where('uses').containsOneOf('shade', 'hedge'), 'oak', 'yew');
  await finds(where('planted').is.before('2010-01-01'), 'oak', 'pine');
  await finds(where('place').inRadius(circle => circle.origin(10.7, 59.9).radius(10).kilometers), 'oak');
  await finds(where('story').matches('grow'), 'oak', 'yew');
  await finds(where('story').matches('river run'), 'oak', 'pine');
  await finds(where('story').matches('slow*'), 'yew');
  await finds(where('story').matches('rivor', { fuzzyMatching: true }), 'oak', 'pine');
  await finds(where('story').matchesExactly('running river'), 'oak');
  if (isJson) {
    await finds(where('rings').is.greaterThan(100), 'oak');
  }
  deepEqual(await trees.search().sortDescending('planted').return.pageOfIds(1, 2), ['pine', 'oak']);
  deepEqual(await trees.search().sortAscending('story').return.allIds(), ['pine', 'yew', 'oak']);
  const tallest = await trees.search().return.max('height');
  deepEqual([tallest.name, tallest.uses, tallest.place], [TREES.oak.name, TREES.oak.uses, TREES.oak.place]);

  await trees.save({ ...tallest, height: 1 });
  equal(await trees.search().return.minId('height'), 'oak');
  await trees.remove('pine');
  equal(await trees.search().return.count(), 2);
  await trees.dropIndex();
  equal((await trees.fetch('yew')).height, 9);
}
await client.quit();
