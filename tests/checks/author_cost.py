"""Measures what it costs to record who wrote a SET, in CPU time, in bytes of the state and in memory.

  senders      the address and the connection, beside 0.10.0, which records neither
  reconnects   the same with one connection for each request
  memory       the heap of a node, while each write comes on a new connection

Each of the 50 clients has its own loopback address, which costs the most.
No timer causes a checkpoint: a merge of history on only one node would outweigh the difference.
"""
from __future__ import annotations

import random
import socket
import statistics
import struct
import time
from collections.abc import Callable, Sequence

from rig import BOUND_SECONDS, Rig, require
from rig.builds import RELEASE_0_10
from rig.costs import CLIENTS, Costs, Waves
from rig.heap import await_merges, live_bytes
from rig.servers import Node, force_checkpoint, start_server

KEYS, VALUE_BYTES = 100_000, 100
MAX_SENDER_BYTES, MAX_NEW_SENDER_BYTES = 6, 16
MAX_HEAP_GROWTH_BYTES = 2 << 20
CONNECTIONS, MEMORY_SAMPLES = 1_000_000, 5
NO_TIMERS = '--checkpoint-idle-seconds', 0, '--replay-max-seconds', 0


def random_set() -> bytes:
    return b'*3\r\n$3\r\nSET\r\n$10\r\nkey:%06d\r\n$%d\r\n%s\r\n' % (random.randrange(KEYS), VALUE_BYTES, random.randbytes(VALUE_BYTES))


def fill(nodes: Sequence[Node]) -> None:
    for node in nodes:
        node.client().mset({f'key:{number:06d}': b'v' * VALUE_BYTES for number in range(KEYS)})


def reconnect(waves: Waves) -> None:
    """Gives each client a new connection from its own address."""
    for node, clients in zip(waves.nodes, waves.clients):
        for number, old in enumerate(clients):
            old.close()
            clients[number] = socket.create_connection((node.host, node.port), BOUND_SECONDS, (f'127.42.{number * 5}.{100 + number}', 0))
            # Closed connections must not use up the machine's ports.
            clients[number].setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack('ii', 1, 0))


def write(waves: Waves, count: int, depth: int, reconnects: bool) -> None:
    for _ in range(count // (CLIENTS * depth)):
        if reconnects:
            reconnect(waves)
        waves.send([b''.join(random_set() for _ in range(depth)) for _ in range(CLIENTS)], depth)
    force_checkpoint(*waves.nodes)


def measure(costs: Costs, row: str, waves: Waves, count: int, depth: int, reconnects: bool) -> float:
    """Adds each node's CPU time for one request to the row. Returns how many bytes more the first node stores for it."""
    totals = []
    for part in count // 2, count:  # The first part warms up.
        write(waves, part, depth, reconnects)
        time.sleep(2)  # A node samples its size once a second.
        totals.append([(node.info('data_bytes'), node.cpu_micros_without_jit()) for node in waves.nodes])
    sizes, micros = zip(*[[(end - start) / count for start, end in zip(before, after)] for before, after in zip(*totals)])
    costs.add(row, micros)
    return float(sizes[0] - sizes[1])


def expect_bytes(rig: Rig, row: str, added: Sequence[float], most: int) -> None:
    print(text := f'{row}: {statistics.median(added):.1f} bytes more for each write (at most {most})')
    rig.verdict.expect(statistics.median(added) <= most, text)


def compare_with_release(rig: Rig, costs: Costs, row: str, count: int, depth: int, reconnects: bool) -> None:
    added = []
    for nodes in costs.rounds(*NO_TIMERS):
        waves = Waves(nodes)
        reconnect(waves)
        fill(nodes)
        added.append(measure(costs, row, waves, count, depth, reconnects))
        waves.send([b'SET last 1\r\n'] * CLIENTS, 1)
        assert len({each[-2] for each in nodes[0].call('HISTORY', 'last', 'COUNT', CLIENTS, 'WITHCONNECTION')}) == CLIENTS
    expect_bytes(rig, row, added, MAX_NEW_SENDER_BYTES if reconnects else MAX_SENDER_BYTES)


def senders(rig: Rig, costs: Costs) -> None:
    for depth in costs.options.pipelines:
        compare_with_release(rig, costs, f'senders, pipeline {depth}', costs.options.count * min(depth, 2), depth, reconnects=False)
    costs.report()


def new_connections(rig: Rig, costs: Costs) -> None:
    compare_with_release(rig, costs, 'a connection for each request', max(CLIENTS, costs.options.count // 4), 1, reconnects=True)
    costs.report()


def memory(rig: Rig, costs: Costs) -> None:
    require('jcmd')
    node = start_server(rig, 'memory')
    fill([node])
    waves, heaps, each = Waves([node]), [], costs.options.connections // MEMORY_SAMPLES
    for sample in range(1, MEMORY_SAMPLES + 1):
        write(waves, each, 1, reconnects=True)
        for _ in range(2):  # A node keeps the rows of its last checkpoint in memory, which can be tens of megabytes.
            node.call('SET', 'ready', 1)
            force_checkpoint(node)
        await_merges(node)
        heaps.append(live_bytes(node))
        print(f'after {sample * each} connections: {heaps[-1] / 2**20:.1f} MB of live objects', flush=True)
    rig.verdict.expect(heaps[-1] - heaps[0] <= MAX_HEAP_GROWTH_BYTES, f'the heap grows with the connections: {heaps}')


PARTS: dict[str, Callable[[Rig, Costs], None]] = {'senders': senders, 'reconnects': new_connections, 'memory': memory}


def author_cost(rig: Rig) -> None:
    rig.option('--parts', list(PARTS), 'what to measure', choices=PARTS)
    rig.option('--pipelines', [1, 16], 'requests in flight for each client', type=int)
    rig.option('--count', 200_000, 'requests in each round; twice as many with a pipeline, and a quarter with new connections')
    rig.option('--connections', CONNECTIONS, 'for the part memory', least=CLIENTS * MEMORY_SAMPLES)
    costs = Costs(rig, against=RELEASE_0_10)
    if costs.options.count < CLIENTS * max(costs.options.pipelines):
        rig.parser.error(f'a --count below one pipeline for each of {CLIENTS} clients would judge nothing')
    for name in costs.options.parts:
        PARTS[name](rig, costs)
        costs.rows.clear()
