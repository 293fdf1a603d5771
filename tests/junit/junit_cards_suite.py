"""waggle-junit with the real program, on the exporter of the Java template."""

import os
import re
import shlex
import subprocess

import pytest
from harness import WAGGLE, execute, new_folder
from java_tools import java, jdk
from junit_launcher import HERE, only_match, replace, row, shell_script, template_with_cards

pytestmark = [pytest.mark.slow, pytest.mark.details]


@pytest.fixture(scope="module")
def project():
    with template_with_cards() as started:
        yield started


@pytest.fixture
def cards(project):
    return project.restored()


def only(names):
    return f"-j 1 --no-code-coverage --shrink off --only {names}"


def confirmed(printed):
    """Without the preview of a finding, which Waggle prints before it confirms the failure."""
    return re.sub(r"(?m)^UNCONFIRMED .*\n(.+\n)*", "", printed)


def follow(cards, command, **settings):
    """Runs the test that a recommended Maven command selects, with its properties."""
    _, _, *properties, test = shlex.split(command)
    return cards.launch(*properties, test.replace("-Dtest=", "-m=example."), **settings)


def test_a_wrong_option_fails_the_summary(cards):
    run = cards.run("scenario", options=only("no-such-case"))
    assert run.shows("exit code 2").tests == {"summary": "failure"}


@pytest.mark.costly
@pytest.mark.details
def test_one_bug_is_printed_once_and_its_command_repeats_it(cards):
    timer = "void flushOnTimer() {"
    cards.change_exporter("MyExporter", timer, f"{timer} batch.lastKey();")  # it may be empty
    run = cards.run("scenario", options=only("steady,restart"), verbose="false")
    finding = only_match("FAILED  steady: (MyExporter .*)", run.printed)
    run.fails("steady", f"AssertionError: {finding}").fails("restart", "Same cause as steady.\n")
    assert row(confirmed(run.printed), "checker"), run.printed
    assert not re.search(r"\bmine\b|expected:|WAGGLE_", run.printed), run.printed
    repeat = row(run.printed, "repeat")
    assert f'"{only("steady")}"' in repeat, repeat
    run = follow(cards, repeat, verbose="false")
    run.expect(1, "failure passed", f"FAILED  steady: {finding}", "\n0 passed, 1 failed")


@pytest.mark.costly
@pytest.mark.details
def test_a_finding_of_the_fuzzer_is_printed_once_and_its_command_replays_it(cards):
    write = "    batch.put(record.getPosition(), "
    parse = "    Integer.parseInt(record.getValueType().name());\n"
    cards.change_exporter("MyExporter", write, parse + write)
    run = cards.run("search", fuzz="5m", options="-j 1 --seed 1 --shrink off", verbose="false")
    finding = only_match("FAILED  (MyExporter .*)", run.printed)
    run.fails("fuzz", f"AssertionError: {finding}")
    assert confirmed(run.printed).count("  checker  ") == 1, run.printed
    assert "?at" not in run.printed, run.printed
    saved = cards.folder / row(run.printed, "saved")
    run = follow(cards, row(run.printed, "repeat"), verbose="false")
    cause = finding.partition(" (")[0]  # the number of attempts depends on the scenario
    assert saved.exists() and run.fails("steady", f"FAILED  steady: {cause}")
    assert row(run.printed, "fails") == f"2 cases: steady, scenario-{saved.stem}", run.printed


@pytest.mark.costly
@pytest.mark.details
def test_a_case_that_was_not_tested_is_an_error_also_alone(cards):
    options = only("steady,kill,close-without-open")
    run = cards.run("unseenSink", options=options).expect(1, "skipped skipped passed error")
    run.has(1, "summary", "error", "The card is incomplete (exit code 4)")
    run.has(1, "kill", "skipped", "the sink is not visible")
    alone = cards.number_of("unseenSink", "kill")
    run = cards.run("unseenSink", options=options, number=alone).expect(1, "error")
    assert "close-without-open" not in run.printed, run.printed


@pytest.mark.details
def test_a_password_is_on_no_command_line_and_in_no_file(cards, postgresql):
    cards.change_exporter("MyExporter", "store.write(batch);", "")  # so that its JVM is reused
    log = new_folder() / "arguments"
    logs = shell_script(f'echo "$@" >{shlex.quote(str(log))}; exec "$real" "$@"')
    url = f"postgresql://nobody:old-secret@{postgresql.address}/postgres?user=nobody"
    run = cards.run("passwords", f"-Durl={url}", options=only("steady"), program=logs)
    # The exporter stores nothing. Waggle sees that only with the later login, of `postgres`.
    unused = "The sink was not checked (exit code 4): the exporter never used the sink"
    run.expect(1, "skipped error", unused)
    assert "--args" in log.read_text() and "--database" in log.read_text()
    written = [path.read_text(errors="replace") for path in cards.out.rglob("*") if path.is_file()]
    for text in log.read_text(), run.printed, *written:
        assert not re.search("(old|new|args)-secret", text), text
    done = execute(WAGGLE, "run", cards.out / "example.CardsTest.passwords/steady.yaml", "--seed=1")
    assert re.search("(?s)set WAGGLE_SECRET_MINE_PASSWORD.*WAGGLE_DATABASE", done.stderr), done


def test_listed_arguments_are_tried_unless_they_are_rejected(cards):
    cards.run("varied", options=only("arguments")).expect(0, "passed passed", "3 drawn plans")


@pytest.mark.costly
def test_a_single_case_is_not_failed_by_other_arguments(cards):
    log = "log = context.getLogger();"
    cards.change_exporter("MyExporter", log, f"{log} if (settings.batch == 7) System.exit(9);")
    options = only("steady,close-without-open")
    cards.run("varied", options=options).fails("arguments")
    for name in "steady", "close-without-open":
        cards.run("varied", options=options, number=cards.number_of("varied", name)).passes(name)


@pytest.mark.costly
def test_the_version_is_that_of_the_scenario_or_else_of_the_api(cards):
    for old, new, version in ('"8.10"', '"8.8"', "8.8"), ('version: "8.8",', "", "8.10"):
        replace(cards.folder / "scenario.yaml", old, new)
        run = cards.run("scenario", options=only("close-without-open"))
        run.expect(0, "passed passed", f"tested with Zeebe {version}\n")


def test_each_card_has_its_own_folder(cards):
    parallel = "--config=junit.jupiter.execution.parallel."
    settings = [f"{parallel}enabled=true", f"{parallel}mode.default=concurrent"]
    cards.run("twoCards", *settings, options=only("close-without-open")).expect(0, "passed " * 4)
    for name, batch in ("twoCards", 31), ("twoCards-2", 32):
        folder = cards.out / f"example.CardsTest.{name}"
        assert re.search(rf"batch\W+{batch}\b", (folder / "target.yaml").read_text())
        assert "test-classes" not in re.findall("<title>.*", (folder / "card.html").read_text())[0]


def test_a_debugger_stops_in_the_exporter_and_meanwhile_another_jvm_uses_another_folder(cards):
    variables = {"WAGGLE_PROGRAM": WAGGLE, "WAGGLE_OPTIONS": only("steady --debug")}
    command = [*java(*cards.class_path), "org.junit.platform.console.ConsoleLauncher"]
    command += ["execute", cards.selector("scenario")]
    pipes = {"stdout": subprocess.PIPE, "stderr": subprocess.STDOUT, "text": True}
    with subprocess.Popen(command, cwd=cards.folder, env=os.environ | variables, **pipes) as test:
        address = next(line for line in test.stdout if "waits for a Java debugger" in line)
        try:
            cards.run("scenario", program=shell_script('echo "$@"')).shows("CardsTest.scenario-2")
            attach = ["timeout", "300", jdk() / "bin/jdb", "-attach", address.split()[-1]]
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


@pytest.mark.costly
def test_test_classes_are_on_the_class_path_but_do_not_count_as_unreached(cards):
    """The tutorial's test shows that they do not count at all if the exporter is no test class."""
    replace(cards.folder / "scenario.yaml", "example.MyExporter", "example.CardsTest$Wrapper")
    run = cards.run("scenario", options="-j 1 --only steady").expect(0, "passed passed")
    source = (HERE / "cards/CardsTest.java").read_text().split("\n")
    lines = re.findall(r"CardsTest\.java:(\d+) catches", run.printed)
    assert [source[int(line) - 1].split()[-2] for line in lines] == ["ofExporter)"], run.printed
    covered = (cards.out / "example.CardsTest.scenario/lcov.info").read_text()
    assert "Store.java" in covered and "ReportCardTest" not in covered


def test_verbose_prints_a_failure_at_once(cards):
    run = cards.launch("-m=example.OrderTest#reversed", verbose="true")
    run.fails("steady", "sink-state/out-of-order")
    assert re.search("(?s)failure:.*tested with Zeebe", run.printed), run.printed


@pytest.mark.campaign  # in CI, junit_library_suite.py checks that the option reaches the program
def test_the_order_changes_the_verdict(cards):
    cards.launch("-m=example.OrderTest#reversedWithAnyOrder").passes("steady")
    cards.launch("-m=example.OrderTest#retried").passes("sink-down")
    run = cards.launch("-m=example.OrderTest#retriedWithStrictOrder")
    run.fails("sink-down", "sink-down sink-state/out-of-order")
