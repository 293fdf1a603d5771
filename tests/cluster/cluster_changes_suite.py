"""Changes of brokers, replicas and partitions, and the procedure for two regions."""

import json
import re
import subprocess
import urllib.error
import urllib.request
from collections import Counter
from pathlib import Path

import pytest
from built import WAGGLE
from commands import waggle, write, write_scenario
from operations_suite import GAP, STORE, Operations, requests, scenario

SCENARIOS = Path(__file__).resolve().parents[2] / "scenarios/scaling"
ADD = 'PATCH /cluster {"brokers":{"add":[3]},"partitions":{"replicationFactor":4}}'
GROW = 'PATCH /cluster {"partitions":{"count":3}}'
LEADER = 5  # in traces


def brief(*words, **keys):
    return scenario(*words, verify="brief", **keys)


def down(broker, length="20s"):
    return {"at": "1s", "fault": "broker.kill", "target": {"broker": broker}, "for": length}


def members(brokers):
    """Of each partition, by falling priority."""
    replicas = sorted((p["id"], -p["priority"], b["id"]) for b in brokers for p in b["partitions"])
    return [[b for p, _, b in replicas if p == i] for i in range(1, replicas[-1][0] + 1)]


def statuses(run):
    return [answer["status"] for answer in sorted(run["answers"], key=lambda a: a["step"])]


class Live(Operations):
    def serve(self, **cluster):
        reason = {"reason": "the script asks for errors"}
        gaps = [{"untested": name} | reason for name in ("failed-step", "unsimulated-step")]
        file = write_scenario(brief("8.10", cluster=cluster) | {"tolerate": gaps})
        self.server = subprocess.Popen(
            [WAGGLE, "live-api", file, "--seed", "1", "--format", "json", "--out", "live"],
            stdout=subprocess.PIPE,
            stderr=subprocess.DEVNULL,
            text=True,
        )
        self.enterContext(self.server)
        self.addCleanup(self.server.kill)
        self.url = self.server.stdout.readline().strip()

    def call(self, method, path, body=None, status=200):
        data = None if body is None else json.dumps(body).encode()
        opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
        try:
            response = opener.open(urllib.request.Request(self.url + path, data, method=method))
        except urllib.error.HTTPError as error:
            response = error
        with response:
            self.assertEqual(response.status, status)
            return json.load(response)

    def finish(self):
        self.call("POST", "/shutdown")
        run = json.load(self.server.stdout)["runs"][0]
        self.assertEqual(run["verdict"], "passed", run["violations"])
        self.assertEqual(self.run_file("live/scenarios/operations.yaml")["hash"], run["hash"])
        return run

    @pytest.mark.slow
    def test_the_documented_example(self):
        self.serve(partitions=6, spareBrokers=3)
        plan = self.call("POST", "/cluster/brokers?dryRun=true", list("012345"), 202)
        self.assertEqual(
            Counter(operation["operation"] for operation in plan["plannedChanges"]),
            {
                "BROKER_ADD": 3,
                "PARTITION_JOIN": 9,
                "PARTITION_LEAVE": 9,
                "PARTITION_RECONFIGURE_PRIORITY": 3,
            },
        )
        with_slash = self.call("POST", "/cluster/brokers/?dryRun=true", list("012345"), 202)
        self.assertEqual(with_slash, plan)
        expected = [[0, 1, 2], [1, 2, 3], [2, 3, 4], [3, 4, 5], [4, 5, 0], [5, 0, 1]]
        self.assertEqual(members(plan["expectedTopology"]), expected)
        unchanged = {"version": 1, "brokers": plan["currentTopology"]}
        self.assertEqual(self.call("GET", "/cluster"), unchanged)
        self.assertEqual(self.call("PATCH", "/cluster", {"brokers": {"count": 6}}, 202), plan)
        progress = set()
        while change := (cluster := self.call("GET", "/cluster")).get("pendingChange"):
            self.assertEqual(change["completed"] + change["pending"], plan["plannedChanges"])
            self.assertEqual((cluster["version"], change["id"]), (2, 2))
            progress.add(len(change["completed"]))
        self.assertGreater(len(progress), 1)
        self.assertEqual((cluster["version"], members(cluster["brokers"])), (3, expected))
        self.assertEqual(self.call("GET", "/cluster/changes/2"), cluster["lastChange"])
        self.call("GET", "/cluster/changes/4", status=404)
        self.assertEqual(self.call("POST", "/exporters/r/disable", status=202)["changeId"], 4)
        (cost,) = self.finish()["cluster_changes"]
        self.assertEqual((cost["operations"], cost["completed"]), (24, True))
        for figure in ("duplicates", "without_leader_ns", "cluster_extra_bytes"):
            self.assertGreater(cost[figure], 0, figure)

    def test_a_session_needs_spares(self):
        self.serve()
        response = self.call("PATCH", "/cluster", {"brokers": {"add": [3]}}, 501)
        self.assertIn("cluster.spareBrokers", response["message"])
        response = self.call("PATCH", "/cluster", {"partitions": {"count": 2}}, 501)
        self.assertIn("cluster.sparePartitions", response["message"])
        self.finish()


class Requests(Operations):
    def test_impossible_changes_get_400_and_a_warning(self):
        calls = {
            "PATCH /cluster": "must be JSON",
            f"POST /cluster/brokers?replicationFactor={10**9} [0,1,2]": "1000000000",
            f"POST /cluster/brokers [{2**32}]": "from 0 to 2147483647",
            f"POST /cluster/brokers [{10**30}]": "byte 32 of the body is out of range",
            "POST /cluster/brokers []": "at least one broker",
            "POST /cluster/brokers [0,-1]": "whole number",
            "POST /cluster/brokers [0]": "exceed the number of brokers",
            "POST /cluster/brokers?replicationFactor=x [0,1,2]": "whole number",
            "POST /cluster/brokers?force=maybe [0,1]": "true or false",
            "POST /cluster/brokers?force=true [0,1,2,3]": "adds broker 3",
            "POST /cluster/brokers?force=true [0]": "Partition 2 would have no replica",
            "POST /cluster/brokers?force=true&replicationFactor=1 [0,1]": "cannot change",
            'PATCH /cluster?force=true {"brokers":{"count":2}}': "cannot be combined",
            'PATCH /cluster {"brokers":{"add":[1],"remove":[1]}}': "both added and removed",
            'PATCH /cluster {"partitions":{"count":1}}': "cannot be lowered",
            GROW: "needs version 8.8",
        }
        cluster = {"partitions": 2, "replicationFactor": 2}
        got = self.responses(brief("8.7", requests(*calls), cluster=cluster), GAP)
        warnings = waggle("check", "s.yaml").stderr
        for i, ((status, body), reason) in enumerate(zip(got, calls.values(), strict=True)):
            self.assertEqual(status, 400, reason)
            self.assertIn(reason, body["message"])
            self.assertIn(f"step {i + 1} will get status 400. {body['message']}", warnings)

    def test_a_misspelt_member_gets_a_warning(self):
        file = write_scenario(brief("8.8", requests(ADD.replace("Factor", "factor"))))
        self.assertIn("in its body that is ignored", waggle("check", file).stderr)

    def test_two_requests_at_once(self):
        run = self.run_one(brief("8.8", requests(ADD) + requests(GROW)), GAP)
        self.assertEqual(statuses(run), [202, 409])

    @pytest.mark.details
    def test_a_pending_change_blocks_all_others(self):
        force = 'PATCH /cluster?force=true {"brokers":{"remove":[2]}}'
        steps = requests(ADD, force, "POST /exporters/r/disable", "POST /cluster/purge")
        run = self.run_one(brief("8.8", steps, faults=[down(3)]), GAP)
        self.assertEqual(statuses(run), [202, 409, 409, 409])
        self.assertRegex(self.report(), r"step 1 .* took \d+\S* s during faults.*: 0 duplicates")

    def test_the_lowest_survivor_becomes_the_coordinator(self):
        steps = requests(ADD, "POST /cluster/brokers?force=true [1,2]")
        steps += requests("POST /exporters/r/disable", start=20)
        steps += requests("GET /cluster", "GET /exporters", start=25)
        got = self.responses(brief("8.6", steps, faults=[down(0, "40s")]), GAP)
        self.assertEqual([status for status, _ in got], [502, 202, 202, 200, 200])
        self.assertEqual(members(got[3][1]["brokers"]), [[1, 2]])
        self.assertEqual(got[4][1], [{"exporterId": "r", "status": "DISABLED"}])

    def test_requests_that_are_not_simulated(self):
        steps = requests(
            "PUT /cluster/zones",
            "DELETE /cluster/changes/2",
            "POST /cluster/brokers/3",
            "POST /cluster/brokers [0,1,64]",
            ADD,
        )
        run = self.run_one(brief("8.10", steps + requests("POST /cluster/purge", start=20)), GAP)
        self.assertEqual(statuses(run), [501, 501, 501, 501, 202, 501])


class DiskRoom(Operations):
    def warnings(self, mib, steps, disk=None, **cluster):
        cluster = {"brokers": 4, "partitions": 4, "logSegmentSize": "1MiB", **cluster}
        cluster["disk"] = {"size": f"{mib}MiB", **(disk or {})}
        done = waggle("check", write_scenario(brief("8.8", steps, cluster=cluster)))
        return done.stderr

    def needs(self, mib, steps, **cluster):
        self.assertIn(f"on one broker need {mib}MiB", self.warnings(mib - 1, steps, **cluster))
        self.assertEqual(self.warnings(mib, steps, **cluster), "")

    def test_each_kind_of_change(self):
        for body in (
            '{"partitions":{"count":5}}',
            '{"partitions":{"replicationFactor":4}}',
            '{"brokers":{"remove":[3]}}',
        ):
            self.needs(16, requests(f"PATCH /cluster {body}"))
            self.assertEqual(self.warnings(15, requests(f"PATCH /cluster?dryRun=true {body}")), "")

    def test_uneven_replicas_with_and_without_a_change(self):
        self.needs(12, requests(GROW), brokers=6, partitions=2)
        self.needs(12, [], brokers=6, partitions=3)

    def test_free_space(self):
        for mib, processing, replication in (
            (27, "20MiB", "1MiB"),
            (27, "0B", "20MiB"),
            (29, "79%", "1MiB"),
        ):
            disk = {"freeSpace": {"processing": processing, "replication": replication}}
            self.needs(mib, requests(GROW), disk=disk, partitions=2)
        self.assertIn("need 29MiB", self.warnings(20, requests(GROW), disk, partitions=2))

    def test_the_replication_watermark_without_a_change(self):
        self.needs(27, [], disk={"freeSpace": {"processing": "0B", "replication": "20MiB"}})

    def test_only_the_restore_that_adds_replicas_to_a_broker(self):
        def warned_steps(brokers):
            body = {"brokers": {"count": brokers}, "partitions": {"count": 8}}
            steps = [
                {"at": "5s", "do": "takeBackup", "backup": 1},
                {**requests(f"PATCH /cluster {json.dumps(body)}")[0], "at": "20s"},
                {"at": "50s", "do": "takeBackup", "backup": 2},
                {"at": "70s", "do": "restoreBackup"},
                {"at": "90s", "do": "restoreBackup", "backup": 1},
                {"at": "110s", "do": "restoreBackup", "backup": 2},
            ]
            warnings = self.warnings(23, steps, backup={"store": "simulated"})
            return re.findall(r"step (\d) can fill a disk", warnings)

        self.assertEqual(warned_steps(8), ["4", "6"])
        self.assertEqual(warned_steps(4), ["2", "6"])

    def test_a_restore_that_does_not_use_the_last_backup(self):
        def warnings(ids, *last):
            steps = [
                {"at": "5s", "do": "takeBackup", **({"backup": 1} if ids else {})},
                {**requests(f"PATCH /cluster {body}")[0], "at": "20s"},
                {"at": "50s", "do": "takeBackup", **({"backup": 2} if ids else {})},
            ]
            backup = {"store": "simulated", "continuous": not ids}
            return self.warnings(23, [*steps, *last], backup=backup, version="8.9")

        body = '{"brokers":{"count":8},"partitions":{"count":8}}'
        restore = {"at": "70s", "do": "restoreBackup"}
        delete = {"at": "60s", "do": "deleteBackup", "backup": 2}
        self.assertIn("can fill a disk", warnings(False, restore))
        self.assertEqual(warnings(False, {**restore, "to": "6s"}), "")
        self.assertIn("can fill a disk", warnings(True, {**delete, "backup": 1}, restore))
        self.assertEqual(warnings(True, delete, restore), "")
        self.assertEqual(warnings(False, delete, restore), "")


class Costs(Operations):
    """One partition moves to three other brokers. The figures are counted again from the trace."""

    def move(self, exporter):
        steps = requests("POST /cluster/brokers [3,4,5]", start=12)
        (cost,) = self.run_one(brief("8.6", steps, "30s", exporters=[exporter]))["cluster_changes"]
        return cost

    def trace(self):
        """The seconds since the scenario began, the broker, the kind and the four numbers."""
        text = waggle("replay", "s.yaml", "--seed", "1", "--trace", code=(0, 4)).stdout
        start = float(re.search(r"([\d.]+)\] ! PHASE 1", text)[1])
        line = r"([\d.]+)\] [!.] (?:n(\d+) )?(?:p1 )?([A-Z_]+)((?: -?\d+){4})"
        for at, broker, kind, numbers in re.findall(line, text):
            yield float(at) - start, broker, kind, *map(int, numbers.split())

    @pytest.mark.slow
    def test_duplicates_and_unavailability(self):
        cost = self.move({"id": "file", "type": "ndjson"})
        files = Path().glob("out/**/partition-*.ndjson")
        rows = [json.loads(row)["position"] for f in files for row in f.read_text().splitlines()]
        self.assertGreater(len(rows), len(set(rows)))
        self.assertEqual(cost["duplicates"], len(rows) - len(set(rows)))
        leader, without_leader, errors = "0", 0, 0
        for at, broker, kind, a, _, c, _ in (event for event in self.trace() if event[0] > 12):
            if kind == "ROLE" and (a == LEADER or broker == leader):
                leader = broker if a == LEADER else None
                without_leader += at if leader else -at
            errors += kind == "REQUEST_TIMEOUT" or (kind == "REPLY" and c >> 32 != 0)
        self.assertGreater(min(without_leader, errors), 0)
        self.assertAlmostEqual(cost["without_leader_ns"] / 1e9, without_leader, delta=0.01)
        self.assertEqual(cost["failed_requests"], errors)

    @pytest.mark.slow
    def test_disk_space(self):
        cost = self.move({"id": "r", "type": "recorder"})
        sizes, before, peak = Counter(), 0, 0
        for at, broker, kind, file, size, _, _ in self.trace():
            if kind in ("DISK_RESIZE", "DISK_REMOVED") and at < 12 + cost["duration_ns"] / 1e9:
                sizes[broker, file] = size
                before = sizes.total() if at < 12 else before
                peak = max(peak, sizes.total())
        joiner = sum(size for (broker, _), size in sizes.items() if broker == "3")
        self.assertGreater(joiner, 0)
        # Only segments are counted here.
        self.assertAlmostEqual(cost["broker_extra_bytes"] / joiner, 1, delta=0.01)
        self.assertAlmostEqual(cost["cluster_extra_bytes"] / (peak - before), 1, delta=0.01)

    def test_the_charts_follow_the_replicas(self):
        file = write_scenario(brief("8.6", requests("POST /cluster/brokers [0,1,4]"), "20s"))
        waggle("run", file, "--seed", "1", "--timelines", "all", "--out", "out", code=(0, 4))
        (story,) = Path().glob("out/**/story.json")
        rows = json.loads(story.read_text())["partitions"][0]["replicas"]
        ends = {r["broker"]: [r["allocated_kib"][i] > 0 for i in (0, -1)] for r in rows}
        self.assertEqual((ends[2], ends.get(3), ends[4]), ([True, False], None, [False, True]))

    def test_duplicates_that_an_outage_delays(self):
        steps = requests("POST /cluster/brokers [3,4,5]", start=8)
        outage = {"at": "7s", "fault": "sink.down", "for": "40s"}
        run = self.run_one(brief("8.6", steps, "30s", faults=[outage]))
        self.assertGreater(run["duplicates"][0]["count"], 0)
        self.assertEqual(run["cluster_changes"][0]["duplicates"], run["duplicates"][0]["count"])


class NewPartitions(Operations):
    def test_their_records(self):
        document = brief("8.8", requests(GROW), until="30s")
        document["processes"] = [{"id": "waits", "steps": [{"message": "paid", "key": "id"}]}]
        document["workload"][0]["process"] = "waits"
        document["exporters"] = [{"id": "file", "type": "ndjson"}]
        self.run_one(document)
        logs = {1: {}, 2: {}, 3: {}}
        for file in Path().glob("out/**/partition-*.ndjson"):
            for record in map(json.loads, file.read_text().splitlines()):
                logs[record["partitionId"]][record["position"]] = record
        scale = [r["intent"] for _, r in sorted(logs[1].items()) if r["valueType"] == "SCALE"]
        each = ["MARK_PARTITION_BOOTSTRAPPED", "PARTITION_BOOTSTRAPPED"]
        self.assertEqual(scale, ["SCALE_UP", "SCALING_UP", *each, *each, "SCALED_UP"])
        only_first = {"PROCESS", "ROLE", "MESSAGE", "MESSAGE_SUBSCRIPTION"}
        for partition, log in logs.items():
            types = {record["valueType"] for record in log.values()}
            self.assertEqual(types & only_first, only_first if partition == 1 else set())
            self.assertIn("CORRELATED", {record["intent"] for record in log.values()})

    def test_backups(self):
        steps = [
            {"at": "2s", "do": "takeBackup", "backup": 1},
            *requests(GROW, start=10),
            {"at": "10500ms", "do": "takeBackup", "backup": 2},
            {"at": "30s", "do": "takeBackup", "backup": 3},
            {"at": "35s", "do": "backupStatus", "backup": 2},
            {"at": "38s", "do": "restoreBackup", "backup": 3},
            *requests("GET /cluster", start=55),
            {"at": "60s", "do": "restoreBackup", "backup": 1},
            *requests(GROW, start=75),
        ]
        got = self.responses(brief("8.8", steps, until="90s", cluster={"backup": STORE}), GAP)
        self.assertEqual([s for s, _ in got], [202, 202, 409, 202, 200, 200, 200, 200, 202])
        self.assertEqual(got[4][1]["state"], "FAILED")
        self.assertEqual(members(got[6][1]["brokers"]), [[0, 1, 2], [1, 2, 0], [2, 0, 1]])
        self.assertEqual(members(got[8][1]["currentTopology"]), [[0, 1, 2]])


class TwoRegions(Operations):
    def run_with(self, *edits, verdict="failed"):
        text = (SCENARIOS / "two-regions.yaml").read_text(encoding="utf-8")
        for old, new in edits:
            self.assertIn(old, text)
            text = text.replace(old, new)
        write("s.yaml", text)
        return self.run_file("s.yaml", verdict)

    def assert_mistake(self, reason, message, *edits):
        violations = self.run_with(*edits)["violations"]
        found = [(v["invariant"], v["reason"], v["blame"]) for v in violations]
        self.assertEqual(found, [("safe-operations", reason, "configuration")], violations)
        self.assertRegex(violations[0]["message"], message)

    @pytest.mark.slow
    def test_the_procedure_compares_the_sinks(self):
        run = self.run_with(verdict="passed")
        self.assertTrue(run["cluster_changes"][-1]["sinks_equal"])
        self.assertEqual([change["completed"] for change in run["cluster_changes"]], [True, True])

    @pytest.mark.slow
    def test_the_region_of_the_coordinator_is_lost(self):
        edits = ("broker: 1", "broker: 0"), ("broker: 3", "broker: 2"), ("[1,3]", "[0,2]")
        self.run_with(*edits, ("type: camunda", "type: elasticsearch"), verdict="passed")

    @pytest.mark.slow
    def test_no_copy(self):
        edit = ("copySink, exporter: region1, source: region0", "exporterStatus")
        self.assert_mistake("no-copy", r"^step 5 .* lacks [\d,]+ records.* differ in", edit)

    @pytest.mark.slow
    def test_a_copy_before_the_pause(self):
        self.assert_mistake("copy-before-pause", r"^step 4 .* lacks \d", ("at: 100s", "at: 82s"))

    @pytest.mark.slow
    def test_a_resume_before_the_exporter_is_enabled(self):
        self.assert_mistake("early-resume", r"^step 6 .* lacks \d", ("at: 120s", "at: 105s"))

    @pytest.mark.slow
    def test_no_initialize_from(self):
        edits = (", initializeFrom: region0", ""), ("type: camunda", "type: elasticsearch")
        self.assert_mistake("no-initialize-from", r"^step 5 .* differ in \d", *edits)

    @pytest.mark.slow
    def test_no_disabling(self):
        edit = ("disableExporter, exporter: region1", "exporterStatus")
        self.assert_mistake("not-disabled", r"^step 1 .* kept up to [1-9]", edit)

    @pytest.mark.slow
    def test_old_volumes(self):
        edit = ("broker.wipe", "broker.kill")
        self.assert_mistake("old-volumes", r"^step 7 added 2 brokers .* 4 outdated replicas", edit)

    @pytest.mark.slow
    def test_a_region_that_was_only_cut_off(self):
        edit = ("broker.wipe", "network.partition")
        self.assert_mistake("old-volumes", r"^step 7 added 2 brokers .* 4 outdated replicas", edit)

    @pytest.mark.slow
    def test_no_enabling(self):
        edit = ("enableExporter, exporter: region1, initializeFrom: region0", "exporterStatus")
        self.assert_mistake("not-enabled", r"^step 7 .* lacks \d", edit)

    @pytest.mark.slow
    def test_disabling_again_does_not_hide_a_mistake(self):
        again = ("expect:", "  - { at: 150s, do: disableExporter, exporter: region1 }\nexpect:")
        self.assert_mistake("copy-before-pause", r"^step 4 ", ("at: 100s", "at: 82s"), again)

    @pytest.mark.slow
    def test_a_flush_after_the_copy(self):
        slow = ("type: camunda", "type: camunda, args: { bulk: { delay: 5 } }")
        self.assert_mistake("sinks-differ", r"^step 4 .* differ in", slow, ("100s", "90050ms"))
