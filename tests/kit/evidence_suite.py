"""What a report card says about a case must agree with what happened in its run."""

import json
import re
import unittest
from pathlib import Path

import commands
import pytest
import python_targets
from bench import VERDICT_ONLY

ROWS = 'cat "${run.folder}"/*.rows'
LOG = 'cat "${run.folder}"/*.log'
REJECTED_OPTIONS = r"--(contents|state|clear|proxy|content-ignore|class-path)\b"


class Card(unittest.TestCase):
    def case(self, code, name, *target):
        card = commands.report("test", "--only", name, "-j", 1, *target, code=code)
        return next(one for one in card["situations"] if one["name"] == name)

    def rows(self, design, **sink):
        args = {"design": design, "folder": "${run.folder}"}
        return python_targets.write(Path.cwd(), "batched_store.py", args, sink)

    def everything_said(self, code, names, target):
        """The card as text, JSON and HTML."""
        words = ["test", "--only", names, "-j", 1, "--out", "out", target]
        stream = commands.waggle(*words, *VERDICT_ONLY, "--format", "ndjson", code=code).stdout
        text = "".join(json.loads(line)["text"] for line in stream.splitlines())
        return text + stream + Path("out/card.html").read_text()


class BrokenResponses(Card):
    @pytest.mark.slow
    @pytest.mark.costly
    def test_a_real_client_notices_a_truncated_body(self):
        target = python_targets.http(Path.cwd(), "worker-dies", ["JOB"])
        case = self.case(1, "response-truncated", target, *VERDICT_ONLY)
        self.assertIn("body truncated", case["fault_hits"][-1]["operation"])
        self.assertRegex(case["printed"], r"^http\.client\.IncompleteRead: ")
        self.assertEqual(case["evidence"]["stall"], "thread-died")
        target = python_targets.http(Path.cwd(), "never-reconnects", ["JOB"])
        evidence = self.case(1, "response-truncated", target, *VERDICT_ONLY)["evidence"]
        self.assertNotEqual(evidence["stall"], "thread-died")
        self.assertRegex(evidence["first_error"], "^IncompleteRead.*to_http.py:")
        target = python_targets.http(Path.cwd(), "none", ["JOB"])
        self.assertEqual(self.case(0, "response-truncated", target)["verdict"], "passed")

    @pytest.mark.slow
    def test_each_counted_response_was_received_broken(self):
        fault = {"at": "2s", "for": "6s", "fault": "service.truncated", "probability": "50%"}
        cluster = {"brokers": 1, "replicationFactor": 1}
        target = python_targets.http(Path.cwd(), faults=[fault], cluster=cluster, verify="brief")
        run = commands.run_result(target)
        errors = sum(log["times"] for log in run["logs"] if "IncompleteRead" in log["text"])
        self.assertGreater(errors, 0)
        self.assertEqual(errors, run["counters"]["fault.effect.service.truncated"])


class InternalErrors(Card):
    def test_the_last_words_of_a_worker_are_shown(self):
        """The command's parent is the worker, which dies as if one of its libraries had aborted."""
        abort = "echo 'a library gives up' >> /proc/$PPID/fd/2; kill -ABRT $PPID"
        case = self.case(3, "steady", self.rows("correct", state=abort))
        self.assertEqual(case["printed"], "a library gives up (the last line of all cases' output)")


class Losses(Card):
    @pytest.mark.slow
    def test_the_card_shows_the_response_and_the_call_and_leaves_out_empty_figures(self):
        target = python_targets.http(Path.cwd(), "500-permanent", ["JOB"])
        words = ["--only", "service-errors", "--out", "out", "-j", 1, "--verbose"]
        stream = commands.waggle("test", target, *words, "--format", "ndjson", code=1).stdout
        case, _ = map(json.loads, stream.splitlines())
        self.assertRegex(case["fault_hits"][-1]["operation"], "-> 500$")
        self.assertEqual(case["logged"], ["post failed: 500"])  # it needs no 503
        call = r"the exporter's (\w+ call|export of record \d+)"
        self.assertRegex(case["text"], rf"injected: \S+ at \S+ during {call} in partition")
        page = Path("out/card.html").read_text()
        self.assertEqual(re.findall("<div><dt>(.*?)<", page), ["Failed"])

    @pytest.mark.slow
    def test_records_that_a_full_queue_drops_are_lost(self):
        target = python_targets.http(Path.cwd(), "queue-full-drops")
        case = self.case(1, "long-outage", target, "--max-backlog", "1500", *VERDICT_ONLY)
        self.assertEqual(case["invariant"], "ack-soundness")
        self.assertIn("the queue is full; dropping a record", case["logged"])
        self.assertIn(
            "ack-soundness", commands.shell(case["repeat"] + " --shrink off", code=1).stdout
        )


class CorrectExporters(Card):
    @pytest.mark.slow
    def test_an_outage_does_not_keep_records_from_the_exporter(self):
        target = python_targets.redis(Path.cwd())
        case = self.case(0, "long-outage", target, "--max-backlog", "500")
        self.assertRegex(case["happened"], r"^caught up, with up to [1-9]\d records")

    @pytest.mark.slow
    def test_listed_documents_stand_in_for_the_state(self):
        target = python_targets.redis(Path.cwd(), types=["JOB"])
        words = ["test", target, "--require-complete", "-j", 1]
        said = commands.waggle(*words, "--only", "re-delivery").stdout
        self.assertIn("state besides the listed documents", said)

    @pytest.mark.slow
    def test_listed_documents_suffice_for_enumerated_cases(self):
        target = python_targets.redis(Path.cwd(), types=["JOB"])
        words = ["test", target, "--require-complete", "-j", 1]
        commands.waggle(*words, "--only", "each-late-flush,each-late-request", "--quick")

    @pytest.mark.slow
    def test_slowly_splitting_batches_gets_through_a_size_limit(self):
        args, sink = {"url": "${sink.url}"}, {"service": "events"}
        services = [{"id": "events", "type": "topic"}]
        slow = python_targets.write(Path.cwd(), "slow_splitter.py", args, sink, services=services)
        self.assertEqual(self.case(0, "service-size-limit", slow)["verdict"], "passed")


class Duplicates(Card):
    @pytest.mark.slow
    def test_a_state_that_hides_them_does_not_pass(self):
        for sink in ({"state": ROWS}, {}):
            case = self.case(4, "re-delivery", self.rows("appends", contents=LOG, **sink))
            self.assertRegex(case["happened"], r"^\d+ records were stored twice")
            self.assertIn("sink.stateMatch: atLeast", case["option"])

    @pytest.mark.slow
    def test_a_queue_may_have_them(self):
        target = self.rows("appends", contents=LOG, state=ROWS, stateMatch="atLeast")
        self.assertEqual(self.case(0, "re-delivery", target)["verdict"], "passed")


class Advice(Card):
    @pytest.mark.slow
    @pytest.mark.details
    def test_entities_that_depend_on_batches_are_not_to_be_ignored(self):
        said = self.everything_said(1, "steady", self.rows("merges", state=ROWS))
        self.assertRegex(said, "depends on where its batches end.*ELEMENT_")
        self.assertNotRegex(said, "stateIgnore|state-ignore")

    @pytest.mark.slow
    @pytest.mark.details
    def test_generated_ids_may_be_ignored_with_the_key_of_a_scenario(self):
        self.case(0, "re-delivery", self.rows("stamped", state=ROWS))
        said = self.everything_said(4, "re-delivery", self.rows("numbered", state=ROWS))
        self.assertIn("use sink.stateIgnore", said)
        self.assertNotIn("sink not seen", said)
        self.assertNotRegex(said, REJECTED_OPTIONS)

    @pytest.mark.slow
    @pytest.mark.details
    def test_a_scenario_is_never_advised_an_option_that_it_rejects(self):
        names = "steady,content,re-delivery,kill-at-acknowledge,each-restart"
        said = self.everything_said(4, names, self.rows("correct"))
        self.assertIn("use sink.database, or sink.contents or sink.state", said)
        self.assertNotRegex(said, REJECTED_OPTIONS)

    @pytest.mark.slow
    def test_a_failure_without_faults_gets_no_advice_about_them(self):
        case = self.case(1, "kill", self.rows("crashes"))
        self.assertIn("Stop: no more", case["happened"])
        self.assertRegex(case["evidence"]["place"], "^batched_store.py:")
        self.assertNotIn("kill", case["advice"])
