"""Omitted settings have the values of docs/reference/defaults.md, for each version."""

import json
import re
import shutil
import sys
from pathlib import Path

import pytest
import yaml
from built import ROOT
from commands import write_scenario

pytestmark = pytest.mark.no_extra_runs

VERSIONS = ["8.6", "8.7", "8.8", "8.9", "8.10"]
INCLUDE = "includeVariablesInJobCompletedEvent"
ORDERS = {
    "processes": [{"bpmn": "order.bpmn", "answers": [{"for": "pay", "variables": {"receipt": 1}}]}],
    "workload": [{"process": "order", "rate": "2/s", "until": "2s"}],
}
NEEDS_RECEIPT = """import sys
sys.path.append("%s/tests/kit")
from host import dumps, serve_calls
def respond(call):
    if record := call.get("record"):
        position = record["position"]
        if (record["valueType"], record["intent"]) == ("JOB", "COMPLETED"):
            assert record["value"]["type"] != "pay" or record["value"]["variables"]["receipt"]
        put = {"do": "put", "position": position, "document": dumps(record)}
        return [put, {"do": "flush"}, {"do": "ack", "position": position}]
serve_calls(respond)
"""


@pytest.fixture(autouse=True)
def model(folder):
    shutil.copy(ROOT / "tests/data/release-0.10.0/order.bpmn", folder)


def run(waggle, *words, code=0, **keys):
    """Returns the copy in the run directory, which has every setting."""
    write_scenario(keys, small=False, verify="brief")
    waggle("run", "s.yaml", "--seed", 1, "--out", "out", *words, code=code)
    return yaml.safe_load(Path("out/scenarios/s.yaml").read_text())


def table(waggle):
    """Yields the owner, the key, and the values for each version."""
    for section in waggle("schema", "--format", "defaults").stdout.split("\n## ")[1:]:
        for row in re.findall(r"(?m)^\| `(.*)` \| (.*)", section):
            yield section.split("`")[1], row[0], row[1].split(" | ")[: len(VERSIONS)]


def value_at(mapping, key):
    for part in key.split("."):
        mapping = mapping.get(part, {})
    return None if mapping == {} else json.dumps(mapping).strip('"')


@pytest.mark.parametrize(
    ("version", "chunk", "resolution", "of_exporter"),
    [
        ("8.8", "1GiB", "15s", [None, None, "5s"]),
        ("8.9", "1GiB", "100s", ["500", "1", None]),
        ("8.10", "8MiB", "100s", ["500", "1", None]),
    ],
)
def test_the_defaults_that_differ(waggle, version, chunk, resolution, of_exporter):
    exporters = [{"id": "a", "type": "camunda"}]
    copy = run(waggle, cluster={"version": version}, exporters=exporters, **ORDERS)
    cluster, args = copy["cluster"], copy["exporters"][0]["args"]
    assert cluster["snapshotChunkSize"] == chunk
    assert value_at(cluster, "flowControl.write.throttling.resolution") == resolution
    assert value_at(cluster, "flowControl.request.fixed.limit") == "20"
    keys = ("history.rolloverBatchSize", "index.numberOfReplicas", "bulk.delay")
    assert [value_at(args, key) for key in keys] == of_exporter


def test_the_reference_of_keys_agrees_with_the_table(waggle):
    """It is generated from the tables that other tests compare with the code."""
    documented = {}
    for section in waggle("schema", "--format", "md").stdout.split("\n#"):
        title = section.split("\n")[0].strip("#` ")
        for key, default in re.findall(r"(?m)^\| `(\w+)` \| [^|]* \| ([^|]*) \|", section):
            documented[f"{title}.{key}"] = set(re.findall(r"[\w%-]+", default))
    rows = list(table(waggle))
    assert len(rows) > 50
    for owner, key, values in rows:
        if not key.startswith("disk.freeSpace") and key != "includeEnabledRecords":
            assert set(values) <= documented[f"{owner}.{key}"], key


def test_a_stated_value_survives_in_the_copy(waggle):
    """With this preset, a copy leaves out flow control that has its defaults."""
    write = {"enabled": False, "throttling": {"enabled": False, "resolution": "15s"}}
    copy = run(waggle, cluster={"preset": "small", "flowControl": {"write": write}}, duration="1s")
    assert value_at(copy["cluster"], "flowControl.write.throttling.resolution") == "15s"


def receipts(kind):
    """For each record of that kind: its version, and whether it has the worker's variable."""
    lines = [line for file in Path("out").rglob("partition-*.ndjson") for line in file.open()]
    return {
        (record["brokerVersion"], "receipt" in record["value"]["variables"])
        for record in map(json.loads, lines)
        if f"{record['valueType']} {record['intent']}" == kind
    }


@pytest.mark.parametrize(
    ("cluster", "has_variables"),
    [({}, False), ({INCLUDE: True}, True), ({"version": "8.9"}, True)],
)
def test_job_completed_has_variables_only_on_request(waggle, cluster, has_variables):
    exporters = [{"id": "a", "type": "ndjson"}]
    run(waggle, "--keep-storage", cluster=cluster, exporters=exporters, **ORDERS)
    assert {has for _, has in receipts("JOB COMPLETED")} == {has_variables}
    for kind in ("JOB COMPLETE", "PROCESS_EVENT TRIGGERING"):
        assert {has for _, has in receipts(kind)} == {True}


def test_an_upgrade_to_8_10_ends_the_variables(waggle):
    keys = ORDERS | {"workload": [{"process": "order", "rate": "1/s"}]}
    keys |= {"steps": [{"at": "3s", "do": "upgrade", "version": "8.10"}]}
    run(waggle, "--keep-storage", exporters=[{"id": "a", "type": "ndjson"}], **keys)
    assert receipts("JOB COMPLETED") == {("8.9.0", True), ("8.10.0", False)}


@pytest.mark.slow
def test_the_checkers_follow_the_variables_of_listeners_and_ad_hoc_jobs(waggle):
    for name in ("ad-hoc-sub-processes", "execution-listeners"):
        path = ROOT / f"scenarios/processes/{name}.yaml"
        waggle("run", path, "--seed", 1, "--set", "cluster.version=8.10", "--set", "verify=brief")


@pytest.mark.slow
@pytest.mark.parametrize(("cluster", "code"), [({}, 1), ({INCLUDE: True}, 0)])
def test_an_exporter_that_reads_them_there_fails(waggle, cluster, code):
    Path("e.py").write_text(NEEDS_RECEIPT % ROOT)
    exporters = [{"id": "a", "type": "stdio", "command": [sys.executable, "-S", "e.py"]}]
    run(waggle, cluster=cluster, exporters=exporters, code=code, **ORDERS)


def test_the_card_and_the_swarm_keep_the_setting(waggle):
    keys = {"cluster": {INCLUDE: True}, "exporters": [{"id": "a", "type": "recorder"}]}
    write_scenario(ORDERS | keys, small=False, verify="brief")
    waggle("test", "s.yaml", "--only", "steady", "--out", "card")
    drawn = waggle("swarm", "s.yaml", "--seed", 1, "--print").stdout
    for text in (Path("card/steady.yaml").read_text(), drawn):
        assert yaml.safe_load(text)["cluster"][INCLUDE] is True


def imported(waggle, name, document):
    Path(name).write_text(yaml.safe_dump(document))
    waggle("init", "--from", name, "s.yaml")
    return yaml.safe_load(Path("s.yaml").read_text())


def test_an_import_keeps_the_setting(waggle):
    key = "camunda.processing.engine.job.include-variables-in-job-completed-event"
    scenario = imported(waggle, "application.yaml", {key: True, "camunda.cluster.size": 1})
    assert scenario["cluster"][INCLUDE] is True


@pytest.mark.parametrize("tag", ["8.9.3", "8.10.0"])
@pytest.mark.parametrize(("history", "batch"), [({}, 100), ({"rolloverBatchSize": 50}, 50)])
def test_the_helm_chart_sets_the_archivers_batch(waggle, tag, history, batch):
    section = {"image": {"tag": tag}, "history": {"rolloverInterval": "2d", **history}}
    section |= {"data": {"secondaryStorage": {"type": "elasticsearch"}}}
    [exporter] = imported(waggle, "values.yaml", {"orchestration": section})["exporters"]
    assert exporter["args"]["history"] == {"rolloverInterval": "2d", "rolloverBatchSize": batch}
