"""Posts each batch from its timer, and keeps it after a failure. `defect` switches on a mistake."""

import http.client
import json
from urllib.parse import urlsplit

import host

OUTAGES_ALLOWED = 2


class Poster:
    def configure(self, call):
        self.args = call.given["args"]
        call.do("filter", recordTypes=["EVENT"], valueTypes=["JOB"])

    def open(self, call):
        self.batch = []
        self.outages = 0
        self.has_failed = self.is_stuck = False
        call.do("schedule", timer=1, delayNs=host.SECOND)
        with open(self.args["opens"], "a") as opens:
            opens.write("open\n")

    def export(self, call):
        self.batch.append(call.given["record"])

    def timer(self, call):
        backs_off = self.has_failed and self.args["defect"] == "none-but-backs-off"
        call.do("schedule", timer=1, delayNs=(40 if backs_off else 1) * host.SECOND)
        if not self.batch:
            return
        was_stuck = self.is_stuck
        status = self.post(self.batch[:1] if was_stuck else self.batch)
        self.outages += status != 200 and not self.has_failed
        self.has_failed = status != 200
        if self.args["defect"] == "stuck-until-reset":
            self.is_stuck = status == 500 or (self.is_stuck and status is not None)
        gives_up = {
            "drops-on-500": status == 500,
            "budget-never-resets": self.outages > OUTAGES_ALLOWED,
        }.get(self.args["defect"])
        if not (was_stuck or self.is_stuck) and (status == 200 or gives_up):
            call.do("ack", position=self.batch[-1]["position"])
            self.batch = []

    def post(self, records):
        connection = http.client.HTTPConnection(urlsplit(self.args["url"]).netloc, timeout=5)
        body = "".join(json.dumps(record) + "\n" for record in records)
        try:
            connection.request("POST", "/events", body, {"Content-Type": "application/x-ndjson"})
            return connection.getresponse().status
        except (OSError, http.client.HTTPException):
            return None
        finally:
            connection.close()


host.serve(Poster)
