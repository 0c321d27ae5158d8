"""Checks that the watchdog raises no false alarm, and that /readyz is enough for a rolling restart."""
import collections
import contextlib
import http.client
import os
import sys
import time
from collections.abc import Sequence

import redis

from rig import HOST, Process, Rig
from rig.cluster import three_members
from rig.servers import Member
from rig.writer import Writer

HEAVY_SCRIPT = "local n = 0 for i = 1, 2000000 do n = n + i % 7 end return redis.call(ARGV[1], KEYS[1])"
MAX_GAP_SECONDS = 3  # Enough for a transfer of leadership or an election.


def repeat(nodes: Sequence[Member], commands: Sequence[Sequence[object]], pause_seconds: float = 0) -> Writer:
    """Repeats a pipeline, and turns to the next node after an error."""
    clients = collections.deque(node.client() for node in nodes)

    def write(_: int) -> None:
        pipeline = clients[0].pipeline(transaction=False)
        for command in commands:
            pipeline.execute_command(*command)
        try:
            pipeline.execute()
        except redis.RedisError:
            clients.rotate(-1)
            raise

    return Writer(nodes[0].rig, write, pause_seconds)


def false_alarm(rig: Rig) -> None:
    rig.option("--seconds", 600, "how long the load runs")
    rig.option("--hogs", 1, "processes that only use the CPU", least=0)
    options = rig.parse()
    nodes = three_members(rig, "--overlay-max-bytes", "32mb", "--log-max-bytes", "128mb").start()
    nodes[0].call("CONFIG", "SET", "history-max-bytes", "128mb")
    first_term = nodes.leader().info("raft_term")
    hogs = [Process(rig, f"hog{number}", sys.executable, "-c", "while True: pass") for number in range(options.hogs)]
    loads = [repeat([node], [("MSET", *(os.urandom(20) for _ in range(20))) for _ in range(200)]) for node in nodes]
    loads += [repeat(nodes, [("EVAL", HEAVY_SCRIPT, 1, "counter", "INCR")], 0.5),
              repeat(nodes, [("EVAL_RO", HEAVY_SCRIPT, 1, "counter", "GET")], 0.5),
              repeat(nodes, [("SET", "large", os.urandom(4 << 20)), ("GET", "large"), ("DEL", "large")], 0.5)]
    checkpoints = set()
    for _ in range(options.seconds):
        time.sleep(1)
        checkpoints.add(nodes[0].call("INFO", "raft")["raft_snapshot_index"])
    # On a slow machine, a short load has not filled the overlay yet.
    nodes[0].await_checkpoint(min(checkpoints) + 1)
    checkpoints.add(nodes[0].info("raft_snapshot_index"))
    for load in loads:
        load.finish()
        assert load.acknowledged, f"a load never succeeded: {load.errors[:1]}"
    for hog in hogs:
        hog.kill()
    nodes.await_equal_digests()
    lines = [line for node in nodes for line in node.process.log.read_text().splitlines()]
    alarms = [line for line in lines if "node limping" in line]
    print(f"{sum(len(load.acknowledged) for load in loads)} pipelines, {sum(len(load.errors) for load in loads)} errors,",
          f"at least {len(checkpoints) - 1} checkpoints, {nodes[0].info('raft_term') - first_term} new terms,",
          f"{len(alarms)} nodes found limping", *(f"\n{line}" for line in alarms))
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
    nodes.start()
    leader, late = nodes[0], nodes[2]
    nodes.make_leader(leader)
    writer = repeat(nodes, [("INCR", "counter")], 0.02)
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
    nodes.await_equal_digests()
    print(f"{len(writer.acknowledged)} writes, at most {writer.longest_gap_seconds():.2f} s apart")
    assert "pulling snapshot" in late.process.log.read_text(), "the follower needed no snapshot"
    rig.verdict.expect_in_time(writer.longest_gap_seconds() < MAX_GAP_SECONDS, "writes stopped")
    assert int(leader.call("GET", "counter")) >= len(writer.acknowledged) > 0, "acknowledged writes are lost"
