"""Runs the mixed load of heartwood bench at a fixed rate, with history at its limit. Memory and files must level off.

Each round of the load gives one sample, with the memory and the files of the node that has most. A curve is level if its
median in the last quarter is not much above that in the third. So history and the log must fill in the first half.
"""
import contextlib
import re
import statistics
import time
from pathlib import Path
from typing import NamedTuple

from rig import BOUND_SECONDS, HOST, Process, Rig, require_linux
from rig.chart import draw_panels
from rig.cluster import start_cluster
from rig.servers import Server

ROUND = re.compile(r"round \d+ of \d+: .* ([\d,]+)/s, p99 ([\d.]+) ms(.*)\n")
FULL_SECONDS = 3600
MIN_SAMPLES = 8
MIN_RATE_SHARE = 0.9


class Curve(NamedTuple):
    title: str
    max_growth: float
    values: list[float]


def anonymous_bytes(node: Server) -> int:
    return 1024 * int(Path(f"/proc/{node.info('process_id')}/status").read_text().split("RssAnon:")[1].split()[0])


def file_bytes(node: Server) -> int:
    total = 0
    for file in Path(node.client(decode_responses=True).config_get("dir")["dir"]).rglob("*"):
        with contextlib.suppress(FileNotFoundError):
            total += 512 * file.stat().st_blocks
    return total


def is_level(curve: Curve) -> bool:
    quarter = len(curve.values) // 4
    third, last = statistics.median(curve.values[-2 * quarter:-quarter]), statistics.median(curve.values[-quarter:])
    print(f"{curve.title}: median {third:.1f} in the third quarter, {last:.1f} in the last; highest {max(curve.values):.1f}")
    return last <= curve.max_growth * third


def steady(rig: Rig) -> None:
    rig.option("--seconds", FULL_SECONDS, "of load")
    rig.option("--samples", 120, "each is a round of the load")
    rig.option("--rate", 3000, "requests a second")
    rig.option("--nodes", 1, "of the cluster")
    rig.option("--keys", 20_000, "strings, as many hashes, and as many members of a sorted set")
    rig.option("--history", "128mb", "history-max-bytes")
    rig.option("--log", "64mb", "log-max-bytes. At a low rate, the usual limit is reached too late")
    rig.option("--ttl", "300s", "of the keys that expire. The data grows for so long")
    rig.option("--svg", None, "the file for the plot", type=Path)
    options = rig.parse()
    if options.samples < MIN_SAMPLES or not 1 <= options.seconds / options.samples <= BOUND_SECONDS / 2:
        rig.parser.error(f"it needs {MIN_SAMPLES} samples or more, of 1 to {BOUND_SECONDS // 2} seconds each")
    require_linux()
    if options.svg:
        options.svg.touch()  # A wrong path must not cost an hour.
    nodes = start_cluster(rig, "cluster", options.nodes)
    for node in nodes:
        node.call("CONFIG", "SET", "history-max-bytes", options.history)
        node.call("CONFIG", "SET", "log-max-bytes", options.log)
    bench = Process(rig, "bench", *rig.heartwood, "bench", "--host", HOST, "--port", nodes.leader().port,
                    "--loads", "mixed", "--clients", "50x16", "--keys", options.keys, "--rate", options.rate, "--ttl", options.ttl,
                    "--rounds", options.samples, "--warm-up", "0s", "--for", f"{1000 * options.seconds // options.samples}ms")

    # The p99 varies more than the others, because it also depends on what else uses the disk.
    curves = [Curve("Memory (RssAnon) in MB", 1.1, []), Curve("Files in MB", 1.05, []), Curve("p99 in ms", 1.5, [])]
    rates, horizons = [], []
    began, micros = time.monotonic(), sum(node.cpu_micros() for node in nodes)
    for number in range(options.samples):
        rate, p99, problem = rig.until("a round", lambda: ROUND.findall(bench.log.read_text())[number:], 0.5)[0]
        assert not problem, f"round {number + 1}{problem}"
        sample = max(map(anonymous_bytes, nodes)) / 1e6, max(map(file_bytes, nodes)) / 1e6, float(p99)
        for curve, value in zip(curves, sample):
            curve.values.append(value)
        rates.append(int(rate.replace(",", "")))
        horizons.append(nodes[0].info("history_horizon_revision"))
        print(f"{time.monotonic() - began:.0f} s: {rate}/s, memory {sample[0]:.0f} MB, files {sample[1]:.0f} MB,"
              f" p99 {p99} ms, horizon {horizons[-1]}")
    cores = (sum(node.cpu_micros() for node in nodes) - micros) / 1e6 / (time.monotonic() - began)
    print(f"the nodes used {cores:.2f} cores")
    if options.svg:
        options.svg.write_text(draw_panels({curve.title: curve.values for curve in curves}, options.seconds / 60))
    bench.finish()
    nodes.await_equal_digests()
    *sizes, latency = curves
    rig.verdict.target(is_level(latency), "the p99 is still rising")
    keeps_up = statistics.mean(rates) >= MIN_RATE_SHARE * options.rate
    rig.verdict.target(keeps_up, "the cluster did not keep up with the rate")
    problems = [f"still rising: {curve.title}" for curve in sizes if not is_level(curve)]
    if horizons[len(horizons) // 2] <= horizons[0]:
        problems.append("history did not reach its limit in the first half")
    # A shorter or slower run may end before history and the log are full.
    is_complete = options.seconds >= FULL_SECONDS and (keeps_up or horizons[len(horizons) // 2] > horizons[0])
    (rig.verdict.failures if is_complete or options.targets else rig.verdict.doubts).extend(problems)
