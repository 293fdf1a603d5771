"""Verdicts where a check could be suspended, repeated or blamed on the wrong party."""

import json
import shutil
import unittest
from pathlib import Path

import pytest
import small_cluster
from built import ROOT
from commands import run_result, waggle, write, write_scenario
from operations_suite import HOST

# Appends "partition position" to a file and never syncs it. With `ignore` it drops a record whose
# position is in the file; with `purge` it first deletes the rows from that position on. Further
# arguments are the value types that it accepts.
EXPORTER = """
import os
mode, path = sys.argv[1], os.environ["WAGGLE_RUN_FOLDER"] + "/rows"
rows, first = [], True
def respond(call):
    global rows, first
    actions = []
    if call["do"] == "configure" and sys.argv[2:]:
        actions = [{"do": "filter", "recordTypes": ["EVENT"], "valueTypes": sys.argv[2:]}]
    if call["do"] == "open":
        rows, first = open(path).readlines() if os.path.exists(path) else [], True
    if call["do"] == "export":
        position = call["record"]["position"]
        if mode == "purge" and first:
            with open(path, "w") as file:
                file.writelines(row for row in rows if int(row.split()[1]) < position)
        if mode != "ignore" or f"1 {position}\\n" not in rows:
            with open(path, "a") as file:
                file.write(f"1 {position}\\n")
        actions, first = [{"do": "ack", "position": position}], False
    return actions
host.serve_calls(respond)
"""
CONTENTS = 'cat "${run.folder}/rows" 2>/dev/null || true'
BACKUPS = "cluster: { backup: { store: simulated } }\n"


def load(until, rate="1/s", more=""):
    return f"workload: [{{ process: one-task, rate: {rate}, until: {until}, trickle: 4s{more} }}]\n"


def restore(backup_at, restore_at):
    return (
        f"steps: [{{ at: {backup_at}, do: takeBackup, backup: 1 }},"
        f" {{ at: {restore_at}, do: restoreBackup, backup: 1 }}]\n"
    )


def failures(run):
    """Invariant and blame of each violation that fails the run."""
    counted = [v for v in run["violations"] if not v["expected"] and not v.get("tolerated")]
    return {(v["invariant"], v["blame"]) for v in counted}


def not_checked(run):
    return {entry["check"]: entry["count"] for entry in run.get("not_checked", [])}


class Verdicts(unittest.TestCase):
    def setUp(self):
        write("store.py", HOST + EXPORTER)

    def run_file(self, path):
        shutil.rmtree("out", ignore_errors=True)
        return run_result(path, "--shrink", "off", "--out", "out", code=(0, 1, 4))

    def play(self, body):
        return self.run_file(write_scenario(body, "case.yaml"))


class SlowCalls(Verdicts):
    def flush_of(self, latency, cluster=""):
        return self.play(
            cluster
            + load("20s")
            + "exporters: [{ id: one, type: recorder }, { id: two, type: recorder }]\n"
            + f"faults: [{{ at: 10s, fault: sink.slow, latency: {latency}, for: 1s }}]\n"
        )

    def test_a_call_of_90_seconds_passes(self):
        self.assertEqual(failures(self.flush_of("90s")), set())

    def test_partitions_that_wait_for_its_thread_pass(self):
        cluster = "cluster: { brokers: 1, replicationFactor: 1, partitions: 4 }\n"
        self.assertEqual(failures(self.flush_of("90s", cluster)), set())

    def test_snapshots_may_wait_for_it(self):
        cluster = "cluster: { snapshotPeriod: 1m, logSegmentSize: 64KiB }\n"
        self.assertEqual(failures(self.flush_of("3m", cluster)), set())

    def test_a_call_that_outlasts_the_run_is_blamed_on_the_configuration(self):
        self.assertEqual(
            failures(self.flush_of("10m", "verify: brief\n")),
            {("liveness", "configuration"), ("export-at-least-once", "configuration")},
        )


class DisabledAndRestored(Verdicts):
    """Record 900 is committed during a pause before the backup, and exported after the restore."""

    BEFORE_BACKUP = ((2, "disable"), (4, "enable"))
    AFTER_BACKUP = ((28, "disable"), (36, "enable"))
    UNTIL_RESTORE = ((28, "disable"),)
    ACROSS_BACKUP = ((20, "disable"), (30, "enable"))
    LOSES = "type: faulty, args: { mode: loses, from: 39s, position: 900 }"

    def restored(self, changes, exporter, more=()):
        steps = [(at, f"{change}Exporter, exporter: x") for at, change in changes]
        steps += [(15, "pauseExporting"), (25, "takeBackup, backup: 1"), (40, "restoreBackup")]
        return self.play(
            "verify: brief\ncluster: { brokers: 1, replicationFactor: 1, logSegmentSize: 64KiB,"
            " backup: { store: simulated } }\n"
            "workload: [{ process: one-task, rate: 1/s, until: 38s }]\n"
            f"exporters: [{{ id: x, {exporter} }}]\nsteps:\n"
            + "".join(f"  - {{ at: {at}s, do: {do} }}\n" for at, do in sorted([*steps, *more]))
        )

    def expect_loss(self, run):
        self.assertIn(("ack-soundness", "plugin"), failures(run))
        self.assertIn(("export-at-least-once", "plugin"), failures(run))
        self.assertIn("record 900 ", " ".join(v["message"] for v in run["violations"]))

    @pytest.mark.slow
    def test_a_record_of_the_backup_that_is_lost_is_reported(self):
        for changes in (
            self.BEFORE_BACKUP,
            self.AFTER_BACKUP,
            self.UNTIL_RESTORE,
            self.ACROSS_BACKUP,
        ):
            with self.subTest(changes):
                self.expect_loss(self.restored(changes, self.LOSES))
                self.assertEqual(failures(self.restored(changes, "type: recorder")), set())

    def test_also_if_the_discarded_log_was_compacted_while_it_was_disabled(self):
        self.expect_loss(self.restored(self.UNTIL_RESTORE, self.LOSES, [(33, "takeSnapshot")]))

    def test_records_that_the_backup_lacks_are_not_expected(self):
        run = self.restored(self.ACROSS_BACKUP, self.LOSES, [(23, "takeSnapshot")])
        self.assertEqual(failures(run), set())
        self.assertGreater(run["figures"]["missed"], 0)


class ShippedScenarios(Verdicts):
    @pytest.mark.slow
    def test_fsync_errors_loses_data_even_if_the_first_failed_sync_stores_it(self):
        path = ROOT / "scenarios" / "fsync-errors.yaml"
        said = waggle("run", path, "--seed", "3953929393394728", "--shrink", "off").stdout
        self.assertIn("1 passed, 0 failed", said)


class ChecksResume(Verdicts):
    def records(self, quirks, faults, more=""):
        return self.play(
            BACKUPS
            + load("40s", "2/s")
            + "exporters: [{ id: records, type: elasticsearch,"
            + f" args: {{ bulk: {{ size: 20 }}, quirks: [{quirks}] }} }}]\n"
            + f"faults: [{faults}]\n{more}"
        )

    def check_sequences(self, faults, more=""):
        """Returns the run of the correct exporter."""
        defect = self.records("counter-after-flush", faults, more)
        self.assertIn(("record-sequence", "plugin"), failures(defect))
        correct = self.records("", faults, more)
        self.assertEqual(failures(correct), set())
        return correct

    def errors(self, at):
        return f"{{ at: {at}, fault: service.error, probability: 50%, for: 12s }}"

    def disable(self, at):
        return f"{{ at: {at}, fault: exporter.disable, exporter: records, for: 2s }}"

    @pytest.mark.slow
    def test_sequences_after_enabling(self):
        self.check_sequences(f"{self.disable('5s')}, {self.errors('25s')}")

    @pytest.mark.slow
    def test_sequences_before_disabling(self):
        faults = f"{self.errors('2s')}, {self.disable('35s')}"
        neighbour = "{ id: other, type: recorder }"  # so that it does not export the log again
        for quirks, expected in (("counter-after-flush", True), ("", False)):
            run = self.play(
                load("40s", "2/s")
                + f"exporters: [{neighbour}, {{ id: records, type: elasticsearch,"
                + f" args: {{ bulk: {{ size: 20 }}, quirks: [{quirks}] }} }}]\nfaults: [{faults}]\n"
            )
            self.assertEqual(("record-sequence", "plugin") in failures(run), expected)
        self.assertIn("record-sequence", not_checked(run))

    @pytest.mark.slow
    def test_sequences_after_a_restore(self):
        correct = self.check_sequences(self.errors("25s"), restore("5s", "10s"))
        self.assertEqual(not_checked(correct), {})

    def test_sequences_after_enabling_twice(self):
        self.check_sequences(f"{self.disable('5s')}, {self.disable('15s')}, {self.errors('25s')}")

    @pytest.mark.slow
    def test_sequences_after_two_restores(self):
        again = ", { at: 20s, do: restoreBackup, backup: 1 }]\n"
        self.check_sequences(self.errors("28s"), restore("5s", "10s").replace("]\n", again))

    def check_instances(self, more, compared):
        run = self.play(
            BACKUPS
            + load("40s")
            + "services: [{ id: es, type: search }]\n"
            + "exporters: [{ id: records, type: camunda, sink: { service: es } }]\n"
            + "expect: [{ that: service, service: es,"
            + f" figure: comparedWithLog, min: {compared} }}]\n"
            + more
        )
        self.assertEqual(failures(run), set())
        self.assertIn("operator-view", not_checked(run))

    def test_instances_after_enabling(self):
        self.check_instances(f"faults: [{self.disable('5s')}]\n", 20)

    def test_instances_after_a_restore(self):
        self.check_instances(restore("5s", "25s"), 15)

    def test_an_exceeded_budget_is_named(self):
        keys = "exporters: [{ id: one, type: recorder }]\nbudget: exceed\n"
        fault = "faults: [{ at: 1s, fault: broker.powerLoss, target: { broker: 0 }, for: 1s }]\n"
        run = self.play(load("2s") + keys + fault)
        self.assertLessEqual({"committed-durable", "export-at-least-once"}, set(not_checked(run)))


class ExternalStorage(Verdicts):
    def restored(self, mode):
        return self.play(
            BACKUPS
            + load("20s")
            + f"exporters: [{{ id: mine, type: stdio, command: [python3, store.py, {mode}],"
            + f" sink: {{ contents: '{CONTENTS}' }} }}]\n"
            + restore("5s", "15s")
            + "verify: sparse\n"
        )

    @pytest.mark.slow
    def test_reused_positions_are_named_if_no_row_was_added(self):
        self.assertGreater(not_checked(self.restored("ignore")).get("ack-soundness", 0), 100)

    @pytest.mark.slow
    def test_reused_positions_are_checked_if_rows_were_added(self):
        run = self.restored("append")
        self.assertEqual((failures(run), not_checked(run)), (set(), {}))
        row = run["duplicates"][0]
        self.assertEqual(row["stored_again"], row["count"])

    @pytest.mark.slow
    def test_discarded_rows_may_be_deleted(self):
        self.assertEqual(failures(self.restored("purge")), set())

    def card(self, mode, *options, only="power-loss,re-delivery"):
        options += ("--only", only, "--shrink", "off", "-j", "1")
        program = ("python3", "store.py", mode, "JOB")
        text = waggle("test", *options, "--", *program, code=(0, 1, 4)).stdout
        cases = [line for line in text.splitlines() if line[:1].strip() and line[11:].strip()]
        return {line[11:].split()[0].rstrip(":"): line for line in reversed(cases)}

    @pytest.mark.slow
    @pytest.mark.details
    def test_plugin_test_claims_only_what_it_saw(self):
        card = self.card("append", "--contents", CONTENTS)
        self.assertRegex(card["power-loss"], "^FAILED")  # it never syncs
        self.assertRegex(card["re-delivery"], r"^not tested.* \d+ records were stored twice")
        card = self.card("append")
        self.assertRegex(card["power-loss"], "^not tested")
        self.assertRegex(card["re-delivery"], "^not tested")
        for mode, verdict in ("append", "^FAILED"), ("ignore", "^passed"):
            card = self.card(mode, "--state", CONTENTS, only="re-delivery")
            self.assertRegex(card["re-delivery"], verdict)


class Repeats(Verdicts):
    QUIRK = "cluster: { quirks: [hard-after-soft-pause-freezes] }\n"
    STEPS = (
        "steps: [{ at: 5s, do: softPauseExporting }, { at: 10s, do: pauseExporting },"
        " { at: 15s, do: resumeExporting }]\n"
    )

    @pytest.mark.slow
    def test_scenarios_of_the_first_release_pass(self):
        for name in ("last-ack-wins", "hard-after-soft-pause-freezes"):
            text = (ROOT / "tests" / "inputs" / "first-release" / f"{name}.yaml").read_text()
            run = self.run_file(write("case.yaml", small_cluster.stated(text)))
            self.assertEqual(run["verdict"], "passed")
            self.assertIn("position-progress", {v["invariant"] for v in run["violations"]})

    def frozen(self, accepted):
        """The exporters whose position-progress violation fails the run."""
        exporters = "exporters: [{ id: one, type: recorder }, { id: two, type: recorder }]\n"
        run = self.play(self.QUIRK + load("30s") + exporters + self.STEPS + accepted)
        stalled = [v for v in run["violations"] if v["invariant"] == "position-progress"]
        return {v["exporter"] for v in stalled if not v.get("tolerated")}

    @pytest.mark.slow
    def test_a_repeat_for_another_exporter_fails(self):
        accepted = "tolerate: [{ invariant: pause-fidelity, exporter: one, max: 5, reason: known }]"
        self.assertEqual(self.frozen(accepted), {"two"})

    @pytest.mark.slow
    def test_an_unrelated_expectation_excuses_nothing(self):
        accepted = "expect: [{ that: violation, invariant: retention, because: known }]"
        self.assertEqual(self.frozen(accepted), {"one", "two"})


def model(elements, flows):
    arrows = "".join(
        f'<sequenceFlow id="{a}-{b}" sourceRef="{a}" targetRef="{b}"/>' for a, b in flows
    )
    return (
        '<definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL" id="d"'
        ' xmlns:zeebe="http://camunda.org/schema/zeebe/1.0" targetNamespace="urn:example">'
        '<process id="p" isExecutable="true"><startEvent id="start"/><endEvent id="end"/>'
        f"{''.join(elements)}{arrows}</process></definitions>"
    )


def task(name):
    definition = f'<extensionElements><zeebe:taskDefinition type="{name}"/></extensionElements>'
    return f'<serviceTask id="{name}">{definition}</serviceTask>'


class Workers(Verdicts):
    def completed_jobs_per_instance(self, bpmn, until="3s"):
        write("p.bpmn", bpmn)
        run = self.play(
            "cluster: { brokers: 1, replicationFactor: 1 }\nprocesses: [{ bpmn: p.bpmn }]\n"
            + load(until).replace("one-task", "p")
        )
        self.assertEqual(failures(run), set())
        return run["counters"]["client.jobsCompleted"] / run["counters"]["client.instancesCreated"]

    @pytest.mark.slow
    def test_every_job_of_a_long_chain_is_completed(self):
        for count, order in ((25, 1), (30, -1), (100, 1)):
            names = [f"t{i}" for i in range(count)]
            flows = zip(["start", *names], [*names, "end"], strict=True)
            bpmn = model([task(name) for name in names[::order]], flows)
            self.assertEqual(self.completed_jobs_per_instance(bpmn), count)

    def test_the_run_waits_for_a_crashed_worker(self):
        workers = ", workers: { count: 1, timeout: 5s, crash: 100%, restartAfter: 4m }"
        run = self.play(load("5s", more=workers))
        counters = run["counters"]
        self.assertEqual(failures(run), set())
        self.assertEqual(counters["client.jobsCompleted"], counters["client.instancesCreated"])


class MultiInstance(Verdicts):
    def items(self, collection, sequential):
        """The values of the input element, per process instance."""
        loop = (
            f'<multiInstanceLoopCharacteristics isSequential="{sequential}"><extensionElements>'
            f'<zeebe:loopCharacteristics inputCollection="={collection}" inputElement="x"/>'
            "</extensionElements></multiInstanceLoopCharacteristics>"
        )
        script = (
            '<scriptTask id="t"><extensionElements><zeebe:script resultVariable="last"'
            f' expression="=x"/></extensionElements>{loop}</scriptTask>'
        )
        write("p.bpmn", model([script], [("start", "t"), ("t", "end")]))
        run = self.play(
            "cluster: { brokers: 1, replicationFactor: 1 }\nprocesses: [{ bpmn: p.bpmn }]\n"
            + load("2s").replace("one-task", "p")
            + "exporters: [{ id: out, type: ndjson }]\n"
        )
        self.assertEqual(failures(run), set())
        found = {}
        for file in Path("out/runs").rglob("*.ndjson"):
            for value in (json.loads(line)["value"] for line in file.read_text().splitlines()):
                if value.get("name") == "x":
                    found.setdefault(value["processInstanceKey"], []).append(value["value"])
        self.assertTrue(found)
        return [[json.loads(text) for text in values] for values in found.values()]

    @pytest.mark.slow
    def test_the_collection_is_evaluated_once(self):
        for sequential in ("false", "true"):
            for items in self.items("{id: uuid(), r: for i in 1..4 return [i, id]}.r", sequential):
                self.assertEqual(items, [[i, items[0][1]] for i in range(1, 5)])

    def test_it_is_evaluated_again_when_a_variable_changes(self):
        for items in self.items("for i in 1..4 return i + get or else(last, 0)", "true"):
            self.assertEqual(items, [1, 3, 6, 10])
