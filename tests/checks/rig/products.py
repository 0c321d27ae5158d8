"""What a comparison needs from a replicated product, and etcd and Redis under Sentinel as such products."""
import abc
import base64
import contextlib
import http.client
import itertools
import json
from collections.abc import Callable, Iterator, Sequence
from typing import Any

import redis

from rig import BOUND_SECONDS, HOST, Process, Rig, peer
from rig.servers import Node, Server

NODES = range(3)
# etcd holds a write for 7 s if it was sent to the dead leader. An impatient client shows when it could write again.
ETCD_PATIENCE_SECONDS = 0.1
FAILURES = (redis.RedisError, http.client.HTTPException, OSError)

Write = Callable[[str], object]


class Product(abc.ABC):
    """One of the compared products, with its results."""

    def __init__(self, rig: Rig, name: str, kills: int) -> None:
        self.rig, self.name, self.kills = rig, name, kills
        self.processes = [self.start(node) for node in NODES]
        self.pauses_millis: list[float] = []
        self.acknowledged = self.failed = self.lost = 0

    @abc.abstractmethod
    def start(self, node: int) -> Process:
        """Does not wait."""

    @abc.abstractmethod
    def await_leader(self) -> int:
        """Also waits until both followers could take over."""

    @abc.abstractmethod
    def connect(self, node: int) -> contextlib.AbstractContextManager[Write]:
        """Opens a client's connection."""

    @abc.abstractmethod
    def count_stored(self, node: int, keys: list[str]) -> int:
        """Counts the keys that a client of this node finds."""


def encoded(key: str) -> str:
    return base64.b64encode(key.encode()).decode()


def post(connection: http.client.HTTPConnection, path: str, **body: object) -> Any:
    connection.request("POST", f"/v3/{path}", json.dumps(body))
    response = connection.getresponse()
    if response.status != 200:
        raise http.client.HTTPException(response.read())
    return json.load(response)


class Etcd(Product):
    def __init__(self, rig: Rig, kills: int, routes: Sequence[tuple[int, int]] = ()) -> None:
        """Behind a proxy, each node has a route: the peer port that it announces, and the one on which it listens."""
        routes = routes or [(port, port) for port in itertools.islice(rig.ports, len(NODES))]
        self.ports = [next(rig.ports) for _ in NODES]
        self.peers = [f"http://{HOST}:{port}" for port, _ in routes]
        self.listeners = [f"http://{HOST}:{port}" for _, port in routes]
        super().__init__(rig, "etcd", kills)

    def start(self, node: int) -> Process:
        name, url = f"etcd{node}", f"http://{HOST}:{self.ports[node]}"
        return Process(self.rig, name, "etcd", "--name", name, "--data-dir", self.rig.directory / name,
                       "--listen-client-urls", url, "--advertise-client-urls", url,
                       "--listen-peer-urls", self.listeners[node], "--initial-advertise-peer-urls", self.peers[node],
                       "--initial-cluster", ",".join(f"etcd{each}={self.peers[each]}" for each in NODES))

    def call(self, node: int, path: str, **body: object) -> Any:
        with contextlib.closing(http.client.HTTPConnection(HOST, self.ports[node], BOUND_SECONDS)) as connection:
            return post(connection, path, **body)

    def await_leader(self) -> int:
        def leaders() -> list[int]:
            with contextlib.suppress(*FAILURES):
                states = [self.call(node, "maintenance/status") for node in NODES]
                if len({(state.get("leader"), state["raftIndex"]) for state in states}) == 1:
                    return [node for node in NODES if states[node].get("leader") == states[node]["header"]["member_id"]]
            return []

        return int(self.rig.until("a leader of etcd", leaders)[0])

    @contextlib.contextmanager
    def connect(self, node: int) -> Iterator[Write]:
        with contextlib.closing(http.client.HTTPConnection(HOST, self.ports[node], ETCD_PATIENCE_SECONDS)) as connection:
            yield lambda key: post(connection, "kv/put", key=encoded(key))

    def count_stored(self, node: int, keys: list[str]) -> int:
        found = self.call(node, "kv/range", key=encoded(min(keys)), range_end=encoded(max(keys) + "\0"))
        return len({row["key"] for row in found.get("kvs", [])} & set(map(encoded, keys)))


@contextlib.contextmanager
def connect_to(server: Server) -> Iterator[Write]:
    client = server.client()
    try:
        yield lambda key: client.set(key, "")
    finally:
        client.connection_pool.disconnect()


class Sentinel(Product):
    """The client of a node asks the Sentinel beside it for the master."""

    def __init__(self, rig: Rig, kills: int, down_after_millis: int = 30_000) -> None:
        self.program = peer("redis", "redis-server")
        self.nodes = [Node(rig, f"redis{node}") for node in NODES]
        self.sentinels = [Node(rig, f"sentinel{node}") for node in NODES]
        self.master = self.nodes[0]
        super().__init__(rig, "Redis under Sentinel", kills)
        for sentinel in self.sentinels:
            sentinel.directory.mkdir()
            config = sentinel.directory / "sentinel.conf"
            config.write_text(f"sentinel monitor check {HOST} {self.master.port} 2\nsentinel down-after-milliseconds check {down_after_millis}\n")
            sentinel.start(program=[self.program, str(config), "--sentinel"])

    def start(self, node: int) -> Process:
        server = self.nodes[node]
        server.directory.mkdir(exist_ok=True)
        server.start(*[] if server is self.master else ["--replicaof", HOST, self.master.port], program=[self.program])
        return server.process

    def await_leader(self) -> int:
        def is_complete() -> bool:
            views = [sentinel.info("master0") for sentinel in self.sentinels]
            return (all((view["status"], view["slaves"], view["sentinels"]) == ("ok", 2, 3) for view in views)
                    and all(node.info("master_link_status") == "up" for node in self.nodes if node is not self.master))

        for server in self.nodes + self.sentinels:
            server.await_reply("PING")
        self.rig.until("two replicas and three Sentinels", is_complete)
        return self.nodes.index(self.master)

    def master_for(self, node: int) -> Node:
        port = int(self.sentinels[node].call("SENTINEL", "GET-MASTER-ADDR-BY-NAME", "check")[1])
        return next(server for server in self.nodes if server.port == port)

    def connect(self, node: int) -> contextlib.AbstractContextManager[Write]:
        return connect_to(self.master_for(node))

    def count_stored(self, node: int, keys: list[str]) -> int:
        self.master = self.master_for(node)
        return int(self.master.call("EXISTS", *keys))
