"""Measures the cache on real nodes: its hit ratio, its size under load, and its CPU time and memory.

CPU time leaves out the JIT compiler, and includes the checkpoint that follows the writes. Busy polling is off.
The published hit ratios are of cache2k's traces web07 and orm-busy, from Caffeine's simulator. Redis gets the same batches of
requests, and up to 1 % more keys. Its LRU counts seconds, so it runs under faketime.
"""
from __future__ import annotations

import argparse
import collections
import functools
import lzma
import os
import statistics
import struct
import time
from collections.abc import Callable, Sequence
from pathlib import Path

from rig import Rig, peer, require, require_linux
from rig.builds import launcher_of
from rig.cgroup import Cgroup
from rig.costs import MAX_RATIO, Costs
from rig.servers import Node, force_checkpoint, send_all, start_server
from rig.writer import Writer

MB = 1 << 20
VALUE = "v" * 100
PIPELINES = "-c 50 -P 16"
NEW_KEYS = "-r 2000000000"  # So many that redis-benchmark seldom repeats one.
MAX_PEAK, MIN_SETTLED, MAX_SETTLED = 1.25, 0.9, 1.05  # As shares of the limit.
MAX_EVICTION_RATIO = 2.5
TRACE_KEYS, TRACE_BATCH = 2000, 50
FAST_CLOCK = ["faketime", "-f", "+0 x200"]  # Redis' LRU counts seconds, and its LFU forgets by the minute.
SPARSE_KEYS = 10_000


def cache_speed(rig: Rig) -> None:
    parts = {"hits": hits, "size": size, "evicting": evicting, "sparse": sparse, "large": large}
    rig.option("--parts", [*parts, "unchanged"], "what to measure; large needs root", choices=[*parts, "unchanged"])
    rig.option("--traces", None, "for hits: a folder with files *.trace.xz of big-endian 32-bit keys", type=Path)
    rig.option("--trace-requests", 400_000, "for hits: the most of each trace")
    rig.option("--megabytes", 50, "for size: the limit", least=20)
    rig.option("--requests", 200_000, "of each turn that measures CPU time", least=4 * SPARSE_KEYS)
    rig.option("--value-bytes", [100, 5000], "for evicting; a value of n KB counts as n requests", type=int)
    rig.option("--others", 1_000_000, "for sparse: the keys that are no cache keys")
    rig.option("--memory", 256, "for large: the node's megabytes")
    rig.option("--times", 5, "for large: the limit, as a multiple of that memory")
    costs = Costs(rig, rounds=3)
    require("redis-benchmark")
    if "unchanged" in costs.options.parts:
        unchanged(costs)
    for name, measure in parts.items():
        if name in costs.options.parts:
            with rig.part(name) as part:
                measure(part, costs.options)


def start_cache(rig: Rig, name: str, program: Sequence[str] = ()) -> Node:
    """The keys of redis-benchmark's SET are its cache. It has no limit yet."""
    node = start_server(rig, name, "--busy-poll-us", 0, "--checkpoint-idle-seconds", 0, program=program)
    node.call("CONFIG", "SET", "cache-keys", "key:*")
    return node


def set_limit(node: Node, limit: int) -> None:
    node.call("CONFIG", "SET", "cache-max-bytes", limit)
    node.rig.until("the count of the cache", lambda: node.info("cache_counted"))


def key_bytes(node: Node, value_bytes: int = len(VALUE)) -> int:
    """What a key adds to an empty cache."""
    node.call("SET", f"key:{0:012}", "v" * value_bytes)
    stored: int = node.rig.until("the size of a key", lambda: node.info("cache_used_bytes"))
    node.call("DEL", f"key:{0:012}")
    return stored


def hits(rig: Rig, options: argparse.Namespace) -> None:
    traces = sorted(options.traces.glob("*.trace.xz")) if options.traces else []
    if not traces:
        rig.verdict.lacks.append("the part hits needs --traces with a folder of traces, such as cache2k's web07 and orm-busy")
        return
    require("faketime")
    print("\n| trace | hit ratio | Redis' LRU | its LFU | its LFU on the real clock | mean keys of each |\n" + "|---" * 6 + "|")
    for trace in traces:
        with lzma.open(trace) as file:
            keys = [f"key:{number:012}" for number, in struct.iter_unpack(">I", file.read(4 * options.trace_requests))]
        name, node = trace.name.partition(".")[0], start_cache(rig, trace.stem)
        set_limit(node, TRACE_KEYS * key_bytes(node))
        policies: list[tuple[str, list[str]]] = [("lru", FAST_CLOCK), ("lfu", FAST_CLOCK), ("lfu", [])]
        # Without the tenacity, the fast clock would end an eviction early.
        peers = [start_server(rig, f"{name}-{number}", "--save", "", "--hz", 2, "--maxmemory-policy", f"allkeys-{policy}",
                              "--maxmemory-eviction-tenacity", 100, program=[*clock, peer("redis", "redis-server")])
                 for number, (policy, clock) in enumerate(policies)]
        ratios, means = replay(keys, [node, *peers])
        print(f"| {name} |", *(f"{ratio:.2%} |" for ratio in ratios), ", ".join(f"{mean:.0f}" for mean in means), "|")
        is_fair = all(means[0] <= mean < 1.02 * means[0] for mean in means)
        rig.verdict.expect_judged(is_fair and node.info("cache_evicted_keys") > TRACE_KEYS, f"{name}: few evictions, or unequal sizes")
        rig.verdict.expect(ratios[0] > max(ratios[1:]), f"{name}: a hit ratio of {ratios[0]:.2%}, and {max(ratios[1:]):.2%} in Redis")
        node.process.kill()
        for each in peers:  # After a kill, faketime would leave its shared memory behind.
            each.accepts("SHUTDOWN", "NOSAVE")
            each.process.finish()


def replay(keys: Sequence[str], servers: Sequence[Node]) -> tuple[list[float], list[float]]:
    """Returns the hit ratio and the mean number of keys of each server.

    All get the same batch, and then store what they have missed. A key misses at most once in a batch.
    Redis' maxmemory is adjusted on the way, so that it has up to 1 % more keys than the first server.
    """
    clients, misses, counts = [server.client() for server in servers], [0] * len(servers), []
    for number, first in enumerate(range(0, len(keys), TRACE_BATCH)):
        batch = keys[first:first + TRACE_BATCH]
        for position, client in enumerate(clients):
            if missed := {key: VALUE for key, value in zip(batch, client.mget(batch)) if value is None}:
                client.execute_command("MSET", *(word for pair in missed.items() for word in pair))
            misses[position] += len(missed)
        if number % 10 == 0 and misses[0] > TRACE_KEYS:
            counts.append([client.dbsize() for client in clients])
            for client, count in zip(clients[1:], counts[-1][1:]):
                limit = int(client.config_get("maxmemory")["maxmemory"]) or client.info("memory")["used_memory"]
                client.config_set("maxmemory", limit + int(1.01 * counts[-1][0] - count) * len(VALUE) // 2)
    return [1 - count / len(keys) for count in misses], [statistics.mean(column) for column in zip(*counts)] or [0]


def size(rig: Rig, options: argparse.Namespace) -> None:
    node, limit = start_cache(rig, "node"), options.megabytes * MB
    set_limit(node, limit)

    def strings(value_bytes: int, clients: int, turnovers: int) -> None:
        node.benchmark(f"-t set -c {clients} -P 16 {NEW_KEYS} -d {value_bytes} -n {turnovers * limit // (value_bytes + 50)}")

    def large_hashes() -> None:
        """Most have so many fields that the node remembers their size."""
        send_all(node, (["HSET", f"key:{n % 100}", *(word for field in range(20) for word in (20 * n + field, "v" * 20))]
                        for n in range(3 * limit // 1200)))

    loads: dict[str, Callable[[], object]] = {
        "100 bytes": functools.partial(strings, 100, 50, 3),
        "10 KB": functools.partial(strings, 10_000, 50, 8),
        "1 MB": functools.partial(strings, MB, 8, 12),
        "2,000 growing hashes": lambda: node.benchmark(f"{PIPELINES} -r 2000 -n {3 * limit // 300}",
                                                       "HSET", "key:__rand_int__", "__rand_int__", "v" * 250),
        "100 growing hashes": large_hashes}
    print("\n| values | peak × the limit | afterwards | by heartwood usage |\n" + "|---" * 4 + "|")
    for name, load in loads.items():  # Each load displaces the keys of the one before.
        peak, settled = hold_limit(node, name, load)
        measured = usage_bytes(node) / limit
        print(f"| {name} | {peak:.3f} | {settled:.3f} | {measured:.3f} |")
        rig.verdict.expect(MIN_SETTLED <= measured <= MAX_SETTLED, f"{name}: heartwood usage finds {measured:.2f} times the limit")


def hold_limit(node: Node, name: str, load: Callable[[], object]) -> tuple[float, float]:
    """Returns the peak size during the load and the size after it, as shares of the limit."""
    limit, client, sizes = node.info("cache_max_bytes"), node.client(), []
    before = node.info("cache_evicted_keys")
    with Writer(node.rig, lambda _: sizes.append(client.info("cache")["cache_used_bytes"]), 0.005, failures=()):
        load()
    node.settle()
    assert node.info("cache_evicted_keys") > before, f"{name}: nothing was evicted"
    peak, settled = max(sizes) / limit, node.info("cache_used_bytes") / limit
    node.rig.verdict.expect(peak <= MAX_PEAK, f"{name}: the cache has reached {peak:.2f} times its limit")
    node.rig.verdict.expect(MIN_SETTLED <= settled <= MAX_SETTLED, f"{name}: the cache has settled at {settled:.2f} times its limit")
    return peak, settled


def usage_bytes(node: Node) -> int:
    """Reads all rows, as heartwood usage does, and so does not depend on the cache's own count."""
    cursor, total = b"0", 0
    while True:
        cursor, groups = node.call("TIMELINE", "USAGE", "key:*", "CURSOR", cursor)
        total += sum(group[2] for group in groups)
        if cursor == b"0":
            return total


def micros(node: Node, requests: int, flags: str, *command: object, is_logged: bool = False) -> float:
    """The CPU time of one request."""
    before = node.cpu_micros_without_jit()
    node.benchmark(f"{PIPELINES} -n {requests} {flags}", *command)
    if is_logged:
        force_checkpoint(node)
    node.settle()
    return (node.cpu_micros_without_jit() - before) / requests


def evicting(rig: Rig, options: argparse.Namespace) -> None:
    print("\n| bytes of a new key's value | µs of CPU time for a SET that evicts | × the other build | × a SET that does not evict"
          " | × a Redis that evicts and syncs |\n" + "|---" * 5 + "|")
    for value_bytes in options.value_bytes:
        with rig.part(str(value_bytes)) as part:
            evicts, other, plain, in_redis = evicting_micros(part, options, value_bytes)
        print(f"| {value_bytes:,} | {evicts:.1f} | {evicts / other:.2f} | {evicts / plain:.2f} | {evicts / in_redis:.2f} |")
        what = f"a SET of {value_bytes} bytes that evicts takes"
        rig.verdict.target(evicts <= MAX_EVICTION_RATIO * plain, f"{what} {evicts / plain:.2f} times the CPU time of one that does not")
        rig.verdict.target(evicts <= MAX_RATIO * other, f"{what} {evicts / other:.2f} times the CPU time of the other build")


def evicting_micros(rig: Rig, options: argparse.Namespace, value_bytes: int) -> list[float]:
    """A full cache has half as many keys as a turn writes. The cache that does not evict is flushed before each turn."""
    count, flags = options.requests // max(1, value_bytes // 1000), f"-t set {NEW_KEYS} -d {value_bytes}"
    full, roomy = start_cache(rig, "full"), start_cache(rig, "roomy")
    other = start_cache(rig, "other", [*launcher_of(options.against), "server"])
    stored = key_bytes(full, value_bytes)
    for node, keys in (full, count // 2), (other, count // 2), (roomy, 2 * count):
        set_limit(node, keys * stored)
    redis = start_server(rig, "redis", "--save", "", "--appendonly", "yes", "--appendfsync", "always",
                         "--maxmemory-policy", "allkeys-lru", program=[peer("redis", "redis-server")])
    micros(redis, count // 2, flags)
    redis.call("CONFIG", "SET", "maxmemory", redis.info("used_memory"))
    turns = []
    for _ in range(2 + options.rounds):
        roomy.call("FLUSHALL")
        roomy.settle()
        turns.append([micros(node, count, flags, is_logged=node is not redis) for node in (full, other, roomy, redis)])
    assert min(full.info("cache_evicted_keys"), other.info("cache_evicted_keys"), redis.info("evicted_keys")) > count * options.rounds
    assert not roomy.info("cache_evicted_keys")
    return [statistics.median(column) for column in zip(*turns[2:])]


def sparse(rig: Rig, options: argparse.Namespace) -> None:
    node = start_cache(rig, "node")
    limit = SPARSE_KEYS * key_bytes(node)
    others = [f"other:{number}" for number in range(options.others)]
    batches = [others[first:first + 100] for first in range(0, len(others), 100)]
    send_all(node, (["MSET", *(word for key in batch for word in (key, VALUE))] for batch in batches))
    force_checkpoint(node)
    set_limit(node, limit)
    load = functools.partial(micros, node, options.requests // 2, f"-t set {NEW_KEYS}", is_logged=True)
    peak, settled = hold_limit(node, "among other keys", load)  # This also warms up. Sampling would add to the CPU time.
    median = statistics.median(load() for _ in range(options.rounds))
    print(f"\n{SPARSE_KEYS:,} cache keys among {options.others:,} others: a SET that evicts takes",
          f"{median:.1f} µs of CPU time; peak {peak:.3f} × the limit, then {settled:.3f}")
    assert node.call("DBSIZE") - node.info("cache_used_keys") == options.others, "another key has vanished"


def unchanged(costs: Costs) -> None:
    """The cases one-node and at-rest have more loads without a cache."""
    count, keys = costs.options.requests, costs.options.requests // 4

    def compare(row: str, nodes: Sequence[Node], test: str, requests: int) -> None:
        turns = [[micros(node, requests, f"-t {test} -r {keys}") for node in nodes] for _ in range(5)]
        costs.add(row, [statistics.median(column) for column in zip(*turns[2:])])

    for nodes in costs.rounds("--busy-poll-us", 0, "--checkpoint-idle-seconds", 0):
        compare("SET without a cache", nodes, "set", count // 2)
        force_checkpoint(*nodes)
        compare("GET without a cache", nodes, "get", count)
        nodes[0].call("CONFIG", "SET", "cache-keys", "key:*")
        set_limit(nodes[0], 1000 * keys)
        for node in nodes:  # All must have the same rows in memory.
            node.call("SET", "ready", 1)
        force_checkpoint(*nodes)
        compare("GET of a cache key", nodes, "get", count)
        assert nodes[0].info("cache_hits") > 4 * count, "the GETs have missed the cache"
        before, began = [node.cpu_micros_without_jit() for node in nodes], time.monotonic()
        time.sleep(10)
        costs.add("a second at rest, with a cache",
                  [(node.cpu_micros_without_jit() - start) / (time.monotonic() - began) for node, start in zip(nodes, before)])
    costs.report()


def large(rig: Rig, options: argparse.Namespace) -> None:
    """The cache is full after two thirds of the load. The second third is compared with the last."""
    require_linux(as_root=True)
    limits, limit, value_bytes = Cgroup(rig, options.memory, 1000 * (os.cpu_count() or 1)), options.times * options.memory * MB, 3500
    node = start_cache(rig, "node", [*limits.prefix, *rig.heartwood, "server"])
    set_limit(node, limit)
    client, heaps, began = node.client(), collections.defaultdict(list), time.monotonic()

    def load() -> None:
        for third in range(3):
            with Writer(rig, lambda _: heaps[third].append(client.info("memory")["used_memory"] / MB), 0.05, failures=()):
                node.benchmark(f"-t set {PIPELINES} {NEW_KEYS} -d {value_bytes} -n {limit // 2 // value_bytes}")

    peak, settled = hold_limit(node, "a large cache", load)
    medians, most = [statistics.median(each) for each in heaps.values()], node.info("used_memory_heap_max") / MB
    print(f"\n{node.info('cache_used_keys'):,} keys of {limit // MB} MB in a node of {options.memory} MB,",
          f"after {time.monotonic() - began:.0f} s: peak {peak:.3f} × the limit, then {settled:.3f}; median heap in each third:",
          *(f"{each:.0f}" for each in medians), f"of {most:.0f} MB; {limits.anonymous_megabytes()} MB of anonymous memory")
    rig.verdict.expect(medians[-1] <= max(medians[:-1]) + most / 10, "the heap still grows")
    assert {len(value or b"") for value in client.mget(client.scan(count=1000)[1])} == {value_bytes}, "a value is wrong"
