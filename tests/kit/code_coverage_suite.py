"""The card's code coverage, compared with what each language's own tool measures."""

import functools
import json
import shutil
import struct
import sys
import tempfile
from pathlib import Path

import commands
import pytest
import python_packages
import toolchain
from bench import ROOT, SCRATCH
from java_tools import fetch, host, java, javac  # type: ignore

HERE = Path(__file__).resolve().parent / "code-coverage"

pytestmark = pytest.mark.slow

FILE = "${run.folder}/positions"
SINK = {"args": {"file": FILE}, "sink": {"contents": f'cat "{FILE}"', "fileTracing": "off"}}
PROFILE = [
    "-fprofile-instr-generate",
    "-fcoverage-mapping",
    "-mllvm",
    "-runtime-counter-relocation",
]


class Card:
    def __init__(self, exporter, *options, only="steady,kill", form="json"):
        self.out = Path(tempfile.mkdtemp(prefix="a folder é", dir=Path.cwd()))
        load = [{"process": "one-task", "rate": "2/s", "until": "20s"}]
        path = commands.write_scenario(workload=load, exporters=[{"id": "mine", **exporter}])
        usual = ["--only", only, "--out", self.out, "--format", form, "-j", 1]
        done = commands.waggle("test", path, *usual, *options, code=None)
        self.code, self.text = done.returncode, done.stdout + done.stderr
        self.json = json.loads(done.stdout) if form == "json" and done.stdout else {}
        self.coverage = self.json.get("code_coverage")

    def file(self, name):
        assert "files" in self.coverage, self.text
        return next(one for one in self.coverage["files"] if one["file"].endswith("/" + name))

    def arrivals(self):
        return {one["line"]: one["caught"] for one in self.coverage["handlers"]}

    def marks(self):
        return [(one["verdict"], one["happened"]) for one in self.json["situations"]]


def lines_with(path, word):
    return [i + 1 for i, line in enumerate(path.read_text().split("\n")) if word in line]


@functools.cache
def classes():
    project = SCRATCH / "working exporter é"
    sources = shutil.copytree(HERE, project / "src/main/java/example")
    javac(host(), project / "target/classes", *sources.glob("*.java"))
    return project / "target/classes"


def java_exporter(**keys):
    return {"className": "example.WorkingExporter", "classPath": [str(classes())], **SINK, **keys}


def agent(file):
    return f"-javaagent:{next(fetch('jacoco').glob('*.jar'))}=destfile={file},includes=example.*"


def probes_of_work(exec_file):
    """The ID of the class, the number of its probes, which is below 128, and their bits."""
    data, name = exec_file.read_bytes(), b"example/Work"
    at = data.index(struct.pack(">H", len(name)) + name)
    count_at = at + 2 + len(name)
    return data[at - 8 : count_at + 1 + (data[count_at] + 7) // 8]


@pytest.mark.costly
def test_java_has_the_probes_of_jacocos_own_agent():
    card, expected = Card(java_exporter()), Path(SCRATCH, "agent.exec")
    program, *options = java(classes())
    commands.must(program, agent(expected), *options, "example.Work")
    assert probes_of_work(card.out / "jacoco.exec") == probes_of_work(expected)
    source = HERE / "Work.java"
    reached = ["java.lang.NullPointerException", "java.lang.NumberFormatException"]
    arrivals = {line: [] for line in lines_with(source, " unreached) {")}
    assert card.arrivals() == arrivals | {lines_with(source, " reached) {")[0]: reached}
    assert lines_with(source, '"descending"')[0] in card.file("Work.java")["unreached"]
    assert lines_with(source, "currentTimeMillis")[0] not in card.file("Work.java")["unreached"]
    page = (card.out / "card.html").read_text()
    assert '<li class="unreached"><code>      return &#34;descending' in page
    without = Card(java_exporter(), "--no-code-coverage")
    assert without.coverage is None and without.marks() == card.marks()


@pytest.mark.costly
def test_java_fills_the_file_of_the_users_agent():
    file = Path(SCRATCH, "own.exec")
    card = Card(java_exporter(environment={"JAVA_TOOL_OPTIONS": agent(file)}))
    assert card.code == 0 and probes_of_work(file) == probes_of_work(card.out / "jacoco.exec")


@pytest.mark.costly
@pytest.mark.details
def test_java_handlers_can_be_required():
    card = Card(java_exporter(), "--require-handlers", only="steady", form="human")
    assert card.code == 1 and "\n  3 of 4 error handlers never ran\n" in card.text, card.text
    assert "example/Work.java:20 catches IOException\n" in card.text, card.text
    card = Card(java_exporter(), "--require-handlers", "--own-code", "other", only="steady")
    assert card.code == 1 and "check --own-code" in card.coverage["problem"], card.text


def coverage_py():
    return {"PYTHONPATH": str(python_packages.install("coverage"))}


def python_exporter(*options):
    command = [sys.executable, "-B", *options, str(HERE / "working_exporter.py")]
    return {"type": "stdio", "command": command, "environment": coverage_py(), **SINK}


@pytest.mark.costly
def test_python_has_the_lines_of_coverage_py():
    card, source = Card(python_exporter(), "--code-coverage"), HERE / "varied_statements.py"
    tool = [sys.executable, "-B", "-m", "coverage"]
    where = {"variables": coverage_py()}
    commands.must(*tool, "run", source, **where)
    (expected,) = json.loads(commands.must(*tool, "json", "-qo", "-", **where))["files"].values()
    only_as_script = lines_with(source, "    run()")
    assert card.file(source.name)["unreached"] == expected["missing_lines"] + only_as_script
    assert card.file(source.name)["lines"] == expected["summary"]["num_statements"]
    arrivals = {line: [] for line in lines_with(source, "# unreached")}
    reached = {lines_with(source, "# reached")[0]: ["AttributeError", "ValueError"]}
    assert card.arrivals() == arrivals | reached
    assert len(card.file("working_exporter.py")["unreached"]) <= 1, card.coverage
    without = Card(python_exporter())
    assert without.coverage is None and without.marks() == card.marks()


def test_python_counts_only_the_named_code():
    own = ["--own-code", HERE / "working_exporter.py", "--require-handlers"]
    card = Card(python_exporter(), *own, only="steady")
    assert card.code == 0 and len(card.coverage["files"]) == 1, card.text
    card = Card(python_exporter(), "--own-code", HERE / "missing")
    assert card.code == 2 and "--own-code: " in card.text, card.text


def test_python_can_still_spawn_processes():
    script = Path.cwd() / "spawning.py"
    script.write_text(f"""import multiprocessing, os, runpy, sys
def work(): pass
if __name__ == "__main__":
    child = multiprocessing.get_context("spawn").Process(target=work)
    child.start()
    child.join()
    assert child.exitcode == 0
    sys.path.insert(0, {str(HERE)!r})
    runpy.run_path({str(HERE / "working_exporter.py")!r}, run_name="__main__")
""")
    exporter = python_exporter() | {"command": [sys.executable, "-B", str(script)]}
    card = Card(exporter, "--code-coverage", only="steady")
    assert card.code == 0 and card.file("spawning.py"), card.text


def test_python_without_the_hook_is_not_measured():
    card = Card(python_exporter("-S"), "--require-handlers", only="steady")
    assert card.code == 1 and "without -S" in card.coverage["problem"], card.text


def test_c_is_measured_in_and_outside_the_simulator():
    source, library = ROOT / "exporters/template/exporter.c", Path.cwd() / "a.so"
    include = f"-I{ROOT}/engine/include"
    commands.must(toolchain.CLANG, "-shared", "-fPIC", include, *PROFILE, source, "-o", library)
    found = []
    for keys in ({}, {"isolate": "process"}):
        card = Card({"path": str(library), **keys}, "--code-coverage")
        assert card.code == 0 and card.coverage["handlers"] is None, card.text
        found.append(card.file("exporter.c"))
    assert found[0] == found[1] and 0 < len(found[0]["unreached"]) < found[0]["lines"] / 2, found
