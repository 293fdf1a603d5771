"""usage: kafka_steps.py ADDRESS TOPIC STEP... Sends requests that change a topic or the broker."""

import sys

from confluent_kafka import Consumer, Producer, TopicPartition, admin  # type: ignore

ADDRESS, TOPIC, *CHOSEN = sys.argv[1:]
SETTINGS = {"bootstrap.servers": ADDRESS, "allow.auto.create.topics": False}
ADMIN = admin.AdminClient(SETTINGS)
SECONDS = 20


def produce():
    producer = Producer(SETTINGS)
    producer.produce(TOPIC, b"new", partition=0)
    assert producer.flush(SECONDS) == 0


def consumer():
    return Consumer(SETTINGS | {"group.id": "mine", "auto.offset.reset": "earliest"})


def subscribe():
    member = consumer()
    member.subscribe([TOPIC])
    assert member.poll(SECONDS).value() == b"new"
    member.close()


def commit():
    consumer().commit(offsets=[TopicPartition(TOPIC, 0, 0)], asynchronous=False)


def configure(kind, name, setting):
    entry = admin.ConfigEntry(setting, "777777", incremental_operation=admin.AlterConfigOpType.SET)
    resource = admin.ConfigResource(kind, name, incremental_configs=[entry])
    return ADMIN.incremental_alter_configs([resource])


STEPS = {
    "CreateTopics": lambda: ADMIN.create_topics([admin.NewTopic(TOPIC, 1, 1)]),
    "Produce": produce,
    "JoinGroup": subscribe,
    "OffsetCommit": commit,
    "CreatePartitions": lambda: ADMIN.create_partitions([admin.NewPartitions(TOPIC, 3)]),
    "IncrementalAlterConfigs": lambda: configure("TOPIC", TOPIC, "retention.ms"),
    "ConfigureBroker": lambda: configure("BROKER", "1", "log.retention.ms"),
    "DeleteRecords": lambda: ADMIN.delete_records([TopicPartition(TOPIC, 0, 1)]),
    "DeleteTopics": lambda: ADMIN.delete_topics([TOPIC]),
}

for step in CHOSEN:
    for future in (STEPS[step]() or {}).values():
        future.result(SECONDS)
