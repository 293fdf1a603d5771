"""What the report card's cases rely on: conditions, the limit of close, and a quiet log."""

import json
import shlex
import sys
import unittest

import commands
import pytest
from bench import ROOT, built, short_scenario

SEGMENTS = ROOT / "tests/kit/table/segments.c"
TOPIC = "services: [{ id: it, type: topic }]\nverify: brief\n"
ONE_BROKER = "brokers: 1, replicationFactor: 1"


def segments(defect="none"):
    return f'path: "{built(SEGMENTS)}", args: {{ defect: {defect} }}, sink: {{ service: it }}'


class Runs(unittest.TestCase):
    def run_of(self, code, scenario):
        words = ["--seed", 1, "--shrink", "off", "--out", "out", "--time-budget", "2m"]
        return commands.report("run", scenario, *words, code=code)["runs"][0]


class Conditions(unittest.TestCase):
    def marks(self, code, args):
        words = ["test", built(SEGMENTS), "--args", args, "--only", "steady,burst"]
        done = commands.waggle(*words, "--require-complete", "--format", "json", code=code)
        return {mark["name"]: mark for mark in json.loads(done.stdout)["situations"]}

    @pytest.mark.slow
    def test_a_case_whose_situation_the_filter_hides_is_not_tested(self):
        marks = self.marks(1, "filter: only-deployments")
        self.assertEqual(marks["steady"]["verdict"], "passed")
        self.assertEqual((marks["burst"]["verdict"], marks["burst"]["applies"]), ("skipped", True))
        self.assertIn("accepts too few records", marks["burst"]["happened"])
        self.assertEqual(self.marks(0, "filter: none")["burst"]["verdict"], "passed")


class Truncation(Runs):
    def test_sink_flush_fails_so_the_batch_is_stored_again(self):
        fault = "faults: [{ at: 2s, fault: service.truncated, for: 4s }]"
        run = self.run_of(0, short_scenario(segments(), TOPIC + fault))
        self.assertGreater(run["counters"]["fault.effect.service.truncated"], 0)
        self.assertGreater(run["counters"]["service.it.storedTwice"], 0)


class LeftoverErrno(Runs):
    def test_a_failure_of_the_sink_is_no_lack_of_memory(self):
        exporter = f'path: "{built(SEGMENTS)}", args: {{ defect: leaves-errno }}'
        more = "verify: brief\nfaults: [{ at: 2s, fault: sink.down, for: 4s }]"
        self.run_of(0, short_scenario(exporter, more))


class CloseLimit(Runs):
    def closing(self, exporter, *faults, cluster=ONE_BROKER):
        faults += ("{ at: 8600ms, fault: broker.stop, target: all }",)
        more = f"{TOPIC}close: check\nfaults: [{', '.join(faults)}]"
        return short_scenario(exporter, more, cluster)

    def in_outage(self, exporter, **keys):
        return self.closing(exporter, "{ at: 7s, fault: service.error }", **keys)

    def blocked_close(self, run):
        (violation,) = run["violations"]
        self.assertEqual(violation["reason"], "close-blocks")
        return violation

    def program(self):
        command = json.dumps([sys.executable, "-B", str(ROOT / "tests/kit/to_http.py")])
        args = '{ batch: 50, url: "${sink.url}", backoffMs: 100, defect: close-hangs }'
        sink = "{ service: it, stallLimit: 1s }"
        return f"type: stdio, command: {command}, args: {args}, sink: {sink}"

    def test_a_shared_object_has_ten_virtual_minutes(self):
        slow = "{ at: 8550ms, fault: service.slow, latency: 5s }"
        outage = "{ at: 7s, fault: service.error }"
        run = self.run_of(1, self.closing(segments("close-hangs"), slow, outage))
        self.assertIn("after 10 virtual minutes", self.blocked_close(run)["message"])
        self.run_of(0, self.closing(segments(), slow, outage))

    def test_a_frozen_broker_is_no_fault_of_the_exporter(self):
        slow = "{ at: 8500ms, fault: service.slow, latency: 3s }"
        frozen = "{ at: 9100ms, fault: broker.pause, target: all }"
        run = self.run_of(4, self.closing(segments(), slow, frozen))  # the stop never completes
        self.assertEqual(run["violations"], [])
        self.assertIn("close", [hit["call"] for hit in run["fault_hits"]])

    @pytest.mark.slow
    @pytest.mark.details
    def test_an_overdue_close_ends_the_run_and_is_replayed(self):
        """The second partition's close waits behind the first, and must not prolong the outage."""
        scenario = self.in_outage(self.program(), cluster=ONE_BROKER + ", partitions: 2")
        run = self.run_of(1, scenario)
        violation = self.blocked_close(run)
        self.assertIn("from close after 1 s", violation["message"])
        self.assertIn("--answers", run["replay"])
        replayed = commands.waggle(*shlex.split(run["replay"])[1:], code=1)
        self.assertIn(violation["message"], replayed.stdout)
        self.assertIn(run["hash"], replayed.stdout)


class WorkersUntil(Runs):
    def scenario_with(self, workload, processes=""):
        return commands.write_scenario(
            f"cluster: {{ {ONE_BROKER} }}\nverify: brief\n"
            f"exporters: [{{ id: mine, type: recorder }}]\n{processes}\nworkload: [{workload}]\n"
        )

    def test_later_jobs_stay_open(self):
        def open_instances(workers):
            load = f"{{ process: one-task, rate: 2/s, until: 10s, workers: {{ {workers} }} }}"
            counters = self.run_of(0, self.scenario_with(load))["counters"]
            return counters["client.instancesCreated"] - counters["client.jobsCompleted"]

        self.assertEqual(open_instances("timeout: 1s"), 0)
        self.assertGreater(open_instances("timeout: 1s, until: 4s"), 5)

    def test_other_workloads_are_rejected(self):
        load = "{ process: one-task, until: 10s, workers: { until: 4s } }"
        model = json.dumps(str(ROOT / "scenarios/services/canary.bpmn"))
        for words in (
            [load + ", { process: one-task, until: 10s }"],
            [load.replace("one-task", "canary"), f"processes: [{{ bpmn: {model} }}]"],
        ):
            said = commands.waggle("check", self.scenario_with(*words), code=2).stderr
            self.assertIn("`workers.until` requires a single workload of `one-task`", said)
