"""heartwood writers and heartwood diff answer in seconds after many changes, and need no more memory for ten times as many."""
from __future__ import annotations

import json
import os
import statistics
import subprocess
import time
from collections.abc import Callable

from rig import HOST, Rig, require, require_linux, run
from rig.heap import await_merges, live_bytes
from rig.servers import Node, revision, send_all, start_server
from rig.writer import Writer

MAX_SECONDS = 2
NOISE_BYTES = 1 << 20
SCRIPT_KEYS = 5000
KEYS_A_MSET = 20
MAX_DIFF_SECONDS = 3
TOOL_HEAP = "-Xms16m -Xmx16m -XX:+AlwaysPreTouch -XX:TieredStopAtLevel=1"  # The names of a million keys do not fit into it.
MAX_TOOL_GROWTH = 1.1
HASHES_A_SCRIPT = 1000
SET_PRICES = "for n = ARGV[1], ARGV[2] do redis.call('HSET', 'product:' .. n, 'price', (100 + n % 900) * ARGV[3], 'stock', 5) end"


def write_singly(node: Node, count: int) -> None:
    """Each change is a revision, and 50 connections take turns."""
    for command in ["SET", "session:__rand_int__", "x"], ["HINCRBY", "product:__rand_int__", "stock", "1"]:
        node.benchmark(f"-n {count // 2} -P 40 -c 50 -r 50000", *command)


def search_bytes(node: Node, read: Callable[[], object]) -> int:
    """The most that the node's heap holds during a search, beyond what it holds without one."""
    await_merges(node)
    before = live_bytes(node)
    with Writer(node.rig, lambda _: read(), failures=()) as search:
        peak = 0
        for _ in range(2):
            began = time.monotonic()
            while search.thread.is_alive() and not search.has_written(began):
                peak = max(peak, live_bytes(node))
    return peak - min(before, live_bytes(node))


def writers(rig: Rig) -> None:
    rig.option("--changes", 1_000_000, "of the interval, and of its baseline", least=100_000)
    count = rig.parse().changes
    require("redis-benchmark", "jcmd")
    node = start_server(rig, "node", "--checkpoint-idle-seconds", 1, "--history-max-bytes", "8gb", "--long-read-max-ms", 300_000)

    def search(since: str, until: str) -> float:
        began = time.monotonic()
        output = run(*rig.heartwood, "writers", "-h", HOST, "-p", node.port, "--json", "--since", since, "--until", until,
                     stderr=subprocess.DEVNULL)
        seconds = time.monotonic() - began
        rows = [json.loads(line) for line in output.splitlines() if line.startswith("{")]
        assert any(row["undo"] and (row["keys"], row["patterns"]) == (SCRIPT_KEYS, ["product:*"]) for row in rows), output
        return seconds

    write_singly(node, count)
    since = revision(node)
    send_all(node, (["HINCRBY", f"product:{n:012}", "price", 1] for n in range(SCRIPT_KEYS)))
    write_singly(node, count)
    until = revision(node)
    node.await_checkpoint()
    seconds = [search(since, until) for _ in range(5)]
    small = search_bytes(node, lambda: node.call("TIMELINE", "WRITERS", since, until))
    print(f"{count:,} changes: {statistics.median(seconds):.2f} s, and {seconds[0]:.2f} s the first time; {small >> 10} KB", flush=True)
    rig.verdict.expect_in_time(statistics.median(seconds) <= MAX_SECONDS, f"heartwood writers took over {MAX_SECONDS} s")

    node.benchmark(f"-n {9 * count // KEYS_A_MSET} -P 4 -c 50 -r 5000", "MSET", *["session:__rand_int__", "x"] * KEYS_A_MSET)
    until = revision(node)
    node.await_checkpoint()
    long_seconds = search(since, until)
    large = search_bytes(node, lambda: node.call("TIMELINE", "WRITERS", since, until))
    print(f"{10 * count:,} changes: {long_seconds:.2f} s; {large >> 10} KB")
    rig.verdict.expect(large <= small + NOISE_BYTES, "ten times as many changes took more memory")


def set_prices(node: Node, count: int, factor: int) -> None:
    for first in range(0, count, HASHES_A_SCRIPT):
        node.call("EVAL", SET_PRICES, 0, first, min(count, first + HASHES_A_SCRIPT) - 1, factor)


def run_diff(node: Node, since: str, count: int, java_flags: str = "") -> tuple[float, int]:
    """Returns the tool's seconds, and the peak of its resident memory in KB."""
    command = [*node.rig.heartwood, "diff", "-h", HOST, "-p", str(node.port), "--json", "--from", since]
    began = time.monotonic()
    with subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True,
                          env=os.environ | ({"HEARTWOOD_OPTS": java_flags} if java_flags else {})) as tool:
        assert tool.stdout
        output = tool.stdout.read()
        _, status, usage = os.wait4(tool.pid, 0)
    seconds = time.monotonic() - began
    rows = [json.loads(line) for line in output.splitlines() if line.startswith("{")]
    assert status == 0 and [(row["pattern"], row["field"], row["keys"]) for row in rows] == [("product:*", "price", count)], output
    return seconds, usage.ru_maxrss


def measure_diff(rig: Rig, count: int, runs: int) -> tuple[float, int, int]:
    """Returns the median of the seconds, the bytes of the node's heap, and the KB of the tool."""
    with rig.part(str(count)) as part:
        node = start_server(part, "node", "--checkpoint-idle-seconds", 1, "--history-max-bytes", "8gb")
        set_prices(node, count, 1)
        since = revision(node)
        set_prices(node, count, 100)
        node.await_checkpoint()
        seconds = [run_diff(node, since, count)[0] for _ in range(runs)]
        peaks: list[int] = []
        heap = search_bytes(node, lambda: peaks.append(run_diff(node, since, count, TOOL_HEAP)[1]))
    print(f"{count:,} changed hashes: {statistics.median(seconds):.2f} s, and {seconds[0]:.2f} s the first time; "
          f"{heap >> 10} KB of the node's heap; the tool has {max(peaks) >> 10} MB, with a heap of 16 MB", flush=True)
    return statistics.median(seconds), heap, max(peaks)


def diff_cost(rig: Rig) -> None:
    rig.option("--hashes", 100_000, "whose price changes; the second run has ten times as many", least=10_000)
    count = rig.parse().hashes
    require_linux()
    require("jcmd")
    seconds, small_heap, small_tool = measure_diff(rig, count, 5)
    rig.verdict.expect_in_time(seconds <= MAX_DIFF_SECONDS, f"heartwood diff took over {MAX_DIFF_SECONDS} s")
    _, large_heap, large_tool = measure_diff(rig, 10 * count, 1)
    rig.verdict.expect(large_heap <= small_heap + NOISE_BYTES, "ten times as many hashes took more memory in the node")
    rig.verdict.expect(large_tool <= small_tool * MAX_TOOL_GROWTH, "ten times as many hashes took more memory in the tool")
