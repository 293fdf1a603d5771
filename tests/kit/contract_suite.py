"""The exporter contract of each version of Zeebe, and --zeebe-version."""

import json
import sys
import unittest
from pathlib import Path

import commands
import pytest
from bench import BUGGY, ROOT, built, inline, short_scenario

LOAN = ROOT / "scenarios/processes/loan.bpmn"
SOURCE = ROOT / "tests/kit/contract.c"
CASES = "accept-intent,accept-record,replay,reopen,strict-configuration,context,purge"


def program(args=""):
    return (
        *("--args", f'{{ file: "${{run.folder}}/records", {args} }}'),
        *("--", sys.executable, ROOT / "tests/kit/contract_program.py"),
    )


class Contract(unittest.TestCase):
    def marks(self, code, version, only, *words):
        usual = ("--leaks", "ignore", "--shrink", "off", "-j1")
        words = ("--zeebe-version", version, "--only", only, *usual, *words)
        return {
            one["name"]: one for one in commands.report("test", *words, code=code)["situations"]
        }

    def verdicts(self, *words):
        return {one["verdict"] for one in self.marks(0, "8.10", CASES, *words).values()}

    def run_once(self, code, version, args, more="", keys=""):
        cluster = f'version: "{version}", brokers: 1, replicationFactor: 1, logSegmentSize: 64KiB'
        path = short_scenario(f'path: "{built(SOURCE)}", args: {{ {args} }}{keys}', more, cluster)
        return commands.run_result(path, code=code)

    @pytest.mark.slow
    def test_a_correct_plugin_passes_in_process_and_isolated(self):
        self.assertEqual(self.verdicts(built(SOURCE)), {"passed"})
        isolated = short_scenario(f'path: "{built(SOURCE)}", isolate: process')
        self.assertEqual(self.verdicts(isolated), {"passed"})

    @pytest.mark.slow
    def test_a_plugin_without_purge_runs_with_8_10_in_process_and_isolated(self):
        for more in "", ", isolate: process":
            target = short_scenario(f'path: "{built(BUGGY)}", args: {{ bug: none }}{more}')
            marks = self.marks(0, "8.10", "restart,purge", target)
            self.assertEqual(marks["restart"]["verdict"], "passed")
            self.assertRegex(marks["purge"]["happened"], "does not use purge: .* outlives")

    def test_the_newer_metadata_of_a_record_reaches_the_plugin(self):
        record = {"valueType": "JOB", "intent": "CREATED", "value": {}, "brokerVersion": "8.10.0"}
        record |= {"batchOperationReference": 7, "agent": {"elementId": "assistant"}}
        record |= {"requestChannelType": "MCP", "requestToolName": "search"}
        for keys in "", ", isolate: process":
            records = f"records: [{{ json: '{json.dumps(record)}' }}]"
            run = self.run_once(0, "8.10", "", records, keys)
            self.assertEqual(run["counters"]["metric.mine.annotated"], 1)

    @pytest.mark.slow
    def test_the_templates_purge(self):
        template = ROOT / "exporters/template"
        python = ("--", sys.executable, template / "python/exporter.py")
        for target in (built(template / "exporter.c"),), python:
            self.assertEqual(self.marks(0, "8.8", "purge", *target)["purge"]["verdict"], "passed")

    @pytest.mark.slow
    def test_a_purge_must_work_without_open_and_repeatedly(self):
        """table/cases.tsv has a defect for each of the other cases."""
        for bug in ("purge-needs-open", "purges-once"):
            with self.subTest(bug):
                mark = self.marks(1, "8.10", "purge", built(SOURCE), "--args", f"bug: {bug}")
                self.assertEqual(mark["purge"]["invariant"], "exporter-purge")
                self.assertIn("blame: plugin", mark["purge"]["happened"])

    @pytest.mark.slow
    def test_a_correct_program_passes_and_its_purge_is_checked_in_its_storage(self):
        contents = ("--contents", 'cat "${run.folder}/records"')
        self.assertEqual(self.verdicts(*contents, *program()), {"passed"})
        mark = self.marks(1, "8.10", "purge", *contents, *program("bug: own-partition"))["purge"]
        self.assertIn("still holds records", mark["happened"])
        mark = self.marks(4, "8.10", "purge", *program())["purge"]
        self.assertTrue(mark["applies"])
        self.assertEqual(mark["option"], "--contents COMMAND")  # its files rule out --database

    def test_a_case_is_skipped_if_the_exporter_or_the_version_lacks_its_capability(self):
        for mark in self.marks(4, "8.10", CASES, "faulty").values():
            self.assertRegex(mark["happened"], "^the exporter (does not|did not|re\\w+ no)")
        marks = self.marks(4, "8.6", "purge,reopen", "recorder")
        self.assertIn("--zeebe-version 8.8 tests it", marks["purge"]["happened"])
        self.assertIn("--zeebe-version 8.10 tests it", marks["reopen"]["happened"])

    @pytest.mark.slow
    def test_an_older_version_ignores_capabilities_and_says_so(self):
        outage = "faults: [{ at: 3s, fault: sink.down, for: 3s }]"
        newer = {"acceptRecord", "requestReplay", "reopen", "strictConfiguration", "context"}
        for version, missing in ("8.6", newer | {"acceptIntent"}), ("8.8", newer), ("8.10", set()):
            run = self.run_once(0, version, "mode: tolerant from-start", outage)
            self.assertEqual({entry["check"] for entry in run.get("not_checked", [])}, missing)
            self.assertEqual("exporter.reopens" in run["counters"], version == "8.10")

    @pytest.mark.slow
    def test_an_exporter_that_relies_on_a_missing_filter_is_not_blamed(self):
        violations = self.run_once(1, "8.6", "")["violations"]
        self.assertEqual({each["blame"] for each in violations}, {"configuration"})
        self.assertIn("acceptIntent needs Zeebe 8.7", violations[0]["message"])

    def test_an_unknown_argument_stops_only_a_broker_of_8_10(self):
        words = ("plugin", "info", built(SOURCE), "--args", "typo: 1", "--zeebe-version")
        self.assertIn("strictConfiguration", commands.waggle(*words, "8.9").stdout)
        self.assertIn('unknown argument "typo"', commands.waggle(*words, "8.10", code=2).stderr)

    def test_filtering_a_position_that_recurs_after_a_purge_is_no_violation(self):
        steps = "steps: [{ at: 20s, do: takeSnapshot }, { at: 25s, do: purge }]"
        path = commands.write_scenario(
            'cluster: { version: "8.10", brokers: 1, replicationFactor: 1,'
            " logSegmentSize: 64KiB }\n"
            "workload: [{ process: one-task, rate: 2/s, until: 30s, variables: 16B }]\n"
            f'exporters: [{{ id: mine, path: "{built(SOURCE)}" }}]\n{steps}\n'
        )
        run = commands.run_result(path)
        self.assertEqual(run["duplicates"][0]["count"], 0)

    @pytest.mark.slow
    def test_a_replay_has_its_own_cause_and_is_refused_after_compaction(self):
        restart = "faults: [{ at: 5s, fault: broker.stop, target: all, for: 1s }]\n"
        snapshot = "steps: [{ at: 4s, do: takeSnapshot }]"
        run = self.run_once(0, "8.10", "mode: from-start", restart + snapshot.replace("4s", "1s"))
        self.assertGreater(run["duplicates"][0]["causes"]["replay"], 0)
        self.assertNotIn("exporter.replaysRefused", run["counters"])
        restart = restart.replace("5s", "30s, idleCluster: true")
        snapshot = snapshot.replace("4s", "20s")
        run = self.run_once(0, "8.10", "mode: from-start", restart + snapshot)
        self.assertNotIn("replay", run["duplicates"][0]["causes"])
        self.assertEqual(run["counters"]["exporter.replaysRefused"], 1)


# Stores jobs in the search service with its own client. Its argument is its purge's query.
SEARCH_PROGRAM = """
import host, json, urllib.request
def post(path, body):
    headers = {"Content-Type": "application/json"}
    urllib.request.urlopen(urllib.request.Request(sys.argv[1] + path, body.encode(), headers))
def respond(call):
    reply = {}
    if call["do"] == "configure":
        reply["features"] = ["purge", "instances"]
        reply["actions"] = [{"do": "filter", "recordTypes": ["EVENT"], "valueTypes": ["JOB"]}]
    elif call["do"] == "export":
        record = call["record"]
        path = "/jobs/_doc/{partitionId}-{position}?refresh=true".format(**record)
        post(path, json.dumps(record))
        reply["actions"] = [{"do": "ack", "position": record["position"]}]
    elif call["do"] == "purge":
        post("/jobs/_delete_by_query?refresh=true", '{"query": %s}' % sys.argv[2])
    return reply
host.serve_calls(respond)
"""


class PurgeOfSinks(unittest.TestCase):
    def run_once(self, code, service, exporters, **keys):
        scenario = {
            "cluster": {"version": "8.8", "brokers": 1, "replicationFactor": 1, "partitions": 2},
            "workload": [{"process": "one-task", "rate": "2/s", "until": "12s", "trickle": "2s"}],
            "services": [{"id": "db", "type": service}] if service else [],
            "exporters": [
                {"id": f"e{number}", **({"sink": {"service": "db"}} if service else {}), **each}
                for number, each in enumerate(exporters)
            ],
            "verify": "brief",
            **keys,
        }
        path = commands.write_scenario(scenario, "purge.yaml")
        return commands.run_result(path, "--out", service or "out", code=code)

    def test_exporters_empty_their_service_during_a_run_and_after_it(self):
        recorder = {"type": "recorder"}
        template = {"path": str(built(ROOT / "exporters/template/exporter.c"))}
        for service, exporters in {
            "search": [template, {"type": "elasticsearch"}, {"type": "camunda"}],
            "table": [recorder, recorder],
            "topic": [recorder],
        }.items():
            with self.subTest(service):
                steps = [{"at": "6s", "do": "purge"}]
                run = self.run_once(0, service, exporters, steps=steps, contract="purge")
                self.assertEqual(run["counters"]["exporter.purgesChecked"], 2 * len(exporters))
                self.assertGreater(run["counters"]["service.db.records"], 0)
                self.assertEqual(run["counters"]["service.db.lost"], 0)

    @pytest.mark.slow
    def test_a_purge_over_http_must_delete_the_records_of_all_partitions(self):
        for code, query in (0, {"match_all": {}}), (1, {"term": {"partitionId": 1}}):
            command = inline(SEARCH_PROGRAM, "${sink.url}", json.dumps(query))
            exporter = {"type": "stdio", "command": command}
            run = self.run_once(code, "search", [exporter], contract="purge")
            self.assertEqual(run["counters"].get("exporter.purgesChecked", 0), 1 - code)
            found = [each["invariant"] for each in run.get("violations", [])]
            self.assertEqual(found, ["exporter-purge"] * code)

    def test_ndjson_deletes_its_files(self):
        run = self.run_once(0, None, [{"type": "ndjson"}], steps=[{"at": "6s", "do": "purge"}])
        self.assertEqual(run["counters"]["exporter.purgesChecked"], 1)
        (written,) = Path.cwd().glob("out/**/partition-1.ndjson")
        positions = [json.loads(line)["position"] for line in written.read_text().splitlines()]
        self.assertEqual(positions.count(1), 1)


class VersionOption(unittest.TestCase):
    def card_version(self, *words):
        card = commands.report("test", *words, "--only", "steady", "--out", "out")
        written = Path("out/steady.yaml").read_text()
        return card["zeebe_version"], f'version: "{card["zeebe_version"]}"' in written

    def test_the_option_wins_over_the_scenario_which_wins_over_the_default(self):
        scenario = short_scenario("type: recorder", cluster='version: "8.8"')
        self.assertEqual(self.card_version("recorder"), ("8.10", True))
        self.assertEqual(self.card_version("recorder", "--zeebe-version", "8.6"), ("8.6", True))
        self.assertEqual(self.card_version(scenario), ("8.8", True))
        self.assertEqual(self.card_version(scenario, "--zeebe-version", "8.10"), ("8.10", True))

    def test_another_default_yields_to_the_scenario_and_to_the_option(self):
        default, option = ("--default-zeebe-version", "8.10"), ("--zeebe-version", "8.7")
        self.assertEqual(self.card_version("recorder", *default), ("8.10", True))
        self.assertEqual(self.card_version("recorder", *option, *default), ("8.7", True))
        scenario = short_scenario("type: recorder")
        self.assertEqual(self.card_version(scenario, *default), ("8.10", True))
        scenario = short_scenario("type: recorder", cluster='version: "8.6"')
        self.assertEqual(self.card_version(scenario, *default), ("8.6", True))
        self.assertEqual(self.card_version(scenario, *default, *option), ("8.7", True))

    @pytest.mark.slow
    def test_a_bpmn_file_runs_and_replays_with_the_version(self):
        words = ("--bpmn", LOAN, "--seed", 1, "--out", "out", "--zeebe-version", "8.10")
        run = commands.report("run", *words)["runs"][0]
        self.assertIn('version: "8.10"', Path("out/scenarios/bpmn-loan.yaml").read_text())
        self.assertTrue(run["replay"].endswith(" --zeebe-version 8.10"))
        replayed = commands.waggle(*run["replay"].split()[1:], "--format", "json")
        self.assertIn(run["hash"], replayed.stdout)

    def test_unknown_versions_and_scenarios_of_another_version_are_rejected(self):
        done = commands.waggle("plugin", "info", "recorder", "--zeebe-version", "8.1", code=2)
        self.assertIn("8.6|8.7|8.8|8.9|8.10", done.stderr)
        done = commands.waggle(
            "run", short_scenario("type: recorder"), "--zeebe-version", "8.8", code=2
        )
        self.assertIn("cluster.version", done.stderr)
