"""Stores job and variable events, and sets aside those that are not ASCII.

file or url  SQLite or Redis
main         `archive` or `projection`
letter       what a dead letter holds: the `record`, its `position` or its `key`
gives_up     a defect: after any error, the whole batch is set aside
logs         after any error, the whole batch is set aside, and stored too
stamps       in SQLite, the projection has the time of each write
total        in Redis, a string beside those of the clean-up has the number of entities
variables    in SQLite, the value type that it takes for variables, which get their own table
every        seconds between clean-ups, each of which takes a lock and notes its time
"""

import os
import sys
import time
from contextlib import closing
lazy import sqlite3

sys.path.insert(0, f"{os.path.dirname(__file__)}/sixth_set")
from batch_host import serve  # type: ignore
from host import dumps
from redis_transaction import execute  # type: ignore

SCHEMA = """PRAGMA synchronous = EXTRA; BEGIN IMMEDIATE;
CREATE TABLE IF NOT EXISTS archive (part INT, pos INT, body TEXT, PRIMARY KEY (part, pos));
CREATE TABLE IF NOT EXISTS projection (key INT PRIMARY KEY, state TEXT, name TEXT, at INT);
CREATE TABLE IF NOT EXISTS aside (letter TEXT PRIMARY KEY, reason TEXT, at INT)"""


def letter_of(args, event):
    kind = args.get("letter", "record")
    place = f"{event['partitionId']}-{event['position']}"
    return {"record": dumps(event), "position": place, "key": str(event["key"])}[kind]


def name_of(event):
    return event["value"].get("name") or event["value"].get("type")


def write_sqlite(args, good, bad, now):
    with closing(sqlite3.connect(args["file"], isolation_level=None)) as db:
        db.executescript(SCHEMA)
        if "variables" in args:
            db.execute("CREATE TABLE IF NOT EXISTS variables (key INT PRIMARY KEY, name TEXT)")
            db.execute("CREATE TABLE IF NOT EXISTS incidents (key INT PRIMARY KEY)")
        for each in good:
            if "variables" in args and each["valueType"] == "VARIABLE":
                if each["valueType"] == args["variables"]:
                    db.execute("REPLACE INTO variables VALUES (?, ?)", [each["key"], name_of(each)])
            elif args.get("main") == "archive":
                row = [each["partitionId"], each["position"], dumps(each)]
                db.execute("REPLACE INTO archive VALUES (?, ?, ?)", row)
            else:
                row = [each["key"], each["intent"], name_of(each), now * args.get("stamps", 0)]
                db.execute("REPLACE INTO projection VALUES (?, ?, ?, ?)", row)
        for each in bad:
            db.execute("REPLACE INTO aside VALUES (?, 'invalid', ?)", [letter_of(args, each), now])
        db.execute("COMMIT")


def write_redis(args, good, bad, now):
    if args.get("main") == "archive":
        commands = [["XADD", "app:events", "*", "event", dumps(each)] for each in good]
    else:
        commands = [["HSET", f"app:entity:{e['key']}", "state", e["intent"]] for e in good]
    for each in bad:
        letter = dumps({"letter": letter_of(args, each), "at": now})
        commands.append(["RPUSH", "app:parked", letter])
    execute(args["url"], *commands)
    if "total" in args:
        (entities,) = execute(args["url"], ["KEYS", "app:entity:*"])
        execute(args["url"], ["SET", "app:total", len(entities)])


def store(args, events, now):
    has_failed = args.pop("has_failed", False)
    gave_up = has_failed and args.get("gives_up")
    bad = [e for e in events if gave_up or not str(e).isascii()]
    try:
        write = write_redis if "url" in args else write_sqlite
        logged = events if has_failed and args.get("logs") else bad
        write(args, [each for each in events if each not in bad], logged, now)
    except Exception:
        args["has_failed"] = True
        raise


def clean_up(args):
    if "every" in args and time.time() >= args.setdefault("due", time.time() + args["every"]):
        del args["due"]
        execute(
            args["url"],
            ["SET", "app:guard", "taken", "PX", 600_000],
            ["XTRIM", "app:events", "MAXLEN", "~", 1_000_000],
            ["SET", "app:swept", int(time.time() * 1000)],
        )


serve(["JOB", "VARIABLE"], store, clean_up)
