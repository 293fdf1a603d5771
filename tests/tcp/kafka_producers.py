"""Two client libraries for Kafka behind one interface. `settings` have the names of Java's."""

import time


class Librdkafka:
    def __init__(self, settings):
        import confluent_kafka  # type: ignore  # noqa: PLC0415

        usual = {"enable.idempotence": True, "log_level": 0, "enable.metrics.push": False}
        self.producer = confluent_kafka.Producer(usual | settings)
        self.patience = settings.get("delivery.timeout.ms", 30_000) / 1000 + 2

    def send(self, topic, partition, value):
        """Returns a list that receives the result: None, or the name of the error."""
        result = []

        def report(error, _):
            result.append(error and error.name())

        self.producer.produce(topic, value, partition=partition, on_delivery=report)
        return result

    def poll(self):
        self.producer.poll(0)

    def flush(self):
        self.producer.flush(self.patience)

    def transact(self, step):
        """`step`: init, begin or commit."""
        if step == "begin":
            self.producer.begin_transaction()
        elif step == "init":
            self.producer.init_transactions(self.patience)
        else:
            self.producer.commit_transaction(self.patience)

    def close(self):
        self.producer.purge()
        del self.producer


class KafkaPython:
    def __init__(self, settings):
        import kafka  # type: ignore  # noqa: PLC0415

        keys = {name.replace(".", "_"): value for name, value in settings.items()}
        self.producer = kafka.KafkaProducer(metrics_enabled=False, **keys)
        self.patience = settings.get("delivery.timeout.ms", 30_000) / 1000 + 2

    def send(self, topic, partition, value):
        result = []
        future = self.producer.send(topic, value, partition=partition)
        future.add_callback(lambda _: result.append(None))
        future.add_errback(lambda error: result.append(type(error).__name__))
        return result

    def poll(self):
        time.sleep(0)

    def flush(self):
        self.producer.flush(self.patience)

    def close(self):
        self.producer.close(timeout=0)


LIBRARIES = {"librdkafka": Librdkafka, "kafka-python": KafkaPython}
