"""The matrix of libraries: a second start on the same data, kills of the leader beside a follower, and cluster mode.

All libraries share one cluster and its kills. No program may exit or get an error, and each job must run exactly once.
The programs handle no errors. Flags after -- go to the nodes. A new library needs a line
in rig/libraries.py, and a program that prints "step" after each checked step until its input closes.
"""
from __future__ import annotations

import argparse
from collections.abc import Sequence
from pathlib import Path

import bullmq_cases
from merged_replies import merged_replies
from rig import HOST, Rig, peer
from rig.cluster import Cluster, three_members
from rig.libraries import LIBRARIES, WITHOUT_CLUSTER_MODE, WITHOUT_KILLS, Run, await_progress, command_of
from rig.servers import Member

CASES = bullmq_cases.CASES | {"merged-replies": merged_replies}
CACHE = "redis-py-cache"  # It runs this program at every node during the kills.
CACHE_PROGRAM = Path(__file__).with_name("own_writes.py")
COLUMNS = SECOND_START, KILLS, CLUSTER_MODE = "second start", "kills", "cluster mode"

# It calls a method that the cluster client lacks, whatever the server.
LIBRARY_BUGS = [("langgraph", CLUSTER_MODE, "TypeError: this.client.keys is not a function")]


def frameworks(rig: Rig) -> None:
    rig.option("--kills", 5, "of the leader")
    known = [*LIBRARIES, CACHE, *CASES]
    rig.option("--only", known, "the libraries and further cases to run", choices=known)
    options = rig.parse("more flags for the nodes")
    commands = {name: command_of(rig, name) for name in LIBRARIES if name in options.only}
    cache_python = peer("redis-py", "python") if CACHE in options.only else None
    for name in filter(CASES.__contains__, options.only):
        CASES[name](rig, options)
    if commands or cache_python:
        failures = run_matrix(rig, commands, cache_python, options)
        print(f"| library | {' | '.join(COLUMNS)} |\n|---|---|---|---|")
        for name in commands:
            print(f"| {name} | {' | '.join(judge(rig, name, column, failures.get((name, column))) for column in COLUMNS)} |")


def run_matrix(rig: Rig, commands: dict[str, Sequence[object]], cache_python: str | None,
               options: argparse.Namespace) -> dict[tuple[str, str], str]:
    """Returns the failure of each library in each of its columns, which is empty after a success."""
    nodes = three_members(rig, *options.rest).start()
    home = nodes[0]  # The node of the libraries. It is never killed.
    nodes.make_leader(nodes[1])
    failures = {(name, SECOND_START): Run(rig, name, "first", command, home.port).finish() for name, command in commands.items()}
    runs = {}
    for name, command in commands.items():
        second = Run(rig, name, "second", command, home.port)
        failure = second.finish() if name in WITHOUT_KILLS else second.failure()
        failures[name, SECOND_START] = failures[name, SECOND_START] or failure
        if name not in WITHOUT_KILLS:
            runs[name] = second
    for kill in range(1, options.kills + 1):
        kill_leader(rig, nodes, list(runs.values()), cache_python)
        print(f"kill {kill}: {sum(run.steps() for run in runs.values())} steps so far")
    for leader in home, nodes[1]:  # Transfers to and from their node, as in a rolling restart.
        nodes.make_leader(leader)
        await_progress(*runs.values())
    failures |= {(name, KILLS): run.finish() for name, run in reversed(runs.items())}
    failures |= {(name, CLUSTER_MODE): Run(rig, name, "cluster", command, home.redirect_port, "cluster").finish()
                 for name, command in commands.items() if name not in WITHOUT_CLUSTER_MODE}
    nodes.await_equal_digests()
    rig.kill_all()
    return failures


def kill_leader(rig: Rig, nodes: Cluster[Member], runs: list[Run], cache_python: str | None) -> None:
    leader = nodes[nodes.index(nodes.leader()) or 1]
    nodes.make_leader(leader)
    caches = {node: Run(rig, "cache", node.name, [cache_python, CACHE_PROGRAM, HOST], node.port) for node in nodes if cache_python}
    await_progress(*runs)
    failures = [caches.pop(leader).finish()] if caches else []
    leader.process.kill()
    await_progress(*caches.values(), *runs)
    failures += [cache.finish() for cache in caches.values()]
    assert not any(failures), f"redis-py's cache: {failures}"
    leader.start()
    nodes.await_ready("INCR", "ready")


def judge(rig: Rig, library: str, column: str, failure: str | None) -> str:
    if not failure:
        return "none" if failure is None else "ok"
    if (library, column, failure) in LIBRARY_BUGS:
        return f"its own bug: {failure}"
    rig.verdict.failures.append(f"{library}, {column}: {failure}")
    return "FAILED"
