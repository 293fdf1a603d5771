"""The rows of `script/bench --templates`: the CPU time of projects from `waggle init`.

Each program runs its own templates. With two, a row has the median of their ratios."""

import json
import shutil
import statistics
import subprocess
import sys
import tempfile
import unittest
from collections.abc import Callable
from pathlib import Path
from typing import NamedTuple

import suite_modules

Cpu = Callable[[list[str]], tuple[float, str]]


class Job(NamedTuple):
    title: str
    init: list[str]
    words: list[str]
    target: int  # for the ratio


C, PYTHON, JAVA = (["--language", name] for name in ("c", "python", "java"))
SQLITE = ["--sink", "sqlite"]
RUN = ["run", "--seed", "1", "--repeat", "0"]
JOBS = {
    "c": Job("C, isolated, one run", C, [*RUN, "--set", "exporters.mine.isolate=process"], 3),
    "python": Job("Python, one run", PYTHON, RUN, 3),
    "java": Job("Java, one run", JAVA, RUN, 3),
    "c-smoke": Job("C with SQLite, smoke test", C + SQLITE, ["test", "--smoke"], 2),
    "python-smoke": Job("Python, smoke test", PYTHON, ["test", "--smoke"], 2),
    "c-quick": Job("C with SQLite, quick card", C + SQLITE, ["test", "--quick"], 2),
}


def build_jar(project: Path) -> None:
    suite_modules.add_to_path()
    from java_tools import host, javac  # type: ignore  # noqa: PLC0415

    javac(host("8.10"), project / "classes", *(project / "src/main").rglob("*.java"))
    archive = shutil.make_archive(str(project / "target/exporter"), "zip", project / "classes")
    Path(archive).rename(project / "target/exporter.jar")


def create(waggle: str, job: Job, project: Path) -> Path:
    """Returns the project's scenario. `plugin info` builds the Java host, so that no run pays."""
    subprocess.run([waggle, "init", *job.init, str(project)], check=True, capture_output=True)
    if (project / "Makefile").exists():
        subprocess.run(["make", "-C", str(project), "libmine.so"], check=True, capture_output=True)
    if job.init == JAVA:
        build_jar(project)
        info = [waggle, "plugin", "info", str(project / "scenario.yaml")]
        subprocess.run(info, check=True, capture_output=True)
    return project / "scenario.yaml"


def cost(waggle: str, job: Job, scenario: Path, cpu: Cpu) -> float:
    """CPU seconds; for a run, of 10,000 committed records."""
    verb, *options = job.words
    options += ["-j", "1", "--format", "json", "--out", tempfile.mkdtemp(dir=scenario.parent)]
    spent, text = cpu(["env", "WAGGLE_WHY=off", waggle, verb, str(scenario), *options])
    result = json.loads(text)
    judged = result["runs"][0] if verb == "run" else result["summary"]
    if judged["verdict"].lower() != "passed":
        sys.exit(f"{job.title} did not pass; the figure would mean nothing")
    return spent * 10_000 / judged["records"]["committed"] if verb == "run" else spent


def measure_job(
    programs: dict[str, str], job: Job, row: Callable[..., None], cpu: Cpu, rounds: int
) -> None:
    with tempfile.TemporaryDirectory() as folder:
        scenarios = {
            label: create(waggle, job, Path(folder, label)) for label, waggle in programs.items()
        }
        costs = [
            {label: cost(waggle, job, scenarios[label], cpu) for label, waggle in programs.items()}
            for _ in range(rounds)
        ]
    unit = "s/10,000 records" if job.words[0] == "run" else "CPU s"
    for label in programs:
        row(f"{job.title}, {label}", statistics.median(each[label] for each in costs), unit)
    if "older" in programs:
        ratio = statistics.median(each["older"] / each["this"] for each in costs)
        row(f"{job.title}, speed against the older program", ratio, "x", job.target)


def measure(
    programs: dict[str, str], row: Callable[..., None], cpu: Cpu, names: list[str], is_quick: bool
) -> None:
    for name in names or JOBS:
        try:
            measure_job(programs, JOBS[name], row, cpu, 1 if is_quick else 3)
        except unittest.SkipTest as reason:
            print(f"{JOBS[name].title}: not measured: {reason}", file=sys.stderr)
