"""A failure is shrunk before it is explained, and cases with one cause are one finding."""

import json
import re
import unittest
from pathlib import Path

import commands
import pytest
import python_targets


class Findings(unittest.TestCase):
    def failures(self, defects, names, shrink="10m"):
        args = {"defects": defects, "valueTypes": ["JOB", "ERROR"]}
        target = python_targets.write(Path.cwd(), "picky_program.py", args, {})
        options = ["--only", names, "--shrink", shrink, "--format", "json", "--out", "out"]
        card = json.loads(commands.waggle("test", target, *options, "-j", 1, code=1).stdout)
        return {one["name"]: one for one in card["situations"] if one["verdict"] == "failed"}

    @pytest.mark.slow
    def test_only_the_needed_faults_remain_and_decide_the_group(self):
        found = self.failures(["resumption", "nul"], "kill,metadata-round-trip,odd-texts")
        self.assertRegex(found["kill"]["inputs"], r"^broker.kill at [^;]+; takeSnapshot at [^;]+$")
        self.assertTrue(found["kill"]["needs_all_inputs"])
        self.assertIn(
            "ack-soundness",
            commands.shell(found["kill"]["repeat"] + " --shrink off", code=1).stdout,
        )
        self.assertEqual(found["metadata-round-trip"]["same_cause_as"], "kill")
        self.assertIsNone(found["odd-texts"]["same_cause_as"])
        self.assertRegex(found["odd-texts"]["inputs"], "^no fault; the record ")
        self.assertEqual(found["odd-texts"]["evidence"]["field"], "errorMessage")
        page = Path("out/card.html").read_text()
        self.assertIn("2 findings in 3 of 3 cases", page)
        self.assertRegex(page, "(?s)Broker 0 was killed.*>open, on broker 0<.*>acknowledges ")
        self.assertEqual(page.count("Its timeline"), 2)
        self.assertNotIn('href="runs/', page)
        self.assertEqual(re.findall('<details id="([^"]+)"', page), ["kill", "odd-texts"])
        links = re.findall('<a href="#([^"]+)">([^<]+)', page)  # of the summary, then of the cases
        own = [("kill", "kill"), ("odd-texts", "odd-texts")]
        self.assertEqual(links[:2], own)
        self.assertCountEqual(links[2:], [*own, ("kill", "metadata-round-trip")])
        self.assertIn(found["kill"]["repeat"].split()[2], page.split('<details id="')[1])

    @pytest.mark.slow
    def test_advice_on_values_is_left_out_if_they_do_not_matter(self):
        case = self.failures(["error"], "odd-texts")["odd-texts"]
        self.assertRegex(case["inputs"], '^no fault; the record [^;]*"ERROR"[^;]*$')
        self.assertNotIn("field", case["evidence"])
        self.assertEqual(case["advice"], "")

    def test_without_shrinking_no_input_is_called_needed(self):
        case = self.failures(["error"], "odd-texts", "off")["odd-texts"]
        self.assertFalse(case["needs_all_inputs"])
        self.assertIn("odd-texts.yaml", case["repeat"])
