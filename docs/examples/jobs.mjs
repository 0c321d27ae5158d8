// A job queue on a stream. Each job is enqueued once and booked once, even if a worker or a node dies.
import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { Redis } from 'ioredis';

/** @typedef {[id: string, fields: ['amount', string]]} Job */

/** After this time, another worker may take an unfinished job. */
const LEASE_MS = 1000;

/** Books a job and removes it, in one write. If two workers have the job, only the first books it. */
const FINISH = `
  if redis.call('XACK', KEYS[1], 'workers', ARGV[1]) == 0 then return 0 end
  redis.call('XDEL', KEYS[1], ARGV[1])
  redis.call('INCRBY', KEYS[2], ARGV[2])
  return 1`;

const redis = new Redis({
  sentinels: [7401, 7402, 7403].map((port) => ({ host: '127.0.0.1', port })),
  name: 'mymaster',
  protocol: 2,
  connectionName: 'invoicing',
  sentinelCommandTimeout: 5000,
  socketTimeout: 5000, // Leaves a node that hangs.
  commandTimeout: 60_000,
  maxRetriesPerRequest: null,
});
redis.on('error', (error) => console.error(`reconnecting: ${error.message}`));

/**
 * Sends a command that is safe to repeat. ioredis itself repeats it after a lost connection.
 * @param {string} name
 * @param {...(string | number)} args
 * @returns {Promise<unknown>}
 */
async function call(name, ...args) {
  const deadline = Date.now() + 60_000;
  for (;;) {
    try {
      return await redis.call(name, ...args);
    } catch (error) {
      if (!/CLUSTERDOWN|UNCERTAIN|LOADING/.test(String(error)) || Date.now() > deadline) throw error;
      await sleep(100);
    }
  }
}

/**
 * Makes a write safe to repeat: all attempts have the same token.
 * @param {...(string | number)} command
 */
function once(...command) {
  return call('ONCE', `${Date.now()}-${randomUUID()}`, ...command);
}

/**
 * Takes a new job, or else one whose lease has ended. That includes a job whose reply was lost.
 * @param {string} worker
 * @returns {Promise<Job | undefined>}
 */
async function take(worker) {
  const fresh = /** @type {[string, Job[]][] | null} */ (
    await call('XREADGROUP', 'GROUP', 'workers', worker, 'COUNT', 1, 'BLOCK', 200, 'STREAMS', 'jobs', '>'));
  if (fresh) return fresh[0][1][0];
  const [, abandoned] = /** @type {[string, Job[]]} */ (
    await call('XAUTOCLAIM', 'jobs', 'workers', worker, LEASE_MS, 0, 'COUNT', 1));
  return abandoned[0];
}

try {
  await once('XGROUP', 'CREATE', 'jobs', 'workers', 0, 'MKSTREAM').catch((error) => {
    if (!String(error).includes('BUSYGROUP')) throw error; // An earlier run has created it.
  });
  for (const amount of [100, 200, 400]) await once('XADD', 'jobs', '*', 'amount', amount);

  console.log(`worker-1 takes the invoice of ${(await take('worker-1'))?.[1][1]}, and never finishes it`);

  while (await call('XLEN', 'jobs')) {
    const job = await take('worker-2');
    if (!job) continue;
    const [id, [, amount]] = job;
    if (await once('EVAL', FINISH, 2, 'jobs', 'revenue', id, amount)) console.log(`worker-2 books ${amount}`);
  }

  const versions = /** @type {unknown[][]} */ (await call('HISTORY', 'revenue', 'COUNT', 3, 'WITHAUTHOR'));
  for (const [revision, , , , value, ...rest] of versions) {
    console.log(`@${revision} revenue ${value}, by ${rest.at(-1)}`);
  }
} finally {
  redis.disconnect();
}
