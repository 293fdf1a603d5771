"""The latest result of each test, stored as soon as it ends so that a killed run loses none."""

import hashlib
import json
import re
from pathlib import Path
from typing import NamedTuple

from tier_tests import ROOT, Test, output_of

DURATIONS = ROOT / "tests/durations.tsv"
SKIPPED = re.compile(r"OK \(skipped=|\*\*\*Skipped")  # by unittest and by ctest


class Result(NamedTuple):
    passed: bool
    sources: str
    seconds: float
    cpu_seconds: float
    flaky: bool  # it has failed before with the same sources
    skips: str  # lines as in skips.py
    is_skipped: bool = False  # as a whole


def hash_sources() -> str:
    """Depends on the contents of the working tree, and not on what is committed."""
    digest = hashlib.sha256()
    for name in sorted(output_of("git", "ls-files", "-zco", "--exclude-standard").split("\0")):
        path = ROOT / name
        if path.is_file() and path != DURATIONS:
            digest.update(name.encode() + hashlib.sha256(path.read_bytes()).digest())
    return digest.hexdigest()


def recorded_seconds() -> dict[str, float]:
    lines = DURATIONS.read_text().splitlines()[1:] if DURATIONS.exists() else []
    return {row[0]: float(row[2]) for row in map(str.split, lines)}


class Results:
    def __init__(self, tier: str) -> None:
        self.folder = ROOT / "build/test-results" / tier
        self.folder.mkdir(parents=True, exist_ok=True)
        self.sources = hash_sources()

    def file(self, test: Test, extension: str) -> Path:
        return self.folder / f"{test.name}.{test.preset}.{extension}"

    def get(self, test: Test) -> Result | None:
        path = self.file(test, "json")
        return Result(**json.loads(path.read_text())) if path.exists() else None

    def put(self, test: Test, passed: bool, seconds: float, cpu_seconds: float) -> None:
        last = self.get(test)
        flaky = bool(last and last.sources == self.sources and (last.flaky or not last.passed))
        skips = self.file(test, "skips").read_text()
        log = self.file(test, "log").read_text(errors="replace")
        ran_no_case = bool(SKIPPED.search(log)) and not self.file(test, "costs").read_text()
        result = Result(passed, self.sources, seconds, cpu_seconds, flaky, skips, ran_no_case)
        if not passed:
            self.file(test, "log").replace(self.file(test, "failed.log"))
        self.file(test, "new").write_text(json.dumps(result._asdict()))
        self.file(test, "new").replace(self.file(test, "json"))

    def write_durations(self, tests: list[Test]) -> None:
        lines = ["test\tpart\tseconds\tcpu_seconds\n"]
        for test in sorted(tests, key=str):
            if result := self.get(test):
                lines += [f"{test}\t{test.part}\t{result.seconds:.0f}\t{result.cpu_seconds:.0f}\n"]
        (self.folder / DURATIONS.name).write_text("".join(lines))
