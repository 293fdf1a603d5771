"""Puts CTest's tests, and those that run with sanitizers, into pytest's queue."""

import json
import os
import subprocess
import sys
from pathlib import Path

import built
import pytest
from commands import execute, must


def ctest_cases(preset, *marks):
    """Labels become markers. Nothing is listed before the preset's first build."""
    if not (built.ROOT / "build" / preset / "CTestTestfile.cmake").exists():
        return
    listing = must("ctest", "--preset", preset, "--show-only=json-v1", cwd=built.ROOT)
    for test in json.loads(listing)["tests"]:
        settings = {each["name"]: each["value"] for each in test["properties"]}
        own = marks or [getattr(pytest.mark, label) for label in settings.get("LABELS", [])]
        yield pytest.param(preset, test["name"], id=f"{preset}-{test['name']}", marks=own)


@pytest.mark.parametrize(
    ("preset", "name"),
    [*ctest_cases(built.PRESET), *ctest_cases("asan-ubsan", pytest.mark.slow, pytest.mark.costly)],
)
def test_ctest(preset, name):
    done = execute("ctest", "--preset", preset, "-R", f"^{name}$", cwd=built.ROOT)
    if done.returncode != 0:
        pytest.fail(done.stdout + done.stderr, pytrace=False)
    if "***Skipped" in done.stdout:
        pytest.skip(f"optional: {name} skipped itself")


def files_with_sanitized_tests():
    words = ["git", "grep", "--untracked", "-l", "mark[.]sanitized", "tests/*/*.py"]
    return must(*words, cwd=built.ROOT).split()


@pytest.mark.slow
@pytest.mark.costly
@pytest.mark.parametrize("file", files_with_sanitized_tests())
def test_with_sanitizers(file):
    """In another process, because the suites choose their build when they are imported."""
    command = [sys.executable, "-m", "pytest", "-q", "-m", "sanitized and not campaign", file]
    command += ["-p", "no:cacheprovider"]
    if "WAGGLE_TEST_RESULTS" in os.environ:
        report = Path(os.environ["WAGGLE_TEST_RESULTS"], f"sanitized-{Path(file).stem}.xml")
        command += [f"--junit-xml={report}"]
    variables = os.environ | {"WAGGLE_PRESET": "asan-ubsan", "WAGGLE": ""}
    assert subprocess.run(command, cwd=built.ROOT, env=variables, check=False).returncode == 0
