"""Plays one seed of the shop's own mistakes. A user finds and undoes each one while the shop keeps selling."""
from __future__ import annotations

import fnmatch
import random
import time
from collections import Counter
from collections.abc import Callable, Collection, Sequence

from incidents.mistakes import EXCLUSIVE, FIELD, MEMBER, MISTAKES, NOTICED, QUEUE, SellingShop
from incidents.oracle import VALUE, read_all
from incidents.seeds import SHOWN_FAULTS, report, run_ticks
from incidents.shop import Shop
from incidents.user import Undo, User
from rig import Rig, require
from rig.servers import Server

TICKS, TICK_SECONDS = 20, 0.015
MIN_REPAIRED = 0.99

Commands = Sequence[Sequence[str]]


def plan(seed: int) -> list[str]:
    """Half of the seeds have one mistake, and the others two or three."""
    choices, names = random.Random(f"plan {seed}"), [list(MISTAKES)[seed % len(MISTAKES)]]
    for _ in range(choices.randint(1, 2) if seed // len(MISTAKES) % 2 else 0):
        names.append(choices.choice([name for name in MISTAKES if name not in names and all({name, each} not in EXCLUSIVE for each in names)]))
    return [name for name in MISTAKES if name in names]


def plant(shop: SellingShop, names: Sequence[str], fail_over: Callable[[Shop], None] | None) -> dict[str, tuple[int, int]]:
    """Returns the revisions before and after each mistake. All of them are going on at the middle tick."""
    lengths = {name: shop.random.randint(4, TICKS // 2) for name in names}
    first_ticks = {name: TICKS // 2 - shop.random.randrange(1, lengths[name] - 1) for name in names}
    running = {name: MISTAKES[name](shop, name, lengths[name]) for name in names}
    spans: dict[str, tuple[int, int]] = {}

    def tick(number: int) -> None:
        shop.tick()
        if fail_over and number == TICKS // 2:
            fail_over(shop)
        for name in [name for name in running if number >= first_ticks[name]]:
            first = spans[name][0] if name in spans else shop.revision()
            if next(running[name], "ended"):
                del running[name]
            spans[name] = first, shop.revision()

    run_ticks(TICKS + 2, TICK_SECONDS, tick)
    assert not running, f"{list(running)} have not ended"
    return spans


class Repair:
    """What the user does about the mistakes of a seed, with the oracle's judgement after each step."""

    def __init__(self, rig: Rig, shop: SellingShop, totals: Counter[str]) -> None:
        self.shop, self.totals, self.user = shop, totals, User(rig, shop.lasting, shop.tick)
        self.undone: set[str] = set()
        self.named: set[str] = set()  # By the undos of the undone mistakes.
        self.results: list[str] = []

    def find(self, name: str, span: tuple[int, int], since: int, until: int) -> Commands:
        """The user knows the wrong field, the time of a deploy, and the hosts that got it."""
        hosts = self.shop.deployed.get(name, [])
        addresses = [word for host in hosts for word in ("--address", host)]
        if name in NOTICED:
            return self.user.notices(since)
        if name == "counter":
            rows = self.user.rows("writers", "--since", f"@{since}", "--until", f"@{until}")
            return [row["undo"] for row in rows if {*row["addresses"]} & {*hosts}]
        if name == "queue":
            return self.diff((since, until), QUEUE, None)
        if name == "two-fields":
            return self.diff((since, until), "product:1", "tax", *addresses)
        price = FIELD if name.endswith("field") else MEMBER
        key = f"{price.prefix}:1"
        # After a deletion, the keys may only have come or gone. Such rows show a part if the user asks for it.
        options = ["--field" if price == FIELD else "--path", price.part] if self.undone & {*NOTICED} else []
        if not self.undone and (narrowed := self.diff((since, self.shop.revision()), key, price.part, column="undo_interval")):
            self.totals["deploys whose time diff has found"] += 1
            return narrowed
        if not name.startswith("half"):
            return self.diff(span, key, price.part, *options)
        if suspected := self.diff(span, key, price.part, *options, column="undo_suspects"):
            self.totals["deploys whose hosts diff has suspected"] += 1
            return suspected
        return self.diff(span, key, price.part, *options, *addresses)

    def diff(self, span: tuple[int, int], key: str, field: str | None, *options: str, column: str = "undo") -> Commands:
        rows = self.user.rows("diff", "--from", f"@{span[0]}", "--to", f"@{span[1]}", *options)
        fitting = [row for row in rows if row["field"] == field and fnmatch.fnmatchcase(key, row["pattern"]) and row[column]]
        return list(dict.fromkeys(tuple(row[column]) for row in fitting))

    def undo(self, names: Collection[str], commands: Commands) -> list[Undo]:
        """Runs the commands as they were printed, and then those that they advise. Returns all runs."""
        step, after = " and ".join(names), self.undone | {*names}
        if not commands:  # That is right only if each bad write has failed for a missing key.
            self.judge(f"{step}, for which no tool has printed an undo", after, [])
            self.undone = after
            return []
        runs = last = [self.user.undo(words) for words in commands]
        if any(each.advised() for each in runs):
            self.judge(f"{step}, before the advice", after, runs, is_final=False)
            last = [self.user.undo(each.advised()) if each.advised() else each for each in runs]
            runs = runs + [each for each in last if each not in runs]
            self.totals["undos that needed the advised command"] += 1
        self.judge(step, after, last)
        self.undone, self.named = after, self.named.union(*(each.named for each in last))
        return runs

    def widen(self, name: str, commands: Commands) -> list[Undo]:
        """Runs the same commands without their --field."""
        wider = [[word for before, word in zip(["", *words], words) if "--field" not in (before, word)] for words in commands]
        return self.undo([f"{name}, widened"], wider)

    def take_back(self, runs: Sequence[Undo], undone: set[str], named: set[str], since: int) -> None:
        """Takes the undone mistakes, the named keys and the oracle's number of writes from before those runs."""
        self.named = named
        self.judge("taken back", undone, [self.user.undo(each.way_back()) for each in reversed(runs) if each.way_back()], since)

    def judge(self, step: str, undone: set[str], runs: Sequence[Undo], since: int = 0, is_final: bool = True) -> None:
        """Until a step is final, a key that it names may stay as it is."""
        shop, named = self.shop, set().union(*(each.named for each in runs))
        keys = read_all(shop.lasting, shop.database)
        waiting = keys.pop(QUEUE, {}).get(VALUE, "").split()[::-1]
        faults = list(shop.oracle.wrong_parts(keys, undone, named | self.named))
        faults += shop.jobs.faults(waiting, are_back=bool(undone & {"queue", "flush"}) and (is_final or QUEUE not in named))
        if is_final:
            repairs = shop.oracle.repairs(keys, self.undone, undone, since)
            missed = [place for place, is_right in repairs.items() if not is_right]
            if len(missed) > (1 - MIN_REPAIRED) * len(repairs):
                key, part = missed[0]
                faults.append(f"{len(missed)} of {len(repairs)} parts are not repaired, such as {part} of {key}: {shop.oracle.story(key)}")
            self.totals.update({"steps": 1, "parts to repair": len(repairs), "of them not repaired": len(missed), "named keys": len(named),
                                "steps with exit code 0": not any(each.code for each in runs)})
            self.results.append(f"{step}: {len(repairs) - len(missed)} of {len(repairs)} parts, {len(named)} keys named")
        shown = faults if len(faults) <= SHOWN_FAULTS else [*faults[:SHOWN_FAULTS - 1], f"{len(faults) - SHOWN_FAULTS} more", faults[-1]]
        self.user.faults += [f"{step}: {fault}" for fault in shown]


def play_mistakes(rig: Rig, seed: int, servers: Sequence[Server], totals: Counter[str], fail_over: Callable[[Shop], None] | None) -> None:
    """The first server stays up. The last undo of the seed is taken back."""
    require("redis-cli", "xargs")
    began, names = time.monotonic(), plan(seed)
    shop = SellingShop(seed, servers, names)
    shop.fill()
    run_ticks(3 * TICKS if "counter" in names else TICKS // 2, TICK_SECONDS, lambda _: shop.tick())  # Only writers needs a baseline.
    since = shop.revision()
    spans = plant(shop, names, fail_over)
    until = shop.revision()

    repair, noticed = Repair(rig, shop, totals), [name for name in names if name in NOTICED]
    repair.judge("before any undo", set(), [], is_final=False)
    assert not repair.user.faults, f"the oracle differs from the node in seed {seed}: {repair.user.faults}"
    steps = [noticed] * bool(noticed) + [[name] for name in names if name not in noticed]
    for step in steps:
        commands = repair.find(step[0], spans[step[0]], since, until)
        before = repair.undone, repair.named, shop.oracle.write_count
        runs = repair.undo(step, commands)
        if step == ["two-fields"] and not repair.user.faults:
            runs += repair.widen(step[0], commands)
        if repair.user.faults:  # They would show again in each further step.
            break
    else:
        repair.take_back(runs, *before)
    shop.close()

    totals.update({"seeds": 1, "failed seeds": bool(repair.user.faults), "mistakes": len(names), "deleted jobs": len(shop.jobs.deleted)})
    print(f"seed {seed}, {time.monotonic() - began:.0f} s: {'; '.join(repair.results)}")
    if repair.user.faults:
        repair.user.save_transcript(seed)
    report(rig, not repair.user.faults, "\n  ".join([f"seed {seed} with {', '.join(names)} has faults:", *repair.user.faults]))
