"""Writes keys of each of Redis' types, and reads them with plain commands."""
from typing import Any


def write_keys(client: Any, prefix: str) -> None:
    client.set(f"{prefix}:bytes", bytes(range(256)))
    client.set(f"{prefix}:expiring", "x", ex=86_400)
    client.hset(f"{prefix}:hash", mapping={f"field{n}": n for n in range(600)})
    client.rpush(f"{prefix}:list", *range(1000))
    client.lpop(f"{prefix}:list")
    client.sadd(f"{prefix}:set", "a", "b", 3)
    client.zadd(f"{prefix}:scores", {"a": 1.5, "b": -2})
    client.xadd(f"{prefix}:stream", {"job": 1})
    client.xgroup_create(f"{prefix}:stream", "workers", 0)
    client.xreadgroup("workers", "one", {f"{prefix}:stream": ">"})
    client.pipeline().incr("counter").delete(f"{prefix}:set").sadd(f"{prefix}:set", "c").execute()


def value_of(client: Any, key: bytes) -> object:
    readers = {b"string": client.get, b"hash": client.hgetall, b"set": client.smembers,
               b"list": lambda key: client.lrange(key, 0, -1), b"zset": lambda key: client.zrange(key, 0, -1, withscores=True),
               b"stream": lambda key: (client.xrange(key), client.xpending(key, "workers"))}
    return readers[client.type(key)](key)
