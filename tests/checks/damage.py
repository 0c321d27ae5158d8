"""Damages the files of one of three nodes, round after round. The cluster must lose nothing, and repair the node.

The check knows nothing about the files except their pages. Its only help is to restart a node that has failed, as
systemd does. A seed decides one cluster: its bad node, its writes and the faults of its rounds.
"""
from __future__ import annotations

import argparse
import contextlib
import os
import random
from pathlib import Path
from typing import Any

from rig import Failed, Rig, run
from rig.cluster import three_members
from rig.servers import Member, Server
from rig.surefire import junit

PAGE = 4096
HEADER_BYTES = 16
PAGE_FLAGS = {"branch-bit": b"\1\0", "count-bit": b"\2\0"}  # At offset 10 of LMDB's branches and leaves.
COUNT_OFFSET = 12  # This field of a page says how many rows it has.
FAULTS = ["bit", "header-bit", *PAGE_FLAGS, "zeroed-page", "other-page", "older-page", "truncated", "deleted"]
MODES = ["running", "stopped", "crashed"]
KEYS = 3000
MAX_RESTARTS = 5
USAGE_EXIT_CODE = 2  # The unit restarts a node after any other failure.
EXEMPT_SECONDS = 1.5  # Damage to the last second of a crashed node's journal looks like a torn write.
FLAGS = ["--checkpoint-idle-seconds", 1, "--busy-poll-us", 0, "--leader-wait-ms", 1000]


def contents(directory: Path) -> dict[Path, bytes]:
    found = {}
    for folder, _, names in os.walk(directory):
        for path in (Path(folder, name) for name in names):
            with contextlib.suppress(FileNotFoundError):
                found[path] = path.read_bytes()
    return dict(sorted(found.items()))


def harm(path: Path, now: bytes, older: bytes, fault: str, chance: random.Random) -> str | None:
    """Returns what it has done, or None if the file has no place for this fault."""
    if fault == "deleted":
        path.unlink()
        return fault
    pages = {at: now[at:at + PAGE] for at in range(0, len(now), PAGE) if now[at:at + PAGE].strip(b"\0")}
    changed = [at for at, page in pages.items() if at < len(older) and older[at:at + PAGE] != page]
    places = {name: [at for at, page in pages.items() if page[10:12] == flags] for name, flags in PAGE_FLAGS.items()}
    places["older-page"] = changed
    # Recent pages are the most likely to be in use.
    offsets = places.get(fault, changed if changed and chance.random() < 0.5 else list(pages))
    if not offsets:
        return None
    at = chance.choice(offsets)
    page = pages[at]
    if fault == "truncated":
        at += chance.choice([0, chance.randrange(len(page))])
        os.truncate(path, at)
        return f"truncated at {at}"
    if fault.endswith("bit"):
        used = [offset for offset, byte in enumerate(page) if byte]
        at += {"header-bit": chance.randrange(min(HEADER_BYTES, len(page))), "count-bit": COUNT_OFFSET}.get(fault, chance.choice(used))
        new = bytes([now[at] ^ 1 << chance.randrange(8)])
    else:
        new = {"zeroed-page": bytes(len(page)), "other-page": chance.choice(list(pages.values())),
               "older-page": older[at:at + PAGE]}[fault]
    if new == page:
        return None
    with open(path, "r+b") as file:
        file.seek(at)
        file.write(new)
    return f"{fault} at {at}"


class Trial:
    """Three nodes, and what they must hold. The rig fails the check if an intact node exits, or logs an error."""

    def __init__(self, rig: Rig, seed: int) -> None:
        self.rig, self.chance, self.nodes = rig, random.Random(seed), three_members(rig, *FLAGS)
        self.bad = self.chance.choice(self.nodes)
        self.intact = [node for node in self.nodes if node is not self.bad]
        self.restarts = self.wrong_count = 0
        self.model: dict[str, bytes] = {}
        self.nodes.supervisor = self.restart_bad_node
        rig.allow_errors("", of=self.bad.name)  # Damage can surface in any of its threads.
        rig.allow_errors("state differs from another node's")  # Both sides log that, before they know which is right.
        self.start(*self.nodes)
        self.intact[0].await_reply()
        self.write(self.intact[0], KEYS)
        self.first_revision, self.first_model = self.intact[0].call("TIMELINE", "NOW")[0], dict(self.model)
        self.await_repair()

    def start(self, *nodes: Member) -> None:
        for node in nodes:
            node.start("--scrub-interval", 2 if node is self.bad else 20)
            node.process.is_watched = node is not self.bad

    def restart_bad_node(self) -> None:
        if self.bad.process in self.rig.processes and (code := self.bad.process.poll()) is not None:
            assert code not in (0, USAGE_EXIT_CODE), f"systemd would not restart after exit code {code}"
            self.restarts += 1
            assert self.restarts <= MAX_RESTARTS, "the damaged node is in a crash loop"
            self.bad.process.kill()
            self.start(self.bad)

    def write(self, node: Member, count: int) -> None:
        """Overwrites keys, in entries of 50. Large values fill the journal, so that entries move to LMDB."""
        keys = [f"{{k}}{number}" for number in self.chance.sample(range(KEYS), count)]
        for first in range(0, count, 50):
            values = {key: self.chance.randbytes(self.chance.choices([20, 200, 20_000], [50, 50, 1])[0])
                      for key in keys[first:first + 50]}
            words = [word for pair in values.items() for word in pair]
            self.nodes.until("an acknowledged write", lambda: node.call("MSET", *words))
            self.model |= values

    def holds_all(self, node: Member) -> bool:
        """Reads the node's own state, now and at the first revision."""
        client: Any = Server(self.rig, node.redirect_port).client(single_connection_client=True)
        try:
            client.readonly()
            current = client.mget(list(self.model))
            first = client.execute_command("AT", f"@{self.first_revision}", "MGET", *self.first_model)
        finally:
            client.connection_pool.disconnect()
        lost = sum(a != b for a, b in zip(current + first, [*self.model.values(), *self.first_model.values()]))
        assert not lost or node is self.bad, f"intact {node.name} has lost {lost} acknowledged writes"
        if lost and lost != self.wrong_count:
            self.wrong_count = lost
            print(f"  {node.name} returns {lost} wrong values, and must notice that")
        return not lost

    def await_repair(self) -> None:
        self.nodes.until("a write", lambda: self.intact[0].call("SET", "fence", 1))
        self.nodes.until("three equal nodes that hold all writes",
                         lambda: self.nodes.has_equal_digests() and all(map(self.holds_all, self.nodes)))

    def damage(self, older: dict[Path, bytes], faults: list[str], pattern: str) -> str:
        now = {path: data for path, data in contents(self.bad.directory).items() if path.match(pattern)}
        weights = [8 if len(data) > 4 * PAGE and "lock" not in path.name else 1 for path, data in now.items()]
        for _ in range(1000 if now else 0):
            path = self.chance.choices(list(now), weights)[0]
            with contextlib.suppress(FileNotFoundError):
                if done := harm(path, now[path], older.get(path, b""), self.chance.choice(faults), self.chance):
                    return f"{path.relative_to(self.rig.directory)} {done}"
        raise Failed(f"no file {pattern} has a place for these faults")

    def round(self, options: argparse.Namespace) -> None:
        mode = self.chance.choice(options.modes)
        current, lagging = self.chance.sample(self.intact, 2)
        leads, is_behind = self.chance.random() < 0.5, self.chance.randrange(100) < options.behind
        self.restarts = 0
        older = contents(self.bad.directory)
        self.nodes.make_leader(self.bad if leads else current)
        if is_behind:
            lagging.process.kill()
        self.write(current, self.chance.choice([200, 200, KEYS]))
        if mode == "stopped":
            self.bad.process.terminate()
            self.bad.process.wait(60)
        else:
            self.nodes.pause(EXEMPT_SECONDS)
        if mode != "running":
            self.bad.process.kill()
        print(f"{mode} {'leader' if leads else 'follower'}{', one behind' if is_behind else ''}: "
              f"{self.damage(older, options.faults, options.files)}")
        if mode == "running":
            if not is_behind:
                self.write(current, 200)
                self.await_repair()
            self.nodes.pause(EXEMPT_SECONDS)
            self.bad.process.kill()  # Some damage shows only at a start.
        if is_behind:
            # Only the damaged node and the lagging one are left. They must not elect a leader that lacks writes.
            current.process.kill()
            self.start(self.bad, lagging)
            self.nodes.until("both answer", lambda: self.bad.call("PING") and lagging.call("PING"))
            self.nodes.pause(1)
            self.start(current)
        else:
            self.start(self.bad)
        self.await_repair()

    def finish(self) -> None:
        """The repaired node can lead, and all files are sound."""
        self.restarts = 0
        self.nodes.pause(3)  # A scrub.
        self.nodes.make_leader(self.bad)
        self.await_repair()
        for node in self.nodes:
            node.process.stop()
        for node in self.nodes:
            run(*self.rig.heartwood, "verify", "--dir", node.directory)


def damage(rig: Rig) -> None:
    rig.option("--seed", 1, "of the first cluster", least=0)
    rig.option("--clusters", 20, "one after another")
    rig.option("--rounds", 15, "for each cluster")
    rig.option("--faults", FAULTS, "what happens to a file", choices=FAULTS, metavar="FAULT")
    rig.option("--modes", MODES, "of the node at that moment", choices=MODES)
    rig.option("--behind", 40, "per cent of the rounds in which another follower is behind", least=0)
    rig.option("--files", "*", "a pattern for the files to damage")
    options = rig.parse()
    for seed in range(options.seed, options.seed + options.clusters):
        with rig.part(str(seed)) as part:
            trial = Trial(part, seed)
            for number in range(1, options.rounds + 1):
                print(f"seed {seed}, round {number}", end=": ")
                trial.round(options)
            trial.finish()


def damage_alone(rig: Rig) -> None:
    rig.option("--seed", 1, "of the first node", least=0)
    rig.option("--faults", 200, "ten for each node")
    rig.option("--copies", 50, "file by file, under writes")
    options = rig.parse(runs_heartwood=False)
    junit(rig, "tests", "LoneDamageTest,LiveCopyTest", "-Dtest.limit=1 h",
          f"-Dtest.seed={options.seed}", f"-Ddamage.faults={options.faults}", f"-Ddamage.copies={options.copies}")
