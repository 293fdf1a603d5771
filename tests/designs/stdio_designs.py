"""The designs in Python. The argument is the name of a class.

Each imports its client when it connects, because only that one is on its path."""

import contextlib
import hashlib
import sys

import host  # type: ignore

BATCH = 100
TIMEOUT = 2
TRANSITIONS = {
    "ELEMENT_ACTIVATED": "started",
    "ELEMENT_COMPLETED": "completed",
    "ELEMENT_TERMINATED": "cancelled",
}


def clean(text, limit=None):
    """Without NUL and lone surrogates, and with at most `limit` characters."""
    text = (text or "").replace("\0", " ").encode(errors="replace").decode()
    return text if limit is None or len(text) <= limit else text[: limit - 1] + "…"


class Batching:
    """A subclass has `connect`, an idempotent `write`, and `convert`, which may return None."""

    value_type: str

    def configure(self, call):
        self.args, self.partition = call.given["args"], call.given["partition"]
        self.batch, self.unacknowledged = [], None
        self.client, self.wanted = None, 0
        call.do("filter", recordTypes=["EVENT"], valueTypes=[self.value_type])

    def open(self, call):
        self.batch, self.unacknowledged = [], None
        self.timer(call)

    def export(self, call):
        if len(self.batch) >= BATCH:
            self.flush(call)  # first, so that a retried record is not queued twice
        record = call.given["record"]
        item = self.convert(record, record["value"])
        if item is not None and not self.drops():
            self.batch.append(item)
        self.unacknowledged = record["position"]

    def timer(self, call):
        seconds = 1 if self.try_flush(call) else 3
        call.do("schedule", timer=1, delayNs=seconds * host.SECOND)

    def close(self, call):
        self.try_flush(call)
        self.disconnect()

    def drops(self):
        self.wanted += 1
        every = int(self.args.get("dropEvery", 0))
        return every > 0 and self.wanted % every == 0

    def try_flush(self, call):
        try:
            self.flush(call)
        except Exception as error:
            call.do("log", level="warning", text=clean(f"flush failed: {error}", 300))
            return False
        return True

    def flush(self, call):
        if self.batch:
            try:
                if self.client is None:
                    self.client = self.connect()
                self.write()
            except Exception:
                self.disconnect()  # the server may be a replica now
                raise
        if self.unacknowledged is not None:
            call.do("ack", position=self.unacknowledged)
        self.batch, self.unacknowledged = [], None

    def disconnect(self):
        client, self.client = self.client, None
        if client is not None:
            with contextlib.suppress(Exception):
                client.close()


class EmbeddedHistory(Batching):
    """One document in MongoDB for each process instance, with its steps in an array."""

    value_type = "PROCESS_INSTANCE"
    MAX_STEPS = 10_000  # keeps a document below 16 MiB

    def connect(self):
        from pymongo import MongoClient  # type: ignore  # noqa: PLC0415

        names = ("connectTimeoutMS", "socketTimeoutMS", "serverSelectionTimeoutMS")
        return MongoClient(self.args["url"], w="majority", **dict.fromkeys(names, TIMEOUT * 1000))

    def convert(self, record, value):
        return record if record["intent"] in TRANSITIONS else None

    def updates(self, record):
        from pymongo import UpdateOne  # type: ignore  # noqa: PLC0415

        value, position = record["value"], record["position"]
        document = {"_id": value.get("processInstanceKey")}
        process = clean(value.get("bpmnProcessId"), 255)
        initial = {"process": process, "status": "started", "lastPosition": -1}
        yield UpdateOne(document, {"$setOnInsert": initial}, upsert=True)

        action, element = TRANSITIONS[record["intent"]], clean(value.get("elementId"), 255)
        step = {"element": element, "action": action, "at": record["timestamp"]}
        fields = {"lastPosition": position}
        if value.get("bpmnElementType") == "PROCESS":
            fields["status"] = action
        push = {"history": {"$each": [step], "$slice": -self.MAX_STEPS}}
        older = document | {"lastPosition": {"$lt": position}}
        yield UpdateOne(older, {"$set": fields, "$push": push})

    def write(self):
        """An ordered bulk stops at an error, so `lastPosition` never passes a missing step."""
        updates = [update for record in self.batch for update in self.updates(record)]
        self.client.get_default_database().instances.bulk_write(updates, ordered=True)


class VariablesInPostgres(Batching):
    value_type = "VARIABLE"

    def connect(self):
        from pg8000.dbapi import connect  # type: ignore  # noqa: PLC0415

        login = {key: self.args[key] for key in ("host", "user", "database")}
        client = connect(**login, port=int(self.args["port"]), timeout=TIMEOUT, ssl_context=False)
        client.autocommit = True
        return client

    def convert(self, record, value):
        return self.row(record, value) if record["intent"] in ("CREATED", "UPDATED") else None

    def insert(self, table, rows, on_conflict):
        places = ", ".join("(" + ", ".join(["%s"] * len(row)) + ")" for row in rows)
        statement = f"INSERT INTO {table} VALUES {places} ON CONFLICT {on_conflict}"
        self.client.cursor().execute(statement, [cell for row in rows for cell in row])


class VariableFilter(VariablesInPostgres):
    """The latest values of the variables that the argument `names` lists."""

    def row(self, record, value):
        if value.get("name") not in self.args["names"].split(","):
            return None
        scope, instance = value.get("scopeKey", -1), value.get("processInstanceKey")
        return scope, value["name"], instance, clean(value.get("value")), record["position"]

    def write(self):
        latest = {row[:2]: row for row in self.batch}  # a statement may change a row only once
        self.insert(
            "business_data",
            latest.values(),
            "(scope_key, name) DO UPDATE SET value = excluded.value, revision = excluded.revision,"
            " process_instance_key = excluded.process_instance_key"
            " WHERE business_data.revision < excluded.revision",
        )


class HashedValues(VariablesInPostgres):
    """An audit trail of variables, with only the hash and the beginning of each value."""

    def row(self, record, value):
        content = value.get("value") or ""
        return (
            f"{self.partition}-{record['position']}",
            value.get("processInstanceKey"),
            record["intent"].lower(),
            clean(value.get("name"), 64),
            hashlib.sha256(content.encode(errors="surrogatepass")).hexdigest(),
            clean(content, 8),
            record["timestamp"],
        )

    def write(self):
        self.insert("variable_audit", self.batch, "DO NOTHING")


class CappedFeed(Batching):
    """The latest steps of each partition for a dashboard, as MessagePack in a sorted set.

    Scores are positions, so a repeat changes nothing, and an old step is trimmed again."""

    value_type = "PROCESS_INSTANCE"
    LENGTH = 100

    def connect(self):
        from redis import Redis, backoff, retry  # type: ignore  # noqa: PLC0415

        timeouts = {"socket_timeout": TIMEOUT, "socket_connect_timeout": TIMEOUT}
        never = retry.Retry(backoff.NoBackoff(), 0)
        return Redis.from_url(self.args["url"], retry=never, **timeouts)

    def convert(self, record, value):
        if record["intent"] not in TRANSITIONS:
            return None
        return {
            "seq": record["position"],
            "instance": value.get("processInstanceKey"),
            "element": clean(value.get("elementId")),
            "action": TRANSITIONS[record["intent"]],
            "at": record["timestamp"],
        }

    def write(self):
        from msgpack import packb  # type: ignore  # noqa: PLC0415

        key, transaction = f"feed:{self.partition}", self.client.pipeline(transaction=True)
        transaction.zadd(key, {packb(step): step["seq"] for step in self.batch})
        transaction.zremrangebyrank(key, 0, -self.LENGTH - 1)
        transaction.execute()


if __name__ == "__main__":
    host.serve(globals()[sys.argv[1]])
