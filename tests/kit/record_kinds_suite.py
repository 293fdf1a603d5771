"""The built-in histories have every kind of record of the protocol, and two values of each
property, apart from those that uncovered.txt lists with a reason."""

import collections
import json
import re
import sys
import unittest
from pathlib import Path

import cases
import commands
import pytest
from bench import ROOT

LOGGER = ["--", sys.executable, "-BS", ROOT / "tests/kit/logs_records.py"]
CASES = "every-element,rejections,new-year,partition-order"
STATES = ("ACTIVATING", "ACTIVATED", "COMPLETING", "COMPLETED", "TERMINATING", "TERMINATED")
EVENT_ELEMENTS = ("START", "END", "INTERMEDIATE_CATCH", "INTERMEDIATE_THROW", "BOUNDARY")
LOGS: dict[tuple[str, int], str] = {}  # by version and seed


def source(path):
    return (ROOT / "engine" / path).read_text().replace("\\\n", " ")


def intents():
    """Those of the newest version."""
    lists = dict(re.findall(r"#define (\w+)_INTENTS +(.+)", source("codec/names.c")))
    value_types = re.search(r"#define VALUE_TYPES\(X\)(.+)", source("codec/names.c"))
    assert value_types is not None
    for value_type in re.findall(r"X\((\w+)\)", value_types[1]):
        listed = lists[value_type]
        listed = lists.get(listed.strip().removesuffix("_INTENTS"), listed)
        for letter, intent in re.findall(r"\b([EC])\d*\((\w+)\)", listed):
            for record_type in ["EVENT"] if letter == "E" else ["COMMAND", "REJECTION"]:
                yield f"{record_type}.{value_type}.{intent}"


def protocol_kinds():
    model = source("codec/process_model.c")
    elements = set(re.findall(r'\[WG_(?:MODEL|AS)_\w+\] = \{?WORD\("(\w+)"', model))
    elements.remove("SEQUENCE_FLOW")
    events = set(re.findall(r'\[WG_ON_\w+\] = WORD\("(\w+)"', model)) - {"UNSPECIFIED"}
    errors = re.findall(r'"(\w+_(?:ERROR|EVENT|RETRIES))"', source("processing/incident.c"))
    listeners = re.findall(
        r"\bWG_AT_(?!NOTHING|COUNT)(\w+)", source("include/waggle/codec/process_model.h")
    )
    rejections = re.findall(r"\bWG_REJECT_(?!NULL)(\w+)", source("include/waggle/record.h"))
    assert all(len(each) > 5 for each in (elements, events, errors, listeners, rejections))
    return {
        *intents(),
        *(f"ELEMENT.{element}.ELEMENT_{state}" for element in elements for state in STATES),
        *(f"TRIGGER.{element}_EVENT.{event}" for element in EVENT_ELEMENTS for event in events),
        *(f"INCIDENT.{error}.{element}" for error in errors for element in elements),
        *(f"LISTENER.{event}" for event in listeners),
        *(f"REJECTED.{reason}" for reason in rejections),
    }


def kinds_in(records):
    kinds, elements = set(), {}
    for record in records:
        value = record["value"]
        kind = f"{record['recordType']}.{record['valueType']}.{record['intent']}"
        kinds.add(kind)
        if record["recordType"] == "COMMAND_REJECTION":
            kinds.add(kind.removeprefix("COMMAND_"))
            kinds.add(f"REJECTED.{record['rejectionType']}")
        elif kind.startswith("EVENT.PROCESS_INSTANCE."):
            elements[record["key"]] = value["bpmnElementType"]
            kinds.add(f"ELEMENT.{value['bpmnElementType']}.{record['intent']}")
            kinds.add(f"TRIGGER.{value['bpmnElementType']}.{value['bpmnEventType']}")
        elif kind == "EVENT.INCIDENT.CREATED":
            kinds.add(f"INCIDENT.{value['errorType']}.{elements[value['elementInstanceKey']]}")
        elif kind == "EVENT.JOB.COMPLETED":
            kinds.add(f"LISTENER.{value['jobListenerEventType']}")
    return kinds


def is_collection(name, values):
    return name.endswith((".variables", ".customHeaders")) or min(values).startswith("[")


def properties_in(records):
    """Maps each to whether it has two values; for a list or a user's map, one must be empty."""
    values = collections.defaultdict(set)
    for record in records:
        for name, value in record["value"].items():
            values[f"PROPERTY.{record['valueType']}.{name}"].add(json.dumps(value))
    return {
        name: len(seen) > 1 and bool(seen & {"[]", "{}"} or not is_collection(name, seen))
        for name, seen in values.items()
    }


def exceptions():
    """Each paragraph is a reason, in lines that begin with #, and its patterns."""
    patterns = []
    for paragraph in (ROOT / "tests/kit/uncovered.txt").read_text().split("\n\n"):
        assert paragraph.startswith("# "), f"no reason for {paragraph}"
        patterns += [re.compile(line) for line in paragraph.splitlines() if line[0] != "#"]
    return patterns


class Protocol(unittest.TestCase):
    def records(self, version, seed=1):
        if (version, seed) not in LOGS:
            log = Path.cwd() / f"{version}-{seed}.ndjson"
            words = ["--only", CASES, "--zeebe-version", version, "--seed", seed, "-j1"]
            words += ["--records", "log", "--args", f"log: {log}"]
            commands.waggle("test", *words, *LOGGER, code=4)  # it has no sink
            LOGS[version, seed] = log.read_text()
        return [json.loads(line) for line in LOGS[version, seed].splitlines()]

    @pytest.mark.slow
    def test_the_newest_version_has_everything_that_is_not_listed(self):
        patterns = exceptions()
        for seed in range(1, 6 if cases.CAMPAIGN else 2):
            records = self.records("8.10", seed)
            seen = kinds_in(records)
            covered = {kind: kind in seen for kind in protocol_kinds()} | properties_in(records)
            listed = {name for name in covered if any(p.fullmatch(name) for p in patterns)}
            missing = {name for name, is_covered in covered.items() if not is_covered}
            self.assertEqual(sorted(missing - listed), [], f"not covered with seed {seed}")
            self.assertEqual(sorted(listed - missing), [], f"listed but covered with seed {seed}")
            unused = [p.pattern for p in patterns if not any(map(p.fullmatch, covered))]
            self.assertEqual(unused, [])

    @pytest.mark.slow
    @pytest.mark.costly
    def test_earlier_versions_lack_only_what_came_later(self):
        newest = kinds_in(self.records("8.10")) & protocol_kinds()
        since_8_10 = "BEFORE_ALL|LISTENER.CANCEL$|LISTENER_NO_RETRIES.MULTI"
        since_8_8 = since_8_10 + (
            "|IDENTITY|ROLE|TENANT|AUTHORIZATION|USAGE|AD_HOC_SUB_PROCESS_|ERROR_EVENT.AD_HOC"
            "|LISTENER.*ING$|TASK_LISTENER|DENIED|CORRECTED|CLAIMING|CONTINUE_TERM"
            "|ANCESTOR|COMPENSATION.*MIGRATED"
        )
        later = {"8.8": since_8_10, "8.7": since_8_8, "8.6": since_8_8 + "|AD_HOC"}
        for version, pattern in later.items():
            missing = newest - kinds_in(self.records(version))
            self.assertEqual([k for k in missing if not re.search(pattern, k)], [], version)

    @pytest.mark.slow
    def test_three_quarters_of_the_properties_vary_in_8_8(self):
        properties = properties_in(self.records("8.8"))
        self.assertGreaterEqual(sum(properties.values()), 0.75 * len(properties))

    @pytest.mark.slow
    def test_values_have_all_magnitudes(self):
        records = self.records("8.6")
        variables = [r["value"] for r in records if r["valueType"] == "VARIABLE"]
        self.assertIn(str(2**53 + 1), [variable["value"] for variable in variables])
        first = next(v["processInstanceKey"] for v in variables if v["bpmnProcessId"] == "called")
        scopes = {v["scopeKey"] for v in variables if v["processInstanceKey"] == first}
        self.assertGreater(len(scopes), 1)
        jobs = [r for r in records if r["value"].get("type") == "closing"]
        self.assertEqual({r["timestamp"] >= 1704067200000 for r in jobs}, {False, True})


class Findings(unittest.TestCase):
    ARGS = ("--args", "{ log: /dev/null, encoding: ascii }")

    @pytest.mark.slow
    def test_a_finding_keeps_only_the_history_that_it_needs(self):
        words = ["--only", "every-element", "--zeebe-version", "8.8", "--out", "out", "--args"]
        words += ["{ log: /dev/null, encoding: ascii, types: [INCIDENT, JOB] }"]
        (mark,) = commands.report("test", *words, *LOGGER, code=1)["situations"]
        self.assertEqual(mark["inputs"], "no fault; the process `events`")

    @pytest.mark.slow
    def test_the_fuzzer_finds_an_error_message_that_is_not_ascii(self):
        for seed in (1, 2, 3) if cases.CAMPAIGN else (1,):
            words = ["--records", "log", "--seed", seed, "--runs", 100, "--shrink", "off"]
            found = commands.report("fuzz", *words, *self.ARGS, *LOGGER, code=1)
            self.assertIn("UnicodeEncodeError", json.dumps(found))
