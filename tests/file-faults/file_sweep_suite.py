"""Correct exporters survive file faults: in a campaign, each kind at every operation."""

import cases
import pytest
from file_runs import FAULTS, POWER_LOSSES, WAL_FULL, Case, needs_sqlite, python

pytestmark = pytest.mark.slow


class Correct(Case):
    def survives(self, exporter, kinds=tuple(FAULTS)):
        """CI injects the last kind once, and file_faults_suite.py all kinds into two designs."""
        if cases.CAMPAIGN:
            super().survives(exporter, kinds)
        else:
            super().survives(exporter, kinds[-1:], step=10**6)

    def test_synchronous_writes(self):
        self.survives(python("Synchronous"), ["EIO", "short write", "kill", "power loss"])

    def test_write_sync_rename_sync(self):
        self.survives(python("Rename"))

    def test_recovery_in_open(self):
        self.survives(python("Journal"))

    def test_child_processes(self):
        self.survives(python("Shell"))

    def test_mapped_file(self):
        self.survives(python("Mapped", contents=MAPPED), ["kill", "power loss"])

    @needs_sqlite
    def test_sqlite_with_its_defaults(self):
        """A power loss can undo its last commit: it does not sync the journal's removal."""
        self.survives(python("Sqlite"), [kind for kind in FAULTS if kind not in POWER_LOSSES])

    @needs_sqlite
    def test_sqlite_with_a_synced_removal_of_the_journal(self):
        self.survives(python("Sqlite", pragmas="PRAGMA synchronous = EXTRA"), POWER_LOSSES)

    @needs_sqlite
    def test_sqlite_with_a_synced_log(self):
        self.survives(python("Sqlite", pragmas=WAL_FULL))


MAPPED = """cat "${run.folder}"/*.txt | tr -d '\\000'"""
