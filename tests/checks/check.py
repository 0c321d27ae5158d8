"""usage: tests/check NAME ... [OPTION ...]
       tests/check --short [--fresh] [NAME ...]
       tests/check --share [NUMBER]
       tests/check --shares
       tests/check --packages|--servers ARGUMENT ...

A name is a kind, a group or a case. Each case gets the options, which tests/check CASE --help lists.
If a group and its case have one name, that name means the case when options follow. GROUP/CASE always does.
A case whose tool is missing is skipped. With CI=true it fails instead.

--short runs the short forms of the named cases, or of all system and release checks. It goes on where it stopped: a form
that has passed with the same sources does not run again. --fresh forgets those verdicts.

--share runs one share of the system checks, by default that of this commit. --shares lists them all.

--packages and --servers run nothing. They print the further Debian packages, or the arguments for .ci/install-servers,
that a run with the following arguments needs.

Exit codes: 0 passed, 1 failed, 2 wrong usage, 3 unjudged. Inconclusive and skipped are 3 with --short, otherwise 0.
"""
import collections
import hashlib
import importlib
import itertools
import json
import os
import shlex
import signal
import sys
import time
import traceback
from collections.abc import Callable
from pathlib import Path
from typing import NamedTuple, Optional

import shares
from cases import BY_NAME, CASES, GROUPS, KINDS, Form
from rig import ROOT, Failed, Rig, Skipped, checkout, network
from rig.verdict import PASSES

KEPT_VERDICTS = ROOT / "target/check-verdicts"
# These change what a case runs, so a verdict names them.
VARIABLES = "JAVA_HOME", "HEARTWOOD_OPTS", "HEARTWOOD_MEMORY"


class UsageError(Exception):
    pass


def cases_of(word: str, has_options: bool = False) -> list[str]:
    if word in KINDS:
        return [case for group in KINDS[word].values() for case in group]
    group, _, case = word.partition("/")
    if case in GROUPS.get(group, {}):
        return [case]
    return [word] if word in CASES and (has_options or word not in GROUPS) else list(GROUPS.get(word, {}))


def function_of(name: str) -> Callable[[Rig], None]:
    try:
        function: Callable[[Rig], None] = getattr(importlib.import_module(CASES[name].module), name.replace("-", "_"))
        return function
    except ModuleNotFoundError as error:
        if error.name != "redis":
            raise
        raise Skipped(f"it needs redis-py for {sys.executable}") from None


def run(rig: Rig, function: Callable[[Rig], object]) -> tuple[str, list[str]]:
    """Returns the verdict in one word, and its reasons."""
    verdict = rig.verdict
    verdict.is_report = rig.name in GROUPS["reports"]
    try:
        with rig:
            function(rig)
    except Skipped as lack:
        verdict.lacks.append(str(lack))
    except Exception as error:
        if not isinstance(error, Failed):
            traceback.print_exc()
        verdict.failures.append(str(error) or repr(error))
    if os.environ.get("CI") == "true" and rig.name not in BY_NAME:
        verdict.failures, verdict.lacks = verdict.failures + verdict.lacks, []
    return verdict.word(), verdict.reasons()


class Result(NamedTuple):
    case: str
    arguments: list[str]  # With the commit, they decide the sizes.
    commit: str
    variables: str
    sizes: str
    word: str
    seconds: int
    reasons: list[str]

    def __str__(self) -> str:
        return "\n  ".join([f"{self.case}: {self.word} in {self.seconds} s", f"commit: {self.commit}", f"sizes: {self.sizes}",
                            *[f"variables: {self.variables}"] * bool(self.variables), *self.reasons])


def variables(case: str) -> str:
    names = [*VARIABLES, *["SEARCH_ANSWERS"] * (case == "search-answers")]
    return " ".join(f"{name}={shlex.quote(os.environ[name])}" for name in names if os.environ.get(name))


def run_with_help(rig: Rig) -> None:
    """The case's --help ends with the text that describes its function, or else its module."""
    function = function_of(rig.name)
    rig.parser.epilog = (function.__doc__ or sys.modules[function.__module__].__doc__ or "")
    function(rig)


def run_case(form: Form, judges_stalls: bool = True) -> Result:
    case, arguments = form.case, shlex.split(form.options)
    began, commit, given = time.monotonic(), checkout.describe(ROOT), variables(case)
    rig = Rig(case, CASES[case].summary, arguments)
    rig.verdict.judges_stalls = judges_stalls
    word, reasons = run(rig, run_with_help)
    if checkout.describe(ROOT) != commit:
        commit += ", changed during the run"  # No checkout has this name, so the verdict is never reused.
    result = Result(case, arguments, commit, given, rig.sizes(), word, round(time.monotonic() - began), reasons)
    print(f"\n{result}", file=sys.stderr)  # Maven does not end its last line.
    if word == "inconclusive" and os.environ.get("GITHUB_ACTIONS"):  # The job is green all the same.
        print(f"::warning title={case}::{reasons[0]}")
    return result


def file_of(form: Form) -> Path:
    return KEPT_VERDICTS / f"{form.case}-{hashlib.sha256(form.options.encode()).hexdigest()[:8]}.json"


def earlier_pass(form: Form, commit: str) -> Optional[Result]:
    try:
        kept = Result(**json.loads(file_of(form).read_text()))
    except (FileNotFoundError, ValueError, TypeError):  # Also a torn file, or that of another version.
        return None
    is_same = (kept.commit, kept.variables) == (commit, variables(form.case))
    return kept._replace(reasons=[*kept.reasons, "reused from an earlier run"]) if is_same and kept.word in PASSES else None


def run_short(forms: list[Form], is_fresh: bool) -> list[Result]:
    commit = checkout.describe(ROOT)
    results = {form: kept for form in forms if not is_fresh and (kept := earlier_pass(form, commit))}
    if results:
        print(*results.values(), f"Reused {len(results)} of {len(forms)} verdicts from {KEPT_VERDICTS}. To start afresh, add --fresh.",
              sep="\n", file=sys.stderr)
    pending = [form for form in forms if form not in results]
    for form in pending:  # After an interruption, these must run again.
        file_of(form).unlink(missing_ok=True)
    for form in pending:
        print(f"\n[{len(results) + 1}/{len(forms)}] {form}", file=sys.stderr)
        results[form] = run_case(form)
        KEPT_VERDICTS.mkdir(parents=True, exist_ok=True)
        file_of(form).write_text(json.dumps(results[form]._asdict()))
    return [results[form] for form in forms]


def run_given(forms: list[Form], judges_stalls: bool) -> list[Result]:
    results = []
    for number, form in enumerate(forms, 1):
        if len(forms) > 1:
            print(f"\n[{number}/{len(forms)}] {form}", file=sys.stderr)
        results.append(run_case(form, judges_stalls))
    return results


def share_number(words: list[str]) -> int:
    """Takes the words after --share."""
    count = len(shares.all_shares())
    if words not in [[], *([str(number)] for number in range(1, count + 1))]:
        raise UsageError(f"share: {' '.join(words)} (expected: 1..{count})")
    return int(words[0]) if words else shares.number_for(ROOT, count)


def forms_of(words: list[str]) -> list[Form]:
    """What a command line runs."""
    if words[:1] == ["--share"]:
        return list(shares.all_shares()[share_number(words[1:]) - 1])
    is_short = "--short" in words
    words = [word for word in words if not is_short or word not in ("--short", "--fresh")]
    names = list(itertools.takewhile(cases_of, words))
    arguments = words[len(names):]
    if arguments and (is_short or not names):
        raise UsageError(f"There is no kind, group or case {arguments[0]}{', and --short takes no sizes' * is_short}. "
                         "Run tests/check to list them.")
    if not is_short:
        return [Form(case, shlex.join(arguments)) for name in names for case in cases_of(name, bool(arguments))]
    cases = dict.fromkeys(case for name in names or ["system-checks", "release-checks"] for case in cases_of(name))
    return [Form(case, options) for case in cases for options in CASES[case].forms()]


def print_cases() -> None:
    for kind, groups in KINDS.items():
        print(f"\n{kind}\n{'=' * len(kind)}")
        for title, cases in (groups | {"only by name": BY_NAME} if kind == "release-checks" else groups).items():
            print(f"{title}:", *(f"  {name:17} {case.summary}" for name, case in cases.items()), sep="\n")


def print_shares() -> None:
    own = share_number([])
    for number, share in enumerate(shares.all_shares(), 1):
        print(f"share {number}, about {sum(share.values())} s{', of this commit' * (number == own)}:",
              *(f"  {seconds:3} s  {form}" for form, seconds in share.items()), sep="\n")


def run_all(words: list[str]) -> int:
    forms, is_share = forms_of(words), words[0] == "--share"
    is_short = "--short" in words
    if network.is_isolated():
        rig = Rig(forms[0].case, "", shlex.split(forms[0].options))
        run(rig, function_of(rig.name))
        network.report_to_outer_run(rig)
        return 0
    if is_share:
        print(f"To run this share again: tests/check --share {share_number(words[1:])}", file=sys.stderr)
    results = run_short(forms, "--fresh" in words) if is_short else run_given(forms, judges_stalls=not is_share)
    counts = collections.Counter(result.word for result in results)
    if len(results) > 1:
        print("\nAll verdicts:", *results, ", ".join(f"{count} {word}" for word, count in counts.items())
              + f" in {sum(result.seconds for result in results) / 60:.1f} minutes", sep="\n", file=sys.stderr)
    if "FAILED" in counts:
        return 1
    return 3 if "unjudged" in counts or is_short and set(counts) - set(PASSES) else 0


def main(words: list[str]) -> int:
    try:
        if words in ([], ["-h"], ["--help"]):
            print(__doc__, end="")
            print_cases()
        elif words == ["--shares"]:
            print_shares()
        elif words[0] in ("--packages", "--servers"):
            needs = (getattr(CASES[form.case], words[0].removeprefix("--")) for form in forms_of(words[1:]))
            sys.stdout.writelines(f"{name}\n" for name in sorted(set(" ".join(needs).split())))
        else:
            return run_all(words)
    except UsageError as error:
        print(error, file=sys.stderr)
        return 2
    return 0


if __name__ == "__main__":
    os.environ.pop("REDISCLI_AUTH", None)  # The tools would send it to servers without a password.
    for each in signal.SIGINT, signal.SIGTERM, signal.SIGHUP:
        signal.signal(each, lambda *_: sys.exit("interrupted"))  # The rig cleans up then too.
    sys.exit(main(sys.argv[1:]))
