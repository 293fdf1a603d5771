"""A finding shows where the failed run differs from its passing part, and follows a damaged record.

The exporters are in sixth_set. Their scenarios are small versions of the card's cases.
"""

import json
import os
import unittest
from pathlib import Path

import commands
import pytest
import python_packages
import python_targets

pytestmark = pytest.mark.slow

SEARCH = {"services": [{"id": "search", "type": "search"}]}
FROZEN_LEADER = {
    "cluster": {"brokers": 3, "distributionInterval": "2s"},
    "faults": [{"at": "2030ms", "fault": "broker.pause", "target": {"leaderOf": 1}, "for": "10s"}],
}


class Contrast(unittest.TestCase):
    def target(self, program, args, sink, **keys):
        os.environ["WAGGLE_VERBOSE"] = "0"
        load = {"process": "one-task", "burst": {"size": 3, "every": "2s"}, "until": "3s"}
        usual = {"cluster": {"brokers": 1, "replicationFactor": 1}, "workload": [load]}
        keys = usual | {"verify": "brief"} | keys
        return python_targets.write(Path.cwd(), f"sixth_set/{program}", args, sink, **keys)

    def bulks(self, defect):
        args = {"url": "${sink.url}", "defect": defect}
        return self.target("bulks.py", args, {"service": "search"}, **SEARCH)

    def journal(self, defect, **keys):
        args = {"database": "${sink.database}", "defect": defect}
        return self.target("journal.py", args, {"database": "sqlite"}, **keys)

    def finding(self, target):
        """The evidence, and under `screen` the output without line breaks."""
        options = ["--seed", "1", "--shrink", "off", "--reporter", "json=result.json"]
        screen = " ".join(commands.waggle("run", target, *options, code=1).stdout.split())
        (run,) = json.loads(Path("result.json").read_text())["runs"]
        return run["evidence"] | {"screen": screen}

    def test_a_record_that_was_in_no_request(self):
        found = self.finding(self.bulks("remainder-dropped"))
        self.assertRegex(found["screen"], r"record \d+ \(.*?\) was in no request")
        self.assertIn("already_exists", found["usual_errors"])
        self.assertNotRegex(found["screen"], r"already.exists|bulks.py:\d|response 400")

    def test_one_bug_is_one_finding_whichever_fault_provokes_it(self):
        names = "service-errors,service-busy"
        card = commands.report(
            "test", self.bulks("rest-dropped"), "--only", names, "--shrink", "off", code=1
        )
        self.assertEqual((card["failed"], card["findings"]), (2, 1))
        self.assertEqual({one["evidence"]["fate"] for one in card["situations"]}, {"not-repeated"})

    def test_the_files_around_a_lost_record(self):
        args = {"folder": "${run.folder}", "defect": "lost-at-roll"}
        found = self.finding(self.target("rolls.py", args, {"contents": "cat ${run.folder}/*.txt"}))
        self.assertRegex(found["operations"], r"to 1-0.txt > .*acknowledges \d+ > creation of 1-1")
        self.assertNotIn("Acknowledge a position", found["screen"])

    def test_an_acknowledgement_before_the_write(self):
        found = self.finding(self.journal("acknowledges-early"))
        self.assertIn("was acknowledged before it was written", found["screen"])
        self.assertRegex(found["operations"], r"^receives (\d+) > acknowledges \1\b.* > COMMIT")
        self.assertNotIn("gap", found["screen"])

    def test_a_batch_that_was_committed_without_a_row(self):
        load = {"process": "one-task", "rate": "2/s", "until": "6s", "failures": "20%"}
        load |= {"workers": {"timeout": "30s"}, "variables": "16B", "trickle": "4s"}
        cluster = {"version": "8.8", "brokers": 1, "replicationFactor": 1}
        found = self.finding(self.journal("update-or-insert", workload=[load], cluster=cluster))
        self.assertIn("committed without its row", found["screen"])
        self.assertNotIn("Acknowledge a position", found["screen"])

    def test_a_retry_that_stores_records_twice(self):
        fault = {"after": {"event": "file.sync", "nth": 23}, "fault": "file.syncError", "times": 1}
        found = self.finding(self.journal("retry-renumbers", faults=[fault | {"for": "1s"}]))
        self.assertRegex(found["screen"], r"record \d+ \(.*?\) is stored twice")
        self.assertRegex(found["operations"], r"COMMIT.* > \[file.syncError\] > .*COMMIT")
        self.assertNotIn("bytes", found["operations"])

    def test_a_former_leader_that_adds_rows(self):
        found = self.finding(self.journal("no-fence", **FROZEN_LEADER))
        self.assertIn("stored twice: the former leader wrote after its successor", found["screen"])
        self.assertNotIn("restart", found["screen"])

    def test_a_former_leader_that_overwrites_rows_after_a_harmless_warning(self):
        args = {"file": "${sink.database}", "warn": "an option is deprecated"}
        target = self.target("last_write.py", args, {"database": "sqlite"}, **FROZEN_LEADER)
        card = commands.waggle(
            "test", target, "--only", "frozen-leader", "--shrink", "off", code=1
        ).stdout
        self.assertRegex(card, r"the former leader wrote after\s+its\s+successor")
        self.assertIn("Let the sink reject older writes", card)
        self.assertNotIn("deprecated", card)

    def test_a_connection_that_stays_with_a_former_primary(self):
        fault = {"after": {"event": "db.write", "nth": 3}, "fault": "db.readOnly", "for": "2s"}
        args = {"url": "${sink.url}", "mode": "sticky", "retry_seconds": 10}
        sink = {"database": "redis", "reconnectLimit": "100ms"}
        target = self.target("board.py", args, sink, faults=[fault])
        scenario = json.loads(target.read_text())
        packages = str(python_packages.install("redis"))
        scenario["exporters"][0]["environment"] = {"PYTHONPATH": packages}
        target.write_text(json.dumps(scenario))
        screen = self.finding(target)["screen"]
        self.assertRegex(screen, "READONLY .* the fault has ended, but this connection stays ")
        self.assertIn("Reconnect after this error", screen)
        self.assertNotIn("SETINFO", screen)

    def test_a_finding_that_is_not_shrunk_quotes_no_record(self):
        os.environ["WAGGLE_VERBOSE"] = "0"
        args = {"defects": ["error"], "valueTypes": ["JOB", "ERROR"]}
        target = python_targets.write(Path.cwd(), "picky_program.py", args, {})
        card = commands.waggle(
            "test", target, "--only", "odd-texts", "--shrink", "off", code=1
        ).stdout
        self.assertRegex(card, r"inputs +no fault; \d+ generated records\n")
        self.assertNotIn("valueType", card)
