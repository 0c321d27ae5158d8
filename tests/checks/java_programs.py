"""Runs the checks in Java that start their own servers."""
import re
from pathlib import Path

from rig import ROOT, Rig, peer, require, require_linux, run, run_shown
from rig.builds import BUILD_HELP, LAST_RELEASE, java_with_tests_of, launcher_of
from rig.servers import cluster_version_of, start_server
from rig.surefire import junit

TYPES = ["hash", "list", "set", "sorted-set", "stream", "geo",
         "old-consumers", "long-pending-list", "stream-with-gaps", "mass-expiry", "sparse-bitmap", "one-hash-tag"]
MIN_SIZE_RATIO = 10  # Between closer sizes, the next worse complexity hides in the allowance for caches.


def soak(rig: Rig, test: str, *properties: str) -> None:
    junit(rig, "tests", test, "-Dtest.limit=1 h", *properties)


def heavy_commands(rig: Rig) -> None:
    rig.option("--heaps", [256, 256, 256], "the megabytes of each node's heap", type=int)
    [source] = ROOT.glob("tests/src/test/java/**/HeavyCommandsSoak.java")
    rig.option("--only", [], "test methods; default: all", choices=re.findall(r"@Test\s+void (\w+)", source.read_text("utf-8")), metavar="TEST")
    options = rig.parse(runs_heartwood=False)
    soak(rig, ",".join(f"{source.stem}#{test}" for test in options.only) or source.stem, f"-Dheaps={','.join(map(str, options.heaps))}")


def once_kills(rig: Rig) -> None:
    rig.option("--seconds", 60, "of faults")
    soak(rig, "OnceKillsSoak", f"-Dchaos.seconds={rig.parse(runs_heartwood=False).seconds}")


def large_merge(rig: Rig) -> None:
    rig.option("--members", 2_000_000, "of the set; a multiple of 1,000", least=1000)
    rig.option("--nodes", 3, "of the cluster")
    options = rig.parse(runs_heartwood=False)
    soak(rig, "MergeSoak", f"-Dmerge.members={options.members}", f"-Dmerge.nodes={options.nodes}")


def large_import(rig: Rig) -> None:
    rig.option("--keys", 1_000_000, "in Redis; one more hash has five times as many fields")
    rig.option("--nodes", 3, "of the cluster")
    options = rig.parse(runs_heartwood=False)
    soak(rig, "MigrationSoak", f"-Dmigration.keys={options.keys}", f"-Dmigration.fields={5 * options.keys}",
         f"-Dmigration.nodes={options.nodes}", f"-Dredis.server={peer('redis', 'redis-server')}")


def undo_oracle(rig: Rig) -> None:
    rig.option("--seeds", 2000, "for each of the seven types, for expiring sessions, and for the printed commands")
    rig.option("--seed", 1, "the first one", least=0)
    rig.option("--cluster-version", None, "of the sequences of undos; with 8, the incidents in a row are only counted; default: the newest", type=int)
    options = rig.parse(runs_heartwood=False)
    junit(rig, "tests", "UndoOracleTest,PlanOracleTest,PlanModelTest,FinishedUndoTest,SecondIncidentTest,BadDeployTest,UndoAdviceTest,ExpiredAdviceTest",
          "-DexcludedGroups=nothing", "-Djunit.jupiter.execution.timeout.mode=disabled", f"-Doracle.seeds={options.seeds}",
          f"-Doracle.firstSeed={options.seed}", *[f"-Doracle.clusterVersion={options.cluster_version}"] * bool(options.cluster_version))


def last_night(rig: Rig) -> None:
    rig.option("--pictures", str(ROOT / "target/screenshots"), "the folder for the screenshots")
    options = rig.parse(runs_heartwood=False)
    require("chromium")
    junit(rig, "tests", "LastNight", f"-Dscreenshots.dir={Path(options.pictures).resolve()}")


def life(rig: Rig) -> None:
    """A seed draws the life of a drop-in from Step.java: writes, kills, damage, restores, other releases, and growth to three nodes.

    After each start, a model checks keys, logins and revisions. All runs in one JVM, so a kill tears no write.
    """
    rig.option("--seed", 1, "of the first life", least=0)
    rig.option("--lives", 100, "from 2,000 steps in all, each possible pair of steps must occur")
    rig.option("--steps", 20, "in each life")
    rig.option("--replay", [], "the steps of one life, as a failure prints them")
    rig.option("--release", LAST_RELEASE, f"for the step LAST_RELEASE: {BUILD_HELP}")
    rig.option("--plain", False, "leave out what needs root, Redis or the last release, as LifeTest does")
    options = rig.parse(runs_heartwood=False)
    release, flags = "", ["-ea:heartwood...", "-XX:TieredStopAtLevel=1", f"-Djava.io.tmpdir={rig.directory}"]
    if not options.plain:
        require_linux(as_root=True)
        require("redis-server", "setpriv", "unshare")
        (release,) = launcher_of(options.release)
        flags.append(f"-Dlife.releaseVersion={cluster_version_of(rig, [release])}")
    rig.directory.chmod(0o755)  # Another user must reach its volumes.
    own_mounts = [] if options.plain else ["unshare", "--mount"]
    run(*own_mounts, *java_with_tests_of("tests"), *flags, "heartwood.tests.life.Lives", release, options.seed,
        *([1, *options.replay] if options.replay else [options.lives, options.steps]), is_shown=True)


def replaced_files(rig: Rig) -> None:
    rig.option("--release", LAST_RELEASE, BUILD_HELP)
    rig.option("--only", [], "test methods; default: all")
    options = rig.parse(runs_heartwood=False)
    require("bindfs")
    (release,) = launcher_of(options.release)
    soak(rig, ",".join(f"ReplacedFilesTest#{test}" for test in options.only) or "ReplacedFilesTest", f"-Dreplaced.release={release}",
         "-Dreplacement.kinds=6")


def mutants(rig: Rig) -> None:
    rig.option("--only", [], "parts of the mutants' names; default: all")
    options = rig.parse("flags for heartwood simulate mutants, such as --seeds N")
    for choice in [["--only", name] for name in options.only] or [[]]:
        run(*rig.heartwood, "simulate", "mutants", "--root", ROOT, *choice, *options.rest, is_shown=True)


def lettuce(rig: Rig) -> None:
    rig.option("--seconds", 120, "of faults")
    rig.option("--threads", 32, "on the one connection to each node")
    rig.option("--reads", "rounds", "as in heartwood chaos", choices=["rounds", "lease", "follower"])
    rig.option("--seed", 1, "of the faults and the commands", least=0)
    options = rig.parse(runs_heartwood=False)
    run(*java_with_tests_of("tests"), "heartwood.tests.chaos.LettuceChaos", rig.directory,
        options.seconds, options.threads, options.reads, options.seed, is_shown=True)


def collections(rig: Rig) -> None:
    rig.option("--sizes", [100_000, 1_000_000], "multiples of 200", nargs=2, type=int)
    rig.option("--types", TYPES, "what to measure", choices=TYPES)
    rig.option("--commands", "", "a regular expression that selects commands, such as ^XTRIM")
    rig.option("--parts", ["cpu", "growth"], "a node's CPU time at the smaller size, and the growth", choices=["cpu", "growth"])
    options = rig.parse()
    rig.verdict.is_report = "growth" not in options.parts
    program, java = peer("redis", "redis-server"), java_with_tests_of("server/engine")
    if "cpu" in options.parts:
        require_linux()
        node = start_server(rig, "node")
        redis = start_server(rig, "redis", "--appendonly", "yes", "--appendfsync", "always", "--save", "",
                             "--auto-aof-rewrite-percentage", 0, program=[program])
        table = run_shown(*java, "heartwood.engine.command.data.CollectionCpuTimes", node.port, node.process.pid,
                          redis.port, redis.process.pid, options.sizes[0], options.commands, *options.types)
        rig.verdict.expect_judged("| `" in table, "cpu: no command matches the options")
    if "growth" in options.parts:
        table = run_shown(*java, f"-Dredis.server={program}", "heartwood.engine.command.data.CollectionBenchmark",
                          rig.directory, *options.sizes, options.commands, *options.types)
        rig.verdict.expect_judged("| `" in table, "growth: no command matches the options")
        rig.verdict.expect_judged(options.sizes[1] >= MIN_SIZE_RATIO * options.sizes[0], f"growth needs sizes {MIN_SIZE_RATIO} times apart")
        for failure in (rig.directory / "failures.txt").read_text().splitlines():
            rig.verdict.expect(False, failure)


def plans(rig: Rig) -> None:
    rig.option("--writes", 1_000_000, "keys, or versions of one counter", least=100)
    options = rig.parse(runs_heartwood=False)
    rig.verdict.is_report = True
    run(*java_with_tests_of("server/engine"), "heartwood.engine.command.data.history.merge.PlanBenchmark",
        rig.directory, options.writes, is_shown=True)


def tracing_cost(rig: Rig) -> None:
    rig.option("--writes", 2000, "with tracing off, and again with it on")
    options = rig.parse(runs_heartwood=False)
    counts = run_shown(*java_with_tests_of("tests"), "-XX:+UnlockExperimentalVMOptions", "-XX:+UseEpsilonGC", "-XX:-DoEscapeAnalysis",
                       "heartwood.tests.process.TracingCost", options.writes, cwd=rig.directory)
    rig.verdict.expect_judged(bool(re.search("objectsOn=[1-9]", counts)), "the count finds no objects even while tracing is on")
