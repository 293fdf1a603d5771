"""The findings for defective exporters with real clients and servers show their causes."""

import json
import re

import benchmark_exporters as exporters
import pytest
from designs import harness

pytestmark = pytest.mark.campaign  # too slow for CI


def finding(name, defect, cases):
    """The card must have exactly one."""
    options = ["--quick", "--only", cases, "--shrink", "10m", "--format", "json"]
    options += ["--out", harness.new_folder() / "out"]
    done = harness.execute(harness.WAGGLE, "test", exporters.with_defect(name, defect), *options)
    card = json.loads(done.stdout)
    assert (done.returncode, card["findings"]) == (1, 1), done.stdout + done.stderr
    failed = next(one for one in card["situations"] if one["verdict"] == "failed")
    return failed | failed["evidence"]


def expect(found, **patterns):
    assert all(re.search(text, found.get(key, "")) for key, text in patterns.items()), found


def test_a_rejected_date():
    found = finding("audit", "zoned-date", "content,every-element,rejections")
    expect(found, headline="MariaDB rejects REPLACE INTO audit", response="^1292 .*`due`")
    expect(found, place=r"^audit.py:\d+, in flush", record="^USER_TASK", field="^dueDate")


def test_a_control_character():
    found = finding("audit", "control-characters", "odd-texts")
    expect(found, response="details", field="^errorMessage", value=r"\\u00[01]")


def test_a_timer_that_is_not_renewed():
    found = finding("tally", "timer-not-renewed", "each-db-error")
    expect(found, stall="no-task", tasks="the one that failed", inputs="^db.error[^;]*$")


def test_ignored_records():
    found = finding("tally", "ignored-not-acknowledged", "steady")
    expect(found, stall="ignores-records", unacknowledged="JOB_BATCH ACTIVATED")


def test_a_position_in_its_own_transaction():
    found = finding("tally", "position-apart", "each-db-error")
    expect(found, operations=r"INTO tally[^>]*> COMMIT > UPDATE progress (> COMMIT )?> \[db.error")
    expect(found, advice="one transaction")


def test_a_gap_that_ends_the_paging():
    expect(finding("tally", "gap-ends-paging", "gaps"), observed=r"a gap of at least \d\d+")
    expect(finding("tally", "gap-ends-paging", "mixed-histories"), advice="a gap in the positions")


def test_a_conflict_that_is_retried():
    expect(finding("creates", "conflict-retried", "short-logs"), response="^409 .*version_conflict")


def test_a_thread_that_blocks_its_scheduler():
    found = finding("creates", "shared-scheduler", "sink-down")
    expect(found, stall="thread-waits", thread="Semaphore.acquire.*Creates.cut")
