"""Scratch storage changes no result, and the limits of memory and scratch space blame nobody."""

import json
import os
import signal
import subprocess
import tempfile
import time
import unittest
from pathlib import Path

import built
import pytest
import small_cluster
from commands import said, write

WAGGLE = built.WAGGLE
SCENARIOS = Path(__file__).resolve().parents[2] / "scenarios"
FORCED, OFF = ("--shortcuts", "always-spill"), ("--shortcuts", "no-spill")


def paused(exporter="type: recorder", until="60s"):
    """Its log grows by about 8 MiB per second."""
    return f"""apiVersion: waggle/v1alpha1
name: paused
cluster: {{ preset: zeebe, partitions: 3, disk: {{ size: 1024GiB }} }}
workload: [{{ process: one-task, rate: 10/s, variables: 200KiB, until: {until} }}]
exporters: [{{ id: one, {exporter} }}]
steps: [{{ at: 1s, do: softPauseExporting }}, {{ at: {until}, do: resumeExporting }}]
"""


def waiting(seconds):
    return f"""apiVersion: waggle/v1alpha1
name: waiting
cluster: {{ preset: zeebe, partitions: 1 }}
processes: [{{ bpmn: {SCENARIOS.parent / "bench/scenarios/wait.bpmn"} }}]
workload: [{{ process: wait, rate: 100/s, until: {seconds}s }}]
exporters: [{{ id: one, type: recorder }}]
verify: brief
"""


class Scratch(unittest.TestCase):
    def setUp(self):
        self.scratch = Path.cwd() / "scratch"
        self.scratch.mkdir()

    def start(self, scenario, *words, limit=None, **variables):
        if isinstance(scenario, str):
            scenario = write("case.yaml", small_cluster.stated(scenario))
        self.out = Path(tempfile.mkdtemp(dir="."))
        options = ["--seed", "1", "--repeat", "0", "--shrink", "off", "--out", self.out]
        shell = ["bash", "-c", f'ulimit {limit} && exec "$@"', "bash"] if limit else []
        return subprocess.Popen(
            [*shell, WAGGLE, "run", scenario, *options, *words],
            env={**os.environ, "WAGGLE_SCRATCH": str(self.scratch), **variables},
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
        )

    def finish(self, process, code):
        self.output = process.communicate()[0]
        self.assertEqual(process.returncode, code, self.output)
        return json.loads((self.out / "results.json").read_text())["runs"][0]

    def expect_limit(self, process, *phrases):
        run = self.finish(process, 3)
        self.assertEqual((run["verdict"], run["violations"]), ("error", []))
        for phrase in phrases:
            self.assertIn(phrase, run["error"])
            self.assertIn(phrase, " ".join(self.output.split()))

    def needs_memory_limit(self):
        if b"__asan_report_load" in WAGGLE.read_bytes():
            self.skipTest("platform: sanitized builds have no limit of address space")


class SameResults(Scratch):
    def compare(self, scenario, *words, share=0.7):
        kept = self.finish(self.start(scenario, *OFF), 0)
        spilled = self.finish(self.start(scenario, *words), 0)
        self.assertNotIn("memory.scratchBytes", kept["counters"])
        self.assertGreater(spilled["counters"].pop("memory.scratchBytes"), 0)
        spilled["counters"].pop("memory.pagesLoaded", None)
        # This counter covers logs, disks and state, so the checkers' pages cannot lower it.
        peaks = [run["counters"].pop("memory.peakBytes") for run in (kept, spilled)]
        self.assertLess(peaks[1], peaks[0] * share)
        for key in kept.keys() - {"wall_ns", "replay"}:
            self.assertEqual(kept[key], spilled[key], key)

    @pytest.mark.slow
    def test_damaged_disks(self):
        scenario = (SCENARIOS / "nemesis-storage.yaml").read_text()
        self.compare(scenario.replace("15/s", "5/s"), *FORCED)

    @pytest.mark.slow
    def test_a_restored_log_does_not_stay_in_memory(self):
        scenario = """apiVersion: waggle/v1alpha1
name: restored
cluster: { partitions: 1, logSegmentSize: 256KiB, backup: { store: simulated } }
workload: [{ process: one-task, rate: 10/s, variables: 4KiB, until: 50s }]
exporters: [{ id: one, type: recorder }]
steps:
  - { at: 1s, do: softPauseExporting }
  - { at: 50s, do: takeBackup, backup: 1 }
  - { at: 80s, do: restoreBackup, backup: 1 }
expect: [{ that: reached, event: backup.restored, min: 1 }]
"""
        self.compare(scenario, *FORCED, share=0.15)

    @pytest.mark.slow
    def test_waiting_instances(self):
        self.compare(waiting(4), *FORCED, share=1)

    @pytest.mark.slow
    def test_a_large_log_spills_by_itself(self):
        self.compare(paused(until="40s"))

    @pytest.mark.slow
    def test_a_short_run_needs_no_scratch_directory(self):
        self.scratch.rmdir()
        self.finish(self.start(SCENARIOS / "quickstart.yaml"), 0)


class Backups(Scratch):
    """Each backup has a whole segment of 128 MiB."""

    def scenario(self, load, every="30s", more=""):
        return f"""apiVersion: waggle/v1alpha1
name: backed-up
cluster: {{ preset: zeebe, backup: {{ store: simulated, every: {every} }} }}
workload: [{{ process: one-task, {load} }}]
exporters: [{{ id: one, type: recorder }}]
verify: brief
{more}"""

    def test_the_empty_part_of_a_segment_is_neither_filled_nor_compressed(self):
        expect = "expect: [{ that: reached, event: backup.completed, min: 4 }]"
        run = self.finish(self.start(self.scenario("rate: 10/m, until: 2m", more=expect)), 0)
        self.assertNotIn("memory.scratchBytes", run["counters"])
        self.assertLess(run["counters"]["memory.peakBytes"], 4 << 20)

    def test_a_restore_does_not_fill_the_empty_part_either(self):
        more = "steps: [{ at: 45s, do: restoreBackup }]\n"
        more += "expect: [{ that: reached, event: backup.restored, min: 1 }]"
        run = self.finish(self.start(self.scenario("rate: 10/m, until: 1m", more=more)), 0)
        self.assertNotIn("memory.scratchBytes", run["counters"])
        self.assertLess(run["counters"]["memory.peakBytes"], 6 << 20)

    @pytest.mark.slow
    def test_backups_of_the_same_frames_are_compressed_once(self):
        load = "rate: 2/s, until: 5m"
        few, many = (
            self.finish(self.start(self.scenario(load, every), *FORCED), 0)["counters"]
            for every in ("4m", "30s")
        )
        self.assertLess(many["memory.scratchBytes"], 1.2 * few["memory.scratchBytes"])

    def test_a_copy_gives_the_same_run(self):
        steps = "steps: [{ at: 45s, do: takeBackup, backup: 9000000000000 },"
        steps += " { at: 55s, do: restoreBackup, backup: 9000000000000 }]"
        scenario = self.scenario("rate: 1/s, until: 50s", more=steps)
        scenario = scenario.replace("preset: zeebe", "preset: zeebe, logSegmentSize: 9MiB")
        runs = [
            self.finish(self.start(scenario, *words), 0)
            for words in ((), FORCED, ("--shortcuts", "no-shared-bytes"))
        ]
        self.assertEqual(len({run["hash"] for run in runs}), 1)


class WaitingInstances(Scratch):
    def check(self, seconds):
        path = write("case.yaml", waiting(seconds))
        return said("check", path, variables={"WAGGLE_MEMORY": "2GiB"})

    def test_check_warns_only_if_they_do_not_fit(self):
        warning = "a run is limited to 2.0 GiB of memory"
        self.assertNotIn(warning, self.check(7000))
        self.assertIn(warning, self.check(13000))


class Limits(Scratch):
    @pytest.mark.slow
    def test_a_log_larger_than_the_memory_limit_passes(self):
        self.finish(self.start(paused(until="80s"), WAGGLE_MEMORY="400MiB"), 0)

    def test_the_memory_limit_is_named(self):
        self.needs_memory_limit()
        for exporter in "type: elasticsearch", "type: faulty, args: { mode: leaks, bytes: 16 }":
            with self.subTest(exporter):
                process = self.start(paused(exporter), *OFF, WAGGLE_MEMORY="128MiB")
                self.expect_limit(process, "memory limit of 128 MiB", "WAGGLE_MEMORY=1GiB")

    def test_a_limit_of_the_system_is_named(self):
        self.needs_memory_limit()
        process = self.start(paused(), *OFF, limit="-v 204800")
        self.expect_limit(process, "memory limit of 200 MiB", "ulimit -v")

    @pytest.mark.slow
    def test_a_leak_is_still_blamed_on_the_exporter(self):
        scenario = paused("type: faulty, args: { mode: leaks, bytes: 1MiB }")
        run = self.finish(self.start(scenario, WAGGLE_MEMORY="512MiB"), 1)
        blamed = [(v["invariant"], v["blame"]) for v in run["violations"]]
        self.assertEqual(blamed, [("plugin-memory", "plugin")])

    def test_an_invalid_memory_limit_is_rejected(self):
        for value in "lots", "8", "1MiB":
            process = self.start(paused(), WAGGLE_MEMORY=value)
            self.assertIn("WAGGLE_MEMORY takes a size", process.communicate()[0])
            self.assertEqual(process.returncode, 2)

    def test_a_scratch_file_that_cannot_grow_is_named(self):
        scenario = paused("type: elasticsearch", "1h")
        process = self.start(scenario, *FORCED, limit="-f 256")
        self.expect_limit(process, "scratch file", "256 KiB", "ulimit -f")

    def test_the_estimate_covers_search_documents(self):
        """A run of this scenario needs between 600 and 700 MiB."""
        path = write(
            "outage.yaml",
            small_cluster.stated("""apiVersion: waggle/v1alpha1
name: outage
cluster: { preset: zeebe, partitions: 3, disk: { size: 32GiB } }
workload: [{ process: one-task, rate: 50/s, variables: 1KiB, until: 84m }]
exporters: [{ id: es, type: elasticsearch }]
faults: [{ at: 1m, fault: service.refused, for: 72m }]
"""),
        )
        self.assertRegex(said("check", path), r" [6-9]\d\d\.\d MiB of scratch space")

    def test_a_missing_scratch_directory_is_named(self):
        self.scratch.rmdir()
        self.expect_limit(self.start(paused(), *FORCED), "No such file", "WAGGLE_SCRATCH")

    def worker_with_scratch_file(self, process):
        while process.poll() is None:
            try:
                children = Path(f"/proc/{process.pid}/task/{process.pid}/children").read_text()
                for child in children.split():
                    for link in Path(f"/proc/{child}/fd").iterdir():
                        if os.readlink(link).startswith(str(self.scratch.resolve())):
                            return int(child)
            except OSError:
                pass  # that process or descriptor is gone
            time.sleep(0.01)
        raise AssertionError("no worker opened a scratch file")

    def test_a_killed_worker_leaves_no_file_and_blames_nobody(self):
        process = self.start(paused("type: elasticsearch", "1h"), *FORCED)
        os.kill(self.worker_with_scratch_file(process), signal.SIGKILL)
        self.expect_limit(process, "signal 9", "runs out of memory")
        self.assertEqual(list(self.scratch.iterdir()), [])
