"""An exporter that holds a scripted conversation with a database at its first record.

Args: `protocol`, `host`, `port`, `requests` (a file with one in hexadecimal on each line) and
`out`, a file for the responses. A line `reconnect` begins another connection. With `types`, it asks
only for the events of those value types."""

import sys

sys.path += [f"{sys.path[0]}/../{name}" for name in ("kit", "lib")]
import host  # type: ignore

CLIENTS = {"postgresql": "postgres_client", "redis": "redis_client", "mysql": "mysql_client"}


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
            client = __import__(CLIENTS[self.args["protocol"]])
            address = (self.args["host"].encode(), int(self.args["port"]))
            responses = []
            with open(self.args["requests"]) as script:
                sessions = script.read().split("\nreconnect\n")
            for requests in sessions:
                connection = client.Connection(address)
                responses += talk(connection, map(bytes.fromhex, requests.split("\n")))
                connection.close()
            with open(self.args["out"], "w") as out:
                out.write(repr(responses))
        call.do("ack", position=call.given["record"]["position"])

    def close(self, call):
        pass


if __name__ == "__main__":
    host.serve(Conversation)
