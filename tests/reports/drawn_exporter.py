"""An exporter of jobs that loses, skips and duplicates the records that its plan names.

usage: drawn_exporter.py put|file|upsert PLAN
PLAN is a word: the letter at a record's position, modulo its length, says to store the record (1),
to store it twice or three times (2, 3), to skip it (s),
or to drop it silently (0). `file` appends to a file, `put` uses the sink of the scenario.
`upsert` appends a row only if the file does not have it."""

import os
import sys

sys.path.append(f"{os.path.dirname(os.path.abspath(__file__))}/../kit")
import host  # type: ignore

WAY, PLAN = sys.argv[1:3]


def store(record, copies):
    if WAY == "put":
        put = {"do": "put", "position": record["position"], "document": host.dumps(record)}
        return [put, {"do": "flush"}] * copies
    with open(os.environ["WAGGLE_RUN_FOLDER"] + "/rows", "a+") as rows:
        row = f"{record['partitionId']} {record['position']}\n"
        rows.seek(0)
        if WAY == "file" or row not in list(rows):
            rows.write(row * copies)
    return []


def respond(call):
    if call["do"] == "configure":
        only_jobs = {"do": "filter", "recordTypes": None, "valueTypes": ["JOB"]}
        return {"actions": [only_jobs], "features": ["instances"]}
    if call["do"] != "export":
        return []
    position = call["record"]["position"]
    fate = PLAN[position % len(PLAN)]
    skip = {"do": "skip", "position": position}
    actions = [skip] if fate == "s" else store(call["record"], int(fate))
    return [*actions, {"do": "ack", "position": position}]


host.serve_calls(respond)
