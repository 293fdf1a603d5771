"""Hands records to a thread that sends them on its own timer, as bulk clients do.

drops  a defect: a batch that has failed is not sent again
waits  its timer waits for a request in progress, as if the two threads shared a lock
ticks  a file that gets a byte for each of those timer calls
"""

import os
import sys
import threading

sys.path.append(f"{os.path.dirname(os.path.abspath(__file__))}/../sixth_set")
from batch_host import bulk, host  # type: ignore


class Ingester:
    def configure(self, call):
        self.args, self.pending, self.stored = call.given["args"], [], 0
        self.is_closed, self.sending = threading.Event(), threading.Lock()
        call.do("filter", recordTypes=["EVENT"], valueTypes=["JOB"])

    def open(self, call):
        threading.Thread(target=self.keep_sending, daemon=True).start()
        call.do("schedule", timer=1, delayNs=host.SECOND)

    def keep_sending(self):
        while not self.is_closed.wait(self.args["interval"]):
            with self.sending:
                self.flush()

    def flush(self):
        if batch := self.pending[:]:
            try:
                self.send(batch)
            except OSError:
                if not self.args.get("drops"):
                    return
            del self.pending[: len(batch)]
            self.stored = batch[-1]["position"]

    def send(self, batch):
        lines = []
        for record in batch:
            place = {"_index": "records", "_id": f"{record['partitionId']}-{record['position']}"}
            lines += [{"index": place}, record]
        if bulk(self.args["url"], lines)["errors"]:
            raise OSError("an item has failed")

    def export(self, call):
        self.pending.append(call.given["record"])

    def timer(self, call):
        call.do("schedule", timer=1, delayNs=host.SECOND)
        if self.args.get("waits"):
            with self.sending, open(self.args["ticks"], "a") as ticks:
                ticks.write(".")
        if self.stored:
            call.do("ack", position=self.stored)

    def close(self, call):
        self.is_closed.set()


host.serve(Ingester)
