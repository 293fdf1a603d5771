"""Reference runs, `sink.clear` and content checks find bugs and pass the fixed exporters."""

import http.server
import json
import shutil
import sqlite3
import sys
import threading
import unittest
from contextlib import closing
from pathlib import Path

import pytest
from commands import waggle, write_scenario

pytestmark = pytest.mark.slow

HERE = Path(__file__).resolve().parent

OWN = "${run.folder}/sink.db"
RESTART = [{"at": "5s", "fault": "broker.kill", "target": {"leaderOf": 1}, "for": "2s"}]
ZURICH = {"json": '{"valueType": "JOB", "intent": "CREATED", "value": {"worker": "Z\\u00fcrich"}}'}
BIG_KEY = {
    "json": '{"valueType": "JOB", "intent": "CREATED", "key": 9007199254740993, "value": {}}'
}


def query(select, db=OWN):
    return f'sqlite3 -separator " " "{db}" "{select}"'


ROWS = query("SELECT * FROM rows")
SEEN = query("SELECT * FROM seen") + " 2>/dev/null || true"
DOCUMENTS = query("SELECT data FROM rows") + " 2>/dev/null || true"
FAILS_ONCE = "mkdir tried 2>/dev/null && { echo cannot read >&2; exit 1; }; "
LISTED = {"contents": DOCUMENTS}
SUMMARIES = {"url": "${sink.url}/_bulk", "summary": "last", "types": ["JOB"]}
SHARED = {"design": "counter", "db": "shared.db"}
SHARED_ROWS = query("SELECT * FROM rows", "shared.db")


class Planted(unittest.TestCase):
    """Runs a copy of planted_exporter.py."""

    def setUp(self):
        self.folder = Path.cwd()
        for name in "storage-checks/planted_exporter.py", "kit/host.py", "lib/lean.py":
            shutil.copy(HERE.parent / name, self.folder)

    def write(self, args, sink, partitions=1, faults=RESTART, **more):
        exporter = {
            "id": "it",
            "type": "stdio",
            "command": [sys.executable, "-B", "-S", "planted_exporter.py"],
            "args": {"db": OWN, **args},
            "sink": sink,
        }
        scenario = {
            "cluster": {"brokers": 1, "replicationFactor": 1, "partitions": partitions},
            "workload": [{"process": "one-task", "rate": "1/s", "until": "8s", "trickle": "4s"}],
            "exporters": [exporter],
            "faults": faults,
            "verify": "brief",
            **more,
        }
        write_scenario(scenario, "case.yaml")

    def waggle(self, *arguments, code, **variables):
        done = waggle(*arguments, code=code, variables=variables)
        self.said = done.stdout + done.stderr

    def play(self, args, sink, code=0, options=("--seed", "1"), **more):
        self.write(args, sink, **more)
        self.waggle("run", "case.yaml", "--out", "out", *options, code=code)
        if code in (2, 3):
            return None
        return json.loads((self.folder / "out/results.ndjson").read_text().splitlines()[-1])

    def fails(self, args, sink, invariant, reason, **more):
        violation = self.play(args, sink, code=1, **more)["violations"][0]
        found = (violation["invariant"], violation["reason"], violation["blame"])
        self.assertEqual(found, (invariant, reason, "plugin"), self.said)
        return violation["message"]

    def passes(self, args, sink, proof, **more):
        result = self.play(args, sink, **more)
        self.assertGreater(result["counters"].get(proof, 0), 0, self.said)
        self.assertNotIn("sink not seen", self.said)
        return result

    def not_checked(self, args, sink, code=4, **more):
        result = self.play(args, sink, code, **more)
        return " ".join(entry["reason"] for entry in result["not_checked"])


class State(Planted):
    @pytest.mark.details
    def test_run_keeps_its_storage_and_replays_without_the_exporter(self):
        message = self.fails(
            {"design": "counter", "bug": True}, {"state": ROWS}, "sink-state", "lines-missing"
        )
        self.assertRegex(message, r"JOB: #2 is \d+, but \d+ without faults")
        run = self.folder / "out/runs/case/1"
        with closing(sqlite3.connect(run / "storage/sink.db")) as db:
            (count,) = db.execute("SELECT data FROM rows WHERE id = 'JOB'").fetchone()
        self.assertIn(f"\nJOB: #2 is {count}, but ", (run / "state-it.diff").read_text())
        (self.folder / "planted_exporter.py").write_text("raise SystemExit(3)")
        self.waggle(
            "replay", "case.yaml", "--seed", "1", "--answers", str(run / "answers.bin"), code=1
        )
        self.assertIn(message, self.said)

    def test_queue(self):
        state = query("SELECT * FROM queue")
        self.fails({"design": "queue"}, {"state": state}, "sink-state", "lines-extra")
        at_least = {"state": state, "stateMatch": "atLeast"}
        self.passes({"design": "queue"}, at_least, "sink.statesCompared")
        # The position is stored in a snapshot while the exporter still holds the messages.
        faults = [
            {
                "after": {"event": "snapshot.taken"},
                "fault": "broker.kill",
                "target": "all",
                "for": "2s",
            }
        ]
        workload = [{"process": "one-task", "rate": "2/s", "until": "70s", "trickle": "4s"}]
        cluster = {"brokers": 1, "replicationFactor": 1, "snapshotPeriod": "1m"}
        more = {"faults": faults, "workload": workload, "cluster": cluster}
        self.fails(
            {"design": "queue", "bug": True}, at_least, "sink-state", "lines-missing", **more
        )

    def test_generated_values_blame_nobody(self):
        for is_random in False, True:
            args = {"design": "stamped", "bug": is_random}
            result = self.passes(args, {"state": ROWS}, "sink.statesCompared")
            self.assertIn("left out: lines of two cells.#2", str(result["not_checked"]))
        self.passes(
            args, {"state": ROWS, "stateIgnore": ["id=[0-9a-f]{32}"]}, "sink.statesCompared"
        )

    def test_a_generated_column_does_not_hide_another(self):
        state = f"{query('SELECT *, random() FROM rows')}"
        args = {"design": "counter", "bug": True}
        message = self.fails(args, {"state": state}, "sink-state", "lines-missing")
        self.assertIn("JOB: #2 is", message)

    def test_a_state_that_is_all_generated_is_not_a_check(self):
        state = query("SELECT id || random() FROM rows")
        self.assertIn("stateIgnore", self.not_checked({"design": "counter"}, {"state": state}))

    def test_a_failure_in_the_reference_run_is_a_finding(self):
        args, sink = {"design": "counter", "mostPending": 200}, {"state": ROWS}
        message = self.fails(args, sink, "sink-state", "fails-without-faults", faults=[])
        self.assertIn("the batch is too large", message)
        seen = json.loads((self.folder / "out/results.json").read_text())["runs"][0]["evidence"]
        self.assertEqual(seen["error"], "ValueError: the batch is too large")
        self.assertRegex(seen["place"], r"^planted_exporter.py:\d+, in flush")

    def test_rows_that_one_of_two_equal_deliveries_lacks_are_a_finding(self):
        args = {"design": "projection", "losesInRun": 2, "counter": str(self.folder / "runs")}
        self.fails(args, {"state": ROWS}, "sink-state", "not-repeatable", faults=[])

    def test_summary_documents_in_the_search_engine(self):
        more = {"services": [{"id": "s", "type": "search"}]}
        args, sink = dict(SUMMARIES), {"service": "s"}
        self.passes(args, sink, "sink.statesCompared", contract="batchEnds", **more)
        args["summary"] = "first-of-batch"
        message = self.fails(args, sink, "sink-state", "batch-ends", contract="batchEnds", **more)
        self.assertRegex(message, r"summaries, key \d+: state is \w+, but \w+ with smaller batches")

    def test_summary_documents_do_not_excuse_lost_records(self):
        args = {**SUMMARIES, "losesFirst": True}
        result = self.play(args, {"service": "s"}, code=1, services=[{"id": "s", "type": "search"}])
        self.assertEqual(result["violations"][0]["invariant"], "ack-soundness")

    def test_collision_between_partitions(self):
        sink = {"state": ROWS}
        self.passes({"design": "by_position"}, sink, "sink.statesCompared", partitions=2)
        self.fails(
            {"design": "by_position", "bug": True},
            sink,
            "sink-state",
            "partitions-collide",
            partitions=2,
        )
        self.play({"design": "latest"}, sink, code=4, partitions=2)  # depends on their order

    def test_state_that_shows_nothing_is_not_a_check(self):
        self.assertIn(
            "as for an empty sink",
            self.not_checked({"design": "counter"}, {"state": "echo total 0"}),
        )

    def test_command_that_prints_without_end(self):
        self.play({"design": "counter"}, {"state": f'test -f "{OWN}" && yes'}, code=2)
        self.assertIn("printed more than 1000 MiB", self.said)

    @pytest.mark.details
    def test_command_that_fails(self):
        absent = {"state": query("SELECT * FROM later")}
        self.assertIn("no such table: later", self.not_checked({"design": "counter"}, absent))
        for script in ("mistyped.py", 'mistyped.py "${run.folder}"'):
            self.play({"design": "counter"}, {"state": f'"{sys.executable}" {script}'}, code=2)
            self.assertIn("sink.state must succeed after a fault-free run", self.said)
            self.assertNotIn("blame", self.said)
        self.play({"design": "counter"}, {"state": "./missing-script"}, code=2)

    def test_unreadable_storage_does_not_hide_records_that_disappeared(self):
        selective = {"design": "select", "keep": "jobs"}
        cases = (({"design": "counter"}, "cannot read"), (selective, "cannot read"))
        for n, (args, error) in enumerate((*cases, (selective, "no such table: rows"))):
            second_is_empty = f"{{ mkdir a{n} || {{ mkdir b{n} && exit 0; }}; }} 2>/dev/null; "
            fails_once = f"mkdir c{n} 2>/dev/null && {{ echo {error} >&2; exit 1; }}; "
            sink = {"contents": second_is_empty + SEEN, "state": fails_once + ROWS}
            violations = self.play(args, {**sink, "assert": "exit 3"}, code=1)["violations"]
            self.assertIn("stored-record-disappeared", [each["reason"] for each in violations])
            self.assertIn("the storage cannot be read", self.said)

    def test_disabled_range_is_left_out(self):
        steps = [
            {"at": "3s", "do": "disableExporter", "exporter": "it"},
            {"at": "6s", "do": "enableExporter", "exporter": "it"},
        ]
        self.passes(
            {"design": "counter"}, {"state": ROWS}, "sink.statesCompared", faults=[], steps=steps
        )

    @pytest.mark.details
    def test_secrets_are_masked(self):
        self.write(
            {"design": "counter", "bug": True},
            {"state": ROWS + ' | sed "s/$/ ${env.DB_PASSWORD}/"'},
        )
        self.waggle(
            "run", "case.yaml", "--seed", "1", "--out", "out", code=1, DB_PASSWORD="hunter2hunter2"
        )
        self.assertNotIn("hunter2", self.said)
        for path in (self.folder / "out").rglob("*"):
            self.assertFalse(path.is_file() and b"hunter2" in path.read_bytes(), path)


class Selection(Planted):
    def test_selection_by_a_rule_passes_and_is_named(self):
        for keep, kind in (
            ("jobs", "every PROCESS_INSTANCE record"),
            ("processes", "bpmnElementType SERVICE_TASK"),
        ):
            self.assertIn(
                kind, self.not_checked({"design": "select", "keep": keep}, {"contents": SEEN}, 0)
            )

    def test_a_rule_holds_with_an_unusual_process_id(self):
        rewrite = [{"change": "text", "name": "one-task", "json": '"Z\\u00fcrich"'}]
        args, sink = {"design": "select", "keep": "processes"}, {"contents": SEEN}
        named = self.not_checked(args, sink, 0, rewrite=rewrite)
        self.assertIn("bpmnElementType SERVICE_TASK", named)
        args["keep"] = "ascii"
        self.fails(args, sink, "ack-soundness", "acked-record-lost", rewrite=rewrite)

    def test_loss_without_a_rule_fails(self):
        for keep in ("nothing", "most", "ascii"):
            args = {"design": "select", "keep": keep}
            self.fails(
                args, {"contents": SEEN}, "ack-soundness", "acked-record-lost", records=[ZURICH]
            )

    def test_selected_records_can_still_be_lost(self):
        args = {"design": "select", "keep": "jobs", "bug": True}
        self.fails(args, {"contents": SEEN}, "ack-soundness", "acked-record-lost")

    @pytest.mark.details
    def test_a_failing_command_is_not_blamed_on_an_exporter_that_selects(self):
        sink = {"contents": SEEN, "state": FAILS_ONCE + ROWS}
        self.play({"design": "select", "keep": "jobs"}, sink, code=2)
        self.assertNotIn("blame", self.said)

    def test_state_needs_no_rule(self):
        self.passes(
            {"design": "select", "keep": "most"},
            {"contents": SEEN, "state": ROWS},
            "sink.statesCompared",
        )


class SharedSink(Planted):
    def test_cleared_runs_do_not_overlap(self):
        sink = {"state": SHARED_ROWS, "clear": "rm -f shared.db"}
        self.passes(SHARED, sink, "sink.statesCompared", options=("--seeds", "3", "-j", "3"))
        self.fails({**SHARED, "bug": True}, sink, "sink-state", "lines-missing")

    def test_without_clear(self):
        self.assertIn("sink.clear", self.not_checked(SHARED, {"state": SHARED_ROWS}))
        for sink in (
            {"state": SHARED_ROWS},
            {"contents": query("SELECT * FROM seen", "shared.db")},
        ):
            self.play(SHARED, sink, code=2)
            self.assertIn("is not empty at the start", self.said)

    def test_clear_that_fails_or_does_nothing(self):
        self.play(SHARED, {"state": SHARED_ROWS, "clear": "echo no such table >&2; exit 3"}, code=2)
        self.assertIn("no such table", self.said)
        self.play(SHARED, {"state": SHARED_ROWS, "clear": "true"}, code=2)
        self.assertIn("not empty after sink.clear", self.said)

    def test_http_server_behind_sink_url(self):
        received = self.folder / "received"

        class Handler(http.server.BaseHTTPRequestHandler):
            def do_POST(self):
                with received.open("ab") as out:
                    out.write(self.rfile.read(int(self.headers["Content-Length"])))
                self.send_response(204)
                self.end_headers()

            def log_message(self, *_):
                pass

        server = http.server.HTTPServer(("127.0.0.1", 0), Handler)
        threading.Thread(target=server.serve_forever, daemon=True).start()
        self.addCleanup(server.server_close)
        self.addCleanup(server.shutdown)
        sink = {
            "url": f"http://127.0.0.1:{server.server_port}",
            "state": "cat received",
            "clear": ": > received",
        }
        args = {"url": "${sink.url}", "types": ["JOB"]}
        self.passes(args, {**sink, "stateMatch": "atLeast"}, "sink.statesCompared")
        self.fails(args, sink, "sink-state", "lines-extra")

    def test_run_id(self):
        state = "test $WAGGLE_RUN_ID = '${run.id}' && " + query(
            "SELECT * FROM rows", "${run.id}.db"
        )
        self.passes(
            {"design": "counter", "db": "${run.id}.db"}, {"state": state}, "sink.statesCompared"
        )
        names = [path.stem for path in self.folder.glob("*.db")]
        self.assertEqual(len(names), 4)  # the run, its reference, and two parts of the log
        for name in names:
            self.assertRegex(name, "^[a-z][a-z0-9]+$")

    def test_no_foreign_code(self):
        self.write(SHARED, {"state": "touch ran", "clear": "touch ran"})
        self.waggle("run", "case.yaml", "--seed", "1", "--no-foreign-code", code=5)
        self.assertIn("`sink.clear` is rejected", self.said)
        self.assertFalse((self.folder / "ran").exists())


class Content(Planted):
    def test_charset(self):
        self.passes({"design": "charset"}, LISTED, "sink.documentsCompared", records=[ZURICH])
        for charset, stored in (("ascii", "Z?rich"), ("latin-1", "Z\ufffdrich")):
            args = {"design": "charset", "charset": charset}
            message = self.fails(args, LISTED, "sink-content", "value-differs", records=[ZURICH])
            self.assertIn(f'value.worker: expected "Z\u00fcrich", stored "{stored}"', message)

    def test_simulated_service(self):
        self.check_service("topic", "${sink.url}")

    def test_search_engine(self):
        self.check_service("search", "${sink.url}/_bulk")

    def check_service(self, kind, url):
        more = {"records": [ZURICH], "services": [{"id": "s", "type": kind}]}
        args, sink = {"url": url, "types": ["JOB"]}, {"service": "s"}
        self.passes(args, sink, "sink.documentsCompared", **more)
        message = self.fails(
            {**args, "charset": "ascii"}, sink, "sink-content", "value-differs", **more
        )
        self.assertIn('stored "Z?rich"', message)

    def test_large_keys(self):
        self.passes({"design": "keys"}, LISTED, "sink.documentsCompared", records=[BIG_KEY])
        args = {"design": "keys", "bug": True}
        message = self.fails(args, LISTED, "sink-content", "value-differs", records=[BIG_KEY])
        self.assertIn("key: expected 9007199254740993, stored 9007199254740992", message)

    def test_listing_with_a_byte_order_mark(self):
        sink = {"contents": r"printf '\357\273\277'; " + DOCUMENTS}
        self.passes({"design": "keys"}, sink, "sink.documentsCompared")

    def test_listing_in_utf16_needs_its_mark(self):
        listing = f"({DOCUMENTS}) | iconv -f UTF-8 -t "
        self.passes({"design": "keys"}, {"contents": listing + "UTF-16"}, "sink.documentsCompared")
        self.play({"design": "keys"}, {"contents": listing + "UTF-16LE"}, code=4)
        self.assertIn("UTF-16 without a byte-order mark", " ".join(self.said.split()))

    def test_deliberate_change(self):
        self.fails(
            {"design": "redacted"}, LISTED, "sink-content", "value-differs", records=[ZURICH]
        )
        sink = {**LISTED, "contentIgnore": [r"\.worker$"]}
        self.passes({"design": "redacted"}, sink, "sink.documentsCompared", records=[ZURICH])
