"""Measures the CPU time of indexed writes and of searches in one node, beside the last release and Kvrocks.

The documents are hashes with two tags and two numbers. The time is that of all threads except the JIT compiler. Writes
are pipelined, and include the node's checkpoint. Searches are sent one at a time. Kvrocks counts only the matches on
the page that it returns. It has neither history nor exact vector search, so it is left out of those rows.
The parts after the searches run once, on this build. Growth is judged, and the fixed numbers are targets.

The part "paragraphs" uses a node of its own, with texts of 80 words. It measures at --paragraphs and at ten times as many.
The part "scans" has its own nodes, and compares queries that read every match with the last release.
The parts about vectors have their own nodes too, and compare with FAISS and NumPy.
"""
import random
import shlex
import statistics
import string
from collections.abc import Callable, Iterable, Sequence
from itertools import accumulate, islice
from typing import Any

from rig import Rig, peer
from rig.builds import BUILD_HELP, RELEASE_0_8
from rig.costs import Costs, micros_of_read
from rig.servers import Node, send_all, start_server
from vector_speed import VECTOR_PARTS, vector_speed

Command = Sequence[object]
PARTS = ['searches', 'history', 'growth', 'paragraphs', 'scans', *VECTOR_PARTS]
SCHEMA = 'SCHEMA team TAG city TAG age NUMERIC price NUMERIC'.split()
PIPELINE, ROUNDS, MAX_GROWTH = 500, 5, 2
GROUPED_DOCUMENTS, SCORED_DOCUMENTS = 30_000, 10_000


class Measured:
    def __init__(self, node: Node, is_ours: bool) -> None:
        self.node, self.is_ours = node, is_ours
        self.client: Any = node.client()
        self.socket = node.sockets(1)[0]
        self.replies = self.socket.makefile('rb')
        node.await_reply('FT.CREATE', 'idx', 'ON', 'HASH', 'PREFIX', 1, 'doc:', *SCHEMA)

    def write(self, lines: Iterable[str]) -> float:
        """Sends inline commands that reply with an integer. Returns the CPU time for one."""
        before, count, rest = self.node.cpu_micros_without_jit(), 0, iter(lines)
        while part := list(islice(rest, PIPELINE)):
            self.socket.sendall('\r\n'.join([*part, '']).encode())
            for _ in part:
                reply = self.replies.readline()
                assert reply.startswith(b':'), reply
            count += len(part)
        if self.is_ours:
            self.node.await_checkpoint()
        return (self.node.cpu_micros_without_jit() - before) / count

    def is_indexing(self, index: str) -> bool:
        info = self.client.execute_command('FT.INFO', index)
        return int(info[info.index(b'indexing') + 1]) != 0

    def search(self, command: Callable[[], Command], total: int, count: int) -> float:
        """Returns the CPU time for one search: the median of the rounds, after as many to warm up."""
        rounds, count = [], count if self.is_ours else max(1, count // 10)
        parts = 1 if 'FT.AGGREGATE' in command() else 2
        for _ in range(2 * ROUNDS):
            before = self.node.cpu_micros_without_jit()
            for _ in range(count):
                reply = self.client.execute_command(*command(), 'LIMIT', 0, 10)
                assert len(reply) == 1 + parts * min(10, total) and (reply[0] == total or not self.is_ours), reply[:3]
            rounds.append((self.node.cpu_micros_without_jit() - before) / count)
        return statistics.median(rounds[ROUNDS:])


def insert(prefix: str, number: int) -> str:
    """A team has ten documents, a city a tenth of all, and an age a hundredth."""
    return (f'HSET {prefix}:{number} team t{number // 10} city c{number % 10} age {number // 10 % 100} '
            f'price {random.randrange(10 ** 6)} note category')


def update(field: str) -> Callable[[str, int], str]:
    return lambda prefix, number: f'HSET {prefix}:{number} {field} {random.randrange(10 ** 6)}'


class Reference:
    """The machine's speed drifts between two sizes. So each search takes turns with one in an index that never grows."""

    def __init__(self, ours: Measured) -> None:
        self.ours = ours
        ours.node.call('FT.CREATE', 'fixed', 'PREFIX', 1, 'fixed:', *SCHEMA)
        ours.write(insert('fixed', number) for number in range(1000))
        self.micros = self.measure(500)

    def measure(self, count: int) -> float:
        return self.ours.search(lambda: ('FT.SEARCH', 'fixed', f'@team:{{t{random.randrange(100)}}}'), 10, count)

    def scaled(self, search: Callable[..., float], *arguments: object) -> float:
        """Returns the CPU time of a search at the machine's first speed."""
        return self.micros * statistics.median(search(*arguments) / self.measure(100) for _ in range(ROUNDS))


class Paragraphs:
    """Words follow Zipf's law. Each of a hundred rare words is in ten paragraphs, whatever their number."""

    def __init__(self, ours: Measured, smaller: int) -> None:
        self.ours, self.smaller, self.count = ours, smaller, 0
        self.words = [self.new_word() for _ in range(20_000)]
        self.weights = list(accumulate(1 / rank for rank in range(10, 10 + len(self.words))))
        self.rare = [self.new_word() + self.new_word() for _ in range(100)]
        ours.node.call(*'FT.CREATE texts PREFIX 1 text: SCHEMA body TEXT kind TAG ts NUMERIC'.split())

    @staticmethod
    def new_word() -> str:
        return ''.join(random.choices(string.ascii_lowercase, k=random.randint(4, 9)))

    def text(self, length: int) -> str:
        return ' '.join(random.choices(self.words, cum_weights=self.weights, k=length))

    def insert(self, number: int) -> str:
        """At each size, the tag of that name has half as many matches as the smaller size has documents."""
        kinds = [f'of{size}' for size, step in ((self.smaller, 2), (10 * self.smaller, 20)) if number < size and number % step == 0]
        last = self.rare[number // 10] if number < 1000 else self.text(1)
        return f'HSET text:{number} body "{self.text(79)} {last}" kind {",".join(["all", *kinds])} ts {number}'

    def grow_to(self, count: int) -> None:
        micros = self.ours.write(map(self.insert, range(self.count, count)))
        self.count = count
        disk = sum(file.stat().st_blocks * 512 for file in self.ours.node.directory.glob('state/**/*'))
        print(f'{count} paragraphs: an insert takes {micros:.0f} us, and {disk // count} bytes on disk', flush=True)

    def search(self, query: Callable[[], str], total: int, *options: object, command: str = 'FT.SEARCH') -> float:
        """Repeats a slow search less often."""
        def line() -> Command:
            return command, 'texts', query(), *options

        return self.ours.search(line, total, max(1, int(200_000 / self.ours.search(line, total, 1))))

    def pages(self) -> dict[str, Callable[[], float]]:
        return {'a word': lambda: self.search(lambda: random.choice(self.rare), 10),
                'a word and a tag': lambda: self.search(lambda: f'@kind:{{all}} {random.choice(self.rare)}', 10),
                'the newest ten': lambda: self.search(lambda: '*', self.count, 'SORTBY', 'ts', 'DESC'),
                'an aggregation with LIMIT': lambda: self.search(lambda: '*', self.count, 'LOAD', 1, '@ts', command='FT.AGGREGATE')}

    def tag(self, *options: object) -> float:
        return self.search(lambda: f'@kind:{{of{self.count}}}', self.smaller // 2, *options)

    def increment(self, key: str) -> float:
        self.ours.node.call('HSET', key, 'body', self.text(4000)[:24_000])
        micros = min(self.ours.write([f'HINCRBY {key} views 1'] * 10_000) for _ in range(3))
        self.ours.node.call('DEL', key)
        return micros


class Comparison:
    def __init__(self, costs: Costs, nodes: list[Node]) -> None:
        self.costs, self.documents = costs, costs.options.documents
        self.servers = [Measured(node, node.name != 'peer') for node in nodes]
        self.ours = self.servers[0]

    def report(self, name: str, limit: float, ours: float, theirs: float | None = None, is_judged: bool = False) -> None:
        print(f'{name:48} Heartwood {ours:9.0f} us, target {limit:9.0f} us' + (f', Kvrocks {theirs:7.0f} us' if theirs else ''))
        verdict = self.costs.rig.verdict
        (verdict.expect if is_judged else verdict.target)(ours <= limit, f'{name}: {ours:.0f} us (expected: {limit:.0f})')

    def ten_matches(self) -> Command:
        return 'FT.SEARCH', 'idx', f'@team:{{t{random.randrange(self.documents // 10)}}}'

    def ten_of_a_wide_range(self) -> Command:
        return 'FT.SEARCH', 'idx', f'@age:[0 100] {self.ten_matches()[2]}'

    def writes(self) -> None:
        """The first half of the documents warms up."""
        half = self.documents // 2
        loads = [('an insert', insert, 60), ('an update of an indexed field', update('price'), 40),
                 ('an update of another field', update('note'), 20)]
        for server in self.servers:
            server.write(line(prefix, number) for _, line, _ in loads for number in range(half) for prefix in ('doc', 'raw'))
        for name, line, target in loads:
            costs = [[server.write(line(prefix, number) for number in range(half, self.documents)) for prefix in ('doc', 'raw')]
                     for server in self.servers]
            self.costs.add(name, [indexed for indexed, _ in costs])
            self.report(f'the index adds to {name}', target, costs[0][0] - costs[0][1], costs[-1][0] - costs[-1][1])

    def searches(self) -> None:
        city, tenth = ('FT.SEARCH', 'idx', '@city:{c3}'), self.documents // 10
        loads: list[tuple[str, Callable[[], Command], int, int, int]] = [
            ('a tag', self.ten_matches, 10, 1500, 250),
            ('a tag', lambda: city, tenth, 30, 5000),
            ('a tag, sorted', lambda: (*city, 'SORTBY', 'price'), tenth, 10, 25_000),
            ('a tag and a range', lambda: ('FT.SEARCH', 'idx', '@city:{c3} @age:[42 42]'), tenth // 100, 30, 6000)]
        for name, command, total, count, target in loads:
            micros = [server.search(command, total, count) for server in self.servers]
            self.costs.add(f'{name}, {total} matches', micros)
            self.report(f'{name}, {total} matches', target, micros[0], micros[-1])

    def history(self) -> None:
        moment = f"@{self.ours.client.execute_command('AT', 'now', 'WITHREV')[0]}"
        few = self.documents // 100
        for changed, count, target in (range(few), 20, 20_000), (range(few, self.documents), 1, 1_420_000):
            self.ours.write(update('price')('doc', number) for number in changed)
            micros = self.ours.search(lambda: ('AT', moment, *self.ten_matches()), 10, count)
            self.report(f'AT, after {changed.stop} changes', target, micros)

    def growth(self) -> None:
        self.ours.node.call(*'FT.CREATE notes PREFIX 1 doc: SCHEMA note TEXT'.split())
        self.ours.write(f'HSET doc:{number} note {"cats" if number < 10 else "category"}' for number in range(self.documents))
        self.ours.node.rig.until('the backfill', lambda: not self.ours.is_indexing('notes'), 0.5)
        queries: dict[str, Callable[[], Command]] = {
            'a tag': self.ten_matches, 'a tag and a wide range': self.ten_of_a_wide_range,
            'a word': lambda: ('FT.SEARCH', 'notes', 'cat')}
        reference = Reference(self.ours)
        before = {name: reference.scaled(self.ours.search, query, 10, 100) for name, query in queries.items()}
        self.ours.write(insert('doc', number) for number in range(self.documents, 10 * self.documents))
        self.documents *= 10
        for name, query in queries.items():
            micros = reference.scaled(self.ours.search, query, 10, 100)
            self.report(f'{name}, 10 of {self.documents}', MAX_GROWTH * before[name], micros, is_judged=True)

    def paragraphs(self, texts: Paragraphs) -> None:
        pages, reference = [], Reference(self.ours)
        for count in texts.smaller, 10 * texts.smaller:
            texts.grow_to(count)
            pages.append({name: reference.scaled(search) for name, search in texts.pages().items()})
            self.report(f'{texts.smaller // 2} matches, sorted (1.5 x unsorted)', 1.5 * texts.tag(), texts.tag('SORTBY', 'ts', 'DESC'), is_judged=True)
            indexed = texts.increment('text:long')
            self.report('HINCRBY beside 24 KB (2 x unindexed)', 2 * texts.increment('raw:long'), indexed, is_judged=True)
        for name, micros in pages[0].items():
            self.report(f'{name} (2 x the smaller size)', MAX_GROWTH * micros, pages[1][name], is_judged=True)


def scans(costs: Costs, *flags: object) -> None:
    """Each text has eight words, and one of them is in all texts."""
    words = [Paragraphs.new_word() for _ in range(5000)]
    lines = [*(insert('doc', number) for number in range(GROUPED_DOCUMENTS)),
             *(f'HSET text:{number} body "{" ".join(random.choices(words, k=7))} garden"' for number in range(SCORED_DOCUMENTS))]
    queries = {f'GROUPBY of {GROUPED_DOCUMENTS} documents': ('FT.AGGREGATE idx * GROUPBY 1 @city REDUCE COUNT 0 REDUCE AVG 1 @price', 11),
               f'a word in {SCORED_DOCUMENTS} documents': ('FT.SEARCH texts garden', 21)}
    nodes = next(costs.rounds(*flags))  # Filling new nodes for each round would take most of the time.
    for node in nodes:
        node.call(*'FT.CREATE idx PREFIX 1 doc:'.split(), *SCHEMA)
        node.call(*'FT.CREATE texts PREFIX 1 text: SCHEMA body TEXT'.split())
        send_all(node, map(shlex.split, lines))
    for node in nodes:
        node.await_checkpoint()
    for _ in range(costs.options.rounds):
        for name, (query, length) in queries.items():
            costs.add(name, micros_of_read(nodes, [query.split()] * len(nodes), length, 8))
    costs.report()


def search_speed(rig: Rig) -> None:
    rig.option('--documents', 100_000, 'a multiple of 1,000; the part "growth" makes ten times as many', least=1000)
    rig.option('--parts', PARTS, 'what to measure after the writes', choices=PARTS)
    rig.option('--paragraphs', 20_000, 'a multiple of 1,000', least=1000)
    rig.option('--minutes', 10, 'how long the vectors change in the part "vector-churn"')
    rig.option('--vectors-against', RELEASE_0_8, f'the other build in the parts about vectors: {BUILD_HELP}')
    costs, flags = Costs(rig), ('--checkpoint-idle-seconds', 1, '--busy-poll-us', 0)
    options = costs.options
    if parts := [part for part in options.parts if part not in ('paragraphs', 'scans', *VECTOR_PARTS)]:
        for number, nodes in enumerate(costs.rounds(*flags, peer=[peer('kvrocks', 'kvrocks')])):
            comparison = Comparison(costs, nodes)
            for part in 'writes', *(part for part in parts if part == 'searches' or number == 0):
                getattr(comparison, part)()
        costs.report(peer='Kvrocks')
    if 'paragraphs' in options.parts:
        comparison = Comparison(costs, [start_server(rig, 'texts', *flags)])
        comparison.paragraphs(Paragraphs(comparison.ours, options.paragraphs))
    if 'scans' in options.parts:
        rig.kill_all()
        costs.rows.clear()
        scans(costs, *flags)
    if any(part in VECTOR_PARTS for part in options.parts):
        rig.kill_all()
        vector_speed(rig, options, *flags)
