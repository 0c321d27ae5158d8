"""Measures CPU time and wake-ups of all threads, without traffic and with ten SETs and GETs a second. Linux only.

The servers of a load run at the same time: this build, the last release and Redis with appendfsync always.
"""
from __future__ import annotations

import contextlib
import time
from collections.abc import Sequence
from pathlib import Path

from rig import Rig, peer, require_linux
from rig.builds import BUILD_HELP, LAST_RELEASE, launcher_of
from rig.cluster import three_members
from rig.servers import Node, start_server

MAX_REDIS_RATIO, MAX_WAKE_UPS = 5, 60  # Of an idle node alone.
MAX_WAKE_UP_GROWTH = 1.1
MAX_CPU_GROWTH = 1.3  # The JIT compiler works in bursts.
LOADS = ["alone", "three", "trickle"]
REDIS, NEW, OLD = "Redis", "this build", "the other build"


def thread_counts(nodes: Sequence[Node]) -> dict[Path, tuple[int, int]]:
    """Each thread's nanoseconds on a CPU, and how often it has slept. That count leaves out preemptions."""
    counts = {}
    for node in nodes:
        for task in Path(f"/proc/{node.process.pid}/task").iterdir():
            with contextlib.suppress(FileNotFoundError, ProcessLookupError):
                sleeps = (task / "status").read_text().split("\nvoluntary_ctxt_switches:")[1]
                counts[task] = int((task / "schedstat").read_text().split()[0]), int(sleeps.split()[0])
    return counts


def pass_time(seconds: int, loaded: Sequence[Node]) -> None:
    clients, began = [node.client() for node in loaded], time.monotonic()
    for step in range(10 * seconds):
        for client in clients:
            assert client.set(f"key:{step}", "v" * 100) and client.get(f"key:{step}")
        time.sleep(max(0, began + (step + 1) / 10 - time.monotonic()))


def servers(rig: Rig, load: str, other: Sequence[str], redis: str) -> dict[str, Sequence[Node]]:
    if load == "three":
        return {OLD: three_members(rig, program=[*other, "server"], prefix="old-"),
                NEW: three_members(rig, program=[*rig.heartwood, "server"], prefix="new-")}
    programs = {REDIS: [redis, "--save", "", "--appendonly", "yes", "--appendfsync", "always"],
                OLD: [*other, "redis-server", "--save", ""], NEW: [*rig.heartwood, "redis-server", "--save", ""]}
    if load == "alone":
        programs[f"{NEW} as heartwood server"] = [*rig.heartwood, "server"]
    nodes = {name: Node(rig, f"{load}{number}") for number, name in enumerate(programs)}
    for name, node in nodes.items():
        node.program = programs[name]
    return {name: [node] for name, node in nodes.items()}


def at_rest(rig: Rig) -> None:
    rig.option("--against", LAST_RELEASE, BUILD_HELP)
    rig.option("--loads", LOADS, "one idle node, three idle nodes, or one with a few commands", choices=LOADS)
    rig.option("--after", 60, "seconds between the start and the measurement", least=0)
    rig.option("--seconds", 30, "the length of the measurement")
    options = rig.parse()
    require_linux()
    for launcher in rig.heartwood, launcher_of(options.against):  # A first start prepares the later ones, which takes time.
        start_server(rig, f"first{next(rig.ports)}", program=[*launcher, "server"]).process.kill()
    print("| load | server | % of a core | wake-ups a second |\n|---|---|---|---|")
    for load in options.loads:
        groups = servers(rig, load, launcher_of(options.against), peer("redis", "redis-server"))
        everyone = [node for nodes in groups.values() for node in nodes]
        for node in everyone:  # All must be equally old, because the JIT compiler's work depends on that.
            node.directory.mkdir(mode=0o700)
            node.start()
        for node in everyone:
            node.await_reply()
        loaded = everyone if load == "trickle" else []
        pass_time(options.after, loaded)
        before, began = thread_counts(everyone), time.monotonic()
        pass_time(options.seconds, loaded)
        seconds, percent, wake_ups = time.monotonic() - began, {}, {}
        for name, nodes in groups.items():
            counts = thread_counts(nodes).items()
            nanos, wake_ups[name] = (sum(now[i] - before.get(task, (0, 0))[i] for task, now in counts) / seconds for i in (0, 1))
            percent[name] = nanos / 1e7
            print(f"| {load} | {name} | {percent[name]:.2f} | {wake_ups[name]:.0f} |")
            if name.startswith(NEW):
                max_wake_ups = MAX_WAKE_UPS if load == "alone" else MAX_WAKE_UP_GROWTH * wake_ups[OLD]
                rig.verdict.expect(wake_ups[name] <= max_wake_ups, f"{load}: {name} wakes {wake_ups[name]:.0f} times a second")
                rig.verdict.expect(percent[name] <= MAX_CPU_GROWTH * percent[OLD], f"{load}: {name} takes more CPU time than {OLD}")
                if load == "alone":
                    ratio = percent[name] / percent[REDIS]
                    rig.verdict.target(ratio <= MAX_REDIS_RATIO, f"{name} takes {ratio:.1f} times the CPU time of Redis")
        for node in everyone:
            node.process.kill()
