"""An isolated plugin's puts need no turn of their own, and the run is as if each had one."""

import struct
from pathlib import Path

import pytest
from built import ROOT
from commands import run_result, waggle, write_scenario
from plugins import built

pytestmark = pytest.mark.slow

TEMPLATE = ROOT / "exporters/template/exporter.c"
FAULTS = [
    {"at": "2s", "fault": "sink.down", "exporter": "mine", "for": "3s"},
    {"at": "8s", "fault": "broker.kill", "target": {"leaderOf": 1}, "for": "2s"},
]
DEFECTS = {
    "none": ("", ""),
    "ignores a rejected put": ("= mine->host->sink_put(", "= 0 * mine->host->sink_put("),
    "never flushes": ("mine->host->sink_flush(mine->ctx)", "WG_EXPORTER_OK"),
    "cuts the document": ("record->position, json)", "record->position, (json.len -= 9, json))"),
}


def scenario(plugin, isolate, **keys):
    content = {
        "name": "puts",
        "cluster": {"preset": "small", "partitions": 2},
        "workload": [{"process": "one-task", "rate": "1/s", "until": "12s"}],
        "exporters": [{"id": "mine", "path": plugin, "args": {"batch": 20}, "isolate": isolate}],
        "verify": "brief",
        **keys,
    }
    return write_scenario(content, f"{isolate}.yaml", small=False)


def run_of(path):
    return run_result(path, "--keep-storage", "--out", path.stem, code=(0, 1, 4))


def count_turns(recording):
    """The entries of kind SIM_TAPE_ANSWER."""
    rest, turns = memoryview(recording.read_bytes().partition(b"\n")[2]), 0
    while rest:
        kind, size = struct.unpack_from("=II", rest)
        rest, turns = rest[8 + size :], turns + (kind == 0)
    return turns


@pytest.mark.parametrize("defect", DEFECTS)
def test_the_run_equals_one_in_which_every_put_is_answered(defect):
    old, new = DEFECTS[defect]
    assert old in TEMPLATE.read_text()
    Path("mine.c").write_text(TEMPLATE.read_text().replace(old, new))
    plugin = built(Path("mine.c").resolve())
    direct, isolated = (
        run_of(scenario(plugin, isolate, faults=FAULTS)) for isolate in ("none", "process")
    )
    assert isolated["verdict"] == ("passed" if defect == "none" else "failed")
    assert isolated["hash"] == direct["hash"]
    assert [each["message"] for each in isolated["violations"]] == [
        each["message"] for each in direct["violations"]
    ]


def test_a_record_takes_one_turn_and_the_recording_replays():
    run = run_of(scenario(built(TEMPLATE), "process"))
    (recording,) = Path("process").glob("runs/*/1/answers*")
    records = sum(each["accepted"] for each in run["duplicates"])
    assert records < count_turns(recording) < 1.5 * records
    replay = waggle("replay", "process.yaml", "--seed", 1, "--answers", recording)
    assert run["hash"] in replay.stdout
