"""What Camunda's own settings add to a run: the load after healing, backups and restores.

Each row is a ratio of CPU times. Both sides run in turn, and the median of the rounds counts."""

import json
import statistics
import subprocess
import tempfile
from collections.abc import Callable
from pathlib import Path
from typing import Any

Cpu = Callable[[list[str]], tuple[float, str]]
Scenario = dict[str, Any]

REALISTIC = {"preset": "zeebe", "costs": "production", "version": "8.10"}
SHORT_RUNS = [(1, "5/s", "1m"), (4, "5/s", "1m"), (8, "10/s", "2m")]  # partitions, rate, duration


def failover(rate: str, until: str, **cluster: Any) -> Scenario:
    return {
        "apiVersion": "waggle/v1alpha1",
        "name": "failover",
        "cluster": REALISTIC | cluster,
        "workload": [{"process": "one-task", "rate": rate, "until": until}],
        "exporters": [{"id": "a", "type": "recorder"}],
        "faults": [{"at": "10s", "fault": "broker.kill", "target": {"leaderOf": 1}, "for": "5s"}],
    }


def sqlite_template(waggle: str, folder: Path) -> Scenario:
    """Builds the template, and returns its scenario."""
    init = [waggle, "init", "--language", "c", "--sink", "sqlite", str(folder)]
    subprocess.run(init, check=True, capture_output=True)
    subprocess.run(["make", "-C", str(folder), "libmine.so"], check=True, capture_output=True)
    return {
        "apiVersion": "waggle/v1alpha1",
        "name": "template",
        "extends": str(folder / "scenario.yaml"),
        "cluster": REALISTIC,
    }


def measure(waggle: str, row: Callable[..., None], cpu: Cpu, is_quick: bool) -> None:
    with tempfile.TemporaryDirectory() as name:
        folder = Path(name)

        def cost(scenario: Scenario, seeds: int) -> float:
            path = folder / "measured.yaml"
            path.write_text(json.dumps(scenario))
            run = ["env", "WAGGLE_WHY=off", waggle, "run", str(path), "--seeds", f"1..{seeds}"]
            options = ["-j", "1", "--repeat", "0", "--format", "json", "--quiet"]
            spent, text = cpu([*run, *options, "--out", tempfile.mkdtemp(dir=folder)])
            if any(each["verdict"] != "passed" for each in json.loads(text)["runs"]):
                raise SystemExit(f"{scenario['name']} did not pass; the figure would mean nothing")
            return spent

        def ratio(large: Scenario, small: Scenario, seeds: int) -> float:
            rounds = range(1 if is_quick else 5)
            return statistics.median(cost(large, seeds) / cost(small, seeds) for _ in rounds)

        def verifying(what: str, scenario: Scenario, seeds: int) -> None:
            value = ratio(scenario, scenario | {"verify": "brief"}, seeds)
            row(f"a run against `verify: brief`, {what}", value, "x", 1.5, True)

        for partitions, rate, until in SHORT_RUNS:
            scenario = failover(rate, until, partitions=partitions)
            verifying(f"{partitions} partition(s), {until} at {rate}", scenario, 4)
        verifying("the C template with SQLite", sqlite_template(waggle, folder / "template"), 1)
        backups = failover("2/s", "15m", backup={"store": "simulated", "every": "30s"})
        value = ratio(backups, failover("2/s", "15m"), 1)
        row("a backup every 30 s against none, 15m at 2/s", value, "x", 3, True)
        backup = {"at": "10s", "do": "takeBackup", "backup": 1}
        restore = {"at": "25s", "do": "restoreBackup"}
        short = failover("2/s", "40s", partitions=3, backup={"store": "simulated"})
        short["faults"] = []
        value = ratio(short | {"steps": [backup, restore]}, short | {"steps": [backup]}, 1)
        row("a restore against none, 40s at 2/s", value, "x", 3, True)
