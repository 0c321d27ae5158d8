"""An endless loop of any command or library function must be discarded, and a kill must end its trial.

One function runs all loops, so they get the low cap of a retry, and take little time. The slowest then run again as new
functions, with the full cap. The tables show how long another client waits.
"""
from __future__ import annotations

import itertools
import re
from collections.abc import Callable, Iterator, Sequence
from typing import NamedTuple

from rig import ROOT
from sweep.cases import Case, Size, Spec, Variant, expand, large_variants, small_variants
from sweep.report import Report
from sweep.target import Lost, Target, encode, exchange

LIBRARY_EXAMPLES = ROOT / "server/engine/src/test/resources/heartwood/engine/command/script/library-examples.txt"
SIZE = Size(1_000, 20_000)
MAX_WAIT_SECONDS, MAX_KILL_SECONDS = 10, 1
REPEAT_SECONDS = 0.05  # A slower retry runs twice, or cold code and collections would decide its rank.
TRIAL_SECONDS = 0.01  # The kill should find the trial inside its loop.
LIBRARY = """#!lua name=sweep
redis.register_function('%s', function(_, words)
  local turn = assert(loadstring(table.remove(words, 1)))(words)
  redis.call('SET', 'discarded', 1)
  while true do pcall(turn) end
end)"""
LITERAL = re.compile(r"'[^']*'|\{[^{}]*\}|(?<![\w.])-?\d[\d.]*")
# Each replaces all literals that begin with one of these characters.
AWKWARD = {
    "long strings": ("'", f"('\\255\\n'):rep({SIZE.length // 2})"),
    "large tables": ("{", f"(function() local t = {{}} for i = 1, {SIZE.items} do t[i] = i / 7 end return t end)()"),
    "huge numbers": ("-0123456789", "1.7976931348623157e308"),
}


class Loop(NamedTuple):
    """The code gets the words of the variant's command, and returns the function for one turn."""

    variant: Variant
    code: str


EMPTY = Loop(Variant(Spec("", "lua", [], []), "an empty loop", (), ()), "return function() end")


def command_loops(cases: Sequence[Case]) -> Iterator[Loop]:
    """Takes the last example of each command, because those without data come first. It runs small and large."""
    for case in sorted({case.spec: case for case in cases}.values(), key=lambda case: case.given):
        if "noscript" not in case.spec.flags and "plain" not in case.spec.marks:
            for variants in small_variants(case, SIZE), large_variants(case, SIZE):
                for variant in itertools.islice(variants, 1):
                    yield Loop(variant, "local words = ... return function() redis.pcall(unpack(words)) end")


def library_loops(is_wanted: Callable[[str], bool], every: int) -> Iterator[Loop]:
    for line in re.findall("^(?!//).+", LIBRARY_EXAMPLES.read_text(), re.MULTILINE)[::every]:
        function = re.match(r"([\w.]+)\(", line)
        spec = Spec(function[1] if function else line, "lua", [], [])
        if not is_wanted(spec.name if function else "operators"):
            continue
        literals, numbers = tuple(LITERAL.findall(line)), itertools.count()
        body = LITERAL.sub(lambda _: f"v{next(numbers)}", line)
        labels = {literals: line}
        for name, (starts, other) in AWKWARD.items() if "<<" not in line else []:
            labels.setdefault(tuple(other if each[0] in starts else each for each in literals), f"{line}, with {name}")
        for values, label in labels.items():
            before = "".join(f"local v{at} = {expand(value, SIZE.items)} " for at, value in enumerate(values))
            yield Loop(Variant(spec, label, (), ()), f"{before} return function() local _ = {body} end")


def measure(target: Target, loop: Loop, function: str) -> tuple[float, float | None]:
    """Returns the CPU time until another client is served, and that of the kill. A loop that fills its memory needs none."""
    target.prepare(loop.variant)
    target.call("FUNCTION", "LOAD", "REPLACE", LIBRARY % function)
    caller, other = target.connect("permitted"), target.connect()
    with caller.socket, other.socket:
        def ask(*command: str) -> bytes:
            other.send(encode(command))
            target.finish(other, MAX_WAIT_SECONDS)
            return other.head

        def has_begun() -> bool:
            exchange([caller], 0.002)
            return caller.is_done or function.encode() in ask("FUNCTION", "STATS")

        began = target.cpu_seconds()
        caller.send(encode(("FCALL", function, "0", loop.code, *loop.variant.command)))
        target.rig.until("the function runs", has_begun, 0)
        if not ask("EXISTS", "discarded").startswith(b":0"):
            raise Lost(f"another client's EXISTS got {other.head!r}")
        wait = target.cpu_seconds() - began
        exchange([caller], TRIAL_SECONDS)
        began = target.cpu_seconds()
        target.rig.until("the kill", lambda: ask("FUNCTION", "KILL").startswith(b"+OK") or exchange([caller], 0) or caller.is_done)
        target.finish(caller, MAX_WAIT_SECONDS)
        if caller.head.startswith(b"-ERR Script killed"):
            return wait, target.cpu_seconds() - began
        if re.match(rb"-[^\r]*(budget of \d+ bytes|2 GB)", caller.head):
            return wait, None
        raise Lost(f"it was not killed: {caller.head!r}")


def run_loops(target: Target, loops: Sequence[Loop], report: Report, is_retry: bool) -> dict[Loop, float]:
    """Prints a table, and returns the waits."""
    waits, rows, kills, process = {}, [], [], None
    for number, loop in enumerate(loops):
        name, label = loop.variant.spec.name, loop.variant.label
        with report.case(name, label):
            if is_retry and process is not target.node.process:
                process = target.node.process
                measure(target, EMPTY, "retried")
            waits[loop], kill = measure(target, loop, "retried" if is_retry else f"new{number}")
            if is_retry and waits[loop] > REPEAT_SECONDS:
                waits[loop] = min(waits[loop], measure(target, loop, "retried")[0])
            rows.append((waits[loop], label, f"{waits[loop] * 1000:7.0f}  {label}"))
            if kill is None:
                print(f"scripts: ran out of memory before its kill: {label}")
                continue
            kills.append(kill)
            if kill > MAX_KILL_SECONDS:
                report.miss(f"{label}: the kill took {kill:.1f} s")
    if is_retry and len(waits) - len(kills) > 1 + len(loops) // 10:
        report.miss("more than a tenth of the loops ran out of memory, so their kill was not tested")
    print(f"scripts: {len(kills)} of {len(loops)} loops were killed, each within {max(kills, default=0) * 1000:.0f} ms")
    report.table(f"wait ms  loop, at {'a retry' if is_retry else 'its first run'}", rows)
    return waits


def sweep_scripts(target: Target, loops: Sequence[Loop], report: Report, slowest: int) -> None:
    waits = run_loops(target, loops, report, is_retry=True)
    run_loops(target, sorted(waits, key=lambda loop: -waits[loop])[:slowest], report, is_retry=False)
