"""Mass deletions and their undos beside a busy cache: a part of cache_space."""
from __future__ import annotations

import argparse
import itertools
import os
import random
import time
from typing import Any

import redis

from rig import HOST, Rig, run
from rig.servers import Node, send_all
from rig.writer import Writer

MB = 1 << 20
PAGE_BYTES = 5000
PAGES_A_BATCH = 40
MAX_BACKLOG_SECONDS = 0.2
CACHE_REFUSALS = "on cache keys", "write to the cache"

# The size of a value, and how many of them take about 40 MB of pages.
CATALOGS = (1000, 24_000), (2000, 10_000), (20_000, 2000)


def delete_and_undo(rig: Rig, node: Node, options: argparse.Namespace) -> None:
    """No lasting write may be refused, and the moment after each deletion must outlive its undo."""
    cache = fill_cache(rig, node, options.rate)
    client: Any = node.client()
    jobs = Writer(rig, lambda number: client.lpush("jobs", number), 0.02)
    rig.until("the first eviction", lambda: node.info("cache_evicted_keys"), 0.2, 600)
    end, steps, least_history = time.monotonic() + options.seconds, set(), float("inf")
    for number in itertools.takewhile(lambda _: time.monotonic() < end, itertools.count()):
        size, count = CATALOGS[number // 2 % len(CATALOGS)]
        keys = [f"item:{i}" for i in range(count)]
        if number % 2 == 0:
            delete(node, [f"item:{i}" for i in range(CATALOGS[0][1])], 1000)
            send_all(node, (["SET", key, os.urandom(size // 2).hex()] for key in keys))
        before = node.info("history_revision")
        delete(node, keys, random.Random(number).choice([10, 1000, count]))
        after = node.info("history_revision")
        run(*rig.heartwood, "rewind", "-h", HOST, "-p", node.port, "--match", "item:*", "--yes", "--to", f"@{before}", "--until", f"@{after}")
        assert node.call("EXISTS", *keys) == count, "the undo has not restored all keys"
        jobs.await_writes(100)  # The cuts that the undo causes have followed by then.
        info = node.call("INFO", "all")
        steps.add(str(info.get("space_step")))
        least_history = min(least_history, info["history_bytes"])
        assert not jobs.errors, f"{len(jobs.errors)} lasting writes were refused: {jobs.errors[0]}"
        assert info["history_horizon_revision"] <= after, f"undo {number} has lost its way back, with {info['history_bytes'] // MB} MB of history"
    for writer in cache, jobs:
        writer.finish()
    assert all(any(text in error for text in CACHE_REFUSALS) for error in cache.errors), set(cache.errors)
    batches = len(cache.acknowledged) + len(cache.errors)
    rate = batches * PAGES_A_BATCH * PAGE_BYTES / MB / (time.monotonic() - cache.began)
    print(f"  {number + 1} undos; 0 of {len(jobs.acknowledged)} lasting writes refused; the cache was sent {rate:.1f} MB a second, and"
          f" refused {len(cache.errors)} of {batches} batches; at least {least_history / MB:.0f} MB of history; steps: {' '.join(sorted(steps))}")
    rig.verdict.target(rate >= 0.9 * options.rate, f"the cache was sent only {rate:.1f} MB a second")


def fill_cache(rig: Rig, node: Node, megabytes_a_second: int) -> Writer:
    client: redis.Redis[bytes] = node.client()
    value, due = os.urandom(PAGE_BYTES), time.monotonic()

    def write(batch: int) -> None:
        # A refusal takes no time. So if lost time were made up without a limit, one short refusal would get the whole backlog.
        nonlocal due
        due = max(due + PAGES_A_BATCH * PAGE_BYTES / (megabytes_a_second * MB), time.monotonic() - MAX_BACKLOG_SECONDS)
        time.sleep(max(0.0, due - time.monotonic()))
        client.mset({f"page:{batch}:{i}": value for i in range(PAGES_A_BATCH)})

    return Writer(rig, write)


def delete(node: Node, keys: list[str], batch: int) -> None:
    send_all(node, (["DEL", *keys[first:first + batch]] for first in range(0, len(keys), batch)))
