"""The simulated search engine as a sink, and the meaning of a failed reading."""

import json
import sys
from pathlib import Path

import commands
import pytest
import python_packages
import yaml

HERE = Path(__file__).parent
SET = HERE / "sixth_set"
FEW_RECORDS = HERE / "baselines/format-1/records.ndjson"
pytestmark = pytest.mark.slow

# The modes decide which records are archived, and whether the last of each job is stored too.
ARCHIVE = """
from batch_host import bulk, serve

def store(args, events, now):
    lines, modes = [], args["mode"].split()
    for each in events:
        name = f"{each['partitionId']}-{each['position']}"
        if "unmappable" in modes:
            each["attempt"] = "last" if each["intent"] == "COMPLETED" else 1
        if "all" in modes or ("created" in modes and each["intent"] == "CREATED"):
            lines += [{"index": {"_index": "events", "_id": name}}, each]
        if "last" in modes:
            lines += [{"index": {"_index": "jobs", "_id": str(each["key"])}}, each]
    if "summary" in modes:
        lines += [{"index": {"_index": "events", "_id": f"to-{name}"}}, {"size": len(events)}]
    if lines:
        bulk(args["url"], lines)

serve(["JOB"], store)
"""


def entities(mode="plain", program=SET / "entities.py", **sink):
    scenario = yaml.safe_load((SET / "entities.yaml").read_text("utf-8"))
    scenario["workload"][0]["until"] = "4s"
    (exporter,) = scenario["exporters"]
    exporter["command"] = [sys.executable, str(program)]
    exporter["environment"] = {"PYTHONPATH": str(SET)}
    exporter["args"]["mode"] = mode
    exporter["sink"] |= sink
    Path("own.yaml").write_text(yaml.safe_dump(scenario | {"verify": "brief"}), "utf-8")
    return "own.yaml"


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
    result = commands.run_result(scenario, "--out", "out", code=1)
    assert [each["reason"] for each in result["violations"]] == ["assertion"]
    assert result["counters"]["sink.statesCompared"] == 1
    answers = ["--answers", "out/runs/entities/1/answers.bin"]
    replay = waggle("replay", "out/scenarios/entities.yaml", "--seed", 1, *answers, code=1).stdout
    assert "on purpose" in replay
    assert "ack-soundness" not in replay


def archive(mode, **sink):
    Path("archive.py").write_text(ARCHIVE, "utf-8")
    return entities(mode, "archive.py", **sink)


@pytest.mark.parametrize(
    ("mode", "roles", "has_records"),
    [("all last", [], True), ("created last", ["jobs=projection"], False)],
)
def test_an_archive_beside_a_projection(mode, roles, has_records):
    counters = commands.run_result(archive(mode, roles=roles))["counters"]
    assert counters["sink.statesCompared"] == 1
    assert (counters.get("service.es.records", 0) > 0) == has_records


def test_overwritten_records_are_no_projection_until_that_is_declared(waggle):
    words = ["--seed", 1, "--reporter", "json=result.json"]
    printed = waggle("run", archive("last"), *words, code=1).stdout
    assert "[INDEX=projection]" in printed, printed[-1500:]
    (result,) = json.loads(Path("result.json").read_text())["runs"]
    assert "overwritten" in [each["reason"] for each in result["violations"]]


def test_a_rejected_document_is_not_taken_for_a_filter():
    result = commands.run_result(archive("all unmappable"), code=1)
    assert "ack-before-durable" in [each["reason"] for each in result["violations"]]


def test_an_archive_may_have_a_document_for_each_batch():
    reasons = [
        each["reason"] for each in commands.run_result(archive("all summary"))["not_checked"]
    ]
    assert any("the same keys in different rows" in each for each in reasons)


def test_an_approved_state_shows_a_change_in_the_documents(waggle, card):
    waggle("plugin", "approve", entities(), "--approved", "approved", "--history", FEW_RECORDS)
    assert "jobs: _id=" in Path("approved/state.txt").read_text("utf-8")
    only = ["--approved", "approved", "--only", "approved-state"]
    assert card(entities(), *only)["approved-state"]["verdict"] == "passed"
    assert card(entities("positions"), *only)["approved-state"]["verdict"] == "failed"


@pytest.mark.details
def test_times_in_a_projection_cause_no_doubt(waggle):
    done = waggle(
        *("test", "--only", "steady,odd-numbers", "--shrink", "off", "--no-code-coverage"),
        *("--fail-on-warning", "--require-complete", "--database", "redis"),
        *("--args", "{ url: '${sink.url}', mode: right }"),
        *("--", sys.executable, "-B", SET / "board.py"),
        variables={"PYTHONPATH": str(python_packages.install("redis"))},
    )
    assert "2 passed, 0 failed, 0 skipped" in done.stdout
    assert "warning" not in done.stdout


def with_contents(waggle, command, *words, code):
    return waggle(
        *("test", "--only", "long-outage", "--max-backlog", 99, "--shrink", "off"),
        *("--args", '{"folder":"${run.folder}","bug":"none","types":["JOB"]}'),
        *("--contents", command, *words),
        *("--no-code-coverage", "--", sys.executable, "-B", HERE / "planted_store.py"),
        code=code,
    )


# Campaigns also try the wordings of real servers. CI has an unknown one.
@pytest.mark.parametrize(
    "words",
    [
        pytest.param("no such table: seen", marks=pytest.mark.campaign),
        pytest.param("Unknown table seen", marks=pytest.mark.campaign),
        "Tabelle fehlt",
    ],
)
def test_the_wording_of_a_missing_table_decides_nothing(waggle, words):
    query = "sqlite3 \"${run.folder}/sink.db\" 'SELECT json FROM seen' 2>/dev/null"
    done = with_contents(waggle, f"{query} || {{ echo '{words}' >&2; exit 1; }}", code=0)
    assert "1 passed, 0 failed, 0 skipped" in done.stdout


def test_a_command_that_always_fails_is_an_error(waggle):
    done = with_contents(waggle, "echo Tabelle fehlt in ${run.folder} >&2; exit 1", code=2)
    assert "Tabelle fehlt" in done.stdout + done.stderr
