"""`--set` and `--vary` for `waggle capacity`, and with the names that Camunda and Helm use."""

import json
from pathlib import Path

import pytest

SCENARIO = """apiVersion: waggle/v1alpha1
name: s
cluster: { version: "8.9" }
workload: [{ process: one-task, rate: 2/s, until: 1s }]
verify: brief
exporters:
  - { id: archive, type: recorder }
"""
SINKS = "  - { id: web, type: camunda }\n  - { id: db, type: rdbms }\n"
SLOW = ("--set", "cluster.exportRate=200/s")  # it makes the short runs of an estimate smaller
RDBMS = "camunda.data.secondary-storage.rdbms."
NAMES = {
    "zeebe.broker.exporting.distribution-interval=2s": "cluster.distributionInterval",
    "camunda.data.export.distribution-interval=PT2S": "cluster.distributionInterval",
    "zeebe.broker.data.snapshotPeriod=2m": "cluster.snapshotPeriod",
    "ZEEBE_BROKER_CLUSTER_ELECTIONTIMEOUT=2s": "cluster.electionTimeout",
    "pvcSize=8Gi": "cluster.disk.size",
    "zeebe.pvcSize=8Gi": "cluster.disk.size",
    "orchestration.partitionCount=2": "cluster.partitions",
    "clusterSize=4": "cluster.brokers",
    "zeebe.broker.exporters.web.args.bulk.size=7": "exporters.web.args.bulk.size",
    f"{RDBMS}history.history-cleanup-batch-size=7": (
        "exporters.db.args.history.historyCleanupBatchSize"
    ),
}


def stored_scenario(waggle, assignment):
    waggle("run", "s.yaml", "--seed", "1", "--out", "out", "--set", assignment)
    return Path("out/scenarios/s.yaml").read_text()


@pytest.mark.parametrize("assignment", NAMES)
def test_a_name_sets_its_key(waggle, assignment):
    Path("s.yaml").write_text(SCENARIO + SINKS * NAMES[assignment].startswith("exporters"))
    own = f"{NAMES[assignment]}={assignment.split('=')[1]}"
    assert stored_scenario(waggle, assignment) == stored_scenario(waggle, own)


def test_the_name_in_a_table_can_be_varied(waggle):
    def varied(key):
        command = "run", "s.yaml", "--seed", "1", "--format", "json", "--vary", f"{key}=20,30"
        done = json.loads(waggle(*command, code=4).stdout)  # no batch is ever that full
        return done["variation"]["keys"][0], [run["hash"] for run in done["runs"]]

    Path("s.yaml").write_text(SCENARIO + "  - { id: web, type: camunda }\n")
    key, hashes = varied("exporters.web.args.history.rolloverBatchSize")
    for name in key["camunda_setting"], "history.rolloverBatchSize":
        other, same = varied(name)
        assert (other["not_modelled"], same) == (key["not_modelled"], hashes)


def test_wrong_names_are_rejected(waggle):
    Path("s.yaml").write_text(SCENARIO)
    done = waggle("run", "s.yaml", "--set", "zeebe.broker.threads.ioThreadCount=4", code=2)
    assert "zeebe.broker.threads.ioThreadCount: no scenario key has this name" in done.stderr
    done = waggle("run", "s.yaml", "--set", "pvcSize=1Gi", "--set", "cluster.disk.size=2Gi", code=2)
    assert "two options set this key" in done.stderr


@pytest.mark.slow
def test_capacity_has_a_row_for_each_estimate(waggle):
    """Two instances a second write about 115 MiB an hour, so a day needs between 4 and 8 GiB."""
    Path("s.yaml").write_text(SCENARIO)
    capacity = (
        "capacity",
        "s.yaml",
        "--outage",
        "24h",
        *SLOW,
        "--set",
        "cluster.replicationFactor=1",
    )
    vary = *capacity, "--vary", "zeebe.pvcSize=4Gi,8Gi"
    text = " ".join(waggle(*vary, "--reporter", "html=page.html").stdout.split())
    assert "large enough for an outage of 24 h with 1 of 2 values, namely 8Gi" in text
    assert " 4Gi too small " in text and "too small" in Path("page.html").read_text()
    assert not list(Path().glob("*-exact.yaml"))
    rows = json.loads(waggle(*vary, "--format", "json").stdout)["rows"]
    assert [row["disks_suffice"] for row in rows] == [False, True]
    alone = json.loads(waggle(*capacity, "--set", "pvcSize=8Gi", "--format", "json").stdout)
    assert alone | {"exact_run": None} == rows[1]["estimate"] | {"exact_run": None}
    assert "size: 8GiB" in Path("s-exact.yaml").read_text()
    assert "use --set" in waggle(*vary, "--out", "exact.yaml", code=2).stderr


@pytest.mark.slow
def test_a_given_size_replaces_an_unknown_one(waggle):
    Path("values.yaml").write_text(
        'zeebe:\n  clusterSize: "3"\n  partitionCount: "1"\n  pvcSize: ${SIZE}\n'
    )
    capacity = "capacity", "values.yaml", "--rate", "1/s", "--time-budget", "10m", *SLOW
    assert "their size is unknown" in waggle(*capacity, code=4).stdout
    varied = waggle(*capacity, "--outage", "24h", "--vary", "pvcSize=32Gi,64Gi").stdout
    assert "the disks are large enough for an outage of 24 h with 2 of 2" in " ".join(
        varied.split()
    )
