"""A correct exporter that flushes every minute, from `open` or from the first record of a batch."""

import json
import sys

TIMER = {"do": "schedule", "timer": 1, "delayNs": 60 * 10**9}
IS_PERIODIC = sys.argv[1] == "open"
batch: list[int] = []
for line in sys.stdin:
    call = json.loads(line)
    actions: list[dict[str, object]] = []
    if call["do"] == "configure":
        actions = [{"do": "filter", "recordTypes": ["EVENT"], "valueTypes": ["JOB"]}]
    elif call["do"] == "export":
        actions = [] if IS_PERIODIC or batch else [TIMER]
        batch.append(call["record"]["position"])
    elif call["do"] == "timer" and batch:
        actions = [{"do": "put", "position": each, "document": "{}"} for each in batch]
        actions += [{"do": "flush"}, {"do": "ack", "position": batch[-1]}]
        batch.clear()
    if IS_PERIODIC and call["do"] in ("open", "timer"):
        actions.append(TIMER)
    print(json.dumps({"call": call["call"], "result": "ok", "actions": actions}), flush=True)
