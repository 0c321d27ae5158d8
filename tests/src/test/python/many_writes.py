"""heartwood writers finds a script among a million changes in two seconds, and needs no more memory for ten times as many."""
from __future__ import annotations

import json
import statistics
import subprocess
import time

from rig import HOST, Rig, require, run
from rig.heap import await_merges, live_bytes
from rig.servers import Node, send_all, start_server
from rig.writer import Writer

MAX_SECONDS = 2
NOISE_BYTES = 1 << 20
SCRIPT_KEYS = 5000
KEYS_A_MSET = 20


def revision(node: Node) -> str:
    return f"@{node.call('TIMELINE', 'NOW')[0]}"


def write_singly(node: Node, count: int) -> None:
    """Each change is a revision, and 50 connections take turns."""
    for command in ["SET", "session:__rand_int__", "x"], ["HINCRBY", "product:__rand_int__", "stock", "1"]:
        node.benchmark(f"-n {count // 2} -P 40 -c 50 -r 50000", *command)


def search_bytes(node: Node, since: str, until: str) -> int:
    """The most that the node's heap holds during a search, beyond what it holds without one."""
    await_merges(node)
    before = live_bytes(node)
    with Writer(node.rig, lambda _: node.call("TIMELINE", "WRITERS", since, until), failures=()) as search:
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
    small = search_bytes(node, since, until)
    print(f"{count:,} changes: {statistics.median(seconds):.2f} s, and {seconds[0]:.2f} s the first time; {small >> 10} KB", flush=True)
    rig.verdict.expect_in_time(statistics.median(seconds) <= MAX_SECONDS, f"heartwood writers took over {MAX_SECONDS} s")

    node.benchmark(f"-n {9 * count // KEYS_A_MSET} -P 4 -c 50 -r 5000", "MSET", *["session:__rand_int__", "x"] * KEYS_A_MSET)
    until = revision(node)
    node.await_checkpoint()
    long_seconds = search(since, until)
    large = search_bytes(node, since, until)
    print(f"{10 * count:,} changes: {long_seconds:.2f} s; {large >> 10} KB")
    rig.verdict.expect(large <= small + NOISE_BYTES, "ten times as many changes took more memory")
