"""A drop-in whose history has filled its disk can still be saved and repaired, by the advice that it prints."""
from __future__ import annotations

import argparse
import contextlib
import os
import re
import shlex
import shutil
import subprocess
import time
from collections.abc import Iterator
from pathlib import Path

import redis

from rig import Rig, require, require_linux, run
from rig.cluster import three_members
from rig.servers import Node, retry

MB = 1 << 20
VALUE_BYTES = 50_000
SECRET = b"the-address-of-user-42"
CURRENT = "files for Redis are current"


def aged_disk(rig: Rig) -> None:
    cases = {"aged": aged, "tiny": tiny, "members": members, "cold-stop": cold_stop, "counter": counter}
    rig.option("--cases", list(cases), "what to run", choices=list(cases))
    rig.option("--megabytes", 2048, "the size of the disk, and of the history before a cold stop. The keys take a twentieth")
    rig.option("--traffic", 5120, "the megabytes of overwrites")
    rig.option("--keys", 100_000, "beside the changing counter")
    rig.option("--seconds", 330, "how long the counter changes")
    options = rig.parse()
    require_linux(as_root=True)
    require("mkfs.ext4")
    for name in options.cases:
        cases[name](rig, options)


def aged(rig: Rig, options: argparse.Namespace) -> None:
    node = drop_in(rig, "aged", "--appendonly", "yes")
    image, count = new_image(node, options.megabytes), options.megabytes * MB // 20 // VALUE_BYTES
    with mounted(node, image):
        node.start()
        node.await_reply("SET", "user:42", SECRET)
        write(node, count, count * VALUE_BYTES, "live")
        write(node, 20, options.traffic * MB)
        assert node.info("history_limited_by") == "disk"
        span, values = settled_span(node), node.call("MGET", "live:0", f"live:{count - 1}", "key:0")
        node.process.stop()

    def start(what: str) -> None:
        if node.process.poll() is not None:
            node.start()
        node.await_reply()
        assert node.call("MGET", "live:0", f"live:{count - 1}", "key:0") == values and node.call("DBSIZE") >= count + 20
        free, history = shutil.disk_usage(node.directory).free, node.info("history_bytes")
        print(f"{node.name}: {what}; {history // MB} MB of history, {free // MB} MB free", flush=True)

    with mounted(node, copy_of(image)):
        start("before SAVE")
        node.await_version()
        assert (kept := settled_span(node)) >= span * 0.99, f"the start has left {kept} of {span} bytes of history"
        assert not try_save(node)
        node.process.stop()
        dump = shutil.copy(node.directory / "dump.rdb", image.with_suffix(".rdb"))
    with mounted(node, copy_of(image)):
        start("before the erase")
        follow(node, f"run heartwood erase -p {node.port} --yes --delete user:42")
        node.process.stop()
        assert not [file for file in node.directory.rglob("*") if file.is_file() and SECRET in file.read_bytes()]
        start("after the erase")
        assert node.info("history_bytes") > 0
        node.process.stop()
    with mounted(node, copy_of(image)):
        (node.directory / "dump.rdb").unlink(missing_ok=True)
        shutil.copy(dump, node.directory / "LOAD")
        if refusal := try_start(node):
            assert "History takes" in refusal and "delete the old files" in refusal, refusal
            follow(node, refusal, "--yes")
            for folder in node.directory.glob("before-salvage*"):
                shutil.rmtree(folder)
        start("after LOAD")
        assert not (node.directory / "LOAD").exists()
        if failure := try_save(node):
            shutil.rmtree(re.findall(r"delete (\S+before-load)", failure)[0])
            assert not try_save(node)
        node.process.stop()
    with mounted(node, image):
        damage(next(node.directory.glob("state/*/data.mdb")))
        (node.directory / "RUNNING").write_text("1 failed")  # In place of a scrub.
        follow(node, try_start(node), "--yes")
        for folder in node.directory.glob("before-salvage*"):  # As the salvage advises.
            shutil.rmtree(folder)
        start("after the salvage")
        assert not try_save(node)
        node.process.stop()


def try_start(node: Node) -> str:
    """Returns what a node prints that refuses to start."""
    node.rig.clear_logs(node.name)
    node.start()
    node.process.is_watched = False
    node.rig.until("the start", lambda: node.process.poll() is not None or node.accepts("EXISTS", "any"), seconds=600)
    return "" if node.process.poll() is None else node.process.log.read_text()


def try_save(node: Node) -> str:
    """Returns the last logged error if SAVE, or its copy to the append-only file, fails."""
    if node.accepts("SAVE") and node.info("aof_last_bgrewrite_status") == "ok":
        return ""
    return str(node.rig.until("the error", lambda: re.findall(r'export failed .* error="(.*)"', node.process.log.read_text()))[-1])


def settled_span(node: Node) -> int:
    """The written bytes of history, once the leader has stopped cutting it. It measures its disk once a second."""
    last, span = -1, node.info("history_written_bytes")
    while span != last:
        time.sleep(4)
        last, span = span, node.info("history_written_bytes")
    return int(span)


def damage(state: Path) -> None:
    """More than one bit, which a start would correct. Free pages may hold copies of the row."""
    offsets = [found.start() for found in re.finditer(SECRET, state.read_bytes())]
    with state.open("r+b") as file:
        for offset in offsets:
            os.pwrite(file.fileno(), SECRET.upper(), offset)


def follow(node: Node, text: str, *more: object) -> None:
    """Runs the last command that a text advises, and then the one that its failure advises."""
    for _ in range(2):
        advice = re.findall(r"run:? heartwood (.*)", text)
        assert advice, text
        print(f"{node.name}: heartwood {advice[-1]}", flush=True)
        words = [*node.rig.heartwood, *shlex.split(advice[-1]), *map(str, more)]
        result = subprocess.run(words, stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=900, check=False)
        text = result.stdout + result.stderr
        if result.returncode == 0:
            return
        assert "History takes" in text, text
    raise AssertionError(text)


def tiny(rig: Rig, options: argparse.Namespace) -> None:
    """With default settings, 128 MB take writes, and refuse a command that would fill them."""
    node = drop_in(rig, "tiny")
    with mounted(node, new_image(node, 128)):
        node.start()
        node.await_reply("SET", "k", "v")
        write(node, 20, 300 * MB, rate=5)
        node.call("SAVE")
        try:
            node.call("SET", "large", bytes(50 * MB))
        except redis.ResponseError as error:
            print(f"tiny: 300 MB of overwrites and SAVE have worked; 50 MB at once: {error}")
        node.await_reply("SET", "k", "v")
        node.call("CONFIG", "SET", "disk-min-free", "256mb")
        rig.until("a refusal", lambda: not node.accepts("SET", "k", "v"))
        node.call("CONFIG", "SET", "disk-min-free", "16mb")
        node.await_reply("SET", "k", "v")
        node.process.stop()


def members(rig: Rig, options: argparse.Namespace) -> None:
    """A follower's copy shortens the cluster's history. No member claims that its files are current."""
    nodes = three_members(rig)
    small, large, _ = nodes
    with mounted(small, new_image(small, 256)):
        for node in nodes:
            node.directory.mkdir(mode=0o700, exist_ok=True)
            node.program = [*rig.heartwood, "redis-server"]
        nodes.start()
        nodes.make_leader(large)
        write(large, 20, 200 * MB, rate=5)
        before = large.info("history_written_bytes")
        follow(small, f"run heartwood defrag -p {small.redirect_port}")
        print(f"members: {large.info('history_written_bytes') // MB} of {before // MB} MB of history are left")
        assert 0 < large.info("history_written_bytes") < before / 2
        nodes.await_equal_digests()
        for node in nodes:
            node.process.stop()
            log = node.process.log.read_text()
            assert CURRENT not in log and "files for Redis may lack" in log


def cold_stop(rig: Rig, options: argparse.Namespace) -> None:
    node = drop_in(rig, "cold", "--loglevel", "warning")
    image = new_image(node, 2 * options.megabytes + 1024)
    with mounted(node, image):
        node.start()
        node.await_reply()
        write(node, 100, options.megabytes * MB)
        node.process.stop()
    with mounted(node, image) as device:  # A new mount has nothing in the page cache.
        node.start()
        node.await_reply("SET", "last", "before-the-stop")
        history = retry(rig, "the size of history", lambda: node.info("history_bytes"))
        before = read_bytes(device)
        node.process.stop()
        read = read_bytes(device) - before
        print(f"cold: with 5 MB of keys and {history // MB} MB of history, the stop read {read / MB:.1f} MB")
        assert history > options.megabytes * MB * 0.9 and read < 50 * MB
        assert b"before-the-stop" in (node.directory / "dump.rdb").read_bytes() and node.process.log.read_text().count(CURRENT) == 2


def counter(rig: Rig, options: argparse.Namespace) -> None:
    """Each export writes the data once."""
    node = drop_in(rig, "counter", "--appendonly", "yes")
    node.directory.mkdir(mode=0o700)
    node.start()
    node.await_reply()
    for first in range(0, options.keys, 1000):
        node.call("MSET", *(word for key in range(first, first + 1000) for word in (f"key:{key}", os.urandom(100))))
    node.call("SAVE")
    before = exported_bytes(node)
    for _ in range(options.seconds):
        node.call("INCR", "counter")
        time.sleep(1)
    written, exports = exported_bytes(node) - before, node.info("aof_rewrites")
    print(f"counter: {exports} exports wrote {written // MB} MB in {options.seconds} s")
    # The fifth minute has a save point, which writes both files.
    assert exports >= options.seconds // 66 and written <= 1.25 * exports * (node.directory / "dump.rdb").stat().st_size
    node.process.stop()


def exported_bytes(node: Node) -> int:
    """What the kernel has counted for the thread of the exports."""
    task = next(task for task in Path(f"/proc/{node.process.pid}/task").iterdir() if (task / "comm").read_text() == "save\n")
    return int(re.findall(r"wchar: (\d+)", (task / "io").read_text())[0])


def drop_in(rig: Rig, name: str, *flags: object) -> Node:
    node = Node(rig, name, *flags)
    node.program = [*rig.heartwood, "redis-server"]
    return node


def write(node: Node, count: int, total_bytes: int, prefix: str = "key", rate: int = 20) -> None:
    """Writes a number of keys in turn, at so many megabytes a second. None may be refused."""
    began = time.monotonic()
    with node.client() as client:
        for number in range(total_bytes // VALUE_BYTES // 10 + 1):
            time.sleep(max(0.0, began + number * 10 * VALUE_BYTES / (rate * MB) - time.monotonic()))
            values: dict[str | bytes, bytes] = {f"{prefix}:{(10 * number + i) % count}": os.urandom(VALUE_BYTES) for i in range(10)}
            client.mset(values)


def new_image(node: Node, megabytes: int) -> Path:
    image = node.rig.directory / f"{node.name}.img"
    run("truncate", "-s", f"{megabytes}M", image)
    run("mkfs.ext4", "-q", "-m", 0, image)
    return image


def copy_of(image: Path) -> Path:
    run("cp", "--sparse=always", image, image.with_suffix(".copy"))
    return image.with_suffix(".copy")


@contextlib.contextmanager
def mounted(node: Node, image: Path) -> Iterator[int]:
    """Gives the node this disk, and deletes a copy afterwards. Yields the device."""
    node.directory.mkdir(exist_ok=True)
    run("mount", "-o", "loop", image, node.directory)
    try:
        node.directory.chmod(0o700)
        yield node.directory.stat().st_dev
    finally:
        node.rig.kill_all()
        run("umount", node.directory)
        image.with_suffix(".copy").unlink(missing_ok=True)


def read_bytes(device: int) -> int:
    return 512 * int(Path(f"/sys/dev/block/{os.major(device)}:{os.minor(device)}/stat").read_text().split()[2])
