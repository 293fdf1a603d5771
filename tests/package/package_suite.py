"""What `cmake --install` gives an exporter's author: the header and the templates."""

import os
import shutil

import built
import pytest
import toolchain
from commands import execute, must

pytestmark = pytest.mark.slow

FILES = """bin/waggle include/waggle/exporter.h share/waggle/template/exporter.c
    share/waggle/template/exporter.cpp share/waggle/template/scenario.yaml
    share/waggle/python/exporter.py share/waggle/javascript/exporter.mjs
    share/waggle/go/exporter.go share/waggle/java-host/build"""


@pytest.fixture(scope="module")
def prefix(tmp_path_factory):
    folder = tmp_path_factory.mktemp("prefix")
    must("cmake", "--install", built.BUILD, "--prefix", folder)
    return folder


def werror_if_tested(compiler):
    """The same rule as in the build."""
    name = "Clang" if "clang" in must(compiler, "--version") else "GNU"
    version = must(compiler, "-dumpversion").strip()
    settings = [f"-DCMAKE_C_COMPILER_ID={name}", f"-DCMAKE_C_COMPILER_VERSION={version}"]
    printed = must("cmake", *settings, "-P", built.ROOT / "packaging/compilers.cmake")
    return [] if "warnings are not errors" in printed else ["-Werror"]


def compile_strictly(prefix, compiler, standard, *words):
    if shutil.which(compiler) is None:
        pytest.skip(f"tool: {compiler} is missing")
    warnings = ["-Wall", "-Wextra", "-pedantic", *werror_if_tested(compiler)]
    must(compiler, f"-std={standard}", *warnings, f"-I{prefix}/include", *words)


def run_scenario(prefix, text, seeds, code):
    with open("scenario.yaml", "w", encoding="utf-8") as file:
        file.write(text)
    words = ["run", "scenario.yaml", "--seeds", seeds, "--quiet"]
    return execute(prefix / "bin/waggle", *words, code=code)


def test_the_files_are_installed(prefix):
    assert [name for name in FILES.split() if not (prefix / name).is_file()] == []
    assert sorted(os.listdir(prefix / "include/waggle")) == ["exporter.h", "harness.h"]


def test_pkg_config_names_the_installed_header(prefix):
    (file,) = prefix.rglob("waggle-exporter.pc")
    variables = {"PKG_CONFIG_PATH": str(file.parent)}
    (flag,) = must("pkg-config", "--cflags", "waggle-exporter", variables=variables).split()
    assert os.path.samefile(flag.removeprefix("-I"), prefix / "include")


@pytest.mark.parametrize(
    ("compiler", "standard"),
    [
        *(("cc", standard) for standard in ("c99", "c11", "c23")),
        *(("c++", standard) for standard in ("c++11", "c++17", "c++23")),
        (toolchain.CLANG, "c11"),
        (toolchain.CLANGXX, "c++17"),
    ],
)
def test_the_header_stands_alone(prefix, folder, compiler, standard):
    source = folder / ("alone.cpp" if "++" in compiler else "alone.c")
    source.write_text("#include <waggle/exporter.h>\n#include <waggle/harness.h>\n" * 2)
    compile_strictly(prefix, compiler, standard, "-fsyntax-only", source)


@pytest.mark.parametrize(
    "compiler",
    [
        "cc",
        "c++",
        toolchain.CLANGXX,
        pytest.param(toolchain.CLANG, marks=pytest.mark.campaign),
    ],
)
@pytest.mark.costly
def test_the_template_passes_and_rejects_wrong_args(prefix, compiler):
    template = prefix / "share/waggle/template"
    standard, name = ("c++23", "exporter.cpp") if "++" in compiler else ("c23", "exporter.c")
    words = ["-fPIC", "-shared", template / name, "-o", "libmine.so"]
    compile_strictly(prefix, compiler, standard, *words)
    text = (template / "scenario.yaml").read_text()
    assert run_scenario(prefix, text, 1, 0).stdout.endswith("1 passed, 0 failed, 0 skipped\n")
    done = run_scenario(prefix, text.replace("batch: 10", "batch: 5000"), 1, 2)
    assert done.stderr.rstrip().endswith("batch: expected a number from 1 to 1000"), done
