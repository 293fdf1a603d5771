"""waggle-junit with a stand-in for the program. junit_cards_suite.py uses the real one."""

import json
import re
import shlex

import pytest
from harness import new_folder
from junit_launcher import row, shell_script, template_with_cards

pytestmark = [pytest.mark.slow, pytest.mark.details]


@pytest.fixture(scope="module")
def project():
    with template_with_cards() as started:
        yield started


@pytest.fixture
def cards(project):
    return project.restored()


class StandIn:
    """Prints these events, or with `--only NAME` that case, and notes its arguments."""

    def __init__(self, *events, code=0, first=""):
        stream, self.log = new_folder() / "stream", new_folder() / "arguments"
        stream.write_text("".join(json.dumps(event) + "\n" for event in events))
        self.log.touch()
        self.path = shell_script(f"""{first}
            echo "$@" >>{shlex.quote(str(self.log))}
            only=$(printf '%s\\n' "$@" | sed -n '/^--only$/{{n;p}}')
            grep -e "${{only:+\\"$only\\"}}" -e '"unchecked_sink"' {shlex.quote(str(stream))}
            exit {code}""")

    def __str__(self):
        return str(self.path)

    def calls(self):
        return self.log.read_text().splitlines()


def case(name, verdict="passed", **fields):
    return {"type": "case", "name": name, "verdict": verdict, **fields}


def printing_program(variable):
    """Prints one of the commands that the library passes to Waggle, as a summary's row."""
    return shell_script(f'printf "  next  %s\\n" "$WAGGLE_JUNIT_{variable}"')


def test_each_verdict_has_its_outcome(cards):
    program = StandIn(
        case("steady"),
        case("kill", "failed", headline="It lost a row."),
        case("restart", "failed", same_cause_as="kill"),
        case("burst", "error", happened="no listing"),
        case("pause", "skipped", happened="no sink", option="--contents"),
        case("purge", "skipped", applies=False),
        code=1,
    )
    run = cards.run("scenario", program=program)
    outcomes = {"steady": "passed", "kill": "failure", "restart": "failure", "burst": "error"}
    assert run.tests == outcomes | {"pause": "skipped", "summary": "passed"}, run.printed
    run.shows("It lost a row.", "Same cause as kill.", "not tested: no sink; use --contents")


@pytest.mark.details
def test_text_cannot_control_the_terminal_or_githubs_runner(cards):
    text = "a\x1b[2K\x9b\r ###[error]b\n \u00a0::error::c\n::1 is down in std::map\n"
    text += "##vso[f] ##teamcity[g] \u202eh\n"
    program = StandIn(case("kill", "failed", headline="d ##[error]e", text=text), code=1)
    run = cards.run("scenario", program=program)
    run.shows(r"a\u001b[2K\u009b\u000d ###\u005berror]b", r":\u003aerror::c", r"d ##\u005berror]e")
    run.shows("::1 is down in std::map", r"##vso\u005bf] ##teamcity\u005bg] \u202eh")
    assert "##[" not in run.printed


def test_verdicts_come_from_the_fields_of_the_stream(cards):
    text = 'passed     kill "caf\u00e9" \\u0041 $1 {[:,' + "\\" * 20000 + "\n"
    failed = case("kill", "failed", happened="a loss", hits=[{"verdict": "passed"}], text=text)
    program = StandIn({"type": "new"}, failed, code=1, first="echo from a wrapper")
    run = cards.run("scenario", program=program)
    run.expect(1, "failure passed", "AssertionError: a loss", text, "from a wrapper")


@pytest.mark.details
def test_the_first_case_alone_still_prints_its_finding(cards):
    events = [case(name, "failed", headline="Lost.", story=f"story of {name}\n") for name in "ab"]
    settings = {"program": StandIn(*events, code=1), "verbose": "false"}
    run = cards.run("scenario", **settings).expect(1, "failure failure passed")
    assert "story" not in run.printed, run.printed  # that is left to the summary
    cards.run("scenario", number=1, **settings).expect(1, "failure", "story of a")


def test_an_ide_can_run_one_case_alone(cards):
    program = StandIn(*map(case, ("steady", "restart", "kill")))
    cards.run("scenario", program=program).expect(0, "passed " * 4)
    kill = cards.number_of("scenario", "kill")
    cards.run("scenario", number=kill, program=program).expect(0, "passed")
    assert " --only kill " in program.calls()[-1]
    run = cards.run("scenario", number=9, program=program)
    run.expect(1, "failure", "no test with the selected number")
    run = cards.run("scenario", number=kill, program=StandIn(case("steady"), case("restart")))
    run.expect(1, "failure", "Waggle did not run the case kill")


def test_no_selection_of_tests_hides_the_exit_code(cards):
    events = case("steady"), case("kill", "skipped")
    run = cards.run("scenario", number=1, program=StandIn(*events, code=3))
    run.expect(1, "failure", "(exit code 3)")
    run = cards.run("scenario", program=StandIn(*events, code=1))  # as with --require-complete
    run.expect(1, "passed skipped failure", "(exit code 1)")
    kill = cards.number_of("scenario", "kill")
    run = cards.run("scenario", number=kill, program=StandIn(*events, code=4))
    run.expect(1, "error", "The card is incomplete (exit code 4)")
    for code in 1, 3:
        run = cards.run("scenario", number=kill, program=StandIn(*events, code=code))
        run.expect(1, "failure", f"(exit code {code})")


def test_no_selection_of_tests_hides_a_gap(cards):
    program = StandIn(case("steady", "skipped"), case("pause"), case("kill"), code=4)
    cards.run("scenario", program=program).expect(1, "skipped passed passed error")
    # The first test has ended before it turns out to be alone, so its container has the error.
    for number, outcome in enumerate(["skipped", "error", "error", "error"], 1):
        run = cards.run("scenario", number=number, program=program)
        run.expect(1, outcome, "The card is incomplete (exit code 4)")


def test_a_sink_that_was_not_checked_fails_the_build_also_with_one_test(cards):
    unchecked = {"type": "unchecked_sink", "reason": "it is empty"}
    program = StandIn(case("steady", "skipped"), case("pause"), unchecked, code=4)
    message = "The sink was not checked (exit code 4): it is empty"
    cards.run("scenario", program=program).expect(1, "skipped passed error", message)
    cards.run("scenario", number=2, program=program).expect(1, "error", message)


def test_the_settings_choose_the_size_of_the_card(cards):
    program = StandIn(case("steady"))
    for settings in {}, {"smoke": "true"}, {"smoke": "true", "whole": "true"}:
        cards.run("scenario", program=program, **settings).expect(0, "passed passed")
    sizes = [re.findall("--quick|--smoke", call) for call in program.calls()]
    assert sizes == [["--quick"], ["--smoke"], []]


def test_fail_on_warning_a_path_and_a_role_reach_the_program(cards):
    program = StandIn(case("steady"))
    for method in "unseenSink", "strict":
        cards.run(method, program=program).expect(0, "passed passed")
    assert ["--fail-on-warning" in call for call in program.calls()] == [False, True]
    assert " --writes-to /var/log/mine --role rejected=dead-letters " in program.calls()[1]


def test_the_order_reaches_the_program(cards):
    program = StandIn(case("steady"), case("sink-down"))
    for method in "reversed", "reversedWithAnyOrder", "retriedWithStrictOrder":
        cards.launch(f"-m=example.OrderTest#{method}", program=program).expect(0, "passed passed")
    orders = [re.findall(r"--order (\w+)", call) for call in program.calls()]
    assert orders == [[], ["any"], ["strict"]]


def test_passwords_reach_the_program_only_in_variables(cards):
    program = StandIn(case("steady"), first='echo "variables: $WAGGLE_ARGS $WAGGLE_DATABASE"')
    url = "postgresql://nobody:old-secret@db.invalid/postgres"
    run = cards.run("passwords", f"-Durl={url}", program=program)
    run.shows('"args-secret"', f"{url}?user=postgres&password=new-secret")
    (call,) = program.calls()
    assert "--args ${env.WAGGLE_ARGS} --database ${env.WAGGLE_DATABASE}" in call
    assert "-secret" not in call


def test_a_search_fails_with_its_finding(cards):
    summary = {"type": "summary", "headline": "It lost a row", "text": "the whole summary\n"}
    program = StandIn(summary, code=1)
    run = cards.run("search", fuzz="5m", program=program)
    run.fails("fuzz", "AssertionError: It lost a row.")
    assert run.printed.count("the whole summary") == 1, run.printed
    assert re.match(r"fuzz .* --save \S.* --time-budget 5m --seed \d+ ", program.calls()[0])
    cards.run("search", fuzz="5m", program=StandIn(code=3)).has(1, "fuzz", "error", "exit code 3")
    cards.run("search", program=program).has(0, "fuzz", "skipped", "-Dwaggle.fuzz=1m")


def test_commands_keep_the_settings_but_no_password_and_suit_the_project(cards):
    program = printing_program("OPTIONS")
    options = "--only=kill --database redis://me:secret@host --seed 7"

    def command():
        run = cards.run("scenario", options=options, program=program, whole="true")
        return row(run.printed, "next").replace(f'"{program}"', "P")

    kept = '"--database ***** --seed 7 {}"'
    properties = f"-Dwaggle.program=P -Dwaggle.options={kept} -Dwaggle.whole=true"
    assert command() == f"mvn test {properties} -Dtest=CardsTest#scenario"
    (cards.folder / "pom.xml").unlink()
    variables = f"WAGGLE_PROGRAM=P WAGGLE_OPTIONS={kept} WAGGLE_WHOLE=true"
    assert command() == f"this test with {variables}"
    for name in "build.gradle.kts", "gradlew":
        (cards.folder / name).touch()
    assert command() == f"{variables} ./gradlew test --rerun --tests CardsTest.scenario"


def test_the_commands_for_the_whole_card_and_a_search_make_gradle_run_again(cards):
    (cards.folder / "pom.xml").rename(cards.folder / "build.gradle")
    for variable, value in ("WHOLE", "true"), ("FUZZ", '"{}"'):
        command = row(cards.run("scenario", program=printing_program(variable)).printed, "next")
        gradle = "gradle test --rerun --tests CardsTest.scenario"
        assert command.endswith(f" WAGGLE_{variable}={value} {gradle}"), command


def test_commands_are_for_the_root_of_several_modules(cards):
    root = new_folder()
    (root / "module").mkdir()

    def command(*files):
        for name in files:
            (root / name).touch()
        words = ["-m=example.Inherited$First#state", f"-Dbasedir={root / 'module'}"]
        return row(cards.launch(*words, program=printing_program("APPROVE")).printed, "next")

    gradle = "WAGGLE_APPROVE=true gradle -p module test --rerun --tests 'Inherited$First.state'"
    assert command("settings.gradle", "module/build.gradle").endswith(gradle)
    maven = "-Dtest='Inherited$First#state' -Dsurefire.failIfNoSpecifiedTests=false"
    assert command("pom.xml", "module/pom.xml").endswith(f"-Dwaggle.approve=true {maven}")


def test_each_class_that_inherits_a_test_has_its_own_folder_and_finds_the_shared_one(cards):
    resources = cards.folder / "src/test/resources/waggle"

    def folders(method, **settings):
        """Those that the two classes pass to Waggle, without the common parts of their names."""
        program = StandIn()
        tests = [f"-m=example.Inherited${name}#{method}" for name in ("First", "Second")]
        cards.launch(*tests, program=program, **settings)
        arguments = " ".join(program.calls())
        return sorted(re.findall(r"resources/waggle/example\S*?(\w+)\.\w+ ", arguments))

    def save(folder, name):
        (resources / folder).mkdir(parents=True)
        (resources / folder / name).write_text("redacted")

    assert folders("state", approve="true") == folders("state") == ["First", "Second"]
    save("example.Inherited.state", "records.ndjson")
    assert folders("state") == ["Inherited", "Inherited"]
    assert folders("state", approve="true") == folders("state") == ["First", "Second"]
    assert (resources / "example.Inherited$First.state/records.ndjson").read_text() == "redacted"
    save("example.Inherited.fuzz", "old.yaml")
    save("example.Inherited$First.fuzz", "new.yaml")
    assert folders("fuzz") == ["First", "Inherited", "Inherited"]
    assert folders("fuzz", fuzz="1s") == ["First", "Second"]
