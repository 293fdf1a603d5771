"""The first screen of a finding has the fact that explains it."""

import html
import re
from pathlib import Path

import pytest
import python_targets

pytestmark = pytest.mark.slow
SCREEN = 24
PASSWORD = "hunter22"
ONE_ERROR = {"after": {"event": "http.sent", "nth": 3}, "fault": "service.error", "times": 1}
LOAD = {"process": "one-task", "rate": "2/s", "until": "6s", "variables": "100B"}


def target(defect, **keys):
    args = {"defect": defect, "url": "${sink.url}", "password": PASSWORD}
    keys = {"workload": [LOAD], "verify": "brief", **keys}
    keys["services"] = [{"id": "events", "type": "topic"}]
    keys["cluster"] = {"brokers": 1, "replicationFactor": 1}
    return python_targets.write(".", "careless_poster.py", args, {"service": "events"}, **keys)


def screen(waggle, *words):
    done = waggle(*words, "--shrink", "off", "--out", "out", code=1)
    assert len(done.stdout.splitlines()) <= SCREEN, done.stdout
    return " ".join(done.stdout.split()), " ".join(done.stderr.split())


def test_the_twin_without_a_defect_passes(waggle):
    large = {**LOAD, "from": "3s", "until": "3500ms", "variables": "100KiB"}
    waggle("run", target("none", workload=[LOAD, large], faults=[ONE_ERROR]), "--seed", "1")


def test_a_lost_record_is_shown_with_its_size_and_without_an_unrelated_fault(waggle):
    said, _ = screen(waggle, "test", target("drops-large"), "--only", "mixed-operations")
    assert re.search(r"differs record \d+ has a value of 3\.0 MiB; the largest intact", said), said
    assert "limit on the size" in said and "Fault:" not in said, said


def test_an_empty_retry_is_not_taken_for_a_missing_one(waggle):
    said, _ = screen(waggle, "run", target("empty-retry", faults=[ONE_ERROR]), "--seed", "1")
    assert "retry POST was repeated with an empty body" in said, said
    assert "differs" not in said and "not written again" not in said, said
    assert "The retry lacked records" in said and "without writing again" not in said, said


def test_a_large_record_is_not_blamed_for_the_batch_that_a_fault_has_hit(waggle):
    large = {**LOAD, "until": "400ms", "variables": "20KiB"}
    first = {**ONE_ERROR, "after": {"event": "http.sent", "nth": 1}}
    scenario = target("empty-retry", workload=[large, {**LOAD, "from": "400ms"}], faults=[first])
    said, _ = screen(waggle, "run", scenario, "--seed", "1")
    assert "(VARIABLE CREATED)" in said and "differs" not in said, said


def test_the_line_of_a_fallback_follows_the_first_error(waggle):
    said, early = screen(waggle, "test", target("fallback"), "--only", "service-errors")
    line = r"skipping <b>\d+</b> records for \*+ "
    assert re.search(rf"the request has failed with 5\d\d .*logged {line}", said), said
    assert re.search(r"UNCONFIRMED .* error 5\d\d .*the request has failed", early), early
    page = Path("out/card.html").read_text()
    assert "skipping <b>" in html.unescape(page) and "skipping <b>" not in page
    assert PASSWORD not in said + early + page
