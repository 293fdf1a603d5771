"""Sleeps and timed waits of native threads end in virtual time, and a deadlock is still found.

The fixture's waits add up to far more than the real time that Waggle would grant."""

import os
import select
import socketserver
import subprocess
import sys
import threading
import unittest
from pathlib import Path

import cases
import pytest
import toolchain
from built import ROOT, WAGGLE
from commands import execute, report, waggle
from guided_suite import FILES, JOB, instrumented
from plugins import (
    ASAN,
    BOTH,
    BRIEF,
    HERE,
    ISOLATED,
    SMOKE,
    TSAN,
    line,
    need,
    program,
    run_with,
    scenario,
    worker,
)

sys.path.append(str(ROOT / "tests/harness"))
import driving  # type: ignore

pytestmark = pytest.mark.slow

EACH_WAIT = "-DFIRST=each_wait"
NO_REAL_TIME = ", sink: { reconnectLimit: 0s }"


class SlowServer(socketserver.BaseRequestHandler):
    """Its latency gives a virtual timeout the chance to fire, upon which the client hangs up."""

    def handle(self):
        while byte := self.request.recv(1):
            has_hung_up = select.select([self.request], [], [], 0.3)[0]
            if not has_hung_up:
                self.request.sendall(byte)


def ends(code, exporter, *words):
    unseen = "tolerate: [{ untested: unchecked-output, reason: a program has no sink here }]"
    return run_with(code, exporter, unseen if "type: stdio" in exporter else "", *words)


def expect_places(text, *names):
    for name in names:
        assert f"({line(name, 'with_worker.c')})" in text


class Waits(unittest.TestCase):
    def test_each_wait_of_c_ends_in_the_worker_and_in_an_isolated_process(self):
        for keys in BOTH:
            ends(0, f"path: {worker(EACH_WAIT)}{keys}")

    def test_so_it_does_with_sanitizers(self):
        ends(0, f"path: {worker(EACH_WAIT, ASAN)}")
        ends(0, f"path: {worker(EACH_WAIT, TSAN)}{ISOLATED}")

    def test_the_waits_of_cpp(self):
        need("g++")
        ends(0, f"path: {worker(EACH_WAIT, HERE / 'waits.cpp', '-lstdc++')}")

    def test_the_waits_of_rust(self):
        need("rustc")
        execute("rustc", "--crate-type=staticlib", HERE / "waits.rs", code=0)
        whole = ("-Wl,--whole-archive", Path("libwaits.a").resolve(), "-Wl,--no-whole-archive")
        ends(0, f"path: {worker(EACH_WAIT, *whole, '-Wl,--gc-sections,-z,muldefs')}")

    def test_a_program_gets_the_clock_also_behind_a_shell(self):
        ends(0, f"type: stdio, command: [{program(EACH_WAIT)}]")
        ends(0, f"type: stdio, command: [sh, -c, 'exec {program(EACH_WAIT)}']")

    def test_a_program_with_a_sanitizer(self):
        ends(0, f"type: stdio, command: [{program('-DMS=900', '-fsanitize=address')}]")

    def test_a_driven_run(self):
        os.environ["WAGGLE"] = str(WAGGLE)
        drive = driving.build_program("drive.c", Path("drive").resolve())
        path = scenario(f"path: {worker('-DMS=60000')}")
        operations = ("for", "3m", "read", "mine", "finish", "")
        done = execute(drive, path, 1, *operations, code=0)
        (read,) = (each.split() for each in done.stdout.splitlines() if each.startswith("read "))
        self.assertGreater(int(read[4]), 0, "it has acknowledged while the test was driving")

    def test_no_timeout_overtakes_a_thread_that_works(self):
        for keys in BOTH:
            ends(0, f"path: {worker('-DFIRST=long_work')}{keys}")

    def start_server(self):
        server = socketserver.ThreadingTCPServer(("127.0.0.1", 0), SlowServer)
        threading.Thread(target=server.serve_forever, daemon=True).start()
        self.addCleanup(server.server_close)
        self.addCleanup(server.shutdown)
        os.environ["PORT"] = str(server.server_address[1])
        return ", sink: { connectsTo: ['localhost:${env.PORT}'] }"

    def test_no_timeout_overtakes_a_real_server(self):
        named = self.start_server()
        for keys in BOTH:
            ends(0, f"path: {worker('-DFIRST=ask_server')}{keys}{named}")

    def test_a_datagram_awaits_no_response(self):
        ends(0, f"path: {worker('-DFIRST=send_metric', '-DMS=60000')}{NO_REAL_TIME}")

    def test_a_fortified_build(self):
        named = self.start_server()
        flags = ("-DFIRST=use_variable_sizes", "-DMS=20000", "-O2", "-D_FORTIFY_SOURCE=2")
        ends(0, f"path: {worker(*flags)}{named}")
        ends(0, f"type: stdio, command: [{program(*flags)}]{named}")

    def test_a_constructor_and_a_destructor_wait_for_a_thread(self):
        plugin = worker("-DHOUSEKEEPER", "-DMS=60000")
        for keys in BOTH:
            ends(0, f"path: {plugin}{keys}", "--run-timeout", "20s")

    def test_the_smoke_test_of_a_worker_that_backs_off(self):
        card = report("test", worker("-DMS=60000"), *FILES, *SMOKE)
        self.assertEqual({each["verdict"] for each in card["situations"]}, {"passed"})

    def test_faults_hit_the_requests_of_a_worker_and_a_replay_agrees(self):
        keys = "args: { url: '${sink.url}' }, sink: { service: it }"
        more = "services: [{ id: it, type: topic }]\n"
        more += "faults: [{ at: 2s, fault: sink.down, for: 3s }]"
        path = scenario(f"path: {worker('-DMS=60000')}, {keys}", more, until=6)
        words = ("--seed", "1", "--require-complete", "--keep-storage", "--out", "out", *BRIEF)
        (run,) = report("run", path, *words)["runs"]
        (answers,) = Path().rglob("answers.bin")
        again = report("replay", path, "--seed", "1", "--answers", answers)
        self.assertEqual(again["runs"][0]["hash"], run["hash"])

    def test_fuzzing_with_thread_sanitizer(self):
        Path("one.life").write_text(f"waggle-life 1\nfail down 0 3\n{JOB}wait 1000\n")
        words = ("--replay", "one.life", "--leaks", "ignore", *BRIEF)
        result = report("fuzz", worker("-DMS=60000", TSAN), *FILES, *words)
        self.assertEqual(result["inputs_with_failures"], 1)

    def test_fuzzing(self):
        need(toolchain.CLANG)
        plugin = instrumented("with_worker.c", "none", "-DMS=60000")
        limits = ("--runs", 60, "--run-timeout", "20s", *BRIEF)
        self.assertGreater(report("fuzz", plugin, *FILES, *limits)["inputs_with_failures"], 5)

    def test_timers_race_with_a_thread_at_work_in_an_odd_wait_of_the_fuzzer(self):
        need(toolchain.CLANG)
        for ms in 1000, 1001:
            Path(f"{ms}.life").write_text(f"waggle-life 1\n{JOB}wait {ms}\n")
        plugin = instrumented("with_worker.c", "none", "-DLATER=racy_work", "-DRACE")
        report("fuzz", plugin, "--replay", "1000.life", *BRIEF)
        finding = report("fuzz", plugin, "--replay", "1001.life", *BRIEF, code=1)["finding"]
        self.assertIn(line("race", "with_worker.c"), finding["evidence"]["place"])

    def test_a_timer_waits_for_a_thread_that_has_just_been_woken(self):
        need(toolchain.CLANG)
        Path("lives").mkdir()
        for i in range(150 if cases.CAMPAIGN else 50):
            steps = f"{JOB}wait {1000 + 2 * i}\n" * 20
            Path(f"lives/{i}.life").write_text(f"waggle-life 1\n{steps}")
        plugin = instrumented("with_worker.c", "none", "-DLATER=brief_work", "-DRACE", "-DMS=1")
        report("fuzz", plugin, "--replay", "lives", *BRIEF)


class WithoutTheHook(unittest.TestCase):
    def falls_behind(self, exporter, notice):
        run = ends(4, exporter)
        self.assertEqual(run["violations"], [])
        self.assertIn(notice, str(run["not_checked"]))

    def test_go_gets_a_bounded_real_time(self):
        need("go")
        os.environ["CGO_ENABLED"] = "0"
        execute("go", "build", "-o", "slow", HERE / "slow_worker.go", code=0)
        exporter = "type: stdio, command: [./slow], environment: { DELAY: %s }"
        self.falls_behind(exporter % "3s", "clock-behind")
        self.falls_behind(exporter % "1h" + ", sink: { reconnectLimit: 1s }", "clock-stalled")

    def test_so_does_a_plugin_whose_clock_is_turned_off(self):
        os.environ["WAGGLE_CLOCK_JUMPS"] = "off"
        self.falls_behind(f"path: {worker('-DMS=200')}", "clock-behind")
        self.falls_behind(f"path: {worker()}{NO_REAL_TIME}", "clock-stalled")


class Deadlocks(unittest.TestCase):
    def test_between_threads(self):
        flag = "-DFIRST=deadlock"
        exporters = [f"path: {worker(flag)}{keys}" for keys in BOTH]
        for exporter in (*exporters, f"type: stdio, command: [{program(flag)}]"):
            with cases.part(exporter):
                evidence = ends(1, exporter)["evidence"]
                expect_places(evidence["thread"], "worker", "helper")
                self.assertIn("pthread_mutex_lock", evidence["stacks"])

    def test_in_a_call(self):
        """The limit outlasts the 10 s for which the clock waits for a thread."""
        for keys in BOTH:
            exporter = f"path: {worker('-DFIRST=deadlock_of_call')}{keys}"
            (violation,) = ends(1, exporter, "--run-timeout", "10500ms")["violations"]
            self.assertEqual(violation["invariant"], "plugin-hang")
            expect_places(violation["message"], "worker")
            self.assertRegex(violation["message"], r"(enqueue|finished)\(with_worker\.c")

    def test_in_the_fuzzer(self):
        need(toolchain.CLANG)
        Path("one.life").write_text(f"waggle-life 1\n{JOB}wait 1000\n")
        for bug, place in ("deadlock_of_call", "worker"), ("wrong_condition", "sleeper"):
            plugin = instrumented("with_worker.c", "none", f"-DLATER={bug}")
            words = ("--replay", "one.life", "--run-timeout", "2s", *BRIEF)
            finding = report("fuzz", plugin, *words, code=1)["finding"]
            expect_places(finding["evidence"]["thread"], place)


@pytest.mark.campaign
@pytest.mark.parametrize("ms", [20, 900, 5000])
@pytest.mark.details
def test_twenty_smoke_tests_beside_a_busy_loop(ms):
    with subprocess.Popen(["sh", "-c", "while :; do :; done"]) as busy:
        try:
            for seed in range(1, 21):
                plugin = (worker(f"-DMS={ms}"), *(FILES if seed % 2 else ()))
                waggle("test", *plugin, *SMOKE, "--seed", seed)
        finally:
            busy.kill()
