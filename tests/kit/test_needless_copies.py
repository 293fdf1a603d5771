"""A copy of a record fails, unless a fault, an error or a second delivery explains it."""

import commands
import pytest
from bench import inline

pytestmark = pytest.mark.slow

# Appends a batch to a file with each record, and keeps the last line if it is told to.
EXPORTER = """
import host, os
kept = ""
def respond(call):
    global args, kept
    answer = {}
    if call["do"] == "configure":
        args = call["args"]
        answer["actions"] = [{"do": "filter", "recordTypes": ["EVENT"], "valueTypes": ["JOB"]}]
    elif call["do"] == "export":
        own = host.dumps(call["record"]) + "\\n"
        with open(args["file"], "a") as out:
            out.write(own + (kept if args["habit"] == "keeps" else ""))
            out.flush()
            os.fsync(out.fileno())
        if args["habit"] == "fails-once" and not kept:
            answer["result"] = "retry"
        else:
            answer["actions"] = [{"do": "ack", "position": call["record"]["position"]}]
        kept = own
    return answer
host.serve_calls(respond)
"""
KILL = {"at": "2s", "fault": "broker.kill", "target": {"broker": 0}, "for": "1s"}


def copies(habit, code, faults=()):
    exporter = {
        "id": "mine",
        "type": "stdio",
        "command": inline(EXPORTER),
        "args": {"file": "${run.folder}/all.txt", "habit": habit},
        "sink": {"contents": 'cat "${run.folder}"/all.txt'},
    }
    scenario = {
        "cluster": {"brokers": 1, "replicationFactor": 1},
        "workload": [{"process": "one-task", "rate": "2/s", "until": "4s"}],
        "exporters": [exporter],
        "faults": list(faults),
        "verify": "brief",
    }
    result = commands.run_result(commands.write_scenario(scenario), code=code)
    return [each["reason"] for each in result["violations"]], result["figures"]["stored_twice"]


def test_a_batch_that_is_not_emptied_fails():
    reasons, twice = copies("keeps", 1)
    assert reasons == ["copy-without-cause"] and twice > 0


def test_the_correct_exporter_has_no_copy():
    assert copies("correct", 0) == ([], 0)


def test_an_error_explains_a_copy():
    assert copies("fails-once", 0) == ([], 1)


def test_a_restart_explains_copies():
    reasons, twice = copies("correct", 0, [KILL])
    assert not reasons and twice > 0
