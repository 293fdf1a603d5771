"""The seed chooses the phase of an exporter's flushes (docs/reference/moments.md)."""

import json
import sys
from pathlib import Path

import pytest
from commands import write_scenario

pytestmark = pytest.mark.slow
KILL = {"at": "70s", "fault": "broker.kill", "target": {"leaderOf": 1}, "for": "2s"}
LIMIT = [{"that": "figure", "name": "storedTwice", "max": 100000}]


def recorder(delay="60s"):
    return {"type": "recorder", "args": {"bulk": {"size": 100000, "delay": delay}}}


def program(start):
    script = str(Path(__file__).with_name("flushing_program.py"))
    return {"type": "stdio", "command": [sys.executable, "-BS", script, start]}


def flushing(exporter, **keys):
    rate = "1/s" if "command" in exporter else "3/s"  # fewer records vary more between seeds
    scenario = {
        "anyMoment": "timers",
        "workload": [{"process": "one-task", "rate": rate, "until": "75s"}],
        "exporters": [{"id": "mine", **exporter}],
        "faults": [KILL],
        "verify": "brief",
    }
    return write_scenario(scenario | keys)


def spread(waggle, scenario):
    """The most duplicates of any seed, divided by the fewest. A kill repeats its batch."""
    done = waggle("run", scenario, "--seeds", "1..8", "-j1", "--format", "json")
    counts = [run["figures"]["delivered_again"] for run in json.loads(done.stdout)["runs"]]
    return max(counts) / min(counts)


@pytest.mark.parametrize("key", [{}, {"writtenFor": "0.10.0"}], ids=["today", "0.10.0"])
def test_a_kill_meets_a_built_in_exporter_at_any_phase(waggle, key):
    assert spread(waggle, flushing(recorder(), faults=[KILL | {"at": "50s"}], **key)) > 2


def test_the_phase_stays_fixed_on_request(waggle):
    fixed = flushing(recorder(), faults=[KILL | {"at": "50s"}], anyMoment="off")
    assert spread(waggle, fixed) < 1.5


def test_the_cluster_idles_for_a_timer_from_open(waggle):
    early = [KILL | {"at": "50s"}]
    assert spread(waggle, flushing(program("open"), faults=early, expect=LIMIT)) > 2


def test_a_timer_that_a_record_starts_leaves_a_limit_on_duplicates_unproven(waggle):
    said = waggle("run", flushing(program("record"), expect=LIMIT), "--seed", 1, code=4).stdout
    assert "mine flushes every 60 s" in " ".join(said.split())
    waggle("run", flushing(program("record"), expect=LIMIT, anyMoment="60s"), "--seed", 1)
    waggle("run", flushing(program("record")), "--seed", 1)


def test_a_run_waits_for_the_rare_flush_of_a_built_in_exporter(waggle):
    waggle("run", flushing(recorder("20m"), anyMoment="off"), "--seed", 1)


def test_varying_a_flush_interval_needs_no_caveat(waggle):
    vary = ["--seed", 1, "--vary", "exporters.args.bulk.delay=20s,40s"]
    assert "holds only" not in waggle("run", flushing(recorder()), *vary).stdout
    assert "holds only" in waggle("run", flushing(recorder(), anyMoment="off"), *vary).stdout
