"""An exporter that keeps the latest state of each job in SQLite.

The argument `by` names the field that decides which state is the latest, and `columns` may define
further columns."""

import os
import sqlite3
import sys

sys.path.append(f"{os.path.dirname(os.path.abspath(__file__))}/../kit")
import host  # type: ignore

TABLE = "CREATE TABLE IF NOT EXISTS jobs (key INTEGER PRIMARY KEY, state TEXT, rank INTEGER{})"
UPSERT = """INSERT INTO jobs (key, state, rank) VALUES (?, ?, ?) ON CONFLICT DO UPDATE
SET state = excluded.state, rank = excluded.rank WHERE excluded.rank >= rank"""


class Jobs:
    def configure(self, call):
        self.args = call.given["args"]
        call.do("filter", recordTypes=["EVENT"], valueTypes=["JOB"])

    def open(self, call):
        self.database = sqlite3.connect(self.args["file"], autocommit=True)
        self.database.execute("PRAGMA synchronous = EXTRA")
        columns = "".join(f", {each}" for each in self.args.get("columns", []))
        self.database.execute(TABLE.format(columns))

    def export(self, call):
        record = call.given["record"]
        self.database.execute(UPSERT, (record["key"], record["intent"], record[self.args["by"]]))
        call.do("ack", position=record["position"])

    def close(self, call):
        if hasattr(self, "database"):
            self.database.close()


host.serve(Jobs)
