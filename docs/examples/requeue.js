// requeue.js PORT|URL QUEUE REVISION [PREFIX]
// Enqueues the jobs again that a BullMQ queue held at a revision. See ../history/undo-recipes.md.
// A URL may have a login and a database, as in redis://user:password@host:6379/0.
const { Job, Queue } = require('bullmq');
const { Redis } = require('ioredis');

async function requeue(server, name, revision, prefix = 'bull') {
  const redis = new Redis(/^\d+$/.test(server) ? `redis://127.0.0.1:${server}` : server);
  const queue = new Queue(name, { connection: redis, prefix });
  /** @returns {Promise<any>} */
  const old = (command, key, ...rest) =>
    redis.call('AT', `@${revision}`, command, queue.toKey(key), ...rest);

  // From now on, new jobs get ids that no old job had.
  await redis.incrby(queue.toKey('id'), (await old('GET', 'id')) ?? 0);

  for (const id of await old('LRANGE', 'active', 0, -1)) {
    console.log(`job ${id} was active: check that its worker finished it`);
  }
  const ids = [
    (await old('LRANGE', 'wait', 0, -1)).reverse(),
    (await old('LRANGE', 'paused', 0, -1)).reverse(),
    await old('ZRANGE', 'prioritized', 0, -1),
    await old('ZRANGE', 'delayed', 0, -1),
  ].flat();
  const done = `requeued:${name}:${revision}`; // Lets you run the script again.
  for (const id of ids) {
    const [job, data, opts, parent, scheduler] = await old('HMGET', id, 'name', 'data', 'opts', 'parentKey', 'rjk');
    if (!job || parent || scheduler) {
      console.log(`job ${id} is left out: it was removed, or belongs to a flow or scheduler`);
    } else if (!(await redis.sismember(done, id))) {
      const dueMillis = Math.floor((await old('ZSCORE', 'delayed', id)) / 4096);
      const delay = Math.max(0, dueMillis - Date.now());
      const jobId = /^\d+$/.test(id) ? `${id}-${revision}` : id;
      await queue.add(job, JSON.parse(data), { ...Job.optsFromJSON(opts), jobId, delay, timestamp: Date.now() });
      await redis.sadd(done, id);
      console.log(`job ${id} is now ${jobId}`);
    }
  }
  await queue.close();
  await redis.quit();
}

requeue(...process.argv.slice(2));
