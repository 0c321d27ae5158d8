"""Two clusters under one name: a seeded model, nodes in one JVM, and processes beside the last release."""
import os
import re
import shutil
import subprocess

from rig import BOUND_SECONDS, HOST, Rig, run
from rig.builds import BUILD_HELP, LAST_RELEASE, RELEASE_0_8, launcher_of
from rig.servers import Node, cluster_version_of
from rig.surefire import junit

PARTS = ["model", "orders", "processes"]
SHORT_LIVED = ["env", "HEARTWOOD_START_ARCHIVE=no", "HEARTWOOD_MEMORY=1g", "HEARTWOOD_OPTS=-XX:TieredStopAtLevel=1"]


class Container(Node):
    """A drop-in whose cluster settings are variables, so that its tools have them too."""

    def __init__(self, rig: Rig, name: str) -> None:
        super().__init__(rig, name)
        self.peer = f"{HOST}:{next(rig.ports)}"
        self.variables: list[str] = []
        self.log_offset = 0
        self.directory.mkdir()

    def command(self, build: list[str], *words: object) -> list[str]:
        return [*SHORT_LIVED, *self.variables, f"HEARTWOOD_PORT={self.port}", *build, *map(str, words)]

    def up(self, build: list[str]) -> None:
        self.start(program=self.command(build, "redis-server"))
        self.log_offset = os.path.getsize(self.process.log)

    def await_log(self, text: str) -> None:
        self.rig.until(f"{self.name} logs {text}", lambda: text.encode() in self.process.log.read_bytes()[self.log_offset:])

    def grow(self, build: list[str], value: str) -> None:
        self.start(program=[*SHORT_LIVED, *build, "redis-server"])
        self.await_reply("SET", "side", value)
        self.process.stop()
        run(*self.command(build, "recover", "--if-needed", "--new-cluster-id", "shop", "--yes", "--dir", self.directory))


def processes(rig: Rig, old: list[str], rounds: int) -> None:
    """Release 0.8.0 grows a node twice, which gives both clusters one id. The first TLS handshake is the slowest part of a start."""
    new, grower, tls = rig.heartwood, launcher_of(RELEASE_0_8), rig.directory / "tls"
    held = [f"HEARTWOOD_CLUSTER_VERSION_MAX={cluster_version_of(rig, old)}", *new]  # Otherwise the old release might be too old to join.
    run(*SHORT_LIVED, *new, "certs", "--out", tls, HOST)
    first, second, third = nodes = [Container(rig, f"n{number}") for number in (1, 2, 3)]
    for node in nodes:
        node.variables = [f"HEARTWOOD_{setting}" for setting in (
            "CLUSTER_ID=shop", f"CLUSTER_SELF={node.peer}", f"CLUSTER_PEERS={' '.join(each.peer for each in nodes)}", "TLS_PEERS=require",
            f"TLS_CERT_FILE={tls}/node.crt", f"TLS_KEY_FILE={tls}/node.key", f"TLS_CA_CERT_FILE={tls}/ca.crt")]
    first.grow(grower, "old")
    for node, build in zip(nodes, (held, old, held)):
        node.up(build)
    for node in nodes:
        node.await_reply()
    rig.until("all vote", lambda: all(str(node.call("RAFT", "MEMBERS")).count("voter") == 3 for node in nodes))
    for node in nodes:
        node.process.stop()
        assert not re.search(b"Rival|ForeignVoter", node.process.log.read_bytes()), "a false alarm between two releases"
    shutil.rmtree(first.directory)
    first.directory.mkdir()
    first.grow(grower, "new")

    for _ in range(rounds):
        for node in nodes:
            node.up(new)
        for node in nodes:
            node.await_log("name=RivalCluster")
        serving = [node for node in nodes if node.accepts("PING")]
        print("after a start of all at once, these accept clients:", [node.name for node in serving])
        assert first not in serving or serving == [first], "both sides accept clients"
        for node in nodes:
            node.process.stop()

    first.up(new)
    first.await_reply()
    for node in second, third:
        node.up(new)
    for node in nodes:
        node.await_log("name=RivalCluster")
    for node in first, second:
        status = subprocess.run(node.command(new, "status", "-p", node.port), capture_output=True, text=True, timeout=BOUND_SECONDS)
        print(status.stdout)
        assert status.returncode == 3 and "To keep cluster B" in status.stdout, status
    assert not second.accepts("PING") and first.call("GET", "side") == b"new"
    first.process.stop()
    second.await_reply()
    assert second.call("GET", "side") == b"old"


def rivals(rig: Rig) -> None:
    rig.option("--parts", PARTS, "what to run", choices=PARTS)
    rig.option("--seeds", 5000, "of the model")
    rig.option("--rounds", 5, "in which all processes start at once")
    rig.option("--release", LAST_RELEASE, BUILD_HELP)
    options = rig.parse()
    if "processes" in options.parts:
        processes(rig, launcher_of(options.release), options.rounds)
    if "model" in options.parts:
        junit(rig, "server", "RivalsModelTest", f"-Drivals.seeds={options.seeds}")
    if "orders" in options.parts:
        junit(rig, "tests", "RivalClustersTest", "-Drivals.all=true")
