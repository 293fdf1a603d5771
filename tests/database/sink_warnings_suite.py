"""What the storage checks doubt, or cannot finish, reaches the verdict of the card."""

import json

import pytest
from commands import card_report, waggle
from harness import new_folder

pytestmark = pytest.mark.slow

# Only the last event of each job in a batch is counted.
COUNT = """
def project(database, event, batch):
    if {is_correct} or event is [each for each in batch if each["key"] == event["key"]][-1]:
        database.execute(
            "INSERT INTO jobs VALUES (?1, ?2, 1, ?3) ON CONFLICT (id) DO UPDATE"
            " SET state = ?2, events = events + 1, position = ?3 WHERE ?3 > position",
            (event["key"], event["intent"], event["position"]))
"""
# `retries` is cut to one byte, and other columns differ on purpose if it is negative.
MARKED = """
def project(database, event, batch):
    value = event["value"]
    names = "type", "elementId", "bpmnProcessId", "type"
    cells = ["invalid" if value["retries"] < 0 and at < {marked} else value[name]
             for at, name in enumerate(names)]
    database.execute("INSERT OR REPLACE INTO jobs VALUES (?, ?, ?, ?, ?, ?)",
                     (event["key"], *cells, value["retries"] % 256))
"""


def project_with(function, columns):
    folder = new_folder()
    waggle("init", "--language", "python", "--sink", "sqlite", folder)
    (folder / "schema.sql").write_text(f"CREATE TABLE jobs (id INTEGER PRIMARY KEY, {columns});")
    source = (folder / "exporter.py").read_text()
    source = source.replace("project(database, event)", "project(database, event, batch)")
    source = source.replace("if self.pending:\n", "if batch := list(self.pending.values()):\n")
    (folder / "exporter.py").write_text(source.replace("class Call:", f"{function}\nclass Call:"))
    return folder


ONLY = ("scenario.yaml", "-j", 1, "--only")


def counting(is_correct):
    return project_with(COUNT.format(is_correct=is_correct), "state, events INTEGER, position")


def test_a_lost_count_is_a_gap_until_it_is_declared():
    folder = counting(is_correct=False)
    result = card_report(*ONLY, "sample-log,batch-ends", cwd=folder, code=4)
    assert result["failed"] == 0 and "may be wrong" in result["headline"], result["headline"]
    assert "`events` differs" in json.dumps(result["notices"]), result["summary"]
    scenario = folder / "scenario.yaml"
    declared = "schema.sql, stateIgnore: ['events=[^ ]*']"
    scenario.write_text(scenario.read_text().replace("schema.sql", declared))
    card_report(*ONLY, "sample-log,batch-ends", "--fail-on-warning", cwd=folder, code=0)


def test_a_correct_count_has_no_warning():
    folder = counting(is_correct=True)
    card_report(*ONLY, "sample-log,batch-ends", "--fail-on-warning", cwd=folder, code=0)


def test_a_case_whose_budget_is_spent_is_not_tested():
    columns = "type, element, process, queue, retries"
    folder = project_with(MARKED.format(marked=4), columns)
    result = card_report(*ONLY, "steady,odd-numbers", "--require-complete", cwd=folder, code=1)
    odd = result["situations"][-1]
    assert odd["verdict"] == "skipped" and "experiments" in odd["happened"], odd
    folder = project_with(MARKED.format(marked=3), columns)
    result = card_report(*ONLY, "odd-numbers", cwd=folder, code=1)
    assert "retries" in result["situations"][-1]["happened"], result["summary"]
