"""An exporter that posts JOB events with Python's own HTTP client to the address in SINK.

HABITS names what it does differently; TIMEOUT is in seconds, and empty for none."""

import gzip
import http.client
import itertools
import json
import os
import select
import sys
import threading
import zlib

sys.path.append(f"{os.path.dirname(__file__)}/../kit")
from host import serve_calls  # type: ignore

HABITS = os.environ.get("HABITS", "").split()
TIMEOUT = os.environ.get("TIMEOUT", "3")
connection = http.client.HTTPConnection(
    os.environ["SINK"].removeprefix("http://"), timeout=float(TIMEOUT) if TIMEOUT else None
)
unread: list[object] = []


def request(record):
    headers = {"Authorization": "Bearer " + os.environ["HOOK_TOKEN"]}
    body = os.environ.get("BODY", "RECORD").replace("RECORD", json.dumps(record)).encode()
    body = body.replace(b"PADDING", b" " * (2 << 20) + b"{}") if b"PADDING" in body else body
    for name, compress in {"gzip": gzip.compress, "deflate": zlib.compress, "br": bytes}.items():
        if name in HABITS:
            headers["Content-Encoding"] = name
            body = compress(body)
    path = os.environ.get("TARGET", "/")
    if path.endswith("/_doc"):
        headers["Content-Type"] = "application/json"
    connection.request("POST", path, iter([body]) if "chunked" in HABITS else body, headers)


def is_confirmed(response, record):
    if "ignores-body" in HABITS:
        unread.append((response, connection.sock))
        connection.__init__(connection.host, connection.port, connection.timeout)
        return response.status == 200
    if "patient-after-headers" in HABITS:
        connection.sock.settimeout(None)
    body = response.read()
    if "receipt" in HABITS:
        got = (response.status, response.getheader("Content-Type"), body.decode())
        return got == (202, "text/plain", f"1 up to 1/{record['position']}")
    if "dies" in HABITS:
        sys.exit(f"Error: status {response.status}")
    if "no-content" in HABITS:
        return (response.status, body) == (204, b"")
    return "careless" in HABITS or json.loads(body).get("stored") == 1


def post(record):
    try:
        request(record)
        return is_confirmed(connection.getresponse(), record)
    except (OSError, http.client.IncompleteRead) as error:
        print(type(error).__name__, file=sys.stderr, flush=True)
        if "held-up" in HABITS:
            os.system("kill -STOP $PPID; sleep 3; kill -CONT $PPID")
        connection.close()
        return False


class Background(threading.Thread):
    """One request, for which no call waits long."""

    current = None
    is_stored = False

    def __init__(self, record):
        super().__init__(daemon=True)
        self.record = record

    def run(self):
        self.is_stored = post(self.record)

    @classmethod
    def post(cls, record):
        if cls.current is None:
            cls.current = cls(record)
            cls.current.start()
        cls.current.join(0.02)
        if cls.current.is_alive():
            return False
        finished, cls.current = cls.current, None
        return finished.is_stored


class Parallel:
    """A connection for each request, of which none is ever closed. It has no thread."""

    def __init__(self):
        self.under_way = {}  # by position: the connection, and the calls that have seen it waiting
        self.unacknowledged = {}
        self.abandoned = []

    def begin(self, record):
        own = http.client.HTTPConnection(connection.host, connection.port)
        own.request("POST", "/", json.dumps(record))
        self.under_way[record["position"]] = own, itertools.count()

    def collect(self):
        """Returns the actions of this call."""
        for position, (own, calls) in list(self.under_way.items()):
            if select.select([own.sock], [], [], 0.02)[0]:
                del self.under_way[position]
                try:
                    own.getresponse()
                except OSError:
                    print("closed by the server", file=sys.stderr, flush=True)
                    self.begin(self.unacknowledged[position])
            elif TIMEOUT and next(calls) >= int(TIMEOUT):
                self.abandoned.append(own)
                self.begin(self.unacknowledged[position])
        stored = [*itertools.takewhile(lambda p: p not in self.under_way, self.unacknowledged)]
        for position in stored:
            del self.unacknowledged[position]
        return [{"do": "ack", "position": position} for position in stored[-1:]]

    def answer(self, call):
        if call["do"] == "export":
            self.unacknowledged[call["record"]["position"]] = call["record"]
            self.begin(call["record"])
            return self.collect()
        return [*self.collect(), {"do": "schedule", "timer": 1, "delayNs": 10**9}]


parallel = Parallel()
send = Background.post if "background" in HABITS else post


def respond(call):
    answer = {}
    if call["do"] == "configure":
        answer["features"] = ["instances"]
        answer["actions"] = [{"do": "filter", "recordTypes": ["EVENT"], "valueTypes": ["JOB"]}]
    elif "parallel" in HABITS and call["do"] in ("open", "export", "timer"):
        answer["actions"] = parallel.answer(call)
    elif call["do"] == "export" and send(call["record"]):
        answer["actions"] = [{"do": "ack", "position": call["record"]["position"]}]
    elif call["do"] == "export":
        answer["result"] = "retry"
    return answer


serve_calls(respond)
