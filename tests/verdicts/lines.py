"""An exporter that appends a line for each record to a file, and syncs it before it acknowledges.

With the argument `salt`, each line ends with a generated value. With `index`, it also writes the
last position to that file, which it never syncs."""

import os
import sys

sys.path.append(f"{os.path.dirname(os.path.abspath(__file__))}/../kit")
import host  # type: ignore

args: dict[str, str] = {}


def export(record):
    salt = f" id={os.urandom(4).hex()}" if args.get("salt") else ""
    file = os.open(args["file"], os.O_WRONLY | os.O_APPEND | os.O_CREAT | os.O_SYNC, 0o600)
    os.write(file, f"{record['partitionId']} {record['position']}{salt}\n".encode())
    os.close(file)
    folder = os.open(os.path.dirname(args["file"]), os.O_RDONLY)
    os.fsync(folder)
    os.close(folder)
    if "index" in args:
        with open(args["index"], "w") as index:
            print(record["position"], file=index)
    return [{"do": "ack", "position": record["position"]}]


def respond(call):
    if call["do"] == "configure":
        args.update(call["args"])
        return [{"do": "filter", "recordTypes": ["EVENT"], "valueTypes": ["JOB"]}]
    return export(call["record"]) if call["do"] == "export" else []


host.serve_calls(respond)
