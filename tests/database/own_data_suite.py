"""A mistake in the set-up costs none of the user's data, and shows none of their secrets."""

import json
import socketserver
import sqlite3
import sys
import threading
from contextlib import closing, contextmanager
from pathlib import Path

import pytest
from commands import ONE_BROKER, waggle
from harness import new_folder, scenario

pytestmark = pytest.mark.slow

HERE = Path(__file__).resolve().parent
JOBS = "CREATE TABLE jobs (id bigint PRIMARY KEY, state text);"
RIGHT, MISSPELT = {"database": "${sink.database}"}, {"databse": "${sink.database}"}
UNUSED = "never used the sink that Waggle gave it"


class Project:
    """It has a database with one row, which is the exporter's usual one."""

    def __init__(self, args, sink=None, journal="DELETE", **keys):
        self.folder = new_folder().resolve()
        self.own = self.folder / "app.db"
        with closing(sqlite3.connect(self.own)) as own:
            own.executescript(f"PRAGMA journal_mode = {journal}; {JOBS}")
            own.executescript("INSERT INTO jobs VALUES (1, 'MINE')")
        self.before = self.own.read_bytes()
        (self.folder / "schema.sql").write_text(JOBS)
        command = [sys.executable, "-BS", str(HERE / "fallback_exporter.py")]
        mine = {"id": "mine", "type": "stdio", "command": command}
        mine["args"] = {"usual": str(self.own), **args}
        mine["sink"] = {"database": "sqlite", "schema": "schema.sql"} if sink is None else sink
        load = [{"process": "one-task", "rate": "2/s", "until": "3s"}]
        cluster = {**ONE_BROKER, "version": "8.8"}
        scenario(mine, folder=self.folder, cluster=cluster, workload=load, verify="brief", **keys)

    def waggle(self, command, *words, **variables):
        options = ["--shrink", "off", "-j", 1, "--out", "out"]
        words = (command, "scenario.yaml", *options, *words)
        done = waggle(*words, code=None, cwd=self.folder, variables=variables)
        self.said = " ".join((done.stdout + done.stderr).split())
        return done

    def card(self, only, load=("--workload", "own")):
        done = self.waggle("test", *load, "--only", only, "--format", "json")
        card = json.loads(done.stdout)
        self.verdicts = {mark["name"]: mark["verdict"] for mark in card["situations"]}
        self.reason = card["unchecked_sink"] or ""
        return done.returncode

    def is_unchanged(self):
        files = [path.name for path in self.folder.glob("app.db*")]
        return self.own.read_bytes() == self.before and "app.db-journal" not in files


@contextmanager
def server():
    """Yields its port, and the lines that it has received."""
    lines = []

    class Handler(socketserver.StreamRequestHandler):
        def handle(self):
            lines.extend(self.rfile)

    with socketserver.TCPServer(("127.0.0.1", 0), Handler, bind_and_activate=False) as listener:
        listener.request_queue_size = 1024
        listener.server_bind()
        listener.server_activate()
        threading.Thread(target=listener.serve_forever, daemon=True).start()
        yield listener.server_address[1], lines
        listener.shutdown()


def test_the_right_argument_gets_its_card_and_its_purge():
    project = Project(RIGHT)
    assert project.card("steady,purge") == 0, project.said
    assert project.verdicts == {"steady": "passed", "purge": "passed"} and project.is_unchanged()


def test_no_command_changes_an_existing_database():
    for journal, words in (
        ("DELETE", ["test", "--only", "steady,purge"]),
        ("WAL", ["test", "--only", "purge"]),
        ("DELETE", ["test", "--shard", "2/2"]),
        ("WAL", ["fuzz", "--runs", 20]),
        ("DELETE", ["run", "--seed", 1]),
    ):
        project = Project(MISSPELT, journal=journal, contract="purge")
        assert project.waggle(*words).returncode == 2, project.said
        assert f"tried to change {project.own}" in project.said, project.said
        assert project.is_unchanged(), words


@pytest.mark.sanitized
def test_nor_can_the_exporter_replace_it():
    for code in (
        "import os; os.remove(args['usual'])",
        "open(args['usual'], 'w')",
        "import os; open('new', 'w'); os.rename('new', args['usual'])",
    ):
        project = Project({**RIGHT, "before": code})
        assert project.waggle("run", "--seed", 1).returncode == 2, project.said
        assert "tried to change" in project.said and project.is_unchanged(), project.said


def test_it_may_read_the_users_database_and_write_a_temporary_one():
    code = (
        "import tempfile\n"
        "with closing(sqlite3.connect(args['usual'])) as own: own.execute('SELECT * FROM jobs')\n"
        "with tempfile.TemporaryDirectory() as folder:\n"
        "    execute({'usual': folder + '/spool.db'}, 'INSERT INTO jobs VALUES (1, 1)')"
    )
    project = Project({**RIGHT, "before": code}, journal="WAL")
    assert project.waggle("run", "--seed", 1).returncode == 0, project.said
    assert project.is_unchanged()


def test_a_new_database_elsewhere_ends_the_card_and_is_named():
    project = Project(MISSPELT | {"limit": 20})  # the card tries a long log before it gives up
    project.own.unlink()
    assert project.card("steady,kill,purge") != 0
    assert UNUSED in project.reason and f"wrote to {project.own}" in project.reason, project.said
    assert project.verdicts["kill"] == project.verdicts["purge"] == "skipped", project.verdicts
    assert not (project.folder / "out/kill.yaml").exists()


def test_without_tracing_the_users_rows_are_still_not_purged():
    sink = {"database": "sqlite", "schema": "schema.sql", "fileTracing": "off"}
    project = Project(MISSPELT, sink, contract="purge")
    assert project.card("purge") == 2 and project.is_unchanged(), project.said
    allowed = {**sink, "writesTo": ["app.db"]}
    project = Project(MISSPELT, allowed, steps=[{"at": "2s", "do": "purge"}], contract="purge")
    assert project.card("purge") != 0 and UNUSED in project.reason, project.said
    project.waggle("run", "--seed", 1, "--repeat", 0)
    with closing(sqlite3.connect(project.own)) as own:
        assert own.execute("SELECT state FROM jobs WHERE id = 1").fetchall() == [("MINE",)]
    assert Project(RIGHT, sink).card("purge") == 0


def test_another_server_ends_the_card_and_the_fuzzer_and_is_named():
    with server() as (own, received), server() as (for_tests, _):
        sink = {"proxy": f"127.0.0.1:{for_tests}", "state": "true", "clear": "true"}
        misspelt = {"usual": own, "prot": "${sink.port}"}
        project = Project(misspelt, sink, contract="purge")
        for words in ("test", "--only", "kill"), ("fuzz", "--runs", 20), ("run", "--seed", 1):
            assert project.waggle(*words).returncode == 2, project.said
            assert f"127.0.0.1:{own}" in project.said and not received, project.said
        project = Project(misspelt, {**sink, "connectsTo": [f"127.0.0.1:{own}"]}, contract="purge")
        assert project.card("kill,purge") == 4, project.said
        assert f"connected to 127.0.0.1:{own}" in project.reason, project.said
        assert set(project.verdicts.values()) == {"skipped"}, project.verdicts
        done = project.waggle("fuzz", "--runs", 20, "--workload", "own", "--format", "json")
        assert done.returncode == 4 and f"connected to 127.0.0.1:{own}" in project.said, done
        assert json.loads(done.stdout)["seeded_runs"] == 1
        project.waggle("run", "--seed", 1, "--verbose")
        assert "purge was not called" in project.said, project.said
        assert received and not any(b"DELETE" in line for line in received)
        project = Project({"usual": own, "port": "${sink.port}"}, sink)
        project.card("close-without-open")
        assert project.verdicts == {"close-without-open": "passed"}, project.said


def test_files_outside_the_runs_folder_end_the_card_and_are_named():
    listing = 'test -e "${run.folder}/records" || true'
    code = "open('records', 'a').write('1')"
    args = {"before": code, "only": "", "flder": "${run.folder}"}
    project = Project(args, {"contents": listing})
    assert project.card("kill") == 4 and project.verdicts == {"kill": "skipped"}, project.said
    assert f"wrote to {project.folder}/records" in project.reason, project.said


@pytest.mark.details
def test_a_narrow_filter_gets_its_card():
    for narrow in {"types": ["DECISION_EVALUATION"]}, {"types": None, "only": "USER_TASK"}:
        project = Project({**RIGHT, **narrow})
        project.card("every-type", load=())
        assert UNUSED not in project.reason, project.said
        assert project.verdicts == {"every-type": "passed"}, project.said


@pytest.mark.details
def test_a_crash_before_the_first_write_is_still_a_failure():
    project = Project({**RIGHT, "before": "1 / 0"})
    assert project.card("close-without-open") == 1 and UNUSED not in project.reason, project.said


@pytest.mark.details
def test_a_secret_in_a_statement_is_masked_in_every_file():
    code = (
        "import os\nquoted = os.environ['DB_PASSWORD'].replace(chr(39), 2 * chr(39))\n"
        "raise ValueError(f'cannot run {quoted}', f'\"{quoted}\"')"
    )
    project = Project({**RIGHT, "before": code})
    reports = ["--junit", "out/junit.xml", "--seed", 1, "--repeat", 0]
    done = project.waggle("run", *reports, DB_PASSWORD="it's-hidden-here")
    assert done.returncode == 1, done
    files = [path for path in (project.folder / "out").rglob("*") if path.is_file()]
    assert "cannot run ****" in project.said and "hidden-here" not in project.said, project.said
    assert len(files) > 2 and not [path for path in files if b"hidden-here" in path.read_bytes()]


def test_doctor_checks_the_folder_that_runs_use():
    folder = new_folder()
    for temporary, level in (folder, "ok"), (folder / "missing", "FAIL"):
        done = waggle("doctor", code=None, variables={"TMPDIR": str(temporary)})
        (line,) = (line for line in done.stdout.splitlines() if line.split()[1:2] == ["tmp"])
        assert line.split()[0] == level, done
    assert done.returncode == 1 and str(temporary) in line and not list(folder.iterdir())
