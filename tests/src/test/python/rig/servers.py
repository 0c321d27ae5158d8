"""Starts nodes, clusters and other servers on loopback, sends them commands, and measures them."""
from __future__ import annotations

import contextlib
import csv
import os
import socket
from collections.abc import Sequence
from pathlib import Path
from typing import Any

import redis
from redis.backoff import NoBackoff
from redis.retry import Retry

from rig import BOUND_SECONDS, HOST, ROOT, Process, Rig, run


def encode(words: Sequence[object]) -> bytes:
    """A command in RESP, for a plain socket. Its words must be ASCII."""
    return (f"*{len(words)}\r\n" + "".join(f"${len(str(word))}\r\n{word}\r\n" for word in words)).encode()


class Server:
    """A port that speaks Redis' protocol."""

    def __init__(self, rig: Rig, port: int) -> None:
        self.rig, self.port = rig, port
        self.login: dict[str, Any] = {}  # The password and the TLS options of new clients.

    def client(self, **options: Any) -> redis.Redis[bytes]:
        """It never repeats a command, which would hide a failure."""
        return redis.Redis(HOST, self.port, socket_timeout=BOUND_SECONDS, retry=Retry(NoBackoff(), 0), **self.login | options)

    def call(self, *command: object, **options: Any) -> Any:
        client: Any = self.client(**options)
        try:
            return client.execute_command(*command)
        finally:
            client.connection_pool.disconnect()

    def accepts(self, *command: object, **options: Any) -> bool:
        with contextlib.suppress(redis.RedisError):
            self.call(*command, **options)
            return True
        return False

    def await_reply(self, *command: object) -> None:
        """Without a command, waits until the server serves data."""
        self.rig.until(f"a reply from port {self.port}", lambda: self.accepts(*command or ("EXISTS", "any")))

    def info(self, field: str) -> Any:
        return self.call("INFO", "all")[field]

    def await_version(self) -> None:
        """Waits for the highest cluster version that this node accepts."""
        highest = int(self.call("CONFIG", "GET", "cluster-version-max")[1])
        self.rig.until(f"cluster version {highest}", lambda: self.info("raft_cluster_version") == highest)

    def sockets(self, count: int) -> list[socket.socket]:
        return [self.rig.enter_context(socket.create_connection((HOST, self.port), BOUND_SECONDS)) for _ in range(count)]

    def benchmark(self, flags: str, *more: object) -> dict[str, float]:
        """Runs redis-benchmark with values of 100 bytes. Returns its columns, such as rps and p99_latency_ms."""
        output = run("redis-benchmark", "-h", HOST, "-p", self.port, "-d", 100, "--csv", *flags.split(), *more)
        row = next(csv.DictReader(line for line in output.splitlines() if line.startswith('"')))
        return {name: float(value) for name, value in row.items() if name != "test"}

    def cpu_micros(self) -> float:
        """Includes children that have ended, such as Redis' rewrites of its log. Linux only."""
        fields = Path(f"/proc/{self.info('process_id')}/stat").read_text().rpartition(")")[2].split()
        return sum(map(int, fields[11:15])) * 1e6 / os.sysconf("SC_CLK_TCK")


class Node(Server):
    """A process of Heartwood, Redis or Kvrocks. It keeps its ports and its directory between starts."""

    process: Process

    def __init__(self, rig: Rig, name: str, *flags: object) -> None:
        super().__init__(rig, next(rig.ports))
        self.name, self.directory = name, rig.directory / name
        self.flags = ["--port", self.port, *flags]

    def start(self, *flags: object, program: Sequence[str] = ()) -> None:
        """Does not wait. The default program is heartwood server."""
        self.process = Process(self.rig, self.name, *program or [*self.rig.heartwood, "server"],
                               "--bind", HOST, "--dir", self.directory, *self.flags, *flags)

    def cpu_micros_without_jit(self) -> float:
        """Leaves out the JIT compiler, whose work ends at some point. Linux only."""
        nanos = 0
        for task in Path(f"/proc/{self.process.pid}/task").iterdir():
            with contextlib.suppress(FileNotFoundError, ProcessLookupError):
                if "Compiler" not in (task / "comm").read_text():
                    nanos += int((task / "schedstat").read_text().split()[0])
        return nanos / 1000


class Member(Node):
    """A node of a cluster. Its port is the proxy port."""

    def __init__(self, rig: Rig, number: int) -> None:
        super().__init__(rig, f"n{number}")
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


def three_members(rig: Rig, *flags: object) -> list[Member]:
    """Lays out a cluster whose nodes the check starts and stops."""
    members = [Member(rig, number) for number in (1, 2, 3)]
    for member in members:
        member.enrol(members, "bootstrap", *flags)
    return members


def start_server(rig: Rig, name: str, *flags: object, program: Sequence[str] = ()) -> Node:
    node = Node(rig, name, *flags)
    node.directory.mkdir(mode=0o700, exist_ok=True)
    node.start(program=program)
    node.await_reply()
    return node


def start_cluster(rig: Rig, name: str, count: int, *flags: str, launcher: Sequence[str] = ()) -> list[Server]:
    """Runs heartwood cluster start, which divides the machine among the nodes. Returns their proxy ports."""
    command, directory, base = [*(launcher or rig.heartwood), "cluster"], rig.directory / name, rig.base_port()
    rig.callback(lambda: directory.exists() and run(*command, "stop", "--dir", directory))
    run(*command, "start", "--dir", directory, "--base-port", base, "--nodes", count, *flags)
    nodes = [Server(rig, base + 101 + position) for position in range(count)]
    for node in nodes:
        if "--tls" in flags:
            node.login = {"ssl": True, "ssl_ca_certs": directory / "tls/ca.crt"}
        node.await_version()
    return nodes


def leader_of(nodes: Sequence[Server]) -> int:
    """Waits until exactly one node leads, and returns its position."""
    def only_leader() -> list[int] | None:
        found = [position for position, node in enumerate(nodes) if node.info("raft_role") == "leader"]
        return found if len(found) == 1 else None

    return int(nodes[0].rig.until("a leader", only_leader)[0])


def make_leader(nodes: Sequence[Member], wanted: Member) -> None:
    def leads() -> bool:
        leader = nodes[leader_of(nodes)]
        if leader is not wanted:
            leader.accepts("RAFT", "TRANSFER", wanted.name)
        return leader is wanted

    wanted.rig.until(f"{wanted.name} leads", leads, 0.2)


def await_equal_digests(nodes: Sequence[Server]) -> None:
    def states() -> set[object]:
        infos = [node.call("INFO", "raft") for node in nodes]
        return {(info["raft_applied_index"], info["raft_state_digest"]) for info in infos}

    nodes[0].rig.until("equal digests", lambda: len(states()) == 1)
