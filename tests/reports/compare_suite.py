"""--set, --vary, and the comparison of two sweeps."""

import csv
import json
import random
import re
import shlex
import statistics
from itertools import permutations
from typing import Any

import cases
import pytest
import small_cluster
from report_case import ROOT, Case, words

SCENARIO = """apiVersion: waggle/v1alpha1
name: s
workload: [{ process: one-task, rate: 2/s, until: 18s }]
exporters: [{ id: archive, type: recorder }]
faults: [{ at: 14s, fault: broker.kill, target: { leaderOf: 1 }, for: 30s }]
verify: brief
"""
LIMIT = "expect: [{ that: figure, name: storedTwice, max: 400 }]\n"
VARY = "--vary cluster.distributionInterval=1s,15s"
EXPIRING = SCENARIO.replace("recorder", "elasticsearch, args: { retention: { enabled: true } }")
AGE = "exporters.args.retention.minimumAge"


class Comparing(Case):
    def setUp(self) -> None:
        super().setUp()
        self.write("s.yaml", SCENARIO)
        self.write("limit.yaml", SCENARIO + LIMIT)

    def command(self, line: str, code: int = 0) -> str:
        return str(self.waggle(*shlex.split(line), codes=(code,)))

    def text(self, name: str) -> str:
        return str((self.folder / name).read_text())

    def runs(self, folder: str) -> Any:
        return self.read_json(f"{folder}/results.json")["runs"]

    def write_runs(self, name: str, runs: list[Any]) -> None:
        self.write(name, "".join(json.dumps(run) + "\n" for run in runs))


class Vary(Comparing):
    @pytest.mark.slow
    def test_a_row_equals_a_separate_run_in_every_format(self) -> None:
        reporters = "--reporter md=v.md --reporter csv=v.csv"
        said = self.command(f"run limit.yaml {VARY} --seeds 5 --out v {reporters}", 1)
        headline = "1 of 2 values of distributionInterval meets the limit on stored twice (max 400)"
        self.assertRegex(" ".join(said.split()), re.escape(headline) + ", namely 1s ")
        self.assertRegex(said, r"exporting.distribution-interval`\n +not modelled")
        self.assertLessEqual(len(said.splitlines()), 24)
        self.assertEqual(self.text("limit.yaml"), small_cluster.stated(SCENARIO + LIMIT))
        rows = self.read_json("v/results.json")["variation"]["rows"]
        lines = list(csv.DictReader(self.text("v.csv").splitlines()))
        page = self.page(self.text("v/report.html"))
        for code, value in enumerate(("1s", "15s")):
            self.write("own.yaml", f"{SCENARIO}{LIMIT}cluster: {{ distributionInterval: {value} }}")
            self.command(f"run own.yaml --seeds 5 --shrink off --out {value}", code)
            self.assertEqual(
                [(run["seed"], run["hash"]) for run in self.runs(value)],
                [(run["seed"], run["hash"]) for run in self.runs("v")[5 * code :][:5]],
            )
            counts = [run["figures"]["stored_twice"] for run in self.runs(value)]
            expected = [statistics.median(counts), min(counts), max(counts)]
            own = [line for line in lines if line["cluster.distributionInterval"] == value]
            for figures in rows[code]["figures"], own:
                [found] = [one for one in figures if one["figure"] == "storedTwice"]
                self.assertEqual([int(found[key]) for key in ("median", "min", "max")], expected)
            for shown in said, self.text("v.md"), words(page.find(".//table")):
                self.assertRegex(shown, r"{:,}\W+{:,} to {:,}".format(*expected))
        plot = page.find(".//figure")
        good, bad = (float(dot.get("cx")[:-1]) for dot in plot.findall(".//{*}circle"))
        limit = float(plot.find(".//{*}line[@class='ink dashed']").get("x1")[:-1])
        self.assertTrue(good < limit < bad)

    def test_values_with_which_indices_expire_early(self) -> None:
        self.write("e.yaml", EXPIRING)
        said = " ".join(self.command(f"run e.yaml --seed 1 --vary {AGE}=30d,1d,2d").split())
        self.assertRegex(said, "warning with 1d: archive: the current index.* Similar with 2d ")

    def test_capacity_is_advised_for_the_changed_scenario(self) -> None:
        said = self.command("run s.yaml --seed 1 --out v --set faults.for=3s --reporter md=v.md")
        self.assertIn(" capacity v/scenarios/s.yaml`", " ".join(said.split()))
        self.assertNotIn("capacity s.yaml", self.text("v.md"))

    def test_a_grid_over_an_exporter_a_fault_and_the_workload(self) -> None:
        self.command(
            "run s.yaml --seed 1 --out v --vary exporters.archive.args.bulk.size=1,50 "
            "--vary 'workload.rate=1/s, 3/s' --set faults.broker.kill.for=3s"
        )
        edited = SCENARIO.replace("recorder", "recorder, args: { bulk: { size: 50 } }")
        self.write("own.yaml", edited.replace("2/s", "1/s").replace("30s", "3s"))
        self.command("run own.yaml --seed 1 --out own")
        runs = self.runs("v")
        self.assertEqual(len({run["hash"] for run in runs}), 4)
        self.assertEqual(runs[2]["hash"], self.runs("own")[0]["hash"])
        self.assertIn(runs[2]["hash"], self.command(runs[2]["replay"].removeprefix("waggle")))
        self.assertIn(runs[2]["hash"], self.command("replay v/scenarios/s_50_1-s.yaml --seed 1"))

    @pytest.mark.slow
    def test_shards_merge_and_resume(self) -> None:
        run = f"run s.yaml {VARY} --seeds 4"
        self.assertIn("of distributionInterval pass", self.command(f"{run} --out whole"))
        self.assertIn("incomplete", self.command(f"{run} --shard 1/2 --out shards/1"))
        self.assertIn("incomplete", self.command("merge shards --allow-missing --out part"))
        self.command(f"{run} --shard 2/2 --out shards/2")
        self.assertIn("of distributionInterval pass", self.command("merge shards --out merged"))
        ledger = self.text("whole/ledger.ndjson").splitlines(keepends=True)
        self.write("whole/ledger.ndjson", "".join(ledger[:3]))
        self.command(f"{run} --out whole --resume")
        self.assertIn("3 of 8 runs are done", self.stderr)
        self.assertEqual(self.text("merged/results.json"), self.text("whole/results.json"))
        self.command(f"{run} --out whole --resume --set faults.for=1s", 2)
        self.assertIn("another --set or --vary", self.stderr)

    @pytest.mark.slow
    def test_a_secret_from_an_option_is_not_stored(self) -> None:
        self.command("init --language python mine")
        self.write(
            "mine/p.yaml", SCENARIO.replace("recorder", "stdio, command: [python3, exporter.py]")
        )
        secret = "exporters.environment.PASSWORD=kept-private"
        said = self.command(f"run mine/p.yaml --seed 1 --out v --set {secret} {VARY}")
        self.assertEqual(self.stderr.count("runs user-supplied code"), 1)
        self.assertNotIn("kept-private", said + self.stderr)
        self.call("grep", "-r", "kept-private", "v", codes=(1,))

    def test_a_violation_is_explained(self) -> None:
        self.write("f.yaml", SCENARIO.replace("recorder", "faulty"))
        said = self.command("run f.yaml --seed 1 --vary exporters.args.mode=none,loses", 1)
        self.assertRegex(said, r"(?s)namely none\n.*FAIL +with loses: .*mode=loses")

    def test_invalid_options_run_nothing(self) -> None:
        many = ",".join(map(str, range(1, 18)))
        for options, message in {
            "--vary cluster.brokrs=3": "did you mean `brokers`",
            "--vary brokers=3": "did you mean `cluster.brokers`",
            "--vary cluster.snapshotPeriod=1m,5": "`5` has no unit",
            "--vary cluster.brokers=3,1": "cluster.brokers=1",
            "--vary exporters.args.bulk.sise=1,2": "did you mean `bulk.size`",
            "--vary cluster.brokers=3,": "a value is missing",
            "--vary cluster.brokers=3,3": "occurs twice",
            "--vary seeds.demo=1,2": "the same seeds",
            f"--vary a={many} --vary b={many}": "more than 256",
            f"{VARY} limit.yaml": "a single scenario",
            "--vary exporters.args.password=first-one,second-one": "a secret",
            "--set faults[1].for=1s": "[0] broker.kill",
            "--set faults[0].for=1s --vary faults.for=2s": "two options",
            "--set steps.at=1s": "no `steps`",
            "--set cluster": "KEY=VALUE",
        }.items():
            with self.subTest(options):
                self.command(f"run s.yaml --out v {options}", 2)
                self.assertIn(message, self.stderr)
                self.assertFalse((self.folder / "v").exists())

    @pytest.mark.slow
    def test_any_values_survive_and_stay_text(self) -> None:
        draw = random.Random(1)
        parts = ["=1+1", "@a", "-", "+", ",", '"', "<script>", "|", " b", "ü", "/..", "x" * 40]
        values = sorted({"".join(draw.choices(parts, k=3)) for _ in range(20)})
        option = shlex.quote("question==A1," + ",".join(f"'{value}'" for value in values))
        self.command(f"run s.yaml --seed 1 --out v --reporter csv=v.csv --vary {option}")
        self.assertEqual([run["question"] for run in self.runs("v")], ["=A1", *values])
        cells = {line["question"] for line in csv.DictReader(self.text("v.csv").splitlines())}
        self.assertEqual(cells, {"'=A1", *(f"'{value}'" for value in values)})
        self.assertIn("did not affect", words(self.page(self.command("report v --out -"))))


class Diff(Comparing):
    @pytest.mark.slow
    def test_settings_verdicts_and_figures(self) -> None:
        self.command("run limit.yaml --seeds 10 --shrink off --out a", 1)
        changes = "--set cluster.distributionInterval=1s --set cluster.electionTimeout=10s"
        self.command(f"run limit.yaml --seeds 10 --out b {changes}")
        said = self.command("diff a b")
        self.assertLessEqual(len(said.splitlines()), 24)
        self.assertNotIn("hash", said)
        self.assertEqual(self.command("diff a b --verbose").count("  hash: "), 10)
        page = self.page(self.command("report a b --out -"))
        table = "\n".join(" ".join(map(words, row)) for row in page.iter("tr"))
        for shown in said, self.command("diff a b --format md"), table:
            self.assertRegex(shown, r"cluster.electionTimeout\W+2500ms\W+10s")
            self.assertRegex(shown, r"failed runs\W+10 of 10\W+0 of 10\W+better")
            self.assertRegex(shown, r"time without leader\W+(4.9|5) s.* 20 s.*worse")

    @pytest.mark.slow
    def test_gates(self) -> None:
        for seeds in 2, 10:
            self.command(f"run s.yaml --seeds {seeds} --out a")
            self.command(f"run s.yaml --seeds {seeds} --out b --set cluster.electionTimeout=10s")
            self.assertEqual("worse?" in self.command("diff a b"), seeds == 2)
            held = 0 if seeds > 2 else 4  # two seeds leave a gate undecided
            codes = {"14s": 1, "16s": held, "250%": 1, "350%": held, "3": 2, "": 2}
            for amount, code in codes.items():
                self.command(f"diff a b --fail-if-worse timeWithoutLeader={amount}", code)
            self.command("diff b a --fail-if-worse timeWithoutLeader=0", held)
        self.assertIn("no scenario has", self.command("diff a b --fail-if-worse longestStep=0", 1))
        self.command("diff a b --fail-if-worse storedTwise=0", 2)
        self.assertIn("did you mean `storedTwice`", self.stderr)
        runs = self.runs("a")
        del runs[0]["availability"]
        self.write_runs("c", runs)
        said = self.command("diff a c --fail-if-worse timeWithoutLeader=1h", 1)
        self.assertIn("became unknown", " ".join(said.split()))

    def test_a_shorter_retention_is_worse(self) -> None:
        self.write("e.yaml", EXPIRING)
        pattern = "--set exporters.args.index.indexSuffixDatePattern=yyyy-MM-dd-HH-mm-ss"
        for age in "8s", "16s", "30d":
            self.command(f"run e.yaml --seed 1 --out {age} --set {AGE}={age} {pattern}")
        for longer, reason in ("16s", "%, worse"), ("30d", "nothing expired before"):
            code = 4 if longer == "16s" else 0  # one seed leaves a gate undecided
            self.command(f"diff 8s {longer} --fail-if-worse shortestRetention=1s", code)
            said = self.command(f"diff {longer} 8s --fail-if-worse shortestRetention=1s", 1)
            self.assertRegex(" ".join(said.split()), f"shortestRetention=1s: .*{reason}")

    @pytest.mark.slow
    def test_other_seeds_are_not_a_change(self) -> None:
        self.command(f"run s.yaml --seeds {1600 if cases.CAMPAIGN else 40} --out all")
        runs, draw, changes = self.runs("all"), random.Random(1), 0
        for i in range(40 if cases.CAMPAIGN else 10):
            sample = runs[40 * i :][:40] if cases.CAMPAIGN else draw.sample(runs, 40)
            self.write_runs("a", sample[:20])
            self.write_runs("b", sample[20:])
            changes += "no figure changed" not in " ".join(self.command("diff a b", 1).split())
        self.assertLessEqual(changes, 2 if cases.CAMPAIGN else 0)

    @pytest.mark.slow
    def test_the_same_seeds_show_a_shift_within_their_spread(self) -> None:
        self.command("run s.yaml --seeds 16 --out a")
        for offset, expected in (0, ["committed"]), (1, []):
            runs = self.runs("a")
            for run in runs:
                run["records"]["committed"] += 30
                run["seed"] += offset
            self.write_runs("b", runs)
            [scenario] = json.loads(self.command("diff a b --format json", offset))["scenarios"]
            changed = [one["figure"] for one in scenario["figures"] if one["change"] != "none"]
            self.assertEqual(changed, expected)

    @pytest.mark.slow
    def test_run_directories_of_earlier_releases(self) -> None:
        plans = sorted(ROOT.glob("tests/sweeps/stored-*/**/waggle-run.json"))
        self.assertGreater(len(plans), 1)
        self.command("run s.yaml --seed 1 --out new")
        for plan in plans:
            said = self.waggle("diff", plan.parent, "new", "--verbose", codes=(0, 1))  # 0: a repair
            self.assertIn("version: 0.", said)
            self.page(self.command(f"report '{plan.parent}' new --out -"))


def with_value(run: Any, seed: int, value: int) -> Any:
    """A copy of a run with another seed, that stored so many records twice."""
    copy = json.loads(json.dumps(run)) | {"seed": seed}
    for holder in (copy, *copy["duplicates"]):
        holder["figures"]["stored_twice"] = value
    return copy


class BothDirections(Comparing):
    def change(self, before: str, after: str) -> str:
        said = str(self.waggle("diff", before, after, codes=(0, 1)))
        row = re.search(r"^  stored twice .*  (\S.*)$", said, re.M)
        return row[1] if row else ""

    @pytest.mark.slow
    def test_swapped_sweeps_show_the_same_change_and_count_seeds_truly(self) -> None:
        self.command("run s.yaml --seed 1 --out one")
        (run,), seen = self.runs("one"), set()
        for trial in range(60 if cases.CAMPAIGN else 12):
            draw = random.Random(trial)
            count, share = draw.choice([6, 12, 20]), draw.choice([0.3, 0.6, 0.8, 1])
            low = [draw.randint(0, draw.choice([0, 300])) for _ in range(count)]
            high = [
                value + draw.randint(700, 3000)
                if draw.random() < share
                else max(0, value + draw.choice([0, 0, -9, 9]))
                for value in low
            ]
            for name, values in ("low.ndjson", low), ("high.ndjson", high):
                self.write_runs(name, [with_value(run, *pair) for pair in enumerate(values, 1)])
            up, down = (
                self.change(*files) for files in permutations(["low.ndjson", "high.ndjson"])
            )
            self.assertEqual(("worse" in up, "better" in down), (bool(up), bool(up)), (up, down))
            self.assertEqual(bool(up), bool(down), (up, down))
            risen = sum(after > before for before, after in zip(low, high, strict=True))
            true = "in every seed" if risen == count else f"in {risen} of {count} seeds"
            for phrase in up, down:
                self.assertTrue("seed" not in phrase or phrase.endswith(true), (phrase, true))
            seen.add("counted" if "seeds" in up else "changed" if up else "same")
        self.assertEqual(seen, {"counted", "changed", "same"})
