"""The exporters of shared/data/exporter-bugs and shared/data/java get their right results.

They repeat rows of table/cases.tsv with other exporters and clients."""

import functools
import json
import shutil
import subprocess
import sys
import unittest
from pathlib import Path

import cases
import commands
import pytest
from bench import DATA, SCRATCH, VERDICT_ONLY

# isort: split
import sink_servers
from java_tools import fetch, host, jdk  # type: ignore

pytestmark = [pytest.mark.campaign, pytest.mark.details]

COUNTS = 'sqlite3 "${run.folder}/sink.db" "SELECT * FROM counts"'
DEFECTS = {
    "cleared-before-commit": ("each-file-error", "ack-soundness"),
    "counts-twice": ("re-delivery", "sink-state"),
    "partial-bulk": ("items-busy", "ack-soundness"),
    "wrong-charset": ("content", "sink-content"),
    "unbounded-buffer": ("long-outage", "plugin-contract"),
}


class Examples(unittest.TestCase):
    def mark(self, code, name, *words):
        card = commands.report("test", "--only", name, *VERDICT_ONLY, *words, code=code)
        return next(one for one in card["situations"] if one["name"] == name)


@cases.with_data("exporter-bugs")
class Python(Examples):
    def copy_of(self, name, fixed):
        shutil.copytree(DATA / "exporter-bugs", Path.cwd(), dirs_exist_ok=True)
        # Their shared HTTP client has no timeout, which the card rightly reports as a defect.
        client = Path.cwd() / "posting.py"
        client.write_text(client.read_text().replace('"/")[2])', '"/")[2], timeout=2)'))
        path = Path.cwd() / f"{name}.yaml"
        text = path.read_text().replace("[python3,", f"[{sys.executable},")
        if name == "counts-twice":
            text = text.replace("      contents:", f"      state: {COUNTS}\n      contents:")
        path.write_text(text.replace("mended: false", f"mended: {json.dumps(fixed)}"))
        return path

    def test_each_defect_is_found(self):
        for name, (case, invariant) in DEFECTS.items():
            with self.subTest(name):
                mark = self.mark(1, case, self.copy_of(name, False))
                self.assertIn(f"{invariant} (blame: plugin)", mark["happened"])

    def test_each_fixed_exporter_passes_that_case_and_the_card(self):
        """One with HTTP runs the whole card; storage_card_suite.py does so with SQLite."""
        for name, (case, _) in DEFECTS.items():
            with self.subTest(name):
                path = self.copy_of(name, True)
                self.assertNotEqual(self.mark(0, case, path)["verdict"], "skipped")
                commands.waggle("test", path, *["--quick"] * (name != "partial-bulk"))


def guard_timer(source):
    """The example's timer lets a failed sync escape, which the card reports for every habit."""
    unguarded = "private void tick() {\n    flush();"
    guarded = "private void tick() {\n    try { flush(); } catch (UncheckedIOException later) { }"
    text = source.read_text()
    source.chmod(0o644)
    source.write_text(text.replace(unguarded, guarded))


@functools.cache
def jar():
    host()
    project = shutil.copytree(DATA / "java", SCRATCH / "java")
    guard_timer(project / "src/main/java/example/FileExporter.java")
    # Only the compiler comes from that JDK: Maven's usual Java has the machine's certificates.
    compiler = ["-Dmaven.compiler.fork", f"-Dmaven.compiler.executable={jdk()}/bin/javac"]
    build = ["mvn", "--batch-mode", "--quiet", "-Dmaven.test.skip", *compiler, "package"]
    subprocess.run(build, cwd=project, check=True, capture_output=True)
    return project / "target/exporters.jar"


@functools.cache
def database():
    server = sink_servers.postgres("cluster_name=examples")  # the usual one has another `records`
    server.query(
        "CREATE TABLE records (run text, part int, pos bigint, body text, "
        "PRIMARY KEY (run, part, pos))"
    )
    return server


def files(habit):
    args = json.dumps({"folder": "${run.folder}", "habit": habit})
    listing = 'cat "${run.folder}/records"'
    return jar(), "--class", "example.FileExporter", "--args", args, "--contents", listing


def jdbc(bug, run="${run.id}"):
    url = "jdbc:postgresql://${sink.host}:${sink.port}/postgres?user=postgres"
    listing = " ".join(json.dumps(word) for word in database().client)
    listing += f" \"SELECT part, pos FROM records WHERE run = '{run}'\""
    words = ["--args", json.dumps({"url": url, "run": run, "bug": bug}), "--contents", listing]
    return jar(), "--class", "example.JdbcExporter", "--proxy", database().address, *words


@cases.with_data("java")
class Java(Examples):
    def check(self, target, rows):
        """A row without a text passes; another one fails and shows its text."""
        for setting, name, text in rows:
            with self.subTest(setting=setting, case=name):
                mark = self.mark(1 if text else 0, name, *target(setting))
                self.assertEqual(mark["verdict"], "failed" if text else "passed")
                self.assertIn(text, mark["happened"])

    def http(self, args):
        text = (DATA / "java/http.yaml").read_text().replace("target/exporters.jar", str(jar()))
        Path("http.yaml").write_text(text.replace("bug: NONE", args))
        return ["http.yaml"]

    def test_files(self):
        rows = [(habit, "steady", "") for habit in ("NONE", "JACKSON", "SELECTS_IN_EXPORT")]
        rows += [("NONE", name, "") for name in ("leaks", "power-loss", "close-without-open")]
        rows += [
            ("NO_TIMER", "quiet-log", "liveness"),
            ("CLOSE_NEEDS_OPEN", "close-without-open", "NullPointerException"),
            ("LEAKS_THREAD", "leaks", "never-stopped"),
            ("NO_SYNC", "power-loss", "ack-soundness"),
            ("WRONG_CONTENT", "steady", "ELEMENT_TERMINATED"),
        ]
        self.check(files, rows)
        counter = ["--state", 'cat "${run.folder}/completed"']
        mark = self.mark(1, "re-delivery", *files("COUNTS_TWICE"), *counter)
        self.assertEqual(mark["invariant"], "sink-state")

    def test_files_under_the_versions(self):
        for habit in ("INTENT_FILTER", "NEW_GETTER", "NEW_VALUE_TYPE"):
            with self.subTest(habit):
                mark = self.mark(0, "steady", *files(habit), "--zeebe-version", "8.8")
                self.assertEqual(mark["verdict"], "passed")
        happened = self.mark(1, "steady", *files("NEW_GETTER"))["happened"]
        self.assertIn("(blame: configuration)", happened)
        self.assertIn("exporter API 8.6 has no ProcessInstanceRecordValue.getElement", happened)
        refused = commands.waggle("test", *files("NEW_VALUE_TYPE"), code=2)
        self.assertIn("exporter API 8.6 has no ValueType.RESOURCE", refused.stderr)

    def test_a_provided_library_is_named_in_the_class_path(self):
        refused = commands.waggle("test", *files("PROVIDED_LIBRARY"), code=2)
        self.assertRegex(refused.stderr, "JavaTimeModule .* to classPath")
        library = ["--class-path", f"{fetch('java-time')}/*"]
        mark = self.mark(0, "steady", *files("PROVIDED_LIBRARY"), *library)
        self.assertEqual(mark["verdict"], "passed")

    def test_http(self):
        rows = [
            ("bug: IGNORES_STATUS", "service-errors", "ack-soundness"),
            ("bug: NO_TIMEOUT", "service-silent", "timeout"),
            ("bug: KEEPS_RECORD", "steady", "copyOf()"),
            ("bug: DROPS_ON_429", "service-busy", "ack-soundness"),
            ("envelope: true", "steady", ""),
            ("bug: NONE", "huge-record", ""),
            ("bug: NONE", "leaks", ""),
        ]
        self.check(self.http, rows)

    def test_jdbc(self):
        rows = [("NONE", name, "") for name in ("sink-down", "kill-at-acknowledge")]
        rows += [
            ("ACKS_EARLY", "kill", "ack-soundness"),
            ("DROPS_FAILED_BATCH", "sink-down", "ack-soundness"),
            ("NEVER_RECONNECTS", "sink-down", "liveness"),
            ("ACKS_BEFORE_COMMIT", "kill-at-acknowledge", "ack-soundness"),
            ("JSONB", "odd-texts", "liveness"),
        ]
        self.check(jdbc, rows)

    def test_a_fixed_table_needs_a_command_that_empties_it(self):
        empty = " ".join(json.dumps(word) for word in database().client) + " 'TRUNCATE records'"
        self.assertEqual(
            self.mark(0, "kill", *jdbc("NONE", "x"), "--clear", empty)["verdict"], "passed"
        )

    def test_a_client_without_a_timeout_fails(self):
        self.assertIn("no timeout seen", self.mark(1, "each-half-open", *jdbc("NONE"))["happened"])
