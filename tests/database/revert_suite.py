"""Whatever a run does to a worker's database, pg_dump finds no trace of it in the next run."""

import contextlib
import re
from subprocess import PIPE, Popen

import built
import pytest
from commands import must
from tcp_runs import NAMES, sink_servers  # type: ignore

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("own_servers")]

SCHEMA = """
CREATE TYPE state AS ENUM ('open');
CREATE TABLE kinds (id int PRIMARY KEY); INSERT INTO kinds VALUES (1), (2);
CREATE TABLE "Jobs" (id serial PRIMARY KEY, kind int REFERENCES kinds, body text);
CREATE TABLE notes (job int REFERENCES "Jobs" ON DELETE RESTRICT);
CREATE FUNCTION one() RETURNS int LANGUAGE sql AS 'SELECT 1'"""
REVERTED = (
    'INSERT INTO "Jobs" (kind) VALUES (1); INSERT INTO notes VALUES (1)',
    "INSERT INTO \"Jobs\" (body) SELECT repeat('x', 1000) FROM generate_series(1, 2000)",
    "CREATE TABLE own (a serial, b int GENERATED ALWAYS AS IDENTITY, c text PRIMARY KEY)",
    "CREATE SCHEMA own; CREATE TYPE own.e AS ENUM ('a'); CREATE VIEW own.v AS SELECT 'a'::own.e",
    "CREATE SEQUENCE ids; SELECT lo_from_bytea(0, 'body')",
)
COPIED_AGAIN = (
    "UPDATE kinds SET id = 3 WHERE id = 2",
    "ALTER TABLE notes RENAME job TO other",
    "CREATE INDEX ON notes (job)",
    "ALTER TYPE state ADD VALUE 'done'",
    "CREATE OR REPLACE FUNCTION one() RETURNS int LANGUAGE sql AS 'SELECT 2'",
    "ALTER DATABASE {copy} SET search_path = other",
)


@contextlib.contextmanager
def runs():
    """Yields a function that begins the next run, and the name of the runs' database."""
    server, name = sink_servers.postgres(), next(NAMES)
    server.query(f"CREATE DATABASE {name}")
    server.query(SCHEMA, "-d", name)
    command = [
        str(built.file("tests/database/reopen_database")),
        f"postgresql://postgres@{server.address}/{name}",
    ]
    with Popen(command, stdin=PIPE, stdout=PIPE, text=True) as worker:
        copy = worker.stdout.readline().strip()

        def next_run():
            print(file=worker.stdin, flush=True)
            assert worker.stdout.readline().strip() == copy

        yield next_run, copy


def dump(name):
    url = f"postgresql://postgres@{sink_servers.postgres().address}/{name}"
    text = must(sink_servers.postgres_program("pg_dump"), "--create", url)
    return re.sub(r"\\(un)?restrict \w+", "", text)


def identity(name):
    return sink_servers.postgres().query(f"SELECT oid FROM pg_database WHERE datname = '{name}'")


@pytest.mark.sanitized
def test_changes_are_reverted_or_lead_to_a_new_copy():
    with runs() as (next_run, copy):
        clean = dump(copy)
        for change in (*REVERTED, *COPIED_AGAIN):
            before = identity(copy)
            sink_servers.postgres().query(change.format(copy=copy), "-d", copy)
            next_run()
            assert dump(copy) == clean, change
            assert (identity(copy) == before) == (change in REVERTED), change


def test_only_the_copy_commits_without_waiting_for_the_disk() -> None:
    with runs() as (_, copy):
        names = sink_servers.postgres().query(
            "SELECT datname FROM pg_database d JOIN pg_db_role_setting ON setdatabase = d.oid"
            " WHERE 'synchronous_commit=off' = ANY (setconfig)"
        )
        assert copy in names and all(name.startswith("waggle_") for name in names.split()), names


def test_an_open_transaction_cannot_commit_in_the_next_run():
    server = sink_servers.postgres()
    with runs() as (next_run, copy):
        late = 'INSERT INTO "Jobs" DEFAULT VALUES; SELECT pg_sleep(60)'
        with Popen([*server.client, late, "-d", copy], stderr=PIPE, stdout=PIPE) as client:
            while not server.query("SELECT 1 FROM pg_stat_activity WHERE wait_event = 'PgSleep'"):
                assert client.poll() is None
            next_run()
            assert b"terminating connection" in client.stderr.read()
