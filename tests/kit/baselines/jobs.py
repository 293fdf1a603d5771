"""A projection of jobs in SQLite. `mode` lists its defects and design choices."""

import json
import os
import sqlite3
import sys
import time

SCHEMA = """
PRAGMA journal_mode = WAL;
CREATE TABLE IF NOT EXISTS jobs(key PRIMARY KEY, state, type, position, trace);
CREATE TABLE IF NOT EXISTS incidents(key PRIMARY KEY);
CREATE TABLE IF NOT EXISTS totals(name PRIMARY KEY, count);
"""
RELEASE: list[str] = []  # tests replace this line to get another release
BATCH = 20


def size_of(record):
    """Each retry asks again, and encoding a large record is slow."""
    if "size" not in record:
        record["size"] = len(json.dumps(record))
    return record["size"]


class Jobs:
    db = None

    def configure(self, call):
        self.args = call.given["args"]
        self.mode = RELEASE + self.args["mode"].split()
        self.pending = {}
        if "only-signals" in self.mode:
            call.do("filter", recordTypes=["EVENT"], valueTypes=["SIGNAL"])
        elif "filters" in self.mode:
            call.do("filter", recordTypes=["EVENT"], valueTypes=["JOB", "INCIDENT"])

    def open(self, call):
        if "rejects-metadata" in self.mode and call.given.get("metadata"):
            raise ValueError("unknown metadata")
        self.db = sqlite3.connect(self.args["folder"] + "/db")
        if "recreates" in self.mode:
            self.db.execute("DROP TABLE IF EXISTS jobs")
        if "resets-totals" in self.mode:
            self.db.execute("DROP TABLE IF EXISTS totals")
        self.db.executescript(SCHEMA)
        call.do("schedule", timer=1, delayNs=host.SECOND)

    def export(self, call):
        record = call.given["record"]
        if "crashes" in self.mode and record["recordType"] == "COMMAND_REJECTION":
            os._exit(3)
        if len(self.pending) >= BATCH:
            self.flush(call)
        self.pending[record["position"]] = record

    def timer(self, call):
        call.do("schedule", timer=1, delayNs=host.SECOND)
        try:
            self.flush(call)
        except (sqlite3.Error, ValueError) as error:
            call.do("log", level="error", text=str(error))

    def flush(self, call):
        with self.db:
            for record in self.pending.values():
                if record["recordType"] == "EVENT" and "nothing" not in self.mode:
                    self.store(record, record["valueType"], record["key"])
        if self.pending:
            call.do("ack", position=max(self.pending), metadata="1")
        self.pending = {}

    def store(self, record, kind, key):
        if "small-messages" in self.mode and kind == "MESSAGE" and size_of(record) > 1e5:
            raise ValueError("the message is too large")
        if kind == "INCIDENT" and "no-incidents" not in self.mode:
            conflict = "" if "inserts-once" in self.mode else "OR IGNORE"
            self.db.execute(f"INSERT {conflict} INTO incidents VALUES(?)", (key,))
        if kind != "JOB" or ("half" in self.mode and key.bit_count() % 2):
            return
        state, position = record["intent"], record["position"]
        state = state.lower() if "lower-case" in self.mode else state
        trace = json.dumps({"at": time.time_ns() if "stamps" in self.mode else 0, "by": "jobs"})
        row = (key, state, json.dumps(record["value"]["type"]), position, trace)
        added = self.db.execute("INSERT OR IGNORE INTO jobs VALUES(?, ?, ?, ?, ?)", row).rowcount
        if added or ("counts-again" in self.mode and state == "CREATED"):
            upsert = "ON CONFLICT DO UPDATE SET count = count + 1"
            self.db.execute(f"INSERT INTO totals VALUES('jobs', 1) {upsert}")
        if "first" not in self.mode:
            update = "UPDATE jobs SET state = ?, position = ? WHERE key = ? AND position < ?"
            self.db.execute(update, (state, position, key, position))

    def close(self, _call):
        if self.db:
            self.db.close()


sys.path.append(sys.argv[1])
import host  # noqa: E402

host.serve(Jobs)
