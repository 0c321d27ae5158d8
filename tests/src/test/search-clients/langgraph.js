// LangGraph's checkpointer and store.
import { deepEqual, equal } from 'node:assert/strict';
import { Annotation, Command, START, StateGraph, interrupt } from '@langchain/langgraph';
import { RedisSaver } from '@langchain/langgraph-checkpoint-redis';
import { RedisStore } from '@langchain/langgraph-checkpoint-redis/store';
import { TOPICS, TopicCounts, listOf, url } from './common.js';

const State = Annotation.Root({ notes: Annotation({ reducer: (notes, more) => `${notes} ${more}`, default: () => 'new' }) });
const review = new StateGraph(State)
  .addNode('draft', () => ({ notes: 'drafted' }))
  .addNode('approve', () => ({ notes: interrupt('Publish it?') }))
  .addEdge(START, 'draft').addEdge('draft', 'approve');

const checkpointer = await RedisSaver.fromUrl(url);
const graph = review.compile({ checkpointer });
const thread = { configurable: { thread_id: 'review-1.a' } };
const steps = async options => (await listOf(graph.getStateHistory(thread, options))).map(state => state.metadata.step).sort();

await graph.invoke({ notes: 'asked' }, thread);
deepEqual((await graph.getState(thread)).next, ['approve']);
deepEqual(await graph.invoke(new Command({ resume: 'yes' }), thread), { notes: 'new asked drafted yes' });
deepEqual(await steps(), [-1, 0, 1, 2]);
deepEqual(await steps({ filter: { source: 'loop', step: 2 } }), [2]);
await checkpointer.deleteThread(thread.configurable.thread_id);
deepEqual(await steps(), []);
await checkpointer.end();

const store = await RedisStore.fromConnString(url, { index: { dims: TOPICS.length, embed: new TopicCounts() } });
const keysOf = async (namespace, options) => (await store.search(namespace, options)).map(item => item.key);
await store.put(['memories', 'user-1'], 'walk:1', { text: 'stone' });
await store.put(['memories', 'user-1'], 'walk:1', { text: 'oak river', stars: 5 });
await store.put(['memories', 'user-2'], 'walk:2', { text: 'oak', stars: 3 });
await store.put(['drafts'], 'walk:3', { text: 'oak' });
deepEqual((await store.get(['memories', 'user-1'], 'walk:1')).value, { text: 'oak river', stars: 5 });
equal(await store.get(['memories', 'user-2'], 'walk:1'), null);
deepEqual(await keysOf(['memories']), ['walk:2', 'walk:1']);
deepEqual(await keysOf(['memories'], { filter: { stars: { $gt: 4 } } }), ['walk:1']);
deepEqual(await keysOf(['memories'], { query: 'oak', limit: 1 }), ['walk:2']);
deepEqual((await keysOf([], { query: 'oak', similarityThreshold: 0.99 })).sort(), ['walk:2', 'walk:3']);
await store.delete(['drafts'], 'walk:3');
deepEqual(await store.listNamespaces(), [['memories', 'user-1'], ['memories', 'user-2']]);
const { totalDocuments, vectorDocuments, indexInfo } = await store.getStatistics();
deepEqual([totalDocuments, vectorDocuments, Number(indexInfo.numDocs)], [2, 2, 2]);
await store.close();
