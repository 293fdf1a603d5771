"""Runs SQL for each event, in any relational database. `on` maps a value type, or `TYPE.INTENT`, to
statements with members of the record and of its value in braces. `first` begins each batch.
It stores 50 records in one transaction, and acknowledges them afterwards.
It appends the results of queries to the file `notes`."""

import sqlite3
import sys

sys.path += [f"{sys.path[0]}/../{name}" for name in ("kit", "drawn")]
import drawn_clients  # type: ignore
import host  # type: ignore


class SQLite(drawn_clients.SQLite):
    def __init__(self, args):
        self.error = sqlite3.Error
        self.database = sqlite3.connect(args["database"], isolation_level=None)
        self.database.executescript(f"PRAGMA synchronous = EXTRA; {args.get('pragma', '')}")


CLIENTS = {
    "sqlite": SQLite,
    "postgresql": drawn_clients.PostgreSQL,
    "mariadb": drawn_clients.MariaDB,
}


def literal(value):
    return value if isinstance(value, int) else "'" + str(value).replace("'", "''") + "'"


class Exporter:
    def configure(self, call):
        self.args, self.pending, self.client = call.given["args"], {}, None
        types = sorted({name.partition(".")[0] for name in self.args["on"]})
        call.do("filter", recordTypes=self.args.get("recordTypes", ["EVENT"]), valueTypes=types)

    def open(self, call):
        call.do("schedule", timer=1, delayNs=host.SECOND)

    def statements(self, record):
        kind, on = record["valueType"], self.args["on"]
        values = {name: literal(value) for name, value in (record | record["value"]).items()}
        templates = [*on.get(kind, []), *on.get(f"{kind}.{record['intent']}", [])]
        return [each.format_map(values) for each in templates]

    def flush(self, call):
        if not self.pending:
            return
        statements = [sql for each in self.pending.values() for sql in self.statements(each)]
        try:
            self.client = self.client or CLIENTS[self.args["server"]](self.args)
            results = self.client.run([*self.args.get("first", []), *statements])
        except OSError:
            self.disconnect()
            raise
        if "notes" in self.args:
            with open(self.args["notes"], "a") as notes:
                notes.writelines(f"{each}\n" for each in results)
        call.do("ack", position=max(self.pending))
        self.pending.clear()

    def disconnect(self):
        client, self.client = self.client, None
        if client:
            client.close()

    def export(self, call):
        self.pending[call.given["record"]["position"]] = call.given["record"]
        if len(self.pending) >= 50:
            self.flush(call)

    def timer(self, call):
        self.open(call)
        self.flush(call)

    def close(self, call):
        self.flush(call)
        self.disconnect()


host.serve(Exporter)
