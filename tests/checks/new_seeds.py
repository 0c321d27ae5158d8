"""Simulates seeds that no test has fixed. A mode ends at its first failure, and the other modes still run."""
import re
import shlex

from rig import ROOT, Failed, Rig, run
from rig.seeds import parse_with_seed
from rig.surefire import junit, run_tests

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
    files = (file for module in ("*", "*/*") for file in ROOT.glob(f"{module}/src/test/java/**/*Test.java"))
    tests = sorted(file.stem for file in files if "Seeds.of(" in file.read_text("utf-8"))
    rig.option("--only", tests, "the test classes", choices=tests, metavar="CLASS")
    rig.option("--fuzz-seconds", 10, "for each fuzzer")
    options = parse_with_seed(rig)
    junit(rig, "tests", ",".join(options.only), f"-Dtest.seed={options.seed}", "-Dtest.long=true", f"-Dfuzz.seconds={options.fuzz_seconds}")


def shuffled(rig: Rig) -> None:
    modules = re.findall(r"<module>(.*)</module>", (ROOT / "pom.xml").read_text("utf-8"))
    rig.option("--modules", modules, "whose tests run, with those of the modules that they need", choices=modules, metavar="FOLDER")
    options = parse_with_seed(rig)
    chosen, order = ",".join(options.modules), f"-Dtest.order={options.seed}"
    rig.verdict.notes.append(f"replay: mvn verify {order}" + f" -pl {chosen} -am" * (options.modules != modules))
    rig.verdict.expect_judged(bool(run_tests(rig, chosen, order)), "no test has run")
