"""Measures one warm node beside two of another build and a Redis that fsyncs each write, with redis-benchmark.

The servers take turns, and each finishes its background work first. Rates are medians of the rounds. CPU time is the
mean of all rounds, without the JIT compiler. For writes it includes the checkpoint that follows them.
For the everyday loads that only read, it is the median.
Busy polling is off, because it would count as the cost of a command.

The loads in JUDGED must not take much more CPU time than the other build, as rig.costs decides. That leaves out the last
checkpoint: a merge of history on only one node would outweigh the difference.
"""
import collections
import itertools
import resource
import statistics
import time

from everyday_loads import AGEING, BESIDE_REDIS, LOADS, MAX_TIMES_REDIS, UNLOGGED, Commands, Numbered, preparation
from rig import Rig, peer, require
from rig.builds import launcher_of
from rig.costs import Costs, Waves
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
    "XADD": (200_000, f"XADD stream * field {VALUE}"),
    "EVAL": (100_000, f"EVAL redis.call('SET',KEYS[1],ARGV[1]);return(redis.call('PUBLISH','news',1)) 1 key:__rand_int__ {VALUE}"),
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
JUDGED = ("GET", "SET", "HSET", "LPUSH", "ZADD", "XADD", "EVAL", "SET+GET", "SET+GET-unpipelined",
          "SADD-new", "SET-XX-90%", "SET-XX-50%", *UNLOGGED)
# The plain commands that each kind of clients runs.
COMMANDS = {"50x16": [*READS, *WRITES], "50": [name for name in JUDGED if name in READS | WRITES], "1": ["GET", "SET", "HSET"]}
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
        checkpoint(nodes[:-1])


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


def measure(costs: Costs, nodes: list[Node], load: str, clients: str, remark: str = "") -> None:
    rounds = costs.options.rounds
    if everyday := LOADS.get(load):
        count, words, flags = everyday.requests, everyday.command, f"-c {everyday.clients} -P {everyday.pipeline}"
    else:
        (count, command), (flags, divisor) = (WRITES | READS)[load], CLIENTS[clients]
        count, words = count // divisor, command.split()

    in_turn: dict[str, list[float]] = collections.defaultdict(list)  # The CPU time for one request, in each round.
    sent: dict[str, int] = collections.defaultdict(int)

    def rate(node: Node, requests: int) -> float:
        began = node.cpu_micros_without_jit()
        if isinstance(words, Numbered):
            result = send_numbered(node, words, range(sent[node.name], sent[node.name] + requests), LOADS[load].pipeline)
        else:
            result = node.benchmark(f"{flags} -n {requests} -r {KEYS}", *words)["rps"]
        sent[node.name] += requests
        node.settle()
        in_turn[node.name].append((node.cpu_micros_without_jit() - began) / requests)
        return result

    for turns, requests in (1, 2 * count), (rounds, count):  # The first pass warms up.
        before = [node.cpu_micros_without_jit() for node in nodes]
        in_turn.clear()
        rates = [[rate(node, requests) for node in nodes] for _ in range(turns)]
        if load in WRITES or (everyday and everyday.changes_data):
            checkpoint(nodes[:-1])
    new, old, _, redis = (statistics.median(column) for column in zip(*rates))
    micros = [(node.cpu_micros_without_jit() - start) / count / rounds for node, start in zip(nodes, before)]
    if everyday and not everyday.changes_data:  # No work follows, and the idle time beside a slow build must not count.
        micros = [statistics.median(in_turn[node.name]) for node in nodes]
    cells = "polls | |" if nodes[0].polls() else f"{micros[0]:.1f} | {micros[0] / micros[-1]:.1f} | {micros[0] / micros[1]:.2f}"
    print(f"| {load}{remark} | {clients} | {new:,.0f} | {new / redis:.2f} | {new / old:.2f} | {cells} |", flush=True)
    if load in JUDGED and clients != "1" and not nodes[0].polls():
        costs.rows[f"{load}{remark}, {clients}"] += zip(*(in_turn[node.name] for node in nodes[:-1]))
    if load in BESIDE_REDIS and not nodes[0].polls():
        nodes[0].rig.verdict.target(micros[0] <= MAX_TIMES_REDIS * micros[-1], f"{load}: {micros[0] / micros[-1]:.1f} times Redis' CPU time")


def measure_everyday(costs: Costs, nodes: list[Node], names: list[str]) -> None:
    resource.setrlimit(resource.RLIMIT_NOFILE, (resource.getrlimit(resource.RLIMIT_NOFILE)[1],) * 2)
    fills = (LOADS[name].fill((2 + costs.options.rounds) * LOADS[name].requests) for name in names)
    prepare(nodes, itertools.chain(preparation(), *fills))
    for name in names:
        load = LOADS[name]
        idle = [client for node in nodes for client in node.sockets(load.idle_clients)]
        unlogged = nodes[0].info("unlogged_writes")
        measure(costs, nodes, name, f"{load.clients}x{load.pipeline}")
        if name in UNLOGGED:
            sent = (2 + costs.options.rounds) * load.requests
            logged = sent - (nodes[0].info("unlogged_writes") - unlogged)
            nodes[0].rig.verdict.expect(100 * logged < sent, f"{name}: {logged} of {sent} writes were logged")
            print(f"| of {sent:,} requests, {logged:,} were logged | | | | | | | |")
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
    rig.option("--clients", list(CLIENTS), "only some commands run without pipelines", choices=CLIENTS)
    rig.option("--polling", False, "leave busy polling on, as users do; the table then has no CPU time")
    costs = Costs(rig)
    options = costs.options
    if not any(load not in READS | WRITES or load in COMMANDS[clients] for load in options.loads for clients in options.clients):
        rig.parser.error("these loads would judge nothing without --clients 50x16")
    require("redis-benchmark")
    loads = options.loads + ["LPUSH"] * ("RPOP" in options.loads)
    flags = [] if options.polling else ["--busy-poll-us", 0]
    other = launcher_of(options.against)
    nodes = [start_server(rig, name, "--save", "", "--checkpoint-idle-seconds", 0, *flags, program=[*launcher, "redis-server"])
             for name, launcher in (("new", rig.heartwood), ("old", other), ("twin", other))]
    nodes.append(start_server(rig, "redis", "--save", "", "--appendonly", "yes", "--appendfsync", "always",
                              program=[peer("redis", "redis-server")]))
    for node in nodes:
        if set(loads) & {*READS, *WRITES}:
            fill(node)
    print("| command | clients | replies/s | rate × Redis | rate × the other | µs of CPU time | CPU time × Redis | CPU time × the other |\n" + "|---" * 8 + "|")
    for load in READS:
        if load in loads and "50x16" in options.clients:
            measure(costs, nodes, load, "50x16", " before a checkpoint")
    for _ in range(2):  # A node keeps the rows of its last checkpoint in memory.
        checkpoint(nodes[:-1])
    for load in READS | WRITES:
        for clients in options.clients:
            if load in loads and load in COMMANDS[clients]:
                measure(costs, nodes, load, clients)
    if everyday := [name for name in loads if name in LOADS]:
        measure_everyday(costs, nodes, everyday)
    if "ageing" in loads:
        age(nodes[:2])
    if costs.rows:
        costs.report()
