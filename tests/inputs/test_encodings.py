"""Every command reads a file as people save it, and guesses no encoding and no line end."""

import json
import re
import shlex
import shutil
import sys
from collections.abc import Callable
from pathlib import Path
from typing import NamedTuple

import pytest
from built import ROOT
from commands import waggle
from correct_exporters import compile_plugin
from wire_suite import ENTRY, RECORD

pytestmark = pytest.mark.slow

BASELINES = ROOT / "tests/kit/baselines"
SCENARIO = """apiVersion: waggle/v1alpha1
name: saved
cluster: { preset: small, brokers: 1, replicationFactor: 1 }
workload: [{ process: one-task, rate: 2/s, until: 2s }]
exporters: [{ id: e, type: recorder }]
"""
MODEL = """<?xml version="1.0" encoding="UTF-8"?>
<definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL">
<process id="prüfen" isExecutable="true"><startEvent id="start"/></process>
</definitions>
"""
VALUES = 'zeebe:\n  clusterSize: "2"\n  partitionCount: "2"\n  replicationFactor: "2"\n'
COMPOSE = "services:\n  zeebe: { image: 'camunda/zeebe:8.8.0', env_file: broker.env }\n"
RECORDS = "".join(json.dumps(dict(RECORD, position=position)) + "\n" for position in (1, 2, 3))
ZDB = json.dumps({"records": [{"index": 1, "term": 1}, {"index": 2, "term": 2}]}, indent=1)
LIFE = 'waggle-life 1\nrecord {"valueType": "JOB", "intent": "CREATED", "value": {}}\n'
RUN = "run saved.yaml --seed 1 --repeat 0 --shrink off"
CARD = "-j1 --shrink off --leaks ignore --out out"


class Reader(NamedTuple):
    file: str
    command: str
    text: str | None = None  # None: `prepare` has written the file
    prepare: Callable[[], None] | None = None
    defines_cr: bool = False  # its format says what a lone CR means
    shown: str | None = None  # a file with the result, if the output does not show it


def write_results():
    waggle(*RUN.split(), "--out", "earlier")
    shutil.copy("earlier/results.json", "results.json")


def write_choices():
    Path("saved.yaml").write_text(
        SCENARIO.replace("recorder", "faulty, args: { mode: acks-early }")
    )
    waggle(*RUN.split(), "--out", "earlier", code=1)
    shutil.copy(next(Path("earlier").rglob("choices*")), "choices.txt")


def write_plugin():
    source = str(ROOT / "tests/native/with_mishaps.c")
    compile_plugin("cc", source, Path("plugin.so").resolve(), "-lsqlite3")


def write_approved():
    shutil.copytree(BASELINES / "format-1", "approved")


def jobs_card(only):
    tables = " ".join(f"\"SELECT '{t}', * FROM {t}\"" for t in ("jobs", "incidents", "totals"))
    words = ["--args", json.dumps({"folder": "${run.folder}", "mode": "filters"})]
    words += ["--state", 'sqlite3 "${run.folder}/db" ' + tables, "--approved", "approved"]
    words += ["--", sys.executable, "-BS", str(BASELINES / "jobs.py"), str(BASELINES.parent)]
    return f"test {CARD} --no-code-coverage --only {only} {shlex.join(words)}"


PLUGIN = "plugin.so --database sqlite --args 'path: \"${sink.database}\"'"
READERS = {
    "check": Reader("saved.yaml", "check saved.yaml", SCENARIO, defines_cr=True),
    "run": Reader("saved.yaml", f"{RUN} --out out", SCENARIO, defines_cr=True),
    "model": Reader("p.bpmn", "check p.bpmn", MODEL, defines_cr=True),
    "model by its content": Reader("p.xml", "check p.xml", MODEL, defines_cr=True),
    "init": Reader(
        "values.yaml", "init --from values.yaml made.yaml", VALUES, None, True, "made.yaml"
    ),
    "env file": Reader(
        "broker.env",
        "init --from compose.yaml made.yaml",
        "# the size\nZEEBE_BROKER_CLUSTER_PARTITIONSCOUNT=7\n",
        shown="made.yaml",
    ),
    "audit": Reader("dump", "audit dump", RECORDS),
    "audit of a table": Reader("dump.csv", "audit dump.csv", "partitionId,position\n1,1\n1,2\n"),
    "encode": Reader("dump", "record encode --to hex dump", RECORDS),
    "decode": Reader("hex", "record decode hex", f"{ENTRY.hex()}\n" * 2, defines_cr=True),
    "import": Reader("zdb.json", "journal import zdb.json out", ZDB, defines_cr=True),
    "diff": Reader("results.json", "diff earlier results.json", None, write_results, True),
    "report": Reader("results.json", "report results.json --out -", None, write_results, True),
    "choices": Reader(
        "choices.txt", "replay saved.yaml --seed 1 --choices choices.txt", None, write_choices
    ),
    "history": Reader("dump", f"test recorder {CARD} --only history --history dump", RECORDS),
    "schema": Reader(
        "schema.sql",
        f"test {PLUGIN} {CARD} --only steady --no-code-coverage --schema schema.sql",
        "-- the tables\nCREATE TABLE names (name);\n",
        write_plugin,
    ),
    "life": Reader("a.life", f"fuzz {PLUGIN} {CARD} --replay a.life", LIFE, write_plugin),
    "approved rows": Reader(
        "approved/state.txt", jobs_card("approved-state"), None, write_approved
    ),
    "approved records": Reader(
        "approved/records.ndjson", jobs_card("approved-state"), None, write_approved
    ),
}
SLOW = ("schema", "life", "approved rows", "approved records")


def outcome(reader, content):
    shutil.rmtree("out", ignore_errors=True)
    Path("made.yaml").unlink(missing_ok=True)
    Path(reader.file).write_bytes(content)
    done = waggle(*shlex.split(reader.command), code=None)
    shown = Path(reader.shown).read_text() if reader.shown and done.returncode == 0 else ""
    without_times = re.sub(r"\s*[\d.,]+ ?(m?s|x)\b", "", done.stdout + shown)
    return done.returncode, without_times, " ".join((done.stdout + done.stderr).split())


@pytest.mark.parametrize(
    "name", [pytest.param(name, marks=[pytest.mark.slow] * (name in SLOW)) for name in READERS]
)
def test_a_file_is_read_as_it_was_saved_or_not_at_all(name):
    reader = READERS[name]
    Path("saved.yaml").write_text(SCENARIO)
    Path("compose.yaml").write_text(COMPOSE)
    if reader.prepare:
        reader.prepare()
    text = reader.text or Path(reader.file).read_text()
    clean = outcome(reader, text.encode())
    assert clean[0] == (1 if name == "choices" else 0), clean[2]
    windows = "\ufeff" + text.replace("\n", "\r\n")
    # All readers share one decoder, so those that start an exporter try only one encoding.
    for encoding in ["utf-16-le", *["utf-8", "utf-16-be"] * (name not in SLOW)]:
        assert outcome(reader, windows.encode(encoding))[:2] == clean[:2], encoding

    def assert_rejected(content, cause):
        code, _, said = outcome(reader, content)
        place = rf"{re.escape(reader.file)}(:1\b|[:,] line 1\b|: offset 0\b)"
        assert code == 2 and cause in said and re.search(place, said), said

    for encoding in "utf-16-le", "utf-16-be":
        assert_rejected(text.encode(encoding), "UTF-16 without a byte-order mark")
    classic = text.replace("\n", "\r").encode()
    if reader.defines_cr:
        assert outcome(reader, classic)[:2] == clean[:2]
    else:
        assert_rejected(classic, "CR alone")
