"""The model of a sink: each relation finds its defect, and passes the correct designs beside it."""

import html
import json
import re
import shlex

import observed
import private_servers
import pytest
from commands import waggle
from observed import real_exporter as exporter
from tcp_runs import Run, harness, scenario, sink_servers

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("own_servers")]

LONG = {"workload": [{"process": "one-task", "rate": "10/s", "until": "6s"}]}
LINE = (
    "jobs: one row for each JOB key. Checked against the log: key <- key; "
    "process_instance_key <- value.processInstanceKey; "
    "element_instance_key <- value.elementInstanceKey; state <- a word for the last intent; "
    "worker <- value.worker (last). Not checked against the log: assignee always null; "
    "trace generated"
)


def job_exporter(*arguments, **args):
    """A table of jobs needs no other records, and few records are cheaper to check."""
    return exporter(*arguments, **{"types": ["JOB"], **args})


def violates(done, reason, evidence):
    first = done.finds("sink-state").violations[0]
    assert first["reason"] == reason and evidence in first["message"], first
    return done


def card(mine, only, *options):
    out = harness.new_folder() / "out"
    words = ["test", scenario(mine), "--only", only, "-j", 1, "--out", out, *options]
    return waggle(*words, code=None), out


def test_a_correct_projection_passes_all_relations():
    done = observed.Run(observed.exporter(), contract="sampleLog", **LONG).passes()
    assert LINE in done.result["sink_model"] and done.result["outcome"] == "held", done.result


def test_assertions_use_the_database_of_the_run():
    query = "SELECT 'FAIL: ' || count(*) || ' jobs' FROM jobs"
    check = f'{sink_servers.postgres().client[0]} "$WAGGLE_SINK_URL" -Atc "{query}"'
    violates(Run(job_exporter({"assert": check})), "assertion", " jobs").replays()


def test_an_approved_state_uses_the_database_of_the_run(folder):
    sink = {"approved": str(folder / "approved")}
    mine = job_exporter(sink)
    waggle("plugin", "approve", scenario(mine))
    state = folder / "approved/state.txt"
    assert "generated: jobs.trace\n" in state.read_text()
    assert "trace=" not in state.read_text()
    Run(mine).passes()
    state.write_text(state.read_text().replace("assignee", "assignee=me", 1))
    evidence = "assignee is null, but me in the approved state"
    violates(Run(mine), "differs-from-approved", evidence).replays()


def test_a_filter_for_the_users_process_gets_a_model():
    own = {
        "processes": [{"id": "order", "steps": [{"task": "pack"}]}],
        "workload": [{"process": "order", "rate": "2/s", "until": "4s"}],
    }
    done = Run(job_exporter(process="order"), **own).passes()
    assert LINE in done.result["sink_model"] and done.count("sink.tablesChecked") == 1, done.result


@pytest.mark.costly
def test_a_cap_above_the_size_of_the_sample_is_no_loss_in_a_queue():
    redis = {"database": private_servers.named("redis")}
    done = Run(exporter(redis, program="to_database.py", cap=1000), **LONG).passes()
    assert "capped queue" in str(done.result["not_checked"]), done.result["not_checked"]


KILL = {"at": "3s", "fault": "broker.kill", "target": "all", "for": "1s"}


MIGRATIONS = "CREATE TABLE process_migrations (intent text PRIMARY KEY, number int)"
COUNTS_MIGRATIONS = (
    "INSERT INTO process_migrations AS old VALUES ('{intent}', 1) "
    "ON CONFLICT (intent) DO UPDATE SET number = old.number + 1"
)


def test_no_name_excludes_a_table_of_a_disposable_database():
    args = {"also": COUNTS_MIGRATIONS, "design": "forgets-position"}
    done = Run(job_exporter({"disposable": True}, MIGRATIONS, **args), KILL)
    violates(done, "lines-missing", "process_migrations, key C")


def test_an_exporter_that_is_stuck_in_the_sample_log_fails():
    done = Run(
        job_exporter({"reconnectLimit": "200ms"}, also="SELECT 1 / ({position} / 900000000 - 1)")
    )
    violates(done, "fails-without-faults", "division by zero").replays()
    seen = done.result["evidence"]
    assert seen["response"] == "22012 division by zero" and seen["server"] == "PostgreSQL", seen


def test_the_rows_of_a_projection_show_a_purge_that_removes_nothing():
    cluster = harness.ONE_BROKER | {"version": "8.10"}
    done = Run(job_exporter(defect="purges-nothing"), contract="purge", cluster=cluster)
    done.finds("exporter-purge")


@pytest.mark.campaign  # fault points vary; CI has both defects in single runs
@pytest.mark.parametrize(
    ("defect", "name"), [("acks-early", "kill-at-acknowledge"), ("purges-nothing", "purge")]
)
@pytest.mark.details
def test_the_card_of_a_projection_shows_an_early_acknowledgement_and_a_purge(defect, name):
    options = ["--zeebe-version", "8.10", "--shrink", "off", "--require-complete"]
    done, _ = card(exporter(), f"{name},content", *options)
    assert done.returncode == 0 and "1 passed" in done.stdout, done
    done, _ = card(exporter(defect=defect), name, *options)
    assert done.returncode == 1 and "FAILED" in done.stdout, done


def test_a_kill_during_a_second_delivery_may_leave_an_earlier_state():
    kills = [
        {"after": {"event": "exporter.ack", "nth": nth}, "fault": "broker.kill", "for": "1s"}
        for nth in (100, 120)  # the second is between the first and the last event of a job
    ]
    done = observed.Run(observed.exporter(design="forgets-position", batch=1), *kills).passes()
    assert done.result["outcome"] == "held", done.result


@pytest.mark.costly
@pytest.mark.details
def test_rows_that_wait_in_the_metadata_are_not_lost():
    mine = job_exporter(design="buffers-in-metadata")
    done, _ = card(mine, "steady,kill-at-acknowledge")
    assert done.returncode == 4 and "no failure in 1 case" in done.stdout, done
    assert "keeps it in its metadata" in " ".join(done.stdout.split()), done
    assert LINE in " ".join(done.stdout.split()), done


def approved_in_redis(layout, generated):
    """The exporter, its state file, and the file's text with the header of format 1."""
    folder = harness.new_folder()
    sink = {"database": private_servers.named("redis"), "approved": str(folder / "a")}
    mine = job_exporter(sink, program="to_database.py", layout=layout)
    done = waggle("plugin", "approve", scenario(mine), "--out", folder)
    state = folder / "a/state.txt"
    assert f"generated: {generated}\n" in state.read_text(), done
    return mine, state, re.sub("generated: .*\n", "", state.read_text()).replace("/2\n", "/1\n", 1)


@pytest.mark.costly
def test_format_1_leaves_out_a_generated_field_together_with_its_namesake():
    mine, state, text = approved_in_redis("latest", "job:*.field#key")
    old = re.sub(r"key=\S* \| ", "", text)
    state.write_text(old)
    Run(mine).passes()
    state.write_text(old.replace("intent=COMPLETED", "intent=CREATED", 1))
    violates(Run(mine), "differs-from-approved", "CREATED")


@pytest.mark.costly
def test_only_format_1_leaves_out_all_values_of_a_hash_together():
    mine, state, text = approved_in_redis("counts", "counts.value.trace")
    state.write_text(state.read_text().replace("=CREATED | value=", "=CREATED | value=9"))
    violates(Run(mine), "differs-from-approved", "counts/CREATED: value is")
    text += "progress: key=progress | field=position\nprogress: key=progress | field=trace\n"
    state.write_text(re.sub(r" \| value=.*", "", text))
    Run(mine).passes()


@pytest.mark.campaign  # the values vary; CI has a fixed one in prediction_suite.py
@pytest.mark.details
def test_drawn_values_may_not_make_rows_vanish():
    done, _ = card(exporter(defect="drops-headers"), "chaos", "--shrink", "off")
    assert done.returncode == 1 and "jobs has no row for JOB" in done.stdout, done.stdout


@pytest.mark.costly
def test_open_entities_are_compared_after_prefixes():
    done, _ = card(job_exporter(design="open-only"), "batch-ends")
    assert done.returncode == 0 and "finished ones are removed" in done.stdout, done
    defective = job_exporter(design="open-only", defect="deletes-last")
    done, _ = card(defective, "batch-ends", "--shrink", "off")
    assert done.returncode == 1 and "where its batches end" in done.stdout, done


def test_users_choose_the_tables_that_keep_their_rows():
    schema = "CREATE TABLE large AS SELECT generate_series(1, 20000);CREATE TABLE small AS SELECT 1"
    out, client = harness.new_folder() / "counts", sink_servers.postgres().client
    query = shlex.join([*client, "SELECT count(*), (SELECT count(*) FROM small) FROM large"])
    clear = {"clear": f"{query} -d ${{sink.database}} > {shlex.quote(str(out))}"}
    for keys, counts, note in (
        ({}, ["0", "1"], "large is large, so it starts empty"),
        ({"keepTables": ["large"], "emptyTables": ["small"]}, ["20000", "0"], "copying the large"),
    ):
        done = Run(job_exporter(clear | keys, schema)).passes()
        assert note in done.errors and out.read_text().split() == counts, (done, out.read_text())


JOBS = (
    "jobs: one row for each JOB key. Checked against the log: key <- key; "
    "process <- value.bpmnProcessId; type <- value.type in lower case; element <- value.elementId; "
    "retries <- value.retries (last); state <- intent in lower case (last)"
)


@pytest.mark.costly
def test_the_card_says_which_columns_are_checked_as_json_html_and_xml():
    types = ["JOB", "VARIABLE", "PROCESS_INSTANCE"]
    mine = exporter(program="predicted.py", designs=["orders"], types=types)
    xml = harness.new_folder() / "card.xml"
    done, out = card(mine, "steady,sample-log", "--junit", xml, "--format", "json")
    summary = json.loads(done.stdout)
    lines = "\n".join(summary["sink_model"])
    assert done.returncode == 0 and JOBS in lines and "shard unknown" in lines, done
    assert "name <- VARIABLE.value.name" in lines, lines
    advice = str(summary["summary"]["rows"])
    assert "jobs.shard" in advice and "--assert" in advice and "jobs.day" not in advice, advice
    for path in (out / "card.html", xml):
        text = html.unescape(path.read_text())
        assert re.search(f"{re.escape(JOBS)}.*Not checked against the log: .*shard unknown", text)


@pytest.mark.costly
def test_a_restart_before_the_first_instance_leaves_the_other_restarts_tested():
    options = ["--zeebe-version", "8.10", "--require-complete", "--quick", "--seed", 3]
    done, _ = card(exporter(program="predicted.py"), "each-restart", *options)
    assert done.returncode == 0, done
