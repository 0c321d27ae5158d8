"""Simulates seeds that no test has fixed.

The commit's hash gives the first seed. So each commit tries other seeds, and a second run of one commit repeats them.
A mode ends at its first failure, and the other modes still run.
"""
import shlex

from rig import ROOT, Failed, Rig, Skipped, run
from rig.builds import maven

MODES = ["core", "node", "founding", "limping"]

# So many that two commits hardly ever share a seed.
HASH_DIGITS = 12


def seed_of_commit() -> int:
    if not (ROOT / ".git").exists():
        raise Skipped("it needs a git clone, or --first")
    return int(run("git", "-C", ROOT, "rev-parse", "HEAD")[:HASH_DIGITS], 16)


def new_seeds(rig: Rig) -> None:
    rig.option("--modes", MODES, "of the simulation", choices=MODES)
    rig.option("--seconds", 600, "for each mode")
    rig.option("--first", None, "the first seed; default: from the commit's hash", type=int)
    rig.option("--threads", 1, "seeds that run in parallel")
    options = rig.parse()
    first = seed_of_commit() if options.first is None else options.first
    failed = []
    for mode in options.modes:
        command = [*rig.heartwood, "simulate", "--mode", mode, "--first", str(first), "--for", f"{options.seconds}s",
                   "--threads", str(options.threads)]
        print(shlex.join(command))
        try:
            run(*command, is_shown=True)
        except Failed:
            failed.append(mode)
    again = f"tests/check new-seeds --first {first} --seconds {options.seconds} --modes {' '.join(failed or options.modes)}"
    if failed:
        raise Failed(f"in {', '.join(failed)}. Each line 'replay:' above runs one failed seed. To run all again: {again}")
    print(f"To run these seeds again: {again}")


def seeded_tests(rig: Rig) -> None:
    rig.option("--seed", None, "default: from the commit's hash", type=int)
    options = rig.parse(runs_heartwood=False)
    seed = seed_of_commit() if options.seed is None else options.seed
    tests = sorted(file.stem for file in ROOT.glob("*/src/test/java/**/*Test.java") if "Seeds.of(" in file.read_text("utf-8"))
    print(f"To run these tests again: tests/check seeded-tests --seed {seed}")
    maven("tests", f"-Dtest={','.join(tests)}", "-Dsurefire.failIfNoSpecifiedTests=false", f"-Dtest.seed={seed}", "test")
