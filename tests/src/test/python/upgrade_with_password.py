"""A rolling upgrade of three nodes that have a password, under load.

    python3 upgrade_with_password.py OLD_LAUNCHER NEW_LAUNCHER

Each launcher is a command such as ../heartwood-0.1.0/heartwood. Needs redis-py.
"""
import collections
import shlex
import socket
import subprocess
import sys
import tempfile
import threading
import time

import redis

OLD, NEW = (shlex.split(word) for word in sys.argv[1:3])
NODES = (1, 2, 3)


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

    def start(self, node, launcher, password):
        members = [f'{n}@127.0.0.1:{p[0]}:{p[1]}:{p[2]}:0' for n, p in self.ports.items()]
        flags = ['--node-id', str(node), '--cluster-id', 'upgrade', '--cluster-members', *members,
                 '--cluster-bootstrap', 'yes', '--dir', f'{self.directory}/n{node}',
                 '--requirepass', password, '--leader-wait-ms', '20000']
        with open(f'{self.directory}/n{node}.log', 'a') as log:
            self.processes[node] = subprocess.Popen([*launcher, 'server', *flags], stdout=log, stderr=log)

    def stop(self, node):
        process = self.processes.pop(node)
        process.terminate()
        process.wait()

    def client(self, node, password, user=None):
        return redis.Redis('127.0.0.1', self.ports[node][1], username=user, password=password,
                           socket_timeout=60, single_connection_client=True)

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
        self.client, self.outcomes, self.is_over = client, outcomes, False
        self.start()

    def run(self):
        while not self.is_over:
            try:
                self.client.incr('counter')
                self.outcomes.append('OK')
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


def upgrade(cluster):
    for node in NODES:
        cluster.start(node, OLD, 'configured')
    until('the old release runs', lambda: all(cluster.accepts(n, 'configured') for n in NODES))
    cluster.client(1, 'configured').set('counter', 0)
    password, outcomes = 'configured', []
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

    admin = cluster.client(2, password)
    until('version 3', lambda: admin.info('raft')['raft_cluster_version'] == 3)
    admin.execute_command('ACL', 'SETUSER', 'app', 'on', '>app', '+ping')
    admin.execute_command('ACL', 'SETUSER', 'default', '>second')
    for node in NODES:
        assert cluster.accepts(node, 'app', 'app'), node
        assert cluster.accepts(node, 'second') and cluster.accepts(node, password), node
    for load in loads.values():
        load.end()
    counts = collections.Counter(outcomes)
    counter = int(admin.get('counter'))
    print(f'outcomes {dict(counts)}, counter {counter}')
    assert counts['OK'] <= counter <= counts['OK'] + counts['UNCERTAIN']

    cluster.stop(1)
    cluster.start(1, NEW, 'edited')
    until('all nodes take the edit', lambda: all(cluster.accepts(n, 'edited') for n in NODES))
    assert not any(cluster.accepts(n, 'second') for n in NODES)
    assert set(counts) == {'OK'}, 'a command has failed on a running node'
    print('passed')


with tempfile.TemporaryDirectory() as scratch:
    nodes = Cluster(scratch)
    try:
        upgrade(nodes)
    finally:
        for running in list(nodes.processes):
            nodes.stop(running)
