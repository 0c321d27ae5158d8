#!/usr/bin/python3
"""Three voters, and a standby behind a slow link. See docs/testing.md.

Compares the speed of writes with and without the delay. Then it kills the voters under load, promotes the standby,
and compares the loss with the standby's status. Needs redis-py and redis-benchmark.
"""

import argparse
import asyncio
import contextlib
import pathlib
import shlex
import statistics
import subprocess
import tempfile
import threading
import time

import redis

from power_loss import BOUND_SECONDS, HOST, free_ports, run, until

DELAY_SECONDS = 0.08
VOTERS, STANDBY = (1, 2, 3), 4


class Link:
    """A proxy before the standby's peer port. Once it is cut, the bytes in flight never arrive."""

    def __init__(self, port, target):
        self.target, self.delay, self.is_cut = target, 0, False
        loop = asyncio.new_event_loop()
        self.server = loop.run_until_complete(asyncio.start_server(self.serve, HOST, port))
        threading.Thread(target=loop.run_forever, daemon=True).start()

    async def serve(self, reader, writer):
        with contextlib.suppress(OSError), contextlib.closing(writer):
            far_reader, far_writer = await asyncio.open_connection(HOST, self.target)
            await asyncio.gather(self.carry(reader, far_writer), self.carry(far_reader, writer))

    async def carry(self, reader, writer):
        async def deliver(data, due, earlier):
            await asyncio.sleep(due - time.monotonic())
            await earlier
            if not self.is_cut and not writer.is_closing():
                writer.write(data)

        last = asyncio.ensure_future(asyncio.sleep(0))
        with contextlib.closing(writer):
            while data := await reader.read(1 << 20):
                last = asyncio.ensure_future(deliver(data, time.monotonic() + self.delay, last))
            await last


class Cluster:
    def __init__(self, directory, launcher):
        self.directory, self.launcher, self.processes = directory, launcher, {}
        ports = free_ports(13)
        self.ports = {node: ports[3 * node - 3:3 * node] for node in (*VOTERS, STANDBY)}
        self.hidden_port = ports[-1]
        self.link = Link(self.ports[STANDBY][2], self.hidden_port)

    def member(self, node):
        return "{}@{}:{}:{}:{}:0".format(node, HOST, *self.ports[node])

    def start(self, node, name):
        lines = [f"dir {self.directory}/n{node}", f"cluster-id {name}", f"node-id {node}", "election-timeout-ms 1500"]
        if node == STANDBY:
            lines += [f"cluster-members {self.member(node)}", "cluster-join yes", f"cluster-port {self.hidden_port}"]
        else:
            lines += [f"cluster-members {' '.join(map(self.member, VOTERS))}", "cluster-bootstrap yes"]
        config = self.directory / f"n{node}.conf"
        config.write_text("\n".join(lines) + "\n")
        with open(self.directory / f"n{node}.log", "a") as log:
            self.processes[node] = subprocess.Popen([*self.launcher, "server", config], stdout=log, stderr=log)

    def client(self, node):
        """Waits until the node serves data."""
        client = redis.Redis(HOST, self.ports[node][1], socket_timeout=BOUND_SECONDS)

        def serves():
            with contextlib.suppress(redis.RedisError):
                return client.exists("any") == 0
            return False

        until(f"node {node} serves", serves)
        return client

    def kill(self, nodes):
        for node in nodes:
            self.processes[node].kill()
        for node in nodes:
            self.processes.pop(node).wait()


def compare_speed(cluster, options):
    leader = next(node for node in VOTERS if cluster.client(node).info("raft")["raft_role"] == "leader")
    rates = {0: [], DELAY_SECONDS: []}
    for turn in range(options.rounds + 1):
        for delay in sorted(rates, reverse=turn % 2 == 1):
            cluster.link.delay = delay
            row = run("redis-benchmark", "-h", HOST, "-p", str(cluster.ports[leader][1]), "-t", "set", "-c", "10",
                      "-n", str(options.requests), "-r", "10000", "-d", "100", "--csv").splitlines()[-1]
            if turn > 0:  # The first turn warms up.
                rates[delay].append(round(float(row.split(",")[1].strip('"'))))
    ratio = statistics.median(rates[DELAY_SECONDS]) / statistics.median(rates[0])
    print(f"SETs a second, by delay: {rates}; ratio of medians {ratio:.2f}", flush=True)
    return ratio


def lose_region(cluster):
    cluster.link.delay = DELAY_SECONDS
    writer, standby = cluster.client(1), cluster.client(STANDBY)
    acknowledged = []  # The time of each reply.
    end = time.time() + 3
    while time.time() < end:
        writer.incr("counter")
        acknowledged.append(time.time() * 1000)
    cluster.link.is_cut = True
    cluster.kill(VOTERS)
    lag = standby.info("raft")["raft_replication_lag_ms"]
    until("the standby has no leader", lambda: not standby.info("raft")["raft_has_leader"])
    point = standby.info("raft")["raft_recovery_point_ms"]
    print(standby.execute_command("RAFT", "EXPLAIN").decode())

    cluster.processes[STANDBY].terminate()
    cluster.processes.pop(STANDBY).wait()
    run(*cluster.launcher, "recover", cluster.directory / f"n{STANDBY}.conf", "--new-cluster-id", "west", "--yes")
    cluster.start(STANDBY, "west")
    kept = cluster.client(STANDBY).incr("counter") - 1
    lost, at_risk = acknowledged[kept:], [millis for millis in acknowledged if millis >= point]
    span = lost[-1] - lost[0] if lost else 0
    print(f"{len(lost)} of {len(acknowledged)} writes are lost, those of {span:.0f} ms."
          f" The status said: a lag of {lag} ms, and {len(at_risk)} writes after the recovery point")
    assert len(lost) <= len(at_risk) and span <= lag, "the loss is larger than the status said"


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--launcher", default=str(pathlib.Path(__file__).resolve().parent / "../../../../heartwood"))
    parser.add_argument("--rounds", type=int, default=9)
    parser.add_argument("--requests", type=int, default=20_000, help="in each round")
    options = parser.parse_args()
    with tempfile.TemporaryDirectory() as scratch:
        cluster = Cluster(pathlib.Path(scratch), shlex.split(options.launcher))
        try:
            for node in cluster.ports:
                cluster.start(node, "east")
            cluster.client(1).execute_command("RAFT", "ADD", cluster.member(STANDBY), "LEARNER")
            cluster.client(STANDBY)
            ratio = compare_speed(cluster, options)
            lose_region(cluster)
            assert ratio > 0.85, "the delay slows the writes down"
        finally:
            cluster.kill(list(cluster.processes))
    print("passed")


if __name__ == "__main__":
    main()
