"""Starts a cluster for the checks in Java that need one."""
from rig import ROOT, Rig, peer, require, run
from rig.builds import JAVA, java_with_tests_of
from rig.cluster import start_cluster
from rig.seeds import parse_with_seed


def differential(rig: Rig) -> None:
    rig.option("--commands", 1_000_000, "how many to compare")
    rig.option("--mistakes-every", 3, "one pass in so many has wrong arguments")
    rig.option("--redis", None, "the program to compare with, 7.4 or newer; default: that of .ci/install-servers")
    options = parse_with_seed(rig, runs_heartwood=True)
    redis = options.redis or peer("redis", "redis-server")
    require(redis)
    run(*java_with_tests_of("server/engine"), f"-Dredis.server={redis}", f"-Dmistakes.every={options.mistakes_every}",
        "heartwood.server.command.data.DifferentialRun", options.commands, options.seed,
        *(node.port for node in start_cluster(rig, "cluster", 3)), is_shown=True)


def redisson(rig: Rig) -> None:
    rig.parse()
    run(*redisson_command(rig, "RedissonCheck.java"), start_cluster(rig, "cluster", 1)[0].port, is_shown=True)


def redisson_command(rig: Rig, source: str) -> list[object]:
    sources, class_path = ROOT / "tests/src/test/redisson", rig.directory / "redisson-classpath.txt"
    if not class_path.exists():
        run("mvn", "-B", "-q", "dependency:build-classpath", f"-Dmdep.outputFile={class_path}", cwd=sources)
    return [JAVA, "-cp", class_path.read_text(), sources / source]
