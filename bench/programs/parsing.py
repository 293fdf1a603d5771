"""An exporter that parses each record and acknowledges it."""

import json
import sys

for line in sys.stdin:
    call = json.loads(line)
    answer = {"call": call["call"], "result": "ok"}
    if call["do"] == "export":
        answer["actions"] = [{"do": "ack", "position": call["record"]["position"]}]
    sys.stdout.write(json.dumps(answer) + "\n")
    sys.stdout.flush()
