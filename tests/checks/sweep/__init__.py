"""Looks for requests that stop a node, among variants of every command and every function of Lua's libraries.

The variants have many arguments, long ones, awkward numbers and patterns, or large keys. They run as a permitted user
and as refused ones. The modules scripts, stalls and memory describe their methods.
All times are CPU time of the node, without its JIT compiler.
"""
import fnmatch

from rig import Rig, require_linux
from sweep.cases import read_cases
from sweep.memory import sweep_memory
from sweep.report import Report
from sweep.scripts import command_loops, library_loops, sweep_scripts
from sweep.stalls import sweep_stalls
from sweep.target import Target

PARTS = ["scripts", "stalls", "memory"]


def sweep(rig: Rig) -> None:
    rig.option("--parts", PARTS, "what to run", choices=PARTS)
    rig.option("--only", ["*"], "commands and functions, as in 'z*', 'client|list', 'string.*' or 'operators'")
    rig.option("--skip", [], "the same, to leave out")
    rig.option("--every", 1, "run only every Nth example, with all its variants, for a short and even sample")
    rig.option("--slowest", 10, "how many of the slowest loops run again as new scripts", least=0)
    rig.option("--rows", 15, "of each table", least=0)
    options = rig.parse()
    require_linux()

    def is_wanted(name: str) -> bool:
        only, skipped = (any(fnmatch.fnmatch(name, each.lower()) for each in names) for names in (options.only, options.skip))
        return only and not skipped

    target = Target(rig)
    cases = [case for case in read_cases(target.specs) if is_wanted(case.spec.name)][::options.every]
    for part in options.parts:
        report = Report(part, target, options.rows)
        if part == "scripts":
            sweep_scripts(target, [*command_loops(cases), *library_loops(is_wanted, options.every)], report, options.slowest)
        elif cases:
            (sweep_stalls if part == "stalls" else sweep_memory)(target, cases, report)
        rig.verdict.expect_judged(report.cases > 0, f"{part}: no case matches the options")
