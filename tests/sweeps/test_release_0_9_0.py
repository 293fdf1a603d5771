"""The files in tests/data/release-0.9.0 rely on its defaults, and keep their meaning.

A person wrote failover.yaml, lossy.yaml and recorded.yaml, and that release wrote the others."""

import gzip
import json
import shutil
from pathlib import Path

import pytest
import yaml
from built import ROOT

pytestmark = pytest.mark.no_extra_runs

EARLIER = {"preset": "small", "costs": "fast", "version": "generic"}
DRAWN = "swarm/runs/swarm/3/scenario.yaml"
# What the changelog tells users to add.
RESTORING_LINES = """cluster: { preset: small, costs: fast, version: generic }
anyMoment: off
seeds: { demo: 3 }
"""


@pytest.fixture(autouse=True)
def stored(folder):
    shutil.copytree(ROOT / "tests/data/release-0.9.0", folder, dirs_exist_ok=True)


def runs_in(folder):
    lines = [json.loads(line) for line in Path(folder, "ledger.ndjson").read_text().splitlines()]
    keys = ("figures", "records", "log_bytes", "scenario_end_ns")
    return {run["seed"]: [run[key] for key in keys] for run in lines if "seed" in run}


def settings_in(folder):
    [path] = Path(folder, "scenarios").glob("*.yaml")
    scenario = yaml.safe_load(path.read_text())
    return {key: scenario["cluster"][key] for key in EARLIER}, scenario["anyMoment"]


@pytest.mark.slow
@pytest.mark.parametrize("name", ["copy", "shrunk", "card/steady", "card/steady-shrunk"])
def test_a_failing_scenario_keeps_its_settings_and_its_bug(waggle, name):
    done = waggle("run", f"{name}.yaml", "--seed", 1, "--out", "out", code=1)
    assert "ack-soundness" in done.stdout and "defaults of Waggle 0.9.0" in done.stdout
    assert "shows that an earlier release wrote it" in done.stderr
    assert settings_in("out") == (EARLIER, False)


@pytest.mark.slow
def test_a_drawn_scenario_keeps_its_settings(waggle):
    waggle("run", DRAWN, "--seed", 3, "--out", "out", code=(0, 4))
    assert settings_in("out") == (EARLIER, False)


@pytest.mark.slow
def test_a_cards_folder_without_its_list_of_files_is_recognised(waggle):
    """Releases before 0.9.0 kept none."""
    Path("card/.waggle-checksums").unlink()
    waggle("run", "card/steady-shrunk.yaml", "--seed", 1, "--out", "out", code=1)
    assert settings_in("out") == (EARLIER, False)


@pytest.mark.slow
@pytest.mark.parametrize("path", ["card/steady.yaml", "card/steady-shrunk.yaml", DRAWN])
def test_outside_its_folder_a_file_asks_for_its_release(waggle, path):
    text = Path(path).read_text()
    Path("kept.yaml").write_text(text)
    said = waggle("run", "kept.yaml", code=2).stderr
    assert "two readings" in said and "`writtenFor: 0.9.0`" in said

    Path("kept.yaml").write_text(text + "writtenFor: 0.9.0\n")
    waggle("run", "kept.yaml", "--seed", 3, "--out", "out", code=(0, 1, 4))
    assert settings_in("out") == (EARLIER, False)
    Path("kept.yaml").write_text(text + "writtenFor: 0.11.0\n")
    waggle("check", "kept.yaml", code=0)


def test_a_file_that_extends_a_stored_one_has_its_settings(waggle):
    Path("more.yaml").write_text("apiVersion: waggle/v1alpha1\nname: more\nextends: shrunk.yaml\n")
    waggle("run", "more.yaml", "--seed", 1, "--out", "out", code=1)
    assert settings_in("out") == (EARLIER, False)


def test_a_persons_scenario_gets_the_new_defaults(waggle):
    waggle("run", "lossy.yaml", "--seed", 1, "--out", "out", code=1)
    new = {"preset": "zeebe", "costs": "production", "version": "8.10"}
    assert settings_in("out") == (new, "timers")


@pytest.mark.slow
def test_a_finding_still_reproduces_its_bug(card):
    [path] = Path("findings").iterdir()
    words = ("--scenario", "findings", "--only", f"scenario-{path.stem}")
    assert "ack-before-durable" in str(card("faulty", "--args", "mode: acks-early", *words, code=1))
    card("recorder", *words, code=0)


def test_recordings_are_replayed_with_the_earlier_defaults(waggle):
    answers = waggle("replay", "recorded.yaml", "--seed", 1, "--answers", "answers.bin", code=1)
    assert "e3bcffcca105f5fa" in answers.stdout  # the hashes that 0.9.0 gave
    choices = waggle("replay", "lossy.yaml", "--choices", "choices.txt", code=1)
    assert "887a6a2b0470fd1f" in choices.stdout


def test_a_shrunk_scenario_is_replayed_with_its_recording(waggle):
    """Both the file and the recording ask for the earlier defaults."""
    header = "# Shrunk from one, seed 1, which had 0 faults.\n"
    Path("shrunk-too.yaml").write_text(header + Path("recorded.yaml").read_text())
    said = waggle("replay", "shrunk-too.yaml", "--seed", 1, "--answers", "answers.bin", code=1)
    assert "e3bcffcca105f5fa" in said.stdout


def test_an_option_changes_a_setting_that_the_migration_added(waggle):
    waggle("run", "shrunk.yaml", "--seed", 1, "--set", "cluster.version=8.8", "--out", "o", code=1)
    assert settings_in("o") == ({**EARLIER, "version": "8.8"}, False)


@pytest.mark.slow
def test_the_copy_in_a_run_directory_gives_its_figures(waggle):
    waggle("run", "run/scenarios", "--out", "new")
    assert runs_in("new") == runs_in("run")


@pytest.mark.slow
@pytest.mark.details
def test_the_lines_of_the_changelog_restore_the_figures(waggle):
    waggle("merge", "run", "--out", "old")
    waggle("run", "failover.yaml", "--seeds", 3, "--out", "today")
    assert runs_in("today") != runs_in("run")
    assert "cluster.costs" in waggle("diff", "old", "today", "--format", "json").stdout

    with open("failover.yaml", "a", encoding="utf-8") as file:
        file.write(RESTORING_LINES)
    waggle("run", "failover.yaml", "--out", "restored")
    assert runs_in("restored") == runs_in("run")
    assert '"cluster.' not in waggle("diff", "old", "restored", "--format", "json").stdout


@pytest.mark.slow
def test_an_approved_state_is_compared(waggle):
    """Its records are those of 8.6, and the card has the newest version."""
    records = gzip.decompress(Path("approved/records.ndjson.gz").read_bytes())
    Path("approved/records.ndjson").write_bytes(records)
    waggle("init", "--language", "python", "--sink", "sqlite")
    words = (
        "scenario.yaml",
        "--approved",
        "approved",
        "--only",
        "approved-state",
        "--no-code-coverage",
    )
    waggle("test", *words)
    state = Path("approved/state.txt")
    state.write_text(state.read_text().replace("=COMPLETED", "=X").replace("=CREATED", "=X"))
    assert "differs-from-approved" in waggle("test", *words, "--shrink", "off", code=1).stdout
