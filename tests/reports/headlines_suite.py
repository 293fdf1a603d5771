"""What a verdict must not hide: steps that went wrong, full disks, and which expectation failed."""

import json
import re

import pytest
from report_case import Case, words

SMALL = """verify: brief
workload: [{ process: one-task, rate: 1/s, until: 40s }]
exporters: [{ id: a, type: recorder }, { id: b, type: recorder }]
"""
VERSION = 'cluster: { version: "8.8" }\n'
SUMMARY = "dl[@class='overview']"
PAGE = ("--out", "out", "--reporter", "html=page.html")


def kill(broker):
    return f"faults: [{{ at: 5s, fault: broker.kill, target: {{ broker: {broker} }}, for: 25s }}]\n"


class Headlines(Case):
    def text(self, name):
        return (self.folder / name).read_text()

    def issues(self, text, code=0):
        self.output = self.run_scenario(SMALL + text, code=code)
        run = self.read_json("out/results.json")["runs"][0]
        return {issue["step"]: issue for issue in run.get("step_issues", [])}

    @pytest.mark.details
    def test_every_report_names_a_step_that_is_not_simulated(self):
        steps = "steps: [{ at: 1s, do: rebalance },\n"
        steps += '  { at: 2s, do: request, request: "PUT /cluster/zones" }]'
        names = ("html", "md", "junit")
        reporters = [part for name in names for part in ("--reporter", f"{name}={name}")]
        output = self.run_scenario(SMALL + steps, "--seeds", 2, *reporters, code=4)
        self.run_scenario(SMALL + steps, "--seed", 1, "--reporter", "github", code=4)
        self.assertRegex(self.stderr, "::error title=waggle::not tested: step 2 .* not simulated")
        for text in (output, *map(self.text, names)):
            self.assertIn("(PUT /cluster/zones at 0:02) was not", text.replace("\\", ""))
            self.assertIn("does not simulate named zones", text)
            self.assertNotIn("1 of s", text)
        self.assertIn("passed (partly simulated)", output)
        headline = words(self.page(self.text("html")).find("h1"))
        self.assertEqual(output.splitlines()[-1], "2 passed, 0 failed, 0 skipped")
        summary = " ".join(output[output.index("INCOMPLETE  ") :].split("\n  not test")[0].split())
        for line in (summary, self.text("md").splitlines()[0], headline):
            self.assertIn("1 step was not simulated", line)
        self.assertIn("valid, but 1 step is not simulated", self.waggle("check", "s.yaml"))
        self.assertRegex(self.stderr, r"s.yaml:7:\d+: warning.*step 2 has no effect")

    @pytest.mark.details
    def test_failed_and_delayed_steps(self):
        steps = """steps:
  - { at: 10s, do: disableExporter, exporter: b }
  - { at: 11s, do: softPauseExporting }
  - { at: 12s, do: partitionStatus }
  - { at: 13s, do: takeSnapshot, partition: 1 }
  - { at: 14s, do: request, request: "GET /nothing" }
  - { at: 39s, do: exporterStatus }
expect: [{ that: answer, step: 5, status: 404 }]
"""
        self.assertEqual(list(self.issues(VERSION + steps)), [5])
        issues = self.issues(VERSION + kill(0) + steps, code=4)
        self.assertEqual([one["outcome"] for one in issues.values()], ["delayed"] + 4 * ["failed"])
        self.assertAlmostEqual(issues[1]["delay_ns"] / 1e9, 5 + 25 - 10, delta=4)
        self.assertIn("(softPauseExporting at 0:11) failed: status 500 (Expected all", self.output)
        self.assertIn("(partitionStatus at 0:12) failed: broker 0 did not respond", self.output)
        self.assertIn("(GET /nothing at 0:14) failed as expected: status 404", self.output)

    def test_a_step_for_one_partition(self):
        steps = """steps:
  - { at: 2s, do: takeSnapshot, partition: 1 }
  - { at: 10s, do: pauseExporting, partition: 1 }
  - { at: 35s, do: resumeExporting, partition: 1 }
"""
        self.assertEqual(self.issues(steps), {})
        on = "target: { broker: 1 }, for: 1s"
        error = f"{{ at: 9990ms, fault: disk.writeError, probability: 100%, {on} }}"
        crash = f"{{ at: 10000001us, fault: broker.kill, {on} }}"
        for fault, reason in ((error, "returned an error"), (crash, "did not respond")):
            self.assertEqual(list(self.issues(f"{steps}faults: [{fault}]\n", code=4)), [2])
            self.assertIn(f"(pauseExporting at 0:10) failed: a replica {reason}", self.output)

    @pytest.mark.slow
    def test_steps_that_are_accepted_and_then_wait_for_a_broker(self):
        for action in ("disableExporter, exporter: b", 'upgrade, version: "8.9"', "purge"):
            steps = f"{VERSION}steps: [{{ at: 10s, do: {action} }}]\n"
            self.assertEqual(self.issues(steps), {}, action)
            delay = self.issues(kill(2) + steps)[1]["delay_ns"] / 1e9
            self.assertAlmostEqual(delay, 5 + 25 - 10, delta=4, msg=action)

    @pytest.mark.details
    def test_a_backup_that_is_accepted_and_then_fails(self):
        scenario = """cluster: { backup: { store: simulated } }
faults: [{ at: 20s, fault: store.away, for: 5m }]
steps:
  - { at: 5s, do: takeBackup, backup: 1 }
  - { at: 15s, do: deleteBackup, backup: 1 }
  - { at: 25s, do: takeBackup, backup: 2 }
"""
        self.assertEqual(list(self.issues(scenario, code=4)), [3])
        self.assertIn("accepted, but the store has no complete backup 2", self.output)

    @pytest.mark.slow
    def test_a_full_disk_in_a_long_run(self):
        text = """question: Do the <disks> last?
cluster: { brokers: 1, replicationFactor: 1, disk: { size: 8MiB } }
workload: [{ process: one-task, rate: 2/m, variables: 64KB, until: 70m }]
exporters: [{ id: a, type: recorder }]
faults: [{ at: 10m, fault: sink.down, for: 55m }]
"""
        self.run_scenario(text, "--seed", 1, *PAGE)
        minutes = self.read_json("out/results.json")["runs"][0]["usage"]["full"]["total_ns"] / 6e10
        page = self.page(self.text("page.html"))
        headline = f"^Passed: .*; the disk of broker 0 was full for {round(minutes)} min; disk peak"
        self.assertRegex(words(page.find("h1")), headline)
        self.assertEqual(words(page.find("p[@class='question']")), "Do the <disks> last?")
        ticks = re.findall(r">(\d+:[\d:]+)</text>", self.text("page.html"))
        self.assertEqual(ticks[:7], ["0:00", "0:10", "0:20", "0:30", "0:40", "0:50", "1:00"])

    @pytest.mark.slow
    @pytest.mark.finds_causes
    def test_a_sweep_names_the_expectation_and_labels_its_sums(self):
        expect = "expect: [{ that: records, exporter: a, figure: storedTwice, max: 3 }]\n"
        self.run_scenario(SMALL + kill(0) + expect, "--seeds", 4, *PAGE, code=1)
        runs = self.read_json("out/results.json")["runs"]
        worst = max(run["duplicates"][0]["figures"]["stored_twice"] for run in runs)
        both = [run["figures"]["stored_twice"] for run in runs]
        page = self.page(self.text("page.html"))
        limit = rf"^why.* FAIL ?stored twice \(a\) {worst:,} at worst, due to failover limit 3 "
        self.assertRegex(words(page.find(SUMMARY)), limit)
        seed = re.search(r"--seed (\d+)", words(page.find(SUMMARY)))[1]
        named = next(run for run in runs if run["seed"] == int(seed))
        self.assertEqual(named["duplicates"][0]["figures"]["stored_twice"], worst)
        self.assertRegex(words(page.find("details[@open]/summary")), f"seed {seed}$")
        self.assertRegex(words(page), f"up to {worst:,}, [^-]*--seed {seed}")
        tile = f"{min(both):,} to {max(both):,}per run; {sum(both):,} in all 4 seeds"
        self.assertIn(tile, words(page.find(".//dl[@class='figures']")))
        self.assertNotIn("`", words(page))

    def test_steps_are_labelled_in_words(self):
        steps = """steps:
  - { at: 2s, do: request, request: PATCH /cluster, body: '{"brokers":{"add":[3]}}' }
  - { at: 30s, do: request, request: POST /exporters/b/disable }
  - { at: 35s, do: takeSnapshot }
"""
        self.run_scenario(SMALL + VERSION + steps, "--seed", 1, "--timelines", "all", *PAGE)
        labels = "from 3 to 4 brokers, then disable exporter b, then take snapshot"
        page = self.page(self.text("page.html"))
        self.assertIn(labels, words(page))
        self.assertRegex(words(page.find("h1")), r"^Passed: going from 3 to 4 brokers took \d")
        self.assertIn("Camunda 8.8 with 3 brokers, 1 partition and", words(page))
        events = map(json.loads, self.text("out/runs/s/1/timeline.ndjson").splitlines())
        leader = [event["broker"] for event in events if event.get("role") == "leader"][-1]
        self.assertIn(f"At the end, broker {leader} led partition 1.", words(page))

    @pytest.mark.slow
    def test_a_page_that_passed_begins_with_the_answer_and_the_limits(self):
        question = "question: How many duplicates, and how much disk?\n"
        expect = "expect: [{ that: figure, name: deliveredAgain, exporter: a, max: 5000 }]\n"
        for seeds in (3, 10):
            text = question + SMALL.replace("40s", "8s") + kill(0) + expect
            said = self.run_scenario(text, "--seeds", seeds, *PAGE)
            page = self.page(self.text("page.html"))
            self.assertEqual("In half of the seeds" in words(page), seeds >= 10)
        parts = [element.get("class", element.tag) for element in page]
        self.assertEqual(parts[:5], ["meta", "question", "h1", "setup", "overview"])
        answer = words(page[2]).removeprefix("Passed: ").removesuffix(".")
        self.assertRegex(answer, "disk peak.*records delivered again and stored twice per run")
        self.assertIn(f"PASSED s, 10 seeds: {answer}", " ".join(said.split()))
        setup = "at 1 process instance per second for 8 s, with the exporters a (recorder) and b"
        self.assertIn(setup, words(page[3]))
        rows = r"^ok ?delivered again \(a\) .* limit 5,000.*waggle capacity"
        self.assertRegex(words(page[4]), rows)

    def test_the_liveness_phase_is_drawn(self):
        self.run_scenario(f"{SMALL}{kill(2)}heal: coreFirst\n", "--seed", 1, *PAGE)
        self.assertRegex(words(self.page(self.text("page.html"))), "From 0:40 to .*Liveness phase")
