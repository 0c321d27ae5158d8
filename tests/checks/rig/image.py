"""Unpacks the image, and runs it with chroot, a read-only root and a noexec /tmp. Needs root.

Each container has a network namespace on a private bridge, so the check is a client from another address.
"""
from __future__ import annotations

import argparse
import contextlib
import json
import os
import shlex
import shutil
import socket
import subprocess
from collections.abc import Callable, Iterator, Mapping, Sequence
from pathlib import Path
from typing import Any, NamedTuple

import redis

from rig import BOUND_SECONDS, HOST, Process, Rig, network, require, require_linux, run
from rig.builds import build_image, launcher_of

PASSWORD = "a+password"
REDIS_USER = "999:999"
OPEN = {"HEARTWOOD_PROTECTED_MODE": "no"}

MOUNTS = """
    mount -o bind,ro "$1" "$1"
    mount -t proc proc "$1/proc"
    mount -t tmpfs -o noexec tmpfs "$1/tmp"
    for device in null random urandom; do mount --bind "/dev/$device" "$1/dev/$device"; done
    mount -t tmpfs -o noexec tmpfs "$1/dev/shm"
    mount --rbind /sys/fs/cgroup "$1/sys/fs/cgroup"
    mount --bind "$2" "$1$3"
    shift 3
    exec "$@"
"""

CONFIG = f"""
bind 0.0.0.0
dir /data
save 900 1
appendonly yes
appendfsync everysec
requirepass {PASSWORD}
logfile ""
daemonize no
"""


class Form(NamedTuple):
    """A service of a Compose file, and the server that has written its volume. An empty command or user is the image's."""

    server: str
    kind: str
    command: str
    health_check: str
    environment: dict[str, str] = {}
    password: str | None = PASSWORD
    user: str = ""
    port: int = 6379
    tag: str = "redis"
    mount: str = "/data"
    files: dict[str, str] = {}
    limits: Sequence[str] = ()  # The prefix of a Cgroup.

    def for_plain_tag(self, user: str = REDIS_USER) -> Form:
        """Adds the lines that the tag without -redis needs."""
        return self._replace(tag="image", user=user, command=self.command or "redis-server",
                             environment=self.environment | ({} if self.password else OPEN))


NO_COMMAND = Form("redis 8.8", "rdb", "", "timeout 60 redis-cli ping | sed -n 1p | grep PONG", {}, None)


class Image:
    def __init__(self, rig: Rig, packages: Path) -> None:
        layout, self.root = rig.directory / "layout", rig.directory / "root"
        layout.mkdir()
        self.root.mkdir()
        self.configs = {}
        for tag in "image", "redis":  # They have the same layers.
            run("tar", "-xf", next(packages.glob(f"heartwood-*-{tag}.tar")), "-C", layout)
            manifest = json.loads((layout / "manifest.json").read_text())[0]
            self.configs[tag] = json.loads((layout / manifest["Config"]).read_text())["config"]
        for layer in manifest["Layers"]:
            run("tar", "-xpf", layout / layer, "--numeric-owner", "-C", self.root)
        # A container engine adds or mounts these.
        hosts = "".join(f"10.77.0.1{number} node-{number}\n" for number in (1, 2, 3))
        self.add({"dev/null": "", "dev/random": "", "dev/urandom": "", "proc/.keep": "", "run/secrets/redis": PASSWORD,
                  "dev/shm/.keep": "", "sys/fs/cgroup/.keep": "",
                  "etc/hosts": f"{HOST} localhost\n{hosts}", "etc/redis/redis.conf": CONFIG})

    def add(self, files: dict[str, str]) -> None:
        for name, text in files.items():
            (self.root / name).parent.mkdir(parents=True, exist_ok=True)
            (self.root / name).write_text(text)


class Host:
    """Runs one container at a time."""

    def __init__(self, rig: Rig, image: Image, number: int) -> None:
        self.rig, self.image, self.name, self.address = rig, image, f"node-{number}", f"10.77.0.1{number}"
        self.machine = network.Machine(rig, self.address)

    def inside(self, volume: Path, form: Form, *command: str) -> list[str]:
        variables = {"HOSTNAME": self.name, "HEARTWOOD_MEMORY": "512m", "HEARTWOOD_OPTS": os.environ.get("HEARTWOOD_OPTS", "")}
        variables |= ({"HEARTWOOD_MEMORY": ""} if form.limits else {}) | form.environment
        config = self.image.configs[form.tag]
        return [*self.machine.prefix, "unshare", "--mount", "sh", "-ec", MOUNTS, "sh", str(self.image.root), str(volume), form.mount,
                *form.limits, "env", "-i", *config["Env"], *(f"{name}={value}" for name, value in variables.items()),
                str(shutil.which("chroot")), f"--userspec={form.user or config['User']}", str(self.image.root),
                "/bin/sh", "-c", 'cd "$0" && exec "$@"', config["WorkingDir"], *command]

    def start(self, volume: Path, form: Form, is_watched: bool = True) -> Process:
        self.rig.clear_logs(self.name)
        run("rm", "-rf", *(self.image.root / name for name in ("bitnami", "opt/bitnami", "redis-stack.conf")))
        (self.image.root / form.mount[1:]).mkdir(parents=True, exist_ok=True)
        self.image.add(form.files)
        config = self.image.configs[form.tag]
        command = self.inside(volume, form, *config["Entrypoint"], *shlex.split(form.command) or config["Cmd"])
        return Process(self.rig, self.name, *command, is_watched=is_watched)

    def to_end(self, volume: Path, form: Form) -> tuple[int, str]:
        process = self.start(volume, form, is_watched=False)
        process.wait(BOUND_SECONDS)
        process.kill()
        return process.returncode, process.log.read_text()

    def listens(self, port: int, ipv6: str = "") -> bool:
        """Only a reply counts, because a starting node binds its port briefly to see whether it is free."""
        try:
            return bool(first_reply(ipv6 or self.address, NO_COMMAND._replace(port=port), "PING"))
        except ConnectionError:
            return False

    @contextlib.contextmanager
    def running(self, volume: Path, form: Form) -> Iterator[Process]:
        """Ends with kill -9."""
        process = self.start(volume, form)
        self.rig.until(f"the port of {form.command}", lambda: self.listens(form.port))
        yield process
        process.kill()
        self.rig.until("the end of the node", lambda: not self.listens(form.port))

    def shell(self, volume: Path, form: Form, line: str) -> subprocess.CompletedProcess[str]:
        return subprocess.run(self.inside(volume, form, "/bin/sh", "-c", line), text=True, stdin=subprocess.DEVNULL,
                              capture_output=True, timeout=BOUND_SECONDS)

    def clients(self, form: Form) -> Callable[..., Any]:
        return lambda db=0: redis.Redis(self.address, form.port, db, form.password, socket_timeout=BOUND_SECONDS)


def first_reply(address: str, form: Form, command: str = "DBSIZE") -> str:
    with socket.create_connection((address, form.port), BOUND_SECONDS) as client:
        client.sendall(f"{command}\r\n".encode())
        return client.recv(4096).decode()


def new_volume(rig: Rig, host: Host, name: str) -> Path:
    run("cp", "-a", host.image.root / "data", rig.directory / name)
    return rig.directory / name


def parse_with_packages(rig: Rig) -> argparse.Namespace:
    rig.option("packages", None, "what heartwood dist --out has written; default: a new image", nargs="?")
    options = rig.parse(runs_heartwood=False)
    require_linux(as_root=True)
    require("ip", "unshare", "nsenter", "chroot")
    return options


def isolated_image(rig: Rig, packages: str | None) -> Image | None:
    """Runs the case again in a private network, and then returns None. Only that inner run gets the image."""
    if network.is_isolated():
        assert packages
        os.umask(0o022)
        network.create_network("10.77.0.1")
        return Image(rig, Path(packages))
    if not packages:
        build_image(rig)
    network.run_isolated(rig, rig.name, *[rig.directory] * (not packages), *rig.arguments)
    return None


def run_parts(rig: Rig, parts: Mapping[str, Callable[[Rig, Host], object]], releases: Mapping[str, Sequence[str]]) -> None:
    """Runs the chosen parts on one host. Some parts need earlier releases, whose builds need the network."""
    rig.option("--parts", list(parts), "what to check", choices=list(parts))
    options = parse_with_packages(rig)
    require("/usr/bin/redis-server")
    for part in options.parts:
        for release in releases.get(part, []):
            launcher_of(release)
    if image := isolated_image(rig, options.packages):
        host = Host(rig, image, 1)
        for part, check in parts.items():
            if part in options.parts:
                check(rig, host)
