"""Runs the commands and the programs of docs/start/connect.md, with other ports and another folder.

Each program prints a counter, which must never skip or repeat a number. The followers are suspended for a moment before
the leader is killed. So they commit writes whose replies are lost, which a program without ONCE would count twice.
"""
from __future__ import annotations

import contextlib
import os
import re
import signal
import time
from pathlib import Path

import redis

from rig import ROOT, Process, Rig, Skipped, peer, require, require_linux, run
from rig.cluster import Cluster
from rig.manual import blocks
from rig.servers import Server

PAGE = "start/connect.md"
PROGRAMS = {"Java": ("java", "Visits.java"), "Python": ("python", "visits.py"), "Node.js": ("js", "visits.mjs"), "Go": ("go", "visits.go")}
DEBIAN_GOPATH = Path("/usr/share/gocode")


def connect(rig: Rig) -> None:
    rig.option("--only", list(PROGRAMS), "the languages", choices=PROGRAMS)
    languages = rig.parse().only
    require_linux()
    require("openssl")
    base, folder = rig.base_port(), rig.directory / "app"
    environment = dict(os.environ)
    for language in languages:
        environment |= libraries_of(language, rig.directory)

    def relocated(heading: str, language: str = "sh") -> str:
        [block] = blocks(PAGE, heading, language)
        block = re.sub(r"\b7([0-4]0[1-3])\b", lambda port: str(base + int(port[1])), block)
        return (block.replace("/tmp/hw-app", str(folder)).replace("cluster start", f"cluster start --base-port {base}")
                .replace("./heartwood", " ".join(rig.heartwood)))

    rig.callback(lambda: folder.exists() and run(*rig.heartwood, "cluster", "stop", "--dir", folder))
    setup = relocated("Connect with failover, TLS and a user") + 'echo "$ADMIN_PASSWORD $APP_PASSWORD"'
    admin_password, environment["APP_PASSWORD"] = run("sh", "-ec", setup, cwd=ROOT).split()[-2:]
    nodes = Cluster(Server(rig, base + 101 + position) for position in range(3))
    for node in nodes:
        node.login = {"ssl": True, "ssl_ca_certs": folder / "tls/ca.crt", "username": "admin", "password": admin_password}
    assert not nodes[0].accepts("GET", "app:java", username=None, password=None), "a client needs no login"

    programs = []
    for language in languages:
        kind, name = PROGRAMS[language]
        (folder / name).write_text(relocated(language, kind))
        programs.append(Process(rig, language, "sh", "-ec", relocated(language), cwd=ROOT, env=environment))

    def await_progress(event: str) -> None:
        began, before = time.monotonic(), {program: len(counts_of(program)) for program in programs}
        seconds: dict[str, str] = {}

        def all_go_on() -> bool:
            for program in programs:
                if len(counts_of(program)) > before[program] + 2:
                    seconds.setdefault(program.name, f"{program.name} {time.monotonic() - began:.1f} s")
            return len(seconds) == len(programs)

        rig.until(f"three more counts of each program after {event}", all_go_on)
        print(f"three more counts after {event}: {', '.join(seconds.values())}")

    def leader_and_followers() -> tuple[int, list[int]]:
        """The process ids. The leader is then the Sentinels' master, to which the programs are connected."""
        sentinel = Server(rig, base + 401)
        sentinel.login = nodes[0].login

        def master_leads() -> list[int] | None:
            with contextlib.suppress(redis.RedisError):  # A node without a leader closes its connections.
                if address := sentinel.call("SENTINEL", "GET-MASTER-ADDR-BY-NAME", "mymaster"):
                    master, leader = int(address[1]) - nodes[0].port, nodes.index(nodes.leader())
                    if master == leader:
                        return [master]
                    nodes[leader].call("RAFT", "TRANSFER", f"n{master + 1}")
            return None

        [position] = rig.until("a master that leads", master_leads, 0.2)
        pids = [int(node.info("process_id")) for node in nodes]
        return pids.pop(position), pids

    await_progress("the start")
    leader, followers = leader_and_followers()
    try:
        for pid in followers:
            os.kill(pid, signal.SIGSTOP)
        time.sleep(0.2)  # The length of the fault: two writes of a program, and less than an election timeout.
        os.kill(leader, signal.SIGKILL)
    finally:
        for pid in followers:
            os.kill(pid, signal.SIGCONT)
    await_progress("the leader's kill")

    run(*rig.heartwood, "cluster", "start", "--dir", folder, "--user", "admin", env=environment | {"REDISCLI_AUTH": admin_password})
    for node in nodes:
        node.await_reply()
    leader, _ = leader_and_followers()
    os.kill(leader, signal.SIGSTOP)
    try:
        await_progress("the leader's suspension")
    finally:
        os.kill(leader, signal.SIGKILL)

    for program in programs:
        counts = counts_of(program)
        assert counts == list(range(1, len(counts) + 1)), f"{program.name} has counted {counts}"


def libraries_of(language: str, folder: Path) -> dict[str, str]:
    """Stands in for the page's pip, npm and go mod. Returns the variables with which the program finds its library."""
    if language == "Java":
        require("keytool", "mvn")
    elif language == "Python":
        return {"PATH": f"{Path(peer('redis-py', 'python')).parent}:{os.environ['PATH']}"}
    elif language == "Node.js":
        require("node")
        if not (ROOT / "docs/examples/node_modules/ioredis").exists():
            raise Skipped("it needs ioredis: run npm ci in docs/examples")
        (folder / "node_modules").symlink_to(ROOT / "docs/examples/node_modules")
    else:
        require("go")
        if not (DEBIAN_GOPATH / "src/github.com/gomodule/redigo").exists():
            raise Skipped("it needs Debian's golang-github-gomodule-redigo-dev")
        return {"GO111MODULE": "off", "GOPATH": str(DEBIAN_GOPATH), "GOCACHE": str(folder / "go"), "GOTMPDIR": str(folder)}
    return {}


def counts_of(program: Process) -> list[int]:
    """Maven may write escape sequences before the first line."""
    return [int(count) for count in re.findall(r"(?m)^(?:\x1b\[\d*m)*(\d+)\n", program.log.read_text())]
