"""A drop-in on hosts that lack something. It serves, or names the remedy, which then is enough."""
import os
import shutil

import redis

from rig import HOST, ROOT, Process, Rig, require_linux, run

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
    rig.parse()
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

    for number, (setup, remedy) in enumerate(HOSTS.items()):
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
