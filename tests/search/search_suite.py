"""Whole runs with the simulated search engine: what judges say of each defect, and that they are
silent without it."""

import json
import re
import unittest
from pathlib import Path

import built
import pytest
import small_cluster
from commands import report, run_result, waggle, write

LOAD = {"process": "one-task", "rate": "2/s", "until": "20s", "trickle": "4s"}
STALE_MARK = "operator-view plugin: .*incident is true, but false"
KILL = {"at": "12s", "fault": "broker.kill", "target": {"leaderOf": 1}, "for": "5s"}


def scenario(kind, args=None, **keys):
    exporter = {"id": "mine", "type": kind, "args": args or {}, "sink": {"service": "es"}}
    whole = {"apiVersion": "waggle/v1alpha1", "name": "case", "workload": [LOAD]}
    whole |= {"services": [{"id": "es", "type": "search"}], "exporters": [exporter]}
    return json.dumps(whole | keys)


def shipped(name):
    """Without what it expects."""
    return (built.ROOT / "scenarios" / "search" / f"{name}.yaml").read_text().split("expect:")[0]


def saved(text):
    return write("case.yaml", small_cluster.stated(text))


def run(text):
    return run_result(saved(text), code=(0, 1))


class Search(unittest.TestCase):
    def clean(self, text):
        result = run(text)
        self.assertEqual(result["violations"], [])
        return result["counters"]

    def finds(self, text, pattern):
        said = "\n".join(
            "{invariant} {blame}: {message}".format(**one) for one in run(text)["violations"]
        )
        self.assertRegex(said, pattern)

    def quirk_shows(self, text, pattern):
        self.finds(text, pattern)
        return self.clean(re.sub(r'(quirks"?: )\[.*?\]', r"\1[]", text))

    def exported_types(self, version, args, *options):
        text = scenario("elasticsearch", args, cluster={"version": version})
        return set(report("plugin", "info", saved(text), *options)["value_types"])

    def test_each_version_has_its_defaults(self):
        optimize = {"DEPLOYMENT", "PROCESS", "PROCESS_INSTANCE", "VARIABLE", "INCIDENT"}
        optimize.add("USER_TASK")
        everything = self.exported_types("8.6", {})
        enabled = {"include-enabled-records": True}
        self.assertGreater(everything, optimize | {"JOB", "TIMER"})
        for version, args, types in (
            ("8.6", {"includeEnabledRecords": False}, everything),
            ("8.8", {}, optimize | {"JOB"}),
            ("8.8", {"index": {"optimizeModeEnabled": True, "job": False}}, optimize),
            ("8.9", enabled, everything),
            ("8.10", enabled | {"index": {"variable": False}}, optimize),
            ("8.10", enabled | {"index": {"optimize-mode-enabled": False}}, everything - {"JOB"}),
        ):
            self.assertEqual(self.exported_types(version, args), types, (version, args))

    def test_zeebe_version_replaces_the_defaults_of_a_scenario(self):
        enabled = {"includeEnabledRecords": True}
        for own, other, args in (("8.10", "8.8", {}), ("8.6", "8.8", enabled), ("8.6", "8.10", {})):
            types = self.exported_types(own, args, "--zeebe-version", other)
            self.assertEqual(types, self.exported_types(other, args), (own, other))

    def test_plugin_warns_about_arguments(self):
        done = waggle("plugin", "info", saved(scenario("elasticsearch", {"aws": {}})))
        self.assertEqual(done.stderr.count("WG0141"), 1, done.stderr)

    def test_warnings_do_not_hide_an_error(self):
        args = {f"unheardOf{i}": i for i in range(30)} | {"bulk.size": 1}
        text = scenario("elasticsearch", args, cluster={"version": "8.8"})
        done = waggle("check", saved(text), code=2)
        self.assertRegex(done.stderr, r"(?s)error\[WG0107\].*14 more warnings are not shown")
        self.assertNotIn("more errors", done.stderr)

    def test_the_args_of_an_upgrade_are_adapted_too(self):
        args = {"bulk": {"memory-limit": 100000}, "aws": {"enabled": False}}
        for build in ({"args": args}, {"type": "elasticsearch"}):
            step = {"at": "5s", "do": "upgrade", "exporter": "mine", "build": build}
            text = scenario("elasticsearch", args, cluster={"version": "8.10"}, steps=[step])
            out = Path(f"with-{min(build)}")
            waggle("run", saved(text), "--seed", 1, "--out", out)
            copy = next(out.rglob("*.yaml")).read_text()
            for key in ("memoryLimit", "optimizeModeEnabled"):
                self.assertEqual(copy.count(key), 2, copy)

    @pytest.mark.slow
    def test_both_exporters_store_the_records_of_later_versions(self):
        for version in ("8.8", "8.10"):
            for kind in ("elasticsearch", "camunda"):
                self.clean(scenario(kind, cluster={"version": version}, faults=[KILL]))

    def test_arguments_that_are_not_simulated(self):
        newest = {"cluster": {"version": "8.10"}}
        for kind, args, keys, code, said in (
            ("camunda", {"connect": {"aws-enabled": False}}, {}, 0, "WG0141.*connect.aws-enabled"),
            ("camunda", {"notifier": {}}, newest, 0, "WG0141.*notifier: .* not simulated"),
            ("camunda", {"notifier": {}}, {}, 2, "WG0122.*notifier"),
            ("elasticsearch", {"bulk": {"sise": 1}}, newest, 2, "did you mean `bulk.size`"),
            ("elasticsearch", {"includeEnabledRecords": True}, {}, 0, "later `cluster.version`"),
            ("camunda", {"createSchema": True, "create-schema": True}, {}, 2, "another spelling"),
            ("elasticsearch", {"bulk.size": 1}, newest, 2, "use nested mappings"),
        ):
            done = waggle("check", saved(scenario(kind, args, **keys)), code=code)
            self.assertRegex(done.stderr, said)

    @pytest.mark.slow
    def test_process_reappears(self):
        pattern = r"operator-view plugin: .* partition (\d), .* partition (?!\1)"
        self.quirk_shows(shipped("process-reappears"), pattern)

    @pytest.mark.slow
    def test_sequence_used_twice(self):
        self.quirk_shows(shipped("sequence-used-twice"), "record-sequence plugin: .* skip it")

    @pytest.mark.slow
    def test_bulk_too_large(self):
        services = [{"id": "es", "type": "search", "maxRequestSize": "4KiB"}]
        for kind in "elasticsearch", "camunda":
            text = scenario(
                kind, {"quirks": ["bulk-never-split"]}, services=services, verify="brief"
            )
            counters = self.quirk_shows(text, "liveness .*413")
            self.assertGreater(counters["metric.mine.splitBulks"], 0)

    @pytest.mark.slow
    def test_reads_that_miss_late_writes(self):
        self.quirk_shows(with_incidents("reads-without-refresh"), STALE_MARK)

    @pytest.mark.slow
    def test_incident_updates_that_see_ten_hits(self):
        counters = self.quirk_shows(with_incidents("default-search-size"), STALE_MARK)
        self.assertGreater(counters["metric.mine.incidentUpdates"], 10)

    @pytest.mark.slow
    def test_index_prefix(self):
        args = {"index": {"prefix": "ours"}}
        self.finds(
            scenario("camunda", args), "^operator-view configuration: .* ours-operate-list.*$"
        )
        services = [{"id": "es", "type": "search", "indexPrefix": "ours"}]
        counters = self.clean(scenario("camunda", args, services=services))
        self.assertEqual(
            counters["service.es.comparedWithLog"], counters["service.es.instances"] + 1
        )

    def test_retention_is_not_checked_if_two_exporters_share_a_policy(self):
        for policy, is_excused in (("zeebe-record-retention-policy", True), ("other", False)):
            first = {"retention": {"enabled": True, "minimumAge": "1h"}}
            second = {"retention": {"enabled": True, "policyName": policy}}
            second["index"] = {"prefix": "zeebe-record-b"}
            exporters = [
                {"id": name, "type": "elasticsearch", "args": args, "sink": {"service": "es"}}
                for name, args in (("first", first), ("second", second))
            ]
            result = run(scenario("elasticsearch", exporters=exporters))
            self.assertEqual(result["violations"], [])
            checks = {entry["check"] for entry in result.get("excused", [])}
            self.assertEqual("search-layout" in checks, is_excused)

    @pytest.mark.slow
    def test_its_checkers_count_as_reached_only_where_they_ran(self):
        checkers = {"operator-view", "record-sequence", "search-layout"}
        for text, wanted in (
            (scenario("camunda"), {"operator-view", "search-layout"}),
            (scenario("elasticsearch"), {"record-sequence", "search-layout"}),
            (scenario("recorder", services=[], exporters=[{"id": "a", "type": "recorder"}]), set()),
        ):
            unreached = set(
                waggle("run", saved(text), "--seed", 1, "--list-unreached").stdout.split()
            )
            self.assertEqual(checkers - unreached, wanted)

    def test_names_may_contain_the_run_id(self):
        retention = {"enabled": True, "policyName": "keep-${run.id}"}
        args = {"index": {"prefix": "${run.id}-zeebe"}, "retention": retention}
        self.clean(scenario("elasticsearch", args))
        services = [{"id": "es", "type": "search", "indexPrefix": "${run.id}-zeebe"}]
        counters = self.clean(scenario("camunda", args, services=services))
        self.assertGreater(counters["service.es.instances"], 0)

    def test_a_build_is_not_blamed_for_opens_that_fail_while_the_sink_is_down(self):
        """The run must tell the checkers which faults are those of a sink."""
        down = {"at": "14s", "fault": "sink.down", "exporter": "mine", "for": "50s"}
        steps = [
            {"at": "10s", "do": "takeSnapshot"},
            {"at": "15s", "do": "upgrade", "exporter": "mine", "build": {"args": {}}},
            {"at": "55s", "do": "disableExporter", "exporter": "mine"},
        ]
        keys = {"workload": [LOAD | {"poison": "50%"}], "faults": [down], "verify": "brief"}
        keys["tolerate"] = [{"untested": "skipped-check", "reason": "the new build cannot open"}]
        for later in ([], [{"at": "70s", "do": "enableExporter", "exporter": "mine"}]):
            result = run(scenario("camunda", steps=steps + later, **keys))
            self.assertEqual(result["violations"], [])
            self.assertGreater(result["counters"]["metric.mine.failedOpens"], 1)
            self.assertIn("exporter-upgrade", json.dumps(result["not_checked"]))

    @pytest.mark.slow
    def test_a_full_disk_is_not_blamed_on_the_exporter(self):
        for kind in ("elasticsearch", "camunda"):
            services = [{"id": "es", "type": "search", "diskSize": "100KiB"}]
            found = run(scenario(kind, services=services, verify="brief"))["violations"]
            self.assertEqual({one["blame"] for one in found}, {"configuration"}, kind)
            self.assertIn("the disk of the search engine is full", found[0]["message"])
        services[0]["diskSize"] = "100MiB"
        self.clean(scenario("elasticsearch", services=services))

    def test_open_is_tried_again(self):
        counters = self.clean(shipped("search-engine-not-ready"))
        self.assertGreater(counters["metric.webapps.failedOpens"], 1)

    @pytest.mark.slow
    def test_retention_is_no_loss(self):
        retention = {"retention": {"enabled": True, "minimumAge": "90s"}}
        history = {"waitPeriodBeforeArchiving": "5s", "rolloverInterval": "1m", **retention}
        for kind, args in ("elasticsearch", retention), ("camunda", {"history": history}):
            counters = self.clean(scenario(kind, args, duration="4m"))
            self.assertGreater(counters["service.es.expiredIndices"], 0)

    @pytest.mark.slow
    def test_retention_hides_no_damage(self):
        args = {"retention": {"enabled": True, "minimumAge": "90s"}, "bulk": {"size": 5}}
        faults = [{"at": "11s", "fault": "service.rollover"}, KILL]
        self.finds(scenario("elasticsearch", args, faults=faults), "sink-duplicates .* until")
        args = {**args, "bulk": {"size": 5, "delay": 1}, "quirks": ["counter-after-flush"]}
        faults = [{"at": "2s", "fault": "service.busy", "probability": "20%", "for": "18s"}]
        self.finds(scenario("elasticsearch", args, faults=faults), "record-sequence plugin")

    @pytest.mark.slow
    def test_restart_forgets(self):
        faults = [{"at": "15s", "fault": "service.restart", "for": "2s"}]
        services = [{"id": "es", "type": "search", "syncEvery": "1m"}]
        for kind in "elasticsearch", "camunda":
            self.clean(scenario(kind, faults=faults))
            self.finds(scenario(kind, faults=faults, services=services), "sink-loss sink")

    @pytest.mark.slow
    def test_index_deleted_while_needed(self):
        faults = [{"at": "15s", "fault": "service.expire"}]
        self.finds(scenario("elasticsearch", faults=faults), "sink-loss sink")
        self.finds(scenario("camunda", faults=faults), "operator-view sink: .* is missing from")

    @pytest.mark.slow
    def test_records_that_come_again(self):
        counters = self.clean(scenario("elasticsearch", faults=[KILL]))
        self.assertGreater(counters["service.es.overwrittenEqual"], 0)
        faults = [{"at": "11s", "fault": "service.rollover"}, KILL]
        self.finds(scenario("elasticsearch", faults=faults), "sink-duplicates")

    @pytest.mark.slow
    def test_a_restored_search_engine_is_compared_with_the_log(self):
        def restored(sinks, kind="camunda", args=None, faults=()):
            steps = [
                {"at": "8s", "do": "dumpSinks"},
                {"at": "9s", "do": "takeBackup", "backup": 1},
                {"at": "15s", "do": "restoreBackup", "sinks": sinks},
            ]
            keys = {"cluster": {"backup": {"store": "simulated"}}, "faults": list(faults)}
            return scenario(kind, args, steps=steps, workload=[LOAD | {"until": "50s"}], **keys)

        result = run(restored("dump"))
        counters = result["counters"]
        self.assertEqual((result["violations"], result.get("not_checked", [])), ([], []))
        self.assertEqual(
            counters["service.es.comparedWithLog"], counters["service.es.instances"] + 1
        )
        self.assertIn("a restore discarded", str(run(restored("keep"))["not_checked"]))
        errors = {"at": "25s", "fault": "service.error", "probability": "50%", "for": "25s"}
        args = {"bulk": {"size": 20}, "quirks": ["counter-after-flush"]}
        for sinks in "dump", "keep":
            self.finds(restored(sinks, "elasticsearch", args, [errors]), "record-sequence plugin")

    @pytest.mark.slow
    def test_export_grows_with_partitions(self):
        one = exported_per_second(1)
        self.assertGreaterEqual(exported_per_second(6), 0.9 * 6 * one)
        # Three leaders on a broker share its two threads for exporting.
        self.assertLess(exported_per_second(9), 7 * one)


def with_incidents(quirk):
    """The engine bans these instances at their timers, so no end of theirs mends a mark."""
    branches = [[{"task": "work"}], [{"timer": "late", "after": "1s"}]]
    processes = [{"id": "doomed", "steps": [{"parallel": "both", "branches": branches}]}]
    load = LOAD | {"process": "doomed", "rate": "10/s", "poison": "100%", "failures": "100%"}
    load["until"] = "6s"
    args = {"quirks": [quirk], "bulk": {"size": 1}, "postExport": {"delayBetweenRuns": 700}}
    return scenario("camunda", args, processes=processes, workload=[load])


def exported_per_second(partitions):
    """Under more load than the exporter gets through, which waits 100 ms for each small bulk."""
    text = scenario(
        "camunda",
        {"bulk": {"size": 4}},
        cluster={"brokers": 3, "partitions": partitions},
        services=[{"id": "es", "type": "search", "latency": "100ms"}],
        workload=[LOAD | {"rate": f"{8 * partitions}/s", "until": "12s"}],
    )
    until = f"event:exporter.ack:{partitions * 90}"
    trace = waggle("replay", saved(text), "--seed", 1, "--trace", "--until", until).stdout
    acks = re.findall(r"\[ *([\d.]+)\] ! n\d+ p(\d+) PLUGIN_ACK \d+ \d+ (\d+)", trace)
    start = float(acks[0][0]) + 1
    assert float(acks[-1][0]) > start + 6
    before = {partition: int(position) for at, partition, position in acks if float(at) < start}
    after = {partition: int(position) for at, partition, position in acks if float(at) < start + 6}
    return (sum(after.values()) - sum(before.values())) / 6
