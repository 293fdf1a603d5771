"""Defects that only a refused connection or a stalled response reveals, and their correct twin."""

import json
from pathlib import Path

import pytest
from guided_suite import JOB, instrumented
from native_evidence_suite import built

pytestmark = pytest.mark.slow

REFUSED = {"at": "3s", "fault": "service.refused", "for": "8s"}


def scenario(plugin, **keys):
    exporter = {"id": "mine", "path": str(plugin), "args": {"url": "${sink.url}"}}
    content = {
        "apiVersion": "waggle/v1alpha1",
        "name": "socket",
        "cluster": {"brokers": 1, "partitions": 1, "replicationFactor": 1},
        "workload": [{"process": "one-task", "rate": "1/s", "until": "15s"}],
        "services": [{"id": "events", "type": "topic"}],
        "exporters": [{**exporter, "sink": {"service": "events"}}],
        "anyMoment": "off",
        "verify": "brief",
        **keys,
    }
    Path("socket.yaml").write_text(json.dumps(content))
    return "socket.yaml"


def with_bug(bug, **keys):
    return scenario(built("with_socket.c", f"-DBUG={bug}", "-ljansson"), **keys)


def run_of(waggle, path, code):
    done = waggle("run", path, "--seed", 1, "--format", "json", "--out", "out", code=code)
    return json.loads(done.stdout)["runs"][0]


def test_a_batch_that_is_dropped_at_a_refusal_is_lost_and_the_run_replays(waggle):
    run_of(waggle, with_bug("none", faults=[REFUSED]), 0)
    run = run_of(waggle, with_bug("dropped_when_refused", faults=[REFUSED]), 1)
    assert run["violations"][0]["invariant"] == "ack-soundness"
    assert run["fault_hits"][0]["operation"] == "opening of a connection -> connection refused"
    (answers,) = Path("out").glob("runs/*/1/answers*")
    replay = waggle("replay", "socket.yaml", "--seed", 1, "--answers", answers, code=1)
    assert run["hash"] in replay.stdout


def test_times_limits_the_refusals(waggle):
    run = run_of(waggle, with_bug("none", faults=[{**REFUSED, "times": 3}]), 0)
    assert run["counters"]["service.events.failedRequests"] == 3


def test_a_scenario_of_an_earlier_release_keeps_its_milder_fault(waggle):
    path = with_bug("dropped_when_refused", faults=[REFUSED], writtenFor="0.10.0")
    assert run_of(waggle, path, 0)["counters"]["fault.effect.service.refused"] > 0


@pytest.mark.parametrize(
    ("bug", "case", "words"),
    [
        ("dropped_when_refused", "sink-down", "not durable"),
        ("leaked_when_refused", "sink-down-for-long", "leaks a"),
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
def test_the_fuzzer_has_a_step_for_it(waggle, bug, kind, words):
    Path("input.life").write_text(f"waggle-life 1\n{JOB}fail {kind} 0 1\nwait 3000\n")
    waggle("fuzz", with_bug("none"), "--replay", "input.life")
    assert words in waggle("fuzz", with_bug(bug), "--replay", "input.life", code=1).stdout


@pytest.mark.costly
def test_a_search_reaches_the_handler_of_a_timeout(waggle):
    path = scenario(instrumented("with_socket.c", "dropped_at_timeout"))
    waggle("fuzz", path, "--runs", 300, "-j", 1, "--out", "out", code=1)
    assert "fail silent" in Path("out/finding.life").read_text()
