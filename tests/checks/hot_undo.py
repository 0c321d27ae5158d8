"""Beside a counter with a million later increments, a preview and a rewind must not delay another client."""
import subprocess
import time

from rig import Rig, require, require_linux
from rig.costs import Bystander
from rig.servers import start_server

MAX_WAIT_MS = 100  # Of the node's CPU time.


def hot_undo(rig: Rig) -> None:
    rig.option("--increments", 1_000_000, "of each of two counters, after the bad writes")
    options = rig.parse()
    require_linux()
    require("redis-benchmark")
    node = start_server(rig, "node")

    def increment(count: int) -> None:
        for command in ["INCR", "hits"], ["HINCRBY", "totals", "hits", "1"]:
            node.benchmark(f"-n {count} -P 50 -c 10", *command)

    node.call("SET", "price", 10)
    to = node.call("TIMELINE", "NOW")[0]
    for command in "SET price 0", "INCRBY hits 1000", "HINCRBY totals sales 1000":
        node.call(*command.split(), client_name="bad")
    increment(10_000)
    until = node.call("TIMELINE", "NOW")[0]
    increment(options.increments)

    for flags in "--match price --dry-run", "--match price --yes", "--client bad --dry-run", "--client bad --yes":
        with (other := Bystander(node, "SET other value")):
            undo = subprocess.run([*map(str, rig.heartwood), "rewind", "-p", str(node.port), "--to", f"@{to}", "--until", f"@{until}",
                                   *flags.split()], stdout=subprocess.PIPE, text=True, check=False)
        report = undo.stdout
        assert undo.returncode == (4 if "--client" in flags else 0), report  # A merge leaves the counter wrong.
        millis = 1000 * max(write.replied - write.sent for write in other.acknowledged)
        text = f"{flags}: another client waited up to {millis:.0f} ms, and {other.longest_millis:.0f} ms of CPU time"
        print(f"{text}, in {time.monotonic() - other.began:.1f} s")
        rig.verdict.expect(other.longest_millis < MAX_WAIT_MS, text)
        rig.verdict.expect_in_time(millis < 2000, text)
        rig.verdict.target(millis < MAX_WAIT_MS, text)
    assert node.call("GET", "price") == b"10" and node.call("HGET", "totals", "sales") is None, report
    assert "added 1000" in report, report
