"""One user sends endless scripts to three nodes, and another user writes.

The check counts the scripts that end while a SET waits, before and after CLIENT KILL or a disconnect. At last it kills
all nodes during the scripts, and measures how much of their work is left after the restart.
"""
import contextlib
import select
import socket
import time

from rig import Rig
from rig.cluster import Cluster, three_members
from rig.servers import Member

SCRIPT = "while redis.call('GET',KEYS[1])~='done' do end"
MAX_SCRIPTS = 2
GIVE_UP_SECONDS = 1  # A client that closes sooner may have closed only its sending side.
RESTART_SECONDS = 10
CASES = ["new", "cheap", "follower", "pipeline", "disconnect", "restart"]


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
    script, other = f"{SCRIPT} --{case}", node.client()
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
    with contextlib.closing(Crowd(leader, SCRIPT, scripts, 1)) as crowd:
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


def runaway(rig: Rig) -> None:
    rig.option("--scripts", 100, "endless scripts in each case")
    rig.option("--cases", CASES, "the cases to run", choices=CASES)
    options = rig.parse()
    nodes = three_members(rig, "--replay-max-seconds", 1).start()  # Or the restart would replay the earlier cases.
    nodes[0].call("ACL", "SETUSER", "hog", "on", "nopass", "~*", "+@all")
    for case in options.cases:
        if case == "restart":
            check_restart(nodes, options.scripts)
        else:
            check_turns(nodes, case, options.scripts)
        nodes.await_equal_digests()
