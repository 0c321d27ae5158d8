"""The node under the sweep: its users and data, its CPU time and heap, and raw connections to it."""
from __future__ import annotations

import collections
import contextlib
import functools
import os
import re
import select
import shutil
import socket
import time
from collections.abc import Sequence
from pathlib import Path
from typing import Any, NamedTuple

from rig import BOUND_SECONDS, HOST, Rig
from rig.servers import Node
from sweep.cases import Spec, Variant, read_specs, spec_of
from sweep.syntax import COUNTER, Command, Repeat, word_count

HEAP_BYTES = 512 << 20
USERS = {"permitted": "~* &* +@all", "no-commands": "+eval", "no-keys": "~other* &other* +@all +@history"}
END = "end-of-case"  # The error for this unknown command comes in every state of a connection, and for every user.
RESET: list[Command] = [tuple(line.split()) for line in (
    "IMPORT END", "FLUSHALL", "FUNCTION FLUSH", "SCRIPT FLUSH", "HOTKEYS STOP", "HOTKEYS RESET", "ACL DELUSER ann",
    "FT.DROPINDEX i", "FT.DROPINDEX i1", "TIMELINE UNPIN p")]
GROW = """
local keys, n = redis.call('KEYS', '*'), tonumber(ARGV[1])
for _, key in ipairs(keys) do
  local kind = redis.call('TYPE', key).ok
  if kind == 'string' and redis.call('GETRANGE', key, 0, 3) == 'HYLL' then kind = 'hll' end
  if kind == 'string' then redis.call('APPEND', key, string.rep('v', 10 * n)) end
  local isGeo = kind == 'zset' and tonumber(redis.call('ZRANGE', key, 0, 0, 'WITHSCORES')[2]) > 1e9
  for i = 1, n do
    if isGeo then redis.call('GEOADD', key, 13 + i / n / 4, 38 + i % 97 / 400, 'm' .. i)
    elseif kind == 'zset' then redis.call('ZADD', key, i / n, 'm' .. i)
    elseif kind == 'hash' then redis.call('HSET', key, 'f' .. i, i)
    elseif kind == 'list' then redis.call('RPUSH', key, i * 7919 % n)
    elseif kind == 'set' then redis.call('SADD', key, 'm' .. i)
    elseif kind == 'hll' then redis.call('PFADD', key, i)
    elseif kind == 'stream' then redis.call('XADD', key, '*', 'f', i)
    elseif kind == 'string' and key == keys[1] then redis.call('SET', 'k:' .. i, i) end
  end
  if kind == 'stream' then redis.pcall('XREADGROUP', 'GROUP', 'g', 'ann', 'COUNT', math.floor(n / 2), 'STREAMS', key, '>') end
  if kind == 'ReJSON-RL' then redis.pcall('JSON.SET', key, '$.l', '[' .. string.rep('1,', n) .. '2]') end
end
"""


class Lost(Exception):
    """The node has ended, or a case has passed its bound."""


class CpuSeconds(NamedTuple):
    total: float  # Without the JIT compiler.
    shared: float  # Of the threads that every write needs: the event loops and the apply thread.
    commands: float  # Of those and the readers, so without the garbage collector.


def encode(*commands: Command) -> bytes:
    parts = []
    for command in commands:
        parts.append(b"*%d\r\n" % word_count(command))
        parts += [_repeated(word) if isinstance(word, Repeat) else _bulk(word) for word in command]
    return b"".join(parts)


def _bulk(word: str) -> bytes:
    return b"$%d\r\n%b\r\n" % (len(word), word.encode("latin-1"))


@functools.lru_cache(16)
def _repeated(run: Repeat) -> bytes:
    pieces = b"".join(map(_bulk, run.words)).split(COUNTER.encode())
    return pieces[0] * run.times if len(pieces) == 1 else b"".join((b"%06d" % each).join(pieces) for each in range(run.times))


class Client:
    """A connection that keeps only the start of its replies."""

    def __init__(self, port: int, user: str = "") -> None:
        self.socket = socket.create_connection((HOST, port), BOUND_SECONDS)
        self.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        self.socket.setblocking(False)
        self.unsent, self.head, self.tail, self.is_done = memoryview(b""), b"", b"", True
        if user:
            self.send(encode(("AUTH", user, "any")))

    def send(self, request: bytes) -> None:
        self.unsent, self.head, self.tail, self.is_done = memoryview(request + encode((END,))), b"", b"", False

    def exchange(self) -> None:
        try:
            with contextlib.suppress(BlockingIOError):
                if self.unsent:
                    self.unsent = self.unsent[self.socket.send(self.unsent):]
                part = self.socket.recv(1 << 18)
                self.head, self.tail = self.head or part[:200], (self.tail + part[-200:])[-200:]
                self.is_done = not part or END.encode() in self.tail
        except ConnectionError:
            self.is_done = True


def exchange(clients: Sequence[Client], seconds: float) -> bool:
    """Sends and receives until a socket is ready or the time is over. Returns whether one was ready."""
    busy = {client.socket: client for client in clients if not client.is_done}
    readable, writable, _ = select.select(list(busy), [each for each in busy if busy[each].unsent], [], seconds)
    for each in {*readable, *writable}:
        busy[each].exchange()
    return bool(readable or writable)


class Target:
    def __init__(self, rig: Rig) -> None:
        self.rig, self.node = rig, Node(rig, "node", "--cluster-enabled", "yes", "--disk-min-free", 0, "--busy-poll-us", 0,
                                        "--io-threads", 1)
        self.threads: dict[str, tuple[str, int]] = {}  # The kind and the open schedstat of each.
        self.start()
        self.specs: dict[str, Spec] = read_specs(self.call("COMMAND"), self.call("COMMAND", "DOCS"))

    def start(self) -> None:
        """Starts a new node. Its old log might hold the case that it could not end."""
        self.rig.kill_all()
        shutil.rmtree(self.node.directory, ignore_errors=True)
        # With -Xbatch, a thread waits for the JIT. Or a busy machine would leave code uncompiled for longer.
        self.node.start(program=["env", f"HEARTWOOD_OPTS=-Xmx{HEAP_BYTES} -Xbatch {os.environ.get('HEARTWOOD_OPTS', '')}",
                                 *self.rig.heartwood, "server"])
        self.node.await_reply()
        self.admin: Any = self.node.client(decode_responses=True)
        self.admin.response_callbacks.clear()
        self.call("CONFIG", "SET", "history-max-bytes", "1gb")
        for user, rules in USERS.items():
            self.call("ACL", "SETUSER", user, "on", "nopass", *rules.split())
        self.holder: Client | None = None
        self.prepared: object = None

    def call(self, *command: object) -> Any:
        return self.admin.execute_command(*command)

    def info(self, section: str, name: str) -> int:
        return int(self.call("INFO", section).partition(f"\n{name}:")[2].split()[0])

    def cpu_seconds(self) -> float:
        return self.cpu().total

    def cpu(self) -> CpuSeconds:
        """Like Node.cpu_micros_without_jit, but cheap enough to be called around each request."""
        tasks, seconds = f"/proc/{self.node.process.pid}/task", collections.defaultdict[str, float](float)
        if self.node.process.poll() is not None:
            raise Lost(f"the node has ended: {self.node.process.log.read_text(errors='replace')[-100:].strip()}")
        for task in os.listdir(tasks):
            with contextlib.suppress(FileNotFoundError, ProcessLookupError):
                if task not in self.threads:
                    found = re.search("Compiler|-(clients|raft|apply|reader)", Path(tasks, task, "comm").read_text())
                    self.threads[task] = found[0] if found else "", os.open(f"{tasks}/{task}/schedstat", os.O_RDONLY)
                kind, file = self.threads[task]
                seconds[kind] += int(os.pread(file, 64, 0).split()[0]) / 1e9
        shared = seconds["-clients"] + seconds["-raft"] + seconds["-apply"]
        return CpuSeconds(sum(seconds.values()) - seconds["Compiler"], shared, shared + seconds["-reader"])

    def connect(self, user: str = "") -> Client:
        try:
            client = Client(self.node.port, user)
        except ConnectionError as error:
            raise Lost(f"the node takes no connection: {error}") from None
        self.finish(client)
        return client

    def finish(self, client: Client, max_cpu_seconds: float = 30) -> None:
        began, deadline = None, time.monotonic() + BOUND_SECONDS
        while not client.is_done:
            if not exchange([client], 0.1):
                began = began or self.cpu_seconds()
                if self.cpu_seconds() - began > max_cpu_seconds or time.monotonic() > deadline:
                    raise Lost(f"no reply after {self.cpu_seconds() - began:.0f} s of CPU time")

    def is_of_connection(self, command: Command) -> bool:
        return spec_of(self.specs, command).group in ("transactions", "connection")

    def own_commands(self, variant: Variant) -> list[Command]:
        """The given commands from the first one on that changes the state of a connection."""
        first = next((at for at, each in enumerate(variant.given) if self.is_of_connection(each)), len(variant.given))
        return list(variant.given[first:])

    def prepare(self, variant: Variant) -> None:
        """Runs the other given commands, unless their data is still there. Their connection stays open."""
        given = variant.given[:len(variant.given) - len(self.own_commands(variant))]
        if self.prepared != (given, variant.elements):
            if self.holder:
                self.holder.socket.close()
            self.holder = self.connect()
            grow = [("EVAL", GROW, "0", str(variant.elements))] * bool(variant.elements)
            self.holder.send(encode(("HELLO", "3"), *RESET, *given, *grow))
            self.finish(self.holder)
            self.prepared = given, variant.elements
