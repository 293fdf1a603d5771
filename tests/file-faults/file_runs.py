"""What the suites of this folder share."""

import json
import shutil
import sys
import tempfile
import unittest
from pathlib import Path

import built
import sqlite_template
from commands import execute, write_scenario

HERE = Path(__file__).resolve().parent
WAGGLE = str(built.WAGGLE)
WITHOUT_PTRACE = str(built.file("tests/file-faults/without_ptrace"))
SCRATCH = tempfile.TemporaryDirectory()
CAT = 'cat "${run.folder}"/*.txt'
SELECT = 'sqlite3 -separator " " "${run.folder}/sink.db" "SELECT * FROM seen"'
WAL_FULL = "PRAGMA journal_mode = WAL; PRAGMA synchronous = FULL"
WAL_NORMAL = "PRAGMA journal_mode = WAL; PRAGMA synchronous = NORMAL"
needs_sqlite = unittest.skipUnless(shutil.which("sqlite3"), "tool: sqlite3 is missing")


def at(event, nth, fault, **keys):
    return {"after": {"event": event, "nth": nth}, "fault": fault, **keys}


DOWN = {"for": "1s"}
LATE_POWER_LOSS = {"at": "3500ms", "fault": "cluster.powerLoss", **DOWN}
# Each kind of fault, with the event that it waits for.
FAULTS = {
    "EIO": ("file.operation", {"fault": "file.error", "times": 1}),
    "ENOSPC": ("file.operation", {"fault": "file.error", "errno": "ENOSPC", "for": "2s"}),
    "short write": ("file.write", {"fault": "file.shortWrite", "times": 1}),
    "sync error": ("file.sync", {"fault": "file.syncError", "times": 1}),
    "kill": ("file.operation", {"fault": "broker.kill", "target": "all", **DOWN}),
    "power loss": ("file.operation", {"fault": "cluster.powerLoss", **DOWN}),
}
POWER_LOSSES = ("power loss", "sync error")  # a failed sync does harm only if one follows


def new_folder():
    return Path(tempfile.mkdtemp(prefix="a folder ", dir=SCRATCH.name))


def program(command, contents=CAT, sink=None, **args):
    return {
        "id": "it",
        "type": "stdio",
        "command": [str(word) for word in command],
        "args": {"folder": "${run.folder}", **args},
        "sink": {"contents": contents, **(sink or {})},
    }


def python(design, **keys):
    keys.setdefault("contents", SELECT if design == "Sqlite" else CAT)
    return program([sys.executable, "-BS", HERE / "exporter.py"], design=design, **keys)


def sqlite_example():
    return {
        "id": "it",
        "path": sqlite_template.plugin(),
        "args": sqlite_template.args(20),
        "sink": {"contents": sqlite_template.CONTENTS},
    }


def scenario(exporter, faults=(), brokers=1, partitions=2, **more):
    """Two bursts of records."""
    path = new_folder() / "scenario.yaml"
    keys = {
        "name": "files",
        "cluster": {"brokers": brokers, "replicationFactor": brokers, "partitions": partitions},
        "processes": [{"id": "wait", "steps": [{"timer": "pause", "after": "10ms"}]}],
        "workload": [{"process": "wait", "burst": {"size": 2, "every": "1300ms"}, "until": "3s"}],
        "verify": "brief",
        "exporters": [exporter],
        "faults": list(faults),
        **more,
    }
    return write_scenario(keys, path)


class Run:
    def __init__(self, exporter, faults=(), *options, seed=1, wrapper=(), **cluster):
        self.path, self.faults = scenario(exporter, faults, **cluster), faults
        self.out = self.path.parent / "out"
        usual = ["--seed", str(seed), "--out", self.out, "--quiet", "--format", "json"]
        done = execute(*wrapper, WAGGLE, "run", self.path, *usual, *options)
        self.code, self.errors = done.returncode, done.stderr
        self.result = json.loads(done.stdout)["runs"][0] if done.stdout else {}
        assert self.result or self.code != 0, "it printed no result"
        self.violations = self.result.get("violations", [])
        self.hits = [hit["operation"] for hit in self.result.get("fault_hits", [])]
        self.untested = [entry["reason"] for entry in self.result.get("not_checked", [])]
        self.left = self.out / "runs" / "files" / str(seed)

    def __repr__(self):
        told = [self.result.get("error"), self.violations[:2], self.hits, self.untested]
        return f"{self.faults}: exit {self.code}: {told} {self.errors[-600:]}"

    def count(self, counter):
        return self.result["counters"].get(counter, 0)

    def has_lost_records(self):
        first = self.violations[0] if self.code == 1 else {}
        return (first.get("invariant"), first.get("blame")) == ("ack-soundness", "plugin")


def sweep(exporter, clean, kind, step=1):
    """One run for every `step`th operation of the `clean` run that the fault can hit."""
    event, fault = FAULTS[kind]
    assert clean.code == 0 and clean.count(f"reached.{event}") > 0, clean
    then = [LATE_POWER_LOSS] if kind == "sync error" else []
    count = clean.count(f"reached.{event}")
    step = min(step, count)
    for nth in range(1 + step // 3, count + 1, step):
        run = Run(exporter, [at(event, nth, **fault), *then])
        if [each["invariant"] for each in run.violations] == ["fault-target"]:
            assert nth > step, run
            return  # the remaining operations come before or after the time for faults
        yield run


class Case(unittest.TestCase):
    def survives(self, exporter, kinds=tuple(FAULTS), step=1):
        clean = Run(exporter)
        for kind in kinds:
            with self.subTest(kind):
                for run in sweep(exporter, clean, kind, step):
                    self.assertEqual(run.code, 0, run)
                    self.assertEqual(run.count("file.powerLosses") > 0, kind in POWER_LOSSES, run)

    def is_found(self, exporter, kind):
        """Returns the first run that fails."""
        for run in sweep(exporter, Run(exporter), kind):
            if run.code != 0:
                self.assertTrue(run.has_lost_records(), run)
                return run
        return self.fail(f"no {kind} made it lose a record")
