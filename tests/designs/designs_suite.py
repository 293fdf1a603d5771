#!/usr/bin/env python3
"""The report card passes each correct design, and fails it when it drops every tenth record."""

import functools

from designs import DESIGNS, harness, scenario

# isort: split
from cards import expect_passes, run_card  # type: ignore

WHOLE_CARD = ("variable_filter", "hashed_values", "capped_feed")  # they start no JVM
NEED_VARIABLES = ("variable_filter", "hashed_values")
SEND_AT_ONCE = ("redis_protobuf", "kafka_protobuf")  # their threads decide where a batch begins


def run_timeout(name):
    """Flyway and Hibernate start within one call, which is slow on shared cores."""
    return ["--run-timeout", "2m"] if name == "hibernate" else []


def card(name, *options, drop_every=0):
    workload = ["--workload", "own"] if name in NEED_VARIABLES else []
    usual = ["--no-code-coverage", *workload, *run_timeout(name)]
    return run_card(scenario(name, drop_every), *usual, *options)


def passes(name):
    results = card(name, *([] if name in WHOLE_CARD else ["--quick"]))
    skips = ["long-outage"] if name in NEED_VARIABLES else []
    skips = [*skips, "late-overwrite"] if name in SEND_AT_ONCE else skips
    expect_passes(results, ["steady", "sample-log", "sink-down", "mixed-restarts"], skips)


def fails_if_it_drops_records(name):
    steady = card(name, "--only", "steady", drop_every=10)["steady"]
    assert steady["verdict"] == "failed" and "(blame: plugin)" in steady["happened"], steady


def add_cases(check):
    for name in DESIGNS:
        case = functools.partial(check, name)
        case.__name__ = f"{name}_{check.__name__}"
        harness.case(case)


if __name__ == "__main__":
    add_cases(passes)
    add_cases(fails_if_it_drops_records)
    harness.main()
