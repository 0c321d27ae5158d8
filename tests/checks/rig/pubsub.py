"""Subscribers that compare each byte that they get, and a publisher for them. Both are plain sockets, so they cost little."""
from __future__ import annotations

import contextlib
import itertools
import selectors
import socket
import time
from collections.abc import Callable, Sequence
from concurrent.futures import Future, ThreadPoolExecutor

from rig import BOUND_SECONDS
from rig.servers import Server, encode

READ_BYTES = 1 << 20
CYCLE_BYTES = 4 << 20
CYCLE_COUNT = 251


class Subscribers:
    """Each must get the same bytes. It fails at a gap or a wrong byte, and counts the connections that the server closes."""

    def __init__(self, server: Server, count: int, *commands: Sequence[object]) -> None:
        self.selector, self.buffer, self.lost_count = selectors.DefaultSelector(), memoryview(bytearray(READ_BYTES)), 0
        self.offsets = dict.fromkeys(server.sockets(count), 0)
        self.read_bytes, self.period, self.stream = 0, 1, b""
        for client in self.offsets:
            client.sendall(b"".join(map(encode, [*commands, ["PING", "ready"]])))
        for client in self.offsets:
            replies = b""
            while not replies.endswith(b"ready\r\n"):
                replies += (part := client.recv(READ_BYTES))
                assert part and not replies.startswith(b"-"), replies
            client.setblocking(False)
            self.selector.register(client, selectors.EVENT_READ)

    def __enter__(self) -> Subscribers:
        return self

    def __exit__(self, *_: object) -> None:
        self.selector.close()
        for client in self.offsets:
            client.close()

    def expect(self, cycle: bytes) -> None:
        """From now on, each gets these bytes again and again."""
        self.period, self.stream = len(cycle), cycle * (2 + READ_BYTES // len(cycle))
        self.offsets = dict.fromkeys(self.offsets, 0)

    def read(self, total: Future[int] | int, each_turn: Callable[[], None] = lambda: None) -> None:
        """Reads until each has this many bytes, or is disconnected."""
        last_read = time.monotonic()
        while not self._have(total):
            for key, _ in self.selector.select(0.01):
                assert isinstance(key.fileobj, socket.socket)
                self._read_from(key.fileobj)
                last_read = time.monotonic()
            assert time.monotonic() - last_read < BOUND_SECONDS / 6, f"messages are missing: {sorted(set(self.offsets.values()))}"
            each_turn()

    def _have(self, total: Future[int] | int) -> bool:
        if isinstance(total, Future):
            return total.done() and self._have(total.result())
        return all(offset == total for offset in self.offsets.values())

    def _read_from(self, client: socket.socket) -> None:
        length = 0
        with contextlib.suppress(ConnectionResetError):
            length = client.recv_into(self.buffer)
        if length:
            assert self.stream.startswith(self.buffer[:length], self.offsets[client] % self.period), "a gap, or wrong bytes"
            self.offsets[client] += length
            self.read_bytes += length
        else:
            self.selector.unregister(client)
            del self.offsets[client]
            client.close()
            self.lost_count += 1


class Publisher:
    """Sends numbered messages on one connection, in a thread of its own."""

    def __init__(self, server: Server, size: int, command: str = "PUBLISH", head: Sequence[str] = ("message", "news")) -> None:
        """The head is what a subscriber gets before each payload."""
        count = max(3, min(CYCLE_COUNT, CYCLE_BYTES // size))
        payloads = [f"{number:03}".ljust(size, "x") for number in range(count)]
        self.requests = itertools.cycle([encode([command, "news", payload]) for payload in payloads])
        self.cycle = b"".join(encode([*head, payload]) for payload in payloads)
        self.message_bytes = len(self.cycle) // count
        self.client, = server.sockets(1)
        self.replies = self.client.makefile("rb")
        self.thread = server.connections.enter_context(ThreadPoolExecutor(1))
        self.sent_count, self.longest_seconds = 0, 0.0

    def send(self, count: int, is_in_multi: bool = False) -> int:
        """Sends a pipeline, and waits for its replies. Returns the bytes of all messages so far, as a subscriber gets them."""
        began, requests = time.monotonic(), b"".join(itertools.islice(self.requests, count))
        self.client.sendall(encode(["MULTI"]) + requests + encode(["EXEC"]) if is_in_multi else requests)
        for _ in range(2 * count + 2 if is_in_multi else count):
            reply = self.replies.readline()
            assert reply[:1] in (b":", b"+", b"*"), reply
        self.sent_count += count
        self.longest_seconds = max(self.longest_seconds, time.monotonic() - began)
        return self.sent_count * self.message_bytes

    def repeat(self, depth: int, is_over: Callable[[], bool], per_second: float = 0, is_in_multi: bool = False) -> Future[int]:
        """Sends pipelines, at full speed unless it has a rate of messages."""
        def run() -> int:
            began, first = time.monotonic(), self.sent_count
            while not is_over():
                self.send(depth, is_in_multi)
                if per_second:
                    time.sleep(max(0.0, began + (self.sent_count - first) / per_second - time.monotonic()))
            return self.sent_count * self.message_bytes

        return self.thread.submit(run)
