#!/usr/bin/env python3
"""Measures three nodes beside Redis and etcd, and prints the table of docs/performance.md and the README's sentence.

    speed.py ./heartwood [FLAG ...]

It takes about seven minutes, and needs redis-server and etcd on the PATH. Further flags go to `heartwood bench`,
and replace those below: `--rounds 1 --for 50ms --warm-up 0s --keys 100` is a quick trial.
"""
import os
import pathlib
import re
import subprocess
import sys

COMMANDS = {"overwrite": "SET", "get": "GET", "update-large-hash": "HSET", "lpush": "LPUSH", "update-large-zset": "ZADD"}
CLIENTS = ["1", "50", "50x16"]

# The first load runs twice, and so do the pipelined rounds of each load: the first time warms up the JIT.
BESIDE_REDIS = {"--against": "redis,replicas", "--loads": ",".join(["overwrite", *COMMANDS]),
                "--clients": "50x16,50,1,50x16", "--keys": "100000", "--warm-up": "300ms", "--for": "800ms"}
BESIDE_ETCD = {"--against": "etcd", "--loads": "set,set,get",
               "--clients": "50,1", "--keys": "5000", "--warm-up": "1s", "--for": "1s"}


def run(*words):
    return subprocess.run(words, check=True, text=True, stdout=subprocess.PIPE).stdout


def version(*command):
    return re.search(r"\d+\.\d+\.\d+", run(*command, "--version"))[0]


def bench(flags):
    """Heartwood's lines of the table, by command and clients. A load that ran twice has its later lines."""
    flags = flags | dict(zip(sys.argv[2::2], sys.argv[3::2]))
    table = run(sys.argv[1], "bench", "--markdown", *(f"{name}={value}" for name, value in flags.items()))
    print(table, file=sys.stderr)
    head, _, *lines = ([cell.strip() for cell in line.split("|")] for line in table.splitlines())
    if "errors" in head:
        sys.exit("A server returned errors, so its figures mean nothing.")
    rows = (dict(zip(head, line)) for line in lines)
    return {(COMMANDS.get(row["load"], row["load"].upper()), row["clients"]): row
            for row in rows if row["server"] == "heartwood"}


def span(rows, *commands):
    ratios = [float(rows[command, clients]["ratio"]) for command in commands for clients in CLIENTS if (command, clients) in rows]
    return f"{min(ratios):.2f} to {max(ratios):.2f}"


release, redis_version, etcd_version = version(sys.argv[1]), version("redis-server"), version("etcd")
cpu = re.search(r"model name\s*: (.*)", pathlib.Path("/proc/cpuinfo").read_text())
cores = len(os.sched_getaffinity(0))
gigabytes = os.sysconf("SC_PHYS_PAGES") * os.sysconf("SC_PAGE_SIZE") / 2**30
redis, etcd = bench(BESIDE_REDIS), bench(BESIDE_ETCD)

print(f"Release {release} on {cores} cores of {cpu[1] if cpu else os.uname().machine} with {gigabytes:.0f} GB,"
      f" beside Redis {redis_version} and etcd {etcd_version}:\n")
print("| command | clients | replies/s | p99 in ms | × Redis | × Redis with replicas | × etcd |\n" + "|---" * 7 + "|")
for command in COMMANDS.values():
    for clients in CLIENTS:
        row = redis[command, clients]
        cells = [command, clients, f"{int(row['replies/s']):,}", row["p99 ms"], row["ratio"], row["to redis+2"],
                 etcd.get((command, clients), {}).get("ratio", "")]
        print("|", " | ".join(cells), "|")
print(f"\nWith all processes on {cores} cores, three nodes of release {release} do {span(redis, 'SET')} times the SETs"
      f" of one Redis that fsyncs each write, {span(redis, 'GET')} times its GETs, {span(redis, 'LPUSH')} times its"
      f" LPUSHes and {span(redis, 'ZADD')} times its ZADDs, and {span(etcd, 'SET')} times the writes of etcd.")
