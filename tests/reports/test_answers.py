"""Figures, causes and advice that operators act on."""

import csv
import json
import re
from pathlib import Path

import pytest
from commands import waggle
from report_case import write_usual

KILL = {"at": "10s", "fault": "broker.kill", "target": {"leaderOf": 1}, "for": "10s"}


def load(until, rate="1/s", **keys):
    return [{"process": "one-task", "rate": rate, "until": until, **keys}]


def limit(name, **bounds):
    return {"that": "figure", "name": name, **bounds}


def stop(broker, at, **keys):
    return {"at": at, "fault": "broker.stop", "target": {"broker": broker}, **keys}


def first_run():
    return json.loads(Path("out/results.json").read_text())["runs"][0]


def run(*words, code=0, **keys):
    """Runs a scenario with seed 1, and returns the output on one line."""
    write_usual(**{"workload": load("25s")} | keys)
    seeds = () if "--seeds" in words else ("--seed", 1)
    done = waggle("run", "s.yaml", *seeds, "--out", "out", *words, code=code)
    return " ".join(done.stdout.split())


@pytest.mark.slow
@pytest.mark.shrinks_and_repeats
def test_the_file_of_a_repeated_run_holds_one_run():
    exporters = [{"id": "archive", "type": "ndjson"}]
    run(code=1, exporters=exporters, faults=[KILL], expect=[limit("storedTwice", max=1)])
    said = waggle("audit", "out/runs/s/1/archive/partition-1.ndjson").stdout
    assert f"\n{first_run()['figures']['stored_twice']:,} records delivered again" in said


@pytest.mark.slow
def test_merged_records_expire_with_their_documents():
    retention = {"enabled": True, "minimumAge": "30s"}
    history = {"waitPeriodBeforeArchiving": "5s", "rolloverInterval": "1m", "retention": retention}
    exporters = [{"id": "camunda", "type": "camunda", "args": {"history": history}}]
    keys = {"workload": load("70s"), "exporters": exporters, "expect": [limit("expired", max=0)]}
    said = run(code=1, **keys)
    fates = first_run()["accounting"]["exporters"][0]["records"]
    assert f"FAIL expired {fates['expired']:,} limit 0" in said
    assert f"{fates['expired']:,} expired in " in Path("out/report.html").read_text()
    run("--set", "exporters.args.history.retention.minimumAge=1d", code=4, **keys)
    kept = first_run()["accounting"]["exporters"][0]["records"]
    assert kept["in_sink"] == fates["in_sink"] + fates["expired"]


def test_a_retried_alert_counts_until_it_arrives():
    exporters = [{"id": "alerts", "type": "webhook", "args": {"strategy": "retry"}}]
    faults = [{"at": "10s", "fault": "service.refused", "for": "10s"}]
    workload = load("30s", failures="90%")
    run("--reporter", "csv=f.csv", workload=workload, exporters=exporters, faults=faults)
    lines = csv.DictReader(Path("f.csv").read_text().splitlines())
    [longest] = [int(line["max"]) for line in lines if line["figure"] == "timeUntilStored"]
    delay_ms = first_run()["counters"]["service.receiver.longestDelayMs"]
    assert delay_ms > 5000
    assert longest / 1e6 == pytest.approx(delay_ms, abs=100)


def test_documents_that_never_expired_meet_a_minimum_that_they_outlived():
    def search(pattern):
        retention = {"enabled": True, "minimumAge": "1h"}
        args = {"index": {"indexSuffixDatePattern": pattern}, "retention": retention}
        return [{"id": "es", "type": "elasticsearch", "args": args}]

    by_minute, expect = search("yyyy-MM-dd-HH-mm"), [limit("shortestRetention", min="20s")]
    vary = ("--vary", "exporters.args.retention.minimumAge=10s,1h")
    said = run(*vary, code=1, exporters=by_minute, expect=expect)
    assert re.search(r"namely 1h.* 1h ok at least \d", said)
    assert "unknown" not in said
    too_long = [limit("shortestRetention", min="50m")]
    assert "no document expired" in run(code=4, exporters=by_minute, expect=too_long)
    # A daily index is deleted after an hour with its newest documents, however young they are.
    assert "no document expired" in run(code=4, exporters=search("yyyy-MM-dd"), expect=expect)


@pytest.mark.slow
def test_a_limit_and_its_verdict_agree_on_a_lower_bound():
    keys = {
        "exporters": [{"id": "alerts", "type": "webhook", "args": {"strategy": "once"}}],
        "workload": load("25s", failures="90%"),
        "faults": [
            {"at": "5s", "fault": "service.refused", "for": "10s"},
            {"at": "5s", "fault": "broker.powerLoss", "target": {"followerOf": 1}, "for": "1s"},
        ],
        "budget": "exceed",
    }
    assert "ok lost at least " in run(expect=[limit("lost", min=1)], **keys)
    assert "ok lost at least " in run(
        expect=[{"that": "records", "figure": "lost", "min": 1}], **keys
    )
    assert "FAIL lost at least " in run(code=1, expect=[limit("lost", max=0)], **keys)
    assert first_run()["limits"][0]["state"] == "missed"
    assert "[untested: unknown-figure" in run(code=4, expect=[limit("lost", max=999)], **keys)
    assert first_run()["limits"][0]["state"] == "not_shown"


@pytest.mark.slow
def test_copies_in_two_indices_are_not_the_exporters_fault():
    said = run(
        code=1,
        cluster={"version": "8.6"},
        exporters=[{"id": "es", "type": "elasticsearch"}],
        steps=[{"at": "10s", "do": "upgrade", "version": "8.7"}],
        faults=[{"after": {"event": "role.leader"}, "fault": "service.rollover"}],
        workload=load("40s", "3/s"),
    )
    assert {one["blame"] for one in first_run()["violations"]} == {"configuration"}
    assert re.match("FAILED [^:]*: After the upgrade, .* indices of two versions", said)
    assert "Readers must deduplicate" in said
    assert "Give each document an ID" not in said


@pytest.mark.slow
def test_a_rollover_without_an_upgrade_is_not_called_one():
    faults = [KILL, {"at": "11s", "fault": "service.rollover"}]
    said = run(code=1, exporters=[{"id": "es", "type": "elasticsearch"}], faults=faults)
    assert re.match("FAILED [^:]*: After a rollover", said)


@pytest.mark.slow
def test_copies_in_indices_that_are_named_after_two_versions():
    def args(version):
        return {"index": {"prefix": version}}

    step = {"at": "10s", "do": "upgrade", "exporter": "es", "build": {"args": args("8.7.0")}}
    exporters = [{"id": "es", "type": "elasticsearch", "args": args("8.6.0")}]
    faults = [{**KILL, "at": "28s"}]
    run(code=1, exporters=exporters, steps=[step], faults=faults, workload=load("40s", "3/s"))
    assert "indices-of-two-versions" in {one["reason"] for one in first_run()["violations"]}


@pytest.mark.slow
def test_a_missed_limit_names_the_faults_that_took_the_majority():
    faults = [stop(0, "5s", **{"for": "5s"}), stop(1, "20s"), stop(2, "30s", **{"for": "10s"})]
    expect = [limit("timeWithoutLeader", max="1s")]
    said = run(code=1, workload=load("50s"), faults=faults, expect=expect)
    assert re.search(
        r"Partition 1 had no majority of its replicas for 1\d s from 0:30, with broker 1 stopped "
        r"at 0:20 \(line \d+, without `for`\) and broker 2 stopped at 0:30 \(line \d+\)\.",
        said,
    )
    said = run(code=1, faults=[KILL], expect=[*expect, limit("longestDisruption", max="1s")])
    assert re.search(r"waited for a new leader .* from 0:10, with broker \d killed at 0:10", said)
    assert "majority" not in said


PAUSE = [{"at": "5s", "do": "pauseExporting"}, {"at": "22s", "do": "resumeExporting"}]
UPGRADE = [{"at": "5s", "do": "upgrade", "version": "8.7"}]


@pytest.mark.parametrize(
    "figures, keys, cause",
    [
        (
            ["backlog", "catchUp", "timeUntilStoredP99"],
            {"faults": [{"at": "5s", "fault": "sink.down", "for": "17s"}]},
            "sink.down",
        ),
        (["backlog"], {"steps": PAUSE}, "pauseExporting"),
        (["diskFullTime"], {"faults": [{**KILL, "fault": "disk.full"}]}, "disk.full"),
        (
            ["timeWithoutLeader", "longestDisruption"],
            {"steps": UPGRADE, "cluster": {"version": "8.6"}, "workload": load("60s")},
            "upgrade",
        ),
    ],
)
def test_other_missed_limits_name_their_cause(figures, keys, cause):
    expect = [limit(name, max=1 if name == "backlog" else "1ms") for name in figures]
    said = run("--why", "--reporter", "json=r.json", code=1, expect=expect, **keys)
    violations = json.loads(Path("r.json").read_text())["runs"][0]["violations"]
    assert [one.get("leading_cause") for one in violations] == [cause] * len(figures)
    assert f" without {cause}" in said


def test_a_headline_begins_with_the_highest_cost():
    faults = [{**KILL, "target": "all", "for": "40s"}]
    said = run(workload=load("60s"), faults=faults, question="What does an outage cost?")
    assert re.match(r"PASSED [^:]*: nothing lost; .*no leader.*; disk peak .*; \d+ records", said)


def test_the_page_of_a_variation_says_what_was_simulated():
    options = ("--seeds", "3", "--reporter", "html=page.html")
    run(*options, "--vary", "cluster.distributionInterval=1s,15s", faults=[KILL])
    page = Path("page.html").read_text()
    assert page.count("A simulation of Camunda") == 1
    points = re.findall(r'<circle [^>]*cx="([\d.]+)%"[^>]*/><text [^>]* x="([\d.]+)%"', page)
    assert points
    assert all(point == label for point, label in points)
    run(*options, "--vary", "cluster.brokers=3,5")
    assert re.search(
        r"s_3: A simul.*3.brokers.*\n.*s_5: .*5.brokers", Path("page.html").read_text()
    )
