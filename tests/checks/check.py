"""usage: tests/check NAME ... [OPTION ...]
       tests/check --short [--fresh] [NAME ...]

Runs long checks, or single cases of them. Each case gets the options, which tests/check CASE --help lists.
If a check and its case have one name, that name means the case when options follow. CHECK/CASE always does.
A case whose tool is missing is skipped. With CI=true it fails instead.

--short runs the named cases, or all checks, in their short forms. It goes on where it stopped: a case that has passed
with the same sources and sizes does not run again. --fresh forgets those verdicts.

Exit codes: 0 passed, 1 failed, 2 wrong usage, 3 unjudged. Inconclusive and skipped are 3 with --short, otherwise 0.
"""
import collections
import importlib
import itertools
import json
import os
import shlex
import signal
import sys
import time
import traceback
from collections.abc import Callable
from typing import NamedTuple, Optional

from rig import ROOT, Failed, Rig, Skipped, checkout, network
from rig.builds import LAST_RELEASE
from rig.verdict import PASSES

KEPT_VERDICTS = ROOT / "target/check-verdicts"
# These change what a case runs, so a verdict names them.
VARIABLES = "JAVA_HOME", "HEARTWOOD_OPTS", "HEARTWOOD_MEMORY"


class Case(NamedTuple):
    module: str  # It has a function with the case's name.
    summary: str
    short: str  # The options of --short. They choose fewer parts or smaller sizes, and keep every limit. Without any, it runs whole.


# weekly.yml runs each check.
CHECKS = {
    "upgrade": {
        "upgrade": Case("upgrade", "a rolling upgrade from the last release under load, and the way back", "--keys 200"),
        "round-trip": Case("round_trip", "three nodes and a drop-in go from the last release to this build and back, under load",
                           "--keys 200"),
        "kept-defaults": Case("kept_defaults", "an upgrade and a restore keep the mode, the passwords and the rights of 0.11.0", ""),
        "refused-upgrade": Case("refused_upgrade", "a rolling upgrade below cluster version 11 is refused, and each remedy works",
                                "--parts ignored held-follower held-upgraded"),
        "old-logs": Case("old_logs", "killed clusters of 0.1.0, 0.5.0 and 0.10.0 start with two nodes of this build, and lose nothing",
                         "--rounds 1"),
        "founding": Case("founding", "two of three members serve every command, and the third joins or is refused with its reason",
                         "--parts smaller old too-small"),
        "cache-upgrade": Case("cache_app", "a drop-in of 0.9.0 with maxmemory loses no key, and obeys new lines for a cache", ""),
        "pattern-upgrade": Case("cache_app", "a lone * that 0.10.0 has stored evicts nothing, and makes the status unhealthy", ""),
        "largest": Case("largest", "the largest transactions, scripts and waits of earlier releases still run",
                        f"--shapes multi-values blpop-workers --memory 512m --releases {LAST_RELEASE}"),
    },
    "seeds": {
        "new-seeds": Case("new_seeds", "every mode of the simulation, from a seed that the commit gives", "--seconds 10"),
        "seeded-tests": Case("new_seeds", "the randomized tests with real nodes and the fuzzers, with such a seed",
                             "--only PeerFrameTest RespFuzzerTest JsonFuzzTest WakeUpTest HistoryAgreementTest --fuzz-seconds 2"),
        "shuffled": Case("new_seeds", "the tests of mvn verify, in an order that such a seed draws", "--modules server/engine"),
        "undo-oracle": Case("java_programs", "an undo by name, address, connection or command must equal the replay without those writes, or name the key", "--seeds 120"),
        "incidents": Case("incidents", "heartwood diff, writers and status must find planted incidents among unnamed clients, and print exact undos",
                          "--seeds 11 --failovers 1 --queues 3 --minutes 20"),
        "search-model": Case("search_queries", "each search must equal a plain scan, now and at past moments", "--seeds 5"),
        "search-fuzz": Case("search_queries", "damaged queries for ten minutes, under a small heap", "--seconds 15"),
        "differential": Case("java_clients", "random commands, whose replies must equal those of redis-server", "--commands 20000"),
    },
    "mutants": {
        "mutants": Case("java_programs", "planted bugs, which the simulation must find",
                        "--only 'commits without a majority' 'founds in one phase' 'expires by the local clock' "
                        "'eviction: a cache database makes every key evictable' "
                        "'a no-op is judged again, and logged late' 'a retry runs as a new call'"),
    },
    "disks": {
        "power-loss": Case("power_loss", "nodes and tools lose all that they have not synced; needs root", "--cuts 9"),
        "damage": Case("damage", "seeded faults in the files of one node, which the cluster must repair", "--clusters 1 --rounds 3"),
        "damage-alone": Case("damage", "such faults in a node without peers, and copies of a running one", "--faults 20 --copies 5"),
        "rivals": Case("rivals", "two clusters under one name, in each order of starts and behind a partition",
                       "--parts processes --rounds 1"),
        "replaced-files": Case("java_programs", "each tool that replaces files, on FUSE, and with the last release after each step",
                               "--only worksOnFuse"),
        "life": Case("java_programs", "seeded lives of a drop-in, with crashes, copies, tools and upgrades in any order; needs root",
                     "--lives 4 --steps 12"),
        "full-disk": Case("full_disk", "snapshots and a backup under load, on disks that are three quarters full; needs root",
                          "--cases full --megabytes 640"),
        "small-disk": Case("small_disk", "history gives way to writes on a disk of 1 GB, but not to another program; needs root",
                           "--cases alone --megabytes 512 --traffic 500 --rate 15 --seconds 6"),
        "aged-disk": Case("aged_disk", "a drop-in saves, erases, loads and salvages on a disk that history has filled; needs root",
                          "--cases aged --megabytes 512 --traffic 600"),
        "cache-app": Case("cache_app", "Django's cache and RQ's jobs share nodes with 512 MB of memory and of disk; needs root",
                          "--traffic 600 --kills 2"),
        "cache-space": Case("cache_space", "a queue, an order and undone mass deletions beside a full cache, under a quota and on small disks; needs root",
                            "--runs 2 --values 1400 100000 --caps quota drop-in --seconds 40 --undo-caps quota"),
        "last-night": Case("java_programs", "the dashboard shows a stall, a setting, a full disk, a bad deploy, a crash, failed logins and a downtime",
                           ""),
        "prefixes": Case("usage", "heartwood usage names the largest prefixes among a million keys", "--keys 200000"),
        "reclaim": Case("usage", "heartwood erase --delete empties a full disk, also after an interruption; needs root", "--megabytes 512"),
        "shared-faults": Case("shared_faults", "slow disks and passing faults on all nodes at once, and restored volumes; needs root",
                              "--cases fsync-500-kill read-error-kill"),
    },
    "network": {
        "false-alarm": Case("health", "full load and a CPU hog must not make the watchdog replace a leader", "--seconds 30"),
        "rollout": Case("health", "a rolling restart that trusts /readyz, while a follower needs a slow snapshot", "--megabytes 10"),
        "moved-peers": Case("links", "a rollout with new addresses and resolvers that are 30 seconds behind; needs root", "--lag 15"),
        "lossy-links": Case("links", "waiting workers while 1 % and 5 % of the packets between nodes are lost; needs root", "--seconds 15"),
        "old-commands": Case("old_commands", "a thawed node overwrites nothing, and no write of a refused pipeline has run",
                             "--seconds 1 2 --rounds 1"),
        "late-no-ops": Case("timeouts", "a timed-out RPOP or DEL must not take a later job or lock, while the leader pauses",
                            "--rounds 60"),
        "standby": Case("standby", "a learner behind a slow link, and its promotion", "--rounds 3 --requests 3000"),
        "lettuce": Case("java_programs", "32 threads on one Lettuce connection must be linearizable through pauses and partitions",
                        "--seconds 20"),
        "feed-cursor": Case("changes_tool", "heartwood changes --cursor-file misses nothing, while it and the leader are killed", "--kills 2"),
        "diff-copy": Case("diffs", "a copy of all types from the diffs of the change feed, while leaders are killed",
                          "--kills 2 --writes 2000"),
    },
    "limits": {
        "hosts": Case("hosts", "a node without IPv6, locks, mapped files or enough address space serves, or names the remedy",
                      "--only 'export HOST_LACKS=ipv6' 'export HOST_LACKS=locks' 'ulimit -n 80'"),
        "no-unsafe": Case("hosts", "a node writes, restarts and reads on JDK 25 with sun.misc.Unsafe denied", ""),
        "uploads": Case("crowds", "thousands of half-sent requests at a node of 512 MB", ""),
        "hoarders": Case("crowds", "idle clients fill all their shares of a heap of 512 MB, and the largest write still fits",
                         "--parts short-keys"),
        "large-replies": Case("large_replies", "16 clients each ask for 120 MB from nodes of 512 MB", "--cases mget write --clients 8"),
        "broadcasts": Case("broadcasts", "bursts and floods of messages must reach each subscriber that reads, on small nodes",
                           "--parts bursts bystanders --memory 384m --processors 8"),
        "reconnects": Case("crowds", "10,000 clients connect at once, beside Redis and with TLS", "--clients 2000"),
        "runaway": Case("runaway", "endless scripts must not stop other clients, and can be killed",
                        "--cases kills crowd routine same-calls rewrites times"),
        "sweep": Case("sweep", "no variant of a command or of a Lua function may stall a node, or fill its heap", "--every 40 --slowest 2"),
        "writers": Case("many_writes", "heartwood writers reads a million changes in two seconds, and ten million in the same memory",
                        "--changes 100000"),
        "diff-cost": Case("many_writes", "heartwood diff sums up 100,000 changed hashes in three seconds, and a million in the same memory",
                          "--hashes 20000"),
        "sandbox-speed": Case("beyond_retention", "a sandbox of a million keys answers within 15 seconds", "--keys 100000 --rounds 1"),
        "copy-speed": Case("beyond_retention", "heartwood copy moves 20,000 small keys a second between warm nodes, and works in a heap of 16 MB",
                           "--keys 300000 --elements 200000"),
        "csv-speed": Case("changes_tool", "heartwood changes --csv writes 50,000 rows a second, and five times as many in the same memory",
                          "--rows 30000"),
        "field-undo": Case("field_undo", "an undo of one field of 50,000 writes less than 100 KB", "--fields 10000"),
        "hot-undo": Case("hot_undo", "a preview and a rewind beside a hot key must not delay other clients", "--increments 200000"),
        "cleanup": Case("cleanup", "a small node erases a million keys; large trims and a destroyed group delay no other client",
                        "--parts erase stream --erased 100000 --pending 200000 --trimmed 80000"),
    },
    "clients": {
        "frameworks": Case("frameworks", "libraries from Celery to Socket.IO: a second start, kills of the leader, and cluster mode",
                           "--kills 2 --only celery rq sidekiq socket.io redisvl glide-patient redis-py-cache merged-replies"),
        "applications": Case("applications", "SeaweedFS, Nchan and Redisson's expiry listener beside Redis, while leaders are killed",
                             "--only nchan redisson"),
        "pages": Case("pages", "an edit and an undo in Chromium and Firefox while the leader dies, with init's TLS and behind nginx",
                      "--parts chromium-direct firefox-nginx"),
        "init-sentinel": Case("applications", "a Sentinel client of init's cluster, with TLS, while each node dies in turn", ""),
        "sentinel-clients": Case("sentinel_clients", "seven libraries with their defaults beside Redis, while the master is killed, frozen or switched",
                                 "--faults kill freeze switch"),
        "csv-readers": Case("changes_tool", "Python and SQLite get the stored bytes from heartwood changes --csv, and LibreOffice runs no formula", ""),
        "connect": Case("connect", "the programs of docs/start/connect.md, while one leader is killed and another one hangs", "--only Python Go"),
        "application-users": Case("application_users", "each user that the manual creates for an application runs BullMQ, Sidekiq and Celery", ""),
        "retried-scripts": Case("timeouts", "a long script that redis-py calls once, and retries by default, takes effect once",
                                "--seconds 8 --through follower"),
        "shards": Case("shards", "the manual's recipe for two clusters behind nutcracker, while a leader is killed", ""),
        "search-clients": Case("search_clients", "Redis OM, LangGraph, LangChain and Spring AI, with each kind of query",
                               "--only redis-py redis-om langchain"),
        "cache-recipes": Case("cache_recipes", "the cache's recipes with Spring Boot, Laravel, Symfony and Rails", "--entries 50000"),
        "redisson": Case("java_clients", "Redisson's Bloom filter and bit set", ""),
    },
    "soak": {
        "heavy-commands": Case("java_programs", "commands that need much memory or time, on three nodes with small heaps",
                               "--only aTransactionOfCopies aScriptConcatenates"),
        "once-kills": Case("java_programs", "clients that count with ONCE and WATCH must count exactly while nodes are killed",
                           "--seconds 15"),
        "large-merge": Case("java_programs", "an undo merges a set of two million members while a client writes it", "--members 100000"),
        "large-import": Case("java_programs", "a busy Redis arrives whole, although the importer and the leader are killed",
                             "--keys 50000"),
        "steady": Case("steady", "an hour of mixed load with full history: memory and files must level off",
                       "--seconds 88 --samples 22 --keys 2000 --history 4mb --log 4mb --ttl 5s"),
        "history-size": Case("history_size", "history lasts as long as history-max-bytes allows, stays near it, and reports its size",
                             "--cases setbit dense large --limit 16 --seconds 45 --times 5 --rate 2"),
        "rewrites": Case("rewrites", "rewritten values keep their differences: bytes, CPU time, the reach of an undo, the file, and erase",
                         "--parts erase cost --loads 2.1KB setbit --rounds 3 --checkpoints 1"),
        "backup": Case("backup", "backup and restore under load", "disaster --keys 10000 --rate 1000 --seconds 4"),
        "last-week": Case("beyond_retention", "a sandbox names an incident that has left the history, and a killed copy repairs it under traffic",
                          "--seeds 1 --keys 5000"),
        "sandbox-safety": Case("beyond_retention", "a sandbox of a secured cluster needs a login, leaves its source alone, and leaves no data", ""),
    },
    "cost": {
        "at-rest": Case("at_rest", "CPU time and wake-ups of idle nodes, beside the last release and Redis", "--loads alone --seconds 15"),
        "search-speed": Case("search_speed", "CPU time of indexed writes and searches beside the last release and Kvrocks",
                             "--rounds 3 --documents 5000 --parts history vectors"),
        "waiting": Case("waiting", "CPU time of blocked clients, while idle and for each job, beside the last release and Redis",
                        "--rounds 3 --turns 3 --jobs queues --idle '1,000 clients in BLPOP' '1,000 clients with CLAIM'"),
        "fan-out": Case("fan_out", "CPU time of each delivered message, beside Redis and the last release", "--rounds 3 --turns 1"),
        "cache-speed": Case("cache_speed", "the cache's hit ratio, size under load, CPU time and heap, beside Redis and the last release",
                            "--parts size evicting sparse --megabytes 20 --requests 40000 --value-bytes 100 --others 100000"),
        "pipelines": Case("pipelines", "log entries and read rounds of a pipeline, for each pair of command classes", ""),
        "collections": Case("java_programs", "how the cost of each command grows with its collection, beside Redis",
                            "--parts growth --types hash sorted-set --sizes 40000 400000 --commands '^(HGET|HSET|HDEL|ZADD|ZRANK|ZREM) '"),
        "feed-cost": Case("diffs", "CPU time of an entry of the feed with diffs, beside the last release", "--rounds 3"),
        "show-cost": Case("diffs", "TIMELINE SHOW in keys of a thousand and of a million elements", "--elements 100000"),
        "trickle": Case("trickle", "syncs and written bytes of five commands a second, beside the last release and Redis; needs root",
                        "--seconds 60"),
        "footprint": Case("footprint", "the memory of a node under load and at rest, beside the last release", "--sets 1000000"),
        "start-time": Case("start_time", "the start of a node, empty and with data, with and without TLS, beside the last release",
                           "--rounds 5 --keys 20000"),
        "tool-start": Case("start_time", "the CPU time of cli, status and other short tools, in a checkout and from a tarball, beside 0.11.0",
                           "--rounds 3 --tools cli status"),
        "first-minute": Case("first_minute", "the image's start and first jobs beside 0.8.0, and an AOT cache that does not fit; needs root",
                             "--parts misfits"),
        "author-cost": Case("author_cost", "the bytes, CPU time and memory that its address and connection add to a SET",
                            "--rounds 3 --pipelines 16 --count 40000 --connections 40000"),
        "write-cost": Case("write_cost", "the CPU time and history of SET, HSET, a transaction and a script, beside 0.11.0",
                           "--rounds 3 --loads HSET MULTI --count 40000"),
        "corner-cost": Case("corner_cost", "the CPU time of ACL SETUSER among 10,000 users, of INFO, long scripts and a summary",
                            "--rounds 3 --parts info zincrby"),
        "no-op-cost": Case("no_op_cost", "the CPU time and log entries of writes that change nothing, beside Redis",
                           "--rounds 3 --loads XREADGROUP LTRIM EXPIRE-GT"),
        "read-cost": Case("read_cost", "the CPU time of small reads of collections without pipelines, beside 0.11.0",
                          "--rounds 3 --loads HGETALL GET"),
        "tracing-cost": Case("java_programs", "tracing must allocate nothing while it is off", "--writes 500"),
    },
    "packages": {
        "readme": Case("readme", "the README's failover and undo, from the tarball and from a fresh clone", "--sources tarball"),
        "second-year": Case("second_year", "the manual's commands for init's cluster, from renewal to a restore; needs root",
                            "--steps renewal restore"),
        "drop-in": Case("drop_in", "the image in place of Redis and Valkey, with their commands and volumes; needs root",
                        "--parts redis-volume --step 4"),
        "drop-in-dump": Case("drop_in_dump", "the image's files for Redis: the way back, backups, kills and speed; needs root",
                             "--parts backups"),
        "switch": Case("switch", "import --check, its advice and the switch, for set-ups of Redis and Valkey: the verdict must come true",
                       "--only deleted-string renamed-unseen valkey-exporter socket-only"),
        "guide": Case("guide", "the Compose guides for one node and for three beside an application, with undos in Chromium; needs root",
                      "--steps before-you-switch switch undo-a-mistake back-up-and-restore upgrade"
                      " grow-to-three-nodes try-a-failover"),
        "slips": Case("slips", "a reader of those guides makes one seeded slip, and follows the printed advice; needs root",
                      "--seed 4 --count 1"),
        "arm64": Case("packages", "the tarball on an emulated ARM64", ""),
        "dockerfile": Case("dockerfile", "buildah builds both targets on stand-ins for the base images, and drop-in runs; needs root",
                           "--parts redis-volume --step 4"),
        "release": Case("release", "builds, installs and tests all packages, and publishes them to stubs on loopback; needs root", ""),
        "memory": Case("packages", "a node stays within the memory that it is given", ""),
        "helm": Case("packages", "the chart in a Kubernetes control plane", ""),
        "helm-peers": Case("packages", "a new cluster's peers need a certificate or an explicit value, and an upgrade needs neither", ""),
        "helm-rollouts": Case("packages", "a wrong image stays on one pod, also with the deletions of Kubernetes 1.37", ""),
        "helm-pods": Case("packages", "the chart's pods under load; needs root", ""),
    },
    "builds": {
        "rebuild": Case("rebuild", "after an edit, ./heartwood keeps the lower modules and nothing stale; its time beside the last release",
                        "--parts stale"),
        "proxy": Case("proxy", "./heartwood downloads through https_proxy, obeys no_proxy and settings.xml, and shows no password", ""),
        "stranger": Case("stranger", "mvn verify on JDK 25, without root, Redis or GNU's options", "--tests SalvageTest,ReplacedFilesTest"),
        "next-year": Case("stranger", "mvn verify with the clock a year ahead", "--tests ReleasedDataTest,CertsCommandTest"),
    },
    "reports": {
        "one-node": Case("one_node", "rate and CPU time of common commands on one node, beside Redis and the last release",
                         "--loads GET SET --clients 50x16 --rounds 3"),
        "json-speed": Case("json_speed", "CPU time of JSON commands beside the last release and Kvrocks",
                           "--rounds 3 --warm-up 20 --sizes '1 KB'"),
        "speed": Case("speed", "the speed table: one node and three beside Redis and etcd",
                      "--rows SET ZADD --rounds 2 --seconds 1 --warm-up 1 --keys 2000"),
        "three-nodes": Case("three_nodes", "the rate of three nodes beside 0.11.0, one Redis and optionally RedisRaft",
                            "--loads GET-10KB ZADD --rounds 2 --seconds 1 --warm-up 1 --keys 2000"),
        "many-cores": Case("three_nodes", "the busiest thread of three nodes, and the rate that it would allow on 16 cores",
                           "--loads SET --rounds 2 --seconds 1 --warm-up 1 --keys 2000"),
        "failover": Case("failover", "the pause and the lost writes after kill -9 of the leader, beside etcd and Sentinel",
                         "--kills 3 --etcd-kills 0 --sentinel-kills 0"),
        "zones": Case("zones", "latency in round trips between distant nodes, beside etcd",
                      "--round-trip-ms 8 --no-etcd --load-ms 400 --warm-up-ms 600"),
        "client-speed": Case("client_speed", "throughput with BullMQ or redis-benchmark beside Redis",
                             "--count 2000 --rounds 3 --warm-up-rounds 1"),
        "default-benchmark": Case("default_benchmark", "every row of a default redis-benchmark, beside a Redis that fsyncs",
                                  "--requests 2000 --rounds 1"),
        "cold-start": Case("cold_start", "the first SETs of a new cluster, against its warm rate",
                           "--rounds 1 --sets 20000 --idle-seconds 5"),
        "sessions": Case("sessions", "CPU time of expiring sessions among 5 million keys, beside Kvrocks",
                         "--keys 200000 --ttl 5 --checkpoints 1"),
        "restore-speed": Case("restore_speed", "a restore of 1,000 segments from a slow mock of S3, beside the last release",
                              "--segments 400 --delay 100"),
        "tls-cost": Case("tls_cost", "throughput with and without TLS", "--warm-up-rounds 1 --count 4000"),
        "growth": Case("growth", "GET, SET, memory, files, a restart and a defrag with millions of keys",
                       "--keys 100000 --sets 90000 --gets 100000 --scrub --defrag"),
    },
}
# These need a file from outside, so no workflow runs them.
TOOLS = {
    "search-answers": Case("search_queries", "replays a file of RediSearch's recorded answers", ""),
}
CASES = {name: case for cases in CHECKS.values() for name, case in cases.items()} | TOOLS


def cases_of(word: str, has_options: bool = False) -> list[str]:
    check, _, case = word.partition("/")
    if case in CHECKS.get(check, {}):
        return [case]
    return [word] if word in CASES and (has_options or word not in CHECKS) else list(CHECKS.get(word, {}))


def function_of(name: str) -> Callable[[Rig], None]:
    try:
        function: Callable[[Rig], None] = getattr(importlib.import_module(CASES[name].module), name.replace("-", "_"))
        return function
    except ModuleNotFoundError as error:
        if error.name != "redis":
            raise
        raise Skipped(f"it needs redis-py for {sys.executable}") from None


def run(rig: Rig, function: Callable[[Rig], object]) -> tuple[str, list[str]]:
    """Returns the verdict in one word, and its reasons."""
    verdict = rig.verdict
    verdict.is_report = rig.name in CHECKS["reports"]
    try:
        with rig:
            function(rig)
    except Skipped as lack:
        (verdict.failures if os.environ.get("CI") == "true" and rig.name not in TOOLS else verdict.lacks).append(str(lack))
    except Exception as error:
        if not isinstance(error, Failed):
            traceback.print_exc()
        verdict.failures.append(str(error) or repr(error))
    return verdict.word(), verdict.reasons()


class Result(NamedTuple):
    case: str
    arguments: list[str]  # With the commit, they decide the sizes.
    commit: str
    variables: str
    sizes: str
    word: str
    seconds: int
    reasons: list[str]

    def __str__(self) -> str:
        return "\n  ".join([f"{self.case}: {self.word} in {self.seconds} s", f"commit: {self.commit}", f"sizes: {self.sizes}",
                            *[f"variables: {self.variables}"] * bool(self.variables), *self.reasons])


def variables(case: str) -> str:
    names = [*VARIABLES, *["SEARCH_ANSWERS"] * (case == "search-answers")]
    return " ".join(f"{name}={shlex.quote(os.environ[name])}" for name in names if os.environ.get(name))


def run_with_help(rig: Rig) -> None:
    """The case's --help ends with the text that describes its function, or else its module."""
    function = function_of(rig.name)
    rig.parser.epilog = (function.__doc__ or sys.modules[function.__module__].__doc__ or "")
    function(rig)


def run_case(case: str, arguments: list[str]) -> Result:
    began, commit, given = time.monotonic(), checkout.describe(ROOT), variables(case)
    rig = Rig(case, CASES[case].summary, arguments)
    word, reasons = run(rig, run_with_help)
    if checkout.describe(ROOT) != commit:
        commit += ", changed during the run"  # No checkout has this name, so the verdict is never reused.
    result = Result(case, arguments, commit, given, rig.sizes(), word, round(time.monotonic() - began), reasons)
    print(f"\n{result}", file=sys.stderr)  # Maven does not end its last line.
    if word == "inconclusive" and os.environ.get("GITHUB_ACTIONS"):  # The job is green all the same.
        print(f"::warning title={case}::{reasons[0]}")
    return result


def earlier_pass(case: str, commit: str) -> Optional[Result]:
    try:
        kept = Result(**json.loads((KEPT_VERDICTS / f"{case}.json").read_text()))
    except (FileNotFoundError, ValueError, TypeError):  # Also a torn file, or that of another version.
        return None
    is_same = (kept.arguments, kept.commit, kept.variables) == (shlex.split(CASES[case].short), commit, variables(case))
    return kept._replace(reasons=[*kept.reasons, "reused from an earlier run"]) if is_same and kept.word in PASSES else None


def run_short(cases: list[str], is_fresh: bool) -> list[Result]:
    commit = checkout.describe(ROOT)
    results = {case: kept for case in cases if not is_fresh and (kept := earlier_pass(case, commit))}
    if results:
        print(*results.values(), f"Reused {len(results)} of {len(cases)} verdicts from {KEPT_VERDICTS}. To start afresh, add --fresh.",
              sep="\n", file=sys.stderr)
    pending = [case for case in cases if case not in results]
    for case in pending:  # After an interruption, these must run again.
        (KEPT_VERDICTS / f"{case}.json").unlink(missing_ok=True)
    for case in pending:
        print(f"\n[{len(results) + 1}/{len(cases)}] {case}", file=sys.stderr)
        results[case] = run_case(case, shlex.split(CASES[case].short))
        KEPT_VERDICTS.mkdir(parents=True, exist_ok=True)
        (KEPT_VERDICTS / f"{case}.json").write_text(json.dumps(results[case]._asdict()))
    return [results[case] for case in cases]


def run_given(cases: list[str], arguments: list[str]) -> list[Result]:
    results = []
    for number, case in enumerate(cases, 1):
        if len(cases) > 1:
            print(f"\n[{number}/{len(cases)}] {case}", file=sys.stderr)
        results.append(run_case(case, arguments))
    return results


def main(words: list[str]) -> int:
    is_short, is_fresh = "--short" in words, "--fresh" in words
    words = [word for word in words if not is_short or word not in ("--short", "--fresh")]
    if words in (["-h"], ["--help"]) or not words and not is_short:
        print(__doc__, end="")
        for title, listed in (CHECKS | {"In no check": TOOLS}).items():
            print(f"\n{title}:", *(f"  {name:17} {case.summary}" for name, case in listed.items()), sep="\n")
        return 0
    names = list(itertools.takewhile(cases_of, words))
    arguments = words[len(names):]
    if arguments and (is_short or not names):
        print(f"There is no check or case {arguments[0]}{', and --short takes no sizes' * is_short}. Run tests/check to list them.",
              file=sys.stderr)
        return 2
    cases = [case for name in names for case in cases_of(name, bool(arguments))]
    if network.is_isolated():
        rig = Rig(cases[0], "", arguments)
        run(rig, function_of(rig.name))
        network.report_to_outer_run(rig)
        return 0
    cases = cases or [case for case in CASES if case not in TOOLS]
    results = run_short(list(dict.fromkeys(cases)), is_fresh) if is_short else run_given(cases, arguments)
    counts = collections.Counter(result.word for result in results)
    if len(results) > 1:
        print("\nAll verdicts:", *results, ", ".join(f"{count} {word}" for word, count in counts.items())
              + f" in {sum(result.seconds for result in results) / 60:.1f} minutes", sep="\n", file=sys.stderr)
    if "FAILED" in counts:
        return 1
    return 3 if "unjudged" in counts or is_short and set(counts) - set(PASSES) else 0


if __name__ == "__main__":
    os.environ.pop("REDISCLI_AUTH", None)  # The tools would send it to servers without a password.
    for each in signal.SIGINT, signal.SIGTERM, signal.SIGHUP:
        signal.signal(each, lambda *_: sys.exit("interrupted"))  # The rig cleans up then too.
    sys.exit(main(sys.argv[1:]))
