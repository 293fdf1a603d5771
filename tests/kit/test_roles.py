"""The roles of tables: dead letters, housekeeping, and the option that declares a role."""

import json
import lzma
import os
import sys
from pathlib import Path

import built
import commands
import pytest

HERE = Path(__file__).parent
SET = HERE / "sixth_set"
LETTERS = HERE / "letters.py"
pytestmark = pytest.mark.slow

# Six tables, whose descriptions do not fit on the screen.
WIDE = """
import json, sys
from batch_host import serve

def store(args, events, now):
    with open(args["file"], "a") as out:
        for each in events:
            row = {f"column_of_the_{name}": each[name] for name in each if name != "value"}
            for table in ("one", "two", "three", "four", "five", "six"):
                print(json.dumps({"table": table, "row": row, "key": list(row)}), file=out)

serve(["INCIDENT"], store)
"""


def options(program, database, args):
    place = "url: '${sink.url}'" if database == "redis" else "file: '${sink.database}'"
    return "--database", database, "--args", f"{{ {place}, {args} }}", "--", sys.executable, program


def card(cases, program, database, args="", *words, code=0):
    given = options(program, database, args)
    return commands.card_report("-j", 1, "--only", cases, *words, *given, code=code)


def row(result, label):
    (text,) = [each["text"] for each in result["summary"]["rows"] if each["label"] == label]
    return text


def roles(result):
    return {each["name"]: each["role"] for each in result["sink_tables"]}


def run(args, *faults, database="sqlite", code=0, **keys):
    """A short run of letters.py."""
    place = {"url": "${sink.url}"} if database == "redis" else {"file": "${sink.database}"}
    exporter = {
        "id": "mine",
        "type": "stdio",
        "command": [sys.executable, str(LETTERS)],
        "args": place | args,
        "sink": {"database": database, "roles": keys.pop("roles", [])},
    }
    load = [{"process": "one-task", "rate": "1/s", "until": "5s"}]
    usual = {"verify": "brief", "workload": load, "exporters": [exporter], "faults": faults}
    return commands.said("run", commands.write_scenario(usual | keys), "--seed", 1, code=code)


def test_dead_letters_are_counted_and_not_taken_for_an_archive():
    result = card("mixed-values", SET / "dead_letter.py", "sqlite")
    assert roles(result) == {
        "running": "projection",
        "totals": "projection",
        "dead_letter": "dead-letters",
        "offsets": "housekeeping",
    }
    assert "dead letters: dead_letter (up to " in row(result, "tables")


def test_a_table_that_stays_empty_although_the_filter_accepts_its_records_is_named():
    """The table `incidents` is empty too, but the filter rejects those."""
    typo = card("steady", LETTERS, "sqlite", "variables: VARIABEL")
    assert "empty, although the filter accepts its records: variables;" in row(typo, "tables")


@pytest.mark.campaign
def test_without_the_typo_that_table_is_a_projection():
    right = card("steady", LETTERS, "sqlite", "variables: VARIABLE")
    assert roles(right) == {"projection": "projection", "variables": "projection"}


def test_a_position_in_the_dead_letters_accounts_for_a_record_that_the_archive_lacks():
    result = card("mixed-values", LETTERS, "sqlite", "main: archive, letter: position")
    assert roles(result) == {"archive": "archive", "aside": "dead-letters"}


def test_the_printed_declaration_lets_unrecognised_dead_letters_pass():
    args = "main: archive, letter: key"
    failed = card("mixed-values", LETTERS, "redis", args, code=1)
    assert row(failed, "table").startswith("app:events. If `app:parked`")
    assert "--role 'app:parked=dead-letters'" in row(failed, "table")
    passed = card("mixed-values", LETTERS, "redis", args, "--role", "app:parked=dead-letters")
    assert "dead letters: app:parked (declared, up to " in row(passed, "tables")


@pytest.mark.details
def test_an_ordinary_record_in_the_dead_letters_is_one_violation():
    fault = {"at": "2s", "fault": "sink.down", "for": "2s"}
    args = {"main": "archive", "letter": "position", "gives_up": True}
    printed = run(args, fault, database="redis", code=1)
    assert "gave up on a record that it can export: app:parked has JOB" in printed
    assert "ack-soundness" not in printed and printed.count("(sink-state") == 1
    assert "=housekeeping" not in printed


@pytest.mark.parametrize("stamps", [pytest.param(False, marks=pytest.mark.campaign), True])
def test_a_log_of_failed_attempts_passes_with_the_printed_declaration(stamps):
    fault = {"at": "2s", "fault": "file.error", "errno": "ENOSPC", "for": "2s"}
    args = {"letter": "record", "stamps": stamps, "logs": True}
    printed = run(args, fault, code=1)
    assert "['aside=housekeeping']" in printed and printed.count("(sink-state") == 1
    run(args, fault, roles=["aside=housekeeping"])


def test_the_lock_and_time_of_a_clean_up_fail_nothing():
    """This clean-up is too rare for the sample log, and shares its prefix with data."""
    result = card("many-partitions", LETTERS, "redis", "every: 240, total: true")
    expected = {"app:*": "projection", "app:guard": "housekeeping", "app:swept": "housekeeping"}
    assert expected.items() <= roles(result).items()


def test_a_declaration_cannot_switch_off_all_checks_silently():
    result = card("steady", LETTERS, "redis", "", "--role", "app:**=housekeeping", code=4)
    assert result["summary"]["answer"] == "the sink was not checked"
    assert "app:entity:* (declared, so not checked)" in row(result, "tables")


def test_a_malformed_declaration_is_rejected(waggle):
    done = waggle("test", "--role", "aside=junk", *options(LETTERS, "sqlite", ""), code=2)
    assert "`aside=junk` declares no role" in done.stderr


def test_the_summary_lists_six_tables(waggle):
    Path("wide.py").write_text(WIDE, "utf-8")
    done = waggle(
        *("test", "--only", "steady", "--no-code-coverage"),
        *("--args", "{ file: '${run.folder}/rows' }"),
        *("--rows", "test ! -f ${run.folder}/rows || cat ${run.folder}/rows"),
        *("--", sys.executable, "wide.py"),
        variables={"PYTHONPATH": str(SET)},
    )
    assert "archive: one, two, three, four, five, six" in done.stdout
    assert "the columns of " in done.stdout and "figures" not in done.stdout


def test_a_running_number_copies_no_field():
    """A recording of sixth_set/journal.py, which WAGGLE_RECORD=1 makes again."""
    path = HERE.parent / "database" / "observations" / "journal.ndjson.xz"
    if os.environ.get("WAGGLE_RECORD"):
        os.environ["WAGGLE_OBSERVATIONS"] = str(Path.cwd())
        args = "database: '${sink.database}', defect: none"
        card("steady", SET / "journal.py", "sqlite", args)
        path.write_bytes(
            lzma.compress(min(Path().glob("*.ndjson"), key=os.path.getsize).read_bytes())
        )
    recording = lzma.decompress(path.read_bytes()).decode()
    found = json.loads(commands.must(built.file("replay_observations"), input=recording))
    assert "Not checked against the log: seq unknown" in found["tables"][0]
