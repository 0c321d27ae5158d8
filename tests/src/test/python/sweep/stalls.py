"""Beside any unlogged command, another client's SET must wait less than 100 ms of the node's CPU time.

Logged commands have no such target, because the log orders them. They run at a tenth of the size, to show their growth.
"""
from __future__ import annotations

import time
from collections.abc import Iterator, Sequence

from sweep.cases import Case, Size, Variant, by_given, data_variants, large_variants, small_variants, with_users
from sweep.report import Report
from sweep.target import Client, Lost, Target, encode, exchange

MAX_WAIT_SECONDS = 0.1
SIZE = Size(100_000, 1_000_000)
TRIES = 3  # A collection or code that is not yet compiled may delay one SET.
PAUSE_SECONDS = 0.005
BLOCKED_SECONDS = 0.05  # A command without a reply, beside a node that answers, is taken as blocked after this time.
LONG_READ_SECONDS = 0.5  # A longer read loses its client, and must then end.
MAX_STALL_SECONDS = 5
SET = encode(("SELECT", "9"), ("SET", "other", "1"))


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


def measure(target: Target, other: Client, variant: Variant, user: str) -> tuple[float, float]:
    """Returns the CPU time of the command, and the longest wait of the other client."""
    target.prepare(variant)
    client = target.connect(user)
    with client.socket:
        if own := target.own_commands(variant):
            client.send(encode(*own))
            target.finish(client)
        client.send(encode(variant.command))
        began = since = target.cpu_seconds()
        longest, active = 0.0, time.monotonic()
        while not client.is_done:
            turn_end = time.monotonic() + PAUSE_SECONDS
            while not client.is_done and time.monotonic() < turn_end:
                active = time.monotonic() if exchange([client], PAUSE_SECONDS) else active
            if not client.is_done:
                other.send(SET)
                target.finish(other, MAX_STALL_SECONDS)
            now = target.cpu_seconds()
            longest, since = max(longest, now - since), now
            if not client.is_done and time.monotonic() > active + BLOCKED_SECONDS and not exchange([client], 0):
                if now - began > LONG_READ_SECONDS or not target.info("stats", "long_reads_running"):
                    break
    while not client.is_done and target.info("stats", "long_reads_running"):
        if target.cpu_seconds() - since > MAX_STALL_SECONDS:
            raise Lost("the read goes on without its client")
        time.sleep(PAUSE_SECONDS)
    if user == "permitted" and (variant.spec.is_logged() or variant.spec.name.startswith(("import", "hotkeys"))):
        target.prepared = None
    return since - began, longest


def sweep_stalls(target: Target, cases: Sequence[Case], report: Report) -> None:
    smaller: dict[str, float] = {}
    waits, growths = [], []
    other, process = target.connect(), target.node.process
    for variant, user, is_larger in runs(cases):
        name, label = variant.spec.name, variant.label + f", {user}" * (user != "permitted")
        if name in report.lost:
            continue
        with report.case(name, label):
            if process is not target.node.process:
                other, process = target.connect(), target.node.process
            is_bound = user != "permitted" or not variant.spec.is_logged()
            seconds, wait = measure(target, other, variant, user)
            for _ in range(TRIES - 1):
                if is_bound and MAX_WAIT_SECONDS < wait < TRIES * TRIES * MAX_WAIT_SECONDS:
                    again = measure(target, other, variant, user)
                    seconds, wait = min(seconds, again[0]), min(wait, again[1])
            if is_bound and wait > MAX_WAIT_SECONDS:
                report.miss(f"{label}{', at a tenth' * (not is_larger)}: a SET waits {wait * 1000:.0f} ms")
            if not is_larger:
                smaller[label] = seconds
                continue
            growth = seconds / smaller[label] if smaller.get(label) else 0
            text = f"{wait * 1000:7.0f} {seconds * 1000:7.0f} {f'{growth:.1f}' if growth else '':>6}  {label}"
            waits += [(wait, name, text)] * is_bound
            growths += [(growth, name, text)] * (seconds > MAX_WAIT_SECONDS / 2)
    report.table("wait ms  CPU ms growth  unlogged case, by the wait", waits)
    report.table("wait ms  CPU ms growth  any case above 50 ms, by its growth", growths)
