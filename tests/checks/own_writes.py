"""Writes a key and reads it through redis-py's cache, until the input is closed. For frameworks.py."""

import os
import select
import sys

import redis
from redis.backoff import NoBackoff
from redis.cache import CacheConfig
from redis.retry import Retry

client = redis.Redis(sys.argv[1], int(sys.argv[2]), protocol=3, cache_config=CacheConfig(),
                     retry=Retry(NoBackoff(), 0), socket_timeout=None)
key = f"own:{os.getpid()}"
number = 0
with open(os.environ["DONE"], "a", buffering=1) as done:
    while not select.select([sys.stdin], [], [], 0)[0]:
        number += 1
        client.set(key, number)
        found = client.get(key)
        if found != str(number).encode():
            sys.exit(f"wrote {number} and read {found}")
        done.write(f"{number}\n")
