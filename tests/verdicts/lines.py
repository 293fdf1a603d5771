"""An exporter that appends a line for each record to a file, and syncs it before it acknowledges.

With the argument `salt`, each line ends with a generated value. With `index`, it also writes the
last position to that file, which it never syncs."""

import json
import os
import sys

for line in sys.stdin:
    call, actions = json.loads(line), []
    if call["do"] == "configure":
        args = call["args"]
        actions = [{"do": "filter", "recordTypes": ["EVENT"], "valueTypes": ["JOB"]}]
    elif call["do"] == "export":
        record = call["record"]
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
        actions = [{"do": "ack", "position": record["position"]}]
    print(json.dumps({"call": call["call"], "result": "ok", "actions": actions}), flush=True)
