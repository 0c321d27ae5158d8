"""Cuts the power of nodes and tools, and checks what is left on their disk.

The disk is an ext4 image in a temporary folder. A cut freezes all processes, shuts the file system down without a
flush, kills the processes, and mounts the image again. So it drops all that was not synced.
"""
import contextlib
import ctypes
import fcntl
import hashlib
import itertools
import os
import pathlib
import random
import re
import shutil
import signal
import struct
import time
from collections.abc import Callable, Iterator
from typing import Any

from rig import HOST, Failed, Process, Rig, Skipped, require, require_linux, run
from rig.cluster import Cluster
from rig.servers import Member, Node, force_checkpoint
from rig.writer import Writer

CLONE_NEWNS = 0x20000
EXT4_IOC_SHUTDOWN = 0x8004587D
EXT4_GOING_FLAGS_NOLOGFLUSH = 2

# Without these, ext4 hides a missing fsync: it flushes a file that is renamed, and its journal every five seconds.
MOUNT_OPTIONS = "noauto_da_alloc,commit=600"


class Machine:
    """A disk, and the processes that use it. Their output goes to another disk."""

    def __init__(self, rig: Rig) -> None:
        self.rig, self.image, self.root = rig, rig.directory / "disk.img", rig.directory / "disk"
        self.is_mounted = False
        self.root.mkdir()
        with open(self.image, "wb") as image:
            image.truncate(4 << 30)
        run("mkfs.ext4", "-q", "-E", "lazy_itable_init=0", self.image)

    def mount(self) -> None:
        """The kernel detaches the loop device when the image is unmounted."""
        run("mount", "-t", "ext4", "-o", f"loop,{MOUNT_OPTIONS}", self.image, self.root)
        self.is_mounted = True

    def close(self) -> None:
        self.rig.kill_all()
        if self.is_mounted:
            run("umount", self.root)
            self.is_mounted = False
            # Another process may still hold the old file system. A new mount would get that one.
            self.rig.until("the loop device is detached", lambda: not run("losetup", "--associated", self.image))

    def start(self, *arguments: object) -> Process:
        return Process(self.rig, "tool", *self.rig.heartwood, *arguments, is_watched=False)

    def node(self, number: int) -> Member:
        node = Member(self.rig, number)
        node.directory = self.root / node.name
        node.flags += ["--admin-port", 0, "--checkpoint-idle-seconds", 0]
        return node

    def clear(self) -> None:
        self.rig.kill_all()
        self.rig.clear_logs()
        for folder in self.root.glob("n[0-9]"):
            shutil.rmtree(folder)

    def has(self, pattern: str) -> list[str]:
        with contextlib.suppress(FileNotFoundError):  # A folder was renamed meanwhile.
            return [str(path.relative_to(self.root)) for path in self.root.glob(pattern)]
        return []

    def await_file(self, *patterns: str) -> None:
        self.rig.until(patterns[0], lambda: any(map(self.has, patterns)), 0.0005)

    def cut(self, witness: Callable[[], list[str]] = list) -> list[str]:
        """Returns what the witness saw while the processes were frozen."""
        for process in self.rig.processes:
            process.send_signal(signal.SIGSTOP)
        seen = witness()
        self.shut_down()
        self.close()
        self.mount()
        return seen

    def shut_down(self) -> None:
        """The ioctl ends whatever file system it is given, so the same descriptor is checked first."""
        descriptor = os.open(self.root, os.O_RDONLY | os.O_DIRECTORY)
        try:
            device = os.fstat(descriptor).st_dev
            backing = pathlib.Path(f"/sys/dev/block/{os.major(device)}:{os.minor(device)}/loop/backing_file")
            if not backing.exists() or backing.read_text().strip() != str(self.image):
                raise RuntimeError(f"{self.root} is not on {self.image}, so it is not shut down")
            fcntl.ioctl(descriptor, EXT4_IOC_SHUTDOWN, struct.pack("I", EXT4_GOING_FLAGS_NOLOGFLUSH))
        finally:
            os.close(descriptor)

    def require_real_cuts(self) -> None:
        (self.root / "unsynced").write_text("data")
        with open(self.root / "synced", "wb", buffering=0) as synced:
            synced.write(b"data")
            os.fsync(synced.fileno())
        self.cut()
        assert (self.root / "synced").read_text() == "data", "a cut loses synced data"
        assert (self.root / "unsynced").read_text() == "", "a cut keeps unsynced data"


class Writes:
    """Numbered transactions. Each appends its number to a list, and overwrites one group of keys."""

    GROUPS, KEYS = 100, 200

    def __init__(self, machine: Machine) -> None:
        self.machine = machine
        self.numbers = itertools.count()
        self.acknowledged: set[int] = set()

    def group(self, number: int) -> dict[Any, bytes]:
        # Sizes differ, because the journal keeps large entries in another way than small ones.
        repeats = 1 + number % 12
        return {f"{key}:{number % self.GROUPS}": hashlib.sha256(b"%d %d" % (number, key)).digest() * repeats
                for key in range(self.KEYS if number % 5 else 1)}

    def write(self, node: Node, count: int) -> None:
        client = node.client()
        for number in itertools.islice(self.numbers, count):
            client.pipeline().rpush("numbers", number).mset(self.group(number)).execute()
            self.acknowledged.add(number)

    def running(self, node: Member) -> Writer:
        """Writes until the end of a with block, which must cut the power."""
        return Writer(node.rig, lambda _: self.write(node, 1), 0.02)

    def require_in(self, node: Node, was_damaged: bool = False) -> None:
        node.await_reply()
        numbers = [int(number) for number in node.call("LRANGE", "numbers", 0, -1)]
        lost = self.acknowledged - set(numbers)
        assert not lost, f"acknowledged writes are lost: {sorted(lost)}"
        for number in {number % self.GROUPS: number for number in numbers}.values():
            group = self.group(number)
            assert node.call("MGET", *group) == list(group.values()), f"the keys of write {number} differ"
        # A node with peers would replace a damaged state without a word to its clients.
        assert not self.machine.has("n*/**/damaged-*"), "a state was damaged"
        for log in self.machine.rig.directory.glob("n?.log"):
            alarms = re.findall(r".*(?:damaged|may have lost).*", log.read_text())
            assert was_damaged or not alarms, f"a power loss was taken for damage: {alarms[0]}"


def filled_node(machine: Machine) -> tuple[Member, Writes]:
    node, writes = machine.node(1), Writes(machine)
    node.start()
    node.await_reply()
    writes.write(node, Writes.GROUPS)
    return node, writes


def linger(seconds: float) -> None:
    """Half of the cuts come at once, for the short steps."""
    time.sleep(random.choice([0, random.uniform(0, seconds)]))


# Each phase cuts the power again and again. After each cut it checks the data, and yields the evidence that the cut
# fell into the phase, or nothing if it came too late.


def founding(machine: Machine) -> Iterator[object]:
    """Two empty nodes found a cluster. It needs both of them, so neither may lose its place."""
    def has_had_leader() -> bool:
        return any("role=LEADER" in log.read_text() for log in machine.rig.directory.glob("n?.log"))

    steps = ["FOUNDING", "state.new", "state/*/data.mdb", "log.new", "log.new/journal-0", "log", "RUNNING"]
    for step in itertools.cycle(range(len(steps))):
        machine.clear()
        nodes, writes = [machine.node(1), machine.node(2)], Writes(machine)
        for node in nodes:
            node.flags += ["--cluster-id", "power", "--cluster-self", f"{HOST}:{node.peer_port}",
                           "--cluster-peers", ",".join(f"{HOST}:{each.peer_port}" for each in nodes)]
            node.start()
        machine.await_file(*(f"n?/{name}" for name in steps[step:]))
        linger(0.01)
        files = machine.cut(lambda: machine.has("n?/*"))
        was_founded = has_had_leader()
        for node in nodes:
            node.start()
        nodes[0].await_reply()
        writes.write(nodes[0], 3)
        writes.require_in(nodes[1])
        assert has_had_leader(), "the log does not show a leader"
        yield not was_founded and f"no leader yet, with {' '.join(sorted(files))}"


def journal(machine: Machine) -> Iterator[object]:
    """All three nodes lose their power during writes, and every second time during an election too."""
    nodes, writes = [machine.node(number) for number in (1, 2, 3)], Writes(machine)
    for node in nodes:
        node.enrol(nodes, "bootstrap")
        node.start()
    nodes[0].await_reply()
    for has_election in itertools.cycle([False, True]):
        before = len(writes.acknowledged)
        with writes.running(nodes[0]):
            machine.rig.until("a write", lambda: len(writes.acknowledged) > before)
            time.sleep(random.uniform(0, 2))
            for node in nodes:
                if has_election and node.info("raft_role") == "leader":
                    node.process.terminate()  # It hands over.
                    time.sleep(random.uniform(0, 0.05))
                    break
            machine.cut()
        for node in nodes:
            node.start()
        for node in nodes:
            writes.require_in(node)
        yield f"after {len(writes.acknowledged) - before} writes"


def checkpoint(machine: Machine) -> Iterator[object]:
    node, writes = filled_node(machine)
    while True:
        force_checkpoint(node)
        writes.write(node, Writes.GROUPS)
        before = node.info("raft_snapshot_index")
        state = machine.root / machine.has("n1/state/state-*/data.mdb")[0]
        written = state.stat().st_mtime_ns
        node.call("CONFIG", "SET", "checkpoint-idle-seconds", 1)
        machine.rig.until("a checkpoint writes", lambda: state.stat().st_mtime_ns != written, 0.001)
        with writes.running(node):
            time.sleep(random.uniform(0, 0.5))
            machine.cut()
        node.start()
        node.await_reply()
        after = node.info("raft_snapshot_index")
        writes.require_in(node)
        yield after == before and f"the state's file was written, and its last checkpoint is still that of entry {before}"


def snapshot(machine: Machine) -> Iterator[object]:
    """A learner needs a snapshot. The power fails on both sides."""
    leader, learner, writes = machine.node(1), machine.node(2), Writes(machine)
    for node, how in (leader, "bootstrap"), (learner, "join"):
        node.enrol([node], how, "--log-max-bytes", "1mb")
        node.start()
    leader.await_reply()
    leader.call("RAFT", "ADD", learner.address, "LEARNER")
    learner.await_reply()

    def is_compacted(index: int) -> bool:
        writes.write(leader, 20)
        return int(leader.info("raft_first_log_index")) > index

    for step in itertools.cycle(["n1/state/offer-copy*/data.mdb", "n2/state/incoming-*/data.mdb", None, None]):
        held = leader.info("raft_last_log_index")
        learner.process.kill()
        machine.rig.until("the log is compacted", lambda: is_compacted(held + 10))
        old = machine.has("n2/state/state-*")
        with writes.running(leader):
            learner.start()
            machine.rig.until("the snapshot's step", lambda: machine.has("n2/state/state-*") != old or step and machine.has(step),
                              0.0005)
            linger(0.05 if step else 0.005)
            files = machine.cut(lambda: machine.has("n1/state/offer-copy*") + machine.has("n2/state/*-*"))
        leader.start()
        learner.start()
        writes.require_in(leader)
        learner.await_reply()
        Cluster([leader, learner]).await_equal_digests()
        writes.require_in(learner)
        yield len(files) > 1 and " ".join(sorted(files))


def defrag(machine: Machine) -> Iterator[object]:
    node, writes = filled_node(machine)
    pointer = node.directory / "state" / "CURRENT"
    for is_copying in itertools.cycle([True, False]):
        old = pointer.read_text()
        with writes.running(node):
            node.call("RAFT", "DEFRAG")
            machine.rig.until("the defrag's step",
                              lambda: pointer.read_text() != old or is_copying and len(machine.has("n1/state/state-*")) > 1, 0.0005)
            linger(0.1 if is_copying else 0.002)
            files = machine.cut(lambda: machine.has("n1/state/state-*"))
        evidence = f"{' '.join(sorted(files))}, and CURRENT names {pointer.read_text().strip()}"
        node.start()
        writes.require_in(node)
        yield len(files) > 1 and evidence


def backup(machine: Machine) -> Iterator[object]:
    """Each backup replaces the last one, so the file must always be whole."""
    node, writes = filled_node(machine)
    file = node.directory.with_name("n9") / "backup"
    file.parent.mkdir()
    command = ["backup", "--to", file, "-p", node.port, "--force"]
    machine.start(*command).finish()
    for step in itertools.cycle(["n1/state/offer-backup*", "n9/*.partial", None]):
        old = file.stat().st_ino
        with writes.running(node):
            tool = machine.start(*command)
            machine.rig.until("the backup's step", lambda: file.stat().st_ino != old or step and machine.has(step), 0.0005)
            linger(0.3 if step else 0.01)
            files = machine.cut(lambda: machine.has("n9/*") + machine.has("n1/state/offer-*") if tool.poll() is None else [])
        for partial in file.parent.glob("*.partial"):
            partial.unlink()
        node.start()
        machine.start("verify", file).finish()
        writes.require_in(node)
        yield files and f"the command was running, with {' '.join(sorted(files))}"


def restore(machine: Machine) -> Iterator[object]:
    """An interrupted restore is run again. One that has published its log is complete."""
    source, writes = filled_node(machine)
    file = source.directory / "backup"
    machine.start("backup", "--to", file, "-p", source.port).finish()
    work = "restore.partial/new"
    steps = [f"{work}/state/*/data.mdb", f"{work}/state/*/lock.mdb", f"{work}/log.new", f"{work}/log", "state", "log"]
    for step in itertools.cycle(range(len(steps))):
        machine.rig.kill_all()
        node = machine.node(2)
        shutil.rmtree(node.directory, ignore_errors=True)
        command = ["restore", file, "--dir", node.directory]
        tool = machine.start(*command)
        machine.await_file(*(f"n2/{name}" for name in steps[step:]))
        linger(0.005)
        files = machine.cut(lambda: machine.has("n2/*") + machine.has(f"n2/{work}/*") if tool.poll() is None else [])
        if not machine.has("n2/log"):
            machine.start(*command).finish()
        node.start()
        writes.require_in(node)
        yield files and f"the command was running, with {' '.join(sorted(files))}"


def replacement(machine: Machine) -> Iterator[object]:
    """The other replacements of a drop-in's files take turns. One that had not committed is run again."""
    node, writes = Node(machine.rig, "n1"), Writes(machine)
    node.directory, node.program = machine.root / node.name, [*machine.rig.heartwood, "redis-server"]
    node.directory.mkdir(mode=0o700)
    config = machine.rig.directory / "node.conf"
    config.write_text(f"dir {node.directory}\n")
    node.start()
    node.await_reply()
    # The rebuild comes first, while the log has all entries. Each kind has a file that shows its end.
    ends = {"rebuild": "before-rebuild", "recover": "log-before-recovery", "salvage": "before-salvage-1",
            "load": "before-load", "import": "log"}
    steps = itertools.cycle(["*.ready/[ls]*", "*.ready/[ls]*", "*.ready", "*/new/*"])  # In the swap, at the commit, before it.
    for number, (kind, step) in enumerate(zip(itertools.cycle(ends), steps)):
        writes.write(node, 10)
        node.call("SAVE")
        node.process.stop()
        machine.rig.clear_logs()
        doomed = {"rebuild": "state", "salvage": "log", "import": "[!d]*"}.get(kind, ends[kind])
        run("rm", "-rf", *node.directory.glob(doomed), *node.directory.glob("*before-*"))
        if kind == "load":
            (node.directory / "dump.rdb").rename(node.directory / "LOAD")
        run("sync", "--file-system", machine.root)
        flags = {"recover": ["--new-cluster-id", f"power{number}"], "salvage": ["--salvage"]}.get(kind)
        if flags:
            machine.start("recover", config, "--yes", *flags)
        else:
            node.start()
        machine.await_file(f"n1/{step}", f"n1/{ends[kind]}")
        linger(0.005)
        files = machine.cut(lambda: machine.has("n1/*.ready/*") + machine.has("n1/*/new/*"))
        if flags and not machine.has("n1/*.ready") and not machine.has(f"n1/{ends[kind]}"):
            machine.start("recover", config, "--yes", *flags).finish()
        node.start()
        writes.require_in(node, was_damaged=kind in ("rebuild", "salvage"))
        assert machine.has(f"n1/{ends[kind]}"), f"the {kind} has not ended"
        assert "rescue login" not in node.process.log.read_text(), "a load warns of its own importer"
        assert kind in ("rebuild", "salvage") or not machine.has("n1/before-[rs]*"), "the new files needed a repair"
        yield files and f"{kind}, with {' '.join(sorted(files))}"


def in_place(machine: Machine) -> Iterator[object]:
    """restore --replace takes a backup, a dump and the old files in turn. Each cut must leave both sets of files."""
    node, writes = Node(machine.rig, "n1"), Writes(machine)
    node.directory, node.program = machine.root / node.name, [*machine.rig.heartwood, "redis-server"]
    node.directory.mkdir(mode=0o700)
    node.start()
    node.await_reply()
    sources = {"backup": machine.rig.directory / "in-place.backup", "dump": machine.rig.directory / "in-place.rdb",
               "return": node.directory / "before-load"}
    steps = itertools.cycle(["*.ready/state", "*.ready/[DIM]*", "*.ready", "*/new/*", "*.ready/log"])
    for kind, step in zip(itertools.cycle(["backup", "return", "dump", "return"]), steps):
        if kind != "return":
            run("rm", "-rf", *node.directory.glob("before-*"))
            writes.write(node, 10)
            node.call("SET", "side", "saved")
            machine.start("backup" if kind == "backup" else "export", "--force", "--to", sources[kind], "-p", node.port).finish()
            node.call("SET", "side", "old")
        node.process.stop()
        machine.rig.clear_logs()
        run("sync", "--file-system", machine.root)
        command = ["restore", sources[kind], "--replace", "--dir", node.directory]
        kept = "n1/before-load-2" if kind == "return" else "n1/before-load"
        machine.start(*command)
        machine.await_file(f"n1/{step}", kept)
        files = machine.cut(lambda: machine.has("n1/*.ready/*") + machine.has("n1/*/new/*"))
        if not machine.has("n1/*.ready") and not machine.has(kept):
            machine.start(*command).finish()
        node.start()
        writes.require_in(node)
        assert node.call("GET", "side") == (b"old" if kind == "return" else b"saved")
        assert machine.has(f"{kept}/log") and machine.has(f"{kept}/state"), "the old files are lost"
        yield files and f"{kind}, with {' '.join(sorted(files))}"


PHASES = {phase.__name__: phase for phase in (founding, journal, checkpoint, snapshot, defrag, backup, restore, replacement, in_place)}


def run_phase(machine: Machine, name: str, wanted: int) -> int:
    """Returns the number of cuts that came too late."""
    machine.clear()
    hits = misses = 0
    for evidence in PHASES[name](machine):
        hits, misses = (hits + 1, misses) if evidence else (hits, misses + 1)
        print(f"{name} {hits}/{wanted}: {evidence or 'too late, not counted'}")
        assert misses <= 5 + 2 * wanted, f"too many cuts miss the phase {name}"
        if hits == wanted:
            break
    return misses


def power_loss(rig: Rig) -> None:
    rig.option("--cuts", 50, "spread over the phases")
    rig.option("--phases", list(PHASES), "when to cut", choices=PHASES)
    options = rig.parse()
    if options.cuts < len(options.phases):
        rig.parser.error("a phase without a cut would judge nothing: give more --cuts, or fewer --phases")
    require_linux(as_root=True)
    require("mkfs.ext4", "mount", "losetup")
    # In a mount namespace of its own, no container that starts meanwhile can copy the mount and keep it.
    if ctypes.CDLL(None).unshare(CLONE_NEWNS) != 0:
        raise Skipped("this machine allows no mount namespace")
    run("mount", "--make-rprivate", "/")
    machine = rig.enter_context(contextlib.closing(Machine(rig)))
    try:
        machine.mount()
    except Failed:
        raise Skipped("this machine does not mount an image") from None
    machine.require_real_cuts()
    late = sum(run_phase(machine, name, len(range(place, options.cuts, len(options.phases))))
               for place, name in enumerate(options.phases))
    print(f"{options.cuts} cuts in their phases, and {late} more that came too late")
