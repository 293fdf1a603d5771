"""Keeps jobs, or their events, in SQLite. A timer deletes them `keep` seconds after their end.

The end is taken from the exporter's own clock. `defect` switches on a mistake."""

import sqlite3
import sys
from contextlib import closing
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1] / "table"))
from batching import Batching, host

SCHEMA = """PRAGMA journal_mode = {journal}; PRAGMA synchronous = EXTRA;
CREATE TABLE IF NOT EXISTS jobs (key INT PRIMARY KEY, state TEXT, position INT, ended_at INT);
CREATE TABLE IF NOT EXISTS events (part INT, position INT, intent TEXT, time INT,
                                   PRIMARY KEY (part, position))"""
UPSERT = """INSERT INTO jobs VALUES (?1, ?2, ?3, ?4) ON CONFLICT DO UPDATE
SET state = ?2, position = ?3, ended_at = ?4 WHERE position < ?3"""
CLEAN_UP = 2


class Retention(Batching):
    def connect(self):
        self.db = sqlite3.connect(self.args["file"], timeout=30)
        self.db.executescript(SCHEMA.format(journal=self.args.get("journal", "DELETE")))

    def open(self, call):
        super().open(call)
        call.do("schedule", timer=CLEAN_UP, delayNs=5 * host.SECOND)

    def timer(self, call):
        if call.given["timer"] != CLEAN_UP:
            super().timer(call)
            return
        call.do("schedule", timer=CLEAN_UP, delayNs=5 * host.SECOND)
        limit = [call.given["now"] - 1000 * self.args["keep"]]
        try:
            with self.db:
                self.db.execute("DELETE FROM jobs WHERE ended_at < ?", limit)
                self.db.execute("DELETE FROM events WHERE time < ?", limit)
        except sqlite3.Error as error:
            self.db.rollback()
            call.do("log", level="warning", text=f"the clean-up failed: {error}")

    def flush(self, call):
        self.now = call.given["now"]
        super().flush(call)

    def store(self, records):
        try:
            with closing(self.db.cursor()) as cursor:
                for record in records:
                    self.insert(cursor, record)
            self.db.commit()
        except sqlite3.Error:
            self.db.rollback()
            raise

    def insert(self, cursor, record):
        intent, position = record["intent"], record["position"]
        if record["valueType"] != "JOB":
            return
        if self.args.get("archive"):
            row = self.partition, position, intent, record["timestamp"]
            cursor.execute("INSERT OR IGNORE INTO events VALUES (?, ?, ?, ?)", row)
        else:
            ended_at = self.now if intent in ("COMPLETED", "CANCELED") else None
            cursor.execute(UPSERT, (record["key"], intent, position, ended_at))


host.serve(Retention)
