"""The attempts of an exporter during an outage, and the pauses between them."""

import json
import re
import shlex
from pathlib import Path

import commands
import pytest
import python_targets

pytestmark = pytest.mark.slow

LONG = "sink-down-for-long"


def target(args: dict, **keys: object) -> Path:
    keys |= {
        "services": [{"id": "events", "type": "topic"}],
        "cluster": {"brokers": 1, "replicationFactor": 1},
    }
    args = args | {"url": "${sink.url}"}
    return python_targets.write(".", "retrying_program.py", args, {"service": "events"}, **keys)


def card(code: int, case: str, **args: object) -> dict:
    return commands.card_report(target(args), "-j", 1, "--only", case, code=code)


def pace(result: dict) -> str:
    (text,) = [each["text"] for each in result["summary"]["rows"] if each["label"] == "pace"]
    return text


def run(code: int, args: dict, down: str = "40s", **keys: object) -> dict:
    keys |= {
        "workload": [{"process": "one-task", "rate": "1/s", "until": "3s"}],
        "faults": [{"at": "0s", "fault": "sink.down", "for": down, "idleCluster": True}],
        "verify": "brief",
    }
    return commands.run_result(target(args, **keys), code=code)


def limit(name: str, **bounds: object) -> dict:
    return {"that": "figure", "name": name, **bounds}


@pytest.mark.parametrize("by", [pytest.param("thread", marks=pytest.mark.costly), "call"])
def test_the_card_fails_retries_without_a_pause(by):
    assert "retried without a pause" in json.dumps(card(1, LONG, by=by, first=0))


@pytest.mark.parametrize("by", ["thread", "timer"])
def test_the_card_fails_a_back_off_without_a_cap(by):
    result = card(1, LONG, by=by, first=0.25)
    assert re.search(r"paused for 4\.3 min, .* for 8\.[56] min", json.dumps(result))


@pytest.mark.parametrize("by", ["thread", "call", "timer"])
def test_a_few_attempts_at_once_and_a_cap_of_five_minutes_pass(by):
    result = card(0, LONG, by=by, first=5, cap=300, at_once=3)
    assert "pauses up to 5 min" in pace(result).replace("5.0", "5")


def test_short_pauses_pass_and_give_no_false_figures():
    """Its 30,000 attempts exceed the wake-ups of a run, so their number is not known."""
    text = pace(card(0, LONG, by="thread", first=0.02, cap=0.02))
    assert "at least" in text or "failed attempts" not in text
    assert " min" not in text


def test_the_retries_of_the_broker_are_not_the_exporters():
    assert "failed attempts" in pace(card(0, LONG, by="broker", first=0, at_once=20))


def test_a_short_outage_shows_the_attempts_of_a_storm():
    shown = re.search(r"at least (\d+) failed", pace(card(0, "sink-down", by="thread", first=0)))
    assert int(shown[1]) > 50


@pytest.mark.parametrize("by", ["thread", "timer"])
def test_attempts_and_pauses_can_be_limited(by):
    """The attempts come after 0, 1, 3, 7, 15, 23 and 31 s, and the next one perhaps in time."""
    args = {"by": by, "first": 1, "cap": 8}
    right = [limit("failedAttempts", min=7, max=8), limit("longestRetryPause", min="7s", max="9s")]
    run(0, args, expect=right)


def test_a_replay_has_the_figures_and_the_finding():
    limits = [limit("failedAttempts", max=5), limit("longestRetryPause", max="1m")]
    result = run(1, {"by": "timer", "first": 1}, "10m", expect=limits, outage="clocks")
    assert len(result["violations"]) == 3
    (again,) = commands.report(*shlex.split(result["replay"])[1:], code=1)["runs"]
    assert again["violations"] == result["violations"]


def test_attempts_whose_pauses_took_no_virtual_time_are_not_counted():
    result = run(4, {"by": "call", "first": 30, "cap": 30}, expect=[limit("failedAttempts", max=3)])
    assert "did not keep step with virtual time" in json.dumps(result)


def test_the_card_shows_a_flush_timer_that_each_record_restarts():
    def seconds(**args):
        text = pace(card(0, "steady", by="timer", first=1, **args))
        number, unit = re.search(r"stored within ([\d.]+) (s|min) without faults", text).groups()
        return float(number) * (60 if unit == "min" else 1)

    assert seconds() < 3
    assert seconds(restarts=True) > 15
