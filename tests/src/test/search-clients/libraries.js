// Redis OM and LangChain for tests/check frameworks. They keep their indexes for the next start.
import { deepEqual } from 'node:assert/strict';
import { createClient, createCluster } from 'redis';
import { address, isCluster, repeat, runOneOf } from '../js/steps.mjs';

const PAUSE_MILLIS = 50;

const client = isCluster ? createCluster({ rootNodes: [{ socket: address }] }) : createClient({ socket: address });
await client.connect();

async function redisOm() {
  const { Repository, Schema } = await import('redis-om');
  const notes = new Repository(new Schema('note', { text: { type: 'string' } }), client);
  await notes.createIndex();
  await repeat(async text => {
    await notes.save('last', { text });
    deepEqual(await notes.search().where('text').equals(text).return.allIds(), ['last']);
  }, PAUSE_MILLIS);
}

async function langchain() {
  const { RedisVectorStore } = await import('@langchain/redis');
  const { TopicCounts } = await import('./common.js');
  const store = new RedisVectorStore(new TopicCounts(), { redisClient: client, indexName: 'steps' });
  await repeat(async text => {
    await store.addDocuments([{ pageContent: `oak ${text}`, metadata: {} }], { keys: ['doc:steps:last'] });
    deepEqual((await store.similaritySearch('oak')).map(each => each.pageContent), [`oak ${text}`]);
  }, PAUSE_MILLIS);
}

await runOneOf({ 'redis-om': redisOm, langchain });
