"""Three nodes on a private network: links that lose packets, and a rollout while the resolvers lag."""
import argparse
import contextlib
import http.client
import os
import re
import threading
import time
from pathlib import Path

import redis

from rig import Process, Rig, require, require_linux, run
from rig.cluster import Cluster
from rig.network import Machine, create_network, is_isolated, run_isolated
from rig.servers import Server
from rig.writer import Writer

PROXY_PORT, REDIRECT_PORT, PEER_PORT, ADMIN_PORT = 6379, 6380, 6381, 6382
WORKERS = 12
MIN_READY_SECONDS = 5  # As in the Helm chart.


class Pod(Server):
    """A node with a name, an address that can change, and a resolver of its own."""

    process: Process

    def __init__(self, rig: Rig, number: int) -> None:
        super().__init__(rig, PROXY_PORT)
        self.number, self.name = number, f"n{number}"
        self.host = f"10.0.0.{number}"
        self.machine = Machine(rig, self.host)
        self.hosts = rig.directory / f"{self.name}.hosts"
        self.names = {f"n{each}": f"10.0.0.{each}" for each in (1, 2, 3)}

    def resolve(self, name: str, address: str) -> None:
        self.names[name] = address
        draft = self.hosts.with_suffix(f".{name}")
        draft.write_text("".join(f"{address} {name}.test\n" for name, address in self.names.items()))
        draft.rename(self.hosts)

    def start(self) -> None:
        self.resolve(self.name, self.host)
        members = [f"{each}@n{each}.test:{REDIRECT_PORT}:{PROXY_PORT}:{PEER_PORT}:{ADMIN_PORT}" for each in (1, 2, 3)]
        self.process = Process(
            self.rig, self.name, *self.machine.prefix, *self.rig.heartwood, "server", "--dir", self.rig.directory / self.name,
            "--bind", self.host, "--protected-mode", "no", "--peer-insecure", "yes", "--port", REDIRECT_PORT,
            "--proxy-port", PROXY_PORT, "--admin-port", ADMIN_PORT, "--admin-bind", self.host, "--admin-token", "made-up-token-of-the-check",
            "--cluster-id", "check", "--node-id", self.number, "--cluster-bootstrap", "yes", "--cluster-members", *members,
            env=os.environ | {"HEARTWOOD_OPTS": f"-Xmx512m -Djdk.net.hosts.file={self.hosts}"})

    def move(self, address: str) -> None:
        run(*self.machine.prefix, "ip", "address", "del", f"{self.host}/24", "dev", "eth0")
        run(*self.machine.prefix, "ip", "address", "add", f"{address}/24", "dev", "eth0")
        self.host = address

    def get(self, path: str) -> tuple[int, str]:
        with contextlib.suppress(OSError), contextlib.closing(http.client.HTTPConnection(self.host, ADMIN_PORT, 5)) as admin:
            admin.request("GET", path, headers={"Authorization": "Bearer made-up-token-of-the-check"})
            reply = admin.getresponse()
            return reply.status, reply.read().decode()
        return 0, ""

    def await_ready(self) -> None:
        self.rig.until(f"{self.name} is ready", lambda: self.get("/readyz")[0] == 200, 0.2)

    def drop(self, *conditions: str) -> None:
        """Drops the incoming packets that match, and no others."""
        rules = "".join(f"{condition} drop; " for condition in conditions)
        run(*self.machine.prefix, "nft", f"flush ruleset; table inet loss {{ chain input {{ type filter hook input priority 0; {rules}}}; }}")

    def connects(self) -> int:
        """How many connections it has begun. It connects to its peers only."""
        names, values = re.findall(r"^Tcp: (.*)", Path(f"/proc/{self.process.pid}/net/snmp").read_text(), re.MULTILINE)
        return int(dict(zip(names.split(), values.split()))["ActiveOpens"])


def start_pods(rig: Rig, check: str) -> tuple[argparse.Namespace, Cluster[Pod]]:
    """Outside the private network, runs the check inside, and returns no pods."""
    options = rig.parse()
    require_linux(as_root=True)
    require("unshare", "nsenter", "ip", "nft")
    if not is_isolated():
        run_isolated(rig, check, *rig.arguments)
        return options, Cluster()
    create_network("10.0.0.100")
    pods = Cluster(Pod(rig, number) for number in (1, 2, 3))
    for pod in pods:
        pod.start()
    for pod in pods:
        pod.await_ready()
    return options, pods


def lossy_links(rig: Rig) -> None:
    rig.option("--seconds", 120, "for each rate of loss")
    options, pods = start_pods(rig, "lossy-links")
    if not pods:
        return
    errors: list[str] = []

    def work(pod: Pod) -> None:
        try:
            errors.append(f"a job from an empty queue: {pod.client(socket_timeout=None).blpop('jobs', 0)}")
        except redis.RedisError as error:
            errors.append(f"{pod.name}: {error}")

    for number in range(WORKERS):
        threading.Thread(target=work, args=[pods[number % 3]], daemon=True).start()
    leader = pods.leader()
    rig.until("the workers wait", lambda: sum(pod.client().info("clients")["blocked_clients"] for pod in pods) >= WORKERS)
    time.sleep(2)  # The followers' links for forwarding open meanwhile.
    term = leader.info("raft_term")
    closed = {}
    for percent in (1, 5):
        before = sum(pod.connects() for pod in pods)
        for pod in pods:
            pod.drop(*(f"tcp {end} {PEER_PORT} numgen random mod 100 < {percent}" for end in ("sport", "dport")))
        time.sleep(options.seconds)
        closed[percent] = sum(pod.connects() for pod in pods) - before
        print(f"{percent} % loss for {options.seconds} s: {closed[percent]} new connections between nodes,"
              f" {leader.info('raft_term') - term} elections, errors of workers: {errors}")
    assert not errors and leader.info("raft_term") == term, "lost packets caused an error or an election"
    assert closed[1] == 0, "a loss of 1 % closed a link"


def moved_peers(rig: Rig) -> None:
    rig.option("--lag", 30, "the seconds for which the other nodes' resolvers keep an old address")
    options, pods = start_pods(rig, "moved-peers")
    if not pods:
        return
    # A node counts a link that breaks in its first six seconds as one that it never had.
    rig.until("the first links count", lambda: all(pod.client().info()["uptime_in_seconds"] > 8 for pod in pods), 0.5)
    # Only now, because a busy machine may elect another leader while the nodes warm up.
    pods.sort(key=lambda pod: bool(pod.info("raft_role") == "leader"))
    require_wait_for_broken_link(pods[0], pods[1], pods[2])
    client = pods[1].client()
    writer = Writer(rig, lambda _: client.incr("counter"), 0.02)
    for pod, other in zip(pods, [pods[1], pods[0], pods[0]]):
        with writer.paused:
            client = other.client()
        pod.process.stop()
        pod.move(f"10.0.0.{10 + pod.number}")
        for each in pods:
            timer = threading.Timer(options.lag, each.resolve, [pod.name, pod.host])
            timer.start()
            rig.callback(timer.cancel)
        began = time.monotonic()
        pod.start()
        pod.await_ready()
        print(f"{pod.name} was ready at {pod.host} after {time.monotonic() - began:.1f} s")
        time.sleep(MIN_READY_SECONDS)
    writer.finish()
    print(f"{len(writer.acknowledged)} writes, at most {writer.longest_gap_seconds():.2f} s apart, errors: {writer.errors}")
    assert not writer.errors and int(pods[0].call("GET", "counter")) == len(writer.acknowledged)


def require_wait_for_broken_link(restarted: Pod, deaf: Pod, leader: Pod) -> None:
    """A firewall rule drops the connections from one follower to the other."""
    deaf.drop(f"ip saddr {restarted.host} tcp dport {PEER_PORT}")
    warning = f"{deaf.name} does not hear {restarted.name}"
    leader.rig.until(warning, lambda: warning in leader.get("/v1/status")[1], 0.5)
    assert '"mayFail":0' in leader.get("/v1/status")[1], "the status says that a node may fail"
    assert all(pod.get("/readyz")[0] == 200 for pod in (restarted, deaf, leader)), "a broken link took a node out of service"
    restarted.process.stop()
    restarted.start()
    leader.rig.until("the check of the links fails", lambda: "no link with a voter" in restarted.get("/readyz?verbose")[1], 0.2)
    deaf.drop()
    restarted.await_ready()
    print(f"the status said \"{warning}\", and the restarted {restarted.name} was unready until the link worked")
