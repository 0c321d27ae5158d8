"""Endless scripts must not stop other clients, and can be killed.

Each case has new nodes. Waits are elapsed times, so their targets need an idle machine and --targets.
"""
from __future__ import annotations

import contextlib
import itertools
import select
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
EFFECTS = "redis.call('SET','seen',ARGV[1]) redis.call('PUBLISH','news',ARGV[1])"
CLEANUP = "for _, key in ipairs(redis.call('KEYS',ARGV[1])) do redis.call('DEL',key) end"
KILLED, OUT_OF_BUDGET = b"-ERR Script killed by user", b"budget"

RETRY_SECONDS = 5
FIRST_WAIT_SECONDS, RETRY_WAIT_SECONDS, KILL_SECONDS = 1, 0.1, 1
STALL_SECONDS = 5  # An ordinary client's timeout.
MAX_CORRECT_SECONDS = 600  # A correct script may wait for one trial of each mistake.
WARM_UP_STEPS, WARM_UP_ROUNDS = 5_000_000, 4
MAX_SCRIPTS = 2
GIVE_UP_SECONDS = 1  # A client that closes sooner may have closed only its sending side.
RESTART_SECONDS = 10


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


def read_until(client: socket.socket, *texts: bytes) -> bytes:
    received = b""
    while not all(text in received for text in texts):
        assert (part := client.recv(1 << 16)), f"disconnected after {received[-200:]!r}"
        received += part
    return received


def start_observer(node: Node) -> socket.socket:
    """It gets all messages, keyspace notifications and invalidations."""
    node.call("CONFIG", "SET", "notify-keyspace-events", "KA")
    observer = node.send("HELLO", 3)
    observer.sendall(b"CLIENT TRACKING ON BCAST\r\nPSUBSCRIBE *\r\n")
    read_until(observer, b"psubscribe")
    return observer


def kills(rig: Rig, _: Namespace) -> None:
    """The script's client is at one follower, and the kill goes to the other."""
    nodes = three_members(rig).start()
    leader = nodes.leader()
    home, other = (node for node in nodes if node is not leader)
    leader.call("CONFIG", "SET", "script-max-steps", 5_000_000_000)
    leader.call("FUNCTION", "LOAD", f"""#!lua name=endless
        redis.register_function('writes', function(KEYS, ARGV) {EFFECTS} {POLL} end)
        redis.register_function{{function_name='reads', callback=function(KEYS) {POLL} end, flags={{'no-writes'}}}}""")
    observers, earlier_terms = [start_observer(node) for node in nodes], terms(nodes)
    for what, command, code in [("a script", "EVAL", POLL), ("a script that has written", "EVAL", f"{EFFECTS} {POLL}"),
                                ("a function that has written", "FCALL", "writes"),
                                ("a read-only script", "EVAL_RO", POLL), ("a read-only function", "FCALL_RO", "reads")]:
        caller = home.send(command, code, 1, "flag", "seen")
        if command.endswith("_RO"):
            nodes.until("a long read", lambda: any(node.info("long_reads_running") for node in nodes))
            nodes.pause(1)
        else:
            nodes.until("a trial", leader.has_trial)
        assert not other.call("EXISTS", "seen"), f"{what}: its write is visible"
        began = time.monotonic()
        other.call("SCRIPT" if "EVAL" in command else "FUNCTION", "KILL")
        assert (reply := caller.recv(1000)).startswith(KILLED), f"{what}: {reply!r}"
        judge(rig, f"the kill of {what}", time.monotonic() - began, KILL_SECONDS)
        nodes.until("the end of the warning", lambda: not leader.has_trial())

    # A correct long script runs three times. Its effects show that the observers work, and must come only once.
    assert home.call("EVAL", f"{EFFECTS.replace('seen', 'once')} {CORRECT}", 0, "once") == 1
    home.call("EVAL", EFFECTS.replace("seen", "last"), 0, "last")
    effects = [b"news\r\n$4\r\n%b", b"__keyspace@0__:%b"]
    for observer in observers:
        received = read_until(observer, *(effect % b"last" for effect in effects), b"invalidate\r\n*1\r\n$4\r\nlast")
        assert b"seen" not in received, f"a killed script had an effect: {received!r}"
        assert received.count(b"once") == 3, f"expected a message, a notification and an invalidation: {received!r}"
    assert not home.call("EXISTS", "seen"), "a killed script has written"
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

    def __init__(self, node: Member, script: str, connections: int, depth: int) -> None:
        self.sockets: list[socket.socket] = node.sockets(connections)
        self.replies = 0
        for each in self.sockets:
            each.sendall(b"AUTH hog any\r\n")
            assert each.recv(100) == b"+OK\r\n"
        for each in self.sockets:
            each.sendall(f'EVAL "{script}" 1 flag\r\n'.encode() * depth)

    def ended_scripts(self) -> int:
        for each in select.select(self.sockets, [], [], 0)[0]:
            replies = each.recv(1 << 16)
            assert b"used up its budget" in replies, replies
            self.replies += replies.count(b"\n")
        return self.replies

    def close(self) -> None:
        for each in self.sockets:
            each.close()


def scripts_run(leader: Member) -> int:
    return int(leader.client().info("commandstats").get("cmdstat_eval", {"calls": 0})["calls"])


def check_turns(nodes: Cluster[Member], case: str, scripts: int) -> None:
    leader = nodes.leader()
    node = nodes.follower_of(leader) if case == "follower" else leader
    script, other = f"{POLL} --{case}", node.client()
    if case != "new":
        other.set("flag", "done")
        for _ in range(20):
            node.call("EVAL", script, 1, "flag", username="hog", password="any")
    other.delete("flag")
    earlier = scripts_run(leader)
    connections = 1 if case == "pipeline" else scripts
    with contextlib.closing(Crowd(node, script, connections, scripts // connections)) as crowd:
        time.sleep(GIVE_UP_SECONDS)
        waits = []
        for _ in range(2):
            before = crowd.ended_scripts()
            other.set("other", case)
            waits.append(crowd.ended_scripts() - before)
        ended = crowd.ended_scripts()
        if case != "disconnect":
            node.call("CLIENT", "KILL", "USER", "hog")
    for _ in range(MAX_SCRIPTS + 2):  # Each would wait for another script, if any were left.
        node.call("SET", "own", case, username="hog", password="any")
    left = scripts_run(leader) - earlier - ended
    print(f"{case}: SETs waited for {waits} scripts, and {left} ended after their clients had left", flush=True)
    assert ended > 0, "no script has delayed a SET"
    assert max(*waits, left) <= MAX_SCRIPTS


def check_restart(nodes: Cluster[Member], scripts: int) -> None:
    leader = nodes.leader()
    began = time.monotonic()
    with contextlib.closing(Crowd(leader, POLL, scripts, 1)) as crowd:
        leader.rig.until("the end of a script", crowd.ended_scripts)
        script_seconds = time.monotonic() - began
        leader.rig.kill_all()
    began = time.monotonic()
    for node in nodes:
        node.start()
    leader.await_reply("SET", "other", "restart")
    seconds = time.monotonic() - began
    print(f"restart: a script took {script_seconds:.1f} s, and the first SET came {seconds:.1f} s after the start")
    # The nodes may replay the script that had ended, too.
    leader.rig.verdict.expect_in_time(seconds < RESTART_SECONDS + (MAX_SCRIPTS + 1) * script_seconds, "the scripts have outlasted the restart")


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
    with start_writer(node) as writer, contextlib.closing(Crowd(node, POLL, options.clients, 1)):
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


def no_trials(rig: Rig, options: Namespace) -> None:
    """Without trials, users still take turns. This counts the scripts that end while another user's SET waits."""
    # The restart must not replay the earlier scripts.
    nodes = three_members(rig, "--script-trials", "no", "--replay-max-seconds", 1).start()
    nodes[0].call("ACL", "SETUSER", "hog", "on", "nopass", "~*", "+@all")
    nodes[0].call("CONFIG", "SET", "script-max-steps", 100_000_000)
    for case in "new", "cheap", "follower", "pipeline", "disconnect":
        check_turns(nodes, case, options.clients)
        nodes.await_equal_digests()
    check_restart(nodes, options.clients)
    nodes.await_equal_digests()


CASES = {"alone": alone, "follower": follower, "kills": kills, "transaction": transaction, "crowd": crowd, "no-trials": no_trials,
         **repeated_scripts.CASES}


def runaway(rig: Rig) -> None:
    rig.option("--cases", list(CASES), "the cases to run", choices=CASES)
    rig.option("--mistakes", list(MISTAKES), "the endless scripts of alone and follower", choices=MISTAKES, metavar="NAME")
    rig.option("--seconds", 60, "for which they are retried at least")
    rig.option("--keys", 100_000, "that each script of the transaction scans")
    rig.option("--queued", 50_000, "scripts in the transaction")
    rig.option("--clients", 100, "that send endless scripts in crowd and no-trials")
    rig.option("--starved-seconds", 180, "for which starved retries its script")
    options = rig.parse()
    for case in options.cases:
        with rig.part(case) as part:
            CASES[case](part, options)
