"""What a team can test with waggle-junit, from a Maven project outside the checkout."""

import functools
import re
import shutil

import pytest
from junit_projects import HERE, REPOSITORY, Maven, replace, template

# isort: split
import harness  # type: ignore
import sink_servers
from java_tools import java, jdk  # type: ignore

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("shrinks_and_repeats")]

# Only run, never shipped. H2 and the client of RabbitMQ are under MPL-2.0.
LIBRARIES = [
    ("com.h2database", "h2", "2.3.232"),
    ("com.rabbitmq", "amqp-client", "5.29.0"),
    ("org.postgresql", "postgresql", "42.7.8"),
    ("redis.clients", "jedis", "7.5.3"),
]
DEPENDENCY = (
    "<dependency><groupId>{}</groupId><artifactId>{}</artifactId><version>{}</version></dependency>"
)
H2 = REPOSITORY / "com/h2database/h2/2.3.232/h2-2.3.232.jar"


@functools.cache
def project():
    folder = template()
    shutil.rmtree(folder / "src")
    for kind in "main", "test":
        shutil.copytree(HERE / "tasks" / kind, folder / f"src/{kind}/java/example")
    shutil.copy(HERE / "tasks/upgrade.yaml", folder)
    shutil.copy(harness.ROOT / "scenarios/processes/mailing.bpmn", folder)
    libraries = "".join(DEPENDENCY.format(*each) for each in LIBRARIES)
    replace(folder / "pom.xml", "</dependencies>", libraries + "</dependencies>")
    harness.must("mvn", "-B", "compile", cwd=folder, variables={"JAVA_HOME": str(jdk())})
    return folder


class Task(Maven):
    def __init__(self, method, server, mode, *properties, only=None, shrinks=False):
        properties += (f"test=TasksTest#{method}", f"server={server.address}", f"mode={mode}")
        options = "" if shrinks else " --shrink off --no-code-coverage"
        properties += (f"waggle.options=--only {only}{options}",) if only else ()
        shutil.rmtree(project() / "target/surefire-reports", ignore_errors=True)
        super().__init__(project(), "test", *(f"-D{each}" for each in properties))

    def has(self, code, name, outcome, *texts):
        assert (self.code, self.tests.get(name)) == (code, outcome), self.printed[-6000:]
        assert all(text in self.printed for text in texts), self.printed[-6000:]
        return self

    def passes(self, name, *texts):
        assert set(self.tests.values()) == {"passed"}, self.printed[-6000:]
        return self.has(0, name, "passed", *texts)

    def fails(self, name, *texts):
        return self.has(1, name, "failure", *texts)


def resources(method):
    return project() / f"src/test/resources/waggle/example.TasksTest.{method}"


def test_an_assertion_finds_jobs_that_keep_their_first_state():
    task = functools.partial(Task, "assertion", sink_servers.redis())
    texts = "but was: <CREATED> (TasksTest.java:", "-shrunk", 'options="--only steady"'
    task("first", only="steady", shrinks=True).fails("steady", *texts)
    task("latest", only="steady,kill,sink-down,chaos").passes("chaos")


def test_another_exception_is_an_error_of_the_test():
    task = Task("brokenTest", sink_servers.postgres(), "correct", only="steady")
    task.has(1, "steady", "error", "the test threw org.postgresql", "exit code 2")
    task.has(1, "summary", "error")
    assert "blame" not in task.printed, task.printed


def test_a_changed_column_fails_until_it_is_approved():
    task = functools.partial(Task, "approved", sink_servers.postgres())
    task("correct").fails("approved-state", "-Dwaggle.approve")
    assert not resources("approved").exists()
    task("correct", "waggle.approve").passes("approve")
    task("changed").fails("approved-state", "jobs", "kind")
    task("changed", "waggle.approve").passes("approve")
    task("changed").passes("approved-state")
    shutil.copy(resources("approved") / "records.ndjson", project() / "dump.ndjson")
    real = Task("history", sink_servers.postgres(), "correct", only="history")
    real.passes("history", "production data")


def test_a_varied_setting_reveals_its_defect():
    task = Task("settings", sink_servers.redis(), "latest", only="arguments")
    task.fails("arguments", "with swallow=true")


def test_an_upgrade_to_a_build_that_stores_nothing_fails():
    task = functools.partial(Task, "upgradeScenario", sink_servers.redis(), "latest")
    task().fails("scenario-upgrade", "sink-state")
    replace(project() / "upgrade.yaml", "mode: nothing", "mode: latest, swallow: false")
    task().passes("scenario-upgrade")


def test_the_card_upgrades_from_the_previous_jar():
    pack = [jdk() / "bin/jar", "cf", "previous.jar", "-C", "target/classes", "example"]
    harness.must(*pack, cwd=project())
    task = functools.partial(Task, "previousRelease", sink_servers.postgres(), only="upgrade")
    task("half").fails("upgrade")
    task("correct").passes("upgrade")


def test_a_known_failure_is_skipped_with_its_reason():
    task = Task("known", sink_servers.redis(), "latest", only="steady,sink-down")
    task.has(0, "sink-down", "skipped", "ticket 12")


def test_a_finding_of_the_fuzzer_becomes_a_regression_test():
    task = functools.partial(Task, "fuzz", sink_servers.redis(), "latest")
    task("swallow").has(0, "fuzz", "skipped")
    # As on a machine that has no time to shrink: the plan has a fault that never begins.
    options = "waggle.options=--seed 1 --shrink off"
    task("swallow", "waggle.fuzz=20m", options).fails("fuzz", "saved: ")
    (saved,) = resources("fuzz").iterdir()
    assert not re.search("redis|classPath|swallow", saved.read_text()), saved.read_text()
    task("swallow").fails(f"scenario-{saved.stem}")
    task().passes(f"scenario-{saved.stem}")


def test_a_bpmn_file_is_combined_with_args_and_a_database():
    task = Task("ownProcess", sink_servers.postgres(), "correct", only="steady,kill")
    assert "a-secret" not in task.passes("kill").printed


def test_rabbitmq_loses_messages_unless_the_exporter_waits_for_confirms():
    task = functools.partial(Task, "rabbit", sink_servers.rabbitmq())
    task("unconfirmed", only="steady,sink-down").fails("sink-down", "blame: plugin")
    cases = "steady,kill,sink-down,each-reset"
    task("correct", only=cases).passes("each-reset", "jobs: a queue")


def h2_task(mode, tables, only):
    project()
    return Task("h2", sink_servers.h2(*map(str, java(H2))), mode, f"tables={tables}", only=only)


def test_h2_gets_the_model_and_tcp_faults_but_no_protocol_errors():
    task = h2_task("correct", "jobs", "steady,kill,sink-down,each-db-error")
    task.has(0, "sink-down", "passed", "jobs: one row for each JOB key", "STATE <- intent")
    task.has(0, "each-db-error", "skipped", "does not know the server's protocol")


def test_h2_shows_the_loss_after_a_swallowed_error():
    h2_task("swallows", "jobs", "steady,sink-down").fails("sink-down")


def test_h2_keeps_the_tables_that_were_not_named():
    project()
    server = sink_servers.h2(*map(str, java(H2)))
    server.query(
        "CREATE TABLE a_b (id int PRIMARY KEY) AS VALUES 1; CREATE TABLE axb AS VALUES 'kept';"
        "CREATE TABLE child (id int REFERENCES a_b) AS VALUES 1;"
        "CREATE TABLE parent (id int PRIMARY KEY) AS VALUES 4711;"
        "CREATE TABLE dependent (id int REFERENCES parent ON DELETE CASCADE) AS VALUES 4711"
    )
    h2_task("correct", "jobs,parent", "steady").has(1, "summary", "error", "would change DEPENDENT")
    task = h2_task("correct", "jobs,a_b,public.child,misspelt", "steady")
    task.fails("summary", "never found the table misspelt").has(1, "steady", "passed")
    left = server.query("SELECT *, (SELECT count(*) FROM a_b) FROM axb, dependent")
    assert re.search(r"kept *\| 4711 *\| 0", left), left
