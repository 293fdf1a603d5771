"""Creates an empty file for each record of one value type, and silently ignores all others."""

import os
import sys

sys.path.append(os.path.dirname(os.path.dirname(os.path.abspath(__file__))))
import host


def store(folder, record):
    for path in f"{folder}/{record['partitionId']} {record['position']}", folder:
        descriptor = os.open(path, os.O_RDONLY if path == folder else os.O_CREAT | os.O_WRONLY)
        try:
            os.fsync(descriptor)
        finally:
            os.close(descriptor)


args: dict[str, str] = {}


def respond(call):
    args.update(call.get("args", {}))
    if call["do"] != "export":
        return []
    try:
        if call["record"]["valueType"] == args["valueType"]:
            store(args["folder"], call["record"])
    except OSError as error:
        return {"result": "retry", "reason": str(error)}
    return [{"do": "ack", "position": call["record"]["position"]}]


host.serve_calls(respond)
