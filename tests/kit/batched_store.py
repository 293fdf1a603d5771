"""An exporter with one row per process instance element in a JSON file. Its arg `design` is:

correct    a row has the element's last intent
merges     within a batch, the first intent wins, so rows depend on where batches end
stamped    correct, but each row also has a random ID
numbered   correct, but each row also has a small random number
appends    each record is appended to a second file, again if it is delivered again
fragile    correct, but it rejects a record that contains a NUL
crashes    its process ends with an exception at the first record"""

import json
import os
from pathlib import Path

import host


class Rows:
    def configure(self, call):
        self.design, self.pending = call.given["args"]["design"], []
        self.folder, self.partition = Path(call.given["args"]["folder"]), call.given["partition"]
        call.do("filter", recordTypes=["EVENT"], valueTypes=["PROCESS_INSTANCE"])

    def open(self, call):
        call.do("schedule", timer=1, delayNs=host.SECOND)

    def export(self, call):
        record = call.given["record"]
        if self.design == "fragile" and "\\u0000" in json.dumps(record):
            raise ValueError("a string contains NUL")
        if self.design == "crashes":
            raise Stop("no more")
        self.pending.append(record)

    def timer(self, call):
        self.open(call)
        self.close(call)

    def close(self, call):
        if not self.pending:
            return
        path = self.folder / f"{self.partition}.rows"
        lines = path.read_text().splitlines() if path.exists() else []
        rows = dict(line.split(" ", 1) for line in lines)
        for record in reversed(self.pending) if self.design == "merges" else self.pending:
            stamp = f" id={os.urandom(16).hex()}" if self.design == "stamped" else ""
            if self.design == "numbered":
                stamp = f" {int(os.urandom(4).hex(), 16) % 1000}"
            rows[str(record["key"])] = record["intent"] + stamp
        path.write_text("".join(f"{key} {row}\n" for key, row in rows.items()))
        if self.design == "appends":
            with open(self.folder / f"{self.partition}.log", "a") as log:
                log.writelines(json.dumps(record) + "\n" for record in self.pending)
        call.do("ack", position=self.pending[-1]["position"])
        self.pending = []


class Stop(BaseException):
    """Its name has neither `Error` nor `Exception` in it."""


host.serve(Rows)
