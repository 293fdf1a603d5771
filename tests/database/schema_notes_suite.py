"""What Waggle follows in a schema and in Flyway's settings, and that it names the rest."""

import socket
import subprocess
import sys
from contextlib import contextmanager
from pathlib import Path

import private_servers
import pytest
import sink_servers
from built import WAGGLE
from commands import ONE_BROKER, must, write
from harness import Run, new_folder, scenario

pytestmark = pytest.mark.slow

HERE = Path(__file__).resolve().parent
JOBS = "CREATE TABLE jobs (id bigint PRIMARY KEY, state text);\n"
IN_ZEEBE = JOBS.replace("jobs", "zeebe.jobs")
PLACES = "SELECT string_agg(schemaname || '.' || tablename, ' ' ORDER BY tablename) FROM pg_tables"
PLACES += " WHERE schemaname !~ '^(pg_|information_schema)'"


def folder_with(files):
    folder = new_folder()
    for name, text in files.items():
        write(folder / name, text)
    return folder


def script(sql):
    return folder_with({"schema.sql": sql}) / "schema.sql"


class Server:
    def __init__(self, reply):
        assert reply.startswith("ready "), reply
        self.url, *notes = reply.removeprefix("ready ").split("\n")
        self.notes = "\n".join(notes)
        self.warnings = [note[1:] for note in notes if note.startswith("!")]

    def query(self, sql):
        return must(sink_servers.postgres_program("psql"), "-XAtc", sql, self.url).strip()

    def warns_once_of_each(self, *parts):
        counts = [sum(part in warning for warning in self.warnings) for part in parts]
        assert counts == [1] * len(self.warnings), self.notes


@contextmanager
def prepared(schema, name="postgresql"):
    """A private server without a run, which is much cheaper."""
    ours, theirs = socket.socketpair()
    command = [WAGGLE, "__server", private_servers.named(name), schema]
    with subprocess.Popen(command, stdin=theirs.fileno(), stdout=theirs.fileno()), ours:
        theirs.close()
        yield Server(b"".join(iter(lambda: ours.recv(4096), b"")).decode())


def run(database, schema, **variables):
    """The exporter stores something only in SQLite."""
    command = [sys.executable, "-BS", str(HERE / "fallback_exporter.py")]
    args = {"usual": "", "database": "${sink.database}", "url": "${sink.url}"}
    if database != "sqlite":
        args["types"] = ["DECISION_EVALUATION"]
    sink = {"database": database, "schema": str(schema)}
    mine = {"id": "mine", "type": "stdio", "command": command, "args": args, "sink": sink}
    load = [{"process": "one-task", "rate": "2/s", "until": "2s"}]
    path = scenario(mine, cluster=ONE_BROKER, workload=load, verify="brief")
    return Run(path, variables=variables)


def warnings_of(done):
    return [each["message"] for each in done.result.get("warnings", []) if each["kind"] == "schema"]


def test_an_ordinary_dump_has_no_warning():
    dump = f"""SET future_timeout = 0; DROP TABLE zeebe.jobs; CREATE SCHEMA zeebe; {IN_ZEEBE}
        ALTER TABLE zeebe.jobs OWNER TO exporter; GRANT SELECT ON zeebe.jobs TO analyst;
        CREATE INDEX ON zeebe.jobs (state) TABLESPACE fast;
        ALTER DATABASE waggle SET statement_timeout = '9s';
        ALTER ROLE exporter SET search_path = zeebe;"""
    with prepared(script(dump)) as server:
        assert not server.warnings and "privileges are not tested" in server.notes, server.notes
        assert "search path zeebe, public, from the role exporter" in server.notes, server.notes
        assert server.query("SHOW statement_timeout") == "9s"


def test_the_path_with_the_tables_comes_first_and_all_else_is_named():
    sql = f"""CREATE SCHEMA zeebe; CREATE SCHEMA reports; {IN_ZEEBE}
        CREATE VIEW reports.jobs AS SELECT count(*) FROM zeebe.jobs;
        ALTER ROLE exporter SET search_path = zeebe; ALTER ROLE analyst SET search_path = reports;
        ALTER ROLE exporter SET default_transaction_isolation = serializable;
        ALTER ROLE exporter SET statement_timeout = '1s'; ALTER ROLE exporter CONNECTION LIMIT 2;
        ALTER DATABASE waggle SET future_timeout = 1;
        ALTER SYSTEM SET lock_timeout = '1s'; ALTER TABLE zeebe.jobs ENABLE ROW LEVEL SECURITY;
        CREATE SUBSCRIPTION feed CONNECTION 'password=hidden' PUBLICATION everything;
        ALTER DATABASE reports SET default_transaction_read_only = on;"""
    with prepared(script(sql)) as server:
        assert server.query("SHOW default_transaction_read_only") == "off"
        assert server.query("SELECT count(state) FROM jobs") == "0"
        assert "hidden" not in server.notes
        server.warns_once_of_each(
            "search path zeebe, reports, public, from the roles analyst, exporter",
            "the role exporter sets default_transaction_isolation, statement_timeout,",
            "connection limit of exporter",
            "schema.sql:7: this ALTER DATABASE is skipped",
            "ALTER SYSTEM has no effect on lock_timeout",
            "row security of jobs",
            "schema.sql:9: this CREATE SUBSCRIPTION is skipped",
            "a further ALTER DATABASE is skipped",
            "does not create the database reports",
        )


def test_a_path_that_the_database_overrides_is_a_warning_of_the_run():
    sql = f"{JOBS} ALTER DATABASE waggle SET search_path = public; ALTER ROLE a SET search_path = b"
    (warning,) = warnings_of(run(private_servers.named("postgresql"), script(sql)))
    assert "the role a sets search_path" in warning, warning


def test_flyways_schemas_are_followed_and_a_callback_changes_no_path():
    files = {
        "flyway.conf": "flyway.schemas=zeebe, other\nflyway.user=me\nflyway.encoding=UTF-8",
        "beforeMigrate.sql": "SET search_path = other;",
        "V1__jobs.sql": JOBS,
        "V2__more.sql": "CREATE TABLE ${flyway:defaultSchema}.more (); CREATE TABLE other.rest ();",
    }
    with prepared(folder_with(files)) as server:
        assert server.query(PLACES) == "zeebe.jobs zeebe.more other.rest"
        assert not server.warnings, server.notes
    files["flyway.conf"] = ""
    with prepared(folder_with(files)) as server:
        assert server.query(PLACES) == "public.jobs public.more other.rest"


def test_flyways_other_settings_are_warnings_of_the_run():
    harmless = "# flyway.target=1\nflyway.url=jdbc:sqlite:a.db\nflyway.locations=filesystem:.\n"
    files = {"V1__jobs.sql": JOBS, "flyway.conf": harmless + "flyway.placeholderPrefix=${"}
    assert not warnings_of(run("sqlite", folder_with(files), FLYWAY_USER="me").passes())
    files["flyway.conf"] += "\nflyway.target=1\nflyway.schemas=a\nflyway.newSetting=on"
    files["flyway.conf"] += "\nflyway.placeholderSuffix=]\nflyway.placeholders.uffix=a"
    files |= {"flyway.toml": "", "V1__jobs.sql.conf": "shouldExecute=false"}
    done = run("sqlite", folder_with(files), FLYWAY_INIT_SQL="SELECT 1").passes()
    named = "flyway.target", "flyway.schemas", "newSetting", "flyway.toml", "shouldExecute", "INIT"
    named += ("placeholderSuffix",)
    assert len(warnings_of(done)) == len(named), done.result["warnings"]
    assert all(name in str(warnings_of(done)) and name in done.errors for name in named), done


def test_an_error_in_a_migration_shows_no_password():
    files = {"V1__jobs.sql": JOBS + "CREATE ROLE app LOGIN '${db_password}';"}
    inherited = {"FLYWAY_PLACEHOLDERS_DB_PASSWORD": "hidden-word"}
    done = run(private_servers.named("postgresql"), folder_with(files), **inherited)
    done.refuses(2, "V1__jobs.sql:2: syntax error", "'***********'")
    files = {"V1__jobs.sql": "SELECT 1 FROM '${db_password}';"}
    files["flyway.conf"] = "flyway.placeholders.db_password=hidden"
    run("sqlite", folder_with(files)).refuses(2, "no such table: ******")


def test_mariadb_follows_flyways_schema_and_names_what_it_skips():
    sql = f"SET future = 1; SET GLOBAL future = 1; GRANT ALL ON jobs TO app; {JOBS}"
    files = {"flyway.conf": "flyway.defaultSchema=shop", "V1__jobs.sql": sql}
    with prepared(folder_with(files), "mariadb") as server:
        assert server.url.endswith("/shop") and "privileges" in server.notes, server.notes
        server.warns_once_of_each("this SET GLOBAL is skipped")
