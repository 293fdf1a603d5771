"""Waggle on another machine: the two packages of the existing build, each unpacked into an empty
folder and used as by somebody who writes an exporter."""

import os
import re
import shutil

import built
import pytest
from commands import execute, must
from java_tools import host, javac, jdk, jdk_without_archives, lighten_template

pytestmark = [pytest.mark.slow, pytest.mark.details]

# CPack looks for programs by running `cmake -E env LC_ALL=C file PATH` on each of about a thousand
# files. This stand-in for cmake passes only the ELF files on.
QUICK_CMAKE = """#!/bin/sh
case $4 in */file)
    read -r start <"$5"
    case $start in ?ELF*) ;; *) exit 0 ;; esac
esac
exec cmake "$@"
"""


@pytest.fixture(scope="module")
def packages(tmp_path_factory):
    """The files, by their kind."""
    folder = tmp_path_factory.mktemp("packages")
    cmake = folder / "quick-cmake"
    cmake.write_text(QUICK_CMAKE)
    cmake.chmod(0o755)
    settings = ["--config", built.BUILD / "CPackConfig.cmake", "-D", f"CMAKE_COMMAND={cmake}"]
    must("cpack", *settings, "-B", folder)
    (deb,), (archive,) = folder.glob("*.deb"), folder.glob("*.tar.gz")
    return {"deb": deb, "archive": archive}


@pytest.fixture(scope="module")
def prefixes(packages, tmp_path_factory):
    folder = tmp_path_factory.mktemp("unpacked")
    must("dpkg-deb", "--extract", packages["deb"], folder / "root")
    must("tar", "-xf", packages["archive"], cwd=folder)
    archive = folder / packages["archive"].name.removesuffix(".tar.gz")
    return {"deb": folder / "root/usr", "archive": archive}


def copy_template(prefix):
    shutil.copytree(prefix / "share/waggle/template", ".", dirs_exist_ok=True)


def build_with_cmake(prefix):
    must("cmake", "-S", ".", "-B", "build", f"-DCMAKE_PREFIX_PATH={prefix}")
    must("cmake", "--build", "build")


def build_with_pkg_config(prefix):
    places = os.pathsep.join(str(path.parent) for path in prefix.rglob("waggle-exporter.pc"))
    flags = must("pkg-config", "--cflags", "waggle-exporter", variables={"PKG_CONFIG_PATH": places})
    must("cc", "-std=c23", "-fPIC", "-shared", *flags.split(), "exporter.c", "-o", "libmine.so")


def test_the_packages_have_the_usual_names_and_fields(packages):
    assert re.fullmatch(r"waggle-[\d.]+-linux-\w+\.tar\.gz", packages["archive"].name)
    assert re.fullmatch(r"waggle_[\d.]+_\w+\.deb", packages["deb"].name)
    fields = must("dpkg-deb", "--field", packages["deb"])
    for wanted in (
        "Package: waggle",
        "Depends: (?=.*libc6).*libxml2",
        "Maintainer: ",
        "Description: ",
    ):
        assert re.search(f"(?m)^{wanted}", fields), fields


def test_the_archive_needs_only_the_c_library(prefixes):
    """The symbols of another library would take the place of a plugin's own."""
    prefix = prefixes["archive"]
    must(prefix / "check-requirements", cwd=prefix)
    headers = must("objdump", "-p", prefix / "bin/waggle")
    assert "NEEDED" in headers and not re.findall(r"NEEDED +(?!lib[cm]\.|ld-)(\S+)", headers)
    # The libraries that Waggle loads into exporters are part of its file.
    assert not re.search("RPATH|RUNPATH", headers)
    program = (prefix / "bin/waggle").read_bytes()
    assert not re.findall(rb"\0(?:GCC|GLIBCXX|CXXABI|LIBATOMIC)_\d+\.[\d.]+\0", program)


def test_the_archive_passes_the_trial_of_a_release(packages):
    done = execute(built.ROOT / "script/release", "--try", packages["archive"], code=0)
    assert re.fullmatch(r"trying waggle-\S+ done\n", done.stderr)


@pytest.mark.parametrize(
    ("kind", "build"), [("deb", build_with_cmake), ("archive", build_with_pkg_config)]
)
def test_the_template_builds_and_passes(prefixes, kind, build):
    copy_template(prefixes[kind])
    build(prefixes[kind])
    words = ["test", "scenario.yaml", "--only", "steady", "--require-complete"]
    printed = must(prefixes[kind] / "bin/waggle", *words)
    assert re.search(r"\n[1-9]\d* passed, 0 failed, 0 skipped", printed), printed


def test_the_template_in_cpp_builds_as_the_comment_in_its_project_says(prefixes, folder):
    copy_template(prefixes["archive"])
    project = folder / "CMakeLists.txt"
    text = project.read_text().replace("LANGUAGES C)", "LANGUAGES CXX)")
    project.write_text(text.replace("exporter.c)", "exporter.cpp)"))
    (folder / "exporter.c").unlink()
    build_with_cmake(prefixes["archive"])
    assert (folder / "libmine.so").is_file()


@pytest.mark.parametrize("kind", ["deb", pytest.param("archive", marks=pytest.mark.campaign)])
def test_a_java_exporter_runs_without_maven(prefixes, folder, kind):
    waggle = prefixes[kind] / "bin/waggle"
    must(waggle, "init", "--language", "java")
    lighten_template(folder)
    javac(host("8.10"), "classes", *folder.glob("src/main/java/example/*.java"))
    must(jdk() / "bin/jar", "cf", "target/exporter.jar", "-C", "classes", ".")
    (folder / "mvn").symlink_to("/bin/false")
    variables = {"PATH": f"{folder}:{os.environ['PATH']}", "XDG_CACHE_HOME": str(folder / "cache")}
    if kind == "deb":
        variables["WAGGLE_JAVA_HOME"] = str(jdk_without_archives())
    del os.environ["WAGGLE_JAVA_HOST"]  # that of the source tree
    card = [waggle, "test", "scenario.yaml", "--only", "steady", "-j", 1]
    assert "\n1 passed" in must(*card, variables=variables)
    assert (folder / "cache/waggle/java-host/host.jar").exists()
    for prefix in prefixes.values():
        assert (prefix / "share/waggle/java-host/prebuilt/host.jar").exists()
        assert (prefix / "share/waggle/java-host/LICENSES.txt").exists()


def test_the_man_page_has_all_commands_and_options(prefixes):
    waggle = prefixes["deb"] / "bin/waggle"
    commands = re.findall(r"(?m)^  waggle (\S+)", must(waggle, "help"))
    options = re.findall(r"(?m)^  (--\S+)", must(waggle, "help", "run"))
    manual = (prefixes["deb"] / "share/man/man1/waggle.1").read_text().replace("\\-", "-")

    def is_described(name):
        return re.search(rf"\n(\.SS |\\fB)waggle {name}\b", manual)

    assert commands and [name for name in commands if not is_described(name)] == []
    assert options and [name for name in options if f"\n\\fB{name}\\fR" not in manual] == []


def test_bash_completes(prefixes):
    script = (
        f'. {prefixes["deb"]}/share/bash-completion/completions/waggle; COMP_WORDS=(waggle "$@")'
    )
    script += '; COMP_CWORD=$#; _waggle; echo "${COMPREPLY[@]}"'
    for typed, wanted in (
        (["re"], "replay report record restore"),
        (["run", "--seed"], "--seed --seeds --seed-salt"),
        (["run", "--format", ""], "human json ndjson"),
        (["backup", "v"], "verify"),
        (["explain", "ack-s"], "ack-soundness"),
        (["backup", "verify", ""], ""),
    ):
        assert must("bash", "-c", script, "bash", *typed).strip() == wanted, typed


def test_gdb_stops_in_the_exporters_source_and_the_run_stays_the_same(prefixes):
    if shutil.which("gdb") is None:
        pytest.skip("tool: gdb is missing")
    copy_template(prefixes["deb"])
    build_with_cmake(prefixes["deb"])
    replay = [prefixes["deb"] / "bin/waggle", "replay", "scenario.yaml", "--seed", 1]
    replay += ["--set", "verify=brief"]
    (plain,) = re.findall(r"(?m)^  hash .*", must(*replay))
    steps = "set breakpoint pending on,break export_record,run,backtrace 1,delete,continue"
    commands = [word for step in steps.split(",") for word in ("-ex", step)]
    done = execute("gdb", "-nx", "-batch", *commands, "--args", *replay)
    if "ptrace: Operation not permitted" in done.stderr:
        pytest.skip("platform: ptrace is not permitted")
    assert re.search(r"(?m)^#0 .*export_record .* at .*exporter\.c:\d+", done.stdout), done
    assert re.findall(r"(?m)^  hash .*", done.stdout) == [plain], done
