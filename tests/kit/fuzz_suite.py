"""`waggle fuzz` by seeds. Searches end by their number of runs, never by the clock."""

import json
import re
import unittest
from pathlib import Path

import cases
import commands
import pytest
from bench import BUGGY, ROOT, WAGGLE, buggy, built, need_leak_sanitizer

SAMPLE = ("acks-early", "changes-content", "crashes-in-close", "hangs", "loses", "never-acks")


class Fuzz(unittest.TestCase):
    def fuzz(self, code, *words):
        return commands.report("fuzz", "--time-budget", "20m", "--runs", "200", *words, code=code)

    def test_every_fault_of_the_gallery_is_found(self):
        searched = 0
        for path in sorted((ROOT / "scenarios/gallery").glob("*.yaml")):
            wanted = re.findall(r"that: violation, invariant: ([\w-]+)", path.read_text())
            if (
                wanted
                and "type: faulty" in path.read_text()
                and (cases.CAMPAIGN or path.stem in SAMPLE)
            ):
                with self.subTest(path.stem):
                    found = self.fuzz(1, path, "--exporter", "bad", "--shrink", "off", "-j1")
                    self.assertIn(found["finding"]["invariant"], wanted)
                    self.assertEqual(found["finding"]["blame"], "plugin")
                    searched += 1
        self.assertGreaterEqual(searched, 26 if cases.CAMPAIGN else len(SAMPLE))

    def test_a_right_exporter_raises_nothing(self):
        result = self.fuzz(0, *buggy("none"), "--runs", "4")
        self.assertEqual([result[key] for key in ("seeded_runs", "unfit_runs")], [4, 0])

    @pytest.mark.slow
    def test_made_up_records_can_be_left_out(self):
        words = [*buggy("nul"), "--shrink", "off", "--leaks", "ignore"]
        runs = self.fuzz(1, *words)["seeded_runs"]
        self.fuzz(0, *words, "--records", "log", "--runs", runs)

    @pytest.mark.slow
    @pytest.mark.details
    def test_a_finding_is_shrunk_to_the_one_value_that_it_takes(self):
        found = self.fuzz(1, *buggy("long_worker"), "--shrink", "10m", "--leaks", "ignore")
        text = Path(found["finding"]["scenario"]).read_text()
        self.assertNotIn("fault:", text)
        (quoted,) = re.findall(r'json: (".*")', text)
        self.assertRegex(text, 'name: "?worker')
        worker = json.loads(quoted)[1:-1]
        self.assertIn(len(worker.encode()), range(100, 104))  # a character has up to four bytes
        self.assertIn(
            "cannot store that", commands.shell(found["finding"]["repeat"], code=1).stdout
        )

    @pytest.mark.slow
    def test_the_finding_is_the_same_with_any_number_of_workers(self):
        words = [*buggy("put_unchecked"), "--shrink", "off", "--out", "o", "--leaks", "ignore"]
        self.assertEqual(self.fuzz(1, *words, "-j1"), self.fuzz(1, *words, "-j3"))

    @pytest.mark.slow
    def test_a_small_leak_is_found(self):
        need_leak_sanitizer()
        found = self.fuzz(1, *buggy("leak"), "--shrink", "off")
        self.assertEqual(found["finding"]["invariant"], "plugin-memory")

    @pytest.mark.slow
    @pytest.mark.details
    def test_a_plugin_with_the_sanitizer_of_gcc_is_traced_to_its_line(self):
        words = [built(BUGGY, "-fsanitize=address"), "--args", "bug: overflow"]
        words += ["--time-budget", "20m"]
        words += ["--shrink", "off"]
        said = commands.waggle("fuzz", *words, "--runs", "200", code=1).stdout
        self.assertRegex(said, r"(?s)heap-buffer-overflow.*in copy_worker .*buggy\.c:\d+")

    @pytest.mark.campaign  # more exporters and seeds
    @pytest.mark.details
    def test_ten_correct_exporters_raise_nothing(self):
        options = ["--waggle", WAGGLE, "--fuzz-seconds", "6"]
        commands.execute(ROOT / "script/false-alarms", "small", *options, code=0)
