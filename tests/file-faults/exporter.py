"""Stores positions in files, in one of several ways. `design` names the class; `defect` plants a
mistake. Without a defect, every design survives every file fault."""

import fcntl
import mmap
import os
import sys
import time
from contextlib import closing, suppress

sys.path.append(f"{os.path.dirname(__file__)}/../kit")
from host import dumps, serve_calls  # type: ignore

LATER = {"do": "schedule", "timer": 1, "delayNs": 10**9}
RWF_DSYNC = 2
ERRORS = {"builtins": "OSError", "sqlite3": "Error", "subprocess": "CalledProcessError"}


def module(name):
    """For those that few designs need. Loading them all would double the cost of a start."""
    return __import__(name)


def write_at(file, data, offset, flags):
    """Some builds of Python have no flags for os.pwritev."""
    ctypes = module("ctypes")
    vector = (ctypes.c_char_p * 2)(data, len(data))
    written = ctypes.CDLL(None).pwritev2(file.fileno(), vector, 1, ctypes.c_long(offset), flags)
    if written != len(data):
        raise OSError("pwritev2 failed")


def failures():
    return tuple(getattr(sys.modules[name], ERRORS[name]) for name in ERRORS if name in sys.modules)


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
        except failures():
            return [LATER]
        self.pending = {}
        return [] if last is None else [{"do": "ack", "position": last}]

    def close(self, call):
        return [action for action in self.timer(call) if action != LATER]

    def lines(self):
        return "".join(dumps(each) + "\n" for each in self.pending.values()).encode()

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


class Padded(Append):
    """Needs much space."""

    def lines(self):
        return super().lines() + b"\n" * 200000


class Selective(Exporter):
    """Has no use for any of these records."""

    def store(self):
        if "marker" in self.args:
            with open(f"{self.folder}/{self.args['marker']}", "w") as file:
                file.write("in use")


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


class Batches(Exporter):
    """One new file for each batch."""

    def store(self):
        name = f"{self.folder}/{self.partition}-{min(self.pending)}-{max(self.pending)}.txt"
        self.publish(name)
        fd = os.open(self.folder, os.O_RDONLY)
        try:
            if self.defect != "no-folder-sync":
                os.fsync(fd)
        finally:
            os.close(fd)

    written = None

    def publish(self, name):
        is_kept = self.defect == "repeats-sync-later" and self.written == name
        with open(name + ".new", "ab" if is_kept else "wb", buffering=0) as file:
            self.write(file.fileno(), b"" if is_kept else self.lines())
            self.written = name
            try:
                os.fsync(file.fileno())
            except OSError:
                if self.defect != "repeats-sync":
                    raise
                os.fsync(file.fileno())
        os.rename(name + ".new", name)


class Compressing(Batches):
    """A record is lost if its compressed form is truncated."""

    def configure(self, call):
        super().configure(call)
        return [{"do": "filter", "recordTypes": ["EVENT"], "valueTypes": ["VARIABLE"]}]

    def export(self, call):
        actions, zlib = super().export(call), module("zlib")
        packed = zlib.compress(dumps(call["record"]).encode(), 1)
        unpacker = zlib.decompressobj()
        unpacker.decompress(packed[: 32 << 10] if self.defect == "one-buffer" else packed)
        if not unpacker.eof:
            self.pending[call["record"]["position"]] = None
        return actions

    def lines(self):
        return super().lines().replace(b"null\n", b"")


class Swapping(Batches):
    """Replaces an empty file by exchanging it with one outside the folder."""

    def publish(self, name):
        current_folder, exchange = -100, 2
        stage = self.args["stage"]
        with module("tempfile").NamedTemporaryFile(dir=stage) as file, open(name, "a"):
            self.write(file.fileno(), self.lines())
            os.fsync(file.fileno())
            names = (current_folder, file.name.encode(), current_folder, name.encode())
            if module("ctypes").CDLL(None).renameat2(*names, exchange) != 0:
                raise OSError("cannot exchange the files")


class Staged(Batches):
    """Writes its file outside the folder. `way` names the method that brings it in."""

    def publish(self, name):
        with module("tempfile").TemporaryDirectory(dir=self.args["stage"]) as stage:
            os.mkdir(stage + "/batch")
            self.staged = stage + "/batch/lines"
            with open(self.staged, "wb+", buffering=0) as file:
                getattr(self, self.args["way"])(file.fileno(), name)

    def fill(self, fd):
        self.write(fd, self.lines())
        self.sync(fd)

    def rename(self, fd, name):
        self.fill(fd)
        os.rename(self.staged, name)

    def move(self, fd, name):
        """Between file systems, this makes a copy, which the first sync does not cover."""
        self.write(fd, self.lines())
        os.fsync(fd)
        module("shutil").move(self.staged, name + ".new")
        with open(name + ".new", "rb") as file:
            self.sync(file.fileno())
        os.rename(name + ".new", name)

    def link(self, fd, name):
        self.fill(fd)
        with suppress(FileExistsError):
            os.link(self.staged, name)

    def sync_after_link(self, fd, name):
        self.write(fd, self.lines())
        os.link(self.staged, name)
        os.unlink(self.staged)
        self.sync(fd)

    def sync_after_rename(self, fd, name):
        self.write(fd, self.lines())
        os.rename(self.staged, name)
        self.sync(fd)

    def overwrite(self, fd, name):
        self.write(fd, b"\n" * len(self.lines()))
        os.fsync(fd)
        os.lseek(fd, 0, os.SEEK_SET)
        self.rename(fd, name)

    def whole_folder(self, fd, name):
        self.fill(fd)
        os.rename(os.path.dirname(self.staged), name)

    def out_and_back(self, fd, name):
        with open(name + ".new", "wb", buffering=0) as file:
            self.fill(file.fileno())
        os.rename(name + ".new", self.staged)
        os.rename(self.staged, name)

    def synchronous(self, fd, name):
        fd = os.open(self.staged, os.O_WRONLY | (0 if self.defect else os.O_SYNC))
        self.write(fd, self.lines())
        os.close(fd)
        os.rename(self.staged, name)

    def unnamed(self, fd, name, fill=None):
        fd = os.open(self.folder, os.O_RDWR | os.O_TMPFILE)
        (fill or self.fill)(fd)
        os.link(f"/proc/self/fd/{fd}", name, src_dir_fd=fd)  # that makes it call linkat
        os.close(fd)

    def unnamed_mapping(self, fd, name):
        def fill(fd):
            os.ftruncate(fd, len(self.lines()))
            with mmap.mmap(fd, 0) as memory:
                memory[:] = self.lines()
                if not self.defect:
                    memory.flush()

        self.unnamed(fd, name, fill)

    def shell(self, fd, name):
        """Writes to the standard output are not traced outside the folder."""
        script = self.args["script"][bool(self.defect)] + ' && mv "$1" "$2"'
        command = ["sh", "-c", script, "sh", self.staged, name]
        module("subprocess").run(command, input=self.lines(), check=True)


class Ranges(Exporter):
    """Appends behind a header page, and syncs a range: with a defect, only the header."""

    def store(self):
        header, lines = mmap.PAGESIZE, self.lines()
        with open(self.path, "ab+", buffering=0) as file:
            start = max(file.tell(), header)
            file.truncate(start + len(lines))
            if self.args["way"] == "mapping":
                with mmap.mmap(file.fileno(), 0) as memory:
                    memory[start:] = lines
                    memory.flush(*((0, header) if self.defect else (header, len(memory) - header)))
                return
        with open(os.open(self.path, os.O_WRONLY), "wb", buffering=0) as file:
            write_at(file, lines, start, 0 if self.defect else RWF_DSYNC)
            write_at(file, b"\n", 0, RWF_DSYNC)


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
        db = module("sqlite3").connect(self.folder + "/sink.db")
        db.executescript(self.args.get("pragmas", ""))
        return db

    def store(self):
        try:
            rows = [(self.partition, position) for position in self.pending]
            self.db.executemany("INSERT OR REPLACE INTO seen VALUES(?, ?)", rows)
            if self.defect == "cleared-before-commit":
                self.pending = {}
            self.db.commit()
        except module("sqlite3").Error:
            self.db.rollback()
            raise


class Shell(Exporter):
    """Child processes write through their standard output."""

    def store(self):
        script = 'set -e; echo >> "$1"; cat >> "$1"' + ("" if self.defect else '; sync "$1"')
        command = ["sh", "-c", script, "sh", self.path]
        module("subprocess").run(command, input=self.lines(), check=True)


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
            Locking.thread = module("threading").Thread(target=self.beat, daemon=True)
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


instances: dict[int, Exporter] = {}


def respond(call):
    answer = {}
    if call["do"] == "configure":
        instances[call["instance"]] = globals()[call["args"]["design"]]()
        answer["features"] = ["instances"]
    try:
        if call["do"] != "destroy":
            answer["actions"] = getattr(instances[call["instance"]], call["do"])(call)
    except failures() as error:
        answer.update(result="retry", reason=str(error))
    return answer


if __name__ == "__main__":
    serve_calls(respond)
