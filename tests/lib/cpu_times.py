"""The pytest option --cpu-times. CPU time varies much less with the load than --durations does."""

import os
from collections import Counter

import pytest

SHOWN = 40
seconds: Counter[str] = Counter()
last_reading = [sum(os.times()[:4])]


def pytest_addoption(parser):
    text = "print the CPU seconds of each file and of the costliest tests, without servers"
    parser.addoption("--cpu-times", action="store_true", help=text)


def pytest_collection_finish():
    last_reading[0] = sum(os.times()[:4])


@pytest.hookimpl(hookwrapper=True)
def pytest_runtest_makereport(item, call):
    if call.when == "teardown":
        now = sum(os.times()[:4])
        item.user_properties.append(("cpu_seconds", round(now - last_reading[0], 2)))
        last_reading[0] = now
    yield


def pytest_runtest_logreport(report):
    seconds[report.nodeid] += dict(report.user_properties).get("cpu_seconds", 0)


def pytest_terminal_summary(terminalreporter, config):
    if not config.getoption("--cpu-times"):
        return
    files = Counter()
    for test, spent in seconds.items():
        files[test.partition("::")[0]] += spent
    terminalreporter.section(f"{files.total():.0f} CPU seconds")
    for name, spent in [*seconds.most_common(SHOWN), *files.most_common()]:
        terminalreporter.line(f"{spent:7.1f}  {name}")
