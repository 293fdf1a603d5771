"""Keeps variables in SQLite, and sets long ones aside in a second transaction.

defect  never-written, letter-error-ignored, keyed-by-entity, payload-cut; or waits-for-a-record,
        with which a failed batch is tried again only after it has grown
"""

import os
import sqlite3
import sys
from contextlib import closing

sys.path.insert(0, f"{os.path.dirname(__file__)}/sixth_set")
from batch_host import serve  # type: ignore
from host import dumps

LONGEST = 4000
SCHEMA = """PRAGMA synchronous = EXTRA; BEGIN IMMEDIATE;
CREATE TABLE IF NOT EXISTS variables (key INT PRIMARY KEY, name TEXT, value TEXT);
CREATE TABLE IF NOT EXISTS aside (id TEXT PRIMARY KEY, part INT, pos INT, payload TEXT)"""


def letter_of(event, defect):
    place = [event["partitionId"], event["position"]]
    name = event["key"] if defect == "keyed-by-entity" else "{}-{}".format(*place)
    return [name, *place, dumps(event)[: LONGEST if defect == "payload-cut" else None]]


def store(args, events, now):
    defect = args.get("defect")
    if defect == "waits-for-a-record" and args.get("tried") == events[-1]["position"]:
        raise OSError("no new record")
    args["tried"] = events[-1]["position"]
    events = [each for each in events if each["intent"] in ("CREATED", "UPDATED")]
    long = [each for each in events if len(each["value"]["value"]) > LONGEST]
    rows = [[e["key"], e["value"]["name"], e["value"]["value"]] for e in events if e not in long]
    letters = [] if defect == "never-written" else [letter_of(each, defect) for each in long]
    with closing(sqlite3.connect(args["file"], timeout=0)) as db:
        with db:
            db.executescript(SCHEMA)
            db.executemany("REPLACE INTO variables VALUES (?, ?, ?)", rows)
        try:
            with db:
                db.executemany("REPLACE INTO aside VALUES (?, ?, ?, ?)", letters)
        except sqlite3.OperationalError:
            if defect != "letter-error-ignored":
                raise


serve(["VARIABLE"], store)
