"""Counts what five commands a second cost a disk with 3 GB free, beside the last release and a Redis that syncs.

Each server has a loop device of its own. A run of 210 seconds or more includes a move of the journal to LMDB. Every run
ends with a checkpoint, which a real trickle needs less often. The devices count flushes and bytes, and perf counts syncs.
"""
from __future__ import annotations

import os
import random
import shutil
import signal
import time
from pathlib import Path

from rig import Process, Rig, peer, require_linux, run
from rig.builds import BUILD_HELP, LAST_RELEASE, launcher_of
from rig.clients import bullmq_command
from rig.servers import Node, force_checkpoint

RATE, KEYS, WORKERS = 5, 2000, 18
MAX_RATIO = 1.5
# These also see the writes to a file that was opened with O_DSYNC.
SYNC_EVENTS = {"ext4": "ext4:ext4_sync_file_enter", "btrfs": "btrfs:btrfs_sync_file_enter"}
LOADS = {"expiring": "SET {key} {value} EX 2", "lasting": "SET {key} {value}", "empty-pops": "RPOP {key}", "idle-workers": "PING"}


def trickle(rig: Rig) -> None:
    rig.option("--against", LAST_RELEASE, BUILD_HELP)
    rig.option("--loads", ["expiring"], "only expiring has a limit", choices=LOADS)
    rig.option("--file-system", "ext4", "of the disks", choices=SYNC_EVENTS)
    rig.option("--seconds", 240, "for each load")
    options = rig.parse()
    rig.verdict.is_report = "expiring" not in options.loads
    require_linux(as_root=True)
    nodes = [start(Node(rig, name, *flags.split()), program, options.file_system) for name, program, flags in (
        ("new", [*rig.heartwood, "redis-server"], ""),
        ("old", [*launcher_of(options.against), "redis-server"], ""),
        ("redis", [peer("redis", "redis-server")], "--appendonly yes --appendfsync always"))]
    for load in options.loads:
        costs = measure(nodes, load, options.seconds, SYNC_EVENTS[options.file_system])
        for node, cost in zip(nodes, costs):
            print(f"{load}, {node.name}: {', '.join(f'{value:.2f} {unit}' for unit, value in cost.items())}", flush=True)
        for unit, value in costs[0].items() if load == "expiring" else []:
            rig.verdict.expect(value <= MAX_RATIO * costs[2][unit], f"{value:.2f} {unit}, and Redis has {costs[2][unit]:.2f}")


def start(node: Node, program: list[str], file_system: str) -> Node:
    disk, image = node.directory, node.directory.with_suffix(".img")
    disk.mkdir()
    run("truncate", "--size", "3300M", image)
    run(f"mkfs.{file_system}", "-q", *(["-E", "lazy_itable_init=0,lazy_journal_init=0"] if file_system == "ext4" else []), image)
    run("mount", "-o", "loop", image, disk)
    node.rig.callback(run, "umount", disk)
    node.directory = disk / "data"
    node.directory.mkdir(mode=0o700)
    node.start("--save", "", program=program)
    node.await_reply("SET", "probe", 1)
    return node


def measure(nodes: list[Node], load: str, seconds: int, sync_event: str) -> list[dict[str, float]]:
    rig, clients = nodes[0].rig, [node.client() for node in nodes]
    workers = [Process(rig, f"workers-{node.name}", *bullmq_command(), "idle", node.port, WORKERS)
               for node in nodes if load == "idle-workers"]
    rig.until("the workers wait", lambda: not workers or all(node.info("blocked_clients") for node in nodes), 0.5)
    before = [device_counts(node) for node in nodes]
    counters = [Process(rig, f"perf-{load}-{node.name}", "perf", "stat", "-x,", "-e", sync_event, "-p", node.info("process_id"),
                        is_watched=False) for node in nodes if shutil.which("perf")]
    began = time.monotonic()
    for number in range(RATE * seconds):
        time.sleep(max(0.0, began + number / RATE - time.monotonic()))
        command = LOADS[load].format(key=f"{load}:{random.randrange(KEYS)}", value=os.urandom(50).hex())
        for client in clients:
            client.pipeline(transaction=False).execute_command(*command.split()).execute()
    for worker in workers:
        worker.kill()
    force_checkpoint(*nodes[:2], then_idle_seconds=30)
    costs = [{"flushes a second": (end[0] - begin[0]) / seconds, "GB a day": (end[1] - begin[1]) / seconds * 86_400 / 1e9}
             for begin, end in zip(before, map(device_counts, nodes))]
    for counter, cost in zip(counters, costs):
        counter.send_signal(signal.SIGINT)
        counter.wait()
        if (count := counter.log.read_text().strip().split(",")[0]).isdigit():  # Not every kernel allows perf.
            cost["syncs a second"] = int(count) / seconds
    return costs


def device_counts(node: Node) -> tuple[int, int]:
    """The flushes and the written bytes, with those that were still in the page cache."""
    run("sync", "--file-system", node.directory)
    device = Path(run("findmnt", "--noheadings", "--output", "SOURCE", "--target", node.directory).strip())
    fields = Path(f"/sys/block/{device.name}/stat").read_text().split()
    return int(fields[15]), 512 * int(fields[6])
