"""Crashes, sanitizer reports, kept pointers and leaks of shared objects fail with their line."""

import functools
import json
import re
import shutil
import subprocess
import tempfile
from pathlib import Path

import cases
import pytest
import toolchain
from bench import ROOT, SCRATCH, WAGGLE, Bench

pytestmark = pytest.mark.slow

HERE = Path(__file__).resolve().parent
ASAN, UBSAN, TSAN = "-fsanitize=address", "-fsanitize=undefined", "-fsanitize=thread"
ISOLATED = ", isolate: process"
BOTH = ("", ISOLATED)
SQLITE = ("--database", "sqlite", "--args", 'path: "${sink.database}"')
BRIEF = ("--shrink", "off", "-j", "1")
BORROWED = "by the broker, when the call that lent this memory returned"


@functools.cache
def built(source, *flags, compiler="gcc"):
    plugin = Path(tempfile.mkdtemp(dir=SCRATCH)) / "mine.so"
    command = [compiler, "-g", "-w", "-fPIC", "-shared", f"-I{ROOT}/engine/include", HERE / source]
    subprocess.run([*command, *flags, "-o", plugin], check=True)
    return plugin


def ledger(bug, *flags):
    return built("ledger.c", f"-DBUG={bug}", "-DONLY_JOBS", *flags, "-ljansson", "-lsqlite3")


def line(name, source="faults.c"):
    """The first line with that comment, as in "faults.c:12"."""
    lines = (HERE / source).read_text().splitlines()
    return f"{source}:{next(n for n, text in enumerate(lines, 1) if f'/* {name} */' in text)}"


class Native(Bench):
    def need(self, *programs):
        for program in programs:
            if shutil.which(program) is None:
                self.skipTest(f"tool: {program} is missing")

    def setUp(self):
        super().setUp()
        self.need("gcc", "addr2line")

    def write(self, plugin, bug, keys="", more=""):
        args = f"bug: '{bug}', folder: '${{run.folder}}'"  # an isolated plugin is then traced
        return self.scenario(f"path: {plugin}, args: {{ {args} }}{keys}", more)

    def run_of(self, code, *scenario):
        report = self.json(code, "run", self.write(*scenario), "--seed", "1", *BRIEF)
        return report["runs"][0]

    def fails(self, scenario, error, place):
        with self.subTest(scenario=scenario[1:]):
            evidence = self.run_of(1, *scenario)["evidence"]
            self.assertIn(error, evidence["error"])
            self.assertEqual(evidence["place"].split(",")[0], place)
            return evidence
        return {}

    def rows(self, code, *words):
        """The summary with its rows joined, in case that they wrap."""
        return " ".join(self.waggle(code, *words, *BRIEF).stdout.split())

    def replayed(self):
        """The summary of a replay of the last scenario, whose exporter is isolated."""
        said = self.rows(1, "run", "s.yaml", "--seed", "1")
        self.environment.pop("WAGGLE_VERBOSE", None)
        return self.shell(1, re.search(r"repeat (.*? --answers \S+)", said)[1]).stdout


class Crashes(Native):
    def test_a_fatal_signal_has_a_line_without_a_sanitizer(self):
        plugin = built("faults.c")
        for keys in BOTH:
            self.run_of(0, plugin, "none", keys)
            self.fails((plugin, "null", keys), "null pointer", line("null"))
            self.fails((plugin, "callback", keys), "null pointer", line("callback"))
            self.fails((plugin, "assertion", keys), "assertion `!has(", line("assertion"))
            self.fails((plugin, "twice", keys), "double free", line("twice"))
            self.fails((plugin, "recursion", keys), "stack overflow", line("recursion"))
            self.fails((plugin, "thread", keys), "stack overflow", line("recursion"))
        self.assertIn(line("recursion"), self.replayed())

    def test_a_crash_of_a_thread_fails_wherever_the_simulator_is(self):
        for keys in BOTH:
            more = "workload: [{ process: one-task, rate: 50/s, until: 20s }]"
            path = self.folder / self.write(built("faults.c"), "later", keys)
            path.write_text(re.sub("workload: .*", more, path.read_text()))
            run = self.json(1, "run", path, "--seed", "1", *BRIEF)["runs"][0]
            self.assertIn(line("later"), run["evidence"]["place"])

    def test_a_crash_that_no_call_notices_fails_without_a_frame_of_the_plugin(self):
        for flags, error in (((), "null pointer"), ((ASAN,), "AddressSanitizer")):
            with self.subTest(flags):
                run = self.run_of(1, built("faults.c", *flags), "library", ISOLATED)
                self.assertIn(error, run["evidence"]["error"])

    def test_the_crash_of_a_program_that_it_has_started_is_not_its_own(self):
        self.run_of(0, built("faults.c", ASAN), "child", ISOLATED)

    def test_an_uncaught_exception_is_named(self):
        self.need("g++")
        plugin = built("throwing.cpp", compiler="g++")
        for keys in BOTH:
            error = "uncaught std::out_of_range: vector"
            self.fails((plugin, "", keys), error, line("thrown", "throwing.cpp"))

    def test_a_crash_at_the_start_has_its_line_too(self):
        for keys in BOTH:
            said = self.waggle(5, "run", self.write(built("faults.c"), "startup", keys)).stderr
            self.assertRegex(said, f"were checked\n +error +assertion .*\n +at +{line('startup')}")

    def test_a_crash_at_the_start_does_not_count_as_a_rejection_of_varied_args(self):
        words = ["test", built("faults.c"), "--args", "bug: none", "--vary", "bug=startup"]
        self.assertIn(f"at {line('startup')}", self.rows(1, *words, "--only", "arguments"))


class Sanitizers(Native):
    def check(self, compiler):
        self.need(compiler)
        address, undefined = (built("faults.c", flag, compiler=compiler) for flag in (ASAN, UBSAN))
        self.environment["UBSAN_OPTIONS"] = "halt_on_error=0:log_path=elsewhere"
        for keys in BOTH:
            self.run_of(0, address, "none", keys)
            self.run_of(0, undefined, "none", keys)
            found = self.fails((address, "freed", keys), "heap-use-after-free", line("freed"))
            self.assertEqual(found["released"], f"{line('release')}, in misuse_heap")
            self.assertEqual(found["allocated"], f"{line('allocation')}, in misuse_heap")
            self.fails((undefined, "signed", keys), "signed integer overflow", line("signed"))

    def test_reports_of_gcc_fail(self):
        self.check("gcc")

    def test_reports_of_clang_fail(self):
        self.check(toolchain.CLANG)

    def test_a_plugin_with_its_own_runtime_needs_no_clang(self):
        plugin = built("faults.c", UBSAN, "-static-libubsan")
        (self.folder / "bin").mkdir()
        for program in ("env", "ldd", "addr2line"):
            (self.folder / "bin" / program).symlink_to(shutil.which(program))
        self.environment["PATH"] = str(self.folder / "bin")
        for keys in BOTH:
            self.run_of(0, plugin, "none", keys)
            self.fails((plugin, "signed", keys), "signed integer overflow", line("signed"))

    def test_a_data_race_fails_in_a_plugin_that_is_isolated_by_default(self):
        plugin = built("faults.c", TSAN)
        self.run_of(0, plugin, "none", ISOLATED)
        evidence = self.run_of(1, plugin, "race")["evidence"]
        self.assertIn("data race", evidence["error"])
        self.assertIn(line("race"), evidence["error"] + evidence["place"])
        said = self.waggle(None, "run", self.write(plugin, "race", ", isolate: none"))
        self.assertIn("needs `isolate: process`", said.stderr)

    def test_a_second_plugin_with_thread_sanitizer_needs_isolation_too(self):
        first, second = built("faults.c", TSAN), built("faults.c", TSAN, "-O1")
        exporters = f"path: {first} }}, {{ id: other, path: {second}, isolate: none"
        said = self.waggle(None, "run", self.scenario(exporters))
        self.assertIn(f"{second} is built with ThreadSanitizer, which needs `isolate", said.stderr)

    def test_a_report_that_does_not_recur_is_a_flaky_failure(self):
        self.environment["FAULTS_ONCE"] = str(self.folder / "once")
        words = ["test", built("faults.c", UBSAN), "--args", "bug: signed", "--only", "steady"]
        said = self.rows(1, *words)
        self.assertIn("flaky", said)
        self.assertIn(f"at {line('signed')}", said)


class Borrowed(Native):
    @pytest.mark.costly
    def test_a_kept_pointer_is_found_with_and_without_a_sanitizer(self):
        for flags, error in (((), "borrowed memory"), ((ASAN,), "heap-use-after-free")):
            for keys in BOTH:
                plugin = built("faults.c", *flags)
                service = (keys + ", sink: { service: es }", "services: [{ id: es, type: search }]")
                self.run_of(0, plugin, "response", *service)
                for what in ("record", "value", "json", "args", "response"):
                    scenario = (
                        plugin,
                        f"kept-{what}",
                        *(service if what == "response" else [keys]),
                    )
                    evidence = self.fails(scenario, error, line("kept"))
                    self.assertEqual(evidence["released"], BORROWED)

    def test_the_card_finds_a_kept_value(self):
        self.rows(0, "test", ledger("none", ASAN, "-DHOST_SINK"), "--only", "steady")
        said = self.rows(1, "test", ledger("borrowed", ASAN, "-DHOST_SINK"), "--only", "steady")
        self.assertIn(f"at {line('borrowed', 'ledger.c')}, in write_rows", said)
        self.assertIn("advice Copy what you keep", said)
        said = self.rows(1, "test", ledger("borrowed"), *SQLITE, "--only", "steady")
        self.assertRegex(said, r"borrowed memory .* at ledger.c:\d+, in write_rows")


class Leaks(Native):
    def setUp(self):
        super().setUp()
        self.need_leak_sanitizer()

    def test_a_leak_has_its_line_and_a_replay_agrees(self):
        plugin = built("faults.c")
        for keys in BOTH:
            run = self.run_of(0, plugin, "holder", keys, "leaks: check")
            self.assertNotIn("memory was not checked", json.dumps(run))
            self.fails((plugin, "leak", keys, "leaks: check"), "memory leak", line("allocation"))
        self.assertIn(line("allocation"), self.replayed())

    def test_leaks_are_checked_beside_the_runtime_of_clang_for_undefined_behaviour(self):
        self.need(toolchain.CLANG)
        plugin = built("faults.c", UBSAN, compiler=toolchain.CLANG)
        for keys in BOTH:
            self.fails((plugin, "leak", keys, "leaks: check"), "memory leak", line("allocation"))

    def test_the_card_finds_a_leak_on_an_error_path_with_a_database(self):
        for flags in ((), (ASAN,)) if cases.CAMPAIGN else ((),):
            marks = self.json(0, "test", ledger("none", *flags), *SQLITE, "--only", "leaks", *BRIEF)
            self.assertIn("checked memory, threads", json.dumps(marks))
            said = self.rows(1, "test", ledger("leak", *flags), *SQLITE, "--only", "leaks")
            self.assertRegex(
                said, f"error memory leak of .* at {line('leak', 'ledger.c')}, in fail"
            )

    def test_what_libraries_allocate_once_is_no_leak(self):
        self.need("g++", "pg_config")
        libraries = ("-lpq", "-lcurl", "-lssl", "-lsqlite3")
        plugin = built("libraries.cpp", *libraries, compiler="g++")
        for keys in BOTH:
            run = self.run_of(0, plugin, "", keys, "leaks: check")
            self.assertNotIn("memory was not checked", json.dumps(run))

    def test_the_summary_says_if_memory_cannot_be_checked(self):
        said = self.rows(None, "test", ledger("none", TSAN), *SQLITE, "--only", "leaks")
        self.assertIn("memory was not checked", said)


class Debugger(Native):
    def setUp(self):
        super().setUp()
        self.need("gdb")
        self.need_leak_sanitizer()  # as gdb does, it needs ptrace

    def debug(self, code, command, typed):
        (self.folder / "typed").write_text(typed.replace("; ", "\n") + "\n")
        return self.shell(code, f"{command} < typed").stderr

    def test_gdb_stops_in_open_at_a_breakpoint_and_at_the_crash(self):
        typed = f"backtrace 1; break {line('kept')}; break make_mistake; continue; print f->records"
        for keys in BOTH:
            command = (
                f"'{WAGGLE}' run {self.write(built('faults.c'), 'null', keys)} --seed 1 --debug"
            )
            said = self.debug(1, command, typed + "; continue; quit")
            self.assertRegex(said, r"(?s)#0 +open_it .*\$1 = 5\n.*SIGSEGV.*" + line("null"))

    def test_a_correct_plugin_passes_after_the_user_has_quit(self):
        scenario = self.write(built("faults.c"), "none", ISOLATED)
        self.assertIn(
            "open_it", self.debug(0, f"'{WAGGLE}' run {scenario} --seed 1 --debug", "quit")
        )

    def test_a_crash_that_needs_file_faults_has_its_places_and_a_command_that_stops_there(self):
        words = ["test", ledger("closed", ASAN), *SQLITE, "--only", "close-with-sink-down"]
        said = self.rows(1, *words, "--junit", "junit.xml", "--html", "card.html")
        place = line("closed", "ledger.c")
        self.assertRegex(said, rf"error AddressSanitizer: heap-use-after-free .* at {place}, in ")
        self.assertRegex(
            said, r"freed ledger.c:\d+, in close_it allocated ledger.c:\d+, in open_it"
        )
        for name in ("junit.xml", "card.html"):
            self.assertIn(f"{place}, in drop_rows", (self.folder / name).read_text())
        command = re.search(r" debug (\S+ run .*? --debug)", said)[1]
        said = self.debug(1, command, "backtrace; quit")
        self.assertRegex(said, r"#\d+ +0x\w+ in drop_rows \(l=.*\)\s+at .*ledger.c")
