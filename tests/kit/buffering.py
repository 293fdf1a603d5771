"""Buffers records, and writes them to SQLite once a second, in transactions of 200 numbered rows.

Its args `records` and `bytes` limit the buffer. Its arg `defect` is:

one-statement  the whole buffer is one statement, which may exceed the limit on parameters
starts-again   after an error, the transactions that the flush has committed are written again"""

import json
import sqlite3
from contextlib import closing

import host

ROWS_IN_TRANSACTION = 200
PARAMETERS = 4000  # more than the records of `steady`
SCHEMA = "CREATE TABLE IF NOT EXISTS record (number INTEGER PRIMARY KEY, partition_id, position)"


class Buffering:
    def configure(self, call):
        self.args, self.partition = call.given["args"], call.given["partition"]
        self.rows, self.stored = [], 0  # each row is a position and a size
        self.bytes = 0

    def connect(self):
        database = sqlite3.connect(self.args["file"], timeout=0)
        database.execute("PRAGMA synchronous = EXTRA")
        database.setlimit(sqlite3.SQLITE_LIMIT_VARIABLE_NUMBER, PARAMETERS)
        return closing(database)

    def open(self, call):
        with self.connect() as database:
            database.execute(SCHEMA)
            last = "SELECT coalesce(max(position), 0) FROM record WHERE partition_id = ?"
            (self.stored,) = database.execute(last, [self.partition]).fetchone()
        call.do("schedule", timer=1, delayNs=host.SECOND)

    def export(self, call):
        record = call.given["record"]
        unlimited = float("inf")
        if len(self.rows) >= self.args.get("records", unlimited):
            raise BufferError("too many records")
        if self.bytes >= self.args.get("bytes", unlimited):
            raise BufferError("too many bytes")
        size = len(json.dumps(record)) if "bytes" in self.args else 0
        self.rows.append((record["position"], size))
        self.bytes += size

    def timer(self, call):
        call.do("schedule", timer=1, delayNs=host.SECOND)
        try:
            self.flush(call)
        except sqlite3.Error as error:
            call.do("log", level="warning", text=repr(error))

    def flush(self, call):
        if not self.rows:
            return
        defect = self.args.get("defect")
        new = [position for position, _ in self.rows if position > self.stored]
        size = len(self.rows) if defect == "one-statement" else ROWS_IN_TRANSACTION
        with self.connect() as database:
            for start in range(0, len(new), size):
                part = new[start : start + size]
                values = ",".join([f"(NULL, {self.partition}, ?)"] * len(part))
                with database:
                    database.execute(f"INSERT INTO record VALUES {values}", part)
                if defect != "starts-again":
                    self.stored = part[-1]
        call.do("ack", position=self.rows[-1][0])
        self.rows, self.bytes = [], 0

    def close(self, call):
        pass


host.serve(Buffering)
