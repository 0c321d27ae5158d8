"""The commands of the programs that use client libraries."""
import os
import re
from pathlib import Path

from rig import ROOT, Rig, Skipped, peer, require, run
from rig.builds import JAVA
from rig.servers import Server

SEARCH_SOURCES = ROOT / "tests/src/test/search-clients"

# LangChain sends traces to its maker if the environment asks for that.
ENVIRONMENT = {name: value for name, value in os.environ.items() if not name.startswith(("LANGCHAIN_", "LANGSMITH_", "OTEL_"))}


def bullmq_command() -> list[object]:
    require("node")
    if not (ROOT / "tests/src/test/js/node_modules/bullmq").exists():
        raise Skipped("it needs BullMQ: run npm ci in tests/src/test/js")
    return ["node", ROOT / "tests/src/test/js/bullmq.js"]


def bullmq_jobs_per_second(server: Server, count: int) -> float:
    return count * 1000 / int(re.findall(r"ms=(\d+)", run(*bullmq_command(), "flow", server.port, count))[0])


def redisson_command(rig: Rig, source: str) -> list[object]:
    sources, class_path = ROOT / "tests/src/test/redisson", rig.directory / "redisson-classpath.txt"
    if not class_path.exists():
        run("mvn", "-B", "-q", "dependency:build-classpath", f"-Dmdep.outputFile={class_path}", cwd=sources)
    return [JAVA, "-cp", class_path.read_text(), sources / source]


def search_command(rig: Rig, library: str) -> list[object]:
    if library == "redis-py":
        return [peer("redis-py", "python"), SEARCH_SOURCES / "redis_py.py"]
    if library == "spring-ai":
        return [JAVA, "-cp", class_path_of(rig, SEARCH_SOURCES), SEARCH_SOURCES / "SpringAiCheck.java"]
    if library == "redis-om-spring":  # Spring looks for class files, and the library generates some.
        jars, classes = class_path_of(rig, SEARCH_SOURCES / library), rig.directory / "classes"
        run(f"{JAVA}c", "-proc:full", "-parameters", "-cp", jars, "-d", classes, *(SEARCH_SOURCES / library).glob("*.java"))
        return [JAVA, "-cp", f"{classes}:{jars}", "check.OmSpringCheck"]
    return ["node", SEARCH_SOURCES / f"{library}.js"]


def class_path_of(rig: Rig, folder: Path) -> str:
    listing = rig.directory / "classpath.txt"
    run("mvn", "-B", "-q", "dependency:build-classpath", f"-Dmdep.outputFile={listing}", cwd=folder)
    return listing.read_text()
