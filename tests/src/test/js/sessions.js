// An Express application with express-session and connect-redis, and its users, for DataBrowserUndo.
//
//   node sessions.js PORT RELEASE COOKIE_FILE PATH FIRST END
//
// Serves the release (shop-v1 or shop-v2) on loopback. Each user from FIRST to before END requests the path. Prints
// how often each answer came. The users keep their cookies in the file. shop-v2 has a bug: it overwrites the cart.
'use strict';
const { once } = require('node:events');
const fs = require('node:fs');
const { RedisStore } = require('connect-redis');
const express = require('express');
const session = require('express-session');
const { createClient } = require('redis');

const [port, release, cookieFile, path, first, end] = process.argv.slice(2);
const USERS_AT_ONCE = 50;

function application(client) {
  const app = express();
  // Without an end in the cookie, the store's TTL is the only clock: each request slides it.
  app.use(session({ store: new RedisStore({ client, ttl: 1800 }), secret: 'test', resave: false, saveUninitialized: false }));
  app.get('/login/:user', (request, response) => {
    Object.assign(request.session, { cart: [`tea for ${request.params.user}`] });
    response.send('welcome');
  });
  app.get('/cart/:user', (request, response) => {
    const { cart } = request.session;
    if (cart && release === 'shop-v2') {
      request.session.cart = 'undefined';
    }
    response.send(!cart ? 'logged out' : cart[0] === `tea for ${request.params.user}` ? 'right cart' : 'broken cart');
  });
  app.get('/logout/:user', (request, response) => request.session.destroy(() => response.send('bye')));
  return app;
}

async function main() {
  const client = await createClient({ url: `redis://127.0.0.1:${port}`, name: release }).connect();
  const server = application(client).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const cookies = fs.existsSync(cookieFile) ? JSON.parse(fs.readFileSync(cookieFile, 'utf8')) : {};
  const answers = new Map();
  let next = Number(first);
  await Promise.all(Array.from({ length: USERS_AT_ONCE }, async () => {
    for (let user = next++; user < Number(end); user = next++) {
      const response = await fetch(`http://127.0.0.1:${server.address().port}${path}/${user}`, { headers: { cookie: cookies[user] ?? '' } });
      cookies[user] = response.headers.get('set-cookie')?.split(';')[0] ?? cookies[user];
      const answer = await response.text();
      answers.set(answer, (answers.get(answer) ?? 0) + 1);
    }
  }));
  fs.writeFileSync(cookieFile, JSON.stringify(cookies));
  console.log([...answers].sort().map(([answer, count]) => `${count} ${answer}`).join(', '));
  server.closeAllConnections();
  server.close();
  await client.close();
}

main();
