"""Each error that the proxy injects into PostgreSQL, next to the real one: the client must get the
same messages, and the table must end up with the same rows."""

import contextlib
import os
import signal
import time
from pathlib import Path

import pytest
from tcp_runs import converse, sink_servers

# isort: split
from postgres_client import LOGIN, SYNC, Connection, execute, query  # type: ignore

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("own_servers")]
MAX_CONNECTIONS = 8
COUNT = "SELECT count(*) FROM t WHERE id < 9"
# The requests after the login. The fourth holds the second write, and the sixth the commit.
TRANSACTION = [
    ["BEGIN"],
    [COUNT],
    ["INSERT INTO t VALUES (1)"],
    ["SET x.y = ';'", "INSERT INTO t VALUES (2)", "INSERT INTO t VALUES (3)"],
    ["INSERT INTO t VALUES (4)"],
    ["COMMIT", "INSERT INTO t VALUES (5)"],
    [COUNT],
]
READ, SECOND_WRITE, COMMIT = 1, 3, 5
POINTS = {READ: ("db.read", 1), SECOND_WRITE: ("db.write", 2), COMMIT: ("db.commit", 1)}


def simple(statements):
    return query("; ".join(statements))


def extended(statements):
    return b"".join(map(execute, statements)) + SYNC


@sink_servers.once
def server():
    started = sink_servers.postgres(f"max_connections={MAX_CONNECTIONS}")
    started.query("CREATE TABLE t (id int PRIMARY KEY)")
    return started


def connect(to=None):
    return contextlib.closing(Connection((sink_servers.HOST, (to or server()).port)))


@contextlib.contextmanager
def session(to=None):
    with connect(to) as connection:
        assert connection.login()[-1] == ("Z", "I")
        yield connection


def wait_until(connection, condition):
    deadline = time.monotonic() + 60
    while connection.run(f"SELECT {condition}") != ["t"]:
        assert time.monotonic() < deadline, condition
        time.sleep(0.005)


def wait_for_blocked_session(action="SELECT"):
    with session() as watcher:
        wait_until(watcher, "EXISTS (SELECT FROM pg_locks WHERE NOT granted)")
        watcher.run(f"{action} FROM pg_locks WHERE NOT granted")


def take_rows():
    with session() as connection:
        others = "pg_stat_activity WHERE backend_type = 'client backend'"
        wait_until(connection, f"count(*) = 1 FROM {others}")
        return sorted(set(connection.run("DELETE FROM t RETURNING id")) - {"9"})


def injected(encode, step, script=TRANSACTION, **fault):
    event, nth = POINTS[step]
    fault |= {"after": {"event": event, "nth": nth}, "times": 1}
    responses = converse(server(), "postgresql", [LOGIN, *map(encode, script)], fault)
    return responses[1:], take_rows()


def real(encode, step, provoke, script=TRANSACTION):
    """`provoke` is a generator that gets both sessions. It yields once the request may be sent."""
    responses = []
    with session() as own, session() as other:
        for connection in (own, other):
            connection.run("SET default_transaction_isolation = serializable")
        for index, statements in enumerate(script):
            steps = provoke(own, other) if index == step else iter(())
            next(steps, None)
            own.socket.sendall(encode(statements))
            next(steps, None)
            responses.append(own.responses())
            if responses[-1][-1] == ("closed",):
                break
    return responses, take_rows()


def compare(code, step, provoke, encodings=(simple, extended), script=TRANSACTION, **fault):
    for encode in encodings:
        expected = real(encode, step, provoke, script)
        assert [one[2] for one in expected[0][step] if one[0] == "E"] == [code], expected
        got = injected(encode, step, script, **fault)
        assert got == expected, (encode, got, expected)


def blocked_with(setting, lock="INSERT INTO t VALUES (2)"):
    def provoke(own, other):
        other.run(f"BEGIN; {lock}")
        own.run(f"SET LOCAL {setting}")
        yield

    return provoke


def write_skew(_, other):
    other.run(f"BEGIN; {COUNT}; INSERT INTO t VALUES (9); COMMIT")
    yield


def test_timeouts():
    limit = "statement_timeout = 300"
    compare("57014", SECOND_WRITE, blocked_with(limit), fault="db.error", error="timeout")
    reading = blocked_with(limit, "LOCK t")
    compare("57014", READ, reading, [simple], TRANSACTION[:5], fault="db.error", error="timeout")
    locked = blocked_with("lock_timeout = 10")
    compare("55P03", SECOND_WRITE, locked, fault="db.error", error="lockTimeout")


@pytest.mark.sanitized
def test_deadlock():
    def provoke(own, other):
        other.run("SET deadlock_timeout = '1h'; BEGIN; INSERT INTO t VALUES (2)")
        other.socket.sendall(query("INSERT INTO t VALUES (1); ROLLBACK"))
        wait_for_blocked_session()
        own.run("SET LOCAL deadlock_timeout = 10")
        yield

    compare("40P01", SECOND_WRITE, provoke, fault="db.error", error="deadlock")


def test_conflicts():
    compare("40001", SECOND_WRITE, write_skew, fault="db.error", error="conflict")
    compare("40001", COMMIT, write_skew, fault="db.error", error="conflict")


def test_a_savepoint_keeps_the_earlier_rows():
    script = [*TRANSACTION[:3], ["SAVEPOINT s", "INSERT INTO t VALUES (2)"]]
    script += [["ROLLBACK TO s", "INSERT INTO t VALUES (4)"], ["COMMIT"], [COUNT]]
    locked = blocked_with("lock_timeout = 10")
    compare("55P03", SECOND_WRITE, locked, script=script, fault="db.error", error="lockTimeout")


def test_a_demoted_primary_stays_read_only():
    def provoke(own, _):
        own.run("SET default_transaction_read_only = on")
        yield

    script = [[COUNT], ["INSERT INTO t VALUES (1)"], [COUNT], ["UPDATE t SET id = 2"], [COUNT]]
    script += [["BEGIN", "DELETE FROM t"], ["INSERT INTO t VALUES (3)"], ["COMMIT"], [COUNT]]
    script += [["BEGIN", "DELETE FROM t"], ["ROLLBACK", "INSERT INTO t VALUES (4)"], [COUNT]]
    compare("25006", SECOND_WRITE, provoke, script=script, fault="db.readOnly")


def test_shutdown():
    def provoke(_, other):
        other.run("BEGIN; INSERT INTO t VALUES (2)")
        yield
        wait_for_blocked_session("SELECT pg_terminate_backend(pid)")

    compare("57P01", SECOND_WRITE, provoke, [extended], fault="db.shutdown")
    script = [*TRANSACTION[:3], ["INSERT INTO t VALUES (2)"]]
    compare("57P01", SECOND_WRITE, provoke, [simple], script, fault="db.shutdown")


def test_errors_that_cannot_be_provoked_differ_only_in_their_message():
    expected, rows = real(extended, SECOND_WRITE, blocked_with("lock_timeout = 10"))
    for error, code in (("outOfMemory", "53200"), ("diskFull", "53100")):
        got, got_rows = injected(extended, SECOND_WRITE, fault="db.error", error=error)
        assert got[SECOND_WRITE][-2][:3] == ("E", "ERROR", code), got
        got[SECOND_WRITE][-2] = expected[SECOND_WRITE][-2]
        assert (got, got_rows) == (expected, rows), got


def rejected_login(fault):
    at_login = {"after": {"event": "db.connect"}, "fault": fault, "times": 1}
    return converse(server(), "postgresql", [LOGIN], at_login)[0]


def test_too_many_clients():
    with contextlib.ExitStack() as stack:
        logins = [stack.enter_context(connect()).login() for _ in range(MAX_CONNECTIONS + 1)]
    assert rejected_login("db.overloaded") == logins[-1], logins[-1]


def test_a_login_during_a_shutdown():
    doomed = sink_servers.postgres("cluster_name=doomed")
    with session(doomed) as keeper:  # the server waits for it
        pid_file = Path(keeper.run("SHOW data_directory")[0], "postmaster.pid")
        os.kill(int(pid_file.read_text().split()[0]), signal.SIGTERM)
        wait_until(keeper, "pg_read_file('postmaster.pid') LIKE '%stopping%'")
        with connect(doomed) as late:
            expected = late.login()
    assert rejected_login("db.shutdown") == expected, expected
