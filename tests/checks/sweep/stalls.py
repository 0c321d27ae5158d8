"""No unlogged command may keep the threads that all clients share much longer than a plain read of its size takes.

Another client sends SETs beside the command. After a command with many arguments, it also sends a pipeline of SETs,
and one more when the first client has left. The stall is the most CPU time that the shared threads use between two replies.
It is compared with the CPU time of an EXISTS on the same node, and with the command at a tenth of its size.
The wait also counts the readers and the garbage collector. It depends on the machine, so its 100 ms are only a target.

Logged commands have no limit, because the log orders them. They run at a tenth of the size, to show their growth.
"""
from __future__ import annotations

import statistics
import time
from collections.abc import Iterator, Sequence
from typing import NamedTuple

from sweep.cases import Case, Size, Variant, by_given, data_variants, large_variants, small_variants, with_users
from sweep.report import Report
from sweep.syntax import COUNTER, Repeat, word_count
from sweep.target import Client, Lost, Target, encode, exchange

TARGET_WAIT_SECONDS = 0.1
MAX_STALL_REFERENCES = 2
MAX_GROWTH = 40  # For ten times the size: 10 is linear, and 100 quadratic. Only a stall of a reference or more is judged.
SIZE = Size(100_000, 1_000_000)
TRIES = 3  # A collection or code that is not yet compiled may delay one SET.
PAUSE_SECONDS = 0.005
BLOCKED_SECONDS = 0.05  # A command without a reply, beside a node that answers, is taken as blocked after this time.
LONG_READ_SECONDS = 0.5  # A longer read loses its client, and must then end.
MAX_STALL_SECONDS = 5
SET = encode(("SELECT", "9"), ("SET", "other", "1"))
PIPELINE = SET * 100  # It shows a cost that the first client adds to every write.


class Cost(NamedTuple):
    """In seconds of CPU time."""

    command: float
    stall: float
    wait: float


def runs(cases: Sequence[Case]) -> Iterator[tuple[Variant, str, bool]]:
    """Yields each variant with its user, and whether it has the larger size."""
    for group in by_given(cases):
        reads = [case for case in group if not case.spec.is_logged()]
        yield from ((variant, "permitted", True) for case in reads for variant in small_variants(case, SIZE.tenth()))
        for case in group:
            size = SIZE.tenth() if case.spec.is_logged() else SIZE
            yield from ((variant, "permitted", False) for variant in large_variants(case, size.tenth()))
            yield from ((variant, user, True) for variant, user in with_users(large_variants(case, size)))
        for size in SIZE.tenth(), SIZE:
            yield from ((variant, "permitted", size == SIZE) for case in reads if case.given and "readonly" in case.spec.flags
                        or case.spec.group in ("history", "cluster") for variant in data_variants(case, size))


def measure(target: Target, other: Client, variant: Variant, user: str) -> Cost:
    target.prepare(variant)
    client = target.connect(user)
    has_many = word_count(variant.command) >= SIZE.items
    readings = []

    def write(request: bytes) -> None:
        other.send(request)
        target.finish(other, MAX_STALL_SECONDS)
        readings.append(target.cpu())

    with client.socket:
        if own := target.own_commands(variant):
            client.send(encode(*own))
            target.finish(client)
        client.send(encode(variant.command))
        readings.append(target.cpu())
        active, seconds = time.monotonic(), 0.0
        while not client.is_done:
            turn_end = time.monotonic() + PAUSE_SECONDS
            while not client.is_done and time.monotonic() < turn_end:
                active = time.monotonic() if exchange([client], PAUSE_SECONDS) else active
            if client.is_done:
                readings.append(target.cpu())
            else:
                write(SET)
            seconds = readings[-1].commands - readings[0].commands
            if not client.is_done and time.monotonic() > active + BLOCKED_SECONDS and not exchange([client], 0):
                # A blocked client with many keys may still be joining its queues.
                if seconds > LONG_READ_SECONDS or not (has_many or target.info("stats", "long_reads_running")):
                    break
        if has_many:
            write(PIPELINE)
    if has_many:
        write(SET)
    while not client.is_done and target.info("stats", "long_reads_running"):
        if target.cpu_seconds() - readings[-1].total > MAX_STALL_SECONDS:
            raise Lost("the read goes on without its client")
        time.sleep(PAUSE_SECONDS)
    if user == "permitted" and (variant.spec.is_logged() or variant.spec.name.startswith(("import", "hotkeys"))):
        target.prepared = None
    turns = list(zip(readings, readings[1:]))
    return Cost(seconds, max(end.shared - start.shared for start, end in turns), max(end.total - start.total for start, end in turns))


def reference_seconds(target: Target) -> float:
    """The CPU time of an EXISTS with the larger number of keys. The first runs compile its code, and that of SET."""
    client, costs = target.connect(), []
    with client.socket:
        for request in [PIPELINE * 50] * 3 + [encode(("EXISTS", Repeat(("k" + COUNTER,), SIZE.items)))] * 10:
            began = target.cpu().commands
            client.send(request)
            target.finish(client)
            costs.append(target.cpu().commands - began)
    return statistics.median(costs[-5:])


def fault_of(cost: Cost, reference: float, tenth: Cost | None) -> str:
    if cost.stall > MAX_STALL_REFERENCES * reference:
        return f"a stall of {cost.stall * 1000:.0f} ms is {cost.stall / reference:.1f} times the reference"
    if tenth and cost.stall > max(reference, MAX_GROWTH * tenth.command):
        return f"a stall of {cost.stall * 1000:.0f} ms, though a tenth of the size takes {tenth.command * 1000:.1f} ms"
    return ""


def sweep_stalls(target: Target, cases: Sequence[Case], report: Report) -> None:
    smaller: dict[str, Cost] = {}
    stalls, growths = [], []
    reference = reference_seconds(target)
    print(f"stalls: the reference takes {reference * 1000:.0f} ms for {SIZE.items:,} keys")
    other, process = target.connect(), target.node.process
    for variant, user, is_larger in runs(cases):
        name, label = variant.spec.name, variant.label + f", {user}" * (user != "permitted")
        if name in report.lost:
            continue
        with report.case(name, label):
            if process is not target.node.process:
                other, process = target.connect(), target.node.process
            is_bound = user != "permitted" or not variant.spec.is_logged()
            cost, tenth = measure(target, other, variant, user), smaller.get(label) if is_larger else None
            if is_bound:
                for _ in range(TRIES - 1):
                    if fault_of(cost, reference, tenth) or cost.wait > TARGET_WAIT_SECONDS:
                        cost = Cost(*(min(both) for both in zip(cost, measure(target, other, variant, user))))
                sized = label + ", at a tenth" * (not is_larger)
                if fault := fault_of(cost, reference, tenth):
                    report.miss(f"{sized}: {fault}")
                target.rig.verdict.target(cost.wait <= TARGET_WAIT_SECONDS, f"stalls: {sized}: a SET waits {cost.wait * 1000:.0f} ms")
            if not is_larger:
                smaller[label] = cost
                continue
            growth = cost.command / tenth.command if tenth and tenth.command else 0
            text = (f"{cost.stall / reference:10.1f} {cost.stall * 1000:8.0f} {cost.wait * 1000:7.0f} {cost.command * 1000:7.0f} "
                    f"{f'{growth:.1f}' if growth else '':>6}  {label}")
            stalls += [(cost.stall / reference, name, text)] * is_bound
            growths += [(growth, name, text)] * (cost.command > reference)
    head = "references stall ms wait ms  CPU ms growth"
    report.table(f"{head}  unlogged case, by its stall", stalls)
    report.table(f"{head}  any case that takes longer than the reference, by its growth", growths)
