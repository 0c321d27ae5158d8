// node-redis and ioredis for sentinel_clients.py, which describes arguments and output.
import { setTimeout as sleep } from 'node:timers/promises';
import { Redis } from 'ioredis';
import { createSentinel } from 'redis';

const name = 'check';
const sentinels = () => process.argv.slice(2).map((port) => ({ host: '127.0.0.1', port: Number(port) }));

/**
 * @param {string} library
 * @param {(number: string) => Promise<unknown>} append
 */
async function write(library, append) {
  for (let number = 1; ; number++) {
    await append(String(number)).then(
      () => console.log(`${library} acknowledged ${number}`),
      (error) => console.log(`${library} failed ${number} ${error.message}`));
    await sleep(50);
  }
}

/** @param {unknown} error */
const note = (error) => console.log(`note: ${error}`);

process.stdin.on('end', () => process.exit(0)).resume();

const nodeRedis = createSentinel({ name, sentinelRootNodes: sentinels() }).on('error', note);
await nodeRedis.connect();
await nodeRedis.subscribe('news', (message) => console.log(`node-redis message ${message}`));

const [ioredis, subscriber] = [1, 2].map(() => new Redis({ name, sentinels: sentinels() }).on('error', note));
subscriber.on('message', (_channel, message) => console.log(`ioredis message ${message}`));
await subscriber.subscribe('news');

await Promise.all([
  write('node-redis', (number) => nodeRedis.rPush('node-redis', number)),
  write('ioredis', (number) => ioredis.rpush('ioredis', number)),
]);
