"""Posts batches to a simulated topic, table or search engine; the command line says which."""

import sys

from batching import Batching, host
from lean import Stream, Url, dumps, loads  # type: ignore

LAYOUT = {"mappings": {"dynamic": False}, "settings": {"number_of_shards": 8}}
TEMPLATE = {"index_patterns": ["records"], "template": LAYOUT}


class StatusError(OSError):
    def __init__(self, status):
        super().__init__(f"status {status}")
        self.status = status


def parse(body):
    if not body.startswith(b"{"):
        raise ValueError("the response is not a JSON object")
    return loads(body)


def read_response(stream):
    """The status, the body, and whether the server will close the connection."""
    first = stream.readline()
    if not first:
        raise ConnectionResetError("the server closed the connection without a response")
    version, status, *_ = first.split()
    headers = {}
    while (line := stream.readline()) != b"\r\n":
        name, value = line.lower().split(b":", 1)
        headers[name] = value.strip()
    length = int(headers.get(b"content-length", 0 if status == b"204" else -1))
    if not version.startswith(b"HTTP/1.") or length < 0:
        raise ValueError("the response is malformed")
    body = stream.read(length)
    if len(body) < length:
        raise ValueError("the response is truncated")
    return int(status), body, headers.get(b"connection") == b"close"


class Poster(Batching):
    connection = None
    has_given_up = False
    rejected = ()

    def export(self, call):
        try:
            super().export(call)
        except OSError:
            if self.defect == "adds-retried-record":
                self.rejected = [*self.rejected, *list(self.pending.values())[-1:]]
            raise

    def disconnect(self):
        if self.connection:
            self.connection.close()
            self.connection = None

    def request(self, method, path, documents=()):
        if self.has_given_up:
            raise OSError("not connected")
        url, was_connected = Url(self.args["url"]), self.connection is not None
        body = "".join(dumps(each) + "\n" for each in documents)
        kind = "application/x-ndjson" if len(documents) > 1 else "application/json"
        head = f"{method} {path} HTTP/1.1\r\nHost: {url.host}:{url.port}\r\n"
        head += f"Content-Type: {kind}\r\nContent-Length: {len(body)}\r\n\r\n"
        timeout = None if self.defect == "no-timeout" else 1
        try:
            self.connection = self.connection or Stream(url.host, url.port, timeout)
            self.connection.sendall((head + body).encode())
            status, text, is_closing = read_response(self.connection)
        except OSError, ValueError:
            self.has_given_up = self.defect == "never-reconnects" and was_connected
            self.disconnect()
            raise
        if is_closing:
            self.disconnect()
        if self.defect == "drops-on-html" and text.startswith(b"<"):
            return text  # only an error in JSON is recognised
        if status >= 300:
            raise StatusError(status)
        return text

    def is_permanent(self, status):
        permanent = {"drops-on-4xx": range(400, 500), "drops-on-500": [500]}
        permanent["retries-only-503"] = set(range(400, 600)) - {503}
        return status in permanent.get(self.defect, [])

    def store(self, records):
        try:
            self.send(records)
        except ConnectionResetError:
            if self.defect != "sent-means-stored":
                raise
        except StatusError as error:
            splits = self.defect != "never-splits" and not self.is_permanent(413)
            if error.status == 413 and len(records) > 1 and splits:
                half = len(records) // 2
                self.store(records[:half])
                self.store(records[-half if self.defect == "split-loses-middle" else half :])
            elif not self.is_permanent(error.status):
                raise

    def send(self, records):
        plain = sys.argv[1] == "topic" or self.defect == "plain-insert"
        if self.defect == "sends-newest-first":
            records = records[::-1]
        if self.defect == "keeps-body-after-failure":
            records = self.body = [*(self.body if self.failures else []), *records]
        self.request("POST", "/" if plain else "/?onConflict=ignore", [*records, *self.rejected])
        self.rejected = ()


class Indexer(Poster):
    """Upserts each record into one index. With `searches`, open lists what the index has."""

    has_schema = False
    previous = None  # the ID of the last record of the previous batch

    def connect(self):
        try:
            self.put_template()
        except OSError:
            if self.defect != "schema-tried-once":
                raise
        if self.args.get("searches"):
            self.stored = self.find_stored()

    def put_template(self):
        response = parse(self.request("PUT", "/_index_template/records", [TEMPLATE]))
        if not response["acknowledged"]:
            raise OSError("the template was not acknowledged")
        self.has_schema = True

    def find_stored(self):
        query = {"size": 10000, "_source": ["position"], "query": {"match_all": {}}}
        try:
            hits = parse(self.request("POST", "/records/_search", [query]))["hits"]["hits"]
        except StatusError as error:
            if error.status != 404:
                raise
            hits = []
        return {hit["_source"]["position"] for hit in hits}

    def send(self, records):
        if not self.has_schema:
            raise OSError("the schema has not been created")
        if self.defect == "verifies-template":
            self.request("GET", "/_index_template/records")
        if self.defect == "updates-earlier-document" and self.previous:
            self.request("POST", f"/records/_update/{self.previous}", [{"doc": {}}])
        lines = []
        for record in records:
            name = f"{self.partition}-{record['position']}"
            if self.defect == "deduplicates-by-search":
                is_new = record["position"] not in self.stored
                lines += [{"index": {"_index": "records"}}, record] * is_new
            elif self.defect == "updates-earlier-document":  # a rollover moves no updates
                lines += [{"index": {"_index": "records", "_id": name}}, record]
            else:
                lines.append({"update": {"_index": "records", "_id": name}})
                lines.append({"doc": record, "doc_as_upsert": True})
        newest = f"{self.partition}-{records[-1]['position']}"
        if self.defect == "summarizes-batches":
            summary = {"_index": "records", "_id": f"batch-{newest}"}
            lines += [{"index": summary}, {"size": len(records)}]
        if not lines:
            return
        try:
            items = parse(self.request("POST", "/_bulk", lines))["items"]
        except ValueError:
            if self.defect != "unreadable-means-stored":
                raise
            items = []
        ignored = {"ignores-items": range(600), "ignores-404": [404], "ignores-409": [409]}
        for status in (result["status"] for item in items for result in item.values()):
            if status >= 300 and status not in ignored.get(self.defect, []):
                raise OSError(f"an item failed with status {status}")
        self.previous = newest


host.serve(Indexer if sys.argv[1] == "search" else Poster)
