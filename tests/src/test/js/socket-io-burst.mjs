// One Socket.IO server broadcasts a burst, and a hundred others have a client each.
// It takes the sender's port and the others' port, and prints the fewest and the most messages that a client has heard.
import { once } from 'node:events';
import { createServer } from 'node:http';
import { setTimeout } from 'node:timers/promises';
import { createAdapter } from '@socket.io/redis-adapter';
import { Redis } from 'ioredis';
import { Server } from 'socket.io';
import { io } from 'socket.io-client';

const HOST = '127.0.0.1';
const SERVERS = 100;
const MESSAGES = 500;
const PAUSE_MILLIS = 50;
const MAX_QUIET_PAUSES = 100;

const [senderPort, receiverPort] = process.argv.slice(2).map(Number);

/** Returns once the adapter has subscribed. */
async function start(http, port) {
  const subscriber = new Redis(port, HOST);
  const server = new Server(http, { adapter: createAdapter(new Redis(port, HOST), subscriber) });
  await subscriber.ping();
  return server;
}

async function listen() {
  const http = createServer();
  const server = await start(http, receiverPort);
  await once(http.listen(0, HOST), 'listening');
  const { port } = /** @type {import('node:net').AddressInfo} */ (http.address());
  const heard = { count: 0 };
  io(`http://${HOST}:${port}`, { transports: ['websocket'] }).on('news', () => heard.count++);
  await once(server.of('/'), 'connection');
  return heard;
}

const clients = await Promise.all(Array.from({ length: SERVERS }, listen));
const sender = await start(createServer(), senderPort);
for (let number = 0; number < MESSAGES; number++) {
  sender.emit('news', 'x'.repeat(1000));
}
const total = () => clients.reduce((sum, client) => sum + client.count, 0);
for (let quiet = 0; quiet < MAX_QUIET_PAUSES && total() < SERVERS * MESSAGES; quiet++) {
  const before = total();
  await setTimeout(PAUSE_MILLIS);
  quiet = total() > before ? 0 : quiet;
}
const counts = clients.map(client => client.count);
console.log(`${Math.min(...counts)} ${Math.max(...counts)}`);
process.exit();
