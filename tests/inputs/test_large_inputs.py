"""Inputs of production size work, and a command that runs out of memory says so."""

import json
from pathlib import Path

import memory_cap
import pytest
from commands import write_scenario

pytestmark = pytest.mark.no_extra_runs

MODEL = """<definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL"
    xmlns:zeebe="http://camunda.org/schema/zeebe/1.0">
  <process id="many" isExecutable="true">
    <startEvent id="start"/>
    <sequenceFlow id="in" sourceRef="start" targetRef="each"/>
    <serviceTask id="each">
      <extensionElements><zeebe:taskDefinition type="each"/></extensionElements>
      <multiInstanceLoopCharacteristics><extensionElements>
        <zeebe:loopCharacteristics inputCollection="=for i in 1..1500 return i"/>
      </extensionElements></multiInstanceLoopCharacteristics>
    </serviceTask>
    <sequenceFlow id="out" sourceRef="each" targetRef="end"/>
    <endEvent id="end"/>
  </process>
</definitions>"""


def scenario_with(**keys):
    scenario = {
        "cluster": {"preset": "small", "brokers": 1, "replicationFactor": 1},
        "workload": [{"process": "one-task", "rate": "2/s", "until": "3s"}],
        "exporters": [{"id": "archive", "type": "recorder"}],
        "verify": "brief",
    }
    return write_scenario(scenario | keys, small=False)


@pytest.mark.slow
def test_a_collection_larger_than_one_batch_completes(waggle):
    Path("many.bpmn").write_text(MODEL)
    load = {"process": "many", "burst": {"size": 1, "every": "2s"}, "until": "3s"}
    scenario = scenario_with(processes=[{"bpmn": "many.bpmn"}], workload=[load])
    said = " ".join(waggle("run", scenario, "--seed", 1).stdout.split())
    assert "instances 1 completed" in said and "banned" not in said


def test_a_share_of_a_large_disk_is_kept_free(waggle):
    disk = {"size": "512TiB", "freeSpace": {"processing": "50%"}}
    scenario = scenario_with(cluster={"brokers": 1, "replicationFactor": 1, "disk": disk})
    waggle("run", scenario, "--seed", 1, "--out", "out")
    (run,) = json.loads(Path("out/results.json").read_text())["runs"]
    assert (run["usage"]["disk_bytes"], run["usage"]["reserve_bytes"]) == (512 << 40, 256 << 40)


@pytest.mark.slow
@pytest.mark.parametrize("how", ["boundary", "cancel"])
def test_thousands_of_children_are_terminated(waggle, how):
    """With 1 MiB segments, they do not fit into one batch."""
    timer = (
        '<boundaryEvent id="late" attachedToRef="each"><timerEventDefinition>'
        "<timeDuration>PT20S</timeDuration></timerEventDefinition></boundaryEvent>"
    )
    end = '<endEvent id="end"/>'
    model = MODEL.replace("1500", "5000").replace(end, end + timer * (how == "boundary"))
    Path("many.bpmn").write_text(model)
    process = {"bpmn": "many.bpmn", "answers": [{"for": "each", "never": True}]}
    if how == "cancel":
        started = {"when": "PROCESS_INSTANCE.ELEMENT_COMPLETED", "where": {"elementId": "start"}}
        cancel = {"send": "PROCESS_INSTANCE.CANCEL", "for": "instance", "after": "20s"}
        process["commands"] = [started | cancel]
    load = {"process": "many", "burst": {"size": 1, "every": "40s"}, "until": "60s"}
    scenario = scenario_with(processes=[process], workload=[load])
    said = " ".join(waggle("run", scenario, "--seed", 1, "--out", "out").stdout.split())
    assert "0 still open" in said and "banned" not in said and "by Waggle" not in said
    (run,) = json.loads(Path("out/results.json").read_text())["runs"]
    ends = (run["counters"]["bpmn.completed"], run["counters"]["bpmn.terminated"])
    assert ends == ((1, 0) if how == "boundary" else (0, 1))
    # Each child has five records for its start, and four for its end and that of its job.
    assert run["records"]["committed"] > 5000 * (5 + 4)


@pytest.mark.slow
def test_capacity_keeps_the_size_of_a_large_disk(waggle):
    cluster = {"brokers": 1, "replicationFactor": 1, "disk": {"size": "64TiB"}}
    said = waggle("capacity", scenario_with(cluster=cluster)).stdout
    assert "The 64.0 TiB disks are large enough" in said


def test_a_fault_and_an_expectation_may_name_many_tebibytes(waggle):
    disk = {"size": "64TiB", "freeSpace": {"processing": "16TiB"}}
    scenario = scenario_with(
        cluster={"brokers": 1, "replicationFactor": 1, "disk": disk},
        faults=[{"at": "1s", "fault": "disk.full", "target": "all", "free": "8TiB", "for": "1s"}],
        expect=[{"that": "logBytes", "max": "16TiB"}],
    )
    waggle("run", scenario, "--seed", 1)


@pytest.mark.slow
@pytest.mark.parametrize("mib", [70, 190, 195, 200, 205])
def test_a_result_that_exceeds_the_memory_says_so(waggle, mib):
    run = '{"verdict":"passed","scenario":"abc","seed":1},'
    Path("results.json").write_text('{"runs": [' + run * 700_000 + "{}]}")
    done = waggle("report", "results.json", code=(2, 3), preexec_fn=memory_cap.of(mib))
    assert done.stdout == "" and " memory" in done.stderr
