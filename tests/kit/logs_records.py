"""Appends each record to the file in its arg `log`. With `encoding`, it fails for an error message
that this encoding cannot represent."""

import json

import host


class Logger:
    def configure(self, call):
        self.args = call.given["args"]

    def open(self, call):
        pass

    def export(self, call):
        record = call.given["record"]
        record["value"].get("errorMessage", "").encode(self.args.get("encoding", "utf-8"))
        with open(self.args["log"], "a") as log:
            print(json.dumps(record), file=log)
        call.do("ack", position=record["position"])

    close = open


host.serve(Logger)
