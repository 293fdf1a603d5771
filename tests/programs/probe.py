"""An exporter of jobs with one habit, its first argument. Notes go into the folder of the run."""

import base64
import json
import os
import signal
import sys
import time

HABIT = sys.argv[1]
FEATURES = {"plain": [], "idle": ["instances", "idle"]}.get(HABIT, ["instances"])
last: dict[int, int] = {}


def note(name, value):
    with open(os.path.join(os.environ["WAGGLE_RUN_FOLDER"], name), "a") as file:
        print(json.dumps(value), file=file)


def say(line):
    print(f"\ufeff{line}\r\n\r" if HABIT == "windows" else line, flush=True)


def misbehave():
    if HABIT == "says":
        say(sys.argv[2])
    elif HABIT == "floods":
        say("x" * (16 << 20))
    elif HABIT == "raises":
        raise KeyError("tenant")
    elif HABIT == "dies":
        os.kill(os.getpid(), signal.SIGSEGV)
    elif HABIT == "hangs":
        note("pid", os.getpid())
        time.sleep(600)


def export(call):
    position = last[call["instance"]] = call["record"]["position"]
    ack = {"do": "ack", "position": position}
    store = [{"do": "put", "position": position, "document": "{}"}, {"do": "flush"}]
    misbehave()
    if HABIT in ("idle", "never-idle"):
        return store
    if HABIT in ("skips", "drops") and call["record"]["intent"] == "CREATED":
        return [{"do": "skip", "position": position}, ack] if HABIT == "skips" else [ack]
    if HABIT in ("asks", "deaf"):
        choice = {"do": "choose", "site": "die", "bound": 6}
        say(json.dumps({"call": call["call"], "actions": [choice, *store]}))
        results = json.loads(input())["results"]
        note("results", results)
        return [ack] if HABIT == "deaf" or "retry" not in results else None
    if HABIT == "bytes":
        ack["metadataBase64"] = base64.b64encode(bytes(range(256))).decode()
    elif HABIT == "plain":
        ack["metadata"] = "é\0"
    return [*store, ack]


for line in sys.stdin:
    call = json.loads(line)
    answer = {"call": call["call"], "result": "ok"}
    if call["do"] in ("configure", "open", "destroy"):
        process = {"pid": os.getpid(), "in": os.getcwd(), "variable": os.environ.get("PROBE")}
        note(call["do"], {**call, **process})
    if call["do"] == "configure":
        note("args", json.dumps(call["args"])[::-1])  # reversed, so that secrets are not masked
        answer["actions"] = [{"do": "filter", "recordTypes": [0], "valueTypes": ["JOB"]}]
        answer.update({"features": FEATURES} if FEATURES else {})
    elif call["do"] == "export":
        actions = export(call)
        answer.update({"actions": actions} if actions else {"result": "retry", "reason": "away"})
    elif call["do"] == "idle":
        answer["actions"] = [{"do": "ack", "position": last[call["instance"]]}]
    say(json.dumps(answer))
