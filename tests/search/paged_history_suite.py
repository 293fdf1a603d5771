"""Results do not depend on whether the checkers' history and search documents are paged out."""

import json
import subprocess
import tempfile
import unittest
from pathlib import Path

import built
import pytest

WAGGLE = str(built.WAGGLE)
SCENARIOS = Path(__file__).resolve().parents[2] / "scenarios"


def shipped(name):
    return (SCENARIOS / f"{name}.yaml").read_text()


def run(text, shortcuts):
    with tempfile.TemporaryDirectory() as folder:
        Path(folder, "case.yaml").write_text(text)
        line = [WAGGLE, "run", "case.yaml", "--seed", "1", "--format", "json"]
        line += ["--shortcuts", shortcuts, "--shrink", "off", "--repeat", "0%"]
        done = subprocess.run(line, cwd=folder, capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stdout + done.stderr
    result = json.loads(done.stdout)["runs"][0]
    counters = result["counters"]
    result["counters"] = {k: v for k, v in counters.items() if not k.startswith("memory.")}
    return result, counters.get("memory.pagesLoaded", 0)


class PagedHistory(unittest.TestCase):
    maxDiff = None

    def finds(self, text, baseline="no-spill"):
        """The violated invariants, after checking that both modes give the same result."""
        in_memory, no_loads = run(text, baseline)
        paged, loads = run(text, "always-spill")
        self.assertEqual(no_loads, 0)
        self.assertGreater(loads, 100)
        self.assertEqual(paged, in_memory)
        return {violation["invariant"] for violation in paged["violations"]}

    @pytest.mark.slow
    def test_disk_faults(self):
        text = shipped("power-loss-during-snapshot").replace("20/s", "5/s")
        self.assertEqual(self.finds(text), set())

    @pytest.mark.slow
    def test_restores(self):
        self.assertEqual(self.finds(shipped("nemesis-restore")), set())

    def test_shared_rows_and_large_snapshots(self):
        text = shipped("follower-gets-snapshot").replace("30/s", "1/s, variables: 4KiB")
        text = text.replace("snapshotChunkSize: 16KiB", "snapshotChunkSize: 1KiB")
        self.assertEqual(self.finds(text, baseline="off"), set())

    @pytest.mark.slow
    def test_search_faults(self):
        self.assertEqual(self.finds(shipped("search/nemesis-search")), set())

    @pytest.mark.slow
    def test_restored_search_engine(self):
        self.assertEqual(self.finds(shipped("search/nemesis-search-restore")), set())

    @pytest.mark.slow
    def test_a_lost_record_is_found(self):
        self.assertIn("export-at-least-once", self.finds(shipped("gallery/loses")))

    def test_changed_content_is_found(self):
        self.assertIn("export-committed", self.finds(shipped("gallery/changes-content")))

    @pytest.mark.slow
    def test_lost_documents_are_found(self):
        self.assertIn("sink-loss", self.finds(shipped("search/search-engine-from-an-old-copy")))

    def test_a_repeated_sequence_is_found(self):
        self.assertIn("record-sequence", self.finds(shipped("search/sequence-used-twice")))

    @pytest.mark.slow
    def test_a_wrong_document_is_found(self):
        self.assertIn("operator-view", self.finds(shipped("search/process-reappears")))
