"""The files that the image keeps for Redis: real servers load them, backups of them restore, and the import is quick.

Redis runs outside the containers, on the same volume and with the same flags.
"""
from __future__ import annotations

import contextlib
import os
import re
import shlex
import shutil
import threading
import time
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from rig import Process, Rig, peer, run
from rig.cgroup import Cgroup
from rig.disks import mount_ext4
from rig.image import PASSWORD, Form, Host, new_volume, run_parts
from rig.keys import value_of, write_keys
from rig.servers import Node, attempt

PUT_BACK = "rename it to"
DOCKER_STOP_SECONDS = 10
SMALL_WRITES = 500_000

# Kubernetes' defaults.
PROBE_PERIOD_SECONDS, PROBE_TIMEOUT_SECONDS, PROBE_FAILURES, POD_STOP_SECONDS = 10, 1, 3, 30
STARTUP_PROBE_FAILURES = 30  # As in docs/reference/image.md.


class Service:
    """A volume and a command, which either Redis or the image runs."""

    process: Process
    peak_kb = 0

    def __init__(self, rig: Rig, host: Host, name: str, flags: str, server: str = "redis") -> None:
        self.rig, self.host, self.path = rig, host, new_volume(rig, host, name)
        self.form = Form("", "", f"redis-server {flags}", "", {}, None)
        self.redis = Node(rig, name, *shlex.split(flags))
        program = "valkey-server" if server == "valkey" else "redis-server"
        self.redis.program = ["/usr/bin/redis-server" if server == "debian" else peer(server, program)]

    @contextlib.contextmanager
    def in_redis(self, *program: str) -> Iterator[Any]:
        self.redis.start(program=program)
        self.rig.until("the other server", lambda: self.redis.accepts("DBSIZE"), seconds=600)
        yield self.redis.client()
        self.redis.process.stop()

    def start(self) -> Any:
        self.process = self.host.start(self.path, self.form)
        self.rig.until("the port", self._is_up, seconds=1800)
        return self.host.clients(self.form)()

    def _is_up(self) -> bool:
        """Also samples the memory that the kernel cannot reclaim."""
        status = Path(f"/proc/{self.process.pid}/status").read_text()
        self.peak_kb = max([self.peak_kb, *map(int, re.findall(r"RssAnon:\s*(\d+)", status))])
        return self.host.listens(self.form.port)

    @contextlib.contextmanager
    def in_image(self) -> Iterator[Any]:
        yield self.start()
        self.process.stop()

    def expect_refusal_and_load(self, name: str) -> None:
        code, output = self.host.to_end(self.path, self.form)
        assert code == 1 and f"/data/{name} " in output and f"{PUT_BACK} /data/LOAD" in output, output
        (self.path / name).rename(self.path / "LOAD")

    def has(self, name: str, text: bytes) -> bool:
        return (self.path / name).exists() and text in (self.path / name).read_bytes()

    def fill(self, count: int) -> None:
        with self.in_redis() as client:
            client.eval("for n = 1, ARGV[1] do redis.call('SET', 'bulk:' .. n, string.rep(redis.sha1hex(n), 3):sub(1, 100)) end", 0, count)


def keys_of(client: Any) -> dict[bytes, object]:
    """Uses only commands of Redis 6."""
    return {key: (value_of(client, key), client.ttl(key) > 0) for key in client.keys()}


def check_way_back(rig: Rig, host: Host) -> None:
    cases = [(server, mode, False) for server in ("redis6", "debian", "redis", "valkey") for mode in ("no", "yes")]
    for server, mode, is_new in [*cases, ("redis6", "no", True), ("redis", "yes", True)]:
        service = Service(rig, host, f"{server}-{mode}-{is_new}", f"--appendonly {mode}", server)
        if not is_new:
            with service.in_redis() as client:
                write_keys(client, "old")
        with service.in_image() as client:
            write_keys(client, "new")
            client.delete("old:hash")
            client.xdel("new:stream", client.xadd("new:stream", {"job": 2}))
            if server in ("redis", "valkey"):
                client.execute_command("HEXPIRE", "new:hash", 9999, "FIELDS", 1, "field1")
            keys = keys_of(client)
        with service.in_redis() as client:
            assert keys_of(client) == keys, f"{server} has other keys"
            assert server == "redis6" or client.xinfo_stream("new:stream")["entries-added"] == 2
            write_keys(client, "again")
            keys = keys_of(client)
        if server in ("redis6", "debian") and not is_new:
            service.expect_refusal_and_load("dump.rdb" if mode == "no" else "appendonly.aof" if server == "redis6" else "appendonlydir")
            with service.in_image() as client:
                assert keys_of(client) == keys, "other keys after the return"
        print(f"ok: back to {run(*service.redis.program, '--version').split(' sha')[0]}, appendonly {mode}, new volume: {is_new}")


def check_return(rig: Rig, host: Host) -> None:
    """No client writes to Redis. It only expires a key, and rewrites its files."""
    for server, mode, is_killed in (("redis6", "yes", False), ("debian", "no", False), ("redis", "yes", False),
                                    ("valkey", "no", True), ("debian", "yes", True)):
        service = Service(rig, host, f"return-{server}-{mode}", f"--appendonly {mode}", server)
        service.form = service.form._replace(environment={"HEARTWOOD_CHECKPOINT_IDLE_SECONDS": "3600"})
        if server == "debian":
            with service.in_redis() as client:
                client.execute_command("FUNCTION", "LOAD", "#!lua name=lib\nredis.register_function('f', function() return 1 end)")
        client = service.start()
        for trip in "first", "second":
            write_keys(client, trip)
            client.pfadd("visitors", trip)
            keys = keys_of(client)
            client.set("brief", f"{trip}-value", ex=4)
            if is_killed:
                client.save()
                state = str(next(service.path.glob("state/*/data.mdb")))
                rig.until("the export's checkpoint", lambda: service.has(state, f"{trip}-value".encode()))
                client.execute_command("ACL", "SETUSER", trip)  # It replies when that checkpoint is complete.
                client.set("unsaved", trip)
                keys[b"unsaved"] = trip.encode(), False
                service.process.kill()
            else:
                service.process.stop()
            with service.in_redis() as client:
                rig.until("the expiry", lambda: not client.exists("brief"))
            client = service.start()
            assert keys_of(client) == keys and "have no new writes" in service.process.log.read_text()
        service.process.stop()
        assert not list(service.path.glob("*.put-back*"))
        print(f"ok: twice back from {server} without a manual step, appendonly {mode}, after a kill: {is_killed}")


def check_backups(rig: Rig, host: Host) -> None:
    service = Service(rig, host, "backups", "--save 1 1 --dbfilename my.rdb")
    dump = service.path / "my.rdb"
    client = service.start()

    def until_info(**wanted: object) -> None:
        rig.until(str(wanted), lambda: wanted.items() <= client.info("persistence").items())

    client.set("k", "backed-up")
    until_info(rdb_changes_since_last_save=0, rdb_saves=1, aof_enabled=0)
    backup = dump.read_bytes()
    assert b"backed-up" in backup and client.info()["rdb_last_save_time"] >= int(dump.stat().st_mtime)
    client.config_set("save", "3600 1")
    client.flushall()
    rig.until("the dump after FLUSHALL", lambda: not service.has("my.rdb", b"backed-up"))

    client.set("secret", "to-be-erased")
    client.bgrewriteaof()
    until_info(aof_rewrites=1, aof_rewrite_in_progress=0, rdb_changes_since_last_save=1)
    client.save()
    names = "my.rdb", "dump.rdb", "appendonly.aof"
    assert all(service.has(name, b"to-be-erased") for name in names)
    client.delete("secret")
    erase = host.shell(service.path, service.form, "heartwood erase -p 6379 --yes secret")
    assert erase.returncode == 0 and not any(service.has(name, b"to-be-erased") for name in names), erase
    print("ok: a save point, FLUSHALL, BGREWRITEAOF, SAVE and erase")

    obstacle = service.path / "dump.rdb.partial"
    (obstacle / "full").mkdir(parents=True)
    client.bgsave()
    until_info(rdb_last_bgsave_status="err")
    assert client.set("k", "later")
    rig.until("the warning", lambda: "DumpFailed" in service.process.log.read_text())
    shutil.rmtree(obstacle)
    dump.write_bytes(backup)
    client.save()
    until_info(rdb_last_bgsave_status="ok")
    assert (service.path / "my.rdb.put-back").read_bytes() == backup
    rig.until("the advice", lambda: f"{PUT_BACK} LOAD" in service.process.log.read_text())
    copy = Service(rig, host, "copy", '--save "" --dbfilename my.rdb')
    run("cp", "-r", f"{service.path}/.", copy.path)
    (copy.path / "my.rdb").write_bytes(backup)  # As if the dump was copied first.
    client.set("k", "unsaved")
    attempt(lambda: client.shutdown(nosave=True))
    service.process.finish()
    assert service.has("my.rdb", b"later")
    client = copy.start()
    assert client.getset("k", "of-the-copy") == b"later"
    attempt(lambda: client.shutdown(save=True))
    copy.process.finish()
    assert copy.has("my.rdb", b"of-the-copy")
    dump.write_bytes(backup)
    service.expect_refusal_and_load("my.rdb")
    with service.in_image() as client:
        assert client.get("k") == b"backed-up"
    print("ok: a failed export, SHUTDOWN's options, a copy of the running volume, and a dump put back while running and stopped")


def check_kills(rig: Rig, host: Host) -> None:
    service = Service(rig, host, "kills", "--appendonly yes")
    service.fill(20_000)
    moments = ["dump.rdb.partial", "appendonlydir/dump.rdb.copy.partial", "appendonlydir.before-heartwood", "dump.rdb.copy.partial"]
    for number, name in enumerate(moments, 1):
        assert service.start().incr("starts") == number
        service.process.is_watched = False
        service.process.terminate()
        rig.until(name, lambda: (service.path / name).exists() or service.process.poll() is not None, 0.0002)
        service.process.kill()
        for mode in "yes", "no":
            copy = Service(rig, host, f"kill{number}-{mode}", f"--appendonly {mode}")
            run("cp", "-r", service.path / "dump.rdb", service.path / "appendonlydir", copy.path)
            with copy.in_redis() as client:
                assert client.dbsize() - client.exists("starts") == 20_000
        print(f"ok: a kill at {name}, exit code {service.process.returncode}")
    with service.in_image() as client:
        assert client.dbsize() == 20_001 and PUT_BACK not in service.process.log.read_text()


def check_speed(rig: Rig, host: Host) -> None:
    count = 300_000
    service = Service(rig, host, f"keys{count}", "")
    service.fill(count)
    began = time.monotonic()
    client = service.start()
    cpu = service.process.cpu_seconds()
    print(f"first start with {count:,} keys: {time.monotonic() - began:.1f} s, {cpu:.1f} s of CPU time, at most {service.peak_kb >> 10} MB")
    assert client.dbsize() == count and f"Compared {count:,} keys" in service.process.log.read_text()
    client.set("last", "before-the-stop")
    began, before = time.monotonic(), sum(os.times()[2:4]) + service.process.cpu_seconds()
    service.process.stop()
    seconds = time.monotonic() - began
    assert service.has("dump.rdb", b"before-the-stop")
    print(f"stop: {seconds:.1f} s, {sum(os.times()[2:4]) - before:.1f} s of CPU time;"
          f" at that rate, {count * DOCKER_STOP_SECONDS / seconds:,.0f} keys in {DOCKER_STOP_SECONDS} s")


@contextlib.contextmanager
def in_pod(service: Service, limits: Cgroup, start_failures: int) -> Iterator[Any]:
    """Runs the node beside a liveness probe. The first probe comes at once, which is the worst case."""
    probes: list[str] = []
    megabytes, has_ended = [0], threading.Event()

    def probe() -> None:
        while not has_ended.wait(0.1):
            megabytes.append(limits.anonymous_megabytes())
            if (now := time.monotonic()) >= began + len(probes) * PROBE_PERIOD_SECONDS:
                reply = service.host.shell(service.path, service.form, "redis-cli ping").stdout
                probes.append("+" if reply == "PONG\n" and time.monotonic() - now <= PROBE_TIMEOUT_SECONDS else "-")

    service.form = service.form._replace(limits=limits.prefix)
    began, prober = time.monotonic(), threading.Thread(target=probe)
    prober.start()
    try:
        client = service.start()
        print(f"start: {time.monotonic() - began:.1f} s, {service.process.cpu_seconds():.1f} s of CPU time")
        yield client
        service.rig.until("a probe that passes", lambda: "+" in probes)
    finally:
        has_ended.set()
        prober.join()
        print(f"probes: {''.join(probes)}, at most {max(megabytes)} MB")
    began = time.monotonic()
    service.process.stop()
    seconds = time.monotonic() - began
    print(f"stop: {seconds:.1f} s")
    starting, _, running = "".join(probes).partition("+")
    service.rig.verdict.target(len(starting) < start_failures and "-" * PROBE_FAILURES not in running and seconds < POD_STOP_SECONDS,
                               "Kubernetes would kill the node")


def write_in_pod(service: Service, key_count: int) -> None:
    limits = Cgroup(service.rig, 256, 250)
    with in_pod(service, limits, PROBE_FAILURES) as client:
        began = time.monotonic()
        report = run("sh", "-c", f"""seq {SMALL_WRITES} | awk '{{ print "SET key:" $1 % {key_count}, "value-" $1 }}' |
                                     timeout 900 redis-cli -h {service.host.address} --pipe 2>&1 | tail -n 5""")
        assert f"errors: 0, replies: {SMALL_WRITES}" in report, report
        print(f"{SMALL_WRITES:,} writes to {key_count:,} keys: {time.monotonic() - began:.1f} s, {limits.anonymous_megabytes()} MB")
        assert client.save() and client.set("last", "before-the-stop")
        status = service.host.shell(service.path, service.form, "heartwood status")
        assert status.returncode == 0 and "256 MB" in status.stdout, status
    assert service.has("dump.rdb", b"before-the-stop")
    with in_pod(service, limits, PROBE_FAILURES) as client:
        assert client.dbsize() == key_count + 1


def check_limits(rig: Rig, host: Host) -> None:
    write_in_pod(Service(rig, host, "limits", ""), SMALL_WRITES)
    print("ok: at 256 MB and 250m, the node starts, takes the writes, saves and restarts")

    service = Service(rig, host, "small-volume", "")
    mount_ext4(rig, service.path, 128)
    write_in_pod(service, 100_000)
    print(f"ok: the same on a volume of 128 MB, of which {shutil.disk_usage(service.path).used >> 20} MB are used")

    service = Service(rig, host, "too-small", "")
    with in_pod(service, Cgroup(rig, 192, 100), STARTUP_PROBE_FAILURES) as client:
        rig.until("the warnings", lambda: {"warning_MemoryLimit", "warning_CpuLimit"} <= client.info("server").keys())
        first_lines = "".join(service.process.log.read_text().splitlines()[:3])
        assert "192 MB" in first_lines and "100m" in first_lines, first_lines
    print("ok: the first log lines and the status name smaller limits, and the startup probe is enough for 100m")


def check_ask(rig: Rig, host: Host) -> None:
    """The image shares the network of a running Redis, and has 512 MB."""
    volume, socket = new_volume(rig, host, "ask"), rig.directory / "ask.sock"
    form = Form("redis 8.8", "rdb", "heartwood import --check redis://127.0.0.1:6379", "", {"HEARTWOOD_SOURCE_AUTH": PASSWORD})
    server = Process(rig, "asked-redis", *host.machine.prefix, peer("redis", "redis-server"), "--bind", "127.0.0.1", "--save", "",
                     "--dir", rig.directory, "--unixsocket", socket, "--requirepass", PASSWORD, "--databases", 32)
    rig.until("Redis", lambda: "Ready to accept" in server.log.read_text())
    for line in ("LOLWUT", "ARSET array 0 x", "VADD vectors VALUES 2 1 0 a", "-n 20 SET far 1",
                 "CONFIG SET maxmemory 1gb maxmemory-policy allkeys-lru", "SETRANGE string 12000000 x",
                 """EVAL 'redis.call("RPUSH", "list", redis.call("GET", "string"))' 0"""):
        run("redis-cli", "-e", "-s", socket, "-a", PASSWORD, "--no-auth-warning", *shlex.split(line))
    code, output = host.to_end(volume, form)
    print(output)
    for obstacle in "commands: LOLWUT", "type array", "type vectorset", "database 20", "eviction:", "size: a string", "size: an element":
        assert code == 1 and obstacle in output, (code, obstacle)
    code, output = host.to_end(volume, form._replace(tag="image", environment=form.environment | {"HEARTWOOD_MEMORY": "2g"}))
    assert code == 1 and "eviction:" in output and "size:" not in output, output
    assert not any(volume.iterdir()), "the check has written to the volume"
    server.kill()
    print("ok: both tags name the obstacles, and sizes follow the node's memory")


def drop_in_dump(rig: Rig) -> None:
    run_parts(rig, {
        "way-back": check_way_back, "backups": check_backups, "kills": check_kills, "speed": check_speed,
        "ask": check_ask, "return": check_return, "limits": check_limits}, {})
