"""The model predicts cells and rows in every run, and fails only what an experiment confirms."""

import json

import pytest
from observed import Run, exporter, notes, violates

IN_SUMMER = {"WAGGLE_TODAY": "2025-06-11T09:00:00Z"}
TWO_PROCESSES = {
    "processes": [{"id": "slow", "steps": [{"timer": "wait", "after": "700ms"}, {"task": "pack"}]}],
    "workload": [{"process": name, "rate": "2/s", "until": "3s"} for name in ("slow", "one-task")],
}
# A boundary event cancels each job, because the workers are too slow.
LATE = {"timer": "late", "after": "1ms", "steps": []}
CANCELLED_JOBS = {
    "processes": [{"id": "hasty", "steps": [{"task": "pack", "boundary": [LATE]}]}],
    "workload": [{"process": "hasty", "rate": "2/s", "until": "2s"}],
}
VARIABLES = {"workload": [{"process": "one-task", "rate": "2/s", "until": "2s", "variables": "9B"}]}


def predicted(defect=None, *designs, **sink):
    return exporter(sink, program="predicted.py", defect=defect, designs=designs)


def change(kind, name, value):
    return {"change": kind, "name": name, "json": json.dumps(value)}


def rewritten(mine, *changes):
    return Run(mine, rewrite=list(changes), **VARIABLES)


@pytest.mark.slow
def test_unusual_values_show_wrong_copies_and_functions():
    for defect, evidence in (
        ("int-position", "`seen` copies position, but has"),
        ("week-year", "`day` copies timestamp, but has"),
        ("rounds", "`value` copies value.value, but has `12345680"),
    ):
        done = Run(predicted(defect), contract="sampleLog", variables=IN_SUMMER)
        violates(done, "wrong-copy", evidence)


@pytest.mark.slow
def test_a_date_that_is_already_wrong_today_fails_too():
    in_week_1 = {"WAGGLE_TODAY": "2025-12-31T12:00:00Z"}
    done = Run(predicted("week-year"), contract="sampleLog", variables=in_week_1)
    violates(done, "wrong-copy", "`day` copies timestamp", table="jobs", column="day")


@pytest.mark.slow
def test_columns_with_short_names_may_be_swapped():
    violates(Run(predicted("swaps")), "swapped-columns", "`type` holds value.elementId")
    Run(predicted("swaps", contentIgnore=[r"^value\.(type|elementId)$"])).passes()


@pytest.mark.slow
def test_a_name_that_only_ends_like_a_field_is_no_evidence_of_a_swap():
    def with_names(of_element, of_type):
        schema = f"CREATE TABLE steps (key bigint PRIMARY KEY, {of_element} text, {of_type} text)"
        values = "{key}, '{value[elementId]}', '{value[type]}'"
        insert = f"INSERT INTO steps VALUES ({values}) ON CONFLICT DO NOTHING"
        return Run(exporter(schema=schema, also=insert))

    with_names("step_type", "catalog_element_id").passes()
    violates(with_names("job_type", "element_id"), "swapped-columns", "holds value.elementId")


@pytest.mark.slow
def test_a_wrong_cell_fails_with_its_record_and_the_experiment():
    done = rewritten(predicted("csv"), change("text", "worker", "null"))
    violates(done, "wrong-copy", "has null instead of `null` in the row of JOB 22517")
    done = rewritten(predicted("byte"), change("number", "retries", 300))
    violates(done, "wrong-copy", "`47` instead of `303`")
    done = rewritten(predicted("rounds-members"), change("variable", "payload", {"id": 2**53 + 1}))
    violates(done, "wrong-copy", "it is right with an ordinary value in its place")


@pytest.mark.slow
def test_a_value_of_another_instance_fails():
    done = Run(predicted("last-process"), **TWO_PROCESSES)
    violates(done, "wrong-copy", "it is right without the records of other instances")
    Run(predicted(), **TWO_PROCESSES).passes()


@pytest.mark.slow
def test_deliberate_changes_of_values_pass():
    for changes in (
        [change("text", "worker", "a\0b"), change("text", "work", "PRÜFUNG")],
        [change("variable", "payload", {"b": [1.50, "é"], "a": 2**53 + 1})],
        [change("variable", "payload", 2**53 + 1), change("number", "retries", 70000)],
        [change("text", "failed on purpose", "x" * 31), change("text", "worker", "")],
    ):
        load = [VARIABLES["workload"][0] | {"failures": "100%"}]
        Run(predicted(), rewrite=changes, workload=load).passes()


def test_a_prediction_that_no_experiment_confirms_passes():
    rewritten(predicted(None, "redacts"), change("text", "payload", "secret")).passes()


def test_a_row_for_each_event_keeps_the_unset_value_of_its_own_event():
    Run(predicted(None, "logs-changes")).passes()


def test_a_row_for_each_event_may_not_hold_a_value_of_no_event():
    load = [{"process": "one-task", "rate": "2/s", "until": "2s", "workers": {"timeout": "10m"}}]
    done = Run(predicted("caps-timeout", "logs-changes"), workload=load)
    violates(done, "wrong-copy", "timeout")


def test_an_ignored_event_that_ends_nothing_passes():
    workers = {"timeout": "1s", "crash": "100%", "restartAfter": "1m", "until": "2s"}
    load = [{"process": "one-task", "rate": "2/s", "until": "1s", "workers": workers}]
    Run(predicted(None, "ignores-timeouts"), workload=load).passes()


@pytest.mark.slow
def test_an_entity_that_has_ended_may_not_stay_open():
    for designs in ((), ("deletes",)):
        done = Run(predicted("ignores-cancellation", *designs), **CANCELLED_JOBS)
        violates(done, "left-open", "`created`; the row changes if it ends with COMPLETED")
        Run(predicted(None, *designs), **CANCELLED_JOBS).passes()
    violates(Run(predicted("ignores-cancellation"), contract="sampleLog"), "left-open", "CANCELED")
    done = rewritten(predicted("misses-end"), change("text", "worker", "now!"))
    violates(done, "left-open", "with ordinary values in JOB.worker")


@pytest.mark.slow
def test_a_state_that_the_end_does_not_change_is_no_open_entity():
    Run(predicted(None, "orders"), contract="sampleLog").passes()


@pytest.mark.slow
def test_a_drawn_value_may_not_remove_a_row_unless_the_filter_is_declared():
    renamed = change("text", "payload", "tmp_a")
    done = rewritten(predicted("drops-prefix"), renamed)
    violates(done, "incomplete", "in VARIABLE.name", field="VARIABLE.name")
    rewritten(predicted("drops-prefix", selectsBy=["VARIABLE.name"]), renamed).passes()
    rewritten(predicted(None, "knows-names"), renamed).passes()
    large = change("variable", "payload", "x" * 200)
    rewritten(predicted(None, "moves-large-values"), large).passes()


def test_a_row_may_make_way_for_a_later_one_with_the_same_drawn_value():
    rewritten(predicted(None, "keeps-latest"), change("text", "one-task", "other")).passes()


@pytest.mark.slow
def test_only_a_failure_at_the_turn_of_a_year_is_blamed_on_the_date():
    at = "to_timestamp({timestamp} / 1000.0)"
    keys = {"contract": "sampleLog", "variables": IN_SUMMER}
    done = Run(exporter(also=f"SELECT 1 / ({at} < '2025-07-01')::int"), **keys)
    assert "all distant dates" in notes(done.passes(), "sink-model")[0], done.result
    mine = exporter(also=f"SELECT 1 / (extract(doy FROM {at}) < 364)::int")
    violates(Run(mine, **keys), "fails-without-faults", "division by zero")
