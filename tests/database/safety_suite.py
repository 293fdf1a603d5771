"""Whatever the exporter and the set-up, other data in PostgreSQL and Redis stays as it is."""

import contextlib
import copy
import functools
import hashlib
import itertools
import json
import re
import shlex

import database_suite
import pytest
from commands import card, must
from database_suite import DECIDED, HERE, job_exporter, postgres, redis, statements, stuck_waggle
from tcp_runs import Run, scenario, sink_servers, wait_until

# isort: split
import redis_client  # type: ignore

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("own_servers")]

NAMES = (f"orders{number}" for number in itertools.count())
SETTINGS = "SELECT name, setting FROM pg_settings UNION SELECT name, setting FROM pg_file_settings"
RECORDS = """CREATE TABLE records (partition_id int, position bigint, body text, trace text,
    PRIMARY KEY (partition_id, position))"""
REACHES = "may reach other databases"


def exporter(url, sink=None, **args):
    """What it stores does not matter to a safeguard, and a few counts are the cheapest to check."""
    return job_exporter(url, sink, **{"layout": "counts", "batch": 1000, **args})


def postgres_data(*poolers):
    """All roles and databases, and the settings that the next client gets on each way."""
    server = postgres().server
    login = ["-h", sink_servers.HOST, "-p", server.port, "-U", "postgres"]
    dump = statements(must(sink_servers.postgres_program("pg_dumpall"), *login))
    ways = itertools.product((server, *poolers), ("shop", "postgres"))
    return dump + [way.query(SETTINGS + " ORDER BY 1, 2", "-d", name) for way, name in ways]


def redis_data():
    query = redis().server.query
    digests = """local all = {} for db = 0, 15 do redis.call('SELECT', db)
        for _, key in ipairs(redis.call('KEYS', '*')) do
        all[#all + 1] = db .. key .. redis.sha1hex(redis.call('DUMP', key)) end end return all"""
    settings = query("CONFIG", "GET", "*").split("\n")
    pairs = sorted(zip(settings[::2], settings[1::2], strict=False))
    keys = sorted(query("EVAL", digests, "0").split())
    return [*keys, *pairs, query("ACL", "LIST"), query("FUNCTION", "LIST")]


@contextlib.contextmanager
def unchanged(data, *arguments):
    before = data(*arguments)
    yield
    after = data(*arguments)
    checksums = {hashlib.sha256(repr(one).encode()).digest() for one in (before, after)}
    assert len(checksums) == 1, set(before) ^ set(after)


@contextlib.contextmanager
def database(*definitions, user="postgres"):
    """Gives the URL and the name of a further database of the user."""
    name = next(NAMES)
    postgres().server.query(f"CREATE DATABASE {name}")
    postgres().sql(";".join(definitions).replace("NAME", name), name)
    yield f"postgresql://{user}@{postgres().server.address}/{name}", name
    postgres().server.query(f"DROP DATABASE {name} WITH (FORCE)")


def behind(pooler, name="shop"):
    return f"postgresql://postgres@{pooler.address}/{name}"


def from_manual(start):
    manual = (HERE.parents[1] / "docs" / "reference" / "sinks.md").read_text()
    return re.search(rf"```\w+\n({start}.*?)```", manual, re.S)[1]


@pytest.mark.sanitized
def test_postgres_statements_for_the_server_stop_the_run():
    with unchanged(postgres_data):
        own_setting = "ALTER DATABASE ${sink.database} SET jit=0"
        Run(exporter(postgres().small, first=own_setting)).verified()
        drops = exporter(postgres().small, first="DROP DATABASE shop")  # test_scopes.c has others
        Run(drops).refuses(2, REACHES, "sink.proxy")


def test_pgbouncer_keeps_no_settings_and_no_orphans():
    pooler = sink_servers.pgbouncer(postgres().server)
    pooled = copy.copy(postgres())
    pooled.small = behind(pooler, "small")
    with unchanged(postgres_data, pooler), stuck_waggle(pooled) as (_, living):
        with stuck_waggle(pooled) as (victim, orphan):
            victim.kill()
        claims = f"SELECT count(*) FROM pg_stat_activity WHERE application_name = '{orphan}'"
        wait_until(lambda: postgres().server.query(claims) == "0\n")
        Run(exporter(pooled.small)).verified()
        assert pooled.created() == {living}


def test_pgbouncer_that_leads_to_one_database_is_rejected():
    pooler = sink_servers.pgbouncer(postgres().server, "dbname=shop")
    with unchanged(postgres_data, pooler):
        for mine in (
            exporter(behind(pooler)),
            exporter(behind(pooler, "scratch"), {"disposable": True}),
            exporter(postgres().url, {"proxy": pooler.address}),
        ):
            Run(mine).refuses(2, "arrives in `shop`")


def test_objects_that_reach_other_data_are_left_out():
    link = f"'host={sink_servers.HOST} port={postgres().server.port} user=postgres dbname=NAME'"
    definitions = f"""CREATE EXTENSION dblink; CREATE EXTENSION postgres_fdw;
        CREATE SERVER far FOREIGN DATA WRAPPER postgres_fdw;
        CREATE FOREIGN TABLE remote (n int) SERVER far; CREATE VIEW report AS TABLE remote;
        CREATE TABLE audit (n int); CREATE TABLE audited (n serial PRIMARY KEY);
        CREATE TABLE child (n int REFERENCES audited);
        CREATE FUNCTION note() RETURNS trigger LANGUAGE plpgsql AS
        $$BEGIN PERFORM dblink_exec({link}, 'INSERT INTO audit VALUES (1)'); RETURN new; END$$;
        CREATE TRIGGER noting AFTER INSERT ON audited FOR EACH ROW EXECUTE FUNCTION note()"""
    for needs_template in ("", "CREATE AGGREGATE total (int) (sfunc = int4pl, stype = int)"):
        with database(definitions, needs_template) as (url, _), unchanged(postgres_data):
            done = Run(exporter(url, first="TABLE child")).verified()
            assert "the copy lacks the view public.report" in done.errors, done.errors
            for sql in ("INSERT INTO audited VALUES (1)", "TABLE report"):
                Run(exporter(url, first=sql)).refuses(2, "needs what the copy lacks")
            if not needs_template:  # a disposable database is not copied
                Run(exporter(url, {"disposable": True})).refuses(2, "may reach other data")


def test_objects_that_the_role_cannot_use_are_left_out():
    definitions = """CREATE ROLE guest LOGIN CREATEDB; CREATE EXTENSION pg_stat_statements;
        CREATE SCHEMA hidden; CREATE TABLE hidden.pay (id serial); CREATE TABLE private (id serial);
        CREATE SEQUENCE numbers; CREATE TABLE "Wage" ()"""
    with database(definitions, user="guest") as (url, _):
        done = Run(exporter(url)).verified()
        for note in ("schema hidden", "table private", "extension pg_stat_statements"):
            assert f"the copy lacks the {note}, which the role" in done.errors, done.errors
        Run(exporter(url, first="TABLE hidden.pay")).refuses(2, "the schema hidden")
        Run(exporter(url, first='TABLE public."Wage"')).refuses(2, "needs what the copy lacks")


def test_sequences_and_large_objects_keep_their_values(folder):
    definitions = """CREATE SEQUENCE restarted; ALTER SEQUENCE restarted RESTART WITH 100000;
        CREATE SEQUENCE used; SELECT setval('used', 7); SELECT lo_from_bytea(50000, 'a')"""
    out = folder / "values"
    query = "SELECT nextval('restarted'), nextval('used'), lo_get(50000)"
    look = shlex.join([*postgres().psql("NAME"), query]).replace("NAME", "${sink.database}")
    with database(definitions) as (url, name), postgres().visitor(name):
        Run(exporter(url, {"clear": f"{look} > {shlex.quote(str(out))}"})).verified()
    assert out.read_text() == "100000 8 \\x61\n"


def test_consent_covers_only_the_schemas_and_the_database_of_the_url():
    consent = {"disposable": True}
    with database("CREATE TABLE theirs AS SELECT 1") as (url, _):
        with unchanged(postgres_data):
            for query in ("?currentSchema=test", "?options=-csearch_path%3Dtest"):
                Run(exporter(url + query, consent)).refuses(2, "does not name the schema `public`")
        Run(exporter(url + "?currentSchema=public", consent)).verified()
    with unchanged(redis_data):
        Run(exporter(redis().url + "?db=3", consent)).verified()
        redis().server.query("-n", "3", "FLUSHDB")


def test_only_a_clear_that_reaches_the_server_can_be_consent():
    definitions = "CREATE ROLE plain LOGIN; ALTER DATABASE NAME OWNER TO plain; SET ROLE plain"
    with database(definitions, RECORDS) as (url, name):
        without_copy = url.replace("postgres@", "plain@")
        listing = shlex.join([*postgres().psql(name), "SELECT partition_id, position FROM records"])
        emptying = "TRUNCATE records; DROP TABLE IF EXISTS exporter_position"
        related = {"clear": shlex.join([*postgres().psql(name), emptying])}
        unrelated = {"clear": "rm -f spool.txt"}
        lists = functools.partial(exporter, url, layout="records")
        with unchanged(postgres_data):
            Run(exporter(url, unrelated)).verified()
            Run(exporter(url, related)).verified()
            Run(exporter(without_copy, unrelated)).refuses(2, "sink.disposable")
            Run(lists(unrelated | {"contents": listing})).refuses(2, "sink.disposable")
        Run(exporter(without_copy, related, layout="records")).verified()
        Run(lists(related | {"contents": listing})).verified()


def test_a_script_that_clear_calls_always_has_the_variables_of_a_run(folder):
    script = folder / "reset"
    script.write_text('test -d "$WAGGLE_RUN_FOLDER" -a -n "$WAGGLE_RUN_ID"; echo $? >> "$0.log"')
    Run(exporter(redis().url, {"clear": shlex.join(["sh", str(script)])})).verified()
    assert set(script.with_suffix(".log").read_text().split()) == {"0"}


def test_the_set_up_is_no_fault_of_the_exporter():
    drop = shlex.join([*postgres().server.client, "DROP DATABASE ${sink.database} WITH (FORCE)"])
    Run(exporter(postgres().url, {"clear": drop})).refuses(2, "removed by another client")
    Run(exporter(postgres().small, second="customers")).refuses(2, "uses a second database")


@pytest.mark.sanitized
def test_redis_commands_for_the_server_stop_the_run():
    library = "#!lua name=mine\nredis.register_function('f', function() end)"
    with unchanged(redis_data):
        for command in (
            ["SWAPDB", "0", "15"],
            ["COPY", "waggle:owner", "session", "DB", "0", "REPLACE"],
            ["CONFIG", "SET", "maxmemory-policy", "allkeys-lru"],
            ["ACL", "SETUSER", "intruder"],
            ["FUNCTION", "LOAD", library],
            ["EVAL", "redis.call( 'flushall')", "0"],
            ["EVAL", "pcall(redis.call, 'FLUSHALL')", "0"],
            ["EVAL", "redis.call(ARGV[1])", "0", "FLUSHALL"],
        ):
            Run(exporter(redis().url, first=command)).refuses(2, REACHES)


@pytest.mark.sanitized
def test_redis_runs_only_the_scripts_that_the_proxy_has_seen():
    harmless = "pcall(redis.call, 'TYPE', KEYS[1]) return redis.call('GET', KEYS[1])"
    harmful = "redis.call('FLUSHALL')"
    known, cached = (redis().server.query("SCRIPT", "LOAD", x).strip() for x in (harmless, harmful))
    load = ["SCRIPT", "LOAD", harmless]
    with unchanged(redis_data):
        Run(exporter(redis().url, first=load, second=["EVALSHA", known, "1", "k"])).verified()
        sink = {"reconnectLimit": "100ms"}  # the exporter never stops failing
        done = Run(
            exporter(redis().url, sink, batch=1, first=load, second=["EVALSHA", cached, "0"])
        )
        assert "NOSCRIPT" in json.dumps(done.result), done


def test_redis_subscribers_get_no_simulated_records():
    address = (sink_servers.HOST, redis().server.port)
    with contextlib.closing(redis_client.Connection(address)) as subscriber:
        for channel in ("zeebe", "waggle:zeebe"):
            subscriber.exchange(redis_client.command("SUBSCRIBE", channel))
        Run(exporter(redis().url, first=["PUBLISH", "zeebe", "record"])).verified()
        assert subscriber.read() == ["message", "waggle:zeebe", "record"]


def test_the_restricted_accounts_of_the_manual_work():
    postgres().sql(from_manual("CREATE ROLE"))
    redis().server.query(*from_manual("ACL SETUSER").split())
    Run(exporter(postgres().url.replace("postgres@", "waggle@"), DECIDED)).verified()
    Run(exporter(redis().url.replace("//", "//waggle:PASSWORD@"))).verified()


PUT = "CREATE FUNCTION put(sql text) RETURNS void LANGUAGE plpgsql AS 'BEGIN EXECUTE sql; END'"


def test_a_write_through_a_function_meets_the_faults_of_writes():
    deadlock = {"at": "2s", "fault": "db.error", "error": "deadlock", "times": 1}
    failover = {"at": "4s", "fault": "db.readOnly", "times": 1}
    with database(PUT) as (url, _):
        mine = database_suite.exporter(url, {"disposable": True}, through="put")
        Run(mine, deadlock, failover).survives("db.error", 1).survives("db.readOnly", 1)
        defect = {"through": "put", "replays": False, "defect": "swallows-deadlocks"}
        Run(job_exporter(url, {"disposable": True}, **defect), deadlock).finds("ack-soundness")


@pytest.mark.campaign  # the fault point varies; CI has the previous test
@pytest.mark.details
def test_a_write_through_a_function_meets_a_failover_at_each_point():
    with database(PUT) as (url, _):
        target = scenario(database_suite.exporter(url, through="put"))
        cases = card(target, "--require-complete", "--only", "db-failover", "-j", 1, code=0)
        assert cases["db-failover"]["verdict"] == "passed", cases
