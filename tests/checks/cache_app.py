"""An application's cache beside its jobs and orders: on small nodes, and in a drop-in that is upgraded."""
from __future__ import annotations

import argparse
import importlib
import importlib.util
import os
import random
import shutil
import statistics
import subprocess
import sys
import time
from collections.abc import Sequence

from rig import HOST, Process, Rig, Skipped, require, require_linux, run
from rig.builds import BUILD_HELP, RELEASE_0_9, RELEASE_0_10, launcher_of
from rig.cgroup import Cgroup
from rig.cluster import Cluster, three_members
from rig.disks import mount_ext4
from rig.servers import Member, Node, send_all, start_server
from rig.writer import Writer

MB = 1 << 20
NODE_MEGABYTES = 512  # Of memory, and of disk.
CACHE_MEGABYTES = 50
CACHE = "--cache-databases", 1, "--cache-max-bytes", f"{CACHE_MEGABYTES}mb"
CLEAR_MEGABYTES = 3 * CACHE_MEGABYTES
PAGE_SIZES = 300, 1000, 3000, 10_000, 30_000, 100_000
PAGES_A_REQUEST = 24
REQUESTS_AN_ORDER = 8
MAX_FILE_GROWTH = 1.15  # Of the median in the last quarter, over those before.


def cache_app(rig: Rig) -> None:
    parts = {"alone": alone, "cluster": cluster}
    rig.option("--parts", list(parts), "one node, or three whose leader is killed", choices=list(parts))
    rig.option("--traffic", 2048, "the megabytes that pass through the cache", least=4 * CLEAR_MEGABYTES)
    rig.option("--kills", 5, "of the leader")
    options = rig.parse()
    require_linux(as_root=True)
    require("mkfs.ext4")
    if not all(map(importlib.util.find_spec, ["django", "django_redis", "rq"])):
        raise Skipped(f"it needs Django, django-redis and RQ for {sys.executable}")
    if not (settings := importlib.import_module("django.conf").settings).configured:
        settings.configure()
    for name in options.parts:
        with rig.part(name) as part:
            parts[name](part, options)


def alone(rig: Rig, options: argparse.Namespace) -> None:
    node = Node(rig, "alone", *CACHE)
    nodes = Cluster([confined(node)]).start()
    with Shop(nodes, options.traffic) as shop:
        shop.await_traffic(1)
    assert node.info("cache_evicted_keys") > 0, "nothing was evicted"


def cluster(rig: Rig, options: argparse.Namespace) -> None:
    """The application stays at the first node, which is never killed."""
    nodes: Cluster[Member] = three_members(rig, *CACHE)
    for node in nodes:
        confined(node)
    nodes.start()
    with Shop(nodes, options.traffic) as shop:
        for kill in range(1, options.kills + 1):
            shop.await_traffic(kill / (options.kills + 1))
            leader = nodes[nodes.index(nodes.leader()) or 1]
            nodes.make_leader(leader)
            shop.visitors.await_writes()
            leader.process.kill()
            print(f"killed the leader {leader.name} after {shop.passed_bytes // MB} MB")
            shop.visitors.await_writes()
            leader.start()
            nodes.await_ready()
        shop.await_traffic(1)
    nodes.await_equal_digests()


def confined(node: Node) -> Node:
    node.directory.mkdir()
    mount_ext4(node.rig, node.directory, NODE_MEGABYTES)
    node.directory.chmod(0o700)
    limits = Cgroup(node.rig, NODE_MEGABYTES, 1000 * (os.cpu_count() or 1))
    node.program = [*limits.prefix, *node.rig.heartwood, "server"]
    return node


class Shop:
    """Caches pages with Django, and has a job in RQ for each order. It handles no error. The end of a with block judges it."""

    def __init__(self, nodes: Sequence[Node], megabytes: int) -> None:
        self.nodes, self.home, self.rig, self.wanted_bytes = nodes, nodes[0], nodes[0].rig, megabytes * MB
        self.url, self.client = f"redis://{HOST}:{self.home.port}", self.home.client()
        self.cache = importlib.import_module("django_redis.cache").RedisCache(f"{self.url}/1", {})
        self.queue = importlib.import_module("rq").Queue(connection=self.client)
        self.invoices = self.rig.directory / "invoices"
        self.invoices.mkdir()
        self.random = random.Random(1)
        self.sizes: dict[str, int] = {}  # Of the pages since the last clear.
        self.passed_bytes = self.clears = self.orders = self.hits = 0
        self.used_bytes: list[int] = []  # Of the fullest disk, after each request.
        self.worker: Process | None = None
        self.rig.until("the cache's settings", lambda: self.home.info("cache_max_bytes"))
        self.place_order()
        assert self.client.delete("order:0")
        self.deleted_revision = int(self.home.call("HISTORY", "order:0", "NOVALUES")[0][0])
        self.visitors = Writer(self.rig, self.serve, failures=())

    def __enter__(self) -> Shop:
        return self

    def __exit__(self, failure: object, *_: object) -> None:
        self.visitors.finish()
        if not failure:
            self.judge_files()
            self.judge_orders()

    def serve(self, request: int) -> None:
        if self.passed_bytes // (CLEAR_MEGABYTES * MB) > self.clears:
            assert sum(self.sizes.values()) > 2 * CACHE_MEGABYTES * MB > self.home.info("cache_used_bytes")
            self.cache.clear()
            self.sizes.clear()
            self.clears += 1
        names = [f"page:{self.random.randrange(100_000 if n % 4 else 100)}" for n in range(PAGES_A_REQUEST)]
        found = self.cache.get_many(names)
        for name, (clears, body) in found.items():
            assert (clears, len(body)) == (self.clears, self.sizes.get(name)), f"{name} is outdated"
        missed = {name: self.random.choice(PAGE_SIZES) for name in names if name not in found}
        self.cache.set_many({name: (self.clears, os.urandom(size)) for name, size in missed.items()})
        self.sizes |= missed
        self.hits += len(found)
        self.passed_bytes += sum(missed.values())
        self.used_bytes.append(max(shutil.disk_usage(node.directory).used for node in self.nodes))
        if request % REQUESTS_AN_ORDER == 0:
            self.place_order()

    def place_order(self) -> None:
        """Its job creates a folder, so it would fail if it ran twice."""
        self.client.hset(f"order:{self.orders}", "number", self.orders)
        self.queue.enqueue("os.mkdir", str(self.invoices / str(self.orders)), result_ttl=-1)
        self.orders += 1

    def await_traffic(self, share: float) -> None:
        """The worker starts late, so the first jobs wait through many evictions."""
        while self.passed_bytes < share * self.wanted_bytes:
            self.visitors.await_writes()
            if not self.worker and self.clears:
                self.worker = Process(self.rig, "worker", sys.executable, "-c", "import rq.cli; rq.cli.main()", "worker", "--url", self.url)

    def judge_files(self) -> None:
        count = len(self.used_bytes) // 4
        medians = [statistics.median_low(self.used_bytes[count * quarter:count * (quarter + 1)]) // MB for quarter in range(4)]
        print(f"{self.passed_bytes // MB} MB in {time.monotonic() - self.visitors.began:.0f} s, {self.clears} clears, {self.hits:,} hits;",
              f"longest pause {self.visitors.longest_gap_seconds():.1f} s; MB on disk: {medians} by quarters,",
              f"{max(self.used_bytes) // MB} at most")
        assert self.hits, "the cache had no hit"
        self.rig.verdict.expect(medians[-1] <= MAX_FILE_GROWTH * max(medians[:-1]), f"the files still grow: {medians} MB")

    def judge_orders(self) -> None:
        finished, failed = self.queue.finished_job_registry, self.queue.failed_job_registry
        self.rig.until("the end of all jobs", lambda: finished.count + failed.count >= self.orders, 0.2)
        assert not failed.count and set(os.listdir(self.invoices)) == set(map(str, range(self.orders))), "a job was lost or repeated"
        assert not self.client.exists("order:0")
        undo = run(*self.rig.heartwood, "rewind", "-h", HOST, "-p", self.home.port, "--all", "--yes",
                   "--to", f"@{self.deleted_revision - 1}", "--until", f"@{self.deleted_revision}")
        missing = [number for number in range(self.orders) if self.client.hget(f"order:{number}", "number") != b"%d" % number]
        assert not missing, f"the orders {missing} are missing after the undo:\n{undo}"
        print(f"ok: {self.orders} jobs ran once, and the order that was deleted at the start is back")


def cache_upgrade(rig: Rig) -> None:
    """The earlier release takes twice its maxmemory, and this build as much again."""
    rig.parse()
    count, value, old = 10_000, "v" * 1000, [*launcher_of(RELEASE_0_9), "redis-server"]

    def write(node: Node, first: int) -> None:
        send_all(node, (["SET", f"{kind}:{n}", value, *["EX", 86_400] * (n % 2)]
                        for n in range(first, first + count) for kind in ("page", "order")))

    def kept(node: Node, kind: str) -> int:
        return int(node.call("EXISTS", *(f"{kind}:{n}" for n in range(2 * count))))

    starts: dict[str, list[str]] = {"plain": [], "with-cache": ["--cache-keys", "page:*", "--cache-max-bytes", "5mb"]}
    for name, lines in starts.items():
        node = start_server(rig, name, "--maxmemory", "10mb", "--maxmemory-policy", "allkeys-lru", program=old)
        node.await_version()
        write(node, 0)
        node.process.stop()
        node.start(*lines, program=[*rig.heartwood, "redis-server"])
        node.await_reply()
        node.await_version()
        if lines:
            rig.until("the eviction of old keys", lambda: kept(node, "page") * len(value) <= 5 * MB)
        write(node, count)
        node.settle()
        pages, orders = kept(node, "page"), kept(node, "order")
        print(f"{name}: {pages:,} pages and {orders:,} orders are left of {2 * count:,} each")
        assert orders == 2 * count and (4 * MB < pages * len(value) <= 5 * MB if lines else pages == 2 * count)
        node.process.stop()


def pattern_upgrade(rig: Rig) -> None:
    rig.option("--release", RELEASE_0_10, BUILD_HELP)
    node = start_server(rig, "node", program=[*launcher_of(rig.parse().release), "server"])
    node.await_version()
    node.call("CONFIG", "SET", "cache-keys", "page: *")
    node.call("CONFIG", "SET", "cache-max-bytes", "1mb")
    node.process.kill()
    node.start()
    node.await_reply()
    node.await_version()

    def status() -> subprocess.CompletedProcess[str]:
        return subprocess.run([*rig.heartwood, "status", "-h", HOST, "-p", str(node.port)], capture_output=True, text=True)

    send_all(node, (["SET", f"{kind}:{n}", "v" * 1000] for n in range(2000) for kind in ("page", "order")))
    rig.until("the warning", lambda: "warning_PatternMisread" in node.client().info("server"))
    unhealthy = status()
    print(unhealthy.stdout)
    assert unhealthy.returncode == 3 and "'page:*'" in unhealthy.stdout and node.call("DBSIZE") == 4000
    node.call("CONFIG", "SET", "cache-keys", "page:*")
    rig.until("the eviction", lambda: node.call("DBSIZE") < 3100)
    rig.until("a healthy status", lambda: status().returncode == 0)
    assert len(node.call("KEYS", "order:*")) == 2000
