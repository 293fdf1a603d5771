"""With Waggle installed into an empty folder: docs/guides/c-exporter.md, command by command, and plugins
with libFuzzer in them."""

import re
import subprocess
from pathlib import Path

from bench import BUGGY, ROOT, SCRATCH, WAGGLE, Bench, cases, full_tier

PREFIX = SCRATCH / "prefix"


def steps(page):
    """Each command of its console blocks, with the lines that it is shown to print."""
    for block in re.findall(r"(?s)```console\n(.*?)```", page):
        for step in re.split(r"(?m)^\$ ", block.replace("\\\n", ""))[1:]:
            command, *lines = step.splitlines()
            yield command, lines


class Installed(Bench):
    @classmethod
    def setUpClass(cls):
        command = ["cmake", "--install", WAGGLE.parent, "--prefix", PREFIX]
        subprocess.run(command, check=True, capture_output=True)

    def setUp(self):
        super().setUp()
        self.environment["PATH"] = f"{PREFIX}/bin:{self.environment['PATH']}"
        self.environment["PKG_CONFIG_PATH"] = str(next(PREFIX.rglob("pkgconfig")))

    def test_the_tutorial_prints_what_it_shows(self):
        self.need_leak_sanitizer()  # as gdb does, it needs ptrace
        tutorial = list(steps((ROOT / "docs/guides/c-exporter.md").read_text()))
        self.assertGreaterEqual(len(tutorial), 10)
        for command, lines in tutorial:
            red = "(blame: plugin)" in "".join(lines)
            rest = self.shell(int(red), f"exec 2>&1; {command}").stdout
            for part in (part.strip() for line in lines for part in line.split("...")):
                self.assertIn(part, rest, command)
                rest = rest[rest.index(part) + len(part) :]

    def finding(self, plugin, bug):
        words = ["--args", f"bug: {bug}", "--time", "25m", "--shrink", "off"]
        said = self.waggle(1, "plugin", "fuzz", plugin, *words).stdout
        self.assertIn("libFuzzer runs and 0 seeded runs", said)
        return said

    def by_pkg_config(self):
        flags = "$(pkg-config --cflags --libs waggle-fuzz)"
        self.shell(0, f"clang -fPIC -shared '{BUGGY}' {flags} -o libmine.so")
        return "libmine.so"

    def test_libfuzzer_finds_a_lost_record(self):
        self.assertIn("ack-soundness", self.finding(self.by_pkg_config(), "put_unchecked"))

    def test_secrets_are_masked_in_the_log_of_libfuzzer(self):
        flags = "$(pkg-config --cflags --libs waggle-fuzz)"
        self.shell(0, f"clang -fPIC -shared '{ROOT}/tests/artifacts/leaky.c' {flags} -o a.so")
        words = ["--args", "password: made-up-marker", "--runs", "4", "--shrink", "off"]
        self.waggle(1, "plugin", "fuzz", "a.so", *words, "--out", "out")
        self.assertIn('"password":"****', (self.folder / "out/libfuzzer.txt").read_text())
        for path in filter(Path.is_file, self.folder.glob("out/**/*")):
            self.assertNotIn(b"made-up-marker", path.read_bytes(), path)

    @full_tier
    def test_inputs_that_reach_more_of_the_plugin_join_the_corpus(self):
        words = ["--runs", "120", "--time", "25m", "--corpus", "kept"]
        result = self.json(0, "plugin", "fuzz", self.by_pkg_config(), *words)
        self.assertGreaterEqual(result["libfuzzer_runs"], 90)
        self.assertTrue([path for path in self.folder.glob("kept/*") if "first" not in path.name])

    @full_tier
    def test_the_cmake_function_builds_one_in_which_overflow_and_leak_are_found(self):
        (self.folder / "CMakeLists.txt").write_text(
            "cmake_minimum_required(VERSION 3.16)\nproject(mine C)\n"
            f'find_package(waggle REQUIRED)\nwaggle_add_fuzzer(mine "{BUGGY}")\n'
        )
        self.shell(0, "CC=clang cmake -B build && cmake --build build")
        self.assertIn("heap-buffer-overflow", self.finding("build/libmine.so", "overflow"))
        self.need_leak_sanitizer()
        self.assertIn("plugin-memory", self.finding("build/libmine.so", "leak"))


if __name__ == "__main__":
    cases.main()
