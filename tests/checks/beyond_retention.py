"""heartwood sandbox and heartwood copy: an incident that only the archive has, their safety, and their speed."""
import json
import os
import random
import re
import shlex
import signal
import statistics
import subprocess
import time
from typing import Any

from rig import HOST, Process, Rig, peer, require_linux, run
from rig.cluster import init_cluster, three_members
from rig.servers import Server, retry, send_all, start_server
from rig.writer import Writer

MAX_SANDBOX_SECONDS = 15
MIN_KEYS_A_SECOND = 20_000
TOOL_HEAP = "-Xmx16m"
KEYS_A_SCRIPT = 20_000

# Strings of 100 bytes and hashes of three fields. Every third key expires.
FILL = """
for i = tonumber(ARGV[1]), tonumber(ARGV[2]) do
  local key, value = 'key:' .. i, redis.sha1hex(i)
  if i % 2 == 0 then redis.call('set', key, value .. redis.sha1hex(value) .. value:sub(1, 20))
  else redis.call('hset', key, 'name', value, 'price', i, 'stock', i % 97) end
  if i % 3 == 0 then redis.call('expire', key, 86400 + i) end
end
"""
READS = {b"string": "GET", b"hash": "HGETALL", b"list": "LRANGE 0 -1", b"zset": "ZRANGE 0 -1 WITHSCORES"}
FILL_HASH = "for i = tonumber(ARGV[1]), tonumber(ARGV[2]) do redis.call('hset', 'large', i, redis.sha1hex(i)) end"


class Sandbox(Server):
    """A running heartwood sandbox. Its clients log in with the printed password."""

    def __init__(self, rig: Rig, name: str, *options: object, **environment: str) -> None:
        super().__init__(rig, next(rig.ports))
        self.folder = rig.directory / "tmp"
        self.folder.mkdir(exist_ok=True)
        self.process = Process(rig, name, *rig.heartwood, "sandbox", *options, "--port", self.port, "--tmp-dir", self.folder,
                               env=os.environ | environment)
        rig.until("the sandbox", lambda: "is ready" in self.process.log.read_text())
        self.password, = re.findall(r"REDISCLI_AUTH=(\w+)", self.process.log.read_text())
        self.login = {"password": self.password}
        self.url = f"redis://:{self.password}@{HOST}:{self.port}"

    def tool(self, *words: object) -> str:
        return run(*self.rig.heartwood, *words, "-p", self.port, "-a", self.password)


def fill(node: Server, script: str, count: int) -> None:
    for first in range(0, count, KEYS_A_SCRIPT):
        node.call("EVAL", script, 0, first, min(count, first + KEYS_A_SCRIPT) - 1)


def orders(node: Server) -> dict[bytes, object]:
    """Reads each order with the commands of its type, and with its expiry."""
    client: Any = node.client()
    keys = sorted(set(client.scan_iter("order:*", count=1000)))
    pipeline = client.pipeline(transaction=False)
    for key in keys:
        read = READS[key.split(b":")[1]].split()
        pipeline.execute_command(read[0], key, *read[1:]).execute_command("PEXPIRETIME", key)
    replies = pipeline.execute()
    client.connection_pool.disconnect()
    return dict(zip(keys, zip(replies[::2], replies[1::2])))


def write_of(key: str, value: object) -> list[object]:
    commands: dict[str, list[object]] = {"string": ["SET", key, value], "hash": ["HSET", key, "total", value],
                                         "list": ["RPUSH", key, value], "zset": ["ZADD", key, value, "item"]}
    return commands[key.split(":")[1]]


def revision(node: Server) -> int:
    return int(node.call("TIMELINE", "NOW")[0])


def recover_one_incident(rig: Rig, seed: int, key_count: int) -> None:
    chance = random.Random(seed)
    cluster = three_members(rig, "--history-retention", "5s").start()
    cluster.await_ready()
    leader = cluster.leader()
    node = cluster.follower_of(leader)
    archive = rig.directory / "archive"
    archiver = Process(rig, "archiver", *rig.heartwood, "archive", "--to", archive, "-p", node.port)
    rig.until("a base backup", lambda: node.info("backup_last_time") > 0)
    keys = [f"order:{chance.choice(['string', 'hash', 'list', 'zset'])}:{number}" for number in range(key_count)]
    send_all(node, (write_of(key, chance.randrange(1, 10**6)) for key in keys))
    send_all(node, (["EXPIRE", key, 86_400 + chance.randrange(1000)] for key in keys[::3]))
    send_all(node, (["RPUSH", "order:list:large", f"{number:0>500}"] for number in range(5000)))

    harmed = ["order:list:large", *chance.sample(keys, key_count // 2)]
    good, before = orders(node), revision(node)
    mistakes: list[list[object]] = [["DEL", key] if key.endswith("large") or chance.random() < 0.7 else write_of(key, 0) for key in harmed]
    send_all(node, [["CLIENT", "SETNAME", "cleanup"], *mistakes])
    after = revision(node)
    later = sorted(set(keys) - set(harmed))[::5]
    send_all(node, (write_of(key, 7) for key in later))

    client = node.client()
    with Writer(rig, lambda number: client.set(f"visit:{number}", number), 0.002) as traffic:
        rig.until("the incident has left the history", lambda: node.info("history_horizon_revision") > after + len(later), 0.2)
        node.call("CONFIG", "SET", "history-retention", "24h")  # The undo of the copy needs its own history.
        spoiled = orders(node)
        archiver.kill()
        run(*rig.heartwood, "archive", "--to", archive, "-p", node.port, "--once")

        sandbox = Sandbox(rig, "sandbox", archive, "--at", f"@{after}")
        writers = [json.loads(line) for line in sandbox.tool("writers", "--json", "--since", "#restored-history").splitlines()]
        assert any(row["clients"] == ["cleanup"] for row in writers), writers
        assert sandbox.call("HISTORY", chance.choice(harmed), "COUNT", 1, "WITHAUTHOR")[0][-1] == b"cleanup"
        listing = sandbox.tool("diff", "--names", "--db", 0, "--client", "cleanup", "--from", f"@{before}", "--to", f"@{after}")
        named = {line.strip('"') for line in listing.splitlines()}
        assert named == set(harmed), f"diff names {len(named)} keys of {len(harmed)}"
        (rig.directory / "keys").write_text(listing)

        copy = [*rig.heartwood, "copy", sandbox.url, "--at", f"@{before}", "--keys", rig.directory / "keys", "--replace", "--yes", "-p", node.port]
        size = node.call("DBSIZE") - len(traffic.acknowledged)
        killed = Process(rig, "killed-copy", *copy, is_watched=False)
        rig.until("the first copied keys", lambda: node.call("DBSIZE") - len(traffic.acknowledged) > size + 100, 0.001)
        killed.kill()
        resumed = Process(rig, "resumed-copy", *copy, is_watched=False)
        rig.until("the copy's first write", lambda: "is interrupted" in resumed.log.read_text(), 0.001)
        leader.process.kill()
        resumed.finish()
        report = resumed.log.read_text()
        assert retry(rig, "the orders", lambda: orders(node)) == spoiled | {key.encode(): good[key.encode()] for key in harmed}, report
        assert not node.call("KEYS", "heartwood:*")

        run(*rig.heartwood, *shlex.split(report.splitlines()[-1])[1:], "--yes")
        assert orders(node) == spoiled, "the printed undo has not taken the copy back"
    assert all(client.mget([f"visit:{write.number}" for write in traffic.acknowledged]))
    client.connection_pool.disconnect()
    skipped = re.findall(r"interrupted run: ([\d,]+)", report) or ["no"]
    print(f"seed {seed}: {len(harmed):,} keys came back, {skipped[0]} of them before the kill, beside {len(traffic.acknowledged):,} other writes", flush=True)


def last_week(rig: Rig) -> None:
    rig.option("--seed", 1, "the first one")
    rig.option("--seeds", 5, "how many")
    rig.option("--keys", 20_000, "of which the incident harms half", least=5000)
    options = rig.parse()
    for seed in range(options.seed, options.seed + options.seeds):
        with rig.part(f"seed{seed}") as part:
            recover_one_incident(part, seed, options.keys)


def sandbox_safety(rig: Rig) -> None:
    rig.parse()
    require_linux()
    port = rig.base_port() + 1
    cluster, _ = init_cluster(rig, "cluster", port, "127.0.0.11", "127.0.0.12", "127.0.0.13")
    cluster.await_ready()
    source, folder = cluster[0], rig.directory / "cluster"
    source.call("SET", "order", "paid")
    source.call("ACL", "SETUSER", "guest", "on", "nopass", "+@all", "~*")
    cluster.await_equal_digests()

    def facts() -> object:
        members = [[member[i] for i in (1, 3)] for member in source.call("RAFT", "MEMBERS")]
        status = json.loads(run(*rig.heartwood, "status", "--json", "--cluster-dir", folder))
        return members, status["healthy"], [[node.info(name) for name in ("raft_state_digest", "raft_term", "backup_last_time")] for node in cluster]

    def start(name: str) -> Sandbox:
        # The variables of a production node must not reach the sandbox.
        return Sandbox(rig, name, f"rediss://admin@{source.host}:{port}", "--source-cacert", folder / "ca.crt",
                       HEARTWOOD_SOURCE_AUTH=source.login["password"], HEARTWOOD_BIND=source.host,
                       HEARTWOOD_CLUSTER_PEERS=f"{source.host}:{port + 2}", HEARTWOOD_DIR=str(folder / source.host / "data"))

    before = facts()
    killed = start("killed")
    assert killed.call("GETSET", "order", "rehearsed") == b"paid"
    assert killed.accepts("GET", "order", username="admin", password=source.login["password"])
    assert not killed.accepts("GET", "order", password=None) and not killed.accepts("GET", "order", username="guest", password="any")
    assert killed.call("CONFIG", "GET", "bind")[1] == b"127.0.0.1 -::1" and len(killed.call("RAFT", "MEMBERS")) == 1
    assert not [path for path in killed.folder.rglob("*") if path.stat().st_mode & 0o077], "another user can read a file"
    beside = start("beside")
    assert len(list(beside.folder.iterdir())) == 2, "a sandbox has deleted the files of a running one"
    killed.process.kill()
    stopped = start("stopped")
    for each in beside, stopped:
        each.process.send_signal(signal.SIGINT)
        each.process.wait()
        each.process.kill()
    assert not list(stopped.folder.iterdir()), "files are left"
    assert facts() == before and source.call("GET", "order") == b"paid"


def sandbox_speed(rig: Rig) -> None:
    rig.option("--keys", 1_000_000, "small strings and hashes")
    rig.option("--rounds", 3, "for each source")
    options = rig.parse()
    node = start_server(rig, "node", "--checkpoint-idle-seconds", 1)
    fill(node, FILL, options.keys)
    node.await_checkpoint()
    run(*rig.heartwood, "backup", "-p", node.port, "--to", rig.directory / "backup")
    sources = {"a running cluster": f"redis://{HOST}:{node.port}", "a backup": rig.directory / "backup"}
    seconds: dict[str, list[float]] = {name: [] for name in sources}
    for number in range(options.rounds):
        for position, (name, source) in enumerate(sources.items()):
            began = time.monotonic()
            sandbox = Sandbox(rig, f"sandbox{number}-{position}", source)
            assert sandbox.call("DBSIZE") == options.keys
            seconds[name].append(time.monotonic() - began)
            sandbox.process.kill()
    for name, times in seconds.items():
        text = f"a sandbox of {options.keys:,} keys from {name} answers after {statistics.median(times):.1f} s"
        print(f"{text} (the backup has {(rig.directory / 'backup').stat().st_size >> 20} MB)", flush=True)
        rig.verdict.expect_in_time(statistics.median(times) <= MAX_SANDBOX_SECONDS, text)


def time_copy(rig: Rig, source: Server, target: Server, pattern: str, java_flags: str = "") -> tuple[float, int]:
    """Returns the seconds with the start and the preview, and the peak of the tool's resident memory in MB."""
    command = [*rig.heartwood, "copy", f"redis://{HOST}:{source.port}", "--match", pattern, "--yes", "-p", str(target.port)]
    began = time.monotonic()
    with subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True,
                          env=os.environ | ({"HEARTWOOD_OPTS": java_flags} if java_flags else {})) as tool:
        assert tool.stdout
        output = tool.stdout.read()
        _, status, usage = os.wait4(tool.pid, 0)
    assert status == 0, output
    return time.monotonic() - began, usage.ru_maxrss >> 10


def copy_speed(rig: Rig) -> None:
    rig.option("--keys", 400_000, "small strings and hashes", least=10_000)
    rig.option("--elements", 1_000_000, "of one large hash")
    rig.option("--rounds", 3, "for each source")
    options = rig.parse()
    require_linux()
    sources = {"Heartwood": start_server(rig, "heartwood"), "Redis": start_server(rig, "redis", "--save", "", program=[peer("redis", "redis-server")])}
    for source in sources.values():
        fill(source, FILL, options.keys)
        fill(source, FILL_HASH, options.elements)
    rates: dict[str, list[float]] = {name: [] for name in sources}
    target = start_server(rig, "target")
    for _ in range(options.rounds):  # The first round warms the nodes up.
        for name, source in sources.items():
            rates[name].append(options.keys / time_copy(rig, source, target, "key:*")[0])
            assert target.call("DBSIZE") == options.keys
            target.call("FLUSHALL")
            target.settle()
    for name, each in rates.items():
        text = f"{options.keys:,} small keys from {name}: {statistics.median(each):,.0f} a second, and {each[0]:,.0f} in the first round"
        print(text, flush=True)
        rig.verdict.expect_in_time(statistics.median(each) >= MIN_KEYS_A_SECOND, text)
    for pattern, what in ("key:*0", "a tenth of the keys"), ("key:*", "all other keys"), ("large", f"a hash of {options.elements:,} fields"):
        seconds, megabytes = time_copy(rig, sources["Heartwood"], target, pattern, TOOL_HEAP)
        print(f"{what}, with a heap of 16 MB: {seconds:.1f} s, and {megabytes} MB of memory", flush=True)
    assert target.call("DBSIZE") == options.keys + 1 and target.call("HLEN", "large") == options.elements
    print(f"the target's log has {len(target.process.log.read_text().splitlines()):,} lines")
