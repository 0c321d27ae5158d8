"""Measures the memory of one node with 10 MB of data: new, under pipelined SETs, and at rest with a few writes.

It takes turns with two nodes of the last release, whose difference shows the noise. The memory is RssAnon,
which leaves out the page cache.
"""
import statistics
import time

from rig import Rig, require, require_linux
from rig.builds import BUILD_HELP, LAST_RELEASE, launcher_of
from rig.servers import start_server

ROUNDS = 10
MAX_RATIO = 1.15  # To the larger node of the other build.

# The ratio alone would let every release grow by as much again, so these ceilings stay fixed.
MAX_NEW_MB = 160
MAX_LOADED_MB = 480
MAX_RESTED_MB = 200


def footprint(rig: Rig) -> None:
    rig.option("--against", LAST_RELEASE, BUILD_HELP)
    rig.option("--sets", 2_000_000, "for each build", least=ROUNDS)
    rig.option("--rest-seconds", 75, "after the load")
    rig.option("--rest-writes", 5, "SETs in each of those seconds", least=0)
    options = rig.parse()
    require_linux()
    require("redis-benchmark")
    other = launcher_of(options.against)
    builds = {"this build": rig.heartwood, "the other": other, "the other again": other}
    nodes = {name: start_server(rig, f"node{number}", program=[*launcher, "server"])
             for number, (name, launcher) in enumerate(builds.items())}

    sizes = {name: [node.anonymous_mb()] for name, node in nodes.items()}
    began = {name: node.cpu_micros_without_jit() for name, node in nodes.items()}
    rates: dict[str, list[float]] = {name: [] for name in nodes}
    for _ in range(ROUNDS):
        for name, node in nodes.items():
            rates[name].append(node.benchmark(f"-t set -P 16 -r 100000 -n {options.sets // ROUNDS}")["rps"])
            sizes[name].append(node.anonymous_mb())
    micros = {name: (node.cpu_micros_without_jit() - began[name]) / options.sets for name, node in nodes.items()}
    for second in range(options.rest_seconds):
        for number in range(options.rest_writes):
            for node in nodes.values():
                node.call("SET", f"rest:{second}:{number}", "x" * 100)
            time.sleep(1 / options.rest_writes)
        if not options.rest_writes:
            time.sleep(1)
    rested = {name: node.anonymous_mb() for name, node in nodes.items()}

    print("| build | MB when new | most under load | after the load | at rest | SETs a second | CPU µs each |\n"
          + "|---" * 7 + "|")
    for name in nodes:
        print(f"| {name} | {sizes[name][0]} | {max(sizes[name])} | {sizes[name][-1]} | {rested[name]}"
              f" | {statistics.median(rates[name]):,.0f} | {micros[name]:.1f} |")
    for moment, (ours, *theirs) in ("after the load", [each[-1] for each in sizes.values()]), ("at rest", list(rested.values())):
        rig.verdict.expect(ours <= MAX_RATIO * max(theirs), f"{ours} MB {moment} (expected: at most {MAX_RATIO} times {max(theirs)} MB)")
    own = sizes["this build"]
    for moment, size, ceiling in [("when new", own[0], MAX_NEW_MB), ("under load", max(own), MAX_LOADED_MB),
                                  ("at rest", rested["this build"], MAX_RESTED_MB)]:
        rig.verdict.expect(size <= ceiling, f"{size} MB {moment} (expected: at most {ceiling} MB)")
