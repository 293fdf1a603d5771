"""Keeps process definitions and the state of elements in SQLite. Its arg `design` is:

correct          a deleted definition keeps its row
reappears        it takes deletions from partition 1 only, and removes the row
flag-reset       the same, but it sets a flag that a late creation resets
first-wins       within a batch, the first intent of an element wins
drops-history    a batch keeps only the last record of each element for the table of changes
last-writer      correct, with the partition that last wrote a definition
messages         correct, and each batch is also stored as one message
random-ids       correct, with a random ID for each element
looks-up         only partition 1 stores definitions; an element whose definition is missing says so
waits            correct: the same, but it rejects such an element until the definition is there
first-value      within a batch, the first value of a variable wins

`flushSeconds` and `batch` say when it flushes. `elements` is the value type that it treats as
elements; jobs have far fewer records than the default."""

import json
import os
import sqlite3

import host

SCHEMA = """
CREATE TABLE IF NOT EXISTS definitions(key PRIMARY KEY, deleted, writer);
CREATE TABLE IF NOT EXISTS elements(key PRIMARY KEY, intent, id);
CREATE TABLE IF NOT EXISTS changes(key, intent, PRIMARY KEY(key, intent));
CREATE TABLE IF NOT EXISTS variables(key PRIMARY KEY, intent, value);
CREATE TABLE IF NOT EXISTS messages(body PRIMARY KEY);
"""


class Store:
    db = None

    def configure(self, call):
        self.args, self.partition = call.given["args"], call.given["partition"]
        self.design, self.pending = self.args["design"], []
        self.element_type = self.args.get("elements", "PROCESS_INSTANCE")
        types = ["PROCESS", self.element_type, "VARIABLE"]
        call.do("filter", recordTypes=["EVENT"], valueTypes=types)

    def open(self, call):
        call.do("schedule", timer=1, delayNs=self.args.get("flushSeconds", 1) * host.SECOND)

    def export(self, call):
        record = call.given["record"]
        if self.design in ("looks-up", "waits") and self.lacks_definition(record):
            if self.design == "waits":
                raise LookupError("partition 1 has not stored the definition yet")
            record["intent"] += " of an unknown process"
        self.pending.append(record)
        if len(self.pending) == self.args.get("batch"):
            self.flush(call)

    def connect(self):
        if not self.db:
            self.db = sqlite3.connect(self.args["folder"] + "/sink.db")
            self.db.executescript("PRAGMA synchronous=OFF; PRAGMA journal_mode=MEMORY;" + SCHEMA)
        return self.db

    def lacks_definition(self, record):
        if self.partition == 1 or record["valueType"] != "PROCESS_INSTANCE":
            return False
        query = "SELECT 1 FROM definitions WHERE key = ?"
        key = record["value"]["processDefinitionKey"]
        return not self.connect().execute(query, (key,)).fetchall()

    def timer(self, call):
        self.open(call)
        self.flush(call)

    def close(self, call):
        self.flush(call)
        if self.db:
            self.db.close()
            self.db = None

    def flush(self, call):
        if not self.pending:
            return
        with self.connect() as db:
            for record in self.of_type("PROCESS"):
                self.define(db, record["key"], record["intent"])
            elements = self.of_type(self.element_type)
            self.store(db, [(each["key"], each["intent"]) for each in elements])
            variables = self.of_type("VARIABLE")
            for one in reversed(variables) if self.design == "first-value" else variables:
                row = (one["key"], one["intent"], one["value"]["value"])
                db.execute("REPLACE INTO variables VALUES(?, ?, ?)", row)
        call.do("ack", position=self.pending[-1]["position"])
        self.pending = []

    def of_type(self, value_type):
        return [record for record in self.pending if record["valueType"] == value_type]

    def define(self, db, key, intent):
        if self.partition != 1 and self.design in ("looks-up", "waits"):
            return
        if intent == "CREATED":
            verb = "REPLACE" if self.design == "flag-reset" else "INSERT OR IGNORE"
            db.execute(verb + " INTO definitions VALUES(?, 0, NULL)", (key,))
        elif self.partition == 1 and self.design == "reappears":
            db.execute("DELETE FROM definitions WHERE key = ?", (key,))
        elif self.partition == 1:
            db.execute("UPDATE definitions SET deleted = 1 WHERE key = ?", (key,))
        if self.design == "last-writer":
            db.execute("UPDATE definitions SET writer = ? WHERE key = ?", (self.partition, key))

    def store(self, db, rows):
        for row in reversed(rows) if self.design == "first-wins" else rows:
            stamp = os.urandom(16).hex() if self.design == "random-ids" else None
            db.execute("REPLACE INTO elements VALUES(?, ?, ?)", (*row, stamp))
        changes = dict(rows).items() if self.design == "drops-history" else rows
        db.executemany("REPLACE INTO changes VALUES(?, ?)", changes)
        if self.design == "messages" and rows:
            db.execute("REPLACE INTO messages VALUES(?)", (json.dumps({"records": rows}),))


host.serve(Store)
