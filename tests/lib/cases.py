"""Starts `unittest` for every Python suite, and records skipped tests in WAGGLE_SKIP_LOG.

Write the reason of a skip as "KIND: fixed phrase"; script/lib/skips.py lists the kinds.
A reason without a kind counts as `tool`, so that it cannot go unnoticed in CI."""

import contextlib
import os
import sys
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
sys.path.append(str(ROOT / "script" / "lib"))
import skips  # type: ignore  # noqa: E402

if not __debug__:
    sys.exit("the suites check with `assert`: run them without -O and PYTHONOPTIMIZE")

DATA = Path(os.environ.get("WAGGLE_REAL_DATA", ROOT.parent / "shared" / "data"))
OWN_DATA = ROOT / "tests" / "data"
SUITE = os.path.relpath(Path(sys.argv[0]).resolve(), ROOT)
ONLY_FULL = "tier: only with --full"
IS_SEARCH = bool(os.environ.get("WAGGLE_TEST_SEARCH"))  # script/search has started the suite
# Removed from the environment, because a suite may start other suites.
SHARD, SHARDS = map(int, os.environ.pop("WAGGLE_TEST_SHARD", "1/1").split("/"))
# Most suites read the details. Tests of the summary and of the manual set this to 0.
os.environ.setdefault("WAGGLE_VERBOSE", "1")
# See script/lib/slow_cases.py.
SLOW_CASES = set(os.environ.pop("WAGGLE_SLOW_CASES", "").split())
RUNS_SLOW_CASES = bool(os.environ.pop("WAGGLE_RUN_SLOW_CASES", ""))
COST_LOG = os.environ.pop("WAGGLE_COST_LOG", "")


def missing_data(name):
    """The reason for a skip when DATA lacks that file or folder."""
    return f"data: shared/data/{name} is missing"


def with_data(name):
    """Decorates a test or a class that reads that file or folder of DATA."""
    return unittest.skipUnless((DATA / name).exists(), missing_data(name))


def name_of(test):
    return test.id().removeprefix("__main__.")


def is_defined(name):
    """Which classes a suite is started with may depend on the libraries that are installed."""
    owner, _, method = name.partition(".")
    return hasattr(getattr(sys.modules["__main__"], owner, None), method)


def cpu_seconds():
    return sum(os.times()[:4])


class RecordingResult(unittest.TextTestResult):
    def startTest(self, test):
        super().startTest(test)
        self.cpu_at_start = cpu_seconds()

    def stopTest(self, test):
        super().stopTest(test)
        if COST_LOG and not any(skipped is test for skipped, _ in self.skipped):
            with open(COST_LOG, "a") as log:
                print(name_of(test), f"{cpu_seconds() - self.cpu_at_start:.2f}", file=log)

    def addSkip(self, test, reason):
        super().addSkip(test, reason)
        kind, _, phrase = reason.partition(": ")
        if kind not in skips.KINDS:
            kind, phrase = "tool", reason
        skips.record(kind, phrase, f"{SUITE} {name_of(test)}")


def flatten(test):
    if isinstance(test, unittest.TestSuite):
        return [case for member in test for case in flatten(member)]
    return [test]


class RecordingRunner(unittest.TextTestRunner):
    resultclass = RecordingResult  # type: ignore[assignment]

    def run(self, test):
        every = flatten(test)
        unselected = SLOW_CASES - set(map(name_of, every))
        if unknown := [name for name in unselected if not is_defined(name)]:
            sys.exit(f"tests/slow_cases.txt names cases that {SUITE} lacks: {sorted(unknown)}")
        chosen = [case for case in every if (name_of(case) in SLOW_CASES) == RUNS_SLOW_CASES]
        shard = chosen[SHARD - 1 :: SHARDS]
        if SLOW_CASES and not shard:
            print("the other shards have all cases of this tier")
            sys.exit(0)
        return super().run(unittest.TestSuite(shard))


def main(arguments=None, skip=""):
    """Runs the TestCase classes of the main module, with these arguments for unittest.

    `skip` is a reason to skip them all; the exit code is then 77, which ctest shows as skipped."""
    if skip:
        for member in vars(sys.modules["__main__"]).values():
            if isinstance(member, type) and issubclass(member, unittest.TestCase):
                unittest.skip(skip)(member)
    argv = sys.argv if arguments is None else [sys.argv[0], *arguments]
    result = unittest.main(argv=argv, testRunner=RecordingRunner, verbosity=2, exit=False).result
    if not result.testsRun and not result.skipped and result.wasSuccessful():
        print(f"{SUITE}: no test case was selected", file=sys.stderr)
        sys.exit(2)
    sys.exit(1 if not result.wasSuccessful() else 77 if skip else 0)


class FunctionCase(unittest.TestCase):
    """A plain function as a test case."""

    current: unittest.TestCase  # the case that is running

    def __init__(self, function, call):
        super().__init__()
        self.function, self.call = function, call

    def runTest(self):
        FunctionCase.current = self
        self.call(self.function)

    def id(self):
        return self.function.__name__

    __str__ = id


def run_functions(functions, call=lambda function: function()):
    """Runs each function as a test case and exits. `call` supplies its arguments and fixtures."""
    if not functions:
        print(f"{SUITE}: no test case has such a name", file=sys.stderr)
        sys.exit(2)
    suite = unittest.TestSuite(FunctionCase(function, call) for function in functions)
    sys.exit(0 if RecordingRunner(verbosity=2).run(suite).wasSuccessful() else 1)


def run_check(function):
    """Runs one test case: a function that prints its findings and returns 0 if it has none."""

    def call(check):
        assert check() == 0, "the findings are printed above"

    run_functions([function], call)


@contextlib.contextmanager
def part(name):
    """A subtest of the running function, which continues if the subtest fails or is skipped."""
    with FunctionCase.current.subTest(name):
        yield


def expect(what, condition, detail=""):
    with part(what):
        assert condition, detail or what


def skip_part(what, reason):
    with part(what):
        raise unittest.SkipTest(reason)
