"""The card's faults hit rare requests and dead letters; a role excuses only what it explains."""

import json
import sys
from pathlib import Path

import commands
import pytest

HERE = Path(__file__).resolve().parent
pytestmark = pytest.mark.slow

# Each variable becomes the same placeholder, in a stream of its own.
PLACEHOLDERS = """
import json
from batch_host import serve
from redis_transaction import execute

def store(args, events, now):
    def body(event):
        return {"@type": "Empty"} if event["valueType"] == args["unknown"] else event

    adds = [["XADD", f"app:{e['valueType']}", "*", "record", json.dumps(body(e))] for e in events]
    execute(args["url"], *adds)

serve(["JOB", "VARIABLE"], store)
"""
# Whole records go to a second index: after an error, or else those of some instances.
SECOND_INDEX = """
from batch_host import bulk, serve

def send(args, events, index_of):
    ids = [{"_index": index_of(e), "_id": f"{e['partitionId']}-{e['position']}"} for e in events]
    lines = [line for i, e in zip(ids, events) for line in ({"index": i}, e)]
    assert not bulk(args["url"], lines)["errors"]

def store(args, events, now):
    has_failed, args["has_failed"] = args.get("has_failed"), True
    if args["gives_up"]:
        send(args, events, lambda event: "rejected" if has_failed else "records")
    else:
        send(args, events, lambda event: "early" if event["position"] < 100 else "records")
    args["has_failed"] = False

serve(["JOB"], store)
"""


def scenario(program, sink, args, **keys):
    exporter = {"id": "mine", "type": "stdio", "command": [sys.executable, "-B", str(program)]}
    exporter |= {"args": args, "sink": sink}
    exporter["environment"] = {"PYTHONPATH": str(HERE / "sixth_set")}
    usual = {"exporters": [exporter], "cluster": commands.ONE_BROKER, "verify": "brief"}
    usual["workload"] = [{"process": "one-task", "rate": "1/s", "until": "6s"}]
    return commands.write_scenario(usual | keys, "target.yaml")


def in_search(program, args, **keys):
    services = [{"id": "it", "type": "search"}]
    args = args | {"url": "${sink.url}"}
    return scenario(program, {"service": "it"}, args, services=services, **keys)


def sets_aside(defect, **keys):
    args = {"file": "${sink.database}", "defect": defect}
    return scenario(HERE / "sets_aside.py", {"database": "sqlite"}, args, **keys)


def cases_of(target, names, *words, code=0):
    usual = ["--no-code-coverage", "-j", 1, "--only", names]
    result = commands.report("test", target, *usual, *words, code=code)
    return {case["name"]: case for case in result["situations"]}, result


def verdicts(cases):
    return {case["verdict"] for case in cases.values()}


# --- rare requests --------------------------------------------------------------------------------


def ingester(**args):
    return in_search(HERE / "clock/ingester.py", {"interval": 90} | args)


def test_errors_restarts_and_deletions_wait_for_a_library_that_sends_every_90_seconds():
    cases, _ = cases_of(ingester(), "service-errors,mixed-sink-faults,re-delivery,index-deleted")
    assert verdicts(cases) == {"passed"}, cases


@pytest.mark.parametrize("case", ["mixed-sink-faults", "service-errors"])
@pytest.mark.costly
def test_a_library_that_drops_failed_batches_fails(case):
    cases, _ = cases_of(ingester(drops=True), case, "--shrink", "off", code=1)
    assert cases[case]["invariant"] == "ack-soundness"


def test_a_librarys_timer_has_its_true_flush_interval(waggle):
    """Were it the time for which a run waits, the card would last for many hours."""
    args, sink = {"interval": 90, "waits": True, "url": "${sink.url}"}, {"service": "it"}
    args["ticks"] = str(Path("ticks").resolve())
    sink["assert"] = "echo FAIL"  # only a failed run keeps its recording
    services = [{"id": "it", "type": "search"}]
    target = scenario(HERE / "clock/ingester.py", sink, args, services=services)
    words = (target, "--seed", 1, "--format", "json")
    (run,) = json.loads(waggle("run", *words, "--out", "out", code=1).stdout)["runs"]
    assert run["counters"]["exporter.flushIntervalSeconds"] in range(88, 92)
    assert Path("ticks").stat().st_size < 10 * 3600  # the storage checks would wait as long
    (recording,) = Path("out").glob("**/answers.bin")
    again = json.loads(waggle("replay", *words, "--answers", recording, code=1).stdout)
    assert again.get("runs", [again])[0]["violations"] == run["violations"]


@pytest.mark.details
def test_a_fault_that_waits_for_a_librarys_request_gets_one(waggle):
    fault = {"after": {"event": "http.sent"}, "fault": "service.error", "times": 1, "for": "2s"}
    args = {"interval": 90, "drops": True}
    kill = {"at": "1s", "fault": "broker.kill", "target": "all", "for": "5s"}
    unmet = {"at": "1s", "fault": "service.refused", "for": "5s"}  # while there is no process
    target = in_search(HERE / "clock/ingester.py", args, faults=[fault, kill, unmet])
    assert "ack-soundness" in waggle("run", target, "--seed", 1, code=1).stdout


@pytest.mark.parametrize(("limit", "hits"), [("1m", True), ("10s", False)])
def test_a_fault_lasts_until_it_has_hit_within_its_limit(limit, hits):
    load = {"process": "one-task", "rate": "1/s", "variables": "9B"}
    load |= {"from": "30s", "until": "35s"}
    fault = {"at": "1s", "fault": "file.error", "for": "2s", "untilHit": limit}
    target = sets_aside("none", workload=[load], faults=[fault])
    run = commands.run_result(target, code=0 if hits else 4)
    assert (run["counters"].get("fault.effect.file.error", 0) > 0) == hits


@pytest.mark.parametrize("keys", [{"fault": "sink.down"}, {"fault": "broker.kill", "for": "1s"}])
def test_until_hit_needs_a_fault_of_the_sink_with_a_duration(waggle, keys):
    target = scenario("none.py", {}, {}, faults=[{"at": "1s", "untilHit": "1m"} | keys])
    assert "`untilHit` needs `for`" in waggle("run", target, code=2).stderr


def test_a_fault_hits_the_last_write_before_a_silence():
    target = sets_aside("waits-for-a-record")
    cases, _ = cases_of(target, "sink-down,mixed-sink-faults", "--shrink", "off", code=1)
    assert cases["sink-down"]["verdict"] == "passed"
    assert cases["mixed-sink-faults"]["invariant"] == "liveness"


# --- dead letters ---------------------------------------------------------------------------------


def test_correct_dead_letters_pass_in_runs_with_faults():
    cases, result = cases_of(sets_aside("none"), "mixed-values,mixed-sink-faults,mixed-restarts")
    assert verdicts(cases) == {"passed"}, cases
    assert "cannot be replayed" not in json.dumps(result["notices"])
    for name in "mixed-sink-faults", "mixed-restarts":
        (written,) = Path().rglob(f"{name}.yaml")
        assert written.read_text().count("y" * 4001) > 10


@pytest.mark.costly
def test_a_fault_hits_the_writing_of_a_dead_letter():
    target = sets_aside("letter-error-ignored")
    cases, result = cases_of(target, "mixed-values,mixed-sink-faults", code=1)
    assert cases["mixed-values"]["verdict"] == "passed"
    assert "aside" in cases["mixed-sink-faults"]["happened"]
    assert "=dead-letters" not in json.dumps(result["summary"])  # that would not help


@pytest.mark.parametrize(
    ("defect", "words"),
    [("never-written", "there is no row for VARIABLE"), ("keyed-by-entity", "get only one")],
)
@pytest.mark.costly
def test_each_record_that_is_set_aside_has_its_own_letter(defect, words):
    cases, _ = cases_of(sets_aside(defect), "mixed-values", code=1)
    assert words in cases["mixed-values"]["happened"]


def test_a_letter_that_cannot_be_replayed_is_a_gap():
    _, result = cases_of(sets_aside("payload-cut"), "mixed-values", code=4)
    assert "aside: payload has the first 4000 bytes of a record" in json.dumps(result["notices"])


@pytest.mark.parametrize("gives_up", [False, True])
def test_an_undeclared_index_does_not_stand_in_for_the_archive(waggle, gives_up):
    Path("second.py").write_text(SECOND_INDEX)
    fault = {"at": "2s", "fault": "service.error", "times": 1}
    target = in_search("second.py", {"gives_up": gives_up}, faults=[fault])
    printed = " ".join(waggle("run", target, "--seed", 1, code=int(gives_up)).stdout.split())
    assert ("gave up on a record that it can export: rejected has" in printed) == gives_up


@pytest.mark.parametrize(
    ("unknown", "code"), [pytest.param("none", 0, marks=pytest.mark.campaign), ("VARIABLE", 1)]
)
def test_a_stream_that_records_fill_is_not_housekeeping(unknown, code):
    Path("streams.py").write_text(PLACEHOLDERS)
    args = {"url": "${sink.url}", "unknown": unknown}
    target = scenario("streams.py", {"database": "redis"}, args)
    cases, result = cases_of(target, "steady", "--shrink", "off", code=code)
    assert ("empty messages" in cases["steady"]["happened"]) == bool(code)
    assert "housekeeping" not in {table["role"] for table in result["sink_tables"]}
