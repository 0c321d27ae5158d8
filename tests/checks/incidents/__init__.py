"""Plants incidents among clients that have no names and share one user. The tools must find each, and print an exact undo.

A shop has pools, one connection for each request, and a job queue. Each host has its own address in 127.0.0.0/8. A seed plants up
to three incidents. The oracle only replays the writes, with and without the bad ones. In every seed, the undos must lose no good
write, repair or name each bad one, and exit with 4 if they name a key.

  one-node, failovers   foreign writers. In 95 % of the seeds, heartwood writers has each one of 500 keys in its first five rows
  mistakes              the shop's own wrong fields and counters, deletions and a lost queue, found by diff, writers or status.
                        The shop keeps selling while they are undone, widened and taken back. Each undo must repair 99 % of the
                        parts that no good write has overwritten or read, and return every job
  mistake-failovers     the same on three nodes
  bullmq                a queue of BullMQ is deleted or flushed, while its producer and its worker run
  healthy               an hour of BullMQ, Sidekiq and sessions, which must raise no notice

The seed decides the traffic and the incidents. It does not decide the timing, or the order of a SCAN.
"""
from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Sequence
from typing import Optional

from incidents.bullmq import lose_queue
from incidents.healthy import healthy
from incidents.repairs import play_mistakes
from incidents.seeds import FIRST_ROWS, play
from incidents.shop import Shop
from rig import Rig, require_linux
from rig.cluster import Cluster, three_members
from rig.seeds import parse_with_seed
from rig.servers import Server, start_server

PARTS = ["one-node", "failovers", "mistakes", "mistake-failovers", "bullmq", "healthy"]
SEEDS_PER_MISS = 20

Play = Callable[[Rig, int, Sequence[Server], Counter[str], Optional[Callable[[Shop], None]]], None]


def incidents(rig: Rig) -> None:
    rig.option("--parts", PARTS, "what to run", choices=PARTS)
    rig.option("--seeds", 100, "on one node")
    rig.option("--failovers", 5, "seeds on three nodes, whose leader is killed during an incident")
    rig.option("--queues", 12, "seeds with BullMQ")
    rig.option("--minutes", 60, "of healthy traffic", least=10)
    options = parse_with_seed(rig, runs_heartwood=True)
    require_linux()  # Only there is all of 127.0.0.0/8 on loopback.

    def run_part(name: str, runs: Callable[[Rig, range, Play, Counter[str]], None], count: int, plays: Play) -> Counter[str]:
        counts: Counter[str] = Counter()
        if name in options.parts:
            with rig.part(name) as part:
                runs(part, range(options.seed, options.seed + count), plays, counts)
            print(f"{name}:", ", ".join(f"{what}: {number:,}" for what, number in counts.items()))
        return counts

    totals = run_part("one-node", on_one_node, options.seeds, play) + run_part("failovers", with_failovers, options.failovers, play)
    if totals:
        missed = totals["seeds with a missed incident"]
        rig.verdict.expect(missed <= max(1, totals["seeds"] // SEEDS_PER_MISS),
                           f"in {missed} seeds, an incident is not in the first {FIRST_ROWS} rows")
        rig.verdict.expect(totals["named keys"] < totals["damaged keys"] / 2, "the undos have named most keys, and not repaired them")
    run_part("mistakes", on_one_node, options.seeds, play_mistakes)
    run_part("mistake-failovers", with_failovers, options.failovers, play_mistakes)
    run_part("bullmq", on_one_node, options.queues, lambda part, seed, servers, counts, _: lose_queue(part, seed, servers[0], counts))
    if "healthy" in options.parts:
        with rig.part("healthy") as part:
            healthy(part, options.seed, options.minutes)


def on_one_node(rig: Rig, seeds: range, plays: Play, totals: Counter[str]) -> None:
    node = start_server(rig, "node")
    for seed in seeds:
        plays(rig, seed, [node], totals, None)


def with_failovers(rig: Rig, seeds: range, plays: Play, totals: Counter[str]) -> None:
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

        plays(rig, seed, [*survivors, leader], totals, fail_over)
        leader.start()
        cluster.await_ready()
        cluster.await_equal_digests()
