"""Waggle on another machine: packs it, unpacks both packages into empty folders, and there does
what somebody does who writes an exporter: builds the template by CMake and by pkg-config, runs it,
reads the manual, looks for a bug.

--fetch: a project that fetches Waggle by git instead; with the program, a minute of CPU."""

from __future__ import annotations

import os
import re
import shutil
import subprocess
from pathlib import Path

import built
import cases
import pytest
from package_suite import Suite, run

pytestmark = pytest.mark.slow

SOURCE = Path(__file__).resolve().parents[2]
# Strict with itself; that is not for Waggle.
FETCH = """add_compile_options(-Wall -Wextra -Wpedantic -Werror)
include(FetchContent)
FetchContent_Declare(waggle GIT_REPOSITORY file://{repository} GIT_TAG main)
FetchContent_MakeAvailable(waggle)
"""


def output(done: subprocess.CompletedProcess[str]) -> str:
    return f"exit {done.returncode}\n{done.stdout}{done.stderr}"


def archive_states_requirements(suite: Suite, prefix: Path) -> None:
    """A library that the program starts to need must be added to the README and to the check."""
    check = prefix / "check-requirements"
    done = run([str(check)], prefix)
    suite.check("check-requirements accepts this system", done.returncode == 0, output(done))
    headers = run(["objdump", "-p", "bin/waggle"], prefix).stdout
    needed = re.findall(r"NEEDED +(?!lib[cm]\.|ld-)(\S+)", headers)
    packages = dict(re.findall(r"(\S+)\) echo (\S+) ;;", check.read_text()))
    readme = (prefix / "README.txt").read_text()
    unstated = [name for name in needed if name not in packages or packages[name] not in readme]
    suite.check("the .tar.gz names its libraries", bool(needed) and not unstated, headers)


def unpack(suite: Suite, cmake: str, build: Path, scratch: Path) -> dict[str, Path]:
    """The prefixes in which Waggle then lies, by the package it came from."""
    cpack = str(Path(cmake).with_name("cpack"))
    packages = scratch / "packages"
    config = str(build / "CPackConfig.cmake")
    done = run([cpack, "--config", config, "-B", str(packages)], scratch)
    suite.check("cpack", done.returncode == 0, output(done))
    archives = sorted(packages.glob("*.tar.gz")) + sorted(packages.glob("*.deb"))
    names = " ".join(path.name for path in archives)
    named = re.fullmatch(r"waggle-[\d.]+-linux-\w+\.tar\.gz waggle_[\d.]+_\w+\.deb", names)
    suite.check("makes a .tar.gz and a .deb, named in the usual way", named is not None, names)
    if named is None:
        return {}
    archive, deb = archives
    fields = run(["dpkg-deb", "--field", str(deb)], scratch).stdout
    for wanted in ("Package: waggle", "Depends: .*libc6.*libyaml", "Maintainer: ", "Description: "):
        suite.check(
            f"the .deb says {wanted}", re.search(f"(?m)^{wanted}", fields) is not None, fields
        )
    run(["dpkg-deb", "--extract", str(deb), "root"], scratch)
    run(["tar", "-xf", str(archive)], scratch)
    archive_states_requirements(suite, scratch / archive.name[: -len(".tar.gz")])
    return {".deb": scratch / "root" / "usr", ".tar.gz": scratch / archive.name[: -len(".tar.gz")]}


def passes(suite: Suite, what: str, waggle: Path, folder: Path) -> None:
    done = run([str(waggle), "run", "scenario.yaml", "--seeds", "1", "--quiet"], folder)
    good = done.returncode == 0 and done.stdout.endswith("1 passed, 0 failed, 0 skipped\n")
    suite.check(f"{what} passes all judges", good, output(done))


def copy_template(prefix: Path, folder: Path) -> Path:
    shutil.copytree(prefix / "share" / "waggle" / "template", folder)
    return folder


def use_cpp(folder: Path) -> Path:
    """The other template, as the comment in its project says."""
    project = folder / "CMakeLists.txt"
    text = project.read_text().replace("LANGUAGES C)", "LANGUAGES CXX)")
    project.write_text(text.replace("exporter.c)", "exporter.cpp)"))
    (folder / "exporter.c").unlink()
    return folder


def build_by_cmake(suite: Suite, what: str, cmake: str, folder: Path, *options: str) -> None:
    done = run([cmake, "-S", ".", "-B", "build", *options], folder)
    suite.check(f"{what}: configures", done.returncode == 0, output(done))
    done = run([cmake, "--build", "build"], folder)
    suite.check(f"{what}: builds", (folder / "libmine.so").is_file(), output(done))


def build_by_pkg_config(suite: Suite, what: str, prefix: Path, folder: Path) -> None:
    places = os.pathsep.join(str(path.parent) for path in prefix.rglob("waggle-exporter.pc"))
    environment = {**os.environ, "PKG_CONFIG_PATH": places}
    flags = run(["pkg-config", "--cflags", "waggle-exporter"], folder, env=environment)
    options = ["-std=c11", "-fPIC", "-shared", *flags.stdout.split()]
    done = run(["cc", *options, "exporter.c", "-o", "libmine.so"], folder)
    suite.check(f"{what}: builds by pkg-config", done.returncode == 0, output(flags) + output(done))


def pages_are_complete(suite: Suite, prefix: Path, folder: Path) -> None:
    """Manual and completion know what the program knows."""
    waggle = str(prefix / "bin" / "waggle")
    commands = re.findall(r"(?m)^  waggle (\S+)", run([waggle, "help"], folder).stdout)
    options = re.findall(r"(?m)^  (--\S+)", run([waggle, "help", "run"], folder).stdout)
    manual = (prefix / "share" / "man" / "man1" / "waggle.1").read_text().replace("\\-", "-")
    missing = [name for name in commands if f"\n.SS waggle {name} " not in manual]
    missing += [name for name in options if f"\n\\fB{name}\\fR" not in manual]
    suite.check(
        "waggle(1) has all commands and options",
        bool(commands and options) and not missing,
        str(missing),
    )
    script = f'. {prefix}/share/bash-completion/completions/waggle; COMP_WORDS=(waggle "$@")'
    script += '; COMP_CWORD=$#; _waggle; echo "${COMPREPLY[@]}"'
    for typed, wanted in (
        (["re"], "replay report record restore"),
        (["run", "--seed"], "--seed --seeds"),
        (["run", "--format", ""], "human json ndjson"),
        (["backup", "v"], "verify"),
        (["explain", "ack-s"], "ack-soundness"),
        (["backup", "verify", ""], ""),
    ):
        done = run(["bash", "-c", script, "bash", *typed], folder)
        suite.check(
            f"bash completes {' '.join(['waggle', *typed])!r}",
            done.stdout.strip() == wanted,
            output(done),
        )


def debugger_stops(suite: Suite, waggle: Path, folder: Path) -> None:
    """In the exporter's own source; and the run is the same as without a debugger."""
    replay = [str(waggle), "replay", "scenario.yaml", "--seed", "1"]
    plain = re.findall(r"(?m)^  hash .*", run(replay, folder).stdout)
    steps = [
        "set breakpoint pending on",
        "break export_record",
        "run",
        "backtrace 1",
        "delete",
        "continue",
    ]
    gdb = [
        "gdb",
        "-nx",
        "-batch",
        *(word for step in steps for word in ("-ex", step)),
        "--args",
        *replay,
    ]
    if shutil.which("gdb") is None:
        cases.skip_part("gdb", "tool: gdb is missing")
        return
    done = run(gdb, folder)
    if "ptrace: Operation not permitted" in done.stderr:
        cases.skip_part("gdb", "platform: ptrace is not permitted")
        return
    stopped = re.search(r"(?m)^#0 .*export_record .* at .*exporter\.c:\d+", done.stdout)
    suite.check("gdb stops in the exporter's source", stopped is not None, output(done))
    same = len(plain) == 1 and plain == re.findall(r"(?m)^  hash .*", done.stdout)
    suite.check("the run under gdb has the same hash", same, f"{plain}\n{output(done)}")


def installed(suite: Suite, cmake: str, build: Path, scratch: Path) -> None:
    prefixes = unpack(suite, cmake, build, scratch)
    for package, prefix in prefixes.items():
        folder = copy_template(prefix, scratch / f"by-cmake{package}")
        build_by_cmake(suite, package, cmake, folder, f"-DCMAKE_PREFIX_PATH={prefix}")
        passes(suite, f"{package}, by CMake: the template", prefix / "bin" / "waggle", folder)
        if package == ".deb":
            pages_are_complete(suite, prefix, folder)
            debugger_stops(suite, prefix / "bin" / "waggle", folder)
        else:
            folder = use_cpp(copy_template(prefix, scratch / f"in-cpp{package}"))
            build_by_cmake(suite, f"{package}, C++", cmake, folder, f"-DCMAKE_PREFIX_PATH={prefix}")
            folder = copy_template(prefix, scratch / f"by-pkg-config{package}")
            build_by_pkg_config(suite, package, prefix, folder)
            passes(
                suite, f"{package}, by pkg-config: the template", prefix / "bin" / "waggle", folder
            )


def make_repository(folder: Path) -> None:
    """Of the files as they are now, committed or not."""
    listed = subprocess.run(
        ["git", "ls-files", "-co", "--exclude-standard"],
        cwd=SOURCE,
        text=True,
        capture_output=True,
        check=True,
    )
    for name in listed.stdout.splitlines():
        if (SOURCE / name).is_file():
            (folder / name).parent.mkdir(parents=True, exist_ok=True)
            shutil.copy2(SOURCE / name, folder / name)
    who = ["-c", "user.name=test", "-c", "user.email=test@localhost"]
    for command in (
        ["init", "--quiet", "--initial-branch=main"],
        ["add", "--all", "--force"],
        [*who, "commit", "--quiet", "--message=now"],
    ):
        subprocess.run(["git", *command], cwd=folder, check=True)


def fetched(suite: Suite, cmake: str, scratch: Path, with_program: bool) -> None:
    make_repository(scratch / "repository")
    folder = scratch / "project"
    shutil.copytree(SOURCE / "exporters" / "template", folder)
    project = (folder / "CMakeLists.txt").read_text()
    fetch = FETCH.format(repository=scratch / "repository")
    (folder / "CMakeLists.txt").write_text(
        project.replace("find_package(waggle REQUIRED)\n", fetch)
    )
    # This build type has no optimisation, which halves the time of the build.
    done = run([cmake, "-S", ".", "-B", "build", "-DCMAKE_BUILD_TYPE=None"], folder)
    suite.check("FetchContent: configures", done.returncode == 0, output(done))
    done = run([cmake, "--build", "build", "--target", "mine"], folder)
    ours = [str(path) for path in (folder / "build" / "_deps").rglob("*.o")]
    suite.check("the exporter builds", (folder / "libmine.so").is_file(), output(done))
    suite.check("without compiling Waggle", not ours, "\n".join(ours[:5]))
    if with_program:
        jobs = str(os.cpu_count())
        done = run([cmake, "--build", "build", "--parallel", jobs], folder, timeout=1800)
        suite.check("the whole project builds", done.returncode == 0, output(done)[-3000:])
        done = run([str(Path(cmake).with_name("ctest")), "--test-dir", "build"], folder)
        suite.check("the template's own test passes", done.returncode == 0, output(done))


def test_an_installation_runs_the_main_job(folder):
    suite = Suite()
    installed(suite, "cmake", built.BUILD, folder)
    assert suite.checks >= 3


def test_a_project_fetches_waggle_from_a_git_url(folder):
    suite = Suite()
    (folder / "repository").mkdir()
    fetched(suite, "cmake", folder, True)
    assert suite.checks >= 3
