"""A rewritten value must leave only its difference in history, and an erasure must remove every version of it.

Bytes are the pages that LMDB uses, so they include the old metadata rows and the list of changes.
CPU time includes the checkpoints and the merges of history.
"""
import argparse
import collections
import functools
import json
import random
import statistics
import time
from collections.abc import Callable, Sequence
from typing import NamedTuple, Union

from rig import HOST, Rig, run
from rig.builds import launcher_of
from rig.costs import Costs
from rig.servers import Node, force_checkpoint, start_server

MB = 1 << 20
MAX_BYTES, MAX_CPU_RATIO, MIN_REACH_GAIN, MAX_FILE_GROWTH = 400, 1.1, 5, 1.1
PAGE_NOISE = 1.01  # Two nodes with the same rows differ by some pages.
BATCH_BYTES, CHECKPOINT_BYTES = MB // 4, 24 * MB
WRITES_A_KEY = 30
FIELD_BYTES, CHUNK_BYTES = 50, 4032

Command = Sequence[Union[bytes, str, int]]


class Load(NamedTuple):
    value_bytes: int
    write: Callable[[int], Command]  # Of a key, by its number. The first write creates the key.
    writes_a_key: int = WRITES_A_KEY  # In each checkpoint.
    is_small: bool = False  # Whether MAX_BYTES holds.


def sessions(value_bytes: int, is_json: bool = False) -> Callable[[int], Command]:
    """Each write changes one field of a JSON object with random tokens. The field's length changes too."""
    draw = random.Random(value_bytes)

    def field(number: int) -> bytes:
        return b'"field%04d":"%s"' % (number, draw.randbytes(draw.randrange(15, 21)).hex().encode())

    fields_of = functools.cache(lambda _: [field(number) for number in range(value_bytes // FIELD_BYTES)])

    def write(key: int) -> Command:
        fields = fields_of(key)
        number = draw.randrange(len(fields))
        fields[number] = field(number)
        name, value = f"session:{value_bytes}:{key}", b"{%s}" % b",".join(fields)
        return ["JSON.SET", "json:" + name, "$", value] if is_json else ["SET", name, value, "EX", 86400]

    return write


def noise(value_bytes: int) -> Callable[[int], Command]:
    return lambda key: ["SET", f"noise:{value_bytes}:{key}", random.randbytes(value_bytes), "EX", 86400]


def bits() -> Callable[[int], Command]:
    """The bitmaps are random, so only their differences compress."""
    created = set()

    def write(key: int) -> Command:
        if key in created:
            return ["SETBIT", f"bits:{key}", random.randrange(8 * CHUNK_BYTES), random.randrange(2)]
        created.add(key)
        return ["SET", f"bits:{key}", random.randbytes(CHUNK_BYTES)]

    return write


LOADS: dict[str, Callable[[], Load]] = {
    "2.1KB": lambda: Load(2100, sessions(2100), is_small=True),
    "10KB": lambda: Load(10_000, sessions(10_000)),
    "100KB": lambda: Load(100_000, sessions(100_000)),
    "2.1KB-once": lambda: Load(2100, sessions(2100), 1),
    "10KB-once": lambda: Load(10_000, sessions(10_000), 1),
    "1.5KB-random": lambda: Load(1500, noise(1500)),
    "2.1KB-random": lambda: Load(2100, noise(2100)),
    "10KB-random": lambda: Load(10_000, noise(10_000)),
    "setbit": lambda: Load(CHUNK_BYTES, bits(), is_small=True),
    "3KB-json": lambda: Load(3000, sessions(3000, is_json=True)),
}


def encode(command: Command) -> bytes:
    words = [word if isinstance(word, bytes) else str(word).encode() for word in command]
    return b"*%d\r\n" % len(words) + b"".join(b"$%d\r\n%s\r\n" % (len(word), word) for word in words)


class Writers:
    """Sends each batch to all nodes in turn, so that they share the machine's noise."""

    def __init__(self, nodes: Sequence[Node]) -> None:
        self.clients = [node.sockets(1)[0] for node in nodes]

    def write(self, load: Load, keys: Sequence[int]) -> None:
        count = max(1, BATCH_BYTES // load.value_bytes)
        for first in range(0, len(keys), count):
            batch = [encode(load.write(key)) for key in keys[first:first + count]]
            request = b"".join(batch)
            for client in random.sample(self.clients, len(self.clients)):
                client.sendall(request)
                replies = b""
                while replies.count(b"\n") < len(batch) and (part := client.recv(1 << 16)):
                    replies += part
                assert replies.count(b"\n") == len(batch) and b"-" not in replies, replies


def at_rest(nodes: Sequence[Node]) -> list[tuple[int, float]]:
    """Each node's used bytes and CPU time."""
    for node in nodes:
        node.settle()
    time.sleep(1.5)  # A node samples its size once a second.
    return [(node.info("data_bytes"), node.cpu_micros_without_jit()) for node in nodes]


def measure(nodes: Sequence[Node], load: Load, checkpoints: int) -> list[tuple[float, float]]:
    """Each node's bytes and CPU time for one write."""
    writers = Writers(nodes)
    keys = list(range(CHECKPOINT_BYTES // load.value_bytes // load.writes_a_key)) * load.writes_a_key
    totals = []
    for count in 1, checkpoints:  # The first one creates the keys, and warms up.
        for _ in range(count):
            writers.write(load, random.sample(keys, len(keys)))
            force_checkpoint(*nodes)
        totals.append(at_rest(nodes))
    writes = checkpoints * len(keys)
    return [((after[0] - before[0]) / writes, (after[1] - before[1]) / writes) for before, after in zip(*totals)]


def cost(rig: Rig, costs: Costs) -> None:
    sizes = collections.defaultdict(list)
    for nodes in costs.rounds("--checkpoint-idle-seconds", 0, "--replay-max-seconds", 0):
        for name in costs.options.loads:
            stored, micros = zip(*measure(nodes, LOADS[name](), costs.options.checkpoints))
            sizes[name].append(stored)
            costs.add(name, micros)
    print("\n| bytes of history for a write | this build | the other |\n|---|---|---|")
    for name, rounds in sizes.items():
        new, old, _ = map(statistics.median, zip(*rounds))
        print(f"| {name} | {new:,.0f} | {old:,.0f} |")
        limit = MAX_BYTES if LOADS[name]().is_small else PAGE_NOISE * old
        rig.verdict.expect(new <= limit, f"{name}: a write takes {new:.0f} bytes (expected: at most {limit:.0f})")
    costs.report(MAX_CPU_RATIO)


def start_limited(rig: Rig, name: str, limit_mb: int, program: Sequence[str] = ()) -> Node:
    node = start_server(rig, name, program=program)
    node.await_version()
    node.call("CONFIG", "SET", "history-max-bytes", limit_mb * MB)
    return node


def reach(rig: Rig, options: argparse.Namespace) -> None:
    """Counts the writes since the horizon, and undoes them. At a fixed rate, their number is a time."""
    old = [*launcher_of(options.against), "server"]
    nodes = [start_limited(rig, "reach-new", options.limit), start_limited(rig, "reach-old", options.limit, old)]
    load, writers = LOADS["2.1KB"](), Writers(nodes)
    keys = list(range(200))
    moments = []
    for _ in range(3 * MIN_REACH_GAIN * options.limit * MB // load.value_bytes // len(keys)):
        writers.write(load, keys)
        moments.append([(node.call("TIMELINE", "NOW")[0], node.call("GET", "session:2100:0")) for node in nodes])
        time.sleep(0.05)  # The leader raises the factor in small steps.
    reached = []
    for node, own in zip(nodes, zip(*moments)):
        at_rest([node])
        info = node.call("INFO", "history")
        kept = [moment for moment in own if moment[0] >= info["history_horizon_revision"]]
        revision, value = kept[0]
        node.call("REWIND", "session:2100:0", "TO", f"@{revision}")
        assert node.call("GET", "session:2100:0") == value
        reached.append(len(kept) * len(keys))
        print(f"{node.name}: an undo reaches back {reached[-1]:,} of {len(own) * len(keys):,} writes;"
              f" history takes {info['history_bytes'] / MB:.1f} MB")
        node.process.kill()
    rig.verdict.expect(reached[0] >= MIN_REACH_GAIN * reached[1], f"an undo reaches only {reached[0] / reached[1]:.1f} times as far")


def level(rig: Rig, options: argparse.Namespace) -> None:
    """Blocks of several pages need adjacent free ones. A file that has only scattered ones would keep growing."""
    node = start_limited(rig, "level", options.level_limit)
    writers = Writers([node])
    loads = [make() for make in LOADS.values()] + [Load(300, noise(300))]
    sizes = []
    for tenth in range(1, 11):
        for _ in range(options.megabytes * MB // 10 // BATCH_BYTES):
            load, = random.choices(loads, [min(load.value_bytes, 2000) for load in loads])
            key_count = 4 * MB // load.value_bytes // min(load.writes_a_key, 8)
            writers.write(load, random.choices(range(key_count), k=BATCH_BYTES // load.value_bytes))
        info = node.call("INFO", "history")
        sizes.append(info["state_bytes"])
        print(f"after {tenth * options.megabytes // 10:,} MB: the file has {sizes[-1] // MB} MB, of which {info['data_bytes'] // MB}"
              f" are used, and {info['history_bytes'] // MB} are history", flush=True)
    rig.verdict.expect(sizes[-1] <= MAX_FILE_GROWTH * sizes[4], f"the file grew from {sizes[4] // MB} to {sizes[-1] // MB} MB in the second half")
    node.process.kill()


def erase(rig: Rig) -> None:
    """Each version has a secret of its own. It is random, so a delta cannot refer to other bytes for much of it."""
    node = start_server(rig, "erase")
    node.await_version()
    secrets = []

    def rewrite(key: str, value_bytes: int, is_secret: bool = True) -> str:
        token = random.randbytes(16).hex()
        value = json.dumps({"padding": "." * value_bytes, "token": token})
        node.call(*["JSON.SET", key, "$"] if key.startswith("json") else ["SET", key], value)
        if is_secret:
            secrets.append(token)
        return token

    def on_disk(tokens: Sequence[str]) -> list[str]:
        files = [file.read_bytes() for file in node.directory.rglob("*") if file.is_file()]
        return [token for token in tokens if any(token[8:24].encode() in file for file in files)]

    kinds = "string", "json"
    for value_bytes in 2100, 2100, 10_000, 3000:
        for kind in kinds:
            for name in "kept", "deleted", "former":
                rewrite(f"{kind}:{name}", value_bytes)
        force_checkpoint(node)
    others = [rewrite("other", 2100, False) for _ in range(3)]
    for kind in kinds:
        node.call("RENAME", f"{kind}:former", f"{kind}:renamed")
        rewrite(f"{kind}:renamed", 2100)
        node.call("DEL", f"{kind}:deleted")
        others += [rewrite(f"{kind}:{name}", 2100, False) for name in ("kept", "renamed")]
    force_checkpoint(node)
    assert on_disk(secrets) == secrets
    run(*rig.heartwood, "erase", "-h", HOST, "-p", node.port, "--yes",
        *(f"{kind}:{name}" for kind in kinds for name in ("kept", "deleted", "renamed")))
    node.process.kill()
    left = on_disk(secrets)
    print(f"erase has left {len(left)} of {len(secrets)} old versions on disk")
    rig.verdict.expect(not left, f"erase has left {len(left)} old versions")
    rig.verdict.expect(on_disk(others) == others, "erase has removed a current value, or the history of another key")


def rewrites(rig: Rig) -> None:
    parts = ["cost", "reach", "level", "erase"]
    rig.option("--parts", parts, "what to check", choices=parts)
    rig.option("--loads", list(LOADS), "of cost", choices=list(LOADS))
    rig.option("--checkpoints", 8, "of each load of cost; eight cause a merge")
    rig.option("--limit", 16, "history-max-bytes of reach, in MB")
    rig.option("--megabytes", 5120, "that level writes")
    rig.option("--level-limit", 256, "history-max-bytes of level, in MB")
    costs = Costs(rig)
    options = costs.options
    if "erase" in options.parts:
        erase(rig)
    if "cost" in options.parts:
        cost(rig, costs)
    if "reach" in options.parts:
        reach(rig, options)
    if "level" in options.parts:
        level(rig, options)
