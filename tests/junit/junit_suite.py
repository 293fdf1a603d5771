"""waggle-junit with Maven and Gradle. The suite installs it into the local Maven repository."""

import json
import os
import re
import shlex
import shutil
import subprocess
import time
from pathlib import Path
from unittest import SkipTest

import pytest
from junit_projects import (
    HERE,
    LIBRARY,
    REPOSITORY,
    VERSION,
    Cards,
    Maven,
    install,
    only_match,
    outcomes,
    replace,
    row,
    shell,
    template,
    waggle,
)

# isort: split
import harness  # type: ignore
import manual_pages  # type: ignore
import sink_servers
from java_tools import jdk  # type: ignore

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("shrinks_and_repeats")]

STORE = "src/main/java/example/Store.java"


def without_sync():
    folder = template()
    replace(folder / STORE, "channel.force(true);", "channel.size();")
    return folder


def test_the_template_passes_the_quick_card():
    folder = template()
    run = Maven(folder, "package")
    assert run.code == 0 and set(run.tests.values()) == {"passed"}, run.printed[-3000:]
    assert {"steady", "each-power-loss", "summary"} < set(run.tests), run.tests
    assert "-Dwaggle.whole=true" in run.printed and "tested with Zeebe 8.10" in run.printed
    assert (folder / "target/waggle/example.ReportCardTest.card/card.html").exists()
    assert waggle("run", "scenario.yaml", cwd=folder).returncode == 0


def test_a_failure_has_its_name_and_verbose_prints_its_details_at_once():
    folder = without_sync()
    run = Maven(folder, "test", "-Dwaggle.options=--only restart,power-loss --shrink off")
    assert run.code == 1 and re.search("(?s)failure:.*tested with Zeebe", run.printed), run.printed
    assert "ReportCardTest.power-loss MyExporter " in run.printed, run.printed[-3000:]
    assert (run.tests["restart"], run.tests["power-loss"]) == ("passed", "failure"), run.tests
    run = Maven(folder, "test", "-Dwaggle.options=--only no-such-case")
    assert run.tests == {"summary": "failure"} and "exit code 2" in run.printed


def test_one_bug_is_printed_once_and_its_command_repeats_it():
    folder = template()
    replace(folder / STORE, "records.values()", "records.headMap(records.lastKey()).values()")
    shutil.copy(HERE / "cards/CardsTest.java", folder / "src/test/java/example")
    options = '-Dwaggle.options="--no-code-coverage --only steady,restart"'
    code, printed = shell(f"mvn -B -q test -Dtest=ReportCardTest {options}", folder)
    finding = only_match("FAILED  steady: (MyExporter .*)", printed)
    assert code == 1 and f"AssertionError: {finding}" in printed, printed
    assert row(printed, "checker"), printed
    assert "ReportCardTest.restart Same cause as steady.\n" in printed, printed
    assert not re.search(r"\bmine\b|expected:|WAGGLE_", printed), printed
    repeat = row(printed, "repeat")
    assert '"--no-code-coverage --only steady"' in repeat, repeat
    code, printed = shell(repeat, folder)
    assert code == 1 and f"FAILED  steady: {finding}" in printed, printed
    assert "CardsTest" not in printed and "\n0 passed, 1 failed" in printed, printed


def test_a_finding_of_the_fuzzer_is_printed_once_and_its_command_replays_it():
    folder = template()
    replace(folder / "src/test/java/example/ReportCardTest.java", ".tests()", ".fuzz()")
    write = "    batch.put(record.getPosition(), "
    parse = "    Integer.parseInt(record.getValueType().name());\n"
    replace(folder / "src/main/java/example/MyExporter.java", write, parse + write)
    search = 'mvn -B -q test -Dwaggle.fuzz=5m -Dwaggle.options="--seed 1 --shrink off"'
    code, printed = shell(search, folder)
    finding = only_match("FAILED  (MyExporter .*)", printed)
    assert code == 1 and f"ReportCardTest.fuzz {finding}" in printed, printed
    assert printed.count("  checker  ") == 1 and "?at" not in printed, printed
    saved = folder / row(printed, "saved")
    code, printed = shell(row(printed, "repeat"), folder)
    cause = finding.partition(" (")[0]  # the number of attempts depends on the scenario
    assert code == 1 and saved.exists() and f"FAILED  steady: {cause}" in printed, printed
    assert row(printed, "fails") == f"2 cases: steady, scenario-{saved.stem}", printed


def test_a_case_that_was_not_tested_is_skipped():
    folder = template()
    scenario = folder / "scenario.yaml"
    scenario.write_text(re.sub(r"(?s)    sink:.*?\nfaults:", "faults:", scenario.read_text()))
    run = Maven(folder, "test", "-Dwaggle.options=--only kill,close-without-open")
    assert run.tests["kill"] == "skipped" and "the sink is not visible" in run.printed, run.tests


def test_the_tutorial_works_with_only_the_maven_repository_in_the_home_folder():
    home, commands = harness.new_folder(), harness.new_folder()
    (home / ".m2").mkdir()
    (home / ".m2/repository").symlink_to(REPOSITORY)
    (commands / "waggle").write_text(f'#!/bin/sh\nexec "{jdk()}/bin/java" -jar "{LIBRARY}" "$@"\n')
    (commands / "waggle").chmod(0o755)
    variables = os.environ | install() | {"HOME": str(home)}
    variables["PATH"] = f"{commands}:{variables['PATH']}"
    clean = {name: variables[name] for name in variables if not re.match("WAGGLE|XDG", name)}
    page = (harness.ROOT / "docs/getting-started/java-tutorial.md").read_text()
    sink_servers.postgres_program("postgres")  # skips the test if it is missing
    folder = harness.new_folder()
    assert manual_pages.follow(page, folder, clean, lambda line: "whole" not in line) == 5
    assert (home / ".cache/waggle/java-host/host.jar").exists()
    card = folder / "target/waggle/example.ReportCardTest.card"
    assert covered_files(card) == ["MyExporter", "Store"]


def test_a_build_under_timeout_leaves_the_card_of_the_finished_cases():
    folder = template()
    command = ["timeout", "20m", "mvn", "-B", "test", "-Dwaggle.whole=true"]
    options = {"cwd": folder, "env": os.environ | install(), "stdout": subprocess.PIPE}
    with subprocess.Popen(command, **options) as build:
        assert any(re.match(b"passed +steady", line) for line in build.stdout)
        build.terminate()  # `timeout` then does what it does at its limit
    card = folder / "target/waggle/example.ReportCardTest.card"
    summary, deadline = card / "card-summary.txt", time.monotonic() + 120
    while not (summary.exists() and "never ran" in summary.read_text()):
        assert time.monotonic() < deadline, list(card.iterdir())
        time.sleep(0.1)
    assert re.search(r"(?s):\s+not\s+run\n.*\n[1-9]\d* passed, 0 failed", summary.read_text())
    assert "steady" in (card / "card.html").read_text()


def test_a_sink_that_was_not_checked_fails_the_build_also_with_one_test():
    cards, only = Cards(), "--only steady,close-without-open"
    url = f"postgresql://{sink_servers.postgres().address}/postgres"
    cards.run("passwords", only, URL=url)
    cards.expect(1, "skipped passed failure", "The sink was not checked (exit code 4)")
    alone = cards.number_of("passwords", "close-without-open")
    cards.run("passwords", only, number=alone, URL=url).expect(1, "failure", "(exit code 4)")


def wrapped_program(script):
    """A stand-in for Waggle. The script calls the real one as "$real"."""
    path = harness.new_folder() / "waggle"
    path.write_text(f"#!/bin/sh\nreal={shlex.quote(harness.WAGGLE)}\n{script}\n")
    path.chmod(0o755)
    return str(path)


def test_verdicts_come_from_the_fields_of_the_stream():
    text = 'passed     kill "caf\x01e" \\u0041 $1 {[:,' + "\\" * 20000 + "\n"
    failed = {"type": "case", "name": "kill", "verdict": "failed", "happened": "a loss"}
    events = [{"type": "new"}, failed | {"hits": [{"verdict": "passed"}], "text": text}]
    stream = harness.new_folder() / "stream"
    stream.write_text("".join(json.dumps(event) + "\n" for event in events))
    program = wrapped_program(f"echo from a wrapper; cat {shlex.quote(str(stream))}; exit 1")
    cards = Cards().run("scenario", "", WAGGLE_PROGRAM=program)
    cards.expect(1, "failure passed", "AssertionError: a loss", text, "from a wrapper")


def printing_program(variable):
    """Prints one of the commands that the library passes to Waggle, as a summary's row."""
    return wrapped_program(f'printf "  next  %s\\n" "$WAGGLE_JUNIT_{variable}"')


def test_commands_keep_the_settings_but_no_password_and_suit_the_project():
    cards, program = Cards(), printing_program("OPTIONS")
    options = "--only=kill --database redis://me:secret@host --seed 7"

    def command():
        cards.run("scenario", options, WAGGLE_PROGRAM=program, WAGGLE_WHOLE="true")
        return row(cards.printed, "next").replace(f'"{program}"', "P")

    kept = '"--database ***** --seed 7 {}"'
    properties = f"-Dwaggle.program=P -Dwaggle.options={kept} -Dwaggle.whole=true"
    assert command() == f"mvn test {properties} -Dtest=CardsTest#scenario"
    (cards.folder / "pom.xml").unlink()
    variables = f"WAGGLE_PROGRAM=P WAGGLE_OPTIONS={kept} WAGGLE_WHOLE=true"
    assert command() == f"this test with {variables}"
    for name in "build.gradle.kts", "gradlew":
        (cards.folder / name).touch()
    assert command() == f"{variables} ./gradlew test --rerun --tests CardsTest.scenario"


PARENT = """<project><modelVersion>4.0.0</modelVersion><groupId>example</groupId>
<artifactId>parent</artifactId><version>1</version><packaging>pom</packaging>
<modules><module>other</module><module>exporter</module></modules></project>"""


def test_the_command_of_an_inherited_test_works_in_the_root_of_several_modules():
    root, program = harness.new_folder(), printing_program("WHOLE")
    (root / "pom.xml").write_text(PARENT)
    tests = shutil.copytree(template(), root / "exporter") / "src/test/java/example"
    shutil.copytree(root / "exporter", root / "other")
    replace(root / "other/pom.xml", "my-exporter", "other")
    replace(root / "other/src/test/java/example/ReportCardTest.java", " card()", " another()")
    replace(tests / "ReportCardTest.java", "final class", "abstract class")
    (tests / "SubTest.java").write_text("package example; class SubTest extends ReportCardTest {}")
    _, printed = shell("mvn -B -q test", root / "exporter", WAGGLE_PROGRAM=program)
    command = row(printed, "next")
    assert "-Dtest=SubTest#card" in command
    code, printed = shell(command, root)
    assert code == 0 and row(printed, "next") == command, printed


def test_each_class_that_inherits_a_test_has_its_own_folder_and_finds_the_shared_one():
    cards, log = Cards(), harness.new_folder() / "arguments"
    program = wrapped_program(f'echo "$@" >>{shlex.quote(str(log))}')
    resources = cards.folder / "src/test/resources/waggle"

    def folders(method, **variables):
        """Those that the two classes pass to Waggle, without the common parts of their names."""
        log.write_text("")
        tests = [f"-m=example.Inherited${name}#{method}" for name in ("First", "Second")]
        command = [word for word in cards.command(method, *tests) if "--uid" not in str(word)]
        variables |= install() | {"WAGGLE_PROGRAM": program}
        harness.execute(*command, cwd=cards.folder, variables=variables)
        return sorted(re.findall(r"resources/waggle/example\S*?(\w+)\.\w+ ", log.read_text()))

    def save(folder, name):
        (resources / folder).mkdir(parents=True)
        (resources / folder / name).write_text("redacted")

    assert folders("state", WAGGLE_APPROVE="true") == folders("state") == ["First", "Second"]
    save("example.Inherited.state", "records.ndjson")
    assert folders("state") == ["Inherited", "Inherited"]
    assert folders("state", WAGGLE_APPROVE="true") == folders("state") == ["First", "Second"]
    assert (resources / "example.Inherited$First.state/records.ndjson").read_text() == "redacted"
    save("example.Inherited.fuzz", "old.yaml")
    save("example.Inherited$First.fuzz", "new.yaml")
    assert folders("fuzz") == ["First", "Inherited", "Inherited"]
    assert folders("fuzz", WAGGLE_FUZZ="1s") == ["First", "Second"]


def test_the_first_case_alone_still_prints_its_finding():
    failed = {"type": "case", "verdict": "failed", "headline": "It lost a row."}
    events = [failed | {"name": name, "story": f"story of {name}\n"} for name in ("a", "b")]
    stream = harness.new_folder() / "stream"
    stream.write_text("".join(json.dumps(event) + "\n" for event in events))
    program = wrapped_program(f"cat {shlex.quote(str(stream))}; exit 1")
    variables = {"WAGGLE_PROGRAM": program, "WAGGLE_VERBOSE": "0"}
    cards = Cards().run("scenario", "", **variables).expect(1, "failure failure passed")
    assert "story" not in cards.printed, cards.printed  # that is left to the summary
    cards.run("scenario", "", number=1, **variables).expect(1, "failure", "story of a")


def test_listed_arguments_are_tried_unless_they_are_rejected():
    Cards().run("varied", "--only arguments").expect(0, "passed passed", "3 drawn plans")


def test_an_ide_can_run_one_case_alone():
    cards, only = Cards(), "--only steady,restart,kill"
    cards.run("scenario", only).expect(0, "passed " * 4)
    kill = cards.number_of("scenario", "kill")
    cards.run("scenario", only, number=kill).expect(0, "passed", "\n1 passed, 0 failed")
    assert re.findall(r"(?m)^passed +(\S+)", cards.printed) == ["kill"], cards.printed
    cards.run("scenario", only, number=9).expect(1, "failure", "no test with the selected number")
    cards.run("scenario", f"{only} --skip kill", number=kill)
    cards.expect(1, "failure", "Waggle did not run the case kill")
    silent = wrapped_program('case "$*" in *"--only kill"*) exit 0 ;; esac; exec "$real" "$@"')
    cards.run("scenario", only, number=kill, WAGGLE_PROGRAM=silent)
    cards.expect(1, "failure", "Waggle did not run the case kill")


def test_no_selection_of_tests_hides_the_exit_code():
    cards, breaks = Cards(), wrapped_program('"$real" "$@"; exit 3')
    cards.run("scenario", "--only steady", number=1, WAGGLE_PROGRAM=breaks)
    cards.expect(1, "failure", "(exit code 3)")
    only = "--only steady,kill,close-without-open"
    cards.run("unseenSink", only).expect(0, "skipped skipped passed passed")
    kill = cards.number_of("unseenSink", "kill")
    cards.run("unseenSink", only, number=kill).expect(0, "skipped")
    cards.run("unseenSink", f"{only} --require-complete", number=kill)
    cards.expect(1, "failure", "(exit code 1)")
    cards.run("unseenSink", only, number=kill, WAGGLE_PROGRAM=breaks)
    cards.expect(1, "failure", "(exit code 3)")


def test_the_version_is_that_of_the_scenario_or_else_of_the_api():
    cards = Cards()
    replace(cards.folder / "scenario.yaml", '"8.10"', '"8.8"')
    cards.run("scenario", "--only steady").expect(0, "passed passed", "tested with Zeebe 8.8\n")
    replace(cards.folder / "scenario.yaml", 'version: "8.8",', "")
    cards.run("scenario", "--only steady").expect(0, "passed passed", "tested with Zeebe 8.10\n")


def test_a_password_is_on_no_command_line_and_in_no_file():
    cards, log = Cards(), harness.new_folder() / "arguments"
    logs = wrapped_program(f'echo "$@" >{shlex.quote(str(log))}; exec "$real" "$@"')
    url = f"postgresql://nobody:old-secret@{sink_servers.postgres().address}/postgres?user=nobody"
    cards.run("passwords", "--only steady,close-without-open", WAGGLE_PROGRAM=logs, URL=url)
    # The exporter writes to files. Waggle sees that only with the later login, of `postgres`.
    cards.expect(1, "skipped skipped failure", "never used the sink that Waggle gave it")
    assert "--args" in log.read_text() and "--database" in log.read_text()
    written = [path.read_text(errors="replace") for path in cards.out.rglob("*") if path.is_file()]
    for text in log.read_text(), cards.printed, *written:
        assert not re.search("(old|new|args)-secret", text), text
    repeat = ["run", cards.out / "example.CardsTest.passwords/steady.yaml", "--seed", 1]
    done = harness.execute(harness.WAGGLE, *repeat)
    assert re.search("(?s)set WAGGLE_SECRET_MINE_PASSWORD.*WAGGLE_DATABASE", done.stderr), done


def test_fail_on_warning_reaches_the_program():
    cards, log = Cards(), harness.new_folder() / "arguments"
    logs = wrapped_program(f'echo "$@" >{shlex.quote(str(log))}; exec "$real" "$@"')
    cards.run("strict", "--only close-without-open", WAGGLE_PROGRAM=logs).expect(0, "passed passed")
    assert "--fail-on-warning" in log.read_text()


def test_each_card_has_its_own_folder():
    cards = Cards()
    parallel = "--config=junit.jupiter.execution.parallel."
    settings = [f"{parallel}enabled=true", f"{parallel}mode.default=concurrent"]
    cards.run("twoCards", "--only close-without-open", *settings).expect(0, "passed " * 4)
    for name, batch in ("twoCards", 31), ("twoCards-2", 32):
        folder = cards.out / f"example.CardsTest.{name}"
        assert re.search(rf"batch\W+{batch}\b", (folder / "target.yaml").read_text())
        assert "test-classes" not in re.findall("<title>.*", (folder / "card.html").read_text())[0]


def test_a_debugger_stops_in_the_exporter_and_meanwhile_another_jvm_uses_another_folder():
    cards = Cards()
    variables = os.environ | install() | {"WAGGLE_OPTIONS": "--only steady --debug"}
    pipes = {"stdout": subprocess.PIPE, "stderr": subprocess.STDOUT, "text": True}
    command = [str(word) for word in cards.command("scenario")]
    with subprocess.Popen(command, cwd=cards.folder, env=variables, **pipes) as test:
        address = next(line for line in test.stdout if "waits for a Java debugger" in line)
        try:
            cards.run("scenario", "--only steady").expect(0, "passed passed", "scenario-2/card")
            attach = ["timeout", "120", jdk() / "bin/jdb", "-attach", address.split()[-1]]
            with subprocess.Popen(attach, stdin=subprocess.PIPE, **pipes) as debugger:
                # jdb ignores `cont` until it has seen that the JVM is suspended.
                assert any("VM Started" in line for line in debugger.stdout)
                print("stop in example.Store.write\ncont", file=debugger.stdin, flush=True)
                assert any("Breakpoint hit" in line for line in debugger.stdout)
                debugger.communicate("exit\n")
        except BaseException:
            test.kill()
            raise
        printed = test.communicate(timeout=300)[0]
    assert test.returncode == 0 and "\n1 passed, 0 failed" in printed, printed


def covered_files(folder):
    return sorted(re.findall(r"(?m)^SF:.*?(\w+)\.java$", (folder / "lcov.info").read_text()))


def test_test_classes_are_on_the_class_path_but_do_not_count_as_unreached():
    cards = Cards().run("scenario", "--only steady").expect(0, "passed passed")
    assert covered_files(cards.out / "example.CardsTest.scenario") == ["MyExporter", "Store"]
    replace(cards.folder / "scenario.yaml", "example.MyExporter", "example.CardsTest$Wrapper")
    cards.run("scenario", "--only steady").expect(0, "passed passed")
    source = (HERE / "cards/CardsTest.java").read_text().split("\n")
    lines = re.findall(r"CardsTest\.java:(\d+) catches", cards.printed)
    handlers = [source[int(line) - 1].split()[-2] for line in lines]
    assert handlers == ["ofExporter)"], cards.printed
    assert "ReportCardTest" not in covered_files(cards.out / "example.CardsTest.scenario")


def test_the_released_template_keeps_working():
    folder = without_sync()
    (folder / "src/test/java/example/ReportCardTest.java").unlink()
    shutil.copy(HERE / "released/ReportCardIT.java", folder / "src/test/java/example")
    shutil.copy(HERE / "released/pom.xml", folder)
    options = "-Dwaggle.options=--only restart,power-loss,slow-sink --shrink off"
    run = Maven(folder, "verify", options)
    assert run.tests == {"restart": "passed", "power-loss": "failure", "slow-sink": "skipped"}


def gradle():
    cache = Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache")
    found = shutil.which("gradle", path=f"{cache}/waggle/gradle/bin")
    if found is None:
        raise SkipTest("tool: Gradle is missing")
    return found


def test_gradle_with_junit_6_and_an_address_that_is_known_only_at_run_time():
    folder, server = harness.new_folder(), sink_servers.postgres()
    shutil.copytree(HERE / "gradle", folder, dirs_exist_ok=True)
    (folder / "src/main/java/example").mkdir(parents=True)
    shutil.copy(HERE.parent / "tcp/java/JdbcExporter.java", folder / "src/main/java/example")
    server.query("CREATE TABLE records (run text, part int, pos bigint, body text, "
                 "PRIMARY KEY (run, part, pos))")  # fmt: skip
    options = "--only steady,sink-down --shrink off"
    variables = install() | {"PORT": str(server.port), "WAGGLE_OPTIONS": options}
    command = [gradle(), "--no-daemon", f"-Pwaggle={VERSION}", "test"]
    done = harness.execute(*command, cwd=folder, variables=variables)
    reports = list(folder.glob("build/test-results/test/*.xml"))
    assert done.returncode == 1 and len(reports) == 1, done.stdout + done.stderr
    expected = {"steady": "passed", "sink-down": "failure", "summary": "passed"}
    assert outcomes(reports[0]) == expected and "Zeebe 8.8" in reports[0].read_text()
    assert (folder / "build/waggle/example.DatabaseTest.card/card.html").exists()
    assert server.query("SELECT count(*) FROM records") == "0\n"


def test_gradle_runs_a_test_that_has_passed_again_if_the_advice_is_followed():
    root, log = harness.new_folder(), harness.new_folder() / "arguments"
    module = shutil.copytree(template(), root / "exporter")
    (root / "settings.gradle").write_text("include 'exporter'\n")
    (root / "gradle.properties").write_text("org.gradle.jvmargs=-XX:TieredStopAtLevel=1\n")
    page = (harness.ROOT / "docs/reference/junit.md").read_text()
    (manual,) = re.findall(r"(?s)```groovy\n(.*?)```", page)
    script = (HERE / "gradle/build.gradle").read_text().partition("test {")[0]
    script = script.replace("${waggle}", VERSION) + manual
    (module / "build.gradle").write_text(re.sub(r" *inputs\..*\n", "", script))
    test = module / "src/test/java/example/ReportCardTest.java"
    replace(test, "card() {", "state() {\n return Waggle.card(MyExporter.class).approvedState(); }"
            "@TestFactory DynamicNode fuzz() { return Waggle.card(MyExporter.class).fuzz(); }"
            "@TestFactory DynamicNode card() {")  # fmt: skip
    prints = 'for each in OPTIONS WHOLE FUZZ APPROVE; do printenv "WAGGLE_JUNIT_$each"; done'
    program = wrapped_program(f'echo "$@" >>{shlex.quote(str(log))}; {prints}')
    path = f"{Path(gradle()).parent}:{os.environ['PATH']}"
    # With a home folder of its own, `--stop` ends no other daemon.
    variables = {"PATH": path, "WAGGLE_PROGRAM": program, "GRADLE_USER_HOME": harness.new_folder()}

    def build(line):
        log.write_text("")
        code, printed = shell(line, root, **variables)
        assert code == 0, printed[-4000:]
        return printed, log.read_text()

    try:
        advice = re.findall("WAGGLE_PROGRAM=.*", build("gradle test")[0].replace("{}", "-j1"))
        assert build("WAGGLE_WHOLE=true gradle test")[1] == ""

        def follow(variable, method):
            line = next(one for one in advice if variable in one and one.endswith(method))
            (arguments,) = build(line)[1].splitlines()
            return arguments

        assert re.match("plugin test .* -j1 .*--quick", follow("WAGGLE_OPTIONS", ".card"))
        assert "--quick" not in follow("WAGGLE_WHOLE", ".card")
        assert follow("WAGGLE_APPROVE", ".state").startswith("plugin approve")
        (results,) = module.glob("build/test-results/test/*.xml")
        assert outcomes(results) == {"approve": "passed"}
        advice = [one.replace(".card", ".fuzz").replace("-j1", "5m") for one in advice]
        assert re.match("plugin fuzz .* --time 5m", follow("WAGGLE_FUZZ", ".fuzz"))
        (module / "build.gradle").write_text(script)
        assert build("WAGGLE_OPTIONS=-j1 gradle test")[1] and build("gradle test")[1]
        assert "plugin approve" in build("WAGGLE_APPROVE=true gradle test")[1]
    finally:
        build("gradle --stop")


def test_jdk_17_gets_one_line_that_asks_for_21():
    java = next(Path("/usr/lib/jvm").glob("*-17-*/bin/java"), None)
    if java is None:
        raise SkipTest("tool: Java 17 is missing")
    done = harness.execute(java, "-jar", LIBRARY, "version", variables=install())
    assert done.returncode == 2, done
    assert re.fullmatch("Waggle needs JDK 21 or later, but .* is version 17\n", done.stderr), done


def test_other_systems_are_told_what_to_do():
    done = waggle("version", java_options=["-Dos.name=Mac OS X"])
    assert done.returncode == 2 and "docker run" in done.stderr and "WSL" in done.stderr, done
