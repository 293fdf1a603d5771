"""A card never passes on an unchecked sink, keeps its results after an error, and is streamed."""

import json
import subprocess
from pathlib import Path
from xml.etree import ElementTree

import commands
import pytest
from bench import WAGGLE
from storage_card_suite import CONTENTS, PROGRAM, QUERY, Card, planted

BLIND = [*planted(), "--state", "echo always the same"]
TEST = ["test", "--out", "out"]


def verdicts(marks):
    return {name: mark["verdict"] for name, mark in marks.items()}


def listing_that(action):
    """Runs a shell command before it lists the records of the second partition."""
    rows = f"rows=$({CONTENTS[1]}); "
    found = """printf %s "$rows" | grep -q '"partitionId": 2'"""
    return ["--contents", f'{rows}if {found}; then {action}; fi; printf "%s\\n" "$rows"']


class UncheckedSink(Card):
    @pytest.mark.slow
    @pytest.mark.details
    def test_every_format_says_so_first(self):
        words = [*TEST, *BLIND, "--only", "steady,close-without-open", "--junit", "j.xml"]
        text = commands.waggle(*words, *PROGRAM, code=4).stdout
        self.assertRegex(text, r"\AThis card cannot pass: `steady` could not check the sink: ")
        self.assertIn("1 passed, 0 failed, 1 skipped", text)
        page = Path("out/card.html").read_text()
        self.assertRegex(page, "<h1>.*the sink was not checked")
        first = ElementTree.parse("j.xml").find(".//testcase")
        self.assertIn("could not check the sink", first.find("error").get("message"))
        stream = commands.waggle(*words, "--format", "ndjson", *PROGRAM, code=4).stdout
        lines = [json.loads(line) for line in stream.splitlines()]
        self.assertEqual([x["type"] for x in lines], ["unchecked_sink", "case", "case", "summary"])
        self.assertEqual("".join(line["text"] for line in lines), text)

    @pytest.mark.slow
    def test_leaving_steady_out_does_not_help(self):
        only = ["--only", "close-without-open"]
        for words in (
            [*BLIND, *only],
            [*BLIND, "--only", "steady,close-without-open", "--skip", "steady"],
        ):
            card, marks = self.card(4, *words)
            self.assertEqual(verdicts(marks), {"close-without-open": "passed"})
            self.assertIn("same output", card["unchecked_sink"])
            self.assertFalse(card["complete"])
        for code, sink in (0, CONTENTS), (4, []):
            self.assertIsNone(self.card(code, *planted(), *sink, *only)[0]["unchecked_sink"])

    @pytest.mark.slow
    def test_a_failure_of_steady_counts_although_it_is_not_selected(self):
        late_damage = QUERY % "iif(position > 500, json_set(json, '$.key', 7), json) FROM seen"
        words = [*planted(), "--contents", late_damage, "--only", "close-without-open"]
        self.assertIn("not selected but fails", self.card(4, *words)[0]["unchecked_sink"])

    @pytest.mark.slow
    def test_a_failed_case_decides_the_exit_code(self):
        words = [*planted("close-needs-open"), *BLIND[2:], "--only", "close-without-open"]
        self.assertIsNotNone(self.card(1, *words)[0]["unchecked_sink"])


class Errors(Card):
    @pytest.mark.slow
    def test_a_listing_that_always_fails(self):
        words = [*TEST, *planted(), "--contents", "exit 1", "--only", "kill,each-restart"]
        text = commands.waggle(*words, *PROGRAM, code=2).stdout
        self.assertRegex(text, "ERROR +steady")
        self.assertRegex(text, "not tested +short-logs, kill, each-restart: not run")
        self.assertIn("ERROR", Path("out/card.html").read_text())

    @pytest.mark.slow
    def test_a_listing_that_fails_in_later_cases(self):
        names = "steady,two-partitions,gaps,each-restart"
        marks = self.card(2, *planted(), *listing_that("exit 1"), "--only", names)[1]
        expected = dict.fromkeys(["steady", "gaps"], "passed") | {"each-restart": "skipped"}
        expected |= {"short-logs": "error", "two-partitions": "skipped"}
        self.assertEqual(verdicts(marks), expected)
        # Its kill might have broken the listing, but a run without faults fails too.
        self.assertRegex(marks["two-partitions"]["happened"], "reference run failed: .* code 1")

    @pytest.mark.slow
    def test_a_card_that_ends_early_lists_the_enumerated_cases_of_its_sink(self):
        marks = self.card(2, *planted(), "--contents", "exit 1")[1]
        self.assertLessEqual({"each-restart", "each-file-error"}, set(marks))
        self.assertNotIn("each-db-error", marks)

    @pytest.mark.slow
    def test_the_enumerated_cases_run_after_one_slow_start(self):
        words = [*planted("starts-slowly", once=str(Path.cwd() / "once")), *CONTENTS, "--quick"]
        marks = self.card(1, *words, "--only", "each-acknowledgement", "--run-timeout", "5s")[1]
        self.assertIn("flaky: failed 1 of 4 runs", marks["short-logs"]["headline"])
        self.assertEqual(marks["each-acknowledgement"]["verdict"], "passed")

    @pytest.mark.slow
    def test_they_also_run_after_an_unconfirmed_failure_of_steady(self):
        words = [*planted("dies-in-first-open", once=str(Path.cwd() / "once")), *CONTENTS]
        card, marks = self.card(4, *words, "--quick", "--only", "each-acknowledgement")
        self.assertIn("not selected but fails", card["unchecked_sink"])
        self.assertEqual(marks["each-acknowledgement"]["verdict"], "passed")


class Probe(Card):
    """The first instance with a partition is the one that is asked for its capabilities."""

    def purge_after(self, failures):
        markers = [Path.cwd() / f"probe-{i}" for i in range(failures)]
        words = [*planted(probes=list(map(str, markers))), "--zeebe-version", "8.8"]
        marks = self.card(4, *words, "--only", "purge")[1]
        self.assertTrue(all(marker.exists() for marker in markers))
        return marks["purge"]

    def test_a_failed_probe_is_repeated(self):
        self.assertIn("does not use purge", self.purge_after(1)["happened"])

    def test_unknown_capabilities_count_as_not_tested(self):
        mark = self.purge_after(2)
        self.assertTrue(mark["applies"])
        self.assertIn("asked for its capabilities", mark["happened"])


class Hints(Card):
    def test_the_database_comes_first(self):
        marks = self.card(4, *planted(), "--only", "steady,db-rewind")[1]
        self.assertRegex(marks["steady"]["option"], "^--database URL, or --contents")
        self.assertEqual(marks["db-rewind"]["happened"], "it needs --database URL")


class Stream(Card):
    @pytest.mark.slow
    def test_a_failure_arrives_with_its_details_while_the_next_case_runs(self):
        waits = listing_that(f'until [ -e "{Path.cwd()}/read" ]; do sleep 0.1; done')
        words = [*TEST, *planted("no-sync"), *waits, "--only", "power-loss,many-partitions", "-j1"]
        command = [WAGGLE, *words, "--format", "ndjson", *PROGRAM]
        with subprocess.Popen(command, stdout=subprocess.PIPE) as child:
            first = json.loads(child.stdout.readline())
            Path("read").touch()
            second, summary = map(json.loads, child.stdout)
        self.assertEqual((first["name"], first["invariant"]), ("power-loss", "ack-soundness"))
        self.assertIn(first["advice"], first["text"])
        self.assertEqual(second["verdict"], "passed")
        self.assertEqual((summary["passed"], summary["failed"], child.returncode), (1, 1, 1))

    def test_info_is_not_streamed(self):
        done = commands.waggle("plugin", "info", "recorder", "--format", "ndjson", code=2)
        self.assertIn("takes human|json", done.stderr)
