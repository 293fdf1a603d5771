"""Runs tests that use waggle-junit as an IDE does, but all in one JVM, and without a build tool."""

import contextlib
import functools
import os
import re
import shlex
import shutil
import subprocess
import zipfile
from pathlib import Path
from unittest import mock
from xml.etree import ElementTree

from harness import ROOT, WAGGLE, must, new_folder
from java_tools import fetch, host, java, javac, lighten_template

HERE = Path(__file__).resolve().parent
LIBRARY_SOURCE = ROOT / "exporters/junit/src/main"


def replace(file, old, new):
    assert old in file.read_text(), file
    file.write_text(file.read_text().replace(old, new))


def outcome(test):
    kinds = ("failure", "error", "skipped")
    return next((kind for kind in kinds if test.find(kind) is not None), "passed")


def only_match(pattern, printed):
    found = re.findall(pattern, printed)
    assert len(found) == 1, printed[-4000:]
    return found[0]


def row(printed, label):
    """The text of a summary's row, which must be printed once."""
    return only_match(rf"  {label}  +(.*)", printed)


def shell_script(text):
    """A stand-in for Waggle, or a wrapper that calls the real one as "$real"."""
    path = new_folder() / "waggle"
    path.write_text(f"#!/bin/sh\nreal={shlex.quote(WAGGLE)}\n{text}\n")
    path.chmod(0o755)
    return path


@functools.cache
def libraries():
    """The library as it is in the source tree, JUnit, and the API of Zeebe."""
    classes, jar = new_folder(), new_folder() / "waggle-junit.jar"
    others = [host("8.10"), *map(str, fetch("junit-console").glob("*.jar"))]
    sources = [*LIBRARY_SOURCE.rglob("*.java"), HERE / "launcher/Launches.java"]
    javac(":".join(others), classes, *sources)
    with zipfile.ZipFile(jar, "w") as archive:
        for folder in classes, LIBRARY_SOURCE / "resources":
            for file in folder.rglob("*"):
                archive.write(file, file.relative_to(folder))
    return [str(jar), *others]


class Launch:
    """The result of running some tests."""

    def __init__(self, code, folder):
        self.code, self.printed = code, (folder / "output").read_text(errors="replace")
        report = folder / "TEST-junit-jupiter.xml"
        assert report.exists(), self.printed
        tests = list(ElementTree.parse(report).iter("testcase"))
        self.outcomes = sorted(map(outcome, tests))
        names = (re.findall(r"display-name: .*?(\S+)\n", "".join(one.itertext())) for one in tests)
        self.tests = {name[0]: outcome(test) for name, test in zip(names, tests, strict=True)}

    def shows(self, *texts):
        assert all(text in self.printed for text in texts), self.printed[-6000:]
        return self

    def expect(self, code, outcomes, *texts):
        assert (self.code, self.outcomes) == (code, sorted(outcomes.split())), self.printed[-6000:]
        return self.shows(*texts)

    def has(self, code, name, expected, *texts):
        assert (self.code, self.tests.get(name)) == (code, expected), self.printed[-6000:]
        return self.shows(*texts)

    def passes(self, name, *texts):
        assert set(self.outcomes) == {"passed"}, self.printed[-6000:]
        return self.has(0, name, "passed", *texts)

    def fails(self, name, *texts):
        return self.has(1, name, "failure", *texts)


class Project:
    """A Maven project in a temporary folder, with a running JVM for its tests."""

    def __init__(self, folder, test_class, jars=()):
        self.folder, self.test_class = folder, test_class
        self.out = folder / "target/waggle"
        self.class_path = [folder / "target/test-classes", folder / "target/classes"]
        self.class_path += [*libraries(), *jars]
        for classes in self.class_path[:2]:
            classes.mkdir(parents=True)
        command = [*java(*self.class_path), "launcher.Launches"]
        pipes = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE}
        self.jvm = subprocess.Popen(command, cwd=folder, encoding="utf-8", **pipes)
        self.compile("main")
        self.compile("test")
        self.original = shutil.copytree(folder, new_folder() / "original")

    def close(self):
        self.jvm.communicate()

    def call(self, output, tool, *words):
        """Runs a tool in the JVM, and returns its exit code."""
        print(output, tool, *words, sep="\0", file=self.jvm.stdin, flush=True)
        return int(self.jvm.stdout.readline())

    def compile(self, kind):
        classes = self.class_path[0 if kind == "test" else 1]
        sources = self.folder.glob(f"src/{kind}/java/example/*.java")
        options = ["--release", 21, "-g", "-proc:none", "-cp", ":".join(map(str, self.class_path))]
        output = new_folder() / "output"
        code = self.call(output, "javac", *options, "-d", classes, *sources)
        assert code == 0, output.read_text()

    def change_exporter(self, name, old, new):
        replace(self.folder / f"src/main/java/example/{name}.java", old, new)
        self.compile("main")

    def restored(self):
        """Undoes all changes to its files."""
        for path in self.folder.iterdir():
            (shutil.rmtree if path.is_dir() else Path.unlink)(path)
        shutil.copytree(self.original, self.folder, dirs_exist_ok=True)
        return self

    def launch(self, *words, **settings):
        """`settings` are the library's system properties, without "waggle."."""
        folder = new_folder()
        settings = {"program": WAGGLE} | settings
        request = [f"-Dwaggle.{key}={settings[key]}" for key in settings]
        request += ["execute", "--disable-ansi-colors", f"--reports-dir={folder}", *words]
        return Launch(self.call(folder / "output", "junit", *request), folder)

    def selector(self, method, number=None):
        test = f"[engine:junit-jupiter]/[class:{self.test_class}]/[test-factory:{method}()]"
        test += f"/[dynamic-container:#1]/[dynamic-test:#{number}]" if number else ""
        return f"--uid={test}"

    def run(self, method, *words, number=None, **settings):
        """With `number`, only that one of the card's tests."""
        return self.launch(self.selector(method, number), *words, **settings)

    def number_of(self, method, name):
        names = self.out / f"{self.test_class}.{method}/test-names.txt"
        return names.read_text().split().index(name) + 1


def template_with_cards():
    """The exporter of `waggle init`, with the tests in `cards` and `order`."""
    folder = new_folder() / "exporter"
    must(WAGGLE, "init", "--language", "java", folder)
    lighten_template(folder)
    shutil.copytree(HERE / "cards", folder / "src/test/java/example", dirs_exist_ok=True)
    shutil.copy(HERE / "order/OrderTest.java", folder / "src/test/java/example")
    shutil.copy(HERE / "order/topic.yaml", folder)
    with mock.patch.dict(os.environ):  # or later files would inherit WAGGLE_JAVA_HOST
        return contextlib.closing(Project(folder, "example.CardsTest"))
