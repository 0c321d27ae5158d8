"""Checks that the watchdog raises no false alarm, and that /readyz is enough for a rolling restart."""
import contextlib
import http.client
import os
import sys
import threading
import time
from collections.abc import Sequence

import redis

from rig import HOST, Process, Rig
from rig.servers import Member, await_equal_digests, leader_of, make_leader, three_members

HEAVY_SCRIPT = "local n = 0 for i = 1, 2000000 do n = n + i % 7 end return redis.call(ARGV[1], KEYS[1])"
MAX_GAP_SECONDS = 3  # Enough for a transfer of leadership or an election.


class Load(threading.Thread):
    """Repeats a pipeline, and turns to the next node after an error."""

    def __init__(self, nodes: Sequence[Member], commands: Sequence[Sequence[object]], pause_seconds: float = 0) -> None:
        super().__init__(daemon=True)
        self.clients = [node.client() for node in nodes]
        self.commands, self.pause_seconds = commands, pause_seconds
        self.ended = threading.Event()
        self.successes, self.errors, self.gap_seconds = 0, 0, 0.0
        nodes[0].rig.callback(self.ended.set)
        self.start()

    def run(self) -> None:
        last_success = time.monotonic()
        while not self.ended.wait(self.pause_seconds):
            pipeline = self.clients[self.errors % len(self.clients)].pipeline(transaction=False)
            for command in self.commands:
                pipeline.execute_command(*command)
            since = last_success
            try:
                pipeline.execute()
                self.successes, last_success = self.successes + 1, time.monotonic()
            except redis.RedisError:
                self.errors += 1
            self.gap_seconds = max(self.gap_seconds, time.monotonic() - since)

    def finish(self) -> None:
        self.ended.set()
        self.join()
        assert self.successes > 0, f"{self.commands[0][0]} never succeeded"


def start_all(nodes: Sequence[Member]) -> None:
    for node in nodes:
        node.start()
    for node in nodes:
        node.await_reply()
        node.await_version()


def false_alarm(rig: Rig) -> None:
    rig.option("--seconds", 600, "how long the load runs")
    rig.option("--hogs", 1, "processes that only use the CPU")
    options = rig.parse()
    nodes = three_members(rig, "--overlay-max-bytes", "32mb", "--log-max-bytes", "128mb")
    start_all(nodes)
    nodes[0].call("CONFIG", "SET", "history-max-bytes", "128mb")
    first_term = nodes[leader_of(nodes)].info("raft_term")
    hogs = [Process(rig, f"hog{number}", sys.executable, "-c", "while True: pass") for number in range(options.hogs)]
    loads = [Load([node], [("MSET", *(os.urandom(20) for _ in range(20))) for _ in range(200)]) for node in nodes]
    loads += [Load(nodes, [("EVAL", HEAVY_SCRIPT, 1, "counter", "INCR")], 0.5),
              Load(nodes, [("EVAL_RO", HEAVY_SCRIPT, 1, "counter", "GET")], 0.5),
              Load(nodes, [("SET", "large", os.urandom(4 << 20)), ("GET", "large"), ("DEL", "large")], 0.5)]
    checkpoints = set()
    for _ in range(options.seconds):
        time.sleep(1)
        checkpoints.add(nodes[0].call("INFO", "raft")["raft_snapshot_index"])
    for load in loads:
        load.finish()
    for hog in hogs:
        hog.kill()
    await_equal_digests(nodes)
    lines = [line for node in nodes for line in node.process.log.read_text().splitlines()]
    alarms = [line for line in lines if "node limping" in line]
    print(f"{sum(load.successes for load in loads)} pipelines, {sum(load.errors for load in loads)} errors,",
          f"at least {len(checkpoints) - 1} checkpoints, {nodes[0].info('raft_term') - first_term} new terms,",
          f"{len(alarms)} nodes found limping", *(f"\n{line}" for line in alarms))
    assert len(checkpoints) > 1, "the load caused no checkpoint"
    assert not any("limping leader transfers" in line for line in lines), "the watchdog replaced a leader"


def is_ready(admin_port: int) -> bool:
    connection = http.client.HTTPConnection(HOST, admin_port, timeout=5)
    with contextlib.closing(connection), contextlib.suppress(OSError):
        connection.request("GET", "/readyz")
        return connection.getresponse().status == 200
    return False


def rollout(rig: Rig) -> None:
    rig.option("--megabytes", 30, "the data that a follower must fetch, at 1 MB a second")
    options = rig.parse()
    nodes = three_members(rig, "--log-max-bytes", "1mb", "--snapshot-max-rate", "1mb")
    admin_ports = {node: next(rig.ports) for node in nodes}
    for node in nodes:
        node.flags += ["--admin-port", admin_ports[node]]
    start_all(nodes)
    leader, late = nodes[0], nodes[2]
    make_leader(nodes, leader)
    writer = Load(nodes, [("INCR", "counter")], 0.02)
    for node in reversed(nodes):
        node.process.stop()
        if node is late:
            last_index = leader.info("raft_last_log_index")
            for number in range(4 * options.megabytes):
                leader.await_reply("SET", f"key{number}", os.urandom(1 << 18))
            rig.until("compacted logs", lambda: all(each.info("raft_first_log_index") > last_index + 1 for each in nodes[:2]))
        began = time.monotonic()
        node.start()
        rig.until(f"{node.name} is ready", lambda: is_ready(admin_ports[node]))
        print(f"{node.name} was ready after {time.monotonic() - began:.1f} s")
    writer.finish()
    await_equal_digests(nodes)
    print(f"{writer.successes} writes, at most {writer.gap_seconds:.2f} s apart")
    assert "pulling snapshot" in late.process.log.read_text(), "the follower needed no snapshot"
    assert writer.gap_seconds < MAX_GAP_SECONDS, "writes stopped"
    assert int(leader.call("GET", "counter")) >= writer.successes, "acknowledged writes are lost"
