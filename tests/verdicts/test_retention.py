"""A run with load claims retention only if a log was compacted."""

import json
from pathlib import Path

import pytest
import yaml
from built import ROOT
from commands import waggle

pytestmark = pytest.mark.no_extra_runs

NOT_CHECKED = "not checked retention: "


def summary(code, **keys):
    scenario = {
        "apiVersion": "waggle/v1alpha1",
        "name": "s",
        "workload": [{"process": "one-task", "rate": "2/s", "until": "2m"}],
        "exporters": [{"id": "archive", "type": "recorder"}],
    }
    Path("s.yaml").write_text(json.dumps(scenario | keys))
    return " ".join(waggle("run", "s.yaml", "--seeds", 1, code=code).stdout.split())


def backups(**more):
    return {"backup": {"store": "simulated", "continuous": True, **more}}


@pytest.mark.slow
def test_a_log_that_is_never_compacted_is_a_gap():
    """The slow uploads of a deleted backup go on, and the next backup holds the log meanwhile."""
    path = ROOT / "scenarios/regressions/backup-queued-behind-a-deleted-one.yaml"
    keys = yaml.safe_load(path.read_text())
    keys["tolerate"] = [each for each in keys["tolerate"] if each["untested"] == "failed-step"]
    assert NOT_CHECKED + "no log was compacted" in summary(4, **keys)
    keys["cluster"]["backup"]["bandwidth"] = "100MiB"
    assert NOT_CHECKED not in summary(0, **keys | {"steps": keys["steps"][:1], "tolerate": []})


def test_the_backup_that_releases_a_small_segment_follows_the_entries_that_are_kept():
    cluster = {"logSegmentSize": "1MiB", "snapshotPeriod": "1m", "partitions": 1}
    load = [{"process": "one-task", "rate": "1/s", "until": "3s", "trickle": "4s"}]
    assert NOT_CHECKED not in summary(0, cluster=cluster | backups(every="1h"), workload=load)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("off", "on", "reason"),
    [
        ({"verify": "brief"}, {"verify": "light"}, "`verify` is `brief`"),
        ({"cluster": backups()}, {"cluster": backups(every="1h")}, "a continuous backup"),
    ],
    ids=["brief", "no-schedule"],
)
def test_a_scenario_that_rules_out_a_compaction_does_not_claim_retention(off, on, reason):
    said = summary(0, **off)
    assert NOT_CHECKED in said and reason in said and "the log was compacted" not in said
    said = summary(0, **on)
    assert NOT_CHECKED not in said and "the log was compacted" in said
