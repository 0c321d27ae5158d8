"""The recipes of docs/use/cache-recipes.md with the real frameworks, and the warnings for those who depart from them."""
import argparse
import subprocess

from rig import HOST, ROOT, Rig, Skipped, require, run
from rig.builds import JAVA
from rig.manual import blocks
from rig.servers import Node, send_all, start_server

SOURCES = ROOT / "tests/src/test/cache-recipes"
SPRING_ENTRIES = 300


def cache_recipes(rig: Rig) -> None:
    parts = {"spring": spring, "tags": tags, "rails": rails}
    rig.option("--parts", list(parts), "Spring Boot, Laravel and Symfony, or Rails", choices=list(parts))
    rig.option("--entries", 470_000, "of the cache that Spring clears", least=50_000)
    options = rig.parse()
    for name in options.parts:
        with rig.part(name) as part:
            node = start_server(part, "node")
            node.call("SET", "order", "paid")
            parts[name](node, options)
            assert node.call("GET", "order") == b"paid"
            print(f"{name}: ok")


def spring(node: Node, options: argparse.Namespace) -> None:
    source, listing = SOURCES / "SpringCache.java", node.rig.directory / "classpath.txt"
    beans = blocks("use/cache-recipes.md", "Spring Boot", "java")
    assert beans and all("".join(bean.split()) in "".join(source.read_text().split()) for bean in beans), "the manual has other beans"
    run("mvn", "-B", "-q", "dependency:build-classpath", f"-Dmdep.outputFile={listing}", cwd=SOURCES)
    class_path = f"{node.rig.directory}:{listing.read_text()}"
    run(f"{JAVA}c", "-proc:none", "-cp", class_path, "-d", node.rig.directory, source)

    def application(*words: str) -> str:
        return run(JAVA, "-XX:TieredStopAtLevel=1", "-cp", class_path, "SpringCache", node.port, *words).strip()

    def await_cached(patterns: str, count: int) -> None:
        node.call("CONFIG", "SET", "cache-keys", patterns)
        node.rig.until(f"{count} keys of {patterns}", lambda: node.info("cache_counted") and node.info("cache_used_keys") == count)

    await_cached("cache:*", 0)
    application("put", "Unprefixed")
    assert "no key matches" in await_warning(node, "CacheMatchesNothing")
    await_cached(r"products::SimpleKey\ *", SPRING_ENTRIES)
    application("template")
    await_cached(r"\xac\xed\x00\x05t??page:*", SPRING_ENTRIES)
    lasting = node.call("DBSIZE")
    application("put", "Prefixed", "Batches")
    await_cached("cache:*", SPRING_ENTRIES)

    send_all(node, (["MSET", *(word for n in range(first, first + 100) for word in (f"cache:products::{n:0128}", "v"))]
                    for first in range(0, options.entries, 100)))
    stored = node.call("DBSIZE")
    node.call("CONFIG", "SET", "client-query-buffer-limit", 100 * options.entries)
    error = application("clear")
    print(f"without batches: {error}")
    assert "too large" in error and node.info("oversized_requests") == 1 and node.call("DBSIZE") == stored
    assert application("clear", "Batches") == "cleared" and node.call("DBSIZE") == lasting


def tags(node: Node, _: argparse.Namespace) -> None:
    require_library("Laravel, Symfony and phpredis", "php", "-r",
                    "require 'Illuminate/autoload.php'; require 'Symfony/Component/Cache/autoload.php'; new Redis();")
    php = "php", SOURCES / "tags.php", node.port
    node.call("CONFIG", "SET", "cache-databases", 1)
    node.call("CONFIG", "SET", "cache-max-bytes", "1mb")
    node.call("CONFIG", "SET", "cache-evicts", "expiring")
    run(*php, "queue")
    for framework in "laravel", "symfony":
        evicted = node.info("cache_evicted_keys")
        before, stale = map(int, run(*php, framework).split())
        print(f"{framework}: {before} tagged entries have outlived the eviction, and {stale} their invalidation")
        assert before and not stale and node.info("cache_evicted_keys") > evicted
        assert not node.call("DBSIZE", db=1), "the cache was not cleared"
    assert node.call("LLEN", "queues:default") == 1
    assert not {"cache_popped_key", "cache_evicted_set"} & set(node.client().info("cache"))

    node.call("CONFIG", "SET", "cache-evicts", "all")
    print(f"symfony with cache-evicts all: {run(*php, 'symfony').split()[1]} entries are stale")
    assert "cache_evicted_set" in node.client().info("cache"), "no tag was evicted"
    assert "cache-evicts expiring" in await_warning(node, "CacheEvictsSets")
    run(*php, "queue", "/1")
    assert "queues:default" in await_warning(node, "CacheHasQueue")


def rails(node: Node, _: argparse.Namespace) -> None:
    require_library("ActiveSupport and redis-rb", "ruby", "-ractive_support", "-rredis", "-e", "")
    node.call("CONFIG", "SET", "cache-keys", "cache:*")
    node.call("CONFIG", "SET", "cache-max-bytes", "1mb")
    run("ruby", SOURCES / "rails.rb", node.port)
    assert node.info("cache_evicted_keys") and node.call("DBSIZE") == 1


def require_library(name: str, program: str, *probe: str) -> None:
    require(program)
    if subprocess.run([program, *probe], capture_output=True).returncode:
        raise Skipped(f"it needs {name} for {program}")


def await_warning(node: Node, name: str) -> str:
    """Returns what heartwood status prints then."""
    node.rig.until(name, lambda: f"warning_{name}" in node.client().info("server"), seconds=30)
    return run(*node.rig.heartwood, "status", "-h", HOST, "-p", node.port)
