"""Compares the CPU time of JSON commands on one member, in one node and in Kvrocks.

    python3 json_speed.py LAUNCHER KVROCKS [ROUNDS]

Both sync each write before they reply. They take turns, one wave of requests from 50 clients each, so that they share
the machine's noise. The time is that of all threads, including checkpoints and compactions, but not the JIT compiler.
The exit code is 1 unless the node needs less in every row. Needs Linux and redis-py.
"""
import contextlib
import json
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

ROUNDS = int(sys.argv[3]) if sys.argv[3:] else 3
CLIENTS, KEYS = 50, 200
# For each size, the items in a document and the waves in a round.
SIZES = {'1 KB': (10, 60), '100 KB': (1000, 20)}
WARM_UP_PIPELINES, WARM_UP_WAVES = 200, 3000
COMMANDS = {
    'JSON.GET': lambda item: [f'$.items[{item}].title'],
    'JSON.SET': lambda item: [f'$.items[{item}].title', f'"title {random.randrange(10 ** 6):06}"'],
    'JSON.NUMINCRBY': lambda item: [f'$.items[{item}].stock', '1'],
}


def document(item_count):
    """An item has about 100 bytes."""
    items = [{'id': i, 'title': f'title {i:06}', 'price': i + 0.5, 'stock': 9, 'tags': ['red', 'large'], 'sku': f'{i:016}'}
             for i in range(item_count)]
    return json.dumps({'name': 'shop', 'items': items}, separators=(',', ':'))


class Server:
    def __init__(self, command, stack):
        with socket.create_server(('127.0.0.1', 0)) as free:
            port = free.getsockname()[1]
        directory = stack.enter_context(tempfile.TemporaryDirectory())
        self.process = stack.enter_context(subprocess.Popen(
            [*command, '--bind', '127.0.0.1', '--port', str(port), '--dir', directory],
            stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL))
        stack.callback(self.process.terminate)
        self.admin = redis.Redis('127.0.0.1', port, socket_timeout=60)
        deadline = time.monotonic() + 120
        while not self.is_ready():
            assert time.monotonic() < deadline, f'{command} does not take documents'
            time.sleep(0.1)
        for item_count, _ in SIZES.values():
            text = document(item_count)
            for key in range(KEYS):
                self.admin.execute_command('JSON.SET', f'{item_count}:{key}', '$', text)
        self.clients = [stack.enter_context(socket.create_connection(('127.0.0.1', port), 60)) for _ in range(CLIENTS)]

    def is_ready(self):
        with contextlib.suppress(redis.RedisError):
            return self.admin.execute_command('JSON.SET', 'ready', '$', '1')

    def wave(self, requests):
        for client, request in zip(self.clients, requests):
            client.sendall(request)
        for client in self.clients:
            reply = client.recv(256)  # It is written at once.
            assert reply == b'+OK\r\n' or (reply.endswith(b']\r\n') and b'[]' not in reply), reply

    def cpu_micros(self):
        tasks = pathlib.Path(f'/proc/{self.process.pid}/task')
        nanos = 0
        for task in os.listdir(tasks):
            with contextlib.suppress(FileNotFoundError):
                if 'Compiler' not in (tasks / task / 'comm').read_text():
                    nanos += int((tasks / task / 'schedstat').read_text().split()[0])
        return nanos / 1000


def words_of(name, item_count):
    return [name, f'{item_count}:{random.randrange(KEYS)}', *COMMANDS[name](random.randrange(item_count))]


def request(words):
    return (f'*{len(words)}\r\n' + ''.join(f'${len(word)}\r\n{word}\r\n' for word in words)).encode()


def measure(servers, name, item_count, waves):
    """Returns each server's CPU time for one command."""
    before = [server.cpu_micros() for server in servers]
    for _ in range(waves):
        requests = [request(words_of(name, item_count)) for _ in range(CLIENTS)]
        for server in random.sample(servers, len(servers)):
            server.wave(requests)
    return [(server.cpu_micros() - start) / (waves * CLIENTS) for server, start in zip(servers, before)]


with contextlib.ExitStack() as cleanup:
    ours = Server([*shlex.split(sys.argv[1]), 'server'], cleanup)
    theirs = Server([sys.argv[2], '--rocksdb.write_options.sync', 'yes'], cleanup)
    for _ in range(WARM_UP_PIPELINES):
        pipeline = ours.admin.pipeline(transaction=False)
        for command in sorted(100 * list(COMMANDS)):
            pipeline.execute_command(*words_of(command, random.choice(list(SIZES.values()))[0]))
        pipeline.execute()
    for _ in range(WARM_UP_WAVES):  # Single requests take other code than pipelines.
        ours.wave([request(words_of('JSON.GET', 10)) for _ in range(CLIENTS)])
    is_less = True
    for size, load in SIZES.items():
        for command in COMMANDS:
            rounds = [measure([ours, theirs], command, *load) for _ in range(1 + ROUNDS)][1:]
            node, kvrocks = (statistics.median(column) for column in zip(*rounds))
            print(f'{command:15} {size:>6}: Heartwood {node:7.1f} us, Kvrocks {kvrocks:7.1f} us, x {node / kvrocks:.2f}', flush=True)
            is_less &= node < kvrocks
sys.exit(0 if is_less else 1)
