"""The report card reduces its load for an exporter that is slow in real time."""

import json
import sys
import unittest
from pathlib import Path

import commands
import pytest
from bench import ROOT

pytestmark = pytest.mark.slow

PROGRAM = [sys.executable, "-BS", str(ROOT / "tests/kit/limits_program.py")]
FILE = "${run.folder}/records"


class Pace(unittest.TestCase):
    def card(self, seconds, *words, code=0, **more):
        args = json.dumps({"file": FILE, "perRecord": seconds, **more})
        words = ["--only", "steady,pause", "--case-timeout", "100s", "--out", "out", *words]
        words += ["--args", args, "--contents", f'cat "{FILE}" 2>/dev/null || true']
        return commands.report("test", *words, "--", *PROGRAM, code=code)

    def test_a_slow_exporter_passes_with_a_smaller_load_and_the_card_says_so(self):
        card = self.card(0.01, "--shard", "1/1")  # the full `steady` would take over 30 s
        self.assertTrue(card["reduced_load"])
        self.assertEqual([mark["verdict"] for mark in card["situations"]], ["passed", "passed"])
        self.assertFalse(card["complete"])
        self.assertIn("/m, until: 20s", Path("out/pause.yaml").read_text())
        self.assertIn("reduced", Path("out/card-summary.txt").read_text())
        commands.waggle("merge", "out", "--out", "merged")
        commands.waggle(
            "merge", "out", "--out", "all", "--require-complete", "--junit", "all.xml", code=1
        )
        self.assertIn("load was reduced", Path("all.xml").read_text())

    @pytest.mark.costly
    def test_a_smaller_load_does_not_hide_a_stall(self):
        card = self.card(0.01, "--shrink", "off", code=1, stopsAfter=1000)
        self.assertFalse(card["reduced_load"])
        self.assertEqual(card["situations"][0]["invariant"], "liveness")

    def test_a_quick_exporter_keeps_the_full_load(self):
        self.assertFalse(self.card(0, "--case-timeout", "5m")["reduced_load"])
        self.assertIn("rate: 2/s,", Path("out/steady.yaml").read_text())
