#!/usr/bin/env python3
"""An exporter for tests that stores records with PyMySQL, a transaction per batch.

Args: `host`, `port`, `user`, `password`, `database`, and optionally `table`, `rows` (in a
statement; 1 by default), `types` (the value types whose events it asks for) and `bug`:

  repeats-statement   after a deadlock, as after a lock timeout, it repeats only the statement
  repeats-commit      it repeats a commit that failed, although the transaction was rolled back
  keeps-connection    after an error of the server, it keeps the connection, even a read-only one"""

import contextlib
import sys
from pathlib import Path
from typing import Any

import pymysql  # type: ignore

sys.path.append(str(Path(__file__).resolve().parents[1] / "kit"))
import host  # type: ignore

BATCH = 20
TIMEOUT_SECONDS = 2
LOCK_TIMEOUT, DEADLOCK, FIRST_CLIENT_ERROR = 1205, 1213, 2000


class Exporter:
    def configure(self, call: Any) -> None:
        self.args = call.given["args"]
        self.partition = call.given["partition"]
        self.bug = self.args.get("bug")
        self.table = self.args.get("table", "records")
        self.connection: Any = None
        self.batch: dict[int, str] = {}
        if self.args.get("types"):
            call.do("filter", recordTypes=["EVENT"], valueTypes=self.args["types"])

    def open(self, call: Any) -> None:
        call.do("schedule", timer=1, delayNs=host.SECOND)

    def export(self, call: Any) -> None:
        record = call.given["record"]
        self.batch[record["position"]] = record["valueType"]
        if len(self.batch) >= BATCH:
            self.flush(call)

    def timer(self, call: Any) -> None:
        self.open(call)
        with contextlib.suppress(pymysql.Error):
            self.flush(call)

    def purge(self, _: Any) -> None:
        self.batch.clear()
        self.transaction([(f"DELETE FROM {self.table} WHERE partition_id = %s", [self.partition])])

    def close(self, call: Any) -> None:
        with contextlib.suppress(pymysql.Error):
            self.flush(call)
        self.disconnect()

    def flush(self, call: Any) -> None:
        if self.batch:
            insert = f"INSERT IGNORE INTO {self.table} (partition_id, position, value_type) VALUES "
            rows = [(self.partition, *row) for row in self.batch.items()]
            size = self.args.get("rows", 1)
            parts = [rows[start : start + size] for start in range(0, len(rows), size)]
            self.transaction([(insert + ", ".join(["%s"] * len(part)), part) for part in parts])
            call.do("ack", position=max(self.batch))
            self.batch.clear()

    def transaction(self, statements: list[tuple[str, list[Any]]]) -> None:
        try:
            self.connection = self.connection or self.connect()
            repeated = [LOCK_TIMEOUT, *([DEADLOCK] if self.bug == "repeats-statement" else [])]
            for sql, values in statements:
                self.execute(sql, values, repeated)
            self.execute("COMMIT", [], [LOCK_TIMEOUT] if self.bug == "repeats-commit" else [])
        except pymysql.Error as error:
            if self.bug != "keeps-connection" or not 0 < error.args[0] < FIRST_CLIENT_ERROR:
                self.disconnect()
            raise

    def execute(self, sql: str, values: list[Any], repeated: list[int]) -> None:
        try:
            self.connection.cursor().execute(sql, values)
        except pymysql.Error as error:
            if error.args[0] not in repeated:
                raise
            self.connection.cursor().execute(sql, values)

    def connect(self) -> Any:
        login = {key: self.args[key] for key in ("host", "user", "password", "database")}
        limits = {f"{key}_timeout": TIMEOUT_SECONDS for key in ("connect", "read", "write")}
        return pymysql.connect(port=int(self.args["port"]), **login, **limits)

    def disconnect(self) -> None:
        if self.connection is not None and self.connection.open:
            self.connection.close()
        self.connection = None


if __name__ == "__main__":
    host.serve(Exporter, ["purge"])
