"""Inputs of production size work, and a command that runs out of memory says so."""

import json
import resource
import subprocess
from pathlib import Path

import built
import pytest

pytestmark = pytest.mark.usefixtures("only_the_summary")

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


def write(**keys):
    scenario = {
        "apiVersion": "waggle/v1alpha1",
        "name": "s",
        "cluster": {"preset": "small", "brokers": 1, "replicationFactor": 1},
        "workload": [{"process": "one-task", "rate": "2/s", "until": "3s"}],
        "exporters": [{"id": "archive", "type": "recorder"}],
        "verify": "brief",
    }
    Path("s.yaml").write_text(json.dumps(scenario | keys))
    return "s.yaml"


def test_a_collection_larger_than_one_batch_completes(waggle):
    Path("many.bpmn").write_text(MODEL)
    load = {"process": "many", "burst": {"size": 1, "every": "2s"}, "until": "3s"}
    scenario = write(processes=[{"bpmn": "many.bpmn"}], workload=[load])
    said = " ".join(waggle("run", scenario, "--seed", 1).stdout.split())
    assert "instances 1 completed" in said and "banned" not in said


def test_a_share_of_a_large_disk_is_kept_free(waggle):
    disk = {"size": "512TiB", "freeSpace": {"processing": "50%"}}
    scenario = write(cluster={"brokers": 1, "replicationFactor": 1, "disk": disk})
    waggle("run", scenario, "--seed", 1, "--out", "out")
    (run,) = json.loads(Path("out/results.json").read_text())["runs"]
    assert (run["usage"]["disk_bytes"], run["usage"]["reserve_bytes"]) == (512 << 40, 256 << 40)


def test_an_unread_segment_gets_no_verdict(waggle):
    Path("journal").mkdir()
    with open("journal/raft-partition-partition-1-1.log", "wb") as segment:
        segment.truncate(3 << 30)
    done = waggle("journal", "verify", "journal", code=2)
    assert done.stdout == "" and "File too large" in done.stderr


@pytest.mark.parametrize("mib", [70, 190, 195, 200, 205])
def test_a_result_that_exceeds_the_memory_says_so(mib):
    if b"__asan_report_load" in built.WAGGLE.read_bytes():
        pytest.skip("platform: sanitized builds have no limit of address space")

    def limit():
        resource.setrlimit(resource.RLIMIT_AS, (mib << 20, mib << 20))

    run = '{"verdict":"passed","scenario":"abc","seed":1},'
    Path("results.json").write_text('{"runs": [' + run * 700_000 + "{}]}")
    done = subprocess.run(
        [built.WAGGLE, "report", "results.json"], preexec_fn=limit, capture_output=True, text=True
    )
    assert done.returncode == 2 and "not enough memory" in done.stderr
