"""Keeps each record, the latest position of each key, and a count for each intent in SQLite."""

import _sqlite3 as sqlite3
import os
lazy import datetime
lazy import json

from batching import Batching, host

SCHEMA = """
CREATE TABLE IF NOT EXISTS records(id TEXT PRIMARY KEY, json TEXT CHECK(length(json) < {most}));
CREATE TABLE IF NOT EXISTS latest(part, key, position, PRIMARY KEY(part, key));
CREATE TABLE IF NOT EXISTS counts(intent PRIMARY KEY, count);
CREATE TABLE IF NOT EXISTS jobs(worker CHECK(length(worker) <= 255), deadline);
CREATE TABLE IF NOT EXISTS definitions(key PRIMARY KEY, state);
"""
# What the author has seen in a test cluster.
USUAL_TYPES = {"DEPLOYMENT", "PROCESS", "JOB", "JOB_BATCH", "INCIDENT", "VARIABLE", "PROCESS_EVENT"}
USUAL_TYPES |= {"PROCESS_INSTANCE", "PROCESS_INSTANCE_CREATION", "COMMAND_DISTRIBUTION"}
STATES = {"ELEMENT_ACTIVATED": "active", "ELEMENT_COMPLETED": "completed"}
# They fail at the same record in each retry, so the batch is not written again.
REJECTING = {"knows-few-types", "parses-enums", "knows-few-states", "root-instances-only"}
REJECTING |= {"one-year", "needs-the-start", "parses-variables", "deadline-as-date", "size-limit"}
REJECTING |= {"short-column", "column-for-each-header", "concatenates-sql"}


def as_double(text):
    return int(float(text))


def is_file_error(error):
    code = getattr(error, "sqlite_errorcode", sqlite3.SQLITE_ERROR) & 0xFF
    return code not in (sqlite3.SQLITE_ERROR, sqlite3.SQLITE_CONSTRAINT)


def depth_of(value):
    """Recursive in every Python, unlike the JSON parser."""
    if isinstance(value, dict):
        value = list(value.values())
    return 1 + max([depth_of(each) for each in value], default=0) if isinstance(value, list) else 0


def write(path, text="", mode="w"):
    with open(path, mode) as file:
        file.write(text)


class Database(Batching):
    db = rejection = None

    def configure(self, call):
        super().configure(call)
        self.folder = self.args["folder"]
        self.lock = f"{self.folder}/{self.partition}.lock"
        self.marker = f"{self.folder}/{self.partition}.seen"

    def connect(self):
        self.seen = self.newest = 0
        if self.defect == "saves-position-first" and os.path.exists(self.marker):
            with open(self.marker) as file:
                self.seen = int(file.read() or 0)
        if self.defect in ("lock-file", "close-removes-lease"):
            write(self.lock, mode="x" if self.defect == "lock-file" else "a")
        db = sqlite3.connect(f"{self.folder}/sink.db")
        try:
            db.execute("PRAGMA synchronous=" + ("OFF" if self.defect == "no-sync" else "EXTRA"))
            db.executescript(SCHEMA.format(most=2**20 if self.defect == "size-limit" else 2**30))
            with db:
                db.execute("REPLACE INTO counts VALUES('schema', 1)")
        except sqlite3.Error:
            db.close()
            if self.defect != "open-ignores-failure":
                raise
        self.db = db
        if self.defect == "counts-partitions-once":
            self.check_partition()

    def check_partition(self):
        """Only the partitions that opened before the first job are known."""
        if not self.db.execute("SELECT * FROM counts WHERE intent = 'COMPLETED'").fetchall():
            write(self.marker)
        if not os.path.exists(self.marker):
            raise IndexError(f"unknown partition {self.partition}")

    def disconnect(self):
        if self.db or self.defect == "close-needs-open":
            self.db.close()
        if self.defect in ("lock-file", "close-removes-lease") and self.db:
            os.unlink(self.lock)

    def is_new(self, record):
        if record["position"] <= self.seen:
            return False
        if self.defect == "saves-position-first" and not self.pending:
            write(self.marker, str(record["position"]))
        return True

    def store(self, records):
        if self.defect == "close-removes-lease" and not os.path.exists(self.lock):
            raise PermissionError("this instance no longer holds the partition's lease")
        if self.rejection:
            raise self.rejection.with_traceback(None)
        try:
            with self.db:
                for record in records:
                    self.insert(record)
                self.define([record for record in records if record["valueType"] == "PROCESS"])
                if self.defect == "clears-before-commit":
                    self.pending = {max(self.pending): records[-1]}
        except Exception as error:
            if self.defect == "leaks-on-failure":
                os.open(f"{self.folder}/sink.db", os.O_RDONLY)
            if self.defect in REJECTING and not is_file_error(error):
                self.rejection = error
            raise

    def define(self, records):
        """Every partition exports the creation and the deletion of a process definition."""
        if self.defect == "deletes-before-inserts":
            records = sorted(records, key=lambda record: record["intent"] != "DELETED")
        keeps_mark = self.defect not in ("deletes-before-inserts", "deletes-on-one-partition")
        for record in records:
            key = (record["key"],)
            if record["intent"] == "CREATED":
                self.db.execute("INSERT OR IGNORE INTO definitions VALUES(?, 'active')", key)
            elif record["intent"] == "DELETED" and keeps_mark:
                self.db.execute("REPLACE INTO definitions VALUES(?, 'deleted')", key)
            elif record["intent"] == "DELETED" and self.partition == 1:
                self.db.execute("DELETE FROM definitions WHERE key = ?", key)

    def identify(self, record):
        separator = "" if self.defect == "no-separator" else "-"
        partition = "" if self.defect == "position-as-key" else self.partition
        return f"{partition}{separator}{record['position']}"

    def insert(self, record):
        if self.defect == "deduplicates-by-time" and record["timestamp"] < self.newest:
            return
        self.newest = record["timestamp"]
        if self.args.get("selects") and record["valueType"] == "JOB" and record["key"] % 3 == 0:
            return
        text = host.dumps(record)
        if self.defect == "keys-as-doubles":
            text = json.dumps(json.loads(text, parse_int=as_double))
        row = (self.identify(record), text)
        if self.defect == "concatenates-sql":
            added = self.db.execute("INSERT OR IGNORE INTO records VALUES('{}', '{}')".format(*row))
        else:
            added = self.db.execute("INSERT INTO records VALUES(?, ?) ON CONFLICT DO NOTHING", row)
        if added.rowcount or self.defect == "counts-twice":
            upsert = "INSERT INTO counts VALUES(?, 1) ON CONFLICT DO UPDATE SET count = count + 1"
            self.db.execute(upsert, (record["intent"],))
        self.interpret(record, record["value"])
        newer = "" if self.defect == "overwrites-newer" else " WHERE excluded.position > position"
        self.db.execute(
            "INSERT INTO latest VALUES(?, ?, ?) "
            f"ON CONFLICT DO UPDATE SET position = excluded.position{newer}",
            (self.partition, record["key"], record["position"]),
        )

    def interpret(self, record, value):
        """The defects that assume too much about a record."""
        kind, intent = record["valueType"], record["intent"]
        if self.defect == "knows-few-types" and kind not in USUAL_TYPES:
            raise KeyError(kind)
        if self.defect == "parses-enums" and "UNKNOWN" in kind + intent:
            raise ValueError(f"no constant {kind}.{intent}")
        if self.defect == "knows-few-states" and intent.startswith("ELEMENT_"):
            STATES[intent.replace("ING", "ED")]
        if self.defect == "root-instances-only" and value.get("parentProcessInstanceKey", -1) > 0:
            raise ValueError("an instance that no client has created")
        if self.defect == "one-year":
            year = datetime.datetime.fromtimestamp(record["timestamp"] / 1000, datetime.UTC).year
            if year != self.__dict__.setdefault("year", year):
                raise sqlite3.OperationalError(f"no such table: records_{year}")
        if self.defect == "needs-the-start" and (kind, intent) == ("JOB", "COMPLETED"):
            find = "SELECT position FROM latest WHERE part = ? AND key = ?"
            (_,) = self.db.execute(find, (self.partition, value["processInstanceKey"])).fetchone()
        if self.defect == "needs-own-definition" and kind == "PROCESS_INSTANCE":
            find = "SELECT position FROM latest WHERE part = ? AND key = ?"
            (_,) = self.db.execute(find, (self.partition, value["processDefinitionKey"])).fetchone()
        if self.defect == "parses-variables" and kind == "VARIABLE":
            depth_of(json.loads(value["value"] or "null"))
        if kind == "JOB":
            self.interpret_job(value)

    def interpret_job(self, job):
        if self.defect == "short-column":
            self.db.execute("REPLACE INTO jobs(rowid, worker) VALUES(1, ?)", (job["worker"],))
        if self.defect == "deadline-as-date":
            date = datetime.datetime.fromtimestamp(job["deadline"] / 1000, datetime.UTC)
            self.db.execute("REPLACE INTO jobs(rowid, deadline) VALUES(1, ?)", (str(date),))
        if self.defect == "column-for-each-header":
            columns = {row[1] for row in self.db.execute("PRAGMA table_info(jobs)")}
            for name in sorted(job["customHeaders"].keys() - columns):
                self.db.execute(f'ALTER TABLE jobs ADD COLUMN "{name}"')


host.serve(Database)
