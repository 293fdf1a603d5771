"""Figures name the partition, exporter and seed where they were worst, and instances their fate."""

import html
import json
import re
from pathlib import Path

import pytest
from commands import ONE_BROKER, waggle
from report_case import write_usual

FIVE = {"brokers": 5, "partitions": 5, "replicationFactor": 3}
KILL = {"at": "12s", "fault": "broker.kill", "target": {"leaderOf": 5}, "for": "5s"}
IDLE = {"untested": "idle-exporter", "reason": "three exporters receive nothing"}
LOOP = """<definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL"
    xmlns:zeebe="http://camunda.org/schema/zeebe/1.0">
  <process id="spin" isExecutable="true">
    <startEvent id="start"/>
    <sequenceFlow id="in" sourceRef="start" targetRef="compute"/>
    <scriptTask id="compute">
      <extensionElements><zeebe:script expression="=1" resultVariable="n"/></extensionElements>
    </scriptTask>
    <sequenceFlow id="on" sourceRef="compute" targetRef="decide"/>
    <exclusiveGateway id="decide" default="out"/>
    <sequenceFlow id="back" sourceRef="decide" targetRef="compute">
      <conditionExpression>=n &lt; BOUND</conditionExpression>
    </sequenceFlow>
    <sequenceFlow id="out" sourceRef="decide" targetRef="end"/>
    <endEvent id="end"/>
  </process>
</definitions>"""


def write(load=(), **keys):
    workload = [{"process": "one-task", "rate": "5/s", "until": "25s"} | dict(load)]
    return write_usual(**{"cluster": ONE_BROKER, "workload": workload} | keys)


def run(*more, seeds=("--seed", 1), code=0):
    """The summary on one line, and the results."""
    done = waggle("run", "s.yaml", *seeds, "--out", "out", *more, code=code)
    return " ".join(done.stdout.split()), json.loads(Path("out/results.json").read_text())


def words(markup):
    return " ".join(html.unescape(re.sub("<[^>]+>", " ", markup)).split())


def page():
    return re.sub(r"(?s)<(style|script).*?</\1>", "", Path("page.html").read_text())


def table_rows():
    table = re.search("(?s)Figures by partition and exporter.*?</table>", page())[0]
    return [words(row) for row in re.findall("(?s)<tr.*?</tr>", table)]


def test_duplicates_name_their_partition():
    write(cluster=FIVE, faults=[KILL])
    said, results = run("--reporter", "html=page.html")
    count = results["summary"][0]["figures"]["stored_twice"]
    assert f"{count:,} records stored twice in partition 5" in said
    assert re.search(r"Partition (\d) of 5", page())[1] == "5"
    assert re.search(r"Exporting and log size in partition (\d)", page())[1] == "5"
    assert table_rows()[1].startswith(f"5 archive {count:,} ")
    place = results["summary"][0]["worst_places"]["storedTwice"]
    assert (place["partition"], place["exporter"], place["value"]) == (5, "archive", count)


def test_a_result_without_the_backlogs_of_partitions_denies_none():
    write(cluster=FIVE, faults=[KILL, {"at": "2s", "fault": "sink.down", "for": "8s"}])
    _, results = run()
    assert results["runs"][0]["usage"]["backlogs"]
    for path in Path("out").glob("*json"):
        path.write_text(path.read_text().replace('"largest_backlog"', '"of_a_later_release"'))
    waggle("report", "out", "--out", "page.html")
    assert "rows are left out: no loss, duplicate or time without a leader" in words(page())


def test_a_sweep_names_the_worst_seed_and_the_target_of_the_fault():
    write(cluster=FIVE, faults=[KILL | {"at": "5s..14s"}])
    said, results = run(seeds=("--seeds", 3))
    worst = max(results["runs"], key=lambda each: each["figures"]["stored_twice"])
    assert results["summary"][0]["worst_places"]["storedTwice"]["seed"] == worst["seed"]
    assert "leader of partition 5 killed for 5 s" in said


def test_duplicates_in_several_partitions_name_the_worst():
    kill = KILL | {"target": {"leaderOf": 2}}
    write(cluster=ONE_BROKER | {"partitions": 3}, faults=[kill])
    said, results = run()
    place = results["summary"][0]["worst_places"]["storedTwice"]
    assert 0 < place["value"] < results["summary"][0]["figures"]["stored_twice"]
    assert "stored twice in partition" not in said
    assert f"stored twice: {place['value']:,} in partition {place['partition']}" in said


@pytest.mark.parametrize("others", [3, 9])
def test_a_backlog_names_the_exporter_that_caused_it(others):
    ids = [f"other{number}" for number in range(others)] + ["audit"]
    write(
        {"until": "60s", "rate": "2/s"},
        exporters=[{"id": each, "type": "recorder"} for each in ids],
        faults=[{"at": "5s", "fault": "sink.down", "exporter": "audit", "for": "40s"}],
    )
    said, results = run("--reporter", "html=page.html")
    place = results["summary"][0]["worst_places"]["backlog"]
    assert place["exporter"] == "audit"
    assert f"audit was up to {place['value']:,} records" in said
    assert "sink of audit down for 40 s" in said
    assert said.count("waited for audit") == 1
    assert set(re.findall('<text class="ink halo"[^>]*>([^<]+)', page())) == {"audit"}
    assert f"audit up to {place['value']:,} behind" in words(page())
    assert table_rows()[1].startswith(f"1 audit {place['value']:,} ")


def test_the_table_begins_with_the_damaged_rows():
    nothing = {"filter": {"valueTypes": ["INCIDENT"]}}
    exporters = [{"id": f"e{number}", "type": "recorder", "args": nothing} for number in range(3)]
    exporters += [{"id": "e3", "type": "recorder"}]
    write(cluster=FIVE, faults=[KILL], exporters=exporters, tolerate=[IDLE])
    said, results = run("--reporter", "html=page.html")
    count = results["summary"][0]["figures"]["stored_twice"]
    assert f"{count:,} records stored twice for e3 in partition 5" in said
    assert f"stored twice: {count:,} (e3)" in words(page())
    assert [row[:4] for row in table_rows()[1:]] == ["5 e3", "5 e0", "5 e1", "5 e2"]


def test_the_chart_of_a_failover_has_the_true_lag():
    """Whatever is delivered again lies between the new leader's position and the log's end."""
    write(cluster={"brokers": 3}, faults=[KILL | {"target": {"leaderOf": 1}}])
    again = run("--reporter", "html=page.html")[1]["runs"][0]["figures"]["delivered_again"]
    most = re.search(r"at most ([\d,]+) records behind", words(page()))[1]
    assert 100 < again <= int(most.replace(",", "")) < again + 200


def write_retries(**keys):
    write(
        {"rate": "10/s", "until": "15s", "timeout": "2s", "retries": 3},
        cluster={"brokers": 3, "partitions": 3},
        exporters=[{"id": "archive", "type": "ndjson"}],
        **keys,
    )


FREEZE = {"at": "5s", "fault": "broker.pause", "target": {"leaderOf": 1}, "for": "3s"}
NONE_TWICE = [{"that": "figure", "name": "createdTwice", "max": 0}]


def test_instances_that_were_created_twice_are_those_in_the_sink():
    write_retries(faults=[FREEZE])
    said, _ = run("--save-requests", "--keep-storage")
    (folder,) = Path("out/runs").glob("*/*")
    asked = sum(
        each.get("valueType") == "PROCESS_INSTANCE_CREATION" and "retryOf" not in each
        for each in map(json.loads, (folder / "requests.ndjson").read_text().splitlines())
    )
    lines = (line for file in folder.glob("*/*.ndjson") for line in file.read_text().splitlines())
    created = {
        each["value"]["processInstanceKey"]
        for each in map(json.loads, lines)
        if (each["valueType"], each["intent"]) == ("PROCESS_INSTANCE_CREATION", "CREATED")
    }
    assert len(created) - asked > 1
    assert f"{len(created) - asked} instances were created twice" in said


@pytest.mark.slow
def test_a_limit_on_instances_that_were_created_twice():
    write_retries(faults=[FREEZE], expect=NONE_TWICE)
    assert re.search(r"created twice was \d+, above its limit of 0", run(code=1)[0])


def test_a_retry_of_a_request_without_effect_creates_nothing_twice():
    write_retries(faults=[FREEZE | {"fault": "broker.stop"}], expect=NONE_TWICE)
    said, results = run()
    assert results["runs"][0]["counters"]["client.retries"] > 0
    assert "ok created twice 0 limit 0" in said


def test_banned_instances_are_counted():
    processes = [{"id": "timed", "steps": [{"timer": "wait", "after": "900ms"}]}]
    load = {"process": "timed", "until": "10s", "poison": "30%"}
    write(load, processes=processes, exporters=[{"id": "archive", "type": "ndjson"}])
    said, _ = run("--keep-storage")
    records = "".join(file.read_text() for file in Path("out/runs").glob("*/*/*/*.ndjson"))
    banned = records.count('"valueType":"ERROR"')
    assert banned > 1
    assert f"{banned} banned after a processing error" in said


def write_loop(bound, **keys):
    Path("spin.bpmn").write_text(LOOP.replace("BOUND", str(bound)))
    load = [{"process": "spin", "burst": {"size": 1, "every": "50s"}, "until": "1m"}]
    return write(processes=[{"bpmn": "spin.bpmn"}], workload=load, **keys)


SMALL_DISK = [{"that": "figure", "name": "diskPeak", "max": "1GiB"}]
NAMES_LOOP = "spin did not end, and Waggle cancelled it .* in the loop through (compute|decide)"


def test_an_endless_loop_is_named():
    write_loop(5)
    said, _ = run()
    assert re.search(NAMES_LOOP, said)
    assert "cancelled by Waggle in an endless loop" in said


def test_a_limit_that_depends_on_the_cancellation_is_not_shown_to_hold():
    write_loop(5, expect=SMALL_DISK)
    assert 'the limit on "disk peak" proves little' in run(code=4)[0]


def test_a_loop_that_ends_has_no_warning():
    write_loop(1, expect=SMALL_DISK)
    assert "Waggle cancelled" not in run()[0]


@pytest.mark.slow
def test_capacity_gives_no_verdict_on_an_endless_loop():
    said = waggle("capacity", write_loop(5), "--time-budget", "200s", code=4).stdout
    assert "are large enough" not in said
    assert re.search("It is unknown whether the disks suffice, because .*" + NAMES_LOOP, said)
