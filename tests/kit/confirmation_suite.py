"""A failure that Waggle has seen counts, unless an experiment traces it to Waggle's own reuse."""

import json
import sys
import unittest
from pathlib import Path
from xml.etree import ElementTree

import commands
import pytest
import python_targets
from bench import ROOT

PROGRAM = ["--", sys.executable, "-BS", ROOT / "tests/kit/unsteady_program.py"]
FILE = "${run.folder}/records"
CONTENTS = f'cat "{FILE}" 2>/dev/null || true'


class Unsteady(unittest.TestCase):
    def plugin(self, code, command, bugs, *words):
        args = {"file": FILE, "bugs": bugs.split(), "marker": str(Path.cwd() / "marker")}
        usual = ["--args", json.dumps(args), "--contents", CONTENTS, "--out", "out", "-j1"]
        done = commands.waggle(command, "--format", "json", *usual, *words, *PROGRAM, code=code)
        self.messages = done.stderr
        return json.loads(done.stdout)

    def marks(self, code, bugs, names, *words):
        card = self.plugin(code, "test", bugs, "--only", names, "--shrink", "off", *words)
        return {one["name"]: one for one in card["situations"]}


class Flaky(Unsteady):
    @pytest.mark.slow
    def test_a_loss_that_does_not_recur_fails_with_its_rate_and_recording(self):
        mark = self.marks(1, "loses-once", "restart", "--junit", "card.xml")["restart"]
        self.assertEqual((mark["flaky"]["failed"], mark["flaky"]["runs"]), (1, 4))
        rate = "flaky: failed 1 of 4 runs"
        self.assertIn(rate, mark["headline"])
        self.assertIn(rate, Path("out/card.html").read_text())
        failure = ElementTree.parse("card.xml").find(".//failure")
        self.assertIn(rate, failure.get("message"))
        self.assertIn(mark["invariant"], commands.shell(mark["flaky"]["replay"], code=1).stdout)

    @pytest.mark.slow
    def test_the_fuzzer_reports_it_too(self):
        words = ("--runs", 9, "--records", "log", "--save", "saved")
        finding = self.plugin(1, "fuzz", "loses-once", *words)["finding"]
        self.assertIn("replays: 24", Path(finding["saved"]).read_text())
        self.assertEqual(finding["flaky"]["failed"], 1)
        self.assertIn(
            finding["invariant"], commands.shell(finding["flaky"]["replay"], code=1).stdout
        )

    def test_it_can_be_accepted(self):
        known = ["--known-failure", "restart ack-soundness,liveness because of a race"]
        mark = self.marks(0, "loses-once", "restart", *known)["restart"]
        self.assertEqual(mark["known_failure"], "of a race")

    @pytest.mark.slow
    def test_a_race_with_a_fault_that_only_a_warm_process_loses_is_no_pass(self):
        mark = self.marks(1, "drops-when-warm", "sink-down")["sink-down"]
        self.assertIn("flaky", mark["headline"])
        self.assertNotIn("keeps something", self.messages)

    @pytest.mark.slow
    def test_new_processes_decide_if_reuse_is_the_cause(self):
        self.assertEqual(self.marks(0, "keeps-state", "restart")["restart"]["verdict"], "passed")
        self.assertIn("keeps something from one run to the next", self.messages)

    @pytest.mark.slow
    def test_a_failure_that_recurs_is_not_flaky_and_a_correct_exporter_leaves_no_recording(self):
        self.assertNotIn("flaky", self.marks(1, "drops", "sink-down")["sink-down"])
        self.marks(0, "", "sink-down")
        self.assertEqual(list(Path.cwd().glob("out/*answers*")), [])


class Evidence(Unsteady):
    @pytest.mark.slow
    def test_a_violation_outranks_the_limit_on_real_time(self):
        limit = ["--case-timeout", "3s"]
        mark = self.marks(1, "huge-metadata slow", "steady", *limit)["steady"]
        self.assertIn("plugin-contract/metadata-too-large", mark["failure"])
        mark = self.marks(4, "slow", "steady", *limit)["steady"]
        self.assertIn("stopped at the limit", mark["happened"])

    @pytest.mark.slow
    def test_an_argument_that_changes_no_run_is_not_tested(self):
        mark = self.marks(4, "none", "arguments", "--quick", "--vary", "batchSise=1")["arguments"]
        self.assertIn("no value of `batchSise` changed any run", mark["happened"])
        self.marks(0, "none", "arguments", "--quick", "--vary", "marker=in-its-code")

    @pytest.mark.slow
    def test_fault_points_show_a_new_failure_beside_that_of_steady(self):
        words = "steady,each-file-error", "--quick", "--assert", "echo FAIL: a wrong value"
        marks = self.marks(1, "drops", *words)
        self.assertEqual(marks["short-logs"]["same_cause_as"], "steady")
        self.assertEqual(marks["each-file-error"]["invariant"], "ack-soundness")
        marks = self.marks(1, "", *words)
        self.assertIn("no further failure was found", marks["each-file-error"]["happened"])

    @pytest.mark.slow
    def test_an_exporter_that_is_slow_because_it_retries_rejected_items_is_blamed(self):
        args = {"file": "", "bugs": ["retries-rejected"], "url": "${sink.url}", "attempts": 10}
        keys = {"services": [{"id": "es", "type": "search", "latency": "4s"}], "verify": "brief"}
        keys["cluster"] = {"brokers": 1, "replicationFactor": 1}
        target = python_targets.write(
            Path.cwd(), "unsteady_program.py", args, {"service": "es"}, **keys
        )
        target.write_text(target.read_text().replace('"-B"', '"-BS"'))  # no exceptions are traced
        violation = commands.run_result(target, code=1)["violations"][0]
        self.assertEqual(violation["blame"], "plugin", violation)
        self.assertIn("document_missing_exception", violation["message"])
