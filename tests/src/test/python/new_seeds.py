"""Simulates seeds that no test has fixed. A mode ends at its first failure, and the other modes still run."""
import shlex

from rig import ROOT, Failed, Rig, run
from rig.builds import junit
from rig.seeds import parse_with_seed

MODES = ["core", "node", "founding", "limping"]


def new_seeds(rig: Rig) -> None:
    rig.option("--modes", MODES, "of the simulation", choices=MODES)
    rig.option("--seconds", 600, "for each mode")
    rig.option("--threads", 1, "seeds that run in parallel")
    options = parse_with_seed(rig, "--first", runs_heartwood=True)
    for mode in options.modes:
        command = [*rig.heartwood, "simulate", "--mode", mode, "--first", str(options.seed), "--for", f"{options.seconds}s",
                   "--threads", str(options.threads)]
        print(shlex.join(command))
        try:
            run(*command, is_shown=True)
        except Failed:
            rig.verdict.failures.append(f"mode {mode}: the line 'replay:' above runs its failed seed")


def seeded_tests(rig: Rig) -> None:
    seed = parse_with_seed(rig).seed
    files = (file for module in ("*", "*/*") for file in ROOT.glob(f"{module}/src/test/java/**/*Test.java"))
    tests = sorted(file.stem for file in files if "Seeds.of(" in file.read_text("utf-8"))
    junit("tests", ",".join(tests), f"-Dtest.seed={seed}", "-Dtest.long=true", "-Dfuzz.seconds=10")
