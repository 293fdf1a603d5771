"""Appends events to one Redis stream per partition.

The entry's ID is the position, so Redis rejects repeats.
The argument `defect` switches on a mistake, or several joined by `+`."""

import json
import socket

import host


class ResponseError(OSError):
    """The server has rejected a command."""


class Client:
    """Connects when needed, and never retries."""

    def __init__(self, address):
        self.address = address
        self.connection = self.replies = None

    def close(self):
        if self.connection:
            self.replies.close()
            self.connection.close()
            self.connection = None

    def pipeline(self, commands):
        """Returns the reply to each command; that of a rejected one is a ResponseError."""
        parts = []
        for words in commands:
            parts.append(f"*{len(words)}\r\n")
            parts += [f"${len(word.encode())}\r\n{word}\r\n" for word in words]
        try:
            if not self.connection:
                self.connection = socket.create_connection(self.address, 2)
                self.connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
                self.replies = self.connection.makefile("rb")
            self.connection.sendall("".join(parts).encode())
            return [self.read() for _ in commands]
        except OSError:
            self.close()
            raise

    def transaction(self, commands):
        replies = self.pipeline([["MULTI"], *commands, ["EXEC"]])
        for reply in replies:
            if isinstance(reply, ResponseError):
                raise reply
        return replies[-1]

    def read(self):
        line = self.replies.readline()
        if not line.endswith(b"\r\n"):
            raise ConnectionError("closed by the server")
        kind, text = line[:1], line[1:-2].decode()
        if kind == b"*":
            return [self.read() for _ in range(int(text))]
        if kind == b"$":
            return self.read_bytes(int(text))
        return ResponseError(text) if kind == b"-" else text

    def read_bytes(self, size):
        data = self.replies.read(size + 2)
        if len(data) < size + 2:
            raise ConnectionError("closed by the server")
        return data[:size]


class Streams:
    client = None

    def configure(self, call):
        self.args = call.given["args"]
        self.defects = self.args.get("defect", "").split("+")
        self.stream = f"zeebe:{call.given['partition']}"
        self.pending = {}
        call.do("filter", recordTypes=["EVENT"], valueTypes=self.args.get("valueTypes"))

    def open(self, call):
        self.client = Client((self.args["host"], int(self.args["port"])))
        self.flushed_at = call.given["now"]
        if self.args.get("deleteOld") or "trim-on-open" in self.defects:
            oldest = max(call.given["position"], 0)
            self.client.transaction([["XTRIM", self.stream, "MINID", str(oldest)]])
        if "idle-no-flush" not in self.defects:
            call.do("schedule", timer=1, delayNs=host.SECOND)

    def export(self, call):
        record = call.given["record"]
        self.pending[record["position"]] = record
        if len(self.pending) >= self.args["batch"] or call.given["now"] - self.flushed_at >= 1000:
            self.flush(call)

    def timer(self, call):
        call.do("schedule", timer=1, delayNs=host.SECOND)
        self.try_flush(call)

    def close(self, call):
        self.try_flush(call)
        if self.client or "close-unopened" in self.defects:
            self.client.close()

    def try_flush(self, call):
        try:
            self.flush(call)
        except OSError as error:
            call.do("log", level="warning", text=f"flush failed: {error}"[:300])

    def flush(self, call):
        if not self.pending:
            return
        try:
            self.write()
        except ResponseError:
            # After a failover, this connection may lead to a replica.
            if "readonly-stuck" not in self.defects:
                self.client.close()
            raise
        call.do("ack", position=max(self.pending))
        self.pending = {}
        self.flushed_at = call.given["now"]

    def write(self):
        commands = []
        for position, record in self.pending.items():
            entry = f"{position}-0"
            if "timestamp-id" in self.defects:
                entry = f"{record['timestamp']}-{position}"
            commands.append(["XADD", self.stream, entry, "record", json.dumps(record)])
        if "oom-ignored" in self.defects:
            self.client.pipeline(commands)
            return
        for reply in self.client.transaction(commands):
            if isinstance(reply, ResponseError) and "equal or smaller" not in str(reply):
                raise reply


host.serve(Streams)
