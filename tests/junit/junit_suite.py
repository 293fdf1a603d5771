"""waggle-junit with Maven and Gradle. The suite installs it into the local Maven repository."""

import os
import platform
import re
import shlex
import shutil
import subprocess
import time
import zipfile
from pathlib import Path
from unittest import SkipTest

import cases
import harness
import manual_pages
import pytest
import sink_servers
from java_tools import jdk, lighten_template
from junit_launcher import HERE, replace, row, shell_script
from junit_projects import (
    LIBRARY,
    REPOSITORY,
    VERSION,
    Maven,
    install,
    outcomes,
    shell,
    template,
    waggle_in_jar,
)
from toolchain import NEEDS

pytestmark = pytest.mark.slow

STORE = "src/main/java/example/Store.java"


def without_sync():
    folder = lighten_template(template())
    replace(folder / STORE, "channel.force(true);", "channel.size();")
    return folder


# A campaign repeats the smoke test with a larger card.
SIZES = ["smoke", pytest.param("quick", marks=pytest.mark.campaign)]


@pytest.mark.parametrize("size", SIZES)
@pytest.mark.costly
@pytest.mark.details
def test_the_template_passes_and_is_packaged(size):
    folder, is_smoke = template(), size == "smoke"
    option = f"-Dwaggle.smoke={str(is_smoke).lower()}"
    case = "mixed-restarts" if is_smoke else "each-power-loss"
    run = Maven(folder, "package", option, "-Dwaggle.options=-j 1 --no-code-coverage")
    assert run.code == 0 and set(run.tests.values()) == {"passed"}, run.printed[-3000:]
    assert {"steady", case, "summary"} < set(run.tests) and run.warnings() == [], run.tests
    assert "tested with Zeebe 8.10" in run.printed and "incomplete" not in run.printed
    assert (folder / "target/waggle/example.ReportCardTest.card/card.html").exists()
    shorter = ["--set", "verify=brief"] if is_smoke else []
    done = waggle_in_jar("run", "scenario.yaml", *shorter, cwd=folder)
    assert done.returncode == 0, done


@pytest.mark.parametrize("size", SIZES)
@pytest.mark.costly
def test_the_tutorial_works_with_only_the_maven_repository_in_the_home_folder(size):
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
    left_out = ["mvn -B -q test -Dwaggle.whole=true"] + ["mvn -B -q test"] * (size == "smoke")
    followed = manual_pages.follow(page, folder, clean, lambda line: line not in left_out)
    assert followed == 7 - len(left_out)
    assert (home / ".cache/waggle/java-host/host.jar").exists()
    card = folder / "target/waggle/example.ReportCardTest.card"
    assert covered_files(card) == ["MyExporter", "Store"]


SLF4J_PROVIDER = """<dependency><groupId>org.slf4j</groupId><artifactId>slf4j-nop</artifactId>
<version>2.0.20</version><exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId>
</exclusion></exclusions></dependency></dependencies>"""


@pytest.mark.costly
def test_the_build_has_no_warning_merges_services_and_fails_if_the_jar_lacks_a_file():
    folder, service = template(), "META-INF/services/org.slf4j.spi.SLF4JServiceProvider"
    files = {f"src/main/resources/{service}": "# ours\n", "src/test/resources/needed.txt": ""}
    for name, text in files.items():
        (folder / name).parent.mkdir(parents=True)
        (folder / name).write_text(text)
    replace(folder / "pom.xml", "</dependencies>", SLF4J_PROVIDER)
    needs_file = 'java.util.Objects.requireNonNull(getClass().getResource("/needed.txt"));'
    opening = "this.controller = controller;"
    replace(folder / "src/main/java/example/MyExporter.java", opening, opening + needs_file)
    run = Maven(folder, "package", "-Dwaggle.options=--only steady -j 1 --no-code-coverage")
    assert run.code != 0 and set(run.tests.values()) == {"passed"}, run.printed[-3000:]
    assert "-Dwaggle.jar=target/exporter.jar" in run.printed, run.printed[-3000:]
    assert run.warnings() == []
    with zipfile.ZipFile(folder / "target/exporter.jar") as jar:
        assert b"NOPServiceProvider" in jar.read(service)


@pytest.mark.costly
@pytest.mark.details
def test_a_build_under_timeout_leaves_the_card_of_the_finished_cases():
    folder = lighten_template(template())
    command = ["timeout", "20m", "mvn", "-B", "test", "-Dwaggle.whole=true"]
    command.append("-Dwaggle.options=-j 1")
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


PARENT = """<project><modelVersion>4.0.0</modelVersion><groupId>example</groupId>
<artifactId>parent</artifactId><version>1</version><packaging>pom</packaging>
<modules><module>other</module><module>exporter</module></modules></project>"""


@pytest.mark.costly
def test_the_command_of_an_inherited_test_works_in_the_root_of_several_modules():
    root, program = harness.new_folder(), shell_script('echo "  next  $WAGGLE_JUNIT_WHOLE"')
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


def covered_files(folder):
    return sorted(re.findall(r"(?m)^SF:.*?(\w+)\.java$", (folder / "lcov.info").read_text()))


@pytest.fixture(scope="module")
def gradle():
    """Runs a command line, and returns its exit code and output. The builds share a daemon."""
    cache = Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache")
    programs = cache / "waggle/gradle/bin"
    if not (programs / "gradle").exists():
        kind = "tool" if shutil.which("micromamba") else "optional"  # see script/bootstrap
        raise SkipTest(f"{kind}: Gradle is missing")
    home = harness.new_folder()  # with its own, `--stop` ends no other daemon
    options = "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC"
    (home / "gradle.properties").write_text(f"org.gradle.jvmargs={options} -Xmx1g\n")
    usual = {"PATH": f"{programs}:{os.environ['PATH']}", "GRADLE_USER_HOME": home}
    usual["JAVA_TOOL_OPTIONS"] = options

    def run(line, folder, **variables):
        return shell(line, folder, **usual | variables)

    yield run
    run("gradle --stop", home)


@pytest.mark.costly
def test_gradle_with_junit_6_and_an_address_that_is_known_only_at_run_time(gradle, postgresql):
    folder, server = harness.new_folder(), postgresql
    shutil.copytree(HERE / "gradle", folder, dirs_exist_ok=True)
    (folder / "src/main/java/example").mkdir(parents=True)
    shutil.copy(HERE.parent / "tcp/java/JdbcExporter.java", folder / "src/main/java/example")
    server.query("CREATE TABLE records (run text, part int, pos bigint, body text, "
                 "PRIMARY KEY (run, part, pos))")  # fmt: skip
    options = "--only steady,sink-down --shrink off --no-code-coverage -j 1"
    variables = {"PORT": str(server.port), "WAGGLE_OPTIONS": options, "WAGGLE_VERBOSE": "1"}
    code, printed = gradle(f"gradle -Pwaggle={VERSION} test", folder, **variables)
    reports = list(folder.glob("build/test-results/test/*.xml"))
    assert code == 1 and len(reports) == 1, printed
    expected = {"steady": "passed", "sink-down": "failure", "summary": "passed"}
    assert outcomes(reports[0]) == expected and "Zeebe 8.8" in reports[0].read_text()
    assert (folder / "build/waggle/example.DatabaseTest.card/card.html").exists()
    assert server.query("SELECT count(*) FROM records") == "0\n"


@pytest.mark.costly
def test_gradle_runs_a_test_that_has_passed_again_if_the_advice_is_followed(gradle):
    root, log = harness.new_folder(), harness.new_folder() / "arguments"
    module = shutil.copytree(template(), root / "exporter")
    (root / "settings.gradle").write_text("include 'exporter'\n")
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
    program = shell_script(f'echo "$@" >>{shlex.quote(str(log))}; {prints}')

    def build(line):
        log.write_text("")
        code, printed = gradle(line, root, WAGGLE_PROGRAM=program)
        assert code == 0, printed[-4000:]
        return printed, log.read_text()

    advice = re.findall("WAGGLE_PROGRAM=.*", build("gradle test")[0].replace("{}", "-j1"))
    assert build("WAGGLE_WHOLE=true gradle test")[1] == ""

    def follow(variable, method):
        line = next(one for one in advice if variable in one and one.endswith(method))
        (arguments,) = build(line)[1].splitlines()
        return arguments

    assert re.match("test .* -j1 .*--quick", follow("WAGGLE_OPTIONS", ".card"))
    assert follow("WAGGLE_APPROVE", ".state").startswith("plugin approve")
    (results,) = module.glob("build/test-results/test/*.xml")
    assert outcomes(results) == {"approve": "passed"}
    # Further settings. CI has the two above, and their commands in junit_library_suite.py.
    if cases.CAMPAIGN:
        assert "--quick" not in follow("WAGGLE_WHOLE", ".card")
        advice = [one.replace(".card", ".fuzz").replace("-j1", "5m") for one in advice]
        assert re.match("fuzz .* --time-budget 5m", follow("WAGGLE_FUZZ", ".fuzz"))
    (module / "build.gradle").write_text(script)
    assert build("WAGGLE_OPTIONS=-j1 gradle test")[1] and build("gradle test")[1]
    assert "plugin approve" in build("WAGGLE_APPROVE=true gradle test")[1]


def test_jdk_17_gets_one_line_that_asks_for_a_newer_one():
    java = next(Path("/usr/lib/jvm").glob("*-17-*/bin/java"), None)
    if java is None:
        raise SkipTest("platform: the system has no Java 17")  # Debian 13 has no package of it
    done = harness.execute(java, "-jar", LIBRARY, "version", variables=install())
    assert done.returncode == 2, done
    assert re.fullmatch(f"Waggle needs JDK {NEEDS['JAVA']} or later, .* version 17\n", done.stderr)


def test_other_systems_are_told_what_to_do():
    done = waggle_in_jar("version", java_options=["-Dos.name=Mac OS X"])
    assert done.returncode == 2 and "docker run" in done.stderr and "WSL" in done.stderr, done


def test_everything_that_is_bundled_has_its_licence():
    install()
    runtime = harness.ROOT / "build/junit" / platform.machine() / "runtime"
    installed = harness.must("dpkg-query", "--search", "*-linux-gnu/*.so*").splitlines()
    for library in (runtime / "lib").iterdir():
        found = next(line for line in installed if line.endswith(f"-linux-gnu/{library.name}"))
        assert (runtime / f"licenses/{found.partition(':')[0]}.txt").stat().st_size > 0
    host = runtime / "share/waggle/java-host"
    listed = (host / "LICENSES.txt").read_text().lower()
    jars = [*host.glob("prebuilt/lib/*.jar"), *host.glob("prebuilt/api/*/*.jar")]
    names = {re.split(r"[-.]", jar.name.lower().removeprefix("org."))[0] for jar in jars}
    assert len(names) > 5 and not [name for name in names if name not in listed], names
