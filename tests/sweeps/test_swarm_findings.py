"""Shrunk scenarios in which the swarm met a bug of the engine or of a checker."""

import json
from pathlib import Path

import pytest


@pytest.mark.slow
@pytest.mark.no_extra_runs
@pytest.mark.parametrize(
    ("name", "seed"),
    [
        ("enabled-before-a-soft-pause", 3),
        ("slow-timers", 4069984049785155),
        ("resent-commands", 1196049003679511),
    ],
)
def test_it_has_no_violation(waggle, name, seed):
    path = Path(__file__).parent / "swarm-findings" / f"{name}.yaml"
    done = waggle("replay", path, "--seed", seed, "--format", "json", code=(0, 4))
    (run,) = json.loads(done.stdout)["runs"]
    assert (run["verdict"], run["violations"]) == ("passed", [])


@pytest.mark.slow
@pytest.mark.no_extra_runs
def test_a_growing_log_gives_a_stuck_exporter_no_more_time(waggle):
    folder = Path(__file__).parent / "swarm-findings"
    text = (folder / "resent-commands.yaml").read_text()
    text = text.replace("size: 16MiB", "size: 256MiB")
    stuck = "  - { id: stuck, type: faulty, args: { mode: never-acks } }"
    text = text.replace("\nfaults:", f"\n{stuck}\nfaults:")
    Path("s.yaml").write_text(text.replace("bpmn: ", f"bpmn: {folder}/"))
    done = waggle("replay", "s.yaml", "--seed", 1196049003679511, "--format", "json", code=1)
    (run,) = json.loads(done.stdout)["runs"]
    (found,) = (each for each in run["violations"] if each["invariant"] == "liveness")
    assert 'during 6 min without faults: exporter "stuck"' in found["message"]
