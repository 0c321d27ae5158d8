"""Runs libraries that need FT.* through a follower. frameworks.py adds second starts, kills and cluster mode."""
import os
from pathlib import Path

from rig import ROOT, Process, Rig, peer, run
from rig.builds import JAVA
from rig.cluster import three_members

SOURCES = ROOT / "tests/src/test/search-clients"
LIBRARIES = ["node-redis", "redis-py", "redis-om", "langchain", "langgraph", "spring-ai", "redis-om-spring"]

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


def search_clients(rig: Rig) -> None:
    rig.option("--only", LIBRARIES, "the libraries to run", choices=LIBRARIES)
    options = rig.parse("more flags for the nodes")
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
    nodes.await_equal_digests()
