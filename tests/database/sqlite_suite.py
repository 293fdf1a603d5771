"""`database: sqlite`, with the exporter of `waggle init` and variations of it."""

import json
import sqlite3
import sys
from contextlib import closing

import pytest
from commands import ONE_BROKER, must, said, waggle
from harness import Run, new_folder, scenario

pytestmark = pytest.mark.slow

KILL = {"at": "3s", "fault": "broker.kill", "target": {"leaderOf": 1}, "for": "1s"}
POWER_LOSS = {"at": "3s", "fault": "cluster.powerLoss", "for": "1s"}
FULL_DISK = {"at": "1s", "fault": "file.error", "errno": "ENOSPC", "for": "1500ms"}
PROJECT = "project(database, event)"
WAL = "PRAGMA journal_mode = WAL;"
CHECK = """import json, os, sqlite3, sys
assert os.environ["WAGGLE_SINK_URL"] == "sqlite:///" + sys.argv[1]
database = sqlite3.connect(os.environ["WAGGLE_SINK_DATABASE"])
stored = dict(database.execute("SELECT key, state FROM jobs"))
for event in map(json.loads, open(os.environ["WAGGLE_LAST_EVENTS"])):
    if stored.get(event["key"]) != event["intent"]:
        print("FAIL: wrong state", stored.get(event["key"]))
"""
SHARED_CONNECTION = """class Exporter(Exporter):
    opened = []

    def open(self, call):
        self.db = self.opened[0].db if self.opened else sqlite3.connect(self.path)
        self.db.execute("PRAGMA {}")
        self.opened.append(self)
        super().open(call)

    def close(self, call):
        self.opened.remove(self)
        super().close(call)
        if not self.opened:
            self.db.close()
"""


class Project:
    def __init__(self, more_schema="", **sink):
        self.folder = new_folder()
        waggle("init", "--language", "python", "--sink", "sqlite", self.folder)
        self.schema = self.folder / "schema.sql"
        self.schema.write_text(self.schema.read_text() + more_schema)
        self.sink = {"database": "sqlite", "schema": "schema.sql", **sink}
        self.args = {"database": "${sink.database}"}

    def replace(self, old, new):
        source = self.folder / "exporter.py"
        assert old in source.read_text(), old
        source.write_text(source.read_text().replace(old, new))
        return self

    def also(self, sql, values):
        return self.replace(PROJECT, f"{PROJECT}; database.execute({sql!r}, [{values}])")

    def with_one_connection(self, pragma):
        """Shared, because the partitions of the sample log would wait for each other's locks."""
        self.replace(
            "closing(sqlite3.connect(self.path)) as database, database", "self.db as database"
        )
        return self.replace("def main(", f"{SHARED_CONNECTION.format(pragma)}\ndef main(")

    def scenario(self, *faults):
        command = [sys.executable, "-BS", "exporter.py"]
        mine = {"id": "mine", "type": "stdio", "command": command}
        return scenario(
            {**mine, "args": self.args, "sink": self.sink},
            folder=self.folder,
            cluster=ONE_BROKER,
            workload=[{"process": "one-task", "rate": "3/s", "until": "5s"}],
            faults=faults,
            verify="brief",
        )

    def run(self, *faults, **options):
        return Run(self.scenario(*faults), **options)

    def failure(self, *faults):
        return said("run", self.scenario(*faults), "--seed", 7, cwd=self.folder, code=1)


def kill_at(event, nth):
    after = {"event": event, "nth": nth}
    return {"after": after, "fault": "broker.kill", "target": {"leaderOf": 1}, "for": "1s"}


def select(run, sql):
    with closing(sqlite3.connect(run.left / "storage/mine.db")) as database:
        return database.execute(sql).fetchall()


def model(run):
    return json.dumps(run.result["sink_model"])


@pytest.mark.sanitized
def test_file_faults_hit_the_database_and_the_model_reads_it():
    temporary = new_folder()
    run = Project().run(FULL_DISK, POWER_LOSS, variables={"TMPDIR": str(temporary)}).passes()
    assert "one row for each JOB key" in model(run) and "state <- intent" in model(run), model(run)
    assert run.result["counters"]["file.powerLosses"] == 1, run.result["counters"]
    assert "unable to open" in json.dumps(run.result["logs"]), run
    assert select(run, "SELECT 1 FROM jobs") and not list(temporary.iterdir())


@pytest.mark.campaign  # more fault points; CI has its smoke test in test_servers.py
@pytest.mark.details
def test_the_template_passes_the_quick_card():
    waggle("test", Project().folder / "scenario.yaml", "--quick", "--require-complete")


def test_the_journal_mode_of_the_schema_lasts_and_an_unsynced_log_loses_rows():
    project = Project(WAL, powerLoss="drop").with_one_connection("cache_size = 10")
    assert select(project.run(POWER_LOSS).passes(), "PRAGMA journal_mode") == [("wal",)]
    printed = project.replace("EXTRA", "NORMAL").failure(POWER_LOSS)
    for words in "sink-state", "no row for JOB", "only with synchronous = EXTRA":
        assert words in printed, printed


def test_reading_neither_waits_for_a_lock_nor_sees_an_unfinished_commit():
    project = Project().with_one_connection("locking_mode = EXCLUSIVE")
    kill = kill_at("file.sync", 8)
    assert project.run(kill).passes().result["counters"]["sink.statesCompared"] == 1


def test_a_corrupt_file_is_a_failure_of_the_exporter():
    project = Project(**{"assert": f"{sys.executable} check.py ${{sink.database}}"})
    (project.folder / "check.py").write_text(CHECK)
    project.replace("EXTRA", "OFF").also(
        "UPDATE jobs SET state = state || ? WHERE key = ?", "' ' * 3000, event['key']"
    )
    project.sink["powerLoss"] = "tear"
    gives_up = 'call.do("ack", position=max(self.pending)); self.pending.clear(); call.do("log"'
    project.replace('call.do("log"', gives_up)
    project.run(POWER_LOSS).finds("sink-state", "the database is corrupt")


def test_an_index_that_lacks_rows_fails_although_its_table_is_whole():
    project = Project("CREATE INDEX of_instance ON jobs (instance_key);")
    project.run(kill_at("file.write", 3)).passes()
    project.replace("synchronous = EXTRA", "journal_mode = MEMORY")
    project.run(kill_at("file.write", 3)).finds("sink-state", "corrupt", "index of_instance")


def test_a_clear_command_may_remove_the_file():
    assert select(Project(clear="rm ${sink.database}").run().passes(), "SELECT 1 FROM jobs")


def test_a_missing_table_points_to_the_schema():
    project = Project()
    del project.sink["schema"]
    assert "pass it with --schema" in project.failure()


@pytest.mark.details
def test_ids_times_parents_and_full_text_indexes_need_no_declaration():
    project = Project("""
        CREATE TABLE instances (id INTEGER PRIMARY KEY AUTOINCREMENT, zeebe_key INTEGER UNIQUE);
        CREATE TABLE "the ""tasks" (job INTEGER UNIQUE, instance REFERENCES instances, body BLOB,
          token DEFAULT (hex(randomblob(8))), at DEFAULT CURRENT_TIMESTAMP, as_real REAL,
          content CHECK (NOT (content = '')), minute AS (substr(at, 12, 5)));
        CREATE VIRTUAL TABLE words USING fts4 (word,
          content=''
        );
        CREATE VIRTUAL TABLE bare USING fts4 (word, content=
        );
        CREATE VIRTUAL TABLE bracketed USING fts4 (word, content=[]);
        CREATE VIRTUAL TABLE search USING fts5 (state);
        CREATE TRIGGER copy AFTER INSERT ON jobs BEGIN
          INSERT INTO search (rowid, state) VALUES (new.key, new.state);
          INSERT INTO "the ""tasks" (job, instance, body, as_real)
            SELECT new.key, id, x'', new.key FROM instances WHERE zeebe_key = new.instance_key;
        END;""")
    sql = "INSERT OR IGNORE INTO instances (zeebe_key) VALUES (?)"
    project.replace(
        PROJECT, f"database.execute({sql!r}, [event['value']['processInstanceKey']]); {PROJECT}"
    )
    said = model(project.run(KILL).passes())
    assert "instance->zeebe_key <- value.processInstanceKey" in said, said
    assert "as_real <- key" in said and "search_data" not in said and "minute" not in said, said


def test_a_counter_from_the_schema_shows_repeated_records():
    project = Project(
        "CREATE TABLE totals (part INTEGER PRIMARY KEY, events INTEGER);"
        "INSERT INTO totals VALUES (1, 0), (2, 0), (3, 0);"
    )
    project.also("UPDATE totals SET events = events + 1 WHERE part = ?", "event['partitionId']")
    project.run(KILL).finds("sink-state", "totals, key 1", "without faults")


def test_an_exporter_may_create_its_file_and_records_are_counted():
    project = Project("CREATE TABLE log (part, position, body);", database="${env.KIND}")
    del project.sink["schema"]
    script = project.schema.read_text().replace("TABLE", "TABLE IF NOT EXISTS")
    project.replace("yield database", f"database.executescript({script!r}); yield database")
    project.also(
        "REPLACE INTO log (rowid, part, position, body) VALUES (?1 << 48 | ?2, ?1, ?2, ?3)",
        "event['partitionId'], event['position'], json.dumps(event)",
    )
    project.args = {"database": "${sink.jdbcUrl}"}
    project.replace("connect(self.path)", "connect(self.path.split('jdbc:sqlite:')[1])")
    run = project.run(KILL, variables={"KIND": "sqlite"}).passes()
    assert [(run.result["counters"]["sink.documentsCompared"],)] == select(
        run, "SELECT count(*) FROM log"
    )


def test_assertions_get_the_file():
    project = Project(**{"assert": f"{sys.executable} check.py ${{sink.database}}"})
    (project.folder / "check.py").write_text(CHECK)
    project.replace('event["intent"]', 'event["intent"].lower()')
    project.run().finds("sink-state", "wrong state completed")


def test_migrations_and_dumps_load_and_an_earlier_export_is_removed():
    project = Project(schema="migrations")
    folder = project.folder / "migrations"
    folder.mkdir()
    internal = "CREATE TABLE sqlite_sequence(name,seq);\nCREATE TABLE names (name); VACUUM; -- end"
    first = (project.schema.read_text() + internal).replace("\n", "\r\n")
    (folder / "V2__tables.sql").write_bytes(first.encode("utf-16"))
    (folder / "V10__rows.sql").write_text(
        "-- a comment\n"
        "BEGIN; INSERT INTO jobs VALUES (2251799813699999, 2251799813699990, 'OLD', 99999);"
        "INSERT INTO names VALUES ('kept'); COMMIT;"
    )
    run = project.run().passes()
    assert select(run, "SELECT * FROM names") == [("kept",)]
    assert not select(run, "SELECT * FROM jobs WHERE state = 'OLD'")


def test_mistakes_in_the_set_up_are_not_blamed_on_the_exporter():
    theirs = new_folder() / "theirs.db"
    for statement, remedy in {
        "CREATE SEQUENCE ids;": "SQL for SQLite",
        ".mode csv": "sqlite3 shell",
        "BEGIN;\nCREATE TABLE t (a);": "Add a COMMIT",
        f"ATTACH '{theirs}' AS other;": "other files",
        f"VACUUM INTO '{theirs}';": "other files",
    }.items():
        Project(f"-- a comment\n{statement}").run().refuses(2, "schema.sql:9: ", remedy)
    Project(database=f"sqlite:///{theirs}").run().refuses(2, "just sqlite")
    assert not theirs.exists()
    Project(disposable=True).run().refuses(2, "remove `disposable`")
    Project().run({"at": "1s", "fault": "db.rewind", "for": "1s"}).refuses(2, "a server")
    project = Project()
    for wrong in "${run.folder}/another.db", "${sink.database}.sqlite", "${sink.port}":
        project.args = {"database": wrong}
        project.run().refuses(2, "${sink.database}")
    project = Project()
    project.schema.write_text("")
    project.run().refuses(2, "it is empty")
    must("sqlite3", project.schema, "CREATE TABLE jobs (key)")
    project.run().refuses(2, "it is a database")
    waggle("init", "--language", "go", "--sink", "sqlite", cwd=theirs.parent, code=2)
    assert not list(theirs.parent.iterdir())


def test_a_rows_command_reads_a_copy_of_a_locked_file():
    project = Project().with_one_connection("locking_mode = EXCLUSIVE")
    script = project.schema.read_text().replace("TABLE", "TABLE IF NOT EXISTS")
    project.replace("yield database", f"database.executescript({script!r}); yield database")
    row = "json_object('table', 'jobs', 'row', json_object('key', key, 'state', state))"
    project.schema.write_text(f"{script} SELECT {row} FROM jobs;")
    project.args = {"database": "${run.folder}/own.db"}
    for folder in "${run.folder}", '"${WAGGLE_RUN_FOLDER:?}"':
        project.sink = {"rows": f"sqlite3 {folder}/own.db < schema.sql"}
        assert "one row for each JOB key" in model(project.run().passes())
