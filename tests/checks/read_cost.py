"""Measures the CPU time of reads without pipelines, beside the last release.

One client sends one command at a time, so each read pays for its own hand-overs between threads. All loads run on the raft
loop, except long-HKEYS, which is too large for it.
"""
from __future__ import annotations

import random
from collections.abc import Sequence
from typing import NamedTuple

from rig import Rig
from rig.costs import Costs, Waves
from rig.servers import Node, encode, force_checkpoint, send_all

KEYS, FEW, MANY, HUGE = 1000, 5, 200, 20_000
TURN = 250  # Requests to one node before the next has its turn.


class Load(NamedTuple):
    command: str
    reply_lines: int


LOADS = {
    "HGETALL": Load("HGETALL hash:{key}", 1 + 4 * FEW),
    "ZRANGE": Load("ZRANGE zset:{key} 0 -1", 1 + 2 * FEW),
    "LRANGE": Load("LRANGE list:{key} 0 -1", 1 + 2 * FEW),
    "SMEMBERS": Load("SMEMBERS set:{key}", 1 + 2 * FEW),
    "SINTERCARD": Load("SINTERCARD 2 {{huge}}a {{huge}}b LIMIT 10", 1),
    "GET": Load("GET string:{key}", 2),
    "long-HKEYS": Load("HKEYS long", 1 + 2 * MANY),
}


def fill(node: Node) -> None:
    names = [f"element{number}" for number in range(FEW)]
    scored = [word for pair in enumerate(names) for word in pair]
    values: dict[str, Sequence[object]] = {"HSET hash": scored, "ZADD zset": scored, "RPUSH list": names, "SADD set": names,
                                           "SET string": ["value"]}
    send_all(node, ([*f"{write}:{key}".split(), *words] for write, words in values.items() for key in range(KEYS)))
    node.call("HSET", "long", *(word for number in range(MANY) for word in (f"field{number}", number)))
    for key in "{huge}a", "{huge}b":
        node.call("SADD", key, *(f"member{number}" for number in range(HUGE)))


def requests(load: Load, count: int) -> list[bytes]:
    return [encode(load.command.format(key=random.randrange(KEYS)).split()) for _ in range(count)]


def micros(waves: Waves, load: Load, count: int) -> Sequence[float]:
    """Returns each node's CPU time for one request."""
    before = [node.cpu_micros_without_jit() for node in waves.nodes]
    for _ in range(count // TURN):
        turn = requests(load, TURN)
        for client, *_ in random.sample(waves.clients, len(waves.clients)):
            for request in turn:
                client.sendall(request)
                reply = b""
                while reply.count(b"\n") < load.reply_lines and not reply.startswith(b"-") and (part := client.recv(1 << 16)):
                    reply += part
                assert reply.count(b"\n") == load.reply_lines and not reply.startswith(b"-"), reply
    return [(node.cpu_micros_without_jit() - start) / count for node, start in zip(waves.nodes, before)]


def read_cost(rig: Rig) -> None:
    rig.option("--loads", list(LOADS), f"long-HKEYS has {MANY} fields, and the other collections have {FEW} elements", choices=LOADS)
    rig.option("--count", 4000, "requests of a load in each round, after three times as many that warm up")
    costs = Costs(rig)
    count = costs.options.count - costs.options.count % TURN
    if not count:
        rig.parser.error(f"a --count below {TURN} would judge nothing")
    for nodes in costs.rounds():
        for node in nodes:
            fill(node)
        force_checkpoint(*nodes)
        waves = Waves(nodes)
        for name in costs.options.loads:
            micros(waves, LOADS[name], 3 * count)
        for name in costs.options.loads:
            costs.add(name, micros(waves, LOADS[name], count))
    costs.report()
