"""Each run gives each limit a state, and the sweep decides. test_gaps.py has the two gaps."""

import json
from pathlib import Path

import pytest
from commands import said, write_scenario

pytestmark = pytest.mark.no_extra_runs

LOAD = {"process": "one-task", "rate": "1/s"}
RECORDER = {"id": "a", "type": "recorder"}
INCIDENTS = {"id": "b", "type": "recorder", "args": {"filter": {"valueTypes": ["INCIDENT"]}}}
KILL = {"at": "5s", "fault": "broker.kill", "target": {"leaderOf": 1}, "for": "5s"}
RARE_FAULTS = {"until": "10s", "every": {"mean": "10s"}, "weights": {"broker.kill": 1}}


def limit(name, **bounds):
    return {"that": "figure", "name": name, **bounds}


def results():
    return json.loads(Path("out/results.json").read_text())["runs"]


def states():
    return [[each["state"] for each in run["limits"]] for run in results()]


def sweep(*expect, seeds=1, code=0, **keys):
    usual = {"cluster": {"preset": "small"}, "workload": [LOAD | {"until": "15s"}]}
    usual |= {"exporters": [RECORDER], "expect": expect, "verify": "brief"}
    path = write_scenario(usual | keys, small=False)
    return said("run", path, "--seeds", f"1..{seeds}", "-j", 1, "--out", "out", code=code)


@pytest.mark.slow
@pytest.mark.details
def test_a_seed_without_a_fault_fails_nothing_and_hides_no_miss(waggle):
    keys = {"seeds": 6, "nemesis": RARE_FAULTS, "workload": [LOAD]}
    assert " ok broker catch up " in sweep(limit("brokerCatchUp", max="1m"), **keys)
    expected = [
        ["met" if run["availability"]["recoveries"] else "not_applicable"] for run in results()
    ]
    assert states() == expected and {each[0] for each in expected} == {"met", "not_applicable"}
    assert "unknown" not in waggle("diff", "out", "out").stdout
    assert "below its minimum" in sweep(limit("brokerCatchUp", min="1h"), code=1, **keys)
    assert [run["verdict"] == "failed" for run in results()] == [x == ["met"] for x in expected]


def test_a_limit_on_all_exporters_is_about_those_with_something_to_store():
    workload = [LOAD | {"until": "15s", "failures": "10%"}]
    keys = {"seeds": 6, "exporters": [RECORDER, INCIDENTS], "workload": workload}
    sweep(limit("timeUntilStored", max="1m"), **keys)
    assert {len(each) for each in states()} == {1, 2}
    sweep(limit("timeUntilStored", max="1m", exporter="b"), **keys)
    assert {each[0] for each in states()} == {"met", "not_applicable"}


def test_a_recovery_counts_only_if_a_request_put_it_to_the_test():
    expect = limit("processingRecovery", max="1m"), limit("longestDisruption", max="1m")
    late = KILL | {"at": "50s", "idleCluster": True}
    keys = {"workload": [LOAD | {"until": "25s", "workers": {"until": "40s"}}], "anyMoment": "off"}
    text = sweep(*expect, faults=[KILL, late], code=4, **keys)
    assert "the load ended before" in text and states() == [["not_shown", "not_shown"]]
    sweep(limit("processingRecovery", max="1s"), faults=[KILL, late], code=1, **keys)
    assert results()[0]["limits"][0]["at_least"] > 10**9
    sweep(*expect, faults=[late], code=4, workload=[])
    assert states() == [["not_applicable", "not_applicable"]]


def test_never_recovering_is_a_miss():
    exporter = {"id": "a", "type": "faulty", "args": {"mode": "loses"}}
    outage = {"at": "3s", "fault": "sink.down", "for": "5s"}
    expect = limit("timeUntilStored", max="1h"), limit("sinkSteadySize", max="1GiB", exporter="es")
    exporters = [exporter, {"id": "es", "type": "elasticsearch"}]
    text = sweep(*expect, code=1, exporters=exporters, faults=[outage])
    assert states() == [["missed", "met", "missed"]], text
    assert results()[0]["limits"][0]["detail"] == "some records were never stored"


def test_plain_instances_and_their_incidents_are_counted():
    names = "completedInstances", "cancelledInstances", "openInstances", "openIncidents"
    workload = [LOAD | {"until": "15s", "failures": "30%", "cancels": "20%"}]
    records = [f"EVENT.{name}" for name in ("PROCESS_INSTANCE_CREATION.CREATED", "JOB.COMPLETED")]
    expect = [{"that": "coverage", "name": name} for name in records]
    sweep(*(limit(name, min=0) for name in names), *expect, workload=workload)
    completed, cancelled, open_, incidents, created, jobs = (
        each["value"] for each in results()[0]["limits"]
    )
    assert (completed, open_, incidents) == (jobs, 0, 0) and 0 < cancelled == created - completed


def test_a_stored_limit_without_a_state_or_value_is_still_missed(waggle):
    sweep(limit("brokerCatchUp", min="1h"), code=1, faults=[KILL])
    (run,) = results()
    old = run["limits"][0] | {"value": None}
    del old["state"]
    Path("old.json").write_text(json.dumps(run | {"limits": [old]}))
    data = json.loads(waggle("diff", "old.json", "old.json", "--format", "json").stdout)
    figures = {each["figure"]: each for each in data["scenarios"][0]["figures"]}
    assert figures["brokerCatchUp"]["after"]["runs_outside_limit"] == 1
