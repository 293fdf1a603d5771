"""The rows of `script/bench --fuzzing`: `waggle fuzz` beside bench/plain_fuzzer.c, both on
tests/native/ledger.c with SQLite. Each figure is the median of five seeds, in CPU time."""

from __future__ import annotations

import json
import resource
import statistics
import subprocess
import sys
import tempfile
from collections.abc import Callable
from pathlib import Path
from typing import Any

import correct_exporters as exporters

Row = Callable[..., None]
PARTS = ("rate", "bugs", "memory")
LEDGER = "tests/native/ledger.c"
LIBRARIES = ["-w", "-ljansson", "-lsqlite3"]
SQLITE = ["--database", "sqlite", "--args", 'path: "${sink.database}"']
PLAIN_CORPUS = (
    '{"valueType":"JOB","intent":"CREATED","value":{"type":"work","retries":3}}\n',
    '{"valueType":"VARIABLE","intent":"CREATED","value":{"name":"payload","value":"\\"abc\\""}}\n',
)
PLAIN_STEPS = {"wait": "", "fail": "!"}
CPU_LIMITS = {"borrowed": 10, "leak": 10, "closed": 10, "overflow": 60, "magic": 60, "early": 60}
RATE_INPUTS = 6000
MOST_INPUTS = 60000
LIBFUZZER_LIMIT_MIB = 2048


def cpu_of(command: list[str], folder: Path) -> tuple[float, subprocess.CompletedProcess[str]]:
    before = resource.getrusage(resource.RUSAGE_CHILDREN)
    done = subprocess.run(command, cwd=folder, capture_output=True, errors="replace", check=False)
    after = resource.getrusage(resource.RUSAGE_CHILDREN)
    return after.ru_utime + after.ru_stime - before.ru_utime - before.ru_stime, done


class Fuzzers:
    """Both, with the same compiler, optimisation and sanitizers."""

    def __init__(self, waggle: str, folder: Path, bug: str) -> None:
        self.waggle, self.folder = waggle, Path(tempfile.mkdtemp(dir=folder))
        flags = [f"-DBUG={bug}", "-fno-sanitize-recover=all", "-fno-omit-frame-pointer", *LIBRARIES]
        self.plugin = exporters.compile_plugin(
            "clang", LEDGER, self.folder / "ledger.so", *exporters.libfuzzer_flags(), *flags
        )
        sources = [str(exporters.ROOT / name) for name in (LEDGER, "bench/plain_fuzzer.c")]
        flags += ["-O1", "-g", f"-I{exporters.ROOT}/engine/include"]
        command = ["clang", "-fsanitize=fuzzer,address,undefined", *sources, *flags, "-o", "plain"]
        subprocess.run(command, cwd=self.folder, check=True)

    def ours(self, seed: int, *limits: str) -> tuple[float, dict[str, Any]]:
        words = ["--seed", str(seed), "-j", "1", "--shrink", "off", "--out", f"out-{seed}", *limits]
        command = [self.waggle, "fuzz", self.plugin, *SQLITE, "--format", "json", *words]
        seconds, done = cpu_of(command, self.folder)
        if done.returncode > 1:
            sys.exit(f"{' '.join(command)}: {done.stderr[-2000:]}")
        return seconds, json.loads(done.stdout)

    def plain(self, seed: int, corpus: list[str], inputs: int) -> tuple[float, bool]:
        """Also returns whether it has found something."""
        folder = Path(tempfile.mkdtemp(dir=self.folder))
        for number, text in enumerate(corpus):
            (folder / str(number)).write_text(text)
        command = ["./plain", f"-seed={seed}", f"-runs={inputs}", str(folder)]
        seconds, done = cpu_of(command, self.folder)
        return seconds, done.returncode != 0

    def usual_inputs(self, seed: int) -> list[str]:
        """Those of Waggle's corpus that are as short as most mutations, in the plain format."""
        inputs = []
        for path in sorted((self.folder / f"out-{seed}/corpus").iterdir()):
            steps = [line.partition(" ") for line in path.read_text().split("\n")[1:-1]]
            lines = [rest if verb == "record" else PLAIN_STEPS.get(verb) for verb, _, rest in steps]
            inputs.append("".join(f"{line}\n" for line in lines if line is not None))
        return [text for text in inputs if len(text) <= 4096]


def measure_rate(fuzzers: Fuzzers, seeds: range, row: Row) -> None:
    figures = []
    for seed in seeds:
        seconds, result = fuzzers.ours(seed, "--runs", str(RATE_INPUTS), "--time", "1h")
        if result["finding"] is not None:
            sys.exit(f"the correct plugin did not pass with seed {seed}: {result['headline']}")
        inputs = result["libfuzzer_runs"]
        ours = inputs * 1000 / result["timing"]["libfuzzer_cpu_ms"]
        alike = RATE_INPUTS / fuzzers.plain(seed, fuzzers.usual_inputs(seed), RATE_INPUTS)[0]
        short = RATE_INPUTS / fuzzers.plain(seed, list(PLAIN_CORPUS), RATE_INPUTS)[0]
        records = result["libfuzzer_records"] / inputs
        figures.append((ours, inputs / seconds, records, alike, short, ours / alike * 100))
    columns = zip(*figures, strict=True)
    ours, whole, records, alike, short, share = map(statistics.median, columns)
    row("waggle fuzz: libFuzzer's stage", ours, "inputs/CPU s")
    row("waggle fuzz: with the cluster's stage", whole, "inputs/CPU s")
    row("waggle fuzz: export calls", records, "per input")
    row("plain target, from the same records", alike, "inputs/CPU s")
    row("plain target, from its own two short records", short, "inputs/CPU s")
    row("libFuzzer's stage against the same records", share, "%", 50)


def has_line(finding: dict[str, Any], bug: str) -> bool:
    place = finding["evidence"].get("place", "").partition(",")[0].partition(":")[2]
    lines = (exporters.ROOT / LEDGER).read_text().splitlines()
    return place.isdigit() and f"/* {bug} */" in lines[int(place) - 1]


def measure_bug(fuzzers: Fuzzers, bug: str, seeds: range, row: Row) -> None:
    ours: list[float] = []
    plain: list[float] = []
    for seed in seeds:
        seconds, result = fuzzers.ours(seed, "--runs", str(MOST_INPUTS), "--time", "1h")
        finding = result["finding"]
        is_found = finding is not None and (bug == "early" or has_line(finding, bug))
        ours.append(seconds if is_found else float("inf"))
        # The plain target cannot judge `early`. A miss takes a minute, so a first one ends its row.
        if bug != "early" and plain != [float("inf")]:
            seconds, is_found = fuzzers.plain(seed, list(PLAIN_CORPUS), MOST_INPUTS)
            plain.append(seconds if is_found else float("inf"))
    row(f"{bug}: waggle fuzz", statistics.median(ours), "CPU s", CPU_LIMITS[bug], True)
    if plain:
        name = f"{bug}: plain target (inf = not in {MOST_INPUTS:,} inputs)"
        row(name, statistics.median(plain), "CPU s")


def measure(waggle: str, row: Row, parts: list[str], is_quick: bool) -> None:
    seeds = range(1, 2 if is_quick else 6)
    with tempfile.TemporaryDirectory() as name:
        folder = Path(name)
        if "rate" in parts or not parts:
            measure_rate(Fuzzers(waggle, folder, "none"), seeds, row)
        for bug in CPU_LIMITS if "bugs" in parts or not parts else ():
            measure_bug(Fuzzers(waggle, folder, bug), bug, seeds, row)
        if "memory" in parts:
            _, result = Fuzzers(waggle, folder, "none").ours(1, "--time", "10m")
            peak = result["timing"]["libfuzzer_peak_bytes"] / 2**20
            row("libFuzzer's process in ten minutes", peak, "MiB", LIBFUZZER_LIMIT_MIB, True)
