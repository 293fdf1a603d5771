"""Private servers, and the other ways in which an exporter reaches its database without set-up."""

import contextlib
import json
import os
import re
import shlex
import shutil
import signal
import socket
import subprocess
import sys
import tempfile
from collections.abc import Iterator
from pathlib import Path
from typing import Any
from unittest import SkipTest
from urllib.parse import urlparse

import built
import pytest
from commands import execute, must, waggle
from database_suite import HERE, KILL, exporter
from tcp_runs import Run, harness, scenario, wait_until

# isort: split
import mongodb_server  # type: ignore
import mysql_exporters
import mysql_servers  # type: ignore
import private_servers
import sink_servers

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("own_servers")]
Json = dict[str, Any]
private = private_servers.named
BRIEF = ["--quiet", "--quick", "-j", 1]
OUTAGE = {"at": "2s", "fault": "sink.down", "for": "2s"}
JOBS = ["JOB"]  # few records are cheaper to check


def in_redis(sink: Json | None = None, **args: Any) -> Json:
    command = [sys.executable, "-BS", str(HERE / "redis_designs.py")]
    return dict(exporter(private("redis"), sink, **{"types": JOBS, **args}), command=command)


def schema(sql: str, encoding: str = "utf-8", newline: str = "\n") -> str:
    path = harness.new_folder() / "schema.sql"
    path.write_bytes(sql.replace("\n", newline).encode(encoding))
    return str(path)


@contextlib.contextmanager
def open_folder() -> Iterator[Path]:
    """Any user can write in it."""
    with tempfile.TemporaryDirectory(prefix="a folder é", dir="/tmp") as name:
        Path(name).chmod(0o1777)
        yield Path(name)


def processes_in(folder: Path) -> dict[int, bytes]:
    """The command lines of those that work in a server's folder."""
    found = {}
    for process in Path("/proc").glob("[0-9]*"):
        with contextlib.suppress(OSError):
            if str((process / "cwd").readlink()).startswith(f"{folder}/waggle-"):
                found[int(process.name)] = (process / "cmdline").read_bytes()
    return found


def passes_and_leaves_nothing(mine: Json, **variables: str) -> Any:
    with open_folder() as folder:
        done = Run(mine, KILL, variables={"TMPDIR": str(folder), **variables}).passes()
        assert done.count("sink.statesCompared") == 1 and "in a private" in done.errors, done
        assert not processes_in(folder) and not list(folder.iterdir())
        return done


def test_redis_starts_by_name_and_a_port_that_was_taken_is_replaced() -> None:
    with open_folder() as folder:
        once = "mkdir tried && echo Address already in use && exit 1"
        (folder / "redis-server").write_text(f'#!/bin/sh\n{once}\nexec redis-server "$@"\n')
        (folder / "redis-server").chmod(0o755)
        mine = exporter(private("redis"), types=JOBS)
        passes_and_leaves_nothing(mine, WAGGLE_SERVER_PATH=str(folder))


@contextlib.contextmanager
def prepared(name: str, path: str) -> Iterator[str]:
    """The URL of a private server with that schema. This is much cheaper than a run."""
    ours, theirs = socket.socketpair()
    command = [str(built.WAGGLE), "__server", private(name), path]
    with subprocess.Popen(command, stdin=theirs.fileno(), stdout=theirs.fileno()), ours:
        theirs.close()
        reply = b"".join(iter(lambda: ours.recv(4096), b"")).decode()
        assert reply.startswith("ready "), reply
        yield reply.removeprefix("ready ").partition("\n")[0]


def query_postgresql(path: str, sql: str) -> str:
    with prepared("postgresql", path) as url:
        return str(must(sink_servers.postgres_program("psql"), "-XAtc", sql, url)).strip()


@sink_servers.once
def team_postgresql() -> str:
    url = f"postgresql://postgres@{sink_servers.postgres().address}"
    psql = [sink_servers.postgres_program("psql"), "-Xv", "ON_ERROR_STOP=1", url]
    psql += ["-c", "SET allow_in_place_tablespaces = on"]
    psql += ["-c", "CREATE TABLESPACE fast LOCATION ''"]
    must(*psql, "-f", HERE / "schemas/team_postgresql.sql")
    return f"{url}/my-shop"


def foreign_dump(*options: str) -> str:
    """As from a later version, on a system with other locales."""
    dump = must(sink_servers.postgres_program("pg_dump"), *options, team_postgresql())
    return "SET future_timeout = 0;\n" + str(dump).replace("C.utf8", "xx_XX.utf8")


@pytest.mark.costly
def test_postgresql_starts_by_name_with_a_dump_as_its_schema_and_without_tls() -> None:
    sql = schema(foreign_dump("--create", "--clean"), "utf-16", "\r\n")
    needs_row = "SELECT 1 / count(*) FROM kind_names WHERE name = 'é'"
    sink = {"schema": sql, "assert": 'test -z "$PGSSLMODE" || echo FAIL'}
    mine = exporter(private("postgresql"), sink, first=needs_row, layout="counts", types=JOBS)
    done = passes_and_leaves_nothing(mine, PGSSLMODE="require", PGCHANNELBINDING="require")
    assert "the locale C" in done.errors and "ignores PGSSLMODE" in done.errors, done


def test_a_dump_may_drop_missing_objects_and_switch_to_missing_roles() -> None:
    sql = schema(foreign_dump("--clean", "--use-set-session-authorization"))
    assert query_postgresql(sql, "SELECT count(*) FROM sales.kind_names, pg_policy") == "3"


def test_migrations_load_in_their_order_and_set_the_search_path() -> None:
    sql = "SELECT count(*) >= 0 FROM kind_names"
    assert query_postgresql(str(HERE / "schemas/migration"), sql) == "t"


def test_a_script_may_use_commands_of_psql_but_not_change_the_password() -> None:
    sql = schema(
        "\\set table kinds\nSELECT 'CREATE DATABASE shop' \\gexec\n"
        "ALTER ROLE postgres PASSWORD 'other';\n\\c shop\nCREATE TABLE :table AS SELECT 7;"
    )
    assert query_postgresql(sql, "TABLE kinds") == "7"


def in_mariadb(sink: Json, **args: Any) -> Json:
    columns = "partition_id int, position bigint, value_type text"
    sql = schema(f"CREATE TABLE records ({columns}, PRIMARY KEY (partition_id, position));")
    return dict(mysql_exporters.pymysql(private("mariadb"), {"schema": sql, **sink}, **args))


def run_with_dump_for_mysql(collation: str, *options: str, **variables: str) -> str:
    """A trigger in the dump needs its rows, its view and named time zones.

    The assertion shows that no account lacks a password."""
    with prepared("mariadb", str(HERE / "schemas/team_mysql.sql")) as url:
        parts = urlparse(url)
        login = ["-h127.0.0.1", f"-P{parts.port}", "-utester", f"-p{parts.password}"]
        dump = must("mariadb-dump", "--no-defaults", *login, *options, "shop")
    sql = dump.replace("utf8mb4_unicode_ci", collation).replace("`tester`", "`app`")
    client = "mariadb --no-defaults -h $WAGGLE_SINK_HOST -P $WAGGLE_SINK_PORT -e 'SELECT 1'"
    check = f"for u in root tester any; do {client} -u $u 2>&1 | grep -q denied || echo FAIL; done"
    sink = {"schema": schema("SET @@GLOBAL.GTID_PURGED=/*!80000 '+'*/ '';\n" + sql)}
    mine = mysql_exporters.pymysql("mysql", sink | {"assert": check}, types=JOBS, rows=10)
    done = passes_and_leaves_nothing(mine, **variables)
    assert done.count("sink.assertionsRun") == 1, done
    return str(done.errors)


def test_mariadb_stands_in_for_mysql_says_so_and_needs_passwords() -> None:
    programs = map(mysql_servers._program, ("mariadbd", "mariadb-install-db"))
    folders = ":".join(str(Path(program).parent) for program in programs)
    options = ["--add-drop-database", "--databases"]
    printed = run_with_dump_for_mysql("utf8mb4_0900_ai_ci", *options, WAGGLE_SERVER_PATH=folders)
    assert "MariaDB stands in" in printed and "in a private MariaDB" in printed, printed
    target = scenario(in_mariadb({"database": "mysql"}, types=JOBS, rows=10), workload=[])
    words = ["test", target, "--only", "close-without-open", *BRIEF]
    summary = waggle(*words, code=(0, 4), variables={"WAGGLE_SERVER_PATH": folders}).stdout
    assert re.search(r"caveat +MySQL is not installed", summary), summary


@pytest.mark.details
def test_mysql_starts_if_it_is_installed() -> None:
    if not mysql_servers.MYSQLD:
        raise SkipTest("optional: WAGGLE_TEST_MYSQLD is not set")
    path = f"{os.environ['PATH']}:{Path(mysql_servers.MYSQLD).parent}"
    printed = run_with_dump_for_mysql("utf8mb4_uca1400_ai_ci", PATH=path)
    assert "MariaDB" not in printed and "in a private MySQL" in printed, printed


@pytest.mark.costly
def test_mongodb_starts_by_name_and_has_transactions() -> None:
    mine = exporter(private("mongodb"), design="transaction", types=JOBS)
    mine["args"]["url"] += "?socketTimeoutMS=60000"
    mine["command"] = [sys.executable, "-B", str(HERE.parent / "tcp/mongodb_exporter.py")]
    passes_and_leaves_nothing(mine | {"environment": mongodb_server.environment()})


@contextlib.contextmanager
def waiting_command(folder: Path, name: str, **account: Any) -> Iterator[subprocess.Popen[bytes]]:
    """Its exporter writes the URL for JDBC to a file, and never responds."""
    script = 'echo "$URL" >new && mv new url && exec sleep 600'
    mine = exporter(private(name)) | {"command": ["sh", "-c", script]}
    mine["environment"] = {"URL": "${sink.jdbcUrl}?socketTimeout=60"}
    program = shutil.copy(built.WAGGLE, folder) if account else built.WAGGLE
    command = [program, "run", scenario(mine, folder=folder), "--run-timeout", "10m"]
    options = {"cwd": folder, "env": os.environ | {"TMPDIR": str(folder)}, **account}
    with subprocess.Popen(command, start_new_session=True, **options) as process:
        try:
            wait_until(lambda: (folder / "url").exists() or process.poll() is not None)
            assert process.poll() is None and processes_in(folder)
            yield process
        finally:
            process.kill()


def is_removed_after_kill(name: str, **account: Any) -> None:
    with open_folder() as folder, waiting_command(folder, name, **account) as process:
        form = rf"jdbc:{name}://127.0.0.1:\d+/\w+\?.*password=(\w{{32}}).*&socketTimeout=60"
        (password,) = re.findall(form, (folder / "url").read_text())
        assert not any(password.encode() in line for line in processes_in(folder).values())
        (secret,) = folder.glob("waggle-*/secret")
        assert secret.parent.stat().st_mode & 0o077 == 0
        os.killpg(process.pid, signal.SIGKILL)
        wait_until(lambda: not processes_in(folder) and not secret.parent.exists())


def test_no_server_outlives_a_killed_command() -> None:
    for name in "redis", "postgresql", "mariadb":
        is_removed_after_kill(name)


def test_mongodb_does_not_outlive_a_killed_command() -> None:
    is_removed_after_kill("mongodb")


def test_a_user_without_a_name_gets_servers_too() -> None:
    account = {"user": 23456, "group": 23456, "extra_groups": []}
    if os.geteuid() != 0:
        raise SkipTest("optional: the tests do not run as root")
    for name in "postgresql", "mariadb":  # their tools look up the user
        is_removed_after_kill(name, **account)


def test_a_server_that_only_root_can_reach_has_a_remedy() -> None:
    if os.geteuid() != 0:
        raise SkipTest("optional: the tests do not run as root")
    folder = harness.new_folder()
    (folder / "postgres").symlink_to(sink_servers.postgres_program("postgres"))
    done = Run(exporter("postgresql"), variables={"WAGGLE_SERVER_PATH": str(folder)})
    done.refuses(2, "a folder that all users can reach")


def test_without_ptrace_an_advertised_address_leads_into_the_proxy() -> None:
    """Only the proxy has the outage, so the loss shows that the connection went through it."""
    direct: Json = {"advertised": "127.0.0.1", "always": True}
    for swallows, code, words in (False, 0, "nothing lost"), (True, 1, "ack-soundness"):
        path = scenario(in_redis(**direct, swallows=swallows), OUTAGE)
        done = execute(
            built.file("tests/file-faults/without_ptrace"),
            *(built.WAGGLE, "run", path, "--seed", 1, "--out", f"out-{code}"),
            code=code,
            variables={"LSAN_OPTIONS": "detect_leaks=0"},  # that check needs ptrace
        )
        assert words in " ".join((done.stdout + done.stderr).split()), done


def test_a_server_dies_with_its_supervisor_and_the_next_one_removes_its_folder() -> None:
    with open_folder() as folder:
        with waiting_command(folder, "redis"):
            (supervisor,) = (p for p, line in processes_in(folder).items() if b"__server" in line)
            os.kill(supervisor, signal.SIGKILL)
            wait_until(lambda: not processes_in(folder))
        wait_until(lambda: not Path(f"/proc/{supervisor}").exists())
        assert list(folder.glob("waggle-*/secret"))
        waggle("plugin", "info", scenario(in_redis()), variables={"TMPDIR": str(folder)})
        assert not list(folder.glob("waggle-*/secret"))


@pytest.mark.sanitized
def test_a_wrong_password_is_rejected() -> None:
    for name, words in ("redis", "WRONGPASS"), ("postgresql", "password authentication failed"):
        mine = exporter(private(name), eager=True)
        mine["args"]["url"] = name + "://${sink.user}:guess@${sink.host}:${sink.port}/0"
        done = Run(mine)
        assert done.code != 0 and words in done.errors, done


@pytest.mark.costly
def test_a_swallowed_error_of_redis_is_quoted() -> None:
    program = [sys.executable, "-BS", str(HERE.parent / "kit/limits_program.py")]
    mine = exporter(
        private("redis"), {"reconnectLimit": "200ms"}, host="${sink.host}", port="${sink.port}"
    )
    target = scenario(mine | {"command": program}, workload=[])
    done = waggle("test", target, "--only", "steady", "--quiet", "-j", 1, code=1)
    assert re.search("responded: .*(NOAUTH|unauth)", done.stdout), done


def test_a_missing_package_is_named_and_a_failing_server_is_quoted() -> None:
    with open_folder() as folder:
        only = {"WAGGLE_SERVER_PATH": str(folder)}
        for name, package in ("postgresql", "postgresql"), ("redis", "redis-server"):
            Run(exporter(name), variables=only).refuses(2, f"install the package {package},")
        assert "redis-server was not found" in waggle("doctor", code=None, variables=only).stdout
        waggle("check", scenario(exporter("redis")), variables=only)
        (folder / "redis-server").write_text('#!/bin/sh\necho cannot use; cat "$1"; exit 1\n')
        (folder / "redis-server").chmod(0o755)
        Run(exporter("redis"), variables=only).refuses(2, "cannot use\n  requirepass ****")


@pytest.mark.costly
def test_mistakes_in_names_and_schemas_are_explained() -> None:
    Run(exporter("postgress")).refuses(2, "or be just sqlite, postgresql")
    for database in "redis", "postgresql://127.0.0.1:1/mine", "${env.OWN}":
        done = Run(exporter(database, {"schema": "a.sql"}), variables={"OWN": "redis"})
        done.refuses(2, "`schema` needs a private server")
    Run(exporter("postgresql", {"schema": "gone.sql"})).refuses(2, "gone.sql: No such file")
    routine = "CREATE PROCEDURE p() BEGIN DO 1; DO 2; END;"
    for name, sql, words in (
        ("postgresql", "SELECT 1;\n\nCREATE TABEL jobs ();", "TABEL"),
        ("postgresql", "\\set a 1\n\n\\i other.sql", "cannot include other files"),
        ("postgresql", "\\set a 1\n\n\\c shop postgres /none", "another server"),
        ("postgresql", "CREATE TABLE a ();\n\n\\c shop\nCREATE TABLE b ();", "`shop` and `waggle`"),
        ("mariadb", f"{routine}\n-- next\nCREATE TABEL jobs ();", "Correct or remove"),
    ):
        wrong = schema(sql)
        Run(exporter(private(name), {"schema": wrong})).refuses(2, f"{wrong}:3: ", words)


def test_a_failure_is_repeated_without_its_server_and_no_file_has_the_password() -> None:
    folder, noted = harness.new_folder(), harness.new_folder() / "passwords"
    mine = in_redis(swallows=True)
    note = f'echo "$WORD" >>{shlex.quote(str(noted))}; exec "$@"'
    mine["command"][:0] = ["sh", "-c", note, "sh"]
    mine["environment"] = {"WORD": "${sink.password}"}
    first = waggle("run", scenario(mine, OUTAGE), "--seed", 1, cwd=folder, code=1)
    (repeat,) = set(re.findall(r"waggle (replay (?!.*--follow).*--answers.*)", first.stdout))
    no_server = {"WAGGLE_SERVER_PATH": str(folder)}
    replayed = waggle(*shlex.split(repeat), cwd=folder, variables=no_server, code=1)
    copy = next(folder.rglob("*.yaml"))
    again = waggle("run", copy, "--seed", 1, cwd=folder, code=1)
    texts = [path.read_text(errors="replace") for path in folder.rglob("*") if path.is_file()]
    for done in first, replayed, again:
        assert "ack-soundness" in done.stdout, done
        assert "warning" not in done.stderr, done
        texts.append(done.stdout + done.stderr)
    passwords = set(noted.read_text().split())
    assert len(passwords) == 2 and any("connecting to redis://:****" in text for text in texts)
    assert not any(password in text for password in passwords for text in texts)


@pytest.mark.costly
def test_the_options_reach_the_command_that_repeats_a_case() -> None:
    """The exporter crashes only if it finds the table of the schema."""
    folder = harness.new_folder()
    (folder / "migration").mkdir()
    (folder / "migration/V1__kinds.sql").write_text("CREATE TABLE kinds (name text);")
    crash = "execute(args, 'SELECT name FROM kinds'); 1 / 0"
    args = {"usual": "", "database": "${sink.database}", "before": crash}
    command = [sys.executable, "-BS", str(HERE / "fallback_exporter.py")]
    sink = ["--database", "sqlite", "--schema", "migration"]
    options = [*sink, "--args", json.dumps(args), "--only", "steady", "--shrink", "off"]
    brief = {"WAGGLE_VERBOSE": "0"}
    done = waggle("test", "-j", 1, *options, "--", *command, cwd=folder, variables=brief, code=1)
    repeat = shlex.split(re.findall(r"waggle (run .*)", done.stdout)[0])
    target = scenario({"type": "stdio", "command": command, "args": args})
    ran = ["run", target, *sink, "--seed", 7, "--shrink", "off"]
    for each in done, *(waggle(*words, cwd=folder, code=1) for words in (repeat, ran)):
        assert "ZeroDivisionError" in each.stdout, each


def test_a_saved_finding_has_no_date_and_gets_a_new_server() -> None:
    saved = harness.new_folder()
    faulty = exporter(private("redis"), defect="loses-one", types=JOBS, replays=False)
    options = ["--save", saved, "--shrink", "off", "--runs", 3, "-j", 1]
    done = waggle("fuzz", scenario(faulty), *options, code=1)
    texts = [path.read_text() for path in saved.glob("*.yaml")]
    assert texts and "date:" not in texts[0], (done, texts)
    done = waggle("test", scenario(faulty, workload=[]), "--scenario", saved, *BRIEF, code=1)
    assert "ack-soundness" in done.stdout, done


@pytest.mark.costly
def test_an_advertised_address_meets_the_same_faults() -> None:
    Run(in_redis(advertised="127.0.0.1"), OUTAGE).verified()
    direct: Json = {"advertised": "127.0.0.1", "always": True}
    assert Run(in_redis(**direct), OUTAGE, brokers=3).verified().hits
    Run(in_redis(**direct, swallows=True), OUTAGE).finds("ack-soundness")


def test_an_advertised_address_may_be_ipv6() -> None:
    try:
        socket.socket(socket.AF_INET6).close()
    except OSError as error:
        raise SkipTest("optional: IPv6 is missing") from error
    assert Run(in_redis(advertised="::ffff:127.0.0.1", always=True), OUTAGE).verified().hits


def test_a_fixed_port_has_an_option() -> None:
    port, mine = sink_servers.free_port(), in_redis()
    mine["args"]["url"] = f"redis://:${{sink.password}}@127.0.0.1:{port}"
    steady = ["test", scenario(mine), "--only", "steady", "--workload", "own", *BRIEF]
    for options, words in ([], "--proxy-port"), (["--proxy-port", 70000], "proxyPort"):
        assert words in waggle(*steady, *options, code=2).stderr
    waggle(*steady, "--proxy-port", port)


def test_colliding_partitions_are_one_finding() -> None:
    target = scenario(in_redis(design="colliding"))
    only = ["--only", "quiet-log,two-partitions", "--shrink", "off", "-j", 1]
    printed = waggle("test", target, *only, code=1).stdout
    assert printed.count("partitions-collide") == 1 and " 2 failed" in printed, printed
    assert "quiet-log" in printed and "two-partitions" in printed, printed


def test_streams_of_one_layout_have_one_line_and_tmpdir_may_be_closed_to_other_users() -> None:
    mine = in_redis(design="streams", types=None)
    done = Run(mine, variables={"TMPDIR": str(harness.new_folder())}).passes()
    model = done.result["sink_model"]
    assert len(model.splitlines()) == 1, model
    assert " more: queues of one layout" in model and "pos <- position" in model, model


def test_init_takes_only_the_sinks_of_a_language() -> None:
    folder = harness.new_folder()
    for language, sink in ("go", "postgresql"), ("java", "oracle"):
        done = waggle("init", "--language", language, "--sink", sink, folder, code=2)
        assert "--sink" in done.stderr and not list(folder.iterdir())
    waggle("init", "--language", "java", "--sink", "postgresql", "--zeebe-version", "8.8", folder)
    assert '"8.8"' in (folder / "src/test/java/example/ReportCardTest.java").read_text()


@pytest.mark.parametrize("design", ["keys", "streams"])
def test_redis_is_read_completely_in_parts(design: str) -> None:
    load = [{"process": "one-task", "rate": "20/s", "until": "4s"}]
    mine = in_redis(design=design, types=["PROCESS_INSTANCE"])
    done = Run(mine, workload=load).passes()
    assert done.result["duplicates"][0]["accepted"] > 1000, done.result["duplicates"]
    assert not done.result.get("not_checked"), done.result["not_checked"]
