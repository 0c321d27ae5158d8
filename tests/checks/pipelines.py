"""Counts the log entries and read rounds of a pipeline, for each pair of command classes: on a node alone, and at a follower.

A pair "waits" if each of its repeats needs an entry or a round of its own. Only the pairs that docs/reference/diagnostics.md explains may do that.
"""
import hashlib
import itertools

from rig import Rig
from rig.cluster import three_members
from rig.servers import Server, encode, start_server

SCRIPT = "return(redis.call('INCR','n'))"
LIBRARY = "#!lua name=counting\nredis.register_function('count', function() return redis.call('INCR', 'n') end)"
WRITES = {
    "write": "SET k v",
    "write with a value": "GETSET k v",
    "transaction": "MULTI; INCR n; EXEC",
    "EVAL": "EVAL return(redis.call('DECR','n')) 0",
    "EVALSHA": f"EVALSHA {hashlib.sha1(SCRIPT.encode()).hexdigest()} 0",
    "FCALL": "FCALL count 0",
}
OTHERS = {
    "read": "GET k",
    "TTL": "TTL k",
    "reading script": "EVAL_RO return(1) 0",
    "PING": "PING",
    "TIME": "TIME",
    "PUBLISH": "PUBLISH channel message",
    "PUBSUB": "PUBSUB NUMPAT",
    "WAITAOF": "WAITAOF 1 0 0",
    "AT": "AT now GET k",
}
# These wait on every node.
BARRIERS = {
    "WATCH": "WATCH w; MULTI; INCR w; EXEC",
    "blocking": "BLMOVE ring ring LEFT RIGHT 1",
    "INFO": "INFO cluster",
}
CLASSES = WRITES | OTHERS | BARRIERS
MAX_ENTRIES_WITH_PUBLISH = 20  # For 200 writes.


def cost(node: Server, leader: Server, names: tuple[str, str], repeats: int) -> tuple[int, int]:
    """Returns the entries and the read rounds of one pipeline on a new connection."""
    def counts() -> tuple[int, int]:
        info = leader.call("INFO", "raft")
        return info["raft_applied_index"], info["raft_read_rounds"]

    before, replies = counts(), b""
    with node.sockets(1)[0] as client:
        client.sendall(b"".join(encode(each.split()) for name in names for each in CLASSES[name].split(";")) * repeats
                       + encode(["QUIT"]))
        while part := client.recv(1 << 16):
            replies += part
    assert b"\n-" not in b"\n" + replies, (names, replies[:300])
    after = counts()
    return after[0] - before[0], after[1] - before[1]


def may_wait(names: set[str], is_alone: bool) -> bool:
    needs_followers = "WAITAOF" in names or bool(names & {"PUBSUB", "AT"} and names & set(WRITES)) or (
        "PUBLISH" in names and bool(names & {"transaction", "EVAL", "EVALSHA", "FCALL"}))
    return bool(names & set(BARRIERS)) or (needs_followers and not is_alone)


def count_pairs(title: str, node: Server, leader: Server, repeats: int) -> None:
    for command in ("SCRIPT", "LOAD", SCRIPT), ("FUNCTION", "LOAD", LIBRARY), ("RPUSH", "ring", 1):
        node.call(*command)
    print(f"\nEntries/read rounds for {repeats} pairs, {title}\n\n| first | {' | '.join(CLASSES)} |\n" + "|---" * (len(CLASSES) + 1) + "|")
    for first in CLASSES:
        costs = {second: cost(node, leader, (first, second), repeats) for second in CLASSES}
        print(f"| {first} |", *(f"{entries}/{rounds} |" for entries, rounds in costs.values()))
        for second, each in costs.items():
            node.rig.verdict.expect(max(each) < repeats / 2 or may_wait({first, second}, node is leader),
                                    f"{title}, {first} and {second} wait for each other")


def pipelines(rig: Rig) -> None:
    rig.option("--repeats", 40, "of each pair in its pipeline")
    options = rig.parse()
    alone = start_server(rig, "alone", "--save", "", program=[*rig.heartwood, "redis-server"])
    count_pairs("on a node alone", alone, alone, options.repeats)
    print()
    for events, name in itertools.product(("", "KEA"), WRITES):
        alone.call("CONFIG", "SET", "notify-keyspace-events", events)
        entries, _ = cost(alone, alone, (name, "PUBLISH"), 200)
        text = f"200 times {name} and PUBLISH{', with notifications' * bool(events)}: {entries} entries"
        print(text)
        rig.verdict.expect(entries <= MAX_ENTRIES_WITH_PUBLISH, text)
    cluster = three_members(rig, "--election-timeout-ms", 5000).start()
    leader = cluster.leader()
    count_pairs("at a follower", cluster.follower_of(leader), leader, options.repeats)
