"""A rolling upgrade of a cluster below the floor must be refused, and each remedy that the refusal names must work.

In each part, the operator first goes back to the old release on the same directories, and then tries again.

  step            0.11.0 goes through 0.12.0
  stop            all nodes of 0.11.0 stop, and start with this build
  ignored         the operator upgrades a second node of 0.11.0 in spite of the refusal, and then the third
  held-leader     the leader of 0.12.0 has cluster-version-max 11
  held-follower   a follower has it
  held-upgraded   the upgraded node has it
  held-ignored    the last node of 0.12.0 has it, and the operator upgrades both others
"""
import hashlib
import http.client
import subprocess
from collections.abc import Callable

import redis

from rig import BOUND_SECONDS, HOST, Rig
from rig.builds import LAST_RELEASE, RELEASE_0_11, launcher_of
from rig.kinds import require_every_kind
from rig.rollout import PASSWORD, SHORT_LIVED, TYPES, Data, Rollout, status_of
from rig.servers import Member, attempt

FLOOR = 12
HOLD = "--cluster-version-max", FLOOR - 1
WAIT_SECONDS = 30
REFUSED_SECONDS = 7  # A member counts as silent after five.


class RefusedUpgrade(Rollout):
    """The third node leads, and the first is upgraded first."""

    def __init__(self, rig: Rig, release: str, keys: int, holder: int = 0) -> None:
        """The holder is the number of the node that has cluster-version-max, if any."""
        super().__init__(rig, launcher_of(release), *HOLD * bool(holder), flags=("--election-timeout-ms", 1000))
        self.holder = self.nodes[holder - 1] if holder else None
        self.remedy = f"CONFIG SET cluster-version-max {FLOOR} on n{holder}" if holder else f"raft_cluster_version:{FLOOR}"
        self.admin_ports = {node: next(rig.ports) for node in self.nodes}
        for node in self.nodes:
            node.flags += ["--admin-port", self.admin_ports[node]]
            if self.holder and node is not self.holder:
                node.call("CONFIG", "SET", "cluster-version-max", FLOOR)
        self.nodes.make_leader(self.nodes[2])
        self.data = Data(self.nodes[2], keys, list(TYPES))

    def is_ready(self, node: Member) -> bool:
        connection = http.client.HTTPConnection(HOST, self.admin_ports[node], timeout=BOUND_SECONDS)
        try:
            connection.request("GET", "/readyz")
            return connection.getresponse().status == 200
        finally:
            connection.close()

    def upgrade_in_vain(self, node: Member) -> None:
        node.process.stop()
        offset = node.process.log.stat().st_size
        node.start(program=self.new)
        self.rig.until(f"the remedy in the log of {node.name}", lambda: self.remedy.encode() in node.process.log.read_bytes()[offset:],
                       seconds=WAIT_SECONDS)
        node.await_reply("INFO")
        status = status_of(node, "-a", PASSWORD)
        print(status.stdout)
        assert status.returncode == 3 and self.remedy in " ".join(status.stdout.split()), status
        self.require_loading(node)

    def require_loading(self, node: Member) -> None:
        assert node.info("loading") == 1 and "warning_BelowFloor" in node.call("INFO", "server"), node.call("INFO", "server")
        assert not self.is_ready(node), "a rollout that trusts /readyz would go on"
        for command in ("GET", "marker"), ("SET", "marker", "refused"):
            try:
                node.call(*command)
            except redis.BusyLoadingError:
                continue
            raise AssertionError(f"{node.name} has served {command} below the floor")

    def refuse_and_go_back(self, count: int) -> None:
        """Upgrades so many nodes. With one, the others must keep serving."""
        upgraded = self.nodes[:count]
        for node in upgraded:
            self.upgrade_in_vain(node)
        self.nodes.pause(REFUSED_SECONDS)
        for node in upgraded:
            self.require_loading(node)
        if count == 1:
            require_every_kind(self.nodes[1])
        for node in upgraded:
            node.process.stop()
        for node in upgraded:
            node.start(program=self.old)
        self.require_old_cluster()

    def require_old_cluster(self) -> None:
        for node in self.nodes:
            node.await_reply()
        self.data.require_in(self.nodes)  # The third node leads afterwards.
        versions = [node.info("raft_cluster_version") for node in self.nodes]
        assert versions == [FLOOR - 1] * 3, f"the cluster versions are {versions}"
        print("the old release has opened the same directories, and serves all data")

    def await_floor(self) -> None:
        self.nodes.until("the floor", lambda: all(attempt(lambda: node.info("raft_cluster_version") >= FLOOR) for node in self.nodes))

    def release_hold(self) -> None:
        assert self.holder
        self.holder.call("CONFIG", "SET", "cluster-version-max", FLOOR)
        self.await_floor()

    def finish(self, *remaining: Member) -> None:
        """Upgrades the remaining nodes one at a time, under load."""
        for node in self.nodes:
            node.await_reply()
        if remaining:
            self.start_load(self.nodes[0])
            for node in remaining:
                self.replace(node, self.new)
            self.end_load()
        self.nodes.await_ready()
        self.data.require_in(self.nodes)
        require_every_kind(self.nodes[0])
        self.nodes.until("the end of the warning", lambda: not any("warning_BelowFloor" in node.call("INFO", "server") for node in self.nodes))
        self.nodes.until("readiness", lambda: self.is_ready(self.nodes[0]))
        print(f"after the remedy, all nodes serve all data at cluster version {self.nodes[0].info('raft_cluster_version')}")


def step(rig: Rig, keys: int) -> None:
    upgrade = RefusedUpgrade(rig, RELEASE_0_11, keys)
    first, *others = upgrade.nodes
    upgrade.refuse_and_go_back(1)
    upgrade.upgrade_in_vain(first)
    for node in upgrade.nodes:
        upgrade.replace(node, [*SHORT_LIVED, *launcher_of(LAST_RELEASE), "server"])
    upgrade.await_floor()
    upgrade.replace(first, upgrade.new)
    upgrade.finish(*others)


def stop(rig: Rig, keys: int) -> None:
    upgrade = RefusedUpgrade(rig, RELEASE_0_11, keys)
    upgrade.refuse_and_go_back(1)
    upgrade.upgrade_in_vain(upgrade.nodes[0])
    for node in upgrade.nodes:
        node.process.stop()
    for node in upgrade.nodes:
        node.start(program=upgrade.new)
    upgrade.finish()


def ignored(rig: Rig, keys: int) -> None:
    upgrade = RefusedUpgrade(rig, RELEASE_0_11, keys)
    upgrade.refuse_and_go_back(2)
    for node in upgrade.nodes[:2]:
        upgrade.upgrade_in_vain(node)
    upgrade.replace(upgrade.nodes[2], upgrade.new)
    upgrade.finish()


def held(rig: Rig, keys: int, holder: int, count: int) -> None:
    """The upgraded nodes must serve without another restart, once the hold has ended."""
    upgrade = RefusedUpgrade(rig, LAST_RELEASE, keys, holder)
    upgrade.refuse_and_go_back(count)
    for node in upgrade.nodes[:count]:
        upgrade.upgrade_in_vain(node)
    upgrade.release_hold()
    upgrade.finish(*upgrade.nodes[count:])


def held_upgraded(rig: Rig, keys: int) -> None:
    upgrade = RefusedUpgrade(rig, LAST_RELEASE, keys, holder=1)
    first, *others = upgrade.nodes

    def files() -> dict[str, str]:
        return {str(file): hashlib.sha256(file.read_bytes()).hexdigest() for file in first.directory.rglob("*") if file.is_file()}

    first.process.stop()
    before = files()
    start = subprocess.run([*upgrade.new, "--bind", HOST, "--dir", first.directory, *map(str, [*first.flags, *HOLD])],
                           capture_output=True, text=True, timeout=BOUND_SECONDS)
    print(refusal := start.stdout + start.stderr)
    assert start.returncode != 0 and "cluster-version-max" in refusal and "Remove the setting" in refusal, start
    assert files() == before, "the refused start has changed a file"
    first.start(*HOLD, program=upgrade.old)
    upgrade.require_old_cluster()
    first.process.stop()
    first.start(program=upgrade.new)  # Without the setting.
    upgrade.await_floor()
    upgrade.finish(*others)


PARTS: dict[str, Callable[[Rig, int], None]] = {
    "step": step, "stop": stop, "ignored": ignored,
    "held-leader": lambda rig, keys: held(rig, keys, holder=3, count=1),
    "held-follower": lambda rig, keys: held(rig, keys, holder=2, count=1),
    "held-upgraded": held_upgraded,
    "held-ignored": lambda rig, keys: held(rig, keys, holder=3, count=2),
}


def refused_upgrade(rig: Rig) -> None:
    rig.option("--parts", list(PARTS), "what to run", choices=PARTS)
    rig.option("--keys", 200, "of each type")
    options = rig.parse()
    launcher_of(LAST_RELEASE)  # The part step needs it while nodes run, and a build must not run beside them.
    for name in options.parts:
        print(f"{name}:")
        with rig.part(name) as part:
            PARTS[name](part, options.keys)
