"""Plays one seed: good traffic, incidents, the list of writers and its undos."""
from __future__ import annotations

import json
import shlex
import time
from collections import Counter
from collections.abc import Callable, Iterator, Sequence
from typing import Any

from incidents.oracle import read_all
from incidents.shop import INCIDENTS, RECORDS, Shop
from incidents.user import User
from rig import Rig, run
from rig.servers import Server

TICKS = 50
MIN_KEYS, FIRST_ROWS = 500, 5
NOTICED_KEYS = 1000
SHOWN_FAULTS = 3


def plan(shop: Shop, seed: int) -> dict[str, tuple[int, Iterator[None]]]:
    """The incidents with their first ticks. Half of the seeds have one, and the others two or three that overlap."""
    names = list(INCIDENTS)
    first = names.pop(seed % len(names))
    others = shop.random.sample(names, shop.random.randint(1, 2)) if seed // len(INCIDENTS) % 2 else []
    middle = shop.random.randrange(TICKS // 3, TICKS // 2)
    planned = {}
    for name in first, *others:
        size = shop.random.randrange(100, MIN_KEYS) if shop.random.random() < 0.1 else shop.random.randrange(MIN_KEYS, RECORDS)
        numbers, ticks = shop.random.sample(range(RECORDS), size), shop.random.randint(3, TICKS // 3)
        batches = [numbers[position::ticks] for position in range(ticks)]
        planned[name] = middle - shop.random.randrange(1, ticks), INCIDENTS[name](shop, name, batches)
    return planned


def run_ticks(count: int, tick_seconds: float, tick: Callable[[int], None]) -> None:
    """The server compares an interval with the time before it, so the traffic needs a steady rate."""
    for number in range(count):
        end = time.monotonic() + tick_seconds
        tick(number)
        time.sleep(max(0.0, end - time.monotonic()))


def play(rig: Rig, seed: int, servers: Sequence[Server], totals: Counter[str], fail_over: Callable[[Shop], None] | None = None) -> None:
    """The first server stays up. The counts of the seed are added to the totals."""
    shop = Shop(seed, servers)
    shop.fill()
    planned = plan(shop, seed)
    failover_tick = max(first for first, _ in planned.values()) + 1
    tick_seconds = 0.06 if fail_over else 0.015

    def tick(number: int) -> None:
        shop.tick()
        if fail_over and number == failover_tick:
            fail_over(shop)
        for first, steps in planned.values():
            if number >= first:
                next(steps, None)

    run_ticks((3 if fail_over else 2) * TICKS, tick_seconds, lambda _: shop.tick())
    since = shop.revision()
    run_ticks(TICKS, tick_seconds, tick)
    until = shop.revision()
    shop.close()

    server = servers[0]
    check_notice(rig, seed, shop, since)
    with open(rig.directory / "writers.log", "w") as notes:
        listed = run(*rig.heartwood, "writers", "-p", server.port, "--since", f"@{since}", "--until", f"@{until}", "--json", stderr=notes)
    judge(rig, seed, shop, [json.loads(line) for line in listed.splitlines()], totals)


def report(rig: Rig, holds: bool, otherwise: str) -> None:
    """Prints a failure at once, because the verdict may be many minutes away."""
    if not holds:
        print(otherwise)
    rig.verdict.expect(holds, otherwise)


def check_notice(rig: Rig, seed: int, shop: Shop, since: int) -> None:
    notices = [value for name, value in shop.lasting.call("INFO", "history").items()
               if name.startswith("history_deletion") and value["revision"] > since]
    deleted = len(shop.oracle.damaged.get("cleanup", ()))
    expected = [deleted] if deleted >= NOTICED_KEYS else []
    if expected and len(notices) <= 1 and all(NOTICED_KEYS <= notice["keys"] <= deleted for notice in notices):
        revisions = [revision for name, each in shop.bad_revisions if name == "cleanup" for revision in each]
        before, after = (shop.lasting.call("AT", f"@{revision}", "DBSIZE") for revision in (min(revisions) - 1, max(revisions)))
        if 2 * (before - after) < deleted:  # A notice begins and grows only while the database shrinks by half of its keys.
            print(f"seed {seed}: a cleanup of {deleted} keys has shrunk the database only by {before - after}, and has {len(notices)} notices")
            return
    report(rig, [notice["keys"] for notice in notices] == expected, f"seed {seed}: a cleanup of {deleted} keys has the notices {notices}")


def judge(rig: Rig, seed: int, shop: Shop, rows: list[dict[str, Any]], totals: Counter[str]) -> None:
    """A row is an incident's if it begins or ends with one of its writes."""
    oracle, user = shop.oracle, User(rig, shop.lasting)
    before = read_all(shop.lasting)
    ranks: dict[str, int] = {}
    named: set[str] = set()
    undos = []
    for rank, row in enumerate(rows, 1):
        incidents = shop.incidents_at(row["first"], row["last"]) if row["undo"] else set()
        totals["rows of good traffic with an undo"] += bool(row["undo"]) and not incidents
        if incidents:
            ranks = dict.fromkeys(incidents, rank) | ranks
            undos.append(shlex.join(row["undo"]))
            named |= user.undo(row["undo"], saves_conflicts=True).named
    faults = [*user.faults, *oracle.faults(before, read_all(shop.lasting), ranks, named)]

    is_missed = any(len(keys) >= MIN_KEYS and ranks.get(name, FIRST_ROWS + 1) > FIRST_ROWS for name, keys in oracle.damaged.items())
    totals.update({"seeds": 1, "seeds with a missed incident": is_missed, "incidents": len(oracle.damaged), "undos": len(undos),
                   "damaged keys": len(set().union(*(oracle.damaged[name] for name in ranks))), "named keys": len(named)})
    found = ", ".join(f"{name} of {len(keys)} keys in row {ranks.get(name, 'none')}" for name, keys in oracle.damaged.items())
    print(f"seed {seed}: {found}; {len(undos)} undos named {len(named)} keys")
    if is_missed or faults:
        print(*map(json.dumps, rows), sep="\n")
    report(rig, not faults, "\n  ".join([f"seed {seed} has {len(faults)} faults after:", *undos, *faults[:SHOWN_FAULTS]]))
