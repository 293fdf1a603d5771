"""Under any `ulimit -v`, a command either works or names the memory as the cause."""

import functools
import json
import subprocess
from pathlib import Path

import built
import commands
import large_models
import memory_cap
import pytest

pytestmark = pytest.mark.no_extra_runs

RECORD = {
    "partitionId": 1,
    "position": 1,
    "key": 7,
    "timestamp": 1_700_000_000_000,
    "sourceRecordPosition": -1,
    "recordType": "EVENT",
    "valueType": "VARIABLE",
    "intent": "CREATED",
    "brokerVersion": "8.6.0",
    "value": {"name": "order", "value": json.dumps("x" * 3_000_000)},
}
SCENARIO = {
    "apiVersion": "waggle/v1alpha1",
    "name": "s",
    "cluster": {"brokers": 1, "replicationFactor": 1},
    "workload": [{"process": "one-task", "rate": "20/s", "until": "3s"}],
    "exporters": [{"id": "archive", "type": "recorder"}],
    "verify": "brief",
}
VALUES = {"zeebe": {"clusterSize": "3"}, "other": {f"key{i}": i for i in range(30_000)}}
FILES = {
    "s.yaml": lambda: json.dumps(SCENARIO),
    "large.bpmn": lambda: large_models.diagram(2 << 20),
    "record.json": lambda: json.dumps(RECORD),
    "log.json": lambda: json.dumps({"index": 1, "term": 1, "entries": [RECORD]}),
    "values.yaml": lambda: json.dumps(VALUES, indent=1),
}


def run_within(mib, *words):
    return commands.waggle(*words, code=None, preexec_fn=memory_cap.of(mib))


@functools.cache
def least_mib():
    """With less, the program itself does not fit."""
    return next(mib for mib in range(8, 64) if run_within(mib, "--version").returncode == 0)


@pytest.mark.slow
@pytest.mark.parametrize(
    "command",
    [
        "run s.yaml --seed 1",
        "check large.bpmn",
        "test ndjson --only steady",
        "audit record.json",
        "record encode record.json",
        "journal import log.json journal{mib} --segment-bytes 8000000",
        "init new{mib}.yaml --from values.yaml",
    ],
)
def test_too_little_memory_is_not_blamed_on_the_input(waggle, command):
    for name in FILES.keys() & command.split():
        Path(name).write_text(FILES[name]())
    failures = 0
    for mib in range(least_mib() + 1, 400, 4):
        words = command.format(mib=mib).split()
        done = waggle(*words, code=(0, 2, 3), preexec_fn=memory_cap.of(mib))
        if done.returncode == 0:
            break
        said = done.stdout + done.stderr
        assert " memory" in said and "PASSED" not in said and "FAILED" not in said, (mib, said)
        failures += 1
    assert done.returncode == 0 and failures > 0


def test_the_stack_has_room_before_the_input_is_read():
    """It cannot grow at the limit, so the message about the memory would crash."""
    with subprocess.Popen([built.WAGGLE, "init", "--from", "-"], stdin=subprocess.PIPE) as process:
        process.stdin.write(b"#\n" * 100_000)  # more than a pipe holds
        status = Path(f"/proc/{process.pid}/status").read_text()
    assert int(status.partition("VmStk:")[2].split()[0]) >= 512


@pytest.mark.slow
def test_a_worker_that_cannot_start_names_the_memory():
    Path("s.yaml").write_text(FILES["s.yaml"]())
    least = least_mib()
    errors = [run_within(least + step / 16, "check", "s.yaml").stderr for step in range(-16, 32)]
    assert [each for each in errors if "internal command" in each] == []
    assert any("out of memory" in each and "s.yaml" in each for each in errors)
