"""The report card passes each correct design, and fails it when it drops every tenth record."""

import pytest
from designs import DESIGNS, scenario

# isort: split
from cards import expect_passes, run_card  # type: ignore

pytestmark = pytest.mark.slow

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


@pytest.mark.parametrize("name", DESIGNS)
def test_passes(name):
    results = card(name, *([] if name in WHOLE_CARD else ["--quick"]))
    skips = ["long-outage"] if name in NEED_VARIABLES else []
    skips = [*skips, "late-overwrite"] if name in SEND_AT_ONCE else skips
    expect_passes(results, ["steady", "sample-log", "sink-down", "mixed-restarts"], skips)


@pytest.mark.parametrize("name", DESIGNS)
def test_fails_if_it_drops_records(name):
    steady = card(name, "--only", "steady", drop_every=10)["steady"]
    assert steady["verdict"] == "failed" and "(blame: plugin)" in steady["happened"], steady
