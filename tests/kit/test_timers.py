"""Clean-ups, timers of libraries, locks and quiet periods; and what a card costs."""

import json
import os
import signal
import subprocess
import sys
from pathlib import Path

import commands
import pytest
from bench import WAGGLE, built, inline

HERE = Path(__file__).resolve().parent
PYTHON = [sys.executable, "-B"]
pytestmark = pytest.mark.slow


def bugs(*names):
    return built(HERE / "clock/bugs.c"), "--args", json.dumps({"bugs": names})


def target(program, sink, exporter_args, **keys):
    exporter = {"id": "mine", "type": "stdio", "command": [*PYTHON, str(HERE / program)]}
    exporter |= {"args": exporter_args, "sink": sink}
    return commands.write_scenario(keys, "target.yaml", exporters=[exporter])


def in_sqlite(program, keys=(), **args):
    args |= dict.fromkeys(("file", "database"), "${sink.database}")
    args["valueTypes"] = ["JOB"]
    return target(program, {"database": "sqlite"}, args, **dict(keys))


def verdicts(cases):
    return {name: case["verdict"] for name, case in cases.items()}


def short_run(until, *faults):
    load = {"process": "one-task", "rate": "1/s", "until": until, "workers": {"timeout": "1s"}}
    cluster = {"brokers": 1, "replicationFactor": 1}
    return {"cluster": cluster, "workload": [load], "faults": faults, "verify": "brief"}


def test_a_clean_up_in_each_flush_passes(card):
    cases = card(in_sqlite("sixth_set/clean_up.py", keep=60), "--only", "steady,clock-jumps")
    assert verdicts(cases) == {"steady": "passed", "clock-jumps": "passed"}, cases


@pytest.mark.parametrize("archive", [False, True])
def test_a_clean_up_with_its_own_timer_passes(waggle, archive):
    waggle(
        "run",
        in_sqlite("clock/retention.py", short_run("50s"), keep=10, archive=archive),
        "--seed",
        1,
    )


def test_a_clean_up_excuses_only_the_rows_that_have_expired(waggle):
    outage = {"at": "70s", "fault": "file.error", "for": "6s"}
    keys = short_run("80s", outage)
    said = waggle(
        "run",
        in_sqlite("clock/retention.py", keys, keep=40, defect="retries-once"),
        "--seed",
        1,
        code=1,
    ).stdout
    assert "sink-state" in said


def ingester():
    keys = short_run("5s", {"at": "0s", "fault": "service.refused", "for": "10m"})
    keys["services"] = [{"id": "it", "type": "search"}]
    args = {"url": "${sink.url}", "interval": 3}
    return target("clock/ingester.py", {"service": "it"}, args, **keys)


def test_a_librarys_flush_timer_runs_before_the_exporter_counts_as_stuck(waggle):
    waggle("run", ingester(), "--seed", 1)


@pytest.mark.costly
def test_a_batch_that_is_dropped_for_a_lock_is_found_in_the_first_pass(card):
    journal = in_sqlite("sixth_set/journal.py", defect="busy-dropped")
    case = card(journal, "--quick", "--only", "mixed-sink-faults", "-j", 1)["mixed-sink-faults"]
    assert case["verdict"] == "failed"
    assert "file.locked" in json.dumps(case["fault_hits"])


@pytest.mark.parametrize(("journal", "holder"), [("DELETE", "reader"), ("WAL", "writer")])
def test_one_hit_of_a_lock_outlasts_the_busy_timeout(waggle, journal, holder):
    lock = {"at": "1s", "fault": "file.locked", "by": holder, "times": 1, "for": "3s"}
    keys = short_run("4s", lock)
    scenario = in_sqlite("clock/retention.py", keys, keep=10**6, journal=journal)
    assert "database is locked" in waggle("run", scenario, "--seed", 1, "--format", "json").stdout


@pytest.mark.parametrize(
    ("bug", "invariant"), [("stops-timer", "liveness"), ("old-deadline", "ack-soundness")]
)
def test_bugs_that_need_a_quiet_period(waggle, bug, invariant):
    done = waggle("test", *bugs(bug), "--only", "steady,sink-down,mixed-sink-faults", "--format",
                  "json", code=1)  # fmt: skip
    steady, outage, mixed = json.loads(done.stdout)["situations"]
    assert (steady["verdict"], outage["verdict"]) == ("passed", "passed")
    assert mixed["invariant"] == invariant
    assert "quiet periods of 2m" in mixed["inputs"]


@pytest.mark.details
def test_the_finding_of_a_fast_card_is_not_announced(waggle):
    done = waggle("test", *bugs("ignores-errors"), "--only", "sink-down", "--shrink", "off", code=1)
    assert "UNCONFIRMED" not in done.stderr and "  checker " in done.stdout


def test_an_interrupted_confirmation_is_not_flaky():
    """The second process that is opened for the case waits for the signal."""
    os.mkfifo("gate")
    command = [WAGGLE, "test", "--only", "steady", "--format", "json", "--", *inline(GATE)]
    with subprocess.Popen(command, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL) as child:
        Path("gate").read_text()
        child.send_signal(signal.SIGTERM)
        (case,) = json.loads(child.communicate()[0])["situations"]
    assert (case["verdict"], case["unconfirmed"], case.get("flaky")) == ("failed", True, None)


GATE = """import host, os, signal
def respond(call):
    if call["do"] == "export":
        if os.path.exists("has-failed"):
            open("gate", "w").close()
            signal.pause()
        open("has-failed", "w").close()
        sys.exit(1)
host.serve_calls(respond)
"""


@pytest.mark.costly
def test_three_bugs_cost_at_most_half_a_quick_card_more(waggle):
    def count_runs(code, *names):
        words = ["--quick", "-j", 1, "--max-backlog", 500, "--format", "json"]
        words += ["--leaks", "ignore"]  # saves one run, and LeakSanitizer in all others
        words += ["--zeebe-version", "8.6"]  # the number of runs depends on the version
        card = json.loads(waggle("test", *bugs(*names), *words, code=code).stdout)
        assert card["findings"] == len(names)
        return card["work"]["total"]["runs"]

    passing = count_runs(0)
    assert passing <= 64
    assert count_runs(1, "ignores-errors", "expects-no-gaps", "rejects-nul") <= 1.5 * passing
