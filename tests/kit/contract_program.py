"""A program that uses the whole contract of Zeebe 8.10, with a file as its sink."""

import os
import sys
from pathlib import Path

import host

TIMER = {"do": "schedule", "timer": 1, "delayNs": 10**9}


def ask(call, *actions):
    host.send({"call": call["call"], "actions": actions})
    return host.loads(sys.stdin.buffer.readline())["results"]


def configure(call, state):
    state.update(call["args"], pending=[], fails=True)
    assert ("clusterId" in call) == ("context" in call["capabilities"])
    intents = {"JOB": ["CREATED"], "5": [3, 5]}
    return {
        "features": ["instances", "purge", "acceptRecord"],
        "actions": [
            {"do": "filter", "recordTypes": ["EVENT"], "valueTypes": None, "intents": intents},
            {"do": "strict", "unknown": sorted(set(call["args"]) - {"file", "bug"})},
            {"do": "uses", "capability": "context"},
        ],
    }


def open_it(call, state):
    pending, state["pending"] = state["pending"], []
    if pending and ask(call, {"do": "replay", "position": pending[0][1] - 1}) != ["ok"]:
        return {"result": "retry"}
    return {}


def flush(_call, state):
    pending = state["pending"]
    try:
        with open(state["file"], "a", encoding="utf-8") as out:
            out.writelines(f"{partition} {position}\n" for partition, position in pending)
            out.flush()
            os.fsync(out.fileno())
    except OSError:
        return {"actions": [TIMER]}
    state["pending"] = []
    return {"actions": [{"do": "ack", "position": pending[-1][1]}] if pending else []}


def export(call, state):
    record = call["record"]
    if record["valueType"] == "JOB" and record["intent"] != "CREATED":
        return {"result": "retry", "reason": "the filter should have rejected this intent"}
    if len(state["pending"]) == 3 and state.pop("fails", False):
        return {"result": "reopen"}
    state["pending"].append((record["partitionId"], record["position"]))
    return {"actions": [TIMER] if len(state["pending"]) == 1 else []}


def accept(call, _state):
    return {"result": "filtered" if call["record"]["valueType"] == "VARIABLE" else "ok"}


def purge(_call, state):
    lines = Path(state["file"]).read_text().splitlines(keepends=True)
    kept = [line for line in lines if state.get("bug") == "own-partition" and line[0] != "1"]
    Path(state["file"]).write_text("".join(kept))
    return {}


HANDLERS = {"open": open_it, "timer": flush} | {
    handler.__name__: handler for handler in (configure, export, accept, purge)
}
instances: dict[int, dict] = {}


def respond(given):
    handler = HANDLERS.get(given["do"], lambda *_: {})
    return handler(given, instances.setdefault(given["instance"], {}))


host.serve_calls(respond)
