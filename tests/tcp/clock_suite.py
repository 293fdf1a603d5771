"""Clock jumps. Without them, each long timeout here would exceed `stallLimit` or --run-timeout."""

import functools
import json
import shlex
import sys

import cases
import pytest
from commands import card
from tcp_runs import HERE, NAMES, Run, harness, once, scenario, sink_servers

# isort: split
from java_tools import host, javac  # type: ignore

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("own_servers")]
BRIEF = ("--quick", "-j", 1, "--only")
SILENCES = ("tcp.stall", "tcp.halfOpen")
STOP = {"at": "3s", "fault": "broker.stop", "target": "all", "for": "1s"}


def in_redis(args):
    server, key = sink_servers.redis(), next(NAMES)
    commands = {"contents": ["SMEMBERS", key], "clear": ["DEL", key]}
    sink = {name: shlex.join([*server.client, *words]) for name, words in commands.items()}
    args = {"port": "${sink.port}", "key": key} | args
    return {"args": args, "sink": sink | {"proxy": server.address}}


def python(**args):
    command = [sys.executable, "-B", str(HERE / "waiting_exporter.py")]
    return {"type": "stdio", "command": command} | in_redis(args)


@functools.cache
def classes():
    folder = harness.new_folder()
    javac(host(), folder, HERE / "java/WaitingExporter.java")
    return str(folder)


def java(**args):
    return {"className": "example.WaitingExporter", "classPath": [classes()]} | in_redis(args)


def skipped_in(waits, **keys):
    notes = harness.new_folder() / "notes"
    exporter = python(timeout=60, waits=waits, notes=str(notes), server=sink_servers.redis().port)
    Run(exporter | keys, once("tcp.reset", 3)).passes()
    found = dict(map(json.loads, notes.read_text().splitlines()))
    assert list(found) == waits, found
    return found


def test_each_kind_of_sleep_is_skipped():
    found = skipped_in(["sleep", "event", "select", "asyncio", "alarm"])
    assert all(0 < seconds < 103 for seconds in found.values()), found


def test_nothing_is_skipped_where_that_is_unsafe():
    hazards = ["slow query", "rest of a pipeline", "other server", "busy thread", "child"]
    found = skipped_in([*hazards, "unknown wait", "sleep"])
    assert found.pop("sleep") > 1
    found |= skipped_in(["short sleep"], environment={"WAGGLE_CLOCK_JUMPS": "off"})
    assert all(abs(seconds) < 0.1 for seconds in found.values()), found


def test_a_long_timeout_passes_unless_the_limit_is_lower():
    for fault in SILENCES:
        Run(python(timeout=300), once(fault, 3)).survives(fault, 1).replays()
    strict = python(timeout=60)
    strict["sink"]["stallLimit"] = "10s"
    patient = Run(python(timeout=900), once("tcp.stall", 3)).finds("liveness")
    assert "above sink.stallLimit" in str(patient.result["not_checked"]), patient
    Run(strict, once("tcp.stall", 3)).finds("liveness", "for 10 s by its own clock")


def test_a_missing_timeout_is_reported_with_the_stack():
    run = Run(python(), once("tcp.halfOpen", 3))
    run.finds("liveness", "600 s", "readinto(socket.py:", "< store(waiting_exporter.py:").replays()
    assert "in store" in (run.left / "exporters.txt").read_text()


def test_keep_alive_ends_only_a_dead_connection():
    Run(python(keep_alive=1), once("tcp.halfOpen", 3)).survives("tcp.halfOpen", 1)
    run = Run(python(keep_alive=1), once("tcp.stall", 3)).finds("liveness").replays()
    assert "keep-alive" in str(run.result["not_checked"]), run.result["not_checked"]


def test_close_may_be_slow_but_must_not_hang():
    Run(python(close_takes=120), STOP, close="check").passes()
    Run(python(close_takes=700), STOP, close="check").finds(
        "plugin-contract", "had not returned from close", "wait(threading.py:"
    ).replays()
    Run(python(close_takes=None), STOP).finds("plugin-hang", "waiting_exporter.py:")


@pytest.mark.campaign  # the language varies; CI has the same verdicts for Python, above
@pytest.mark.details
def test_java_cards():
    for args, verdicts in [
        ({"timeoutSeconds": 60}, ["passed", "passed"]),
        ({"keepAlive": True}, ["skipped", "passed"]),
        ({"timeoutSeconds": 900}, ["skipped", "skipped"]),
        ({}, ["failed", "failed"]),
    ]:
        marks = card(
            scenario(java(**args)), *BRIEF, "each-stall,each-half-open", "--out", next(NAMES)
        )
        found = [marks[name]["verdict"] for name in ("each-stall", "each-half-open")]
        assert found == verdicts, marks
    assert "WaitingExporter.store(WaitingExporter.java:" in marks["each-stall"]["happened"], marks


def test_the_stack_is_that_of_the_virtual_thread_that_waits():
    run = Run(java(inBackground=True, isVirtual=True), once("tcp.halfOpen", 3))
    run.finds("liveness", "WaitingExporter.store(WaitingExporter.java:").replays()


def test_java_in_a_background_thread():
    stall = {"at": "2s", "fault": "tcp.stall", "times": 1}
    Run(java(inBackground=True, timeoutSeconds=120), stall).survives("tcp.stall", 1)
    if cases.CAMPAIGN:  # CI has this verdict with a virtual thread
        Run(java(inBackground=True), stall).finds("liveness", "WaitingExporter.store").replays()


@pytest.mark.parametrize("close", ["HANGS", "RETRIES"])
@pytest.mark.costly
def test_java_close_that_never_returns(close):
    path = scenario(java(timeoutSeconds=60, close=close))
    mark = card(path, *BRIEF, "close-with-sink-down")["close-with-sink-down"]
    assert mark["verdict"] == "failed" and "WaitingExporter.close" in mark["happened"], mark
