"""Each template passes its own scenario, refuses wrong args, and is caught without its flush."""

import shutil
from unittest import SkipTest

import pytest
from harness import ONE_BROKER, ROOT, Run, must, new_folder, scenario

pytestmark = pytest.mark.slow


def check(language, tool, source, command, no_flush):
    if shutil.which(tool) is None:
        raise SkipTest(f"tool: {tool} is missing")
    folder = shutil.copytree(ROOT / "exporters" / "template" / language, new_folder() / language)
    build = ["go", "build"] if tool == "go" else ["true"]
    must(*build, cwd=folder)
    run = Run(folder / "scenario.yaml", "--set", "verify=brief").passes()
    assert all(row["sink"] == "simulated" for row in run.result["duplicates"]), run.result

    def with_batch(batch):
        exporter = {"id": "mine", "type": "stdio", "command": command, "args": {"batch": batch}}
        workload = [{"process": "one-task", "rate": "2/s", "until": "3s"}]
        keys = {"cluster": ONE_BROKER, "workload": workload, "verify": "brief"}
        return Run(scenario(exporter, folder=folder, **keys))

    with_batch(0).refuses(2, "batch: expected a number from 1 to 1000")
    (folder / source).write_text((folder / source).read_text().replace('"flush"', no_flush))
    must(*build, cwd=folder)
    with_batch(100).finds("ack-soundness")


def test_python():
    command = ["python3", "exporter.py"]
    check("python", "python3", "exporter.py", command, '"spend", ns=1')


def test_javascript():
    command = ["node", "exporter.mjs"]
    check("javascript", "node", "exporter.mjs", command, '"spend", { ns: 1 }')


@pytest.mark.costly
def test_go():
    check("go", "go", "exporter.go", ["./exporter"], '"spend", "ns": 1')
