#!/usr/bin/env python3
"""The report card for exporters that write to MariaDB, with PyMySQL and with libmariadb."""

import functools
import json
import sys
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1] / "tcp"))
from tcp_runs import harness, scenario  # type: ignore

# isort: split
from mysql_exporters import PASSWORD, libmariadb, pymysql  # type: ignore
from mysql_servers import mariadb  # type: ignore

case = harness.case
DATABASE_CASES = "each-db-error,db-failover,each-db-shutdown,each-db-overload"


@functools.cache
def url():
    columns = "partition_id int, position bigint, value_type text"
    mariadb().query(
        f"CREATE USER app IDENTIFIED BY '{PASSWORD}'; GRANT ALL ON *.* TO app; CREATE DATABASE d;"
        f"CREATE TABLE d.records ({columns}, PRIMARY KEY (partition_id, position))"
    )
    return f"mariadb://app:{PASSWORD}@{mariadb().address}/d"


def card(exporter, *options):
    path = scenario(exporter)
    usual = ["--format", "json", "--out", f"{path}.card"]
    done = harness.execute(harness.WAGGLE, "plugin", "test", path, *usual, *options)
    assert done.returncode in (0, 1) and PASSWORD not in done.stdout + done.stderr, done.stderr
    return {mark["name"]: mark for mark in json.loads(done.stdout)["situations"]}


def passes(exporter, *options):
    marks = card(exporter, *options)
    assert not [mark for mark in marks.values() if mark["verdict"] == "failed"], marks
    assert all(marks[name]["verdict"] == "passed" for name in DATABASE_CASES.split(",")), marks


@case
def the_card_finds_mistakes_in_handling_errors():
    for bug, name, invariant in [
        ("repeats-statement", "each-db-error", "ack-soundness"),
        ("repeats-commit", "each-db-error", "ack-soundness"),
        ("keeps-connection", "db-failover", "liveness"),
    ]:
        exporter = pymysql(url(), {"reconnectLimit": "1s"}, bug=bug)
        marks = card(exporter, "--only", f"sink-down,{name}")
        assert marks["sink-down"]["verdict"] == "passed", marks["sink-down"]
        assert marks[name]["happened"].startswith(f"{invariant} (blame: plugin)"), marks[name]


def passes_with_all_seeds(exporter):
    passes(exporter)
    for seed in harness.FURTHER_SEEDS:
        passes(exporter, "--only", DATABASE_CASES, "--seed", seed)


@case
def pymysql_passes_the_whole_card():
    passes_with_all_seeds(pymysql(url()))


@case
def libmariadb_passes_the_whole_card():
    passes_with_all_seeds(libmariadb(url()))


if __name__ == "__main__":
    harness.main()
