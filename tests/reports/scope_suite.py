"""Figures describe the scenario: none depends on the load that `verify` adds."""

import json
import re

import built
import cases
import pytest
from report_case import ROOT, Case

ZEROS = {"number": "0", "duration": "0s", "size": "0B", "percentage": "0%"}
# The first four count what a sink holds at the end of the run.
OF_THE_END = {"lost", "stored twice", "out of order", "split instances", "log at end"}
OF_THE_END |= {"expired", "expired early", "shortest retention"}  # and so do these
OTHER_LIMITS = [
    "that: duplicates.ratio, max: 100%",
    "that: duplicates.ratio, per: delivery, max: 100%",
    "that: records, figure: deliveredAgain, min: 0",
    "that: logBytes, at: peak, min: 0B",
]
POSTER = built.file("tests/services/libservices_poster.so")
RECORDER = "exporters: [{ id: a, type: recorder }]\n"
NO_MAJORITY = """faults:
  - { at: 5s, fault: broker.kill, target: { broker: 0 }, for: 20s }
  - { at: 5s, fault: broker.kill, target: { broker: 1 }, for: 20s }
"""


def load(more=""):
    return f"workload: [{{ process: one-task, rate: 2/s, until: 20s{more} }}]\n"


SCENARIOS = {
    "recovery after the load": load() + RECORDER + NO_MAJORITY,
    "retries of a user's exporter": load()
    + f"""services: [{{ id: s, type: topic }}]
exporters: [{{ id: a, path: "{POSTER}", sink: {{ service: s }} }}]
faults: [{{ at: 5s, fault: service.error, for: 10s }}]
""",
    "outage of a sink until the disks are full": """
cluster:
  logSegmentSize: 1MiB
  disk: { size: 8MiB, freeSpace: { processing: 2MiB, replication: 1MiB } }
workload: [{ process: one-task, rate: 5/s, until: 30s, variables: 32KiB }]
exporters: [{ id: a, type: recorder }]
faults: [{ at: 2s, fault: sink.down, for: 40s }]
""",
    "incidents, archiving and a disabled exporter": 'cluster: { version: "8.8" }\n'
    + load(", failures: 30%")
    + """exporters:
  - id: a
    type: camunda
    args: { history: { waitPeriodBeforeArchiving: 1s, retention: { enabled: true } } }
  - { id: b, type: recorder }
steps: [{ at: 10s, do: disableExporter, exporter: b }]
""",
    "a late change of the cluster": 'cluster: { version: "8.8", partitions: 2 }\n'
    + load()
    + RECORDER
    + """steps:
  - { at: 19s, do: request, request: PATCH /cluster, body: '{"brokers":{"add":[3]}}' }
""",
    "a restore": "cluster: { backup: { store: simulated } }\n"
    + load()
    + RECORDER
    + "steps: [{ at: 5s, do: takeBackup, backup: 1 }, { at: 10s, do: restoreBackup }]\n",
    "a failed backup": "cluster: { backup: { store: simulated, every: 8s } }\n"
    + load()
    + RECORDER
    + "faults: [{ at: 5s, fault: store.denied, for: 9s }]\n",
    "a general process": f"""
processes: [{{ bpmn: "{ROOT}/scenarios/processes/claim.bpmn" }}]
workload: [{{ process: claim, rate: 1/s, until: 10s, cancels: 30% }}]
"""
    + RECORDER,
    "retried requests": """
cluster: { brokers: 3, partitions: 3 }
workload: [{ process: one-task, rate: 10/s, until: 15s, timeout: 2s, retries: 3 }]
faults: [{ at: 5s, fault: broker.pause, target: { leaderOf: 1 }, for: 3s }]
"""
    + RECORDER,
    "random faults": load()
    + RECORDER
    + """nemesis:
  until: 20s
  every: { mean: 3s }
  weights: { broker.kill: 1, network.partition: 1, sink.down: 1 }
""",
}


class Scope(Case):
    def figures(self):
        return re.findall(r"^(\w+) \(a (\w+)", self.waggle("list", "--figures"), re.M)

    def play(self, text, *args, codes=(0, 1)):
        self.write("s.yaml", f"apiVersion: waggle/v1alpha1\nname: s\n{text}")
        args = ("--seed", 1, "--out", "out", "--shrink", "off", *args)
        self.output = self.waggle("run", "s.yaml", "-j", 1, *args, codes=codes)
        return self.read_json("out/results.json")["runs"][0]

    def measure(self, text, verify):
        limits = [f"that: figure, name: {n}, min: {ZEROS[unit]}" for n, unit in self.figures()]
        expect = "".join(f"  - {{ {limit} }}\n" for limit in limits + OTHER_LIMITS)
        run = self.play(f"{text}verify: {verify}\nexpect:\n{expect}", codes=(1, 4))
        self.assertEqual({v["reason"] for v in run["violations"]} - {"figure-unknown"}, set())
        values = {(v["name"], v["exporter"], v["line"]): v["value"] for v in run["limits"]}
        return run, {key: value for key, value in values.items() if key[0] not in OF_THE_END}

    @pytest.mark.slow
    def test_no_figure_or_limit_depends_on_verify(self):
        seen = set()
        for name, text in SCENARIOS.items():
            brief, expected = self.measure(text, "brief")
            seen |= {key[0] for key, value in expected.items() if value}
            for verify in ("full", "sparse") if cases.CAMPAIGN or "nemesis" in text else ("full",):
                with self.subTest(name, verify=verify):
                    run, values = self.measure(text, verify)
                    self.assertGreater(run["records"]["committed"], brief["records"]["committed"])
                    self.assertEqual(values, expected)
                    for field in ("availability", "latency", "cluster_changes", "step_times"):
                        self.assertEqual(run.get(field), brief.get(field))
        # A new figure needs a scenario above in which it is not 0.
        names = {re.sub("([A-Z])", r" \1", name).lower() for name, _ in self.figures()}
        self.assertEqual(names - seen - OF_THE_END, {"open instances", "open incidents"})

    def test_added_requests_do_not_dilute_the_share_of_failed_ones(self):
        text = load() + RECORDER + NO_MAJORITY
        text += "expect: [{ that: figure, name: failedRequestShare, max: 15% }]\n"
        run = self.play(text, "--save-requests", "--timelines", "all", codes=(1,))
        lines = (self.folder / "out/runs/s/1/requests.ndjson").read_text().splitlines()
        requests = [json.loads(line) for line in lines]
        own = [r for r in requests if r["sent_ns"] <= run["scenario_end_ns"]]
        failed = sum(r["outcome"] in ("error", "timedOut") for r in own)
        self.assertLess(failed / len(requests), 0.15)
        self.assertAlmostEqual(run["limits"][0]["value"], 1e6 * failed / len(own), delta=1)

    def test_the_liveness_phase_is_a_stated_exception(self):
        self.play(load() + RECORDER + "heal: coreFirst\nverify: brief\n", codes=(0,))
        self.assertRegex(self.output, "caveat +with `heal: coreFirst`, figures include")
