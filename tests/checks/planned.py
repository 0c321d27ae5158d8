"""Runs Sidekiq, BullMQ and Socket.IO through planned operations. No program may end, and each job must run exactly once.

The nodes and the libraries have their defaults. The libraries connect through Sentinel, because each node stops at some time.
A further client writes during each transfer. Its pause must not be longer than when all nodes are ready.
"""
from __future__ import annotations

import contextlib
import itertools
import statistics
import time
from collections.abc import Callable, Iterator

from rig import HOST, Rig, run
from rig.cluster import three_members
from rig.libraries import Run, await_progress, command_of
from rig.rollout import SHORT_LIVED
from rig.servers import Member, Server, attempt, retry
from rig.writer import Writer

LIBRARIES = ["socket.io", "bullmq", "sidekiq"]
MASTER = "mymaster"
SLOW_WRITE = "for n = 1, 100000 do end return redis.call('INCR', KEYS[1])"
BACKLOG_SECONDS = 2
JOB_PAUSE_SECONDS = 0.01  # As in the other programs. Without it, the jobs would leave a starting node little CPU time.
NOISE_SECONDS = 0.25
READY, BEHIND, STOPPED = "transfer to a ready node", "transfer to a node with a backlog", "stop beside a node with a backlog"


class Operator:
    """Runs one operation at a time. A new member gets the Sentinel port of the one that it replaces."""

    def __init__(self, rig: Rig, flags: list[str]) -> None:
        self.rig, self.flags = rig, flags
        self.nodes = three_members(rig, *flags, program=[*SHORT_LIVED, *rig.heartwood, "server"])
        self.sentinels = [Server(rig, next(rig.ports)) for _ in self.nodes]
        for node, sentinel in zip(self.nodes, self.sentinels):
            node.flags += ["--sentinel-port", sentinel.port]
        self.nodes.start()
        self.pauses: dict[str, list[float]] = {READY: [], BEHIND: [], STOPPED: []}
        self.replaced_count = 0

    def transfer(self) -> None:
        _, target, witness = self.roles()
        with self.timing(READY, witness):
            self.nodes.make_leader(target)

    def transfer_to_backlog(self) -> None:
        _, target, witness = self.roles()
        has_backlog = self.restart_with_backlog(target)
        with self.timing(BEHIND, witness, has_backlog):
            self.nodes.make_leader(target)

    def rolling_restart(self) -> None:
        """Stops each node as soon as the one before has opened its port."""
        leader, first, last = self.roles()
        has_backlog = self.restart_with_backlog(first)
        with self.timing(STOPPED, last, has_backlog):
            leader.process.stop()
        self.start(leader)
        last.process.stop()
        self.start(last)

    def sentinel_failover(self) -> None:
        before = self.master()
        retry(self.rig, "a failover begins", lambda: self.sentinels[0].call("SENTINEL", "FAILOVER", MASTER))
        self.rig.until("another master", lambda: self.master() is not before)

    def erase(self) -> None:
        leader, term = self.nodes.leader(), self.nodes.leader().info("raft_term")
        leader.call("SET", "person", "ada@example.com")
        run(*SHORT_LIVED, *self.rig.heartwood, "erase", "-h", HOST, "-p", leader.port, "--delete", "--yes", "person")
        print(f"  the erasure took {leader.info('raft_term') - term} elections")

    def replace(self) -> None:
        """Replaces the node of the libraries. It runs on until they have left it."""
        old = self.master()
        position = self.nodes.index(old)
        other = self.nodes[position - 1]
        retry(self.rig, f"{old.name} is removed", lambda: other.call("RAFT", "REMOVE", old.number))
        self.rig.until(f"{old.name} has only this check's connection", lambda: attempt(lambda: old.info("connected_clients")) == 1)
        old.process.stop()
        self.replaced_count += 1
        new = self.nodes[position] = Member(self.rig, len(self.nodes) + self.replaced_count)
        new.program = old.program
        new.enrol([new], "join", "--sentinel-port", self.sentinels[position].port, *self.flags)
        self.start(new)
        retry(self.rig, f"{new.name} is added", lambda: other.call("RAFT", "ADD", new.address))
        self.rig.until(f"{new.name} votes", lambda: str(other.call("INFO", "raft")).count("'vote': 'voter'") == len(self.nodes))

    def roles(self) -> tuple[Member, Member, Member]:
        """The leader, and the two followers."""
        leader = self.nodes.leader()
        first = self.nodes.follower_of(leader)
        return leader, first, self.nodes.follower_of(first)

    def master(self) -> Member:
        """Waits until all Sentinels name the same member."""
        def agreed() -> Member | None:
            ports = {int(address[1]) if (address := each.call("SENTINEL", "GET-MASTER-ADDR-BY-NAME", MASTER)) else 0 for each in self.sentinels}
            return next((node for node in self.nodes if ports == {node.port}), None)

        master: Member = retry(self.rig, "one master", agreed)
        return master

    def start(self, node: Member) -> None:
        node.start()
        node.await_reply("PING")

    def restart_with_backlog(self, node: Member) -> bool:
        """Returns whether the node still lacks a part of what was written while it was stopped."""
        node.process.stop()
        other, end = self.nodes.follower_of(node), time.monotonic() + BACKLOG_SECONDS
        with other.client() as client:
            while time.monotonic() < end:
                client.execute_command("EVAL", SLOW_WRITE, 1, "backlog")
        written = other.info("raft_applied_index")
        self.start(node)
        return bool(node.info("raft_applied_index") < written)

    @contextlib.contextmanager
    def timing(self, kind: str, witness: Member, is_judged: bool = True) -> Iterator[None]:
        """Records the longest pause of a client that writes at the witness."""
        with witness.client() as client, Writer(self.rig, lambda _: client.incr("counter"), 0.005) as writer:
            writer.await_writes()
            began = time.monotonic()
            yield
            writer.await_writes(10)
        self.rig.verdict.expect(not writer.errors, f"{kind}: writes have failed with {set(writer.errors)}")
        print(f"  {kind}: writes paused for {writer.longest_gap_seconds(began):.2f} s{'' if is_judged else ', but it had caught up'}")
        if is_judged:
            self.pauses[kind].append(writer.longest_gap_seconds(began))

    def await_rest(self) -> None:
        self.nodes.await_ready()
        self.rig.until("all nodes are fit", lambda: all(node.info("raft_problem") == "none" for node in self.nodes))


OPERATIONS: dict[str, Callable[[Operator], None]] = {
    "transfer": Operator.transfer, "backlog": Operator.transfer_to_backlog, "rolling-restart": Operator.rolling_restart,
    "sentinel-failover": Operator.sentinel_failover, "erase": Operator.erase, "replace": Operator.replace,
}


def planned(rig: Rig) -> None:
    rig.option("--operations", 30, "in all; the kinds take turns")
    rig.option("--kinds", list(OPERATIONS), "of operations", choices=OPERATIONS)
    options = rig.parse("more flags for the nodes")
    commands = {name: command_of(rig, name) for name in LIBRARIES}
    commands["sidekiq"] = [*commands["sidekiq"], JOB_PAUSE_SECONDS]
    operator = Operator(rig, options.rest)
    ports = [sentinel.port for sentinel in operator.sentinels]
    runs = [Run(rig, name, "planned", command, operator.master().port, sentinel_ports=ports) for name, command in commands.items()]
    for number, kind in zip(range(1, options.operations + 1), itertools.cycle(options.kinds)):
        print(f"operation {number}: {kind}", flush=True)
        OPERATIONS[kind](operator)
        operator.await_rest()
        await_progress(*runs)
        assert not (ended := [f"{each.name}: {each.failure()}" for each in runs if each.failure()]), f"after {kind}: {ended}"
    for each in reversed(runs):
        failure = each.finish()
        rig.verdict.expect(not failure, f"{each.name}: {failure}")
        print(f"{each.name}: {each.steps()} steps")
    operator.nodes.await_equal_digests()
    judge_pauses(rig, operator.pauses, options.kinds)


def judge_pauses(rig: Rig, pauses: dict[str, list[float]], kinds: list[str]) -> None:
    for kind, seconds in pauses.items():
        if seconds:
            print(f"{kind}: median {statistics.median(seconds):.2f} s, longest {max(seconds):.2f} s of {len(seconds)}")
    for operation, kind in ("backlog", BEHIND), ("rolling-restart", STOPPED):
        if operation in kinds:
            rig.verdict.expect_judged(bool(pauses[READY] and pauses[kind]), f"no {kind}, or no {READY}")
        if pauses[READY] and pauses[kind]:
            rig.verdict.expect_in_time(max(pauses[kind]) <= max(pauses[READY]) + NOISE_SECONDS,
                                       f"a {kind} paused writes for {max(pauses[kind]):.2f} s, and a {READY} for {max(pauses[READY]):.2f} s")
