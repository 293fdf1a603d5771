"""The row of script/bench on runs that a test drives through waggle/harness.h."""

import contextlib
import shlex
import statistics
import tempfile
from collections.abc import Callable
from pathlib import Path

SCENARIO = Path(__file__).resolve().parents[2] / "bench/scenarios/driven.yaml"
PAIRS = 15


def extra_ms(waggle: str, driver: str, cpu: Callable[[list[str]], tuple[float, str]]) -> float:
    """The median CPU time that a driven run takes beyond `waggle run` on its saved scenario."""
    differences = []
    with tempfile.TemporaryDirectory() as folder, contextlib.chdir(folder):
        for _ in range(PAIRS):
            driven, command = cpu([driver, str(SCENARIO)])
            once = ["env", "WAGGLE_WHY=off", waggle, "run", "-j", "1", "--repeat", "0"]
            saved, _ = cpu([*once, *shlex.split(command)[2:]])
            differences.append(1000 * (driven - saved))
    return statistics.median(differences)
