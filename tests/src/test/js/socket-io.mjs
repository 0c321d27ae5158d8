// Two Socket.IO servers with a client each. One broadcasts every 10 ms, and a step ends when the other's client hears it.
import { equal } from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { setTimeout } from 'node:timers/promises';
import { createAdapter, createShardedAdapter } from '@socket.io/redis-adapter';
import { createAdapter as createStreamsAdapter } from '@socket.io/redis-streams-adapter';
import { Cluster, Redis } from 'ioredis';
import { Server } from 'socket.io';
import { io } from 'socket.io-client';
import { address, isCluster, repeat, runOneOf, target } from './steps.mjs';

const NAMESPACE = `/${process.argv[2]}`; // The adapters would otherwise hear each other.
const SERVERS = 2;
const BROADCAST_MILLIS = 10;

const connect = options => (isCluster ? new Cluster([address], options) : new Redis(target));

async function start(adapter) {
  const http = createServer();
  const server = new Server(http, { adapter }).of(NAMESPACE);
  await once(http.listen(0, address.host), 'listening');
  const client = io(`http://${address.host}:${/** @type {import('node:net').AddressInfo} */ (http.address()).port}${NAMESPACE}`);
  await once(server, 'connection');
  return { server, client };
}

async function broadcast(newAdapter) {
  const { server } = await start(newAdapter());
  const { client } = await start(newAdapter());
  const { adapter } = server;
  async function findAllSockets() {
    while (await adapter.serverCount() < SERVERS) { // The adapters do not await their subscriptions.
      await setTimeout(BROADCAST_MILLIS);
    }
    equal(await adapter.serverCount(), SERVERS);
    equal((await server.fetchSockets()).length, SERVERS);
  }

  await findAllSockets();
  setInterval(() => {
    adapter.serverCount(); // As for a broadcast with acknowledgements. It shares a pipeline with the message.
    server.emit('news');
  }, BROADCAST_MILLIS);
  await repeat(() => new Promise(resolve => client.once('news', resolve)));
  await findAllSockets();
}

await runOneOf({
  'socket.io': () => broadcast(() => createAdapter(connect(), connect())),
  'socket.io-sharded': () => broadcast(() => createShardedAdapter(connect(), connect({ shardedSubscribers: true }))),
  'socket.io-streams': () => broadcast(() => createStreamsAdapter(connect())),
});
