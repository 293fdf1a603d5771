"""Programs as exporters: each part of the line protocol, and each way to break it."""

import base64
import json
import shlex
import subprocess
import sys
import time
from pathlib import Path

import pytest
from harness import HERE, KILL, ONE_BROKER, WAGGLE, Run, execute, scenario, stand_in_for_java
from toolchain import NEEDS

pytestmark = pytest.mark.no_extra_runs

PROBE = [sys.executable, "-IS", str(HERE / "probe.py")]
SINK_DOWN = {"at": "3s", "fault": "sink.down", "exporter": "mine", "for": "3s"}
BRIEF = {"workload": [{"process": "one-task", "rate": "2/s", "until": "7s"}], "verify": "brief"}
LATE_KILL = {**KILL, "at": "19s"}  # followers have been told a position


def program(*command, **keys):
    return {"id": "mine", "type": "stdio", "command": command, **keys}


def alone(*habit, **keys):
    return Run(scenario(program(*PROBE, *habit), cluster=ONE_BROKER, **BRIEF | keys))


def notes(run, name):
    return [json.loads(line) for line in run.stored(name)]


def replayed(run):
    words = shlex.split(run.result["replay"])[1:]
    done = execute(WAGGLE, *words, "--format", "json", cwd=run.out)
    return json.loads(done.stdout)["runs"][0]


@pytest.mark.slow
def test_a_program_without_features_has_one_instance_and_needs_no_results():
    run = Run(
        scenario(program(*PROBE, "plain"), faults=[SINK_DOWN, LATE_KILL], verify="brief")
    ).passes()
    assert {call["call"] for call in notes(run, "configure")} == {1}
    assert [call["metadata"] for call in notes(run, "open")][:2] == [None, "é\0"]


@pytest.mark.slow
def test_instances_share_the_process_of_their_broker_and_metadata_is_bytes():
    path = scenario(
        program(*PROBE, "bytes"), cluster={"partitions": 2}, faults=[LATE_KILL], verify="brief"
    )
    run = Run(path).passes()
    configured = notes(run, "configure")
    assert len({call["pid"] for call in configured}) == 4
    assert {call["partition"] for call in configured} == {-(2**31), 1, 2}
    assert len(notes(run, "destroy")) >= 4
    opened = notes(run, "open")[-1]
    assert opened["metadata"] is None and opened["position"] > 0
    assert base64.b64decode(opened["metadataBase64"]) == bytes(range(256))


@pytest.mark.slow
def test_results_of_the_sink_are_told():
    run = alone("asks", faults=[SINK_DOWN]).passes()
    results = notes(run, "results")
    assert {tuple(each[1:]) for each in results} == {("ok", "ok"), ("retry", "retry")}
    assert {each[0] for each in results} == set(range(6))


@pytest.mark.slow
def test_who_ignores_them_is_found_and_replayed_without_being_called():
    run = alone("deaf", faults=[SINK_DOWN]).finds("ack-soundness")
    before = run.stored("results")
    assert replayed(run)["hash"] == run.result["hash"]
    assert run.stored("results") == before


@pytest.mark.slow
def test_acknowledgements_between_calls_come_with_idle():
    alone("idle").passes()
    alone("never-idle").finds("liveness")


@pytest.mark.slow
def test_what_is_skipped_is_not_lost():
    alone("skips").passes()
    alone("drops").finds("ack-soundness")


@pytest.mark.slow
def test_lines_of_other_systems_and_records_larger_than_a_pipe_pass():
    large = [{"process": "one-task", "rate": "1/s", "until": "2s", "variables": "100KiB"}]
    alone("windows", workload=large).passes()


@pytest.mark.slow
def test_the_scenario_of_a_run_directory_starts_the_same_program():
    exporter = program(*PROBE, "skips", "", environment={"PROBE": "${run.folder}/${env.X}"})
    path = scenario(exporter, cluster=ONE_BROKER, **BRIEF)
    Run(path).refuses(5, "the variable X is not set")
    first = Run(path, variables={"X": "y"}).passes()
    second = Run(next(first.out.glob("**/*.yaml")), variables={"X": "x"}).passes()
    assert first.result["hash"] == second.result["hash"]
    call = notes(second, "open")[0]
    assert (call["in"], call["variable"]) == (str(path.parent), f"{second.left}/storage/x")


@pytest.mark.slow
def test_a_broken_protocol_is_named():
    alone("says", "got é!").finds("plugin-contract", "standard error", "got ??!", "export call")
    alone("says", '{"call":1,"result":"ok"}').finds("plugin-contract", "responded to call 1")
    alone("says", '{"call":1,"reslut":"ok"}').finds("plugin-contract", "unknown field `reslut`")
    alone("floods").finds("plugin-contract", "stdio-line-too-long")


@pytest.mark.slow
def test_a_death_is_told_in_the_programs_words():
    run = alone("raises").finds("plugin-crash", "code 1", "for position", "KeyError: 'tenant'")
    assert "Traceback" in (run.left / "exporters.txt").read_text()
    assert replayed(run)["violations"][0]["message"] == run.violations[0]["message"]
    alone("dies").finds("plugin-crash", "signal 11")


def wait_until(condition):
    deadline = time.monotonic() + 120
    while not condition():
        assert time.monotonic() < deadline
        time.sleep(0.02)


def is_gone(pid):
    try:
        return not Path(f"/proc/{pid}/cmdline").read_text()  # a zombie has none
    except OSError:
        return True


def test_a_hanging_program_behind_a_shell_dies_with_waggle():
    path = scenario(program("sh", "-c", shlex.join(PROBE) + " hangs; true"), cluster=ONE_BROKER)
    pid = path.parent / "out/runs/test/7/storage/pid"
    command = [WAGGLE, "run", path, "--seed", "7", "--out", path.parent / "out"]
    with subprocess.Popen(command, stderr=subprocess.DEVNULL) as waggle:
        wait_until(lambda: pid.exists() and pid.read_text())
        waggle.kill()
    wait_until(lambda: is_gone(int(pid.read_text())))


def test_what_cannot_start_is_refused_before_any_run():
    Run(scenario(program("./nowhere"))).refuses(5, "cannot start `./nowhere`", "No such file")
    Run(scenario(program("false"))).refuses(5, "ended with code 1", "exporter mine")
    Run(scenario(program("cat"))).refuses(5, "unknown field `do`")
    jar = {"id": "mine", "jarPath": "x.jar", "className": "X"}
    path = scenario(jar)
    Run(path, variables=stand_in_for_java()).refuses(5, "x.jar: No such file")
    (path.parent / "x.jar").touch()
    run = Run(path, variables={"WAGGLE_JAVA_HOME": str(path.parent)})
    run.refuses(5, f"Java {NEEDS['JAVA']} or later")


def test_a_program_is_foreign_code():
    path = scenario(program("touch", "started"))
    assert execute(WAGGLE, "check", path).returncode == 0
    Run(path, "--no-foreign-code").refuses(5, "it runs user-supplied code: touch started")
    assert not (path.parent / "started").exists()
