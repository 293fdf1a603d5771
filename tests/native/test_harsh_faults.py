"""Defects that only a refused connection or a stalled response reveals, and their correct twin."""

from pathlib import Path

import pytest
from commands import ONE_BROKER, run_result, waggle, write_scenario
from guided_suite import JOB, instrumented
from plugins import built

pytestmark = pytest.mark.slow

REFUSED = {"at": "3s", "fault": "service.refused", "for": "8s"}


def scenario(plugin, **keys):
    exporter = {"id": "mine", "path": plugin, "args": {"url": "${sink.url}"}}
    usual = {
        "cluster": ONE_BROKER,
        "workload": [{"process": "one-task", "rate": "1/s", "until": "15s"}],
        "services": [{"id": "events", "type": "topic"}],
        "exporters": [{**exporter, "sink": {"service": "events"}}],
        "anyMoment": "off",
        "verify": "brief",
    }
    return write_scenario(usual, "socket.yaml", small=False, **keys)


def with_bug(bug, **keys):
    return scenario(built("with_socket.c", f"-DBUG={bug}", "-ljansson"), **keys)


def test_a_batch_that_is_dropped_at_a_refusal_is_lost_and_the_run_replays():
    run_result(with_bug("none", faults=[REFUSED]))
    run = run_result(with_bug("dropped_when_refused", faults=[REFUSED]), "--out", "out", code=1)
    assert run["violations"][0]["invariant"] == "ack-soundness"
    assert run["fault_hits"][0]["operation"] == "opening of a connection -> connection refused"
    (answers,) = Path("out").glob("runs/*/1/answers*")
    replay = waggle("replay", "socket.yaml", "--seed", 1, "--answers", answers, code=1)
    assert run["hash"] in replay.stdout


def test_times_limits_the_refusals():
    run = run_result(with_bug("none", faults=[{**REFUSED, "times": 3}]))
    assert run["counters"]["service.events.failedRequests"] == 3


def test_a_finding_of_an_earlier_release_meets_the_refusal_too():
    path = with_bug("dropped_when_refused", faults=[REFUSED], writtenFor="0.10.0", minimalLoad=True)
    assert run_result(path, code=1)["violations"][0]["invariant"] == "ack-soundness"


@pytest.mark.parametrize(
    ("bug", "case", "words"),
    [
        ("dropped_when_refused", "sink-down", "not durable"),
        pytest.param(
            "leaked_when_refused", "sink-down-for-long", "leaks a", marks=pytest.mark.campaign
        ),
        ("leaked_when_reset", "sink-down-for-long", "leaks a"),
        ("dropped_at_timeout", "service-silent", "not durable"),
    ],
)
def test_the_quick_card_finds_it(card, bug, case, words):
    found = card(with_bug(bug), "--quick", "--only", case)[case]
    assert found["verdict"] == "failed" and words in found["happened"], found


def test_its_correct_twin_passes(card):
    cases = "sink-down,sink-down-for-long,service-silent,many-retries"
    card(with_bug("none"), "--quick", "--only", cases, "--require-complete", code=0)


@pytest.mark.parametrize(
    ("bug", "kind", "words"),
    [
        ("dropped_when_refused", "refused", "acknowledged"),
        ("leaked_when_refused", "refused", "still open"),
        ("dropped_at_timeout", "silent", "acknowledged"),
        ("leaked_in_stalled_body", "stalled", "still open"),
    ],
)
def test_the_fuzzer_has_a_step_for_it(bug, kind, words):
    Path("input.life").write_text(f"waggle-life 1\n{JOB}fail {kind} 0 1\nwait 3000\n")
    waggle("fuzz", with_bug("none"), "--replay", "input.life")
    assert words in waggle("fuzz", with_bug(bug), "--replay", "input.life", code=1).stdout


@pytest.mark.costly
def test_a_search_reaches_the_handler_of_a_timeout():
    path = scenario(instrumented("with_socket.c", "dropped_at_timeout"))
    waggle("fuzz", path, "--runs", 300, "-j", 1, "--out", "out", code=1)
    assert "fail silent" in Path("out/finding.life").read_text()
