"""A busy machine only delays the threads of a traced plugin: it changes no verdict, and adds little
work. Waggle and the competing processes share one processor, so other tests keep the rest."""

import contextlib
import os
import resource
import subprocess

import pytest
from guided_suite import FILES
from test_event_loops import LIBRARIES, plugin, scenario
from threads_suite import SMOKE, worker

pytestmark = pytest.mark.slow

COMPETITORS = 8


@pytest.fixture(autouse=True)
def one_processor():
    allowed = os.sched_getaffinity(0)
    os.sched_setaffinity(0, {max(allowed)})
    yield
    os.sched_setaffinity(0, allowed)


@contextlib.contextmanager
def competition():
    loops = [subprocess.Popen(["sh", "-c", "while :; do :; done"]) for _ in range(COMPETITORS)]
    try:
        yield
    finally:
        for each in loops:
            each.kill()
            each.wait()


def traced(name, folder):
    """The words for a plugin. A run's folder among its arguments makes Waggle trace it."""
    if name == "worker":
        return (worker("-DMS=900", "-DIDLE_MS=59000"), *FILES)
    exporter = {
        "id": "mine",
        "path": str(plugin(name)),
        "args": {"url": "${sink.url}/?onConflict=ignore", "folder": "${run.folder}"},
        "sink": {"service": "events"},
    }
    return (scenario(folder, plugin(name), exporters=[exporter]),)


def processor_seconds(waggle, *words):
    before = resource.getrusage(resource.RUSAGE_CHILDREN)
    waggle(*words)
    after = resource.getrusage(resource.RUSAGE_CHILDREN)
    return after.ru_utime + after.ru_stime - before.ru_utime - before.ru_stime


def test_a_worker_with_an_idle_timeout_passes_a_case(waggle, tmp_path):
    words = ("test", *traced("worker", tmp_path), *SMOKE, "--only", "steady")
    with competition():
        waggle(*words)


@pytest.mark.costly
@pytest.mark.parametrize("name", ["worker", *LIBRARIES])
def test_ten_smoke_tests_pass_in_twice_their_processor_time(waggle, tmp_path, name):
    words = ("test", *traced(name, tmp_path), *SMOKE)
    idle = processor_seconds(waggle, *words)
    with competition():
        busy = [processor_seconds(waggle, *words) for _ in range(10)]
    print(f"idle {idle:.2f} s, busy", *(f"{each:.2f}" for each in busy))
    assert sum(busy) / len(busy) <= 2 * idle
