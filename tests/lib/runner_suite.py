"""The test runners: a failure fails the run, and a skip is recorded and counted."""

import argparse
import re
import sys
from pathlib import Path
from unittest import mock

import built
import cases
import commands
import other_runners_suite
import pytest
import run_tests
import searches
import stored_times
import suite_modules
from _pytest.mark.expression import Expression

LIB = cases.ROOT / "tests/lib"
SAMPLE = """
import unittest, cases, pytest

class Sample(unittest.TestCase):
    @unittest.skip("platform: no namespaces")
    def test_decorated(self): pass
    def test_without_kind(self): self.skipTest("two\\nlines\\tand a tab")
    def test_subtests(self):
        with self.subTest("a"): self.skipTest("data: b")
        with self.subTest("second", size=2): self.fail()

@pytest.mark.skipif(True, reason="optional: no server")
def test_marked(): pass
"""


@pytest.fixture
def log(folder):
    return folder / "skips.tsv"


def python(log, code, *words):
    paths = ":".join([str(LIB.parent), *suite_modules.folders()])
    variables = {"WAGGLE_SKIP_LOG": str(log), "WAGGLE_REAL_DATA": "absent", "PYTHONPATH": paths}
    return commands.execute(sys.executable, *words, code=code, variables=variables)


def summary(log, code, *options):
    return python(log, code, cases.ROOT / "script/lib/skips.py", log, *options)


def recorded(log):
    return [tuple(line.split("\t")[:2]) for line in log.read_text().splitlines()]


def test_equal_reasons_are_counted(log):
    assert summary(log, 0, "--strict").stdout == ""
    log.write_text("tool\tslow\ta\ndata\tno logs\tb\n\ntool\tslow\tc\r\ntool\tbig\td")
    expected = "   1 skipped (data): no logs\n   1 skipped (tool): big\n   2 skipped (tool): slow\n"
    assert summary(log, 0).stdout == expected


def test_strict_fails_only_for_data_and_tools(log):
    for kind, code in {"data": 1, "tool": 1, "platform": 0, "optional": 0}.items():
        log.write_text(f"platform\tno ptrace\ta\n{kind}\twhy\tb\n")
        assert f"({kind}): why" in summary(log, code, "--strict").stdout


def test_a_malformed_line_is_an_error(log):
    for line in ("date\twhy\tb", "data\twhy"):
        log.write_text(f"tool\tslow\ta\n{line}\n")
        assert "skips.tsv:2: expected" in summary(log, 2).stderr


def test_pytest_records_every_skip_and_names_a_failed_subtest(folder, log):
    (folder / "test_sample.py").write_text(SAMPLE)
    done = python(log, 1, "-m", "pytest", "-p", "conftest", "test_sample.py")
    assert "in the part: second{'size': 2}" in done.stdout
    assert sorted(recorded(log)) == [
        ("data", "b"),
        ("optional", "no server"),
        ("platform", "no namespaces"),
        ("tool", "two lines and a tab"),
    ]


def test_a_script_fails_unless_its_check_returns_zero(log):
    for result, code in {"0": 0, "3": 1, "None": 1, "exit(1)": 1}.items():
        python(log, code, "-c", f"import cases; cases.run_check(lambda: {result})")


def test_a_script_without_cases_or_assertions_is_an_error(log):
    assert "no test case" in python(log, 2, "-c", "import cases; cases.run_functions([])").stderr
    assert "PYTHONOPTIMIZE" in python(log, 1, "-O", "-c", "import cases").stderr


def test_a_script_records_its_skips(log):
    source = "import cases, unittest\ndef f(): raise unittest.SkipTest('data: x')\n"
    python(log, 0, "-c", source + "cases.run_functions([f])")
    assert recorded(log) == [("data", "x")]


@pytest.mark.parametrize(
    "steps_passed, case, skip, last_line",
    [
        (True, "<testcase/>", "platform", "1 passed, 0 failed, 0 skipped"),
        (True, "<testcase><skipped/></testcase>", "tool", "0 passed, 1 failed, 1 skipped"),
        (True, "<testcase><error/></testcase>", "platform", "0 passed, 1 failed, 0 skipped"),
        (True, "", "platform", "0 passed, 1 failed, 0 skipped"),
        (False, "<testcase/>", "platform", "1 passed, 1 failed, 0 skipped"),
    ],
)
@mock.patch.object(run_tests, "RESULTS", Path())
def test_the_totals_of_script_test(capsys, steps_passed, case, skip, last_line):
    log = Path("skips.tsv")
    log.write_text(f"{skip}\twhy\ta\n")
    log.with_name("pytest.xml").write_text(f"<testsuite>{case}</testsuite>")
    passed = run_tests.summarize(steps_passed, argparse.Namespace(strict=True, retry=False))
    assert capsys.readouterr().out.splitlines()[-1] == last_line
    assert passed == (" 0 failed" in last_line)


def test_a_campaign_counts_a_failure_beside_a_skip(folder):
    findings = searches.Findings()
    for code in (0, 1):
        trial = ["sh", "-c", f'echo skipped >"$WAGGLE_SKIP_LOG"; exit {code}']
        searches.add_trial(findings, trial, folder / f"{code}.log")
    assert (findings.untested, findings.tried, len(findings.failures)) == (1, 1, 1)


@pytest.mark.parametrize("markers", ["", "unit", "slow", "slow costly", "costly"])
def test_ci_runs_each_regression_test_in_exactly_one_step_and_no_campaign(markers):
    def steps(*names):
        every = (run_tests.FAST, run_tests.SLOW, run_tests.COSTLY)
        expressions = (Expression.compile(step.markers) for step in every)
        return sum(expression.evaluate(lambda name: name in names) for expression in expressions)

    assert steps(*markers.split()) == 1
    assert steps(*markers.split(), "campaign") == 0


def test_the_queue_has_every_test_of_ctest():
    listed = commands.must("ctest", "--test-dir", built.BUILD, "-N")
    queued = [case.values[1] for case in other_runners_suite.ctest_cases(built.PRESET)]
    assert queued and queued == re.findall(r"Test +#\d+: (\S+)", listed)


def test_the_longest_file_starts_first_and_every_time_is_recorded(folder, log):
    for name in "abc":
        (folder / f"test_{name}.py").write_text("def test_1(): pass\ndef test_2(): pass\n")
    (folder / "stored.tsv").write_text("5\ttest_b.py::test_1\n9\ttest_c.py::test_2\n")
    (folder / "times.py").write_text(
        "import pathlib, stored_times; stored_times.STORED = pathlib.Path('stored.tsv').resolve()"
    )
    words = ["-p", "conftest", "-p", "times", "-n", 1, "-v", "--times", "measured.tsv"]
    printed = python(log, 0, "-m", "pytest", *words).stdout
    assert "".join(re.findall(r"PASSED test_(\w)", printed)) == "ccbbaa"
    assert len(stored_times.read(folder / "measured.tsv")) == 6
