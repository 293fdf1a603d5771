"""Options over a scenario, scenarios as test cases, and saved findings."""

import json
import unittest
from pathlib import Path

import commands
import pytest
from bench import ROOT
from storage_card_suite import CONTENTS, PROGRAM, planted

MAILING = ROOT / "scenarios/processes/mailing.bpmn"
TEMPLATE = ROOT / "exporters/template/python/exporter.py"
LOGS_CALLS = ["sh", "-c", 'tee -a calls | python3 -BS "$0"', str(TEMPLATE)]
CORRECT = ["recorder"]
WRONG = ["faulty", "--args", "mode: acks-early"]
KILL = {"after": {"event": "exporter.ack", "nth": 5}, "fault": "broker.kill", "for": "1s"}


class WithScenario(unittest.TestCase):
    def short(self, name="own", **keys):
        load = [{"process": "one-task", "rate": "2/s", "until": "3s"}]
        usual = {"verify": "brief", "cluster": commands.ONE_BROKER, "workload": load}
        return str(commands.write_scenario(usual | keys, f"{name}.yaml"))

    def verdicts(self, code, *words):
        card = commands.report("test", "--out", ".card", *words, code=code)
        return {each["name"]: each["verdict"] for each in card["situations"]}


class Overlay(WithScenario):
    def given_args(self):
        calls = map(json.loads, Path("calls").read_text().splitlines())
        return {json.dumps(call["args"]) for call in calls if "args" in call}

    @pytest.mark.slow
    def test_args_are_merged_and_their_secrets_stay_out_of_files(self):
        args = {"a": {"b": 1, "c": 2}}
        mine = {"id": "own", "type": "stdio", "command": LOGS_CALLS, "args": args}
        path = self.short(exporters=[{"id": "log", "type": "recorder"}, mine])
        options = ["--args", "{ a: { c: 3 }, password: hunter22 }"]
        for words in ["run", path, "--seed", 1], ["test", path, "--only", "steady"]:
            Path("calls").write_text("")
            commands.waggle(*words, *options, "--out", words[0])
            self.assertEqual(self.given_args(), {'{"a": {"b": 1, "c": 3}, "password": "hunter22"}'})
            for file in Path(words[0]).rglob("*.*"):
                self.assertNotIn(b"hunter22", file.read_bytes(), file)

    def test_an_upgrade_gets_the_args_that_it_does_not_change(self):
        old = {"same": [1], "changed": 1, "removed": 1}
        mine = {"id": "own", "type": "stdio", "command": LOGS_CALLS, "args": old}
        build = {"args": {"same": [1], "changed": "1"}}
        step = {"at": "1s", "do": "upgrade", "exporter": "own", "build": build}
        first = dict.fromkeys([*old, "added"], 3)
        path = self.short(exporters=[mine], steps=[step])
        commands.waggle("run", path, "--seed", 1, "--args", json.dumps(first))
        second = {"same": 3, "changed": "1", "added": 3}
        self.assertEqual(self.given_args(), {json.dumps(first), json.dumps(second)})

    def test_upgrades_may_share_a_build_that_only_quotes_a_value(self):
        mine = {"id": "own", "type": "stdio", "command": LOGS_CALLS, "args": "OLD"}
        upgrade = {"do": "upgrade", "exporter": "own"}
        steps = [upgrade | {"at": "1s", "build": "NEW"}, upgrade | {"at": "40s", "build": "SAME"}]
        path = Path.cwd() / self.short(exporters=[mine], steps=steps)
        text = path.read_text().replace('"OLD"', "{ flag: True, size: 1 }")
        text = text.replace('"NEW"', '&new { args: { flag: "True", size: 1 } }')
        path.write_text(text.replace('"SAME"', "*new"))
        commands.waggle("run", path, "--seed", 1, "--args", "{ flag: 2, size: 2 }")
        expected = {json.dumps({"flag": flag, "size": 2}) for flag in (2, "True")}
        self.assertEqual(self.given_args(), expected)

    def test_a_password_is_no_part_of_the_stored_hash(self):
        path = self.short(exporters=[{"id": "own", "type": "stdio", "command": LOGS_CALLS}])
        words = ["run", path, "--seed", 1, "--out", "out", "--resume", "--args"]
        commands.waggle(*words, "password: hunter22")
        self.assertIn("1 of 1 runs are done", commands.waggle(*words, "password: hunter234").stderr)

    def test_results_of_other_args_are_not_reused(self):
        path = self.short(exporters=[{"id": "own", "type": "faulty"}])
        words = ["run", path, "--seed", 1, "--out", "out", "--resume", "--args"]
        commands.waggle(*words, "mode: none")
        self.assertIn("1 of 1 runs are done", commands.waggle(*words, "mode: none").stderr)
        self.assertIn("cannot resume", commands.waggle(*words, "mode: acks-early", code=2).stderr)

    def test_options_that_cannot_apply_are_rejected(self):
        path = self.short(exporters=[{"id": name, "type": "ndjson"} for name in "ab"])
        for words, why in [
            ([path, "--args", "{}"], "cannot tell which exporter"),
            ([path, "--args", "{}", "--exporter", "c"], "cannot tell which exporter"),
            ([path, "--args", "{ x", "--exporter", "b"], "(command line)"),
            ([path, "--database", "x", "--exporter", "b"], "exporters[1].sink.database"),
            ([path, "--exporter", "b"], "needs --args"),
            ([".", "--args", "{}"], "a single scenario file"),
        ]:
            self.assertIn(why, commands.waggle("run", *words, code=2).stderr)

    def test_a_bpmn_file_is_the_workload_of_any_target(self):
        verdicts = self.verdicts(0, *CORRECT, "--workload", MAILING, "--only", "kill")
        self.assertEqual(verdicts, {"kill": "passed"})
        self.assertRegex(Path(".card/kill.yaml").read_text(), r'{ process: "?mailing')


class Cases(WithScenario):
    @pytest.mark.slow
    def test_the_target_replaces_the_exporter_of_a_scenario(self):
        outage = {"at": "1s", "fault": "sink.down", "exporter": "old", "for": "1s"}
        path = self.short(exporters=[{"id": "old", "path": "gone.so"}], faults=[outage])
        verdicts = self.verdicts(0, *CORRECT, "--scenario", path, "--scenario", MAILING)
        names = ["steady", "scenario-own", "scenario-bpmn-mailing"]
        self.assertEqual(verdicts, dict.fromkeys(names, "passed"))
        self.assertEqual(self.verdicts(1, *WRONG, "--scenario", path)["scenario-own"], "failed")

    def test_expectations_count_and_a_fault_that_never_began_is_no_pass(self):
        self.short("late", faults=[KILL | {"after": {"event": "exporter.ack", "nth": 99999}}])
        self.short("unmet", expect=[{"that": "duplicates.ratio", "exporter": "mine", "min": "50%"}])
        verdicts = self.verdicts(1, *CORRECT, "--scenario", ".", "--skip", "steady")
        self.assertEqual(verdicts, {"scenario-late": "skipped", "scenario-unmet": "failed"})

    def test_a_saved_finding_needs_one_fault_that_hits_or_else_is_to_be_deleted(self):
        never = KILL | {"after": {"event": "exporter.ack", "nth": 99999}}
        idle = {"at": "30s", "fault": "sink.down", "for": "1ms"}
        words = [*CORRECT, "--scenario", "own.yaml"]
        self.short(seeds={"finding": 5}, faults=[KILL, never, idle])
        self.assertEqual(self.verdicts(0, *words)["scenario-own"], "passed")
        for fault in never, idle:
            self.short(seeds={"finding": 5}, faults=[fault])
            said = " ".join(commands.waggle("test", *words, code=4).stdout.split())
            self.assertIn("scenario-own: no fault of this saved finding hit anything; delete", said)

    @pytest.mark.slow
    def test_a_drawn_file_fault_that_misses_is_no_incomplete_check(self):
        idle = {"at": "30s", "fault": "file.error", "for": "1ms"}
        kill = {"at": "1s", "fault": "broker.kill", "target": "all", "for": "1s"}
        path = self.short(seeds={"finding": 5, "demo": 1}, faults=[kill, idle])
        words = [*planted(), *CONTENTS, "--scenario", path, "--no-code-coverage", *PROGRAM]
        card = commands.report("test", "--skip", "steady", *words)
        self.assertEqual([one for one in card["notices"] if one["kind"] == "skipped_check"], [])

    def test_wrong_selections_are_rejected(self):
        words = ["test", *CORRECT, "--out", ".out", "--scenario"]
        self.assertIn("no .yaml file", commands.waggle(*words, ".", code=2).stderr)
        path = self.short()
        self.assertIn(
            "two scenarios", commands.waggle(*words, path, "--scenario", path, code=2).stderr
        )
        self.assertIn("scenario-own", commands.waggle(*words, path, "--only", "own", code=2).stderr)

    def saved(self, *words):
        commands.waggle("fuzz", *words, "--time-budget", "20m", "--save", "found", code=1)
        (file,) = Path("found").glob("*.yaml")
        return f"scenario-{file.stem}"

    @pytest.mark.slow
    def test_a_saved_finding_fails_until_the_exporter_is_fixed(self):
        name = self.saved(*WRONG, "--workload", MAILING)
        self.assertEqual(self.verdicts(1, *WRONG, "--scenario", "found")[name], "failed")
        self.assertEqual(self.verdicts(0, *CORRECT, "--scenario", "found")[name], "passed")

    @pytest.mark.slow
    def test_a_saved_finding_keeps_its_varied_argument(self):
        usual = ["faulty", "--args", "mode: none"]
        name = self.saved(*usual, "--vary", "mode=acks-early")
        verdicts = self.verdicts(1, *usual, "--scenario", "found")
        self.assertEqual(verdicts, {"steady": "passed", name: "failed"})
