"""An exporter that holds a scripted conversation with a database at its first record.

Args: `protocol`, `host`, `port`, `requests` (a file with one in hexadecimal on each line) and
`out`, a file for the responses. A line `reconnect` begins another connection. With `types`, it asks
only for the events of those value types."""

import sys
from pathlib import Path

TESTS = Path(__file__).resolve().parents[1]
sys.path += [str(TESTS / "kit"), str(TESTS / "lib")]
import host  # type: ignore  # noqa: E402
import mysql_client  # type: ignore  # noqa: E402
import postgres_client  # type: ignore  # noqa: E402
import redis_client  # type: ignore  # noqa: E402

CLIENTS = {
    "postgresql": postgres_client.Connection,
    "redis": redis_client.Connection,
    "mysql": mysql_client.Connection,
}


def talk(connection, requests):
    responses = []
    for request in requests:
        responses.append(connection.exchange(request))
        if responses[-1][-1] == ("closed",):
            break
    return responses


class Conversation:
    def configure(self, call):
        self.args = call.given["args"]
        if "types" in self.args:
            call.do("filter", recordTypes=["EVENT"], valueTypes=self.args["types"])

    def open(self, call):
        self.is_done = False

    def export(self, call):
        if not self.is_done:
            self.is_done = True
            address = (self.args["host"], int(self.args["port"]))
            responses = []
            for requests in Path(self.args["requests"]).read_text().split("\nreconnect\n"):
                connection = CLIENTS[self.args["protocol"]](address)
                responses += talk(connection, map(bytes.fromhex, requests.split("\n")))
                connection.close()
            Path(self.args["out"]).write_text(repr(responses))
        call.do("ack", position=call.given["record"]["position"])

    def close(self, call):
        pass


if __name__ == "__main__":
    host.serve(Conversation)
