"""waggle/harness.h, and the routes of `waggle live-api` that drive a run."""

import contextlib
import itertools
import json
import os
import random
import re
import shlex
import signal
import subprocess
import sys
import time
import urllib.error
import urllib.parse
import urllib.request
from concurrent import futures
from pathlib import Path

import built
import cases
import driving
import java_suite
import manual_pages
import mongodb_server
import private_servers
import pytest
import python_packages
import sink_servers
import small_cluster
from commands import execute, must
from driving import FLUSH, RECORDER, build_exporter

pytestmark = pytest.mark.no_extra_runs

SCENARIO = """apiVersion: waggle/v1alpha1
name: orders
cluster: { brokers: 3, partitions: 2, replicationFactor: 3, backup: { store: simulated } }
workload: [{ process: one-task, rate: 5/s, until: 40s }]
verify: brief
"""
ONE_BROKER = """apiVersion: waggle/v1alpha1
name: orders
cluster: { brokers: 1, partitions: 1, replicationFactor: 1 }
workload: [{ process: one-task, rate: 2/s, until: 7s }]
verify: brief
"""
FURTHER_SINK_FAULTS = ["file.shortWrite", "file.syncError", "file.locked", "tcp.refuse"]
FURTHER_SINK_FAULTS += [
    "tcp.reset",
    "tcp.responseLoss",
    "tcp.lateRequest",
    "db.readOnly",
    "db.shutdown",
]
KILL = "{ fault: broker.kill, target: { leaderOf: 1 }, for: 10s }"
SNAPSHOT_AT_LEADER = "{ do: takeSnapshot, target: { leaderOf: 1 } }"
FINISH = ("finish", "")


@pytest.fixture(scope="module")
def program(tmp_path_factory):
    return driving.build_program("drive.c", tmp_path_factory.mktemp("harness") / "drive")


@pytest.fixture
def drive(program):
    def run(*operations, code=0, seed=1, rest=RECORDER, scenario=SCENARIO):
        Path("orders.yaml").write_text(small_cluster.stated(scenario + rest))
        variables = {"WAGGLE": str(built.WAGGLE)}
        return execute(program, "orders.yaml", seed, *operations, code=code, variables=variables)

    return run


def saved_by(done):
    return Path(shlex.split(done.stdout.splitlines()[0])[2])


def results_of(saved):
    return json.loads((saved.parents[1] / "results.json").read_text())


def run_of(saved):
    return results_of(saved)["runs"][0]


def assert_replays(waggle, saved):
    driven = run_of(saved)
    done = waggle("run", saved, "--seed", driven["seed"], "--format", "json", code=(0, 1, 4))
    replayed = json.loads(done.stdout)["runs"][0]
    assert json.loads(done.stdout)["summary"] == results_of(saved)["summary"]
    keys = "hash", "sim_ns", "verdict", "records", "actions", "usage", "availability", "limits"
    for key in keys:
        assert replayed.get(key) == driven.get(key), saved.read_text()
    checks = json.loads(done.stdout)["reached"]["judges"]
    assert results_of(saved)["reached"]["judges"] == checks, saved.read_text()


def readings(done):
    lines = [line.split()[1:] for line in done.stdout.splitlines() if line.startswith("read ")]
    return [[int(word) for word in line] for line in lines]


def processes_in(folder):
    found = []
    for link in Path("/proc").glob("[0-9]*/cwd"):
        try:
            if link.readlink() == folder and link.parent.name != str(os.getpid()):
                found.append(link.parent.name)
        except OSError:
            continue
    return found


def draw_operation(draw):
    lasts = draw.choice([f"for: {draw.randint(1, 8000)}ms", "for: 1m"])
    faults = [
        f"broker.kill, target: random, budget: keep, {lasts}",
        f"broker.powerLoss, target: {{ broker: 1 }}, {lasts}",
        f"network.partition, target: random, {lasts}",
        f"sink.down, {lasts}",
        f"exporter.error, {lasts}",
        "store.slow",
        "broker.slow, target: all, factor: 50",
        "disk.slow, target: random",
    ]
    steps = [
        "do: takeSnapshot",
        "do: pauseExporting, partition: 1",
        "do: resumeExporting",
        f"do: takeBackup, backup: {draw.randint(1, 9)}",
        "do: restoreBackup",
        "do: request, request: GET /partitions",
    ]
    return draw.choice(
        [
            ("for", draw.choice(["1ns", "1ms", "1s", f"{draw.randint(1, 4000)}ms"])),
            ("inject", f"{{ fault: {draw.choice(faults)} }}"),
            ("step", f"{{ {draw.choice(steps)} }}"),
        ]
    )


@pytest.mark.slow
@pytest.mark.parametrize("seed", range(1, 301 if cases.CAMPAIGN else 5))
def test_a_random_driven_run_equals_its_saved_scenario(drive, waggle, seed):
    draw = random.Random(seed)
    own = [
        "",
        "nemesis: { from: 5s, until: 20s, every: { mean: 4s }, weights: { sink.down: 1 } }\n",
        "faults: [{ fault: sink.down, after: { record: JOB.CREATED, nth: 30 }, for: 2s }]\n",
        "steps: [{ at: 3s, do: request, request: GET /health }, { at: 4s, do: takeSnapshot }]\n",
    ]
    first = draw.choice(["record: JOB.COMPLETED, partition: 2", "event: exporter.export"])
    operations = ["until", f"{{ {first}, nth: {draw.randint(1, 9)} }}"]
    for _ in range(draw.randint(0, 12)):
        operations += [*draw_operation(draw), *(["read", "mine"] * draw.randint(0, 1))]
        fault_count = operations.count("inject") + own[seed % 4].startswith("faults")
        if fault_count > 0 and draw.random() < 0.4:
            operations += ["heal", draw.randint(1, fault_count)]
    operations += ["for", "45s"] * draw.randint(0, 1)
    scenario = SCENARIO.replace(", until: 40s", "") if seed % 3 == 0 else SCENARIO
    rest = RECORDER + own[seed % 4]
    done = drive(*operations, *FINISH, code=(0, 1, 3), seed=seed, rest=rest, scenario=scenario)
    assert done.returncode != 1 or "had no response" in done.stderr, done.stderr
    assert_replays(waggle, saved_by(done))


def test_the_result_has_the_lines_of_the_saved_file(drive, waggle):
    operations = ["inject", "{ fault: sink.down }", "for", "1s"]
    operations += ["inject", "{ fault: broker.kill, target: { broker: 0 }, for: 2s }", "for", "1s"]
    rest = RECORDER + "expect: [{ that: figure, name: committed, min: 1 }]\n"
    slow = "{ at: %ds, fault: sink.slow, for: 1s }"
    rest += f"faults: [{slow % 4}, {slow % 6}]\n"
    saved = saved_by(drive(*operations, "heal", 3, "for", "10s", *FINISH, rest=rest))
    lines, run = ["", *saved.read_text().splitlines()], run_of(saved)
    assert "figure" in lines[run["limits"][0]["line"]]
    assert all(lines[each["line"]].startswith("  - ") for each in run["availability"]["recoveries"])
    assert_replays(waggle, saved)


def test_an_exceeded_tolerance_has_the_line_of_the_saved_file(drive):
    entry = "{ invariant: fault-target, blame: configuration, max: 1, reason: no follower }"
    rest = f"{RECORDER}tolerate: [{entry}]\n"
    miss = ["inject", "{ fault: broker.kill, target: { followerOf: 1 }, for: 1s }", "for", "1s"]
    saved = saved_by(drive(*miss, *miss, *FINISH, rest=rest, scenario=ONE_BROKER, code=3))
    lines, violations = ["", *saved.read_text().splitlines()], run_of(saved)["violations"]
    (exceeded,) = (each for each in violations if each["reason"] == "too-many-tolerated")
    assert lines[exceeded["line"] - 1] == "tolerate:"


@pytest.mark.slow
@pytest.mark.parametrize(
    "fault",
    [
        "broker.kill, target: all",
        "broker.slow, target: all, factor: 100",
        "disk.slow, target: all, latency: 2s",
        "store.slow, bandwidth: 1KiB",
        "network.partition, target: { leaderOf: 1 }, for: 1h",
    ],
)
def test_an_ended_fault_is_saved_with_its_duration(drive, waggle, fault):
    operations = ["for", "5s", "inject", f"{{ fault: {fault} }}", "for", "1s"]
    if fault.startswith("store"):
        operations += ["step", "{ do: takeBackup, backup: 1 }"]
    operations += ["for", "3s", "heal", "1", "read", "mine", "heal", "1", "for", "20s"]
    done = drive(*operations, "read", "mine", *FINISH)
    healed, later = readings(done)
    assert later[1] >= 0 and run_of(saved_by(done))["sim_ns"] < 600 * 10**9
    assert healed[0] >= 9 * 10**9 and "for: " in saved_by(done).read_text()
    assert_replays(waggle, saved_by(done))


@pytest.mark.slow
def test_the_growth_of_a_sink_is_measured_for_as_long_as_the_test_drives(drive, waggle):
    scenario = SCENARIO.replace("5/s, until: 40s", "1/s")
    for duration, is_measured in ("2s", False), ("9s", True), ("80s", True):
        saved = saved_by(drive("for", duration, *FINISH, scenario=scenario))
        assert bool(run_of(saved)["usage"]["sinks"][0].get("bytes_per_day")) == is_measured
        assert_replays(waggle, saved)


@pytest.mark.slow
def test_an_outage_lasts_until_the_disk_is_full(drive, waggle):
    scenario = SCENARIO.replace("5/s, until: 40s", "2/s")
    scenario = scenario.replace("partitions: 2", "partitions: 1, disk: { size: 16MiB }")
    full = "{ event: processing.paused, within: 15m }"
    operations = ["inject", "{ fault: sink.down }", "until", full, "heal", "1"]
    operations += ["until", "{ event: processing.resumed }", *FINISH]
    assert_replays(waggle, saved_by(drive(*operations, scenario=scenario)))


def test_readings_follow_the_run_and_do_not_change_it(drive):
    kill = KILL.replace("10s", "30s")
    operations = ["for", "10s", "inject", kill, "for", "25s", "step", SNAPSHOT_AT_LEADER]
    plain = drive(*operations, *FINISH)
    pairs = zip(operations[::2], operations[1::2], strict=True)
    with_reads = [word for pair in pairs for word in (*pair, "read", "mine")]
    done = drive(*with_reads, *FINISH, "figure", "lost")
    assert run_of(saved_by(done))["hash"] == run_of(saved_by(plain))["hash"]
    before, killed, after, _ = readings(done)
    now, leader, committed, acknowledged, stored, last_stored, twice = before
    assert (now, twice) == (10 * 10**9, 0)
    assert 0 < acknowledged <= last_stored <= committed and 0 < stored <= last_stored
    assert 0 < killed[0] - now < 10**6 and killed[1] == -1
    assert after[1] not in (-1, leader) and after[2] > committed and after[6] > 0
    assert done.stdout.endswith("figure 0\n")


def stored_lists(done):
    lines = [line.split()[1:] for line in done.stdout.splitlines() if line.startswith("stored ")]
    return [(int(line[0]), [int(word) for word in line[1:]]) for line in lines]


def test_each_stored_position_is_transferred_once(drive):
    done = drive(*["for", "1s", "stored", "1", "stored", "2"] * 40, *FINISH)
    calls = stored_lists(done)
    positions = calls[-2][1] + calls[-1][1]
    assert len(positions) > 2000
    if calls[-1][0] == 0:
        pytest.skip("platform: the kernel does not count the bytes that a process reads")
    assert sum(received for received, _ in calls) < 6 * len(positions) + 200 * len(calls)


@pytest.mark.slow
def test_stored_positions_follow_a_sink_that_loses_records(drive):
    rest = """services: [{ id: pager, type: search }]
exporters: [{ id: mine, type: elasticsearch, args: { bulk: { size: 10 } } }]
"""
    look = ["for", "2s", "stored", "1", "contents", "mine"]
    operations = [*look, "inject", "{ fault: service.restore, for: 3s }", *look, *look, *look]
    operations += ["inject", "{ fault: service.expire }", *look, "inject", KILL, *look * 4]
    done = drive(*operations, rest=rest, code=None)
    lists = [positions for _, positions in stored_lists(done)]
    contents = [
        [json.loads(line) for line in text.splitlines() if line.startswith('{"partitionId":1,')]
        for text in done.stdout.split("contents\n")[1:]
    ]
    assert len(lists) == 9 and lists == [[one["position"] for one in each] for each in contents]
    assert sum(bool(set(one) - set(later)) for one, later in itertools.pairwise(lists)) >= 2


def test_a_condition_ends_where_a_fault_would_begin(drive):
    after = "{ record: JOB.COMPLETED, nth: 20, partition: 1 }"
    fault = f"faults: [{{ fault: broker.kill, after: {after}, for: 5s }}]\n"
    times = [
        readings(drive("until", condition, "read", "mine", *FINISH, rest=RECORDER + fault))[0][0]
        for condition in (after, "{ event: fault.begin }")
    ]
    assert times[0] == times[1] > 0


def test_the_position_follows_an_acknowledgement_after_a_delay(drive):
    condition = "{ event: exporter.ack, partition: 1, delay: 10ms }"
    done = drive("for", "3s", "read", "mine", "until", condition, "read", "mine", *FINISH)
    before, after = readings(done)
    assert after[3] > before[3]


@pytest.mark.slow
def test_the_retention_of_backups_is_checked_until_the_test_deletes_one(drive, waggle):
    scenario = SCENARIO.replace("store: simulated", "store: simulated, every: 5s, keep: 6s")
    saved = saved_by(drive("for", "25s", *FINISH, scenario=scenario))
    assert results_of(saved)["reached"]["judges"]["backup-kept"]["count"] > 0
    assert_replays(waggle, saved)

    scenario = SCENARIO.replace("store: simulated", "store: simulated, every: 1h, keep: 2h")
    take, delete = (f"{{ do: {verb}Backup, backup: 9999999999999 }}" for verb in ("take", "delete"))
    done = drive("step", take, "for", "9s", "step", delete, *FINISH, scenario=scenario)
    assert done.stdout.endswith("step 202\nstep 204\n")
    assert_replays(waggle, saved_by(done))


@pytest.mark.parametrize(
    ("operation", "argument", "message"),
    [
        ("for", "30", "expected a duration"),
        ("until", "{ event: backup.completed }", "not met within 10 min"),
        ("until", "{ within: 3s, record: JOB.COMPLETED, nth: 99 }", "not met within 3"),
        ("until", "{ event: exporter.ack, within: 3 }", "within"),
        ("heal", "1", "one of the run's 0 faults"),
        ("metric", "retries", "has not counted `retries`"),
        ("database", "true", "has no `sink.database`"),
        ("until", "{ record: JOB.DONE }", "JOB"),
        ("inject", "{ fault: broker.kill, target: { leaderOf: 3 } }", "leaderOf"),
        ("inject", "{ fault: sink.down, at: 5s }", "`at` cannot be added"),
        ("inject", "", "error["),
        ("step", "{ do: takeBackup }", "`takeBackup` needs a `backup`"),
        ("step", "{ do: upgrade, exporter: mine, build: { command: [id] } }", "cannot be added"),
        ("step", "{ do: takeSnapshot, exporter: mine, build: { path: a.so } }", "`build` cannot"),
        ("document", "-1", "no record at position `-1`"),
        ("document", "9999", "no record at position `9999`"),
        ("read", "other", "found `other`"),
        ("leader", "0", "there is no partition `0`"),
        ("figure", "storedTwise", "did you mean `storedTwice`?"),
        ("figure", "lost", "only after the run has finished"),
    ],
)
def test_a_wrong_argument_ends_the_test(drive, folder, operation, argument, message):
    done = drive(operation, argument, *FINISH, code=1)
    assert message in done.stderr and "to repeat this run: waggle replay" in done.stderr
    assert not processes_in(folder)


def test_a_wrong_scenario_or_final_figure_ends_the_test(drive):
    assert "orders.yaml:6" in drive(code=1, rest="exporter: []\n").stderr
    assert "no value for the figure" in drive(*FINISH, "figure", "lots", code=1).stderr
    assert "only figures can be read" in drive(*FINISH, "read", "mine", code=1).stderr


def test_an_unfinished_run_fails_and_leaves_no_process(drive, waggle, folder):
    done = drive("inject", KILL, code=1)
    assert "before it called wg_harness_finish" in done.stderr and not processes_in(folder)
    assert_replays(waggle, saved_by(done))
    drive("kill", "", code=-9)
    wait_for(lambda: not processes_in(folder))


def wait_for(condition):
    deadline = time.monotonic() + 60
    while not condition():
        assert time.monotonic() < deadline
        time.sleep(0.05)


@pytest.mark.slow
def test_a_test_that_is_killed_during_a_long_wait_leaves_no_process(program, folder):
    Path("orders.yaml").write_text(small_cluster.stated(SCENARIO + RECORDER))
    os.environ["WAGGLE"] = str(built.WAGGLE)
    words = [program, "orders.yaml", "1", "for", "29d"]
    with subprocess.Popen(words, stdout=subprocess.PIPE, text=True) as test:
        saved = Path(shlex.split(test.stdout.readline())[2])
        wait_for(lambda: "2505601s" in saved.read_text())
        test.kill()
        wait_for(lambda: not processes_in(folder))


def test_an_idle_fault_fails_the_run(drive):
    done = drive("inject", "{ fault: store.away, for: 1s }", *FINISH, code=3)
    assert re.search(r"idle_fault: .*store\.away", done.stderr), done.stderr


@pytest.mark.slow
@pytest.mark.parametrize("isolate", ["none", "process"])
def test_the_documents_of_an_exporter_can_be_read(drive, waggle, isolate):
    exporter = build_exporter("", "").replace("args:", f"isolate: {isolate}, args:")
    operations = ["until", "{ record: JOB.COMPLETED, nth: 9 }", "inject", KILL, "for", "9s"]
    done = drive(*operations, "document", "16", *FINISH, rest=exporter)
    document = json.loads(done.stdout.splitlines()[-1])
    assert (document["partitionId"], document["position"]) == (1, 16)
    assert_replays(waggle, saved_by(done))


def figures(done):
    return [int(number) for number in re.findall(r"(?m)^figure (\d+)$", done.stdout)]


def test_the_alerts_and_figures_of_a_service_can_be_read(drive, waggle):
    scenario = SCENARIO.replace("40s }", "20s, failures: 50% }")
    rest = """services: [{ id: pager, type: receiver }]
exporters: [{ id: mine, type: webhook, args: { strategy: once } }]
expect: [{ that: figure, name: lost, max: 100 }]
"""
    outage = ["inject", "{ fault: service.refused }", "for", "5s", "service", "failedRequests"]
    operations = ["for", "8s", "service", "records", "contents", "mine", *outage, "heal", "1"]
    operations += ["check", "", "service", "records", *FINISH, "service", "alertsLost"]
    done = drive(*operations, scenario=scenario, rest=rest)
    early, _, in_all, lost = figures(done)
    alerts = [json.loads(line) for line in done.stdout.splitlines() if line.startswith("{")]
    assert 0 < len(alerts) == early < in_all and "one-task" in json.dumps(alerts[0]["document"])
    assert 0 < lost == run_of(saved_by(done))["counters"]["service.pager.alertsLost"]
    assert_replays(waggle, saved_by(done))
    early = drive("service", "alertsLost", code=1, scenario=scenario, rest=rest)
    assert "before the run has finished; it has: heartbeats" in early.stderr


@pytest.mark.slow
def test_reading_a_search_engine_changes_nothing(drive, waggle):
    rest = """services: [{ id: pager, type: search }]
exporters: [{ id: mine, type: elasticsearch }]
"""
    done = drive("for", "9s", "service", "records", "contents", "mine", *FINISH, rest=rest)
    assert 0 < figures(done)[0] == done.stdout.count('"document":{')
    assert_replays(waggle, saved_by(done))


@pytest.mark.slow
def test_the_metrics_of_an_exporter_can_be_read(drive):
    count = 'mine->host->metric(mine->ctx, (struct wg_exporter_str){"flushes", 7}, 1);'
    read = ("metric", "flushes")
    operations = ["for", "3s", *read, "for", "3s", *read, "check", "", *read, *FINISH, *read]
    done = drive(*operations, rest=build_exporter(FLUSH, f"{FLUSH} {count}"))
    early, later, checked, finished = figures(done)
    assert 0 < early < later < checked == finished


def test_the_files_of_the_host_can_be_read(drive):
    lines = ("folder", 'echo figure $(cat $(find "$SINK" -type f) | wc -l)')
    rest = "exporters: [{ id: mine, type: ndjson }]\n"
    early, final = figures(drive("for", "9s", *lines, "check", "", *lines, *FINISH, rest=rest))
    assert 0 < early < final


@pytest.mark.slow
def test_a_sqlite_database_is_read_as_a_copy(drive, folder):
    scenario = SCENARIO.replace("5/s, until: 40s", "2/s, until: 6s")
    script = """import os, sqlite3
database = sqlite3.connect(os.environ["SINK"])
print("figure", *database.execute("SELECT count(*) FROM events").fetchone())
database.executescript("DELETE FROM events")
"""
    Path("count.py").write_text(script)
    Path("tmp").mkdir()
    os.environ["TMPDIR"] = str(folder / "tmp")
    count = ("database", "python3 count.py")
    operations = ["for", "4s", *count, *count, "inject", KILL, "check", "", *count, *FINISH]
    done = drive(*operations, scenario=scenario, rest=driving.build_sqlite_exporter())
    first, second, final = figures(done)
    assert 0 < first == second < final
    assert not list(Path("tmp").rglob("*.db*"))


def program_with_database(server):
    exporter = {
        "id": "mine",
        "type": "stdio",
        "command": [sys.executable, "-BS", str(built.ROOT / "tests/database/to_database.py")],
        "args": {"url": "${sink.url}", "types": ["JOB"]},
        "sink": {"database": private_servers.named(server)},
    }
    return f"exporters: {json.dumps([exporter])}\n"


@pytest.mark.slow
def test_the_database_of_a_program_is_still_that_of_the_run_after_its_checks(drive):
    # A reference run would have stored its first row later.
    numbers = "count(*), (extract(epoch FROM min(seen)) * 1e6)::bigint"
    query = f"SELECT 'figure ' || unnest(ARRAY[{numbers}]) FROM records"
    psql = sink_servers.postgres_program("psql")
    read = ("database", f'{psql} "$SINK" -Atc "{query}"')
    outage = ("inject", "{ fault: tcp.refuse }", "for", "2s", *read, "heal", "1")
    operations = ["for", "4s", *outage, "check", "", *read, *FINISH]
    done = drive(*operations, scenario=ONE_BROKER, rest=program_with_database("postgresql"))
    early, first_time, final, final_first_time = figures(done)
    assert 0 < early < final and first_time == final_first_time
    assert run_of(saved_by(done))["counters"]["sink.referenceRuns"] > 0


def with_mariadb():
    columns = "partition_id int, position bigint, value_type text"
    sql = f"CREATE TABLE records ({columns}, PRIMARY KEY (partition_id, position));"
    Path("schema.sql").write_text(sql)
    sink = {"database": private_servers.named("mariadb"), "schema": "schema.sql"}
    keys = {key: f"${{sink.{key}}}" for key in ("host", "port", "user", "password", "database")}
    script = """import pymysql, urllib.parse
url = urllib.parse.urlparse(os.environ["SINK"])
login = {"user": url.username, "password": url.password, "database": url.path[1:]}
cursor = pymysql.connect(host=url.hostname, port=url.port, **login).cursor()
print("figure", cursor.execute("SELECT * FROM records"))
"""
    return "database/mysql_exporter.py", "PyMySQL", sink, keys | {"rows": 10}, script


def with_mongodb():
    sink = {"database": private_servers.named("mongodb")}
    script = """import pymongo
database = pymongo.MongoClient(os.environ["SINK"]).get_default_database()
print("figure", database.records.count_documents({}))
"""
    return "tcp/mongodb_exporter.py", mongodb_server.PYMONGO, sink, {"url": "${sink.url}"}, script


@pytest.mark.campaign  # other servers; CI has PostgreSQL
@pytest.mark.slow
@pytest.mark.parametrize("server", [with_mariadb, with_mongodb])
def test_other_servers_can_be_read_after_the_checks(drive, server):
    source, package, sink, args, script = server()
    client = python_packages.install(package)
    Path("count.py").write_text(f"import os, sys\nsys.path.append({str(client)!r})\n{script}")
    exporter = {
        "id": "mine",
        "type": "stdio",
        "command": [sys.executable, "-BS", str(built.ROOT / "tests" / source)],
        "environment": {"PYTHONPATH": str(client)},
        "args": args | {"types": ["JOB"]},
        "sink": sink,
    }
    read = ("database", f"{sys.executable} -B count.py")
    operations = ["for", "4s", *read, "inject", "{ fault: tcp.refuse, for: 1s }", "check", ""]
    rest = f"exporters: {json.dumps([exporter])}\n"
    done = drive(*operations, *read, *FINISH, scenario=ONE_BROKER, rest=rest)
    early, final = figures(done)
    assert 0 < early < final
    assert run_of(saved_by(done))["counters"]["sink.referenceRuns"] > 0


@pytest.mark.slow
@pytest.mark.parametrize("fault", ["file.error", "db.error", *FURTHER_SINK_FAULTS * cases.CAMPAIGN])
def test_an_ended_fault_of_real_storage_gives_the_same_run(drive, waggle, fault):
    os.environ["WAGGLE_TODAY"] = time.strftime("%Y-%m-%dT%H:%M:00Z", time.gmtime())
    is_local = fault.startswith("file")
    rest = driving.build_sqlite_exporter() if is_local else program_with_database("redis")
    begin = ["for", "2s", "inject", f"{{ fault: {fault} }}"]
    if fault.startswith("db"):
        rest += f"faults: [{{ at: 2s, fault: {fault} }}]\n"
        begin = begin[:2]
    operations = [*begin, "for", "2s", "heal", "1", "for", "2s", *FINISH]
    saved = saved_by(drive(*operations, scenario=ONE_BROKER, rest=rest))
    (action,) = (one for one in run_of(saved)["actions"] if one["name"] == fault)
    assert action["acted"] and action["for_ns"] // 10**9 == 2
    assert_replays(waggle, saved)


@pytest.mark.campaign  # another language; CI drives shared objects and a program
@pytest.mark.slow
def test_a_jar_can_be_driven(drive, waggle):
    exporter = {"id": "mine", "jarPath": java_suite.probe_jar(), "className": "probe.Batching"}
    exporter["sink"] = {"contents": 'cd "${run.folder}" && touch mine && cat mine'}
    lines = ("folder", 'echo figure $(wc -l <"$SINK/mine")')
    operations = ["for", "31s", *lines, "inject", "{ fault: broker.kill, target: all }"]
    operations += ["for", "1s", "heal", "1", "check", "", *lines, *FINISH]
    scenario = ONE_BROKER.replace("2/s, until: 7s", "1/s, until: 40s")
    done = drive(*operations, scenario=scenario, rest=f"exporters: {json.dumps([exporter])}\n")
    early, final = figures(done)
    assert 0 < early < final
    assert_replays(waggle, saved_by(done))


@pytest.mark.slow
def test_a_violation_replays_shrinks_and_has_a_page(drive, waggle):
    exporter = driving.build_careless_exporter()
    operations = ["for", "5s", "step", "{ do: takeSnapshot }", "inject", "{ fault: sink.down }"]
    operations += ["for", "3s", "inject", KILL]
    done = drive(*operations, *FINISH, code=3, rest=exporter)
    saved = saved_by(done)
    assert f"waggle replay {saved} --seed 1" in done.stderr
    assert list(saved.parents[1].rglob("*.html"))
    assert_replays(waggle, saved)
    waggle("shrink", saved, "--seed", 1, "--out", "small.yaml")
    small = Path("small.yaml").read_text()
    assert "sink.down" in small and "takeSnapshot" not in small


@pytest.mark.slow
def test_a_crash_fails_the_test_and_replays(drive, waggle):
    exporter = build_exporter(FLUSH, f"{FLUSH} if (result != 0) *(volatile int *)8 = 1;")
    done = drive("for", "5s", "inject", "{ fault: sink.down }", "for", "9s", code=1, rest=exporter)
    assert "the run ended early" in done.stderr and "SIGSEGV" in done.stderr
    assert "SIGSEGV" in waggle("replay", saved_by(done), "--seed", 1, code=1).stdout


def call(address, route, body=None):
    opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
    try:
        with opener.open(address + route, body and body.encode("latin-1")) as response:
            return response.status, json.loads(response.read() or "null")
    except urllib.error.HTTPError as error:
        return error.code, json.loads(error.read().decode())


@contextlib.contextmanager
def live_api(*options, rest=RECORDER, code=0):
    """Yields the process, and the address that it prints."""
    Path("orders.yaml").write_text(small_cluster.stated(SCENARIO + rest))
    words = [built.WAGGLE, "live-api", "orders.yaml", "--seed", "1", "--out", "out", *options]
    with subprocess.Popen(words, stdout=subprocess.PIPE, text=True) as server:
        try:
            yield server, server.stdout.readline().strip()
        except BaseException:
            server.kill()
            raise
        server.stdout.read()
    assert server.returncode == code


@pytest.mark.slow
def test_the_routes_over_http(waggle):
    with live_api("--set", "workload.rate=4/s") as (_, printed):
        address = printed.removesuffix("/actuator")
        assert call(printed, "/waggle/run-for", "5s") == (200, 5 * 10**9)
        assert call(address, "/actuator/partitions")[0] == 200
        assert call(address, "/waggle/inject", KILL)[0] == 200
        assert call(address, "/waggle/leader/1") == (200, -1)
        assert call(address, "/waggle/heal", str(call(address, "/waggle/faults")[1]))[0] == 200
        status, error = call(address, "/waggle/inject", "{ fault: none }")
        assert status == 422 and "unknown fault `none`" in error["message"]
        assert "found `5\ufffd`" in call(address, "/waggle/run-for", "5\xff")[1]["message"]
        early = call(address, "/waggle/stored/mine/1")[1]
        verdict = call(address, "/waggle/check", " ")[1]
        assert (verdict["verdict"], verdict["lost/mine"]) == ("passed", 0)
        assert 0 < len(early) < len(call(address, "/waggle/stored/mine/1")[1])
        assert call(address, "/waggle/run-for", "1s")[0] == 422
        assert call(address, "/actuator/partitions")[0] == 503
        assert call(address, "/waggle/finish", " ")[1] == verdict
    assert_replays(waggle, Path("out/scenarios/orders.yaml"))


@pytest.mark.slow
@pytest.mark.parametrize(
    ("fault", "options", "verdict", "code"),
    [
        ("sink.down", [], "failed", 1),
        ("store.away", [], "incomplete", 4),
        ("store.away", ["--require-complete"], "failed", 1),
        ("store.away", ["--allow", "idle_fault"], "passed", 0),
        ("store.away", ["--require-complete", "--allow", "idle_fault"], "passed", 0),
    ],
)
def test_the_last_response_has_the_verdict(fault, options, verdict, code):
    with live_api(*options, rest=driving.build_careless_exporter(), code=code) as (_, address):
        call(address, "/waggle/run-for", "3s")
        call(address, "/waggle/inject", f"{{ fault: {fault}, for: 3s }}")
        response = call(address, "/waggle/finish", " ")[1]
    kinds = {notice["kind"] for notice in response["notices"]}
    assert response["verdict"] == verdict
    assert ("violation" if fault == "sink.down" else "idle_fault") in kinds


@pytest.mark.slow
def test_the_address_is_valid_with_a_sanitizer():
    with live_api(rest=build_exporter("", "", "-fsanitize=address")) as (_, address):
        assert call(address, "/waggle/finish", " ")[1]["verdict"] == "passed"


@pytest.mark.slow
def test_the_password_of_a_private_server_is_only_in_a_private_file():
    options = ("--set", "workload.until=3s")
    with live_api(*options, rest=program_with_database("redis")) as (_, address):
        assert call(address, "/waggle/check", " ")[1]["verdict"] == "passed"
        file = Path(call(address, "/waggle/login/mine")[1]["message"])
        url = urllib.parse.urlparse(file.read_text())
        assert url.password not in call(address, "/waggle/database/mine")[1]["message"]
        assert file.parent.stat().st_mode & 0o077 == 0
        login = ["-p", url.port, "-a", url.password, "-n", url.path[1:] or 0]
        assert int(must("redis-cli", *login, "dbsize")) > 0
        call(address, "/waggle/finish", " ")
    assert not file.exists()


@pytest.mark.slow
def test_the_verdict_counts_a_crash_that_no_call_has_noticed():
    report = r"==1==ERROR: AddressSanitizer: heap-use-after-free on address 0x8\nREAD thread T1\n"
    rest = build_exporter(FLUSH, f'{FLUSH} fputs("{report}", stderr);', "-include", "stdio.h")
    with live_api(rest=rest.replace("args:", "isolate: process, args:"), code=1) as (_, address):
        assert call(address, "/waggle/finish", " ")[1]["verdict"] == "failed"


def test_a_signal_ends_a_long_wait():
    with live_api() as (server, address), futures.ThreadPoolExecutor() as pool:
        pool.submit(call, address, "/waggle/run-for", "29d")
        saved = Path("out/scenarios/orders.yaml")
        wait_for(lambda: saved.exists() and "2505601s" in saved.read_text())
        server.send_signal(signal.SIGTERM)
    assert run_of(saved)["sim_ns"] < 28 * 86400 * 10**9


@pytest.mark.slow
@pytest.mark.costly
def test_the_guide_with_an_installed_package(folder):
    prefix = folder / "installed"
    must("cmake", "--install", built.BUILD, "--prefix", prefix)
    environment = {**os.environ, "PATH": f"{prefix}/bin:{os.environ['PATH']}"}
    environment.pop("WAGGLE", None)
    Path("project").mkdir()
    page = (built.ROOT / "docs/guides/drive-a-cluster.md").read_text()
    assert manual_pages.follow(page, folder / "project", environment) == 3
    assert str(prefix) in Path("project/build/CMakeCache.txt").read_text()

    environment["PKG_CONFIG_PATH"] = str(next(prefix.rglob("pkgconfig")))
    flags = must("pkg-config", "--cflags", "--libs", "waggle-harness", env=environment).split()
    Path("test.cpp").write_text(
        "static void fail(const char *, const char *, int) { throw 1; }\n"
        "#define WG_HARNESS_FAIL fail\n"
        "#include <waggle/harness.h>\n"
        'int main() { try { (wg_harness_start)("none.yaml", 1); }\n'
        'catch (int) { auto h = wg_harness_start_with("project/orders.yaml", 1,\n'
        '"--set exporters.mine.path=build/libmine-fuzz.so", "--require-complete");\n'
        "return !wg_harness_check(h) || !*wg_harness_folder(h) || !wg_harness_finish(h); }\n"
        "return 2; }\n"
    )
    must("c++", "-Wall", "-Wextra", "-Werror", "test.cpp", *flags, "-o", "test")
    caught = execute("./test", env=environment, code=1)  # the program has returned 0
    assert "an error of this library has failed no test" in caught.stderr
