"""Sink growth, filters and background tasks, against counts from the log that `ndjson` writes."""

import json
import shutil

import pytest
from report_case import ROOT, Case, words

DAY = 86400
SINGLE = {"version": "8.9", "brokers": 1, "replicationFactor": 1}
LOAD = {"process": "one-task", "rate": "5/s", "until": "21s", "variables": "1KB"}
INDEXED = {"DEPLOYMENT", "PROCESS", "PROCESS_INSTANCE", "VARIABLE", "INCIDENT", "USER_TASK", "JOB"}
TYPES = {str: "String", int: "Number", float: "Number", bool: "Boolean", type(None): "Null"}


def is_indexed(record):
    return record["recordType"] == "EVENT" and record["valueType"] in INDEXED


def is_end(record):
    kind = record["value"].get("bpmnElementType")
    return (kind, record["intent"]) == ("PROCESS", "ELEMENT_COMPLETED")


def type_of(value):
    return TYPES.get(type(json.loads(value["value"])), "Object")


class Growth(Case):
    def simulate(self, exporters, *options, **keys):
        """Each search exporter gets a service of its own name. Returns the sinks by name."""
        listed, services = [{"id": "log", "type": "ndjson"}], []
        for name, (kind, args, *service) in exporters.items():
            listed.append({"id": name, "type": kind, "args": args})
            if kind != "rdbms":
                services.append({"id": name, "type": service[0] if service else "search"})
                listed[-1]["sink"] = {"service": name}
        whole = {"cluster": SINGLE, "workload": [LOAD], "verify": "brief", "exporters": listed}
        whole |= ({"services": services} if services else {}) | keys
        text = "".join(f"{key}: {json.dumps(value)}\n" for key, value in whole.items())
        shutil.rmtree(self.folder / "out", ignore_errors=True)
        self.output = self.run_scenario(text, "--seed", 1, "--out", "out", *options)
        run = self.read_json("out/results.json")["runs"][0]
        self.counters = run["counters"]
        files = self.folder.glob("out/**/partition-*.ndjson")
        lines = [line for path in files for line in path.read_bytes().splitlines(keepends=True)]
        self.log = [json.loads(line) | {"bytes": len(line)} for line in lines]
        return {sink["exporter"]: sink for sink in run["usage"]["sinks"]}

    def under_load(self, seconds=20):
        start = min(r["timestamp"] for r in self.log if r["valueType"] == "DEPLOYMENT") + 1000
        return [r for r in self.log if start < r["timestamp"] <= start + 1000 * seconds]

    def close(self, reported, counted, share=0.03):
        """Two or three of about 90 instances are under way at the ends of the window."""
        self.assertGreater(counted, 0)
        self.assertAlmostEqual(reported, counted, delta=share * counted)

    @pytest.mark.slow
    @pytest.mark.details
    def test_growth_is_that_of_the_load_despite_an_outage(self):
        week = {"retention": {"enabled": True, "minimumAge": "7d"}}
        sinks = self.simulate(
            {"es": ("elasticsearch", week), "apps": ("camunda", {"history": week})},
            cluster=SINGLE | {"partitions": 2},
            faults=[{"at": "10s", "fault": "service.refused", "service": "es", "for": "30s"}],
        )
        records = self.under_load()
        indexed, ended = list(filter(is_indexed, records)), sum(map(is_end, records))
        self.close(sinks["log"]["bytes_per_day"], sum(r["bytes"] for r in records) * DAY / 20)
        self.assertEqual(sinks["log"]["steady"], "unbounded")
        sequence = len(f',"sequence":{1 << 51}') - len("\n")
        per_day = sum(r["bytes"] + sequence for r in indexed) * DAY / 20
        self.close(sinks["es"]["documents_per_day"], len(indexed) * DAY / 20)
        self.close(sinks["es"]["bytes_per_day"], per_day)
        self.close(sinks["es"]["steady_bytes"], 7 * per_day)
        each = self.counters["service.apps.documentBytes"] / sum(map(is_end, self.log))
        self.close(sinks["apps"]["steady_bytes"], each * ended * (7 * DAY + 3600) / 20, 0.05)
        self.assertIs(sinks["apps"]["task"]["keeps_up"], True)
        self.assertRegex(self.output, r"sink growth: es \S+ GiB per day .* GiB after 7 days\n")

    @pytest.mark.slow
    @pytest.mark.details
    def test_what_is_not_known_is_not_a_number(self):
        sinks = self.simulate(
            {"topic": ("recorder", {}, "topic"), "off": ("recorder", {}, "table")},
            steps=[{"at": "10s", "do": "disableExporter", "exporter": "off"}],
        )
        self.close(sinks["topic"]["documents_per_day"], len(self.under_load()) * DAY / 20)
        self.assertEqual(sinks["topic"]["steady"], "unknown")
        self.assertIsNone(sinks["off"]["bytes_per_day"])
        self.assertIn("sink growth: off unknown (the load was not exported in full)", self.output)
        purged = self.simulate({}, steps=[{"at": "5s", "do": "purge"}])
        self.assertEqual(purged["log"]["state"], "interrupted")

    @pytest.mark.slow
    @pytest.mark.details
    def test_only_instances_that_never_end_give_a_lower_bound(self):
        apps = {"apps": ("camunda", {"history": {"retention": {"enabled": True}}})}
        quick = self.simulate(apps)["apps"]
        slow = LOAD | {"workers": {"slow": "100%", "slowBy": "10s"}}
        sink = self.simulate(apps, workload=[slow])["apps"]
        self.assertFalse(sink["lower_bound"])
        self.assertAlmostEqual(sink["bytes_per_day"] / quick["bytes_per_day"], 1, delta=0.2)
        sink = self.simulate(apps, workload=[LOAD | {"workers": {"until": "3s"}}])["apps"]
        self.assertEqual((sink["lower_bound"], sink["task"]["keeps_up"]), (True, None))
        self.assertRegex(self.output, "apps at least .* never ended.* steady size at least")
        self.assertIn("may not keep up: at least", self.waggle("report", "out", "--out", "-"))

    @pytest.mark.slow
    def test_archived_instances_that_are_exported_again_count_once(self):
        apps = {"apps": ("camunda", {"history": {"waitPeriodBeforeArchiving": "1s"}})}
        calm = self.simulate(apps)["apps"]
        kill = {"at": "25s", "fault": "broker.kill", "target": {"broker": 0}, "for": "1s"}
        sink = self.simulate(apps, faults=[kill | {"idleCluster": True}])["apps"]
        self.assertGreater(len(self.log), 1.5 * len({r["position"] for r in self.log}))
        self.close(sink["bytes_per_day"], calm["bytes_per_day"])
        self.close(sink["task"]["demand_per_day"], calm["task"]["demand_per_day"])

    def queue(self, wait, batch, period, items):
        """The largest backlog and delay of a task that takes a batch in every period."""
        due = sorted([r["timestamp"] / 1000 + wait for r in self.log if is_end(r)] * items)
        now, backlog, delay = due[0], 0, 0
        start = next(r["timestamp"] for r in self.log if r["valueType"] == "DEPLOYMENT")
        length = self.read_json("out/results.json")["runs"][0]["scenario_end_ns"]
        while due and now + period <= start / 1000 + length / 1e9:
            now += period
            waiting = sum(at <= now for at in due)
            backlog, delay = max(backlog, waiting), max(delay, now - due[0])
            del due[: min(batch, waiting)]
        return backlog, delay

    @pytest.mark.slow
    def test_an_archiver_that_falls_behind(self):
        history = {"waitPeriodBeforeArchiving": "5s", "rolloverBatchSize": 2}
        history |= {"retention": {"enabled": True}}
        exporters = {"apps": ("camunda", {"history": history})}
        sink = self.simulate(exporters, "--reporter", "html=page.html")["apps"]
        task = sink["task"]
        backlog, delay = self.queue(5, 2, 2 * DAY / task["limit_per_day"], 1)
        self.close(task["largest_backlog"], backlog, 0.05)
        self.close(task["longest_delay_ns"] / 1e9, delay, 0.05)
        self.close(task["demand_per_day"], sum(map(is_end, self.under_load())) * DAY / 20)
        self.assertEqual((task["keeps_up"], sink["steady"]), (False, "unbounded"))
        self.assertIn("the archiver of apps cannot keep up", self.output)
        page = self.page((self.folder / "page.html").read_text())
        self.assertRegex(words(page.find("h1")), "^Passed: .*; the archiver cannot keep up")
        self.assertIn(f"Largest backlog {task['largest_backlog']} instances", words(page))

    @pytest.mark.slow
    def test_history_cleanup_with_a_short_and_a_long_time_to_live(self):
        pace = {"minHistoryCleanupInterval": "2s", "maxHistoryCleanupInterval": "2s"}
        history = pace | {"defaultHistoryTTL": "5s", "historyCleanupProcessInstanceBatchSize": 4}
        task = self.simulate({"db": ("rdbms", {"history": history})}, duration="90s")["db"]["task"]
        rows = 8  # four elements, two flows, a job and a variable
        backlog, delay = self.queue(5, 4 * rows, 2, rows)
        self.close(task["largest_backlog"], backlog, 0.08)
        self.close(task["longest_delay_ns"] / 1e9, delay, 0.08)
        small = {"history": {"historyCleanupBatchSize": 50}}
        sinks = self.simulate({"db": ("rdbms", small), "large": ("rdbms", {})})
        demand = rows * sum(map(is_end, self.under_load())) * DAY / 20
        self.close(sinks["db"]["task"]["demand_per_day"], demand)
        self.assertIn("history cleanup of db cannot keep up", self.output)
        self.close(sinks["large"]["steady_bytes"], 30 * sinks["large"]["bytes_per_day"])

    def test_filters_store_what_they_select(self):
        by_variable = [
            ({"variable-name-inclusion-exact": "größe, customer"}, lambda v: v["name"] == "größe"),
            (
                {"variableNameInclusionStartWith": ["cust"], "variableNameInclusionEndWith": ["Id"]}
                | {"variableNameExclusionEndWith": ["Debug"]},
                lambda v: v["name"] in ("customerId", "customerAddress", "orderId"),
            ),
            (
                {"variableNameExclusionStartWith": ["cust", "Id"]}
                | {"variableNameExclusionExact": ["note", "Items"]},
                lambda v: not v["name"].startswith(("cust", "note")),
            ),
            (
                {"variableValueTypeInclusion": ["NUMBER", "String", "Boolean"]}
                | {"variableValueTypeExclusion": ["String"]},
                lambda v: type_of(v) in ("Number", "Boolean"),
            ),
            (
                {"variableValueTypeExclusion": ["Object", None]},
                lambda v: type_of(v) not in ("Object", "Null"),
            ),
        ]
        filters = [
            (index, lambda r, wanted=wanted: r["valueType"] != "VARIABLE" or wanted(r["value"]))
            for index, wanted in by_variable
        ] + [
            (index, lambda r: r["value"].get("bpmnProcessId") != "one-task")
            for index in (
                {"bpmnProcessIdInclusion": ["invoice", "one"]},
                {"bpmnProcessIdInclusion": ["invoice", "one-task"]}
                | {"bpmnProcessIdExclusion": ["one-task"]},
            )
        ]
        short = LOAD | {"until": "2s"}
        self.simulate(
            {f"es{i}": ("elasticsearch", {"index": one[0]}) for i, one in enumerate(filters)},
            processes=[{"bpmn": str(ROOT / "scenarios/search/invoice.bpmn")}],
            workload=[short, short | {"process": "invoice"}],
        )
        indexed = list(filter(is_indexed, self.log))
        for i, (index, wanted) in enumerate(filters):
            stored = self.counters[f"service.es{i}.documents"]
            self.assertEqual(stored, sum(map(wanted, indexed)), index)
            self.assertLess(stored, len(indexed))

    def test_filters_from_a_deployment(self):
        prefix = "      - ZEEBE_BROKER_EXPORTERS_ES_"
        self.write(
            "compose.yaml",
            "services:\n  zeebe:\n    image: camunda/zeebe:8.9.0\n    environment:\n"
            f"{prefix}CLASSNAME=io.camunda.zeebe.exporter.ElasticsearchExporter\n"
            f"{prefix}ARGS_INDEX_VARIABLENAMEINCLUSIONEXACT=total, orderId\n"
            f"{prefix}ARGS_INDEX_BPMNPROCESSIDINCLUSION=order\n"
            f"{prefix}ARGS_INDEX_BPMNPROCESSIDEXCLUSION_0=probe\n",
        )
        self.waggle("init", "--from", "compose.yaml", "--rate", "1/s", "out.yaml")
        written = (self.folder / "out.yaml").read_text()
        self.assertRegex(written, r"variableNameInclusionExact\W+\[\W?total\W+orderId\W?\]")
        self.assertRegex(written, r"bpmnProcessIdExclusion\W+\[\W?probe\W?\]")
        self.assertIn('bpmnProcessIdInclusion: ["order", "one-task"]', written)
        self.assertIn('text: "variableNameInclusionExact of es sees only one variable', written)
        self.waggle("check", "out.yaml")
        self.assertNotIn("matches no process", self.stderr)

    def test_an_unknown_process_in_a_filter_gets_a_warning(self):
        for key in "bpmnProcessIdInclusion", "bpmn-process-id-exclusion":
            self.write(
                "s.yaml",
                'apiVersion: waggle/v1alpha1\nname: s\ncluster: { version: "8.9" }\n'
                f"workload: [{json.dumps(LOAD)}]\nexporters: [{{ id: es, type: elasticsearch,\n"
                f"  args: {{ index: {{ {key}: [one-task, invoice, Invoice] }} }} }}]\n"
                f"processes: [{{ bpmn: {ROOT}/scenarios/search/invoice.bpmn }}]\n",
            )
            self.waggle("check", "s.yaml")
            self.assertRegex(self.stderr, "s.yaml:6:.*warning.*`Invoice` matches no process")
            self.assertEqual(self.stderr.count("matches no process"), 1)

    def test_filters_that_cannot_apply(self):
        for version, code, message in (
            ("8.8", 0, "needs a later `cluster.version`"),
            ("8.9", 2, "expected a list of String, Number, Boolean, Object or Null"),
        ):
            self.write(
                "s.yaml",
                f'apiVersion: waggle/v1alpha1\nname: s\ncluster: {{ version: "{version}" }}\n'
                f"workload: [{json.dumps(LOAD)}]\nexporters: [{{ id: es, type: elasticsearch,\n"
                "  args: { index: { variableValueTypeExclusion: [Array] } } }]\n",
            )
            self.waggle("check", "s.yaml", codes=(code,))
            self.assertIn(message, self.stderr)
