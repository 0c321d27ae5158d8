// BullMQ and Valkey GLIDE for tests/check frameworks.
import { deepEqual, equal } from 'node:assert/strict';
import { once } from 'node:events';
import { address, isCluster, repeat, runOneOf, target } from './steps.mjs';

async function bullmq() {
  const { Queue, Worker } = await import('bullmq');
  const { Cluster } = await import('ioredis');
  const { username, password } = new URL(process.env.REDIS_URL);
  const connection = isCluster ? new Cluster([address]) : { ...target, username, password };
  const queue = new Queue('{steps}', { connection });
  const worker = new Worker(queue.name, async job => job.data, { connection });
  await repeat(async text => {
    const [[, result]] = await Promise.all([once(worker, 'completed'), queue.add('job', text)]);
    equal(result, text);
  });
  await worker.close();
}

async function glide(options) {
  const { GlideClient, GlideClusterClient, Script } = await import('@valkey/valkey-glide');
  const name = process.argv[2];
  const client = await (isCluster ? GlideClusterClient : GlideClient).createClient({ addresses: [address], ...options });
  const increment = new Script("return redis.call('INCR', KEYS[1])");
  await client.subscribe(new Set([name]), 0);
  deepEqual(await client.pubsubNumSub([name]), [{ channel: name, numSub: 1 }]);
  deepEqual(await client.pubsubChannels({ pattern: name }), [name]);
  let count = await client.incr(name);
  await repeat(async text => {
    const [counted] = await Promise.all([client.invokeScript(increment, { keys: [name] }), client.publish(text, name)]);
    equal(counted, ++count);
    equal(await client.get(name), String(count));
  });
}

await runOneOf({ bullmq, glide, 'glide-patient': () => glide({ requestTimeout: 5000 }) });
