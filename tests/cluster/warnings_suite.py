"""Warnings of runs that pass: unsafe forced removals, and known defects of a version."""

import json
import re
from pathlib import Path

import pytest
from commands import run_result, waggle, write_scenario
from operations_suite import GAP, STORE, Operations, requests, scenario

ROOT = Path(__file__).resolve().parents[2]
RECORDERS = [{"id": "r", "type": "recorder"}, {"id": "other", "type": "recorder"}]


def brief(*words, **keys):
    return scenario(*words, verify="brief", **{"rate": "1/s", **keys})


def removal(brokers, replicas, lost, query="force=true"):
    step = f"PATCH /cluster?{query} " + json.dumps({"brokers": {"remove": lost}})
    cluster = {"brokers": brokers, "partitions": brokers, "replicationFactor": replicas}
    return brief("8.10", requests(step, start=5), until="2s", cluster=cluster)


def subjects(run):
    return [warning["subject"] for warning in run.get("warnings", [])]


def steps(*actions):
    return [{"at": f"{2 + i}s", "do": action} for i, action in enumerate(actions)]


def stop(broker, at, length="1s", fault="broker.stop"):
    return {"at": f"{at}s", "fault": fault, "target": {"broker": broker}, "for": length}


class ForcedRemoval(Operations):
    def checked(self, document):
        done = waggle("check", write_scenario(document))
        return " ".join(done.stderr.split())

    def test_check_warns_exactly_if_a_majority_is_removed(self):
        for document, text in (
            (removal(6, 4, [3, 4, 5]), "partitions 3 and 4 keep 1 of 4 replicas"),
            (removal(4, 3, [1, 3]), "partitions 2 and 4 keep 1 of 3 replicas"),
            (removal(8, 3, [1, 2]), "partitions 1 and 2 keep 1 of 3 replicas"),
            (removal(7, 7, [3, 4, 5, 6]), "partitions 1, 2, 3, 4, 5 and 2 more keep 3 of 7"),
            (removal(6, 5, [0, 1, 2, 3]), "keep fewer than half of their replicas"),
        ):
            self.assertRegex(self.checked(document), "step 1 can lose committed records.*" + text)
        for document in (
            removal(6, 4, [1, 3, 5]),
            removal(3, 3, [2]),
            removal(2, 2, [1]),
            removal(6, 3, [3, 4, 5], "force=false"),
            removal(6, 4, [3, 4, 5], "force=true&dryRun=true"),
        ):
            self.assertNotIn("can lose", self.checked(document))

    def test_a_run_that_lost_nothing_warns_in_each_format(self):
        (warning,) = self.run_one(removal(3, 3, [1, 2]), GAP)["warnings"]
        self.assertEqual((warning["kind"], warning["subject"]), ("unsafe-removal", "step 1"))
        reporters = ("--reporter", "html=page.html", "--reporter", "md=page.md")
        done = waggle("run", "s.yaml", "--seeds", "2", *reporters, code=4)
        pages = [Path(name).read_text() for name in ("page.html", "page.md")]
        for text in (done.stdout, *pages):
            self.assertIn("step 1 can lose committed records", text)
        self.assertEqual(" ".join(done.stdout.split()).count("can lose committed"), 1)

    def test_a_safe_run_does_not(self):
        self.assertEqual(subjects(self.run_one(removal(3, 3, [2]))), [])


class KnownDefects(Operations):
    def result_of(self, document):
        return run_result(write_scenario(document), "--shrink", "off", code=(0, 1))

    def assert_reaches(self, quirk, document, harmless):
        """With the changes in `harmless`, the scenario avoids the situation."""
        reason = {"reason": "only the warning matters"}
        gaps = [{"untested": name} | reason for name in ("failed-step", "idle-fault")]
        document = {**document, "tolerate": gaps}
        document["cluster"] = {**document["cluster"], "behaviour": "documented"}
        self.assertIn(quirk, subjects(self.run_one(document)))
        self.assertNotIn(quirk, subjects(self.run_one({**document, **harmless})))

    @pytest.mark.slow
    def test_the_version_decides_the_warning_and_the_behaviour(self):
        quirk = "pause-file-not-truncated"
        pauses = steps("softPauseExporting", "pauseExporting")
        for version, behaviour, ending, verdict in (
            ("8.9", "documented", "shows it", "passed"),
            ("8.9", "reported", "is on", "failed"),
            ("8.10", "reported", None, "passed"),
            (None, "documented", None, "passed"),
        ):
            cluster = {"behaviour": behaviour}
            run = self.result_of(brief(version, pauses, cluster=cluster, faults=[stop(1, 5)]))
            messages = [one["message"] for one in run["warnings"] if one["kind"] == "known-defect"]
            expected = f"{version} had a defect here (fixed in 8.10); quirk {quirk} {ending}"
            self.assertEqual((messages, run["verdict"]), ([expected] if ending else [], verdict))

    def test_pauses(self):
        document = brief("8.7", steps("softPauseExporting", "pauseExporting"))
        harmless = {"steps": steps("pauseExporting", "softPauseExporting")}
        self.assert_reaches("pause-file-not-truncated", document, harmless)
        late = [{"id": "r", "type": "recorder", "args": {"bulk": {"size": 9999, "delay": 30}}}]
        document = brief("8.7", steps("softPauseExporting", "resumeExporting"), exporters=late)
        self.assert_reaches("resume-makes-zero", document, {"exporters": RECORDERS})

    def test_disabling_an_exporter_that_cannot_open(self):
        exporters = [RECORDERS[0], {"id": "other", "type": "camunda", "sink": {"service": "es"}}]
        outage = {"at": "1s", "fault": "service.refused", "service": "es", "for": "30s"}
        document = brief(
            "8.8",
            [{"at": "15s", "do": "disableExporter", "exporter": "other"}],
            cluster={"brokers": 1, "replicationFactor": 1},
            exporters=exporters,
            services=[{"id": "es", "type": "search"}],
            faults=[outage, stop(0, 2)],
        )
        harmless = {"faults": [{**outage, "for": "4s"}, stop(0, 2)]}
        self.assert_reaches("failed-open-is-tried-again", document, harmless)
        (warning,) = self.run_one(document)["warnings"]
        self.assertIn("pre-releases of 8.8 had a defect here (fixed in 8.8.0)", warning["message"])

    def failing_to_open(self, actions, faults, **cluster):
        """Exporters a and b cannot open during an outage from the first second."""
        exporters = [{"id": one, "type": "camunda", "sink": {"service": one}} for one in "ab"]
        outage = {"at": "1s", "fault": "service.refused", "for": "20s"}
        document = brief(
            "8.7",
            [{"at": f"{at}s", "do": action, "exporter": one} for at, action, one in actions],
            cluster={"brokers": 1, "replicationFactor": 1, **cluster},
            exporters=exporters,
            services=[{"id": one, "type": "search"} for one in "ab"],
            faults=[{**outage, "service": one} for one in "ab"] + faults,
        )
        return subjects(self.result_of(document))

    def test_disabling_either_of_two_exporters_that_cannot_open(self):
        quirk = "failed-open-is-tried-again"
        for one in "ab":
            actions = [(15, "disableExporter", one)]
            self.assertIn(quirk, self.failing_to_open(actions, [stop(0, 2)], quirks=[quirk]))

    def test_disabling_an_exporter_that_cannot_open_when_it_is_enabled(self):
        quirk = "failed-open-is-tried-again"
        actions = [(3, "disableExporter", "a"), (5, "enableExporter", "a")]
        self.assertNotIn(quirk, self.failing_to_open(actions, [], quirks=[quirk]))
        actions.append((10, "disableExporter", "a"))
        self.assertIn(quirk, self.failing_to_open(actions, [], quirks=[quirk]))

    def test_a_position_of_a_disabled_exporter(self):
        document = brief(
            "8.7",
            [{"at": "3s", "do": "disableExporter", "exporter": "other"}],
            cluster={"partitions": 3, "distributionInterval": "1s"},
            exporters=RECORDERS,
            faults=[stop(1, 2, "10s")],
        )
        self.assert_reaches("broadcast-revives-disabled", document, {"steps": []})

    def test_a_position_of_an_exporter_that_is_being_enabled(self):
        actions = (("2s", "disableExporter"), ("7s", "enableExporter"))
        document = brief(
            "8.7",
            [{"at": at, "do": action, "exporter": "other"} for at, action in actions],
            cluster={"partitions": 3, "distributionInterval": "5s"},
            exporters=RECORDERS,
            faults=[stop(1, 6, "15s")],
        )
        self.assertNotIn("broadcast-revives-disabled", subjects(self.run_one(document)))

    def test_an_exporter_returns(self):
        absence = {"at": "1s", "fault": "exporter.unconfigure", "exporter": "other", "for": "5s"}
        document = brief("8.7", exporters=RECORDERS, faults=[absence, stop(1, 2), stop(1, 8)])
        harmless = {"faults": [absence, stop(1, 8)]}
        self.assert_reaches("returned-exporter-stays-disabled", document, harmless)

    def test_a_join_beside_a_failed_replica(self):
        join = requests("POST /cluster/brokers?replicationFactor=4 [0,1,2,3]", start=6)
        document = brief("8.7", join, faults=[stop(2, 1, "15s")])
        self.assert_reaches("joiner-votes-at-once", document, {"faults": []})

    def test_backups(self):
        backups = [{"at": f"{4 + i}s", "do": "takeBackup", "backup": i} for i in (1, 2)]
        kill = {"at": "7s", "fault": "broker.kill", "target": {"leaderOf": 1}, "for": "10s"}
        cluster = {"backup": {**STORE, "bandwidth": "4KiB"}}
        document = brief("8.7", backups, cluster=cluster, faults=[kill])
        self.assert_reaches("only-latest-backup-fails", document, {"steps": backups[1:]})
        slow = {"at": "1s", "fault": "store.slow", "latency": "3s", "for": "10s"}
        snapshot = {"at": "6s", "do": "takeSnapshot"}
        document = brief("8.7", [backups[0], snapshot], cluster={"backup": STORE}, faults=[slow])
        self.assert_reaches("backup-reserves-late", document, {"steps": backups[:1]})

    def test_reported_behaviour_rejects_an_upgrade(self):
        upgrade = [{"at": "2s", "do": "upgrade", "version": "8.8"}]
        document = brief("8.7", upgrade, cluster={"behaviour": "reported"})
        done = waggle("check", write_scenario(document), code=2)
        self.assertIn("`behaviour: reported` cannot be combined with an upgrade", done.stderr)

    def test_the_manual_and_the_program_give_the_same_versions(self):
        page = (ROOT / "docs/reference/quirks.md").read_text()
        documented = dict(re.findall(r"(?m)^\| `(\S+)` \| (8\.\d+ to 8\.\d+) \|", page))
        listed = waggle("list", "--quirks").stdout
        versions = dict(re.findall(r"(?m)^(\S+)\n.*\(versions: (.*)\)$", listed))
        self.assertEqual({k: v for k, v in versions.items() if v != "unknown"}, documented)
        for quirk in ("resume-makes-zero", "last-ack-wins"):
            self.assertIn(f"Versions: {versions[quirk]}", waggle("explain", quirk).stdout)
