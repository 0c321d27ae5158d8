"""Measures one warm node beside another build and a Redis that fsyncs each write, with redis-benchmark.

The servers take turns, and each finishes its background work first. Rates are medians of the rounds. CPU time is the
mean of all rounds, without the JIT compiler. For writes it includes the checkpoint that follows them.
Busy polling is off, because it would count as the cost of a command.
"""
import collections
import itertools
import resource
import statistics
import time

from everyday_loads import AGEING, BESIDE_REDIS, LOADS, MAX_TIMES_REDIS, Commands, Numbered, preparation
from rig import Rig, peer, require, require_linux
from rig.builds import BUILD_HELP, LAST_RELEASE, launcher_of
from rig.costs import Waves
from rig.servers import Node, encode, force_checkpoint, start_server

KEYS, VALUE = 100_000, "v" * 100
# The requests of a round with pipelines, and the command. The cursor of SCAN is random for both products.
WRITES = {
    "SET": (300_000, f"SET key:__rand_int__ {VALUE}"),
    "HSET": (300_000, f"HSET hash key:__rand_int__ {VALUE}"),
    "LPUSH": (200_000, f"LPUSH queue {VALUE}"),
    "RPOP": (200_000, "RPOP queue"),
    "ZADD": (100_000, "ZADD scores __rand_int__ key:__rand_int__"),
    "EXPIRE": (150_000, "EXPIRE key:__rand_int__ 100000"),
}
READS = {
    "GET": (500_000, "GET key:__rand_int__"),
    "HGET": (500_000, "HGET hash key:__rand_int__"),
    "SCAN": (12_000, "-r 900000000 SCAN __rand_int__0000007 COUNT 100"),
    "HGETALL": (12_000, "HGETALL fields"),
    "LRANGE": (12_000, "LRANGE list 0 99"),
}
# The flags, and by how much a round is shorter.
CLIENTS = {"50x16": ("-c 50 -P 16", 1), "50": ("-c 50", 8), "1": ("-c 1", 100)}
UNPIPELINED = "SET", "HSET", "GET"
MAX_COLLECTOR_PERCENT = 8


def fill(node: Node) -> None:
    client = node.client()
    for first in range(0, KEYS, 10_000):
        values: dict[str | bytes, str] = {f"key:{number:012}": VALUE for number in range(first, first + 10_000)}
        client.mset(values)
        client.hset("hash", mapping=values)
    client.hset("fields", mapping={f"field:{number}": VALUE for number in range(100)})
    client.lpush("list", *[VALUE] * 100)


def checkpoint(nodes: list[Node]) -> None:
    for node in nodes:
        node.call("SET", "ready", 1)
    force_checkpoint(*nodes)
    for node in nodes:
        node.settle()


def prepare(nodes: list[Node], commands: Commands) -> None:
    """Leaves the data only in the file: a node keeps the rows of its last checkpoint in memory."""
    clients = [node.client() for node in nodes]
    for command in commands:
        for client in clients:
            client.execute_command(*command)
    for _ in range(2):
        checkpoint(nodes[:2])


def send_numbered(node: Node, load: Numbered, numbers: range, depth: int) -> float:
    """Returns the requests a second."""
    pipelines = [b"".join(encode(command) for number in numbers[at:at + depth] for command in load.commands(number))
                 for at in range(0, len(numbers), depth)]
    waves = Waves([node])
    clients, began = len(waves.clients[0]), time.monotonic()
    for at in range(0, len(pipelines), clients):
        waves.send(pipelines[at:at + clients], depth * load.reply_lines, lambda replies: load.wrong_reply not in replies)
    node.connections.close()
    return len(numbers) / (time.monotonic() - began)


def measure(nodes: list[Node], load: str, clients: str, rounds: int, remark: str = "") -> None:
    if everyday := LOADS.get(load):
        count, words, flags = everyday.requests, everyday.command, f"-c {everyday.clients} -P {everyday.pipeline}"
    else:
        (count, command), (flags, divisor) = (WRITES | READS)[load], CLIENTS[clients]
        count, words = count // divisor, command.split()

    in_turn: dict[str, float] = collections.defaultdict(float)
    sent: dict[str, int] = collections.defaultdict(int)

    def rate(node: Node, requests: int) -> float:
        in_turn[node.name] -= node.cpu_micros_without_jit()
        if isinstance(words, Numbered):
            result = send_numbered(node, words, range(sent[node.name], sent[node.name] + requests), LOADS[load].pipeline)
        else:
            result = node.benchmark(f"{flags} -n {requests} -r {KEYS}", *words)["rps"]
        sent[node.name] += requests
        node.settle()
        in_turn[node.name] += node.cpu_micros_without_jit()
        return result

    for turns, requests in (1, 2 * count), (rounds, count):  # The first pass warms up.
        before = [node.cpu_micros_without_jit() for node in nodes]
        in_turn.clear()
        rates = [[rate(node, requests) for node in nodes] for _ in range(turns)]
        if load in WRITES or (everyday and everyday.changes_data):
            checkpoint(nodes[:2])
    new, old, redis = (statistics.median(column) for column in zip(*rates))
    micros = [(node.cpu_micros_without_jit() - start) / count / rounds for node, start in zip(nodes, before)]
    if everyday and not everyday.changes_data:  # No work follows, and the idle time beside a slow build must not count.
        micros = [in_turn[node.name] / count / rounds for node in nodes]
    costs = "polls | |" if nodes[0].polls() else f"{micros[0]:.1f} | {micros[0] / micros[2]:.1f} | {micros[0] / micros[1]:.2f}"
    print(f"| {load}{remark} | {clients} | {new:,.0f} | {new / redis:.2f} | {new / old:.2f} | {costs} |", flush=True)
    if load in BESIDE_REDIS and not nodes[0].polls():
        nodes[0].rig.verdict.target(micros[0] <= MAX_TIMES_REDIS * micros[2], f"{load}: {micros[0] / micros[2]:.1f} times Redis' CPU time")


def measure_everyday(nodes: list[Node], names: list[str], rounds: int) -> None:
    resource.setrlimit(resource.RLIMIT_NOFILE, (resource.getrlimit(resource.RLIMIT_NOFILE)[1],) * 2)
    fills = (LOADS[name].fill((2 + rounds) * LOADS[name].requests) for name in names)
    prepare(nodes, itertools.chain(preparation(), *fills))
    for name in names:
        load = LOADS[name]
        idle = [client for node in nodes for client in node.sockets(load.idle_clients)]
        measure(nodes, name, f"{load.clients}x{load.pipeline}", rounds)
        for client in idle:
            client.close()


def age(nodes: list[Node]) -> None:
    """Prints the share of the collector's threads in the CPU time, and the latency, for each build."""
    def micros(node: Node) -> tuple[float, float]:
        return node.thread_micros(lambda name: name.startswith(("GC Thread", "G1 ", "VM Thread"))), node.cpu_micros_without_jit()

    def share(node: Node, before: tuple[float, float]) -> str:
        collector, whole = micros(node)
        return f"{(collector - before[0]) / (whole - before[1]):.1%}"

    print("\n| ageing load | collector | p99 in ms | MB | the other's collector | p99 in ms | MB |\n" + "|---" * 7 + "|")
    began = [micros(node) for node in nodes]
    for step, flags in [*AGEING.items()] * 2:
        cells = []
        for node in nodes:
            before = micros(node)
            p99 = node.benchmark(flags)["p99_latency_ms"]
            cells.append(f"{share(node, before)} | {p99:.0f} | {node.anonymous_mb()} |")
        print(f"| {step} |", *cells, flush=True)
    print("| all |", *(f"{share(node, before)} | | |" for node, before in zip(nodes, began)))
    whole_share = share(nodes[0], began[0])
    nodes[0].rig.verdict.target(float(whole_share.rstrip("%")) < MAX_COLLECTOR_PERCENT, f"the collector takes {whole_share}")


def one_node(rig: Rig) -> None:
    known = [*READS, *WRITES, *LOADS, "ageing"]
    rig.option("--loads", known, "RPOP also runs LPUSH", choices=known)
    rig.option("--clients", list(CLIENTS), f"only {', '.join(UNPIPELINED)} run without pipelines", choices=CLIENTS)
    rig.option("--against", LAST_RELEASE, BUILD_HELP)
    rig.option("--rounds", 5, "of each load")
    rig.option("--polling", False, "leave busy polling on, as users do; the table then has no CPU time")
    options = rig.parse()
    if "50x16" not in options.clients and set(options.loads) <= {*READS, *WRITES} - set(UNPIPELINED):
        rig.parser.error("these loads would judge nothing without --clients 50x16")
    require_linux()
    require("redis-benchmark")
    loads = options.loads + ["LPUSH"] * ("RPOP" in options.loads)
    flags = [] if options.polling else ["--busy-poll-us", 0]
    nodes = [start_server(rig, name, "--save", "", "--checkpoint-idle-seconds", 0, *flags, program=[*launcher, "redis-server"])
             for name, launcher in (("new", rig.heartwood), ("old", launcher_of(options.against)))]
    nodes.append(start_server(rig, "redis", "--save", "", "--appendonly", "yes", "--appendfsync", "always",
                              program=[peer("redis", "redis-server")]))
    for node in nodes:
        if set(loads) & {*READS, *WRITES}:
            fill(node)
    print("| command | clients | replies/s | × Redis | × the other | µs of CPU time | × Redis | × the other |\n" + "|---" * 8 + "|")
    for load in READS:
        if load in loads and "50x16" in options.clients:
            measure(nodes, load, "50x16", options.rounds, " before a checkpoint")
    for _ in range(2):  # A node keeps the rows of its last checkpoint in memory.
        checkpoint(nodes[:2])
    for load in READS | WRITES:
        for clients in options.clients:
            if load in loads and (clients == "50x16" or load in UNPIPELINED):
                measure(nodes, load, clients, options.rounds)
    if everyday := [name for name in loads if name in LOADS]:
        measure_everyday(nodes, everyday, options.rounds)
    if "ageing" in loads:
        age(nodes[:2])
