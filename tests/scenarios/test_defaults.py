"""What a scenario leaves out is as in Camunda."""

import json
from pathlib import Path

import pytest
import yaml
from commands import write_scenario

pytestmark = pytest.mark.no_extra_runs

KILL = {"at": "30s", "fault": "broker.kill", "target": {"leaderOf": 1}, "for": "10s"}
SMALL = {"preset": "small", "version": "8.6"}
MIB = 1 << 20


def with_defaults(rate="5/s", **keys):
    scenario = {
        "workload": [{"process": "one-task", "rate": rate}],
        "exporters": [{"id": "archive", "type": "recorder"}],
        "verify": "brief",
    }
    write_scenario(scenario | keys, small=False)


def limit(name, most):
    return [{"that": "figure", "name": name, "max": most}]


@pytest.fixture
def runs(waggle):
    def run(*words, code=0):
        done = waggle("run", "s.yaml", "--format", "json", "--out", "out", *words, code=code)
        return json.loads(done.stdout)["runs"]

    return run


def copy():
    return yaml.safe_load(Path("out/scenarios/s.yaml").read_text())


def stored_twice(runs):
    return [run["figures"]["stored_twice"] for run in runs]


def test_the_copy_states_camundas_settings(runs):
    with_defaults(duration="2s")
    runs("--seed", 1)
    cluster = copy()["cluster"]
    assert [cluster[key] for key in ("preset", "costs", "version")] == [
        "zeebe",
        "production",
        "8.10",
    ]
    assert (cluster["logSegmentSize"], cluster["snapshotPeriod"]) == ("128MiB", "5m")
    assert (cluster["disk"]["size"], copy()["anyMoment"]) == ("100GiB", "timers")


@pytest.mark.slow
def test_the_seed_chooses_the_phase_of_the_distribution(runs):
    """At 30s, positions have just been distributed if the timer starts with the cluster."""
    with_defaults("1/s", cluster=SMALL, faults=[KILL], expect=limit("storedTwice", 100))
    free = runs(code=1)
    assert len(free) == 20
    assert min(stored_twice(free)) < 100 and max(stored_twice(free)) > 400
    kills = {each["at_ns"] for run in free for each in run["actions"] if "kill" in each["name"]}
    assert kills == {30 * 10**9}
    assert max(stored_twice(runs("--set", "anyMoment=off", "--seeds", 4))) < 100


@pytest.mark.slow
def test_the_seed_chooses_the_phase_of_snapshots(runs):
    """With a fixed phase, no snapshot precedes the first minute, so all is delivered again."""
    with_defaults(
        "1/s", cluster=SMALL, faults=[{"at": "50s", "fault": "cluster.powerLoss", "for": "2s"}]
    )
    fixed = stored_twice(runs("--set", "anyMoment=off", "--seeds", 6))
    assert min(stored_twice(runs("--seeds", 6))) < min(fixed) / 2


def test_the_seed_chooses_the_phase_of_backups(runs):
    def first_backups(*words):
        actions = [each for run in runs("--seeds", 4, *words) for each in run["actions"]]
        return {each["at_ns"] for each in actions if each["name"] == "backups"}

    backup = {"store": "simulated", "every": "10s"}
    with_defaults("1/s", cluster=SMALL | {"backup": backup}, duration="20s")
    times = first_backups()
    assert len(times) == 4 and 0 < min(times) < max(times) <= 10**10
    assert first_backups("--set", "anyMoment=off") == {10**10}


def test_recorded_choices_include_the_phase(runs, waggle):
    with_defaults("1/s", cluster=SMALL, faults=[KILL], expect=limit("storedTwice", 0))
    [run] = runs("--seed", 5, code=1)
    replay = waggle("replay", "s.yaml", "--choices", "out/runs/s/5/choices.txt", code=1)
    assert run["hash"] in replay.stdout


@pytest.mark.parametrize(
    ("keys", "count"),
    [
        ({}, 3),
        ({"expect": [{"that": "reached", "event": "exporter.flush"}]}, 3),
        ({"expect": limit("lost", 0), "seeds": {"ci": 5}}, 20),
        ({"expect": limit("lost", 0), "seeds": {"demo": 2}}, 2),
    ],
)
def test_limits_get_twenty_seeds(runs, keys, count):
    with_defaults(duration="2s", **keys)
    runs("--seed", 1)
    assert copy()["seeds"]["demo"] == count


@pytest.mark.parametrize(
    ("keys", "version"),
    [
        ({"cluster": {"behaviour": "zeebe-8.6"}}, "8.6"),
        ({"steps": [{"at": "1s", "do": "upgrade", "version": "8.7"}]}, "8.6"),
        ({"steps": [{"at": "1s", "do": "upgrade", "version": "8.10"}]}, "8.9"),
    ],
)
def test_a_scenario_that_implies_an_older_version_gets_it(runs, keys, version):
    with_defaults("1/s", duration="2s", **keys)
    runs("--seed", 1)
    assert copy()["cluster"]["version"] == version


def test_a_tiny_disk_gets_small_segments_and_a_warning(runs, waggle):
    with_defaults(cluster={"disk": {"size": "64MiB"}}, duration="2s")
    assert "too small for Zeebe's log segments" in waggle("check", "s.yaml").stderr
    runs("--seed", 1)
    assert copy()["cluster"]["logSegmentSize"] == "1MiB"
    waggle("check", "s.yaml", "--set", "cluster.preset=zeebe", code=2)


def test_a_fixed_limit_chooses_its_algorithm(runs):
    with_defaults(cluster={"flowControl": {"request": {"fixed": {"limit": 50}}}}, duration="2s")
    runs("--seed", 1)
    assert copy()["cluster"]["flowControl"]["request"]["algorithm"] == "fixed"


@pytest.mark.slow
def test_exporting_recovers_as_slowly_as_in_production(runs):
    with_defaults(
        "66/s",
        exporters=[{"id": "es", "type": "elasticsearch"}],
        faults=[{"at": "1s", "fault": "service.refused", "for": "30s"}],
        expect=limit("exportingRecoveryAfterEnd", "10s"),
    )
    runs("--seed", 1, code=1)
    runs("--seed", 1, "--set", "cluster.costs=fast")


@pytest.mark.slow
def test_an_outage_fills_no_unstated_disk(runs):
    with_defaults(
        workload=[{"process": "one-task", "rate": "10/s", "variables": "16KiB"}],
        faults=[{"at": "1s", "fault": "sink.down", "for": "90s"}],
        expect=limit("failedRequests", 0),
    )
    runs("--seed", 1)
    runs("--seed", 1, "--set", "cluster.preset=small", code=1)


@pytest.mark.slow
def test_a_removed_exporter_holds_the_log_as_in_the_newest_version(runs):
    with_defaults(
        cluster={"preset": "small"},
        duration="5m",
        exporters=[{"id": "archive", "type": "recorder"}, {"id": "old", "type": "recorder"}],
        faults=[
            {"at": "10s", "fault": "exporter.unconfigure", "exporter": "old"},
            {"at": "15s", "fault": "cluster.powerLoss", "for": "2s"},
        ],
        expect=limit("logPeak", "12MiB"),
    )
    runs("--seed", 1, code=1)
    runs("--seed", 1, "--set", "cluster.version=8.6")


@pytest.mark.slow
def test_capacity_leaves_room_for_zeebes_reserve(waggle):
    with_defaults("1/s", duration="1m")
    said = waggle("capacity", "s.yaml", "--outage", "5m", "--format", "json").stdout
    assert json.loads(said)["needed_disk_bytes"] > 2048 * MIB


def test_capacity_asks_for_the_rate_of_a_deployment(waggle):
    Path("values.yaml").write_text('zeebe:\n  clusterSize: "3"\n  pvcSize: 32Gi\n')
    assert "--rate" in waggle("capacity", "values.yaml", code=2).stderr


@pytest.mark.slow
@pytest.mark.shrinks_and_repeats
def test_the_card_has_the_newest_version_and_states_its_settings(waggle):
    said = waggle("test", "recorder", "--only", "purge", "--format", "json").stdout
    assert json.loads(said)["situations"][-1]["verdict"] == "passed"
    words = ("--args", "mode: acks-early", "--only", "steady", "--out", "card")
    waggle("test", "faulty", *words, code=1)
    for name in ("steady", "steady-shrunk"):
        case = yaml.safe_load(Path(f"card/{name}.yaml").read_text())
        settings = [case["cluster"][key] for key in ("preset", "costs", "version")]
        assert settings == ["small", "fast", "8.10"]
        assert case["anyMoment"] in ("off", False)
