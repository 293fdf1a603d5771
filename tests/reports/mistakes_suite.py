"""Operators' mistakes: each is carried out, counted, and reported once."""

import json

import pytest
from report_case import Case, words

BACKUPS = {"version": "8.9", "partitions": 2, "backup": {"store": "simulated"}}


def step(at, action, **keys):
    return {"at": f"{at}s", "do": action, **keys}


def wipe(target, at=20):
    return {"at": f"{at}s", "fault": "broker.wipe", "target": target, "for": "5s"}


def one(kind, **keys):
    return [{"id": "e", "type": kind, **keys}]


def total(run, exporter, figure):
    return sum(row["figures"][figure] for row in run["duplicates"] if row["exporter"] == exporter)


class Mistakes(Case):
    def play(self, code=0, **keys):
        load = [{"process": "one-task", "rate": "2/s", "until": "60s"}]
        scenario = {"cluster": BACKUPS, "workload": load, "verify": "brief", **keys}
        text = "".join(f"{key}: {json.dumps(value)}\n" for key, value in scenario.items())
        args = ("--seed", 1, "--out", "out", "--timelines", "all", "--reporter", "html=page.html")
        self.output = self.run_scenario(text, *args, code=code)
        return None if code == 2 else self.read_json("out/results.json")["runs"][0]

    def headline(self):
        return words(self.page((self.folder / "page.html").read_text()).find("h1"))

    def finding(self, reason, **keys):
        run = self.play(code=1, **keys)
        self.assertEqual(
            [(v["invariant"], v["reason"], v["blame"]) for v in run["violations"]],
            [("safe-operations", reason, "configuration")],
            self.output,
        )
        return run


class Restores(Mistakes):
    LATE_BACKUP = (
        step(10, "dumpSinks"),
        step(25, "takeSnapshot"),
        step(30, "takeBackup", backup=1),
        step(40, "restoreBackup", backup=1, sinks="dump"),
    )

    @pytest.mark.slow
    def test_records_between_a_dump_and_a_later_backup_are_lost(self):
        services = [{"id": "s", "type": "search"}]
        for kind in ("camunda", "elasticsearch"):
            keys = {"services": services, "exporters": one(kind, sink={"service": "s"})}
            run = self.finding("sink-behind-backup", steps=self.LATE_BACKUP, **keys)
            due = sum(row["accepted"] for row in run["duplicates"]) - run["figures"]["skipped"]
            lost = due - run["counters"]["service.s.records"]
            self.assertEqual(run["figures"]["lost"], lost)
            self.assertIn(f"lacks {lost:,} records", run["violations"][0]["message"])
            self.assertIn(f"{lost:,} records were lost", self.headline())
            paused = [step(8, "softPauseExporting"), *self.LATE_BACKUP]
            self.assertEqual(self.play(steps=paused, **keys)["figures"]["lost"], 0)

    @pytest.mark.slow
    def test_a_mistake_does_not_hide_a_faulty_exporter(self):
        faulty = one("faulty", args={"mode": "loses"})
        run = self.play(code=1, steps=self.LATE_BACKUP, exporters=faulty)
        after = {v["blame"] for v in run["violations"] if v["at_ns"] > 45e9}
        self.assertEqual(after, {"plugin"})

    @pytest.mark.slow
    def test_a_dump_after_the_backup_holds_records_that_never_happened(self):
        steps = [step(10, "takeBackup", backup=1), step(25, "dumpSinks"), self.LATE_BACKUP[-1]]
        for kind in ("recorder", "camunda", "rdbms"):
            run = self.finding("sink-ahead-of-log", steps=steps, exporters=one(kind))
            self.assertRegex(self.output, r"kept [\d,]+ records of the discarded log")
            self.assertEqual(run["figures"]["lost"] > 0, kind == "rdbms")

    @pytest.mark.slow
    def test_a_database_that_is_ahead_drops_new_records(self):
        steps = [step(10, "takeBackup", backup=1), step(25, "restoreBackup", backup=1)]
        run = self.finding("sink-ahead-of-log", steps=steps, exporters=one("rdbms"))
        self.assertIn(f"lacks {run['figures']['lost']:,} records", self.output)
        repair = [step(9, "dumpSinks"), *steps, self.LATE_BACKUP[-1]]
        self.assertEqual(self.play(steps=repair, exporters=one("rdbms"))["figures"]["lost"], 0)

    @pytest.mark.slow
    @pytest.mark.details
    def test_the_advice_for_a_promoted_replica_prevents_the_loss(self):
        keys = {
            "cluster": {"version": "8.10", "logSegmentSize": "64KiB"},
            "services": [{"id": "db", "type": "database", "replicationLag": "30s"}],
            "steps": [step(35, "takeSnapshot")],
            "faults": [{"at": "40s", "fault": "service.restart", "for": "5s"}],
        }
        self.play(code=1, exporters=one("rdbms"), **keys)
        self.assertRegex(self.output, r"\n  advice .*(\n {5}.*)*`asyncReplication.enabled: true`")
        keys["cluster"]["version"] = "8.9"  # which cannot reopen an exporter
        self.play(exporters=one("rdbms", args={"asyncReplication": {"enabled": True}}), **keys)
        self.assertRegex(self.headline(), "^Passed: nothing lost")

    def test_records_that_the_configuration_skips_stay_in_the_headline(self):
        self.play(cluster={"version": "8.9", "skipRecords": [200, 201]}, exporters=one("rdbms"))
        self.assertRegex(self.headline(), "^Passed: no loss found, .*2 records skipped")


class Volumes(Mistakes):
    @pytest.mark.slow
    @pytest.mark.details
    def test_all_volumes_are_deleted(self):
        single = {"version": "8.9", "brokers": 1, "replicationFactor": 1}
        for kind, more in (
            ("rdbms", {"cluster": single, "budget": "exceed"}),
            ("rdbms", {}),
            ("camunda", {}),
            ("recorder", {"faults": [wipe({"broker": n}, 20 + n) for n in range(3)]}),
        ):
            keys = {"faults": [wipe("all")], "exporters": one(kind), **more}
            self.finding("all-replicas-deleted", **keys)
            self.assertEqual(" lacks " in self.output, kind == "rdbms")

    @pytest.mark.slow
    def test_only_a_dump_from_before_the_mistake_removes_stale_records(self):
        restore = [
            step(40, "takeBackup", backup=1),
            step(50, "restoreBackup", backup=1, sinks="dump"),
        ]
        for dumped_at, is_stale in ((0, False), (38, True)):
            steps = [step(dumped_at, "dumpSinks"), *restore]
            keys = {"faults": [wipe("all")], "exporters": one("elasticsearch")}
            self.finding("all-replicas-deleted", steps=steps, **keys)
            self.assertEqual("of the discarded log" in self.output, is_stale)

    def test_one_partition_loses_its_log(self):
        unreplicated = {"partitions": 3, "replicationFactor": 1}
        for keys in (
            {"cluster": unreplicated, "faults": [wipe({"broker": 1})]},
            {"faults": [wipe({"broker": 0}), wipe({"broker": 1})]},
            {"cluster": {"brokers": 2, "replicationFactor": 2}, "faults": [wipe({"broker": 0})]},
        ):
            run = self.finding("replicas-deleted", exporters=one("recorder"), **keys)
            self.assertIsNone(run["figures"]["lost"])


class Failback(Mistakes):
    COPY = step(36, "copySink", exporter="b", source="a")
    WITHOUT_COPY = (
        step(10, "disableExporter", exporter="b"),
        step(30, "pauseExporting"),
        step(38, "enableExporter", exporter="b", initializeFrom="a"),
        step(45, "resumeExporting"),
    )

    @staticmethod
    def regions(kind, service):
        if service is None:
            return {"exporters": [{"id": name, "type": kind} for name in "ab"]}
        return {
            "services": [{"id": name, "type": service} for name in "ab"],
            "exporters": [{"id": name, "type": kind, "sink": {"service": name}} for name in "ab"],
        }

    @pytest.mark.slow
    @pytest.mark.details
    def test_missed_records_are_those_that_the_sink_lacks(self):
        compacting = {"version": "8.9", "logSegmentSize": "64KiB"}
        early_copy = {**self.COPY, "at": "20s"}
        for given in (self.WITHOUT_COPY, self.WITHOUT_COPY[:1], [early_copy, *self.WITHOUT_COPY]):
            steps = [*given, step(28, "takeSnapshot")]
            keys = self.regions("elasticsearch", "search")
            run = self.play(cluster=compacting, steps=steps, **keys)
            missed = run["counters"]["service.a.documents"] - run["counters"]["service.b.documents"]
            self.assertIn(f"missed while disabled: a 0, b {missed:,}\n", self.output)
            self.assertIn(f"{missed:,} records missed", self.headline())

    @pytest.mark.slow
    def test_a_copy_during_the_pause_completes_the_sink(self):
        expect = [{"that": "figure", "name": "missed", "max": 0}]
        for kind, service, measure in (
            ("camunda", "search", "comparedWithLog"),
            ("elasticsearch", "search", "documents"),
            ("recorder", "table", "records"),
            ("recorder", "topic", "messages"),
            ("recorder", None, None),
        ):
            keys = {"expect": expect, **self.regions(kind, service)}
            self.play(code=1, steps=self.WITHOUT_COPY, **keys)
            run = self.play(steps=[*self.WITHOUT_COPY, self.COPY], **keys)
            self.assertRegex(self.headline(), "^Passed: nothing lost")
            if measure:
                sizes = [run["counters"][f"service.{name}.{measure}"] for name in "ab"]
                self.assertEqual(sizes[0], sizes[1])
        self.waggle("replay", "out/scenarios/s.yaml", "--seed", 1)

    @pytest.mark.slow
    def test_a_copy_in_the_wrong_direction(self):
        steps = [*self.WITHOUT_COPY, step(36, "copySink", exporter="a", source="b")]
        self.finding("sink-overwritten", steps=steps, **self.regions("camunda", "search"))
        run = self.finding("sink-overwritten", steps=steps, **self.regions("recorder", None))
        self.assertEqual(total(run, "a", "lost"), total(run, "b", "missed"))

    def test_a_copy_needs_two_reachable_sinks_that_fit(self):
        keys = self.regions("recorder", "topic")
        down = [{"at": "35s", "fault": "service.refused", "service": "b", "for": "2s"}]
        self.play(code=4, steps=[self.COPY], faults=down, **keys)
        self.assertIn("the sink of exporter b is unreachable", self.output)
        mixed = [{"id": "a", "type": "topic"}, {"id": "b", "type": "table"}]
        for change, message in (
            ({"steps": [step(1, "copySink", exporter="b")]}, "needs a `source`"),
            ({"steps": [step(1, "copySink", exporter="b", source="b")]}, "they are the same"),
            ({"steps": [step(1, "takeSnapshot", source="b")]}, "only `copySink`"),
            ({"services": mixed}, "of different types"),
            (self.regions("rdbms", "database"), "only services of the types"),
        ):
            self.play(code=2, **{**keys, "steps": [self.COPY], **change})
            self.assertRegex(self.stderr, rf"s.yaml:\d+.*{message}")
