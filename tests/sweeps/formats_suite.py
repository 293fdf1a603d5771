"""What sweeps write for other programs: against golden files (WAGGLE_UPDATE=1 writes them anew),
and through readers of others' making."""

import json
import os
import re

import jsonschema  # type: ignore
import junitparser  # type: ignore
import pytest
import yaml
from sweep_case import FAKE, GREEN, HERE, RED, Case


class Faked(Case):
    program = FAKE

    def golden(self, name, text):
        text = re.sub(r'("(?:build|tables|wall_ns)": ?)"?\w+"?', r"\g<1>0", text)
        if os.environ.get("WAGGLE_UPDATE"):
            (HERE / "golden" / name).write_text(text)
        self.assertEqual(text, (HERE / "golden" / name).read_text(), name)

    @pytest.mark.slow
    @pytest.mark.finds_causes
    @pytest.mark.shrinks_and_repeats
    def test_golden_files(self):
        for name in ("a-good", "b-fails", "c-exit", "d-never-run"):
            self.scenario(name)
        self.waggle("run scenarios --seed 1 -j 1 --max-fail 2 --retries 1 --shrink 1h --out o", 3)
        self.waggle(
            "merge o --out m --reporter junit=o/junit.xml --reporter github 2>o/github.txt", 3
        )
        for name in ("junit.xml", "github.txt", "waggle-run.json", "ledger.ndjson"):
            self.golden(name, self.read(f"o/{name}"))
        self.golden("results.ndjson", self.read("m/results.ndjson"))
        for line in (self.read("o/ledger.ndjson") + self.read("m/results.ndjson")).splitlines():
            self.assertIsInstance(json.loads(line), dict)
        shrunk = self.read("m/runs/b-fails/1/shrunk.yaml")
        self.golden("shrunk.yaml", shrunk)
        jsonschema.validate(yaml.safe_load(shrunk), json.loads(self.waggle("schema")))
        suites = junitparser.JUnitXml.fromfile(str(self.folder / "o/junit.xml"))
        kinds = [[type(r).__name__ for r in case.result] for suite in suites for case in suite]
        self.assertEqual(kinds, [[], ["Failure"], ["Error"], ["Skipped"], ["Error"]])

    def test_diff_reads_lines(self):
        self.scenario("good")
        text = self.waggle("run scenarios --seeds 3 --out o --format ndjson")
        lines = text.splitlines()
        for form in (text, "\ufeff" + "\r\n\r\n".join(reversed(lines))):
            self.write("lines", form)
            self.assertRegex(self.waggle("diff o <(cat lines)"), "^3 same, 0 changed")
        self.write("lines", lines[0].replace('"passed"', '"error"'))
        self.assertIn("(1 with a different verdict), 2 gone", self.waggle("diff o lines", 1))
        for form, says in [
            (text[:-40], "lines:3: "),
            (f"{lines[0]}\n{{}}\n", "lines:2: not a run"),
            (text + text, "occur twice"),
            (text.encode("utf-16")[:-81], "lines:3: "),
            ("", "no run"),
        ]:
            self.write("lines", form)
            self.waggle("diff o lines", 2, says)

    def test_diff_and_report_read_utf16(self):
        self.scenario("good")
        lines = self.waggle("run scenarios --seeds 3 --out o --format ndjson")
        for text in (lines, self.read("o/results.json")):
            self.write("utf8", text)
            expected = self.waggle("report utf8 --out -")
            for encoding in "le", "be":
                windows = "\ufeff" + text.replace("\n", "\r\n")
                self.write("utf16", windows.encode(f"utf-16-{encoding}"))
                self.assertRegex(self.waggle("diff o <(cat utf16)"), "^3 same, 0 changed")
                self.assertEqual(self.waggle("report utf16 --out -"), expected)


class Real(Case):
    def test_many_violations_are_one_failure(self):
        self.waggle(f"run {self.scenario('red', RED)} --seed 1 --out o --reporter junit=j.xml", 1)
        violations = self.runs("o")[0]["violations"]
        [[case]] = junitparser.JUnitXml.fromfile(str(self.folder / "j.xml"))
        [failure] = case.result
        self.assertEqual(failure.message, violations[0]["message"])
        self.assertIn(violations[1]["message"], failure.text)

    @pytest.mark.slow
    @pytest.mark.finds_causes
    @pytest.mark.shrinks_and_repeats
    def test_annotations_point_to_the_line_from_any_folder(self):
        path = self.scenario("red", GREEN + "expect: [{ that: logBytes, max: 1B }]")
        wanted, options = "::error file=scenarios/red.yaml,line=6,", "--seed 1 --reporter github"
        self.shell(f"waggle run {path} {options}", 1, wanted, GITHUB_WORKSPACE=str(self.folder))
        self.shell(f"mkdir .git b; cd b; waggle run ../scenarios {options}", 1, wanted)
