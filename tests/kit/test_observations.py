"""Findings and passes show what was observed, and each bug once."""

import json
import re
import sys
from pathlib import Path

import commands
import pytest

pytestmark = pytest.mark.slow
KEEPER = Path(__file__).parent / "keeper.py"
SCREEN = 24
# It counts events again after a restart, and its `close` fails without `open`.
TWO_BUGS = """
import sqlite3, sys
sys.path.append(sys.argv[1])
import host

db = None
def respond(call):
    global db, file
    actions = []
    response = {"actions": actions}
    try:
        if call["do"] == "configure":
            file = call["args"]["file"]
            actions.append({"do": "filter", "recordTypes": ["EVENT"], "valueTypes": ["JOB"]})
        elif call["do"] == "open":
            db = sqlite3.connect(file, timeout=0, isolation_level=None)
            db.execute("CREATE TABLE IF NOT EXISTS counts (key INT PRIMARY KEY, n INT)")
        elif call["do"] == "export":
            count = "INSERT INTO counts VALUES (?, 1) ON CONFLICT DO UPDATE SET n = n + 1"
            db.execute(count, [call["record"]["key"]])
            actions.append({"do": "ack", "position": call["record"]["position"]})
        elif call["do"] == "close":
            db.close()
    except Exception as error:
        response.update(result="retry", reason=repr(error))
    return response

host.serve_calls(respond)
"""
# An archive in Protobuf, whose field 12 follows the intent by chance, and whose field 13 is random.
PROTOBUF = """
import random, sqlite3, sys, zlib
sys.path.insert(0, sys.argv[1])
from batch_host import serve

def varint(number):
    return bytes([number]) if number < 128 else bytes([number & 127 | 128]) + varint(number >> 7)

def message(*fields):
    return b"".join(
        varint(tag << 3 | 2) + varint(len(value)) + value if isinstance(value, bytes)
        else varint(tag << 3) + varint(value) for tag, value in fields)

def store(args, events, now):
    with sqlite3.connect(args["file"]) as db:
        db.execute("CREATE TABLE IF NOT EXISTS log (p INT, at INT, body BLOB, PRIMARY KEY (p, at))")
        for e in events:
            word = zlib.crc32((e["intent"] + str(e["value"]["retries"] > 3)).encode()) % 50
            chance = random.getrandbits(40)
            inner = message((1, e["key"]), (2, e["position"]), (12, word), (13, chance))
            row = [e["partitionId"], e["position"], message((1, inner))]
            db.execute("REPLACE INTO log VALUES (?, ?, ?)", row)
    db.close()

serve(["JOB"], store)
"""
# An item that gets status 429 goes to the index `aside`.
GIVES_UP = """
import sys
sys.path.insert(0, sys.argv[1])
from batch_host import bulk, serve

def send(url, index, events):
    lines = [
        line for e in events
        for line in ({"index": {"_index": index, "_id": str(e["position"])}}, e | {"value": {}})]
    items = bulk(url, lines)["items"]
    return [e for e, item in zip(events, items) if item["index"]["status"] == 429]

def store(args, events, now):
    if (busy := send(args["url"], "events", events)) and send(args["url"], "aside", busy):
        raise OSError("busy")

serve(["JOB"], store)
"""


def card(cases, args, *types, code, program=KEEPER):
    target = ["--database", "sqlite", "--args", f"{{ file: '${{sink.database}}', {args} }}"]
    command = [sys.executable, program, *types]
    report = commands.card_report("-j", 1, "--only", cases, *target, "--", *command, code=code)
    commands.cases_of(report)
    return report


def rows(report, label):
    return [each["text"] for each in report["summary"]["rows"] if each["label"] == label]


def finding(cases, args, *types):
    report = card(cases, args, *types, code=1)
    assert report["findings"] == 1, report["summary"]
    assert not re.search("fault-free runs|--shrink|a race", json.dumps(report["summary"]))
    return report


def test_a_row_that_is_deleted_too_soon_has_its_age():
    report = finding("steady", "keep: 300, defect: wrong-unit", "JOB")
    assert "deleted a row too early" in report["headline"]
    (history,) = rows(report, "history")
    assert re.search(r"CREATED writes it.* deleted at an age of .*s of COMPLETED$", history)


def assert_deleted_while_open(report, age):
    (history,) = rows(report, "history")
    assert re.search(rf"age of [\d.]+{age}.*while its entity was open.*creates it again", history)
    assert "clean-up" in rows(report, "advice")[0]


def test_the_deleted_row_of_an_open_entity_is_one_finding_with_and_without_faults():
    report = finding("steady,kill,sink-down", "keep: 2592000, defect: null-is-old", "JOB")
    assert report["failed"] > 1
    assert_deleted_while_open(report, " m?s")


@pytest.mark.campaign  # another clean-up and age; CI has the previous test
def test_the_row_of_an_old_open_instance_is_deleted_and_created_again():
    report = finding("new-year", "keep: 2592000, defect: by-start", "PROCESS_INSTANCE")
    assert_deleted_while_open(report, " days")


def test_a_pass_says_what_a_clean_up_deletes():
    report = card("sample-log", "keep: 300", "JOB", code=0)
    (text,) = rows(report, "clean-up")
    assert re.fullmatch(r"jobs: rows with state=COMPLETED.* deleted after 60 s to 5 min", text)


def test_a_pass_lists_each_reason_of_dead_letters_with_a_record():
    report = card("mixed-values,mixed-histories", "defect: ascii-only", code=0)
    reasons = [
        re.fullmatch(r"(\w+)\(.*, for VARIABLE \d+ .*", x) for x in rows(report, "set aside")
    ]
    assert sorted(each[1] for each in reasons) == ["IntegrityError", "UnicodeEncodeError"]
    (table,) = [each for each in report["sink_tables"] if each["name"] == "aside"]
    assert len(table["reasons"]) == 2
    assert not rows(report, "clean-up")


def test_a_batch_that_is_set_aside_for_one_record():
    (case,) = finding("mixed-values", "defect: whole-batch")["situations"]
    assert "needless-dead-letter" in case["failure"] and "another batch" in case["happened"]


def test_a_needless_dead_letter_names_both_indices_and_its_fault():
    Path("search.py").write_text(GIVES_UP)
    command = [sys.executable, "search.py", str(KEEPER.with_name("sixth_set"))]
    mine = {"id": "mine", "type": "stdio", "command": command, "args": {"url": "${sink.url}"}}
    scenario = {"services": [{"id": "es", "type": "search"}]}
    scenario["exporters"] = [mine | {"sink": {"service": "es"}}]
    scenario["workload"] = [{"process": "one-task", "rate": "2/s", "until": "8s"}]
    scenario["faults"] = [
        {"after": {"event": "http.sent", "nth": nth}, "fault": fault, "times": 1, "for": "2s"}
        for fault, nth in (("service.error", 1), ("service.readOnly", 5))
    ]
    said = commands.said("run", commands.write_scenario(scenario), "--seed", 1, code=1)
    assert re.search("aside has JOB .* puts in events .sink-state", said), said
    assert re.search(r"sequence receives \d+ > POST /_bulk > \[service.readOnly\]", said), said


def test_rows_that_a_bad_record_rolls_back_are_lost():
    report = finding("mixed-values", "defect: rolls-back")
    assert "lost rows" in report["headline"] and "extra" not in rows(report, "happened")[0]
    assert re.search(
        r"set aside in aside: VARIABLE \d+.*IntegrityError", rows(report, "history")[0]
    )
    assert not rows(report, "advice")


def test_an_event_that_is_set_aside_has_its_reason():
    report = finding("sample-log,mixed-values", "defect: no-handler")
    assert "CANCELED is set aside in aside with KeyError" in rows(report, "history")[0]
    assert not rows(report, "advice")


def test_a_lease_that_stays_is_named_and_so_is_the_file():
    report = finding("mixed-sink-faults", "lease: true, defect: lease-stays", "JOB")
    assert re.search("`lease: taken=.* stays", str(rows(report, "history")))
    assert "keeper.py.db" not in json.dumps(report)


def test_damaged_data_comes_before_a_smaller_bug():
    Path("two.py").write_text(TWO_BUGS)
    report = card("mixed-restarts", "", KEEPER.parent, code=1, program="two.py")
    assert "wrong rows" in report["headline"], report["summary"]
    assert ["close-without-open-fails" in each for each in rows(report, "also")] == [True]


def test_a_pass_names_no_field_of_protobuf():
    Path("archive.py").write_text(PROTOBUF)
    cases, folder = "sample-log,mixed-values,kill", KEEPER.with_name("sixth_set")
    report = card(cases, "", folder, code=0, program="archive.py")
    assert report["passed"] == 3, report["summary"]
    assert "nested value" in str(rows(report, "stores")), report["summary"]
    assert "#" not in json.dumps(report["summary"]), report["summary"]


def test_one_bug_is_one_finding_on_one_screen(waggle):
    done = waggle("test", "faulty", "--args", "mode: acks-in-close", "--quick", "-j", 1, code=1)
    screen = done.stderr + done.stdout
    assert len(screen.splitlines()) <= SCREEN and screen.count("got stuck") == 1, screen
