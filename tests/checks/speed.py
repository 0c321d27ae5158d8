"""Measures the speed table of docs/reference/performance.md, and compares the result with the table on that page.

One node runs beside one Redis that fsyncs each write. Three nodes run beside three such Redis servers, whose clients wait
for a replica's fsync, and beside three members of etcd. With --write, the tables replace those of the page and of the README.
"""
import argparse
import os
import re
import sys
from decimal import ROUND_HALF_UP, Decimal
from pathlib import Path
from typing import NamedTuple

from rig import ROOT, Failed, Rig, peer, require_linux, run, table_rows
from rig.bench import bench

PAGE = ROOT / "docs/reference/performance.md"
MAX_DEVIATION = 0.25


class Load(NamedTuple):
    label: str
    name: str  # In heartwood bench.
    clients: str
    has_etcd: bool


# Of these loads, LPUSH and ZADD compare worst with Redis on one node.
LOADS = {
    "SET": Load("`SET`", "overwrite", "50", True),
    "GET": Load("`GET`", "get", "50", True),
    "SET-pipelined": Load("`SET`, pipelined", "overwrite", "50x16", True),
    "LPUSH": Load("`LPUSH`, pipelined", "lpush", "50x16", False),
    "ZADD": Load("`ZADD`, pipelined", "update-large-zset", "50x16", False),
}
PAGE_HEAD = ["load", "nodes", "replies a second", "p99 in ms", "rate ÷ Redis' rate", "rate ÷ etcd's rate"]
README_HEAD = ["load", "one node: replies a second", "÷ Redis", "three nodes: replies a second", "÷ Redis", "÷ etcd"]
Table = list[list[str]]


def version(*command: str) -> str:
    return str(re.findall(r"\d+\.\d+\.\d+", run(*command, "--version"))[0])


def measure(rig: Rig, options: argparse.Namespace, load: Load, nodes: int, path: str) -> list[str]:
    """Returns a row of the page. Each row gets new servers, so that no load inherits the data of another."""
    others = ["redis"] if nodes == 1 else ["waitaof", "etcd"] if load.has_etcd else ["waitaof"]
    command = bench(rig, load.name, load.clients, keys=options.keys, rounds=options.rounds, seconds=options.seconds,
                    warm_up_seconds=options.warm_up * nodes)
    table = run(*command, "--nodes", nodes, "--against", ",".join(others), env=os.environ | {"PATH": path})
    print(table, file=sys.stderr)
    own = table_rows(table)[0]
    ratios = [f"{own['ratio' if other == others[0] else f'to {other}']} ({own[f'range to {other}'].replace('-', ' to ')})" for other in others]
    return [load.label, str(nodes), f"{round(int(own['replies/s']), -2):,}", own["p99 ms"], *ratios, *[""] * (2 - len(ratios))]


def median_in(cell: str) -> Decimal:
    return Decimal(cell.split()[0].replace(",", ""))


def summary_of(page: Table) -> Table:
    def rounded(cell: str) -> str:
        return cell and str(median_in(cell).quantize(Decimal("0.1"), ROUND_HALF_UP))

    return [[one[0], one[2], rounded(one[4]), three[2], rounded(three[4]), rounded(three[5])] for one, three in zip(page[::2], page[1::2])]


def markdown(head: list[str], rows: Table) -> str:
    return "".join(f"| {' | '.join(cells)} |\n" for cells in [head, ["---"] * len(head), *rows]).replace(" --- ", "---")


def table_in(file: Path, head: list[str]) -> str:
    found = re.search(re.escape(markdown(head, [])) + r"(\|.*\n)*", file.read_text())
    assert found, f"{file.name} has no table with the columns {head}"
    return found[0]


def compare(rig: Rig, rows: Table) -> None:
    """The medians of a second run on the same machine should be close to the published ones."""
    published = {(row["load"], row["nodes"]): row for row in table_rows(table_in(PAGE, PAGE_HEAD))}
    for row in rows:
        for column in 2, 4, 5:
            if before := published.get((row[0], row[1]), {}).get(PAGE_HEAD[column]):
                deviation = median_in(row[column]) / median_in(before) - 1
                print(text := f"{row[0]}, nodes {row[1]}, {PAGE_HEAD[column]}: {deviation:+.0%} from the page")
                rig.verdict.target(abs(deviation) <= MAX_DEVIATION, text)


def speed(rig: Rig) -> None:
    rig.option("--rows", list(LOADS), "each takes about six minutes", choices=LOADS)
    rig.option("--rounds", 5, "of each server", least=2)
    rig.option("--seconds", 10, "of each round")
    rig.option("--warm-up", 12, "seconds for each node, before the first round")
    rig.option("--keys", 100_000, "or members of the sorted set")
    rig.option("--write", False, "put the tables into docs/reference/performance.md and the README; needs the default sizes")
    options = rig.parse()
    is_default = all(getattr(options, name) == rig.parser.get_default(name) for name in ("rounds", "seconds", "warm_up", "keys"))
    if options.write and not (is_default and options.rows == list(LOADS)):
        rig.parser.error("--write needs all rows and the default sizes, because the pages describe those")
    require_linux()
    redis, etcd = peer("redis", "redis-server"), peer("etcd", "etcd")
    if options.write and not all(each.startswith(os.environ.get("HEARTWOOD_TEST_SERVERS", "?")) for each in (redis, etcd)):
        raise Failed("--write needs conda-forge's Redis and etcd: run .ci/install-servers DIR etcd, and set HEARTWOOD_TEST_SERVERS")
    (programs := rig.directory / "bin").mkdir()
    for program in redis, etcd:
        (programs / Path(program).name).symlink_to(program)
    path = f"{programs}{os.pathsep}{os.environ['PATH']}"
    rows = [measure(rig, options, LOADS[name], nodes, path) for name in options.rows for nodes in (1, 3)]

    cpu = re.search(r"model name\s*: (.*)", Path("/proc/cpuinfo").read_text())
    print(f"Release {version(*rig.heartwood)} on {len(os.sched_getaffinity(0))} cores of {cpu[1] if cpu else os.uname().machine},"
          f" beside Redis {version(redis)} and etcd {version(etcd)}:\n\n{markdown(PAGE_HEAD, rows)}")
    if is_default:
        compare(rig, rows)
    if options.write:
        for file, head, table in (PAGE, PAGE_HEAD, rows), (ROOT / "README.md", README_HEAD, summary_of(rows)):
            file.write_text(file.read_text().replace(table_in(file, head), markdown(head, table)))
