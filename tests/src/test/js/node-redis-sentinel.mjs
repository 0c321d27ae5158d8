// Sets the key "ready" with node-redis, and ends once it gets a message or finds the key "go".
//
//   node node-redis-sentinel.mjs subscriber|commands SENTINEL_PORT...
import { setTimeout as sleep } from 'node:timers/promises';
import { createSentinel } from 'redis';

const [mode, ...ports] = process.argv.slice(2);
const client = createSentinel({
  name: 'mymaster',
  sentinelRootNodes: ports.map((port) => ({ host: '127.0.0.1', port: Number(port) })),
});
client.on('error', (error) => console.error(String(error)));

function finish() {
  console.log('resumed');
  process.exit(0);
}

await client.connect();
if (mode === 'subscriber') {
  await client.subscribe('go', finish);
}
await client.set('ready', '1');
while (mode === 'commands') {
  if (await client.get('go').catch(() => null)) {
    finish();
  }
  await sleep(20);
}
