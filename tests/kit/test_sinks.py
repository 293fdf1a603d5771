"""The simulated search engine as a sink, and the meaning of a failed reading."""

import json
import shutil
import sys
from pathlib import Path

import pytest
import python_packages
import yaml

HERE = Path(__file__).parent
SET = HERE / "sixth_set"
pytestmark = pytest.mark.slow

# An archive of all records or only some, beside the last record of each job.
PARTIAL = """
import json
from urllib.request import Request, urlopen
from host import serve

def store(args, events, now):
    lines = []
    for each in events:
        name = f"{each['partitionId']}-{each['position']}"
        if each["intent"] == "CREATED" or args["mode"] == "all":
            lines += [{"index": {"_index": "events", "_id": name}}, each]
        job = {"_index": "jobs", "_id": str(each["key"])}
        lines += [{"index": job}, each]
    body = "".join(json.dumps(line) + "\\n" for line in lines).encode()
    urlopen(Request(args["url"] + "/_bulk", body, {"Content-Type": "application/x-ndjson"})).read()

serve(["JOB"], store)
"""


def entities(mode="plain", program="entities.py", **sink):
    for name in ("host.py", "entities.py"):
        shutil.copy(SET / name, name)
    scenario = yaml.safe_load((SET / "entities.yaml").read_text("utf-8"))
    scenario["workload"][0]["until"] = "4s"
    (exporter,) = scenario["exporters"]
    exporter["command"] = [sys.executable, program]
    exporter["args"]["mode"] = mode
    exporter["sink"] |= sink
    Path("own.yaml").write_text(yaml.safe_dump(scenario | {"verify": "brief"}), "utf-8")
    return "own.yaml"


def run(waggle, scenario, *words, code=0):
    done = waggle("run", scenario, "--seed", 1, "--format", "json", *words, code=code)
    return json.loads(done.stdout)["runs"][0]


def verdicts(cases):
    return {name: case["verdict"] for name, case in cases.items()}


def test_a_projection_in_the_search_engine_passes(card):
    cases = card(
        entities(), "--only", "steady,sink-down,index-rollover", "--require-complete", code=0
    )
    assert verdicts(cases) == {
        "steady": "passed",
        "sink-down": "passed",
        "index-rollover": "skipped",
    }


def test_a_projection_that_drops_a_failed_batch_fails(card):
    case = card(entities("lossy"), "--only", "sink-down")["sink-down"]
    assert case["verdict"] == "failed"
    assert "sink-state" in case["happened"]
    assert "jobs" in case["happened"]


def test_a_document_with_its_last_position_is_no_record(waggle):
    scenario = entities("positions", **{"assert": "echo FAIL: on purpose"})
    result = run(waggle, scenario, "--out", "out", code=1)
    assert [each["reason"] for each in result["violations"]] == ["assertion"]
    assert result["counters"]["sink.statesCompared"] == 1
    answers = ["--answers", "out/runs/entities/1/answers.bin"]
    replay = waggle("replay", "out/scenarios/entities.yaml", "--seed", 1, *answers, code=1).stdout
    assert "on purpose" in replay
    assert "ack-soundness" not in replay


@pytest.mark.parametrize(("mode", "has_records"), [("all", True), ("created", False)])
def test_an_archive_beside_a_projection(waggle, mode, has_records):
    Path("partial.py").write_text(PARTIAL, "utf-8")
    counters = run(waggle, entities(mode, "partial.py"))["counters"]
    assert counters["sink.statesCompared"] == 1
    assert (counters.get("service.es.records", 0) > 0) == has_records


def test_an_approved_state_shows_a_change_in_the_documents(waggle, card):
    waggle("plugin", "approve", entities(), "--approved", "approved")
    assert "jobs: _id=" in Path("approved/state.txt").read_text("utf-8")
    only = ["--approved", "approved", "--only", "approved-state"]
    assert card(entities(), *only)["approved-state"]["verdict"] == "passed"
    assert card(entities("positions"), *only)["approved-state"]["verdict"] == "failed"


def test_times_in_a_projection_cause_no_doubt(waggle):
    done = waggle(
        *("test", "--only", "steady,odd-numbers", "--shrink", "off", "--no-code-coverage"),
        *("--fail-on-warning", "--require-complete", "--database", "redis"),
        *("--args", "{ url: '${sink.url}', mode: right }"),
        *("--", sys.executable, "-B", SET / "board.py"),
        variables={"PYTHONPATH": str(python_packages.install("redis==8.2.1"))},
    )
    assert "2 passed, 0 failed, 0 skipped" in done.stdout
    assert "warning" not in done.stdout


def with_contents(waggle, command, *words, code):
    return waggle(
        *("test", "--only", "long-outage", "--max-backlog", 99, "--shrink", "off"),
        *("--args", '{"folder":"${run.folder}","bug":"none"}', "--contents", command, *words),
        *("--no-code-coverage", "--", sys.executable, "-B", HERE / "planted_store.py"),
        code=code,
    )


@pytest.mark.parametrize("words", ["no such table: seen", "Unknown table seen", "Tabelle fehlt"])
def test_the_wording_of_a_missing_table_decides_nothing(waggle, words):
    query = "sqlite3 \"${run.folder}/sink.db\" 'SELECT json FROM seen' 2>/dev/null"
    done = with_contents(waggle, f"{query} || {{ echo '{words}' >&2; exit 1; }}", code=0)
    assert "1 passed, 0 failed, 0 skipped" in done.stdout


def test_a_command_that_always_fails_is_an_error(waggle):
    done = with_contents(waggle, "echo Tabelle fehlt in ${run.folder} >&2; exit 1", code=2)
    assert "Tabelle fehlt" in done.stdout + done.stderr
