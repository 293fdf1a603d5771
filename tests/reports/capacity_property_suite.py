"""Each figure of `waggle capacity` agrees with the exact run, for deployments drawn from seeds.

A figure is within 15 %, one segment or one retry interval. A range contains the run's value, and
some run reaches half of its upper end. WAGGLE_CAPACITY_SEEDS=100-120 draws other deployments."""

import json
import os
import re

from capacity_case import CapacityCase, peak
from capacity_draws import Deployment
from report_case import FULL, main

SECOND = 10**9
RETRY = 10 * SECOND
SEEDS_TRIED = 30
FULL_SEEDS = (*range(10, 26), 30, 112, 170, 175, 202, 3018, 3034, 3076, 6906)


def catch_up(usage):
    """None if an exporter never caught up."""
    times = [backlog["catch_up_ns"] for backlog in usage["backlogs"]]
    return None if None in times else max(times, default=0)


class Property(CapacityCase):
    def close(self, name, estimate, exact, unit=0):
        print(f"  {name}: estimate {estimate}, run {exact}")
        with self.subTest(name):
            if estimate is None or exact is None:
                self.assertEqual(estimate, exact)
            else:
                self.assertAlmostEqual(estimate, exact, delta=max(0.15 * exact, unit))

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
        growth = measured["log_bytes_per_hour"] / measured["replicas"] / (3600 * SECOND)
        self.time_unit = max(RETRY, self.segment / growth)

    def with_disks_of(self, size):
        return re.sub(r"(?m)^    size: .*", f"    size: {size}B", self.exact)

    def check_own_disks(self):
        said, run = self.said, self.simulate(self.exact)
        usage, outage = run["usage"], said["outage"]
        full = usage["full"] and max(0, usage["full"]["from_ns"])
        self.assertEqual(said["rejects_from_start"], full is not None and full < SECOND)
        if said["full_without_outage_ns"] is not None:
            self.close("full without outage", said["full_without_outage_ns"], full, self.time_unit)
        elif said["longest_outage_ns"] is not None:
            longest = said["longest_outage_ns"]
            if full:
                lasted = max(0, full - said["exact_run"]["outage_at_ns"])
                self.close("longest outage", longest, lasted, self.time_unit)
                self.assertLess(said["safe_outage_ns"], outage["duration_ns"])
            elif outage["fills_disk"]:
                self.close("longest outage", longest, outage["duration_ns"], self.time_unit)
            if longest > 0:
                self.close("catch-up", outage["catch_up_ns"], catch_up(usage), RETRY)
        elif outage:
            self.assertRegex(str(said["caveats"]["outage"]), "write throttling")
        return run

    def steady_use(self, text, seed):
        until = ("--until", "event:fault.begin") if self.said["outage"] else ()
        return peak(self.simulate(text, "--seed", seed, *until)["usage"])

    def check_large_disks(self, run):
        said, outage = self.said, self.said["outage"]
        text = self.with_disks_of(said["needed_disk_bytes"] or 1 << 36)
        usage = self.simulate(text)["usage"] if run["usage"]["full"] else run["usage"]
        self.assertIsNone(usage["full"])
        steady = [self.steady_use(text, run["seed"]) if outage else peak(usage)]
        self.close("steady", said["steady_bytes"], steady[0], self.segment)
        while 2 * max(steady) < said["steady_max_bytes"] and len(steady) < SEEDS_TRIED:
            steady.append(self.steady_use(text, len(steady)))
        self.bounds("steady at most", said["steady_max_bytes"], steady)
        if outage and said["needed_disk_bytes"]:
            self.close("peak", outage["peak_with_needed_disk_bytes"], peak(usage), self.segment)
            self.bounds("needed", said["peak_bytes"], [peak(usage)])
            estimate = outage["catch_up_with_needed_disk_ns"]
            self.close("catch-up with room", estimate, catch_up(usage), RETRY)
        for estimate, exact in zip(said["sinks"], usage["sinks"], strict=True):
            self.check_sink(estimate, exact)

    def check_sink(self, estimate, exact):
        self.assertEqual((estimate["state"], estimate["steady"]), (exact["state"], exact["steady"]))
        for key in ("bytes_per_day", "documents_per_day", "steady_bytes"):
            self.close(f"{exact['exporter']} {key}", estimate[key], exact[key])
        for key in ("demand_per_day", "limit_per_day") if exact["task"] else ():
            self.close(f"{exact['exporter']} {key}", estimate["task"][key], exact["task"][key])

    def duplicates_after_failure(self, seed):
        drawn = self.drawn
        cycle = drawn.period if drawn.factor < 3 else drawn.distribution
        at = round(1000 * (drawn.wait + 10 + (cycle + drawn.wait) * (0.7 + seed * 0.382 % 1)))
        target = f"{{ broker: {drawn.busiest_broker()} }}"
        kill = f"faults: [{{ at: {at}ms, fault: broker.kill, target: {target}, for: 20s }}]\n"
        text = re.sub(r"(?m)^faults:\n( .*\n)+", kill, self.with_disks_of(1 << 36))
        run = self.simulate(re.sub(r"until: \w+", f"until: {at + 5000}ms", text), "--seed", seed)
        return [
            sum(one["count"] for one in run["duplicates"] if one["exporter"] == own["exporter"])
            for own in self.said["failover_duplicates"]
        ]

    def check_duplicates(self):
        ranges, runs = self.said["failover_duplicates"], [self.duplicates_after_failure(0)]
        for seed in range(1, SEEDS_TRIED):
            runs.append(self.duplicates_after_failure(seed))
            if all(2 * max(run[i] for run in runs) >= one["max"] for i, one in enumerate(ranges)):
                break
        for i, one in enumerate(ranges):
            self.bounds(f"{one['exporter']} duplicates", one["max"], [run[i] for run in runs])

    def test_the_full_tier_covers_every_kind(self):
        drawn = [Deployment(seed).kinds() for seed in FULL_SEEDS]
        self.assertEqual([kind for kind in drawn[0] if not any(one[kind] for one in drawn)], [])

    def test_figures_that_miss_name_the_reason(self):
        for seed, figure, reason in (
            (1020, "outage", "just before a snapshot"),
            (2018, "duplicates", "longest wait for `asyncReplication`"),
            (5679, "catch_up", "fill up while exporters catch up"),
            (161, "outage", "the load is (close to|only just above) the export rate"),
        ):
            with self.subTest(seed):
                (self.folder / "s.yaml").unlink(missing_ok=True)
                self.estimate(Deployment(seed))
                self.assertRegex(str(self.said["caveats"][figure]), reason)

    def check(self, seed):
        self.estimate(Deployment(seed))
        run = self.check_own_disks()
        if self.said["steady_bytes"] is not None:
            self.check_large_disks(run)
        if self.said["outage"] and self.said["failover_duplicates"][0]["max"] is not None:
            self.check_duplicates()


def seeds():
    first, _, last = os.environ.get("WAGGLE_CAPACITY_SEEDS", "").partition("-")
    if first:
        return range(int(first), int(last or first) + 1)
    return FULL_SEEDS if FULL else (1002, 1012)


for number in seeds():
    setattr(Property, f"test_seed_{number}", lambda self, seed=number: self.check(seed))
if not FULL:
    del Property.test_figures_that_miss_name_the_reason

main()
