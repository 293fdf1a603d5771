#!/usr/bin/env python3
"""waggle-junit with Maven and Gradle. The suite installs it into the local Maven repository."""

import os
import re
import shutil
from pathlib import Path
from unittest import SkipTest

from junit_projects import HERE, LIBRARY, VERSION, Maven, install, outcomes, replace, template, waggle

# isort: split
import harness  # type: ignore
import sink_servers  # type: ignore
from java_tools import fetch, host, java  # type: ignore

case = harness.case
STORE = "src/main/java/example/Store.java"


def without_sync():
    folder = template()
    replace(folder / STORE, "channel.force(true);", "channel.size();")
    return folder


@case
def the_template_passes_the_quick_card():
    folder = template()
    run = Maven(folder, "package")
    assert run.code == 0 and set(run.tests.values()) == {"passed"}, run.printed[-3000:]
    assert {"steady", "each-power-loss", "summary"} < set(run.tests), run.tests
    assert "because of --quick: " in run.printed and "tested with Zeebe 8.10" in run.printed
    assert (folder / "target/waggle/ReportCardTest.card/card.html").exists()
    assert waggle("run", "scenario.yaml", cwd=folder).returncode == 0


@case
def a_failure_has_its_name_and_is_printed_once():
    folder = without_sync()
    run = Maven(folder, "test", "-Dwaggle.options=--only restart,power-loss")
    assert run.code == 1 and run.printed.count("advice:") == 1, run.printed[-3000:]
    assert "ReportCardTest.power-loss Exporter mine" in run.printed, run.printed[-3000:]
    assert (run.tests["restart"], run.tests["power-loss"]) == ("passed", "failure"), run.tests
    run = Maven(folder, "test", "-Dwaggle.options=--only no-such-case")
    assert run.tests == {"summary": "failure"} and "exit code 2" in run.printed


@case
def a_case_that_was_not_tested_is_skipped():
    folder = template()
    scenario = folder / "scenario.yaml"
    scenario.write_text(re.sub(r"(?s)    sink:.*?\nfaults:", "faults:", scenario.read_text()))
    run = Maven(folder, "test", "-Dwaggle.options=--only kill,close-without-open")
    assert run.tests["kill"] == "skipped" and "the sink is not visible" in run.printed, run.tests


@case
def an_ide_can_run_one_case_alone():
    folder = without_sync()
    options = "-Dwaggle.options=--skip each-file-error,each-power-loss,each-restart"
    names = list(Maven(folder, "test", options).tests)
    test_id = "[engine:junit-jupiter]/[class:example.ReportCardTest]/[test-factory:card()]"
    test_id += f"/[dynamic-container:#1]/[dynamic-test:#{names.index('kill') + 1}]"
    runtime = LIBRARY.parents[2].glob(f"waggle-linux-*/{VERSION}/*.jar")
    own = [folder / "target/classes", folder / "target/test-classes", LIBRARY, *runtime]
    launcher = java(*own, host("8.10"), *fetch("junit-console").glob("*.jar"))
    select = ["org.junit.platform.console.ConsoleLauncher", "execute", f"--uid={test_id}"]
    printed = harness.must(*launcher, *select, cwd=folder, variables=install())
    assert re.search(r"\[ +1 tests successful", printed) and "\n1 passed, 0 failed" in printed


@case
def the_released_template_keeps_working():
    folder = without_sync()
    (folder / "src/test/java/example/ReportCardTest.java").unlink()
    shutil.copy(HERE / "released/ReportCardIT.java", folder / "src/test/java/example")
    shutil.copy(HERE / "released/pom.xml", folder)
    run = Maven(folder, "verify", "-Dwaggle.options=--only restart,power-loss,slow-sink")
    assert run.tests == {"restart": "passed", "power-loss": "failure", "slow-sink": "skipped"}


def gradle():
    cache = Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache")
    found = shutil.which("gradle", path=f"{cache}/waggle/gradle/bin")
    if found is None:
        raise SkipTest("tool: Gradle is missing")
    return found


@case
def gradle_with_junit_6_and_an_address_that_is_known_only_at_run_time():
    folder, server = harness.new_folder(), sink_servers.postgres()
    shutil.copytree(HERE / "gradle", folder, dirs_exist_ok=True)
    (folder / "src/main/java/example").mkdir(parents=True)
    shutil.copy(HERE.parent / "tcp/java/JdbcExporter.java", folder / "src/main/java/example")
    server.query("CREATE TABLE records (run text, part int, pos bigint, body text, "
                 "PRIMARY KEY (run, part, pos))")  # fmt: skip
    variables = install() | {"PORT": str(server.port), "WAGGLE_OPTIONS": "--only steady,sink-down"}
    command = [gradle(), "--no-daemon", f"-Pwaggle={VERSION}", "test"]
    done = harness.execute(*command, cwd=folder, variables=variables)
    reports = list(folder.glob("build/test-results/test/*.xml"))
    assert done.returncode == 1 and len(reports) == 1, done.stdout + done.stderr
    expected = {"steady": "passed", "sink-down": "failure", "summary": "passed"}
    assert outcomes(reports[0]) == expected and "Zeebe 8.8" in reports[0].read_text()
    assert (folder / "build/waggle/DatabaseTest.card/card.html").exists()
    assert server.query("SELECT count(*) FROM records") == "0\n"


@case
def other_systems_are_told_what_to_do():
    done = waggle("version", java_options=["-Dos.name=Mac OS X"])
    assert done.returncode == 1 and "docker run" in done.stderr and "WSL" in done.stderr, done


if __name__ == "__main__":
    harness.main()
