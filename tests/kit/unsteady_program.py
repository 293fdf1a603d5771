"""An exporter that appends positions to a file. Its argument `bugs` lists its defects."""

import os
import time

import host

TIMER = {"do": "schedule", "timer": 1, "delayNs": 10**9}
FILES: list[str] = []  # one for each run that this process has served


class Exporter:
    def configure(self, call):
        self.args, self.bugs, self.queue = call["args"], call["args"]["bugs"], []
        if self.args["file"] not in FILES:
            FILES.append(self.args["file"])
        return [{"do": "filter", "recordTypes": ["EVENT"], "valueTypes": ["JOB"]}]

    def open(self, call):
        return [TIMER]

    def export(self, call):
        self.queue.append(call["record"])
        if "slow" in self.bugs:
            time.sleep(0.3)
        if "huge-metadata" in self.bugs and len(self.queue) == 1:
            return [{"do": "ack", "position": 0, "metadata": "m" * (2**20 + 1)}]
        return []

    def timer(self, call):
        if not self.queue:
            return [TIMER]
        try:
            self.send() if "retries-rejected" in self.bugs else self.store()
        except OSError:
            is_warm = len(FILES) > 1
            if "drops" not in self.bugs and not ("drops-when-warm" in self.bugs and is_warm):
                return [TIMER]
        last, self.queue = self.queue[-1]["position"], []
        return [{"do": "ack", "position": last}, TIMER]

    def close(self, call):
        return []

    def loses_race(self):
        """Once, in the second run of a process."""
        if "loses-once" not in self.bugs or len(FILES) < 2 or os.path.exists(self.args["marker"]):
            return False
        os.mkdir(self.args["marker"])
        return True

    def store(self):
        if self.loses_race() or ("keeps-state" in self.bugs and len(FILES) > 1):
            del self.queue[:-1]
        with open(self.args["file"], "a", encoding="utf-8") as out:
            out.writelines(f"{one['partitionId']} {one['position']}\n" for one in self.queue)
            out.flush()
            os.fsync(out.fileno())

    def send(self):
        """Updates a document that does not exist, and retries that within the call."""
        import urllib.request  # noqa: PLC0415 - slow, and needless for the other defects

        body = b'{"update":{"_index":"records","_id":"1"}}\n{"doc":{"a":1}}\n'
        headers = {"Content-Type": "application/x-ndjson"}
        request = urllib.request.Request(self.args["url"] + "/_bulk", body, headers)
        for _ in range(self.args["attempts"]):
            with urllib.request.urlopen(request, timeout=5) as response:
                if not host.loads(response.read())["errors"]:
                    return
        raise OSError("an item has failed")


INSTANCES: dict[int, Exporter] = {}


def respond(call):
    if call["do"] == "destroy":
        return []
    actions = getattr(INSTANCES.setdefault(call["instance"], Exporter()), call["do"])(call)
    return {"actions": actions, "features": ["instances"]} if call["do"] == "configure" else actions


host.serve_calls(respond)
