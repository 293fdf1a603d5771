"""Sends batches to an HTTP service through a pool. `args.defect` names what an error leaks."""

import http.client
import json
import queue
import subprocess
import threading
import urllib.parse

from host import SECOND, serve

POOL_SIZES = {"none": 50, "large": 100, "connection": 1000}


class Pooling:
    def configure(self, call):
        self.defect = call.given["args"]["defect"]
        self.address = urllib.parse.urlsplit(call.given["args"]["url"]).netloc

    def open(self, call):
        self.batch, self.position, self.lost = [], 0, []
        self.closed = threading.Event()
        self.pool = queue.Queue()
        for _ in range(POOL_SIZES.get(self.defect, 10)):
            self.pool.put(http.client.HTTPConnection(self.address, timeout=10))
        self.connection = self.pool.get()
        call.do("schedule", timer=1, delayNs=SECOND)

    def export(self, call):
        if len(self.batch) >= 500:
            raise OverflowError("the buffer is full")
        self.batch.append(call.given["record"])
        self.position = call.given["record"]["position"]

    def borrow(self):
        if self.pool.empty():
            if self.defect == "pool-in-real-time":  # no clock jumps while a child runs
                subprocess.run(["sleep", "1"], check=True)
            raise TimeoutError("the pool has no connection")
        return self.pool.get()

    def give_back(self, connection):
        """The next attempt takes another one, so that even a correct pool fills with the errors."""
        if self.defect in ("connection", "pool", "pool-in-real-time"):
            self.lost.append(connection)
        else:
            self.pool.put(connection)
        if self.defect == "thread":
            threading.Thread(target=self.closed.wait, daemon=True).start()

    def flush(self):
        self.connection = self.connection or self.borrow()
        body = "".join(json.dumps(record) + "\n" for record in self.batch)
        try:
            self.connection.request("POST", "/records", body.encode())
            response = self.connection.getresponse()
            response.read()
        except (OSError, http.client.HTTPException) as error:
            self.connection.close()
            raise OSError(error) from error
        if response.status >= 300:
            self.give_back(self.connection)
            self.connection = None
            raise OSError(f"status {response.status}")

    def timer(self, call):
        call.do("schedule", timer=1, delayNs=SECOND)
        try:
            if self.batch:
                self.flush()
                self.batch.clear()
                call.do("ack", position=self.position)
        except OSError as error:
            call.do("log", level="warning", text=f"the flush failed: {error}")

    def close(self, call):
        self.closed.set()


serve(Pooling)
