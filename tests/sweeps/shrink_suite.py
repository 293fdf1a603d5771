"""Shrinking of real runs. Budgets are so large that no result hangs on the machine's speed."""

import json
import re

import pytest
import yaml
from small_cluster import CLUSTER
from sweep_case import GREEN, LOAD, RED, ROOT, SMALL, Case

NOISY = """cluster: { brokers: 3, partitions: 2, logSegmentSize: 64KiB }
workload: [{ process: one-task, rate: 20/m, until: 30s, failures: 5%, trickle: 4s }]
exporters:
  - { id: good, type: recorder }
  - { id: bad, type: faulty, args: { mode: crashes, in: close } }
nemesis:
  until: 90s
  every: { mean: 4s }
  weights: { broker.stop: 6, network.loss: 2, exporter.error: 2, broker.wipe: 1 }
"""


class Shrink(Case):
    def shrunk(self, body, invariant):
        """The result, once the line in its comment has been seen to fail."""
        self.waggle(f"shrink {self.scenario('big', body)} --seed 1 --time-budget 1h --out o/s.yaml")
        text = self.read("o/s.yaml")
        line = re.search(r"^# (waggle replay .*)", text, re.M)[1]
        run = json.loads(self.shell(f"cd o; {line} --format json", 1))["runs"][0]
        self.assertEqual(run["violations"][0]["invariant"], invariant)
        self.assertIn(run["violations"][0]["message"], text.splitlines()[0])
        self.assertLessEqual(len(text.splitlines()), 15)
        return yaml.safe_load(text)

    @pytest.mark.slow
    @pytest.mark.finds_causes
    @pytest.mark.shrinks_and_repeats
    def test_of_a_nemesis_stays_the_fault_that_crashes_the_worker(self):
        small = self.shrunk(NOISY, "plugin-crash")
        self.assertEqual([fault["fault"] for fault in small["faults"]], ["broker.stop"])
        self.assertEqual([exporter["id"] for exporter in small["exporters"]], ["bad"])
        self.assertEqual(small["cluster"], CLUSTER | {"brokers": 1, "replicationFactor": 1})
        self.assertNotIn("nemesis", small)

    @pytest.mark.slow
    @pytest.mark.finds_causes
    @pytest.mark.shrinks_and_repeats
    def test_under_a_bound_only_faults_go_and_models_come_along(self):
        self.write("scenarios/loan.bpmn", (ROOT / "scenarios/processes/loan.bpmn").read_bytes())
        body = """processes: [{ bpmn: loan.bpmn }]
faults:
  - { at: 1s, fault: sink.down, for: 1s }
  - { at: 5s, fault: broker.kill, target: { broker: 0 }, for: 3s }
expect:
  - { that: reached, event: broker.restart, min: 1 }
  - { that: duplicates.ratio, max: 0% }
"""
        small = self.shrunk(GREEN + body, "expectation")
        self.assertEqual([fault["fault"] for fault in small["faults"]], ["broker.kill"])
        self.assertEqual(small["workload"], yaml.safe_load(LOAD)["workload"])
        self.assertEqual(set(self.tree("o")), {"s.yaml", "big-shrunk.1.bpmn"})

    @pytest.mark.slow
    def test_under_a_limit_the_leading_cause_stays(self):
        """A kill of one second breaks the limit too, but through a restart of the same leader."""
        body = """cluster: { logSegmentSize: 64KiB }
workload: [{ process: one-task, rate: 2/s, until: 30s }]
exporters: [{ id: mine, type: recorder }]
faults:
  - { at: 2s, fault: sink.down, for: 1s }
  - { at: 20s, fault: broker.kill, target: { leaderOf: 1 }, for: %s }
expect: [{ that: figure, name: deliveredAgain, max: 0 }]
verify: brief
"""
        for down, cause in (("30s", "failover"), ("1s", "restart")):
            self.assertEqual(len(self.shrunk(body % down, "expectation")["faults"]), 1)
            run = json.loads(self.waggle("replay o/s.yaml --seed 1 --format json", 1))["runs"][0]
            self.assertEqual(run["violations"][0]["leading_cause"], cause)
            self.assertEqual(run["duplicates"][0]["causes"][cause], run["records"]["duplicates"])

    def test_a_fault_that_keeps_the_budget_spares_the_last_copy(self):
        wipe = "faults: [{ at: 3s, fault: broker.wipe, target: all, for: 10s%s }]\n"
        self.waggle(f"run {self.scenario('a', GREEN + wipe % '')} --seed 1", 1)
        spared = self.scenario("a", GREEN + wipe % ", budget: keep")
        self.assertIn("wipe was never injected", self.waggle(f"run {spared} --seed 1 --out o", 4))
        self.assertEqual(self.runs("o")[0]["counters"]["fault.skipped.broker.wipe"], 1)

    @pytest.mark.slow
    def test_a_sweep_shrinks_the_first_of_each_kind(self):
        self.scenario("red", RED)
        self.waggle("run scenarios --seeds 2 --out off --shrink off", 1, WAGGLE_SHRINK="")
        self.assertEqual(list(self.folder.rglob("shrunk.yaml")), [])
        said = self.waggle("run scenarios --seeds 2 --out on", 1, WAGGLE_SHRINK="")
        file = f"on/runs/red/{self.runs('on')[0]['seed']}/shrunk.yaml"
        self.assertEqual(re.findall("  smaller scenario: (.*)", said), [file])
        self.assertEqual(self.read("on/results.json"), self.read("off/results.json"))
        self.assertEqual(json.loads(self.waggle("shrink on --format json"))["file"], file)
        self.waggle("run scenarios --seeds 1 --shrink 1ms --out on", 1, "no time to shrink")
        self.assertEqual(list(self.folder.rglob("shrunk.yaml")), [])

    def test_refusals_write_nothing(self):
        green = self.scenario("green")
        unmet = self.scenario("unmet", GREEN + "expect: [{ that: reached, event: broker.restart }]")
        self.env["TMPDIR"] = str(self.folder)
        self.waggle(f"shrink {green} --seed 1", 4, "does not fail")
        self.waggle(f"shrink {unmet} --seed 1", 4, "an empty scenario would miss too")
        self.waggle(f"shrink {green}", 2, "--seed")
        self.waggle(f"shrink {green} --seed 1 --out scenarios", 2, "regular file")
        self.waggle("shrink scenarios", 2, "results.json")
        self.assertEqual([path.name for path in self.folder.iterdir()], ["scenarios"])
        self.write("shrunk.yaml", "mine")
        self.waggle(f"shrink {green} --seed 1", 2, "already exists")

    @pytest.mark.slow
    @pytest.mark.shrinks_and_repeats
    def test_what_does_not_repeat_gives_3(self):
        odd = (
            SMALL
            + LOAD
            + "exporters: [{ id: o, type: faulty, args: { mode: nondeterministic } }]\n"
        )
        said = self.waggle(f"run {self.scenario('odd', odd)} --seeds 10", 3)
        self.assertIn("not deterministic", said)
        red = self.scenario("odd", odd + "expect: [{ that: logBytes, max: 1B }]")
        self.waggle(f"shrink {red} --seed 1", 3, "two replays")
        self.assertFalse((self.folder / "shrunk.yaml").exists())
