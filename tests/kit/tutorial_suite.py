"""With Waggle installed into an empty folder: the README and the guides, command by command
(tests/lib/manual_pages.py), and plugins with libFuzzer in them."""

import json
import os
import re
import subprocess
import unittest
from pathlib import Path

import cases
import pytest
import toolchain
from bench import BUGGY, ROOT, SCRATCH, WAGGLE, Bench

# isort: split
import manual_pages  # type: ignore

PREFIX = SCRATCH / "prefix"


class Comparison(unittest.TestCase):
    def test_quoted_output_must_appear_in_order_and_with_whole_numbers(self):
        printed = "lost:   archive 10\n14 passed, 0 failed\n"
        self.assertIsNone(manual_pages.first_missing("lost: ... 10\n...\n14 passed", printed))
        self.assertEqual(manual_pages.first_missing("14 passed\nlost:", printed), "lost:")
        self.assertEqual(manual_pages.first_missing("4 passed", printed), "4 passed")
        self.assertEqual(manual_pages.first_missing("archive 1", printed), "archive 1")

    def test_a_wrong_exit_code_or_output_fails_the_page(self):
        for block in ("$ false\n", "$ true\n$ echo $?\n2\n", "$ echo yes\nno\n"):
            with self.subTest(block), self.assertRaises(AssertionError):
                manual_pages.follow(f"```console\n{block}```\n", SCRATCH, {"PATH": "/bin"})


class Installed(Bench):
    @classmethod
    def setUpClass(cls):
        command = ["cmake", "--install", WAGGLE.parent, "--prefix", PREFIX]
        subprocess.run(command, check=True, capture_output=True)

    def setUp(self):
        super().setUp()
        self.environment["PATH"] = f"{PREFIX}/bin:{self.environment['PATH']}"
        self.environment["PKG_CONFIG_PATH"] = str(next(PREFIX.rglob("pkgconfig")))


class Guides(Installed):
    """tests/junit and tests/harness follow the Java tutorial and the guide to the C harness."""

    def follow(self, name, at_least, **options):
        self.environment.pop("WAGGLE_SHRINK", None)
        self.environment.pop("WAGGLE_WHY", None)
        page = (ROOT / name).read_text().replace("/usr/share/", f"{PREFIX}/share/")
        count = manual_pages.follow(page, self.folder, self.environment, **options)
        self.assertGreaterEqual(count, at_least)

    def test_every_guide_with_commands_is_followed(self):
        tests = Path(__file__).read_text() + (ROOT / "tests/harness/test_harness.py").read_text()
        for page in ROOT.glob("docs/guides/*.md"):
            if "```console" in page.read_text():
                self.assertIn(f'"docs/guides/{page.name}"', tests)

    @pytest.mark.slow
    def test_readme(self):
        """In a clone, where the program is built but not installed."""
        (self.folder / "build").mkdir()
        (self.folder / "build" / "release").symlink_to(WAGGLE.parent)
        self.environment["PATH"] = os.environ["PATH"]
        (self.folder / "docs").symlink_to(ROOT / "docs")
        self.need_leak_sanitizer()
        self.follow("README.md", 6)
        first_screen = "\n".join((ROOT / "README.md").read_text().splitlines()[:30])
        self.assertRegex(first_screen, r"(?m)^FAILED .* records were lost")
        (test,) = re.findall(r"(?s)```c\n(.*?)```", (ROOT / "README.md").read_text())
        start, *rest = test.splitlines()
        self.assertIn('wg_harness_start("orders.yaml", seed)', start)
        for line in rest:
            self.assertIn(line, (ROOT / "exporters/template/c/cluster_test.c").read_text())
        scenario = (ROOT / "docs/examples/outage.yaml").read_text()
        self.assertIn(f"```yaml\n{scenario}```", (ROOT / "README.md").read_text())
        for name in "junit.xml", "outage.html":
            self.assertIn("outage", (self.folder / "waggle-out" / name).read_text())

    @pytest.mark.slow
    def test_first_run(self):
        self.follow("docs/getting-started/first-run.md", 3)

    @pytest.mark.slow
    def test_report_card(self):
        def wanted(line):  # the whole card of a program takes a minute
            return cases.CAMPAIGN or "--junit card.xml" not in line

        self.follow("docs/guides/test-an-exporter.md", 4, wanted=wanted)

    @pytest.mark.slow
    def test_python(self):
        self.follow("docs/guides/python-exporter.md", 6)

    @pytest.mark.slow
    @pytest.mark.costly
    def test_c(self):
        self.need_leak_sanitizer()  # as gdb does, it needs ptrace
        self.follow("docs/guides/c-exporter.md", 13)

    @pytest.mark.slow
    @pytest.mark.costly
    def test_external_storage(self):
        self.need_leak_sanitizer()  # file faults need ptrace too
        self.follow("docs/guides/external-storage.md", 8)

    @pytest.mark.slow
    @pytest.mark.costly
    def test_elasticsearch(self):
        self.follow("docs/guides/elasticsearch.md", 4)

    def test_scenario(self):
        self.follow("docs/guides/write-a-scenario.md", 7)

    @pytest.mark.slow
    def test_ci(self):
        self.follow("docs/guides/ci.md", 10)

    def test_the_workflows_of_the_ci_guide_are_the_packaged_ones(self):
        page = (ROOT / "docs/guides/ci.md").read_text()
        for name in ("github.yml", "gitlab.yml"):
            lines = (ROOT / "packaging/sweeps" / name).read_text().splitlines(keepends=True)
            self.assertIn("".join(one for one in lines if not one.lstrip().startswith("#")), page)

    @pytest.mark.slow
    def test_debugging(self):
        self.follow("docs/guides/debugging.md", 6)

    @pytest.mark.slow
    @pytest.mark.costly
    def test_duplicates(self):
        self.follow("docs/guides/duplicates.md", 7)

    def test_two_regions(self):
        self.follow("docs/guides/two-regions.md", 2)

    @pytest.mark.slow
    @pytest.mark.costly
    def test_disk_size(self):
        self.follow("docs/guides/disk-size.md", 8, wanted=lambda line: "run planned" not in line)

    @pytest.mark.slow
    @pytest.mark.costly
    def test_disk_size_is_confirmed_at_a_small_size(self):
        page = (ROOT / "docs/guides/disk-size.md").read_text().split("## Camunda 8.9")[0]
        segments = "    - { name: ZEEBE_BROKER_DATA_LOGSEGMENTSIZE, value: 256KB }\n"
        period = "    - { name: ZEEBE_BROKER_DATA_SNAPSHOTPERIOD, value: 1m }\n"
        page = page.replace("  env:\n", "  env:\n" + period + segments)
        page = re.sub(r"(?s)Neither file describes.*## 2\.", "", page)
        page = page.replace("--rate 20/s", "--rate 3/s").replace("--outage 24h", "--outage 20m")
        page = re.sub(r"(?m)^(  - |log growth|steady|longest|disk | +disk\.).*", "", page)
        self.assertEqual(manual_pages.follow(page, self.folder, self.environment), 5)
        words = ["capacity", "planned.yaml", "--outage", "20m", "--format", "json"]
        estimate = json.loads(self.waggle(0, *words).stdout)["peak_bytes"]
        (results,) = self.folder.rglob("results.json")
        brokers = json.loads(results.read_text())["runs"][0]["usage"]["brokers"]
        peak = max(broker["used_bytes"]["peak"] for broker in brokers)
        self.assertAlmostEqual(peak, estimate, delta=estimate / 10)
        self.assertGreater(peak, 40 << 20)

    def test_backups(self):
        self.follow("docs/guides/backups.md", 10)

    def test_sequences(self):
        self.follow("docs/reference/sequences.md", 1)


class LibFuzzer(Installed):
    def finding(self, plugin, bug):
        words = ["--args", f"bug: {bug}", "--time-budget", "25m", "--shrink", "off"]
        said = self.waggle(1, "fuzz", plugin, *words).stdout
        self.assertIn("libFuzzer runs and", said)
        return said

    def by_pkg_config(self):
        flags = "$(pkg-config --cflags --libs waggle-fuzz)"
        self.shell(0, f"{toolchain.CLANG} -fPIC -shared '{BUGGY}' {flags} -o libmine.so")
        return "libmine.so"

    @pytest.mark.slow
    def test_libfuzzer_finds_a_lost_record(self):
        self.assertIn("ack-soundness", self.finding(self.by_pkg_config(), "put_unchecked"))

    @pytest.mark.slow
    def test_inputs_without_faults_are_counted(self):
        words = ["--runs", "60", "--time-budget", "25m"]
        result = self.json(0, "fuzz", self.by_pkg_config(), *words)
        self.assertGreater(result["screened_runs"], result["libfuzzer_runs"] / 2)
        self.assertLessEqual(result["screened_runs"], result["libfuzzer_runs"])

    @pytest.mark.slow
    def test_inputs_that_reach_more_of_the_plugin_join_the_corpus(self):
        words = ["--runs", "400", "--time-budget", "25m", "--corpus", "kept"]
        result = self.json(0, "fuzz", self.by_pkg_config(), *words)
        self.assertGreaterEqual(result["libfuzzer_runs"], 90)
        self.assertTrue([path for path in self.folder.glob("kept/*") if "seed" not in path.name])

    @pytest.mark.slow
    @pytest.mark.costly
    def test_the_cmake_function_builds_one_in_which_overflow_and_leak_are_found(self):
        (self.folder / "CMakeLists.txt").write_text(
            "cmake_minimum_required(VERSION 3.16)\nproject(mine C)\n"
            f'find_package(waggle REQUIRED)\nwaggle_add_fuzzer(mine "{BUGGY}")\n'
        )
        self.shell(0, f"CC={toolchain.CLANG} cmake -B build && cmake --build build")
        self.assertIn("heap-buffer-overflow", self.finding("build/libmine.so", "overflow"))
        self.need_leak_sanitizer()
        self.assertIn("plugin-memory", self.finding("build/libmine.so", "leak"))
