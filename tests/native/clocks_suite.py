"""Native code has one clock, which follows virtual time (docs/contributing/clocks.md).

The tests count attempts and virtual time. Their waits are far longer than a test may take."""

import unittest
from pathlib import Path

import cases
import pytest
from commands import report, said, waggle
from guided_suite import JOB
from plugins import (
    BOTH,
    BRIEF,
    HERE,
    built,
    new_path,
    program,
    run_with,
    scenario,
    waiting,
    worker,
)

pytestmark = pytest.mark.slow

WAITS = HERE / "clock_waits.c"
# An event loop and a relative timerfd have tests of their own.
WAYS = ["sleeping", "periodic_timerfd", "timer_thread", "socket_timeout", "signal_timeout"]
IN_SERVICE = "args: { url: '${sink.url}' }, sink: { service: it }"
OUTAGE = """services: [{ id: it, type: topic }]
faults: [{ at: 2s, fault: service.error, for: 60s }]
tolerate: [{ untested: missing-load, reason: the worker retries without new records }]
expect:
  - { that: service, service: it, figure: failedRequests, min: %d, max: %d }
  - { that: figure, name: exportingRecoveryAfterEnd, max: 5s }"""
THREE = "brokers: 3, replicationFactor: 3"
TICKS = ("-DWAY=counted_ticks", "-DTICK_US=1000", "-DMS=1000000", "-DCANCELS")
RARE_TIMER = "-DTICK_NS=5000000000"


def checking(name, *flags):
    return built("with_snippet.c", WAITS, f"-DCHECK={name}", *flags)


def first_acknowledgement(exporter):
    """In virtual seconds."""
    lines = waggle("replay", scenario(exporter), "--seed", "1", "--trace").stdout.splitlines()
    first = next(each for each in lines if " EXPORTER_POSITION " in each and " -1 " not in each)
    return float(first[1 : first.index("]")])


class Following(unittest.TestCase):
    def test_each_way_to_wait_retries_at_its_own_pace(self):
        """The outage ends between two attempts, so no race decides which of them succeeds."""
        outage = OUTAGE.replace("for: 60s", "for: 59s") % (19, 21)
        for way in WAYS:
            with cases.part(way):
                run_with(0, f"path: {waiting(way, 3000)}, {IN_SERVICE}", outage)

    def test_an_idle_connection_with_a_timeout_does_not_stop_the_clock(self):
        plugin = waiting("event_loop", 3000, "-DFIRST=open_idle_connection")
        run_with(0, f"path: {plugin}, {IN_SERVICE}", OUTAGE % (19, 21))

    def test_many_attempts_between_two_calls(self):
        plugin = waiting("event_loop", 100)
        run_with(0, f"path: {plugin}, {IN_SERVICE}", OUTAGE % (590, 610))

    def test_each_broker_follows_on_its_own(self):
        exporter = f"path: {waiting('relative_timerfd', 3000)}, {IN_SERVICE}"
        run_with(0, exporter, OUTAGE % (57, 63), cluster=f"{THREE}, partitions: 3")

    def test_a_minute_takes_a_virtual_minute(self):
        for way in "relative_timerfd", "timer_thread", "counted_ticks":
            with cases.part(way):
                at = first_acknowledgement(f"path: {waiting(way, 60000, '-DONCE')}")
                self.assertIn(round(at), range(58, 66))

    def test_a_late_retry_is_awaited_in_virtual_time(self):
        """The eleventh attempt comes 1,023 s after the first, and 7.5 minutes after the outage."""
        outage = """services: [{ id: it, type: topic }]
faults: [{ at: 2s, fault: service.error, for: 570s }]
tolerate: [{ untested: missing-load, reason: the worker retries without new records }]
expect: [{ that: figure, name: exportingRecoveryAfterEnd, min: 440s, max: 470s }]"""
        run_with(0, f"path: {waiting('doubling', 1000)}, {IN_SERVICE}", outage)

    def test_a_run_waits_for_a_thread_that_flushes_rarely(self):
        plugin = waiting("event_loop", 3300000, "-DCANCELS", RARE_TIMER)
        run_with(0, f"path: {plugin}")

    def test_a_run_waits_for_a_timer_that_checks_the_age_of_its_batch(self):
        plugin = worker("-DMS=1", "-DAGE_MS=2700000", RARE_TIMER)
        run_with(0, f"path: {plugin}")

    def test_the_timers_of_a_program(self):
        unseen = "tolerate: [{ untested: unchecked-output, reason: a program has no sink here }]"
        for way in "periodic_timerfd", "timer_thread":
            command = program(WAITS, f"-DWAY={way}", "-DMS=60000")
            keys = f"type: stdio, command: [{command}], sink: {{ reconnectLimit: 0s }}"
            run_with(0, keys, unseen)

    def test_a_clock_follows_without_threads_and_never_goes_backwards(self):
        faults = "faults: [{ at: 6s, fault: broker.kill, target: { leaderOf: 1 }, for: 2s }]"
        for keys in BOTH:
            notes = new_path("notes")
            plugin = checking("one_sleep", f'-DNOTES="{notes}"')
            run_with(0, f"path: {plugin}{keys}", faults, cluster=THREE, until=10)
            times = [int(each) for each in notes.read_text().split()]
            self.assertEqual(times, sorted(times))
            self.assertGreater(times[-1] - times[0], 120000 + 7000, "a sleep, and the workload")


class InCalls(unittest.TestCase):
    def holds(self, check):
        for keys in BOTH:
            with cases.part(keys):
                run_with(0, f"path: {checking(check)}{keys}", "", "--run-timeout", "40s")

    def test_short_sleeps_end_before_a_long_timeout(self):
        self.holds("short_sleeps_end_first")
        Path("one.life").write_text(f"waggle-life 1\n{JOB}")
        report("fuzz", checking("short_sleeps_end_first"), "--replay", "one.life", *BRIEF)

    def test_timers_fire_and_their_threads_have_the_same_clock(self):
        self.holds("timers_fire")

    def test_an_alarm(self):
        self.holds("an_alarm_ends_a_sleep")

    def test_the_unread_ticks_of_a_timerfd_add_up(self):
        self.holds("unread_ticks_add_up")

    def test_a_deadline_that_has_passed_ends_a_wait(self):
        self.holds("a_past_deadline_ends_a_wait")

    def test_files_age_with_the_clock(self):
        self.holds("files_age_with_the_clock")

    def test_each_function_gives_a_new_file_the_present(self):
        self.holds("each_function_gives_a_new_file_the_present")

    def test_files_keep_their_order_and_the_times_that_were_set(self):
        self.holds("files_keep_their_order")
        self.holds("a_time_that_was_set_stays")

    def test_a_signal_ends_a_wait_and_a_jump_does_not(self):
        self.holds("a_signal_ends_each_wait")
        self.holds("a_jump_ends_no_wait_for_a_signal")

    def test_a_thread_has_at_most_one_wake_up_outstanding(self):
        self.holds("one_wake_up_is_outstanding")


class Behind(unittest.TestCase):
    @pytest.mark.details
    def test_a_wait_that_cannot_be_followed_is_a_gap_and_misses_no_limit(self):
        exporter = f"path: {waiting('raw_sleep', 1000)}, {IN_SERVICE}"
        words = ("run", scenario(exporter, OUTAGE % (59, 61)), "--seed", "1", "--out", "out")
        text = said(*words, "--keep-storage", code=4)
        self.assertIn("its clock fell behind virtual time in nanosleep", text)
        self.assertIn("to complete it, wait with `poll`", text)
        self.assertNotRegex(text, r"\d (s|min) (behind|after the end)")
        (answers,) = Path().rglob("answers.bin")
        (run,) = report("replay", "s.yaml", "--seed", "1", "--answers", answers, code=4)["runs"]
        self.assertEqual(run["violations"], [])
        self.assertIn("in nanosleep", str(run["not_checked"]))

    def test_a_thread_that_ticks_too_often_is_not_stuck(self):
        run = run_with(4, f"path: {worker(WAITS, *TICKS)}, sink: {{ reconnectLimit: 0s }}")
        self.assertEqual(run["violations"], [])
        self.assertIn("in usleep, because its threads wake too often", str(run["not_checked"]))

    @pytest.mark.details
    def test_the_card_and_the_fuzzer_have_the_gap_too(self):
        plugin = waiting("raw_sleep", 200, "-DFIRST=each_wait", "-DCANCELS")
        path = scenario(f"path: {plugin}, sink: {{ reconnectLimit: 0s }}")
        Path("one.life").write_text(f"waggle-life 1\n{JOB}")
        text = said("test", path, "--only", "steady", "--no-code-coverage", code=4)
        self.assertIn("its clock fell behind virtual time in nanosleep", text)
        text = said("fuzz", path, "--replay", "one.life", "--leaks", "ignore", code=4)
        self.assertNotRegex(text, "contradict|consistent records")
        self.assertIn("its clock fell behind virtual time in nanosleep", text)

    def test_no_flush_interval_is_measured(self):
        run = run_with(4, f"path: {waiting('raw_sleep', 200, '-DCANCELS')}")
        self.assertNotIn("exporter.flushIntervalSeconds", run["counters"])

    def test_a_queue_that_fills_in_the_reference_run_is_no_failure(self):
        plugin = waiting("raw_sleep", 20, "-DFIRST=each_wait", "-DCANCELS", "-DROOM=32")
        files = "cat ${run.folder}/*.ndjson"
        sink = f"sink: {{ reconnectLimit: 0s, contents: '{files}', state: '{files} | sort -u' }}"
        exporter = f"path: {plugin}, args: {{ folder: '${{run.folder}}' }}, {sink}"
        run = run_with(4, exporter)
        self.assertEqual(run["violations"], [])
        self.assertIn("did not finish while its clock was behind", str(run["not_checked"]))

    def test_a_thread_whose_clock_has_followed_is_stuck(self):
        plugin = waiting("counted_ticks", 10**9, "-DTICK_US=900000", "-DCANCELS")
        run = run_with(1, f"path: {plugin}")
        self.assertEqual(run["violations"][0]["reason"], "never-acknowledges")
