"""A row in MariaDB for each event, written in batches.

It accepts every timestamp up to the end of the year 9999."""

import json
import sys
from datetime import UTC, datetime, timedelta
from typing import Any

import pymysql  # type: ignore

SCHEMA = """create table if not exists audit (partition_id int, position bigint,
    happened datetime(3), details json, due datetime(3),
    primary key (partition_id, position)) character set utf8mb4"""
ESCAPES = str.maketrans({"\\": "\\\\", '"': '\\"', "\n": "\\n", "\r": "\\r", "\t": "\\t"})
TIMER = {"do": "schedule", "timer": 1, "delayNs": 10**9}
rows: dict[int, tuple[object, ...]] = {}
actions: list[dict[str, Any]]
login: dict[str, Any]
defect: str | None


def row(record: dict[str, Any]) -> tuple[object, ...]:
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
        except (ValueError, OverflowError):
            due = None
    return (
        record["partitionId"],
        record["position"],
        datetime(1970, 1, 1) + timedelta(milliseconds=record["timestamp"]),
        details,
        due,
    )


def flush() -> None:
    with (
        pymysql.connect(**login, read_timeout=10, write_timeout=10, autocommit=True) as db,
        db.cursor() as cursor,
    ):
        cursor.execute(SCHEMA)
        cursor.executemany("replace into audit values (%s, %s, %s, %s, %s)", list(rows.values()))
    actions.append({"do": "ack", "position": max(rows)})
    rows.clear()


for line in sys.stdin.buffer:
    call, actions, outcome = json.loads(line), [], {"result": "ok"}
    try:
        if call["do"] == "configure":
            defect = call["args"].pop("defect", None)
            types = call["args"].pop("valueTypes", None)
            login = {**call["args"], "port": int(call["args"]["port"])}
            actions.append({"do": "filter", "recordTypes": ["EVENT"], "valueTypes": types})
        elif call["do"] in ("open", "timer"):
            actions.append(TIMER)
            if rows:
                flush()
        elif call["do"] == "export":
            if len(rows) >= 100:
                flush()
            rows[call["record"]["position"]] = row(call["record"])
    except Exception as error:
        if call["do"] == "timer":
            actions.append({"do": "log", "level": "warning", "text": repr(error)})
        else:
            outcome = {"result": "retry", "reason": repr(error)}
    print(json.dumps({"call": call["call"], "actions": actions, **outcome}), flush=True)
