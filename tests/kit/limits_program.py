"""An exporter whose argument `mode` makes it slow, stuck, or unable to handle a backlog."""

import os
import socket
import sys
import time

import host

BATCH = 250
TIMER = {"do": "schedule", "timer": 1, "delayNs": 10**9}
INSTANCES: dict[int, tuple[dict, list]] = {}


def store(args, records):
    """Appends to a file, or to a set in Redis if the arguments name a port."""
    lines = [f"{record['partitionId']} {record['position']}" for record in records]
    if "port" not in args:
        with open(args["file"], "a", encoding="utf-8") as out:
            out.writelines(line + "\n" for line in lines)
            out.flush()
            os.fsync(out.fileno())
        return
    with socket.create_connection((args["host"], int(args["port"])), timeout=0.5) as server:
        words = [f"${len(word)}\r\n{word}\r\n" for word in ["SADD", "records", *lines]]
        server.sendall(f"*{len(words)}\r\n{''.join(words)}".encode())
        if server.recv(1) != b":":
            raise ConnectionError("the batch was not confirmed")


def is_kept(mode, record):
    is_lost = "loses-one" in mode and record["position"] == 50
    return not is_lost and ("events-only" not in mode or record["recordType"] == "EVENT")


def flush(args, queue, actions):
    mode = args.get("mode", "")
    if "stuck" in mode or "slow" in mode:
        time.sleep(args["seconds"])
    if "warns" in mode:
        actions.append({"do": "log", "level": "warning", "text": "parameter 6 is not bound"})
    if "one-by-one" in mode and queue:
        store(args, queue[:1])
        actions.append({"do": "ack", "position": queue.pop(0)["position"]})
        return
    if "small-messages" in mode and len(queue) > BATCH:
        raise ValueError(f"a message of {len(queue)} records exceeds the limit")
    while queue and "stuck" not in mode:
        batch = queue[:BATCH]
        if batch[0]["position"] > args.get("stopsAfter", sys.maxsize):
            return
        try:
            store(args, [record for record in batch if is_kept(mode, record)])
        except OSError:
            if "reads-ahead" in mode:
                del queue[BATCH : BATCH + 1]
            return
        del queue[:BATCH]
        actions.append({"do": "ack", "position": batch[-1]["position"]})


def respond(call):
    if call["do"] == "configure":
        INSTANCES[call["instance"]] = (call["args"], [])
        return {"features": ["instances"]}
    args, queue = INSTANCES[call["instance"]]
    actions: list[dict] = []
    if call["do"] == "export":
        time.sleep(args.get("perRecord", 0))
        queue.append(call["record"])
    elif call["do"] in ("open", "timer"):
        try:
            flush(args, queue, actions)
        except ValueError as error:
            return {"result": "retry", "reason": f"ValueError: {error}", "actions": actions}
        actions.append(TIMER)
    return actions


host.serve_calls(respond)
