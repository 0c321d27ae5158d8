// Runs BullMQ against a port of 127.0.0.1. `npm ci` in this directory installs it.
//
//   node bullmq.js work PORT COUNT     adds jobs, and a worker completes them
//   node bullmq.js drain PORT COUNT    adds jobs, and drain() removes them
//   node bullmq.js idle PORT COUNT     workers wait on empty queues until they are killed
//   node bullmq.js flow PORT COUNT     20 producers add jobs while a worker runs 50 at once
//   node bullmq.js host PORT COUNT     adds a job for each line of its input, and works on the queue of all hosts,
//                                      which keeps COUNT completed jobs
//   node bullmq.js slow PORT COUNT     adds a job for each line of its input, while a worker takes COUNT ms for each.
//                                      Prints each added and each run job. After the input, it runs all that wait
//   node bullmq.js children PORT COUNT adds parents with a child, while another client sends distinct
//                                      scripts: at least COUNT, and half of them after the input has ended
//
// Prints the queue's own counts. The exit code is 1 after any error or wrong count.
'use strict';
const assert = require('node:assert');
const crypto = require('node:crypto');
const readline = require('node:readline');
const { setTimeout } = require('node:timers/promises');
const { FlowProducer, Queue, Worker } = require('bullmq');
const { Redis } = require('ioredis');

const JOBS_PER_BULK = 1000;
const SCRIPTS_PER_FLOW = 25;

async function add(queue, count) {
  await queue.add('job', { number: 0 });
  for (let first = 1; first < count; first += JOBS_PER_BULK) {
    const length = Math.min(JOBS_PER_BULK, count - first);
    await queue.addBulk(
      Array.from({ length }, (_, i) => ({ name: 'job', data: { number: first + i } })));
  }
  const waiting = await queue.getWaitingCount();
  console.log(`added waiting=${waiting}`);
  assert.equal(waiting, count);
}

async function work(queue, count, connection) {
  const open = new Set(Array(count).keys());
  const worker = new Worker(queue.name, async (job) => job.data.number, { connection });
  await new Promise((resolve, reject) => {
    worker.on('completed', (job, number) => open.delete(number) && open.size === 0 && resolve());
    worker.on('failed', (job, error) => reject(error));
    worker.on('error', reject);
  });
  await worker.close();
  const completed = await queue.getCompletedCount();
  console.log(`worked completed=${completed}`);
  assert.equal(completed, count);
}

function idle(queue, count, connection) {
  return new Promise((resolve, reject) => {
    for (let i = 0; i < count; i++) {
      new Worker(`${queue.name}-${i}`, async () => {}, { connection }).on('error', reject);
    }
  });
}

async function drain(queue) {
  const begin = Date.now();
  await queue.drain();
  const millis = Date.now() - begin;
  const waiting = await queue.getWaitingCount();
  console.log(`drained waiting=${waiting} ms=${millis}`);
  assert.equal(waiting, 0);
}

async function flow(queue, count, connection) {
  const begin = Date.now();
  let added = 0;
  let completed = 0;
  const produce = async () => {
    while (added++ < count) {
      await queue.add('job', { text: crypto.randomBytes(150).toString('hex') }, { removeOnComplete: 1000 });
    }
  };
  const worker = new Worker(queue.name, async () => 'done', { connection, concurrency: 50 });
  const done = new Promise((resolve, reject) => {
    worker.on('completed', () => ++completed === count && resolve());
    worker.on('failed', (job, error) => reject(error));
    worker.on('error', reject);
  });
  await Promise.all([done, ...Array.from({ length: 20 }, produce)]);
  console.log(`flowed completed=${completed} ms=${Date.now() - begin}`);
  await worker.close();
}

async function host(queue, count, connection) {
  const worker = new Worker(queue.name, async () => console.log('done'), { connection, concurrency: 5 });
  for await (const text of readline.createInterface({ input: process.stdin })) {
    await queue.add('job', { text }, { removeOnComplete: count });
  }
  await worker.close();
}

async function slow(queue, count, connection) {
  let millis = count;
  const run = async (job) => {
    console.log(`ran ${job.data.text} ${job.id}`);
    await setTimeout(millis);
  };
  const worker = new Worker(queue.name, run, { connection, drainDelay: 1 });
  worker.on('error', (error) => console.log(`worker: ${error.message}`)); // A flush takes its job away.
  for await (const text of readline.createInterface({ input: process.stdin })) {
    console.log(`added ${text} ${(await queue.add('job', { text })).id}`);
  }
  millis = 0;
  while ((await queue.getWaitingCount()) > 0) {
    await setTimeout(count);
  }
  await worker.close();
}

async function children(queue, count, connection) {
  const other = new Redis(connection);
  const producer = new FlowProducer({ connection });
  let scripts = 0;
  let wanted = Infinity;
  process.stdin.resume().on('end', () => { wanted = Math.max(count, scripts + count / 2); });
  const sendScript = () => other.eval(`return redis.call('SET', 'scripts', ${++scripts})`, 0);
  const run = async (job) => (job.name === 'child' ? job.data.number : Object.values(await job.getChildrenValues()));
  const worker = new Worker(queue.name, run, { connection });
  for (let number = 1; scripts < wanted; number++) {
    const job = { queueName: queue.name, data: { number } };
    const completed = new Promise((resolve, reject) => {
      worker.removeAllListeners().on('error', reject).on('failed', (failed, error) => reject(error));
      worker.on('completed', (done, result) => done.name === 'parent' && resolve(result));
    });
    const [added] = await Promise.all([
      producer.add({ ...job, name: 'parent', children: [{ ...job, name: 'child' }] }),
      ...Array.from({ length: SCRIPTS_PER_FLOW }, sendScript),
    ]);
    assert(await queue.getJob(added.children[0].job.id), `flow ${number} has no child`);
    assert.deepEqual(await completed, [number]);
    await other.set('flows', number);
  }
  await Promise.all([worker.close(), producer.close(), other.quit()]);
}

async function main(mode, port, count) {
  const action = { work, drain, idle, flow, host, slow, children }[mode];
  assert(action && port > 0 && count > 0, 'usage: node bullmq.js work|drain|idle|flow|host|slow|children PORT COUNT');
  // No reconnecting: a server that dies must end the run.
  const connection = { host: '127.0.0.1', port, retryStrategy: () => null };
  const queue = new Queue(action === host || action === slow ? 'mail' : `${mode}-${process.pid}`, { connection });
  if (action === work || action === drain) {
    await add(queue, count);
  }
  await action(queue, count, connection);
  await queue.close();
}

main(process.argv[2], Number(process.argv[3]), Number(process.argv[4])).catch((error) => {
  console.error(error.message);
  process.exit(1);
});
