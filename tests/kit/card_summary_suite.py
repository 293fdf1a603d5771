"""The summary of a card or a search fits on one screen, and is the same in every format."""

import html
import json
import os
import re
import sys
import unittest
from pathlib import Path
from xml.etree import ElementTree

import commands
import pytest
import python_targets
from bench import ROOT, WAGGLE, buggy, need_leak_sanitizer, short_scenario

COLUMNS, PASS_LINES, FAILURE_LINES = 100, 16, 24
PROGRESS = r"\d+/\d+ runs, |waggle: (still |\d+ seeded runs so far)"
EARLY = ["faulty", "--args", "mode: acks-early"]
MODES = re.findall(
    r'^    \{"([\w-]+)", FAULTY_', (ROOT / "exporters/faulty/faulty_args.c").read_text(), re.M
)
# It keeps the records in a file, and ignores errors while it writes them.
CARELESS = """
import os, sys
sys.path.append(sys.argv[1])
from host import serve

class Careless:
    def configure(self, call):
        self.path = call.given["args"]["path"]

    def open(self, call):
        pass

    def export(self, call):
        position = call.given["record"]["position"]
        if position % 20 == 0:
            try:
                with open(self.path, "a") as out:
                    out.write(f"jobs: position={position}\\n")
            except OSError:
                pass
        call.do("ack", position=position)

    def close(self, call):
        pass

serve(Careless)
"""
# It stores a re-delivered record in another table, which depends on whether it was closed.
FORGETFUL = """
import os, sys
sys.path.append(sys.argv[1])
from host import serve

class Forgetful:
    def configure(self, call):
        self.path = call.given["args"]["path"]
        self.has_exported = False
        call.do("filter", recordTypes=["EVENT"], valueTypes=["JOB"])

    def open(self, call):
        pass

    def export(self, call):
        position, self.has_exported = call.given["record"]["position"], True
        with open(self.path, "a+") as out:
            out.seek(0)
            is_new = f"jobs: position={position}\\n" not in out.read()
            again = "closed" if os.path.exists(self.path + ".closed") else "killed"
            out.write(f"{'jobs' if is_new else again}: position={position}\\n")
        call.do("ack", position=position)

    def close(self, call):
        if self.has_exported:
            open(self.path + ".closed", "w").close()

serve(Forgetful)
"""


def flat(text):
    return " ".join(text.split())


class Summary(unittest.TestCase):
    def setUp(self):
        os.environ["WAGGLE_VERBOSE"] = "0"

    def screen(self, code, verb, *words):
        done = commands.waggle(*verb.split(), "--out", "out", "-j", 1, *words, code=code)
        said = re.sub(r"(?ms)^UNCONFIRMED .*?\n\n", "", done.stderr)  # the summary replaces these
        # A slow card prints a confirmed finding early too.
        said = re.sub(r"(?m)^FAILED .*\n(  .*\n)*", "", said)
        notes = [line for line in said.splitlines() if not re.match(PROGRESS, line)]
        rows = sum(-(-len(line) // COLUMNS) for line in done.stdout.splitlines() + notes)
        limit = FAILURE_LINES if re.match("FAILED|ERROR", done.stdout) else PASS_LINES
        self.assertLessEqual(rows, limit, done.stdout + done.stderr)
        has_passed = done.stdout.startswith("PASSED")
        self.assertEqual(has_passed, done.returncode == 0, done.stdout)
        return done.stdout

    def row(self, text, label):
        (row,) = re.findall(rf"(?m)^  {label}  +(.*(?:\n    .*)*)", text)
        return flat(row)


class Findings(Summary):
    @pytest.mark.slow
    def test_one_bug_is_one_finding_in_every_format(self):
        words = [*EARLY, "--only", "steady,kill,restart", "--junit", "j.xml"]
        text = self.screen(1, "test", *words)
        answer = "faulty acknowledged records that were not in its sink"
        self.assertRegex(text, rf"\AFAILED  steady: {answer}")
        self.assertEqual((text.count("FAILED"), text.count("mine")), (1, 0))
        self.assertEqual(self.row(text, "fails"), "3 cases: steady, kill, restart")
        self.assertTrue(text.endswith("\n0 passed, 3 failed, 0 skipped\n"))
        self.assertIn("ack-soundness", commands.shell(self.row(text, "repeat"), code=1).stdout)

        output = ElementTree.parse("j.xml").find(".//system-out").text
        self.assertEqual(flat(output), flat(text.rsplit("\n", 2)[0]))
        page = html.unescape(Path("out/card.html").read_text())
        self.assertRegex(page, f"<h1>.*{answer}")
        self.assertRegex(page, r"ran the exporter in a simulation of Camunda 8\.\d")
        self.assertLess(page.index('class="sequence"'), page.index("<dt>Expected"))
        self.assertEqual(re.findall(r"<dt>(Passed|Failed|Not tested)</dt>", page), ["Failed"])

        stream = commands.waggle("test", *words, "--out", "out", "--format", "ndjson", code=1)
        *marks, last = map(json.loads, stream.stdout.splitlines())
        self.assertEqual(["story" in mark for mark in marks], [True, False, False])
        self.assertEqual((last["text"], last["findings"]), (text, 1))
        for row in last["summary"]["rows"]:
            self.assertIn(flat(row["text"]), flat(text))
            self.assertTrue(row["kind"] == "page" or row["text"] in re.sub("<.*?>", "", page), row)

    @pytest.mark.slow
    def test_the_story_has_the_fault_the_acknowledgement_and_the_lost_rows(self):
        need_leak_sanitizer()  # file faults need ptrace too
        Path("careless.py").write_text(CARELESS)
        words = ["--args", '{ path: "${run.folder}/rows" }', "--only", "sink-down"]
        words += ["--state", 'cat "${run.folder}/rows" || true', "--shrink", "off"]
        program = ["--", sys.executable, "-BS", "careless.py", ROOT / "tests/kit"]
        text = self.screen(1, "test", *words, *program)
        lost = re.match(r"FAILED  sink-down: careless.py lost (\d+) rows of jobs\n", text)
        self.assertIsNotNone(lost, text)
        hits = re.findall(r"(\S+) s +the fault file.error hits", text)
        self.assertEqual(len(hits), 1, text)
        self.assertLess(float(hits[0]), 7)  # the outage lasts much longer
        position = re.search(r"(?s)hits.*acknowledges position (\d+)", text)[1]
        self.assertRegex(self.row(text, "missing"), rf"^`jobs: .*` and {int(lost[1]) - 1} more$")
        (difference,) = Path.cwd().glob("out/runs/sink-down/*/state-*.diff")
        self.assertIn(f"missing: `jobs: position={position}`\n", difference.read_text())

    @pytest.mark.slow
    def test_it_does_not_matter_which_fault_causes_a_redelivery(self):
        words = ["faulty", "--args", "mode: changes-content", "--only", "kill,restart,power-loss"]
        text = self.screen(1, "test", *words, "--shrink", "off")
        self.assertRegex(text, r"(?s)Broker 0 was killed.*receives record .* again\n")
        self.assertRegex(self.row(text, "fails"), "^3 cases: ")

    @pytest.mark.slow
    def test_a_story_says_first_that_it_does_not_need_the_faults_of_its_case(self):
        lines = self.screen(1, "test", *EARLY, "--only", "sink-down").splitlines()
        lost = re.search(r"; (\d+) records were lost", lines[0])[1]
        self.assertRegex(lines[1], r"^  needs +no fault \(found by shrinking sink-down")
        self.assertRegex(lines[3], r"acknowledges position (\d\d+), but record \1 is not durable")
        self.assertRegex(lines[4], f"^  lost +at the end .* lacks {lost} acknowledged records$")

    @pytest.mark.slow
    @pytest.mark.costly
    def test_errors_that_follow_from_a_leak_belong_to_its_finding(self):
        """Which runs end in an error depends on the allocation that fails first."""
        os.environ["WAGGLE_MEMORY"] = "256MiB"
        words = ["faulty", "--args", "mode: leaks", "--quick", "--junit", "j.xml"]
        text = self.screen(1, "test", *words, "--shrink", "off")
        self.assertRegex(text, r"\AFAILED  steady: faulty leaked ")
        errors = len(ElementTree.parse("j.xml").findall(".//error"))
        shown = re.search(r"(\d+) cases? ended in an error", text)
        self.assertEqual(int(shown[1]) if shown else 0, errors)

    @pytest.mark.slow
    @pytest.mark.costly
    def test_extra_rows_of_different_tables_are_two_findings(self):
        Path("forgetful.py").write_text(FORGETFUL)
        words = ["--args", '{ path: "${run.folder}/rows" }', "--only", "kill,restart"]
        words += ["--state", 'cat "${run.folder}/rows" || true', "--shrink", "off"]
        program = ["--", sys.executable, "-BS", "forgetful.py", ROOT / "tests/kit"]
        text = self.screen(1, "test", *words, *program)
        self.assertRegex(self.row(text, "finding 1"), "^kill: .* rows of killed")
        self.assertRegex(self.row(text, "finding 2"), "^restart: .* rows of closed")

    @pytest.mark.slow
    def test_two_bugs_are_two_findings(self):
        defects = {"defects": ["resumption", "error"], "valueTypes": ["JOB", "ERROR"]}
        target = python_targets.write(Path.cwd(), "picky_program.py", defects, {})
        text = self.screen(1, "test", target, "--only", "kill,odd-texts", "--shrink", "off")
        self.assertRegex(text, r"\AFAILED .*: 2 findings in 2 of 2 cases\n")
        self.assertRegex(self.row(text, "finding 1"), "^kill: ")
        self.assertRegex(self.row(text, "finding 2"), "^odd-texts: ")

    def test_verbose_adds_a_line_for_each_case_before_the_summary(self):
        words = ["test", "recorder", "--only", "steady", "--verbose"]
        self.assertRegex(commands.waggle(*words).stdout, r"(?s)\Apassed +steady .*\nPASSED  ")


class Limits(Summary):
    def test_skipped_cases_are_divided_alike_everywhere(self):
        words = [*buggy("gap"), "--leaks", "ignore", "--only", "steady,gaps,service-errors"]
        words += ["--known-failure", "gaps liveness,export-at-least-once because T-7"]
        text = self.screen(0, "test", *words)
        self.assertRegex(text, r"\APASSED  libmine.so, .*in 2 cases, but a known one in 1\n")
        self.assertEqual(self.row(text, "skipped"), "1 not applicable, 1 with a known failure")
        self.assertIn("still occurs: T-7", self.row(text, "known"))
        self.assertTrue(text.endswith("\n1 passed, 0 failed, 2 skipped\n"))
        page = Path("out/card.html").read_text()
        tiles = re.findall(r"<dt>([\w ]+)</dt><dd><b>(\d+)", page)
        self.assertEqual(tiles, [("Passed", "1"), ("Known failures", "1"), ("Not applicable", "1")])

    def test_a_pass_shows_the_records_that_were_stored_twice(self):
        text = self.screen(0, "test", "recorder", "--only", "restart")
        count = re.search(r"(\d+) stored twice<", Path("out/card.html").read_text())[1]
        self.assertIn(f"up to {int(count):,} records stored twice", self.row(text, "duplicates"))

    def obstruct(self, name):
        """In a folder that Waggle has used; it would refuse any other before the first run."""
        self.screen(0, "test", "recorder", "--only", "steady")
        (Path.cwd() / "out" / name).unlink()
        (Path.cwd() / "out" / name / "taken").mkdir(parents=True)

    @pytest.mark.details
    def test_a_report_that_cannot_be_written_is_not_a_pass(self):
        self.obstruct("card.html")
        text = self.screen(None, "test", "recorder", "--only", "steady")
        self.assertRegex(text, r"\AERROR  recorder")
        self.assertRegex(self.row(text, "error"), "^cannot write .*card.html$")
        self.assertNotIn("  page  ", text)

    def test_a_summary_that_cannot_be_written_is_named(self):
        self.obstruct("card-summary.txt")
        text = self.screen(None, "test", "recorder", "--only", "steady")
        self.assertRegex(self.row(text, "error"), "^cannot write .*card-summary.txt$")

    def test_a_report_that_does_not_fit_is_removed(self):
        Path("small").mkdir()
        script = 'mount -t tmpfs -o size=4k none small && "$@"; echo "left: $(ls small)."'
        if commands.shell("unshare -rm mount -t tmpfs none small", code=None).returncode != 0:
            self.skipTest("platform: unshare cannot mount a file system")
        words = ["test", "recorder", "--only", "steady", "--html", "small/card.html"]
        done = commands.execute("unshare", "-rm", "sh", "-c", script, "sh", WAGGLE, *words, code=0)
        self.assertIn("cannot write small/card.html: No space left", done.stderr)
        self.assertIn("left: .", done.stdout)

    def test_a_card_that_ends_early_leaves_no_empty_report(self):
        Path("out/steady.yaml").mkdir(parents=True)
        words = ["recorder", "--only", "steady", "--out", "out", "--junit", "j.xml"]
        self.assertIn("cannot write", commands.waggle("test", *words, code=3).stderr)
        self.assertFalse(Path("j.xml").exists())

    def test_handlers_that_are_required_are_a_test_in_junit_xml(self):
        words = ["recorder", "--only", "steady", "--require-handlers", "--junit", "j.xml"]
        commands.waggle("test", *words, code=1)
        suites = ElementTree.parse("j.xml").getroot()
        failed = [test.get("classname") for test in suites.iterfind(".//testcase[failure]")]
        self.assertEqual((suites.get("failures"), failed), ("1", ["recorder.--require-handlers"]))

    def unseen(self):
        program = ["--", sys.executable, "-BS", ROOT / "tests/kit/planted_store.py"]
        return self.screen(4, "test", "--only", "steady", *program)

    def test_an_unseen_sink_is_not_a_pass(self):
        text = self.unseen()
        self.assertRegex(text, r"\ANOT TESTED  planted_store.py, .*: no case was tested\n")
        self.assertIn("sink not seen", self.row(text, "not checked"))
        self.assertRegex(self.row(text, "not tested"), "^steady: .*--contents COMMAND")

    @pytest.mark.slow
    @pytest.mark.details
    def test_junit_gets_methods_and_the_commands_of_its_build_tool(self):
        os.environ |= {"WAGGLE_JUNIT": "1", "WAGGLE_JUNIT_OPTIONS": "build -Pw='{}'"}
        text = self.unseen()
        self.assertIn("use database(url), or sink(...)", flat(text))
        self.assertNotIn("--", text)
        text = self.screen(1, "test", *EARLY, "--quick", "--fail-fast")
        self.assertEqual(self.row(text, "repeat"), "build -Pw='--only steady'")
        self.assertRegex(self.row(text, "not checked"), r"^\d notes: not tested, left out.*`mvn ")
        text = self.screen(0, "test", "recorder", "--quick")
        self.assertIn("run `mvn test -Dwaggle.whole=true`", self.row(text, "left out"))


class Fuzzer(Summary):
    def test_a_finding_is_printed_once(self):
        text = self.screen(1, "fuzz", *EARLY, "--shrink", "off")
        self.assertRegex(text, r"\AFAILED  faulty acknowledged records that were not in its sink")
        self.assertRegex(text, r"\d s +faulty acknowledges position \d+, but record \d+ is not")
        self.assertEqual(text.count("not durable"), 1)
        self.assertIn("ack-soundness", commands.shell(self.row(text, "repeat"), code=1).stdout)

    def test_a_search_that_passes_a_known_failure_says_so(self):
        known = ["--known-failure", "* ack-soundness,export-at-least-once,liveness because T-8"]
        text = self.screen(0, "fuzz", *EARLY, "--runs", 1, *known)
        self.assertRegex(text, r"\APASSED .*: no new failure in 1 random run\n")

    def test_a_search_without_a_finding_recommends_the_card(self):
        text = self.screen(0, "fuzz", "recorder", "--runs", 1)
        self.assertIn("unusual records", self.row(text, "not tried"))
        self.assertIn("waggle test", self.row(text, "next"))
        words = ["fuzz", "recorder", "--runs", 1, "--format", "ndjson"]
        self.assertEqual(json.loads(commands.waggle(*words).stdout)["text"], text)


class Approval(Summary):
    @pytest.mark.slow
    def test_a_failure_is_a_finding(self):
        target = [*buggy("last_words"), "--leaks", "ignore", "--clear", "true"]
        text = self.screen(1, "plugin approve", *target, "--approved", "kept", "--state", "echo a")
        self.assertRegex(text, r"\AFAILED  nothing was approved: libmine.so ")
        self.assertFalse(Path("kept").exists())


class Mistakes(Summary):
    def test_a_misspelt_case_gets_the_nearest_name(self):
        said = commands.waggle("test", "recorder", "--only", "steady,sink-dwon", code=2).stderr
        self.assertEqual(said, "waggle: unknown test case 'sink-dwon'; did you mean sink-down?\n")

    def test_a_script_that_is_not_executable_gets_its_interpreter(self):
        for name, interpreter in ("mine.py", "python3"), ("mine.js", "node"):
            Path(name).write_text("")
            said = commands.waggle("test", name, code=5).stderr
            self.assertIn(f"`-- {interpreter} {name}`", said)


# CI has the quick cards of `recorder` above, and of one faulty mode in test_observations.py.
@pytest.mark.campaign  # all built-in exporters
class Gallery(Summary):
    def test_the_quick_card_of_each_faulty_mode_fits(self):
        self.assertGreater(len(MODES), 30)
        for mode in MODES:
            with self.subTest(mode):
                words = ["faulty", "--args", f"mode: {mode}", "--quick", "--run-timeout", "3s"]
                self.assertIn("left out", self.screen(None, "test", *words))

    def test_the_quick_card_of_each_correct_exporter_fits(self):
        search = "services: [{ id: search, type: search }]"
        self.screen(0, "test", "recorder", "--quick")
        for kind in ("elasticsearch", "camunda"):
            with self.subTest(kind):
                target = short_scenario(f"type: {kind}, sink: {{ service: search }}", search)
                self.screen(0, "test", target, "--quick")
