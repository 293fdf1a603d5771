"""Assertions, approved state, real records, upgrades and known failures."""

import csv
import gzip
import json
import random
import re
import shlex
import shutil
import sys
import unittest
from pathlib import Path

import cases
import commands
import pytest
from bench import DATA, WAGGLE, short_scenario

HERE = Path(__file__).resolve().parent
JOBS = HERE / "baselines/jobs.py"
CHECK = shlex.join([sys.executable, "-BS", str(HERE / "baselines/check_jobs.py")])
SQLITE = 'sqlite3 "${run.folder}/db" '
STATE = SQLITE + " ".join(f"\"SELECT '{t}', * FROM {t}\"" for t in ("jobs", "incidents", "totals"))
COMMAND = [sys.executable, "-BS", str(JOBS), str(HERE)]
FEW_RECORDS = ("--history", HERE / "baselines/format-1/records.ndjson")
REAL = Path(DATA) / "zeebe-real"
SEGMENT = "raft-partition-partition-1-1.log.gz"


def args(mode):
    return json.dumps({"folder": "${run.folder}", "mode": mode})


def records_in(path):
    return [json.loads(line) for line in path.read_text().splitlines()]


class Jobs(unittest.TestCase):
    def plugin(self, code, verb, mode, *words, state=STATE):
        options = ["--args", args(mode), "--out", "out", *words]
        options = ["--state", state, *options] if state else options
        return commands.waggle(*verb.split(), *options, "--", *COMMAND, code=code)

    def card(self, code, mode, only, *words, state=STATE):
        mode += "" if only == "history" else " filters"
        words = ["--only", only, "--format", "json", "-j1", *words]
        done = self.plugin(code, "test", mode, *words, state=state)
        card = json.loads(done.stdout)
        return card | {mark["name"]: mark for mark in card["situations"]}

    def run_once(self, code, mode, more="", partitions=1, filters=True, **sink):
        mode += " filters" * filters
        usual = {"state": STATE, "fileTracing": "off"}
        entry = f"type: stdio, command: {json.dumps(COMMAND)}, args: {args(mode)}, sink: "
        entry += json.dumps(usual | {key.strip("_"): sink[key] for key in sink})
        cluster = f"brokers: 1, replicationFactor: 1, partitions: {partitions}"
        scenario = short_scenario(entry, f"verify: brief\n{more}", cluster)
        words = ["--seed", 1, "--repeat", 0, "--shrink", "off", "--list-limits"]
        done = commands.waggle("run", scenario, *words, code=code)
        return " ".join((done.stdout + done.stderr).split())

    def approve(self, code=0, mode="", *words):
        return self.plugin(code, "plugin approve", mode, "--approved", "approved", "-j1", *words)


class Assertions(Jobs):
    @pytest.mark.slow
    def test_only_an_assertion_finds_jobs_that_stay_created(self):
        self.run_once(0, "first")
        self.run_once(0, "", assert_=CHECK)
        self.assertIn("is CREATED, not COMPLETED", self.run_once(1, "first", assert_=CHECK))

    @pytest.mark.slow
    def test_the_command_gets_each_record_once_and_the_last_events(self):
        copy = 'cp "$WAGGLE_RECORDS" all; cp "$WAGGLE_LAST_EVENTS" last'
        kill = "faults: [{ at: 5s, fault: broker.kill, target: all, for: 1s }]"
        self.run_once(0, "", kill, partitions=2, filters=False, assert_=copy)
        records = records_in(Path.cwd() / "all")
        for partition in (1, 2):
            positions = [r["position"] for r in records if r["partitionId"] == partition]
            self.assertEqual(positions, list(range(1, positions[-1] + 1)))
        events = [r for r in records if r["recordType"] == "EVENT" and r["key"] >= 0]
        last = {(event["valueType"], event["key"]): event for event in events}
        self.assertCountEqual(records_in(Path.cwd() / "last"), last.values())

    @pytest.mark.slow
    @pytest.mark.details
    def test_a_broken_command_blames_no_exporter(self):
        for command in ("echo debug; exit 1", "no-such-program", "echo FAIL; kill -9 $$"):
            output = self.run_once(2, "", assert_=command)
            self.assertIn("the test's assertions have an error", output)
            self.assertNotIn("blame: plugin", output)

    def test_a_failure_on_standard_error_does_not_pass(self):
        output = self.run_once(1, "", assert_="printf ok; echo FAIL: logged >&2")
        self.assertIn("fails an assertion: logged", output)

    @pytest.mark.slow
    def test_an_error_is_no_finding_of_the_card_or_the_fuzzer(self):
        words = ["--assert", "echo 'FAILED (errors=1)' >&2; exit 1"]
        mark = self.card(2, "", "kill", *words)["steady"]
        self.assertEqual(mark["verdict"], "error")
        self.assertIn("the test's assertions have an error", mark["happened"])
        done = self.plugin(2, "fuzz", "", "--runs", 3, "-j1", *words)
        self.assertIn("the test's assertions have an error", done.stdout + done.stderr)

    @pytest.mark.slow
    def test_a_failure_that_does_not_repeat_is_flaky(self):
        once = "test -e seen || { touch seen; echo FAIL: once; }"
        words = ["--assert", once, "--shrink", "off"]
        mark = self.card(1, "", "steady", *words, state=None)["steady"]
        self.assertIn("flaky: failed 1 of 4 runs", mark["headline"])

    @pytest.mark.slow
    def test_shrinking_keeps_to_the_assertion_that_failed(self):
        command = 'test $(wc -l < "$WAGGLE_RECORDS") -gt 150 && echo FAIL: long || echo FAIL: short'
        mark = self.card(1, "", "steady", "--assert", command, state=None)["steady"]
        self.assertIn("fails an assertion: long", mark["happened"])
        self.assertIn(
            "assertion: long", commands.shell(mark["repeat"] + " --shrink off", code=1).stdout
        )

    @pytest.mark.slow
    def test_the_command_may_write_to_the_sink(self):
        self.run_once(0, "", assert_=SQLITE + "'DELETE FROM jobs'")

    def test_a_history_with_holes_is_not_asserted(self):
        disable = "faults: [{ at: 3s, fault: exporter.disable, exporter: mine, for: 3s }]"
        self.assertIn("has missed records", self.run_once(4, "", disable, assert_="echo FAIL"))

    def test_a_sink_that_is_never_emptied_is_rejected(self):
        done = commands.waggle(
            "test", "--assert", "true", "--state", "true", "--", *COMMAND, code=2
        )
        self.assertIn("`assert` needs an empty sink for each run", done.stderr)

    @pytest.mark.slow
    @pytest.mark.costly
    def test_the_card_and_the_fuzzer_shrink_a_failure(self):
        mark = self.card(1, "first", "kill", "--assert", CHECK, state=None)["kill"]
        self.assertEqual(mark["failure"], "kill sink-state/assertion is CREATED, not COMPLETED")
        self.assertEqual(mark["inputs"], "no fault")
        commands.shell(mark["repeat"], code=1)
        words = ["--assert", CHECK, "--runs", 12, "--shrink", "2s", "--format", "json", "-j1"]
        done = self.plugin(1, "fuzz", "first filters", *words, state=None)
        finding = json.loads(done.stdout)["finding"]
        self.assertIn("chaos sink-state/assertion is CREATED", finding["failure"])
        done = self.plugin(0, "fuzz", "filters", *words)
        self.assertGreater(json.loads(done.stdout)["asserted_runs"], 5)


class Approved(Jobs):
    @pytest.mark.slow
    def test_a_changed_column_fails_until_it_is_approved(self):
        self.assertIn("has no approved state", self.run_once(1, "", approved="approved"))
        self.assertFalse(Path("approved").exists())
        said = self.approve(0, "stamps filters").stdout
        self.assertIn("generated, and left out: jobs.#6.at\n", said)
        state = Path("approved/state.txt").read_text()
        records = Path("approved/records.ndjson").read_text()
        for part in ("=CREATED", "=COMPLETED", "=CANCELED", '{"at": "<generated>", "by": "jobs"}'):
            self.assertIn(part, state)
        output = self.run_once(1, "lower-case", approved="approved")
        self.assertRegex(output, r"jobs, key \d+: #3 is c\w+, but C\w+ in the approved state")
        self.assertEqual(Path("approved/state.txt").read_text(), state)
        said = self.approve(0, "lower-case filters", "--seed", 2).stdout
        self.assertIn("changed: jobs, key", said)
        self.assertEqual(Path("approved/records.ndjson").read_text(), records)
        self.run_once(0, "lower-case", approved="approved")

    @pytest.mark.slow
    def test_files_of_format_1_stay_valid(self):
        folder = Path.cwd() / "approved"
        shutil.copytree(HERE / "baselines/format-1", folder)
        for path in folder.iterdir():  # as after a checkout on Windows
            path.write_text(path.read_text(), encoding="utf-8-sig", newline="\r\n")
        self.run_once(0, "stamps", approved="approved")
        self.assertIn("row(s) missing", self.run_once(1, "nothing", approved="approved"))

    @pytest.mark.slow
    def test_the_case_on_the_card(self):
        words = ["approved-state", "--approved", HERE / "baselines/format-1"]
        self.assertEqual(self.card(0, "", *words)["approved-state"]["verdict"], "passed")
        happened = self.card(1, "first", *words, "--shrink", "off")["approved-state"]["happened"]
        differences = Path(happened.split("; see ")[1]).read_text()
        self.assertIn("#3 is CREATED, but COMPLETED in the approved state", differences)

    @pytest.mark.slow
    def test_damaged_files_are_errors(self):
        for name, old, new, message in (
            ("state.txt", "approved/1", "approved/3", "state.txt:1: this format needs a newer"),
            ("state.txt", "\njobs", "\n<<<<<<< HEAD\njobs", "merge conflict"),
            ("state.txt", "records: ", "records: 1", "but the state was approved for"),
            ("records.ndjson", "\n{", "\n{{", "records.ndjson:2: invalid JSON"),
            ("records.ndjson", '"position":', '"position":99', "ndjson:2: the records are not sor"),
        ):
            path = Path.cwd() / "approved" / name
            shutil.copytree(HERE / "baselines/format-1", path.parent, dirs_exist_ok=True)
            path.write_text(path.read_text().replace(old, new, 1))
            self.assertIn(message, self.run_once(2, "", approved="approved"))

    @pytest.mark.slow
    def test_neither_an_empty_state_nor_another_file_is_written(self):
        self.assertIn(
            "there is no state to approve", self.approve(2, "nothing", *FEW_RECORDS).stderr
        )
        Path("approved").mkdir()
        Path("approved/state.txt").write_text("mine")
        self.assertIn("is not replaced", self.approve(2, "", *FEW_RECORDS).stderr)
        self.assertEqual(Path("approved/state.txt").read_text(), "mine")

    @pytest.mark.slow
    def test_a_state_without_any_stable_value_is_not_approved(self):
        query = SQLITE + "'SELECT key || hex(trace) FROM jobs'"
        done = self.approve(2, "stamps", "--state", query, *FEW_RECORDS)
        self.assertIn("column is generated", done.stderr)
        self.assertFalse(Path("approved").exists())

    @pytest.mark.slow
    @pytest.mark.costly
    def test_a_key_is_not_left_out_with_a_generated_value(self):
        state = SQLITE + "\"SELECT 'jobs', key || '/' || hex(randomblob(6)), state FROM jobs\""
        words = ["--state", state, *FEW_RECORDS]
        self.assertIn("jobs.#2 has a record's key", self.approve(2, "", *words).stderr)
        self.approve(0, "", *words, "--state-ignore", "/[0-9A-F]*")
        self.assertIn("22517998136", Path("approved/state.txt").read_text())

    @pytest.mark.slow
    def test_redacted_records_are_not_replaced(self):
        self.approve(0, "", *FEW_RECORDS)
        self.assertIn("nothing has changed", self.approve(0, "", *FEW_RECORDS).stdout)
        path = Path.cwd() / "approved/records.ndjson"
        redacted = re.sub('"type":"[^"]*"', '"type":"redacted"', path.read_text())
        path.write_text(redacted)
        self.assertIn("differs from --history", self.approve(2, "", *FEW_RECORDS).stderr)
        self.assertIn("redacted", self.approve().stdout)
        self.assertEqual(path.read_text(), redacted)


class RealRecords(Jobs):
    def real(self, version, name=SEGMENT):
        if not REAL.exists():
            self.skipTest(cases.missing_data("zeebe-real"))
        return REAL / version / name

    def imported(self, code, *paths):
        words = [word for path in paths for word in ("--history", path)]
        words += ["--only", "history", "--out", "out"]
        done = commands.waggle("test", "recorder", *words, code=code)
        self.assertIn("production data", done.stderr)
        return done.stderr if code else records_in(Path.cwd() / "out/imported-history.ndjson")

    def blocking(self):
        return records_in(next(Path.cwd().glob("out/runs/*/*/blocking-mine.ndjson")))

    def test_dumps_in_any_order_and_form_give_the_same_history(self):
        records = records_in(HERE / "baselines/format-1/records.ndjson")
        mixed = random.Random(1).sample(records * 2, 2 * len(records))
        hits = {"hits": {"hits": [{"_id": "x", "_source": record} for record in mixed]}}
        Path("hits.json").write_text(json.dumps(hits, indent=2), encoding="utf-16")
        lines = "".join(f"INFO started\nINFO exported {json.dumps(r)}\n" for r in mixed)
        Path("log.gz").write_bytes(gzip.compress(lines.encode()))
        with Path("rows.csv").open("w") as table:
            csv.writer(table).writerows([("id", "json"), *((0, json.dumps(r)) for r in mixed)])
        for name in ("hits.json", "log.gz", "rows.csv"):
            self.assertEqual(self.imported(0, name), records, name)

    def test_bad_dumps_are_rejected_with_their_place(self):
        first = records_in(HERE / "baselines/format-1/records.ndjson")[0]
        for rest, message in (
            ('{"partitionId": 1, "position": 5}', "dump:2: a whole record has"),
            (json.dumps(first)[:-30], "dump:2: "),
            (json.dumps(first | {"timestamp": 5}), "two different records at position"),
        ):
            Path("dump").write_text(f"{json.dumps(first)}\n{rest}\n")
            self.assertIn(message, self.imported(2, "dump"))
            self.assertEqual(list(Path.cwd().glob("out/imported*")), [])
        Path("dump").write_text("")
        self.assertIn("dump: it contains no records", self.imported(2, "dump"))

    @pytest.mark.slow
    @pytest.mark.costly
    @pytest.mark.details
    def test_a_dump_needs_less_memory_than_its_size(self):
        if b"__asan_report" in WAGGLE.read_bytes():
            self.skipTest("platform: sanitizers keep freed memory")
        record = records_in(HERE / "baselines/format-1/records.ndjson")[0]
        record["value"]["errorMessage"] = "x" * 30_000
        with Path("dump").open("w") as dump:
            for position in range(2000, 0, -1):
                print(json.dumps(record | {"position": position}), file=dump)
        words = ["test", "recorder", "--only", "history", "--history", "dump"]
        output = commands.execute(*shlex.split(commands.WITH_PEAK), WAGGLE, *words, code=0).stdout
        self.assertIn("(2000 records)", output)
        self.assertLess(int(Path("peak-kib").read_text()), 45_000)

    def test_a_huge_value_is_refused_before_its_end(self):
        with Path("dump").open("w") as dump:
            dump.write('{"position":1,"value":{"name":"')
            dump.writelines("x" * 2**20 for _ in range(66))
        words = ["test", "recorder", "--only", "history", "--history", "dump"]
        self.assertIn("dump:1: a value is too large", commands.waggle(*words, code=2).stderr)

    @pytest.mark.slow
    def test_each_real_journal_agrees_with_its_dump(self):
        fields = ("partitionId", "position", "key", "valueType", "intent", "value")
        for minor in range(1, 9) if cases.CAMPAIGN else (1, 8):
            version = f"v8.{minor}"
            journal = self.imported(0, self.real(version))
            dump = self.imported(0, self.real(version, "zdb-log-print.json.gz"))
            self.assertGreater(len(journal), 40)
            for one, other in zip(journal, dump, strict=True):
                self.assertEqual([one[f] for f in fields], [other[f] for f in fields], version)

    @pytest.mark.slow
    def test_a_real_journal_can_be_approved(self):
        done = self.approve(0, "", "--history", self.real("v8.6", "."))
        self.assertIn("approved gets production data", done.stderr)
        self.run_once(0, "", approved="approved")
        output = self.run_once(1, "no-incidents", approved="approved")
        self.assertIn("row(s) missing: `incidents: ", output)

    @pytest.mark.slow
    def test_the_blocking_record_is_found_inside_its_batch(self):
        mark = self.card(1, "small-messages", "history", "--history", self.real("v8.8"))["history"]
        (record,) = self.blocking()
        self.assertGreater(len(json.dumps(record)), 1e6)
        self.assertIn(f"at position {record['position']} of partition 1 (MESSAGE", mark["happened"])
        self.assertIn("the message is too large", mark["happened"])

    @pytest.mark.slow
    def test_the_record_of_a_crash_is_found(self):
        self.approve(1, "crashes", "--history", self.real("v8.3"))
        self.assertEqual([r["recordType"] for r in self.blocking()], ["COMMAND_REJECTION"])
        self.assertFalse(Path("approved").exists())

    @pytest.mark.slow
    @pytest.mark.costly
    def test_an_earlier_record_that_the_failure_needs_is_kept(self):
        records = records_in(HERE / "baselines/format-1/records.ndjson")
        for index, intent in (2, "CREATED"), (10, "RESOLVED"):
            records[index] |= {"valueType": "INCIDENT", "intent": intent, "key": 7, "value": {}}
        Path("dump").write_text("".join(json.dumps(each) + "\n" for each in records))
        self.approve(1, "inserts-once", "--history", "dump")
        kinds = [(record["valueType"], record["intent"]) for record in self.blocking()]
        self.assertEqual(kinds, [("INCIDENT", "CREATED"), ("INCIDENT", "RESOLVED")])


class Upgrades(Jobs):
    def upgrade(self, code, mode):
        build = f"{{ args: {args(mode + ' filters')} }}"
        step = f"{{ at: 3s, do: upgrade, exporter: mine, build: {build} }}"
        return self.run_once(code, "", f"steps: [{{ at: 2500ms, do: takeSnapshot }}, {step}]")

    @pytest.mark.slow
    def test_a_build_that_stores_nothing_fails(self):
        self.assertIn("the new build stores nothing", self.upgrade(1, "nothing"))
        self.assertIn("only keys and the rows on which both", self.upgrade(0, "lower-case"))

    @pytest.mark.slow
    @pytest.mark.costly
    def test_each_kind_of_loss_fails(self):
        self.assertNotIn("upgraded-state", self.upgrade(0, "unchanged"))
        for mode, message in (
            ("half", "JOB key(s) are stored only by the old build"),
            ("recreates", "has wrong rows"),
            ("recreates lower-case", "JOB key(s) that both builds store"),
            ("resets-totals lower-case", "row(s) that both builds store: `totals"),
        ):
            self.assertIn(message, self.upgrade(1, mode))

    @pytest.mark.slow
    @pytest.mark.costly
    def test_the_case_starts_with_the_previous_release(self):
        old = JOBS.read_text().replace("list[str] = []", "list[str] = ['lower-case']")
        Path("old.py").write_text(old)
        words = ["upgrade", "--previous", "old.py", "--previous-args", args("filters")]
        mark = self.card(0, "no-incidents", *words)["upgrade"]
        self.assertIn("opened with the old metadata", mark["happened"])
        # The old rows are not migrated.
        mark = self.card(1, "", *words, "--assert", CHECK, "--shrink", "3s", state=None)["upgrade"]
        self.assertIn("is completed, not COMPLETED", mark["happened"])
        self.assertIn("upgrade", mark["inputs"])
        mark = self.card(1, "rejects-metadata", *words, "--shrink", "off")["upgrade"]
        self.assertEqual(mark["invariant"], "exporter-upgrade")

    @pytest.mark.slow
    def test_a_new_build_that_gets_no_record_is_not_tested(self):
        shutil.copy(JOBS, Path.cwd() / "old.py")
        words = ["--only", "upgrade", "--previous", "old.py", "--previous-args", args("")]
        words += ["--args", args("only-signals"), "-j1", "--", *COMMAND]
        done = commands.waggle("test", *words, code=4)
        self.assertIn("the new build got no record", " ".join(done.stdout.split()))

    def test_a_missing_release_is_an_error(self):
        done = self.plugin(2, "test", "", "--previous", "absent.py")
        self.assertIn("--previous: absent.py: No such file", done.stderr)


class KnownFailures(Jobs):
    def known(self, code, mode, only, entry, *words):
        words = ["--known-failure", f"{entry} because of T-1", "--shrink", "off", *words]
        return self.card(code, mode, only, *words)

    @pytest.mark.slow
    @pytest.mark.costly
    def test_it_stays_visible_and_is_reported_when_it_is_gone(self):
        name = "re-delivery"
        entry = self.card(1, "counts-again", name, "--shrink", "off")[name]["failure"]
        card = self.known(0, "counts-again", name, entry, "--require-complete")
        self.assertEqual(card[name]["verdict"], "skipped")
        self.assertEqual(card[name]["known_failure"], "of T-1")
        self.assertEqual(card["known_failures"][0]["status"], "occurred")
        self.assertRegex(Path("out/card.html").read_text(), "(?s)Known failures.*of T-1")
        self.assertEqual(self.known(0, "", name, entry)["known_failures"][0]["status"], "gone")
        card = self.known(1, "counts-again", "restart", entry)
        self.assertEqual(card["known_failures"][0]["status"], "not-tested")

    @pytest.mark.slow
    def test_other_failures_of_the_case_still_count(self):
        entry = "* sink-state/assertion is CREATED"
        card = self.known(1, "first counts-again", "steady,re-delivery", entry, "--assert", CHECK)
        self.assertIn("known_failure", card["steady"])
        self.assertEqual(card["re-delivery"]["failure"], "re-delivery sink-state/lines-missing")
        card = self.known(1, "first", "steady", entry, "--assert", f"{CHECK}; echo FAIL: another")
        self.assertIn("fails an assertion: another", card["steady"]["happened"])

    @pytest.mark.slow
    def test_the_fuzzer_searches_past_it(self):
        words = ["--assert", CHECK, "--known-failure", "chaos sink-state/assertion because T-1"]
        done = self.plugin(0, "fuzz", "first filters", "--runs", 3, "-j1", *words)
        self.assertIn("`chaos sink-state/assertion` still occurs: T-1", done.stdout)

    @pytest.mark.slow
    def test_the_fuzzer_shrinks_the_other_failure(self):
        other = 'grep -q \'"valueType":"JOB"\' "$WAGGLE_RECORDS" && echo FAIL: another'
        words = ["--assert", f"echo FAIL: known; {other}", "--runs", 5, "--format", "json", "-j1"]
        words += ["--known-failure", "* sink-state/assertion known because T-1"]
        finding = json.loads(self.plugin(1, "fuzz", "filters", *words).stdout)["finding"]
        self.assertEqual(finding["failure"], "chaos sink-state/assertion another")
        self.assertIn("-shrunk", finding["scenario"])
        self.assertIn("fails an assertion: another", finding["happened"])

    def test_an_entry_needs_a_case_a_failure_and_a_reason(self):
        for entry in (
            "kill liveness",
            "kill because x",
            "kill liveness because ",
            "kil a because x",
        ):
            done = commands.waggle("test", "recorder", "--known-failure", entry, code=2)
            self.assertRegex(done.stderr, "--known-failure takes 'CASE|unknown test case 'kil'")
