"""Measures one node's CPU time for each delivered message, beside Redis and the last release.

One connection publishes, either one message at a time or in pipelines. Busy polling is off, because it would count as a cost.
"""
import collections
import itertools
import random
import statistics
from collections.abc import Sequence

from rig import Rig, peer
from rig.costs import Costs
from rig.pubsub import Publisher, Subscribers
from rig.servers import Node, allow_files

SIZES = 100, 10_000
DEPTHS = 1, 16
# For each number of subscribers: the messages of one turn, and the target as a multiple of Redis' CPU time.
AUDIENCES = {10: (1600, 2.0), 1000: (48, 1.0)}
SINGLE_MESSAGES = 3200
WARM_UP_TURNS = 2
WARM_UP_MESSAGES = 8000  # For each turn of a new node's first loads. The JIT compiler needs tens of thousands.


def micros(nodes: Sequence[Node], count: int, size: int, depth: int, messages: int, turns: int) -> list[float]:
    """The nodes take turns, so that they share the machine's noise. Returns the median of each."""
    publishers = [Publisher(node, size) for node in nodes]
    audiences = [Subscribers(node, count, ["SUBSCRIBE", "news"]) for node in nodes]
    samples: list[list[float]] = [[] for _ in nodes]
    for publisher, subscribers in zip(publishers, audiences):
        subscribers.expect(publisher.cycle)
    for turn in range(1, WARM_UP_TURNS + turns + 1):
        for node, publisher, subscribers, found in random.sample(list(zip(nodes, publishers, audiences, samples)), len(nodes)):
            before = node.cpu_micros_without_jit()
            subscribers.read(publisher.repeat(depth, lambda: publisher.sent_count >= turn * messages))
            found.append((node.cpu_micros_without_jit() - before) / messages / count)
            assert not subscribers.lost_count, f"{node.name} has disconnected subscribers"
    for node, subscribers in zip(nodes, audiences):
        subscribers.selector.close()
        node.connections.close()
    return [statistics.median(found[WARM_UP_TURNS:]) for found in samples]


def name_of(count: int, size: int, depth: int) -> str:
    return f"{count:,} × {size:,} bytes, " + (f"pipelines of {depth}" if depth > 1 else "one at a time")


def fan_out(rig: Rig) -> None:
    rig.option("--turns", 5, "of each load in a round")
    costs = Costs(rig)
    allow_files(3 * max(AUDIENCES))
    rows: dict[tuple[int, int, int], list[list[float]]] = collections.defaultdict(list)
    for nodes in costs.rounds("--busy-poll-us", 0, peer=[peer("redis", "redis-server"), "--save", ""]):
        for size, depth in zip(SIZES, DEPTHS):
            micros(nodes, 1, size, depth, WARM_UP_MESSAGES, 2)
        for size, depth in itertools.product(SIZES, DEPTHS):
            costs.add(name_of(1, size, depth), micros(nodes, 1, size, depth, SINGLE_MESSAGES, costs.options.turns))
        for count, size, depth in itertools.product(AUDIENCES, SIZES, DEPTHS):
            rows[count, size, depth].append(micros([nodes[0], nodes[-1]], count, size, depth, AUDIENCES[count][0], costs.options.turns))
    costs.report(peer="Redis")
    print("\n| subscribers and message | µs of CPU time | Redis | × Redis | its range |\n" + "|---" * 5 + "|")
    for load, rounds in rows.items():
        own, redis = (statistics.median(column) for column in zip(*rounds))
        ratios = [each / other for each, other in rounds]
        print(f"| {name_of(*load)} | {own:.2f} | {redis:.2f} | {own / redis:.2f} | {min(ratios):.2f} to {max(ratios):.2f} |")
        rig.verdict.target(own <= AUDIENCES[load[0]][1] * redis, f"{name_of(*load)}: {own / redis:.2f} times Redis' CPU time")
