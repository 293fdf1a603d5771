"""The findings for defective exporters with real clients and servers show their causes."""

import json
import re

import benchmark_exporters as exporters
import pytest
from designs import harness, postgres
from work_suite import RECONNECT_LIMIT_MS, expect_work

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("own_servers")]


def exporter(name, defect, **args):
    entry = exporters.DEFECTIVE[name]()
    entry["args"] |= {"defect": defect, **args}
    return entry | ({"sink": postgres("tally")} if name == "tally" else {})


def finding(name, defect, cases, shrink="off", **args):
    """Only shrinking finds a field, or the faults that matter."""
    options = ["--quick", "--only", cases, "--shrink", shrink, "--format", "json"]
    options += ["--no-code-coverage", "--fail-fast", "-j", 1]
    path = exporters.scenario(exporter(name, defect, **args), "8.8")
    done = harness.execute(harness.WAGGLE, "test", path, *options)
    card = json.loads(done.stdout)
    assert (done.returncode, card["findings"]) == (1, 1), done.stdout + done.stderr
    failed = next(one for one in card["situations"] if one["verdict"] == "failed")
    return failed | failed["evidence"] | {"work": card["work"]}


def expect(found, **patterns):
    assert all(re.search(text, found.get(key, "")) for key, text in patterns.items()), found


@pytest.mark.costly
def test_a_rejected_date():
    found = finding("audit", "zoned-date", "every-element", "10m", valueTypes=["USER_TASK"])
    expect(found, headline="MariaDB rejects REPLACE INTO audit", response="^1292 .*`due`")
    expect(found, place=r"^audit.py:\d+, in flush", record="^USER_TASK", field="^dueDate")


@pytest.mark.campaign  # another value; CI has test_a_rejected_date and tests/kit/stalls_suite.py
@pytest.mark.details
@pytest.mark.costly
def test_a_control_character():
    found = finding("audit", "control-characters", "odd-texts", "10m")
    expect(found, response="details", field="^errorMessage", value=r"\\u00[01]")


@pytest.mark.campaign  # another language; CI has `no-task` in tests/kit/stalls_suite.py
@pytest.mark.details
@pytest.mark.costly
def test_a_timer_that_is_not_renewed():
    keys = {"cluster": harness.ONE_BROKER, "verify": "brief"}
    keys["workload"] = [{"process": "one-task", "rate": "1/s", "until": "5s"}]
    keys["faults"] = [{"at": "2s", "fault": "db.error", "times": 1}]
    path = harness.scenario({"id": "mine", **exporter("tally", "timer-not-renewed")}, **keys)
    run = harness.Run(path).finds("liveness")
    expect(run.result["evidence"], stall="no-task", tasks="the one that failed")


@pytest.mark.costly
def test_ignored_records_are_named_and_not_waited_for_in_real_time():
    found = finding("tally", "ignored-not-acknowledged", "steady")
    expect(found, stall="ignores-records", unacknowledged="JOB_BATCH ACTIVATED")
    expect_work(found, "cases", waiting_ms=RECONNECT_LIMIT_MS)


@pytest.mark.costly
def test_a_position_in_its_own_transaction():
    found = finding("tally", "position-apart", "each-db-error", "10m")
    expect(found, operations=r"INTO tally[^>]*> COMMIT > UPDATE progress (> COMMIT )?> \[db.error")
    expect(found, advice="one transaction", inputs="^db.error[^;]*$")


@pytest.mark.costly
def test_a_gap_that_ends_the_paging():
    expect(finding("tally", "gap-ends-paging", "gaps"), observed=r"a gap of at least \d\d+")
    expect(finding("tally", "gap-ends-paging", "mixed-histories"), fate="lost-in-large-batch")


@pytest.mark.costly
def test_a_conflict_that_is_retried():
    expect(finding("creates", "conflict-retried", "short-logs"), response="^409 .*version_conflict")


def test_a_thread_that_blocks_its_scheduler():
    found = finding("creates", "shared-scheduler", "sink-down")
    expect(found, stall="thread-waits", thread="Semaphore.acquire.*Creates.cut")
