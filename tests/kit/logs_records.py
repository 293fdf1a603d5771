"""Appends each record to the file in its arg `log`. With `encoding`, it fails for an error message
that this encoding cannot represent. `types` narrows its filter."""

import json
import os

import host


class Logger:
    log = None

    def configure(self, call):
        self.args = call.given["args"]
        if "types" in self.args:
            call.do("filter", recordTypes=None, valueTypes=self.args["types"])

    def open(self, call):
        self.log = os.open(self.args["log"], os.O_WRONLY | os.O_APPEND | os.O_CREAT, 0o644)

    def export(self, call):
        record = call.given["record"]
        record["value"].get("errorMessage", "").encode(self.args.get("encoding", "utf-8"))
        os.write(self.log, f"{json.dumps(record)}\n".encode())
        call.do("ack", position=record["position"])

    def close(self, call):
        if self.log is not None:
            os.close(self.log)
            self.log = None


host.serve(Logger)
