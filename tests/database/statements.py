#!/usr/bin/env python3
"""Runs a statement for each event. `on` maps a value type, or `TYPE.INTENT`, to SQL with members
of the record and of its value in braces. The elements of processes have the type INSTANCE.

With `merges`, only the last event of an entity in a batch counts, as with an ORM. With `forgets`,
it has no stored position. `{id}` comes from a block of 50 that it takes at each start."""

import to_database
from to_database import literal

to_database.SCHEMA = """
SELECT pg_advisory_xact_lock(1); CREATE SEQUENCE IF NOT EXISTS ids INCREMENT BY 50;
CREATE TABLE IF NOT EXISTS exporter_position (partition_id int PRIMARY KEY, position bigint)"""


class Statements(to_database.Postgres):
    last_id = 0

    def new_id(self):
        has_more = self.last_id % 50
        self.last_id = self.last_id + 1 if has_more else int(self.query("SELECT nextval('ids')"))
        return self.last_id

    def template(self, record):
        is_instance = record["value"].get("bpmnElementType") == "PROCESS"
        kind, on = "INSTANCE" if is_instance else record["valueType"], self.args["on"]
        sql = on.get(f"{kind}.{record['intent']}", on.get(kind, ""))
        return sql if record["recordType"] == "EVENT" else ""

    def statement(self, record):
        sql = self.template(record)
        values = {name: literal(value) for name, value in (record | record["value"]).items()}
        return sql.format_map(values | {"id": "{id}" in sql and self.new_id()})

    def position(self, partition):
        return -1 if self.args.get("forgets") else super().position(partition)

    def store(self, records, partition, position):
        if self.args.get("merges"):
            records = list({each["key"]: each for each in records if self.template(each)}.values())
        super().store(records, partition, position)


if __name__ == "__main__":
    to_database.BATCH = 1000
    to_database.Postgres = Statements  # type: ignore
    to_database.main()
