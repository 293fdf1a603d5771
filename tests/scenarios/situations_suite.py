"""What a sweep says that it has reached: tables and marks belong together, and counts add up.

Each row of the tables of situations has a mark in the code that counts it, and each judge says
where it has something to judge. One run with a certain fault shows that the counters count, and
that what was never reached is named and can fail a sweep."""

import json
import re
from pathlib import Path

import built
import pytest
import small_cluster
from commands import execute

LEAST = 120

# In this run broker 0, which leads partition 1, is killed once and nothing else goes wrong.
SCENARIO = """apiVersion: waggle/v1alpha1
name: one-kill
workload: [{ process: one-task, rate: 2/s, until: 25s }]
exporters: [{ id: recorder, type: recorder }]
faults:
  - { at: 10s, fault: broker.kill, target: { leaderOf: 1 }, for: 10s }
"""


def rows(table: Path) -> dict[str, str]:
    """Numbers and names of a table."""
    return dict(re.findall(r'X\((\w+),\s*"([^"]+)"', table.read_text().replace("\\\n", "")))


def unmarked(numbers: set[str], folder: Path, prefix: str) -> list[str]:
    """Rows without a mark. (A mark without a row does not compile.)"""
    text = "\n".join(p.read_text() for p in folder.rglob("*.c"))
    return sorted(numbers - set(re.findall(rf"\b{prefix}(\w+)", text)))


def check_tables(root: Path) -> list[str]:
    """Complaints about the source."""
    engine = rows(root / "engine/include/waggle/situations.h")
    world = rows(root / "sim/run/observers/situation_table.h")
    names = [*engine.values(), *world.values()]
    found = [f"no mark for {n}" for n in unmarked(set(engine), root / "engine", "WG_MET_")]
    found += [f"no mark for {n}" for n in unmarked(set(world), root / "sim/run", "SIM_MET_")]
    found += [f"two rows are called {n}" for n in set(names) if names.count(n) > 1]
    search = "".join(path.read_text() for path in (root / "sim/sinks/search_checks").glob("*.c"))
    for path in (root / "sim/judges/rules").rglob("*.c"):
        text = path.read_text()
        found += [
            f"{rule} does not say when it judges"
            for rule in re.findall(r"struct judge_rule judge_(\w+)_rule = ", text)
            if not re.search(rf"_weigh\(\S+, RULE_{rule.upper()}\)", text + search)
        ]
    if len(names) < LEAST:
        found.append(f"{len(names)} situations are fewer than {LEAST}")
    return found


def check_run(waggle: str, folder: Path) -> list[str]:
    """Complaints about one run, twice: the sums must be those of both."""
    scenario = folder / "one-kill.yaml"
    scenario.write_text(small_cluster.stated(SCENARIO))
    command = [
        waggle,
        "run",
        str(scenario),
        "--seeds",
        "2",
        "--quiet",
        "--require-reached",
        "--out",
        str(folder / "out"),
        "--reporter",
        f"md={folder / 'report.md'}",
    ]
    done = execute(*command)
    reached = json.loads((folder / "out/results.json").read_text())["reached"]
    expected = {
        ("faults", "broker.kill"): 2,
        ("situations", "leader-dies"): 2,
        ("situations", "majority-down"): 0,
        ("situations", "install-done"): 0,
        ("judges", "output-collections"): 0,
    }
    found = [
        f"{kind} {name}: {reached[kind][name]} instead of {count}"
        for (kind, name), count in expected.items()
        if reached[kind][name]["count"] != count
    ]
    if reached["judges"]["election-safety"]["runs"] != 2:
        found.append("election-safety judged no election")
    if done.returncode != 1 or "never reached (coverage points): majority-down" not in done.stderr:
        found.append(f"--require-reached: exit code {done.returncode}\n{done.stderr[-500:]}")
    if (
        "\nreached: " not in done.stdout
        or "`majority-down`" not in (folder / "report.md").read_text()
    ):
        found.append("a summary does not tell what was reached")
    return found


def test_the_tables_and_the_marks_agree():
    assert not check_tables(built.ROOT)


@pytest.mark.slow
@pytest.mark.details
def test_a_run_counts_its_situations(folder):
    assert not check_run(str(built.WAGGLE), folder)
