"""Tests of the rig and of the verdicts. Run them with python3 tests/src/test/python/rig_test.py."""
import contextlib
import io
import os
import re
import resource
import shutil
import subprocess
import tempfile
import unittest
from collections.abc import Callable
from pathlib import Path
from unittest import mock

import redis

import check
from rig import BOUND_SECONDS, ROOT, Process, Rig
from rig.costs import compare
from rig.servers import start_server
from rig.writer import Writer
from sweep.cases import Size, data_variants, large_variants, read_cases
from sweep.target import Target

PLANTED = "2026-12-25 23:21:59.420 ERROR [apply] planted fault"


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

    def test_each_case_has_a_function_and_can_be_named(self) -> None:
        for name, cases in check.CHECKS.items():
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

    def test_each_check_and_each_part_of_ci_is_in_a_workflow_that_keeps_the_logs(self) -> None:
        [parts] = re.findall(r"(?m)^parts=\((.*)\)", (ROOT / ".ci/run").read_text())
        for file, key, names in ("weekly.yml", "check", list(check.CHECKS)), ("ci.yml", "part", parts.split()):
            workflow = (ROOT / ".github/workflows" / file).read_text()
            self.assertIn(f" {key}: [{', '.join(names)}]\n", workflow)
            self.assertRegex(workflow, rf"run: \.ci/run .*matrix\.{key} (?s:.*)if: always\(\)\s+uses: actions/upload(?s:.*)target/check-logs")


if __name__ == "__main__":
    unittest.main()
