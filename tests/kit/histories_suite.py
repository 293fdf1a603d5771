"""What is stored must not depend on where batches end, nor on the order of the partitions."""

import json
import sys
import unittest
from pathlib import Path

import cases
import commands
import pytest
from bench import ROOT, VERDICT_ONLY

TABLES = ("definitions", "elements", "changes", "variables", "messages")
QUERIES = " ".join(f"'SELECT * FROM {table}'" for table in TABLES)
STATE = 'sqlite3 "${run.folder}/sink.db" ' + QUERIES
PROGRAM = ["--", sys.executable, "-BS", ROOT / "tests/kit/definitions_store.py"]
LOGGER = ["--", sys.executable, "-BS", ROOT / "tests/kit/logs_events.py"]
HISTORY = {"PROCESS DELETED 2", "PROCESS_INSTANCE ELEMENT_COMPLETED 3", "INCIDENT RESOLVED"}
HISTORY |= {"VARIABLE UPDATED", "PROCESS_INSTANCE ELEMENT_TERMINATED 1"}


class Histories(unittest.TestCase):
    def check(self, case, design, verdict, text, *words, **more):
        args = json.dumps({"folder": "${run.folder}", "design": design, **more})
        code = {"passed": 0, "failed": 1, "skipped": 4}[verdict]
        words = ["--only", case, "--args", args, "--state", STATE, *VERDICT_ONLY, *words, *PROGRAM]
        marks = commands.report("test", "-j1", *words, code=code)["situations"]
        self.assertCountEqual([mark["name"] for mark in marks], case.split(","))
        for mark in marks:
            self.assertEqual(mark["verdict"], verdict)
            self.assertRegex(mark["happened"], text)

    @pytest.mark.slow
    def test_a_late_partition_brings_a_deleted_definition_back(self):
        self.check("partition-order", "reappears", "failed", "order in which partitions export")

    @pytest.mark.slow
    def test_the_log_has_its_history_with_every_seed(self):
        for seed in range(1, 21 if cases.CAMPAIGN else 2):
            log = Path.cwd() / f"{seed}.ndjson"
            args = json.dumps({"log": str(log)})
            words = ["--only", "partition-order", "--seed", seed, "--args", args]
            commands.waggle("test", *words, *LOGGER, code=None)
            events = log.read_text().splitlines()
            self.assertEqual(HISTORY - set(events), set(), f"seed {seed}")
            self.assertEqual(events.count("PROCESS DELETED 2"), 2, "one in each partition")
            self.assertNotIn("PROCESS_INSTANCE ELEMENT_ACTIVATED 2", events)

    @pytest.mark.campaign  # another defect; CI has the deleted definition that comes back
    def test_a_flag_that_a_late_partition_resets(self):
        self.check("partition-order", "flag-reset", "failed", "order in which partitions export")

    @pytest.mark.slow
    @pytest.mark.costly
    def test_rows_that_large_batches_lack(self):
        self.check("batch-ends", "drops-history", "failed", "where its batches end", elements="JOB")

    @pytest.mark.campaign  # another defect; CI has the next test
    def test_a_variable_that_changes_within_a_batch(self):
        self.check("batch-ends", "first-value", "failed", "where its batches end.*UPDATED")

    @pytest.mark.slow
    def test_entities_that_depend_on_batches_are_found_despite_a_slow_timer(self):
        slow = {"flushSeconds": 90, "batch": 50}
        self.check("batch-ends", "first-wins", "failed", "where its batches end.*ELEMENT_", **slow)

    @pytest.mark.slow
    @pytest.mark.costly
    def test_an_exporter_may_wait_for_a_lagging_partition(self):
        self.check("partition-order", "waits", "passed", "records")
        self.check("partition-order", "looks-up", "failed", "order in which.*unknown process")

    @pytest.mark.campaign  # another exporter; the table has both cases
    def test_a_correct_exporter_passes(self):
        self.check("batch-ends,partition-order", "correct", "passed", "records")

    @pytest.mark.slow
    def test_a_last_writer_column_is_no_failure_and_can_be_excluded(self):
        self.check("partition-order", "last-writer", "skipped", "last writer")
        ignore = ["--state-ignore", "[|][12]$"]
        self.check("partition-order", "last-writer", "passed", "records", *ignore)

    @pytest.mark.slow
    @pytest.mark.costly
    def test_grouping_and_generated_ids_are_no_failure(self):
        self.check("batch-ends", "messages", "skipped", "such as files or messages", elements="JOB")
        self.check("batch-ends", "random-ids", "skipped", "generated ID", elements="JOB")
