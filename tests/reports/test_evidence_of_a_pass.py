"""A headline says PASSED only with evidence, and load without `until` provides that evidence."""

import json
from pathlib import Path

import pytest
from commands import waggle
from report_case import ONLY_ACKNOWLEDGES, write_usual

STRICT = ("--require-complete", "--fail-on-warning")
SECOND = 10**9
STORE = {"backup": {"store": "simulated"}}


def load(**keys):
    return [{"process": "one-task", "rate": "1/s", **keys}]


def bursts(**keys):
    return [{"process": "one-task", "burst": {"size": 5, "every": "1m"}, **keys}]


def kill(at, **keys):
    return {"at": at, "fault": "broker.kill", "target": {"leaderOf": 1}, "for": "5s", **keys}


def outage(length, **keys):
    return {"at": "2s", "fault": "sink.down", "for": length, **keys}


def limit(name, most):
    return [{"that": "figure", "name": name, "max": most}]


TWICE, DISK = limit("storedTwice", 10000), limit("diskPeak", "1GiB")


def write(keys):
    write_usual(
        **{"workload": load(until="10s"), "exporters": [{"id": "a", "type": "recorder"}]} | keys
    )
    Path("e.py").write_text(ONLY_ACKNOWLEDGES)


def run(*words, code=0):
    seeds = () if {"--seed", "--seeds"} & {*words} else ("--seed", 1)
    done = waggle("run", "s.yaml", *seeds, "-j", 1, "--quiet", *words, code=code)
    return " ".join(done.stdout.split())


def first_run(folder="out"):
    return json.loads(Path(folder, "results.json").read_text())["runs"][0]


def end_of(kind):
    action = [each for each in first_run()["actions"] if each["kind"] == kind][-1]
    return (action["at_ns"] + action["for_ns"]) / SECOND


INCOMPLETE = {
    "an outage outlasts the load": (
        {"faults": [outage("10m")], "expect": DISK},
        "sink.down was partly without load; to complete it, remove `workload.until`",
    ),
    "a second fault comes after the load": (
        {"faults": [outage("2s"), kill("40s")], "expect": TWICE},
        "broker.kill acted without load",
    ),
    "an event triggers a fault after the load": (
        {
            "faults": [
                {"after": {"event": "exporter.export", "delay": "40s"}, "fault": "broker.kill"}
            ],
            "expect": TWICE,
        },
        "broker.kill acted without load",
    ),
    "a restore comes after the load": (
        {
            "cluster": {"backup": {"store": "simulated", "every": "20s"}},
            "steps": [{"at": "35s", "do": "restoreBackup"}],
            "expect": limit("discardedInstances", 0),
        },
        "step 1 (restoreBackup) acted without load",
    ),
    "a pause outlasts the load": (
        {
            "steps": [{"at": "2s", "do": "pauseExporting"}, {"at": "2m", "do": "resumeExporting"}],
            "expect": DISK,
        },
        "step 1 (pauseExporting) was partly without load",
    ),
    "a pause is never resumed": (
        {"duration": "2m", "steps": [{"at": "2s", "do": "softPauseExporting"}], "expect": DISK},
        "step 1 (softPauseExporting) was partly without load",
    ),
    "another activity is resumed during a pause": (
        {
            "steps": [
                {"at": "2s", "do": "request", "request": "POST /exporting/pause"},
                {"at": "4s", "do": "resumeProcessing"},
                {"at": "1m", "do": "request", "request": "POST /exporting/resume"},
            ],
            "expect": DISK,
        },
        "step 1 (POST /exporting/pause) was partly without load",
    ),
    "a fault falls between bursts": (
        {"workload": bursts(until="130s"), "faults": [kill("90s")], "expect": TWICE},
        "no fault met a burst",
    ),
    "a steady load does not stand in for bursts": (
        {"workload": bursts(until="130s", rate="10/m"), "faults": [kill("90s")], "expect": TWICE},
        "no fault met a burst",
    ),
    "a failover begins just before a burst": (
        {"workload": bursts(until="70s"), "faults": [kill("58s")], "expect": TWICE},
        "no fault met a burst",
    ),
    "no burst is ever due": ({"workload": bursts(until="10s")}, "the workload created no instance"),
    "every scheduled backup fails": (
        {
            "cluster": {"backup": {"store": "simulated", "every": "10s"}},
            "workload": load(until="40s"),
            "faults": [{"at": "0s", "fault": "store.away", "for": "40s"}],
        },
        "no scheduled backup completed under load",
    ),
    "the budget skips every kill": (
        {
            "cluster": {"brokers": 1, "replicationFactor": 1},
            "nemesis": {
                "until": "10s",
                "every": {"mean": "1s"},
                "weights": {"broker.kill": 1, "sink.slow": 1},
            },
        },
        "the nemesis never injected broker.kill",
    ),
    "the second fault of a kind hits nothing": (
        {"faults": [outage("2s"), outage("2s", at="2m")]},
        "fault 2 (sink.down) had no effect",
    ),
    "nobody sees the sink": (
        {"exporters": [{"id": "a", "type": "stdio", "command": ["python3", "e.py"]}]},
        "the output of a was not checked",
    ),
}


@pytest.mark.parametrize("case", INCOMPLETE)
def test_a_pass_without_evidence_is_incomplete(case):
    keys, gap = INCOMPLETE[case]
    write(keys)
    said = run("--out", "out", code=4)
    assert said.startswith(f"INCOMPLETE s, seed 1: {gap}"), said
    assert said.endswith("1 passed, 0 failed, 0 skipped")
    assert first_run()["verdict"] == "passed"
    assert json.loads(Path("out/results.json").read_text())["summary"][0]["incomplete"]
    assert gap.split(";")[0] in run("--out", "out", "--resume", "--require-complete", code=1)


COMPLETE = {
    "a fault is meant for an idle cluster": {
        "faults": [kill("40s", idleCluster=True)],
        "expect": TWICE,
    },
    "a step is meant for an idle cluster": {
        "steps": [{"at": "40s", "do": "rebalance", "idleCluster": True}],
        "expect": TWICE,
    },
    "a fault is meant for the time between open-ended bursts": {
        "workload": bursts(),
        "faults": [kill("90s", idleCluster=True)],
        "expect": TWICE,
    },
    "a fault is meant for the time before open-ended load": {
        "workload": load(**{"from": "30s"}),
        "faults": [kill("2s", idleCluster=True)],
        "expect": TWICE,
    },
    "a fault is meant for the time between rare instances": {
        "workload": load(rate="10/h") + load(until="5s"),
        "faults": [kill("40s", idleCluster=True)],
        "expect": TWICE,
    },
    "exporting is resumed once more after the load": {
        "steps": [
            {"at": "2s", "do": "pauseExporting"},
            {"at": "5s", "do": "resumeExporting"},
            {"at": "40s", "do": "resumeExporting"},
        ],
        "expect": DISK,
    },
    "duplicates do not depend on the end of a fault": {
        "faults": [kill("5s", **{"for": "1m"})],
        "expect": TWICE,
    },
    "a backup after the load disturbs nothing": {
        "cluster": STORE,
        "steps": [{"at": "40s", "do": "takeBackup", "backup": 1}],
        "expect": DISK,
    },
    "a fault meets a burst": {
        "workload": bursts(until="70s"),
        "faults": [kill("62s")],
        "expect": TWICE,
    },
    "scheduled backups complete": {
        "cluster": {"backup": {"store": "simulated", "every": "5s"}},
        "workload": load(until="20s"),
    },
    "a kill hits a restore": {
        "cluster": STORE,
        "faults": [
            {"after": {"event": "backup.restoring"}, "fault": "broker.powerLoss", "for": "1s"}
        ],
        "steps": [
            {"at": "2s", "do": "takeBackup", "backup": 1},
            {"at": "6s", "do": "restoreBackup"},
        ],
    },
    "a narrow filter": {
        "exporters": [{"id": "a", "type": "recorder", "args": {"filter": {"valueTypes": ["JOB"]}}}]
    },
}


@pytest.mark.parametrize("case", COMPLETE)
def test_a_correct_set_up_passes_with_the_strict_options(case):
    write(COMPLETE[case])
    assert run(*STRICT).startswith("PASSED")


def test_missing_load_is_also_a_warning():
    write(INCOMPLETE["an outage outlasts the load"][0])
    assert "but the load ended at 10 s" in run("--fail-on-warning", code=1)


def test_every_format_says_incomplete():
    write(INCOMPLETE["an outage outlasts the load"][0])
    formats = ("junit", "md", "html")
    reporters = [word for name in formats for word in ("--reporter", f"{name}={name}")]
    run("--out", "out", *reporters, code=4)
    for name in formats:
        text = Path(name).read_text()
        assert "INCOMPLETE" in text and "PASSED" not in text, name
    assert waggle("replay", "s.yaml", "--seed", 1, code=4).stdout.startswith("INCOMPLETE")
    varied = run("--vary", "faults.for=5s,10m", code=4)
    assert varied.startswith("INCOMPLETE") and "partly without load with 10m" in varied


def test_a_fault_that_hits_with_few_seeds_is_complete():
    cut = {"at": "2s", "fault": "network.partition", "target": "random", "for": "3s"}
    write({"cluster": {"brokers": 12}, "workload": load(until="5s"), "faults": [cut]})
    said = run("--seeds", 12, "--out", "out", *STRICT)
    runs = json.loads(Path("out/results.json").read_text())["runs"]
    hits = sum(each["counters"]["fault.effect.network.partition"] > 0 for each in runs)
    assert 0 < hits < 6
    assert said.startswith("PASSED") and f"network.partition hit in {hits} of 12 runs" in said


def test_a_fault_that_meets_the_load_with_some_seeds_is_complete():
    write({"faults": [kill("2s..40s")], "expect": TWICE})
    assert "broker.kill acted under load in " in run("--seeds", 4, *STRICT)


@pytest.mark.parametrize("option", STRICT)
def test_merge_applies_the_options_of_its_shards(option):
    write(INCOMPLETE["an outage outlasts the load"][0])
    for shard in (1, 2):
        words = ("--seeds", 4, "--shard", f"{shard}/2", "--out", f"shards/{shard}")
        run(*words)
    assert waggle("merge", "shards", "--out", "lax", code=4).stdout.startswith("INCOMPLETE")
    run(*words, "--resume", option, code=(0, 1))
    assert f"{option} was not met" in waggle("merge", "shards", "--out", "strict", code=1).stdout


def test_results_without_actions_still_show_an_idle_fault():
    write({"cluster": STORE, "faults": [{"at": "2s", "fault": "store.away", "for": "2s"}]})
    run("--out", "out", code=4)
    ledger = Path("out/ledger.ndjson")
    lines = [json.loads(line) for line in ledger.read_text().splitlines()]
    del lines[0]["actions"]
    lines[0]["counters"]["fault.idle.store.away"] = 1  # as 0.8.0 wrote it
    ledger.write_text("".join(json.dumps(line) + "\n" for line in lines))
    said = waggle("merge", "out", "--out", "merged", code=4).stdout
    assert said.startswith("INCOMPLETE  s, seed 1: store.away had no effect")


OPEN_ENDED = {
    "fault": {"faults": [outage("3m")]},
    "fault after a late event": {
        "cluster": {"snapshotPeriod": "3m"},
        "faults": [
            {"after": {"event": "snapshot.taken", "nth": 4}, "fault": "sink.down", "for": "1m"}
        ],
    },
    "fault at any moment": {"anyMoment": "3m", "faults": [kill("10s")]},
    "nemesis": {"nemesis": {"until": "1m", "every": {"mean": "5s"}, "weights": {"sink.down": 1}}},
    "step": {
        "steps": [{"at": "2s", "do": "pauseExporting"}, {"at": "2m", "do": "resumeExporting"}]
    },
}


@pytest.mark.parametrize("case", OPEN_ENDED)
def test_load_without_until_lasts_until_the_recovery(case):
    write({"workload": load(), "expect": DISK} | OPEN_ENDED[case])
    assert run("--out", "out", *STRICT).startswith("PASSED")
    assert 29 <= end_of("workload") - end_of(case.split()[0]) <= 65
    assert first_run()["counters"]["client.instancesCreated"] > 0.7 * end_of("workload")
    for recovery in first_run()["availability"]["recoveries"]:
        assert None not in recovery.values()


def test_load_without_until_waits_for_a_slow_exporter_but_not_for_a_stuck_one():
    slow = {
        "id": "a",
        "type": "recorder",
        "args": {"bulk": {"size": 1}},
        "sink": {"latency": "20ms"},
    }
    write({"workload": load(), "exporters": [slow], "faults": [outage("1m")]})
    run("--out", "out", *STRICT)
    assert end_of("workload") > end_of("fault") + 40
    write({"workload": load(), "steps": [{"at": "2s", "do": "pauseExporting"}]})
    run("--out", "out")
    assert end_of("workload") < 200


@pytest.mark.parametrize(("keys", "seconds"), [({}, 60), ({"duration": "7s"}, 7)])
def test_load_without_until_and_without_faults(keys, seconds):
    write({"workload": load()} | keys)
    run("--out", "out", *STRICT)
    assert end_of("workload") == seconds


def test_load_without_until_follows_each_varied_fault():
    write({"workload": load(), "faults": [outage("1s")], "expect": DISK})
    assert "all 2 values" in run("--vary", "faults.for=5s,3m", *STRICT)


def test_an_idle_cluster_needs_load_that_ends():
    write({"workload": load(), "faults": [kill("5s", idleCluster=True)]})
    said = waggle("run", "s.yaml", code=2).stderr
    assert "faults[0].idleCluster: the cluster is never idle" in said


def test_a_crash_under_open_ended_load_is_shrunk_to_a_short_load():
    crashes = {"id": "a", "type": "faulty", "args": {"mode": "crashes"}}
    write({"workload": load(), "exporters": [crashes]})
    waggle("shrink", "s.yaml", "--seed", 1)
    assert "until: 1s" in Path("shrunk.yaml").read_text()


def test_the_load_of_a_deployment_covers_an_outage_that_is_added_later():
    broker = "services:\n  zeebe:\n    image: camunda/zeebe:8.7.0\n"
    Path("compose.yaml").write_text(broker)
    waggle("init", "--from", "compose.yaml", "--rate", "6/m", "s.yaml")
    with Path("s.yaml").open("a") as file:
        file.write(f"faults: {json.dumps([kill('3m')])}\nexpect: {json.dumps(DISK)}\n")
    assert run("--set", "verify=brief", *STRICT).startswith("PASSED")


def test_a_backup_schedule_that_is_never_due_is_named_but_complete():
    write({"cluster": {"backup": {"store": "simulated", "every": "1h"}}})
    said = run(*STRICT)
    assert said.startswith("PASSED") and "; no scheduled backup was due" in said


def test_a_page_states_no_length_for_load_that_differs_between_seeds():
    write({"workload": load(), "faults": [kill("2s..1m")]})
    run("--reporter", "html=page.html")
    assert "per second throughout" in " ".join(Path("page.html").read_text().split())
