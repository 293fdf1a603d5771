"""Exit codes that need more than one set-up: unfinished commands, stored results, comparisons."""

import json
import os
import shutil
import signal
import subprocess
import time
from pathlib import Path

import built
import pytest
from commands import execute, waggle, write_scenario
from verdict_paths import answer

BAD_INPUT = 3  # the status of a run whose set-up was rejected
KILL = {"at": "1s", "fault": "broker.kill", "target": "all", "for": "1s"}
# It says when it has got a record, and never answers.
WAITING = f"""import pathlib, signal, sys
sys.path.append("{built.ROOT}/tests/kit")
import host
def respond(call):
    if "record" in call:
        pathlib.Path(sys.argv[1]).touch()
        signal.pause()
host.serve_calls(respond)
"""


def scenario(name="tiny", **keys):
    usual = {
        "cluster": {"preset": "small", "brokers": 1, "replicationFactor": 1},
        "workload": [{"process": "one-task", "rate": "5/s", "until": "4s"}],
        "exporters": [{"id": "mine", "type": "recorder"}],
        "verify": "brief",
    }
    return str(write_scenario(usual | keys, f"{name}.yaml", small=False))


def failing_scenario(name="lossy"):
    return scenario(name, expect=[{"that": "figure", "name": "exported", "max": 1}])


def as_if_killed(folder, runs):
    """Leaves what SIGKILL leaves: the plan, and a line for each run that has ended."""
    for name in "results.json", "timing.json":
        Path(folder, name).unlink()
    for name in "results.ndjson", "ledger.ndjson":
        lines = Path(folder, name).read_text().splitlines(keepends=True)
        Path(folder, name).write_text("".join(lines[:runs]))


def test_a_killed_sweep_is_incomplete():
    waggle("run", scenario(), "--seeds", 10, "--out", "whole")
    for folder, runs in ("killed", 3), ("empty", 0):
        shutil.copytree("whole", folder)
        as_if_killed(folder, runs)
    assert waggle("report", "empty", "--out", "-", code=(2, 4)).stderr
    page = waggle("report", "killed", "--out", "-", code=4).stdout
    assert "<title>INCOMPLETE" in page and "7 runs were skipped" in page.replace("\xa0", " ")
    for second in "killed", "killed/results.ndjson":
        assert "7 runs were skipped" in waggle("diff", "whole", second, code=4).stdout
    waggle("diff", "whole", "killed", "--require-complete", code=1)
    waggle("report", "whole", "--out", "-")


def test_a_killed_shard_is_incomplete():
    waggle("run", scenario(), "--seeds", 10, "--shard", "1/2", "--out", "shard")
    waggle("report", "shard", "--out", "-")
    as_if_killed("shard", 2)
    waggle("report", "shard", "--out", "-", code=4)


@pytest.mark.slow
def test_runs_that_an_option_skips_are_no_gap():
    words = ["run", scenario(), "--seeds", 1_000_000, "-j1", "--time-budget", "500ms"]
    limited = answer(*words, "--out", "out")
    assert limited.is_plain_pass and not limited.junit and "skipped" in limited.printed
    waggle("report", "out", "--out", "-")
    waggle(*words, "--require-complete", code=1)


def test_a_missing_shard_is_no_gap_if_allowed_unless_a_scenario_has_no_run():
    waggle("run", scenario(), "--seeds", 8, "--shard", "1/2", "--out", "some/1")
    waggle("merge", "some", "--allow-missing")
    waggle("merge", "some", "--allow-missing", "--require-complete", code=1)
    for shard in 1, 2:
        waggle("run", scenario(), "--seeds", 1, "--shard", f"{shard}/2", "--out", f"one/{shard}")
    answers = [answer("merge", f"one/{shard}", "--allow-missing") for shard in (1, 2)]
    assert sorted((each.code, sorted(each.junit)) for each in answers) == [(0, []), (4, ["error"])]


@pytest.mark.slow
def test_report_exits_as_the_sweep_or_card_did():
    waggle("run", failing_scenario(), "--seed", 1, "--out", "failed", code=1)
    assert "<title>FAILED" in waggle("report", "failed", "--out", "-", code=1).stdout
    for mode, code in ("none", 0), ("acks-early", 1):
        words = ["faulty", "--args", f"mode: {mode}", "--only", "steady,kill", "--shrink", "off"]
        waggle("test", *words, "--out", mode, code=code)
        waggle("report", mode, "--out", "-", code=code)


@pytest.mark.slow
def test_diff_fails_for_a_new_failing_scenario_and_passes_a_repair():
    waggle("run", scenario(), "--seeds", 2, "--out", "one")
    waggle("run", scenario(), failing_scenario(), "--seeds", 2, "--out", "broken", code=1)
    waggle("run", scenario(), scenario("lossy"), "--seeds", 2, "--out", "repaired")
    for gate in [], ["--fail-if-worse", "lost=0"]:
        printed = waggle("diff", "one", "broken", *gate, code=1).stdout
        assert printed.startswith("FAILED") and "lossy: 2 runs failed only in the second" in printed
        waggle("diff", "repaired", "broken", *gate, code=1)
        waggle("diff", "broken", "repaired", *gate)
        waggle("diff", "one", "repaired", *gate)


@pytest.mark.slow
def test_an_old_failure_hides_no_new_one_from_diff():
    limits = [{"that": "figure", "name": name, "max": 1} for name in ("exported", "committed")]
    lossy = [{"id": "mine", "type": "faulty", "args": {"mode": "acks-early", "bulk": {"size": 9}}}]
    sweeps = {
        "before": {"expect": limits[:1]},
        "renamed": {"expect": limits[:1], "exporters": [{"id": "other", "type": "recorder"}]},
        "limit": {"expect": limits},
        "invariant": {"expect": limits[:1], "exporters": lossy},
    }
    for folder, keys in sweeps.items():
        waggle("run", scenario(**keys), "--seeds", 2, "--shrink", "off", "--out", folder, code=1)
    waggle("diff", "before", "renamed")
    waggle("diff", "limit", "before")
    assert "sweep misses the limit" in waggle("diff", "before", "limit", code=1).stdout
    assert "sweep violates" in waggle("diff", "before", "invariant", code=1).stdout


def test_a_gate_on_faults_that_met_no_load_is_undecided():
    late = scenario(faults=[KILL | {"at": "1m"}])
    for folder in "before", "after":
        waggle("run", late, "--seeds", 3, "--out", folder, code=None)
    printed = waggle("diff", "before", "after", "--fail-if-worse", "storedTwice=500", code=4).stdout
    assert printed.startswith("INCONCLUSIVE") and "undecided" in printed


def test_an_unwritten_report_is_an_error_in_junit():
    result = answer("run", scenario(), "--seed", 1, "--reporter", "json=/dev/full")
    assert (result.code, result.junit) == (3, {"error"}), result.printed
    assert "PASSED" not in result.printed


def test_an_unwritten_trace_is_an_error():
    command = '"$0" replay "$1" --seed 1 --trace-format ndjson > /dev/full'
    done = execute("sh", "-c", command, built.WAGGLE, scenario(), code=3)
    assert "could not be written to stdout" in " ".join(done.stderr.split())


@pytest.mark.parametrize("closing", [">&-", "<&- >&-", "<&- >&- 2>&-"])
def test_no_file_takes_the_place_of_a_closed_standard_output(closing):
    for words in 'run "$1" --seeds 2 --out out', "diff out out":
        execute("sh", "-c", f'"$0" {words} {closing}', built.WAGGLE, scenario(), code=3)
    assert waggle("diff", "out", "out").stdout.startswith("2 same, 0 changed")


def test_a_run_whose_files_were_not_written_is_repeated():
    """The exporter's check leaves a link to a full disk where the run then writes its choices."""
    choices = Path("out/runs/lossy/1/choices.txt").resolve()
    filled = Path("filled").resolve()
    fill = f"test -e {filled} || {{ touch {filled}; ln -s /dev/full {choices}; }}; echo FAIL; false"
    exporter = {"id": "mine", "type": "recorder", "sink": {"assert": fill}}
    file = scenario("lossy", exporters=[exporter])
    words = ["run", file, "--seed", 1, "--out", "out"]
    assert "--resume" in waggle(*words, code=3).stdout
    choices.unlink(missing_ok=True)
    waggle(*words, "--resume", code=1)
    assert {"choices.txt", "story.json"} <= set(os.listdir(choices.parent))


def wait_for(condition):
    deadline = time.monotonic() + 30
    while not condition():
        assert time.monotonic() < deadline
        time.sleep(0.01)


@pytest.mark.parametrize("victim", ["worker", "exporter"])
def test_a_kill_during_a_call_blames_nobody(victim):
    Path("waiting.py").write_text(WAITING)
    command = ["python3", "waiting.py", str(Path("waits").resolve())]
    file = scenario(exporters=[{"id": "mine", "type": "stdio", "command": command}])
    words = [built.WAGGLE, "run", file, "--seed", "1", "-j1", "--retries", "0"]
    with subprocess.Popen(words, stdout=subprocess.PIPE, text=True) as sweep:
        wait_for(Path("waits").exists)
        process = sweep.pid
        for _ in range(1 if victim == "worker" else 2):
            process = int(Path(f"/proc/{process}/task/{process}/children").read_text().split()[-1])
        os.kill(process, signal.SIGKILL)
        printed = sweep.communicate()[0]
    assert sweep.returncode == 3 and "signal 9" in printed and "crashed" not in printed, printed


def test_cards_and_searches_of_two_exporters_have_different_junit_names():
    classes = []
    for exporter in "recorder", "ndjson":
        for words in ["test", "--only", "steady"], ["fuzz", "--runs", 1]:
            waggle(words[0], exporter, *words[1:], "--junit", "junit.xml")
            classes.append(Path("junit.xml").read_text().split('classname="')[1].split('"')[0])
    assert classes == ["recorder.steady", "recorder.fuzz", "ndjson.steady", "ndjson.fuzz"]
    waggle("test", scenario("orders"), "--only", "steady", "--junit", "junit.xml")
    assert 'classname="orders.steady"' in Path("junit.xml").read_text()
    both = scenario("both", exporters=[{"id": name, "type": "recorder"} for name in "ab"])
    waggle("test", both, "--exporter", "b", "--only", "steady", "--junit", "junit.xml")
    assert 'classname="both.b.steady"' in Path("junit.xml").read_text()


@pytest.mark.slow
@pytest.mark.parametrize("extent", ["--only=steady", "--smoke"])
def test_a_short_card_tries_the_varied_values(extent):
    words = ["test", "faulty", extent, "--shrink", "off", "--vary"]
    assert "acks-early" in waggle(*words, "mode=none,acks-early", code=1).stdout


def dump(name, positions, seconds_apart, **more):
    fields = {"partitionId": 1, "recordType": "EVENT", "valueType": "JOB", "intent": "CREATED"}
    lines = [
        fields | {"position": n, "key": 2**51 + n, "timestamp": 10**12 + n * seconds_apart * 1000}
        for n in positions
    ]
    Path(name).write_text("".join(json.dumps(line | more) + "\n" for line in lines))


@pytest.mark.parametrize(
    ("in_sink", "seconds_apart", "code"),
    [(range(1, 99), 1, 0), (range(1, 29), 3600, 4), (range(200, 300), 1, 4)],
)
def test_an_audit_needs_a_sink_that_covers_the_log(in_sink, seconds_apart, code):
    dump("log.ndjson", range(1, 101), seconds_apart, index=1, term=1, value={})
    dump("sink.ndjson", in_sink, seconds_apart, value={})
    printed = waggle("audit", "sink.ndjson", "log.ndjson", code=code).stdout
    assert ("to complete it" in printed) == (code == 4) != ("no defect found" in printed)
    result = waggle("audit", "sink.ndjson", "log.ndjson", "--format", "json", code=code).stdout
    assert json.loads(result)["verdict"] == ("incomplete" if code == 4 else "passed")


@pytest.mark.parametrize(
    ("state", "hours_ago", "code"), [("FAILED", 0, 1), ("IN_PROGRESS", 0, 0), ("IN_PROGRESS", 3, 4)]
)
def test_verify_needs_the_newest_backup(state, hours_ago, code):
    shutil.copytree(built.ROOT / "packaging/sample-backup", "store")
    then = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(time.time() - 3600 * hours_ago))
    for partition in 1, 2:
        manifest = json.loads(Path(f"store/manifests/{partition}/7/0/manifest.json").read_text())
        manifest["id"]["checkpointId"] = 8
        folder = Path(f"store/manifests/{partition}/8/0")
        folder.mkdir(parents=True)
        changes = {"statusCode": state, "createdAt": then, "modifiedAt": then}
        (folder / "manifest.json").write_text(json.dumps(manifest | changes))
    assert f"is {state}" in waggle("backup", "verify", "--store", "store", code=code).stdout
    waggle("backup", "verify", 7, "--store", "store")


@pytest.mark.slow
@pytest.mark.no_extra_runs
@pytest.mark.parametrize(
    ("change", "headline", "code"),
    [({"status": 0}, "ERROR", 3), ({"status": BAD_INPUT}, "FAILED", 1)],
    ids=["error", "rejected"],
)
def test_a_card_with_a_failure_and_an_error_has_one_verdict(change, headline, code):
    words = ("--args", "{mode: loses, position: 20}", "--only", "steady,kill", "--shard", "1/1")
    waggle("test", "faulty", *words, "--out", "shard", code=1)
    path = Path("shard/card-shard.json")
    shard = json.loads(path.read_text())
    broken = shard["cases"][-1]
    run = json.loads(broken["run"]) | {"verdict": "error", "error": "broke", "violations": []}
    broken |= change | {"verdict": 2, "run": json.dumps(run), "same_cause_as": None}
    shard["unshrunk"].pop(broken["name"], None)
    path.write_text(json.dumps(shard))
    assert waggle("merge", "shard", "--out", "card", code=code).stdout.startswith(headline)
    waggle("report", "card", code=code)
