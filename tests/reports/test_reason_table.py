"""The table of reasons: the sources agree with it, and the commands use it."""

import html
import json
import re

import pytest
from commands import waggle
from report_case import ROOT, STORED

ROWS = re.findall(
    r'^REASON\((\w+), (\w+), "([^"]+)"', (ROOT / "sim/base/reason_table.h").read_text(), re.M
)
SOURCES = {
    str(path.relative_to(ROOT)): path.read_text()
    for folder in ("sim", "reports")
    for path in (ROOT / folder).rglob("*.[ch]")
    if not path.name.endswith(("reason_table.h", "invariant_table.h"))
}
OLD_FILES = set((ROOT / "tests/tidy/old_files.txt").read_text().split())
CHECKERS = "sim/judges/rules/exporting/"
# These files raise only invariants that list their reasons.
RAISING = (
    *(CHECKERS + name for name in ("ack_", "export_at", "export_committed", "plugin_", "sink_")),
    *(CHECKERS + "exporter_" + name for name in ("filter", "purge", "upgrade")),
    *("sim/sinks/", "sim/exporter_host/", "sim/storage_checks/", "sim/run/", "sim/sweep/"),
)
RAISED = (
    r"\b(?:(?:sim|judge)_reason(?:_position|_record|_entry)?\(|why(?:->|\.)id = "
    r'|(?:layout_report|complain|add_expectation)\(\w+, )\s*"([^"]*)"'
)


def test_each_reason_that_the_sources_raise_has_a_row():
    """A debug build checks those that a test provokes; this also finds the others."""
    raised = {
        reason
        for path, text in SOURCES.items()
        if path.startswith(RAISING)
        for reason in re.findall(RAISED, text)
    }
    assert len(raised) > 100
    assert raised <= {name for _, _, name in ROWS}


def test_each_row_is_used():
    text = "".join(SOURCES.values())
    texts, codes = set(re.findall(r'"([\w-]+)(?=")', text)), set(re.findall(r"REASON_(\w+)", text))
    used = {name for code, _, name in ROWS if name in texts or code in codes}
    assert used == {name for _, _, name in ROWS}


@pytest.mark.slow
def test_only_old_files_compare_a_violation_with_a_literal():
    comparison = r'\b(?:strn?cmp|is\w*)\([^,;]*(?:->|\.)(?:invariant|reason|reason\.id), "[a-z]'
    found = {path for path, text in SOURCES.items() if re.search(comparison, text)}
    assert found - OLD_FILES == set()


@pytest.mark.parametrize(
    ("word", "parts"),
    [
        ("lines-missing", ["lines-missing (reason of sink-state)", "sink-state/lines-missing"]),
        ("shared-dead-letter", ["The exporter lost one of two", "Next step: Identify a dead"]),
        ("no-timeout", ["(reason of liveness)", "Another meaning: no-timeout (reason of plugin-"]),
        ("plugin-crash/crash-in-open", ["crash-in-open (reason of plugin-crash)"]),
        ("crash-in-CALL", ["plugin-crash/crash-in-CALL, with the name of the call"]),
        ("too-many-actions", ["acknowledged or scheduled more often in one call"]),
        ("sink-loss", ["Reasons: overwritten, deleted,"]),
    ],
)
@pytest.mark.details
def test_explain_describes_a_reason(word, parts):
    done = waggle("explain", word)
    assert [part for part in parts if part not in done.stdout] == []


def test_explain_rejects_a_wrong_reason():
    assert "did you mean lines-missing?" in waggle("explain", "line-missing", code=2).stderr
    for word in ("liveness/lines-missing", "sink-state/line-missing"):
        done = waggle("explain", word, code=2)
        assert "did you mean sink-state/lines-missing?" in done.stderr


@pytest.mark.parametrize(
    ("reason", "help_text"),
    [
        ("disks-full", None),
        ("disk-full", "did you mean `liveness/disks-full`?"),
        ("leak", "did you mean `plugin-memory/leak`?"),
        ("qqqq", "`waggle explain liveness` lists its reasons"),
    ],
)
def test_a_scenario_that_tolerates_an_unknown_reason_gets_a_warning(reason, help_text, tmp_path):
    (tmp_path / "s.yaml").write_text(
        "apiVersion: waggle/v1alpha1\nname: s\n"
        "workload: [{ process: one-task, rate: 1/s, until: 5s }]\n"
        "exporters: [{ id: archive, type: recorder }]\n"
        f"tolerate: [{{ invariant: liveness, blame: plugin, reasonId: {reason}, max: 1,"
        " reason: x }]\n"
    )
    done = waggle("check", tmp_path / "s.yaml")
    assert ("tolerates nothing" in done.stderr) == (help_text is not None)
    assert (help_text or "") in done.stderr


@pytest.mark.parametrize("command", [("test",), ("fuzz",)])
@pytest.mark.parametrize(
    ("failures", "message"),
    [
        ("sink-state/line-missing", "did you mean sink-state/lines-missing?"),
        ("liveness,plugin-crash/crash-in-exprot", "did you mean plugin-crash/crash-in-export?"),
        ("needless-dead-letter", "did you mean sink-state/needless-dead-letter?"),
        ("liveness/leak", "did you mean plugin-memory/leak?"),
        ("sinkstate/lines-missing", "did you mean sink-state?"),
        ("sink-state/qqqq", "`waggle explain sink-state` lists its reasons"),
        ("sink-state/", "unknown reason '' of sink-state"),
        ("qqqq", "see `waggle list --invariants`"),
    ],
)
def test_a_known_failure_with_an_unknown_name_is_a_usage_error(command, failures, message):
    done = waggle(
        *command, "recorder", "--known-failure", f"* {failures} because of a typo", code=2
    )
    assert message in done.stderr


@pytest.mark.parametrize("key", ["reason", "invariant"])
def test_a_stored_result_with_an_unknown_name_opens(key, tmp_path):
    results = json.loads((STORED / "results.json").read_text())
    violations = [each for run in results["runs"] for each in run["violations"]]
    assert violations
    for violation in violations:
        violation[key] = "of-a-later-version"
    (tmp_path / "results.json").write_text(json.dumps(results))
    done = waggle("report", tmp_path, "--out", "-", code=1)  # the verdict of the stored runs
    assert html.escape(violations[0]["message"][:40], quote=False) in done.stdout


@pytest.mark.parametrize("loss", ["ack-soundness", "export-at-least-once", "sink-loss"])
def test_an_accepted_loss_is_explained_by_the_violation_that_reports_it(loss, tmp_path):
    results = json.loads((STORED / "results.json").read_text())
    run = next(run for run in results["runs"] if run["violations"])
    accepted = run["violations"][0] | {"reason": "unknown"}
    run["verdict"] = "passed"
    run["violations"] = [
        accepted | {"invariant": "liveness", "tolerated": "it is slow"},
        accepted | {"invariant": loss, "tolerated": "it drops a batch"},
    ]
    (tmp_path / "results.json").write_text(json.dumps(results | {"runs": [run]}))
    page = waggle("report", tmp_path, "--out", "-").stdout
    assert re.findall(r"tolerates the loss: ([\w ]+)", page)[:1] == ["it drops a batch"]
