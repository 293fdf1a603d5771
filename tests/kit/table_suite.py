"""Every test case of the report card can fail, and can pass: see table/cases.tsv.

Select rows with `-k CASE`. WAGGLE_TABLE_SEED varies the seed."""

import json
import os
import re
import unittest
from pathlib import Path
from typing import NamedTuple

import cases
import commands
import followed_record
import pytest
import table_targets as targets


class Row(NamedTuple):
    case: str
    target: str
    defect: str
    invariant: str
    always: str = ""


LINES = (Path(__file__).parent / "table/cases.tsv").read_text().splitlines()
ROWS = [Row(*line.split("\t")) for line in LINES if not line.startswith("#")]
SEED = os.environ.get("WAGGLE_TABLE_SEED", "1")
# `script/search card-table` also shrinks each failure, tries more fault points, and checks that
# `steady` does not find the defect.
VERDICT_ONLY = ("--shrink", "off", "--no-code-coverage", "-j", 1)
OPTIONS = () if cases.CAMPAIGN else VERDICT_ONLY
STEADY = ["steady"] if cases.CAMPAIGN else []
SAMPLED = [] if cases.CAMPAIGN else ["--quick"]
# The exporters of these targets take the argument `valueTypes`. Most cases need no particular
# records, so outside a campaign they get only these types, which are an eighth of the log.
FILTERED_TARGETS = {"sqlite", "sqlite-8-8", "topic", "small-topic", "table", "search", "searching"}
FILTERED_TARGETS |= {"http", "gateway", "http-with-clock", "postgres", "redis", "redis-streams"}
FEW_TYPES = ["JOB", "VARIABLE", "PROCESS"]
# Less is enough for these targets and cases. A small batch also makes each retry cheaper.
JOBS: dict[str, object] = {"valueTypes": ["JOB"]}
SMALL_BATCHES = JOBS | {"batch": 5}
ARGS_OF_TARGETS = dict.fromkeys(("redis", "redis-streams", "search", "searching"), JOBS)
ARGS_OF_TARGETS |= {"table": SMALL_BATCHES, "position-table": {"types": ["JOB"]}}
ARGS_OF_TARGETS |= {"projection": {"types": ["JOB", "PROCESS_INSTANCE_CREATION"]}}
ARGS_OF_TARGETS |= {"java-files": {"onlyJobs": True}}
ARGS_OF_CASES = dict.fromkeys(("steady", "burst"), SMALL_BATCHES)
# These cases or their defects need other types, or many records.
NEED_ALL_TYPES = {"disable-and-enable", "every-element", "rejections"}
NEED_ALL_TYPES |= {"every-type", "unknown-type", "mixed-histories", "many-partitions"}
NEED_ALL_TYPES |= {"clock-jumps", "new-partition", "long-outage"}
# The correct exporter must accept the generated values in every type. `mixed-values` has the inputs
# of the other cases about values.
PASS_WITH_ALL_TYPES = NEED_ALL_TYPES | {"mixed-values", "odd-numbers"}
# The fault points of --quick miss their defects, or find another violation first.
NEED_ALL_POINTS = {"each-request-kill", "each-short-write", "each-file-kill"}
# They are not tested without `sink.state`, although their defects violate another invariant.
NEED_STATE = {"concurrency"}
# `sink.state` costs several reference runs. In CI, a correct exporter has it where the defect needs
# it, and in these cases, which together have most kinds of fault.
PASS_WITH_STATE = {"mixed-sink-faults", "mixed-restarts", "mixed-operations", "each-reset"}
# Defects that a case finds besides that of its row.
SCRIPT_LOST = Row("each-db-shutdown", "redis", "loads-script-once", "liveness")
SUMMARIES = Row("batch-ends", "search", "summarizes-batches", "")
FAILED_CARDS: dict[tuple[Row, ...], dict] = {}


def smaller_args(row, exceptions=NEED_ALL_TYPES):
    """The arguments that reduce the work of the row's exporter."""
    if cases.CAMPAIGN or row.case in exceptions:
        return {}
    usual = {"valueTypes": FEW_TYPES} if row.target in FILTERED_TARGETS else {}
    return ARGS_OF_CASES.get(row.case) or ARGS_OF_TARGETS.get(row.target, usual)


def needs_few_points(row):
    return row.case.startswith("each-") and row.case not in NEED_ALL_POINTS


def needs_state(row):
    return cases.CAMPAIGN or row.invariant == "sink-state" or row.case in NEED_STATE


def rows_with_the_defect_of(row):
    """They share a card, and with it the run of `steady`."""
    if cases.CAMPAIGN or row not in ROWS:
        return (row,)
    return tuple(each for each in ROWS if (each.target, each.defect) == (row.target, row.defect))


class Completeness(unittest.TestCase):
    def test_the_table_has_one_row_for_each_case(self):
        listing = commands.waggle("test", "recorder", "--only", "?", code=2).stderr
        names = re.findall(r"[\w-]+", listing.split("The cases are:")[1])
        self.assertGreaterEqual(len(names), 94)
        names.remove("arguments")  # it needs an option; see generator_suite.py
        for name in ("approved-state", "history", "upgrade"):  # likewise; see baselines_suite.py
            names.remove(name)
        self.assertCountEqual([row.case for row in ROWS], names)
        self.assertEqual({row.target for row in ROWS}, set(targets.TARGETS))


@pytest.mark.slow
class Table(unittest.TestCase):
    def marks(self, row, defect, *others, options=(), args=(), state=True):
        target = targets.scenario(row.target, defect)
        (exporter,) = target["exporters"]
        exporter["args"].update(args)
        if not state:
            exporter["sink"].pop("state", None)
        commands.write_scenario(target, "target.yaml")
        words = ["--only", ",".join([*STEADY, row.case, *others]), "--seed", SEED, *options]
        if "path" in exporter and defect != "none" and not cases.CAMPAIGN:
            words += ["--leaks", "ignore"]  # LeakSanitizer is slow, and no C defect is a leak
        is_small = (row.target == "topic" or defect == "keeps-every-record") and not cases.CAMPAIGN
        backlog = 500 if is_small else 2000
        words += ["--max-backlog", backlog, "--format", "json", *OPTIONS]
        done = commands.waggle("test", "target.yaml", *words, code=(0, 1, 4))
        marks = commands.cases_of(json.loads(done.stdout))
        for mark in marks.values():  # while the files of its run exist
            if mark["verdict"] == "failed":
                mark["doubt"] = followed_record.doubt(mark, Path.cwd(), exporter["sink"])
        return marks

    def fails(self, row):
        rows = rows_with_the_defect_of(row)
        if rows not in FAILED_CARDS:
            others = (each.case for each in rows if each != row)
            args = smaller_args(rows[0]) if all(map(smaller_args, rows)) else {}
            state = any(map(needs_state, rows))
            options = SAMPLED if any(map(needs_few_points, rows)) else ()
            card = self.marks(row, row.defect, *others, options=options, args=args, state=state)
            FAILED_CARDS[rows] = card
        marks = FAILED_CARDS[rows]
        mark = marks[row.case]
        self.assertEqual(mark["verdict"], "failed", mark["happened"])
        self.assertIn(f"{row.invariant} (blame: plugin)", mark["happened"])
        self.assertIsNone(mark["doubt"], (mark["record"], mark["happened"]))
        if steady := marks.get("steady"):
            self.assertEqual(steady["verdict"], "failed" if row.always else "passed", steady)

    def passes(self, *rows):
        """The rows have the same exporter. Cases that need the same settings share a card."""
        cards: dict[tuple[str, bool], list[str]] = {}
        has_state = "state" in targets.scenario(rows[0].target, "none")["exporters"][0]["sink"]
        for row in rows:
            args = json.dumps(smaller_args(row, PASS_WITH_ALL_TYPES))
            state = has_state and (needs_state(row) or row.case in PASS_WITH_STATE)
            cards.setdefault((args, state), []).append(row.case)
        for (args, state), names in cards.items():
            first = rows[0]._replace(case=names[0])
            settings = {"options": SAMPLED, "args": json.loads(args), "state": state}
            card = self.marks(first, "none", *names[1:], **settings)
            for name in names:
                with self.subTest(name):
                    self.assertEqual(card[name]["verdict"], "passed", card[name]["happened"])

    @pytest.mark.costly
    def test_a_definition_that_a_new_partition_lacks_is_a_note(self):
        row = Row("new-partition", "sqlite-8-8", "needs-own-definition", "")
        args = {"valueTypes": ["PROCESS", "PROCESS_INSTANCE"]}
        for defect in ("none", row.defect):
            mark = self.marks(row, defect, args=args, state=False)[row.case]
            self.assertEqual(mark["verdict"], "passed", mark["happened"])
            self.assertEqual("note: " in mark["happened"], defect != "none", mark["happened"])

    def test_a_document_for_each_batch_cannot_be_compared(self):
        mark = self.marks(SUMMARIES, SUMMARIES.defect, args=smaller_args(SUMMARIES))["batch-ends"]
        self.assertEqual(mark["verdict"], "skipped", mark["happened"])
        self.assertIn("the same keys in different rows", mark["happened"])

    @pytest.mark.details
    def test_records_that_are_dropped_for_their_timestamp_are_lost(self):
        without_keys = "sqlite3 \"${run.folder}/sink.db\" 'SELECT * FROM counts'"
        for defect, code in (("none", 0), ("deduplicates-by-time", 1)):
            target = targets.scenario("sqlite", defect)
            target["exporters"][0]["sink"]["state"] = without_keys
            target["exporters"][0]["args"]["selects"] = True  # it omits others on purpose
            target["exporters"][0]["args"] |= JOBS
            commands.write_scenario(target, "target.yaml")
            words = ["--only", "clock-jumps", *VERDICT_ONLY]
            done = commands.waggle("test", "target.yaml", *words, code=code)
        self.assertIn("ack-soundness (blame: plugin)", done.stdout)

    def test_a_state_alone_shows_what_is_dropped_for_its_timestamp(self):
        for defect, code in (("none", 0), ("deduplicates-by-time", 1)):
            target = targets.scenario("sqlite", defect)
            del target["exporters"][0]["sink"]["contents"]
            target["exporters"][0]["args"] |= JOBS
            commands.write_scenario(target, "target.yaml")
            words = ["--only", "clock-jumps", *VERDICT_ONLY]
            done = commands.waggle("test", "target.yaml", *words, code=code)
        self.assertIn("are stored only if timestamps rise", done.stdout)

    def test_a_database_that_was_not_synced_is_said_to_be_so(self):
        (row,) = (each for each in ROWS if each.case == "power-loss")
        self.fails(row)
        mark = FAILED_CARDS[rows_with_the_defect_of(row)][row.case]
        self.assertIn("while sink.db was not synced", mark["evidence"]["observed"])
        self.assertIn("synchronous = EXTRA", mark["advice"])

    def test_redis_loses_its_scripts_in_a_shutdown(self):
        self.fails(SCRIPT_LOST)

    @pytest.mark.costly
    @pytest.mark.details
    def test_a_rare_statement_meets_an_error_even_with_few_fault_points(self):
        target = targets.scenario("postgres", "ignores-error-of-rare-statement")
        target["exporters"][0]["args"]["valueTypes"] = FEW_TYPES
        commands.write_scenario(target, "target.yaml")
        words = ["--only", "each-db-error", "--quick", "--fail-fast", "--seed", SEED, *OPTIONS]
        done = commands.waggle("test", "target.yaml", *words, code=1)
        self.assertRegex(done.stdout, r"FAILED +each-db-error: .*\n(.*\n)*.*ack-soundness")


def add_test(name, check, *rows):
    setattr(Table, f"test_{name}_{check.__name__}", lambda self: check(self, *rows))


for each in ROWS:
    add_test(each.case, Table.fails, each)
for name in targets.TARGETS:  # the cases of one card share their fault-free runs
    add_test(
        name, Table.passes, *(row for row in (*ROWS, SCRIPT_LOST, SUMMARIES) if row.target == name)
    )
