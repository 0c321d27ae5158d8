"""Starts nodes and other servers on loopback, sends them commands, and measures them."""
from __future__ import annotations

import contextlib
import csv
import itertools
import re
import resource
import select
import socket
import time
from collections.abc import Callable, Iterable, Sequence
from pathlib import Path
from typing import Any

import redis
from redis.backoff import NoBackoff
from redis.retry import Retry

from rig import BOUND_SECONDS, HOST, ROOT, Process, Rig, Skipped, cpu_seconds_of, run

BATCH_COMMANDS = 1000

SPARE_FILES = 1000


def encode(words: Sequence[object]) -> bytes:
    """A command in RESP, for a plain socket. Its words must be ASCII."""
    return (f"*{len(words)}\r\n" + "".join(f"${len(str(word))}\r\n{word}\r\n" for word in words)).encode()


def allow_files(count: int) -> None:
    _, hard = resource.getrlimit(resource.RLIMIT_NOFILE)
    if 0 <= hard < count + SPARE_FILES:
        raise Skipped(f"it needs ulimit -n {count + SPARE_FILES}")
    resource.setrlimit(resource.RLIMIT_NOFILE, (count + SPARE_FILES if hard < 0 else hard, hard))


def has_reply(client: socket.socket) -> bool:
    return bool(select.select([client], [], [], 0)[0])


def attempt(call: Callable[[], object]) -> object:
    """Returns None if a server fails."""
    with contextlib.suppress(redis.RedisError):
        return call()
    return None


def retry(rig: Rig, what: str, call: Callable[[], object]) -> Any:
    """Returns the call's first true value. The call must be safe to repeat."""
    return rig.until(what, lambda: attempt(call), 0.2)


class Server:
    """A port that speaks Redis' protocol."""

    def __init__(self, rig: Rig, port: int) -> None:
        self.rig, self.host, self.port = rig, HOST, port
        self.connections = rig.enter_context(contextlib.ExitStack())
        self.login: dict[str, Any] = {}  # The password and the TLS options of new clients.

    def client(self, **options: Any) -> redis.Redis[bytes]:
        """It never repeats a command, which would hide a failure."""
        options = {"socket_timeout": BOUND_SECONDS, **self.login, **options}
        return redis.Redis(self.host, self.port, retry=Retry(NoBackoff(), 0), **options)

    def call(self, *command: object, **options: Any) -> Any:
        client: Any = self.client(**options)
        try:
            return client.execute_command(*command)
        finally:
            client.connection_pool.disconnect()

    def accepts(self, *command: object, **options: Any) -> bool:
        return bool(attempt(lambda: [self.call(*command, **options)]))

    def await_reply(self, *command: object) -> None:
        """Without a command, waits until the server serves data."""
        self.rig.until(f"a reply from port {self.port}", lambda: self.accepts(*command or ("EXISTS", "any")))

    def info(self, field: str) -> Any:
        return self.call("INFO", "all")[field]

    def highest_version(self) -> int:
        """The highest cluster version that this node accepts."""
        return int(self.call("CONFIG", "GET", "cluster-version-max")[1])

    def await_version(self) -> None:
        """For an upgrade, or a new cluster of an earlier release. Their version rises some time after the start."""
        highest = self.highest_version()
        self.rig.until(f"cluster version {highest}", lambda: self.info("raft_cluster_version") == highest)

    def await_checkpoint(self, index: int | None = None) -> None:
        """Waits until a checkpoint has this entry, by default the last applied one. It asks seldom, because cases measure CPU time."""
        with self.client() as client:
            wanted = client.info("raft")["raft_applied_index"] if index is None else index
            self.rig.until("a checkpoint", lambda: client.info("raft")["raft_snapshot_index"] >= wanted, 0.2)

    def sockets(self, count: int) -> list[socket.socket]:
        return [self.connections.enter_context(socket.create_connection((self.host, self.port), BOUND_SECONDS)) for _ in range(count)]

    def send(self, *command: object) -> socket.socket:
        """Uses a new connection, and does not wait for the reply."""
        client, = self.sockets(1)
        client.sendall(encode(command))
        return client

    def has_trial(self) -> bool:
        """Whether this node warns of a script on trial, which it does after a second."""
        return "warning_ScriptOnTrial" in self.call("INFO", "server")

    def polls(self) -> bool:
        """Whether it spins between requests. Its CPU time then shows the client's pace, not the cost of a command."""
        return bool(self.call("INFO", "all").get("sizing_busy_poll_us"))

    def benchmark(self, flags: str, *more: object) -> dict[str, float]:
        """Runs redis-benchmark with values of 100 bytes. Returns its columns, such as rps and p99_latency_ms."""
        output = run("redis-benchmark", "-h", self.host, "-p", self.port, "-d", 100, "--csv", *flags.split(), *more)
        row = next(csv.DictReader(line for line in output.splitlines() if line.startswith('"')))
        return {name: float(value) for name, value in row.items() if name != "test"}

    def cpu_micros(self) -> float:
        return cpu_seconds_of(self.info("process_id")) * 1e6


class Node(Server):
    """A process of Heartwood, Redis or Kvrocks. It keeps its ports and its directory between starts."""

    process: Process
    program: Sequence[str] = ()

    def __init__(self, rig: Rig, name: str, *flags: object) -> None:
        super().__init__(rig, next(rig.ports))
        self.name, self.directory = name, rig.directory / name
        self.flags = ["--port", self.port, *flags]

    def start(self, *flags: object, program: Sequence[str] = ()) -> None:
        """Does not wait. The default program is heartwood server."""
        self.process = Process(self.rig, self.name, *program or self.program or [*self.rig.heartwood, "server"],
                               "--bind", self.host, "--dir", self.directory, *self.flags, *flags)

    def cpu_micros_without_jit(self) -> float:
        """Leaves out the JIT compiler, whose work ends at some point. Linux only."""
        return self.thread_micros(lambda name: "Compiler" not in name)

    def thread_micros(self, is_counted: Callable[[str], bool]) -> float:
        nanos = 0
        for task in Path(f"/proc/{self.process.pid}/task").iterdir():
            with contextlib.suppress(FileNotFoundError, ProcessLookupError):
                if is_counted((task / "comm").read_text()):
                    nanos += int((task / "schedstat").read_text().split()[0])
        return nanos / 1000

    def anonymous_mb(self) -> int:
        """Leaves out the page cache. Linux only."""
        return int(re.findall(r"RssAnon:\s+(\d+)", Path(f"/proc/{self.process.pid}/status").read_text())[0]) // 1024

    def settle(self) -> None:
        """Waits for the end of its background work. Linux only."""
        def is_idle() -> bool:
            before = self.thread_micros(bool)  # Asking the node would add to its CPU time.
            time.sleep(0.1)
            return self.thread_micros(bool) - before <= 20_000 and not self.call("INFO", "persistence").get("aof_rewrite_in_progress")

        self.rig.until("the end of background work", is_idle)


class Member(Node):
    """A node of a cluster. Its port is the proxy port."""

    def __init__(self, rig: Rig, number: int, prefix: str = "") -> None:
        super().__init__(rig, f"{prefix}n{number}")
        self.number, self.redirect_port, self.peer_port = number, next(rig.ports), next(rig.ports)
        self.address = f"{number}@{HOST}:{self.redirect_port}:{self.port}:{self.peer_port}:0"
        self.flags = ["--port", self.redirect_port, "--proxy-port", self.port]

    def enrol(self, members: Sequence[Member], how: str, *flags: object) -> None:
        """Adds the flags with which it founds a cluster ("bootstrap"), or waits to be added ("join")."""
        self.flags += ["--cluster-id", "check", "--node-id", self.number, f"--cluster-{how}", "yes",
                       "--cluster-members", *(member.address for member in members), *flags]


class DelayProxy(Process):
    """Forwards each port to its target, with a delay in both directions."""

    def __init__(self, rig: Rig, routes: dict[int, int]) -> None:
        super().__init__(rig, f"proxy{min(routes)}", ROOT / "heartwood", "chaos",
                         *(f"--proxy={port}={target}" for port, target in routes.items()))
        self.set_round_trip(0)

    def set_round_trip(self, millis: int) -> None:
        assert self.stdin
        self.stdin.write(b"%d\n" % millis)
        self.stdin.flush()
        self.rig.until("the proxy's new delay", lambda: self.log.read_text().endswith(f"round trip {millis} ms\n"))


def start_server(rig: Rig, name: str, *flags: object, program: Sequence[str] = ()) -> Node:
    node = Node(rig, name, *flags)
    node.directory.mkdir(mode=0o700, exist_ok=True)
    node.start(program=program)
    node.await_reply()
    return node


def cluster_version_of(rig: Rig, launcher: Sequence[str]) -> int:
    """Asks a build for its highest cluster version. A newer build works with it under that cluster-version-max."""
    with rig.part("version") as part:
        version = start_server(part, "node", program=["env", "HEARTWOOD_START_ARCHIVE=no", *launcher, "server"]).highest_version()
    return version


def force_checkpoint(*nodes: Server, then_idle_seconds: int = 0) -> None:
    """Has all nodes write their checkpoints at the same time. Afterwards they have the given checkpoint-idle-seconds."""
    applied = [node.info("raft_applied_index") for node in nodes]
    for node in nodes:
        node.call("CONFIG", "SET", "checkpoint-idle-seconds", 1)
    for node, index in zip(nodes, applied):
        node.await_checkpoint(index)
        node.call("CONFIG", "SET", "checkpoint-idle-seconds", then_idle_seconds)


def revision(node: Node) -> str:
    return f"@{node.call('TIMELINE', 'NOW')[0]}"


def send_all(node: Server, commands: Iterable[Sequence[object]]) -> None:
    """Pipelines the commands, which must all succeed."""
    remaining = iter(commands)
    with node.sockets(1)[0] as connection, connection.makefile("rb") as replies:
        while batch := list(itertools.islice(remaining, BATCH_COMMANDS)):
            connection.sendall(b"".join(map(encode, [*batch, ["PING"]])))
            while (line := replies.readline()) != b"+PONG\r\n":
                assert line and not line.startswith(b"-"), line or "the node has closed the connection"
