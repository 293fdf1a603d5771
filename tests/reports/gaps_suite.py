"""Real runs in which something fails to happen: an idle nemesis, a rejected restore."""

import json

import pytest
from report_case import ONLY_ACKNOWLEDGES, Case

LOAD = """verify: brief
workload: [{ process: one-task, rate: 1/s, until: 10s }]
exporters: [{ id: a, type: recorder }]
"""
KILLS = "nemesis: { until: 30s, every: { mean: 2s }, weights: { broker.kill: 1 } }\n"
TWO_BROKERS = "cluster: { brokers: 2, replicationFactor: 2 }\n"
BACKUPS = (
    LOAD
    + """cluster: { backup: { store: simulated, every: 5s } }
steps: [{ at: 12s, do: restoreBackup }]
"""
)
LIMIT = "expect: [{ that: figure, name: discardedTime, max: 1m }]\n"
ARCHIVER = """verify: brief
cluster: { version: "8.9" }
workload: [{ process: one-task, rate: 7/s, until: 40s }]
exporters:
  - id: camunda
    type: camunda
    args: { history: { waitPeriodBeforeArchiving: 10s, retention: { enabled: true } } }
"""
COMPLETE = ("--seed", 1, "--require-complete")


def flat(text):
    return " ".join(text.split())


class IdleNemesis(Case):
    def test_skipped_kills_are_in_the_headline_and_incomplete(self):
        text = flat(self.run_scenario(LOAD + KILLS + TWO_BROKERS, "--seed", 1, code=4))
        self.assertRegex(text, "INCOMPLETE s, seed 1: the nemesis injected no fault; ")
        self.assertIn("skipped every broker.kill", text)
        self.run_scenario(LOAD + KILLS + TWO_BROKERS, *COMPLETE, code=1)

    def test_a_nemesis_that_injects_faults_is_complete(self):
        self.assertNotIn("nemesis", self.run_scenario(LOAD + KILLS, *COMPLETE))

    def test_a_listed_fault_does_not_hide_it(self):
        fault = "faults: [{ at: 1s, fault: broker.kill, target: { broker: 0 }, for: 1s }]\n"
        self.run_scenario(LOAD + KILLS + TWO_BROKERS + fault, *COMPLETE, code=1)

    def test_a_scenario_can_expect_it(self):
        tolerate = (
            "tolerate: [{ invariant: fault-target, blame: configuration, max: 1, reason: r }]"
        )
        self.run_scenario(LOAD + KILLS + TWO_BROKERS + tolerate, *COMPLETE)

    @pytest.mark.slow
    def test_a_few_quiet_seeds_are_named_but_complete(self):
        rare = KILLS.replace("30s", "4s")
        text = flat(self.run_scenario(LOAD + rare, "--seeds", "1..30", "--require-complete"))
        self.assertRegex(text, r"the nemesis injected no fault in \d+ of 30 runs")

    def test_a_kind_that_is_always_skipped_is_incomplete(self):
        mixed = KILLS.replace("broker.kill: 1", "broker.kill: 1, network.latency: 1")
        text = flat(self.run_scenario(LOAD + mixed + TWO_BROKERS, *COMPLETE, code=1))
        self.assertIn("the nemesis never injected broker.kill", text)
        self.assertEqual(text.count("not injected"), 1)

    def test_vary_does_not_recommend_it(self):
        options = ("--seed", 1, "--vary", "cluster.replicationFactor=2,3")
        text = flat(self.run_scenario(LOAD + KILLS, *options, code=4))
        self.assertIn("1 of 2 values of replicationFactor passes, namely 3; faults had no", text)

    def test_a_card_of_that_scenario_is_incomplete(self):
        self.run_scenario(LOAD + KILLS + TWO_BROKERS, code=4)
        command = ("test", "s.yaml", "--scenario", "s.yaml", "-j", 1)
        self.assertIn("skipped every broker.kill", flat(self.waggle(*command, codes=(4,))))
        self.waggle(*command, "--require-complete", codes=(1,))


class NothingTested(Case):
    KILL = "faults: [{ at: 5s, fault: broker.kill, target: { leaderOf: 1 }, for: 1s }]\n"

    def test_an_exporter_without_records_is_in_the_headline_and_incomplete(self):
        filtered = LOAD.replace("recorder", "recorder, args: { filter: { valueTypes: [FORM] } }")
        unloaded = "exporters: [{ id: a, type: recorder }]\n"
        for scenario in (filtered + self.KILL, unloaded + self.KILL):
            text = flat(self.run_scenario(scenario, "--seed", 1, code=4))
            self.assertRegex(text, "INCOMPLETE s, seed 1: a received no record")
            self.run_scenario(scenario, *COMPLETE, code=1)

    def test_an_idle_exporter_beside_a_busy_one_is_incomplete(self):
        idle = "{ id: b, type: recorder, args: { filter: { valueTypes: [FORM] } } }"
        scenario = LOAD.replace("recorder }", f"recorder }}, {idle}")
        self.assertIn("b received no record", flat(self.run_scenario(scenario, *COMPLETE, code=1)))

    @pytest.mark.slow
    def test_a_named_sink_that_stays_empty(self):
        self.write("e.py", ONLY_ACKNOWLEDGES)
        self.write("e.sql", "CREATE TABLE jobs (key INTEGER PRIMARY KEY);")
        sink = "args: { path: '${sink.database}' }, sink: { database: sqlite, schema: e.sql }"
        scenario = LOAD.replace("recorder", f"stdio, command: [python3, e.py], {sink}")
        self.assertIn("a sink stayed empty", flat(self.run_scenario(scenario, *COMPLETE, code=1)))

    def test_a_fault_whose_target_nothing_uses(self):
        scenario = LOAD + (
            "cluster: { backup: { store: simulated } }\n"
            "faults: [{ at: 2s, fault: store.away, for: 5s }]\n"
        )
        text = flat(self.run_scenario(scenario, "--seed", 1, code=4))
        self.assertRegex(text, "INCOMPLETE s, seed 1: store.away had no effect")
        self.run_scenario(scenario, *COMPLETE, code=1)
        used = scenario + "steps: [{ at: 3s, do: takeBackup, backup: 1 }]\n"
        self.assertNotIn("store.away had no effect", self.run_scenario(used, "--seed", 1))

    def test_faults_after_the_load_are_a_gap_and_a_warning(self):
        late = LOAD + self.KILL.replace("5s", "20s")
        self.run_scenario(late, "--seed", 1, code=4)
        text = flat(self.run_scenario(late, "--seed", 1, "--fail-on-warning", code=1))
        self.assertIn("the workload ends at 10 s, and the faults begin at 20 s", text)
        self.run_scenario(LOAD + self.KILL, *COMPLETE, "--fail-on-warning")


class RejectedRestore(Case):
    def sweeps(self, scenario, code):
        self.run_scenario(scenario, "--seeds", 2, "--out", "a")
        change = ("--set", "cluster.backup.every=10m")
        self.run_scenario(scenario, "--seeds", 2, "--out", "b", *change, code=code)

    def test_its_figures_are_unknown_and_its_row_is_not_recommended(self):
        options = ("--seeds", 2, "--vary", "cluster.backup.every=5s,10m", "--out", "out")
        for limit, code, result in ((LIMIT, 1, "failed"), ("", 4, "incomplete")):
            text = flat(self.run_scenario(BACKUPS + limit, *options, code=code))
            self.assertIn("namely 5s; 1 step failed with 10m", text)
            self.assertRegex(text, r" 10m [a-z0-9 ]+ \(step 1 \(restoreBackup\) failed\)")
            self.assertIn("restore rejected: no backup is complete", text)
            row = self.read_json("out/results.json")["variation"]["rows"][1]
            figures = {each["figure"]: each["median"] for each in row["figures"]}
            self.assertEqual(row["result"], result)
            self.assertEqual(
                [figures[f"discarded{name}"] for name in ("Time", "Records")], [None] * 2
            )

    def test_diff_says_that_it_now_fails_and_calls_nothing_better(self):
        self.sweeps(BACKUPS, code=4)
        for gate in ("discardedTime=10%", "timeWithoutLeader=10%"):
            text = flat(self.waggle("diff", "a", "b", "--fail-if-worse", gate, codes=(1,)))
            self.assertRegex(text, r"^FAILED [^:]*: step 1 \(restoreBackup\) now fails")
            self.assertNotRegex(text, "better|none for the worse")
        self.waggle("diff", "b", "a", "--require-complete")

    def test_an_expected_rejection_is_complete_and_discards_nothing(self):
        scenario = BACKUPS.replace("5s }", "10m }")
        self.run_scenario(scenario, *COMPLETE, "--out", "out", code=1)
        status = self.read_json("out/results.json")["runs"][0]["answers"][0]["status"]
        expect = f"expect: [{{ that: answer, step: 1, status: {status} }}, {LIMIT[9:]}"
        self.run_scenario(scenario + expect, *COMPLETE)


class Warnings(Case):
    @pytest.mark.slow
    def test_each_row_keeps_its_warning_and_an_unbounded_size(self):
        options = ("--seed", 1, "--vary", "exporters.args.history.rolloverBatchSize=50,10")
        text = flat(self.run_scenario(ARCHIVER, *options))
        self.assertRegex(text, r" 50 ok [^(]* 10 ok \(1 warning\) unbounded")
        self.assertIn("with 10: the archiver of camunda cannot keep up", text)

    @pytest.mark.slow
    def test_the_page_of_a_stored_sweep_still_shows_the_requirement(self):
        options = ("--set", "exporters.args.history.rolloverBatchSize=10", "--out", "out")
        self.run_scenario(ARCHIVER, "--seed", 1, *options, "--fail-on-warning", code=1)
        unmet = json.loads((self.folder / "out/results.json").read_text())["unmet_requirements"]
        self.assertEqual(unmet["warnings"], 1)
        self.waggle("report", "out", "--out", "page.html", codes=(1,))
        self.assertIn("FAILED", (self.folder / "page.html").read_text())
