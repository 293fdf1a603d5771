"""Runs that are replayed from what the exporter once stored, so that they need no server.

With WAGGLE_RECORD=1, a missing or outdated recording is made again by a real run."""

import hashlib
import json
import lzma
import os
import sys
from collections import Counter
from pathlib import Path

import built
import tcp_runs
from commands import execute
from tcp_runs import harness

FOLDER = Path(__file__).resolve().parent / "observations"
BESIDE_WAGGLE = built.WAGGLE.with_name("replay_observations")  # script/mutants puts one there
REPLAY = BESIDE_WAGGLE if BESIDE_WAGGLE.exists() else built.file("replay_observations")
STALE = 3


def real_exporter(sink=None, schema="SELECT", program="projection.py", **args):
    """One of the programs in this folder, with a new database in PostgreSQL."""
    server, name = tcp_runs.sink_servers.postgres(), next(tcp_runs.NAMES)
    server.query(f"CREATE DATABASE {name}")
    server.query(schema, "-d", name)
    return {
        "type": "stdio",
        "command": [sys.executable, "-BS", str(FOLDER.parent / program)],
        "args": {"url": "${sink.url}", "replays": False, **args},
        "sink": {"database": f"postgresql://postgres@{server.address}/{name}", **(sink or {})},
    }


def exporter(sink=None, schema="SELECT", program="projection.py", **args):
    """The arguments of `real_exporter`."""
    return {"sink": sink, "schema": schema, "program": program, **args}


def replay(path):
    if not path.exists():
        return None
    done = execute(REPLAY, input=lzma.decompress(path.read_bytes()).decode())
    assert done.returncode in (0, STALE), done
    return json.loads(done.stdout) if done.returncode == 0 else None


def record(path, scenario, variables, faults):
    folder = harness.new_folder()
    variables = {"WAGGLE_TODAY": tcp_runs.TODAY, "WAGGLE_OBSERVATIONS": str(folder), **variables}
    real = harness.Run(scenario, "--repeat", 0, "--shrink", "off", variables=variables)
    reasons = [each["reason"] for each in real.violations if each["invariant"] == "sink-state"]
    assert real.code == bool(reasons), real
    for fault, count in Counter(each["fault"] for each in faults).items():
        assert real.result["counters"].get(f"fault.fired.{fault}", 0) >= count, real
    first = min(folder.iterdir(), key=os.path.getmtime)
    path.write_bytes(lzma.compress(first.read_bytes()))
    result = replay(path)
    assert result and [each["reason"] for each in result["violations"]] == reasons, (result, real)
    return result


class Recording:
    """Only a new recording uses `make_scenario` and `variables`. Its `faults` must all happen."""

    def __init__(self, name, make_scenario, variables=None, faults=()):
        path = FOLDER / f"{name}.ndjson.xz"
        self.result = replay(path)
        if self.result is None:
            assert os.environ.get("WAGGLE_RECORD"), f"{path} is outdated; set WAGGLE_RECORD=1"
            self.result = record(path, make_scenario(), variables or {}, faults)
        self.result["sink_model"] = "\n".join(self.result.pop("tables"))

    def passes(self, warns=False):
        assert bool(notes(self, "sink-prediction")) == warns, self.result["not_checked"]
        assert not self.result["violations"], self.result
        assert self.result["outcome"] != "violated", self.result
        return self


class Run(Recording):
    """Its arguments name the recording, except `today`, a date relative to the real one."""

    def __init__(self, mine, *faults, today=None, **keys):
        digest = hashlib.sha256(json.dumps([mine, faults, keys]).encode()).hexdigest()[:8]
        variables = keys.pop("variables", {}) | ({"WAGGLE_TODAY": today} if today else {})
        super().__init__(
            f"{Path(mine['program']).stem}-{digest}",
            lambda: tcp_runs.scenario(real_exporter(**mine), *faults, **keys),
            variables,
            faults,
        )


def violates(done, reason, evidence, **place):
    assert done.result["violations"], done.result
    first = done.result["violations"][0]
    assert first["reason"] == reason and evidence in first["message"], first
    assert place.items() <= first.items(), first
    return done


def notes(done, check):
    return [each["reason"] for each in done.result["not_checked"] if each["check"] == check]
