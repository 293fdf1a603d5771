"""The times of outages, restarts, steps and incidents, and the leaders after steps, compared with
the event trace and the timeline."""

import json
import re

import pytest
from report_case import Case

S = 10**9
RECORDER = "verify: brief\nexporters: [{ id: a, type: recorder }]\n"
LOAD = RECORDER + "workload: [{ process: one-task, rate: 2/s, until: 60s }]\n"
KILL = "{ at: 30s, fault: broker.kill, target: { leaderOf: 1 }, for: 20s }"
GROW = """cluster: { version: "8.8", partitions: 6 }
steps:
  - { at: 5s, do: request, request: "PATCH %s/cluster", body: '{"brokers":{"add":[3,4,5]}}' }
  - { at: 50s, do: rebalance }
"""
LEADER = "5"


class Times(Case):
    def play(self, text, code=0):
        args = ("--seed", 1, "--out", "out", "--timelines", "all")
        self.output = " ".join(self.run_scenario(text, *args, code=code).split())
        return self.read_json("out/results.json")["runs"][0]

    def timeline(self, **fields):
        lines = (self.folder / "out/runs/s/1/timeline.ndjson").read_text().splitlines()
        return [event for event in map(json.loads, lines) if fields.items() <= event.items()]

    def trace(self):
        """(time in the scenario, broker, partition, kind, numbers) of each line."""
        text = self.waggle("replay", "s.yaml", "--seed", 1, "--trace")
        rows = re.findall(r"^\[ *([\d.]+)\] . (?:n(\d+) p(\d+) )?([A-Z_]+) (.*)", text, re.M)
        start = [float(row[0]) for row in rows if row[3] == "PHASE"][1]
        return [((float(at) - start) * S, *words, rest.split()) for at, *words, rest in rows]

    def test_a_harmless_fault_does_not_start_the_clock(self):
        latency = "{ at: 0s, fault: network.latency, between: [[0], [1, 2]], latency: 5ms }"
        run = self.play(LOAD + f"faults: [{latency}, {KILL}]")
        harmless, kill = run["availability"]["recoveries"]
        self.assertEqual((harmless["processing_ns"], harmless["exporting_ns"]), (0, 0))
        disruption = run["availability"]["longest_disruption_ns"]
        self.assertGreater(disruption, 5 * S)
        self.assertAlmostEqual(kill["processing_ns"], disruption, delta=S)
        self.assertRegex(self.output, r"fault network.latency for [^:]* at 0:00: no interruption")

    def test_an_outage_that_ends_with_the_earlier_fault_counts_from_its_own_start(self):
        run = self.play(f"""{LOAD}faults:
  - {{ at: 5s, fault: broker.kill, target: {{ broker: 1 }}, for: 35s }}
  - {{ at: 25s, fault: broker.kill, target: {{ broker: 2 }}, for: 30s }}""")
        first, second = run["availability"]["recoveries"]
        recovered = 25 * S + second["processing_ns"]
        self.assertGreater(recovered, 40 * S)
        self.assertEqual(first["processing_after_end_ns"], recovered - 40 * S)
        self.assertAlmostEqual(first["processing_ns"], second["processing_ns"], delta=S)

    @pytest.mark.slow
    def test_the_election_timeout_sets_the_time_without_a_leader(self):
        for seconds in (1, 2.5, 10):
            cluster = f"cluster: {{ electionTimeout: {int(seconds * 1000)}ms }}\n"
            run = self.play(cluster + LOAD + f"faults: [{KILL.replace('20s', '30s')}]")
            (without_leader,) = run["availability"]["without_leader_ns"]
            self.assertAlmostEqual(without_leader, 2 * seconds * S, delta=0.3 * S)
            self.assertIn(run["hash"], self.waggle("replay", "out/scenarios/s.yaml", "--seed", 1))

    @pytest.mark.slow
    def test_a_broker_has_caught_up_when_it_has_the_committed_entries(self):
        run = self.play(f"""{RECORDER}cluster: {{ network: {{ latency: 20ms }} }}
workload: [{{ process: one-task, rate: 8/s, until: 15s, variables: 24KiB }}]
faults: [{{ at: 1s, fault: broker.kill, target: {{ broker: 2 }}, for: 25s }}]""")
        commits = [(row[0], row[1], int(row[4][0])) for row in self.trace() if row[3] == "COMMIT"]
        missed = max(index for at, _, index in commits if at < 26 * S)
        reached = next(at for at, n, index in commits if n == "2" and index >= missed - 100)
        (restart,) = run["availability"]["restarts"]
        self.assertEqual((restart["broker"], restart["at_ns"]), (2, 26 * S))
        self.assertGreater(reached, 27 * S)
        self.assertAlmostEqual(restart["catch_up_ns"], reached - 26 * S + S / 2, delta=S)
        self.assertIn(f"broker 2 caught up within {restart['catch_up_ns'] // S} s", self.output)

    @pytest.mark.slow
    def test_upgrades_backups_and_restores_have_a_duration(self):
        run = self.play(f"""{LOAD}cluster:
  version: "8.7"
  backup: {{ store: simulated, latency: 700ms }}
steps:
  - {{ at: 2s, do: upgrade, version: "8.8" }}
  - {{ at: 30s, do: takeBackup, backup: 1 }}
  - {{ at: 50s, do: restoreBackup, backup: 1 }}
  - {{ at: 51s, do: request, request: GET /nothing }}
expect: [{{ that: answer, step: 4, status: 404 }}]""")
        upgrade, backup, restore = run["step_times"]
        starts = [event["at_ns"] for event in self.timeline(kind="broker.start")]
        upgraded = max(at for at in starts if at < 30 * S)
        self.assertGreater(upgrade["duration_ns"], upgraded - 2 * S)
        self.assertLess(upgrade["duration_ns"], upgraded + 5 * S)
        accepted = next(answer["at_ns"] for answer in run["answers"] if answer["step"] == 2)
        self.assertGreater(30 * S + backup["duration_ns"], accepted + S)
        self.assertAlmostEqual(restore["duration_ns"], max(starts) - 50 * S, delta=S)
        self.assertRegex(self.output, r"duration upgrade \(step 1\) took .* real brokers need to")

    @pytest.mark.slow
    def test_a_change_has_its_leaders_and_a_caveat(self):
        kill = "{ at: 30s, fault: broker.kill, target: { broker: 3 }, for: 15s }"
        run = self.play(LOAD + GROW % "" + f"faults: [{kill}]")
        change, rebalance = run["step_times"]
        (cost,) = run["cluster_changes"]
        self.assertEqual(5 * S + change["duration_ns"], cost["at_ns"] + cost["duration_ns"])
        roles = [row for row in self.trace() if row[3] == "ROLE" and row[4][0] == LEADER]
        for step, until in ((change, 50 * S), (rebalance, 100 * S)):
            leaders = list({p: int(n) for at, n, p, _, _ in roles if at < until}.values())
            self.assertEqual(step["leaders"], [leaders.count(broker) for broker in range(6)])
        self.assertNotEqual(change["leaders"], rebalance["leaders"])
        self.assertIn(" ".join(map(str, rebalance["leaders"])) + " after step 2", self.output)
        self.assertRegex(self.output, r"to 6 brokers took \d+ s \(real scaling takes 2 to 50")

    @pytest.mark.slow
    def test_a_pasted_path_is_the_same_request(self):
        expected = self.play(LOAD + GROW % "")["hash"]
        for prefix in ("/actuator", "http://localhost:9600/orchestration/actuator"):
            self.assertEqual(self.play(LOAD + GROW % prefix)["hash"], expected)

    def test_rare_incidents_wait_for_the_pause_of_their_task(self):
        for pause in (10, 60):
            run = self.play(f"""verify: brief
cluster: {{ version: "8.8", brokers: 1, replicationFactor: 1 }}
workload: [{{ process: one-task, rate: 10/h, until: 1h, failures: 50% }}]
exporters:
  - {{ id: a, type: camunda, args: {{ bulk: {{ delay: 1s }},
      postExport: {{ maxDelayBetweenRuns: {pause}000 }} }} }}""")
            incidents = run["latency"][0]["incidents"]
            self.assertEqual(incidents["marked"], run["counters"]["client.jobsFailed"])
            self.assertLess(run["latency"][0]["max_ns"], 2 * S)
            self.assertGreater(incidents["max_ns"], pause * S / 3)
            self.assertLess(incidents["max_ns"], (pause + 2) * S)
            self.assertIn("incidents visible within", self.output)

    def test_a_remote_database_has_a_caveat(self):
        for latency, is_remote in (("70ms", True), ("1ms", False)):
            self.play(f"""verify: brief
cluster: {{ version: "8.10" }}
workload: [{{ process: one-task, rate: 1/s, until: 5s }}]
services: [{{ id: db, type: database, latency: {latency} }}]
exporters: [{{ id: a, type: rdbms, sink: {{ service: db }} }}]""")
            self.assertEqual("caveat a exports too fast" in self.output, is_remote)
