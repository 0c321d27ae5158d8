// The programs of tests/check frameworks and planned take a library's name, a port, and perhaps the word "cluster".
// They handle no errors, so the first one ends them.
import { setTimeout } from 'node:timers/promises';

const PAUSE_MILLIS = 10;

export const address = { host: '127.0.0.1', port: Number(process.argv[3]) };
export const isCluster = process.argv[4] === 'cluster';

const sentinels = (process.env.SENTINEL_PORTS ?? '').split(' ').filter(Boolean).map(port => ({ host: address.host, port: Number(port) }));

/** The options with which ioredis finds its server. */
export const target = sentinels.length > 0 ? { sentinels, name: 'mymaster' } : address;

/** Runs the named library's function. */
export async function runOneOf(libraries) {
  await libraries[process.argv[2]]();
  process.exit();
}

/** Repeats a step until the input closes. Each gets a text that no other step or start has. */
export async function repeat(step, pauseMillis = PAUSE_MILLIS) {
  process.stdin.resume();
  for (let number = 1; !process.stdin.readableEnded; number++) {
    await step(`p${process.pid}n${number}`);
    console.log('step');
    await setTimeout(pauseMillis);
  }
}
