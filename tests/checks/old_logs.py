"""Three nodes of an old release are killed under load. Two start with this build and serve, and the third joins later.

The nodes die one after another, so their logs end at different entries. That of the leader ends with entries that no other
node has. The rounds differ in which node comes late.
"""
import functools

from rig import Rig
from rig.builds import BUILD_HELP, RELEASE_0_1, RELEASE_0_5, RELEASE_0_10, RELEASE_0_11, launcher_of
from rig.cluster import Cluster, three_members
from rig.kinds import require_every_kind
from rig.rollout import SHORT_LIVED, TYPES, Data
from rig.servers import Member
from rig.writer import Writer

ROLES = "the follower that died first", "the follower that died next", "the leader"
OLD_TYPES = [name for name in TYPES if name != "json"]  # Every release has them.
WRITERS = 4
FILLER = "." * 2000  # With it, the nodes reach their checkpoints.


class Load:
    """Each writer appends its numbers to a list. The same transaction counts them by a script, and makes a key of each type."""

    def __init__(self, rig: Rig, node: Member) -> None:
        self.clients = [node.client() for _ in range(WRITERS)]
        self.writers = [Writer(rig, functools.partial(self.write, writer), 0.002) for writer in range(WRITERS)]

    def write(self, writer: int, number: int) -> None:
        with self.clients[writer].pipeline() as transaction:
            transaction.rpush(f"numbers:{writer}", number)
            transaction.eval("return redis.call('INCR', KEYS[1])", 1, f"count:{writer}")
            transaction.set(f"filler:{writer}:{number}", FILLER)
            for name in OLD_TYPES:
                transaction.execute_command(*TYPES[name][0].format(f"{name}:{writer}:{number}", number).split())
            transaction.execute()

    def await_writes(self, count: int) -> None:
        for writer in self.writers:
            writer.await_writes(count // WRITERS)

    def finish(self) -> int:
        """Returns the number of acknowledged transactions."""
        for writer in self.writers:
            writer.finish()
        return sum(len(writer.acknowledged) for writer in self.writers)

    def require_in(self, node: Member) -> None:
        for number, writer in enumerate(self.writers):
            stored = [int(each) for each in node.call("LRANGE", f"numbers:{number}", 0, -1)]
            assert stored == sorted(set(stored)), f"a write was repeated at {node.name}"
            assert set(stored) >= {write.number for write in writer.acknowledged}, f"a write was lost at {node.name}"
            keys = [f"{name}:{number}:{each}" for name in OLD_TYPES for each in stored]
            assert (int(node.call("GET", f"count:{number}")), node.call("EXISTS", *keys)) == (len(stored), len(keys)), \
                f"{node.name} has half of a transaction"


def kill_in_turn(nodes: Cluster[Member], load: Load, writes: int) -> None:
    """The leader is the last node."""
    first, second, leader = nodes
    ends = []
    for node in first, second:
        load.await_writes(writes)
        ends.append(node.call("INFO", "raft"))
        node.process.kill()
    # All writers may be waiting already, so a further client gives the leader an entry that it cannot commit.
    before = leader.info("raft_last_log_index")
    leader.send("SET", "uncommitted", 1)
    nodes.until("an entry that only the leader has", lambda: leader.info("raft_last_log_index") > before)
    ends.append(leader.call("INFO", "raft"))
    leader.process.kill()
    for node, end in zip(nodes, ends):
        print(f"{node.name} had a checkpoint at entry {end['raft_snapshot_index']}, and its log had reached {end['raft_last_log_index']}")
        assert end["raft_snapshot_index"] < end["raft_last_log_index"], f"{node.name} has nothing to replay"


def open_old_logs(rig: Rig, release: list[str], late_position: int, keys: int, writes: int) -> None:
    nodes = three_members(rig, "--election-timeout-ms", 1500, "--leader-wait-ms", 60_000, program=[*SHORT_LIVED, *rig.heartwood, "server"])
    for node, overlay in zip(nodes, ("1mb", "256mb", "2mb")):  # So their checkpoints differ too, and the second node has none.
        node.start("--overlay-max-bytes", overlay, program=[*SHORT_LIVED, *release, "server"])
    nodes.await_ready()
    nodes.make_leader(nodes[2])
    data, load = Data(nodes[2], keys, OLD_TYPES), Load(rig, nodes[2])
    kill_in_turn(nodes, load, writes)
    count = load.finish()

    late = nodes[late_position]
    pair = Cluster(node for node in nodes if node is not late)
    for node in pair:
        node.start()
    for node in pair:
        node.await_reply()
        require_every_kind(node)
        load.require_in(node)
    data.require_in(pair)
    print(f"two nodes serve at cluster version {pair[0].info('raft_cluster_version')}, with all {count} transactions")

    late.start()
    nodes.await_ready()
    data.require_in(nodes)
    nodes.make_leader(late)
    require_every_kind(late)
    load.require_in(late)
    nodes.await_equal_digests()
    print(f"{ROLES[late_position]} has joined, and the digests are equal at cluster version {late.info('raft_cluster_version')}")


def old_logs(rig: Rig) -> None:
    rig.option("--releases", [RELEASE_0_1, RELEASE_0_5, RELEASE_0_10, RELEASE_0_11], f"each {BUILD_HELP}")
    rig.option("--rounds", len(ROLES), "for each release")
    rig.option("--keys", 200, "of each type, with history, before the load")
    rig.option("--writes", 600, "transactions before each follower dies", least=WRITERS)
    options = rig.parse()
    for number, name in enumerate(options.releases):
        release = launcher_of(name)
        for turn in range(options.rounds):
            print(f"{name}, round {turn + 1}:")
            with rig.part(f"{number}-{turn}") as part:
                open_old_logs(part, release, (number + turn) % len(ROLES), options.keys, options.writes)
