"""Retries within `export` until its sink takes the record. Remembers `keeps` records.
With `types`, it accepts only those events. It waits `pause` seconds between attempts."""

import json
import os
import socket
import sys
import time
from collections import deque

kept: deque[str] = deque()


def respond(call, **keys):
    print(json.dumps({"call": call["call"], **keys}), flush=True)


def store(call, args):
    record = call["record"]
    if "file" in args:
        file = os.open(args["file"], os.O_WRONLY | os.O_APPEND | os.O_CREAT | os.O_SYNC)
        try:
            os.write(file, f"{record['partitionId']} {record['position']}\n".encode())
        finally:
            os.close(file)
        return
    if "port" in args:  # of Redis
        with socket.create_connection((args["host"], args["port"]), 2) as server:
            member = f"{record['partitionId']} {record['position']}"
            server.sendall(f'SADD records "{member}"\r\n'.encode())
            if not server.recv(100).startswith(b":"):
                raise OSError("the record was not stored")
        return
    put = {"do": "put", "position": record["position"], "document": record["text"]}
    respond(call, actions=[put, {"do": "flush"}])
    if json.loads(sys.stdin.readline())["results"] != ["ok", "ok"]:
        raise OSError("the sink is down")


def export(call, args):
    for _ in range(args["attempts"]):  # the record is dropped after the last one
        try:
            store(call, args)
        except OSError:
            time.sleep(args.get("pause", 0))
            continue
        break
    kept.append(call["record"]["text"])
    if len(kept) > args.get("keeps", 0):
        kept.popleft()
    return [{"do": "ack", "position": call["record"]["position"]}]


def parse(line):
    """Leaves the record as text, because each object is slow while Waggle measures the heap."""
    head, _, rest = line.partition(',"record":')
    if not rest:
        return json.loads(line)
    record = {"text": rest.rstrip()[:-1]}
    # A record's value can have both keys too.
    for key, split in (("partitionId", rest.partition), ("position", rest.rpartition)):
        record[key] = int(split(f'"{key}":')[2].partition(",")[0].rstrip("}\n"))
    return json.loads(head + "}") | {"record": record}


def main():
    args = {}
    for line in iter(sys.stdin.readline, ""):
        call = parse(line)
        args = call.get("args", args)
        actions = export(call, args) if call["do"] == "export" else []
        if call["do"] == "configure" and "types" in args:
            actions = [{"do": "filter", "recordTypes": ["EVENT"], "valueTypes": args["types"]}]
        respond(call, result="ok", actions=actions)


main()
