"""Each change that `waggle capacity` advises is made in the Helm values, and ends its problem."""

import json

import pytest
from report_case import Case

pytestmark = pytest.mark.slow

HISTORY = "camunda.data.secondary-storage.rdbms.history."
ROWS = HISTORY + "history-cleanup-batch-size"
INSTANCES = HISTORY + "history-cleanup-process-instance-batch-size"
INTERVAL = HISTORY + "min-history-cleanup-interval"
BACKUP = "camunda.data.primary-storage.backup."
SINGLE = {"clusterSize": 1, "partitionCount": 1, "replicationFactor": 1}
RDBMS = SINGLE | {"data": {"secondaryStorage": {"type": "rdbms"}}}
CONTINUOUS = RDBMS | {BACKUP + "store": "S3", BACKUP + "continuous": "true", "pvcSize": "3Gi"}


def values_of(settings, tag):
    section = {"image": {"tag": tag}, "env": []}
    for key, value in settings.items():
        if key.startswith(("camunda.", "zeebe.")):
            name = key.replace("-", "").replace(".", "_").upper()
            section["env"].append({"name": name, "value": str(value)})
        elif key.startswith("history."):
            section.setdefault("history", {})[key.removeprefix("history.")] = value
        else:
            section[key] = value
    return json.dumps({"zeebe" if tag == "8.7.0" else "orchestration": section})


class Advice(Case):
    def estimate(self, settings, rate=2, tag="8.9.0", outage="10m", export_rate=500):
        scenario = self.folder / "s.yaml"
        scenario.unlink(missing_ok=True)
        values = self.write("values.yaml", values_of(settings, tag))
        self.waggle("init", "--from", values, "--rate", f"{rate}/s", scenario)
        cluster = f"\ncluster:\n  exportRate: {export_rate}/s\n"
        scenario.write_text(scenario.read_text().replace("\ncluster:\n", cluster))
        options = ("--outage", outage, "--time-budget", "10m", "--format", "json")
        return json.loads(self.waggle("capacity", scenario, *options))

    def holds(self, settings, *choices, **load):
        """Each choice is a set of advised keys that must solve all problems."""
        changes = self.estimate(settings, **load)["changes"]
        advised = {change["deployment_key"]: change["to"] for change in changes}
        self.assertEqual(set(advised), set().union(*choices))
        for keys in choices:
            answer = self.estimate(settings | {key: advised[key] for key in keys}, **load)
            self.assertEqual(answer["changes"], [])
            self.assertLessEqual(answer["needed_disk_bytes"], answer["disk_bytes"])
            self.assertIs(answer["outage"]["fills_disk"], False)
            self.assertIsNot(answer["outage"]["catches_up"], False)
            for task in filter(None, (sink["task"] for sink in answer["sinks"])):
                self.assertIs(task["keeps_up"], True)
        return advised

    @pytest.mark.costly
    def test_a_volume_with_watermarks(self):
        shares = {"Command": 0.6, "Replication": 0.9}
        marks = {f"zeebe.broker.data.diskUsage{key}Watermark": shares[key] for key in shares}
        for size in ("2Gi", "500Mi"):
            self.holds(SINGLE | marks | {"pvcSize": size}, {"pvcSize"}, tag="8.7.0", outage="3d")

    def test_both_batch_sizes_of_history_cleanup(self):
        self.holds(RDBMS | {INTERVAL: "PT1H"}, {INSTANCES, ROWS})

    def test_a_volume_that_is_too_small_to_start(self):
        self.holds(RDBMS | {"pvcSize": "1Gi"}, {"pvcSize"})

    def test_a_larger_volume_or_more_backups(self):
        self.holds(CONTINUOUS | {BACKUP + "schedule": "P1D"}, {"pvcSize"}, {BACKUP + "schedule"})

    def test_a_first_backup_schedule(self):
        self.holds(CONTINUOUS, {BACKUP + "schedule"})

    def test_more_partitions_and_brokers(self):
        self.holds(RDBMS, {"partitionCount", "clusterSize"}, rate=6, export_rate=80)

    @pytest.mark.costly
    def test_the_archiver(self):
        key = "history.rolloverBatchSize"
        self.holds(SINGLE | {key: 1}, {key}, tag="8.10.0")

    @pytest.mark.campaign  # one of the two; CI has test_both_batch_sizes_of_history_cleanup
    def test_the_rows_of_history_cleanup(self):
        self.holds(RDBMS | {INTERVAL: "PT1M", ROWS: 100}, {ROWS})

    def test_disputed_defaults_are_settled_and_never_lowered(self):
        self.assertEqual(self.holds(RDBMS, {INTERVAL}, rate=10), {INTERVAL: "PT5S"})
        advised = self.holds(RDBMS | {INTERVAL: "PT1M"}, {INSTANCES}, rate=10)
        self.assertEqual(advised, {INSTANCES: "1000"})
