"""Measures three nodes beside the redis-server and the etcd on the PATH, and prints the table of docs/performance.md."""
import os
import re
import sys
from pathlib import Path

from rig import Rig, require_linux, run, table_rows

LOADS = {"SET": "overwrite", "GET": "get", "HSET": "update-large-hash", "LPUSH": "lpush", "ZADD": "update-large-zset"}
ETCD_LOADS = {"SET": "set", "GET": "get"}
CLIENTS = ["1", "50", "50x16"]


def version(*command: str) -> str:
    return str(re.findall(r"\d+\.\d+\.\d+", run(*command, "--version"))[0])


def speed(rig: Rig) -> None:
    rig.option("--commands", list(LOADS), "each takes about a minute", choices=LOADS)
    rig.option("--clients", CLIENTS, "50x16 pipelines 16 requests", choices=CLIENTS)
    rig.option("--without", [], "servers to leave out", choices=["replicas", "etcd"])
    options = rig.parse("flags for heartwood bench. A quick trial: --rounds 1 --for 50ms --warm-up 0s --keys 100")
    require_linux()
    has_etcd = "etcd" not in options.without
    peers = f"Redis {version('redis-server')}" + (f" and etcd {version('etcd')}" if has_etcd else "")

    def bench(loads: dict[str, str], clients: list[str], flags: str) -> dict[tuple[str, str], dict[str, str]]:
        """Heartwood's rows by command and clients. The first load only warms up the JIT, so it runs again at the end."""
        commands = {loads[command]: command for command in options.commands if command in loads}
        if not commands or not clients:
            return {}
        first = next(iter(commands))
        words = [*flags.split(), "--loads", ",".join([first, *commands, first]), "--clients", ",".join(clients)]
        defaults = [f"{name}={value}" for name, value in zip(words[::2], words[1::2]) if name not in options.rest]
        table = run(*rig.heartwood, "bench", "--markdown", *defaults, *options.rest)
        print(table, file=sys.stderr)
        return {(commands[row["load"]], row["clients"]): row for row in table_rows(table) if row["server"] == "heartwood"}

    most_first = [each for each in reversed(CLIENTS) if each in options.clients]
    against = "redis" if "replicas" in options.without else "redis,replicas"
    redis = bench(LOADS, most_first + most_first[:1], f"--against {against} --keys 100000 --warm-up 300ms --for 800ms")
    etcd = bench(ETCD_LOADS if has_etcd else {}, [each for each in most_first if "x" not in each],
                 "--against etcd --keys 5000 --warm-up 1s --for 1s")

    cpu = re.search(r"model name\s*: (.*)", Path("/proc/cpuinfo").read_text())
    gigabytes = os.sysconf("SC_PHYS_PAGES") * os.sysconf("SC_PAGE_SIZE") / 2**30
    print(f"Release {version(*rig.heartwood)} on {len(os.sched_getaffinity(0))} cores of"
          f" {cpu[1] if cpu else os.uname().machine} with {gigabytes:.0f} GB, beside {peers}:\n")
    print("| command | clients | replies/s | p99 in ms | rate × Redis | rate × Redis with replicas | rate × etcd |\n" + "|---" * 7 + "|")
    for command in options.commands:
        for clients in options.clients:
            row = redis[command, clients]
            cells = [command, clients, f"{int(row['replies/s']):,}", row["p99 ms"], row["ratio"], row.get("to redis+2", ""),
                     etcd.get((command, clients), {}).get("ratio", "")]
            print("|", " | ".join(cells), "|")
