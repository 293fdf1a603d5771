"""Each error that the proxy injects into Kafka, next to the real one: the client must report the
same, and the topic must end up with the same records. The real errors need a cluster of two
brokers, of which the second is paused. Where a campaign shows that the real error has a fixed
outcome, CI expects that outcome from the proxy, and needs no cluster."""

import ast
import contextlib
import os
import shlex
import signal
import socket
import sys
from pathlib import Path

import cases
import kafka_runs
import pytest
from kafka_attempts import Commit, Login, Write
from kafka_runs import PASSWORD, PATIENT, PROXY, UNHURRIED, exporter, libraries, wait_until
from tcp_runs import HERE, Run, harness, once, sink_servers

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("own_servers")]

BOTH = ("librdkafka", "kafka-python")
SECOND_WRITE = {"after": {"event": "db.write", "nth": 2}, "times": 1}
COMMIT = {"after": {"event": "db.commit"}, "times": 1}
NOT_COORDINATOR = 16
LIMITED_CLIENT = "127.0.0.2"  # the second broker accepts two connections from this address


@sink_servers.once
def advertised_port():
    """The socket keeps `free_port` from choosing it again, but lets the proxy listen on it."""
    reservation = socket.socket()
    sink_servers.at_end(reservation.close)
    reservation.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
    reservation.bind((sink_servers.HOST, sink_servers.free_port()))
    return reservation.getsockname()[1]


@sink_servers.once
def advertising_listener():
    return f"{sink_servers.HOST}:{sink_servers.free_port()}"


def broker():
    """One of its listeners advertises another port than its own."""
    further = (advertising_listener(), f"localhost:{advertised_port()}")
    return kafka_runs.broker("num.partitions=2", further=further)


def new_cluster():
    libraries()
    settings = ("auto.leader.rebalance.enable=false", "log.dirs=a,b", "metadata.log.dir=metadata")
    first = kafka_runs.new_broker(*settings)
    limit = f"max.connections.per.ip.overrides={LIMITED_CLIENT}:2"
    second = kafka_runs.new_broker(*settings, limit, joins=first)
    wait_until(lambda: len(first.admin.list_topics(timeout=60).brokers) == 2)
    first.new_topic([[1, 2]], "__transaction_state", min_insync_replicas=2)
    return first, second


@sink_servers.once
def intact_clusters():
    return []


def cluster():
    if not intact_clusters():
        intact_clusters().append(new_cluster())
    return intact_clusters()[0]


@sink_servers.once
def expendable_cluster():
    """One test damages its first broker, and one ends the second. Others then get a new cluster."""
    cluster()
    return intact_clusters().pop()


@contextlib.contextmanager
def second_broker_paused(*topics):
    """After 9 s, it no longer counts as a replica."""
    first, second = cluster()

    def are_in_sync():
        return all({len(each.isrs) for each in first.partitions(topic)} == {2} for topic in topics)

    wait_until(are_in_sync)
    os.kill(second.pid, signal.SIGSTOP)
    try:
        yield
    finally:
        os.kill(second.pid, signal.SIGCONT)
    wait_until(are_in_sync)


def injected(kind, arguments, fault):
    out = harness.new_folder() / "outcome"
    program = {
        "type": "stdio",
        "command": [sys.executable, "-B", str(HERE / "kafka_attempts.py")],
        "environment": libraries(),
        "args": {"kind": kind, "arguments": [PROXY, *arguments], "out": str(out)},
        "sink": {"proxy": broker().address},
    }
    run = Run(program, fault, tolerate=[harness.UNSEEN]).passes()
    assert run.count(f"fault.effect.{fault['fault']}") == 1, run.result["counters"]
    return ast.literal_eval(out.read_text())


class RealWrite(Write):
    def __init__(self, topic, library, partitions=1, settings=None, server=None):
        self.arguments = [library, partitions, settings or {}]
        super().__init__((server or cluster()[0]).address, topic, *self.arguments)

    def fails_with(self, *names):
        self.outcome = self.attempt()
        assert self.outcome == list(names), self.outcome

    def equals(self, stored, **fault):
        topic = broker().new_topic()
        got = injected("Write", [topic, *self.arguments], SECOND_WRITE | fault)
        assert (got, broker().values(topic)) == (self.outcome, stored), (got, fault)


def replicated(replicas=([1, 2],)):
    return cluster()[0].new_topic(replicas, min_insync_replicas=2)


@pytest.mark.costly
def test_a_replica_is_slow_and_then_missing():
    first = cluster()[0]
    late = RealWrite(replicated(), "librdkafka", settings={"request.timeout.ms": 2000})
    before = [RealWrite(replicated(), library) for library in BOTH]
    commit = Commit(first.address, late.topic)
    topics = ["__transaction_state", *(write.topic for write in (late, *before))]
    with second_broker_paused(*topics):
        late.fails_with("REQUEST_TIMED_OUT")
        wait_until(lambda: all(first.has(topic, isrs=[1]) for topic in topics))
        before[0].fails_with("NOT_ENOUGH_REPLICAS")
        before[1].fails_with("NotEnoughReplicasError")
        error = commit.attempt()
    commit.abort()
    wait_until(lambda: first.values(late.topic) == ["first", "second"])
    late.equals(["first", "second"], fault="db.error", error="timeout")
    for write in before:
        write.equals(first.values(write.topic), fault="db.error", error="noReplicas")
    fault = COMMIT | {"fault": "db.error", "error": "noReplicas"}
    assert injected("FailedCommit", [broker().new_topic()], fault) == error == 15


def test_an_unconfirmed_write_is_stored():
    """This version of the broker sends the real error only after a race."""
    topic, fault = broker().new_topic(), {"fault": "db.error", "error": "unconfirmed"}
    got = injected("Write", [topic, "librdkafka", 1, {}], SECOND_WRITE | fault)
    assert got == ["NOT_ENOUGH_REPLICAS_AFTER_APPEND"], got
    assert broker().values(topic) == ["first", "second"]


@pytest.mark.costly
def test_a_partition_has_moved():
    first = cluster()[0]
    from confluent_kafka import ElectionType, TopicPartition  # type: ignore  # noqa: PLC0415

    topics = [first.new_topic([[2, 1], [1, 2]]) for _ in range(2)]

    def lead(node):
        return all(first.has(topic, leader=node) for topic in topics)

    with second_broker_paused(*topics):
        wait_until(lambda: lead(1))
    whole, part = RealWrite(topics[0], "kafka-python"), RealWrite(topics[1], "kafka-python", 2)
    moving = [TopicPartition(topic, 0) for topic in topics]
    first.admin.elect_leaders(ElectionType.PREFERRED, moving).result()
    wait_until(lambda: lead(2) and len(first.values(whole.topic)) == 1)
    whole.fails_with("NotLeaderForPartitionError")
    part.fails_with(None, "NotLeaderForPartitionError")
    whole.equals(first.values(whole.topic), fault="db.readOnly")
    part.equals(first.values(part.topic), fault="db.error", error="partialBatch")


@pytest.mark.campaign  # the real counterpart of the next test
def test_a_real_coordinator_has_moved():
    first, second = cluster()
    commit = Commit(first.address, first.new_topic())
    own, commit.socket = commit.socket, Login(second.address).socket
    error = commit.attempt()
    commit.socket = own
    commit.abort()
    assert error == NOT_COORDINATOR


def test_the_coordinator_has_moved():
    fault = COMMIT | {"fault": "db.readOnly"}
    assert injected("FailedCommit", [broker().new_topic()], fault) == NOT_COORDINATOR


def through_proxy(server, library, port=None, **keys):
    topic = server.new_topic()
    sink = {"proxy": f"{sink_servers.HOST}:{port or server.port}", **keys.pop("sink", {})}
    sink["contents"] = shlex.join(server.lister(topic))
    return exporter(library, sink, topic, settings=PATIENT | keys.get("settings", {}))


def not_checked(run):
    return {entry["check"]: entry["reason"] for entry in run.result.get("not_checked", [])}


@pytest.mark.campaign  # the server varies; CI has a mock in own-storage/test_reach.py
def test_several_brokers_are_reported():
    run = Run(through_proxy(cluster()[0], "librdkafka"))
    assert run.code == 4 and "several servers" in not_checked(run)["tcp-faults"], run


@pytest.mark.campaign  # the real counterpart of the next test
def test_a_real_disk_fails():
    """The broker cannot start a new segment. That also ends the use of the whole folder."""
    first = expendable_cluster()[0]
    write = RealWrite(first.new_topic([[1]], segment_ms=1), "kafka-python", server=first)
    folder = next(Path(f"/proc/{first.pid}/cwd").glob(f"?/{write.topic}-0"))
    moved = folder.rename(folder.with_name("moved"))
    write.fails_with("KafkaStorageError")
    log = b"".join(each.read_bytes() for each in moved.glob("*.log"))
    assert b"first" in log and b"second" not in log


def test_a_disk_fails():
    topic, fault = broker().new_topic(), {"fault": "db.error", "error": "diskFull"}
    got = injected("Write", [topic, "kafka-python", 1, {}], SECOND_WRITE | fault)
    assert (got, broker().values(topic)) == (["KafkaStorageError"], ["first"])


@pytest.mark.campaign  # the real counterpart of the next test
def test_too_many_real_connections_and_a_real_shutdown():
    limited = expendable_cluster()[1]
    logins = [Login(limited.address, LIMITED_CLIENT)]
    while logins[-1].attempt() != "closed":
        assert len(logins) <= 2
        logins.append(Login(limited.address, LIMITED_CLIENT))
    os.kill(limited.pid, signal.SIGTERM)
    wait_until(lambda: Path(f"/proc/{limited.pid}/stat").read_text().split()[2] == "Z")
    assert logins[0].attempt() == "closed"


def test_too_many_connections_and_a_shutdown():
    fault = {"after": {"event": "db.connect"}, "fault": "db.overloaded", "times": 1}
    assert injected("Login", [], fault) == "closed"
    fault = COMMIT | {"fault": "db.shutdown"}
    assert injected("Commit", [broker().new_topic()], fault) == "closed"


def test_an_idempotent_producer_stores_each_record_once_after_a_hidden_error():
    for library in BOTH if cases.CAMPAIGN else BOTH[:1]:
        fault = SECOND_WRITE | {"fault": "db.readOnly", "times": 3}
        program = through_proxy(broker(), library, settings=UNHURRIED)
        run = Run(program, fault)
        row = run.survives("db.readOnly", 3).result["duplicates"][0]
        assert row["stored"] == row["accepted"] and not run.result.get("logs"), run.result


def test_a_producer_that_keeps_retrying_is_reported():
    keys = {"settings": {"delivery.timeout.ms": 120_000}, "sink": {"reconnectLimit": "1s"}}
    fault = SECOND_WRITE | {"fault": "db.error", "error": "noReplicas"}
    program = through_proxy(broker(), "kafka-python", **keys)
    in_real_time = {"WAGGLE_CLOCK_JUMPS": "off"}
    run = Run(program, fault, variables=in_real_time)
    assert run.code == 4 and "delivery.timeout.ms" in not_checked(run)["db-faults"], run


# The campaign varies the client.
@pytest.mark.parametrize(
    "library", ["librdkafka", pytest.param("kafka-python", marks=pytest.mark.campaign)]
)
def test_clock_jumps_outlast_a_production_timeout(library):
    keys = {"settings": {"delivery.timeout.ms": 120_000}, "sink": {"reconnectLimit": "3m"}}
    fault = SECOND_WRITE | {"fault": "db.error", "error": "noReplicas"}
    program = through_proxy(broker(), library, **keys)
    Run(program, fault).survives("db.error")


def test_sasl_passes_and_stays_out_of_reports():
    login = {"security.protocol": "SASL_PLAINTEXT", "sasl.mechanism": "PLAIN"}
    login |= {"sasl.username": "me", "sasl.password": PASSWORD}
    program = through_proxy(broker(), "librdkafka", broker().sasl_port, settings=login)
    error = SECOND_WRITE | {"fault": "db.error", "error": "timeout"}
    run = Run(program, once("tcp.reset", 3), error).survives("db.error", 1)
    assert run.count("fault.effect.tcp.reset") == 1 and PASSWORD[:8] not in str(run.hits), run.hits


def test_a_broker_that_advertises_proxy_port_still_works():
    broker()
    sink = {"proxy": advertising_listener(), "proxyPort": advertised_port()}
    program = exporter("kafka-python", sink, "created-on-demand", settings=PATIENT)
    fault = SECOND_WRITE | {"fault": "db.error", "error": "timeout"}
    run = Run(program, fault, tolerate=[harness.UNSEEN]).passes()
    assert run.count("fault.effect.db.error") == 1 and "tcp-faults" not in not_checked(run)
