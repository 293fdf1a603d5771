"""Stored data of another version opens, and whoever repeats a run from it is told."""

import gzip
import json
import shutil
import sys

import pytest
from sweep_case import HERE, RED, ROOT, Case

pytestmark = pytest.mark.no_extra_runs

ACKNOWLEDGES_TOO_MUCH_LATE = f"""import sys
sys.path.append("{ROOT}/tests/kit")
from host import serve_calls
def respond(call):
    at = call["record"]["position"] if "record" in call else 0
    return [dict(do="ack", position=at + 10**6 * (at > 500))] if at else []
serve_calls(respond)
"""


class Versions(Case):
    def stored(self):
        """Two shards that version 0.1.0 wrote."""
        shutil.copytree(HERE / "stored-0.1.0", self.folder / "old")

    def test_version_and_build_are_shown(self):
        self.scenario("mine")
        self.waggle("run scenarios --seed 1 --out o")
        plan = json.loads(self.read("o/waggle-run.json"))
        lines = self.waggle("version").splitlines()
        self.assertNotEqual(plan["version"], "0.1.0")
        self.assertEqual(lines[0], f"waggle {plan['version']}")
        self.assertIn(f"build {plan['build']}", lines)

    @pytest.mark.slow
    def test_old_shards_are_merged(self):
        self.stored()
        shards = [json.loads(self.read(f"old/{i}/results.json")) for i in (1, 2)]
        for tables in (None, "0123456789abcdef"):
            for i in (1, 2) if tables else ():
                plan = json.loads(self.read(f"old/{i}/waggle-run.json"))
                self.write(f"old/{i}/waggle-run.json", json.dumps(plan | {"tables": tables}))
            self.waggle("merge old --out all", 1)
            merged = json.loads(self.read("all/results.json"))
            self.assertEqual(merged["version"], "0.1.0")
            self.assertCountEqual(
                [run["hash"] for run in merged["runs"]],
                [run["hash"] for shard in shards for run in shard["runs"]],
            )
            for name, row in merged["reached"]["judges"].items():
                counts = [shard["reached"]["judges"][name]["count"] for shard in shards]
                self.assertEqual(row["count"], sum(counts), name)

    @pytest.mark.slow
    def test_repeating_an_old_run_warns(self):
        self.stored()
        says = "written by version 0.1.0"
        self.waggle("replay old/1/scenarios/mine.yaml --seed 1", 1, says)
        self.waggle("replay old/1 --seed 1", 1, says)
        self.waggle("run old/1/scenarios/mine.yaml --seed 1", 1, says)
        self.scenario("mine", RED)
        self.write("old/1/runs/mine/1/choices.txt", "link 1 1 2 1\n")
        line = "replay scenarios/mine.yaml --choices"
        self.waggle(f"{line} old/1/runs/mine/1/choices.txt", (0, 1), says)
        self.write("loose.txt", "link 1 1 2 1\n")
        self.waggle(f"{line} loose.txt", (0, 1), "does not name its build")
        self.waggle("run scenarios --out old/1 --resume", 2, "another version of waggle (0.1.0)")
        self.waggle("run scenarios --seed 1 --out o", 1)
        self.assertIn("version: 0.1.0 -> ", self.waggle("diff old/1 o", 1, "one version only"))

    @pytest.mark.slow
    def test_choices_name_their_build_and_scenario(self):
        self.scenario("mine", RED)
        self.waggle("run scenarios --seed 1 --out o", 1)
        choices = "--choices o/runs/mine/1/choices.txt"
        self.waggle(f"replay o/scenarios/mine.yaml {choices} 2> err", 1)
        self.assertEqual(self.read("err"), "")
        other = self.scenario("other", RED)
        self.waggle(f"replay {other} {choices}", 1, "scenario mine, not other")
        self.scenario("mine", RED.replace("until: 2s", "until: 3s"))
        self.waggle(f"replay scenarios/mine.yaml {choices}", 1, "has changed since")
        text = self.read("o/runs/mine/1/choices.txt")
        self.write("edited", text.replace(" build ", " build 1", 1))
        self.waggle("replay o/scenarios/mine.yaml --choices edited", 1, "by another build")

    @pytest.mark.slow
    def test_a_recording_is_replayed_with_the_load_that_it_had_after_healing(self):
        self.write("late.py", ACKNOWLEDGES_TOO_MUCH_LATE)
        text = (
            "apiVersion: waggle/v1alpha1\nname: mine\n"
            "workload: [{ process: one-task, rate: 1/s, until: 3s }]\n"
            "nemesis: { until: 3s, every: { mean: 2s }, weights: { broker.kill: 1 } }\n"
            f"exporters: [{{ id: e, type: stdio, command: [{sys.executable}, -S, late.py] }}]\n"
        )
        hashes = set()
        for verify in ("full", "sparse"):
            self.write("mine.yaml", f"{text}verify: {verify}\n")
            self.waggle(f"run mine.yaml --seed 3 --shrink off --out {verify}", 1)
            recorded = json.loads(self.read(f"{verify}/results.json"))["runs"][0]["hash"]
            copy = f"{verify}/scenarios/mine.yaml"  # earlier versions did not name the full load
            self.write(copy, self.read(copy).replace("verify: full\n", ""))
            self.write("mine.yaml", text)
            answers = f"--answers {verify}/runs/mine/3/answers.bin"
            self.assertIn(recorded, self.waggle(f"replay mine.yaml --seed 3 {answers}", 1))
            hashes.add(recorded)
        self.assertEqual(len(hashes), 2)

    @pytest.mark.slow
    def test_a_recording_with_large_segments_is_replayed_with_its_load(self):
        self.write("late.py", ACKNOWLEDGES_TOO_MUCH_LATE)
        text = (
            "apiVersion: waggle/v1alpha1\nname: mine\n"
            "cluster: { preset: zeebe, snapshotPeriod: 1m }\n"
            "workload: [{ process: one-task, rate: 1/s, until: 10s, trickle: 4s }]\n"
            f"exporters: [{{ id: e, type: stdio, command: [{sys.executable}, -S, late.py] }}]\n"
        )
        hashes = set()
        for verify in ("full", "sparse", "light"):
            self.write("mine.yaml", f"{text}verify: {verify}\n")
            self.waggle(f"run mine.yaml --seed 3 --shrink off --out {verify}", 1)
            recorded = self.runs(verify)[0]["hash"]
            copy = f"{verify}/scenarios/mine.yaml"  # up to 0.9.0, the full load was not named
            self.write(copy, self.read(copy).replace("verify: full\n", ""))
            self.write("mine.yaml", text)
            answers = f"--answers {verify}/runs/mine/3/answers.bin"
            self.assertIn(recorded, self.waggle(f"replay mine.yaml --seed 3 {answers}", 1))
            hashes.add(recorded)
        self.assertGreaterEqual(len(hashes), 2)

    def test_a_recording_of_0_5_0_is_replayed_with_its_continuous_load(self):
        stored = HERE / "stored-0.5.0"
        shutil.copy(stored / "mine.yaml", self.folder)
        self.write("late.py", "")  # a replay does not start it
        answers = gzip.decompress((stored / "answers.bin.gz").read_bytes())
        (self.folder / "answers.bin").write_bytes(answers)
        said = self.waggle("replay mine.yaml --seed 3 --answers answers.bin", 1)
        self.assertIn("4374151ff1511639", said)  # the hash that 0.5.0 gave

    @pytest.mark.slow
    def test_a_run_and_a_finding_of_0_6_0_still_fail_for_their_reason(self):
        shutil.copytree(HERE / "stored-0.6.0", self.folder / "old")
        self.waggle("report old/run", 1)
        self.assertIn("ack-soundness", self.read("old/run/report.html"))
        finding = "--scenario old/findings --only scenario-ack-soundness-3605ee37 --shrink off"
        said = self.waggle(f"test faulty --args 'mode: acks-early' {finding}", 1)
        self.assertIn("ack-before-durable", said)
        self.waggle(f"test recorder {finding}")

    @pytest.mark.slow
    def test_an_approved_state_of_0_6_0_is_compared(self):
        shutil.copytree(HERE / "stored-0.6.0/approved", self.folder / "approved")
        self.waggle("init --language python --sink sqlite")
        line = (
            "test --approved approved --only approved-state --no-code-coverage --zeebe-version 8.8 "
            """--args 'database: "${run.folder}/db"' """
            "--clear 'sqlite3 ${run.folder}/db < schema.sql' "
            """--state 'sqlite3 ${run.folder}/db "SELECT * FROM jobs"' """
            f"-- '{sys.executable}' -S exporter.py"
        )
        self.waggle(line)
        self.write("exporter.py", self.read("exporter.py").replace('"intent"', '"valueType"'))
        self.assertIn("differs-from-approved", self.waggle(line, 1))

    def test_a_variation_of_0_7_0_is_shown(self):
        shutil.copytree(HERE / "stored-0.7.0/variation", self.folder / "old")
        self.waggle("report old")
        self.assertRegex(self.read("old/report.html"), "(?s)distributionInterval.*1s.*5s")

    @pytest.mark.slow
    def test_an_approved_state_of_0_7_0_is_compared(self):
        shutil.copytree(HERE / "stored-0.7.0/approved", self.folder / "approved")
        self.waggle("init --language python --sink sqlite")
        line = "test scenario.yaml --approved approved --only approved-state --no-code-coverage"
        self.waggle(line)
        self.write("approved/state.txt", self.read("approved/state.txt").replace("=CREATED", "=X"))
        self.assertIn("differs-from-approved", self.waggle(line, 1))

    def test_diff_names_what_went_in_differently(self):
        self.scenario("mine")
        self.waggle("run scenarios --seed 1 --out a")
        self.scenario("mine", RED)
        self.waggle("run scenarios --seed 1 --out b", 1)
        plan = json.loads(self.read("b/waggle-run.json"))
        self.write("b/waggle-run.json", json.dumps(plan | {"build": "1"}))
        said = self.waggle("diff a b/results.json", 1)
        self.assertIn(f"build: {plan['build']} -> 1\n", said)
        self.assertIn("scenario mine: its file has changed\n", said)
        self.assertNotRegex(self.waggle("diff a a"), "build|scenario mine")
