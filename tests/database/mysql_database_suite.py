"""`sink.database` with a MariaDB or MySQL server that holds other data."""

import ast
import contextlib
import json
import os
import re
import signal
import subprocess
import sys
import time
from pathlib import Path

import pytest

HERE = Path(__file__).resolve().parent
from tcp_runs import Run, harness, scenario, sink_servers  # type: ignore  # noqa: E402

# isort: split
import java_tools  # type: ignore  # noqa: E402
import mysql_client as client  # type: ignore  # noqa: E402
from mysql_exporters import PASSWORD, pymysql  # type: ignore  # noqa: E402
from mysql_servers import MYSQLD, mariadb  # type: ignore  # noqa: E402
from relay import relay  # type: ignore  # noqa: E402

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("own_servers")]

SCHEMA = r"""
CREATE USER app IDENTIFIED BY '{password}'; CREATE USER plain;
GRANT ALL ON `waggle\_%`.* TO app, plain; GRANT ALL ON shop.* TO app, plain;
GRANT ALL ON bank.* TO app, plain; {routines}
CREATE DATABASE bank; CREATE TABLE bank.accounts (id int); INSERT INTO bank.accounts VALUES (1);
CREATE DATABASE waggle_mine; CREATE DATABASE shop COLLATE utf8mb4_bin; USE shop;
CREATE TABLE schema_migrations (version int); INSERT INTO schema_migrations VALUES (7);
CREATE TABLE zones (id int AUTO_INCREMENT PRIMARY KEY, name text, share float, flags bit(9),
    raw blob, at timestamp(3) NULL, place point, twice int AS (2 * id));
SET sql_mode = 'NO_AUTO_VALUE_ON_ZERO';
INSERT INTO zones (id, name, share, flags, raw, at, place) VALUES
    (0, _utf8mb4 x'c3a9275c00f09f909d', 1.2345678, 257, x'ff0027', '2020-01-02 03:04:05.678',
    point(1, 2)), (5, NULL, NULL, NULL, NULL, NULL, NULL);
CREATE TABLE records (id int AUTO_INCREMENT PRIMARY KEY, partition_id int, position bigint,
    value_type text, zone int DEFAULT 5, stored_at datetime(6) DEFAULT current_timestamp(6),
    token char(36) DEFAULT (uuid()), tail char(9) AS (left(token, 8)),
    UNIQUE (partition_id, position), FOREIGN KEY (zone) REFERENCES shop.zones (id));
INSERT INTO records (partition_id, position) VALUES (1, 999999);
CREATE TABLE audit (what int);
CREATE TRIGGER audited AFTER INSERT ON zones FOR EACH ROW INSERT INTO shop.audit VALUES (NEW.id);
INSERT INTO zones (id) VALUES (6);
CREATE PROCEDURE note(what int) INSERT INTO `shop`.audit VALUES (what);
CREATE VIEW inner_view AS SELECT what FROM shop.audit;
CREATE VIEW a_view AS SELECT what FROM shop.inner_view;
"""
ZONES = """SELECT md5(group_concat(concat_ws(' ', id, hex(name), share + 0e0, flags + 0, hex(raw),
    at, hex(place), twice))) FROM zones"""
RECONNECT = "reconnect"
NO_RECORDS = [
    {"untested": gap, "reason": "a conversation stores no record"}
    for gap in ("idle-exporter", "unchecked-output", "skipped-check")
]
# With these, Waggle needs no further runs to find out which tables of `shop` the exporter writes.
DECIDED = {"emptyTables": ["records"], "keepTables": ["audit", "zones", "schema_migrations"]}


@sink_servers.once
def server():
    started = mariadb()
    routines = "SHOW_ROUTINE ON *.*" if MYSQLD else "SELECT ON mysql.proc"
    started.query(SCHEMA.format(password=PASSWORD, routines=f"GRANT {routines} TO app;"))
    return started


def databases():
    return set(server().query("SHOW DATABASES").split())


def snapshot():
    tables = "bank.accounts, shop.zones, shop.records, shop.audit, shop.schema_migrations"
    accounts = "mysql.db, mysql.user" if MYSQLD else "mysql.db, mysql.global_priv, mysql.proc"
    questions = f"CHECKSUM TABLE {tables}, {accounts}; SHOW TABLES FROM shop; SHOW GLOBAL VARIABLES"
    return databases() | set(server().query(questions).splitlines())


@contextlib.contextmanager
def nothing_changes():
    """Meanwhile, another client has a transaction open in the user's database."""
    before = snapshot()
    with contextlib.closing(client.Connection((sink_servers.HOST, server().port))) as other:
        other.exchange(client.login("plain", "shop"))
        other.run("BEGIN; UPDATE zones SET name = 'uncommitted' WHERE id = 5")
        yield
        other.run("ROLLBACK")
    assert snapshot() == before, snapshot() ^ before


def url(database="shop"):
    return f"mysql://app:{PASSWORD}@{server().address}/{database}"


def job_exporter(database, sink=None):
    """What it stores does not matter to a safeguard, and few records are cheaper to check."""
    return pymysql(database, sink, types=["JOB"], rows=10)


def conversation(*requests, login=None, **sink):
    folder = harness.new_folder()
    everything = [login or client.login("plain", "shop"), *requests]
    lines = [each if each == RECONNECT else each.hex() for each in everything]
    (folder / "requests").write_text("\n".join(lines))
    args = {"protocol": "mysql", "host": "${sink.host}", "port": "${sink.port}", "types": ["JOB"]}
    exporter = {
        "type": "stdio",
        "command": [sys.executable, "-BS", str(HERE.parent / "tcp" / "conversation.py")],
        "args": args | {"requests": str(folder / "requests"), "out": str(folder / "out")},
        "sink": {"database": url(), **sink},
    }
    return exporter, folder / "out"


def converse(*requests, **options):
    exporter, out = conversation(*requests, **options)
    with nothing_changes():
        run = Run(exporter, tolerate=NO_RECORDS)
    return run, out


def rows_of(*requests, **options):
    run, out = converse(*requests, **options)
    assert run.code == 0, run
    responses = [one for each in ast.literal_eval(out.read_text()) for one in each]
    assert all(one[0] in ("ok", "row", "prepared") for one in responses), responses
    return [one[1] for one in responses if one[0] == "row"]


@pytest.mark.sanitized
def test_the_copy_has_the_schema_and_the_reference_rows():
    questions = [ZONES, "SELECT version FROM schema_migrations", "SELECT count(*) FROM a_view"]
    questions += ["SELECT @@collation_database"]
    expected = server().query(";".join(["USE shop", *questions])).split()
    questions += ["SELECT count(*) FROM records"]
    assert rows_of(*map(client.query, questions), emptyTables=["records"]) == [*expected, "0"]


@pytest.mark.sanitized
def test_every_way_to_the_users_database_leads_to_the_copy():
    write = client.query("INSERT INTO audit VALUES (1)")
    change_user = client.packets(b"\x11plain\0\0shop\0\x2d\0mysql_native_password\0")
    ways = [
        write,
        client.packets(b"\2shop") + write,
        client.query("USE `shop`; INSERT INTO audit VALUES (1)"),
        client.query("CREATE DATABASE IF NOT EXISTS shop; INSERT INTO shop.audit VALUES (1)"),
        client.prepare("INSERT INTO `shop`.`audit` VALUES (?)"),
        client.execute(1, has_type=True),
        client.query("INSERT INTO a_view VALUES (1); CALL shop.note(1)"),
        client.query("INSERT INTO zones (id) VALUES (9)"),
        client.query("INSERT INTO" + " " * (client.FULL_PACKET - 40) + "shop.audit VALUES (1)"),
        change_user,
        write,
    ]
    count = client.query("SELECT count(*) - 1 FROM audit")
    ways.append(count)
    for database in ("", None):
        ways += [RECONNECT, client.login("plain", database), write, count]
    assert rows_of(*ways, **DECIDED) == ["10", "11", "12"]
    assert rows_of(write, count, login=client.login("plain", "bank"), **DECIDED) == ["1"]


def test_sql_that_could_reach_other_data_is_refused():
    """test_mysql_names.c and test_mysql_statements.c have further statements."""
    for sql, words in [
        ("DELETE FROM bank.accounts", "names a database other than"),
        ("PREPARE s FROM 'DELETE FROM shop.audit'; EXECUTE s", "PREPARE"),
        ("USE bank", "second database, `bank`"),
        ("SET GLOBAL max_connections = 77", "`SET GLOBAL`"),
        ("UPDATE performance_schema.setup_consumers SET enabled = 'NO'", "names a database"),
        ("KILL 1", "`KILL`"),
    ]:
        run, _ = converse(client.query(sql), login=client.login("root", "shop"), **DECIDED)
        run.refuses(2, words, "sink.proxy")
    shutdown = client.packets(b"\x08\0")
    converse(shutdown, login=client.login("root", "shop"), **DECIDED)[0].refuses(
        2, "`command 0x08`"
    )
    converse(client.packets(b"\2bank"))[0].refuses(2, "second database, `bank`")


def test_compression_that_was_not_offered_is_explained():
    login = client.login("plain", "shop", 1 << 5)
    converse(client.query("DO 0"), login=login)[0].refuses(2, "Turn off TLS and compression")


def new_database(name, definitions):
    grant = f"GRANT ALL ON {name}.* TO app, plain"
    server().query(f"CREATE DATABASE {name}; {grant}; USE {name}; {definitions}")
    return url(name)


def test_objects_that_reach_further_are_left_out_until_they_are_needed():
    database = new_database(
        "reports",
        """CREATE VIEW outside AS SELECT id FROM bank.accounts;
        CREATE VIEW above AS SELECT id FROM outside;
        CREATE PROCEDURE built() PREPARE s FROM @text;
        CREATE PROCEDURE tune() SET GLOBAL max_connections = 77;
        CREATE PROCEDURE indirect() CALL tune(); CREATE TABLE t (a int);
        CREATE TRIGGER mirror AFTER INSERT ON t FOR EACH ROW DELETE FROM bank.accounts""",
    )
    needs = {
        "view `outside`": "DELETE FROM outside",
        "view `above`": "SELECT * FROM above",
        "procedure `built`": "CALL built()",
        "procedure `tune`": "CALL indirect()",
        "trigger `mirror`": "INSERT IGNORE INTO t VALUES (1)",
    }
    unused = converse(client.query("DELETE FROM t; DELETE FROM typo"), database=database)[0]
    for name, sql in needs.items():
        assert f"the copy lacks the {name}" in unused.passes().errors, unused
        converse(client.query(sql), database=database)[0].refuses(2, f"copy lacks: the {name}")
    converse(database=database, disposable=True)[0].refuses(2, "could reach other data")


@pytest.mark.campaign  # the client varies; CI has PyMySQL and the conversations above
@pytest.mark.parametrize("scheme", ["mysql", "mariadb"])
@pytest.mark.details
def test_jdbc_drivers_work_with_a_pool_flyway_and_hibernate(scheme):
    jars, folder = java_tools.fetch("mysql-clients"), harness.new_folder()
    libraries = ":".join(map(str, jars.glob("*.jar")))
    java_tools.javac(libraries, folder, HERE / "MysqlClients.java")
    command = [sys.executable, "-BS", HERE.parent / "tcp" / "command_exporter.py"]
    command += [*java_tools.java(jars / "*", folder), "MysqlClients", folder]
    sink = {"database": new_database(f"fresh_{scheme}", "")}
    jdbc = f"jdbc:{scheme}://${{sink.host}}:${{sink.port}}/${{sink.database}}?user=plain"
    jdbc += "&sslMode=disable" * (scheme == "mariadb")
    exporter = {"type": "stdio", "command": [*map(str, command), jdbc], "sink": sink}
    with nothing_changes():
        run = Run(exporter, options=["--run-timeout", "10m"])
    # It writes no record of the log, so the output cannot be checked.
    assert run.code == 4 and not run.violations and "database: migrated: " in run.errors, run


def test_counters_keep_their_values():
    table = "CREATE TABLE t (id int AUTO_INCREMENT KEY, partition_id int, position bigint);"
    table += "INSERT t VALUES (70, 1, 9)"
    sequence = "CREATE SEQUENCE s NOCACHE; ALTER SEQUENCE s RESTART WITH 5000; DO nextval(s)"
    database = new_database("counters", table if MYSQLD else f"{table}; {sequence}")
    ids = rows_of(client.query("INSERT t VALUES (); SELECT id FROM t"), database=database)
    assert ids == ["71"], ids
    assert MYSQLD or rows_of(client.query("SELECT nextval(s)"), database=database) == ["5001"]


def test_the_restricted_account_of_the_manual_works_and_a_missing_grant_is_named():
    manual = (harness.ROOT / "docs" / "reference" / "sinks.md").read_text()
    sql = manual.split("\n### MySQL")[1].split("```sql\n")[1].split("```")[0]
    sql = sql.replace("SELECT ON mysql.proc", "SHOW_ROUTINE ON *.*") if MYSQLD else sql
    *reading, copying = sql.replace("orders", "shop").replace("PASSWORD", PASSWORD).splitlines()
    exporter = job_exporter(url().replace("app:", "waggle:"))
    server().query("".join(reading))
    Run(exporter).refuses(2, r"GRANT ALL ON `waggle\_%`.*", "disposable")
    server().query(copying)
    with nothing_changes():
        assert "the copy lacks" not in Run(exporter).passes().errors


def test_nothing_is_written_through_a_pooler_or_to_a_wrong_database():
    sent = []

    def record(data):
        sent.append(data)
        return data

    def greet_with_own_id(data):
        return re.sub(rb"(?s)^(...\0\n[^\0]+\0)....", rb"\1pool", data)

    def always_use_shop(data):
        return client.query("USE shop") if b"USE `waggle_" in data else data

    with relay(server().port, record, greet_with_own_id) as address:
        converse(database=url().replace(server().address, address))[0].refuses(2, "pooler")
    assert sent and b"SET " not in b"".join(sent), sent
    with nothing_changes(), relay(server().port, always_use_shop) as address:
        Run(pymysql(url().replace(server().address, address))).refuses(2, "arrives in `shop`")
        Run(job_exporter(url(), DECIDED)).passes()  # it removes the empty database


def test_a_value_that_is_too_large_to_copy_is_an_error():
    server().query("CREATE TABLE shop.large AS SELECT repeat(x'ff', @@max_allowed_packet / 2) AS b")
    try:
        converse()[0].refuses(2, "TABLE `large`", "max_allowed_packet")
    finally:
        server().query("DROP TABLE shop.large")


@pytest.mark.costly
def test_generated_values_are_left_out():
    with nothing_changes():
        run = Run(
            pymysql(url(), table="shop.records", types=["JOB"], rows=10),
            {"at": "2s", "fault": "tcp.responseLoss", "times": 1},
        )
    run.survives("tcp.responseLoss", 1)
    assert all(name in run.errors for name in ("stored_at", "token", "tail", "zone")), run.errors
    assert PASSWORD not in run.errors + json.dumps(run.result), run


def test_a_killed_run_is_cleaned_up_but_a_living_one_is_not():
    before = databases()
    path = scenario(conversation(client.query("DO sleep(600)"))[0])
    options = ["--seed", "1", "--out", f"{path}.out", "--run-timeout", "10m"]
    command = [harness.WAGGLE, "run", path, *options]
    sleeper = "SELECT db FROM information_schema.processlist WHERE info LIKE 'DO sleep%'"
    with nothing_changes():
        living = subprocess.Popen(command, stderr=subprocess.DEVNULL, start_new_session=True)
        try:
            while not (own := set(server().query(sleeper).split())):
                assert living.poll() is None
                time.sleep(0.05)
            Run(job_exporter(url(), DECIDED)).passes()
            assert living.poll() is None and databases() - before == own
        finally:
            os.killpg(living.pid, signal.SIGKILL)
            living.wait()
        while server().query(f"SELECT is_free_lock('{min(own)}')") != "1\n":
            time.sleep(0.05)
        if not MYSQLD:  # on a replica, the owner could be connected to the source
            server().query("SET GLOBAL gtid_slave_pos = '0-2-1'")
            Run(job_exporter(url(), DECIDED)).passes()
            server().query("SET GLOBAL gtid_slave_pos = ''")
        assert databases() - before == own
        Run(job_exporter(url(), DECIDED)).passes()


def test_a_disposable_database_is_emptied_except_for_its_migrations():
    tables = "CREATE TABLE records LIKE shop.records; CREATE TABLE schema_migrations SELECT 7 AS v"
    server().query(f"CREATE DATABASE scratch; GRANT ALL ON scratch.* TO app; USE scratch; {tables}")
    server().query("INSERT INTO scratch.records (partition_id, position) VALUES (1, 999999)")
    with nothing_changes():
        Run(job_exporter(url("scratch"), sink={"disposable": True})).passes()
    left = "SELECT max(position) < 999999 FROM records; SELECT v FROM schema_migrations"
    assert server().query(f"USE scratch; {left}").split() == ["1", "7"]
