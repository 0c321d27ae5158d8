"""The matrix of libraries: a second start on the same data, kills of the leader beside a follower, and cluster mode.

All libraries share one cluster and its kills. No program may exit or get an error, and each job must run exactly once.
"""
from __future__ import annotations

import argparse
from collections.abc import Sequence

import bullmq_cases
from libraries import LIBRARIES, WITHOUT_CLUSTER_MODE, Run, await_progress, command_of
from merged_replies import merged_replies
from rig import HOST, Rig, peer
from rig.cluster import Cluster, three_members
from rig.servers import Member, start_server

CASES = bullmq_cases.CASES | {"merged-replies": merged_replies}
DEFAULT_KILLS = 5
COLUMNS = SECOND_START, KILLS, CLUSTER_MODE = "second start", "kills", "cluster mode"

# GLIDE's default timeout is 250 ms. That failure is accepted only if the program also fails when Redis is killed.
SHARED_FAILURES = [("glide", KILLS, "TimeoutError: timed out")]
# It calls a method that the cluster client lacks, whatever the server.
LIBRARY_BUGS = [("langgraph", CLUSTER_MODE, "TypeError: this.client.keys is not a function")]


def frameworks(rig: Rig) -> None:
    rig.option("--kills", DEFAULT_KILLS, "of the leader")
    rig.option("--only", [*LIBRARIES, *CASES], "the libraries and further cases to run", nargs="*", choices=[*LIBRARIES, *CASES])
    rig.option("--publish-uncertain", "zero", "the nodes' setting", choices=["zero", "default"])
    rig.option("--cache-python", None, "a Python with redis-py 5.1 or newer: it also runs own_writes.py at every node")
    options = rig.parse("more flags for the nodes")
    if not options.only and not options.cache_python:
        rig.parser.error("an empty --only would judge nothing without --cache-python")
    commands = {name: command_of(rig, name) for name in LIBRARIES if name in options.only}
    for name in filter(CASES.__contains__, options.only):
        CASES[name](rig, options)
    if commands or options.cache_python:
        failures = run_matrix(rig, commands, options)
        print(f"| library | {' | '.join(COLUMNS)} |\n|---|---|---|---|")
        for name, command in commands.items():
            print(f"| {name} | {' | '.join(judge(rig, name, command, column, failures.get((name, column))) for column in COLUMNS)} |")


def run_matrix(rig: Rig, commands: dict[str, Sequence[object]], options: argparse.Namespace) -> dict[tuple[str, str], str]:
    """Returns the failure of each library in each of its columns, which is empty after a success."""
    nodes = three_members(rig, *["--publish-uncertain", "zero"] * (options.publish_uncertain == "zero"), *options.rest).start()
    home = nodes[0]  # The node of the libraries. It is never killed.
    nodes.make_leader(nodes[1])
    failures = {(name, SECOND_START): Run(rig, name, "first", command, home.port).finish() for name, command in commands.items()}
    runs = {}
    for name, command in commands.items():
        runs[name] = Run(rig, name, "second", command, home.port)
        failures[name, SECOND_START] = failures[name, SECOND_START] or runs[name].failure()
    for kill in range(1, options.kills + 1):
        kill_leader(rig, nodes, list(runs.values()), options.cache_python)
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
    caches = {node: Run(rig, "cache", node.name, [cache_python, "own_writes.py", HOST], node.port) for node in nodes if cache_python}
    await_progress(*runs)
    failures = [caches.pop(leader).finish()] if caches else []
    leader.process.kill()
    await_progress(*caches.values(), *runs)
    failures += [cache.finish() for cache in caches.values()]
    assert not any(failures), f"redis-py's cache: {failures}"
    leader.start()
    nodes.await_ready("INCR", "ready")


def judge(rig: Rig, library: str, command: Sequence[object], column: str, failure: str | None) -> str:
    if not failure:
        return "none" if failure is None else "ok"
    if (library, column, failure) in LIBRARY_BUGS:
        return f"its own bug: {failure}"
    if (library, column, failure) in SHARED_FAILURES and (of_redis := failure_on_redis(rig, library, command)):
        return f"{failure}; on Redis: {of_redis}"
    rig.verdict.failures.append(f"{library}, {column}: {failure}")
    return "FAILED"


def failure_on_redis(rig: Rig, library: str, command: Sequence[object]) -> str:
    with rig.part("redis") as part:
        program = [peer("redis", "redis-server")]
        server = start_server(part, "redis", "--appendonly", "yes", "--appendfsync", "always", program=program)
        run = Run(part, library, "kills", command, server.port)
        for _ in range(DEFAULT_KILLS):
            server.process.kill()
            server.start(program=program)
            await_progress(run)
        failure = run.finish()
    return failure
