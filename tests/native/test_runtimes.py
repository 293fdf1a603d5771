"""The same correct exporter has the same figures in every language, however it waits."""

import collections
import contextlib
import functools
import json
import os
import subprocess
import sys
import unittest
from pathlib import Path

import pytest
from commands import report
from java_tools import host, javac
from plugins import (
    HERE,
    new_path,
    run_with,
    scenario,
    waiting,
)

pytestmark = pytest.mark.slow

SOURCES = HERE / "runtimes"
BACK_OFF = 14
# Attempts fail after 2, 16, 30, 44 and 58 s. The next one comes 10 s after the outage.
ATTEMPTS, RECOVERY = 5, 10
OUTAGE = """services: [{ id: it, type: topic }]
faults: [{ at: 2s, fault: service.error, for: 60s }]
tolerate: [{ untested: missing-load, reason: the worker retries without new records }]"""
FAILS = "{ that: service, service: it, figure: failedRequests, min: %d, max: %d }"
RECOVERS = "{ that: figure, name: exportingRecoveryAfterEnd, min: %ds, max: %ds }"


@functools.cache
def classes():
    folder = new_path("runtimes")
    javac(host(), folder, *SOURCES.glob("*.java"))
    return str(folder)


def exporter(language, way, seconds=BACK_OFF, **more):
    args = {"url": "${sink.url}", "way": way, "seconds": seconds}
    if language == "c":
        keys = {"path": str(waiting(way, 1000 * seconds))}
    elif language == "java":
        keys = {"className": "runtimes.Retrying", "classPath": [classes()]}
    elif language == "python":
        keys = {"type": "stdio", "command": [sys.executable, "-BS", str(SOURCES / "retrying.py")]}
    else:
        keys = {"type": "stdio", "command": ["node", str(SOURCES / "retrying.mjs")]}
    return json.dumps(keys | {"args": args, "sink": {"service": "it"}} | more)[1:-1]


WAYS = {
    "c": ["event_loop"],  # clocks_suite.py has the other ways
    "java": ["latch", "library", "sleep", "virtual-thread", "future", "executor", "ticks"],
    "python": ["event", "sleep", "executor", "asyncio", "library"],
    "javascript": ["setTimeout", "scheduler", "signal"],
}
ROWS = [
    pytest.param(language, way, marks=[pytest.mark.costly] * (way != ways[0]))
    for language, ways in WAYS.items()
    for way in ways
]


@contextlib.contextmanager
def beside_busy_processes(count):
    """They share one processor with the test, and leave the others alone."""
    allowed = os.sched_getaffinity(0)
    os.sched_setaffinity(0, {max(allowed)})
    with contextlib.ExitStack() as stack:
        stack.callback(os.sched_setaffinity, 0, allowed)
        for _ in range(count):
            loop = stack.enter_context(subprocess.Popen(["sh", "-c", "while :; do :; done"]))
            stack.callback(loop.kill)
        yield


def backs_off(keys):
    """Java's 700 ticks lose two seconds before the first catch-up, and the real time of each
    wake-up. A clock that did not follow them would be over a minute late."""
    latest = RECOVERY + (12 if '"ticks"' in keys else 2)
    figures = f"{FAILS % (ATTEMPTS, ATTEMPTS)}, {RECOVERS % (RECOVERY - 1, latest)}"
    run = run_with((0, 1), keys, f"{OUTAGE}\nexpect: [{figures}]")
    assert (run["verdict"], [each["message"] for each in run["violations"]]) == ("passed", [])


@pytest.mark.parametrize(("language", "way"), ROWS)
def test_attempts_and_recovery(language, way):
    backs_off(exporter(language, way))


@pytest.mark.parametrize(("language", "way"), [("javascript", "setTimeout"), ("java", "latch")])
def test_the_real_time_of_calls_does_not_shorten_a_wait(language, way):
    keys = exporter(language, way).replace('"way"', '"slowCalls": true, "way"')
    backs_off(keys)


def test_a_java_worker_that_has_only_worked_within_calls_keeps_its_pace():
    backs_off(exporter("java", "ticks").replace('"way"', '"awaitsWorker": true, "way"'))


def test_a_slow_open_does_not_lengthen_the_first_wait():
    keys = exporter("java", "latch").replace('"way"', '"slowOpen": true, "way"')
    stored = "{ that: figure, name: timeUntilStored, exporter: mine, min: 12s, max: 16s }"
    run_with(0, keys, f"{OUTAGE.splitlines()[0]}\nexpect: [{stored}]")


@pytest.mark.costly
@pytest.mark.parametrize("language", WAYS)
def test_they_are_the_same_on_a_busy_machine(language):
    keys = exporter(language, WAYS[language][0])
    with beside_busy_processes(8):
        backs_off(keys)


def test_javas_calendars_and_files_agree_with_its_clock():
    keys = f"className: runtimes.Spooling, classPath: [{classes()}]"
    unseen = "tolerate: [{ untested: unchecked-output, reason: it stores nothing }]"
    run_with(0, keys, unseen)


MINUTE, YEAR = 60_000, 365 * 86_400_000
OTHER_CLOCKS = "library", "jdk", "reference", "ticks", "file"


def leads_over_own_code(keys="", faults=""):
    """In milliseconds, by the name of the clock. Its deadlines must hold with any date."""
    keys = f"className: runtimes.Comparing, classPath: [{classes()}], {keys}"
    unseen = "tolerate: [{ untested: unchecked-output, reason: it stores nothing }]"
    run_with(0, keys, f"{unseen}\n{faults}", "--out", "out", "--keep-storage", until=7)
    (file,) = Path().rglob("clocks")
    leads = collections.defaultdict(list)
    for name, millis in map(str.split, file.read_text().splitlines()):
        leads[name].append(int(millis))
    assert set(leads["context"]) == {0}
    assert min(leads["awaitUntil"] + leads["parkUntil"]) >= 100, "a wait ended too early"
    return leads


def test_javas_libraries_see_the_time_of_its_own_code():
    jump = "faults: [{ at: 2s, fault: clock.jump, target: all, by: 1h, for: 4s }]"
    leads = leads_over_own_code(faults=jump)
    for name in OTHER_CLOCKS:  # the kernel's stamps of files are coarse
        assert min(leads[name]) > -100 and max(leads[name]) < 10 * MINUTE, name


@pytest.mark.parametrize(
    "keys", ["sink: { connectsTo: ['127.0.0.1:1'] }", "args: { login: 'https://127.0.0.1:1' }"]
)
def test_they_keep_the_real_date_for_another_server(keys):
    assert min(leads_over_own_code(keys)["jdk"]) > YEAR


def test_an_installed_file_keeps_its_time_after_a_restart():
    """Python would compile all its modules again, and a JVM would reject its class archive."""
    script = Path("checking.py").resolve()
    check = "import os\nassert os.stat(__file__).st_mtime == 10**9\n"
    script.write_text(f"{check}import runpy\nrunpy.run_path('{SOURCES}/retrying.py')\n")
    os.utime(script, (10**9, 10**9))
    keys = exporter("python", "event", command=[sys.executable, str(script)])
    kill = "faults: [{ at: 3s, fault: broker.kill, target: all, for: 1s }]"
    run_with(0, keys, f"services: [{{ id: it, type: topic }}]\n{kill}")


class Recorded(unittest.TestCase):
    def test_a_clock_that_cannot_follow_misses_no_limit(self):
        keys = exporter("python", "event", 1, environment={"WAGGLE_CLOCK_JUMPS": "off"})
        path = scenario(keys, f"{OUTAGE}\nexpect: [{RECOVERS % (0, 3)}]")
        run = report("run", path, "--seed", 1, "--out", "out", "--keep-storage", code=4)["runs"][0]
        (answers,) = Path().rglob("answers.bin")
        (again,) = report("replay", path, "--seed", 1, "--answers", answers, code=4)["runs"]
        for each in run, again:
            self.assertEqual(each["violations"], [])
            self.assertIn("its clock fell behind virtual time", str(each["not_checked"]))

    def test_a_quick_worker_does_not_hold_up_calls(self):
        """It makes 200 attempts, and more if its short pause ends in real time. Treated like those
        of a call that waits for the sink, they would be a tenth of that."""
        keys = exporter("python", "event", 0.1)
        outage = OUTAGE.replace("for: 60s", "for: 20s")
        path = scenario(keys, f"{outage}\nexpect: [{FAILS % (180, 300)}]")
        run = report("run", path, "--seed", 1, "--out", "out", "--keep-storage")["runs"][0]
        (answers,) = Path().rglob("answers.bin")
        (again,) = report("replay", path, "--seed", 1, "--answers", answers)["runs"]
        self.assertEqual(again["hash"], run["hash"])
