"""script/bootstrap, build and search, in a copy where the tools they call are fakes."""

import os
import shutil
import sys
import tempfile
import unittest
from pathlib import Path

import cases
import commands
import pytest
from commands import execute
from searches import Findings  # type: ignore
from toolchain import NEEDS

BASIC_TOOLS = (
    "dirname readlink uname awk sed cut tr env cat grep mkdir tail rm mktemp sleep sort ln find tee"
)


class Scripts(unittest.TestCase):
    def setUp(self):
        self.root = Path(self.enterContext(tempfile.TemporaryDirectory()))
        shutil.copytree(cases.ROOT / "script", self.root / "script")
        (self.root / "bin").mkdir()
        for tool in BASIC_TOOLS.split():
            (self.root / "bin" / tool).symlink_to(shutil.which(tool) or tool)
        for name in ("toolchain.env", ".python-version"):
            shutil.copy(cases.ROOT / name, self.root)
        self.fake("bin/cmake", f"echo cmake version {NEEDS['CMAKE']}.1")
        self.fake("bin/gcc", f"echo {NEEDS['GCC']}.1.0")
        self.fake("bin/javac", f"echo javac {NEEDS['JAVA']}")
        self.fake("bin/mvn", f"echo Apache Maven {NEEDS['MAVEN']}.2")
        self.fake("bin/python3", f"echo Python {NEEDS['PYTHON']}.0")
        (self.root / "build/venv/bin").mkdir(parents=True)
        self.fake("build/venv/bin/pip", "")
        self.fake("bin/ninja", "")
        self.fake("bin/make", "")
        self.fake("bin/cc", "cat")
        self.fake("bin/id", "echo 0")
        self.fake("bin/pkg-config", f'! grep -qxF "${{2%% *}}" {self.root}/absent')
        self.lacks()

    def fake(self, name, body):
        path = self.root / name
        path.unlink(missing_ok=True)
        path.write_text(f"#!/bin/sh\n{body}\n")
        path.chmod(0o755)

    def lacks(self, *libraries):
        (self.root / "absent").write_text("".join(f"{name}\n" for name in libraries))

    def script(self, status, name, *arguments, **environment):
        only = {"PATH": str(self.root / "bin"), "HOME": str(self.root), **environment}
        return execute(self.root / "script" / name, *arguments, env=only, code=status).stderr

    def installed_by(self, *arguments):
        self.fake("bin/apt-get", '[ "$1" = update ] || { shift 3; echo "$@" >asked; : >absent; }')
        self.script(0, "bootstrap", *arguments)
        return (self.root / "asked").read_text().split()

    def test_without_apt_a_complete_system_is_accepted(self):
        self.lacks("hiredis")
        self.assertEqual(self.script(0, "bootstrap", "--program"), "")

    def test_without_apt_the_missing_parts_are_named(self):
        self.lacks("jansson", "libzstd")
        named = [line.split()[0] for line in self.script(1, "run").splitlines()[1:]]
        self.assertEqual(named, ["Jansson", "Zstandard"])

    def test_tools_that_are_too_old_are_named_with_their_versions(self):
        self.fake("bin/cmake", "echo cmake version 3.25.1")
        self.fake("bin/gcc", "echo 9")
        self.fake("bin/mvn", "echo Apache Maven 3.9.16")
        (self.root / "bin/javac").unlink()
        self.assertEqual(
            self.script(1, "bootstrap", "--junit").splitlines()[-4:],
            [
                f"  GCC {NEEDS['GCC']} or later (found: 9)",
                f"  CMake {NEEDS['CMAKE']} or later (found: 3.25.1)",
                f"  the JDK {NEEDS['JAVA']} or later (found: none)",
                f"  Maven {NEEDS['MAVEN']} or later (found: 3.9.16)",
            ],
        )

    def test_the_program_needs_no_gcc_if_cc_names_a_compiler(self):
        (self.root / "bin/gcc").unlink()
        self.assertIn("GCC", self.script(1, "bootstrap", "--program"))
        self.script(0, "bootstrap", "--program", CC="clang")

    def test_another_operating_system_is_sent_to_the_container(self):
        self.fake("bin/uname", "echo Darwin")
        self.assertIn("container", self.script(1, "run"))

    def test_the_program_installs_only_what_it_lacks(self):
        self.lacks("yaml-0.1")
        (self.root / "bin/make").unlink()
        self.assertEqual(self.installed_by("--program"), ["libyaml-dev", "make"])

    def test_the_tests_install_everything(self):
        self.lacks("yaml-0.1", "libmicrohttpd", "libmd")
        packages = self.installed_by()
        for name in ("libyaml-dev", "libmicrohttpd-dev", "libmd-dev", "libcmocka-dev"):
            self.assertIn(name, packages)
        self.assertIn("postgresql", packages)
        self.assertIn(f"clang-{NEEDS['CLANG']}", packages)

    def test_a_tool_that_is_too_old_comes_from_conda_forge_once(self):
        folder = self.root / ".cache/waggle/cmake/bin"
        folder.mkdir(parents=True)
        (self.root / "bin/cmake").rename(folder / "cmake")
        self.fake("bin/cmake", "echo cmake version 3.25.1")
        self.fake("bin/micromamba", 'echo "$@" >>installed')
        self.script(0, "bootstrap", "--program")
        self.assertEqual(self.script(0, "bootstrap", "--program"), "")
        (command,) = (self.root / "installed").read_text().splitlines()
        self.assertRegex(command, f"{folder.parent} .* conda-forge cmake={NEEDS['CMAKE']}$")

    def test_a_warning_fails_only_the_build_of_the_tests(self):
        self.fake(
            "bin/cmake",
            'case "$*" in *WERROR=ON) : >strict ;; *WERROR=OFF) rm strict ;;\n'
            '--build*) [ ! -e strict ] || { echo "error: x [-Werror=shadow]"; exit 1; } ;; esac',
        )
        self.script(0, "build", "release")
        self.assertIn("-Werror", self.script(1, "build", "release", WAGGLE_WERROR="1"))
        self.script(0, "build", "release")

    def test_warnings_are_errors_only_with_a_tested_compiler(self):
        probe = self.root / "probe.cmake"
        rules = cases.ROOT / "packaging/compilers.cmake"
        probe.write_text(f'include("{rules}")\nmessage(${{WG_COMPILER_IS_TESTED}})')
        tested = (f"GNU {NEEDS['GCC']}.2 ON", f"Clang {NEEDS['CLANG']}.1.7 ON")
        for row in (*tested, "GNU 99.1 OFF", "Clang 100 OFF", "New 1 OFF"):
            name, version, expected = row.split()
            compiler = [f"-DCMAKE_C_COMPILER_ID={name}", f"-DCMAKE_C_COMPILER_VERSION={version}"]
            command = ["cmake", *compiler, "-P", probe]
            done = execute(*command, code=0)
            self.assertEqual(done.stderr.strip(), expected, row)

    def test_the_log_of_apt_is_shown_only_if_it_fails(self):
        self.lacks("jansson")
        self.fake("bin/apt-get", "echo Unpacking; echo no space >&2; exit 100")
        printed = self.script(1, "bootstrap", "--program")
        self.assertRegex(printed, r"(?s) failed\nUnpacking\nno space\n.*install .* libjansson-dev")
        self.fake("bin/apt-get", "echo Unpacking; echo warning >&2; : >absent")
        printed = self.script(0, "bootstrap", "--program")
        self.assertRegex(printed, r"\Ascript/bootstrap: installing libjansson-dev\.+ done\n\Z")

    def fake_cmake(self, building):
        """It appends a line to `calls` when it configures."""
        commands.write(self.root / "CMakePresets.json", "{}")
        os.utime(self.root / "CMakePresets.json", (1, 1))
        configuring = "echo -- Configuring; echo >>calls; mkdir -p build/release; "
        configuring += "echo WG_WERROR:BOOL=ON | tee build/release/CMakeCache.txt >$ninja"
        self.fake(
            "bin/cmake",
            "ninja=build/release/build.ninja\n"
            f'case "$1" in --preset) {configuring} ;; --build) {building} ;; esac',
        )

    def times_configured(self):
        return (self.root / "calls").read_text().count("\n")

    def test_a_build_shows_how_far_it_has_come(self):
        self.fake_cmake("for n in 1 2 20 21 39 40; do echo [$n/40${NINJA_STATUS:+ 1s}] B; done")
        printed = self.script(0, "build", "release", NINJA_STATUS="[%f/%t %es] ")
        self.assertEqual(printed, "building release: configuring 0% 50% linking done\n")
        self.fake_cmake("echo [9/40] Building; echo broken; exit 3")
        self.assertRegex(self.script(1, "build", "release"), r"(?s)\A[^\n]*20% failed\n.*broken")

    def test_a_finished_build_configures_only_after_new_presets_or_without_its_cache(self):
        self.fake_cmake("echo [0/2] Re-checking globbed directories; echo ninja: no work to do.")
        self.script(0, "build", "release")
        self.assertEqual(self.script(0, "build", "release", WAGGLE_WERROR="1"), "")
        self.assertEqual(self.times_configured(), 1)
        os.utime(self.root / "build/release/build.ninja", (0, 0))
        self.script(0, "build", "release")
        self.assertEqual(self.times_configured(), 2)
        (self.root / "build/release/CMakeCache.txt").unlink()
        self.script(0, "build", "release")
        self.assertEqual(self.times_configured(), 3)

    def test_a_clash_of_private_names_regroups_the_files(self):
        error = "echo In file included from /unity/a.c; echo x.c:1: error: N redefined; exit 1"
        self.fake_cmake(f'[ "$(grep -c "" calls)" = 2 ] || {{ {error}; }}')
        self.script(0, "build", "release")
        self.assertEqual(self.times_configured(), 2)

    @pytest.mark.slow
    def test_either_version_of_libmongoc_is_enough(self):
        self.lacks("libmongoc-1.0")
        self.assertNotIn("libmongoc-dev", self.installed_by())
        self.lacks("libmongoc-1.0", "mongoc2")
        self.assertIn("libmongoc-dev", self.installed_by())

    def search(self, status, name):
        command = [sys.executable, self.root / "script/search", name, "--time-budget", "1s"]
        command += ["--waggle", self.root / "bin/waggle"]
        return execute(*command, code=status).stdout

    @pytest.mark.slow
    def test_a_search_uses_new_seeds_and_prints_a_rate_and_commands(self):
        runs = '{"verdict":"passed"},{"verdict":"skipped"},{"verdict":"failed","replay":"do %s"}'
        self.fake("bin/waggle", f"""sleep 1; printf '{{"runs":[{runs}]}}' $3; exit 1""")
        first, second = (self.search(1, "swarm").splitlines() for _ in range(2))
        self.assertEqual(first[0], "swarm: 1 of 2 failed (50.00%)")
        self.assertRegex(first[1], r"do \d+")
        self.assertNotEqual(first[1], second[1])

    @pytest.mark.slow
    def test_a_search_keeps_the_input_that_a_fuzzer_found(self):
        (self.root / "fuzz").mkdir()
        for name in ("main", "canary", "lcov"):
            (self.root / f"fuzz/fuzz_{name}.c").touch()
        (self.root / "build/fuzz/fuzz").mkdir(parents=True)
        for name in ("script/build", "build/fuzz/fuzz/fuzz_canary", "build/fuzz/fuzz/fuzz_lcov"):
            self.fake(name, "")
        self.assertIn("not tested", self.search(1, "fuzzers"))
        self.fake("build/fuzz/fuzz/fuzz_canary", "exit 1")
        self.assertIn("0 of 1 failed", self.search(0, "fuzzers"))
        self.fake("build/fuzz/fuzz/fuzz_lcov", "echo Test unit written to crash; : >crash; exit 1")
        self.assertRegex(self.search(1, "fuzzers"), r"fuzz_lcov \S*build/search/.*/crash\n")

    def test_a_known_failure_rate_is_accepted_but_not_a_higher_one(self):
        rates = [Findings(30, 0, [""] * failed, expected_rate=0.2) for failed in (0, 6, 11, 12)]
        self.assertEqual([each.is_acceptable() for each in rates], [True, True, True, False])


@pytest.mark.slow
@pytest.mark.parametrize("module", ["bench_clients", "bench_defects", "bench_waits"])
def test_the_benchmarks_find_the_modules_of_the_tests(module):
    source = f"import {module}, suite_modules; suite_modules.add_to_path(); import clock_suite"
    commands.must(sys.executable, "-c", source, cwd=cases.ROOT / "script/lib")
