"""Machines on a private network that has no route out. Each is a network namespace with a folder. Needs root."""
import json
import os
import socket
from pathlib import Path

from rig import ROOT, Process, Rig, run

MARK = "HEARTWOOD_CHECK_IS_ISOLATED"  # Its value is the file for the inner run's findings.


def is_isolated() -> bool:
    return MARK in os.environ


def run_isolated(rig: Rig, *arguments: object) -> None:
    """Runs tests/check in new namespaces, whose interfaces and processes end with it. Its findings join this verdict."""
    file = rig.directory / "findings.json"
    variables = {name: value for name, value in os.environ.items() if not name.lower().endswith("_proxy")}
    run("unshare", "--net", "--pid", "--mount-proc", "--kill-child", ROOT / "tests/check", *arguments,
        is_shown=True, env=variables | {MARK: str(file), "TMPDIR": str(rig.directory)})
    for own, inner in zip(rig.verdict.findings().values(), json.loads(file.read_text())):
        own.extend(inner)


def report_to_outer_run(rig: Rig) -> None:
    Path(os.environ[MARK]).write_text(json.dumps(list(rig.verdict.findings().values())))


def create_network(own_address: str) -> None:
    assert not run("ip", "-oneline", "link", "show", "up"), "this is not a new network namespace"
    _configure([], "link set lo up", "link add lan address 02:00:00:00:00:01 type bridge",
               f"address add {own_address}/24 dev lan", "link set lan up")


class Machine:
    def __init__(self, rig: Rig, address: str) -> None:
        self.home = rig.directory / address
        self.link = f"to{socket.inet_aton(address).hex()}"
        holder = Process(rig, "namespaces", "unshare", "--net", "cat")
        namespace = f"/proc/{holder.pid}/ns/net"
        rig.until("a namespace", lambda: os.readlink(namespace) != os.readlink("/proc/self/ns/net"))
        self.prefix = ["nsenter", f"--net={namespace}"]
        _configure([], f"link add {self.link} type veth peer name eth0 netns {holder.pid}", f"link set {self.link} master lan up")
        _configure(self.prefix, "link set lo up", f"address add {address}/24 dev eth0", "link set eth0 up")

    def unplug(self) -> None:
        _configure([], f"link set {self.link} down")


def _configure(prefix: list[str], *commands: str) -> None:
    for command in commands:
        run(*prefix, "ip", *command.split())
