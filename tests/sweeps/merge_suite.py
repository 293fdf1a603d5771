"""`waggle merge`: the same bytes for every split, and nothing from shards that do not add up."""

import json
import shutil

import pytest
from sweep_case import FAKE, GREEN, RED, Case


class RealRuns(Case):
    @pytest.mark.slow
    def test_every_split_gives_the_same_bytes(self):
        self.scenario("green")
        self.scenario("red", RED)
        merges = []
        for count in (1, 4, 7):
            for i in range(1, count + 1):
                line = f"run scenarios --seeds 4 --shrink 1h --shard {i}/{count} --out {count}/{i}"
                self.waggle(line, (0, 1))
            backwards = " ".join(f"{count}/{i}" for i in range(count, 0, -1))
            reporters = " ".join(f"--reporter {k}=all/the.{k}" for k in ("junit", "json", "md"))
            said = self.waggle(f"merge {backwards} --out all {reporters}", 1)
            merges.append(self.tree("all") | {"stdout": said})
            shutil.rmtree(self.folder / "all")
        first = merges[0]
        for other in merges[1:]:
            self.assertEqual([k for k in first | other if first.get(k) != other.get(k)], [])
        whole = self.tree("1/1")
        for name in whole:
            if name.startswith(("results.", "runs/", "scenarios/")):
                self.assertEqual(first[name], whole[name], name)
        self.assertTrue(first["stdout"].endswith("4 passed, 4 failed, 0 skipped\n"))
        self.assertEqual(sum(name.endswith("/shrunk.yaml") for name in first), 1)
        judges = json.loads(first["results.json"])["reached"]["judges"]
        self.assertEqual(judges["ack-soundness"]["runs"], 8)


class Strictness(Case):
    program = FAKE

    def setUp(self):
        super().setUp()
        self.write("scenarios/mine.so", "code")
        self.scenario("good", GREEN.replace("type: recorder", "path: ./mine.so"))
        self.shard("1/2", "s/1")
        self.shard("2/2", "s/2")

    def shard(self, which, out, more=""):
        self.waggle(f"run scenarios --seeds 10 --shard {which} --out {out} {more}")

    def refused(self, paths, says):
        self.waggle(f"merge {paths} --out all --reporter junit=j.xml", 2, says)
        self.assertFalse((self.folder / "all").exists() or (self.folder / "j.xml").exists())

    def test_missing_and_double_shards(self):
        self.refused("s/1", "shard 2 of 2 is missing")
        self.refused("s s/1", "shard 1 appears twice")
        self.refused("scenarios", "not a run directory and contains none")
        self.refused("s/1/results.json", "takes the run directories")
        self.refused("", "needs the run directories")
        said = self.waggle("merge s/1 --allow-missing --out all", 0, "is missing")
        self.assertTrue(said.endswith(f" 0 failed, {len(self.runs('s/2'))} skipped\n"))
        self.waggle("merge s/1 --allow-missing --require-complete --out all", 1, "not complete")

    @pytest.mark.slow
    @pytest.mark.finds_causes
    @pytest.mark.shrinks_and_repeats
    def test_foreign_shards(self):
        for which, more, says in [
            ("2/3", "", "3 shards, not 2"),
            ("2/2", "--seeds 5", "different seeds for the scenario good"),
            ("2/2", "--assertions report", "another --assertions"),
        ]:
            self.shard(which, "x", more)
            self.refused("s/1 x", says)
        for change, says in [
            (lambda: self.scenario("more"), "starting at more"),
            (lambda: self.write("scenarios/mine.so", "fixed"), "different exporter code"),
            (lambda: self.scenario("good"), "a different version of the scenario good"),
        ]:
            change()
            self.shard("2/2", "x")
            self.refused("s/1 x", says)
        plan = json.loads(self.read("s/2/waggle-run.json"))
        self.write("s/2/waggle-run.json", json.dumps(plan | {"build": "0" * 16}))
        self.refused("s", "another build")

    def test_damaged_shards(self):
        ledger, plan = self.read("s/2/ledger.ndjson"), json.loads(self.read("s/2/waggle-run.json"))
        for text, says in [
            (ledger[:-30], "shard 2 in s/2 is unfinished"),
            (ledger[1:], "ledger.ndjson:1: not the result of a run"),
            (ledger.split("\n", 1)[1], "lines are missing"),
            (self.read("s/1/ledger.ndjson"), "does not belong to this shard"),
        ]:
            self.write("s/2/ledger.ndjson", text)
            self.refused("s", says)
        for damaged, says in [
            ({key: plan[key] for key in ("schema", "version", "scenarios")}, "did not record"),
            (plan | {"version": "9"}, "another version"),
            (plan | {"shard": [1, 0]}, "damaged"),
            (plan | {"scenarios": [plan["scenarios"][0] | {"name": "../x"}]}, "damaged"),
        ]:
            self.write("s/2/waggle-run.json", json.dumps(damaged))
            self.refused("s", says)

    def test_needs_only_the_shards_and_overwrites_none(self):
        shutil.rmtree(self.folder / "scenarios")
        self.waggle("merge s --out s/1", 2, "would overwrite")
        self.waggle("merge s --out s/all --require-complete")
        self.waggle("merge s/* --out s/all", 0, "ignoring s/all")
        self.assertEqual([run["verdict"] for run in self.runs("s/all")], ["passed"] * 10)
