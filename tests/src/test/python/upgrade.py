"""A rolling upgrade of three nodes with data and a password, then required TLS, then a new CA, all under load.
Before that, two nodes try the new release under cluster-version-max, send the third a snapshot, and go back.
First of all, a node of each release applies the commands of all conversations in the tests, and their digests must be equal.

    python3 upgrade.py OLD_LAUNCHER NEW_LAUNCHER [KEYS]

Each launcher is a command such as ../heartwood-0.2.0/heartwood. KEYS is the number of keys of each type. Needs redis-py.
"""
import collections
import hashlib
import os
import pathlib
import re
import shlex
import socket
import subprocess
import sys
import tempfile
import threading
import time

import redis

OLD, NEW = (shlex.split(word) for word in sys.argv[1:3])
KEYS = int(sys.argv[3]) if sys.argv[3:] else 10_000
NODES = (1, 2, 3)

# For each type: the command that makes a key, the one that changes it, and the one that reads it.
TYPES = {
    'string': ('SET {} old-{}', 'APPEND {} +{}', 'GET {}'),
    'hash': ('HSET {} a {} b 2 c 3', 'HSET {} b new-{}', 'HMGET {} a b c'),
    'set': ('SADD {} a b m{}', 'SREM {} a m{}', 'SCARD {}'),
    'zset': ('ZADD {} 1 a {} b', 'ZINCRBY {} {} a', 'ZRANGE {} 0 -1 WITHSCORES'),
    'list': ('RPUSH {} a b {}', 'LPUSH {} {}', 'LRANGE {} 0 -1'),
    'stream': ('XADD {} 1-1 a {}', 'XADD {} 2-1 b {}', 'XRANGE {} - +'),
}
MAKE, CHANGE, READ = range(3)

CONVERSATIONS = pathlib.Path(__file__).resolve().parents[4] / 'server/engine/src/test/resources/heartwood/server/command'
MAY_BLOCK = re.compile(rb'^B[LRZ]|\bBLOCK\b', re.IGNORECASE)


def free_ports(count):
    sockets = [socket.create_server(('127.0.0.1', 0)) for _ in range(count)]
    ports = [each.getsockname()[1] for each in sockets]
    for each in sockets:
        each.close()
    return ports


class Cluster:
    def __init__(self, directory):
        ports = free_ports(9)
        self.ports = {node: ports[3 * node - 3:3 * node] for node in NODES}
        self.directory = directory
        self.processes = {}
        self.tls = {}  # The options of new clients.

    def start(self, node, launcher, password, *more):
        members = [f'{n}@127.0.0.1:{p[0]}:{p[1]}:{p[2]}:0' for n, p in self.ports.items()]
        flags = ['--node-id', str(node), '--cluster-id', 'upgrade', '--cluster-members', *members,
                 '--cluster-bootstrap', 'yes', '--dir', f'{self.directory}/n{node}',
                 '--requirepass', password, '--leader-wait-ms', '20000', '--log-max-bytes', '1mb', *more]
        with open(f'{self.directory}/n{node}.log', 'a') as log:
            self.processes[node] = subprocess.Popen([*launcher, 'server', *flags], stdout=log, stderr=log)

    def stop(self, node):
        process = self.processes.pop(node)
        process.terminate()
        process.wait()

    def client(self, node, password, user=None):
        return redis.Redis('127.0.0.1', self.ports[node][1], username=user, password=password,
                           client_name=None if user else f'client-{node}',
                           socket_timeout=60, single_connection_client=True, **self.tls)

    def accepts(self, node, password, user=None):
        try:
            return self.client(node, password, user).ping()
        except redis.RedisError:
            return False


def until(what, condition):
    deadline = time.monotonic() + 120
    while not condition():
        assert time.monotonic() < deadline, what
        time.sleep(0.1)


class Load(threading.Thread):
    """Counts on one connection. It is stopped before its node is."""

    def __init__(self, client, outcomes):
        super().__init__(daemon=True)
        self.client, self.outcomes, self.is_over, self.written = client, outcomes, False, 0
        self.start()
        # A login at a node that has just started is unconfirmed, and a new password would end it.
        until('the load runs', lambda: self.written > 10)

    def run(self):
        while not self.is_over:
            try:
                self.client.incr('counter')
                self.outcomes.append('OK')
                self.written += 1
            except redis.RedisError as error:
                self.outcomes.append(str(error).split()[0])
            time.sleep(0.005)

    def end(self):
        self.is_over = True
        self.join()


def change_password(cluster, node, old, new):
    try:
        cluster.client(node, old).config_set('requirepass', new)
    except redis.ResponseError as error:
        assert 'not confirmed' in str(error)
    until(f'all nodes take {new}', lambda: all(cluster.accepts(n, new) for n in NODES))
    assert not any(cluster.accepts(n, old) or cluster.accepts(n, None) for n in NODES)


def run_on_all_keys(client, step, *prefix):
    """Returns a hash of the replies."""
    replies = hashlib.sha256()
    client.response_callbacks.clear()
    for first in range(0, KEYS, 100):
        pipeline = client.pipeline(transaction=False)
        for number in range(first, min(first + 100, KEYS)):
            for name, commands in TYPES.items():
                pipeline.execute_command(*prefix, *commands[step].format(f'{name}:{number}', number).split())
        replies.update(repr(pipeline.execute()).encode())
    return replies.hexdigest()


def fill(client):
    """Writes two versions of each key. Returns the hash of all values by the moment of each version."""
    hashes = {}
    for step in (MAKE, CHANGE):
        run_on_all_keys(client, step)
        client.execute_command('SET', 'marker', step)
        revision = client.execute_command('HISTORY', 'marker', 'COUNT', 1)[0][0]
        hashes[f'@{revision}'] = run_on_all_keys(client, READ)
    return hashes


def require_data(cluster, password, hashes):
    for node in NODES:
        client = cluster.client(node, password)
        assert run_on_all_keys(client, READ) == list(hashes.values())[-1], f'the values at node {node}'
        for moment, expected in hashes.items():
            assert run_on_all_keys(client, READ, 'AT', moment) == expected, f'{moment} at node {node}'


def require_equal_digests(cluster, password):
    def states():
        infos = (cluster.client(node, password).info('raft') for node in NODES)
        return {(info['raft_applied_index'], info['raft_state_digest']) for info in infos}

    until('equal digests', lambda: len(states()) == 1)


def replace(cluster, node, launcher, password, *more):
    cluster.stop(node)
    cluster.start(node, launcher, password, *more)
    until(f'node {node} is back', lambda: cluster.accepts(node, password))


def follow_the_old_leader(cluster, password):
    """The new release must apply the entries of the old one to the same bytes."""
    replace(cluster, 3, NEW, password)
    count = 0
    for path in sorted(CONVERSATIONS.glob('*.script')):
        lines = [line[2:] for line in path.read_bytes().splitlines() if line.startswith(b'> ')]
        lines = [line for line in lines if not MAY_BLOCK.search(line)]
        with socket.create_connection(('127.0.0.1', cluster.ports[1][1]), timeout=120) as connection:
            connection.sendall(b'\r\n'.join([b'AUTH ' + password.encode(), *lines, b'ECHO the-end', b'']))
            assert b'the-end\r\n' in connection.makefile('rb'), path
        require_equal_digests(cluster, password)
        count += len(lines)
    assert count > 0 and cluster.client(3, password).info('raft')['raft_role'] == 'follower'
    cluster.client(1, password).flushall()
    replace(cluster, 3, OLD, password)
    print(f'both releases have equal digests after {count} commands', flush=True)


def try_and_go_back(cluster, password, version, hashes):
    """The old release must take a snapshot from the new one, and open the directories that the new one has written."""
    for node in (1, 2):
        replace(cluster, node, NEW, password, '--cluster-version-max', str(version))
    held = cluster.client(3, password).info('raft')['raft_last_log_index']
    cluster.stop(3)
    writer = cluster.client(1, password)

    def is_log_gone():
        writer.set('filler', os.urandom(1_000_000))
        return all(cluster.client(node, password).info('raft')['raft_first_log_index'] > held + 100 for node in (1, 2))

    until('node 3 needs a snapshot', is_log_gone)
    cluster.start(3, OLD, password)
    until('node 3 is back', lambda: cluster.accepts(3, password))
    require_equal_digests(cluster, password)
    for node in (1, 2):
        replace(cluster, node, OLD, password)
    require_equal_digests(cluster, password)
    require_data(cluster, password, hashes)
    print('the old release has taken a snapshot from the new one, and its directories', flush=True)


def make_certificates(directory):
    subprocess.run([*NEW, 'certs', '--out', directory, '127.0.0.1'], check=True, stdout=subprocess.DEVNULL)
    return ['tls-cert-file', f'{directory}/node.crt', 'tls-key-file', f'{directory}/node.key']


def require_tls_and_change_ca(cluster, password, loads, outcomes):
    """Turns TLS on as docs/security.md says. Returns the flags with which a node starts afterwards."""
    def await_all(field):
        until(field, lambda: all(cluster.client(n, password).info('tls')[field] == 0 for n in NODES))

    def set_all(*settings):
        for node in NODES:
            cluster.client(node, password).execute_command('CONFIG', 'SET', *settings)
        await_all('tls_outdated_links')
        wanted = len(outcomes) + 100
        until('the load goes on', lambda: len(outcomes) > wanted)

    first, second, both = (f'{cluster.directory}/{name}' for name in ('first', 'second', 'both.crt'))
    first_files, second_files = make_certificates(first), make_certificates(second)
    pathlib.Path(both).write_text(''.join(pathlib.Path(ca, 'ca.crt').read_text() for ca in (first, second)))

    set_all(*first_files, 'tls-ca-cert-file', f'{first}/ca.crt', 'tls-auth-clients', 'no')
    set_all('tls-peers', 'allow', 'tls-clients', 'allow')
    set_all('tls-peers', 'prefer')
    await_all('tls_peers_plaintext')
    set_all('tls-peers', 'require')
    cluster.tls = {'ssl': True, 'ssl_ca_certs': both}
    for node in NODES:
        loads[node].end()
        loads[node] = Load(cluster.client(node, password), outcomes)
    set_all('tls-clients', 'require')

    set_all('tls-ca-cert-file', both)
    set_all(*second_files)
    set_all('tls-ca-cert-file', f'{second}/ca.crt')
    cluster.tls['ssl_ca_certs'] = f'{second}/ca.crt'
    return ['--tls-cert-file', second_files[1], '--tls-key-file', second_files[3], '--tls-ca-cert-file',
            f'{second}/ca.crt', '--tls-auth-clients', 'no', '--tls-peers', 'require', '--tls-clients', 'require']


def upgrade(cluster):
    for node in NODES:
        cluster.start(node, OLD, 'configured')
    until('the old release runs', lambda: all(cluster.accepts(n, 'configured') for n in NODES))
    follow_the_old_leader(cluster, 'configured')
    cluster.client(1, 'configured').set('counter', 0)
    hashes = fill(cluster.client(1, 'configured'))
    print(f'the old release has {KEYS * len(TYPES)} keys with two versions each', flush=True)
    password, outcomes = 'configured', []
    old_version = cluster.client(1, password).info('raft')['raft_cluster_version']
    try_and_go_back(cluster, password, old_version, hashes)
    loads = {node: Load(cluster.client(node, password), outcomes) for node in NODES}
    for node in NODES:
        loads[node].end()
        cluster.stop(node)
        cluster.start(node, NEW, 'configured')
        until(f'node {node} is back', lambda: cluster.accepts(node, password))
        loads[node] = Load(cluster.client(node, password), outcomes)
        if node < 3:  # Once from a new node, and once from an old one.
            change_password(cluster, 1 if node == 1 else 3, password, f'changed-{node}')
            password = f'changed-{node}'
        print(f'node {node} runs the new release', flush=True)

    admin = cluster.client(2, password)
    until('the next version', lambda: admin.info('raft')['raft_cluster_version'] > old_version)
    admin.set('marker', 'upgraded')
    authors = [version[-2:] for version in admin.execute_command('HISTORY', 'marker', 'WITHAUTHOR')]
    assert authors == [[b'default', b'client-2'], [None, None], [None, None]], authors
    admin.execute_command('ACL', 'SETUSER', 'app', 'on', '>app', '+ping')
    admin.execute_command('ACL', 'SETUSER', 'default', '>second')
    for node in NODES:
        assert cluster.accepts(node, 'app', 'app'), node
        assert cluster.accepts(node, 'second') and cluster.accepts(node, password), node
    tls_flags = require_tls_and_change_ca(cluster, password, loads, outcomes)
    print('all connections need TLS, with the second CA', flush=True)
    for load in loads.values():
        load.end()
    counts = collections.Counter(outcomes)
    counter = int(cluster.client(2, password).get('counter'))
    print(f'outcomes {dict(counts)}, counter {counter}')
    assert counts['OK'] <= counter <= counts['OK'] + counts['UNCERTAIN']

    cluster.stop(1)
    cluster.start(1, NEW, 'edited', *tls_flags)
    until('all nodes take the edit', lambda: all(cluster.accepts(n, 'edited') for n in NODES))
    assert not any(cluster.accepts(n, 'second') for n in NODES)
    require_data(cluster, 'edited', hashes)
    require_equal_digests(cluster, 'edited')
    assert set(counts) == {'OK'}, 'a command has failed on a running node'
    print('passed')


with tempfile.TemporaryDirectory() as scratch:
    nodes = Cluster(scratch)
    try:
        upgrade(nodes)
    finally:
        for running in list(nodes.processes):
            nodes.stop(running)
