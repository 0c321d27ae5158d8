"""Commands that a client has given up on, or will send again, at three nodes with their defaults.

freezes: SIGSTOP stops the node that Sentinel names as the master, or a follower. Clients send it writes, time out, and
write newer values at another node. After the thaw, the newer values must stand. One client takes Redisson's lock, and keeps
its connection after the timeout, as Redisson does. An idle client must keep its connection. In the last round,
SENTINEL FAILOVER asks for another master during the freeze, which ends as soon as that one has the newer values.

pipelines: clients pipeline EXISTS and INCR to a follower, while both other nodes hang. As go-redis does, they resend a
pipeline whose first reply is an error such as CLUSTERDOWN, and report only the last attempt. An increment that was reported
as not executed must not have run, none may run twice, and none may be sent again after UNCERTAIN.
"""
from __future__ import annotations

import collections
import contextlib
import itertools
import signal
import socket
import threading
import time
from collections.abc import Callable, Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor

from rig import Rig
from rig.cluster import Cluster, three_members
from rig.servers import Member, Server, encode, retry

TIMEOUT_SECONDS = 0.1
NEW_CONNECTIONS = 300  # More than a node accepts in one turn.
LOCK = ("if redis.call('exists', KEYS[1]) == 0 or redis.call('hexists', KEYS[1], ARGV[1]) == 1 then "
        "return redis.call('hincrby', KEYS[1], ARGV[1], 1) end return 0")

HANG_SECONDS = 3
PIPELINE_CLIENTS = 16
# The defaults of go-redis.
RETRIED = b"-CLUSTERDOWN ", b"-LOADING ", b"-TRYAGAIN ", b"-MASTERDOWN ", b"-READONLY "
BACKOFF_SECONDS = 0.008, 0.016, 0.032


@contextlib.contextmanager
def frozen(nodes: Sequence[Member], seconds: float) -> Iterator[None]:
    """The freeze lasts longer if the body does."""
    for node in nodes:
        node.process.send_signal(signal.SIGSTOP)
    end = time.monotonic() + seconds
    try:
        time.sleep(0.01)  # The signal reaches each thread in its own time.
        yield
        time.sleep(max(0.0, end - time.monotonic()))
    finally:
        for node in nodes:
            node.process.send_signal(signal.SIGCONT)


def ask(client: socket.socket, *command: object) -> bytes:
    """Without a command, it only reads. Returns no bytes if the node has closed the connection."""
    with contextlib.suppress(ConnectionError):
        client.sendall(encode(command) if command else b"")
        return client.recv(1000)
    return b""


def freeze_once(rig: Rig, nodes: Cluster[Member], victim: Member, name: str, seconds: int,
                before_newer_write: Callable[[], object] = lambda: None) -> None:
    other = nodes.follower_of(victim)
    pooled, locker, idle = victim.sockets(3)
    for client in pooled, locker, idle:
        assert ask(client, "PING") == b"+PONG\r\n"
    keys = [f"{name}:{number}" for number in range(1 + NEW_CONNECTIONS)]
    with frozen([victim], seconds):
        leaving = [pooled, *victim.sockets(NEW_CONNECTIONS)]
        for client, key in zip(leaving, keys):
            client.sendall(encode(["SET", key, "paid"]))
        locker.sendall(encode(["EVAL", LOCK, 1, f"{name}:lock", "owner"]))
        time.sleep(TIMEOUT_SECONDS)
        for client in leaving:
            client.close()
        before_newer_write()
        retry(rig, "the newer write", lambda: other.call("MSET", *itertools.chain(*((key, "shipped") for key in keys))))
    ask(locker)
    retry(rig, "a write through the thawed node", lambda: victim.call("SET", "thawed", name))
    rig.until("the end of the old connections", lambda: victim.info("connected_clients") <= 3)
    nodes.await_equal_digests()

    overwritten = sum(value != b"shipped" for value in other.call("MGET", *keys))
    locks = other.call("EXISTS", f"{name}:lock")
    is_idle_kept = ask(idle, "SET", "idle", name) == b"+OK\r\n"
    victim.connections.close()
    print(f"{name}: {overwritten} of {len(keys)} values overwritten, {locks} old locks, the idle client {'stays' if is_idle_kept else 'is closed'}")
    rig.verdict.expect(not overwritten and not locks, f"{name}: {overwritten + locks} old writes have run")
    rig.verdict.expect(is_idle_kept, f"{name}: an idle client has lost its connection")


def freezes(rig: Rig, lengths: Sequence[int], flags: Sequence[str]) -> None:
    nodes = three_members(rig, "--sentinel-master-name", "check", *flags, prefix="frozen-")
    sentinels = [Server(rig, next(rig.ports)) for _ in nodes]
    for node, sentinel in zip(nodes, sentinels):
        node.flags += ["--sentinel-port", sentinel.port]
    nodes.start()

    def master() -> Member | None:
        ports = {int(sentinel.call("SENTINEL", "GET-MASTER-ADDR-BY-NAME", "check")[1]) for sentinel in sentinels}
        return next((node for node in nodes if {node.port} == ports), None)

    for seconds, role in itertools.product(lengths, ("master", "follower")):
        leader, named = nodes.leader(), retry(rig, "one master", master)
        victim = named if role == "master" else next(node for node in nodes if node not in (leader, named))
        freeze_once(rig, nodes, victim, f"{role}-{seconds}s", seconds)

    named = retry(rig, "one master", master)
    asked = next(sentinel for node, sentinel in zip(nodes, sentinels) if node is not named)

    def switch() -> None:
        retry(rig, "the request for a switch", lambda: asked.call("SENTINEL", "FAILOVER", "check"))
        rig.until("another master", lambda: int(asked.call("SENTINEL", "GET-MASTER-ADDR-BY-NAME", "check")[1]) != named.port, 0.01)

    freeze_once(rig, nodes, named, "switch", 0, switch)
    for node in nodes:
        node.process.kill()


def increment(rig: Rig, client: socket.socket, number: int, stop: threading.Event) -> dict[str, bytes]:
    """Returns the reply that the application sees for each key."""
    seen: dict[str, bytes] = {}
    lines = client.makefile("rb")
    while not stop.wait(0.002):
        key = f"counter:{number}:{len(seen)}"
        for backoff in 0, *BACKOFF_SECONDS:
            time.sleep(backoff)
            client.sendall(encode(["EXISTS", key]) + encode(["INCR", key]))
            first, seen[key] = lines.readline(), lines.readline()
            assert seen[key], "the follower has closed a connection"
            if not first.startswith(RETRIED):
                break
            rig.verdict.expect(seen[key].startswith(RETRIED), f"{key} is sent again after {seen[key]!r}")
    return seen


def pipelines(rig: Rig, rounds: int, flags: Sequence[str]) -> None:
    nodes = three_members(rig, *flags, prefix="piped-").start()
    counts: collections.Counter[str] = collections.Counter()
    for number in range(rounds):
        follower, stop = nodes.follower_of(nodes.leader()), threading.Event()
        with ThreadPoolExecutor(PIPELINE_CLIENTS) as threads:
            try:
                results = [threads.submit(increment, rig, client, number * PIPELINE_CLIENTS + position, stop)
                           for position, client in enumerate(follower.sockets(PIPELINE_CLIENTS))]
                time.sleep(0.5)
                with frozen([node for node in nodes if node is not follower], HANG_SECONDS):
                    pass
                nodes.await_ready()
            finally:
                stop.set()
        nodes.await_equal_digests()
        seen = {key: reply for result in results for key, reply in result.result().items()}
        for reply, value in zip(seen.values(), follower.call("MGET", *seen)):
            kind = "not executed" if reply.startswith(RETRIED) else "uncertain" if reply.startswith(b"-UNCERTAIN ") else "acknowledged"
            counts[kind] += 1
            counts["wrong"] += int(value or 0) not in {"not executed": [0], "uncertain": [0, 1], "acknowledged": [1]}[kind]
    print("increments:", ", ".join(f"{counts[kind]} {kind}" for kind in ("acknowledged", "uncertain", "not executed", "wrong")))
    rig.verdict.expect(not counts["wrong"], f"{counts['wrong']} counters contradict their replies")
    rig.verdict.expect_judged(counts["not executed"] > 0, "no increment was refused")


def old_commands(rig: Rig) -> None:
    rig.option("--parts", ["freezes", "pipelines"], "what to check", choices=["freezes", "pipelines"])
    rig.option("--seconds", [1, 2, 10], "the lengths of the freezes", type=int)
    rig.option("--rounds", 3, "how often the peers of the follower hang")
    options = rig.parse("flags for the nodes")
    if "freezes" in options.parts:
        freezes(rig, options.seconds, options.rest)
    if "pipelines" in options.parts:
        pipelines(rig, options.rounds, options.rest)
