"""Measures the CPU time and the history of a write, beside the last release.

A write may cost 3 % more CPU time, and a single command no more history. No timer causes a checkpoint, because a merge of
history on only one node would outweigh the difference.
"""
from __future__ import annotations

import hashlib
import random
import statistics
import time
from collections import defaultdict
from collections.abc import Sequence
from typing import NamedTuple

from rig import Rig
from rig.costs import CLIENTS, Costs, Waves
from rig.servers import Node, encode, force_checkpoint, send_all

KEYS, VALUE_BYTES = 20_000, 100
MAX_RATIO = 1.03
NOISE_BYTES = 0.5  # Of a write's history. Its timestamp and its batch vary.
NO_TIMERS = "--checkpoint-idle-seconds", 0, "--replay-max-seconds", 0
SELL = "redis.call('HINCRBY', KEYS[1], 'stock', -1) return redis.call('HSET', KEYS[1], 'last_sold', ARGV[1])"


class Load(NamedTuple):
    commands: str
    reply_lines: int
    is_single: bool


LOADS = {
    "SET": Load("SET key:{key} {value}", 1, True),
    "GET": Load("GET key:{key}", 2, True),  # It shows what a write shares with every command.
    "HSET": Load("HSET product:{key} price {number}", 1, True),
    "MULTI": Load("MULTI; HINCRBY product:{key} stock -1; HSET product:{key} last_sold {number}; EXEC", 6, False),
    "script": Load(f"EVALSHA {hashlib.sha1(SELL.encode()).hexdigest()} 1 product:{{key}} {{number}}", 1, False),
}


def request(load: Load) -> bytes:
    text = load.commands.format(key=random.randrange(KEYS), number=random.randrange(10**9), value=random.randbytes(VALUE_BYTES // 2).hex())
    return b"".join(encode(command.split()) for command in text.split(";"))


def fill(node: Node) -> None:
    node.call("SCRIPT", "LOAD", SELL)
    send_all(node, (["SET", f"key:{key}", "v" * VALUE_BYTES] for key in range(KEYS)))
    send_all(node, (["HSET", f"product:{key}", "price", 1, "stock", 10**6, "last_sold", 0] for key in range(KEYS)))


def write(waves: Waves, load: Load, count: int, depth: int) -> list[tuple[float, int]]:
    """Returns each node's total CPU time and bytes of history afterwards, with the checkpoint."""
    for _ in range(count // (CLIENTS * depth)):
        waves.send([b"".join(request(load) for _ in range(depth)) for _ in range(CLIENTS)], depth * load.reply_lines)
    force_checkpoint(*waves.nodes)
    time.sleep(2)  # A node samples its size once a second.
    return [(node.cpu_micros_without_jit(), node.info("history_bytes")) for node in waves.nodes]


def medians(rounds: Sequence[Sequence[float]]) -> tuple[float, float]:
    """Those of this build, and of both nodes of the other."""
    return statistics.median(each[0] for each in rounds), statistics.median(figure for each in rounds for figure in each[1:])


def write_cost(rig: Rig) -> None:
    rig.option("--loads", list(LOADS), "MULTI and script run two commands on one key", choices=LOADS)
    rig.option("--pipeline", 16, "requests in flight for each client")
    rig.option("--count", 200_000, "requests of a load in each round, after as many that warm up")
    costs = Costs(rig)
    depth = costs.options.pipeline
    count = costs.options.count - costs.options.count % (CLIENTS * depth)
    if not count:
        rig.parser.error(f"a --count below one pipeline for each of {CLIENTS} clients would judge nothing")
    sizes: dict[str, list[Sequence[float]]] = defaultdict(list)
    for name in costs.options.loads:
        for nodes in costs.rounds(*NO_TIMERS):
            for node in nodes:
                fill(node)
            waves = Waves(nodes)
            before, after = (write(waves, LOADS[name], count, depth) for _ in range(2))
            micros, added = zip(*[[(end - start) / count for start, end in zip(*pair)] for pair in zip(before, after)])
            costs.add(name, micros)
            sizes[name].append(added)
    costs.report(MAX_RATIO)
    print("\n| ratios of medians | CPU time | history | bytes of history | in the other build |\n" + "|---" * 5 + "|")
    for name, rounds in sizes.items():
        (new_micros, old_micros), (new, old) = medians(costs.rows[name]), medians(rounds)
        history = f"{new / old:.3f}" if old else ""  # A read adds none.
        print(f"| {name} | {new_micros / old_micros:.3f} | {history} | {new:.1f} | {old:.1f} |")
        rig.verdict.expect(not LOADS[name].is_single or new <= old + NOISE_BYTES, f"{name} has {new - old:.1f} bytes more history")
