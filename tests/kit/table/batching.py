"""The life cycle that the exporters of this folder share. The argument `defect` switches on one
mistake; without it, they are correct. The argument `valueTypes` narrows their filter, and `batch`
is the number of records in a full batch.

A card starts them dozens of times, so they import little (see lib/lean.py)."""

import os
import sys

sys.path.append(os.path.dirname(os.path.dirname(os.path.abspath(__file__))))
import host  # type: ignore


class Batching:
    """A subclass has `store(records)`, which returns once they are durable, or raises."""

    def configure(self, call):
        self.args, self.partition = call.given["args"], call.given["partition"]
        self.defect = self.args.get("defect")
        self.batch = self.args.get("batch", 50)
        self.pending = {}
        self.failures = 0
        if self.defect != "expects-no-gaps":
            call.do("filter", recordTypes=["EVENT"], valueTypes=self.args.get("valueTypes"))

    def open(self, call):
        self.flushed_at = self.record_at = call.given["now"]
        self.last = None
        if self.defect == "misreads-metadata" and call.given["metadata"]:
            host.loads(call.given["metadata"])
        self.connect()
        if self.defect != "no-timer":
            call.do("schedule", timer=1, delayNs=host.SECOND)

    def connect(self):
        pass

    def disconnect(self):
        pass

    def is_new(self, record):
        return True

    def export(self, call):
        record, now = call.given["record"], call.given["now"]
        position = record["position"]
        if self.defect == "expects-no-gaps" and self.last not in (None, position - 1, position):
            raise ValueError(f"waiting for position {self.last + 1}")
        if len(self.pending) >= self.batch and self.defect != "bounded-buffer":
            self.make_room(call)
            if self.defect == "loses-record-after-batch":
                return
        if self.is_new(record):
            self.pending[position] = record
        self.last, self.record_at = position, now
        if self.defect == "bounded-buffer" and len(self.pending) > 10 * self.batch:
            del self.pending[min(self.pending)]
        if self.defect == "acks-from-memory":
            call.do("ack", position=position)
        if self.defect == "no-timer" and now - self.flushed_at >= 1000:
            self.flush(call)

    def make_room(self, call):
        if self.defect != "unbounded-buffer":
            self.flush(call)
        elif len(self.pending) % (100 * self.batch) == self.batch:
            self.try_flush(call)

    def timer(self, call):
        now = call.given["now"]
        call.do("schedule", timer=1, delayNs=host.SECOND)
        if self.defect == "idle-disconnect" and now - self.record_at > 3000:
            self.disconnect()
        if self.defect != "compares-clocks" or now - self.flushed_at >= 500:
            self.try_flush(call)

    def close(self, call):
        if self.defect != "no-flush-in-close":
            self.try_flush(call)
        if self.defect in ("no-flush-in-close", "close-ignores-failure") and self.pending:
            self.acknowledge(call)
        self.disconnect()

    def try_flush(self, call):
        try:
            self.flush(call)
        except Exception as error:
            call.do("log", level="warning", text=f"flush failed: {error!r}"[:300])

    def flush(self, call):
        if not self.pending:
            return
        if self.defect == "acks-before-commit":
            call.now("ack", position=max(self.pending))
        try:
            self.store(list(self.pending.values()))
        except Exception:
            self.failures += 1
            retries = {"drops-failed-batch": 0, "retries-once": 1, "retries-100-times": 100}
            if self.failures <= retries.get(self.defect, self.failures):
                raise
        self.acknowledge(call)

    def acknowledge(self, call):
        progress = {"position": max(self.pending)}
        text = str(progress) if self.defect == "misreads-metadata" else host.dumps(progress)
        call.do("ack", position=max(self.pending), metadata=text)
        self.pending, self.failures, self.flushed_at = {}, 0, call.given["now"]
