"""Figures for request latency, instance duration and backups, against independent counts."""

import json
import math
import re
from pathlib import Path
from xml.etree import ElementTree

import pytest
from commands import waggle, write_scenario

pytestmark = pytest.mark.no_extra_runs

MS, SECOND = 10**6, 10**9
LOAD = {"process": "one-task", "rate": "3/s", "until": "20s"}
KILL = {"at": "5s", "fault": "broker.kill", "target": {"leaderOf": 1}, "for": "8s"}
STORE = {"preset": "small", "partitions": 2, "backup": {"store": "simulated"}}
SCHEDULE = STORE | {"backup": {"store": "simulated", "every": "10s"}}


def write(**keys):
    usual = {
        "verify": "brief",
        "anyMoment": "off",
        "cluster": {"preset": "small"},
        "workload": [LOAD],
    }
    write_scenario(usual | keys, small=False)


def limit(name, most):
    return {"that": "figure", "name": name, "max": most}


def waiting(time, **load):
    """A load of instances that only wait for a timer."""
    process = {"id": "wait", "steps": [{"timer": "pause", "after": time}]}
    return {"processes": [process], "workload": [LOAD | {"process": "wait"} | load]}


def backup(seconds, number):
    return {"at": f"{seconds}s", "do": "takeBackup", "backup": number}


def run(*words, code=0, **keys):
    write(**keys)
    done = waggle("run", "s.yaml", "--seed", 1, "--out", "out", *words, code=code)
    result = json.loads(Path("out/results.json").read_text())["runs"][0]
    return result["usage"].get("service_levels", {}) | {"screen": " ".join(done.stdout.split())}


@pytest.fixture
def trace():
    def replay():
        done = waggle("replay", "s.yaml", "--seed", 1, "--trace-format", "ndjson")
        return [json.loads(line) for line in done.stdout.splitlines()]

    return replay


def assert_percentiles(measured, times, slack=0):
    """What did not finish is infinite in `times`."""
    assert (measured["count"], measured["unfinished"]) == (len(times), times.count(math.inf))
    for key, percent in ("median_ns", 50), ("p99_ns", 99):
        exact = sorted(times)[math.ceil(len(times) * percent / 100) - 1]
        if exact == math.inf:
            assert measured[key] is None
        else:
            assert abs(measured[key] - exact) <= exact / 32 + slack


@pytest.mark.parametrize("faults", [[], [KILL]], ids=["calm", "failover"])
def test_latencies_are_those_of_the_trace(trace, faults):
    measured = run(faults=faults)["requests"]
    sent, times = {}, {}
    for event in trace():
        number = event.get("request")
        if event["kind"] == "REQUEST" and event["record"].split(".")[1] not in {
            "JOB_BATCH",
            "DEPLOYMENT",
        }:
            sent[number], times[number] = event["at_ns"], math.inf
        elif event["kind"] == "REPLY" and number in sent and "ERROR." not in event["record"]:
            times[number] = event["at_ns"] - sent[number]
    assert_percentiles(measured, list(times.values()))
    assert (measured["unfinished"] > 0) == bool(faults)


def exported_durations():
    """Of root instances, by the timestamps of their records."""
    starts, ends, called = {}, {}, set()
    for path in Path("out").rglob("archive*/**/*.ndjson"):
        for record in map(json.loads, path.read_text().splitlines()):
            if record["value"].get("bpmnElementType") != "PROCESS":
                continue
            if record["value"]["parentProcessInstanceKey"] > 0:
                called.add(record["key"])
            elif record["intent"] == "ELEMENT_ACTIVATING":
                starts[record["key"]] = record["timestamp"]
            elif record["intent"] == "ELEMENT_COMPLETED":
                ends[record["key"]] = record["timestamp"]
            elif record["intent"] == "ELEMENT_TERMINATED":
                ends[record["key"]] = None
    times = [(ends.get(key, math.inf), start) for key, start in starts.items()]
    return [(end - start) * MS for end, start in times if end is not None], called


ARCHIVE = [{"id": "archive", "type": "ndjson"}]


def test_durations_across_an_outage_are_those_of_the_records_and_meet_a_limit():
    keys = waiting("1s") | {"exporters": ARCHIVE}
    result = run(**keys, faults=[KILL], expect=[limit("instanceDurationP99", "2m")])
    assert_percentiles(result["instances"], exported_durations()[0], slack=20 * MS)
    assert result["instances"]["p99_ns"] > 1.5 * SECOND


def test_called_instances_do_not_count_and_skipped_time_does():
    names = ("caller", "called")
    processes = [{"bpmn": f"builtin:sample-{name}"} for name in names]
    load = LOAD | {"process": "Invoice", "until": "4s"}
    measured = run(processes=processes, workload=[load], exporters=ARCHIVE)["instances"]
    times, called = exported_durations()
    assert called
    assert_percentiles(measured, times, slack=20 * MS)


def test_rejected_requests_do_not_look_fast():
    pause = [{"at": "2s", "do": "pauseProcessing"}, {"at": "30s", "do": "resumeProcessing"}]
    expect = [limit("requestLatencyMedian", "1h")]
    said = run(**waiting("1s"), steps=pause, expect=expect, code=1)["screen"]
    assert "more than half of the requests failed" in said


def test_junit_names_a_missed_percentile():
    expect = [limit("instanceDurationMedian", "100ms")]
    run("--reporter", "junit=r.xml", **waiting("1s"), expect=expect, code=1)
    (failure,) = ElementTree.parse("r.xml").iter("failure")
    assert "the median duration of instances was" in failure.attrib["message"]


def test_a_percentile_among_open_instances_is_unbounded_in_comparisons():
    write(**waiting("1s"), expect=[limit("instanceDurationP99", "1m")])
    said = waggle("run", "s.yaml", "--seed", 1, "--vary", "workload.0.poison=0%,20%", code=1).stdout
    assert re.search(r"20%.* unbounded", said)


def test_a_stored_percentile_among_open_instances_has_no_value_in_a_diff():
    for out, poison, code in ("before", "0%", 0), ("after", "20%", 1):
        write(**waiting("1s", poison=poison), expect=[limit("instanceDurationP99", "1m")])
        waggle("run", "s.yaml", "--seed", 1, "--out", out, code=code)
    said = waggle("diff", "before", "after", code=1).stdout
    assert "in the second sweep: the instance duration p99 is unknown" in said


def test_instances_that_stay_open_do_not_look_fast():
    keys = waiting("1s", poison="20%") | {"exporters": ARCHIVE}
    result = run(**keys, expect=[limit("instanceDurationP99", "1h")], code=1)
    assert "more than 1% of the instances never completed" in result["screen"]
    assert_percentiles(result["instances"], exported_durations()[0], slack=20 * MS)


def test_a_restore_counts_no_instance_twice_and_leaves_discarded_ones_unfinished(trace):
    steps = [backup(5, 1), {"at": "12s", "do": "restoreBackup", "backup": 1}]
    measured = run(**waiting("2s"), cluster=STORE, steps=steps)["instances"]
    replies = [event.get("record") for event in trace() if event["kind"] == "REPLY"]
    assert measured["count"] == replies.count("EVENT.PROCESS_INSTANCE_CREATION.CREATED")
    assert 0 < measured["unfinished"] < measured["count"] / 3


def test_the_age_of_backups_is_that_of_the_trace(trace):
    denied = {"at": "9s", "fault": "store.denied", "for": "5s"}
    steps = [backup(2, 1), backup(10, 2), backup(20, 3)]
    tolerate = [{"untested": "failed-step", "reason": "the store denies it"}]
    expect = [limit("failedBackups", 1), limit("backupAge", "30s")]
    keys = {"faults": [denied], "steps": steps, "tolerate": tolerate, "expect": expect}
    measured = run(cluster=STORE, **keys)["backups"]
    completed_at = max(
        event["at_ns"]
        for event in trace()
        if event["kind"] == "OBJECT"
        and event["call"] == "put"
        and event["name"].split("/")[0:3:2] == ["manifests", "3"]
    )
    assert measured == {"requested": 3, "failed": 1, "greatest_age_ns": completed_at - 2 * SECOND}


@pytest.mark.parametrize(
    ("fault", "failed", "age"),
    [
        ({"fault": "store.denied", "for": "5s"}, 1, range(40, 50)),
        ({"fault": "store.slow", "latency": "50s", "for": "1s", "at": "10s"}, 0, range(50, 60)),
    ],
    ids=["denied", "slow"],
)
def test_an_open_load_waits_only_for_a_backup_that_is_being_taken(fault, failed, age):
    tolerate = [{"untested": "failed-step", "reason": "the store denies it"}] * failed
    keys = {"faults": [{"at": "9s"} | fault], "steps": [backup(2, 1), backup(10, 2)]}
    load = [{"process": "one-task", "rate": "1/s"}]
    measured = run(cluster=STORE, workload=load, tolerate=tolerate, **keys)["backups"]
    assert measured["failed"] == failed and measured["greatest_age_ns"] // SECOND in age


def test_a_limit_on_the_age_can_be_added_to_a_scenario_of_0_10():
    keys = {"faults": [{"at": "9s", "fault": "store.denied", "for": "5s"}], "writtenFor": "0.10.0"}
    keys |= {"steps": [backup(2, 1), backup(10, 2)], "cluster": STORE}
    keys |= {"tolerate": [{"untested": "failed-step", "reason": "the store denies it"}]}
    load = [{"process": "one-task", "rate": "1/s"}]
    assert run(workload=load, expect=[limit("backupAge", "1m")], **keys)["backups"]["failed"] == 1


def test_a_deleted_backup_no_longer_counts():
    steps = [backup(2, 1), backup(10, 2), {"at": "18s", "do": "deleteBackup", "backup": 2}]
    measured = run(cluster=STORE, steps=steps)["backups"]
    assert measured == {"requested": 2, "failed": 0, "greatest_age_ns": 18 * SECOND}


def test_the_age_starts_again_with_a_purge():
    steps = [backup(2, 1), {"at": "12s", "do": "purge"}]
    assert (
        10 * SECOND <= run(cluster=STORE, steps=steps)["backups"]["greatest_age_ns"] < 15 * SECOND
    )


def test_a_short_run_shows_the_whole_interval_of_a_schedule():
    expect = [limit("failedBackups", 0), limit("backupAge", "20s")]
    write(cluster=SCHEDULE, anyMoment="timers", workload=[LOAD | {"until": "12s"}], expect=expect)
    waggle("run", "s.yaml", "--seeds", 4, "--out", "out")
    runs = json.loads(Path("out/results.json").read_text())["runs"]
    ages = [each["usage"]["service_levels"]["backups"]["greatest_age_ns"] for each in runs]
    assert len(ages) == 4 and min(ages) > 10 * SECOND


def test_no_complete_backup_misses_any_limit_on_its_age():
    faults = [{"at": "1s", "fault": "store.denied", "for": "30s"}]
    keys = {"faults": faults, "steps": [backup(2, 1)], "expect": [limit("backupAge", "1h")]}
    assert "no backup completed" in run(cluster=STORE, **keys, code=1)["screen"]


@pytest.mark.finds_causes
def test_the_cause_of_one_failed_backup_is_named():
    faults = [{"at": "1s", "fault": "store.denied", "for": "5s"}]
    write(cluster=STORE, faults=faults, steps=[backup(2, 1)], expect=[limit("failedBackups", 0)])
    said = waggle("run", "s.yaml", "--seed", 1, "--why", code=1).stdout
    assert "1 failed backup: 0 without" in said


def test_a_limit_on_backups_needs_one():
    said = run(expect=[limit("failedBackups", 0)], code=4)["screen"]
    assert "no backup was requested" in said


@pytest.mark.slow
def test_values_and_runs_are_compared():
    write(cluster=SCHEDULE, expect=[limit("backupAge", "15s")], duration="40s")
    done = waggle("run", "s.yaml", "--seeds", 2, "--vary", "cluster.backup.every=5s,20s", code=1)
    assert "namely 5s" in " ".join(done.stdout.split())
    for out, time in ("quick", "100ms"), ("slow", "3s"):
        write(**waiting(time))
        waggle("run", "s.yaml", "--seeds", 4, "--out", out)
    gate = ("--fail-if-worse", "instanceDurationMedian=20%")
    assert "instance duration median" in waggle("diff", "quick", "slow", *gate, code=1).stdout

    stored = json.loads(Path("quick/results.json").read_text())
    for each in stored["runs"]:
        del each["usage"]["service_levels"]
    Path("older.json").write_text(json.dumps(stored))
    assert "instance duration" not in waggle("diff", "older.json", "slow").stdout
    assert "in both" in waggle("diff", "older.json", "slow", *gate, code=1).stdout


def test_a_leader_with_too_many_backups_fails_one_while_its_predecessor_steps_down():
    """The former leader releases its own backups after the new one has reached its limit."""
    cluster = STORE | {"partitions": 1, "backup": {"store": "simulated", "latency": "4s"}}
    pause = {"at": "3s", "fault": "broker.pause", "target": {"leaderOf": 1}, "for": "14s"}
    times = [2] * 5 + [14] * 16 + [19]
    steps = [backup(seconds, number) for number, seconds in enumerate(times, 1)]
    tolerate = [{"untested": "failed-step", "reason": "there are too many backups"}]
    result = run(cluster=cluster, faults=[pause], steps=steps, tolerate=tolerate)
    assert result["backups"]["failed"] > 5


def test_a_leader_has_too_many_backups_although_its_predecessor_started_later(trace):
    """The former leader is paused just before its services start."""
    cluster = STORE | {"partitions": 1, "backup": {"store": "simulated", "latency": "4s"}}
    pause = {"fault": "broker.pause", "target": {"leaderOf": 1}, "for": "8s"}
    pause |= {"after": {"event": "role.leader", "delay": "15800us"}}
    faults = [KILL | {"at": "1s", "for": "1s"}, pause]
    steps = [backup(18, number) for number in range(1, 18)]
    tolerate = [{"untested": "failed-step", "reason": "there are too many backups"}]
    result = run(cluster=cluster, faults=faults, steps=steps, tolerate=tolerate)
    assert result["backups"]["failed"] == 1
    starts = [each for each in trace() if each["kind"] == "TRANSITION" and each["role"] == "leader"]
    assert [each["term"] for each in starts] == [1, 3, 2]


def test_two_faults_in_one_line_have_a_recovery_each():
    pause = {"at": "5s", "fault": "broker.pause", "for": "1s"}
    write(faults=[pause | {"target": {"broker": broker}} for broker in (0, 1)])
    Path("s.yaml").write_text(json.dumps(json.loads(Path("s.yaml").read_text())))
    waggle("run", "s.yaml", "--seed", 1, "--out", "out")
    result = json.loads(Path("out/results.json").read_text())["runs"][0]
    assert [each["broker"] for each in result["availability"]["recoveries"]] == [0, 1]
