"""Measures the CPU time of rare loads that once cost far too much: a change of users, INFO, long scripts, and a summary.

The servers take turns in each round. Redis syncs each write. Linux only.
"""
from __future__ import annotations

import itertools
import json
import random
import statistics
import time
from collections.abc import Callable, Sequence

from rig import Rig, peer, require_linux
from rig.builds import BUILD_HELP, LAST_RELEASE, launcher_of
from rig.costs import MAX_RATIO, MIN_ROUNDS
from rig.servers import Node, encode, force_checkpoint, revision, send_all, start_server

FEW_USERS, MANY_USERS, CHANGES = 10, 10_000, 20
INFOS = 2000
HASH_SCRIPT = "for i = 1, tonumber(ARGV[1]) do redis.call('HINCRBY', KEYS[1], 'f' .. i % 1000, 1) end"
ZSET_SCRIPT = "for i = 1, tonumber(ARGV[1]) do redis.call('ZINCRBY', KEYS[1], i % 7 + 1, 'm' .. i % 1000) end"
ITEMS, MANY_VERSIONS = 6000, 200
MAX_CHANGE_MILLIS = 30
PARTS = "users", "info", "hincrby", "zincrby", "summary"


class Corners:
    def __init__(self, rig: Rig, rounds: int, appendonly: str) -> None:
        self.rig, self.rounds, self.appendonly, self.numbers = rig, rounds, appendonly, itertools.count()

    def start(self, name: str, *flags: object, program: Sequence[str] = ()) -> Node:
        """A node that polls would show the client's pace, not the cost of a command."""
        return start_server(self.rig, f"{name}{next(self.numbers)}", "--busy-poll-us", 0, *flags, program=program)

    def start_redis(self) -> Node:
        return start_server(self.rig, f"redis{next(self.numbers)}", "--appendonly", self.appendonly, "--appendfsync", "always",
                            "--save", "", program=[peer("redis", "redis-server")])

    def compare(self, row: str, nodes: Sequence[Node], load: Callable[[Node], object], count: int, max_ratio: float) -> None:
        """Divides the first node's median by the second's. One more round warms up."""
        micros: dict[Node, list[float]] = {node: [] for node in nodes}
        for _ in range(1 + self.rounds):
            for node in random.sample(nodes, len(nodes)):
                before = node.cpu_micros_without_jit()
                load(node)
                micros[node].append((node.cpu_micros_without_jit() - before) / count)
        first, second = (statistics.median(micros[node][1:]) for node in nodes)
        print(f"| {row} | {first:.2f} | {second:.2f} | {first / second:.2f} | {max_ratio} |")
        self.rig.verdict.target(first <= max_ratio * second, f"{row}: {first / second:.2f} times the CPU time")
        for node in nodes:
            node.process.kill()

    def users(self) -> None:
        def change(node: Node) -> None:
            with node.client() as client:
                for _ in range(CHANGES):
                    client.execute_command("ACL", "SETUSER", "user5", "resetkeys", f"~key{next(self.numbers)}")

        nodes = []
        for count in MANY_USERS - 1, FEW_USERS - 1:  # The default user counts too.
            file = self.rig.directory / f"users{count}.acl"
            file.write_text("".join(f"user user{i} on >password{i} ~app{i}:* +@read\n" for i in range(count)))
            nodes.append(self.start("users", "--aclfile", file))
            self.rig.until("the users", lambda: len(nodes[-1].call("ACL", "USERS")) == count + 1)
            force_checkpoint(nodes[-1])
        began = time.monotonic()
        change(nodes[-1])
        millis = (time.monotonic() - began) * 1000 / CHANGES
        print(f"| ACL SETUSER, ms until the reply | {millis:.1f} | | | {MAX_CHANGE_MILLIS} |")
        self.rig.verdict.target(millis <= MAX_CHANGE_MILLIS, f"ACL SETUSER takes {millis:.0f} ms")
        self.compare("ACL SETUSER with 10,000 users; with ten", nodes, change, CHANGES, 2)

    def info(self) -> None:
        def ask(node: Node, count: int = INFOS) -> None:
            with node.sockets(1)[0] as client, client.makefile("rb") as replies:
                for _ in range(count):
                    client.sendall(encode(["INFO"]))
                    assert b"redis_version" in replies.read(int(replies.readline()[1:]) + 2)

        nodes = self.start("new"), self.start_redis()
        for node in nodes:
            for _ in range(20):  # Each flush leaves an event, and a line in INFO.
                send_all(node, [*(["SET", f"key:{key}", "value"] for key in range(100)), ["FLUSHALL"]])
            ask(node, 5 * INFOS)
        self.compare("INFO; in Redis", nodes, ask, INFOS, 4)

    def script(self, row: str, other: Node, text: str, count: int, max_ratio: float) -> None:
        def run(node: Node) -> None:
            # A new text has earned no higher cap, so it also pays for its trial.
            node.call("EVAL", f"{text} return {next(self.numbers)}", 1, "key", count)

        self.compare(row, (self.start("new"), other), run, count, max_ratio)

    def summary(self) -> None:
        items = {f"item{i}": {"name": f"product {i}", "price": 100 + i, "stock": 50, "tags": ["a", "b"]} for i in range(ITEMS)}
        starts = {}
        for count in MANY_VERSIONS, 1:
            node = self.start("summary")
            node.call("JSON.SET", "catalog", "$", json.dumps({"items": items}))
            starts[node] = revision(node)
            send_all(node, (["JSON.NUMINCRBY", "catalog", f"$.items.item{29 * i}.price", 1] for i in range(count)))
        self.compare("a summary of a large document with 200 writes; with one", list(starts),
                     lambda node: node.call("TIMELINE", "SUMMARY", starts[node], "now"), 1, 10)


def corner_cost(rig: Rig) -> None:
    rig.option("--parts", list(PARTS), "the loads", choices=PARTS)
    rig.option("--against", LAST_RELEASE, f"for ZINCRBY: {BUILD_HELP}")
    rig.option("--rounds", 5, f"of each load; fewer than {MIN_ROUNDS} judge nothing")
    rig.option("--appendonly", "yes", "with no, Redis does not log the calls of a script, and keeps nothing", choices=("yes", "no"))
    options = rig.parse()
    require_linux()
    rig.verdict.expect_judged(options.rounds >= MIN_ROUNDS, f"a comparison of CPU time needs {MIN_ROUNDS} rounds")
    corners = Corners(rig, options.rounds, options.appendonly)
    print("| µs of CPU time for a call | this build | the other | ratio of medians | target |\n" + "|---" * 5 + "|")
    if "users" in options.parts:
        corners.users()
    if "info" in options.parts:
        corners.info()
    if "hincrby" in options.parts:
        corners.script("a script of a million HINCRBY; in Redis", corners.start_redis(), HASH_SCRIPT, 1_000_000, 4)
    if "zincrby" in options.parts:
        old = corners.start("old", program=[*launcher_of(options.against), "server"])
        old.await_version()
        corners.script("a script of 200,000 ZINCRBY; in the other build", old, ZSET_SCRIPT, 200_000, MAX_RATIO)
    if "summary" in options.parts:
        corners.summary()
