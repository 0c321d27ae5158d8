"""Runs JUnit tests. Maven also succeeds if none has run, so this reads Surefire's reports."""
import re
from pathlib import Path
from xml.etree import ElementTree

from rig import ROOT, Rig
from rig.builds import maven


def junit(rig: Rig, module: str, tests: str, *properties: str) -> None:
    """Runs tests of a module, or of those that it needs. Commas separate them, and each is CLASS or CLASS#METHOD."""
    ran = run_tests(rig, module, f"-Dtest={tests}", "-Dsurefire.failIfNoSpecifiedTests=false", "-Dtest.files=disk", *properties)
    for test in tests.split(","):
        rig.verdict.expect_judged(test in ran, f"{test} matches no test, or all its tests were skipped")


def run_tests(rig: Rig, modules: str, *arguments: str) -> set[str]:
    """Returns each test that has run, both as CLASS and as CLASS#METHOD."""
    earlier = _reports()
    maven(modules, *arguments)
    ran: set[str] = set()
    skipped: set[str] = set()
    for report, _ in _reports() - earlier:
        for test in ElementTree.parse(report).iter("testcase"):
            owner = test.attrib["classname"].rpartition(".")[2].partition("$")[0]
            if test.find("skipped") is None:
                ran |= {owner, owner + "#" + re.split(r"\W", test.attrib["name"])[0]}
            else:
                skipped.add(owner)
    if skipped:
        rig.verdict.notes.append(f"tests were skipped in {', '.join(sorted(skipped))}")
    return ran


def _reports() -> set[tuple[Path, int]]:
    return {(file, file.stat().st_mtime_ns) for module in ("*", "*/*") for file in ROOT.glob(f"{module}/target/surefire-reports/TEST-*.xml")}
