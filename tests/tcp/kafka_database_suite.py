#!/usr/bin/env python3
"""`sink.database` with a real Kafka that holds other topics."""

import socket

from kafka_producers import Librdkafka
from kafka_runs import PASSWORD, PATIENT, broker, exporter
from tcp_runs import NAMES, Run, harness, sink_servers

case = harness.case
KILL = {"after": {"event": "db.write", "nth": 5}, "fault": "broker.kill", "for": "1s"}


def write(topic, value, **settings):
    """With a `transactional.id`, the transaction stays open."""
    producer = Librdkafka({"bootstrap.servers": broker().address, **settings})
    for step in ("init", "begin") if settings else ():
        producer.transact(step)
    results = [producer.send(topic, partition, value) for partition in (0, 1)]
    producer.flush()
    assert results == [[None], [None]], results
    return producer


def run(topic, *faults, url=None, settings=None, **sink):
    sink = {"database": url or f"kafka://{broker().address}/{topic}", "disposable": True, **sink}
    program = exporter("librdkafka", sink, topic, settings=PATIENT | (settings or {}))
    return Run(program, *faults, options=["--repeat", 0])


def stores_each_record_once(done):
    row = done.passes().result["duplicates"][0]
    assert row["sink"] == "contents" and row["stored"] == row["accepted"], row


def rejects(done, word):
    assert done.code == 2 and word in repr(done), done


@case
def only_the_listed_topics_are_emptied_and_only_with_consent():
    own = broker().new_topic(name="zeebe-records")
    others = [broker().new_topic(name=name) for name in ("zeebe", "orders")]
    for topic in (own, *others):
        write(topic, b"earlier")
    url = f"kafka://{broker().address}/missing,zeebe-*"
    rejects(run(own, url=url, disposable=False), "disposable")
    assert broker().values(own) == ["earlier"] * 2
    for _ in range(2):
        stores_each_record_once(run(own, url=url))
    assert "earlier" not in broker().values(own)
    assert [broker().values(topic) for topic in others] == [["earlier"] * 2] * 2
    assert not broker().partitions("missing")


@case
def committed_records_are_read_behind_an_open_transaction():
    topic = broker().new_topic()
    unfinished = b'{"partitionId": 1, "position": 1000000}'
    stranger = write(topic, unfinished, **{"transactional.id": next(NAMES)})
    appended_and_aborted = {"after": {"event": "db.write", "nth": 3}, "fault": "db.error"}
    appended_and_aborted |= {"error": "timeout", "times": 1}
    done = run(topic, appended_and_aborted, settings={"transactional.id": "any"})
    stores_each_record_once(done.survives("db.error", 1))
    assert "flush failed" in str(done.result["logs"]), done
    stranger.transact("commit")  # Waggle has left it alone


@case
def copies_after_a_restart_fail_only_on_request():
    topic = broker().new_topic()
    assert run(topic, KILL).passes().result["duplicates"][0]["stored_again"] > 0
    run(topic, KILL, stateMatch="equal").finds("sink-state")


@case
def a_login_works_with_sasl():
    topic = broker().new_topic()
    login = {"security.protocol": "SASL_PLAINTEXT", "sasl.mechanism": "PLAIN"}
    login |= {"sasl.username": "${sink.user}", "sasl.password": "${sink.password}"}
    url = f"kafka://me:{PASSWORD}@{sink_servers.HOST}:{broker().sasl_port}/{topic}"
    done = run(topic, url=url, settings=login)
    stores_each_record_once(done)
    assert PASSWORD not in done.errors + str(done.result)


@case
def mistakes_are_explained():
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


if __name__ == "__main__":
    harness.main()
