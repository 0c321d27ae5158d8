"""A shop that sells in transactions and scripts, and the mistakes of its own pool and of its operators."""
from __future__ import annotations

import json
import subprocess
from collections.abc import Callable, Iterator, Sequence
from typing import Any, NamedTuple

from incidents.oracle import GOOD, Jobs
from incidents.shop import DAY, POOL_SIZE, RECORDS, Client, Command, Shop
from rig import HOST, run
from rig.servers import Server

DATABASES = 16
DELETIONS = "xargs", "job", "expire"
FEW_RECORDS = 700  # Only a deletion needs more, to raise a notice.
QUEUE, ACTIVE = "queue:mail", "queue:active"
REQUESTS = 4  # Of each of four connections in a tick.
BATCH_SIZES = 1, 3, 10, 50, 500, 5000
SELL = """
local stock = tonumber(redis.call('HGET', KEYS[1], 'stock'))
if not stock or stock < 1 then return 0 end
redis.call('HINCRBY', KEYS[1], 'stock', -1)
redis.call('HSET', KEYS[1], 'last_sold', ARGV[1])
return 1
"""


class Price(NamedTuple):
    """Where the shop keeps a price."""

    command: str
    prefix: str
    part: str


FIELD, MEMBER = Price("HSET", "product", "price"), Price("JSON.SET", "offer", "$.price.net")


class Bug(NamedTuple):
    incident: str
    hosts: Sequence[str]
    has_factor: bool  # Or else it writes nonsense.


class SellingShop(Shop):
    """Each seed has another database than the last, because deletions within a minute may count as one."""

    def __init__(self, seed: int, servers: Sequence[Server], mistakes: Sequence[str]) -> None:
        super().__init__(seed, servers, seed % DATABASES)
        self.records = RECORDS if {*mistakes} & {*DELETIONS} else FEW_RECORDS
        del self.sessions[self.records:]
        self.batch_size = self.random.choice(BATCH_SIZES) if "xargs" in mistakes else 0
        self.pooling_hosts.append(HOST)  # The address of redis-cli.
        self.pools += self.open_pools([HOST])
        self.prices = {price: [self.random.randrange(1000, 9000) for _ in range(self.records)] for price in (FIELD, MEMBER)}
        self.bugs: dict[Price, Bug] = {}
        self.jobs, self.moves_jobs = Jobs(), self.random.random() < 0.5
        self.prefixes = dict(zip(DELETIONS, self.random.sample(["session", "user", "product", "offer"], len(DELETIONS))))
        self.deployed: dict[str, Sequence[str]] = {}  # The hosts that got an incident's code.

    def fill(self) -> None:
        self.observer.send_all([["FLUSHALL"]])
        records: list[Command] = []
        for number, session in enumerate(self.sessions):
            offer = {"price": {"net": self.prices[MEMBER][number], "tax": self.value()}, "views": 0, "title": self.value()}
            records += [["HSET", f"product:{number}", "price", self.prices[FIELD][number], "stock", 1000, "tax", self.value(),
                         "weight", self.value()], ["JSON.SET", f"offer:{number}", "$", json.dumps(offer)],
                        ["HSET", f"user:{number}", "email", self.value(), "seen", self.value()], ["SET", session, self.value(), "EX", DAY]]
        if self.batch_size > self.records:
            records += [["SET", f"{self.prefixes['xargs']}:{self.records + number}", self.value()] for number in range(self.batch_size)]
        self.write(self.observer, records)
        self.add_jobs(self.random.randrange(500, 2000))

    def transact(self, client: Client, commands: Sequence[Command], incident: str = GOOD) -> None:
        client.send_all([["MULTI"], *commands, ["EXEC"]])
        for name, key, *arguments in commands:
            self.oracle.add(incident, str(name), str(key), *map(str, arguments))

    def send(self, client: Client, commands: Sequence[Command], incident: str) -> list[Any]:
        """No tool is judged by the revisions of the bad writes here."""
        return client.send_all(commands)

    def set_prices(self, client: Client, price: Price, numbers: Sequence[int]) -> None:
        bug, prices = self.bugs.get(price), self.prices[price]
        if bug and client.source in bug.hosts:
            incident, values = bug.incident, [100 * prices[number] if bug.has_factor else -self.value() for number in numbers]
        else:
            for number in numbers:
                prices[number] += self.random.randint(1, 30)
            incident, values = GOOD, [prices[number] for number in numbers]
        self.write(client, [[price.command, f"{price.prefix}:{number}", price.part, value] for number, value in zip(numbers, values)], incident)

    def sell(self, client: Client, product: str) -> None:
        sold = self.value()
        if self.random.random() < 0.7:
            self.transact(client, [["HINCRBY", product, "stock", -1], ["HSET", product, "last_sold", sold]])
        elif client.send_all([["EVAL", SELL, 1, product, sold]]) == [1]:
            for command, *arguments in ["HGET", "stock"], ["HINCRBY", "stock", "-1"], ["HSET", "last_sold", str(sold)]:
                self.oracle.add(GOOD, command, product, *arguments)

    def request(self) -> list[Command]:
        number, position = self.random.randrange(self.records), self.random.randrange(self.records)
        kind, = self.random.choices(["login", "view", "restock", "edit", "logout"], [2, 3, 1, 1, 1])
        session, product, offer = self.sessions[position], f"product:{number}", f"offer:{number}"
        if kind == "login":
            return [["SET", session, self.value(), "EX", DAY], ["HSET", f"user:{number}", "seen", self.value()]]
        if kind == "view":
            return [["EXPIRE", session, DAY], ["JSON.NUMINCRBY", offer, "$.views", 1]]
        if kind == "restock":
            return [["HSET", product, "stock", 1000 + self.value()] if position % 2 else ["HINCRBY", product, "stock", 20]]
        if kind == "edit":
            return [["HSET", product, "tax", self.value()], ["JSON.SET", offer, self.random.choice(["$.title", "$.price.tax"]), self.value()]]
        self.sessions[position] = self.new_session()
        return [["DEL", session], ["SET", self.sessions[position], self.value(), "EX", DAY]]

    def add_jobs(self, count: int) -> None:
        jobs = [f"job-{self.value()}" for _ in range(count)]
        self.random.choice(self.pools).send_all([["LPUSH", QUEUE, job] for job in jobs])
        self.jobs.added += jobs

    def run_job(self) -> None:
        worker = self.random.choice(self.workers)
        job, = worker.send_all([["RPOPLPUSH", QUEUE, ACTIVE] if self.moves_jobs else ["RPOP", QUEUE]])
        if job:
            self.jobs.runs[job] += 1
        if job and self.moves_jobs:
            worker.send_all([["LREM", ACTIVE, 1, job]])

    def tick(self) -> None:
        for client in self.random.sample(self.pools, 4):
            self.write(client, [command for _ in range(REQUESTS) for command in self.request()])
        for client in self.random.sample(self.pools, 3):
            self.sell(client, f"product:{self.random.randrange(self.records)}")
        self.set_prices(self.random.choice(self.pools), self.random.choice([FIELD, MEMBER]), self.random.sample(range(self.records), 2))
        cart = f"cart:{self.random.randrange(self.records)}"
        self.transact(self.random.choice(self.pools[:2]), [["HSET", cart, "item", self.value()], ["EXPIRE", cart, DAY]])
        self.add_jobs(self.random.randint(1, 2))
        for _ in range(self.random.randint(0, 3)):
            self.run_job()
        self.reopen(lambda _: self.random.random() < 0.002)

    def note_deleted(self, incident: str, keys: Sequence[str]) -> int:
        """Returns how many of the keys existed."""
        existing = [key for key in keys if self.oracle.replay(key, ())]
        for key in existing:
            self.oracle.add(incident, "DEL", key)
        return len(existing)

    def redis_cli(self) -> list[str]:
        return ["redis-cli", "-h", HOST, "-p", str(self.lasting.port), "-n", str(self.database)]

    def scan(self, prefix: str) -> list[str]:
        return run(*self.redis_cli(), "--scan", "--pattern", f"{prefix}:*").split()


# A mistake gets its name and its number of ticks, and yields after each tick's writes.
Plant = Callable[[SellingShop, str, int], Iterator[None]]


def some_records(shop: SellingShop, ticks: int) -> list[list[int]]:
    """A batch for each tick. Some records come twice."""
    numbers = shop.random.choices(range(shop.records), k=shop.random.randrange(shop.records // 2, shop.records))
    return [numbers[position::ticks] for position in range(ticks)]


def wrong_prices(price: Price, is_everywhere: bool) -> Plant:
    """A deploy in place. The pool goes on with all its other work, on the same connections."""
    def plant(shop: SellingShop, name: str, ticks: int) -> Iterator[None]:
        shop.deployed[name] = shop.random.sample(shop.pooling_hosts, len(shop.pooling_hosts) // (1 if is_everywhere else 2))
        shop.bugs[price] = Bug(name, shop.deployed[name], shop.random.random() < 0.5)
        for batch in some_records(shop, ticks):
            for position, client in enumerate(shop.pools):
                shop.set_prices(client, price, batch[position::len(shop.pools)])
            yield
        del shop.bugs[price]

    return plant


def new_pool(shop: SellingShop, name: str) -> list[Client]:
    shop.deployed[name] = shop.new_hosts(shop.random.randint(1, 3))
    return [Client(shop.lasting, host, shop.database) for host in shop.deployed[name] for _ in range(POOL_SIZE)]


def two_fields(shop: SellingShop, name: str, ticks: int) -> Iterator[None]:
    """One command writes two wrong fields. The user notices the second one later, so it has another name in the oracle."""
    clients = new_pool(shop, name)
    for batch in some_records(shop, ticks):
        wrong = [(f"product:{number}", str(-shop.value())) for number in batch]
        shop.random.choice(clients).send_all([["HSET", key, "tax", value, "weight", value] for key, value in wrong])
        for key, value in wrong:
            shop.oracle.add(name, "HSET", key, "tax", value)
            shop.oracle.add(f"{name}, widened", "HSET", key, "weight", value)
        yield
    for client in clients:
        client.disconnect()


def counter(shop: SellingShop, name: str, ticks: int) -> Iterator[None]:
    """New instances subtract too much, by a single command or in the usual transaction."""
    clients, is_alone = new_pool(shop, name), shop.random.random() < 0.5
    for batch in some_records(shop, ticks):
        for position, client in enumerate(clients):
            sales: list[list[Command]] = [[["HINCRBY", f"product:{number}", "stock", -50], ["HSET", f"product:{number}", "last_sold", -shop.value()]]
                                          for number in batch[position::len(clients)]]
            if is_alone:
                shop.write(client, [sale[0] for sale in sales], name)
            else:
                for sale in sales:
                    shop.transact(client, sale, name)
        yield
    for client in clients:
        client.disconnect()


def xargs(shop: SellingShop, name: str, ticks: int) -> Iterator[None]:
    """Passes the output of redis-cli --scan to xargs in whole batches, so that the oracle knows the order of all writes."""
    size, keys = shop.batch_size, shop.scan(shop.prefixes[name])
    batches = [keys[first:first + size] for first in range(0, len(keys), size)]
    with subprocess.Popen(["xargs", "-n", str(size), *shop.redis_cli(), "del"], stdin=subprocess.PIPE, stdout=subprocess.PIPE,
                          text=True, bufsize=1) as shell:
        assert shell.stdin and shell.stdout
        for number, batch in enumerate(batches, 1):
            shell.stdin.write("\n".join(batch) + "\n")
            if number == len(batches):
                shell.stdin.close()
            reply = shell.stdout.readline()
            assert reply == f"{shop.note_deleted(name, batch)}\n", f"redis-cli del has replied {reply}"
            if number % (len(batches) // ticks + 1) == 0:
                yield


def job(shop: SellingShop, name: str, ticks: int) -> Iterator[None]:
    """A job on the application's host deletes keys, and loses its connection now and then."""
    client = Client(shop.lasting, shop.random.choice(shop.pooling_hosts), shop.database)
    keys, command = shop.scan(shop.prefixes[name]), shop.random.choice(["DEL", "UNLINK"])
    ends = sorted([60, len(keys), *shop.random.sample(range(61, len(keys)), ticks - 2)])
    for first, end in zip([0, *ends], ends):
        shop.write(client, [[command, key] for key in keys[first:end]], name)
        if not first or shop.random.random() < 0.3:
            client.disconnect()
        yield
    client.disconnect()


def expire(shop: SellingShop, name: str, ticks: int) -> Iterator[None]:
    """The connection also stores carts with an expiry, renews sessions, and logs users out."""
    keys = shop.scan(shop.prefixes[name])
    for position in range(ticks):
        shop.write(shop.pools[0], [["EXPIRE", key, -5] for key in keys[position::ticks]], name)
        yield


def queue(shop: SellingShop, name: str, ticks: int) -> Iterator[None]:
    run(*shop.redis_cli(), shop.random.choice(["del", "unlink"]), QUEUE)
    shop.jobs.delete_waiting()
    for _ in range(ticks):
        yield


def flush(shop: SellingShop, name: str, ticks: int) -> Iterator[None]:
    run(*shop.redis_cli(), shop.random.choice(["flushdb", "flushall"]))
    shop.jobs.delete_waiting()
    shop.note_deleted(name, list(shop.oracle.writes))
    for _ in range(ticks):
        yield


# In the order in which a user undoes them: missing keys come back before their fields are repaired.
MISTAKES: dict[str, Plant] = {
    "flush": flush, "xargs": xargs, "job": job, "expire": expire, "queue": queue,
    "field": wrong_prices(FIELD, True), "half-field": wrong_prices(FIELD, False),
    "member": wrong_prices(MEMBER, True), "half-member": wrong_prices(MEMBER, False),
    "two-fields": two_fields, "counter": counter,
}
NOTICED = "flush", *DELETIONS
# One price has one bug at a time, and a flush leaves nothing to delete.
EXCLUSIVE = [{"field", "half-field"}, {"member", "half-member"}, *({"flush", other} for other in (*DELETIONS, "queue"))]
