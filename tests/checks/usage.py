"""A user finds what fills the disk with heartwood usage, and gets the space back with heartwood erase --delete."""
from __future__ import annotations

import os
import re
import secrets
import shutil
import subprocess
import time

import redis

from rig import HOST, Rig, require_linux, run
from rig.servers import Node, send_all, start_server
from rig.writer import Writer

MB = 1 << 20
ROW_BYTES = 45  # What the store adds to a name and its value.


def tool(node: Node, *words: str) -> list[str]:
    return [*node.rig.heartwood, *words, "-h", HOST, "-p", str(node.port)]


def totals(node: Node) -> dict[str, float]:
    """The bytes of each pattern, in the order of the table."""
    output = run(*tool(node, "usage"))
    print(output, flush=True)
    rows = re.findall(r"^ 0 +([\d.]+) (\w).* (\S*\*)$", output, re.MULTILINE)
    return {pattern: float(number) * 1024 ** "bKMG".index(unit) for number, unit, pattern in rows}


def prefixes(rig: Rig) -> None:
    rig.option("--keys", 1_000_000, "how many small keys there are")
    count = rig.parse().keys
    node = start_server(rig, "node")
    expected = {}
    for prefix, keys, size in ("app:user:", count * 9 // 10, 40), ("tmp", count // 10, 10), ("app:gone:", count // 20, 800):
        send_all(node, (["MSET", *(word for n in range(first, first + 100) for word in (f"{prefix}{n:07}", secrets.token_hex(size // 2)))]
                        for first in range(0, keys, 100)))
        expected[f"{prefix}*"] = keys * (len(prefix) + 7 + size + ROW_BYTES)
    send_all(node, (["DEL", f"app:gone:{n:07}"] for n in range(count // 20)))
    send_all(node, (["HSET", f"app:board:{n % 3}", n, secrets.token_hex(300)] for n in range(count // 10)))
    expected["app:board:*"] = count // 10 * (600 + ROW_BYTES)
    node.process.stop()  # Reading the files is slower than reading the overlay.
    node.start()
    node.await_reply("DBSIZE")
    client = node.client()

    def write(number: int) -> None:
        time.sleep(0.05)
        client.set("bystander", number)

    began, micros = time.monotonic(), node.cpu_micros_without_jit()
    with Writer(rig, write, failures=()) as writer:
        found = totals(node)
    seconds = time.monotonic() - began
    print(f"{seconds:.1f} s, and {(node.cpu_micros_without_jit() - micros) / 1e6:.1f} s of CPU time without the JIT;",
          f"a writer's longest gap was {writer.longest_gap_seconds():.2f} s")
    assert [pattern for pattern in found if pattern in expected] == ["app:user:*", "app:board:*", "app:gone:*", "tmp*"]
    for pattern, size in expected.items():
        print(f"{pattern}: {found[pattern] / size - 1:+.1%}")
        assert 0.8 < found[pattern] / size < 1.2
    rig.verdict.expect_in_time(seconds < 10, "the measurement took over ten seconds")


def reclaim(rig: Rig) -> None:
    rig.option("--megabytes", 1536, "the size of the disk, which is in memory")
    rig.option("--value-bytes", 16384, "the size of a value")
    options = rig.parse()
    require_linux(as_root=True)
    disk = rig.directory / "node"
    disk.mkdir()
    run("mount", "-t", "tmpfs", "-o", f"size={options.megabytes}m,mode=700", "tmpfs", disk)
    rig.callback(run, "umount", disk)
    node = start_server(rig, "node")
    client, count = node.client(), 0
    client.set("kept", "old")
    node.call("TIMELINE", "PIN", "before", "now")
    client.set("kept", "new")

    def stays_full() -> bool:
        """A checkpoint may end the first refusals."""
        nonlocal count
        before = count
        try:
            while count * options.value_bytes < options.megabytes * MB:
                client.mset({f"thumb:{count + n}": os.urandom(options.value_bytes) for n in range(100)})
                count += 100
        except redis.ResponseError as refusal:
            assert "heartwood usage" in str(refusal), refusal
        return count == before

    rig.until("a full disk", stays_full, 4)
    print(f"MISCONF after {count:,} keys, with {shutil.disk_usage(disk).free // MB} MB free")
    assert node.info("history_top_prefix0")["prefix"] == "thumb:"
    assert [pattern for pattern in totals(node) if "thumb" in pattern] == ["thumb:*"]
    assert "heartwood erase --delete" in subprocess.run(tool(node, "defrag"), capture_output=True, text=True, check=False).stderr

    erase, began = tool(node, "erase", "--match", "thumb:*", "--delete", "--yes"), time.monotonic()
    with subprocess.Popen(erase) as interrupted:
        rig.until("the first deletes", lambda: client.dbsize() < count)
        interrupted.kill()
    run(*erase, is_shown=True)
    free = shutil.disk_usage(disk).free // MB
    print(f"{free} MB free after {time.monotonic() - began:.0f} s")
    assert free > options.megabytes - 150
    assert client.keys() == [b"kept"] and node.call("AT", "#before", "GET", "kept") == b"old"
    node.await_reply("SET", "again", 1)
