"""Runs that are replayed from what the exporter once stored, so that they need no server.

With WAGGLE_RECORD=1, a missing or outdated recording is made again by a real run."""

import hashlib
import json
import lzma
import os
from pathlib import Path

import built
import model_suite
from model_suite import harness

FOLDER = Path(__file__).resolve().parent / "observations"
BESIDE_WAGGLE = built.WAGGLE.with_name("replay_observations")  # script/mutants puts one there
REPLAY = BESIDE_WAGGLE if BESIDE_WAGGLE.exists() else built.file("replay_observations")
STALE = 3


def exporter(sink=None, schema="SELECT", program="projection.py", **args):
    """The arguments of the function with this name in model_suite."""
    return {"sink": sink, "schema": schema, "program": program, **args}


def replay(path):
    if not path.exists():
        return None
    done = harness.execute(REPLAY, input=lzma.decompress(path.read_bytes()).decode())
    assert done.returncode in (0, STALE), done
    return json.loads(done.stdout) if done.returncode == 0 else None


def record(path, mine, faults, variables=None, **keys):
    folder = harness.new_folder()
    real = model_suite.Run(
        model_suite.exporter(**mine),
        *faults,
        options=["--repeat", 0, "--shrink", "off"],
        variables={"WAGGLE_OBSERVATIONS": str(folder), **(variables or {})},
        **keys,
    )
    reasons = [each["reason"] for each in real.violations if each["invariant"] == "sink-state"]
    assert real.code == bool(reasons), real
    first = min(folder.iterdir(), key=os.path.getmtime)
    path.write_bytes(lzma.compress(first.read_bytes()))
    result = replay(path)
    assert result and [each["reason"] for each in result["violations"]] == reasons, (result, real)
    return result


class Run:
    def __init__(self, mine, *faults, **keys):
        digest = hashlib.sha256(json.dumps([mine, faults, keys]).encode()).hexdigest()[:8]
        path = FOLDER / f"{Path(mine['program']).stem}-{digest}.ndjson.xz"
        self.result = replay(path)
        if self.result is None:
            assert os.environ.get("WAGGLE_RECORD"), f"{path} is outdated; set WAGGLE_RECORD=1"
            self.result = record(path, mine, faults, **keys)
        self.result["sink_model"] = "\n".join(self.result.pop("tables"))

    def passes(self, warns=False):
        assert bool(notes(self, "sink-prediction")) == warns, self.result["not_checked"]
        assert not self.result["violations"], self.result
        assert self.result["outcome"] != "violated", self.result
        return self


def violates(done, reason, evidence, **place):
    assert done.result["violations"], done.result
    first = done.result["violations"][0]
    assert first["reason"] == reason and evidence in first["message"], first
    assert place.items() <= first.items(), first
    return done


def notes(done, check):
    return [each["reason"] for each in done.result["not_checked"] if each["check"] == check]
