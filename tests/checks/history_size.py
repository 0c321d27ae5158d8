"""History must stay near its limit, and its reported size must be true.

What history takes is measured apart from history_bytes: the pages that LMDB uses, less those that it used for the data alone.
"""
import argparse
import random
import statistics
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from typing import Any

from rig import Rig
from rig.servers import Node, start_server

MB = 1 << 20
BITMAP_BYTES = 2 * MB
ROW_BYTES = 4032
EDITS_A_BATCH = 50
MAX_SHARE, MAX_ERROR = 1.5, 0.2

Command = Callable[[random.Random], list[Any]]
SETBIT: Command = lambda draw: ["SETBIT", "busy", draw.randrange(8 * BITMAP_BYTES), 1]
FLIP: Command = lambda draw: ["SETBIT", "dense", draw.randrange(8 * BITMAP_BYTES), draw.randrange(2)]
REPLACE: Command = lambda draw: ["SET", "dense", draw.randbytes(BITMAP_BYTES // 4)]


def send(client: Any, command: Command, draw: random.Random, count: int) -> None:
    pipeline = client.pipeline(transaction=False)
    for _ in range(count):
        pipeline.execute_command(*command(draw))
    pipeline.execute()


def at_rest(node: Node) -> dict[str, Any]:
    """INFO history, once the node has written everything and has sampled its sizes again."""
    node.await_checkpoint()
    time.sleep(2)
    return dict(node.call("INFO", "history"))


def size(node: Node, options: argparse.Namespace, command: Command, command_bytes: int, earlier_edits: int = 0) -> tuple[str, bool]:
    """Writes what does not compress, at a fixed rate, and watches the disk."""
    draw, limit = random.Random(2), options.limit * MB
    node.call("SET", "dense", draw.randbytes(BITMAP_BYTES if command is FLIP else command_bytes))
    node.call("SETBIT", "busy", 8 * BITMAP_BYTES - 1, 1)
    base_bytes = at_rest(node)["data_bytes"] + (BITMAP_BYTES if earlier_edits else 0)
    count = max(1, MB // 4 // command_bytes)
    peak, ratios = 0, []
    with node.client() as client:
        for _ in range(earlier_edits // EDITS_A_BATCH):
            send(client, SETBIT, draw, EDITS_A_BATCH)
        factor, began = client.info("history").get("history_limit_factor", 1), time.monotonic()
        for written in range(0, options.times * limit, count * command_bytes):
            time.sleep(max(0.0, began + written / (options.rate * MB) - time.monotonic()))
            send(client, command, draw, count)
            info = client.info("history")
            peak = max(peak, info["data_bytes"] - base_bytes)
            if written > 2 * limit:
                ratios.append(info["history_bytes"] / (info["data_bytes"] - base_bytes))
    info = at_rest(node)
    loaded, resting = statistics.median(ratios), info["history_bytes"] / (info["data_bytes"] - base_bytes)
    return (f"from a factor of {factor}, history took {peak / limit:.2f} times the limit at most; it reported {loaded:.0%} of its size"
            f" under load and {resting:.0%} at rest; the file has {info['state_bytes'] / MB:.0f} MB"
            ), peak < MAX_SHARE * limit and all(abs(ratio - 1) <= MAX_ERROR for ratio in (loaded, resting))


CASES: dict[str, Callable[[Node, argparse.Namespace], tuple[str, bool]]] = {
    "dense": lambda node, options: size(node, options, FLIP, ROW_BYTES),
    "large": lambda node, options: size(node, options, REPLACE, BITMAP_BYTES // 4),
    "change": lambda node, options: size(node, options, REPLACE, BITMAP_BYTES // 4, 6 * options.limit * MB // ROW_BYTES),
}


def history_size(rig: Rig) -> None:
    rig.option("--cases", list(CASES), "they run at the same time, each on a node of its own", choices=list(CASES))
    rig.option("--limit", 64, "history-max-bytes in MB")
    rig.option("--times", 10, "the limit that each case writes, at least 3", least=3)
    rig.option("--rate", 8, "the MB that it writes in a second")
    options = rig.parse()
    nodes = [start_server(rig, name, "--checkpoint-idle-seconds", 1) for name in options.cases]
    for node in nodes:
        node.call("CONFIG", "SET", "history-max-bytes", options.limit * MB)
    with ThreadPoolExecutor(len(nodes)) as pool:
        results = list(pool.map(lambda node: CASES[node.name](node, options), nodes))
    for node, (text, is_met) in zip(nodes, results):
        print(f"{node.name}: {text}")
        rig.verdict.expect(is_met, f"{node.name}: {text}")
