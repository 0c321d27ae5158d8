"""What a client's timeout leaves behind: an old write that changed nothing, and the retries of a long script."""
from __future__ import annotations

import contextlib
import itertools
import os
import signal
import socket
import time
from collections.abc import Iterator

from rig import Rig, peer, run
from rig.cluster import Cluster, three_members
from rig.servers import DelayProxy, Member, Server, encode, has_reply
from rig.writer import Writer

PAUSE_SECONDS, TIMEOUT_SECONDS = 0.15, 0.1
ROUND_TRIP_MILLIS = 3
# The command that times out, and the later write of another client.
PAIRS = (("RPOP",), ("LPUSH", "job")), (("DEL",), ("SET", "mine", "NX"))
AFTER_TIMEOUT = "closes", "reads", "polls again"

SCRIPT = "local sum = 0 for i = 1, ARGV[1] do sum = sum + #redis.sha1hex(i) end return redis.call('INCR', KEYS[1])"
SAMPLE_LOOPS = 2_000_000
CALLER_TIMEOUT_SECONDS = 5
# Version 8 times out and retries by default. conda-forge has only version 7, which gets those defaults as options.
CALLER = """import sys, redis
print(redis.__version__)
retry = redis.retry.Retry(redis.backoff.ExponentialWithJitterBackoff(base=0.01, cap=1), 10)
options = {"socket_timeout": 5, "retry": retry} if redis.VERSION < (8,) else {}
try:
    print(redis.Redis(sys.argv[1], int(sys.argv[2]), **options).eval(sys.argv[3], 1, *sys.argv[4:]))
except redis.RedisError as error:
    print(error)"""


def late_no_ops(rig: Rig) -> None:
    """The nodes have their defaults. An election ends the promise, so a round with one is not judged."""
    rig.option("--rounds", 1000, "pauses of the leader", least=len(PAIRS) * len(AFTER_TIMEOUT))
    rig.option("--processors", 2, "that each node sees; its number of event loops depends on them")
    options = rig.parse()
    nodes = distant_members(rig, options.processors)
    leader = nodes.leader()
    readers = leader.client()
    for _ in range(2):  # Their rounds delay that of a no-op.
        Writer(rig, lambda _: readers.get("other"))
    lost, judged = [], 0
    for number, (pair, after) in zip(range(options.rounds), itertools.cycle(itertools.product(PAIRS, AFTER_TIMEOUT))):
        nodes.make_leader(leader)
        term = leader.info("raft_term")
        try:
            has_survived = survives(leader, f"key{number}", pair, after)
        except (AssertionError, ConnectionError):
            if nodes.leader().info("raft_term") == term:
                raise
            continue
        if nodes.leader().info("raft_term") == term:
            judged += 1
            lost += [f"{pair[0][0]}, then {after}"] * (not has_survived)
    print(f"{len(lost)} jobs or locks lost in {judged} rounds, and {options.rounds - judged} more rounds had an election")
    rig.verdict.expect(not lost, f"lost after: {sorted(set(lost))}")
    if judged < options.rounds / 2:
        rig.verdict.doubts.append("most rounds had an election")


def distant_members(rig: Rig, processors: int) -> Cluster[Member]:
    flags = f"{os.environ.get('HEARTWOOD_OPTS', '')} -XX:ActiveProcessorCount={processors}"
    nodes = three_members(rig, program=["env", f"HEARTWOOD_OPTS={flags}", *rig.heartwood, "server"])
    routes = {node.peer_port: next(rig.ports) for node in nodes}
    for node in nodes:
        node.flags += ["--cluster-port", routes[node.peer_port]]
    links = DelayProxy(rig, routes)
    nodes.start()
    links.set_round_trip(ROUND_TRIP_MILLIS)
    return nodes


def survives(leader: Member, key: str, pair: tuple[tuple[str, ...], ...], after: str) -> bool:
    """Whether the write is still there when the leader has ended all commands of the client that timed out."""
    (no_op,), (write, *arguments) = pair
    # Consecutive connections get different event loops, if the node has several.
    with idle_connection(leader) as owner, leader.send("PING") as poller:
        poller.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)  # As the libraries do. A second poll must leave at once.
        poller.recv(100)
        with paused(leader):
            poller.sendall(encode([no_op, key]))
            time.sleep(TIMEOUT_SECONDS)
            assert not has_reply(poller), "a stopped leader has replied"
            if after == "closes":
                poller.shutdown(socket.SHUT_WR)  # The leader sees the same as after a close, and its own close shows the end.
            elif after == "polls again":
                poller.sendall(encode([no_op, key]))
            owner.sendall(encode([write, key, *arguments]))
            time.sleep(PAUSE_SECONDS - TIMEOUT_SECONDS)
        if after == "reads":
            time.sleep(ROUND_TRIP_MILLIS / 3000)
            poller.sendall(encode(["EXISTS", key]))
        assert (reply := owner.recv(100)) in (b":1\r\n", b"+OK\r\n"), reply
        with contextlib.suppress(OSError):
            poller.shutdown(socket.SHUT_WR)
        replies = b"".join(iter(lambda: poller.recv(100), b""))
        owner.sendall(encode(["EXISTS", key]))
        exists = owner.recv(100) == b":1\r\n"
    if not exists:
        print(f"{key} is lost; the client that timed out {after}, and is sent {replies!r}")
    return exists


def idle_connection(node: Member) -> socket.socket:
    """Until a loop polls again, epoll keeps a connection that it has just read at the head of its list, ahead of older input."""
    connection = node.send("PING")
    connection.recv(100)
    return connection


@contextlib.contextmanager
def paused(node: Member) -> Iterator[None]:
    node.process.send_signal(signal.SIGSTOP)
    try:
        os.waitpid(node.process.pid, os.WUNTRACED)
        yield
    finally:
        node.process.send_signal(signal.SIGCONT)


def retried_scripts(rig: Rig) -> None:
    rig.option("--seconds", [2, 8, 20], "how long one run of the script takes", type=int)
    rig.option("--through", ["leader", "follower"], "the node that the client uses", choices=["leader", "follower"])
    options = rig.parse()
    python = peer("redis-py", "python")
    nodes = three_members(rig, "--script-max-steps", 5 * 10**9).start()
    loops_a_second = measure(nodes.leader())
    for seconds, through in itertools.product(options.seconds, options.through):
        leader, key = nodes.leader(), f"runs:{seconds}:{through}"
        node = leader if through == "leader" else nodes.follower_of(leader)
        connections, began = node.info("total_connections_received"), time.monotonic()
        version, reply = run(python, "-c", CALLER, node.host, node.port, SCRIPT, key, int(seconds * loops_a_second)).splitlines()
        took, attempts = time.monotonic() - began, node.info("total_connections_received") - connections - 1
        # Trials take turns, so this one ends after any that is left of the call.
        leader.call("EVAL", f"for i = 1, 3e7 do end -- {key}", 0)
        runs = int(leader.call("GET", key) or 0)
        print(f"{seconds} s through the {through}: runs={runs} attempts={attempts} in {took:.0f} s; redis-py {version} got {reply[:40]}")
        assert attempts > 1 or took < 2 * CALLER_TIMEOUT_SECONDS, "the client has not retried"
        assert runs == 1, f"one call has run {runs} times"
        assert reply == "1" or reply.startswith(("UNCERTAIN", "Timeout")), reply
        nodes.await_equal_digests()


def measure(node: Server) -> float:
    """The script's loops in a second, once the JIT compiler has seen it."""
    for _ in range(3):
        began = time.monotonic()
        node.call("EVAL_RO", SCRIPT.replace("INCR", "GET"), 1, "none", SAMPLE_LOOPS)
    return SAMPLE_LOOPS / (time.monotonic() - began)
