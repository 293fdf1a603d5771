"""Stores jobs in the SQLite file `database`, or sends them to `port`. Like many real exporters, it
has defaults for both, so a misspelt argument leads it to its usual place: `usual`.
With `limit`, it stores only that many."""

import sqlite3
import sys
from contextlib import closing

sys.path += [f"{sys.path[0]}/../{name}" for name in ("kit", "lib")]
import host  # type: ignore
from lean import Stream  # type: ignore

TYPE_CHECKING = False  # each run starts this program several times, so it imports little
if TYPE_CHECKING:
    from typing import Any

    Json = dict[str, Any]

TABLE = "CREATE TABLE IF NOT EXISTS jobs (id bigint PRIMARY KEY, state text)"
ARGS: Json = {}


def execute(args: Json, sql: str, *values: Any) -> None:
    if isinstance(args["usual"], int):
        with closing(Stream("127.0.0.1", args.get("port", args["usual"]), None)) as link:
            link.sendall(f"{sql}\n".encode())
        return
    with closing(sqlite3.connect(str(args.get("database", args["usual"])))) as database, database:
        database.execute("PRAGMA synchronous = EXTRA")
        database.execute(TABLE)
        database.execute(sql, values)


def export(args: Json, record: Json) -> None:
    exec(args.get("before", ""))
    if args.get("only", record["valueType"]) == record["valueType"] and args.get("limit") != 0:
        if "limit" in args:
            args["limit"] -= 1
        execute(args, "REPLACE INTO jobs VALUES (?, ?)", record["key"], record["intent"])


def respond(call: Json) -> Json:
    if call["do"] == "configure":
        ARGS.update(call["args"])
        wanted = {"recordTypes": ["EVENT"], "valueTypes": ARGS.get("types", ["JOB"])}
        return {"features": ["instances", "purge"], "actions": [{"do": "filter", **wanted}]}
    try:
        if call["do"] == "export":
            export(ARGS, call["record"])
            return {"actions": [{"do": "ack", "position": call["record"]["position"]}]}
        if call["do"] == "purge":
            execute(ARGS, "DELETE FROM jobs")
    except (OSError, sqlite3.Error) as error:
        return {"result": "retry", "reason": str(error)}
    return {}


host.serve_calls(respond)
