"""A correct exporter that flushes every minute, from `open` or from the first record of a batch."""

import os
import sys

sys.path.append(f"{os.path.dirname(__file__)}/../kit")
from host import serve_calls  # type: ignore

TIMER = {"do": "schedule", "timer": 1, "delayNs": 60 * 10**9}
IS_PERIODIC = sys.argv[1] == "open"
batch: list[int] = []


def respond(call):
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
    return actions


serve_calls(respond)
