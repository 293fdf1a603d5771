"""The end of a long outage, the limit of a buffer, and exporters that send few requests."""

import json
import re
import sys
from pathlib import Path

import pytest
import python_targets
from bench import buggy, built

HERE = Path(__file__).resolve().parent
pytestmark = pytest.mark.slow


def long_outage(card, *options, **args):
    args["file"] = "${sink.database}"
    words = ["--quick", "--only", "steady,long-outage", "--database", "sqlite", "-j", 1, *options]
    program = [sys.executable, "-B", HERE / "buffering.py"]
    cases = card(*words, "--args", json.dumps(args), "--", *program)
    assert cases["steady"]["verdict"] == "passed", cases["steady"]["happened"]
    return cases["long-outage"]


def buffered(case):
    assert case["verdict"] == "passed", case["happened"]
    return int(re.match(r"caught up, with up to (\d+) records buffered", case["happened"])[1])


@pytest.mark.campaign
def test_an_exporter_catches_up_from_its_full_buffer(card):
    assert buffered(long_outage(card, "--max-backlog", 5000, records=4200)) == 4200


def test_a_full_buffer_must_fit_the_limits_of_the_sink(card):
    case = long_outage(card, "--max-backlog", 5000, records=4200, defect="one-statement")
    assert (case["verdict"], case["invariant"]) == ("failed", "liveness")
    assert "too many SQL variables" in json.dumps(case)


@pytest.mark.parametrize(
    ("version", "seed"), [("8.6", 1), pytest.param("8.10", 2, marks=pytest.mark.campaign)]
)
def test_a_later_transaction_of_a_flush_fails(card, version, seed):
    options = ["--max-backlog", 1000, "--zeebe-version", version, "--seed", seed]
    case = long_outage(card, *options, records=700, defect="starts-again")
    assert (case["verdict"], case["invariant"]) == ("failed", "sink-state")
    assert "row(s) extra" in case["happened"]


@pytest.mark.costly
def test_a_limit_in_bytes_passes_with_any_number_of_records(card):
    assert buffered(long_outage(card, bytes=21 << 20)) > 20_000


@pytest.mark.costly
def test_a_buffer_without_a_limit_fails_when_it_exceeds_the_memory(card):
    words = ["--quick", "--only", "steady,long-outage", "--leaks", "ignore", "-j", 1]
    happened = card(*buggy("completes_all"), *words, code=1)["long-outage"]["happened"]
    assert int(re.search(r"accepted more than (\d+) records", happened)[1]) > 64 * 1024


def slow_queue(card, *flags, pause="15", backlog=5000):
    """With 15 ms for each record, it takes fewer than 5,000 in each of the first two floods."""
    plugin = built(HERE.parent / "native/with_queue.c", f"-DPAUSE_MS={pause}", *flags)
    words = ["--quick", "--only", "steady,long-outage", "--leaks", "ignore", "--shrink", "off"]
    return card(plugin, *words, "--max-backlog", backlog, "-j", 1)["long-outage"]


def test_a_flood_grows_until_it_exceeds_the_limit_of_a_slow_exporter(card):
    case = slow_queue(card)
    assert case["verdict"] == "failed" and "more than 5000 records" in case["happened"]
    assert buffered(slow_queue(card, "-DLIMIT=4900")) <= 4900


def test_taking_less_than_half_of_a_flood_shows_no_limit(card):
    assert slow_queue(card, pause="40")["verdict"] == "failed"
    assert slow_queue(card, "-DLIMIT=2000", pause="40")["verdict"] == "passed"
    assert slow_queue(card, pause="5000", backlog=500)["verdict"] != "passed"


def test_records_that_come_again_after_a_reopen_are_not_new(card):
    flags = "-DLIMIT=100", "-DPAUSE_MS=100", "-DREOPENS"
    plugin = built(HERE.parent / "native/with_queue.c", *flags)
    words = ["--quick", "--only", "steady,long-outage", "--leaks", "ignore"]
    assert buffered(card(plugin, *words, "--max-backlog", 500, "-j", 1)["long-outage"]) <= 100


def test_if_no_flood_does_the_advice_finds_the_defect(card):
    pause = "count < 3000 ? 1 : 1000"
    case = slow_queue(card, pause=pause)
    assert case["verdict"] == "skipped" and "a lower --max-backlog" in json.dumps(case)
    assert slow_queue(card, pause=pause, backlog=2500)["verdict"] == "failed"


def sink_faults(card, defect, **args):
    args |= {"url": "${sink.url}", "defect": defect}
    services = [{"id": "search", "type": "search"}]
    sink = {"service": "search"}
    target = python_targets.write(".", "slow_ingester.py", args, sink, services=services)
    return card(target, "--only", "steady,mixed-sink-faults", "-j", 1)["mixed-sink-faults"]


def test_an_exporter_with_few_requests_meets_the_fault_that_reveals_its_defect(card):
    assert sink_faults(card, "items-unread")["verdict"] == "failed"


def test_a_fault_that_was_left_out_is_not_counted_as_injected(card):
    """Two faults need a write to a file, and the exporter makes only one."""
    case = sink_faults(card, "none", marker="${run.folder}/marker")
    assert case["verdict"] == "passed", case["happened"]
    assert "13 of 15 faults injected" in case["happened"]
