"""Every kind of notice, through every command and format. No command may drop one.

Each example changes a stored result. Commands then read it from a ledger or a shard."""

import copy
import csv
import html
import io
import json
import re
import shutil
import tempfile
from dataclasses import dataclass, field
from pathlib import Path

import built
import commands
import pytest
import small_cluster
from report_case import Case

SEARCH = str(built.file("tests/reports/summarise_search"))
SCENARIO = """apiVersion: waggle/v1alpha1
name: s
verify: brief
workload: [{ process: one-task, rate: 1/s, until: 2s }]
exporters: [{ id: a, type: recorder }]
"""
SWEEP = ("s.yaml", "--seeds", "1..2", "-j", 1, "--shrink", "off", "--quiet")
VARY = (*SWEEP, "--vary", "cluster.snapshotPeriod=1m,2m")
FILES = ("junit", "html", "md", "csv")
STRICT = ("--require-complete", "--fail-on-warning")


@dataclass
class Example:
    change: dict  # of a run's result
    words: str  # a pattern that every format has
    headline: str  # and one for the headline
    fails: str = ""  # the option under which it fails a command, or "always"
    in_diff: str = ""  # replaces both patterns there
    mark: dict = field(default_factory=dict)  # of the case on a card
    also_fails: str = ""  # a second option


def step(outcome):
    issue = {"step": 1, "name": "takeBackup", "at_ns": 0, "outcome": outcome, "message": "marker"}
    return {"step_issues": [issue]}


def unchecked(check):
    return {"not_checked": [{"check": check, "exporter": "a", "reason": "marker", "count": 1}]}


VIOLATION = {"invariant": "sink-loss", "blame": "plugin", "reason": "lost", "message": "marker"}
WARNING = {"kind": "schema", "subject": "a", "message": "marker"}
UNKNOWN = {"name": "marker", "line": 1, "unit": "count", "value": None, "min": 0, "max": 1}
LATE = {"kind": "fault", "name": "marker", "number": 1, "acted": True, "load": "none"}
FAILED = {"verdict": 1, "remedy": "", "failure": "steady sink-loss", "needs": "nothing"}
COMPLETE = "--require-complete"
PROVOKED = ("unsimulated_step", "failed_step", "idle_fault", "idle_exporter")
EXAMPLES = {
    "error": Example(
        {"verdict": "error", "error": "marker"},
        "marker|ended in an error",
        "^ERROR",
        "always",
        "ended in an error",
        {"verdict": 2, "happened": "marker"},
    ),
    "violation": Example(
        {"verdict": "failed", "violations": [VIOLATION]},
        "marker|sink-loss|records to disappear|runs failed",
        "^FAILED",
        "always",
        "[Vv]erdicts differ|runs failed",
        FAILED,
    ),
    "not_run": Example(
        {"verdict": "skipped"},
        "skipped|not be tested",
        "skipped|not be tested|not checked",
        COMPLETE,
        mark={"verdict": 3, "happened": "skipped"},
    ),
    "unsimulated_step": Example(step("not_simulated"), "marker", "not simulated", COMPLETE),
    "failed_step": Example(step("failed"), "marker", r"step.* fail", COMPLETE),
    "idle_fault": Example(
        {"actions": [{"kind": "nemesis", "name": "nemesis", "skipped": True}]},
        "nemesis drew no fault",
        "injected|no effect",
        COMPLETE,
    ),
    "idle_exporter": Example(
        {"duplicates": [{"exporter": "marker", "partition": 1, "sink": "simulated"}]},
        "marker received no record",
        "received no record|stored nothing",
        COMPLETE,
    ),
    "spent_budget": Example(unchecked("sink-experiments"), "marker", "out of budget", COMPLETE),
    "missing_load": Example(
        {"actions": [LATE], "limits": [UNKNOWN | {"name": "size", "value": 0}]},
        "marker acted",
        "marker acted without load|lacked load",
        COMPLETE,
        also_fails="--fail-on-warning",
    ),
    "remark": Example({"caveats": ["marker"]}, "marker", "^PASSED|^UNCHANGED"),
    "warning": Example({"warnings": [WARNING]}, "marker", "1 warn|schema", "--fail-on-warning"),
    "skipped_check": Example(unchecked("record-sequence"), "marker", "1 check was incomplete"),
    "unknown_figure": Example(
        {"limits": [UNKNOWN]}, "marker.{0,30}unknown|figure is unk", "unknown"
    ),
}


def plain(text):
    return " ".join(html.unescape(text).replace("\\", "").split())


def headline_of(text):
    return plain(re.search(r"^[A-Z][A-Z ]+  .*(\n {5,}.*)*", text, re.M)[0])


def kinds_in(notices):
    return [notice["kind"] for notice in notices]


@pytest.mark.slow
class Matrix(Case):
    @classmethod
    def setUpClass(cls):
        cls.stored = Path(cls.enterClassContext(tempfile.TemporaryDirectory()))
        (cls.stored / "s.yaml").write_text(small_cluster.stated(SCENARIO))
        card = ("test", "s.yaml", "--only", "steady,kill", "--shard", "1/1", "--out", "card")
        for words in (("run", *SWEEP, "--out", "sweep"), ("run", *VARY, "--out", "vary"), card):
            commands.waggle(*words, cwd=cls.stored)

    def for_each_kind(self, check):
        for kind, example in EXAMPLES.items():
            with self.subTest(kind):
                self.folder = shutil.copytree(self.stored, Path(kind).resolve())
                check(kind, example)

    def change_ledger(self, folder, example, scenario="s"):
        """A skipped run has no line, so only the first is removed."""
        path = self.folder / folder / "ledger.ndjson"
        *runs, _ = map(json.loads, path.read_text().splitlines())
        own = [run for run in runs if run["scenario"] == scenario]
        if example.change == {"verdict": "skipped"}:
            runs.remove(own[0])
        else:
            for run in own:
                run.update(example.change)
        lines = [*runs, {"ended": True, "runs": len(runs)}]
        path.write_text("".join(json.dumps(line) + "\n" for line in lines))

    def output(self, *words):
        return self.waggle(*words, codes=range(8))

    def status(self, *words):
        return commands.waggle(*words, cwd=self.folder, code=None).returncode

    def has(self, name, text, pattern):
        self.assertRegex(plain(text), pattern, f"in the format {name}")

    def check_options(self, example, command, options=STRICT):
        """The exit code and the label agree. A gap needs no option to fail."""
        is_asked_for = example is EXAMPLES["not_run"] and "card" not in command  # by a budget
        for given in ((), *((option,) for option in options)):
            is_unmet = example.fails in given or example.also_fails in given
            should_fail = example.fails == "always" or is_unmet
            should_fail |= example.fails == COMPLETE and not is_asked_for
            self.assertEqual(self.status(*command, *given) != 0, should_fail, given)
            if example.fails in given:
                self.assertRegex(self.output(*command, *given), f"(?m)^FAILED .*{example.fails}")

    def check_sweep(self, kind, example, command):
        reporters = [word for name in FILES for word in ("--reporter", f"{name}={name}")]
        text = self.output(*command, *reporters, "--reporter", "github")
        self.has("github", self.stderr, example.words)
        self.has("human", text, example.words)
        self.assertRegex(headline_of(text), example.headline)
        for name in FILES:
            self.has(name, (self.folder / name).read_text(), example.words)
        lines = self.output(*command, "--format", "ndjson").splitlines()
        notices = [each for line in lines for each in json.loads(line).get("notices", [])]
        self.assertIn(kind, kinds_in(notices))
        whole = json.loads(self.output(*command, "--format", "json"))
        self.assertIn(kind, kinds_in(whole["summary"][-1]["notices"]))
        self.check_options(example, command)
        if example.fails.startswith("--"):
            self.output(*command, example.fails, *reporters)
            self.assertIn('<failure type="requirement"', (self.folder / "junit").read_text())
            self.has("html", (self.folder / "html").read_text(), f"{example.fails} was not met")
        return text, whole

    def test_every_kind_has_an_example(self):
        self.assertEqual(self.call(SEARCH, "--kinds").split(), list(EXAMPLES))

    def test_a_result_without_notices_meets_all_requirements(self):
        shutil.copytree(self.stored, self.folder, dirs_exist_ok=True)
        for folder in ("sweep", "vary", "card"):
            text = self.waggle("merge", folder, "--out", f"merged-{folder}", *STRICT)
            self.assertNotRegex(text, "warning|not checked|unknown|not injected")
        self.assertEqual(self.waggle("diff", "sweep", "sweep", *STRICT).count("\n"), 1)

    def test_run(self):
        def check(kind, example):
            self.change_ledger("sweep", example)
            budget = ("--time-budget", "1us") if kind == "not_run" else ()
            self.check_sweep(kind, example, ("run", *SWEEP, "--out", "sweep", "--resume", *budget))

        self.for_each_kind(check)

    def test_merged_sweep(self):
        def check(kind, example):
            self.change_ledger("sweep", example)
            self.check_sweep(kind, example, ("merge", "sweep", "--out", "merged"))

        self.for_each_kind(check)

    def test_vary(self):
        def check(kind, example):
            self.change_ledger("vary", example, "s_2m")
            text, whole = self.check_sweep(kind, example, ("merge", "vary", "--out", "merged"))
            first, second = whole["variation"]["rows"]
            self.assertEqual((first["result"], first["notices"]), ("passed", []))
            self.assertIn(kind, kinds_in(second["notices"]))
            is_recommended = example.fails not in ("always", COMPLETE)
            self.assertEqual(second["result"] == "passed", is_recommended)
            self.assertIn("all 2 values" if is_recommended else "namely 1m", headline_of(text))
            *_, last = csv.DictReader(io.StringIO((self.folder / "csv").read_text()))
            self.assertIn(f"{kind}: ", last["notices"])
            if kind == "warning":
                strict = self.output("merge", "vary", "--out", "merged", "--fail-on-warning")
                self.assertIn("namely 1m", headline_of(strict))

        self.for_each_kind(check)

    def test_diff(self):
        def check(kind, example):
            shutil.copytree(self.folder / "sweep", self.folder / "before")
            self.change_ledger("sweep", example)
            self.output("merge", "sweep", "--out", "after")
            words = example.in_diff or example.words
            for sides in (("before", "after"), ("after", "after")):
                text = self.output("diff", *sides)
                self.has("human", text, words)
                self.assertRegex(headline_of(text), example.in_diff or example.headline)
                self.has("md", self.output("diff", *sides, "--format", "md"), words)
                pair = json.loads(self.output("diff", *sides, "--format", "json"))["scenarios"][0]
                self.assertIn(kind, kinds_in(pair["after"]["notices"]))
            self.output("report", "before", "after", "--out", "page.html")
            self.has("html", (self.folder / "page.html").read_text(), words)
            if example.fails != "always":
                self.check_options(example, ("diff", "after", "after"))
            is_comparable = example.fails not in ("always", COMPLETE) or kind == "not_run"
            gate = self.status("diff", "before", "after", "--fail-if-worse", "lost=0")
            self.assertEqual(gate == 0, is_comparable)

        self.for_each_kind(check)

    def change_card(self, example, is_own):
        path = self.folder / "card/card-shard.json"
        shard = json.loads(path.read_text())
        case = shard["cases"][-1]
        case["run"] = json.dumps(json.loads(case["run"]) | example.change)
        case.update(example.mark, runs_own_scenario=is_own)
        shard["unshrunk"] = {case["name"]: copy.deepcopy(case)}
        path.write_text(json.dumps(shard))

    def check_card(self, kind, example):
        command = ("merge", "card", "--out", "merged")
        text = self.output(*command, "--reporter", "junit=junit", "--reporter", "html=html")
        self.has("human", text, example.words)
        for name in ("junit", "html"):
            self.has(name, (self.folder / name).read_text(), example.words)
        for name in ("json", "ndjson"):
            output = self.output(*command, "--format", name)
            summary = json.loads(output if name == "json" else output.splitlines()[-1])
            self.assertIn(kind, kinds_in(summary["notices"]))
        return command, text

    def test_card_of_own_scenarios(self):
        def check(kind, example):
            self.change_card(example, is_own=True)
            command, text = self.check_card(kind, example)
            self.assertRegex(headline_of(text), example.headline)
            self.check_options(example, command)
            if example.fails.startswith("--"):
                self.output(*command, example.fails, "--reporter", "junit=junit")
                self.assertIn(f'name="{example.fails}"', (self.folder / "junit").read_text())

        self.for_each_kind(check)

    def test_card_of_built_in_cases(self):
        """Their scenarios may provoke a failed step, which is neither listed nor fails anything."""

        def check(kind, example):
            self.change_card(example, is_own=False)
            if kind in (*PROVOKED, "missing_load"):  # the case decides how much load it needs
                text = self.waggle("merge", "card", "--out", "merged", *STRICT)
                self.assertNotRegex(plain(text), example.words)
                return
            command, text = self.check_card(kind, example)
            self.assertRegex(headline_of(text), example.headline)
            self.check_options(example, command)

        self.for_each_kind(check)

    def test_fuzzer(self):
        def check(kind, example):
            self.change_ledger("sweep", example)
            self.output("merge", "sweep", "--out", "merged")
            if kind in (*PROVOKED, "missing_load"):  # the search decides how much load it needs
                text = self.call(SEARCH, "merged", "human", "--fail-on-warning")
                self.assertNotRegex(plain(text), example.words)
                return
            codes = (int(example.fails in ("always", COMPLETE)),)
            for name in ("human", "json", "ndjson"):
                self.has(name, self.call(SEARCH, "merged", name, codes=codes), example.words)
            codes = (int(example.fails in ("always", COMPLETE, "--fail-on-warning")),)
            text = self.call(SEARCH, "merged", "human", "--fail-on-warning", codes=codes)
            self.assertRegex(headline_of(text), example.headline)

        self.for_each_kind(check)
