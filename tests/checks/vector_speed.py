"""The parts of search-speed about vectors. This build and the other one take turns, and must give the same replies.

The other build is release 0.8.0, which has no copy of vectors. The vectors are synthetic: see vector_peers.py.
"""
from __future__ import annotations

import argparse
import random
import statistics
import subprocess
import time
from collections.abc import Callable, Iterable, Sequence
from concurrent.futures import ThreadPoolExecutor
from itertools import islice
from pathlib import Path
from typing import Any

from rig import Rig, Skipped, peer, run
from rig.builds import launcher_of
from rig.servers import Node, start_server

Command = Sequence[object]
VECTOR_PARTS = ['vectors', 'vector-shapes', 'vector-memory', 'vector-churn']
DIMENSIONS, SPARE_VECTORS, PIPELINE, TURNS, SEARCHERS = 768, 2000, 200, 5, 8
FAST, NO_WORSE = 1 / 8, 1.2
SLOW, JUDGED_VECTORS = 1 / 2, 20_000  # This ratio fails, in an index that is large enough to outweigh the cost of a request.


class Vectors:
    """An index, with the same documents on each node. The first node is this build."""

    def __init__(self, rig: Rig, nodes: list[Node], shape: str, count: int) -> None:
        self.rig, self.nodes, self.shape, self.count = rig, nodes, shape, count
        self.clients: list[Any] = [node.client() for node in nodes]
        self.file = rig.directory / f'{shape}.floats'
        self.run_peer('draw', shape, count + SPARE_VECTORS)
        self.floats = self.file.read_bytes()
        self.write([(f'FT.CREATE {shape} PREFIX 1 {shape}: SCHEMA city TAG v VECTOR FLAT 6 TYPE FLOAT32 DIM {DIMENSIONS} '
                     'DISTANCE_METRIC COSINE').split()])
        for client in self.clients:
            rig.until('the backfill', lambda: int((info := client.execute_command('FT.INFO', shape))[info.index(b'indexing') + 1]) == 0)
        self.write(self.put(number, self.vector(number)) for number in range(count))

    def run_peer(self, *arguments: object) -> str:
        return run('env', 'OMP_NUM_THREADS=1', 'OPENBLAS_NUM_THREADS=1', peer('faiss', 'python3'),
                   Path(__file__).with_name('vector_peers.py'), self.file, DIMENSIONS, *arguments)

    def vector(self, number: int) -> bytes:
        return self.floats[4 * DIMENSIONS * number:4 * DIMENSIONS * (number + 1)]

    def spare(self) -> bytes:
        return self.vector(self.count + random.randrange(SPARE_VECTORS))

    def put(self, number: int, vector: bytes) -> Command:
        return 'HSET', f'{self.shape}:{number}', 'city', f'c{number % 10}', 'v', vector

    def changes(self, count: int) -> Iterable[Command]:
        """Half of them replace a vector, and half a whole document."""
        for number in random.sample(range(self.count), count):
            if number % 2:
                yield 'DEL', f'{self.shape}:{number}'
            yield self.put(number, self.vector(random.randrange(self.count)))

    def write(self, commands: Iterable[Command]) -> list[float]:
        """Returns each node's CPU time, with its checkpoint."""
        def send(client: Any) -> None:
            pipeline = client.pipeline(transaction=False)
            for command in part:
                pipeline.execute_command(*command)
            pipeline.execute()

        before, rest = [node.cpu_micros_without_jit() for node in self.nodes], iter(commands)
        with ThreadPoolExecutor() as pool:
            while part := list(islice(rest, PIPELINE)):
                list(pool.map(send, self.clients))
        for node, applied in [(node, client.info('raft')['raft_applied_index']) for node, client in zip(self.nodes, self.clients)]:
            node.await_checkpoint(applied)
        return [node.cpu_micros_without_jit() - start for node, start in zip(self.nodes, before)]

    def search(self, query: str, vector: bytes) -> Command:
        return 'FT.SEARCH', self.shape, query, 'PARAMS', 2, 'b', vector, 'SORTBY', 'd', 'RETURN', 1, 'd', 'DIALECT', 2

    def nearest(self, among: str = '*') -> Command:
        return self.search(f'{among}=>[KNN 10 @v $b AS d]', self.spare())

    def narrow_range(self) -> Command:
        """Its radius is the distance of the tenth neighbour."""
        vector = self.spare()
        radius = self.clients[0].execute_command(*self.search('*=>[KNN 10 @v $b AS d]', vector))[-1][1].decode()
        return self.search(f'@v:[VECTOR_RANGE {radius} $b]=>{{$YIELD_DISTANCE_AS: d}}', vector)

    def timed(self, node: int, commands: list[Command]) -> tuple[float, list[Any]]:
        """The ms of CPU time for one command, and the replies."""
        before = self.nodes[node].cpu_micros_without_jit()
        replies = [self.clients[node].execute_command(*command) for command in commands]
        return (self.nodes[node].cpu_micros_without_jit() - before) / 1000 / len(commands), replies

    def turn(self, command: Callable[[], Command], repeats: int) -> tuple[float, float]:
        commands = [command() for _ in range(repeats)]
        (ours, replies), (theirs, expected) = self.timed(0, commands), self.timed(1, commands[:1])
        assert replies[0] == expected[0] and replies[0][0] > 0, (replies[0], expected[0])
        return ours, theirs

    def warm_up(self, count: int) -> None:
        first = [self.turn(self.nearest, 1) for _ in range(10)]
        print(f'{self.shape}, the first searches, ms:', ', '.join(f'{ours:.0f} beside {theirs:.0f}' for ours, theirs in first))
        for _ in range(count):
            self.clients[0].execute_command(*self.nearest())

    def compare(self, name: str, command: Callable[[], Command], max_ratio: float, repeats: int = 8) -> tuple[float, float]:
        ours, theirs = (statistics.median(millis) for millis in zip(*(self.turn(command, repeats) for _ in range(TURNS))))
        self.report(name, ours, theirs, max_ratio)
        return ours, theirs

    def report(self, name: str, ours: float, theirs: float, max_ratio: float, other: str = 'the other build') -> None:
        text = f'{self.count} {self.shape}, {name}: {ours:.1f} ms, {other} {theirs:.1f} ms, ratio {ours / theirs:.3f} (target: {max_ratio})'
        print(text, flush=True)
        if max_ratio == FAST and self.count >= JUDGED_VECTORS:
            self.rig.verdict.expect(ours <= SLOW * theirs, text)
        self.rig.verdict.target(ours <= max_ratio * theirs, text)


def searches(index: Vectors) -> None:
    ours, _ = index.compare('KNN 10', index.nearest, FAST)
    for name, millis in zip(('FAISS', 'NumPy'), index.run_peer('time', index.count).split()):
        index.report('KNN 10', ours, float(millis), 1, name)
    index.compare('a narrow range', index.narrow_range, FAST)
    index.compare('KNN 10 in a tenth', lambda: index.nearest('@city:{c3}'), 1)
    print('the copy takes', index.nodes[0].info('vector_copy_bytes') >> 20, 'MB')


def beside_searchers(index: Vectors) -> None:
    """These are real times, because waiting takes no CPU time. A plain socket keeps Python's parsing out of them."""
    node = index.nodes[0]
    node.call('SADD', 'members', *range(10_000, 15_000))
    connection = node.sockets(1)[0]
    replies = connection.makefile('rb')

    def members() -> float:
        before = time.monotonic()
        connection.sendall(b'SMEMBERS members\r\n')
        assert replies.readline() == b'*5000\r\n' and replies.read(5000 * len(b'$5\r\n10000\r\n'))
        return 1000 * (time.monotonic() - before)

    def search(client: Any) -> float:
        before = time.monotonic()
        for _ in range(20):
            client.execute_command(*index.nearest())
        return 1000 * (time.monotonic() - before) / 20

    alone, one_search, beside = statistics.median(members() for _ in range(200)), search(node.client()), []
    with ThreadPoolExecutor(SEARCHERS) as pool:
        searchers = [pool.submit(search, node.client()) for _ in range(SEARCHERS)]
        while not any(each.done() for each in searchers):
            beside.append(members())
            time.sleep(0.02)
    print(f'{SEARCHERS} clients get {sum(1000 / each.result() for each in searchers):.0f} searches a second. SMEMBERS takes '
          f'{alone:.1f} ms alone, and beside them {statistics.median(beside):.1f}, at most {max(beside):.1f}')
    index.report('the wait of SMEMBERS, 90th percentile', sorted(beside)[len(beside) * 9 // 10] - alone, one_search, 1, 'one search')


def writes(index: Vectors) -> None:
    """The searches keep the copy in use. The first turn warms up."""
    def collecting() -> list[float]:
        return [node.thread_micros(lambda name: name.startswith(('G1 ', 'GC ', 'VM '))) for node in index.nodes]

    turns = []
    for _ in range(1 + TURNS):
        before = collecting()
        turns.append(index.write(index.changes(index.count // 50)))
        print('ms for the writes:', ' beside '.join(f'{micros / 1000:.0f} (GC {(end - start) / 1000:.0f})'
                                                    for micros, start, end in zip(turns[-1], before, collecting())))
        index.turn(index.nearest, 2)
    ours, theirs = (statistics.median(micros) / 1000 for micros in zip(*turns[1:]))
    index.report('changing 2 % of the vectors', ours, theirs, 1.1)


def churn(index: Vectors, minutes: int) -> None:
    """Searches are rare, so each pays for many changes."""
    print('1 % of the vectors change each minute', flush=True)
    began, millis, micros = time.monotonic(), [], []
    for turn in range(10 * minutes):
        micros.append(index.write(index.changes(index.count // 1000)))
        time.sleep(max(0, began + 6 * (turn + 1) - time.monotonic()))
        millis.append(index.timed(0, [index.nearest()])[0])
    _, theirs = index.compare(f'KNN 10 after {minutes} minutes', index.nearest, FAST)
    index.compare(f'a narrow range after {minutes} minutes', index.narrow_range, FAST)
    index.report('the mean KNN 10 meanwhile', statistics.mean(millis), theirs, FAST)
    ours, theirs = (sum(each) / 1000 for each in zip(*micros))
    index.report('the writes meanwhile', ours, theirs, 1.1)


def small_node(index: Vectors) -> None:
    """Both builds restart with 512 MB. Then scripts and replies need the heap, while the copy is full."""
    node, expect = index.nodes[0], index.rig.verdict.expect
    index.warm_up(0)
    index.compare('KNN 10 with 512 MB', index.nearest, NO_WORSE, 1)
    index.compare('a narrow range with 512 MB', index.narrow_range, NO_WORSE, 1)
    used, limit, missing = (node.info(f'vector_copy_{name}') for name in ('bytes', 'max_bytes', 'missing_bytes'))
    print(f'the copy takes {used >> 20} of {limit >> 20} MB, and lacks {missing >> 20} MB')
    index.rig.verdict.expect_judged(index.count * DIMENSIONS > limit, 'the copy fits: give more --documents')
    expect(0 < used <= limit, f'the copy takes {used} bytes (expected: 1..{limit})')
    if index.count * DIMENSIONS > limit:
        index.rig.until('the warning', lambda: b'The copy of vectors' in node.send('INFO', 'server').recv(1 << 16), 0.5)
    hoard = "local t = {} for i = 1, 330 do t[i] = string.rep('x', 100000) .. i end redis.call('SET', 'hoard', #t) return #t"
    for each in index.nodes:
        holders: list[Any] = [each.client(single_connection_client=True) for _ in range(4)]
        for holder in holders:
            for command in [('MULTI',), *[('ECHO', bytes(100_000))] * 70]:
                holder.execute_command(*command)
        assert [each.call('EVAL', hoard, 0) for _ in range(3)] == [330] * 3
        assert all(len(holder.execute_command('EXEC')) == 70 for holder in holders)
    print('after large scripts and transactions, it takes', node.info('vector_copy_bytes') >> 20, 'MB')
    index.write(index.changes(index.count // 100))
    index.compare('KNN 10 after them', index.nearest, NO_WORSE, 1)


def vector_speed(rig: Rig, options: argparse.Namespace, *flags: object) -> None:
    if subprocess.run([peer('faiss', 'python3'), '-c', 'import faiss'], capture_output=True).returncode:
        raise Skipped('it needs FAISS: run .ci/install-servers DIR faiss')
    programs = [[*rig.heartwood, 'server'], [*launcher_of(options.vectors_against), 'server']]
    nodes = [start_server(rig, name, *flags, program=program) for name, program in zip(('vectors', 'other'), programs)]
    for node in nodes:
        node.await_version()
    if 'vector-shapes' in options.parts:
        for shape in 'uniform', 'close', 'few-large', 'equal':
            index = Vectors(rig, nodes, shape, options.documents // 10)
            index.warm_up(0 if shape == 'equal' else 60)
            index.compare('KNN 10', index.nearest, NO_WORSE, 4)
            index.compare('a narrow range', index.narrow_range, NO_WORSE, 4)
            index.write([('FT.DROPINDEX', shape)])
    if {'vectors', 'vector-churn', 'vector-memory'}.isdisjoint(options.parts):
        return
    index = Vectors(rig, nodes, 'clusters', options.documents)
    index.warm_up(0 if options.parts == ['vector-memory'] else 150)
    if 'vectors' in options.parts:
        searches(index)
        beside_searchers(index)
        writes(index)
    if 'vector-churn' in options.parts:
        churn(index, options.minutes)
    if 'vector-memory' in options.parts:
        for node, program in zip(nodes, programs):
            node.process.stop()
            node.start(program=['env', 'HEARTWOOD_MEMORY=512m', *program])
            node.await_reply()
        index.clients = [node.client() for node in nodes]
        small_node(index)
