"""Draws a small deployment from a seed, as one of the files that `waggle init --from` reads."""

import json
import math
import random

CLASSES = {
    "elasticsearch": "io.camunda.zeebe.exporter.ElasticsearchExporter",
    "opensearch": "io.camunda.zeebe.exporter.opensearch.OpensearchExporter",
    "camundaexporter": "io.camunda.exporter.CamundaExporter",
    "custom": "org.example.AuditExporter",
}
BROKER = "zeebe.broker."
BACKUP = "camunda.data.primary-storage.backup."
RDBMS = "camunda.data.secondary-storage.rdbms."
FREE_SPACE = "camunda.data.primary-storage.disk.free-space."
UNIFIED = {  # The chart sets these, which overrides the older names.
    BROKER + "cluster.clusterSize": "camunda.cluster.size",
    BROKER + "cluster.partitionsCount": "camunda.cluster.partition-count",
    BROKER + "cluster.replicationFactor": "camunda.cluster.replication-factor",
    BROKER + "data.snapshotPeriod": "camunda.data.snapshot-period",
    BROKER + "data.disk.freeSpace.processing": FREE_SPACE + "processing",
    BROKER + "data.disk.freeSpace.replication": FREE_SPACE + "replication",
}
WIDER_FROM = 3000  # Lower seeds are regression cases, which must keep their deployments.
WATERMARKS_FROM = 7000


class Deployment:
    """Times are in seconds, and sizes in KiB."""

    def __init__(self, seed):
        self.random = random.Random(seed)
        self.settings = {}
        self.minor = self.pick(5, 6, 7, 8, 9, 9, 9, 10, 10)
        self.rate, self.variables = self.pick(2, 2, 3), self.pick(1, 1, 4, 8)
        self.helm = False
        if seed >= WIDER_FROM:
            self.rate, self.helm = self.pick(1, 2, 3, 5, 8), self.minor >= 8 and self.pick(0, 1)
        self.outage = self.pick(120, 480, 600, 900)
        self.backup_hold = self.wait = 0
        self.draw_cluster()
        self.draw_flow_control()
        self.draw_backups()
        self.draw_exporters()
        self.draw_volume()
        # What the disk guide adds by hand. At the default rate, these backlogs take only seconds.
        speed = self.pick(0, 0, 0, 0.5, 3, 3, 4, 6, 6)
        self.export_rate = round(speed * (35 * self.rate / self.partitions + 2))
        if seed >= WATERMARKS_FROM and self.starts and not self.helm and self.pick(0, 0, 1):
            self.use_watermarks()

    def kinds(self):
        """Whether it is of each kind that the campaign must cover."""
        keys, exports = " ".join(self.settings), bool(self.exporters)
        continuous = BACKUP + "continuous" in self.settings
        overload = exports and 0 < self.export_rate < 20 * self.rate / self.partitions
        unscheduled = continuous and not self.backup_hold
        bounded = exports and not overload and not unscheduled
        return {
            "variable name filter": bounded and "variableName" in keys,
            "variable type filter": bounded and "variableValueType" in keys,
            "process filter": bounded and "bpmnProcessId" in keys,
            "overload": overload and self.starts and "throttling" not in keys,
            "throttling": exports and "throttling" in keys,
            "unscheduled continuous backups": unscheduled and self.starts,
            "scheduled continuous backups": bounded and continuous,
            "orchestration values": bounded and self.helm and self.starts,
            "watermarks": bounded and "Watermark" in keys,
            "low rate": bounded and self.rate < 2,
            "high rate": bounded and self.rate > 3,
        } | {kind: bounded and kind in self.exporters for kind in (*CLASSES, "rdbms")}

    def pick(self, *values):
        return self.random.choice(values)

    def maybe(self, key, *values, chance=0.4):
        if self.random.random() < chance:
            self.settings[key] = self.pick(*values)
        return self.settings.get(key)

    def draw_cluster(self):
        self.brokers, self.partitions = self.pick(1, 2, 3, 3, 3, 4), self.pick(1, 1, 2, 3, 4)
        self.factor = min(self.brokers, self.pick(1, 2, 3, 3, 4))
        self.period, self.distribution = self.pick(60, 90, 120, 180, 300), self.pick(5, 15, 15, 40)
        self.segment = self.pick(128, 256, 256, 512, 4096)
        self.settings |= {
            BROKER + "cluster.clusterSize": self.brokers,
            BROKER + "cluster.partitionsCount": self.partitions,
            BROKER + "cluster.replicationFactor": self.factor,
            BROKER + "data.snapshotPeriod": f"{self.period}s",
            BROKER + "data.logSegmentSize": f"{self.segment}KB",
            BROKER + "exporting.distributionInterval": f"{self.distribution}s",
        }
        self.maybe(BROKER + "processing.maxCommandsInBatch", 1, 10, chance=0.2)

    def draw_flow_control(self):
        write = BROKER + "flowControl.write."
        self.maybe(BROKER + "flowControl.request.enabled", False, chance=0.2)
        if self.maybe(write + "enabled", True, chance=0.2):
            self.settings[write + "limit"] = self.pick(
                1000, 4000, 25 * self.rate // self.partitions
            )
            self.maybe(write + "rampUp", "10s")
            self.maybe(write + "throttling.enabled", True)

    def draw_backups(self):
        if not self.maybe(BACKUP + "store", "S3", "GCS", chance=0.7 * (self.minor >= 9)):
            return
        minutes = self.pick(0, 1, 4, 7, 10, 15)
        if minutes:
            self.settings[BACKUP + "schedule"] = self.pick(
                f"PT{minutes}M", f"0 */{minutes} * * * *"
            )
            self.maybe(BACKUP + "retention.window", "PT20M")
        if self.maybe(BACKUP + "continuous", True, chance=0.75):
            self.backup_hold = 60 * minutes

    def draw_exporters(self):
        kinds = [self.pick("elasticsearch", "opensearch"), "custom"]
        if self.minor >= 8:
            kinds += 2 * [self.pick("camundaexporter", *2 * ["rdbms"] * (self.minor >= 9))]
        self.exporters = sorted(set(self.random.sample(kinds, self.pick(0, *4 * [1, 2]))))
        if self.minor >= 8 and "camundaexporter" not in self.exporters:
            self.settings["camunda.data.secondary-storage.type"] = "none"
        for kind in self.exporters:
            args = f"{BROKER}exporters.{kind}.args."
            if kind == "rdbms":
                self.draw_rdbms()
                continue
            self.settings[f"{BROKER}exporters.{kind}.className"] = CLASSES[kind]
            self.maybe(args + "bulk.size", 20, 200, 3000)
            self.maybe(args + "bulk.delay", 1, 2, 10)
            if kind == "camundaexporter":
                self.maybe(args + "history.rolloverBatchSize", 1, 500)
                self.maybe(args + "history.waitPeriodBeforeArchiving", "5m")
                self.maybe(args + "history.retention.enabled", True)
            elif kind != "custom":
                self.draw_filters(args)
                self.maybe(args + "retention.enabled", True)

    def draw_filters(self, args):
        self.maybe(args + "index.command", True, chance=0.2)
        self.maybe(args + "index." + self.pick("variable", "job", "processInstance"), False)
        if self.minor >= 9:
            self.maybe(args + "index.variableNameInclusionStartWith", "customer", chance=0.3)
            self.maybe(args + "index.variableValueTypeExclusion", "String", chance=0.2)
            self.maybe(args + "index.bpmnProcessIdExclusion", "one-task", "other", chance=0.2)

    def draw_rdbms(self):
        self.settings["camunda.data.secondary-storage.type"] = "rdbms"
        self.maybe(RDBMS + "flushInterval", "PT0S", "PT2S", "PT10S")
        self.maybe(RDBMS + "queueSize", 50, 5000)
        self.maybe(RDBMS + "history.defaultHistoryTTL", "PT5M", "P7D")
        self.maybe(RDBMS + "history.historyCleanupBatchSize", 100, 10000)
        if self.maybe(RDBMS + "asyncReplication.enabled", True, chance=0.5):
            self.wait = self.pick(15, 40, 120)
            fixed = self.maybe(RDBMS + "asyncReplication.type", "DELAY", chance=0.5)
            key = "delay" if fixed else "pollingInterval"
            self.settings[RDBMS + "asyncReplication." + key] = f"PT{self.wait}S"

    def draw_volume(self):
        """Too small to start, too small for normal operation, filled by the outage, or ample."""
        replicas = math.ceil(self.partitions * self.factor / self.brokers)
        growth = self.rate * (14 + 4 * self.variables) / self.partitions
        usual = self.period + max(self.backup_hold, self.wait + self.distribution)
        filled = max(1.5 * usual, 0.6 * self.outage)
        seconds = self.pick(0, 0.6 * usual, *4 * [filled], *2 * [2 * (usual + self.outage)])
        free = self.pick(8 << 10, 16 << 10, 2 << 20)
        self.settings[BROKER + "data.disk.freeSpace.processing"] = f"{free}KB"
        self.settings[BROKER + "data.disk.freeSpace.replication"] = f"{free // 2}KB"
        if (
            seconds
            and self.maybe(BROKER + "data.disk.enableMonitoring", False, chance=0.1) is False
        ):
            free = self.segment
        self.starts = seconds > 0
        self.volume = free + (seconds and round(replicas * (growth * seconds + 3 * self.segment)))

    def use_watermarks(self):
        """The same free space, as the share of the volume that may be used."""
        for key, name in (("processing", "Command"), ("replication", "Replication")):
            free = int(self.settings[BROKER + "data.disk.freeSpace." + key].removesuffix("KB"))
            if free < self.volume:
                del self.settings[BROKER + "data.disk.freeSpace." + key]
                share = round(1 - free / self.volume, 6)
                self.settings[f"{BROKER}data.diskUsage{name}Watermark"] = share

    def cycle(self):
        """How often the position is saved from which exporting resumes after a failure."""
        return self.period if self.factor < 3 else self.distribution

    def busiest_broker(self):
        """The one whose failure leaves most partitions without a leader."""
        needed = range(self.factor if self.factor < 3 else 1)
        brokers = [(p + i) % self.brokers for p in range(self.partitions) for i in needed]
        return max(brokers, key=brokers.count)

    def file(self):
        """Helm values or a manifest: the forms that give the volume's size."""
        env = [
            {"name": key.replace("-", "").replace(".", "_").upper(), "value": text}
            for name, value in self.settings.items()
            for key in [UNIFIED.get(name, name) if self.helm else name]
            for text in [value if isinstance(value, str) else json.dumps(value)]
        ]
        tag, size = f"8.{self.minor}.1", f"{self.volume}Ki"
        if self.minor < 8 and "elasticsearch" in self.exporters:  # as the chart adds this one
            return json.dumps({"zeebe": {"image": {"tag": tag}, "pvcSize": size, "env": env}})
        if self.helm:
            exporters = {
                "camunda": {"enabled": "camundaexporter" in self.exporters},
                "rdbms": {"enabled": "rdbms" in self.exporters},
            }
            values = {"image": {"tag": tag}, "pvcSize": size, "exporters": exporters, "env": env}
            return json.dumps({"orchestration": values})
        container = {"name": "zeebe", "image": f"camunda/zeebe:{tag}", "env": env}
        claim = {
            "metadata": {"name": "data"},
            "spec": {"resources": {"requests": {"storage": size}}},
        }
        spec = {"template": {"spec": {"containers": [container]}}, "volumeClaimTemplates": [claim]}
        head = {"apiVersion": "apps/v1", "kind": "StatefulSet", "metadata": {"name": "zeebe"}}
        return json.dumps(head | {"spec": spec})
