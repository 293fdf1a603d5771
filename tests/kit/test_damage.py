"""A finding follows a record that was really damaged, and shows the steps that touched it."""

import re
import sys
from pathlib import Path

import built
import commands
import pytest
import python_targets

pytestmark = pytest.mark.slow
SHORT = {"process": "one-task", "rate": "2/s", "until": "8s"}
# Each event updates its instance in the index of the event's own day.
DAILY = """
import sys, time
sys.path.insert(0, sys.argv[1])
from batch_host import bulk, serve

def store(args, events, now):
    lines = []
    for e in events:
        field = {"ELEMENT_ACTIVATED": "started", "ELEMENT_COMPLETED": "ended",
                 "ELEMENT_TERMINATED": "ended"}.get(e["intent"])
        if field and e["value"]["bpmnElementType"] == "PROCESS":
            day = time.strftime("%Y.%m.%d", time.gmtime(e["timestamp"] / 1000))
            lines.append({"update": {"_index": "instances-" + day, "_id": str(e["key"])}})
            lines.append({"doc": {"key": e["key"], field: e["timestamp"]}, "doc_as_upsert": True})
    if lines:
        bulk(args["url"], lines)

serve(["PROCESS_INSTANCE"], store)
"""


def scenario(exporter, **keys):
    return commands.write_scenario(keys, workload=[SHORT], exporters=[{"id": "mine", **exporter}])


def in_files(design, defect):
    program = built.ROOT / "tests/file-faults/exporter.py"
    exporter = {
        "type": "stdio",
        "command": [sys.executable, "-BS", str(program)],
        "args": {"folder": "${run.folder}", "design": design, "defect": defect},
        "sink": {"contents": 'cat "${run.folder}"/*.txt', "powerLoss": "drop"},
    }
    faults = [{"at": "5s", "fault": "cluster.powerLoss", "for": "2s"}]
    return scenario(exporter, faults=faults, cluster={"brokers": 1, "replicationFactor": 1})


def joined(done):
    return " ".join(done.stdout.split())


def first_lost(waggle, said):
    words = re.search(r"repeat \S+ (replay \S+ --seed \d+)", said)[1].split()
    return int(re.search(r"missing .*? position (\d+)", joined(waggle(*words, code=1)))[1])


def test_the_card_follows_a_lost_record_and_not_the_first_early_one(waggle):
    words = ["faulty", "--args", "mode: acks-early", "--only", "steady", "--shrink", "off"]
    said = joined(waggle("test", *words, "--out", "out", "--junit", "j.xml", code=1))
    lost = first_lost(waggle, said)
    assert lost > 1
    assert f"receives record {lost} (" in said
    assert f"but record {lost} is not durable" in said and f"--follow 1:{lost} " in said
    assert f"record {lost}: " in Path("out/card.html").read_text()
    assert f"--follow 1:{lost}" in Path("j.xml").read_text()


def test_a_scenario_follows_a_lost_record_too(waggle):
    target = scenario({"type": "faulty", "args": {"mode": "acks-early"}})
    said = joined(waggle("run", target, "--seed", 1, code=1))
    lost = first_lost(waggle, said)
    assert f"record {lost} was not durable" in said and f"--follow 1:{lost} " in said
    assert "record 1 " not in said


@pytest.mark.parametrize(
    ("design", "defect", "unsynced"),
    [
        ("Append", "no-sync", r"1\.txt"),
        pytest.param("Rename", "no-sync", r"1\.txt", marks=pytest.mark.campaign),
        ("Batches", "no-folder-sync", r"the name of 1-\d+-\d+\.txt"),
    ],
)
def test_a_file_that_was_acknowledged_before_its_sync(waggle, design, defect, unsynced):
    said = joined(waggle("run", in_files(design, defect), "--seed", 1, code=1))
    assert re.search(rf"was acknowledged while {unsynced} was not synced", said), said
    assert "advice Sync a file" in said


def test_an_exporters_own_clean_up_is_named(card):
    target = python_targets.redis(Path(), "trim-on-open", ["JOB"])
    case = card(target, "--only", "kill", "-j", 1, code=1)["kill"]
    assert re.search(r"disappeared between 10\.300s and \d", case["happened"]), case
    assert case["advice"] == ""
    evidence = case["evidence"]
    assert evidence["fate"] == "removed"
    assert "is missing after the exporter's own XTRIM" in evidence["observed"]
    assert re.search(r"\[restart\].* > XTRIM", evidence["operations"]), evidence


def test_the_two_indices_that_each_hold_a_part_of_an_entity(card):
    Path("daily.py").write_text(DAILY)
    command = [sys.executable, "daily.py", str(Path(__file__).with_name("sixth_set"))]
    exporter = {"type": "stdio", "command": command, "args": {"url": "${sink.url}"}}
    target = scenario(
        exporter | {"sink": {"service": "es"}}, services=[{"id": "es", "type": "search"}]
    )
    history = card(target, "--only", "new-year", "-j", 1, code=1)["new-year"]["evidence"]["history"]
    assert re.search(r"-2023\S+ with started, and one in instances-2024\S+ with ended", history)
