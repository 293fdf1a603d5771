"""What a failing sweep tells its user: each failure once, its true cause, and a next step."""

import json
import re
import sys
import xml.etree.ElementTree as ET
from pathlib import Path

import pytest
from report_case import RENDER, WITH_HOST, Case, words

SMALL = (
    "duration: 20s\ncluster: {brokers: 1, partitions: 1, replicationFactor: 1}\n"
    "workload: [{process: one-task, rate: 1/s, until: 20s}]\n"
)
KILL = "faults: [{at: 5s, fault: broker.kill, target: {leaderOf: 1}, for: 2s}]\n"
REPORTERS = ("--reporter", "junit=r.xml", "--reporter", "md=r.md")
NO_FAULT = "fails in the same way without any injected fault"
# Fails the export of record 50, and acknowledges it before the broker tries again.
ACKNOWLEDGES_IN_TIMER = (
    WITH_HOST
    + """
def respond(call):
    if call["do"] == "timer":
        return [{"do": "ack", "position": 50}]
    if call["do"] == "export" and call["record"]["position"] == 50:
        return {"result": "retry", "actions": [{"do": "schedule", "timer": 1, "delayNs": 1000}]}
    if call["do"] == "export":
        return [{"do": "ack", "position": call["record"]["position"]}]
host.serve_calls(respond)
"""
)


def faulty(args, others=""):
    return f"{SMALL}exporters: [{others}{{id: mine, type: faulty, args: {{{args}}}}}]\n"


class Grouping(Case):
    def sweep(self, *more):
        args = ("--seeds", 3, "--out", "out", *more)
        return self.run_scenario(faulty("mode: fails, position: 50"), *args, code=1)

    def render(self, results):
        return self.call(RENDER, self.write("edited.json", json.dumps(results)), "human")

    @pytest.mark.slow
    @pytest.mark.details
    def test_equal_failures_are_shown_once_with_their_seeds(self):
        out = self.sweep(*REPORTERS)
        seeds = ", ".join(str(run["seed"]) for run in self.read_json("out/results.json")["runs"])
        lines = out[out.index("FAILED s, ") :].splitlines()
        self.assertEqual(lines[0], f"FAILED s, 3 seeds: {seeds}")
        self.assertRegex(out, r"(?m)^FAILED  s, 3 of 3 seeds: Exporter mine got stuck")
        self.assertRegex(lines[1], r"^  liveness .*rejecting record 50 ")
        self.assertRegex(lines[2], r"^  also: export-at-least-once ")
        (advice,) = re.findall(r"\n  advice:? (.*(?:\n {5}.*)*)", out)
        advice = " ".join(advice.split())
        self.assertRegex(advice, "^A rejected record is retried")
        self.assertEqual(len(re.findall(r"(?m)^  repeat\b", out)), 1)
        self.assertEqual(lines[-1], "0 passed, 3 failed, 0 skipped")
        markdown = (self.folder / "r.md").read_text()
        self.assertEqual(
            re.findall(r"^#+ FAILED [^\\]*", markdown, re.M), ["# FAILED s, 3 of 3 seeds"]
        )
        failures = [failure.text for failure in ET.parse(self.folder / "r.xml").iter("failure")]
        self.assertEqual([advice in text for text in failures], [True] * 3)
        self.assertIn(advice, markdown)
        self.assertIn(advice, words(self.page((self.folder / "out/report.html").read_text())))

    @pytest.mark.slow
    @pytest.mark.details
    def test_grouping_hides_no_other_failure(self):
        self.sweep()
        results = self.read_json("out/results.json")
        first, second, third = results["runs"]
        second["violations"][0]["reason"] = "record-pending"
        third["violations"].append({**third["violations"][0], "invariant": "sink-loss"})
        out = self.render(results)
        self.assertEqual(
            re.findall(r"^FAILED s, (.*)", out, re.M),
            [f"2 seeds: {first['seed']}, {third['seed']}", f"seed {second['seed']}"],
        )
        self.assertIn(f"  also, with seed {third['seed']}: sink-loss ", out)

    @pytest.mark.details
    def test_details_have_the_advice_for_a_failure_whose_story_is_not_told(self):
        results = json.loads((Path(__file__).parent / "stored/results.json").read_text())
        for run, reason in zip(results["runs"], ("a", "b", "c"), strict=True):
            run["violations"] = [run["violations"][0] | {"reason": reason}]
        out = self.render(results)
        self.assertEqual(len(re.findall(r"(?m)^  advice  ", out)), 2)
        self.assertRegex(out, rf"seed {run['seed']}\n  ack-soundness .*\n  advice: Acknowledge ")
        self.assertNotIn("repeat: ", out)

    @pytest.mark.slow
    def test_verbose_adds_the_same_details_to_the_first_screen_in_every_format(self):
        lossy = faulty("mode: loses, position: 20")
        given = (lossy, "--seed", 1, "--shrink", "off", "--out", "out", *REPORTERS)
        screen = self.run_scenario(*given, code=1)
        rows = re.search(r"(?m)^FAILED .*\n(  .*\n)+", screen)[0]
        self.assertNotIn("largest log", (self.folder / "r.xml").read_text())
        out = self.run_scenario(*given, "--verbose", code=1)
        _, details = out.split(rows + "\nFigures of s\n")
        figures = details.partition("\n\n")[0]
        self.assertRegex(figures, "(?s)lost: mine 1 of .*largest log: ")
        self.assertIn(figures, ET.parse(self.folder / "r.xml").find(".//system-out").text)
        markdown = (self.folder / "r.md").read_text().replace("\\", "")
        self.assertIn(re.sub("(?m)^  ", "- ", figures), markdown)

    @pytest.mark.details
    def test_a_failure_starts_with_a_sentence_in_every_format(self):
        lossy = faulty("mode: loses, position: 20")
        out = self.run_scenario(lossy, "--seed", 1, *REPORTERS, code=1)
        sentence = r"Exporter \w+ acknowledged records that were not in its sink; 1 record was lost"
        self.assertRegex(" ".join(out.split()), f" FAILED s, seed 1: {sentence}")
        self.assertRegex(out, r"(?m)^FAILED s, seed 1\n  ack-soundness \(blame: plugin\)")
        self.assertRegex((self.folder / "r.md").read_text(), sentence)
        self.assertRegex(
            ET.parse(self.folder / "r.xml").find(".//failure").text, f"^.*: {sentence}"
        )

    @pytest.mark.slow
    @pytest.mark.details
    def test_unreached_names_are_listed_on_request(self):
        self.assertNotIn("reached", self.run_scenario(faulty("mode: none")))
        out = self.run_scenario(faulty("mode: none"), "--seed", 1, "--coverage")
        count = re.search(r"^reached: .* \(--list-unreached lists the other (\d+)\)$", out, re.M)
        self.assertNotIn("broker.kill", out)
        out = self.run_scenario(faulty("mode: none"), "--seed", 1, "--list-unreached")
        listed = re.findall(r"^  (\S+)$", out[out.index("faults not reached:") :], re.M)
        self.assertEqual(len(listed), int(count[1]))
        self.assertIn("broker.kill", listed)
        self.assertNotIn("export-order", listed)

    @pytest.mark.details
    def test_markdown_collapses_what_was_not_reached(self):
        scenario = SMALL + "exporters: [{id: a, type: recorder}]\n"
        self.run_scenario(scenario, "--seed", 1, *REPORTERS)
        self.assertNotIn("reached", (self.folder / "r.md").read_text().lower())
        self.run_scenario(scenario, "--seed", 1, "--coverage", *REPORTERS)
        shown, *collapsed = (self.folder / "r.md").read_text().split("<details>")
        self.assertRegex(shown, r"(?m)^- 0 of \d+ faults$")
        self.assertNotIn("broker.kill", shown)
        self.assertRegex(collapsed[0], r"(?s)Not reached: .*`broker.kill`.*</details>")

    def test_a_power_loss_takes_effect_even_if_everything_was_synced(self):
        idle = SMALL.replace("until: 20s", "until: 2s") + "exporters: [{id: a, type: recorder}]\n"
        fault = "faults: [{at: 5s, fault: cluster.powerLoss, for: 2s, idleCluster: true}]\n"
        out = self.run_scenario(idle + fault, "--seed", 1, "--coverage")
        self.assertRegex(out, r"(?m)^reached: 1 of \d+ faults")


class Causes(Case):
    def reports(self, scenario, shrink):
        self.write("s.yaml", f"apiVersion: waggle/v1alpha1\nname: s\n{scenario}")
        args = ("--seed", 1, "-j", 1, "--shrink", shrink, "--out", "out", *REPORTERS)
        texts = [self.waggle("run", "s.yaml", *args, codes=(1,))]
        texts += [(self.folder / name).read_text() for name in ("r.xml", "r.md")]
        return [*texts, words(self.page((self.folder / "out/report.html").read_text()))]

    @pytest.mark.slow
    def test_a_fault_that_shrinking_removes_is_not_the_cause(self):
        texts = self.reports(faulty("mode: fails, position: 200") + KILL, "10m")
        for text in texts:
            self.assertIn(NO_FAULT, text)
        self.assertIn("During the run: broker 0 killed Not the root cause: ", texts[-1])

    @pytest.mark.no_extra_runs
    def test_a_fault_after_the_violation_is_not_the_cause(self):
        page = self.reports(faulty("mode: acks-early") + KILL, "off")[-1]
        self.assertIn("root cause: the first violation occurred before the first fault", page)

    def test_nothing_is_claimed_without_evidence(self):
        page = self.reports(faulty("mode: fails, position: 200") + KILL, "off")[-1]
        self.assertIn("find out whether the failure depends on a fault", page)
        self.assertNotIn("Not the root cause", page)

    @pytest.mark.slow
    @pytest.mark.details
    def test_a_fault_that_is_needed_is_not_cleared(self):
        exporter = "exporters: [{id: mine, type: recorder}]\n"
        expect = "expect: [{that: duplicates.ratio, max: 0%}]\n"
        for text in self.reports(SMALL + exporter + KILL + expect, "10m"):
            self.assertNotIn(NO_FAULT, text)
            self.assertNotIn("Not the root cause", text)
        self.assertIn("broker.kill", (self.folder / "out/runs/s/1/shrunk.yaml").read_text())


class MissingRecords(Case):
    def messages(self, args, others=""):
        self.run_scenario(faulty(args, others), code=1)
        violations = self.read_json("out/results.json")["runs"][0]["violations"]
        return {v["invariant"]: v["message"] for v in reversed(violations)}

    def test_a_rejected_record_is_called_rejected(self):
        messages = self.messages("mode: fails, position: 50")
        attempts = re.search(r"record 50 .* \((\d+) attempts\)", messages["liveness"])[1]
        self.assertRegex(
            messages["export-at-least-once"],
            rf"^record 50 .*\(exporter mine rejected it {attempts} times\)$",
        )

    def test_the_exporter_that_blocks_another_is_named(self):
        self.messages("mode: fails, position: 50", "{id: good, type: recorder}, ")
        violations = self.read_json("out/results.json")["runs"][0]["violations"]
        about_good = [v["message"] for v in violations if v.get("position") == 51]
        self.assertEqual(len(about_good), 1)
        self.assertRegex(about_good[0], "exporter good .*exporter mine blocks the partition")

    def test_an_export_that_hangs_is_called_incomplete(self):
        messages = self.messages("mode: hangs, position: 50")
        self.assertIn("mine never completed its export call", messages["export-at-least-once"])
        self.assertIn("its export call for record 50:", messages["plugin-hang"])

    @pytest.mark.slow
    @pytest.mark.details
    def test_a_record_that_is_acknowledged_after_its_call_failed_is_not_lost(self):
        self.write("late.py", ACKNOWLEDGES_IN_TIMER)
        command = json.dumps([sys.executable, "late.py"])
        exporters = f"exporters: [{{id: mine, type: stdio, command: {command}}}]\n"
        out = self.run_scenario(SMALL + "verify: brief\n" + exporters, code=4)
        self.assertIn("lost: mine unknown\n", out)
        (row,) = self.read_json("out/results.json")["runs"][0]["duplicates"]
        self.assertEqual(row["delivered"], row["accepted"] - 1)

    def test_no_position_is_invented(self):
        messages = self.messages("mode: hangs, in: open")
        self.assertIn("has acknowledged nothing", messages["liveness"])
        self.assertNotRegex("\n".join(messages.values()), "-1|faults ended")
