"""Stores jobs in the SQLite file `database`, or sends them to `port`. Like many real exporters, it
has defaults for both, so a misspelt argument leads it to its usual place: `usual`."""

import json
import socket
import sqlite3
import sys
from contextlib import closing
from typing import Any

TABLE = "CREATE TABLE IF NOT EXISTS jobs (id bigint PRIMARY KEY, state text)"
Json = dict[str, Any]


def execute(args: Json, sql: str, *values: Any) -> None:
    if isinstance(args["usual"], int):
        with socket.create_connection(("127.0.0.1", int(args.get("port", args["usual"])))) as link:
            link.sendall(f"{sql}\n".encode())
        return
    with closing(sqlite3.connect(str(args.get("database", args["usual"])))) as database, database:
        database.execute(TABLE)
        database.execute(sql, values)


def export(args: Json, record: Json) -> None:
    exec(args.get("before", ""))
    if args.get("only", record["valueType"]) == record["valueType"]:
        execute(args, "REPLACE INTO jobs VALUES (?, ?)", record["key"], record["intent"])


def main() -> None:
    args: Json = {}
    for line in sys.stdin:
        call = json.loads(line)
        answer = {"call": call["call"], "result": "ok", "actions": []}
        if call["do"] == "configure":
            args = call["args"]
            types = args.get("types", ["JOB"])
            answer["features"] = ["instances", "purge"]
            answer["actions"] = [{"do": "filter", "recordTypes": ["EVENT"], "valueTypes": types}]
        try:
            if call["do"] == "export":
                export(args, call["record"])
                answer["actions"] = [{"do": "ack", "position": call["record"]["position"]}]
            elif call["do"] == "purge":
                execute(args, "DELETE FROM jobs")
        except (OSError, sqlite3.Error) as error:
            answer |= {"result": "retry", "reason": str(error)}
        print(json.dumps(answer), flush=True)


main()
