"""A project that fetches Waggle from a git URL, builds it, and tests its exporter with it."""

import os
import shutil

import built
import pytest
import toolchain
from commands import must

pytestmark = pytest.mark.slow

# The project is strict with its own code, which must not affect Waggle's.
FETCH = """add_compile_options(-Wall -Wextra -Wpedantic -Werror)
include(FetchContent)
FetchContent_Declare(waggle GIT_REPOSITORY file://{repository} GIT_TAG main)
FetchContent_MakeAvailable(waggle)
"""
SMOKE_TEST = 'waggle_add_test(smoke mine SMOKE OPTIONS --args "batch: 10" --require-complete)\n'


def make_repository(folder):
    """Of the files as they are now, committed or not."""
    for name in must("git", "ls-files", "-co", "--exclude-standard", cwd=built.ROOT).splitlines():
        if (built.ROOT / name).is_file():
            (folder / name).parent.mkdir(parents=True, exist_ok=True)
            shutil.copy2(built.ROOT / name, folder / name)
    git = ["git", "-C", folder, "-c", "user.name=test", "-c", "user.email=test@localhost"]
    must(*git, "init", "--quiet", "--initial-branch=main")
    must(*git, "add", "--all", "--force")
    must(*git, "commit", "--quiet", "--message=now")


# A campaign repeats this with gcc, which takes much longer.
@pytest.mark.parametrize(
    "compiler", [toolchain.CLANG, pytest.param("gcc", marks=pytest.mark.campaign)]
)
@pytest.mark.costly
def test_a_project_fetches_waggle_and_passes_its_smoke_test(folder, compiler):
    if shutil.which(compiler) is None:
        pytest.skip(f"tool: {compiler} is missing")
    make_repository(folder / "repository")
    project = shutil.copytree(built.ROOT / "exporters/template", folder / "project")
    listing, build = project / "CMakeLists.txt", project / "build"
    fetch = FETCH.format(repository=folder / "repository")
    text = listing.read_text().replace("find_package(waggle REQUIRED)\n", fetch)
    listing.write_text(text + SMOKE_TEST)
    # The program is not optimised. package_suite.py runs this scenario with its full load.
    scenario = project / "scenario.yaml"
    scenario.write_text(scenario.read_text().replace("10/s", "1/s").replace("demo: 3", "demo: 1"))
    # This build type has no optimisation, and Ninja starts no further process for each file.
    options = ["-G", "Ninja", "-DCMAKE_BUILD_TYPE=None", "-DCMAKE_C_FLAGS=-pipe"]
    must("cmake", "-S", project, "-B", build, *options, variables={"CC": compiler})
    must("cmake", "--build", build, "--target", "mine")
    assert (project / "libmine.so").is_file()
    assert not list((build / "_deps").rglob("*.o")), "the exporter alone must not compile Waggle"
    must("cmake", "--build", build, "--parallel", os.cpu_count())
    printed = must("ctest", "--test-dir", build, "--output-on-failure")
    assert "100% tests passed out of 2" in printed, printed
