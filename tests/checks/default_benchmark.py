"""Runs redis-benchmark with its default tests on one node and on a Redis that fsyncs each write, interleaved.

Both have their other defaults. The figures are medians of the rounds, after one round that warms the node up.
"""
import collections
import csv
import statistics

from rig import Rig, peer, require, run
from rig.servers import Node, start_server


def rates_of(node: Node, requests: int) -> dict[str, float]:
    output = run("redis-benchmark", "-h", node.host, "-p", node.port, "-n", requests, "--csv")
    node.settle()
    return {row["test"]: float(row["rps"]) for row in csv.DictReader(line for line in output.splitlines() if line.startswith('"'))}


def default_benchmark(rig: Rig) -> None:
    rig.option("--requests", 100_000, "of each test in a round")
    rig.option("--rounds", 5, "of each server")
    options = rig.parse()
    require("redis-benchmark")
    ours = start_server(rig, "heartwood", "--save", "", program=[*rig.heartwood, "redis-server"])
    redis = start_server(rig, "redis", "--save", "", "--appendonly", "yes", "--appendfsync", "always",
                         program=[peer("redis", "redis-server")])
    rates_of(ours, options.requests)
    rounds: dict[str, list[tuple[float, float]]] = collections.defaultdict(list)
    for _ in range(options.rounds):
        own, theirs = rates_of(ours, options.requests), rates_of(redis, options.requests)
        rig.verdict.expect(own.keys() == theirs.keys(), f"the node has finished only these tests: {list(own)}")
        for test, rate in own.items():
            rounds[test].append((rate, theirs[test]))
    print("| test | replies/s | Redis' replies/s | rate × Redis |\n|---|---|---|---|")
    for test, pairs in rounds.items():
        rate, other = (statistics.median(column) for column in zip(*pairs))
        print(f"| {test} | {rate:,.0f} | {other:,.0f} | {rate / other:.2f} |")
