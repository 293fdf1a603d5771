"""Replay commands can be pasted, and a run directory works in another checkout."""

import html
import json
import re
import shutil
from xml.etree import ElementTree

import pytest
from project import FAILS, KILL, Project

COMMAND = (
    r"waggle (?:replay|run) tests/s.yaml --seed 1(?! --why)(?: --answers (?:'[^']*'|[\w/.]+))?"
)


class ReplayCommands(Project):
    def check_all_formats(self, verb):
        self.printed = ""
        run = self.run_it(1, out="run dir")
        texts = [(self.root / name).read_text() for name in ("report.md", "report.json")]
        texts += [html.unescape(re.sub("</?span>", "", (self.root / "page.html").read_text()))]
        texts += ["".join(ElementTree.parse(self.root / "junit.xml").getroot().itertext())]
        texts += [line for line in self.printed.splitlines() if "waggle " + verb in line]
        self.assertGreaterEqual(len(texts), 6)  # with the terminal and the annotation
        for text in texts:
            self.assertEqual(set(re.findall(COMMAND, text)), {run["replay"]})
        again = self.result(run["replay"].removeprefix("waggle "), 1)
        self.assertEqual(again["violations"], run["violations"])

    @pytest.mark.slow
    def test_a_program(self):
        self.scenario(self.program("raise OSError()"))
        self.check_all_formats("replay")

    @pytest.mark.slow
    def test_shared_objects(self):
        for isolate in ("none", "process"):
            self.scenario(self.library(isolate=isolate), faults=KILL)
            self.check_all_formats("replay")

    @pytest.mark.slow
    @pytest.mark.finds_causes
    @pytest.mark.shrinks_and_repeats
    def test_a_crash_that_leaves_no_complete_recording(self):
        self.scenario(self.program(id="p"), self.library(args={"mode": "crash"}))
        self.check_all_formats("run")

    @pytest.mark.slow
    @pytest.mark.finds_causes
    @pytest.mark.shrinks_and_repeats
    def test_built_in_exporters_with_a_real_sink(self):
        url, _ = self.server(lambda _: (503, "{}", {}))
        for kind in ("elasticsearch", "camunda", "webhook"):
            self.scenario({"id": "e", "type": kind, "sink": {"url": url}}, expect=FAILS)
            self.check_all_formats("replay")

    @pytest.mark.slow
    def test_stored_results_do_not_depend_on_the_run_directory(self):
        self.scenario(self.program("raise OSError()"))
        sweep = "run tests/s.yaml --seed 1 -j 1 --shrink off"
        self.waggle(f"{sweep} --out whole", 1)
        stored = (self.root / "whole/results.json").read_text()
        replay = json.loads(stored)["runs"][0]["replay"].removeprefix("waggle ")
        self.assertTrue(replay.endswith(" --answers runs/s/1/answers.bin"), replay)
        self.assertIn("using the recording whole/runs/", self.waggle(replay, 1).stderr)
        for shard in (1, 2):
            self.shell(f"waggle {sweep} --shard {shard}/2 --out shards/{shard}")
        self.waggle("merge whole --out one", 1)
        self.waggle("merge shards --out two", 1)
        self.assertEqual((self.root / "two/results.json").read_text(), stored)
        self.assertEqual(self.shell("diff -r one two").stdout, "")
        self.assertIn("found two/runs/", self.waggle(replay, 2).stderr)

    @pytest.mark.slow
    @pytest.mark.finds_causes
    @pytest.mark.shrinks_and_repeats
    def test_after_a_merge(self):
        self.scenario(self.program("raise OSError()"))
        self.run_it(1)
        merged = self.result("merge out --out merged", 1)
        shutil.rmtree(self.root / "out")
        self.waggle(merged["replay"].removeprefix("waggle "), 1)


class AnotherCheckout(Project):
    def move_checkout(self):
        for path in (self.root / "out").rglob("*.yaml"):
            self.assertNotIn(str(self.top), path.read_text())
        (self.top / "else/where").mkdir(parents=True)
        self.root = self.root.rename(self.top / "else/where/clone")

    @pytest.mark.slow
    def test_replay_report_shrink_merge_and_resume(self):
        self.scenario(self.library(args={"password": "made-up-for-this-test"}), faults=KILL)
        run = self.run_it(1)
        self.waggle("shrink out", 0)
        self.move_checkout()
        self.assertEqual(self.run_it(1, "--shrink off --resume")["hash"], run["hash"])
        self.waggle("merge out --out a/b/merged", 1)
        shutil.copytree(self.root / "out", self.top / "download")
        for folder in ("out", "a/b/merged", self.top / "download"):
            again = self.result(f"replay {folder}/scenarios/s.yaml --seed 1", 1)
            self.assertEqual(again["hash"], run["hash"])
            self.waggle(f"replay {folder}/runs/s/1/shrunk.yaml --seed 1", 1)
            self.waggle(f"report {folder}", 1)
        kept = (self.root / "a/b/merged/runs/s/1/shrunk.yaml").read_text()
        self.assertIn('"../../../../../../build/leaky.so"', kept)
        self.waggle("shrink a/b/merged", 0)
        self.assertEqual(
            self.shell(
                "cd / && waggle replay $OLDPWD/a/b/merged/scenarios/s.yaml --seed 1"
            ).returncode,
            1,
        )

    @pytest.mark.shrinks_and_repeats
    @pytest.mark.slow
    def test_scenarios_of_the_plugin_commands(self):
        self.scenario(self.library())
        options = "-j 1 --leaks ignore"
        self.waggle(f"test tests/s.yaml {options} --only steady --out out/test", 1)
        self.waggle(f"fuzz build/leaky.so {options} --runs 2 --out out/fuzz", 1)
        self.move_checkout()
        written = list((self.root / "out").glob("*/*.yaml"))
        self.assertGreaterEqual(len(written), 4)
        for path in written:
            copy = shutil.copy(path, self.root / "tests/copy.yaml")
            for scenario in (path, copy):
                done = self.shell(f"waggle replay {scenario} --seed 1")
                self.assertIn(done.returncode, (1, 4), done.stderr)  # its sink is not seen
                self.assertIn(str(self.root / "build/leaky.so"), done.stderr)

    @pytest.mark.slow
    def test_directory_and_contents(self):
        (self.root / "tests/stored").write_text("")
        self.scenario(self.program(sink={"contents": "cat stored"}))
        run = self.run_it(0)
        self.move_checkout()
        self.assertEqual(self.result("run out/scenarios/s.yaml --seed 1", 0)["hash"], run["hash"])

    @pytest.mark.slow
    def test_exporters_from(self):
        self.scenario(**self.broker_file({}, "pass"))
        run = self.run_it(4)  # its sink is not seen
        self.move_checkout()
        self.assertEqual(self.result("run out/scenarios/s.yaml --seed 1", 4)["hash"], run["hash"])

    @pytest.mark.slow
    def test_absolute_paths_outside_the_project_stay(self):
        self.library()
        outside = str((self.root / "build/leaky.so").rename(self.top / "installed.so"))
        self.scenario({"id": "x", "path": outside}, faults=KILL)
        self.run_it(1)
        self.assertIn(json.dumps(outside), (self.root / "out/scenarios/s.yaml").read_text())
        self.waggle("replay out/scenarios/s.yaml --seed 1", 1)
