#!/usr/bin/env python3
"""A small, complete exporter in Python: copy it and change `store`. The manual has the rules.

It stores each event as a JSON document in Waggle's sink, a batch at a time, and acknowledges a
batch once that is durable."""

import json
import sys
from typing import Any

Json = dict[str, Any]
FLUSH_TIMER = 1
FLUSH_AFTER_NS = 1_000_000_000
MOST_QUEUED = 1 << 16  # bytes of documents that share a line, which has at most 16 MiB


class Call:
    """One call from Waggle, and the actions that the exporter requests during it."""

    def __init__(self, line: bytes) -> None:
        self.given: Json = json.loads(line)
        self.actions: list[Json] = []

    def do(self, action: str, **keys: object) -> None:
        self.actions.append({"do": action, **keys})

    def answer(self, **keys: object) -> None:
        line = json.dumps({"call": self.given["call"], "actions": self.actions, **keys})
        print(line, file=sys.__stdout__, flush=True)
        self.actions = []

    def succeeds(self) -> bool:
        """Asks Waggle to run the queued actions; returns whether all succeeded."""
        self.answer()
        return all(result == "ok" for result in json.loads(sys.stdin.buffer.readline())["results"])


class Exporter:
    """One instance per partition. An exception fails the call, and the record is redelivered."""

    def __init__(self) -> None:
        self.batch = 1
        self.pending: dict[int, Json] = {}  # by position, because a record may be redelivered

    def configure(self, call: Call) -> None:
        self.batch = call.given["args"].get("batch", 1)
        if not isinstance(self.batch, int) or not 1 <= self.batch <= 1000:
            raise ValueError("batch: expected a number from 1 to 1000")
        call.do("filter", recordTypes=["EVENT"], valueTypes=None)

    def open(self, call: Call) -> None:
        """On the leader, before the first record: connect to your sink here."""

    def export(self, call: Call) -> None:
        record = call.given["record"]
        if not self.pending:  # start a timer, so that an incomplete batch is flushed too
            call.do("schedule", timer=FLUSH_TIMER, delayNs=FLUSH_AFTER_NS)
        self.pending[record["position"]] = record
        if len(self.pending) >= self.batch:
            self.flush(call)

    def timer(self, call: Call) -> None:
        try:
            self.flush(call)
        except OSError as error:  # a failed timer would restart all exporters of the partition
            call.do("log", level="warning", text=str(error))
            call.do("schedule", timer=FLUSH_TIMER, delayNs=FLUSH_AFTER_NS)

    def close(self, call: Call) -> None:
        self.flush(call)

    def purge(self, call: Call) -> None:
        """Since Zeebe 8.8: deletes the records of all partitions. `open` is not called first."""
        call.do("clear")

    def flush(self, call: Call) -> None:
        if self.pending:
            self.store(call)
            call.do("ack", position=max(self.pending))
            self.pending.clear()

    def store(self, call: Call) -> None:
        """Returns when the pending records are durable."""
        queued = 0
        for position, record in self.pending.items():
            document = json.dumps(record)
            call.do("put", position=position, document=document)
            queued += len(document)
            if queued > MOST_QUEUED:
                queued = 0
                if not call.succeeds():
                    raise OSError("the sink is unavailable")
        call.do("flush")
        if not call.succeeds():
            raise OSError("the sink is unavailable")


def main() -> None:
    sys.stdout = sys.stderr  # print() must not corrupt the protocol
    exporters: dict[int, Exporter] = {}
    for line in sys.stdin.buffer:
        call = Call(line)
        what, instance = call.given["do"], call.given["instance"]
        outcome: Json = {"result": "ok"}
        if what == "configure":
            exporters[instance] = Exporter()
            outcome["features"] = ["instances", "purge"]
        try:
            if what == "destroy":
                del exporters[instance]
            else:
                getattr(exporters[instance], what)(call)
        except Exception as error:
            outcome.update(result="retry", reason=f"{type(error).__name__}: {error}")
        call.answer(**outcome)


if __name__ == "__main__":
    main()
