"""Runs the tests of all builds from one queue.

Tests share the cores according to their PROCESSORS. Many also wait for real timeouts, so a
further test starts whenever the cores have been partly idle for a while."""

import os
import subprocess
import time
from collections.abc import Iterator
from pathlib import Path
from typing import NamedTuple

from tier_results import Results, recorded_seconds
from tier_tests import ROOT, Test

CORES = os.sched_getaffinity(0)
MOST_TESTS = 2 * len(CORES) + 1
SAMPLE_SECONDS = 2.0
ENOUGH_IDLE_CORES = 0.25


class Job(NamedTuple):
    test: Test
    process: subprocess.Popen[bytes]
    started: float


def idle_seconds() -> float:
    names = {f"cpu{core}" for core in CORES}
    rows = map(str.split, Path("/proc/stat").read_text().splitlines())
    ticks = sum(int(row[4]) + int(row[5]) for row in rows if row[0] in names)
    return ticks / os.sysconf("SC_CLK_TCK")


class IdleMeter:
    def __init__(self) -> None:
        self.since, self.idle = time.monotonic(), idle_seconds()

    def has_capacity(self) -> bool:
        """True at most once in each sample."""
        elapsed, before = time.monotonic() - self.since, self.idle
        if elapsed < SAMPLE_SECONDS:
            return False
        self.since, self.idle = time.monotonic(), idle_seconds()
        return self.idle - before >= ENOUGH_IDLE_CORES * elapsed


def in_order(tests: list[Test]) -> list[Test]:
    """Tests that cannot overlap and long tests come first, so that none is left to run alone."""
    seconds = recorded_seconds()
    return sorted(tests, key=lambda test: (not test.locks, -seconds.get(str(test), test.timeout)))


def next_test(waiting: list[Test], jobs: list[Job], meter: IdleMeter) -> Test | None:
    held = {lock for job in jobs for lock in job.test.locks}
    busy = sum(job.test.processors for job in jobs)
    is_idle = meter.has_capacity() and len(jobs) < MOST_TESTS
    if busy > len(CORES) and not is_idle:
        return None
    return next((test for test in waiting if not test.locks & held), None)


def start(test: Test, results: Results) -> Job:
    """The test stays in this process group, so that Ctrl-C reaches it."""
    logs = {"WAGGLE_SKIP_LOG": "skips", "WAGGLE_COST_LOG": "costs"}
    for extension in logs.values():
        results.file(test, extension).write_text("")
    variables = {name: str(results.file(test, extension)) for name, extension in logs.items()}
    with results.file(test, "log").open("w") as log:
        process = subprocess.Popen(
            test.command(),
            cwd=ROOT,
            env=os.environ | variables | test.environment(),
            stdin=subprocess.DEVNULL,
            stdout=log,
            stderr=log,
        )
    return Job(test, process, time.monotonic())


def collect(job: Job, results: Results) -> bool:
    """Stores the result if the test has ended."""
    pid, status, usage = os.wait4(job.process.pid, os.WNOHANG)
    if pid == 0:
        return False
    job.process.returncode = os.waitstatus_to_exitcode(status)
    if job.process.returncode < 0:  # ctest itself was killed, which says nothing about the test
        raise KeyboardInterrupt
    seconds = time.monotonic() - job.started
    results.put(job.test, status == 0, seconds, usage.ru_utime + usage.ru_stime)
    return True


def run(tests: list[Test], results: Results) -> Iterator[Test]:
    """Yields each test once its result is stored."""
    waiting, meter = in_order(tests), IdleMeter()
    jobs: list[Job] = []
    while waiting or jobs:
        while test := next_test(waiting, jobs, meter):
            waiting.remove(test)
            jobs.append(start(test, results))
        time.sleep(0.02)
        for job in [job for job in jobs if collect(job, results)]:
            jobs.remove(job)
            yield job.test
