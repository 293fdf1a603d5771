"""From a verdict to the line of code: logs, refused records, `replay --until`, `records:`, and
exporters after public reports."""

import json
import re
import shutil
import unittest
from pathlib import Path

import cases
import commands
import pytest
from bench import BUGGY, built, short_scenario


class Words(unittest.TestCase):
    def with_bug(self, bug, keys=""):
        return short_scenario(f"path: {built(BUGGY)}, args: {{ bug: {bug} }}, {keys}")

    @pytest.mark.slow
    @pytest.mark.details
    def test_a_refused_record_is_named_and_the_log_is_everywhere(self):
        scenario = short_scenario(
            f"path: {built(BUGGY)}, args: {{ bug: form }}",
            """records: [{ from: 40, json: '{"valueType": "FORM", "intent": "CREATED"}' }]""",
        )
        said = commands.waggle("run", scenario, "--seed", "1", "--out", "o", code=1).stdout
        told = re.search(
            r"rejecting record 40 \(EVENT FORM CREATED\) since (\S+) \((\d+) attempts\); "
            r'its last error: "cannot store that"',
            said,
        )
        self.assertIsNotNone(told, said)
        self.assertIn(f"{told[2]} times since {told[1]}: error: cannot store that", said)
        timeline = Path("o/runs/s/1/timeline.ndjson").read_text().splitlines()
        (line,) = [one for one in map(json.loads, timeline) if one["kind"] == "exporter.log"]
        self.assertEqual((line["text"], line["times"]), ("cannot store that", int(told[2])))
        stored = next(Path("o").rglob("s.yaml"))
        trace = commands.waggle("replay", stored, "--seed", "1", "--trace", code=1).stdout
        self.assertEqual(trace.count("# n0 p1 LOG mine error: cannot store that"), int(told[2]))

    @pytest.mark.details
    def test_other_ways_to_stand_still_are_told_apart(self):
        for args, words in (
            ("mode: never-acks", "never acknowledges"),
            ("mode: fails, in: open", "its open call has been failing since the start"),
            ("mode: pending, nth: 9, times: 1, value: 2", "has not completed record 9 "),
        ):
            scenario = short_scenario(f"type: faulty, args: {{ {args} }}")
            self.assertIn(words, commands.waggle("replay", scenario, "--seed", "1", code=1).stdout)

    def test_last_words_outlive_a_crash(self):
        for keys in ("isolate: none", "isolate: process"):
            run = commands.run_result(self.with_bug("last_words", keys), code=1)
            self.assertEqual(run["logs"][-1]["text"], 'got "50" \ufffd')
            self.assertEqual(run["logs"][-1]["at_ns"], run["violations"][0]["at_ns"])

    def test_an_error_outlives_chatter_which_changes_no_hash(self):
        run = commands.report("replay", self.with_bug("chatty"), "--seed", "1")["runs"][0]
        self.assertEqual(run["logs"][0]["level"], "error")
        self.assertEqual(len(run["logs"]) + run["logs_dropped"], run["records"]["exported"])
        quiet = commands.report("replay", self.with_bug("none"), "--seed", "1")["runs"][0]
        self.assertEqual(run["hash"], quiet["hash"])

    def test_what_is_no_record_is_refused_at_its_place(self):
        for record, complaint in (
            ('{"valueType": ', "invalid JSON"),
            ("[1]", "must be an object"),
            ('{"valueType": "JOB"}', "valueType and intent are required"),
            ('{"valueType": "JOB", "intent": 0, "value": {"type": 1}}', "type must be a string"),
        ):
            scenario = short_scenario("type: recorder", f"records: [{{ json: '{record}' }}]")
            said = commands.waggle("check", scenario, code=2).stderr
            self.assertRegex(said, rf"s\.yaml:6:\d+: .*records\[0\]\.json: .*{complaint}")


class Until(unittest.TestCase):
    def replay(self, code, *words):
        scenario = short_scenario("type: faulty, args: { mode: loses, nth: 50 }")
        return commands.waggle("replay", scenario, "--seed", "1", "--trace", *words, code=code)

    @pytest.mark.details
    def test_it_stops_there_and_is_the_same_run_up_to_there(self):
        whole = re.findall(r"(?m)^\[.*", self.replay(1).stdout)
        for code, where, words, last in (
            (0, "record:7", "record 7 of partition 1 is delivered to exporter mine", 7),
            (0, "record:1:9", "record 9 ", 9),
            (0, "event:exporter.export:12", "exporter.export, number 12", 12),
            (1, "violation", "violation of ack-soundness", 50),
            (1, "violation:ack-soundness", "violation of ack-soundness", 50),
        ):
            with self.subTest(where):
                said = self.replay(code, "--until", where).stdout
                self.assertRegex(said, f"stopped at .*: {words}")
                part = re.findall(r"(?m)^\[.*", said)
                self.assertEqual(part, whole[: len(part)])
                self.assertEqual(re.findall(r"PLUGIN_CALL \d+ 0 3 (\d+)", said)[-1], str(last))

    def test_a_place_that_never_comes_or_is_none(self):
        self.assertIn("without stopping", self.replay(1, "--until", "record:2:1").stderr)
        for where in ("", "record", "record:0", "record:1:2:3", "event:x", "violation:x", "7"):
            self.assertIn("--until takes", self.replay(2, "--until", where).stderr)


class Reports(unittest.TestCase):
    def replay(self, code, name, *words, skips=False):
        folder = cases.OWN_DATA / "reported-exporters" / name
        source = (folder / "exporter.c").read_text()
        not_a_job = "if (r->value_type != JOB) {"
        if skips:
            source = source.replace(not_a_job, not_a_job + "m->host->skip(m->ctx, r->position);")
        copy = Path.cwd() / f"{skips}.c"
        copy.write_text(source)
        shutil.copyfile(built(copy), Path.cwd() / "libmine.so")
        shutil.copyfile(folder / "scenario.yaml", Path.cwd() / "s.yaml")
        return commands.waggle("replay", "s.yaml", "--seed", "1", *words, code=code).stdout

    @pytest.mark.slow
    def test_own_skip_is_green_with_the_call_and_red_in_silence(self):
        self.replay(0, "own-skip", skips=True)
        self.assertIn("record 1 was not", self.replay(1, "own-skip", "--until", "violation"))

    @pytest.mark.details
    def test_own_skip_wrong_names_the_job_in_its_bulk(self):
        said = self.replay(1, "own-skip-wrong", "--until", "violation", "--trace", skips=True)
        job = re.search(r"SINK_PUT 0 (\d+)", said)[1]
        self.assertRegex(said, rf"ack-soundness \(blame: plugin\).* record {job} was not durable")

    @pytest.mark.details
    def test_close_unopened_crashes_at_the_start_of_a_broker(self):
        said = self.replay(1, "close-unopened")
        self.assertRegex(said, "plugin-crash.*close call, at the start of a broker.*never opened")
