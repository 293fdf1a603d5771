#!/usr/bin/env python3
"""An exporter for tests that appends `partition position` to a Redis list, a batch at a time.

usage: redis_exporter.py HOST, with the port in SINK_PORT. Args:
  key         of the list
  design      sync (default); retrying: retries inside the call; threaded: sends from a thread
  timeout     real seconds for each socket operation
  pause       seconds after a failure in which it does not reconnect
  slow_failure  real seconds that a failed batch takes
  linger      real seconds that the thread waits before each batch
  locks       timer calls wait until the thread's current batch is stored
  stalls      the numbers of the batches before which the thread stands still for a second
  resumes_at  after its first batch, the thread stands still until there were this many timer calls
  stores_every  N: stores one batch at a time, N timer calls after the last
  gaps        a file that gets, for each acknowledgement, the number of timer calls since the last
  batch       the most records in one request
  password    sent with ECHO first, so that tests can look for it in reports
  opens_directly  a port to which it opens a second connection, as to an advertised address
  writes_directly  a port to which it sends each batch, after a PING through the proxy
  held_up     seconds for which it is stopped before its first timeout takes effect
  remembers   a folder; a record that no earlier run has noted there costs a further request
  bug         no-timeout, acks-without-response, loses-next-on-timeout, drops-batch-on-timeout,
              purges-nothing"""

import collections
import contextlib
import os
import socket
import sys
import threading
import time

sys.path.append(f"{sys.path[0]}/../kit")
import host  # type: ignore

BATCH = 20
STALL = 1
TIMER = {"do": "schedule", "timer": 1, "delayNs": 1_000_000_000}


class Exporter:
    def __init__(self, args, partition):
        self.args, self.partition, self.bug = args, partition, args.get("bug")
        self.design = args.get("design", "sync")
        self.queue = collections.deque()
        self.connection = None
        self.reconnects_at = 0.0
        self.accepted = self.stored = self.acknowledged = -1
        self.is_open = False
        self.new_records = self.batches = self.timers = self.all_timers = 0
        self.sending = threading.Lock() if args.get("locks") else contextlib.nullcontext()

    def remember(self, record):
        name = f"{self.partition}-{record['position']}-{record['timestamp']}"
        with contextlib.suppress(FileExistsError):
            os.mkdir(os.path.join(self.args["remembers"], name))
            self.new_records += 1

    def send(self, *words):
        parts = [f"*{len(words)}\r\n"] + [f"${len(word.encode())}\r\n{word}\r\n" for word in words]
        self.connection.sendall("".join(parts).encode())

    def receive(self):
        if self.bug != "acks-without-response" and self.connection.recv(4096)[:1] in (b"", b"-"):
            raise ConnectionError("closed or rejected by the server")

    def connect(self):
        timeout = None if self.bug == "no-timeout" else self.args["timeout"]
        self.connection = socket.create_connection((sys.argv[1], os.environ["SINK_PORT"]), timeout)
        self.connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        if "opens_directly" in self.args:
            self.direct = socket.create_connection((sys.argv[1], self.args["opens_directly"]))
        if "password" in self.args:
            self.send("ECHO", self.args["password"])
            self.receive()

    def store_directly(self, batch):
        with contextlib.suppress(OSError):
            self.connect()
            with self.connection:
                self.send("PING")
                self.receive()
        self.connection = socket.create_connection((sys.argv[1], self.args["writes_directly"]))
        with self.connection:
            self.send("RPUSH", self.args["key"], *(f"{self.partition} {one}" for one in batch))
            self.receive()

    def store_batch(self):
        if time.monotonic() < self.reconnects_at:
            raise ConnectionError("not connected")
        most = self.args.get("batch", BATCH)
        batch = [self.queue[i] for i in range(min(most, len(self.queue)))]
        try:
            if "writes_directly" in self.args:
                self.store_directly(batch)
            else:
                if self.connection is None:
                    self.connect()
                while self.new_records > 0:
                    self.new_records -= 1
                    self.send("PING")
                    self.receive()
                self.send("RPUSH", self.args["key"], *(f"{self.partition} {one}" for one in batch))
                self.receive()
        except OSError as error:
            is_timeout = isinstance(error, TimeoutError)
            if is_timeout and "held_up" in self.args:
                os.system(f"kill -STOP $PPID; sleep {self.args.pop('held_up')}; kill -CONT $PPID")
            if self.bug == "loses-next-on-timeout" and is_timeout and len(self.queue) > BATCH:
                del self.queue[BATCH]
            if self.bug == "drops-batch-on-timeout" and is_timeout:
                self.queue.clear()
            if self.connection is not None:
                self.connection.close()
            self.connection = None
            time.sleep(self.args.get("slow_failure", 0))
            self.reconnects_at = time.monotonic() + self.args.get("pause", 0)
            raise
        for _ in batch:
            self.stored = self.queue.popleft()

    def is_held(self):
        return self.batches > 0 and self.all_timers < self.args.get("resumes_at", 0)

    def wait_if_resuming(self):
        """The stall then ends at the same virtual time on a busy machine."""
        is_resuming = self.all_timers == self.args.get("resumes_at")
        while is_resuming and self.queue and self.stored == self.acknowledged:
            time.sleep(0.001)

    def send_in_background(self):
        while self.is_open:
            with contextlib.suppress(OSError):
                while self.queue and not self.is_held():
                    self.batches += 1
                    stalls = self.batches in self.args.get("stalls", ())
                    time.sleep(STALL if stalls else self.args.get("linger", 0))
                    with self.sending:
                        self.store_batch()
            time.sleep(0.005)

    def flush(self):
        if "stores_every" in self.args:
            if self.queue and self.timers >= self.args["stores_every"]:
                self.store_batch()
            return
        while self.queue and self.design != "threaded":
            try:
                self.store_batch()
            except OSError:
                if self.design != "retrying":
                    raise

    def handle(self, call):
        if call["do"] == "open" and not self.is_open:
            self.is_open = True
            if self.design == "threaded":
                threading.Thread(target=self.send_in_background, daemon=True).start()
        elif call["do"] == "export":
            if call["record"]["position"] > self.accepted:
                self.accepted = call["record"]["position"]
                self.queue.append(self.accepted)
            if "remembers" in self.args:
                self.remember(call["record"])
            if len(self.queue) >= BATCH:
                self.flush()
        elif call["do"] == "timer":
            self.timers += 1
            self.all_timers += 1
            self.wait_if_resuming()
            with self.sending, contextlib.suppress(OSError):
                self.flush()
        elif call["do"] == "purge":
            self.connect()
            self.send("PING" if self.bug == "purges-nothing" else "DEL", self.args["key"])
            self.receive()
        elif call["do"] in ("close", "destroy"):
            self.is_open = False

    def note_gap(self):
        if "gaps" in self.args:
            with open(self.args["gaps"], "a") as file:
                print(self.timers, file=file)
        self.timers = 0

    def answer(self, call):
        try:
            self.handle(call)
        except OSError as error:
            return {"result": "retry", "reason": repr(error)}
        actions = [TIMER] if call["do"] in ("open", "timer") else []
        if self.is_open and self.stored > self.acknowledged:
            self.acknowledged = self.stored
            actions.append({"do": "ack", "position": self.acknowledged})
            self.note_gap()
        return {"result": "ok", "actions": actions}


def main():
    exporters = {}

    def respond(call):
        members = {}
        if call["do"] == "configure":
            exporters[call["instance"]] = Exporter(call["args"], call["partition"])
            members = {"features": ["instances", "purge"]}
        return members | exporters[call["instance"]].answer(call)

    host.serve_calls(respond)


if __name__ == "__main__":
    main()
