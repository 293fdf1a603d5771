"""`waggle plugin info` and `test`: a right exporter passes, and a mistake fails its situation."""

import json
import unittest
from pathlib import Path
from xml.etree import ElementTree

import commands
import pytest
from bench import BUGGY, ROOT, buggy, built, inline, need_leak_sanitizer, short_scenario

MISTAKES = {
    "global": ("two-partitions", "ack-soundness"),
    "put_unchecked": ("sink-down", "ack-soundness"),
    "flush_unchecked": ("sink-flaps", "ack-soundness"),
    "close_unchecked": ("close-with-sink-down", "ack-soundness"),
    "dated": ("re-delivery", "export-committed"),
    "metadata": ("metadata-round-trip", "plugin-crash"),
    "unopened": ("close-without-open", "plugin-crash"),
    "opened_twice": ("open-fails", "plugin-crash"),
    "empty_close": ("neighbour-open-fails", "plugin-contract"),
    "gap": ("gaps", "liveness"),
    "clock": ("clock-jumps", "liveness"),
    "rejection": ("rejections", "liveness"),
    "form": ("every-type", "liveness"),
    "unknown": ("unknown-type", "liveness"),
    "huge": ("huge-record", "liveness"),
    "nul": ("odd-texts", "liveness"),
    "number": ("odd-numbers", "liveness"),
}
# Posts a batch at a time, or what has come by the next timer. With `splits` it halves after 413.
# Further arguments are the value types of its filter.
POSTER = """
import host, json, urllib.request
def post(records):
    try:
        urllib.request.urlopen(url, json.dumps(records).encode(), 5).close()
    except urllib.error.HTTPError:
        if sys.argv[1] != "splits" or len(records) == 1:
            raise
        post(records[::2]), post(records[1::2])
pending, later = {}, {"do": "schedule", "timer": 1, "delayNs": 10**9}
def respond(call):
    global pending, url
    result, actions = "ok", [later] if call["do"] in ("open", "timer") else []
    url = call["args"]["url"] if call["do"] == "configure" else url
    if call["do"] == "configure" and sys.argv[3:]:
        actions = [{"do": "filter", "recordTypes": None, "valueTypes": sys.argv[3:]}]
    try:
        if len(pending) >= int(sys.argv[2]) or (pending and call["do"] == "timer"):
            post(list(pending.values()))
            actions, pending = [*actions, {"do": "ack", "position": max(pending)}], {}
        if call["do"] == "export":
            pending[call["record"]["position"]] = call["record"]
    except OSError:
        result = "retry" if call["do"] == "export" else "ok"
    return {"result": result, "actions": actions}
host.serve_calls(respond)
"""
# Indexes each record in a search engine, in which variable values and headers have this mapping.
INDEXER = """
import host, http.client, json
def send(path, body):
    client = http.client.HTTPConnection(url, timeout=5)
    client.request("PUT", path, json.dumps(body).encode(), {"Content-Type": "application/json"})
    status = client.getresponse().status
    client.close()
    if status >= 300:
        raise OSError(status)
value = {"properties": json.loads(sys.argv[1])}
template = {"mappings": {"dynamic": False, "properties": {"value": value}}}
def respond(call):
    global url
    result, actions = "ok", []
    try:
        if call["do"] == "configure":
            url = call["args"]["url"].split("/")[2]
            types = ["VARIABLE", "USER_TASK"]
            actions = [{"do": "filter", "recordTypes": ["EVENT"], "valueTypes": types}]
        elif call["do"] == "open":
            send("/_index_template/all", {"index_patterns": ["records"], "template": template})
        elif call["do"] == "export":
            send("/records/_doc/%(partitionId)d-%(position)d" % call["record"], call["record"])
            actions = [{"do": "ack", "position": call["record"]["position"]}]
    except OSError:
        result = "retry"
    return {"result": result, "actions": actions, "features": ["instances"]}
host.serve_calls(respond)
"""


class Card(unittest.TestCase):
    @pytest.mark.slow
    def test_a_right_exporter_meets_every_situation_and_passes(self):
        oldest = ("--zeebe-version", "8.6")  # this exporter has none of the later handlers
        marks = commands.card(*buggy("none"), "--leaks", "ignore", *oldest, code=0)
        self.assertGreaterEqual(len(marks), 25)
        applying = [mark for mark in marks.values() if mark.get("applies", True)]
        self.assertEqual([mark["name"] for mark in applying if mark["verdict"] != "passed"], [])
        self.assertGreaterEqual(len(applying), len(marks) - 8)
        self.assertGreater(marks["each-outage"]["fault_points"]["tried"], 20)
        for name in ("re-delivery", "kill-in-mid-flush", "kill-at-acknowledge"):
            self.assertRegex(marks[name]["happened"], r", [1-9]\d* delivered again")

    @pytest.mark.campaign  # another exporter; the table has a defect for each of these cases
    def test_each_mistake_fails_its_situation_and_not_the_steady_one(self):
        for bug, (name, invariant) in MISTAKES.items():
            with self.subTest(bug):
                commands.card(*buggy(bug), "--only", "steady", code=0)
                marks = commands.card(*buggy(bug), "--only", name, "--leaks", "ignore", code=1)
                self.assertEqual(marks[name]["invariant"], invariant)

    @pytest.mark.slow
    def test_a_leak_on_the_path_of_an_error_is_traced_to_its_line(self):
        need_leak_sanitizer()
        mark = commands.card(*buggy("leak"), "--only", "leaks", code=1)["leaks"]
        self.assertEqual(mark["invariant"], "plugin-memory")
        self.assertRegex(commands.shell(mark["repeat"], code=1).stderr, r"in store .*buggy\.c:\d+")

    @pytest.mark.slow
    def test_a_leak_is_found_with_the_plugins_own_sanitizer(self):
        need_leak_sanitizer()
        words = [built(BUGGY, "-fsanitize=address"), "--only", "leaks", "--args"]
        commands.card(*words, "bug: none", code=0)
        mark = commands.card(*words, "bug: leak", code=1)["leaks"]
        self.assertEqual(mark["invariant"], "plugin-memory")

    @pytest.mark.slow
    def test_a_value_that_is_damaged_on_its_way_to_sink_put_is_shown(self):
        words = ["--only", "content", "--leaks", "ignore"]
        mark = commands.card(*buggy("charset"), *words, code=1)["content"]
        self.assertRegex(mark["happened"], r'^sink-content .* expected ".*", stored ".*\?')

    def test_a_service_fails_in_place_of_the_sink(self):
        exporter = f"path: {buggy('none')[0]}, sink: {{ service: rows }}"
        scenario = short_scenario(exporter, "services: [{ id: rows, type: table }]")
        marks = commands.card(
            scenario, "--only", "sink-down,answer-lost", "--leaks", "ignore", code=1
        )
        self.assertEqual(marks["sink-down"]["verdict"], "passed")
        self.assertIn("in the sink already", marks["answer-lost"]["happened"])

    def poster(self, bulk, batch, *types):
        command = json.dumps(inline(POSTER, bulk, str(batch), *types))
        exporter = f"type: stdio, command: {command}"
        exporter += ', args: { url: "${sink.url}" }, sink: { service: events, fileTracing: "off" }'
        return short_scenario(exporter, "services: [{ id: events, type: topic }]")

    @pytest.mark.slow
    @pytest.mark.costly
    def test_mappings_that_the_data_of_users_breaks(self):
        for name, field, wrong, right in (
            ("long-texts", "value", {"type": "keyword"}, {"type": "text"}),
            ("odd-keys", "customHeaders", {"dynamic": True}, {"enabled": False}),
        ):
            for code, mapping in ((1, wrong), (0, right)):
                command = json.dumps(inline(INDEXER, json.dumps({field: mapping})))
                exporter = f"type: stdio, command: {command}"
                exporter += ', args: { url: "${sink.url}" }'
                exporter += ', sink: { service: es, fileTracing: "off" }'
                target = short_scenario(exporter, "services: [{ id: es, type: search }]")
                mark = commands.card(target, "--only", name, "-j1", code=code)[name]
                self.assertEqual("responded: 400" in mark["happened"], code == 1, mark)

    @pytest.mark.slow
    @pytest.mark.costly
    def test_only_an_exporter_that_splits_passes_a_lasting_size_limit(self):
        # With batches of 6, the first ones fit and a later one does not.
        for code, *words in ((0, "splits", 20, "JOB"), (4, "whole", 20, "JOB"), (4, "whole", 6)):
            target = self.poster(*words)
            marks = commands.card(target, "--only", "service-size-limit", "-j1", code=code)
            self.assertTrue(marks["service-size-limit"].get("applies", True))

    @pytest.mark.slow
    def test_a_case_in_which_nothing_is_stored_does_not_hide_the_service(self):
        target = self.poster("whole", 20, "JOB")
        words = [target, "--only", "steady,long-outage", "--max-backlog", "100"]
        self.assertTrue(commands.report("test", *words, "-j1")["sink_seen"])

    @pytest.mark.slow
    def test_pending_records_count_toward_the_backlog_once_they_are_completed(self):
        words = ["--only", "long-outage", "--max-backlog", "100", "--quick", "-j1"]
        commands.card(*buggy("none_pending"), *words, code=0)
        mark = commands.card(*buggy("completes_all"), *words, code=1)["long-outage"]
        self.assertIn("still accepts more", mark["happened"])

    def run_buggy(self, code, bug, more, keys=""):
        path = short_scenario(f"path: {built(BUGGY)}, args: {{ bug: {bug} }}{keys}", more)
        return commands.run_result(path, "--repeat", 0, code=code)

    def test_a_call_that_spends_the_time_of_an_outage_counts_as_blocking(self):
        outage = (
            "outage: memory\nmaxBacklog: 1000\nfaults: [{ at: 5s, fault: sink.down, for: 15s }]"
        )
        # The call lasts longer than the outage, which therefore hits nothing.
        counters = self.run_buggy(4, "none_slow", outage)["counters"]
        self.assertIn(counters.get("exporter.secondsNotAccepting"), (18, 19, 20))

    @pytest.mark.slow
    @pytest.mark.no_extra_runs
    def test_the_sink_is_read_after_a_kill_if_a_pending_record_was_completed(self):
        """The kill precedes any acknowledgement. The runs fail, since `contents` lists nothing."""
        kill = (
            "faults: [{ after: { event: exporter.export, nth: 2 }, fault: broker.kill, for: 1s }]"
        )

        def reads(bug, faults):
            log = Path.cwd() / "reads"
            log.write_text("")
            self.run_buggy(1, bug, faults, f", sink: {{ contents: 'echo >> \"{log}\"' }}")
            return len(log.read_text())

        for bug in "none", "none_pending":
            self.assertEqual(reads(bug, kill), reads(bug, "") + 1, bug)

    @pytest.mark.slow
    def test_an_exporter_that_blocks_is_given_up(self):
        marks = commands.card(
            "faulty", "--args", "mode: blocks", "--run-timeout", "500ms", "-j1", code=1
        )
        self.assertEqual([one.get("unconfirmed") for one in marks.values()].count(False), 3)
        self.assertEqual(marks["chaos"]["happened"], "not run")


class Usage(unittest.TestCase):
    def test_info_tells_name_and_filter_and_leaves_nothing(self):
        info = commands.report("plugin", "info", *buggy("long_worker"))
        told = [info[key] for key in ("name", "version", "record_types", "value_types", "fuzzer")]
        self.assertEqual(told, ["buggy", "1.2", ["EVENT"], ["JOB"], "seeds"])
        self.assertEqual(list(Path.cwd().iterdir()), [])

    @pytest.mark.slow
    @pytest.mark.details
    def test_a_failure_says_what_to_do_and_its_line_can_be_pasted(self):
        words = ["--only", "gaps", "--out", "it's out", "--junit", "j.xml"]
        card = commands.waggle("test", *buggy("gap"), *words, code=1).stdout
        self.assertRegex(
            card, r"(?s)expected: it accepts.*happened: liveness.*log of mine.*a gap of 4"
        )
        line = card.split("\n  repeat ")[1].splitlines()[0]
        self.assertIn("rejecting record 24 ", commands.shell(line, code=1).stdout)
        self.assertEqual(len(ElementTree.parse("j.xml").findall(".//failure")), 1)

    @pytest.mark.details
    def test_what_did_not_come_about_is_not_passed(self):
        card = commands.waggle("test", "recorder", "--only", "metadata-round-trip", code=4).stdout
        self.assertRegex(card, "n/a +metadata-round-trip +the exporter stores no metadata")

    def test_wrong_input_is_named(self):
        template = built(ROOT / "exporters/template/exporter.c")
        gallery = ROOT / "scenarios/gallery/loses.yaml"
        for code, words, complaint in (
            (2, ["test"], "test needs an exporter"),
            (2, ["plugin", "try", "recorder"], 'unknown subcommand "try"'),
            (5, ["plugin", "info", "missing.so"], "No such file"),
            (2, ["plugin", "info", "mine.jar"], "cannot read mine.jar"),
            (2, ["plugin", "info", template, "--args", "batch: 0"], "a number from 1 to 1000"),
            (2, ["plugin", "info", "recorder", "--args", "{ bulk"], "WG0101"),
            (2, ["plugin", "info", gallery, "--exporter", "x"], "bad"),
            (2, ["test", "recorder", "--only", "kil"], "did you mean kill?"),
            (2, ["test", "recorder", "--time", "1s"], "no option --time"),
            (2, ["fuzz", "recorder", "--runs", "0"], "--runs takes"),
        ):
            with self.subTest(words):
                self.assertIn(complaint, commands.waggle(*words, code=code).stderr)
