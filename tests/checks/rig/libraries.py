"""The libraries that run as applications. Each program repeats a checked step until its input closes."""
from __future__ import annotations

import collections
import importlib.util
import re
import sys
from collections.abc import Sequence
from pathlib import Path

from rig import BOUND_SECONDS, HOST, ROOT, Process, Rig, Skipped, peer, require
from rig.clients import ENVIRONMENT, redisson_command, search_command

SOURCES = ROOT / "tests/src/test"
STEPS_OF_PROGRESS = 5

# The worker and the producer of each.
JOB_FRAMEWORKS = {
    "celery": ([sys.executable, "-m", "celery", "-A", "jobs", "worker", "--concurrency", "2"], [sys.executable, "jobs.py", "celery-producer"]),
    "rq": ([sys.executable, "jobs.py", "rq-worker"], [sys.executable, "jobs.py", "rq-producer"]),
    "sidekiq": (["sidekiq", "-r", "./jobs.rb", "-c", "4"], ["ruby", "jobs.rb", "producer"]),
}
NODE_PROGRAMS = {
    **dict.fromkeys(["redis-om", "langchain"], "search-clients/libraries.js"),
    **dict.fromkeys(["bullmq", "glide", "glide-patient"], "js/libraries.mjs"),
    **dict.fromkeys(["socket.io", "socket.io-sharded", "socket.io-streams"], "js/socket-io.mjs"),
}
# They start in this order. The last ones never pause, and would slow down the others' start.
LIBRARIES = ["redis-om-spring", "spring-ai", "redisson", "redisvl", *NODE_PROGRAMS, "langgraph", *JOB_FRAMEWORKS]
# Given a cluster, Redis OM Spring would still search at its default address.
WITHOUT_CLUSTER_MODE = ["redis-om-spring", "spring-ai", *JOB_FRAMEWORKS]
# An election can outlast GLIDE's default timeout of 250 ms. glide-patient raises it, as docs/use/libraries.md advises.
WITHOUT_KILLS = ["glide"]


def command_of(rig: Rig, library: str) -> Sequence[object]:
    if library in JOB_FRAMEWORKS:
        if library == "sidekiq":
            require("ruby", "sidekiq")
        elif not all(map(importlib.util.find_spec, ["celery", "rq"])):
            raise Skipped(f"it needs celery and rq for {sys.executable}")
        return JOB_FRAMEWORKS[library][1]
    if library in NODE_PROGRAMS:
        return [*node_command(NODE_PROGRAMS[library]), library]
    if library == "langgraph":
        return node_command("search-clients/langgraph-run.js")
    if library == "redisvl":
        return [Path(peer("redisvl", "rvl")).with_name("python"), SOURCES / "search-clients/semantic_cache.py"]
    return redisson_command(rig, "LockedCounter.java") if library == "redisson" else search_command(rig, library)


def node_command(program: str) -> list[object]:
    require("node")
    if not (SOURCES / program).with_name("node_modules").exists():
        raise Skipped(f"it needs npm ci in {(SOURCES / program).parent}")
    return ["node", SOURCES / program]


class Run:
    """One start of a library. Its failure is a result, and does not end the other libraries."""

    def __init__(self, rig: Rig, library: str, label: str, command: Sequence[object], port: int, *mode: str,
                 login: str = "", sentinel_ports: Sequence[int] = ()) -> None:
        """A login has the form USER:PASSWORD@. Only BullMQ and the job frameworks use it.

        Given the ports of Sentinels, Sidekiq, BullMQ and Socket.IO ask those for their server.
        """
        self.rig, self.name, self.has_jobs = rig, f"{library}-{label}", library in JOB_FRAMEWORKS
        self.sent, self.done = rig.directory / f"{self.name}.sent", rig.directory / f"{self.name}.done"
        self.done.touch()
        variables = ENVIRONMENT | {"REDIS_URL": f"redis://{login}{HOST}:{port}/0", "PYTHONDONTWRITEBYTECODE": "1",
                                   "SENT": str(self.sent), "DONE": str(self.done), "SENTINEL_PORTS": " ".join(map(str, sentinel_ports))}
        commands = {"": command, "-worker": JOB_FRAMEWORKS[library][0]} if self.has_jobs else {"": [*command, port, *mode]}
        self.processes = [Process(rig, self.name + role, *words, is_watched=False, cwd=SOURCES / "job-frameworks", env=variables)
                          for role, words in commands.items()]
        await_progress(self)

    def steps(self) -> int:
        return len(self.done.read_text().split()) + self.processes[0].log.read_text().splitlines().count("step")

    def failure(self, is_finishing: bool = False) -> str:
        for process in self.processes:
            if process.poll() is not None and not (is_finishing and process is self.processes[0] and process.returncode == 0):
                errors: list[str] = re.findall(r"\w*(?:Error|Exception)(?: \[\w+\])?: .*", process.log.read_text())
                return errors[-1] if errors else f"exit code {process.returncode} from {process.name}"
        return ""

    def finish(self) -> str:
        """Returns its failure, if any."""
        self.processes[0].communicate(timeout=BOUND_SECONDS)
        self.rig.processes.remove(self.processes[0])
        if self.has_jobs:
            self.rig.until(f"all jobs of {self.name} run", lambda: self.failure(is_finishing=True)
                           or set(self.done.read_text().split()) >= set(self.sent.read_text().split()))
        failure = self.failure(is_finishing=True)
        for process in self.processes:
            process.kill()
        repeated = [job for job, runs in collections.Counter(self.done.read_text().split()).items() if runs > 1]
        return f"repeated jobs: {repeated}" if self.has_jobs and repeated else failure


def await_progress(*runs: Run) -> None:
    for run, wanted in [(run, run.steps() + STEPS_OF_PROGRESS) for run in runs]:
        run.rig.until(f"{run.name} makes progress", lambda: run.failure() or run.steps() >= wanted)
