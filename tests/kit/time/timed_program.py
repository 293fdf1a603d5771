"""A batching exporter for files, Redis or HTTP. It is correct unless it has a `defect`.

`seconds`: of its timer. `age`: in timer calls, at which it flushes. `batch`: its buffer's limit.
`types`: its filter. `sums`: it stores only the number of its records, and so needs no limit."""

import http.client
import json
import os
import socket
import sys
import threading
import time
from urllib.parse import urlsplit

args: dict = {}
pending: list = []
state = {"last": 0, "ticks": 0, "count": 0, "down_since": None, "is_shut_down": False}


def has(defect):
    return args.get("defect") == defect


def to_file(lines):
    file = os.open(args["file"], os.O_WRONLY | os.O_APPEND | os.O_CREAT)
    folder = os.open(os.path.dirname(args["file"]), os.O_RDONLY)
    try:
        os.write(file, "".join(f"{line}\n" for line in lines).encode())
        if not has("unsynced"):
            os.fsync(file)
        os.fsync(folder)
    finally:
        os.close(file)
        os.close(folder)


def to_redis(*commands):
    with socket.create_connection((args["host"], args["port"]), 5) as server:
        server.sendall("".join(f"{command}\r\n" for command in commands).encode())
        responses = server.makefile("rb")
        if not all(responses.readline().startswith(b":") for _ in commands):
            raise OSError("the batch was not stored")


def to_http(records):
    url = urlsplit(args["url"])
    client = http.client.HTTPConnection(url.netloc, timeout=5)
    try:
        client.request("POST", url.path, json.dumps(records))
        if client.getresponse().status >= 300:
            raise OSError("the batch was not stored")
    finally:
        client.close()


def send():
    lines = [f"{record['partitionId']} {record['position']}" for record in pending]
    if "file" in args:
        to_file(lines)
    elif "url" in args:
        to_http(pending)
    elif args.get("sums"):
        to_redis(f"HSET sums records {state['count']}")
    elif args.get("stamps"):  # each record is also listed under the last position of its batch
        stamps = [f'SADD batch:{state["last"]} "{line}"' for line in lines]
        to_redis(*stamps, *(f'SADD records "{line}"' for line in lines))
    else:
        to_redis(*(f'SADD records "{line}"' for line in lines))


def send_as_library():
    """The clock of `threading` is that of libraries, which does not follow virtual time."""
    if state["is_shut_down"]:
        raise OSError("the client has shut down")
    try:
        send()
    except OSError:
        state["down_since"] = state["down_since"] or threading._time()
        state["is_shut_down"] = threading._time() - state["down_since"] > args.get("patience", 1e9)
        raise
    state["down_since"] = None


def send_with_retries():
    while True:
        try:
            return send_as_library()
        except OSError:
            if "pause" not in args:
                raise
        time.sleep(args["pause"])
        if has("recursive"):
            return send_with_retries()


def flush(actions):
    if pending:
        send_with_retries()
        pending.clear()
        actions.append({"do": "ack", "position": state["last"]})
    state["ticks"] = 0


def export(record, actions):
    if record["position"] > state["last"] or has("adds-again"):
        if args.get("sums") and not has("keeps-records"):
            pending.clear()
        pending.append({key: record[key] for key in ("partitionId", "position")})
        state["count"] += not (has("drops") and state["down_since"])
        state["last"] = record["position"]
    if len(pending) >= args.get("batch", 10**9):
        flush(actions)


def handle(call, actions):
    if call["do"] == "configure":
        args.update(call["args"])
        actions.append({"do": "filter", "recordTypes": ["EVENT"], "valueTypes": args.get("types")})
    elif call["do"] == "export":
        export(call["record"], actions)
    elif call["do"] in ("open", "timer"):
        state["ticks"] += 1
        seconds = 2 ** state["ticks"] if has("endless-back-off") else args.get("seconds", 1)
        actions.append({"do": "schedule", "timer": 1, "delayNs": seconds * 10**9})
        if state["ticks"] >= args.get("age", 0):
            flush(actions)


def main():
    for line in sys.stdin:
        call = json.loads(line)
        response = {"call": call["call"], "result": "ok", "actions": []}
        try:
            handle(call, response["actions"])
        except OSError as error:
            if call["do"] == "export":
                response.update(result="retry", reason=str(error))
        print(json.dumps(response), flush=True)


main()
