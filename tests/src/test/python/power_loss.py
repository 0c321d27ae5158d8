#!/usr/bin/python3
"""Cuts the power of nodes and tools, and checks what is left on their disk. See docs/testing.md.

The disk is an ext4 image in a temporary folder. A cut freezes all processes, shuts the file system down without a
flush, kills the processes, and mounts the image again. So it drops all that was not synced. Needs root and redis-py.
"""

import argparse
import contextlib
import fcntl
import hashlib
import itertools
import os
import pathlib
import random
import shlex
import shutil
import signal
import socket
import struct
import subprocess
import sys
import tempfile
import threading
import time

import redis

HOST = "127.0.0.1"
BOUND_SECONDS = 180
SKIPPED = 77
EXT4_IOC_SHUTDOWN = 0x8004587D
EXT4_GOING_FLAGS_NOLOGFLUSH = 2

# Without these, ext4 hides a missing fsync: it flushes a file that is renamed, and its journal every five seconds.
MOUNT_OPTIONS = "noauto_da_alloc,commit=600"


def run(*command):
    return subprocess.run(command, check=True, capture_output=True, text=True).stdout.strip()


def until(what, condition, pause=0.05):
    deadline = time.monotonic() + BOUND_SECONDS
    while not condition():
        if time.monotonic() > deadline:
            raise AssertionError(f"timed out: {what}")
        time.sleep(pause)


def free_ports(count):
    with contextlib.ExitStack() as stack:
        return [stack.enter_context(socket.create_server((HOST, 0))).getsockname()[1] for _ in range(count)]


class Machine:
    """A disk, and the processes that use it. Their output goes to another disk."""

    def __init__(self, scratch, launcher):
        self.image, self.root, self.output = scratch / "disk.img", scratch / "disk", scratch / "output.log"
        self.launcher = launcher
        self.processes = []
        self.is_mounted = False
        self.root.mkdir()
        with open(self.image, "wb") as image:
            image.truncate(4 << 30)
        run("mkfs.ext4", "-q", "-E", "lazy_itable_init=0", self.image)

    def mount(self):
        """The kernel detaches the loop device when the image is unmounted."""
        run("mount", "-t", "ext4", "-o", f"loop,{MOUNT_OPTIONS}", self.image, self.root)
        self.is_mounted = True

    def close(self):
        self.kill()
        if self.is_mounted:
            run("umount", self.root)
            self.is_mounted = False
            # Another process may still hold the old file system. A new mount would get that one.
            until("the loop device is detached", lambda: not run("losetup", "--associated", self.image))

    def start(self, *arguments):
        with open(self.output, "a") as output:
            process = subprocess.Popen([*self.launcher, *map(str, arguments)], stdout=output, stderr=output)
        self.processes.append(process)
        return process

    def finish(self, *arguments):
        assert self.start(*arguments).wait(BOUND_SECONDS) == 0, f"heartwood {arguments[0]} failed"

    def kill(self):
        for process in self.processes:
            process.kill()
            process.wait()
        self.processes = []

    def clear(self):
        self.kill()
        self.output.write_text("")
        for folder in self.root.glob("n[0-9]"):
            shutil.rmtree(folder)

    def has(self, pattern):
        with contextlib.suppress(FileNotFoundError):  # A folder was renamed meanwhile.
            return [str(path.relative_to(self.root)) for path in self.root.glob(pattern)]
        return []

    def await_file(self, *patterns):
        until(patterns[0], lambda: any(map(self.has, patterns)), 0.0005)

    def cut(self, witness=lambda: None):
        """Returns what the witness saw while the processes were frozen."""
        for process in self.processes:
            process.send_signal(signal.SIGSTOP)
        seen = witness()
        self.shut_down()
        self.close()
        self.mount()
        return seen

    def shut_down(self):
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

    def require_real_cuts(self):
        (self.root / "unsynced").write_text("data")
        with open(self.root / "synced", "wb", buffering=0) as synced:
            synced.write(b"data")
            os.fsync(synced.fileno())
        self.cut()
        assert (self.root / "synced").read_text() == "data", "a cut loses synced data"
        assert (self.root / "unsynced").read_text() == "", "a cut keeps unsynced data"


class Node:
    def __init__(self, machine, number, *flags):
        self.machine, self.flags = machine, list(flags)
        self.directory = machine.root / f"n{number}"
        self.redirect_port, self.port, self.peer_port = free_ports(3)
        self.member = f"{number}@{HOST}:{self.redirect_port}:{self.port}:{self.peer_port}:0"
        self.client = redis.Redis(HOST, self.port, socket_timeout=BOUND_SECONDS)
        self.process = None

    def start(self):
        self.process = self.machine.start(
            "server", "--dir", self.directory, "--port", self.redirect_port, "--proxy-port", self.port,
            "--admin-port", 0, "--checkpoint-idle-seconds", 0, *self.flags)
        return self

    def await_reply(self, *command):
        def answers():
            assert self.process.poll() is None, f"{self.directory.name} does not start"
            with contextlib.suppress(redis.RedisError):
                self.client.execute_command(*command)
                return True
            return False

        until(f"{self.directory.name} answers", answers)
        return self

    def await_data(self):
        return self.await_reply("EXISTS", "any")

    def info(self, field):
        return self.client.info()[field]


class Writes:
    """Numbered transactions. Each appends its number to a list, and overwrites one group of keys."""

    GROUPS, KEYS = 100, 200

    def __init__(self):
        self.numbers = itertools.count()
        self.acknowledged = set()

    def group(self, number):
        # Sizes differ, because the journal keeps large entries in another way than small ones.
        repeats = 1 + number % 12
        return {f"{key}:{number % self.GROUPS}": hashlib.sha256(b"%d %d" % (number, key)).digest() * repeats
                for key in range(self.KEYS if number % 5 else 1)}

    def write(self, node, count):
        for number in itertools.islice(self.numbers, count):
            node.client.pipeline().rpush("numbers", number).mset(self.group(number)).execute()
            self.acknowledged.add(number)

    @contextlib.contextmanager
    def running(self, node):
        """Writes until the end of the block, which must cut the power."""
        is_over = threading.Event()

        def work():
            while not is_over.wait(0.02):
                with contextlib.suppress(redis.RedisError):
                    self.write(node, 1)

        thread = threading.Thread(target=work, daemon=True)
        thread.start()
        try:
            yield
        finally:
            is_over.set()
        thread.join()

    def require_in(self, node):
        numbers = [int(number) for number in node.await_data().client.lrange("numbers", 0, -1)]
        lost = self.acknowledged - set(numbers)
        assert not lost, f"acknowledged writes are lost: {sorted(lost)}"
        for number in {number % self.GROUPS: number for number in numbers}.values():
            group = self.group(number)
            assert node.client.mget(list(group)) == list(group.values()), f"the keys of write {number} differ"
        # A node with peers would replace a damaged state without a word to its clients.
        assert not node.machine.has("n*/**/damaged-*"), "a state was damaged"


def filled_node(machine, *flags):
    node, writes = Node(machine, 1, *flags).start().await_data(), Writes()
    writes.write(node, Writes.GROUPS)
    return node, writes


def linger(seconds):
    """Half of the cuts come at once, for the short steps."""
    time.sleep(random.choice([0, random.uniform(0, seconds)]))


# Each phase cuts the power again and again. After each cut it checks the data, and yields the evidence that the cut
# fell into the phase, or nothing if it came too late.


def founding(machine):
    """Two empty nodes found a cluster. It needs both of them, so neither may lose its place."""
    def has_had_leader():
        return "role=LEADER" in machine.output.read_text()

    steps = ["FOUNDING", "state.new", "state/*/data.mdb", "log.new", "log.new/journal-0", "log", "RUNNING"]
    for step in itertools.cycle(range(len(steps))):
        machine.clear()
        nodes, writes = [Node(machine, 1), Node(machine, 2)], Writes()
        for node in nodes:
            node.flags = ["--cluster-id", "power", "--cluster-self", f"{HOST}:{node.peer_port}",
                          "--cluster-peers", ",".join(f"{HOST}:{each.peer_port}" for each in nodes)]
            node.start()
        machine.await_file(*(f"n?/{name}" for name in steps[step:]))
        linger(0.01)
        files = machine.cut(lambda: machine.has("n?/*"))
        was_founded = has_had_leader()
        for node in nodes:
            node.start()
        writes.write(nodes[0].await_data(), 3)
        writes.require_in(nodes[1])
        assert has_had_leader(), "the log does not show a leader"
        yield not was_founded and f"no leader yet, with {' '.join(sorted(files))}"


def checkpoint(machine):
    node, writes = filled_node(machine)
    while True:
        applied = node.info("raft_applied_index")
        node.client.config_set("checkpoint-idle-seconds", 1)
        until("a complete checkpoint", lambda: node.info("raft_snapshot_index") >= applied)
        node.client.config_set("checkpoint-idle-seconds", 0)
        writes.write(node, Writes.GROUPS)
        before = node.info("raft_snapshot_index")
        state = machine.root / machine.has("n1/state/state-*/data.mdb")[0]
        written = state.stat().st_mtime_ns
        node.client.config_set("checkpoint-idle-seconds", 1)
        until("a checkpoint writes", lambda: state.stat().st_mtime_ns != written, 0.001)
        with writes.running(node):
            time.sleep(random.uniform(0, 0.5))
            machine.cut()
        after = node.start().await_data().info("raft_snapshot_index")
        writes.require_in(node)
        yield after == before and f"the state's file was written, and its last checkpoint is still that of entry {before}"


def snapshot(machine):
    """A learner needs a snapshot. The power fails on both sides."""
    leader, learner, writes = Node(machine, 1), Node(machine, 2), Writes()
    for number, node, how in (1, leader, "--cluster-bootstrap"), (2, learner, "--cluster-join"):
        node.flags = ["--cluster-id", "power", "--node-id", number, "--cluster-members", node.member, how, "yes",
                      "--log-max-bytes", "1mb"]
        node.start()
    leader.await_data().client.execute_command("RAFT", "ADD", learner.member, "LEARNER")
    learner.await_data()
    for step in itertools.cycle(["n1/state/offer-copy*/data.mdb", "n2/state/incoming-*/data.mdb", None, None]):
        held = leader.info("raft_last_log_index")
        learner.process.kill()
        learner.process.wait()
        until("the log is compacted",
              lambda: writes.write(leader, 20) or leader.info("raft_first_log_index") > held + 10)
        old = machine.has("n2/state/state-*")
        with writes.running(leader):
            learner.start()
            until("the snapshot's step", lambda: machine.has("n2/state/state-*") != old or step and machine.has(step),
                  0.0005)
            linger(0.05 if step else 0.005)
            files = machine.cut(lambda: machine.has("n1/state/offer-copy*") + machine.has("n2/state/*-*"))
        leader.start()
        learner.start()
        writes.require_in(leader)
        until("equal digests", lambda: len({each.await_data().info("raft_state_digest") for each in (leader, learner)}) == 1)
        writes.require_in(learner)
        yield len(files) > 1 and " ".join(sorted(files))


def defrag(machine):
    node, writes = filled_node(machine)
    pointer = node.directory / "state" / "CURRENT"
    for is_copying in itertools.cycle([True, False]):
        old = pointer.read_text()
        with writes.running(node):
            node.client.execute_command("RAFT", "DEFRAG")
            until("the defrag's step",
                  lambda: pointer.read_text() != old or is_copying and len(machine.has("n1/state/state-*")) > 1, 0.0005)
            linger(0.1 if is_copying else 0.002)
            files = machine.cut(lambda: machine.has("n1/state/state-*"))
        evidence = f"{' '.join(sorted(files))}, and CURRENT names {pointer.read_text().strip()}"
        writes.require_in(node.start())
        yield len(files) > 1 and evidence


def backup(machine):
    """Each backup replaces the last one, so the file must always be whole."""
    node, writes = filled_node(machine)
    file = node.directory.with_name("n9") / "backup"
    file.parent.mkdir()
    command = ["backup", "--to", file, "-p", node.port, "--force"]
    machine.finish(*command)
    for step in itertools.cycle(["n1/state/offer-backup*", "n9/*.partial", None]):
        old = file.stat().st_ino
        with writes.running(node):
            tool = machine.start(*command)
            until("the backup's step", lambda: file.stat().st_ino != old or step and machine.has(step), 0.0005)
            linger(0.3 if step else 0.01)
            files = machine.cut(lambda: tool.poll() is None and machine.has("n9/*") + machine.has("n1/state/offer-*"))
        for partial in file.parent.glob("*.partial"):
            partial.unlink()
        node.start()
        machine.finish("verify", file)
        writes.require_in(node)
        yield files and f"the command was running, with {' '.join(sorted(files))}"


def restore(machine):
    """An interrupted restore is run again. One that has published its log is complete."""
    source, writes = filled_node(machine)
    file = source.directory / "backup"
    machine.finish("backup", "--to", file, "-p", source.port)
    work = "restore.partial/node"
    steps = [f"{work}/state/*/data.mdb", f"{work}/state/*/lock.mdb", f"{work}/log.new", f"{work}/log", "state", "log"]
    for step in itertools.cycle(range(len(steps))):
        machine.kill()
        node = Node(machine, 2)
        shutil.rmtree(node.directory, ignore_errors=True)
        command = ["restore", file, "--dir", node.directory]
        tool = machine.start(*command)
        machine.await_file(*(f"n2/{name}" for name in steps[step:]))
        linger(0.005)
        files = machine.cut(lambda: tool.poll() is None and machine.has("n2/*") + machine.has(f"n2/{work}/*"))
        if not machine.has("n2/log"):
            machine.finish(*command)
        writes.require_in(node.start())
        yield files and f"the command was running, with {' '.join(sorted(files))}"


PHASES = {phase.__name__: phase for phase in (founding, checkpoint, snapshot, defrag, backup, restore)}


def run_phase(machine, name, wanted):
    """Returns the number of cuts that came too late."""
    machine.clear()
    hits = misses = 0
    for evidence in PHASES[name](machine):
        hits, misses = (hits + 1, misses) if evidence else (hits, misses + 1)
        print(f"{name} {hits}/{wanted}: {evidence or 'too late, not counted'}", flush=True)
        assert misses <= 5 + 2 * wanted, f"too many cuts miss the phase {name}"
        if hits == wanted:
            return misses


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--launcher", default=str(pathlib.Path(__file__).resolve().parent / "../../../../heartwood"))
    parser.add_argument("--cuts", type=int, default=50, help="spread over the phases")
    parser.add_argument("--phases", nargs="+", choices=PHASES, default=list(PHASES))
    parser.add_argument("--unshared", action="store_true", help=argparse.SUPPRESS)
    options = parser.parse_args()
    if sys.platform != "linux" or os.geteuid() != 0:
        print("skipped: this program needs root on Linux, to mount an image")
        return SKIPPED
    if not options.unshared:
        # In a mount namespace of its own, no container that starts meanwhile can copy the mount and keep it.
        os.execvp("unshare", ["unshare", "--mount", sys.executable, *sys.argv, "--unshared"])
    signal.signal(signal.SIGTERM, lambda *_: sys.exit("terminated"))  # Unmounts, as Ctrl-C does.
    with tempfile.TemporaryDirectory() as scratch, contextlib.closing(
            Machine(pathlib.Path(scratch).resolve(), shlex.split(options.launcher))) as machine:
        try:
            machine.mount()
        except subprocess.CalledProcessError as refusal:
            print(f"skipped: this machine does not mount an image: {refusal.stderr.strip()}")
            return SKIPPED
        machine.require_real_cuts()
        try:
            late = sum(run_phase(machine, name, len(range(place, options.cuts, len(options.phases))))
                       for place, name in enumerate(options.phases[:options.cuts]))
        except Exception:
            print(*machine.output.read_text().splitlines()[-40:], sep="\n")
            raise
    print(f"passed: {options.cuts} cuts in their phases, and {late} more that came too late")
    return 0


if __name__ == "__main__":
    sys.exit(main())
