"""The memory of a sweep hardly grows with its seeds, and its results are read as a stream."""

import json
import os
import resource
from pathlib import Path

import bench_sweeps
import pytest
from built import WAGGLE

pytestmark = pytest.mark.no_extra_runs

RECORDERS = [{"id": name, "type": "recorder"} for name in "abcdef"]
LIMIT = {"that": "figure", "name": "timeWithoutLeader", "max": "3500ms"}


def sweep_file(partitions=1, exporters=RECORDERS[:1], **keys):
    file = Path("sweep.yaml").resolve()
    file.write_text(json.dumps(bench_sweeps.scenario(partitions, exporters) | keys))
    return file


@pytest.mark.slow
@pytest.mark.parametrize(
    ("partitions", "exporters", "keys", "seeds"),
    [(8, RECORDERS, {}, 15), (1, [bench_sweeps.EARLY], {"expect": [LIMIT]}, 40)],
    ids=["passing", "failing"],
)
@pytest.mark.costly
def test_ten_times_the_seeds_need_little_more_memory(partitions, exporters, keys, seeds):
    """The additional results have about 6 MiB, which one loop without wg_run_read brings back."""
    if b"__asan_report_load" in WAGGLE.read_bytes():
        pytest.skip("platform: sanitized builds do not reuse memory")
    file = sweep_file(partitions, exporters, **keys)
    few, many = (bench_sweeps.peaks_of(str(WAGGLE), file, count) for count in (seeds, 10 * seeds))
    assert Path(f"{10 * seeds}/results.ndjson").stat().st_size > 5 << 20
    assert {name: (few[name], peak) for name, peak in many.items() if peak > few[name] + 3} == {}


@pytest.mark.slow
def test_shards_are_read_in_the_order_of_the_file(waggle):
    """Their runs interleave. Without a second move, each of hundreds of passes would jump."""
    file = sweep_file(8, RECORDERS[:2])
    waggle("run", file, "--seeds", 100, "--out", "whole")
    for shard in range(1, 21):
        waggle("run", file, "--seeds", 100, "--shard", f"{shard}/20", "--out", f"shards/{shard}")

    def page_faults(source):
        before = resource.getrusage(resource.RUSAGE_CHILDREN).ru_minflt
        waggle("merge", source, "--out", "merged")
        return resource.getrusage(resource.RUSAGE_CHILDREN).ru_minflt - before

    assert page_faults("shards") < 1.3 * page_faults("whole")


@pytest.fixture
def results(waggle):
    waggle("run", sweep_file(), "--seeds", 12, "--out", "out")
    return Path("out/results.json").read_text()


@pytest.mark.slow
def test_the_streamed_json_has_the_layout_of_one_document(waggle, results):
    printed = waggle("merge", "out", "--out", "merged", "--format", "json").stdout
    for text in results, printed, Path("out/timing.json").read_text():
        assert text == json.dumps(json.loads(text), indent=2, ensure_ascii=False) + "\n"
    assert len(json.loads(printed)["timing"]["runs"]) == 12


@pytest.mark.slow
def test_results_stay_in_memory_without_room_for_a_scratch_file(waggle, results):
    def limit():
        resource.setrlimit(resource.RLIMIT_FSIZE, (70_000, 70_000))

    command = ("diff", "out", "out/results.ndjson", "--format", "json")
    usual = waggle(*command).stdout
    assert json.loads(usual)["runs"]["same"] == 12
    assert waggle(*command, preexec_fn=limit).stdout == usual
    os.environ["WAGGLE_SCRATCH"] = "missing"
    assert waggle(*command).stdout == usual


@pytest.mark.slow
@pytest.mark.parametrize(
    "damage",
    [
        ('"events"', "events", 0, "string or '}' expected"),
        ('"events"', "events", 7, "string or '}' expected"),
        ('"events"', '"seed"', 7, "duplicate object key"),
        ('"events": ', '"events": 0', 11, "invalid token"),
        ('"summary"', '"runs"', 0, "duplicate object key"),
        ('"summary": ', '"summary" ', 0, "':' expected"),
        ('"version": ', '"schema": ', 0, "duplicate object key"),
        ('    {\n      "scenario"', '    ],{\n      "scenario"', 7, "unexpected token"),
        ('    {\n      "scenario"', '    ,{\n      "scenario"', 7, "unexpected token"),
    ],
)
def test_damage_is_named_with_its_line(waggle, results, damage):
    old, new, which, problem = damage
    before = old.join(results.split(old)[: which + 1])
    Path("damaged.json").write_text(before + new + results[len(before) + len(old) :])
    line = before.count("\n") + 1
    said = waggle("report", "damaged.json", code=2).stderr
    assert f"damaged.json:{line}: {problem}" in said


def test_damage_after_several_long_lists_is_named_with_its_line(waggle, results):
    printed = waggle("merge", "out", "--out", "merged", "--format", "json").stdout
    before, _, after = printed.rpartition('"wall_ns"')
    Path("damaged.json").write_text(f'{before}"seed"{after}')
    line = before.count("\n") + 1
    assert f":{line}: duplicate object key" in waggle("report", "damaged.json", code=2).stderr


def test_a_wrong_run_and_a_cut_are_named(waggle, results):
    whole = json.loads(results)
    del whole["runs"][5]["hash"]
    Path("wrong.json").write_text(json.dumps(whole))
    assert "runs[5] is not a run" in waggle("report", "wrong.json", code=2).stderr
    lines = results.splitlines()[:3000]
    Path("cut.json").write_text("\n".join(lines))
    assert "cut.json:3000: " in waggle("report", "cut.json", code=2).stderr
