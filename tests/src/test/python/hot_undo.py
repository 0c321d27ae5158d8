"""Beside a counter with a million later increments, a preview and a rewind must not delay another client."""
import threading
import time
from concurrent.futures import ThreadPoolExecutor

from rig import Rig, expect_speed, require, run
from rig.servers import Node, start_server

MAX_WAIT_SECONDS = 0.1


def longest_wait(node: Node, done: threading.Event) -> float:
    longest = 0.0
    with node.client() as client:
        while not done.wait(0.002):
            began = time.monotonic()
            client.set("other", "value")
            longest = max(longest, time.monotonic() - began)
    return longest


def hot_undo(rig: Rig) -> None:
    rig.option("--increments", 1_000_000, "of each of two counters, after the damage")
    options = rig.parse()
    require("redis-benchmark")
    node = start_server(rig, "node")
    node.await_version()

    def increment(count: int) -> None:
        for command in ["INCR", "hits"], ["HINCRBY", "totals", "hits", "1"]:
            node.benchmark(f"-n {count} -P 50 -c 10", *command)

    node.call("SET", "price", 10)
    to = node.call("TIMELINE", "NOW")[0]
    for command in "SET price 0", "INCRBY hits 1000", "HINCRBY totals sales 1000":
        node.call(*command.split(), client_name="bad")
    increment(10_000)
    until = node.call("TIMELINE", "NOW")[0]
    increment(options.increments)

    waits = []
    for flags in "--match price --dry-run", "--match price --yes", "--client bad --dry-run", "--client bad --yes":
        done, began = threading.Event(), time.monotonic()
        with ThreadPoolExecutor(1) as pool:
            wait = pool.submit(longest_wait, node, done)
            try:
                report = run(*rig.heartwood, "rewind", "-p", node.port, "--to", f"@{to}", "--until", f"@{until}", *flags.split())
            finally:
                done.set()
        waits.append(wait.result())
        print(f"{flags}: {time.monotonic() - began:.1f} s; another client waited {waits[-1] * 1000:.0f} ms at most")
    assert node.call("GET", "price") == b"10" and node.call("HGET", "totals", "sales") is None, report
    assert "added 1000" in report, report
    expect_speed(max(waits) < MAX_WAIT_SECONDS, "another client waited too long")
