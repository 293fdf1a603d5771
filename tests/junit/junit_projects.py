"""Projects that use waggle-junit. They lie outside the checkout, as a user's do."""

import functools
import os
import re
import shutil
import sys
from pathlib import Path
from xml.etree import ElementTree

HERE = Path(__file__).resolve().parent
sys.path += [str(HERE.parent / "programs"), str(HERE.parent / "lib")]
from harness import ROOT, WAGGLE, execute, must, new_folder  # type: ignore  # noqa: E402
from java_tools import QUICK, fetch, host, java, javac, jdk  # type: ignore  # noqa: E402

VERSION = must(WAGGLE, "version").split()[1]
REPOSITORY = Path.home() / ".m2/repository"
LIBRARY = REPOSITORY / f"waggle/waggle-junit/{VERSION}/waggle-junit-{VERSION}.jar"
# Maven and its test JVM end before an optimising compiler pays off.
MAVEN_OPTIONS = [*QUICK, "-DargLine=-XX:TieredStopAtLevel=1", os.environ.get("MAVEN_OPTS", "")]
os.environ["MAVEN_OPTS"] = " ".join(MAVEN_OPTIONS)


@functools.cache
def install(*architectures):
    """Into the local Maven repository. Returns the variables for a build."""
    must(ROOT / "script/install-junit", *architectures)
    return {"JAVA_HOME": str(jdk()), "XDG_CACHE_HOME": str(new_folder())}


def waggle(*words, java_options=(), **options):
    command = [jdk() / "bin/java", *java_options, "-jar", LIBRARY, *words]
    return execute(*command, variables=install(), **options)


def template():
    folder = new_folder()
    done = waggle("init", "--language", "java", cwd=folder)
    assert done.stdout.endswith(": mvn test\n"), done
    return folder


def replace(file, old, new):
    assert old in file.read_text(), file
    file.write_text(file.read_text().replace(old, new))


def outcome(test):
    kinds = ("failure", "error", "skipped")
    return next((kind for kind in kinds if test.find(kind) is not None), "passed")


def outcomes(report):
    """For each test in a JUnit XML file: passed, failure, error or skipped."""
    tests = ElementTree.parse(report).iter("testcase")
    return {test.get("name").split()[-1]: outcome(test) for test in tests}


def shell(line, folder, **variables):
    """As a user would type it, so without the details that the other tests read."""
    variables = install() | {"WAGGLE_VERBOSE": "0"} | variables
    done = execute("sh", "-c", f"exec 2>&1; {line}", cwd=folder, variables=variables)
    return done.returncode, done.stdout


def only_match(pattern, printed):
    found = re.findall(pattern, printed)
    assert len(found) == 1, printed[-4000:]
    return found[0]


def row(printed, label):
    """The text of a summary's row, which must be printed once."""
    return only_match(rf"  {label}  +(.*)", printed)


class Maven:
    def __init__(self, folder, *words):
        path = f"{Path(WAGGLE).parent}:{os.environ['PATH']}"
        variables = install() | {"PATH": path} if "verify" in words else install()
        done = execute("mvn", "-B", *words, cwd=folder, variables=variables)
        self.code, self.printed = done.returncode, done.stdout + done.stderr
        reports = list(folder.glob("target/*-reports/TEST-*.xml"))
        assert len(reports) == 1, self.printed[-3000:]
        self.tests = outcomes(reports[0])


class Cards:
    """The template's exporter with the tests in `cards`. Runs them as an IDE does."""

    def __init__(self):
        self.folder = template()
        self.out = self.folder / "target/waggle"
        shutil.copytree(HERE / "cards", self.folder / "src/test/java/example", dirs_exist_ok=True)
        runtime = REPOSITORY.glob(f"waggle/waggle-linux-*/{VERSION}/*.jar")
        self.class_path = [self.folder / "target/test-classes", self.folder / "target/classes"]
        self.class_path += [LIBRARY, *runtime, host("8.10"), *fetch("junit-console").glob("*.jar")]
        for kind, classes in ("main", self.class_path[1]), ("test", self.class_path[0]):
            sources = self.folder.glob(f"src/{kind}/java/example/*.java")
            javac(":".join(map(str, self.class_path)), classes, *sources)

    def command(self, method, *words, number=None):
        """With `number`, only that one of the card's tests."""
        test = f"[engine:junit-jupiter]/[class:example.CardsTest]/[test-factory:{method}()]"
        test += f"/[dynamic-container:#1]/[dynamic-test:#{number}]" if number else ""
        launcher = [*java(*self.class_path), "org.junit.platform.console.ConsoleLauncher"]
        return [*launcher, "execute", f"--uid={test}", "--disable-ansi-colors", *words]

    def run(self, method, options, *words, number=None, **variables):
        reports = new_folder()
        command = self.command(method, f"--reports-dir={reports}", *words, number=number)
        variables |= install() | {"WAGGLE_OPTIONS": options}
        done = execute(*command, cwd=self.folder, variables=variables)
        self.code, self.printed = done.returncode, done.stdout + done.stderr
        tests = ElementTree.parse(reports / "TEST-junit-jupiter.xml").iter("testcase")
        self.outcomes = sorted(outcome(test) for test in tests)
        return self

    def number_of(self, method, name):
        names = self.out / f"example.CardsTest.{method}/test-names.txt"
        return names.read_text().split().index(name) + 1

    def expect(self, code, outcomes, *texts):
        assert (self.code, self.outcomes) == (code, sorted(outcomes.split())), self.printed[-4000:]
        assert all(text in self.printed for text in texts), self.printed[-4000:]
        return self
