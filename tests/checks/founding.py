"""Two of three cluster-members found a cluster, and must serve every kind of command with all first values.

The third comes later, to a new cluster in each part. If it is refused, it must get no entries, and join after the printed remedy.

  equal       it is like the others
  smaller     it has a smaller heap, so the command budget falls
  old         it runs the last release
  held        its cluster-version-max is below the cluster's version
  too-small   its heap is too small for an entry of the log
"""
import re
import secrets

from rig import Rig
from rig.builds import BUILD_HELP, LAST_RELEASE, launcher_of
from rig.cluster import Cluster, three_members
from rig.kinds import require_every_kind
from rig.rollout import status_of
from rig.servers import Member

HEAP_MB, SMALL_HEAP_MB = 1024, 192
SMALL_BUDGET = (SMALL_HEAP_MB << 20) // 4
# It holds ARGV[1] bytes.
LARGE_SCRIPT = "local held = {} for i=1,ARGV[1]/1e5 do held[i] = string.rep('x',1e5) end return redis.call('INCR','large')"
WAIT_SECONDS = 30
REFUSED_SECONDS = 3  # Peers connect again several times meanwhile.

# None is a default. Each is written as CONFIG GET shows it.
FIRST_VALUES = {
    "history-retention": "168h", "history-max-bytes": "2000000000", "history-max-versions-per-key": "500",
    "history-exclude-pattern": r"token\ *", "history-addresses": "no",
    "cache-keys": r"page:* view\ *", "cache-databases": "5", "cache-max-bytes": "50000000", "cache-evicts": "expiring",
    "max-data-bytes": "9000000000", "once-retention": "2h", "once-max-tokens": "5000", "script-max-steps": "500000000",
    "rollback-on-error": "yes", "search-default-dialect": "2", "stream-node-max-entries": "50",
}
# A wildcard in place of an escape would also match the keys with an underscore.
HAS_HISTORY = {"order": True, "page:1": False, "view 1": False, "view_1": True, "token 1": False, "token_1": True}


def server(launcher: list[str], heap_mb: int = HEAP_MB) -> list[str]:
    return ["env", "HEARTWOOD_START_ARCHIVE=no", f"HEARTWOOD_OPTS=-XX:TieredStopAtLevel=1 -Xmx{heap_mb}m", *launcher, "server"]


def require_first_values(node: Member) -> None:
    """Sends its writes in one pipeline, so that a value which is logged a moment later comes too late."""
    with node.client() as client, client.pipeline(transaction=False) as pipeline:
        for key in [*HAS_HISTORY] * 2:
            pipeline.set(key, secrets.token_hex())
        pipeline.eval("redis.call('SET', 'half', 1) error('failed on purpose')", 0)
        *written, failed = pipeline.execute(raise_on_error=False)
    assert all(each is True for each in written) and "failed on purpose" in str(failed), (written, failed)
    assert not node.call("EXISTS", "half"), "rollback-on-error was not in force"
    for key, has_history in HAS_HISTORY.items():
        versions = node.call("HISTORY", key, "WITHCONNECTION")
        assert (len(versions) > 1) == has_history, f"the history of {key}: {versions}"
        assert not any(version[-2] for version in versions), f"history has addresses: {versions}"
    values = {name: node.call("CONFIG", "GET", name)[1].decode() for name in FIRST_VALUES}
    assert values == FIRST_VALUES, values


def has_on_disk(node: Member, text: str) -> bool:
    return any(text.encode() in file.read_bytes() for file in node.directory.rglob("*") if file.is_file())


class Founding:
    """Its constructor founds the cluster. The other methods bring the third node."""

    def __init__(self, rig: Rig, release: list[str]) -> None:
        flags = [word for name, value in FIRST_VALUES.items() for word in (f"--{name}", value)]
        self.nodes = three_members(rig, "--election-timeout-ms", 1000, "--leader-wait-ms", 60_000, *flags, program=server(rig.heartwood))
        self.rig, self.release, self.founders, self.late = rig, release, Cluster(self.nodes[:2]), self.nodes[2]
        for node in self.founders:
            node.start()
        for node in self.founders:
            self.founders.until(f"{node.name} serves without the third node", lambda: node.accepts("EXISTS", "any"), WAIT_SECONDS)
            require_first_values(node)
            require_every_kind(node)
            assert node.info("raft_cluster_version") == node.highest_version(), f"{node.name} is not at the newest version"
        self.marker = secrets.token_hex()
        self.founders[0].call("SET", "marker", self.marker)

    def equal(self) -> None:
        self.late.start()

    def smaller(self) -> None:
        assert self.founders.leader().info("raft_command_budget") > SMALL_BUDGET
        self.late.start(program=server(self.rig.heartwood, SMALL_HEAP_MB))
        self.late.await_reply()
        self.nodes.until("a lower budget", lambda: all(0 < node.info("raft_command_budget") <= SMALL_BUDGET for node in self.nodes))

    def old(self) -> None:
        self.late.start(program=server(self.release))
        self.await_refusal(r"n3 runs an earlier heartwood.*Install this release on n3")
        self.late.process.stop()
        self.late.start()

    def held(self) -> None:
        self.late.start("--cluster-version-max", self.founders[0].highest_version() - 1)
        remedy = self.await_refusal(r"cluster-version-max of n3 is below.*Run (CONFIG SET cluster-version-max \d+) on n3")
        self.late.call(*remedy[1].split())

    def too_small(self) -> None:
        small = server(self.rig.heartwood, SMALL_HEAP_MB)
        self.founders[0].call("EVAL", LARGE_SCRIPT, 0, 2 * SMALL_BUDGET)
        self.late.start(program=small)
        remedy = self.await_refusal(r"The heap of n3 .*Start n3 once with a larger heap, as with -Xmx(\d+)m in HEARTWOOD_OPTS")
        self.late.process.stop()
        self.late.start(program=server(self.rig.heartwood, int(remedy[1])))
        self.late.await_reply()
        self.nodes.await_equal_digests()
        self.late.process.stop()
        self.late.start(program=small)

    def await_refusal(self, pattern: str) -> re.Match[str]:
        """The leader's log and the status must have the reason and the remedy."""
        leader = self.founders.leader()
        refusal: re.Match[str] = self.founders.until(pattern, lambda: re.search(pattern, leader.process.log.read_text()), WAIT_SECONDS)
        print(refusal[0])
        status = status_of(leader)
        assert status.returncode == 3 and re.search(pattern, " ".join(status.stdout.split())), status
        self.founders.pause(REFUSED_SECONDS)
        for node in self.founders:
            require_every_kind(node)
        assert not has_on_disk(self.late, self.marker), "the refused node has got entries"
        assert leader.info("raft_command_budget") > SMALL_BUDGET, "the refused node has lowered the budget"
        return refusal

    def require_third(self) -> None:
        self.late.await_reply()
        self.nodes.await_equal_digests()
        assert has_on_disk(self.late, self.marker)
        self.nodes.make_leader(self.late)
        require_first_values(self.late)
        require_every_kind(self.late)
        self.nodes.await_equal_digests()
        self.nodes.until("the end of the warning", lambda: not any("warning_PeerRefused" in node.call("INFO", "server") for node in self.nodes))
        print(f"the third node has joined, and the command budget is {self.late.info('raft_command_budget') >> 20} MB")


PARTS = {"equal": Founding.equal, "smaller": Founding.smaller, "old": Founding.old, "held": Founding.held, "too-small": Founding.too_small}


def founding(rig: Rig) -> None:
    rig.option("--parts", list(PARTS), "what the third node is like", choices=PARTS)
    rig.option("--release", LAST_RELEASE, f"for the part old: {BUILD_HELP}")
    options = rig.parse()
    release = launcher_of(options.release) if "old" in options.parts else []
    for name in options.parts:
        with rig.part(name) as part:
            cluster = Founding(part, release)
            print(f"{name}: two nodes serve each kind of command, with all first values")
            PARTS[name](cluster)
            cluster.require_third()
