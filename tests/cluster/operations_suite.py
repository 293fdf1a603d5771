"""Retention, the management API and upgrades in versions 8.6 to 8.10."""

import json
import sys
import unittest

import built
import pytest
from commands import run_result, waggle, write, write_scenario

HOST = f"import sys; sys.path.append({str(built.ROOT / 'tests/kit')!r}); import host"
FIXTURES = built.file("tests/conformance/fixtures")
GAP = "incomplete"  # the verdict of a run with a step that fails on purpose
STORE = {"store": "simulated"}

# Stores its metadata in the format that its first argument names, and reads those that follow.
COUNTER = """
writes, reads = sys.argv[1], sys.argv[1:]
def respond(call):
    reply = {}
    if call["do"] == "configure" and call["args"].get("invalid"):
        reply.update(result="retry", reason="invalid arguments")
    elif call["do"] == "configure":
        reply["features"] = ["instances"]
        reply["actions"] = [{"do": "filter", "recordTypes": ["EVENT"], "valueTypes": ["JOB"]}]
    elif call["do"] == "open":
        if writes == "crashes" and call["metadata"] is not None:
            sys.exit("unknown format")
        if call["metadata"] not in [None, *reads]:
            reply.update(result="retry", reason="cannot open")
    elif call["do"] == "export":
        position = call["record"]["position"]
        reply["actions"] = [{"do": "ack", "position": position, "metadata": writes}]
    return reply
host.serve_calls(respond)
"""

# Appends positions to the file that its first argument names; the second says how it purges.
FILES = """
path, mode = sys.argv[1:]
def respond(call):
    reply = {}
    if call["do"] == "configure":
        reply["features"] = [] if mode == "absent" else ["purge"]
        reply["actions"] = [{"do": "filter", "recordTypes": ["EVENT"], "valueTypes": ["JOB"]}]
    elif call["do"] == "purge" and mode == "all":
        open(path, "w").close()
    elif call["do"] == "export":
        record = call["record"]
        with open(path, "a") as rows:
            print(record["partitionId"], record["position"], file=rows)
        reply["actions"] = [{"do": "ack", "position": record["position"]}]
    return reply
host.serve_calls(respond)
"""


def scenario(version, steps=(), until="10s", rate="2/s", cluster=None, **keys):
    return {
        "apiVersion": "waggle/v1alpha1",
        "name": "operations",
        "cluster": {**({"version": version} if version else {}), **(cluster or {})},
        "workload": [{"process": "one-task", "rate": rate, "until": until}],
        "exporters": [{"id": "r", "type": "recorder"}],
        "steps": list(steps),
        **keys,
    }


def requests(*calls, start=2):
    """Steps for "METHOD /path" or "METHOD /path BODY", one a second."""
    steps = []
    for i, call in enumerate(calls):
        method, path, *body = call.split(" ", 2)
        steps.append({"at": f"{start + i}s", "do": "request", "request": f"{method} {path}"})
        steps[-1].update({"body": body[0]} if body else {})
    return steps


def restarts(start):
    return [
        {
            "at": f"{start + 8 * i}s",
            "fault": "broker.stop",
            "target": {"broker": 2 - i},
            "for": "2s",
        }
        for i in range(3)
    ]


class Operations(unittest.TestCase):
    def run_file(self, file, verdict="passed", out="out"):
        code = {"passed": 0, GAP: 4}.get(verdict, 1)
        return run_result(file, "--shrink", "off", "--out", out, code=code)

    def run_one(self, document, verdict="passed"):
        return self.run_file(write_scenario(document), verdict)

    def report(self):
        words = ("--seed", 1, "--shrink", "off", "--out", "text")
        return waggle("run", "s.yaml", *words, code=(0, 1, 4)).stdout

    def responses(self, document, verdict="passed"):
        """Status and parsed body of each step."""
        answers = sorted(self.run_one(document, verdict)["answers"], key=lambda one: one["step"])
        return [
            (a["status"], json.loads(a["body"]) if a["body"][:1] in ("{", "[") else a["body"])
            for a in answers
        ]

    def assert_rejected(self, document, message):
        done = waggle("check", write_scenario(document), code=2)
        self.assertIn(message, done.stderr + done.stdout)


class Retention(Operations):
    def removed(self, version):
        faults = [{"at": "5s", "fault": "exporter.unconfigure", "exporter": "r"}, *restarts(10)]
        document = scenario(
            version, until="200s", cluster={"logSegmentSize": "128KiB"}, faults=faults
        )
        document["exporters"].append({"id": "stays", "type": "recorder"})
        return self.run_one(document)

    @pytest.mark.slow
    @pytest.mark.details
    def test_a_removed_exporter_holds_the_log_and_misses_nothing(self):
        run = self.removed("8.8")
        self.assertEqual(run.get("not_checked", []), [])
        for replica in run["retention"]:
            self.assertEqual(replica["peak"]["held_by"], "r")
            self.assertTrue(replica["peak"]["removed_from_configuration"])
        self.assertIn("held by r, which was removed from the configuration", self.report())

    @pytest.mark.slow
    def test_it_does_not_before_8_8(self):
        run = self.removed("8.7")
        self.assertGreater(run["figures"]["missed"], 0)
        self.assertFalse(
            any("removed_from_configuration" in replica["peak"] for replica in run["retention"])
        )

    def test_it_holds_the_log_again_after_a_deletion_and_a_return(self):
        away = {"fault": "exporter.unconfigure", "exporter": "r", "for": "40s"}
        faults = [
            {"at": "5s", **away},
            {"at": "90s", **away},
            *restarts(10),
            *restarts(50),
            *restarts(95),
        ]
        steps = [
            *requests("DELETE /exporters/r", start=2),
            *requests(
                "DELETE /exporters/r?dryRun=true", "GET /exporters", "DELETE /exporters/r", start=35
            ),
            *requests("GET /exporters", "GET /cluster", "DELETE /exporters/r", start=42),
            *requests("GET /exporters", start=80),
            *requests("GET /exporters", start=125),
        ]
        got = self.responses(scenario("8.9", steps, until="130s", rate="1/s", faults=faults), GAP)
        self.assertEqual(
            [status for status, _ in got], [400, 202, 200, 202, 200, 200, 400, 200, 200]
        )
        states = [[entry["status"] for entry in got[i][1]] for i in (2, 4, 7, 8)]
        self.assertEqual(states, [["CONFIG_NOT_FOUND"], [], ["ENABLED"], ["CONFIG_NOT_FOUND"]])
        self.assertEqual(got[5][1]["lastChange"]["id"], got[3][1]["changeId"])

    @pytest.mark.slow
    @pytest.mark.details
    def test_continuous_backups_without_a_backup_fill_the_disk(self):
        cluster = {
            "backup": {**STORE, "continuous": True},
            "logSegmentSize": "128KiB",
            "disk": {"size": "3MiB"},
        }
        run = self.run_one(scenario("8.9", until="3m", cluster=cluster), "failed")
        self.assertEqual({violation["blame"] for violation in run["violations"]}, {"configuration"})
        self.assertIn("continuous backups hold the log", run["violations"][0]["message"])
        self.assertIn("held for the next continuous backup", self.report())

    def test_older_versions_are_rejected(self):
        continuous = {"backup": {**STORE, "continuous": True}}
        self.assert_rejected(
            scenario("8.8", cluster=continuous), "version 8.8 has no continuous backups"
        )
        self.assert_rejected(
            scenario(None, cluster=continuous), "version 8.6 has no continuous backups"
        )
        self.assert_rejected(
            scenario("8.9", cluster={"backup": {"continuous": True}}), "needs `store`"
        )
        delete = {"at": "1s", "do": "deleteExporter", "exporter": "r"}
        self.assert_rejected(scenario("8.7", [delete]), "version 8.7 has no `deleteExporter`")


class Api(Operations):
    def ask(self, version, *calls, backup=STORE, verdict="passed", **keys):
        return self.responses(
            scenario(version, requests(*calls), cluster={"backup": backup}, **keys), verdict
        )

    @pytest.mark.slow
    def test_routes_of_each_version(self):
        calls = [
            "POST /exporting/resume",
            "GET /backups",
            "GET /backupRuntime",
            "GET /backupRuntime/state",
            "DELETE /exporters/r",
            "GET /exporters/r",
            "GET /health",
        ]
        for version, statuses in {
            None: [204, 200, 404, 404, 404, 404, 200],
            "8.7": [200, 200, 404, 404, 404, 404, 200],
            "8.8": [200, 404, 200, 400, 400, 404, 200],
            "8.10": [200, 404, 200, 200, 400, 404, 200],
        }.items():
            with self.subTest(version):
                got = self.ask(version, *calls, verdict=GAP)
                self.assertEqual([status for status, _ in got], statuses)

    def test_the_backup_guide(self):
        for version, path in ("8.6", "/backups"), ("8.8", "/backupRuntime"):
            calls = (
                "POST /exporting/pause?soft=true",
                f'POST {path} {{"backupId":7}}',
                f"GET {path}/7",
            )
            paused, begun, (_, backup) = self.ask(version, *calls)
            self.assertEqual(
                (paused[1]["status"], begun[0], backup["state"]), (204, 202, "COMPLETED")
            )
            self.assertEqual(backup["details"][0]["brokerVersion"], version + ".0")

    def test_prefixes(self):
        takes = [f'POST /backupRuntime {{"backupId":{n}}}' for n in (1, 10, 21, 105)]
        lists = [
            f"GET /backupRuntime/{pattern}"
            for pattern in ("10*", "1*", "*", "3*", "01*", "1*5*", "x*")
        ]
        got = self.ask("8.10", *takes, *lists, verdict=GAP)
        self.assertEqual([body["backupId"] for _, body in got[:4]], [1, 10, 21, 105])
        listed = [[backup["backupId"] for backup in body] for _, body in got[4:9]]
        self.assertEqual(listed, [[10, 105], [1, 10, 105], [1, 10, 21, 105], [], []])
        self.assertEqual([status for status, _ in got[9:]], [400, 400])

    @pytest.mark.slow
    def test_state_of_continuous_backups(self):
        take, snapshot, state = (
            "POST /backupRuntime",
            "POST /partitions/takeSnapshot",
            "GET /backupRuntime/state",
        )
        got = self.ask(
            "8.10",
            *(take + ' {"backupId":9}', take, snapshot, take + " {}", snapshot, take, state),
            *("DELETE /backupRuntime/2", state, "DELETE /backupRuntime/state", state),
            "POST /backupRuntime/state/sync",
            backup={**STORE, "continuous": True},
            verdict=GAP,
        )
        self.assertEqual([got[0][0], *(got[i][1]["backupId"] for i in (1, 3, 5))], [400, 1, 2, 3])

        def ranges(i):
            return [
                (r["start"]["checkpointId"], r["end"]["checkpointId"]) for r in got[i][1]["ranges"]
            ]

        self.assertEqual(
            [ranges(i) for i in (6, 8, 10, 11)], [[(1, 3)], [(1, 1), (3, 3)], [], [(1, 1), (3, 3)]]
        )
        latest = got[6][1]["backupStates"][0]
        self.assertEqual(latest["checkpointId"], 3)
        self.assertTrue(1 < latest["firstLogPosition"] < latest["checkpointPosition"])

    @pytest.mark.slow
    def test_flow_control(self):
        post = "POST /flowControl "
        steps = requests(
            post
            + '{"write":{"enabled":true,"limit":300,"rampUp":"PT2S",'
            + '"throttling":{"resolution":0.5}}}',
            post + '{"write":{"limit":"high"}}',
            post + '{"write":{"throttling":{"enabled":true,"minimumLimit":301}}}',
            post + '{"request":{"enabled":false}}',
            post + "[",
            "GET /flowControl",
        ) + requests("GET /flowControl", start=45)
        document = scenario("8.8", steps, until="45s", rate="1/s", faults=restarts(10))
        got = self.responses(document, GAP)
        self.assertEqual([status for status, _ in got], [200, 400, 500, 501, 400, 200, 200])
        changed, restarted = (got[i][1]["1"]["writeRateLimit"] for i in (5, 6))
        self.assertEqual(
            (changed["limit"], changed["rampUp"], changed["throttling"]["resolution"]),
            (300, 2, 0.5),
        )
        self.assertEqual((changed["enabled"], restarted["enabled"]), (True, False))

    def test_a_low_write_limit_does_not_count_the_first_commands_of_a_partition(self):
        cluster = {"partitions": 2, "flowControl": {"write": {"enabled": True, "limit": 20}}}
        run = self.run_one(scenario("8.8", until="3s", cluster=cluster), GAP)
        self.assertEqual(run["violations"], [])

    def test_malformed_durations_are_rejected(self):
        texts = ("PT", "PTS", "PT0X", "PT-5X", "PT0x10S", "PT1.2.3S", "PT31M", "PT1.5M")
        calls = [f'POST /flowControl {{"write":{{"rampUp":"{text}"}}}}' for text in texts]
        *bad, good = self.ask("8.8", *calls, verdict=GAP)
        self.assertEqual({status for status, _ in bad}, {400})
        self.assertEqual(good[1]["1"]["writeRateLimit"]["rampUp"], 90)

    def test_a_pending_change_lists_its_operations(self):
        steps = requests("POST /exporters/r/disable")
        steps.append({"at": "2200ms", "do": "request", "request": "GET /cluster"})
        (_, plan), (_, cluster) = self.responses(scenario("8.8", steps))
        self.assertEqual(len(plan["plannedChanges"]), 3)
        self.assertEqual(
            cluster["pendingChange"],
            {
                "id": plan["changeId"],
                "status": "IN_PROGRESS",
                "completed": [],
                "pending": plan["plannedChanges"],
            },
        )

    def test_health_and_cluster_while_broker_0_is_down(self):
        kill = {"at": "3500ms", "fault": "broker.kill", "target": {"broker": 0}, "for": "5s"}
        got = self.ask("8.8", *["GET /health", "GET /cluster"] * 2, faults=[kill], verdict=GAP)
        self.assertEqual([status for status, _ in got], [200, 200, None, 502])
        self.assertEqual(got[0][1], {"status": "UP"})
        self.assertEqual([broker["id"] for broker in got[1][1]["brokers"]], [0, 1, 2])

    def test_zones_and_physical_tenants_are_not_simulated(self):
        got = self.ask(
            "8.10",
            "PUT /cluster/partition-distribution",
            "PUT /cluster/zones",
            "GET /backupRuntime/state?x=1&physicalTenant=blue",
            "GET /backupRuntime?physicalTenant=default",
            verdict=GAP,
        )
        self.assertEqual([status for status, _ in got], [501, 501, 501, 200])
        self.assertIn("does not simulate named zones", got[1][1]["message"])
        self.assertIn("physical tenants", got[2][1]["message"])
        step = [{"at": "2s", "do": "scaleBrokers"}]
        self.assert_rejected(scenario("8.10", step), "use `do: request` with `PATCH /cluster`")


class Upgrade(Operations):
    def counter(self, *builds, verdict="passed"):
        """Each build is the list of COUNTER's arguments, or the keys of `build`."""
        write("counter.py", HOST + COUNTER)
        first, *later = (
            {"command": [sys.executable, "-BS", "counter.py", *build]}
            if isinstance(build, list)
            else build
            for build in builds
        )
        steps = [{"at": "15s", "do": "upgrade", "exporter": "c", "build": build} for build in later]
        exporters = [{"id": "c", "type": "stdio", **first}]
        document = scenario(
            "8.8", steps, until="70s", rate="10/m", exporters=exporters, verify="brief"
        )
        document["tolerate"] = [{"untested": "unchecked-output", "reason": "it has only metadata"}]
        return document if verdict is None else self.run_one(document, verdict)

    @pytest.mark.slow
    def test_brokers_restart_from_the_highest_id_down(self):
        steps = [{"at": "2s", "do": "upgrade", "version": "8.8"}]
        steps += requests("GET /backupRuntime") + requests("GET /backupRuntime", start=30)
        document = scenario("8.7", steps, cluster={"backup": STORE})
        self.assertEqual([status for status, _ in self.responses(document, GAP)], [200, 404, 200])
        trace = waggle("replay", "s.yaml", "--seed", "1", "--trace", code=4).stdout
        lines = [line.split("]")[1].split() for line in trace.splitlines() if " BROKER_" in line]
        events = [
            f"{words[1]} {next(word for word in words if word.startswith('BROKER_'))}"
            for words in lines
        ]
        self.assertEqual(
            events[3:9], [f"n{n} BROKER_{what}" for n in (2, 1, 0) for what in ("END", "START")]
        )

    def test_a_cluster_without_a_version_responds_as_the_one_it_is_upgraded_to(self):
        steps = [{"at": "3s", "do": "upgrade", "version": "8.7"}]
        steps += requests("POST /exporting/resume") + requests("POST /exporting/resume", start=40)
        got = self.responses(scenario(None, steps))
        self.assertEqual([status for status, _ in got], [200, 204, 200])

    @pytest.mark.slow
    def test_a_build_that_reads_old_metadata_passes_and_replays(self):
        run = self.counter(["one"], ["two", "one"], {"args": {"x": 1}})
        self.assertNotIn("exporter-upgrade", json.dumps(run.get("not_checked", [])))
        self.assertEqual([answer["status"] for answer in run["answers"]], [200, 200])
        self.assertEqual(
            self.run_file("out/scenarios/operations.yaml", out="again")["hash"], run["hash"]
        )

    @pytest.mark.slow
    def test_a_build_that_cannot_read_old_metadata_fails(self):
        first = self.counter(["one"], ["two"], verdict="failed")["violations"][0]
        self.assertEqual((first["invariant"], first["blame"]), ("exporter-upgrade", "plugin"))
        self.assertIn("the metadata that its predecessor stored (`one`)", first["message"])

    @pytest.mark.slow
    def test_a_build_fails_even_if_it_opens_once_the_old_metadata_is_lost(self):
        document = self.counter(["one"], ["two"], verdict=None)
        document["steps"] += [
            {"at": "60s", "do": "disableExporter", "exporter": "c"},
            {"at": "65s", "do": "enableExporter", "exporter": "c"},
        ]
        violations = self.run_one(document, "failed")["violations"]
        self.assertEqual([each["invariant"] for each in violations], ["exporter-upgrade"])

    def shared_object(self, args, verdict="passed"):
        old, new = (str(FIXTURES / f"libfixture_format_{name}.so") for name in ("one", "two"))
        build = {"path": new, "args": args}
        steps = [{"at": "15s", "do": "upgrade", "exporter": "c", "build": build}]
        exporters = [{"id": "c", "path": old}]
        return self.run_one(
            scenario("8.8", steps, until="70s", rate="10/m", exporters=exporters), verdict
        )

    def test_a_shared_object_that_reads_old_metadata_passes(self):
        run = self.shared_object({"readsAnyFormat": True})
        self.assertEqual(run.get("not_checked", []), [])
        self.assertIn("read old metadata", json.dumps(run["logs"]))

    @pytest.mark.slow
    def test_a_shared_object_that_cannot_read_old_metadata_fails(self):
        first = self.shared_object({}, "failed")["violations"][0]
        self.assertEqual((first["invariant"], first["blame"]), ("exporter-upgrade", "plugin"))
        self.assertIn("the metadata that its predecessor stored (`one`)", first["message"])

    @pytest.mark.slow
    def test_a_crash_on_old_metadata_says_so(self):
        first = self.counter(["one"], ["crashes"], verdict="failed")["violations"][0]
        self.assertEqual(first["invariant"], "plugin-crash")
        self.assertIn("the metadata that its predecessor stored", first["message"])

    def test_invalid_arguments_of_a_build_stop_the_run_before_it_starts(self):
        document = self.counter(["one"], {"args": {"invalid": True}}, verdict=None)
        done = waggle("run", write_scenario(document), "--seed", "1", "--out", "out", code=2)
        self.assertIn("after the upgrade of step 1", done.stderr)

    def test_impossible_upgrades_are_rejected(self):
        def upgrades(*keys):
            return scenario("8.8", [{"at": "5s", "do": "upgrade", **each} for each in keys])

        for keys, message in (
            ([{"version": "8.10"}], "from version 8.8 to 8.10 skips a version"),
            ([{"version": "8.6"}], "cannot go back from version 8.8 to 8.6"),
            ([{"version": "8.9"}, {"version": "8.9"}], "already runs version 8.9"),
            ([{"version": "8.9"}, {"version": "8.10", "at": "1s"}], "in the order of their times"),
            ([{}], "needs a `version`, or an `exporter` and its new `build`"),
            ([{"exporter": "r", "build": {"type": "ndjson"}}], "cannot change the `type`"),
            ([{"exporter": "r", "build": {"sink": {}}}], "cannot change an exporter's `sink`"),
            ([{"exporter": "r", "build": {"arg": {}}}], "steps[0].build.arg: unknown key"),
            ([{"exporter": "r", "build": "v2.jar"}], "mapping"),
        ):
            with self.subTest(keys):
                self.assert_rejected(upgrades(*keys), message)


class Purge(Operations):
    @pytest.mark.slow
    def test_partitions_start_empty_and_settings_stay(self):
        steps = requests(
            "POST /exporters/off/disable",
            *["GET /partitions"] * 2,
            "POST /cluster/purge?dryRun=true",
            start=20,
        )
        for call in (
            "POST /cluster/purge",
            "POST /cluster/purge",
            "GET /cluster",
            "POST /exporters/r/disable",
        ):
            steps += requests(call, start=25)
        steps += requests("GET /cluster", "GET /partitions", "GET /exporters", start=35)
        steps += requests("POST /exporters/off/enable", start=40)
        document = scenario("8.8", steps, until="20s", rate="5/s")
        document["exporters"].append({"id": "off", "type": "recorder"})
        got = self.responses(document, GAP)
        statuses = [202, 200, 200, 202, 202, 409, 200, 409, 200, 200, 200, 202]
        self.assertEqual([status for status, _ in got], statuses)
        disabled, purged, enabled = (got[i][1]["changeId"] for i in (0, 4, 11))
        self.assertTrue(disabled < purged < enabled)
        self.assertEqual(got[6][1]["pendingChange"]["id"], purged)
        self.assertEqual(got[6][1]["pendingChange"]["pending"], got[4][1]["plannedChanges"])
        self.assertEqual(got[8][1]["lastChange"]["id"], purged)
        before, after = (got[i][1]["1"]["processedPosition"] for i in (2, 9))
        self.assertLess(after, before / 4)
        self.assertEqual([entry["status"] for entry in got[10][1]], ["ENABLED", "DISABLED"])

    def test_the_dry_run_of_the_documentation_only_shows_the_plan(self):
        steps = requests("POST /cluster/purge?dry-run=true") + requests("GET /cluster", start=9)
        one = {"brokers": 1, "replicationFactor": 1}
        (status, plan), (_, cluster) = self.responses(scenario("8.8", steps, cluster=one))
        self.assertEqual((status, list(cluster)), (202, ["version", "brokers"]))
        replica = {"brokerId": 0, "partitionId": 1, "brokers": []}
        self.assertEqual(
            plan["plannedChanges"],
            [
                {"operation": "PARTITION_LEAVE", **replica},
                {"operation": "DELETE_HISTORY", "brokers": []},
                {"operation": "PARTITION_BOOTSTRAP", "priority": 1, **replica},
            ],
        )

    def purge_files(self, mode, verdict="passed"):
        write("files.py", HOST + FILES)
        exporter = {
            "id": "f",
            "type": "stdio",
            "command": [sys.executable, "-BS", "files.py", "${run.folder}/rows", mode],
            "sink": {"contents": "cat ${run.folder}/rows || true", "fileTracing": "off"},
        }
        steps = [{"at": "10s", "do": "purge"}]
        document = scenario("8.8", steps, until="20s", exporters=[exporter], verify="brief")
        return self.run_one(document, verdict)

    @pytest.mark.slow
    def test_an_exporter_that_purges_its_storage_passes(self):
        unchecked = [entry["check"] for entry in self.purge_files("all").get("not_checked", [])]
        self.assertNotIn("exporter-purge", unchecked)
        self.assertNotIn("ack-soundness", unchecked)

    @pytest.mark.slow
    def test_an_exporter_that_leaves_records_fails(self):
        violations = self.purge_files("nothing", "failed")["violations"]
        self.assertEqual([violation["invariant"] for violation in violations], ["exporter-purge"])

    @pytest.mark.slow
    def test_an_exporter_without_purge_is_not_checked(self):
        unchecked = [entry["check"] for entry in self.purge_files("absent", GAP)["not_checked"]]
        self.assertIn("exporter-purge", unchecked)

    @pytest.mark.slow
    def test_what_is_not_simulated_is_rejected(self):
        purge = [{"at": "5s", "do": "purge"}]
        self.assert_rejected(scenario("8.7", purge), "version 8.7 has no `purge`")
        self.assertEqual(
            self.responses(scenario("8.7", requests("POST /cluster/purge")), GAP)[0][0], 404
        )
        service = {
            "services": [{"id": "t", "type": "ring"}],
            "exporters": [{"id": "r", "type": "recorder", "sink": {"service": "t"}}],
        }
        self.assert_rejected(scenario("8.8", purge, **service), "`purge` is not simulated")
        got = self.responses(scenario("8.8", requests("POST /cluster/purge"), **service), GAP)
        self.assertEqual(got[0][0], 501)
        backup = [{"at": "2s", "do": "takeBackup", "backup": 1}, *purge]
        backup.append({"at": "20s", "do": "restoreBackup", "backup": 1})
        got = self.responses(scenario("8.8", backup, cluster={"backup": STORE}), GAP)
        self.assertEqual(got[2], (500, "restoring a backup from before a purge is not simulated"))
