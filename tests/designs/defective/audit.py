"""A row in MariaDB for each event, written in batches.

It accepts every timestamp up to the end of the year 9999."""

import json
import os
import sys
from datetime import UTC, datetime, timedelta
from typing import Any

import pymysql  # type: ignore

sys.path.append(f"{os.path.dirname(os.path.abspath(__file__))}/../../kit")
import host  # type: ignore

SCHEMA = """create table if not exists audit (partition_id int, position bigint,
    happened datetime(3), details json, due datetime(3),
    primary key (partition_id, position)) character set utf8mb4"""
ESCAPES = str.maketrans({"\\": "\\\\", '"': '\\"', "\n": "\\n", "\r": "\\r", "\t": "\\t"})
TIMER = {"do": "schedule", "timer": 1, "delayNs": 10**9}
rows: dict[int, tuple[object, ...]] = {}
actions: list[dict[str, Any]] = []
args: dict[str, Any] = {}


def row(record: dict[str, Any], defect: str | None) -> tuple[object, ...]:
    if record["timestamp"] > 253402300799999:
        raise OverflowError(f"the timestamp {record['timestamp']} is after the year 9999")
    message, due = record["value"].get("errorMessage") or "", record["value"].get("dueDate")
    details = (
        f'"{message.translate(ESCAPES)}"' if defect == "control-characters" else json.dumps(message)
    )
    if record["valueType"] != "USER_TASK" or not due:
        due = None
    elif defect != "zoned-date":
        try:
            due = datetime.fromisoformat(due.split("[")[0]).astimezone(UTC)
        except ValueError, OverflowError:
            due = None
    return (
        record["partitionId"],
        record["position"],
        datetime(1970, 1, 1) + timedelta(milliseconds=record["timestamp"]),
        details,
        due,
    )


def flush() -> None:
    login = {key: args[key] for key in args.keys() - {"defect", "valueTypes"}}
    login["port"] = int(login["port"])
    with (
        pymysql.connect(**login, read_timeout=10, write_timeout=10, autocommit=True) as db,
        db.cursor() as cursor,
    ):
        cursor.execute(SCHEMA)
        cursor.executemany("replace into audit values (%s, %s, %s, %s, %s)", list(rows.values()))
    actions.append({"do": "ack", "position": max(rows)})
    rows.clear()


def respond(call: dict[str, Any]) -> object:
    actions.clear()
    try:
        if call["do"] == "configure":
            args.update(call["args"])
            types = args.get("valueTypes")
            actions.append({"do": "filter", "recordTypes": ["EVENT"], "valueTypes": types})
        elif call["do"] in ("open", "timer"):
            actions.append(TIMER)
            if rows:
                flush()
        elif call["do"] == "export":
            if len(rows) >= 100:
                flush()
            rows[call["record"]["position"]] = row(call["record"], args.get("defect"))
    except Exception as error:
        if call["do"] != "timer":
            return {"result": "retry", "reason": repr(error), "actions": actions}
        actions.append({"do": "log", "level": "warning", "text": repr(error)})
    return actions


host.serve_calls(respond)
