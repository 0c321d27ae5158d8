"""Three nodes with data and a password, which change their release one at a time."""
import collections
import hashlib
import subprocess
from collections.abc import Sequence

from rig import BOUND_SECONDS, Rig
from rig.cluster import Cluster, three_members
from rig.servers import Member
from rig.writer import Writer

# For each type: the command that makes a key, the one that changes it, and the one that reads it.
TYPES = {
    'string': ('SET {} old-{}', 'APPEND {} +{}', 'GET {}'),
    'hash': ('HSET {} a {} b 2 c 3', 'HSET {} b new-{}', 'HMGET {} a b c'),
    'set': ('SADD {} a b m{}', 'SREM {} a m{}', 'SCARD {}'),
    'zset': ('ZADD {} 1 a {} b', 'ZINCRBY {} {} a', 'ZRANGE {} 0 -1 WITHSCORES'),
    'list': ('RPUSH {} a b {}', 'LPUSH {} {}', 'LRANGE {} 0 -1'),
    'stream': ('XADD {} 1-1 a {}', 'XADD {} 2-1 b {}', 'XRANGE {} - +'),
    'json': ('JSON.SET {} $ {{"a":[1,{}]}}', 'JSON.NUMINCRBY {} $..[?(@>0)] {}', 'JSON.GET {}'),
}
MAKE, CHANGE, READ = range(3)

# A node runs only for seconds, and the machine may be so busy that it stands still for one of them.
SHORT_LIVED = ['env', 'HEARTWOOD_START_ARCHIVE=no', 'HEARTWOOD_MEMORY=2g', 'HEARTWOOD_OPTS=-XX:TieredStopAtLevel=1']
STEADY_FLAGS = ['--election-timeout-ms', 3000, '--leader-wait-ms', 60_000, '--disk-stall-max-ms', 60_000]
PASSWORD = 'configured'


def status_of(node: Member, *flags: str) -> subprocess.CompletedProcess[str]:
    """Runs this build's heartwood status, which may fail."""
    return subprocess.run([*SHORT_LIVED, *node.rig.heartwood, 'status', '-h', node.host, '-p', str(node.port), *flags],
                          capture_output=True, text=True, timeout=BOUND_SECONDS)


class Data:
    """Keys of every type, with two versions each."""

    def __init__(self, node: Member, count: int, types: list[str]) -> None:
        self.count, self.types = count, types
        self.hashes = {}  # Of all values, by the moment of each version.
        for step in MAKE, CHANGE:
            self.run_on_all_keys(node, step)
            node.call('SET', 'marker', step)
            revision = node.call('HISTORY', 'marker', 'COUNT', 1)[0][0]
            self.hashes[f'@{revision}'] = self.run_on_all_keys(node, READ)
        print(f'the old release has {count * len(types)} keys with two versions each')

    def run_on_all_keys(self, node: Member, step: int, *prefix: str) -> str:
        """Returns a hash of the replies."""
        replies, client = hashlib.sha256(), node.client()
        client.response_callbacks.clear()
        for first in range(0, self.count, 100):
            pipeline = client.pipeline(transaction=False)
            for number in range(first, min(first + 100, self.count)):
                for name in self.types:
                    pipeline.execute_command(*prefix, *TYPES[name][step].format(f'{name}:{number}', number).split())
            replies.update(repr(pipeline.execute()).encode())
        return replies.hexdigest()

    def require_in(self, nodes: Cluster[Member]) -> None:
        nodes.await_equal_digests()
        for node in nodes:
            nodes.make_leader(node)  # A follower would forward the reads.
            assert self.run_on_all_keys(node, READ) == list(self.hashes.values())[-1], f'the values at {node.name}'
            for moment, expected in self.hashes.items():
                assert self.run_on_all_keys(node, READ, 'AT', moment) == expected, f'{moment} at {node.name}'


class Rollout:
    """Three nodes that begin with the old release."""

    def __init__(self, rig: Rig, old: list[str], *first_flags: object, flags: Sequence[object] = ()) -> None:
        """Later starts have the flags, but not the first flags."""
        self.rig = rig
        self.old, self.new = ([*SHORT_LIVED, *launcher, 'server'] for launcher in (old, rig.heartwood))
        self.nodes = three_members(rig, '--requirepass', PASSWORD, '--log-max-bytes', '1mb', *STEADY_FLAGS, *flags)
        self.loads: dict[Member, Writer] = {}
        self.writers: list[Writer] = []  # Also those that have ended.
        for node in self.nodes:
            node.login = {'password': PASSWORD, 'client_name': node.name}
            node.start(*first_flags, program=self.old)
        self.nodes.await_ready()
        self.old_version = self.nodes[0].info('raft_cluster_version')

    def replace(self, node: Member, program: list[str], *flags: object) -> None:
        node.process.stop()
        node.start(*flags, program=program)
        node.await_reply()
        committed = max(each.info('raft_applied_index') for each in self.nodes)
        self.rig.until(f'{node.name} has caught up', lambda: node.info('raft_applied_index') >= committed)

    def start_load(self, node: Member) -> None:
        """Counts on one connection. It must end before its node does."""
        client = node.client(single_connection_client=True)
        self.loads[node] = Writer(self.rig, lambda _: client.incr('counter'), 0.005)
        self.writers.append(self.loads[node])
        # A login at a node that has just started is unconfirmed, and a new password would end it.
        self.loads[node].await_writes(10)

    def count_writes(self) -> int:
        return sum(len(writer.acknowledged) for writer in self.writers)

    def end_load(self) -> None:
        for load in self.loads.values():
            load.finish()
        errors, counter = [error for each in self.writers for error in each.errors], int(self.nodes[1].call('GET', 'counter'))
        print(f'{self.count_writes()} acknowledged writes, counter {counter}')
        assert not errors, f'a command has failed on a running node: {collections.Counter(errors)}'
        assert counter == self.count_writes(), 'a write was lost or repeated'
