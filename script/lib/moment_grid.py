"""Compares the worst value that `--any-moment` finds with 20 seeds with that of 64 fixed moments.

usage: moment_grid.py WAGGLE FIGURE SEED [TRIALS [INSTANCES_PER_SECOND]]

Each trial has its own seeds, also for the grid. The exit code is 1 if one differs by over 15%."""

import json
import subprocess
import sys
import tempfile
from pathlib import Path
from typing import Any, NamedTuple

SEEDS = 20
GRID = 64
WINDOW_MS = 60_000  # the default snapshot period, which is the longest one here
TOLERANCE = 0.15
SCENARIO = """apiVersion: waggle/v1alpha1
name: moments
workload: [{{ process: one-task, rate: {rate}/s, until: {until}s }}]
exporters: [{{ id: archive, type: recorder }}]
verify: brief
anyMoment: off
"""


class Question(NamedTuple):
    section: str
    entry: str
    at: int  # seconds, like `until`
    until: int
    rate: int
    cluster: str = "brokers: 3"


QUESTIONS = {
    "storedTwice": Question(
        "faults", "fault: broker.kill, target: { leaderOf: 1 }, for: 5s", at=16, until=17, rate=10
    ),
    "logPeak": Question(
        "faults",
        "fault: sink.down, exporter: archive, for: 30s",
        at=10,
        until=110,
        rate=3,
        cluster="logSegmentSize: 256KiB",  # the log grows by whole segments
    ),
    "discardedTime": Question(
        "steps",
        "do: restoreBackup",
        at=50,
        until=51,
        rate=1,
        cluster="backup: { store: simulated, every: 45s }",
    ),
}


def sweep(waggle: str, question: Question, longer: int, options: list[str]) -> Any:
    with tempfile.TemporaryDirectory() as folder:
        path = Path(folder) / "moments.yaml"
        path.write_text(
            SCENARIO.format(rate=question.rate, until=question.until + longer)
            + f"cluster: {{ preset: small, costs: fast, version: generic, {question.cluster} }}\n"
            + f"{question.section}: [{{ at: {question.at}s, {question.entry} }}]\n"
        )
        command = [waggle, "run", str(path), "--out", f"{folder}/out", "--format", "json"]
        done = subprocess.run([*command, "--quiet", *options], stdout=subprocess.PIPE, check=True)
        return json.loads(done.stdout)


def worst_of_seeds(waggle: str, figure: str, first: int, question: Question) -> int:
    options = ["--any-moment", "--seeds", f"{first}..{first + SEEDS - 1}"]
    [summary] = sweep(waggle, question, 0, options)["summary"]
    return next(int(one["worst"]) for one in summary["worst_moments"] if one["figure"] == figure)


def worst_of_grid(waggle: str, figure: str, seed: int, question: Question) -> int:
    times = ",".join(f"{question.at * 1000 + i * WINDOW_MS // GRID}ms" for i in range(GRID))
    options = ["--vary", f"{question.section}.at={times}", "--seed", str(seed)]
    rows = sweep(waggle, question, WINDOW_MS // 1000, options)["variation"]["rows"]
    return max(int(one["max"]) for row in rows for one in row["figures"] if one["figure"] == figure)


def trial(waggle: str, figure: str, seed: int, question: Question) -> float:
    """The seeds' worst value as a multiple of the grid's."""
    found = worst_of_seeds(waggle, figure, seed * SEEDS % 10**9, question)
    return found / worst_of_grid(waggle, figure, seed, question)


def main() -> int:
    if len(sys.argv) not in (4, 5, 6) or sys.argv[2] not in QUESTIONS:
        sys.exit(f"{__doc__}\nFIGURE is one of {', '.join(QUESTIONS)}.")
    waggle, figure, first = sys.argv[1], sys.argv[2], int(sys.argv[3])
    count, close = int(sys.argv[4]) if len(sys.argv) > 4 else 1, 0
    question = QUESTIONS[figure]
    if len(sys.argv) > 5:
        question = question._replace(rate=int(sys.argv[5]))
    for seed in range(first, first + count):
        ratio = trial(waggle, figure, seed, question)
        close += abs(ratio - 1) <= TOLERANCE
        print(f"{figure}, seed {seed}: {ratio:.0%} of the grid's worst value", flush=True)
    print(f"{close} of {count} within {TOLERANCE:.0%}")
    return 0 if close == count else 1


if __name__ == "__main__":
    sys.exit(main())
