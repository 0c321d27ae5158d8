"""The cases of runaway in which a script is called again and again, or by many clients."""
from __future__ import annotations

import contextlib
import time
from argparse import Namespace
from collections.abc import Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor

from rig import Process, Rig
from rig.builds import LAST_RELEASE, launcher_of
from rig.cluster import three_members
from rig.servers import Node, cluster_version_of, encode, has_reply, start_server
from rig.writer import Writer

# os.clock counts a hundred million steps as a second.
ROUTINE = "while os.clock() < 0.3 do redis.call('GET','any') end return redis.call('INCR',KEYS[1])"
# The cursor is a string, so it never equals 0.
SCAN = """local cursor, keys = 0, {}
repeat local page = redis.call('SCAN',cursor,'COUNT',100) cursor = page[1] for _, key in ipairs(page[2]) do keys[#keys+1] = key end until cursor == 0"""
# It is too long for an earned cap, and then holds ARGV[1] bytes.
LARGE = "for i=1,1.5e8 do end local held = {} for i=1,ARGV[1]/1e5 do held[i] = string.rep('x',1e5) end return redis.call('INCR','large')"
ENDLESS = "while not redis.call('GET','never') do end"
TIMES = "local t = redis.call('TIME') t = t[1]*1e6 + t[2] redis.call('PSETEX','time',1000,t) return {t, redis.call('PEXPIRETIME','time') - 1000}"
KILLED, NOT_RUN = b"-ERR Script killed by user", b"-ERR Script not run"


def with_1_gb(launcher: Sequence[str]) -> list[str]:
    return ["env", "HEARTWOOD_MEMORY=1g", *launcher, "server"]


def logged(node: Node, text: str) -> int:
    return node.process.log.read_text().count(text)


def reply_to(node: Node, *command: object) -> bytes:
    with node.send(*command) as caller:
        return caller.recv(1000)


def start_load(node: Node) -> Writer:
    """Writes 1,000 values of 2 KB a second."""
    client, due = node.client(), time.monotonic()

    def write(number: int) -> None:
        nonlocal due
        due = max(due + 0.05, time.monotonic() - 1)
        time.sleep(max(0, due - time.monotonic()))
        pipeline = client.pipeline(transaction=False)
        for key in range(number * 50, number * 50 + 50):
            pipeline.set(f"session:{key % 100_000}", "x" * 2048)
        pipeline.execute()

    return Writer(node.rig, write)


@contextlib.contextmanager
def little_memory(leader: Node) -> Iterator[int]:
    """Open transactions take the memory of trials. Yields a size that starves a trial, but fits the command budget."""
    budget = leader.info("raft_command_budget")
    with contextlib.ExitStack() as clients:
        for _ in range(16):
            client = clients.enter_context(leader.send("MULTI"))
            assert client.recv(100) == b"+OK\r\n"
            client.sendall(encode(["SET", "queued", "x" * (budget // 20)]))
            assert (reply := client.recv(1000)) == b"+QUEUED\r\n", reply
        yield budget * 6 // 10


def kill_three(leader: Node, homes: Sequence[Node]) -> None:
    """One kill ends three equal calls, and spares a correct script that waits too."""
    leader.call("CONFIG", "SET", "script-max-steps", 5_000_000_000)
    callers = [home.send("EVAL", ENDLESS, 0) for home in homes]
    leader.rig.until("a trial", leader.has_trial)
    correct = homes[0].send("EVAL", f"{ROUTINE} --beside", 1, "beside")
    for home in homes:
        home.call("SET", "other", 1)
    homes[-1].call("SCRIPT", "KILL")
    leader.rig.until("the error of the kill", lambda: any(map(has_reply, callers)))
    for caller in callers:
        assert (reply := caller.recv(1000)).startswith(KILLED), reply
    assert correct.recv(1000).startswith(b":"), "the correct script has failed"


def rewrites(rig: Rig, _: Namespace) -> None:
    """A tool that waits for a trial says so, and its advice works."""
    node = start_server(rig, "node", program=with_1_gb(rig.heartwood))
    node.call("CONFIG", "SET", "script-max-steps", 5_000_000_000)
    node.call("SET", "secret", 1)
    for words in ["defrag"], ["erase", "--delete", "--yes", "secret"]:
        with node.send("EVAL", ENDLESS, 0):
            rig.until("a trial", node.has_trial)
            tool = Process(rig, words[0], *rig.heartwood, *words, "-h", node.host, "-p", node.port, is_watched=False)
            rig.until("the tool's advice", lambda: "SCRIPT KILL" in tool.log.read_text() or tool.poll() is not None)
            assert tool.poll() is None, tool.log.read_text()
            node.call("SCRIPT", "KILL")
            tool.finish()
            print(tool.log.read_text())


def count_ahead(node: Node, depth: int, count: int) -> int:
    """Counts the pipelined scripts whose TIME is not in the millisecond of expiry. A plain TIME frames each pipeline."""
    client, sha, ahead = node.client(), node.call("SCRIPT LOAD", TIMES), 0

    def plain_micros() -> int:
        seconds, micros = client.time()
        return int(seconds * 1_000_000 + micros)

    for _ in range(count // depth):
        pipeline = client.pipeline(transaction=False)
        for _ in range(depth):
            pipeline.evalsha(sha, 0)
        before, replies, after = plain_micros(), pipeline.execute(), plain_micros()
        seen = [before - 1, *(micros for micros, _ in replies), after + 1]
        assert seen == sorted(set(seen)), f"time went back: {[pair for pair in zip(seen, seen[1:]) if pair[0] >= pair[1]]}"
        ahead += sum(micros // 1000 != millis for micros, millis in replies)
    return ahead


def pipeline_times(homes: Sequence[Node], count: int) -> int:
    total = 0
    for depth in 10, 100, 1000, 3000:
        with ThreadPoolExecutor(len(homes)) as pool:
            ahead = sum(pool.map(lambda home: count_ahead(home, depth, count), homes))
        print(f"pipelines of {depth}: TIME was ahead of expiry in {ahead} of {count * len(homes)} scripts")
        total += ahead
    return total


def mixed(rig: Rig, _: Namespace) -> None:
    """Routine, endless and starved scripts, and their times, in a cluster with the last release. Each release leads once."""
    release = launcher_of(LAST_RELEASE)
    nodes = three_members(rig, "--cluster-version-max", cluster_version_of(rig, release), program=with_1_gb(rig.heartwood))
    old, new = nodes[:2]
    old.program = with_1_gb(release)
    nodes.start()
    for leader, home in (new, old), (old, new):
        nodes.make_leader(leader)
        print(f"{'the last release' if leader is old else 'this build'} leads")
        with start_load(home) as load:
            assert [home.call("EVAL", ROUTINE, 1, leader.name) for _ in range(5)] == [1, 2, 3, 4, 5]
            kill_three(leader, nodes)
            assert pipeline_times(nodes, 3000) == 0
            with little_memory(leader) as size:
                home.call("EVAL", LARGE, 0, size)
                print("a large script has run")
                hungry = SCAN.replace("= key end", "= key:rep(200) end")  # It reaches the command budget sooner.
                replies = [reply_to(home, "EVAL", hungry, 0) for _ in range(3)]  # The first may end below its cap.
            assert all(b"nothing was written" in each for each in replies), replies
            assert replies[-1].startswith(NOT_RUN), replies
        assert not load.errors, load.errors[:3]
        assert nodes.leader() is leader, "there was an election"
        nodes.await_equal_digests()
        print(f"equal digests, after {logged(leader, 'verdict=starved')} starved trials")


CASES = {"rewrites": rewrites, "mixed": mixed}
