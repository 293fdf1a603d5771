"""Appends the value type, intent and version of each record to the file in its arg `log`."""

import host


class Logger:
    def configure(self, call):
        self.path = call.given["args"]["log"]

    def open(self, call):
        pass

    def export(self, call):
        record = call.given["record"]
        words = [record["valueType"], record["intent"], record["value"].get("version", "")]
        with open(self.path, "a") as log:
            print(" ".join(map(str, words)).strip(), file=log)
        call.do("ack", position=record["position"])

    close = open


host.serve(Logger)
