#!/usr/bin/env python3
"""`waggle init --language`: each project builds and passes with the command that init prints."""

import os
import shutil
from pathlib import Path
from unittest import SkipTest
from xml.etree import ElementTree

from harness import WAGGLE, case, execute, main, must, new_folder
from java_tools import jdk

ON_PATH = {"PATH": f"{Path(WAGGLE).parent}:{os.environ['PATH']}"}


def created(language, tool):
    if shutil.which(tool) is None:
        raise SkipTest(f"tool: {tool} is missing")
    folder = new_folder() / "my project"
    said = must(WAGGLE, "init", "--language", language, folder)
    assert 'version: "8.10"' in (folder / "scenario.yaml").read_text()
    return folder, said.splitlines()[-1].split(": ")[-1]


def passes(language, tool):
    folder, command = created(language, tool)
    assert ", 0 failed" in must("sh", "-c", command, cwd=folder, variables=ON_PATH)
    must(WAGGLE, "run", "scenario.yaml", "--seeds", "1", cwd=folder)


@case
def c():
    passes("c", "make")


@case
def python():
    passes("python", "python3")


@case
def javascript():
    passes("javascript", "node")


@case
def go():
    passes("go", "go")


def verify(folder, options):
    """The exit code, and the element that each JUnit test has as its outcome."""
    variables = {**ON_PATH, "JAVA_HOME": str(jdk())}
    done = execute(
        "mvn", "-B", "verify", f"-Dwaggle.options={options}", cwd=folder, variables=variables
    )
    report = folder / "target/failsafe-reports/TEST-example.ReportCardIT.xml"
    assert report.exists(), done.stdout[-3000:]
    tests = ElementTree.parse(report).iter("testcase")
    kinds = ("failure", "error", "skipped")
    return done.returncode, {
        one.get("name").split()[-1]: [kind for kind in kinds if one.find(kind) is not None]
        for one in tests
    }


@case
def java():
    folder, command = created("java", "mvn")
    assert command == "mvn verify"
    code, tests = verify(folder, "--require-complete")
    assert code == 0 and len(tests) > 40 and tests["each-power-loss"] == [], tests
    must(WAGGLE, "run", "scenario.yaml", cwd=folder)


@case
def junit_shows_each_verdict():
    folder, _ = created("java", "mvn")
    store = folder / "src/main/java/example/Store.java"
    store.write_text(store.read_text().replace("channel.force(true);", "channel.size();"))
    outcomes = {"restart": [], "power-loss": ["failure"], "slow-sink": ["skipped"]}
    assert verify(folder, "--only " + ",".join(outcomes)) == (1, outcomes)
    assert verify(folder, "--only no-such-case")[0] == 1


@case
def nothing_is_overwritten_or_half_written():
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


main()
