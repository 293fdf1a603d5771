"""An exporter that writes to SQLite, in one of several designs, with or without a planted bug.

args: `db` (a path), `design`, and `bug: true` for the design's bug. With `url` it posts the
records instead, and with `summary` also a document for each job. It fails on a batch above
`mostPending`. The process with the number `losesInRun`, counted in the file `counter`,
loses a row. `types` limits it to the events of those value types."""

import sqlite3
import sys

sys.path += [f"{sys.path[0]}/../{name}" for name in ("kit", "lib")]
import host  # type: ignore
from lean import Stream, Url, dumps  # type: ignore

SCHEMA = """
PRAGMA synchronous = OFF;
CREATE TABLE IF NOT EXISTS seen(part, position, PRIMARY KEY(part, position));
CREATE TABLE IF NOT EXISTS rows(id PRIMARY KEY, data);
CREATE TABLE IF NOT EXISTS queue(message);
"""


def random_id(db):
    return db.execute("SELECT lower(hex(randomblob(16)))").fetchone()[0]


def unescaped(value):
    import json  # noqa: PLC0415 (slow to load, and rarely needed)

    return json.dumps(value, ensure_ascii=False)


def post(url, body):
    """Loading `urllib` would take longer than the rest of the process."""
    head = f"POST /{url.database} HTTP/1.1\r\nHost: {url.host}:{url.port}\r\nConnection: close\r\n"
    head += f"Content-Type: application/x-ndjson\r\nContent-Length: {len(body)}\r\n\r\n"
    stream = Stream(url.host, url.port, 60)
    stream.sendall(head.encode() + body)
    status = stream.readline()
    while stream.receive():
        pass
    stream.close()
    assert status[9:10] == b"2", status


class Exporter:
    loses = False

    def __init__(self, call):
        self.args, self.partition, self.pending = call["args"], call["partition"], []
        self.bug = self.args.get("bug", False)
        self.now = 0

    def open(self):
        if "counter" in self.args:
            with open(self.args["counter"], "a") as counter:
                counter.write("x")
                self.loses = counter.tell() == self.args["losesInRun"]

    def mark(self, db, record):
        """Whether the record is new."""
        insert = "INSERT OR IGNORE INTO seen VALUES(?, ?)"
        return db.execute(insert, (self.partition, record["position"])).rowcount == 1

    def put(self, db, record, data):
        self.mark(db, record)
        db.execute(
            "REPLACE INTO rows VALUES(?, ?)", (f"{self.partition}-{record['position']}", data)
        )

    def counter(self, db, record):
        """The bug: a record that is delivered again is counted again."""
        if self.mark(db, record) or self.bug:
            upsert = "INSERT INTO rows VALUES(?, 1) ON CONFLICT DO UPDATE SET data = data + 1"
            db.execute(upsert, (record["valueType"],))

    def queue(self, db, record):
        """The bug, in `export`: it acknowledges before it sends."""
        db.execute("INSERT INTO queue VALUES(?)", (f"{record['key']} {record['intent']}",))

    def projection(self, db, record):
        """One row for each element. The bug: a history that grows with every delivery."""
        if record["valueType"] == "PROCESS_INSTANCE" and (self.mark(db, record) or self.bug):
            append = "ON CONFLICT DO UPDATE SET data = data || excluded.data"
            db.execute(
                f"INSERT INTO rows VALUES(?, ?) {append}", (record["key"], record["intent"] + ";")
            )

    def stamped(self, db, record):
        self.put(db, record, f"id={random_id(db)}" if self.bug else f"at={self.now}")

    def by_position(self, db, record):
        """The bug: the key is the position alone."""
        key = record["position"] if self.bug else f"{self.partition}-{record['position']}"
        db.execute("REPLACE INTO rows VALUES(?, ?)", (key, record["key"]))

    def latest(self, db, record):
        """Correct, but the result depends on which partition writes last."""
        db.execute("REPLACE INTO rows VALUES(?, ?)", (record["valueType"], record["key"]))

    def charset(self, db, record):
        text = unescaped(record)
        self.put(db, record, text.encode(self.args.get("charset", "utf-8"), "replace"))

    def keys(self, db, record):
        """A flat row. The bug: the key goes through a double."""
        key = int(float(record["key"])) if self.bug else str(record["key"])
        row = {
            "partition": self.partition,
            "position": record["position"],
            "key": key,
            "size": 2**63,
        }
        self.put(db, record, dumps(row))

    def redacted(self, db, record):
        if "worker" in record["value"]:
            record["value"]["worker"] = "hidden"
        self.put(db, record, dumps(record))

    def select(self, db, record):
        keep = {
            "jobs": record["valueType"] == "JOB",
            "processes": record["value"].get("bpmnElementType") == "PROCESS",
            "nothing": False,
            "most": record["position"] % 7 != 0,
            "ascii": self.args["keep"] == "ascii" and unescaped(record).isascii(),
        }[self.args["keep"]]
        if keep:
            self.put(db, record, record["intent"])

    def flush(self):
        if not self.pending:
            return []
        if len(self.pending) > self.args.get("mostPending", len(self.pending)):
            raise ValueError("the batch is too large")
        if "url" in self.args:
            self.post()
        else:
            self.commit()
        last, self.pending = self.pending[-1]["position"], []
        return [{"do": "ack", "position": last}]

    def post(self):
        lines = [unescaped(record) + "\n" for record in self.pending]
        if self.args["url"].endswith("/_bulk"):
            for i, record in enumerate(self.pending):
                target = {"_index": "records", "_id": f"{self.partition}-{record['position']}"}
                lines[i] = dumps({"index": target}) + "\n" + lines[i]
        lines = lines[1:] if self.args.get("losesFirst") and len(lines) > 1 else lines
        lines += self.summaries()
        body = "".join(lines).encode(self.args.get("charset", "utf-8"), "replace")
        post(Url(self.args["url"]), body)

    def summaries(self):
        kind = self.args.get("summary")
        events = [each for each in self.pending if kind and each["valueType"] == "JOB"]
        for event in reversed(events) if kind == "first-of-batch" else events:
            yield dumps({"index": {"_index": "summaries", "_id": str(event["key"])}}) + "\n"
            yield dumps({"state": event["intent"]}) + "\n"

    def commit(self):
        db = sqlite3.connect(self.args["db"])
        try:
            db.executescript(SCHEMA)
            with db:
                for record in self.pending:
                    getattr(self, self.args["design"])(db, record)
                if self.loses:
                    db.execute("DELETE FROM rows WHERE id = (SELECT max(id) FROM rows)")
        finally:
            db.close()

    def export(self, record):
        actions = [] if self.pending else [{"do": "schedule", "timer": 1, "delayNs": 2 * 10**9}]
        self.pending.append(record)
        if self.bug and self.args["design"] in ("queue", "select"):
            actions.append({"do": "ack", "position": record["position"]})
        return actions


INSTANCES: dict[int, Exporter] = {}


def respond(call):
    if call["do"] == "configure":
        INSTANCES[call["instance"]] = Exporter(call)
        wanted = {"recordTypes": ["EVENT"], "valueTypes": call["args"].get("types")}
        return {"features": ["instances"], "actions": [{"do": "filter", **wanted}]}
    if call["do"] == "open":
        INSTANCES[call["instance"]].open()
    elif call["do"] == "export":
        return INSTANCES[call["instance"]].export(call["record"])
    elif call["do"] == "timer":
        INSTANCES[call["instance"]].now = call["now"]
        return INSTANCES[call["instance"]].flush()
    return []


host.serve_calls(respond)
