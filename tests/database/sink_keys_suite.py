"""Foreign keys, keys that are cut to 32 bits, and the limits of error messages and variables."""

import json
import re
import sys
from pathlib import Path

import pytest
from commands import ONE_BROKER, said, waggle
from harness import Run, new_folder, scenario
from observed import Recording, violates

# isort: split
import mysql_servers
import sink_servers
from mysql_exporters import PASSWORD
from tcp_runs import NAMES

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("own_servers")]

EXPORTER = Path(__file__).resolve().parent / "each_event.py"
KILL = {"at": "4s", "fault": "broker.kill", "target": "all", "for": "1s"}
IDS = {
    "sqlite": "id INTEGER PRIMARY KEY AUTOINCREMENT",
    "postgresql": "id bigserial PRIMARY KEY",
    "mariadb": "id bigint PRIMARY KEY AUTO_INCREMENT",
}
INSTANCES = "CREATE TABLE instances (ID, zeebe_key bigint UNIQUE);"
ADD_INSTANCE = "ADD instances (zeebe_key) VALUES ({processInstanceKey})"
INSTANCE = "(SELECT id FROM instances WHERE zeebe_key = {processInstanceKey})"


def in_dialect(server, sql):
    """`ADD` inserts a row unless it exists."""
    if not sql.startswith("ADD "):
        return sql
    if server == "mariadb":
        return f"INSERT IGNORE INTO {sql[4:]}"
    return f"INSERT INTO {sql[4:]} ON CONFLICT DO NOTHING"


@sink_servers.once
def mariadb():
    server = mysql_servers.mariadb()
    server.query(f"CREATE USER app IDENTIFIED BY '{PASSWORD}'; GRANT ALL ON *.* TO app")
    return server


def new_database(server, schema, folder):
    """The keys of its `sink`. A private server for each run would cost more than the run."""
    name = next(NAMES)
    if server == "sqlite":
        (folder / "schema.sql").write_text(schema)
        return {"database": "sqlite", "schema": "schema.sql"}
    if server == "mariadb":
        mariadb().query(f"CREATE DATABASE {name}; USE {name}; {schema}")
        return {"database": f"mariadb://app:{PASSWORD}@{mariadb().address}/{name}"}
    sink_servers.postgres().query(f"CREATE DATABASE {name}")
    sink_servers.postgres().query(schema, "-d", name)
    return {"database": f"postgresql://postgres@{sink_servers.postgres().address}/{name}"}


def design(
    schema, on, server="sqlite", *, faults=(), cluster=None, sink=None, contract="none", **args
):
    folder = new_folder()
    sink = new_database(server, schema.replace("(ID,", f"({IDS[server]},"), folder) | (sink or {})
    names = ["database"] if server == "sqlite" else ["host", "port", "user", "password", "database"]
    args |= {name: f"${{sink.{name}}}" for name in names} | {"server": server}
    args["on"] = {kind: [in_dialect(server, sql) for sql in each] for kind, each in on.items()}
    mine = {"id": "mine", "type": "stdio", "command": [sys.executable, "-BS", str(EXPORTER)]}
    return scenario(
        {**mine, "args": args, "sink": sink},
        folder=folder,
        cluster=ONE_BROKER | (cluster or {}),
        workload=[{"process": "one-task", "rate": "3/s", "until": "5s"}],
        faults=faults,
        contract=contract,
        verify="brief",
    )


def case_says(code, path, name, *words):
    options = ["--only", name, "--quick", "-j", 1, "--out", new_folder() / "card"]
    return said("test", path, *options, *words, code=code)


def recorded(name, make_scenario):
    return Recording(f"each_event-{name}", make_scenario)


# --- a parent's whole key ---


def steps(server, condition):
    """A job refers to a step, which its instance and its element identify."""
    schema = f"""{INSTANCES}
        CREATE TABLE steps (ID, instance bigint, element varchar(99), UNIQUE (instance, element),
            FOREIGN KEY (instance) REFERENCES instances (id));
        CREATE TABLE jobs (job bigint PRIMARY KEY, step_id bigint,
            FOREIGN KEY (step_id) REFERENCES steps (id))"""
    created = [
        ADD_INSTANCE,
        f"ADD steps (instance, element) VALUES ({INSTANCE}, {{elementId}})",
        "DELETE FROM jobs WHERE job = {key}",
        f"ADD jobs VALUES ({{key}}, (SELECT max(id) FROM steps WHERE {condition}))",
    ]
    return design(schema, {"JOB.CREATED": created}, server, faults=[KILL])


OWN_STEP = f"element = {{elementId}} AND instance = {INSTANCE}"


@pytest.mark.parametrize("server", IDS)
def test_a_grandparent_counts(server):
    """Each driver reads its own foreign keys."""
    Run(steps(server, OWN_STEP)).passes()
    Run(steps(server, "element = {elementId}")).finds("sink-state", "step_id->instance->zeebe_key")


NUMBER = "{key} % 3 + 1"
OWN_NUMBER = f"element = {{elementId}} AND number = {NUMBER}"


def numbered_steps(condition):
    """An element and a small number identify a step."""
    schema = """CREATE TABLE steps (ID, number INTEGER, element TEXT, UNIQUE (number, element));
        CREATE TABLE jobs (job bigint PRIMARY KEY, step_id bigint REFERENCES steps (id))"""
    created = [
        f"ADD steps (number, element) VALUES ({NUMBER}, {{elementId}})",
        f"REPLACE INTO jobs VALUES ({{key}}, (SELECT max(id) FROM steps WHERE {condition}))",
    ]
    return design(schema, {"JOB.CREATED": created}, faults=[KILL])


def test_an_integer_in_a_parents_key_counts_in_sqlite():
    recorded("own-number", lambda: numbered_steps(OWN_NUMBER)).passes()
    Run(numbered_steps("element = {elementId}")).finds("sink-state", "step_id->number")


def test_an_id_that_the_exporter_chooses_is_no_part_of_a_parents_key_in_sqlite():
    """All runs without faults choose the same numbers, but a record that comes again gets more."""
    schema = """CREATE TABLE models (ID, zeebe_key bigint UNIQUE, number INTEGER UNIQUE);
        CREATE TABLE jobs (job bigint PRIMARY KEY, model_id bigint REFERENCES models (id))"""
    number = "(SELECT coalesce(max(number), 0) + 1 FROM models)"
    add = f"INSERT INTO models (zeebe_key, number) VALUES ({{processDefinitionKey}}, {number}) "
    model = "(SELECT id FROM models WHERE zeebe_key = {processDefinitionKey})"
    on = {
        "PROCESS": [add + "ON CONFLICT (zeebe_key) DO UPDATE SET number = excluded.number"],
        "JOB.CREATED": [add + "ON CONFLICT DO NOTHING", f"ADD jobs VALUES ({{key}}, {model})"],
    }
    Run(design(schema, on, faults=[KILL])).passes()


def test_an_approved_state_may_lack_the_new_parts_of_a_key_in_sqlite():
    schema = f"""{INSTANCES}
        CREATE TABLE steps (ID, instance bigint REFERENCES instances (id), element TEXT,
            UNIQUE (instance, element));
        CREATE TABLE stages (ID, number INTEGER, element TEXT, UNIQUE (number, element));
        CREATE TABLE jobs (job bigint PRIMARY KEY, step_id bigint REFERENCES steps (id),
            stage_id bigint REFERENCES stages (id))"""
    created = [
        ADD_INSTANCE,
        f"ADD steps (instance, element) VALUES ({INSTANCE}, {{elementId}})",
        f"ADD stages (number, element) VALUES ({NUMBER}, {{elementId}})",
        f"""REPLACE INTO jobs VALUES ({{key}}, (SELECT id FROM steps WHERE {OWN_STEP}),
            (SELECT id FROM stages WHERE {OWN_NUMBER}))""",
    ]
    state = new_folder() / "kept/state.txt"
    path = design(schema, {"JOB.CREATED": created}, sink={"approved": str(state.parent)})
    waggle("plugin", "approve", path)
    approved, columns = state.read_text(), ("step_id->instance->zeebe_key", "stage_id->number")
    for column in columns:
        assert f"{column}=" in approved, approved
        state.write_text(approved.replace(f"{column}=", f"{column}=1", 1))
        Run(path).finds("sink-state", column, "in the approved state")
    state.write_text(re.sub(rf" \| ({'|'.join(columns)})=\d+", "", approved))  # as in 0.7.0
    case_says(0, path, "approved-state", "--require-complete")


# --- missing parents ---


def jobs(server, parent, link="", statements=(), **more):
    schema = f"""{INSTANCES} CREATE TABLE jobs (job bigint PRIMARY KEY, instance_id bigint,
        FOREIGN KEY (instance_id) REFERENCES instances (id) {link})"""
    on = {"JOB": [parent], "JOB.CREATED": [f"ADD jobs VALUES ({{key}}, {INSTANCE})"]}
    return design(schema, on | {"JOB.COMPLETED": statements}, server, **more)


def lacks_parent(path, columns="instance_id"):
    done = Run(path).finds("sink-state", f"`{columns}` has no parent", "even without faults")
    assert done.violations[0]["reason"] == "missing-parent", done


REPLACE = "REPLACE INTO instances (zeebe_key) VALUES ({processInstanceKey})"
DELETE = ["DELETE FROM instances WHERE zeebe_key = {processInstanceKey}"]


def test_a_replaced_parent_is_missing_in_sqlite():
    lacks_parent(jobs("sqlite", REPLACE, sink={"stateIgnore": ["685"]}))
    printed = case_says(1, jobs("sqlite", REPLACE), "steady", "--workload", "own")
    assert "a foreign key without its parent" in printed


def test_delete_actions_pass_only_if_sqlite_enforces_them():
    cascade = ("sqlite", ADD_INSTANCE, "ON DELETE CASCADE", DELETE)
    Run(jobs(*cascade, pragma="PRAGMA foreign_keys = ON")).passes()
    lacks_parent(jobs(*cascade))
    set_null = ("sqlite", ADD_INSTANCE, "ON DELETE SET NULL", DELETE)
    Run(jobs(*set_null, pragma="PRAGMA foreign_keys = ON")).passes()


def test_disabled_checks_leave_missing_parents_in_postgresql():
    Run(jobs("postgresql", ADD_INSTANCE, "ON DELETE SET NULL", DELETE)).passes()
    first = ["SET session_replication_role = replica"]
    lacks_parent(jobs("postgresql", ADD_INSTANCE, "ON DELETE SET NULL", DELETE, first=first))


def test_disabled_checks_leave_missing_parents_in_mariadb():
    Run(jobs("mariadb", ADD_INSTANCE, "ON DELETE SET NULL", DELETE)).passes()
    lacks_parent(jobs("mariadb", REPLACE, first=["SET foreign_key_checks = 0"]))


def test_texts_partitions_and_deferred_keys_pass_in_postgresql():
    schema = """CREATE TABLE processes (name text COLLATE "C" PRIMARY KEY);
        CREATE TABLE elements (ID, process text REFERENCES processes, name text,
            inside bigint REFERENCES elements, UNIQUE (process, name), UNIQUE (inside, name));
        CREATE TABLE jobs (job bigint PRIMARY KEY, process text COLLATE "POSIX", element text,
            element_id bigint REFERENCES elements, FOREIGN KEY (process, element)
            REFERENCES elements (process, name) DEFERRABLE INITIALLY DEFERRED)
            PARTITION BY HASH (job);
        CREATE TABLE all_jobs PARTITION OF jobs FOR VALUES WITH (MODULUS 1, REMAINDER 0)"""
    created = [
        "ADD jobs VALUES ({key}, {bpmnProcessId}, {elementId})",
        "ADD processes VALUES ({bpmnProcessId})",
        "ADD elements (process, name) VALUES ({bpmnProcessId}, {elementId})",
        "UPDATE jobs SET element_id = id FROM elements WHERE job = {key} AND name = {elementId}",
    ]
    done = Run(design(schema, {"JOB.CREATED": created}, "postgresql", faults=[KILL])).passes()
    assert "element_id->process" in done.errors, done


def late_parents(element, **more):
    """The parent comes with a later event, and has a key of two columns, one of them untyped."""
    schema = """CREATE TABLE done (instance INTEGER, element TEXT COLLATE NOCASE,
            PRIMARY KEY (instance, element));
        CREATE TABLE jobs (job INTEGER PRIMARY KEY, instance, element,
            FOREIGN KEY (instance, element) REFERENCES done DEFERRABLE INITIALLY DEFERRED)"""
    on = {
        "JOB.CREATED": [f"ADD jobs VALUES ({{key}}, '{{processInstanceKey}}', {element})"],
        "JOB.COMPLETED": ["ADD done VALUES ({processInstanceKey}, {elementId})"],
    }
    return design(schema, on, **more)


def test_sqlite_keys_of_two_columns_may_be_null_or_get_their_parent_later():
    Run(late_parents("upper({elementId})")).passes()
    Run(late_parents("NULL")).passes()
    lacks_parent(late_parents("{type}"), "instance, element")


def test_skipped_records_excuse_a_missing_parent_in_sqlite():
    Run(late_parents("{type}", cluster={"skipRecords": [1]})).passes()


# --- the low bits of keys ---


def events(key):
    schema = """CREATE TABLE events (part INT, position INT, record_key INT,
        PRIMARY KEY (part, position))"""
    insert = [f"ADD events VALUES ({{partitionId}}, {{position}}, {key})"]
    return design(schema, dict.fromkeys(["PROCESS", "JOB"], insert), contract="sampleLog")


@pytest.mark.parametrize("bits", ["signed", "unsigned"])
def test_a_key_that_is_cut_to_32_bits_fails(bits):
    cut = "{key} << 32 >> 32" if bits == "signed" else "{key} & 4294967295"
    done = recorded(f"{bits}-32-bits", lambda: events(cut))
    violates(done, "wrong-copy", "`record_key` keeps only the low 32 bits")


def test_a_whole_key_or_its_whole_counter_passes():
    done = recorded("whole-key", lambda: events("{key}")).passes()
    assert re.search(r"record_key <- key\b", done.result["sink_model"]), done.result
    recorded("whole-counter", lambda: events(f"{{key}} & {2**51 - 1}")).passes()


# --- field domains ---


def noted_in(case, build):
    """The numbers that the exporter's queries give during the case, which must pass."""
    notes = new_folder() / "notes"
    case_says(0, build(notes=str(notes)), case, "--require-complete")
    return [int(line) for line in notes.read_text().split()]


def errors(**args):
    """It notes the length of each message, which is negative for a command."""
    schema = """CREATE TABLE errors (position INTEGER, part INTEGER, error TEXT,
        PRIMARY KEY (position, part))"""
    insert = "ADD errors VALUES ({position}, {partitionId}, {errorMessage})"
    length = "SELECT length({errorMessage}) * CASE {recordType} WHEN 'EVENT' THEN 1 ELSE -1 END"
    return design(schema, {"JOB": [insert, length]}, recordTypes=["EVENT", "COMMAND"], **args)


def test_only_commands_have_error_messages_above_10000_characters():
    lengths = noted_in("long-texts", errors)
    assert max(lengths) == 10000 and -min(lengths) > 65535, set(lengths)


def variables(**args):
    """It notes the number of arrays and objects in each value."""
    schema = "CREATE TABLE variables (id INTEGER PRIMARY KEY, value TEXT)"
    levels = "SELECT length({value}) - length(replace(replace({value}, '[', ''), '{{', ''))"
    on = {"VARIABLE": ["REPLACE INTO variables VALUES ({key}, {value})", levels]}
    return design(schema, on, **args)


def test_deep_variables_are_generated():
    assert max(noted_in("deep-variables", variables)) > 1000


def history(levels):
    nested, path = "[" * levels + "]" * levels, new_folder() / "history.ndjson"
    head = {"partitionId": 1, "key": 2251799813685262, "timestamp": 1790000000000}
    kinds = [
        ("VARIABLE", "CREATED", {"name": "a", "value": nested}),
        ("JOB", "COMPLETED", {"type": "work", "variables": {"a": "NESTED"}}),
    ]
    lines = [
        head | {"position": at, "recordType": "EVENT", "valueType": kind, "intent": how, "value": v}
        for at, (kind, how, v) in enumerate(kinds, 1)
    ]
    path.write_text("\n".join(map(json.dumps, lines)).replace('"NESTED"', nested) + "\n")
    return path


def test_deep_variables_are_imported():
    case_says(0, variables(), "history", "--history", history(1990), "--require-complete")
    for levels in 2010, 100000:
        case_says(2, variables(), "history", "--history", history(levels))
