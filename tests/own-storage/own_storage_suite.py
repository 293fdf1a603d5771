"""Exporters with storage of their own: a correct one passes, one that acknowledges before it stores
does not, whether it keeps files, writes to a server or to SQLite; and what a run does outside it
does once.
"""

import http.server
import json
import re
import tempfile
import threading
from pathlib import Path
from typing import Any

import built
import pytest
import sqlite_template
from commands import execute, report, waggle, write_scenario

SCENARIO = """
workload: [{{ process: one-task, rate: 2/s, until: 12s }}]
verify: brief
exporters: [{{ id: mine, path: {path}, args: {args}, {more} }}]
faults: [{{ at: 10s, fault: broker.kill, target: {{ leaderOf: 1 }}, for: 5s }}]
"""
FOLDER = '{ folder: "${run.folder}" }'
LIST_FOLDER = "sink: { contents: 'ls \"${run.folder}\"' }"
LIST_SQLITE = f"sink: {{ contents: '{sqlite_template.CONTENTS}' }}"

exporter = str(built.file("tests/own-storage/libown_storage_exporter.so"))
jobs_only = str(built.file("tests/own-storage/libown_storage_jobs_only.so"))


class Server:
    """Keeps every line that is posted to it, on a port of its own."""

    def __init__(self) -> None:
        self.lines: list[str] = []
        keeper = self

        class Handler(http.server.BaseHTTPRequestHandler):
            def answer(self, text: str) -> None:
                self.send_response(200)
                self.end_headers()
                self.wfile.write(text.encode())

            def do_POST(self) -> None:
                body = self.rfile.read(int(self.headers["Content-Length"])).decode()
                keeper.lines += body.splitlines()
                self.answer("")

            def do_GET(self) -> None:
                self.answer("".join(f"{line}\n" for line in keeper.lines))

            def log_message(self, *_: object) -> None:
                pass

        self.server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Handler)
        self.port = self.server.server_port
        threading.Thread(target=self.server.serve_forever, daemon=True).start()

    def more(self) -> str:
        return f"sink: {{ contents: 'curl --silent --fail http://127.0.0.1:{self.port}/records' }}"

    def stop(self) -> None:
        self.server.shutdown()
        self.server.server_close()


class Run:
    """The result of `waggle run`, and what is left of it."""

    def __init__(self, args: str, more: str, path: str = exporter, *options: str) -> None:
        folder = Path(tempfile.mkdtemp(dir=Path.cwd()))
        text = SCENARIO.format(path=path, args=args, more=more)
        self.scenario, self.out = write_scenario(text, folder / "own.yaml"), folder / "out"
        usual = ["--seed", 7, "--out", self.out, "--quiet", "--format", "json"]
        done = waggle("run", self.scenario, *usual, *options, code=None)
        self.code, self.errors = done.returncode, done.stderr
        self.result: dict[str, Any] = json.loads(done.stdout)["runs"][0] if done.stdout else {}
        self.left = self.out / "runs" / "own" / "7"

    def verdict(self) -> str:
        return str(self.result.get("verdict", self.errors))

    def found(self) -> set[tuple[str, str]]:
        return {(one["invariant"], one["blame"]) for one in self.result["violations"]}

    def row(self) -> dict[str, Any]:
        row: dict[str, Any] = self.result["duplicates"][0]
        return row


@pytest.mark.slow
def test_a_correct_exporter_of_files_passes() -> None:
    run = Run(FOLDER, LIST_FOLDER)
    assert run.verdict() == "passed", run.result
    assert run.row()["sink"] == "contents", run.row()
    assert run.row()["stored"] == run.row()["accepted"], run.row()
    assert not run.left.exists(), list(run.left.iterdir())


@pytest.mark.slow
def test_blank_lines_in_contents_are_ignored() -> None:
    command = r'echo; ls "${run.folder}" | sed G; printf " \t\r\n "'
    run = Run(FOLDER, f"sink: {{ contents: '{command}' }}")
    assert run.verdict() == "passed", run.result
    assert run.row()["stored"] == run.row()["accepted"] > 0, run.row()


@pytest.mark.slow
def test_files_are_kept_when_asked_for() -> None:
    run = Run(FOLDER, LIST_FOLDER, exporter, "--keep-storage")
    assert len(list((run.left / "storage").iterdir())) == run.row()["stored"]


@pytest.mark.slow
def test_without_contents_its_sink_is_not_seen() -> None:
    run = Run(FOLDER, "isolate: process")
    assert run.verdict() == "passed" and run.row()["sink"] == "not seen", run.result


def test_it_may_live_in_the_simulator() -> None:
    run = Run(FOLDER, "isolate: none")
    assert run.verdict() == "passed" and run.row()["sink"] == "not seen", run.result


@pytest.mark.slow
def test_who_acknowledges_before_he_stores_is_found_out() -> None:
    run = Run('{ folder: "${run.folder}", early: true }', LIST_FOLDER)
    assert run.found() == {("ack-soundness", "plugin")}, run.result
    assert (run.left / "storage").exists() and (run.left / "timeline.ndjson").exists()


@pytest.mark.slow
def test_a_server_is_asked_and_counts_repeats() -> None:
    server = Server()
    run = Run(f"{{ port: {server.port} }}", server.more())
    server.stop()
    assert run.verdict() == "passed", run.result
    assert run.row()["stored"] == len(server.lines), (run.row(), len(server.lines))
    assert run.row()["stored_again"] == len(server.lines) - len(set(server.lines)) > 0, run.row()


@pytest.mark.slow
def test_nothing_is_done_twice_outside() -> None:
    server = Server()
    run = Run(f"{{ port: {server.port}, early: true }}", server.more())
    server.stop()
    assert run.verdict() == "failed", run.result
    assert run.row()["stored"] == len(server.lines), "the run that was recorded has posted again"
    replay, answers = ["replay", run.scenario, "--seed"], ["--answers", run.left / "answers.bin"]
    assert "--answers" in waggle(*replay, 7, code=2).stderr
    again = report(*replay, 7, *answers, code=1)["runs"][0]
    assert again["hash"] == run.result["hash"]
    assert again["replay"].endswith(f" --answers {answers[1]}"), again
    other = report(*replay, 8, *answers, code=2)["runs"][0]
    assert other["error"].endswith("recorded with a different seed"), other


def test_a_crash_is_the_exporters() -> None:
    run = Run('{ folder: "${run.folder}", crashes: true }', "isolate: process")
    assert run.found() == {("plugin-crash", "plugin")}, run.result
    assert "position 100" in run.result["violations"][0]["message"], run.result
    printed = (run.left / "exporters.txt").read_text()
    assert printed.startswith("about to crash\n") and "#0 " in printed, printed


@pytest.mark.details
def test_the_line_to_repeat_it_can_be_pasted() -> None:
    run = Run('{ folder: "${run.folder}", crashes: true }', "isolate: process")
    out = Path("with a space").resolve()
    said = waggle("run", run.scenario, "--seed", 7, "--quiet", "--out", out, code=1).stdout
    line = re.search(r"^  repeat +(.*)$", said, re.MULTILINE)
    assert line is not None, said
    again = execute("sh", "-c", line[1], code=1)
    assert f"  {line[1]}\n" in again.stdout, again


@pytest.mark.slow
def test_who_blocks_is_given_up() -> None:
    args = '{ folder: "${run.folder}", blocks: true }'
    run = Run(args, "isolate: process", exporter, "--run-timeout", "5s")
    assert run.found() == {("plugin-hang", "plugin")}, run.result


@pytest.mark.slow
def test_wrong_contents_are_refused() -> None:
    cases = {
        "echo 1 2; echo 1 two": "line 2 of its output is not `partition position`: 1 two",
        "echo; echo 9 1": (
            "line 2 of its output names a partition that the cluster does not have: 9 1"
        ),
        "echo no database >/dev/stderr; exit 3": "ended with code 3: no database",
    }
    for command, complaint in cases.items():
        run = Run(FOLDER, f"sink: {{ contents: '{command}' }}")
        assert run.code == 2 and complaint in run.result["error"], (run.code, run.result)
        assert run.result["replay"] == f"waggle run {run.scenario} --seed 7", run.result


@pytest.mark.slow
def test_a_command_that_does_not_end_is_given_up() -> None:
    """The limit is fixed. This command is not run at the start, so that only one call waits."""
    run = Run(FOLDER, "sink: { contents: 'sleep 60; ls \"${run.folder}\"/' }")
    assert run.code == 2 and "has not ended within 20 s" in run.result["error"], run.result


@pytest.mark.slow
def test_a_storage_that_was_not_empty_is_noticed() -> None:
    run = Run(FOLDER, "sink: { contents: 'ls \"${run.folder}\"; echo 1 99999999' }")
    assert run.code == 2 and "is not empty at the start" in run.result["error"], run.result
    # A file in the run's folder is not listed at the start, so the checker finds the stray record.
    run = Run(FOLDER, "sink: { contents: 'ls \"${run.folder}\"/; echo 1 99999999' }")
    assert run.found() == {("ack-soundness", "configuration")}, run.result


def test_records_that_an_exporter_skips_are_not_missed() -> None:
    for more in ("isolate: none", "isolate: process"):
        run = Run("{}", more, jobs_only)
        assert run.verdict() == "passed" and run.row()["sink"] == "simulated", run.result


@pytest.mark.slow
def test_records_passed_over_in_silence_are() -> None:
    run = Run("{ silent: true }", "isolate: none", jobs_only)
    assert ("ack-soundness", "plugin") in run.found(), run.result


def test_what_is_lost_behind_a_skipped_record_is_named() -> None:
    run = Run("{ hasty: true }", "isolate: none", jobs_only)
    waited = re.search(r"^waited: (\d+)$", run.errors, re.MULTILINE)
    assert waited is not None and ("ack-soundness", "plugin") in run.found(), run.result
    first = run.result["violations"][0]["message"]
    assert f"while record {waited.group(1)} was not durable" in first, (first, waited.group(0))


@pytest.mark.slow
def test_sqlite_passes_and_is_found_out() -> None:
    args = json.dumps(sqlite_template.args(50))
    good = Run(args, LIST_SQLITE, sqlite_template.plugin())
    assert good.verdict() == "passed", good.result
    assert good.row()["stored"] == good.row()["accepted"], good.row()
    bad = Run(args, LIST_SQLITE, sqlite_template.plugin(sqlite_template.ACKNOWLEDGES_EARLY))
    assert bad.found() == {("ack-soundness", "plugin")}, bad.result
