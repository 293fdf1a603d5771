"""The latest state of each job and variable in SQLite. A value that is too long goes to `aside`.

keep     seconds for which a job's row stays after its end
lease    a row in `lease` marks a flush, which has two transactions
defect   see the code

The words of its command line replace the value types.
"""

import os
import sqlite3
import sys
from contextlib import closing

sys.path.insert(0, f"{os.path.dirname(__file__)}/sixth_set")
from batch_host import serve  # type: ignore
from host import dumps

SCHEMA = """PRAGMA synchronous = EXTRA; BEGIN IMMEDIATE;
CREATE TABLE IF NOT EXISTS jobs (
    key INT PRIMARY KEY, state TEXT, first TEXT, began INT, ended INT, pos INT);
CREATE TABLE IF NOT EXISTS vars (key INT PRIMARY KEY, value TEXT CHECK (length(value) < 4000));
CREATE TABLE IF NOT EXISTS aside (id TEXT PRIMARY KEY, error TEXT, record TEXT);
CREATE TABLE IF NOT EXISTS lease (taken INT)"""
JOB = """INSERT INTO jobs VALUES (?1, ?2, ?2, ?3, ?4, ?5)
ON CONFLICT DO UPDATE SET state = ?2, ended = ?4, pos = ?5 WHERE pos < ?5"""


def project(db, event, defect):
    key, intent, time = event["key"], event["intent"], event["timestamp"]
    if event["valueType"] != "VARIABLE":
        if defect == "no-handler" and intent == "CANCELED":
            raise KeyError("canceledBy")
        ended = time if intent.endswith(("COMPLETED", "CANCELED", "TERMINATED", "TAKEN")) else None
        db.execute(JOB, [key, intent, time, ended, event["position"]])
    elif intent in ("CREATED", "UPDATED"):
        value = event["value"]["value"]
        value.encode("ascii" if defect == "ascii-only" else "utf-8", "strict")
        db.execute("REPLACE INTO vars VALUES (?, ?)", [key, value])


def write(db, events, defect):
    """Returns the events that it could not write, with their errors."""
    rejected = []
    for event in events:
        try:
            project(db, event, defect)
        except (sqlite3.IntegrityError, KeyError, ValueError) as error:
            rejected.append((event, error))
            if defect in ("whole-batch", "rolls-back"):
                db.rollback()
                db.executescript(SCHEMA)
            if defect == "whole-batch":
                return [(each, error) for each in events]
    return rejected


def store(args, events, now):
    defect = args.get("defect")
    with closing(sqlite3.connect(args["file"], timeout=0)) as db, db:
        db.executescript(SCHEMA)
        if "lease" in args:
            if db.execute("SELECT * FROM lease").fetchall() and defect == "lease-stays":
                return
            db.execute("INSERT INTO lease VALUES (?)", [now])
            db.commit()
        for event, error in write(db, events, defect):
            letter = [f"{event['partitionId']}-{event['position']}", repr(error), dumps(event)]
            db.execute("REPLACE INTO aside VALUES (?, ?, ?)", letter)
        if "keep" in args:
            age = {"by-start": "began", "null-is-old": "coalesce(ended, 0)"}.get(defect, "ended")
            unit = 1 if defect == "wrong-unit" else 1000
            db.execute(f"DELETE FROM jobs WHERE {age} < ?", [now - args["keep"] * unit])
        db.execute("DELETE FROM lease")


serve(sys.argv[1:] or ["JOB", "VARIABLE"], store)
