"""Builds Waggle, and runs its tests in one queue; see docs/contributing/testing.md."""

import argparse
import os
import resource
import subprocess
import sys
import time
from collections import Counter
from pathlib import Path
from typing import NamedTuple
from xml.etree import ElementTree

import changes
import skips
import stored_times

ROOT = Path(__file__).resolve().parents[2]
RESULTS = ROOT / "build/test-results"
# One more than the cores, because many tests wait for servers and timeouts.
WORKERS = str(len(os.sched_getaffinity(0)) + 1)
TIMES = RESULTS / "times.tsv"
LONGEST_SHOWN = 10
PRESET = os.environ.get("WAGGLE_PRESET") or "release"


class Step(NamedTuple):
    name: str
    markers: str
    builds: tuple[str, ...] = (PRESET,)


QUICK = Step("quick", "unit and not slow")
FAST = Step("fast", "not slow and not costly and not campaign")
SLOW = Step("slow", "slow and not costly and not campaign")
# tests/other_runners_suite.py repeats those that are marked `sanitized`, with sanitizers.
COSTLY = Step("costly", "costly and not campaign", (PRESET, "asan-ubsan"))


def parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="script/test", description=__doc__)
    parser.add_argument("names", metavar="NAME", nargs="*", help="folders of tests/, or keywords")
    for flags, text in (
        (["--quick"], "only the C unit tests and one simulation"),
        (["--slow"], "only what is marked slow, and not costly"),
        (["--costly"], "only what is marked costly, and the tests with sanitizers"),
        (["--full"], "every regression test"),
        (["--real"], "the same, and then `script/search real-servers`"),
        (
            ["--strict"],
            "a skip for a missing tool fails; so does one for data, if ../shared exists",
        ),
        (["--retry"], "only what failed last time"),
        (["--list"], "print the tests, and run nothing"),
        (["--status"], "print the totals of the last run, and run nothing"),
        (["--store-times"], "keep the times of the last run in tests/times.tsv, and run nothing"),
    ):
        parser.add_argument(*flags, action="store_true", help=text)
    parser.add_argument(
        "--changed", metavar="COMMIT", nargs="?", const="", help="lint only what changed since then"
    )
    return parser.parse_intermixed_args()


def selection(names: list[str]) -> list[str]:
    """pytest's arguments. A name such as kit_card means both of its words."""
    words = [Path(name).name.replace("_", " and ") for name in names]
    return ["-k", " or ".join(words)] if words else []


def pytest_command(step: Step, options: argparse.Namespace) -> list[str]:
    command = [sys.executable, "-B", "-m", "pytest", "-q", "-m", step.markers]
    command += [*selection(options.names), "-o", f"cache_dir=build/pytest-cache/{step.name}"]
    command += ["--last-failed", "--last-failed-no-failures=none"] if options.retry else []
    if options.list:
        return [*command, "--collect-only"]
    return [*command, "-n", WORKERS, f"--times={TIMES}", f"--junit-xml={RESULTS}/{step.name}.xml"]


def timed(title: str, command: list[str], codes: tuple[int, ...] = (0,)) -> bool:
    def cpu_seconds() -> float:
        return float(sum(resource.getrusage(resource.RUSAGE_CHILDREN)[:2]))

    print(f"== {title}", flush=True)
    started, used = time.monotonic(), cpu_seconds()
    passed = subprocess.run(command, cwd=ROOT, check=False).returncode in codes
    cost = f"{time.monotonic() - started:.0f} s, {cpu_seconds() - used:.0f} CPU s"
    print(f"== {title}: {'done' if passed else 'FAILED'} in {cost}", flush=True)
    return passed


def run(steps: list[Step], options: argparse.Namespace) -> bool:
    builds = dict.fromkeys(build for step in steps for build in step.builds if not options.list)
    if not all(timed(f"build {each}", ["script/build", each]) for each in builds):
        return False
    passed = True
    # pytest's exit code is 5 if it has selected nothing.
    codes = (0, 5) if options.names or options.retry else (0,)
    for step in steps:
        passed &= timed(f"{step.name} tests", pytest_command(step, options), codes)
    return passed


def print_longest() -> None:
    if TIMES.exists():
        print(f"The longest tests (all times are in {TIMES.relative_to(ROOT)}):")
        for test, seconds in Counter(stored_times.read(TIMES)).most_common(LONGEST_SHOWN):
            print(f"{seconds:6.0f} s  {test}")


def totals() -> Counter[str]:
    counts: Counter[str] = Counter()
    for report in sorted(RESULTS.glob("*.xml")):
        for case in ElementTree.parse(report).iter("testcase"):
            tags = {child.tag for child in case}
            if tags & {"failure", "error"}:
                print(f"FAILED {report.stem}: {case.get('classname')} {case.get('name')}")
                counts["failed"] += 1
            elif not case.get("name", "").startswith("test_with_sanitizers["):  # it has a report
                counts["skipped" if "skipped" in tags else "passed"] += 1
    return counts


def summarize(passed: bool, options: argparse.Namespace) -> bool:
    skipped = skips.count(RESULTS / "skips.tsv")
    skips.print_counts(skipped)
    counts = totals()
    if options.strict and any(kind in skips.FAIL_WHEN_STRICT for kind, _ in skipped):
        print(
            f"FAILED: --strict allows no skip of these kinds: {', '.join(skips.FAIL_WHEN_STRICT)}"
        )
        passed = False
    if passed and not counts.total() and not options.retry:
        print("FAILED: no test has run")
        passed = False
    failed = counts["failed"] or int(not passed)
    print(f"{counts['passed']} passed, {failed} failed, {counts['skipped']} skipped")
    return not failed


def chosen_steps(options: argparse.Namespace) -> list[Step]:
    if options.full or options.real:
        return [FAST, SLOW, COSTLY]
    wanted = {QUICK: options.quick, SLOW: options.slow, COSTLY: options.costly}
    return [step for step in wanted if wanted[step]] or [FAST]


def main() -> bool:
    options = parse_arguments()
    if options.status:
        return summarize(True, options)
    if options.store_times:
        stored_times.store(TIMES)
        return True
    steps = chosen_steps(options)
    if options.list:
        return run(steps, options)
    if options.changed is not None:
        os.environ["WAGGLE_CHANGED_SINCE"] = changes.base(options.changed)
    RESULTS.mkdir(parents=True, exist_ok=True)
    for earlier in [*RESULTS.glob("*.xml"), *RESULTS.glob("*.tsv")]:
        earlier.unlink()
    os.environ["WAGGLE_SKIP_LOG"] = str(RESULTS / "skips.tsv")
    os.environ["WAGGLE_TEST_RESULTS"] = str(RESULTS)
    passed = run(steps, options)
    if options.real:
        passed &= timed("real servers", ["script/search", "real-servers"])
    print_longest()
    return summarize(passed, options)


if __name__ == "__main__":
    try:
        sys.exit(0 if main() else 1)
    except KeyboardInterrupt:
        sys.exit(130)
    except (OSError, ValueError) as error:
        print(f"script/test: {error}", file=sys.stderr)
        sys.exit(2)
