"""Clients ask three nodes with heaps of 512 MB for replies of 120 MB, at the leader and through a follower.

One client alone must get its reply. Each client of a crowd must get the same reply, or an error about memory. Small
commands must go on, also beside clients that never read. No node may exit, and every write must count on all nodes.
"""
import collections
import contextlib
import http.client
import os
import socket
import time
import zlib
from collections.abc import Callable, Sequence
from concurrent.futures import ThreadPoolExecutor

from rig import BOUND_SECONDS, HOST, Rig
from rig.cluster import three_members
from rig.servers import Member, encode

COUNT, VALUE = 10_000, bytes(range(48, 123)) * 160
REPLY_BYTES = COUNT * len(VALUE)
MAX_SMALL_SECONDS = 10  # After this time, a node would disconnect a client that reads nothing.
HTTP_CLIENTS = 100
END = b"$7\r\nthe end\r\n"
ERRORS = (b"-ERR the command was executed, but ", b"-ERR the read took longer than long-read-max-ms")

Commands = Sequence[Sequence[object]]
MGET = ["MGET", *["value"] * COUNT]
SCRIPT = "redis.call('INCR','writes') local v,t=redis.call('GET','value'),{} for i=1,ARGV[1] do t[i]=v end return t"
CASES: dict[str, Commands] = {
    "mget": [MGET],
    "hgetall": [["HGETALL", "hash"]],
    "lrange": [["LRANGE", "list", 0, -1]],
    "search": [["FT.SEARCH", "index", "*", "LIMIT", 0, COUNT]],
    "sort": [["SORT_RO", "list", "ALPHA"]],  # It collects all elements before it replies.
    "transaction": [["MULTI"], MGET, ["EXEC"]],
    "mixed": [["MULTI"], ["SELECT", 0], MGET, ["CLIENT", "GETNAME"], ["EXEC"]],  # The client's node joins the replies.
    "write": [["MULTI"], ["EVAL", "redis.call('INCR','writes')", 0], MGET, ["EXEC"]],
    "script": [["EVAL", SCRIPT, 0, COUNT]],
}
OTHER_CASES = ["together", "unread", "local", "http"]


def send(node: Member, commands: Commands) -> socket.socket:
    connection = node.sockets(1)[0]
    connection.sendall(b"".join(map(encode, [*commands, ["ECHO", "the end"]])))
    return connection


def ask(node: Member, commands: Commands) -> str:
    """Returns "error", or the length and the checksum of the replies."""
    length, checksum, tail = 0, 0, b""
    with send(node, commands) as connection:
        while not tail.endswith(END):
            part = connection.recv(1 << 20)
            assert part, f"{node.name} has closed a connection after {length} bytes"
            length, checksum, tail = length + len(part), zlib.crc32(part, checksum), (tail + part[-300:])[-300:]
    if any(error in tail for error in ERRORS):
        return "error"
    assert length > REPLY_BYTES, tail
    return f"{length} bytes, CRC {checksum:08x}"


def small_seconds(node: Member) -> float:
    began = time.monotonic()
    number = node.call("INCR", "small")
    assert int(node.call("GET", "small")) == number
    seconds = time.monotonic() - began
    time.sleep(0.2)
    return seconds


def check_crowd(node: Member, case: str, clients: int) -> float:
    node.call("SET", "writes", 0)
    alone = ask(node, CASES[case])
    assert alone != "error", "one client alone must get its reply"
    print(f"alone {alone};", end=" ")
    with ThreadPoolExecutor(max(1, clients)) as pool:
        asked = [pool.submit(ask, node, CASES[case]) for _ in range(clients)]
        seconds = small_seconds(node)
        while not all(each.done() for each in asked):
            seconds = max(seconds, small_seconds(node))
    results = collections.Counter(each.result() for each in asked)
    print(f"{results[alone]} replies, {results['error']} errors;", end=" ")
    assert set(results) <= {alone, "error"}, results
    assert int(node.call("GET", "writes")) == (1 + clients if case in ("write", "script") else 0)
    return seconds


def check_together(node: Member, clients: int) -> float:
    """The commands that need most of the heap, beside writes that use their whole budget and fill the overlays."""
    heavy = ["EVAL", "local t={} for i=1,100 do t[i]=string.rep('x',1e6)..i end "
                     "for i=1,20 do redis.call('SET','fill'..i,t[i]) end", 0]
    cases = [CASES["sort"], CASES["mixed"], [heavy, *CASES["write"]]]
    with ThreadPoolExecutor(max(1, clients)) as pool:
        results = list(pool.map(lambda number: ask(node, cases[number % len(cases)]), range(clients)))
    print(f"{results.count('error')} errors;", end=" ")
    assert node.call("EXISTS", "fill20") or clients < len(cases)
    return small_seconds(node)


def check_unread(node: Member, clients: int) -> float:
    cases = list(CASES.values())
    with contextlib.ExitStack() as stack:
        for number in range(clients):
            stack.enter_context(send(node, cases[number % len(cases)]))
        seconds = max(small_seconds(node) for _ in range(15))
    return seconds


def check_local(node: Member) -> float:
    """Commands about the node, in a transaction whose reply would exceed the heap."""
    assert ask(node, [["MULTI"], *[["COMMAND", "DOCS", *["set"] * 1000]] * 600, ["EXEC"]]) == "error"
    return small_seconds(node)


def check_http(node: Member, port: int) -> float:
    """Each reply has 3 MB, and 18 MB as JSON. The clients read only the status."""
    node.call("SET", "zeros", bytes(3_000_000))
    with contextlib.ExitStack() as stack:
        connections = [stack.enter_context(contextlib.closing(http.client.HTTPConnection(HOST, port, BOUND_SECONDS)))
                       for _ in range(HTTP_CLIENTS)]
        for each in connections:
            each.request("POST", "/v1/command", "word=GET&word=zeros")
        statuses = collections.Counter(each.getresponse().status for each in connections)
        print(f"{dict(statuses)};", end=" ")
        assert statuses[200] > 0 and set(statuses) <= {200, 503}
        seconds = small_seconds(node)
    return seconds


def fill(node: Member, cases: list[str]) -> None:
    node.call("SET", "value", VALUE)
    node.call("FT.CREATE", "index", "PREFIX", 1, "doc:", "SCHEMA", "number", "NUMERIC")
    pipeline = node.client().pipeline(transaction=False)
    for number in range(COUNT):
        if "hgetall" in cases:
            pipeline.hset("hash", str(number), VALUE)
        if {"lrange", "sort", "together"} & set(cases):
            pipeline.rpush("list", VALUE)
        if "search" in cases:
            pipeline.hset(f"doc:{number}", mapping={"number": number, "text": VALUE})
        if number % 100 == 99:
            pipeline.execute()


def large_replies(rig: Rig) -> None:
    rig.option("--clients", 16, "clients that ask at once")
    rig.option("--processors", 2, "processors that each node assumes")
    rig.option("--cases", [*CASES, *OTHER_CASES], "the cases to run", choices=[*CASES, *OTHER_CASES])
    options = rig.parse()
    flags = f"{os.environ.get('HEARTWOOD_OPTS', '')} -Xmx512m -XX:ActiveProcessorCount={options.processors}"
    nodes = three_members(rig, "--leader-wait-ms", 60_000)  # On a busy machine, heavy writes delay reads for long.
    admin_ports = {node: next(rig.ports) for node in nodes}
    for node in nodes:
        node.start("--admin-port", admin_ports[node], program=["env", f"HEARTWOOD_OPTS={flags}", *rig.heartwood, "server"])
    nodes.await_ready()
    fill(nodes.leader(), options.cases)
    others: dict[str, Callable[[Member], float]] = {
        "together": lambda node: check_together(node, options.clients),
        "unread": lambda node: check_unread(node, options.clients),
        "local": check_local,
        "http": lambda node: check_http(node, admin_ports[node]),
    }
    for case in options.cases:
        for role in "leader", "follower":
            node = nodes.leader() if role == "leader" else nodes.follower_of(nodes.leader())
            print(f"{case} at the {role}:", end=" ")
            if case in CASES:
                seconds = check_crowd(node, case, options.clients)
            else:
                seconds = others[case](node)
                rig.until("free memory", lambda: ask(node, CASES["mixed"]) != "error")
            print(f"small commands took up to {seconds:.1f} s")
            rig.verdict.expect_in_time(seconds < MAX_SMALL_SECONDS, f"{case} at the {role}: small commands have waited too long")
            nodes.await_equal_digests()
