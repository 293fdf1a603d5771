"""The rows of `script/bench --large`: production-size runs, each in one worker."""

import json
import os
import re
import shutil
import subprocess
import sys
import tempfile
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from pathlib import Path

SCENARIOS = Path(__file__).resolve().parents[2] / "bench" / "scenarios"
MIB = 1 << 20
# Each scenario, with its targets in CPU seconds and MiB.
TARGETS = {
    "waiting-instances": (30, 2048),
    "million": (None, 2048),
    "no-faults": (None, 1024),
    "backup-window": (None, 1024),
    "large-payloads": (300, 1024),
    "outage-twelve-hours": (600, 1024),
    "web-applications": (None, 1024),
}
# What makes a scenario shorter, and the most memory that the whole may take, in percent of that.
SHORTER = {
    "large-payloads": ({"until: 1h": "until: 6m"}, 120),
    "outage-twelve-hours": ({"until: 14h": "until: 84m", "for: 12h": "for: 72m"}, 120),
    "web-applications": ({"until: 90m": "until: 15m"}, 115),
}


@dataclass
class Cost:
    seconds: float
    memory: float
    scratch: float
    records: int


def cost_of(waggle: str, name: str, changes: dict[str, str]) -> Cost:
    text = (SCENARIOS / f"{name}.yaml").read_text()
    for old, new in changes.items():
        text, count = re.subn(old, new, text)
        if count != 1:
            sys.exit(f"{name}.yaml does not have `{old}` exactly once")
    with tempfile.TemporaryDirectory() as folder:
        Path(folder, "s.yaml").write_text(text)
        shutil.copy(SCENARIOS / "wait.bpmn", folder)
        options = ["--seed", "1", "--repeat", "0", "--shrink", "off", "--quiet", "--out", "out"]
        command = [waggle, "run", "s.yaml", *options]
        with subprocess.Popen(command, cwd=folder, stdout=subprocess.DEVNULL) as process:
            _, process.returncode, usage = os.wait4(process.pid, 0)
        if process.returncode != 0:
            sys.exit(f"{name} did not pass; its figures would mean nothing")
        run = json.loads(Path(folder, "out", "results.json").read_text())["runs"][0]
    scratch = run["counters"].get("memory.scratchBytes", 0)
    seconds = usage.ru_utime + usage.ru_stime
    return Cost(seconds, usage.ru_maxrss / 1024, scratch / MIB, run["records"]["committed"])


def compare(waggle: str, older: str, row: Callable[..., None]) -> None:
    """`production` with a shorter outage. Both run at once on one core, to see the same noise."""
    changes = {"at: 2m": "at: 20s", "for: 30m": "for: 2m"}

    def per_record(program: str) -> float:
        os.sched_setaffinity(0, {max(os.sched_getaffinity(0))})  # of this thread and its children
        cost = cost_of(program, "production", changes)
        return cost.seconds / cost.records

    with ThreadPoolExecutor(2) as pool:
        before, now = pool.map(per_record, [older, waggle])
    ratio = before / now
    row("production, shorter: records per CPU second against the older program", ratio, "x", 2.5)


def measure(waggle: str, row: Callable[..., None], is_quick: bool) -> None:
    """With `is_quick`, the longest scenarios run only in their shorter form."""
    for name, (seconds, memory) in TARGETS.items():
        short = cost_of(waggle, name, SHORTER[name][0]) if name in SHORTER else None
        if short is not None:
            row(f"{name}, shorter: time", short.seconds, "CPU seconds")
            row(f"{name}, shorter: memory", short.memory, "MiB")
            if is_quick:
                continue
        cost = cost_of(waggle, name, {})
        row(f"{name} ({cost.records:,} records): time", cost.seconds, "CPU seconds", seconds, True)
        row(f"{name}: memory", cost.memory, "MiB", memory, True)
        row(f"{name}: scratch space", cost.scratch, "MiB")
        if short is not None:
            ratio = 100 * cost.memory / short.memory
            row(f"{name}: memory relative to the shorter run", ratio, "%", SHORTER[name][1], True)
