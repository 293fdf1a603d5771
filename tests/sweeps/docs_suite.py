"""Runs the `waggle` commands in the reference and contributors' pages, word for word and in order.
tests/kit/tutorial_suite.py follows the README and the guides.

Each page gets a folder with the files that its commands name (STAND_INS) or that it shows after
`$ cat`. Scenarios there are tiny, so that a thousand seeds are affordable. A command must end with
0, or with 1 if it is about something that is red on purpose. Of commands that cannot be run
here, and of those within sentences, the name and the options must exist."""

import json
import re

import pytest
from backup_suite import make_backup
from sweep_case import REAL, RED, ROOT, SMALL, Case
from wire_suite import ENTRY, RECORD, Bench, zdb_entries

pytestmark = pytest.mark.no_extra_runs

PAGES = [ROOT / "README.md", ROOT / "CONTRIBUTING.md", *sorted(ROOT.glob("docs/**/*.md"))]
TUTORIALS = {ROOT / "README.md", ROOT / "docs/getting-started/first-run.md"}
TUTORIALS |= {ROOT / "docs/getting-started/java-tutorial.md"}
TUTORIALS |= set(ROOT.glob("docs/guides/*.md"))
IDLE = SMALL + "duration: 1s\nseeds: { demo: 1, ci: 2, nightly: 16 }\n"
RED_ON_PURPOSE = r"^waggle (run|replay|swarm) my-exporter"
# A pattern for "PAGE: COMMAND", and the test that runs such commands with all that it needs.
ELSEWHERE = {
    r"waggle live-api": "tests/cluster/live_api_suite.py",
    r"waggle test \S+.jar": "tests/programs/java_suite.py",
    r"waggle (plugin info|test) libmine": "tests/kit/card_suite.py",
    r"waggle fuzz libmine": "tests/kit/fuzz_suite.py",
    r"^plugin.md: .* own.yaml": "tests/database/any_sink_suite.py",
    r"^plugin.md: waggle merge": "tests/kit/shards_suite.py",
    r"^capacity.md: .* values.yaml .*--vary": "tests/reports/test_setting_names.py",
    r"^sequences.md: ": "tests/kit/tutorial_suite.py",
    r"^exporter-api.md: ": "tests/package/installed_suite.py",
}


def store(case):
    make_backup(Bench(str(REAL), str(case.folder)), 7)
    prefix = "ZEEBE_BROKER_DATA_BACKUP_"
    case.env |= {f"{prefix}STORE": "FILESYSTEM", f"{prefix}FILESYSTEM_BASEPATH": "store"}
    broker = {"cluster": {"partitionsCount": 2}, "data": {"directory": str(case.folder / "data")}}
    case.write("application.yaml", json.dumps({"zeebe": {"broker": broker}}))


def journal(case):
    case.write("dump.json", json.dumps(zdb_entries(1, 3)))
    case.shell("mkdir -p data/partitions; waggle journal import dump.json data/partitions/1")


def two_sweeps(case):
    for name in ("before", "after"):
        case.waggle(f"run {case.scenario('idle', IDLE)} --out waggle-out/{name}")


# What a command holds, and what is made before the first such one of a page.
STAND_INS = {
    "scenarios/": lambda case: case.scenario("idle", IDLE),
    "my-exporter.yaml": lambda case: case.shell(f"mv -n {case.scenario('my-exporter', RED)} ."),
    "> docs/": lambda case: case.shell("mkdir -p docs/reference"),
    "order.bpmn": lambda case: case.write(
        "order.bpmn", (ROOT / "scenarios" / "processes" / "review.bpmn").read_text()
    ),
    "record.hex": lambda case: case.write("record.hex", ENTRY.hex()),
    "records.ndjson": lambda case: case.write("records.ndjson", json.dumps(RECORD) + "\n"),
    "data/partitions/1": journal,
    "waggle backup": store,
    "waggle-out/before": two_sweeps,
}


def commands(page):
    """Each with what the page shows as its output."""
    for kind, block in re.findall(r"^```(sh|console)\n(.*?)^```", page.read_text(), re.S | re.M):
        text = block.replace("\\\n", "")
        for step in re.split(r"^\$ ", text, flags=re.M) if kind == "console" else text.split("\n"):
            line, _, shown = step.partition("\n")
            yield re.sub(r"\s+# .*", "", line), shown


class Docs(Case):
    def run_page(self, page):
        self.setUp()
        unmade, count = dict(STAND_INS), 0
        for line, shown in commands(page):
            if re.fullmatch(r"cat [\w.-]+", line):
                self.write(line[4:], shown)
            elsewhere = any(re.search(pattern, f"{page.name}: {line}") for pattern in ELSEWHERE)
            if elsewhere or not line.startswith("waggle "):
                continue
            self.assertNotIn("://", line, "it names an address: that needs a test of its own")
            for word in [word for word in unmade if word in line]:
                unmade.pop(word)(self)
            for path, name in re.findall(r"(scenarios/(?:\S*/)?([\w-]+)\.yaml)", line):
                self.assertTrue((ROOT / path).exists(), path)
                self.write(path, f"apiVersion: waggle/v1alpha1\nname: {name}\n{IDLE}")
            code = 1 if re.search(RED_ON_PURPOSE, line) else 0
            said = self.shell(line.replace("/mnt/backups", "store"), code)
            for sums in re.findall(r"^\d+ passed, .*", shown, re.M):
                self.assertIn(sums, said)
            count += 1
        return count

    @pytest.mark.slow
    def test_commands_run(self):
        count = 0
        for page in (page for page in PAGES if page not in TUTORIALS):
            with self.subTest(page.name):
                count += self.run_page(page)
        print(f"{count} commands were run")
        self.assertGreater(count, 30)
        self.assertEqual([test for test in ELSEWHERE.values() if not (ROOT / test).exists()], [])

    def test_commands_and_options_exist(self):
        helps = {"help": ""}
        for page in PAGES:
            inline = re.findall(r"`(waggle\s[^`]*)`", page.read_text())
            for line in inline + [line for line, _ in commands(page)]:
                for name, rest in re.findall(r"(?:^|\| )waggle\s+([a-z][a-z-]*)([^|;]*)", line):
                    with self.subTest(page=page.name, line=line):
                        if name not in helps:
                            helps[name] = self.waggle(f"help {name}")
                        for option in re.findall(r"\s(--[\w-]+)", rest.split(" -- ")[0]):
                            self.assertRegex(helps[name], option + r"(?![\w-])")

    def test_links_outside_the_site_lead_to_files(self):
        """MkDocs checks the links within docs/."""
        for page in ROOT.glob("*.md"):
            for target in re.findall(r"\]\(([\w./-]+)(?:#[\w-]+)?\)", page.read_text()):
                self.assertTrue((ROOT / target).exists(), f"{page.name}: {target}")

    def test_every_case_of_the_report_card_is_documented(self):
        page = (ROOT / "docs/reference/test-cases.md").read_text()
        listing = self.waggle("test recorder --only no-such-case 2>&1", 2)
        names = re.findall(r"[a-z-]+", listing.partition("The cases are:")[2])
        self.assertIn("each-restart", names)
        self.assertEqual([name for name in names if f"`{name}`" not in page], [])
