"""The card follows an exporter's flushes and filter, and checks what grows during an outage."""

import json
import shlex
import sys

from python_targets import sink_servers

from bench import ROOT, Bench, cases, full_tier

COMMAND = [sys.executable, "-BS", str(ROOT / "tests/kit/time/timed_program.py")]
HOOKED = [sys.executable, "-B", COMMAND[-1]]
FILE = "${run.folder}/records"


def in_files(**args):
    sink = {"contents": f'cat "{FILE}" 2>/dev/null || true'}
    return {"command": COMMAND, "args": {"file": FILE, **args}, "sink": sink}


def in_redis(**args):
    server = sink_servers.redis()
    shows = {"state": "HGETALL sums"} if args.get("sums") else {"contents": "SMEMBERS records"}
    commands = shows | {"clear": "FLUSHALL"}
    sink = {key: f"{shlex.join(server.client)} {words}" for key, words in commands.items()}
    args |= {"host": "${sink.host}", "port": "${sink.port}"}
    return {"command": HOOKED, "args": args, "sink": sink | {"proxy": server.address}}


def in_service(**args):
    return {"command": HOOKED, "args": {"url": "${sink.url}", **args}, "sink": {"service": "it"}}


class Card(Bench):
    def words(self, names, target):
        more = "services: [{ id: it, type: topic }]" if "service" in target["sink"] else ""
        path = self.scenario(json.dumps({"type": "stdio", **target})[1:-1], more)
        return ["plugin", "test", path, "--only", names, "--quick", "--shrink", "off", "--out", "o"]

    def passes(self, names, target, *more):
        for mark in self.json(0, *self.words(names, target), *more)["situations"]:
            self.assertEqual(mark["verdict"], "passed", f"{mark['name']}: {mark['happened']}")

    def fails(self, name, target, message, *more):
        marks = self.json(1, *self.words(name, target), *more)["situations"]
        mark = next(one for one in marks if one["name"] == name)
        self.assertRegex(f"{mark['invariant']} {mark['happened']}", message)

    def replays(self, name, code):
        """Without the exporter, from a recording of the case's scenario."""
        words = [f"o/{name}.yaml", "--seed", 1]
        first = self.json(code, "run", *words, "--repeat", 0, "--out", "again")["runs"][0]
        (recording,) = self.folder.glob(f"again/**/{name}/1/answers*")
        second = self.json(code, "replay", *words, "--answers", recording)
        self.assertEqual(second.get("runs", [second])[0]["violations"], first["violations"])


class RareFlushes(Card):
    def test_a_run_waits_for_a_timer_of_up_to_an_hour(self):
        self.passes("steady", in_files(seconds=3600))

    @full_tier
    def test_a_run_waits_for_a_batch_to_become_old_enough(self):
        self.passes("steady,sink-down", in_files(seconds=5, age=180))

    @full_tier
    def test_a_longer_timer_or_back_off_is_a_stall(self):
        self.fails("steady", in_files(seconds=7200), "never acknowledges")
        self.fails("sink-down-for-long", in_files(defect="endless-back-off"), "did not converge")

    @full_tier
    def test_faults_meet_the_flushes(self):
        names = "sink-down,power-loss,close-with-sink-down,sink-down-for-long,each-file-error"
        self.passes(names, in_files(seconds=300))
        self.fails("power-loss", in_files(seconds=300, defect="unsynced"), "ack-soundness")

    @full_tier
    def test_the_headline_says_if_no_fault_hit_a_write(self):
        for types, has_missed in ((["PROCESS"], True), (["JOB"], False)):
            done = self.waggle(0, *self.words("steady,sink-down", in_files(types=types)))
            self.assertEqual("no fault hit a write" in done.stdout, has_missed, done.stdout)


class Filters(Card):
    def test_a_task_list_gets_user_tasks(self):
        self.passes("steady,sink-down", in_files(types=["USER_TASK"]))

    @full_tier
    def test_other_records_that_the_usual_load_lacks(self):
        for types in (["PROCESS", "USER_TASK"], ["MESSAGE"], ["SIGNAL"]):
            with self.subTest(types):
                self.passes("steady,sink-down", in_files(types=types))
        self.fails("power-loss", in_files(types=["USER_TASK"], defect="unsynced"), "ack-soundness")


@full_tier
class Outages(Card):
    def test_a_library_sees_ten_minutes(self):
        for sink in (in_redis, in_service):
            with self.subTest(sink.__name__):
                self.passes("sink-down-for-long", sink(patience=700))
                self.fails("sink-down-for-long", sink(patience=500), "did not converge")

    def test_without_clock_jumps_the_case_is_not_tested(self):
        self.environment["WAGGLE_CLOCK_JUMPS"] = "off"
        (mark,) = self.json(4, *self.words("sink-down-for-long", in_redis()))["situations"]
        self.assertIn("cannot move the clocks", mark["happened"])

    def test_retries_may_loop_but_not_recurse(self):
        for sink in (in_redis, in_service):
            with self.subTest(sink.__name__):
                self.passes("sink-down-for-long", sink(pause=1))
                self.fails("sink-down-for-long", sink(pause=1, defect="recursive"), "recursively")
                self.replays("sink-down-for-long", 1)

    def test_copies_are_found_although_the_server_merges_them(self):
        self.passes("many-retries", in_redis(batch=100))
        self.passes("many-retries", in_redis(batch=100, stamps=True))
        self.fails("many-retries", in_redis(batch=100, defect="adds-again"), "a copy of a record")
        self.replays("many-retries", 1)

    def test_sums_need_no_limit_but_buffers_do(self):
        self.passes("long-outage", in_redis(sums=True))
        keeps = in_redis(sums=True, defect="keeps-records")
        self.fails("long-outage", keeps, "still accepts more", "--max-backlog", 1200)

    def test_the_whole_card_tells_sums_from_dropped_records(self):
        words = self.words("long-outage", in_redis(sums=True, defect="drops"))
        words.remove("--quick")
        self.assertEqual(self.json(1, *words)["situations"][0]["invariant"], "sink-state")


if __name__ == "__main__":
    cases.main()
