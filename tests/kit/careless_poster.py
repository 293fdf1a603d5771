"""Posts batches of events. It is correct unless `args.defect` names a mistake."""

import http.client
import json
from urllib.parse import urlsplit

from host import SECOND, Call, serve

LARGEST_LINE = 50_000


class Poster:
    def configure(self, call: Call) -> None:
        self.args = call.given["args"]
        self.defect = self.args["defect"]
        self.batch: dict[int, str] = {}
        call.do("filter", recordTypes=["EVENT"], valueTypes=["JOB", "VARIABLE"])

    def open(self, call: Call) -> None:
        call.do("schedule", timer=1, delayNs=SECOND)

    def export(self, call: Call) -> None:
        record = call.given["record"]
        self.batch[record["position"]] = json.dumps(record) + "\n"

    def timer(self, call: Call) -> None:
        self.open(call)
        if self.batch and self.flush(call):
            call.do("ack", position=max(self.batch))
            self.batch.clear()

    def close(self, call: Call) -> None:
        pass

    def flush(self, call: Call) -> bool:
        keeps_all = self.defect != "drops-large"
        lines = [line for line in self.batch.values() if keeps_all or len(line) < LARGEST_LINE]
        status = self.post("".join(lines))
        if status != 200 and self.defect == "empty-retry":  # its stream has been consumed
            return self.post("") == 200
        if status != 200:
            call.do("log", level="warning", text=f"the request has failed with {status}")
        if status != 200 and self.defect == "fallback":
            text = f"skipping <b>{len(lines)}</b> records for {self.args['password']}"
            call.do("log", level="warning", text=text)
            return True
        return status == 200

    def post(self, body: str) -> int:
        connection = http.client.HTTPConnection(urlsplit(self.args["url"]).netloc, timeout=10)
        try:
            connection.request("POST", "/", body, {"Content-Type": "application/x-ndjson"})
            return connection.getresponse().status
        finally:
            connection.close()


serve(Poster)
