"""The table of verdicts: each set-up with a known result, on every path that leads to a verdict.

Without any strict option, exit code and JUnit file tell a pass, a failure and a gap apart."""

import contextlib
import re
import shutil
from pathlib import Path

import built
import pytest
import toolchain
import verdict_paths as paths
from commands import must
from correct_exporters import compile_plugin, libfuzzer_flags
from junit_launcher import Project
from verdict_rows import FAILS, PASSES, ROWS, SQLITE, Row

pytestmark = pytest.mark.slow

HERE = Path(__file__).resolve().parent
# The columns of each command.
COLUMNS = {
    "run": [paths.run, paths.resume, paths.vary],
    "merge": [paths.merge],
    "report": [paths.report],
    "diff": [paths.diff],
    "replay": [paths.replay],
    "swarm": [paths.swarm],
    "test": [paths.card, paths.junit],
    "fuzz": [paths.fuzz, paths.fuzz_replay],
    "live-api": [paths.live_api, paths.harness, paths.seeded_harness],
}
WITHOUT_COLUMN = {
    "plugin": "`info` and `approve` give no verdict of their own",
    "shrink": "it starts from a failure, and never reports a pass",
    "capacity": "it estimates sizes with simulated exporters",
    "audit record journal backup restore": "they read files of a real cluster, and run nothing",
    "init check list explain schema doctor version completion help": "they run no scenario",
}
TEST_PROGRAMS = [paths.harness, paths.seeded_harness, paths.junit]  # any problem gives them code 1
ONE_RUN = [paths.replay, paths.live_api, paths.harness, paths.seeded_harness]
DRAW_THEIR_FAULTS = [paths.swarm, paths.fuzz, paths.fuzz_replay]
ONE_EXPORTER = [paths.card, paths.junit, paths.fuzz, paths.fuzz_replay]
ABOUT_TIMING = [
    "idle-fault",
    "fault-hits-sometimes",
    "endless-pause",
    "endless-upgrade-pause",
    "token-load",
    "late-nemesis",
    "burst-never-due",
]


def reason_to_skip(name, path):
    """Why the cell does not apply, or None."""
    row = ROWS[name]
    if row.must_compare and path not in (paths.vary, paths.diff):
        return "it needs two configurations"
    if name == "fault-hits-sometimes" and path in ONE_RUN:
        return "in a single run, a fault either hits or is idle"
    if name in ABOUT_TIMING and path in DRAW_THEIR_FAULTS:
        return "it does not use the faults, steps or bursts of a scenario"
    if row.neighbour and path in ONE_EXPORTER:
        return "it tests one exporter alone"
    if row.neighbour and row.keys and path is paths.swarm:
        return "it takes only the exporters and processes of a scenario"
    if ("workload" in row.keys or row.is_empty) and path in (paths.fuzz, paths.swarm):
        return "it draws its own load"
    if "workload" in row.keys and path is paths.fuzz_replay:
        return "an input without records is a valid test of `open` and `close`"
    if (row.exporter or "sink" in row.neighbour) and path is paths.replay:
        return "an exporter with a named sink needs a recording, which only a failure has"
    if name in ("leaks", "expected-failure") and path is paths.swarm:
        return "it takes only the exporters and processes of a scenario"
    return None


# A campaign has every cell. CI has a pass, a failure and a gap in the columns that start a JVM or
# libFuzzer for each cell, and in the one that only repeats `harness` with seeds.
FEW_ROWS = ("narrow-filter", "stalls", "unused-sink")
ROWS_IN_CI = dict.fromkeys((paths.junit, paths.fuzz, paths.seeded_harness), FEW_ROWS)
# These rows spend their time on learning a database or in LeakSanitizer. In the other columns, CI
# has the database of `unused-database`, and the neighbours and failures of further rows.
ONE_SWEEP = [paths.run, paths.resume, paths.report]
COLUMNS_IN_CI = {
    "loses-everything": [*ONE_SWEEP, paths.card],
    "loses-beside-idle-neighbour": ONE_SWEEP,
    "fault-hits-only-neighbour": [*ONE_SWEEP, paths.merge],
    "leaks": [*ONE_SWEEP, paths.card, paths.replay, paths.live_api],
}


def is_in_ci(name, path):
    return name in ROWS_IN_CI.get(path, [name]) and path in COLUMNS_IN_CI.get(name, [path])


CELLS = [
    pytest.param(
        name,
        path,
        id=f"{path.__name__}-{name}",
        marks=[] if is_in_ci(name, path) else [pytest.mark.campaign],
    )
    for columns in COLUMNS.values()
    for path in columns
    for name in ROWS
    if reason_to_skip(name, path) is None
]


def build_plugin(folders, compiler, *flags):
    plugin = folders.mktemp("subject") / "libsubject.so"
    return compile_plugin(compiler, str(HERE / "subject.c"), plugin, *flags, "-lsqlite3")


@pytest.fixture(scope="module")
def sweeps():
    """The folder and the Answer of each row's sweep, which several columns share."""
    return {}


@pytest.fixture(scope="module")
def plugin(tmp_path_factory):
    return build_plugin(tmp_path_factory, "cc")


@pytest.fixture(scope="module")
def fuzzed_plugin(tmp_path_factory):
    return build_plugin(tmp_path_factory, toolchain.CLANG, *libfuzzer_flags())


@pytest.fixture(scope="module")
def cmocka_test(tmp_path_factory):
    program = tmp_path_factory.mktemp("driven") / "driven"
    libraries = [built.BUILD / "packaging/libwaggle-harness.a", "-lcmocka"]
    must("cc", f"-I{built.ROOT}/exporters/harness", HERE / "driven.c", *libraries, "-o", program)
    return program


@pytest.fixture(scope="module")
def junit_project(tmp_path_factory):
    folder = tmp_path_factory.mktemp("junit")
    for kind, name in ("main", "Subject.java"), ("test", "SubjectTest.java"):
        (folder / f"src/{kind}/java/example").mkdir(parents=True)
        shutil.copy(HERE / "java" / name, folder / f"src/{kind}/java/example")
    with contextlib.closing(Project(folder, "example.SubjectTest")) as project:
        yield project


@pytest.mark.parametrize(("name", "path"), CELLS)
def test_cell(name, path, request):
    row = ROWS[name]
    answer = path(paths.SetUp(row, request.getfixturevalue))
    if row.result == PASSES:
        assert answer.code == 0 and answer.is_plain_pass and not answer.junit, answer.printed
        return
    assert not answer.is_plain_pass, answer.printed
    is_table = path in (paths.vary, paths.diff) and row.result == FAILS  # it only counts failures
    says = r"2 failed|2 of 2" if is_table else row.says
    said = " ".join(answer.printed.split())
    assert re.search(says, said) and "was removed" not in said, answer.printed
    if row.is_empty:
        assert answer.code in (1, 2, 4) and answer.junit != set(), answer.printed
    elif row.result == FAILS:
        assert answer.code == 1 and "failure" in (answer.junit or "failure"), answer.printed
        assert answer.junit != set(), answer.printed
    else:
        assert answer.code == (1 if path in TEST_PROGRAMS else 4), answer.printed
        assert answer.junit in (None, {"error"}), answer.printed


def test_require_complete_turns_a_gap_into_a_failure(request):
    """`merge` applies the option of its shards."""
    setup = paths.SetUp(ROWS["idle-fault"], request.getfixturevalue)
    answers = [paths.answer(*setup.sweep("--require-complete", "--out", "out"))]
    for shard in 1, 2:
        paths.answer(*setup.sweep("--require-complete", f"--shard={shard}/2", f"--out=s/{shard}"))
    answers.append(paths.answer("merge", "s"))
    answers.append(paths.answer("test", paths.FILE, "--scenario", paths.FILE, "--require-complete"))
    for answer in answers:
        assert (answer.code, answer.junit) == (1, {"failure"}), answer.printed
    assert paths.answer("diff", "out", "out", "--require-complete").code == 1


def test_a_fault_that_cannot_reach_the_new_sink_was_not_avoided(request):
    """The sweeps differ in several keys, whereas a row has one setting."""
    keys = {"faults": [{"at": "1s", "fault": "sink.down", "for": "2s"}]}
    for folder, exporter, code in ("before", {}, 0), ("after", SQLITE, 4):
        setup = paths.SetUp(Row(PASSES, exporter=exporter, keys=keys), request.getfixturevalue)
        assert paths.answer(*setup.sweep("--out", folder)).code == code
    answer = paths.answer("diff", "before", "after")
    assert answer.code == 4 and "sink.down hit nothing" in answer.printed, answer.printed
    assert "avoided" not in answer.printed


def test_a_failed_assertion_counts_although_no_selected_case_runs_it(plugin):
    """Only the card selects cases, so this is no row."""
    words = ["test", plugin, "--only", "leaks", "--shrink", "off", "-j1", "--assert"]
    assert paths.answer(*words, "true").is_plain_pass
    answer = paths.answer(*words, "echo FAIL: no row")
    assert answer.code == 4 and "`steady`" in answer.printed, answer.printed


def test_every_command_has_a_column_or_a_reason(waggle):
    commands = re.findall(r"(?m)^  waggle (\S+)", waggle("--help").stdout)
    assert {*commands, "help"} == {*COLUMNS, *" ".join(WITHOUT_COLUMN).split()}
