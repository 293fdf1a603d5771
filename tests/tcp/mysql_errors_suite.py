"""Each error that the proxy injects into MariaDB or MySQL, next to the real one: the client must
get the same responses, and the table must end up with the same rows."""

import contextlib
import time

import cases
import pytest
from tcp_runs import converse, sink_servers

# isort: split
import mysql_client as client  # type: ignore
from mysql_client import bulk, execute, long_data, prepare, query
from mysql_servers import MYSQLD, mariadb  # type: ignore

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("own_servers")]

MAX_CONNECTIONS = 10
COUNT = query("SELECT count(*) FROM t WHERE id < 9")
PREPARE = prepare("INSERT INTO t (id) VALUES (?)")
BEGIN, COMMIT = query("BEGIN"), query("COMMIT")
READ, SECOND_WRITE, AT_COMMIT = 1, 4, 6  # indexes into a script
POINTS = {READ: ("db.read", 1), SECOND_WRITE: ("db.write", 2), AT_COMMIT: ("db.commit", 1)}


def insert(key):
    return f"INSERT INTO t (id) VALUES ({key})"


def script(second, third=None, begin=BEGIN):
    third = third or query(insert(4))
    return [begin, COUNT, query(insert(1)), PREPARE, second, third, COMMIT, COUNT]


LOCK_ROW = f"BEGIN; {insert(2)}"
SIMPLE = script(query(insert(2)))
SCRIPTS = [
    SIMPLE,
    script(query(insert(2)), begin=query("SET autocommit = 0")),
    script(query(f"SELECT ';'; {insert(2)}; {insert(3)}")),
    script(COUNT + query(insert(2)) + query(insert(3))),
    script(execute(2, has_type=True), execute(4, has_type=False)),
    script(
        long_data(2) + execute(None, has_type=True), long_data(4) + execute(None, has_type=False)
    ),
    *([] if MYSQLD else [script(bulk(3, 2, has_type=True), bulk(4, 5, has_type=False))]),
]


@sink_servers.once
def server(*settings):
    started = mariadb(f"max-connections={MAX_CONNECTIONS}", *settings)
    started.query("CREATE DATABASE d; CREATE USER app; GRANT ALL ON d.* TO app")
    started.query("CREATE TABLE d.t (id int PRIMARY KEY, body longblob)")
    return started


def connect(to):
    return contextlib.closing(client.Connection((sink_servers.HOST, to.port)))


@contextlib.contextmanager
def session(to, user="root"):
    with connect(to) as connection:
        assert connection.exchange(client.login(user, "d")) == [("ok", 0)]
        yield connection


def wait_until(connection, condition):
    deadline = time.monotonic() + 60
    while connection.run(f"SELECT {condition}") != ["1"]:
        assert time.monotonic() < deadline, condition
        time.sleep(0.15)  # InnoDB refreshes its tables only after 0.1 s without a reader


def wait_for_blocked_session():
    with session(server()) as watcher:
        wait_until(watcher, "max(trx_state = 'LOCK WAIT') FROM information_schema.innodb_trx")


def take_rows():
    with session(server()) as connection:
        connection.run("SET GLOBAL read_only = 0")
        wait_until(connection, "count(*) = 1 FROM information_schema.processlist WHERE db = 'd'")
        return connection.run("SELECT id FROM t WHERE id < 9 ORDER BY id; DELETE FROM t")


def injected(requests, step, capabilities=0, **fault):
    event, nth = POINTS[step]
    fault = {"fault": "db.error", "after": {"event": event, "nth": nth}, "times": 1, **fault}
    login = client.login("app", "d", capabilities)
    return converse(server(), "mysql", [login, *requests], fault)[1:], take_rows()


def real(requests, step, provoke):
    """`provoke` is a generator that gets both sessions. It yields once the request may be sent,
    and again to wait for the response."""
    responses = []
    with session(server(), "app") as own, session(server()) as other:
        for index, request in enumerate(requests):
            steps = provoke(own, other) if index == step else iter(())
            next(steps, None)
            own.send(request)
            next(steps, None)
            responses.append(own.responses())
            if responses[-1][-1] == ("closed",):
                break
            next(steps, None)
    return responses, take_rows()


def compare(code, step, provoke, scripts=(SIMPLE,), **fault):
    for number, requests in enumerate(scripts):
        expected = real(requests, step, provoke)
        assert {one[1] for one in expected[0][step] if one[0] == "error"} == {code}, expected
        got = injected(requests, step, client.DEPRECATE_EOF * (number % 2), **fault)
        assert got == expected, (number, got, expected)


def blocked_with(setting, lock=LOCK_ROW):
    def provoke(own, other):
        other.run(lock)
        own.run(f"SET {setting}")
        yield
        yield
        other.run("ROLLBACK; UNLOCK TABLES")

    return provoke


LOCKED = blocked_with("innodb_lock_wait_timeout = 1")


def killed_behind(lock):
    def provoke(own, other):
        number = own.run("SELECT connection_id()")[0]
        other.run(lock)
        yield
        running = f"information_schema.processlist WHERE id = {number} AND info IS NOT NULL"
        wait_until(other, f"count(*) FROM {running}")
        other.run(f"KILL QUERY {number}")
        yield
        other.run("ROLLBACK; UNLOCK TABLES")

    return provoke


def deadlocked(_, other):
    """The server rolls back the smaller transaction."""
    other.run(f"BEGIN; {insert('), ('.join(map(str, [2, *range(10, 30)])))}")
    other.send(query(f"{insert(1)}; ROLLBACK"))
    wait_for_blocked_session()
    yield
    other.responses()


@pytest.mark.sanitized
def test_a_deadlock_rolls_back_the_transaction():
    compare(1213, SECOND_WRITE, deadlocked, SCRIPTS, error="deadlock")


def test_a_lock_timeout_rolls_back_the_statement():
    scripts = SCRIPTS if cases.CAMPAIGN else SCRIPTS[::2]  # each waits for the real timeout
    compare(1205, SECOND_WRITE, LOCKED, scripts, error="lockTimeout")


def test_a_query_that_writes_through_a_function_gets_the_errors_of_writes():
    with session(server()) as root:
        root.run(f"CREATE FUNCTION put(n int) RETURNS int BEGIN {insert('n')}; RETURN n; END")
    scripts = [script(query("SELECT put(2)")), script(execute(2, has_type=True))]
    scripts[-1][scripts[-1].index(PREPARE)] = prepare("SELECT put(?)")
    compare(1213, SECOND_WRITE, deadlocked, scripts, error="deadlock")
    compare(1205, SECOND_WRITE, LOCKED, scripts[:1], error="lockTimeout")


def test_a_request_of_two_packets():
    long = script(query(insert(" " * client.FULL_PACKET + "2")))
    compare(1205, SECOND_WRITE, LOCKED, [long], error="lockTimeout")


def test_a_lock_timeout_at_the_commit_rolls_back_the_transaction():
    backup = blocked_with("lock_wait_timeout = 1", "FLUSH TABLES WITH READ LOCK")
    compare(1205, AT_COMMIT, backup, SCRIPTS[:2], error="lockTimeout")


def test_a_failed_change_of_the_schema_has_committed():
    requests = script(query("TRUNCATE t"), query("ROLLBACK"))
    reader = blocked_with("lock_wait_timeout = 1", "BEGIN; SELECT id FROM t")
    compare(1205, SECOND_WRITE, reader, [requests], error="lockTimeout")


def test_timeouts():
    for step, lock in ((SECOND_WRITE, LOCK_ROW), (READ, "LOCK TABLES t WRITE")):
        provoke = killed_behind(lock) if MYSQLD else blocked_with("max_statement_time = 1", lock)
        compare(1317 if MYSQLD else 1969, step, provoke, error="timeout")


def test_a_demoted_primary_stays_read_only():
    def provoke(_, other):
        other.run("SET GLOBAL read_only = 1")
        yield

    for step in (SECOND_WRITE, AT_COMMIT):
        later = [query("DELETE FROM t"), query("DROP TABLE t"), COUNT, COMMIT]
        compare(1290, step, provoke, [one + later for one in SCRIPTS[:2]], fault="db.readOnly")
    compare(1290, SECOND_WRITE, provoke, SCRIPTS[4:5], fault="db.readOnly")


def test_a_full_table():
    """InnoDB can crash when its tablespace is full, so the limit is that of a table in memory."""
    columns = "(a char(255)) ENGINE = MEMORY"
    server().query(f"SET max_heap_table_size = 16384; CREATE TABLE d.small {columns}")
    requests = script(query("INSERT INTO small VALUES ('')" + ", ('')" * 1000))
    expected = real(requests, SECOND_WRITE, lambda *_: iter(()))
    got = injected(requests, SECOND_WRITE, error="diskFull")
    assert repr(got).replace("waggle-injected-error", "small") == repr(expected), (got, expected)


def test_errors_that_cannot_be_provoked_act_like_their_relatives():
    backup = blocked_with("lock_wait_timeout = 1", "FLUSH TABLES WITH READ LOCK")
    for error, code, step, provoke in [
        ("outOfMemory", 1041, SECOND_WRITE, LOCKED),
        ("conflict", 1213, AT_COMMIT, backup),
    ]:
        expected, got = real(SIMPLE, step, provoke), injected(SIMPLE, step, error=error)
        assert got[0][step][0][:2] == ("error", code), got
        got[0][step] = expected[0][step]
        assert got == expected, (got, expected)


# MySQL would take a request that is sent ahead for a step of the authentication.
EAGER_LOGIN = client.login("app", "d") + (b"" if MYSQLD else COUNT)


def rejected_login(fault):
    at_login = {"after": {"event": "db.connect"}, "fault": fault, "times": 1}
    return converse(server(), "mysql", [EAGER_LOGIN], at_login)[0]


def test_too_many_connections():
    with contextlib.ExitStack() as stack:
        for _ in range(MAX_CONNECTIONS):
            stack.enter_context(session(server(), "app"))
        expected = stack.enter_context(connect(server())).exchange(EAGER_LOGIN)
    assert expected[0][1] == 1040 and rejected_login("db.overloaded") == expected, expected


def test_shutdown():
    doomed = server("report-host=doomed")
    with session(doomed, "app") as own, session(doomed) as other, connect(doomed) as late:
        expected = [own.exchange(request) for request in SIMPLE[:SECOND_WRITE]]
        other.run("SHUTDOWN")
        for connection in (own, late):
            connection.input.peek()  # until the server has closed it
        expected.append(own.exchange(SIMPLE[SECOND_WRITE]))
        at_login = late.exchange(client.login("app", "d"))
    got = injected(SIMPLE, SECOND_WRITE, fault="db.shutdown")
    assert got == (expected, []), (got, expected)
    assert rejected_login("db.shutdown") == at_login, at_login
