"""For each driver, with the real server: a correct exporter passes, and a defect fails."""

import cases
import database_suite
import kafka_runs
import mongodb_database_suite
import mysql_exporters
import pytest
import sqlite_suite
from cards import run_card
from tcp_runs import NAMES, Run, scenario

pytestmark = pytest.mark.slow
SMOKE_CASES = {"steady", "sample-log", "mixed-sink-faults", "mixed-restarts", "mixed-values"}
SMOKE_CASES |= {"mixed-histories", "mixed-operations"}
JOBS = ["JOB"]  # few records are cheaper to check
SMOKE_TYPES = None if cases.CAMPAIGN else ["JOB", "VARIABLE"]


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


@pytest.fixture
def in_kafka(kafka):
    topic = kafka.new_topic(max_message_bytes=8 << 20)
    sink = {"database": f"kafka://{kafka.address}/{topic}", "disposable": True}
    settings = {"enable.idempotence": False, "message.max.bytes": 8 << 20, **kafka_runs.PATIENT}
    return lambda **args: kafka_runs.exporter("librdkafka", sink, topic, settings=settings, **args)


def assert_smoke_test_passes(path):
    results = run_card(path, "--smoke", "-j", 1)
    others = {name: each for name, each in results.items() if each["verdict"] != "passed"}
    assert results.keys() - others.keys() >= SMOKE_CASES, others
    assert all(each["verdict"] == "skipped" for each in others.values()), others


def loses_records(exporter, error, **trigger):
    fault = {"fault": "db.error", "error": error, "times": 1, **(trigger or {"at": "2s"})}
    done = Run(exporter, fault, options=["--repeat", 0]).finds("ack-soundness")
    assert done.count("fault.effect.db.error") > 0, done.result["counters"]


@pytest.mark.parametrize("server", ["postgresql", "redis", "mariadb", "mongodb", "kafka"])
def test_a_correct_exporter_passes_the_smoke_test(server, request):
    exporter = request.getfixturevalue(f"in_{server}")
    # With a filter, a stored position is often behind, and this version of Zeebe has no replays.
    args = {"replays": False} if SMOKE_TYPES and server in ("postgresql", "redis") else {}
    assert_smoke_test_passes(scenario(exporter(types=SMOKE_TYPES, **args)))


def test_the_template_for_sqlite_passes_the_smoke_test():
    assert_smoke_test_passes(sqlite_suite.Project().folder / "scenario.yaml")


def test_a_swallowed_deadlock_loses_records_in_postgresql(in_postgresql):
    loses_records(in_postgresql(defect="swallows-deadlocks", replays=False, types=JOBS), "deadlock")


def test_a_skipped_record_is_missing_in_redis(in_redis):
    Run(in_redis(defect="loses-one", types=JOBS), options=["--repeat", 0]).finds("ack-soundness")


def test_repeating_only_the_statement_after_a_deadlock_loses_records_in_mariadb(in_mariadb):
    second_write = {"event": "db.write", "nth": 2}
    mine = in_mariadb(bug="repeats-statement", rows=1, types=JOBS)
    loses_records(mine, "deadlock", after=second_write)


def test_ignoring_the_errors_of_a_batch_loses_records_in_mongodb(in_mongodb):
    loses_records(in_mongodb(bug="ignores-write-errors", types=JOBS), "partialBatch")


def test_skipping_rejected_records_loses_them_in_kafka(kafka):
    topic = kafka.new_topic()
    sink = {"database": f"kafka://{kafka.address}/{topic}", "disposable": True}
    settings = {"retries": 0, "enable.idempotence": False, **kafka_runs.UNHURRIED}
    mine = kafka_runs.exporter(
        "kafka-python", sink, topic, defect="skips-rejected", settings=settings, types=JOBS
    )
    loses_records(mine, "noReplicas")


def test_a_dropped_batch_is_missing_in_sqlite():
    project = sqlite_suite.Project().replace('call.do("log"', 'self.pending.clear(); call.do("log"')
    project.run(sqlite_suite.FULL_DISK).finds("sink-state", "jobs")


def test_a_long_outage_is_tested_with_pymysql(in_mariadb):
    result = run_card(scenario(in_mariadb(types=JOBS)), "-j", 1, only=["sink-down-for-long"])
    assert result["sink-down-for-long"]["verdict"] == "passed", result
