"""Shrunk scenarios in which the swarm met a bug of the engine or of a checker."""

import json
from pathlib import Path

import pytest


@pytest.mark.no_extra_runs
@pytest.mark.parametrize(
    ("name", "seed"), [("enabled-before-a-soft-pause", 3), ("slow-timers", 4069984049785155)]
)
def test_it_has_no_violation(waggle, name, seed):
    path = Path(__file__).parent / "swarm-findings" / f"{name}.yaml"
    done = waggle("replay", path, "--seed", seed, "--format", "json", code=(0, 4))
    (run,) = json.loads(done.stdout)["runs"]
    assert (run["verdict"], run["violations"]) == ("passed", [])
