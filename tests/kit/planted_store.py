"""An exporter with a row per record and one per key in SQLite. Its arg `bug` plants a defect.
With `keeps`, it ignores the records that have another intent. `types` replaces its filter, and
`seconds` the delay of its flushes. With `eager`, it acknowledges what precedes its first record."""

import os
import sqlite3
import threading
from contextlib import closing

import host

SCHEMA = """
CREATE TABLE IF NOT EXISTS seen(part, position, json, PRIMARY KEY(part, position));
CREATE TABLE IF NOT EXISTS latest(part, key, position, PRIMARY KEY(part, key));
"""
REMEMBERED: dict[tuple[int, int], object] = {}
DEFINITIONS: set[int] = set()


def tallied(actions):
    if "TALLY" in os.environ:  # a file that gets one character for each acknowledgement
        with open(os.environ["TALLY"], "a") as tally:
            tally.writelines("." for action in actions if action["do"] == "ack")
    return actions


class Exporter:
    def configure(self, call):
        self.bug, self.partition, self.pending = call["args"].get("bug"), call["partition"], {}
        self.folder = call["args"].get("folder") or os.environ["WAGGLE_RUN_FOLDER"]
        self.is_open, self.keeps, self.ignored = False, call["args"].get("keeps"), 0
        self.flushes, self.is_eager = 0, call["args"].get("eager")
        delay = call["args"].get("seconds", 1) * 10**9
        self.later = {"do": "schedule", "timer": 1, "delayNs": delay}
        self.marker = call["args"].get("once")
        for marker in call["args"].get("probes", []):
            if self.partition == 1 and not os.path.exists(marker):
                os.mkdir(marker)
                os._exit(3)
        if self.partition == 2:
            self.fail_once()
        types = call["args"].get("types", ["PROCESS_INSTANCE"])
        return [{"do": "filter", "recordTypes": ["EVENT"], "valueTypes": types}]

    def fail_once(self):
        if self.marker and not os.path.exists(self.marker):
            os.mkdir(self.marker)
            if self.bug == "starts-slowly":
                threading.Event().wait()
            os._exit(3)

    def open(self, call):
        if self.bug == "dies-in-first-open":
            self.fail_once()
        if self.bug == "crashes-twice" and self.partition == 2 and self.is_remembered(0):
            self.marker += "-reused"  # as if a race happened to recur in a reused process
            self.fail_once()
        if self.bug == "creates-folder":
            os.makedirs(self.folder, exist_ok=True)
        self.is_open = True
        if self.bug == "leaks-thread":
            threading.Thread(target=threading.Event().wait, daemon=True).start()
        return []

    def export(self, call):
        if self.bug == "remembers" and self.is_remembered(call["record"]["position"]):
            return self.ignore(call["record"]["position"])
        if self.keeps and call["record"]["intent"] != self.keeps:
            return self.ignore(call["record"]["position"])
        is_full = len(self.pending) >= 40 and self.bug != "unbounded"
        actions = self.flush(call) if is_full else []
        if self.is_eager:
            actions.append({"do": "ack", "position": call["record"]["position"] - 1})
            self.is_eager = False
        if not self.pending:
            actions.append(self.later)
        self.pending[call["record"]["position"]] = call["record"]
        return actions

    def is_remembered(self, position):
        """Whether an earlier instance in this process has had it."""
        return REMEMBERED.setdefault((self.partition, position), self) is not self

    def ignore(self, position):
        self.ignored = position
        return [] if self.pending else [{"do": "ack", "position": position}]

    def timer(self, call):
        try:
            return self.flush(call)
        except sqlite3.Error:
            is_chosen = call["instance"] % 3 != 0
            if self.bug == "leaks-at-times" and is_chosen:
                os.open(__file__, os.O_RDONLY)
            return [self.later]

    def close(self, call):
        if self.bug == "close-needs-open" and not self.is_open:
            raise sqlite3.Error("there is no connection")
        return self.flush(call)

    def write(self, db):
        newer = "" if self.bug == "overwrites" else " WHERE excluded.position > position"
        for position, record in self.pending.items():
            row = (self.partition, position, host.dumps(record))
            db.execute("INSERT OR IGNORE INTO seen VALUES(?, ?, ?)", row)
            db.execute(
                "INSERT INTO latest VALUES(?, ?, ?) "
                f"ON CONFLICT DO UPDATE SET position = excluded.position{newer}",
                (self.partition, record["key"], position),
            )
            if self.bug == "caches-before-commit":
                self.define(db, record["value"]["processDefinitionKey"])

    def define(self, db, key):
        """Once in each process, even if the transaction then fails."""
        if key not in DEFINITIONS:
            DEFINITIONS.add(key)
            db.execute("INSERT OR IGNORE INTO latest VALUES(0, ?, 0)", (key,))

    def rotate(self):
        """A rare operation among hundreds of SQLite's."""
        try:
            open(f"{self.folder}/audit-{self.partition}.log", "a").close()
        except OSError:
            return False
        return True

    def flush(self, call):
        if not self.pending:
            return []
        acknowledge = [{"do": "ack", "position": max(*self.pending, self.ignored)}]
        self.flushes += 1
        if self.flushes == 4 and self.bug == "rotation-fails" and not self.rotate():
            self.pending = {}
            return acknowledge
        with closing(sqlite3.connect(self.folder + "/sink.db")) as db:
            db.execute("PRAGMA synchronous=" + ("OFF" if self.bug == "no-sync" else "EXTRA"))
            db.executescript(SCHEMA)
            self.write(db)
            if self.bug == "acks-first":
                host.Call(call).now("ack", position=tallied(acknowledge)[0]["position"])
            if self.bug == "forgets-first":
                self.pending = {}
            db.commit()
        self.pending = {}
        return acknowledge


INSTANCES: dict[int, Exporter] = {}


def respond(call):
    if call["do"] == "destroy":
        del INSTANCES[call["instance"]]
        return []
    try:
        actions = getattr(INSTANCES.setdefault(call["instance"], Exporter()), call["do"])(call)
    except sqlite3.Error as error:
        return {"result": "retry", "reason": str(error)}
    more = {"features": ["instances", "clock"]} if call["do"] == "configure" else {}
    return {"actions": tallied(actions), **more}


host.serve_calls(respond)
