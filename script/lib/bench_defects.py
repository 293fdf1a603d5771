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
from collections.abc import Callable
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


def time_to_failure(waggle: str, scenario: dict[str, object]) -> float:
    """Infinite if the card passes."""
    with tempfile.TemporaryDirectory() as folder:
        Path(folder, "target.yaml").write_text(json.dumps(scenario))
        command = [waggle, "plugin", "test", "target.yaml", "--quick", "--fail-fast"]
        began = time.monotonic()
        done = subprocess.run(command, cwd=folder, capture_output=True, text=True, check=False)
        seconds = time.monotonic() - began
    if done.returncode not in (0, FAILED):
        sys.exit(f"the card ended with {done.returncode}: {done.stderr[-2000:]}")
    return seconds if done.returncode == FAILED else math.inf


def measure(waggle: str, row: Callable[..., None]) -> None:
    os.environ["WAGGLE"] = waggle
    sys.path.insert(0, str(KIT))
    import table_targets  # type: ignore  # noqa: PLC0415

    for target in sorted({target for target, _ in defects()}):
        if math.isfinite(time_to_failure(waggle, table_targets.scenario(target, "none"))):
            sys.exit(f"{target} fails without a defect")
    times = []
    for target, defect in defects():
        times.append(time_to_failure(waggle, table_targets.scenario(target, defect)))
        if math.isinf(times[-1]):
            print(f"the quick card misses {defect} in {target}", file=sys.stderr)
    found = sum(map(math.isfinite, times))
    row(f"quick card, defects found of {len(times)}", 100 * found / len(times), "%", 90)
    row("quick card, median time to the first failure", statistics.median(times), "s", 10, True)
