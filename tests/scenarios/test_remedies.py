"""Applies the remedies that a summary prints."""

import json
import re
from pathlib import Path

import doubt_rows
import pytest
import test_gaps as gaps
from test_gaps import KILL, LOAD, RECORDER, limit, run, write

pytestmark = pytest.mark.no_extra_runs

ONE_BROKER = {"cluster": {"brokers": 1, "replicationFactor": 1}}
ENDLESS = {"workload": [LOAD]}
DISK = {"expect": limit("diskPeak", "10GiB")}
BURSTS = {"process": "one-task", "burst": {"size": 5, "every": "20s"}}
UNKNOWN_BACKUP = {"at": "1s", "do": "backupStatus", "backup": 7}
STORE = {"cluster": {"backup": {"store": "simulated"}}}


def nemesis(until="15s", every="3s", **weights):
    weights = {name.replace("_", "."): weight for name, weight in weights.items()}
    return {"nemesis": {"until": until, "every": {"mean": every}, "weights": weights}}


def case(name, scenario, **remedy):
    """`remedy` replaces keys of the scenario, and None removes one."""
    return pytest.param(name, scenario, remedy, id=name)


CASES = [
    case(
        "failed-step",
        STORE | {"steps": [UNKNOWN_BACKUP]},
        expect=[{"that": "answer", "step": 1, "status": 404}],
    ),
    case(
        "unsimulated-step",
        {"steps": [{"at": "1s", "do": "request", "request": "PUT /cluster/zones"}]},
        steps=None,
    ),
    case("idle-nemesis", nemesis("1ms", "1m", sink_down=1), **nemesis(sink_down=1)),
    case("futile-nemesis", STORE | nemesis(store_away=1), **nemesis(sink_down=1)),
    case("barred-fault", ONE_BROKER | nemesis(broker_kill=1, sink_down=1), budget="exceed"),
    case("no-workload", {"workload": None, "duration": "3s"}, **ENDLESS),
    case(
        "idle-workload",
        {"workload": [LOAD | {"rate": "1/h", "until": "5s"}]},
        workload=[LOAD | {"until": "5s"}],
    ),
    case(
        "idle-bursts",
        {"workload": [LOAD | {"until": "5s"}, BURSTS | {"until": "5s"}]},
        workload=[LOAD | {"until": "5s"}, BURSTS],
    ),
    case("unloaded-action", DISK | {"faults": [gaps.LATE]}, **ENDLESS),
    case("late-faults", {"faults": [gaps.LATE]}, **ENDLESS),
    case("limit-not-shown", {"expect": limit("outOfOrder", 0)}, expect=None),
    case("limit-never-applied", gaps.CATCHING_UP, expect=None),
    case("nothing-expired", gaps.expiring(), duration="20m"),
    case("no-snapshot", gaps.SNAPSHOTS, duration="3m"),
    case(
        "unused-service",
        gaps.ring(200) | gaps.UNREAD | {"exporters": [RECORDER]},
        exporters=gaps.ring(200)["exporters"],
    ),
    case("limit-on-slow-exporter", gaps.slow("50/s", expect=gaps.DELAY), cluster=None),
    case("late-catch-up", gaps.catching_up(LOAD | {"until": "45s"}), **ENDLESS),
    case(
        "growing-log",
        gaps.large_log("12MiB"),
        **gaps.large_log("48MiB", duration="1m"),
    ),
    case("slow-reader", gaps.ring(30), services=gaps.ring(200)["services"]),
    case("fast-step", gaps.scaling("30s"), expect=None),
    case(
        "uncalibrated-latency",
        {"expect": limit("requestLatencyP99", "100ms")},
        expect=limit("requestLatencyP99", "300ms"),
    ),
    case("fast-exporter", gaps.remote_database(), cluster={"exportRate": "100/s"}),
    case(
        "known-defect",
        gaps.pauses(version="8.8"),
        cluster={"version": "8.8", "behaviour": "documented"},
    ),
    case("unsafe-removal", gaps.forced("[0]", 3), **gaps.forced("[0,2]", 4)),
    case("idle-setting", {"workload": [LOAD | {"retryBackoff": "1s"}]}, **ENDLESS),
    case("not-purged", gaps.PURGE | {"cluster": {"version": "8.6"}}, cluster=None),
    case("contract-unchecked", {"contract": "strictConfiguration"}, contract=None),
]
# Their remedies are applied by the tests that tests/verdicts/examples.tsv names.
APPLIED_ELSEWHERE = """doubtful-value state-varies unsynced-kept unseen-sink unknown-growth
unchecked-leaks state-not-compared fixed-flush growing-state limit-on-pause fast-cluster
not-compacted limit-on-slow-task metadata-unread crash-not-read purge-unseen documents-vary
timestamp-order sender-unknown"""
# Their remedies need a change to the user's code or data, or a choice that only the user can make.
NOT_MECHANICAL = """skipped-runs idle-fault skipped-fault idle-backups missed-bursts
limit-on-endless-loop idle-argument other-warning idle-exporter empty-sink
spent-budget reused-positions state-without-reference
loss-without-reference proxy-bypassed not-asserted db-fault-impossible db-error-hidden no-model
unchecked-runs undecided-inputs uncompared-inputs incomplete-search damaged-dump sink-far-behind
no-common-positions unexplained-absence"""


def write_without_none(keys):
    write(**keys)
    scenario = json.loads(Path("s.yaml").read_text())
    Path("s.yaml").write_text(json.dumps({k: v for k, v in scenario.items() if v is not None}))


@pytest.mark.slow
@pytest.mark.parametrize(("name", "scenario", "remedy"), CASES)
def test_the_printed_remedy_closes_the_gap(name, scenario, remedy):
    write_without_none(scenario)
    said = run(code=4).replace('the limit on "longest step"', "that limit")
    assert doubt_rows.REMEDIES[name] in said
    write_without_none(scenario | remedy)
    assert "untested" not in run()


def test_each_remedy_is_applied_or_needs_the_user():
    names = [each.id for each in CASES] + f"{APPLIED_ELSEWHERE} {NOT_MECHANICAL}".split()
    assert sorted(names) == sorted(doubt_rows.REMEDIES)


def test_exceeding_the_budget_with_kills_still_counts_losses():
    nemesis = {"until": "15s", "every": {"mean": "3s"}, "weights": {"broker.kill": 1}}
    keys = {"cluster": {"brokers": 1, "replicationFactor": 1}, "workload": [LOAD]}
    keys |= {"expect": limit("lost", 0)}
    write(**keys, nemesis=nemesis)
    assert "`budget: exceed`" in run(code=4)
    write(**keys, nemesis=nemesis, budget="exceed")
    assert "not checked" not in run()
    write(**keys, nemesis=nemesis | {"weights": {"broker.powerLoss": 1}}, budget="exceed")
    assert "may exceed the fault budget" in run("--seed", 1, "--verbose", code=4)


@pytest.mark.parametrize(
    "missed",
    [
        {"after": {"event": "snapshot.received"}, "fault": "broker.kill", "for": "1s"},
        KILL | {"target": {"followerOf": 1}},
    ],
)
def test_tolerating_a_fault_that_never_began(missed):
    other = {"at": "2s", "fault": "sink.down", "for": "5s"}
    keys = {"cluster": {"brokers": 1, "replicationFactor": 1}, "faults": [missed, other]}
    entry = {"untested": "idle-fault", "reason": "this is rare"}
    write(**keys, tolerate=[entry | {"fault": 2}])
    assert re.findall(r"\[untested: (.*?)\]", run(code=1)) == ["idle-fault, fault: 1"]
    write(**keys, tolerate=[entry | {"fault": 1}])
    assert "this is rare" in run()


@pytest.mark.slow
def test_many_compactions_need_smaller_segments():
    keys = {"workload": [LOAD | {"rate": "5/s", "until": "2m"}]}
    keys |= {"expect": [{"that": "reached", "event": "log.compacted", "min": 7}]}
    write({"preset": "zeebe"}, **keys)
    assert "each holds 128 MiB: set `cluster.preset: small`" in run(code=1)
    write({"preset": "small"}, **keys)
    run()
