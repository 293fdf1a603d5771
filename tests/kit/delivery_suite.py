"""The verdict on delivery that `waggle fuzz` gives each input, on tests/native/courier.c."""

import json
import os
import re
import shutil
import sqlite3
from pathlib import Path

import commands
import pytest
import sqlite_template
from bench import ROOT, built, short_scenario
from guided_suite import NATIVE, POSTGRESQL, Guided, instrumented, output_of

pytestmark = pytest.mark.slow

SINKS = {
    "default": ("", ()),
    "files": ('folder: "${run.folder}"', ("--contents", "cat ${run.folder}/*.txt")),
    "archive": ('database: "${sink.database}"', ("--database", "sqlite")),
    "projection": ('database: "${sink.database}", projects: jobs', ("--database", "sqlite")),
}


def record(kind="JOB CREATED", key=7, **value):
    value_type, intent = kind.split()
    fields = {"valueType": value_type, "intent": intent, "key": 2**51 + key, "value": value}
    return f"record {json.dumps(fields)}"


JOB = record(type="task")
LARGE = record(key=8, type="task", customHeaders={"note": "x" * 20000})
VARIABLE = record("VARIABLE CREATED", key=9, name="total", value="1")
OUTAGE = ("wait 1", "fail down 0 1", JOB, "wait 1000", record(key=10))
LASTING = ("wait 1", "fail down 0 50", JOB)
COMPLETE = ("--require-complete",)
MANY = ("wait 1", "fail down 0 5", JOB, "repeat 50", VARIABLE)


class Courier(Guided):
    def target(self, plugin, sink, mode):
        args, words = SINKS[sink]
        return plugin, "--args", f"{{ mode: {mode}, {args} }}", *words

    def poster(self, service, habit="none"):
        exporter = f"path: '{built(ROOT / 'tests/services/poster.c')}', sink: {{ service: hook }}"
        services = f"services: [{{ id: hook, type: {service} }}]"
        return short_scenario(f"{exporter}, args: {{ habit: {habit} }}", services)

    def save(self, lives):
        shutil.rmtree(Path.cwd() / "lives", ignore_errors=True)
        Path("lives").mkdir()
        for number, steps in enumerate(lives):
            Path(f"lives/{number}.life").write_text("\n".join(("waggle-life 1", *steps)))

    def replay(self, code, sink, mode, *lives, more=()):
        self.save(lives)
        target = self.target(built(NATIVE / "courier.c", "-ljansson", "-lsqlite3"), sink, mode)
        words = ("--replay", "lives", "--leaks", "ignore", "--out", "out", *more)
        return commands.report("fuzz", *target, *words, code=code)

    def fails(self, sink, mode, life, failure):
        finding = self.replay(1, sink, mode, life)["finding"]
        self.assertIsNotNone(finding["input"], finding["happened"])
        self.assertIn(failure, finding["failure"])
        return finding["happened"]

    def counts(self, *words, code=0, **more):
        self.result = self.replay(code, *words, **more)
        delivery = self.result["delivery"]
        return delivery["acknowledged"], delivery["compared"], delivery["undecided"]


class Bugs(Courier):
    def test_a_record_that_the_default_sink_rejected(self):
        said = self.fails("default", "drops", OUTAGE, "ack-before-durable")
        self.assertIn("record 1 (JOB CREATED) was not durable", said)
        self.assertFalse(Path("out/finding.txt").exists(), "nothing was printed")

    def test_an_acknowledgement_beyond_the_log(self):
        self.fails("files", "acks_ahead", [LARGE], "ack-before-delivery")

    def test_a_plugin_that_gives_up(self):
        said = self.fails("default", "gives_up", OUTAGE, "record-rejected")
        self.assertRegex(said, "rejecting record 2 .* failures have ended.* cannot store the batch")

    def test_a_value_that_blocks_a_projection(self):
        said = self.fails("projection", "rejects_large", [JOB, LARGE], "record-rejected")
        self.assertIn("no failure was injected", said)

    def test_a_timer_that_stops_after_a_failure(self):
        self.fails("projection", "stops_timer", OUTAGE, "never-acknowledges")

    def test_a_stall_begins_with_the_first_record_that_is_not_acknowledged(self):
        life = [JOB, "wait 2000", "fail down 0 1", VARIABLE, "wait 2000", record(key=10)]
        said = self.fails("default", "stops_timer", life, "never-acknowledges")
        self.assertIn("never acknowledges record 2 (VARIABLE CREATED)", said)

    def test_a_long_input_shows_its_failure_and_the_lost_record_with_its_value(self):
        later = [record(key=key) for key in range(10, 40)]
        self.save([["wait 1", "fail down 0 1", VARIABLE, "wait 1000", *later]])
        plugin = built(NATIVE / "courier.c", "-ljansson", "-lsqlite3")
        target = self.target(plugin, "files", "drops")
        os.environ["WAGGLE_VERBOSE"] = "0"
        said = commands.waggle(
            "fuzz", *target, "--replay", "lives", "--leaks", "ignore", code=1
        ).stdout
        self.assertRegex(said, "step 2 +the sink is down")
        self.assertRegex(said, r'step 3 +record VARIABLE CREATED, name: "total".* \(record 1\)')
        self.assertRegex(said, r"more +\d+ steps")

    def test_a_batch_that_is_stored_but_not_acknowledged(self):
        life = ["fail busy 0 1", JOB, "wait 1000"]
        self.fails("files", "short_write", life, "never-acknowledges")

    def test_a_loss_in_files(self):
        self.fails("files", "drops", OUTAGE, "acked-record-lost")

    def test_a_loss_in_a_projection(self):
        self.assertIn("jobs", self.fails("projection", "drops", OUTAGE, "acked-entity-lost"))

    def test_a_loss_that_needs_no_failure(self):
        said = self.fails("archive", "drops_large", [LARGE, JOB], "acked-record-lost")
        self.assertRegex(said, "record 1 .* needs no failure")

    def test_a_loss_that_is_acknowledged_after_many_timers(self):
        life = ["wait 1", "fail down 0 1", JOB, "repeat 20"]
        self.fails("files", "drops_quietly", life, "acked-record-lost")

    def test_a_loss_that_only_a_later_record_acknowledges(self):
        self.fails("files", "ignores_large", [LARGE], "acked-record-lost")

    def test_a_replay_also_closes_the_plugin_before_the_failure_ends(self):
        self.fails("files", "acks_at_close", LASTING, "acked-record-lost")

    def test_a_loss_in_a_simulated_service(self):
        self.save([["fail error 0 1", JOB]])
        for code, habit in ((0, "none"), (1, "careless")):
            target = self.poster("topic", habit)
            result = commands.report("fuzz", target, "--replay", "lives", code=code)
            self.assertEqual(result["delivery"]["compared"], 1 - code)
        self.assertIn("ack-before-durable", result["finding"]["failure"])


class Evidence(Courier):
    """A finding of the first stage has the same rows as one of the card."""

    def screen(self, life, *target):
        self.save([life])
        said = commands.waggle(
            "fuzz", *target, "--replay", "lives", "--leaks", "ignore", code=1
        ).stdout
        self.assertLessEqual(len(said.splitlines()), 24, said)
        return " ".join(said.split())

    def own_client(self, bug):
        flags = output_of("pkg-config", "--cflags", "--libs", "jansson", "libcurl")
        exporter = f"path: '{built(NATIVE / 'with_libcurl.c', f'-DBUG={bug}', *flags)}', "
        exporter += "sink: { service: hook }, args: { url: '${sink.url}' }"
        return short_scenario(exporter, "services: [{ id: hook, type: topic }]")

    def test_a_loss_shows_the_response_and_the_last_line_of_the_log(self):
        life = ["fail busy 0 1", JOB, "wait 2000"]
        said = self.screen(life, self.own_client("gives_up"))
        self.assertRegex(said, "error 429 .*too_many_requests.* logged the batch is skipped")
        self.assertIn("POST > [failure] > response 429 > acknowledges 1", said)
        self.assertIn("advice After the error", said)
        commands.waggle("fuzz", self.own_client("none"), "--replay", "lives", "--leaks", "ignore")

    def test_a_lost_record_is_shown_with_its_size(self):
        plugin = built(NATIVE / "courier.c", "-ljansson", "-lsqlite3")
        said = self.screen([JOB, LARGE], *self.target(plugin, "archive", "drops_large"))
        self.assertRegex(said, r"differs record 2 has a value of 20\.\d KiB")


class CorrectPlugins(Courier):
    def test_slow_flushes_and_long_back_offs(self):
        for mode in ("rare_timer", "counts_ticks", "backs_off", "skips"):
            with self.subTest(mode):
                self.assertEqual(self.counts("default", mode, OUTAGE, LASTING, MANY), (3, 3, 0))

    def test_records_that_are_requested_again(self):
        more = ("--zeebe-version", "8.10")
        self.assertEqual(self.counts("default", "reopens", MANY, more=more), (1, 1, 0))

    def test_a_filter_in_the_code(self):
        for sink in ("files", "archive"):
            with self.subTest(sink):
                lives = (MANY, [VARIABLE], [VARIABLE, JOB])
                self.assertEqual(self.counts(sink, "ignores", *lives), (3, 3, 0))

    def test_dead_letters(self):
        more = ("--role", "rejected=dead-letters")
        self.assertEqual(self.counts("archive", "sets_aside", [LARGE, JOB], more=more), (1, 1, 0))

    def test_a_replay_without_a_full_verdict_is_incomplete(self):
        backwards = (record("JOB COMPLETED"), JOB, "wait 1000", "rewind")
        self.assertEqual(self.counts("projection", "none", OUTAGE, more=COMPLETE), (1, 1, 0))
        for mode, counts, said in (
            ("none", (1, 0, 0), "loss in 1 input"),
            ("needs_parent", (0, 1, 1), "delivery in 1 input: the exporter did not catch up"),
        ):
            found = self.counts("projection", mode, backwards, code=1, more=COMPLETE)
            self.assertEqual(found, counts)
            self.assertIsNone(self.result["finding"])
            self.assertIn(said, str(self.result["notices"]))

    @pytest.mark.details
    def test_a_failed_open_does_not_reach_the_next_input(self):
        self.counts("files", "probes", ["fail denied 1 1", "wait 1"], [JOB])
        self.assertEqual(self.result["inputs_with_failures"], 1)
        self.assertNotIn("cannot read the probe", Path("out/replay.txt").read_text())

    def test_a_rejection_by_the_server_is_left_to_the_cluster(self):
        self.save([[JOB, "wait 1000", "rewind"]])
        result = commands.report("fuzz", self.poster("table"), "--replay", "lives", code=4)
        self.assertEqual(result["delivery"]["undecided"], 1)

    def test_sqlite_does_not_fall_back_to_reading(self):
        self.save([[JOB, "restart", f"fail {kind} 0 1", "rewind"] for kind in ("denied", "error")])
        plugin = sqlite_template.plugin(sqlite_template.KEEPS_READ_ONLY_CONNECTION)
        args = json.dumps(sqlite_template.args(100))
        words = ("--args", args, "--replay", "lives", "--leaks", "ignore")
        self.assertEqual(commands.report("fuzz", plugin, *words, code=4)["inputs_with_failures"], 2)

    def test_the_summary_has_the_counts(self):
        self.save([OUTAGE, [JOB]])
        plugin = built(ROOT / "exporters/template/exporter.c")
        said = " ".join(commands.waggle("fuzz", plugin, "--replay", "lives").stdout.split())
        self.assertRegex(said, "every record was acknowledged in 2 inputs; .* of 2 were compared")


class WritesToTheFolder(Courier):
    def test_a_link_in_the_folder_does_not_lead_past_it(self):
        own = Path.cwd() / "own.db"
        database = sqlite3.connect(own)
        database.execute("CREATE TABLE kept (a)")
        database.close()
        before = own.read_bytes()
        self.replay(0, "archive", f"notes, beside: '{own}'", [LARGE])
        self.assertEqual(own.read_bytes(), before)

    def test_the_sanitizer_still_sees_their_bytes(self):
        self.save([[LARGE]])
        plugin = instrumented("courier.c", "none", "-lsqlite3")
        target = self.target(plugin, "archive", "overreads")
        result = commands.report("fuzz", *target, "--replay", "lives", "--leaks", "ignore", code=1)
        self.assertIn("heap-buffer-overflow", str(result["finding"]))


class Searches(Courier):
    def search(self, code, inputs, sink, mode):
        plugin = instrumented("courier.c", "none", "-lsqlite3")
        return self.fuzz(code, inputs, *self.target(plugin, sink, mode))

    def test_each_input_is_compared_with_the_default_sink(self):
        result = self.search(0, 500, "default", "skips")
        inputs = result["libfuzzer_runs"]
        counts = {"acknowledged": inputs, "compared": inputs, "undecided": 0}
        self.assertEqual(result["delivery"], counts)

    def test_a_database_is_read_for_a_share_of_the_inputs(self):
        result = self.search(0, 600, "archive", "none")
        self.assertEqual(result["delivery"]["acknowledged"], result["libfuzzer_runs"])
        self.assertIn(result["delivery"]["compared"], range(60, 200))

    def test_bugs_are_found_without_the_cluster(self):
        bugs = {"default": "gives_up", "projection": "drops"}
        for sink, mode in bugs.items():
            with self.subTest(mode):
                self.assertIsNotNone(self.search(1, 300, sink, mode)["finding"]["input"])


class WithPostgresql(Courier):
    """Each input and each retry has a new connection."""

    def replay_with(self, code, bug, *lives, source=NATIVE / "with_libpq.c"):
        self.save(lives)
        flags = output_of("pkg-config", "--cflags", "--libs", "jansson", "libpq")
        plugin = built(source, f"-I{NATIVE}", f"-DBUG={bug}", *flags)
        words = ("--replay", "lives", "--leaks", "ignore", "--out", "out")
        return commands.report("fuzz", plugin, *POSTGRESQL, *words, code=code)

    def sessions(self, log):
        return re.findall(r"session (\d+)", (Path.cwd() / "out" / log).read_text())

    def test_a_search_reuses_sessions_which_keep_no_state(self):
        self.fuzz(0, 60, instrumented("with_libpq.c", "marks_session"), *POSTGRESQL)
        self.assertGreater(len(self.sessions("libfuzzer.txt")), 30)
        self.assertLess(len(set(self.sessions("libfuzzer.txt"))), 10)

    def test_a_replay_gets_new_sessions(self):
        life = [JOB, "wait 1000", "fail down 0 1", JOB, "wait 1000"]
        self.replay_with(0, "marks_session", life)
        sessions = self.sessions("replay.txt")
        self.assertGreater(len(sessions), 1)
        self.assertEqual(len(set(sessions)), len(sessions))
        finding = self.replay_with(1, "forgets_setting", life)["finding"]
        self.assertIn("plugin-crash", finding["failure"])

    def test_a_search_drops_a_failure_that_needs_a_reused_session(self):
        self.fuzz(0, 20, instrumented("with_libpq.c", "needs_new_session"), *POSTGRESQL)

    def test_the_headline_names_a_rejected_bind_and_its_error(self):
        """This copy keeps a working connection, because hundreds of new sessions are slow."""
        text, end = (NATIVE / "with_libpq.c").read_text(), "disconnect(batch);\n    return BUG =="
        self.assertEqual(text.count(end), 1)
        changed = text.replace(end, f'if (!execute(batch, "ROLLBACK", 0, NULL)) {end}')
        source = commands.write("with_libpq.c", changed).resolve()
        life = [JOB, "wait 1000", "fail down 0 1", record(key=8), "wait 1000"]
        headline = self.replay_with(1, "prepares_once", life, source=source)["headline"]
        self.assertRegex(headline, 'rejects Bind on every retry .*: 26000 .* "insert" does not')

    def test_a_loss_is_not_hidden_by_the_rows_of_earlier_inputs(self):
        failing = ["wait 1", "fail error 0 2", JOB, "wait 1000"]
        finding = self.replay_with(1, "ignores_error", [JOB], [JOB], [JOB], failing)["finding"]
        self.assertIn("acked-record-lost", finding["failure"])
        self.assertEqual(finding["input"], "lives/3.life")
        self.assertIsNone(finding.get("flaky"))
