"""Runs mvn verify in a copy of the checkout, without root, without optional programs, and without GNU's options.

The programs are still this machine's. Their wrappers refuse options, but cannot show where BSD's behave differently.
"""
from __future__ import annotations

import argparse
import os
import pwd
import shlex
import shutil
from pathlib import Path
from typing import Any
from xml.etree import ElementTree

from rig import ROOT, Rig, Skipped, checkout, require, require_linux, run
from rig.builds import JAVA

# The options that GNU and macOS share. Give their arguments as separate words.
# The cp of macOS refuses -r with -L, and its sed -i needs an argument.
LETTERS = {
    "awk": "Ffv", "basename": "", "cat": "n", "chmod": "Rrwx", "cksum": "", "cmp": "s", "cp": "afnpHLPR", "cut": "bcdf0-9",
    "date": "u", "dirname": "", "du": "ksL", "grep": "cefhilnoqsvwxEF", "head": "cn0-9", "id": "gnu", "ln": "fns",
    "ls": "adltAL1", "mkdir": "mp", "mkfifo": "m", "mktemp": "d", "mount": "ot", "mv": "fn", "ps": "op", "readlink": "",
    "rm": "frR", "rmdir": "p", "sed": "enE", "sleep": "", "sort": "knrtu", "tail": "cn0-9", "tar": "cfhptxzC", "touch": "cmrt",
    "tr": "cds", "uname": "amrs", "wc": "clw",
}
FIND_OPTIONS = "H L a o delete lname maxdepth mindepth mmin mtime name newer path print print0 prune size type user"
UNCHECKED = ["sh", "expr", "env"]  # There is no bash, because that of macOS has version 3.2.

FAKETIME = [
    "env", "FAKETIME_DONT_FAKE_MONOTONIC=1", "FAKETIME_FORCE_MONOTONIC_FIX=0",  # Or else the JVM's timed waits spin.
    "NO_FAKE_STAT=1", "FAKE_UTIME=0",  # It would shift the times of files for only some of Java's calls.
    "FAKETIME_CACHE_DURATION=1000000",  # It then never parses its settings again, and needs no slow lock (-m).
    "faketime", "-f", "+366d"]


def stranger(rig: Rig) -> None:
    rig.option("--jdk", None, "its folder; default: JDK 25 in /usr/lib/jvm, or that of .ci/install-servers", type=Path)
    options = parse(rig)
    jdk = options.jdk or next((javac.parents[1] for javac in Path("/usr/lib/jvm").glob("*-25*/bin/javac")), None)
    if not jdk and (installed := Path(os.environ.get("HEARTWOOD_TEST_SERVERS", ""), "java25")).is_dir():
        jdk = shutil.copytree(installed, rig.directory / "java25", symlinks=True) / "lib/jvm"  # It may be in root's home.
    if not jdk:
        raise Skipped("it needs JDK 25 in /usr/lib/jvm, or --jdk")
    Home(rig, jdk.resolve()).verify(options)


def next_year(rig: Rig) -> None:
    """Has no other servers either: Redis hangs under faketime."""
    options = parse(rig)
    home = Home(rig, path_of(JAVA).resolve().parents[1], "faketime", "openssl")
    # Maven downloads what it lacks now, because its repository's certificate may expire within the year.
    home.run("mvn", "-B", "-q", "verify", *only("ProcessRunTest"))
    for report in home.reports():
        report.unlink()
    home.verify(options, *FAKETIME)


def parse(rig: Rig) -> argparse.Namespace:
    rig.option("--order", None, "a seed that shuffles the tests", type=int, metavar="SEED")
    rig.option("--tests", None, "only these classes, as for Maven's -Dtest", metavar="PATTERN")
    options = rig.parse(runs_heartwood=False)
    require_linux()
    return options


def only(tests: str) -> list[str]:
    return [f"-Dtest={tests}", "-Dsurefire.failIfNoSpecifiedTests=false", "-DexcludedGroups=long"]


class Home:
    """A user's folder, with the sources, a Maven repository and all programs of the PATH."""

    def __init__(self, rig: Rig, jdk: Path, *more_programs: str) -> None:
        self.rig, self.jdk, self.path = rig, jdk, rig.directory / "home"
        self.sources, self.refusals = self.path / "heartwood", self.path / "refusals"
        install_programs(self.path / "bin", self.refusals, "mvn", *more_programs)
        checkout.copy(ROOT, self.sources)
        if (repository := Path.home() / ".m2/repository").exists():
            shutil.copytree(repository, self.path / ".m2/repository")
        self.user: dict[str, Any] = {}
        if os.geteuid() == 0:
            nobody = pwd.getpwnam("nobody")
            self.user = {"user": nobody.pw_uid, "group": nobody.pw_gid, "extra_groups": []}
            rig.directory.chmod(0o755)
            run("chown", "-hR", f"{nobody.pw_uid}:{nobody.pw_gid}", self.path)

    def run(self, *command: str) -> None:
        variables = {"HOME": str(self.path), "JAVA_HOME": str(self.jdk), "LANG": "C.UTF-8",
                     "MAVEN_OPTS": f"-Duser.home={self.path}", "PATH": f"{self.path}/bin:{self.jdk}/bin"}
        run(*command, cwd=self.sources, env=variables, is_shown=True, **self.user)

    def reports(self) -> list[Path]:
        return list(self.sources.glob("**/surefire-reports/TEST-*.xml"))

    def verify(self, options: argparse.Namespace, *prefix: str) -> None:
        flags = only(options.tests) if options.tests else []
        flags += [] if options.order is None else [f"-Dtest.order={options.order}"]
        try:
            self.run(*prefix, "mvn", "-B", "-ntp", "--fail-at-end", "verify", *flags)
            tests = [test for report in self.reports() for test in ElementTree.parse(report).iter("testcase")]
            passed = sum(test.find("skipped") is None for test in tests)
            self.rig.verdict.expect(passed > 0, "no test has run")
            self.rig.verdict.notes.append(f"{passed} tests passed and {len(tests) - passed} were skipped, on {self.jdk.name}")
        finally:
            self.rig.verdict.failures += sorted(set(self.refusals.read_text().splitlines()))
            shutil.rmtree(self.path)  # The rig must not read these logs: each test has judged its own.


def install_programs(folder: Path, refusals: Path, *more: str) -> None:
    """Refusals also go to a file, because a script may ignore a program's failure."""
    folder.mkdir(parents=True)
    refusals.touch()
    for name in (*UNCHECKED, *more):
        (folder / name).symlink_to(path_of(name))
    rules = {name: f"--) break ;; -*[!{letters}]*" if letters else "--) break ;; -?*" for name, letters in LETTERS.items()}
    rules["find"] = f"-exec) break ;; -{'|-'.join(FIND_OPTIONS.split())}) ;; -[!0-9]*"
    rules["dd"] = "-*|[io]flag=*|status=*"
    for name, rule in rules.items():
        (folder / name).write_text(f"""#!/bin/sh
for word; do
  case $word in {rule})
    echo "not portable: {name} $word" | {path_of("tee")} -a {shlex.quote(str(refusals))} >&2
    exit 64
  esac
done
exec {path_of(name)} "$@"
""")
        (folder / name).chmod(0o755)


def path_of(program: str) -> Path:
    require(program)
    return Path(str(shutil.which(program)))
