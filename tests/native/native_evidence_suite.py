"""Crashes, sanitizer reports, kept pointers and leaks of shared objects fail with their line."""

import json
import os
import re
import shutil
import unittest
from pathlib import Path

import cases
import pytest
import toolchain
from commands import execute, report, run_result, said, shell, waggle
from plugins import (
    ASAN,
    BOTH,
    BRIEF,
    ISOLATED,
    TSAN,
    UBSAN,
    built,
    line,
    need,
    scenario,
)

pytestmark = pytest.mark.slow

SQLITE = ("--database", "sqlite", "--args", 'path: "${sink.database}"')
BORROWED = "by the broker, when the call that lent this memory returned"


def ledger(bug, *flags):
    return built("ledger.c", f"-DBUG={bug}", "-DONLY_JOBS", *flags, "-ljansson", "-lsqlite3")


def with_bug(plugin, bug, keys="", more=""):
    args = f"bug: '{bug}', folder: '${{run.folder}}'"  # an isolated plugin is then traced
    return scenario(f"path: {plugin}, args: {{ {args} }}{keys}", more)


def run_of(code, *setup):
    return run_result(with_bug(*setup), *BRIEF, code=code)


def fails(setup, error, place):
    evidence = run_of(1, *setup)["evidence"]
    assert error in evidence["error"], setup
    assert evidence["place"].split(",")[0] == place, setup
    return evidence


def rows(*words, code=0):
    """The summary of a card."""
    return said("test", *words, "--no-code-coverage", *BRIEF, code=code)


def replayed():
    """The summary of a replay of the last scenario, whose exporter is isolated."""
    text = said("run", "s.yaml", "--seed", "1", *BRIEF, code=1)
    return shell(re.search(r"repeat (.*? --answers \S+)", text)[1], code=1).stdout


def need_leak_sanitizer():
    """It needs ptrace, which some containers forbid."""
    done = execute("/bin/true", variables={"LD_PRELOAD": "liblsan.so.0"})
    if "cannot be preloaded" in done.stderr:
        pytest.skip("tool: liblsan is missing")
    if done.returncode != 0 or done.stderr:
        pytest.skip("platform: LeakSanitizer cannot run")


def debug(code, command, typed):
    return shell(command, code, input=typed.replace("; ", "\n") + "\n").stderr


@pytest.fixture(autouse=True)
def tools():
    need("addr2line")


class Crashes(unittest.TestCase):
    def test_a_fatal_signal_has_a_line_without_a_sanitizer(self):
        plugin = built("faults.c")
        for keys in BOTH:
            run_of(0, plugin, "none", keys)
            fails((plugin, "null", keys), "null pointer", line("null"))
            fails((plugin, "callback", keys), "null pointer", line("callback"))
            fails((plugin, "assertion", keys), "assertion `!has(", line("assertion"))
            fails((plugin, "twice", keys), "double free", line("twice"))
            fails((plugin, "recursion", keys), "stack overflow", line("recursion"))
            fails((plugin, "thread", keys), "stack overflow", line("recursion"))
        self.assertIn(line("recursion"), replayed())

    def test_a_crash_of_a_thread_fails_wherever_the_simulator_is(self):
        for keys in BOTH:
            more = "workload: [{ process: one-task, rate: 50/s, until: 20s }]"
            path = with_bug(built("faults.c"), "later", keys)
            path.write_text(re.sub("workload: .*", more, path.read_text()))
            run = run_result(path, *BRIEF, code=1)
            self.assertIn(line("later"), run["evidence"]["place"])

    def test_a_crash_that_no_call_notices_fails_without_a_frame_of_the_plugin(self):
        for flags, error in (((), "null pointer"), ((ASAN,), "AddressSanitizer")):
            with cases.part(flags):
                run = run_of(1, built("faults.c", *flags), "library", ISOLATED)
                self.assertIn(error, run["evidence"]["error"])

    def test_the_crash_of_a_program_that_it_has_started_is_not_its_own(self):
        run_of(0, built("faults.c", ASAN), "child", ISOLATED)

    def test_an_uncaught_exception_is_named(self):
        plugin = built("throwing.cpp", compiler="g++")
        for keys in BOTH:
            error = "uncaught std::out_of_range: vector"
            fails((plugin, "", keys), error, line("thrown", "throwing.cpp"))

    def test_a_crash_at_the_start_has_its_line_too(self):
        for keys in BOTH:
            text = waggle("run", with_bug(built("faults.c"), "startup", keys), code=5).stderr
            self.assertRegex(text, f"were checked\n +error +assertion .*\n +at +{line('startup')}")

    def test_a_crash_at_the_start_does_not_count_as_a_rejection_of_varied_args(self):
        words = [built("faults.c"), "--args", "bug: none", "--vary", "bug=startup"]
        self.assertIn(f"at {line('startup')}", rows(*words, "--only", "arguments", code=1))


class Sanitizers(unittest.TestCase):
    def check(self, compiler):
        address, undefined = (built("faults.c", flag, compiler=compiler) for flag in (ASAN, UBSAN))
        os.environ["UBSAN_OPTIONS"] = "halt_on_error=0:log_path=elsewhere"
        for keys in BOTH:
            run_of(0, address, "none", keys)
            run_of(0, undefined, "none", keys)
            found = fails((address, "freed", keys), "heap-use-after-free", line("freed"))
            self.assertEqual(found["released"], f"{line('release')}, in misuse_heap")
            self.assertEqual(found["allocated"], f"{line('allocation')}, in misuse_heap")
            fails((undefined, "signed", keys), "signed integer overflow", line("signed"))

    def test_reports_of_gcc_fail(self):
        self.check("gcc")

    def test_reports_of_clang_fail(self):
        self.check(toolchain.CLANG)

    def test_a_plugin_with_its_own_runtime_needs_no_clang(self):
        plugin = built("faults.c", UBSAN, "-static-libubsan")
        Path("bin").mkdir()
        for name in ("env", "ldd", "addr2line"):
            Path("bin", name).symlink_to(shutil.which(name))
        os.environ["PATH"] = os.path.abspath("bin")
        for keys in BOTH:
            run_of(0, plugin, "none", keys)
            fails((plugin, "signed", keys), "signed integer overflow", line("signed"))

    def test_a_data_race_fails_in_a_plugin_that_is_isolated_by_default(self):
        plugin = built("faults.c", TSAN)
        run_of(0, plugin, "none", ISOLATED)
        evidence = run_of(1, plugin, "race")["evidence"]
        self.assertIn("data race", evidence["error"])
        self.assertIn(line("race"), evidence["error"] + evidence["place"])
        text = waggle("run", with_bug(plugin, "race", ", isolate: none"), code=None)
        self.assertIn("needs `isolate: process`", text.stderr)

    def test_a_second_plugin_with_thread_sanitizer_needs_isolation_too(self):
        first, second = built("faults.c", TSAN), built("faults.c", TSAN, "-O1")
        exporters = f"path: {first} }}, {{ id: other, path: {second}, isolate: none"
        text = waggle("run", scenario(exporters), code=None)
        self.assertIn(f"{second} is built with ThreadSanitizer, which needs `isolate", text.stderr)

    def test_a_report_that_does_not_recur_is_a_flaky_failure(self):
        os.environ["FAULTS_ONCE"] = os.path.abspath("once")
        words = [built("faults.c", UBSAN), "--args", "bug: signed", "--only", "steady"]
        text = rows(*words, code=1)
        self.assertIn("flaky", text)
        self.assertIn(f"at {line('signed')}", text)


class Borrowed(unittest.TestCase):
    @pytest.mark.costly
    def test_a_kept_pointer_is_found_with_and_without_a_sanitizer(self):
        for flags, error in (((), "borrowed memory"), ((ASAN,), "heap-use-after-free")):
            for keys in BOTH:
                plugin = built("faults.c", *flags)
                service = (keys + ", sink: { service: es }", "services: [{ id: es, type: search }]")
                run_of(0, plugin, "response", *service)
                for what in ("record", "value", "json", "args", "response"):
                    setup = (
                        plugin,
                        f"kept-{what}",
                        *(service if what == "response" else [keys]),
                    )
                    evidence = fails(setup, error, line("kept"))
                    self.assertEqual(evidence["released"], BORROWED)

    def test_the_card_finds_a_kept_value(self):
        rows(ledger("none", ASAN, "-DHOST_SINK"), "--only", "steady")
        text = rows(ledger("borrowed", ASAN, "-DHOST_SINK"), "--only", "steady", code=1)
        self.assertIn(f"at {line('borrowed', 'ledger.c')}, in write_rows", text)
        self.assertIn("advice Copy what you keep", text)
        text = rows(ledger("borrowed"), *SQLITE, "--only", "steady", code=1)
        self.assertRegex(text, r"borrowed memory .* at ledger.c:\d+, in write_rows")


class Leaks(unittest.TestCase):
    def setUp(self):
        need_leak_sanitizer()

    def test_a_leak_has_its_line_and_a_replay_agrees(self):
        plugin = built("faults.c")
        for keys in BOTH:
            run = run_of(0, plugin, "holder", keys, "leaks: check")
            self.assertNotIn("memory was not checked", json.dumps(run))
            fails((plugin, "leak", keys, "leaks: check"), "memory leak", line("allocation"))
        self.assertIn(line("allocation"), replayed())

    def test_leaks_are_checked_beside_the_runtime_of_clang_for_undefined_behaviour(self):
        need(toolchain.CLANG)
        plugin = built("faults.c", UBSAN, compiler=toolchain.CLANG)
        for keys in BOTH:
            fails((plugin, "leak", keys, "leaks: check"), "memory leak", line("allocation"))

    def test_the_card_finds_a_leak_on_an_error_path_with_a_database(self):
        for flags in ((), (ASAN,)) if cases.CAMPAIGN else ((),):
            marks = report(
                "test",
                ledger("none", *flags),
                *SQLITE,
                "--only",
                "leaks",
                "--no-code-coverage",
                *BRIEF,
            )
            self.assertIn("checked memory, threads", json.dumps(marks))
            text = rows(ledger("leak", *flags), *SQLITE, "--only", "leaks", code=1)
            self.assertRegex(
                text, f"error memory leak of .* at {line('leak', 'ledger.c')}, in fail"
            )

    def test_what_libraries_allocate_once_is_no_leak(self):
        need("g++", "pg_config")
        libraries = ("-lpq", "-lcurl", "-lssl", "-lsqlite3")
        plugin = built("libraries.cpp", *libraries, compiler="g++")
        for keys in BOTH:
            run = run_of(0, plugin, "", keys, "leaks: check")
            self.assertNotIn("memory was not checked", json.dumps(run))

    def test_the_summary_says_if_memory_cannot_be_checked(self):
        text = rows(ledger("none", TSAN), *SQLITE, "--only", "leaks", code=None)
        self.assertIn("memory was not checked", text)


class Debugger(unittest.TestCase):
    def setUp(self):
        need("gdb")
        need_leak_sanitizer()  # as gdb does, it needs ptrace

    def test_gdb_stops_in_open_at_a_breakpoint_and_at_the_crash(self):
        typed = f"backtrace 1; break {line('kept')}; break make_mistake; continue; print f->records"
        for keys in BOTH:
            command = f"waggle run {with_bug(built('faults.c'), 'null', keys)} --seed 1 --debug"
            text = debug(1, command, typed + "; continue; quit")
            self.assertRegex(text, r"(?s)#0 +open_it .*\$1 = 5\n.*SIGSEGV.*" + line("null"))

    def test_a_correct_plugin_passes_after_the_user_has_quit(self):
        path = with_bug(built("faults.c"), "none", ISOLATED)
        self.assertIn("open_it", debug(0, f"waggle run {path} --seed 1 --debug", "quit"))

    def test_a_crash_that_needs_file_faults_has_its_places_and_a_command_that_stops_there(self):
        words = [ledger("closed", ASAN), *SQLITE, "--only", "close-with-sink-down"]
        text = rows(*words, "--junit", "junit.xml", "--html", "card.html", code=1)
        place = line("closed", "ledger.c")
        self.assertRegex(text, rf"error AddressSanitizer: heap-use-after-free .* at {place}, in ")
        self.assertRegex(
            text, r"freed ledger.c:\d+, in close_it allocated ledger.c:\d+, in open_it"
        )
        for name in ("junit.xml", "card.html"):
            self.assertIn(f"{place}, in drop_rows", Path(name).read_text())
        command = re.search(r" debug (\S+ run .*? --debug)", text)[1]
        text = debug(1, command, "backtrace; quit")
        self.assertRegex(text, r"#\d+ +0x\w+ in drop_rows \(l=.*\)\s+at .*ledger.c")
