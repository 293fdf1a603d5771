"""Appends records to a stream or a list of Redis, in one transaction for each batch."""

import contextlib
import json
import os
import socket

from batching import Batching, host


def random_id():
    return os.urandom(16).hex()


class Queue(Batching):
    """`command` is XADD, RPUSH or LPUSH. With `signals`, each batch also adds an empty message.

    With `ids`, each entry of a stream has a random ID. `heartbeats` are empty, and timed."""

    unsent = ()

    def message(self, record):
        is_unknown = record["valueType"] == "VARIABLE"
        if self.defect == "empty-envelope":
            return json.dumps({"source": "zeebe", "data": {} if is_unknown else record})
        if self.defect == "all-empty" or (self.defect == "empty-message" and is_unknown):
            return ""
        return json.dumps(record)

    def commands(self, records):
        name = self.args["command"]
        head = [name, "events", "*", "record"] if name == "XADD" else [name, "events"]
        if self.args.get("signals"):
            records = [record for record in records if record["valueType"] != "VARIABLE"]
            yield ["RPUSH", "signals", ""]
        if self.defect == "sends-newest-first":
            records = records[::-1]
        for record in records:
            ids = ["id", random_id()] if self.args.get("ids") else []
            yield [*head, self.message(record), *ids]

    def store(self, records):
        commands = list(self.commands(records))
        if self.defect == "keeps-body-after-failure":
            commands = self.unsent = [*self.unsent, *commands]
        if self.defect == "retries-newest-first" and self.failures:
            commands.reverse()
        self.send([["MULTI"], *commands, ["EXEC"], ["QUIT"]])
        self.unsent = ()

    def timer(self, call):
        super().timer(call)
        if self.args.get("heartbeats"):
            with contextlib.suppress(OSError):
                self.send([["XADD", "alive", "*", "note", "", "id", random_id()], ["QUIT"]])

    def send(self, commands):
        parts = []
        for words in commands:
            parts.append(f"*{len(words)}\r\n")
            parts += [f"${len(word)}\r\n{word}\r\n" for word in words]
        with socket.create_connection((self.args["host"], int(self.args["port"])), 2) as server:
            server.sendall("".join(parts).encode())
            replies = server.makefile("rb").read()
        if b"\n-" in replies or not replies.endswith(b"\n+OK\r\n"):
            raise ConnectionError("the transaction has failed")


host.serve(Queue)
