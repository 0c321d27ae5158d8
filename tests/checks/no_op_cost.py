"""Measures the CPU time of writes that change nothing beside a Redis that fsyncs each write, and counts their log entries.

The servers take turns. The CPU time is the median of the rounds, without the JIT compiler. Busy polling is off, because it
would count as the cost of a command. Then a worker polls an empty stream, which may cost one entry a second. Linux only.
"""
from __future__ import annotations

import statistics
import time

from rig import Rig, peer, require, require_linux
from rig.servers import Node, send_all, start_server

MAX_TIMES_REDIS = 2.5
WARM_UP_REQUESTS = 20_000
POLL_SECONDS = 4
LOADS = {
    "XREADGROUP": "XREADGROUP GROUP workers ann COUNT 10 STREAMS jobs >",
    "XAUTOCLAIM": "XAUTOCLAIM jobs workers ann 3600000 0",
    "XACK": "XACK jobs workers 1",
    "ZREMRANGEBYSCORE": "ZREMRANGEBYSCORE window -inf 0",
    "LREM": "LREM recent 1 absent",
    "LTRIM": "LTRIM recent 0 999",
    "EXPIRE": "EXPIRE absent 60",
    "EXPIRE-GT": "EXPIRE session 60 GT",
    "GETEX": "GETEX session",
    "PFADD": "PFADD visitors visitor:1",
    "BITFIELD": "BITFIELD session GET u8 0",
    "SCRIPT-LOAD": "SCRIPT LOAD return(1)",
}
POLLS = (LOADS["XREADGROUP"], LOADS["XAUTOCLAIM"], "XREADGROUP GROUP workers ann COUNT 1 CLAIM 3600000 BLOCK 10 STREAMS jobs >")


def fill(node: Node) -> None:
    """The stream has 95 acknowledged jobs and five pending ones."""
    send_all(node, [
        ["XGROUP", "CREATE", "jobs", "workers", 0, "MKSTREAM"],
        *(["XADD", "jobs", number, "job", number] for number in range(1, 101)),
        ["SET", "session", "v" * 100, "EX", 86_400],
        ["ZADD", "window", *(word for number in range(1, 101) for word in (number, f"request:{number}"))],
        ["RPUSH", "recent", *(f"item:{number}" for number in range(100))],
        ["PFADD", "visitors", *(f"visitor:{number}" for number in range(10_000))],
    ])
    node.call("XREADGROUP", "GROUP", "workers", "ann", "CLAIM", 3_600_000, "STREAMS", "jobs", ">")
    node.call("XACK", "jobs", "workers", *range(1, 96))
    node.call("SCRIPT", "LOAD", "return(1)")


def micros(node: Node, load: str, clients: int, count: int) -> float:
    before = node.cpu_micros_without_jit()
    node.benchmark(f"-c {clients} -n {count}", *LOADS[load].split())
    return (node.cpu_micros_without_jit() - before) / count


def judge_idle_worker(node: Node, poll: str) -> None:
    with node.client() as client:
        index, began, count = node.info("raft_applied_index"), time.monotonic(), 0
        while time.monotonic() < began + POLL_SECONDS:
            client.execute_command(*poll.split())
            count += 1
        seconds = time.monotonic() - began
    entries = node.info("raft_applied_index") - index
    print(f"{poll}: {entries} entries for {count:,} polls in {seconds:.1f} s")
    node.rig.verdict.expect(entries <= seconds + 1, f"{poll}: {entries} entries in {seconds:.1f} s")


def no_op_cost(rig: Rig) -> None:
    rig.option("--loads", list(LOADS), "the commands", choices=LOADS)
    rig.option("--clients", 1, "each has one request in flight")
    rig.option("--count", 5_000, "requests of a load in each round")
    rig.option("--rounds", 5, "of each load")
    options = rig.parse()
    require_linux()
    require("redis-benchmark")
    node = start_server(rig, "new", "--busy-poll-us", 0)
    redis = start_server(rig, "redis", "--save", "", "--appendonly", "yes", "--appendfsync", "always",
                         program=[peer("redis", "redis-server")])
    for each in node, redis:
        fill(each)
    for load in options.loads:
        micros(node, load, options.clients, WARM_UP_REQUESTS)
    node.settle()
    print("| command | µs of CPU time | in Redis | ratio | log entries |\n" + "|---" * 5 + "|")
    for load in options.loads:
        index = node.info("raft_applied_index")
        rounds = [[micros(each, load, options.clients, options.count) for each in (node, redis)] for _ in range(options.rounds)]
        entries = node.info("raft_applied_index") - index
        ours, theirs = (statistics.median(column) for column in zip(*rounds))
        print(f"| {load} | {ours:.1f} | {theirs:.1f} | {ours / theirs:.2f} | {entries} |", flush=True)
        rig.verdict.expect(100 * entries < options.rounds * options.count, f"{load}: {entries} log entries")
        rig.verdict.target(ours <= MAX_TIMES_REDIS * theirs, f"{load}: {ours / theirs:.1f} times Redis' CPU time")
    for poll in POLLS:
        judge_idle_worker(node, poll)
