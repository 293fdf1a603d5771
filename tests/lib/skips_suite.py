"""Skipped tests are recorded and counted, and failed tests fail their suite.

usage: skips_suite.py WAGGLE"""

import os
import re
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

import cases

WAGGLE = os.path.abspath(sys.argv[1])
TESTS = cases.ROOT / "tests"
CLASSES = """
class Sample(unittest.TestCase):
    @unittest.skip("platform: no namespaces")
    def test_decorated(self): pass
    def test_without_kind(self): self.skipTest("two\\nlines\\tand a tab")
    def test_passes(self): pass
"""


class Case(unittest.TestCase):
    def setUp(self):
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.log = self.folder / "skips.tsv"

    def python(self, code, *arguments):
        variables = {
            "WAGGLE_SKIP_LOG": str(self.log),
            "WAGGLE_REAL_DATA": str(self.folder / "absent"),
            "PYTHONPATH": str(TESTS / "lib"),
        }
        done = subprocess.run(
            [sys.executable, *arguments], env=os.environ | variables, capture_output=True, text=True
        )
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        return done

    def summary(self, code, *options):
        return self.python(code, cases.ROOT / "script/lib/skips.py", self.log, *options)

    def suite(self, code, source):
        path = self.folder / "sample.py"
        path.write_text(f"import unittest, cases\n{source}\n")
        return self.python(code, path).stderr

    def recorded(self):
        """Kind, reason and the name of the test without its file."""
        rows = [line.split("\t") for line in self.log.read_text().splitlines()]
        return [(kind, reason, test.partition(".py ")[2]) for kind, reason, test in rows]


class Summary(Case):
    def test_no_skips_print_nothing(self):
        self.assertEqual(self.summary(0, "--strict").stdout, "")
        self.log.touch()
        self.assertEqual(self.summary(0, "--strict").stdout, "")

    def test_equal_reasons_are_counted(self):
        self.log.write_text("tier\tslow\ta\ndata\tno logs\tb\n\ntier\tslow\tc\r\ntier\tbig\td")
        self.assertEqual(
            self.summary(0).stdout,
            "   1 skipped (data): no logs\n   1 skipped (tier): big\n   2 skipped (tier): slow\n",
        )

    def test_strict_fails_only_for_data_and_tools(self):
        for kind, code in {"data": 1, "tool": 1, "tier": 0, "platform": 0, "optional": 0}.items():
            self.log.write_text(f"tier\tslow\ta\n{kind}\twhy\tb\n")
            self.assertIn(f"({kind}): why", self.summary(code, "--strict").stdout)

    def test_a_malformed_line_is_an_error(self):
        for line in ("date\twhy\tb", "data\twhy"):
            self.log.write_text(f"tier\tslow\ta\n{line}\n")
            self.assertIn("skips.tsv:2: expected", self.summary(2).stderr)


class Recording(Case):
    def test_a_suite_without_shared_data_records_each_case(self):
        done = self.python(0, TESTS / "suites/journals_suite.py", WAGGLE)
        rows = self.recorded()
        self.assertIn(f"Ran {len(rows)} tests", done.stderr)
        self.assertEqual({kind for kind, _, _ in rows}, {"data"})
        self.assertIn(("data", "shared/data/zeebe-real is missing", "names_of_each_version"), rows)
        self.summary(1, "--strict")

    def test_skips_of_test_case_classes(self):
        self.suite(0, CLASSES + "cases.main()")
        expected = [
            ("platform", "no namespaces", "Sample.test_decorated"),
            ("tool", "two lines and a tab", "Sample.test_without_kind"),
        ]
        self.assertEqual(self.recorded(), expected)

    def test_a_skipped_suite_records_each_test(self):
        self.suite(77, CLASSES + "cases.main(skip=cases.ONLY_FULL)")
        self.assertEqual([row[:2] for row in self.recorded()], [("tier", "only with --full")] * 3)

    def test_a_function_continues_after_a_skipped_or_failed_part(self):
        body = "cases.skip_part('a', 'tool: b'); cases.expect('c', 0); cases.expect('d', 0)"
        self.assertIn("failures=2", self.suite(1, f"def f(): {body}\ncases.run_functions([f])"))
        self.assertEqual(self.recorded(), [("tool", "b", "f [a]")])


class ExitCodes(Case):
    def test_a_check_fails_unless_it_returns_zero(self):
        for result, code in {"0": 0, "3": 1, "None": 1, "exit(1)": 1}.items():
            self.suite(code, f"cases.run_check(lambda: {result})")

    def test_a_failed_method_fails_the_suite(self):
        self.suite(1, CLASSES + "    def test_fails(self): self.fail()\ncases.main()")

    def test_cases_are_selected_by_name(self):
        journals = [TESTS / "suites/journals_suite.py", WAGGLE]
        self.assertIn("Ran 1 test ", self.python(0, *journals, "names_of_each_version").stderr)
        self.assertIn("no test case", self.python(2, *journals, "misspelt").stderr)

    def test_a_suite_that_runs_no_case_is_an_error(self):
        self.assertIn("no test case", self.suite(2, "cases.main()"))
        self.assertIn("no test case", self.suite(2, CLASSES + "cases.main(['-k', 'misspelt'])"))

    def test_disabled_assertions_are_an_error(self):
        code = "import cases; cases.run_check(lambda: 1)"
        self.assertIn("PYTHONOPTIMIZE", self.python(1, "-O", "-c", code).stderr)

    def test_no_suite_starts_unittest_without_recording(self):
        direct = re.compile(r"\bunittest\.main\(")
        found = [path.name for path in TESTS.rglob("*.py") if direct.search(path.read_text())]
        self.assertEqual(found, ["cases.py"])


if __name__ == "__main__":
    cases.main(sys.argv[2:])
