"""Runs seven libraries with their default options through Sentinel, while the master is killed, frozen or switched.

Each fault gets a new cluster, a new Redis with two replicas and three Sentinels, and new clients for both. Whatever resumes on
Redis must resume on Heartwood, first while the fault lasts, and again after its end. go-redis is only imitated.

A client program takes the ports of the Sentinels. Each library appends 1, 2, 3 and so on to the list with its name, one at a
time, and subscribes to a channel. It prints "LIBRARY acknowledged N", "LIBRARY failed N ERROR" and "LIBRARY message TEXT".
The list shows the order in which the writes ran. So a number after a later acknowledged one would have overwritten that one.
"""
from __future__ import annotations

import re
import signal
import time
from collections.abc import Sequence
from typing import NamedTuple

from rig import ROOT, Process, Rig, Skipped, peer, require, require_linux, run
from rig.builds import JAVA
from rig.clients import class_path_of
from rig.cluster import three_members
from rig.products import Sentinel
from rig.servers import Node, Server, attempt

LIBRARIES = ["redis-py", "node-redis", "ioredis", "Lettuce", "Jedis", "Redisson", "go-redis"]
SOURCES = ROOT / "tests/src/test/sentinel-clients"
NAME = "check"
REDIS_SECONDS = 15  # What has not resumed on Redis by then counts as stuck.
HEARTWOOD_SECONDS = 40
FOLLOWERS_FREEZE_SECONDS = 3
NOT_EXECUTED = re.compile(r"CLUSTERDOWN|ClusterDownError|LOADING|BusyLoadingError|TRYAGAIN|TryAgainError")

Programs = dict[str, list[object]]


class Fault(NamedTuple):
    signal: int  # For the master. Without one, it gets SENTINEL FAILOVER.
    is_first_sentinel: bool = False  # Clients list the master's Sentinel first, and Redis' Sentinel fails too. Otherwise it is last.
    hits_followers: bool = False


FAULTS = {"kill": Fault(signal.SIGKILL), "kill-first": Fault(signal.SIGKILL, is_first_sentinel=True),
          "freeze": Fault(signal.SIGSTOP), "freeze-first": Fault(signal.SIGSTOP, is_first_sentinel=True),
          "switch": Fault(0), "freeze-followers": Fault(signal.SIGSTOP, hits_followers=True)}


class Store:
    """Three servers, their Sentinels, and the clients."""

    def __init__(self, rig: Rig, name: str, nodes: Sequence[Node], sentinels: Sequence[Server]) -> None:
        self.rig, self.name, self.nodes, self.sentinels = rig, name, nodes, sentinels
        self.first_master = nodes.index(rig.until(f"a master of {name}", lambda: self.master_at(0)))
        self.witness = (self.first_master + 1) % 3
        self.clients: list[Process] = []
        self.victims: list[Process] = []

    def master_at(self, position: int) -> Node | None:
        address = attempt(lambda: self.sentinels[position].call("SENTINEL", "GET-MASTER-ADDR-BY-NAME", NAME))
        return next((node for node in self.nodes if isinstance(address, list) and node.port == int(address[1])), None)

    def start_clients(self, programs: Programs, fault: Fault) -> None:
        order = [(self.first_master + step + (not fault.is_first_sentinel)) % 3 for step in range(3)]
        ports = [self.sentinels[position].port for position in order]
        self.clients = [Process(self.rig, f"{self.name}-{name}", *command, *ports) for name, command in programs.items()]

    def begin(self, fault: Fault) -> None:
        if not fault.signal:
            self.sentinels[self.witness].call("SENTINEL", "FAILOVER", NAME)
            return
        self.victims = [node.process for position, node in enumerate(self.nodes) if (position == self.first_master) != fault.hits_followers]
        if fault.is_first_sentinel and isinstance(sentinel := self.sentinels[self.first_master], Node):
            self.victims.append(sentinel.process)
        for victim in self.victims:
            if fault.signal == signal.SIGKILL:
                victim.kill()
            else:
                victim.send_signal(fault.signal)

    def end(self) -> None:
        for victim in self.victims:
            if victim.poll() is None:
                victim.send_signal(signal.SIGCONT)
            else:
                assert isinstance(victim.args, list)
                Process(self.rig, victim.name, *victim.args)

    def has_switched(self) -> bool:
        return self.master_at(self.witness) not in (None, self.nodes[self.first_master])

    def publish(self, text: str) -> None:
        if master := self.master_at(self.witness):
            master.accepts("PUBLISH", "news", text, socket_timeout=1)

    def printed(self, library: str, event: str) -> list[str]:
        return [rest for client in self.clients for rest in re.findall(rf"(?m)^{library} {event} (.*)\n", client.log.read_text())]


class Progress:
    """The seconds after which each library's commands and subscription have resumed."""

    def __init__(self, store: Store, stage: str, needs_switch: bool) -> None:
        self.store, self.stage, self.needs_switch, self.began = store, stage, needs_switch, time.monotonic()
        self.counts: dict[str, int] = {}
        self.seconds: dict[tuple[str, str], float] = {}

    def observe(self) -> bool:
        """Returns whether all have resumed."""
        if not self.counts:
            if self.needs_switch and not self.store.has_switched():
                return False
            self.counts = {library: len(self.store.printed(library, "acknowledged")) for library in LIBRARIES}
        self.store.publish(self.stage)
        for library in LIBRARIES:
            if len(self.store.printed(library, "acknowledged")) > self.counts[library] + 2:
                self.seconds.setdefault((library, "commands"), self.elapsed())
            if self.stage in self.store.printed(library, "message"):
                self.seconds.setdefault((library, "messages"), self.elapsed())
        return self.is_complete()

    def elapsed(self) -> float:
        return time.monotonic() - self.began

    def is_complete(self) -> bool:
        return len(self.seconds) == 2 * len(LIBRARIES)

    def cell(self, library: str) -> str:
        return " / ".join(f"{self.seconds[library, kind]:.1f}" if (library, kind) in self.seconds else "-" for kind in ("commands", "messages"))


def compare(rig: Rig, stores: Sequence[Store], stage: str, needs_switch: bool = False) -> list[Progress]:
    """Redis' times are only awaited if they are reported, or could excuse Heartwood."""
    ours, theirs = both = [Progress(store, stage, needs_switch) for store in stores]

    def is_decided() -> bool:
        ours.observe()
        if theirs.elapsed() < REDIS_SECONDS:
            theirs.observe()
            return ours.is_complete() and (theirs.is_complete() or not needs_switch)
        return theirs.seconds.keys() <= ours.seconds.keys() or ours.elapsed() > HEARTWOOD_SECONDS

    rig.until(f"the clients {stage}", is_decided, 0.1)
    rig.verdict.expect_judged(ours.is_complete() or bool(theirs.seconds), f"no client of Redis works {stage}")
    for library, kind in sorted(theirs.seconds.keys() - ours.seconds.keys()):
        rig.verdict.expect(False, f"{stage}: the {kind} of {library} have resumed only on Redis")
    return both


def judge_writes(rig: Rig, store: Store, fault: str, library: str) -> str:
    """The clients must have ended."""
    ran = [int(number) for number in store.nodes[store.witness].call("LRANGE", library, 0, -1)]
    acknowledged = {int(number) for number in store.printed(library, "acknowledged")}
    failed = store.printed(library, "failed")
    refused = {int(line.split()[0]) for line in failed if NOT_EXECUTED.search(line)}
    findings = {"are lost": acknowledged - set(ran),
                "ran after a newer acknowledged write": {number for position, number in enumerate(ran)
                                                         if number < max(acknowledged.intersection(ran[:position]), default=0)},
                "ran although they were reported as not executed": refused & set(ran)}
    for finding, numbers in findings.items():
        rig.verdict.expect(not numbers, f"{fault}: the writes {sorted(numbers)} of {library} {finding}")
    return f"{len(acknowledged)} | {len(failed)} | {len(refused)} | {len(ran) - len(set(ran))}"


def start_stores(rig: Rig, master_follows: bool) -> list[Store]:
    members = three_members(rig, "--sentinel-master-name", NAME)
    sentinels = [Server(rig, next(rig.ports)) for _ in members]
    for member, sentinel in zip(members, sentinels):
        member.start("--sentinel-port", sentinel.port)
    redis = Sentinel(rig, 0, down_after_millis=2000)
    members.await_ready()
    redis.await_leader()
    heartwood = Store(rig, "Heartwood", members, sentinels)
    if master_follows:
        members.make_leader(members[heartwood.first_master - 1])
    return [heartwood, Store(rig, "Redis", redis.nodes, redis.sentinels)]


def try_fault(rig: Rig, name: str, programs: Programs, master_follows: bool) -> None:
    fault = FAULTS[name]
    heartwood, _ = stores = start_stores(rig, master_follows)
    for store in stores:
        store.start_clients(programs, fault)
    for store in stores:
        start = Progress(store, "at the start", False)
        rig.until(f"all clients of {store.name}", start.observe, 0.1)
    if any(store.has_switched() for store in stores):
        rig.verdict.doubts.append(f"{name}: a master has moved before the fault")
        return

    for store in stores:
        store.begin(fault)
    if fault.hits_followers:
        time.sleep(FOLLOWERS_FREEZE_SECONDS)
    else:
        ours, theirs = compare(rig, stores, f"during {name}", needs_switch=True)
        rig.verdict.expect(heartwood.has_switched(), f"{name}: the master has not moved")
    for store in stores:
        store.end()
    for node in heartwood.nodes:
        node.await_reply()
    after = compare(rig, stores, f"after {name}")
    if fault.hits_followers:
        ours, theirs = after

    for client in heartwood.clients:
        client.kill()
    for library in LIBRARIES:
        print(f"| {name} | {library} | {ours.cell(library)} | {theirs.cell(library)} | {judge_writes(rig, heartwood, name, library)} |")


def client_programs(rig: Rig) -> Programs:
    require("node", "mvn")
    if not (ROOT / "tests/src/test/js/node_modules/redis").exists():
        raise Skipped("it needs node-redis and ioredis: run npm ci in tests/src/test/js")
    jars, classes = class_path_of(rig, SOURCES), rig.directory / "classes"
    run(f"{JAVA}c", "-proc:none", "-cp", jars, "-d", classes, SOURCES / "SentinelClients.java")
    return {"java": [JAVA, "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-cp", f"{classes}:{jars}", "SentinelClients"],
            "node": ["node", ROOT / "tests/src/test/js/sentinel-clients.mjs"],
            "python": [peer("redis-py", "python"), SOURCES / "clients.py"]}


def sentinel_clients(rig: Rig) -> None:
    rig.option("--faults", list(FAULTS), "with -first, the Sentinel that clients ask first fails with the master", choices=FAULTS)
    rig.option("--follower", False, "Heartwood's master is a follower, as after an election")
    options = rig.parse()
    require_linux()
    programs = client_programs(rig)
    print("Seconds until commands / messages resume, and the writes on Heartwood. Libraries repeat some writes by themselves.\n")
    print("| fault | library | Heartwood | Redis | acknowledged | failed | of these, not executed | repeated |")
    print("|---|---|---:|---:|---:|---:|---:|---:|")
    for name in options.faults:
        with rig.part(name) as part:
            try_fault(part, name, programs, options.follower)
