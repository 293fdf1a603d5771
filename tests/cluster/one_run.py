"""One run of a scenario, and expectations of its result. For the scripts beside it."""
import json
import subprocess
import sys
import tempfile
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1] / "lib"))
import built  # type: ignore
import cases  # type: ignore
import small_cluster  # type: ignore

expect, run_functions = cases.expect, cases.run_functions


def run_of(scenario):
    """The scenario text's run with seed 1, as the JSON result has it."""
    with tempfile.TemporaryDirectory() as folder:
        path = folder + "/scenario.yaml"
        with open(path, "w", encoding="utf-8") as file:
            file.write(small_cluster.stated(scenario))
        done = subprocess.run([built.WAGGLE, "run", path, "--seed", "1", "--quiet", "--format", "json",
                               "--out", folder + "/out"], capture_output=True, text=True, check=False)
    return json.loads(done.stdout)["runs"][0]
