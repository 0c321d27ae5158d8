"""Compares the CPU time of JSON commands on one member with the last release. The target is to need less than Kvrocks.

All sync each write before they reply. The time includes checkpoints and compactions.
"""
import json
import random

from rig import Rig, peer
from rig.costs import CLIENTS, Costs, Waves
from rig.servers import Node, encode

KEYS = 200
# For each size, the items in a document and the waves in a round.
SIZES = {'1 KB': (10, 60), '100 KB': (1000, 20)}
COMMANDS = {'JSON.GET': ['$.items[{0}].title'], 'JSON.SET': ['$.items[{0}].title', '"title {1:06}"'],
            'JSON.NUMINCRBY': ['$.items[{0}].stock', '1']}


def document(item_count: int) -> str:
    """An item has about 100 bytes."""
    items = [{'id': i, 'title': f'title {i:06}', 'price': i + 0.5, 'stock': 9, 'tags': ['red', 'large'], 'sku': f'{i:016}'}
             for i in range(item_count)]
    return json.dumps({'name': 'shop', 'items': items}, separators=(',', ':'))


def fill(node: Node, item_counts: list[int]) -> None:
    node.await_reply('JSON.SET', 'ready', '$', '1')
    for item_count in item_counts:
        text = document(item_count)
        for key in range(KEYS):
            node.call('JSON.SET', f'{item_count}:{key}', '$', text)


def words_of(name: str, item_count: int) -> list[str]:
    numbers = random.randrange(item_count), random.randrange(10 ** 6)
    return [name, f'{item_count}:{random.randrange(KEYS)}', *(word.format(*numbers) for word in COMMANDS[name])]


def measure(waves: Waves, name: str, item_count: int, count: int) -> list[float]:
    requests = ([encode(words_of(name, item_count)) for _ in range(CLIENTS)] for _ in range(count))
    return waves.micros(requests, 1 if name == 'JSON.SET' else 2,
                        lambda reply: reply == b'+OK\r\n' or (reply.endswith(b']\r\n') and b'[]' not in reply))


def json_speed(rig: Rig) -> None:
    rig.option('--warm-up', 200, 'pipelines of 300 commands, and 15 times as many waves', least=0)
    rig.option('--sizes', list(SIZES), 'of the documents', choices=SIZES)
    costs = Costs(rig)
    sizes = {size: SIZES[size] for size in costs.options.sizes}
    item_counts = [item_count for item_count, _ in sizes.values()]
    for nodes in costs.rounds(peer=[peer('kvrocks', 'kvrocks'), '--rocksdb.write_options.sync', 'yes']):
        for node in nodes:
            fill(node, item_counts)
        for pipeline in [node.client().pipeline(transaction=False) for node in nodes[:-1]] * costs.options.warm_up:
            for command in sorted(100 * list(COMMANDS)):
                pipeline.execute_command(*words_of(command, random.choice(item_counts)))
            pipeline.execute()
        measure(Waves(nodes[:-1]), 'JSON.GET', min(item_counts), 1 + 15 * costs.options.warm_up)  # Single requests take other code.
        waves = Waves(nodes)
        for size, load in sizes.items():
            for command in COMMANDS:
                measure(waves, command, *load)
                costs.add(f'{command}, {size}', measure(waves, command, *load))
    costs.report(peer='Kvrocks')
    for row in costs.rows:
        ours, *_, theirs = costs.medians(row)
        rig.verdict.target(ours < theirs, f'{row}: Kvrocks needs less CPU time')
