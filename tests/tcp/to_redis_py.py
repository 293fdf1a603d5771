"""The exporter of tests/kit/to_redis.py, with the library redis-py in place of its own client."""

import json

import host  # type: ignore
import redis  # type: ignore
from redis.backoff import NoBackoff  # type: ignore
from redis.retry import Retry  # type: ignore


class Streams:
    client = None

    def configure(self, call):
        self.args = call.given["args"]
        self.stream = f"zeebe:{call.given['partition']}"
        self.pending = {}

    def open(self, call):
        timeouts = {"socket_timeout": 1, "socket_connect_timeout": 1}
        address = self.args["host"], int(self.args["port"])
        self.client = redis.Redis(*address, retry=Retry(NoBackoff(), 0), **timeouts)
        call.do("schedule", timer=1, delayNs=host.SECOND)

    def export(self, call):
        self.pending[call.given["record"]["position"]] = call.given["record"]
        if len(self.pending) >= 50:
            self.flush(call)

    def timer(self, call):
        call.do("schedule", timer=1, delayNs=host.SECOND)
        self.try_flush(call)

    def close(self, call):
        if self.client:
            self.try_flush(call)
            self.client.close()

    def try_flush(self, call):
        try:
            self.flush(call)
        except redis.RedisError as error:
            call.do("log", level="warning", text=f"flush failed: {error}"[:300])

    def flush(self, call):
        if not self.pending:
            return
        transaction = self.client.pipeline(transaction=True)
        for position, record in self.pending.items():
            transaction.xadd(self.stream, {"record": json.dumps(record)}, id=f"{position}-0")
        try:
            for reply in transaction.execute(raise_on_error=False):
                if isinstance(reply, Exception) and "equal or smaller" not in str(reply):
                    raise reply
        except redis.ResponseError:
            self.client.connection_pool.disconnect()  # it may lead to a replica now
            raise
        call.do("ack", position=max(self.pending))
        self.pending = {}


host.serve(Streams)
