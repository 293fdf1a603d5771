"""The rows of `script/bench --exporters` on defects: how many the quick card finds, and how soon.

The defects are those of tests/kit/table/cases.tsv, and the other ones of its exporters that are
modelled on public bug reports. The default card finds each of them."""

from __future__ import annotations

import functools
import json
import os
import statistics
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable, Sequence
from pathlib import Path
from typing import NamedTuple

KIT = Path(__file__).resolve().parents[2] / "tests/kit"
REPORTED = {
    "http": ("500-permanent", "no-timeout", "queue-full-drops"),
    "redis-streams": ("close-unopened", "timestamp-id", "trim-on-open"),
}


def defects() -> list[tuple[str, str]]:
    lines = (KIT / "table/cases.tsv").read_text().splitlines()
    rows = [line.split("\t") for line in lines if not line.startswith("#")]
    others = {(target, defect) for target, names in REPORTED.items() for defect in names}
    return sorted({(row[1], row[2]) for row in rows} | others)


class Card(NamedTuple):
    failed: list[str]  # cases
    seconds: float


def quick_card(waggle: str, scenario: dict[str, object], *options: str) -> Card:
    with tempfile.TemporaryDirectory() as folder:
        Path(folder, "target.yaml").write_text(json.dumps(scenario))
        command = [waggle, "plugin", "test", "target.yaml", "--quick", "--format", "json"]
        command += ["--shrink", "off", *options]
        began = time.monotonic()
        done = subprocess.run(command, cwd=folder, capture_output=True, text=True, check=False)
        seconds = time.monotonic() - began
    if not done.stdout:
        sys.exit(f"the card ended with {done.returncode}: {done.stderr[-2000:]}")
    marks = json.loads(done.stdout)["situations"]
    for mark in (mark for mark in marks if mark["verdict"] == "error"):
        print(f"  error in {mark['name']}: {mark['happened']}", file=sys.stderr)
    return Card([mark["name"] for mark in marks if mark["verdict"] == "failed"], seconds)


def find(waggle: str, scenario: dict[str, object], correct: Card) -> Card:
    """Skips the cases that the exporter fails even without its defect."""
    skip = ["--skip", ",".join(correct.failed)] if correct.failed else []
    return quick_card(waggle, scenario, "--fail-fast", *skip)


def measure(programs: dict[str, str], row: Callable[..., None], only: Sequence[str] = ()) -> None:
    """`only` names exporters. An older program gives the time of a whole quick card for each, and
    tries the defects that this one misses."""
    waggle = os.environ["WAGGLE"] = programs["this"]
    older = programs.get("older")
    sys.path.insert(0, str(KIT))
    from table_targets import scenario  # type: ignore  # noqa: PLC0415

    if unknown := set(only) - {target for target, _ in defects()}:
        sys.exit(f"no exporter with defects is named {', '.join(sorted(unknown))}")

    @functools.cache
    def correct(program: str, target: str) -> Card:
        card = quick_card(program, scenario(target, "none"))
        print(f"{target} without a defect, by {program}: {card}", file=sys.stderr)
        return card

    chosen = [each for each in defects() if not only or each[0] in only]
    times, early, lost = [], 0, 0
    for target, defect in chosen:
        card = find(waggle, scenario(target, defect), correct(waggle, target))
        print(f"{target} with {defect}: {card}", file=sys.stderr)
        if card.failed:
            times.append(card.seconds)
            early += card.seconds <= correct(older or waggle, target).seconds / 4
        elif older:
            before = find(older, scenario(target, defect), correct(older, target))
            lost += bool(before.failed)
            print(f"  the older program: {before}", file=sys.stderr)
    row(f"quick card, defects found of {len(chosen)}", 100 * len(times) / len(chosen), "%", 90)
    if older:
        row("quick card, defects that only the older program finds", lost, "defects", 0, True)
    if times:
        name = "quick card, of those found: median time to the first failure"
        row(name, statistics.median(times), "s", 10, True)
    if older and times:
        name = "quick card, of those found: within a quarter of the older one's time"
        row(name, 100 * early / len(times), "%", 90)
