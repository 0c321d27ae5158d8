"""A rewritten value must leave only its difference in history, and an erasure must remove every version of it.

Bytes are the pages that LMDB uses, so they include the old metadata rows and the list of changes.
CPU time is that of a version's whole life: the write, the checkpoint, merges, and dropping it at the horizon.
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

from rig import HOST, Rig, peer, run
from rig.costs import Costs
from rig.servers import Node, force_checkpoint, start_server

MB = 1 << 20
MAX_BYTES, MAX_CPU_RATIO, MAX_FILE_GROWTH = 400, 1.1, 1.1
PAGE_NOISE = 1.01  # Two nodes with the same rows differ by some pages.
BATCH_BYTES, CHECKPOINT_BYTES = MB // 4, 8 * MB
WRITES_A_KEY = 30
FIELD_BYTES, CHUNK_BYTES = 50, 4032

Command = Sequence[Union[bytes, str, int]]


class Load(NamedTuple):
    value_bytes: int
    write: Callable[[int], Command]  # Of a key, by its number. The first write creates the key.
    writes_a_key: int = WRITES_A_KEY  # In each checkpoint.
    is_small: bool = False  # Whether MAX_BYTES holds.


class Reading(NamedTuple):
    used_bytes: int
    micros: float


class Cost(NamedTuple):
    """Of one write on one node."""
    stored_bytes: float
    early_micros: float  # Before its history is dropped.
    micros: float


def sessions(prefix: str, value_bytes: int, is_json: bool = False) -> Callable[[int], Command]:
    """Each write changes one field of a JSON object with random tokens. The field's length changes too."""
    draw = random.Random(value_bytes)

    def field(number: int) -> bytes:
        return b'"field%04d":"%s"' % (number, draw.randbytes(draw.randrange(15, 21)).hex().encode())

    fields_of = functools.cache(lambda _: [field(number) for number in range(value_bytes // FIELD_BYTES)])

    def write(key: int) -> Command:
        fields = fields_of(key)
        number = draw.randrange(len(fields))
        fields[number] = field(number)
        name, value = f"{prefix}:{value_bytes}:{key}", b"{%s}" % b",".join(fields)
        return ["JSON.SET", name, "$", value] if is_json else ["SET", name, value, "EX", 86400]

    return write


def noise(value_bytes: int) -> Callable[[int], Command]:
    return lambda key: ["SET", f"noise:{value_bytes}:{key}", random.randbytes(value_bytes), "EX", 86400]


def bits() -> Callable[[int], Command]:
    """Each write flips a bit. The bitmaps are random, so only their differences compress."""
    bitmaps: dict[int, bytearray] = {}

    def write(key: int) -> Command:
        if key not in bitmaps:
            bitmaps[key] = bytearray(random.randbytes(CHUNK_BYTES))
            return ["SET", f"bits:{key}", bytes(bitmaps[key])]
        position, bit = random.randrange(CHUNK_BYTES), random.randrange(8)
        bitmaps[key][position] ^= 0x80 >> bit
        return ["SETBIT", f"bits:{key}", 8 * position + bit, bitmaps[key][position] >> 7 - bit & 1]

    return write


LOADS: dict[str, Callable[[], Load]] = {
    "2.1KB": lambda: Load(2100, sessions("session", 2100), is_small=True),
    "10KB": lambda: Load(10_000, sessions("session", 10_000)),
    "100KB": lambda: Load(100_000, sessions("session", 100_000)),
    "2.1KB-once": lambda: Load(2100, sessions("once", 2100), 1),
    "10KB-once": lambda: Load(10_000, sessions("once", 10_000), 1),
    "1.5KB-random": lambda: Load(1500, noise(1500)),
    "2.1KB-random": lambda: Load(2100, noise(2100)),
    "10KB-random": lambda: Load(10_000, noise(10_000)),
    "setbit": lambda: Load(CHUNK_BYTES, bits(), is_small=True),
    "3KB-json": lambda: Load(3000, sessions("json", 3000, is_json=True)),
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


def at_rest(nodes: Sequence[Node]) -> list[Reading]:
    force_checkpoint(*nodes)
    for node in nodes:
        node.settle()
    micros = [node.cpu_micros_without_jit() for node in nodes]
    time.sleep(1.1)  # A node samples its size once a second.
    return [Reading(node.call("INFO", "history")["data_bytes"], each) for node, each in zip(nodes, micros)]


def drop_history(nodes: Sequence[Node]) -> None:
    for retention in "0", "1d":
        for node in nodes:
            node.call("CONFIG", "SET", "history-retention", retention)
        for node in nodes:
            node.settle()


def measure(nodes: Sequence[Node], peers: Sequence[Node], load: Load, options: argparse.Namespace) -> tuple[list[Cost], list[float]]:
    """Returns the cost on each node, and the CPU time of a write on each peer."""
    writers = Writers([*nodes, *peers])
    keys = list(range(max(1, options.checkpoint_megabytes * MB // load.value_bytes // load.writes_a_key)))
    writers.write(load, keys)
    created = at_rest(nodes)
    began = [each.cpu_micros_without_jit() for each in peers]
    keys *= load.writes_a_key
    for number in range(options.checkpoints):
        if number > 0:
            force_checkpoint(*nodes)
        writers.write(load, random.sample(keys, len(keys)))
    written = at_rest(nodes)
    drop_history(nodes)
    dropped = at_rest(nodes)
    count = options.checkpoints * len(keys)
    own = [Cost((full.used_bytes - first.used_bytes) / count, (full.micros - first.micros) / count, (last.micros - first.micros) / count)
           for first, full, last in zip(created, written, dropped)]
    return own, [(each.cpu_micros_without_jit() - start) / count for each, start in zip(peers, began)]


def cost(rig: Rig, costs: Costs) -> None:
    results = collections.defaultdict(list)
    redis = [peer("redis", "redis-server"), "--save", "", "--appendonly", "yes", "--appendfsync", "always"] if costs.options.redis else []
    for servers in costs.rounds("--checkpoint-idle-seconds", 0, "--replay-max-seconds", 0, "--busy-poll-us", 0, peer=redis):
        nodes, peers = servers[:3], servers[3:]
        for load in LOADS["10KB"](), LOADS["100KB"](), LOADS["3KB-json"](), LOADS["2.1KB"]():  # For the JIT compiler.
            Writers(nodes).write(load, [*range(-10, 0)] * (CHECKPOINT_BYTES // load.value_bytes // 10))
        force_checkpoint(*nodes)
        drop_history(nodes)
        for name in costs.options.loads:
            own, in_peers = measure(nodes, peers, LOADS[name](), costs.options)
            results[name].append(own)
            costs.add(name, [*(each.micros for each in own), *in_peers])
    print("\n| for a write | bytes of this build | of the other | ratio of CPU time while history only grows |\n|---|---|---|---|")
    for name, rounds in results.items():
        new, old, twin = (Cost._make(statistics.median(column) for column in zip(*of_node)) for of_node in zip(*rounds))
        print(f"| {name} | {new.stored_bytes:,.0f} | {old.stored_bytes:,.0f}"
              f" | {2 * new.early_micros / (old.early_micros + twin.early_micros):.2f} |")
        load = LOADS[name]()
        limit = MAX_BYTES if load.is_small else PAGE_NOISE * old.stored_bytes
        rig.verdict.expect(new.stored_bytes <= limit, f"{name}: a write takes {new.stored_bytes:.0f} bytes (expected: at most {limit:.0f})")
    costs.report(MAX_CPU_RATIO, "a Redis that syncs" if redis else "")


def level(rig: Rig, options: argparse.Namespace) -> None:
    """Blocks of several pages need adjacent free ones. A file that has only scattered ones would keep growing."""
    node = start_server(rig, "level")
    node.call("CONFIG", "SET", "history-max-bytes", options.level_limit * MB)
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
    rig.verdict.expect(sizes[-1] <= MAX_FILE_GROWTH * sizes[4],
                       f"the file grew from {sizes[4] // MB} to {sizes[-1] // MB} MB in the second half")
    node.process.kill()


def erased_versions(rig: Rig) -> None:
    """Each version has a secret of its own. It is random, so a delta cannot refer to other bytes for much of it."""
    rig.parse()
    node = start_server(rig, "erase")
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
    parts = ["cost", "level"]
    rig.option("--parts", parts, "what to check", choices=parts)
    rig.option("--loads", list(LOADS), "of cost", choices=list(LOADS))
    rig.option("--checkpoints", 8, "of each load of cost; eight cause a merge")
    rig.option("--checkpoint-megabytes", CHECKPOINT_BYTES // MB, "written before each; with more, the waits for them count less")
    rig.option("--redis", False, "cost also measures a Redis that syncs each write; 3KB-json needs its JSON module")
    rig.option("--megabytes", 5120, "that level writes")
    rig.option("--level-limit", 256, "history-max-bytes of level, in MB")
    costs = Costs(rig)
    options = costs.options
    if "cost" in options.parts:
        cost(rig, costs)
    if "level" in options.parts:
        level(rig, options)
