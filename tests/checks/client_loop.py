"""The CPU time of the one event loop that reads all clients, beside Redis' one thread. It bounds the rate on a large machine."""
import collections
import itertools
import os
import statistics
import sys

from rig import Rig, require, require_linux
from rig.certificates import Certificates
from rig.servers import Server, start_server

CORES = 16
MAX_PLAINTEXT_RATIO = 1.2


def client_loop(rig: Rig) -> None:
    rig.option("--rounds", 5, "that count")
    rig.option("--warm-up-rounds", 3, "that do not count", least=0)
    rig.option("--count", 100_000, "requests of each command in a round, without pipelines")
    rig.option("--clients", 50, "each has one request in flight")
    options = rig.parse()
    require_linux()
    require("redis-benchmark")
    tls = Certificates(rig)
    # Under a CPU quota, an event loop does not poll. Polling would count as work.
    flags = f"{os.environ.get('HEARTWOOD_OPTS', '')} -XX:ActiveProcessorCount={CORES} -Dheartwood.cpu.quota=true"
    node = start_server(rig, "node", *tls.flags, program=["env", f"HEARTWOOD_OPTS={flags}", *rig.heartwood, "server"])
    assert node.info("sizing_io_threads") == 1
    redis, redis_tls_port = tls.start_redis()
    servers = (node, "-clients", node.port), (redis, "redis-server", redis_tls_port)
    micros = collections.defaultdict(list)
    loads = list(itertools.product((False, True), ("SET", "GET")))
    for _, (has_tls, command), (server, thread, tls_port) in itertools.product(range(options.warm_up_rounds + options.rounds), loads, servers):
        before = server.thread_micros(lambda name: thread in name)
        Server(rig, tls_port if has_tls else server.port).benchmark(
            f"-t {command} -r 10000 -n {options.count} -c {options.clients}", *["--tls", "--cacert", tls.authority] * has_tls)
        used = (server.thread_micros(lambda name: thread in name) - before) / options.count
        micros[has_tls, command, server].append(used)
        print(f"{server.name} {command}{' with TLS' * has_tls}: {used:.1f} µs", file=sys.stderr)

    print("| command | TLS | the client loop, in µs | Redis' thread, in µs | ratio |\n|---|---|---|---|---|")
    for has_tls, command in loads:
        own, theirs = (micros[has_tls, command, server][options.warm_up_rounds:] for server in (node, redis))
        rig.verdict.expect_judged(min(own) > 0, "the client loop has used no CPU time")
        ratio = statistics.median(a / b for a, b in zip(own, theirs))
        print(row := f"| `{command}` | {'yes' if has_tls else 'no'} | {statistics.median(own):.1f} | {statistics.median(theirs):.1f} | {ratio:.2f} |")
        rig.verdict.target(has_tls or ratio <= MAX_PLAINTEXT_RATIO, row)
