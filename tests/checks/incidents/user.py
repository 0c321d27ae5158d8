"""The person at the terminal, who runs the tools, and copies the commands that they print."""
from __future__ import annotations

import json
import re
import shlex
import subprocess
import time
from collections.abc import Callable, Sequence
from typing import Any, NamedTuple

from rig import BOUND_SECONDS, Failed, Process, Rig
from rig.servers import Server

POSSIBLY_WRONG = 4
UNHEALTHY = 3
PAUSE_SECONDS = 0.1
NOTICE_ATTEMPTS = 3


class Undo(NamedTuple):
    """A run of heartwood rewind."""

    words: Sequence[str]
    code: int
    output: str
    named: set[str]  # The keys that are possibly wrong.

    def commands_after(self, line: str) -> list[list[str]]:
        """The commands below the lines that match a pattern. It leaves out those of the preview, if a run has followed."""
        report = self.output.rpartition("resume it with:")[2]
        return [shlex.split(command) for command in re.findall(rf"(?m)^{line}.*\n  (\S.*)", report)]

    def advised(self) -> Sequence[str]:
        """The same undo with the choices that repair more keys. Empty if there are none."""
        return next((words[1:] for words in self.commands_after("(?:kept|incremented|queue), ")), [])

    def way_back(self) -> Sequence[str]:
        """Empty if it has changed nothing."""
        return next((words[1:] for words in self.commands_after("Changed .* To undo this rewind:")), [])


class User:
    def __init__(self, rig: Rig, server: Server, traffic: Callable[[], None] = lambda: None) -> None:
        """The traffic is called again and again while a tool runs."""
        self.rig, self.server, self.traffic = rig, server, traffic
        self.faults: list[str] = []
        self.transcript: list[str] = []

    def run(self, *command: object, **more: Any) -> tuple[int, str]:
        """Returns the exit code and the output."""
        process, deadline = Process(self.rig, "terminal", *command, is_watched=False, **more), time.monotonic() + BOUND_SECONDS
        while process.poll() is None:
            assert time.monotonic() < deadline, f"not within {BOUND_SECONDS} s: {command}"
            self.traffic()
            try:
                process.wait(PAUSE_SECONDS)
            except subprocess.TimeoutExpired:
                continue
        process.kill()
        output = process.log.read_text()
        self.rig.clear_logs(process.name)
        self.transcript.append(f"$ {shlex.join(map(str, command))}\n{output}exit code {process.returncode}\n")
        return process.returncode, output

    def heartwood(self, *words: object, codes: Sequence[int] = (0,)) -> tuple[int, str]:
        code, output = self.run(*self.rig.heartwood, *words)
        if code not in codes:
            raise Failed(self.transcript[-1])
        return code, output

    def rows(self, tool: str, *options: object) -> list[dict[str, Any]]:
        """The rows of diff or writers that have an undo."""
        output = self.heartwood(tool, "-p", self.server.port, *options, "--json")[1]
        return [row for row in (json.loads(line) for line in output.splitlines() if line.startswith("{")) if row["undo"]]

    def notices(self, since: int) -> list[Sequence[str]]:
        """The undos that status prints for flushes and deletions after a revision. Its JSON has none for a flush."""
        for _ in range(NOTICE_ATTEMPTS):
            output = self.heartwood("status", "-p", self.server.port, codes=(0, UNHEALTHY))[1]
            printed = [shlex.split(line) for line in re.findall(r"(?m)^ +heartwood (rewind .*)", output)]
            if found := [words for words in printed if int(words[words.index("--until") + 1][1:]) > since]:
                return list(found)
        return []

    def undo(self, words: Sequence[str], saves_conflicts: bool = False) -> Undo:
        """Learns the possibly wrong keys from --list, or from the slower --conflicts."""
        file = self.rig.directory / "conflicts.jsonl"
        file.write_text("")
        code, output = self.heartwood(*words, "--yes", *["--conflicts", file] if saves_conflicts else ["--list"], codes=(0, 1, POSSIBLY_WRONG))
        named = {line["key"] for line in map(json.loads, file.read_text().splitlines()) if line["possibly_wrong"]}
        named |= {*re.findall(r'(?m)^\d+ \w+ "(.*)" possibly wrong: ', output)}
        if code != (POSSIBLY_WRONG if named or "and see the warnings" in output else 0):
            self.faults.append(f"exit code {code} with {len(named)} named keys from {shlex.join(words)}")
        return Undo(words, code, output, named)

    def save_transcript(self, seed: int) -> None:
        """It is kept with the logs of a failed case."""
        (self.rig.directory / f"seed-{seed}.log").write_text("\n".join(self.transcript))
