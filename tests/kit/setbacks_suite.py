"""A finding comes early, can be replayed, and quotes only what belongs to it."""

import json
import os
import shlex
import sys
from pathlib import Path

import cases
import commands
import pytest
from bench import built, short_scenario
from guided_suite import JOB, NATIVE, Guided, instrumented, place_of
from stalls_suite import Stalls

pytestmark = pytest.mark.slow

SOURCE = "with_setbacks.c"
ORDINARY = JOB.replace("only-in-this-input", "task")
# Like many readers of archives, it prints nothing if a file is incomplete.
LIST = """for f in "$1"/*.batch; do [ "$(tail -n 1 "$f")" = end ] || exit 1; done
grep -hv '^end$' "$1"/*.batch
"""
CONTENTS = 'sh list.sh "${run.folder}"'
SINK = ("--args", 'url: "${run.folder}"', "--contents", CONTENTS)
# In the middle of an operation, so that the sink is not listed until the exporter has reopened.
POWER_LOSS = "faults: [{ after: { event: file.sync, nth: 8 }, fault: cluster.powerLoss, for: 2s }]"


def plain(bug):
    return built(NATIVE / SOURCE, "-w", f"-DBUG={bug}", "-Wl,--no-as-needed", "-ljansson")


class WithFiles(Guided):
    def setUp(self):
        Path("list.sh").write_text(LIST)
        os.environ["ATTEMPTS_FILE"] = str(Path.cwd() / "attempts")

    def replay(self, code, bug, steps=JOB):
        Path("a.life").write_text("waggle-life 1\n" + steps)
        Path("attempts").write_text("")
        words = ("--replay", "a.life", "--leaks=ignore", "--writes-to", "attempts")
        result = commands.report("fuzz", plain(bug), *SINK, *words, code=code)
        return result, len(Path("attempts").read_text())


class Listings(WithFiles):
    def after_power_loss(self, code, bug, reader=f"contents: '{CONTENTS}'"):
        keys = f"path: {plain(bug)}, args: {{ url: '${{run.folder}}' }}"
        path = short_scenario(f"{keys}, sink: {{ {reader} }}", POWER_LOSS)
        return commands.waggle("run", path, "--seed", 1, "--shrink", "off", code=code).stdout

    def test_a_listing_that_fails_only_after_a_fault_is_a_finding(self):
        self.assertIn("FAILED", self.after_power_loss(1, "no_sync"))
        self.after_power_loss(0, "none")

    def test_so_is_a_state_command(self):
        said = self.after_power_loss(1, "no_sync", f"state: '{CONTENTS}'")
        self.assertIn("because sink.state failed", " ".join(said.split()))

    def test_a_command_that_never_works_stays_a_usage_error(self):
        Path("list.sh").write_text("exit 1")
        self.after_power_loss(2, "no_sync")
        self.after_power_loss(2, "no_sync", f"state: '{CONTENTS}'")

    @pytest.mark.costly
    def test_a_search_saves_it(self):
        words = (*SINK, "--leaks=ignore")
        result = self.fuzz(1, 30, plain("no_sync"), *words, "--seed", 2, "--save", "saved")
        self.assertEqual(result["finding"]["blame"], "plugin")
        commands.waggle("fuzz", plain("no_sync"), *words, "--replay", "saved", code=1)
        commands.waggle("fuzz", plain("none"), *words, "--replay", "saved")


class Inputs(WithFiles):
    def test_equal_failures_end_early_but_a_late_recovery_passes(self):
        result, attempts = self.replay(1, "blocked")
        self.assertIn("it last logged: the type is unknown", result["finding"]["happened"])
        self.assertLess(attempts, 2000)  # two in each call, and all twice to confirm it
        self.assertGreater(self.replay(0, "recovers_late")[1], 600)

    def test_a_quick_timer_may_count_out_a_pause_and_log_in_each_call(self):
        self.assertGreater(self.replay(0, "counts_ticks")[1], 4000)

    def test_neither_a_usual_warning_nor_an_error_that_it_has_overcome_is_quoted(self):
        steps = ORDINARY + "wait 2000\nfail down 0 1\n" + ORDINARY + "wait 4000\n" + JOB
        said = self.replay(1, "silent", steps)[0]["finding"]["happened"]
        self.assertNotIn("deprecated", said)
        self.assertRegex(said, "although the failures have ended$")

    def test_a_printed_runtime_error_does_not_hide_a_crash(self):
        evidence = self.replay(1, "noisy_crash")[0]["finding"]["evidence"]
        self.assertIn("SEGV", evidence["error"])
        self.assertIn(evidence["place"].split(",")[0], place_of(SOURCE, "noisy_crash"))

    def test_a_replay_counts_a_repeated_input_once(self):
        result, attempts = self.replay(0, "none", "# replays 20\n" + JOB)
        self.assertEqual((result["libfuzzer_runs"], result["delivery"]["acknowledged"]), (1, 1))
        self.assertEqual(attempts, 20 * self.replay(0, "none")[1])

    def find_race(self, bug):
        Path("corpus").mkdir()
        Path("corpus/a.life").write_text("waggle-life 1\n" + JOB)
        words = (*SINK, "--leaks=ignore", "-j1")
        search = ("--corpus", "corpus", "--save", "saved", "--runs", 3000, "--shrink", "off")
        done = commands.waggle("fuzz", instrumented(SOURCE, bug), *words, *search, code=1)
        (saved,) = Path("saved").iterdir()
        return done.stderr, saved.read_text()

    def test_a_race_is_printed_at_once_and_its_regression_test_always_fails(self):
        said, saved = self.find_race("race")
        self.assertRegex(said, "UNCONFIRMED +fuzzing: .*crash")
        self.assertRegex(saved, r"^# replays \d+\n")
        self.assertGreaterEqual(int(saved.split()[2]), 30)
        for _ in range(6 if cases.CAMPAIGN else 2):
            commands.waggle(
                "fuzz", plain("race"), *SINK, "--leaks=ignore", "--replay", "saved", code=1
            )

    def test_a_thread_counts_even_if_the_call_that_starts_it_never_returns(self):
        self.assertRegex(self.find_race("lost_race")[1], r"^# replays 30\n")

    def test_a_known_failure_is_not_printed_as_a_finding(self):
        Path("corpus").mkdir()
        Path("corpus/a.life").write_text("waggle-life 1\n" + JOB)
        words = (*SINK, "--leaks=ignore", "-j1", "--corpus", "corpus", "--shrink", "off")
        known = ("--known-failure", "* plugin-crash because it is being fixed")
        known += ("--runs", 6, "--time-budget", "25m")
        done = commands.waggle(
            "fuzz", instrumented(SOURCE, "noisy_crash"), *words, *known, code=None
        )
        self.assertIn("it is being fixed", done.stdout)
        self.assertNotIn("UNCONFIRMED", done.stderr)


class SavedScenarios(WithFiles):
    def test_each_replay_has_the_seed_of_the_finding(self):
        path = short_scenario("type: recorder", "seeds: { demo: 1, finding: 77, replays: 3 }")
        text = Path(path).read_text()
        Path(path).write_text(text.replace(", type: recorder", ""))
        words = (plain("none"), *SINK, "--leaks=ignore")
        result = commands.report("fuzz", *words, "--replay", path)
        self.assertEqual(result["seeded_runs"], 1 + 2)  # one without faults; the first is an input
        card = commands.report("test", *words, "--scenario", path, "--only", "scenario-s")
        (case,) = [one for one in card["situations"] if one["name"] == "scenario-s"]
        self.assertIn("3 of 3", case["happened"])
        self.assertIn("--seed 77", case["repeat"])


class Retries(Stalls):
    def run_of(self, code, defect):
        words = ("run", self.target(defect, ["JOB"]), "--seed", 1, "--shrink", "off")
        return commands.report(*words, code=code)["runs"][0]

    def test_equal_failures_are_retried_less_often_and_replay_alike(self):
        run = self.run_of(1, "quick-retries")
        self.assertIn(run["evidence"]["attempts"], range(300, 500))
        again = commands.report("replay", *shlex.split(run["replay"])[2:], code=1)
        self.assertEqual(again["runs"][0]["hash"], run["hash"])

    def test_an_exporter_that_recovers_after_four_minutes_passes(self):
        self.run_of(0, "recovers-late")

    def test_so_does_one_that_counts_its_pause_in_timer_calls(self):
        self.run_of(0, "counts-ticks")


class OwnFiles(Guided):
    def reason(self, defect, *more):
        """The program is given a database, which it never opens."""
        command = [sys.executable, "-B", str(NATIVE.parent / "kit/stalling_program.py")]
        args = f"defect: {defect}, types: [JOB], path: '${{sink.database}}'"
        exporter = f"type: stdio, command: {json.dumps(command)}, args: {{ {args} }}"
        path = short_scenario(exporter + ", sink: { database: sqlite }")
        words = ("test", path, "--only", "steady", "--shrink", "off", "-j1", "--format", "json")
        done = commands.waggle(*words, *more, code=None)
        self.assertNotEqual(done.returncode, 2, done.stderr)
        return json.loads(done.stdout)["unchecked_sink"]

    def test_the_files_of_the_coverage_tool_are_not_the_exporters(self):
        reason = self.reason("discards", "--code-coverage")
        self.assertIn("never used the sink", reason)
        self.assertNotIn("It wrote to", reason)

    def test_an_exporter_that_keeps_failing_gets_no_advice_on_its_arguments(self):
        self.assertIsNone(self.reason("quick-retries"))
