"""Measures builds of Heartwood under a real client, beside one Redis that fsyncs each write.

The rounds are interleaved. The table has their medians, and the CPU time of all threads of the servers.
Busy polling is off, because it would count as the cost of a command.
"""
import statistics
import sys
import time

from rig import Rig, require, require_linux
from rig.builds import BUILD_HELP, launcher_of
from rig.clients import bullmq_jobs_per_second
from rig.cluster import Cluster, restart_with, start_cluster
from rig.servers import Server, start_server

# The number of nodes, the jobs or requests of a round, and the flags of redis-benchmark.
LOADS = {"bullmq": (1, 20_000, ""), "zadd": (3, 100_000, "-t zadd"), "lpush": (3, 500_000, "-t lpush -P 16"),
         "zadd-scores": (3, 200_000, "-P 16 ZADD scores __rand_int__ member:__rand_int__"), "set": (3, 500_000, "-t set -P 16")}


def client_speed(rig: Rig) -> None:
    rig.option("load", "bullmq", "the client", nargs="?", choices=LOADS)
    rig.option("--against", [], f"further builds, each {BUILD_HELP}")
    rig.option("--rounds", 5, "that count")
    rig.option("--warm-up-rounds", 3, "that do not count", least=0)
    rig.option("--count", 0, "jobs or requests in each round", least=0)
    rig.option("--polling", False, "leave busy polling on, as users do; the table then has no CPU time")
    options = rig.parse()
    require_linux()
    require("redis-server", "redis-benchmark")
    node_count, usual_count, flags = LOADS[options.load]
    count = options.count or usual_count

    servers: dict[str, Cluster[Server]] = {"redis": Cluster([
        start_server(rig, "redis", "--save", "", "--appendonly", "yes", "--appendfsync", "always", program=["redis-server"])])}
    for name, launcher in [("heartwood", rig.heartwood), *((build, launcher_of(build)) for build in options.against)]:
        folder = f"cluster{len(servers)}"
        servers[name] = start_cluster(rig, folder, node_count, launcher=launcher)
        if not options.polling:
            restart_with(rig, folder, "busy-poll-us 0", launcher)
            servers[name].await_ready()
    rates: dict[str, list[float]] = {name: [] for name in servers}
    readings: dict[str, list[float]] = {name: [] for name in servers}
    for number in range(-options.warm_up_rounds, options.rounds):
        for name, nodes in servers.items():
            before = sum(node.cpu_micros() for node in nodes)
            server = nodes[0] if name == "redis" else nodes.leader()
            rate = server.benchmark(f"-r 100000 -n {count} {flags}")["rps"] if flags else bullmq_jobs_per_second(server, count)
            print(f"round {number + 1}: {name} {rate:,.0f}/s", file=sys.stderr)
            if number >= 0:
                readings[name].append(before)
                rates[name].append(rate)
    time.sleep(2)  # A round's CPU time includes what the server does until its next round.
    print("| server | a second | × Redis | CPU µs each |\n|---|---|---|---|")
    for name, nodes in servers.items():
        ends = [*readings[name][1:], sum(node.cpu_micros() for node in nodes)]
        micros = statistics.median(end - begin for begin, end in zip(readings[name], ends)) / count
        rate = statistics.median(rates[name])
        cost = "polls" if nodes[0].polls() else f"{micros:.1f}"
        print(f"| {name} | {rate:,.0f} | {rate / statistics.median(rates['redis']):.2f} | {cost} |")
