"""The recordings in tests/data/recordings replay with the hashes that their releases gave.

Each folder is named after the release that wrote it. In `0.11.0-for-0.10.0`, the scenarios had
`writtenFor: 0.10.0`, which then also selected that release's faults."""

import lzma
import shutil

import pytest
from built import ROOT
from commands import report, run_result, write

pytestmark = pytest.mark.no_extra_runs

STORED = ROOT / "tests/data/recordings"
HASHES = dict(line.split() for line in (STORED / "hashes.txt").read_text().splitlines())
FOR_0_10 = "writtenFor: 0.10.0\n"


def replayed_hash(scenario, recording):
    option = "--choices" if str(recording).endswith(".txt") else "--answers"
    return report("replay", scenario, "--seed", 1, option, recording, code=1)["runs"][0]["hash"]


def stored_scenario(name, more=""):
    shutil.copy(STORED / "gateways.bpmn", ".")
    return write(f"{name}.yaml", (STORED / f"{name}.yaml").read_text() + more)


@pytest.mark.parametrize("name", HASHES)
def test_a_recording_keeps_its_hash(name):
    release, file = name.split("/")
    recording = write(file, lzma.decompress((STORED / f"{name}.xz").read_bytes()))
    scenario = stored_scenario(recording.stem, FOR_0_10 if "-for-" in release else "")
    assert replayed_hash(scenario, recording) == HASHES[name]


def test_a_new_recording_of_an_old_scenario_has_todays_behaviour(folder):
    scenario = stored_scenario("backup", FOR_0_10)
    run = run_result(scenario, "--out", "out", code=1)
    assert run["hash"] != HASHES["0.11.0-for-0.10.0/backup.txt"]
    for path in scenario, "out/scenarios/backup.yaml":
        assert replayed_hash(path, folder / "out/runs/backup/1/choices.txt") == run["hash"]
