"""What all cases share: options, a temporary folder, ports, processes, waiting, the logs and cleanup.

rig.builds builds releases and class paths. rig.servers, rig.cluster, rig.writer and rig.costs need redis-py.
"""
from __future__ import annotations

import argparse
import contextlib
import os
import random
import shlex
import shutil
import signal
import socket
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

from rig.logs import errors_in, logs_in
from rig.verdict import Verdict

ROOT = Path(__file__).resolve().parents[3]
HOST = "127.0.0.1"
BOUND_SECONDS = 180
SHOWN_LOG_LINES = 30
KEPT_LOGS = ROOT / "target/check-logs"


class Skipped(Exception):
    """The machine lacks something that the check needs."""


class Failed(Exception):
    """A failure whose message says all, so it needs no stack trace."""


def require(*programs: str) -> None:
    if missing := [program for program in programs if not shutil.which(program)]:
        raise Skipped(f"it needs {', '.join(missing)}")


def require_linux(as_root: bool = False) -> None:
    if sys.platform != "linux" or as_root and os.geteuid() != 0:
        raise Skipped("it needs root on Linux" if as_root else "it needs Linux")


def peer(folder: str, program: str) -> str:
    """Finds a program of .ci/install-servers, or else on the PATH."""
    servers = os.environ.get("HEARTWOOD_TEST_SERVERS")
    found = servers and shutil.which(f"{servers}/{folder}/bin/{program}") or shutil.which(program)
    if not found:
        raise Skipped(f"it needs {program}: see .ci/install-servers")
    return os.path.abspath(found)


def run(*command: object, is_shown: bool = False, **more: Any) -> str:
    """Runs a program to its end, and returns its output unless that is shown. Exit code 77 skips the check."""
    words = [str(word) for word in command]
    require(words[0])
    with subprocess.Popen(words, text=True, stdin=subprocess.DEVNULL, stdout=None if is_shown else subprocess.PIPE,
                          start_new_session=True, **more) as process:
        try:
            output = process.communicate()[0] or ""
        finally:
            if process.poll() is None:
                os.killpg(process.pid, signal.SIGTERM)  # It may have to clean up.
    if process.returncode == 77:
        raise Skipped("a tool is missing, as the line above says")
    if process.returncode != 0:
        raise Failed(f"exit code {process.returncode} from {shlex.join(words)[:200]}\n{output}".strip())
    return output


def run_shown(*command: object, **more: Any) -> str:
    """Shows a program's output while it runs, and returns it too."""
    with tempfile.NamedTemporaryFile("r") as copy:
        run("bash", "-o", "pipefail", "-c", '"$@" | tee "$0"', copy.name, *command, is_shown=True, **more)
        return copy.read()


def table_rows(text: str) -> list[dict[str, str]]:
    """Parses the output of heartwood bench --markdown."""
    head, _, *rows = ([cell.strip() for cell in line.split("|")] for line in text.splitlines() if line.startswith("|"))
    assert "errors" not in head, f"a server returned errors, so its figures mean nothing:\n{text}"
    return [dict(zip(head, row)) for row in rows]


def cpu_seconds_of(pid: int) -> float:
    """Includes children that have ended, such as Redis' rewrites of its log. Linux only."""
    fields = Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()
    return sum(map(int, fields[11:15])) / os.sysconf("SC_CLK_TCK")


class Process(subprocess.Popen[bytes]):
    """A program in the background, with a process group and a log of its own."""

    def __init__(self, rig: Rig, name: str, *command: object, is_watched: bool = True, **more: Any) -> None:
        """If a watched program ends by itself, the check fails."""
        self.rig, self.name, self.is_watched, self.log = rig, name, is_watched, rig.directory / f"{name}.log"
        with open(self.log, "ab") as log:
            super().__init__([str(word) for word in command], stdin=subprocess.PIPE, stdout=log, stderr=log,
                             start_new_session=True, **more)
        rig.processes.append(self)

    def kill(self) -> None:
        """Also kills its children, and waits for its end."""
        if self in self.rig.processes:
            with contextlib.suppress(ProcessLookupError):
                os.killpg(self.pid, signal.SIGKILL)
            self.communicate()
            self.rig.processes.remove(self)

    def finish(self, seconds: float = BOUND_SECONDS, given: bytes = b"") -> None:
        """Closes its input, and waits for exit code 0."""
        self.communicate(given, seconds)
        self.rig.processes.remove(self)
        assert self.returncode == 0, f"exit code {self.returncode} from {self.name}"

    def stop(self) -> None:
        self.terminate()
        self.finish()

    def cpu_seconds(self) -> float:
        """With the JIT compiler, and with the launcher's own run of Java."""
        return cpu_seconds_of(self.pid)


class Rig(contextlib.ExitStack):
    """One run of a case. At its end, it kills the processes, runs the callbacks, reads the logs, and deletes the folder."""

    def __init__(self, name: str, summary: str, arguments: list[str]) -> None:
        super().__init__()
        self.name, self.arguments, self.verdict = name, arguments, Verdict()
        self.parser = argparse.ArgumentParser(f"tests/check {name}", description=summary, allow_abbrev=False)
        self.declared: list[argparse.Action] = []
        self.options: argparse.Namespace | None = None
        self.directory = Path(self.enter_context(tempfile.TemporaryDirectory(prefix="heartwood-check-"))).resolve()
        self.heartwood = [str(ROOT / "heartwood")]
        self.processes: list[Process] = []
        self.ports = self._free_ports()
        self.allowed_errors: list[tuple[str, str]] = []
        self.push(self._read_logs)

    def __exit__(self, *failure: Any) -> bool:
        self.kill_all()
        return super().__exit__(*failure)

    def part(self, name: str) -> Rig:
        """Has a folder and processes of its own, and adds to this verdict."""
        part = Rig(f"{self.name}-{name}", "", [])
        part.heartwood, part.verdict = self.heartwood, self.verdict
        return part

    def allow_errors(self, *texts: str, of: str = "*") -> None:
        """Declares the ERROR lines that the case provokes, by a part of their text and the name of their process."""
        self.allowed_errors += [(f"{of}.log", text) for text in texts]

    def clear_logs(self, of: str = "*") -> None:
        """A log must never be deleted unread."""
        for log in self.directory.glob(f"{of}.log"):
            assert not self._errors_in(log), f"{log.name} has errors"
            log.unlink()

    def _errors_in(self, log: Path) -> list[str]:
        return [f"{log.relative_to(self.directory)}: {line}" for line in errors_in(log)
                if not any(log.match(name) and text in line for name, text in self.allowed_errors)]

    def _read_logs(self, _: object, failure: BaseException | None, __: object) -> None:
        logs = logs_in(self.directory)
        self.verdict.failures += [error for log in logs for error in self._errors_in(log)[:SHOWN_LOG_LINES]]
        has_raised = isinstance(failure, Exception) and not isinstance(failure, Skipped)
        for log in logs if has_raised else []:
            lines = log.read_text(errors="replace").splitlines()[-SHOWN_LOG_LINES:]
            print(f"==> {log.relative_to(self.directory)} <==", *lines, sep="\n", file=sys.stderr)
        if logs and (has_raised or self.verdict.failures or os.environ.get("CI") == "true"):
            kept = KEPT_LOGS / self.directory.name.replace("heartwood-check", self.name)
            kept.mkdir(parents=True)
            for log in logs:
                shutil.copyfile(log, kept / "-".join(log.relative_to(self.directory).parts))
            print(f"the logs are in {kept}", file=sys.stderr)

    def option(self, name: str, default: object, meaning: str, least: int = 1, **more: Any) -> None:
        """Declares a switch, a count, a word or a list of words, by the type of the default.

        A count must reach the least value, because a case with no rounds or no keys would pass without judging.
        """
        def count(word: str) -> int:
            if int(word) < least:
                raise argparse.ArgumentTypeError(f"{word} would judge nothing (expected: at least {least})")
            return int(word)

        kinds: dict[type, dict[str, Any]] = {bool: {"action": "store_true"}, int: {"type": count}, list: {"nargs": "+"}}
        if isinstance(default, list) and more.get("type") is int:
            more["type"] = count
        if default:
            meaning += f"; default: {' '.join(map(str, default)) if isinstance(default, list) else default}"
        self.declared.append(self.parser.add_argument(name, default=default, help=meaning.replace("%", "%%"),
                                                      **kinds.get(type(default), {}) | more))

    def parse(self, rest: str = "", runs_heartwood: bool = True) -> argparse.Namespace:
        """With a description of the rest, the words after -- are in the option "rest"."""
        if runs_heartwood:
            self.option("--heartwood", None, "the command of another build than this checkout", type=shlex.split)
        self.option("--targets", False, "also fail if a target of speed is missed; for an idle machine")
        end = self.arguments.index("--") if rest and "--" in self.arguments else len(self.arguments)
        self.parser.epilog = rest and f"After --: {rest}."
        self.options = options = self.parser.parse_args(self.arguments[:end], argparse.Namespace(rest=self.arguments[end + 1:]))
        self.verdict.judges_targets = options.targets
        if runs_heartwood:
            self.heartwood = options.heartwood or self.heartwood
            if not shutil.which(self.heartwood[0]):
                self.parser.error(f"there is no program {self.heartwood[0]}")
            run(*self.heartwood, "--version")  # A checkout builds itself now, and not within a time limit.
        return options

    def sizes(self) -> str:
        """The options in effect, with their defaults, as words that repeat the run."""
        if self.options is None:
            return "unknown, because the case has not started"
        words: list[object] = []
        for action in sorted(self.declared, key=lambda action: bool(action.option_strings)):
            value = getattr(self.options, action.dest)
            if value is True:
                words += action.option_strings
            elif value and action.type is shlex.split:
                words += [*action.option_strings, shlex.join(value)]
            elif value or action.default or type(value) is int:
                words += [*action.option_strings, *(value if isinstance(value, list) else [value])]
        words += ["--", *self.options.rest] if self.options.rest else []
        return shlex.join(map(str, words)) or "fixed"

    def base_port(self) -> int:
        """Reserves the ports of a cluster as FreeBasePort does. Outgoing connections never get such low ports."""
        bases = [span + offset for span in range(10_000, 16_000, 500) for offset in range(0, 100, 10)]
        for base in random.sample(bases, len(bases)):
            with contextlib.suppress(OSError):
                self.enter_context(socket.create_server((HOST, base)))
                for port in _ports_of(base):
                    socket.create_server((HOST, port)).close()
                return base
        raise Failed("there are too few free ports")

    def _free_ports(self) -> Iterator[int]:
        while True:
            yield from _ports_of(self.base_port())

    def until(self, what: str, condition: Callable[[], object], pause_seconds: float = 0.05, seconds: float = BOUND_SECONDS) -> Any:
        """Returns the condition's first true value."""
        deadline = time.monotonic() + seconds
        while not (value := condition()):
            for process in self.processes:
                assert not process.is_watched or process.poll() is None, f"{process.name} has exited; awaited: {what}"
            assert time.monotonic() < deadline, f"not within {seconds} s: {what}"
            time.sleep(pause_seconds)
        return value

    def kill_all(self) -> None:
        for process in list(self.processes):
            process.kill()


def _ports_of(base: int) -> list[int]:
    return [base + kind + node for kind in range(0, 500, 100) for node in range(1, 10)]
