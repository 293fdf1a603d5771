"""On recorded observations: an exporter is blamed for a cause, never for a resemblance."""

import pytest
import yaml
from model_suite import KILL
from observed import Run, exporter, harness, notes, violates

TIME = "to_timestamp({timestamp} / 1000.0) AT TIME ZONE 'UTC'"
OWN_INSTANCE = "SELECT id FROM instance WHERE key = {processInstanceKey}"
DEPLOYS = {"brokers": 1, "replicationFactor": 1, "version": "8.8", "deployments": "distributed"}
OVERLAPPING = {
    "workload": [{"process": "one-task", "burst": {"size": 3, "every": "1s"}, "until": "3s"}]
}
WAITING = {
    "processes": [{"id": "slow", "steps": [{"timer": "wait", "after": "700ms"}, {"task": "pack"}]}],
    "workload": [{"process": "slow", "rate": "3/s", "until": "2s"}],
}


def history(name):
    """One instance of a built-in history."""
    script = harness.ROOT / "sim/scenario/histories" / f"{name}.yaml"
    return {
        "processes": yaml.safe_load(script.read_text()),
        "workload": [{"process": name, "burst": {"size": 1, "every": "1s"}, "until": "1500ms"}],
        "duration": "6s",
    }


def tables(schema, on, sink=None, **args):
    return exporter(sink, schema, "statements.py", on=on, **args)


def orm(number="version", parent=OWN_INSTANCE, **args):
    columns = f"id bigint PRIMARY KEY, {number} int, key bigint UNIQUE, state text"
    schema = (
        f"CREATE TABLE instance ({columns});"
        f"CREATE TABLE job ({columns}, instance_id bigint REFERENCES instance)"
    )
    values = "AS old VALUES ({id}, 0, {key}, {intent}"
    update = f"ON CONFLICT (key) DO UPDATE SET state = excluded.state, {number} = old.{number} + 1"
    on = {
        "INSTANCE": f"INSERT INTO instance {values}) {update}",
        "JOB": f"INSERT INTO job {values}, ({parent})) {update}",
    }
    return tables(schema, on, **args)


def test_rows_are_matched_by_their_natural_key():
    schema = "CREATE TABLE kinds (id bigint PRIMARY KEY, name text UNIQUE)"
    insert = "INSERT INTO kinds VALUES ({id}, {bpmnProcessId}) ON CONFLICT DO NOTHING"
    on = {"PROCESS": insert, "INCIDENT": insert.replace("bpmnProcessId", "errorType")}
    on["JOB.COMPLETED"] = insert.replace("bpmnProcessId", "type")
    late = [{"process": "one-task", "rate": "2/s", "from": "8s", "until": "10s"}]
    done = Run(tables(schema, on), KILL, workload=late).passes()
    assert "left out: kinds.id" in str(done.result["not_checked"]), done.result


def test_a_version_needs_no_option_but_a_count_of_events_may_not_double():
    done = Run(orm(forgets=True), KILL).passes()
    assert "version is a version" in done.result["sink_model"], done.result
    violates(Run(orm("events", forgets=True), KILL), "lines-missing", "events is", column="events")


def test_a_name_alone_makes_no_version():
    schema = "CREATE TABLE job (key bigint PRIMARY KEY, version int)"
    count = "ON CONFLICT (key) DO UPDATE SET version = job.version + 1"
    on = {"JOB": "INSERT INTO job VALUES ({key}, 1) " + count}
    violates(Run(tables(schema, on, forgets=True), KILL), "lines-missing", "version is")


def test_a_number_that_counts_writes_is_a_version_whatever_its_name():
    done = Run(orm("stamp", merges=True, forgets=True), KILL, contract="batchEnds").passes()
    assert "job.stamp" in str(notes(done, "sink-model")), done.result


def test_a_flag_that_depends_on_batches_is_no_version():
    schema = "CREATE TABLE job (key bigint PRIMARY KEY, done int)"
    on = {"JOB": "INSERT INTO job VALUES ({key}, 0) ON CONFLICT (key) DO UPDATE SET done = 1"}
    done = Run(tables(schema, on, merges=True), contract="batchEnds")
    violates(done, "batch-ends", "done is 0, but 1 with smaller batches", table="job")


def test_a_foreign_key_stands_for_its_parent():
    Run(orm(), **WAITING).passes()
    done = Run(orm(parent="SELECT max(id) FROM instance"), **WAITING)
    violates(done, "wrong-parent", "another process instance", table="job")


@pytest.mark.slow
def test_a_foreign_key_may_refer_to_an_earlier_instance():
    earlier = "SELECT id FROM instance WHERE key < {processInstanceKey} ORDER BY key DESC LIMIT 1"
    Run(orm(parent=earlier), **WAITING).passes()


@pytest.mark.slow
def test_a_number_may_be_a_part_of_the_key_of_a_parent():
    schema = (
        "CREATE TABLE process (id serial PRIMARY KEY, name text, v int, UNIQUE (name, v));"
        "CREATE TABLE job (key bigint PRIMARY KEY, process_id int REFERENCES process)"
    )
    on = {
        "PROCESS": "INSERT INTO process VALUES (DEFAULT, {bpmnProcessId}, {version}) "
        "ON CONFLICT DO NOTHING",
        "JOB.CREATED": "INSERT INTO job SELECT {key}, max(id) FROM process WHERE name = "
        "{bpmnProcessId} ON CONFLICT (key) DO UPDATE SET process_id = excluded.process_id",
    }
    load = [{"process": "one-task", "rate": "4/s", "until": "3s", "redeploy": "1s"}]
    done = Run(tables(schema, on, forgets=True), KILL, cluster=DEPLOYS, workload=load)
    violates(done, "lines-missing", "without faults", column="process_id->v")


@pytest.mark.slow
def test_a_deletion_without_the_name_of_its_file_erases_nothing():
    schema = "CREATE TABLE process (key bigint PRIMARY KEY, file text)"
    upsert = "VALUES ({key}, {resourceName}) ON CONFLICT (key) DO UPDATE SET file = excluded.file"
    Run(tables(schema, {"PROCESS": f"INSERT INTO process {upsert}"}), **history("events")).passes()


@pytest.mark.slow
def test_a_definition_without_instances_has_no_counts():
    schema = "CREATE TABLE tally (definition bigint PRIMARY KEY, n int)"
    count = "INSERT INTO tally VALUES ({processDefinitionKey}, 1) ON CONFLICT (definition) DO "
    on = {"INSTANCE.ELEMENT_ACTIVATED": count + "UPDATE SET n = tally.n + 1"}
    load = {"process": "one-task", "burst": {"size": 1, "every": "4s"}, "until": "7.99s"}
    Run(tables(schema, on), cluster=DEPLOYS, workload=[load | {"redeploy": "6s"}]).passes()


def variables(key, update="value = excluded.value", where="true", on=None, **sink):
    columns = "instance bigint, scope bigint, name text, value text, n int"
    schema = f"CREATE TABLE variables ({columns}, PRIMARY KEY ({key}))"
    insert = "INSERT INTO variables SELECT {processInstanceKey}, {scopeKey}, {name}, {value}, 1"
    upsert = f"{insert} WHERE {where} ON CONFLICT ({key}) DO UPDATE SET {update}"
    return tables(schema, {"VARIABLE": upsert, **(on or {})}, sink)


@pytest.mark.slow
def test_two_variables_may_not_share_a_row():
    done = Run(variables("instance, name"), **history("calls"))
    violates(done, "shared-row", "one row", table="variables", column="value", field="VARIABLE.key")
    Run(variables("instance, name", selectsBy=["VARIABLE.key"]), **history("calls")).passes()
    Run(variables("scope, name"), **history("calls")).passes()


def test_an_aggregate_is_no_shared_row():
    counts = "value = excluded.value, n = variables.n + 1"
    Run(variables("instance, name", counts), **history("calls")).passes()


def test_a_filter_by_scope_is_no_shared_row():
    mine = variables("instance, name", where="{scopeKey} = {processInstanceKey}")
    Run(mine, **history("calls")).passes()


def test_a_migration_may_not_erase_a_value():
    done = Run(variables("scope, name"), **history("migration"))
    violates(done, "erased-value", "MIGRATED", table="variables", column="value")
    assert done.result["violations"][0]["field"] == "value.value"
    Run(variables("scope, name", contentIgnore=["^value.value$"]), **history("migration")).passes()
    Run(variables("scope, name", on={"VARIABLE.MIGRATED": ""}), **history("migration")).passes()


def test_an_update_that_changes_nothing_is_a_warning():
    done = Run(variables("scope, name", "n = 1"), **history("purchase")).passes(warns=True)
    assert "keeps its old value" in str(notes(done, "sink-prediction")), done.result


def job_with(expression, update="key = excluded.key"):
    upsert = f"VALUES ({{key}}, {expression}) ON CONFLICT (key) DO UPDATE SET {update}"
    schema = "CREATE TABLE job (key bigint PRIMARY KEY, cell text)"
    return tables(schema, {"JOB": f"INSERT INTO job {upsert}"})


def on_day(today, expression):
    return Run(job_with(expression), contract="sampleLog", variables={"WAGGLE_TODAY": today})


@pytest.mark.slow
def test_a_function_that_equals_the_date_only_today_is_no_copy():
    on_day("2026-12-01T12:00:00Z", f"date_trunc('month', {TIME})::date").passes()
    on_day("2026-12-16T05:00:00Z", f"({TIME})::date - 1").passes()


@pytest.mark.slow
def test_a_clock_with_twelve_hours_fails_at_any_hour():
    for hour in ("09", "15"):
        done = on_day(f"2026-12-16T{hour}:00:00Z", f"to_char({TIME}, 'YYYY-MM-DD HH:MI:SS')")
        violates(done, "wrong-copy", "copies timestamp")


def test_a_count_that_equals_a_field_by_chance_passes():
    schema = "CREATE TABLE job (key bigint PRIMARY KEY, retries int);CREATE TABLE open (key bigint)"
    on = {
        "JOB.CREATED": "INSERT INTO job SELECT {key}, 3 * (count(*) < 2)::int FROM open "
        "HAVING {type} = 'work'; INSERT INTO open VALUES ({key})",
        "JOB": "DELETE FROM open WHERE key = {key}",
    }
    Run(tables(schema, on), **OVERLAPPING).passes()


def test_an_exhausted_budget_is_reported():
    columns = [f"c{number}" for number in range(5)]
    schema = f"CREATE TABLE job (key bigint PRIMARY KEY, {' text, '.join(columns)} text)"
    hidden = ", CASE WHEN {type} = 'secret' THEN '***' ELSE {elementId} END" * len(columns)
    on = {"JOB.CREATED": f"INSERT INTO job VALUES ({{key}}{hidden})"}
    rewrite = [{"change": "text", "name": "work", "json": '"secret"'}]
    done = Run(tables(schema, on), rewrite=rewrite).passes()
    assert "only 4 experiments" in str(notes(done, "sink-experiments")), done.result
