"""What tests/check --short runs: for each case, its expected seconds on two cores, and its options.

A row chooses fewer parts or smaller sizes, and keeps every limit. Without options, the case runs whole.
The seconds leave out the first build of this checkout and of earlier releases. Their sum aims at 90 minutes.
"""
from rig.builds import LAST_RELEASE

SHORT = {
    "upgrade": (100, "--keys 200"),
    "older-upgrade": (100, "--keys 200"),
    "largest": (40, f"--shapes multi-values blpop-workers --memory 512m --releases {LAST_RELEASE}"),

    "new-seeds": (45, "--seconds 10"),
    "seeded-tests": (60, "--only PeerFrameTest RespFuzzerTest JsonFuzzTest WakeUpTest HistoryAgreementTest --fuzz-seconds 2"),
    "shuffled": (150, "--modules server/engine"),
    "undo-oracle": (60, "--seeds 120"),
    "search-model": (40, "--seeds 5"),
    "search-fuzz": (25, "--seconds 15"),
    "differential": (40, "--commands 20000"),

    "mutants": (40, "--only 'commits without a majority' 'founds in one phase' 'expires by the local clock'"),

    "power-loss": (100, "--cuts 8"),
    "damage": (50, "--clusters 1 --rounds 3"),
    "damage-alone": (40, "--faults 20 --copies 5"),
    "life": (60, "--lives 4 --steps 12"),
    "full-disk": (90, "--cases full --megabytes 640"),
    "small-disk": (60, "--cases alone --megabytes 512 --traffic 500 --rate 15 --seconds 6"),
    "aged-disk": (80, "--cases aged --megabytes 512 --traffic 600"),
    "last-night": (70, ""),
    "prefixes": (20, "--keys 200000"),
    "reclaim": (35, "--megabytes 512"),
    "shared-faults": (60, "--cases fsync-500-kill read-error-kill"),

    "false-alarm": (45, "--seconds 30"),
    "rollout": (40, "--megabytes 10"),
    "moved-peers": (80, "--lag 15"),
    "lossy-links": (45, "--seconds 15"),
    "standby": (40, "--rounds 3 --requests 3000"),
    "lettuce": (45, "--seconds 20"),
    "diff-copy": (30, "--kills 2 --writes 2000"),

    "hosts": (35, "--only 'export HOST_LACKS=ipv6' 'export HOST_LACKS=locks' 'ulimit -n 80'"),
    "no-unsafe": (15, ""),
    "uploads": (40, ""),
    "hoarders": (60, "--parts short-keys"),
    "large-replies": (50, "--cases mget write --clients 8"),
    "reconnects": (35, "--clients 2000"),
    "runaway": (60, "--cases kills crowd"),
    "sweep": (60, "--every 40 --slowest 2"),
    "hot-undo": (25, "--increments 200000"),
    "cleanup": (50, "--parts erase stream --erased 100000 --pending 200000 --trimmed 80000"),

    "frameworks": (40, "--kills 2 --only celery rq sidekiq"),
    "applications": (45, "--only nchan redisson"),
    "init-sentinel": (35, ""),
    "connect": (50, "--only Python Go"),
    "shards": (45, ""),
    "search-clients": (45, "--kills 1 --only redis-py redis-om langchain"),
    "redisson": (20, ""),

    "heavy-commands": (70, "--only aTransactionOfCopies aScriptConcatenates"),
    "once-kills": (70, "--seconds 15"),
    "large-merge": (50, "--members 100000"),
    "large-import": (60, "--keys 50000"),
    "steady": (100, "--seconds 88 --samples 8 --keys 2000 --history 4mb --log 4mb --ttl 5s"),
    "history-size": (60, "--cases setbit dense large --limit 16 --seconds 45 --times 5 --rate 2"),
    "backup": (70, "disaster --keys 10000 --rate 1000 --seconds 4"),

    "at-rest": (90, "--loads alone --seconds 15"),
    "search-speed": (120, "--rounds 3 --documents 5000 --parts history"),
    "waiting": (120, "--rounds 3 --turns 3 --seconds 3 --jobs queues --idle '1,000 clients in BLPOP' '1,000 clients with CLAIM'"),
    "pipelines": (60, ""),
    "collections": (100, "--parts growth --types hash sorted-set --sizes 40000 400000 --commands '^(HGET|HSET|HDEL|ZADD|ZRANK|ZREM) '"),
    "show-cost": (25, "--elements 100000"),
    "trickle": (75, "--seconds 60"),
    "footprint": (95, "--sets 1000000"),
    "tracing-cost": (20, "--writes 500"),

    "readme": (35, "--sources tarball"),
    "second-year": (80, "--steps renewal restore"),
    "drop-in": (90, "--parts redis-volume --step 4"),
    "drop-in-dump": (70, "--parts backups"),
    "guide": (100, "--steps switch undo-a-mistake back-up-and-restore"),
    "arm64": (150, ""),
    "release": (360, ""),
    "memory": (60, ""),
    "helm": (90, ""),
    "helm-pods": (300, ""),

    "rebuild": (150, "--parts stale"),
    "stranger": (150, "--tests LifeTest,ReplacedFilesTest"),
    "next-year": (180, "--tests ReleasedDataTest,CertsCommandTest"),

    "one-node": (50, "--loads GET SET --clients 50 --rounds 3"),
    "cpu-cost": (70, "--rounds 3 --loads SET GET --pipelines 16 --count 40000"),
    "json-speed": (90, "--rounds 3 --warm-up 20 --sizes '1 KB'"),
    "speed": (50, "--commands SET --clients 50x16 --without replicas etcd"),
    "failover": (30, "--kills 3 --etcd-kills 0 --sentinel-kills 0"),
    "zones": (45, "--round-trip-ms 8 --no-etcd --load-ms 400 --warm-up-ms 600"),
    "client-speed": (50, "--count 2000 --rounds 3 --warm-up-rounds 1"),
    "cold-start": (35, "--rounds 1 --sets 20000 --idle-seconds 5"),
    "sessions": (90, "--keys 200000 --ttl 5 --checkpoints 1"),
    "restore-speed": (30, "--segments 400 --delay 100"),
    "tls-cost": (45, "--warm-up-rounds 1 --count 4000"),
    "growth": (35, "--keys 300000 --sets 300000 --gets 200000 --scrub --defrag"),

    "search-answers": (30, ""),
}
