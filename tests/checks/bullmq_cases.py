"""The cases of tests/check frameworks that run BullMQ."""
import argparse

from rig import Process, Rig, run
from rig.clients import bullmq_command
from rig.cluster import Cluster, three_members
from rig.servers import Server, start_server

SCRIPTS = 5000
DRAINED_JOBS = 400_000


def start_flows(rig: Rig, name: str, node: Server) -> Process:
    """Returns when the other client has sent half of its scripts."""
    flows = Process(rig, name, *bullmq_command(), "children", node.port, SCRIPTS)
    rig.until("half of the scripts are sent", lambda: int(node.call("GET", "scripts") or 0) >= SCRIPTS // 2)
    return flows


def finish_flows(flows: Process, node: Server, where: str) -> None:
    flows.finish()
    print(f"bullmq {where}: all {int(node.call('GET', 'flows'))} flows complete beside"
          f" {int(node.call('GET', 'scripts'))} distinct scripts")


def flows_beside_scripts(rig: Rig, options: argparse.Namespace) -> None:
    """ioredis sends a script's text once for each connection, and misses a NOSCRIPT inside EXEC."""
    alone = start_server(rig, "alone", *options.rest)
    finish_flows(start_flows(rig, "flows-alone", alone), alone, "on one node")
    alone.process.kill()

    nodes = three_members(rig, *options.rest, prefix="flows-").start()
    home, leader, other = nodes
    nodes.make_leader(leader)
    flows = start_flows(rig, "flows-follower", home)
    leader.process.kill()
    finish_flows(flows, home, "at a follower, through a failover")
    Cluster([home, other]).await_equal_digests()
    rig.kill_all()


def large_drain(rig: Rig, options: argparse.Namespace) -> None:
    """One script deletes all waiting jobs."""
    node = start_server(rig, "drain", *options.rest)
    run(*bullmq_command(), "drain", node.port, DRAINED_JOBS, is_shown=True)
    node.process.kill()


CASES = {"bullmq-flows": flows_beside_scripts, "bullmq-drain": large_drain}
