"""A busy machine only delays the threads of a traced plugin: it changes no verdict, and adds little
work. Waggle and the competing processes share one processor, so other tests keep the rest."""

import contextlib
import os
import resource
import subprocess

import pytest
from commands import waggle
from guided_suite import FILES
from plugins import SMOKE, worker
from test_event_loops import LIBRARIES, plugin, scenario

pytestmark = pytest.mark.slow

COMPETITORS = 8


@pytest.fixture(autouse=True)
def one_processor():
    allowed = os.sched_getaffinity(0)
    os.sched_setaffinity(0, {max(allowed)})
    yield
    os.sched_setaffinity(0, allowed)


@contextlib.contextmanager
def competition(seconds=0):
    """With 0 seconds, it lasts until the block ends."""
    words = ["timeout", str(seconds), "sh", "-c", "while :; do :; done"]
    loops = [subprocess.Popen(words) for _ in range(COMPETITORS)]
    try:
        yield
    finally:
        for each in loops:
            each.terminate()
            each.wait()


def traced(name):
    """The words for a plugin. A run's folder among its arguments makes Waggle trace it."""
    if name == "worker":
        return (worker("-DMS=900", "-DIDLE_MS=59000"), *FILES)
    exporter = {
        "id": "mine",
        "path": str(plugin(name)),
        "args": {"url": "${sink.url}/?onConflict=ignore", "folder": "${run.folder}"},
        "sink": {"service": "events"},
    }
    return (scenario(plugin(name), exporters=[exporter]),)


def processor_seconds(*words):
    before = resource.getrusage(resource.RUSAGE_CHILDREN)
    waggle(*words)
    after = resource.getrusage(resource.RUSAGE_CHILDREN)
    return after.ru_utime + after.ru_stime - before.ru_utime - before.ru_stime


def test_a_worker_that_rarely_gets_a_processor_makes_each_attempt():
    """Its low priority stands for a longer queue."""
    path = worker("-DMS=3000", "-DIDLE_MS=59000", "-DFIRST=lower_priority")
    args = {"url": "${sink.url}", "folder": "${run.folder}"}
    exporter = {"id": "mine", "path": str(path), "args": args, "sink": {"service": "events"}}
    attempts = {"that": "service", "service": "events", "figure": "failedRequests"}
    keys = {
        "exporters": [exporter],
        "services": [{"id": "events", "type": "topic"}],
        "workload": [{"process": "one-task", "rate": "15/m", "until": "40s"}],
        "faults": [{"at": "5s", "fault": "service.error", "for": "30s"}],
        "expect": [{**attempts, "min": 9, "max": 11}],
    }
    with competition(3):
        waggle("run", scenario(path, **keys), "--seed", 1, "--shrink", "off")


@pytest.mark.campaign  # it keeps a processor busy for minutes; CI has the test above
@pytest.mark.parametrize("name", ["worker", *LIBRARIES])
def test_ten_smoke_tests_pass_in_twice_their_processor_time(name):
    words = ("test", *traced(name), *SMOKE)
    idle = processor_seconds(*words)
    with competition():
        busy = [processor_seconds(*words) for _ in range(10)]
    print(f"idle {idle:.2f} s, busy", *(f"{each:.2f}" for each in busy))
    assert sum(busy) / len(busy) <= 2 * idle
