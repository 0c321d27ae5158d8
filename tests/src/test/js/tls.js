// Logs in with node-redis over TLS on 127.0.0.1, and prints the user and a counter.
//
//   node tls.js PORT CA-FILE CERT-FILE KEY-FILE USER PASSWORD
'use strict';
const { readFileSync } = require('node:fs');
const { createClient } = require('redis');

const [port, ca, cert, key, username, password] = process.argv.slice(2);

async function main() {
  const client = createClient({
    username,
    password,
    socket: {
      host: '127.0.0.1',
      port: Number(port),
      tls: true,
      ca: readFileSync(ca),
      cert: readFileSync(cert),
      key: readFileSync(key),
      connectTimeout: 120_000,
      reconnectStrategy: false,
    },
  });
  await client.connect();
  console.log(await client.aclWhoAmI(), await client.incr(`${username}:count`));
  await client.close();
}

main().catch((error) => {
  console.error(error.message);
  process.exit(1);
});
