"""The cluster of all cases. Its nodes come from flags, from heartwood init, or from heartwood cluster start."""
from __future__ import annotations

import time
from collections.abc import Callable, Sequence
from pathlib import Path
from typing import Any, TypeVar

from rig import BOUND_SECONDS, Process, Rig, run
from rig.servers import Member, Node, Server, attempt

S = TypeVar("S", bound=Server)
N = TypeVar("N", bound=Node)


class Cluster(list[S]):
    """All its nodes must answer, unless it has a supervisor."""

    supervisor: Callable[[], None] | None = None  # Restarts nodes while the cluster waits.
    bound_seconds: float = BOUND_SECONDS

    def start(self: Cluster[N]) -> Cluster[N]:
        for node in self:
            node.start()
        self.await_ready()
        return self

    def until(self, what: str, condition: Callable[[], object], seconds: float = 0) -> Any:
        def holds() -> object:
            if not self.supervisor:
                return condition()
            self.supervisor()
            return attempt(condition)

        return self[0].rig.until(what, holds, 0.1 if self.supervisor else 0.05, seconds or self.bound_seconds)

    def pause(self, seconds: float) -> None:
        end = time.monotonic() + seconds
        self.until("the end of a pause", lambda: time.monotonic() > end)

    def await_ready(self, *command: object) -> None:
        for node in self:
            node.await_reply(*command)
            node.await_version()

    def leader(self) -> S:
        """Waits until exactly one node leads."""
        leader: S = self.until("a leader", self._only_leader)
        return leader

    def _only_leader(self) -> S | None:
        found = [node for node in self if node.call("INFO", "raft")["raft_role"] == "leader"]
        return found[0] if len(found) == 1 else None

    def follower_of(self, leader: S) -> S:
        return self[self.index(leader) - 1]

    def make_leader(self, wanted: Member) -> None:
        def leads() -> bool:
            leader: Server | None = self._only_leader()
            if leader and leader is not wanted:
                leader.accepts("RAFT", "TRANSFER", f"n{wanted.number}")
            return leader is wanted

        self.until(f"{wanted.name} leads", leads)

    def has_equal_digests(self) -> bool:
        infos = [node.call("INFO", "raft") for node in self]
        return len({(info["raft_applied_index"], info["raft_state_digest"]) for info in infos}) == 1

    def await_equal_digests(self) -> None:
        self.until("equal digests", self.has_equal_digests)


def three_members(rig: Rig, *flags: object, program: Sequence[str] = (), prefix: str = "") -> Cluster[Member]:
    """Does not start them. Several clusters of one rig need a prefix for their names."""
    members = Cluster(Member(rig, number, prefix) for number in (1, 2, 3))
    for member in members:
        member.enrol(members, "bootstrap", *flags)
        member.program = program
    return members


def start_cluster(rig: Rig, name: str, count: int, *flags: str, launcher: Sequence[str] = ()) -> Cluster[Server]:
    """Runs heartwood cluster start, which divides the machine among the nodes. Returns their proxy ports."""
    command, directory, base = [*(launcher or rig.heartwood), "cluster"], rig.directory / name, rig.base_port()
    rig.callback(lambda: directory.exists() and run(*command, "stop", "--dir", directory))
    run(*command, "start", "--dir", directory, "--base-port", base, "--nodes", count, *flags)
    nodes = Cluster(Server(rig, base + 101 + position) for position in range(count))
    for node in nodes:
        if "--tls" in flags:
            node.login = {"ssl": True, "ssl_ca_certs": directory / "tls/ca.crt"}
        node.await_version()
    return nodes


def restart_with(rig: Rig, name: str, directive: str, launcher: Sequence[str]) -> None:
    """For a cluster of start_cluster, whose command takes no directives."""
    run(*launcher, "cluster", "stop", "--dir", rig.directory / name)
    for config in (rig.directory / name).glob("node-*/node.conf"):
        config.write_text(f"{config.read_text()}\n{directive}\n")
    run(*launcher, "cluster", "start", "--dir", rig.directory / name)


class InitNode(Node):
    """Runs with the file that heartwood init has written. Its clients log in as admin."""

    def __init__(self, rig: Rig, folder: Path, host: str, port: int) -> None:
        super().__init__(rig, host)
        self.host, self.port, self.config = host, port, folder / host / "heartwood.conf"
        self.login = {"username": "admin", "password": (folder / "admin-password").read_text(),
                      "ssl": True, "ssl_ca_certs": folder / "ca.crt"}

    def start(self, *flags: object, program: Sequence[str] = ()) -> None:
        self.process = Process(self.rig, self.name, *program or [*self.rig.heartwood, "server"], self.config, *flags)


def init_cluster(rig: Rig, name: str, port: int, *hosts: str) -> tuple[Cluster[InitNode], str]:
    """Also returns what heartwood init has printed."""
    printed = run(*rig.heartwood, "init", "--out", rig.directory / name, "--port", port, *hosts)
    return Cluster(InitNode(rig, rig.directory / name, host, port) for host in hosts).start(), printed
