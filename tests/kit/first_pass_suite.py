"""The first pass and `--smoke`, failures that are printed early, and the card's counts of work."""

import json
import re
import signal
import subprocess
import unittest
from pathlib import Path

import commands
import pytest
import table_targets
from bench import WAGGLE, buggy

ACKS_EARLY = ["faulty", "--args", "{ mode: acks-early }"]
MIXED = [f"mixed-{of}" for of in ("sink-faults", "restarts", "values", "histories", "operations")]
SIX_CASES = "steady,restart,sink-down,gaps,each-restart,mixed-sink-faults"


def expects_no_gaps():
    return *buggy("gap"), "--leaks", "ignore"


def verdicts(card):
    return {mark["name"]: mark["verdict"] for mark in card["situations"]}


class Cards(unittest.TestCase):
    def card(self, code, *words):
        return commands.report("test", "--shrink", "off", *words, code=code)

    def target(self, exporter, defect, only_jobs=True):
        scenario = table_targets.scenario(exporter, defect)
        if only_jobs:
            scenario["exporters"][0]["args"]["valueTypes"] = ["JOB"]
        Path("target.yaml").write_text(json.dumps(scenario))
        return "target.yaml"


class Smoke(Cards):
    @pytest.mark.slow
    def test_it_runs_the_first_pass_and_says_what_it_left_out(self):
        card = self.card(0, "recorder", "--smoke")
        self.assertEqual(verdicts(card), dict.fromkeys(["steady", *MIXED], "passed"))
        self.assertFalse(card["complete"])
        self.assertRegex(json.dumps(card["summary"]), r"\d\d cases: sink-down.*without --smoke")
        self.assertEqual(card["work"]["cases"]["runs"], 6)

    def test_it_cannot_be_exhaustive(self):
        done = commands.waggle("test", "recorder", "--smoke", "--exhaustive", code=2)
        self.assertIn("contradicts --exhaustive", done.stderr)

    @pytest.mark.slow
    def test_a_skipped_case_is_left_out_of_the_mixed_ones(self):
        self.card(0, *expects_no_gaps(), "--smoke", "--skip", "gaps")

    @pytest.mark.slow
    def test_the_known_failure_of_a_case_is_accepted_in_a_mixed_one(self):
        (mark,) = self.card(1, *expects_no_gaps(), "--only", "gaps")["situations"]
        entry = mark["failure"] + " because it is known"
        words = [*expects_no_gaps(), "--smoke", "--known-failure"]
        self.assertEqual(self.card(0, *words, entry)["known"], 1)
        self.card(1, *words, entry.replace("gaps", "purge"))

    @pytest.mark.slow
    def test_skipping_all_restarts_leaves_a_complete_card(self):
        skip = "kill,restart,power-loss"
        card = self.card(0, "recorder", "--smoke", "--skip", skip, "--require-complete")
        self.assertEqual(card["not_applicable"], 1)

    @pytest.mark.details
    def test_it_says_if_inputs_did_not_reach_the_exporter(self):
        card = self.card(0, "recorder", "--smoke", "--args", "filter: {valueTypes: [DEPLOYMENT]}")
        self.assertRegex(json.dumps(card["summary"]), "some faults or records of .*mixed-values")

    @pytest.mark.slow
    def test_only_a_passing_mixed_case_replaces_its_parts(self):
        unrelated = "chaos,leaks,each-restart,each-acknowledgement,each-outage,long-outage"
        found = verdicts(self.card(1, *expects_no_gaps(), "--quick", "--skip", unrelated))
        self.assertEqual((found["mixed-operations"], found["pause"]), ("failed", "passed"))
        self.assertNotIn("odd-texts", found)


class Failures(Cards):
    @pytest.mark.slow
    def test_a_finding_is_announced_and_confirmed_once(self):
        target = self.target("topic", "drops-on-500")
        command = ["test", target, "--shrink", "off", "--format", "json", "--only"]
        alone = json.loads(commands.waggle(*command, "service-errors", code=1).stdout)
        done = commands.waggle(*command, "service-errors,mixed-sink-faults", code=1)
        card = json.loads(done.stdout)
        self.assertEqual(len(re.findall("^UNCONFIRMED ", done.stderr, re.MULTILINE)), 1)
        self.assertEqual((card["failed"], card["findings"]), (2, 1))
        self.assertGreater(alone["work"]["confirmation"]["runs"], 0)
        self.assertEqual(*(each["work"]["confirmation"]["runs"] for each in (card, alone)))

    @pytest.mark.slow
    def test_a_failure_is_printed_before_the_card_ends_and_survives_an_interruption(self):
        # With all records, the signal has time to arrive before the failure is confirmed.
        command = [WAGGLE, "test", self.target("topic", "drops-on-500", only_jobs=False)]
        pipes = {"stdout": subprocess.PIPE, "stderr": subprocess.PIPE}
        with subprocess.Popen([*command, "--format", "json"], **pipes) as child:
            line = next(line for line in child.stderr if line.startswith(b"UNCONFIRMED"))
            child.send_signal(signal.SIGINT)
            card = json.loads(child.communicate()[0])
        self.assertIn(b"mixed-sink-faults: ", line)
        self.assertEqual(verdicts(card)["mixed-sink-faults"], "failed")
        self.assertIn("(unconfirmed)", json.dumps(card["summary"]))
        self.assertEqual(card["work"]["confirmation"]["runs"], 0)


class Workers(Cards):
    def check(self, code, *target):
        words = [*target, "--quick", "--only", SIX_CASES]
        one, two = (verdicts(self.card(code, *words, "-j", n, "--out", n)) for n in (1, 2))
        for shard in 1, 2:
            self.card(None, *words, "--shard", f"{shard}/2", "--out", f"shards/{shard}")
        self.assertEqual(one, two)
        self.assertEqual(
            one, verdicts(commands.report("merge", "shards", "--out", "merged", code=code))
        )

    @pytest.mark.slow
    def test_same_verdicts_for_a_built_in_exporter(self):
        self.check(1, *ACKS_EARLY)

    @pytest.mark.campaign  # another exporter; CI has test_same_verdicts_for_a_built_in_exporter
    @pytest.mark.details
    def test_same_verdicts_for_a_program_with_a_service(self):
        self.check(1, self.target("topic", "drops-on-500"))
