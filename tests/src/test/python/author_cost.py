"""Measures what authors add to a SET: the CPU time of a node, and the bytes of its state.

    python3 author_cost.py OLD_LAUNCHER NEW_LAUNCHER [ROUNDS [SETS]]

It compares a node of the new release with one of the old release, and with one of the new release that
cluster-version-max keeps from recording authors. Each of 50 clients has its own name. The nodes take turns,
one wave of requests each, so that they share the machine's noise. Each measurement starts new nodes, and no
timer causes a checkpoint: a merge of history on only one node would outweigh the authors. Needs Linux and redis-py.
"""
import collections
import contextlib
import os
import pathlib
import random
import shlex
import socket
import statistics
import subprocess
import sys
import tempfile
import time

import redis

OLD, NEW = (shlex.split(word) for word in sys.argv[1:3])
ROUNDS = int(sys.argv[3]) if sys.argv[3:] else 5
SETS = int(sys.argv[4]) if sys.argv[4:] else 200_000
NODES = {'new': (NEW, []), 'old': (OLD, []), 'new without authors': (NEW, ['--cluster-version-max', '3'])}
CLIENTS, KEYS = 50, 100_000
PIPELINES = {1: SETS, 16: 2 * SETS}  # The number of SETs at each depth.
MAX_CPU_RATIO, MAX_BYTES = 1.03, 4


def until(what, condition):
    deadline = time.monotonic() + 120
    while True:
        with contextlib.suppress(redis.RedisError):
            if condition():
                return
        assert time.monotonic() < deadline, what
        time.sleep(0.1)


class Node:
    def __init__(self, launcher, flags, stack):
        with socket.create_server(('127.0.0.1', 0)) as free:
            port = free.getsockname()[1]
        directory = stack.enter_context(tempfile.TemporaryDirectory())
        self.process = stack.enter_context(subprocess.Popen(
            [*launcher, 'server', '--bind', '127.0.0.1', '--port', str(port), '--dir', directory,
             '--checkpoint-idle-seconds', '0', '--replay-max-seconds', '0', *flags],
            stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL))
        stack.callback(self.process.terminate)
        self.admin = redis.Redis('127.0.0.1', port, socket_timeout=60)
        until('the node takes writes', lambda: self.admin.set('ready', 1))
        self.clients = [stack.enter_context(socket.create_connection(('127.0.0.1', port))) for _ in range(CLIENTS)]
        self.wave([b'CLIENT SETNAME billing-v2-7d9f8c6b5-%05d\r\n' % number for number in range(CLIENTS)], 1)

    def wave(self, requests, depth):
        for client, request in zip(self.clients, requests):
            client.sendall(request)
        for client in self.clients:
            assert client.recv(5 * depth, socket.MSG_WAITALL) == b'+OK\r\n' * depth

    def cpu_micros(self):
        """Leaves out the JIT compiler, whose work ends at some point."""
        tasks = pathlib.Path(f'/proc/{self.process.pid}/task')
        nanos = 0
        for task in os.listdir(tasks):
            with contextlib.suppress(FileNotFoundError):
                if 'Compiler' not in (tasks / task / 'comm').read_text():
                    nanos += int((tasks / task / 'schedstat').read_text().split()[0])
        return nanos / 1000

    def state_bytes(self):
        """Waits until all writes are in the state's file."""
        def is_written():
            info = self.admin.info('raft')
            return info['raft_snapshot_index'] == info['raft_applied_index']
        self.admin.config_set('checkpoint-idle-seconds', 1)
        until('a checkpoint', is_written)
        self.admin.config_set('checkpoint-idle-seconds', 0)
        time.sleep(2)  # The node samples its size once a second.
        return self.admin.info('history')['data_bytes']


def load(nodes, sets, depth):
    for _ in range(sets // (CLIENTS * depth)):
        requests = [b''.join(b'*3\r\n$3\r\nSET\r\n$10\r\nkey:%06d\r\n$100\r\n%s\r\n'
                             % (random.randrange(KEYS), random.randbytes(100)) for _ in range(depth))
                    for _ in range(CLIENTS)]
        for node in random.sample(list(nodes.values()), len(nodes)):
            node.wave(requests, depth)


def measure(nodes, depth):
    """Returns the CPU time and the bytes for one SET, by node."""
    sets = PIPELINES[depth]
    load(nodes, sets // 2, depth)
    before = {name: (node.state_bytes(), node.cpu_micros()) for name, node in nodes.items()}
    load(nodes, sets, depth)
    after = {name: (node.state_bytes(), node.cpu_micros()) for name, node in nodes.items()}
    return {name: [(end - start) / sets for start, end in zip(before[name], after[name])] for name in nodes}


results = collections.defaultdict(list)
for _ in range(ROUNDS):
    for pipeline in PIPELINES:
        with contextlib.ExitStack() as cleanup:
            running = {name: Node(*how, cleanup) for name, how in NODES.items()}
            costs = measure(running, pipeline)
            assert running['new'].admin.info('history')['history_authors'] >= CLIENTS
        print(f'pipeline {pipeline}:', '; '.join(f'{n} {c[1]:.2f} us, {c[0]:.1f} bytes' for n, c in costs.items()), flush=True)
        for other in list(NODES)[1:]:
            results[pipeline, other].append((costs['new'][1] / costs[other][1], costs['new'][0] - costs[other][0]))

is_cheap = True
for (pipeline, other), rounds in results.items():
    ratio, more = (statistics.median(column) for column in zip(*rounds))
    print(f'pipeline {pipeline}, beside {other}: CPU time x {ratio:.3f}, {more:+.1f} bytes')
    is_cheap &= ratio <= MAX_CPU_RATIO and more <= MAX_BYTES
sys.exit(0 if is_cheap else 1)
