"""Posts batches with the client that `client` names, and logs what a failed request received."""

import http.client
import json
import urllib.error
import urllib.request
from contextlib import closing
from urllib.parse import urlsplit

from batching import Batching, host

OPENER = urllib.request.build_opener(urllib.request.ProxyHandler({}))


def check(response, status):
    response.read()
    if status // 100 != 2:
        names = ("Content-Type", "Location", "Retry-After")
        raise OSError(" ".join([str(status), *filter(None, map(response.headers.get, names))]))


def with_http_client(url, body):
    with closing(http.client.HTTPConnection(urlsplit(url).netloc, timeout=10)) as connection:
        connection.request("POST", "/events", body)
        response = connection.getresponse()
        check(response, response.status)


def with_urllib(url, body):
    """It follows a 302 with GET."""
    try:
        response = OPENER.open(url + "/events", body, timeout=10)
    except urllib.error.HTTPError as error:
        response = error
    with response:
        check(response, response.status)


class Poster(Batching):
    def store(self, records):
        send = with_urllib if self.args["client"] == "urllib" else with_http_client
        send(self.args["url"], "".join(json.dumps(each) + "\n" for each in records).encode())


host.serve(Poster)
