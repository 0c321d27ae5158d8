"""Measures latency between distant nodes, in round trips, at the leader and at a follower.

The clusters run one after the other, each with three nodes and its defaults. Each warms up without the delay.
The clients are in zones.js.
"""
import argparse
import json
import sys
import time
from collections.abc import Iterable, Sequence

from rig import ROOT, Rig, require, run
from rig.builds import BUILD_HELP, launcher_of
from rig.clients import bullmq_command, bullmq_jobs_per_second
from rig.cluster import three_members
from rig.products import NODES, Etcd
from rig.servers import DelayProxy

# The loads of zones.js, with their targets at the leader and at a follower.
ROWS: dict[str, tuple[str, tuple[float, ...]]] = {
    "loneSet": ("a lone SET", ()),
    "loneGet": ("a lone GET", (1.2, 1.4)),
    "get": ("GET, 16 clients", (1.4, 1.6)),
    "set": ("SET, 16 clients", (1.5, 2.6)),
    "shared": ("`MULTI INCR EXPIRE EXEC`, 16 tasks on one connection", (1.8, 2.9)),
    "transactions": ("a pipeline of ten transactions", (1.7, 2.9)),
    "interleaved": ("a pipeline of ten SETs with `PING` or `SELECT` between", (1.7, 2.9)),
    "time": ("a pipeline of ten SETs, each with `TIME`", (1.7, 2.9)),
    "newConnection": ("100 GETs on a new connection", (1.9, 2.9)),
    "ttl": ("`TTL`, 16 clients", (1.7, 2.8)),
    "queue": ("`RPUSH` and then `BLPOP` of one list, 16 clients", (2.5, 4.7)),
    "emptyPop": ("an empty `RPOP`", (1.2, 1.4)),
    "freeLock": ("a `SET NX` that succeeds", (1.5, 2.6)),
    "firstPop": ("the first `RPOP` of an element after empty ones", (1.5, 2.6)),
    "contendedLock": ("from one holder of a lock to the next, 10 clients", ()),
    "watch": ("`WATCH`, then `GET`, then a transaction", (3.8, 5.5)),
}
ETCD_ROWS = list(ROWS)[:4]
RATES = {"ioredis": "ioredis, 50 tasks on one connection: transactions a second", "bullmq": "BullMQ: jobs a second"}
TARGET_MILLIS = 8
RATE_MILLIS = 2
SETTLE_SECONDS = 3  # The nodes measure the new round trip.

Figures = dict[str, list[float]]  # For each load, a figure for each port.


def measure(protocol: str, ports: Sequence[int], millis: int, load_millis: int, loads: Iterable[str]) -> Figures:
    return dict(json.loads(run("node", ROOT / "tests/src/test/js/zones.js", protocol, ",".join(map(str, ports)),
                               millis, load_millis, *loads)))


def round_trips(proxy: DelayProxy, protocol: str, ports: Sequence[int], millis: int, options: argparse.Namespace) -> Figures:
    proxy.set_round_trip(millis)
    time.sleep(SETTLE_SECONDS)
    medians = measure(protocol, ports, millis, options.load_ms, ETCD_ROWS if protocol == "etcd" else options.rows)
    return {load: [round(median / millis, 1) for median in pair] for load, pair in medians.items()}


def measure_heartwood(rig: Rig, launcher: Sequence[str], options: argparse.Namespace) -> dict[int, Figures]:
    nodes, probe_port = three_members(rig, *options.rest), next(rig.ports)
    routes = {node.peer_port: next(rig.ports) for node in nodes}
    proxy = DelayProxy(rig, routes | {probe_port: nodes[0].port})
    for node in nodes:
        node.directory = rig.directory / f"data{node.port}"
        node.start("--cluster-port", routes[node.peer_port], program=[*launcher, "server"])
    nodes.await_ready()
    nodes.make_leader(nodes[0])
    ports = [node.port for node in nodes[:2]]
    measure("resp", ports, 0, options.warm_up_ms, options.rows)
    if RATE_MILLIS in options.round_trip_ms:
        bullmq_jobs_per_second(nodes[1], options.jobs)

    results = {}
    for millis in options.round_trip_ms:
        nodes.make_leader(nodes[0])
        results[millis] = round_trips(proxy, "resp", ports, millis, options)
        near, far = measure("resp", [nodes[0].port, probe_port], millis, 300, ["ping"])["ping"]
        print(f"a round trip of {millis} ms adds {far - near:.2f} ms to a PING", file=sys.stderr)
        if millis == RATE_MILLIS:
            results[millis] |= measure("resp", ports, millis, 2 * options.load_ms, ["ioredis"])
            results[millis]["bullmq"] = [bullmq_jobs_per_second(node, options.jobs) for node in nodes[:2]]
        assert nodes.leader() is nodes[0], "the leader has changed, so the figures mean nothing"
    rig.kill_all()
    return results


def measure_etcd(rig: Rig, options: argparse.Namespace) -> dict[int, Figures]:
    routes = {next(rig.ports): next(rig.ports) for _ in NODES}
    proxy, etcd = DelayProxy(rig, routes), Etcd(rig, 0, list(routes.items()))
    leader = etcd.await_leader()
    ports = [etcd.ports[leader], etcd.ports[leader - 1]]
    measure("etcd", ports, 0, options.warm_up_ms, ETCD_ROWS)
    results = {millis: round_trips(proxy, "etcd", ports, millis, options) for millis in options.round_trip_ms}
    assert etcd.await_leader() == leader, "the leader of etcd has changed, so the figures mean nothing"
    return results


def print_table(millis: int, columns: dict[str, Figures]) -> None:
    if millis == TARGET_MILLIS:
        columns = columns | {"target": {load: list(targets) for load, (_, targets) in ROWS.items()}}
    print(f"\nMedians in round trips of {millis} ms, at the leader / at a follower:\n")
    print(f"| work | {' | '.join(columns)} |\n" + "|---" * (1 + len(columns)) + "|")
    for load in columns["heartwood"]:
        title, form = (RATES[load], ",.0f") if load in RATES else (ROWS[load][0], ".1f")
        cells = (" / ".join(format(figure, form) for figure in figures.get(load, [])) for figures in columns.values())
        print(f"| {title} | {' | '.join(cells)} |")


def missed_targets(results: dict[int, Figures]) -> list[str]:
    slow = [f"{ROWS[load][0]}, at {place}: {figure} round trips (target: {target})"
            for load, pair in results.get(TARGET_MILLIS, {}).items()
            for place, figure, target in zip(("the leader", "a follower"), pair, ROWS[load][1]) if figure > target]
    return slow + [f"{load} at a follower: {follower / leader:.2f} of the leader's rate (target: 0.5)"
                   for load, (leader, follower) in results.get(RATE_MILLIS, {}).items() if load in RATES and follower < leader / 2]


def zones(rig: Rig) -> None:
    rig.option("--round-trip-ms", [RATE_MILLIS, TARGET_MILLIS, 60], "between the nodes",
               type=int, choices=range(1, 1000), metavar="N")
    rig.option("--against", [], f"further builds, each {BUILD_HELP}")
    rig.option("--rows", list(ROWS), "of Heartwood's table", choices=ROWS)
    rig.option("--no-etcd", False, "leave out etcd")
    rig.option("--load-ms", 1500, "for each row at each node")
    rig.option("--warm-up-ms", 1500, "likewise, once and without the delay", least=0)
    rig.option("--jobs", 3000, "of BullMQ at each node")
    options = rig.parse(rest="flags for Heartwood's nodes")
    bullmq_command()  # Skips the check if the clients are missing.
    if not options.no_etcd:
        require("etcd")
    builds = {"heartwood": rig.heartwood} | {build: launcher_of(build) for build in options.against}
    results = {name: measure_heartwood(rig, launcher, options) for name, launcher in builds.items()}
    if not options.no_etcd:
        results["etcd"] = measure_etcd(rig, options)
    for millis in options.round_trip_ms:
        print_table(millis, {name: each[millis] for name, each in results.items()})
    for missed in missed_targets(results["heartwood"]):
        rig.verdict.target(False, missed)
