"""--resume notices a change in the code that an exporter loads."""

import sys
from pathlib import Path

import built
import pytest
from commands import must, waggle, write, write_scenario

pytestmark = pytest.mark.slow
# It stands alone, because --resume follows its imports.
PROGRAM = """import json, sys
for line in sys.stdin:
    call = json.loads(line)
    acks = [{"do": "ack", "position": call["record"]["position"]}] if "record" in call else []
    print(json.dumps({"call": call["call"], "result": "ok", "actions": acks}), flush=True)
"""
SITE = "venv/lib/python{}.{}/site-packages".format(*sys.version_info)


def resume(exporter, code=0):
    scenario = {
        "cluster": {"brokers": 1, "replicationFactor": 1},
        "workload": [{"process": "one-task", "rate": "2/s", "until": "1s"}],
        "exporters": [{"id": "mine", **exporter}],
        "verify": "brief",
    }
    if "command" in exporter:
        scenario["tolerate"] = [{"untested": "unchecked-output", "reason": "it stores nothing"}]
    write_scenario(scenario)
    done = waggle("run", "s.yaml", "--seed", 1, "--out", "out", "--resume", code=code)
    assert ("cannot resume" in done.stderr) == (code == 2)


@pytest.mark.parametrize("place", ["{}/lib", "$ORIGIN/lib"])
def test_a_changed_library_of_a_shared_object(place):
    def library(value):
        write("lib/own.c", f"int own = {value};")
        must("cc", "-shared", "-fPIC", "lib/own.c", "-o", "lib/libown.so")

    library(1)
    write("mine.c", "extern int own; void on_record(void) { own++; }")
    run_path = place.format(Path.cwd())
    flags = [f"-I{built.ROOT}/engine/include", "-Llib", "-lown", f"-Wl,-rpath,{run_path}"]
    snippet = built.ROOT / "tests/native/with_snippet.c"
    must("cc", "-shared", "-fPIC", "mine.c", snippet, *flags, "-o", "libmine.so")
    resume({"path": "./libmine.so"})
    library(2)
    resume({"path": "./libmine.so"}, code=2)


def test_a_missing_library_is_named_beside_one_that_is_found():
    for name in "found", "gone":
        write(f"lib/{name}.c", f"int {name};")
        must("cc", "-shared", "-fPIC", f"lib/{name}.c", "-o", f"lib/lib{name}.so")
    write("mine.c", "extern int found, gone; int sum(void) { return found + gone; }")
    flags = "-Llib", "-lfound", "-lgone", "-Wl,-rpath,$ORIGIN/lib"
    must("cc", "-shared", "-fPIC", "mine.c", *flags, "-o", "libmine.so")
    Path("lib/libgone.so").unlink()
    assert "libgone.so" in waggle("plugin", "info", "./libmine.so", code=5).stderr


def test_a_changed_python_module_or_package():
    write("venv/pyvenv.cfg", f"home = {Path(sys.executable).resolve().parent}\n")
    Path("venv/bin").mkdir()
    Path("venv/bin/python").symlink_to(Path(sys.executable).resolve())
    files = {
        "src/mine/__main__.py": "import installed\n" + PROGRAM,
        f"{SITE}/installed/__init__.py": "",
        f"{SITE}/other-1.0.dist-info/METADATA": "",
    }
    for path, text in files.items():
        write(path, text)
    command = ["venv/bin/python", "-B", "-m", "mine"]
    exporter = {"type": "stdio", "command": command, "environment": {"PYTHONPATH": "src"}}
    resume(exporter)
    for path, text in files.items():
        write(path, text + "# changed\n")
        resume(exporter, code=2)
        write(path, text)
    write("src/unrelated.py", "")
    resume(exporter)
