"""An exporter that keeps the latest state of each job in SQLite.

The argument `by` names the field that decides which state is the latest, and `columns` may define
further columns."""

import json
import sqlite3
import sys

TABLE = "CREATE TABLE IF NOT EXISTS jobs (key INTEGER PRIMARY KEY, state TEXT, rank INTEGER{})"
UPSERT = """INSERT INTO jobs (key, state, rank) VALUES (?, ?, ?) ON CONFLICT DO UPDATE
SET state = excluded.state, rank = excluded.rank WHERE excluded.rank >= rank"""

for line in sys.stdin:
    call, actions = json.loads(line), []
    if call["do"] == "configure":
        args = call["args"]
        actions = [{"do": "filter", "recordTypes": ["EVENT"], "valueTypes": ["JOB"]}]
    elif call["do"] == "open":
        database = sqlite3.connect(args["file"], autocommit=True)
        database.execute("PRAGMA synchronous = EXTRA")
        database.execute(TABLE.format("".join(f", {each}" for each in args.get("columns", []))))
    elif call["do"] == "export":
        record = call["record"]
        database.execute(UPSERT, (record["key"], record["intent"], record[args["by"]]))
        actions = [{"do": "ack", "position": record["position"]}]
    print(json.dumps({"call": call["call"], "result": "ok", "actions": actions}), flush=True)
