"""Retries within `export` until its sink takes the record. Remembers `keeps` records."""

import json
import os
import socket
import sys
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
    put = {"do": "put", "position": record["position"], "document": json.dumps(record)}
    respond(call, actions=[put, {"do": "flush"}])
    if json.loads(sys.stdin.readline())["results"] != ["ok", "ok"]:
        raise OSError("the sink is down")


def export(call, args):
    for _ in range(args["attempts"]):  # the record is dropped after the last one
        try:
            store(call, args)
        except OSError:
            continue
        break
    kept.append(json.dumps(call["record"]))
    if len(kept) > args.get("keeps", 0):
        kept.popleft()
    return [{"do": "ack", "position": call["record"]["position"]}]


def main():
    args = {}
    for line in iter(sys.stdin.readline, ""):
        call = json.loads(line)
        args = call.get("args", args)
        respond(call, result="ok", actions=export(call, args) if call["do"] == "export" else [])


main()
