"""The usual linters of Java, JavaScript and Go."""

import shutil
from unittest import SkipTest

import pytest
from harness import HERE, ROOT, must
from java_tools import SOURCE, fetch, java

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("shrinks_and_repeats")]

TEMPLATES = ROOT / "exporters" / "template"


def test_checkstyle():
    program = [*java(fetch("checkstyle") / "*"), "com.puppycrawl.tools.checkstyle.Main"]
    folders = [SOURCE / "src", HERE / "java", TEMPLATES / "java" / "src"]
    folders += [TEMPLATES / "java-postgresql" / "src", HERE.parent / "junit" / "order"]
    folders += [SOURCE.parent / "junit" / "src", HERE.parent / "kit" / "code-coverage"]
    folders += [HERE.parent / "junit" / "cards", HERE.parent / "junit" / "gradle"]
    folders += [HERE.parent / "designs" / "java", HERE.parent / "junit" / "tasks"]
    folders += [HERE.parent / "designs" / "lettuce"]
    told = must(*program, "-c", "/google_checks.xml", *folders)
    assert "[WARN]" not in told, told


def test_oxlint():
    if shutil.which("npx") is None:
        raise SkipTest("tool: npx is missing")
    must("npx", "--yes", "oxlint@1.16.0", "--deny-warnings", TEMPLATES / "javascript")


def test_go_vet_and_gofmt():
    if shutil.which("go") is None:
        raise SkipTest("tool: go is missing")
    must("go", "vet", cwd=TEMPLATES / "go")
    assert must("gofmt", "-l", TEMPLATES / "go") == ""
