"""Posts batches to an HTTP service, and retries as its arguments say.

by        who retries: a `thread`, a `timer`, a loop in the `call`, or the `broker`
first     the first pause in seconds; each is twice as long as the one before, up to `cap`
at_once   further attempts without a pause, which many libraries make
restarts  each record restarts the timer that flushes after two seconds
"""

import http.client
import json
import threading
import time
import urllib.parse

from host import SECOND, Call, serve

FLUSH, POLL = 1, 2


class Retrying:
    def configure(self, call: Call) -> None:
        self.args = call.given["args"]
        self.by = self.args["by"]
        call.do("filter", recordTypes=["EVENT"], valueTypes=["JOB"])

    def open(self, call: Call) -> None:
        self.batch: list[dict] = []
        self.stored = self.acknowledged = 0
        self.pause = 0.0
        self.is_scheduled = False
        self.closed, self.has_work = threading.Event(), threading.Event()
        if self.by == "thread":
            threading.Thread(target=self.work, daemon=True).start()
            call.do("schedule", timer=POLL, delayNs=SECOND)

    def post(self, records: list[dict]) -> bool:
        address = urllib.parse.urlsplit(self.args["url"]).netloc
        connection = http.client.HTTPConnection(address, timeout=10)
        try:
            body = "".join(json.dumps(each) + "\n" for each in records)
            connection.request("POST", "/records", body.encode())
            return connection.getresponse().status < 300
        except (OSError, http.client.HTTPException):
            return False
        finally:
            connection.close()

    def flush(self) -> bool:
        records = self.batch[:]
        if not any(self.post(records) for _ in range(1 + self.args.get("at_once", 0))):
            self.pause = min(2 * self.pause or self.args["first"], self.args.get("cap", 1e9))
            return False
        del self.batch[: len(records)]
        self.stored, self.pause = records[-1]["position"], 0
        return True

    def work(self) -> None:
        while self.has_work.wait() and not self.closed.is_set():
            self.has_work.clear()
            while self.batch and not self.closed.is_set():
                if not self.flush() and self.pause:
                    self.closed.wait(self.pause)

    def acknowledge(self, call: Call) -> None:
        if self.stored > self.acknowledged:
            self.acknowledged = self.stored
            call.do("ack", position=self.acknowledged)

    def export(self, call: Call) -> None:
        self.batch.append(call.given["record"])
        self.has_work.set()
        if self.by == "broker" and not self.flush():
            self.batch.clear()
            raise OSError("the sink is down")
        while self.by == "call" and not self.flush():
            time.sleep(self.pause)
        if self.by == "timer" and (self.args.get("restarts") or not self.is_scheduled):
            self.is_scheduled = True
            call.do("schedule", timer=FLUSH, delayNs=2 * SECOND)
        self.acknowledge(call)

    def timer(self, call: Call) -> None:
        if call.given["timer"] == POLL:
            call.do("schedule", timer=POLL, delayNs=SECOND)
        elif self.flush():
            self.is_scheduled = False
        else:
            call.do("schedule", timer=FLUSH, delayNs=int(self.pause * SECOND))
        self.acknowledge(call)

    def close(self, call: Call) -> None:
        self.closed.set()
        self.has_work.set()


serve(Retrying)
