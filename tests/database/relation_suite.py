"""On recorded observations, each relation finds its defect and passes the correct designs."""

import pytest
from model_suite import COUNTS_MIGRATIONS, KILL, LONG, MIGRATIONS
from observed import Run, exporter, violates


def redelivered(schema, also, design="forgets-position"):
    return Run(exporter(None, schema, also=also, design=design), KILL)


@pytest.mark.slow
def test_entities_are_also_required_in_the_log_of_the_run():
    violates(Run(exporter(defect="drops-later"), **LONG), "incomplete", "which is older")
    Run(exporter(design="keeps-25"), **LONG).passes()


def test_positions_that_are_compared_as_text_lose_rows():
    violates(Run(exporter(defect="compares-text")), "incomplete", "has no row for JOB")


@pytest.mark.slow
def test_only_the_partitions_of_the_cluster_must_be_stored():
    Run(exporter(partitions=1)).passes()
    done = Run(exporter(partitions=3), contract="sampleLog").passes()
    assert "all of partition 4" in str(done.result["not_checked"]), done.result
    two = {"brokers": 1, "replicationFactor": 1, "partitions": 2}
    violates(Run(exporter(partitions=1), cluster=two, **LONG), "incomplete", "of partition 2")


@pytest.mark.slow
def test_a_time_that_only_a_second_delivery_sets_is_left_out():
    schema = "CREATE TABLE seen (position bigint PRIMARY KEY, again text)"
    for value in ("now()", "md5(random()::text)"):
        again = f"ON CONFLICT (position) DO UPDATE SET again = {value}"
        done = redelivered(schema, "INSERT INTO seen VALUES ({position}) " + again).passes()
        assert "left out: seen.again" in str(done.result["not_checked"]), done.result
    again = "INSERT INTO seen VALUES ({position}) ON CONFLICT (position) DO UPDATE SET again = 1"
    violates(redelivered(schema, again), "lines-missing", "again is 1, but null without faults")


def test_numbers_may_follow_flushes_but_a_gauge_may_not():
    flushes = "CREATE TABLE flushes (name text PRIMARY KEY, total int, last_size int)"
    Run(exporter(schema=flushes, design="counts-flushes"), contract="batchEnds").passes()
    done = Run(exporter(schema=flushes, defect="counts-batches"), contract="batchEnds")
    violates(done, "batch-ends", "total is")


@pytest.mark.slow
def test_a_count_that_only_large_batches_lose_is_no_counter_of_flushes():
    flushes = "CREATE TABLE flushes (name text PRIMARY KEY, total int, last_size int)"
    Run(exporter(schema=flushes, design="counts-flushes", batch=1000), **LONG).passes()
    done = Run(exporter(schema=flushes, defect="counts-one-page", batch=1000), **LONG)
    violates(done, "lines-missing", "total is")


def test_an_entity_that_is_omitted_for_its_values_is_only_a_note():
    loads = [{"from": "0s", "until": "2s"}, {"from": "2s", "until": "4s", "process": "other"}]
    own = {
        "processes": [{"id": "other", "steps": [{"task": "work", "retries": 7}]}],
        "workload": [{"process": "one-task", "rate": "2/s"} | load for load in loads],
    }
    Run(exporter(omitsRetries=7), **own).passes()


def test_swapped_columns_fail():
    done = Run(exporter(defect="swaps-columns"))
    violates(done, "swapped-columns", "`process_instance_key` holds value.elementInstanceKey")


def test_a_rejected_command_may_not_change_an_entity():
    violates(Run(exporter(defect="applies-commands")), "changed-by-command", "`state` from `done`")


@pytest.mark.slow
def test_a_copy_stays_a_copy_unless_the_change_is_declared():
    done = Run(exporter(defect="wrong-charset"), contract="sampleLog")
    violates(done, "wrong-copy", "`worker` copies value.worker")
    declared = {"contentIgnore": [r"^value\.worker"]}
    Run(exporter(declared, defect="wrong-charset"), contract="sampleLog").passes()


@pytest.mark.slow
def test_a_copy_stays_a_copy_with_rewritten_values():
    rewrite = [{"change": "text", "name": "worker", "json": '"100% sure"'}]
    done = Run(exporter(defect="escapes-twice"), rewrite=rewrite)
    violates(done, "wrong-copy", "has `100%% sure`")
    Run(exporter({"stateIgnore": ["sure"]}), rewrite=rewrite).passes()
    Run(exporter({"contentIgnore": ["worker"]}, defect="escapes-twice"), rewrite=rewrite).passes()


def test_an_acknowledged_entity_must_have_its_row():
    violates(Run(exporter(defect="acks-early")), "acked-entity-lost", "no row for JOB")
    assert Run(exporter()).passes().result["outcome"] == "held"


def test_an_acknowledged_entity_must_have_its_last_state():
    violates(Run(exporter(defect="acks-last-event")), "acked-entity-lost", "jobs.state=done")


def test_dropped_entities_fail_unless_the_filter_is_declared():
    violates(Run(exporter(defect="drops-by-key")), "incomplete", "has no row for JOB")
    done = Run(exporter({"selectsBy": ["JOB.key"]}, defect="drops-by-key"), **LONG).passes()
    assert "exist is checked only against a reference run" in done.result["sink_model"], done.result


@pytest.mark.slow
def test_a_cap_above_the_size_of_the_sample_is_no_loss_in_a_table():
    done = Run(exporter(program="to_database.py", cap=1000), **LONG).passes()
    assert "which it removes again" in str(done.result["not_checked"]), done.result["not_checked"]


def test_no_name_excludes_a_table():
    done = redelivered(MIGRATIONS, COUNTS_MIGRATIONS)
    violates(done, "lines-missing", "process_migrations, key C")
    redelivered(MIGRATIONS, COUNTS_MIGRATIONS, design="").passes()


def test_only_the_position_is_left_out_of_its_table():
    schema = "CREATE TABLE open_jobs (id int PRIMARY KEY, open int, position bigint)"
    gauge = (
        "INSERT INTO open_jobs AS old VALUES (1, 1, {position}) ON CONFLICT (id) DO UPDATE SET "
        "open = old.open + CASE '{intent}' WHEN 'CREATED' THEN 2 ELSE -1 END, position = {position}"
    )
    violates(redelivered(schema, gauge), "lines-missing", "open_jobs, key 1: open is")
    done = redelivered(schema, gauge, design="").passes()
    assert "position is not compared" in done.result["sink_model"], done.result
