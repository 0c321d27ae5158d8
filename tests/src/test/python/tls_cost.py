"""Compares the throughput with TLS for clients and peers to that with plaintext.

    python3 tls_cost.py BASE-PORT ROUNDS ./heartwood

It starts three nodes, and switches them between the two modes, so that the runs are interleaved.
One redis-server with both kinds of ports takes the same loads, to show what TLS costs in the client and in another server.
"""
import collections
import signal
import statistics
import subprocess
import sys
import tempfile
import time

base, rounds, heartwood = int(sys.argv[1]), int(sys.argv[2]), sys.argv[3:]
PORTS = [base + 101, base + 102, base + 103]
REDIS_PORTS = {"allow": base + 901, "prefer": base + 902}
WARM_UP_ROUNDS = 3
LOADS = {
    "SET, 50 clients": "-t set -n 40000",
    "GET, 50 clients": "-t get -n 100000",
    "SET, 50 clients x 16": "-t set -n 200000 -P 16",
}


def run(*words):
    return subprocess.run([str(word) for word in words], check=True, text=True, stdout=subprocess.PIPE).stdout


def call(port, *command):
    return run("redis-cli", "-e", "-h", "127.0.0.1", "-p", port, *tls, *command)


def set_peers(mode):
    for port in PORTS:
        call(port, "CONFIG", "SET", "tls-clients", "allow", "tls-peers", mode)
    deadline = time.monotonic() + 60
    while not all("tls_outdated_links:0" in call(port, "INFO", "tls") for port in PORTS):
        assert time.monotonic() < deadline, "the links were not replaced"
        time.sleep(0.05)


def start_redis(directory):
    files = directory + "/tls/"
    return subprocess.Popen(
        ["redis-server", "--bind", "127.0.0.1", "--port", str(REDIS_PORTS["allow"]), "--tls-port", str(REDIS_PORTS["prefer"]),
         "--tls-cert-file", files + "node.crt", "--tls-key-file", files + "node.key", "--tls-auth-clients", "no",
         "--save", "", "--dir", directory], stdout=subprocess.DEVNULL)


def per_second(port, load, options):
    table = run("redis-benchmark", "-h", "127.0.0.1", "-p", port, "-d", 100, "-r", 100000, "--csv",
                *options, *load.split())
    return float(table.splitlines()[-1].split(",")[1].strip('"'))


signal.signal(signal.SIGTERM, lambda *_: sys.exit("terminated"))  # The nodes are stopped then too.
with tempfile.TemporaryDirectory() as directory:
    tls = ["--tls", "--cacert", directory + "/tls/ca.crt"]
    results = collections.defaultdict(list)
    redis = None
    try:
        run(*heartwood, "cluster", "start", "--tls", "--dir", directory, "--base-port", base)
        redis = start_redis(directory)
        set_peers("prefer")
        for number in range(WARM_UP_ROUNDS + rounds):
            for mode in ("prefer", "allow")[::-1 if number % 2 else 1]:
                set_peers(mode)
                leader = next(port for port in PORTS if "raft_role:leader" in call(port, "INFO", "raft"))
                for server, port in (("Heartwood", leader), ("Redis", REDIS_PORTS[mode])):
                    for label, load in LOADS.items():
                        name = f"{server}, {label}"
                        results[name, mode].append(per_second(port, load, tls if mode == "prefer" else []))
                        print(number, mode, name, results[name, mode][-1], file=sys.stderr)
    finally:
        if redis:
            redis.terminate()
            redis.wait()
        run(*heartwood, "cluster", "stop", "--dir", directory)

for name in dict.fromkeys(name for name, _ in results):
    secure, plain = (results[name, mode][WARM_UP_ROUNDS:] for mode in ("prefer", "allow"))
    ratios = " ".join(f"{a / b:.2f}" for a, b in zip(secure, plain))
    secure, plain = statistics.median(secure), statistics.median(plain)
    print(f"{name}: plaintext {plain:.0f}/s, TLS {secure:.0f}/s, ratio {secure / plain:.2f} (rounds: {ratios})")
