// Sends requests through published limiters and locks, and prints how many each one admits.
// Each allows LIMIT, and refills too slowly to matter.
//
//   node limiters.mjs PORT-OR-SOCKET LIMIT IN-FLIGHT...
import { createRequire } from 'node:module';
import { SlidingWindowRateLimiter } from 'sliding-window-rate-limiter';

const require = createRequire(import.meta.url);
const { Redis } = require('ioredis');
const { RateLimiterRedis } = require('rate-limiter-flexible');
const bucket = require('redis-bucket');
const gcra = require('redis-gcra');
const { Semaphore } = require('redis-semaphore');
const Redlock = require('redlock');

const DAY_MILLIS = 86_400_000;
const [address, ...numbers] = process.argv.slice(2);
const [limit, ...flights] = numbers.map(Number);
const redis = new Redis({
  ...(address.startsWith('/') ? { path: address } : { host: '127.0.0.1', port: Number(address) }),
  retryStrategy: () => null,
});

const window = SlidingWindowRateLimiter.createLimiter({
  interval: DAY_MILLIS,
  redis: /** @type {any} */ (redis), // Its types are those of an older ioredis.
});
const leaky = bucket.create({ client: redis, rate: { burst: limit, flow: 1 / 86_400 } });
const cells = gcra({ redis, burst: limit, rate: 1, period: DAY_MILLIS });
const flexible = new RateLimiterRedis({ storeClient: redis, points: limit, duration: 86_400 });
const redlock = new Redlock([redis], { retryCount: 0 });
redlock.on('clientError', (/** @type {Error} */ error) => {
  throw error;
});

/** @type {Record<string, (key: string, progress: number) => Promise<boolean>>} */
const libraries = {
  'sliding-window-rate-limiter': async (key) => 'token' in (await window.reserve(key, limit)),
  'redis-bucket': async (key) => (await leaky(key)).allow,
  'redis-gcra': async (key) => !(await cells.limit({ key })).limited,
  'rate-limiter-flexible': (key) =>
    flexible.consume(key).then(
      () => true,
      (/** @type {unknown} */ refusal) => (refusal instanceof Error ? Promise.reject(refusal) : false),
    ),
  'redis-semaphore': (key) =>
    new Semaphore(redis, key, limit, {
      lockTimeout: DAY_MILLIS,
      refreshInterval: 0,
      acquireAttemptsLimit: 1,
      retryInterval: 0,
    }).tryAcquire(),
  // LIMIT locks, for each of which several consecutive requests compete.
  redlock: (key, progress) =>
    redlock.lock(`${key}:${Math.floor(progress * limit)}`, DAY_MILLIS).then(
      () => true,
      (/** @type {Error} */ error) => (error.name === 'LockError' ? false : Promise.reject(error)),
    ),
};

for (const [name, admits] of Object.entries(libraries)) {
  for (const inFlight of flights) {
    const key = `${name}:${inFlight}`;
    const requests = Math.max(2 * limit, inFlight);
    let sent = 0;
    let admitted = 0;
    const worker = async () => {
      while (sent < requests) {
        if (await admits(key, sent++ / requests)) {
          admitted++;
        }
      }
    };
    await Promise.all(Array.from({ length: inFlight }, worker));
    console.log(`${name} inFlight=${inFlight} admitted=${admitted}`);
  }
}
redis.disconnect();
