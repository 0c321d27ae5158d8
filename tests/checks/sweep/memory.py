"""A node with a heap of 512 MB must live through the sweep, and idle connections must then hold only what is counted.

Fifty connections send fifty large cases at once, and stay open. If a full collection then leaves more of the heap in
use than before, halving finds the case. All connections send that case at a size that could fill the heap. What stays
must be within the share that sweep-cases.txt names for the command.
"""
from __future__ import annotations

import contextlib
import os
import socket
import time
from collections.abc import Sequence
from pathlib import Path

from rig import BOUND_SECONDS, require, run
from sweep.cases import Case, Size, Variant, by_given, large_variants, with_users
from sweep.report import Report
from sweep.syntax import CLIENT
from sweep.target import HEAP_BYTES, Lost, Target, encode, exchange

CONNECTIONS = 50
SIZE, CROWD_SIZE = Size(10_000, 1_000_000), Size(20_000, 10_000_000)
NOISE_BYTES = 700_000
SLACK_BYTES = 24 << 20  # For what has a small fixed cap, such as compiled scripts and the entries of logs.
MAX_LEFT_BYTES = HEAP_BYTES // 4  # The node itself and its caches.
IDLE_SECONDS = 0.2

Request = tuple[Case, Variant, str]


def heap_bytes(target: Target) -> int:
    """After a full collection, without the overlay. It speaks to the JVM as jcmd does, which is too slow to start each time."""
    pid = target.node.process.pid
    if not os.path.exists(path := f"/tmp/.java_pid{pid}"):
        run("jcmd", pid, "VM.version")
        target.rig.callback(Path(path).unlink, missing_ok=True)
    with socket.socket(socket.AF_UNIX) as jvm:
        jvm.connect(path)
        jvm.sendall(b"1\0jcmd\0GC.run\0\0\0")
        assert jvm.recv(100).startswith(b"0"), "the JVM has refused a collection"
    return target.info("memory", "used_memory") - target.info("memory", "used_memory_overlay")


def is_logged(request: Request) -> bool:
    return request[0].spec.is_logged() and request[2] == "permitted"


def kept_bytes(target: Target, requests: Sequence[Request]) -> int:
    """Sends each request on a connection of its own. Returns what the heap has gained while they are still open.

    Logged commands also change the cache of entries, so for them it returns what the heap loses when their clients leave.
    """
    target.prepared = None
    target.prepare(requests[0][1])
    others = target.info("clients", "connected_clients")
    before = None if is_logged(requests[0]) else heap_bytes(target)
    with contextlib.ExitStack() as sockets:
        clients = [target.connect(user) for _, _, user in requests]
        for number, (client, (_, variant, _)) in enumerate(zip(clients, requests)):
            sockets.enter_context(client.socket)
            client.send(encode(*target.own_commands(variant), variant.command).replace(CLIENT.encode(), b"%02d" % number))
        deadline = time.monotonic() + BOUND_SECONDS
        while not all(client.is_done for client in clients):
            began = target.cpu_seconds()
            if not exchange(clients, IDLE_SECONDS) and target.cpu_seconds() - began < IDLE_SECONDS / 20:
                if not any(client.unsent for client in clients if not client.is_done):
                    break  # The others are blocked.
            if time.monotonic() > deadline:
                raise Lost("the requests do not end")
        during = heap_bytes(target)
    target.rig.until("the end of the clients", lambda: target.info("clients", "connected_clients") <= others, 0.005)
    return during - (heap_bytes(target) if before is None else before)


def keepers(target: Target, requests: Sequence[Request]) -> list[Request]:
    if not requests or kept_bytes(target, requests) < NOISE_BYTES:
        return []
    half = len(requests) // 2
    return keepers(target, requests[:half]) + keepers(target, requests[half:]) if half else list(requests)


def sweep_memory(target: Target, cases: Sequence[Case], report: Report) -> None:
    require("jcmd")
    suspects: list[Request] = []
    rows = []
    for group in by_given(cases):
        requests = [(case, variant, user) for case in group for variant, user in with_users(large_variants(case, SIZE))]
        suspects += [request for request in requests if request[0].spec.share and request[2] == "permitted"]
        requests = [request for request in requests if request not in suspects]
        kinds = [[request for request in requests if is_logged(request) == kind] for kind in (False, True)]
        for batch in (kind[start:start + CONNECTIONS] for kind in kinds for start in range(0, len(kind), CONNECTIONS)):
            report.cases += len(batch) - 1
            with report.case(batch[0][0].spec.name, f"{batch[0][1].label} to {batch[-1][1].label}"):
                suspects += keepers(target, batch)
    for case, variant, user in suspects:
        label = variant.label + f", {user}" * (user != "permitted")
        with report.case(case.spec.name, label):
            large = next(each for each in large_variants(case, CROWD_SIZE) if each.label == variant.label)
            kept = kept_bytes(target, [(case, large, user)] * CONNECTIONS)
            allowed = int(HEAP_BYTES * case.spec.share) * (user == "permitted") + SLACK_BYTES
            rows.append((kept / allowed, case.spec.name, f"{kept >> 20:7} {allowed >> 20:7}  {label}"))
            if kept > allowed:
                report.miss(f"{label}: {kept >> 20} MB stay, and {allowed >> 20} MB may")
    report.table("kept MB allowed  case, from all connections", rows)
    with report.case("", "the end"):
        target.prepared = None
        target.prepare(Variant(cases[0].spec, "", (), ()))
        left = heap_bytes(target)
        print(f"memory: without the clients, the heap holds {left >> 20} MB")
        if left > MAX_LEFT_BYTES:
            report.miss(f"{left >> 20} MB stay without any client")
