"""Journals that brokers of 8.1 to 8.8 wrote, and the names and properties of 8.6, 8.8 and 8.10.

They are no part of the project: the folder `zeebe-real` is looked for in the one that
WAGGLE_REAL_DATA names (default: ../shared/data beside the repository). Without it every case is
skipped.
"""

import base64
import gzip
import json
import os
import re
from collections.abc import Iterator
from pathlib import Path
from typing import Any
from unittest import SkipTest

import cases
import pytest
from record_versions_suite import NDJSON, exported, of_kind, write
from wire_suite import DATA, RECORD, Bench

Properties = dict[str, list[tuple[str, str, str]]]
REAL = os.path.join(DATA, "zeebe-real")
VERSIONS = [f"v8.{minor}" for minor in range(1, 9)]
SEGMENT = "raft-partition-partition-1-1.log"
DESCRIPTOR = {"v8.1": 45, "v8.2": 45}
ZDB = "zdb-log-print.json"


def unpacked(name: str) -> bytes:
    path = os.path.join(REAL, name)
    if not os.path.exists(path):
        raise SkipTest(cases.missing_data("zeebe-real"))
    with gzip.open(path) if name.endswith(".gz") else open(path, "rb") as file:
        return file.read()


def journal(bench: Bench, version: str) -> tuple[str, bytes]:
    """The journal of one broker with its meta file: the folder and the bytes of its segment."""
    data = unpacked(f"{version}/{SEGMENT}.gz")
    os.makedirs(bench.path(version), exist_ok=True)
    bench.write(f"{version}/{SEGMENT}", data)
    bench.write(
        f"{version}/raft-partition-partition-1.meta",
        unpacked(f"{version}/raft-partition-partition-1.meta"),
    )
    return bench.path(version), data


def frames(data: bytes, at: int) -> Iterator[tuple[int, int, int, bytes]]:
    """Index, term, kind and bytes of each frame."""
    while at < len(data) and data[at]:
        end = at + 21 + int.from_bytes(data[at + 17 : at + 21], "little")
        yield (
            int.from_bytes(data[at + 29 : at + 37], "little"),
            int.from_bytes(data[at + 57 : at + 65], "little"),
            data[at + 65],
            data[at:end],
        )
        at = end


def number_of(data: bytes, offset: int, width: int = 8) -> int:
    return int.from_bytes(data[offset : offset + width], "little")


def by_index(lines: bytes) -> dict[int, bytes]:
    """The lines of `journal dump` as one text for each entry."""
    texts: dict[int, bytes] = {}
    for line in lines.splitlines(keepends=True):
        index = json.loads(line)["index"]
        texts[index] = texts.get(index, b"") + line
    return texts


def values(bench: Bench, folder: str) -> Iterator[bytes]:
    """The values of all records as they stand in the log."""
    exact = bench.run("journal", "dump", "--exact", folder)[0]
    for line in bench.run("record", "encode", stdin=exact)[0].split():
        entry = bytes.fromhex(line.decode())
        yield entry[52 + number_of(entry, 48, 4) : number_of(entry, 0, 4)]


@pytest.mark.slow
def test_each_journal_is_read_whole(bench: Bench) -> None:
    """Every record as another program reads it, and that program's print makes the same journal."""
    for version in VERSIONS:
        folder, data = journal(bench, version)
        bench.run("journal", "verify", "--quiet", folder)
        dump = json.loads(unpacked(f"{version}/{ZDB}.gz"))["records"]
        expected = [
            (entry["index"], entry["term"], record)
            for entry in dump
            for record in entry.get("entries", [])
        ]
        lines = bench.records("journal", "dump", folder)
        assert len(lines) == len(expected) > 60, (version, len(lines))
        for (index, term, record), line in zip(expected, lines, strict=True):
            assert (index, term) == (line["index"], line["term"])
            for name in set(record) & set(line) - {"value"}:
                assert record[name] == line[name], (
                    version,
                    line["position"],
                    name,
                    record[name],
                    line[name],
                )
        assert len(list(frames(data, DESCRIPTOR.get(version, 57)))) == len(dump)
        made = bench.path(version + "-made")
        bench.run(
            "journal",
            "import",
            bench.write("dump.json", json.dumps({"records": dump}).encode()),
            made,
            "--segment-bytes",
            "4194304",
        )
        for theirs, ours in zip(values(bench, folder), values(bench, made), strict=True):
            assert theirs == ours, (version, theirs, ours)


@pytest.mark.slow
def test_frames_of_8_6_to_8_8_are_written_alike(bench: Bench) -> None:
    """Byte for byte, from the JSON of `dump --exact`."""
    for version in ("v8.6", "v8.7", "v8.8"):
        folder, data = journal(bench, version)
        texts = by_index(bench.run("journal", "dump", "--exact", folder)[0])
        written = 0
        for index, term, kind, frame in frames(data, 57):
            if kind == 0:
                again = bench.run(
                    "record",
                    "encode",
                    "--frame",
                    "--index",
                    str(index),
                    "--term",
                    str(term),
                    "--to",
                    "binary",
                    stdin=texts[index],
                )[0]
            else:
                made = bench.path(f"initial-{version}")
                dump = bench.write("dump.json", unpacked(f"{version}/{ZDB}.gz"))
                bench.run("journal", "import", dump, made, "--segment-bytes", "4194304")
                with open(made + "/raft-1.log", "rb") as file:
                    again = file.read()[57 : 57 + len(frame)]
            assert again == frame, (version, index)
            written += 1
        assert written == len(texts) + 1 > 14


def table(version: str) -> list[list[str]]:
    return [line.split("\t") for line in unpacked(f"protocol-{version}.tsv").decode().splitlines()]


def record_of(version: str) -> dict[str, Any]:
    """RECORD as a broker of that version exports it."""
    record = RECORD | {"brokerVersion": version}
    if version != "8.6.0":
        record |= {"batchOperationReference": -1}
    if version == "8.10.0":
        record |= {"agent": None, "requestChannelType": "NULL_VAL", "requestToolName": ""}
    return record


def test_names_of_each_version(bench: Bench) -> None:
    for version, types, names in (("8.6.0", 38, 181), ("8.8.0", 56, 356), ("8.10.0", 74, 458)):
        check_names(bench, version, types, names)


def check_names(bench: Bench, version: str, type_count: int, name_count: int) -> None:
    """All value types, intents and other enums, there and back, and as numbers on the wire."""
    rows, base = table(version), record_of(version)
    types = {row[2]: int(row[1]) for row in rows if row[0] == "V"}
    records, numbers = [], []
    for row in rows:
        if row[0] == "I":
            records.append(dict(base, valueType=row[1], intent=row[3], value=fixed(row[1], {})))
            numbers.append((0, types[row[1]], int(row[2]), 255))
        elif row[0] in "RT" and row[2] != "SBE_UNKNOWN":
            records.append(
                dict(base, value={}, **{"rejectionType" if row[0] == "R" else "recordType": row[2]})
            )
            numbers.append(
                (0, 254, 1, int(row[1])) if row[0] == "R" else (int(row[1]), 254, 1, 255)
            )
    assert len(types) == type_count and len(records) == name_count
    text = b"".join(json.dumps(record).encode() + b"\n" for record in records)
    encoded = bench.run("record", "encode", stdin=text)[0]
    assert bench.records("record", "decode", stdin=encoded) == records
    for line, (record_type, value_type, intent, rejection) in zip(
        encoded.split(), numbers, strict=True
    ):
        block = bytes.fromhex(line.decode())[60:]
        assert (block[0], block[15], block[16], block[31]) == (
            record_type,
            value_type,
            intent,
            rejection,
        ), line
    entries = [
        {"index": at, "term": 1, "entries": [record | {"position": at, "sourceRecordPosition": -1}]}
        for at, record in enumerate(records, 1)
    ]
    dump = bench.write("dump.json", json.dumps({"records": entries}).encode())
    bench.run("journal", "import", dump, bench.path(version))
    printed = bench.records("journal", "dump", bench.path(version))
    assert [(r["valueType"], r["intent"]) for r in printed] == [
        (r["valueType"], r["intent"]) for r in records
    ]
    # The audit names the first record that an export lacks.
    newest = max((n for n in range(len(records)) if numbers[n][1] < 200), key=numbers.__getitem__)
    lines = [json.dumps(r | {"position": n + 1}) + "\n" for n, r in enumerate(records)]
    del lines[newest]
    export = bench.write("export.ndjson", "".join(lines).encode())
    report = bench.run("audit", "--unfiltered", bench.path(version), export, expect=1)[0].decode()
    assert f"{records[newest]['valueType']} {records[newest]['intent']}" in report, report


SAMPLES = {
    "String": "text",
    "long": 2251799813685249,
    "Long": 2251799813685249,
    "int": 7,
    "boolean": True,
    "byte[]": "AAECAw==",
    "Map<Object>": {"a": [1, {"b": None}]},
    "Map<String>": {"k": "v"},
    "List<String>": ["x", "y"],
    "Set<String>": ["x"],
    "List<Long>": [1, 2251799813685249],
    "Set<Long>": [3, 2251799813685249],
    "Integer": 7,
    "Object": {"any": [1]},
    "Map<Long>": {"<default>": 3},
    "Map<Set<Long>>": {"<default>": [1, 2]},
    "Collection<Integer>": [1, 2],
    "Set<PermissionType>": ["READ"],
    "Intent": "COMPLETE",
    "ValueType": "JOB",
    "List<Integer>": [1, 2],
    "List<List<Long>>": [[1, 2], [3]],
}
IDENTITY_ENUMS = {  # the tables have no constants of these
    "AuthorizationOwnerType",
    "AuthorizationResourceMatcher",
    "AuthorizationResourceType",
    "EntityType",
    "PermissionType",
}
JSON_TEXTS = {"value", "decisionOutput", "inputValue", "outputValue"}


def sample(properties: Properties, path: str, row: tuple[str, str, str]) -> Any:
    """A value for one property as the exported JSON has it."""
    name, kind, constant = row
    inner = properties.get(f"{path}.{name}", [])
    if name in JSON_TEXTS and kind == "String":
        return '{"n":[1,null]}'
    if kind in SAMPLES:
        return SAMPLES[kind]
    if constant:
        return constant
    if kind in IDENTITY_ENUMS:
        return "UNSPECIFIED"
    value = {row[0]: sample(properties, f"{path}.{name}", row) for row in inner}
    return [value] if kind.startswith(("List<", "Collection<", "Set<")) else value


def properties_in(version: str) -> Properties:
    properties: Properties = {}
    for row in table(version):
        if row[0] == "P":
            path, name, kind, constant = [*row, ""][1:5]
            properties.setdefault(path, []).append((name, kind, constant))
    return properties


def test_properties_of_each_version(bench: Bench) -> None:
    for version, counts in (("8.6.0", (38, 373)), ("8.8.0", (56, 568)), ("8.10.0", (74, 1061))):
        check_properties(bench, version, counts)


def check_properties(bench: Bench, version: str, counts: tuple[int, int]) -> None:
    """Each property of the exported JSON comes back from the bytes, whatever stands in it."""
    properties, base = properties_in(version), record_of(version)
    records = []
    for value_type, rows in properties.items():
        if "." in value_type:
            continue
        if value_type == "COMMAND_DISTRIBUTION":
            value = {
                "partitionId": 2,
                "queueId": "q",
                "valueType": "CLOCK",
                "intent": "PIN",
                "commandValue": {"time": 5},
            }
            assert set(value) == {row[0] for row in rows}
        else:
            value = {row[0]: sample(properties, value_type, row) for row in rows}
        records.append(
            dict(base, valueType=value_type, intent="UNKNOWN", value=fixed(value_type, value))
        )
    assert (len(records), sum(len(rows) for rows in properties.values())) == counts
    text = b"".join(json.dumps(record).encode() + b"\n" for record in records)
    for options in ((), ("--complete",)):
        if options:  # has a property that exporters do not show and that has no default
            records = [
                record
                for record in records
                if record["valueType"] != "PROCESS_MESSAGE_SUBSCRIPTION"
            ]
            text = b"".join(json.dumps(record).encode() + b"\n" for record in records)
        encoded = bench.run("record", "encode", *options, stdin=text)[0]
        for record, again in zip(
            records, bench.records("record", "decode", stdin=encoded), strict=True
        ):
            assert again == record, (record["valueType"], record["value"], again["value"])


def fixed(value_type: str, value: dict[str, Any]) -> dict[str, Any]:
    """What Zeebe itself adds to the JSON always has the same value, or follows from the rest."""
    if value_type in ("PROCESS", "DECISION_REQUIREMENTS", "FORM"):
        value["duplicate"] = False
    if value_type in (
        "VARIABLE_DOCUMENT",
        "ESCALATION",
        "PROCESS_INSTANCE_BATCH",
        "PROCESS_INSTANCE_MODIFICATION",
    ):
        value["tenantId"] = "<default>"
    if value_type == "PROCESS_INSTANCE_MODIFICATION":
        value.setdefault("ancestorScopeKeys", [])
    return value


def check_shape(properties: Properties, path: str, value: dict[str, Any]) -> None:
    """The value has exactly the properties of the table, and so have the maps in it."""
    assert set(value) == {row[0] for row in properties[path]}, (path, value)
    for name, inner in value.items():
        if f"{path}.{name}" in properties and name != "intent":  # it is exported as a name
            for element in inner if isinstance(inner, list) else [inner]:
                check_shape(properties, f"{path}.{name}", element)


@pytest.mark.slow
def test_generated_records_have_the_types_and_properties_of_their_version(bench: Bench) -> None:
    """What the report card's `every-type` delivers, with the records of the engine after it."""
    for version in ("8.6", "8.8", "8.10"):
        rows, properties = table(f"{version}.0"), properties_in(f"{version}.0")
        out = bench.path(f"card-{version}")
        options = ("--only", "every-type", "--zeebe-version", version, "--out", out)
        bench.run("test", "ndjson", *options)
        (scenario,) = Path(out).rglob("every-type.yaml")
        records = exported(bench, str(scenario))[1]
        # A distributed command must agree with its content, so that none is generated.
        assert {(r["valueType"], r["intent"]) for r in records} == {
            (row[1], row[3])
            for row in rows
            if row[0] == "I" and row[1] != "COMMAND_DISTRIBUTION"
            if (version, row[1]) != ("8.6", "AUTHORIZATION")
        }
        for record in records:
            if (version, record["valueType"]) != ("8.6", "USER"):  # no default of userType is known
                check_shape(properties, record["valueType"], record["value"])


def comparable(records: list[dict[str, Any]], process: str) -> list[str]:
    """The setup, and the first instance of the process with keys counted from its own."""
    created = next(
        r
        for r in records
        if (r["valueType"], r["intent"]) == ("PROCESS_INSTANCE_CREATION", "CREATED")
        and r["value"]["bpmnProcessId"] == process
    )
    definition = created["value"]["processDefinitionKey"]
    instance = created["value"]["processInstanceKey"]

    def text(record: dict[str, Any], *without: str) -> str:
        left_out = ("timestamp", "index", "term", *without)
        kept = {name: field for name, field in record.items() if name not in left_out}
        return re.sub(r'"resetTime": \d+', '"resetTime": now', json.dumps(kept))

    def relative(key: re.Match[str]) -> str:
        return "definition" if int(key[0]) == definition else f"+{int(key[0]) - instance}"

    deployed = next(at for at, r in enumerate(records) if r["valueType"] == "DEPLOYMENT")
    return [text(record) for record in records[:deployed]] + [
        re.sub(r"\d{16}", relative, text(record, "position", "sourceRecordPosition"))
        for record in records
        if record["sourceRecordPosition"] == created["sourceRecordPosition"]
    ]


def shape(value: Any) -> Any:
    """The names, their order and the types of everything in it."""
    if isinstance(value, dict):
        return [(name, name == "variables" or shape(inner)) for name, inner in value.items()]
    return [shape(inner) for inner in value[:1]] if isinstance(value, list) else type(value)


@pytest.mark.slow
def test_runs_equal_the_real_journals(bench: Bench) -> None:
    """simple.bpmn record by record; deployments, variables and jobs by their shape."""
    for version, count in (("8.7", 20), ("8.8", 110)):
        real = bench.records("journal", "dump", journal(bench, f"v{version}")[0])
        # Each journal has its own copy of the model, with other element IDs.
        model = of_kind(real, "PROCESS", "CREATED")[1]["value"]
        bpmn = bench.write(model["resourceName"], base64.b64decode(model["resource"]))
        ours = exported(bench, "--bpmn", bpmn, "--zeebe-version", version)[1]
        assert len(comparable(real, "simple")) == count
        for theirs, own in zip(comparable(real, "simple"), comparable(ours, "simple"), strict=True):
            assert theirs == own, (theirs, own)
        load = "workload: [{ process: one-task, rate: 1/s, until: 2s, variables: 8B }]\n"
        ours += exported(bench, write(bench, version, load + NDJSON))[1]
        for kind in (
            ("DEPLOYMENT", "CREATE"),
            ("DEPLOYMENT", "CREATED"),
            ("PROCESS", "CREATED"),
            ("PROCESS_INSTANCE_CREATION", "CREATE"),
            ("VARIABLE", "CREATED"),
            ("JOB", "CREATED"),
        ):
            expected, found = (of_kind(records, *kind)[0] for records in (real, ours))
            assert shape(expected["value"]) == shape(found["value"]), (expected, found)
            assert expected["recordVersion"] == found["recordVersion"], kind
            assert expected["value"].get("result") == found["value"].get("result")
