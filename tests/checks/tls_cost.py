"""Compares the throughput with TLS for clients and peers to that with plaintext.

It starts three nodes, and switches them between the two modes, so that the runs are interleaved.
One redis-server with both kinds of ports takes the same loads, to show what TLS costs in the client and in another server.
"""
import collections
import statistics
import sys

from rig import Rig, require
from rig.cluster import start_cluster
from rig.servers import Server, start_server

# The flags of redis-benchmark, and the requests as a multiple of --count.
LOADS = {"SET, 50 clients": ("-t set", 1), "GET, 50 clients": ("-t get", 2.5), "SET, 50 clients x 16": ("-t set -P 16", 5)}


def set_peers(rig: Rig, nodes: list[Server], mode: str) -> None:
    for node in nodes:
        node.call("CONFIG", "SET", "tls-clients", "allow", "tls-peers", mode)
    rig.until("the links are replaced", lambda: all(node.info("tls_outdated_links") == 0 for node in nodes))


def tls_cost(rig: Rig) -> None:
    rig.option("--rounds", 3, "that count")
    rig.option("--warm-up-rounds", 3, "that do not count", least=0)
    rig.option("--count", 40_000, "requests of the slowest load")
    options = rig.parse()
    require("redis-server", "redis-benchmark")
    nodes, files = start_cluster(rig, "cluster", 3, "--tls"), rig.directory / "cluster/tls"
    redis = {"prefer": Server(rig, next(rig.ports))}
    redis["allow"] = start_server(
        rig, "redis", "--tls-port", redis["prefer"].port, "--tls-cert-file", files / "node.crt",
        "--tls-key-file", files / "node.key", "--tls-auth-clients", "no", "--save", "", program=["redis-server"])
    set_peers(rig, nodes, "prefer")
    results = collections.defaultdict(list)
    for number in range(options.warm_up_rounds + options.rounds):
        for mode in ("prefer", "allow")[::-1 if number % 2 else 1]:
            set_peers(rig, nodes, mode)
            tls = ["--tls", "--cacert", files / "ca.crt"] if mode == "prefer" else []
            for name, server in ("Heartwood", nodes.leader()), ("Redis", redis[mode]):
                for label, (flags, factor) in LOADS.items():
                    rate = server.benchmark(f"{flags} -r 100000 -n {int(factor * options.count)}", *tls)["rps"]
                    results[f"{name}, {label}", mode].append(rate)
                    print(number, mode, name, label, rate, file=sys.stderr)

    for name in dict.fromkeys(name for name, _ in results):
        rounds = [results[name, mode][options.warm_up_rounds:] for mode in ("prefer", "allow")]
        ratios = " ".join(f"{a / b:.2f}" for a, b in zip(*rounds))
        secure, plain = (statistics.median(rates) for rates in rounds)
        print(f"{name}: plaintext {plain:.0f}/s, TLS {secure:.0f}/s, ratio {secure / plain:.2f} (rounds: {ratios})")
