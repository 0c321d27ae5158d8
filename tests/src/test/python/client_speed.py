#!/usr/bin/env python3
"""Measures builds of Heartwood under a real client, beside one Redis that fsyncs each write.

The servers take turns. The table has the medians of their rounds, and the CPU time of all their threads.
It needs Linux, redis-server, redis-cli and redis-benchmark, and for BullMQ `npm ci` in tests/src/test/js.

    client_speed.py bullmq ./heartwood ../heartwood-0.2.0/heartwood
    client_speed.py zadd ./heartwood ../heartwood-0.2.0/heartwood
"""
import argparse
import contextlib
import pathlib
import re
import shlex
import signal
import statistics
import subprocess
import sys
import tempfile
import time

BULLMQ = pathlib.Path(__file__).resolve().parent.parent / "js" / "bullmq.js"


def run(*words):
    return subprocess.run([str(word) for word in words], check=True, text=True, stdout=subprocess.PIPE, timeout=900).stdout


def bullmq(port, count):
    return count * 1000 / int(re.search(r"ms=(\d+)", run("node", BULLMQ, "flow", port, count))[1])


def benchmark(*flags):
    def per_second(port, count):
        table = run("redis-benchmark", "-h", "127.0.0.1", "-p", port, "-n", count, "-r", 100000, "-d", 100, "--csv", *flags)
        return float(table.splitlines()[-1].split(",")[1].strip('"'))
    return per_second


# The number of nodes, the jobs or requests of a round, and the client.
LOADS = {"bullmq": (1, 20_000, bullmq),
         "zadd": (3, 100_000, benchmark("-t", "zadd")),
         "lpush": (3, 500_000, benchmark("-t", "lpush", "-P", 16))}


def info(port, field):
    return re.search(rf"^{field}:(\w+)", run("redis-cli", "-h", "127.0.0.1", "-p", port, "INFO"), re.MULTILINE)[1]


def start_cluster(launcher, directory, base, nodes):
    """Returns the ports of the nodes, the leader's first."""
    cleanup.callback(run, *launcher, "cluster", "stop", "--dir", directory)
    run(*launcher, "cluster", "start", "--dir", directory, "--base-port", base, "--nodes", nodes)
    return sorted(range(base + 101, base + 101 + nodes), key=lambda port: info(port, "raft_role") != "leader")


def start_redis(directory, port):
    server = cleanup.enter_context(subprocess.Popen(
        ["redis-server", "--bind", "127.0.0.1", "--port", str(port), "--dir", directory, "--save", "",
         "--appendonly", "yes", "--appendfsync", "always"], stdout=subprocess.DEVNULL))
    cleanup.callback(server.terminate)
    while subprocess.run(["redis-cli", "-h", "127.0.0.1", "-p", str(port), "PING"], capture_output=True, check=False).returncode:
        assert server.poll() is None, "redis-server has stopped"
        time.sleep(0.05)
    return [port]


def cpu_micros(ports):
    """Includes children that have ended, such as Redis' rewrites of its log. A tick is 10 ms."""
    stats = (pathlib.Path(f"/proc/{info(port, 'process_id')}/stat").read_text() for port in ports)
    return sum(10_000 * int(ticks) for stat in stats for ticks in stat.rpartition(")")[2].split()[11:15])


parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
parser.add_argument("load", choices=LOADS)
parser.add_argument("launchers", nargs="+", help="the heartwood command of each build")
parser.add_argument("--rounds", type=int, default=5)
parser.add_argument("--warm-up-rounds", type=int, default=3)
parser.add_argument("--count", type=int, help="jobs or requests in each round")
parser.add_argument("--base-port", type=int, default=7000, help="each server takes a thousand ports from here on")
options = parser.parse_args()
node_count, usual_count, client = LOADS[options.load]
round_count = options.count or usual_count

signal.signal(signal.SIGTERM, lambda *_: sys.exit("terminated"))  # The servers are stopped then too.
with tempfile.TemporaryDirectory() as files, contextlib.ExitStack() as cleanup:
    servers = {"redis": start_redis(files, options.base_port)}
    for number, command in enumerate(options.launchers, 1):
        servers[command] = start_cluster(shlex.split(command), f"{files}/{number}", options.base_port + 1000 * number, node_count)
    rates = {name: [] for name in servers}
    readings = {name: [] for name in servers}
    for number in range(-options.warm_up_rounds, options.rounds):
        for name, server_ports in servers.items():
            before = cpu_micros(server_ports)
            rate = client(server_ports[0], round_count)
            print(f"round {number + 1}: {name} {rate:,.0f}/s", file=sys.stderr, flush=True)
            if number >= 0:
                readings[name].append(before)
                rates[name].append(rate)
    time.sleep(2)  # A round's CPU time includes what the server does until its next round.
    print("| server | a second | × Redis | CPU µs each |\n|---|---|---|---|")
    for name, server_ports in servers.items():
        ends = [*readings[name][1:], cpu_micros(server_ports)]
        micros = statistics.median(end - begin for begin, end in zip(readings[name], ends)) / round_count
        rate = statistics.median(rates[name])
        print(f"| {name} | {rate:,.0f} | {rate / statistics.median(rates['redis']):.2f} | {micros:.1f} |")
