"""The TCP proxy between PostgreSQL and a JAR that uses its JDBC driver."""

import functools
import shlex
import shutil
import zipfile

import commands
import pytest
from tcp_runs import FAULTS, HERE, NAMES, Run, database, harness, once, postgres_sink, scenario

# isort: split
from java_tools import fetch, host, javac  # type: ignore

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("own_servers"), pytest.mark.details]


@functools.cache
def jar():
    folder = harness.new_folder()
    path = shutil.copy(next(fetch("jdbc").glob("postgresql-*.jar")), folder / "jdbc.jar")
    source = HERE / "java" / "JdbcExporter.java"
    javac(f"{host()}:{path}", folder, source)
    with zipfile.ZipFile(path, "a") as archive:
        for compiled in folder.rglob("*.class"):
            archive.write(compiled, compiled.relative_to(folder))
    return str(path)


def jdbc(bug="NONE", options="&socketTimeout=60", **sink):
    name = next(NAMES)
    url = "jdbc:postgresql://${sink.host}:${sink.port}/postgres?user=postgres" + options
    return {
        "jarPath": jar(),
        "className": "example.JdbcExporter",
        "args": {"url": url, "run": name, "batch": 25, "bug": bug},
        "sink": postgres_sink(database(), name, **sink),
    }


def at_first_batch_after(seconds, fault):
    return {"at": f"{seconds}s", "fault": fault, "times": 1}


@pytest.mark.campaign  # the client varies; CI has libpq in tcp_suite.py
def test_the_correct_exporter_survives_each_fault():
    for fault in FAULTS:
        Run(jdbc(), at_first_batch_after(2, fault)).survives(fault, 1).replays()
    Run(jdbc(), once("tcp.refuse", 1)).survives("tcp.refuse", 1)
    Run(jdbc(), {"at": "2s", "fault": "sink.down", "for": "3s"}).survives("sink.down")


@pytest.mark.campaign  # the client varies; CI has libpq in tcp_suite.py
def test_a_dropped_batch_is_found():
    Run(jdbc("DROPS_FAILED_BATCH")).passes()
    Run(jdbc("DROPS_FAILED_BATCH"), at_first_batch_after(2, "tcp.reset")).finds("ack-soundness")


@pytest.mark.campaign  # the client varies; CI has libpq in tcp_suite.py
def test_a_connection_that_is_never_replaced_is_found():
    exporter = jdbc("NEVER_RECONNECTS", reconnectLimit="1s")
    Run(exporter, at_first_batch_after(2, "tcp.reset")).finds("liveness", "Cannot write the batch")


@pytest.mark.costly
def test_the_driver_has_no_timeout_by_default():
    exporter = jdbc(options="")
    Run(exporter, at_first_batch_after(2, "tcp.stall")).finds("liveness", "JdbcExporter.java:")


def card(bug, names):
    exporter = jdbc(bug, reconnectLimit="1s")
    exporter["sink"]["clear"] = shlex.join([*database().client, "TRUNCATE records"])
    path = scenario(exporter)
    return commands.card(path, "--only", names, "--out", f"{path}.card")


@pytest.mark.campaign  # the client varies; CI has the rows each-db-error and db-failover
def test_the_card_finds_mistakes_in_handling_sql_errors():
    for bug, name, invariant in [
        ("SKIPS_FAILED_ROW", "each-db-error", "ack-soundness"),
        ("DROPS_BAD_DATA", "each-db-error", "ack-soundness"),
        ("NO_ROLLBACK", "each-db-error", "liveness"),
        ("KEEPS_CONNECTION", "db-failover", "liveness"),
    ]:
        marks = card(bug, f"sink-down,{name}")
        assert marks["sink-down"]["verdict"] == "passed", marks["sink-down"]
        assert marks[name]["happened"].startswith(f"{invariant} (blame: plugin)"), marks[name]
