"""A queue and an order beside a full cache, whose limit is half of a quota or of a disk."""
from __future__ import annotations

import argparse
import random
import socket
import threading
import time
from collections.abc import Iterator, Sequence
from typing import Any, NamedTuple

import redis

from rig import HOST, Rig, require, require_linux, run
from rig.cluster import Cluster, three_members
from rig.disks import mount_ext4
from rig.servers import Node, encode
from rig.writer import Writer
from space_undos import CACHE_REFUSALS, PAGE_BYTES, delete_and_undo

MB = 1 << 20
VALUES = [50, 1400, 5000, 100_000, MB]
WRITES = ["set", "renamed", "grown"]
CAPS = ["quota", "disk", "drop-in", "follower"]
PARTS = ["mixes", "undos"]
CACHE_CLIENTS = 8
PIPELINE_BYTES = 64 << 10
KEY_BYTES = 80  # About what a key takes beside its value.
PIECES = 4  # Of a grown value.
MAX_DELAY_SECONDS = 0.25
PUSH = "return redis.call('LPUSH', KEYS[1], ARGV[1])"


class Mix(NamedTuple):
    value_bytes: int
    has_ttl: bool
    write: str
    naming: str
    cap: str


def cache_space(rig: Rig) -> None:
    rig.option("--runs", 10, "each with another mix of the following")
    rig.option("--seed", 1, "of the mixes", least=0)
    rig.option("--values", VALUES, "the sizes of cached values", type=int)
    rig.option("--writes", WRITES, "how a value gets into the cache", choices=WRITES)
    rig.option("--caps", CAPS, "max-data-bytes, a disk, a disk with exports, or the disk of one follower", choices=CAPS)
    rig.option("--quota", 256, "in megabytes", least=256)
    rig.option("--disk", 1024, "in megabytes", least=1024)
    rig.option("--turnover", 100, "what is written after the first eviction, in percent of the cache's size then")
    rig.option("--parts", PARTS, "the mixes, and mass deletions with their undos under each of --undo-caps", choices=PARTS)
    rig.option("--undo-caps", ["quota", "disk"], "as --caps", choices=CAPS)
    rig.option("--seconds", 600, "how long the deletions and undos go on")
    rig.option("--rate", 20, "the megabytes a second that the cache gets beside them")
    options = rig.parse()
    chosen = mixes(options) if "mixes" in options.parts else []
    undo_caps = options.undo_caps if "undos" in options.parts else []
    if {*(mix.cap for mix in chosen), *undo_caps} - {"quota"}:
        require_linux(as_root=True)
        require("mkfs.ext4")
    for number, mix in enumerate(chosen):
        print(mix, flush=True)
        with rig.part(f"run{number}") as part:
            run_mix(part, mix, options)
    for cap in undo_caps:
        print(f"Deletions and undos, with the cap {cap}", flush=True)
        with rig.part(f"undos-{cap}") as part:
            delete_and_undo(part, start(part, Mix(PAGE_BYTES, False, "set", "pattern", cap), options)[0], options)


def mixes(options: argparse.Namespace) -> list[Mix]:
    """Each choice of each dimension comes once before any of them comes again."""
    draw = random.Random(options.seed)

    def rounds(choices: Sequence[Any]) -> Iterator[Any]:
        while True:
            yield from draw.sample(choices, len(choices))

    dimensions = zip(*(rounds(each) for each in (options.values, [False, True], options.writes, ["pattern", "database"], options.caps)))
    return [Mix(*next(dimensions)) for _ in range(options.runs)]


def start(rig: Rig, mix: Mix, options: argparse.Namespace) -> tuple[Node, int]:
    """Returns the leader, and the cache's limit."""
    nodes: Cluster[Any]
    if mix.cap == "follower":
        nodes = three_members(rig)
    else:
        nodes = Cluster([Node(rig, "node")])
    if mix.cap == "drop-in":
        nodes[0].program = [*rig.heartwood, "redis-server"]
        nodes[0].flags += ["--save", "5 1"]
    if mix.cap != "quota":
        nodes[-1].directory.mkdir()
        mount_ext4(rig, nodes[-1].directory, options.disk)
        (nodes[-1].directory / "lost+found").rmdir()
        nodes[-1].directory.chmod(0o700)
    nodes.start()
    leader: Node = nodes[0]
    if mix.cap == "follower":
        nodes.make_leader(nodes[0])
    elif mix.cap == "quota":
        leader.call("CONFIG", "SET", "max-data-bytes", options.quota * MB)
    limit = (options.quota if mix.cap == "quota" else options.disk) * MB // 2
    leader.call("CONFIG", "SET", *(("cache-keys", "page:* tmp:*") if mix.naming == "pattern" else ("cache-databases", "1")))
    leader.call("CONFIG", "SET", "cache-max-bytes", limit)
    return leader, limit


class Cache:
    """Clients that write new keys as fast as they can."""

    def __init__(self, node: Node, mix: Mix) -> None:
        self.mix, self.database = mix, int(mix.naming == "database")
        self.value = random.Random(1).randbytes(mix.value_bytes // 2).hex()
        self.keys_a_pipeline = max(1, PIPELINE_BYTES // (mix.value_bytes + KEY_BYTES))
        self.refusals = 0
        self.counting = threading.Lock()
        self.writers = [self.start(node, number, connection) for number, connection in enumerate(node.sockets(CACHE_CLIENTS))]

    def start(self, node: Node, number: int, connection: socket.socket) -> Writer:
        replies = connection.makefile("rb")
        connection.sendall(encode(["SELECT", self.database]))
        replies.readline()
        commands = self.commands("\0")
        parts = b"".join(map(encode, commands)).split(b"\0" * 12)

        def write(turn: int) -> None:
            first = turn * self.keys_a_pipeline
            connection.sendall(b"".join((b"%02d%010d" % (number, first + i)).join(parts) for i in range(self.keys_a_pipeline)))
            errors = [line.decode() for _ in range(len(commands) * self.keys_a_pipeline) if (line := replies.readline())[:1] not in b"+:"]
            # A key can be evicted or refused before its RENAME.
            unexpected = [each for each in errors if not any(text in each for text in (*CACHE_REFUSALS, "no such key"))]
            assert not unexpected, unexpected[0]
            with self.counting:
                self.refusals += sum("no such key" not in each for each in errors)

        return Writer(node.rig, write, failures=())

    def commands(self, digit: str) -> list[list[object]]:
        key, draft, ttl = "page:" + 12 * digit, "tmp:" + 12 * digit, ["EX", "3600"] * self.mix.has_ttl
        if self.mix.write == "grown":
            piece = self.value[:len(self.value) // PIECES]
            expiry: list[list[object]] = [["EXPIRE", key, 3600]] * self.mix.has_ttl
            append: list[object] = ["APPEND", key, piece]
            return [append] * PIECES + expiry
        if self.mix.write == "renamed":
            return [["SET", draft, self.value, *ttl], ["RENAME", draft, key]]
        return [["SET", key, self.value, *ttl]]

    def written_keys(self) -> int:
        return sum(len(each.acknowledged) for each in self.writers) * self.keys_a_pipeline


class Queue:
    """Pushes jobs with a plain command, with a script, and after a cache write on the same connection."""

    def __init__(self, node: Node, cache: Cache) -> None:
        client: Any = node.client()

        def shared(number: int) -> None:
            pipeline = client.pipeline(transaction=False).execute_command("SELECT", cache.database).set(f"page:s{number}", cache.value)
            reply = pipeline.execute_command("SELECT", 0).lpush("jobs", number).execute(raise_on_error=False)[-1]
            if isinstance(reply, redis.RedisError):
                raise reply

        self.writers = {"LPUSH": Writer(node.rig, lambda number: client.lpush("jobs", number), 0.02),
                        "script": Writer(node.rig, lambda number: client.eval(PUSH, 1, "jobs", number), 0.02),
                        "shared": Writer(node.rig, shared, 0.1)}

    def judge(self, node: Node, full_since: float) -> None:
        for name, writer in self.writers.items():
            assert not writer.errors, f"{name} was refused {len(writer.errors)} times: {writer.errors[0]}"
            fitting, full = (max((each.replied - each.sent for each in writer.acknowledged if (each.sent > full_since) == is_full), default=0)
                             for is_full in (False, True))
            print(f"  {name}: at most {1000 * fitting:.0f} ms while the cache fits, then {1000 * full:.0f} ms")
            node.rig.verdict.target(full <= fitting + MAX_DELAY_SECONDS, f"{name} took {full - fitting:.2f} s longer beside a full cache")
        assert node.call("LLEN", "jobs") == sum(len(each.acknowledged) for each in self.writers.values()), "jobs were lost"


def run_mix(rig: Rig, mix: Mix, options: argparse.Namespace) -> None:
    node, limit = start(rig, mix, options)
    node.call("HSET", "order:1", "state", "paid")
    cache = Cache(node, mix)
    queue = Queue(node, cache)
    sizes: list[int] = []

    def look() -> dict[str, Any]:
        assert all(each.thread.is_alive() for each in cache.writers), "a client of the cache has failed"
        info: dict[str, Any] = node.call("INFO", "cache")
        sizes.append(info["cache_used_bytes"])
        return info

    rig.until("the first eviction", lambda: look()["cache_evicted_keys"], 0.2, 1800)
    full_since, last_key = time.monotonic(), cache.written_keys() * (100 + options.turnover) // 100
    node.call("DEL", "order:1")
    deleted = int(node.call("HISTORY", "order:1", "NOVALUES")[0][0])
    sizes.clear()
    rig.until("the cache's turnover", lambda: look() and cache.written_keys() >= last_key, 0.2, 1800)
    for writer in (*cache.writers, *queue.writers.values()):
        writer.finish()

    info = node.call("INFO", "all")
    print(f"  cache: {min(sizes) // MB} to {max(sizes) // MB} of {limit // MB} MB, limited by {info.get('cache_limited_by')};"
          f" {cache.refusals} of its writes refused; {info['data_bytes'] // MB} MB in all, {info['history_bytes'] // MB} MB of history")
    queue.judge(node, full_since)
    assert min(sizes) >= limit / 4, "the cache has shrunk below a quarter of its limit"
    run(*rig.heartwood, "rewind", "-h", HOST, "-p", node.port, "--match", "order:*", "--yes", "--to", f"@{deleted - 1}", "--until", f"@{deleted}")
    assert node.call("HGET", "order:1", "state") == b"paid"
    if mix.cap == "drop-in":
        assert "warning_DumpFailed" not in info, info["warning_DumpFailed"]
    compare_with_fresh_count(node)
    if mix.cap == "drop-in":
        judge_last_export(node)


def compare_with_fresh_count(node: Node) -> None:
    """Without a limit nothing is evicted, so both counts see the same keys."""
    limit = node.info("cache_max_bytes")
    node.call("CONFIG", "SET", "cache-max-bytes", 0)
    counted = node.info("cache_used_bytes")
    node.process.kill()
    node.start()
    node.await_reply()
    node.rig.until("a fresh count", lambda: node.info("cache_counted"), 0.2)
    fresh = node.info("cache_used_bytes")
    print(f"  counted {counted / fresh:.3f} of a fresh count", flush=True)
    assert abs(counted - fresh) <= fresh / 10
    node.call("CONFIG", "SET", "cache-max-bytes", limit)


def judge_last_export(node: Node) -> None:
    """Redis must find the order and the jobs in the file of the stop."""
    require("redis-server")
    jobs = node.call("LLEN", "jobs")
    node.process.stop()
    back = Node(node.rig, "redis", "--save", "")
    back.directory = node.directory
    back.start(program=["redis-server"])
    back.await_reply()
    assert back.call("LLEN", "jobs") == jobs and back.call("HGET", "order:1", "state") == b"paid"
    has_cache = "export leaves the cache out" not in node.process.log.read_text().rsplit("before the stop")[-1]
    print(f"  Redis has loaded the last export, {'with' if has_cache else 'without'} the cache")
