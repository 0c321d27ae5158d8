"""Bursts and floods of messages, which must reach each subscriber that reads."""
import contextlib
import itertools
import os
import shutil
import signal
import socket
import statistics
import time
from collections.abc import Callable, Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor

from rig import ROOT, Rig, require_linux, run
from rig.builds import LAST_RELEASE, launcher_of
from rig.cluster import Cluster, three_members
from rig.pubsub import Publisher, Subscribers
from rig.servers import Member, Node, Server, allow_files, cluster_version_of, encode, start_server

SUBSCRIBE = "SUBSCRIBE", "news"
# Subscribers, messages, bytes of each, and whether they are in a transaction.
BURSTS = (20, 1, 1_000_000, False), (200, 1, 100_000, False), (200, 100, 1000, False), (100, 2000, 100, False), (16, 1000, 2000, True)
LOSSES = "pubsub_missed_messages", "pubsub_unsent_messages"
DISCONNECTS = "client_output_buffer_limit_disconnections", "push_limit_disconnections", "evicted_clients"
FLOOD_SUBSCRIBERS = 200
MAX_GROWTH = 1.2  # Of the memory, between the two halves of a flood.
MAX_WAIT_SECONDS = 5


def program(rig: Rig, memory: str, processors: int) -> list[str]:
    flags = f"{os.environ.get('HEARTWOOD_OPTS', '')} -XX:ActiveProcessorCount={processors}"
    return ["env", f"HEARTWOOD_MEMORY={memory}", f"HEARTWOOD_OPTS={flags}", *rig.heartwood, "server"]


@contextlib.contextmanager
def cluster(rig: Rig, name: str, memory: str, processors: int) -> Iterator[tuple[Cluster[Member], Member, Member]]:
    """Yields three nodes, their leader and a follower. There must be no election."""
    with rig.part(name) as part:
        nodes = three_members(part, program=program(rig, memory, processors)).start()
        leader = nodes.leader()
        term = leader.info("raft_term")
        yield nodes, leader, nodes.follower_of(leader)
        rig.verdict.expect(leader.info("raft_term") == term, f"{name}: there was an election")


def total(nodes: Sequence[Server], fields: Sequence[str]) -> int:
    return sum(node.info(field) for node in nodes for field in fields)


def await_subscribers(node: Server, count: int) -> None:
    node.rig.until(f"{count} subscribers", lambda: node.info("pubsub_clients") == count)


def burst_of_messages(source: Server, target: Server, count: int, messages: int, size: int, is_in_multi: bool = False,
                      subscribe: Sequence[str] = SUBSCRIBE, command: str = "PUBLISH", head: Sequence[str] = ("message", "news")) -> int:
    """Returns how many subscribers were disconnected, like the other bursts."""
    publisher = Publisher(source, size, command, head)
    with Subscribers(target, count, subscribe) as subscribers:
        subscribers.expect(publisher.cycle)
        subscribers.read(publisher.thread.submit(publisher.send, messages, is_in_multi))
        return subscribers.lost_count


def burst_after(source: Server, target: Server, count: int, commands: Sequence[Sequence[object]], write: Sequence[object], pushes: bytes) -> int:
    with Subscribers(target, count, *commands) as subscribers, ThreadPoolExecutor(1) as thread:
        subscribers.expect(pushes)
        written = thread.submit(source.call, *write)
        subscribers.read(len(pushes))
        written.result()
        return subscribers.lost_count


def all_bursts(source: Server, target: Server) -> Iterator[tuple[str, int]]:
    for count, messages, size, is_in_multi in BURSTS:
        name = f"{count} subscribers, {messages} × {size} bytes" + " in MULTI" * is_in_multi
        yield name, burst_of_messages(source, target, count, messages, size, is_in_multi)
    yield "patterns", burst_of_messages(source, target, 200, 100, 1000, subscribe=["PSUBSCRIBE", "n*"], head=["pmessage", "n*", "news"])
    yield "shard channels", burst_of_messages(source, target, 200, 100, 1000, False, ["SSUBSCRIBE", "news"], "SPUBLISH", ["smessage", "news"])
    payload = "x" * 2000
    yield "a script", burst_after(source, target, 200, [SUBSCRIBE], ["EVAL", "for i=1,500 do redis.call('PUBLISH','news',ARGV[1]) end", 0, payload],
                                  encode(["message", "news", payload]) * 500)
    keys = [f"key:{number:04}" for number in range(5000)]
    mset = ["MSET", *itertools.chain.from_iterable((key, 1) for key in keys)]
    yield "50 with BCAST, MSET of 5,000 keys", burst_after(source, target, 50, [["HELLO", 3], ["CLIENT", "TRACKING", "ON", "BCAST"]], mset,
                                                           b">2\r\n$10\r\ninvalidate\r\n" + encode(keys))
    source.call("CONFIG", "SET", "notify-keyspace-events", "E$")
    yield "100 with notifications of that MSET", burst_after(source, target, 100, [["SUBSCRIBE", "__keyevent@0__:set"]], mset,
                                                             b"".join(encode(["message", "__keyevent@0__:set", key]) for key in keys))
    source.call("CONFIG", "SET", "notify-keyspace-events", "")


def judge_bursts(rig: Rig, name: str, source: Server, target: Server) -> None:
    losses = [f"{name}, {burst}: {lost} disconnected" for burst, lost in all_bursts(source, target) if lost]
    rig.verdict.failures += losses
    if not shutil.which("node") or not (ROOT / "tests/src/test/js/node_modules/socket.io").exists():
        rig.verdict.lacks.append(f"{name}: it needs Node.js and Socket.IO: run npm ci in tests/src/test/js")
        return
    heard = run("node", ROOT / "tests/src/test/js/socket-io-burst.mjs", source.port, target.port).strip()
    rig.verdict.expect(heard == "500 500", f"{name}: of 500 messages, the Socket.IO servers got from and to {heard}")
    print(f"{name}: {len(losses)} bursts lost subscribers; 100 Socket.IO servers got {heard.replace(' ', ' to ')} of 500 messages")
    target.connections.close()


def bursts(rig: Rig) -> None:
    assert rig.options
    for memory, processors in itertools.product(rig.options.memory, rig.options.processors):
        name = f"{memory}-{processors}-processors"
        with rig.part(name) as part:
            node = start_server(part, "alone", program=program(rig, memory, processors))
            judge_bursts(rig, f"{name}, one node", node, node)
        with cluster(rig, f"{name}-cluster", memory, processors) as (nodes, leader, follower):
            judge_bursts(rig, f"{name}, at a follower", leader, follower)
            rig.verdict.expect(not total(nodes, [*LOSSES, *DISCONNECTS]), f"{name}: INFO counts losses")


def after(seconds: float) -> Callable[[], bool]:
    end = time.monotonic() + seconds
    return lambda: time.monotonic() > end


def flood_once(nodes: Sequence[Node], source: Server, target: Node, seconds: int, per_second: float) -> tuple[int, float, list[list[int]]]:
    """Returns the lost subscribers, the messages that each has read in a second, and each node's memory over time."""
    publisher, samples, began = Publisher(source, 1000), [[node.anonymous_mb()] for node in nodes], time.monotonic()

    def sample() -> None:
        if len(samples[0]) <= time.monotonic() - began:
            for node, sizes in zip(nodes, samples):
                sizes.append(node.anonymous_mb())

    await_subscribers(target, 0)
    with Subscribers(target, FLOOD_SUBSCRIBERS, SUBSCRIBE) as subscribers:
        subscribers.expect(publisher.cycle)
        subscribers.read(publisher.repeat(100 if per_second else 1000, after(seconds), per_second), sample)
        rate = subscribers.read_bytes / publisher.message_bytes / FLOOD_SUBSCRIBERS / (time.monotonic() - began)
        return subscribers.lost_count, rate, samples


def flood(rig: Rig) -> None:
    assert rig.options
    seconds = rig.options.seconds
    with cluster(rig, "flood", rig.options.memory[-1], rig.options.processors[0]) as (nodes, leader, follower):
        lost, rate, samples = flood_once(nodes, leader, follower, seconds, 0)
        print(f"full speed: each subscriber has read {rate:,.0f} messages of 1 KB a second; {lost} were disconnected;"
              f" the publisher waited {leader.info('pubsub_delayed_publishes')} times")
        # Only bytes that a full socket has refused count towards client-output-buffer-limit.
        rig.verdict.expect(lost == total(nodes, DISCONNECTS[:1]), f"{lost} subscribers were lost, not all at their own limit")
        for node, sizes in zip(nodes, samples):
            first, second = max(sizes[:len(sizes) // 2]), max(sizes[len(sizes) // 2:])
            print(f"{node.name}: at most {first} MB in the first half, and {second} MB in the second")
            rig.verdict.expect(second <= MAX_GROWTH * first, f"{node.name} grew from {first} to {second} MB")
        lost, half_rate, _ = flood_once(nodes, follower, follower, seconds // 2, rate / 2)
        print(f"half of that rate, published at the follower: {half_rate:,.0f} a second; {lost} were disconnected")
        rig.verdict.expect_in_time(half_rate > 0.45 * rate, "the publisher did not reach half of the rate")
        rig.verdict.expect(not lost, f"{lost} subscribers were lost at half of their rate")
        rig.verdict.expect(not total(nodes, LOSSES), "INFO counts lost messages")


def seconds_to_publish(source: Server, target: Server, count: int) -> tuple[float, float]:
    """Sends messages of 10 KB to one subscriber. Returns the time for all, and the longest for one pipeline."""
    publisher, began = Publisher(source, 10_000), time.monotonic()
    with Subscribers(target, 1, SUBSCRIBE) as reader:
        reader.expect(publisher.cycle)
        reader.read(publisher.repeat(10, lambda: publisher.sent_count >= count))
        assert not reader.lost_count, "the subscriber that reads was disconnected"
    return time.monotonic() - began, publisher.longest_seconds


def bystanders(rig: Rig) -> None:
    assert rig.options
    with cluster(rig, "bystanders", rig.options.memory[-1], rig.options.processors[0]) as (nodes, leader, follower):
        seconds_to_publish(leader, follower, 20_000)  # For the JIT compiler.
        ratios = []
        for deaf_count in range(1, 6):
            alone, _ = seconds_to_publish(leader, follower, 5000)
            with Subscribers(follower, 1, SUBSCRIBE):
                ratios.append(seconds_to_publish(leader, follower, 5000)[0] / alone)
                rig.until("the count of the deaf subscriber", lambda: total(nodes, DISCONNECTS) == deaf_count)
        print(f"five subscribers that never read were disconnected and counted; beside one, publishing took"
              f" {statistics.median(ratios):.2f} times as long ({min(ratios):.2f} to {max(ratios):.2f})")
        rig.verdict.expect_in_time(statistics.median(ratios) < 1.5, "a subscriber that never reads slows the publisher")

        follower.process.send_signal(signal.SIGSTOP)
        seconds, longest = seconds_to_publish(leader, leader, 10_000)
        unsent = leader.info("pubsub_unsent_messages")
        follower.process.send_signal(signal.SIGCONT)
        print(f"beside a frozen follower, 10,000 messages took {seconds:.1f} s, with a longest wait of {longest:.1f} s; {unsent} were unsent")
        rig.verdict.expect_in_time(longest < MAX_WAIT_SECONDS, f"a frozen follower held the publisher for {longest:.1f} s")
        rig.until("the follower's count of its losses", lambda: leader.call("PUBLISH", "news", "x") >= 0 and follower.info(LOSSES[0]) >= unsent > 0)


def replies_to(clients: Sequence[socket.socket], expected: bytes) -> int:
    """Counts the clients whose reply does not end with these bytes."""
    def is_wrong(client: socket.socket) -> bool:
        reply = bytearray()
        with contextlib.suppress(ConnectionResetError):
            while not reply.endswith(expected) and not reply.startswith(b"-") and (part := client.recv(1 << 20)):
                reply += part
        return not reply.endswith(expected)

    with ThreadPoolExecutor(len(clients)) as threads:
        return sum(threads.map(is_wrong, clients))


def crowds_at(node: Server) -> Iterator[tuple[str, int]]:
    """Yields loads that come near other limits which Redis lacks, each with the number of clients that it has failed."""
    value = "x" * 999_999 + "y"
    end = b"xy\r\n"
    node.call("SET", "page", value)
    for command in ["GET", "page"], ["GETEX", "page", "EX", "600"], ["EVAL", "return redis.call('GET', KEYS[1])", "1", "page"]:
        clients = node.sockets(400)
        for client in clients:
            client.sendall(encode(command))
        yield f"400 × {command[0]} of 1 MB", replies_to(clients, end)
    for name in "XREAD", "XREADGROUP":
        for group in range(400):
            node.call("XGROUP", "CREATE", name, group, "$", "MKSTREAM")
        clients = [node.send(name, *["GROUP", group, "c"] * (name != "XREAD"), "BLOCK", 0, "STREAMS", name, "$" if name == "XREAD" else ">")
                   for group in range(400)]
        node.rig.until("blocked clients", lambda: node.info("blocked_clients") == len(clients))
        node.call("XADD", name, "*", "field", value)
        yield f"400 × {name} of one entry of 1 MB", replies_to(clients, end)
    clients = node.sockets(400)
    with ThreadPoolExecutor(len(clients)) as threads:
        list(threads.map(socket.socket.sendall, clients, itertools.repeat(encode(["PUBLISH", "unheard", value]))))
    yield "400 × PUBLISH of 1 MB", replies_to(clients, b":0\r\n")
    keys = [f"key:{number:06}" for number in range(100_000)]
    node.call("CONFIG", "SET", "notify-keyspace-events", "E$")
    yield "20 subscribers, notifications of 100,000 keys in one command", burst_after(
        node, node, 20, [["SUBSCRIBE", "__keyevent@0__:set"]], ["MSET", *itertools.chain.from_iterable((key, 1) for key in keys)],
        b"".join(encode(["message", "__keyevent@0__:set", key]) for key in keys))
    node.call("CONFIG", "SET", "notify-keyspace-events", "")
    publisher = Publisher(node, 200)
    with Subscribers(node, 200, SUBSCRIBE) as subscribers:
        subscribers.expect(publisher.cycle)
        subscribers.read(publisher.repeat(10, after(5), is_in_multi=True))
        yield f"200 subscribers, {publisher.sent_count:,} messages in transactions of ten", subscribers.lost_count
    yield "2,000 subscribers, 1 MB", burst_of_messages(node, node, 2000, 1, 1_000_000)
    node.connections.close()


def crowds(rig: Rig) -> None:
    assert rig.options
    with cluster(rig, "crowds", "1g", rig.options.processors[-1]) as (_, leader, follower):
        for place, node in ("leader", leader), ("follower", follower):
            leader.call("FLUSHALL")
            for load, failed_count in crowds_at(node):
                print(f"{load}, at the {place}: {failed_count} failed")
                rig.verdict.expect(not failed_count, f"{load}, at the {place}: {failed_count} clients failed")


def mixed(rig: Rig) -> None:
    """Bursts must also pass between a node of the last release and those of this build."""
    with rig.part("mixed") as part:
        nodes = three_members(part, "--cluster-version-max", cluster_version_of(part, launcher_of(LAST_RELEASE)))
        old, new, busy = nodes
        old.program = [*launcher_of(LAST_RELEASE), "server"]
        nodes.start()
        for leader, other in (new, old), (old, new):
            nodes.make_leader(leader)
            lost = burst_of_messages(other, busy, 200, 3000, 1000) + burst_of_messages(busy, old, 5, 100, 1000)
            print(f"under a leader of {'the last release' if leader is old else 'this build'}: {lost} were disconnected")
            rig.verdict.expect(not lost, "a cluster of two releases has disconnected subscribers")


PARTS = {"bursts": bursts, "flood": flood, "bystanders": bystanders, "crowds": crowds, "mixed": mixed}


def broadcasts(rig: Rig) -> None:
    rig.option("--parts", list(PARTS), "what to run", choices=PARTS)
    rig.option("--memory", ["384m", "1g"], "of each node; the other parts than bursts take the last")
    rig.option("--processors", [2, 8], "that each node sees; flood and bystanders take the first, and crowds the last", type=int)
    rig.option("--seconds", 60, "of the flood", least=10)
    options = rig.parse()
    require_linux()
    allow_files(6000)
    for part in options.parts:
        PARTS[part](rig)
