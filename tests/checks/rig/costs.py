"""Measures CPU time, without the JIT compiler, and reports it beside the last release. Linux only.

Each round starts new nodes, because the JIT compiler does not make the same code twice: one of this build, and two of the
other. They take turns, so that they share the machine's noise. The difference between those two shows what noise is left.
That noise often hides a loss of 10 %, so only a far larger loss fails. CommandCostTest judges counts.
"""
from __future__ import annotations

import collections
import random
import shutil
import statistics
from collections.abc import Callable, Iterable, Iterator, Sequence

from rig import Rig, require_linux
from rig.builds import BUILD_HELP, LAST_RELEASE, launcher_of
from rig.servers import Node, encode, start_server
from rig.writer import Writer

CLIENTS = 50
MAX_RATIO = 1.05  # A target.
FAILING_RATIO = 1.3
MIN_ROUNDS = 3  # Fewer say too little about the noise.


class Costs:
    """Adds its options to those of the case, and parses them."""

    def __init__(self, rig: Rig, rounds: int = 5) -> None:
        rig.option("--against", LAST_RELEASE, BUILD_HELP)
        rig.option("--rounds", rounds, f"of each load; fewer than {MIN_ROUNDS} judge nothing")
        self.rig, self.options = rig, rig.parse()
        require_linux()
        self.rows: dict[str, list[Sequence[float]]] = collections.defaultdict(list)

    def rounds(self, *flags: object, other: Sequence[str] = (), peer: Sequence[str] = ()) -> Iterator[list[Node]]:
        """Yields this build, the other one twice, and then the peer, which is the command of another product."""
        other = other or [*launcher_of(self.options.against), "server"]
        for _ in range(self.options.rounds):
            nodes = [start_server(self.rig, name, *flags, program=program)
                     for name, program in (("new", ()), ("old", other), ("twin", other))]
            for node in nodes:
                node.await_version()
            nodes += [start_server(self.rig, "peer", program=peer)] if peer else []
            yield nodes
            for node in nodes:
                node.process.kill()
                node.connections.close()
                shutil.rmtree(node.directory)

    def add(self, row: str, micros: Sequence[float]) -> None:
        """Takes a figure for each node of the round."""
        print(f"{row}:", *(f"{each:.2f}" for each in micros))
        self.rows[row].append(micros)

    def medians(self, row: str) -> list[float]:
        return [statistics.median(column) for column in zip(*self.rows[row])]

    def report(self, max_ratio: float = MAX_RATIO, peer: str = "") -> None:
        self.rig.verdict.expect(bool(self.rows), "nothing was measured")
        self.rig.verdict.expect_judged(all(len(rounds) >= MIN_ROUNDS for rounds in self.rows.values()),
                                       f"a comparison of CPU time needs {MIN_ROUNDS} rounds")
        head = ["µs of CPU time", "this build", "the other", "the other again", *[peer] * bool(peer), "ratio", "noise"]
        print(f"\n| {' | '.join(head)} |\n" + "|---" * len(head) + "|")
        for row, rounds in self.rows.items():
            ratio, noise, is_dearer = compare(rounds, max_ratio)
            print(f"| {row}", *(f"{each:.1f}" for each in self.medians(row)), f"{ratio:.3f}", f"{noise:.0%} |", sep=" | ")
            text = f"{row}: {ratio:.2f} times the CPU time; two runs of one build differ by up to {noise:.0%}"
            has_failed = len(rounds) >= MIN_ROUNDS and compare(rounds, FAILING_RATIO)[2]
            (self.rig.verdict.expect if has_failed else self.rig.verdict.target)(not is_dearer, text)


def compare(rounds: Sequence[Sequence[float]], max_ratio: float) -> tuple[float, float, bool]:
    """Returns the ratio, the largest noise, and whether a loss exceeds that noise or shows in every round."""
    ratio = statistics.median(2 * new / (old + twin) for new, old, twin, *_ in rounds)
    noise = max(max(old, twin) / min(old, twin) for _, old, twin, *_ in rounds)
    is_dearer = ratio / noise > max_ratio or all(new > max_ratio * max(old, twin) for new, old, twin, *_ in rounds)
    return ratio, noise - 1, is_dearer


def micros_of_read(nodes: Sequence[Node], commands: Sequence[Sequence[object]], length: int, count: int) -> list[float]:
    """Returns each node's CPU time for a read of `length` elements: the median of `count` turns, after as many to warm up."""
    turns: list[list[float]] = [[] for _ in nodes]
    clients = [node.sockets(1)[0] for node in nodes]
    for _ in range(2 * count):
        for node, client, command, micros in zip(nodes, clients, commands, turns):
            before, reply = node.cpu_micros_without_jit(), b""
            client.sendall(encode(command) + b"PING\r\n")  # Parsing the reply would take longer than the read.
            while not reply.endswith(b"+PONG\r\n") and (part := client.recv(1 << 20)):
                reply += part
            micros.append(node.cpu_micros_without_jit() - before)
            assert reply.startswith(b"*%d\r\n" % length), reply[:200]
    return [statistics.median(micros[count:]) for micros in turns]


class Waves:
    """Has 50 clients of each server. In a wave, each client sends its request, and then all read their replies."""

    def __init__(self, nodes: Sequence[Node]) -> None:
        self.nodes, self.clients = nodes, [node.sockets(CLIENTS) for node in nodes]

    def send(self, requests: Sequence[bytes], reply_lines: int, is_right: Callable[[bytes], bool] = bool) -> None:
        for clients in random.sample(self.clients, len(self.clients)):
            for client, request in zip(clients, requests):
                client.sendall(request)
            for client in clients:
                replies = b""
                while replies.count(b"\n") < reply_lines and not replies.startswith(b"-") and (part := client.recv(1 << 16)):
                    replies += part
                assert replies.count(b"\n") == reply_lines and not replies.startswith(b"-") and is_right(replies), replies

    def micros(self, waves: Iterable[Sequence[bytes]], reply_lines: int, is_right: Callable[[bytes], bool] = bool) -> list[float]:
        """Returns each server's CPU time for the request of one client."""
        before, count = [node.cpu_micros_without_jit() for node in self.nodes], 0
        for requests in waves:
            self.send(requests, reply_lines, is_right)
            count += CLIENTS
        return [(node.cpu_micros_without_jit() - start) / count for node, start in zip(self.nodes, before)]


class Bystander(Writer):
    """Repeats a command, which must succeed. Keeps the most CPU time that the node has used before one reply."""

    def __init__(self, node: Node, command: str) -> None:
        self.longest_millis, client = 0.0, node.client()
        client.ping()

        def call(_: int) -> None:
            before = node.cpu_micros_without_jit()
            client.execute_command(*command.split())
            self.longest_millis = max(self.longest_millis, (node.cpu_micros_without_jit() - before) / 1000)

        super().__init__(node.rig, call, 0.005, failures=())
