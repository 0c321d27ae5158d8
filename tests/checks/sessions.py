"""Compares the CPU time of sessions in a steady state, in one node and in Kvrocks. The target is to need no more.

Each request adds a session with SET and EX. The rate is fixed, so after --ttl seconds as many expire as are added.
Keys without an expiry make up the rest of --keys. The servers take turns, one wave of requests each, so that they share
the machine's noise. The time is that of all threads, except the JIT compiler.

A node defers much work to its checkpoints. So its time counts from the end of one checkpoint to the end of a later one.
"""
import base64
import itertools
import random
import time
from typing import NamedTuple

from rig import Failed, Rig, peer, require_linux
from rig.builds import BUILD_HELP, launcher_of
from rig.costs import CLIENTS, Waves
from rig.servers import Node, start_server

PIPELINE, MSET_KEYS = 16, 100
WAVE_REQUESTS = CLIENTS * PIPELINE
OK = b"+OK\r\n"
MAX_EXPIRY_DRIFT = 0.2


class Reading(NamedTuple):
    added: int
    expired: int
    micros: float


class Sessions:
    def __init__(self, name: str, node: Node) -> None:
        self.name, self.node, self.observer = name, node, node.client()
        self.checkpoints = 0
        self.readings: list[Reading] = []

    def has_new_checkpoint(self) -> bool:
        before, self.checkpoints = self.checkpoints, self.observer.info("persistence")["rdb_saves"]
        return self.checkpoints != before

    def read(self, added: int) -> None:
        expired = self.observer.info("stats").get("expired_keys", 0)
        self.readings.append(Reading(added, expired, self.node.cpu_micros_without_jit()))


def key_and_value() -> bytes:
    return b"$24\r\nsession:%016x\r\n$100\r\n%s\r\n" % (random.getrandbits(64), base64.b64encode(random.randbytes(75)))


def fill(waves: Waves, keys: int) -> None:
    head = b"*%d\r\n$4\r\nMSET\r\n" % (1 + 2 * MSET_KEYS)
    for _ in range(keys // (CLIENTS * MSET_KEYS)):
        requests = [head + b"".join(key_and_value() for _ in range(MSET_KEYS)) for _ in range(CLIENTS)]
        waves.send(requests, 1, lambda reply: reply == OK)


def add_sessions(waves: Waves, kvrocks: Sessions, nodes: list[Sessions], rate: int, ttl: int, checkpoints: int, max_seconds: int) -> None:
    """Kvrocks gets a reading whenever a node does."""
    request = b"*5\r\n$3\r\nSET\r\n%%s$2\r\nEX\r\n$%d\r\n%d\r\n" % (len(str(ttl)), ttl)
    began = time.monotonic()
    for wave in itertools.count(1):
        requests = [b"".join(request % key_and_value() for _ in range(PIPELINE)) for _ in range(CLIENTS)]
        waves.send(requests, PIPELINE, lambda replies: replies == OK * PIPELINE)
        added, seconds = wave * WAVE_REQUESTS, time.monotonic() - began
        for node in nodes if wave % 16 == 0 else []:
            if node.has_new_checkpoint() and seconds > ttl:
                print(f"{seconds:.0f} s, {added / seconds:,.0f} sessions a second: a checkpoint of {node.name}")
                node.read(added)
                kvrocks.read(added)
        if all(len(node.readings) > checkpoints for node in nodes):
            return
        if seconds > max_seconds:
            raise Failed(f"too few checkpoints in {max_seconds} s")
        time.sleep(max(0.0, added / rate - seconds))


def sessions(rig: Rig) -> None:
    rig.option("--keys", 5_000_000, "of 100 bytes each, sessions included")
    rig.option("--rate", 15_000, "sessions a second")
    rig.option("--ttl", 60, "seconds. A session that expires before its checkpoint costs less")
    rig.option("--checkpoints", 2, "that count")
    rig.option("--max-seconds", 1200, "of adding sessions")
    rig.option("--against", [], f"further builds, each {BUILD_HELP}")
    rig.option("--kvrocks-sync", "no", "whether Kvrocks syncs its writes, as a node always does", choices=["yes", "no"])
    options = rig.parse()
    require_linux()
    kvrocks = Sessions("kvrocks", start_server(rig, "kvrocks", "--rocksdb.write_options.sync", options.kvrocks_sync,
                                               program=[peer("kvrocks", "kvrocks")]))
    builds = [("heartwood", rig.heartwood), *((build, launcher_of(build)) for build in options.against)]
    nodes = [Sessions(name, start_server(rig, f"node{number}", program=[*launcher, "server"]))
             for number, (name, launcher) in enumerate(builds)]
    waves = Waves([server.node for server in (kvrocks, *nodes)])
    fill(waves, options.keys - options.rate * options.ttl)
    print("the lasting keys are written")
    add_sessions(waves, kvrocks, nodes, options.rate, options.ttl, options.checkpoints, options.max_seconds)

    theirs_at = {reading.added: reading.micros for reading in kvrocks.readings}
    print("| server | keys | added | expired | CPU µs a session | Kvrocks meanwhile | × Kvrocks |\n" + "|---" * 7 + "|")
    results = []
    for node in nodes:
        first, last = node.readings[0], node.readings[-1]
        added, expired, ours = (end - start for start, end in zip(first, last))
        theirs = theirs_at[last.added] - theirs_at[first.added]
        print(f"| {node.name} | {node.observer.dbsize():,} | {added:,} | {expired:,} | {ours / added:.1f}"
              f" | {theirs / added:.1f} | {ours / theirs:.2f} |")
        results.append((abs(expired / added - 1), ours / theirs))
    drift, ratio = results[0]
    rig.verdict.expect_in_time(drift <= MAX_EXPIRY_DRIFT, "the state was not steady: try a lower --rate")
    rig.verdict.target(ratio <= 1, "Kvrocks needs less CPU time")
