"""`waggle fuzz` with libFuzzer, on the plugins in tests/native. Each search is bounded by a number
of inputs, with a fixed seed."""

import functools
import http.server
import json
import os
import shutil
import signal
import socket
import sqlite3
import subprocess
import tempfile
import threading
import time
import unittest
from pathlib import Path
from xml.etree import ElementTree

import commands
import pytest
import toolchain
from bench import ROOT, SCRATCH, WAGGLE, built, need_leak_sanitizer, short_scenario

pytestmark = pytest.mark.slow

NATIVE = ROOT / "tests/native"
SQLITE = ("--database", "sqlite", "--args", 'path: "${sink.database}"')
SCHEMA = ("--schema", NATIVE / "with_libpq.sql")
POSTGRESQL = ("--database", "postgresql", *SCHEMA, "--args", 'url: "${sink.url}"')
FILES = ("--args", 'folder: "${run.folder}"', "--contents", "cat ${run.folder}/*.ndjson")
JOB = 'record {"valueType":"JOB","intent":"CREATED","value":{"type":"only-in-this-input"}}\n'
LIBRARIES = {"ledger.c": "sqlite3", "with_libpq.c": "libpq", "with_libcurl.c": "libcurl"}


def output_of(*command):
    return commands.must(*command).split()


@functools.cache
def instrumented(source, bug="none", *more):
    """With the flags of `pkg-config waggle-fuzz`."""
    (builtins,) = output_of(toolchain.CLANG, "--rtlib=compiler-rt", "-print-libgcc-file-name")
    libfuzzer = builtins.replace("clang_rt.builtins", "clang_rt.fuzzer_no_main")
    plugin = Path(tempfile.mkdtemp(prefix="a b", dir=SCRATCH)) / "libmine.so"
    flags = ["-fsanitize=fuzzer-no-link,address,undefined", "-fno-sanitize-recover=all", "-g", "-w"]
    flags += ["-fno-omit-frame-pointer", "-shared-libasan", f"-Wl,-rpath,{Path(builtins).parent}"]
    flags += ["-Wl,-u,LLVMFuzzerRunDriver", libfuzzer, "-lstdc++", "-lm", f"-DBUG={bug}", *more]
    libraries = {"jansson", LIBRARIES.get(source, "jansson")}
    flags += output_of("pkg-config", "--cflags", "--libs", *libraries)
    command = [toolchain.CLANG, "-fPIC", "-shared", f"-I{ROOT}/engine/include", NATIVE / source]
    commands.must(*command, *flags, "-o", plugin)
    return plugin


def place_of(source, bug):
    lines = (NATIVE / source).read_text().splitlines()
    return {f"{source}:{n}" for n, line in enumerate(lines, 1) if f"/* {bug} */" in line}


IMPOSSIBLE = """apiVersion: waggle/v1alpha1
name: impossible
workload: [{ process: one-task, rate: 1/s, until: 2s }]
exporters: [{ id: mine, type: recorder }]
expect: [{ that: figure, name: committed, max: 1 }]
"""


class Guided(unittest.TestCase):
    def fuzz(self, code, inputs, *words, shrink="off"):
        limits = ("--runs", inputs, "--time-budget", "25m", "-j", 1, "--shrink", shrink)
        return commands.report("fuzz", *words, *limits, "--out", "out", code=code)

    def passes(self, inputs, *words):
        result = self.fuzz(0, inputs, *words)
        self.assertGreater(result["libfuzzer_runs"], inputs * 0.9)
        self.assertGreater(result["inputs_with_failures"], inputs / 8)
        self.assertGreater(result["coverage"]["reached_lines"], result["coverage"]["lines"] * 0.7)
        return result

    def expect_line(self, result, source, bug, error):
        evidence = result["finding"]["evidence"]
        self.assertIn(error, evidence["error"])
        self.assertIn(evidence["place"].split(",")[0], place_of(source, bug))

    def finds(self, inputs, source, bug, error, *words):
        result = self.fuzz(1, inputs, instrumented(source, bug), *words)
        self.expect_line(result, source, bug, error)
        return result


class WithSqlite(Guided):
    def of_jobs(self, bug):
        """For the tests that depend on no record's values."""
        return instrumented("ledger.c", bug, "-DONLY_JOBS")

    def test_a_correct_plugin_is_guided_and_passes(self):
        plugin = instrumented("ledger.c")
        self.assertEqual(commands.report("plugin", "info", plugin, *SQLITE)["fuzzer"], "libFuzzer")
        result = self.passes(80, plugin, *SQLITE)
        self.assertLess(result["screened_runs"], result["libfuzzer_runs"])

    def test_a_plugin_that_misses_its_database_is_not_fuzzed(self):
        words = ("--database", "sqlite", "--args", 'misnamed: "${sink.database}"')
        result = self.fuzz(None, 300, self.of_jobs("none"), *words)
        self.assertNotEqual(result["summary"]["verdict"], "passed")
        self.assertEqual((result["libfuzzer_runs"], result["seeded_runs"]), (0, 1))

    def test_a_fallback_cannot_change_another_database(self):
        own = Path.cwd() / "own.db"
        sqlite3.connect(own).executescript("CREATE TABLE orders (id)").connection.close()
        before = own.read_bytes()
        os.environ["FALLBACK"] = str(own)
        Path("a.life").write_text(f"waggle-life 1\nfail down 0 2\n{JOB}")
        plugin = built(NATIVE / "with_fallback.c", "-ljansson", "-lsqlite3")
        words = ("--database", "sqlite", "--args", 'url: "${sink.database}"', "--out", "out")
        commands.waggle("fuzz", plugin, *words, "--replay", "a.life")
        self.assertEqual(own.read_bytes(), before)
        commands.waggle("fuzz", plugin, *words, "--replay", "a.life", "--writes-to", own)
        self.assertNotEqual(own.read_bytes(), before)

    def test_leak(self):
        need_leak_sanitizer()
        result = self.fuzz(1, 300, self.of_jobs("leak"), *SQLITE)
        self.expect_line(result, "ledger.c", "leak", "memory leak")

    @pytest.mark.campaign  # another bug; CI has test_leak, and replays this one in WithDefaultSink
    def test_closed(self):
        result = self.fuzz(1, 300, self.of_jobs("closed"), *SQLITE)
        self.expect_line(result, "ledger.c", "closed", "heap-use-after-free")

    @pytest.mark.campaign  # another sink; CI finds the same overflow in WithDefaultSink
    @pytest.mark.details
    def test_overflow(self):
        self.finds(20000, "ledger.c", "overflow", "stack-buffer-overflow", *SQLITE)


class WithDefaultSink(Guided):
    def ledger(self, bug):
        return instrumented("ledger.c", bug, "-DHOST_SINK")

    def test_a_crash_is_never_dismissed(self):
        result = self.fuzz(1, 300, self.ledger("borrowed"))
        self.expect_line(result, "ledger.c", "borrowed", "heap-use-after-free")

    def test_a_compared_name_is_found_minimised_repeated_and_saved(self):
        words = ("--save", "kept", "--junit", "fuzz.xml")
        result = self.fuzz(1, 20000, self.ledger("overflow"), *words, shrink="10m")
        self.expect_line(result, "ledger.c", "overflow", "stack-buffer-overflow")
        _, step = Path(result["finding"]["input"]).read_bytes().splitlines()
        self.assertIn(b'"name":"customerIban"', step)
        failure = ElementTree.parse("fuzz.xml").find(".//failure")
        self.assertIn("stack-buffer-overflow", failure.text)
        self.assertIn(
            "stack-buffer-overflow", commands.shell(result["finding"]["repeat"], code=1).stdout
        )
        fixed = built(NATIVE / "ledger.c", "-DHOST_SINK", "-ljansson", "-lsqlite3")
        self.assertIn("1 replayed input", commands.waggle("fuzz", fixed, "--replay", "kept").stdout)

    @pytest.mark.campaign  # another kind of comparison; CI has the compared name
    def test_magic_numbers_in_comparisons_are_found(self):
        result = self.fuzz(1, 20000, self.ledger("magic"))
        self.expect_line(result, "ledger.c", "magic", "stack-buffer-overflow")

    def test_an_extreme_number_is_found_soon_and_shown_alone(self):
        result = self.fuzz(1, 3000, self.ledger("extreme"), "--seed", 2, shrink="10m")
        self.expect_line(result, "ledger.c", "extreme", "signed integer overflow")
        _, step = Path(result["finding"]["input"]).read_text().splitlines()
        self.assertIn('"edited":["deadline"]', step)

    @pytest.mark.details
    def test_a_saved_finding_of_the_cluster_is_replayed_too(self):
        self.fuzz(1, 400, self.ledger("early"), "--save", "kept")
        [saved] = Path.cwd().glob("kept/*.yaml")
        for path in ("kept", saved):
            result = commands.report(
                "fuzz", self.ledger("early"), "--replay", path, "--shrink", "off", code=1
            )
            self.assertEqual(result["finding"]["invariant"], "ack-soundness")
        replay = ("fuzz", self.ledger("none"), "--replay", "kept", "--out", "kept/out")
        for _ in range(2):
            said = commands.waggle(*replay).stdout
            self.assertIn("no failure in 1 replayed input", said)
            self.assertNotRegex(said, "coverage|delivery")  # only libFuzzer's stage has them
        never = "faults: [{ after: { event: exporter.export, nth: 999999 }, fault: broker.kill }]"
        saved.write_text(IMPOSSIBLE.partition("expect")[0] + never)
        said = commands.waggle(*replay, code=4).stdout
        self.assertRegex(said, "(?s)^INCOMPLETE.*not checked.*not injected")
        saved.write_text(IMPOSSIBLE)
        self.assertIn("a saved scenario could not check", commands.waggle(*replay, code=4).stdout)

    def test_a_saved_corpus_replays_also_with_inputs_of_version_0_7(self):
        Path("kept").mkdir()
        Path("kept/first-0").write_bytes(bytes(range(256)))
        words = ("--corpus", "kept", "--runs", 160, "-j", 2)
        self.assertGreater(
            commands.report("fuzz", self.ledger("none"), *words)["libfuzzer_runs"], 150
        )
        files = sorted(Path.cwd().glob("kept/*"))
        result = commands.report("fuzz", self.ledger("none"), "--replay", "kept")
        self.assertEqual(result["libfuzzer_runs"], len(files))
        self.assertEqual(sorted(Path.cwd().glob("kept/*")), files)
        old = commands.report("fuzz", self.ledger("none"), "--replay", "kept/first-0")
        self.assertGreater(old["libfuzzer_records"], 0)

    def test_debug_stops_in_the_plugin_whatever_its_path(self):
        life = 'waggle-life 1\nfail down 0 9\nrecord {"valueType":"JOB","intent":"CREATED"}\n'
        Path("a.life").write_text(life)
        plugin = commands.write("o'brien/mine.so", self.ledger("closed").read_bytes(), 0o755)
        said = commands.waggle("fuzz", plugin, "--replay", "a.life", "--debug", code=1).stdout
        if "ptrace" in said:
            self.skipTest("platform: gdb cannot trace")
        self.assertRegex(said, r"#\d+ .* in drop_rows \(l=0x")

    def test_the_command_of_a_finding_has_the_options_that_it_may_need(self):
        Path("a.life").write_text(f"waggle-life 1\nfail down 0 9\n{JOB}")
        options = "--run-timeout 20s --leaks ignore --known-failure 'chaos sink-loss because it is'"
        line = f"'{WAGGLE}' fuzz '{self.ledger('closed')}' --replay a.life {options} --format json"
        repeat = json.loads(commands.shell(line, code=1).stdout)["finding"]["repeat"]
        self.assertIn(options, repeat)
        self.assertIn("heap-use-after-free", commands.shell(repeat, code=1).stdout)

    def test_a_crash_in_the_cluster_shows_its_error_once(self):
        os.environ.pop("WAGGLE_VERBOSE", None)
        words = ("--args", "bug: assertion", "--runs", 1, "--shrink", "off")
        said = commands.waggle("fuzz", built(NATIVE / "faults.c", "-w"), *words, code=1).stdout
        self.assertRegex(said, r"\n +error +assertion")
        self.assertNotRegex(said, r"\n +printed ")

    def test_a_pipe_with_the_number_of_a_former_file_does_not_fail(self):
        Path("a.life").write_text(f"waggle-life 1\nfail garbled 0 9\n{JOB}")
        plugin = built(NATIVE / "with_pipe.c", "-ljansson")
        target = short_scenario(f"path: '{plugin}', args: {{ url: '${{run.folder}}' }}")
        result = commands.report("fuzz", target, "--replay", "a.life")
        self.assertEqual(result["inputs_with_failures"], 1)

    def test_a_plugin_without_sanitizers_replays_a_leak_with_its_line(self):
        need_leak_sanitizer()
        life = 'waggle-life 1\nfail down 0 1\nrecord {"valueType":"JOB","intent":"CREATED"}\n'
        Path("a.life").write_text(life)
        plain = built(NATIVE / "ledger.c", "-DHOST_SINK", "-DBUG=leak", "-ljansson", "-lsqlite3")
        target = short_scenario(f"path: '{plain}', isolate: process")
        result = commands.report("fuzz", target, "--replay", "a.life", code=1)
        self.expect_line(result, "ledger.c", "leak", "memory leak")

    def test_leaks_are_checked_beside_the_runtime_of_clang_for_undefined_behaviour(self):
        need_leak_sanitizer()
        Path("a.life").write_text(f"waggle-life 1\nfail down 0 1\n{JOB}")
        flags = ["-g", "-fPIC", "-shared", "-fsanitize=undefined", f"-I{ROOT}/engine/include"]
        flags += ["-DHOST_SINK", "-DBUG=leak", "-ljansson", "-lsqlite3"]
        commands.execute(toolchain.CLANG, NATIVE / "ledger.c", *flags, "-o", "mine.so", code=0)
        target = short_scenario("path: mine.so, isolate: process")
        result = commands.report("fuzz", target, "--replay", "a.life", code=1)
        self.expect_line(result, "ledger.c", "leak", "memory leak")

    def test_no_folder_is_left_when_the_terminal_is_closed(self):
        temporary = Path.cwd() / "tmp"
        temporary.mkdir()
        as_in_a_terminal = ["env", "--default-signal=HUP"]  # also if the tests run under nohup
        process = subprocess.Popen(
            [*as_in_a_terminal, WAGGLE, "fuzz", self.ledger("none"), "-j", "1", "--out", "out"],
            env={**os.environ, "TMPDIR": str(temporary)},
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            start_new_session=True,
        )
        while process.poll() is None and not Path("out/new-coverage/0").exists():
            time.sleep(0.01)
        self.assertTrue(list(temporary.iterdir()))
        os.killpg(process.pid, signal.SIGHUP)
        process.communicate()  # until its last descendant has ended
        self.assertEqual(list(temporary.iterdir()), [])

    def test_an_interrupted_search_reports_its_clean_inputs(self):
        as_in_a_terminal = ["env", "--default-signal=INT"]
        process = subprocess.Popen(
            [*as_in_a_terminal, WAGGLE, "fuzz", self.ledger("none"), "-j", "1", "--out", "out"],
            stdout=subprocess.PIPE,
            text=True,
        )
        while process.poll() is None and not Path("out/new-coverage/0").exists():
            time.sleep(0.01)
        process.send_signal(signal.SIGINT)
        said = " ".join(process.communicate()[0].split())
        self.assertRegex(said, "^INCOMPLETE .* no failure in .* the search was interrupted")
        self.assertEqual(process.returncode, 130)

    def test_the_users_records_seed_the_corpus(self):
        record = '{"valueType":"JOB","intent":"CREATED","value":{"retries":86400}}'
        records = f"records: [{{ json: '{record}' }}]"
        target = short_scenario(f"path: '{self.ledger('magic')}'", records)
        self.expect_line(self.fuzz(1, 99, target), "ledger.c", "magic", "stack-buffer-overflow")

    def test_a_plugin_without_instrumentation_gets_the_flags(self):
        plain = built(NATIVE / "ledger.c", "-DHOST_SINK", "-ljansson", "-lsqlite3")
        said = commands.waggle("fuzz", plain, "--runs", 2).stdout
        self.assertRegex(said, "(?s)not guided.*pkg-config --cflags --libs waggle-fuzz")

    def test_an_invalid_input_is_located(self):
        Path("a.life").write_text("waggle-life 1\nwait 1\nfail somehow\n")
        said = commands.waggle("fuzz", self.ledger("none"), "--replay", "a.life", code=2).stderr
        self.assertIn("a.life: line 3: expected `fail down|", said)


class WithGlobals(Guided):
    def search(self, code, inputs, bug, *words):
        args = f"{{ url: {bug}, password: made-up-marker }}"
        return self.fuzz(code, inputs, instrumented("with_globals.c"), "--args", args, *words)

    def test_a_correct_plugin_passes_and_its_secrets_are_masked(self):
        self.search(0, 200, "none")
        self.assertIn('"password":"****', Path("out/libfuzzer.txt").read_text())
        for path in filter(Path.is_file, Path.cwd().glob("out/**/*")):
            self.assertNotIn(b"made-up-marker", path.read_bytes(), path)

    def test_a_crash_that_does_not_recur_is_a_flaky_failure(self):
        result = self.search(1, 300, "flaky")
        self.expect_line(result, "with_globals.c", "flaky", "assertion")
        self.assertIn("flaky: failed 1 of 4", result["headline"])

    def test_a_hang_has_its_line(self):
        result = self.search(1, 300, "hang", "--run-timeout", "1s")
        self.assertEqual(result["finding"]["invariant"], "plugin-hang")
        self.assertIn("in store", result["finding"]["evidence"]["place"])
        self.assertIn("--run-timeout 1s", result["finding"]["repeat"])

    def test_the_cluster_finds_a_record_that_is_altered_behind_a_name(self):
        finding = self.search(1, 20000, "altered")["finding"]
        self.assertIn("new-coverage", finding["scenario"])
        self.assertIn("audit", Path(finding["scenario"]).read_text())


class Receiver(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        self.server.bodies.append(self.rfile.read(int(self.headers["Content-Length"])))
        self.send_response(200)
        self.end_headers()

    def log_message(self, *_):
        pass


class WithLibraries(Guided):
    def test_the_hosts_http_client_reaches_a_real_sink(self):
        server = http.server.HTTPServer(("127.0.0.1", 0), Receiver)
        server.bodies = []
        threading.Thread(target=server.serve_forever).start()
        self.addCleanup(server.server_close)
        self.addCleanup(server.shutdown)
        os.environ["HOOK_TOKEN"] = "made-up-marker"
        exporter = f"path: '{built(ROOT / 'tests/services/poster.c')}', "
        exporter += f"sink: {{ url: 'http://127.0.0.1:{server.server_port}' }}, "
        target = short_scenario(exporter + "args: { url: '${sink.url}/jobs' }")
        Path("a.life").write_text(f"waggle-life 1\n{JOB}")
        commands.waggle(
            "fuzz", target, "--replay", "a.life", code=4
        )  # Waggle cannot read that sink
        self.assertIn(b"only-in-this-input", b"".join(server.bodies))

    def start_redis(self):
        if shutil.which("redis-server") is None:
            self.skipTest("tool: redis-server is missing")
        with socket.create_server(("127.0.0.1", 0)) as free:
            port = free.getsockname()[1]
        command = ["redis-server", "--bind", "127.0.0.1", "--port", str(port), "--save", ""]
        server = subprocess.Popen(command, stdout=subprocess.PIPE, text=True)
        self.addCleanup(server.communicate)
        self.addCleanup(server.terminate)
        self.assertTrue(any("Ready to accept" in line for line in server.stdout))
        return port

    def test_a_direct_connection_to_the_server_cannot_change_the_users_database(self):
        port = self.start_redis()
        os.environ["FALLBACK"] = str(port)
        Path("a.life").write_text(f"waggle-life 1\n{JOB}")
        plugin = built(NATIVE / "with_redis.c", "-ljansson", "-lhiredis")
        words = ("--database", f"redis://127.0.0.1:{port}", "--args", 'url: "${sink.url}"')
        commands.waggle("fuzz", plugin, *words, "--replay", "a.life", "--out", "out")
        self.assertIn("fallback: stored", Path("out/replay.txt").read_text())
        with socket.create_connection(("127.0.0.1", port)) as client:
            client.sendall(b"DBSIZE\r\n")
            self.assertEqual(client.recv(100), b":0\r\n")

    def webhook(self, bug):
        exporter = f"path: '{instrumented('with_libcurl.c', bug)}', "
        exporter += "sink: { service: hook }, args: { url: '${sink.url}' }"
        return short_scenario(exporter, "services: [{ id: hook, type: receiver }]")

    @pytest.mark.campaign  # another library; delivery_suite.py replays inputs with it
    def test_libcurl(self):
        self.passes(80, self.webhook("none"))
        result = self.fuzz(1, 300, self.webhook("long_response"))
        self.expect_line(result, "with_libcurl.c", "long_response", "stack-buffer-overflow")

    @pytest.mark.costly
    def test_libpq(self):
        self.passes(60, instrumented("with_libpq.c"), *POSTGRESQL)

    def test_a_thread_and_files(self):
        self.passes(80, instrumented("with_thread.cpp"), *FILES)
        self.finds(300, "with_thread.cpp", "open_file", "file descriptor", *FILES)

    @pytest.mark.campaign  # other libraries; CI has test_leak and test_a_crash_is_never_dismissed
    @pytest.mark.details
    def test_further_bugs(self):
        self.finds(300, "with_libpq.c", "stale_message", "heap-use-after-free", *POSTGRESQL)
        self.finds(300, "with_thread.cpp", "stale_view", "heap-use-after-free", *FILES)
        need_leak_sanitizer()
        self.finds(300, "with_libpq.c", "lost_result", "memory leak", *POSTGRESQL)
        result = self.fuzz(1, 300, self.webhook("lost_headers"))
        self.expect_line(result, "with_libcurl.c", "lost_headers", "memory leak")
