"""Starts a cluster for the checks in Java that need one."""
from rig import Rig, peer, require, run
from rig.builds import java_with_tests_of
from rig.clients import redisson_command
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
        "heartwood.engine.command.data.DifferentialRun", options.commands, options.seed,
        *(node.port for node in start_cluster(rig, "cluster", 3)), is_shown=True)


def redisson(rig: Rig) -> None:
    rig.option("--rollback-on-error", "no", "the cluster's setting", choices=["no", "scripts", "yes"])
    options = rig.parse()
    node = start_cluster(rig, "cluster", 1)[0]
    if options.rollback_on_error != "no":
        node.call("CONFIG", "SET", "rollback-on-error", options.rollback_on_error)
    run(*redisson_command(rig, "RedissonCheck.java"), node.port, is_shown=True)
