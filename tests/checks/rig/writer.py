"""The client that writes while a case does something to its servers."""
from __future__ import annotations

import itertools
import threading
import time
from collections.abc import Callable
from typing import NamedTuple

import redis

from rig import Rig


class Write(NamedTuple):
    """Its times are those of time.monotonic."""

    number: int
    sent: float
    replied: float


class Writer:
    """Calls a function with 0, 1, 2 and so on, in its own thread. It never repeats a number. A with block finishes it."""

    def __init__(self, rig: Rig, write: Callable[[int], object], pause_seconds: float = 0,
                 failures: tuple[type[Exception], ...] = (redis.RedisError,)) -> None:
        """The failures go into the list of errors. Any other exception fails the case."""
        self.rig, self.began = rig, time.monotonic()
        self.last_attempt = self.began
        self.acknowledged: list[Write] = []
        self.errors: list[str] = []
        self.paused = threading.Lock()  # While a case holds it, no write is in flight.
        self.ended = threading.Event()
        self.thread = threading.Thread(target=self._run, args=(write, pause_seconds, failures), daemon=True)
        rig.callback(self.ended.set)
        self.thread.start()

    def __enter__(self) -> Writer:
        return self

    def __exit__(self, failure: object, *_: object) -> None:
        if not failure:
            self.finish()

    def _run(self, write: Callable[[int], object], pause_seconds: float, failures: tuple[type[Exception], ...]) -> None:
        for number in itertools.takewhile(lambda _: not self.ended.wait(pause_seconds), itertools.count()):
            with self.paused:
                sent = time.monotonic()
                try:
                    write(number)
                    self.acknowledged.append(Write(number, sent, time.monotonic()))
                except failures as error:
                    self.errors.append(str(error))
                except Exception as error:
                    self.rig.verdict.failures.append(f"a writer has ended with {error!r}")
                    return
                self.last_attempt = time.monotonic()

    def has_written(self, since: float, count: int = 1) -> bool:
        """Counts only writes that were sent after that time."""
        assert self.thread.is_alive(), "the writer has ended"
        return len(self.acknowledged) >= count and self.acknowledged[-count].sent > since

    def await_writes(self, count: int = 1) -> None:
        now = time.monotonic()
        self.rig.until(f"{count} further writes", lambda: self.has_written(now, count))

    def finish(self) -> None:
        self.ended.set()
        self.thread.join()

    def longest_gap_seconds(self, since: float = 0) -> float:
        """The longest time without an acknowledgement that ended after that time."""
        times = [self.began, *(write.replied for write in self.acknowledged), self.last_attempt]
        return max(end - start for start, end in zip(times, times[1:]) if end > since)
