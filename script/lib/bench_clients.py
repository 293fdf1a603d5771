"""The rows of `script/bench --exporters` on the quick card with each kind of client library."""

from __future__ import annotations

import json
import os
import subprocess
import sys
import time
import unittest
from collections.abc import Callable
from pathlib import Path
from typing import NamedTuple

# The highest ratio to the wall time of 0.5.0.
TARGETS = {"pool": 0.5, "thread": 1 / 3, "http": 0.65, "mongodb": 0.65, "kafka": 0.65}


class Times(NamedTuple):
    """In seconds. The last two are of the whole machine, so that the server counts too."""

    wall: float
    cpu: float
    waiting: float  # how long the average processor was idle


def clocks() -> Times:
    fields = Path("/proc/stat").read_text().split()[1:8]
    seconds = [int(ticks) / os.sysconf("SC_CLK_TCK") for ticks in fields]
    idle = sum(seconds[3:5])
    return Times(time.monotonic(), sum(seconds) - idle, idle / (os.cpu_count() or 1))


def timed_card(waggle: str, scenario: Path, *options: str) -> Times:
    """Names the cases that fail: an older program may have false alarms, which cost time."""
    command = [waggle, "plugin", "test", scenario.name, "--format", "json", *options]
    os.environ.pop("WAGGLE_JAVA_HOST", None)  # each program builds and uses its own
    before = clocks()
    done = subprocess.run(command, cwd=scenario.parent, capture_output=True, text=True, check=False)
    times = Times(*(end - start for start, end in zip(before, clocks(), strict=True)))
    if done.returncode not in (0, 1):
        sys.exit(f"{' '.join(command)}: exit code {done.returncode}\n{done.stderr[-2000:]}")
    for case in json.loads(done.stdout)["situations"]:
        if case["verdict"] in ("failed", "error"):
            print(f"{waggle}: {case['name']} FAILED: {case['happened']}", file=sys.stderr)
    return times


def measure(programs: dict[str, str], kinds: list[str], row: Callable[..., None]) -> None:
    sys.path.append(str(Path(__file__).resolve().parents[2] / "tests/designs"))
    import benchmark_exporters  # type: ignore  # noqa: PLC0415

    for kind in kinds:
        try:
            scenario = benchmark_exporters.with_client(kind)
        except unittest.SkipTest as reason:
            print(f"quick card, {kind}: not measured: {reason}", file=sys.stderr)
            continue
        walls = {}
        for label, waggle in programs.items():
            timed_card(waggle, scenario, "--only", "close-without-open")  # builds the host
            times = timed_card(waggle, scenario, "--quick")
            walls[label] = times.wall
            for name, seconds in zip(("wall time", "CPU time", "waiting"), times, strict=True):
                row(f"quick card, {kind}, {label}: {name}", seconds, "s")
        if "older" in walls:
            share, most = 100 * walls["this"] / walls["older"], round(100 * TARGETS[kind])
            row(f"quick card, {kind}: wall time against the older program", share, "%", most, True)
