"""The files in tests/data/release-0.10.0 rely on its defaults for Camunda 8.10, and keep them.

A person wrote order.bpmn, orders.yaml and recorded.yaml, and that release wrote the others."""

import json
import shutil
from pathlib import Path

import pytest
import yaml
from built import ROOT

pytestmark = pytest.mark.no_extra_runs

ORDERS = "9fdbd510bcea8342"  # the hashes are those that 0.10.0 gave
RECORDED = "bd132d819c3a25a8"


@pytest.fixture(autouse=True)
def stored(folder):
    shutil.copytree(ROOT / "tests/data/release-0.10.0", folder, dirs_exist_ok=True)


def replay(waggle, *words):
    done = waggle("replay", *words, "--format", "json", code=1)
    return json.loads(done.stdout)["runs"][0], done.stderr


@pytest.mark.parametrize(
    ("path", "proof"),
    [
        ("run/scenarios/orders.yaml", "its run directory"),
        ("shrunk.yaml", "its header comment"),
        ("card/steady-shrunk.yaml", "its output folder"),
    ],
)
def test_a_written_scenario_keeps_its_defaults_and_its_bug(waggle, path, proof):
    run, said = replay(waggle, path, "--seed", 1)
    assert run["cluster"]["written_for"] == "0.10.0" and f"note: {proof}" in said
    assert run["violations"][0]["invariant"] == "ack-soundness"


@pytest.mark.parametrize(
    ("words", "run_hash", "proof"),
    [
        (("run/scenarios/orders.yaml", "--choices", "choices.txt"), ORDERS, "its run directory"),
        (("orders.yaml", "--choices", "choices.txt"), ORDERS, "the recording"),
        (("recorded.yaml", "--seed", 1, "--answers", "answers.bin"), RECORDED, "the recording"),
    ],
)
def test_a_run_is_repeated_exactly(waggle, words, run_hash, proof):
    run, said = replay(waggle, *words)
    assert run["hash"] == run_hash
    assert run["cluster"]["written_for"] == "0.10.0"
    assert f"note: {proof}" in said


def test_a_copy_keeps_its_meaning_outside_its_run_directory(waggle):
    Path("run/waggle-run.json").unlink()
    run, said = replay(waggle, "run/scenarios/orders.yaml", "--seed", 1)
    assert run["cluster"]["written_for"] == "0.10.0" and "its complete list of settings" in said


@pytest.mark.details
def test_a_persons_scenario_gets_the_new_defaults(waggle):
    run, said = replay(waggle, "orders.yaml", "--seed", 1)
    assert run["hash"] != ORDERS and "note:" not in said
    assert run["cluster"] == {"version": "8.10", "preset": "zeebe"}


def test_a_persons_scenario_in_a_run_directory_gets_the_new_defaults(waggle):
    for name in ("orders.yaml", "order.bpmn"):
        shutil.copy(name, f"run/scenarios/{name.replace('orders', 'mine')}")
    assert "written_for" not in replay(waggle, "run/scenarios/mine.yaml", "--seed", 1)[0]["cluster"]


@pytest.mark.slow
@pytest.mark.details
def test_a_new_copy_states_what_the_proof_showed(waggle):
    waggle("run", "shrunk.yaml", "--seed", 1, "--out", "out", code=1)
    [copy] = Path("out/scenarios").glob("*.yaml")
    keys = yaml.safe_load(copy.read_text())
    assert keys["minimalLoad"] and keys["cluster"]["includeVariablesInJobCompletedEvent"]
    run, said = replay(waggle, copy, "--seed", 1)
    assert (
        run["hash"] == replay(waggle, "shrunk.yaml", "--seed", 1)[0]["hash"] and "note:" not in said
    )
