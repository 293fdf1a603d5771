"""A limit on sizes that holds only because a run is short is a gap, and its neighbour passes."""

import json
from pathlib import Path

import pytest
from commands import waggle, write_scenario
from waiting_models import sequence

ONE = {"brokers": 1, "replicationFactor": 1}
LOAD = {"process": "one-task", "rate": "5/s", "until": "15s"}
PAUSE = {"at": "2s", "do": "softPauseExporting"}
RESUME = {"at": "5s", "do": "resumeExporting"}


def limit(name, most):
    return {"expect": [{"that": "figure", "name": name, "max": most}]}


NEVER_FULL = limit("diskFullTime", "0s")


def waiting(model, answers=(), **load):
    process = {"bpmn": model, "answers": list(answers)} if answers else {"bpmn": model}
    own = LOAD | {"process": "p", "rate": "1/s", "variables": "50KiB"} | load
    return {"processes": [process], "workload": [own], **limit("diskPeak", "10GiB")}


def disk(size, load, **cluster):
    keys = {"cluster": ONE | {"disk": {"size": size}} | cluster, "workload": [LOAD | load]}
    return keys | NEVER_FULL


def backups(every):
    return disk("4GiB", {}, backup={"store": "simulated", "continuous": True, "every": every})


def fast(rate):
    return {"workload": [LOAD | {"rate": rate, "until": "2s"}], **limit("failedRequests", 1000)}


# What the gap says, a scenario that has it, and a similar one that passes.
GAPS = {
    "timer": ("stay open for 5 days", waiting("days.bpmn"), waiting("hour.bpmn")),
    "user": (
        "stay open for 5 days",
        waiting("user.bpmn", [{"for": "e2", "after": "5d"}]),
        waiting("user.bpmn", [{"for": "e2", "after": "1h"}]),
    ),
    "worker": (
        "stay open for 5 days",
        waiting("user.bpmn", [{"for": "last", "after": "5d", "incident": True}]),
        waiting("user.bpmn", [{"for": "last", "after": "1h"}]),
    ),
    "lifetime": (
        "stay open for 5 days",
        waiting("user.bpmn", lifetime="5d"),
        waiting("user.bpmn", lifetime="1h"),
    ),
    "no-answer": (
        "instances never end",
        waiting("user.bpmn", [{"for": "e2", "never": True}]),
        waiting("user.bpmn", [{"for": "e2", "never": True}], lifetime="1h"),
    ),
    "no-worker": (
        "instances never end",
        disk("32GiB", {"workers": {"until": "1s"}}),
        disk("32GiB", {}),
    ),
    "versions": (
        "old versions of the process are never deleted",
        disk("32GiB", {"redeploy": "1s"}, deployments="distributed"),
        disk("32GiB", {"redeploy": "1s", "deleteAfter": "100ms"}, deployments="distributed"),
    ),
    "forgotten-resume": (
        "add a step `resumeExporting`",
        {"steps": [PAUSE], **limit("logAtEnd", "300MiB")},
        {"steps": [PAUSE, RESUME], **limit("logAtEnd", "300MiB")},
    ),
    "continuous": ("continuous backups hold the log for 12 h", backups("12h"), backups("10s")),
    "small-disk": (
        "the disks are full after",
        disk("2560MiB", {"variables": "120KiB"}),
        disk("4GiB", {"variables": "120KiB"}),
    ),
    "throughput": ("above published measurements", fast("150/s"), fast("50/s")),
}


@pytest.fixture(autouse=True)
def models():
    Path("days.bpmn").write_text(sequence("work", "P5D", "work"))
    Path("hour.bpmn").write_text(sequence("work", "PT1H", "work"))
    Path("user.bpmn").write_text(sequence("work", "user", "last"))


def run(keys, code):
    usual = {"cluster": ONE, "verify": "brief", "workload": [LOAD]}
    write_scenario(usual | {"exporters": [{"id": "a", "type": "recorder"}]} | keys, small=False)
    done = waggle("run", "s.yaml", "--seed", 1, "-j", 1, "--quiet", "--out", "out", code=code)
    return " ".join(done.stdout.split())


def result():
    return json.loads(Path("out/results.json").read_text())["runs"][0]


@pytest.mark.no_extra_runs
@pytest.mark.parametrize("name", GAPS)
def test_a_short_run_does_not_show_the_steady_state(name):
    words, growing, steady = GAPS[name]
    assert words in run(growing, code=4)
    run(steady, code=0)


@pytest.mark.no_extra_runs
def test_a_lasting_pause_is_named_without_a_limit():
    assert "no step resumes exporting" in run({"steps": [PAUSE]}, code=0)


@pytest.mark.no_extra_runs
@pytest.mark.parametrize(("timer", "seconds"), [("PT1H", 3600), ("PT130S", 130)])
def test_many_timers_keep_their_pace_after_the_load(timer, seconds):
    """After one jump they would all fire at once. Those of 130 s need no jump, but some time."""
    Path("p.bpmn").write_text(sequence(timer, "work"))
    keys = waiting("p.bpmn", rate="2/s", until="150s", variables="0B")
    keys |= {"cluster": ONE | {"exportRate": "300/s"}, **limit("timeUntilStored", "10s")}
    run(keys, code=0)
    instances = result()["usage"]["instances"]
    assert instances["endless"] == 0
    assert instances["open_ms"] / instances["started"] == pytest.approx(1000 * seconds, rel=0.02)


@pytest.mark.no_extra_runs
def test_the_load_after_healing_starts_few_instances_of_a_long_process():
    items = '<zeebe:loopCharacteristics inputCollection="=for i in 1..300 return i"/>'
    loop = (
        '<task id="e1"><multiInstanceLoopCharacteristics isSequential="true">'
        f"<extensionElements>{items}</extensionElements></multiInstanceLoopCharacteristics></task>"
    )
    model = sequence("user")
    start, end = model.index("<userTask"), model.index("<endEvent")
    Path("p.bpmn").write_text(model[:start] + loop + model[end:])
    keys = waiting("p.bpmn", until="3s", variables="0B")
    run(keys | {"cluster": ONE | {"preset": "small"}, "verify": "full"}, code=0)
    counters = result()["counters"]
    assert counters["client.instancesCreated"] < 20
