"""Loads of the case one-node beyond the plain commands: large values, many arguments, large scripts and diagnostics."""
from __future__ import annotations

import hashlib
import random
from collections.abc import Callable, Iterable, Iterator, Sequence
from typing import NamedTuple


Commands = Iterable[Sequence[object]]


class Numbered(NamedTuple):
    """Requests that redis-benchmark cannot make. They come from 50 clients."""
    commands: Callable[[int], Commands]  # Of the request with this number.
    reply_lines: int
    wrong_reply: bytes = b"\n-"


class Load(NamedTuple):
    requests: int  # In a round.
    clients: int
    pipeline: int
    command: Sequence[object] | Numbered
    changes_data: bool = False  # Then its checkpoints count too.
    idle_clients: int = 0
    fill: Callable[[int], Commands] = lambda requests: ()  # Writes what so many requests need.


def _function(number: int) -> str:
    lines = "".join(f"  if args[{line}] == 'state-{number}' then redis.call('HSET', keys[1], 'f', clean(args[{line}])) end\n"
                    for line in range(1, 16))
    return f"function(keys, args)\n{lines}end"


def _scored(prefix: str, count: int) -> list[object]:
    draw = random.Random(count)
    return [word for number in range(count) for word in (f"{draw.random():.16f}", f"{prefix}{number:06}")]


def _in_batches(count: int, call: str) -> Commands:
    """Makes a call for each i from 1 to the count."""
    script = f"for i = ARGV[1] + 1, ARGV[1] + 1000 do redis.call({call}) end"
    return (("EVAL", script, 0, done) for done in range(0, count, 1000))


def _pending(count: int) -> Commands:
    yield "XGROUP", "CREATE", "jobs", "workers", 0, "MKSTREAM"
    for batch in _in_batches(count, "'XADD', 'jobs', i, 'job', i"):
        yield batch
        yield "EVAL", "redis.call('XREADGROUP', 'GROUP', 'workers', 'worker', 'STREAMS', 'jobs', '>')", 0


def _scattered(number: int) -> int:
    return 1 + number * 7919 % 100_000


def _transaction(number: int) -> Commands:
    field = f"account:{_scattered(number)}", "lock"
    return ["MULTI"], ["HSETNX", *field, "v" * 10], ["HEXISTS", *field], ["HGET", *field], ["HDEL", *field], ["EXEC"]


def _set_and_get(number: int) -> Commands:
    return ["SET", f"pair:{_scattered(number)}", "v" * 100], ["GET", "pair:1"]


def _partly_unchanged(prefix: str, count: int) -> Load:
    """Conditional writes of 100,000 keys, of which so many exist. The others change nothing."""
    return Load(30_000, 50, 1, ["SET", f"{prefix}:__rand_int__", "v" * 100, "XX"], True,
                fill=lambda _: _in_batches(count, f"'SET', string.format('{prefix}:%012d', i - 1), 'v'"))


def _push_and_pop(number: int) -> Commands:
    return ["LPUSH", "backlog", hashlib.sha512(b"%d" % number).hexdigest()[:100]], ["RPOP", "backlog"]


def _new_hash(fields: int, value_bytes: int) -> list[object]:
    return ["HSET", "new:__rand_int__:__rand_int__", *(word for field in range(fields) for word in (f"f{field}", "v" * value_bytes))]


_CLEAN = "local function clean(text) return string.lower(text) end\n"
# About 130 KB and 60 KB, like the libraries and scripts of job queues.
LIBRARY = (f"#!lua name=large\n{_CLEAN}local settings = {{limit = 1}}\n"
           + "".join(f"redis.register_function('f{number}', {_function(number)})\n" for number in range(98))
           + "redis.register_function('one', function() return 1 end)\n"
           + "redis.register_function('count', function() settings.calls = 1 return settings.limit end)\n")
SCRIPT = f"{_CLEAN}local api = {{}}\n" + "".join(f"api.f{number} = {_function(number)}\n" for number in range(46)) + "return 1"

LOADS = {
    "INFO": Load(8_000, 10, 1, ["INFO"]),
    "INFO-5000-idle": Load(1_000, 10, 1, ["INFO"], idle_clients=5_000),
    "INFO-ALL": Load(1_500, 10, 1, ["INFO", "ALL"]),
    "FCALL": Load(16_000, 10, 16, ["FCALL", "one", 0]),
    "FCALL-state": Load(16_000, 10, 16, ["FCALL", "count", 0]),
    "EVALSHA": Load(40_000, 10, 16, ["EVALSHA", hashlib.sha1(SCRIPT.encode()).hexdigest(), 0]),
    "PFMERGE": Load(5_000, 50, 1, ["PFMERGE", "visitors", "day:0", "day:1", "day:2"]),
    "PFCOUNT": Load(6_000, 50, 1, ["PFCOUNT", "day:0", "day:1", "day:2"]),
    "PFADD": Load(50_000, 50, 10, ["PFADD", "day:3", "visitor:__rand_int__"], True),
    "BITOP": Load(200, 10, 1, ["BITOP", "AND", "bits", "bits:0", "bits:1"], True),
    "BITCOUNT": Load(1_500, 10, 1, ["BITCOUNT", "bits:0"]),
    "ZUNIONSTORE": Load(800, 50, 1, ["ZUNIONSTORE", "union", 2, "scores:a", "scores:b"], True),
    "ZUNION": Load(1_000, 50, 1, ["ZUNION", 2, "scores:a", "scores:b", "WITHSCORES"]),
    "ZADD-unchanged": Load(6_000, 50, 1, ["ZADD", "unchanged", *_scored("m", 100)]),
    "ZRANGE-backfilled": Load(2_000, 50, 1, ["ZRANGE", "backfilled", 2_000, 2_999]),
    "ZRANGE-scores": Load(3_000, 50, 1, ["ZRANGE", "scores:a", 0, -1, "WITHSCORES"]),
    # The list is that of a default redis-benchmark.
    "LRANGE-600": Load(15_000, 50, 1, ["LRANGE", "codes", 0, 599], fill=lambda _: _in_batches(1000, "'LPUSH', 'codes', 'xxx'")),
    "HGETALL-1000": Load(4_000, 50, 1, ["HGETALL", "stock"], fill=lambda _: _in_batches(1000, "'HSET', 'stock', 'item:' .. i, i")),
    "XRANGE-200": Load(5_000, 50, 1, ["XRANGE", "readings", "-", "+", "COUNT", 200],
                       fill=lambda _: _in_batches(1000, "'XADD', 'readings', i, 'sensor', i % 10, 'value', i")),
    "SRANDMEMBER": Load(3_000, 50, 1, ["SRANDMEMBER", "members", 100]),
    "SRANDMEMBER-few": Load(3_000, 50, 1, ["SRANDMEMBER", "few", -5]),
    "RPUSH-100": Load(10_000, 10, 50, ["RPUSH", "pushed", *(f"e{number}" for number in range(100))], True),
    "PUBLISH": Load(150_000, 50, 10, ["PUBLISH", "unheard", "m" * 100]),
    "GET-50KB": Load(10_000, 10, 1, ["GET", "value:50"]),
    "GET-500KB": Load(1_200, 10, 1, ["GET", "value:500"]),
    "GET-5MB": Load(100, 4, 1, ["GET", "value:5000"]),
    "PFADD-unchanged": Load(100_000, 50, 10, ["PFADD", "day:0", "0:1"]),
    "PFADD-4KB": Load(20_000, 50, 10, ["PFADD", "day:3", "e" * 4084 + "__rand_int__"], True),
    "SRANDMEMBER-one": Load(15_000, 50, 1, ["SRANDMEMBER", "few"]),
    "HRANDFIELD": Load(15_000, 50, 1, ["HRANDFIELD", "prices"], fill=lambda _: _in_batches(1000, "'HSET', 'prices', 'item:' .. i, i")),
    "XACK": Load(40_000, 50, 16, Numbered(lambda number: [("XACK", "jobs", "workers", number + 1)], 1, b":0"), True, fill=_pending),
    "APPEND": Load(50_000, 50, 10, Numbered(lambda number: [("APPEND", f"text:{_scattered(number)}", "a" * (1 + number % 100))], 1), True),
    "MULTI": Load(20_000, 50, 4, Numbered(_transaction, 11, b":0"), True,
                  fill=lambda _: _in_batches(100_000, "'HSET', 'account:' .. i, 'a', i, 'b', i, 'c', i")),
    "SET+GET": Load(80_000, 50, 16, Numbered(_set_and_get, 3), True),
    "SET+GET-unpipelined": Load(20_000, 50, 1, Numbered(_set_and_get, 3), True),
    "LPUSH+RPOP": Load(80_000, 50, 8, Numbered(_push_and_pop, 3, b"$-1"), True,
                       fill=lambda _: _in_batches(1000, "'LPUSH', 'backlog', string.rep('v', 100)")),
    "ZPOPMIN": Load(25_000, 50, 1, ["ZPOPMIN", "due"], True,
                    fill=lambda requests: _in_batches(requests + 100_000, "'ZADD', 'due', i, 'job:' .. i")),
    "HSET-10x100": Load(10_000, 50, 10, _new_hash(10, 100), True),
    "HSET-5x1000": Load(10_000, 50, 10, _new_hash(5, 1000), True),
    "SADD-new": Load(30_000, 50, 1, ["SADD", "fresh", "__rand_int__:__rand_int__"], True),
    "SET-XX-90%": _partly_unchanged("most", 90_000),
    "SET-XX-50%": _partly_unchanged("half", 50_000),
    "SADD-known": Load(50_000, 50, 1, ["SADD", "known", "member:__rand_int__"], True,
                       fill=lambda _: _in_batches(100_000, "'SADD', 'known', string.format('member:%012d', i - 1)")),
    "RPOP-empty": Load(4_000, 1, 1, ["RPOP", "empty"], True),
}
# Under 1 in 100 of these may be logged, because they change nothing.
UNLOGGED = "SADD-known", "RPOP-empty"
# These follow Redis' benchmark specification. Their target is four times Redis' CPU time.
BESIDE_REDIS = "SRANDMEMBER", "PFMERGE", "PFADD-4KB", "XACK", "APPEND", "MULTI", "ZPOPMIN", "HSET-5x1000"
MAX_TIMES_REDIS = 4


def preparation() -> Iterator[Sequence[object]]:
    """The commands that write what the loads read."""
    draw = random.Random(1)
    yield "FUNCTION", "LOAD", LIBRARY
    yield "SCRIPT", "LOAD", SCRIPT
    for day in range(4):
        yield "PFADD", f"day:{day}", *(f"{day}:{number}" for number in range(30_000))
    for number in range(2):
        yield "SET", f"bits:{number}", draw.randbytes(1_000_000)
    for kilobytes in 50, 500, 5000:
        yield "SET", f"value:{kilobytes}", draw.randbytes(1000 * kilobytes)
    for prefix in "ab":
        yield "ZADD", f"scores:{prefix}", *_scored(prefix, 300)
    yield "SET", "pair:1", "v" * 100
    yield "SADD", "members", *(f"member:{number}" for number in range(10_000))
    yield "SADD", "few", *(f"member:{number}" for number in range(1_000))
    # A leaf holds 24 of these members. The older ones fill their last leaf, and the others arrive from newest to oldest.
    for score in [*range(24 * 40), *range(4_000, 1_000, -1)]:
        yield "ZADD", "backfilled", score, f"event:{score:06}"


# The flags of redis-benchmark for a load that grows the heap, and then keeps much of it in use.
AGEING = {
    "SET of 20 KB": "-n 40000 -r 100000 -d 20000 -t set",
    "HSET": f"-n 300000 -r 1000000 -P 16 HSET user:__rand_int__ a 1 b 2 c 3 d 4 e {'v' * 100}",
    "SET": "-n 600000 -r 100000 -P 16 -t set",
    "LPUSH": "-n 60000 -t lpush",
    "LRANGE": "-n 60000 LRANGE mylist 0 99",
}
