"""`sink.database` against a PostgreSQL and a Redis that hold other data."""

import contextlib
import json
import os
import shlex
import signal
import socket
import subprocess
import sys
from pathlib import Path

import built
import cases
import pytest
from commands import card, execute, must, said, waggle
from tcp_runs import Run, held_run, scenario, sink_servers, wait_until

HERE = Path(__file__).resolve().parent

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("own_servers")]
COMMAND = [sys.executable, "-BS", str(HERE / "to_database.py")]
KILL = {"at": "3s", "fault": "broker.kill", "target": "all", "for": "1s"}
NEW = {"cluster": {"brokers": 1, "replicationFactor": 1, "version": "8.10"}}
SLOW_SECOND_WRITE = {  # of run_pending
    "after": {"event": "tcp.request", "nth": 3},
    "fault": "sink.slow",
    "latency": "3s",
    "for": "7s",
}
PASSWORD, ENCODED = "s3cr3t/p@ss", "s3cr3t%2Fp%40ss"
# With these, Waggle needs no further runs to find out which tables of `shop` the exporter writes.
DECIDED = {
    "emptyTables": ["exporter_position", "latest", "records", "remarks"],
    "keepTables": ["flyway_schema_history", "statuses", "Odd Schema.Things", "events"],
}


def exporter(url, sink=None, **args):
    sink = {"database": url, **(sink or {})}
    args = {"url": "${sink.url}", **args}
    return {"type": "stdio", "command": COMMAND, "args": args, "sink": sink}


def job_exporter(url, sink=None, **args):
    """For tests to which the kind of record does not matter. Few records are cheaper to check."""
    return exporter(url, sink, types=["JOB"], **args)


class Postgres:
    """`shop` is copied for each reference run. The empty `small` is copied only once."""

    def __init__(self):
        self.server = sink_servers.postgres()
        self.url = f"postgresql://postgres@{self.server.address}/shop"
        self.small = self.url.replace("shop", "small")
        self.server.query("CREATE DATABASE shop", "-c", "CREATE DATABASE small")
        self.server.query("CREATE DATABASE waggle_0123456789abcdef01234567")  # only looks like ours
        self.sql((HERE / "users_schema.sql").read_text())
        self.original = self.data()

    def psql(self, database):
        return [self.server.client[0], "-d", database, *self.server.client[1:]]

    def sql(self, text, database="shop"):
        return must(*self.psql(database), text)

    def dump_command(self, database):
        login = ["-h", sink_servers.HOST, "-p", str(self.server.port), "-U", "postgres"]
        return [sink_servers.postgres_program("pg_dump"), *login, database]

    def data(self):
        return statements(must(*self.dump_command("shop")))

    def created(self):
        query = "SELECT datname FROM pg_database WHERE datname ~ '^waggle_(?!0123456789abcdef)'"
        return set(self.server.query(query).split())

    def is_as_before(self):
        assert "waggle_0123456789abcdef" in self.server.query("SELECT datname FROM pg_database")
        return self.data() == self.original and not self.created()

    @contextlib.contextmanager
    def visitor(self, database="shop"):
        """Somebody who stays connected."""
        with subprocess.Popen(self.psql(database)[:-1], stdin=subprocess.PIPE):
            count = f"SELECT count(*) FROM pg_stat_activity WHERE datname = '{database}'"
            wait_until(lambda: self.server.query(count) != "0\n")
            yield


def statements(dump):
    return [line for line in dump.splitlines() if not line.startswith(("--", "\\r", "\\u"))]


class Redis:
    def __init__(self):
        self.server = sink_servers.redis()
        self.url = self.small = f"redis://{self.server.address}"
        self.server.query("MSET", "position:1", "100000", "session", "theirs")
        self.server.query("-n", "15", "SET", "cache", "theirs")
        self.original = self.data()

    def data(self):
        return self.server.query("MGET", "position:1", "session"), self.sizes()

    def sizes(self):
        return [line.split(",")[0] for line in self.server.query("INFO", "keyspace").split()[2:]]

    def created(self):
        numbers = {size[2:].split(":")[0] for size in self.sizes()} - {"0", "15"}
        return {self.server.query("-n", n, "GET", "waggle:owner").strip() for n in numbers} - {""}

    def is_as_before(self):
        return self.data() == self.original


postgres, redis = sink_servers.once(Postgres), sink_servers.once(Redis)
on_both = pytest.mark.parametrize("start", [postgres, redis], ids=["postgresql", "redis"])
# The campaign varies the database where the driver does not matter; CI has Redis, which is cheaper.
on_either = pytest.mark.parametrize(
    "start",
    [pytest.param(postgres, marks=pytest.mark.campaign), redis],
    ids=["postgresql", "redis"],
)


@pytest.mark.sanitized
def test_postgres_gets_a_copy_without_the_earlier_export_while_others_are_connected(folder):
    out = folder / "dump"
    dump = shlex.join(postgres().dump_command("NAME")).replace("NAME", "${sink.database}")
    mine = job_exporter(postgres().url, {"clear": f"{dump} > {shlex.quote(str(out))}"})
    with postgres().visitor():
        done = Run(mine, KILL, contract="purge", **NEW).verified()
    assert done.count("sink.documentsCompared") > 0 and done.count("exporter.purgesChecked") == 1
    for note in (
        "each run gets a copy of `shop` in PostgreSQL",
        "exporter_position is written by the exporter, so it starts empty",
        "statuses keeps its rows",
        "records: one row for each JOB record",
        "id generated as a sequence",
        "seen generated as a clock",
        "trace generated",
    ):
        assert done.errors.count(note) == 1, (note, done.errors)
    assert postgres().is_as_before()
    exported = [line for line in postgres().original if "100000" in line or "earlier" in line]
    exported.remove("2251799813685249\t1\t100000")  # this exporter does not write to `latest`
    assert len(exported) == 3
    assert statements(out.read_text()) == [x for x in postgres().original if x not in exported]


def test_a_redis_that_stalls_while_it_is_read_is_no_mistake_of_the_user():
    with sink_servers.scope():
        server = sink_servers.redis()
        server.query("CLIENT", "PAUSE", "60000", "WRITE")  # which holds scripts back too
        done = Run(exporter(f"redis://{server.address}", {"disposable": True}))
        server.query("CLIENT", "UNPAUSE")
    done.refuses(3, "Redis did not respond within 20 s")


@pytest.mark.sanitized
def test_redis_gets_an_unused_database_whatever_the_exporter_selects():
    mine = job_exporter(redis().url, first=["SELECT", "15"])
    done = Run(mine, KILL, contract="purge", **NEW).verified()  # the purge is a FLUSHALL
    assert done.count("sink.documentsCompared") > 0 and done.count("exporter.purgesChecked") == 1
    assert redis().is_as_before()


def test_redis_a_forgotten_select_fails_after_a_fault():
    reset = {"after": {"event": "db.commit", "nth": 2}, "fault": "db.shutdown", "times": 1}
    Run(job_exporter(redis().url, first=["SELECT", "3"]), reset).verified()
    forgetful = job_exporter(redis().url, first=["SELECT", "3"], defect="first-once")
    Run(forgetful, reset).finds("plugin-contract", "to another Redis database")
    assert redis().is_as_before()


@on_either
def test_fuzzing_leaves_other_data_alone(start):
    path = scenario(job_exporter(start().url))
    runs, seeds = (3, 2) if cases.CAMPAIGN else (1, 1)
    for words in (("fuzz", path, "--runs", runs), ("swarm", path, "--seeds", seeds)):
        waggle(*words, "-j", 1, "--out", words[0])
        assert start().is_as_before()


@on_either
def test_records_from_while_it_was_disabled_are_not_required_after_later_ones(start):
    """The power loss undoes the disabling, and the stored position drops them as duplicates."""
    disable = {"at": "2s", "fault": "exporter.disable", "exporter": "mine", "for": "2s"}
    power = {"at": "8s", "fault": "cluster.powerLoss", "for": "1s"}
    Run(exporter(start().url, replays=False), disable, power).passes()


@on_either
def test_a_lost_record_is_found_and_replayed_without_the_server(start):
    mine = exporter("${env.DATABASE}", defect="loses-one")
    Run(mine, KILL, variables={"DATABASE": start().url}).finds("ack-soundness").replays()


@pytest.mark.costly
def test_records_that_are_shed_from_a_backlog_are_no_filter():
    mine = exporter(redis().url, defect="sheds-variables", batch=1000)
    outage = {"after": {"event": "exporter.export", "nth": 1}, "fault": "sink.down", "for": "8s"}
    load = [{"process": "one-task", "rate": "2/s", "until": "4s", "variables": "9B"}]
    Run(mine, outage, workload=load, verify="brief").finds("ack-soundness")


@on_either
@pytest.mark.details
def test_a_case_that_needs_records_says_that_counts_have_none(start):
    path = scenario(job_exporter(start().url, layout="counts"))
    (case,) = card(path, "--only", "kill-at-acknowledge", "-j", 1).values()
    assert "no table has a row for each" in case["happened"], case


def test_an_exporter_that_misses_the_proxy_exports_nothing():
    for server, eager in (postgres(), False), (redis(), True):
        direct = exporter(server.url) | {"args": {"url": server.url}}
        Run(direct).refuses(2, "nothing leads it to the run's database", "${sink.port}")
        direct["args"] |= {"unused": "${sink.port}", "eager": eager}
        done = Run(direct, contract="purge", **NEW)
        done.refuses(2, "tried to connect to the server directly", "${sink.port}")
        assert server.is_as_before()


def test_a_reference_run_cannot_miss_the_proxy_either(folder):
    later = {"url": redis().url, "run": "${run.id}", "file": str(folder / "run")}
    done = Run(job_exporter(redis().url, later=later), KILL)
    assert "tried to connect to the server directly" in done.errors + json.dumps(done.result), done
    assert redis().is_as_before()


def test_without_tracing_nothing_runs_without_consent():
    mine = exporter(redis().url, {"fileTracing": "off"})
    Run(mine).refuses(2, "without tracing", "sink.disposable")
    done = execute(
        built.file("tests/file-faults/without_ptrace"),
        *(built.WAGGLE, "run", scenario(exporter(redis().url))),
        variables={"LSAN_OPTIONS": "detect_leaks=0"},  # that check needs ptrace
    )
    assert done.returncode == 2 and "without tracing" in done.stderr, done
    assert redis().is_as_before()


def test_a_redis_user_who_may_not_select_writes_nothing():
    redis().server.query("ACL", "SETUSER", "limited", "on", ">secret", "~*", "+@all", "-select")
    mine = exporter(redis().url, first=["AUTH", "limited", "secret"])
    Run(mine).refuses(2, "does not log in with the user that the URL names")
    assert redis().is_as_before()


def test_the_proxy_replaces_the_database_that_the_exporter_names():
    """Its projection is compared, but not taken for records."""
    mine = job_exporter(postgres().url, DECIDED, layout="latest")
    mine["args"]["url"] = "postgresql://${sink.user}@${sink.host}:${sink.port}/shop"
    done = Run(mine, KILL).verified()
    assert "latest: " in done.errors and "JOB record" not in done.errors, done.errors
    assert postgres().is_as_before()


@on_both
def test_a_rewind_restores_earlier_rows_and_a_replay_repairs_it(start):
    rewind = {"at": "2s", "fault": "db.rewind", "for": "2s"}
    Run(job_exporter(start().small), rewind, **NEW).survives("db.rewind")
    assert start().is_as_before()


def test_a_rewind_without_a_replay_is_blamed_on_the_sink():
    rewind = {"at": "2s", "fault": "db.rewind", "for": "2s"}
    done = Run(job_exporter(redis().url, replays=False), rewind).replays()
    assert [(one["invariant"], one["blame"]) for one in done.violations] == [("sink-loss", "sink")]


def run_pending(jobs, rewind_for, *faults):
    """A job fails every three seconds, and each failure is pending for five."""
    library = str(built.file("tests/database/libpending_exporter.so"))
    mine = {"path": library, "isolate": "process", "args": {"port": "${sink.port}"}}
    failing = {"process": "one-task", "burst": {"size": 1, "every": "3s"}, "failures": "100%"}
    load = [failing | {"until": f"{3 * jobs + 1}s"}]
    rewind = {"at": "0s", "fault": "db.rewind", "for": rewind_for}
    return Run(mine | {"sink": {"database": redis().url}}, rewind, *faults, workload=load, **NEW)


def test_a_pending_record_that_arrives_after_a_rewind_starts_the_repair():
    run_pending(2, "5s").survives("db.rewind", 1)


@pytest.mark.parametrize(
    "arguments",
    [(1, "5s"), (2, "10s", SLOW_SECOND_WRITE)],
    ids=["pending", "in its call"],
)
def test_a_rewind_during_the_last_record_is_blamed_on_the_sink(arguments):
    done = run_pending(*arguments).replays()
    assert [(one["invariant"], one["blame"]) for one in done.violations] == [("sink-loss", "sink")]


@on_either
@pytest.mark.parametrize(
    ("args", "code"),
    [
        ({"replays": False, "ignores": "COMMAND"}, 0),
        # The exporter varies; CI has the first one, and the row db-rewind of kit/table/cases.tsv.
        pytest.param({"replays": False}, 0, marks=pytest.mark.campaign),
        pytest.param({}, 0, marks=pytest.mark.campaign),
        pytest.param({"defect": "ignores-rewind"}, 1, marks=pytest.mark.campaign),
    ],
    ids=["selective", "plain", "replaying", "defective"],
)
def test_only_an_exporter_that_requests_replays_must_repair_a_rewind(start, args, code):
    path = scenario(job_exporter(start().url, **args), **NEW)
    printed = waggle("test", path, "--only", "db-rewind", "--quiet", "-j", 1, code=code).stdout
    assert ("ack-soundness (blame" in printed) == (code == 1), printed
    assert ("db.rewind removed data" in printed) == ("replays" in args), printed


def test_mistakes_are_explained():
    with socket.socket() as closed:
        closed.bind((sink_servers.HOST, 0))
        nowhere = f"redis://{sink_servers.HOST}:{closed.getsockname()[1]}"
        Run(exporter(nowhere)).refuses(2, "cannot connect to Redis", "refused")
    Run(exporter(postgres().url + "s")).refuses(2, '"shops" does not exist')
    Run(exporter("${env.NO_SUCH_URL}")).refuses(2, "NO_SUCH_URL is not set")
    Run(exporter("localhost:5432")).refuses(2, "must start with postgresql://")


def test_without_a_database_of_its_own_a_run_needs_consent():
    postgres().server.query("CREATE ROLE modest LOGIN")
    postgres().server.query("CREATE DATABASE scratch OWNER modest")
    url = f"postgresql://modest@{postgres().server.address}/scratch"
    history = "CREATE TABLE schema_migrations AS SELECT 1"
    postgres().sql(f"SET ROLE modest; {history}; CREATE TABLE old AS SELECT 2", "scratch")
    Run(exporter(url)).refuses(2, "CREATEDB", "sink.disposable")
    assert postgres().sql("TABLE schema_migrations; TABLE old", "scratch") == "1\n2\n"
    for _ in range(2):
        Run(job_exporter(url, {"disposable": True}, layout="counts")).verified()
    assert postgres().sql("TABLE schema_migrations; TABLE old", "scratch") == "1\n"


def test_an_object_that_cannot_be_recreated_needs_the_template():
    postgres().server.query("CREATE DATABASE exotic")
    postgres().sql("CREATE AGGREGATE total (int) (sfunc = int4pl, stype = int)", "exotic")
    check = shlex.join([*postgres().psql("NAME"), "SELECT total(1)"])
    sink = {"clear": check.replace("NAME", "${sink.database}")}
    mine = job_exporter(postgres().url.replace("shop", "exotic"), sink, layout="counts")
    Run(mine).verified()
    with postgres().visitor("exotic"):
        Run(mine).refuses(2, "cannot recreate the function public.total", "other users")
    assert not postgres().created()


@pytest.mark.details
def test_credentials_appear_nowhere():
    server = redis().server
    server.query("ACL", "SETUSER", "default", f">{PASSWORD}")
    try:
        args = json.dumps(
            {"url": "${sink.url}", "defect": "loses-one", "types": ["JOB"], "batch": 2}
        )
        for password, code in ((ENCODED, 1), (ENCODED + "x", 2)):
            out = Path(f"out-{code}")
            options = ["--database", f"redis://:{password}@{server.address}", "--args", args]
            options += ["--only", "steady", "--zeebe-version", "8.6", "-j", 1, "--out", out]
            printed = said("test", *options, "--", *COMMAND, code=code)
            files = [path.read_bytes() for path in out.rglob("*") if path.is_file()]
            assert b"s3cr3t" not in b"".join([*files, printed.encode()])
    finally:
        server.query("-a", PASSWORD, "ACL", "SETUSER", "default", "nopass")
    assert redis().is_as_before()


@contextlib.contextmanager
def stuck_waggle(server):
    """A command whose run has its database, and waits. Gives the process and that name."""
    before = server.created()
    with held_run(job_exporter(server.small)) as (process, _):
        (name,) = server.created() - before
        yield process, name


def test_orphans_are_removed_and_the_databases_of_others_stay():
    for server in (postgres(), redis()):
        with stuck_waggle(server) as (_, living), stuck_waggle(server) as (victim, orphan):
            os.kill(victim.pid, signal.SIGKILL)
            victim.wait()
            assert server.created() == {living, orphan}
            Run(job_exporter(server.small, layout="counts")).verified()
            assert server.created() == {living}
        assert server.is_as_before()  # a command that is terminated cleans up itself
