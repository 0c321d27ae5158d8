"""Does what the docker commands of the manual do, with the unpacked image and without a Docker daemon.

Compose itself parses and validates the file. A hosts file stands in for Docker's DNS, and socat for a published port.
The service with Redis' image runs this machine's redis-server. A key or an option that is not known here fails the check.
Nothing restarts a container that exits.
"""
from __future__ import annotations

import json
import re
import shutil
import subprocess
import tempfile
from pathlib import Path
from typing import Any, NamedTuple

from rig import BOUND_SECONDS, HOST, Process, Rig, peer, run
from rig.cgroup import Cgroup
from rig.image import REDIS_USER, Form, Host, Image

OUR_IMAGE, REDIS_IMAGE = "heartwood:VERSION-redis", "redis:7"
NEXT_IMAGE = "heartwood:NEXT-redis"  # The same files under another tag.
OLD_FILES = '"${OLD_FILES:?}"'
KEYS = {"image", "command", "environment", "hostname", "networks", "ports", "volumes", "mem_limit", "stop_grace_period", "profiles",
        "pull_policy", "restart"}


class Refused(Exception):
    """Docker would print an error."""


def refuse_unless(condition: object, reason: str) -> None:
    if not condition:
        raise Refused(reason)


class Container(NamedTuple):
    service: dict[str, Any]
    process: Process
    published_ports: list[Process]


class Project:
    """Needs mount and network namespaces of its own. The service app is left to the caller."""

    def __init__(self, rig: Rig, image: Image, folder: Path) -> None:
        self.rig, self.image, self.folder = rig, image, folder
        self.hosts: dict[str, Host] = {}
        self.limits: dict[str, list[str]] = {}
        self.containers: dict[str, Container] = {}
        self.expects_slips = False  # Then a container may exit, or be missing from the file.
        self.app: dict[str, Any] = {}
        self.file: dict[str, Any] = {}
        (folder / "volumes").mkdir(parents=True, exist_ok=True)
        run("mount", "--bind", image.root / "etc/hosts", "/etc/hosts")

    def use(self, text: str) -> None:
        (self.folder / "compose.yaml").write_text(text)
        self.file = json.loads(run(peer("compose", "docker-compose"), "--profile", "*", "config", "--format", "json", cwd=self.folder))
        for service in self.file["services"].values():
            assert {key for key, value in service.items() if value} <= KEYS, service

    def expand(self, line: str) -> str:
        """The guide tells its reader to export the folder that the last restore has printed."""
        noted = self.folder / "OLD_FILES"
        refuse_unless(OLD_FILES not in line or noted.exists(), "OLD_FILES: parameter not set")
        return line.replace(OLD_FILES, noted.read_text()) if OLD_FILES in line else line

    def run_line(self, line: str) -> tuple[bool, str]:
        """Runs a line of the manual, and returns whether it has succeeded, with its output. A comment names a part of that."""
        line = self.expand(line)
        parts = re.fullmatch(r"docker (.*?)(?: < (\S+)| > (\S+))?(?: &&| +# (?:prints|repeat until): (.*))?", line)
        assert parts, "not a docker command"
        command, source, target, expected = parts.groups("")
        command = re.sub(r"\$\(docker compose ps -q (\S+)\)", r"\1", command)  # A container's id is its service's name.
        words = run("sh", "-uc", f"printf '%s\\n' {command}").splitlines()
        assert "-T" in words or not source + target, "a terminal would change the bytes"
        refuse_unless((self.folder / source).exists(), f"no such file: {source}")
        result = self.docker(words, (self.folder / source).read_bytes() if source else b"")
        if target:
            (self.folder / target).write_bytes(result.stdout)
        shown = (result.stderr if target else result.stderr + result.stdout).decode()
        print(re.sub(r"(?m)^(?=.)", "    ", shown), end="")
        if " redis restore - " in line and (kept := re.search(r"(?m)^The old files are in (\S+)\.", shown)):
            (self.folder / "OLD_FILES").write_text(kept[1])
        return result.returncode == 0 and expected in shown, shown

    def docker(self, words: list[str], given: bytes = b"") -> subprocess.CompletedProcess[bytes]:
        if words[0] == "run":
            return self._run_beside(words)
        count = next((position for position in range(2, len(words)) if not re.match(r"-|\d", words[position])), len(words))
        verb, names, output = " ".join(words[:count]).removeprefix("compose "), words[count:], b""
        for name in [] if verb == "volume rm" else names[:1] if verb.startswith(("exec", "run")) else names:
            refuse_unless(name in self.file["services"], f"no such service: {name}")
        if verb in ("exec", "exec -T", "run --rm", "run --rm -T"):
            name, *command = names
            if verb.startswith("exec"):
                refuse_unless(self.is_running(name), f"{name} does not run")
                command = self._inside(name, self.containers[name].service, command)
            else:
                command = self._entry(f"{name}-run", self.file["services"][name], command)
            return subprocess.run(command, input=given, capture_output=True, timeout=BOUND_SECONDS)
        if verb == ("up --detach --no-deps" if names else "up --detach"):
            self._up(names)
        elif verb in ("stop", "rm --force", "rm --stop --force"):
            self.stop(names if "stop" in verb else [])
            for name in names if "rm" in verb else []:
                refuse_unless(not self.is_running(name), f"{name} still runs")
                self.containers.pop(name, None)
        elif verb == "down":
            self.docker(["compose", "rm", "--stop", "--force", *self.file["services"]])
        elif verb == "kill":
            for process in self.containers[names[0]].process, *self.containers[names[0]].published_ports:
                process.kill()
            self._update_names()
        elif verb == "volume rm":
            for path in (self.folder / "volumes" / name for name in names):
                refuse_unless(all(path not in each.service["mounts"].values() for each in self.containers.values()), f"{path.name} is in use")
                refuse_unless(path.exists(), f"no such volume: {path.name}")
                shutil.rmtree(path)
        else:
            assert verb == "logs --tail 5", f"unknown: {verb}"
            output = b"".join(self.containers[names[0]].process.log.read_bytes().splitlines(True)[-5:])
        return subprocess.CompletedProcess(words, 0, output, b"")

    def _run_beside(self, words: list[str]) -> subprocess.CompletedProcess[bytes]:
        """Runs the image in the network of a service's container, with a new volume."""
        parts = re.fullmatch(rf"run --rm --network container:(\S+) ((?:--env \S+ )*){OUR_IMAGE} (.+)", " ".join(words))
        assert parts, f"unknown: {words}"
        name, options, command = parts.groups()
        variables = dict(re.findall(r"--env (\w+)=(\S*)", options))
        refuse_unless(self.is_running(name), f"{name} does not run")
        with tempfile.TemporaryDirectory(dir=self.folder) as volume:
            inside = self.hosts[name].inside(Path(volume), Form("", "", "", "", variables), *self.image.configs["redis"]["Entrypoint"])
            return subprocess.run([*inside, *command.split()], capture_output=True, timeout=BOUND_SECONDS)

    def _up(self, names: list[str]) -> None:
        wanted = {name: self._with_mounts(service) for name, service in self.file["services"].items()
                  if name != "app" and "profiles" not in service}
        assert self.expects_slips or self.containers.keys() <= wanted.keys(), "the file leaves orphans"
        wanted = {name: wanted[name] for name in names or wanted}
        self.stop([name for name, container in self.containers.items() if container.service != wanted.get(name, container.service)])
        self.app = self.file["services"]["app"]
        for name, service in wanted.items():
            if not self.is_running(name):
                self.stop([name])
                self.rig.clear_logs(name)
                process = Process(self.rig, name, *self._entry(name, service, []), cwd=service["mounts"]["/data"],
                                  is_watched=not self.expects_slips)
                self.containers[name] = Container(service, process, [
                    Process(self.rig, "ports", "socat", f"TCP-LISTEN:{port['published']},bind={port['host_ip']},fork,reuseaddr",
                            f"TCP:{self.hosts[name].address}:{port['target']}") for port in service.get("ports", [])])
        self._update_names()

    def stop(self, names: list[str]) -> None:
        """Docker would kill a container after its grace period. Here that fails the check."""
        running = [self.containers[name] for name in names if self.is_running(name)]
        for container in running:
            container.process.terminate()
        for container in running:
            grace = re.findall(r"(\d+)([ms])", container.service.get("stop_grace_period", "10s"))
            seconds = sum(int(count) * (60 if unit == "m" else 1) for count, unit in grace)
            assert container.process.wait(seconds) == 0 or self.expects_slips, f"{container.process.name} has failed to stop"
        for container in (self.containers[name] for name in names if name in self.containers):
            for process in container.process, *container.published_ports:
                process.kill()
        self._update_names()

    def is_running(self, name: str) -> bool:
        return name in self.containers and self.containers[name].process.poll() is None

    def _update_names(self) -> None:
        """Readers never see an empty file."""
        lines = [f"{HOST} localhost\n"]
        for name in filter(self.is_running, self.containers):
            aliases = (self.containers[name].service["networks"]["default"] or {}).get("aliases", [])
            lines += [f"{self.hosts[name].address} {each}\n" for each in (name, *aliases)]
        with open(self.image.root / "etc/hosts", "r+") as hosts:
            hosts.write("".join(lines).ljust(1024, "\n"))

    def _with_mounts(self, service: dict[str, Any]) -> dict[str, Any]:
        """A new volume is a copy of the image's folder."""
        mounts = {each["target"]: self.folder / "volumes" / self.file["volumes"][each["source"]]["name"] for each in service["volumes"]}
        for target, path in mounts.items():
            (self.image.root / target[1:]).mkdir(exist_ok=True)
            if not path.exists():
                run("cp", "-a", self.image.root / target[1:], path)
        return service | {"mounts": mounts}

    def _entry(self, name: str, service: dict[str, Any], command: list[str]) -> list[str]:
        service = self._with_mounts(service)
        if name not in self.hosts:
            self.hosts[name] = Host(self.rig, self.image, len(self.hosts) + 1)
        if service["image"] == REDIS_IMAGE:
            run("chown", "-R", REDIS_USER, service["mounts"]["/data"])
            return [*self.hosts[name].machine.prefix, "setpriv", "--reuid=999", "--regid=999", "--clear-groups", *service["command"]]
        assert service["image"] in (OUR_IMAGE, NEXT_IMAGE)
        self.limits[name] = Cgroup(self.rig, int(service["mem_limit"]) >> 20, 2000).prefix if "mem_limit" in service else []
        config = self.image.configs["redis"]
        return self._inside(name, service, [*config["Entrypoint"], *(command or service["command"] or config["Cmd"])])

    def _inside(self, name: str, service: dict[str, Any], command: list[str]) -> list[str]:
        prefix = list(self.limits[name])
        modes = {each["target"]: "ro" if each.get("read_only") else "rw" for each in service["volumes"]}
        for target, path in service["mounts"].items():
            if target != "/data":
                script = f'mount -o bind,{modes[target]} "$0" "$1"; shift; exec "$@"'
                prefix += ["sh", "-ec", script, str(path), f"{self.image.root}{target}"]
        variables = {"HOSTNAME": service.get("hostname", "0123456789ab")} | service.get("environment", {})
        return self.hosts[name].inside(service["mounts"]["/data"], Form("", "", "", "", variables, limits=prefix), *command)
