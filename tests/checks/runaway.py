"""Endless scripts must not stop other clients, and can be killed.

Each case has new nodes. Waits are elapsed times, so their targets need an idle machine and --targets.
"""
from __future__ import annotations

import contextlib
import itertools
import socket
import time
from argparse import Namespace
from collections.abc import Sequence

import repeated_scripts
from rig import Rig, require_linux
from rig.cluster import Cluster, three_members
from rig.servers import Member, Node, encode, has_reply, start_server
from rig.writer import Writer

POLL = "while redis.call('GET',KEYS[1])~='done' do end"
MISTAKES = {
    "pop": "while redis.call('RPOP','empty') ~= nil do end",
    "scan": "local cursor = 0 repeat cursor = redis.call('SCAN',cursor)[1] until cursor == 0",
    "lock": "while not redis.call('SET','lock',1,'NX') do end",
    "sleep": "local due = redis.call('TIME')[1] + 1 while tonumber(redis.call('TIME')[1]) < due do end",
    "index": "local i, sum = 1, 0 while i <= 10 do sum = sum + i end",
    "requeue": "while redis.call('LLEN','jobs') > 0 do redis.call('RPOPLPUSH','jobs','jobs') end",
    "countdown": "while redis.call('DECRBY','lock',2) ~= 0 do end",
    "page": "while #redis.call('ZRANGEBYSCORE','due',0,100,'LIMIT',0,10) > 0 do end",
    "json": "repeat local job = cjson.decode(redis.call('LINDEX','jobs',0)) until job.done",
    "refill": "while redis.call('LLEN','empty') < 10 do redis.call('RPUSH','emtpy','token') end",
}
DATA = """redis.call('SET','lock',1)
for i=1,100 do redis.call('RPUSH','jobs',cjson.encode({id=i, name='mail'})) redis.call('ZADD','due',i,i) end"""
# os.clock counts steps. Sixty million are more than a script's first cap.
CORRECT = "local start = os.clock() while os.clock() - start < 0.6 do end return redis.call('INCR','finished')"
CLEANUP = "for _, key in ipairs(redis.call('KEYS',ARGV[1])) do redis.call('DEL',key) end"
OUT_OF_BUDGET = b"budget"

RETRY_SECONDS = 5
FIRST_WAIT_SECONDS, RETRY_WAIT_SECONDS = 1, 0.1
STALL_SECONDS = 5  # An ordinary client's timeout.
MAX_CORRECT_SECONDS = 600  # A correct script may wait for one trial of each mistake.
WARM_UP_STEPS, WARM_UP_ROUNDS = 5_000_000, 4


def judge(rig: Rig, what: str, seconds: float, target_seconds: float = STALL_SECONDS) -> None:
    text = f"{rig.name}: {what}: {seconds * 1000:.0f} ms"
    print(text)
    rig.verdict.expect_in_time(seconds < STALL_SECONDS, text)
    rig.verdict.target(seconds < target_seconds, text)


def terms(nodes: Sequence[Node]) -> list[int]:
    return [node.info("raft_term") for node in nodes]


def start_writer(node: Node) -> Writer:
    """Another client of the same user, with plain writes, messages and short scripts."""
    client = node.client()
    return Writer(node.rig, lambda number: (client.set("other", number), client.publish("other", "text"),
                                            client.eval("return redis.call('INCR','short')", 0)), 0.05)


def alone(rig: Rig, options: Namespace) -> None:
    node = start_server(rig, "node")
    check_retries(Cluster([node]), node, options)


def follower(rig: Rig, options: Namespace) -> None:
    nodes = Cluster[Node](three_members(rig)).start()
    check_retries(nodes, nodes.follower_of(nodes.leader()), options)


def warm_up(node: Node, scripts: Sequence[str]) -> None:
    """Runs the same code under a low limit, and with another text, so that the leader does not know the scripts."""
    usual = node.call("CONFIG", "GET", "script-max-steps")[1]
    node.call("CONFIG", "SET", "script-max-steps", WARM_UP_STEPS)
    for script in list(scripts) * WARM_UP_ROUNDS:
        with node.send("EVAL", f"{script} --warm", 0) as caller:
            assert OUT_OF_BUDGET in (reply := caller.recv(1000)), f"{script}: {reply!r}"
    node.call("CONFIG", "SET", "script-max-steps", usual)
    client = node.client()
    for _ in range(2000):
        client.get("finished")


class Reader:
    """Times GETs of the key that the correct script increments."""

    def __init__(self, node: Node) -> None:
        self.client, self.finished = node.client(), 0
        self.waits: dict[tuple[str, str], float] = {}  # The worst, by the script and the kind of its run.

    def read(self, seconds: float, script: str, run: str) -> None:
        end = time.monotonic() + seconds
        while (began := time.monotonic()) < end:
            before, self.finished = self.finished, int(self.client.get("finished") or 0)
            cause = (script, run) if self.finished == before else ("correct", "real run")
            self.waits[cause] = max(self.waits.get(cause, 0), time.monotonic() - began)
            time.sleep(0.005)


def check_retries(nodes: Cluster[Node], node: Node, options: Namespace) -> None:
    """In each round, every mistake's client gives up and calls again. Another client repeats a correct long script."""
    rig, scripts = node.rig, {name: f"redis.call('SET','seen',1) {MISTAKES[name]}" for name in options.mistakes}
    node.call("EVAL", DATA, 0)
    warm_up(node, [*scripts.values(), CORRECT])
    earlier_terms, reader, turn_seconds = terms(nodes), Reader(node), RETRY_SECONDS / (len(scripts) + 1)
    callers: dict[str, socket.socket] = {}
    correct: socket.socket | None = None
    durations: list[float] = []
    began = sent = time.monotonic()
    with start_writer(node) as writer:
        for number in itertools.count():
            for name, script in scripts.items():
                if number:
                    with callers[name] as caller:
                        assert not has_reply(caller) or OUT_OF_BUDGET in (reply := caller.recv(1000)), f"{name}: {reply!r}"
                callers[name] = node.send("EVAL", script, 0)
                reader.read(turn_seconds, name, "retry" if number else "first run")
            if correct and has_reply(correct):
                durations.append(time.monotonic() - sent)
                assert (reply := correct.recv(1000)) == b":%d\r\n" % len(durations), f"the correct script: {reply!r}"
                correct = None
                if time.monotonic() - began >= options.seconds:
                    break
            if not correct:
                correct, sent = node.send("EVAL", CORRECT, 0), time.monotonic()
            assert time.monotonic() - sent < MAX_CORRECT_SECONDS, "the correct script does not finish"
            reader.read(turn_seconds, "correct", "first run" if time.monotonic() - sent < turn_seconds else "retry")
    print("worst GET in ms\nscript     first  retry")
    for name in scripts:
        print(f"{name:10}", *(f"{reader.waits.get((name, run), 0) * 1000:5.0f} " for run in ("first run", "retry")))
    for run, target in ("first run", FIRST_WAIT_SECONDS), ("retry", RETRY_WAIT_SECONDS), ("real run", STALL_SECONDS):
        judge(rig, f"the worst GET at a {run}", max(wait for (_, kind), wait in reader.waits.items() if kind == run), target)
    print(f"{len(durations)} correct long scripts have finished, the slowest within {max(durations):.0f} s")
    judge(rig, "the longest gap between writes", writer.longest_gap_seconds())
    assert not writer.errors, writer.errors[:3]
    assert not node.call("EXISTS", "seen"), "an endless script has written"
    assert terms(nodes) == earlier_terms, "there was an election"
    nodes.await_equal_digests()


def restart(node: Node) -> tuple[float, float]:
    """Returns the seconds from kill -9 to the first write: elapsed, and of CPU time."""
    node.process.kill()
    began = time.monotonic()
    node.start()
    node.await_reply("SET", "other", "restart")
    return time.monotonic() - began, node.cpu_micros_without_jit() / 1e6


def transaction(rig: Rig, options: Namespace) -> None:
    """Each script is short, but together they would take about an hour."""
    require_linux()
    node = start_server(rig, "node")
    for first in range(0, options.keys, 1000):
        node.call("EVAL", "for i=ARGV[1],ARGV[1]+999 do redis.call('SET','user:'..i..':name',i) end", 0, first)
    usual_seconds, usual_cpu_seconds = restart(node)
    caller = node.send("MULTI")
    caller.sendall(b"".join(encode(["EVAL", CLEANUP, 0, f"*:{number}:*"]) for number in range(options.queued)))
    with caller.makefile("rb") as replies:
        assert {replies.readline() for _ in range(options.queued + 1)} == {b"+OK\r\n", b"+QUEUED\r\n"}
    reader, before = Reader(node), node.cpu_micros_without_jit()
    with start_writer(node) as writer:
        caller.sendall(b"EXEC\r\n")
        rig.until("a trial", lambda: node.has_trial() or has_reply(caller))
        cap_cpu_seconds = (node.cpu_micros_without_jit() - before) / 1e6
        reader.read(RETRY_SECONDS, "transaction", "trial")
        writer.await_writes()
    assert not has_reply(caller), f"the transaction has ended: {caller.recv(200)!r}"
    assert not writer.errors, writer.errors[:3]
    judge(rig, f"the gap between writes at the discarded run, which took under {cap_cpu_seconds:.1f} s of CPU time",
          writer.longest_gap_seconds())
    judge(rig, "the worst GET during the trial", reader.waits["transaction", "trial"], RETRY_WAIT_SECONDS)
    seconds, cpu_seconds = restart(node)
    print(f"a restart took {seconds:.1f} s with {cpu_seconds:.1f} s of CPU time, "
          f"and before the transaction {usual_seconds:.1f} s with {usual_cpu_seconds:.1f} s")
    rig.verdict.expect(cpu_seconds < 2 * usual_cpu_seconds, "the restart took twice its usual CPU time")
    assert node.call("EXISTS", "user:0:name"), "the transaction has deleted a key"


class Crowd:
    """The connections of the user whose scripts never end."""

    def __init__(self, node: Member, script: str, connections: int) -> None:
        self.sockets: list[socket.socket] = node.sockets(connections)
        for each in self.sockets:
            each.sendall(b"AUTH hog any\r\n")
            assert each.recv(100) == b"+OK\r\n"
        for each in self.sockets:
            each.sendall(f'EVAL "{script}" 1 flag\r\n'.encode())

    def close(self) -> None:
        for each in self.sockets:
            each.close()


def crowd(rig: Rig, options: Namespace) -> None:
    """A script that was cheap turns endless for many clients at once. CLIENT KILL must end all their trials."""
    nodes = three_members(rig).start()
    leader = nodes.leader()
    node = nodes.follower_of(leader)
    node.call("ACL", "SETUSER", "hog", "on", "nopass", "~*", "+@all")
    node.call("CONFIG", "SET", "script-max-steps", 5_000_000_000)
    node.call("SET", "flag", "done")
    for _ in range(20):
        node.call("EVAL", POLL, 1, "flag", username="hog", password="any")
    node.call("DEL", "flag")
    with start_writer(node) as writer, contextlib.closing(Crowd(node, POLL, options.clients)):
        nodes.until("a trial", leader.has_trial)
        writer.await_writes(20)
        began = time.monotonic()
        node.call("CLIENT", "KILL", "USER", "hog")
        nodes.until("the end of the trial", lambda: not leader.has_trial())
        judge(rig, "from CLIENT KILL to the end of the warning", time.monotonic() - began)
    judge(rig, "the longest gap between writes", writer.longest_gap_seconds())
    assert not writer.errors, writer.errors[:3]
    assert node.call("EVAL", CORRECT, 0) == 1
    assert not node.accepts("SCRIPT", "KILL"), "a trial has outlasted CLIENT KILL"
    nodes.await_equal_digests()


CASES = {"alone": alone, "follower": follower, "transaction": transaction, "crowd": crowd, **repeated_scripts.CASES}


def runaway(rig: Rig) -> None:
    rig.option("--cases", list(CASES), "the cases to run", choices=CASES)
    rig.option("--mistakes", list(MISTAKES), "the endless scripts of alone and follower", choices=MISTAKES, metavar="NAME")
    rig.option("--seconds", 60, "for which they are retried at least")
    rig.option("--keys", 100_000, "that each script of the transaction scans")
    rig.option("--queued", 50_000, "scripts in the transaction")
    rig.option("--clients", 100, "that send endless scripts in crowd")
    options = rig.parse()
    for case in options.cases:
        with rig.part(case) as part:
            CASES[case](part, options)
