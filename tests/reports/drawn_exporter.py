"""An exporter of jobs that loses, skips and duplicates the records that its plan names.

usage: drawn_exporter.py put|file|upsert PLAN
PLAN is a word: the letter at a record's position, modulo its length, says to store the record (1),
to store it twice or three times (2, 3), to skip it (s),
or to drop it silently (0). `file` appends to a file, `put` uses the sink of the scenario.
`upsert` appends a row only if the file does not have it."""

import json
import os
import sys

WAY, PLAN = sys.argv[1:3]
for line in sys.stdin:
    call, actions = json.loads(line), []
    if call["do"] == "configure":
        actions.append({"do": "filter", "recordTypes": None, "valueTypes": ["JOB"]})
    elif call["do"] == "export":
        partition, position = call["record"]["partitionId"], call["record"]["position"]
        fate = PLAN[position % len(PLAN)]
        if fate == "s":
            actions.append({"do": "skip", "position": position})
        elif WAY != "put":
            with open(os.environ["WAGGLE_RUN_FOLDER"] + "/rows", "a+") as rows:
                row = f"{partition} {position}\n"
                rows.seek(0)
                if WAY == "file" or row not in list(rows):
                    rows.write(row * int(fate))
        else:
            put = {"do": "put", "position": position, "document": json.dumps(call["record"])}
            actions += [put, {"do": "flush"}] * int(fate)
        actions.append({"do": "ack", "position": position})
    response = {"call": call["call"], "result": "ok", "actions": actions}
    if call["do"] == "configure":
        response["features"] = ["instances"]
    print(json.dumps(response), flush=True)
