"""Sends batches to an HTTP service, and gets stuck in the way that `args.defect` names."""

import json
import queue
import threading
lazy import urllib.request

from host import SECOND, serve

# These retry ten times a second, and fail for so long.
QUICK = {"quick-retries": float("inf"), "recovers-late": 240 * SECOND, "counts-ticks": 0}
PAUSED_TICKS = 2000


class Stalling:
    def configure(self, call):
        self.args = call.given["args"]
        self.defect = self.args["defect"]
        if "types" in self.args:
            call.do("filter", recordTypes=["EVENT"], valueTypes=self.args["types"])

    def open(self, call):
        self.batch, self.seen, self.stored = {}, 0, 0
        self.pause = PAUSED_TICKS if self.defect == "counts-ticks" else 0
        self.opened = call.given["now"]
        self.lock, self.work = threading.Lock(), queue.Queue()
        if self.defect.startswith("thread"):
            threading.Thread(target=self.confirm, name="confirmer", daemon=True).start()
        call.do("schedule", timer=1, delayNs=SECOND)

    def export(self, call):
        record = call.given["record"]
        if len(self.batch) >= 100:
            raise OverflowError("the buffer is full")
        if self.defect == "slow-rejection" and record["position"] == 30:
            raise ValueError("too large")
        if self.defect == "spins":
            self.spin()
        self.batch[record["position"]] = record
        self.seen = record["position"]

    def spin(self):
        while not self.batch:
            self.seen += 1

    def encode(self, record):
        value = record["value"]
        if self.defect == "due-date" and len(str(value.get("dueDate"))) > 20:
            raise ValueError("too long for its column")
        if self.defect == "nul" and "\0" in value.get("errorMessage", ""):
            raise ValueError(f"cannot store it with {self.args['password']}")
        return json.dumps(record) + "\n"

    def flush(self):
        if self.defect == "discards":
            self.batch.clear()
        if self.batch and self.defect in QUICK and self.elapsed < QUICK[self.defect]:
            urllib.request.urlopen(self.args["url"] + "/records", b"", 10).close()
            raise ValueError("the circuit is open")
        if self.batch and self.pause > 0:
            self.pause -= 1
            raise ValueError("the circuit is open")
        if self.defect == "large-batch" and len(self.batch) > 20:
            raise ValueError("too many parameters")
        if body := "".join(map(self.encode, self.batch.values())):
            urllib.request.urlopen(self.args["url"] + "/records", body.encode(), 10).close()
        self.batch.clear()

    def confirm(self):
        while True:
            position = self.work.get()
            if self.defect == "thread-dies" and position > 100:
                raise KeyError(position)
            if self.defect == "thread-waits":
                self.lock.acquire()
            self.stored = position

    def timer(self, call):
        self.elapsed = (call.given["now"] - self.opened) * SECOND // 1000
        if self.defect == "slow-rejection":
            call.do("spend", ns=50 * SECOND)
        try:
            self.flush()
        except (OSError, ValueError) as error:
            call.do("log", level="warning", text=f"the flush failed: {error}")
            if self.defect == "no-task":
                return
            if self.defect == "drops":
                self.batch.clear()
        if self.defect.startswith("thread"):
            self.work.put(self.seen)
        elif not self.batch:
            self.stored = self.seen
        if self.stored > 0:
            call.do("ack", position=self.stored)
        call.do("schedule", timer=1, delayNs=SECOND // 10 if self.defect in QUICK else SECOND)

    def close(self, call):
        pass


serve(Stalling)
