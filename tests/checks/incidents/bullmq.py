"""Deletes or flushes a queue of BullMQ, while its producer and its worker run. A user then follows the printed commands."""
from __future__ import annotations

import fnmatch
import os
import random
import re
from collections import Counter
from collections.abc import Sequence

from incidents.oracle import Jobs
from incidents.seeds import report, run_ticks
from incidents.user import Undo, User
from rig import ROOT, Process, Rig
from rig.clients import bullmq_command
from rig.servers import Server

WAITING = "bull:mail:wait"
JOB_MILLIS = 50
MISTAKES = "flush", "list", "all keys"


class Application:
    """Each job has a text of its own, because BullMQ's ids begin again after a flush."""

    def __init__(self, rig: Rig, server: Server, seed: int) -> None:
        self.rig, self.jobs = rig, Jobs()
        self.process = Process(rig, f"bullmq{seed}", *bullmq_command(), "slow", server.port, JOB_MILLIS)

    def add(self, count: int = 1) -> None:
        assert self.process.stdin
        jobs = [f"job-{len(self.jobs.added) + position}" for position in range(count)]
        self.process.stdin.write("".join(f"{job}\n" for job in jobs).encode())
        self.process.stdin.flush()
        self.jobs.added += jobs

    def printed(self, event: str) -> list[tuple[str, str]]:
        """The text and the id of each job that was "added", or that "ran"."""
        return re.findall(rf"(?m)^{event} (\S+) (\S+)$", self.process.log.read_text())

    def await_added(self) -> None:
        self.rig.until("the added jobs", lambda: len(self.printed("added")) == len(self.jobs.added))


def repair(user: User, commands: Sequence[Sequence[str]]) -> list[Undo]:
    """Follows the advice of each undo, and returns its last run."""
    last = []
    for words in commands:
        undo = user.undo(words)
        last.append(user.undo(undo.advised()) if undo.advised() else undo)
    for script in {tuple(words) for undo in last for words in undo.commands_after("ids, ") if words[0] == "node"}:
        code, output = user.run(*script, cwd=ROOT, env=os.environ | {"NODE_PATH": str(ROOT / "tests/src/test/js/node_modules")})
        assert code == 0, output
    return last


def lose_queue(rig: Rig, seed: int, server: Server, totals: Counter[str]) -> None:
    choices, mistake = random.Random(seed), MISTAKES[seed % len(MISTAKES)]
    server.call("FLUSHALL")
    application = Application(rig, server, seed)
    application.add(choices.randrange(100, 400))
    application.await_added()
    since = server.call("TIMELINE", "NOW")[0]
    run_ticks(5, JOB_MILLIS / 1000, lambda _: application.add())
    application.await_added()
    server.call(*["FLUSHDB"] if mistake == "flush" else ["DEL", WAITING] if mistake == "list" else ["DEL", *server.call("KEYS", "bull:*")])
    old_jobs = set(application.jobs.added)
    run_ticks(choices.randint(1, 20), JOB_MILLIS / 1000, lambda _: application.add(choices.randint(1, 3)))

    user = User(rig, server, application.add)
    if mistake == "flush":
        commands = user.notices(since)
    else:
        rows = user.rows("diff", "--from", f"@{since}")
        commands = [row["undo"] for row in rows if row["change"] in ("deleted", "recreated") and fnmatch.fnmatchcase(WAITING, row["pattern"])]
    named = set().union(*(undo.named for undo in repair(user, commands)))
    ids = Counter(server.call("LRANGE", WAITING, 0, -1))
    application.add(10)
    application.process.finish()

    jobs, added = application.jobs, dict(application.printed("added"))
    jobs.runs.update(text for text, _ in application.printed("ran"))
    in_flight = [text for text in old_jobs if jobs.runs[text] == 2]
    if len(in_flight) == 1 and "bull:mail:active" in named:  # The worker has one job at a time.
        jobs.runs[in_flight[0]] = 1
    faults = [*user.faults, *jobs.faults([], are_back=True)]
    faults += [f"the id {each!r} waits {count} times" for each, count in ids.items() if count > 1][:1]
    faults += [f"{text} has run under the id {each}, not {added[text]}" for text, each in application.printed("ran")
               if each.partition("-")[0] != added[text]][:1]  # requeue.js appends the revision to an id.
    totals.update({"seeds": 1, "failed seeds": bool(faults), "jobs": len(jobs.added), "seeds that named the list": WAITING in named})
    print(f"seed {seed}: {mistake}; {len(jobs.runs)} of {len(jobs.added)} jobs ran after {len(commands)} undos, which named {len(named)} keys")
    if faults:
        user.save_transcript(seed)
    report(rig, not faults, "\n  ".join([f"seed {seed} of BullMQ ({mistake}) has faults:", *faults]))
