"""BPMN files from end to end: what an exporter sees of each element, and what is refused."""

import gzip
import json
import os
import re
import tempfile
from pathlib import Path
from unittest import SkipTest

import cases
import drawing as d  # type: ignore
import pytest
from commands import waggle, write, write_scenario
from drawn_models import drawn  # type: ignore
from wire_suite import DATA

pytestmark = pytest.mark.details

WEEK_MS = 7 * 24 * 3600 * 1000
ONCE = ("--seed", "1", "-j", "1", "--shrink", "off", "--repeat", "0")


def printed(*words, code=0):
    done = waggle(*words, code=code)
    return done.stdout + done.stderr


def scenario(text, answers=(), file="p.bpmn", brokers=1, batch=100, **load):
    write(file, text)
    cluster = {"brokers": brokers, "replicationFactor": brokers, "maxCommandsInBatch": batch}
    usual = {"process": "p", "burst": {"size": 1, "every": "2s"}, "until": "3s", "trickle": "4s"}
    return write_scenario(
        cluster=cluster | {"distributionInterval": "1s"},
        processes=[{"bpmn": file, "answers": answers}],
        workload=[usual | load],
        exporters=[{"id": "out", "type": "ndjson"}],
    )


def line_of(record):
    value, kind = record["value"], record["valueType"]
    intent = record["intent"].replace("ELEMENT_", "").replace("_ELEMENT", "")
    if kind == "PROCESS_INSTANCE":
        return f"{value['elementId']} {intent}" + (
            " rejected" if "REJ" in record["recordType"] else ""
        )
    return f"{value['name']}={value['value']}" if kind == "VARIABLE" else f"{kind} {intent}"


class Log:
    """The records of a run that the judges have passed."""

    def __init__(self, *arguments, only=""):
        out = tempfile.mkdtemp(dir=".")
        waggle("run", *arguments, *ONCE, "--out", out)
        self.folder = Path(out)
        with next(self.folder.rglob("partition-1.ndjson")).open() as lines:
            records = [json.loads(line) for line in lines if only in line]
        self.records = list({record["position"]: record for record in records}.values())
        self.lines = [line_of(record) for record in self.records]

    def has(self, *sequences):
        """Each of them with no record between its own."""
        text = "; ".join(["", *self.lines, ""])
        for sequence in sequences:
            at = max(text.find("; " + sequence.split(";")[0]), 0)
            assert f"; {sequence};" in text, f"{sequence}\nis not in\n{text[at : at + 900]}"

    def value(self, line):
        return self.records[self.lines.index(line)]["value"]

    def each(self, line, times=1):
        assert self.lines.count(line) == times * self.lines.count("p ACTIVATED"), line

    def all_end(self, *ends):
        own = [r["intent"] for r in self.records if r["value"].get("bpmnElementType") == "PROCESS"]
        return (
            0 < own.count("ELEMENT_ACTIVATED") == sum(own.count("ELEMENT_" + end) for end in ends)
        )


def run(*nodes, others=(), answers=(), start=None, **load):
    text = d.document(d.process("p", start or d.start("s"), *nodes), *others)
    log = Log(scenario(text, answers, **load))
    assert "p ACTIVATED" in log.lines
    return log


def given(subject, **variables):
    return {"for": subject, "variables": variables}


def test_mappings_make_local_variables_and_let_only_targets_out():
    log = run(
        d.task("t", d.mappings({"net": "=order.sum + 0.2"}, {"order.paid": "=paid"})),
        d.way("s t"),
        answers=[given("p", order={"sum": 0.1}), given("work", paid=True)],
    )
    log.has(
        "t ACTIVATING; net=0.3; JOB CREATED; t ACTIVATED",
        't COMPLETING; PROCESS_EVENT TRIGGERED; paid=true; order={"sum":0.1,"paid":true}; '
        "t COMPLETED; p COMPLETE",
    )
    assert log.value("paid=true")["scopeKey"] == log.value("JOB CREATED")["elementInstanceKey"]


def test_the_assignee_replaces_a_header_with_its_key():
    keys = ("io.camunda.zeebe:assignee", "io.camunda.zeebe:dueDate")
    headers = d.zeebe("taskHeaders", *(d.zeebe("header", key=key, value="own") for key in keys))
    assignment = d.zeebe("assignmentDefinition", assignee="ann")
    log = run(d.node("userTask", "j", headers, assignment), d.way("s j"))
    assert log.value("JOB CREATED")["customHeaders"] == {keys[0]: "ann", keys[1]: "own"}
    lines = next(log.folder.rglob("partition-1.ndjson")).read_text().splitlines()
    assert max(line.count(keys[0]) for line in lines if '"valueType":"JOB"' in line) == 1


def test_headers_candidates_and_dates_reach_the_records():
    details = (
        d.zeebe("taskHeaders", d.zeebe("header", key="k", value="v")),
        d.zeebe("assignmentDefinition", assignee='="an" + "n"', candidateGroups="a, b"),
        d.zeebe("taskSchedule", dueDate="2027-01-31T12:00:00Z"),
    )
    log = run(
        d.node("userTask", "j", *details),
        d.node("userTask", "u", d.zeebe("userTask"), *details),
        d.way("s j u"),
    )
    job, task = log.value("JOB COMPLETED"), log.value("USER_TASK COMPLETED")
    assert (job["type"], job["retries"]) == ("io.camunda.zeebe:userTask", 1)
    assert job["customHeaders"] == {
        "k": "v",
        "io.camunda.zeebe:assignee": "ann",
        "io.camunda.zeebe:candidateGroups": '["a","b"]',
        "io.camunda.zeebe:dueDate": "2027-01-31T12:00:00Z",
    }, job
    assert [
        task[key] for key in ("customHeaders", "assignee", "candidateGroupsList", "dueDate")
    ] == [{"k": "v"}, "ann", ["a", "b"], "2027-01-31T12:00:00Z"]


def test_literals_and_targets_may_be_spelled_loosely():
    log = run(
        d.node("serviceTask", "t", d.job(retries="1e1"), d.mappings({}, {"o . a": "=1"})),
        d.node(
            "userTask",
            "u",
            d.zeebe("userTask"),
            d.zeebe("assignmentDefinition", candidateGroups="a,", candidateUsers="b,\tc"),
            d.zeebe("priorityDefinition", priority="30.0"),
        ),
        d.way("s t u"),
    )
    task = log.value("USER_TASK CREATED")
    assert (task["candidateGroupsList"], task["candidateUsersList"]) == (["a"], ["b", "c"])
    assert (log.value("JOB CREATED")["retries"], task["priority"]) == (10, 30)
    log.has('o={"a":1}')


@pytest.mark.slow
def test_every_kind_of_task_has_its_type():
    log = run(
        d.node("sendTask", "a", d.job('="x" + "y"', retries="=2 * 4")),
        d.script("b", "two", "=1 + 1"),
        d.node(
            "businessRuleTask",
            "c",
            d.zeebe("calledDecision", decisionId="risk", resultVariable="r"),
        ),
        d.node("manualTask", "m"),
        d.node("task", "u"),
        d.node("receiveTask", "r", messageRef="message-m"),
        d.end("e", d.job(), d.on("message")),
        d.way("s a b c m u r e"),
        answers=[given("risk", r=5)],
    )
    assert [log.value(f"{name} COMPLETED")["bpmnElementType"] for name in "abcmure"] == [
        "SEND_TASK",
        "SCRIPT_TASK",
        "BUSINESS_RULE_TASK",
        "MANUAL_TASK",
        "TASK",
        "RECEIVE_TASK",
        "END_EVENT",
    ]
    assert (log.value("JOB CREATED")["type"], log.value("JOB CREATED")["retries"]) == ("xy", 8)
    log.has(
        "b COMPLETING; PROCESS_EVENT TRIGGERED; two=2",
        "c ACTIVATING; DECISION_EVALUATION EVALUATED",
        "r=5; c COMPLETED",
        "r ACTIVATING; PROCESS_MESSAGE_SUBSCRIPTION CREATING",
        "e ACTIVATING; JOB CREATED",
    )


@pytest.mark.slow
def test_expressions_that_fail_make_incidents():
    log = run(
        d.node("exclusiveGateway", "x"),
        d.end("e"),
        d.way("s x"),
        d.way("x e", "=n > 1"),
        d.task("t", d.mappings({}, {"a": "=assert(n, n > 1)"})),
        d.way("s t"),
        d.end("f", d.on("error", "E")),
        d.way("s f"),
        answers=[given("p", n=0)],
    )
    log.has("x ACTIVATING; INCIDENT CREATED", "INCIDENT RESOLVED; INCIDENT CREATED")
    assert {
        (r["value"]["elementId"], r["value"]["errorType"])
        for r in log.records
        if line_of(r) == "INCIDENT CREATED"
    } == {("x", "CONDITION_ERROR"), ("t", "IO_MAPPING_ERROR"), ("f", "UNHANDLED_ERROR_EVENT")}


def test_a_local_variable_repairs_a_gateway():
    nodes = d.node("exclusiveGateway", "x"), d.end("e"), d.way("s x"), d.way("x e", "=n > 1")
    model = d.document(d.process("p", d.start("s", d.timer("R8/PT1S", "Cycle")), *nodes))
    log = Log(scenario(model, mistakes="1%"))
    updates = [r["value"] for r in log.records if line_of(r) == "VARIABLE_DOCUMENT UPDATED"]
    local = {update["scopeKey"] for update in updates if update["updateSemantics"] == "LOCAL"}
    assert local and len(updates) == log.lines.count("x ACTIVATING"), updates
    assert local <= {r["key"] for r in log.records if line_of(r) == "x COMPLETED"}


def test_a_timer_starts_instances_whose_incidents_are_repaired():
    log = run(
        d.node("serviceTask", "t", d.job("=kind")),
        d.way("s t"),
        start=d.start("s", d.timer("R3/PT10S", "Cycle")),
        until="35s",
    )
    log.has(
        "TIMER TRIGGERED; PROCESS_EVENT TRIGGERING; p ACTIVATE; TIMER CREATED",
        "VARIABLE_DOCUMENT UPDATED",
        "INCIDENT RESOLVE; INCIDENT RESOLVED; JOB CREATED; t ACTIVATED",
    )
    timers = [r["value"] for r in log.records if line_of(r) == "TIMER CREATED"]
    assert [(t["repetitions"], t["dueDate"] - timers[0]["dueDate"]) for t in timers] == [
        (3, 0),
        (2, 10000),
        (1, 20000),
    ]
    assert log.lines.count("p COMPLETED") == 3


def test_a_week_and_a_date_pass_at_once():
    log = run(
        d.catch("w", d.timer("P7D")),
        d.catch("x", d.timer("2040-01-01T00:00:00Z", "Date")),
        d.way("s w x"),
    )
    created = log.records[log.lines.index("TIMER CREATED")]
    assert abs(created["value"]["dueDate"] - created["timestamp"] - WEEK_MS) < 10
    assert log.records[log.lines.index("x COMPLETED")]["timestamp"] >= 2208988800000
    log.each("p COMPLETED")
    assert len(log.records) < 3000


def test_what_would_go_on_for_ever_is_ended():
    log = run(
        d.task("t"),
        d.boundary("b", "t", d.timer("R/P1D", "Cycle"), cancelActivity="false"),
        d.way("s t"),
        start=d.start("s", d.timer("0 0 9 * * MON", "Cycle")),
        answers=[{"for": "t", "never": True}],
    )
    log.has("b COMPLETED", "PROCESS DELETED; TIMER CANCELED")
    log.each("p TERMINATED")


@pytest.mark.slow
def test_loops_and_links_lead_back():
    log = run(
        d.script("add", "n", "=n + 1"),
        d.node("exclusiveGateway", "x", default="x-e"),
        d.end("e"),
        d.throw("go", d.on("link", "l")),
        d.catch("come", d.on("link", "l")),
        d.way("s add x e"),
        d.way("x go", "=n < 3"),
        d.way("come add"),
        answers=[given("p", n=0)],
    )
    log.has("go COMPLETED; come ACTIVATE")
    log.each("add COMPLETED", 3)


@pytest.mark.slow
def test_joins_need_not_match_splits():
    log = run(
        d.node("inclusiveGateway", "or", default="or-d"),
        d.node("inclusiveGateway", "join"),
        d.task("a"),
        d.task("b"),
        d.task("c"),
        d.task("d"),
        d.boundary("away", "b", d.timer("PT1S")),
        d.end("e"),
        d.way("s or d join e"),
        d.way("or a join", "=true"),
        d.way("or b join", "=true"),
        d.way("or c join", "=false"),
        d.way("s e"),
        answers=[{"for": "b", "never": True}],
    )
    log.has("join ACTIVATE rejected", "away COMPLETED; join ACTIVATE; join ACTIVATING")
    for line, times in (
        ("c ACTIVATED", 0),
        ("d ACTIVATED", 0),
        ("e COMPLETED", 2),
        ("p COMPLETED", 1),
    ):
        log.each(line, times)


def test_the_first_event_behind_a_gateway_wins():
    log = run(
        d.node("eventBasedGateway", "g"),
        d.catch("m", d.on("message", "m")),
        d.catch("w", d.timer("P1D")),
        d.way("s g m"),
        d.way("g w"),
        answers=[given("m", n=1)],
    )
    log.has(
        "g COMPLETING; TIMER CANCELED; g COMPLETED; PROCESS_EVENT TRIGGERED; m ACTIVATING; "
        "m ACTIVATED; n=1"
    )
    log.each("w ACTIVATING", 0)


@pytest.mark.slow
def test_calls_hand_variables_over_and_back():
    log = run(
        d.call("c", "q", d.mappings({"a": "=n"}), propagateAllParentVariables="false"),
        d.call("o", "other"),
        d.way("s c o"),
        others=[d.process("q", d.start("qs"), d.script("t", "b", "=[a, n]"), d.way("qs t"))],
        answers=[given("p", n=1), given("other", z=9)],
    )
    log.has(
        "c ACTIVATED; q ACTIVATE; a=1; q ACTIVATING",
        "z=9; o COMPLETED",
        "q COMPLETED; c COMPLETE; c COMPLETING; PROCESS_EVENT TRIGGERED; b=[1,null]; c COMPLETED",
    )
    assert (
        log.value("t COMPLETED")["parentProcessInstanceKey"]
        == log.value("c ACTIVATED")["processInstanceKey"]
    )
    assert Log(next(log.folder.glob("scenarios/*.yaml"))).records == log.records


@pytest.mark.slow
def test_calls_pass_on_errors_and_escalations():
    child = d.process(
        "q",
        d.start("qs"),
        d.throw("up", d.on("escalation", "S")),
        d.throw("no", d.on("escalation", "T")),
        d.task("t"),
        d.end("bad", d.on("error", "E")),
        d.way("qs up no t bad"),
    )
    log = run(
        d.call("c", "q"),
        d.way("s c"),
        d.boundary("any", "c", d.on("error")),
        d.boundary("b", "c", d.on("error", "E")),
        d.boundary("told", "c", d.on("escalation", "S"), cancelActivity="false"),
        others=[child],
    )
    log.has(
        "ESCALATION ESCALATED; up COMPLETE",
        "ESCALATION NOT_ESCALATED; no COMPLETE",
        "bad ACTIVATED; PROCESS_EVENT TRIGGERING; c TERMINATE; c TERMINATING; q TERMINATE",
        "bad TERMINATED; q TERMINATED; c TERMINATED; PROCESS_EVENT TRIGGERED; b ACTIVATING",
    )
    log.each("told COMPLETED")


@pytest.mark.slow
def test_event_sub_processes_run_beside_or_interrupt():
    log = run(
        d.task("t"),
        d.way("s t"),
        d.handler("stop", d.start("error", d.on("error"))),
        d.handler("beside", d.start("tick", d.timer("R/PT1S", "Cycle"), isInterrupting="false")),
        answers=[{"for": "t", "error": "E", "after": "2500ms", "variables": {"why": 1}}],
    )
    log.has(
        "JOB ERROR_THROWN; PROCESS_EVENT TRIGGERING; TIMER CANCELED",
        "t TERMINATED; stop ACTIVATE",
        "error ACTIVATED; why=1",
        "stop COMPLETED; p COMPLETE",
    )
    log.each("beside COMPLETED", 2)


def test_a_terminate_end_event_completes_its_scope():
    log = run(
        d.catch("w", d.timer("P1D")), d.end("e", d.on("terminate")), d.way("s w"), d.way("s e")
    )
    log.has("w TERMINATING; TIMER CANCELED; w TERMINATED; p COMPLETE")
    log.each("p COMPLETED")


def test_messages_and_signals_start_processes():
    log = run(
        d.throw("t", d.mappings({"n": "=2"}), d.on("signal", "go")),
        d.catch("c", d.on("signal", "go")),
        d.way("s t"),
        d.way("s c"),
        start=d.start("s", d.on("message", "m")),
        others=[d.process("q", d.start("qs", d.on("signal", "go")))],
        answers=[given("m", a=1)],
    )
    log.has(
        "MESSAGE PUBLISHED; MESSAGE_START_EVENT_SUBSCRIPTION CORRELATED; "
        "PROCESS_EVENT TRIGGERING; p ACTIVATE",
        "s COMPLETING; a=1",
        "qs COMPLETING; n=2",
        "SIGNAL BROADCASTED; PROCESS_EVENT TRIGGERING; q ACTIVATE; PROCESS_EVENT TRIGGERING; "
        "c COMPLETE",
    )
    log.each("q COMPLETED")


def test_collections_and_results_are_expressions():
    loop = d.each(
        "=[1, 2, 3]",
        "true",
        "=numberOfCompletedInstances = 2",
        outputCollection="all",
        outputElement="=r + 1",
    )
    log = run(d.script("t", "r", "=item * 10", loop), d.way("s t"))
    log.has("t COMPLETING; all=[11,21,null]; t COMPLETED; p COMPLETE")


def test_parallel_instances_may_start_after_the_completion_condition():
    task = d.node("manualTask", "t", d.each("=[1, 2, 3]", until="=true"))
    log = Log(scenario(d.document(d.process("p", d.start("s"), task, d.way("s t"))), batch=2))
    log.has("t COMPLETED; t COMPLETE; t ACTIVATING; item=2")
    assert log.all_end("COMPLETED")


def test_every_problem_is_named_in_one_go():
    bad = [
        d.node("complexGateway", "a"),
        d.node("serviceTask", "b"),
        d.script("c", "x", "=1 +"),
        d.catch("w", d.timer("soon")),
        d.end("e", d.on("cancel")),
    ]
    text = d.document(
        d.process(
            "p",
            d.start("s"),
            *(node.replace("\n", "") + "\n" for node in bad),
            d.way("s a b c w e"),
        )
    )
    file = os.path.abspath("x" * 200 + ".bpmn")
    for path in scenario(text, file=file), file:
        said = printed("check", path, code=2)
        assert re.findall(r"x\.bpmn:(\d+):", said) == list("34567"), said
        assert "is not supported" in said.split("x.bpmn:7:")[1], said


def test_answers_have_to_fit():
    text = d.document(d.process("p", d.start("s"), d.task("charge"), d.way("s charge")))
    said = printed("check", scenario(text, [{"for": "charg"}, {"for": "p", "error": "E"}]), code=2)
    assert "`charge`" in said and "apply only to jobs" in said, said
    text = d.document(d.process("p", d.start("s"), d.call("c", "q")), d.process("q", d.start("qs")))
    assert "`q` is defined" in printed("check", scenario(text, [given("c", n=1)]), code=2)


@pytest.mark.slow
def test_a_file_too_large_for_the_log_is_refused():
    text = d.document(d.process("p", d.start("s"), d.tag("documentation", "x" * 400_000)))
    assert "logSegmentSize: 2MiB" in printed("check", scenario(text), code=2)
    Log("--bpmn", "p.bpmn", only='"PROCESS"').has("p COMPLETED")


@pytest.mark.slow
def test_followers_agree_when_a_batch_ends_behind_a_trigger():
    inside = (
        d.start("i")
        + d.end("e", d.on("error", "E"))
        + d.way("i e")
        + d.handler("h", d.start("b", d.on("error")))
    )
    box = d.node("subProcess", "box", d.each("=for i in 1..n return i"), inside)
    answers = [given("p", n=n) for n in (12, 16, 20)]
    Log(
        scenario(d.document(d.process("p", d.start("s"), box, d.way("s box"))), answers, brokers=2),
        only='"PROCESS"',
    ).each("p COMPLETED")


@pytest.mark.slow
def test_encodings_are_read():
    text = d.document(d.process("p", d.start("ä")))
    for declared, encoding in (
        ("UTF-16", "utf-16"),
        ("UTF-8", "utf-16"),
        ("UTF-8", "utf-8-sig"),
        ("ISO-8859-1", "latin-1"),
    ):
        Path("p.bpmn").write_bytes(
            f'<?xml version="1.0" encoding="{declared}"?>{text}'.encode(encoding)
        )
        Log("--bpmn", "p.bpmn", only="START_EVENT").has("ä COMPLETED")


@pytest.mark.slow
def test_drawn_models_end():
    for seed in range(300 if cases.CAMPAIGN else 4):
        log = Log(
            scenario(drawn(seed), brokers=2, burst={"size": 8, "every": "2s"}, cancels="30%"),
            only='"PROCESS"',
        )
        assert log.all_end("COMPLETED", "TERMINATED"), seed


@pytest.mark.slow
def test_made_up_answers_take_every_way():
    log = Log(
        scenario(
            d.document(
                d.process(
                    "p",
                    d.start("s"),
                    d.task("t"),
                    d.node("exclusiveGateway", "x", default="x-bad"),
                    d.end("a"),
                    d.end("b"),
                    d.end("bad", d.on("terminate")),
                    d.boundary("failed", "t", d.on("error", "E")),
                    d.boundary("late", "t", d.timer("P1D")),
                    d.way("s t x bad"),
                    d.way("x a", "=order.sum > 99.5"),
                    d.way("x b", '=kind = "b"'),
                )
            ),
            burst={"size": 60, "every": "2s"},
        )
    )
    log.has("a COMPLETED", "b COMPLETED", "bad COMPLETED", "failed COMPLETED", "late COMPLETED")
    log.each("p COMPLETED")


def run_unconfigured(name: str) -> Log:
    """Every element of that example is reached, without an incident, and every instance ends."""
    file = Path(__file__).resolve().parents[2] / "scenarios" / "processes" / f"{name}.bpmn"
    log = Log("--bpmn", file, "--set", "cluster.includeVariablesInJobCompletedEvent=true")
    nodes = re.findall(r'<\w*(?:Task|Event|Gateway|Process|Activity) id="(.*?)"', file.read_text())
    missed = [node for node in nodes if f"{node} COMPLETED" not in log.lines]
    assert nodes and not missed, missed
    assert "INCIDENT CREATED" not in log.lines and log.all_end("COMPLETED", "TERMINATED")
    assert f"{name} TERMINATED" not in log.lines
    return log


def completed_jobs(log: Log) -> list[dict]:
    return [r["value"] for r in log.records if line_of(r) == "JOB COMPLETED"]


@pytest.mark.slow
def test_workers_of_execution_listeners_steer_gateways():
    jobs = completed_jobs(run_unconfigured("payment"))
    assert {tuple(job["variables"]) for job in jobs if job["type"] == "rate"} == {(), ("risk",)}


@pytest.mark.slow
def test_workers_change_user_tasks_until_they_are_completed():
    log = run_unconfigured("approval")
    for intent in ("CLAIMING", "UPDATED", "CORRECTED", "ASSIGNMENT_DENIED", "COMPLETION_DENIED"):
        assert f"USER_TASK {intent}" in log.lines, intent


@pytest.mark.slow
def test_workers_reach_compensation_and_fill_collections_of_active_elements():
    run_unconfigured("trip")
    run_unconfigured("casework")


@pytest.mark.slow
def test_workers_call_tools_as_an_ai_agent_does():
    log = run_unconfigured("assistant")
    shapes = {
        (each["elementId"], *sorted((name, type(value)) for name, value in call.items()))
        for job in completed_jobs(log)
        for each in job["result"]["activateElements"]
        for call in [each["variables"]["toolCall"]]
    }
    meta = ("_meta", dict)
    assert shapes == {
        ("fetch", meta, ("url", str)),
        ("add", meta, ("first", int), ("second", int)),
        ("ask", meta, ("urgent", bool)),
    }, shapes
    for variable, tools in (("toolCallResults", 3), ("results", 2)):
        lists = [x.partition("=")[2] for x in log.lines if x.startswith(variable + "=")]
        results = [item for text in lists for item in json.loads(text) if item]
        assert len({item["name"] for item in results}) == tools
        assert all(item["id"] and item["content"] is not None for item in results), results
    fetched = [job["variables"] for job in completed_jobs(log) if job["type"] == "fetch"]
    assert fetched and all("toolCallResult" in variables for variables in fetched)


@pytest.mark.slow
def test_workers_return_a_text_that_splits_into_active_elements():
    collection = d.zeebe("adHoc", activeElementsCollection="=ids")
    nodes = (
        d.task("ask"),
        d.script("cut", "ids", '=split(response, ", ")'),
        d.node("adHocSubProcess", "a", collection, d.task("t"), d.task("u")),
    )
    text = d.document(d.process("p", d.start("s"), *nodes, d.way("s ask cut a")))
    Path("p.bpmn").write_text(text)
    log = Log("--bpmn", "p.bpmn")
    assert 'ids=["t","u"]' in log.lines and "INCIDENT CREATED" not in log.lines


@pytest.mark.slow
def test_workers_cancel_an_ad_hoc_sub_process_that_nobody_can_fill():
    inside = d.node("adHocSubProcess", "a", d.task("t"))
    Path("p.bpmn").write_text(d.document(d.process("p", d.start("s"), inside, d.way("s a"))))
    assert Log("--bpmn", "p.bpmn", "--zeebe-version", "8.7").all_end("TERMINATED")
    assert Log("--bpmn", "p.bpmn", "--zeebe-version", "8.8").all_end("COMPLETED")


def test_the_summary_counts_instances_and_open_incidents():
    check = d.script("t", "x", "=assert(ok, ok)")
    text = d.document(d.process("p", d.start("s"), check, d.way("s t")))
    file = Path(scenario(text, [given("p", ok=True), given("p", ok=False)], until="40s"))
    file.write_text(json.dumps(json.loads(file.read_text()) | {"verify": "brief"}))
    log = Log(file)
    started, completed = log.lines.count("p ACTIVATED"), log.lines.count("p COMPLETED")
    assert 1 < started - completed < started
    assert (
        f"BPMN instances (Zeebe 8.6): {started} started, {completed} completed, 0 cancelled, "
        f"{started - completed} still open; {started - completed} open incidents\n"
        f"  open incidents: {started - completed} at `t` (an expression fails)\n"
    ) in printed("run", file, *ONCE, "--out", "again")


def test_figures_of_instances_are_known_even_if_the_workload_does_not_use_the_model():
    text = d.document(d.process("p", d.start("s"), d.script("t", "x", "=1"), d.way("s t")))
    limit = {"expect": [{"that": "figure", "name": "openIncidents", "max": 0}]}
    for process in ("p", "one-task"):
        file = Path(scenario(text, process=process))
        file.write_text(json.dumps(json.loads(file.read_text()) | limit))
        said = printed("run", file, *ONCE, "--out", process)
        assert "ok open incidents 0 " in " ".join(said.split()), said


@pytest.mark.slow
def test_a_scenario_can_expect_a_record():
    file = Path(scenario(d.document(d.process("p", d.start("s"), d.task("t"), d.way("s t")))))
    plain = json.loads(file.read_text())
    for name, least, status in (("COMPLETED", 2, 0), ("COMPLETED", 999, 1), ("FAILED", 1, 1)):
        expect = [{"that": "coverage", "name": "EVENT.JOB." + name, "min": least}]
        file.write_text(json.dumps(plain | {"expect": expect}))
        said = printed("run", file, *ONCE, "--out", f"o{least}", code=status)
        assert (f"EVENT.JOB.{name} was exported" in said) == (status == 1), said


def first_batch(records, process):
    """What follows from that process's first creation, keys counted from the instance's."""
    created = next(
        r
        for r in records
        if line_of(r) == "PROCESS_INSTANCE_CREATION CREATED"
        and r["value"]["bpmnProcessId"] == process
    )
    definition, instance = (
        created["value"]["processDefinitionKey"],
        created["value"]["processInstanceKey"],
    )
    fields = ("recordType", "valueType", "intent", "key", "value", "recordVersion")
    batch = [r for r in records if r["sourceRecordPosition"] == created["sourceRecordPosition"]]
    # A real broker writes a document's variables in another order: sort their values by name.
    variables = [r for r in batch if r["valueType"] == "VARIABLE"]
    values = sorted((r["value"] for r in variables), key=lambda v: (v["scopeKey"], v["name"]))
    batch = [r | {"value": values.pop(0)} if r in variables else r for r in batch]
    return [
        re.sub(
            r"\d{16}",
            lambda key: "definition" if int(key[0]) == definition else f"+{int(key[0]) - instance}",
            json.dumps([r[field] for field in fields]),
        )
        for r in batch
    ]


@pytest.mark.slow
def test_two_models_match_the_log_of_a_real_broker():
    real, segment = Path(DATA, "zeebe-real"), "raft-partition-partition-1-1.log"
    if not real.is_dir():
        raise SkipTest(cases.missing_data("zeebe-real"))
    Path(segment).write_bytes(gzip.decompress((real / "v8.6" / f"{segment}.gz").read_bytes()))
    logged = [
        json.loads(line)
        for line in printed("journal", "dump", ".").splitlines()
        if line.startswith("{")
    ]
    # The real instance lacked `foo`: an answer that is never asked for reserves it.
    answers = [given("process", var3="123", var2="12", var1="1"), given("incidentTask", foo=1)]
    for process, said, count in (("process", answers, 29), ("simple", [], 20)):
        ours = Log(
            scenario((real / "bpmn" / f"{process}.bpmn").read_bytes(), said, process=process)
        )
        pairs = list(
            zip(first_batch(logged, process), first_batch(ours.records, process), strict=True)
        )
        assert len(pairs) == count
        assert all(a == b for a, b in pairs), [(a, b) for a, b in pairs if a != b]


@pytest.mark.slow
def test_public_files_run():
    rejected_by_zeebe_too = {
        "demo-process": "$.foo",  # JSONPath, which FEEL replaced in Zeebe 0.23
        "dmn-example": "$.approved",  # the same; camunda/camunda#4421
        "miwg-A.2.0": "isExecutable",
        "miwg-C.1.0": "messageRef",  # "Must reference a message"
    }
    files = []
    for folder in ("bpmn-public", "bpmn-public-2", "inputs"):
        found = sorted(Path(DATA, folder).glob("*.bpmn"))
        if not found and not files:
            raise SkipTest(cases.missing_data(folder))
        if not found:
            cases.skip_part(folder, cases.missing_data(folder))
        files += found
    special = {"call", *rejected_by_zeebe_too}
    if not cases.CAMPAIGN:
        files = [file for at, file in enumerate(files) if at % 5 == 0 or file.stem in special]
    for file in files:
        if file.stem in rejected_by_zeebe_too:
            assert rejected_by_zeebe_too[file.stem] in printed("check", file, code=2)
        else:  # `call` calls itself until that is an incident
            log = Log("--bpmn", file, "--set", "verify=brief", only='"PROCESS"')
            assert log.all_end("COMPLETED") == (file.stem != "call"), file
