"""The generator: `rewrite`, the card's drawn plans, varied args, and feedback from Java code."""

import functools
import json
import os
import shlex
import sys
import unittest
from pathlib import Path

import commands
import pytest
from bench import ROOT, SCRATCH, VERDICT_ONLY, buggy, short_scenario
from java_tools import host, javac  # type: ignore

TEMPLATE = ROOT / "exporters/template/python/exporter.py"
SELECTIVE = ROOT / "tests/kit/generator/selective.py"
NEW_YEAR = 1735689600000
# The inputs of these cases cost further JVMs, and have no part in finding a compared value.
MORE_JVMS = "power-loss,restart,failover,frozen-leader,leader-cut-off,leaks"
MORE_JVMS += ",each-restart,each-acknowledgement,each-late-flush"


class Rewrite(unittest.TestCase):
    def received(self, *changes):
        """The records that an exporter gets, also those after a restart."""
        log = Path.cwd() / "calls"
        log.write_text("")
        command = ["sh", "-c", f"tee -a calls | python3 -BS {shlex.quote(str(TEMPLATE))}"]
        load = {"process": "one-task", "burst": {"size": 1, "every": "1s"}, "until": "2900ms"}
        scenario = {
            "verify": "brief",
            "cluster": {"brokers": 1, "replicationFactor": 1, "deployments": "distributed"},
            "workload": [load | {"variables": "4B", "redeploy": "1500ms"}],
            "exporters": [{"id": "mine", "type": "stdio", "command": command}],
            "faults": [{"at": "4s", "fault": "broker.stop", "target": "all", "for": "1s"}],
            "rewrite": [each | {"json": json.dumps(each["json"])} for each in changes],
        }
        commands.waggle("run", commands.write_scenario(scenario), "--seed", 1)
        calls = map(json.loads, log.read_text().splitlines())
        return [call["record"] for call in calls if call["do"] == "export"]

    def test_a_change_that_matches_nothing_changes_nothing(self):
        unused = {"change": "text", "name": "absent", "json": "x"}
        records = self.received()
        self.assertTrue(records)
        self.assertEqual(self.received(unused), records)

    def test_values_change_in_every_record_and_every_delivery(self):
        records = self.received(
            {"change": "text", "name": "one-task", "json": "Prüfung"},
            {"change": "text", "name": "payload", "json": "a.b"},
            {"change": "variable", "name": "payload", "json": [None], "exceptFirst": "instance"},
            {"change": "header", "name": "h", "json": "v", "exceptFirst": "definition"},
            {"change": "number", "name": "version", "json": 8},
            {"change": "date", "json": NEW_YEAR},
            {"change": "pace", "json": 1000},
        )
        last = {record["position"]: record for record in records}
        self.assertLess(len(last), len(records))
        self.assertEqual([last[record["position"]] for record in records], records)
        self.assertNotRegex(json.dumps(records), r'"one-task"|"payload"|: 17000\d{8}\b')

        def created(kind, *names):
            found = [r for r in last.values() if (r["valueType"], r["intent"]) == (kind, "CREATED")]
            return [tuple(record["value"][name] for name in names) for record in found[:2]]

        self.assertEqual(
            created("JOB", "bpmnProcessId", "processDefinitionVersion", "customHeaders"),
            [("Prüfung", 9, {}), ("Prüfung", 10, {"h": "v"})],
        )
        self.assertEqual(
            created("VARIABLE", "name", "value"), [("a.b", '"vvvv"'), ("a.b", "[null]")]
        )
        self.assertEqual(created("PROCESS_INSTANCE_CREATION", "variables")[1], ({"a.b": [None]},))
        self.assertEqual(records[0]["timestamp"], NEW_YEAR)
        self.assertGreater(records[-1]["timestamp"], NEW_YEAR + 2000 * 1000)

    def test_invalid_changes_are_explained(self):
        for entry, message in (
            ("change: text, json: '\"a\"'", "needs `name`"),
            ("change: header, name: a, json: b", "must be a JSON string"),
            ("change: pace, json: 0", "from 1 to"),
            ("change: date, name: a, json: 1", "takes only `json`"),
            (f"change: variable, name: a, json: '{'[' * 70}{']' * 70}'", "nested less deeply"),
        ):
            path = short_scenario("type: recorder", f"rewrite: [{{ {entry} }}]")
            self.assertRegex(commands.waggle("check", path, code=2).stderr, f"s.yaml:6:.*{message}")


class Card(unittest.TestCase):
    def case(self, code, name, *words):
        card = commands.report("test", "--leaks", "ignore", "--only", name, *words, code=code)
        return card["situations"][-1]

    @pytest.mark.slow
    def test_the_fuzzer_runs_the_plans_of_the_card(self):
        self.case(1, "chaos", *buggy("long_worker"), "--shrink", "off", "--out", "card", "-j3")
        words = [*buggy("long_worker"), "--leaks", "ignore", "--shrink", "off"]
        words += ["--time-budget", "20m"]
        runs = commands.report("fuzz", *words, "--out", "fuzz", "-j1", code=1)["seeded_runs"]
        paths = f"card/chaos-{runs}.yaml", f"fuzz/trial-{runs}.yaml"
        one, other = (Path(path).read_text().split("\ncluster:")[1] for path in paths)
        self.assertEqual(one, other)

    @pytest.mark.slow
    def test_the_input_of_a_skipped_case_is_not_drawn(self):
        mark = self.case(0, "chaos", *buggy("long_worker"), "--skip", "long-texts")
        self.assertIn("100 drawn plans", mark["happened"])

    @pytest.mark.slow
    def test_an_exporter_that_selects_may_store_nothing_of_a_plan(self):
        def target(kind):
            args = json.dumps({"folder": "${run.folder}", "valueType": kind})
            listing = 'cd "${run.folder}" && ls'
            program = "--", sys.executable, "-BS", SELECTIVE
            return "-j1", "--shrink", "off", "--args", args, "--contents", listing, *program

        commands.waggle("fuzz", "--runs", 4, *target("INCIDENT"))
        self.case(0, "ignored-records", *target("INCIDENT"))
        commands.waggle("fuzz", "--runs", 1, *target("NONE"), code=1)
        mark = self.case(4, "arguments", "--quick", "--vary", "valueType=NONE", *target("JOB"))
        self.assertIn('no plan with valueType="NONE" was checked', mark["happened"])

    @pytest.mark.slow
    def test_listed_values_are_tried_unless_configure_rejects_them(self):
        words = ["faulty", "--args", "mode: none", "--quick", "--vary"]
        self.assertEqual(self.case(0, "arguments", *words, "mode=x,pending")["verdict"], "passed")
        self.assertEqual(self.case(4, "arguments", *words, "mode=x")["verdict"], "skipped")
        mark = self.case(1, "arguments", *words, "mode=pending,acks-early")
        self.assertIn('with mode="acks-early": ack-soundness', mark["happened"])
        found = commands.report("fuzz", *words[:3], "--vary", "mode=acks-early", code=1)
        self.assertEqual(found["finding"]["args"], {"mode": "acks-early"})

    def test_invalid_options_are_explained(self):
        for words, message in (
            (["--vary", "mode"], "takes NAME=VALUE"),
            (["--vary", "mode=[a"], "takes NAME=VALUE"),
            (["--vary-settings"], "needs a Java exporter"),
            (["--skip", "nothing"], "unknown test case"),
        ):
            self.assertIn(message, commands.waggle("fuzz", "recorder", *words, code=2).stderr)


@functools.cache
def classes():
    javac(host(), SCRATCH / "picky", *ROOT.glob("tests/kit/generator/*.java"))
    return SCRATCH / "picky"


def picky(defect, folder="${run.folder}"):
    args = {"defect": defect, "folder": folder, "password": "made-up-marker"}
    return classes(), "--class", "example.Picky", "--args", json.dumps(args)


@pytest.mark.slow
class Java(unittest.TestCase):
    def fuzz(self, code, defect, *words, folder="${run.folder}"):
        limits = ["--runs", 100, "--time-budget", "20m", "--shrink", "off", "--out", "out", "-j1"]
        return commands.report("fuzz", *picky(defect, folder), *limits, *words, code=code)

    @pytest.mark.costly
    def test_compared_values_reach_the_records_alike_with_any_number_of_workers(self):
        result = self.fuzz(1, "member", "--skip", MORE_JVMS)
        self.assertIn("90210", Path(result["finding"]["scenario"]).read_text())
        self.assertEqual(result, self.fuzz(1, "member", "--skip", MORE_JVMS, "-j3"))

    @pytest.mark.costly
    def test_values_of_other_comparisons_reach_the_records(self):
        met = Path.cwd() / "met"
        met.mkdir()
        words = ["--runs", 150, "--skip", f"kill,{MORE_JVMS}"]
        self.fuzz(1, "all-comparisons", *words, folder=str(met))
        self.assertCountEqual(os.listdir(met), ["nested", "switch", "set", "length"])

    @pytest.mark.costly
    def test_invalid_values_and_secrets_are_not_fed_back(self):
        self.fuzz(4, "impossible", "--runs", 12, "--skip", MORE_JVMS)  # only the sink is unseen

    @pytest.mark.costly
    def test_settings_are_varied_but_addresses_are_not(self):
        words = ["--only", "arguments", "--quick", "--no-code-coverage", "--format", "json"]
        words += ["--vary-settings", "--vary", "batch-size=1", "--vary", "defect="]
        words += ["--shrink", "off", "-j1"]
        done = commands.waggle("test", *picky("combination"), *words, code=1)
        self.assertRegex(done.stderr, 'output.format="PARQUET" is left out: .*not supported')
        card = json.loads(done.stdout)
        self.assertIn('output.format="CSV" output.header=true: ', card["situations"][0]["happened"])
        unvaried = ["defect", "folder", "password", "peers", "useTls"]
        self.assertEqual(card["unvaried_settings"], unvaried)

    @pytest.mark.costly
    def test_settings_take_the_texts_with_which_they_are_compared(self):
        words = [classes(), "--class", "example.Modes", "--only", "arguments", "--quick"]
        words += ["--vary-settings", *VERDICT_ONLY, "--format", "json", "-j1"]
        args = {"folder": "${run.folder}"}
        # No run fails, but the case cannot pass either, because nothing is stored.
        done = commands.waggle("test", *words, "--args", json.dumps(args), code=4)
        self.assertRegex(done.stderr, 'target="alias" is left out: .*needs a name')
        unvaried = ["alias", "defect", "folder", "protocol", "target"]
        self.assertEqual(json.loads(done.stdout)["unvaried_settings"], unvaried)
        args["defect"] = "unchecked"
        words += [f"--vary={name}=" for name in ("compression", "layout", "keys", "level")]
        done = commands.waggle("test", *words, "--args", json.dumps(args), code=1)
        self.assertIn('with target="alias": ', json.loads(done.stdout)["situations"][0]["happened"])

    def test_misspelt_settings_and_shared_sinks_are_rejected(self):
        done = commands.waggle("fuzz", *picky("none"), "--vary", "batchSise=1", code=2)
        self.assertIn("neither a setting", done.stderr)
        done = commands.waggle("fuzz", *picky("none", "shared"), "--vary-settings", code=2)
        self.assertIn("a sink for each run", done.stderr)
