"""Measures what a node keeps on its heap. It needs jcmd."""
from __future__ import annotations

from rig import run
from rig.servers import Node


def live_objects(node: Node) -> str:
    """The histogram of what a full collection leaves."""
    return run("jcmd", node.process.pid, "GC.class_histogram")


def live_bytes(node: Node) -> int:
    return int(live_objects(node).split()[-1])


def await_merges(node: Node) -> None:
    """A merge of history holds over a megabyte, and is paced, so the node looks idle meanwhile."""
    merged: list[int] = []

    def have_ended() -> bool:
        merged.append(node.info("history_merged_bytes"))
        return merged[-2:] == [merged[-1]] * 2 and ".RunMerge\n" not in live_objects(node)

    node.rig.until("the end of history's merges", have_ended, 2, 600)
