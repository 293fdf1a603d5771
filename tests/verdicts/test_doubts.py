"""Each row of the table of doubts has an example, beside a correct neighbour that passes.

examples.tsv names them, and conftest.py checks that they still are what it says. This file has
those that no other test provides."""

import ast
import functools
import json
import re
import sys
from pathlib import Path

import built
import doubt_rows
import pytest
from commands import execute, waggle
from test_exit_codes import KILL, dump, scenario
from test_verdict_table import build_plugin

pytestmark = pytest.mark.no_extra_runs

FILE = "${run.folder}/lines"
LISTED = {"contents": f"cut -d' ' -f1,2 {FILE}"}
POWER_LOSS = {"faults": [{"at": "2s", "fault": "cluster.powerLoss", "for": "1s"}]}


@functools.cache
def functions_in(path):
    tree = ast.parse((built.ROOT / path).read_text())
    return {node.name: node for node in ast.walk(tree) if isinstance(node, ast.FunctionDef)}


def test_each_row_has_an_example_and_a_neighbour():
    names = [name for name, _, _ in doubt_rows.EXAMPLES]
    assert sorted(names) == sorted(name for _, _, name, _, _ in doubt_rows.ROWS)
    for test in {test for _, *tests in doubt_rows.EXAMPLES for test in tests}:
        path, *_, name = test.partition("[")[0].split("::")
        marks = map(ast.unparse, functions_in(path)[name].decorator_list)
        assert not {"pytest.mark.costly", "pytest.mark.campaign"} & set(marks), test


def run(*words, code=0, **keys):
    done = waggle("run", scenario(**keys), "-j1", *(words or ("--seed", 1)), code=code)
    return " ".join(done.stdout.split())


def lines(sink, **args):
    command = [sys.executable, "-IS", str(Path(__file__).with_name("lines.py"))]
    exporter = {"id": "mine", "type": "stdio", "command": command, "sink": sink}
    load = {"process": "one-task", "rate": "1/s", "until": "4s"}
    return {"exporters": [exporter | {"args": {"file": FILE} | args}], "workload": [load]}


@pytest.mark.slow
def test_an_unseen_sink_is_a_gap_until_it_is_listed():
    assert doubt_rows.REMEDIES["unseen-sink"] in run(**lines({}), code=4)
    assert "nothing lost" in run(**lines(LISTED))


@pytest.mark.slow
def test_a_state_that_varies_is_a_gap_although_its_records_are_listed():
    sink = LISTED | {"state": f"cut -d' ' -f3 {FILE}"}
    assert doubt_rows.REMEDIES["state-varies"] in run(**lines(sink, salt=True), code=4)
    sink = LISTED | {"state": f"cat {FILE}", "stateIgnore": ["id=[0-9a-f]+"]}
    run(**lines(sink, salt=True))


@pytest.mark.slow
def test_a_state_that_is_never_emptied_is_a_gap_although_its_records_are_listed(folder):
    sink = {"contents": f"cat {folder}/lines", "state": f"sort -u {folder}/lines"}
    said = run(**lines(sink, file=f"{folder}/lines"), code=4)
    assert "needs an empty sink" in said
    run(**lines(sink | {"clear": f"rm -f {folder}/lines"}, file=f"{folder}/lines"))


@pytest.mark.slow
def test_a_state_that_matches_stands_for_the_lost_records():
    said = run(**lines({"state": f"sort -u {FILE}"}), faults=[KILL])
    assert "the sink matches a run without faults" in said and "is unknown" not in said


@pytest.mark.slow
def test_a_power_loss_that_cannot_reach_the_files_is_a_gap(folder):
    sink = {"contents": f"cat {folder}/lines", "clear": f"rm -f {folder}/lines"}
    said = run(**lines(sink, file=f"{folder}/lines"), **POWER_LOSS, code=4)
    assert doubt_rows.REMEDIES["unsynced-kept"] in said
    run(**lines(sink | {"powerLoss": "keep"}, file=f"{folder}/lines"), **POWER_LOSS)
    run(**lines(LISTED), **POWER_LOSS)


@pytest.mark.slow
def test_memory_that_was_not_measured_is_a_gap():
    assert doubt_rows.REMEDIES["unknown-growth"] in run(**lines(LISTED), leaks="check", code=4)
    run(**lines(LISTED))


def test_progress_beside_a_faulty_minority_needs_an_intact_majority():
    keys = {"heal": "coreFirst", "budget": "exceed"}
    keys["faults"] = [{"at": "1s", "fault": "disk.bitRot", "file": "snapshot", "target": "all"}]
    keys["tolerate"] = [{"untested": "idle-fault", "reason": "no snapshot is read"}]
    assert "left no stable core" in run("--seed", 1, "--verbose", **keys)
    assert "not checked" not in run(heal="coreFirst")


def test_a_swarm_leaves_no_gap_for_an_exporter_that_it_drew():
    waggle("swarm", "--seeds", 2, "-j1", "--out", "out")
    results = json.loads(Path("out/results.json").read_text())
    results["runs"] = [own | skipped("state-varies") for own in results["runs"]]
    Path("results.json").write_text(json.dumps(results))
    assert "some checks could not be made" in waggle("report", "results.json", "--out", "-").stdout


@pytest.fixture(scope="module")
def plugin(tmp_path_factory):
    return build_plugin(tmp_path_factory, "cc")


def write_inputs(*names):
    record = {"valueType": "JOB", "intent": "CREATED", "value": {"type": "work"}}
    for name in names:
        Path(name).parent.mkdir(parents=True, exist_ok=True)
        Path(name).write_text(f"waggle-life 1\nrecord {json.dumps(record)}\n")


@pytest.mark.slow
def test_a_replay_leaves_out_subfolders(plugin):
    write_inputs("corpus/a", "corpus/more/b")
    assert "subfolder" in waggle("fuzz", plugin, "--replay", "corpus", code=4).stdout
    waggle("fuzz", plugin, "--replay", "corpus/more")


@pytest.mark.slow
def test_leaks_that_cannot_be_checked_are_a_gap(plugin):
    def without_ptrace(*words, code=0):
        program = built.file("tests/file-faults/without_ptrace")
        return " ".join(execute(program, built.WAGGLE, *words, code=code).stdout.split())

    keys = {"exporters": [{"id": "mine", "path": str(plugin), "isolate": "process"}]}
    said = without_ptrace("run", scenario(**keys, leaks="check"), "--seed", 1, code=4)
    assert doubt_rows.REMEDIES["unchecked-leaks"] in said
    without_ptrace("run", scenario(**keys), "--seed", 1)
    shared = scenario(exporters=[{"id": "mine", "path": str(plugin)}], leaks="check")
    said = without_ptrace("run", shared, "--seed", 1, code=4)
    assert doubt_rows.REMEDIES["unchecked-leaks"] in said
    write_inputs("corpus/a")
    assert "--leaks ignore" in without_ptrace("fuzz", plugin, "--replay", "corpus", code=4)
    without_ptrace("fuzz", plugin, "--replay", "corpus", "--leaks", "ignore")


def card(*words, code=0, **keys):
    options = "--only", "scenario-tiny", "-j1", "--no-code-coverage", "--scenario", scenario(**keys)
    return " ".join(waggle("test", "recorder", *options, *words, code=code).stdout.split())


def test_a_card_has_the_gaps_of_the_users_scenario():
    assert "remove `contract`" in card(contract="strictConfiguration", code=4)
    card(faults=[KILL | {"target": {"followerOf": 1}}], code=4)
    card()


@pytest.mark.slow
def test_a_card_needs_only_the_checks_of_its_cases(folder):
    sink = {"contents": f"cat {folder}/lines", "state": f"sort -u {folder}/lines"}
    words = "--only", "steady", "-j1", "--no-code-coverage"
    said = waggle("test", scenario(**lines(sink, file=f"{folder}/lines")), *words).stdout
    assert "needs an empty sink" in " ".join(said.split())
    waggle("test", "recorder", *words)


def stored(*changes, code=0):
    """The report of a passing sweep with a change to each of its runs."""
    run("--seeds", len(changes), "--out", "out")
    results = json.loads(Path("out/results.json").read_text())
    results["runs"] = [own | change for own, change in zip(results["runs"], changes, strict=True)]
    Path("results.json").write_text(json.dumps(results))
    waggle("report", "results.json", "--out", "-", code=code)


def skipped(code, check="sink-state"):
    entry = {"check": check, "code": code, "exporter": "mine", "reason": "why", "count": 1}
    return {"not_checked": [entry]}


TOLERATED = {
    "violations": [
        {"invariant": "sink-duplicates", "blame": "plugin", "message": "m", "tolerated": "known"}
    ]
}
STORED = {
    "in one run": (0, skipped("state-varies"), {}),
    "for two reasons": (4, skipped("state-varies"), skipped("state-not-compared")),
    "a sign of a defect": (4, skipped("loss-without-reference", "ack-soundness"), {}),
    "beside a tolerated violation": (4, skipped("state-varies") | TOLERATED),
    "an unknown sender": (0, skipped("unknown-origin", "backup-cut")),
    "without a code": (0, skipped(None, "liveness")),
    "known by its check": (4, skipped(None, "sink-experiments")),
    "an unknown warning": (4, {"warnings": [{"kind": "new", "subject": "", "message": "m"}]}),
}


@pytest.mark.parametrize("name", STORED)
def test_the_runs_of_a_sweep_decide_together(name):
    code, *changes = STORED[name]
    stored(*changes, code=code)


def test_an_audit_claims_only_what_its_files_show():
    dump("log.ndjson", range(1, 9), 1, index=1, term=1, value={})
    dump("sink.ndjson", range(1, 9), 1, value={})
    records = map(json.loads, Path("sink.ndjson").read_text().splitlines())
    hits = [{"_index": "a", "_id": f"1-{each['position']}", "_source": each} for each in records]
    Path("hits.json").write_text(json.dumps({"hits": {"hits": hits}}))
    for files, last_words in (
        (["hits.json"], "; only the log can rule out losses"),
        (["log.ndjson"], "; no sink was checked"),
        (["sink.ndjson", "log.ndjson"], ""),
    ):
        assert waggle("audit", *files).stdout.endswith(f": no defect found{last_words}\n")


def test_diff_needs_a_common_scenario_without_errors():
    run("--seed", 1, "--out", "a")
    waggle("diff", "a", "a")
    results = json.loads(Path("a/results.json").read_text())
    Path("empty.json").write_text(json.dumps(results | {"runs": []}))
    waggle("diff", "empty.json", "a", code=4)
    results["runs"][0] |= {"verdict": "error", "error": "the machine ended it"}
    Path("broken.json").write_text(json.dumps(results))
    waggle("diff", "broken.json", "broken.json", code=4)


def test_a_shard_keeps_the_names_of_its_doubts_and_an_older_one_their_weight():
    card("--shard", "1/1", "--out", "shards/1", contract="strictConfiguration")
    waggle("merge", "shards", "--out", "named", code=4)
    (file,) = (each for each in Path("shards/1").glob("*json") if '"accepted"' in each.read_text())
    stored_now = file.read_text()
    for is_gap, code in ("true", 4), ("false", 0):
        text, count = re.subn(r'"name": ?"contract-unchecked"', f'"gap": {is_gap}', stored_now)
        assert count == 1
        file.write_text(text)
        waggle("merge", "shards", "--out", is_gap, code=code)
