"""Sends one request a second. It halves the batch after 413, and doubles it after a success."""

import json
import urllib.error
import urllib.request

import host


class Splitter:
    def configure(self, call):
        self.url, self.pending, self.size = call.given["args"]["url"], [], 8
        call.do("filter", recordTypes=["EVENT"], valueTypes=None)

    def open(self, call):
        call.do("schedule", timer=1, delayNs=host.SECOND)

    def export(self, call):
        self.pending.append(call.given["record"])

    def timer(self, call):
        self.open(call)
        self.close(call)

    def close(self, call):
        batch = self.pending[: self.size]
        if not batch:
            return
        try:
            urllib.request.urlopen(self.url, json.dumps(batch).encode(), 5).close()
        except urllib.error.HTTPError:
            self.size = max(1, len(batch) // 2)
            return
        call.do("ack", position=batch[-1]["position"])
        del self.pending[: len(batch)]
        self.size = min(self.size * 2, 1000)


host.serve(Splitter)
