"""Snapshots and backups must finish under load: on disks that cannot hold a second state, and at a low rate."""
from __future__ import annotations

import contextlib
import os
import random
import shutil
import sys
import time
from collections.abc import Iterator

from rig import HOST, Rig, require_linux, run
from rig.cluster import three_members
from rig.servers import Member, attempt
from rig.writer import Writer

MB = 1 << 20
VALUE_BYTES = 1000
SETS_PER_SECOND = 1000
BATCH = 100
GROWTH_BYTES = 10_000  # The most that a write adds to a file that is being streamed.
FLAGS = ("--log-max-bytes", "8mb", "--disk-min-free", "32mb", "--election-timeout-ms", 2000)


def full_disk(rig: Rig) -> None:
    rig.option("--megabytes", 1024, "the size of each of the three disks, which are in memory")
    rig.option("--cases", ["slow", "full"], "what to run", choices=["slow", "full"])
    options = rig.parse()
    require_linux(as_root=True)
    nodes = three_members(rig, *FLAGS)
    for node in nodes:
        node.directory.mkdir()
        run("mount", "-t", "tmpfs", "-o", f"size={options.megabytes}m,mode=700", "tmpfs", node.directory)
        rig.callback(run, "umount", node.directory)
    leader, emptied, lagging = nodes.start()
    nodes.make_leader(leader)
    leader.call("CONFIG", "SET", "history-max-bytes", 16 * MB)
    keys = fill(leader, 0, 90 * MB)
    if "slow" in options.cases:
        leader.call("CONFIG", "SET", "snapshot-max-rate", "2mb")
        with load(leader, keys, "a slow snapshot"):
            empty(emptied)
            catch_up(leader, emptied)
        assert logged(emptied, "pulling snapshot") == 1, "the pull began more than once"
        leader.call("CONFIG", "SET", "snapshot-max-rate", "100mb")
    if "full" in options.cases:
        keys = fill(leader, keys, options.megabytes * MB * 3 // 4)
        nodes.await_equal_digests()
        print("states:", ", ".join(f"{state_bytes(node) / MB / options.megabytes:.0%}" for node in nodes))
        # A slow machine takes longer for a transfer, so the count of writes needs a bound. The rest is for the log and the reserve.
        max_sets = options.megabytes * MB // 7 // GROWTH_BYTES
        empty(emptied)
        with load(leader, keys, "an emptied follower", max_sets):
            catch_up(leader, emptied)
        assert logged(leader, "streamed=true"), "the disk had space for a copy"
        with load(leader, keys, "a stopped follower"):
            fall_behind(leader, lagging)
        with load(leader, keys, "a lagging follower", max_sets):
            give_up_state(lagging)
            catch_up(leader, lagging)
        backup = rig.directory / "full.backup"
        with load(leader, keys, "a backup", max_sets):
            run(*rig.heartwood, "backup", "-p", f"{HOST}:{leader.port}", "--to", backup)
        run(*rig.heartwood, "verify", backup, "--temp-dir", rig.directory, is_shown=True)
    nodes.await_equal_digests()
    for node in emptied, lagging:
        node.process.stop()
        run(*rig.heartwood, "verify", "--dir", node.directory)


def state_bytes(node: Member) -> int:
    return sum(file.stat().st_size for file in node.directory.glob("state/state-*/data.mdb"))


def logged(node: Member, text: str) -> int:
    return node.process.log.read_text().count(text)


def fill(leader: Member, keys: int, wanted_bytes: int) -> int:
    """Adds keys until the state has the size, and returns their number. Waits for checkpoints, so as not to overshoot."""
    with leader.client() as client:
        while state_bytes(leader) < wanted_bytes:
            client.mset({f"key:{keys + i:09}": os.urandom(VALUE_BYTES) for i in range(1000)})
            keys += 1000
            leader.rig.until("a checkpoint", lambda: leader.info("raft_log_bytes") < 24 * MB)
    return keys


@contextlib.contextmanager
def load(leader: Member, keys: int, what: str, max_sets: int = sys.maxsize) -> Iterator[None]:
    """Overwrites random keys, which changes the most pages. No write may fail. After max_sets, a batch has one SET."""
    began, batch = time.monotonic(), leader.client().pipeline(transaction=False)

    def size(number: int) -> int:
        return BATCH if number * BATCH < max_sets else 1

    def write(number: int) -> None:
        time.sleep(max(0.0, began + number * BATCH / SETS_PER_SECOND - time.monotonic()))
        for _ in range(size(number)):
            batch.set(f"key:{random.randrange(keys):09}", os.urandom(VALUE_BYTES))
        batch.execute()

    with Writer(leader.rig, write, failures=()) as writer:
        yield
    seconds = time.monotonic() - began
    print(f"{what}: {sum(size(each.number) for each in writer.acknowledged)} SETs in {seconds:.0f} s;",
          f"the leader has {shutil.disk_usage(leader.directory).free // MB} MB free", flush=True)


def empty(node: Member) -> None:
    node.rig.allow_errors("holds no state", of=node.name)
    node.process.stop()
    shutil.rmtree(node.directory / "state")


def fall_behind(leader: Member, node: Member) -> None:
    node.process.stop()
    index = leader.info("raft_last_log_index")
    node.rig.until("a compacted log", lambda: leader.info("raft_first_log_index") > index + 1, 0.5)


def give_up_state(node: Member) -> None:
    """Ends when the node has exited."""
    node.rig.allow_errors("given up to make space", "node failed, stopping", of=node.name)
    node.start()
    node.process.is_watched = False
    node.rig.until(f"{node.name} exits", lambda: node.process.poll() is not None)
    assert logged(node, "given up to make space"), f"{node.name} has exited for another reason"
    node.process.kill()


def catch_up(leader: Member, node: Member) -> None:
    def has_caught_up() -> bool:
        index = leader.info("raft_applied_index")
        time.sleep(0.5)
        return bool(attempt(lambda: node.info("raft_applied_index") >= index))

    node.start()
    node.rig.until(f"{node.name} catches up", has_caught_up)
