"""A step of any command or library function may take 25 times as long as a step of an empty loop.

Each case loops for a number of steps, which os.clock counts. One that writes then logs its steps and passes a limit, so that
the node discards its writes as it would those of an endless script. A case that seems too slow runs longer, and again at the
end, when the JIT has caught up. An empty loop gets half of script-max-steps, and other loops get up to all of them. So
the slowest cases are ranked again by their whole time under a small setting. At last the worst run to their end by default.
"""
from __future__ import annotations

import collections
import math
import os
import re
from collections.abc import Callable, Iterator, Sequence
from typing import NamedTuple

from rig import ROOT
from sweep.cases import Case, Size, Spec, Variant, by_given, data_variants, expand, large_variants, small_variants, with_users
from sweep.report import Report
from sweep.syntax import word_count
from sweep.target import Client, Target, encode

LIBRARY_EXAMPLES = ROOT / "server/engine/src/test/resources/heartwood/server/command/script/library-examples.txt"
MAX_STEPS, OWN_STEPS, MAX_RATIO = 1_000_000_000, 500_000_000, 25
MAX_ENDLESS_RATIO = MAX_RATIO * MAX_STEPS // OWN_STEPS
QUICK_RATIO = 5  # A slower case runs longer even if it passes, or its overhead would decide its rank.
RANKED_CASES, RANKING_STEPS = 40, 10_000_000
SIZE, MAX_ARGUMENTS = Size(2_000, 20_000), 7_900
FIRST_STEPS, SCREEN_SECONDS, CONFIRM_SECONDS = 100_000, 0.025, 0.2
MISSES_A_COMMAND = 2
LOOP = """local steps, words = tonumber(ARGV[1]), {} %s
local start, turns = os.clock(), 1
repeat
  for _ = 1, turns do %s end
  turns = math.ceil(turns * 1.5)
until (os.clock() - start) * 1e8 >= steps
steps = math.ceil((os.clock() - start) * 1e8)
%s"""
RETURN, DISCARD = "return steps", "redis.log(redis.LOG_WARNING, 'steps', steps) string.rep('x', 2^32)"
LITERAL = re.compile(r"'[^']*'|\{[^{}]*\}|(?<![\w.])-?\d[\d.]*")
NUMBERS = ["0.1", "-2^31", "2^31-1", "-2^62", "1.7976931348623157e308", "2.2250738585072011e-308", "5e-324", "'1.2345678901234567e-300'"]
STRINGS = ["('a'):rep(L)", "('1'):rep(L)", "('\\255\\n'):rep(L/2)", "1.2345678901234567e300"]
TABLES = [f"(function() local t = {{}} for i = 1, N do {fill} end return t end)()" for fill in (
    "t[i] = i * 7919 % N", "t[i] = i / 7", "t[i] = 'a' .. i", "t['a' .. i] = i", "t[i] = {}",
    "t[i + 0.5] = 1 end for key in pairs(t) do t[key] = nil", "t[2 ^ (i % 32)] = 1 t[i] = 1",
    "t = i < 99 and setmetatable({}, {__index = t}) or t")]


class Loop(NamedTuple):
    """The variant has the data, and the command whose words the script gets."""

    variant: Variant
    user: str
    before: str
    body: str
    size: int = 0

    def label(self) -> str:
        return self.variant.label + f", size {self.size}" * bool(self.size) + f", {self.user}" * (self.user != "permitted")


def command_loops(cases: Sequence[Case], target: Target) -> Iterator[Loop]:
    def loop(variant: Variant, user: str = "permitted", size: int = 0, earlier: Sequence[Sequence[object]] = ()) -> Loop:
        calls = "".join("call(" + ",".join("'" + "".join(f"\\{ord(c):03}" for c in str(word)) + "'" for word in each) + ") "
                        for each in earlier)
        count = word_count(variant.command)
        return Loop(variant, user, "local call = redis.pcall", f"{calls}call(unpack(ARGV, 2, {count + 1}))", size)

    def fitted(case: Case, size: Size) -> Iterator[Variant]:
        fewer = large_variants(case, size._replace(items=size.items // 8))
        for variant, other in zip(large_variants(case, size), fewer):
            yield variant if word_count(variant.command) < MAX_ARGUMENTS else other

    for group in by_given([case for case in cases if "noscript" not in case.spec.flags and "plain" not in case.spec.marks]):
        for case in group:
            small = list(small_variants(case, SIZE))
            yield from (loop(variant, user) for variant, user in with_users(small))
            for variant in small[:1] if case.spec.is_logged() else []:
                keys = ["DEL", *(word for each in (*variant.given, variant.command) for word in each[1:3])]
                yield loop(variant._replace(label=f"{variant.label}, on new keys"), earlier=[keys, *variant.given])
            yield from (loop(variant, size=SIZE.tenth().items) for variant in fitted(case, SIZE.tenth()))
            yield from (loop(variant, user, SIZE.items) for variant, user in with_users(fitted(case, SIZE)))
        for size in SIZE.tenth(), SIZE:
            yield from (loop(variant, size=size.items) for case in group for variant in data_variants(case, size))


def library_loops(is_wanted: Callable[[str], bool]) -> Iterator[Loop]:
    for line in re.findall("^(?!//).+", LIBRARY_EXAMPLES.read_text(), re.MULTILINE):
        function = re.match(r"([\w.]+)\(", line)
        spec = Spec(function[1] if function else line, "lua", [], [])
        if not is_wanted(spec.name if function else "operators"):
            continue
        literals, numbers = LITERAL.findall(line), iter(range(100))
        body = LITERAL.sub(lambda _: f"v{next(numbers)}", line.replace(spec.name, "f", 1) if function else line)
        forms = [(line, literals, body)]
        for at, literal in enumerate(literals if "<<" not in line else []):
            for other in {"'": STRINGS, "{": TABLES}.get(literal[0], NUMBERS):
                shown = other.partition(" do ")[2].removesuffix(" end return t end)()") or other
                forms.append((f"{line}, with {shown} for {literal}", [*literals[:at], other, *literals[at + 1:]], body))
        if function and re.search(r"v\d+\)$", body) and "<<" not in line:
            forms.append((f"{line}, with many more", literals, body[:-1] + ", unpack(words))"))
        for label, values, code in forms:
            for size in [SIZE.tenth(), SIZE] if re.search(r"<<|\b[LN]\b|words", code + "".join(values)) else [Size(0, 0)]:
                before = f"local N, L, f = {size.items}, {size.length}, {spec.name if function else 'nil'} "
                before += "".join(f"local v{at} = {expand(value, size.items)} " for at, value in enumerate(values))
                before += f"for i = 1, N do words[i] = v{len(values) - 1} end " * ("words" in code)
                statement = code if function else f"local _ = {code}"
                guarded = re.sub(r"^f\((.*)\)$", lambda call: f"pcall(f{', ' * bool(call[1])}{call[1]})", code)
                before += f"local function try() {statement} end local works, pcall = pcall(try), pcall"
                both = f"if works then {statement} else {guarded if function else 'pcall(try)'} end"
                yield Loop(Variant(spec, label, (), ()), "permitted", before, both, size.items)


class Timer:
    def __init__(self, target: Target) -> None:
        self.target, self.empty_seconds = target, 60.0
        self.clients: dict[tuple[int, str], Client] = {}
        empty = Loop(Variant(Spec("", "", [], []), "", (), ()), "permitted", "", "")
        self.empty_seconds = min(self.run(empty, 0, "while true do end")[0] for _ in range(2))

    def run(self, loop: Loop, steps: int, script: str = "") -> tuple[float, int]:
        """Returns the CPU time and the steps. A script that reaches a limit counts as having used all steps."""
        target, key = self.target, (self.target.node.process.pid, loop.user)
        target.prepare(loop.variant)
        client = self.clients[key] = self.clients.get(key) or target.connect(loop.user)
        ending = DISCARD if loop.variant.spec.is_logged() or "publish" in loop.variant.spec.name else RETURN
        client.send(encode(("EVAL", script or LOOP % (loop.before, loop.body, ending), "0", str(steps), *loop.variant.command)))
        with open(target.node.process.log, "rb") as log:
            log.seek(0, os.SEEK_END)
            began = target.cpu_seconds()
            target.finish(client, 2 * MAX_ENDLESS_RATIO * self.empty_seconds)
            seconds = target.cpu_seconds() - began
            if used := re.match(rb":(\d+)", client.head):
                return seconds, int(used[1])
            assert script or client.head.startswith(b"-") and b"user_script" not in client.head, f"{loop.label()}: {client.head!r}"
            if ending == DISCARD and b"2 GB" in client.head:
                return seconds, int(target.rig.until("the steps", lambda: re.search(rb'"steps (\d+)"', log.read()), 0.0005)[1])
        return seconds, MAX_STEPS

    def ratio(self, loop: Loop, enough_seconds: float, steps: int = FIRST_STEPS) -> float:
        """The time of a step, over that in an empty loop. A short run has overhead, so it can only show a pass."""
        ratio = math.inf
        while True:
            seconds, used = self.run(loop, steps)
            earlier, ratio = ratio, seconds / used * OWN_STEPS / self.empty_seconds
            is_steady = ratio > 0.75 * earlier and seconds * ratio / QUICK_RATIO > 2 * enough_seconds
            if ratio <= QUICK_RATIO or used >= MAX_STEPS or is_steady or seconds > enough_seconds:
                return ratio
            steps = 3 * used

    def endless_seconds(self, loop: Loop, max_steps: int) -> float:
        self.target.prepare(loop.variant)
        self.target.call("CONFIG", "SET", "script-max-steps", max_steps)
        seconds = self.run(loop, 2 * max_steps)[0]
        self.target.call("CONFIG", "SET", "script-max-steps", MAX_STEPS)
        return seconds


def sweep_scripts(target: Target, cases: Sequence[Case], report: Report, is_wanted: Callable[[str], bool], endless: int) -> None:
    timer = Timer(target)
    step_nanos = timer.empty_seconds / OWN_STEPS * 1e9
    print(f"scripts: an empty loop takes {timer.empty_seconds:.2f} s, or {step_nanos:.1f} ns a step")
    ratios: dict[Loop, float] = {}
    for loops in command_loops(cases, target), library_loops(is_wanted):
        for loop in loops:
            if loop.variant.spec.name not in report.lost:
                with report.case(loop.variant.spec.name, loop.label()):
                    ratios[loop] = timer.ratio(loop, SCREEN_SECONDS)
    suspects = sorted((loop for loop in ratios if ratios[loop] > MAX_RATIO), key=lambda loop: -ratios[loop])
    print(f"scripts: {len(suspects)} of {len(ratios)} cases need a longer run")
    missed: collections.Counter[str] = collections.Counter()
    for loop in suspects:
        name, screened = loop.variant.spec.name, ratios.pop(loop)
        if missed[name] < MISSES_A_COMMAND and name not in report.lost:
            with report.case(name, loop.label()):
                ratios[loop] = timer.ratio(loop, CONFIRM_SECONDS, int(SCREEN_SECONDS * 1e9 / step_nanos / screened) + 1)
                if ratios[loop] > MAX_RATIO:
                    missed[name] += 1
                    report.miss(f"{loop.label()}: {ratios[loop]:.1f} times an empty loop")
    smaller = {(loop.variant.label, loop.user): ratio for loop, ratio in ratios.items() if loop.size == SIZE.tenth().items}
    rows = []
    for loop, ratio in ratios.items():
        before = loop.size == SIZE.items and smaller.get((loop.variant.label, loop.user))
        growth = f"{ratio / before:6.1f}" if before else " " * 6
        rows.append((ratio, loop.variant.spec.name, f"{ratio * step_nanos:9.1f} {ratio:6.1f} {growth}  {loop.label()}"))
    report.table("ns a step  ratio growth  case", rows)
    slowest = {loop.variant.spec.name: loop for loop in sorted(ratios, key=lambda loop: ratios[loop])}
    if endless:
        run_endless(timer, sorted(slowest.values(), key=lambda loop: -ratios[loop])[:RANKED_CASES], report, endless)


def run_endless(timer: Timer, loops: Sequence[Loop], report: Report, count: int) -> None:
    ranked: dict[Loop, float] = {}
    for loop in loops:
        with report.case(loop.variant.spec.name, f"{loop.label()}, ranking"):
            ranked[loop] = timer.endless_seconds(loop, RANKING_STEPS)
    for loop in sorted(ranked, key=lambda loop: -ranked[loop])[:count]:
        with report.case(loop.variant.spec.name, f"{loop.label()}, endless"):
            seconds = timer.endless_seconds(loop, MAX_STEPS)
            ratio = seconds / timer.empty_seconds
            print(f"scripts: endless: {seconds:.1f} s, or {ratio:.1f} times an empty loop: {loop.label()}")
            if ratio > MAX_ENDLESS_RATIO:
                report.miss(f"{loop.label()}, endless: {ratio:.1f} times an empty loop")
