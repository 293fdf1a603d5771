#!/usr/bin/env python3
"""An exporter for tests that stores records and its position in PostgreSQL or Redis.

If the database is behind, as after a failover, it requests a replay. Args:
  url       of the database
  port      replaces the port of the URL
  later     { url, run, file }: all runs but the first, which it notes as a link, use that URL
  eager     it connects when it is configured
  layout    records (default); latest: only the last record of each key; counts: only numbers
  first     a statement or a command that it sends after each login
  second    Redis: a further command; PostgreSQL: a further database that it connects to
  through   PostgreSQL: a function that executes its writes
  batch     the number of records in a full batch
  cap       it keeps only about that many records
  types     the value types whose events it asks for; by default, it gets all records
  ignores   a record type that it asks for, but does not store
  replays   false: it never requests a replay
  defect    ignores-rewind: it compares positions only in open; loses-one: it skips a record;
            first-once: it sends `first` only on its first connection; swallows-deadlocks;
            sheds-variables: it leaves them out of a large backlog"""

import os
import sys

sys.path += [f"{sys.path[0]}/../{name}" for name in ("kit", "lib")]
import host  # type: ignore
from lean import Stream, Url, dumps  # type: ignore

TYPE_CHECKING = False  # each run starts this program several times, so it imports little
if TYPE_CHECKING:
    from typing import Any

    Json = dict[str, Any]

BATCH = 20
TIMER = {"do": "schedule", "timer": 1, "delayNs": 1_000_000_000}
SCHEMA = """
SELECT pg_advisory_xact_lock(1);
CREATE TABLE IF NOT EXISTS exporter_position (partition_id int PRIMARY KEY, position bigint);
CREATE TABLE IF NOT EXISTS counts (intent text PRIMARY KEY, number int);
CREATE TABLE IF NOT EXISTS latest (key bigint PRIMARY KEY, partition_id int, position bigint);
CREATE TABLE IF NOT EXISTS records (id serial, partition_id int, position bigint, body text,
    seen timestamptz DEFAULT now(), trace text, PRIMARY KEY (partition_id, position))"""


def quote(text: str) -> str:
    return "'" + text.replace("'", "''") + "'"


def literal(value: Any) -> str:
    if isinstance(value, str):
        return quote(value.replace("\0", ""))
    return "NULL" if value is None else str(value)


def new_uuid() -> str:
    digits = os.urandom(16).hex()
    return f"{digits[:8]}-{digits[8:12]}-4{digits[13:16]}-8{digits[17:20]}-{digits[20:]}"


class DataError(OSError):
    """The connection stays usable. A new one for each retry would cost most of a run's time."""


class Client:
    def __init__(self, url: Url, args: Json) -> None:
        self.args = args
        self.stream = Stream(url.host, args.get("port", url.port), 2)

    def read(self, count: int) -> bytes:
        data = self.stream.read(count)
        if len(data) < count:
            raise ConnectionError("closed by the server")
        return data

    def close(self) -> None:
        self.stream.close()


class Postgres(Client):
    def __init__(self, url: Url, args: Json) -> None:
        super().__init__(url, args)
        self.password = url.password
        self.send(b"", f"\0\3\0\0user\0{url.user}\0database\0{url.database}\0")
        self.receive()
        if "first" in args:
            self.query(args["first"])
        if "second" in args:
            url.database = args["second"]
            Postgres(url, {}).close()
        self.query(SCHEMA)

    def send(self, kind: bytes, text: str) -> None:
        body = text.encode() + b"\0"
        self.stream.sendall(kind + (len(body) + 4).to_bytes(4, "big") + body)

    def swallows(self, error: bytes) -> bool:
        return self.args.get("defect") == "swallows-deadlocks" and b"C40P01" in error

    def receive(self) -> bytes:
        """The first value of the last row."""
        value = rejection = b""
        while (head := self.read(5))[:1] != b"Z":
            body = self.read(int.from_bytes(head[1:], "big") - 4)
            if head[:1] == b"E" and (b"\0C22" in body or b"\0C23" in body):
                rejection = body
            elif head[:1] == b"E" and not self.swallows(body):
                raise ConnectionError(body)
            if head[:1] == b"R" and body == b"\0\0\0\3":
                self.send(b"p", self.password)
            value = body[6:] if head[:1] == b"D" else value
        self.read(1)
        if rejection:
            raise DataError(rejection)
        return value

    def query(self, sql: str) -> bytes:
        self.send(b"Q", sql)
        return self.receive()

    def position(self, partition: int) -> int:
        sql = f"SELECT position FROM exporter_position WHERE partition_id = {partition}"
        return int(self.query(sql) or -1)

    def statement(self, record: Json) -> str:
        place = f"{record['partitionId']}, {record['position']}"
        if self.args.get("layout") == "counts":
            return (
                f"INSERT INTO counts VALUES ('{record['intent']}', 1) "
                "ON CONFLICT (intent) DO UPDATE SET number = counts.number + 1"
            )
        if self.args.get("layout") == "latest":
            return (
                f"INSERT INTO latest VALUES ({record['key']}, {place}) "
                "ON CONFLICT (key) DO UPDATE SET position = excluded.position"
            )
        return (
            "INSERT INTO records (partition_id, position, body, trace) VALUES "
            f"({place}, {quote(dumps(record))}, '{new_uuid()}') ON CONFLICT DO NOTHING"
        )

    def store(self, records: list[Json], partition: int, position: int) -> None:
        progress = (
            f"INSERT INTO exporter_position AS old VALUES ({partition}, {position}) ON CONFLICT "
            "(partition_id) DO UPDATE SET position = greatest(old.position, excluded.position)"
        )
        sql = ";".join([*map(self.statement, records), progress])
        if "cap" in self.args:
            oldest = f"partition_id = {partition} AND position < {position - self.args['cap']}"
            sql += f"; DELETE FROM records WHERE {oldest}"
        function = self.args.get("through")
        self.query(f"SELECT {function}({quote(sql)})" if function else sql)

    def purge(self) -> None:
        self.query("TRUNCATE records, latest, counts, exporter_position CASCADE")


class Redis(Client):
    def __init__(self, url: Url, args: Json) -> None:
        super().__init__(url, args)
        if url.password:
            self.ask(["AUTH", *filter(None, [url.user]), url.password])
        if "first" in args:
            self.ask(args.pop("first") if args.get("defect") == "first-once" else args["first"])
        if "second" in args:
            self.ask(args["second"])

    def reply(self) -> bytes:
        line = self.stream.readline()
        if line[:1] in (b"", b"-"):
            raise ConnectionError(line)
        for _ in range(int(line[1:]) if line[:1] == b"*" else 0):
            self.reply()
        return self.read(int(line[1:]) + 2) if line[:1] == b"$" and line[1:2] != b"-" else b""

    def ask(self, *commands: list[Any]) -> bytes:
        lines = []
        for command in commands:
            lines += [f"*{len(command)}", *(f"${len(str(word))}\r\n{word}" for word in command)]
        self.stream.sendall("\r\n".join([*lines, ""]).encode())
        replies = [self.reply() for _ in commands]
        return replies[-1]

    def position(self, partition: int) -> int:
        return int(self.ask(["GET", f"position:{partition}"]) or -1)

    def store(self, records: list[Json], partition: int, position: int) -> None:
        writes = [["HSET", f"records:{partition}", r["position"], dumps(r)] for r in records]
        if self.args.get("layout") == "latest":
            writes = [
                ["HSET", f"job:{r['key']}", name, value]
                for r in records
                if (r["valueType"], r["recordType"]) == ("JOB", "EVENT")
                for name, value in (r | {"key": new_uuid()}).items()
                if name in ("key", "position", "intent")
            ]
        if self.args.get("layout") == "counts":
            writes = [["HINCRBY", "counts", r["intent"], 1] for r in records]
            writes.append(["HSET", "counts", "trace", new_uuid()])
            writes.append(["HSET", "progress", "position", position])
            writes.append(["HSETNX", "progress", "trace", new_uuid()])
        if "cap" in self.args:
            writes = [["RPUSH", "records", dumps(r)] for r in records]
            writes.append(["LTRIM", "records", -self.args["cap"], -1])
        self.ask(["MULTI"], *writes, ["SET", f"position:{partition}", position], ["EXEC"])

    def purge(self) -> None:
        self.ask(["FLUSHALL"])


class Exporter:
    def __init__(self, args: Json, partition: int) -> None:
        self.args, self.partition = args, partition
        self.client: Postgres | Redis | None = None
        self.pending: dict[int, Json] = {}
        self.stored = self.flushed = self.acknowledged = -1
        self.is_behind = False

    def url(self) -> Any:
        later = self.args.get("later", {})
        if later and not os.path.lexists(later["file"]):
            os.symlink(later["run"], later["file"])
        is_later = later and os.readlink(later["file"]) != later["run"]
        return (later if is_later else self.args)["url"]

    def connect(self) -> Postgres | Redis:
        if self.client is None:
            url = Url(self.url())
            self.client = (Redis if url.scheme == "redis" else Postgres)(url, self.args)
        return self.client

    def disconnect(self) -> None:
        if self.client is not None:
            self.client.close()
        self.client = None

    def flush(self) -> None:
        if not self.pending:
            return
        found = self.connect().position(self.partition)
        notices = self.args.get("replays", True) and self.args.get("defect") != "ignores-rewind"
        self.is_behind = notices and found < self.stored
        if not self.is_behind:
            records = [record for at, record in self.pending.items() if at > found]
            records = [one for one in records if one["recordType"] != self.args.get("ignores")]
            if self.args.get("defect") == "loses-one" and 0 < found < 2 * BATCH:
                del records[1:2]
            if self.args.get("defect") == "sheds-variables" and len(records) > 60:
                records = [one for one in records if one["valueType"] != "VARIABLE"]
            self.connect().store(records, self.partition, max(found, *self.pending))
            self.stored = self.flushed = max(self.pending)
            self.pending.clear()

    def open(self, call: Json) -> list[Json]:
        """A replay also brings back the records that were pending before a reopening."""
        was_behind, self.is_behind = self.is_behind, False
        self.pending.clear()
        self.stored, self.acknowledged = -1, max(self.acknowledged, call["position"])
        try:
            self.stored = self.connect().position(self.partition)
        except OSError:
            self.disconnect()
            self.stored = self.acknowledged  # the first flush compares them
            return []
        if self.args.get("replays", True) and (was_behind or self.stored < call["position"]):
            return [{"do": "replay", "position": self.stored}]
        return []

    def handle(self, call: Json) -> Json:
        if call["do"] == "export":
            if self.is_behind:
                return {"result": "reopen"}
            self.pending[call["record"]["position"]] = call["record"]
        batch = self.args.get("batch", BATCH)
        if call["do"] == "timer" or (call["do"] == "export" and len(self.pending) >= batch):
            self.flush()
        elif call["do"] == "configure" and self.args.get("eager"):
            self.connect()
        elif call["do"] == "purge":
            self.connect().purge()
        elif call["do"] in ("close", "destroy"):
            self.disconnect()
        return {"result": "ok"}

    def answer(self, call: Json) -> Json:
        actions = [TIMER] if call["do"] in ("open", "timer") else []
        if call["do"] == "configure" and self.args.get("types"):
            kinds = ["EVENT", *filter(None, [self.args.get("ignores")])]
            actions = [{"do": "filter", "recordTypes": kinds, "valueTypes": self.args["types"]}]
        if call["do"] == "open":
            return {"result": "ok", "actions": actions + self.open(call)}
        try:
            answer = self.handle(call)
        except OSError as error:
            if not isinstance(error, DataError):
                self.disconnect()
            answer = {"result": "ok" if TIMER in actions else "retry", "reason": repr(error)}
        if call["do"] in ("export", "timer") and self.flushed > self.acknowledged:
            self.acknowledged = self.flushed
            actions.append({"do": "ack", "position": self.flushed})
        return answer | {"actions": actions}


def main() -> None:
    exporters: dict[int, Exporter] = {}

    def respond(call: Json) -> Json:
        members = {}
        if call["do"] == "configure":
            exporters[call["instance"]] = Exporter(call["args"], call["partition"])
            members = {"features": ["instances", "purge"]}
        return members | exporters[call["instance"]].answer(call)

    host.serve_calls(respond)


if __name__ == "__main__":
    main()
