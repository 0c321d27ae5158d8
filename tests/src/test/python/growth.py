#!/usr/bin/python3
"""Measures SET on one node with many keys, the restart after kill -9, and a defrag. Linux only.

Each BUILD is the command that starts it, such as ./heartwood. See docs/testing.md.
"""

import argparse
import contextlib
import csv
import os
import pathlib
import shlex
import socket
import subprocess
import tempfile
import time

import redis

HOST = "127.0.0.1"
BOUND_SECONDS = 180
FIELDS = 500
LMDB_ROW_OVERHEAD_BYTES = 10


class Node:
    def __init__(self, build, directory):
        with socket.create_server((HOST, 0)) as probe:
            self.port = probe.getsockname()[1]
        self.command = [*shlex.split(build), "server", "--dir", directory, "--bind", HOST, "--port", str(self.port)]
        self.client = redis.Redis(HOST, self.port)
        self.process = None

    def start(self):
        """Returns the seconds until the node has answered a write."""
        began = time.monotonic()
        self.process = subprocess.Popen([*self.command, "--busy-poll-us", "0"], stdout=subprocess.DEVNULL)
        while self.process.poll() is None and time.monotonic() < began + BOUND_SECONDS:
            with contextlib.suppress(redis.RedisError):
                self.client.set("ready", 1)
                return time.monotonic() - began
            time.sleep(0.1)
        raise SystemExit("the node did not start")

    def kill(self):
        if self.process:
            self.process.kill()
            self.process.wait()

    def cpu_seconds(self):
        fields = pathlib.Path(f"/proc/{self.process.pid}/stat").read_text().rsplit(")", 1)[1].split()
        return (int(fields[11]) + int(fields[12])) / os.sysconf("SC_CLK_TCK")

    def written_bytes(self):
        """The bytes that were passed to write calls, replies included."""
        return int(pathlib.Path(f"/proc/{self.process.pid}/io").read_text().split("wchar:")[1].split()[0])

    def describe(self):
        info = self.client.info("everything")
        names = "state_bytes state_free_bytes overlay_limit_bytes replay_estimate_ms checkpoint_wait_ms rdb_saves"
        return " ".join(f"{name}={info[name]}" for name in names.split() if name in info)

    def load(self, keys):
        script = f"""BEGIN {{ v = sprintf("%0100d", 0); for (i = 0; i < {keys}; i++) printf "SET key:%012d %s\\r\\n", i, v }}"""
        with subprocess.Popen(["awk", script], stdout=subprocess.PIPE) as lines:
            command = ["redis-cli", "-h", HOST, "-p", str(self.port), "--pipe"]
            subprocess.run(command, stdin=lines.stdout, check=True, stdout=subprocess.DEVNULL)

    def load_hashes(self, count):
        """Each hash has too many fields to be packed."""
        for key in range(count):
            self.client.hset(f"hash:{key}", mapping={f"field:{field}": "v" * 16 for field in range(FIELDS)})

    def stop(self):
        self.process.terminate()
        self.process.wait(BOUND_SECONDS)

    def overwrite(self, keys, count):
        cpu, written = self.cpu_seconds(), self.written_bytes()
        command = f"redis-benchmark -h {HOST} -p {self.port} -t set -d 100 -c 50 -P 16 -n {count} -r {keys} --csv"
        output = subprocess.run(command.split(), check=True, capture_output=True, text=True).stdout
        row = next(csv.DictReader(line for line in output.splitlines() if line.startswith('"')))
        return (
            f"{row['rps']} a second, {(self.cpu_seconds() - cpu) * 1e6 / count:.1f} us of CPU time,"
            f" {(self.written_bytes() - written) // count} bytes,"
            f" p99 {row['p99_latency_ms']} ms, slowest {row['max_latency_ms']} ms"
        )

    def defragment(self):
        began = time.monotonic()
        self.client.execute_command("RAFT", "DEFRAG")
        while self.client.info("persistence")["defrag_in_progress"]:
            time.sleep(0.1)
        return f"{self.client.info('persistence')['defrag_last_status']} after {time.monotonic() - began:.1f} s"


def measure(node, arguments):
    node.start()
    node.load(arguments.keys)
    print("loaded:", node.describe())
    print("SET:", node.overwrite(arguments.keys, arguments.sets))
    print("before the kill:", node.describe())
    node.kill()
    print(f"serves after {node.start():.1f} s, {node.cpu_seconds():.1f} s of CPU time;", node.client.dbsize(), "keys")
    if arguments.defrag:
        print("defrag:", node.defragment(), node.describe())


def measure_fill(node, directory, hashes):
    import lmdb  # Only this measurement needs it.

    node.start()
    node.load_hashes(hashes)
    node.stop()
    (file,) = pathlib.Path(directory).glob("state/*/data.mdb")
    with lmdb.open(str(file.parent), readonly=True, lock=False, max_dbs=1) as state, state.begin() as txn:
        table = state.open_db(b"current", txn=txn, create=False)
        used = sum(len(key) + len(value) + LMDB_ROW_OVERHEAD_BYTES for key, value in txn.cursor(table))
        stat = txn.stat(table)
    print(f"{stat['entries']} rows fill {used / (stat['leaf_pages'] * stat['psize']):.0%} of their pages")


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("builds", metavar="BUILD", nargs="+")
    parser.add_argument("--keys", type=int, default=5_000_000)
    parser.add_argument("--sets", type=int, default=5_000_000)
    parser.add_argument("--defrag", action="store_true")
    parser.add_argument("--hashes", type=int, help="measure only how full this many hashes leave the pages; needs python3-lmdb")
    arguments = parser.parse_args()
    for build in arguments.builds:
        print(build)
        with tempfile.TemporaryDirectory() as directory:
            node = Node(build, directory)
            try:
                if arguments.hashes:
                    measure_fill(node, directory, arguments.hashes)
                else:
                    measure(node, arguments)
            finally:
                node.kill()


if __name__ == "__main__":
    main()
