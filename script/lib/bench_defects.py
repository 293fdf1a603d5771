"""The rows of `script/bench --exporters` on defects: how many the quick card finds, and how soon.

The defects are those of tests/kit/table/cases.tsv, and the other ones of its exporters that are
modelled on public bug reports. The default card finds each of them."""

from __future__ import annotations

import json
import math
import os
import statistics
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable, Sequence
from pathlib import Path

KIT = Path(__file__).resolve().parents[2] / "tests/kit"
FAILED = 1
REPORTED = {
    "http": ("500-permanent", "no-timeout", "queue-full-drops"),
    "redis-streams": ("close-unopened", "timestamp-id", "trim-on-open"),
}


def defects() -> list[tuple[str, str]]:
    lines = (KIT / "table/cases.tsv").read_text().splitlines()
    rows = [line.split("\t") for line in lines if not line.startswith("#")]
    others = {(target, defect) for target, names in REPORTED.items() for defect in names}
    return sorted({(row[1], row[2]) for row in rows} | others)


def quick_card(waggle: str, scenario: dict[str, object]) -> tuple[bool, float]:
    """Whether it has failed, and after how many seconds it has ended."""
    with tempfile.TemporaryDirectory() as folder:
        Path(folder, "target.yaml").write_text(json.dumps(scenario))
        command = [waggle, "plugin", "test", "target.yaml", "--quick", "--fail-fast"]
        began = time.monotonic()
        done = subprocess.run(command, cwd=folder, capture_output=True, text=True, check=False)
        seconds = time.monotonic() - began
    if done.returncode not in (0, FAILED):
        sys.exit(f"the card ended with {done.returncode}: {done.stderr[-2000:]}")
    return done.returncode == FAILED, seconds


def time_to_failure(waggle: str, scenario: dict[str, object]) -> float:
    """Infinite if the card passes."""
    has_failed, seconds = quick_card(waggle, scenario)
    return seconds if has_failed else math.inf


def measure(programs: dict[str, str], row: Callable[..., None], only: Sequence[str] = ()) -> None:
    """`only` names exporters. An older program gives the time of a whole quick card for each."""
    waggle = os.environ["WAGGLE"] = programs["this"]
    sys.path.insert(0, str(KIT))
    import table_targets  # type: ignore  # noqa: PLC0415

    chosen = [(target, defect) for target, defect in defects() if not only or target in only]
    whole = {}
    for target in sorted({target for target, _ in chosen}):
        correct = table_targets.scenario(target, "none")
        has_failed, whole[target] = quick_card(programs.get("older", waggle), correct)
        if has_failed:
            sys.exit(f"{target} fails without a defect")
    times, early = [], 0
    for target, defect in chosen:
        times.append(time_to_failure(waggle, table_targets.scenario(target, defect)))
        early += times[-1] <= whole[target] / 4
        if math.isinf(times[-1]):
            print(f"the quick card misses {defect} in {target}", file=sys.stderr)
    found = sum(map(math.isfinite, times))
    row(f"quick card, defects found of {len(times)}", 100 * found / len(times), "%", 90)
    row("quick card, median time to the first failure", statistics.median(times), "s", 10, True)
    if "older" in programs and found > 0:
        name = "quick card, of those: within a quarter of the older program's whole time"
        row(name, 100 * early / found, "%", 90)
