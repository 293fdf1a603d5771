"""Test data, parts of a test, and a runner for the scripts that CTest starts.

Write the reason of a skip as "KIND: fixed phrase"; script/lib/skips.py lists the kinds."""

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
CAMPAIGN = bool(os.environ.get("WAGGLE_CAMPAIGN"))  # script/search has started the test


def missing_data(name):
    """The reason for a skip when DATA lacks that file or folder."""
    return f"data: shared/data/{name} is missing"


def with_data(name):
    """Decorates a test or a class that reads that file or folder of DATA."""
    return unittest.skipUnless((DATA / name).exists(), missing_data(name))


@contextlib.contextmanager
def part(name):
    """A part of a test. Its failure names it, and the test continues if it is skipped."""
    try:
        yield
    except unittest.SkipTest as reason:
        skips.record_reason(str(reason), f"{os.environ.get('PYTEST_CURRENT_TEST', '')} [{name}]")
    except Exception as error:
        error.add_note(f"in the part: {name}")
        raise


def expect(what, condition, detail=""):
    with part(what):
        assert condition, detail or what


def skip_part(what, reason):
    with part(what):
        raise unittest.SkipTest(reason)


def run_functions(functions, call=lambda function: function()):
    """Runs each function as a test case and exits. `call` supplies its arguments."""
    if not functions:
        print(f"{sys.argv[0]}: no test case has such a name", file=sys.stderr)
        sys.exit(2)
    suite = unittest.TestSuite(
        unittest.FunctionTestCase(lambda each=each: call(each), description=each.__name__)
        for each in functions
    )
    result = unittest.TextTestRunner(verbosity=2).run(suite)
    for test, reason in result.skipped:
        skips.record_reason(reason, f"{sys.argv[0]} {test.shortDescription()}")
    sys.exit(0 if result.wasSuccessful() else 1)


def run_check(function):
    """Runs one test case: a function that prints its findings and returns 0 if it has none."""

    def call(check):
        assert check() == 0, "the findings are printed above"

    run_functions([function], call)
