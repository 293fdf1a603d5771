"""Availability figures, compared with counts from the request history; limits on figures; roles."""

import itertools
import json
import math
import re

import pytest
from report_case import Case, words

S = 10**9
LOAD = """verify: brief
workload: [{ process: one-task, rate: 1/s, until: 70s }]
exporters: [{ id: a, type: recorder }]
"""
THREE = "cluster: { partitions: 3 }\n"
KILL = "at: 10s, fault: broker.kill, target: { leaderOf: 1 }, for: 30s"
QUORUM = [f"at: 10s, fault: broker.kill, target: {{ broker: {n} }}, for: 40s" for n in (1, 2)]
ONE = ("--seed", 1, "--out", "out", "--save-requests", "--timelines", "all")
PAGE = ("--reporter", "html=page.html")


def entries(key, *items):
    return f"{key}:\n" + "".join(f"  - {{ {item} }}\n" for item in items)


def limits(*items):
    return entries("expect", *(f"that: figure, name: {item}" for item in items))


def has_failed(request):
    return request["outcome"] in ("error", "timedOut")


def recovery_by_history(requests, start, end):
    """Until each partition's first success after its last bad request between the two times."""
    recovered = start
    for partition in {request["partition"] for request in requests}:
        own = [r for r in requests if r["partition"] == partition and start <= r["ended_ns"] < end]
        bad = [i for i, r in enumerate(own) if has_failed(r) or r["ended_ns"] - r["sent_ns"] > S]
        if bad:
            success = next(r for r in own[bad[-1] :] if not has_failed(r))
            recovered = max(recovered, success["ended_ns"])
    return recovered - start


def longest_silence(requests, partition):
    times = [r["ended_ns"] for r in requests if r["partition"] == partition and not has_failed(r)]
    times.sort()
    return max(later - earlier for earlier, later in itertools.pairwise(times))


class Availability(Case):
    def play(self, text, *args, code=0):
        self.output = self.run_scenario(text, *ONE, *args, code=code)
        return self.read_json("out/results.json")["runs"][0]

    def lines(self, name):
        text = (self.folder / "out/runs/s/1" / name).read_text()
        return [json.loads(line) for line in text.splitlines()]

    def main_element(self):
        return self.page((self.folder / "page.html").read_text())

    @pytest.mark.slow
    @pytest.mark.details
    def test_the_figures_agree_with_the_request_history(self):
        for faults, loses_leader in (
            ([KILL], True),
            (QUORUM, True),
            ([KILL.replace("broker.kill", "network.partition")], True),
            (["at: 10s, fault: broker.pause, target: all, for: 2s"], True),
            (["at: 10s, fault: processing.pause, for: 15s"], False),
            (["at: 10s, fault: network.partition, between: [[clients], [1]], for: 20s"], False),
            ([KILL.replace("30s", "5s"), KILL.replace("10s", "50s")], True),
        ):
            with self.subTest(faults):
                figures = self.play(THREE + LOAD + entries("faults", *faults))["availability"]
                requests = self.lines("requests.ndjson")
                failed = sum(map(has_failed, requests))
                self.assertIn(f"failed requests: {failed:,} of {len(requests):,}", self.output)
                starts = [fault["at_ns"] for fault in figures["recoveries"]]
                self.assertEqual(len(starts), len(faults))
                for fault in figures["recoveries"]:
                    end = min((at for at in starts if at > fault["at_ns"]), default=math.inf)
                    expected = recovery_by_history(requests, fault["at_ns"], end)
                    self.assertGreater(expected, S)
                    self.assertEqual(fault["processing_ns"], expected)
                self.assertEqual(max(figures["without_leader_ns"]) > S, loses_leader)
                for partition, time in enumerate(figures["without_leader_ns"], 1):
                    silence = longest_silence(requests, partition)
                    self.assertLessEqual(time, silence * len(set(starts)))

    @pytest.mark.slow
    def test_impatient_clients_see_the_time_without_a_leader(self):
        load = LOAD.replace("1/s, until: 70s", "10/s, timeout: 100ms, until: 30s")
        for faults in ([KILL], [fault.replace("40s", "10s") for fault in QUORUM]):
            figures = self.play(load + entries("faults", *faults))["availability"]
            requests = [r for r in self.lines("requests.ndjson") if r["sent_ns"] < 30 * S]
            self.assertAlmostEqual(
                figures["without_leader_ns"][0], longest_silence(requests, 1), delta=S
            )

    @pytest.mark.details
    def test_a_fault_without_an_effect(self):
        bulks = LOAD.replace("recorder", "elasticsearch")  # stores every 5 s
        run = self.play(bulks + entries("faults", KILL.replace("leaderOf", "followerOf")))
        self.assertEqual(run["availability"]["without_leader_ns"], [0])
        self.assertIn("processing unaffected, exporting unaffected", self.output)
        self.play(LOAD)
        self.assertNotIn("without a leader", self.output)

    def test_exporting_recovers_when_the_oldest_record_is_stored(self):
        for seconds in (6, 30):
            run = self.play(LOAD + entries("faults", f"at: 10s, fault: sink.down, for: {seconds}s"))
            (fault,) = run["availability"]["recoveries"]
            self.assertEqual(fault["processing_ns"], 0)
            self.assertGreaterEqual(fault["exporting_ns"], seconds * S)
            self.assertAlmostEqual(fault["exporting_ns"], run["latency"][0]["max_ns"], delta=2 * S)

    def test_malformed_requests_are_no_disruption(self):
        run = self.play(LOAD.replace("until:", "mistakes: 50%, until:"))
        self.assertTrue(any(map(has_failed, self.lines("requests.ndjson"))))
        self.assertEqual(run["availability"]["longest_disruption_ns"], 0)

    def test_a_cleanup_with_nothing_due_meets_no_limit(self):
        text = LOAD.replace("recorder", "camunda") + limits("cleanupBacklog, max: 1000")
        self.play('cluster: { version: "8.8" }\n' + text, code=4)
        self.assertIn("nothing became due", " ".join(self.output.split()))

    def test_the_page_names_a_long_outage(self):
        self.play(LOAD + entries("faults", *QUORUM), *PAGE)
        failed = sum(map(has_failed, self.lines("requests.ndjson")))
        self.assertRegex(
            words(self.main_element().find("h1")),
            rf"^Passed: .*; partition 1 had no leader for 4\d s and {failed} requests failed",
        )
        self.assertIn("broker.kill on broker 2", words(self.main_element()))

    @pytest.mark.slow
    @pytest.mark.details
    def test_a_sweep_has_a_distribution_for_each_scenario(self):
        short = LOAD.replace("70s", "12s")
        other = f"apiVersion: waggle/v1alpha1\nname: t\n{short}{entries('faults', *QUORUM)}"
        args = (self.write("t.yaml", other), "--seeds", 101, "--out", "out", *PAGE)
        output = self.run_scenario(short + entries("faults", KILL), *args)
        results = self.read_json("out/results.json")
        for summary in results["summary"]:
            times = sorted(
                (run["availability"]["without_leader_ns"][0], run["seed"])
                for run in results["runs"]
                if run["scenario"] == summary["scenario"]
            )
            got = summary["availability"]["without_leader_ns"]
            self.assertEqual((got["median"], got["p99"]), (times[50][0], times[99][0]))
            self.assertEqual((got["worst"], got["worst_seed"]), times[100])
            self.assertRegex(output, rf"without a leader: .* \(seed {times[100][1]}\), 99th")
        self.assertEqual(
            [words(h) for h in self.main_element().iter("h2") if "the seeds of" in words(h)],
            ["How the seeds of s differ", "How the seeds of t differ"],
        )

    @pytest.mark.slow
    @pytest.mark.details
    def test_a_limit_is_exact_in_each_unit(self):
        text = LOAD + entries("faults", KILL)
        run = self.play(text)
        requests = run["usage"]["requests"]
        failed = requests["timed_out"] + requests["rejected"]
        values = {
            "timeWithoutLeader": (run["availability"]["without_leader_ns"][0], "{}ns".format),
            "timeUntilStored": (run["latency"][0]["max_ns"], "{}ns".format),
            "failedRequests": (failed, str),
            "logPeak": (run["log_bytes"]["peak"], "{}B".format),
            "failedRequestShare": (
                math.ceil(failed * 1e6 / requests["sent"]),
                lambda n: f"{n / 1e4:.4f}%",
            ),
        }
        exact = [f"{name}, min: {unit(n)}, max: {unit(n)}" for name, (n, unit) in values.items()]
        self.play(text + limits(*exact))
        self.waggle("replay", "out/scenarios/s.yaml", "--seed", 1)
        tight = [f"{name}, max: {unit(n - 1)}" for name, (n, unit) in values.items()]
        violations = self.play(text + limits(*tight), code=1)["violations"]
        self.assertEqual([v["value"] for v in violations], [n for n, _ in values.values()])
        self.assertRegex(self.output, r"without a leader was [\d.]+ s, but should be at most")
        self.waggle("replay", "out/scenarios/s.yaml", "--seed", 1, codes=(1,))

    def test_every_listed_figure_can_be_limited_and_only_an_unbounded_one_fails(self):
        zeros = {"number": "0", "duration": "0s", "size": "0B", "percentage": "0%"}
        listed = re.findall(r"^(\w+) \(a (\w+)", self.waggle("list", "--figures"), re.M)
        pattern = "Recovery|Order|Steady|cleanup|IncidentVisible|brokerCatchUp|Step|Retention"
        pattern += "|splitInstances|failedAttempts|longestRetryPause|failedBackups|backupAge"
        run = self.play(LOAD + limits(*(f"{n}, min: {zeros[u]}" for n, u in listed)), code=1)
        self.assertEqual(
            [v["message"].split(": ")[1] for v in run["violations"]], ["sinkSteadySize"]
        )
        self.assertEqual(
            [own["state"] != "met" for own in run["limits"]],
            [bool(re.search(pattern, n)) for n, _ in listed],
        )

    @pytest.mark.slow
    def test_roles_in_between(self):
        def cut(between, cluster=THREE, code=0):
            fault = f"at: 10s, fault: network.partition, between: {between}, for: 20s"
            return self.play(cluster + LOAD + entries("faults", fault), code=code)

        for roles, numbers in (
            ("[[{ leaderOf: 1 }], [{ leaderOf: 3 }, clients]]", "[[0], [2, clients]]"),
            ("[[{ leaderOf: 2 }], [0, 1, { broker: 2 }]]", "[[1], [0, 2]]"),
            ("[[{ followerOf: 1 }, { followerOf: 1 }], [{ leaderOf: 1 }]]", "[[1, 2], [0]]"),
        ):
            expected = cut(numbers)["hash"]
            self.assertEqual(cut(roles)["hash"], expected)
            self.assertIn(expected, self.waggle("replay", "out/scenarios/s.yaml", "--seed", 1))
        cut("[[{ leaderOf: 1 }], [{ leaderOf: 4 }]]", "cluster: { partitions: 4 }\n", code=1)
        self.assertIn("the same broker was in both groups", self.output)

    def test_bad_input(self):
        cut = "at: 1s, fault: network.partition, between: [[{ leaderOf: 1 }], [{ %s }]]"
        for text, message in (
            (limits("timeWithoutLeaders, max: 1s"), "did you mean `timeWithoutLeader`"),
            (limits("timeWithoutLeader, max: 30"), r"expect\[0\].max"),
            (limits("failedRequests, max: 30s"), r"expect\[0\].max"),
            (limits("failedRequests"), "`min` or `max` is missing"),
            (limits("catchUp, min: 2m, max: 30s"), "`min` is above `max`"),
            (limits("failedRequests, exporter: a, max: 1"), "takes no `exporter`"),
            (entries("faults", cut % "leaderOf: 1"), "in both groups"),
            (entries("faults", cut % "followerOf: 2"), "between.followerOf"),
        ):
            self.run_scenario(LOAD + text, code=2)
            self.assertRegex(self.stderr, rf"(?s)s.yaml:7:.*{message}")
