"""Disk use, rejected requests and catch-up times in reports, against counts from the trace."""

import json
import re
from collections import Counter, defaultdict

import pytest
from capacity_case import WAIT
from report_case import STORED, Case, words

FULL_DISK = """cluster:
  { partitions: 2, logSegmentSize: 64KiB, disk: { size: 3MiB }, exportRate: 150/s }
workload: [{ process: one-task, rate: 2/s, variables: 1KiB, until: 200s }]
exporters: [{ id: es, type: elasticsearch, args: { bulk: { size: 50 } } }]
faults: [{ at: 10s, fault: service.refused, for: 100s }]
verify: brief
"""
LOAD = "workload: [{ process: one-task, rate: 2/s, until: 60s }]\nverify: brief\n"
RECORDER = "exporters: [{ id: mine, type: recorder }]\n"
OUTAGE = "faults: [{ at: 5s, fault: sink.down, for: 40s }]\n"
LINE = re.compile(r"^\[ *([\d.]+)\] . (?:n(\d+) )?(?:p(\d+) )?(\w+)((?: -?\d+){4}) ?(.*)", re.M)
ERROR, OVER_LIMIT, EXHAUSTED, NOT_LEADER = 1 << 32, 1 << 33, 8, 1


class Trace:
    """Events as (seconds on the scenario's clock, broker, partition, numbers, text), by kind."""

    def __init__(self, text):
        lines = LINE.findall(text)
        zero = [float(line[0]) for line in lines if line[3] == "PHASE"][1]
        self.all, self.of = [], defaultdict(list)
        for at, node, partition, kind, numbers, rest in lines:
            event = (float(at) - zero, int(node or -1), int(partition or 0))
            event += ([int(number) for number in numbers.split()], rest)
            self.of[kind].append(event)
            self.all.append((kind, event))

    def file_peaks(self, broker):
        """The most bytes that all files, segments and snapshots of a broker had at once."""
        paths, sizes, peaks = {}, {}, Counter()
        for kind, (_, node, _, (file, b, _, _), rest) in self.all:
            if node != broker or not kind.startswith("DISK_"):
                continue
            if kind == "DISK_OPEN":
                paths.setdefault(file, rest)
            elif kind == "DISK_RESIZE":
                sizes[file] = b
            elif kind == "DISK_WRITE":
                sizes[file] = max(sizes.get(file, 0), b + int(rest.strip("(").split()[0]))
            elif kind == "DISK_REMOVED":
                sizes.pop(file, None)
            now = Counter(
                all=sum(sizes.values()),
                log=sum(size for file, size in sizes.items() if paths[file].endswith(".log")),
            )
            peaks |= now
        peaks["last snapshots"] = sum(sizes[f] for f in sizes if "/snapshots/" in paths[f])
        peaks["last"] = sum(sizes.values())
        return peaks

    def full_periods(self, broker):
        """When its free space fell below a watermark, and when it was above all of them again."""
        starts, ends = [], []
        for at, node, _, (_, below, _, _), _ in self.of["DISK_SPACE"]:
            if node == broker and bool(below) == (len(starts) == len(ends)):
                (starts if below else ends).append(at)
        return starts, ends

    def errors(self):
        return Counter(event[3][2] for event in self.of["REPLY"] if event[3][2] & ERROR)

    def caught_up(self, partition, after):
        """The first whole second at which all that was committed 3 s earlier is in the sink."""
        last = {e[3][0]: e[3][3] for e in self.of["APPEND"] if e[2] == partition}
        commits = [(e[0], last[e[3][0]]) for e in self.of["COMMIT"] if e[2] == partition]
        stored = [(e[0], e[3][1]) for e in self.of["SINK_DURABLE"] if e[2] == partition]

        def is_late(time):
            committed = max(position for at, position in commits if at <= time - 3)
            return any(at > time and position <= committed for at, position in stored)

        return next(time for time in range(after, 1000) if not is_late(time))


class Usage(Case):
    def run_once(self, text, code=0):
        options = ("--seed", 1, "--out", "out", "--timelines", "all")
        said = self.run_scenario(text, *options, code=code)
        return said, self.read_json("out/results.json")["runs"][0]["usage"]

    def trace(self):
        return Trace(self.waggle("replay", "s.yaml", "--seed", 1, "--trace"))

    @pytest.mark.slow
    @pytest.mark.details
    def test_full_disks_against_the_trace(self):
        said, usage = self.run_once(FULL_DISK)
        trace = self.trace()
        for broker in usage["brokers"]:
            files = trace.file_peaks(broker["broker"])
            self.assertEqual(broker["used_bytes"], {"peak": files["all"], "final": files["last"]})
            self.assertEqual(broker["log_bytes"]["peak"], files["log"])
            self.assertEqual(broker["snapshot_bytes"]["final"], files["last snapshots"])
            starts, ends = trace.full_periods(broker["broker"])
            full = broker["full"]
            self.assertEqual((full["periods"], full["at_end"]), (len(starts), False))
            self.assertAlmostEqual(full["from_ns"] / 1e9, starts[0] + 0.5, delta=0.5)
            self.assertAlmostEqual(full["until_ns"] / 1e9, ends[-1] + 0.5, delta=0.5)
            self.assertAlmostEqual(full["total_ns"] / 1e9, sum(ends) - sum(starts), delta=len(ends))

        requests, rejected = usage["requests"], trace.errors()[ERROR | EXHAUSTED]
        self.assertGreater(rejected, 50)
        self.assertEqual(requests["sent"], len(trace.of["REQUEST"]))
        self.assertEqual((requests["rejected"], requests["reasons"]["disk_full"]), (rejected,) * 2)
        refused = {e[3][0] for e in trace.of["REPLY"] if e[3][2] & ERROR}
        kinds = Counter(e[3][2] >> 8 for e in trace.of["REQUEST"] if e[3][0] in refused)
        self.assertEqual(requests["rejected_creations"], kinds[19])  # PROCESS_INSTANCE_CREATION

        (backlog,) = usage["backlogs"]
        end = max(trace.caught_up(partition, 110) for partition in (1, 2))
        self.assertEqual(backlog["recovery_ns"], 110 * 10**9)
        self.assertAlmostEqual(backlog["catch_up_ns"] / 1e9, end - 110, delta=1)
        self.assertAlmostEqual(backlog["export_rate"], 150, delta=15)
        self.check_reports(said, usage)

    def check_reports(self, said, usage):
        full, rejected = usage["full"], usage["requests"]["rejected"]
        times = [divmod(full[key] // 10**9, 60) for key in ("from_ns", "until_ns")]
        period = "full on all 3 brokers from {}:{:02} to {}:{:02}".format(*times[0], *times[1])
        seconds = usage["backlogs"][0]["catch_up_ns"] // 10**9
        page = words(self.page(self.waggle("report", "out", "--out", "-")))
        for text in (said, page.replace("\xa0", " ")):
            self.assertIn(period, text)
            self.assertIn(f"ejected: {rejected:,} of {usage['requests']['sent']:,} requests", text)
            self.assertIn(f"es caught up {seconds} s after the outage ended at 1:50", text)
        self.assertRegex(
            said, r"peak use of each 3.0 MiB disk: broker 0 2.\d MiB, broker 1 2.\d MiB"
        )
        lines = (self.folder / "out/runs/s/1/timeline.ndjson").read_text().splitlines()
        events = defaultdict(list)
        for event in map(json.loads, lines):
            events[event["kind"]].append(event)
        self.assertEqual(events["disk.full"][0]["at_ns"], full["from_ns"])
        self.assertEqual(events["disk.available"][-1]["at_ns"], full["until_ns"])
        self.assertEqual(sum(event["count"] for event in events["requests.rejected"]), rejected)
        self.assertEqual(events["exporter.caughtUp"][0]["catch_up_ns"], seconds * 10**9)

    @pytest.mark.slow
    def test_routine_snapshots_do_not_displace_a_full_disk(self):
        _, usage = self.run_once(
            "cluster: { brokers: 1, replicationFactor: 1, partitions: 12, snapshotPeriod: 1m,\n"
            "           logSegmentSize: 64KiB, disk: { size: 4MiB } }\nverify: brief\n"
            "workload: [{ process: one-task, rate: 20/m, until: 200m }]\n"
            "faults: [{ at: 80m, fault: sink.down, for: 20m }]\n" + RECORDER
        )
        lines = (self.folder / "out/runs/s/1/timeline.ndjson").read_text().splitlines()
        events = [json.loads(line) for line in lines]
        kinds = [event["kind"] for event in events]
        gaps = [i for i, kind in enumerate(kinds) if kind == "dropped"]
        self.assertLessEqual({"fault.begin", "disk.full"}, set(kinds[gaps[0] : gaps[-1]]))
        self.assertEqual(events[kinds.index("disk.full")]["at_ns"], usage["full"]["from_ns"])
        self.assertLessEqual({"fault.end", "disk.available", "exporter.caughtUp"}, set(kinds))
        self.assertIn("full from ", self.waggle("report", "out", "--out", "-"))

    @pytest.mark.details
    def test_reasons_are_told_apart(self):
        limit = "flowControl: { request: { algorithm: fixed, fixed: { limit: 1 } } }"
        said, usage = self.run_once(
            f"cluster: {{ {limit} }}\nverify: brief\n"
            "workload: [{ process: one-task, burst: { size: 20, every: 5s }, until: 20s }]\n"
            "faults: [{ at: 8s, fault: broker.kill, target: { leaderOf: 1 }, for: 2s }]\n"
        )
        errors = self.trace().errors()
        expected = {
            "request_limit": errors[ERROR | OVER_LIMIT | EXHAUSTED],
            "not_leader": errors[ERROR | NOT_LEADER],
        }
        self.assertEqual({k: n for k, n in usage["requests"]["reasons"].items() if n}, expected)
        reasons = "(request limit {request_limit}, not the leader {not_leader})"
        self.assertIn(reasons.format(**expected), said)

    @pytest.mark.details
    def test_state_of_waiting_instances(self):
        self.write("wait.bpmn", WAIT)
        said, usage = self.run_once(
            "processes: [{ bpmn: wait.bpmn }]\nverify: brief\n"
            "workload: [{ process: wait, rate: 10/s, variables: 8KiB, until: 20s }]\n"
            "steps: [{ at: 21s, do: takeSnapshot }]\n"
        )
        counters = self.read_json("out/results.json")["runs"][0]["counters"]
        payloads = counters["client.instancesCreated"] * 8192
        for broker in usage["brokers"]:
            for size in (broker["state_bytes"], broker["snapshot_bytes"]):
                self.assertAlmostEqual(size["peak"] / payloads, 1.05, delta=0.05)
            self.assertLess(broker["state_bytes"]["final"], payloads / 20)
        self.assertRegex(said, r"snapshots up to 1.\d MiB, state up to 1.\d MiB")

    @pytest.mark.details
    def test_an_ordinary_run_says_none_of_it(self):
        kill = "faults: [{ at: 20s, fault: broker.kill, target: { leaderOf: 1 }, for: 5s }]\n"
        said, usage = self.run_once(LOAD + RECORDER + kill)
        self.assertNotRegex(said, "disk|rejected:|catch-up")
        self.assertEqual((usage["full"], usage["backlogs"]), (None, []))
        self.assertIn("broker 2: disk ", self.waggle("replay", "s.yaml", "--seed", 1))

    @pytest.mark.slow
    def test_production_costs_make_catching_up_slower(self):
        times = {}
        for cluster in ("{ costs: fast }", "{ costs: production }"):
            load = LOAD.replace("2/s", "5/s")
            _, usage = self.run_once(f"cluster: {cluster}\n" + load + RECORDER + OUTAGE)
            self.assertEqual(usage["optimistic_costs"], "fast" in cluster)
            times[cluster] = usage["backlogs"][0]["catch_up_ns"]
        self.assertGreater(times["{ costs: production }"], times["{ costs: fast }"])

    @pytest.mark.details
    def test_an_exporter_that_does_not_catch_up(self):
        stuck = "steps: [{ at: 5s, do: pauseExporting }, { at: 50s, do: takeSnapshot }]\n"
        self.write("s.yaml", "apiVersion: waggle/v1alpha1\nname: s\n" + LOAD + RECORDER + stuck)
        until = ("--until", "event:snapshot.taken")
        said = self.waggle("replay", "s.yaml", "--seed", 1, *until, codes=(4,))
        self.assertIn("catch-up: mine had not caught up when the run ended at 0:50", said)

    @pytest.mark.slow
    @pytest.mark.details
    def test_several_seeds(self):
        said = self.run_scenario(FULL_DISK, "--seeds", 3, "--out", "out")
        results = self.read_json("out/results.json")
        runs, total = results["runs"], results["summary"][0]["usage"]
        longest = max(runs, key=lambda run: run["usage"]["full"]["total_ns"])
        full = longest["usage"]["full"]
        self.assertEqual(total["longest_full"], full | {"seed": longest["seed"]})
        rejected = sum(run["usage"]["requests"]["rejected"] for run in runs)
        self.assertEqual(total["requests"]["rejected"], rejected)
        slowest = max(run["usage"]["backlogs"][0]["catch_up_ns"] for run in runs)
        self.assertEqual(total["slowest_catch_up"]["catch_up_ns"], slowest)
        page = words(self.page(self.waggle("report", "out", "--out", "-")))
        for text in (said, page):
            self.assertRegex(text, rf"isk full in 3 of 3 runs, longest .*; seed {longest['seed']}")
            self.assertIn(f"ejected: {rejected:,} of", text)

    def test_results_without_usage_still_open(self):
        self.assertNotIn('"usage"', (STORED / "results.json").read_text())
        page = words(self.page(self.waggle("report", STORED, "--out", "-", codes=(1,))))
        self.assertNotIn("Brokers used", page)
