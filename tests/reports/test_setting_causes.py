"""A setting or another exporter is found as a cause, by running again with its default."""

import json
import random
import re
from pathlib import Path

import pytest
from commands import waggle
from report_case import write_usual

pytestmark = pytest.mark.finds_causes
KILL = {"at": "25s", "fault": "broker.kill", "target": {"leaderOf": 1}, "for": "5s"}
SLOW_BULK = {"bulk": {"size": 5000, "delay": "20s"}}


def recorder(name="archive", **keys):
    return {"id": name, "type": "recorder", **keys}


def limit(name="timeUntilStored", **bounds):
    return [{"that": "figure", "name": name, **(bounds or {"max": "8s"})}]


def answer():
    return json.loads(Path("out/why.json").read_text())["why"][0]


def causes():
    return [trial["keys"] for trial in answer()["settings"] if trial["is_cause"]]


def first_row(said):
    return " ".join(re.search(r"(?m)^  \S.*(\n {4,}.*)*", said)[0].split())


def write(**keys):
    write_usual(**{"workload": [{"process": "one-task", "rate": "1/s", "until": "30s"}]} | keys)


def run(*words, code=1, seed=1, **keys):
    write(**{"expect": limit(), **keys})
    options = ("--seed", seed, "--shrink", "off", "--out", "out")
    return waggle("run", "s.yaml", *options, *words, code=code).stdout


def test_a_long_bulk_delay_is_the_first_row_and_is_drawn():
    said = run(exporters=[{"id": "es", "type": "elasticsearch", "args": SLOW_BULK}])
    clause = r"[\d.]+ s with the default bulk.delay of es \(5s instead of 20s\)"
    assert re.fullmatch(rf"why time until stored [\d.]+ s: {clause}", first_row(said))
    assert causes() == [["exporters.es.args.bulk.delay"]]
    page = waggle("report", "out", "--out", "-", code=1).stdout
    assert re.search(clause, page)
    assert 'aria-label="With the default bulk.delay of es: up to ' in page


def test_a_slow_neighbour_is_named_on_a_full_screen():
    exporters = [recorder("kafka", sink={"latency": "60ms"}), recorder()]
    blips = [{"at": f"{n}s", "fault": "network.duplicate", "for": "1s"} for n in (2, 4)]
    expect = limit(exporter="archive", max="8s")
    expect += limit("backlog", exporter="archive", max=0)
    expect += [
        entry for name in ("committed", "completedInstances") for entry in limit(name, max=1)
    ]
    said = run("--why", exporters=exporters, faults=blips, expect=expect)
    assert "add --verbose" in said
    assert re.search(
        r"default sink.latency of kafka .* without the exporter kafka", first_row(said)
    )
    assert causes() == [["exporters.kafka.sink.latency"], ["exporters.kafka"]]


@pytest.mark.slow
def test_a_removed_exporter_did_not_wait_for_another():
    faults = [
        {"at": "5s", "fault": "exporter.unconfigure", "exporter": "legacy"},
        {"at": "8s", "fault": "broker.stop", "target": "all", "for": "2s"},
    ]
    exporters = [{"id": "camunda", "type": "camunda"}, {"id": "legacy", "type": "elasticsearch"}]
    load = [{"process": "one-task", "rate": "2/s", "until": "2m"}]
    said = run("--verbose", code=0, exporters=exporters, faults=faults, workload=load, expect=[])
    assert "waited for" not in said
    assert re.search(r"\(legacy\): [\d. s]+ without exporter.unconfigure", first_row(said))


@pytest.mark.slow
def test_settings_that_only_help_together_are_named_together():
    exporters = [recorder(f"n{n}", sink={"latency": "50ms"}) for n in range(5)] + [recorder()]
    said = run("--why", exporters=exporters, expect=limit(exporter="archive", max="8s"))
    assert causes() and {len(keys) for keys in causes()} == {2}
    assert " without sink.latency of n0 and sink.latency of n1" in first_row(said)


def test_one_run_clears_many_settings_and_the_row_says_so():
    cluster = {"electionTimeout": "3s", "clockSkew": "1ms", "maxCommandsInBatch": 90, "brokers": 3}
    said = run(cluster=cluster, expect=limit("completedInstances", max=1))
    [trial] = answer()["settings"]
    assert len(trial["keys"]) == 3 and not trial["is_cause"]
    assert "no default of a stated setting helps" in " ".join(said.split())


def test_without_anything_to_change_only_the_option_adds_a_row():
    assert " why " not in run(expect=limit("completedInstances", max=1))
    said = run("--why", expect=limit("completedInstances", max=1))
    assert "there is no stated setting to try" in " ".join(said.split())


def test_an_invalid_default_is_skipped():
    faults = [{**KILL, "target": {"leaderOf": 2}}]
    run(cluster={"partitions": 2}, faults=faults, expect=limit("longestDisruption", max="1ms"))
    assert answer()["settings"] == [] and answer()["without"][0]["is_cause"]


@pytest.mark.slow
def test_a_default_that_only_sheds_load_is_no_remedy():
    load = [{"process": "one-task", "rate": "20/s", "until": "20s", "variables": "100KiB"}]
    said = run(
        "--why", cluster={"disk": {"size": "2GiB"}}, workload=load, expect=limit("committed", max=1)
    )
    assert causes() == []
    assert "cannot be measured with the default cluster.disk.size" in " ".join(said.split())


@pytest.mark.slow
def test_a_default_that_takes_far_more_work_is_given_up():
    """Without the limit, the cluster writes twenty times the records."""
    cluster = {"flowControl": {"write": {"enabled": True, "limit": 50}}}
    load = [{"process": "one-task", "rate": "60/s", "until": "150s"}]
    said = run("--why", cluster=cluster, workload=load, expect=limit("committed", max=1))
    assert "measured with the default cluster.flowControl.write.enabled" in " ".join(said.split())
    assert answer()["settings"][0]["value"] is None


def test_a_setting_and_a_fault_are_both_named():
    said = run(
        cluster={"distributionInterval": "5m"}, faults=[KILL], expect=limit("storedTwice", max=1)
    )
    assert re.search(
        r"default cluster.distributionInterval .*, and 0 without broker.kill", first_row(said)
    )
    assert answer()["settings"][0]["recurs"] is True


def test_options_count_and_secrets_stay_masked():
    login = {"username": "u", "password": "tr0ub4dor"}
    args = {"authentication": login, "index": {"prefix": "tr0ub4dor"}}
    exporters = [{"id": "es", "type": "elasticsearch", "args": args}]
    said = run("--set", "exporters.es.args.bulk.delay=20s", exporters=exporters)
    assert causes() == [["exporters.es.args.bulk.delay"]]
    assert {trial.get("stated") for trial in answer()["settings"]} == {None, "*********", "20s"}
    assert "tr0ub4dor" not in said + Path("out/why.json").read_text()


def test_user_code_runs_again_only_on_request_and_keeps_its_args():
    Path("check.sh").write_text(f"echo x >> {Path.cwd()}/calls\n")
    sink = {"assert": "sh check.sh", "latency": "100ms"}
    exporters = [recorder(sink=sink, args={"bulk": {"size": 2}})]
    assert "--why`" in run(exporters=exporters, expect=limit(max="1s"))
    assert "settings" not in answer()
    calls = len(Path("calls").read_text())
    run("--why", exporters=exporters, expect=limit(max="1s"))
    assert [trial["keys"] for trial in answer()["settings"]] == [["exporters.archive.sink.latency"]]
    assert len(Path("calls").read_text()) == 3 * calls


@pytest.mark.slow
def test_a_nemesis_keeps_its_faults_without_an_exporter():
    weights = {"sink.slow": 1, "network.duplicate": 1}
    nemesis = {"from": "2s", "until": "28s", "every": {"mean": "3s"}, "weights": weights}
    exporters = [recorder("kafka", sink={"latency": "100ms"}), recorder()]
    run("--why", exporters=exporters, nemesis=nemesis, expect=limit(exporter="archive", max="8s"))
    assert ["exporters.kafka"] in causes()


def test_the_answers_of_release_0_10_0_still_open():
    run(
        faults=[{"at": "3s", "fault": "network.duplicate", "for": "2s"}],
        expect=limit("committed", max=1),
    )
    stored = {key: value for key, value in answer().items() if key != "settings"}
    Path("out/why.json").write_text(json.dumps({"why": [stored]}))
    page = waggle("report", "out", "--out", "-", code=1).stdout
    assert "without any fault or step; not all settings were examined" in page


@pytest.mark.campaign
def test_a_lucky_moment_is_not_taken_for_a_setting():
    """Duplicates depend on the moment of the kill, and the limit is one that some seeds meet."""
    cluster = {"electionTimeout": "3s", "clockSkew": "2ms", "network": {"latency": "500us"}}
    write(cluster=cluster, anyMoment="timers", faults=[KILL], expect=limit("storedTwice", max=200))
    blamed = []
    for first in range(1, 100, 5):
        waggle(
            "run",
            "s.yaml",
            "--seeds",
            f"{first}..{first + 4}",
            "--why",
            "--out",
            "out",
            code=(0, 1),
        )
        blamed += causes()
    assert len(blamed) <= 1, blamed


# --- drawn scenarios: one harmful setting among harmless ones

HARMFUL = [  # its key and value, the figure that it raises, and whether that needs a fault
    ("exporters.archive.args.bulk.delay", "25s", "timeUntilStored", False),
    ("cluster.exportRate", "15/s", "timeUntilStored", False),
    ("exporters.archive.sink.latency", "3s", "timeUntilStored", False),
    ("cluster.electionTimeout", "12s", "timeWithoutLeader", True),
    ("cluster.disk.sync", "400ms", "timeUntilStored", False),
    ("cluster.replicationFactor", 1, "timeWithoutLeader", True),
]
HARMLESS = {
    "cluster.clockSkew": "2ms",
    "cluster.maxCommandsInBatch": 80,
    "cluster.snapshotChunkSize": "32KiB",
    "cluster.logSegmentSize": "2MiB",
    "cluster.disk.size": "256MiB",
    "cluster.disk.writePerKiB": "2us",
    "cluster.network.latency": "500us",
    "cluster.flowControl.request.fixed.limit": 900,
    "exporters.archive.args.bulk.memoryLimit": "8MiB",
    "exporters.archive.args.metadataEvery": 5,
}


@pytest.mark.slow
@pytest.mark.parametrize("count", [4, pytest.param(30, marks=pytest.mark.campaign)])
def test_the_harmful_setting_is_named_among_harmless_ones(count):
    wrong = []
    for seed in range(count):
        draw = random.Random(seed)
        key, value, figure, needs_fault = HARMFUL[seed % len(HARMFUL)]
        settings = [(key, value), *draw.sample(sorted(HARMLESS.items()), draw.randint(2, 7))]
        draw.shuffle(settings)
        settings += [("exporters.archive.args.bulk.size", 5000)] * ("delay" in key)
        options = [word for pair in settings for word in ("--set", "{}={}".format(*pair))]
        faults = [{**KILL, "at": f"{draw.randint(5, 9)}s", "for": "20s"}] * needs_fault
        run("--why", *options, seed=seed + 1, faults=faults, expect=limit(figure, max="1ms"))
        named = {one for keys in causes() for one in keys} - {"exporters.archive.args.bulk.size"}
        wrong += [(seed, key, answer()["value"], causes())] * (named != {key})
    print(f"right in {count - len(wrong)} of {count}")
    assert len(wrong) <= count // 30, wrong


# --- capacity

COMPOSE = """services:
  zeebe:
    image: camunda/zeebe:8.7.5
    environment:
      - ZEEBE_BROKER_EXPORTERS_ES_CLASSNAME=io.camunda.zeebe.exporter.ElasticsearchExporter
      - ZEEBE_BROKER_EXPORTERS_ES_ARGS_BULK_SIZE=1
      - ZEEBE_BROKER_EXPORTERS_ES_ARGS_BULK_DELAY=3
"""


def estimate(*words):
    options = ("--time-budget", "10m", "--format", "json")
    return json.loads(waggle("capacity", *words, *options).stdout)


@pytest.mark.slow
def test_capacity_advises_the_bulk_size_instead_of_partitions():
    Path("compose.yaml").write_text(COMPOSE)
    found = estimate("compose.yaml", "--rate", "20/s")
    assert found["why"] == "bulk.size of es is 1; with the default, exporting keeps up"
    [change] = found["changes"]
    assert (change["key"], change["to"]) == ("exporters.es.args.bulk.size", "1000")


@pytest.mark.campaign
def test_capacity_tries_the_args_of_a_deployment_and_its_advice_holds():
    Path("compose.yaml").write_text(COMPOSE)
    load = [{"process": "one-task", "rate": "20/s"}]
    write(exportersFrom="compose.yaml", exporters=[], workload=load, cluster={"version": "8.7"})
    change = estimate("s.yaml")["changes"][0]
    assert change["deployment_key"] == "bulk.size"
    Path("compose.yaml").write_text(COMPOSE.replace("SIZE=1", f"SIZE={change['to']}"))
    assert estimate("s.yaml")["outage"]["catches_up"]


@pytest.mark.slow
def test_capacity_blames_rare_snapshots():
    write(cluster={"snapshotPeriod": "12h", "distributionInterval": "10s"})
    found = estimate("s.yaml")
    assert found["why"] == "cluster.snapshotPeriod is 12h; with the default, the disks last"


@pytest.mark.slow
def test_capacity_says_when_no_setting_helps():
    write(cluster={"exportRate": "20/s"}, exporters=[recorder(args={"metadataEvery": 5})])
    found = estimate("s.yaml")
    assert found["why"] == "no cause was found by leaving out 1 setting or exporter"
    assert "cluster.partitions" in [change["key"] for change in found["changes"]]
