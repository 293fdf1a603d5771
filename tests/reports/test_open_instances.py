"""`waggle capacity` sizes the steady state, agrees with a run, and takes an operator's files."""

import json
import random
import re
from pathlib import Path

import pytest
from commands import waggle, write_scenario
from waiting_models import sequence

pytestmark = pytest.mark.slow

KIB, GIB, DAY = 1 << 10, 1 << 30, 86400
ONE = {"brokers": 1, "replicationFactor": 1, "exportRate": "300/s"}
VALUES = """orchestration:
  image: { tag: 8.8.3 }
  clusterSize: "1"
  partitionCount: "1"
  replicationFactor: "1"
  pvcSize: 16Gi
  history: { retention: { enabled: true, minimumAge: 30d } }
"""
VOLUMES = "elasticsearch:\n  master: { replicaCount: 3, persistence: { size: 32Gi } }\n"
CHEAP = ["--set", "cluster.exportRate=200/s", "--set", "cluster.snapshotPeriod=1m"]


def write(**keys):
    write_scenario({"verify": "brief", "cluster": ONE} | keys, small=False)


def capacity(*words, code=0):
    return waggle("capacity", *words, "--time-budget", "10m", code=code).stdout


def estimate(*words, code=0):
    return json.loads(capacity(*words, "--format", "json", code=code))


def run(*words, code=0):
    waggle("run", "s.yaml", "--seed", 1, "-j", 1, "--quiet", "--out", "out", *words, code=code)
    return json.loads(Path("out/results.json").read_text())["runs"][0]


def test_instances_that_wait_five_days_need_rate_times_lifetime_times_size():
    Path("p.bpmn").write_text(sequence("work", "P5D", "work"))
    load = {"process": "p", "rate": "1/s", "variables": "50KiB"}
    cluster = ONE | {"disk": {"size": "16GiB"}}
    write(cluster=cluster, processes=[{"bpmn": "p.bpmn"}], workload=[load], duration="30d")
    answer = estimate("s.yaml")
    assert answer["snapshot_bytes"] == pytest.approx(5 * DAY * (50 * KIB + 6500), rel=0.02)
    assert DAY < answer["full_without_outage_ns"] / 1e9 < 5 * DAY
    assert not answer["rejects_from_start"]
    assert answer["exact_run"]["load_ns"] / 1e9 == pytest.approx(5 * DAY, rel=0.02)
    needed = re.search(r"disk size needed +([\d.]+) GiB", Path("s-exact.yaml").read_text())
    assert 0 <= float(needed[1]) - answer["needed_disk_bytes"] / GIB < 0.1


@pytest.mark.parametrize(
    ("keys", "verdict"),
    [
        ({"load": {"workers": {"until": "1s"}}}, "full after .* because instances never end"),
        ({"steps": [{"at": "2s", "do": "softPauseExporting"}]}, "full after .* no step resumes"),
        ({"disk": "2400MiB"}, "full after|can fill up"),  # Camunda keeps 2 GiB free
        ({}, "are large enough"),
    ],
    ids=["no-worker", "pause", "free-space", "enough"],
)
def test_a_run_and_an_estimate_agree_on_whether_the_disks_fill(keys, verdict):
    load = {"process": "one-task", "rate": "5/s", "until": "12s"} | keys.get("load", {})
    write(
        cluster=ONE | {"disk": {"size": keys.get("disk", "32GiB")}},
        workload=[load],
        exporters=[{"id": "a", "type": "recorder"}],
        expect=[{"that": "figure", "name": "diskFullTime", "max": "0s"}],
        **{key: keys[key] for key in keys if key == "steps"},
    )
    assert re.search(verdict, capacity("s.yaml", "--outage", "1s").splitlines()[2])
    run(code=4 if keys else 0)


@pytest.mark.parametrize(
    ("load", "days"),
    [
        ({"rate": "20000/d", "lifetime": "900d"}, 10),
        ({"rate": "1/m", "workers": {"until": "1s"}}, 365),
    ],
    ids=["levels-off", "endless"],
)
def test_the_chart_reaches_the_day_on_which_the_disks_are_full(load, days):
    cluster = ONE | {"disk": {"size": "16GiB"}}
    write(cluster=cluster, workload=[{"process": "one-task", "until": "1h"} | load])
    answer = estimate("s.yaml", *CHEAP, "--reporter", "html=p.html")
    full = answer["full_without_outage_ns"] / 1e9 / DAY
    assert full > days
    ticks = re.findall(r'<text x="([\d.]+)%" y="14"[^>]*>(\d+)<', Path("p.html").read_text())
    percent, day = map(float, ticks[1])
    assert full < 100 * day / percent


def test_an_operator_asks_in_one_command():
    Path("values.yaml").write_text(VALUES)
    Path("models").mkdir()
    Path("models/p.bpmn").write_text(sequence("user"))
    load = ["--rate", "20000/d", "--variables", "8KiB"]
    said = capacity("values.yaml", "models/p.bpmn", *load, *CHEAP)
    assert re.search(r"open instances +assumed to end within seconds.* set --lifetime", said)
    assert "one task" not in said
    Path("plans").mkdir()
    files = ["--from", "values.yaml", "--from", "models/p.bpmn"]
    waggle("init", *files, *load, "--lifetime", "5d", "plans/s.yaml")
    assert "../models/p.bpmn" in Path("plans/s.yaml").read_text()
    answer = estimate("plans/s.yaml", *CHEAP)
    assert answer["open_instances"]["count"] == pytest.approx(100_000, rel=0.01)
    assert answer["snapshot_bytes"] == pytest.approx(100_000 * (8 * KIB + 6500), rel=0.05)
    assert answer["sinks"][0]["kept_ms"] >= 35 * DAY * 1000  # retention begins when they end


@pytest.mark.parametrize(
    ("words", "message"),
    [
        (["capacity", "values.yaml", "none.bpmn", "--rate", "1/s"], "none.bpmn: No such file"),
        (["capacity", "values.yaml", "bad.bpmn", "--rate", "1/s"], "bad.bpmn: "),
        (["capacity", "values.yaml", "--rate", "1/s", "--lifetime", "0s"], "takes a duration"),
        (["capacity", "s.yaml", "bad.bpmn"], "list bad.bpmn under its `processes`"),
        (["init", "--from", "bad.bpmn"], "describes no cluster"),
        (["init", "--lifetime", "5d"], "need --from"),
    ],
)
def test_a_wrong_model_or_lifetime_is_rejected(words, message):
    Path("values.yaml").write_text(VALUES)
    Path("bad.bpmn").write_text("<definitions")
    write(workload=[{"process": "one-task", "rate": "1/s"}])
    assert message in waggle(*words, code=2).stderr


def test_the_search_engine_holds_replicas_and_optimize_is_named():
    Path("values.yaml").write_text(VALUES + "  index: { replicas: 2 }\n" + VOLUMES)
    answer = estimate("values.yaml", "--rate", "1/s", *CHEAP)
    assert answer["search_engines"][0]["steady_bytes"] == 3 * answer["sinks"][0]["steady_bytes"]
    Path("values.yaml").write_text(VALUES + VOLUMES + "optimize: { enabled: true }\n")
    waggle("init", "--from", "values.yaml", "with.yaml")
    assert re.search(r"indices of Optimize.*ignored: true", Path("with.yaml").read_text(), re.S)


def test_a_full_restart_delivers_no_more_again_than_estimated():
    cluster = {"partitions": 2, "snapshotPeriod": "2m", "exportRate": "300/s"}
    stop = {"at": "175s", "fault": "broker.kill", "target": "all", "for": "5s"}
    write(
        cluster=cluster,
        workload=[{"process": "one-task", "rate": "2/s"}],
        exporters=[{"id": "a", "type": "recorder"}],
        faults=[stop],
        anyMoment="off",
    )
    (expected,) = estimate("s.yaml")["failover_duplicates"]
    again = run()["records"]["duplicates"]
    assert 2 * expected["max"] < again <= expected["full_restart_max"] < 2 * again


def draw_deployment(seed):
    """Its state outweighs its log, and settles within minutes."""
    draw = random.Random(seed)
    brokers, partitions = draw.choice([(1, 1), (1, 2), (2, 2), (3, 1), (3, 3)])
    waits = [draw.randrange(240, 600) for _ in range(draw.choice([1, 1, 2]))]
    by_user = [draw.random() < 0.4 for _ in waits]
    steps = ["user" if user else f"PT{wait}S" for user, wait in zip(by_user, waits, strict=True)]
    Path("p.bpmn").write_text(sequence(*steps, "work"))
    answers = [
        {"for": f"e{n + 1}", "after": f"{waits[n]}s"} for n in range(len(waits)) if by_user[n]
    ]
    process = {"bpmn": "p.bpmn"} | ({"answers": answers} if answers else {})
    load = {"process": "p", "rate": f"{draw.randrange(60, 120)}/min"}
    load |= {"variables": f"{draw.choice([2, 8, 24])}KiB", "until": f"{sum(waits) + 400}s"}
    cluster = {"preset": "small", "brokers": brokers, "partitions": partitions}
    cluster |= {"replicationFactor": draw.choice([1, brokers]), "logSegmentSize": "256KiB"}
    return {"cluster": cluster | {"disk": {"size": "1GiB"}}, "processes": [process]}, load


@pytest.mark.parametrize(
    "seed", [2, *(pytest.param(n, marks=pytest.mark.campaign) for n in (1, *range(3, 31)))]
)
def test_the_steady_state_agrees_with_an_exact_run(seed):
    keys, load = draw_deployment(seed)
    write(**keys, workload=[load])
    answer = estimate("s.yaml")
    peak = max(broker["used_bytes"]["peak"] for broker in run()["usage"]["brokers"])
    snapshots = 1 + 1 / answer["measured"]["replicas"]  # one replica has two at a time
    simulated = answer["steady_bytes"] - snapshots * answer["open_instances"]["unsimulated_bytes"]
    print(f"estimate over exact run: {simulated / peak:.3f}")
    assert simulated == pytest.approx(peak, rel=0.15)
    assert answer["steady_max_bytes"] >= peak  # so too small a disk is never large enough
