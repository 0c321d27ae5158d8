"""A drop-in on hosts that lack something. It serves, or names the remedy, which then is enough."""
import os
import re
import shutil
from pathlib import Path

import redis

from rig import HOST, ROOT, Process, Rig, Skipped, peer, require_linux, run
from rig.servers import start_server

# What a shell does before the start, and a part of the remedy. Without a remedy, the node must serve.
HOSTS = {
    "export HOST_LACKS=ipv6": "",
    "export HOST_LACKS=mmap": "cache.files",
    "export HOST_LACKS=fsync": "no fsync for directories",
    "export HOST_LACKS=locks": "has no locks",
    "ulimit -v 4000000": "ulimit -v",
    "ulimit -v 1000000": "ulimit -v",
    "ulimit -n 80": "ulimit -n",
    "ulimit -f 2000": "ulimit -f",
}


def hosts(rig: Rig) -> None:
    rig.option("--only", list(HOSTS), "the hosts", choices=HOSTS, metavar="SETUP")
    setups = rig.parse().only
    require_linux()
    library, volume, port = rig.directory / "host_faults.so", rig.directory / "volume", next(rig.ports)
    run("cc", "-shared", "-fPIC", "-Wall", "-o", library, ROOT / "tests/src/test/c/host_faults.c")
    rig.allow_errors("", of="limited*")

    def count() -> int:
        try:
            return redis.Redis(HOST, port, socket_timeout=10).incr("starts")
        except redis.RedisError:
            return 0

    def start(name: str, setup: str) -> tuple[int, str]:
        """Returns the count of the starts that have served, or 0, and what the command has told its user."""
        node = Process(rig, name, "sh", "-c", f'{setup}; exec "$@"', "sh", *rig.heartwood, "redis-server", "--port", port,
                       "--dir", volume, "--bind", HOST, "::1" if "ipv6" in setup else "-::1", is_watched=False,
                       cwd=rig.directory, env=os.environ | {"LD_PRELOAD": str(library)})
        starts = rig.until("the node serves or ends", lambda: count() if node.poll() is None else -1)
        node.kill()
        lines = node.log.read_text().splitlines()
        return max(starts, 0), " ".join(line for line in lines if line.startswith("heartwood: ")) or lines[-1]

    for number, setup in enumerate(setups):
        remedy = HOSTS[setup]
        volume.mkdir()
        served = 0
        for age in "new", "used":
            starts, line = start(f"limited-{number}-{age}", setup)
            print(f"{setup}, {age} volume: {'serves' if starts else line}")
            if not starts and not (remedy and remedy in line):
                rig.verdict.failures.append(f"{setup}, {age} volume: {line}")
            served = max(served, starts) + 1
            starts, line = start("node", ":")
            assert starts >= served, f"after {setup}: {line}"
        shutil.rmtree(volume)


def no_unsafe(rig: Rig) -> None:
    rig.parse()
    java = Path(peer("java25", "java")).resolve()
    if int(re.findall(r"\d+", run(java, "--version"))[0]) < 25:
        raise Skipped("it needs JDK 25: see .ci/install-servers")
    launcher = ["env", f"JAVA_HOME={java.parent.parent}", "HEARTWOOD_START_ARCHIVE=no",
                f"HEARTWOOD_OPTS={os.environ.get('HEARTWOOD_OPTS', '')} --sun-misc-unsafe-memory-access=deny", *rig.heartwood]
    node = start_server(rig, "node", program=[*launcher, "redis-server"])
    fields = {b"field:%d" % number: b"%d" % number * 20 for number in range(5000)}
    node.call("HSET", "hash", *(word for pair in fields.items() for word in pair))
    for end in Process.kill, Process.stop:  # The first start replays the log, and the second reads a checkpoint.
        end(node.process)
        node.start(program=[*launcher, "redis-server"])
        node.await_reply()
        assert node.client().hgetall("hash") == fields
    node.process.stop()
    run(*launcher, "verify", "--dir", node.directory)
