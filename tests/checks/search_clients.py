"""Runs libraries that need FT.* through a follower. frameworks.py adds second starts, kills and cluster mode."""
from collections.abc import Sequence

from rig import Process, Rig, run
from rig.clients import ENVIRONMENT, SEARCH_SOURCES, search_command
from rig.cluster import three_members
from rig.servers import Server

LIBRARIES = ["node-redis", "redis-py", "redis-om", "langchain", "langgraph", "spring-ai", "redis-om-spring"]


def search_clients(rig: Rig) -> None:
    rig.option("--only", LIBRARIES, "the libraries to run", choices=LIBRARIES)
    options = rig.parse("more flags for the nodes")
    run("npm", "ci", "--silent", "--ignore-scripts", "--no-audit", "--no-fund", cwd=SEARCH_SOURCES)
    commands = {library: search_command(rig, library) for library in options.only}
    nodes = three_members(rig, *options.rest).start()

    for library, command in commands.items():
        nodes.make_leader(nodes[1])
        earlier = searches(nodes, "calls")
        Process(rig, library, *command, nodes[0].port, env=ENVIRONMENT).finish()
        # Some libraries hide an error, and scan the keys instead.
        count, errors = searches(nodes, "calls") - earlier, searches(nodes, "failed_calls") + searches(nodes, "rejected_calls")
        assert not errors, f"{library}: {errors} calls of FT.SEARCH have failed"
        assert count, f"{library} has never called FT.SEARCH"
        print(f"{library}: ok, with {count} searches")
    nodes.await_equal_digests()


def searches(nodes: Sequence[Server], field: str) -> int:
    return sum(node.client().info("commandstats").get("cmdstat_ft.search", {}).get(field, 0) for node in nodes)
