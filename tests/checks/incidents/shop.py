"""A shop whose clients have no names and share one user, and the incidents that happen to it."""
from __future__ import annotations

import itertools
import random
import socket
from collections.abc import Callable, Iterator, Sequence
from typing import Any

import redis

from incidents.oracle import GOOD, Oracle
from rig import BOUND_SECONDS
from rig.servers import Server

Command = Sequence[object]

RECORDS = 1500  # Of each kind.
POOL_SIZE = 3
POOLED_REQUESTS, SHORT_REQUESTS = 20, 3  # In each tick.
DAY = 86_400
# With the reply 0, these have changed nothing. So they are no writes, and history has no trace of them.
COUNTING_COMMANDS = "DEL", "UNLINK", "HDEL", "SADD", "SREM", "EXPIRE", "JSON.SET", "JSON.NUMINCRBY"
NO_DOCUMENT = "must be created at the root", "key that doesn't exist"
DELETE_ALL = "for _, key in ipairs(KEYS) do redis.call('DEL', key) end"


class Client(redis.Connection):
    """A connection of redis-py from a host, which is an address in 127.0.0.0/8."""

    def __init__(self, server: Server, source: str, database: int = 0) -> None:
        super().__init__(server.host, server.port, database, decode_responses=True)
        self.server, self.source = server, source

    def _connect(self) -> socket.socket:
        connection = socket.create_connection((self.server.host, self.server.port), BOUND_SECONDS, (self.source, 0))
        connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        return connection

    def send_all(self, commands: Sequence[Command]) -> list[Any]:
        packed: Any = self.pack_commands(commands)  # The stubs of redis-py have the wrong type for it.
        self.send_packed_command(packed)
        return [self._read_reply() for _ in commands]

    def _read_reply(self) -> Any:
        """A write to a member of a missing document or object has the reply 0."""
        try:
            reply = self.read_response()
            return 0 if reply in (None, "[]") else reply
        except redis.ResponseError as error:
            if not any(text in str(error) for text in NO_DOCUMENT):
                raise
            return 0


class Shop:
    """One thread sends all requests, so the oracle knows their order."""

    def __init__(self, seed: int, servers: Sequence[Server], database: int = 0) -> None:
        self.database = database
        self.random, self.oracle, self.numbers = random.Random(seed), Oracle(), itertools.count(1)
        self.servers = list(servers)
        self.lasting = self.servers[0]  # It survives a failover.
        self.addresses = (f"127.{1 + seed % 250}.{seed // 250 % 250}.{host}" for host in itertools.count(1))
        self.pooling_hosts, self.short_hosts = self.new_hosts(3), self.new_hosts(2)
        self.pools = self.open_pools(self.pooling_hosts)
        self.workers = self.open_pools(self.new_hosts(1))
        self.observer = Client(self.lasting, self.lasting.host, database)
        self.sessions = [self.new_session() for _ in range(RECORDS)]
        self.bad_revisions: list[tuple[str, range]] = []

    def new_hosts(self, count: int) -> list[str]:
        return list(itertools.islice(self.addresses, count))

    def connect(self, host: str) -> Client:
        return Client(self.random.choice(self.servers), host, self.database)

    def open_pools(self, hosts: Sequence[str]) -> list[Client]:
        return [self.connect(host) for host in hosts for _ in range(POOL_SIZE)]

    def reopen(self, is_closed: Callable[[Client], bool]) -> None:
        for clients in self.pools, self.workers:
            for position, client in enumerate(clients):
                if is_closed(client):
                    client.disconnect()
                    clients[position] = self.connect(client.source)

    def lose(self, server: Server) -> None:
        self.servers.remove(server)
        self.reopen(lambda client: client.server is server)

    def close(self) -> None:
        for client in *self.pools, *self.workers, self.observer:
            client.disconnect()

    def new_session(self) -> str:
        return f"session:{self.random.getrandbits(64):016x}"

    def value(self) -> int:
        """No two writes have the same value, so a lost write always shows."""
        return next(self.numbers)

    def revision(self) -> int:
        return int(self.observer.send_all([["TIMELINE", "NOW"]])[0][0])

    def write(self, client: Client, commands: Sequence[Command], incident: str = GOOD) -> None:
        for (name, key, *arguments), reply in zip(commands, self.send(client, commands, incident)):
            if reply != 0 or name not in COUNTING_COMMANDS:
                self.oracle.add(incident, str(name), str(key), *map(str, arguments))

    def send(self, client: Client, commands: Sequence[Command], incident: str) -> list[Any]:
        if incident == GOOD:
            return client.send_all(commands)
        before = self.revision()
        replies = client.send_all(commands)
        self.bad_revisions.append((incident, range(before + 1, self.revision() + 1)))
        return replies

    def incidents_at(self, *revisions: int) -> set[str]:
        return {incident for incident, span in self.bad_revisions if any(each in span for each in revisions)}

    def fill(self) -> None:
        self.observer.send_all([["FLUSHALL"]])
        records: list[Command] = []
        for number, session in enumerate(self.sessions):
            records += [["HSET", f"product:{number}", "price", self.value(), "stock", 1000],
                        ["HSET", f"user:{number}", "email", self.value(), "seen", self.value()],
                        ["SET", f"order:{number}", self.value()], ["SET", session, self.value(), "EX", DAY]]
        self.write(self.observer, records)

    def request(self) -> list[Command]:
        number, position = self.random.randrange(RECORDS), self.random.randrange(RECORDS)
        kind, = self.random.choices(["view", "buy", "price", "cart", "logout"], [4, 2, 1, 2, 1])
        session = self.sessions[position]
        if kind == "view":
            return [["SET", session, self.value(), "EX", DAY], ["HSET", f"user:{number}", "seen", self.value()]]
        if kind == "buy":
            return [["HINCRBY", f"product:{number}", "stock", -1], ["SET", f"order:{position}:status", self.value()]]
        if kind == "price":
            return [["HSET", f"product:{number}", "price", self.value()]]
        if kind == "cart":
            return [[self.random.choice(["SADD", "SADD", "SREM"]), f"user:{number % 50}:cart", position % 5]]
        self.sessions[position] = self.new_session()
        return [["DEL", session], ["SET", self.sessions[position], self.value(), "EX", DAY]]

    def tick(self) -> None:
        """The good traffic."""
        for client in self.random.sample(self.pools, 4):
            self.write(client, [command for _ in range(POOLED_REQUESTS // 4) for command in self.request()])
        for _ in range(SHORT_REQUESTS):
            client = self.connect(self.random.choice(self.short_hosts))
            self.write(client, self.request())
            client.disconnect()
        job = f"job:{self.value()}"
        self.random.choice(self.pools).send_all([["MULTI"], ["HSET", job, "to", self.value()], ["LPUSH", "queue:mail", job], ["EXEC"]])
        self.random.choice(self.workers).send_all([["BRPOPLPUSH", "queue:mail", "queue:active", 1], ["MULTI"], ["DEL", job],
                                                   ["LREM", "queue:active", 1, job], ["INCR", "stat:processed"], ["EXEC"]])
        self.reopen(lambda _: self.random.random() < 0.005)


# An incident gets its name and its batches of record numbers, and yields after each batch.
Incident = Callable[[Shop, str, list[list[int]]], Iterator[None]]


def script(shop: Shop, name: str, batches: list[list[int]]) -> Iterator[None]:
    """A one-off script on the application's own host, with the same command and keys."""
    client = Client(shop.lasting, shop.random.choice(shop.pooling_hosts + shop.short_hosts))
    for batch in batches:
        shop.write(client, [["HSET", f"product:{number}", "price", -shop.value()] for number in batch], name)
        yield
    client.disconnect()


def deploy(shop: Shop, name: str, batches: list[list[int]]) -> Iterator[None]:
    """New hosts, which make only bad writes of the usual kinds."""
    hosts = shop.new_hosts(shop.random.randint(1, 4))
    clients = [Client(shop.lasting, host) for host in hosts for _ in range(POOL_SIZE)]
    is_pooled = shop.random.random() < 0.5
    paths: list[Callable[[int], Command]] = [lambda number: ["HSET", f"product:{number}", "price", -shop.value()],
                                             lambda number: ["HINCRBY", f"product:{number}", "stock", -10_000],
                                             lambda number: ["HSET", f"user:{number}", "seen", -shop.value()],
                                             lambda number: ["SET", shop.sessions[number], -shop.value(), "EX", DAY]]
    paths = shop.random.sample(paths, shop.random.randint(1, 3))
    for batch in batches:
        for position, client in enumerate(shop.random.sample(clients, POOL_SIZE)):
            shop.write(client, [shop.random.choice(paths)(number) for number in batch[position::POOL_SIZE]], name)
            if not is_pooled:
                client.disconnect()
        yield
    for client in clients:
        client.disconnect()


def restart(shop: Shop, name: str, batches: list[list[int]]) -> Iterator[None]:
    """After a restart in place, one code path writes a new kind of change on the connections of the good traffic."""
    paths: list[Callable[[int], Command]] = [lambda number: ["HDEL", f"user:{number}", "email"],
                                             lambda number: ["EXPIRE", f"product:{number}", DAY],
                                             lambda number: ["HSET", f"user:{number}:prefs", "theme", -shop.value()],
                                             lambda number: ["SET", f"order:{number}", -shop.value()]]
    path = shop.random.choice(paths)
    shop.reopen(lambda _: True)
    for batch in batches:
        for position, client in enumerate(shop.random.sample(shop.pools, POOL_SIZE)):
            shop.write(client, [path(number) for number in batch[position::POOL_SIZE]], name)
        yield


def cleanup(shop: Shop, name: str, batches: list[list[int]]) -> Iterator[None]:
    """Deletes most of a prefix, by SCAN and UNLINK or by a script. Logouts delete sessions with DEL too."""
    client = Client(shop.lasting, shop.random.choice(shop.pooling_hosts + shop.new_hosts(1)))
    pattern, is_script = shop.random.choice(["session:*", "user:*", "product:*"]), shop.random.random() < 0.5
    cursor = "0"
    for _ in range(10 * len(batches)):
        cursor, found = client.send_all([["SCAN", cursor, "MATCH", pattern, "COUNT", 5 * RECORDS // len(batches)]])[0]
        keys = [key for key in found if not key.endswith("0")]
        if keys:
            shop.send(client, [["EVAL", DELETE_ALL, len(keys), *keys] if is_script else ["UNLINK", *keys]], name)
        for key in keys:
            shop.oracle.add(name, "DEL", key)
        if cursor == "0":
            break
        yield
    client.disconnect()


INCIDENTS: dict[str, Incident] = {"script": script, "deploy": deploy, "restart": restart, "cleanup": cleanup}
