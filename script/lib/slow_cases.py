"""The test cases that the default tier leaves to the extended tier.

Run this file after `.ci/run` to write tests/slow_cases.txt again. Each suite keeps its cheapest
cases, up to a budget of CPU time, and at least one. It also keeps those that detect a mutant. A
case that is not listed, such as a new one, is in the default tier."""

import functools
import re
from collections import defaultdict
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
LIST = ROOT / "tests/slow_cases.txt"
HEADER = "# Suite and case. `script/test --extended` runs these; see script/lib/slow_cases.py.\n"
BUDGET_SECONDS = 2.0


def suite_of(test: str) -> str:
    """Without the number of the shard."""
    return re.sub(r"_\d+$", "", test)


@functools.cache
def listed() -> dict[str, list[str]]:
    suites = defaultdict(list)
    for line in LIST.read_text().splitlines() if LIST.exists() else []:
        if line and not line.startswith("#"):
            suite, case = line.split()
            suites[suite].append(case)
    return dict(suites)


def measured() -> dict[str, dict[str, float]]:
    """CPU seconds by suite and case, from the logs that tests/lib/cases.py writes."""
    results = ROOT / "build/test-results"
    suites: dict[str, dict[str, float]] = defaultdict(dict)
    for log in results.glob("default/*.costs"):
        test = log.name.split(".")[0]
        continued = results / f"extended/{test}.release.costs"
        lines = (continued.read_text() if continued.exists() else "") + log.read_text()
        for case, seconds in map(str.split, lines.splitlines()):
            suites[suite_of(test)][case] = float(seconds)
    return suites


@functools.cache
def detecting_mutants() -> set[str]:
    patches = (path.read_text() for path in ROOT.glob("tests/mutants/*.patch"))
    return {case for text in patches for case in re.findall(r"^Scenario: (\w+)$", text, re.M)}


def over_budget(costs: dict[str, float]) -> list[str]:
    cases = sorted(costs, key=lambda case: (costs[case], case))
    kept = 1
    while kept < len(cases) and sum(costs[case] for case in cases[: kept + 1]) <= BUDGET_SECONDS:
        kept += 1
    return [case for case in cases[kept:] if case.split(".")[-1] not in detecting_mutants()]


def main() -> None:
    suites = measured()
    if missing := [suite for suite in listed() if not set(listed()[suite]) <= set(suites[suite])]:
        raise SystemExit(f"run .ci/run first: the slow cases of {missing[0]} were not measured")
    lines = sorted(f"{suite} {case}\n" for suite in suites for case in over_budget(suites[suite]))
    LIST.write_text(HEADER + "".join(lines))
    print(f"{len(lines)} of {sum(map(len, suites.values()))} cases are slow")


if __name__ == "__main__":
    main()
