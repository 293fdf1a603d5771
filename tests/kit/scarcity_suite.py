"""What an exporter leaks at the errors of its sink, and what it does without memory."""

import shlex
import unittest
from pathlib import Path

import commands
import pytest
import python_targets
from bench import VERDICT_ONLY, built, need_leak_sanitizer
from guided_suite import JOB, NATIVE, Guided, instrumented

pytestmark = pytest.mark.slow

SOURCE = "with_allocations.c"


def errors(times):
    return [{"at": "1500ms", "fault": "service.error", "times": times, "for": "90s"}]


class Pools(unittest.TestCase):
    def target(self, defect, sink=(), **keys):
        keys |= {
            "services": [{"id": "events", "type": "topic"}],
            "cluster": {"brokers": 1, "replicationFactor": 1},
            "workload": [{"process": "one-task", "rate": "1/s", "until": "3s"}],
        }
        args = {"defect": defect, "url": "${sink.url}"}
        sink = {"service": "events"} | dict(sink)
        return python_targets.write(Path.cwd(), "pooling_program.py", args, sink, **keys)

    def run_of(self, code, defect, times, sink=()):
        target = self.target(defect, sink, faults=errors(times), verify="brief")
        return commands.run_result(target, "--shrink", "off", code=code)

    def card(self, code, defect, *words):
        words = ("test", self.target(defect), *VERDICT_ONLY, *words)
        return " ".join(commands.waggle(*words, code=code).stdout.split())

    def test_a_connection_that_each_error_leaks_is_found(self):
        target = self.target("connection", faults=errors(72), verify="brief")
        said = commands.said("run", target, "--seed", 1, code=1)
        self.assertIn("leaks a descriptor `socket:[N]` at errors", said)
        self.assertIn("`sink.poolSize` allows a pool of 50", said)

    def test_a_pool_of_fifty_may_fill_with_the_errors(self):
        self.run_of(0, "none", 72)

    def test_a_larger_pool_passes_if_its_size_is_given(self):
        self.run_of(0, "large", 72, sink={"poolSize": 100})

    def test_a_leak_of_threads_is_found_and_replayed(self):
        run = self.run_of(1, "thread", 72)
        (violation,) = run["violations"]
        self.assertEqual(violation["reason"], "leak-at-errors")
        self.assertIn("leaks a thread", violation["message"])
        (replayed,) = commands.report(*shlex.split(run["replay"])[1:], code=1)["runs"]
        self.assertEqual(replayed["violations"][0]["message"], violation["message"])

    def test_the_stall_of_an_empty_pool_names_the_leak(self):
        run = self.run_of(1, "pool", 72)
        self.assertRegex(run["evidence"]["growth"], r"socket.* grew by 9, .* during 10 errors")
        self.run_of(0, "pool", 9)

    @pytest.mark.costly
    def test_an_idle_exporter_is_stopped_early_and_shows_where_it_waits(self):
        words = ("--only", "sink-down-for-long", "--case-timeout", "50s")
        said = self.card(1, "pool-in-real-time", *words)
        self.assertIn("was idle for 10", said)
        self.assertRegex(said, r"it waits at .*borrow\(pooling_program.py:\d+\)")
        self.assertIn('it last logged "the flush failed: the pool has no connection"', said)


class Allocations(Guided):
    def replay(self, code, bug, steps):
        Path("a.life").write_text("waggle-life 1\n" + steps)
        plugin = built(NATIVE / SOURCE, "-w", f"-DBUG={bug}")
        return commands.report("fuzz", plugin, "--replay", "a.life", "--leaks=ignore", code=code)

    def test_a_search_finds_an_unchecked_allocation_and_shrinks_it(self):
        plugin = instrumented(SOURCE, "unchecked")
        result = self.fuzz(1, 300, plugin, shrink="1m")
        self.expect_line(result, SOURCE, "unchecked", "null")
        steps = Path("out/finding.life").read_text().splitlines()[1:]
        self.assertRegex(steps[0], r"^fail memory \d+ 1$")
        self.assertLessEqual(len(steps), 3)

    def test_a_search_accepts_a_deliberate_abort(self):
        result = self.fuzz(0, 300, instrumented(SOURCE, "aborts"))
        self.assertGreater(result["libfuzzer_runs"], 270)

    def test_a_leak_after_a_failed_allocation_is_found(self):
        need_leak_sanitizer()
        result = self.fuzz(1, 300, instrumented(SOURCE, "forgets_batch"))
        self.assertIn("memory leak", result["finding"]["evidence"]["error"])

    def test_a_step_counts_only_the_allocations_of_the_plugin(self):
        """They are the instance, the batch and the copy of the record."""
        for spared, code in enumerate((0, 1, 1, 0)):
            result = self.replay(code, "drops_record", f"fail memory {spared} 1\n{JOB}")
            if code == 1:
                self.assertIn("was not durable", result["finding"]["happened"])

    def test_an_abort_with_another_cause_stays_a_finding(self):
        self.replay(0, "aborts", f"fail memory 0 9\n{JOB}")
        self.replay(1, "aborts_anyway", f"fail memory 2 1\n{JOB}")
