"""Projects that use waggle-junit. They lie outside the checkout, as a user's do."""

import functools
import os
import sys
from pathlib import Path
from xml.etree import ElementTree

HERE = Path(__file__).resolve().parent
sys.path += [str(HERE.parent / "programs"), str(HERE.parent / "lib")]
from harness import ROOT, WAGGLE, execute, must, new_folder  # type: ignore  # noqa: E402
from java_tools import jdk  # type: ignore  # noqa: E402

VERSION = must(WAGGLE, "version").split()[1]
REPOSITORY = Path.home() / ".m2/repository"
LIBRARY = REPOSITORY / f"waggle/waggle-junit/{VERSION}/waggle-junit-{VERSION}.jar"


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


def outcomes(report):
    """For each test in a JUnit XML file: passed, failure, error or skipped."""
    kinds = ("failure", "error", "skipped")
    return {
        test.get("name").split()[-1]: next((k for k in kinds if test.find(k) is not None), "passed")
        for test in ElementTree.parse(report).iter("testcase")
    }


class Maven:
    def __init__(self, folder, *words):
        path = f"{Path(WAGGLE).parent}:{os.environ['PATH']}"
        variables = install() | {"PATH": path} if "verify" in words else install()
        done = execute("mvn", "-B", *words, cwd=folder, variables=variables)
        self.code, self.printed = done.returncode, done.stdout + done.stderr
        reports = list(folder.glob("target/*-reports/TEST-*.xml"))
        assert len(reports) == 1, self.printed[-3000:]
        self.tests = outcomes(reports[0])
