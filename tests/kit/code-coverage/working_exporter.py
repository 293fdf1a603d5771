"""Calls varied_statements, and appends positions to a file."""

import json
import os
import sys

import varied_statements

for line in sys.stdin:
    call = json.loads(line)
    actions = []
    if call["do"] == "configure":
        file = os.open(call["args"]["file"], os.O_WRONLY | os.O_APPEND | os.O_CREAT)
        actions.append({"do": "filter", "recordTypes": ["EVENT"], "valueTypes": ["JOB"]})
    elif call["do"] == "open":
        varied_statements.run()
    elif call["do"] == "export":
        os.write(file, "{partitionId} {position}\n".format(**call["record"]).encode())
        actions.append({"do": "ack", "position": call["record"]["position"]})
    answer = {"call": call["call"], "result": "ok", "actions": actions}
    os.write(1, f"{json.dumps(answer)}\n".encode())
os._exit(0)
