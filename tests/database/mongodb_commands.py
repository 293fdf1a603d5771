"""Stores jobs in MongoDB without a login. It starts ten times as fast as an exporter with PyMongo.

Args: `url`, and `first`: pairs of a database and a command that it sends after connecting, and
which may fail. A command is a list of pairs, because its first key is its name."""

import sys

sys.path += [f"{sys.path[0]}/../{name}" for name in ("kit", "lib")]
import host  # type: ignore
from lean import Stream, Url  # type: ignore

OP_MSG = 2013
OK = b"\x01ok\0" + bytes(6) + b"\xf0\x3f"  # the double 1.0
COLUMNS = ("partitionId", "position", "valueType", "intent")


def integer(value, size=4):
    return value.to_bytes(size, "little", signed=True)


def typed(value):
    """The BSON type of a value, and its bytes."""
    if isinstance(value, bool):
        return 0x08, bytes([value])
    if isinstance(value, int):
        return (0x10, integer(value)) if abs(value) < 2**31 else (0x12, integer(value, 8))
    if isinstance(value, str):
        return 0x02, integer(len(value.encode()) + 1) + value.encode() + b"\0"
    is_list = isinstance(value, list)
    body = b""
    for name, member in enumerate(value) if is_list else value.items():
        kind, data = typed(member)
        body += bytes([kind]) + f"{name}\0".encode() + data
    return 0x04 if is_list else 0x03, integer(len(body) + 5) + body + b"\0"


class Exporter:
    stream = None

    def configure(self, call):
        self.args, self.pending = call.given["args"], {}
        call.do("filter", recordTypes=["EVENT"], valueTypes=["JOB"])

    def succeeds(self, database, command):
        body = bytes(5) + typed(command | {"$db": database})[1]  # no flags, and one section
        self.stream.sendall(b"".join(map(integer, (len(body) + 16, 1, 0, OP_MSG))) + body)
        length = self.stream.read(4)
        if not length:
            raise ConnectionError("closed by the server")
        reply = self.stream.read(int.from_bytes(length, "little") - 4)
        return OK in reply and b"writeErrors" not in reply

    def open(self, call):
        self.url = Url(self.args["url"])
        self.stream = Stream(self.url.host, self.url.port, 60)
        self.succeeds("admin", {"hello": 1})
        for database, command in self.args.get("first", []):
            self.succeeds(database, dict(command))
        call.do("schedule", timer=1, delayNs=host.SECOND)

    def export(self, call):
        record = call.given["record"]
        self.pending[record["position"]] = {name: record[name] for name in COLUMNS}

    def timer(self, call):
        call.do("schedule", timer=1, delayNs=host.SECOND)
        updates = [
            {"q": {"_id": f"{row['partitionId']}-{position}"}, "u": row, "upsert": True}
            for position, row in self.pending.items()
        ]
        if updates and self.succeeds(self.url.database, {"update": "records", "updates": updates}):
            call.do("ack", position=max(self.pending))
            self.pending.clear()

    def close(self, _):
        if self.stream:
            self.stream.close()


host.serve(Exporter)
