"""Faults that wait for a record."""

import json

import pytest
from commands import write_scenario

pytestmark = pytest.mark.no_extra_runs

HEAD = """cluster: { partitions: 2 }
workload: [{ process: one-task, rate: 4/s, until: 6s }]
verify: brief
"""
RECORDER = "exporters: [{ id: a, type: recorder }]\n"


def kill_after(condition):
    fault = f"{{ after: {condition}, fault: broker.kill, for: 1s }}"
    write_scenario(f"{HEAD}{RECORDER}faults: [{fault}]\n", "own.yaml")


def only_run(waggle, path="own.yaml", code=0):
    done = waggle("replay", path, "--seed", 1, "--format", "json", code=code)
    return json.loads(done.stdout)["runs"][0]


@pytest.mark.parametrize("partition", [1, 2])
def test_a_fault_begins_at_the_commit_of_the_nth_record_of_its_partition(waggle, partition):
    kill_after(f"{{ record: JOB.COMPLETED, nth: 3, partition: {partition} }}")
    waggle("run", "own.yaml", "--seed", 1, "--out", "out")
    options = ["--seed", 1, "--trace-format", "ndjson", "--filter", "kind=record_*,kind=fault_b*"]
    trace = waggle("replay", "out/scenarios/own.yaml", *options).stdout
    events = [json.loads(line) for line in trace.splitlines()]
    third = [
        each
        for each in events
        if each.get("record") == "EVENT.JOB.COMPLETED" and each["partition"] == partition
    ][2]
    (fault,) = (each for each in events if each["kind"] == "FAULT_BEGIN")
    assert (fault["at_ns"], fault["broker"]) == (third["at_ns"], third["broker"])


def test_a_record_that_never_comes_fails_the_run(waggle):
    kill_after("{ record: COMMAND_REJECTION.PROCESS_INSTANCE_CREATION.CREATE }")
    assert only_run(waggle, code=1)["violations"][0]["invariant"] == "fault-target"
    kill_after("{ record: PROCESS_INSTANCE_CREATION.CREATE }")
    only_run(waggle)


@pytest.mark.parametrize(
    ("condition", "message"),
    [
        ("{ record: JOB.COMPLETTED }", "did you mean `COMPLETED`?"),
        ("{ record: JOBS.COMPLETED }", "unknown value type `JOBS`"),
        ("{ record: JOB }", "is not a kind of record"),
        ("{ record: JOB.CREATED, partition: 3 }", "there is no partition 3"),
        ("{ record: JOB.CREATED, event: role.leader }", "mutually exclusive"),
        ("{ event: broker.restart, partition: 1 }", "does not apply to partitions"),
        ("{ nth: 2 }", "the key `event`, `record`, `previous` or `step` is missing"),
    ],
)
def test_a_wrong_condition_is_rejected(waggle, condition, message):
    kill_after(condition)
    done = waggle("check", "own.yaml", code=2)
    assert "own.yaml:7:" in done.stderr
    assert message in done.stderr
