"""The order in queues, empty messages, growing retries, and lost responses to the last commits."""

import unittest

import cases
import commands
import pytest
import table_targets as targets

LOAD = {
    "cluster": {"brokers": 1, "replicationFactor": 1, "partitions": 2},
    "workload": [{"process": "one-task", "rate": "2/s", "until": "4s", "variables": "16B"}],
    "verify": "brief",
}
OUTAGE = [{"at": "1500ms", "fault": "sink.down", "for": "12s"}]
ERRORS = [{"at": "1500ms", "fault": "service.error", "for": "30s"}]


def topic(defect, **sink):
    keys = targets.scenario("topic", defect) | LOAD
    keys["exporters"][0]["sink"] |= sink
    return keys


def redis(defect, command="XADD", order="withoutFaults", **args):
    sink = {"database": f"redis://{targets.sink_servers.redis().address}", "order": order}
    args |= {"host": "${sink.host}", "port": "${sink.port}", "command": command, "defect": defect}
    args["valueTypes"] = ["JOB", "VARIABLE"]
    keys = targets.program(targets.HERE / "to_queue.py", sink=sink, **args)
    keys["exporters"][0]["id"] = "mine"
    load = LOAD | {"workload": [LOAD["workload"][0] | {"rate": "8/s"}]}
    return keys | load


class Runs(unittest.TestCase):
    def result(self, code, keys):
        return commands.run_result(commands.write_scenario(keys), "--repeat", 0, code=code)

    def passes(self, keys):
        """Returns the number of records that are out of order."""
        counters = self.result(0, keys)["counters"]
        self.assertGreater(counters["queue.mine.records"], 50)
        return counters["queue.mine.outOfOrder"]

    def fails(self, keys, reason, message):
        first = self.result(1, keys)["violations"][0]
        self.assertEqual(first["reason"], reason, first)
        self.assertRegex(first["message"], message)


class SimulatedTopic(Runs):
    @pytest.mark.slow
    def test_a_reversed_batch_fails(self):
        self.fails(topic("sends-newest-first"), "out-of-order", r"in `it`, position \d+ of")

    @pytest.mark.slow
    def test_after_a_fault_the_order_is_a_figure_with_a_limit(self):
        keys = topic("sends-newest-first") | {"faults": ERRORS}
        self.assertGreater(self.passes(keys), 50)
        keys["expect"] = [{"that": "figure", "name": "outOfOrder", "max": 0}]
        self.assertIn(
            "out of order",
            commands.waggle("run", commands.write_scenario(keys), "--seed", 1, code=1).stdout,
        )
        strict = topic("sends-newest-first", order="strict") | {"faults": ERRORS}
        self.fails(strict, "out-of-order", "follows position")

    @pytest.mark.slow
    def test_the_card_has_an_option_for_the_order(self):
        words = [
            "test",
            commands.write_scenario(topic("sends-newest-first")),
            "--only",
            "quiet-log",
        ]
        done = commands.waggle(*words, "--order", "any")
        self.assertRegex(done.stdout, r"order +up to \d+ records out of order in one run")
        commands.waggle(*words, "--order", "sometimes", code=2)

    @pytest.mark.slow
    def test_a_retry_must_not_grow(self):
        keys = topic("keeps-body-after-failure") | {"faults": ERRORS}
        self.fails(keys, "retry-grows", "grew in 6 retries")


@pytest.mark.slow
class Redis(Runs):
    def test_streams_and_both_ends_of_a_list_have_an_order(self):
        for command in ("XADD", "RPUSH", "LPUSH") if cases.CAMPAIGN else ("LPUSH",):
            with self.subTest(command):
                if cases.CAMPAIGN:  # the next test has a list in the right order
                    self.assertEqual(self.passes(redis("none", command)), 0)
                self.fails(redis("sends-newest-first", command), "out-of-order", "in `events`")

    def test_copies_are_in_order_but_a_reversed_retry_is_not(self):
        kill = [{"at": "3s", "fault": "broker.kill", "target": "all", "for": "1s"}]
        self.assertEqual(self.passes(redis("none", "LPUSH", "strict") | {"faults": kill}), 0)
        self.assertGreater(self.passes(redis("retries-newest-first") | {"faults": OUTAGE}), 0)

    def test_an_empty_message_is_no_filter(self):
        examples = {"empty-envelope": '"data": {}', "empty-message": "record= "}
        for defect in examples if cases.CAMPAIGN else ["empty-envelope"]:
            self.fails(redis(defect), "empty-messages", f"{examples[defect]}.* type VARIABLE")
        self.fails(redis("all-empty", "RPUSH"), "empty-messages", "such as")

    def test_random_ids_do_not_hide_that_all_messages_are_empty(self):
        self.passes(redis("none", ids=True))
        self.fails(redis("all-empty", ids=True), "empty-messages", "such as")

    def test_empty_heartbeats_pass(self):
        kill = [{"at": "3s", "fault": "broker.kill", "target": "all", "for": "1s"}]
        for faults in ([], kill, OUTAGE) if cases.CAMPAIGN else (kill,):
            self.passes(redis("none", heartbeats=True) | {"faults": faults})

    def test_an_empty_signal_for_each_batch_passes_beside_a_filter(self):
        self.passes(redis("none", "RPUSH", signals=True))

    def test_copies_must_not_pile_up_during_an_outage(self):
        keys = redis("keeps-body-after-failure") | {"faults": OUTAGE}
        self.fails(keys, "retry-grows", r"has \d+ copies of position")


@pytest.mark.slow
class LastCommits(Runs):
    def mark(self, code, defect, *words, **load):
        keys = targets.scenario("redis", defect) | load
        keys["exporters"][0]["args"]["valueTypes"] = ["JOB"]
        del keys["exporters"][0]["sink"]["state"]  # it would need a reference run for each point
        words = ["--quick", "--only", "each-lost-response", "--shrink", "off", "-j1", *words]
        card = commands.report("test", commands.write_scenario(keys), *words, code=code)
        return card["situations"][-1]

    @pytest.mark.costly
    def test_a_timer_must_recover_without_a_further_record(self):
        self.assertEqual(self.mark(0, "none")["verdict"], "passed")
        mark = self.mark(1, "retry-waits-for-record")
        self.assertIn("liveness (blame: plugin)", mark["happened"])
        self.assertEqual([hit["call"] for hit in mark["fault_hits"]], ["timer"])

    @pytest.mark.costly
    def test_they_are_tried_with_the_users_own_processes(self):
        load = {
            "processes": [{"id": "order", "steps": [{"task": "pack"}]}],
            "workload": [{"process": "order", "rate": "1/s", "until": "5s"}],
        }
        self.mark(0, "none", "--workload", "own", "--require-complete", **load)

    @pytest.mark.costly
    def test_an_instance_must_acknowledge_what_its_predecessor_stored_in_close(self):
        mark = self.mark(1, "ignores-stored-records")
        self.assertIn("liveness (blame: plugin)", mark["happened"])
