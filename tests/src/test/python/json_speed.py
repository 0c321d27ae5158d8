"""Compares the CPU time of JSON commands on one member, in one node and in Kvrocks.

Both sync each write before they reply. They take turns, one wave of requests from 50 clients each, so that they share
the machine's noise. The time is that of all threads, including checkpoints and compactions, but not the JIT compiler.
The node must need less in every row.
"""
import json
import random
import statistics

from rig import Rig, expect_speed, peer, require_linux
from rig.servers import Node, start_server

CLIENTS, KEYS = 50, 200
# For each size, the items in a document and the waves in a round.
SIZES = {'1 KB': (10, 60), '100 KB': (1000, 20)}
COMMANDS = {'JSON.GET': ['$.items[{0}].title'], 'JSON.SET': ['$.items[{0}].title', '"title {1:06}"'],
            'JSON.NUMINCRBY': ['$.items[{0}].stock', '1']}


def document(item_count: int) -> str:
    """An item has about 100 bytes."""
    items = [{'id': i, 'title': f'title {i:06}', 'price': i + 0.5, 'stock': 9, 'tags': ['red', 'large'], 'sku': f'{i:016}'}
             for i in range(item_count)]
    return json.dumps({'name': 'shop', 'items': items}, separators=(',', ':'))


class Documents:
    def __init__(self, node: Node) -> None:
        node.await_reply('JSON.SET', 'ready', '$', '1')
        for item_count, _ in SIZES.values():
            text = document(item_count)
            for key in range(KEYS):
                node.call('JSON.SET', f'{item_count}:{key}', '$', text)
        self.node, self.clients = node, node.sockets(CLIENTS)

    def wave(self, requests: list[bytes]) -> None:
        for client, request in zip(self.clients, requests):
            client.sendall(request)
        for client in self.clients:
            reply = client.recv(256)  # It is written at once.
            assert reply == b'+OK\r\n' or (reply.endswith(b']\r\n') and b'[]' not in reply), reply


def words_of(name: str, item_count: int) -> list[str]:
    numbers = random.randrange(item_count), random.randrange(10 ** 6)
    return [name, f'{item_count}:{random.randrange(KEYS)}', *(word.format(*numbers) for word in COMMANDS[name])]


def request(words: list[str]) -> bytes:
    return (f'*{len(words)}\r\n' + ''.join(f'${len(word)}\r\n{word}\r\n' for word in words)).encode()


def measure(servers: list[Documents], name: str, item_count: int, waves: int) -> list[float]:
    """Returns each server's CPU time for one command."""
    before = [server.node.cpu_micros_without_jit() for server in servers]
    for _ in range(waves):
        requests = [request(words_of(name, item_count)) for _ in range(CLIENTS)]
        for server in random.sample(servers, len(servers)):
            server.wave(requests)
    return [(server.node.cpu_micros_without_jit() - start) / (waves * CLIENTS) for server, start in zip(servers, before)]


def json_speed(rig: Rig) -> None:
    rig.option('--rounds', 3, 'that count')
    rig.option('--warm-up', 200, 'pipelines of 300 commands, and 15 times as many waves')
    options = rig.parse()
    require_linux()
    theirs = Documents(start_server(rig, 'kvrocks', '--rocksdb.write_options.sync', 'yes', program=[peer('kvrocks', 'kvrocks')]))
    ours = Documents(start_server(rig, 'node'))
    pipeline = ours.node.client().pipeline(transaction=False)
    for _ in range(options.warm_up):
        for command in sorted(100 * list(COMMANDS)):
            pipeline.execute_command(*words_of(command, random.choice(list(SIZES.values()))[0]))
        pipeline.execute()
    for _ in range(15 * options.warm_up):  # Single requests take other code than pipelines.
        ours.wave([request(words_of('JSON.GET', 10)) for _ in range(CLIENTS)])
    is_less = True
    for size, load in SIZES.items():
        for command in COMMANDS:
            rounds = [measure([ours, theirs], command, *load) for _ in range(1 + options.rounds)][1:]
            node, kvrocks = (statistics.median(column) for column in zip(*rounds))
            print(f'{command:15} {size:>6}: Heartwood {node:7.1f} us, Kvrocks {kvrocks:7.1f} us, x {node / kvrocks:.2f}')
            is_less &= node < kvrocks
    expect_speed(is_less, 'Kvrocks needs less CPU time in some row')
