"""Kills the leaders of Heartwood, etcd and Redis under Sentinel, interleaved. Each has three nodes and its defaults.

Each follower has a client that writes new keys, one at a time. Its pause is the longest time between two
acknowledgements from the kill on. Afterwards all acknowledged keys are looked up, and the dead node starts again.
Redis' clients ask a Sentinel for the master every 10 ms. etcd's clients repeat a write after 100 ms, because a write to the dead
leader would wait for seconds.
"""
import contextlib
import functools
import statistics
import sys
import time
from collections.abc import Sequence

from rig import Process, Rig, require
from rig.builds import BUILD_HELP, launcher_of
from rig.cluster import three_members
from rig.products import FAILURES, NODES, Etcd, Product, Sentinel, Write, connect_to
from rig.writer import Writer

TARGET_MILLIS = 100  # A third of the election timeout.
LOAD_SECONDS = 1.5  # Before each kill. Meanwhile the peers reconnect to the node that was killed last.
RETRY_SECONDS = 0.01


class Heartwood(Product):
    def __init__(self, rig: Rig, name: str, kills: int, launcher: Sequence[str], flags: Sequence[str]) -> None:
        self.nodes = three_members(rig, *flags, program=[*launcher, "server"], prefix=f"{next(rig.ports)}-")
        super().__init__(rig, name, kills)

    def start(self, node: int) -> Process:
        self.nodes[node].start()
        return self.nodes[node].process

    def await_leader(self) -> int:
        self.nodes.await_ready()
        self.nodes.await_equal_digests()
        return self.nodes.index(self.nodes.leader())

    def connect(self, node: int) -> contextlib.AbstractContextManager[Write]:
        return connect_to(self.nodes[node])

    def count_stored(self, node: int, keys: list[str]) -> int:
        return int(self.nodes[node].call("EXISTS", *keys))


def start_writer(cluster: Product, node: int, prefix: str) -> Writer:
    connection = cluster.rig.enter_context(contextlib.ExitStack())
    connect = functools.cache(lambda: connection.enter_context(cluster.connect(node)))

    def write(number: int) -> None:
        try:
            connect()(f"{prefix}:{number}")
        except FAILURES:
            connection.close()
            connect.cache_clear()
            time.sleep(RETRY_SECONDS)
            raise

    return Writer(cluster.rig, write, failures=FAILURES)


def kill_leader(cluster: Product, number: int) -> None:
    leader = cluster.await_leader()
    writers = {node: start_writer(cluster, node, f"{number}:{node}") for node in NODES if node != leader}
    time.sleep(LOAD_SECONDS)
    for writer in writers.values():
        writer.await_writes(5)
    killed = time.monotonic()
    cluster.processes[leader].kill()
    for writer in writers.values():
        writer.await_writes(5)
        writer.finish()
    for node, writer in writers.items():
        keys = [f"{number}:{node}:{write.number}" for write in writer.acknowledged]
        cluster.pauses_millis.append(1000 * writer.longest_gap_seconds(killed))
        cluster.acknowledged += len(keys)
        cluster.failed += len(writer.errors)
        cluster.lost += len(keys) - cluster.count_stored(node, keys)
    print(f"{cluster.name}:", *(f"{pause:.0f} ms" for pause in cluster.pauses_millis[-2:]), file=sys.stderr)
    cluster.processes[leader] = cluster.start(leader)
    cluster.await_leader()


def failover(rig: Rig) -> None:
    rig.option("--against", [], f"further builds, each {BUILD_HELP}")
    rig.option("--kills", 9, "for each build")
    rig.option("--etcd-kills", 9, "0 leaves etcd out", least=0)
    rig.option("--sentinel-kills", 2, "each takes over 30 s; 0 leaves Redis out", least=0)
    options = rig.parse("flags for Heartwood's nodes, with which no target is checked")
    require(*["etcd"] if options.etcd_kills else [])
    builds = {"Heartwood": rig.heartwood} | {build: launcher_of(build) for build in options.against}
    clusters: list[Product] = [Heartwood(rig, name, options.kills, builds[name], options.rest) for name in builds]
    clusters += [Etcd(rig, options.etcd_kills)] if options.etcd_kills else []
    clusters += [Sentinel(rig, options.sentinel_kills)] if options.sentinel_kills else []
    for cluster in clusters:
        cluster.await_leader()
    for number in range(max(cluster.kills for cluster in clusters)):
        for cluster in clusters:
            if number < cluster.kills:
                kill_leader(cluster, number)

    medians = {cluster.name: statistics.median(cluster.pauses_millis) for cluster in clusters}
    print("| server | kills | median pause, ms | longest, ms | failed attempts | acknowledged writes | lost |")
    print("|---|---:|---:|---:|---:|---:|---:|")
    for cluster in clusters:
        print(f"| {cluster.name} | {cluster.kills} | {medians[cluster.name]:,.0f} | {max(cluster.pauses_millis):,.0f} "
              f"| {cluster.failed:,} | {cluster.acknowledged:,} | {cluster.lost:,} |")
    assert clusters[0].lost == 0, "Heartwood has lost acknowledged writes"
    target = min(TARGET_MILLIS, medians["etcd"] / 10) if options.etcd_kills else TARGET_MILLIS
    rig.verdict.target(bool(options.rest) or medians["Heartwood"] <= target, f"the median pause is over {target:.0f} ms")
