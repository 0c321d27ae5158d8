"""Upgrades three nodes with data and a password from an earlier release. upgrade() lists the steps."""
import collections
import hashlib
import os
import re
import subprocess
import time
from pathlib import Path

import redis

from rig import BOUND_SECONDS, ROOT, Rig, run
from rig.builds import BUILD_HELP, LAST_RELEASE, RELEASE_0_7, launcher_of
from rig.cluster import Cluster, three_members
from rig.servers import Member
from rig.writer import Writer

OLD_STOP_SECONDS = 45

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
JSON_AND_AUTHORS_VERSION = 4

CONVERSATIONS = ROOT / 'server/engine/src/test/resources'
MAY_BLOCK = re.compile(rb'^B[LRZ]|\bBLOCK\b', re.IGNORECASE)

# A node runs only for seconds, and the machine may be so busy that it stands still for one of them.
SHORT_LIVED = ['env', 'HEARTWOOD_START_ARCHIVE=no', 'HEARTWOOD_MEMORY=2g', 'HEARTWOOD_OPTS=-XX:TieredStopAtLevel=1']
STEADY_FLAGS = ['--election-timeout-ms', 3000, '--leader-wait-ms', 60_000, '--disk-stall-max-ms', 60_000]
PASSWORD = 'configured'


def inline_commands(conversation: Path) -> list[bytes]:
    """Leaves out blocking commands. JSON's conversations quote with backticks, so their words are escaped."""
    def escape(word: re.Match[bytes]) -> bytes:
        return b'"%b"' % b''.join(b'\\x%02x' % byte for byte in word[2] or word[1])

    lines = [line[2:] for line in conversation.read_bytes().splitlines() if line.startswith(b'> ')]
    return [re.sub(rb'`([^`]*)`|(\S+)', escape, line) if conversation.parent.name == 'json' else line
            for line in lines if not MAY_BLOCK.search(line)]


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

    def __init__(self, rig: Rig, old: list[str]) -> None:
        self.rig = rig
        self.old, self.new = ([*SHORT_LIVED, *launcher, 'server'] for launcher in (old, rig.heartwood))
        self.nodes = three_members(rig, '--requirepass', PASSWORD, '--log-max-bytes', '1mb', *STEADY_FLAGS)
        self.upgraded: set[Member] = set()
        self.loads: dict[Member, Writer] = {}
        self.writers: list[Writer] = []  # Also those that have ended.
        for node in self.nodes:
            node.login = {'password': PASSWORD, 'client_name': node.name}
            node.start(program=self.old)
        self.nodes.await_ready()
        self.old_version = self.nodes[0].info('raft_cluster_version')

    def stop(self, node: Member) -> None:
        """Kills a node of the old release that hangs at its stop, as docs/upgrading.md says."""
        is_old = node not in self.upgraded
        node.process.terminate()
        try:
            node.process.finish(OLD_STOP_SECONDS if is_old else BOUND_SECONDS)
        except subprocess.TimeoutExpired:
            if not is_old:
                raise
            print(f'{node.name} of the old release did not stop, and is killed')
            node.process.kill()

    def replace(self, node: Member, program: list[str], *flags: object) -> None:
        self.stop(node)
        node.start(*flags, program=program)
        self.upgraded = self.upgraded - {node} if program == self.old else self.upgraded | {node}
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

    def log_in_with(self, **options: object) -> None:
        for node in self.nodes:
            node.login.update(options)

    def await_password(self, new: str, old: str) -> None:
        self.log_in_with(password=new)
        for node in self.nodes:
            node.await_reply()
        for node in self.nodes:
            assert not node.accepts('PING', password=old) and not node.accepts('PING', password=None), node.name

    def apply_conversations(self) -> None:
        """Both releases must apply the same entries to the same bytes, whichever of them leads."""
        first, _, third = self.nodes
        self.replace(third, self.new)
        self.require_bug_report()
        for release, leader in ('old', first), ('new', third):
            count, first_revision = 0, leader.call('TIMELINE', 'NOW')[0]
            for path in sorted(CONVERSATIONS.rglob('*.script')):
                lines = inline_commands(path)
                self.nodes.make_leader(leader)
                with leader.sockets(1)[0] as connection:
                    connection.sendall(b'\r\n'.join([b'AUTH ' + PASSWORD.encode(), b'FLUSHALL', *lines, b'ECHO the-end', b'']))
                    assert b'the-end\r\n' in connection.makefile('rb'), path
                self.nodes.await_equal_digests()
                count += len(lines)
            assert leader.call('TIMELINE', 'NOW')[0] - first_revision > count / 4 > 0, 'too few commands were logged'
            leader.call('FLUSHALL')
            print(f'equal digests after {count} commands to a leader of the {release} release')
        self.replace(third, self.old)

    def require_bug_report(self) -> None:
        """Only n3 runs the new release."""
        self.nodes[0].call('SET', 'MARKER:key', 'MARKER' * 20_000)
        report = run(*SHORT_LIVED, *self.rig.heartwood, 'bug-report', '-p', self.nodes[0].port, '-a', PASSWORD, '--to', '-')
        assert report.count('requirepass (redacted)') == 3 and '==== n3 threads' in report, report[-2000:]
        assert 'MARKER' not in report, 'the bug report has a key or a value'

    def try_and_go_back(self) -> None:
        """The old release must take a snapshot from the new one, and open the directories that the new one has written."""
        *upgraded, third = self.nodes
        for node in upgraded:
            self.replace(node, self.new, '--cluster-version-max', self.old_version)
        held = third.info('raft_last_log_index')
        self.stop(third)

        def is_log_gone() -> bool:
            upgraded[0].call('SET', 'filler', os.urandom(1_000_000))
            return all(node.info('raft_first_log_index') > held + 100 for node in upgraded)

        self.rig.until('n3 needs a snapshot', is_log_gone, 0)
        third.start(program=self.old)
        third.await_reply()
        self.nodes.await_equal_digests()
        self.replace(third, self.new)  # Now only the setting holds the version back.
        time.sleep(3)  # Members report their versions once a second.
        for node in self.nodes:
            assert node.info('raft_cluster_version') == self.old_version, 'the version has passed cluster-version-max'
            self.replace(node, self.old)
        print(f'at cluster version {self.old_version}, the old release has taken a snapshot from the new one, and its directories')

    def upgrade_under_load(self) -> None:
        first, second, third = self.nodes
        for node in self.nodes:
            self.start_load(node)
        # The password changes once at a new node, and once at an old one.
        for node, changer in (first, first), (second, third), (third, None):
            self.loads[node].finish()
            self.replace(node, self.new)
            self.start_load(node)
            if changer:
                try:
                    changer.call('CONFIG', 'SET', 'requirepass', f'after-{node.name}')
                except redis.ResponseError as error:
                    assert 'not confirmed' in str(error)
                self.await_password(f'after-{node.name}', node.login['password'])
            print(f'{node.name} runs the new release')
        for node in self.nodes:
            node.await_version()
        print(f'the cluster has version {first.info("raft_cluster_version")}')

    def require_authors_and_users(self) -> None:
        admin = self.nodes[1]
        admin.call('SET', 'marker', 'upgraded')
        authors = [version[-2:] for version in admin.call('HISTORY', 'marker', 'WITHAUTHOR')]
        earlier = [name if self.old_version >= JSON_AND_AUTHORS_VERSION else None for name in (b'default', b'n1')]
        assert authors == [[b'default', b'n2'], earlier, earlier], authors
        admin.call('ACL', 'SETUSER', 'app', 'on', '>app', '+ping')
        admin.call('ACL', 'SETUSER', 'default', '>second')
        for node in self.nodes:
            assert node.accepts('PING', username='app', password='app', client_name=None), node.name
            assert node.accepts('PING', password='second') and node.accepts('PING'), node.name

    def require_tls_and_change_ca(self) -> None:
        """Turns TLS on as docs/tls.md says."""
        def await_zero(field: str) -> None:
            self.rig.until(field, lambda: all(node.info(field) == 0 for node in self.nodes))

        def set_all(*settings: object) -> None:
            for node in self.nodes:
                node.call('CONFIG', 'SET', *map(str, settings))
                for name, value in zip(settings[::2], settings[1::2]):
                    node.flags += [f'--{name}', value]  # For its next start.
            await_zero('tls_outdated_links')
            wanted = self.count_writes() + 100
            self.rig.until('the load goes on', lambda: self.count_writes() > wanted)

        first, second, both = (self.rig.directory / name for name in ('first', 'second', 'both.crt'))
        for ca in first, second:
            run(*self.rig.heartwood, 'certs', '--out', ca, '127.0.0.1')
        both.write_text(''.join((ca / 'ca.crt').read_text() for ca in (first, second)))

        set_all('tls-cert-file', first / 'node.crt', 'tls-key-file', first / 'node.key',
                'tls-ca-cert-file', first / 'ca.crt', 'tls-auth-clients', 'no')
        set_all('tls-peers', 'allow', 'tls-clients', 'allow')
        set_all('tls-peers', 'prefer')
        await_zero('tls_peers_plaintext')
        set_all('tls-peers', 'require')
        self.log_in_with(ssl=True, ssl_ca_certs=both)
        for node in self.nodes:
            self.loads[node].finish()
            self.start_load(node)
        set_all('tls-clients', 'require')

        set_all('tls-ca-cert-file', both)
        set_all('tls-cert-file', second / 'node.crt', 'tls-key-file', second / 'node.key')
        set_all('tls-ca-cert-file', second / 'ca.crt')
        self.log_in_with(ssl_ca_certs=second / 'ca.crt')
        print('all connections need TLS, with the second CA')

    def end_load(self) -> None:
        for load in self.loads.values():
            load.finish()
        errors, counter = [error for each in self.writers for error in each.errors], int(self.nodes[1].call('GET', 'counter'))
        print(f'{self.count_writes()} acknowledged writes, counter {counter}')
        assert not errors, f'a command has failed on a running node: {collections.Counter(errors)}'
        assert counter == self.count_writes(), 'a write was lost or repeated'

    def edit_password(self) -> None:
        self.nodes[0].process.stop()
        self.nodes[0].start('--requirepass', 'edited', program=self.new)
        self.await_password('edited', 'second')


def older_upgrade(rig: Rig) -> None:
    """The last release may have this build's cluster version and state format. From this one, both rise."""
    upgrade(rig, RELEASE_0_7)


def upgrade(rig: Rig, release: str = LAST_RELEASE) -> None:
    rig.option('--from', release, BUILD_HELP, dest='old')
    rig.option('--keys', 2000, 'of each type')
    options = rig.parse()
    rollout = Rollout(rig, launcher_of(options.old))
    rollout.apply_conversations()
    types = [name for name in TYPES if name != 'json' or rollout.old_version >= JSON_AND_AUTHORS_VERSION]
    data = Data(rollout.nodes[0], options.keys, types)
    rollout.try_and_go_back()
    data.require_in(rollout.nodes)
    rollout.upgrade_under_load()
    rollout.require_authors_and_users()
    rollout.require_tls_and_change_ca()
    rollout.end_load()
    rollout.edit_password()
    for node in rollout.nodes:
        assert b'Rival' not in node.process.log.read_bytes(), f'{node.name} took a member for a rival'
    data.require_in(rollout.nodes)
