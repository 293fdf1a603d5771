"""Runs a tier of the tests; see docs/contributing/testing.md.

With --full, a test that has a result for the current sources does not run again. An interrupted
run therefore continues where it stopped, and its failures still count."""

import argparse
import fcntl
import os
import shutil
import subprocess
import sys
import time

import changes
import skips
import tier_queue
import tier_tests
from tier_results import Result, Results
from tier_tests import ROOT, Test

MEMORY_FOLDER = "/dev/shm"
MEMORY_NEEDED = 8 << 30
FAILURE_LINES = 80


def parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="script/test", description=__doc__)
    parser.add_argument("names", metavar="PART", nargs="*", help="only these parts or tests")
    tiers, modes = parser.add_mutually_exclusive_group(), parser.add_mutually_exclusive_group()
    for group, flag, text in (
        (tiers, "--quick", "only unit tests and one simulation"),
        (tiers, "--extended", "what CI adds: sanitizers, slow cases, linters, release build"),
        (tiers, "--full", "also slow suites, real servers, other languages and packages"),
        (tiers, "--real", "like --full, but S3 and OpenSearch may not be skipped"),
        (modes, "--retry", "only what failed or has not run, even if the sources have changed"),
        (modes, "--fresh", "ignore stored results; this is the default without --full"),
        (modes, "--status", "print the stored results, and run nothing"),
    ):
        group.add_argument(flag, action="store_true", help=text)
    parser.add_argument(
        "--strict",
        action="store_true",
        help="a skip for a missing tool is a failure; so is one for missing data, "
        "if ../shared exists or WAGGLE_REAL_DATA is set",
    )
    parser.add_argument(
        "--changed",
        metavar="COMMIT",
        nargs="?",
        const="",
        help="only what the changes since COMMIT can affect; default: since the branch began",
    )
    parser.add_argument("--list", action="store_true", help="print the tests, and run nothing")
    options = parser.parse_intermixed_args()
    options.full |= options.real
    chosen = (name for name in ("quick", "extended", "full") if getattr(options, name))
    options.tier = next(chosen, "default")
    return options


def prepare_environment(tier: str) -> None:
    if tier == "full":
        os.environ["WAGGLE_TEST_FULL"] = "1"
    if (
        os.access(MEMORY_FOLDER, os.W_OK)
        and not os.statvfs(MEMORY_FOLDER).f_flag & os.ST_NOEXEC
        and shutil.disk_usage(MEMORY_FOLDER).free >= MEMORY_NEEDED
    ):
        os.environ.setdefault("TMPDIR", MEMORY_FOLDER)
    # Tests start `python3` thousands of times, and a version manager's wrapper is slow.
    python = ROOT / "build/test-results/bin/python3"
    python.parent.mkdir(exist_ok=True)
    python.unlink(missing_ok=True)
    python.symlink_to(sys.executable)
    os.environ["PATH"] = f"{python.parent}{os.pathsep}{os.environ['PATH']}"


class Tier:
    def __init__(self, options: argparse.Namespace) -> None:
        self.options = options
        self.results = Results(options.tier)

    def failure(self, test: Test, result: Result) -> str:
        """Empty if the test passed."""
        if not result.passed:
            return f"see {self.results.file(test, 'failed.log').relative_to(ROOT)}"
        if self.options.strict or (self.options.real and test.name.startswith("real_")):
            for line in result.skips.splitlines():
                if line.startswith(skips.FAIL_WHEN_STRICT):
                    return "skipped because " + line.split("\t")[1]
        return ""

    def select(self, tests: list[Test]) -> list[Test]:
        tests = tier_tests.select(tests, self.options.names)
        if self.options.changed is None:
            return tests
        return changes.affected(tests, changes.changed_files(self.options.changed))

    def is_due(self, test: Test) -> bool:
        result = self.results.get(test)
        if result is None or self.options.fresh:
            return True
        if self.options.retry:
            return bool(self.failure(test, result))
        return self.options.tier != "full" or result.sources != self.results.sources

    def run(self, tests: list[Test]) -> bool:
        """Returns False if a build fails."""
        for preset in sorted({preset for test in tests for preset in test.builds}):
            print(f"building {preset}: ", end="", flush=True)
            started = time.monotonic()
            if not tier_tests.build(self.options.tier, preset):
                return False
            print(f"{time.monotonic() - started:.0f} s", flush=True)
        for number, test in enumerate(tier_queue.run(tests, self.results), 1):
            result = self.results.get(test)
            assert result
            outcome = "FAILED" if self.failure(test, result) else "ok"
            print(f"{number:3}/{len(tests)} {outcome:6} {result.seconds:4.0f} s  {test}")
            if not result.passed:
                log = self.results.file(test, "failed.log").read_text(errors="replace")
                print("\n".join(log.splitlines()[-FAILURE_LINES:]))
            sys.stdout.flush()
        return True

    def summarize(self, tests: list[Test], remark: str = "") -> bool:
        """Returns True if each test has passed."""
        known = {test: result for test in tests if (result := self.results.get(test))}
        failures = {test: why for test in known if (why := self.failure(test, known[test]))}
        print("\npart         passed  failed  not run  CPU seconds")
        for part in sorted({test.part for test in tests}):
            own = {test for test in tests if test.part == part}
            done, failed = own & known.keys(), own & failures.keys()
            cpu = sum(known[test].cpu_seconds for test in done)
            print(f"{part:12}{len(done - failed):7}{len(failed):8}{len(own - done):9}{cpu:13.0f}")
        log = self.results.folder / "skips.tsv"
        log.write_text("".join(result.skips for result in known.values()))
        skips.print_counts(skips.count(log))
        for test, result in known.items():
            if any(line.startswith("data\t") for line in result.skips.splitlines()):
                print(f"NO DATA {test}: some cases need files that are not in the repository")
        if older := sum(result.sources != self.results.sources for result in known.values()):
            print(f"Results from before the last change to the sources: {older}")
        for test, result in known.items():
            if test in failures:
                print(f"FAILED {test}: {failures[test]}")
            elif result.flaky:
                print(f"FLAKY  {test}: it failed and then passed with the same sources")
        is_complete = len(known) == len(tests) and not failures
        if not is_complete:
            print("Use --retry to run only the tests that failed or have not run.")
        if remark:
            print(remark)
        skipped = sum(known[test].is_skipped for test in known.keys() - failures.keys())
        passed = len(known) - len(failures) - skipped
        skipped += len(tests) - len(known)
        print(f"{passed} passed, {len(failures)} failed, {skipped} skipped")
        return is_complete


def run_tier(tier: Tier) -> bool:
    name, started = tier.options.tier, time.monotonic()
    prepare_environment(name)
    try:
        tier_tests.configure(name)
        registered = tier_tests.registered(name)
        tests = tier.select(registered)
        if not tier.run([test for test in tests if tier.is_due(test)]):
            print(f"0 passed, 1 failed, {len(tests)} skipped")  # the build has failed
            return False
    finally:
        if "release" in tier_tests.PRESETS[name]:
            tier_tests.lend_fake_program(False)  # it would be stale after the next change
    tier.results.write_durations(registered)
    seconds = time.monotonic() - started
    share = f"{len(tests)} of {len(registered)} tests"
    return tier.summarize(tests, f"The {name} tier ran for {seconds:.0f} s, with {share}.")


def main() -> bool:
    options = parse_arguments()
    tier = Tier(options)
    if options.status:
        return tier.summarize(tier.select(tier_tests.registered(options.tier)))
    if options.list:
        print(*tier.select(tier_tests.registered(options.tier)), sep="\n")
        return True
    if options.changed is not None:
        os.environ["WAGGLE_CHANGED_SINCE"] = changes.base(options.changed)  # for the linters
    with (tier.results.folder.parent / "lock").open("w") as lock:
        try:
            fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            raise ValueError("another run is using this build folder") from None
        return run_tier(tier)


if __name__ == "__main__":
    try:
        sys.exit(0 if main() else 1)
    except KeyboardInterrupt:
        sys.exit(130)
    except (ValueError, subprocess.CalledProcessError) as error:
        print(f"script/test: {error}", file=sys.stderr)
        sys.exit(2)
