"""No verdict depends on the day, the hour, the password, or the order of independent lines.

WAGGLE_INVARIANCE_DRAWS is the number of seeded draws for each exporter."""

import os
import random
import shlex

import cases
import pytest
from cause_suite import TIME, job_with, orm, tables
from commands import waggle
from model_suite import Run, exporter, harness, scenario, sink_servers

pytestmark = [
    pytest.mark.slow,
    pytest.mark.costly,
    pytest.mark.usefixtures("own_servers"),
    pytest.mark.details,
]

DRAWS = int(os.environ.get("WAGGLE_INVARIANCE_DRAWS", "3" if cases.CAMPAIGN else "1"))
DAYS = ["2025-12-31", "2026-01-01", "2026-06-01", "2026-03-29", "2028-02-29", "2026-10-14"]
HOURS = ["00:05", "00:37", "09:00", "12:37", "15:00", "23:59"]
# Each is also a part of some row, table or message.
PASSWORDS = ["COMPLETED", "job", "22517", "2251", "instance", "cell", "2026", "1"]
FAULTS = [
    {"at": "2s", "fault": "broker.stop", "target": {"leaderOf": 1}, "for": "1s"},
    {"after": {"event": "exporter.ack", "nth": 8}, "fault": "broker.kill", "for": "1s"},
]
LOADS = [{"process": name, "rate": "1/s", "until": "8s"} for name in ("one-task", "pack")]


def shuffled(items, draw):
    return draw.sample(list(items), len(items))


def with_password(design, draw):
    mine = exporter(**design)
    url = mine["sink"]["database"]
    mine["sink"]["database"] = url.replace("@", f":{draw.choice(PASSWORDS)}@")
    return mine


def some_day(draw):
    return {"WAGGLE_TODAY": f"{draw.choice(DAYS)}T{draw.choice(HOURS)}:00Z"}


def always_gives(reason, design, **keys):
    keys["processes"] = [{"id": "pack", "steps": [{"task": "wrap"}]}]
    for number in range(DRAWS):
        draw = random.Random(f"{design['on']} {reason} {number}")
        lines = dict(shuffled((keys | {"workload": shuffled(LOADS, draw)}).items(), draw))
        mine, today = with_password(design, draw), some_day(draw)
        faults = FAULTS[:: 1 if number % 2 else -1]
        options = ["--repeat", 0, "--shrink", "off"]
        done = Run(mine, *faults, options=options, variables=today, **lines)
        found = next((each["reason"] for each in done.violations), None)
        assert (done.code, found) == (bool(reason), reason), (today, mine["sink"], done)


@pytest.mark.campaign  # the day varies; CI has fixed days in cause_suite.py
def test_the_start_of_a_period_always_passes():
    for period in ("month", "week"):
        always_gives(None, job_with(f"date_trunc('{period}', {TIME})::date"), contract="sampleLog")


@pytest.mark.campaign  # the day varies; CI has fixed days in cause_suite.py and prediction_suite.py
def test_a_wrong_format_always_fails():
    for pattern in ("IYYY-MM-DD", "YYYY-MM-DD HH:MI:SS.MS"):
        always_gives("wrong-copy", job_with(f"to_char({TIME}, '{pattern}')"), contract="sampleLog")


def test_a_key_without_the_partition_always_fails():
    on = {"PROCESS_INSTANCE": "INSERT INTO job VALUES ({position}) ON CONFLICT DO NOTHING"}
    design = tables("CREATE TABLE job (position bigint PRIMARY KEY)", on, types=list(on))
    always_gives("partitions-collide", design, cluster=harness.ONE_BROKER | {"partitions": 2})


def test_a_state_command_always_shows_dropped_rows():
    query = shlex.join([*sink_servers.postgres().client, "SELECT key, 'job' FROM job"])
    sink = {"state": query + " -d ${sink.database}"}
    on = {"JOB.CREATED": "INSERT INTO job SELECT {key} WHERE {key} % 3 > 0"}
    design = tables("CREATE TABLE job (key bigint)", on, sink)
    always_gives("incomplete", design, contract="sampleLog")


@pytest.mark.campaign  # the day varies; CI has one other day in date_suite.py
def test_an_approved_state_always_passes_until_the_exporter_changes():
    for number in range(DRAWS):
        draw, folder = random.Random(number), harness.new_folder()
        design = orm(sink={"approved": str(folder / "approved")})
        words = ["plugin", "approve", scenario(with_password(design, draw)), "--out", folder / "o"]
        waggle(*words, variables=some_day(draw))
        options = ["--repeat", 0, "--shrink", "off"]
        Run(with_password(design, draw), options=options, variables=some_day(draw)).passes()
        design["on"]["JOB"] = design["on"]["JOB"].replace("{intent}", "lower({intent})")
        done = Run(with_password(design, draw), options=options, variables=some_day(draw))
        assert [each["reason"] for each in done.violations] == ["differs-from-approved"], done
