"""Measures the first SETs of 50 clients on three new nodes, against the rate of the same nodes when they are warm.

The builds take turns, with a new cluster in each round. The table has the medians. JAVA_HOME chooses the JDK.
"""
import statistics
import sys
import time

from rig import Rig, require, require_linux, run
from rig.builds import BUILD_HELP, launcher_of
from rig.cluster import start_cluster

COLUMNS = {"start in s": ".1f", "idle CPU % of a node": ".1f", "first SETs a second": ",.0f", "warm": ",.0f",
           "first ÷ warm": ".2f", "CPU µs each, first": ".0f", "CPU µs each, warm": ".0f"}


def measure(rig: Rig, name: str, launcher: list[str], sets: int, idle_seconds: int) -> list[float]:
    began = time.monotonic()
    nodes = start_cluster(rig, name, 3, launcher=launcher)
    started = time.monotonic()

    def cpu_micros() -> float:
        return sum(node.cpu_micros() for node in nodes)

    def load(count: int) -> tuple[float, float]:
        before = cpu_micros()
        rate = nodes.leader().benchmark(f"-t set -r 100000 -n {count}")["rps"]
        return rate, (cpu_micros() - before) / count

    start_micros = cpu_micros()
    time.sleep(idle_seconds)
    idle_percent = (cpu_micros() - start_micros) / 1e4 / (time.monotonic() - started) / len(nodes)
    first, first_micros = load(sets)
    load(3 * sets)
    warm, warm_micros = load(sets)
    run(*launcher, "cluster", "stop", "--dir", rig.directory / name)
    return [started - began, idle_percent, first, warm, first / warm, first_micros, warm_micros]


def row(name: str, figures: list[float]) -> str:
    return f"| {name} | {' | '.join(map(format, figures, COLUMNS.values()))} |"


def cold_start(rig: Rig) -> None:
    rig.option("--against", [], f"further builds, each {BUILD_HELP}")
    rig.option("--rounds", 2, "each takes a minute for each build")
    rig.option("--sets", 100_000, "in each measurement")
    rig.option("--idle-seconds", 20, "between the start and the first SET", least=0)
    options = rig.parse()
    require_linux()
    require("redis-benchmark")
    builds = {"heartwood": rig.heartwood} | {build: launcher_of(build) for build in options.against}
    for launcher in builds.values():
        run(*launcher, "server", "--port", 0, "--help")  # A checkout makes its class archive now.

    results: dict[str, list[list[float]]] = {name: [] for name in builds}
    for number, name in enumerate([*builds] * options.rounds):
        results[name].append(measure(rig, f"cluster{number}", builds[name], options.sets, options.idle_seconds))
        print(row(name, results[name][-1]), file=sys.stderr)
    print(f"| build | {' | '.join(COLUMNS)} |\n" + "|---" * (len(COLUMNS) + 1) + "|")
    for name, rounds in results.items():
        print(row(name, [statistics.median(column) for column in zip(*rounds)]))
