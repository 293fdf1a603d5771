"""Stores jobs in the SQLite file `database`, or sends them to `port`. Like many real exporters, it
has defaults for both, so a misspelt argument leads it to its usual place: `usual`.
With `limit`, it stores only that many."""

import sqlite3
import sys
from contextlib import closing

sys.path.append(f"{sys.path[0]}/../lib")
from lean import Stream, dumps, loads  # type: ignore

TYPE_CHECKING = False  # each run starts this program several times, so it imports little
if TYPE_CHECKING:
    from typing import Any

    Json = dict[str, Any]

TABLE = "CREATE TABLE IF NOT EXISTS jobs (id bigint PRIMARY KEY, state text)"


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


def main() -> None:
    args: Json = {}
    for line in sys.stdin:
        call = loads(line)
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
        print(dumps(answer), flush=True)


main()
