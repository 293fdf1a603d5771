#!/usr/bin/env python3
"""Stores each record in Redis at once. Args: `url`, and optionally:

design      another layout, for events only: streams, keys or colliding
types       the value types whose events it asks for; by default, it gets all records
advertised  a host; after a failure, it tries the port that the server advertises on that host
always      it writes only to that address
swallows    a defect: it ignores a failure of that attempt"""

import sys

sys.path += [f"{sys.path[0]}/../{name}" for name in ("kit", "lib")]
import host  # type: ignore
from lean import Url, dumps  # type: ignore
from redis_client import Connection, command  # type: ignore

TYPE_CHECKING = False  # each run starts this program several times, so it imports little
if TYPE_CHECKING:
    from typing import Any


def write_for(design: str, record: dict[str, Any]) -> list[str]:
    if design == "colliding":  # a defect: partitions overwrite each other
        return ["HSET", "steps", str(record["position"]), f"{record['key']} {record['intent']}"]
    if design == "keys":
        return ["SET", f"event:{record['partitionId']}:{record['position']}", dumps(record)]
    if design == "streams":
        short = {name[:3]: record[name] for name in ("partitionId", "position", "key", "value")}
        return ["XADD", f"events:{record['valueType']}", "*", "record", dumps(short)]
    return ["HSET", "events", f"{record['partitionId']}-{record['position']}", dumps(record)]


class Client:
    def __init__(self, address: tuple[str, int], password: str) -> None:
        self.address, self.password = address, password
        self.connection: Any = None

    def ask(self, *words: str) -> str:
        try:
            if self.connection is None:
                self.connection = Connection(self.address, 2)
                self.ask("AUTH", self.password)
            self.connection.socket.sendall(command(*words))
            reply = self.connection.read()
        except OSError as error:
            reply = f"-{error}"
        if not isinstance(reply, str) or reply.startswith("-"):
            self.connection = None
            raise ConnectionError(reply)
        return reply


class Exporter:
    def configure(self, call: Any) -> None:
        self.args = call.given["args"]
        print("connecting to", self.args["url"])
        if "types" in self.args:
            call.do("filter", recordTypes=["EVENT"], valueTypes=self.args["types"])

    def open(self, _: Any) -> None:
        url = Url(self.args["url"])
        self.first = self.second = Client((url.host, url.port), url.password)
        if "advertised" in self.args:
            port = self.first.ask("INFO", "server").split("tcp_port:")[1].split()[0]
            self.second = Client((self.args["advertised"], int(port)), url.password)

    def export(self, call: Any) -> None:
        record = call.given["record"]
        if record["recordType"] == "EVENT" or "design" not in self.args:
            self.store(write_for(self.args.get("design"), record))
        call.do("ack", position=record["position"])

    def store(self, words: list[str]) -> None:
        try:
            (self.second if self.args.get("always") else self.first).ask(*words)
        except OSError:
            try:
                self.second.ask(*words)
            except OSError:
                if not self.args.get("swallows"):
                    raise

    def close(self, _: Any) -> None:
        pass


if __name__ == "__main__":
    host.serve(Exporter)
