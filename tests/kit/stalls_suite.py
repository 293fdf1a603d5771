"""A finding begins with what was observed: the error, its line, the record, or the thread."""

import html
import json
import os
import re
import shlex
import unittest
from pathlib import Path
from xml.etree import ElementTree

import commands
import pytest
import python_targets
from bench import buggy

PROGRAM = python_targets.HERE / "stalling_program.py"
PASSWORD = "hunter22"
OUTAGE = [{"at": "1500ms", "fault": "service.error", "for": "1s"}]


def place_of(code):
    (number,) = [n for n, line in enumerate(PROGRAM.read_text().splitlines(), 1) if code in line]
    return f"{PROGRAM.name}:{number}"


class Stalls(unittest.TestCase):
    def target(self, defect, types=None, **keys):
        os.environ["WAGGLE_VERBOSE"] = "0"
        args = {"defect": defect, "url": "${sink.url}", "password": PASSWORD}
        args |= {"types": types} if types else {}
        keys |= {
            "services": [{"id": "events", "type": "topic"}],
            "cluster": {"brokers": 1, "replicationFactor": 1},
            "workload": [{"process": "one-task", "rate": "1/s", "until": "5s"}],
            "verify": "brief",
        }
        return python_targets.write(Path.cwd(), PROGRAM.name, args, {"service": "events"}, **keys)


class Scenarios(Stalls):
    def run_of(self, code, defect, **keys):
        target = self.target(defect, **keys)
        return commands.run_result(target, "--shrink", "off", code=code)

    @pytest.mark.slow
    def test_a_correct_exporter_has_no_evidence(self):
        self.assertNotIn("evidence", self.run_of(0, "none", faults=OUTAGE))

    def test_a_task_that_is_not_scheduled_again(self):
        seen = self.run_of(1, "no-task", faults=OUTAGE)["evidence"]
        self.assertEqual(seen["stall"], "no-task")
        self.assertIn("since the one that failed", seen["tasks"])
        self.assertEqual(seen["place"], place_of("body.encode(), 10") + ", in flush")

    @pytest.mark.slow
    @pytest.mark.costly
    def test_a_loop_that_never_ends(self):
        """Waggle asks for the stack only if the limit exceeds 10 s."""
        options = ["--seed", "1", "--shrink", "off", "--run-timeout", "11s"]
        (run,) = commands.report("run", self.target("spins"), *options, code=1)["runs"]
        self.assertIn(f"export({place_of('self.spin()')})", run["violations"][0]["message"])

    @pytest.mark.slow
    def test_a_thread_that_has_died(self):
        seen = self.run_of(1, "thread-dies")["evidence"]
        self.assertEqual((seen["stall"], seen["thread"]), ("thread-died", 'the thread "confirmer"'))
        self.assertEqual(seen["place"], place_of("raise KeyError") + ", in confirm")
        self.assertIn("Traceback", seen["stacks"])

    @pytest.mark.slow
    def test_a_thread_that_waits_is_shown_by_the_replay_too(self):
        run = self.run_of(1, "thread-waits")
        where = f"at confirm({place_of('lock.acquire')})"
        self.assertEqual(run["evidence"]["thread"], where)
        replay = commands.waggle(*shlex.split(run["replay"])[1:], code=1)
        self.assertRegex(replay.stdout, f"waiting +{re.escape(where)}")

    def test_slow_calls_between_the_retries_do_not_shift_the_blame(self):
        run = self.run_of(1, "slow-rejection")
        self.assertEqual(run["violations"][0]["blame"], "plugin")
        self.assertEqual(run["evidence"]["error"], "ValueError: too large")

    @pytest.mark.slow
    def test_a_loss_shows_the_operations_around_its_fault(self):
        seen = self.run_of(1, "drops", faults=OUTAGE)["evidence"]
        self.assertRegex(seen["operations"], r"POST > \[service.error\] > response 5\d\d > ackn")
        self.assertTrue(seen["acknowledged_after_failure"])


class Cards(Stalls):
    def failures(self, names, *target):
        options = ["--only", names, "--shrink", "10m", "--out", "out", "--junit", "j.xml", "-j1"]
        card = commands.report("test", *target, *options, code=1)
        return [one for one in card["situations"] if one["verdict"] == "failed"]

    @pytest.mark.slow
    def test_a_failure_in_c_names_the_field(self):
        (case,) = self.failures("odd-texts", *buggy("nul"), "--leaks", "ignore")
        self.assertIn("\\u0000", case["evidence"]["value"])
        self.assertTrue(case["evidence"]["passes_without_value"])

    @pytest.mark.slow
    @pytest.mark.details
    def test_every_output_has_the_error_the_line_and_the_field_but_no_secret(self):
        (case,) = self.failures("odd-texts", self.target("nul", ["JOB"]))
        self.assertIn("odd-texts-shrunk.yaml", case["repeat"])
        summary = Path("out/card-summary.txt").read_text()
        self.assertEqual(re.findall(r"^  (\w+)", summary, re.M)[:2], ["at", "record"])
        page = html.unescape(re.sub("<.*?>", "", Path("out/card.html").read_text()))
        junit = ElementTree.parse("j.xml").find(".//failure").text
        for output in summary, page, junit, json.dumps(case["evidence"]):
            for fact in "cannot store it with ********", place_of("cannot store"), "errorMessage":
                self.assertIn(fact, output)
            self.assertNotIn(PASSWORD, output)

    @pytest.mark.slow
    @pytest.mark.costly
    def test_the_record_is_found_in_an_ordinary_log_and_its_cases_are_one_finding(self):
        target = self.target("due-date", ["JOB", "USER_TASK"])
        first, second = self.failures("every-element,rejections", target)
        self.assertEqual(first["evidence"]["record"], "USER_TASK CREATING")
        self.assertEqual(first["evidence"]["field"], "dueDate")
        self.assertEqual(second["same_cause_as"], first["name"])

    @pytest.mark.slow
    @pytest.mark.costly
    def test_the_record_that_fills_a_batch_is_not_blamed(self):
        (case,) = self.failures("steady", self.target("large-batch"))
        self.assertEqual(case["evidence"]["error"], "ValueError: too many parameters")
        self.assertNotIn("record", case["evidence"])
        self.assertEqual(case["advice"], "")
