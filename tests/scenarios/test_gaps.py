"""Each gap of a scenario's runs, beside a correct set-up that must pass at once."""

import re
from pathlib import Path

import commands
import pytest
from built import ROOT
from commands import waggle, write_scenario

pytestmark = pytest.mark.no_extra_runs

SMALL = {"preset": "small", "version": "8.10"}
LOAD = {"process": "one-task", "rate": "2/s"}
RECORDER = {"id": "a", "type": "recorder"}
INCIDENTS = {"id": "b", "type": "recorder", "args": {"filter": {"valueTypes": ["INCIDENT"]}}}
SECOND = {"id": "b", "type": "recorder"}
KILL = {"at": "5s", "fault": "broker.kill", "for": "5s"}
JOB_VARIABLES = "includeVariablesInJobCompletedEvent"


def write(cluster=None, **keys):
    usual = {"workload": [LOAD | {"until": "15s"}], "exporters": [RECORDER], "verify": "brief"}
    write_scenario(usual | keys, cluster=SMALL | (cluster or {}), small=False)


def limit(name, most):
    return [{"that": "figure", "name": name, "max": most}]


def outage(exporter):
    return {"at": "5s", "fault": "sink.down", "for": "5s", "exporter": exporter}


def slow(rate, **keys):
    return {"cluster": {"exportRate": rate}, "workload": [LOAD | {"until": "1m"}], **keys}


def ring(batch):
    service = {"id": "r", "type": "ring", "readBatch": batch, "readEvery": "1s"}
    exporter = RECORDER | {"sink": {"service": "r"}}
    return {"services": [service], "exporters": [exporter], "workload": [LOAD | {"until": "40s"}]}


def catching_up(load):
    fault = outage("a") | {"for": "40s"}
    return slow("150/s", workload=[load], faults=[fault], expect=limit("catchUp", "10m"))


def expiring(**keys):
    args = {"retention": {"enabled": True, "minimumAge": "1m"}}
    exporter = {"id": "a", "type": "elasticsearch", "args": args}
    return {"exporters": [exporter], "expect": limit("expired", 10**6), **keys}


def scaling(most):
    step = {"at": "5s", "do": "request", "request": "POST /cluster/brokers", "body": "[0,1,3]"}
    return {"workload": [LOAD], "steps": [step], "expect": limit("longestStep", most)}


def restoring(figure, most):
    steps = [{"at": "3s", "do": "takeBackup", "backup": 1}, {"at": "10s", "do": "restoreBackup"}]
    keys = {"cluster": {"backup": {"store": "simulated"}}, "workload": [LOAD]}
    return keys | {"steps": steps, "expect": limit(figure, most)}


def upgrading(replicas):
    cluster = {"version": "8.9", "replicationFactor": replicas}
    steps = [{"at": "3s", "do": "upgrade", "version": "8.10"}]
    expect = limit("timeWithoutLeader", "5m")
    return {"cluster": cluster, "workload": [LOAD], "steps": steps, "expect": expect}


def pauses(**cluster):
    actions = ("softPauseExporting", "pauseExporting", "resumeExporting")
    steps = [{"at": f"{3 + 3 * i}s", "do": action} for i, action in enumerate(actions)]
    return {"cluster": cluster, "steps": steps}


def removal(**keys):
    fault = {"at": "2s", "fault": "exporter.unconfigure", "exporter": "b", **keys}
    restarts = [{"at": at, "fault": "cluster.powerLoss", "for": "1s"} for at in ("4s", "12s")]
    keys = {"cluster": {"version": "8.6"}, "exporters": [RECORDER, SECOND]}
    return keys | {"faults": [fault, *restarts]}


def forced(remaining, replicas):
    request = "POST /cluster/brokers?force=true"
    step = {"at": "20s", "do": "request", "request": request, "body": remaining}
    return {"cluster": {"brokers": replicas, "replicationFactor": replicas}, "steps": [step]}


def remote_database(**cluster):
    service = {"id": "db", "type": "database", "latency": "20ms"}
    exporter = {"id": "a", "type": "rdbms", "sink": {"service": "db"}}
    keys = {"services": [service], "exporters": [exporter], "cluster": cluster}
    return keys | {"expect": limit("timeUntilStored", "1m")}


def large_log(most, **keys):
    """Writes 6 MiB in 15 s, and four times that in a snapshot period."""
    load = LOAD | {"variables": "48KiB"} | ({} if keys else {"until": "15s"})
    return {"workload": [load], "expect": limit("diskPeak", most), **keys}


TWO = {"exporters": [RECORDER, SECOND], "faults": [outage("a"), outage("b")]}
PROCESSES = SECOND | {"args": {"filter": {"valueTypes": ["PROCESS"]}}}
JOBS = SECOND | {"args": {"filter": {"valueTypes": ["JOB"]}}}
FIVE = {"cluster": {"brokers": 5}}
PURGE = {"contract": "purge"}
UNREAD = {"expect": [{"that": "service", "service": "r", "figure": "mostUnread", "max": 1000}]}
DELAY = limit("timeUntilStored", "5m")
LAST_FAULT = {"expect": DELAY, "faults": [KILL | {"at": "52s", "target": {"broker": 2}}]}
BULK = {"args": {"bulk": {"size": 5000, "delay": 30}}}
LARGE_BULKS = {"expect": DELAY, "exporters": [RECORDER | BULK]}
SNAPSHOTS = {"expect": limit("snapshotPeak", "1GiB"), "anyMoment": "off"}
CATCHING_UP = {"expect": limit("brokerCatchUp", "1m")}
EARLY = KILL | {"target": {"leaderOf": 1}}
LATE = KILL | {"at": "20s", "target": {"leaderOf": 1}}
# The gap as its row names it, a scenario that has it, and a similar one that is complete.
GAPS = [
    (
        "idle-exporter, exporter: b",
        {"exporters": [RECORDER, INCIDENTS]},
        {"exporters": [RECORDER, INCIDENTS], "workload": [LOAD | {"failures": "50%"}]},
    ),
    (
        "idle-fault, fault: 2",
        TWO | {"steps": [{"at": "1s", "do": "disableExporter", "exporter": "b"}]},
        TWO,
    ),
    (
        "idle-fault, fault: 2",
        TWO | {"exporters": [RECORDER, PROCESSES]},
        TWO | {"exporters": [RECORDER, JOBS]},
    ),
    (
        "idle-fault, fault: 1",
        FIVE | {"faults": [KILL | {"target": {"broker": 4}}]},
        FIVE | {"faults": [KILL | {"target": {"broker": 2}}]},
    ),
    ("missing-load", {"faults": [LATE]}, {"faults": [LATE | {"idleCluster": True}]}),
    ("growing-backlog, exporter: a", slow("50/s", expect=DELAY), slow("100/s", expect=DELAY)),
    ("growing-backlog, exporter: a", catching_up(LOAD | {"until": "45s"}), catching_up(LOAD)),
    ("growing-backlog, exporter: a", slow("50/s", **LAST_FAULT), slow("100/s", **LAST_FAULT)),
    ("growing-backlog, exporter: a", slow("50/s", **LARGE_BULKS), slow("100/s", **LARGE_BULKS)),
    ("growing-backlog", ring(30), ring(200)),
    ("growing-backlog", large_log("12MiB"), large_log("48MiB")),
    ("idle-limit, exporter: a", expiring(), expiring(duration="20m")),
    ("idle-limit", SNAPSHOTS, SNAPSHOTS | {"duration": "3m"}),
    ("idle-limit", ring(200) | UNREAD | {"exporters": [RECORDER]}, ring(200) | UNREAD),
    ("idle-limit", CATCHING_UP | {"faults": [outage("a")]}, CATCHING_UP | {"faults": [EARLY]}),
    ("unknown-figure, exporter: a", {"expect": limit("outOfOrder", 0)}, {"expect": DELAY}),
    (
        "unrealistic-figure, step: 2",
        restoring("longestDisruption", "1m"),
        restoring("discardedTime", "1m"),
    ),
    ("unrealistic-figure, step: 1", upgrading(1), upgrading(3)),
    ("unrealistic-figure, step: 1", scaling("30s"), scaling("2h")),
    ("unrealistic-figure, exporter: a", remote_database(), remote_database(exportRate="100/s")),
    ("known-defect", pauses(version="8.8"), pauses(version="8.8", behaviour="documented")),
    ("known-defect", pauses(version="8.9"), pauses()),
    ("unsafe-removal", forced("[0]", 3), forced("[0,2]", 4)),
    ("skipped-check, exporter: a", PURGE | {"cluster": {"version": "8.6"}}, PURGE),
    ("known-defect", removal(**{"for": "8s"}), removal()),
]


def run(*words, code=0):
    return commands.said("run", "s.yaml", "-j", 1, "--quiet", *(words or ("--seed", 1)), code=code)


@pytest.mark.slow
@pytest.mark.parametrize(("gap", "broken", "correct"), GAPS, ids=[each[0] for each in GAPS])
def test_a_gap_is_named_and_can_be_closed_or_tolerated(gap, broken, correct):
    write(**broken)
    said = run(code=4)
    assert re.findall(r"\[untested: (.*?)\]", said) == [gap] and "to complete it" in said
    entry = dict(each.split(": ") for each in f"untested: {gap}".split(", "))
    entry = {key: int(value) if value.isdigit() else value for key, value in entry.items()}
    write(**broken, tolerate=[entry | {"reason": "on purpose"}])
    assert "on purpose" in run()
    write(**correct)
    assert "untested" not in run()


def test_a_fault_just_after_the_load_still_meets_its_records():
    write(faults=[LATE | {"at": "16s"}])
    run()


@pytest.mark.slow
def test_a_single_run_of_a_swarm_has_no_gap_that_waggle_drew():
    said = [waggle("swarm", "--seeds", f"{n}..{n}", "--quiet").stdout for n in (1, 2, 3)]
    assert any(re.search(r"steps? failed|known defect|no effect", each) for each in said)


@pytest.mark.slow
def test_a_load_of_a_whole_snapshot_period_decides_a_limit_on_the_disk():
    write(**large_log("12MiB", duration="1m"), anyMoment="off")
    assert "above its limit" in run(code=1)


def on_leader(fault, at="2s", **keys):
    return {"at": at, "fault": fault, "target": {"broker": 0}, "for": "4s", **keys}


@pytest.mark.parametrize(
    ("fault", "remedy", "added"),
    [
        (
            on_leader("disk.tornWrites", probability="100%"),
            "add a power loss",
            [on_leader("disk.slow", latency="1s"), on_leader("broker.powerLoss", "4s")],
        ),
        (
            on_leader("disk.readError", probability="100%"),
            "restart the broker",
            [on_leader("broker.kill", "3s") | {"for": "1s"}],
        ),
        ({"at": "14s", "fault": "cluster.rebalance"}, "move a leader", [on_leader("broker.kill")]),
    ],
)
def test_a_fault_that_needs_another_names_it(fault, remedy, added):
    write(faults=[fault])
    assert remedy in run(code=4)
    write(faults=[fault, *added])
    run("--seeds", "1..5")


@pytest.mark.slow
@pytest.mark.parametrize("mode", ["acks-early", "loses"])
def test_a_shrunk_scenario_passes_once_its_bug_is_fixed(mode):
    write(exporters=[{"id": "a", "type": "faulty", "args": {"mode": mode}}])
    run("--seed", 1, "--shrink", "off", code=1)
    waggle("shrink", "s.yaml", "--seed", 1, "--out", "shrunk.yaml")
    seed = re.search(r"--seed (\d+)", Path("shrunk.yaml").read_text())[1]
    words = ["shrunk.yaml", "--seed", seed, "--set", "exporters.a.args.mode=none"]
    waggle("run", *words)
    waggle("run", *words, "--set", "name=mine")
    assert "missing-load" in waggle("run", *words, "--set", "minimalLoad=false", code=4).stdout


def test_a_shrunk_scenario_may_have_its_fault_after_the_load():
    write(minimalLoad=True, faults=[LATE])
    run()


def test_a_slow_exporter_without_a_limit_is_a_result():
    write(**slow("50/s"))
    assert "a does not keep up" in run()


def test_a_peak_that_a_lower_load_follows_is_complete():
    peak = [LOAD | {"until": "40s"}, LOAD | {"rate": "20/m"}]
    write(**slow("50/s", workload=peak, expect=DELAY, duration="2m"))
    assert "keep up" not in run()


def test_a_tolerated_gap_is_kept_in_the_results():
    entry = {"untested": "idle-exporter", "exporter": "b", "reason": "no incidents"}
    write(exporters=[RECORDER, INCIDENTS], tolerate=[entry])
    for shard in (1, 2):
        run("--seeds", 2, "--shard", f"{shard}/2", "--out", f"shards/{shard}")
    assert "no incidents" in waggle("merge", "shards", "--out", "all").stdout
    waggle("report", "all")
    assert "no incidents" in Path("all/report.html").read_text()
    assert "no incidents" in waggle("diff", "all", "all").stdout
    waggle("run", "shards/1/scenarios/s.yaml", "--seed", 1)


def test_an_inherited_toleration_does_not_pass_to_another_fault():
    entry = {"untested": "idle-fault", "fault": 1, "reason": "it only reads at its start"}
    write(faults=[on_leader("disk.readError")], tolerate=[entry])
    Path("s.yaml").rename("base.yaml")
    write(extends="base.yaml")
    assert entry["reason"] in run()
    write(extends="base.yaml", faults=[on_leader("disk.tornWrites")])
    run(code=4)


@pytest.mark.slow
def test_the_exact_run_of_capacity_keeps_a_tolerated_gap():
    entry = {"untested": "idle-exporter", "exporter": "b", "reason": "no incidents"}
    write(exporters=[RECORDER, INCIDENTS], tolerate=[entry])
    waggle("capacity", "s.yaml", "--outage", "20s", "--out", "exact.yaml")
    assert "no incidents" in " ".join(waggle("run", "exact.yaml").stdout.split())


def test_a_toleration_keeps_to_its_scope():
    entry = {"untested": "idle-exporter", "exporter": "a", "reason": "another one"}
    write(exporters=[RECORDER, INCIDENTS], tolerate=[entry])
    run(code=4)


@pytest.mark.parametrize(
    ("entry", "error"),
    [
        ({"untested": "idle-exportr", "reason": "r"}, "did you mean `idle-exporter`"),
        ({"untested": "idle-fault"}, "`reason` is missing"),
        ({"untested": "idle-fault", "max": 1, "reason": "r"}, "`max` does not apply"),
        ({"invariant": "liveness", "blame": "sink", "reason": "r"}, "`max` is missing"),
        ({"reason": "r"}, "`invariant` or `untested` is missing"),
    ],
)
def test_a_wrong_toleration_is_rejected(entry, error):
    write(tolerate=[entry])
    assert error in run(code=2)


@pytest.mark.slow
def test_a_step_needs_to_succeed_in_only_one_run():
    steps = [{"at": "10s", "do": "softPauseExporting"}, {"at": "30s", "do": "resumeExporting"}]
    kill = KILL | {"target": {"followerOf": 1}, "for": "8s"}
    write(workload=[LOAD], steps=steps, faults=[kill | {"at": "2s..18s"}])
    assert re.search(r"failed in [1-7] runs?", run("--seeds", 8))
    write(workload=[LOAD], steps=steps, faults=[kill])
    assert "[untested: failed-step, step: 1]" in run("--seeds", 2, code=4)


@pytest.mark.parametrize(
    ("expect", "code"), [([], 1), (limit("lost", 1), 1), (limit("lost", 99), 0)]
)
def test_only_a_limit_allows_lost_records(expect, code):
    write(
        workload=[LOAD | {"failures": "50%"}],
        exporters=[{"id": "a", "type": "webhook", "args": {"strategy": "once"}}],
        faults=[{"at": "5s", "fault": "service.refused", "for": "10s"}],
        expect=expect,
    )
    assert "lost" in run(code=code)


FORGETFUL = """import sqlite3, sys
sys.path.append("%s/tests/kit")
from host import serve_calls
args = {}
def respond(call):
    if call["do"] == "configure":
        args.update(call["args"])
        return [{"do": "filter", "recordTypes": ["EVENT"], "valueTypes": ["JOB"]}]
    elif call["do"] == "export":
        record, db = call["record"], sqlite3.connect(args["file"])
        db.execute("PRAGMA synchronous = OFF")
        db.execute("CREATE TABLE IF NOT EXISTS jobs (key INT PRIMARY KEY, element TEXT)")
        has_room = db.execute("SELECT count(*) FROM jobs").fetchone()[0] < args["cache"]
        row = record["key"], record["value"]["elementId"] if has_room else "forgotten"
        db.execute("INSERT OR IGNORE INTO jobs VALUES (?, ?)", row)
        db.commit()
        db.close()
        return [{"do": "ack", "position": record["position"]}]
serve_calls(respond)
"""


@pytest.mark.slow
@pytest.mark.parametrize(("cache", "code"), [(100, 4), (10**6, 0)])
def test_a_column_that_is_wrong_only_beside_other_instances_is_a_gap(cache, code):
    Path("e.py").write_text(FORGETFUL % ROOT)
    exporter = {"id": "a", "type": "stdio", "command": ["python3", "-S", "e.py"]}
    exporter |= {"args": {"file": "${sink.database}", "cache": cache}}
    exporter |= {"sink": {"database": "sqlite"}}
    write(exporters=[exporter], workload=[LOAD | {"rate": "10/s", "until": "12s"}])
    assert ("doubtful-value" in run(code=code)) == (code == 4)


def flow(**keys):
    return {"cluster": {"flowControl": keys}}


@pytest.mark.parametrize(
    ("keys", "key"),
    [
        (flow(write={"limit": 10}), "write.limit"),
        (flow(write={"throttling": {"enabled": True}}), "write.throttling"),
        (flow(write={"enabled": True, "throttling": {"resolution": "5s"}}), "resolution"),
        (flow(request={"aimd": {"initialLimit": 5}}), "request.aimd"),
        ({"cluster": {"backup": {"bandwidth": "1MiB"}}}, "backup.bandwidth"),
        ({"cluster": {"version": "8.9", JOB_VARIABLES: False}}, JOB_VARIABLES),
        ({"workload": [LOAD | {"retryBackoff": "1s"}]}, "retryBackoff"),
        ({"workload": [LOAD | {"workers": {"slowBy": "1s"}}]}, "slowBy"),
        ({"workload": [LOAD | {"workers": {"restartAfter": "1s"}}]}, "restartAfter"),
    ],
)
def test_a_setting_without_effect_is_a_gap(keys, key):
    write(**keys)
    assert f"{key}: this has no effect" in waggle("check", "s.yaml").stderr
    said = " ".join(run("--seed", 1, code=4).split())
    assert f"{key}` has no effect" in said and "untested: idle-setting" in said


def test_a_setting_without_effect_can_be_tolerated():
    tolerate = [{"untested": "idle-setting", "reason": "As in production."}]
    write(workload=[LOAD | {"retryBackoff": "1s", "until": "5s"}], tolerate=tolerate)
    assert "As in production." in run("--seed", 1)


@pytest.mark.parametrize("keys", [{"name": "swarm"}, {"name": "s-shrunk"}, {"maxWork": 10**9}])
def test_nothing_else_excuses_a_setting_without_effect(keys):
    write(workload=[LOAD | {"retryBackoff": "1s", "until": "5s"}], **keys)
    assert "idle-setting" in run("--seed", 1, code=4)


@pytest.mark.slow
def test_capacity_gives_no_verdict_with_a_setting_without_effect():
    write(cluster={"preset": "zeebe", **flow(write={"limit": 10})["cluster"]}, workload=[LOAD])
    assert "has no effect" in " ".join(waggle("capacity", "s.yaml", code=4).stdout.split())


def test_a_stated_switch_excuses_a_file_but_not_the_command_line():
    write(**flow(write={"enabled": False, "limit": 10}))
    assert "no effect" not in waggle("check", "s.yaml").stderr
    key = "cluster.flowControl.write"
    assert "no effect" in run("--seed", 1, "--vary", f"{key}.limit=500,1000", code=4)
    run("--seed", 1, "--set", f"{key}.limit=500", "--vary", f"{key}.enabled=false,true")


def test_a_shrunk_scenario_may_have_unused_settings():
    write(workload=[LOAD | {"retryBackoff": "1s", "until": "5s"}], minimalLoad=True)
    run("--seed", 1)


def test_a_drawn_scenario_has_no_unused_settings():
    for seed in range(1, 13):
        Path(f"{seed}.yaml").write_text(waggle("swarm", "--seed", seed, "--print").stdout)
        assert "WG0146" not in waggle("check", f"{seed}.yaml", code=(0, 2)).stderr


def test_an_import_may_have_unused_settings():
    Path("application.yaml").write_text("zeebe.broker.flowControl.write.limit: 500\n")
    waggle("init", "--from", "application.yaml", "s.yaml")
    text = Path("s.yaml").read_text()
    assert "limit: 500" in text and "enabled: false" in text
    Path("edited.yaml").write_text(text.split("\n", 1)[1])
    Path("older.yaml").write_text(re.sub(r" *enabled: false[,\n]", "", text))
    waggle("check", "edited.yaml")
    waggle("check", "older.yaml")


def test_a_varied_argument_must_change_a_run():
    def vary(*keys, code=0):
        options = (word for key in keys for word in ("--vary", f"exporters.args.{key}"))
        return run("--seed", 1, *options, code=code)

    keys = {"exporters": [{"id": "a", "type": "elasticsearch"}]}
    keys |= {"workload": [LOAD | {"until": "3s"}]}
    write(**keys)
    # By default, 8.10 exports what Optimize reads, whatever this switch says.
    said = vary("index.escalation=true,false", "bulk.size=10,1000", code=4)
    assert "all values of `exporters.args.index.escalation` gave the same runs" in said
    assert "bulk.size` gave" not in said and "[untested: idle-setting]" in said
    vary("bulk.size=10,1000")
    write(**keys, tolerate=[{"untested": "idle-setting", "reason": "no escalations"}])
    assert "no escalations" in vary("index.escalation=true,false")
