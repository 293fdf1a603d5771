"""`expect`: members of JSON responses, and the figures of services."""

from pathlib import Path

from commands import said, write, write_scenario
from verdicts_suite import BACKUPS, Verdicts, load

INCOMPLETE = (
    "cluster: { partitions: 2, backup: { store: simulated, latency: 1s } }\n"
    "workload: [{ process: one-task, rate: 2/s, until: 40s }]\n"
    "faults: [{ at: 11s, fault: broker.kill, target: { leaderOf: 1 }, for: 5s }]\n"
)
COMPLETE = BACKUPS + load("10s")
STEPS = """verify: brief
exporters: [{ id: a, type: recorder }]
steps:
  - { at: 10s, do: takeBackup, backup: 1 }
  - { at: 39s, do: backupStatus, backup: 1 }
  - { at: 39s, do: exporterStatus }
  - { at: 39s, do: rebalance }
  - { at: 39s, do: dumpSinks }
  - { at: 40s, do: restoreBackup, backup: 9 }
"""


class Members(Verdicts):
    def messages(self, body, *entries):
        expect = "".join(f"  - {{ that: answer, {entry} }}\n" for entry in entries)
        run = self.play(f"{body}{STEPS}expect:\n{expect}")
        return [each["message"] for each in run["violations"]]

    def test_one_complete_partition_does_not_complete_a_backup(self):
        entry = "step: 2, status: 200, json: { state: COMPLETED }"
        self.assertEqual(self.messages(COMPLETE, entry), [])
        [message] = self.messages(INCOMPLETE, entry, """step: 2, body: '"state":"COMPLETED"'""")
        self.assertIn('`state` is "INCOMPLETE", not "COMPLETED"', message)

    def test_nested_members(self):
        entries = [
            "step: 2, json: { backupId: 1.0, details.0.partitionId: 1 }",
            "step: 2, json: { details: [{ state: COMPLETED }] }",
            "step: 2, json: { details: [] }, max: 0",
            "step: 2, json: { backupId: '1' }, max: 0",
            "step: 3, json: { 0: { exporterId: a, status: ENABLED } }",
            "step: 3, json: { '*.status': ENABLED }",
        ]
        self.assertEqual(self.messages(COMPLETE, *entries), [])
        [message] = self.messages(INCOMPLETE, "step: 2, json: { details.*.state: COMPLETED }")
        self.assertRegex(message, r"`details\.\d\.state` is")

    def test_what_cannot_be_compared_fails_even_with_a_maximum(self):
        errors = {
            "step: 2, json: { status: FAILED }": "the body has no member `status`, only backupId,",
            "step: 2, json: { details.7: a }": "`details` has no member `7`; it is a list with",
            "step: 2, json: { state.name: a }": '`state` has no member `name`; it is "COMPLETED"',
            "step: 2, status: 404, json: { state: a }": "with `json`; its responses: 200",
            "step: 4, json: { state: a }": "the body is empty",
            "step: 6, json: { state: a }": "the body is not JSON: ",
        }
        messages = self.messages(COMPLETE, *(f"{entry}, max: 0" for entry in errors))
        for message, text in zip(messages, errors.values(), strict=True):
            self.assertIn(text, message)

    def test_a_saved_scenario_keeps_its_members(self):
        entry = "step: 2, json: { details.*: { state: 'it''s \"a\"' }, backupId: [1, null] }"
        [message] = self.messages(COMPLETE, entry)
        saved = next(Path().glob("out/scenarios/**/*.yaml")).read_text()
        [again] = self.run_file(write("case.yaml", saved))["violations"]
        self.assertEqual(again["message"].split("answer")[1], message.split("answer")[1])

    def test_json_must_name_members(self):
        for value, error in ("{}", "at least one member"), ("COMPLETED", "mapping"):
            expect = f"expect: [{{ that: answer, step: 2, json: {value} }}]\n"
            self.assertIn(error, said("check", write_scenario(COMPLETE + STEPS + expect), code=2))


SERVICES = """cluster: { version: "8.9" }
workload: [{ process: one-task, rate: 1/s, until: 10s, failures: 50% }]
services:
  - { id: es, type: search }
  - { id: rows, type: table }
  - { id: events, type: topic }
  - { id: buffer, type: ring }
  - { id: pager, type: receiver }
exporters:
  - { id: apps, type: camunda, sink: { service: es } }
  - { id: a, type: recorder, sink: { service: rows } }
  - { id: b, type: recorder, sink: { service: events } }
  - { id: c, type: recorder, sink: { service: buffer } }
  - { id: d, type: webhook, sink: { service: pager } }
  - { id: e, type: rdbms }
"""


class ServiceFigures(Verdicts):
    def figures(self, more=""):
        counters = self.play(SERVICES + more)["counters"]
        return {name: value for name, value in counters.items() if name.startswith("service.")}

    def test_they_do_not_depend_on_the_load_after_healing(self):
        figures = self.figures()
        self.assertEqual(figures, self.figures("verify: brief\n"))
        for name in "es.instances", "rows.records", "events.messages", "database.rows":
            self.assertGreater(figures[f"service.{name}"], 0)

    def test_that_load_meets_no_minimum(self):
        limit = "expect: [{{ that: service, service: es, figure: instances, min: {} }}]\n"
        self.assertEqual(self.play(SERVICES + limit.format(5))["violations"], [])
        [violation] = self.play(SERVICES + limit.format(50))["violations"]
        self.assertEqual(violation["reason"], "service-figure")
