"""Faults and steps that follow the previous one, and faults that repeat."""

import json
from itertools import pairwise
from pathlib import Path

import pytest
import yaml
from commands import write_scenario

pytestmark = pytest.mark.no_extra_runs

SECOND = 10**9
COMPLETED = {"after": {"previous": "completed"}}
RECOVERED = {"after": {"previous": "recovered"}}
BOTH = {"previous": "recovered"}
BACKUPS = {"preset": "small", "backup": {"store": "simulated"}}
BLIP = {"fault": "network.duplicate", "probability": "100%", "for": "1s"}
OUTAGE = {"fault": "sink.down", "for": "5s"}
KILL = {"fault": "broker.kill", "target": {"leaderOf": 1}, "for": "3s"}
RUNBOOK = [
    {"at": "5s", "do": "softPauseExporting"},
    COMPLETED | {"do": "takeBackup", "backup": 1},
    COMPLETED | {"do": "request", "request": "GET /backupRuntime/1"},
    COMPLETED | {"do": "resumeExporting"},
]


def with_load(**keys):
    usual = {"verify": "brief", "anyMoment": "off", "cluster": {"preset": "small"}}
    usual |= {"exporters": [{"id": "a", "type": "recorder"}]}
    usual |= {"workload": [{"process": "one-task", "rate": "1/s"}]}
    write_scenario(usual | keys, small=False)


@pytest.fixture
def run(waggle):
    def simulate(*words, code=0, **keys):
        with_load(**keys)
        done = waggle("run", "s.yaml", "--seed", 1, "--out", "out", *words, code=code)
        result = json.loads(Path("out/results.json").read_text())["runs"][0]
        return result | {"screen": " ".join(done.stdout.split())}

    return simulate


def periods(result, kind):
    """The start and end of each such action, in seconds."""
    actions = [each for each in result["actions"] if each["kind"] == kind]
    return [(a["at_ns"] / SECOND, (a["at_ns"] + a["for_ns"]) / SECOND) for a in actions]


def starts_of_steps(result):
    return [each["at_ns"] / SECOND for each in result["step_times"]]


def stall(result):
    [found] = [each for each in result["violations"] if each["reason"] == "sequence-stalled"]
    assert found["message"] in result["screen"]
    return found["message"]


def test_a_fault_follows_the_end_of_the_previous_one_and_the_load_outlasts_it(run):
    delayed = {"after": {"previous": "completed", "delay": "40s"}}
    result = run(faults=[{"at": "2s"} | BLIP, COMPLETED | OUTAGE, delayed | BLIP])
    assert periods(result, "fault") == [(2, 3), (3, 8), (48, 49)]
    assert periods(result, "workload")[0][1] >= 49 + 30


def test_recovery_waits_for_as_long_as_an_exporter_needs(run):
    def wait(latency):
        exporters = [{"id": "a", "type": "recorder", "sink": {"latency": latency}}]
        faults = [{"at": "2s"} | OUTAGE | {"for": "20s"}, RECOVERED | BLIP]
        first, second = periods(run(faults=faults, exporters=exporters), "fault")
        return second[0] - first[1]

    assert wait("20ms") > wait("1ms") + 5


def test_recovery_from_a_pause_waits_for_the_last_flush(run):
    exporters = [{"id": "a", "type": "recorder", "args": {"bulk": {"size": 10000, "delay": 20}}}]
    steps = [{"at": "5s", "do": "pauseExporting"}, RECOVERED | {"do": "resumeExporting"}]
    assert 15 < starts_of_steps(run(exporters=exporters, steps=steps))[1] < 22


def test_a_rolling_wipe_waits_for_each_broker(run):
    wipes = [{"fault": "broker.wipe", "target": {"broker": i}, "for": "2s"} for i in range(3)]
    result = run(faults=[{"at": "5s"} | wipes[0], RECOVERED | wipes[1], RECOVERED | wipes[2]])
    assert result["counters"]["fault.fired.broker.wipe"] == 3
    assert all(b[0] > a[1] for a, b in pairwise(periods(result, "fault")))


def test_a_runbook_waits_for_a_slow_backup(run):
    expect = [{"that": "answer", "step": 3, "status": 200, "json": {"state": "COMPLETED"}}]
    keys = {"cluster": BACKUPS, "steps": RUNBOOK, "expect": expect}
    slow = {"at": "1s", "fault": "store.slow", "latency": "5s", "for": "30s"}
    quick, delayed = starts_of_steps(run(**keys)), starts_of_steps(run(faults=[slow], **keys))
    assert quick == sorted(set(quick)) and len(quick) == 4
    assert delayed[3] > quick[3] + 10


def test_steps_wait_for_upgrades_and_changes_of_exporters(run):
    steps = [
        {"at": "2s", "do": "upgrade", "version": "8.8"},
        COMPLETED | {"do": "disableExporter", "exporter": "b"},
        RECOVERED | {"do": "takeSnapshot", "partition": 1},
        COMPLETED | {"do": "purge"},
        RECOVERED | {"do": "partitionStatus"},
    ]
    exporters = [{"id": name, "type": "recorder"} for name in "ab"]
    result = run(cluster={"preset": "small", "version": "8.7"}, steps=steps, exporters=exporters)
    times = result["step_times"]
    assert len(times) == 5 and times[0]["duration_ns"] > SECOND
    assert all(b["at_ns"] >= a["at_ns"] + a["duration_ns"] for a, b in pairwise(times))


def test_a_sequence_outlasts_a_workload_with_an_end(run):
    steps = [{"at": "2s", "do": "takeSnapshot"}] + 8 * [COMPLETED | {"do": "partitionStatus"}]
    result = run(workload=[{"process": "one-task", "rate": "1/s", "until": "3s"}], steps=steps)
    assert len(starts_of_steps(result)) == 9


@pytest.mark.slow
def test_a_step_that_never_completes_is_named(run):
    steps = [{"at": "5s", "do": "disableExporter", "exporter": "a"}, *RUNBOOK[1:]]
    faults = [{"at": "1s", "fault": "broker.kill", "target": {"broker": 0}}]
    result = run(cluster=BACKUPS, steps=steps, faults=faults, code=1)
    assert stall(result) == (
        "step 2 (takeBackup) did not start, because step 1 (disableExporter) never completed"
    )
    assert not {2, 3, 4} & {each["step"] for each in result["step_times"]}


@pytest.mark.slow
def test_a_recovery_that_never_comes_is_named(run):
    faults = [{"at": "1s", "fault": "sink.down"}, {"at": "5s"} | BLIP, *5 * [RECOVERED | KILL]]
    assert stall(run(faults=faults, code=1)) == (
        "fault 3 (broker.kill) did not start, because the cluster never recovered from "
        'fault 2 (network.duplicate): exporter "a" has not caught up'
    )


@pytest.mark.parametrize("start", [{"at": "5s"}, {"after": {"event": "exporter.ack"}}])
def test_a_fault_repeats_and_completes_with_its_last_repetition(run, start):
    result = run(
        faults=[start | KILL | {"repeat": {"count": 3, "every": "40s"}}, COMPLETED | OUTAGE]
    )
    (first, end), (following, _) = periods(result, "fault")
    assert result["counters"]["fault.fired.broker.kill"] == 3
    assert end - first == pytest.approx(83) and end <= following <= end + 1


@pytest.mark.slow
@pytest.mark.finds_causes
def test_a_cause_is_found_while_the_rest_of_its_sequence_keeps_its_times(run):
    faults = [
        {"at": "2s"} | BLIP | {"repeat": {"count": 2, "every": "3s"}},
        COMPLETED | OUTAGE | {"for": "30s"},
        RECOVERED | BLIP,
    ]
    steps = [{"at": "1s", "do": "takeSnapshot"}, RECOVERED | {"do": "takeSnapshot"}]
    expect = [{"that": "figure", "name": "timeUntilStored", "max": "20s"}]
    result = run(faults=faults, steps=steps, expect=expect, code=1)
    answer = json.loads(Path("out/why.json").read_text())["why"][0]
    assert [each["name"] for each in answer["without"] if each["is_cause"]] == ["sink.down"]
    times = [each["at_ns"] / SECOND for each in answer["without"] if each["kind"] == "fault"]
    assert times == [start for start, _ in periods(result, "fault")]


def test_faults_and_steps_wait_for_each_other(run):
    slow = {"at": "1s", "fault": "store.slow", "latency": "2s", "for": "30s"}
    faults = [slow, {"after": {"step": 2}} | OUTAGE, {"after": BOTH | {"step": 3}} | BLIP]
    steps = [*RUNBOOK[:2], {"after": {"fault": 2, "delay": "40s"}, "do": "resumeExporting"}]
    result = run(cluster=BACKUPS, faults=faults, steps=steps)
    slowed, outage, blip = periods(result, "fault")
    backup, resume = result["step_times"][1:]
    backed_up = (backup["at_ns"] + backup["duration_ns"]) / SECOND
    assert 10 < backed_up <= outage[0] <= backed_up + 1 and outage[0] < slowed[1]
    assert resume["at_ns"] / SECOND == outage[1] + 40 < blip[0]
    assert periods(result, "workload")[0][1] >= blip[1] + 30


def test_a_step_waits_for_the_step_above_as_well_as_for_its_fault(run):
    steps = [
        {"at": "20s", "do": "takeSnapshot"},
        {"after": {"previous": "completed", "fault": 1}, "do": "partitionStatus"},
        {"after": {"fault": 1}, "do": "partitionStatus"},
    ]
    assert starts_of_steps(run(faults=[{"at": "2s"} | BLIP], steps=steps)) == [20, 21, 3]


@pytest.mark.slow
def test_a_stall_is_named_once_across_both_lists(run):
    steps = [
        {"at": "5s", "do": "disableExporter", "exporter": "a"},
        {"after": {"fault": 1}, "do": "takeSnapshot"},
    ]
    faults = [
        {"after": {"step": 1}} | BLIP,
        {"at": "1s", "fault": "broker.kill", "target": {"broker": 0}},
    ]
    assert stall(run(steps=steps, faults=faults, code=1)) == (
        "fault 1 (network.duplicate) did not start, because step 1 (disableExporter) never "
        "completed"
    )


CROSSED = {
    "cluster": BACKUPS,
    "faults": [
        {"at": "1s"} | BLIP,
        {"after": {"step": 2}} | OUTAGE | {"for": "30s"},
        COMPLETED | BLIP,
    ],
    "steps": [
        {"at": "2s", "do": "takeSnapshot"},
        RECOVERED | {"do": "takeBackup", "backup": 1},
        {"after": BOTH | {"fault": 2}, "do": "takeSnapshot"},
    ],
    "expect": [{"that": "figure", "name": "timeUntilStored", "max": "20s"}],
}


@pytest.mark.slow
@pytest.mark.finds_causes
def test_a_fault_keeps_its_time_without_the_step_that_it_waited_for(run):
    run(**CROSSED, code=1)
    answer = json.loads(Path("out/why.json").read_text())["why"][0]
    assert [each["name"] for each in answer["without"] if each["is_cause"]] == ["sink.down"]


def shrunk():
    [path] = Path("out").rglob("shrunk.yaml")
    return yaml.safe_load(path.read_text())


@pytest.mark.slow
@pytest.mark.shrinks_and_repeats
def test_shrinking_keeps_the_guilty_fault_and_the_repetitions_that_it_needs(run, waggle):
    kills = KILL | {"repeat": {"count": 5, "every": "10s"}}
    faults = [{"at": "5s"} | BLIP, COMPLETED | BLIP, RECOVERED | kills, RECOVERED | BLIP]
    expect = [{"that": "reached", "event": "broker.restart", "min": 0, "max": 1}]
    result = run(faults=faults, expect=expect, code=1)
    [fault] = shrunk()["faults"]
    assert (fault["fault"], fault["at"], fault["repeat"]["count"]) == ("broker.kill", "5s", 2)
    assert result["hash"] in waggle("replay", "s.yaml", "--seed", 1, code=1).stdout


@pytest.mark.slow
@pytest.mark.shrinks_and_repeats
def test_shrinking_keeps_the_order_of_the_steps_that_it_needs(run):
    steps = [
        {"at": "5s", "do": "partitionStatus"},
        COMPLETED | {"do": "dumpSinks"},
        {"after": {"previous": "completed", "delay": "20s"}, "do": "takeSnapshot"},
        COMPLETED | {"do": "exporterStatus"},
        COMPLETED | {"do": "takeBackup", "backup": 1},
        COMPLETED | {"do": "restoreBackup", "backup": 1, "sinks": "dump"},
    ]
    run(cluster=BACKUPS, steps=steps, code=1)
    kept = shrunk()["steps"]
    assert [step["do"] for step in kept if step["do"] != "takeSnapshot"] == [
        "dumpSinks",
        "takeBackup",
        "restoreBackup",
    ]
    assert "at" in kept[0] and all("after" in step for step in kept[1:])


@pytest.mark.slow
@pytest.mark.shrinks_and_repeats
def test_shrinking_replaces_a_needless_wait_with_a_time(run, waggle):
    result = run(**CROSSED, code=1)
    [fault] = shrunk()["faults"]
    assert fault["fault"] == "sink.down" and "at" in fault
    assert result["hash"] in waggle("replay", "s.yaml", "--seed", 1, code=1).stdout


@pytest.mark.slow
@pytest.mark.shrinks_and_repeats
def test_shrinking_renumbers_a_wait_that_it_needs(run):
    """The backup meets the outage of the store only because both wait for the same fault."""
    faults = [
        {"at": "1s"} | BLIP,
        {"after": {"event": "snapshot.taken"}} | BLIP,
        COMPLETED | {"fault": "store.denied", "for": "5s"},
    ]
    steps = [
        {"at": "20s", "do": "takeSnapshot"},
        {"after": {"fault": 2, "delay": "2s"}, "do": "takeBackup", "backup": 1},
    ]
    expect = [{"that": "figure", "name": "failedBackups", "max": 0}]
    workload = [{"process": "one-task", "rate": "1/s", "until": "30s"}]
    run(cluster=BACKUPS, workload=workload, faults=faults, steps=steps, expect=expect, code=1)
    assert [fault["fault"] for fault in shrunk()["faults"]] == ["network.duplicate", "store.denied"]
    assert shrunk()["steps"][-1]["after"] == {"fault": 1, "delay": "2s"}


@pytest.mark.parametrize(
    ("keys", "error"),
    [
        ({"faults": [{"after": {"step": 1}} | BLIP]}, "there is no step 1"),
        ({"steps": [{"after": {"fault": 1}, "do": "purge"}]}, "there is no fault 1"),
        ({"steps": [{"after": {"delay": "1s"}, "do": "purge"}]}, "`previous` or `fault` is"),
        ({"faults": [{"after": {"step": 1, "nth": 2}} | BLIP]}, "`step` and `nth` are"),
        (
            {
                "faults": [{"at": "1s", "fault": "sink.down"}],
                "steps": [{"after": {"fault": 1}, "do": "purge"}],
            },
            "fault 1 never ends",
        ),
        (
            {
                "faults": [{"after": {"step": 2}} | BLIP],
                "steps": [{"after": {"fault": 1}, "do": "purge"}, COMPLETED | {"do": "purge"}],
            },
            "wait for each other",
        ),
        ({"faults": [COMPLETED | BLIP]}, "the first entry of a list has no previous one"),
        ({"steps": RUNBOOK[3:]}, "the first entry of a list has no previous one"),
        (
            {"steps": [COMPLETED | {"at": "1s", "do": "purge"}]},
            "`at` and `after` are mutually exclusive",
        ),
        ({"faults": [{"at": "1s", "fault": "sink.down"}, COMPLETED | BLIP]}, "never ends"),
        ({"faults": [{"after": {"previous": "completed", "nth": 2}} | BLIP]}, "and `nth` are"),
        ({"faults": [{"at": "1s"} | BLIP, COMPLETED | {"fault": "broker.kill"}]}, "`target` is"),
        ({"faults": [{"at": "1s", "repeat": {"count": 2, "every": "1s"}} | BLIP]}, "longer than"),
        (
            {"faults": [{"at": "1s", "fault": "sink.down", "repeat": {"count": 2, "every": "1s"}}]},
            "a fault that repeats needs `for`",
        ),
    ],
)
def test_an_impossible_sequence_is_rejected(waggle, keys, error):
    with_load(**keys)
    done = waggle("check", "s.yaml", code=2)
    assert error in done.stdout + done.stderr
