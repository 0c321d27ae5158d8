"""Many clients at once: slow uploads to a small node, idle clients that keep memory, and a storm of new connections."""
import contextlib
import itertools
import os
import selectors
import socket
import ssl
import statistics
import time
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from typing import Optional

from rig import BOUND_SECONDS, HOST, Failed, Rig, require
from rig.cluster import start_cluster
from rig.servers import Server, allow_files, encode, has_reply, start_server

MEGABYTE = 1 << 20
RETRY_SECONDS = 5
LARGEST_WRITE = "for i=1,115 do redis.call('SET', ARGV[1]..i, string.rep('x', 1e6)) end"


def seconds_of(server: Server, *command: object) -> float:
    began = time.monotonic()
    server.call(*command)
    return time.monotonic() - began


def uploads(rig: Rig) -> None:
    rig.parse()
    allow_files(5000)
    node = start_server(rig, "node", program=["env", "HEARTWOOD_MEMORY=512m", *rig.heartwood, "server"])
    value = os.urandom(MEGABYTE)

    def upload(client: socket.socket) -> bytes:
        client.sendall(b"*2\r\n$6\r\nEXISTS\r\n$%d\r\n%s\r\n" % (len(value), value))
        return client.recv(200)

    with ThreadPoolExecutor(400) as pool:
        replies = set(pool.map(upload, node.sockets(400)))
    assert replies == {b":0\r\n"}, f"clients that sent at full speed got {replies}"
    print("400 clients have sent 1 MB each, and all were served")

    protected, = node.sockets(1)
    protected.sendall(b"CLIENT NO-EVICT ON\r\nPI")
    assert protected.recv(200) == b"+OK\r\n"
    for count, announced, sent in (400, MEGABYTE, MEGABYTE // 2), (4000, 60_000, 59_000):
        clients = node.sockets(count)
        for client in clients:
            client.setblocking(False)
            with contextlib.suppress(OSError):  # The node may stop reading, or disconnect the client.
                client.sendall(b"*3\r\n$3\r\nSET\r\n$1\r\nk\r\n$%d\r\n%s" % (announced, value[:sent]))
        small = max(seconds_of(node, "SET", "small", number) for number in range(100))
        began = time.monotonic()
        node.await_reply("SET", "large", value)
        print(f"{count} clients stall after {sent} of {announced} bytes: the slowest small SET took {small:.2f} s, "
              f"one of 1 MB {time.monotonic() - began:.0f} s; {node.info('evicted_clients')} clients evicted so far")
        rig.verdict.expect_in_time(small < RETRY_SECONDS, "a small SET waited for the uploads")
        for client in clients:
            client.close()
    protected.sendall(b"NG\r\n")
    assert protected.recv(200) == b"+PONG\r\n", "a client was evicted in spite of CLIENT NO-EVICT"


def first_request(client: socket.socket) -> Iterator[None]:
    """Yields whenever it needs more input. Raises OSError if the server refuses the client."""
    is_sent = False
    while True:
        with contextlib.suppress(BlockingIOError, ssl.SSLWantReadError):
            is_sent = is_sent or client.send(b"EXISTS any\r\n") > 0
            if client.recv(200) != b":0\r\n":
                raise ConnectionError
            return
        yield


def waited_seconds() -> float:
    """A clock without this program's CPU time. Real clients do not wait for each other's handshakes."""
    return time.monotonic() - time.process_time()


def wave(port: int, count: int, tls: Optional[ssl.SSLContext]) -> list[socket.socket]:
    """Opens all connections at once. Returns those that were served in time, and closes the others."""
    served: list[socket.socket] = []
    with selectors.DefaultSelector() as selector:
        for _ in range(count):
            client = socket.socket()
            client.setblocking(False)
            client.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            client.connect_ex((HOST, port))
            selector.register(client, selectors.EVENT_WRITE, (client, None))
        deadline = waited_seconds() + RETRY_SECONDS
        while len(served) < count and waited_seconds() < deadline:
            ready = [key for key, _ in selector.select(0.1)]
            if tls:  # Begun handshakes go first. This one thread would let them time out.
                ready = sorted(ready, key=lambda key: key.data[1] is None)[:1000]
            for key in ready:
                client, steps = selector.unregister(key.fileobj).data
                try:
                    if steps is None:
                        client = tls.wrap_socket(client, do_handshake_on_connect=False) if tls else client
                        steps = first_request(client)
                    next(steps)
                    selector.register(client, selectors.EVENT_READ, (client, steps))
                except StopIteration:
                    served.append(client)
                except OSError:
                    client.close()
        for key in selector.get_map().values():
            key.data[0].close()
    return served


def storm_seconds(server: Server, count: int, tls: Optional[ssl.SSLContext] = None) -> float:
    began = time.monotonic()
    served: list[socket.socket] = []
    try:
        while len(served) < count:
            assert time.monotonic() - began < BOUND_SECONDS, "the clients were not all served"
            served += wave(server.port, count - len(served), tls)
            print(f"  {len(served)} served after {time.monotonic() - began:.1f} s")
        seconds = time.monotonic() - began
    finally:
        for client in served:
            client.close()
    server.await_reply()
    server.rig.until("the clients have left", lambda: server.info("connected_clients") < 10)
    return seconds


def abandon_handshakes(server: Server, count: int, tls: ssl.SSLContext) -> None:
    """Sends one ClientHello on all connections, far faster than the server can answer. They give up after a second."""
    output = ssl.MemoryBIO()
    with contextlib.suppress(ssl.SSLWantReadError):
        tls.wrap_bio(ssl.MemoryBIO(), output).do_handshake()
    hello, clients = output.read(), server.sockets(count)
    for client in clients:
        client.send(hello)
    time.sleep(1)
    for client in clients:
        client.close()


def reconnects(rig: Rig) -> None:
    rig.option("--clients", 10_000, "that connect at once")
    rig.option("--rounds", 3, "in plaintext, interleaved with Redis")
    options = rig.parse()
    require("redis-server")
    allow_files(options.clients)
    nodes = start_cluster(rig, "cluster", 3, "--tls")
    leader = nodes.leader()
    leader.call("CONFIG", "SET", "tls-clients", "allow", "maxclients", options.clients + 10)
    redis = start_server(rig, "redis", "--save", "", "--maxclients", options.clients + 10, program=["redis-server"])
    term = leader.info("raft_term")

    rounds = [[storm_seconds(server, options.clients) for server in (leader, redis)] for _ in range(options.rounds)]
    ours, theirs = (statistics.median(seconds) for seconds in zip(*rounds))
    print(f"plaintext: Heartwood {ours:.1f} s, Redis {theirs:.1f} s, ratio {ours / theirs:.2f}")
    assert leader.info("raft_term") == term, "the plaintext clients caused an election"
    tls = ssl.create_default_context(cafile=leader.login["ssl_ca_certs"])
    tls.check_hostname = False
    abandon_handshakes(leader, options.clients, tls)
    print(f"TLS: Heartwood {storm_seconds(leader, options.clients, tls):.1f} s")
    assert leader.info("raft_term") == term, "the TLS clients caused an election"
    rig.verdict.target(ours <= 3 * theirs, "Heartwood took more than three times as long as Redis")


def hoarders(rig: Rig) -> None:
    names = (f"{number}:{'x' * 10_000}" for number in itertools.count())
    short = itertools.count()
    parts: dict[str, dict[str, Callable[[], bytes]]] = {
        "no-hoarders": {},
        "long-names": {
            "subscriptions": lambda: encode(["SUBSCRIBE", *itertools.islice(names, 400)]),
            "watched keys": lambda: encode(["WATCH", *itertools.islice(names, 90)]),
            "blocked requests": lambda: encode(["BLPOP", *itertools.islice(names, 22), 0]),
            "prefixes": lambda: encode(["CLIENT", "TRACKING", "ON", "BCAST",
                                        *(word for name in itertools.islice(names, 90) for word in ("PREFIX", name))]),
        },
        "short-keys": {
            "waits for short keys": lambda: encode(["BLPOP", *itertools.islice(short, 20_000), 0]),
            "short commands": lambda: b"MULTI\r\n" + b"SET k v\r\n" * 50_000,
        },
        "shared-keys": {
            "reads of the same streams": lambda: encode(["XREAD", "BLOCK", 0, "STREAMS", *range(20_000), *"$" * 20_000]),
            "short watched keys": lambda: encode(["WATCH", *itertools.islice(short, 30_000)]),
        },
    }
    rig.option("--parts", list(parts), "what the clients keep", choices=parts)
    for part in rig.parse().parts:
        hoard(rig, part, parts[part], has_large_trial=part in ("no-hoarders", "long-names"))


def hoard(rig: Rig, name: str, requests: dict[str, Callable[[], bytes]], has_large_trial: bool) -> None:
    """Fills a new node with each kind of request in turn, and then sends the largest writes."""
    node = start_server(rig, name, "--cluster-allow-cross-slot", "yes",
                        program=["env", "HEARTWOOD_OPTS=-Xmx512m", *rig.heartwood, "server"])
    for what, request in requests.items():
        for count in range(200):
            client, = node.sockets(1)
            blocked = node.info("blocked_clients")
            client.sendall(request())
            rig.until("a reply or a wait", lambda: has_reply(client) or node.info("blocked_clients") > blocked)
            client.settimeout(0.2)  # A blocked client gets no reply.
            reply = b""
            with contextlib.suppress(TimeoutError):
                while part := client.recv(MEGABYTE):
                    reply += part
            if b"-OOM" in reply:
                print(f"{count} clients keep {what}, and the next is refused")
                break
        else:
            raise Failed(f"the node has no limit for {what}")
    for number in range(6):
        node.call("EVAL", LARGEST_WRITE, 0, number)
    print("six scripts have each written 115 MB beside them")
    assert write_beside_trial(node, 0), "a script that holds no memory had no trial beside the write"
    if has_large_trial:
        # Beside hoarders, the trial lacks memory. So its script is logged without a cap.
        assert write_beside_trial(node, 100) or requests, "a trial gave way on an empty heap"
    node.process.kill()


def write_beside_trial(node: Server, megabytes: int) -> bool:
    """Sends the largest write while an endless script holds so much. Returns whether that script could be killed afterwards."""
    node.rig.until("the end of earlier trials", lambda: not node.has_trial())
    caller = node.send("EVAL", f"local held = {{}} for i=1,{megabytes * 10} do held[i] = string.rep('x', 1e5) end "
                               "while redis.call('RPOP', 'empty') ~= nil do end return #held", 0)
    node.rig.until("a trial", lambda: node.has_trial() or has_reply(caller))
    with node.client().pipeline() as transaction:
        transaction.watch("any")  # With WATCH, the write does not wait for a trial of its own.
        transaction.multi()
        transaction.eval(LARGEST_WRITE, 0, f"beside{megabytes}:")
        transaction.execute()
    is_killed = node.accepts("SCRIPT", "KILL")
    assert (b"Script killed" if is_killed else b"used up its budget") in (reply := caller.recv(1000)), reply
    print(f"an endless script with {megabytes} MB", "was killed after such a write" if is_killed else "ran to its limit")
    return is_killed
