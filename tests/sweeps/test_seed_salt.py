"""`--seed-salt` selects other seeds, on which shards agree."""

import json
from pathlib import Path

import pytest


@pytest.fixture(autouse=True)
def scenario(folder):
    keys = {"apiVersion": "waggle/v1alpha1", "name": "s", "verify": "brief", "anyMoment": "off"}
    keys |= {"cluster": {"preset": "small"}, "seeds": {"nightly": 4}}
    keys |= {"workload": [{"process": "one-task", "rate": "2/s", "until": "2s"}]}
    keys |= {"expect": [{"that": "reached", "event": "broker.restart", "min": 1}]}
    Path("s.yaml").write_text(json.dumps(keys))


def seeds(out):
    return {run["seed"] for run in json.loads(Path(out, "results.json").read_text())["runs"]}


@pytest.mark.slow
@pytest.mark.no_extra_runs
def test_each_text_has_its_own_seeds_and_shards_agree(waggle):
    def sweep(out, *words):
        waggle("run", "s.yaml", "--profile", "nightly", "--out", out, *words, code=(0, 1))
        return seeds(out)

    night = sweep("whole", "--seed-salt", "night 1")
    assert len(night | sweep("next", "--seed-salt", "night 2") | sweep("plain")) == 12
    for shard in (1, 2):
        sweep(f"shard{shard}", "--seed-salt", "night 1", "--shard", f"{shard}/2")
    waggle("merge", "shard1", "shard2", "--out", "merged", code=1)
    assert seeds("merged") == night
    sweep("other", "--seed-salt", "night 2", "--shard", "2/2")
    done = waggle("merge", "shard1", "other", "--out", "mixed", code=2)
    assert "different seeds" in done.stderr


@pytest.mark.no_extra_runs
def test_a_failure_prints_a_seed_that_needs_no_salt(waggle):
    said = waggle("run", "s.yaml", "--seeds", 1, "--seed-salt", "7", "--out", "out", code=1).stdout
    [run] = json.loads(Path("out/results.json").read_text())["runs"]
    assert f"--seed {run['seed']}" in " ".join(said.split()) and "salt" not in said
    assert run["hash"] in waggle("replay", "s.yaml", "--seed", run["seed"], code=1).stdout


def test_an_empty_text_is_rejected(waggle):
    assert "not empty" in waggle("run", "s.yaml", "--seed-salt", "", code=2).stderr
