"""Two of three cluster-members found a cluster, and must serve every kind of command with all first values.

The third comes later, to a new cluster in each part. It joins, or it is refused, gets no entries, and joins after the remedy.
"""
import secrets
from typing import NamedTuple

from rig import Rig
from rig.builds import BUILD_HELP, LAST_RELEASE, launcher_of
from rig.cluster import Cluster, three_members
from rig.kinds import require_every_kind
from rig.servers import Member, cluster_version_of

HEAP_MB = 1024  # Of the founders. The command budget is a quarter of the smallest heap.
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


class Latecomer(NamedTuple):
    heap_mb: int = HEAP_MB
    is_old: bool = False  # Whether it runs the last release.
    is_held: bool = False  # Whether its cluster-version-max is that of the last release.
    reason: str = ""  # A part of its refusal, if it is refused.


PARTS = {
    "equal": Latecomer(),
    "smaller": Latecomer(heap_mb=768),
    "old": Latecomer(is_old=True, reason="cluster version"),
    "held": Latecomer(is_held=True, reason="cluster-version-max"),
    "too-small": Latecomer(heap_mb=192, reason="heap"),
}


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


def require_refusal(founders: Cluster[Member], late: Member, reason: str) -> None:
    """A node of the last release may not know the reason, so a founder's log counts too."""
    def refusals() -> list[str]:
        return [f"{node.name}: {line}" for node in (late, *founders) for line in node.process.log.read_text().splitlines()
                if " WARN " in line and reason in line]

    print(founders.until(f"a refusal that says {reason}", refusals, WAIT_SECONDS)[0])
    budget = founders.leader().info("raft_command_budget")
    founders.pause(REFUSED_SECONDS)
    require_every_kind(founders[0])
    assert founders.leader().info("raft_command_budget") == budget, "a refused node has changed the budget"
    late.process.stop()


def found_and_join(rig: Rig, latecomer: Latecomer, release: list[str], old_version: int) -> None:
    nodes = three_members(rig, "--election-timeout-ms", 1000, "--leader-wait-ms", 60_000,
                          *(word for name, value in FIRST_VALUES.items() for word in (f"--{name}", value)), program=server(rig.heartwood))
    founders, late, marker = Cluster(nodes[:2]), nodes[2], secrets.token_hex()
    for node in founders:
        node.start()
    for node in founders:
        founders.until(f"{node.name} serves without the third node", lambda: node.accepts("EXISTS", "any"), WAIT_SECONDS)
        require_first_values(node)
        require_every_kind(node)
        assert node.info("raft_cluster_version") == node.highest_version(), f"{node.name} is not at the newest version"
    founders[0].call("SET", "marker", marker)
    first_budget = founders.leader().info("raft_command_budget")

    late.start(*["--cluster-version-max", old_version] * latecomer.is_held,
               program=server(release if latecomer.is_old else rig.heartwood, latecomer.heap_mb))
    if latecomer.reason:
        require_refusal(founders, late, latecomer.reason)
        assert not has_on_disk(late, marker), "the refused node has got entries"
        late.start()
    late.await_reply()
    nodes.await_equal_digests()
    assert has_on_disk(late, marker)
    if latecomer.heap_mb < HEAP_MB and not latecomer.reason:
        nodes.until("a lower budget", lambda: all(0 < node.info("raft_command_budget") <= (latecomer.heap_mb << 20) // 4 for node in nodes))
    nodes.make_leader(late)
    require_first_values(late)
    require_every_kind(late)
    nodes.await_equal_digests()
    print(f"the third node has joined, and the budget went from {first_budget >> 20} to {late.info('raft_command_budget') >> 20} MB")


def founding(rig: Rig) -> None:
    rig.option("--parts", list(PARTS), "the third nodes", choices=PARTS)
    rig.option("--release", LAST_RELEASE, f"for the parts old and held: {BUILD_HELP}")
    options = rig.parse()
    release, old_version = [], 0
    if any(PARTS[name].is_old or PARTS[name].is_held for name in options.parts):
        release = launcher_of(options.release)
        old_version = cluster_version_of(rig, release)
    for name in options.parts:
        print(f"{name}:")
        with rig.part(name) as part:
            found_and_join(part, PARTS[name], release, old_version)
