// Reads a key with ioredis from the node that a Sentinel on 127.0.0.1 names.
//
//   node sentinel.js master|slave PORT KEY
'use strict';
const { Redis } = require('ioredis');

const [role, port, key] = process.argv.slice(2);
const redis = new Redis({
  sentinels: [{ host: '127.0.0.1', port: Number(port) }],
  name: 'mymaster',
  role: role === 'slave' ? 'slave' : 'master',
  retryStrategy: () => null, // A node with the wrong role must end the run.
});
redis.get(key).then(
  (value) => {
    console.log(`${key}=${value}`);
    redis.disconnect();
  },
  (error) => {
    console.error(error.message);
    process.exit(1);
  });
