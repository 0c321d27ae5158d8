"""Measures three nodes for two tables of docs/reference/performance.md: beside RedisRaft, and as an estimate for more cores."""
import argparse
import math
import os
import re
import subprocess
from pathlib import Path
from typing import NamedTuple

from rig import Rig, peer, require_linux, run, table_rows
from rig.bench import bench
from rig.builds import BUILD_HELP, LAST_RELEASE, launcher_of

MAX_DATA_BYTES = 100_000_000  # A load with large values has fewer keys.
NOISE = 0.05  # Two equal clusters differ by about this much.
CORES = 16


class Load(NamedTuple):
    label: str
    name: str  # In heartwood bench.
    # For each number of clients, the target as a multiple of RedisRaft's rate. With 0, it is the other build's rate.
    targets: dict[str, float]
    value_bytes: int = 100


LOADS = {
    "SET": Load("`SET`", "overwrite", {"50x16": 0, "1000": 0, "50": 1.45, "1": 1.7}),
    "GET": Load("`GET`", "get", {"50x16": 0, "1000": 0, "50": 1}),
    "GET-10KB": Load("`GET` of 10 KB", "get", {"50": 1}, 10_000),
    "ZADD": Load("`ZADD`", "update-large-zset", {"50": 1}),
}


def declare_sizes(rig: Rig, loads: list[str]) -> None:
    rig.option("--loads", loads, "each has its own servers", choices=LOADS)
    rig.option("--rounds", 5, "of each server", least=2)
    rig.option("--seconds", 5, "of each round; a shorter one may miss the checkpoints that it causes")
    rig.option("--warm-up", 60, "seconds for each Heartwood and load, divided among its rows; three nodes on two cores compile that long")
    rig.option("--keys", 100_000, "or members of the sorted set")


def command_of(rig: Rig, options: argparse.Namespace, load: Load, clients: list[str]) -> list[object]:
    command = bench(rig, load.name, ",".join(clients), keys=min(options.keys, MAX_DATA_BYTES // load.value_bytes),
                    rounds=options.rounds, seconds=options.seconds, warm_up_seconds=math.ceil(options.warm_up / len(clients)))
    return [*command, "--size", load.value_bytes]


def three_nodes(rig: Rig) -> None:
    declare_sizes(rig, list(LOADS))
    rig.option("--redisraft", None, "the path to its module, which has no package; without it, its column stays empty")
    rig.option("--redisraft-server", None, "the Redis 7.2 that loads that module")
    rig.option("--against", LAST_RELEASE, BUILD_HELP)
    options = rig.parse()
    if bool(options.redisraft) != bool(options.redisraft_server):
        rig.parser.error("--redisraft and --redisraft-server need each other")
    require_linux()
    path = f"{Path(peer('redis', 'redis-server')).parent}{os.pathsep}{os.environ['PATH']}"
    others = ["--against", f"{launcher_of(options.against)[0]},redis"]
    if options.redisraft:
        others += ["--against", options.redisraft, "--redisraft-server", options.redisraft_server]
    lines = ["| load | clients | replies a second | rate ÷ RedisRaft's rate | rate ÷ the other build's rate | rate ÷ one Redis' rate |", "|---" * 6 + "|"]
    for load in map(LOADS.__getitem__, options.loads):
        command = command_of(rig, options, load, list(load.targets))
        print(table := run(*command, *others, env=os.environ | {"PATH": path}))
        for clients, target in load.targets.items():
            own, *rows = (row for row in table_rows(table) if row["clients"] == clients)
            rate = int(own["replies/s"])
            ratios = {row["server"]: rate / int(row["replies/s"]) for row in rows}
            to_redisraft, to_redis = ratios.pop("redisraft", None), ratios.pop("redis")
            (to_build,) = ratios.values()
            cell = f"{to_redisraft:.2f} ({own['range to redisraft'].replace('-', ' to ')})" if to_redisraft else ""
            lines.append(f"| {load.label} | `{clients}` | {round(rate, -2):,} | {cell} | {to_build:.2f} | {to_redis:.2f} |")
            rig.verdict.target(to_redisraft >= target if target and to_redisraft else to_build >= 1 - NOISE, lines[-1])
    print("\n".join(lines))


def many_cores(rig: Rig) -> None:
    """Each node starts the threads that it would have on a larger machine. The busiest of them bounds the rate there."""
    declare_sizes(rig, ["SET", "GET"])
    options = rig.parse()
    require_linux()
    # Under a CPU quota, an event loop does not poll. Polling would count as work.
    flags = f"{os.environ.get('HEARTWOOD_OPTS', '')} -XX:ActiveProcessorCount={CORES} -Dheartwood.cpu.quota=true"
    lines = ["| load | clients | busiest thread | its CPU time for a request, in µs | estimated replies a second |", "|---" * 5 + "|"]
    for load in map(LOADS.__getitem__, options.loads):
        command = command_of(rig, options, load, ["50x16", "1000"])
        output = run(*command, stderr=subprocess.STDOUT, env=os.environ | {"HEARTWOOD_OPTS": flags})
        reports = re.findall(r", (\S+) clients, threads of heartwood: (.*)", output)
        rig.verdict.expect_judged(len(reports) == 2, f"bench has not reported the threads of {load.label}")
        for clients, threads in reports:
            print(f"{load.name}, {clients} clients: {threads}")
            times = re.findall(r"(?:^|, )(?:n\d-)?([^,]+?) ([\d.]+) µs", threads)
            micros, thread = max((float(each), name) for name, each in times if "Compiler" not in name)
            lines.append(f"| {load.label} | `{clients}` | `{re.sub(r'-[0-9-]*$', '', thread)}` | {micros:.1f} | {round(1e6 / micros, -4):,.0f} |")
    print("\n".join(lines))
