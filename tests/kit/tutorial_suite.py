"""With Waggle installed into an empty folder: the README and the guides, command by command
(tests/lib/manual_pages.py), and plugins with libFuzzer in them."""

import json
import os
import re
import unittest
from pathlib import Path

import cases
import commands
import pytest
import toolchain
from bench import BUGGY, ROOT, SCRATCH, WAGGLE, need_leak_sanitizer

# isort: split
import manual_pages  # type: ignore

PREFIX = SCRATCH / "prefix"


def in_ci_without(text):
    """Only a campaign runs the long commands that contain the text."""
    return lambda line: cases.CAMPAIGN or text not in line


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


class Installed(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        commands.must("cmake", "--install", WAGGLE.parent, "--prefix", PREFIX)

    def setUp(self):
        os.environ["PATH"] = f"{PREFIX}/bin:{os.environ['PATH']}"
        os.environ["PKG_CONFIG_PATH"] = str(next(PREFIX.rglob("pkgconfig")))


class Guides(Installed):
    """tests/junit and tests/harness follow the Java tutorial and the guide to the C harness."""

    def follow(self, name, at_least, shorter=None, **options):
        """Outside a campaign, the first text of `shorter` is replaced with the second."""
        os.environ.pop("WAGGLE_SHRINK", None)
        os.environ.pop("WAGGLE_WHY", None)
        page = (ROOT / name).read_text().replace("/usr/share/", f"{PREFIX}/share/")
        if shorter and not cases.CAMPAIGN:
            self.assertIn(shorter[0], page)
            page = page.replace(*shorter)
        count = manual_pages.follow(page, Path.cwd(), os.environ, **options)
        self.assertGreaterEqual(count, at_least)

    def test_every_guide_with_commands_is_followed(self):
        tests = Path(__file__).read_text() + (ROOT / "tests/harness/test_harness.py").read_text()
        for page in ROOT.glob("docs/guides/*.md"):
            if "```console" in page.read_text():
                self.assertIn(f'"docs/guides/{page.name}"', tests)

    @pytest.mark.slow
    def test_readme(self):
        """In a clone, where the program is built but not installed."""
        Path("build").mkdir()
        (Path.cwd() / "build" / "release").symlink_to(WAGGLE.parent)
        os.environ["PATH"] = os.environ["PATH"].removeprefix(f"{PREFIX}/bin:")
        Path("docs").symlink_to(ROOT / "docs")
        need_leak_sanitizer()
        self.follow("README.md", 6, ("&& ctest ", "&& ctest -E smoke "))  # test_c runs that card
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
            self.assertIn("outage", (Path.cwd() / "waggle-out" / name).read_text())

    @pytest.mark.slow
    def test_first_run(self):
        self.follow("docs/getting-started/first-run.md", 3)

    @pytest.mark.slow
    def test_report_card(self):
        self.follow("docs/guides/test-an-exporter.md", 4, wanted=in_ci_without("--junit card.xml"))

    @pytest.mark.slow
    def test_python(self):
        self.follow("docs/guides/python-exporter.md", 6)

    @pytest.mark.slow
    @pytest.mark.costly
    def test_c(self):
        need_leak_sanitizer()  # as gdb does, it needs ptrace
        self.follow("docs/guides/c-exporter.md", 13)

    @pytest.mark.slow
    @pytest.mark.costly
    def test_external_storage(self):
        need_leak_sanitizer()  # file faults need ptrace too
        self.follow("docs/guides/external-storage.md", 8)

    @pytest.mark.slow
    @pytest.mark.costly
    def test_elasticsearch(self):
        self.follow("docs/guides/elasticsearch.md", 4)

    @pytest.mark.slow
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

    @pytest.mark.slow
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
        self.assertEqual(manual_pages.follow(page, Path.cwd(), os.environ), 5)
        words = ["capacity", "planned.yaml", "--outage", "20m", "--format", "json"]
        estimate = json.loads(commands.waggle(*words).stdout)["peak_bytes"]
        (results,) = Path.cwd().rglob("results.json")
        brokers = json.loads(results.read_text())["runs"][0]["usage"]["brokers"]
        peak = max(broker["used_bytes"]["peak"] for broker in brokers)
        self.assertAlmostEqual(peak, estimate, delta=estimate / 10)
        self.assertGreater(peak, 40 << 20)

    @pytest.mark.slow
    def test_backups(self):
        self.follow("docs/guides/backups.md", 10, wanted=in_ci_without("--seeds 10"))

    def test_sequences(self):
        self.follow("docs/reference/sequences.md", 1)


class LibFuzzer(Installed):
    def finding(self, plugin, bug):
        words = ["--args", f"bug: {bug}", "--time-budget", "25m", "--shrink", "off"]
        said = commands.waggle("fuzz", plugin, *words, code=1).stdout
        self.assertIn("libFuzzer runs and", said)
        return said

    def by_pkg_config(self):
        flags = "$(pkg-config --cflags --libs waggle-fuzz)"
        commands.shell(f"{toolchain.CLANG} -fPIC -shared '{BUGGY}' {flags} -o libmine.so")
        return "libmine.so"

    @pytest.mark.slow
    def test_libfuzzer_finds_a_lost_record(self):
        self.assertIn("ack-soundness", self.finding(self.by_pkg_config(), "put_unchecked"))

    @pytest.mark.slow
    def test_inputs_that_reach_more_of_the_plugin_join_the_corpus(self):
        words = ["--runs", "400", "--time-budget", "25m", "--corpus", "kept"]
        result = commands.report("fuzz", self.by_pkg_config(), *words)
        self.assertGreaterEqual(result["libfuzzer_runs"], 90)
        self.assertGreater(result["screened_runs"], result["libfuzzer_runs"] / 2)
        self.assertLessEqual(result["screened_runs"], result["libfuzzer_runs"])
        self.assertTrue([path for path in Path.cwd().glob("kept/*") if "seed" not in path.name])

    @pytest.mark.slow
    @pytest.mark.costly
    def test_the_cmake_function_builds_one_in_which_overflow_and_leak_are_found(self):
        Path("CMakeLists.txt").write_text(
            "cmake_minimum_required(VERSION 3.16)\nproject(mine C)\n"
            f'find_package(waggle REQUIRED)\nwaggle_add_fuzzer(mine "{BUGGY}")\n'
        )
        commands.shell(f"CC={toolchain.CLANG} cmake -B build && cmake --build build")
        self.assertIn("heap-buffer-overflow", self.finding("build/libmine.so", "overflow"))
        need_leak_sanitizer()
        self.assertIn("plugin-memory", self.finding("build/libmine.so", "leak"))
