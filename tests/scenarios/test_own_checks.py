"""Limits on an exporter's counters, `seeds: some`, and `assert` on simulated sinks."""

import json
import os
import random
from pathlib import Path

import built
import cases
import commands
import pytest

pytestmark = [pytest.mark.details, pytest.mark.no_extra_runs]

HERE = Path(__file__).parent
OUTAGE = {"at": "1s", "fault": "sink.down", "for": "1s"}


@pytest.fixture(scope="module")
def programs(tmp_path_factory):
    place = tmp_path_factory.mktemp("programs")
    include = f"-I{built.ROOT / 'engine/include'}"
    build = ["cc", "-shared", "-fPIC", include, HERE / "counting.c", "-o"]
    commands.must(*build, place / "mine.so")
    commands.must(*build, place / "elsewhere.so", "-DELSEWHERE")
    commands.must("cc", HERE / "check_documents.c", "-lcmocka", "-o", place / "check")
    return place


def own_scenario(programs, sink=None, path="own.yaml", **keys):
    exporter = {"id": "mine", "path": str(programs / "mine.so"), **({"sink": sink} if sink else {})}
    scenario = {
        "name": "own",
        "workload": [{"process": "one-task", "rate": "2/s", "until": "3s"}],
        "exporters": [exporter],
        "verify": "brief",
        **keys,
    }
    commands.write_scenario(scenario, path, small=False)


def messages(waggle, code):
    done = waggle("run", "own.yaml", "--seed", 1, "--format", "json", code=code)
    return [each["message"] for each in json.loads(done.stdout)["runs"][0]["violations"]]


@pytest.mark.slow
@pytest.mark.finds_causes
def test_a_cause_keeps_the_name_of_a_counter(waggle, programs):
    own_scenario(
        programs, expect=[{"that": "metric", "name": "retries", "max": 0}], faults=[OUTAGE]
    )
    waggle("run", "own.yaml", "--seed", 1, "--why", "--out", "out", code=1)
    stored = json.loads(Path("out/why.json").read_text())
    stored["why"][0]["value"] = 1
    Path("out/why.json").write_text(json.dumps(stored))
    assert "1 retries" in waggle("report", "out", "--out", "-", code=1).stdout


@pytest.mark.slow
def test_a_counter_that_must_stay_zero(waggle, programs):
    never = [{"that": "metric", "name": "retries", "max": 0}]
    own_scenario(programs, expect=never)
    assert not messages(waggle, 0)
    own_scenario(programs, expect=never, faults=[OUTAGE])
    assert 'retries of exporter "mine" is' in messages(waggle, 1)[0]
    own_scenario(programs, expect=[{"that": "metric", "name": "retrys", "max": 0}])
    said = " ".join(waggle("run", "own.yaml", "--seed", 1, code=4).stdout.split())
    assert "retrys was never reported, only retries" in said
    own_scenario(programs, expect=[{"that": "metric", "name": "retrys", "min": 1}])
    assert "retrys was never reported, only retries" in messages(waggle, 1)[0]


@pytest.mark.slow
def test_something_that_no_run_meets_fails_only_the_whole_sweep(waggle, programs):
    own_scenario(
        programs, expect=[{"that": "metric", "name": "retries", "min": 1, "seeds": "some"}]
    )
    said = waggle("run", "own.yaml", "--seeds", 2, "--junit", "junit.xml", code=1).stdout
    assert "FAILED" in said
    assert "no run met expectation 1 (retries)" in said
    assert "<failure" in Path("junit.xml").read_text("utf-8")
    assert "not met" in waggle("replay", "own.yaml", "--seed", 1).stdout
    for shard in (1, 2):
        waggle("run", "own.yaml", "--seeds", 4, "--shard", f"{shard}/2", "--out", f"s/{shard}")
    assert "no run met" in waggle("merge", "s", "--out", "merged", code=1).stdout


@pytest.mark.slow
def test_one_run_in_one_shard_is_enough(waggle, programs):
    own_scenario(
        programs,
        faults=[{"at": "1s", "fault": "broker.kill", "target": "random", "for": "1s"}],
        expect=[{"that": "reached", "event": "role.leader", "seeds": "some"}],
    )
    for shard in (1, 2):
        waggle("run", "own.yaml", "--seeds", 12, "--shard", f"{shard}/2", "--out", f"s/{shard}")
    runs = json.loads(waggle("merge", "s", "--out", "m", "--format", "json").stdout)["runs"]
    assert {run["limits"][0]["value"] for run in runs} == {0, 1}
    assert "seeds: some" in Path("m/scenarios/own.yaml").read_text("utf-8")


@pytest.mark.slow
@pytest.mark.parametrize("service", [None, "table"])
def test_an_assertion_reads_a_simulated_sink(waggle, programs, service):
    """The command is inherited, and so it runs beside its own file."""
    sink = {"assert": 'cp "$WAGGLE_DOCUMENTS" documents; cp "$WAGGLE_RECORDS" records'}
    keys = {"services": [{"id": "db", "type": service}]} if service else {}
    Path("team").mkdir()
    own_scenario(
        programs, {**sink, **({"service": "db"} if service else {})}, "team/base.yaml", **keys
    )
    Path("own.yaml").write_text(
        "{ apiVersion: waggle/v1alpha1, name: own, extends: team/base.yaml }", encoding="utf-8"
    )
    assert not messages(waggle, 0)
    documents, records = (
        [json.loads(line) for line in Path("team", name).read_text("utf-8").splitlines()]
        for name in ("documents", "records")
    )
    assert len(records) > 20
    assert [each["document"] for each in documents] == records


@pytest.mark.slow
@pytest.mark.parametrize("prefix", ["", "CMOCKA_MESSAGE_OUTPUT=TAP "])
def test_each_failed_cmocka_test_is_a_finding(waggle, programs, prefix):
    own_scenario(programs, {"assert": f"{prefix}{programs / 'check'}"})
    first, second = messages(waggle, 1)
    assert "is_empty: first_byte() == EOF (check_documents.c:" in first
    assert "has_a_message" in second
    assert prefix or "the sink has documents" in second


@pytest.mark.slow
@pytest.mark.parametrize("output", ["XML", "SUBUNIT"])
def test_cmocka_fails_in_any_format_whatever_the_exit_code(waggle, programs, output):
    own_scenario(
        programs, {"assert": f"CMOCKA_MESSAGE_OUTPUT={output} {programs / 'check'} || true"}
    )
    first, second = messages(waggle, 1)
    assert "is_empty: first_byte() == EOF (check_documents.c:" in first
    assert "has_a_message" in second


@pytest.mark.slow
def test_inherited_variables_do_not_hide_failed_assertions(waggle, programs):
    os.environ.update(CMOCKA_MESSAGE_OUTPUT="XML", CMOCKA_XML_FILE="own.xml", PYTHONOPTIMIZE="1")
    own_scenario(programs, {"assert": f"{programs / 'check'} || true"})
    assert len(messages(waggle, 1)) == 2 and not Path("own.xml").exists()
    own_scenario(programs, {"assert": "python3 -Sc 'assert False' || echo FAIL: totals"})
    assert "totals" in messages(waggle, 1)[0]


@pytest.mark.slow
def test_tap_fails_whatever_the_exit_code_but_not_for_todo(waggle, programs):
    own_scenario(programs, {"assert": "echo 'not ok 1 - later # TODO'; echo 'ok 2'; echo 1..2"})
    assert not messages(waggle, 0)
    own_scenario(programs, {"assert": "echo 'not ok 1 - totals'; echo '# 3 is not 4'"})
    assert "totals: 3 is not 4" in messages(waggle, 1)[0]


def drawn_tap(rng, path=""):
    """The lines of a document with subtests, its failures, and whether a test passed."""
    lines, failed, has_passed = [], [], False
    count = rng.randint(1, 4)
    for number, letter in enumerate("abcd"[:count], 1):
        name, directive = f"{path}{letter}", rng.choice(["", "", " # TODO", " # skip not now"])
        is_ok = passes = rng.random() < 0.8
        inner = []
        if len(path) < 2 and rng.random() < 0.4:
            subtest, inner, passes = drawn_tap(rng, name)
            lines += [f"# Subtest: {name}", "", *(f"    {line}" for line in subtest)]
            passes = passes and not directive
        result = "ok" if is_ok else "not ok"
        lines.append(f"{result} {number}{rng.choice([' ', ' - '])}{name}{directive}")
        lines += rng.choice([[], ["", "not okay"], ["  ---", "  not ok 9", "  1..9", "  ..."]])
        failed += [] if directive else inner + [name] * (not is_ok)
        has_passed |= passes and "skip" not in directive
    lines.insert(rng.choice([0, len(lines)]), f"1..{count}")
    return lines, failed, has_passed


@pytest.mark.slow
@pytest.mark.parametrize("seed", range(300 if cases.CAMPAIGN else 8))
def test_drawn_tap_gets_the_result_of_its_structure(waggle, programs, seed):
    rng = random.Random(seed)
    lines, failed, has_passed = drawn_tap(rng)
    lines.insert(0, "TAP version 14")
    Path("tap").write_text(rng.choice(["\n", "\r\n"]).join(lines), encoding="utf-8")
    own_scenario(programs, {"assert": "cat tap"})
    if failed:
        found = [message.split(": ")[1] for message in messages(waggle, 1)]
        assert sorted(found) == sorted(failed)
        return
    waggle("run", "own.yaml", "--seed", 1, "--require-complete", code=0 if has_passed else 1)
    lines.remove(rng.choice([line for line in lines if line.startswith(("1..", "ok"))]))
    Path("tap").write_text("\n".join(lines), encoding="utf-8")
    done = waggle("run", "own.yaml", "--seed", 1, code=None)
    assert done.returncode in (1, 2)


@pytest.mark.slow
@pytest.mark.parametrize(
    "output",
    [
        "1..0 # SKIP no database\n",
        "1..1\nnot ok 1 # SKIP a\n",
        "    ok 1 # SKIP\n    1..1\nok 1 - group\n1..1\n",
        "[==========] Running 1 test(s).\n[ RUN      ] a\n[  SKIPPED ] a\n",
        "[==========] Running 0 test(s).\n[  PASSED  ] 0 test(s).\n",
    ],
)
def test_assertions_that_skip_every_test_are_not_checked(waggle, programs, output):
    Path("output").write_text(output, encoding="utf-8")
    own_scenario(programs, {"assert": "cat output"})
    assert "skipped all" in waggle("run", "own.yaml", "--seed", 1, code=4).stdout
    waggle("run", "own.yaml", "--seed", 1, "--require-complete", code=1)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("output", "problem"),
    [
        ("1..3\nok 1\nok 2\n", "fewer tests than its plan"),
        ("1..1\nok 1\nok 2\n", "more tests than its plan"),
        ("TAP version 13\nok 1 - connected\n", "has no plan"),
        ("ok 1 - connected\n", "has no plan"),
        ("1..2\nok 1\nok 1\n", "repeats or omits"),
        ("1..2\n    ok 1\n    ok 2\nok 1\n", "has no plan"),
        ("1..2\nok 1\n    ok 1\n    1..1\n", "fewer tests than its plan"),
        ("ok\n", None),
        ("ok 12 rows\n", None),
        ("1..1\nok 1\n1..2\nok 1\nok 2\nok 1\n1..1\n", None),
        ("1..2\nok 1\nnot ok 2 # TODO {\n    not ok 1\n    1..1\n}\n", None),
        ("ok 1\nBail out! no table\n", "Bail out!"),
        ("[ RUN      ] a\n[  FAILED  ] a\n", "it may have crashed"),
        ("[ RUN      ] a\n[       OK ] a\n[ RUN      ] b\n", "has not finished"),
        ("1..3\nok 1\nnot ok 2 # SKIP b\nnot ok 3 - c # ToDo\n", None),
        ("[ RUN      ] a\n[       OK ] a\n[ RUN      ] b\n[  SKIPPED ] b\n", None),
    ],
)
def test_unfinished_tests_do_not_pass_with_exit_code_zero(waggle, programs, output, problem):
    Path("output").write_text(output, encoding="utf-8")
    own_scenario(programs, {"assert": "cat output"})
    done = waggle("run", "own.yaml", "--seed", 1, code=2 if problem else 0)
    assert not problem or problem in done.stdout + done.stderr


@pytest.mark.slow
def test_only_never_counts_the_load_after_healing(waggle, programs):
    limits = [{"that": "metric", "name": "records", **bound} for bound in ({"min": 1}, {"max": 0})]
    own_scenario(programs, expect=limits, verify="full", cluster={"preset": "small"})
    done = waggle("run", "own.yaml", "--seed", 1, "--format", "json", code=1)
    run = json.loads(done.stdout)["runs"][0]
    measured, whole = (limit["value"] for limit in run["limits"])
    assert 20 < measured < whole == run["counters"]["metric.mine.records"]


COPY = {"assert": 'cp "$WAGGLE_DOCUMENTS" documents'}


def documents():
    return [json.loads(line) for line in Path("documents").read_text("utf-8").splitlines()]


def test_an_assertion_checks_a_built_in_exporter(waggle, programs):
    sink = {"assert": f"{COPY['assert']}; echo FAIL: on purpose"}
    own_scenario(programs, exporters=[{"id": "a", "type": "recorder", "sink": sink}])
    refused = waggle("run", "own.yaml", "--seed", 1, "--no-foreign-code", code=5)
    assert "`sink.assert` is rejected" in refused.stderr
    assert not Path("documents").exists()
    waggle("run", "own.yaml", "--seed", 1, "--out", "out", code=1)
    assert [each["position"] for each in documents()][:20] == list(range(1, 21))
    replay = ["out/scenarios/own.yaml", "--seed", 1, "--answers", "out/runs/own/1/answers.bin"]
    assert "on purpose" in waggle("replay", *replay, code=1).stdout


def test_an_assertion_reads_the_other_documents_of_a_search_engine(waggle, programs):
    exporter = {"id": "a", "type": "camunda", "sink": {"service": "es", **COPY}}
    own_scenario(programs, exporters=[exporter], services=[{"id": "es", "type": "search"}])
    assert not messages(waggle, 0)
    instances = [
        each
        for each in documents()
        if "list-view" in each.get("index", "") and each["document"].get("state") == "COMPLETED"
    ]
    assert len(instances) >= 5
    assert all(each["id"] == str(each["document"]["key"]) for each in instances)


def test_no_assertion_runs_against_storage_that_was_not_emptied(waggle, programs):
    exporter = {"id": "a", "path": str(programs / "elsewhere.so")}
    own_scenario(programs, exporters=[{**exporter, "sink": {"assert": "touch ran; echo FAIL"}}])
    done = waggle("run", "own.yaml", "--seed", 1, code=2)
    assert "`assert` needs an empty sink" in done.stdout + done.stderr
    assert not Path("ran").exists()
    own_storage = 'echo "${run.id} ${WAGGLE_DOCUMENTS-unset}" > ran'
    own_scenario(programs, exporters=[{**exporter, "sink": {"assert": own_storage}}])
    assert not messages(waggle, 0)
    assert Path("ran").read_text("utf-8").endswith(" unset\n")


def test_each_value_of_a_variation_must_meet_it_in_some_run(waggle, programs):
    sometimes = {"that": "metric", "name": "retries", "min": 1, "seeds": "some"}
    own_scenario(programs, expect=[sometimes], faults=[OUTAGE])
    waggle("run", "own.yaml", "--seeds", 1, "--vary", "expect[0].min=1,1000000", code=1)
    waggle("run", "own.yaml", "--seeds", 1, "--vary", "expect[0].min=0,1")


def test_the_default_sink_lists_each_copy_of_a_record(waggle, programs):
    kill = {"at": "2s", "fault": "broker.kill", "target": {"leaderOf": 1}, "for": "1s"}
    twice = {"that": "records", "figure": "storedTwice", "min": 1}
    own_scenario(programs, COPY, faults=[kill], expect=[twice])
    done = waggle("run", "own.yaml", "--seed", 1, "--format", "json")
    positions = [each["position"] for each in documents()]
    repeated = json.loads(done.stdout)["runs"][0]["limits"][0]["value"]
    assert len(positions) - len(set(positions)) == repeated


def test_the_files_of_the_ndjson_exporter_are_not_asserted(waggle, programs):
    own_scenario(programs, exporters=[{"id": "a", "type": "ndjson", "sink": COPY}])
    assert "cannot read the files" in waggle("check", "own.yaml", code=2).stderr
