"""The usual linters of Java, JavaScript and Go, and of C files that CMake does not compile."""

import shutil
from unittest import SkipTest

import checkstyle  # type: ignore
import pytest
from harness import ROOT, execute, must

pytestmark = pytest.mark.slow

TEMPLATES = ROOT / "exporters" / "template"


def test_checkstyle_reports_a_mistake(folder):
    """`script/lint` applies it to the host, the JUnit library and the templates."""
    (folder / "Wrong.java").write_text("class Wrong {\n\tint indented;\n}\n")
    assert "[FileTabCharacter]" in str(checkstyle.findings([str(folder / "Wrong.java")]))


def test_a_file_outside_the_build_is_linted(folder):
    shutil.copy(ROOT / ".clang-tidy", folder)
    (folder / "wrong.c").write_text('#include "waggle/exporter.h"\nint WrongCase(void);\n')
    done = execute(ROOT / "script/lint", folder / "wrong.c")
    assert done.returncode == 1 and "readability-identifier-naming" in done.stdout, done


def test_oxlint():
    if shutil.which("npx") is None:
        raise SkipTest("tool: npx is missing")
    must("npx", "--yes", "oxlint@1.101.0", "--deny-warnings", TEMPLATES / "javascript")


def test_go_vet_and_gofmt():
    if shutil.which("go") is None:
        raise SkipTest("tool: go is missing")
    must("go", "vet", cwd=TEMPLATES / "go")
    assert must("gofmt", "-l", TEMPLATES / "go") == ""
