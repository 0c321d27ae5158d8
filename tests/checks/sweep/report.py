"""Collects the figures of one part of the sweep, and prints the worst."""
from __future__ import annotations

import contextlib
import time
from collections.abc import Iterator

import redis

from sweep.target import Lost, Target

PROGRESS_SECONDS = 15


class Report:
    def __init__(self, part: str, target: Target, shown_rows: int) -> None:
        self.part, self.target, self.shown_rows = part, target, shown_rows
        self.lost: set[str] = set()  # Each further case of these commands might cost another node.
        self.cases, self.printed = 0, time.monotonic()

    @contextlib.contextmanager
    def case(self, name: str, label: str) -> Iterator[None]:
        """If the node is lost in the block, that is a miss, and the sweep goes on with a new node."""
        self.cases += 1
        if time.monotonic() > self.printed + PROGRESS_SECONDS:
            self.printed = time.monotonic()
            print(f"{self.part}: case {self.cases}, {name}")
        try:
            yield
        except (Lost, redis.ConnectionError, redis.TimeoutError) as error:
            self.miss(f"{label}: {error}")
            self.lost.add(name)
            self.target.start()

    def miss(self, text: str) -> None:
        self.target.rig.verdict.expect(False, f"{self.part}: {text}")
        print(f"MISSED {self.part}: {text}")

    def table(self, head: str, rows: list[tuple[float, str, str]]) -> None:
        """Takes a figure, a command's name and a text for each row. Prints the worst row of the worst commands."""
        worst = {name: (figure, text) for figure, name, text in sorted(rows)}
        print(f"\n{self.part}, {self.cases} cases\n{head}")
        print(*(text for _, text in sorted(worst.values(), reverse=True)[:self.shown_rows]), "", sep="\n")
