"""Kills the leader of three nodes while Celery, RQ and Sidekiq run jobs through a follower.

No worker may exit, no producer may get an error, and each job must run exactly once.
BullMQ must complete its flows beside a client with 5,000 distinct scripts, and drain 400,000 jobs.
"""
import collections
import importlib.util
import os
import sys
from collections.abc import Iterable
from pathlib import Path

from bullmq_cases import CASES
from rig import HOST, Process, Rig, Skipped, require
from rig.cluster import three_members
from rig.servers import Member

JOBS_AROUND_A_KILL = 5

WORKERS = {
    "celery": [sys.executable, "-m", "celery", "-A", "jobs", "worker", "--concurrency", "2"],
    "rq": [sys.executable, "jobs.py", "rq-worker"],
    "sidekiq": ["sidekiq", "-r", "./jobs.rb", "-c", "4"],
}
PRODUCERS = {
    "celery": [sys.executable, "jobs.py", "celery-producer"],
    "rq": [sys.executable, "jobs.py", "rq-producer"],
    "sidekiq": ["ruby", "jobs.rb", "producer"],
}


def start(rig: Rig, name: str, role: str, command: Iterable[object], node: Member) -> Process:
    variables = {"REDIS_URL": f"redis://{HOST}:{node.port}/0", "PYTHONDONTWRITEBYTECODE": "1",
                 "SENT": f"{rig.directory}/{name}.sent", "DONE": f"{rig.directory}/{name}.done"}
    return Process(rig, f"{name}-{role}", *command, cwd=Path(__file__).parent, env=os.environ | variables)


def jobs(rig: Rig, name: str, state: str = "done") -> list[str]:
    path = rig.directory / f"{name}.{state}"
    return path.read_text().split() if path.exists() else []


def await_progress(rig: Rig, *names: str) -> None:
    for name in names:
        wanted = len(jobs(rig, name)) + JOBS_AROUND_A_KILL
        rig.until(f"{name} makes progress", lambda: len(jobs(rig, name)) >= wanted)


def frameworks(rig: Rig) -> None:
    rig.option("--kills", 10, "of the leader")
    rig.option("--only", [*WORKERS, *CASES], "the frameworks to run", nargs="*", choices=[*WORKERS, *CASES])
    rig.option("--cache-python", None, "a Python with redis-py 5.1 or newer: it also runs own_writes.py at every node")
    options = rig.parse("more flags for the nodes")
    if not options.only and not options.cache_python:
        rig.parser.error("an empty --only would judge nothing without --cache-python")
    cases = [CASES[name] for name in options.only if name in CASES]
    for case in cases:
        case(rig, options)
    names = [name for name in options.only if name in WORKERS]
    if cases and not names:
        return
    if "sidekiq" in names:
        require("ruby", "sidekiq")
    if {"celery", "rq"} & set(names) and not all(map(importlib.util.find_spec, ["celery", "rq"])):
        raise Skipped(f"it needs celery and rq for {sys.executable}")
    nodes = three_members(rig, *options.rest).start()
    home = nodes[0]  # The node of the frameworks. It is never killed.
    for name in names:
        start(rig, name, "worker", WORKERS[name], home)
    producers = [start(rig, name, "producer", PRODUCERS[name], home) for name in names]

    for kill in range(1, options.kills + 1):
        await_progress(rig, *names)
        leader = nodes[nodes.index(nodes.leader()) or 1]
        nodes.make_leader(leader)
        caches = {node.name: start(rig, node.name, "cache", [options.cache_python, "own_writes.py", HOST, node.port], node)
                  for node in nodes if options.cache_python}
        await_progress(rig, *caches, *names)
        if caches:
            caches.pop(leader.name).finish()
        leader.process.kill()
        await_progress(rig, *caches, *names)
        for cache in caches.values():
            cache.finish()
        leader.start()
        nodes.await_ready("INCR", "ready")
        print(f"kill {kill}: node {leader.number}")

    for producer in producers:
        producer.finish()
    for name in names:
        sent = jobs(rig, name, "sent")
        rig.until(f"all jobs of {name} run", lambda: set(jobs(rig, name)) >= set(sent))
        repeated = [job for job, runs in collections.Counter(jobs(rig, name)).items() if runs > 1]
        assert not repeated, f"{name} repeated jobs: {repeated}"
        print(f"{name}: {len(sent)} jobs, each run once")
    if options.cache_python:
        print(f"redis-py: {sum(len(jobs(rig, node.name)) for node in nodes)} reads of own writes, none stale")
