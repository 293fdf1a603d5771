"""An exporter for tests that spreads its records over two partitions of a Kafka topic.

usage: kafka_exporter.py [streaming]. It waits for each batch, unless it is streaming. Args:
  library   see kafka_producers.py
  settings  of the producer
  topic
  types     the value types whose events it asks for; by default, it gets all events
  defect    skips-rejected: takes an error from the broker to mean that the record is invalid
            checks-last-result: takes the result of the last record for that of the batch
            acks-highest-delivered: when streaming, although an earlier record has no result yet"""

import json
import sys
from pathlib import Path

from kafka_producers import LIBRARIES

sys.path.append(str(Path(__file__).resolve().parents[1] / "kit" / "table"))
from batching import Batching, host  # type: ignore

BROKER_ERRORS = ("NotEnoughReplicas", "NotLeader", "KafkaStorage")


class Flushing(Batching):
    producer = None

    def configure(self, call):
        super().configure(call)
        if self.args.get("types"):
            call.do("filter", recordTypes=["EVENT"], valueTypes=self.args["types"])

    def disconnect(self):
        producer, self.producer = self.producer, None
        if producer:
            producer.close()

    def start_producer(self):
        settings = self.args["settings"]
        self.is_transactional = "transactional.id" in settings
        if self.is_transactional:
            settings = settings | {"transactional.id": f"{self.args['topic']}-{self.partition}"}
        self.producer = LIBRARIES[self.args["library"]](settings)
        self.transact("init")

    def transact(self, step):
        if self.is_transactional:
            self.producer.transact(step)

    def send(self, record):
        value = json.dumps(record).encode()
        return self.producer.send(self.args["topic"], record["position"] // 2 % 2, value)

    def check(self, results):
        for result in results[-1:] if self.defect == "checks-last-result" else results:
            is_rejected = any(name in str(result) for name in BROKER_ERRORS)
            if result != [None] and not (is_rejected and self.defect == "skips-rejected"):
                raise OSError(f"not delivered: {result}")

    def store(self, records):
        try:
            if not self.producer:
                self.start_producer()
            self.transact("begin")
            results = [self.send(record) for record in records]
            self.producer.flush()
            self.check(results)
            self.transact("commit")
        except Exception:
            self.disconnect()
            raise


class Streaming(Flushing):
    def open(self, call):
        self.results = {}
        super().open(call)

    def disconnect(self):
        super().disconnect()
        self.results = {}

    def export(self, call):
        self.pending[call.given["record"]["position"]] = call.given["record"]
        self.try_flush(call)

    def flush(self, call):
        if not self.producer:
            self.start_producer()
        for position in list(self.pending)[len(self.results) :]:
            self.results[position] = self.send(self.pending[position])
        self.producer.poll()
        self.acknowledge(call)
        if any(result and result[0] for result in self.results.values()):
            self.disconnect()

    def acknowledge(self, call):
        last = None
        for position, result in self.results.items():
            if result == [None]:
                last = position
            elif result or self.defect != "acks-highest-delivered":
                break
        if last is not None:
            call.do("ack", position=last)
            for position in [each for each in self.results if each <= last]:
                del self.results[position], self.pending[position]


if __name__ == "__main__":
    host.serve(Streaming if sys.argv[1:] == ["streaming"] else Flushing)
