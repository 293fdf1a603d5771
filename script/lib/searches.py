"""The searches of script/search. Commands run in the root of the repository."""

import itertools
import json
import math
import os
import random
import re
import shlex
import shutil
import subprocess
import time
from collections.abc import Callable, Iterator
from dataclasses import dataclass, field
from pathlib import Path
from typing import NamedTuple

from moment_grid import QUESTIONS as MOMENT_QUESTIONS
from toolchain import PYTHON

ROOT = Path(__file__).resolve().parents[2]
CAPACITY_FAILURE_RATE = 0.2  # the 95% upper bound of the measured 2 in 30
MOMENT_FAILURE_RATE = 0.1  # the accuracy that the manual states for `--any-moment`
SIGNIFICANCE = 0.01
SKIPPED = 77  # the exit code
SWARM_BATCH = 100
FUZZ_SECONDS = 20
DESIGN_FUZZ_SECONDS = 120
SCENARIOS_PER_TRIAL = 20
SEEDS_PER_DEFECT = 5
EXPORTERS_PER_BATCH = 40
EXPORTER_SECONDS = 15
RIGHT_VERDICT_RATE = 0.9  # the minimum for drawn exporters


class Context(NamedTuple):
    waggle: str
    out: Path
    seconds: int
    first_seed: int

    def seeds(self, step: int = 1) -> Iterator[int]:
        """At least one, and more until the time is up."""
        deadline = time.monotonic() + self.seconds
        for seed in itertools.count(self.first_seed, step):
            yield seed
            if time.monotonic() >= deadline:
                return


def fits_rate(failed: int, n: int, p: float) -> bool:
    """A one-sided binomial test of `failed` in `n` trials against the expected rate `p`."""
    fewer = sum(
        math.exp(math.log(math.comb(n, k)) + k * math.log(p) + (n - k) * math.log(1 - p))
        for k in range(failed)
    )
    return 1 - fewer >= SIGNIFICANCE


@dataclass
class RightVerdicts:
    subject: str
    right: int = 0
    total: int = 0

    def is_acceptable(self) -> bool:
        return fits_rate(self.total - self.right, self.total, 1 - RIGHT_VERDICT_RATE)

    def __str__(self) -> str:
        line = f"{self.subject} exporters: {self.right} of {self.total} right"
        return line if self.is_acceptable() else f"{line}; {RIGHT_VERDICT_RATE:.0%} are required"


@dataclass
class Findings:
    tried: int = 0
    untested: int = 0
    failures: list[str] = field(default_factory=list)  # the commands that reproduce them
    expected_rate: float = 0.0
    verdicts: tuple[RightVerdicts, ...] = ()

    def is_acceptable(self) -> bool:
        if self.tried == 0 or not all(each.is_acceptable() for each in self.verdicts):
            return False
        if self.expected_rate == 0:
            return not self.failures
        return fits_rate(len(self.failures), self.tried, self.expected_rate)

    def __str__(self) -> str:
        if self.tried == 0:
            return "not tested"
        failed = len(self.failures)
        line = f"{failed} of {self.tried} failed ({failed / self.tried:.2%})"
        line += f"; about {self.expected_rate:.0%} are expected to" if self.expected_rate else ""
        line += f"; {self.untested} more were not tested" if self.untested else ""
        return "\n  ".join([line, *map(str, self.verdicts), *self.failures])


def run_logged(command: list[str], log: Path) -> int:
    environment = os.environ | {"WAGGLE_SKIP_LOG": str(log.with_suffix(".skips").resolve())}
    with log.open("w") as out:
        done = subprocess.run(command, env=environment, stdout=out, stderr=out, check=False)
    return done.returncode


def add_trial(findings: Findings, command: list[str], log: Path) -> None:
    """A failure counts even if a part of the trial was skipped."""
    code = run_logged(command, log)
    if code in (0, SKIPPED) and log.with_suffix(".skips").exists():
        findings.untested += 1
        return
    findings.tried += 1
    if code != 0:
        findings.failures.append(f"{shlex.join(command)}  # {log}")


def trials(context: Context, command_for: Callable[[int], list[str]]) -> Findings:
    findings = Findings()
    for seed in context.seeds():
        add_trial(findings, command_for(seed), context.out / f"{seed}.log")
    return findings


def pytest(context: Context, seed: int, *words: str) -> list[str]:
    """`words` are variables, followed by pytest's arguments."""
    variables = [f"WAGGLE={context.waggle}", f"WAGGLE_CAMPAIGN={seed}"]
    variables += [word for word in words if word.startswith("WAGGLE_")]
    arguments = [word for word in words if word not in variables]
    return ["env", *variables, PYTHON, "-m", "pytest", "-m", "", "--timeout", "0", *arguments]


def tests_in(context: Context, *arguments: str) -> list[str]:
    """Their IDs, in a random order."""
    command = pytest(context, 1, "--collect-only", "-q", *arguments)
    tests = [
        line for line in subprocess.check_output(command, text=True).split("\n") if "::" in line
    ]
    return random.sample(tests, len(tests))


def each_of(context: Context, tests: list[str], *variables: str) -> Findings:
    """In a variable, {seed} stands for the seed of the trial."""

    def command(seed: int) -> list[str]:
        settings = [variable.format(seed=seed) for variable in variables]
        return pytest(context, seed, *settings, tests[seed % len(tests)])

    return trials(context, command)


def swarm(context: Context) -> Findings:
    findings = Findings()
    for first in context.seeds(SWARM_BATCH):
        out = context.out / str(first)
        command = [context.waggle, "swarm", "--seeds", f"{first}..{first + SWARM_BATCH - 1}"]
        command += ["--time-budget", f"{context.seconds}s", "--shrink", "off"]
        command += ["--quiet", "--format", "json", "--out", str(out)]
        done = subprocess.run(command, stdout=subprocess.PIPE, check=False)
        runs = json.loads(done.stdout or "{}").get("runs", [])
        failed = [run["replay"] for run in runs if run["verdict"] not in ("passed", "skipped")]
        if done.returncode == 0:
            shutil.rmtree(out)
        elif not failed:
            failed = [shlex.join(command)]
        findings.tried += len(failed) + sum(run["verdict"] == "passed" for run in runs)
        findings.failures += failed
    return findings


def fuzzers(context: Context) -> Findings:
    names = {path.stem.removeprefix("fuzz_") for path in ROOT.glob("fuzz/fuzz_*.c")}
    targets = sorted(names - {"main", "canary"})
    targets = random.sample(targets, min(len(targets), math.ceil(context.seconds / FUZZ_SECONDS)))
    seconds, log = context.seconds // len(targets), context.out / "log"
    run_logged(["script/fuzz", *targets, "--time", f"{seconds}s"], log)
    results = re.findall(r"^(\w+): \S+ executions, (\d)", log.read_text(errors="replace"), re.M)
    findings = Findings(len(results), len(names) - 2 - len(results))
    for target in (target for target, count in results if count != "0"):
        report = Path(shutil.copy(f"build/fuzz/{target}.log", context.out))
        inputs = re.findall(r"Test unit written to (\S+)", report.read_text(errors="replace"))
        copies = [str(shutil.copy(path, context.out)) for path in inputs]
        findings.failures.append(shlex.join([f"build/fuzz/fuzz/fuzz_{target}", *copies]))
    return findings


def mutants(context: Context) -> Findings:
    log = context.out / "log"
    run_logged([PYTHON, "script/mutants", "--check", "--time-budget", f"{context.seconds}s"], log)
    totals = re.search(r"^(\d+) mutants checked, \d+ failed; (\d+) not", log.read_text(), re.M)
    if totals is None:
        raise ValueError(f"see {log}")
    failures = re.findall(r"^FAILED: (script/mutants .*)", log.read_text(), re.M)
    return Findings(int(totals[1]), int(totals[2]), failures)


def false_alarms(context: Context) -> Findings:
    def command(seed: int) -> list[str]:
        language = ("c", "python", "go", "java")[seed % 4]
        seconds = min(FUZZ_SECONDS, context.seconds)
        options = ["--first-seed", str(seed), "--seeds", "1", "--fuzz-seconds", str(seconds)]
        options += ["--waggle", context.waggle, "--out", str(context.out / str(seed))]
        return [PYTHON, "script/false-alarms", language, *options]

    return trials(context, command)


def card_table(context: Context) -> Findings:
    rows = tests_in(context, "tests/kit/table_suite.py::Table")
    return each_of(context, rows, "WAGGLE_TABLE_SEED={seed}")


def card_seeds(context: Context) -> Findings:
    """Each row that gets its turn has all its seeds. They run as in CI, without shrinking."""
    rows = tests_in(context, "tests/kit/table_suite.py::Table", "-k", "_fails")
    findings = Findings(untested=len(rows) * SEEDS_PER_DEFECT)
    for row, first in zip(rows, context.seeds(SEEDS_PER_DEFECT), strict=False):
        for seed in range(first, first + SEEDS_PER_DEFECT):
            command = pytest(context, seed, "WAGGLE_CAMPAIGN=", f"WAGGLE_TABLE_SEED={seed}", row)
            findings.untested -= 1
            add_trial(findings, command, context.out / f"{seed}.log")
    return findings


def capacity(context: Context) -> Findings:
    suite = "tests/reports/capacity_property_suite.py"
    findings = each_of(context, [suite], "WAGGLE_CAPACITY_SEEDS={seed}")
    findings.expected_rate = CAPACITY_FAILURE_RATE
    return findings


def moments(context: Context) -> Findings:
    figures = list(MOMENT_QUESTIONS)
    script = [PYTHON, "script/lib/moment_grid.py", context.waggle]
    findings = trials(context, lambda seed: [*script, figures[seed % len(figures)], str(seed)])
    findings.expected_rate = MOMENT_FAILURE_RATE
    return findings


def designs(context: Context) -> Findings:
    time_limit = f"WAGGLE_FUZZ_TIME={min(DESIGN_FUZZ_SECONDS, context.seconds)}s"
    tests = tests_in(context, "tests/designs/designs_fuzz_suite.py")
    return each_of(context, tests, "WAGGLE_FUZZ_SEED={seed}", time_limit)


def add_batch(findings: Findings, size: int, log: Path) -> None:
    """`log` has the output of drawn_batch.py for `size` draws."""
    text = log.read_text(errors="replace")
    findings.untested += size
    for verdicts in findings.verdicts:
        counts = re.search(rf"^{verdicts.subject} exporters: (\d+) of (\d+) right", text, re.M)
        if counts is None:
            raise ValueError(f"see {log}")
        verdicts.right += int(counts[1])
        verdicts.total += int(counts[2])
        findings.tried += int(counts[2])
        findings.untested -= int(counts[2])
    wrong = re.findall(r"^(false \w+|wrong reason): (.*?)  # (.*)", text, re.M)
    findings.failures += [f"{command}  # {kind}: {why}" for kind, command, why in wrong]


def exporters(context: Context) -> Findings:
    findings = Findings(verdicts=(RightVerdicts("defective"), RightVerdicts("correct")))
    size = min(EXPORTERS_PER_BATCH, math.ceil(context.seconds / EXPORTER_SECONDS))
    for first in context.seeds(size):
        log, seeds = context.out / f"{first}.log", f"{first}..{first + size - 1}"
        options = ["-j", str(os.cpu_count() or 1), "--out", str(context.out)]
        run_logged([PYTHON, "tests/drawn/drawn_batch.py", context.waggle, seeds, *options], log)
        add_batch(findings, size, log)
    return findings


def clients(context: Context) -> Findings:
    return each_of(context, tests_in(context, "-m", "campaign", "tests/tcp", "tests/database"))


def repetitions(context: Context) -> Findings:
    return each_of(context, tests_in(context, "-m", "campaign"))


def sizes(context: Context) -> Findings:
    files = [*Path("tests").rglob("*_suite.py"), *Path("tests").rglob("test_*.py")]
    suites = [str(path) for path in files if "CAMPAIGN" in path.read_text()]
    findings = each_of(context, random.sample(suites, len(suites)))
    c_tests = ["env", "WAGGLE_CAMPAIGN=1", "ctest", "--test-dir", "build/release", "-L", "unit"]
    c_tests += ["--output-on-failure", "--no-tests=error"]
    add_trial(findings, c_tests, context.out / "ctest.log")
    return findings


def real_servers(context: Context) -> Findings:
    findings = Findings()
    for name in ("s3rver", "versitygw", "opensearch"):
        add_trial(findings, [PYTHON, "script/real-servers", name], context.out / f"{name}.log")
    return findings


def determinism(context: Context) -> Findings:
    for preset in ("release", "asan-ubsan", "dev"):
        subprocess.run(["script/build", preset, "waggle"], check=True)
    scenarios = sorted(map(str, Path("scenarios").rglob("*.yaml")))
    random.shuffle(scenarios)
    remaining = itertools.cycle(scenarios)

    def command(seed: int) -> list[str]:
        chosen = itertools.islice(remaining, SCENARIOS_PER_TRIAL)
        options = ["--single-shortcuts", "--presets", "release,dev"] if seed % 2 else ["--combined"]
        options += ["--warm-up", "1", "--seeds", f"{seed}..{seed}"]
        return [PYTHON, "script/determinism", *options, *chosen]

    return trials(context, command)


def analyzer(context: Context) -> Findings:
    old = (ROOT / "tests/tidy/old_files.txt").read_text().splitlines()
    folders = ("engine", "reports", "sim")
    files = [str(path) for top in folders for path in Path(top).rglob("*.c")]
    files = [name for name in files if name not in old]
    random.shuffle(files)
    return trials(context, lambda seed: ["script/lint", "--full", files[seed % len(files)]])


SEARCHES = {
    "swarm": swarm,
    "fuzzers": fuzzers,
    "mutants": mutants,
    "false-alarms": false_alarms,
    "card-table": card_table,
    "card-seeds": card_seeds,
    "capacity": capacity,
    "moments": moments,
    "designs": designs,
    "exporters": exporters,
    "clients": clients,
    "repetitions": repetitions,
    "sizes": sizes,
    "real-servers": real_servers,
    "determinism": determinism,
    "analyzer": analyzer,
}
