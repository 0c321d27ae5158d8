#!/usr/bin/python3
"""Checks backup and restore on three nodes under load. See docs/testing.md.

latency   p99 of writes with and without a backup; the restored data equals the source's.
disaster  archives to SeaweedFS (weed on the PATH), kills a node, loses all disks, and restores.
replay    a restore of an archive with BullMQ jobs takes no longer than the jobs did (npm ci in ../js).
"""

import argparse
import contextlib
import hashlib
import json
import os
import pathlib
import re
import shlex
import shutil
import socket
import subprocess
import tempfile
import threading
import time

import redis

HOST = "127.0.0.1"
BOUND_SECONDS = 120
ROOT = pathlib.Path(__file__).resolve().parents[4]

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


def free_ports(count):
    with contextlib.ExitStack() as stack:
        return [stack.enter_context(socket.create_server((HOST, 0))).getsockname()[1] for _ in range(count)]


def free_base_port():
    for base in range(21000, 30000, 500):
        with contextlib.suppress(OSError), contextlib.ExitStack() as stack:
            for port in (base + kind + node for kind in range(0, 500, 100) for node in (1, 2, 3)):
                stack.enter_context(socket.create_server((HOST, port)))
            return base
    raise SystemExit("no free ports")


def until(what, condition):
    deadline = time.monotonic() + BOUND_SECONDS
    while True:
        with contextlib.suppress(OSError, redis.RedisError):
            if condition():
                return
        assert time.monotonic() < deadline, what
        time.sleep(0.2)


def content_hash(port, revision=None):
    """The number of keys, and a hash of all keys, values and expiries."""
    client = redis.Redis(HOST, port, single_connection_client=True)
    prefix = ("AT", f"@{revision}") if revision else ()
    keys, total, cursor = set(), 0, 0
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


class Rig:
    """A cluster in a temporary directory. The stack ends every process."""

    def __init__(self, stack, options):
        self.stack = stack
        self.options = options
        self.heartwood = shlex.split(options.heartwood)
        self.directory = pathlib.Path(stack.enter_context(tempfile.TemporaryDirectory(dir=options.dir)))
        self.cluster = self.directory / "cluster"
        self.base = free_base_port()
        stack.callback(self.run, "cluster", "stop", "--dir", self.cluster, check=False)
        self.run("cluster", "start", "--nodes", options.nodes, "--dir", self.cluster, "--base-port", self.base)
        roles = {node: self.client(node).info("replication")["role"] for node in range(1, options.nodes + 1)}
        self.leader = next(node for node in roles if roles[node] == "master")
        self.follower = self.leader % options.nodes + 1
        until("cluster version 3", lambda: self.client(self.leader).info("raft")["raft_cluster_version"] >= 3)
        for first in range(0, options.keys, 2000):
            self.client(self.leader).eval(FILL, 0, first, min(first + 2000, options.keys) - 1)

    def client(self, node):
        return redis.Redis(HOST, self.base + node)

    def start(self, command, **more):
        process = subprocess.Popen([str(word) for word in command], env=os.environ | AWS, text=True, **more)
        self.stack.callback(process.wait)
        self.stack.callback(process.kill)
        return process

    def run(self, *words, check=True):
        command = self.heartwood + [str(word) for word in words]
        result = subprocess.run(command, env=os.environ | AWS, text=True, stdout=subprocess.PIPE, check=False)
        assert result.returncode == 0 or not check, result.stdout
        return result.stdout

    def restore(self, name, *words):
        """Returns the port of a node on the restored data."""
        began = time.monotonic()
        output = self.run("restore", *words, "--dir", self.directory / name)
        print(f"{output.splitlines()[0]}, in {time.monotonic() - began:.1f} s")
        (port,) = free_ports(1)
        server = ["server", "--dir", self.directory / name, "--bind", HOST, "--port", port]
        self.start(self.heartwood + server, stdout=subprocess.DEVNULL)
        until("the restored node answers", redis.Redis(HOST, port).dbsize)
        return port

    def bench(self, seconds):
        load = ["bench", "--host", HOST, "-p", self.base + self.leader, "--loads", "set", "--rate", self.options.rate]
        timing = ["--keys", 20000, "--warm-up", "2s", "--for", f"{seconds}s", "--rounds", 1, "--markdown"]
        return self.start(self.heartwood + load + timing, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL)


def p99_millis(bench):
    lines = [line.strip("| ").split(" | ") for line in bench.communicate()[0].splitlines() if line.startswith("|")]
    cells = dict(zip(lines[0], lines[2]))
    assert "errors" not in cells, cells
    print("  " + ", ".join(f"{name} {cells[name]}" for name in ("replies/s", "p50 ms", "p99 ms", "max ms")))
    return float(cells["p99 ms"])


def cpu_ticks():
    """The idle and the total time of all processors, on Linux."""
    ticks = [int(word) for word in pathlib.Path("/proc/stat").read_text().split()[1:9]]
    return ticks[3] + ticks[4], sum(ticks)


def latency(rig):
    seconds = rig.options.seconds
    print("warm-up")
    p99_millis(rig.bench(seconds))
    ratios = []
    for number in range(rig.options.rounds):
        file = rig.directory / f"saved-{number}"
        print("without a backup")
        before = cpu_ticks()
        alone = p99_millis(rig.bench(seconds))
        idle, total = (now - then for now, then in zip(cpu_ticks(), before))
        print(f"  {idle / total:.0%} of the CPU time was idle")
        bench = rig.bench(seconds)
        time.sleep(3)  # The start of the load, and its warm-up.
        began = time.monotonic()
        saved = rig.run("backup", "--to", file, "-p", f"{HOST}:{rig.base + rig.follower}")
        print(f"{saved.strip()}, in {time.monotonic() - began:.1f} s")
        ratios.append(p99_millis(bench) / alone)
    print("p99 with a backup, relative to without:", " ".join(f"{ratio:.2f}" for ratio in ratios))
    source = content_hash(rig.base + rig.leader, re.search(r"@(\d+)", saved)[1])
    restored = content_hash(rig.restore("restored", file))
    print("source", source, "restored", restored)
    assert source == restored
    assert sorted(ratios)[len(ratios) // 2] <= 2, "p99 has more than doubled"


def start_seaweed(rig):
    """Starts it with a bucket, and returns the options that name it."""
    keys = {"accessKey": AWS["AWS_ACCESS_KEY_ID"], "secretKey": AWS["AWS_SECRET_ACCESS_KEY"]}
    home = rig.directory / "seaweed"
    home.mkdir()
    (home / "s3.json").write_text(json.dumps({"identities": [{"name": "test", "credentials": [keys], "actions": ["Admin"]}]}))
    names = [service + kind for service in ("master", "volume", "filer", "s3") for kind in (".port", ".port.grpc")]
    ports = dict(zip(names, free_ports(len(names))))
    command = ["weed", "server", f"-dir={home}", f"-ip={HOST}", f"-ip.bind={HOST}", "-master.telemetry=false", "-s3"]
    command += [f"-s3.config={home}/s3.json", "-s3.port.iceberg=0", "-master.volumeSizeLimitMB=1000", "-volume.max=20"]
    rig.start(command + [f"-{name}={port}" for name, port in ports.items()], cwd=home, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
    until("SeaweedFS listens", lambda: socket.create_connection((HOST, ports["s3.port"])).close() is None)
    master = f"-master={HOST}:{ports['master.port']}.{ports['master.port.grpc']}"
    subprocess.run(["weed", "shell", master], input=b"s3.bucket.create -name backups\n", cwd=home, check=True, timeout=BOUND_SECONDS)
    return ["--s3-endpoint", f"http://{HOST}:{ports['s3.port']}", "--s3-region", "us-east-1"]


def disaster(rig):
    s3 = start_seaweed(rig)
    client = rig.client(rig.leader)
    acknowledged = []

    def write_the_time():
        with contextlib.suppress(redis.RedisError):
            while True:
                now = time.time()
                client.set("clock", now)
                acknowledged.append(now)
                time.sleep(0.01)

    writer = threading.Thread(target=write_the_time, daemon=True)
    writer.start()
    rig.start(rig.heartwood + ["archive", "--to", "s3://backups/shop", "-p", f"{HOST}:{rig.base + rig.follower}", *s3])
    until("a base backup", lambda: client.info("persistence")["backup_last_time"] > 0)
    bench = rig.bench(rig.options.seconds)
    rig.run("cluster", "kill", rig.follower, "--dir", rig.cluster)  # The archive must move to another node.
    p99_millis(bench)
    client.flushall()
    revision = int(client.execute_command("HISTORY", "fill:0")[0][0]) - 1
    before_flush = content_hash(rig.base + rig.leader, revision)
    time.sleep(10)
    rig.run("cluster", "kill", rig.leader, "--dir", rig.cluster)
    writer.join()
    rig.run("cluster", "kill", 6 - rig.leader - rig.follower, "--dir", rig.cluster)
    shutil.rmtree(rig.cluster)

    restored = content_hash(rig.restore("before", "s3://backups/shop", "--at", f"@{revision}", *s3))
    print("source before FLUSHALL", before_flush, "restored", restored)
    missing = acknowledged[-1] - float(redis.Redis(HOST, rig.restore("end", "s3://backups/shop", *s3)).get("clock"))
    print(f"missing at the archive's end: {missing:.1f} s of writes")
    assert restored == before_flush
    assert missing <= 10


def replay(rig):
    archive = ["archive", "--to", rig.directory / "archive", "-p", f"{HOST}:{rig.base + rig.follower}", "--once"]
    rig.run(*archive)
    jobs, port = rig.options.jobs, rig.base + 100 + rig.leader  # The proxy port, for plain clients.
    began = time.monotonic()
    assert rig.start(["node", ROOT / "tests/src/test/js/bullmq.js", "work", port, jobs]).wait() == 0
    live = time.monotonic() - began
    assert "saved" not in rig.run(*archive), "a second base backup would leave no log to replay"
    client = redis.Redis(HOST, port)
    until("the worker's key with an expiry is gone", lambda: not client.keys("*:stalled-check"))
    source = content_hash(port)
    began = time.monotonic()
    restored = rig.restore("restored", rig.directory / "archive")
    seconds = time.monotonic() - began
    print(f"{jobs} jobs took {live:.1f} s. The restore and the node's start took {seconds:.1f} s: {jobs / seconds:.0f} jobs a second")
    assert content_hash(restored) == source
    assert seconds <= live


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    checks = {"latency": latency, "disaster": disaster, "replay": replay}
    parser.add_argument("check", choices=checks)
    parser.add_argument("--nodes", type=int, choices=(1, 3), default=3, help="1 if three would use up the CPU; not for disaster")
    parser.add_argument("--keys", type=int, default=100_000, help="of about 1 KB each")
    parser.add_argument("--rate", type=int, default=10_000, help="writes per second")
    parser.add_argument("--seconds", type=int, default=8, help="of each load; about as long as the backup")
    parser.add_argument("--jobs", type=int, default=200_000, help="for replay")
    parser.add_argument("--rounds", type=int, default=3)
    parser.add_argument("--dir", help="where to keep the files")
    parser.add_argument("--heartwood", default=str(ROOT / "heartwood"), help="the command")
    options = parser.parse_args()
    if options.check == "disaster" and options.nodes != 3:
        parser.error("disaster needs three nodes")
    with contextlib.ExitStack() as stack:
        checks[options.check](Rig(stack, options))
    print("ok")


if __name__ == "__main__":
    main()
