"""What the suites for Kafka share: real brokers, their administration, and the exporter."""

import contextlib
import functools
import os
import sys
from dataclasses import dataclass

from tcp_runs import HERE, NAMES, sink_servers, wait_until

# isort: split
import java_tools  # type: ignore
import python_packages  # type: ignore

PASSWORD = "a-word-that-no-report-shows"
PROXY = "${sink.host}:${sink.port}"
PROTOCOLS = "PLAINTEXT:PLAINTEXT,SASL_PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT"
SHORT_DELAYS = {
    "linger.ms": 2,
    "request.timeout.ms": 250,
    "delivery.timeout.ms": 300,
    "retry.backoff.ms": 20,
    "reconnect.backoff.ms": 10,
    "reconnect.backoff.max.ms": 50,
}
# An idempotent producer of librdkafka may wait for 500 ms before its first batch.
PATIENT = {"request.timeout.ms": 1000, "delivery.timeout.ms": 1500}
# For tests that count copies or failures. These do not expire on a busy machine.
UNHURRIED = {"request.timeout.ms": 30_000, "delivery.timeout.ms": 60_000}


@functools.cache
def libraries():
    """Makes them importable here, and returns the environment for an exporter."""
    # Without crc32c, kafka-python's checksum of a large batch can outlast the timeouts above.
    requirements = ("confluent-kafka", "kafka-python", "crc32c")
    folders = [str(python_packages.install(each)) for each in requirements]
    sys.path += folders
    return {"PYTHONPATH": os.pathsep.join(folders)}


@dataclass(frozen=True)
class Broker:
    pid: int
    port: int
    sasl_port: int
    controller_port: int
    contents_port: int

    @property
    def address(self):
        return f"{sink_servers.HOST}:{self.port}"

    def new_admin(self):
        libraries()
        from confluent_kafka.admin import AdminClient  # type: ignore  # noqa: PLC0415

        return AdminClient({"bootstrap.servers": self.address, "log_level": 0})

    @functools.cached_property
    def admin(self):
        return self.new_admin()

    def partitions(self, topic):
        """It asks a new client, because an older one may turn to a broker that is paused."""
        found = None
        with contextlib.suppress(Exception):
            found = self.new_admin().list_topics(timeout=2).topics.get(topic)
        return [each for _, each in sorted(found.partitions.items())] if found else []

    def new_topic(self, replicas=([1], [1]), name=None, **settings):
        """`replicas`: the brokers of each partition. In `settings`, `_` stands for a dot."""
        name, admin = name or next(NAMES), self.admin
        from confluent_kafka.admin import NewTopic  # type: ignore  # noqa: PLC0415

        config = {key.replace("_", "."): str(value) for key, value in settings.items()}
        topic = NewTopic(name, len(replicas), replica_assignment=list(replicas), config=config)
        admin.create_topics([topic])[name].result()
        wait_until(lambda: self.partitions(name))
        return name

    def has(self, topic, **values):
        """Whether the first partition has these attributes."""
        found = self.partitions(topic)[:1]
        return bool(found) and all(getattr(found[0], key) == values[key] for key in values)

    def values(self, topic):
        """Read by Java's consumer, which first aborts all open transactions."""
        return sorted(java_tools.must(*self.lister(topic)).splitlines())

    def lister(self, topic):
        url = f"http://{sink_servers.HOST}:{self.contents_port}/{topic}"
        return ["curl", "-sSf", "--noproxy", "*", url]


def new_broker(*settings, joins=None, further=None):
    """It has a second listener for SASL, with the user `me`. `joins`: the first broker.

    `further`: the address of another listener, and the address that this one advertises."""
    ports = [sink_servers.free_port() for _ in range(4)]
    ports[2] = joins.controller_port if joins else ports[2]
    names = ["PLAINTEXT", "SASL_PLAINTEXT", "CONTROLLER"][: 2 if joins else 3]
    listeners = [f"{name}://{sink_servers.HOST}:{ports[i]}" for i, name in enumerate(names)]
    login = f'org.apache.kafka.common.security.plain.PlainLoginModule required user_me="{PASSWORD}"'
    usual = [
        "listeners=" + ",".join(listeners),
        "listener.security.protocol.map=" + PROTOCOLS,
        "sasl.enabled.mechanisms=PLAIN",
        f"listener.name.sasl_plaintext.plain.sasl.jaas.config={login};",
        *(["node.id=2", "process.roles=broker"] if joins else []),
    ]
    if further:
        advertised = [*listeners[:2], f"FURTHER://{further[1]}"]
        usual[0] += f",FURTHER://{further[0]}"
        usual[1] += ",FURTHER:PLAINTEXT"
        usual.append("advertised.listeners=" + ",".join(advertised))
    jars = java_tools.fetch("kafka") / "*"
    process = java_tools.server("KafkaServer", jars, ports[0], *ports[2:], *usual, *settings)
    sink_servers.at_end(process.wait)
    sink_servers.at_end(process.kill)
    return Broker(process.pid, *ports)


broker = sink_servers.once(new_broker)


def exporter(library, sink, topic, *, design=(), settings=None, **args):
    settings = {"bootstrap.servers": PROXY, **SHORT_DELAYS, **(settings or {})}
    return {
        "type": "stdio",
        "command": [sys.executable, "-B", str(HERE / "kafka_exporter.py"), *design],
        "environment": libraries(),
        "args": {"library": library, "topic": topic, "settings": settings, **args},
        "sink": sink,
    }
