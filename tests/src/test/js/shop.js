// The mail queue of the shop in UndoPageTest: a BullMQ producer and a worker that live through a FLUSHALL.
//
//   node shop.js PORT
//
// The first job is active until the flush. After the flush, new jobs reuse half of the old ids. Once the key `closed`
// exists, the queue is worked off. The exit code is 1 unless every job ran exactly once.
'use strict';
const assert = require('node:assert');
const { setTimeout: sleep } = require('node:timers/promises');
const { Queue, Worker } = require('bullmq');
const { Redis } = require('ioredis');

const OLD_JOBS = 60;
const MAX_JOBS = 200;
const HOUR = 3_600_000;
const KINDS = [{}, { delay: HOUR }, { priority: 3 }, { removeOnComplete: true }, {}];

async function until(condition) {
  while (!(await condition())) {
    await sleep(10);
  }
}

async function main(port) {
  // No reconnecting: a server that stops must end the run.
  const connection = { host: '127.0.0.1', port, retryStrategy: () => null };
  const redis = new Redis(connection).on('end', () => process.exit(1));
  const queue = new Queue('mail', { connection });
  const added = [];
  const delayed = [];
  const ran = [];
  const add = (name, options) => {
    const text = `${name} ${added.length}`;
    added.push(text);
    if (options.delay) {
      delayed.push(text);
    }
    return queue.add(name, { text }, options);
  };
  const flushed = until(async () => !(await redis.exists('unflushed')));

  // Four kinds of old jobs meet five kinds of new ones, so every pair shares an id.
  for (let i = 0; i < OLD_JOBS; i++) {
    await add('invoice', KINDS[i % 4]);
  }
  await add('invoice', { jobId: 'custom' });
  const work = async (job) => {
    await flushed;
    ran.push(job.data.text);
  };
  // The worker cannot complete the job that the flush took from it, and reports that as an error.
  new Worker('mail', work, { connection }).on('error', (error) => console.log(error.message));

  await flushed;
  while (!(await redis.exists('closed'))) {
    const lastId = Number(await redis.get(queue.toKey('id')));
    if (added.length < MAX_JOBS && (lastId < OLD_JOBS / 2 || lastId >= OLD_JOBS)) {
      await add('newsletter', KINDS[added.length % 5]);
    }
    await sleep(10);
  }

  const isIdle = async () => (await queue.getJobCountByTypes('wait', 'prioritized', 'active')) === 0;
  await until(isIdle);
  assert.deepEqual((await queue.getDelayed()).map((job) => job.data.text).sort(), delayed.sort());
  await queue.promoteJobs({ count: added.length });
  await until(isIdle);
  assert.deepEqual(ran.sort(), added.sort());
  console.log(`each of ${added.length} jobs ran once`);
}

main(Number(process.argv[2])).then(
  () => process.exit(0),
  (error) => {
    console.error(error.message);
    process.exit(1);
  },
);
