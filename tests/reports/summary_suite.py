"""The summary of runs: it fits on one screen, has the answer, and is the same in every format."""

import json
import os
import pty
import re
import shlex
import subprocess
from xml.etree import ElementTree

import pytest
from report_case import RENDER, STORED, WAGGLE, Case

# isort: split
from screens import FAILURE, PASS, REPLAY, screen_lines

LOAD = "workload: [{process: one-task, rate: 1/s, until: 12s}]\nverify: brief\n"
KILL = "faults: [{at: 8s, fault: broker.kill, target: {leaderOf: 1}, for: 5s}]\n"
GOOD = LOAD + "exporters: [{id: es, type: recorder}]\n" + KILL
LOSSY = LOAD + "exporters: [{id: es, type: faulty, args: {mode: loses, position: 20}}]\n"
FORMATS = ("--reporter", "md=r.md", "--junit", "r.xml", "--reporter", "github")
SEEDS = ("--seeds", 3, "--out", "out")


def limits(duplicates, recovery):
    return (
        f"expect:\n  - {{that: figure, name: deliveredAgain, max: {duplicates}}}\n"
        f"  - {{that: figure, name: processingRecovery, max: {recovery}}}\n"
    )


def tolerated_loss():
    names = ("ack-soundness", "export-at-least-once", "liveness")
    scope = {"exporter": "es", "max": 20, "reason": "a known bug"}
    return f"{LOSSY}tolerate: {json.dumps([{'invariant': name, **scope} for name in names])}\n"


def tokens(text):
    return re.findall(r"\w+", text)


def commands(text):
    return re.findall(r"(?m)^  repeat +(.*)", text)


class Summary(Case):
    def fits(self, text, lines):
        self.assertLessEqual(screen_lines(text), lines, text)
        self.assertRegex(text, r"\A(PASSED|INCOMPLETE|FAILED|ERROR|NOT TESTED)  ")
        return " ".join(text.split())

    def duplicates(self):
        return [run["records"]["duplicates"] for run in self.read_json("out/results.json")["runs"]]

    def formats_agree(self, terminal):
        """Apart from the page, and from the program's path, which files do not have."""
        *rows, closing = terminal.replace(WAGGLE, "waggle").splitlines()
        wanted = tokens(" ".join(row for row in rows if not row.startswith("  page ")))
        markdown = (self.folder / "r.md").read_text().replace("```sh", "")
        self.assertEqual(tokens(markdown), wanted + tokens(closing))
        junit = ElementTree.parse(self.folder / "r.xml").findtext(".//system-out")
        self.assertEqual(tokens(junit), wanted)

    def test_a_pass_shows_limits_and_figures_of_single_runs(self):
        out = self.run_scenario(GOOD + limits(5000, "60s"), *SEEDS, *FORMATS)
        text, counts = self.fits(out, PASS), self.duplicates()
        self.assertLess(min(counts), max(counts))
        self.assertIn(f"{min(counts):,} to {max(counts):,} records stored twice per run", text)
        self.assertIn(f"ok delivered again {max(counts):,} at worst limit 5,000 (s.yaml:8)", text)
        self.assertRegex(text, r"ok processing recovery [\d.]+ s at worst limit 60 s \(s.yaml:9\)")
        self.assertNotIn(f" {sum(counts):,} ", text)
        self.assertEqual(self.stderr, "")
        self.formats_agree(out)

    def test_a_question_is_answered_in_the_headline(self):
        out = self.run_scenario(f"question: How much?\n{GOOD}")
        self.assertRegex(
            self.fits(out, PASS),
            rf"^PASSED s, seed 1: nothing lost; disk peak (\d+ MiB); "
            rf"{self.duplicates()[0]:,} records delivered again.*"
            rf" disk \1 of 64 MiB used at most.* capacity s.yaml",
        )

    @pytest.mark.no_extra_runs
    def test_each_command_reproduces_the_values_above_it(self):
        out = self.run_scenario(GOOD + limits(1, "1ms"), *SEEDS, *FORMATS, code=1)
        self.assertIn(
            f"delivered again {max(self.duplicates()):,} at worst", self.fits(out, FAILURE)
        )
        self.assertRegex(self.fits(out, FAILURE), "due to failover .* due to broker.kill")
        self.assertRegex(
            self.fits(out, FAILURE), "This is the time from .* fault leader of partition 1 killed"
        )
        self.formats_agree(out)
        checked = 0
        for rows, command in zip(re.split(r"(?m)^  repeat .*", out), commands(out), strict=False):
            replayed = self.fits(self.call(*shlex.split(command), codes=(1,)), REPLAY)
            for value in re.findall(r"FAIL ((?:\w+ ){2}[\d,.]+(?: s)?) at", " ".join(rows.split())):
                self.assertIn(f"FAIL {value}", replayed)
                checked += 1
        self.assertEqual(checked, 2)
        merged = self.waggle("merge", "out", "--out", "all", codes=(1,))
        self.assertEqual(tokens(merged.replace("all/", "out/")), tokens(out))

    def test_results_without_limits_still_show_the_broken_ones(self):
        self.run_scenario(GOOD + limits(1, "60s"), code=1)
        results = self.read_json("out/results.json")
        del results["runs"][0]["limits"]
        text = self.fits(
            self.call(RENDER, self.write("old.json", json.dumps(results)), "human"), 16
        )
        self.assertRegex(text, rf"FAIL .* {self.duplicates()[0]:,}.* limit 1 \(s.yaml:8\)")
        self.assertIn("at least", self.fits(self.call(RENDER, STORED, "human"), FAILURE))

    def test_a_limit_on_an_unknown_figure_is_a_gap_with_the_reason(self):
        out = self.run_scenario(GOOD.replace(KILL, "") + limits(5000, "60s"), code=4)
        self.assertRegex(self.fits(out, FAILURE), 'processing recovery" applied to no .* no fault')

    def test_a_finding_is_printed_once_with_its_damage(self):
        out = self.run_scenario(LOSSY, *SEEDS, *FORMATS, code=1)
        text = self.fits(out, FAILURE)
        self.assertRegex(text, "^FAILED s, 3 of 3 seeds: Exporter es acknowledged records that")
        self.assertRegex(text, r"blame: plugin\) missing the record at position 20 .* advice ")
        self.assertEqual(text.count("ack-soundness"), 1)
        self.assertEqual(self.stderr.count("::error"), 1)
        self.formats_agree(out)
        [command] = commands(out)
        self.assertIn(command.replace(WAGGLE, "waggle"), self.stderr)
        replayed = self.fits(self.call(*shlex.split(command), codes=(1,)), REPLAY)
        self.assertRegex(replayed, r"^FAILED s, seed \d+: Exporter es acknowledged records that")

    def test_a_tolerated_loss_is_explained(self):
        text = self.fits(self.run_scenario(tolerated_loss()), PASS)
        self.assertRegex(text, "1 record lost.* its scenario tolerates the loss: a known bug")

    @pytest.mark.slow
    def test_a_swarm_explains_a_tolerated_loss_and_names_its_seed(self):
        self.write("s.yaml", f"apiVersion: waggle/v1alpha1\nname: s\n{tolerated_loss()}")
        # Some drawn runs have more violations than a scenario may tolerate.
        self.waggle("swarm", "s.yaml", "--seeds", 5, *SEEDS[2:], "--shrink", "off", codes=(0, 1))
        results = self.read_json("out/results.json")
        results["runs"] = [run for run in results["runs"] if run["verdict"] == "passed"]
        lost = {
            run["seed"]: sum(each["figures"]["lost"] for each in run["duplicates"])
            for run in results["runs"]
        }
        worst = max(lost, key=lost.get)
        wanted = (
            rf"lost \d of the runs that passed lost records, {lost[worst]} at worst "
            rf"\(seed {worst}\).* tolerates the loss: a known bug tolerated violations in "
        )
        not_run = results["runs"][0] | {"seed": 0, "verdict": "skipped", "drawn": False}
        for skipped in ([], [not_run | {"violations": []}]):
            edited = json.dumps(results | {"runs": skipped + results["runs"]})
            out = self.call(RENDER, self.write("edited.json", edited), "human")
            label = "INCOMPLETE" if skipped else "PASSED"
            self.assertRegex(self.fits(out, PASS), f"^{label} .*{wanted}")
            self.assertNotIn("nothing lost", out)

    def test_a_replay_that_stops_early_says_so_in_its_headline(self):
        self.write("s.yaml", f"apiVersion: waggle/v1alpha1\nname: s\n{GOOD}")
        out = self.waggle("replay", "s.yaml", "--seed", 1, "--until", "record:20")
        self.assertRegex(self.fits(out, PASS), "^PASSED s, seed 1: stopped early; until then, no ")

    def test_an_unmet_requirement_is_not_called_a_pass(self):
        self.run_scenario(GOOD, "--seeds", 4, "--shard", "1/3", "--out", "part")
        merge = ("merge", "part", "--allow-missing", "--out")
        self.assertRegex(self.waggle(*merge, "a"), "^PASSED .*2 runs were skipped")
        for option in ("--require-complete", "--require-reached"):
            files = ("--reporter", "md=r.md", "--junit", "r.xml")
            out = self.waggle(*merge, option[2:], option, *files, codes=(1,))
            self.assertRegex((self.folder / "r.xml").read_text(), f"(?s)>FAILED .* {option}: ")
            self.assertRegex(out, f"(?ms)^FAILED .* FAIL +{option}: .* report ")
            self.assertRegex((self.folder / "r.md").read_text(), "^# FAILED")
            suites = ElementTree.parse(self.folder / "r.xml").getroot()
            failed = [test.get("name") for test in suites.iterfind(".//testcase[failure]")]
            self.assertEqual((suites.get("failures"), failed), ("1", [option]))
            page = self.waggle("report", option[2:], "--out", "-", codes=(1,))
            self.assertRegex(page, f"(?s)<title>FAILED.*{option}: ")
            self.assertNotIn("seeds failed", page)

    def test_a_scenario_is_not_blamed_for_a_requirement_of_the_whole_sweep(self):
        for name in "ab":
            self.write(f"two/{name}.yaml", f"apiVersion: waggle/v1alpha1\nname: {name}\n{GOOD}")
        words = ("run", "two", "--seed", 1, "--require-reached", "--junit", "r.xml")
        self.assertIn("FAILED  2 scenarios: --require-reached was", self.waggle(*words, codes=(1,)))
        outputs = ElementTree.parse(self.folder / "r.xml").iter("system-out")
        self.assertEqual([output.text.split()[0] for output in outputs], ["PASSED"] * 2)

    def test_a_file_that_cannot_be_written_completely_is_removed(self):
        self.run_scenario(GOOD, "--seed", 1, "--out", "part")
        merge = f"{shlex.quote(WAGGLE)} merge part --out all --reporter json=r.json"
        self.call("sh", "-c", f"trap '' XFSZ; ulimit -f 8; {merge}", codes=(3,))
        self.assertIn("cannot write r.json", self.stderr)
        self.assertEqual([*self.folder.glob("r.json"), *self.folder.glob("all/*.part")], [])

    @pytest.mark.slow
    def test_shrinking_adds_no_lines_of_progress(self):
        self.write("s.yaml", f"apiVersion: waggle/v1alpha1\nname: s\n{LOSSY}")
        line = f"{shlex.quote(WAGGLE)} run s.yaml --seed 1 2>&1"
        out = self.call("env", "-u", "WAGGLE_SHRINK", "sh", "-c", line, codes=(1,))
        self.assertIn(" shrunk waggle-out/", self.fits(out, FAILURE))

    def test_a_sink_that_was_not_seen_is_not_called_complete(self):
        self.run_scenario(GOOD)
        results = self.read_json("out/results.json")
        export = results["runs"][0]["duplicates"][0]
        export["sink"], export["figures"]["lost"] = "not seen", None
        text = self.call(RENDER, self.write("edited.json", json.dumps(results)), "human")
        self.assertRegex(self.fits(text, PASS), "lost records is unknown.* not checked what es")

    def test_many_failures_are_counted(self):
        self.run_scenario(LOSSY, code=1)
        results = self.read_json("out/results.json")
        results["runs"] = [results["runs"][0] | {"scenario": f"s{i}"} for i in range(40)]
        out = self.call(RENDER, self.write("many.json", json.dumps(results)), "human")
        hidden = re.search(r"more (\d+) findings", self.fits(out, FAILURE))
        self.assertGreaterEqual(int(hidden[1]) + out.count("  FAIL "), 40)
        self.assertEqual(len(commands(out)), 1)

    def test_skipped_runs_are_named_and_the_closing_line_is_last(self):
        self.write("s.yaml", f"apiVersion: waggle/v1alpha1\nname: s\n{LOSSY}")
        line = f"{shlex.quote(WAGGLE)} run s.yaml --seeds 9 -j 1 --max-fail 1 --shrink off 2>&1"
        out = self.call("sh", "-c", line, codes=(1,))
        self.assertIn("not run 8 of 9 runs skipped because of --max-fail", self.fits(out, FAILURE))
        self.assertEqual(out.splitlines()[-1], "0 passed, 1 failed, 8 skipped")

    def test_a_terminal_gets_colours_and_keeps_no_progress(self):
        self.write("s.yaml", f"apiVersion: waggle/v1alpha1\nname: s\n{GOOD}")
        for no_color in ("", "1"):
            screen, terminal = pty.openpty()
            environment = os.environ | {"TERM": "xterm", "NO_COLOR": no_color}
            options = {"stdout": terminal, "stderr": terminal, "env": environment}
            subprocess.run([WAGGLE, "run", "s.yaml"], cwd=self.folder, check=True, **options)
            os.close(terminal)
            shown = ""
            while "skipped" not in shown:
                shown += os.read(screen, 1 << 16).decode()
            os.close(screen)
            progress, _, rest = shown.rpartition("\r\033[K")
            self.assertNotIn("\n", progress)
            self.assertTrue(rest.startswith("PASSED" if no_color else "\033[1;32mPASSED"), shown)

    def test_faults_on_one_line_have_their_own_recoveries(self):
        kills = [
            {"at": "3s", "fault": "broker.kill", "target": {"followerOf": 1}, "for": "1s"},
            {"at": "8s", "fault": "broker.kill", "target": {"leaderOf": 1}, "for": "5s"},
        ]
        out = self.run_scenario(GOOD.replace(KILL, f"faults: {json.dumps(kills)}\n"))
        self.assertRegex(out, r"at 0:03: no interruption\n.* at 0:08: processing back")

    def test_details_follow_the_summary_on_request(self):
        out = self.run_scenario(GOOD, *SEEDS, "--verbose")
        self.assertRegex(out, r"(?s)^scenario .*\nPASSED .*sums over 3 runs.*\n3 passed, ")
