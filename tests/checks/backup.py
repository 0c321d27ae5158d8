"""Checks backup and restore under load.

latency   p99 of writes with and without a backup; the restored data equals the source's.
disaster  archives to SeaweedFS, kills a node, loses all disks, and restores.
replay    a restore of an archive with BullMQ jobs equals its source; the target is the time that the jobs took.
"""
import argparse
import hashlib
import json
import os
import pathlib
import re
import socket
import time

from rig import BOUND_SECONDS, HOST, Process, Rig, peer, require_linux, run, table_rows
from rig.clients import bullmq_command
from rig.cluster import start_cluster
from rig.servers import Server, start_server
from rig.writer import Writer

# With these, the AWS SDK looks for no other settings.
AWS = {
    "AWS_ACCESS_KEY_ID": "made-up",
    "AWS_SECRET_ACCESS_KEY": "made-up-secret",
    "AWS_REGION": "us-east-1",
    "AWS_EC2_METADATA_DISABLED": "true",
    "AWS_CONFIG_FILE": os.devnull,
    "AWS_SHARED_CREDENTIALS_FILE": os.devnull,
}

FILL = """
for i = tonumber(ARGV[1]), tonumber(ARGV[2]) do
  local key, value = 'fill:' .. i, string.rep(redis.sha1hex(i), 25)
  local commands = {{'hset', 'field'}, {'rpush', i}, {'sadd', i}, {'zadd', i}}
  local command = commands[i % 20]
  if command then redis.call(command[1], key, command[2], value)
  elseif i % 20 == 5 then redis.call('xadd', key, '*', 'field', value)
  else redis.call('set', key, value) end
  if i % 3 == 0 then redis.call('expire', key, 86400 + i) end
end
"""


def content_hash(node: Server, revision: int = 0) -> tuple[int, str]:
    """The number of keys, and a hash of all keys, values and expiries."""
    client = node.client(single_connection_client=True)
    prefix = ("AT", f"@{revision}") if revision else ()
    keys: set[bytes] = set()
    total = cursor = 0
    while True:
        cursor, page = client.execute_command(*prefix, "scan", cursor, "COUNT", 2000) if prefix else client.scan(cursor, count=2000)
        page = [key for key in page if key not in keys]
        keys.update(page)
        pipeline = client.pipeline(transaction=False)
        for key in page:
            pipeline.execute_command(*prefix, "DUMP", key)
            pipeline.execute_command(*prefix, "PEXPIRETIME", key)
        replies = pipeline.execute()
        for key, value, expiry in zip(page, replies[::2], replies[1::2]):
            total += int.from_bytes(hashlib.sha256(b"%d %d %b%b" % (len(key), expiry, key, value)).digest()[:8], "big")
        if int(cursor) == 0:
            return len(keys), f"{total % 2**64:016x}"


class Source:
    """A filled cluster, and the tools that work on it."""

    def __init__(self, rig: Rig, options: argparse.Namespace) -> None:
        self.rig, self.options = rig, options
        self.nodes = start_cluster(rig, "cluster", options.nodes)
        self.leader = self.nodes.leader()
        self.follower = self.nodes.follower_of(self.leader)
        for first in range(0, options.keys, 2000):
            self.leader.call("EVAL", FILL, 0, first, min(first + 2000, options.keys) - 1)

    def run(self, *words: object) -> str:
        return run(*self.rig.heartwood, *words, env=os.environ | AWS)

    def kill(self, node: Server) -> None:
        self.run("cluster", "kill", self.nodes.index(node) + 1, "--dir", self.rig.directory / "cluster")

    def restore(self, name: str, *words: object) -> Server:
        """Returns a node on the restored data."""
        began = time.monotonic()
        output = self.run("restore", *words, "--dir", self.rig.directory / name)
        print(f"{output.splitlines()[0]}, in {time.monotonic() - began:.1f} s")
        return start_server(self.rig, name)

    def bench(self) -> Process:
        return Process(self.rig, "bench", *self.rig.heartwood, "bench", "--host", HOST, "-p", self.leader.port,
                       "--loads", "set", "--rate", self.options.rate, "--keys", 20000, "--warm-up", "2s",
                       "--for", f"{self.options.seconds}s", "--rounds", 1, "--markdown")

    def p99_millis(self, bench: Process) -> float:
        bench.finish(self.options.seconds + BOUND_SECONDS)
        (cells,) = table_rows(bench.log.read_text())
        self.rig.clear_logs(bench.name)
        print("  " + ", ".join(f"{name} {cells[name]}" for name in ("replies/s", "p50 ms", "p99 ms", "max ms")))
        return float(cells["p99 ms"])


def cpu_ticks() -> tuple[int, int]:
    """The idle and the total time of all processors, on Linux."""
    ticks = [int(word) for word in pathlib.Path("/proc/stat").read_text().split()[1:9]]
    return ticks[3] + ticks[4], sum(ticks)


def latency(rig: Rig, options: argparse.Namespace) -> None:
    require_linux()
    source = Source(rig, options)
    print("warm-up")
    source.p99_millis(source.bench())
    ratios = []
    for number in range(options.rounds):
        file = rig.directory / f"saved-{number}"
        print("without a backup")
        before = cpu_ticks()
        alone = source.p99_millis(source.bench())
        idle, total = (now - then for now, then in zip(cpu_ticks(), before))
        print(f"  {idle / total:.0%} of the CPU time was idle")
        bench = source.bench()
        time.sleep(3)  # The start of the load, and its warm-up.
        began = time.monotonic()
        saved = source.run("backup", "--to", file, "-p", source.follower.port)
        print(f"{saved.strip()}, in {time.monotonic() - began:.1f} s")
        ratios.append(source.p99_millis(bench) / alone)
    print("p99 with a backup, relative to without:", " ".join(f"{ratio:.2f}" for ratio in ratios))
    expected = content_hash(source.leader, int(re.findall(r"@(\d+)", saved)[0]))
    restored = content_hash(source.restore("restored", file))
    print("source", expected, "restored", restored)
    assert restored == expected
    rig.verdict.target(sorted(ratios)[len(ratios) // 2] <= 2, "p99 has more than doubled")


def start_seaweed(rig: Rig) -> list[str]:
    """Starts it with a bucket, and returns the options that name it."""
    weed = peer("seaweedfs", "weed")
    keys = {"accessKey": AWS["AWS_ACCESS_KEY_ID"], "secretKey": AWS["AWS_SECRET_ACCESS_KEY"]}
    home = rig.directory / "seaweed"
    home.mkdir()
    (home / "s3.json").write_text(json.dumps({"identities": [{"name": "test", "credentials": [keys], "actions": ["Admin"]}]}))
    names = [service + kind for service in ("master", "volume", "filer", "s3") for kind in (".port", ".port.grpc")]
    ports = dict(zip(names, rig.ports))
    command = [weed, "server", f"-dir={home}", f"-ip={HOST}", f"-ip.bind={HOST}", "-master.telemetry=false", "-s3"]
    command += [f"-s3.config={home}/s3.json", "-s3.port.iceberg=0", "-master.volumeSizeLimitMB=1000", "-volume.max=20"]
    Process(rig, "seaweed", *command, *(f"-{name}={port}" for name, port in ports.items()), cwd=home, env=os.environ | AWS)

    def listens() -> bool:
        with socket.socket() as probe:
            return probe.connect_ex((HOST, ports["s3.port"])) == 0

    rig.until("SeaweedFS listens", listens)
    master = f"-master={HOST}:{ports['master.port']}.{ports['master.port.grpc']}"
    Process(rig, "bucket", weed, "shell", master, cwd=home).finish(given=b"s3.bucket.create -name backups\n")
    return ["--s3-endpoint", f"http://{HOST}:{ports['s3.port']}", "--s3-region", "us-east-1"]


def disaster(rig: Rig, options: argparse.Namespace) -> None:
    s3 = start_seaweed(rig)
    source = Source(rig, options)
    client = source.leader.client()
    writer = Writer(rig, lambda _: client.set("clock", time.monotonic()), 0.01)
    Process(rig, "archive", *rig.heartwood, "archive", "--to", "s3://backups/shop", "-p", source.follower.port, *s3,
            is_watched=False, env=os.environ | AWS)
    rig.until("a base backup", lambda: client.info("persistence")["backup_last_time"] > 0)
    bench = source.bench()
    source.kill(source.follower)  # The archive must move to another node.
    source.p99_millis(bench)
    client.flushall()
    revision = int(client.execute_command("HISTORY", "fill:0")[0][0]) - 1
    before_flush = content_hash(source.leader, revision)
    time.sleep(10)
    source.kill(source.leader)
    writer.finish()
    source.kill(*set(source.nodes) - {source.leader, source.follower})
    (rig.directory / "cluster").rename(rig.directory / "lost")  # The rig still reads its logs.

    restored = content_hash(source.restore("before", "s3://backups/shop", "--at", f"@{revision}", *s3))
    print("source before FLUSHALL", before_flush, "restored", restored)
    missing = writer.acknowledged[-1].sent - float(source.restore("end", "s3://backups/shop", *s3).call("GET", "clock"))
    print(f"missing at the archive's end: {missing:.1f} s of writes")
    assert restored == before_flush
    assert missing <= 10, "the archive lacks more than 10 s"


def replay(rig: Rig, options: argparse.Namespace) -> None:
    bullmq, source, jobs = bullmq_command(), Source(rig, options), options.jobs
    archive = ["archive", "--to", rig.directory / "archive", "-p", source.follower.port, "--once"]
    source.run(*archive)
    began = time.monotonic()
    run(*bullmq, "work", source.leader.port, jobs, is_shown=True)
    live = time.monotonic() - began
    assert "saved" not in source.run(*archive), "a second base backup would leave no log to replay"
    rig.until("the worker's key with an expiry is gone", lambda: not source.leader.call("KEYS", "*:stalled-check"))
    expected = content_hash(source.leader)
    began = time.monotonic()
    restored = source.restore("restored", rig.directory / "archive")
    seconds = time.monotonic() - began
    print(f"{jobs} jobs took {live:.1f} s. The restore and the node's start took {seconds:.1f} s: {jobs / seconds:.0f} jobs a second")
    assert content_hash(restored) == expected
    rig.verdict.target(seconds <= live, "the restore took longer than the jobs")


def backup(rig: Rig) -> None:
    parts = {"latency": latency, "replay": replay, "disaster": disaster}  # The last one may be skipped.
    rig.option("part", None, "what to check; default: all", nargs="?", choices=parts)
    rig.option("--nodes", 3, "1 if three would use up the CPU; not for disaster", choices=(1, 3))
    rig.option("--keys", 100_000, "of about 1 KB each")
    rig.option("--rate", 10_000, "writes per second")
    rig.option("--seconds", 8, "of each load; about as long as the backup")
    rig.option("--jobs", 200_000, "for replay")
    rig.option("--rounds", 3, "for latency")
    options = rig.parse()
    if options.part == "disaster" and options.nodes != 3:
        rig.parser.error("disaster needs three nodes")
    for name in [options.part] if options.part else [name for name in parts if name != "disaster" or options.nodes == 3]:
        with rig.part(name) as part:
            parts[name](part, options)
