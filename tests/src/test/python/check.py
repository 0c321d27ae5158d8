"""usage: tests/check NAME ... [OPTION ...]

Runs long checks and benchmarks. Each of them gets the options, which tests/check NAME --help lists.
A check whose tool is missing is skipped. With CI=true it fails instead.
Exit codes: 0 passed or skipped, 1 failed, 2 wrong usage.
"""
import importlib
import itertools
import os
import signal
import sys
import time
import traceback

from rig import Failed, Rig, Skipped

# Each check has a module, and in it a function with the check's name.
GROUPS = {
    "Checks": {
        "upgrade": ("upgrade", "a rolling upgrade from the last release under load, and the way back"),
        "largest": ("largest", "the largest transactions, scripts and waits of earlier releases still run"),
        "power-loss": ("power_loss", "nodes and tools lose all that they have not synced; needs root"),
        "damage": ("damage", "seeded faults in the files of one node, which the cluster must repair"),
        "full-disk": ("full_disk", "snapshots and a backup under load, on disks that are three quarters full; needs root"),
        "shared-faults": ("shared_faults", "slow disks and passing faults on all nodes at once, and restored volumes; needs root"),
        "uploads": ("crowds", "thousands of half-sent requests at a node of 512 MB"),
        "hoarders": ("crowds", "idle clients fill all their shares of a heap of 512 MB, and the largest write still fits"),
        "large-replies": ("large_replies", "16 clients each ask for 120 MB from nodes of 512 MB"),
        "reconnects": ("crowds", "10,000 clients connect at once, beside Redis and with TLS"),
        "backup": ("backup", "backup and restore under load"),
        "standby": ("standby", "a learner behind a slow link, and its promotion"),
        "runaway": ("runaway", "endless scripts of one user must not occupy the cluster"),
        "sweep": ("sweep", "no variant of a command or of a Lua function may stall a node, or fill its heap"),
        "false-alarm": ("health", "full load and a CPU hog must not make the watchdog replace a leader"),
        "rollout": ("health", "a rolling restart that trusts /readyz, while a follower needs a slow snapshot"),
        "moved-peers": ("links", "a rollout with new addresses and resolvers that are 30 seconds behind; needs root"),
        "lossy-links": ("links", "waiting workers while 1 % and 5 % of the packets between nodes are lost; needs root"),
        "diff-copy": ("diffs", "a copy of all types from the diffs of the change feed, while leaders are killed"),
        "frameworks": ("frameworks", "Celery, RQ and Sidekiq while leaders are killed"),
        "applications": ("applications", "SeaweedFS, Nchan and Redisson's expiry listener beside Redis, while leaders are killed"),
        "init-sentinel": ("applications", "a Sentinel client of init's cluster, with TLS, while each node dies in turn"),
        "connect": ("connect", "the programs of docs/connect.md, while one leader is killed and another one hangs"),
        "shards": ("shards", "the manual's recipe for two clusters behind nutcracker, while a leader is killed"),
        "search-clients": ("search_clients", "Redis OM, LangGraph, LangChain and Spring AI, and a run while leaders are killed"),
        "lettuce": ("java_programs", "32 threads on one Lettuce connection must be linearizable through pauses and partitions"),
        "redisson": ("java_clients", "Redisson's Bloom filter and bit set"),
        "differential": ("java_clients", "random commands, whose replies must equal those of redis-server"),
        "soak": ("java_programs", "the soak tests: heavy commands, ONCE, merges and imports at full size"),
        "weekly-tests": ("java_programs", "the tests with the tag weekly, which are too long for the CI of each commit"),
        "steady": ("steady", "an hour of mixed load with full history: memory, files and p99 must level off"),
        "hot-undo": ("hot_undo", "a preview and a rewind beside a hot key must not delay other clients"),
        "cleanup": ("cleanup", "destroying a group with a million pending entries, and large trims, must not delay other clients"),
        "history-size": ("history_size", "history lasts as long as history-max-bytes allows, stays near it, and reports its size"),
        "undo-oracle": ("java_programs", "an undo by writer must equal the replay without that writer, or name the key"),
        "search-answers": ("search_queries", "replays a file of RediSearch's recorded answers"),
        "search-fuzz": ("search_queries", "damaged queries for ten minutes, under a small heap"),
        "search-model": ("search_queries", "each search must equal a plain scan, now and at past moments"),
        "new-seeds": ("new_seeds", "every mode of the simulation, from a seed that the commit gives"),
        "seeded-tests": ("new_seeds", "the randomized tests with real nodes and the fuzzers, with such a seed"),
        "mutants": ("java_programs", "planted bugs, which the simulation must find"),
    },
    "Packages": {
        "tarball": ("packages", "the tarball in a read-only folder"),
        "second-year": ("second_year", "the manual's commands for init's cluster, from renewal to a restore; needs root"),
        "deb": ("packages", "installs the Debian package on this machine, and removes it; needs root"),
        "image": ("packages", "the container image; needs root"),
        "drop-in": ("drop_in", "the image in place of Redis and Valkey, with their commands and volumes; needs root"),
        "arm64": ("packages", "the tarball on an emulated ARM64"),
        "embedded": ("packages", "the embedded jar in a user's Maven project"),
        "release": ("release", "builds a release, and publishes it to a registry and a stub of GitHub on loopback; needs root"),
        "memory": ("packages", "a node stays within the memory that it is given"),
        "helm": ("packages", "the chart in a Kubernetes control plane"),
        "helm-pods": ("packages", "the chart's pods under load; needs root"),
    },
    "Benchmarks": {
        "speed": ("speed", "throughput of three nodes beside Redis and etcd"),
        "failover": ("failover", "the pause and the lost writes after kill -9 of the leader, beside etcd and Sentinel"),
        "zones": ("zones", "latency in round trips between distant nodes, beside etcd"),
        "client-speed": ("client_speed", "throughput with BullMQ or redis-benchmark beside Redis"),
        "footprint": ("footprint", "the memory of a node under load and at rest"),
        "cold-start": ("cold_start", "the first SETs of a new cluster, against its warm rate"),
        "json-speed": ("json_speed", "CPU time of JSON commands beside Kvrocks"),
        "search-speed": ("search_speed", "CPU time of indexed writes and searches beside Kvrocks"),
        "sessions": ("sessions", "CPU time of expiring sessions among 5 million keys, beside Kvrocks"),
        "cpu-cost": ("cpu_cost", "CPU time of SET, GET, HSET, LPUSH, ZADD, XADD and EVAL beside the last release"),
        "waiting": ("waiting", "CPU time of blocked clients, while idle and for each job, beside Redis"),
        "restore-speed": ("restore_speed", "a restore of 1,000 segments from a slow mock of S3, beside the last release"),
        "show-cost": ("diffs", "TIMELINE SHOW in keys of a thousand and of a million elements"),
        "tls-cost": ("tls_cost", "throughput with and without TLS"),
        "tracing-cost": ("java_programs", "tracing must allocate nothing while it is off"),
        "collections": ("java_programs", "how the cost of each command grows with its collection, beside Redis"),
        "growth": ("growth", "SET, a restart and a defrag with millions of keys"),
    },
}
CHECKS = {name: check for group in GROUPS.values() for name, check in group.items()}


def run(name: str, arguments: list[str]) -> None:
    module, summary = CHECKS[name]
    try:
        function = getattr(importlib.import_module(module), name.replace("-", "_"))
    except ModuleNotFoundError as error:
        if error.name != "redis":
            raise
        raise Skipped(f"it needs redis-py for {sys.executable}") from None
    with Rig(name, summary, arguments) as rig:
        function(rig)


def passes(name: str, arguments: list[str]) -> bool:
    began = time.monotonic()
    try:
        run(name, arguments)
    except Exception as error:
        is_skipped = isinstance(error, Skipped) and os.environ.get("CI") != "true"
        if not isinstance(error, (Failed, Skipped)):
            traceback.print_exc()
        print(f"{name}: {'skipped' if is_skipped else 'FAILED'}: {error}", file=sys.stderr)
        return is_skipped
    print(f"{name}: passed in {time.monotonic() - began:.0f} s", file=sys.stderr)
    return True


def main(words: list[str]) -> int:
    if words in ([], ["-h"], ["--help"]):
        print(__doc__, end="")
        for title, group in GROUPS.items():
            print(f"\n{title}:", *(f"  {name:16}{summary}" for name, (_, summary) in group.items()), sep="\n")
        return 0
    names = list(itertools.takewhile(lambda word: word in CHECKS, words))
    if not names:
        print(f"There is no check {words[0]}. Run tests/check to list them.", file=sys.stderr)
        return 2
    os.environ.pop("REDISCLI_AUTH", None)  # The tools would send it to servers without a password.
    for number in signal.SIGINT, signal.SIGTERM, signal.SIGHUP:
        signal.signal(number, lambda *_: sys.exit("interrupted"))  # The rig cleans up then too.
    results = [passes(name, words[len(names):]) for name in names]
    return 0 if all(results) else 1


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
