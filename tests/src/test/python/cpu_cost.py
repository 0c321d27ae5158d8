"""Reports the CPU time of one node in two builds, for each of LOADS.

No timer causes a checkpoint: a merge of history on only one node would outweigh the difference. Each client has a name.

With --authors it measures what authors add to a SET, in CPU time and in bytes of the state. All nodes are then of
the new build, but cluster-version-max keeps two from recording authors.
"""
import random
import statistics
import time

from rig import Rig
from rig.costs import CLIENTS, MAX_RATIO, Costs, Waves
from rig.servers import Node, force_checkpoint

KEYS, VALUE_BYTES = 100_000, 100
MAX_AUTHOR_CPU_RATIO, MAX_AUTHOR_BYTES = 1.03, 4
# The request of each load, to be filled with a number and a value or member, and the lines of its reply.
LOADS = {
    'SET': (b'*3\r\n$3\r\nSET\r\n$10\r\nkey:%06d\r\n$100\r\n%s\r\n', 1),
    'GET': (b'*2\r\n$3\r\nGET\r\n$10\r\nkey:%06d\r\n%.0s', 2),
    'SET+GET': (b'*3\r\n$3\r\nSET\r\n$10\r\nkey:%06d\r\n$100\r\n%s\r\n*2\r\n$3\r\nGET\r\n$10\r\nkey:000000\r\n', 3),
    'HSET': (b'*4\r\n$4\r\nHSET\r\n$4\r\nhash\r\n$6\r\n%06d\r\n$100\r\n%s\r\n', 1),
    'LPUSH': (b'*3\r\n$5\r\nLPUSH\r\n$4\r\nlist\r\n$106\r\n%06d%s\r\n', 1),
    'ZADD': (b'*4\r\n$4\r\nZADD\r\n$6\r\nscores\r\n$6\r\n%06d\r\n$13\r\nmember:%06d\r\n', 1),
    'EVAL': (b'*5\r\n$4\r\nEVAL\r\n$71\r\nredis.call("SET",KEYS[1],ARGV[1]) return redis.call("PUBLISH","news",1)\r\n'
             b'$1\r\n1\r\n$10\r\nkey:%06d\r\n$100\r\n%s\r\n', 1),
    'XADD': (b'*5\r\n$4\r\nXADD\r\n$6\r\nstream\r\n$1\r\n*\r\n$6\r\n%06d\r\n$100\r\n%s\r\n', 2),
}


def state_bytes(node: Node) -> int:
    """Waits until all writes are in the state's file."""
    force_checkpoint(node)
    time.sleep(2)  # The node samples its size once a second.
    return int(node.info('data_bytes'))


def random_value(load: str) -> object:
    return random.randrange(KEYS) if load == 'ZADD' else random.randbytes(VALUE_BYTES).replace(b'\n', b' ')


def measure(waves: Waves, load: str, count: int, depth: int, with_bytes: bool) -> list[list[float]]:
    """Returns each node's bytes and CPU time for one request."""
    request, reply_lines = LOADS[load]
    totals = []
    for part in count // 2, count:  # The first part warms up.
        for _ in range(part // (CLIENTS * depth)):
            requests = [b''.join(request % (random.randrange(KEYS), random_value(load)) for _ in range(depth))
                        for _ in range(CLIENTS)]
            waves.send(requests, depth * reply_lines)
        sizes = [state_bytes(node) if with_bytes else 0 for node in waves.nodes]
        totals.append([(size, node.cpu_micros_without_jit()) for size, node in zip(sizes, waves.nodes)])
    return [[(end - start) / count for start, end in zip(before, after)] for before, after in zip(*totals)]


def cpu_cost(rig: Rig) -> None:
    rig.option('--loads', list(LOADS), 'the commands', choices=LOADS)
    rig.option('--pipelines', [1, 16], 'requests in flight for each client', type=int)
    rig.option('--count', 200_000, 'requests in each round; twice as many with a pipeline')
    rig.option('--authors', False, 'compare with a node that records no authors')
    costs = Costs(rig)
    options = costs.options
    if options.count < CLIENTS * max(options.pipelines):
        rig.parser.error(f'a --count below one pipeline for each of {CLIENTS} clients would judge nothing')
    other = [*rig.heartwood, 'server', '--cluster-version-max', '3'] if options.authors else []
    for depth in options.pipelines:
        added_bytes = []
        for nodes in costs.rounds('--checkpoint-idle-seconds', 0, '--replay-max-seconds', 0, other=other):
            waves = Waves(nodes)
            waves.send([b'CLIENT SETNAME billing-v2-7d9f8c6b5-%05d\r\n' % number for number in range(CLIENTS)], 1)
            for node in nodes:
                node.client().mset({f'key:{number:06d}': b'v' * VALUE_BYTES for number in range(KEYS)})
            for load in ['SET'] if options.authors else options.loads:
                sizes, micros = zip(*measure(waves, load, options.count * min(depth, 2), depth, options.authors))
                costs.add(f'{load}, pipeline {depth}', micros)
                added_bytes.append(sizes[0] - sizes[1])
            assert not options.authors or nodes[0].info('history_authors') >= CLIENTS
        if options.authors:
            print(text := f'pipeline {depth}: authors add {statistics.median(added_bytes):.1f} bytes')
            rig.verdict.expect(statistics.median(added_bytes) <= MAX_AUTHOR_BYTES, text)
    costs.report(MAX_AUTHOR_CPU_RATIO if options.authors else MAX_RATIO)
