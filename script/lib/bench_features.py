"""Further rows of `script/bench --growth`: what ten times the input of a feature costs."""

import json
import shutil
import statistics
import subprocess
import sys
import tempfile
from collections.abc import Callable
from pathlib import Path
from typing import Any

from bench_large import SCENARIOS
from bench_realistic import Cpu, failover

# Prepares the input of that size in the folder, and returns the words of the timed command.
Prepare = Callable[[str, Path, int], list[str]]
ONE_RUN = ["--seed", "1", "--repeat", "0"]
KILL = {"fault": "broker.kill", "target": {"leaderOf": 1}, "for": "5s"}
TICKING_THREADS = """
import threading, time
def tick():
    while True:
        time.sleep(5)
for _ in range({size}):
    threading.Thread(target=tick, daemon=True).start()
"""
OWN_FILES = """
import pathlib, tempfile
with tempfile.TemporaryDirectory() as folder:
    for number in range({size}):
        pathlib.Path(folder, str(number)).write_text("x")
"""


def saved(folder: Path, **keys: Any) -> str:
    path = folder / "s.yaml"
    path.write_text(json.dumps(failover("2/s", "30s", partitions=3) | keys))
    return str(path)


def sequence(_: str, folder: Path, size: int) -> list[str]:
    rest = [KILL | {"after": {"previous": "recovered"}}] * (size - 1)
    workload = [{"process": "one-task", "rate": "2/s"}]
    return ["run", saved(folder, workload=workload, faults=[KILL | {"at": "5s"}, *rest]), *ONE_RUN]


def repetitions(_: str, folder: Path, size: int) -> list[str]:
    faults = [KILL | {"at": "5s", "repeat": {"count": size, "every": "30s"}}]
    workload = [{"process": "one-task", "rate": "2/s"}]
    return ["run", saved(folder, workload=workload, faults=faults), *ONE_RUN]


def large_values(_: str, folder: Path, size: int) -> list[str]:
    workload = [{"process": "one-task", "rate": "5/s", "until": "1m", "variables": f"{size}KiB"}]
    exporters = [{"id": "es", "type": "elasticsearch", "sink": {"service": "search"}}]
    services = [{"id": "search", "type": "search"}]
    path = saved(folder, workload=workload, exporters=exporters, services=services)
    return ["run", path, *ONE_RUN]


def salted_seeds(_: str, folder: Path, size: int) -> list[str]:
    return ["run", saved(folder), "--seeds", str(size), "--seed-salt", "tonight", "-j", "1"]


def gates(waggle: str, folder: Path, size: int) -> list[str]:
    sweep = str(folder / "sweep")
    words = [waggle, "run", saved(folder), "--seeds", str(size), "--out", sweep]
    subprocess.run(words, check=True, capture_output=True)
    return ["diff", sweep, sweep, "--fail-if-worse", "storedTwice=10%"]


def waiting_instances(_: str, folder: Path, size: int) -> list[str]:
    shutil.copy(SCENARIOS / "wait.bpmn", folder)
    workload = [{"process": "wait", "rate": f"{size}/s"}]
    path = saved(folder, processes=[{"bpmn": "wait.bpmn"}], workload=workload, faults=[])
    return ["capacity", path]


def python_template(start: str) -> Prepare:
    """Runs the template, which first does that."""

    def prepare(waggle: str, folder: Path, size: int) -> list[str]:
        init = [waggle, "init", "--language", "python", str(folder / "mine")]
        subprocess.run(init, check=True, capture_output=True)
        source = folder / "mine/exporter.py"
        code, main, call = source.read_text().rpartition("if __name__")
        source.write_text(code + start.format(size=size) + main + call)
        return ["run", str(folder / "mine/scenario.yaml"), *ONE_RUN]

    return prepare


# What grows, how it is run, and the usual size.
FEATURES: dict[str, tuple[Prepare, int]] = {
    "faults in a sequence": (sequence, 5),
    "repetitions of a fault": (repetitions, 5),
    "KiB of variables": (large_values, 32),
    "salted seeds": (salted_seeds, 10),
    "seeds in `diff`": (gates, 10),
    "instances/s in `capacity`": (waiting_instances, 10),
    "sleeping threads": (python_template(TICKING_THREADS), 4),
    "temporary files": (python_template(OWN_FILES), 100),
}


def cost(waggle: str, prepare: Prepare, size: int, cpu: Cpu) -> float:
    with tempfile.TemporaryDirectory() as name:
        words = prepare(waggle, Path(name), size)
        spent, text = cpu(["env", "--chdir", name, waggle, *words])
    if text.startswith("FAILED"):
        sys.exit(f"`waggle {words[0]}` did not pass; the figure would mean nothing")
    return spent


def measure(waggle: str, row: Callable[..., None], cpu: Cpu, is_quick: bool) -> None:
    for what, (prepare, size) in FEATURES.items():
        rounds = [
            [cost(waggle, prepare, each, cpu) for each in (size, 10 * size)]
            for _ in range(1 if is_quick else 3)
        ]
        row(f"{size} {what}", statistics.median(usual for usual, _ in rounds), "CPU seconds")
        ratio = statistics.median(large / usual for usual, large in rounds)
        row(f"{10 * size} {what} against {size}", ratio, "x", 13, True)
