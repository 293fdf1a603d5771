"""A copy of a record fails, unless a fault, an error or a second delivery explains it."""

import json
import sys
from pathlib import Path

import pytest
import small_cluster

pytestmark = pytest.mark.slow

# Appends a batch to a file with each record, and keeps the last line if it is told to.
EXPORTER = """
import json, os, sys
kept = ""
for line in sys.stdin:
    call = json.loads(line)
    answer = {"call": call["call"], "result": "ok", "actions": []}
    if call["do"] == "configure":
        args = call["args"]
        answer["actions"] = [{"do": "filter", "recordTypes": ["EVENT"], "valueTypes": ["JOB"]}]
    elif call["do"] == "export":
        own = json.dumps(call["record"]) + "\\n"
        with open(args["file"], "a") as out:
            out.write(own + (kept if args["habit"] == "keeps" else ""))
            out.flush()
            os.fsync(out.fileno())
        if args["habit"] == "fails-once" and not kept:
            answer["result"] = "retry"
        else:
            answer["actions"] = [{"do": "ack", "position": call["record"]["position"]}]
        kept = own
    print(json.dumps(answer), flush=True)
"""
KILL = {"at": "2s", "fault": "broker.kill", "target": {"broker": 0}, "for": "1s"}


def run(waggle, habit, code, faults=()):
    exporter = {
        "id": "mine",
        "type": "stdio",
        "command": [sys.executable, "-BS", "-c", EXPORTER],
        "args": {"file": "${run.folder}/all.txt", "habit": habit},
        "sink": {"contents": 'cat "${run.folder}"/all.txt'},
    }
    scenario = {
        "apiVersion": "waggle/v1alpha1",
        "name": "s",
        "cluster": {"brokers": 1, "replicationFactor": 1},
        "workload": [{"process": "one-task", "rate": "2/s", "until": "4s"}],
        "exporters": [exporter],
        "faults": list(faults),
        "verify": "brief",
    }
    Path("s.yaml").write_text(small_cluster.stated(json.dumps(scenario)))
    done = waggle("run", "s.yaml", "--seed", 1, "--format", "json", code=code)
    result = json.loads(done.stdout)["runs"][0]
    return [each["reason"] for each in result["violations"]], result["figures"]["stored_twice"]


def test_a_batch_that_is_not_emptied_fails(waggle):
    reasons, twice = run(waggle, "keeps", 1)
    assert reasons == ["copy-without-cause"] and twice > 0


def test_the_correct_exporter_has_no_copy(waggle):
    assert run(waggle, "correct", 0) == ([], 0)


def test_an_error_explains_a_copy(waggle):
    assert run(waggle, "fails-once", 0) == ([], 1)


def test_a_restart_explains_copies(waggle):
    reasons, twice = run(waggle, "correct", 0, [KILL])
    assert not reasons and twice > 0
