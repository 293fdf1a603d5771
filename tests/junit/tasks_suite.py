"""What a team can test with waggle-junit: assertions, approved states, upgrades and own sinks."""

import contextlib
import functools
import re
import shutil

import cases
import harness
import pytest
import sink_servers
from java_tools import fetch, java, jdk
from junit_launcher import HERE, Project, replace

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("own_servers")]


@pytest.fixture(scope="module")
def started():
    folder = harness.new_folder()
    for kind in "main", "test":
        shutil.copytree(HERE / "tasks" / kind, folder / f"src/{kind}/java/example")
    shutil.copy(HERE / "tasks/upgrade.yaml", folder)
    shutil.copy(harness.ROOT / "scenarios/processes/mailing.bpmn", folder)
    (folder / "pom.xml").touch()  # so that the recommended commands are those of Maven
    jars = fetch("junit-tasks").glob("*.jar")
    with contextlib.closing(Project(folder, "example.TasksTest", jars)) as project:
        yield project


@pytest.fixture
def project(started):
    return started.restored()


def run(project, method, server, mode, *properties, only=None, shrink="off"):
    properties += (f"server={server.address}", f"mode={mode}")
    options = f"-j 1 --shrink {shrink}" + (f" --only {only} --no-code-coverage" if only else "")
    return project.run(method, *(f"-D{each}" for each in properties), options=options)


def resources(project, method):
    return project.folder / f"src/test/resources/waggle/example.TasksTest.{method}"


@pytest.mark.costly
@pytest.mark.details
def test_an_assertion_finds_jobs_that_keep_their_first_state(project):
    task = functools.partial(run, project, "assertion", sink_servers.redis())
    texts = "but was: <CREATED> (TasksTest.java:", "-shrunk", '--only steady" -Dtest'
    task("first", only="steady", shrink="10m").fails("steady", *texts)
    task("latest", only="steady,kill,sink-down,chaos").passes("chaos")


@pytest.mark.costly
@pytest.mark.details
def test_another_exception_is_an_error_of_the_test(project):
    task = run(project, "brokenTest", sink_servers.postgres(), "correct", only="steady")
    task.has(1, "steady", "error", "the test threw org.postgresql", "exit code 2")
    task.has(1, "summary", "error")
    assert "blame" not in task.printed, task.printed


@pytest.mark.costly
def test_a_value_that_differs_from_the_approved_state_fails(project):
    task = functools.partial(run, project, "approved", sink_servers.redis())
    task("latest").fails("approved-state", "-Dwaggle.approve")
    assert not resources(project, "approved").exists()
    task("latest", "waggle.approve=true", "waggle.options=").passes("approve")
    task("latest").passes("approved-state")
    task("first").fails("approved-state", "jobs", "CREATED")
    shutil.copy(resources(project, "approved") / "records.ndjson", project.folder / "dump.ndjson")
    real = run(project, "history", sink_servers.redis(), "latest", only="history")
    real.passes("history", "production data")


@pytest.mark.costly
@pytest.mark.details
def test_a_varied_setting_reveals_its_defect(project):
    task = run(project, "settings", sink_servers.redis(), "latest", only="arguments")
    task.fails("arguments", "with swallow=true")


@pytest.mark.costly
def test_an_upgrade_to_a_build_that_stores_nothing_fails(project):
    task = functools.partial(run, project, "upgradeScenario", sink_servers.redis(), "latest")
    task().fails("scenario-upgrade", "sink-state")
    replace(project.folder / "upgrade.yaml", "mode: nothing", "mode: latest, swallow: false")
    task().passes("scenario-upgrade")


@pytest.mark.costly
def test_the_card_upgrades_from_the_previous_jar(project):
    pack = [jdk() / "bin/jar", "cf", "previous.jar", "-C", "target/classes", "example"]
    harness.must(*pack, cwd=project.folder)
    task = functools.partial(run, project, "previousRelease", sink_servers.redis(), only="upgrade")
    task("half").fails("upgrade")
    task("latest").passes("upgrade")


@pytest.mark.costly
def test_a_known_failure_is_skipped_with_its_reason(project):
    task = run(project, "known", sink_servers.redis(), "latest", only="steady,sink-down")
    task.has(0, "sink-down", "skipped", "ticket 12")


@pytest.mark.costly
@pytest.mark.details
def test_a_finding_of_the_fuzzer_becomes_a_regression_test(project):
    task = functools.partial(run, project, "fuzz", sink_servers.redis(), "latest")
    task("swallow=true").has(0, "fuzz", "skipped")
    # As on a machine that has no time to shrink: the plan has a fault that never begins.
    options = "waggle.options=-j 1 --seed 1 --shrink off"
    task("swallow=true", "waggle.fuzz=20m", options).fails("fuzz", "\n  saved  ")
    (saved,) = resources(project, "fuzz").iterdir()
    assert not re.search("redis|classPath|swallow", saved.read_text()), saved.read_text()
    task("swallow=true").fails(f"scenario-{saved.stem}")
    task().passes(f"scenario-{saved.stem}")


@pytest.mark.details
def test_a_bpmn_file_is_combined_with_args_and_a_database(project):
    task = run(project, "ownProcess", sink_servers.postgres(), "correct", only="steady")
    assert "a-secret" not in task.passes("steady").printed
    files = [path for path in project.out.rglob("*") if path.is_file()]
    assert files and [path for path in files if b"a-secret" in path.read_bytes()] == []


@pytest.mark.costly
def test_a_queue_that_the_test_reads_with_its_own_client_shows_a_loss(project):
    task = functools.partial(run, project, "queue", sink_servers.redis(), "queue")
    task("swallow=true", only="steady,sink-down").fails("sink-down", "blame: plugin")
    # A campaign resets the connection at many points; CI has one run with resets.
    resets = "each-reset" if cases.CAMPAIGN else "mixed-sink-faults"
    task(only=f"steady,kill,sink-down,{resets}").passes(resets, "jobs: a queue")


@pytest.mark.campaign  # another server; CI has the previous test
@pytest.mark.details
def test_rabbitmq_loses_messages_unless_the_exporter_waits_for_confirms(project):
    task = functools.partial(run, project, "rabbit", sink_servers.rabbitmq())
    task("unconfirmed", only="steady,sink-down").fails("sink-down", "blame: plugin")
    names = "steady,kill,sink-down,each-reset"
    task("correct", only=names).passes("each-reset", "jobs: a queue")


def h2():
    return sink_servers.h2(*map(str, java(*fetch("junit-tasks").glob("h2-*.jar"))))


def h2_task(project, mode, tables, only):
    return run(project, "h2", h2(), mode, f"tables={tables}", only=only)


@pytest.mark.costly
def test_h2_gets_the_model_and_tcp_faults_but_no_protocol_errors(project):
    task = h2_task(project, "correct", "jobs", "steady,kill,sink-down,each-db-error")
    task.has(1, "sink-down", "passed", "jobs: one row for each JOB key", "STATE <- intent")
    task.has(1, "each-db-error", "skipped", "does not know the server's protocol")


@pytest.mark.campaign  # another server; CI has the next test
def test_h2_shows_the_loss_after_a_swallowed_error(project):
    h2_task(project, "swallows", "jobs", "steady,sink-down").fails("sink-down")


def test_h2_keeps_the_tables_that_were_not_named(project):
    server = h2()
    server.query(
        "CREATE TABLE a_b (id int PRIMARY KEY) AS VALUES 1; CREATE TABLE axb AS VALUES 'kept';"
        "CREATE TABLE child (id int REFERENCES a_b) AS VALUES 1;"
        "CREATE TABLE parent (id int PRIMARY KEY) AS VALUES 4711;"
        "CREATE TABLE dependent (id int REFERENCES parent ON DELETE CASCADE) AS VALUES 4711"
    )
    h2_task(project, "correct", "jobs,parent", "steady").has(
        1, "summary", "error", "would change DEPENDENT"
    )
    task = h2_task(project, "correct", "jobs,a_b,public.child,misspelt", "steady")
    task.fails("summary", "never found the table misspelt").has(1, "steady", "passed")
    left = server.query("SELECT *, (SELECT count(*) FROM a_b) FROM axb, dependent")
    assert re.search(r"kept *\| 4711 *\| 0", left), left
