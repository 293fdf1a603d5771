"""The structured fields of violations: real runs set them, and nothing depends on the message."""

import json
import re
import unittest
from pathlib import Path

import pytest
from report_case import RENDER, ROOT, STORED, Case

DECIDE = Path(RENDER).with_name("print_decisions")
FIELDS = ("reason", "position", "index", "record_type", "line", "location", "count")
KEBAB = r"^[a-z]+(-[a-z]+)*$"
UNMET = "expect: [{that: violation, invariant: keys, because: it is a test}]\n"
# scenario: args of the faulty exporter, and the invariant and reason of the first violation
FAULTY = {
    "rejects-150": ("mode: fails, position: 150", "liveness", "record-rejected"),
    "rejects-160": ("mode: fails, position: 160", "liveness", "record-rejected"),
    "never-acks": ("mode: never-acks", "liveness", "never-acknowledges"),
    "open-fails": ("mode: fails, in: open, times: 0", "liveness", "call-fails"),
    "acks-early": ("mode: acks-early", "ack-soundness", "ack-before-durable"),
    "crashes": ("mode: crashes, position: 7", "plugin-crash", "crash-in-export"),
    "crashes-in-open": ("mode: crashes, in: open", "plugin-crash", "crash-in-open"),
    "fatal": ("mode: fatal, position: 9", "plugin-contract", "returned-fatal"),
    "bad-delay": ("mode: timer-negative", "plugin-contract", "invalid-delay"),
    "unmet": ("mode: none", "expectation", "violation-missing"),
}


def each_violation(results):
    return [violation for run in results["runs"] for violation in run["violations"]]


class Reasons(Case):
    results = ""

    def sweep(self):
        for name, (args, _, _) in FAULTY.items():
            self.write(
                f"s/{name}.yaml",
                f"apiVersion: waggle/v1alpha1\nname: {name}\nduration: 20s\n"
                "cluster: {brokers: 1, partitions: 1, replicationFactor: 1}\n"
                "workload: [{process: one-task, rate: 1/s, until: 20s}]\n"
                f"exporters: [{{id: mine, type: faulty, args: {{{args}}}}}]\n"
                + (UNMET if name == "unmet" else ""),
            )
        options = ("--seed", 1, "-j", 1, "--shrink", "off", "--max-fail", 99, "--out", "o")
        self.waggle("run", "s", *options, codes=(1,))
        return (self.folder / "o/results.json").read_text()

    def fresh(self):
        Reasons.results = Reasons.results or self.sweep()
        return json.loads(Reasons.results)

    def decide(self, results):
        return json.loads(self.call(DECIDE, self.write("r.json", json.dumps(results))))

    @pytest.mark.slow
    def test_runs_set_the_fields(self):
        results = self.fresh()
        first = {run["scenario"]: run["violations"][0] for run in results["runs"]}
        self.assertEqual(
            {name: (v["invariant"], v["reason"]) for name, v in first.items()},
            {name: row[1:] for name, row in FAULTY.items()},
        )
        for name, position in {"rejects-150": 150, "crashes": 7, "fatal": 9}.items():
            self.assertEqual(first[name]["position"], position, name)
        for name in ("rejects-150", "acks-early", "fatal"):
            self.assertIn(first[name]["record_type"], ("COMMAND", "EVENT"), name)
        self.assertEqual(first["unmet"]["line"], 7)
        self.assertEqual(first["open-fails"].keys() & FIELDS, {"reason"})
        for violation in each_violation(results):
            self.assertRegex(violation["reason"], KEBAB)

    @pytest.mark.slow
    def test_failures_are_grouped_by_reason(self):
        decisions = self.decide(self.fresh())
        self.assertEqual(decisions["rejects-150"]["group"], ["rejects-150", "rejects-160"])
        for name in ("open-fails", "crashes", "fatal"):
            self.assertEqual(decisions[name]["group"], [name])
        advice = {decisions[name]["advice"] for name in ("rejects-150", "never-acks", "open-fails")}
        self.assertEqual(len(advice), 3)
        self.assertGreater(decisions["acks-early"]["violations"], 21)

    @pytest.mark.slow
    def test_rewording_changes_no_decision(self):
        misleading = "7 further violations in line 1: it never acknowledges record 2 of entry 3"
        for results in (self.fresh(), self.upgraded()):
            before = self.decide(results)
            for reword in (lambda i: misleading, lambda i: chr(ord("a") + i % 26) * (1 + i)):
                for i, violation in enumerate(each_violation(results)):
                    violation["message"] = reword(i)
                self.assertEqual(self.decide(results), before)

    def upgraded(self):
        """Results of an older build in which records were lost, read and written again."""
        results = json.loads(self.call(RENDER, STORED / "results.json", "json"))
        self.assertTrue(all("reason" in violation for violation in each_violation(results)))
        self.assertTrue(any(run and run["loser"] for run in self.decide(results).values()))
        return results

    def test_stored_results_get_their_fields_from_the_message(self):
        """These messages are those of older builds: do not reword them."""
        rows = [
            ("liveness", "late; it refuses record 12", "record-rejected", {"position": 12}),
            ("liveness", "late; it has not completed record 4", "record-pending", {"position": 4}),
            ("liveness", "late; its open call fails since 1s", "call-fails", {}),
            ("liveness", "late; it never acknowledges: none", "never-acknowledges", {}),
            ("keys", "31 further violations of this invariant", "unlisted", {"count": 31}),
            ("assertion", "raft.c:7: a fails", "assertion-failed", {"location": "raft.c:7"}),
            ("expectation", "expectation in line 9 not met", "unknown", {"line": 9}),
            ("log-matching", "broker 1 stored entry 8 behind entry 6", "unknown", {"index": 8}),
            ("ack-soundness", "acknowledged 9 while record 3 was not", "unknown", {"position": 3}),
        ]
        results = self.fresh()
        results["runs"][0]["violations"] = [
            {"invariant": invariant, "blame": "engine", "message": message}
            for invariant, message, _, _ in rows
        ]
        text = self.call(RENDER, self.write("old.json", json.dumps(results)), "json")
        derived = json.loads(text)["runs"][0]["violations"]
        self.assertEqual(
            [{key: v[key] for key in v.keys() & FIELDS} for v in derived],
            [{"reason": reason, **fields} for _, _, reason, fields in rows],
        )


class Sources(unittest.TestCase):
    @pytest.mark.slow
    def test_reasons_are_kebab_case_and_unique_in_each_checker(self):
        pattern = r'\b(?:sim|judge)_reason\w*\(\s*"([^"]*)"'
        found = 0
        for path in (ROOT / "sim").rglob("*.c"):
            reasons = re.findall(pattern, path.read_text())
            found += len(reasons)
            self.assertEqual(len(reasons), len(set(reasons)), path)
            for reason in reasons:
                self.assertRegex(reason, KEBAB, path)
        self.assertGreater(found, 100)
