"""Saves what the storage checks saw in the runs of a card, and replays it without a server."""

import contextlib
import json
import lzma
import os
import tempfile
from pathlib import Path
from unittest import mock

import built
from commands import execute

OUTDATED = 3
SEPARATOR = "\n\n"


def replay_run(text):
    """The findings, or None if the checks need an experiment that was not recorded."""
    done = execute(built.file("replay_observations"), input=text, code=(0, OUTDATED))
    return json.loads(done.stdout) if done.returncode == 0 else None


def replay(path):
    """The findings of each saved run."""
    runs = lzma.decompress(path.read_bytes()).decode().split(SEPARATOR)
    results = [replay_run(text + "\n") for text in runs]
    assert all(results), f"{path} is outdated: run its campaign test with WAGGLE_RECORD=1"
    return results


def expect_pass(path):
    results = replay(path)
    assert not any(result["violations"] for result in results), results
    assert "sink-prediction" not in str([each["not_checked"] for each in results]), results
    assert any(result.get("outcome") == "held" and result["tables"] for result in results), results
    return results


def first_violation(path):
    (result,) = replay(path)
    assert result["violations"], result
    return result["violations"][0]


@contextlib.contextmanager
def recorded(path, *, fails):
    """With WAGGLE_RECORD=1, saves the runs within it; if it `fails`, the first that shows why."""
    if not os.environ.get("WAGGLE_RECORD"):
        yield
        return
    with tempfile.TemporaryDirectory() as folder:
        with mock.patch.dict(os.environ, WAGGLE_OBSERVATIONS=folder):
            yield
        runs = [file.read_text() for file in sorted(Path(folder).iterdir(), key=os.path.getmtime)]
    results = {text.rstrip("\n"): replay_run(text) for text in runs}
    wanted = "violations" if fails else "outcome"
    kept = [text for text, result in results.items() if result and result.get(wanted)]
    assert kept, f"no run can be replayed: {list(results.values())}"
    path.parent.mkdir(exist_ok=True)
    path.write_bytes(lzma.compress(SEPARATOR.join(kept[:1] if fails else kept).encode()))
