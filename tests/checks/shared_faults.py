"""All three nodes get the same fault. The cluster must serve without an operator, and lose no acknowledged write.

Each case has a new cluster with the default timeouts, and returns the evidence that its fault has fired.
"""
from __future__ import annotations

import contextlib
import ctypes
import errno
import mmap
import os
import re
import resource
import shlex
import shutil
import signal
import subprocess
import time
from collections.abc import Callable
from functools import partial
from pathlib import Path

import redis

from rig import ROOT, Failed, Process, Rig, require_linux, run
from rig.builds import BUILD_HELP, launcher_of
from rig.cluster import Cluster, three_members
from rig.manual import commands
from rig.servers import Member
from rig.systemd import Service
from rig.writer import Writer

SERVE_SECONDS = 60
RECIPE = "Restoring all volumes"
# What a node logs when it stops for a fault of its machine.
STOPS = "log write failed", "checkpoint failed", "node failed, stopping", "node stopped after a failure"


class DiskFaults(ctypes.Structure):
    """The memory that a node shares through disk_faults.c."""

    _fields_ = [(name, ctypes.c_int) for name in ("sync_millis", "fails_next_read", "fired")]


class Trial:
    """Three supervised nodes. Each has a client that writes ten new keys a second."""

    def __init__(self, rig: Rig, library: Path) -> None:
        self.rig, self.library, self.nodes = rig, library, three_members(rig)
        self.services: list[Service] = []
        self.disks: list[DiskFaults] = []
        self.writers: dict[Member, Writer] = {}
        self.nodes.supervisor, self.nodes.bound_seconds = self.supervise, SERVE_SECONDS

    def start(self, sync_millis: int = 0) -> None:
        for node in self.nodes:
            path = self.rig.directory / f"{node.name}.faults"
            with open(path, "w+b", buffering=0) as file:
                file.write(bytes(DiskFaults(sync_millis)))
                self.disks.append(DiskFaults.from_buffer(mmap.mmap(file.fileno(), 0)))
            self.services.append(Service(node, ["env", f"LD_PRELOAD={self.library}", f"DISK_FAULTS={path}", *self.rig.heartwood, "server"]))
            self.writers[node] = self.start_writer(node)
        self.await_writes(self.nodes, 2 * SERVE_SECONDS)
        for node in self.nodes:
            node.await_version()
        self.nodes.pause(1)

    def start_writer(self, node: Member) -> Writer:
        client = node.client()
        return Writer(self.rig, lambda number: client.set(f"{node.name}:{number}", f"{node.name}:{number}"), 0.1)

    def acknowledged(self) -> list[str]:
        return [f"{node.name}:{write.number}" for node, writer in self.writers.items() for write in writer.acknowledged]

    def end_writes(self) -> None:
        for writer in self.writers.values():
            writer.ended.set()

    def supervise(self) -> None:
        for service in self.services:
            service.supervise()

    def await_writes(self, nodes: list[Member], seconds: float = SERVE_SECONDS) -> None:
        now = time.monotonic()
        self.nodes.until("a write through each node", lambda: all(self.writers[node].has_written(now) for node in nodes), seconds)

    def fired(self) -> list[int]:
        self.nodes.until("the fault fires on each node", lambda: all(disk.fired for disk in self.disks))
        return [disk.fired for disk in self.disks]

    def stop(self) -> None:
        self.end_writes()
        self.services.clear()
        self.rig.kill_all()

    def expect_recovery(self) -> str:
        began = time.monotonic()
        self.nodes.until("all nodes write and are fit", lambda: all(
            self.writers[node].has_written(began) and node.info("raft_problem") == "none" for node in self.nodes))
        seconds = time.monotonic() - began
        self.end_writes()
        restarts = sum(len(service.starts) - 1 for service in self.services)
        return f"all served {seconds:.1f} s after the fault, {restarts} restarts, {expect_keys(self.nodes, self.acknowledged())}"


def expect_keys(nodes: list[Member], keys: list[str]) -> str:
    nodes[0].await_reply()
    lost = [key for key, value in zip(keys, nodes[0].call("MGET", *keys)) if value != key.encode()]
    assert not lost, f"{len(lost)} of {len(keys)} acknowledged writes are lost"
    Cluster(nodes).await_equal_digests()
    return f"{len(keys)} writes kept"


def slow_disks(millis: int, trial: Trial, kills: bool) -> str:
    """Without a kill, a transfer causes the election."""
    trial.start()
    for disk in trial.disks:
        disk.sync_millis = millis
    for _ in range(2):
        trial.await_writes(trial.nodes)
    old = trial.nodes.leader()
    others = [node for node in trial.nodes if node is not old]
    term, began = old.info("raft_term"), time.monotonic()
    if kills:
        old.process.kill()
    else:
        trial.nodes.until("a transfer begins", lambda: old.call("RAFT", "TRANSFER"))

    def has_elected() -> bool:
        text = others[0].call("RAFT", "EXPLAIN").decode()
        assert "recover" not in text, f"wrong advice: {text}"
        led = re.search(r"(?:leads|follows \w+) in term (\d+)", text)
        return bool(led and int(led[1]) > term)

    trial.nodes.until("an election", has_elected)
    seconds, new_term = time.monotonic() - began, others[0].info("raft_term")
    trial.nodes.pause(3)
    for _ in range(2):
        trial.await_writes(others)
    assert others[0].info("raft_term") == new_term, "the new leader has not stayed"
    for disk in trial.disks:
        disk.sync_millis = 0
    return f"{trial.fired()} slow syncs; elected in {seconds:.1f} s and {new_term - term} terms; {trial.expect_recovery()}"


def slow_founding(trial: Trial) -> str:
    trial.start(sync_millis=500)
    return f"{trial.fired()} slow syncs; {trial.expect_recovery()}"


def read_error(trial: Trial, kills: bool) -> str:
    trial.rig.allow_errors(*STOPS)
    trial.start()
    leader = trial.nodes.leader()
    for node in trial.nodes:
        node.call("CONFIG", "SET", "scrub-interval", 1)
    for disk in trial.disks:
        disk.fails_next_read = 1
    fired = trial.fired()
    if kills:
        leader.process.kill()
    trial.nodes.pause(2)  # A node that stops for the error may serve a little longer.
    return f"{fired} failed reads; {trial.expect_recovery()}"


def no_descriptors(trial: Trial, kills: bool) -> str:
    """Lowers each limit to the highest descriptor in use. Connections take those that are free below it."""
    trial.rig.allow_errors(*STOPS)
    trial.start()
    leader, limits = trial.nodes.leader(), []

    def restore(process: Process, limit: tuple[int, int]) -> None:
        if process.poll() is None:
            resource.prlimit(process.pid, resource.RLIMIT_NOFILE, limit)

    with contextlib.ExitStack() as fault:
        for node in trial.nodes:
            pid = node.process.pid
            used = os.listdir(f"/proc/{pid}/fd")
            limit, usual = max(map(int, used)) + 1, resource.prlimit(pid, resource.RLIMIT_NOFILE)
            resource.prlimit(pid, resource.RLIMIT_NOFILE, (limit, usual[1]))
            fault.callback(restore, node.process, usual)
            for connection in node.sockets(limit - len(used) + 20):
                fault.enter_context(connection)
            trial.nodes.until(f"{node.name} has no descriptor left", lambda: (
                os.strerror(errno.EMFILE) in node.process.log.read_text() or len(os.listdir(f"/proc/{pid}/fd")) >= limit))
            limits.append(limit)
        if kills:
            leader.process.kill()
        trial.nodes.pause(5)
    return f"all of {limits} descriptors in use; {trial.expect_recovery()}"


def absent_directory(trial: Trial, kills: bool) -> str:
    trial.rig.allow_errors(*STOPS)
    trial.start()
    leader, moved = trial.nodes.leader(), []
    for node in trial.nodes:
        away = node.directory.rename(node.directory.with_suffix(".away"))
        moved.append(Path(f"/proc/{node.process.pid}/maps").read_text().count(str(away)))
    assert all(moved), "a node uses no file of its directory"
    if kills:
        leader.process.kill()
    trial.nodes.pause(1)
    for node in trial.nodes:
        node.directory.with_suffix(".away").rename(node.directory)
    trial.nodes.pause(1)
    return f"{moved} mapped files moved; {trial.expect_recovery()}"


def full_disk(trial: Trial, kills: bool) -> str:
    """Shrinks each disk before it fills it, which saves memory."""
    trial.rig.allow_errors(*STOPS)
    for node in trial.nodes:
        node.directory.mkdir()
        run("mount", "-t", "tmpfs", "-o", "size=1g,mode=700", "tmpfs", node.directory)
        trial.rig.callback(run, "umount", node.directory)
    trial.start()
    leader = trial.nodes.leader()
    for node in trial.nodes:
        run("mount", "-o", f"remount,size={shutil.disk_usage(node.directory).used + (16 << 20)}", node.directory)
        with contextlib.suppress(OSError):
            (node.directory / "ballast").write_bytes(bytes(64 << 20))
        assert shutil.disk_usage(node.directory).free == 0, f"the disk of {node.name} is not full"
    if kills:
        leader.process.kill()
    trial.nodes.pause(10)
    trial.nodes.until("a write fails for lack of space", lambda: any(
        any(error.startswith("MISCONF") for error in trial.writers[node].errors)
        or os.strerror(errno.ENOSPC) in node.process.log.read_text() for node in trial.nodes))
    for node in trial.nodes:
        run("mount", "-o", "remount,size=1g", node.directory)
    return f"writes failed with 0 bytes free; {trial.expect_recovery()}"


def volume_snapshots(trial: Trial) -> str:
    """The copy of n3 is newer than the other two, which elect a leader without it."""
    trial.start()
    *older, newest = trial.nodes
    for node in older:
        copy(node, ".")
    trial.nodes.pause(2)
    keys = trial.acknowledged()
    index = trial.nodes.leader().info("raft_last_log_index")
    trial.nodes.until("n3 has the writes", lambda: newest.info("raft_applied_index") > index + 10)
    copy(newest, ".")
    trial.stop()
    restore_copies(trial.nodes)
    for node in older:
        node.start()
    older[0].await_reply()
    trial.rig.allow_errors(*STOPS, of=newest.name)
    newest.start()
    newest.process.is_watched = False
    trial.nodes.until("n3 stops", lambda: newest.process.poll() is not None)
    assert RECIPE in newest.process.log.read_text().splitlines()[-1], "the last log line does not name the recipe"
    return f"the newest node stopped and named the recipe; {follow_recipe(trial, keys)}"


def live_copies(trial: Trial) -> str:
    """Each copy has a state that is newer than its log."""
    trial.start()
    for node in trial.nodes:
        copy(node, ".")
        node.call("CONFIG", "SET", "checkpoint-idle-seconds", 1)
    trial.nodes.pause(1)
    trial.end_writes()
    keys = trial.acknowledged()
    index = trial.nodes.leader().info("raft_last_log_index")
    for node in trial.nodes:
        node.await_checkpoint(index)
        copy(node, "state")
    trial.stop()
    restore_copies(trial.nodes)
    for node in trial.nodes:
        node.start()
    trial.nodes.until("all nodes are suspects", lambda: all(node.info("raft_log_suspect") for node in trial.nodes))
    trial.nodes.until("they name the recipe", lambda: all(RECIPE in node.call("RAFT", "EXPLAIN").decode() for node in trial.nodes), 10)
    return f"three suspects named the recipe; {follow_recipe(trial, keys)}"


def copy(node: Member, part: str) -> None:
    node.process.send_signal(signal.SIGSTOP)
    run("cp", "-aT", node.directory / part, node.directory.with_suffix(".copy") / part)
    node.process.send_signal(signal.SIGCONT)


def restore_copies(nodes: Cluster[Member]) -> None:
    for node in nodes:
        shutil.rmtree(node.directory)
        run("cp", "-aT", node.directory.with_suffix(".copy"), node.directory)


def follow_recipe(trial: Trial, keys: list[str]) -> str:
    rig, config = trial.rig, trial.rig.directory / "node.conf"
    trial.stop()
    restore_copies(trial.nodes)

    def configure(node: Member) -> None:
        config.write_text(" ".join(map(str, ["dir", node.directory, *node.flags])).replace(" --", "\n"))

    def highest_entry(node: Member) -> int:
        configure(node)
        text = subprocess.run([*rig.heartwood, "verify", config], capture_output=True, text=True).stdout
        return max(map(int, re.findall(r"(?:index|to) (\d+)", text)))

    survivor = max(trial.nodes, key=highest_entry)
    configure(survivor)
    _, *words = commands("operate/restore-volumes.md", RECIPE)[0].split()
    name = words[-1]
    Process(rig, "recover", *rig.heartwood, *words, cwd=rig.directory).finish(given=f"{name}\n".encode())
    del survivor.flags[survivor.flags.index("--cluster-id"):]
    survivor.enrol([survivor], "bootstrap", "--cluster-id", name)
    survivor.start()
    added = [Member(rig, number) for number in (4, 5)]
    for node in added:
        node.enrol([node], "join", "--cluster-id", name)
        node.start()
    for node in added:
        node.await_reply("INFO")
        survivor.await_reply("RAFT", "ADD", node.address)
        node.await_reply("SET", "new", 1)
    return f"recovered {survivor.name}, {expect_keys([*added, survivor], keys)}"


FAULTS: dict[str, Callable[..., str]] = {
    **{f"fsync-{millis}": partial(slow_disks, millis) for millis in (100, 500, 2000)},
    "read-error": read_error, "descriptors": no_descriptors, "directory": absent_directory, "full-disk": full_disk,
}
CASES: dict[str, Callable[[Trial], str]] = {
    **{name + "-kill" * kills: partial(fault, kills=kills) for name, fault in FAULTS.items() for kills in (False, True)},
    "slow-founding": slow_founding, "volume-snapshots": volume_snapshots, "live-copies": live_copies,
}


def shared_faults(rig: Rig) -> None:
    rig.option("--cases", list(CASES), "what to run", choices=CASES, metavar="CASE")
    rig.option("--build", "", f"another build than this checkout: {BUILD_HELP}")
    options = rig.parse(runs_heartwood=False)
    require_linux(as_root=any(name.startswith("full-disk") for name in options.cases))
    library = rig.directory / "disk_faults.so"
    run("cc", "-shared", "-fPIC", "-Wall", "-o", library, ROOT / "tests/src/test/c/disk_faults.c")
    rig.heartwood = launcher_of(options.build or shlex.join(rig.heartwood))
    for name in options.cases:
        began = time.monotonic()
        try:
            with rig.part(name) as own:
                result = CASES[name](Trial(own, library))
        except (AssertionError, Failed, OSError, redis.RedisError) as error:
            rig.verdict.failures.append(f"{name}: {error}")
            result = f"FAILED: {error}"
        print(f"{name} ({time.monotonic() - began:.0f} s): {result}")
