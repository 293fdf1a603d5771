"""`sink.database` with a real Kafka that holds other topics."""

import functools
import socket
import sys

import cases
import kafka_runs
import pytest
from cards import SMOKE_TYPES, assert_smoke_test_passes, loses_records
from kafka_producers import Librdkafka
from kafka_runs import PASSWORD, PATIENT, PROXY, UNHURRIED, exporter, libraries
from tcp_runs import HERE, NAMES, Run, harness, scenario, sink_servers

# isort: split
import java_tools  # type: ignore
from relay import relay  # type: ignore

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("own_servers")]

AUTHORIZER = (
    "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
    "super.users=User:ANONYMOUS",
    "group.initial.rebalance.delay.ms=0",
)
broker = functools.partial(kafka_runs.broker, *AUTHORIZER)
KILL = {"after": {"event": "db.write", "nth": 5}, "fault": "broker.kill", "for": "1s"}
JOBS = ["JOB"]  # few records are cheaper to check
INSTANCES = ["PROCESS_INSTANCE"]


def write(topic, value, **settings):
    """With a `transactional.id`, the transaction stays open."""
    producer = Librdkafka({"bootstrap.servers": broker().address, **settings})
    for step in ("init", "begin") if settings else ():
        producer.transact(step)
    results = [producer.send(topic, partition, value) for partition in (0, 1)]
    producer.flush()
    assert results == [[None], [None]], results
    return producer


def run(topic, *faults, url=None, settings=None, library="librdkafka", types=JOBS, **sink):
    sink = {"database": url or f"kafka://{broker().address}/{topic}", "disposable": True, **sink}
    program = exporter(library, sink, topic, settings=UNHURRIED | (settings or {}), types=types)
    return Run(program, *faults)


def stores_each_record_once(done):
    row = done.passes().result["duplicates"][0]
    assert row["sink"] == "contents" and row["stored"] == row["accepted"], row


def rejects(done, word):
    assert done.code == 2 and word in repr(done), done


@pytest.mark.sanitized
def test_only_the_listed_topics_are_emptied_and_only_with_consent():
    own = broker().new_topic(name="zeebe-records")
    others = [broker().new_topic(name=name) for name in ("zeebe", "orders")]
    for topic in (own, *others):
        write(topic, b"earlier")
    url = f"kafka://{broker().address}/missing,zeebe-*"
    rejects(run(own, url=url, disposable=False), "disposable")
    assert broker().values(own) == ["earlier"] * 2
    for _ in range(2 if cases.CAMPAIGN else 1):
        stores_each_record_once(run(own, url=url))
    assert "earlier" not in broker().values(own)
    assert [broker().values(topic) for topic in others] == [["earlier"] * 2] * 2
    assert not broker().partitions("missing")


@pytest.mark.costly
def test_a_correct_exporter_passes_the_smoke_test():
    topic = broker().new_topic(max_message_bytes=8 << 20)
    sink = {"database": f"kafka://{broker().address}/{topic}", "disposable": True}
    settings = {"enable.idempotence": False, "message.max.bytes": 8 << 20, **PATIENT}
    mine = exporter("librdkafka", sink, topic, settings=settings, types=SMOKE_TYPES)
    assert_smoke_test_passes(scenario(mine))


def test_skipping_rejected_records_loses_them():
    topic = broker().new_topic()
    sink = {"database": f"kafka://{broker().address}/{topic}", "disposable": True}
    settings = {"retries": 0, "enable.idempotence": False, **UNHURRIED}
    keys = {"defect": "skips-rejected", "settings": settings, "types": JOBS}
    loses_records(exporter("kafka-python", sink, topic, **keys), "noReplicas")


@pytest.mark.costly
def test_each_partition_of_a_topic_has_its_own_order():
    done = run(broker().new_topic(), types=INSTANCES).passes()
    assert done.count("queue.mine.records") > 50 and done.count("queue.mine.outOfOrder") == 0, done
    assert done.count("queue.mine.splitInstances") > 1, done
    strict = run(broker().new_topic(), types=INSTANCES, order="strict").finds("sink-state")
    assert strict.violations[0]["reason"] == "split-instance", strict


def test_committed_records_are_read_behind_an_open_transaction():
    topic = broker().new_topic()
    unfinished = b'{"partitionId": 1, "position": 1000000}'
    stranger = write(topic, unfinished, **{"transactional.id": next(NAMES)})
    appended_and_aborted = {"after": {"event": "db.write", "nth": 3}, "fault": "db.error"}
    appended_and_aborted |= {"error": "timeout", "times": 1}
    settings = PATIENT | {"transactional.id": "any"}
    done = run(topic, appended_and_aborted, settings=settings, types=None)
    stores_each_record_once(done.survives("db.error", 1))
    assert "flush failed" in str(done.result["logs"]), done
    stranger.transact("commit")  # Waggle has left it alone


@pytest.mark.campaign  # the client varies; CI has librdkafka
@pytest.mark.details
def test_the_requests_of_another_library_pass_too():
    topic = broker().new_topic()
    stores_each_record_once(run(topic, library="kafka-python"))


@pytest.mark.costly
def test_copies_after_a_restart_fail_only_on_request():
    topic = broker().new_topic()
    assert run(topic, KILL).passes().result["duplicates"][0]["stored_again"] > 0
    run(topic, KILL, stateMatch="equal").finds("sink-state")


@pytest.mark.costly
def test_a_login_works_with_sasl_and_the_permissions_in_the_manual():
    topic = broker().new_topic(name="restricted-records")
    from confluent_kafka.admin import AclBinding  # type: ignore  # noqa: PLC0415

    for operation in ("READ", "WRITE", "DELETE"):
        rule = AclBinding("TOPIC", "restricted", "PREFIXED", "User:me", "*", operation, "ALLOW")
        broker().admin.create_acls([rule])[rule].result()
    write(topic, b"earlier")
    login = {"security.protocol": "SASL_PLAINTEXT", "sasl.mechanism": "PLAIN"}
    login |= {"sasl.username": "${sink.user}", "sasl.password": "${sink.password}"}
    url = f"kafka://me:{PASSWORD}@{sink_servers.HOST}:{broker().sasl_port}/{topic}"
    done = run(topic, url=url, settings=login)
    stores_each_record_once(done)
    assert PASSWORD not in done.errors + str(done.result)


def administer(topic, *steps):
    return run_command(sys.executable, "-B", HERE / "kafka_steps.py", PROXY, topic, *steps)


def run_command(*command):
    program = {
        "type": "stdio",
        "command": [sys.executable, "-BS", str(HERE / "command_exporter.py"), *map(str, command)],
        "environment": libraries(),
        "sink": {"database": f"kafka://{broker().address}/own-*", "disposable": True},
    }
    return Run(program, options=["--run-timeout", "5m"])


@pytest.mark.campaign  # the client varies; CI has librdkafka in the next test
@pytest.mark.details
def test_the_requests_of_the_java_client_pass():
    jars, folder = java_tools.fetch("kafka"), harness.new_folder()
    java_tools.javac(jars / "*", folder, HERE / "KafkaClients.java")
    done = run_command(*java_tools.java(jars / "*", folder), "KafkaClients", PROXY, "own-java")
    # It writes no record of the log, so the output cannot be checked.
    assert done.code == 4 and not done.violations and "always `from Java`" in done.errors, done


def everything_else(topic):
    from confluent_kafka.admin import ConfigResource  # type: ignore  # noqa: PLC0415

    admin = broker().admin
    found = admin.describe_configs([ConfigResource("BROKER", "1"), ConfigResource("TOPIC", topic)])
    topics = admin.list_topics().topics.items()
    return (
        [{name: entry.value for name, entry in each.result().items()} for each in found.values()],
        {name: len(each.partitions) for name, each in topics if not name.startswith(("own", "__"))},
        broker().values(topic),
    )


def test_an_exporter_changes_only_the_listed_topics():
    theirs = broker().new_topic()
    write(theirs, b"earlier")
    before = everything_else(theirs)
    steps = ["CreateTopics", "Produce", "JoinGroup", "OffsetCommit", "CreatePartitions"]
    steps += ["IncrementalAlterConfigs", "DeleteRecords", "DeleteTopics"]
    done = administer("own-topic", *steps)  # the last step deletes what it has written
    assert done.code == 4 and not done.violations and "a sink stayed empty" in done.errors, done
    for step in steps:
        rejects(administer(theirs, step), f"its {step} request could create or change the topic")
    rejects(administer("any", "ConfigureBroker"), "IncrementalAlterConfigs request is not known")
    rejects(run("unlisted", url=f"kafka://{broker().address}/own-*"), '"unlisted"')
    assert everything_else(theirs) == before


def test_nothing_is_deleted_if_the_advertised_address_belongs_to_another_cluster():
    topic = broker().new_topic()
    write(topic, b"earlier")
    cluster = broker().admin.list_topics().cluster_id.encode()
    with relay(broker().port, responses=lambda data: data.replace(cluster, cluster[::-1])) as other:
        rejects(run(topic, url=f"kafka://{other}/{topic}"), "another cluster")
    assert broker().values(topic) == ["earlier"] * 2
    url = f"kafka://localhost:{broker().port}/{topic}"
    stores_each_record_once(run(topic, url=url))


def test_mistakes_are_explained():
    compacted = broker().new_topic(cleanup_policy="compact")
    producer = write(broker().new_topic(), b"").producer
    producer.produce(compacted, b"earlier", b"key")
    producer.flush()
    rejects(run(compacted), "cleanup.policy")
    rejects(run("any", url=f"kafka://{broker().address}"), "topic")
    rejects(run("any", url=f"kafka://{broker().address}/any?acks=0"), "sasl.mechanism")
    with socket.socket() as closed:  # it never listens
        closed.bind((sink_servers.HOST, 0))
        rejects(run("any", url="kafka://{}:{}/any".format(*closed.getsockname())), "refused")
