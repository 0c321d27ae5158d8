"""Plants incidents among clients that have no names and share one user. heartwood writers must list each, with an exact undo.

A shop has pools, one connection for each request, and a job queue. Each host has its own address in 127.0.0.0/8. A seed plants up
to three incidents. The oracle only replays the writes, with and without the bad ones. In 95 % of the seeds, each incident of at
least 500 keys must be among the first five rows. In every seed, the undos must lose no good write, and repair or name each bad one.
The part healthy replays an hour of BullMQ, Sidekiq and sessions, which must raise no notice.

The seed decides the traffic and the incidents. It does not decide the timing, or the order of a SCAN.
"""
from __future__ import annotations

from collections import Counter

from incidents.healthy import healthy
from incidents.seeds import FIRST_ROWS, play
from incidents.shop import Shop
from rig import Rig, require_linux
from rig.cluster import Cluster, three_members
from rig.seeds import parse_with_seed
from rig.servers import start_server

PARTS = ["one-node", "failovers", "healthy"]
SEEDS_PER_MISS = 20


def incidents(rig: Rig) -> None:
    rig.option("--parts", PARTS, "what to run", choices=PARTS)
    rig.option("--seeds", 100, "on one node")
    rig.option("--failovers", 5, "seeds on three nodes, whose leader is killed during an incident")
    rig.option("--minutes", 60, "of healthy traffic", least=10)
    options = parse_with_seed(rig, runs_heartwood=True)
    require_linux()  # Only there is all of 127.0.0.0/8 on loopback.
    totals: Counter[str] = Counter()
    if "one-node" in options.parts:
        with rig.part("one-node") as part:
            on_one_node(part, range(options.seed, options.seed + options.seeds), totals)
    if "failovers" in options.parts:
        with rig.part("failovers") as part:
            with_failovers(part, range(options.seed, options.seed + options.failovers), totals)
    if totals:
        print(", ".join(f"{name}: {count:,}" for name, count in totals.items()))
        missed = totals["seeds with a missed incident"]
        rig.verdict.expect(missed <= max(1, totals["seeds"] // SEEDS_PER_MISS),
                           f"in {missed} seeds, an incident is not in the first {FIRST_ROWS} rows")
        rig.verdict.expect(totals["named keys"] < totals["damaged keys"] / 2, "the undos have named most keys, and not repaired them")
    if "healthy" in options.parts:
        with rig.part("healthy") as part:
            healthy(part, options.seed, options.minutes)


def on_one_node(rig: Rig, seeds: range, totals: Counter[str]) -> None:
    node = start_server(rig, "node")
    for seed in seeds:
        play(rig, seed, [node], totals)


def with_failovers(rig: Rig, seeds: range, totals: Counter[str]) -> None:
    cluster = three_members(rig).start()
    for seed in seeds:
        leader = cluster.leader()
        survivors = Cluster(node for node in cluster if node is not leader)

        def fail_over(shop: Shop) -> None:
            cluster.make_leader(leader)  # A slow machine may have had an election meanwhile.
            leader.process.kill()
            shop.lose(leader)
            survivors.leader()
            survivors.await_ready()

        play(rig, seed, [*survivors, leader], totals, fail_over)
        leader.start()
        cluster.await_ready()
        cluster.await_equal_digests()
