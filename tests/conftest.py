"""Settings and fixtures for all Python tests; see docs/contributing/testing.md."""

import contextlib
import os
import shutil
import sys
import tempfile
import unittest
from pathlib import Path
from unittest import mock

import built
import cases
import commands
import doubt_rows
import pytest
import skips
import wire_suite

pytest_plugins = ["longest_first", "server_fixtures"]

# CTest runs the files that predate the linters.
OLD_FILES = (built.ROOT / "tests/tidy/old_files.txt").read_text().splitlines()
collect_ignore = [str(built.ROOT / name) for name in OLD_FILES if name.endswith("_suite.py")]
MEMORY_FOLDER = "/dev/shm"
MEMORY_NEEDED = 8 << 30


def prefer_memory_for_temporary_files():
    if (
        os.access(MEMORY_FOLDER, os.W_OK)
        and not os.statvfs(MEMORY_FOLDER).f_flag & os.ST_NOEXEC
        and shutil.disk_usage(MEMORY_FOLDER).free >= MEMORY_NEEDED
    ):
        os.environ.setdefault("TMPDIR", MEMORY_FOLDER)
        tempfile.tempdir = None


def put_this_python_first(config):
    """Tests start `python3` thousands of times, and a version manager's wrapper is slow."""
    folder = tempfile.TemporaryDirectory()
    config.add_cleanup(folder.cleanup)
    os.chmod(folder.name, 0o755)
    Path(folder.name, "python3").symlink_to(sys.executable)
    os.environ["PATH"] = f"{folder.name}{os.pathsep}{os.environ['PATH']}"


def pytest_configure(config):
    if not built.WAGGLE.exists() and not config.option.help:
        raise pytest.UsageError(f"{built.WAGGLE} is missing; run script/build {built.PRESET}")
    # Without this, pytest does not say which subtest failed, and a skipped one ends its test.
    unittest.TestCase.subTest = lambda _, name="", **values: cases.part(f"{name}{values or ''}")
    if not hasattr(config, "workerinput"):  # workers inherit the environment
        prefer_memory_for_temporary_files()
        put_this_python_first(config)
    os.environ["PYTHONDONTWRITEBYTECODE"] = "1"


def settings_of(item):
    """Where a test differs from the defaults. To save time, slow tests must ask for extra runs."""

    def has(mark):
        return item.get_closest_marker(mark) is not None

    is_brief = has("slow") or has("costly") or has("campaign") or has("no_extra_runs")
    shrinking = "off" if is_brief and not has("shrinks_and_repeats") else None
    return {
        "WAGGLE_VERBOSE": "1" if has("details") else None,
        "WAGGLE_SHRINK": shrinking,
        "WAGGLE_REPEAT": shrinking,
        "WAGGLE_WHY": "off" if is_brief and not has("finds_causes") else None,
    }


@pytest.hookimpl(tryfirst=True)
def pytest_runtest_setup(item):
    for name, value in settings_of(item).items():
        os.environ.pop(name, None)
        if value is not None:
            os.environ[name] = value


@pytest.hookimpl(wrapper=True)
def pytest_runtest_call(item):
    """A test that is the example of a doubt, or its correct neighbour, must remain that."""
    if not doubt_rows.is_named(item.nodeid):
        return (yield)
    with tempfile.NamedTemporaryFile() as log:
        os.environ["WAGGLE_DOUBT_LOG"] = log.name  # the fixture `folder` removes it
        result = yield
        if not getattr(item, "_excinfo", None):  # unittest keeps failures and skips there
            doubt_rows.check_log(item.nodeid, log.name)
    return result


@pytest.hookimpl(hookwrapper=True)
def pytest_runtest_makereport(item):
    report = (yield).get_result()
    if report.skipped and isinstance(report.longrepr, tuple):
        skips.record_reason(report.longrepr[2].removeprefix("Skipped: "), item.nodeid)


@pytest.fixture(autouse=True)
def folder(request):
    """Each test starts in an empty folder, and its changes to the environment end with it.

    For the classes of the card's tests, which run the commands that it prints, it needs quotes."""
    needs_quotes = request.cls is not None and request.path.parent.name == "kit"
    with (
        tempfile.TemporaryDirectory(prefix="it is " if needs_quotes else None) as name,
        contextlib.chdir(name),
        mock.patch.dict(os.environ),
    ):
        yield Path(name).resolve()


@pytest.fixture
def waggle():
    """`waggle(*words, code=0)` runs the program, and returns the CompletedProcess."""
    return commands.waggle


@pytest.fixture
def card():
    """`card(*words)` runs a report card, and returns its cases by their names."""
    return commands.card


@pytest.fixture
def bench(folder):
    """For tests of the commands that read and write records, journals and backups."""
    return wire_suite.Bench(str(built.WAGGLE), str(folder))
