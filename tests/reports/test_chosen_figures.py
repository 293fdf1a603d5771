"""The question chooses the figures: headlines, the order of a comparison, and --show."""

import json
import re
from pathlib import Path

import pytest
from commands import ONE_BROKER, waggle
from report_case import write_usual

PAUSE = [{"at": "2s", "do": "pauseExporting"}, {"at": "62s", "do": "resumeExporting"}]


def write(rate="2/s", until="70s", **keys):
    load = [{"process": "one-task", "rate": rate, "until": until}]
    return write_usual(**{"cluster": ONE_BROKER, "workload": load} | keys)


def headline(done):
    return " ".join(re.match(r".*(\n {5,}\S.*)*", done.stdout)[0].split())


def figure_of(name):
    row = json.loads(waggle("run", "s.yaml", "--seed", 1, "--format", "json").stdout)["runs"][0]
    return row["usage"]["backlogs"][0][name]


def test_a_backlog_says_how_late_its_records_were():
    said = headline(waggle("run", write(steps=PAUSE), "--seed", 1))
    assert re.search(rf"up to {figure_of('records'):,} records and (59|60) s behind", said)


def test_the_headline_has_the_largest_backlog_of_all_seeds():
    down = [{"at": "2s", "fault": "sink.down", "exporter": "archive", "for": "60s"}]
    scenario = write(faults=down, anyMoment="timers")
    said = headline(waggle("run", scenario, "--seeds", "1..6", "--out", "out"))
    runs = json.loads(Path("out/results.json").read_text())["runs"]
    backlogs = {run["usage"]["backlogs"][0]["records"] for run in runs}
    assert len(backlogs) > 1 and f"up to {max(backlogs):,} records" in said


def test_a_pause_is_not_called_an_outage():
    assert "after the pause ended at 1:02" in waggle("run", write(steps=PAUSE), "--seed", 1).stdout


def test_the_delay_is_left_out_if_late_records_were_never_stored():
    down = [{"at": "2s", "fault": "sink.down", "exporter": "archive"}]
    steps = [{"at": "62s", "do": "disableExporter", "exporter": "archive"}]
    said = headline(waggle("run", write(faults=down, steps=steps), "--seed", 1))
    assert re.search(r"archive was up to [\d,]+ records behind", said)


def test_failed_scheduled_backups_are_counted():
    cluster = ONE_BROKER | {"backup": {"store": "simulated", "every": "10s"}}
    denied = [{"at": "15s", "fault": "store.denied", "for": "30s"}]
    said = waggle("run", write(cluster=cluster, faults=denied), "--seed", 1).stdout
    assert "a partition's backup failed 3 times" in said
    assert "backup failed" not in waggle("run", write(cluster=cluster), "--seed", 1).stdout


def test_a_remedy_names_its_limit():
    cluster = ONE_BROKER | {"backup": {"store": "simulated"}}
    steps = [{"at": "3s", "do": "takeBackup", "backup": 1}, {"at": "10s", "do": "restoreBackup"}]
    limit = [{"that": "figure", "name": "longestStep", "max": "1h"}]
    scenario = write(until="12s", cluster=cluster, steps=steps, expect=limit)
    said = headline(waggle("run", scenario, "--seed", 1, code=4))
    assert 'remove the limit on "longest step"' in said


@pytest.mark.finds_causes
def test_a_figure_that_needs_the_only_fault_does_not_lack_a_cause():
    stop = [{"at": "2s", "fault": "broker.stop", "target": {"broker": 0}, "for": "5s"}]
    limit = [{"that": "figure", "name": "processingRecovery", "max": "1ms"}]
    scenario = write(until="12s", faults=stop, expect=limit)
    said = " ".join(waggle("run", scenario, "--seed", 1, "--why", code=1).stdout.split())
    assert "cannot be measured without broker.stop" in said and "no cause" not in said


def test_the_worst_fault_stays_on_a_full_screen():
    stops = [
        {"at": f"{at}s", "fault": "broker.stop", "target": {"broker": 0}, "for": f"{length}s"}
        for at, length in ((5, 2), (20, 3), (35, 9))
    ]
    names = ("longestDisruption", "brokerCatchUp", "timeWithoutLeader", "processingRecovery")
    limits = [{"that": "figure", "name": name, "max": "10m"} for name in (*names, "catchUp")]
    said = waggle("run", write(faults=stops, expect=limits), "--seeds", "1..2").stdout
    assert "for 9 s" in said and "for 3 s" not in said


def test_the_largest_change_leads():
    kinds = "steps[0].do=pauseExporting,softPauseExporting"
    done = waggle("run", write(steps=PAUSE), "--seed", 1, "--vary", kinds)
    assert "values of steps[0].do pass" in headline(done)
    assert re.search("time until stored goes from (59|60) s to", headline(done)), done.stdout


THROTTLING = {"limit": 1000, "throttling": {"enabled": True, "acceptableBacklog": 100}}


@pytest.mark.slow
def test_a_comparison_shows_the_gain_beside_the_cost():
    cluster = ONE_BROKER | {"exportRate": "50/s", "flowControl": {"write": THROTTLING}}
    write(rate="5/s", cluster=cluster)
    key = "cluster.flowControl.write.enabled"
    varied = waggle("run", "s.yaml", "--seed", 1, "--vary", f"{key}=false,true")
    assert ", but " in headline(varied) and "time until stored" in headline(varied), varied.stdout
    assert re.search(r"also changed (.|\n {4})*\d / \d", varied.stdout), varied.stdout
    for value in "false", "true":
        waggle("run", "s.yaml", "--seeds", 2, "--set", f"{key}={value}", "--out", value)
    said = headline(waggle("diff", "false", "true"))
    assert said.count("went from") == 2 and "time until stored went from" in said, said


@pytest.mark.slow
def test_an_exporter_that_got_stuck_is_not_faster():
    """Only its first records have a time until stored, and the pause does not delay those."""
    for mode, code in ("none", 0), ("fails", 1):
        faulty = {"id": "archive", "type": "faulty", "args": {"mode": mode, "nth": 3}}
        write(steps=PAUSE, exporters=[faulty])
        waggle("run", "s.yaml", "--seeds", 2, "--out", mode, code=code)
    done = waggle("diff", "none", "fails", code=1)
    assert "verdicts differ" in headline(done) and "time until stored" not in headline(done)
    assert "not comparable" in done.stdout and "better" not in done.stdout, done.stdout


def test_show_puts_figures_first():
    write(until="5s", steps=[{"at": "1s", "do": "takeSnapshot"}])
    show = ["--show", "committed,lost"]
    said = headline(waggle("run", "s.yaml", "--seed", 1, "--out", "a", *show))
    assert re.match(r"PASSED s, seed 1: committed \d+, lost 0; ", said), said
    varied = waggle("run", "s.yaml", "--seed", 1, "--vary", "workload.rate=2/s,4/s", *show).stdout
    assert re.search(r"workload.rate +runs +committed +lost", varied), varied
    compared = waggle("diff", "a", "a", *show).stdout
    assert re.search(r"committed .*no clear change\n +lost ", compared), compared
    assert "did you mean `lost`?" in waggle("run", "s.yaml", "--show", "lots", code=2).stderr


def test_shown_figures_name_their_scenario_among_several():
    limit = [{"that": "figure", "name": "committed", "max": 1}]
    Path(write(until="2s", name="failing", expect=limit)).rename("t.yaml")
    words = ["run", write(until="2s"), "t.yaml", "--seed", 1, "--shrink", "off"]
    said = waggle(*words, "--show", "lost", code=1).stdout
    assert re.search("figures +failing: lost 0", said), said


def test_show_leaves_out_no_figure_silently():
    names = re.findall(r"(?m)^ *([a-z]+[A-Z]\w+) ", waggle("list", "--figures").stdout)
    said = waggle("run", write(), "--show", ",".join(names[:17]), code=2).stderr
    assert "at most 16 figures" in said


@pytest.mark.slow
def test_show_puts_figures_of_an_estimate_first():
    words = ["capacity", write(), "--time-budget", "10m", "--show"]
    lines = waggle(*words, "sinkSteadySize,longestOutage").stdout.splitlines()
    assert lines[3].startswith("sink size") and lines[4].startswith("longest outage"), lines
    assert "longestOutage" in waggle(*words, "lost", code=2).stderr


def test_a_figure_of_one_partition_names_it():
    kill = {"at": "2s", "fault": "broker.kill", "target": {"leaderOf": 2}, "for": "40s"}
    cluster = {"brokers": 2, "partitions": 2, "replicationFactor": 1}
    said = headline(waggle("run", write(cluster=cluster, faults=[kill]), "--seed", 1))
    assert "partition 2 had no leader for 4" in said, said


@pytest.mark.slow
@pytest.mark.finds_causes
def test_the_headline_names_the_limit_and_the_worst_moment_its_cause():
    write(
        rate="1/s",
        until="50s",
        cluster=ONE_BROKER | {"backup": {"store": "simulated", "every": "20s"}},
        steps=[{"at": "21s..39s", "do": "restoreBackup"}],
        expect=[{"that": "figure", "name": "discardedTime", "max": "5s"}],
    )
    done = waggle("run", "s.yaml", "--seeds", 4, code=1)
    assert re.search("discarded time was up to .* s, above its limit of 5 s", headline(done))
    text = " ".join(done.stdout.split())
    at, before = re.search(r"at ([\d.]+) s \(([\d.]+) s before the next backup\)", text).groups()
    assert float(at) + float(before) == pytest.approx(40, abs=0.6)
    varied = waggle("run", "s.yaml", "--seeds", 4, "--vary", "cluster.backup.every=2s,20s", code=1)
    assert "values of backup.every meets the limit on discarded time (max 5 s)" in headline(varied)


def test_the_worst_failover_is_given_relative_to_the_distribution():
    kill = {"at": "16s..30s", "fault": "broker.kill", "target": {"leaderOf": 1}, "for": "5s"}
    done = waggle("run", write(until="40s", cluster={}, faults=[kill]), "--seeds", 4)
    text = " ".join(done.stdout.split())
    at, after = re.search(r"at ([\d.]+) s \(([\d.]+) s after a distrib", text).groups()
    assert float(at) - float(after) == pytest.approx(15, abs=1.5)


@pytest.mark.slow
def test_the_account_agrees_with_a_damaged_view():
    write(
        until="20s",
        cluster=ONE_BROKER | {"version": "8.8"},
        exporters=[{"id": "cam", "type": "camunda"}],
        faults=[{"at": "15s", "fault": "service.expire"}],
    )
    done = waggle("run", "s.yaml", "--seed", 1, "--format", "json", code=1)
    records = json.loads(done.stdout)["runs"][0]["accounting"]["exporters"][0]["records"]
    assert records["unverified"] > 0 and records["in_sink"] == 0
