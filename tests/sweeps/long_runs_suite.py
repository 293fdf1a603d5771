"""Large scenarios: the estimate of `waggle check`, and runs that are too long to repeat."""

import re

import pytest
from sweep_case import GREEN, Case

CLUSTER = "cluster: { preset: zeebe, brokers: 1, replicationFactor: 1 }\nverify: brief\n"


def load(until, more=""):
    return (
        f"{CLUSTER}workload: [{{ process: one-task, rate: 50/s, until: {until} }}]\n"
        f"exporters: [{{ id: mine, type: recorder }}]\n{more}"
    )


class LongRuns(Case):
    def test_check_says_nothing_more_about_a_small_scenario(self):
        self.assertEqual(self.waggle(f"check {self.scenario('s', GREEN)}"), "1 scenario is valid\n")

    def test_check_warns_of_the_limits_of_this_machine(self):
        self.scenario("s", load("1h"))
        self.assertNotIn("warning", self.waggle("check scenarios"))
        self.assertIn("WAGGLE_MEMORY raises", self.waggle("check scenarios", WAGGLE_MEMORY="64MiB"))
        self.scenario("s", load("24h").replace("50/s", "10000/s, variables: 1MiB"))
        self.assertIn("WAGGLE_SCRATCH selects", self.waggle("check scenarios"))

    @pytest.mark.slow
    def test_a_long_run_has_charts_without_being_repeated(self):
        self.scenario("s", load("11m", "expect: [{ that: reached, event: partition.failed }]\n"))
        estimate = re.search(r"about ([\d,]+) records", self.waggle("check scenarios"))[1]
        self.waggle("run scenarios --seed 1 --out o", 1)
        committed = self.runs("o")[0]["records"]["committed"]
        self.assertAlmostEqual(int(estimate.replace(",", "")) / committed, 1, delta=0.2)
        files = self.tree("o/runs/s/1")
        self.assertIn("timeline.ndjson", files)
        self.assertNotIn("choices.txt", files)  # only a repetition records them
        self.waggle("report o --out page.html", 1)
        self.assertIn('class="chart"', self.read("page.html"))
        self.shell("rm -r o/runs")
        self.waggle("report o --out bare.html", 1)
        self.assertLess(len(self.read("bare.html")), len(self.read("page.html")))
