"""Stores positions in files, in one of several ways. `design` names the class; `defect` plants a
mistake. Without a defect, every design survives every file fault."""

import fcntl
import json
import mmap
import os
import sqlite3
import subprocess
import sys
import threading
import time
from contextlib import closing, suppress

LATER = {"do": "schedule", "timer": 1, "delayNs": 10**9}
FAILURES = (OSError, sqlite3.Error, subprocess.CalledProcessError)


class Exporter:
    """A subclass has `store`, which returns once `self.pending` is durable."""

    def configure(self, call):
        self.args, self.partition, self.pending = call["args"], call["partition"], {}
        self.folder, self.defect = self.args["folder"], self.args.get("defect")
        self.path = f"{self.folder}/{self.partition}.txt"
        return [{"do": "filter", "recordTypes": ["EVENT"], "valueTypes": ["PROCESS_INSTANCE"]}]

    def open(self, call):
        return []

    def export(self, call):
        actions = [] if self.pending else [LATER]
        position = call["record"]["position"]
        self.pending[position] = {"partition": self.partition, "position": position, "x": "x" * 90}
        return actions

    def timer(self, call):
        last = max(self.pending, default=None)
        try:
            if last is not None:
                self.store()
        except FAILURES:
            return [LATER]
        self.pending = {}
        return [] if last is None else [{"do": "ack", "position": last}]

    close = timer

    def lines(self):
        return "".join(json.dumps(each) + "\n" for each in self.pending.values()).encode()

    def write(self, fd, data):
        while data:
            written = os.write(fd, data)
            data = b"" if self.defect == "ignores-short-write" else data[written:]

    def sync(self, fd):
        if self.defect == "ignores-sync-error":
            with suppress(OSError):
                os.fsync(fd)
        elif self.defect != "no-sync":
            os.fsync(fd)

    def old_lines(self):
        with suppress(FileNotFoundError), open(self.path, "rb") as file:
            return file.read()
        return b""


class Append(Exporter):
    flags = 0

    def store(self):
        fd = os.open(self.path, os.O_WRONLY | os.O_CREAT | os.O_APPEND | self.flags, 0o644)
        try:
            old = self.old_lines()
            if old[-1:] not in (b"", b"\n") and self.defect != "no-repair":
                os.ftruncate(fd, old.rfind(b"\n") + 1)
            self.write(fd, self.lines())
            if not self.flags:
                self.sync(fd)
        finally:
            os.close(fd)


class Synchronous(Append):
    flags = os.O_DSYNC


class Rename(Exporter):
    def store(self):
        fd = os.open(self.path + ".new", os.O_WRONLY | os.O_CREAT | os.O_TRUNC, 0o644)
        try:
            self.write(fd, self.old_lines() + self.lines())
            self.sync(fd)
        finally:
            os.close(fd)
        os.rename(self.path + ".new", self.path)
        if self.defect != "no-folder-sync":
            fd = os.open(self.folder, os.O_RDONLY)
            try:
                os.fsync(fd)
            finally:
                os.close(fd)


class Rewrite(Exporter):
    """Always wrong: a crash after the truncation loses the old lines."""

    def store(self):
        lines = self.old_lines() + self.lines()
        with open(self.path, "wb") as file:
            file.write(lines)
            file.flush()
            os.fsync(file.fileno())


class Journal(Append):
    """Syncs only a journal, from which `open` restores the file that is listed."""

    def open(self, call):
        self.listed, self.path = self.path, self.path + ".journal"
        self.publish()
        return []

    def store(self):
        super().store()
        self.publish()

    def publish(self):
        lines = self.old_lines()
        with open(self.listed + ".new", "wb") as file:
            file.write(lines[: lines.rfind(b"\n") + 1])
        os.rename(self.listed + ".new", self.listed)


class Sqlite(Exporter):
    def open(self, call):
        with closing(self.connect()) as db:
            db.execute("CREATE TABLE IF NOT EXISTS seen(part, at, PRIMARY KEY(part, at))")
        self.db = self.connect()
        return []

    def connect(self):
        db = sqlite3.connect(self.folder + "/sink.db")
        db.executescript(self.args.get("pragmas", ""))
        return db

    def store(self):
        try:
            rows = [(self.partition, position) for position in self.pending]
            self.db.executemany("INSERT OR REPLACE INTO seen VALUES(?, ?)", rows)
            if self.defect == "cleared-before-commit":
                self.pending = {}
            self.db.commit()
        except sqlite3.Error:
            self.db.rollback()
            raise


class Shell(Exporter):
    """Child processes write through their standard output."""

    def store(self):
        script = 'set -e; echo >> "$1"; cat >> "$1"' + ("" if self.defect else '; sync "$1"')
        subprocess.run(["sh", "-c", script, "sh", self.path], input=self.lines(), check=True)


class Mapped(Exporter):
    def store(self):
        with open(self.path, "ab+") as file:
            start, lines = file.tell(), b"\n" + self.lines()
            file.truncate(start + len(lines))
            with mmap.mmap(file.fileno(), 0) as memory:
                memory[start:] = lines
                if not self.defect:
                    memory.flush()


class Locking(Append):
    """Every process has a thread that keeps writing under a lock that `store` needs too."""

    thread = None

    def configure(self, call):
        actions = super().configure(call)
        if Locking.thread is None:
            Locking.thread = threading.Thread(target=self.beat, daemon=True)
            Locking.thread.start()
        return actions

    def locked(self):
        lock = open(self.folder + "/lock", "ab", buffering=0)  # noqa: SIM115
        fcntl.flock(lock, fcntl.LOCK_EX)
        return lock

    def beat(self):
        while True:
            with suppress(OSError), self.locked() as lock:
                lock.write(b".")
            time.sleep(0.002)

    def store(self):
        with self.locked():
            super().store()


class Holding(Append):
    """Every process keeps a file open from its first `configure` on; only one creates it."""

    held = None

    def configure(self, call):
        actions = super().configure(call)
        Holding.held = Holding.held or os.open(self.folder + "/held", os.O_RDONLY | os.O_CREAT)
        return actions


def main():
    instances = {}
    for line in sys.stdin.buffer:
        call = json.loads(line)
        answer = {"call": call["call"], "result": "ok"}
        if call["do"] == "configure":
            instances[call["instance"]] = globals()[call["args"]["design"]]()
            answer["features"] = ["instances"]
        try:
            if call["do"] != "destroy":
                answer["actions"] = getattr(instances[call["instance"]], call["do"])(call)
        except FAILURES as error:
            answer.update(result="retry", reason=str(error))
        print(json.dumps(answer), flush=True)


if __name__ == "__main__":
    main()
