"""Files that cannot read toolchain.env, such as templates and the manual, repeat its numbers."""

import re
import runpy
import sys

import pytest
from built import ROOT
from commands import execute, must
from toolchain import NEEDS

TEXTS = ["README.md", "CONTRIBUTING.md", "docs", "exporters", "packaging", "sim/cli"]
# What a file demands of a tool. A figure's method or a broker's Java may name another version.
DEMANDS = {
    "GCC": r"GCC (\d+)",
    "CLANG": r"\b(?:clang|llvm|libclang-rt)-(\d+)\b",
    "CMAKE": r"(?:CMake |cmake_minimum_required\(VERSION )(\d+\.\d+)",
    "JAVA": r"(?:JDK |temurin-|JAVA_LEAST =? ?|NEEDS_JAVA=)(\d+)(?! was)",
    "MAVEN": r"(?:Maven |maven:|NEEDS_MAVEN=)(\d+\.\d+)",
    "PYTHON": r"(?<!from )(?<!Debian's )(?<!\| )Python (\d+\.\d+)",
    "NODE": r"Node\.js (\d+)",
    "GO": r"(?m)(?:^go |Go )(\d+\.\d+)",
}


@pytest.fixture(scope="module")
def texts():
    names = must("git", "ls-files", *TEXTS, cwd=ROOT).splitlines()
    return {name: (ROOT / name).read_text(errors="replace") for name in names}


@pytest.mark.parametrize("tool", DEMANDS)
def test_every_file_names_the_version_of_the_toolchain(texts, tool):
    found = {(name, one) for name, text in texts.items() for one in re.findall(DEMANDS[tool], text)}
    assert found and {each for each in found if each[1] != NEEDS[tool]} == set()


def test_the_tests_and_the_linter_use_the_python_of_the_toolchain():
    assert sys.version_info >= tuple(map(int, NEEDS["PYTHON"].split(".")))
    target = f'target-version = "py{NEEDS["PYTHON"].replace(".", "")}"'
    assert target in (ROOT / "ruff.toml").read_text()


@pytest.mark.slow
def test_a_compiler_without_c23_is_named_before_anything_is_built(folder):
    (folder / "old-cc").write_text('#!/bin/sh\nexec gcc "$@" -std=gnu17 -pedantic-errors\n')
    (folder / "old-cc").chmod(0o755)
    done = execute("cmake", "-S", ROOT, "-B", "build", variables={"CC": folder / "old-cc"}, code=1)
    assert f"needs GCC {NEEDS['GCC']} or clang {NEEDS['CLANG']}" in " ".join(done.stderr.split())


@pytest.mark.slow
def test_the_copy_for_mutants_has_what_cmake_needs(folder):
    runpy.run_path(str(ROOT / "script/mutants"))["mirror"](ROOT, folder)
    must("cmake", "--preset", "dev", cwd=folder)
