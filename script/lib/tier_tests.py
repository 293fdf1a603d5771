"""The tests that tests/suites.cmake registers, and the builds that they need."""

import json
import subprocess
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import slow_cases

ROOT = Path(__file__).resolve().parents[2]
PRESETS = {
    "quick": ("check",),
    "default": ("check",),
    "extended": ("release", "asan-ubsan"),
    "full": ("release", "asan-ubsan", "dev"),
}
PART_OF_UNIT_TESTS = {"check": "unit", "asan-ubsan": "sanitized", "dev": "builds"}


@dataclass(frozen=True)
class Test:
    preset: str
    name: str
    part: str
    processors: int
    timeout: float
    locks: frozenset[str]
    builds: frozenset[str]
    origins: frozenset[str]  # its own files and folders, and those of the libraries that it names
    slow_cases: tuple[str, ...]  # if there are any, it runs either these or the others
    subject: str  # `unit`, or the part that it was registered with, whichever build runs it

    def __str__(self) -> str:
        return f"{self.preset}/{self.name}"

    def matches(self, word: str) -> bool:
        return word in (self.part, self.name, str(self), slow_cases.suite_of(self.name))

    def environment(self) -> dict[str, str]:
        return {
            "WAGGLE_SLOW_CASES": " ".join(self.slow_cases),
            "WAGGLE_RUN_SLOW_CASES": "1" if self.slow_cases and self.preset != "check" else "",
        }

    def command(self) -> list[str]:
        options = ["--verbose", "--no-tests=error", "--no-label-summary", "-R", f"^{self.name}$"]
        return ["ctest", "--test-dir", f"build/{self.preset}", *options]


def output_of(*command: str) -> str:
    return subprocess.run(command, cwd=ROOT, stdout=subprocess.PIPE, text=True, check=True).stdout


def lend_fake_program(lend: bool) -> None:
    """See WG_FAKE_PROGRAM in tests/CMakeLists.txt."""
    program = ROOT / "build/asan-ubsan/tests/waggle_fake" if lend else ""
    output_of("cmake", "--preset", "release", f"-DWG_FAKE_PROGRAM={program}")


def configure(tier: str) -> None:
    for preset in PRESETS[tier]:
        if preset == "release":
            lend_fake_program(True)
        else:
            output_of("cmake", "--preset", preset)


def origins_of(paths: list[str]) -> frozenset[str]:
    inside = [Path(path) for path in paths if path.startswith(f"{ROOT}/")]
    inside += [ROOT / path for path in paths if path.startswith(("tests/", "script/"))]
    relative = {str(path.relative_to(ROOT)) for path in inside}
    # Suites of all kinds are registered in tests/ itself.
    return frozenset(path for path in relative - {".", "tests"} if not path.startswith("build/"))


def parse(tier: str, preset: str, entry: dict[str, Any]) -> Test | None:
    """Returns None for a test that the tier does not run in this build."""
    properties = {each["name"]: each["value"] for each in entry.get("properties", [])}
    labels = properties.get("LABELS", [])

    def values(prefix: str) -> list[str]:
        return [label.removeprefix(prefix) for label in labels if label.startswith(prefix)]

    slow = slow_cases.listed().get(slow_cases.suite_of(entry["name"]), [])
    # The extended tier continues a suite of the default tier. It repeats all of one that starts a
    # program with sanitizers.
    continues = tier == "extended" and preset == "release" and "default" in labels
    is_sampled = tier == "default" or (continues and not values("needs:"))
    is_unit = "unit" in labels
    if is_unit:
        part = PART_OF_UNIT_TESTS.get(preset)
    elif declared := values("part:"):
        runs = tier in (*labels, "every") or (continues and bool(slow or values("needs:")))
        part = declared[0] if runs and preset != "dev" else None
        if preset == "asan-ubsan" and part and "sanitized" in labels:
            part = "sanitized"
    else:
        raise ValueError(f"the test {entry['name']} has no part; register it with wg_suite")
    if part is None:
        return None
    return Test(
        preset,
        entry["name"],
        part,
        properties.get("PROCESSORS", 1),
        properties["TIMEOUT"],
        frozenset(properties.get("RESOURCE_LOCK", [])),
        frozenset([preset, *values("needs:")]),
        origins_of([*values("from:"), *entry.get("command", [])]),
        tuple(slow if is_sampled else []),
        "unit" if is_unit else declared[0],
    )


def of_build(tier: str, preset: str) -> list[Test]:
    if not (ROOT / "build" / preset / "CTestTestfile.cmake").exists():
        output_of("cmake", "--preset", preset)
    listing = output_of("ctest", "--test-dir", f"build/{preset}", "--show-only=json-v1")
    entries = json.loads(listing[listing.index("{\n") :])["tests"]
    if not entries:
        raise ValueError(f"build/{preset} has no tests; they need cmocka and Python 3")
    return [test for entry in entries if (test := parse(tier, preset, entry))]


def registered(tier: str) -> list[Test]:
    return [test for preset in PRESETS[tier] for test in of_build(tier, preset)]


def of_every_tier() -> list[Test]:
    """Each test once. The build `check` registers them all."""
    return of_build("every", "check")


def select(tests: list[Test], words: list[str]) -> list[Test]:
    for word in words:
        if not any(test.matches(word) for test in tests):
            parts = ", ".join(sorted({test.part for test in tests}))
            raise ValueError(f"this tier has no part or test {word}; its parts are {parts}")
    return [test for test in tests if not words or any(map(test.matches, words))]


def build(tier: str, preset: str) -> bool:
    targets = ["waggle", "unit_tests"] if preset == "dev" or tier == "quick" else []
    if preset not in PRESETS[tier]:  # only its hashes are compared
        targets = ["waggle"]
    return subprocess.run([ROOT / "script/build", preset, *targets], check=False).returncode == 0
