"""What the suites of this folder share."""

import json
import os
import shlex
import sys
import tempfile
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1] / "lib"))
import built  # type: ignore
from commands import ONE_BROKER, execute, must, write_scenario  # type: ignore  # noqa: F401

HERE = Path(__file__).resolve().parent
ROOT = HERE.parent.parent
WAGGLE = str(built.WAGGLE)
SCRATCH = tempfile.TemporaryDirectory()
KILL = {"at": "10s", "fault": "broker.kill", "target": {"leaderOf": 1}, "for": "5s"}
UNSEEN = {"untested": "unchecked-output", "reason": "the test reads the output itself"}
# For the database cases, after the whole card has run with one seed. Each takes a minute or more.
FURTHER_SEEDS = range(2, 2 + int(os.environ.get("WAGGLE_CARD_SEEDS", "0")))


def new_folder():
    return Path(tempfile.mkdtemp(prefix="a folder é", dir=SCRATCH.name))


def scenario(*exporters, folder=None, **keys):
    path = (folder or new_folder()) / "scenario.yaml"
    workload = [{"process": "one-task", "rate": "2/s", "until": "20s"}]
    body = {"name": "test", "workload": workload, "exporters": exporters}
    return write_scenario(body | keys, path)


def stand_in_for_java():
    home = new_folder()
    (home / "release").write_text('JAVA_VERSION="99.0.1"\n')
    (home / "host.jar").touch()
    (home / "bin").mkdir()
    probe = shlex.join([sys.executable, "-IS", str(HERE / "probe.py"), "skips"])
    (home / "bin" / "java").write_text(f"#!/bin/sh\nexec {probe}\n")
    (home / "bin" / "java").chmod(0o755)
    return {"WAGGLE_JAVA_HOME": str(home), "WAGGLE_JAVA_HOST": str(home / "release")}


class Run:
    """One seed of a scenario, and what is left of it."""

    def __init__(self, path, *options, variables=None):
        self.out = new_folder() / "out"
        usual = ["--seed", 7, "--out", self.out, "--quiet", "--format", "json", "--keep-storage"]
        done = execute(WAGGLE, "run", path, *usual, *options, variables=variables)
        self.code, self.errors = done.returncode, done.stderr
        self.result = json.loads(done.stdout)["runs"][0] if done.stdout else {}
        self.violations = self.result.get("violations", [])
        self.left = self.out / "runs" / self.result.get("scenario", "") / "7"

    def __repr__(self):
        told = [self.result.get("error"), self.violations[:3], self.result.get("logs", [])[-3:]]
        return f"exit {self.code}: {told} {self.errors}"

    def passes(self):
        assert self.code == 0, self
        assert all(row["accepted"] > 0 for row in self.result["duplicates"]), self.result
        return self

    def finds(self, invariant, *words):
        found = [one for one in self.violations if one["invariant"] == invariant]
        assert self.code == 1 and found and found[0]["blame"] == "plugin", self
        assert all(word in found[0]["message"] for word in words), self
        return self

    def refuses(self, code, *words):
        assert self.code == code and all(word in self.errors for word in words), self

    def probed_args(self):
        """The args that probe.py got first, with their secrets."""
        return json.loads(json.loads(self.stored("args")[0])[::-1])

    def stored(self, name):
        return (self.left / "storage" / name).read_text().split("\n")[:-1]
