"""What a client's timeout leaves behind: an old write that changed nothing, and the retries of a long script."""
from __future__ import annotations

import argparse
import contextlib
import functools
import itertools
import os
import signal
import socket
import ssl
import time
from collections import Counter
from collections.abc import Callable, Iterator, Sequence

from rig import BOUND_SECONDS, Rig, peer, run
from rig.certificates import Certificates
from rig.cluster import Cluster, three_members
from rig.servers import DelayProxy, Member, Node, Server, encode, has_reply, retry, start_server
from rig.writer import Writer

PAUSE_SECONDS, TIMEOUT_SECONDS = 0.15, 0.1
ROUND_TRIP_MILLIS = 3
# The command that times out, and the later write of another client.
PAIRS = (("RPOP",), ("LPUSH", "job")), (("DEL",), ("SET", "mine", "NX"))
AFTER_TIMEOUT = "closes", "reads", "polls again"
OVERTAKERS = (*PAIRS, (("SET", "old"), ("SET", "mine")))
PAIRS_A_TRIAL = 12
# What the later writers send just before the pause. Epoll may keep their connections at the head of its list.
BEFORE_PAUSE = {"idle": (), "after PING": ("PING",), "after GET": ("GET", "other")}
IDLE_SECONDS = 0.005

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
    """The nodes have their defaults, and accept TLS."""
    rig.option("--rounds", 1000, "pauses of the leader with one pair of clients", least=len(PAIRS) * len(AFTER_TIMEOUT))
    rig.option("--processors", [8], "that each node sees; its threads depend on them", type=int)
    rig.option("--trials", 10, "of each kind beside Redis")
    rig.option("--pause-ms", [100, 2000], "of those trials", type=int)
    options = rig.parse()
    tls = Certificates(rig)
    redis, redis_tls_port = tls.start_redis()
    limits = losses_of(redis, redis_tls_port, tls, options)
    print("| server | trial | writes lost | Redis lost |\n|---|---|---|---|")
    for processors in options.processors:
        with rig.part(f"{processors}") as part:
            flags = f"{os.environ.get('HEARTWOOD_OPTS', '')} -XX:ActiveProcessorCount={processors}"
            program = ["env", f"HEARTWOOD_OPTS={flags}", *rig.heartwood, "server"]
            alone = start_server(part, "alone", *tls.flags, program=program)
            compare(rig, f"a lone node, {processors} processors", losses_of(alone, alone.port, tls, options), limits)
            alone.process.kill()
            nodes = distant_members(part, program, *tls.flags)
            leader = nodes.leader()
            losses = losses_of(leader, leader.port, tls, options, lambda: nodes.make_leader(leader))
            compare(rig, f"a leader, {processors} processors", losses, limits)
            pause_leader(part, nodes, options.rounds)


def compare(rig: Rig, server: str, losses: Counter[str], limits: Counter[str]) -> None:
    for trial, lost in losses.items():
        print(row := f"| {server} | {trial} | {lost} | {limits[trial]} |")
        rig.verdict.expect(lost <= limits[trial], f"more losses than Redis: {row}")


def losses_of(server: Node, tls_port: int, tls: Certificates, options: argparse.Namespace,
              prepare: Callable[[], None] = lambda: None) -> Counter[str]:
    """Counts the acknowledged writes that an older command of another client has undone, for each kind of trial."""
    losses: Counter[str] = Counter()

    def connect(has_tls: bool) -> socket.socket:
        connection = socket.create_connection((server.host, tls_port if has_tls else server.port), BOUND_SECONDS)
        connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        connection = tls.wrap(connection) if has_tls else connection
        assert ask(connection, "PING") == b"+PONG\r\n"
        return connection

    for number, has_tls in itertools.product(range(options.trials), (False, True)):
        wire, connector = "TLS" if has_tls else "plaintext", functools.partial(connect, has_tls)
        for millis, before in itertools.product(options.pause_ms, BEFORE_PAUSE):
            prepare()
            trial = f"pause of {millis} ms, {wire}, {before}, of {options.trials * PAIRS_A_TRIAL}"
            losses[trial] += lost_in_pause(server, connector, f"{trial}:{number}", millis / 1000, BEFORE_PAUSE[before])
        prepare()
        trial = f"a blocked worker closes, {wire}, of {options.trials * PAIRS_A_TRIAL}"
        losses[trial] += sum(loses_job(server, connector, f"{trial}:{number}:{each}") for each in range(PAIRS_A_TRIAL))
    return losses


def lost_in_pause(server: Node, connect: Callable[[], socket.socket], prefix: str, seconds: float, last_command: Sequence[str]) -> int:
    """Clients time out and close while the server is stopped. Only then do others write."""
    cases = [(f"{prefix}:{number}", *OVERTAKERS[number % len(OVERTAKERS)]) for number in range(PAIRS_A_TRIAL)]
    with contextlib.ExitStack() as stack:
        # Consecutive connections get different event loops, if the node has several.
        connections = [stack.enter_context(connect()) for _ in range(2 * len(cases))]
        pollers, owners = connections[::2], connections[1::2]
        if last_command:
            for owner in owners:
                owner.sendall(encode(last_command))
            for owner in owners:
                owner.recv(100)
        else:
            time.sleep(IDLE_SECONDS)
        with paused(server):
            for poller, (key, (old, *arguments), _) in zip(pollers, cases):
                poller.sendall(encode([old, key, *arguments]))
            time.sleep(seconds)
            for poller in pollers:
                poller.shutdown(socket.SHUT_WR)
            for owner, (key, _, (new, *arguments)) in zip(owners, cases):
                owner.sendall(encode([new, key, *arguments]))
        for owner, (key, _, (new, *arguments)) in zip(owners, cases):
            if not ask(owner).startswith((b":", b"+")):  # A node that was frozen drops the write, and a library sends it again.
                retry(server.rig, "the repeated write", lambda: [server.call(new, key, *arguments)])
        for poller in pollers:
            while ask(poller):  # The server's close shows that the old command has ended.
                pass
    with server.client() as client:
        return sum(not client.llen(key) if new == "LPUSH" else client.get(key) != b"mine" for key, _, (new, *_) in cases)


def loses_job(server: Node, connect: Callable[[], socket.socket], key: str) -> bool:
    with connect() as worker, connect() as producer:
        server.rig.until("no worker waits", lambda: not is_any_blocked(producer), 0.001)
        worker.sendall(encode(["BRPOP", key, 0]))
        server.rig.until("the worker waits", lambda: is_any_blocked(producer), 0.001)
        worker.close()
        assert ask(producer, "LPUSH", key, "job") == b":1\r\n"
        return ask(producer, "LLEN", key) != b":1\r\n"


def is_any_blocked(connection: socket.socket) -> bool:
    return b"\nblocked_clients:0" not in ask(connection, "INFO", "clients")


def ask(connection: socket.socket, *command: object) -> bytes:
    """Returns the next short reply, or nothing after a close."""
    with contextlib.suppress(ConnectionError, ssl.SSLEOFError):
        if command:
            connection.sendall(encode(command))
        return connection.recv(4096)
    return b""


def pause_leader(rig: Rig, nodes: Cluster[Member], rounds: int) -> None:
    """An election ends the promise, so a round with one is not judged."""
    leader = nodes.leader()
    readers = leader.client()
    for _ in range(2):  # Their rounds delay that of a no-op.
        Writer(rig, lambda _: readers.get("other"))
    lost, judged = [], 0
    for number, (pair, after) in zip(range(rounds), itertools.cycle(itertools.product(PAIRS, AFTER_TIMEOUT))):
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
    print(f"{len(lost)} jobs or locks lost in {judged} rounds, and {rounds - judged} more rounds had an election")
    rig.verdict.expect(not lost, f"lost after: {sorted(set(lost))}")
    if judged < rounds / 2:
        rig.verdict.doubts.append("most rounds had an election")


def distant_members(rig: Rig, program: Sequence[str], *flags: object) -> Cluster[Member]:
    nodes = three_members(rig, *flags, program=program)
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
    with leader.send("PING") as poller, leader.send("PING") as owner:
        poller.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)  # As the libraries do. A second poll must leave at once.
        poller.recv(100)
        owner.recv(100)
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


@contextlib.contextmanager
def paused(node: Node) -> Iterator[None]:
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
