"""Each error that the proxy injects into Redis, next to the real one: the client must get the same
replies, and the server must end up with the same keys."""

import contextlib
import socket
import time
from pathlib import Path

import pytest
from tcp_runs import converse, sink_servers

# isort: split
from redis_client import Connection, pipeline  # type: ignore

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("own_servers")]


def connect():
    return contextlib.closing(Connection((sink_servers.HOST, sink_servers.redis().port)))


def run(connection, *lines):
    replies = connection.exchange(pipeline(*lines))
    assert not any(str(reply).startswith("-") for reply in replies), replies
    return replies


@contextlib.contextmanager
def setting(admin, name, value):
    old = run(admin, f"CONFIG GET {name}")[0][1]
    run(admin, f"CONFIG SET {name} {value}")
    yield
    run(admin, f"CONFIG SET {name} {old}")


@contextlib.contextmanager
def replica(admin):
    with socket.socket() as primary:  # it never listens
        primary.bind((sink_servers.HOST, 0))
        run(admin, "REPLICAOF {} {}".format(*primary.getsockname()))
        yield
        run(admin, "REPLICAOF NO ONE")


@contextlib.contextmanager
def failed_snapshot(admin):
    obstacle = Path(run(admin, "CONFIG GET dir")[0][1], "dump.rdb")
    obstacle.mkdir()
    sink_servers.redis().query("CONFIG", "SET", "save", "100000 1")
    run(admin, "BGSAVE")
    deadline = time.monotonic() + 60
    while "bgsave_status:err" not in run(admin, "INFO persistence")[0]:
        assert time.monotonic() < deadline
        time.sleep(0.01)
    yield
    sink_servers.redis().query("CONFIG", "SET", "save", "")
    obstacle.rmdir()


ERRORS = {
    "OOM": (lambda admin: setting(admin, "maxmemory", 1), {"error": "outOfMemory"}),
    "MISCONF": (failed_snapshot, {"error": "diskFull"}),
    "NOREPLICAS": (
        lambda admin: setting(admin, "min-replicas-to-write", 1),
        {"error": "noReplicas"},
    ),
    "READONLY": (replica, {"fault": "db.readOnly"}),
}


def take_keys():
    with connect() as admin:
        return sorted(run(admin, "KEYS ?", "FLUSHALL")[0])


def compare(code, before, during, after, *, at, times=1):
    """The server has the condition while it gets the commands `during`."""
    condition, keys = ERRORS[code]
    requests = [pipeline(*lines) for lines in (before, during, after)]
    with connect() as own, connect() as admin:
        expected = [own.exchange(requests[0])]
        with condition(admin):
            expected.append(own.exchange(requests[1]))
            if code == "READONLY":  # it never ends for this connection
                expected.append(own.exchange(requests[2]))
        if code != "READONLY":
            expected.append(own.exchange(requests[2]))
    assert code in str(expected[1]), expected
    stored = take_keys()
    fault = {"after": {"event": at[0], "nth": at[1]}, "fault": "db.error", "times": times, **keys}
    got = converse(sink_servers.redis(), "redis", requests, fault)
    assert (got, take_keys()) == (expected, stored), (got, expected, stored)


def test_a_pipeline_succeeds_in_part():
    during, after = ["SET c 1", "DEL a", "GET b", "XADD d 1-0 f v"], ["SET e 1"]
    for code in ERRORS:
        rejected = 2 if code == "OOM" else 3  # a full server still deletes
        compare(code, ["SET a 1", "SET b 1"], during, after, at=("db.write", 3), times=rejected)


def test_a_rejected_command_aborts_its_transaction():
    for code in ERRORS:
        compare(code, ["MULTI", "SET a 1"], ["SET b 1"], ["EXEC", "SET d 1"], at=("db.write", 2))


@pytest.mark.sanitized
def test_a_rejected_exec_ends_its_transaction():
    for code in ERRORS:
        compare(code, ["MULTI", "SET a 1"], ["EXEC"], ["GET a", "SET b 1"], at=("db.commit", 1))


def test_too_many_clients():
    with connect() as admin, setting(admin, "maxclients", 1), connect() as late:
        expected = [late.read(), late.read()]
    fault = {"after": {"event": "db.connect"}, "fault": "db.overloaded", "times": 1}
    got = converse(sink_servers.redis(), "redis", [pipeline("SET a 1", "SET b 1")], fault)
    assert (got, take_keys()) == ([expected], []), (got, expected)


def test_shutdown():
    requests = [pipeline("SET a 1", "MULTI", "SET b 1"), pipeline("EXEC")]
    with connect() as own, connect() as admin:
        expected = [own.exchange(requests[0])]
        run(admin, "CLIENT KILL TYPE normal")  # as SHUTDOWN does, but the keys stay visible
        expected.append(own.exchange(requests[1]))
    stored = take_keys()
    fault = {"after": {"event": "db.commit"}, "fault": "db.shutdown", "times": 1}
    got = converse(sink_servers.redis(), "redis", requests, fault)
    assert (got, take_keys()) == (expected, stored) and stored == ["a"], (got, expected)
