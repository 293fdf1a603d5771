#!/usr/bin/env python3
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

from database_suite import HERE, KILL, exporter, harness, run, scenario, verified, wait_until

# isort: split
import mongodb_server  # type: ignore
import mysql_exporters
import private_servers  # type: ignore
import sink_servers  # type: ignore

Json = dict[str, Any]
harness.CASES.clear()
case, private = harness.case, private_servers.named
OUTAGE = {"at": "2s", "fault": "sink.down", "for": "2s"}


def in_redis(sink: Json | None = None, **args: Any) -> Json:
    command = [sys.executable, "-BS", str(HERE / "redis_designs.py")]
    return dict(exporter(private("redis"), sink, **args), command=command)


def schema(sql: str) -> str:
    path = harness.new_folder() / "schema.sql"
    path.write_text(sql)
    return str(path)


def waggle(*words: Any, **options: Any) -> Any:
    return harness.execute(harness.WAGGLE, *words, **{"cwd": harness.new_folder(), **options})


def card(mine: Json, *options: Any) -> Any:
    """Its target has no load."""
    target = scenario(mine, workload=[])
    return waggle("test", target, "--quiet", "--shrink", "off", *options)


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


def passes_and_leaves_nothing(mine: Json) -> None:
    with open_folder() as folder:
        done = run(mine, KILL, variables={"TMPDIR": str(folder)}).passes()
        assert done.count("sink.statesCompared") == 1 and "in a private" in done.errors, done
        assert not processes_in(folder) and not list(folder.iterdir())


@case
def redis_starts_by_name() -> None:
    passes_and_leaves_nothing(exporter(private("redis")))


@case
def postgresql_starts_by_name_with_a_dump_as_its_schema() -> None:
    own = sink_servers.postgres()
    own.query("CREATE TABLE kinds AS SELECT 'job' AS name")
    dump = [sink_servers.postgres_program("pg_dump"), "--no-owner", "--no-privileges"]
    sql = schema(harness.must(*dump, f"postgresql://postgres@{own.address}/postgres"))
    needs_row = "SELECT 1 / count(*) FROM kinds"
    passes_and_leaves_nothing(exporter(private("postgresql"), {"schema": sql}, first=needs_row))


def in_mariadb(sink: Json) -> Json:
    columns = "partition_id int, position bigint, value_type text"
    sql = schema(f"CREATE TABLE records ({columns}, PRIMARY KEY (partition_id, position));")
    return dict(mysql_exporters.pymysql(private("mariadb"), {"schema": sql, **sink}))


@case
def mariadb_starts_by_name_with_a_schema() -> None:
    passes_and_leaves_nothing(in_mariadb({}))


@case
def mongodb_starts_by_name_and_has_transactions() -> None:
    mine = exporter(private("mongodb"), design="transaction")
    mine["args"]["url"] += "?socketTimeoutMS=60000"
    mine["command"] = [sys.executable, "-B", str(HERE.parent / "tcp/mongodb_exporter.py")]
    passes_and_leaves_nothing(mine | {"environment": mongodb_server.environment()})


@contextlib.contextmanager
def waiting_command(folder: Path, name: str, **account: Any) -> Iterator[subprocess.Popen[bytes]]:
    """Its exporter writes the URL for JDBC to a file, and never responds."""
    script = 'echo "$URL" >new && mv new url && exec sleep 600'
    mine = exporter(private(name)) | {"command": ["sh", "-c", script]}
    mine["environment"] = {"URL": "${sink.jdbcUrl}?socketTimeout=60"}
    program = shutil.copy(harness.WAGGLE, folder) if account else harness.WAGGLE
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
        form = rf"jdbc:{name}://127.0.0.1:\d+/\w+\?.*password=(\w{{32}})&socketTimeout=60"
        (password,) = re.findall(form, (folder / "url").read_text())
        assert not any(password.encode() in line for line in processes_in(folder).values())
        (secret,) = folder.glob("waggle-*/secret")
        assert secret.parent.stat().st_mode & 0o077 == 0
        os.killpg(process.pid, signal.SIGKILL)
        wait_until(lambda: not processes_in(folder) and not secret.parent.exists())


@case
def no_server_outlives_a_killed_command() -> None:
    for name in "redis", "postgresql", "mariadb":
        is_removed_after_kill(name)


@case
def mongodb_does_not_outlive_a_killed_command() -> None:
    is_removed_after_kill("mongodb")


@case
def another_user_gets_servers_too() -> None:
    account = {"user": "daemon", "group": "daemon", "extra_groups": []}
    for name in "redis", "postgresql", "mariadb":
        is_removed_after_kill(name, **(account if os.geteuid() == 0 else {}))


@case
def a_server_dies_with_its_supervisor_and_the_next_one_removes_its_folder() -> None:
    with open_folder() as folder:
        with waiting_command(folder, "redis"):
            (supervisor,) = (p for p, line in processes_in(folder).items() if b"__server" in line)
            os.kill(supervisor, signal.SIGKILL)
            wait_until(lambda: not processes_in(folder))
        wait_until(lambda: not Path(f"/proc/{supervisor}").exists())
        assert list(folder.glob("waggle-*/secret"))
        waggle("plugin", "info", scenario(in_redis()), variables={"TMPDIR": str(folder)})
        assert not list(folder.glob("waggle-*/secret"))


@case
def a_temporary_folder_may_be_closed_to_other_users() -> None:
    run(in_redis(), variables={"TMPDIR": str(harness.new_folder())}).passes()


@case
def a_wrong_password_is_rejected() -> None:
    for name, words in ("redis", "WRONGPASS"), ("postgresql", "password authentication failed"):
        mine = exporter(private(name), eager=True)
        mine["args"]["url"] = name + "://${sink.user}:guess@${sink.host}:${sink.port}/0"
        done = run(mine)
        assert done.code != 0 and words in done.errors, done


@case
def a_swallowed_error_of_redis_is_quoted() -> None:
    program = [sys.executable, "-BS", str(HERE.parent / "kit/limits_program.py")]
    mine = exporter(private("redis"), host="${sink.host}", port="${sink.port}")
    done = card(mine | {"command": program}, "--only", "steady")
    assert done.returncode == 1 and re.search("responded: .*(NOAUTH|unauth)", done.stdout), done


@case
def mariadb_has_no_account_without_a_password() -> None:
    client = "mariadb --no-defaults -h $WAGGLE_SINK_HOST -P $WAGGLE_SINK_PORT -e 'SELECT 1'"
    check = f"for u in root tester any; do {client} -u $u 2>&1 | grep -q denied || echo FAIL; done"
    assert run(in_mariadb({"assert": check})).passes().count("sink.assertionsRun") == 1


@case
def a_missing_package_is_named_and_a_failing_server_is_quoted() -> None:
    with open_folder() as folder:
        only = {"WAGGLE_SERVER_PATH": str(folder)}
        for name, package in ("postgresql", "postgresql"), ("redis", "redis-server"):
            run(exporter(name), variables=only).refuses(2, f"install the package {package},")
        assert "redis-server was not found" in waggle("doctor", variables=only).stdout
        assert waggle("check", scenario(exporter("redis")), variables=only).returncode == 0
        (folder / "redis-server").write_text('#!/bin/sh\necho cannot use; cat "$1"; exit 1\n')
        (folder / "redis-server").chmod(0o755)
        run(exporter("redis"), variables=only).refuses(2, "cannot use\n  requirepass ****")


@case
def a_port_that_was_taken_is_replaced() -> None:
    with open_folder() as folder:
        once = "mkdir tried && echo Address already in use && exit 1"
        (folder / "redis-server").write_text(f'#!/bin/sh\n{once}\nexec redis-server "$@"\n')
        (folder / "redis-server").chmod(0o755)
        run(in_redis(), variables={"WAGGLE_SERVER_PATH": str(folder)}).passes()


@case
def mistakes_in_names_and_schemas_are_explained() -> None:
    run(exporter("postgress")).refuses(2, "or be just postgresql, redis")
    for database in "redis", "postgresql://127.0.0.1:1/mine", "${env.OWN}":
        done = run(exporter(database, {"schema": "a.sql"}), variables={"OWN": "redis"})
        done.refuses(2, "`schema` needs a private server")
    run(exporter("postgresql", {"schema": "gone.sql"})).refuses(2, "gone.sql: No such file")
    wrong = schema("SELECT 1;\n\nCREATE TABEL jobs ();\n")
    for name, place in ("postgresql", ":3:"), ("mariadb", "at line 3"):
        run(exporter(private(name), {"schema": wrong})).refuses(2, wrong, place, "TABEL")


@case
def a_failure_is_repeated_without_its_server_and_no_file_has_the_password() -> None:
    folder, noted = harness.new_folder(), harness.new_folder() / "passwords"
    mine = in_redis(swallows=True)
    note = f'echo "$WORD" >>{shlex.quote(str(noted))}; exec "$@"'
    mine["command"][:0] = ["sh", "-c", note, "sh"]
    mine["environment"] = {"WORD": "${sink.password}"}
    first = waggle("run", scenario(mine, OUTAGE), "--seed", 1, "--shrink", "off", cwd=folder)
    (repeat,) = set(re.findall(r"waggle (replay .*--answers.*)", first.stdout))
    no_server = {"WAGGLE_SERVER_PATH": str(folder)}
    replayed = waggle(*shlex.split(repeat), cwd=folder, variables=no_server)
    copy = next(folder.rglob("*.yaml"))
    again = waggle("run", copy, "--seed", 1, "--shrink", "off", "--repeat", 0, cwd=folder)
    texts = [path.read_text(errors="replace") for path in folder.rglob("*") if path.is_file()]
    for done in first, replayed, again:
        assert done.returncode == 1 and "ack-soundness" in done.stdout, done
        assert "warning" not in done.stderr, done
        texts.append(done.stdout + done.stderr)
    passwords = set(noted.read_text().split())
    assert len(passwords) == 2 and any("connecting to redis://:****" in text for text in texts)
    assert not any(password in text for password in passwords for text in texts)


@case
def the_options_reach_the_command_that_repeats_a_case() -> None:
    folder = Path(schema("CREATE TABLE kinds (name text)")).parent
    mine = exporter(private("postgresql"), first="TABLE kinds", defect="loses-one")
    sink = ["--database", "postgresql", "--schema", "schema.sql"]
    options = [*sink, "--args", json.dumps(mine["args"]), "--only", "steady", "--shrink", "off"]
    brief = {"WAGGLE_VERBOSE": "0"}
    done = waggle("test", *options, "--", *mine["command"], cwd=folder, variables=brief)
    repeat = shlex.split(re.findall(r"waggle (run .*)", done.stdout)[0])
    ran = ["run", scenario(mine | {"sink": {}}), *sink, "--seed", 1, "--shrink", "off"]
    for each in done, waggle(*repeat, cwd=folder), waggle(*ran, "--repeat", 0, cwd=folder):
        assert each.returncode == 1 and "ack-soundness" in each.stdout, each


@case
def a_saved_finding_gets_a_new_server() -> None:
    saved, faulty = harness.new_folder(), in_redis(design="colliding")
    done = waggle("fuzz", scenario(faulty), "--save", saved, "--shrink", "off", "--time", "10m")
    assert done.returncode == 1 and list(saved.glob("*.yaml")), done
    for mine, code in (faulty, 1), (in_redis(), 0):
        done = card(mine, "--scenario", saved, "--quick")
        assert done.returncode == code, done


@case
def an_advertised_address_meets_the_same_faults() -> None:
    verified(run(in_redis(advertised="127.0.0.1"), OUTAGE))
    direct: Json = {"advertised": "127.0.0.1", "always": True}
    assert verified(run(in_redis(**direct), OUTAGE, brokers=3)).hits
    run(in_redis(**direct, swallows=True), OUTAGE).finds("ack-soundness")


@case
def an_advertised_address_may_be_ipv6() -> None:
    try:
        socket.socket(socket.AF_INET6).close()
    except OSError as error:
        raise SkipTest("optional: IPv6 is missing") from error
    assert verified(run(in_redis(advertised="::ffff:127.0.0.1", always=True), OUTAGE)).hits


@case
def a_fixed_port_has_an_option() -> None:
    port, mine = sink_servers.free_port(), in_redis()
    mine["args"]["url"] = f"redis://:${{sink.password}}@127.0.0.1:{port}"
    for options, words in ([], "--proxy-port"), (["--proxy-port", 70000], "proxyPort"):
        done = card(mine, "--only", "steady", *options)
        assert done.returncode != 0 and words in done.stderr, done
    done = card(mine, "--only", "steady", "--proxy-port", port)
    assert done.returncode == 0, done


@case
def colliding_partitions_are_one_finding() -> None:
    target = scenario(in_redis(design="colliding"))
    only = ["--only", "quiet-log,two-partitions", "--shrink", "off"]
    printed = waggle("test", target, *only, variables={"WAGGLE_VERBOSE": "0"}).stdout
    assert printed.count("partitions-collide") == 1 and " 2 failed" in printed, printed
    assert "quiet-log" in printed and "two-partitions" in printed, printed


@case
def streams_of_one_layout_have_one_line() -> None:
    model = run(in_redis(design="streams")).passes().result["sink_model"]
    assert len(model.splitlines()) == 1, model
    assert " more: queues of one layout" in model and "pos <- position" in model, model


@case
def init_takes_only_the_sinks_of_a_language() -> None:
    folder = harness.new_folder()
    for language, sink in ("go", "postgresql"), ("java", "oracle"):
        done = waggle("init", "--language", language, "--sink", sink, folder)
        assert done.returncode == 2 and "--sink" in done.stderr and not list(folder.iterdir())
    waggle("init", "--language", "java", "--sink", "postgresql", "--zeebe-version", "8.8", folder)
    assert '"8.8"' in (folder / "src/test/java/example/ReportCardTest.java").read_text()


if __name__ == "__main__":
    harness.main()
