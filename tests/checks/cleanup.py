"""Destroying a neglected group and trimming its stream must succeed, and must not delay another client.

The delay is the CPU time that the node uses while the other client waits for one reply, without the JIT compiler.
The check then reads the old state from history, restores it with REWIND, and lets the sweeps delete the rows.
The module erasure has the other part.
"""
import argparse
import os
import time
from collections.abc import Callable

from erasure import erase_many
from rig import Rig, require_linux
from rig.costs import Bystander
from rig.servers import Node, start_server

PARTS = ["erase", "stream"]
MAX_WAIT_MS = 100
BATCH = 5000
ROWS_A_SWEEP = 2048
ADD = "for id = ARGV[1], ARGV[2] do redis.call('XADD', KEYS[1], id, 'job', id) end"
DELIVER = "return #redis.call('XREADGROUP', 'GROUP', 'g', ARGV[1], 'COUNT', ARGV[2], 'STREAMS', KEYS[1], '>')"


def measure(node: Node, title: str, other_command: str, work: Callable[[], object]) -> None:
    with (other := Bystander(node, other_command)):
        before = node.cpu_micros_without_jit()
        result = work()
        used_ms = (node.cpu_micros_without_jit() - before) / 1000
        time.sleep(0.5)
    print(f"{title}: {result}; {used_ms:.0f} ms of CPU time; another client waited {other.longest_millis:.0f} ms of it at most")
    node.rig.verdict.expect(other.longest_millis < MAX_WAIT_MS, f"{title}: another client waited too long")


def state_of(node: Node, key: str, *moment: str) -> list[object]:
    """The moment is AT and a time, or nothing."""
    reads = f"XLEN {key}", f"XRANGE {key} - + COUNT 3", f"XPENDING {key} g", f"XPENDING {key} g - + 3 worker0"
    with node.client() as client:
        client.response_callbacks.clear()
        replies = [client.execute_command(*moment, *read.split()) for read in reads]
    return [*replies[:3], [(entry_id, owner, count) for entry_id, owner, _, count in replies[3]]]


def await_sweeps(node: Node) -> str:
    """The leader logs one sweep after another, until no work is left."""
    indexes = [node.info("raft_applied_index")]
    node.call("CONFIG", "SET", "history-retention", 0)
    while len(indexes) < 3 or indexes[-1] > indexes[-3] + 1:
        time.sleep(1)
        indexes.append(node.info("raft_applied_index"))
    return f"{indexes[-1] - indexes[0]} entries"


def cleanup(rig: Rig) -> None:
    rig.option("--pending", 1_000_000, "entries of the stream, all of them pending")
    rig.option("--trimmed", 400_000, "entries that each of two trims removes")
    rig.option("--erased", 1_000_000, "keys that a node of 512 MB erases, and writes after its restart")
    rig.option("--parts", PARTS, "what to run", choices=PARTS)
    options = rig.parse()
    require_linux()
    if "erase" in options.parts:
        erase_many(rig, options.erased)
    if "stream" in options.parts:
        clean_stream(rig, options)


def clean_stream(rig: Rig, options: argparse.Namespace) -> None:
    flags = f"HEARTWOOD_OPTS={os.environ.get('HEARTWOOD_OPTS', '')} -Xmx1g"
    node = start_server(rig, "node", program=["env", flags, *rig.heartwood, "server"])
    node.call("XGROUP", "CREATE", "jobs", "g", 0, "MKSTREAM")
    for first in range(1, options.pending + 1, BATCH):
        node.call("EVAL", ADD, 1, "jobs", first, min(first + BATCH - 1, options.pending))
        node.call("EVAL", DELIVER, 1, "jobs", f"worker{first // BATCH % 10}", BATCH)
    old, moment = state_of(node, "jobs"), f"@{node.call('TIMELINE', 'NOW')[0]}"
    assert node.call("XPENDING", "jobs", "g")["pending"] == options.pending
    print(f"MEMORY USAGE: {node.call('MEMORY', 'USAGE', 'jobs') >> 20} MB")

    kept = options.pending - 2 * options.trimmed
    for command in "XGROUP DESTROY jobs g", f"XTRIM jobs MINID {options.trimmed + 1}", f"XTRIM jobs MAXLEN {kept}":
        measure(node, command, "SET other value", lambda: node.call(*command.split()))
    assert node.call("XLEN", "jobs") == kept and node.call("XINFO", "GROUPS", "jobs") == []
    assert state_of(node, "jobs", "AT", moment) == old, "history lacks the old state"
    node.call("REWIND", "jobs", "TO", moment, "AS", "restored")
    assert state_of(node, "restored") == old, "REWIND has not restored the old state"

    first_index = node.info("raft_applied_index")
    measure(node, "the sweeps", "GET other", lambda: await_sweeps(node))
    unlinked_rows = 2 * options.pending + 2 * options.trimmed
    assert node.info("raft_applied_index") - first_index >= unlinked_rows // (ROWS_A_SWEEP + 1), "too few sweeps have run"
    assert len(node.call("XRANGE", "jobs", "-", "+")) == kept and state_of(node, "restored") == old
    node.call("XDEL", "restored", options.trimmed + 2, options.pending - 1)  # The trim ends in a section with a gap.
    measure(node, "a trim after XDEL", "SET other value", lambda: node.call("XTRIM", "restored", "MINID", options.trimmed + 1))
