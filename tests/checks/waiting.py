"""What blocked clients cost one node in CPU time: while nothing happens, and for each job, beside the last release and Redis.

A node without clients has a cost of its own, for its ticks. So each idle case is compared with that.
A client that needs the safety net to wake up causes an ERROR line, which fails the case.
"""
from __future__ import annotations

import contextlib
import resource
import socket
import statistics
import time
from collections.abc import Callable, Iterator

from rig import BOUND_SECONDS, HOST, Rig, peer
from rig.costs import Costs
from rig.servers import Node, encode, start_server

MAX_IDLE_PERCENT = 2
MAX_GROWTH = 1.5  # Of the cost for each queue or group.
MAX_REDIS_RATIO = 5
COUNT = 1000
STREAMS = [f"s{number}" for number in range(COUNT)]
GROUP = ["XREADGROUP", "GROUP", "g", "me", "BLOCK", 0]
CLAIM = [*GROUP, "CLAIM", 3_600_000]

# The command of each client.
IDLE: dict[str, list[list[object]]] = {
    "1,000 clients in BLPOP": [["BLPOP", f"q{number}", 3600] for number in range(COUNT)],
    "1,000 clients with CLAIM": [[*CLAIM, "STREAMS", stream, ">"] for stream in STREAMS],
    "1,000 clients in WAIT": [["WAIT", 1, 0]] * COUNT,
    "1,000 readers of the feed": [["XREAD", "BLOCK", 3_600_000, "STREAMS", f"__changes__:{name}", "$"] for name in STREAMS],
    "XREAD of 1,000 streams": [["XREAD", "BLOCK", 0, "STREAMS", *STREAMS, *"$" * COUNT]],
    "XREADGROUP of 1,000 streams": [[*GROUP, "STREAMS", *STREAMS, *">" * COUNT]],
    "the same with CLAIM": [[*CLAIM, "STREAMS", *STREAMS, *">" * COUNT]],
}


@contextlib.contextmanager
def connections(node: Node, count: int) -> Iterator[list[socket.socket]]:
    with contextlib.ExitStack() as stack:
        yield [stack.enter_context(socket.create_connection((HOST, node.port), BOUND_SECONDS)) for _ in range(count)]
    await_blocked(node, 0)


def await_blocked(node: Node, count: int) -> None:
    client = node.client()
    node.rig.until(f"{count} blocked clients", lambda: client.info("clients")["blocked_clients"] == count, 0.02)
    client.close()


def receive_job(worker: socket.socket) -> None:
    reply = b""
    while not reply.endswith(b"job\r\n"):
        part = worker.recv(1 << 16)
        assert part and not part.startswith(b"-"), part
        reply += part


def idle_percent(node: Node, commands: list[list[object]], seconds: int) -> float:
    with connections(node, len(commands)) as clients:
        for client, command in zip(clients, commands):
            client.sendall(encode(command))
        await_blocked(node, len(commands))
        percents = []
        for _ in range(seconds):
            before, began = node.cpu_micros_without_jit(), time.monotonic()
            time.sleep(1)
            percents.append((node.cpu_micros_without_jit() - before) / (time.monotonic() - began) / 1e4)
        return statistics.median(percents)


def job_millis(node: Node, queue_count: int) -> float:
    """One worker waits on all queues, and each job comes to the last one. The figure includes both commands."""
    jobs = 100
    pop = encode(["BRPOP", *(f"q{number}" for number in range(queue_count)), 0])
    producer = node.client()
    with connections(node, 1) as (worker,):
        before = node.cpu_micros_without_jit()
        for _ in range(jobs):
            worker.sendall(pop)
            time.sleep(queue_count / 200_000)  # The worker begins to wait.
            producer.lpush(f"q{queue_count - 1}", "job")
            receive_job(worker)
        return (node.cpu_micros_without_jit() - before) / jobs / 1000


def xadd_millis(node: Node, group_count: int) -> float:
    """Each group has one waiting consumer. The figure ends when all have the entry."""
    producer, key, costs = node.client(), f"fan{group_count}", []
    if not producer.exists(key):
        pipeline = producer.pipeline(transaction=False)
        for number in range(group_count):
            pipeline.xgroup_create(key, f"g{number}", "$", mkstream=True)
        pipeline.execute()
    with connections(node, group_count) as workers:
        for _ in range(3):
            for number, worker in enumerate(workers):
                worker.sendall(encode(["XREADGROUP", "GROUP", f"g{number}", "me", "BLOCK", 0, "STREAMS", key, ">"]))
            await_blocked(node, group_count)
            before = node.cpu_micros_without_jit()
            producer.xadd(key, {"f": "job"})
            for worker in workers:
                receive_job(worker)
            costs.append((node.cpu_micros_without_jit() - before) / 1000)
    return statistics.median(costs)


# About 500 clients fit into the entry of an XADD, and each further one costs more. So both sizes lie far above that.
JOBS: dict[str, tuple[str, Callable[[Node, int], float], int, int]] = {
    "queues": ("a job for a worker on {:,} queues", job_millis, 100, 1000),
    "groups": ("an XADD that wakes {:,} groups", xadd_millis, 2000, 8000),
}


def waiting(rig: Rig) -> None:
    rig.option("--turns", 5, "of each node for each cost of a job, after as many to warm up", least=3)
    rig.option("--seconds", 5, "how long each idle case is measured", least=3)
    rig.option("--jobs", list(JOBS), "the costs of a job to measure", choices=JOBS)
    rig.option("--idle", list(IDLE), "the idle cases", choices=IDLE, metavar="TITLE")
    costs, flags = Costs(rig), ("--cluster-allow-cross-slot", "yes")
    options = costs.options
    resource.setrlimit(resource.RLIMIT_NOFILE, (resource.getrlimit(resource.RLIMIT_NOFILE)[1],) * 2)
    jobs = [JOBS[name] for name in options.jobs]
    for nodes in costs.rounds(*flags, peer=[peer("redis", "redis-server"), "--save", ""]):
        for title, measure, few, many in jobs:
            for count in many, few:
                turns = [[1000 * measure(node, count) for node in nodes] for _ in range(2 * options.turns)]
                costs.add(title.format(count), [statistics.median(column) for column in zip(*turns[options.turns:])])
    costs.report(peer="Redis without a disk")
    for title, _, few, many in jobs:
        (large, *_, theirs), small = costs.medians(title.format(many)), costs.medians(title.format(few))[0]
        rig.verdict.expect(large / many <= MAX_GROWTH * small / few, f"{title.format(many)}: {large / small:.1f} times the cost of {few:,}")
        rig.verdict.target(large <= MAX_REDIS_RATIO * theirs, f"{title.format(many)}: {large / theirs:.1f} times Redis' cost")

    # The checkpoint of these writes would fall into one of the cases.
    ours = start_server(rig, "idle", *flags, "--checkpoint-idle-seconds", 0)
    pipeline = ours.client().pipeline(transaction=False)
    for stream in STREAMS:  # Each has a pending entry, which is not idle for long enough.
        pipeline.xadd(stream, {"f": "v"}).xgroup_create(stream, "g", 0).xreadgroup("g", "other", {stream: ">"})
    pipeline.execute()
    print("\n| % of a core, while nothing happens | without the clients | with them | difference |\n|---|---|---|---|")
    idle_percent(ours, [], options.seconds)  # The JIT is still at work in this round.
    baselines, added = [], {}
    for title in options.idle:
        without, waits = idle_percent(ours, [], options.seconds), idle_percent(ours, IDLE[title], options.seconds)
        print(f"| {title} | {without:.2f} | {waits:.2f} | {waits - without:.2f} |")
        baselines.append(without)
        added[title] = waits - without
    noise = max(baselines) - min(baselines)
    for title, percent in added.items():
        text = f"{title}: {percent:.1f} % of a core while idle; runs without clients differ by {noise:.1f} %"
        rig.verdict.expect(percent < MAX_IDLE_PERCENT + noise, text)
        if MAX_IDLE_PERCENT <= percent < MAX_IDLE_PERCENT + noise:
            rig.verdict.doubts.append(text)
