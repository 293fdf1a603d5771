"""Every committed record is accounted for, and the summary names what is gone and why."""

import json
import sys
from typing import Any

import cases
import pytest
from report_case import HERE, ROOT, Case, words

Json = dict[str, Any]
ARCHIVE = {"id": "archive", "type": "ndjson"}
RECORDER = {"id": "recorder", "type": "recorder"}
BACKUP = {"at": "5s", "do": "takeBackup", "backup": 1}
RESTORE = {"at": "15s", "do": "restoreBackup"}
STORE = {"backup": {"store": "simulated"}}
KILL = {"at": "10s", "fault": "broker.kill", "target": {"leaderOf": 1}, "for": "10s"}
CONTENTS = {"contents": 'cat "${run.folder}/rows" 2>/dev/null || true'}
OPTIONS = ("--out", "out", "--reporter", "html=r.html", "--reporter", "md=r.md")


def load(until: str, rate: str = "1/s") -> list[Json]:
    return [{"process": "one-task", "rate": rate, "until": until}]


def limit(name: str, **bounds: Any) -> Json:
    return {"that": "figure", "name": name, **bounds}


def search(age: str, pattern: str = "yyyy-MM-dd") -> Json:
    retention = {"enabled": True, "minimumAge": age}
    args = {"retention": retention, "index": {"indexSuffixDatePattern": pattern}}
    return {"id": "es", "type": "elasticsearch", "args": args}


def archiver(interval: str, age: str = "7d") -> Json:
    history = {
        "rolloverInterval": interval,
        "waitPeriodBeforeArchiving": "1s",
        "retention": {"enabled": True, "minimumAge": age},
    }
    return {"id": "es", "type": "camunda", "args": {"history": history}}


def fates(run: Json, exporter: int = 0) -> Json:
    return run["accounting"]["exporters"][exporter]["records"]


class Runs(Case):
    def simulate(self, code: int = 0, seeds: int = 1, **keys: Any) -> Json:
        keys = {"workload": load("20s"), "exporters": [RECORDER], "verify": "brief", **keys}
        text = "".join(f"{key}: {json.dumps(value)}\n" for key, value in keys.items())
        self.setUp()
        out = self.run_scenario(text, "--seeds", seeds, "--keep-storage", *OPTIONS, code=code)
        self.said = " ".join(out.split())
        return self.checked_runs()[0]

    def checked_runs(self) -> list[Json]:
        runs = self.read_json("out/results.json")["runs"]
        for run in runs:
            for account in run["accounting"]["exporters"]:
                parts, where = account["records"], (run["seed"], account)
                self.assertEqual(sum(parts.values()), run["records"]["committed"], where)
                rows = [row for row in run["duplicates"] if row["exporter"] == account["exporter"]]
                lost = [row["figures"]["lost"] for row in rows]
                if None not in lost:
                    self.assertEqual(parts["lost"], sum(lost), where)
        return runs

    def archived(self) -> list[Json]:
        [path] = (path for path in self.folder.rglob("*.ndjson") if "archive" in str(path))
        return [json.loads(line) for line in path.read_text().splitlines()]

    def html(self) -> Any:
        return self.page((self.folder / "r.html").read_text())


class Accounting(Runs):
    @pytest.mark.slow
    def test_the_parts_add_up_in_random_scenarios(self) -> None:
        self.waggle("swarm", "--seeds", 400 if cases.CAMPAIGN else 12, "--out", "out", "-j", 1)
        accounts = [one for run in self.checked_runs() for one in run["accounting"]["exporters"]]
        seen = {fate for one in accounts for fate, count in one["records"].items() if count}
        rare = {"missed", "discarded", "purged", "expired"} if cases.CAMPAIGN else set()
        self.assertLessEqual({"in_sink", "filtered", "skipped"} | rare, seen)

    @pytest.mark.details
    def test_a_restore_discards_what_the_file_shows(self) -> None:
        run = self.simulate(cluster=STORE, exporters=[ARCHIVE], steps=[BACKUP, RESTORE])
        records = self.archived()
        final = {record["position"]: record for record in records}
        gone = [record for record in records if record != final[record["position"]]]
        restart = next(i for i, record in enumerate(records) if record["position"] != i + 1)
        gone = records[gone[0]["position"] - 1 : restart]
        kinds = [(record["valueType"], record["intent"]) for record in gone]
        instances = kinds.count(("PROCESS_INSTANCE_CREATION", "CREATED"))
        discarded = run["accounting"]["discarded"]
        self.assertEqual((discarded["records"], discarded["instances"]), (len(gone), instances))
        span_ms = gone[-1]["timestamp"] - gone[0]["timestamp"]
        self.assertAlmostEqual(discarded["time_ns"] / 1e6, span_ms, delta=50)
        self.assertIn(f"discarded {len(gone)} committed records ({instances} instances", self.said)
        self.assertIn("the sink of archive still had all of these", self.said)
        self.assertNotIn("nothing lost", self.said)
        bar = self.html().find(".//div[@class='accounts']")
        self.assertIn(f"{len(gone)} discarded from the log", words(bar.find("ul")))

    def test_limits_on_a_restore(self) -> None:
        names = ("discardedRecords", "discardedInstances")
        expect = [limit("discardedTime", max="5s"), limit("discardedTime", max="15s")]
        expect += [limit(name, max=0) for name in names]
        run = self.simulate(1, cluster=STORE, steps=[BACKUP, RESTORE], expect=expect)
        self.assertEqual([one["held"] for one in run["limits"]], [False, True, False, False])
        self.simulate(cluster=STORE, steps=[BACKUP], expect=expect)
        self.assertIn("nothing lost", self.said)

    def test_a_restored_sink_keeps_no_discarded_record(self) -> None:
        steps = [{"at": "4s", "do": "dumpSinks"}, BACKUP, {**RESTORE, "sinks": "dump"}]
        self.simulate(cluster=STORE, steps=steps, exporters=[RECORDER, search("30d")])
        self.assertIn("no sink had these records afterwards", self.said)

    @pytest.mark.slow
    def test_a_restore_with_external_storage(self) -> None:
        command = [sys.executable, "-S", str(HERE / "drawn_exporter.py"), "file", "1"]
        mine = {"id": "mine", "type": "stdio", "command": command}
        run = self.simulate(code=4, cluster=STORE, steps=[BACKUP, RESTORE], exporters=[mine])
        self.assertEqual(fates(run)["in_sink"], 0)
        self.assertIn("still had an unknown number of these", self.said)
        listed = {**mine, "sink": CONTENTS}
        run = self.simulate(cluster=STORE, steps=[BACKUP, RESTORE], exporters=[listed])
        self.assertEqual(fates(run)["unverified"], 0)
        [path] = self.folder.rglob("rows")
        positions = [int(row.split()[1]) for row in path.read_text().splitlines()]
        restart = next(i for i in range(1, len(positions)) if positions[i] < positions[i - 1])
        kept = restart - run["figures"]["delivered_again"]  # the backup has no snapshot
        self.assertIn(f"still had {kept} of these", self.said)

    @pytest.mark.details
    def test_a_purge_is_no_loss(self) -> None:
        run = self.simulate(cluster={"version": "8.8"}, steps=[{"at": "10s", "do": "purge"}])
        self.assertGreater(fates(run)["purged"], 0)
        self.assertNotIn("discarded", self.said)

    def test_a_forced_change(self) -> None:
        path = ROOT / "scenarios/membership/forced-to-an-outdated-replica.yaml"
        said = self.waggle("run", path, "--seeds", 1, "--out", "out")
        [run] = self.checked_runs()
        count = run["accounting"]["discarded"]["records"]
        self.assertIn(f"with {count} records", run["violations"][0]["message"])
        self.assertIn(f"a forced change discarded {count:,} committed", " ".join(said.split()))

    def test_filtered_and_missed_records(self) -> None:
        jobs = {**RECORDER, "args": {"filter": {"valueTypes": ["JOB"]}}}
        steps = [{"at": "10s", "do": "disableExporter", "exporter": "recorder"}]
        parts = fates(self.simulate(exporters=[jobs, ARCHIVE], steps=steps))
        types = [record["valueType"] for record in self.archived()]
        self.assertEqual(parts["filtered"], len(types) - types.count("JOB"))
        self.assertEqual(parts["in_sink"] + parts["missed"], types.count("JOB"))
        self.assertGreater(min(parts["in_sink"], parts["missed"]), 0)


class Expiry(Runs):
    @pytest.mark.details
    def test_an_index_that_expires_while_it_is_written(self) -> None:
        expect = [limit("expiredEarly", max=0), limit("shortestRetention", min="20s")]
        run = self.simulate(1, workload=load("40s"), exporters=[search("30s")], expect=expect)
        expiry = run["usage"]["sinks"][0]["expiry"]
        self.assertEqual(fates(run)["expired"], expiry["documents"])
        self.assertEqual([one["held"] for one in run["limits"]], [False, False])
        self.assertIn(f"{expiry['early']:,} documents expired before the minimum age", self.said)
        self.assertNotIn("nothing lost", self.said)

    @pytest.mark.details
    def test_short_indices_expire_as_expected(self) -> None:
        exporters = [search("30s", "yyyy-MM-dd-HH-mm-ss")]
        expect = [limit("expired", min=1), limit("shortestRetention", min="24s", max="30s")]
        self.simulate(workload=load("40s"), exporters=exporters, expect=expect)
        self.assertRegex(self.said, "nothing lost.* expired es: ")
        self.assertNotIn("warning", self.said)

    def test_a_repeated_delivery_does_not_make_a_document_younger(self) -> None:
        exporters = [search("30s", "yyyy-MM-dd-HH-mm-ss")]
        expect = [limit("deliveredAgain", min=1), limit("shortestRetention", min="24s")]
        self.simulate(workload=load("40s"), exporters=exporters, faults=[KILL], expect=expect)
        self.assertIn("nothing lost", self.said)

    @pytest.mark.slow
    def test_settings_that_will_expire_documents_early(self) -> None:
        for exporter, warning in (
            (search("7d", "yyyy-MM"), "current index is deleted 7 days .* to yyyy-MM-dd "),
            (search("10d", "YYYY-'d'ww"), "only 3 days old"),
            (search("1d"), "current index .* to yyyy-MM-dd-HH "),
            (search("2h", "yyyy-MM-dd_HH"), "`minimumAge` to 3 h to keep them for 2 h, or change"),
            (archiver("1M"), "current index .*rolloverInterval` to 1d"),
            (search("7d"), None),
            (archiver("1w", "90d"), None),
        ):
            self.simulate(workload=load("2s"), exporters=[exporter])
            self.assertRegex(self.said, f"warning es: .*{warning}" if warning else "^(?!.*warning)")

    @pytest.mark.slow
    def test_capacity_reads_weeks_and_warns(self) -> None:
        history = {"rolloverInterval": "1w", "retention": {"enabled": True, "minimumAge": "7d"}}
        values = {"orchestration": {"image": {"tag": "8.8.5"}, "history": history}}
        values["orchestration"] |= {"clusterSize": 1, "partitionCount": 1, "replicationFactor": 1}
        options = "--rate", "1/s", "--set", "cluster.exportRate=200/s"
        said = self.waggle("capacity", self.write("v.yaml", json.dumps(values)), *options)
        self.assertRegex(said, r"steady size [\d.]+ GiB after 7 days; warning: the current index")
        self.assertIn("(history.rolloverInterval) from 1w to 1d, so that", said)


class Causes(Runs):
    @pytest.mark.slow
    @pytest.mark.finds_causes
    def test_limits_on_one_line_have_their_own_causes(self) -> None:
        faults = [KILL, {"at": "30s", "fault": "sink.down", "for": "100s"}]
        expect = [limit("storedTwice", max=1), limit("logPeak", max="1MiB")]
        expect += [limit("longestStep", max="1s"), limit("shortestRetention", min="1s")]
        self.simulate(1, workload=load("130s", "2/s"), faults=faults, expect=expect)
        self.assertRegex(
            words(self.html()),
            r"stored twice [\d,]+, due to failover.*log peak \d+ MiB, due to \D*exporter",
        )
        details = [
            one.get("detail", "") for one in self.read_json("out/results.json")["runs"][0]["limits"]
        ]
        self.assertRegex(" ".join(details), "no step was carried out no document expired")

    @pytest.mark.details
    def test_a_known_defect_is_named(self) -> None:
        store = {"store": "simulated", "bandwidth": "16KiB"}
        steps = [BACKUP, {**BACKUP, "at": "7s", "backup": 2}]
        cluster = {"version": "8.7", "behaviour": "reported", "backup": store}
        run = self.simulate(1, cluster=cluster, steps=steps, faults=[{**KILL, "at": "8s"}])
        self.assertIn("known defect of 8.7 was reproduced (only-latest-backup-fails)", self.said)
        self.assertNotIn("bug in Waggle", self.said)
        self.assertEqual(run["violations"][0]["blame"], "engine")

    @pytest.mark.slow
    def test_an_exporter_waits_for_another(self) -> None:
        other = {"id": "other", "type": "recorder"}
        down = {"at": "5s", "fault": "sink.down", "exporter": "other", "for": "60s"}
        pause = [{"at": "5s", "do": "pauseExporting"}, {"at": "65s", "do": "resumeExporting"}]
        for more, blocker in (
            ({"faults": [down]}, "other"),
            ({"exporters": [RECORDER, {**other, "sink": {"latency": "30ms"}}]}, "other"),
            ({"steps": pause}, None),
        ):
            keys: Json = {"exporters": [RECORDER, other], **more}
            backlogs = self.simulate(workload=load("70s", "2/s"), **keys)["usage"]["backlogs"]
            self.assertEqual([one.get("waited_for") for one in backlogs], [blocker, None])
            self.assertEqual("recorder waited for other" in self.said, blocker is not None)


class Formats(Runs):
    @pytest.mark.slow
    def test_a_range_appears_once_and_its_charts_are_open(self) -> None:
        expect = [limit("storedTwice", max=9000)]
        self.simulate(seeds=20, question="How many?", faults=[KILL], expect=expect)
        counts = [run["figures"]["stored_twice"] for run in self.checked_runs()]
        self.assertEqual(self.said.count(f"{min(counts):,} to {max(counts):,}"), 1)
        opened = [words(title) for title in self.html().findall(".//details[@open]/summary")]
        self.assertIn("Exporting and log size in partition 1", opened)
        self.assertIn("How the seeds differ", opened)

    def test_markdown_sets_commands_as_code(self) -> None:
        self.simulate(faults=[KILL])
        self.assertIn(" `waggle capacity s.yaml`\n", (self.folder / "r.md").read_text())
