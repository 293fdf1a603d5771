"""The trace with named fields: its clock, its filters, and following a record."""

import json
import re
import shlex
from pathlib import Path

import built
import pytest
import small_cluster

SCENARIO = """apiVersion: waggle/v1alpha1
name: traced
cluster: { partitions: 2 }
workload: [{ process: one-task, rate: 4/s, until: 4s }]
exporters: [{ id: a, type: recorder }, { id: b, type: recorder }]
faults: [{ at: 3s, fault: broker.kill, target: { leaderOf: 1 }, for: 2s }]
verify: brief
"""
REPLAY = ("replay", "traced.yaml", "--seed", 1)


@pytest.fixture(autouse=True)
def scenario(folder):
    Path("traced.yaml").write_text(small_cluster.stated(SCENARIO), encoding="utf-8")


def events(waggle, *words, code=0):
    done = waggle(*REPLAY, "--trace-format", "ndjson", *words, code=code)
    return [json.loads(line) for line in done.stdout.splitlines()]


@pytest.mark.slow
def test_it_has_the_events_of_the_numeric_trace_on_the_clock_of_the_summary(waggle):
    named = events(waggle)
    numeric = waggle(*REPLAY, "--trace").stdout
    kinds = re.findall(r"^\[.{13}\] . (?:n\d+ )?(?:p\d+ )?([A-Z_]+) ", numeric, re.MULTILINE)
    assert [each["kind"] for each in named if each["kind"] != "RECORD_COMMITTED"] == kinds
    assert named[0]["at_ns"] < 0
    text = waggle(*REPLAY, "--filter", "kind=fault_b*").stdout
    assert re.match(r" +3\.000000s  FAULT_BEGIN broker=\d fault=broker.kill number=1\n", text)
    assert re.search("hash +([0-9a-f]{16})", numeric)[1] in text


@pytest.mark.slow
def test_filters_select_from_the_whole_trace(waggle):
    general = {"FAULT_BEGIN", "FAULT_END", "BROKER_START", "BROKER_END"}
    expected = [
        each
        for each in events(waggle)
        if 2e9 <= each["at_ns"] <= 4e9
        and (each["kind"] in general or (each.get("partition"), each.get("exporter")) == (2, "b"))
    ]
    assert len(expected) > 10
    assert events(waggle, "--filter", "from=2s,to=4s", "--filter", "partition=2,exporter=b") == (
        expected
    )


@pytest.mark.parametrize(
    "wrong", ["kind=NONE", "exporter=c", "partition=3", "from=5s,to=1s", "from=x", "colour=1", "x"]
)
def test_a_wrong_filter_is_rejected(waggle, wrong):
    assert "expected" in waggle(*REPLAY, "--filter", wrong, code=2).stderr


def test_following_a_record_that_is_delivered_twice(waggle):
    calls = events(waggle, "--filter", "kind=plugin_call,partition=1,exporter=a")
    positions = [each["position"] for each in calls if each["call"] == "export"]
    twice = max(position for position in positions if positions.count(position) == 2)
    life = events(waggle, "--follow", f"1:{twice}", "--filter", "exporter=a")
    steps = [each.get("step", each["kind"]) for each in life]
    order = ["written", "committed", "delivered", "stored", "FAULT_BEGIN", "ROLE", "delivered"]
    rest = iter(steps)
    assert all(step in rest for step in [*order, "acknowledged"]), steps
    assert steps.count("delivered") == 2
    assert "no record at position" in waggle(*REPLAY, "--follow", "1:999999").stderr


@pytest.mark.slow
def test_a_record_is_followed_until_every_log_has_compacted_it(waggle):
    longer = ["--set", "verify=full", "--set", "workload[0].until=60s"]
    steps = [each.get("step") for each in events(waggle, *longer, "--follow", "1:3")]
    assert steps.count("written") == steps.count("compacted") == 3
    assert steps[-1] == "compacted"


@pytest.mark.slow
def test_a_finding_prints_the_command_that_follows_its_record(waggle):
    lossy = SCENARIO.replace("type: recorder }, ", "type: faulty, args: { mode: acks-early } }, ")
    Path("traced.yaml").write_text(small_cluster.stated(lossy), encoding="utf-8")
    said = waggle("run", "traced.yaml", "--seed", 1, code=1).stdout
    command = shlex.split(re.search(r"^  follow +(.*)", said, re.MULTILINE)[1])
    life = waggle(*command[1:], code=1).stdout
    assert re.search(r"acknowledged +PLUGIN_ACK .* exporter=a ", life)


def test_the_manual_describes_every_kind_of_event(waggle):
    page = waggle("schema", "--format", "trace").stdout
    assert page == (built.ROOT / "docs/reference/trace-events.md").read_text("utf-8")
    assert "` |  |" not in page
