"""Compares the CPU time of one node in two builds, for SET, GET and HSET.

    python3 cpu_cost.py OLD_LAUNCHER NEW_LAUNCHER [--rounds N] [--pipelines 1,16] [--authors]

The nodes take turns, one wave of requests each, so that they share the machine's noise. Each round starts new
nodes, because the JIT compiler does not make the same code twice. No timer causes a checkpoint: a merge of history
on only one node would outweigh the difference. Each of 50 clients has its own name. Needs Linux and redis-py.

With --authors it measures what authors add to a SET, in CPU time and in bytes of the state. A third node is then of
the new build, but cluster-version-max keeps it from recording authors.
"""
import argparse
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

parser = argparse.ArgumentParser()
parser.add_argument('old', type=shlex.split)
parser.add_argument('new', type=shlex.split)
parser.add_argument('--rounds', type=int, default=5)
parser.add_argument('--pipelines', default='1,16')
parser.add_argument('--authors', action='store_true')
options = parser.parse_args()

CLIENTS, KEYS, VALUE_BYTES = 50, 100_000, 100
OK = b'+OK\r\n'
NODES = {'new': (options.new, []), 'old': (options.old, [])}
# The request of each load, to be filled with a number and a value, and the length of its reply.
LOADS = {
    'SET': (b'*3\r\n$3\r\nSET\r\n$10\r\nkey:%06d\r\n$100\r\n%s\r\n', len(OK)),
    'GET': (b'*2\r\n$3\r\nGET\r\n$10\r\nkey:%06d\r\n%.0s', len(b'$100\r\n\r\n') + VALUE_BYTES),
    'HSET': (b'*4\r\n$4\r\nHSET\r\n$4\r\nhash\r\n$6\r\n%06d\r\n$100\r\n%s\r\n', len(b':0\r\n')),
}
MAX_CPU_RATIO, MAX_BYTES = 1.05, 4
if options.authors:
    NODES['new without authors'] = (options.new, ['--cluster-version-max', '3'])
    LOADS, MAX_CPU_RATIO = {'SET': LOADS['SET']}, 1.03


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
        self.wave([b'CLIENT SETNAME billing-v2-7d9f8c6b5-%05d\r\n' % number for number in range(CLIENTS)], len(OK))
        self.admin.mset({f'key:{number:06d}': b'v' * VALUE_BYTES for number in range(KEYS)})

    def wave(self, requests, reply_bytes):
        for client, request in zip(self.clients, requests):
            client.sendall(request)
        for client in self.clients:
            replies = client.recv(reply_bytes, socket.MSG_WAITALL)
            assert len(replies) == reply_bytes and not replies.startswith(b'-'), replies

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


def send(nodes, load, count, depth):
    request, reply_bytes = LOADS[load]
    for _ in range(count // (CLIENTS * depth)):
        requests = [b''.join(request % (random.randrange(KEYS), random.randbytes(VALUE_BYTES)) for _ in range(depth))
                    for _ in range(CLIENTS)]
        for node in random.sample(list(nodes.values()), len(nodes)):
            node.wave(requests, depth * reply_bytes)


def totals(node):
    return node.state_bytes() if options.authors else 0, node.cpu_micros()


def measure(nodes, load, depth):
    """Returns the bytes and the CPU time for one request, by node."""
    count = 200_000 if depth == 1 else 400_000
    send(nodes, load, count // 2, depth)
    before = {name: totals(node) for name, node in nodes.items()}
    send(nodes, load, count, depth)
    return {name: [(end - start) / count for start, end in zip(before[name], totals(node))]
            for name, node in nodes.items()}


results = collections.defaultdict(list)
for _ in range(options.rounds):
    for pipeline in map(int, options.pipelines.split(',')):
        with contextlib.ExitStack() as cleanup:
            running = {name: Node(*how, cleanup) for name, how in NODES.items()}
            for kind in LOADS:
                costs = measure(running, kind, pipeline)
                row = f'{kind}, pipeline {pipeline}'
                print(f'{row}:', '; '.join(f'{name} {cost[1]:.2f} us' for name, cost in costs.items()), flush=True)
                for other in list(NODES)[1:]:
                    results[row, other].append((costs['new'][1] / costs[other][1], costs['new'][0] - costs[other][0]))
            assert not options.authors or running['new'].admin.info('history')['history_authors'] >= CLIENTS

is_cheap = True
for (row, other), rounds in results.items():
    ratio, more = (statistics.median(column) for column in zip(*rounds))
    print(f'{row}, beside {other}: CPU time x {ratio:.3f}' + (f', {more:+.1f} bytes' if options.authors else ''))
    is_cheap &= ratio <= MAX_CPU_RATIO and more <= MAX_BYTES
sys.exit(0 if is_cheap else 1)
