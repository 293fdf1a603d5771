"""`waggle init --language`: each project builds and passes with the command that init prints.

The project in Java is tested in tests/junit."""

import os
import shutil
from pathlib import Path
from unittest import SkipTest

import pytest
from harness import WAGGLE, execute, must, new_folder

pytestmark = pytest.mark.usefixtures("shrinks_and_repeats")

ON_PATH = {"PATH": f"{Path(WAGGLE).parent}:{os.environ['PATH']}"}


def created(language, tool, *options):
    if shutil.which(tool) is None:
        raise SkipTest(f"tool: {tool} is missing")
    folder = new_folder() / "my project"
    said = must(WAGGLE, "init", "--language", language, *options, folder)
    assert 'version: "8.10"' in (folder / "scenario.yaml").read_text()
    return folder, said.splitlines()[-1].split(": ")[-1]


def passes(language, tool):
    folder, command = created(language, tool)
    assert ", 0 failed" in must("sh", "-c", command, cwd=folder, variables=ON_PATH)
    must(WAGGLE, "run", "scenario.yaml", "--seeds", "1", cwd=folder)


@pytest.mark.slow
def test_c():
    """tests/package/cmake_suite.py runs the command that init prints."""
    for sink in ([], ["--sink", "sqlite"]):
        folder, _ = created("c", "make", *sink)
        assert ", 0 failed" in must("make", "test", cwd=folder, variables=ON_PATH)


@pytest.mark.slow
def test_python():
    passes("python", "python3")


@pytest.mark.slow
def test_javascript():
    passes("javascript", "node")


@pytest.mark.slow
def test_go():
    passes("go", "go")


def test_nothing_is_overwritten_or_half_written():
    folder = new_folder()
    (folder / "scenario.yaml").write_text("mine")
    done = execute(WAGGLE, "init", "--language", "java", cwd=folder)
    assert done.returncode == 2 and "scenario.yaml already exists" in done.stderr, done
    (folder / "scenario.yaml").rename(folder / "src")  # a file in place of a folder
    assert execute(WAGGLE, "init", "--language", "java", cwd=folder).returncode == 2
    assert [one.name for one in folder.iterdir()] == ["src"]
    for wrong in (["--language", "rust"], ["--zeebe-version", "8.1"]):
        assert execute(WAGGLE, "init", *wrong, cwd=folder).returncode == 2
    must(WAGGLE, "init", "--language", "python", "--zeebe-version", "8.8", cwd=folder)
    assert 'version: "8.8"' in (folder / "scenario.yaml").read_text()
