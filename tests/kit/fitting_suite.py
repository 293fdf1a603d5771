"""The card follows an exporter's flushes and filter, and checks what grows during an outage."""

import json
import os
import shlex
import sys
import unittest
from pathlib import Path

import cases
import commands
import pytest
from bench import ROOT, short_scenario
from python_targets import sink_servers

# isort: split
import python_packages  # type: ignore

COMMAND = [sys.executable, "-BS", str(ROOT / "tests/kit/time/timed_program.py")]
HOOKED = [sys.executable, "-B", COMMAND[-1]]
FILE = "${run.folder}/records"
JOBS = {"types": ["JOB"]}
UNTRACED = {"fileTracing": "off"}
SMALL_FLOOD = ("--max-backlog", 7000)


def in_files(**args):
    sink = {"contents": f'cat "{FILE}" 2>/dev/null || true'}
    return {"command": COMMAND, "args": {"file": FILE, **args}, "sink": sink}


def in_redis(**args):
    server = sink_servers.redis()
    shows = {"state": "HGETALL sums"} if args.get("sums") else {"contents": "SMEMBERS records"}
    queries = shows | {"clear": "FLUSHALL"}
    sink = {key: f"{shlex.join(server.client)} {words}" for key, words in queries.items()}
    args |= {"host": "${sink.host}", "port": "${sink.port}"}
    return {"command": HOOKED, "args": args, "sink": sink | UNTRACED | {"proxy": server.address}}


def in_postgres(**args):
    server = sink_servers.postgres("cluster_name=fitting")  # the usual one has another `records`
    server.query("CREATE TABLE IF NOT EXISTS records (part int, pos bigint PRIMARY KEY)")
    queries = {"contents": "TABLE records", "clear": "TRUNCATE records"}
    sink = {key: shlex.join([*server.client, query]) for key, query in queries.items()}
    return {
        "command": HOOKED,
        "environment": {"PYTHONPATH": str(python_packages.install("pg8000"))},
        "args": args | {"host": "${sink.host}", "port": "${sink.port}", "sql": True},
        "sink": sink | {"proxy": server.address},
    }


def in_service(**args):
    sink = {"service": "it"} | UNTRACED
    return {"command": HOOKED, "args": {"url": "${sink.url}", **args}, "sink": sink}


SINKS = (in_redis, in_service) if cases.CAMPAIGN else (in_service,)


class Card(unittest.TestCase):
    def words(self, names, target):
        more = "services: [{ id: it, type: topic }]" if "service" in target["sink"] else ""
        path = short_scenario(json.dumps({"type": "stdio", **target})[1:-1], more)
        options = ["--only", names, "--quick", "--shrink", "off", "--out", "o", "-j1"]
        return ["test", path, *options]

    def passes(self, names, target, *more):
        for mark in commands.report(*self.words(names, target), *more)["situations"]:
            self.assertEqual(mark["verdict"], "passed", f"{mark['name']}: {mark['happened']}")

    def fails(self, name, target, message, *more):
        marks = commands.report(*self.words(name, target), *more, code=1)["situations"]
        mark = next(one for one in marks if one["name"] == name)
        self.assertRegex(f"{mark['invariant']} {mark['happened']}", message)

    def is_not_tested(self, name, target, message, *more):
        (mark,) = commands.report(*self.words(name, target), *more, code=4)["situations"]
        self.assertTrue(mark["applies"], mark["happened"])
        self.assertRegex(f"{mark['happened']}; {mark['option']}", message)

    def counters(self, target, more="", code=0):
        path = short_scenario(json.dumps({"type": "stdio", **target})[1:-1], more)
        return commands.run_result(path, "--repeat", 0, code=code)["counters"]

    def replays(self, name, code):
        """Without the exporter, from a recording of the case's scenario."""
        words = [f"o/{name}.yaml", "--seed", 1]
        first = commands.report("run", *words, "--repeat", 0, "--out", "again", code=code)["runs"][
            0
        ]
        (recording,) = Path.cwd().glob(f"again/**/{name}/1/answers*")
        second = commands.report("replay", *words, "--answers", recording, code=code)
        self.assertEqual(second.get("runs", [second])[0]["violations"], first["violations"])


class RareFlushes(Card):
    @pytest.mark.slow
    def test_a_run_waits_for_a_timer_of_up_to_an_hour(self):
        self.passes("steady", in_files(seconds=3600))

    def test_a_second_timer_does_not_hide_the_interval(self):
        counters = self.counters(in_files(seconds=300, housekeeping=23))
        self.assertEqual(counters["exporter.flushIntervalSeconds"], 300)

    @pytest.mark.slow
    @pytest.mark.costly
    def test_sums_need_no_limit_and_their_flood_meets_a_flush(self):
        self.passes("long-outage", in_redis(sums=True, seconds=300), *SMALL_FLOOD)

    @pytest.mark.slow
    def test_a_run_waits_for_a_batch_to_become_old_enough(self):
        self.passes("steady,sink-down", in_files(seconds=5, age=180))

    @pytest.mark.slow
    def test_a_longer_timer_or_back_off_is_a_stall(self):
        self.fails("steady", in_files(seconds=7200, **JOBS), "never acknowledges")
        target = in_files(defect="endless-back-off", **JOBS)
        self.fails("sink-down-for-long", target, "did not converge")

    @pytest.mark.slow
    @pytest.mark.costly
    def test_faults_meet_the_flushes(self):
        names = "sink-down,power-loss,close-with-sink-down,sink-down-for-long,each-file-error"
        self.passes(names, in_files(seconds=300, **JOBS))
        self.fails("power-loss", in_files(seconds=300, defect="unsynced", **JOBS), "ack-soundness")

    @pytest.mark.slow
    def test_the_headline_says_if_no_fault_hit_a_write(self):
        for types, has_missed in ((["PROCESS"], True), (["JOB"], False)):
            target = in_files(types=types)
            done = commands.waggle(*self.words("steady,sink-down", target), code=4 * has_missed)
            self.assertEqual("no fault hit a write" in done.stdout, has_missed, done.stdout)
            self.assertEqual("--workload" in done.stdout, has_missed, done.stdout)


class Filters(Card):
    @pytest.mark.slow
    def test_a_task_list_gets_user_tasks(self):
        self.passes("steady,sink-down", in_files(types=["USER_TASK"]))

    @pytest.mark.slow
    def test_a_list_of_incidents_gets_some_after_each_fault(self):
        self.passes("steady,kill,clock-jumps", in_files(types=["INCIDENT"]))

    def test_the_first_fuzzed_run_has_user_tasks(self):
        path = self.words("steady", in_files(types=["USER_TASK"]))[1]
        self.assertGreater(commands.report("fuzz", path, "--runs", 1)["records"], 0)

    @pytest.mark.slow
    @pytest.mark.costly
    def test_other_records_that_the_usual_load_lacks(self):
        for types in (["PROCESS", "USER_TASK"], ["MESSAGE"], ["SIGNAL"]):
            with self.subTest(types):
                self.passes("steady,sink-down", in_files(types=types))
        self.fails("power-loss", in_files(types=["USER_TASK"], defect="unsynced"), "ack-soundness")


@pytest.mark.slow
class Outages(Card):
    @pytest.mark.costly
    def test_a_library_sees_ten_minutes(self):
        for sink in SINKS:
            with self.subTest(sink.__name__):
                self.passes("sink-down-for-long", sink(patience=700, **JOBS))
                self.fails("sink-down-for-long", sink(patience=500, **JOBS), "did not converge")

    def test_without_clock_jumps_the_case_is_not_tested(self):
        os.environ["WAGGLE_CLOCK_JUMPS"] = "off"
        target = in_redis(**JOBS)
        self.is_not_tested("sink-down-for-long", target, "cannot move the clocks.*--skip")

    @pytest.mark.costly
    def test_too_few_attempts_are_not_tested(self):
        target = in_redis(pause=0.5, real_seconds=0.1, **JOBS)
        self.is_not_tested("sink-down-for-long", target, "too much real time")

    def test_only_a_full_outage_of_its_own_sink_moves_the_clocks(self):
        keys = "outage: clocks\nservices: [{ id: it, type: topic }, { id: other, type: topic }]"
        keys += "\nverify: brief"
        faults = ["refused, service: it", "refused, service: other", "refused, times: 1", "slow"]
        for fault in faults:
            more = f"{keys}\nfaults: [{{ at: 2s, for: 4s, fault: service.{fault} }}]"
            code = 4 if "other" in fault else 0  # that one hits nothing
            counters = self.counters(in_service(**JOBS), more, code)
            is_timed = "exposed.outagesByLibraryClocks" in counters
            self.assertEqual(is_timed, fault == faults[0], fault)

    def test_a_bounded_recursion_passes(self):
        self.passes("sink-down-for-long", in_redis(pause=3, depth=50, **JOBS))

    def test_several_bulks_that_are_halved_do_not_grow(self):
        self.passes("service-too-large", in_service(bulks=True, seconds=5))

    @pytest.mark.costly
    def test_unreadable_requests_matter_only_if_export_is_retried(self):
        self.is_not_tested("many-retries", in_redis(batch=100, hex=True), "cannot read")
        commands.waggle(
            *self.words("steady,many-retries", in_redis(hex=True)), "--require-complete"
        )

    def test_a_recursion_that_is_deeper_than_python_shows(self):
        target = in_service(pause=1, defect="recursive", **JOBS)
        self.fails("sink-down-for-long", target, "recursively")

    @pytest.mark.costly
    def test_retries_may_loop_but_not_recurse(self):
        for sink in SINKS:
            with self.subTest(sink.__name__):
                self.passes("sink-down-for-long", sink(pause=1, **JOBS))
                target = sink(pause=1, defect="recursive", **JOBS)
                self.fails("sink-down-for-long", target, "recursively")
                self.replays("sink-down-for-long", 1)

    @pytest.mark.costly
    def test_copies_are_found_although_the_server_merges_them(self):
        self.passes("many-retries", in_redis(batch=100, stamps=True))
        self.fails("many-retries", in_redis(batch=100, defect="adds-again"), "a copy of a record")
        self.replays("many-retries", 1)

    @pytest.mark.campaign  # another client; CI has the test with Redis above
    @pytest.mark.details
    def test_copies_are_found_in_sql(self):
        self.passes("many-retries", in_postgres(batch=100))
        self.fails("many-retries", in_postgres(batch=100, defect="adds-again"), "a copy of a")

    @pytest.mark.costly
    def test_a_projection_that_keeps_its_records_needs_a_limit(self):
        keeps = in_redis(sums=True, defect="keeps-records")
        self.fails("long-outage", keeps, "still accepts more", "--max-backlog", 1200)

    @pytest.mark.costly
    def test_sums_without_a_measured_heap_are_not_tested(self):
        for command in (HOOKED, COMMAND) if cases.CAMPAIGN else (COMMAND,):
            target = in_redis(sums=True) | {"command": command}
            self.is_not_tested("long-outage", target, "heap", "--max-backlog", 200)

    def test_a_pause_in_the_load_does_not_pass_for_a_full_buffer(self):
        """With this filter, the last record comes seconds before the end of the load."""
        keeps = in_redis(sums=True, defect="keeps-records", types=["PROCESS_INSTANCE"])
        target = keeps | {"command": COMMAND}
        self.is_not_tested("long-outage", target, "heap", "--max-backlog", 200)

    @pytest.mark.costly
    def test_a_projection_must_stop_accepting_to_pass_the_larger_flood(self):
        keeps = {"sums": True, "defect": "keeps-records"}
        self.passes("long-outage", in_redis(**keeps, batch=400), "--max-backlog", 200)
        self.passes("long-outage", in_redis(**keeps, pause=1), "--max-backlog", 200)
        self.is_not_tested("long-outage", in_redis(**keeps), "heap", "--max-backlog", 100)

    @pytest.mark.costly
    def test_the_quick_card_tells_sums_from_dropped_records(self):
        self.passes("long-outage", in_redis(sums=True), *SMALL_FLOOD)
        self.fails("long-outage", in_redis(sums=True, defect="drops"), "sink-state", *SMALL_FLOOD)
