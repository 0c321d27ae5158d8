"""Measures the start of one node until it has answered a SET, beside the last release. Linux only.

The clock begins with the node's JVM, because before that the launcher of a checkout compares all sources.
The builds take turns, and the table has the medians. A node with data was stopped cleanly.
"""
import itertools
import random
import shutil
import statistics
import time
from pathlib import Path

from rig import HOST, Rig, require_linux, run
from rig.builds import BUILD_HELP, LAST_RELEASE, launcher_of
from rig.costs import FAILING_RATIO, MIN_ROUNDS
from rig.servers import Node, send_all, start_server

MAX_RATIO = 1.10
UNTIMED_STARTS = 2  # A checkout makes its class archive at the second start.


def start_millis(node: Node, is_empty: bool) -> float:
    if is_empty:
        shutil.rmtree(node.directory, ignore_errors=True)
    node.start()
    node.rig.until("the JVM", lambda: Path(f"/proc/{node.process.pid}/comm").read_text() == "java\n", 0.001)
    began = time.monotonic()
    node.rig.until("the first SET", lambda: node.accepts("SET", "first", 1), 0.004)
    millis = 1000 * (time.monotonic() - began)
    node.process.stop()
    return millis


def start_time(rig: Rig) -> None:
    rig.option("--against", LAST_RELEASE, BUILD_HELP)
    rig.option("--rounds", 11, f"of each row; fewer than {MIN_ROUNDS} judge nothing")
    rig.option("--keys", 100_000, "of a node with data")
    options = rig.parse()
    require_linux()
    rig.verdict.expect_judged(options.rounds >= MIN_ROUNDS, f"a comparison needs {MIN_ROUNDS} rounds")
    programs, tls = [[*launcher, "server"] for launcher in (rig.heartwood, launcher_of(options.against))], rig.directory / "tls"
    run(*rig.heartwood, "certs", "--out", tls, HOST)
    for number, program in enumerate(programs):
        for _ in range(UNTIMED_STARTS):
            filled = start_server(rig, f"data{number}", program=program)
            send_all(filled, (["SET", f"key:{key}", "v" * 100] for key in range(options.keys)))
            filled.process.stop()

    print("| ms until the first SET | this build | the other | ratio |\n|---|---|---|---|")
    for is_empty, has_tls in itertools.product((True, False), (False, True)):
        nodes = [Node(rig, f"{'empty' if is_empty else 'data'}{number}") for number in range(len(programs))]
        for node, program in zip(nodes, programs):
            node.program = program
            if has_tls:
                node.flags += ["--tls-clients", "require", "--tls-auth-clients", "no", "--tls-cert-file", tls / "node.crt",
                               "--tls-key-file", tls / "node.key", "--tls-ca-cert-file", tls / "ca.crt"]
                node.login = {"ssl": True, "ssl_ca_certs": tls / "ca.crt"}
        millis: dict[Node, list[float]] = {node: [] for node in nodes}
        for _ in range(options.rounds):
            for node in random.sample(nodes, len(nodes)):
                millis[node].append(start_millis(node, is_empty))
        new, old = (statistics.median(millis[node]) for node in nodes)
        row = f"{'empty' if is_empty else f'{options.keys:,} keys'}, {'TLS' if has_tls else 'plaintext'}"
        print(f"| {row} | {new:.0f} | {old:.0f} | {new / old:.2f} |")
        judge = rig.verdict.expect_in_time if new > FAILING_RATIO * old else rig.verdict.target
        judge(new <= MAX_RATIO * old, f"{row}: the start takes {new / old:.2f} times as long (expected: at most {MAX_RATIO})")
