// One LangGraph run, which goes on until the input closes. Each step searches for what the last one stored.
import { deepEqual, equal, fail } from 'node:assert/strict';
import { Annotation, END, START, StateGraph } from '@langchain/langgraph';
import { RedisSaver } from '@langchain/langgraph-checkpoint-redis';
import { RedisStore } from '@langchain/langgraph-checkpoint-redis/store';
import { listOf, url } from './common.js';

const MAX_STEPS = 50_000;

console.error = (...words) => fail(words.join(' ')); // The checkpointer only prints some errors.
process.stdin.resume();

const name = `run${process.pid}`;
const isCluster = process.argv[3] === 'cluster';
const checkpointer = await (isCluster ? RedisSaver.fromCluster([{ url }]) : RedisSaver.fromUrl(url));
const store = await (isCluster ? RedisStore.fromCluster([{ url }]) : RedisStore.fromConnString(url));
const graph = new StateGraph(Annotation.Root({ count: /** @type {typeof Annotation<number>} */ (Annotation)() }))
  .addNode('step', async ({ count }) => {
    deepEqual((await store.search([name])).map(item => item.value), count === 0 ? [] : [{ count }]);
    await store.put([name], 'progress', { count: count + 1 });
    console.log('step');
    return { count: count + 1 };
  })
  .addEdge(START, 'step')
  .addConditionalEdges('step', () => (process.stdin.readableEnded ? END : 'step'))
  .compile({ checkpointer });

const thread = { configurable: { thread_id: name } };
const { count } = await graph.invoke({ count: 0 }, { ...thread, recursionLimit: MAX_STEPS, durability: 'sync' });

equal((await graph.getState(thread)).values.count, count);
const checkpoints = await listOf(graph.getStateHistory(thread, { limit: count + 10, filter: { source: 'loop' } }));
deepEqual(checkpoints.map(each => each.values.count).sort((a, b) => a - b), [...Array(count + 1).keys()]);
await checkpointer.end();
await store.close();
