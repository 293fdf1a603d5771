"""Class files that are too new for the Java of the simulated version of Zeebe."""

import functools
import json
import zipfile

import cases
import pytest
from harness import HERE, WAGGLE, execute, new_folder, scenario
from java_tools import HOST, build_host, host, javac
from toolchain import NEEDS

pytestmark = pytest.mark.slow

GREETER, GREETING, OPTIONAL = "versions/Greeter", "library/Greeting", "library/Optional"
NEWEST = int(NEEDS["JAVA"])  # a plain `javac` compiles for it


@functools.cache
def compiled():
    folder = new_folder()
    (folder / "Optional.java").write_text("package library; class Optional {}")
    sources = [HERE / f"java/{name}.java" for name in (GREETER, GREETING)]
    javac(host(), folder, folder / "Optional.java", *sources)
    return folder


def pack(name, entries):
    """`entries` has the Java of each class. A key may begin with a folder of META-INF/versions."""
    path = new_folder() / name
    with zipfile.ZipFile(path, "w") as jar:
        jar.writestr("META-INF/MANIFEST.MF", "Manifest-Version: 1.0\nMulti-Release: true\n")
        for entry, java in entries.items():
            release, _, own = entry.rpartition(":")
            code = bytearray((compiled() / f"{own}.class").read_bytes())
            code[7] = java + 44
            jar.writestr(f"META-INF/versions/{release}/" * bool(release) + f"{own}.class", code)
    return path


def exporter(java=21):
    return pack("my exporter.jar", {GREETER: java, f"{GREETER}$Errors": java})


def configure(jar, library, version, use=""):
    words = [jar, "--class", "versions.Greeter", "--class-path", pack("lib.jar", library)]
    words += ["--args", json.dumps({"use": use}), *["--zeebe-version", version] * bool(version)]
    return execute(WAGGLE, "plugin", "info", *words)


def is_rejected(done, *texts):
    assert done.returncode == 2 and all(text in done.stderr for text in texts), done


@pytest.mark.parametrize(
    ("version", "java"),
    [("8.8", 21), ("8.9", 25), *[("8.6", 21), ("8.7", 21), ("8.10", 25)] * cases.CAMPAIGN],
)
def test_each_version_accepts_its_java_and_no_newer(version, java):
    done = configure(exporter(java), {GREETING: java}, version)
    assert done.returncode == 0, done
    is_rejected(
        configure(exporter(java + 1), {GREETING: java}, version),
        f"versions.Greeter in my exporter.jar needs Java {java + 1}, "
        f"but Zeebe {version} has at most Java {java}: use a build with --release {java}",
        "cluster.version (--zeebe-version)",
    )


def test_the_default_version_accepts_the_classes_of_a_plain_javac():
    done = configure(exporter(NEWEST), {GREETING: NEWEST}, None)
    assert done.returncode == 0, done


@pytest.mark.parametrize("command", ["run", "test", "fuzz"])
def test_no_command_passes_such_a_jar(command):
    entry = {"id": "mine", "className": "versions.Greeter", "jarPath": str(exporter(25))}
    path = scenario(entry, cluster={"version": "8.7"})
    is_rejected(execute(WAGGLE, command, path, cwd=new_folder()), "Zeebe 8.7 has at most Java 21")


@pytest.mark.parametrize(
    ("library", "use", "fact"),
    [
        ({GREETING: 25}, "", "library.Greeting in lib.jar needs Java 25"),
        ({OPTIONAL: 22}, "reflection", "library.Optional in lib.jar needs Java 22"),
        ({GREETING: 21, f"21:{GREETING}": 25, f"25:{GREETING}": 25}, "", "needs Java 25"),
        ({f"25:{GREETING}": 25}, "", "library.Greeting in lib.jar needs a newer Java"),
    ],
    ids=["named but never loaded", "loaded", "the broker's entry", "no entry for the broker"],
)
def test_a_class_of_a_library_is_rejected(library, use, fact):
    is_rejected(configure(exporter(), library, "8.8", use), fact)


@pytest.mark.parametrize(
    ("library", "use"),
    [
        ({GREETING: 21, OPTIONAL: 25}, "fallback"),
        ({GREETING: 17, f"25:{GREETING}": 25, f"25:{OPTIONAL}": 25}, "reflection"),
    ],
    ids=["optional class", "multi-release"],
)
def test_a_library_may_have_classes_for_a_newer_java(library, use):
    done = configure(exporter(), library, "8.8", use)
    assert done.returncode == 0, done


def test_the_rehearsal_of_the_host_works_with_each_version():
    build_host()
    assert (HOST / "archive.log").read_text() == ""
