"""Sweeps and replays that run out of time or of choices, large files, and TMPDIR."""

import json
import shutil

import commands
import pytest
from sweep_case import FAKE, GREEN, LOAD, RED, ROOT, SMALL, Case

pytestmark = pytest.mark.no_extra_runs

# It stands alone, because --resume follows its imports.
SCRIPT = """import json, sys
import helper
for line in sys.stdin:
    call = json.loads(line)
    acks = [{"do": "ack", "position": call["record"]["position"]}] if "record" in call else []
    print(json.dumps({"call": call["call"], "result": "ok", "actions": acks}), flush=True)
"""
PROGRAM = SMALL + LOAD + "exporters: [{ id: mine, type: stdio, command: [python3, mine.py] }]\n"
PROGRAM += "tolerate: [{ untested: unchecked-output, reason: the program stores nothing }]\n"


class EarlyEnd(Case):
    program = FAKE

    def test_a_sweep_without_a_completed_run_fails_and_says_why(self):
        self.scenario("hang")
        line = "run scenarios --seed 1 --out o --run-timeout 1h --time-budget 1s"
        said = self.waggle(line, 4, "1 of 1 runs were skipped because of --time-budget")
        self.assertTrue(said.endswith("0 passed, 0 failed, 1 skipped\n"))
        self.waggle("merge o --out all", 4, "no run was completed")

    def test_diff_does_not_count_skipped_runs_as_the_same(self):
        self.scenario("fails")
        self.waggle("run scenarios --seeds 1000 -j 1 --out o --max-fail 1", 1)
        completed = sum(run["verdict"] != "skipped" for run in self.runs("o"))
        said = self.waggle("diff o o")
        self.assertRegex(said, f"(?m)^{completed} same, 0 changed.*\n.*skipped were not compared")

    def test_an_empty_shard_passes(self):
        self.scenario("good")
        ends = {self.waggle(f"run scenarios --seed 1 --shard {i}/2")[-30:] for i in (1, 2)}
        self.assertEqual(ends, {f"{n} passed, 0 failed, 0 skipped\n" for n in (0, 1)})

    @pytest.mark.slow
    def test_a_million_skipped_runs_are_counted(self):
        self.scenario("fails")
        line = "run scenarios --seeds 1000000 -j 1 --out o --reporter junit=j.xml --max-fail 1"
        said = self.shell(
            f"{commands.WITH_PEAK} '{self.program}' {line}", 1, "because of --max-fail"
        )
        self.assertLess(int(self.read("peak-kib")), 400 << 10)
        failed = sum(run["verdict"] == "failed" for run in self.runs("o"))
        passed = sum(run["verdict"] == "passed" for run in self.runs("o"))
        skipped = 1000000 - failed - passed
        listed = [run for run in self.runs("o") if run["verdict"] == "skipped"]
        self.assertEqual(len(listed) + listed[-1]["more_skipped"], skipped)
        self.assertLess(sum(map(len, self.tree("o").values())), 1 << 20)
        self.assertTrue(said.endswith(f"{passed} passed, 1 failed, {skipped} skipped\n"))
        self.assertIn(f'skipped="{skipped}"', self.read("j.xml"))
        self.assertIn(f"{skipped:,} of 1,000,000 runs skipped", self.read("o/report.html"))
        self.waggle("merge o --out all", 1, f"{skipped} of 1000000 runs were skipped")
        self.assertEqual(self.read("all/results.json"), self.read("o/results.json"))


class Real(Case):
    def test_a_replay_ends_when_its_choices_run_out(self):
        self.scenario("mine", RED)
        self.waggle("run scenarios --seed 1 --out o", 1)
        whole = self.read("o/runs/mine/1/choices.txt")
        line = "replay scenarios/mine.yaml --seed 1 --format json --choices"
        said = self.waggle(f"{line} o/runs/mine/1/choices.txt 2> err", 1)
        self.assertEqual(json.loads(said)["runs"][0]["hash"], self.runs("o")[0]["hash"])
        self.assertEqual(self.read("err"), "")
        self.scenario("mine", GREEN)
        for text in ("", whole[: whole.index("\n", len(whole) // 2) + 4]):
            self.write("cut", text)
            self.shell(f"ulimit -v 2000000; waggle {line} cut", 0, "the choices in cut ran out")

    def test_an_invalid_recording_gives_only_an_error(self):
        self.scenario("green", GREEN)
        self.scenario("program", PROGRAM)
        self.write("bad", "link 1 2\n")
        for line, error in (
            ("green.yaml --choices bad", "bad:1: expected: concern entity site bound value"),
            ("program.yaml --seed 1 --answers bad", "bad: contains no recorded exporter responses"),
        ):
            self.assertEqual(self.waggle(f"replay scenarios/{line} 2> err", 2), "")
            self.assertEqual(self.read("err"), f"waggle: {error}\n")

    @pytest.mark.slow
    def test_failover_without_any_choices(self):
        self.write("none", "")
        line = f"waggle replay {ROOT}/scenarios/quickstart.yaml --seed 1 --choices none"
        self.shell(f"ulimit -v 2000000; {line}", 0, "ran out")

    @pytest.mark.slow
    def test_resume_notices_a_changed_module(self):
        self.scenario("mine", PROGRAM)
        self.write("scenarios/mine.py", SCRIPT)
        self.write("scenarios/helper.py", "from tools.deep import x\n")
        self.write("scenarios/tools/deep.py", "x = 1\n")
        line = "run scenarios --seed 1 --out o --resume"
        self.waggle(line)
        self.write("scenarios/unrelated.py", "")
        self.waggle(line, 0, "the system's libraries and the environment were not compared")
        self.write("scenarios/tools/deep.py", "x = 2\n")
        self.waggle(line, 2, "cannot resume")

    @pytest.mark.slow
    def test_temporary_folders_lie_in_tmpdir(self):
        self.scenario("mine", PROGRAM)
        self.write("scenarios/mine.py", SCRIPT)
        self.write("scenarios/helper.py", "")
        missing = str(self.folder / "missing")
        self.waggle("run scenarios --seed 1", 3, f"{missing} (TMPDIR)", TMPDIR=missing)
        self.waggle("plugin info scenarios/mine.yaml", 2, f"{missing} (TMPDIR)", TMPDIR=missing)
        (self.folder / "missing").mkdir()
        self.waggle("run scenarios --seed 1", TMPDIR=missing)
        self.assertEqual(list((self.folder / "missing").iterdir()), [])

    @pytest.mark.slow
    def test_the_work_for_keys_is_linear(self):
        def instructions(count):
            keys = "".join(f"      key{i:06}: 1\n" for i in range(count))
            self.scenario("big", f"exporters:\n  - id: a\n    path: a.so\n    args:\n{keys}")
            tool = "valgrind --tool=cachegrind --cache-sim=no --cachegrind-out-file=counted"
            self.shell(f"{tool} ./stripped list scenarios/big.yaml", (0, 2))
            return int(self.read("counted").split("\nsummary: ")[1].split()[0])

        # Valgrind 3.19 cannot read clang's debug information.
        self.shell(f"objcopy --strip-debug '{self.program}' stripped")
        self.assertTrue(2 < instructions(4000) / instructions(1000) < 5)

    @pytest.mark.slow
    def test_script_run_passes_every_command_on(self):
        self.write("script/bootstrap", "#!/bin/sh\n").chmod(0o755)
        self.write("script/build", "#!/bin/sh\n").chmod(0o755)
        shutil.copy(ROOT / "script/run", self.folder / "script/run")
        (self.folder / "script/lib").symlink_to(ROOT / "script/lib")
        (self.folder / "build/release").mkdir(parents=True)
        (self.folder / "build/release/waggle").symlink_to(self.program)
        lines = self.waggle("help").splitlines()
        commands = [line.split()[1] for line in lines if line.startswith("  waggle ")]
        self.assertIn("doctor", commands)
        for command in commands:
            self.assertEqual(
                self.shell(f"script/run {command} --help"), self.waggle(f"help {command}")
            )
        self.assertIn("1 passed", self.shell(f"script/run {self.scenario('mine')} --seed 1"))
