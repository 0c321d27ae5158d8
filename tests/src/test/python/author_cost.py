"""Measures what its author adds to a SET, in CPU time and in bytes of the state.

All nodes are of this build, but cluster-version-max keeps two from recording authors. Each client has a name.
No timer causes a checkpoint: a merge of history on only one node would outweigh the difference.
"""
import random
import statistics
import time

from rig import Rig
from rig.costs import CLIENTS, Costs, Waves
from rig.servers import force_checkpoint

KEYS, VALUE_BYTES = 100_000, 100
MAX_CPU_RATIO, MAX_BYTES = 1.03, 4
VERSION_WITHOUT_AUTHORS = 3


def random_set() -> bytes:
    return b'*3\r\n$3\r\nSET\r\n$10\r\nkey:%06d\r\n$%d\r\n%s\r\n' % (random.randrange(KEYS), VALUE_BYTES, random.randbytes(VALUE_BYTES))


def measure(waves: Waves, count: int, depth: int) -> list[list[float]]:
    """Returns each node's bytes and CPU time for one request."""
    totals = []
    for part in count // 2, count:  # The first part warms up.
        for _ in range(part // (CLIENTS * depth)):
            waves.send([b''.join(random_set() for _ in range(depth)) for _ in range(CLIENTS)], depth)
        force_checkpoint(*waves.nodes)
        time.sleep(2)  # A node samples its size once a second.
        totals.append([(node.info('data_bytes'), node.cpu_micros_without_jit()) for node in waves.nodes])
    return [[(end - start) / count for start, end in zip(before, after)] for before, after in zip(*totals)]


def author_cost(rig: Rig) -> None:
    rig.option('--pipelines', [1, 16], 'requests in flight for each client', type=int)
    rig.option('--count', 200_000, 'requests in each round; twice as many with a pipeline')
    costs = Costs(rig)
    options = costs.options
    if options.count < CLIENTS * max(options.pipelines):
        rig.parser.error(f'a --count below one pipeline for each of {CLIENTS} clients would judge nothing')
    other = [*rig.heartwood, 'server', '--cluster-version-max', str(VERSION_WITHOUT_AUTHORS)]
    for depth in options.pipelines:
        added_bytes = []
        for nodes in costs.rounds('--checkpoint-idle-seconds', 0, '--replay-max-seconds', 0, other=other):
            waves = Waves(nodes)
            waves.send([b'CLIENT SETNAME billing-v2-7d9f8c6b5-%05d\r\n' % number for number in range(CLIENTS)], 1)
            for node in nodes:
                node.client().mset({f'key:{number:06d}': b'v' * VALUE_BYTES for number in range(KEYS)})
            sizes, micros = zip(*measure(waves, options.count * min(depth, 2), depth))
            costs.add(f'SET, pipeline {depth}', micros)
            added_bytes.append(sizes[0] - sizes[1])
            assert nodes[0].info('history_authors') >= CLIENTS
        print(text := f'pipeline {depth}: authors add {statistics.median(added_bytes):.1f} bytes')
        rig.verdict.expect(statistics.median(added_bytes) <= MAX_BYTES, text)
    costs.report(MAX_CPU_RATIO)
