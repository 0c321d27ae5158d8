#!/usr/bin/python3
"""Compares what builds of Heartwood cost on one node, in turn. Linux only. See docs/storage.md.

collections  CPU time and bytes on disk for hashes and sorted sets of ten elements.
cold         pipelined GET on a state file that is not in the page cache, and then on one that is.

Each BUILD is the command that starts it, such as ./heartwood. CPU time leaves out the JIT's threads.
"""

import argparse
import contextlib
import os
import pathlib
import random
import shlex
import socket
import subprocess
import tempfile
import time

import redis

HOST = "127.0.0.1"
BOUND_SECONDS = 120


class Node:
    def __init__(self, build, directory, flags):
        with socket.create_server((HOST, 0)) as probe:
            self.port = probe.getsockname()[1]
        command = [*shlex.split(build), "server", "--dir", directory, "--bind", HOST, "--port", str(self.port)]
        command += ["--busy-poll-us", "0", "--scrub-interval", "0", *flags]  # A scrub would warm the file.
        self.process = subprocess.Popen(command, stdout=subprocess.DEVNULL)

    def await_leader(self):
        deadline = time.monotonic() + BOUND_SECONDS
        while self.process.poll() is None and time.monotonic() < deadline:
            with contextlib.suppress(redis.RedisError), redis.Redis(HOST, self.port) as client:
                return client.set("ready", 1)
            time.sleep(0.2)
        raise SystemExit("the node did not start")

    def cpu_nanos(self):
        nanos = 0
        for task in pathlib.Path(f"/proc/{self.process.pid}/task").iterdir():
            with contextlib.suppress(OSError):
                if "Compiler" not in (task / "comm").read_text():
                    nanos += int((task / "schedstat").read_text().split()[0])
        return nanos

    def major_faults(self):
        return int(pathlib.Path(f"/proc/{self.process.pid}/stat").read_text().split()[11])

    def cost(self, count, work):
        """Returns the microseconds of CPU time for each request, and the requests a second."""
        cpu, wall = self.cpu_nanos(), time.monotonic()
        work()
        return (self.cpu_nanos() - cpu) / 1e3 / count, count / (time.monotonic() - wall)

    def pipe(self, lines):
        command = ["redis-cli", "-h", HOST, "-p", str(self.port), "--pipe"]
        subprocess.run(command, input="".join(lines).encode(), check=True, stdout=subprocess.DEVNULL)

    def bench(self, count, keys, request):
        command = f"redis-benchmark -h {HOST} -p {self.port} -c 50 -P 16 -n {count} -r {keys} {request}"
        return self.cost(count, lambda: subprocess.run(command.split(), check=True, capture_output=True))


@contextlib.contextmanager
def running(build, directory, *flags):
    node = Node(build, directory, flags)
    try:
        node.await_leader()
        yield node
    finally:
        node.process.terminate()
        node.process.wait()


def state_file(directory):
    return max(pathlib.Path(directory, "state").rglob("data.mdb"), key=lambda path: path.stat().st_size)


def text(length):
    return random.randbytes(length // 2).hex()


def new_hash(number):
    return f"HSET k:{number:012} " + " ".join(f"field{i} {text(16)}" for i in range(10)) + "\r\n"


def new_sorted_set(number):
    return f"ZADD k:{number:012} " + " ".join(f"{random.randrange(10**6)} member:{i:09}" for i in range(10)) + "\r\n"


def collections(build, count):
    # The overlay is to the data as 128 MB are to 500,000 collections, so checkpoints count in full.
    flags = ["--overlay-max-bytes", str(count * 256)]
    for name, create, request in (
        ("hash", new_hash, "HGETALL k:__rand_int__"),
        ("sorted set", new_sorted_set, "ZADD k:__rand_int__ __rand_int__ member:000000003"),
    ):
        lines = [create(number) for number in range(count)]
        warm = count // 3
        with tempfile.TemporaryDirectory() as directory:
            with running(build, directory, *flags) as node:
                node.pipe(lines[:warm])
                creation, _ = node.cost(count - warm, lambda: node.pipe(lines[warm:]))
            size = state_file(directory).stat().st_size / count
            with running(build, directory, *flags) as node:
                node.bench(count, count, request)
                micros, _ = node.bench(2 * count, count, request)
        print(f"{build}: {name}: {size:.0f} bytes, creation {creation:.1f} us, {request.split()[0]} {micros:.1f} us", flush=True)


def cold(build, count):
    request = "GET k:__rand_int__"
    with tempfile.TemporaryDirectory() as directory:
        with running(build, directory) as node:
            node.pipe(f"SET k:{number:012} {text(600)}\r\n" for number in range(count))
        descriptor = os.open(state_file(directory), os.O_RDONLY)
        os.posix_fadvise(descriptor, 0, 0, os.POSIX_FADV_DONTNEED)
        os.close(descriptor)
        with running(build, directory) as node:
            node.bench(300_000, 200, request)  # Warms the JIT, and few pages.
            for _ in range(3):
                before = node.major_faults()
                micros, rate = node.bench(count // 25, count, request)
                faults = (node.major_faults() - before) / (count // 25)
                print(f"{build}: cold: {rate:.0f} GETs a second, {micros:.1f} us, {faults:.2f} major faults", flush=True)
            node.bench(count, count, request)
            for _ in range(3):
                micros, rate = node.bench(count, count, request)
                print(f"{build}: warm: {rate:.0f} GETs a second, {micros:.1f} us", flush=True)


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("load", choices=["collections", "cold"])
    parser.add_argument("builds", metavar="BUILD", nargs="+")
    parser.add_argument("--keys", type=int, default=500_000)
    parser.add_argument("--rounds", type=int, default=1)
    arguments = parser.parse_args()
    for _ in range(arguments.rounds):
        for build in arguments.builds:
            {"collections": collections, "cold": cold}[arguments.load](build, arguments.keys)


if __name__ == "__main__":
    main()
