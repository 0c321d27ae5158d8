"""Grows one node, and measures GET, SET, memory, files and the restart after kill -9. Then a scrub and a defrag.

Rates are of 50 clients with 16 requests in flight. GET has the median of three rounds after a restart and a warm-up.
SET has the mean, because only some rounds meet a checkpoint. Memory is anonymous: the page cache comes on top.
"""
import statistics
import subprocess
import time
from pathlib import Path

from rig import HOST, Rig, require, require_linux
from rig.builds import BUILD_HELP, launcher_of
from rig.servers import Node, start_server

ROUNDS = 3
FIELDS = "state_bytes state_free_bytes overlay_limit_bytes replay_estimate_ms checkpoint_wait_ms rdb_saves".split()


def describe(node: Node) -> str:
    return " ".join(f"{name}={value}" for name, value in node.call("INFO", "everything").items() if name in FIELDS)


def written_bytes(node: Node) -> int:
    """The bytes that were passed to write calls, replies included."""
    return int(Path(f"/proc/{node.process.pid}/io").read_text().split("wchar:")[1].split()[0])


def load(node: Node, first: int, keys: int) -> None:
    script = f"""BEGIN {{ v = sprintf("%0100d", 0); for (i = {first}; i < {keys}; i++) printf "SET key:%012d %s\\r\\n", i, v }}"""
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


def rates(nodes: list[Node], flags: str) -> list[tuple[float, ...]]:
    """Returns the rates of each node. The nodes take turns."""
    def rate(node: Node) -> float:
        if len(nodes) > 1:
            for each in nodes:
                each.settle()
        return node.benchmark(f"-c 50 -P 16 {flags}")["rps"]

    return list(zip(*([rate(node) for node in nodes] for _ in range(ROUNDS))))


def measure(nodes: list[Node], keys: int, sets: int, get_count: int) -> None:
    for node in nodes:
        node.process.stop()  # An idle node would take ten times as long for its checkpoint.
        node.start()
        node.await_reply("SET", "ready", 1)
    for node in nodes:
        subprocess.run(["cat", *node.directory.glob("state/*/data.mdb")], check=True, stdout=subprocess.DEVNULL)
        node.benchmark(f"-c 50 -P 16 -t get -n {2 * get_count} -r {keys}")
    gets = rates(nodes, f"-t get -n {get_count} -r {keys}")
    for node in nodes:
        node.benchmark(f"-c 50 -P 16 -t set -n {sets // 5} -r {keys}")
    before = [(node.cpu_micros(), written_bytes(node)) for node in nodes]
    overwrites = rates(nodes, f"-t set -n {sets // ROUNDS} -r {keys}")
    for node, get, overwrite, (micros, written) in zip(nodes, gets, overwrites, before):
        memory = int(Path(f"/proc/{node.process.pid}/status").read_text().split("RssAnon:")[1].split()[0]) >> 10
        costs = f"{(node.cpu_micros() - micros) / sets:.1f} | {(written_bytes(node) - written) // sets:,}"
        node.process.kill()
        files = sum(file.stat().st_blocks for file in node.directory.rglob("*")) >> 11
        began = time.monotonic()
        node.start()
        node.await_reply("SET", "ready", 1)
        print(f"| {node.name} | {keys:,} | {statistics.median(get):,.0f} | {statistics.harmonic_mean(overwrite):,.0f} | {costs} |"
              f" {memory:,} | {files:,} | {time.monotonic() - began:.1f} |", flush=True)
        assert node.call("DBSIZE") == keys + 1


def growth(rig: Rig) -> None:
    rig.option("--keys", [5_000_000], "of 100 bytes each, ascending", type=int)
    rig.option("--sets", 5_000_000, "that overwrite them")
    rig.option("--gets", 1_000_000, "in each round")
    rig.option("--against", [], f"further builds, each {BUILD_HELP}")
    rig.option("--scrub", False, "time a scrub of the idle node")
    rig.option("--defrag", False, "defragment at the end")
    options = rig.parse()
    require_linux()
    require("awk", "redis-cli", "redis-benchmark")
    nodes = []
    for number, launcher in enumerate([rig.heartwood, *map(launcher_of, options.against)]):
        nodes.append(start_server(rig, f"other{number}" if number else "this", "--busy-poll-us", 0, program=[*launcher, "server"]))
        nodes[-1].program = [*launcher, "server"]
    print("| build | keys | GET/s | SET/s | µs a SET | bytes a SET | memory in MB | files in MB | restart in s |\n" + "|---" * 9 + "|")
    for first, keys in zip([0, *options.keys], options.keys):
        for node in nodes:
            load(node, first, keys)
        measure(nodes, keys, options.sets, options.gets)
    node = nodes[0]
    if options.scrub:
        scrub(node)
    if options.defrag:
        began = time.monotonic()
        node.call("RAFT", "DEFRAG")
        while node.info("defrag_in_progress"):  # With many keys it outlasts the rig's time limit.
            time.sleep(0.1)
        print(f"defrag: {node.info('defrag_last_status')} after {time.monotonic() - began:.1f} s", describe(node))
