"""What a report card says about a case must agree with what happened in its run."""

import json
import re

import pytest
import python_targets
from bench import VERDICT_ONLY, Bench

ROWS = 'cat "${run.folder}"/*.rows'
LOG = 'cat "${run.folder}"/*.log'
REJECTED_OPTIONS = r"--(contents|state|clear|proxy|content-ignore|class-path)\b"


class Card(Bench):
    def case(self, code, name, *target):
        card = self.json(code, "test", "--only", name, "-j", 1, *target)
        return next(one for one in card["situations"] if one["name"] == name)

    def rows(self, design, **sink):
        args = {"design": design, "folder": "${run.folder}"}
        return python_targets.write(self.folder, "batched_store.py", args, sink)

    def everything_said(self, code, names, target):
        """The card as text, JSON and HTML."""
        words = ["test", "--only", names, "-j", 1, "--out", "out", target]
        stream = self.waggle(code, *words, *VERDICT_ONLY, "--format", "ndjson").stdout
        text = "".join(json.loads(line)["text"] for line in stream.splitlines())
        return text + stream + (self.folder / "out/card.html").read_text()


class BrokenResponses(Card):
    @pytest.mark.slow
    @pytest.mark.costly
    def test_a_real_client_notices_a_truncated_body(self):
        target = python_targets.http(self.folder, "worker-dies", ["JOB"])
        case = self.case(1, "response-truncated", target, *VERDICT_ONLY)
        self.assertIn("body truncated", case["fault_hits"][-1]["operation"])
        self.assertRegex(case["printed"], r"^http\.client\.IncompleteRead: ")
        self.assertEqual(case["evidence"]["stall"], "thread-died")
        target = python_targets.http(self.folder, "never-reconnects", ["JOB"])
        evidence = self.case(1, "response-truncated", target, *VERDICT_ONLY)["evidence"]
        self.assertNotEqual(evidence["stall"], "thread-died")
        self.assertRegex(evidence["first_error"], "^IncompleteRead.*to_http.py:")
        target = python_targets.http(self.folder, "none", ["JOB"])
        self.assertEqual(self.case(0, "response-truncated", target)["verdict"], "passed")

    def test_each_counted_response_was_received_broken(self):
        fault = {"at": "2s", "for": "6s", "fault": "service.truncated", "probability": "50%"}
        cluster = {"brokers": 1, "replicationFactor": 1}
        target = python_targets.http(self.folder, faults=[fault], cluster=cluster, verify="brief")
        (run,) = self.json(0, "run", target, "--seed", "1")["runs"]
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
    def test_the_response_that_led_to_the_loss_is_shown(self):
        target = python_targets.http(self.folder, "500-permanent", ["JOB"])
        case = self.case(1, "service-errors", target)
        self.assertRegex(case["fault_hits"][-1]["operation"], "-> 500$")
        self.assertEqual(case["logged"], ["post failed: 500"])  # it needs no 503

    @pytest.mark.slow
    @pytest.mark.details
    def test_the_card_names_the_call_and_leaves_out_empty_figures(self):
        target = python_targets.http(self.folder, "500-permanent", ["JOB"])
        words = ["test", "--only", "service-errors", "--out", "out", target]
        said = self.waggle(1, *words, *VERDICT_ONLY, "-j", 1).stdout
        call = r"(\w+ call|export of record \d+)"
        self.assertRegex(said, rf"injected: \S+ at \S+ during the exporter's {call} in partition")
        page = (self.folder / "out/card.html").read_text()
        self.assertEqual(re.findall("<div><dt>(.*?)<", page), ["Failed"])

    @pytest.mark.slow
    def test_records_that_a_full_queue_drops_are_lost(self):
        target = python_targets.http(self.folder, "queue-full-drops")
        case = self.case(1, "long-outage", target, "--max-backlog", "1500", *VERDICT_ONLY)
        self.assertEqual(case["invariant"], "ack-soundness")
        self.assertIn("the queue is full; dropping a record", case["logged"])
        self.assertIn("ack-soundness", self.shell(1, case["repeat"] + " --shrink off").stdout)

    @pytest.mark.slow
    def test_stored_records_that_are_deleted_later(self):
        target = python_targets.redis(self.folder, "trim-on-open", ["JOB"])
        case = self.case(1, "kill", target, *VERDICT_ONLY)
        self.assertRegex(case["happened"], r"disappeared between 10\.300s and \d")
        self.assertEqual(case["advice"], "")


class CorrectExporters(Card):
    @pytest.mark.slow
    def test_an_outage_does_not_keep_records_from_the_exporter(self):
        target = python_targets.redis(self.folder)
        case = self.case(0, "long-outage", target, "--max-backlog", "500")
        self.assertRegex(case["happened"], r"^caught up, with up to [1-9]\d records")

    @pytest.mark.slow
    def test_listed_documents_stand_in_for_the_state(self):
        target = python_targets.redis(self.folder, types=["JOB"])
        words = ["test", target, "--require-complete", "-j", 1]
        said = self.waggle(0, *words, "--only", "re-delivery").stdout
        self.assertIn("state besides the listed documents", said)

    @pytest.mark.slow
    def test_listed_documents_suffice_for_enumerated_cases(self):
        target = python_targets.redis(self.folder, types=["JOB"])
        words = ["test", target, "--require-complete", "-j", 1]
        self.waggle(0, *words, "--only", "each-late-flush,each-late-request", "--quick")

    @pytest.mark.slow
    def test_slowly_splitting_batches_gets_through_a_size_limit(self):
        args, sink = {"url": "${sink.url}"}, {"service": "events"}
        services = [{"id": "events", "type": "topic"}]
        slow = python_targets.write(self.folder, "slow_splitter.py", args, sink, services=services)
        self.assertEqual(self.case(0, "service-size-limit", slow)["verdict"], "passed")


class Duplicates(Card):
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
        self.case(0, "steady", self.rows("correct", state=ROWS))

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
