"""The test case `concurrency`, which runs the instances of a JAR on real threads."""

import json
import os

import cases
import pytest
from bench import VERDICT_ONLY, WAGGLE, Bench
from concurrency_targets import LIST_LINES, in_files, in_search_engine, in_service

TRIALS = None if cases.CAMPAIGN else 1
DOCUMENTS = {"contents": LIST_LINES}


class Concurrency(Bench):
    def card(self, keys, *before, options=VERDICT_ONLY):
        head = {"apiVersion": "waggle/v1alpha1", "name": "sharing", "duration": "1s"}
        (self.folder / "target.yaml").write_text(json.dumps(head | keys))
        words = ["plugin", "test", "target.yaml", "--only", "concurrency", "--format", "json"]
        done = self.command(None, *before, WAGGLE, *words, *options)
        self.assertIn(done.returncode, (0, 1, 4), done.stderr)
        return json.loads(done.stdout)

    def check(self, keys, verdict, *texts, before=()):
        (mark,) = self.card(keys, *before)["situations"]
        self.assertEqual(mark["verdict"], verdict, mark["happened"])
        for text in texts:
            self.assertIn(text, mark["happened"])
        return mark

    @pytest.mark.slow
    def test_a_shared_formatter_fails(self):
        mark = self.check(in_files("shared-formatter"), "failed", "sink-state (blame: plugin)")
        self.assertIn("does not replay from a seed", mark["expected"])
        self.assertIn("SimpleDateFormat", mark["advice"])

    @pytest.mark.campaign  # too slow for CI
    def test_an_exporter_that_flushes_from_its_own_thread_passes(self):
        self.check(in_files("none", ownThread=True), "passed")

    @pytest.mark.campaign  # too slow for CI
    def test_a_shared_formatter_with_a_lock_passes(self):
        self.check(in_files("shared-formatter-with-lock"), "passed")

    @pytest.mark.campaign  # too slow for CI
    def test_a_failure_that_a_new_process_does_not_repeat_is_flaky(self):
        keys = in_files("races-once", marker=str(self.folder / "processes"))
        mark = self.check(keys, "failed", "row(s) extra: `version 1`")
        self.assertIn("flaky: failed 1 of 4 runs", mark["headline"])
        self.assertEqual(len(set((self.folder / "processes").read_text().split())), 4)

    @pytest.mark.campaign  # too slow for CI
    def test_a_failure_that_needs_no_threads_gets_no_advice_on_races(self):
        mark = self.check(in_files("shared-position"), "failed", "(blame: plugin)")
        self.assertNotIn("SimpleDateFormat", mark["advice"])
        self.assertRegex(mark["repeat"], r"concurrency-without-threads(-shrunk)?\.yaml")

    @pytest.mark.campaign  # more defects, sinks or platforms
    def test_a_formatter_of_days_and_one_that_only_flushes_use_fail(self):
        self.check(in_files("shared-formatter", pattern="yyyy-MM-dd"), "failed", "sink-state")
        self.check(in_files("shared-formatter-in-flush"), "failed", "sink-state")

    @pytest.mark.campaign  # more defects, sinks or platforms
    def test_documents_are_compared_without_a_state_command(self):
        self.check(in_files("none", DOCUMENTS), "passed")
        self.check(in_files("shared-formatter", DOCUMENTS), "failed", "sink-state")

    @pytest.mark.campaign  # too slow for CI
    def test_a_shared_buffer_fails_although_the_commands_cannot_read_its_output(self):
        strict = {"state": f"{LIST_LINES} | python3 -m json.tool --json-lines --compact"}
        self.check(in_files("shared-buffer", strict), "failed", "sink.state failed")

    @pytest.mark.campaign  # more defects, sinks or platforms
    def test_a_race_to_create_the_schema_fails(self):
        self.check(in_files("schema-race"), "failed", "row(s) extra: `version 1`")
        mark = self.check(in_files("schema-race-blocks-open"), "failed", "liveness (blame: plugin)")
        self.assertIn("the schema has several versions", " ".join(mark["logged"]))

    @pytest.mark.campaign  # too slow for CI
    def test_calls_that_succeed_when_they_are_retried_pass(self):
        for defect, handler in [("export-collides", "export"), ("open-collides", "open")][:TRIALS]:
            self.check(in_files(defect), "passed")
            scenario = max(self.folder.rglob("concurrency.yaml"))
            run = self.json(0, "run", scenario, "--seed", 1)["runs"][0]
            self.assertIn(f"{handler} failed in partition", json.dumps(run["logs"]))

    @pytest.mark.campaign  # too slow for CI
    def test_code_coverage_includes_the_threads(self):
        handlers = self.card(in_files("open-collides"), options=())["code_coverage"]["handlers"]
        self.assertEqual([one["caught"] for one in handlers], [["java.io.IOException"], [], []])

    @pytest.mark.campaign  # more defects, sinks or platforms
    def test_a_simulated_service(self):
        self.check(in_service("none"), "passed")
        self.check(in_service("shared-formatter"), "skipped", "this may be a race", "time")
        mark = self.check(in_service("shared-buffer"), "failed", "the body is not JSON")
        self.assertIn("out of static fields", mark["advice"])
        self.check(in_search_engine("none"), "passed")
        self.check(in_search_engine("shared-formatter"), "failed", "sink-content (blame: plugin)")
        self.check(in_service("none", partitionKey="part"), "skipped", "has no partitionId")

    @pytest.mark.campaign  # too slow for CI
    def test_a_sink_that_cannot_be_compared_is_not_tested(self):
        positions = {"contents": LIST_LINES + " | tr ':' , | cut -d, -f2,4 | tr , ' '"}
        self.check(in_files("shared-formatter", positions), "skipped", "only stored positions")
        self.check(in_files("shared-formatter", {}), "skipped", "the sink is not visible")
        kept = self.folder / "kept"
        kept.mkdir()
        shared = in_files("none", {"contents": f"cat '{kept}'/*.ndjson || true"})
        shared["exporters"][0]["args"]["folder"] = str(kept)
        self.check(shared, "skipped", "could not be confirmed on an empty sink")
        varying = {"state": f'{LIST_LINES} | sed "s/$/ $$/"'}
        self.check(in_files("none", varying), "skipped", "two fault-free runs")

    @pytest.mark.campaign  # more defects, sinks or platforms
    def test_one_processor_is_enough(self):
        before = ("taskset", "-c", min(os.sched_getaffinity(0)))
        for defect in ("schema-race", "shared-formatter", "shared-buffer"):
            self.check(in_files(defect), "failed", "(blame: plugin)", before=before)

    def test_it_applies_only_to_jars(self):
        keys = {"exporters": [{"id": "mine", "type": "recorder"}]}
        self.assertFalse(self.check(keys, "skipped", "not a JAR")["applies"])
        scenario = self.scenario("type: recorder", "contract: concurrency")
        self.assertIn("only the instances of a JAR", self.waggle(0, "run", scenario).stdout)
