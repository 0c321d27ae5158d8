"""Checks of TIMELINE SHOW and of the feed with diffs. See docs/history/diffs.md."""
import collections
import json
import random
import statistics
from collections.abc import Iterator, Sequence
from typing import Any

import redis

from rig import Rig, require_linux
from rig.cluster import three_members
from rig.costs import Costs, micros_of_read
from rig.servers import Server, send_all, start_server

MAX_RATIO, BATCH = 2, 1000
Change = dict[bytes, bytes]
# For each type: Lua that adds element i to key k, and a command that changes one element.
LOADS = {
    "hash": ("'HSET', k, i, 0", "HINCRBY {key} {n} 1"),
    "set": ("'SADD', k, i", "SPOP {key}"),
    "zset": ("'ZADD', k, i, i", "ZINCRBY {key} 1 {n}"),
    "list": ("'RPUSH', k, i", "LPUSH {key} {n}"),
    "stream": ("'XADD', k, '*', 'f', i", "XADD {key} * f {n}"),
    "json": ("'JSON.ARRAPPEND', k, '$', i", "JSON.NUMINCRBY {key} $[{n}] 1"),
}
WRITES = """SET string:K N; APPEND string:K N; SETRANGE string:K N00 x; HSET hash:K N N N N; HSET hash:K N LONG; HDEL hash:K N N
    HEXPIRE hash:K 1N000 FIELDS 1 N; SADD set:K N N LONG; SPOP set:K; SUNIONSTORE set:K set:K set:K; ZINCRBY zset:K N N
    ZADD zset:K N LONG N N; ZPOPMIN zset:K; RPUSH list:K N N LONG; LPOP list:K; LMOVE list:K list:K LEFT RIGHT; LREM list:K 0 N
    XADD stream:K MAXLEN 1N * f N g N; JSON.SET json:K $ {"a":[]} NX; JSON.SET json:K $.mN "LONG"; JSON.DEL json:K $.mN
    JSON.ARRAPPEND json:K $.a N N; JSON.ARRPOP json:K $.a 0; EXPIRE list:K 1N000""".replace("\n", ";").split(";")
RARE_WRITES = ["SWAPDB 0 1", "RENAME hash:K hash:K", "DEL zset:K", "MOVE list:K 1", "PEXPIRE set:K 1", "FLUSHDB"]


def pairs(flat: list[Any]) -> dict[bytes, Any]:
    return dict(zip(flat[::2], flat[1::2]))


def raw_client(server: Server) -> Any:
    client: Any = server.client()
    client.response_callbacks.clear()
    server.rig.callback(client.connection_pool.disconnect)
    return client


def show_cost(rig: Rig) -> None:
    rig.option("--elements", 1_000_000, "in the large keys; the small ones have 1,000", least=10 * BATCH)
    large = rig.parse().elements
    require_linux()
    node = start_server(rig, "node", "--busy-poll-us", 0)
    call = raw_client(node).execute_command
    for name, (fill, change) in LOADS.items():
        revisions = collections.defaultdict(list)
        for key, size in (f"{name}:small", BATCH), (f"{name}:large", large):
            if name == "json":
                call("JSON.SET", key, "$", "[]")
            for first in range(0, size, BATCH):
                call("EVAL", f"local k = KEYS[1] for i = ARGV[1], ARGV[2] do redis.call({fill}) end", 1, key, first, first + BATCH - 1)
            for _ in range(100):
                call(*change.format(key=key, n=random.randrange(size)).split())
                revisions[key].append(call("HISTORY", key, "NOVALUES", "COUNT", 1)[0][0])
        micros = collections.defaultdict(list)
        for key in [*revisions] * 20:
            before = node.cpu_micros_without_jit()
            for revision in revisions[key]:
                page = pairs(call("TIMELINE", "SHOW", f"@{revision}"))
                assert page[b"cursor"] == b"0" and 1 <= len(pairs(page[b"keys"][0])[b"changes"]) <= 2, page
            micros[key].append((node.cpu_micros_without_jit() - before) / len(revisions[key]))
        few, many = (statistics.median(micros[f"{name}:{size}"]) for size in ("small", "large"))
        print(f"{name}: {few:.0f} us of CPU time with {BATCH:,} elements, {many:.0f} us with {large:,}")
        rig.verdict.expect(many <= MAX_RATIO * few, f"TIMELINE SHOW costs more in a large {name}")


def feed_cost(rig: Rig) -> None:
    """Each write changes one field. The entries are read after a checkpoint, and their old values are in the file."""
    costs, writes, entries = Costs(rig), 5000, 500
    shapes = {"a hash of 10,000 fields": (1, 10_000), "hashes of ten fields": (1000, 10), "hashes of one field": (1500, 1)}
    nodes = next(costs.rounds("--checkpoint-idle-seconds", 1, "--busy-poll-us", 0))  # Filling new nodes for each round would take most of the time.
    reads = collections.defaultdict(list)
    for name, (keys, fields) in shapes.items():
        changes = [["HSET", f"{fields}:{random.randrange(keys)}", f"field{random.randrange(fields)}", 1 + n] for n in range(writes)]
        for node in nodes:
            send_all(node, (["HSET", f"{fields}:{key}", f"field{field}", 0] for key in range(keys) for field in range(fields)))
            reads[name].append(["XRANGE", "__diffs__:*", node.call("TIMELINE", "NOW")[0] + 1, "+", "COUNT", entries])
            send_all(node, changes)
    for node in nodes:
        node.await_checkpoint()
    for _ in range(costs.options.rounds):
        for name, commands in reads.items():
            costs.add(f"an entry, in {name}", [micros / entries for micros in micros_of_read(nodes, commands, entries, 25)])
    costs.report()


def put(container: Any, place: Any, is_new: bool, value: Any) -> None:
    if value is None:
        del container[place]
    elif is_new and isinstance(container, list):
        container.insert(place, value)
    else:
        container[place] = value


def apply(key: dict[Any, Any], change: Change) -> None:
    """A key maps "value" to its string, list or document, and has all else under kind, name and part."""
    kind, name, new, is_new = change[b"kind"], change.get(b"name", b""), change.get(b"new"), b"old" not in change
    if kind == b"value":
        key["value"] = new
    elif kind == b"bytes":
        old, offset, part = key.get("value", b""), int(name), new or b""
        key["value"] = old[:offset].ljust(offset, b"\0") + part + old[offset + len(part):]
    elif kind == b"length":
        key["value"] = key.get("value", b"").ljust(int(new or 0), b"\0")[:int(new or 0)]
    elif kind == b"element":
        put(key.setdefault("value", []), int(name), is_new, new)
    elif kind == b"path":
        steps = name.decode().replace("$", "value").replace("[", ".").replace("]", "").split(".")
        *parents, last = (int(step) if step.isdigit() else step for step in steps)
        for step in parents:
            key = key[step]
        put(key, last, is_new, None if new is None else json.loads(new))
    elif kind == b"type" and new is None:
        key.clear()
    else:
        put(key, (kind, name, change.get(b"part", b"")), is_new, new)


def read(call: Any, name: bytes) -> dict[Any, Any]:
    """Reads a key with ordinary commands, in the form that apply gives it."""
    kind = call("TYPE", name)
    key: dict[Any, Any] = {(b"type", b"", b""): kind, (b"expiry", b"", b""): b"%d" % call("PEXPIRETIME", name)}
    if kind == b"hash":
        for field, value in pairs(call("HGETALL", name)).items():
            key[b"field", field, b""] = value
            key[b"field-expiry", field, b""] = b"%d" % call("HPEXPIRETIME", name, "FIELDS", 1, field)[0]
    elif kind in (b"set", b"zset"):
        scores = dict.fromkeys(call("SMEMBERS", name), b"") if kind == b"set" else pairs(call("ZRANGE", name, 0, -1, "WITHSCORES"))
        key |= {(b"member", member, b""): score for member, score in scores.items()}
    elif kind == b"stream":
        for entry, fields in call("XRANGE", name, "-", "+"):
            key |= {(b"entry", entry, field): value for field, value in pairs(fields).items()}
            key[b"last-id", b"", b""] = entry
    elif kind == b"list":
        key["value"] = call("LRANGE", name, 0, -1)
    else:
        key["value"] = call("GET", name) if kind == b"string" else json.loads(call("JSON.GET", name))
    return {place: value for place, value in key.items() if value != b"-1"}


class Copy:
    """Database 0, built from nothing but diffs. It reads from one node until that fails."""

    def __init__(self, nodes: Sequence[Server]) -> None:
        self.rig, self.clients = nodes[0].rig, [raw_client(node) for node in nodes]
        self.position, self.last_id = 0, b"0"
        self.keys: dict[bytes, dict[Any, Any]] = collections.defaultdict(dict)
        self.counts: collections.Counter[str] = collections.Counter()

    def call(self, *command: object) -> Any:
        def attempt() -> list[Any]:
            try:
                return [self.clients[self.position].execute_command(*command)]
            except redis.RedisError as error:
                if type(error) is redis.ResponseError and not str(error).startswith(("CLUSTERDOWN", "FUTURE", "TRYAGAIN")):
                    raise
                self.position = (self.position + 1) % len(self.clients)
                return []

        return self.rig.until("a reply", attempt)[0]

    def changes(self, entry: Change) -> Iterator[tuple[bytes, Change]]:
        assert b"unknown" not in entry, entry
        for number in range(int(entry.get(b"changes", 0))):
            fields = {field: b"%d.%s" % (number, field) for field in (b"kind", b"name", b"part", b"old", b"new")}
            yield entry[b"key"], {field: entry[name] for field, name in fields.items() if name in entry}
        cursor = entry.get(b"cursor", b"0")
        while cursor != b"0":
            page = pairs(self.call("TIMELINE", "SHOW", b"@" + self.last_id.split(b"-")[0], "CURSOR", cursor))
            yield from ((key[b"key"], pairs(change)) for key in map(pairs, page[b"keys"]) for change in key[b"changes"])
            cursor = page[b"cursor"]
            self.counts["further pages"] += 1

    def follow(self) -> bool:
        """Applies one reply of the feed. Returns whether there was one."""
        reply = self.call("XREAD", "COUNT", 50, "STREAMS", "__diffs__:*", self.last_id)
        for self.last_id, entry in reply[0][1] if reply else []:
            for key, change in self.changes(pairs(entry)):
                apply(self.keys[key], change)
                self.counts[change[b"kind"].decode()] += 1
        return bool(reply)

    def is_exact(self) -> bool:
        while self.follow():
            pass
        return {name: key for name, key in self.keys.items() if key} == {name: read(self.call, name) for name in self.call("KEYS", "*")}


def random_write(draws: random.Random) -> list[str]:
    command, *words = draws.choice(RARE_WRITES if draws.random() < 0.005 else WRITES).split()
    return [command] + [word if word in ("NX", "MAXLEN") else
                        word.replace("LONG", "x" * 70).replace("K", str(draws.randrange(2))).replace("N", str(draws.randrange(200)))
                        for word in words]


def diff_copy(rig: Rig) -> None:
    rig.option("--kills", 5, "of the leader, with writes in flight")
    rig.option("--writes", 10_000, "before each kill", least=100)
    rig.option("--seed", 1, "of the writes", least=0)
    options = rig.parse()
    draws, members = random.Random(options.seed), three_members(rig).start()
    copy = Copy(members)
    for kill in range(options.kills):
        members.await_ready()
        leader = members.leader()
        copy.position = members.index(leader)
        writer = raw_client(leader)
        for _ in range(options.writes // 100):
            batch = writer.pipeline(transaction=draws.random() < 0.3)
            for _ in range(100):
                batch.execute_command(*random_write(draws))
            batch.execute(raise_on_error=False)
            copy.follow()
        connection = writer.connection_pool.get_connection("")
        connection.send_packed_command(connection.pack_commands([random_write(draws) for _ in range(1000)]))
        copy.follow()
        leader.process.kill()
        rig.until("an exact copy", copy.is_exact, 0.5)  # A key may have expired, and await its sweep.
        print(f"exact after kill {kill + 1}: {dict(copy.counts)}")
        leader.start()
    assert all(copy.counts[kind] for kind in ("value", "bytes", "field", "member", "element", "entry", "path")), copy.counts
