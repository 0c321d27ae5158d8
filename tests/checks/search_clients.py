"""Runs libraries that need FT.* through a follower. frameworks.py adds second starts, kills and cluster mode."""
from rig import Process, Rig, run
from rig.clients import ENVIRONMENT, SEARCH_SOURCES, search_command
from rig.cluster import three_members

LIBRARIES = ["node-redis", "redis-py", "redis-om", "langchain", "langgraph", "spring-ai", "redis-om-spring"]


def search_clients(rig: Rig) -> None:
    rig.option("--only", LIBRARIES, "the libraries to run", choices=LIBRARIES)
    options = rig.parse("more flags for the nodes")
    run("npm", "ci", "--silent", "--ignore-scripts", "--no-audit", "--no-fund", cwd=SEARCH_SOURCES)
    commands = {library: search_command(rig, library) for library in options.only}
    nodes = three_members(rig, *options.rest).start()

    for library, command in commands.items():
        nodes.make_leader(nodes[1])
        Process(rig, library, *command, nodes[0].port, env=ENVIRONMENT).finish()
        for node in nodes:  # Some libraries hide an error, and scan the keys instead.
            searches = node.client().info("commandstats").get("cmdstat_ft.search", {})
            assert not searches.get("failed_calls") and not searches.get("rejected_calls"), f"{library}: {searches}"
        print(f"{library}: ok")
    nodes.await_equal_digests()
