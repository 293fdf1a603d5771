"""`waggle diff --fail-if-worse` on simulated sweeps. test_regression.c measures its error rates."""

import json
import re
from pathlib import Path

import pytest
from commands import waggle
from report_case import write_usual

KILL = {"at": "5s", "fault": "broker.kill", "target": {"leaderOf": 1}, "for": "15s"}
RECORDER = {"id": "archive", "type": "recorder"}
ALERTS = {
    "workload": [{"process": "one-task", "rate": "1/s", "failures": "5%", "until": "40s"}],
    "faults": [{"at": "20s", "fault": "service.refused", "for": "10s"}],
    "expect": [{"that": "figure", "name": "lost", "max": 100}],
}


def webhook(strategy):
    return {"id": "alerts", "type": "webhook", "args": {"strategy": strategy}}


def sweep(out, seeds, code=0, **keys):
    load = [{"process": "one-task", "rate": "1/s", "until": "25s"}]
    path = write_usual(
        path=f"{out}.yaml", **{"name": "s", "workload": load, "faults": [KILL]} | keys
    )
    waggle("run", path, "--seeds", f"1..{seeds}", "--out", out, code=code)
    return json.loads(Path(out, "results.json").read_text())["runs"]


def diff(gate, *words, code, sides=("a", "b")):
    done = waggle("diff", *sides, "--fail-if-worse", gate, *words, code=code)
    return " ".join(done.stdout.split())


@pytest.mark.slow
def test_a_new_loss_fails_with_its_seed():
    sweep("a", 10, **ALERTS, exporters=[webhook("until-delivered")])
    runs = sweep("b", 10, **ALERTS, exporters=[webhook("once")])
    lost = {run["seed"]: run["figures"]["lost"] for run in runs}
    damaged = sum(count > 0 for count in lost.values())
    assert 0 < damaged < 8
    said = diff("lost=0", code=1)
    assert f"worse in {damaged} of 10 seeds" in said
    assert lost[int(re.search(r"replay b.yaml --seed (\d+)", said)[1])] == max(lost.values())
    assert waggle("diff", "a", "b").stdout.startswith("CHANGED")
    assert "ok --fail-if-worse lost=0" in diff("lost=0", code=0, sides=("b", "a"))


@pytest.mark.slow
def test_a_new_exporter_counts():
    safe = {**webhook("until-delivered"), "id": "old"}
    sweep("a", 6, **ALERTS, exporters=[safe])
    sweep("b", 6, **ALERTS, exporters=[safe, webhook("once")])
    assert "lost of alerts in s is worse" in diff("lost=0", code=1)
    sweep("b", 6, **ALERTS, exporters=[webhook("until-delivered")])
    for gate in "lost=0", "timeUntilStored=20%":
        assert f"ok --fail-if-worse {gate}" in diff(gate, code=0)


@pytest.mark.slow
def test_an_outage_in_some_seeds_fails_and_a_harmless_change_passes():
    faults = [{**KILL, "target": "random", "for": "40s"}]
    sweep("a", 12, faults=faults, cluster={"brokers": 6, "replicationFactor": 3})
    runs = sweep("b", 12, faults=faults, cluster={"brokers": 6, "replicationFactor": 2})
    damaged = sum(run["availability"]["without_leader_ns"][0] > 30e9 for run in runs)
    assert 0 < damaged < 6
    said = diff("timeWithoutLeader=15s", code=1)
    assert re.search(r"time without leader went from [\d.]+ s to 4\d s in the worst seed", said)
    assert f"worse in {damaged} of 12 seeds" in said
    harmless = {"brokers": 6, "replicationFactor": 3, "electionTimeout": "2400ms"}
    sweep("b", 12, faults=faults, cluster=harmless)
    assert " ok --fail-if-worse" in diff("timeWithoutLeader=15s", code=0)


@pytest.mark.slow
def test_much_worse_in_each_of_eight_seeds():
    keys = {
        "workload": [{"process": "one-task", "rate": "2/s", "until": "90s"}],
        "nemesis": {"until": "90s", "every": {"mean": "15s"}, "weights": {"broker.kill": 1}},
        "faults": [],
        "name": "kills",
    }
    sweep("a", 8, **keys)
    sweep("b", 8, **keys, cluster={"electionTimeout": "4s"})
    assert "worse in 8 of 8 seeds" in diff("timeWithoutLeader=20%", code=1)
    assert re.search(r"\n +time without leader .*worse", waggle("diff", "a", "b").stdout)


def test_too_little_data_is_not_ok(store):
    store("a.json", s=by_seed(5, 9, 7, 12))
    store("b.json", s=by_seed(11, 8, 9, 11))
    gate, sides = "timeWithoutLeader=1s", ("a.json", "b.json")
    said = diff(gate, code=4, sides=sides)
    assert re.match(r"INCONCLUSIVE .* undecided --fail-if-worse .* about \d+ seeds", said)
    assert " ok " not in said
    diff(gate, "--require-complete", code=1, sides=sides)
    data = json.loads(diff(gate, "--format", "json", code=4, sides=sides))
    assert data["undecided"]
    assert max(one.get("seeds_needed", 0) for one in data["scenarios"][0]["figures"]) > 4


@pytest.fixture
def store():
    """Stores copies of a run with these seconds without a leader, by seed. None is unknown."""
    run = sweep("a", 1)[0]

    def write(name, **scenarios):
        lines = []
        for scenario, values in scenarios.items():
            for seed, value in values.items():
                copy = {**run, "scenario": scenario, "seed": seed}
                if value is None:
                    del copy["availability"]
                else:
                    copy["availability"]["without_leader_ns"] = [value * 10**9]
                lines.append(json.dumps(copy) + "\n")
        Path(name).write_text("".join(lines))

    return write


def by_seed(*values, first=1):
    return dict(enumerate(values, first))


FOUR = by_seed(5, 5, 5, 5)


@pytest.mark.parametrize(
    "case",
    [
        # More runs without a value, by chance and significantly.
        (
            {"s": by_seed(None, *[5] * 19)},
            {"s": by_seed(*[None] * 4, *[5] * 16)},
            4,
            "undecided .* unknown in 4 of 20 runs, and was in 1 before; at least 40 seeds",
        ),
        (
            {"s": by_seed(None, *[5] * 19)},
            {"s": by_seed(*[None] * 9, *[5] * 11)},
            1,
            "leader is unknown in 9 runs; .* more often unknown .* became unknown in 9 of 20 runs",
        ),
        # One of two scenarios cannot be compared.
        ({"s": FOUR}, {"s": FOUR, "t": FOUR}, 0, r" ok \S+ \S+; not compared: t"),
        (
            {"s": FOUR, "t": by_seed(None, None)},
            {"s": FOUR, "t": by_seed(60, 60)},
            4,
            "undecided .* of t is unknown in the first sweep",
        ),
        # The second sweep has more seeds, or others.
        (
            {"s": by_seed(10, 20, 30)},
            {"s": by_seed(16, 32, 48, 8, 12, 16, 20, 24)},
            1,
            "worse in .* seed 3 has 48 s",
        ),
        ({"s": by_seed(9)}, {"s": by_seed(5, first=2)}, 1, "undecided .* 4 seeds .* lacks 1 run"),
        # One seed can be lower by luck.
        ({"s": by_seed(9)}, {"s": by_seed(5)}, 4, "undecided .* about 4 seeds are needed"),
        ({"s": by_seed(9)}, {"s": by_seed(9)}, 0, r" ok \S+ \S+=1s "),
    ],
)
def test_what_was_not_compared_is_not_ok(store, case):
    before, after, code, text = case
    store("a.json", **before)
    store("b.json", **after)
    assert re.search(text, diff("timeWithoutLeader=1s", code=code, sides=("a.json", "b.json")))


@pytest.mark.parametrize("others", [{}, {"other": FOUR}], ids=["alone", "with another"])
def test_a_renamed_scenario_is_named_and_its_remedy_works(store, others):
    gate, sides = "timeWithoutLeader=1s", ("a.json", "b.json")
    store("a.json", old=FOUR, **others)
    store("b.json", new=by_seed(5, 5, 5, 5, first=11), **others)
    said = diff(gate, code=1, sides=sides)
    assert re.match("FAILED [^:]*: the second sweep lacks the scenario old", said)
    remedy = re.search("add `(.*?)`", said)[1].split()
    assert "not compared: new" not in diff(gate, *remedy, code=0, sides=sides)
    store("b.json", new=by_seed(9, 9, 9, 9, first=11), **others)
    assert "went from 5 s to 9 s" in diff(gate, *remedy, code=1, sides=sides)
    store("b.json", new=by_seed(5, 5, 5, first=11), **others)
    assert "lacks 1 run" in diff(gate, *remedy, code=1, sides=sides)
    for wrong in (["old"], ["old=mew"], ["odd=new"], ["old=new", "--renamed", "old=new"]):
        diff(gate, "--renamed", *wrong, code=2, sides=sides)


def test_a_new_exporter_without_the_figure_is_undecided():
    args = {"retention": {"enabled": True, "minimumAge": "30d"}}
    search = {"id": "es", "type": "elasticsearch", "args": args}
    sweep("a", 1, exporters=[search])
    sweep("b", 1, exporters=[search, RECORDER])
    said = diff("sinkSteadySize=10%", code=4)
    assert re.match("INCONCLUSIVE .* undecided .* archive in s is unknown", said)
    diff("sinkSteadySize=10%", "--require-complete", code=1)
    said = diff("sinkSteadySize=10%", code=0, sides=("b", "b"))
    assert "=10%; not compared: archive in s" in said


@pytest.mark.slow
def test_figures_are_ordered_by_their_cost():
    sweep("a", 10)
    sweep("b", 10, cluster={"electionTimeout": "6s"})
    said = waggle("diff", "a", "b").stdout
    assert "after: time without leader went from" in said
    assert re.search(r"setting\n +time without leader ", said)
    page = waggle("report", "a", "b", "--out", "-").stdout
    assert page.index("The later sweep: A simulation of Camunda") < page.index("<table")


STRICT = "--require-complete", "--fail-on-warning"


def test_a_removed_exporter_is_named_and_leaves_its_gate_undecided():
    sweep("a", 2, exporters=[RECORDER, {**RECORDER, "id": "second"}])
    sweep("b", 2)
    said = diff("lost=0", code=4)
    assert re.match("INCONCLUSIVE [^:]*: the exporter second was removed; ", said)
    assert "undecided --fail-if-worse lost=0: the exporter second was removed" in said
    assert "to unknown" not in said
    diff("lost=0", "--require-complete", code=1)
    data = json.loads(diff("lost=0", "--format", "json", code=4))
    assert data["scenarios"][0]["removed_exporters"] == ["second"]


@pytest.mark.slow
def test_a_renamed_exporter_is_compared_with_itself():
    sweep("a", 4)
    sweep("b", 4, exporters=[{**RECORDER, "id": "store"}])
    said = diff("lost=0", "--fail-if-worse", "timeUntilStored=50%", *STRICT, code=0)
    assert re.match("CHANGED [^:]*: the exporter archive was replaced by store; ", said)
    assert "unknown" not in said
    sweep("b", 4, exporters=[{**RECORDER, "id": "store", "sink": {"latency": "2s"}}])
    assert re.search(r"time until stored .*worse", waggle("diff", "a", "b").stdout)


SHARED_DISK = {
    "cluster": {"disk": {"size": "100GiB", "freeSpace": {"processing": "20GiB"}}},
    "faults": [{"at": "3s", "fault": "disk.full", "target": "all", "free": "10GiB", "for": "5s"}],
    "workload": [{"process": "one-task", "rate": "1/s", "until": "12s"}],
}
RESERVE = "cluster.disk.freeSpace.processing"


def test_a_value_that_avoids_a_fault_is_recommended():
    sweep("a", 1, **SHARED_DISK)
    vary = "run", "a.yaml", "--seed", 1, "--vary"
    said = " ".join(waggle(*vary, f"{RESERVE}=20GiB,4GiB", "--require-complete").stdout.split())
    assert re.match("PASSED .* only 4GiB has no warning.* ok \\(fault avoided\\)", said)
    said = waggle(*vary, f"{RESERVE}=4GiB,5GiB", code=4).stdout
    assert said.startswith("INCOMPLETE")
    assert "avoided" not in said
    waggle(*vary, f"{RESERVE}=4GiB,5GiB", "--require-complete", code=1)


def test_a_fault_that_only_misses_the_load_was_not_avoided():
    sweep("a", 1, **SHARED_DISK)
    words = "--set", "faults.at=30s", "--vary", f"{RESERVE}=20GiB,4GiB", "--format", "json"
    words += "--set", "faults.idleCluster=true"
    done = waggle("run", "a.yaml", "--seed", 1, *words, code=4)
    rows = json.loads(done.stdout)["variation"]["rows"]
    assert [row["result"] for row in rows] == ["passed", "incomplete"]


def test_an_avoided_fault_is_better_and_an_idle_one_is_inconclusive():
    sweep("a", 2, **SHARED_DISK)
    waggle("run", "a.yaml", "--seeds", "1..2", "--set", f"{RESERVE}=4GiB", "--out", "b", code=4)
    said = diff("diskFullTime=0s", *STRICT, code=0)
    assert re.match("CHANGED .*disk full time went from .* to 0 s; .*disk.full was avoided", said)
    assert "better" in said
    diff("diskFullTime=0s", code=1, sides=("b", "a"))
    said = diff("diskFullTime=0s", code=4, sides=("b", "b"))
    assert re.match("INCONCLUSIVE .* undecided --fail-if-worse", said)
    diff("diskFullTime=0s", "--require-complete", code=1, sides=("b", "b"))


@pytest.mark.slow
def test_a_fault_that_hits_in_some_seeds_decides_between_values():
    fault = {"at": "2s", "fault": "network.partition", "target": "random", "for": "25s"}
    sweep("a", 8, faults=[fault], cluster={"brokers": 6})
    vary = "--seeds", 16, "--vary", "cluster.replicationFactor=3,2", "--require-complete"
    said = " ".join(waggle("run", "a.yaml", *vary).stdout.split())
    assert re.match(r"PASSED .* 3 is better than 2: in the worst seed, .* of [23]\d s", said)


def test_missing_load_is_in_the_headlines_and_leaves_a_gate_undecided():
    outage = {"at": "2s", "fault": "sink.down", "for": "5s"}
    keys = {"faults": [outage], "expect": [{"that": "figure", "name": "logPeak", "max": "1GiB"}]}
    sweep("a", 1, **keys)
    said = waggle("run", "a.yaml", "--seed", 1, "--vary", "faults.for=5s,2m", code=4).stdout
    assert "namely 5s; sink.down was partly without load with 2m" in " ".join(said.split())
    sweep("b", 1, code=4, **keys | {"faults": [outage | {"for": "2m"}]})
    assert re.match("INCONCLUSIVE [^=]* partly without load", diff("lost=0", code=4))
    diff("lost=0", "--require-complete", code=1)


def test_a_gate_is_undecided_if_the_second_sweep_lacks_load():
    outage = [{"at": "2s", "fault": "sink.down", "for": "22s"}]
    sweep("a", 2, faults=outage)
    sweep("b", 2, faults=outage, workload=[{"process": "one-task", "rate": "1/s", "until": "5s"}])
    said = diff("logPeak=50%", code=4)
    assert said.startswith("INCONCLUSIVE") and "because sink.down was partly without load" in said
    diff("logPeak=50%", "--require-complete", code=1)
    diff("logPeak=50%", code=4, sides="bb")
    assert "ok --fail-if-worse" in diff("storedTwice=10", "--require-complete", code=0)


@pytest.mark.slow
def test_a_new_scenario_that_fails_is_not_unchanged():
    sweep("a", 1)
    failing = {"name": "new", "expect": [{"that": "figure", "name": "committed", "max": 1}]}
    Path("new.yaml").write_text(json.dumps(json.loads(Path("a.yaml").read_text()) | failing))
    waggle("run", "a.yaml", "new.yaml", "--seeds", "1..1", "--out", "b", code=1)
    said = waggle("diff", "a", "b", code=1).stdout
    assert said.startswith("FAILED") and "no figure changed" in said
