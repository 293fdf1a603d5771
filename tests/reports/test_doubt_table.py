"""The table of doubts: each row is well formed and used, and decides the exit code."""

import json
import re

import pytest
from commands import waggle
from doubt_rows import ROWS, TABLE
from report_case import ROOT

SCENARIO = """apiVersion: waggle/v1alpha1
name: s
verify: brief
workload: [{ process: one-task, rate: 1/s, until: 2s }]
exporters: [{ id: a, type: recorder }]
"""


def is_gap(members):
    return ".harmless" not in members


def test_each_row_has_its_own_name_a_meaning_and_one_weight():
    assert len({name for _, _, name, _, _ in ROWS}) == len(re.findall(r"^[A-Z]+\(", TABLE, re.M))
    for _, _, name, _, members in ROWS:
        assert ".meaning" in members, name
        assert not is_gap(members) or ".effect" not in members, f"{name} could never be a gap"


@pytest.mark.slow
def test_each_row_is_raised():
    paths = [path for folder in ("sim", "reports") for path in (ROOT / folder).rglob("*.c")]
    text = "".join(path.read_text() for path in paths)
    used = set(re.findall(r"\b(?:DOUBT|SIM_UNCHECKED)_(\w+)", text))
    assert [constant for _, constant, *_ in ROWS if constant not in used] == []


@pytest.fixture(scope="module")
def passed(tmp_path_factory):
    folder = tmp_path_factory.mktemp("doubts")
    (folder / "s.yaml").write_text(SCENARIO)
    waggle("run", "s.yaml", "--seeds", "1", "--out", "out", cwd=folder)
    return (folder / "out/results.json").read_text()


@pytest.mark.slow
@pytest.mark.finds_causes
def test_the_row_of_a_skipped_check_decides_the_exit_code(passed, tmp_path):
    for macro, _, name, check, members in ROWS:
        if macro == "SKIPPED":
            results = json.loads(passed)
            entry = {"check": check, "code": name, "exporter": "a", "reason": "why", "count": 1}
            results["runs"][0]["not_checked"] = [entry]
            (tmp_path / "results.json").write_text(json.dumps(results))
            done = waggle("report", "results.json", cwd=tmp_path, code=None)
            assert done.returncode == (4 if is_gap(members) else 0), name


@pytest.mark.parametrize(
    ("word", "expected"),
    [
        ("idle-limit", "no-snapshot (gap)"),
        ("proxy-bypassed", "{ untested: skipped-check, reason: ... }"),
        ("avoided-fault", "Why it is no gap: It hits with the other settings"),
    ],
)
def test_explain_describes_a_row(word, expected):
    assert expected in waggle("explain", word).stdout
