"""Measures SET on one node with many keys, the restart after kill -9, a scrub and a defrag."""
import subprocess
import time
from pathlib import Path

from rig import HOST, Rig, require, require_linux
from rig.servers import Node, start_server

FIELDS = "state_bytes state_free_bytes overlay_limit_bytes replay_estimate_ms checkpoint_wait_ms rdb_saves".split()


def describe(node: Node) -> str:
    return " ".join(f"{name}={value}" for name, value in node.call("INFO", "everything").items() if name in FIELDS)


def written_bytes(node: Node) -> int:
    """The bytes that were passed to write calls, replies included."""
    return int(Path(f"/proc/{node.process.pid}/io").read_text().split("wchar:")[1].split()[0])


def load(node: Node, keys: int) -> None:
    script = f"""BEGIN {{ v = sprintf("%0100d", 0); for (i = 0; i < {keys}; i++) printf "SET key:%012d %s\\r\\n", i, v }}"""
    with subprocess.Popen(["awk", script], stdout=subprocess.PIPE) as lines:
        command = ["redis-cli", "-h", HOST, "-p", str(node.port), "--pipe"]
        subprocess.run(command, stdin=lines.stdout, check=True, stdout=subprocess.DEVNULL)


def scrub(node: Node) -> None:
    """Times the second scrub. The first follows the crash, before a checkpoint has stored all rows."""
    node.call("CONFIG", "SET", "checkpoint-idle-seconds", 1)
    while node.info("scrub_passes") < 1 or node.info("replay_estimate_ms") > 0:
        time.sleep(0.2)
    micros = node.cpu_micros()
    node.call("CONFIG", "SET", "scrub-interval", 1)
    while node.info("scrub_passes") < 2:
        time.sleep(0.2)
    node.call("CONFIG", "SET", "scrub-interval", 0)
    rows, seconds = node.info("scrub_last_rows"), node.info("scrub_last_time_ms") / 1000
    used = node.info("state_bytes") - node.info("state_free_bytes")
    print(f"scrub: {rows} rows in {seconds:.1f} s, {rows / seconds:.0f} rows and {used / seconds / 1e6:.0f} MB a second,"
          f" {(node.cpu_micros() - micros) / 1e6:.1f} s of CPU time")


def growth(rig: Rig) -> None:
    rig.option("--keys", 5_000_000, "of 100 bytes each")
    rig.option("--sets", 5_000_000, "that overwrite them")
    rig.option("--scrub", False, "time a scrub of the idle node")
    rig.option("--defrag", False, "defragment at the end")
    options = rig.parse()
    require_linux()
    require("awk", "redis-cli", "redis-benchmark")
    node = start_server(rig, "node", "--busy-poll-us", 0)
    load(node, options.keys)
    print("loaded:", describe(node))

    micros, written = node.cpu_micros(), written_bytes(node)
    row = node.benchmark(f"-t set -c 50 -P 16 -n {options.sets} -r {options.keys}")
    print(f"SET: {row['rps']} a second, {(node.cpu_micros() - micros) / options.sets:.1f} us of CPU time,"
          f" {(written_bytes(node) - written) // options.sets} bytes,"
          f" p99 {row['p99_latency_ms']} ms, slowest {row['max_latency_ms']} ms")
    print("before the kill:", describe(node))

    node.process.kill()
    began = time.monotonic()
    node.start()
    node.await_reply("SET", "ready", 1)
    print(f"serves after {time.monotonic() - began:.1f} s, {node.cpu_micros() / 1e6:.1f} s of CPU time;", node.call("DBSIZE"), "keys")
    if options.scrub:
        scrub(node)
    if options.defrag:
        began = time.monotonic()
        node.call("RAFT", "DEFRAG")
        while node.info("defrag_in_progress"):  # With many keys it outlasts the rig's time limit.
            time.sleep(0.1)
        print(f"defrag: {node.info('defrag_last_status')} after {time.monotonic() - began:.1f} s", describe(node))
