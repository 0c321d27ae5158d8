"""Large work that an earlier release served must still run, with the default settings.

For each shape of work and size of memory, the check searches a ladder of sizes whose steps are a fifth apart. It finds
the highest step that one of the releases serves within ten seconds, each on a new node. This build must serve that size.
On a busy machine, the node's CPU time counts if it is less than the wall time.
"""
from __future__ import annotations

import contextlib
import shutil
import socket
import time
from collections.abc import Callable, Sequence
from concurrent.futures import ThreadPoolExecutor
from typing import NamedTuple

import redis

from rig import BOUND_SECONDS, HOST, Failed, Rig, require_linux
from rig.builds import (BUILD_HELP, LAST_RELEASE, RELEASE_0_5, RELEASE_0_6, RELEASE_0_7, RELEASE_0_8, RELEASE_0_9, RELEASE_0_10, RELEASE_0_11,
                        launcher_of)
from rig.servers import Node, encode, start_server

LIMIT_SECONDS = 10
STEP = 1.2
MEMORIES = ["512m", "1g"]
OK, QUEUED = b"+OK\r\n", b"+QUEUED\r\n"


class NotServed(Exception):
    """The node gave another reply than the expected one, or took too long."""


class Trial(contextlib.ExitStack):
    """The clients of one new node."""

    def __init__(self, node: Node, limit_seconds: float) -> None:
        super().__init__()
        self.node, self.limit_seconds = node, limit_seconds
        self.start_clock()
        self.sender = self.enter_context(ThreadPoolExecutor(1))
        self.callback(node.process.kill)  # This also ends a send that the node does not read.

    def start_clock(self) -> None:
        self.began, self.began_cpu_micros = time.monotonic(), self.node.cpu_micros_without_jit()

    def seconds(self) -> float:
        return min(time.monotonic() - self.began, (self.node.cpu_micros_without_jit() - self.began_cpu_micros) / 1e6)

    def require_time(self) -> None:
        if self.seconds() > self.limit_seconds or time.monotonic() - self.began > BOUND_SECONDS:
            raise NotServed("too slow")

    def send(self, request: bytes, client: socket.socket | None = None) -> socket.socket:
        client = client or self.enter_context(socket.create_connection((HOST, self.node.port)))
        self.sender.submit(client.sendall, request)
        return client

    def receive(self, client: socket.socket, most_bytes: int) -> bytes:
        """Returns nothing if no reply has arrived."""
        try:
            if part := client.recv(most_bytes, socket.MSG_DONTWAIT):
                return part
        except BlockingIOError:
            return b""
        raise NotServed("disconnected")

    def expect(self, client: socket.socket, reply: bytes) -> None:
        offset = 0
        while offset < len(reply):
            self.require_time()
            part = self.receive(client, len(reply) - offset)
            if not reply.startswith(part, offset):
                raise NotServed((part[max(0, part.find(b"-")):] + self.receive(client, 80))[:80])
            offset += len(part)
            time.sleep(0 if part else 0.02)

    def call(self, reply: bytes, *command: object) -> None:
        self.expect(self.send(encode(command)), reply)

    def block(self, count: int, *command: object) -> list[socket.socket]:
        """Lets clients begin to wait, one after the other."""
        request, clients = encode(command), list[socket.socket]()
        while len(clients) < count:
            clients.append(self.send(request))
            while self.node.call("INFO", "clients")["blocked_clients"] < len(clients):
                self.require_time()
                if reply := self.receive(clients[-1], 80):
                    raise NotServed(reply)
                time.sleep(0.02)
        return clients


Work = Callable[[Trial, int], None]


def names(count: int) -> list[str]:
    return [f"user:{number}" for number in range(count)]


def transactions(count: int, reply: bytes, command: str, *more: object) -> Work:
    """Transactions that are all queued before the first one runs."""
    def work(trial: Trial, size: int) -> None:
        queue = b"MULTI\r\n" + b"".join(encode([command, name, *more]) for name in names(size))
        clients = [trial.send(queue) for _ in range(count)]
        for client in clients:
            trial.expect(client, OK + QUEUED * size)
        for client in clients:
            trial.expect(trial.send(b"EXEC\r\n", client), b"*%d\r\n" % size + reply * size)
    return work


def watch(trial: Trial, size: int) -> None:
    keys = names(size)
    requests = [encode(["WATCH", *keys[first:first + 1000]]) for first in range(0, size, 1000)]
    client = trial.send(b"".join(requests) + b"MULTI\r\nSET done 1\r\nEXEC\r\n")
    trial.expect(client, OK * len(requests) + OK + QUEUED + b"*1\r\n" + OK)


def script(body: str) -> Work:
    return lambda trial, size: trial.call(b":1\r\n", "EVAL", f"local size = {size} {body} return 1", 0)


def delete_excluded(trial: Trial, size: int) -> None:
    """The streams are older than their exclusion from history, so the store keeps their rows."""
    fill = "for n=0+ARGV[1],ARGV[1]+9999 do redis.call('XADD','page:'..n,'1-1','f','v') end return 1"
    for first in range(1, size + 1, 10_000):
        trial.call(b":1\r\n", "EVAL", fill, 0, first)
        trial.start_clock()
    trial.call(OK, "CONFIG", "SET", "history-exclude-pattern", "page:*")
    script("for n=1,size do redis.call('DEL','page:'..n) end")(trial, size)


def pops(count: int, keys_of: Callable[[int], list[str]]) -> Work:
    def work(trial: Trial, size: int) -> None:
        clients = trial.block(count, "BLPOP", *keys_of(size), "last", 0)
        trial.call(b":%d\r\n" % count, "RPUSH", "last", *["job"] * count)
        for client in clients:
            trial.expect(client, encode(["last", "job"]))
    return work


def xread(trial: Trial, size: int) -> None:
    client, = trial.block(1, "XREAD", "BLOCK", 0, "STREAMS", *names(size), "last", *["$"] * size, 0)
    trial.call(b"$3\r\n1-1\r\n", "XADD", "last", "1-1", "f", "v")
    trial.expect(client, b"*1\r\n*2\r\n$4\r\nlast\r\n*1\r\n*2\r\n$3\r\n1-1\r\n" + encode(["f", "v"]))


class Shape(NamedTuple):
    unit: str
    work: Work
    first_sizes: tuple[int, int]  # Where the search begins, for each memory. A good guess only saves time.


SHAPES = {
    "multi": Shape("SETs in a transaction", transactions(1, OK, "SET", 1), (216_000, 480_000)),
    "multi-reads": Shape("GETs in a transaction", transactions(1, b"$-1\r\n", "GET"), (250_000, 650_000)),
    "multi-eight": Shape("SETs in each of 8 transactions", transactions(8, OK, "SET", 1), (55_000, 140_000)),
    "multi-values": Shape("SETs of 10 KB in each of 8", transactions(8, OK, "SET", "v" * 10_000), (250, 650)),
    "watch": Shape("watched keys", watch, (400_000, 1_000_000)),
    "script-writes": Shape("HSETs in a script", script("for n=1,size do redis.call('HSET','seen',n,1) end"),
                           (250_000, 650_000)),
    "script-floats": Shape("INCRBYFLOATs in a script", script("for n=1,size do redis.call('INCRBYFLOAT','sum',0.1) end"),
                           (700_000, 700_000)),
    "script-table": Shape("items of table.remove(q, 1)",
                          script("local q={} for n=1,size do q[n]=n end while #q>0 do table.remove(q,1) end"),
                          (38_000, 38_000)),
    "script-excluded": Shape("DELs without history in a script", delete_excluded, (136_000, 340_000)),
    "blpop": Shape("keys of a BLPOP", pops(1, names), (216_000, 600_000)),
    "blpop-workers": Shape("keys that 50 clients wait for", pops(50, names), (900, 2100)),
    "blpop-names": Shape("keys of 1 KB that 8 clients wait for",
                         pops(8, lambda size: [name.ljust(1000, "x") for name in names(size)]), (530, 1100)),
    "xread": Shape("streams of a blocked XREAD", xread, (90_000, 235_000)),
}


def attempt(rig: Rig, launcher: Sequence[str], memory: str, shape: Shape, size: int, limit_seconds: float) -> float | str:
    """Returns the seconds in which a new node has served the work, or else the reason why it has not."""
    node = start_server(rig, "node" if launcher is rig.heartwood else "release", "--cluster-allow-cross-slot", "yes",
                        program=["env", f"HEARTWOOD_MEMORY={memory}", *launcher, "server"])
    node.await_version()
    try:
        with Trial(node, limit_seconds) as trial:
            shape.work(trial, size)
            trial.call(OK, "SET", "alive", 1)
            seconds = trial.seconds()
        return seconds
    except (NotServed, OSError, redis.RedisError) as failure:
        return str(failure)
    finally:
        shutil.rmtree(node.directory)


def search(rig: Rig, releases: dict[str, list[str]], memory: str, shape: Shape) -> tuple[int, str]:
    """Returns the largest size that a release serves, and which release that is."""
    def served_by(size: int) -> str:
        for name, launcher in releases.items():
            result = attempt(rig, launcher, memory, shape, size, LIMIT_SECONDS)
            if isinstance(result, float):
                return f"{name} in {result:.1f} s"
            print(f"    {name} fails at {size:,}: {result}")
        return ""

    def size_at(step: int) -> int:
        return int(shape.first_sizes[MEMORIES.index(memory)] * STEP ** step)

    served: dict[int, str] = {}
    failed: list[int] = []
    step = 0
    while not served or max(served) + 1 not in failed:
        assert size_at(step), "no release serves this shape at any size"
        if found := served_by(size_at(step)):
            served[step] = found
        else:
            failed.append(step)
        step = (max(served) + min(failed)) // 2 if served and failed else 2 * step or (1 if served else -1)
    return size_at(max(served)), served[max(served)]


def largest(rig: Rig) -> None:
    rig.option("--releases", [RELEASE_0_5, RELEASE_0_6, RELEASE_0_7, RELEASE_0_8, RELEASE_0_9, RELEASE_0_10, RELEASE_0_11, LAST_RELEASE],
               f"each {BUILD_HELP}")
    rig.option("--shapes", list(SHAPES), "the kinds of work", choices=SHAPES, metavar="SHAPE")
    rig.option("--memory", MEMORIES, "of the node", choices=MEMORIES)
    options = rig.parse()
    rig.allow_errors("", of="release")  # The search goes beyond what a release can serve.
    require_linux()
    releases = {name: launcher_of(name) for name in options.releases}
    failures = []
    for name in options.shapes:
        for memory in options.memory:
            size, found = search(rig, releases, memory, SHAPES[name])
            result = attempt(rig, rig.heartwood, memory, SHAPES[name], size, BOUND_SECONDS)
            verdict = f"in {result:.1f} s" if isinstance(result, float) else f"FAILS: {result}"
            print(f"{name}, {memory}: {size:,} {SHAPES[name].unit}: {found}, this build {verdict}")
            if isinstance(result, str):
                failures.append(f"{name} at {memory}")
    if failures:
        raise Failed(f"this build does not serve {', '.join(failures)}")
