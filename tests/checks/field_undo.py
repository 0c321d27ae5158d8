"""An undo of one field in a large hash writes that field, and no copy of the hash."""
import itertools
import time

from rig import Rig, run
from rig.servers import Node, force_checkpoint, send_all, start_server

MAX_BYTES = 100_000
FIGURES = "history_written_bytes", "data_bytes"
VALUE = "v" * 100


def figures(node: Node) -> list[int]:
    force_checkpoint(node)
    time.sleep(2)  # A node samples its size once a second.
    return [node.info(name) for name in FIGURES]


def field_undo(rig: Rig) -> None:
    rig.option("--fields", 50_000, "of the hash", least=2000)
    count = rig.parse().fields
    node = start_server(rig, "node")
    for number, (options, has_later_write) in enumerate(itertools.product(["--field f7", "--client bad", ""], [False, True])):
        key = f"hash:{number}"
        send_all(node, (["HSET", key, f"f{field}", VALUE] for field in range(count)))
        to = node.call("TIMELINE", "NOW")[0]
        node.call("HSET", key, "f7", "wrong", client_name="bad")
        until = node.call("TIMELINE", "NOW")[0]
        if has_later_write:
            node.call("HSET", key, "f8", "later")
            options += " --on-conflict merge"
        before = figures(node)
        run(*rig.heartwood, "rewind", "-p", node.port, "--match", key, "--to", f"@{to}", "--until", f"@{until}", "--yes", *options.split())
        written, stored = (end - start for start, end in zip(before, figures(node)))
        assert node.call("HMGET", key, "f7", "f8") == [VALUE.encode(), b"later" if has_later_write else VALUE.encode()]
        assert node.call("HLEN", key) == count
        text = (f"one field of {count:,}, {options.strip() or 'no option'}{', after a later write' * has_later_write}: "
                f"{written:,} bytes written, and {stored:,} more stored")
        print(text, flush=True)
        rig.verdict.expect(0 < written < MAX_BYTES and stored < MAX_BYTES, text)
