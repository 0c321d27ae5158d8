"""Tests of the rig and of the verdicts. Run them with python3 tests/checks/rig_test.py."""
import ast
import contextlib
import io
import os
import re
import resource
import shlex
import shutil
import subprocess
import tempfile
import unittest
from collections.abc import Callable
from pathlib import Path
from unittest import mock

import redis

import check
import shares
from cases import BENCHMARKS, CASES, GROUPS, KINDS, SYSTEM_CHECKS, Case, Form
from rig import BOUND_SECONDS, ROOT, Process, Rig, Skipped, checkout, network, run
from rig.costs import Costs, compare
from rig.servers import start_server
from rig.surefire import junit
from rig.writer import Writer
from sweep.cases import Size, data_variants, large_variants, read_cases
from sweep.target import Target

PLANTED = "2026-12-25 23:21:59.420 ERROR [apply] planted fault"
PART_OPTIONS = "part", "parts", "cases", "only", "phases", "steps", "faults", "shapes", "sources", "modes", "through", "pages"


def log(rig: Rig, line: str = PLANTED) -> Rig:
    Process(rig, "n1", "echo", line).finish()
    return rig


class RigTest(unittest.TestCase):
    def verdict_of(self, case: Callable[[Rig], object], *arguments: str, name: str = "test") -> str:
        rig = Rig(name, "", list(arguments))
        rig.parse(runs_heartwood=False)
        with tempfile.TemporaryDirectory() as kept, mock.patch("rig.KEPT_LOGS", Path(kept)), contextlib.redirect_stderr(io.StringIO()):
            word, self.reasons = check.run(rig, case)
            self.kept = [file.read_text() for file in Path(kept).glob("*/*")]
        return word

    def test_planted_error_fails_the_case_and_its_log_is_kept(self) -> None:
        def in_a_part(rig: Rig) -> None:
            with rig.part("first") as part:
                log(part)

        def at_the_stop_of_a_cluster(rig: Rig) -> None:
            (rig.directory / "cluster/1").mkdir(parents=True)
            rig.callback((rig.directory / "cluster/1/node.log").write_text, f"{PLANTED}\n")

        cases: list[Callable[[Rig], object]] = [
            log, in_a_part, at_the_stop_of_a_cluster, lambda rig: log(rig).clear_logs(),
            lambda rig: log(rig).allow_errors("another fault"), lambda rig: log(rig).allow_errors("planted", of="n2")]
        for number, case in enumerate(cases):
            with self.subTest(number):
                self.assertEqual(self.verdict_of(case), "FAILED")
                self.assertIn(PLANTED, self.reasons[0])
                self.assertEqual(self.kept, [f"{PLANTED}\n"])

    def test_planted_error_fails_a_check_of_the_packages(self) -> None:
        with tempfile.TemporaryDirectory() as root:
            (checks := Path(root, "tools/dist/checks")).mkdir(parents=True)
            script = f'. {shutil.copy(ROOT / "tools/dist/checks/common.sh", checks)}; echo "$1" >"$work/node.log"'
            for line, code in (PLANTED.replace("ERROR", "INFO"), 0), (PLANTED, 1):
                self.assertEqual(subprocess.run(["bash", "-c", script, "check", line], capture_output=True).returncode, code)
            self.assertTrue(list(Path(root).glob("target/check-logs/*/logs.tar.gz")))

    def test_declared_errors_and_warnings_pass(self) -> None:
        self.assertEqual(self.verdict_of(lambda rig: log(rig).allow_errors("planted", of="n1")), "passed")
        self.assertEqual(self.verdict_of(lambda rig: log(rig, PLANTED.replace("ERROR", "WARN ") + " ERROR [")), "passed")

    def test_error_of_a_real_node_is_found_in_both_formats(self) -> None:
        def fail_writes(rig: Rig) -> None:
            for name in "text", "json":
                node = start_server(rig, name, "--log-format", name)
                resource.prlimit(node.process.pid, resource.RLIMIT_FSIZE, (100_000, 100_000))
                self.assertFalse(node.accepts("SET", "large", os.urandom(200_000)))
                node.process.wait(BOUND_SECONDS)
                node.process.kill()

        self.assertEqual(self.verdict_of(fail_writes), "FAILED")
        self.assertEqual({reason.partition(":")[0] for reason in self.reasons}, {"text.log", "json.log"})

    def test_writer_counts_failed_writes_and_its_bug_fails_the_case(self) -> None:
        def case(rig: Rig) -> None:
            writer = Writer(rig, mock.Mock(side_effect=[None, redis.ResponseError("UNCERTAIN"), None, KeyError()]))
            writer.thread.join()
            self.assertEqual(([write.number for write in writer.acknowledged], writer.errors), ([0, 2], ["UNCERTAIN"]))

        self.assertEqual((self.verdict_of(case), self.reasons), ("FAILED", ["a writer has ended with KeyError()"]))

    def test_missed_target_fails_only_on_request(self) -> None:
        for arguments, word in ("", "reported"), ("--targets", "FAILED"):
            self.assertEqual(self.verdict_of(lambda rig: rig.verdict.target(False, "slow"), *arguments.split(), name="zones"), word)

    def test_stall_is_inconclusive_only_on_an_overloaded_machine(self) -> None:
        for load, word in (1, "FAILED"), (10_000, "inconclusive"):
            with mock.patch("os.getloadavg", return_value=[load]):
                self.assertEqual(self.verdict_of(lambda rig: rig.verdict.expect_in_time(False, "stall")), word)

    def test_loss_is_named_only_beyond_the_noise(self) -> None:
        for micros, is_dearer in [((102, 100, 101), False), ((110, 100, 101), True), ((110, 95, 105), False),
                                  ((150, 95, 105), True), ((50, 95, 105), False)]:
            self.assertEqual(compare([micros] * 3, 1.05)[2], is_dearer, micros)
        self.assertTrue(compare([(140, 100, 100), (140, 100, 100), (140, 75, 105)], 1.05)[2], "one noisy round")

    def test_costs_of_too_few_rounds_are_unjudged(self) -> None:
        def case(rig: Rig) -> None:
            with mock.patch.object(rig, "parse"), contextlib.redirect_stdout(io.StringIO()):
                costs = Costs(rig)
                costs.rows["SET"] += [(micros, 100, 100)] * rounds
                costs.report()

        for rounds, micros, word in (2, 200, "unjudged"), (3, 200, "FAILED"), (3, 100, "passed"):
            self.assertEqual(self.verdict_of(case), word)

    def test_junit_is_unjudged_unless_each_named_test_has_run(self) -> None:
        for tests, word in ("A,A#runs", "passed"), ("A,Skips", "unjudged"), ("A#other", "unjudged"), ("Stale", "unjudged"):
            with tempfile.TemporaryDirectory() as root, mock.patch("rig.surefire.ROOT", Path(root)), mock.patch("rig.surefire.maven") as maven:
                (reports := Path(root, "tests/target/surefire-reports")).mkdir(parents=True)
                (reports / "TEST-old.xml").write_text('<testcase classname="p.Stale" name="ran"/>')
                maven.side_effect = lambda *_: (reports / "TEST-new.xml").write_text(
                    '<testsuite><testcase classname="p.A" name="runs(Path)[1]"/>'
                    '<testcase classname="p.Skips" name="all"><skipped/></testcase></testsuite>')
                self.assertEqual(self.verdict_of(lambda rig: junit(rig, "tests", tests)), word, tests)

    def test_case_that_is_skipped_in_its_private_network_is_no_pass(self) -> None:
        def inner_run(*_: object, env: dict[str, str], **__: object) -> None:
            with mock.patch.dict(os.environ, env, CI=""), mock.patch("check.function_of", return_value=mock.Mock(side_effect=Skipped("no nft"))):
                self.assertEqual(check.main(["guide"]), 0)

        with mock.patch("rig.network.run", inner_run), mock.patch.dict(os.environ, CI=""):
            self.assertEqual((self.verdict_of(network.run_isolated), self.reasons), ("skipped", ["no nft"]))

    def test_each_case_has_a_function_and_can_be_named(self) -> None:
        for name, cases in GROUPS.items():
            self.assertEqual(check.cases_of(name), list(cases))
            for case in cases:
                self.assertTrue(callable(check.function_of(case)))
                self.assertEqual((check.cases_of(case, has_options=True), check.cases_of(f"{name}/{case}")), ([case], [case]))

    def test_sweep_finds_each_variant_at_another_size_by_its_label(self) -> None:
        unpaired: set[str] = set()

        def pair(rig: Rig) -> None:
            for case in read_cases(Target(rig).specs):
                for variants in large_variants, data_variants:
                    small, large = ({each.label for each in variants(case, Size(count, count))} for count in (100, 1000))
                    unpaired.update(small ^ large)

        self.assertEqual((self.verdict_of(pair), sorted(unpaired)), ("passed", []))

    def test_each_group_and_each_part_of_ci_is_in_a_workflow_that_keeps_the_logs(self) -> None:
        [parts] = re.findall(r"(?m)^parts=\((.*)\)", (ROOT / ".ci/run").read_text())
        for file, key, names in ("weekly.yml", "check", list(GROUPS)), ("ci.yml", "part", parts.split()):
            workflow = (ROOT / ".github/workflows" / file).read_text()
            self.assertIn(f" {key}: [{', '.join(names)}]\n", workflow)
            self.assertRegex(workflow, rf"run: \.ci/run .*matrix\.{key} (?s:.*)if: always\(\)\s+uses: actions/upload(?s:.*)target/check-logs")


class LayoutTest(unittest.TestCase):
    """A script uses those that it imports, and those whose file name it has as a string."""

    FOLDER = Path(__file__).resolve().parent

    def setUp(self) -> None:
        self.scripts = set(self.FOLDER.rglob("*.py"))
        self.rig = set(self.FOLDER.glob("rig/*.py"))
        self.modules = {self.script_of(case.module) for case in CASES.values()}

    def script_of(self, module: str) -> Path:
        path = self.FOLDER.joinpath(*module.split("."))
        return path / "__init__.py" if path.is_dir() else path.with_suffix(".py")

    def used_by(self, script: Path) -> set[Path]:
        used: set[Path] = set()
        for node in ast.walk(ast.parse(script.read_text("utf-8"))):
            if isinstance(node, ast.Import):
                used.update(self.script_of(each.name) for each in node.names)
            elif isinstance(node, ast.ImportFrom) and node.module:
                used.update(map(self.script_of, [node.module, *(f"{node.module}.{each.name}" for each in node.names)]))
            elif isinstance(node, ast.Constant) and isinstance(node.value, str):
                used.add(self.FOLDER / node.value)
        return used & self.scripts

    def reached_from(self, script: Path) -> set[Path]:
        reached, pending = set(), {script}
        while pending:
            reached.add(current := pending.pop())
            pending |= self.used_by(current) - reached
        return reached

    def test_what_several_modules_of_cases_use_is_in_the_rig(self) -> None:
        users: dict[str, list[str]] = {}
        for module in sorted(self.modules):
            for script in self.reached_from(module) - self.rig:
                users.setdefault(str(script.relative_to(self.FOLDER)), []).append(module.name)
        self.assertEqual({script: names for script, names in users.items() if len(names) > 1}, {})

    def test_rig_uses_no_script_of_a_case(self) -> None:
        self.assertEqual({used for script in self.rig for used in self.used_by(script)} - self.rig, set())

    def test_each_script_belongs_to_a_case(self) -> None:
        reached = {script for start in {*self.modules, self.script_of("check")} for script in self.reached_from(start)}
        self.assertEqual(self.scripts - reached, {self.script_of("rig_test")})

    def test_each_case_is_declared_once(self) -> None:
        """A dictionary would hide a repeated name, so this reads the source."""
        self.assertEqual(re.findall(r'"([\w-]+)": Case\(', self.script_of("cases").read_text("utf-8")), list(CASES))

    def test_only_a_case_that_needs_a_file_from_outside_is_in_no_group(self) -> None:
        self.assertEqual(set(CASES).difference(*GROUPS.values()), {"search-answers"})

    def test_pages_and_workflows_name_only_checks_and_cases_that_exist(self) -> None:
        pages = [page for page in ROOT.glob("docs/**/*.md") if "node_modules" not in page.parts]
        self.assertGreater(len(pages), 60)
        files = [*pages, *ROOT.glob(".github/workflows/*"), ROOT / "README.md", ROOT / "CONTRIBUTING.md", ROOT / ".ci/run"]
        names = {name for file in files for name in re.findall(r"tests/check ([a-z][\w/-]*)", file.read_text("utf-8"))}
        self.assertIn("upgrade/upgrade", names)
        self.assertEqual([name for name in names if not check.cases_of(name)], [])


class OptionsTest(unittest.TestCase):
    def parsed(self, case: str, options: str) -> Rig:
        """Runs a case until it needs Linux or a process. A usage error raises ValueError."""
        function = check.function_of(case)
        with Rig(case, "", shlex.split(options)) as rig, mock.patch.object(rig.parser, "error", side_effect=self.refuse):
            with mock.patch("rig.run"), mock.patch("sys.platform", "none"), mock.patch("subprocess.Popen.__init__", side_effect=Skipped):
                with mock.patch("rig.builds.maven", side_effect=Skipped), mock.patch("rig.surefire.maven", side_effect=Skipped):
                    self.assertRaises(Skipped, function, rig)
        self.assertIsNotNone(rig.options)
        return rig

    def refuse(self, message: str) -> None:
        raise ValueError(message)

    def test_each_case_knows_the_options_of_its_short_forms_and_of_its_verdict(self) -> None:
        for case, options in (Form(name, options) for name, case in CASES.items() for options in case.forms()):
            with self.subTest(f"{case} {options}"):
                self.assertNotIn("--", shlex.split(options), "no parser checks the words after --, so give the case an option")
                rig = self.parsed(case, options)
                self.assertEqual(self.parsed(case, rig.sizes().removeprefix("fixed")).options, rig.options)

    def test_forms_of_each_check_together_run_all_its_parts(self) -> None:
        """The options of seeded-tests and shuffled choose among JUnit tests, which all run in CI."""
        for case in {*check.cases_of("system-checks"), *check.cases_of("release-checks")} - {"seeded-tests", "shuffled"}:
            rigs = [self.parsed(case, options) for options in CASES[case].forms()]
            for action in rigs[0].declared:
                if action.dest in PART_OPTIONS and action.choices:
                    given = [getattr(rig.options, action.dest) or list(action.choices) for rig in rigs]
                    chosen = {part for parts in given for part in ([parts] if isinstance(parts, str) else parts)}
                    with self.subTest(case):
                        self.assertEqual(set(action.choices) - chosen, set())

    def test_java_knows_the_properties_and_the_mutants_that_cases_name(self) -> None:
        files = [file for module in ("*", "*/*") for file in ROOT.glob(f"{module}/src/*/java/**/*.java")]
        known = set(re.findall(r'["<{]([\w.]+)(?=[">}])', "".join(file.read_text("utf-8") for file in [ROOT / "pom.xml", *files])))
        given = {name for file in Path(__file__).parent.glob("*.py")
                 for name in re.findall(r"-D(?!java\.|jdk\.|junit\.|mdep\.|surefire\.)([\w.]+)=", file.read_text("utf-8"))}
        mutants = "".join(file.read_text("utf-8") for file in files if file.stem.endswith("Mutants"))
        self.assertEqual([name for name in shlex.split(CASES["mutants"].short[0])[1:] if f'"{name}"' not in mutants], [])
        self.assertEqual(given - known, set())

    def test_sizes_that_would_judge_nothing_are_refused(self) -> None:
        for line in ("damage --rounds 0", "growth --keys 0", "waiting --turns 1", "frameworks --kills 0",
                     "power-loss --cuts 2", "show-cost --elements 1000", "one-node --loads ZADD --clients 1"):
            with self.subTest(line), mock.patch("rig.costs.require_linux"), self.assertRaisesRegex(ValueError, "would judge nothing"):
                self.parsed(*line.split(" ", 1))


class SharesTest(unittest.TestCase):
    EVERY_RUN = {"upgrade", "damage", "no-unsafe"}

    def test_each_rotating_form_of_a_system_check_is_in_exactly_one_share(self) -> None:
        dealt = [form for number in range(len(shares.all_shares())) for form in check.forms_of(["--share", str(number + 1)])]
        self.assertCountEqual(dealt, [Form(name, options) for name, case in CASES.items() for options in case.rotating])
        self.assertEqual({form.case for form in dealt}, {name for group in SYSTEM_CHECKS.values() for name in group} - self.EVERY_RUN)

    def test_ci_names_the_system_checks_that_are_in_no_share(self) -> None:
        named = re.findall(r"tests/check (?:\w+/)?([\w-]+)", (ROOT / ".ci/run").read_text())
        self.assertEqual(self.EVERY_RUN - set(named), set())

    def test_shares_are_even_and_no_more_than_their_limit_needs(self) -> None:
        dealt = shares.deal({Form("case", str(number)): seconds for number, seconds in enumerate([50, 200, 100, 150, 60, 30])})
        self.assertEqual([sum(share.values()) for share in dealt], [290, 300])

    def test_short_run_has_all_forms_of_the_checks_and_benchmarks_only_by_name(self) -> None:
        forms = check.forms_of(["--short"])
        self.assertEqual({form for share in shares.all_shares() for form in share} - set(forms), set())
        self.assertEqual(set(CASES) - {form.case for form in forms}, {"search-answers"}.union(*BENCHMARKS.values()))
        self.assertEqual([form.case for form in check.forms_of(["--short", "zones"])], ["zones"])

    def test_each_name_has_one_kind(self) -> None:
        self.assertEqual(len(GROUPS), sum(map(len, KINDS.values())))
        self.assertEqual(set(KINDS) & {*GROUPS, *CASES}, set())

    def test_needs_are_those_of_the_chosen_cases(self) -> None:
        for line, expected in (("--packages hosts shared-faults uploads", "gcc\nlibc6-dev\n"), ("--packages uploads", ""),
                               ("--servers --short", "kubernetes\n"), ("--servers speed --write", "etcd\n")):
            with contextlib.redirect_stdout(io.StringIO()) as output:
                self.assertEqual(check.main(line.split()), 0)
            self.assertEqual(output.getvalue(), expected)


class RunnerTest(unittest.TestCase):
    """Runs stand-ins for two cases, in a checkout of one file."""

    def setUp(self) -> None:
        stack = contextlib.ExitStack()
        self.addCleanup(stack.close)
        self.root = Path(stack.enter_context(tempfile.TemporaryDirectory()))
        self.source, self.rows = self.root / "source", {"damage": Case("", "", ["--keys 5"]), "life": Case("", "")}
        self.source.write_text("first")
        (self.root / ".gitignore").write_text("target/\n")
        stack.enter_context(mock.patch.dict(os.environ, CI="", GITHUB_ACTIONS=""))
        stack.enter_context(mock.patch.multiple(check, ROOT=self.root, KEPT_VERDICTS=self.root / "target", CASES=self.rows,
                                                KINDS={"system-checks": {"group": self.rows}, "release-checks": {}}))

    def commit(self) -> None:
        for line in "init -q", "add .", "-c user.name=test -c user.email=test@test -c commit.gpgsign=false commit -q --allow-empty -m test":
            run("git", *line.split(), cwd=self.root)

    def cases_run(self, words: str = "--short", life: Callable[[Rig], object] = id) -> list[str]:
        def case(rig: Rig) -> None:
            ran.append(rig.name)
            rig.option("--keys", 100, "")
            rig.option("--parts", ["a", "b"], "")
            rig.parse(runs_heartwood=False)
            if rig.name == "life":
                life(rig)

        ran: list[str] = []
        with mock.patch("check.function_of", return_value=case), contextlib.redirect_stderr(io.StringIO()) as output:
            self.code = check.main(words.split())
        self.output = output.getvalue()
        return ran

    def test_verdict_names_its_sizes_and_its_commit(self) -> None:
        self.cases_run("damage --keys 7")
        self.assertRegex(self.output, r"commit: unknown, files \w+\n  sizes: --keys 7 --parts a b\n")
        self.commit()
        head = run("git", "rev-parse", "HEAD", cwd=self.root)[:checkout.DIGITS]
        self.cases_run("--short damage")
        self.assertIn(f"commit: {head}\n  sizes: --keys 5 --parts a b\n", self.output)
        self.source.write_text("second")
        self.cases_run("damage")
        self.assertIn(f"commit: {head}, dirty", self.output)

    def test_pass_is_reused_until_anything_changes(self) -> None:
        changes: list[Callable[[], object]] = [
            list, lambda: self.source.write_text("without git"), self.commit, self.commit,
            lambda: self.source.write_text("dirty"), lambda: self.source.write_text("other"), self.source.unlink,
            (self.root / "new").touch, lambda: (self.root / "new").write_text("untracked"),
            lambda: self.rows.update(life=Case("", "", ["--keys 6"])), lambda: os.environ.update(HEARTWOOD_OPTS="-Xint"),
            lambda: check.file_of(Form("life", "--keys 6")).write_text("{")]
        for number, change in enumerate(changes):
            change()
            self.assertEqual((self.cases_run("--short life"), self.cases_run("--short life")), (["life"], []), number)
        self.assertRegex(self.output, "Reused 1 of 1 .* --fresh")

    def test_all_but_a_pass_runs_again(self) -> None:
        ends: list[tuple[int, Callable[[Rig], object]]] = [
            (1, lambda rig: rig.verdict.expect(False, "wrong")), (3, lambda rig: rig.verdict.expect_judged(False, "empty")),
            (3, lambda rig: rig.verdict.doubts.append("busy")), (3, mock.Mock(side_effect=Skipped("no tool")))]
        for code, end in ends:
            self.assertEqual((self.cases_run("--short --fresh", end), self.code), (["damage", "life"], code))
            self.assertEqual((self.cases_run(), self.code), (["life"], 0))
        self.assertRaises(SystemExit, self.cases_run, "--short --fresh", mock.Mock(side_effect=SystemExit("interrupted")))
        self.assertEqual(self.cases_run(), ["life"])
        self.assertIn("[2/2] life", self.output)

    def test_each_form_keeps_its_own_verdict(self) -> None:
        self.rows["life"] = Case("", "", ["--parts a"], {"--parts b": 1})
        self.assertEqual(self.cases_run("--short life", lambda rig: rig.verdict.expect("a" in rig.arguments, "wrong")), ["life"] * 2)
        self.assertEqual(self.cases_run("--short life"), ["life"])
        self.assertIn("[2/2] life --parts b", self.output)

    def test_consecutive_commits_run_all_shares(self) -> None:
        ran = []
        with mock.patch("shares.all_shares", return_value=[{Form("damage", ""): 1}, {Form("life", ""): 1}]):
            for _ in range(3):
                self.commit()
                ran += self.cases_run("--share")
            self.assertEqual(ran, ["life", "damage", "life"])
            self.assertEqual(self.cases_run("--share 1"), ["damage"])
            for wrong in "0", "3", "life", "1 2":
                self.assertEqual((self.cases_run(f"--share {wrong}"), self.code), ([], 2))

    def test_sources_draw_the_share_of_a_checkout_without_history(self) -> None:
        unpacked, shallow = set(), set()
        for number in range(12):
            self.source.write_text(str(number))
            unpacked.add(shares.number_for(self.root, 1000))
        self.commit()
        self.commit()
        run("git", "clone", "-q", "--depth", 1, self.root.as_uri(), clone := self.root / "target/clone")
        for number in range(12):
            (clone / "source").write_text(str(number))
            shallow.add(shares.number_for(clone, 1000))
        self.assertGreater(min(len(unpacked), len(shallow)), 1)

    def test_share_fails_for_behaviour_and_for_a_missing_tool_in_ci_but_not_for_time(self) -> None:
        ends: list[tuple[str, int, str, Callable[[Rig], object]]] = [
            ("true", 1, "FAILED", lambda rig: rig.verdict.expect(False, "wrong")),
            ("true", 0, "inconclusive", lambda rig: rig.verdict.expect_in_time(False, "stall")),
            ("true", 1, "FAILED", mock.Mock(side_effect=Skipped("no tool"))), ("", 0, "skipped", mock.Mock(side_effect=Skipped("no tool"))),
            ("true", 1, "FAILED", lambda rig: rig.verdict.lacks.append("no tool for one part"))]
        with mock.patch("shares.all_shares", return_value=[{Form("life", ""): 1}]), mock.patch("os.getloadavg", return_value=[0]):
            for os.environ["CI"], code, word, end in ends:
                self.assertEqual((self.cases_run("--share", end), self.code), (["life"], code))
                self.assertIn(f"life: {word}", self.output)

    def test_pass_during_an_edit_is_not_reused(self) -> None:
        self.cases_run(life=lambda _: self.source.write_text("second"))
        self.source.write_text("first")
        self.assertEqual(self.cases_run(), ["life"])


if __name__ == "__main__":
    unittest.main()
