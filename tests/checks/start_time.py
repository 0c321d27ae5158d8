"""Measures how quickly a node and the tools start, beside an earlier release. Linux only.

The builds take turns, and the tables have the medians.
"""
import itertools
import random
import resource
import shutil
import statistics
import time
from collections.abc import Sequence
from pathlib import Path

from rig import Rig, require_linux, run
from rig.builds import BUILD_HELP, LAST_RELEASE, launcher_of
from rig.certificates import Certificates
from rig.costs import FAILING_RATIO, MIN_ROUNDS
from rig.servers import Node, send_all, start_server

MAX_RATIO = 1.10
UNTIMED_STARTS = 2  # A checkout makes its class archive at the second start.
TOOLS = {"cli": "cli -p PORT GET k", "status": "status -p PORT", "history": "cli -p PORT HISTORY k", "help": "--help"}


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
    """Measures the start of one node until it has answered a SET, beside the last release.

    The clock begins with the node's JVM, because before that the launcher of a checkout compares all sources.
    A node with data was stopped cleanly.
    """
    rig.option("--against", LAST_RELEASE, BUILD_HELP)
    rig.option("--rounds", 11, f"of each row; fewer than {MIN_ROUNDS} judge nothing")
    rig.option("--keys", 100_000, "of a node with data")
    options = rig.parse()
    require_linux()
    rig.verdict.expect_judged(options.rounds >= MIN_ROUNDS, f"a comparison needs {MIN_ROUNDS} rounds")
    programs = [[*launcher, "server"] for launcher in (rig.heartwood, launcher_of(options.against))]
    tls = Certificates(rig)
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
                node.flags += ["--tls-clients", "require", *tls.files]
                node.login = {"ssl": True, "ssl_ca_certs": tls.authority}
        millis: dict[Node, list[float]] = {node: [] for node in nodes}
        for _ in range(options.rounds):
            for node in random.sample(nodes, len(nodes)):
                millis[node].append(start_millis(node, is_empty))
        new, old = (statistics.median(millis[node]) for node in nodes)
        row = f"{'empty' if is_empty else f'{options.keys:,} keys'}, {'TLS' if has_tls else 'plaintext'}"
        print(f"| {row} | {new:.0f} | {old:.0f} | {new / old:.2f} |")
        judge = rig.verdict.expect_in_time if new > FAILING_RATIO * old else rig.verdict.target
        judge(new <= MAX_RATIO * old, f"{row}: the start takes {new / old:.2f} times as long (expected: at most {MAX_RATIO})")


def cpu_millis(*command: object) -> float:
    """Counts the whole tree of processes, since each of them waits for its children."""
    before = resource.getrusage(resource.RUSAGE_CHILDREN)
    run(*command)
    after = resource.getrusage(resource.RUSAGE_CHILDREN)
    return 1000 * (after.ru_utime + after.ru_stime - before.ru_utime - before.ru_stime)


def install(launcher: Sequence[str], folder: Path) -> list[str]:
    """Returns the command of a checkout's tarball."""
    run(*launcher, "dist", "--only", "tar", "--out", folder)
    run("tar", "-xzf", *folder.glob("*.tar.gz"), "-C", folder, "--strip-components", 1)
    return [str(folder / "bin/heartwood")]


def tool_start(rig: Rig) -> None:
    """Measures the CPU time of short tools with their launchers. All of them ask one node of the other build."""
    rig.option("--against", LAST_RELEASE, f"a checkout: {BUILD_HELP}")
    rig.option("--rounds", 5, f"of each row; fewer than {MIN_ROUNDS} judge nothing")
    rig.option("--tools", list(TOOLS), "the rows", choices=TOOLS)
    options = rig.parse()
    require_linux()
    rig.verdict.expect_judged(options.rounds >= MIN_ROUNDS, f"a comparison needs {MIN_ROUNDS} rounds")
    checkouts = [rig.heartwood, launcher_of(options.against)]
    tarballs = [install(launcher, rig.directory / f"tarball{number}") for number, launcher in enumerate(checkouts)]
    node = start_server(rig, "node", "--admin-port", next(rig.ports), program=[*tarballs[1], "server"])
    node.call("SET", "k", "v")

    print("| CPU time in ms | launcher | this build | the other | ratio |\n|---|---|---|---|---|")
    for tool, (kind, launchers) in itertools.product(options.tools, (("checkout", checkouts), ("tarball", tarballs))):
        arguments = TOOLS[tool].replace("PORT", str(node.port)).split()
        rounds = [[cpu_millis(*launcher, *arguments) for launcher in launchers] for _ in range(options.rounds)]
        new, old = (statistics.median(each[side] for each in rounds) for side in (0, 1))
        print(f"| {tool} | {kind} | {new:.0f} | {old:.0f} | {new / old:.2f} |")
        judge = rig.verdict.expect_in_time if new > FAILING_RATIO * old else rig.verdict.target
        judge(new <= MAX_RATIO * old, f"{tool}, {kind}: {new / old:.2f} times the CPU time (expected: at most {MAX_RATIO})")
