"""Upgrades three nodes with data and a password from the last release. upgrade() lists the steps."""
import os
import re
import time
from pathlib import Path

import redis

from rig import BOUND_SECONDS, ROOT, Rig, run
from rig.builds import BUILD_HELP, LAST_RELEASE, launcher_of
from rig.kinds import require_every_kind
from rig.rollout import PASSWORD, SHORT_LIVED, TYPES, Data, Rollout
from rig.servers import Member

CONVERSATIONS = ROOT / 'server/engine/src/test/resources'
MAY_BLOCK = re.compile(rb'^B[LRZ]|\bBLOCK\b', re.IGNORECASE)


def inline_commands(conversation: Path) -> list[bytes]:
    """Leaves out blocking commands. JSON's conversations quote with backticks, so their words are escaped."""
    def escape(word: re.Match[bytes]) -> bytes:
        return b'"%b"' % b''.join(b'\\x%02x' % byte for byte in word[2] or word[1])

    lines = [line[2:] for line in conversation.read_bytes().splitlines() if line.startswith(b'> ')]
    return [re.sub(rb'`([^`]*)`|(\S+)', escape, line) if conversation.parent.name == 'json' else line
            for line in lines if not MAY_BLOCK.search(line)]


class Upgrade(Rollout):
    """The steps of the case."""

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
            self.require_forwarding(first, third)
            self.require_forwarding(third, first)
        self.replace(third, self.old)

    def require_forwarding(self, sender: Member, listener: Member) -> None:
        """One of the two follows the other release."""
        require_every_kind(sender)
        with listener.client() as client, client.pubsub() as subscriber:
            subscriber.subscribe('both')
            assert subscriber.get_message(timeout=BOUND_SECONDS)
            assert sender.call('PUBLISH', 'both', sender.name) == 1
            assert (message := subscriber.get_message(timeout=BOUND_SECONDS)) and message['data'] == sender.name.encode(), message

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
        third.process.stop()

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
        assert authors == [[b'default', b'n2'], [b'default', b'n1'], [b'default', b'n1']], authors
        addresses = [version[-2] for version in admin.call('HISTORY', 'marker', 'WITHCONNECTION')]
        assert len(addresses) == 3 and all(addresses), addresses
        admin.call('ACL', 'SETUSER', 'app', 'on', '>app', '+ping')
        admin.call('ACL', 'SETUSER', 'default', '>second')
        for node in self.nodes:
            assert node.accepts('PING', username='app', password='app', client_name=None), node.name
            assert node.accepts('PING', password='second') and node.accepts('PING'), node.name

    def require_tls_and_change_ca(self) -> None:
        """Turns TLS on as docs/operate/tls.md says."""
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

    def edit_password(self) -> None:
        self.nodes[0].process.stop()
        self.nodes[0].start('--requirepass', 'edited', program=self.new)
        self.await_password('edited', 'second')


def upgrade(rig: Rig) -> None:
    rig.option('--from', LAST_RELEASE, BUILD_HELP, dest='old')
    rig.option('--keys', 2000, 'of each type')
    options = rig.parse()
    rollout = Upgrade(rig, launcher_of(options.old))
    rollout.apply_conversations()
    data = Data(rollout.nodes[0], options.keys, list(TYPES))
    rollout.try_and_go_back()
    data.require_in(rollout.nodes)
    rollout.upgrade_under_load()
    rollout.require_authors_and_users()
    rollout.require_tls_and_change_ca()
    rollout.end_load()
    rollout.edit_password()
    for node in rollout.nodes:
        log = node.process.log.read_bytes()
        assert b'Rival' not in log and b'ForeignVoter' not in log, f'{node.name} took a member for another cluster'
    data.require_in(rollout.nodes)
