"""Waggle replaces only its own, unchanged files, and a failed start leaves no earlier report."""

import os
from pathlib import Path

import pytest
from built import WAGGLE
from commands import execute

pytestmark = pytest.mark.no_extra_runs

SCENARIO = """apiVersion: waggle/v1alpha1
name: mine
verify: brief
cluster: { brokers: 1, replicationFactor: 1 }
workload: [{ process: one-task, rate: 1/s, until: 2s }]
exporters: [{ id: all, type: recorder }]
"""
FAILING = "expect: [{ that: figure, name: committed, max: 1 }]\n"
RUN = ("run", "mine.yaml", "--seed", 1, "--out", "out")
CARD = ("test", "recorder", "--only", "steady", "--out", "out")
LIST = Path("out/.waggle-checksums")


@pytest.fixture(autouse=True)
def scenario(folder):
    Path("mine.yaml").write_text(SCENARIO)


def files(folder="out"):
    return {path for path in Path(folder).rglob("*") if path.is_file()}


def test_a_file_that_is_added_later_stays(waggle):
    waggle(*CARD)
    mine = Path("out/sink-down.yaml")
    mine.write_text("# mine\n")
    waggle(*CARD)
    said = waggle("test", "recorder", "--only", "sink-down", "--out", "out", code=2).stderr
    assert "out/sink-down.yaml, which is not" in said
    assert mine.read_text() == "# mine\n"


@pytest.mark.finds_causes
@pytest.mark.shrinks_and_repeats
def test_each_file_of_a_failed_run_is_protected_once_it_has_changed(waggle):
    Path("mine.yaml").write_text(SCENARIO + FAILING)
    waggle(*RUN, code=1)
    written = files() - {LIST}
    assert written == {Path("out", line[17:]) for line in LIST.read_text().splitlines()}
    for name in "scenarios/mine.yaml", "runs/mine/1/story.json":
        path = Path("out", name)
        before = path.read_text()
        path.write_text(before + " ")
        assert f"{path}, which has changed" in waggle(*RUN, code=2).stderr
        assert path.read_text() == before + " "
        path.write_text(before)


def test_files_behind_a_linked_folder_are_protected_too(waggle):
    Path("mine.yaml").write_text(SCENARIO + FAILING)
    waggle(*RUN, code=1)
    Path("out/runs/mine").rename("elsewhere")
    Path("out/runs/mine").symlink_to("../../elsewhere")
    waggle(*RUN, code=1)
    story = Path("elsewhere/1/story.json")
    story.write_text("mine")
    assert "story.json, which has changed" in waggle(*RUN, code=2).stderr
    assert story.read_text() == "mine"


def test_notes_beside_waggles_files_stay_and_do_not_stop_it(waggle):
    swarm = ("swarm", "--seeds", "1..1", "--out", "out")
    waggle(*swarm, "--timelines", "all")
    [run] = Path("out/runs").glob("*/*")
    notes = [run / "notes.txt", Path("out/notes.txt")]
    for path in notes:
        path.write_text("mine")
    waggle(*swarm)
    assert list(run.iterdir()) == notes[:1]
    assert [path.read_text() for path in notes] == ["mine", "mine"]


@pytest.mark.parametrize("command", [RUN, CARD])
def test_a_folder_without_a_list_is_used_again(waggle, command):
    """As one of 0.8.0, or an artifact without its hidden files."""
    waggle(*command)
    LIST.unlink()
    Path("out/failover.yaml").write_text("# mine\n")
    for _ in range(2):
        waggle(*command)
    waggle("test", "recorder", "--only", "failover", "--out", "out", code=2)
    assert Path("out/failover.yaml").read_text() == "# mine\n"


def test_a_shared_folder_of_an_earlier_release_is_used_again(waggle):
    waggle(*CARD)
    LIST.unlink()
    Path("out/.waggle-files").write_text(".waggle-files\ntarget.yaml\nsteady.yaml\n")
    Path("out/failover.yaml").write_text(SCENARIO.replace("mine", "failover"))
    waggle(*CARD)
    waggle("test", "recorder", "--only", "failover", "--out", "out", code=2)


def test_the_files_of_a_killed_command_are_replaced(waggle):
    waggle(*RUN)
    LIST.write_text("".join(f"{'-' * 16}{line[16:]}\n" for line in LIST.read_text().splitlines()))
    Path("out/results.ndjson").write_text("{")
    Path("out/.waggle-lock").touch()
    waggle(*RUN)
    assert not Path("out/.waggle-lock").exists()


def test_a_named_report_is_replaced_and_does_not_block_the_folder(waggle):
    os.mkdir("out")
    for name in "junit.xml", "report.html":
        Path("out", name).write_text("edited")
    waggle(*RUN, "--junit", "out/junit.xml", "--reporter", "html=./out/report.html")
    assert "<testsuites" in Path("out/junit.xml").read_text()
    for words in (), ("--out", "out/report.html"):
        waggle("report", "out", *words)
        waggle(*RUN)


@pytest.mark.parametrize("mistake", ["scenario", "option"])
def test_a_failed_start_removes_the_named_reports(waggle, mistake):
    kinds = ("junit", "json", "md", "csv", "html")
    reporters = [word for kind in kinds for word in ("--reporter", f"{kind}=reports/{kind}")]
    waggle(*RUN, *reporters)
    waggle(*RUN, *reporters, "--help")
    assert len(files("reports")) == len(kinds)
    Path("mine.yaml").write_text("name: [" if mistake == "scenario" else SCENARIO)
    waggle(*RUN, *["--unknown"] * (mistake == "option"), *reporters, code=2)
    assert files("reports") == set()


@pytest.mark.parametrize(
    ("command", "invalid", "names"),
    [
        (RUN, ("run", "bad.yaml"), ["results.json", "results.ndjson", "waggle-run.json"]),
        (CARD, ("test", "bad.yaml"), ["card.html", "card-summary.txt"]),
    ],
)
def test_an_invalid_scenario_sets_the_earlier_results_aside(waggle, command, invalid, names):
    waggle(*command)
    earlier = {name: Path("out", name).read_bytes() for name in names}
    Path("bad.yaml").write_text("name: [")
    assert "out/*.previous" in waggle(*invalid, "--out", "out", code=2).stderr
    waggle(*invalid, "--out", "out", code=2)
    for name in names:
        assert not Path("out", name).exists()
        assert Path("out", f"{name}.previous").read_bytes() == earlier[name]

    assert "previous" not in waggle(*command).stderr
    assert not list(Path("out").glob("*.previous"))


def test_results_are_not_set_aside_over_a_file_of_the_user(waggle):
    waggle(*RUN)
    earlier = Path("out/results.json").read_text()
    Path("out/results.json.previous").write_text("mine")
    waggle("run", "missing.yaml", "--out", "out", code=2)
    assert Path("out/results.json.previous-2").read_text() == earlier
    waggle(*RUN)
    assert Path("out/results.json.previous").read_text() == "mine"


def test_other_commands_remove_their_named_reports_too(waggle):
    Path("a.ndjson").write_text('{"partitionId":1,"position":1}\n')
    waggle(*RUN)
    for command, given, *words in (
        ("audit", "a.ndjson", "--reporter", "json=report"),
        ("merge", "out", "--junit", "report"),
        ("report", "out", "--out", "report"),
        ("fuzz", "recorder", "--runs", 1, "--junit", "report"),
    ):
        waggle(command, given, *words)
        assert Path("report").exists()
        waggle(command, "missing.yaml", *words, code=2)
        assert not Path("report").exists(), command


def test_a_shard_that_fails_to_start_cannot_be_merged(waggle):
    waggle(*RUN)
    waggle("merge", "out", "--out", "merged")
    Path("mine.yaml").write_text("name: [")
    waggle(*RUN, code=2)
    waggle("merge", "out", "--out", "merged", code=2)
    assert not Path("out/results.json").exists() and not Path("merged/results.json").exists()


@pytest.mark.parametrize("name", ["waggle-run.json", "timing.json"])
def test_a_report_that_is_refused_removes_no_file_of_a_shard(waggle, name):
    waggle(*RUN)
    before = files()
    waggle("merge", "out", "--reporter", f"json=out/{name}", code=2)
    assert files() == before


@pytest.mark.parametrize("command", [RUN, CARD])
def test_a_list_that_a_full_disk_left_empty_counts_as_missing(waggle, command):
    waggle(*command)
    LIST.write_text("")
    waggle(*command)


def test_a_folder_is_recognised_after_a_failed_start_that_left_no_list(waggle):
    waggle(*RUN)
    waggle("run", "missing.yaml", "--out", "out", code=2)
    LIST.unlink()
    waggle(*RUN)


def test_a_claim_that_does_not_fit_leaves_the_folder_usable(waggle):
    waggle(*RUN)
    LIST.unlink()
    script = 'trap "" XFSZ; exec prlimit --fsize=30 "$@"'
    done = execute("sh", "-c", script, "sh", WAGGLE, "report", "out", code=3)
    assert "cannot write to out" in done.stderr
    waggle(*RUN)
