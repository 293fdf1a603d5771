"""`cluster.version`: the key itself, and the records that brokers of each version write.

The comparisons with real journals and with the protocol tables are in journals_suite.py."""

import glob
import json
import sys
import tempfile
from collections import Counter
from itertools import pairwise
from pathlib import Path

import cases
import drawing as d  # type: ignore
import jsonschema  # type: ignore
import pytest
import small_cluster
import yaml
from commands import must
from wire_suite import RECORD

ONCE = ("-j", "1", "--shrink", "off", "--repeat", "0")
HEAD = "apiVersion: waggle/v1alpha1\nname: s\n"
LOAD = "workload: [{ process: one-task, rate: 1/s, until: 3s }]\nverify: brief\n"
NDJSON = "exporters: [{ id: out, type: ndjson }]\n"
SETUP_TYPES = {"IDENTITY_SETUP", "USAGE_METRIC", "ROLE", "TENANT", "AUTHORIZATION"}


def write(bench, version, rest=LOAD + NDJSON, cluster="brokers: 1, replicationFactor: 1"):
    text = f"{HEAD}cluster: {{ version: {version}, {cluster} }}\n{rest}"
    return bench.write("s.yaml", small_cluster.stated(text).encode())


def exported(bench, *arguments, seed=1):
    """The records of each partition that a passed run has exported, without duplicates."""
    out = tempfile.mkdtemp(dir=bench.folder)
    bench.run("run", *arguments, *ONCE, "--seed", str(seed), "--keep-storage", "--out", out)
    partitions = {}
    for file in Path(out).rglob("partition-*.ndjson"):
        for record in map(json.loads, file.read_text().splitlines()):
            partitions.setdefault(record["partitionId"], {})[record["position"]] = record
    assert partitions, "nothing was exported"
    return {
        number: [found[at] for at in sorted(found)] for number, found in sorted(partitions.items())
    }


def errors(bench, path):
    output, messages = bench.run("check", path, expect=2)
    return output.decode() + messages


def of_kind(records, value_type, intent=None):
    found = [r for r in records if r["valueType"] == value_type and intent in (None, r["intent"])]
    assert found, (value_type, intent)
    return found


def test_each_version_writes_its_own_metadata(bench):
    """The versions are not quoted here: 8.10 must not be read as the number 8.1."""
    since_8_8 = {"batchOperationReference"}
    since_8_10 = since_8_8 | {"agent", "requestChannelType", "requestToolName"}
    for version, added, activating, first in (
        ("8.6", set(), 1, "DEPLOYMENT"),
        ("8.7", set(), 2, "DEPLOYMENT"),
        ("8.8", since_8_8, 2, "IDENTITY_SETUP"),
        ("8.9", since_8_8, 2, "IDENTITY_SETUP"),
        ("8.10", since_8_10, 2, "IDENTITY_SETUP"),
    ):
        records = exported(bench, write(bench, version))[1]
        assert {r["brokerVersion"] for r in records} == {f"{version}.0"}
        assert all(set(r) - set(RECORD) == added for r in records), version
        assert records[0]["valueType"] == first
        for record in of_kind(records, "PROCESS_INSTANCE", "ELEMENT_ACTIVATING"):
            assert record["recordVersion"] == activating
            assert ("tags" in record["value"]) == bool(added)
            assert ("storageOrdinal" in record["value"]) == (version == "8.10")
    channels = {(r["intent"], r["requestChannelType"]) for r in of_kind(records, "JOB")}
    assert channels == {("CREATED", "NULL_VAL"), ("COMPLETE", "GRPC"), ("COMPLETED", "NULL_VAL")}


def test_wrong_versions_are_rejected(bench):
    for version in ("8.1", "8.100", "8.11", '"8.8.0"', "{}"):
        assert "s.yaml:3:" in errors(bench, write(bench, version))
    bench.run("check", write(bench, "8.6", cluster="behaviour: zeebe-8.6"))
    for version in ("8.7", "8.10"):
        message = errors(bench, write(bench, version, cluster="behaviour: zeebe-8.6"))
        assert f"cannot be combined with version {version}" in message, message


def test_the_schema_makes_editors_ask_for_quotes(bench):
    """Their YAML parsers read an unquoted 8.10 as the number 8.1."""
    validator = jsonschema.Draft7Validator(json.loads(bench.run("schema")[0]))
    for version, is_valid in (('"8.10"', True), ('"8.6"', True), ("8.10", False), ('"8.1"', False)):
        scenario = yaml.safe_load(Path(write(bench, version)).read_text())
        assert validator.is_valid(scenario) == is_valid, version


def test_a_shrunk_scenario_keeps_its_version(bench):
    faulty = "exporters: [{ id: out, type: faulty, args: { mode: loses } }]\n"
    shrunk = bench.path("shrunk.yaml")
    path = write(bench, "8.10", LOAD + faulty)
    bench.run("shrink", path, "--seed", "1", "--time-budget", "2s", "--out", shrunk)
    assert yaml.safe_load(Path(shrunk).read_text())["cluster"]["version"] == "8.10"
    bench.run("run", shrunk, *ONCE, "--seed", "1", "--out", bench.path("out"), expect=1)


def check_setup(partitions):
    """Each entity is created once on each partition, under the same key, before any client."""
    entities = None
    for number, records in partitions.items():
        setup = [r for r in records if r["valueType"] in SETUP_TYPES]
        assert [r["position"] for r in setup] == list(range(1, 91 if number == 1 else 89))
        events = [r for r in setup if r["recordType"] == "EVENT"]
        assert Counter(r["valueType"] for r in events) == Counter(
            ROLE=4, TENANT=4, AUTHORIZATION=35, USAGE_METRIC=1, IDENTITY_SETUP=int(number == 1)
        )
        own = [(r["key"], r["intent"], r["value"]) for r in events[-43:]]
        entities = entities or own
        assert own == entities


def test_the_identity_setup_happens_once_despite_failovers(bench):
    """One batch at a time makes the setup so slow that leaders fail in the middle of it."""
    steps = (
        "faults:\n"
        "  - { at: 0s, fault: broker.kill, target: { leaderOf: 1 }, for: 1s }\n"
        "  - { at: 8s, fault: cluster.powerLoss, for: 1s }\n"
        "tolerate: [{ untested: missing-load, reason: the setup is the load }]\n"
    )
    cluster = (
        "partitions: 2, flowControl: { append: { fixed: { limit: 1 } } }, "
        "network: { latency: { base: 100ms } }"
    )
    for seed in (1, 2):
        partitions = exported(bench, write(bench, "8.8", LOAD + NDJSON + steps, cluster), seed=seed)
        assert len(partitions) == 2
        check_setup(partitions)
        times = [r["timestamp"] for r in partitions[1][:90]]
        assert any(b - a > 1000 for a, b in pairwise(times)), "no failover during the setup"


def test_a_restore_does_not_repeat_the_identity_setup(bench):
    steps = (
        "steps:\n"
        "  - { at: 0s, do: takeBackup, backup: 7 }\n"
        "  - { at: 20s, do: restoreBackup, backup: 7 }\n"
        "expect: [{ that: answer, step: 2, status: 200 }]\n"
    )
    cluster = "partitions: 2, backup: { store: simulated }"
    check_setup(exported(bench, write(bench, "8.10", LOAD + NDJSON + steps, cluster)))


def test_identity_keys_do_not_decide_the_partition_of_a_journal(bench):
    """The first keys in the journal of partition 2 are those of partition 1."""
    cluster = "brokers: 1, replicationFactor: 1, partitions: 2"
    for number, records in exported(bench, write(bench, "8.8", cluster=cluster)).items():
        entries = [{"index": r["position"], "term": 1, "entries": [r]} for r in records]
        dump = bench.write("dump.json", json.dumps({"records": entries}).encode())
        folder = bench.path(f"journal-{number}")
        bench.run("journal", "import", dump, folder)
        assert {r["partitionId"] for r in bench.records("journal", "dump", folder)} == {number}


def nested_calls(bench):
    """p calls q, which calls r inside a sub-process; r has something of each kind."""
    inner = d.process(
        "r",
        d.start("rs"),
        d.task("work"),
        d.boundary("late", "work", d.timer("P1D")),
        d.boundary("told", "work", d.on("message", "stop")),
        d.boundary("signalled", "work", d.on("signal", "halt")),
        d.way("rs work"),
    )
    box = d.node("subProcess", "box", d.start("bs"), d.call("qc", "r"), d.way("bs qc"))
    middle = d.process("q", d.start("qs"), box, d.way("qs box"))
    outer = d.process("p", d.start("s"), d.call("pc", "q"), d.way("s pc"))
    bench.write("p.bpmn", d.document(outer, middle, inner).encode())
    return (
        "processes:\n"
        "  - { bpmn: p.bpmn, process: p, answers: [{ for: p, variables: { a: 1 } }] }\n"
        "  - { bpmn: p.bpmn, process: q }\n"
        "  - { bpmn: p.bpmn, process: r }\n"
        "workload: [{ process: p, rate: 2/s, until: 4s }]\nverify: brief\n" + NDJSON
    )


def test_records_of_called_instances_name_their_root_and_paths(bench):
    path = write(bench, "8.10", nested_calls(bench), "partitions: 2")
    records = [r for found in exported(bench, path).values() for r in found]
    elements = {
        r["key"]: r["value"] for r in of_kind(records, "PROCESS_INSTANCE", "ELEMENT_ACTIVATING")
    }

    def path_of(key):
        value = elements[key]
        if value["flowScopeKey"] >= 0:
            *callers, own = path_of(value["flowScopeKey"])
            return [*callers, [*own, key]]
        caller = value["parentElementInstanceKey"]
        return [*(path_of(caller) if caller >= 0 else []), [key]]

    for key, value in elements.items():
        levels = path_of(key)
        assert value["elementInstancePath"] == levels
        assert value["processDefinitionPath"] == [
            elements[level[0]]["processDefinitionKey"] for level in levels
        ]
        assert value["callingElementPath"] == [0] * (len(levels) - 1)
    deepest = set()
    for record in records:
        value = record["value"]
        if "rootProcessInstanceKey" in value and value["processInstanceKey"] in elements:
            levels = path_of(value["processInstanceKey"])
            assert value["rootProcessInstanceKey"] == levels[0][0], record
            deepest |= {record["valueType"]} if len(levels) == 3 else set()
    for value_type, element, element_type in (
        ("JOB", "work", "SERVICE_TASK"),
        ("TIMER", "late", "BOUNDARY_EVENT"),
        ("MESSAGE_SUBSCRIPTION", "told", "BOUNDARY_EVENT"),
        ("PROCESS_MESSAGE_SUBSCRIPTION", "told", "BOUNDARY_EVENT"),
        ("SIGNAL_SUBSCRIPTION", "signalled", "BOUNDARY_EVENT"),
    ):
        assert value_type in deepest
        events = [r for r in of_kind(records, value_type) if r["recordType"] == "EVENT"]
        for value in (event["value"] for event in events):
            process = elements[value["processInstanceKey"]]["processDefinitionKey"]
            kind = value.get("elementType") or value["bpmnElementType"]
            found = (value["elementId"], kind, value["processDefinitionKey"])
            assert found == (element, element_type, process), (value_type, value)
    assert "VARIABLE" in deepest
    batches = of_kind(records, "JOB_BATCH", "ACTIVATED")
    jobs = [job for batch in batches for job in batch["value"]["jobs"]]
    assert jobs
    for job in jobs:
        assert job["rootProcessInstanceKey"] == path_of(job["processInstanceKey"])[0][0]


def test_records_of_a_scenario_have_its_version(bench):
    def scenario(version, value_type, intent):
        record = json.dumps({"valueType": value_type, "intent": intent})
        return write(bench, version, f"{LOAD}{NDJSON}records: [{{ json: '{record}' }}]\n")

    first = exported(bench, scenario("8.10", "CLUSTER_VARIABLE", "CREATED"))[1][0]
    assert (first["valueType"], first["brokerVersion"]) == ("CLUSTER_VARIABLE", "8.10.0")
    assert (first["value"]["scope"], first["value"]["tenantId"]) == ("GLOBAL", "<default>")
    first = exported(bench, scenario("8.8", "JOB", "CREATED"))[1][0]
    assert first["value"]["result"]["corrections"]["priority"] == -1
    assert "businessId" not in first["value"]
    for version, value_type, intent in (
        ("8.8", "CLUSTER_VARIABLE", "CREATED"),
        ("8.9", "JOB", "SUSPENDED"),
        ("8.6", "AUTHORIZATION", "CREATE"),
        ("8.8", "AUTHORIZATION", "ADD_PERMISSION"),
    ):
        message = errors(bench, scenario(version, value_type, intent))
        assert f"{value_type} {intent} does not exist in version {version}" in message, message


def test_the_metadata_of_8_10_is_encoded_and_decoded(bench):
    value = {"counterValues": {"a": 2}, "setValues": {"a": [3, 2**60]}}
    record = RECORD | {
        "brokerVersion": "8.10.0",
        "valueType": "USAGE_METRIC",
        "intent": "EXPORTED",
        "value": value,
        "batchOperationReference": 9,
        "agent": {"elementId": "ask"},
        "requestChannelType": "MCP",
        "requestToolName": "tool",
    }
    entry = bench.run("record", "encode", "--to", "binary", stdin=json.dumps(record).encode())[0]
    metadata = entry[52 : 52 + int.from_bytes(entry[48:52], "little")]
    assert metadata[:8] == bytes([49, 0, 200, 0, 0, 0, 10, 0])
    assert metadata[8 + 40 : 8 + 49] == bytes([9, 0, 0, 0, 0, 0, 0, 0, 1])
    assert metadata.endswith(b"\x0f\0\0\0\x81\xa9elementId\xa3ask\x04\0\0\0tool")
    assert b"\xadcounterValues\xc4\x04\x81\xa1a\x02" in entry
    assert bench.records("record", "decode", stdin=entry) == [record]
    printed_earlier = record | {"value": {"counterValues": "gaFhAg=="}}
    entry = bench.run("record", "encode", stdin=json.dumps(printed_earlier).encode())[0]
    assert bench.records("record", "decode", stdin=entry)[0]["value"] == {"counterValues": {"a": 2}}


def test_completing_a_record_keeps_unknown_properties(bench):
    """A real broker of 8.9 writes properties that the tables of 8.8 do not have."""
    for value_type, default in (("JOB", "tags"), ("ROLE", "roleId")):
        value = {"businessId": "order-7", "ofALaterVersion": [1, "two"]}
        record = RECORD | {"brokerVersion": "8.9.1", "valueType": value_type, "value": value}
        entry = bench.run("record", "encode", "--complete", stdin=json.dumps(record).encode())[0]
        completed = bench.records("record", "decode", stdin=entry)[0]["value"]
        assert default in completed and value.items() <= completed.items(), completed


def test_a_scenario_without_a_version_may_name_later_intents(bench):
    """Such scenarios were stored before `cluster.version` existed."""
    kinds = [("USER_TASK", "CLAIMING"), ("PROCESS_INSTANCE", "SEQUENCE_FLOW_DELETED")]
    entries = [{"json": json.dumps({"valueType": kind, "intent": name})} for kind, name in kinds]
    text = f"{HEAD}{LOAD}{NDJSON}records: {json.dumps(entries)}\n"
    records = exported(bench, bench.write("s.yaml", small_cluster.stated(text).encode()))[1]
    assert [(r["valueType"], r["intent"]) for r in records[:2]] == kinds


@pytest.mark.slow
def test_nemesis_scenarios_pass_with_later_versions(bench):
    for version, only, runs in (
        ("8.8", "nemesis-restore.yaml", "3"),  # the nemesis spoils a backup in some of them
        ("8.10", "nemesis-everything.yaml", "1"),
        ("8.10", "nemesis-calls.yaml", "1"),
        ("8.10", "nemesis-messages.yaml", "1"),
    ):
        out = bench.path(only)
        script = [sys.executable, cases.ROOT / "script" / "nemesis", version, "--only", only]
        options = ["--runs", runs, "--waggle", bench.binary, "--out", out, *ONCE]
        assert f"{runs} passed" in must(*script, *options)
        (copy,) = glob.glob(f"{out}/scenarios/**/{only}", recursive=True)
        assert yaml.safe_load(Path(copy).read_text())["cluster"]["version"] == version
