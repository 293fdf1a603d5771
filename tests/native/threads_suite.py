"""Sleeps and timed waits of native threads end in virtual time, and a deadlock is still found.

The fixture's waits add up to far more than the real time that Waggle would grant."""

import functools
import socketserver
import subprocess
import sys
import tempfile
import threading
import time
from pathlib import Path

import pytest
import toolchain
from bench import ROOT, SCRATCH, WAGGLE, built
from commands import execute, must
from guided_suite import FILES, JOB, instrumented
from native_evidence_suite import ASAN, BOTH, BRIEF, HERE, ISOLATED, TSAN, Native, line

sys.path.append(str(ROOT / "tests/harness"))
import driving  # type: ignore

pytestmark = pytest.mark.slow

EACH_WAIT = "-DFIRST=each_wait"
NO_REAL_TIME = ", sink: { reconnectLimit: 0s }"
SMOKE = ("--smoke", "--no-code-coverage", *BRIEF)


def worker(*flags):
    return built(HERE / "with_worker.c", "-w", *flags)


@functools.cache
def program(*flags):
    path = Path(tempfile.mkdtemp(dir=SCRATCH)) / "worker"
    include = f"-I{ROOT}/engine/include"
    must("cc", "-g", "-w", "-DPROGRAM", include, HERE / "with_worker.c", *flags, "-o", path)
    return path


class SlowServer(socketserver.BaseRequestHandler):
    def handle(self):
        while byte := self.request.recv(1):
            time.sleep(0.3)
            self.request.sendall(byte)


class Threads(Native):
    def ends(self, code, exporter, *words):
        unseen = "tolerate: [{ untested: unchecked-output, reason: a program has no sink here }]"
        path = self.scenario(exporter, unseen if "type: stdio" in exporter else "")
        words = ("run", path, "--seed", "1", *BRIEF, *words)
        return self.json(code, *words)["runs"][0]

    def expect_places(self, text, *names):
        for name in names:
            self.assertIn(f"({line(name, 'with_worker.c')})", text)


class Waits(Threads):
    def test_each_wait_of_c_ends_in_the_worker_and_in_an_isolated_process(self):
        for keys in BOTH:
            self.ends(0, f"path: {worker(EACH_WAIT)}{keys}")

    def test_so_it_does_with_sanitizers(self):
        self.ends(0, f"path: {worker(EACH_WAIT, ASAN)}")
        self.ends(0, f"path: {worker(EACH_WAIT, TSAN)}{ISOLATED}")

    def test_the_waits_of_cpp(self):
        self.need("g++")
        self.ends(0, f"path: {worker(EACH_WAIT, HERE / 'waits.cpp', '-lstdc++')}")

    def test_the_waits_of_rust(self):
        self.need("rustc")
        self.command(0, "rustc", "--crate-type=staticlib", HERE / "waits.rs")
        whole = ("-Wl,--whole-archive", self.folder / "libwaits.a", "-Wl,--no-whole-archive")
        self.ends(0, f"path: {worker(EACH_WAIT, *whole, '-Wl,--gc-sections,-z,muldefs')}")

    def test_a_program_gets_the_clock_also_behind_a_shell(self):
        self.ends(0, f"type: stdio, command: [{program(EACH_WAIT)}]")
        self.ends(0, f"type: stdio, command: [sh, -c, 'exec {program(EACH_WAIT)}']")

    def test_a_program_with_a_sanitizer(self):
        self.ends(0, f"type: stdio, command: [{program('-DMS=900', '-fsanitize=address')}]")

    def test_a_driven_run(self):
        self.environment["WAGGLE"] = str(WAGGLE)
        drive = driving.build_program("drive.c", self.folder / "drive")
        scenario = self.scenario(f"path: {worker('-DMS=60000')}")
        operations = ("for", "3m", "read", "mine", "finish", "")
        done = self.command(0, drive, scenario, 1, *operations)
        (read,) = (each.split() for each in done.stdout.splitlines() if each.startswith("read "))
        self.assertGreater(int(read[4]), 0, "it has acknowledged while the test was driving")

    def test_a_wait_takes_its_virtual_time(self):
        scenario = self.scenario(f"path: {worker('-DMS=60000')}")
        trace = self.waggle(0, "replay", scenario, "--seed", "1", "--trace").stdout.splitlines()
        first = next(each for each in trace if " EXPORTER_POSITION " in each and " -1 " not in each)
        self.assertEqual(int(float(first[1 : first.index("]")])) // 10, 6, first)

    def test_no_timeout_overtakes_a_thread_that_works(self):
        for keys in BOTH:
            self.ends(0, f"path: {worker('-DFIRST=long_work')}{keys}")

    def start_server(self):
        server = socketserver.ThreadingTCPServer(("127.0.0.1", 0), SlowServer)
        threading.Thread(target=server.serve_forever, daemon=True).start()
        self.addCleanup(server.server_close)
        self.addCleanup(server.shutdown)
        self.environment["PORT"] = str(server.server_address[1])
        return ", sink: { connectsTo: ['localhost:${env.PORT}'] }"

    def test_no_timeout_overtakes_a_real_server(self):
        named = self.start_server()
        for keys in BOTH:
            self.ends(0, f"path: {worker('-DFIRST=ask_server')}{keys}{named}")

    def test_a_datagram_awaits_no_response(self):
        self.ends(0, f"path: {worker('-DFIRST=send_metric', '-DMS=60000')}{NO_REAL_TIME}")

    def test_a_fortified_build(self):
        named = self.start_server()
        flags = ("-DFIRST=use_variable_sizes", "-DMS=20000", "-O2", "-D_FORTIFY_SOURCE=2")
        self.ends(0, f"path: {worker(*flags)}{named}")
        self.ends(0, f"type: stdio, command: [{program(*flags)}]{named}")

    def test_a_constructor_and_a_destructor_wait_for_a_thread(self):
        plugin = worker("-DHOUSEKEEPER", "-DMS=60000")
        for keys in BOTH:
            self.ends(0, f"path: {plugin}{keys}", "--run-timeout", "20s")

    def test_the_smoke_test_of_a_worker_that_backs_off(self):
        card = self.json(0, "test", worker("-DMS=60000"), *FILES, *SMOKE)
        self.assertEqual({each["verdict"] for each in card["situations"]}, {"passed"})

    def test_faults_hit_the_requests_of_a_worker_and_a_replay_agrees(self):
        keys = "args: { url: '${sink.url}' }, sink: { service: it }"
        more = "services: [{ id: it, type: topic }]\n"
        more += "faults: [{ at: 2s, fault: sink.down, for: 3s }]"
        scenario = self.scenario(f"path: {worker('-DMS=60000')}, {keys}", more)
        words = ("--seed", "1", "--require-complete", "--keep-storage", "--out", "out", *BRIEF)
        (run,) = self.json(0, "run", scenario, *words)["runs"]
        (answers,) = self.folder.rglob("answers.bin")
        again = self.json(0, "replay", scenario, "--seed", "1", "--answers", answers)
        self.assertEqual(again["runs"][0]["hash"], run["hash"])

    def test_fuzzing_with_thread_sanitizer(self):
        (self.folder / "one.life").write_text(f"waggle-life 1\nfail down 0 3\n{JOB}wait 1000\n")
        words = ("--replay", "one.life", "--leaks", "ignore", *BRIEF)
        result = self.json(0, "fuzz", worker("-DMS=60000", TSAN), *FILES, *words)
        self.assertEqual(result["inputs_with_failures"], 1)

    def test_fuzzing(self):
        self.need(toolchain.CLANG)
        plugin = instrumented("with_worker.c", "none", "-DMS=60000")
        limits = ("--runs", 150, "--run-timeout", "20s", *BRIEF)
        self.assertGreater(self.json(0, "fuzz", plugin, *FILES, *limits)["inputs_with_failures"], 5)

    def test_timers_race_with_a_thread_at_work_in_an_odd_wait_of_the_fuzzer(self):
        self.need(toolchain.CLANG)
        for ms in 1000, 1001:
            (self.folder / f"{ms}.life").write_text(f"waggle-life 1\n{JOB}wait {ms}\n")
        plugin = instrumented("with_worker.c", "none", "-DLATER=racy_work", "-DRACE")
        self.json(0, "fuzz", plugin, "--replay", "1000.life", *BRIEF)
        finding = self.json(1, "fuzz", plugin, "--replay", "1001.life", *BRIEF)["finding"]
        self.assertIn(line("race", "with_worker.c"), finding["evidence"]["place"])

    def test_a_timer_waits_for_a_thread_that_has_just_been_woken(self):
        self.need(toolchain.CLANG)
        (self.folder / "lives").mkdir()
        for i in range(150):
            steps = f"{JOB}wait {1000 + 2 * i}\n" * 20
            (self.folder / f"lives/{i}.life").write_text(f"waggle-life 1\n{steps}")
        plugin = instrumented("with_worker.c", "none", "-DLATER=brief_work", "-DRACE", "-DMS=1")
        self.json(0, "fuzz", plugin, "--replay", "lives", *BRIEF)


class WithoutTheHook(Threads):
    def falls_behind(self, exporter, notice):
        run = self.ends(4, exporter)
        self.assertEqual(run["violations"], [])
        self.assertIn(notice, str(run["not_checked"]))

    def test_go_gets_a_bounded_real_time(self):
        self.need("go")
        self.environment["CGO_ENABLED"] = "0"
        self.command(0, "go", "build", "-o", "slow", HERE / "slow_worker.go")
        exporter = "type: stdio, command: [./slow], environment: { DELAY: %s }"
        self.falls_behind(exporter % "3s", "clock-behind")
        self.falls_behind(exporter % "1h" + ", sink: { reconnectLimit: 1s }", "clock-stalled")

    def test_so_does_a_plugin_whose_clock_is_turned_off(self):
        self.environment["WAGGLE_CLOCK_JUMPS"] = "off"
        self.falls_behind(f"path: {worker('-DMS=200')}", "clock-behind")
        self.falls_behind(f"path: {worker()}{NO_REAL_TIME}", "clock-stalled")


class Deadlocks(Threads):
    def test_between_threads(self):
        flag = "-DFIRST=deadlock"
        exporters = [f"path: {worker(flag)}{keys}" for keys in BOTH]
        for exporter in (*exporters, f"type: stdio, command: [{program(flag)}]"):
            with self.subTest(exporter):
                evidence = self.ends(1, exporter)["evidence"]
                self.expect_places(evidence["thread"], "worker", "helper")
                self.assertIn("pthread_mutex_lock", evidence["stacks"])

    def test_in_a_call(self):
        for keys in BOTH:
            exporter = f"path: {worker('-DFIRST=deadlock_of_call')}{keys}"
            (violation,) = self.ends(1, exporter, "--run-timeout", "10500ms")["violations"]
            self.assertEqual(violation["invariant"], "plugin-hang")
            self.expect_places(violation["message"], "worker")
            self.assertRegex(violation["message"], r"(enqueue|finished)\(with_worker\.c")

    def test_in_the_fuzzer(self):
        self.need(toolchain.CLANG)
        (self.folder / "one.life").write_text(f"waggle-life 1\n{JOB}wait 1000\n")
        for bug, place in ("deadlock_of_call", "worker"), ("wrong_condition", "sleeper"):
            plugin = instrumented("with_worker.c", "none", f"-DLATER={bug}")
            words = ("--replay", "one.life", "--run-timeout", "2s", *BRIEF)
            finding = self.json(1, "fuzz", plugin, *words)["finding"]
            self.expect_places(finding["evidence"]["thread"], place)


@pytest.mark.campaign
@pytest.mark.parametrize("ms", [20, 900, 5000])
@pytest.mark.details
def test_twenty_smoke_tests_beside_a_busy_loop(ms, tmp_path):
    with subprocess.Popen(["sh", "-c", "while :; do :; done"]) as busy:
        try:
            for seed in range(1, 21):
                plugin = (worker(f"-DMS={ms}"), *(FILES if seed % 2 else ()))
                execute(WAGGLE, "test", *plugin, *SMOKE, "--seed", seed, code=0, cwd=tmp_path)
        finally:
            busy.kill()
