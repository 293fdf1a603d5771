"""The liveness phase, delay points and steps that wait, as timelines show them."""

import json

import pytest
from sweep_case import ROOT, Case

pytestmark = pytest.mark.no_extra_runs

SECOND = 10**9
LOAD = """verify: brief
workload: [{ process: one-task, rate: 1/s, until: 20s }]
"""
BASE = LOAD + "exporters: [{ id: mine, type: recorder }]\n"
CORE = BASE + "heal: coreFirst\n"


def times(timeline, **fields):
    return [event["at_ns"] for event in timeline if fields.items() <= event.items()]


def liveness_phase(timeline):
    return times(timeline, phase="liveness")[0], times(timeline, phase="heal")[0]


class Timelines(Case):
    def timelines(self, body, seeds=1, code=0):
        self.scenario("s", body)
        self.shell("rm -rf o")
        self.waggle(f"run scenarios/s.yaml --seeds {seeds} --timelines all --out o", code)
        texts = [self.read(f"o/runs/s/{run['seed']}/timeline.ndjson") for run in self.runs("o")]
        return [[json.loads(line) for line in text.splitlines()] for text in texts]


class LoadAfterHealing(Timelines):
    REALISTIC = "cluster: { preset: zeebe, costs: production, partitions: %d }\n"
    FAILOVER = (
        "workload: [{ process: one-task, rate: 5/s, until: 1m }]\n"
        "exporters: [{ id: mine, type: recorder }]\n"
        "faults: [{ at: 10s, fault: broker.kill, target: { leaderOf: 1 }, for: 5s }]\n"
    )

    def result(self, body):
        self.timelines(body)
        return self.runs("o")[0]

    @pytest.mark.slow
    def test_it_adds_few_records_if_no_segment_can_fill(self):
        for partitions in (1, 4, 8):
            with self.subTest(partitions):
                run = self.result(self.REALISTIC % partitions + self.FAILOVER)
                self.assertIn(run["records"]["added"] // partitions, range(200, 700))
                self.assertIn("\nverify: light\n", self.read("o/scenarios/s.yaml"))

    @pytest.mark.slow
    def test_every_replica_takes_a_snapshot_and_records_follow_it(self):
        self.scenario("s", self.REALISTIC % 1 + self.FAILOVER)
        self.waggle("run scenarios/s.yaml --seeds 3 --timelines all --save-requests --out o")
        for run in self.runs("o"):
            timeline, requests = (
                list(map(json.loads, self.read(f"o/runs/s/{run['seed']}/{name}").splitlines()))
                for name in ("timeline.ndjson", "requests.ndjson")
            )
            began = run["scenario_end_ns"]
            last = max(each["sent_ns"] for each in requests if each["intent"] == "CREATE")
            for broker in range(3):
                taken = times(timeline, kind="snapshot.taken", broker=broker)
                self.assertTrue(any(began < at < last for at in taken), taken)
            self.assertLess(last - began, 330 * SECOND)

    @pytest.mark.slow
    def test_it_is_full_if_a_log_can_be_compacted(self):
        recorder = "exporters: [{ id: mine, type: recorder }]\n"
        for segment, variables, is_full in (
            ("1MiB", "16B", True),  # the load fills one
            ("8MiB", "200KiB", True),  # the scenario has filled one
            ("8MiB", "16B", False),
        ):
            with self.subTest(segment, variables=variables):
                body = (
                    f"cluster: {{ preset: zeebe, snapshotPeriod: 1m, logSegmentSize: {segment} }}\n"
                    "workload: [{ process: one-task, rate: 2/s, until: 5s,"
                    f" variables: {variables} }}]\n{recorder}"
                )
                hashes = {self.result(body + more)["hash"] for more in ("", "verify: full\n")}
                self.assertEqual(len(hashes), 1 if is_full else 2)

    @pytest.mark.slow
    def test_the_liveness_phase_is_light_too(self):
        body = self.REALISTIC % 1 + self.FAILOVER.replace(", for: 5s", "") + "heal: coreFirst\n"
        body = body.replace("broker.kill", "network.clog")
        run, brief = self.result(body), self.result(body + "verify: brief\n")
        self.assertLess(run["records"]["committed"], 1.3 * brief["records"]["committed"])


class LivenessPhase(Timelines):
    @pytest.mark.slow
    def test_the_engine_recovers_without_the_lost_broker(self):
        self.waggle(f"run '{ROOT}/scenarios/stable-core' --seeds 2", 0, "runs, 0 failed")

    def test_a_scenario_must_ask_for_it(self):
        [timeline] = self.timelines(BASE)
        phases = [event["phase"] for event in timeline if "phase" in event]
        self.assertEqual(phases, ["warmUp", "chaos", "heal", "verify", "end"])

    def test_a_random_minimal_majority_starts_and_the_rest_stays_down(self):
        body = CORE + "cluster: { brokers: 5, replicationFactor: 5 }\n"
        body += "faults: [{ at: 19s, for: 2s, fault: cluster.powerLoss }]"
        cores = set()
        for timeline in self.timelines(body, 6):
            begin, end = liveness_phase(timeline)
            starts = [times(timeline, kind="broker.start", broker=b)[1:] for b in range(5)]
            self.assertGreater(end, 21 * SECOND)
            self.assertEqual(sorted(starts), [[begin]] * 3 + [[end]] * 2)
            cores.add(tuple(start == [begin] for start in starts))
        self.assertGreater(len(cores), 2)

    def test_links_sinks_and_pauses_are_healed_for_the_core(self):
        [timeline] = self.timelines(f"""{CORE}faults:
  - {{ at: 5s, fault: network.clog, target: all }}
  - {{ at: 5s, fault: sink.down }}
steps: [{{ at: 2s, do: pauseProcessing }}, {{ at: 2s, do: pauseExporting }}]
tolerate: [{{ untested: idle-fault, fault: 2, reason: exporting is paused }}]""")
        begin, end = liveness_phase(timeline)
        self.assertEqual(times(timeline, kind="fault.end", fault="sink.down"), [begin])
        self.assertEqual(times(timeline, kind="fault.end", fault="network.clog"), [end])

    @pytest.mark.slow
    def test_a_leader_outside_is_healed_only_if_raft_keeps_it(self):
        for thread, expected in (("processor", {"core", "later"}), ("raft", {"core", "last"})):
            fault = f"at: 19s, fault: broker.threadStall, target: {{ broker: 0 }}, thread: {thread}"
            seen = {"core"}
            for timeline in self.timelines(f"{CORE}faults: [{{ {fault}, for: 1m }}]", 4):
                begin, end = liveness_phase(timeline)
                names = {begin: "core", begin + 30 * SECOND: "later", end: "last"}
                seen.add(names[times(timeline, kind="fault.end")[0]])
            self.assertEqual(seen, expected)

    def test_remaining_faults_outlast_the_time_limits_of_checkers(self):
        body = CORE + "faults: [{ at: 19s, for: 2s, fault: cluster.powerLoss }]\n"
        for process, seconds in (("{ task: work }", 20), ("{ message: paid, key: order }", 100)):
            [timeline] = self.timelines(f"{body}processes: [{{ id: p, steps: [{process}] }}]")
            begin, end = liveness_phase(timeline)
            self.assertGreater(end - begin, seconds * SECOND)

    def test_without_an_intact_majority_it_is_not_checked(self):
        body = "duration: 2s\nheal: coreFirst\nverify: brief\nbudget: exceed\n"
        body += "faults: [{ at: 1s, fault: disk.bitRot, file: snapshot, target: all }]"
        [timeline] = self.timelines(body, code=4)
        self.assertEqual(times(timeline, phase="liveness"), [])
        self.assertIn("left no stable core", str(self.runs("o")[0]["not_checked"]))

    def test_a_change_that_a_killed_coordinator_had_stored_ends_it_unchecked(self):
        body = """heal: coreFirst
verify: brief
cluster: { partitions: 1 }
steps: [{ at: 2s, do: request, request: POST /cluster/brokers, body: "[0,1,3]" }]
faults:
  - { at: 2002ms, fault: broker.kill, target: { broker: 0 }, for: 1m }
  - { at: 2500ms, fault: broker.kill, target: { broker: 1 }, for: 1m }
tolerate: [{ untested: failed-step, step: 1, reason: the coordinator dies before it responds }]"""
        self.timelines(body, 8)
        self.assertIn("began after the stable core was chosen", str(self.runs("o")))

    @pytest.mark.slow
    def test_a_transfer_that_outlasts_the_snapshot_period_blames_the_configuration(self):
        body = """heal: coreFirst
verify: brief
workload: [{ process: one-task, rate: 4/s, until: 10s, failures: 100%, variables: 8KiB }]
faults:
  - { at: 0s, fault: broker.kill, target: { broker: 2 }, for: 70s }
  - { at: 72s, fault: disk.slow, target: { broker: 1 }, for: 1s }
cluster:
  partitions: 1
  network: { latency: { base: 150ms, jitter: 1ms } }
  snapshotChunkSize: """
        self.timelines(body + "64KiB", 3)
        self.timelines(body + "1KiB", 3, code=1)
        violations = [each for run in self.runs("o") for each in run["violations"]]
        self.assertEqual({each["blame"] for each in violations}, {"configuration"})
        self.assertIn("raise snapshotChunkSize", violations[0]["message"])

    @pytest.mark.slow
    def test_a_slow_exporter_gets_the_time_for_its_backlog(self):
        exporter = "{ id: slow, type: recorder, sink: { latency: 15ms } }"
        load = "{ process: one-task, rate: 100/s, until: 12s, trickle: 4s }"
        body = f"heal: coreFirst\nverify: brief\nworkload: [{load}]\nexporters: [{exporter}]"
        begin, end = liveness_phase(self.timelines(body)[0])
        self.assertGreater(end - begin, 500 * SECOND)

    @pytest.mark.slow
    def test_a_stuck_core_is_reported_with_its_cause(self):
        exporter = "{ id: bad, type: faulty, args: { mode: fails, position: 100 } }"
        self.timelines(f"{LOAD}heal: coreFirst\nexporters: [{exporter}]", code=1)
        [found] = [v for v in self.runs("o")[0]["violations"] if "stable core" in v["message"]]
        self.assertEqual(
            [found[key] for key in ("invariant", "blame", "exporter")],
            ["liveness", "plugin", "bad"],
        )


class Convergence(Case):
    @pytest.mark.slow
    def test_an_election_during_the_wait_for_a_service_is_no_failure(self):
        """The cluster is at rest from about 480 s; a slow network then costs a leader its role."""
        path, seed = ROOT / "tests/sweeps/late-election/installing.yaml", 8838268563444903
        self.waggle(f"run '{path}' --seed {seed} --timelines all --out o")
        lines = self.read(f"o/runs/swarm-shrunk/{seed}/timeline.ndjson").splitlines()
        self.assertGreater(times(map(json.loads, lines), role="leader")[-1], 770 * SECOND)


class DelayPoints(Timelines):
    def nemesis(self, keys, code=0):
        """Snapshots are requested at whole seconds, and random faults are rare."""
        steps = ", ".join(f"{{ at: {at}s, do: takeSnapshot }}" for at in range(1, 20))
        rest = "until: 20s, every: { mean: 1h }, weights: { sink.slow: 1 }"
        return self.timelines(f"{BASE}steps: [{steps}]\nnemesis: {{ {keys}, {rest} }}", 6, code)

    def test_only_the_listed_points_stall(self):
        never_reached = "delayPoints: [start, close, roleChange, install, backup]"
        for timeline in self.nemesis(never_reached, code=4):
            self.assertEqual(times(timeline, fault="broker.threadStall"), [])

    def test_faults_are_aimed_into_the_gap(self):
        aimed = 0
        for timeline in self.nemesis("delayPoints: [snapshot], after: [thread.stalled]"):
            begins = times(timeline, kind="fault.begin", fault="broker.threadStall")
            ends = times(timeline, kind="fault.end", fault="broker.threadStall")
            self.assertLess(begins[0] % SECOND, SECOND // 10)
            for at in times(timeline, kind="fault.begin", fault="sink.slow"):
                self.assertGreater(sum(t <= at for t in begins), sum(t <= at for t in ends))
                aimed += 1
        self.assertGreater(aimed, 1)

    def test_a_step_waits_for_its_event_the_next_step_or_its_limit(self):
        [timeline] = self.timelines(f"""{BASE}faults:
  - {{ at: 3s, for: 1s, fault: broker.threadStall, target: {{ broker: 1 }} }}
steps:
  - {{ at: 1s, waitFor: thread.stalled, do: takeSnapshot }}
  - {{ at: 5s, waitFor: thread.stalled, do: takeSnapshot }}
  - {{ at: 9s, waitFor: thread.stalled, do: takeSnapshot }}""")
        requests = times(timeline, kind="request", broker=0)
        self.assertEqual(requests, [3 * SECOND, 9 * SECOND, 29 * SECOND])

    def test_a_request_cannot_wait(self):
        step = "at: 1s, waitFor: role.leader, do: request, request: GET /exporters"
        self.scenario("s", f"{BASE}steps: [{{ {step} }}]")
        self.waggle("run scenarios/s.yaml", 2, says="`request` cannot wait for an event")
