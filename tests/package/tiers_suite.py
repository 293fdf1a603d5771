"""script/test and wg_suite, with the real CMake, in a small project whose tests are scripts."""

import json
import os
import re
import select
import shutil
import signal
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path
from unittest import mock

sys.path.append(str(Path(__file__).resolve().parents[1] / "lib"))
import cases  # type: ignore

TIMEOUT = 120  # only reached when a test fails
# The lock makes the first three run in this order.
PROJECT = """cmake_minimum_required(VERSION 3.25)
project(small NONE)
enable_testing()
include(tests/suites.cmake)
set(step sh ${PROJECT_SOURCE_DIR}/step)
wg_suite(first ${step} first LOCK order)
wg_suite(second ${step} second LOCK order SAMPLE full sample)
wg_suite(third ${step} third LOCK order PART redis ONLY full SANITIZED)
"""
STEP = """cd "$(dirname "$0")/build"
echo "$1$2" >>ran
[ ! -e "$1$2.sh" ] || . "./$1$2.sh"
"""
PRESETS = {"release": "", "dev": "", "check": "", "asan-ubsan": "address"}
MAP = """*:
CMake* script step .gitignore tests: *
code: first
code/deep: redis
"""
ALL = "first second secondsample third"
SHARDED = f"""import sys
sys.path.append("{cases.ROOT}/tests/lib")
import cases
cases.run_functions([abs, all, any], lambda f: print(f.__name__, file=open("../ran", "a")))
"""


class Tiers(unittest.TestCase):
    def setUp(self):
        self.root = Path(self.enterContext(tempfile.TemporaryDirectory())) / "clone"
        shutil.copytree(cases.ROOT / "script", self.root / "script")
        self.write("tests/suites.cmake", (cases.ROOT / "tests/suites.cmake").read_text())
        presets = [
            {"name": name, "generator": "Ninja", "binaryDir": f"build/{name}"}
            | {"cacheVariables": {"WG_SANITIZE": sanitize, "Python3_EXECUTABLE": sys.executable}}
            for name, sanitize in PRESETS.items()
        ]
        self.write("CMakePresets.json", json.dumps({"version": 6, "configurePresets": presets}))
        self.write("CMakeLists.txt", PROJECT)
        self.write("step", STEP)
        self.write(".gitignore", "build\n__pycache__\n")
        self.write("script/bootstrap", "#!/bin/sh\n")
        self.write("script/build", "#!/bin/sh\n[ ! -e build/broken ]\n")
        subprocess.run(["git", "init", "--quiet", self.root], check=True)

    def write(self, name, text):
        (self.root / name).parent.mkdir(parents=True, exist_ok=True)
        (self.root / name).write_text(text)

    def expect(self, arguments, code, ran):
        self.write("build/ran", "")
        command = [self.root / "script/test", *arguments.split()]
        done = subprocess.run(command, capture_output=True, text=True, check=False)
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        self.assertCountEqual((self.root / "build/ran").read_text().split(), ran.split())
        return done.stdout + done.stderr

    def interrupt_third(self, number):
        """The test holds a pipe open, which reaches its end when the test has exited."""
        os.mkfifo(self.root / "build/pipe")
        pipe = os.open(self.root / "build/pipe", os.O_RDONLY | os.O_NONBLOCK)
        self.addCleanup(os.close, pipe)
        self.write("build/third.sh", f"exec >pipe; rm third.sh; echo; exec sleep {2 * TIMEOUT}")

        def next_byte():
            return os.read(pipe, 1) if select.select([pipe], [], [], TIMEOUT)[0] else None

        command = ["env", "--default-signal=INT", self.root / "script/test", "--full"]
        with subprocess.Popen(command, stdout=subprocess.DEVNULL, start_new_session=True) as run:
            try:
                self.assertEqual(next_byte(), b"\n")
                self.assertIn("another run", self.expect("--full", 2, ""))
            finally:
                os.killpg(run.pid, number)
        self.assertEqual(next_byte(), b"", "the test is still running")
        return run.returncode

    def test_a_killed_run_continues_and_keeps_its_failure(self):
        self.write("build/first.sh", "rm first.sh; exit 1")
        self.interrupt_third(signal.SIGKILL)
        self.assertIn("FAILED release/first", self.expect("--full", 1, "third"))
        self.assertIn("FLAKY  release/first", self.expect("--full --retry", 0, "first"))

    def test_after_ctrl_c_the_tier_has_not_passed(self):
        (self.root / "build").mkdir()
        self.assertEqual(self.interrupt_third(signal.SIGINT), 130)
        self.assertRegex(self.expect("--full --status", 1, ""), r"redis +0 +0 +1 ")
        self.expect("--full", 0, "third")

    def test_only_retry_accepts_passes_from_before_a_change(self):
        self.write("build/first.sh", "[ -e ../fix ]")
        self.expect("--full core", 1, "first second")
        self.write("fix", "")
        printed = self.expect("--full --retry", 0, "first secondsample third")
        self.assertIn("before the last change to the sources: 1", printed)
        self.assertNotIn("FLAKY", printed)
        self.expect("--full", 0, "second")
        self.expect("--full --fresh", 0, ALL)
        durations = (self.root / "build/test-results/full/durations.tsv").read_text()
        self.assertRegex(durations, r"asan-ubsan/third\tredis\t\d+\t\d+\n")

    def test_the_default_tier_always_runs_and_a_broken_build_fails_it(self):
        self.expect("", 0, "first second")
        self.expect("", 0, "first second")
        self.write("build/broken", "")
        self.expect("", 1, "")

    def test_a_stored_skip_fails_a_strict_run(self):
        skip = r"printf 'tool\tRedis is missing\tthird\n' >>$WAGGLE_SKIP_LOG"
        self.write("build/third.sh", f"rm third.sh; {skip}; exit 77")
        self.assertIn("1 skipped (tool)", self.expect("--full", 0, ALL))
        self.assertIn("because Redis is missing", self.expect("--full --strict", 1, ""))
        self.expect("--full --strict --retry", 0, "third")

    def test_missing_data_fails_a_strict_run_only_where_data_is_expected(self):
        self.enterContext(mock.patch.dict(os.environ)).pop("WAGGLE_REAL_DATA", None)
        self.write("build/third.sh", r"printf 'data\tno journal\tthird\n' >>$WAGGLE_SKIP_LOG")
        self.assertIn("NO DATA asan-ubsan/third", self.expect("--full --strict", 0, ALL))
        with mock.patch.dict(os.environ, WAGGLE_REAL_DATA="elsewhere"):
            self.assertIn("because no journal", self.expect("--full --strict", 1, ""))
        (self.root.parent / "shared").mkdir()
        self.assertIn("because no journal", self.expect("--full --strict", 1, ""))

    def test_shards_run_each_case_once(self):
        self.write("sharded.py", SHARDED)
        self.write("CMakeLists.txt", PROJECT + "wg_suite(sharded sharded.py SHARDS 2)")
        self.expect("sharded_2", 0, "all")
        self.expect("sharded", 0, "abs all any")

    def test_the_extended_tier_runs_the_cases_that_the_default_tier_leaves(self):
        self.write("sharded.py", SHARDED)
        suites = "wg_suite(sharded sharded.py SHARDS 2)\nwg_suite(more ${step} more ONLY extended)"
        self.write("CMakeLists.txt", PROJECT + suites)
        self.write("tests/slow_cases.txt", "sharded all\n")
        self.expect("", 0, "first second abs any")
        self.expect("--extended", 0, "all more")
        self.expect("--full sharded", 0, "abs all any")
        self.write("tests/slow_cases.txt", "sharded renamed\n")
        self.assertIn("lacks: ['renamed']", self.expect("sharded", 1, ""))

    def test_a_slow_case_may_be_in_a_class_that_is_not_selected(self):
        classes = [f"class {name}(cases.unittest.TestCase):\n  def test(_): pass" for name in "AB"]
        self.write("two.py", "\n".join([*SHARDED.splitlines()[:3], *classes, "cases.main()"]))
        self.write("CMakeLists.txt", PROJECT + "wg_suite(two two.py A)")
        self.write("tests/slow_cases.txt", "two B.test\n")
        self.expect("two", 0, "")
        self.write("tests/slow_cases.txt", "two B.test_renamed\n")
        self.assertIn("lacks: ['B.test_renamed']", self.expect("two", 1, ""))

    def test_the_last_line_counts_the_tests(self):
        self.write("build/first.sh", "exit 1")
        self.write("build/second.sh", "exit 77")
        self.assertTrue(self.expect("--full", 1, ALL).endswith("\n2 passed, 1 failed, 1 skipped\n"))

    def commit_with_map(self):
        self.write("tests/affected.txt", MAP.replace("code: first", "code: first\nsim: second"))
        self.write("code/a.c", "")
        self.write("code/deep/b.c", '#include "sim/c.h"\n')
        self.write("sim/c.h", "")
        self.commit()

    def commit(self):
        git = ["git", "-C", self.root, "-c", "user.name=a", "-c", "user.email=a@example.com"]
        subprocess.run([*git, "add", "."], check=True)
        subprocess.run([*git, "commit", "--quiet", "--message", "a"], check=True)

    def test_changed_runs_the_tests_of_the_most_specific_rule(self):
        self.commit_with_map()
        self.expect("--changed", 0, "")
        self.write("code/a.c", "changed")
        self.expect("--changed", 0, "first")
        self.commit()
        self.expect("--changed HEAD", 0, "")
        self.expect("--changed HEAD~1", 0, "first")
        (self.root / "code/deep/b.c").unlink()
        self.expect("--full --changed HEAD", 0, "third")
        self.assertIn("does not know nowhere", self.expect("--changed nowhere", 2, ""))

    def test_a_changed_header_selects_the_tests_of_its_users(self):
        self.commit_with_map()
        self.write("sim/c.h", "changed")
        self.expect("--full --changed", 0, "second secondsample third")

    def test_a_file_without_a_rule_selects_all_tests_and_is_a_gap_in_the_map(self):
        self.commit_with_map()

        def gaps():
            command = [sys.executable, "-B", self.root / "script/lib/changes.py"]
            done = subprocess.run(command, capture_output=True, text=True, check=False)
            self.assertEqual(done.returncode, int(bool(done.stdout)), done.stderr)
            return done.stdout

        self.assertEqual(gaps(), "")
        self.write("new/d.c", "")
        self.expect("--changed", 0, "first second")
        self.assertIn("no rule covers all files of new/", gaps())
        self.write("tests/affected.txt", MAP + "gone: fourth\n")
        for gap in ("gone matches no file", "fourth matches no test", "no rule selects second"):
            self.assertIn(gap, gaps())

    def test_an_unknown_part_and_a_test_without_a_part_are_errors(self):
        self.assertIn("core, redis, sanitized", self.expect("--full reddis", 2, ""))
        self.write("CMakeLists.txt", PROJECT + "add_test(NAME stray COMMAND true)")
        self.assertIn("stray has no part", self.expect("", 2, ""))

    def test_the_nightly_matrix_has_every_part(self):
        parts = re.findall(r"set\(WG_PARTS ([^)]+)", (self.root / "tests/suites.cmake").read_text())
        workflow = (cases.ROOT / ".github/workflows/test.yml").read_text()
        matrix = re.findall(r"part: \[([^]]+)", workflow)
        self.assertCountEqual(matrix[0].replace(",", " ").split(), parts[0].split())


cases.main()
