"""What the suites of this folder share.

FAKE is the command over a simulator that does what a scenario's name asks for (fake_run.c)."""

import json
import os
import re
import tempfile
import unittest
from pathlib import Path

import built
import commands

HERE = Path(__file__).resolve().parent
ROOT = HERE.parent.parent
REAL, FAKE = built.WAGGLE, built.file("tests/waggle_fake")
KEPT = "SAN_|WAGGLE_REPEAT|WAGGLE_WHY"  # of the environment
SMALL = "cluster: { brokers: 1, replicationFactor: 1, logSegmentSize: 64KiB }\n"
LOAD = "workload: [{ process: one-task, rate: 1/s, until: 2s, trickle: 4s }]\n"
GREEN = SMALL + LOAD + "exporters: [{ id: mine, type: recorder }]\n"
RED = SMALL + LOAD + "exporters: [{ id: mine, type: faulty, args: { mode: acks-early } }]\n"


class Case(unittest.TestCase):
    """A folder of its own, and no variables of the pipeline in which the tests themselves run."""

    program = REAL
    maxDiff = None

    def setUp(self):
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory())).resolve()
        self.env = {key: value for key, value in os.environ.items() if re.search(KEPT, key)}
        self.env |= {"PATH": f"{REAL.parent}:{os.environ['PATH']}", "WAGGLE_SHRINK": "off"}
        self.env["WAGGLE_VERBOSE"] = "1"

    def write(self, name, text):
        return commands.write(self.folder / name, text)

    def read(self, name):
        return (self.folder / name).read_text()

    def scenario(self, name, body=GREEN):
        return commands.write_scenario(body, self.folder / f"scenarios/{name}.yaml")

    def shell(self, line, code=0, says="", **variables):
        """Its stdout; `code` may be several."""
        options = {"cwd": self.folder, "env": self.env, "variables": variables}
        done = commands.execute("bash", "-ec", line, code=code, **options)
        self.assertIn(says, done.stderr)
        return done.stdout

    def waggle(self, line, code=0, says="", **variables):
        return self.shell(f"'{self.program}' {line}", code, says, **variables)

    def runs(self, folder):
        return json.loads(self.read(f"{folder}/results.json"))["runs"]

    def tree(self, name):
        top = self.folder / name
        return {str(p.relative_to(top)): p.read_bytes() for p in top.rglob("*") if p.is_file()}
