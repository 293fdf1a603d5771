"""Sends a bulk request to the search engine every third second, like a client with its own timer.

With the arg `defect: items-unread`, it takes status 200 for the success of all items. With
`marker`, it also writes that file once."""

import http.client
import json
from pathlib import Path
from urllib.parse import urlsplit

import host

CAPACITY = 1000


class Ingester:
    def configure(self, call):
        self.args, self.pending = call.given["args"], []
        call.do("filter", recordTypes=["EVENT"], valueTypes=["JOB"])

    def open(self, call):
        call.do("schedule", timer=1, delayNs=3 * host.SECOND)

    def export(self, call):
        if len(self.pending) >= CAPACITY:
            raise BufferError("the buffer is full")
        if marker := self.args.pop("marker", None):
            Path(marker).write_text("exporting")
        self.pending.append(call.given["record"])

    def timer(self, call):
        self.open(call)
        try:
            if self.pending and self.store(self.pending):
                call.do("ack", position=self.pending[-1]["position"])
                self.pending = []
        except (OSError, ValueError, http.client.HTTPException) as error:
            call.do("log", level="warning", text=repr(error))

    def store(self, records):
        lines = []
        for record in records:
            name = f"{record['partitionId']}-{record['position']}"
            lines += [{"index": {"_index": "jobs", "_id": name}}, record]
        body = "".join(json.dumps(line) + "\n" for line in lines)
        connection = http.client.HTTPConnection(urlsplit(self.args["url"]).netloc, timeout=5)
        try:
            connection.request("POST", "/_bulk", body, {"Content-Type": "application/x-ndjson"})
            response = connection.getresponse()
            text = response.read()
        finally:
            connection.close()
        if response.status != 200:
            return False
        return not json.loads(text)["errors"] or self.args["defect"] == "items-unread"

    def close(self, call):
        pass


host.serve(Ingester)
