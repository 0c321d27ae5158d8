"""Compares each command that cluster clients send to several nodes with a Redis Cluster of one master and two replicas."""
from __future__ import annotations

import argparse
import shlex
from collections.abc import Callable, Sequence
from typing import Any

import redis

from rig import BOUND_SECONDS, HOST, Rig, peer
from rig.cluster import three_members
from rig.servers import Node, Server

Merge = Callable[[list[Any]], object]
LIBRARY = "'#!lua name=merged\nredis.register_function(\"f\", function() return 1 end)'"
SHA1_OF_RETURN_1 = "e0e1f9fabfc9d4800c877a703b823ac0578ff8db"


def kinds(replies: list[Any]) -> object:
    """For replies that describe their own node."""
    return [reply if isinstance(reply, str) else type(reply).__name__ for reply in replies]


def joined(replies: list[Any]) -> object:
    return sorted(name for reply in replies for name in reply)


def sums_by_name(replies: list[Any]) -> object:
    return {name: sum(reply[2 * position + 1] for reply in replies) for position, name in enumerate(replies[0][::2])}


# By Redis' command tips, and the routes of Valkey GLIDE, redis-py and Socket.IO.
TO_ALL_NODES: dict[str, Merge] = {
    "PUBSUB NUMSUB shared own0 own1 unheard": sums_by_name, "PUBSUB SHARDNUMSUB shard1": sums_by_name, "PUBSUB NUMPAT": sum,
    "PUBSUB CHANNELS own*": joined, "PUBSUB SHARDCHANNELS": joined,
    **dict.fromkeys(["ACL SETUSER ann", "ACL WHOAMI", "CLIENT SETINFO LIB-NAME check", "CLIENT SETNAME check", "CLIENT KILL ID 999999",
                     "CONFIG SET slowlog-log-slower-than -1", "CONFIG RESETSTAT", "CONFIG REWRITE", "SLOWLOG RESET", "SLOWLOG LEN", "SLOWLOG GET",
                     "SCRIPT FLUSH", "SCRIPT LOAD 'return 1'", f"SCRIPT EXISTS {SHA1_OF_RETURN_1}", "SCRIPT KILL", "FUNCTION KILL",
                     "FUNCTION STATS", "SELECT 0", "RESET", "PING", "UNWATCH", "DBSIZE", "KEYS *", "SCAN 0", "RANDOMKEY", "MEMORY PURGE",
                     "LATENCY RESET", "LATENCY LATEST", "LATENCY HISTORY command", "LATENCY GRAPH command", "CLIENT UNPAUSE", "ACL SAVE"], list),
    **dict.fromkeys(["INFO", "LATENCY DOCTOR", "LATENCY HISTOGRAM", "MEMORY DOCTOR", "MEMORY MALLOC-STATS", "MEMORY STATS"], kinds),
    "ACL DELUSER ann": max,  # Users belong to the cluster, so only the first node deletes one.
}
TO_ALL_SHARDS = ["WAIT 2 0", "WAITAOF 1 2 0", f"FUNCTION LOAD {LIBRARY}", "FUNCTION LIST", "FUNCTION DELETE merged", "FUNCTION RESTORE damaged",
                 "FUNCTION FLUSH", "CLIENT PAUSE 1", "FLUSHDB", "FLUSHALL", "DBSIZE"]


def start_redis_cluster(rig: Rig) -> Sequence[Server]:
    """The first node is the master."""
    buses = [next(rig.ports) for _ in range(3)]
    nodes = [Node(rig, f"redis{bus}", "--cluster-enabled", "yes", "--cluster-port", bus) for bus in buses]
    for node in nodes:
        node.directory.mkdir()
        node.start("--appendonly", "yes", "--repl-diskless-sync-delay", 0, program=[peer("redis", "redis-server")])
        node.await_reply("PING")
    master = nodes[0]
    ask(master, "CLUSTER ADDSLOTSRANGE 0 16383")
    for replica in nodes[1:]:
        ask(replica, f"CLUSTER MEET {HOST} {master.port} {buses[0]}")
        rig.until("a replica", lambda: ask(replica, f"CLUSTER REPLICATE {ask(master, 'CLUSTER MYID').decode()}") == b"OK")
    master.await_reply()
    return nodes


def ask(server: Server, *lines: str) -> Any:
    """Returns the last reply without redis-py's conversions, or an error's code as a string. The connection stays open."""
    connection: Any = redis.Connection(server.host, server.port, socket_timeout=BOUND_SECONDS)
    server.connections.callback(connection.disconnect)
    for line in lines:
        connection.send_command(*shlex.split(line))
        try:
            reply = connection.read_response()
        except redis.ResponseError as error:
            code = str(error).split()[0]
            reply = code if code.isupper() or code == "unknown" else "ERR"
    return reply


def merge_all(nodes: Sequence[Server]) -> dict[str, object]:
    assert ask(nodes[0], "SET key value", "WAIT 2 0") == 2
    for number, node in enumerate(nodes):
        ask(node, "SUBSCRIBE shared", f"SUBSCRIBE own{number}", f"PSUBSCRIBE own{number}*", f"SSUBSCRIBE shard{number}")
    merged = {line: merge([ask(node, line) for node in nodes]) for line, merge in TO_ALL_NODES.items()}
    return merged | {f"{line}, at the master": ask(nodes[0], line) for line in TO_ALL_SHARDS}


def merged_replies(rig: Rig, options: argparse.Namespace) -> None:
    real = start_redis_cluster(rig)
    tipped = [each[0].decode().replace("|", " ").upper() for command in ask(real[0], "COMMAND") for each in [command, *command[9]]
              if any(tip.startswith(b"request_policy:all_") for tip in each[7])]
    missing = [name for name in tipped if not any(f"{line} ".startswith(f"{name} ") for line in [*TO_ALL_NODES, *TO_ALL_SHARDS])]
    assert missing == ["CLUSTER SLOT-STATS"], f"no case for {missing}"  # Heartwood lacks that command.
    nodes = three_members(rig, *options.rest, prefix="merged-").start()
    nodes.make_leader(nodes[0])
    for node in nodes:
        ask(node, "SUBSCRIBE ready")
    nodes.until("the leader reaches all subscribers", lambda: nodes[0].call("PUBLISH", "ready", "") == len(nodes))
    expected, found = merge_all(real), merge_all([Server(rig, node.redirect_port) for node in nodes])
    wrong = [f"{line}: {found[line]}, but on Redis {expected[line]}" for line in expected if found[line] != expected[line]]
    rig.verdict.failures += wrong
    print(f"merged replies: {len(expected) - len(wrong)} of {len(expected)} as on Redis Cluster")
    rig.kill_all()
