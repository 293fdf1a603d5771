"""Verdicts and failures of waggle/harness.h, as cmocka reports them."""

import os
import re
import shlex
from pathlib import Path
from xml.etree import ElementTree

import built
import driving
import pytest
import small_cluster
from commands import execute
from driving import RECORDER

pytestmark = pytest.mark.no_extra_runs

SCENARIO = """apiVersion: waggle/v1alpha1
name: orders
cluster: { brokers: 3, partitions: 1, replicationFactor: 3, backup: { store: simulated } }
workload: [{ process: one-task, rate: 2/s, until: 10s }]
verify: brief
"""
LOSS = "acknowledged records that were not in its sink"
SOURCE = driving.HERE / "cmocka_tests.c"


@pytest.fixture(scope="module")
def program(tmp_path_factory):
    return driving.build_program(SOURCE, tmp_path_factory.mktemp("cmocka") / "tests", "-lcmocka")


@pytest.fixture
def cmocka(program):
    """Returns all that the test prints."""

    def run(*words, code=0, rest=RECORDER, **variables):
        Path("orders.yaml").write_text(small_cluster.stated(SCENARIO + rest))
        os.environ["WAGGLE"] = str(built.WAGGLE)
        done = execute(program, *words, code=code, variables=variables)
        return done.stdout + done.stderr

    return run


@pytest.fixture
def failure(cmocka):
    """Returns the text of the failure in cmocka's XML."""

    def run(*words, **options):
        xml = {"CMOCKA_MESSAGE_OUTPUT": "xml", "CMOCKA_XML_FILE": "result.xml"}
        Path("result.xml").unlink(missing_ok=True)
        cmocka(*words, code=1, **xml, **options)
        suite = ElementTree.parse("result.xml").find("testsuite")
        assert (suite.get("failures"), suite.get("errors")) == ("1", "0")
        return suite.find("testcase/failure").text

    return run


def place_of(comment):
    lines = SOURCE.read_text().splitlines()
    (number,) = (i for i, line in enumerate(lines, 1) if f"/* {comment} */" in line)
    return f"cmocka_tests.c:{number}:"


def seeds_in(printed):
    return [int(seed) for seed in re.findall(r"(?m)^seed (\d+)$", printed)]


def run_folders():
    return list(Path().glob("waggle-out/*"))


@pytest.mark.slow
def test_a_plain_test_takes_any_seed_and_fails_on_a_gap(cmocka):
    assert "OK ] plain_failover" in cmocka("plain_failover")
    assert len(run_folders()) == 1
    assert "no backup 9" in cmocka("plain_ignored_step", code=1)


@pytest.mark.slow
def test_a_plain_test_prints_the_command_of_a_failure(cmocka):
    lost = cmocka("plain_outage", code=1, rest=driving.build_careless_exporter())
    assert "FAILED  ] plain_outage" in lost and "waggle replay" in lost
    assert "waggle replay" in cmocka("plain_late_assertion", code=1)


@pytest.mark.slow
def test_a_failure_in_the_teardown_of_a_group_fails_the_program(cmocka):
    cmocka("plain_nothing")
    assert LOSS in cmocka("plain_nothing", code=1, rest=driving.build_careless_exporter())


def test_a_test_that_ends_early_fails_the_program_if_it_has_started_a_run(cmocka):
    assert "ended before its runs were checked" in cmocka("skips_after_start", code=1)
    assert "SKIPPED ] skips_at_once" in cmocka("skips_at_once")


@pytest.mark.slow
def test_a_test_of_an_empty_sink_fails(cmocka):
    rest = driving.build_sqlite_exporter('"COMMIT"', '"ROLLBACK"')
    printed = cmocka("plain_failover", code=1, rest=rest)
    assert "FAILED  ] plain_failover" in printed and "empty" in printed


def test_a_test_that_never_sees_a_sink_fails_unless_that_is_allowed(cmocka):
    rest = driving.build_exporter("mine->host->sink_put(", "0 && mine->host->sink_put(")
    assert "--allow skipped_check" in cmocka("plain_failover", code=1, rest=rest)
    assert "sink was not seen" in cmocka("failover", "--allow skipped_check", rest=rest)


def test_a_driven_exporter_changes_no_existing_file(cmocka):
    Path("mine.txt").write_text("mine")
    change = f'{driving.FLUSH} if (remove("mine.txt") != 0) abort();'
    rest = driving.build_exporter(driving.FLUSH, change, "-include", "stdio.h")
    assert "`writesTo: [" in cmocka("plain_failover", code=1, rest=rest)
    assert Path("mine.txt").read_text() == "mine"


def test_a_limit_needs_load_during_the_faults(cmocka, failure):
    rest = RECORDER + "expect: [{ that: figure, name: diskPeak, max: 1GiB }]\n"
    assert "--allow missing_load" in failure("long_outage", rest=rest)
    cmocka("long_outage", "--set workload.until=1m", rest=rest)


@pytest.mark.slow
@pytest.mark.parametrize("isolate", ["none", "process"])
def test_an_exporter_with_a_sanitizer_can_be_driven(cmocka, isolate):
    def build(*change):
        exporter = driving.build_exporter(*change, "-g", "-fsanitize=address")
        return exporter.replace("args:", f"isolate: {isolate}, args:")

    assert "OK ] failover" in cmocka("failover", rest=build("", ""))
    overflow = f"{driving.FLUSH} if (result != 0) ((volatile char *)(mine + 1))[1] = 1;"
    assert "heap-buffer-overflow" in cmocka("outage", code=1, rest=build(driving.FLUSH, overflow))


@pytest.mark.slow
def test_the_xml_has_the_line_the_finding_and_a_command(failure, waggle):
    text = failure("outage", rest=driving.build_careless_exporter())
    assert place_of("the verdict") in text and LOSS in text
    (command,) = re.findall(r"to repeat this run: waggle (.*)", text)
    assert LOSS in waggle(*shlex.split(command), code=1).stdout
    assert place_of("the typo") in failure("plain_typo")


@pytest.mark.slow
def test_a_long_failure_keeps_its_commands_on_the_console(cmocka):
    noise = 'for (int i = 0; i < 20; i++) fprintf(stderr, "%070d\\n", i);'
    crash = f"{driving.FLUSH} if (result != 0) {{ {noise} *(volatile int *)8 = 1; }}"
    rest = driving.build_exporter(driving.FLUSH, crash, "-include", "stdio.h")
    printed = cmocka("outage", code=1, rest=rest)
    assert "Exporter mine crashed" in printed and "to repeat this test with seed 1" in printed


@pytest.mark.slow
def test_the_xml_of_a_plain_test_has_the_finding_too(failure):
    assert LOSS in failure("plain_outage", rest=driving.build_careless_exporter())
    assert "sink.dwn" in failure("plain_typo")


def test_a_message_cannot_control_the_terminal_or_githubs_runner(cmocka):
    printed = cmocka("plain_typo", code=1)
    assert "sink.dwn" in printed and "[error]" in printed
    assert not any(each in printed for each in ("##[", "##vso[", "\x9b", "\u202e"))


@pytest.mark.slow
def test_finish_repeats_a_failed_check(cmocka):
    assert LOSS in cmocka("expects_a_loss", rest=driving.build_careless_exporter())
    assert not run_folders()


@pytest.mark.slow
def test_tap_has_the_finding_in_comments(cmocka):
    rest = driving.build_careless_exporter()
    printed = cmocka("outage", code=1, rest=rest, CMOCKA_MESSAGE_OUTPUT="tap")
    assert re.search(r"(?m)^not ok 1 - outage\n(# .*\n)*# to repeat this run: ", printed), printed


def test_the_macro_fails_an_incomplete_run_unless_that_is_allowed(cmocka, failure):
    text = failure("ignored_step")
    assert "no backup 9" in text and "--allow failed_step" in text
    assert "no backup 9" in cmocka("ignored_step", "--allow failed_step")
    assert "no backup 9" in failure("ignored_step", "--allow idle_fault")
    assert "takes one of" in failure("ignored_step", "--allow violation")


@pytest.mark.slow
def test_a_fault_must_act_with_one_of_the_seeds(cmocka, failure):
    assert "store.away" in failure("hits_with_seed_2", "--allow failed_step")
    printed = cmocka("hits_with_seed_2", "--allow failed_step", WAGGLE_SEEDS="3")
    assert seeds_in(printed) == [1, 2, 3]
    cmocka("hits_with_seed_2", "--allow idle_fault")


def test_a_seed_without_a_fault_is_no_evidence_for_that_fault(cmocka, failure):
    text = failure("seed_chooses_a_fault")
    assert "store.away" in text and "--allow idle_fault" in text and "broker.kill" not in text
    assert "WAGGLE_SEED=1 " in text and "--seed 2" not in text
    cmocka("seed_chooses_a_fault", "--allow idle_fault")


def test_a_limit_must_apply_to_one_of_the_seeds(cmocka, failure):
    test = "seed_chooses_a_fault", "--allow idle_fault"
    limit = RECORDER + "expect: [{ that: figure, name: %s, max: 1h }]\n"
    cmocka(*test, rest=limit % "brokerCatchUp")
    assert "applied to no run" in failure(*test, rest=limit % "cleanupDelay")


@pytest.mark.slow
def test_the_macro_fails_a_test_that_checks_nothing(failure):
    text = failure("forgets_to_finish", rest=driving.build_careless_exporter())
    assert "ended before it called" in text and place_of("the start") in text
    assert LOSS in text
    assert "started no run" in failure("starts_nothing")


def test_the_command_after_an_assertion_repeats_the_test_with_its_seed(failure):
    text = failure("fails_with_*")
    assert place_of("the assertion") in text
    (command,) = re.findall(r"to repeat this test with seed 2: (.*)", text)
    assert [path.name.rsplit("-", 1)[0] for path in run_folders()] == ["fails_with_seed_2-2"]
    again = execute("sh", "-c", command, code=1, cwd="/", variables={"WAGGLE_SEEDS": "9"})
    assert seeds_in(again.stdout) == [2] and "FAILED  ] fails_with_seed_2" in again.stdout


def test_variables_choose_the_seeds(cmocka):
    assert seeds_in(cmocka("fails_with_seed_2", WAGGLE_SEEDS="3..4")) == [3, 4]
    assert seeds_in(cmocka("runs_twice", WAGGLE_SEED="7")) == [7, 7]
    for seeds in ("0", "4..3", "-1", "2x", "1..", "1" * 21):
        assert "WAGGLE_SEEDS takes" in cmocka("failover", code=1, WAGGLE_SEEDS=seeds)
    assert "WAGGLE_SEED takes" in cmocka("failover", code=1, WAGGLE_SEED="1..2")


def test_a_passed_test_leaves_nothing_unless_asked(cmocka, folder):
    cmocka("failover")
    assert [path.name for path in folder.iterdir()] == ["orders.yaml"]
    cmocka("failover", WAGGLE_KEEP="1")
    cmocka("failover", "--out my results")
    assert len(run_folders()) == 1 and Path("my results/results.json").is_file()


def test_the_working_folder_need_not_be_writable(cmocka, folder):
    Path("waggle-out").write_text("not a folder, which stops even root")
    Path("tmp").mkdir()
    cmocka("failover", TMPDIR=str(folder / "tmp"))
    assert not list(Path("tmp").glob("failover*"))
    assert f"{folder}/tmp/" in cmocka("plain_late_assertion", code=1, TMPDIR=str(folder / "tmp"))


@pytest.mark.slow
def test_a_test_can_change_settings_and_the_path_of_its_plugin(cmocka, failure, waggle, folder):
    rest = driving.build_careless_exporter()
    Path("libmine.so").rename("my build, 2.so")
    text = failure("outage", f"--set exporters.mine.path={folder}/my build, 2.so", rest=rest)
    (command,) = re.findall(r"to repeat this run: waggle (.*)", text)
    assert LOSS in waggle(*shlex.split(command), code=1).stdout
    assert "cluster.broker: unknown key" in failure("failover", "--set cluster.broker=3")
    assert "argument of its own" in failure("failover", "--set name=a --allow idle_fault")
