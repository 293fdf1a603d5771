"""For each driver, with the real server: a correct exporter passes, and a defect fails.

Those for Kafka are in tcp/kafka_database_suite.py, because its broker is slow to start. The defect
for Redis is in database_suite.py."""

import database_suite
import mongodb_database_suite
import mysql_exporters
import pytest
import sqlite_suite
from cards import SMOKE_TYPES, assert_smoke_test_passes, loses_records, run_card
from tcp_runs import NAMES, scenario

pytestmark = pytest.mark.slow
JOBS = ["JOB"]  # few records are cheaper to check


@pytest.fixture
def in_postgresql(postgresql):
    name = next(NAMES)
    postgresql.query(f"CREATE DATABASE {name}")
    url = f"postgresql://postgres@{postgresql.address}/{name}"
    return lambda **args: database_suite.exporter(url, **args)


@pytest.fixture
def in_redis(redis):
    return lambda **args: database_suite.exporter(f"redis://{redis.address}", **args)


@pytest.fixture
def in_mariadb(mariadb):
    name, columns = next(NAMES), "partition_id int, position bigint, value_type text"
    mariadb.query(
        f"CREATE DATABASE {name};"
        f"CREATE TABLE {name}.records ({columns}, PRIMARY KEY (partition_id, position))"
    )
    url = f"mariadb://root@{mariadb.address}/{name}"
    return lambda **args: mysql_exporters.pymysql(url, **{"rows": 10, **args})


@pytest.fixture
def in_mongodb(mongodb):
    url = f"mongodb://{mongodb.address}/sink?replicaSet=rs&socketTimeoutMS=20000"
    return lambda **args: mongodb_database_suite.exporter(url, **args)


@pytest.mark.parametrize("server", ["postgresql", "redis", "mariadb", "mongodb"])
@pytest.mark.costly
def test_a_correct_exporter_passes_the_smoke_test(server, request):
    exporter = request.getfixturevalue(f"in_{server}")
    # With a filter, a stored position is often behind, and this version of Zeebe has no replays.
    args = {"replays": False} if SMOKE_TYPES and server in ("postgresql", "redis") else {}
    assert_smoke_test_passes(scenario(exporter(types=SMOKE_TYPES, **args)))


def test_the_template_for_sqlite_passes_the_smoke_test():
    assert_smoke_test_passes(sqlite_suite.Project().folder / "scenario.yaml")


def test_a_swallowed_deadlock_loses_records_in_postgresql(in_postgresql):
    loses_records(in_postgresql(defect="swallows-deadlocks", replays=False, types=JOBS), "deadlock")


def test_repeating_only_the_statement_after_a_deadlock_loses_records_in_mariadb(in_mariadb):
    second_write = {"event": "db.write", "nth": 2}
    mine = in_mariadb(bug="repeats-statement", rows=1, types=JOBS)
    loses_records(mine, "deadlock", after=second_write)


def test_ignoring_the_errors_of_a_batch_loses_records_in_mongodb(in_mongodb):
    loses_records(in_mongodb(bug="ignores-write-errors", types=JOBS), "partialBatch")


def test_a_dropped_batch_is_missing_in_sqlite():
    project = sqlite_suite.Project().replace('call.do("log"', 'self.pending.clear(); call.do("log"')
    project.run(sqlite_suite.FULL_DISK).finds("sink-state", "jobs")


@pytest.mark.campaign  # the client varies; CI has the row sink-down-for-long
def test_a_long_outage_is_tested_with_pymysql(in_mariadb):
    result = run_card(scenario(in_mariadb(types=JOBS)), "-j", 1, only=["sink-down-for-long"])
    assert result["sink-down-for-long"]["verdict"] == "passed", result
