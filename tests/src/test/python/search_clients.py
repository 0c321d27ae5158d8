"""Runs libraries that need FT.* through a follower. Then it kills leaders during one LangGraph run."""
import os
from pathlib import Path

from rig import ROOT, Process, Rig, peer, run
from rig.builds import JAVA
from rig.cluster import Cluster, three_members
from rig.servers import Member

SOURCES = ROOT / "tests/src/test/search-clients"
LIBRARIES = ["node-redis", "redis-py", "redis-om", "langchain", "langgraph", "spring-ai", "redis-om-spring"]
STEPS_AROUND_A_KILL = 10

# LangChain sends traces to its maker if the environment asks for that.
ENVIRONMENT = {name: value for name, value in os.environ.items() if not name.startswith(("LANGCHAIN_", "LANGSMITH_", "OTEL_"))}


def class_path_of(rig: Rig, folder: Path) -> str:
    listing = rig.directory / "classpath.txt"
    run("mvn", "-B", "-q", "dependency:build-classpath", f"-Dmdep.outputFile={listing}", cwd=folder)
    return listing.read_text()


def command_of(rig: Rig, library: str) -> list[object]:
    if library == "redis-py":
        return [peer("redis-py", "python"), SOURCES / "redis_py.py"]
    if library == "spring-ai":
        return [JAVA, "-cp", class_path_of(rig, SOURCES), SOURCES / "SpringAiCheck.java"]
    if library == "redis-om-spring":  # Spring looks for class files, and the library generates some.
        jars, classes = class_path_of(rig, SOURCES / library), rig.directory / "classes"
        run(f"{JAVA}c", "-proc:full", "-parameters", "-cp", jars, "-d", classes, *(SOURCES / library).glob("*.java"))
        return [JAVA, "-cp", f"{classes}:{jars}", "check.OmSpringCheck"]
    return ["node", SOURCES / f"{library}.js"]


def run_through_kills(rig: Rig, nodes: Cluster[Member], kills: int) -> None:
    graph = Process(rig, "langgraph-run", *command_of(rig, "langgraph-run"), nodes[0].port, env=ENVIRONMENT)

    def steps() -> int:
        return graph.log.read_text().splitlines().count("step")

    def await_progress() -> None:
        wanted = steps() + STEPS_AROUND_A_KILL
        rig.until("the run makes progress", lambda: steps() >= wanted)

    for _ in range(kills):
        leader = nodes[nodes.index(nodes.leader()) or 1]
        nodes.make_leader(leader)
        await_progress()
        leader.process.kill()
        await_progress()
        leader.start()
        nodes.await_ready("INCR", "ready")
    graph.finish()
    print(f"langgraph: {steps()} steps through {kills} kills, each with one checkpoint")


def search_clients(rig: Rig) -> None:
    rig.option("--kills", 3, "of the leader", least=0)
    rig.option("--only", LIBRARIES, "the libraries to run before the kills", nargs="*", choices=LIBRARIES)
    options = rig.parse("more flags for the nodes")
    if not options.only and not options.kills:
        rig.parser.error("an empty --only would judge nothing without --kills")
    run("npm", "ci", "--silent", "--ignore-scripts", "--no-audit", "--no-fund", cwd=SOURCES)
    commands = {library: command_of(rig, library) for library in options.only}
    nodes = three_members(rig, *options.rest).start()

    for library, command in commands.items():
        nodes.make_leader(nodes[1])
        Process(rig, library, *command, nodes[0].port, env=ENVIRONMENT).finish()
        for node in nodes:  # Some libraries hide an error, and scan the keys instead.
            searches = node.client().info("commandstats").get("cmdstat_ft.search", {})
            assert not searches.get("failed_calls") and not searches.get("rejected_calls"), f"{library}: {searches}"
        print(f"{library}: ok")
    run_through_kills(rig, nodes, options.kills)
    nodes.await_equal_digests()
