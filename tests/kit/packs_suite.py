"""Packed runs of the quick card, and the faults that wait for a recovery."""

import json
import sys
import unittest
from pathlib import Path

import commands
import pytest

PROGRAM = Path(__file__).parent / "packed_program.py"
FAMILY = "each-failed-request"
ERROR = {"fault": "service.error", "status": "internal", "times": 1, "for": "500ms"}
RESET = {"fault": "service.reset", "probability": "100%", "times": 2, "for": "1500ms"}


class Packs(unittest.TestCase):
    def target(self, defect, **keys):
        args = {"url": "${sink.url}", "defect": defect, "opens": str(Path.cwd() / "opens")}
        exporter = {"id": "mine", "type": "stdio", "args": args, "sink": {"service": "it"}}
        exporter["command"] = [sys.executable, "-BS", str(PROGRAM)]
        keys |= {"exporters": [exporter], "services": [{"id": "it", "type": "topic"}]}
        return commands.write_scenario(keys, "target.yaml")

    def marks(self, code, defect, *words, only=FAMILY):
        words = ("--quick", "--only", only, "--out", "card", *words)
        card = commands.report("test", self.target(defect), *words, code=code)
        return {mark["name"]: mark for mark in card["situations"]}

    def run_two_faults(self, code, defect, since, *words):
        first = {"after": {"event": "http.sent", "nth": 2}, **ERROR}
        second = {"after": {"event": "http.sent", "nth": 6, "since": since}, **RESET}
        load = [{"process": "one-task", "rate": "1/s", "until": "12s", "trickle": "4s"}]
        cluster = {"brokers": 1, "replicationFactor": 1}
        keys = {"faults": [first, second], "workload": load, "cluster": cluster, "verify": "brief"}
        words = ("--seed", 1, "--shrink", "off", "--repeat", 0, "--verbose", *words)
        return commands.waggle("run", self.target(defect, **keys), *words, code=code).stdout

    @pytest.mark.slow
    def test_a_fault_that_waits_for_the_recovery_cannot_free_a_stuck_exporter(self):
        self.run_two_faults(0, "stuck-until-reset", "start")
        text = self.run_two_faults(1, "stuck-until-reset", "recovery", "--format", "json")
        violations = json.loads(text)["runs"][0]["violations"]
        blamed = [each["blame"] for each in violations if each["invariant"] == "liveness"]
        self.assertEqual(blamed, ["plugin"])  # although its requests succeed
        self.run_two_faults(0, "none", "recovery")

    @pytest.mark.slow
    def test_a_correct_exporter_passes_with_far_fewer_runs_than_points(self):
        mark = self.marks(0, "none")[FAMILY]
        opens = len(Path("opens").read_text().splitlines())
        self.assertEqual(mark["verdict"], "passed")
        tried = mark["fault_points"]["tried"]
        self.assertGreater(tried, 40)
        self.assertLess(opens, 2 * tried)  # a run of each point would open two partitions

    @pytest.mark.slow
    def test_points_that_a_pack_does_not_reach_get_their_own_runs(self):
        mark = self.marks(0, "none-but-backs-off")[FAMILY]  # the load ends before it has recovered
        opens = len(Path("opens").read_text().splitlines())
        self.assertEqual(mark["verdict"], "passed")
        self.assertGreater(mark["fault_points"]["tried"], 40)
        self.assertGreater(opens, 2 * mark["fault_points"]["tried"])

    @pytest.mark.slow
    def test_a_failed_pack_is_shrunk_to_its_cause(self):
        marks = self.marks(1, "drops-on-500", "--fail-fast", only=f"kill,{FAMILY},each-restart")
        self.assertEqual(list(marks), ["short-logs", "kill", FAMILY, "each-restart"])
        self.assertEqual(marks["each-restart"]["happened"], "not run, because of --fail-fast")
        self.assertIn("ack-soundness (blame: plugin)", marks[FAMILY]["happened"])
        self.assertIn("-packed-shrunk.yaml", marks[FAMILY]["repeat"])
        self.assertRegex(marks[FAMILY]["inputs"], r"^service\.error at http\.sent [^;]*$")
        commands.shell(marks[FAMILY]["repeat"], code=1)

    @pytest.mark.slow
    @pytest.mark.costly
    def test_a_failure_that_needs_several_faults_counts_and_can_be_accepted(self):
        mark = self.marks(1, "budget-never-resets", "--shrink", "off")[FAMILY]
        self.assertIn("ack-soundness (blame: plugin)", mark["happened"])
        self.assertIn("-packed.yaml", mark["repeat"])
        commands.shell(mark["repeat"], code=1)
        entry = mark["failure"] + " because it is known"
        mark = self.marks(None, "budget-never-resets", "--known-failure", entry)[FAMILY]
        self.assertEqual(mark.get("known_failure"), "it is known", mark["happened"])
