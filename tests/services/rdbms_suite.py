"""The rdbms exporter, history cleanup and restores from a range of backups."""

import json
import unittest

import commands
import pytest

pytestmark = pytest.mark.no_extra_runs

SMALL = {"brokers": 1, "partitions": 1, "replicationFactor": 1, "logSegmentSize": "64KiB"}
CONTINUOUS = {"backup": {"store": "simulated", "continuous": True, "every": "10s"}}
POLLED = {"asyncReplication": {"enabled": True}}
INSTANCES = "historyCleanupProcessInstanceBatchSize"
CALL = """<definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL" targetNamespace="urn:x"
xmlns:zeebe="http://camunda.org/schema/zeebe/1.0"><process id="root" isExecutable="true">
<startEvent id="s"/><callActivity id="c"><extensionElements><zeebe:calledElement processId="child"/>
</extensionElements></callActivity><intermediateCatchEvent id="t"><timerEventDefinition>
<timeDuration>PT40S</timeDuration></timerEventDefinition></intermediateCatchEvent>
<sequenceFlow id="a" sourceRef="s" targetRef="c"/><sequenceFlow id="b" sourceRef="c" targetRef="t"/>
</process></definitions>"""


def load(rate="2/s", until="40s", **more):
    return [{"process": "one-task", "rate": rate, "until": until, **more}]


def step(seconds, action, **more):
    return {"at": f"{seconds}s", "do": action, **more}


def delayed(delay):
    return {"asyncReplication": {"enabled": True, "type": "DELAY", "delay": delay}}


def figure(run, name):
    return run["counters"]["service.database." + name]


def with_rdbms(words, args=None, version="8.10", cluster=None, lag="0s", **more):
    scenario = {
        "verify": "brief",
        "cluster": {**SMALL, "version": version, **(cluster or {})},
        "workload": load(),
        "services": [{"id": "database", "type": "database", "replicationLag": lag}],
        "exporters": [{"id": "db", "type": "rdbms", "args": args or {}}],
        **more,
    }
    path = commands.write_scenario(scenario, "case.yaml")
    return commands.waggle(*words.split(), path, code=None)


def play(*given, **more):
    done = with_rdbms("run --seed 1 -j 1 --shrink off --format json", *given, **more)
    assert done.stdout, done.stderr
    return json.loads(done.stdout)["runs"][0]


def passes(*given, **more):
    run = play(*given, **more)
    assert run["verdict"] == "passed", run.get("error") or run["violations"]
    return run


def violations(run):
    return {(each["invariant"], each["blame"]) for each in run["violations"]}


class Flushes(unittest.TestCase):
    def test_the_queue_size_limits_a_transaction(self):
        for key in "queueSize", "max-queue-size":
            run = passes({key: 100, "flushInterval": "PT4M"})
            self.assertEqual(figure(run, "commits"), figure(run, "records") // 100 + 1)

    @pytest.mark.slow
    def test_the_interval_limits_a_transaction(self):
        run = passes({"flushInterval": "2s"}, workload=load("10/s", "20s"))
        longer = passes({"flushInterval": "2s"}, workload=load("10/s", "40s"))
        self.assertAlmostEqual(figure(longer, "commits") - figure(run, "commits"), 10, delta=1)

    @pytest.mark.slow
    def test_the_memory_limits_a_transaction(self):
        args = {"flushInterval": "4m", "queueSize": 100000}
        large = {"workload": load(variables="64KiB"), "cluster": {"logSegmentSize": "1MiB"}}
        self.assertEqual(figure(passes(args, **large), "commits"), 1)
        self.assertGreater(figure(passes({**args, "queueMemoryLimit": 1}, **large), "commits"), 4)

    def test_a_commit_whose_response_is_lost_is_applied_once(self):
        loss = {"at": "9s", "for": "5s", "fault": "service.answerLoss", "probability": "100%"}
        for version in "8.9", "8.10":
            run = passes(version=version, faults=[{**loss, "times": 1}])
            self.assertEqual((figure(run, "conflicts"), figure(run, "storedTwice")), (1, 0))


class Replicas(unittest.TestCase):
    def fail_over(self, args, version, compacts=True):
        faults = [{"at": "32s", "for": "1s", "fault": "service.restart"}]
        steps = [step(30, "takeSnapshot")] if compacts else []
        run = play(args, version, lag="20s", faults=faults, steps=steps, workload=load("8/s"))
        return violations(run)

    @pytest.mark.slow
    def test_waiting_for_replicas_prevents_a_loss(self):
        for args, version in (POLLED, "8.9"), (POLLED, "8.10"), (delayed("21s"), "8.9"):
            self.assertEqual(self.fail_over(args, version), set())

    @pytest.mark.slow
    def test_a_short_delay_does_not(self):
        self.assertEqual(self.fail_over(delayed("2s"), "8.10"), {("sink-loss", "sink")})

    @pytest.mark.slow
    def test_a_replay_needs_the_log(self):
        for version in "8.9", "8.10":
            self.assertEqual(self.fail_over({}, version, compacts=False), set())
            self.assertEqual(self.fail_over({}, version), {("sink-loss", "sink")})

    def test_the_run_waits_for_a_long_delay(self):
        self.assertGreater(passes(delayed("1h"))["sim_ns"], 3600e9)


class Cleanup(unittest.TestCase):
    def test_empty_runs_double_the_interval_up_to_an_hour(self):
        run = passes(workload=[], duration="185m")  # after 1, 3, 7, 15, 31, 63, 123 and 183 min
        self.assertEqual((figure(run, "cleanups"), figure(run, "deletedRows")), (8, 0))

    def test_full_runs_halve_the_interval(self):
        history = {"defaultHistoryTTL": "5m", INSTANCES: 10}
        run = passes({"history": history}, duration="11m")  # after 1, 3; then 7, 9, 10 and 11 min
        self.assertEqual((figure(run, "cleanups"), figure(run, "deletedRows")), (6, 4 * 10 * 7))

    def test_runs_below_half_a_batch_double_the_interval(self):
        for batch, cleanups in ((500, 2), (20, 4)):  # 12 instances expire in a minute
            args = {"history": {"defaultHistoryTTL": "1s", INSTANCES: batch}}
            burst = {"process": "one-task", "burst": {"size": 2, "every": "10s"}, "until": "250s"}
            self.assertEqual(figure(passes(args, workload=[burst]), "cleanups"), cleanups)

    @pytest.mark.slow
    def test_instances_stay_while_a_table_reaches_its_limit(self):
        """Ten instances have 30 elements, 20 sequence flows and 10 jobs."""
        for rows, deleted in ((15, 15 + 15 + 10), (30, 60), (31, 70)):
            history = {"defaultHistoryTTL": "1s", INSTANCES: 10, "historyCleanupBatchSize": rows}
            run = passes({"history": history}, duration="70s")
            self.assertEqual((figure(run, "cleanups"), figure(run, "deletedRows")), (1, deleted))

    def test_a_called_instance_expires_with_its_root(self):
        """The clocks skip most of the timer, so on its own it expires 65 s into a run of 90 s."""
        commands.write("call.bpmn", CALL)
        pace = {"minHistoryCleanupInterval": "1s", "maxHistoryCleanupInterval": "1s"}
        keys = {
            "args": {"history": {"defaultHistoryTTL": "100s", **pace}},
            "processes": [{"bpmn": "call.bpmn", "process": "root"}],
            "workload": [{"process": "root", "rate": "5/s", "until": "2s"}],
        }
        early, late = (passes(duration=duration, **keys) for duration in ("50s", "2m"))
        self.assertEqual(figure(early, "deletedRows"), 0)
        rows = 12  # of the root and of the stand-in for the called process
        self.assertGreaterEqual(
            figure(late, "deletedRows"), rows * late["counters"]["client.instancesCreated"]
        )

    @pytest.mark.slow
    @pytest.mark.details
    def test_the_verdict_says_where_the_sources_disagree(self):
        for history, words in (
            ({}, r"may not keep up: .* 8.33/s by Camunda's documentation, but 200/s by"),
            ({"minHistoryCleanupInterval": "5s"}, r"db keeps up: .* limit is 100/s\n"),
            ({INSTANCES: 20}, f"cannot keep up: .* raise `history.{INSTANCES}`"),
            (
                {"historyCleanupBatchSize": 50},
                "cannot keep up: .* `history.historyCleanupBatchSize",
            ),
        ):
            done = with_rdbms("run --seed 1", {"history": history}, workload=load("12/s", "15s"))
            self.assertRegex(done.stdout, words)

    def test_only_definitions_and_identities_remain(self):
        args = {"history": {"defaultHistoryTTL": "1s", "maxHistoryCleanupInterval": "1m"}}
        few, many = (passes(args, duration="3m", workload=load(rate)) for rate in ("1/s", "4/s"))
        self.assertGreater(figure(many, "deletedRows"), 2 * figure(few, "deletedRows"))
        self.assertAlmostEqual(figure(few, "rows"), figure(many, "rows"), delta=7)


class Ranges(unittest.TestCase):
    """Backup N is taken at N * 10 s."""

    def restore(self, dump=25, before=(), check=passes, exporter="rdbms", **keys):
        steps = [step(at, "takeSnapshot") for at in (12, 22, 32, 42)]
        steps += [step(dump, "dumpSinks"), *before]
        steps.append(step(55, "restoreBackup", **{"sinks": "dump", **keys}))
        exporters = [{"id": "db", "type": exporter}]
        return check(
            {}, "8.9", CONTINUOUS, steps=steps, exporters=exporters, workload=load(until="1m")
        )

    def says(self, words, **keys):
        self.assertIn(words, self.restore(**keys)["answers"][-1]["body"])

    @pytest.mark.slow
    def test_the_range_starts_before_the_position_in_the_database(self):
        self.says("from backups 2 to 5")
        self.says("from backups 3 to 5", dump=35)

    @pytest.mark.slow
    def test_times_choose_the_range(self):
        self.says("from backups 2 to 3", to="34s")
        self.says("from backups 2 to 4", to="36s")
        self.says("from backups 1 to 4", to="40s", **{"from": "15s"})
        self.says("from backups 1 to 5", exporter="recorder", **{"from": "15s"})

    @pytest.mark.slow
    def test_a_restore_to_another_time_than_requested_is_reported(self):
        for to, words in (
            ("34s", r"0:34 is backup 3, .* (4|3\.9).* s earlier"),
            ("37s", r"0:37 is backup 4, .* 3.* s later"),
        ):
            (issue,) = self.restore(to=to)["step_issues"]
            self.assertEqual(issue["outcome"], "approximated")
            self.assertRegex(issue["message"], words)
        self.assertFalse(self.restore(to="40s").get("step_issues"))

    def test_an_approximated_restore_also_reports_its_delay(self):
        (issue,) = self.restore(to="34s", waitFor="processing.paused")["step_issues"]
        self.assertEqual(issue["outcome"], "approximated")
        self.assertRegex(issue["message"], "also delayed by")

    @pytest.mark.slow
    def test_rejections(self):
        self.says("is ahead of backup 2", to="21s")
        self.says("is ahead of backup 5", sinks="keep")
        self.says("has no position for partition 1", dump=0)
        self.says("no backup of partition 1 precedes", dump=5)
        self.says("was taken after `from`", **{"from": "5s"})
        self.says("was taken before `to`", to="54s", **{"from": "15s"})
        self.says("`from` is in the future", **{"from": "1h"})
        self.says("have a gap: backup 3 ends", before=[step(52, "deleteBackup", backup=4)])

    def test_a_backup_id_ignores_the_position_and_can_lose_records(self):
        run = self.restore(check=play, sinks="keep", backup=2)
        self.assertEqual(violations(run), {("safe-operations", "configuration")})


class Mistakes(unittest.TestCase):
    def rejected(self, words, *given, **more):
        done = with_rdbms("check", *given, **more)
        self.assertEqual(done.returncode, 2, words)
        self.assertRegex(done.stderr, r"case.yaml:\d+.*" + words)

    def test_exporters(self):
        other = {"id": "e", "type": "recorder", "sink": {"service": "database"}}
        table = [{"id": "database", "type": "table"}]
        self.rejected("needs a delay", {"asyncReplication": {"enabled": True, "type": "DELAY"}})
        self.rejected("give only one", {"queueSize": 1, "maxQueueSize": 2})
        self.rejected("only the `rdbms` exporter", exporters=[other])
        self.rejected("cannot write to", exporters=[{**other, "type": "rdbms"}], services=table)

    def test_a_version_without_this_exporter_gets_a_warning(self):
        self.assertRegex(with_rdbms("check", version="8.8").stderr, "warning.*before 8.9")
        self.assertEqual(with_rdbms("check", version="8.9").stderr, "")

    def test_steps(self):
        for words, wrong in (
            ("excludes", step(9, "restoreBackup", to="5s", backup=1)),
            ("earlier", step(9, "restoreBackup", to="5s", **{"from": "6s"})),
            ("only `restoreBackup`", step(9, "takeBackup", to="5s")),
        ):
            self.rejected(words, cluster=CONTINUOUS, steps=[wrong])
        plain = {"backup": {"store": "simulated"}}
        self.rejected("continuous", cluster=plain, steps=[step(9, "restoreBackup", to="5s")])
