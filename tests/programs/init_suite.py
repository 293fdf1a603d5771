"""`waggle init --language`: each project builds and passes with the command that init prints.

The project in Java is tested in tests/junit."""

import json
import os
import shlex
import shutil
from pathlib import Path

import pytest
from harness import ROOT, WAGGLE, execute, must, new_folder

PROJECTS = {
    "c": ("make", ["--language", "c"]),
    "c-sqlite": ("make", ["--language", "c", "--sink", "sqlite"]),
    "python": ("python3", ["--language", "python"]),
    "python-sqlite": ("python3", ["--language", "python", "--sink", "sqlite"]),
    "javascript": ("node", ["--language", "javascript"]),
    "go": ("go", ["--language", "go"]),
}
STEADY = "--only steady --no-code-coverage -j 1"


def created(name):
    """Returns the folder, and the command that tests the project."""
    tool, options = PROJECTS[name]
    if shutil.which(tool) is None:
        pytest.skip(f"tool: {tool} is missing")
    folder = new_folder() / "my project"
    said = must(WAGGLE, "init", *options, folder)
    assert 'version: "8.10"' in (folder / "scenario.yaml").read_text()
    # tests/package/cmake_suite.py runs the command that init prints for C.
    return folder, "make test" if tool == "make" else said.splitlines()[-1].split(": ")[-1]


def verdicts(folder, command, options):
    """Of the cases that apply, which must have no incomplete check.

    The command finds a `waggle` that adds the options."""
    wrapper = new_folder() / "waggle"
    wrapper.write_text(
        f'#!/bin/sh\nexec {shlex.quote(WAGGLE)} "$@" {options} --format json >card\n'
    )
    wrapper.chmod(0o755)
    must(
        "sh",
        "-c",
        command,
        cwd=folder,
        variables={"PATH": f"{wrapper.parent}:{os.environ['PATH']}"},
    )
    card = json.loads(Path(folder, "card").read_text())
    assert [each for each in card["notices"] if each["kind"] != "remark"] == []
    cases = card["situations"]
    return {case["name"]: case["verdict"] for case in cases if case.get("applies", True)}


@pytest.mark.slow
@pytest.mark.parametrize("name", PROJECTS)
def test_the_printed_command_builds_and_tests_the_project(name):
    """The next test, templates_suite.py and a campaign add the faults."""
    folder, command = created(name)
    assert command == "make test" or command.endswith(" --smoke"), command
    assert verdicts(folder, command, STEADY) == {"steady": "passed"}


@pytest.mark.slow
def test_each_case_of_the_smoke_test_passes():
    found = verdicts(*created("python-sqlite"), "--no-code-coverage -j 1")
    assert {"steady", "mixed-restarts", "mixed-sink-faults"} < set(found), found
    assert set(found.values()) == {"passed"}, found


@pytest.mark.campaign  # a larger card; CI has test_each_case_of_the_smoke_test_passes
@pytest.mark.shrinks_and_repeats
@pytest.mark.parametrize("name", PROJECTS)
@pytest.mark.details
def test_each_case_of_the_whole_card_passes(name):
    folder, command = created(name)
    whole = command.removesuffix(" --smoke")
    assert set(verdicts(folder, whole, "--require-complete").values()) == {"passed"}
    must(WAGGLE, "run", "scenario.yaml", "--seeds", 1, cwd=folder)


@pytest.mark.slow
def test_each_case_of_the_smoke_test_passes_with_the_exporter_in_cpp():
    folder, template = new_folder(), ROOT / "exporters/template"
    words = ["-std=c++17", "-fPIC", "-shared", f"-I{ROOT}/engine/include"]
    must("c++", *words, template / "exporter.cpp", "-o", folder / "libmine.so")
    shutil.copy(template / "scenario.yaml", folder)
    found = verdicts(folder, "waggle test scenario.yaml", "--smoke --no-code-coverage -j 1")
    assert set(found.values()) == {"passed"}, found


@pytest.mark.slow
@pytest.mark.costly
def test_drawn_plans_whose_faults_or_records_miss_are_no_incomplete_check():
    folder, _ = created("python-sqlite")
    options = "--quick --only chaos --no-code-coverage"
    assert verdicts(folder, "waggle test scenario.yaml", options) == {"chaos": "passed"}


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
