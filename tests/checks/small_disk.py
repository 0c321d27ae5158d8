"""With default settings, history must give way to writes on a small disk, but not to another program."""
from __future__ import annotations

import argparse
import os
import shutil
import time

import redis

from rig import Rig, require_linux, run
from rig.cluster import three_members
from rig.servers import Node

MB = 1 << 20
LIVE_BYTES = 10 * MB
BATCH_BYTES = 50_000


def small_disk(rig: Rig) -> None:
    cases = {"alone": alone, "cluster": cluster, "growth": growth}
    rig.option("--cases", list(cases), "what to run", choices=list(cases))
    rig.option("--megabytes", 1024, "the size of the small disk, which is in memory")
    rig.option("--traffic", 10240, "the megabytes for one node; a cluster gets three tenths")
    rig.option("--rate", 5, "megabytes a second")
    rig.option("--value-bytes", 50_000, "the size of a value")
    rig.option("--seconds", 60, "how long another program fills the disk")
    options = rig.parse()
    require_linux(as_root=True)
    for name in options.cases:
        cases[name](rig, options)


def alone(rig: Rig, options: argparse.Namespace) -> None:
    node = mounted(Node(rig, "alone"), options)
    node.start()
    node.await_reply()
    write(node, node, options, options.traffic)
    assert node.info("history_limited_by") == "disk"
    intrude(node, node, options)
    node.process.stop()


def cluster(rig: Rig, options: argparse.Namespace) -> None:
    nodes = three_members(rig)
    small, large, _ = nodes
    mounted(small, options)
    nodes.start()
    for leader in large, small:
        nodes.make_leader(leader)
        write(large, small, options, options.traffic * 3 // 20)
        assert nodes.leader() is leader, "the leader has changed"
        intrude(large, small, options)
    nodes.await_equal_digests()
    for node in nodes:
        node.process.stop()


def growth(rig: Rig, options: argparse.Namespace) -> None:
    """Current data displaces history. When that data is deleted, it gives way too."""
    node = mounted(Node(rig, "growth"), options)
    node.start()
    node.await_reply()
    write(node, node, options, options.megabytes)
    fill(node, options)
    assert node.info("history_bytes") < options.megabytes * MB // 20, "writes were refused before history gave way"
    node.call("FLUSHALL")
    node.await_reply("SET", "probe", 1)
    node.process.stop()


def mounted(node: Node, options: argparse.Namespace) -> Node:
    node.directory.mkdir()
    run("mount", "-t", "tmpfs", "-o", f"size={options.megabytes}m,mode=700", "tmpfs", node.directory)
    node.rig.callback(run, "umount", node.directory)
    return node


def write(node: Node, small: Node, options: argparse.Namespace, megabytes: int, live_bytes: int = LIVE_BYTES) -> None:
    """No write may fail, and the moment before the last few megabytes must stay readable."""
    size, began = options.value_bytes, time.monotonic()
    count, refusals = max(1, BATCH_BYTES // size), small.process.log.read_text().count("disk space is low")
    batches = megabytes * MB // (count * size)
    with node.client() as client:
        for batch in range(batches):
            time.sleep(max(0.0, began + batch * count * size / (options.rate * MB) - time.monotonic()))
            client.mset({f"key:{(batch * count + i) % (live_bytes // size)}": os.urandom(size) for i in range(count)})
            if batch % max(1, batches // 10) == 0:
                show(small, f"{batch * count * size // MB} MB in {time.monotonic() - began:.0f} s")
        value, revision = client.get("key:0"), node.info("history_revision")
        for _ in range(options.megabytes // 200):
            client.set("key:0", os.urandom(MB))
            time.sleep(0.2)
        assert node.call("AT", f"@{revision}", "GET", "key:0") == value
    assert small.process.log.read_text().count("disk space is low") == refusals, f"the disk of {small.name} was low"
    show(small, f"all {megabytes} MB in {time.monotonic() - began:.0f} s")


def fill(node: Node, options: argparse.Namespace) -> None:
    """Writes more current data than the disk can hold."""
    try:
        write(node, node, options, 2 * options.megabytes, options.megabytes * MB)
    except redis.ResponseError as error:
        assert "MISCONF" in str(error), error
    time.sleep(5)
    show(node, "full")


def intrude(node: Node, small: Node, options: argparse.Namespace) -> None:
    """Another program leaves at most 150 MB, where a shorter history could end a refusal, and then 50 MB."""
    before, other = node.call("INFO", "history"), small.directory / "other"
    with other.open("wb") as file:
        for left in 150 * MB, 50 * MB:
            os.posix_fallocate(file.fileno(), other.stat().st_size, max(1, shutil.disk_usage(other).free - left))
            for _ in range(5 * options.seconds):
                node.accepts("SET", "trickle", os.urandom(1000))
                time.sleep(0.1)
    share = node.info("history_written_bytes") / before["history_written_bytes"]
    show(small, f"{share:.1%} of the history has outlasted another program")
    assert share >= 0.9
    other.unlink()
    node.await_reply("SET", "probe", 1)


def show(node: Node, what: str) -> None:
    info = node.call("INFO", "all")
    sizes = [f"{name} {info[f'{name}_bytes'] // MB}" for name in ("history", "history_written", "state", "state_free", "raft_log")]
    print(f"{node.name}: {what}; in MB: {', '.join(sizes)}, free {shutil.disk_usage(node.directory).free // MB}", flush=True)
