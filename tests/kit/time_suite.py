"""Exporters that block during an outage, read their own clocks, or keep every record."""

import functools
import json
import shlex
import shutil
import sys
import unittest
from pathlib import Path

import commands
import pytest
import python_targets
from bench import ROOT, SCRATCH, VERDICT_ONLY, short_scenario
from python_targets import sink_servers

# isort: split
from java_tools import host, javac  # type: ignore

HERE = ROOT / "tests/kit/time"
BLOCKING = str(ROOT / "tests/kit/blocking_program.py")
FILE = "${run.folder}/records"
NO_JUMPS = {"WAGGLE_CLOCK_JUMPS": "off"}
JOBS = {"types": ["JOB"]}
SHORT_OUTAGES = ("sink-flaps", "open-fails", "close-with-sink-down")


@functools.cache
def java():
    javac(host(), SCRATCH / "patient", HERE / "Patient.java")
    return {"className": "patient.Patient", "classPath": [str(SCRATCH / "patient")]}


def python(options="-B"):
    return {"type": "stdio", "command": [sys.executable, options, BLOCKING]}


def in_files(**args):
    return {"args": {"file": FILE, **args}, "sink": {"contents": f'cat "{FILE}"'}}


def in_redis(**args):
    server = sink_servers.redis()
    queries = {"contents": ["SMEMBERS", "records"], "clear": ["FLUSHALL"]}
    sink = {key: shlex.join([*server.client, *words]) for key, words in queries.items()}
    address = {"host": "${sink.host}", "port": "${sink.port}"}
    return {"args": address | args, "sink": sink | {"proxy": server.address}}


class Card(unittest.TestCase):
    def mark(self, code, name, target, *words):
        if isinstance(target, dict):
            target = short_scenario(json.dumps(target)[1:-1])
        words = ["--only", name, "--out", "out", "-j1", *VERDICT_ONLY, *words]
        card = commands.report("test", target, *words, code=code)
        return next(one for one in card["situations"] if one["name"] == name)

    def loses_records(self, name, **args):
        """Repeats a case of the last card with other args."""
        words = [f"out/{name}.yaml", "--seed", 1, "--args", json.dumps(args)]
        (violation, *_) = commands.report("run", *words, code=1)["runs"][0]["violations"]
        self.assertEqual((violation["invariant"], violation["blame"]), ("ack-soundness", "plugin"))


class PythonClocks(unittest.TestCase):
    def advances(self, *words, **environment):
        """How many virtual hours each of its own clocks, and of a library's, has moved."""
        readings = Path.cwd() / "readings"
        command = [sys.executable, "-B", *words, str(readings)]
        keys = {"command": command, "environment": environment}
        pause = "faults: [{ at: 2s, fault: broker.pause, target: all, for: 2h }]\nverify: brief"
        unseen = "\ntolerate: [{ untested: unchecked-output, reason: it only reads clocks }]"
        path = short_scenario("type: stdio, " + json.dumps(keys)[1:-1], pause + unseen)
        commands.waggle("run", path, "--seed", 1)
        first, *_, last = map(json.loads, readings.read_text().splitlines())
        self.assertEqual(round((last[0] - first[0]) / 3600), 2)
        return [{round((last[i][key] - first[i][key]) / 3600) for key in last[i]} for i in (1, 2)]

    @pytest.mark.slow
    def test_all_its_clocks_follow_virtual_time(self):
        self.assertEqual(self.advances(str(HERE / "reads_clocks.py")), [{2}, {2}])

    @pytest.mark.slow
    def test_without_jumps_only_its_own_do(self):
        self.assertEqual(self.advances(str(HERE / "reads_clocks.py"), **NO_JUMPS), [{2}, {0}])

    @pytest.mark.slow
    def test_an_installed_package_is_its_own_with_m(self):
        package = Path.cwd() / "site-packages/mine"
        package.mkdir(parents=True)
        shutil.copy(HERE / "reads_clocks.py", package)
        (package / "__main__.py").write_text("from .reads_clocks import main\nmain()\n")
        variables = {"PYTHONPATH": str(package.parent), **NO_JUMPS}
        self.assertEqual(self.advances("-m", "mine", **variables), [{2}, {0}])

    @pytest.mark.slow
    def test_they_can_stay_real_and_another_sitecustomize_runs(self):
        Path("sitecustomize.py").write_text("open('customized', 'w').close()\n")
        variables = {"WAGGLE_OWN_PACKAGES": "", "PYTHONPATH": str(Path.cwd()), **NO_JUMPS}
        self.assertEqual(self.advances(str(HERE / "reads_clocks.py"), **variables), [{0}, {0}])
        self.assertTrue(Path("customized").exists())


@pytest.mark.slow
class LateOutages(Card):
    def test_real_clocks_are_not_tested(self):
        unhooked = python("-BS")
        after_a_helper = f"{shlex.quote(sys.executable)} -c pass; {shlex.join(unhooked['command'])}"
        for keys in (unhooked, unhooked | {"command": ["sh", "-c", after_a_helper]}):
            mark = self.mark(4, "late-outages", keys | {"args": {"attempts": 1000, **JOBS}})
            self.assertIn("do not follow virtual time", mark["happened"])

    @pytest.mark.campaign  # another client; CI has the row `late-outages` of the table
    @pytest.mark.details
    def test_a_client_with_timeouts_behind_the_proxy(self):
        self.mark(0, "late-outages", python_targets.redis(Path.cwd()))


@pytest.mark.slow
class Blocking(Card):
    def passes(self, target, *names):
        words = ["--only", ",".join(names), "--require-complete", "--out", "out", "-j1"]
        path = short_scenario(json.dumps(target)[1:-1])
        card = commands.report("test", path, *words, *VERDICT_ONLY)
        self.assertEqual([one["verdict"] for one in card["situations"]], ["passed"] * len(names))

    def java_must_outlast_long_and_late_outages(self, sink, *others):
        self.passes(java() | sink(onlyJobs=True), "sink-down-for-long", "late-outages", *others)
        self.loses_records("sink-down-for-long", defect="FEW_ATTEMPTS")
        for defect in ("BUDGET_FROM_OPEN", "BUDGET_NEVER_RESETS"):
            self.loses_records("late-outages", defect=defect)

    @pytest.mark.costly
    def test_java(self):
        self.java_must_outlast_long_and_late_outages(in_files, *SHORT_OUTAGES)

    @pytest.mark.campaign  # another sink; CI has test_java
    @pytest.mark.details
    def test_java_behind_the_proxy(self):
        self.java_must_outlast_long_and_late_outages(in_redis)

    @pytest.mark.costly
    def test_only_close_must_return_during_an_outage(self):
        self.passes(python() | in_redis(attempts=10**6, **JOBS), *SHORT_OUTAGES)
        target = java() | in_redis(defect="CLOSE_BLOCKS", onlyJobs=True)
        target["sink"]["stallLimit"] = "2s"
        mark = self.mark(1, "close-with-sink-down", target)
        self.assertIn("had not returned from close", mark["happened"])

    def test_a_program_behind_the_proxy(self):
        self.mark(0, "sink-down-for-long", python() | in_redis(attempts=1300, pause=0.1, **JOBS))
        self.loses_records("sink-down-for-long", attempts=1000)


@pytest.mark.slow
class Memory(Card):
    def growth(self, code, target, backlog=3000):
        return self.mark(code, "memory-growth", target, "--max-backlog", backlog)

    def leak(self, target):
        """One run with the load that a card needs to prove a leak."""
        more = "leaks: check\nmaxBacklog: 1000\nverify: brief"
        path = Path.cwd() / short_scenario(json.dumps(target)[1:-1], more)
        path.write_text(path.read_text().replace("rate: 2/s, until: 10s", "rate: 4/s, until: 1m"))
        run = commands.run_result(path, code=1)
        self.assertEqual(run["violations"][0]["reason"], "memory-grows")
        return run["violations"][0]["message"]

    @pytest.mark.costly
    def test_java(self):
        self.assertIn("live heap", self.growth(0, java() | in_files(keeps=1000), 1000)["happened"])
        message = self.leak(java() | in_files(keeps=10**9))
        self.assertRegex(message, r"keeps about \d\d bytes for each record")

    @pytest.mark.costly
    def test_a_leak_in_python_is_replayed(self):
        keys = python() | {"args": {"attempts": 1, "keeps": 10**9}}
        path = Path.cwd() / short_scenario(json.dumps(keys)[1:-1], "leaks: check\nmaxBacklog: 1000")
        path.write_text(path.read_text().replace("rate: 2/s", "rate: 10/s"))
        run = commands.run_result(path, code=1)
        self.assertEqual(run["violations"][0]["reason"], "memory-grows")
        self.assertIn(run["hash"], commands.waggle(*shlex.split(run["replay"])[1:], code=1).stdout)

    def test_a_short_run_says_that_it_could_not_check(self):
        keys = python() | {"args": {"attempts": 1}}
        path = short_scenario(json.dumps(keys)[1:-1], "leaks: check\nverify: brief")
        run = commands.run_result(path, code=4)
        self.assertIn("not measured over enough records", json.dumps(run["not_checked"]))

    @pytest.mark.costly
    def test_resident_memory_can_pass_but_proves_no_leak(self):
        for code, keeps in ((0, 0), (4, 10**9)):
            target = python("-BS") | {"args": {"attempts": 1, "keeps": keeps}}
            mark = self.growth(code, target, 1500)
            self.assertIn("its resident memory", mark["happened"])
        self.assertRegex(mark["happened"], r"still grew by \d{3,4} bytes per record")

    def template(self, language, source, line, leak):
        tool, command = ("go", ["./exporter"]) if language == "go" else ("node", ["node", source])
        if shutil.which(tool) is None:
            self.skipTest(f"tool: {tool} is missing")
        shutil.copytree(ROOT / "exporters/template" / language, Path.cwd(), dirs_exist_ok=True)
        build = "go build" if tool == "go" else "true"
        commands.shell(build)
        target = {"type": "stdio", "command": command, "args": {"batch": 20}}
        # In so short a run, compiled code would look like a leak if the template counted it.
        self.assertIn("live heap", self.growth(0, target, 1000)["happened"])
        Path(source).write_text(Path(source).read_text().replace(line, leak))
        commands.shell(build)
        self.assertIn("live heap", self.leak(target))

    def test_the_javascript_template_measures_its_heap(self):
        line = "this.line = line;"
        leak = f"{line} (globalThis.all ??= []).push(JSON.parse(line));"
        self.template("javascript", "exporter.mjs", line, leak)

    @pytest.mark.costly
    def test_the_go_template_measures_its_heap(self):
        line = "func (c *call) act(action object) {"
        leak = f"var all []object\n{line} all = append(all, action);"
        self.template("go", "exporter.go", line, leak)
