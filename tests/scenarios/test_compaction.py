"""Every run compacts its logs, also with Camunda's segments of 128 MiB."""

import json
from pathlib import Path

import built
import pytest
from commands import must, waggle, write_scenario

pytestmark = pytest.mark.no_extra_runs

SEGMENT = 128 << 20
LOAD = {"process": "one-task", "rate": "2/s", "until": "40s"}
RARE_LOAD = LOAD | {"rate": "1/s", "until": "3s"}
RARE_BULK = {"delay": "295s", "size": 100_000, "memoryLimit": 1 << 30}
RARE_FLUSH = {"id": "archive", "type": "recorder", "args": {"bulk": RARE_BULK}}
EARLY_SNAPSHOT = {"at": "35s", "do": "takeSnapshot"}


def with_recorder(**keys):
    scenario = {
        "workload": [LOAD],
        "exporters": [{"id": "archive", "type": "recorder"}],
    }
    write_scenario(scenario | keys, small=False)


def runs_of(seeds, **keys):
    with_recorder(**keys)
    return json.loads(waggle("run", "s.yaml", "--seeds", seeds, "--format", "json").stdout)["runs"]


def compactions(run):
    return run["counters"].get("reached.log.compacted", 0)


def peaks(run):
    return {(log["partition"], log["log_bytes"]["peak"]) for log in run["retention"]}


def test_the_seed_chooses_the_room_of_each_partition():
    runs = runs_of(8, cluster={"partitions": 2}, workload=[LOAD | {"until": "10s"}], verify="brief")
    sizes = [dict(peaks(run)) for run in runs]
    assert all(len(peaks(run)) == 2 for run in runs), "replicas end their segments together"
    assert {size for run in sizes for size in run.values()} == {2 * SEGMENT, 3 * SEGMENT}
    assert any(run[1] != run[2] for run in sizes)
    assert all(log["used_bytes"]["peak"] < 1 << 20 for run in runs for log in run["retention"])


@pytest.mark.parametrize("moment", ["off", "10s"])
def test_fixed_timers_start_with_empty_segments(moment):
    for run in runs_of(3, anyMoment=moment, steps=[EARLY_SNAPSHOT]):
        assert peaks(run) == {(1, 2 * SEGMENT)}
        assert compactions(run) == 3


@pytest.mark.slow
@pytest.mark.parametrize(
    "keys",
    [
        {},
        {"verify": "full"},
        {"workload": [RARE_LOAD | {"trickle": "4s"}]},
        {"exporters": [RARE_FLUSH]},
        {
            "exporters": [RARE_FLUSH],
            "cluster": {"snapshotPeriod": "1m", "distributionInterval": "1s"},
            "anyMoment": "off",
        },
        {"cluster": {"logSegmentSize": "16MiB"}},
        {"cluster": {"preset": "small"}},
    ],
    ids=[
        "default",
        "full",
        "slow-trickle",
        "rare-flush",
        "flush-after-the-load",
        "medium",
        "small",
    ],
)
def test_each_replica_compacts_after_a_short_load(keys):
    for run in runs_of(2, **{"workload": [RARE_LOAD]} | keys):
        assert compactions(run) >= 3 and not run.get("not_checked")


@pytest.mark.slow
def test_a_log_is_compacted_again_after_healing():
    during = runs_of(4, steps=[EARLY_SNAPSHOT], verify="brief")
    whole = runs_of(4, steps=[EARLY_SNAPSHOT])
    assert 3 in map(compactions, during)
    assert [compactions(run) + 3 for run in during] == [compactions(run) for run in whole]


def test_a_scenario_for_an_earlier_release_compacts_too():
    (run,) = runs_of(1, writtenFor="0.10.0")
    assert compactions(run) == 3


def test_the_summary_says_what_held_the_log_and_that_it_was_compacted():
    with_recorder(
        faults=[{"at": "5s", "fault": "sink.down", "for": "1m"}],
        steps=[{"at": "60s", "do": "takeSnapshot"}],
        workload=[LOAD | {"until": "80s"}],
        expect=[{"that": "reached", "event": "log.compacted"}],
    )
    said = " ".join(waggle("run", "s.yaml", "--seed", 1).stdout.split())
    assert "held by archive, then compacted" in said
    assert "preset zeebe; the log was compacted" in said


def test_a_backup_with_an_ended_segment_is_restored():
    runs = runs_of(
        2,
        cluster={"brokers": 1, "replicationFactor": 1, "backup": {"store": "simulated"}},
        steps=[
            {"at": "30s", "do": "takeBackup", "backup": 1},
            {"at": "38s", "do": "restoreBackup", "backup": 1},
        ],
        workload=[LOAD | {"until": "80s"}],
    )
    assert any(peaks(run) == {(1, 3 * SEGMENT)} for run in runs)
    assert all(compactions(run) > 0 for run in runs)


@pytest.mark.slow
def test_the_starter_finds_a_loss_that_needs_a_compaction():
    def build(*flags):
        source = Path(__file__).with_name("needs_replay.c")
        include = f"-I{built.ROOT}/engine/include"
        must("cc", "-std=c23", "-shared", "-fPIC", include, *flags, source, "-o", "libmine.so")

    waggle("init", "s.yaml")
    starter = Path("s.yaml").read_text().replace("type: recorder", "path: ./libmine.so")
    Path("s.yaml").write_text(starter.replace("latency: 5ms", "latency: 100us"))
    build()
    done = waggle("run", "s.yaml", "-j1", "--max-fail", 1, "--format", "json", code=1)
    failed = next(run for run in json.loads(done.stdout)["runs"] if run["verdict"] == "failed")
    assert failed["violations"][0]["invariant"] == "ack-soundness"
    assert failed["counters"]["exporter.replaysRefused"] > 0
    build("-DIS_CORRECT=true")
    waggle("run", "s.yaml", "--seed", failed["seed"])
