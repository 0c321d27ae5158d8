#!/usr/bin/python3
"""Kills the leader of three nodes while Celery, RQ and Sidekiq run jobs through a follower.

No worker may exit, no producer may get an error, and each job must run exactly once.
It needs Debian's python3-celery, python3-rq and ruby-sidekiq. See docs/testing.md.
"""

import argparse
import collections
import contextlib
import os
import pathlib
import shlex
import signal
import socket
import subprocess
import sys
import tempfile
import time

import redis

HERE = pathlib.Path(__file__).resolve().parent
HOST = "127.0.0.1"
NODES = (1, 2, 3)
HOME = 1  # The node of the frameworks. It is never killed.
BOUND_SECONDS = 120
JOBS_AROUND_A_KILL = 5

WORKERS = {
    "celery": [sys.executable, "-m", "celery", "-A", "jobs", "worker", "--concurrency", "2"],
    "rq": [sys.executable, "jobs.py", "rq-worker"],
    "sidekiq": ["sidekiq", "-r", "./jobs.rb", "-c", "4"],
}
PRODUCERS = {
    "celery": [sys.executable, "jobs.py", "celery-producer"],
    "rq": [sys.executable, "jobs.py", "rq-producer"],
    "sidekiq": ["ruby", "jobs.rb", "producer"],
}


class Processes:
    """Starts programs in process groups of their own, and kills what is left at the end."""

    def __init__(self, directory):
        self.directory = directory
        self.started = []

    def start(self, name, command, cwd=None, **environment):
        with open(self.directory / f"{name}.log", "ab") as log:
            process = subprocess.Popen(
                command, cwd=cwd, stdin=subprocess.PIPE, stdout=log, stderr=log,
                env={**os.environ, "PYTHONDONTWRITEBYTECODE": "1", **environment},
                start_new_session=True)
        process.name = name
        self.started.append(process)
        return process

    def kill(self, process):
        with contextlib.suppress(ProcessLookupError):
            os.killpg(process.pid, signal.SIGKILL)
        process.wait()
        self.started.remove(process)

    def finish(self, process):
        """Ends a program that runs until its input is closed."""
        process.stdin.close()
        code = process.wait(BOUND_SECONDS)
        self.started.remove(process)
        if code != 0:
            sys.exit(f"{process.name} failed: see {self.directory}/{process.name}.log")

    def wait_until(self, what, condition):
        deadline = time.monotonic() + BOUND_SECONDS
        while not condition():
            for process in self.started:
                if process.poll() is not None:
                    sys.exit(f"{process.name} exited: see {self.directory}/{process.name}.log")
            if time.monotonic() > deadline:
                sys.exit(f"timed out: {what}")
            time.sleep(0.05)

    def close(self):
        for process in list(self.started):
            self.kill(process)


class Cluster:
    def __init__(self, processes, heartwood, flags):
        self.processes = processes
        self.heartwood = heartwood
        self.flags = flags
        self.ports = dict(zip(NODES, zip(*[iter(free_ports(3 * len(NODES)))] * 3)))
        self.running = {}

    def proxy_port(self, node):
        return self.ports[node][1]

    def start(self, node):
        members = [f"{n}@{HOST}:{a}:{b}:{c}:0" for n, (a, b, c) in self.ports.items()]
        self.running[node] = self.processes.start(f"node{node}", [
            *self.heartwood, "server", "--dir", str(self.processes.directory / f"node{node}"),
            "--node-id", str(node), "--cluster-id", "failover", "--cluster-bootstrap", "yes",
            "--cluster-members", *members, "--port", str(self.ports[node][0]),
            "--proxy-port", str(self.proxy_port(node)), *self.flags])

    def call(self, node, *command):
        """The reply, or None if there is an error."""
        try:
            with redis.Redis(HOST, self.proxy_port(node), socket_timeout=BOUND_SECONDS) as client:
                return client.execute_command(*command)
        except redis.RedisError:
            return None

    def info(self, node):
        return self.call(node, "INFO", "raft") or {}

    def await_ready(self):
        for node in NODES:
            self.processes.wait_until(
                f"node {node} serves at cluster version 3",
                lambda: self.info(node).get("raft_cluster_version", 0) >= 3
                and self.call(node, "INCR", "ready"))

    def leader_away_from_home(self):
        found = []

        def look():
            found[:] = [node for node in NODES if self.info(node).get("raft_role") == "leader"]
            if found == [HOME]:
                self.call(HOME, "RAFT", "TRANSFER")
            return len(found) == 1 and found != [HOME]

        self.processes.wait_until("another node leads", look)
        return found[0]


def free_ports(count):
    with contextlib.ExitStack() as stack:
        sockets = [stack.enter_context(socket.create_server((HOST, 0))) for _ in range(count)]
        return [each.getsockname()[1] for each in sockets]


def lines(path):
    return path.read_text().split() if path.exists() else []


def await_progress(processes, files):
    for path in files:
        wanted = len(lines(path)) + JOBS_AROUND_A_KILL
        processes.wait_until(f"{path.name} grows", lambda: len(lines(path)) >= wanted)


def run(options, processes):
    directory = processes.directory
    cluster = Cluster(processes, shlex.split(options.heartwood), options.flags)
    for node in NODES:
        cluster.start(node)
    cluster.await_ready()

    producers = []
    for name in options.frameworks:
        environment = {
            "REDIS_URL": f"redis://{HOST}:{cluster.proxy_port(HOME)}/0",
            "SENT": str(directory / f"{name}.sent"),
            "DONE": str(directory / f"{name}.done"),
        }
        processes.start(f"{name}-worker", WORKERS[name], HERE, **environment)
        producers.append(processes.start(f"{name}-producer", PRODUCERS[name], HERE, **environment))
    done = [directory / f"{name}.done" for name in options.frameworks]

    for kill in range(1, options.kills + 1):
        await_progress(processes, done)
        leader = cluster.leader_away_from_home()
        caches = {}
        for node in NODES if options.cache_python else ():
            command = [options.cache_python, "own_writes.py", HOST, str(cluster.proxy_port(node))]
            caches[node] = processes.start(
                f"cache{node}", command, HERE, DONE=str(directory / f"cache{node}.done"))
        await_progress(processes, [directory / f"cache{node}.done" for node in caches] + done)
        if leader in caches:
            processes.finish(caches.pop(leader))
        processes.kill(cluster.running[leader])
        await_progress(processes, [directory / f"cache{node}.done" for node in caches] + done)
        for cache in caches.values():
            processes.finish(cache)
        cluster.start(leader)
        cluster.await_ready()
        print(f"kill {kill}: node {leader}", flush=True)

    for producer in producers:
        processes.finish(producer)
    for name in options.frameworks:
        sent = lines(directory / f"{name}.sent")
        results = directory / f"{name}.done"
        processes.wait_until(f"all jobs of {name} run", lambda: set(lines(results)) >= set(sent))
        repeated = [job for job, runs in collections.Counter(lines(results)).items() if runs > 1]
        if repeated:
            sys.exit(f"{name} repeated jobs: {repeated}")
        print(f"{name}: {len(sent)} jobs, each run once")
    if options.cache_python:
        reads = sum(len(lines(directory / f"cache{node}.done")) for node in NODES)
        print(f"redis-py: {reads} reads of own writes, none stale")


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--kills", type=int, default=10)
    parser.add_argument("--frameworks", nargs="*", choices=list(WORKERS), default=list(WORKERS))
    parser.add_argument("--heartwood", default="./heartwood", help="the command that runs a node")
    parser.add_argument("--cache-python", help="a Python with redis-py 5.1 or newer: it also runs"
                        " own_writes.py at every node")
    parser.add_argument("flags", nargs="*", help="after --: more flags for the nodes")
    options = parser.parse_args()
    directory = pathlib.Path(tempfile.mkdtemp(prefix="heartwood-failover"))
    print(f"logs: {directory}", flush=True)
    signal.signal(signal.SIGTERM, lambda number, frame: sys.exit("terminated"))
    with contextlib.closing(Processes(directory)) as processes:
        run(options, processes)


if __name__ == "__main__":
    main()
