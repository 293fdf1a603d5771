"""Short conversations with Kafka, each with a preparation and an attempt that may fail.

As a program, it is an exporter that holds one at its first record. Args: `kind` (a class of this
file), `arguments` for it, and `out`, a file for the outcome."""

import contextlib
import socket
import struct
import sys
import time
from pathlib import Path

from kafka_producers import LIBRARIES

sys.path.append(str(Path(__file__).resolve().parents[1] / "kit"))
import host  # type: ignore

API_VERSIONS, FIND_COORDINATOR, INIT_PRODUCER, ADD_PARTITIONS, END_TXN = 18, 10, 22, 24, 26
NOT_READY = (14, 15, 16, 51)


class Write:
    """Writes "first", and then attempts to write "second" to that many partitions."""

    def __init__(self, address, topic, library, partitions, settings):
        once = {"retries": 0, "enable.idempotence": False, "linger.ms": 200, "acks": -1}
        self.producer = LIBRARIES[library]({"bootstrap.servers": address, **once, **settings})
        self.topic, self.partitions = topic, partitions
        assert self.write(b"first", 1) == [None]

    def write(self, value, partitions):
        results = [self.producer.send(self.topic, index, value) for index in range(partitions)]
        time.sleep(0.05)  # the batches are to leave together
        self.producer.flush()
        return sorted((result[0] for result in results), key=str)

    def attempt(self):
        with contextlib.closing(self.producer):
            return self.write(b"second", self.partitions)


def string(text):
    return struct.pack(">h", len(text)) + text.encode()


class Login:
    """Client libraries hide the errors of this and the next class, so these use a socket."""

    def __init__(self, address, source=""):
        name, port = address.split(":")
        self.socket = socket.create_connection((name, int(port)), 60, (source, 0))

    def ask(self, api, body=b"", version=0):
        request = struct.pack(">hhih", api, version, 1, 0) + body
        self.socket.sendall(struct.pack(">i", len(request)) + request)
        with contextlib.suppress(ConnectionResetError):
            if length := self.socket.recv(4, socket.MSG_WAITALL):
                return self.socket.recv(int.from_bytes(length, "big"), socket.MSG_WAITALL)[4:]
        return None

    def attempt(self):
        return "closed" if self.ask(API_VERSIONS) is None else "open"


class Commit(Login):
    """Opens a transaction, and attempts to commit it."""

    def __init__(self, address, topic):
        super().__init__(address)
        self.ask(FIND_COORDINATOR, string(topic) + b"\1", 1)  # it creates the coordinator
        ids = self.insist(INIT_PRODUCER, string(topic) + struct.pack(">i", 600_000), slice(4, 6))
        self.producer = string(topic) + ids[6:16]
        partitions = struct.pack(">i", 1) + string(topic) + struct.pack(">ii", 1, 0)
        self.insist(ADD_PARTITIONS, self.producer + partitions, slice(-2, None))

    def insist(self, api, body, error_at):
        for _ in range(1000):
            response = self.ask(api, body)
            if (error := int.from_bytes(response[error_at], "big")) not in NOT_READY:
                break
            time.sleep(0.05)
        assert error == 0, error
        return response

    def attempt(self):
        response = self.ask(END_TXN, self.producer + b"\1")
        return "closed" if response is None else int.from_bytes(response[4:], "big")

    def abort(self):
        """This fails if the commit has taken effect."""
        self.insist(END_TXN, self.producer + b"\0", slice(4, 6))


class FailedCommit(Commit):
    def attempt(self):
        error = super().attempt()
        self.abort()
        return error


class Exporter:
    is_done = False

    def configure(self, call):
        self.args = call.given["args"]

    def export(self, call):
        if not self.is_done:
            self.is_done = True
            outcome = globals()[self.args["kind"]](*self.args["arguments"]).attempt()
            Path(self.args["out"]).write_text(repr(outcome))
        call.do("ack", position=call.given["record"]["position"])

    def open(self, call):
        pass

    close = open


if __name__ == "__main__":
    host.serve(Exporter)
