"""Each figure of `waggle capacity` agrees with the exact run, for deployments drawn from seeds.

A figure is within 15 %, one segment or one retry interval, unless it has a range, which contains
the run's value. Most regression seeds must meet both. Some run reaches half of an upper bound.
WAGGLE_CAPACITY_SEEDS=100-120 draws other deployments."""

import json
import math
import os
import re
import statistics

import cases
import pytest
from capacity_case import CapacityCase, peak
from capacity_draws import Deployment

SECOND = 10**9
RETRY = 10 * SECOND
SEEDS_TRIED = 30
FAILURES = 13  # for a mean; their times are spread evenly
FULL_SEEDS = (*range(10, 26), 30, 112, 161, 170, 175, 202, 1020, 2018)
FULL_SEEDS += (1002, 3018, 3034, 3076, 5679, 6906, 7000, 7004, 9018, 9025, 12010, 12011)
DEFAULT_SEEDS = (1012,)
PRECISE_SEEDS = {*DEFAULT_SEEDS, *FULL_SEEDS} - {161, 1020, 9018, 9025, 12010, 12011}


def catch_up(usage):
    """None if an exporter never caught up."""
    times = [backlog["catch_up_ns"] for backlog in usage["backlogs"]]
    return None if None in times else max(times, default=0)


@pytest.mark.slow
class Property(CapacityCase):
    def close(self, name, estimate, exact, unit=0):
        print(f"  {name}: estimate {estimate}, run {exact}")
        with self.subTest(name):
            if estimate is None or exact is None:
                self.assertEqual(estimate, exact)
            else:
                self.assertAlmostEqual(estimate, exact, delta=max(0.15 * exact, unit))

    def agrees(self, key, exact, unit):
        """None stands for never."""
        estimate = (self.said | (self.said["outage"] or {}))[key]
        stated = self.said["ranges"].get(key)
        if self.is_precise or not stated:
            self.close(key, estimate, exact, unit)
        if stated:
            print(f"  {key}: estimate {estimate}, run {exact}, unit {unit}, range {stated}")
            value, high = (math.inf if one is None else one for one in (exact, stated["max"]))
            with self.subTest(f"range of {key}"):
                self.assertTrue(stated["min"] <= value <= high)

    def bounds(self, name, upper, values):
        print(f"  {name}: at most {upper}, runs {values}")
        with self.subTest(name):
            self.assertLessEqual(max(values), upper)
            self.assertGreaterEqual(max(values), upper / 2)

    def simulate(self, text, *args):
        """Only disks or exporters that are too small for the load may fail the run."""
        name = self.write("run.yaml", text)
        command = ["replay"] if args else ["run", "-j", 1, "--shrink", "off", "--out", "out"]
        said = self.waggle(*command, name, *args, "--format", "json", codes=(0, 1))
        (run,) = json.loads(said)["runs"]
        self.assertEqual([one for one in run["violations"] if one["blame"] != "configuration"], [])
        return run

    def estimate(self, drawn):
        load = ("--rate", f"{drawn.rate}/s", "--variables", f"{drawn.variables}KiB")
        print(self.waggle("init", "--from", self.write("d.yaml", drawn.file()), *load, "s.yaml"))
        text = (self.folder / "s.yaml").read_text()
        self.assertEqual(len(re.findall(r"(?m)^  - id: ", text)), len(drawn.exporters))
        self.assertNotIn("overrides it", text)
        if drawn.export_rate:
            text = text.replace(
                "\ncluster:\n", f"\ncluster:\n  exportRate: {drawn.export_rate}/s\n"
            )
        options = ("--outage", f"{drawn.outage}s", "--time-budget", "10m", "--format", "json")
        self.drawn = drawn
        self.said = json.loads(self.waggle("capacity", self.write("s.yaml", text), *options))
        self.exact = (self.folder / "s-exact.yaml").read_text()
        number, unit = re.search(r"logSegmentSize: (\d+)(.)", self.exact).groups()
        self.segment = int(number) << {"K": 10, "M": 20}[unit]
        measured = self.said["measured"]
        self.growth = measured["log_bytes_per_hour"] / measured["replicas"] / (3600 * SECOND)
        self.time_unit = max(RETRY, self.segment / self.growth)

    def with_disks_of(self, size):
        return re.sub(r"(?m)^    size: .*", f"    size: {size}B", self.exact)

    def with_faults(self, text, faults, until):
        """`until` is the end of the load, in seconds."""
        text = re.sub(r"(?m)^faults:\n( .*\n)+", f"faults: [{faults}]\n", text)
        return re.sub(r"until: \w+", f"until: {round(1000 * until)}ms", text)

    def check_full_range(self, exact_seed):
        """Without an upper end, the disks may outlast a run."""
        low, high = (self.said["full_without_outage_range"][key] for key in ("min_ns", "max_ns"))
        estimate, times = self.said["full_without_outage_ns"], []
        self.assertGreaterEqual(low, estimate / 4)
        text = self.with_faults(self.exact, "", 1.1 * (high or estimate) / SECOND)
        while len(times) < 2 or (high and 2 * max(times) < high and len(times) < SEEDS_TRIED):
            full = self.simulate(text, "--seed", len(times) or exact_seed)["usage"]["full"]
            times.append(full["from_ns"] if full else math.inf)
        print(f"  full without outage: estimate {low} to {high}, runs {times}")
        self.assertGreaterEqual(min(times), low)
        if high:
            self.bounds("full without outage", high, times)

    def check_safe_outage(self):
        """It begins at another time than the exact run's, and has other snapshot times."""
        safe, at = self.said["safe_outage_ns"], self.said["exact_run"]["outage_at_ns"]
        fault = re.search(r"fault: ([\w.]+)", self.exact)[1]
        at = at // SECOND + self.drawn.random.randrange(self.drawn.period)
        outage = f"{{ at: {at}s, fault: {fault}, for: {safe // SECOND}s }}"
        end = at + safe / SECOND + 2 * self.drawn.period + self.drawn.wait
        run = self.simulate(self.with_faults(self.exact, outage, end), "--seed", 1)
        print(f"  safe outage: estimate {safe}, full {run['usage']['full']}")
        self.assertIsNone(run["usage"]["full"])

    def check_rates(self):
        """Against a run that never compacts its log, and has enough instances to average."""
        measured = self.said["measured"]
        seconds = max(60, 1000 / measured["instances_per_second"])
        text = self.with_faults(self.with_disks_of(1 << 36), "", seconds)
        run = self.simulate(
            re.sub(r"snapshotPeriod: \w+", "snapshotPeriod: 24h", text), "--seed", 2
        )
        records = measured["records_per_second"] * self.drawn.partitions * seconds
        self.close("records", records, run["records"]["committed"])
        logs = statistics.mean(one["used_bytes"]["peak"] for one in run["retention"])
        self.close("log growth", self.growth * seconds * SECOND, logs, self.segment)
        if not self.said["outage"] or self.said["outage"]["catches_up"] is not False:
            for estimate, exact in zip(self.said["sinks"], run["usage"]["sinks"], strict=True):
                self.check_sink(estimate, exact)

    def check_holders(self, run):
        held = {one["holder"]: one["duration_ns"] for one in self.said["log_held_by"]}
        blocked = held["snapshots"] - self.drawn.period * SECOND
        if "confirms a backup" in str(self.said["notes"]):
            blocked += self.drawn.backup_hold * SECOND
        longest = held.pop("snapshots") + max(held.values(), default=0)
        logs = max(one["used_bytes"]["peak"] for one in run["retention"])
        # From time to bytes: instances arrive at random, and only whole segments are deleted.
        # The peak is the highest of many cycles, hence four standard deviations.
        instances = self.said["measured"]["instances_per_second"] * longest / SECOND
        upper = (1 + max(0.15, 4 / instances**0.5)) * longest * self.growth + self.segment
        print(f"  log held: at most {upper}, run {logs}")
        with self.subTest("log held"):
            self.assertLessEqual(logs, upper)
            # This run need not have a snapshot during a backup, or a rejected confirmation.
            self.assertGreaterEqual(logs, (longest - blocked) * self.growth / 2)

    def check_own_disks(self):
        said, run = self.said, self.simulate(self.exact)
        usage, outage = run["usage"], said["outage"]
        full = usage["full"] and max(0, usage["full"]["from_ns"])
        self.assertEqual(said["rejects_from_start"], full is not None and full < SECOND)
        if said["full_without_outage_range"]:
            self.check_full_range(run["seed"])
            if not self.is_precise:
                return run
        if said["full_without_outage_ns"] is not None:
            self.close("full without outage", said["full_without_outage_ns"], full, self.time_unit)
        elif said["longest_outage_ns"] is not None:
            longest = said["longest_outage_ns"]
            if full:
                lasted = max(0, full - said["exact_run"]["outage_at_ns"])
                self.agrees("longest_outage_ns", lasted, self.time_unit)
                self.assertLess(said["safe_outage_ns"], outage["duration_ns"])
            elif outage["fills_disk"]:
                self.agrees("longest_outage_ns", outage["duration_ns"], self.time_unit)
            if longest > 0:
                self.agrees("catch_up_ns", catch_up(usage), RETRY)
        elif outage:
            self.assertRegex(str(said["caveats"]["outage"]), "write throttling")
        return run

    def steady_run(self, text, seed):
        until = ("--until", "event:fault.begin") if self.said["outage"] else ()
        return self.simulate(text, "--seed", seed, *until)

    def check_large_disks(self, run):
        said, outage = self.said, self.said["outage"]
        text = self.with_disks_of(said["needed_disk_bytes"] or 1 << 36)
        usage = self.simulate(text)["usage"] if run["usage"]["full"] else run["usage"]
        self.assertIsNone(usage["full"])
        undisturbed = self.steady_run(text, run["seed"])
        self.check_holders(undisturbed)
        steady = [peak(undisturbed["usage"])]
        self.agrees("steady_bytes", steady[0], self.segment)
        while 2 * max(steady) < said["steady_max_bytes"] and len(steady) < SEEDS_TRIED:
            steady.append(peak(self.steady_run(text, len(steady))["usage"]))
        self.bounds("steady at most", said["steady_max_bytes"], steady)
        if outage and said["needed_disk_bytes"]:
            self.agrees("peak_with_needed_disk_bytes", peak(usage), self.segment)
            self.bounds("needed", said["peak_bytes"], [peak(usage)])
            self.agrees("catch_up_with_needed_disk_ns", catch_up(usage), RETRY)
        for estimate, exact in zip(said["sinks"], usage["sinks"], strict=True):
            self.check_sink(estimate, exact)

    def check_sink(self, estimate, exact):
        self.assertEqual((estimate["state"], estimate["steady"]), (exact["state"], exact["steady"]))
        for key in ("bytes_per_day", "documents_per_day", "steady_bytes"):
            self.close(f"{exact['exporter']} {key}", estimate[key], exact[key])
        for key in ("demand_per_day", "limit_per_day") if exact["task"] else ():
            self.close(f"{exact['exporter']} {key}", estimate["task"][key], exact["task"][key])

    def duplicates_after_failure(self, seed):
        drawn, cycle = self.drawn, self.drawn.cycle()
        at = round(1000 * (drawn.wait + 10 + (cycle + drawn.wait) * (0.7 + seed * 0.382 % 1)))
        target = f"{{ broker: {drawn.busiest_broker()} }}"
        kill = f"{{ at: {at}ms, fault: broker.kill, target: {target}, for: 20s }}"
        text = self.with_faults(self.with_disks_of(1 << 36), kill, at / 1000 + 5)
        if seed % 2:  # Real timers drift, so a poll can also just miss a distribution of positions.
            text = re.sub(r"(pollingInterval\W+)PT(\d+)S", r"\1PT\2.1S", text)
        # With one seed, the snapshots keep their times, so the failures are spread between them.
        run = self.simulate(text, "--seed", 0 if drawn.factor < 3 and seed < FAILURES else seed)
        return [
            sum(one["count"] for one in run["duplicates"] if one["exporter"] == own["exporter"])
            for own in self.said["failover_duplicates"]
        ]

    def check_duplicates(self):
        ranges = self.said["failover_duplicates"]
        runs = [self.duplicates_after_failure(seed) for seed in range(FAILURES - 1)]
        for seed in range(len(runs), SEEDS_TRIED):
            runs.append(self.duplicates_after_failure(seed))
            if all(2 * max(run[i] for run in runs) >= one["max"] for i, one in enumerate(ranges)):
                break
        for i, one in enumerate(ranges):
            counts = [run[i] for run in runs]
            self.bounds(f"{one['exporter']} duplicates", one["max"], counts)
            in_retry = one["max"] * RETRY / SECOND / (self.drawn.cycle() + self.drawn.wait)
            unit = min(in_retry, 0.15 * one["max"])
            self.close("typical duplicates", one["typical"], statistics.mean(counts), unit)

    def test_the_campaign_covers_every_kind(self):
        drawn = [Deployment(seed).kinds() for seed in FULL_SEEDS]
        self.assertEqual([kind for kind in drawn[0] if not any(one[kind] for one in drawn)], [])

    def check(self, seed):
        self.estimate(Deployment(seed))
        self.is_precise = seed in PRECISE_SEEDS
        run = self.check_own_disks()
        self.check_rates()
        if self.said["safe_outage_ns"]:
            self.check_safe_outage()
        if self.said["steady_bytes"] is not None:
            self.check_large_disks(run)
        if self.said["outage"] and self.said["failover_duplicates"][0]["max"] is not None:
            self.check_duplicates()


def seeds():
    first, _, last = os.environ.get("WAGGLE_CAPACITY_SEEDS", "").partition("-")
    if first:
        return range(int(first), int(last or first) + 1)
    return FULL_SEEDS if cases.CAMPAIGN else DEFAULT_SEEDS


for number in seeds():
    setattr(Property, f"test_seed_{number}", lambda self, seed=number: self.check(seed))
