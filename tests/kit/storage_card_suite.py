"""The report card of an exporter with external storage: what it finds, and what it admits."""

import json
import os
import subprocess
import sys
import time
import unittest
from pathlib import Path
from xml.etree import ElementTree

import commands
import pytest
from bench import ROOT, VERDICT_ONLY, WAGGLE, short_scenario

pytestmark = pytest.mark.slow

PROGRAM = ["--", sys.executable, "-BS", ROOT / "tests/kit/planted_store.py"]
QUERY = 'sqlite3 "${run.folder}/sink.db" "SELECT %s" 2>/dev/null || true'
CONTENTS = ["--contents", QUERY % "json FROM seen"]
STATE = ["--state", QUERY % "* FROM latest"]
# For the tests that need more records than the jobs have, or the argument `keeps`.
ELEMENTS = {"types": ["PROCESS_INSTANCE"]}


def planted(bug="none", **more):
    args = {"folder": "${run.folder}", "bug": bug, "types": ["JOB"], **more}
    return ["--args", json.dumps(args)]


class Card(unittest.TestCase):
    def card(self, code, *words):
        card = commands.report(
            "test", "--out", "out", "-j1", *VERDICT_ONLY, *words, *PROGRAM, code=code
        )
        return card, {one["name"]: one for one in card["situations"]}

    def finds(self, bug, name, *words, **args):
        mark = self.card(1, *planted(bug, **args), "--only", name, *words)[1][name]
        self.assertEqual(mark["verdict"], "failed", mark)
        self.assertIn(
            mark["invariant"], commands.shell(mark["repeat"] + " --shrink off", code=1).stdout
        )
        return mark


class Findings(Card):
    def test_a_failed_commit_is_found_at_its_operation(self):
        mark = self.finds("forgets-first", "each-file-error", *CONTENTS, **ELEMENTS)
        self.assertEqual(mark["invariant"], "ack-soundness")
        self.assertEqual(mark["fault_hits"][0]["fault"], "file.error")
        self.assertIn("sink.db", mark["fault_hits"][0]["operation"])
        self.assertLess(mark["fault_points"]["tried"], mark["fault_points"]["total"])

    def test_the_kill_falls_between_acknowledgement_and_commit(self):
        mark = self.finds("acks-first", "kill-at-acknowledge", *CONTENTS)
        self.assertRegex(mark["fault_hits"][-1]["operation"], r"^acknowledgement of position \d+")

    @pytest.mark.campaign  # a larger size; CI has test_ignored_records_are_no_backlog
    @pytest.mark.details
    def test_a_high_limit_of_the_backlog_is_reached(self):
        words = [*CONTENTS, "--only", "long-outage", "--max-backlog", "9000"]
        words += planted("unbounded", keeps="SEQUENCE_FLOW_TAKEN", **ELEMENTS)
        marks = self.card(1, *words)[1]
        self.assertIn("still accepts more", marks["long-outage"]["happened"])

    @pytest.mark.costly
    def test_ignored_records_are_no_backlog(self):
        words = [*CONTENTS, "--only", "long-outage", "--max-backlog", "60"]
        for code, bug in ((0, "none"), (1, "unbounded")):
            self.card(code, *planted(bug, keeps="SEQUENCE_FLOW_TAKEN", **ELEMENTS), *words)

    @pytest.mark.costly
    def test_the_sample_includes_a_rare_operation(self):
        words = ["--only", "each-file-error,each-power-loss,each-file-kill,each-restart"]
        words += ["--fail-fast", "-j1"]
        marks = self.card(1, *planted("rotation-fails"), *CONTENTS, *words)[1]
        self.assertIn("creation of audit-", json.dumps(marks["each-file-error"]))

    @pytest.mark.campaign  # another leak; CI has the next test and the row `leaks` of the table
    def test_a_leak_that_only_some_instances_have_is_named(self):
        mark = self.finds("leaks-at-times", "leaks", *CONTENTS)
        self.assertIn("descriptor `planted_store.py`", mark["happened"])

    @pytest.mark.details
    def test_a_thread_that_outlives_close(self):
        self.assertIn("thread `Thread-N (wait)`", self.finds("leaks-thread", "leaks")["happened"])

    def test_the_error_of_close_is_shown(self):
        mark = self.finds("close-needs-open", "close-without-open")
        self.assertIn("there is no connection", mark["happened"])

    @pytest.mark.costly
    def test_the_correct_exporter_passes_the_same_cases(self):
        names = "kill-at-acknowledge,power-loss,long-outage,leaks,close-without-open,re-delivery"
        words = ["--only", names + ",content", "--max-backlog", "500", "--require-complete", "-j1"]
        card, marks = self.card(0, *planted(), *CONTENTS, *STATE, *words)
        self.assertEqual([one["verdict"] for one in marks.values()], ["passed"] * 7)
        self.assertTrue(card["complete"])

    @pytest.mark.costly
    def test_exhaustive_checks_every_acknowledgement_also_before_the_first_write(self):
        words = [*planted(seconds=3, eager=True), *CONTENTS, "--require-complete"]
        card, _ = self.card(0, *words, "--only", "each-acknowledgement", "--exhaustive", "-j1")
        acknowledgements = 0  # as the exporter counts them
        for log in ("short", "restarted", "full"):
            tally = Path.cwd() / f"{log}.txt"
            os.environ["TALLY"] = str(tally)
            scenario = Path.cwd() / f"out/log-{log}.yaml"
            commands.waggle("run", scenario, "--seed", "1")
            acknowledgements += len(tally.read_text())
        self.assertEqual(
            card["fault_points"], {"tried": acknowledgements, "total": acknowledgements}
        )


class Honesty(Card):
    @pytest.mark.details
    def test_a_claim_that_cannot_be_checked_names_its_option(self):
        positions = ["--contents", QUERY % "part || ' ' || position FROM seen"]
        words = [*planted(), *positions, "--only", "restart,re-delivery", "--junit", "j.xml"]
        card, marks = self.card(4, *words)
        self.assertEqual(marks["re-delivery"]["verdict"], "skipped")
        self.assertEqual(marks["re-delivery"]["option"], "--state COMMAND")
        self.assertFalse(card["complete"])
        self.assertEqual(len(ElementTree.parse("j.xml").findall(".//skipped")), 1)
        self.assertIn("1 case could not be tested", Path("out/card.html").read_text())
        said = commands.waggle("test", "--require-complete", *words, *PROGRAM, code=1).stdout
        self.assertRegex(said, r"(?s)\nFAILED .*not tested +re-delivery: .*--state\s+COMMAND")
        self.assertEqual(said.splitlines()[-1], "1 passed, 0 failed, 1 skipped")
        failed = ElementTree.parse("j.xml").iterfind(".//testcase[failure]")
        names = [test.get("classname") for test in failed]
        self.assertEqual(names, ["planted_store.py.--require-complete"])

    def test_documents_for_only_some_records_do_not_show_the_state(self):
        some = QUERY % "iif(position % 2, json, part || ' ' || position) FROM seen"
        for code, listing, verdict in ((0, CONTENTS[1], "passed"), (4, some, "skipped")):
            marks = self.card(code, *planted(), "--contents", listing, "--only", "re-delivery")[1]
            self.assertEqual(marks["re-delivery"]["verdict"], verdict)

    def test_without_a_view_of_the_sink_no_storage_case_passes(self):
        card, marks = self.card(4, *planted(), "--only", "steady,kill,sink-down,each-restart")
        self.assertEqual({one["verdict"] for one in marks.values()}, {"skipped"})
        self.assertIsNone(card["fault_points"])

    def test_a_state_command_with_a_mistyped_table_passes_nothing(self):
        state = 'sqlite3 "${run.folder}/sink.db" "SELECT * FROM lates"'
        words = [*planted(), "--state", state, "-j1"]
        mark = self.card(4, *words, "--only", "restart")[1]["restart"]
        self.assertIn("no such table: lates", mark["happened"])
        self.assertIsNone(mark["option"])
        done = commands.waggle("test", *words, *CONTENTS, "--only", "restart", *PROGRAM, code=2)
        self.assertIn("no such table: lates", done.stderr)

    def test_one_undefined_state_does_not_hide_the_sink(self):
        words = [*planted(), *STATE, "--only", "restart,long-outage", "--max-backlog", "100"]
        self.assertTrue(self.card(0, *words)[0]["sink_seen"])

    def test_a_sink_that_faults_cannot_reach_is_not_complete(self):
        listing = CONTENTS[1].replace("${run.folder}", str(Path.cwd()))
        words = [*planted(folder=str(Path.cwd())), "--contents", listing, "--require-complete"]
        words += ["--clear", "rm -f sink.db", "--only", "each-file-error"]
        self.assertIn("--proxy", self.card(1, *words)[1]["each-file-error"]["option"])

    def test_power_loss_says_why_files_were_not_traced(self):
        sink = {"contents": CONTENTS[1], "fileTracing": "off"}
        keys = {"command": [str(word) for word in PROGRAM[1:]], "sink": sink}
        target = short_scenario("type: stdio, " + json.dumps(keys)[1:-1])
        card = commands.report("test", target, "--only", "power-loss", code=4)
        self.assertIn("sink.fileTracing is off", card["situations"][0]["happened"])

    @pytest.mark.costly
    def test_acknowledgements_are_not_durable_without_a_rollback(self):
        command = [str(word) for word in PROGRAM[1:]]
        for key, value, reason in (
            ("fileTracing", "off", "sink.fileTracing is off"),
            ("powerLoss", "keep", "sink.powerLoss is keep"),
        ):
            sink = {"contents": CONTENTS[1], key: value}
            args = {"bug": "no-sync", "folder": "${run.folder}", "types": ["JOB"], "seconds": 5}
            keys = {"command": command, "sink": sink, "args": args}
            target = short_scenario("type: stdio, " + json.dumps(keys)[1:-1])
            words = ["--only", "each-acknowledgement", "--quick", "-j1"]
            card = commands.report("test", target, *words, code=4)
            self.assertEqual(card["situations"][-1]["verdict"], "skipped")
            self.assertIn(reason, card["situations"][-1]["happened"])
            self.assertNotIn("--proxy", json.dumps(card["situations"][-1]))

    def test_content_needs_one_of_the_generated_records(self):
        selective = planted(keeps="ELEMENT_COMPLETED", **ELEMENTS)
        marks = self.card(4, *selective, *CONTENTS, "--only", "content")[1]
        self.assertIn("none of the generated records", marks["content"]["happened"])

    def test_a_neighbour_does_not_make_the_sink_visible(self):
        self.assertFalse(self.card(4, *planted(), "--only", "neighbour-refuses")[0]["sink_seen"])

    @pytest.mark.details
    def test_an_interrupted_card_is_not_complete(self):
        program = ["--", sys.executable, "-BS", ROOT / "tests/kit/planted_store.py", "s3cret"]
        words = ["test", "--format", "json", "--out", "out", *planted(), *CONTENTS]
        pipes = {"stdout": subprocess.PIPE, "stderr": subprocess.PIPE}
        words += [
            "--only",
            "burst,each-restart",
            "--clear",
            "touch began; until [ -e signalled ]; do sleep 0.05; done",
        ]
        with subprocess.Popen([WAGGLE, *words, *program], **pipes) as child:
            while not Path("began").exists() and child.poll() is None:
                time.sleep(0.01)
            child.terminate()
            Path("signalled").touch()
            card = json.loads(child.communicate()[0])
        self.assertFalse(card["complete"])
        names = [one["name"] for one in card["situations"]]
        self.assertEqual(names, ["short-logs", "burst", "each-restart"])
        self.assertNotIn("s3cret", Path("out/card.html").read_text())

    def test_a_shared_sink_needs_clear(self):
        shared = Path.cwd() / "shared"
        shared.mkdir()
        words = [*planted(folder=str(shared)), "--only", "steady,restart", "--contents"]
        words.append(CONTENTS[1].replace("${run.folder}", str(shared)))
        self.card(0, *words, "--clear", f'rm -f "{shared}/sink.db"')
        said = commands.waggle("test", "--out", "out", *words, *PROGRAM, code=2).stderr
        self.assertIn("not empty", said)
        self.assertIn("not empty", Path("out/card.html").read_text())

    def test_a_reference_run_reuses_the_process_unless_that_changes_its_result(self):
        starts = {}
        for bug in ("none", "remembers"):
            tally = Path.cwd() / f"{bug}.txt"
            program = ["--", "sh", "-c", f'echo >> "{tally}"; exec "$@"', "sh", *PROGRAM[1:]]
            words = ["--only", "batch-ends", "-j1", *planted(bug), *STATE]
            card = commands.report("test", *words, *program)
            self.assertEqual([one["verdict"] for one in card["situations"]], ["passed"], card)
            starts[bug] = len(tally.read_text())
        self.assertGreater(starts["remembers"], starts["none"])

    @pytest.mark.costly
    def test_globals_that_affect_a_run_and_its_reference_run_alike_are_noticed(self):
        words = [*planted("caches-before-commit"), *STATE]
        words += ["--only", "gaps,pause", "-j1"]
        done = commands.waggle("test", "--out", "out", *words, *PROGRAM)
        self.assertRegex(done.stderr, r"keeps something from one run to the next.* missing")

    def crash_is_unconfirmed(self, bug):
        words = [*planted(bug, once=str(Path.cwd() / "once")), *CONTENTS]
        mark = self.card(1, *words, "--only", "two-partitions")[1]["two-partitions"]
        self.assertEqual((mark["invariant"], mark["flaky"]["failed"]), ("plugin-crash", 1))

    @pytest.mark.costly
    def test_one_more_failure_in_a_reused_process_does_not_blame_the_reuse(self):
        self.crash_is_unconfirmed("crashes-twice")
        self.assertTrue(Path("once-reused").exists())

    @pytest.mark.costly
    def test_a_problem_with_reuse_does_not_excuse_another_failure(self):
        self.crash_is_unconfirmed("remembers")

    def listing_fails_with_reuse(self, code, complaint, shown="broken"):
        listing = f'test -e "${{run.folder}}/sink.db" || {{ {complaint} >&2; exit 5; }}; '
        words = [*planted("creates-folder", folder=""), "--only", "gaps"]
        words += ["--contents", listing + CONTENTS[1], "--out", "out", "-j1"]
        done = commands.waggle("test", *words, *PROGRAM, code=code)
        self.assertRegex(done.stderr, f"keeps something from one run to the next.*code 5: {shown}")

    def test_an_error_that_only_reuse_causes_is_no_finding_even_if_its_path_is_truncated(self):
        complaint = 'printf "%s/sink.db: broken%0174d" "${run.folder}$$" 0'
        self.listing_fails_with_reuse(0, complaint, "/sink.db: broken")

    def test_an_error_from_reuse_does_not_excuse_another_error(self):
        self.listing_fails_with_reuse(2, 'echo "broken:${run.folder},reason=$$"')

    def test_a_scenario_offers_its_own_workload(self):
        commands.write_scenario(
            "exporters: [{ id: mine, type: recorder }]\n"
            "processes: [{ id: shipping, steps: [{ task: pack }, { task: send }] }]\n"
            "workload: [{ process: shipping, rate: 50/s, until: 1h, variables: 200B }]\n"
        )
        words = ["s.yaml", "--only", "kill,each-acknowledgement", "--out", "out", "--quick"]
        commands.waggle("test", *words, "--workload", "own")
        for name in ("kill", "log-short"):
            self.assertRegex(Path(f"out/{name}.yaml").read_text(), "process: .shipping.*200")

    def test_the_fuzzer_uses_that_workload_too(self):
        commands.write_scenario(
            "exporters: [{ id: mine, type: faulty, args: { mode: fails } }]\n"
            "processes: [{ id: shipping, steps: [{ task: pack }] }]\n"
            "workload: [{ process: shipping, rate: 50/s, until: 1h }]\n"
        )
        words = ["s.yaml", "--workload", "own", "--shrink", "off"]
        path = commands.report("fuzz", *words, code=1)["finding"]["scenario"]
        self.assertRegex(Path(path).read_text(), "process: .shipping")
