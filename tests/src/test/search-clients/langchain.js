// LangChain's two vector stores.
import { deepEqual, equal } from 'node:assert/strict';
import { FluentRedisVectorStore, Geo, Num, RedisVectorStore, Tag, Text } from '@langchain/redis';
import { createClient } from 'redis';
import { TopicCounts, url } from './common.js';

const DOCUMENTS = [
  { pageContent: 'oak', metadata: { kind: 'tree', year: 1620, title: 'Growing old', place: [10.75, 59.91] } },
  { pageContent: 'oak oak pine', metadata: { kind: 'mixed-wood', year: 1900, title: 'Two kinds', place: [5.32, 60.39] } },
  { pageContent: 'oak river stone', metadata: { kind: 'valley', year: 2001, title: 'Where trees grow', place: [5.33, 60.4] } }
];

const redisClient = createClient({ url });
await redisClient.connect();

async function finds(store, filter, ...positions) {
  const found = await store.similaritySearch('oak', 5, filter);
  deepEqual(found.map(each => each.pageContent), positions.map(position => DOCUMENTS[position].pageContent), String(filter));
}

const plain = new RedisVectorStore(new TopicCounts(), { redisClient, indexName: 'plain' });
for (const document of DOCUMENTS) {
  await plain.addDocuments([document]); // Its key is numbered by num_docs of FT.INFO.
}
await finds(plain, undefined, 0, 1, 2);
await finds(plain, '*1900|*2001', 1, 2);
await finds(plain, ['trees', 'bushes'], 2);
const [[nearest, distance]] = await plain.similaritySearchWithScore('pine', 1);
deepEqual([nearest.metadata, distance.toFixed(5)], [DOCUMENTS[1].metadata, (1 - 1 / Math.sqrt(5)).toFixed(5)]);
await plain.delete({ deleteAll: true });
equal(await plain.checkIndexExists(), false);
deepEqual(await redisClient.keys('doc:plain:*'), []);

const fluent = await FluentRedisVectorStore.fromDocuments(DOCUMENTS, new TopicCounts(), {
  redisClient, indexName: 'fluent',
  customSchema: [{ name: 'kind', type: 'tag' }, { name: 'year', type: 'numeric' }, { name: 'title', type: 'text' }, { name: 'place', type: 'geo' }]
});
await finds(fluent, Tag('kind').eq(['tree', 'valley']), 0, 2);
await finds(fluent, Tag('kind').ne('tree').and(Num('year').lt(2001)), 1);
await finds(fluent, Text('title').match('grow'), 0, 2);
await finds(fluent, Text('title').eq('two kinds').or(Num('year').eq(1620)), 0, 1);
await finds(fluent, Geo('place').within(5.3, 60.4, 10, 'km'), 1, 2);
await redisClient.quit();
