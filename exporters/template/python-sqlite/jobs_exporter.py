#!/usr/bin/env python3
"""An exporter that keeps the state of each job in SQLite. Change `project` and schema.sql.

It writes a batch in one transaction, and acknowledges the batch once that is durable."""

import json
import sqlite3
import sys
from collections.abc import Iterator
from contextlib import closing, contextmanager
from typing import Any

Json = dict[str, Any]
FLUSH_TIMER = {"timer": 1, "delayNs": 1_000_000_000}


def project(database: sqlite3.Connection, event: Json) -> None:
    """Events can be delivered again, so an older one must not overwrite a newer one."""
    database.execute(
        """INSERT INTO jobs (key, instance_key, state, position) VALUES (?, ?, ?, ?)
           ON CONFLICT (key) DO UPDATE SET state = excluded.state, position = excluded.position
           WHERE excluded.position > jobs.position""",
        (event["key"], event["value"]["processInstanceKey"], event["intent"], event["position"]),
    )


class Call:
    """One call from Waggle, and the actions that the exporter requests during it."""

    def __init__(self, line: bytes) -> None:
        self.given: Json = json.loads(line)
        self.response: Json = {"call": self.given["call"], "result": "ok", "actions": []}

    def do(self, action: str, **keys: object) -> None:
        self.response["actions"].append({"do": action, **keys})


class Exporter:
    """One instance per partition. An exception fails the call, and the record is redelivered."""

    def configure(self, call: Call) -> None:
        self.pending: dict[int, Json] = {}  # by position, because a record may be redelivered
        self.path = call.given["args"].get("database")
        self.batch = call.given["args"].get("batch", 100)
        if not isinstance(self.path, str) or not self.path:
            raise ValueError("database: expected the path of a file")
        if not isinstance(self.batch, int) or not 1 <= self.batch <= 1000:
            raise ValueError("batch: expected a number from 1 to 1000")
        call.do("filter", recordTypes=["EVENT"], valueTypes=["JOB"])
        call.response["features"] = ["instances", "purge"]

    def open(self, call: Call) -> None:
        call.do("schedule", **FLUSH_TIMER)

    def export(self, call: Call) -> None:
        record = call.given["record"]
        self.pending[record["position"]] = record
        if len(self.pending) >= self.batch:
            self.flush(call)

    def timer(self, call: Call) -> None:
        call.do("schedule", **FLUSH_TIMER)
        try:
            self.flush(call)
        except sqlite3.Error as error:  # a failed timer would restart all exporters
            call.do("log", level="warning", text=str(error))

    def close(self, call: Call) -> None:
        self.flush(call)

    def purge(self, call: Call) -> None:
        """Since Zeebe 8.8: deletes the data of all partitions. `open` is not called first."""
        with self.transaction() as database:
            database.execute("DELETE FROM jobs")

    def flush(self, call: Call) -> None:
        if self.pending:
            with self.transaction() as database:
                for event in self.pending.values():
                    project(database, event)
            call.do("ack", position=max(self.pending))
            self.pending.clear()

    @contextmanager
    def transaction(self) -> Iterator[sqlite3.Connection]:
        with closing(sqlite3.connect(self.path)) as database, database:
            database.execute("PRAGMA synchronous = EXTRA")  # a commit must survive a power loss
            yield database


def main() -> None:
    sys.stdout = sys.stderr  # print() must not corrupt the protocol
    exporters: dict[int, Exporter] = {}
    for call in map(Call, sys.stdin.buffer):
        what, instance = call.given["do"], call.given["instance"]
        try:
            if what == "destroy":
                del exporters[instance]
            else:
                getattr(exporters.setdefault(instance, Exporter()), what)(call)
        except Exception as error:
            call.response.update(result="retry", reason=f"{type(error).__name__}: {error}")
        print(json.dumps(call.response), file=sys.__stdout__, flush=True)


if __name__ == "__main__":
    main()
