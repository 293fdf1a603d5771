"""The test case `concurrency`, which runs the instances of a JAR on real threads."""

import json
import os
import unittest
from pathlib import Path

import commands
import pytest
from bench import VERDICT_ONLY, WAGGLE, short_scenario
from concurrency_targets import LIST_LINES, in_files, in_search_engine, in_service

DOCUMENTS = {"contents": LIST_LINES}
POSITIONS = {"contents": LIST_LINES + " | tr ':' , | cut -d, -f2,4 | tr , ' '"}
JUMP = {"fault": "clock.jump", "by": "25h", "target": "all", "for": "500ms"}
JUMPS = [JUMP | {"at": at} for at in ("1s", "2s")]  # as in the test case


class Concurrency(unittest.TestCase):
    def card(self, keys, *before, options=VERDICT_ONLY):
        commands.write_scenario({"name": "sharing", "duration": "1s"} | keys, "target.yaml")
        words = ["test", "target.yaml", "--only", "concurrency", "--format", "json"]
        done = commands.execute(*before, WAGGLE, *words, "-j1", *options)
        self.assertIn(done.returncode, (0, 1, 4), done.stderr)
        return json.loads(done.stdout)

    def check(self, keys, verdict, *texts, before=()):
        (mark,) = self.card(keys, *before)["situations"]
        self.assertEqual(mark["verdict"], verdict, mark["happened"])
        for text in texts:
            self.assertIn(text, mark["happened"])
        return mark

    def run_with_threads(self, code, keys):
        """The load of the test case, without the further runs of a card."""
        head = {
            "verify": "brief",
            "cluster": {"brokers": 1, "replicationFactor": 1, "partitions": 4},
            "workload": [{"process": "one-task", "rate": "8/s", "until": "3s", "trickle": "4s"}],
            "contract": "concurrency",
        }
        return commands.run_result(commands.write_scenario(head | keys), code=code)

    @pytest.mark.slow
    @pytest.mark.costly
    def test_a_shared_formatter_fails_even_without_a_state_command(self):
        keys = in_files("shared-formatter", DOCUMENTS)
        keys["faults"] = JUMPS
        (violation, *_) = self.run_with_threads(1, keys)["violations"]
        self.assertEqual((violation["invariant"], violation["blame"]), ("sink-state", "plugin"))

    @pytest.mark.slow
    def test_a_lock_and_a_thread_of_its_own_pass_without_a_state_command(self):
        keys = in_files("shared-formatter-with-lock", DOCUMENTS, ownThread=True)
        self.run_with_threads(0, keys | {"faults": JUMPS})

    @pytest.mark.slow
    @pytest.mark.costly
    def test_a_failure_that_a_new_process_does_not_repeat_is_flaky(self):
        once = 'test $(wc -l < "${run.folder}/schema") = 1 || echo FAIL: several versions'
        args = {"marker": str(Path.cwd() / "processes"), "onlyJobs": True}
        keys = in_files("races-once", {"assert": once}, **args)
        mark = self.check(keys, "failed", "several versions")
        self.assertIn("flaky: failed 1 of 4 runs", mark["headline"])
        self.assertIn("does not replay from a seed", mark["expected"])
        self.assertIn("run at once", mark["advice"])
        self.assertEqual(len(set(Path("processes").read_text().split())), 4)

    @pytest.mark.slow
    @pytest.mark.costly
    def test_a_failure_that_needs_no_threads_gets_no_advice_on_races(self):
        counts = f'test $({LIST_LINES} | wc -l) -ge $(wc -l < "$WAGGLE_RECORDS") || echo FAIL: few'
        keys = in_files("shared-position", {"assert": counts}, onlyJobs=True)
        mark = self.check(keys, "failed", "(blame: plugin)")
        self.assertNotIn("run at once", mark["advice"])
        self.assertRegex(mark["repeat"], r"concurrency-without-threads(-shrunk)?\.yaml")

    # CI has test_a_shared_formatter_fails_even_without_a_state_command.
    @pytest.mark.campaign  # other formatters
    @pytest.mark.details
    def test_a_formatter_of_days_and_one_that_only_flushes_use_fail(self):
        self.check(in_files("shared-formatter", pattern="yyyy-MM-dd"), "failed", "sink-state")
        self.check(in_files("shared-formatter-in-flush"), "failed", "sink-state")

    @pytest.mark.slow
    @pytest.mark.costly
    def test_a_shared_buffer_fails_although_the_commands_cannot_read_its_output(self):
        strict = {"state": f"{LIST_LINES} | python3 -S -m json.tool --json-lines --compact"}
        (violation, *_) = self.run_with_threads(1, in_files("shared-buffer", strict))["violations"]
        self.assertIn("sink.state failed", violation["message"])

    @pytest.mark.slow
    @pytest.mark.costly
    def test_a_race_to_create_the_schema_fails(self):
        (violation, *_) = self.run_with_threads(1, in_files("schema-race"))["violations"]
        self.assertIn("row(s) extra: `version 1`", violation["message"])

    # CI has the previous test.
    @pytest.mark.campaign  # another checker that notices this race
    @pytest.mark.details
    def test_a_race_that_blocks_open_fails(self):
        mark = self.check(in_files("schema-race-blocks-open"), "failed", "liveness (blame: plugin)")
        self.assertIn("the schema has several versions", " ".join(mark["logged"]))

    @pytest.mark.slow
    @pytest.mark.costly
    def test_calls_that_succeed_when_they_are_retried_pass_and_count_as_code_coverage(self):
        keys = in_files("calls-collide", onlyJobs=True)
        card = self.card(keys, options=())
        self.assertEqual([mark["verdict"] for mark in card["situations"]], ["passed"])
        handlers = card["code_coverage"]["handlers"]
        self.assertEqual([one["caught"] for one in handlers], [["java.io.IOException"], [], []])
        logs = json.dumps(self.run_with_threads(4, in_files("calls-collide", {}))["logs"])
        for handler in ("open", "export"):
            self.assertIn(f"{handler} failed in partition", logs)

    @pytest.mark.slow
    @pytest.mark.costly
    def test_a_simulated_service_compares_the_documents_that_it_gets_again(self):
        self.check(in_service("none", onlyJobs=True), "passed")
        self.check(in_service("shared-formatter"), "skipped", "this may be a race", "time")
        keys = in_service("none", partitionKey="part", onlyJobs=True)
        self.check(keys, "skipped", "has no partitionId")

    # CI has the row `concurrency` of the table, and the tests of shared formatters.
    @pytest.mark.campaign  # the same races with other sinks
    @pytest.mark.details
    def test_races_that_damage_a_simulated_service(self):
        mark = self.check(in_service("shared-buffer"), "failed", "the body is not JSON")
        self.assertIn("run at once", mark["advice"])
        self.check(in_search_engine("none"), "passed")
        self.check(in_search_engine("shared-formatter"), "failed", "sink-content (blame: plugin)")

    @pytest.mark.slow
    @pytest.mark.costly
    def test_a_sink_that_cannot_be_compared_is_not_tested(self):
        keys = in_files("shared-formatter", POSITIONS, onlyJobs=True)
        self.check(keys, "skipped", "only stored positions")
        kept = Path.cwd() / "kept"
        kept.mkdir()
        shared = in_files("none", {"contents": f"cat '{kept}'/*.ndjson || true"}, onlyJobs=True)
        shared["exporters"][0]["args"]["folder"] = str(kept)
        self.check(shared, "skipped", "could not be confirmed on an empty sink")

    @pytest.mark.slow
    def test_an_invisible_sink_is_not_tested(self):
        self.check(in_files("shared-formatter", {}), "skipped", "the sink is not visible")
        (scenario,) = Path.cwd().rglob("concurrency.yaml")
        self.assertEqual(scenario.read_text().count("by: 25h"), len(JUMPS))

    @pytest.mark.slow
    @pytest.mark.costly
    def test_a_state_that_always_varies_is_no_race(self):
        varying = {"state": f'{LIST_LINES} | sed "s/$/ $$/"'}
        run = self.run_with_threads(4, in_files("none", varying, onlyJobs=True))
        self.assertIn("two fault-free runs", json.dumps(run["not_checked"]))

    # CI has these races with all processors.
    @pytest.mark.campaign  # another platform
    @pytest.mark.details
    def test_one_processor_is_enough(self):
        before = ("taskset", "-c", min(os.sched_getaffinity(0)))
        for defect in ("schema-race", "shared-formatter", "shared-buffer"):
            self.check(in_files(defect), "failed", "(blame: plugin)", before=before)

    def test_it_applies_only_to_jars(self):
        keys = {"exporters": [{"id": "mine", "type": "recorder"}]}
        self.assertFalse(self.check(keys, "skipped", "not a JAR")["applies"])
        scenario = short_scenario("type: recorder", "contract: concurrency")
        self.assertIn(
            "only the instances of a JAR", commands.waggle("run", scenario, code=4).stdout
        )
