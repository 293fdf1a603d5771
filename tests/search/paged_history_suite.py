"""Results do not depend on whether the checkers' history and search documents are paged out."""

import unittest
from pathlib import Path

import pytest
from commands import run_result, write

pytestmark = pytest.mark.slow

SCENARIOS = Path(__file__).resolve().parents[2] / "scenarios"


def shipped(name):
    return (SCENARIOS / f"{name}.yaml").read_text()


def result_and_loads(text, shortcuts):
    options = ["--shortcuts", shortcuts, "--shrink", "off", "--repeat", "0%"]
    result = run_result(write("case.yaml", text), *options)
    counters = result["counters"]
    result["counters"] = {k: v for k, v in counters.items() if not k.startswith("memory.")}
    return result, counters.get("memory.pagesLoaded", 0)


class PagedHistory(unittest.TestCase):
    maxDiff = None

    def finds(self, text, baseline="no-spill"):
        """The violated invariants, after checking that both modes give the same result."""
        in_memory, no_loads = result_and_loads(text, baseline)
        paged, loads = result_and_loads(text, "always-spill")
        self.assertEqual(no_loads, 0)
        self.assertGreater(loads, 100)
        self.assertEqual(paged, in_memory)
        return {violation["invariant"] for violation in paged["violations"]}

    def test_disk_faults(self):
        text = shipped("power-loss-during-snapshot").replace("20/s", "5/s")
        self.assertEqual(self.finds(text), set())

    def test_restores(self):
        self.assertEqual(self.finds(shipped("nemesis-restore")), set())

    def test_shared_rows_and_large_snapshots(self):
        text = shipped("follower-gets-snapshot").replace("30/s", "1/s, variables: 4KiB")
        text = text.replace("snapshotChunkSize: 16KiB", "snapshotChunkSize: 1KiB")
        self.assertEqual(self.finds(text, baseline="off"), set())

    def test_search_faults(self):
        self.assertEqual(self.finds(shipped("search/nemesis-search")), set())

    @pytest.mark.campaign  # the faults vary; CI has restores and search faults separately
    def test_restored_search_engine(self):
        self.assertEqual(self.finds(shipped("search/nemesis-search-restore")), set())

    def test_a_lost_record_is_found(self):
        self.assertIn("export-at-least-once", self.finds(shipped("gallery/loses")))

    def test_changed_content_is_found(self):
        self.assertIn("export-committed", self.finds(shipped("gallery/changes-content")))

    def test_lost_documents_are_found(self):
        self.assertIn("sink-loss", self.finds(shipped("search/search-engine-from-an-old-copy")))

    def test_a_repeated_sequence_is_found(self):
        self.assertIn("record-sequence", self.finds(shipped("search/sequence-used-twice")))

    def test_a_wrong_document_is_found(self):
        self.assertIn("operator-view", self.finds(shipped("search/process-reappears")))
